"""tests/system/test_crash.py -- nodes crash and come back under load.

After the leader was killed, final answers must come again, and no
acknowledged transaction may be lost. The killed node must reach the same state
again. A node that was down for a while must catch up: with blocks, or with a
snapshot if the other nodes have compacted their logs.
"""

# test: ci seconds=50

from cluster import SANITIZED, Cluster, finals, until, wait_finals
from member import Member

RATE = 20 if SANITIZED else 50
KEPT = 20  # setting keep-blocks: blocks that a node keeps in its log


def test_kill_leader():
    with Cluster(nodes=5) as cluster:
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            leader = cluster.wait_leader()
            cluster.script("kill", leader)
            wait_finals(watched, 3 * RATE)
            assert cluster.wait_leader() != leader, "a dead node leads"
            cluster.script("restart", leader)
            wait_finals(watched, RATE)
        final = finals(watched)
        cluster.expect_all([row for _, row in final])
        cluster.wait_agreement()
        print(f"{leader}: {len(final)} final, none lost")


def catches_up(setting, log_says):
    """A follower is down while blocks are made. All nodes have this setting."""
    with Cluster(nodes=3) as cluster:
        if setting:
            for node in cluster.json["nodes"]:
                cluster.set_conf(node["name"], setting)
            cluster.script("restart", "all")
        leader = cluster.wait_leader()
        name = next(n["name"] for n in cluster.json["nodes"] if n["name"] != leader)
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            cluster.script("stop", name)
            alice = Member(cluster, "alice")
            # The contract refuses this transaction, but a block has it.
            old, _, tx = alice.identity.tx(
                [("op_cancel", {"reservation": bytes(16)})], valid_ms=1000
            )
            alice.link(leader).ask("submit", chain=0, tx=tx, wait=2)
            top = cluster.chains(leader)[0]["height"]
            wait_finals(watched, 4 * RATE)
            until(
                lambda: not setting or cluster.chains(leader)[0]["final_height"] > top + 3 * KEPT,
                30,
                "enough blocks to let some go",
            )
            cluster.script("restart", name)
            wait_finals(watched, RATE)
        cluster.wait_agreement()
        assert (log_says in cluster.log(name)) == bool(setting), (
            f"{log_says!r} in its log: {cluster.log(name)[-1500:]}"
        )
        lacks_old_blocks(cluster, name, alice, old, bool(setting))


def lacks_old_blocks(cluster, name, alice, old, lacks):
    """A transaction has expired, so its id is only in the index of a node that has
    its block. A node without that block says so, and the wallet asks the next
    node."""
    final = cluster.chains(name)[0]["final_height"]
    until(
        lambda: (
            alice.link(name).ask("tx_query", chain=0, wallet=alice.identity.key, id=bytes(16))[1][
                "as_of"
            ]
            >= final
        ),
        30,
        "the index to have each block",
    )
    link = alice.link(name)
    _, reply = link.ask("tx_query", chain=0, wallet=alice.identity.key, id=old)
    assert (reply["status"] == 0) == lacks == (reply["since"] > 1), reply
    _, reply = link.ask("tx_query", chain=0, wallet=alice.identity.key, id=bytes(16))
    assert lacks or reply["since"] == 1, reply
    row = cluster.wallet("alice", "status", old.hex(), "--node", name, code=1)
    assert row["status"] == "final" and row["proved"], row


def test_catches_up_with_blocks():
    catches_up("", "fetching the state at height")


def test_catches_up_with_a_snapshot():
    catches_up(f"keep-blocks = {KEPT}", "the state is now that of height")
