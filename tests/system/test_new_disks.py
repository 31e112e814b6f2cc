"""tests/system/test_new_disks.py -- all nodes get new disks, one after the other.

Each one begins with a snapshot of a peer that began with a snapshot itself. All
must vote again, and the old blocks must stay, with their proofs.
"""

# test: ci

import shutil

from cluster import Cluster, until
from member import Member
from pruning import keep_blocks
from pyclient import Refused


def names_of(cluster):
    return [node["name"] for node in cluster.json["nodes"]]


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
    return sum(
        number["value"]
        for number in alice.status(name)[1]["numbers"]
        if number["name"] == "log_missing"
    )


def make_blocks(cluster, alice, count):
    link = alice.link(names_of(cluster)[0])
    for _ in range(count):
        tx = alice.identity.tx([("op_cancel", {"reservation": bytes(16)})])[2]
        link.ask("submit", chain=0, tx=tx, wait=2)
    link.close()


def renew(cluster, name):
    cluster.script("stop", name)
    before = len(cluster.log(name))
    shutil.rmtree(cluster.dir / "data" / name)
    cluster.script("restart", name)
    until(lambda: "has recovered" in cluster.log(name)[before:], 60, name + " votes again")
    assert "the state is now" in cluster.log(name)[before:], "it took no snapshot"


def expect_proof(alice, name, height):
    until(
        lambda: ask(alice, name, "certified_query", height=height),
        30,
        f"{name} proves block {height}",
    )


def test_after_a_change_of_the_engine():
    with Cluster(nodes=3) as cluster:
        alice, names = Member(cluster, "alice"), names_of(cluster)
        make_blocks(cluster, alice, 140)  # more than one answer has headers
        cluster.wallet("authority", "set-engine bft")
        until(
            lambda: (
                make_blocks(cluster, alice, 5) or "bft makes the blocks" in cluster.log(names[0])
            ),
            60,
            "the engine changes",
        )

        for name in names:
            renew(cluster, name)
            until(lambda name=name: missing(alice, name) == 0, 60, name + " fetches the old blocks")
            assert first_height(alice, name) == 1, name + " lacks blocks"

        keeper, *others = names
        expect_proof(alice, keeper, 1)
        until(
            lambda: (
                (ask(alice, keeper, "tx_query", wallet=alice.identity.key, id=bytes(16)) or {}).get(
                    "since"
                )
                == 1
            ),
            30,
            "the index has all blocks",
        )
        cluster.run_node(keeper, "backup", cluster.base / "backup")

        # Now only one node keeps the old blocks, and it has no certificates.
        for name in others:
            cluster.set_conf(name, "keep-blocks = 1000")
            renew(cluster, name)
            assert missing(alice, name) == 0, name + " fetches what it prunes"
        cluster.script("restart", keeper)
        for height in 3, 2, 135:
            expect_proof(alice, keeper, height)
        assert all(first_height(alice, name) > 140 for name in others), (
            "the others have the blocks, too"
        )


def test_after_pruning():
    with Cluster(nodes=3) as cluster:
        alice, names = Member(cluster, "alice"), names_of(cluster)
        keep_blocks(cluster, 30)
        make_blocks(cluster, alice, 62)

        def has_pruned(name):
            return len(list((cluster.dir / "data" / name).rglob("*.snapshot"))) >= 2

        # A node prunes with its second snapshot. If it lagged, that comes later.
        until(
            lambda: all(map(has_pruned, names)) or make_blocks(cluster, alice, 1),
            60,
            "all nodes have pruned",
        )
        for name in names:
            renew(cluster, name)

        # The snapshot's block has a certificate.
        first = first_height(alice, names[0])
        until(
            lambda: ask(alice, names[0], "certificate_query", height=first - 1),
            30,
            "the snapshot is proved",
        )

        # A node does not wait for blocks that no member has.
        cluster.set_conf(names[0], "keep-blocks = 0")
        cluster.script("stop", names[1])
        cluster.script("restart", names[0])
        until(
            lambda: missing(alice, names[0]) == first - 1,
            30,
            "the stopped node may have the blocks",
        )
        cluster.script("restart", names[1])
        until(lambda: missing(alice, names[0]) == 0, 30, "it has asked all")
