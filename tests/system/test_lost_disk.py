"""tests/system/test_lost_disk.py -- a node that has lost its disk does not vote
until it has recovered.

It first has to copy from the other nodes what it may have confirmed before.
Until then no landing slot may be given to two operators, although a majority is
up.
"""

# test: ci seconds=130

import contextlib
import json
import os
import shutil
from pathlib import Path

import pytest

from cluster import DOUBLES, Cluster, until

SLOT = ("--port", "naha", "--pad", "A", "--from", "+2h", "--for", "10m")


def empty(cluster, name):
    """Delete a node's data, as if its disk were new or not mounted."""
    shutil.rmtree(cluster.dir / "data" / name)


def older(cluster, name):
    """Replace a node's data by its last backup."""
    empty(cluster, name)
    shutil.copytree(cluster.dir / "backup", cluster.dir / "data" / name)


def lose(how, engine="raft", **options):
    with Cluster(nodes=3, engine=engine, **options) as cluster:
        first, second, third = (n["name"] for n in cluster.json["nodes"])
        cluster.wallet("alice", "reserve --port kansai --pad A --from +3h --for 10m")
        cluster.script("stop", second)
        shutil.copytree(cluster.dir / "data" / second, cluster.dir / "backup")
        cluster.script("restart", second)
        cluster.wait_agreement()
        cluster.script("stop", third)
        made = cluster.wallet("alice", "reserve", *SLOT)
        cluster.script("kill", second)
        how(cluster, second)
        cluster.script("kill", first)
        cluster.script("restart", second)
        cluster.script("restart", third)
        # Only the first node still has alice's reservation of this slot on
        # disk.
        code, row = cluster.try_json("bob", "reserve", *SLOT, "--timeout", "5s")
        assert code == 3, f"bob is told {code}, {row}"
        assert "has to recover" in cluster.log(second), cluster.log(second)
        cluster.script("restart", first)
        cluster.wait_agreement(60)
        cluster.wallet("bob", "reserve", *SLOT, code=1)
        row = cluster.wallet("alice", f"status {made['id']} --node {second}")
        assert row["status"] == "final", row
        # The second node votes again: it and the third one are a majority
        # without the first one.
        until(lambda: "has recovered" in cluster.log(second), 30, "it recovers")
        cluster.script("stop", first)
        cluster.wallet("bob", "reserve --port haneda --pad A --from +2h --for 10m")


def test_an_empty_disk():
    lose(empty)


def test_an_older_copy():
    lose(older)


def roll_back(new, old):
    """Restore the old content of the files in place, as when a snapshot of a
    virtual machine is restored."""
    for folder, _, names in os.walk(new):
        before = Path(old, os.path.relpath(folder, new))
        for name in names:
            path = Path(folder, name)
            if not Path(before, name).exists():
                path.unlink()
                continue
            with open(Path(before, name), "rb") as source:
                with open(path, "wb") as target:
                    shutil.copyfileobj(source, target)


@pytest.mark.parametrize("others_restart", [False, True])
def test_a_disk_rolled_back(others_restart):
    """The other nodes have signatures of this node that its disk lacks, in memory
    or in their stored certificates. So it detects that the disk was rolled back."""
    os.environ["LD_PRELOAD"] = str(DOUBLES / "libperch-rolled.so")
    with contextlib.ExitStack() as stack:
        stack.callback(os.environ.pop, "LD_PRELOAD")
        cluster = stack.enter_context(Cluster(nodes=3))
        name = cluster.json["nodes"][1]["name"]
        data, backup = (Path(cluster.dir, *at) for at in (("data", name), ("backup",)))
        cluster.wallet("alice", "reserve", *SLOT)
        cluster.script("stop", name)
        shutil.copytree(data, backup)
        cluster.script("restart", name)
        # Two nodes can make a block final without this one, which then never
        # signs it. So stop the third node.
        leader = cluster.wait_leader()
        others = (node["name"] for node in cluster.json["nodes"] if node["name"] != name)
        third, witness = sorted(others, key=lambda other: other == leader)
        cluster.script("stop", third)
        for hour in range(3, 9):
            cluster.wallet("alice", f"reserve --port naha --pad A --from +{hour}h --for 10m")
        if not others_restart:
            cluster.script("restart", third)
            cluster.wait_agreement()
            # An ordinary restart is no rollback.
            cluster.script("restart", name)
            cluster.wait_agreement()
        cluster.script("stop", "all" if others_restart else name)
        assert "rolled back" not in cluster.log(name), cluster.log(name)
        roll_back(data, backup)
        # The wrong one of the two commands is refused, and names the right one.
        code, out, err = cluster.try_node(name, "restore")
        assert code == 1 and "rolled back, run perch-node rejoin" in err, out + err
        if others_restart:
            cluster.script("restart", witness)
        cluster.script("restart", name)
        until(lambda: "was rolled back" in cluster.log(name), 30, "it detects the rollback")
        if others_restart:
            cluster.script("restart", third)
        until(lambda: "has recovered" in cluster.log(name), 30, "it recovers")
        cluster.wait_agreement()


def test_a_miner():
    lose(empty, "pow", interval="500ms", bits="1f010000")


def test_all_nodes_move():
    """All nodes move to new disks, so no node is left to recover from. But the
    copies are complete, which `restore` confirms. One copy is forgotten at first:
    its node starts as in a new network without `init`."""
    with Cluster(nodes=3) as cluster:
        made = cluster.wallet("alice", "reserve", *SLOT)
        names = [n["name"] for n in cluster.json["nodes"]]
        cluster.script("stop", "all")
        data = cluster.dir / "data"
        shutil.copytree(data, f"{data}.new")
        shutil.rmtree(data)
        Path(f"{data}.new").rename(data)
        late = data / names[2]
        late.rename(f"{late}.late")
        cluster.script("restart", "all")
        for name, command in zip(names, ("restore", "restore", "init")):
            until(
                lambda name=name, command=command: "run perch-node " + command in cluster.log(name),
                20,
                f"{name} names the command",
            )
        cluster.script("stop", "all")
        shutil.rmtree(late)
        Path(f"{late}.late").rename(late)
        for name in names:
            cluster.run_node(name, "moved")
        cluster.script("restart", "all")
        cluster.wallet("bob", "reserve", *SLOT, code=1)
        assert cluster.wallet("alice", "inquire naha")["stops"] == []
        row = cluster.wallet("alice", f"status {made['id']}")
        assert row["status"] == "final", row
        two_are_swapped(cluster, *names[:2])


def swap(cluster, *names):
    one, two = (cluster.dir / "data" / name for name in names)
    one.rename(one.with_suffix(".swapped"))
    two.rename(one)
    one.with_suffix(".swapped").rename(two)


def two_are_swapped(cluster, *names):
    """Neither node may vote with the record of the other one's votes."""
    for name in names:
        cluster.script("stop", name)
    swap(cluster, *names)
    for name, other in zip(names, reversed(names)):
        cluster.try_script("restart", name)
        until(
            lambda name=name, other=other: (
                f"has the votes of the node {other}, but this key belongs to {name}"
                in cluster.log(name)
            ),
            20,
            f"{name} does not start",
        )
    swap(cluster, *names)
    for name in names:
        cluster.script("restart", name)
    cluster.wallet("bob", "reserve --port haneda --pad A --from +2h --for 10m")


def has_alarm(cluster, name):
    """True if the status raises an alarm about this node, and shows
    that it stopped."""
    code, out, err = cluster.try_script("status")
    return code == 1 and "ALARM" in err and name in err and "stopped" in out


def is_one_ledger(cluster):
    """Do the same as Cluster.agree, but allow an alarm. There may be
    evidence that a node signed two blocks: that alarm stays until the node's
    key is removed."""
    nodes = json.loads(cluster.try_script("status", "--json")[1])["nodes"]
    return (
        all(n["up"] and n["chains"] for n in nodes)
        and len(
            {
                (
                    node["chains"][0]["final_height"],
                    node["chains"][0]["final_hash"],
                    node["chains"][0]["height"],
                    node["chains"][0]["state_root"],
                )
                for node in nodes
            }
        )
        == 1
    )


def test_a_wrong_init():
    """An operator prepares the lost disk with `init`, as for a new network. So
    two nodes give the slot to bob, although the ledger of the first node gives
    it to alice."""
    with Cluster(nodes=3) as cluster:
        first, second, third = (n["name"] for n in cluster.json["nodes"])
        # If the third node had a signature of the second, it would expose the mistake.
        cluster.script("stop", second)
        cluster.wallet("alice", "reserve --port naha --from +5h")
        cluster.wait_agreement(names=[first, third])
        cluster.script("stop", third)
        cluster.script("restart", second)
        made = cluster.wallet("alice", "reserve", *SLOT)
        cluster.script("kill", second)
        empty(cluster, second)
        cluster.run_node(second, "init")
        # A node stores that a block is final a moment after the block itself.
        # This one must know it when it comes back, so it is not killed.
        cluster.script("stop", first)
        cluster.script("restart", second)
        cluster.script("restart", third)
        cluster.wallet("bob", "reserve", *SLOT)
        cluster.script("restart", first)
        # The first node keeps its block, and the alarm stays, also after a
        # restart. The others may halt before it has their signatures.
        for _ in range(2):
            until(lambda: "contradict" in cluster.log(first), 20, "it says so")
            until(lambda: has_alarm(cluster, first), 20, "everybody is told")
            os.truncate(cluster.dir / "logs" / f"{first}.log", 0)
            cluster.script("restart", first)
        # The operators decide that the first node is right, and copy its ledger
        # to the others.
        cluster.script("stop", "all")
        data = cluster.dir / "data"
        (data / first / "contradiction").unlink()
        for name in second, third:
            empty(cluster, name)
            shutil.copytree(data / first, data / name)
            cluster.run_node(name, "restore")
        cluster.script("restart", "all")
        cluster.wallet("bob", "reserve", *SLOT, code=1)
        row = cluster.wallet("alice", f"status {made['id']}")
        assert row["status"] == "final", row
        until(lambda: is_one_ledger(cluster), 30, "one ledger on every node")
