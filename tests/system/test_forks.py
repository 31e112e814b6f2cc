"""tests/system/test_forks.py -- the links between seven miners are cut under load,
and healed later.

In one test each miner has three random neighbours at most, in the other one the
network is in two parts. In the end all miners must have the same newest block,
and the ledger all reservations, each exactly once. The prototype kept 26 to 37
of 200. With PERCH_LONG=1, there are 200, and the links are cut for a minute.
"""

# test: all seconds=150 guards=shared/consensus/pow,shared/replica

import concurrent.futures
import random
import time
from shlex import split

from cluster import LONG, Cluster, until

COUNT, AT_ONCE = 200 if LONG else 60, 4
CUT_S = 60 if LONG else 15
NET_S = 10 if LONG else 5
SETTLE_S = 120
MINERS = {"nodes": 7, "engine": "pow", "interval": "1s", "bits": "1f010000", "chaos": True}
PADS = [
    ("haneda", "A"),
    ("haneda", "B"),
    ("kansai", "A"),
    ("kansai", "B"),
    ("kansai", "C"),
    ("naha", "A"),
]


def reserve(cluster, number, start):
    """Make the reservation with this number, at its own moment. Each has its
    own pad and time."""
    wait_until(start + number * CUT_S / COUNT)
    port, pad = PADS[number % len(PADS)]
    node = random.Random(number).choice(cluster.json["nodes"])["name"]
    return cluster.try_wallet(
        ("alice", "bob")[number % 2],
        f"reserve --port {port} --pad {pad} --from",
        f"+{60 + 10 * (number // len(PADS))}m",
        *split(f"--for 5m --node {node} --wait received --timeout 4m"),
    )


def chains(cluster):
    """Return the chain of each node, all at one moment."""
    nodes = until(
        lambda: [
            nodes for nodes in [cluster.status()["nodes"]] if all(node["chains"] for node in nodes)
        ],
        20,
        "every node answers",
    )[0]
    return [node["chains"][0] for node in nodes]


def history(cluster):
    return [
        row
        for port in ("haneda", "kansai", "naha")
        for row in cluster.wallet_rows("alice", f"history --port {port}")
    ]


def under_load(cluster, while_cut):
    """Make COUNT reservations in CUT_S seconds, while while_cut(start) cuts
    links. Then heal the links, and count the reservations in the ledger."""
    until(lambda: all(chain["height"] > 5 for chain in chains(cluster)), 60, "blocks on every node")
    start = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        asked = [pool.submit(reserve, cluster, n, start) for n in range(COUNT)]
        while_cut(start)
        cluster.script("heal")
        done = [one.result() for one in asked]
    bad = [d for d in done if d[0] != 0]
    assert not bad, f"{COUNT - len(bad)} of {COUNT}: the first said {bad[:1]}"
    until(lambda: len(history(cluster)) >= COUNT, SETTLE_S, "all in the history")
    rows = history(cluster)
    assert len(rows) == COUNT and all(row["to"] == "confirmed" for row in rows), rows[-3:]
    assert len({row["reservation"]["reservation"] for row in rows}) == COUNT, (
        "one reservation, two transitions"
    )
    cluster.wait_agreement(SETTLE_S)
    numbers = [chain["numbers"] for chain in chains(cluster)]
    print(
        f"{len(rows)} of {COUNT} final once each; reorganisations "
        f"{[n['reverts'] for n in numbers]}, the deepest "
        f"{max(n['deepest'] for n in numbers)} blocks; "
        f"{sum(n['hash_rate'] for n in numbers) / 1e6:.1f} MH/s"
    )


def wait_until(moment):
    time.sleep(max(0, moment - time.monotonic()))


def test_three_neighbours():
    with Cluster(**MINERS) as cluster:

        def nets(start):
            for net in range(CUT_S // NET_S):
                cluster.script("heal")
                cluster.script("cut", "--neighbours", "3", "--seed", str(net))
                wait_until(start + (net + 1) * NET_S)

        under_load(cluster, nets)


def test_two_halves():
    """Three miners are cut off from the other four. Later their blocks are
    reverted, but no reservation is lost."""
    with Cluster(**MINERS) as cluster:
        names = [node["name"] for node in cluster.json["nodes"]]

        def halves(_):
            for few in names[:3]:
                for many in names[3:]:
                    cluster.script("cut", few, many)
            parted = max(chain["height"] for chain in chains(cluster)[:3])
            wait_until(time.monotonic() + CUT_S)
            # The three miners have a block at a height at which the four have
            # another final one.
            until(
                lambda: (
                    min(
                        chain[which]
                        for which, some in (("height", slice(3)), ("final_height", slice(3, 7)))
                        for chain in chains(cluster)[some]
                    )
                    > parted
                ),
                60,
                "both halves mine",
            )

        under_load(cluster, halves)
        few = [chain["numbers"] for chain in chains(cluster)[:3]]
        assert all(n["reverts"] for n in few), f"nothing was reverted: {few}"
