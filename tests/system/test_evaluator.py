"""tests/system/test_evaluator.py -- a new evaluator starts from a state that a
quorum has signed, and gets the older blocks later.

With keep-blocks, a node stores a state every few blocks. It deletes the blocks
before a state when it has stored the next one.
"""

# test: ci

import shutil

from cluster import Cluster, until
from pruning import LOG_BYTES, fill, keep_blocks

KEPT = 20
WHOLE = [("none", "confirmed"), ("confirmed", "cancelled")]


def reserve_until(cluster, height):
    """Make one block after the other, up to this height. Return the id
    of the first reservation, and that of the last one."""
    ids, made = [], None
    while not made or made["height"] < height:
        made = cluster.wallet(
            "alice", f"reserve --port haneda --pad A --from +{30 + 10 * len(ids)}m --for 5m"
        )
        ids.append(made["receipts"][0]["reservation"])
        cluster.wallet("alice", "cancel", ids[-1])
    return ids[0], ids[-1]


def transitions(cluster, reservation):
    return [
        (row["from"], row["to"]) for row in cluster.wallet_rows("alice", f"history {reservation}")
    ]


def start_new(cluster, log_says):
    """Start the evaluator without its data, and wait for this line."""
    cluster.script("kill", "evaluator")
    shutil.rmtree(cluster.dir / "data/evaluator")
    before = len(cluster.log("evaluator"))
    cluster.script("restart", "evaluator")
    until(lambda: log_says in cluster.log("evaluator")[before:], 20, log_says)


def test_starts_from_a_state():
    with Cluster(nodes=3) as cluster:
        keep_blocks(cluster, KEPT)
        first, last = reserve_until(cluster, KEPT + 1)
        start_new(cluster, "the history is complete")
        assert f"answering queries from height {KEPT} onwards" in cluster.log("evaluator"), (
            cluster.log("evaluator")
        )
        assert transitions(cluster, first) == WHOLE, "the first reservation's history"
        assert transitions(cluster, last) == WHOLE, "the last reservation's history"


def test_begins_where_the_log_begins():
    with Cluster(nodes=1) as cluster:
        first, _ = reserve_until(cluster, 3)
        live = cluster.wallet("alice", "reserve --port haneda --pad B --from +9h")["receipts"][0][
            "reservation"
        ]
        keep_blocks(cluster, KEPT)
        fill(cluster, LOG_BYTES + (LOG_BYTES >> 3))
        start_new(cluster, "the history lacks the blocks 1 to")
        _, last = reserve_until(cluster, 0)
        until(lambda: transitions(cluster, last) == WHOLE, 20, "the last reservation's history")
        # The evaluator cannot know whether an old block has this one.
        code, out, err = cluster.try_wallet("alice", "history", first)
        assert code == 3 and "old_blocks" in out, f"an old history: {code} {out}{err}"
        # It has the reservations of the state with which it began.
        assert transitions(cluster, live) == [("confirmed", "confirmed")]
        cluster.wallet("alice", "amend", live, "--from", "+10h")
