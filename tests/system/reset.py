#!/usr/bin/env python3
"""tests/system/reset.py -- two of three nodes lose their disks, and the
authority resets the network to the third one.

The network goes on with the ledger of this node.
"""
import os
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, LONG, Cluster, expect, main, run, set_line  # noqa: E402
from cluster import until  # noqa: E402


def slot(hours):
    return ("--port", "naha", "--pad", "A", "--from", "+%dh" % hours, "--for",
            "10m")


def reset(c, name, *more):
    """Run perch-wallet reset-nodes. Return (exit code, text)."""
    code, out, err = run(os.path.join(BIN, "perch-wallet"), "reset-nodes",
                         "--name", name, "--config",
                         c.wallet_conf("authority"), *more)
    return code, out + err


def use_own_genesis(c, name):
    """Let a wallet use its own copy of the genesis, as on another machine.
    Return the path of the copy."""
    there = os.path.join(c.base, name)
    os.mkdir(there)
    genesis = os.path.join(there, "genesis.zpl")
    shutil.copy(c.json["genesis"], genesis)
    set_line(c.wallet_conf(name), 'genesis = "%s"' % genesis)
    return genesis


def add(c, name, role):
    node = next(n for n in c.json["nodes"] if n["name"] == name)
    host, port = node["publish"].rsplit(":", 1)
    c.wallet("authority", "set-node", "--name", name, "--node-key",
             node["key"], "--role", role, "--request", node["request"],
             "--publish", node["publish"], "--peer",
             "%s:%d" % (host, int(port) + 1))


def one_stays():
    with Cluster(nodes=3) as c:
        names = [n["name"] for n in c.json["nodes"]]
        stays, lost, late = names
        kept = c.wallet("alice", "reserve", *slot(2))
        c.wait_agreement()
        code, text = reset(c, stays, "--yes")
        expect(code == 1 and "enough voters are up" in text, text)

        # The node that stays is down now, so it lacks the next reservation.
        c.script("stop", stays)
        gone = c.wallet("alice", "reserve", *slot(3))
        c.wait_agreement(names=[lost, late])
        gone = gone["receipts"][0]["reservation"]
        c.wallet_rows("alice", "history", gone)  # the evaluator has it, too
        for name in (lost, late):
            c.script("kill", name)
        c.script("restart", stays)

        bobs = use_own_genesis(c, "bob")
        until(lambda: reset(c, stays)[0] == 0, 30, "it says what is lost")
        code, text = reset(c, stays)
        expect(gone in text and "Nothing is changed yet" in text, text)
        code, text = reset(c, stays, "--yes", "--timeout", "60s")
        expect(code == 0, text)
        print(text)

        expect(c.wallet("alice", "status", kept["id"])["status"] == "final",
               "what the node has stays")
        c.wallet("alice", "reserve", *slot(3))

        # Another wallet accepts the reset only if it has the file
        # GENESIS.members of the authority.
        code, row = c.try_json("bob", "reserve", *slot(4), "--timeout", "5s")
        expect(code == 3 and "GENESIS.members" in str(row), row)
        shutil.copy(c.json["genesis"] + ".members", bobs + ".members")
        c.wallet("bob", "reserve", *slot(5))

        # The other two nodes come back with their old disks. Together they
        # would be a majority, but they must not vote.
        for name in (lost, late):
            c.script("restart", name)
        for name in (lost, late):
            until(lambda name=name: "before the authority reset" in
                  c.log(name), 30, "%s votes for nobody" % name)
        c.script("stop", lost)
        until(lambda: "taken this node out" in c.log(late), 30, c.log(late))

        # One of them joins again with an empty disk, and its vote is needed.
        shutil.rmtree(os.path.join(c.dir, "data", lost))
        c.script("restart", lost)
        for role in "learner", "voter":
            add(c, lost, role)
        c.wait_agreement(names=[stays, lost])
        c.script("stop", stays)
        code, row = c.try_json("alice", "reserve", *slot(7), "--timeout", "3s")
        expect(code == 3, row)
        c.script("restart", stays)
        c.wallet("alice", "reserve", *slot(8))


def one_of_four(engine):
    """One of four nodes may lie. So a client needs two nodes that confirm a
    change of the members, but only one is left. The new nodes copy its ledger,
    although no second node has it."""
    with Cluster(nodes=4, max_faulty=1, engine=engine) as c:
        stays, *lost = (n["name"] for n in c.json["nodes"])
        c.wallet("alice", "reserve", *slot(1))
        c.wait_agreement()
        for name in lost:
            c.script("kill", name)
            shutil.rmtree(os.path.join(c.dir, "data", name))
            c.script("restart", name)  # the node waits for the others
        until(lambda: reset(c, stays)[0] == 0, 30, "it says what is lost")
        code, text = reset(c, stays, "--yes", "--timeout", "60s")
        expect(code == 0, text)
        for name in lost:
            c.script("restart", name)
            for role in "learner", "voter":
                add(c, name, role)
        c.wait_agreement()
        c.wallet("alice", "reserve", *slot(2))


def one_of_four_raft():
    one_of_four("raft")


def one_of_four_bft():
    one_of_four("bft")


if __name__ == "__main__":
    main(one_stays, one_of_four_bft, *([one_of_four_raft] if LONG else []))
