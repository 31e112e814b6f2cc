#!/usr/bin/env python3
"""tests/system/lost_disk.py -- a node that has lost its disk does not vote
until it has recovered.

It first has to copy from the other nodes what it may have confirmed before.
Until then no landing slot may be given to two operators, although a majority is
up.
"""
import contextlib
import json
import os
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, until  # noqa: E402

SLOT = ("--port", "naha", "--pad", "A", "--from", "+2h", "--for", "10m")


def empty(c, name):
    """Delete a node's data, as if its disk were new or not mounted."""
    shutil.rmtree(os.path.join(c.dir, "data", name))


def older(c, name):
    """Replace a node's data by its last backup."""
    empty(c, name)
    shutil.copytree(os.path.join(c.dir, "backup"),
                    os.path.join(c.dir, "data", name))


def lose(how, engine="raft", **options):
    with Cluster(nodes=3, engine=engine, **options) as c:
        first, second, third = (n["name"] for n in c.json["nodes"])
        c.wallet("alice", "reserve", "--port", "kansai", "--pad", "A",
                 "--from", "+3h", "--for", "10m")
        c.script("stop", second)
        shutil.copytree(os.path.join(c.dir, "data", second),
                        os.path.join(c.dir, "backup"))
        c.script("restart", second)
        c.wait_agreement()
        c.script("stop", third)
        made = c.wallet("alice", "reserve", *SLOT)
        c.script("kill", second)
        how(c, second)
        c.script("kill", first)
        c.script("restart", second)
        c.script("restart", third)
        # Only the first node still has alice's reservation of this slot on
        # disk.
        code, row = c.try_json("bob", "reserve", *SLOT, "--timeout", "5s")
        expect(code == 3, "bob is told %d, %s" % (code, row))
        expect("has to recover" in c.log(second), c.log(second))
        c.script("restart", first)
        c.wait_agreement(60)
        c.wallet("bob", "reserve", *SLOT, code=1)
        row = c.wallet("alice", "status", made["id"], "--node", second)
        expect(row["status"] == "final", row)
        # The second node votes again: it and the third one are a majority
        # without the first one.
        until(lambda: "has recovered" in c.log(second), 30, "it recovers")
        c.script("stop", first)
        c.wallet("bob", "reserve", "--port", "haneda", "--pad", "A", "--from",
                 "+2h", "--for", "10m")


def an_empty_disk():
    lose(empty)


def an_older_copy():
    lose(older)


def roll_back(new, old):
    """Restore the old content of the files in place, as when a snapshot of a
    virtual machine is restored."""
    for folder, _, names in os.walk(new):
        before = os.path.join(old, os.path.relpath(folder, new))
        for name in names:
            path = os.path.join(folder, name)
            if not os.path.exists(os.path.join(before, name)):
                os.unlink(path)
                continue
            with open(os.path.join(before, name), "rb") as source:
                with open(path, "wb") as target:
                    shutil.copyfileobj(source, target)


def a_disk_rolled_back():
    """The other nodes have signatures of this node that its disk lacks. So it
    detects that the disk was rolled back."""
    os.environ["LD_PRELOAD"] = os.path.join(BIN, "libperch-rolled.so")
    with contextlib.ExitStack() as stack:
        stack.callback(os.environ.pop, "LD_PRELOAD")
        c = stack.enter_context(Cluster(nodes=3))
        name = c.json["nodes"][1]["name"]
        data, backup = (os.path.join(c.dir, *at) for at in (
            ("data", name), ("backup",)))
        c.wallet("alice", "reserve", *SLOT)
        c.script("stop", name)
        shutil.copytree(data, backup)
        c.script("restart", name)
        # Two nodes can make a block final without this one, which then never
        # signs it. So stop the third node.
        third = next(node["name"] for node in c.json["nodes"]
                     if node["name"] not in (name, c.wait_leader()))
        c.script("stop", third)
        for hour in range(3, 9):
            c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                     "--from", "+%dh" % hour, "--for", "10m")
        c.script("restart", third)
        c.wait_agreement()
        # An ordinary restart is no rollback.
        c.script("restart", name)
        c.wait_agreement()
        c.script("stop", name)
        expect("rolled back" not in c.log(name), c.log(name))
        roll_back(data, backup)
        # The wrong one of the two commands is refused, and names the right one.
        code, out, err = c.try_node(name, "restore")
        expect(code == 1 and "rolled back, run perch-node rejoin" in err,
               out + err)
        c.script("restart", name)
        until(lambda: "was rolled back" in c.log(name) and
              "has recovered" in c.log(name), 30, "it recovers")
        c.wait_agreement()


def a_miner():
    lose(empty, "pow", interval="500ms", bits="1f010000")


def all_nodes_move():
    """All nodes move to new disks, so no node is left to recover from. But the
    copies are complete, which `restore` confirms. One copy is forgotten at first:
    its node starts as in a new network without `init`."""
    with Cluster(nodes=3) as c:
        made = c.wallet("alice", "reserve", *SLOT)
        names = [n["name"] for n in c.json["nodes"]]
        c.script("stop", "all")
        data = os.path.join(c.dir, "data")
        shutil.copytree(data, data + ".new")
        shutil.rmtree(data)
        os.rename(data + ".new", data)
        late = os.path.join(data, names[2])
        os.rename(late, late + ".late")
        c.script("restart", "all")
        for name, command in zip(names, ("restore", "restore", "init")):
            until(lambda name=name, command=command: "run perch-node " + command in
                  c.log(name), 20, "%s names the command" % name)
        c.script("stop", "all")
        shutil.rmtree(late)
        os.rename(late + ".late", late)
        for name in names:
            c.run_node(name, "restore")
        c.script("restart", "all")
        c.wallet("bob", "reserve", *SLOT, code=1)
        row = c.wallet("alice", "status", made["id"])
        expect(row["status"] == "final", row)
        two_are_swapped(c, *names[:2])


def swap(c, *names):
    one, two = (os.path.join(c.dir, "data", name) for name in names)
    os.rename(one, one + ".swapped")
    os.rename(two, one)
    os.rename(one + ".swapped", two)


def two_are_swapped(c, *names):
    """Neither node may vote with the record of the other one's votes."""
    for name in names:
        c.script("stop", name)
    swap(c, *names)
    for name, other in zip(names, reversed(names)):
        c.try_script("restart", name)
        until(lambda name=name, other=other: "has the votes of the node %s, but "
              "this key is that of %s" % (other, name) in c.log(name), 20,
              "%s does not start" % name)
    swap(c, *names)
    for name in names:
        c.script("restart", name)
    c.wallet("bob", "reserve", "--port", "haneda", "--pad", "A", "--from",
             "+2h", "--for", "10m")


def has_alarm(c, name):
    """True if the status raises an alarm about this node, and shows
    that it stopped."""
    code, out, err = c.try_script("status")
    return (code == 1 and "ALARM" in err and name in err and
            "stopped" in out)


def is_one_ledger(c):
    """Do the same as Cluster.agree, but allow an alarm. There may be
    evidence that a node signed two blocks: that alarm stays until the node's
    key is removed."""
    nodes = json.loads(c.try_script("status", "--json")[1])["nodes"]
    return (all(n["up"] and n["chains"] for n in nodes) and
            len({(n["chains"][0]["final_height"], n["chains"][0]["final_hash"],
                  n["chains"][0]["height"], n["chains"][0]["state_root"])
                 for n in nodes}) == 1)


def a_wrong_init():
    """An operator prepares the lost disk with `init`, as for a new network. So
    two nodes give the slot to bob, although the ledger of the first node gives
    it to alice."""
    with Cluster(nodes=3) as c:
        first, second, third = (n["name"] for n in c.json["nodes"])
        c.wallet("alice", "reserve", "--port", "naha", "--from", "+5h")
        c.wait_agreement()
        c.script("stop", third)
        made = c.wallet("alice", "reserve", *SLOT)
        c.script("kill", second)
        empty(c, second)
        c.run_node(second, "init")
        # A node stores that a block is final a moment after the block itself.
        # This one must know it when it comes back, so it is not killed.
        c.script("stop", first)
        c.script("restart", second)
        c.script("restart", third)
        c.wallet("bob", "reserve", *SLOT)
        c.script("restart", first)
        # The first node keeps its block, and the alarm stays, also after a
        # restart.
        for _ in range(2):
            until(lambda: "contradict" in c.log(first), 20, "it says so")
            until(lambda: has_alarm(c, first), 20, "everybody is told")
            os.truncate(os.path.join(c.dir, "logs", first + ".log"), 0)
            c.script("restart", first)
        # The operators decide that the first node is right, and copy its ledger
        # to the others.
        c.script("stop", "all")
        data = os.path.join(c.dir, "data")
        os.remove(os.path.join(data, first, "contradiction"))
        for name in second, third:
            empty(c, name)
            shutil.copytree(os.path.join(data, first),
                            os.path.join(data, name))
            c.run_node(name, "restore")
        c.script("restart", "all")
        c.wallet("bob", "reserve", *SLOT, code=1)
        row = c.wallet("alice", "status", made["id"])
        expect(row["status"] == "final", row)
        until(lambda: is_one_ledger(c), 30, "one ledger on every node")


if __name__ == "__main__":
    main(an_empty_disk, an_older_copy, a_disk_rolled_back, a_miner,
         all_nodes_move, a_wrong_init)
