#!/usr/bin/env python3
"""tests/system/new_disks.py -- all nodes get new disks, one after the other.

Each one begins with a snapshot of a peer that began with a snapshot itself. All
must vote again, and the old blocks must stay, with their proofs.
"""
import os
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main, until  # noqa: E402
from member import Member  # noqa: E402
from pruning import keep_blocks  # noqa: E402
from pyclient import Refused  # noqa: E402


def names_of(c):
    return [node["name"] for node in c.json["nodes"]]


def ask(alice, name, query, **fields):
    """Return a node's answer, or None if it refuses."""
    link = alice.link(name)
    try:
        return link.ask(query, chain=0, **fields)[1]
    except Refused:
        return None
    finally:
        link.close()


def first_height(alice, name):
    return ask(alice, name, "head_query", fresh=0)["first_height"]


def missing(alice, name):
    return sum(number["value"] for number in alice.status(name)[1]["numbers"]
               if number["name"] == "log_missing")


def make_blocks(c, alice, count):
    link = alice.link(names_of(c)[0])
    for _ in range(count):
        tx = alice.identity.tx([("op_cancel", {"reservation": bytes(16)})])[2]
        link.ask("submit", chain=0, tx=tx, wait=2)
    link.close()


def renew(c, name):
    c.script("stop", name)
    before = len(c.log(name))
    shutil.rmtree(os.path.join(c.dir, "data", name))
    c.script("restart", name)
    until(lambda: "has recovered" in c.log(name)[before:], 60,
          name + " votes again")
    expect("the state is now" in c.log(name)[before:], "it took no snapshot")


def expect_proof(alice, name, height):
    until(lambda: ask(alice, name, "certified_query", height=height), 30,
          "%s proves block %d" % (name, height))


def after_a_change_of_the_engine():
    with Cluster(nodes=3) as c:
        alice, names = Member(c, "alice"), names_of(c)
        make_blocks(c, alice, 140)  # more than one answer has headers
        c.wallet("authority", "set-engine", "bft")
        until(lambda: make_blocks(c, alice, 5) or
              "bft makes the blocks" in c.log(names[0]),
              60, "the engine changes")

        for name in names:
            renew(c, name)
            until(lambda name=name: missing(alice, name) == 0, 60,
                  name + " fetches the old blocks")
            expect(first_height(alice, name) == 1, name + " lacks blocks")

        keeper, *others = names
        expect_proof(alice, keeper, 1)
        until(lambda: (ask(alice, keeper, "tx_query", wallet=alice.identity.key,
                           id=bytes(16)) or {}).get("since") == 1, 30,
              "the index has all blocks")
        c.run_node(keeper, "backup", os.path.join(c.base, "backup"))

        # Now only one node keeps the old blocks, and it has no certificates.
        for name in others:
            c.set_conf(name, "keep-blocks = 1000")
            renew(c, name)
            expect(missing(alice, name) == 0, name + " fetches what it prunes")
        c.script("restart", keeper)
        for height in 3, 2, 135:
            expect_proof(alice, keeper, height)
        expect(all(first_height(alice, name) > 140 for name in others),
               "the others have the blocks, too")


def after_pruning():
    with Cluster(nodes=3) as c:
        alice, names = Member(c, "alice"), names_of(c)
        keep_blocks(c, 30)
        make_blocks(c, alice, 62)
        for name in names:
            renew(c, name)

        # A node of release 1.0 needs the certificate of the snapshot's block.
        first = first_height(alice, names[0])
        until(lambda: ask(alice, names[0], "certificate_query",
                          height=first - 1), 30, "the snapshot is proved")

        # A node does not wait for blocks that no member has.
        c.set_conf(names[0], "keep-blocks = 0")
        c.script("stop", names[1])
        c.script("restart", names[0])
        until(lambda: missing(alice, names[0]) == first - 1, 30,
              "the stopped node may have the blocks")
        c.script("restart", names[1])
        until(lambda: missing(alice, names[0]) == 0, 30, "it has asked all")


if __name__ == "__main__":
    main(after_a_change_of_the_engine, after_pruning)
