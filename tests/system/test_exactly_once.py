"""tests/system/test_exactly_once.py -- two wallets send 200 reservations to random
nodes. All 200 become final, each exactly once.

The prototypes kept 26 to 145 of 200 at 20 per second. This test sends as fast
as the wallets start; with PERCH_LONG=1, it sends 20 per second.
"""

# test: ci

import concurrent.futures
import random
import time
from shlex import split

from cluster import LONG, Cluster, until

COUNT, RATE, AT_ONCE = 200, 20, 8
PADS = [
    ("haneda", "A"),
    ("haneda", "B"),
    ("kansai", "A"),
    ("kansai", "B"),
    ("kansai", "C"),
    ("naha", "A"),
]


def reserve(cluster, number, start):
    """Make the reservation with this number. Each has its own pad and time."""
    if LONG:
        time.sleep(max(0, start + number / RATE - time.monotonic()))
    port, pad = PADS[number % len(PADS)]
    node = random.Random(number).choice(cluster.json["nodes"])["name"]
    return cluster.try_wallet(
        ("alice", "bob")[number % 2],
        f"reserve --port {port} --pad {pad} --from",
        f"+{60 + 10 * (number // len(PADS))}m",
        *split(f"--for 5m --node {node}"),
    )


def test_all_of_them():
    with Cluster(nodes=5) as cluster:
        start = time.monotonic()
        with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
            done = list(pool.map(lambda number: reserve(cluster, number, start), range(COUNT)))
        seconds = time.monotonic() - start
        bad = [d for d in done if d[0] != 0]
        assert not bad, f"{COUNT - len(bad)} of {COUNT}: the first said {bad[:1]}"

        def history():
            return [
                row
                for port in ("haneda", "kansai", "naha")
                for row in cluster.wallet_rows("alice", f"history --port {port}")
            ]

        until(lambda: len(history()) >= COUNT, 10, "all in the history")
        rows = history()
        assert len(rows) == COUNT and all(row["to"] == "confirmed" for row in rows), rows[-3:]
        assert len({row["reservation"]["reservation"] for row in rows}) == COUNT, (
            "one reservation, two transitions"
        )
        cluster.wait_agreement()
        print(f"{COUNT} of {COUNT} final, {COUNT / seconds:.0f} a second")
