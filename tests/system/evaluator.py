#!/usr/bin/env python3
"""tests/system/evaluator.py -- a new evaluator starts from a state that a
quorum has signed, and gets the older blocks later.

With keep-blocks, a node stores a state every few blocks. It deletes the blocks
before a state when it has stored the next one.
"""
import os
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main, until  # noqa: E402
from pruning import LOG_BYTES, fill, keep_blocks  # noqa: E402

KEPT = 20
WHOLE = [("none", "confirmed"), ("confirmed", "cancelled")]


def reserve_until(c, height):
    """Make one block after the other, up to this height. Return the id
    of the first reservation, and that of the last one."""
    ids = []
    while not ids or made["height"] < height:
        made = c.wallet("alice", "reserve", "--port", "haneda", "--pad", "A",
                        "--from", "+%dm" % (30 + 10 * len(ids)), "--for", "5m")
        ids.append(made["receipts"][0]["reservation"])
        c.wallet("alice", "cancel", ids[-1])
    return ids[0], ids[-1]


def transitions(c, reservation):
    return [(row["from"], row["to"])
            for row in c.wallet_rows("alice", "history", reservation)]


def start_new(c, log_says):
    """Start the evaluator without its data, and wait for this line."""
    c.script("kill", "evaluator")
    shutil.rmtree(os.path.join(c.dir, "data", "evaluator"))
    before = len(c.log("evaluator"))
    c.script("restart", "evaluator")
    until(lambda: log_says in c.log("evaluator")[before:], 20, log_says)


def starts_from_a_state():
    with Cluster(nodes=3) as c:
        keep_blocks(c, KEPT)
        first, last = reserve_until(c, KEPT + 1)
        start_new(c, "the history is complete")
        expect("answers from height %d on" % KEPT in c.log("evaluator"),
               c.log("evaluator"))
        expect(transitions(c, first) == WHOLE, "the first reservation's history")
        expect(transitions(c, last) == WHOLE, "the last reservation's history")


def begins_where_the_log_begins():
    with Cluster(nodes=1) as c:
        first, _ = reserve_until(c, 3)
        live = c.wallet("alice", "reserve", "--port", "haneda", "--pad", "B",
                        "--from", "+9h")["receipts"][0]["reservation"]
        keep_blocks(c, KEPT)
        fill(c, LOG_BYTES + (LOG_BYTES >> 3))
        start_new(c, "the history lacks the blocks 1 to")
        _, last = reserve_until(c, 0)
        until(lambda: transitions(c, last) == WHOLE, 20,
              "the last reservation's history")
        # The evaluator cannot know whether an old block has this one.
        code, out, err = c.try_wallet("alice", "history", first)
        expect(code == 3 and "old_blocks" in out, "an old history: %d %s%s" % (
            code, out, err))
        # It has the reservations of the state with which it began.
        expect(transitions(c, live) == [("confirmed", "confirmed")], transitions(c, live))
        c.wallet("alice", "amend", live, "--from", "+10h")


if __name__ == "__main__":
    main(starts_from_a_state, begins_where_the_log_begins)
