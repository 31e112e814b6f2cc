#!/usr/bin/env python3
"""tests/attack/future_blocks.py -- one of three miners dates its blocks two
minutes ahead.

The other nodes must not accept these blocks before their time. Otherwise the
ledger's time would be ahead, and each transaction that is valid for a minute
would be expired. Alice must still get her slots.
"""
import os
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, SANITIZED, Cluster, expect, main, skip  # noqa: E402
from cluster import until  # noqa: E402

SHIFT = os.path.join(BIN, "libperch-shift.so")
AHEAD_MS = 118000
SKEW_MS = 10000  # how far a block's time may be ahead of a node's clock


def height(c, name):
    return c.chains(name)[0]["height"]


def a_miner_ahead():
    with Cluster(nodes=3, engine="pow", interval="500ms", bits="1f010000") as c:
        byzantine, honest, _ = [node["name"] for node in c.json["nodes"]]
        os.environ.update(LD_PRELOAD=SHIFT, PERCH_SHIFT_MS=str(AHEAD_MS))
        try:
            c.script("restart", byzantine)
        finally:
            del os.environ["LD_PRELOAD"], os.environ["PERCH_SHIFT_MS"]
        begun = height(c, byzantine)
        until(lambda: height(c, byzantine) > begun + 3, 60, "it mines")
        for minute in (10, 20, 30):
            row = c.wallet("alice", "reserve", "--port", "haneda", "--from",
                           "+%dm" % minute)
            expect(row["status"] == "final", row)
        with c.lines("alice", "watch", "--height", 1) as watched:
            until(lambda: watched.rows and
                  watched.rows[-1][1]["height"] >= row["height"], 30,
                  "the ledger")
        ahead = watched.rows[-1][1]["time"] - 1000 * time.time()
        expect(ahead <= SKEW_MS, "the ledger is %d ms ahead" % ahead)
        expect(height(c, honest) > row["height"], "no block after that")


if __name__ == "__main__":
    if SANITIZED or not os.path.exists(SHIFT):
        skip("no %s, or sanitizers, which come first" % SHIFT)
    main(a_miner_ahead)
