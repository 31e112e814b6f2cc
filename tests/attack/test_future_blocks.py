"""tests/attack/test_future_blocks.py -- one of three miners dates its blocks two
minutes ahead.

The other nodes must not accept these blocks before their time. Otherwise the
ledger's time would be ahead, and each transaction that is valid for a minute
would be expired. Alice must still get her slots.
"""

# test: ci

import os
import time

import pytest

from cluster import DOUBLES, SANITIZED, Cluster, until

SHIFT = DOUBLES / "libperch-shift.so"
AHEAD_MS = 118000
SKEW_MS = 10000  # how far a block's time may be ahead of a node's clock


pytestmark = pytest.mark.skipif(
    SANITIZED or not SHIFT.exists(), reason=f"no {SHIFT}, or sanitizers, which come first"
)


def height(cluster, name):
    return cluster.chains(name)[0]["height"]


def test_a_miner_ahead():
    with Cluster(nodes=3, engine="pow", interval="500ms", bits="1f010000") as cluster:
        byzantine, honest, _ = [node["name"] for node in cluster.json["nodes"]]
        os.environ.update(LD_PRELOAD=str(SHIFT), PERCH_SHIFT_MS=str(AHEAD_MS))
        try:
            cluster.script("restart", byzantine)
        finally:
            del os.environ["LD_PRELOAD"], os.environ["PERCH_SHIFT_MS"]
        begun = height(cluster, byzantine)
        until(lambda: height(cluster, byzantine) > begun + 3, 60, "it mines")
        for minute in (10, 20, 30):
            row = cluster.wallet("alice", f"reserve --port haneda --from +{minute}m")
            assert row["status"] == "final", row
        with cluster.lines("alice", "watch --height 1") as watched:
            until(
                lambda: watched.rows and watched.rows[-1][1]["height"] >= row["height"],
                30,
                "the ledger",
            )
        ahead = watched.rows[-1][1]["time"] - 1000 * time.time()
        assert ahead <= SKEW_MS, f"the ledger is {ahead:.0f} ms ahead"
        assert height(cluster, honest) > row["height"], "no block after that"
