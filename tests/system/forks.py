#!/usr/bin/env python3
"""tests/system/forks.py -- the links between seven miners are cut under load,
and healed later.

In one test each miner has three random neighbours at most, in the other one the
network is in two parts. In the end all miners must have the same newest block,
and the ledger all reservations, each exactly once. The prototype kept 26 to 37
of 200. With PERCH_LONG=1, there are 200, and the links are cut for a minute.
"""
import concurrent.futures
import random
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import LONG, Cluster, expect, main, until  # noqa: E402

COUNT, AT_ONCE = 200 if LONG else 60, 4
CUT_S = 60 if LONG else 15
NET_S = 10 if LONG else 5
SETTLE_S = 120
MINERS = {"nodes": 7, "engine": "pow", "interval": "1s", "bits": "1f010000",
          "chaos": True}
PADS = [("haneda", "A"), ("haneda", "B"), ("kansai", "A"), ("kansai", "B"),
        ("kansai", "C"), ("naha", "A")]


def reserve(c, number, start):
    """Make the reservation with this number, at its own moment. Each has its
    own pad and time."""
    wait_until(start + number * CUT_S / COUNT)
    port, pad = PADS[number % len(PADS)]
    node = random.Random(number).choice(c.json["nodes"])["name"]
    return c.try_wallet(
        ("alice", "bob")[number % 2], "reserve", "--port", port, "--pad", pad,
        "--from", "+%dm" % (60 + 10 * (number // len(PADS))), "--for", "5m",
        "--node", node, "--wait", "received", "--timeout", "4m")


def chains(c):
    """Return the chain of each node, all at one moment."""
    nodes = until(lambda: [nodes for nodes in [c.status()["nodes"]]
                           if all(node["chains"] for node in nodes)], 20,
                  "every node answers")[0]
    return [node["chains"][0] for node in nodes]


def history(c):
    return [row for port in ("haneda", "kansai", "naha")
            for row in c.wallet_rows("alice", "history", "--port", port)]


def under_load(c, while_cut):
    """Make COUNT reservations in CUT_S seconds, while while_cut(start) cuts
    links. Then heal the links, and count the reservations in the ledger."""
    until(lambda: all(chain["height"] > 5 for chain in chains(c)), 60,
          "blocks on every node")
    start = time.monotonic()
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        asked = [pool.submit(reserve, c, n, start) for n in range(COUNT)]
        while_cut(start)
        c.script("heal")
        done = [one.result() for one in asked]
    bad = [d for d in done if d[0] != 0]
    expect(not bad, "%d of %d: the first said %s" % (
        COUNT - len(bad), COUNT, bad[:1]))
    until(lambda: len(history(c)) >= COUNT, SETTLE_S, "all in the history")
    rows = history(c)
    expect(len(rows) == COUNT and all(
        row["to"] == "confirmed" for row in rows), rows[-3:])
    expect(len({row["reservation"]["reservation"] for row in rows}) == COUNT,
           "one reservation, two transitions")
    c.wait_agreement(SETTLE_S)
    numbers = [chain["numbers"] for chain in chains(c)]
    print("%d of %d final once each; reorganisations %s, the deepest %d blocks;"
          " %.1f MH/s" % (len(rows), COUNT, [n["reverts"] for n in numbers],
                          max(n["deepest"] for n in numbers),
                          sum(n["hash_rate"] for n in numbers) / 1e6))


def wait_until(moment):
    time.sleep(max(0, moment - time.monotonic()))


def three_neighbours():
    with Cluster(**MINERS) as c:
        def nets(start):
            for net in range(CUT_S // NET_S):
                c.script("heal")
                c.script("cut", "--neighbours", "3", "--seed", str(net))
                wait_until(start + (net + 1) * NET_S)
        under_load(c, nets)


def two_halves():
    """Three miners are cut off from the other four. Later their blocks are
    reverted, but no reservation is lost."""
    with Cluster(**MINERS) as c:
        names = [node["name"] for node in c.json["nodes"]]

        def halves(_):
            for few in names[:3]:
                for many in names[3:]:
                    c.script("cut", few, many)
            parted = max(chain["height"] for chain in chains(c)[:3])
            wait_until(time.monotonic() + CUT_S)
            # The three miners have a block at a height at which the four have
            # another final one.
            until(lambda: min(chain[which] for which, some in (
                ("height", slice(3)), ("final_height", slice(3, 7)))
                for chain in chains(c)[some]) > parted, 60, "both halves mine")
        under_load(c, halves)
        few = [chain["numbers"] for chain in chains(c)[:3]]
        expect(all(n["reverts"] for n in few), "nothing was reverted: %s" % few)


if __name__ == "__main__":
    main(three_neighbours, two_halves)
