#!/usr/bin/env python3
"""tests/system/replaced.py -- every node of the genesis is replaced, one after
another.

Wallets, the evaluator and the observer must follow. So must a node that joins
when no node of the genesis is left, and a node that was down meanwhile.
PERCH_LONG=1 repeats this with miners.
"""
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from joiner import Joiner  # noqa: E402
from pyclient import Refused  # noqa: E402
from cluster import LONG, Cluster, expect, finals, main  # noqa: E402
from cluster import processes, print_gap, until  # noqa: E402


def reserve(c, minutes):
    return c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                    "--from", "+%dm" % minutes, "--for", "5m")


def remove(c, node):
    c.wallet("authority", "set-node", "--name", node["name"], "--node-key",
             node["key"], "--role", "none")


def is_running(c, name):
    return any("/%s.conf" % name in line for line in processes(c.dir).values())


def proves(node, chain):
    """True if a node can prove all changes of the members. It refuses that
    while it lacks one."""
    try:
        node.link.ask("change_query", chain=chain, after=0)
    except Refused:
        return False
    return True


def replace_all(c):
    """Replace the nodes of the genesis, one after another. Return
    the new ones."""
    fresh = []
    for i, old in enumerate(c.json["nodes"]):
        # The new node has only the genesis, as on a machine of its own.
        node = Joiner(c, "fresh_%d" % i, files=[""])
        node.change("learner")
        node.change("voter")
        remove(c, old)
        until(lambda name=old["name"]: not is_running(c, name), 20,
              "a node that was removed stops")
        fresh.append(node)
    return fresh


def every_node(chain, members, rate, **options):
    with Cluster(nodes=3, **options) as c:
        with c.traffic(rate) as watched:
            until(lambda: finals(watched), 60, "a final answer")
            fresh = replace_all(c)
        print_gap(watched)
        there = c.ledger(max(row["height"] for _, row in finals(watched)))
        expect(all(row["id"] in there for _, row in finals(watched)),
               "what was final is gone")
        names = [n["name"] for n in c.status()["nodes"] if n["up"]]
        expect(names == [n.name for n in fresh], names)
        for node in fresh:
            until(lambda node=node: proves(node, chain), 30,
                  "%s proves the changes" % node.name)
        # A clearance can be verified without a node.
        made = reserve(c, 20000)  # later than all other reservations
        file = os.path.join(c.base, "clearance")
        c.wallet("alice", "clearance", made["id"], "--reservation", "--out",
                 file)
        c.wallet("alice", "verify", file, "--reservation", "--at", "+20001m")
        # The nodes that signed the first blocks are gone, but all blocks can
        # still be verified.
        expect(made["id"] in c.ledger(made["height"]), "it is in the ledger")
        # No node of the genesis is left to connect to. The file GENESIS.members
        # lists the new ones.
        last = Joiner(c, "last", files=["", members])
        height = last.change("learner")["height"]
        until(lambda: last.has(height), 30, "the last one has the ledger")
        for node in [*fresh, last]:
            node.stop()
            node.close()


def down_meanwhile():
    """One node is down while the others are replaced. Then it is removed, also
    while it is down."""
    with Cluster(nodes=3) as c:
        c.wait_agreement()
        *old, away = c.json["nodes"]
        c.script("stop", away["name"])
        fresh = []
        for i, node in enumerate(old):
            fresh.append(Joiner(c, "fresh_%d" % i, files=[""]))
            fresh[i].change("learner")
            fresh[i].change("voter")
            remove(c, node)
        until(lambda: not any(is_running(c, n["name"]) for n in old), 20,
              "those who were removed stop")
        height = reserve(c, 10)["height"]
        c.script("restart", away["name"])
        until(lambda: c.chains(away["name"])[0]["final_height"] >= height, 30,
              "it follows nodes that it never met")
        c.script("stop", away["name"])
        remove(c, away)
        reserve(c, 30)  # the wallet writes the change to GENESIS.members
        c.try_script("restart", away["name"])
        until(lambda: "taken this node out" in c.log(away["name"]) and
              not is_running(c, away["name"]), 20, "it stops by itself")
        for node in fresh:
            node.stop()
            node.close()


def raft():
    every_node(0, ".members", 50 if LONG else 15)


def mined():
    every_node(1, ".members.1", 2, engine="pow", interval="200ms",
               bits="1f010000")


if __name__ == "__main__":
    main(down_meanwhile, raft, *([mined] if LONG else []))
