#!/usr/bin/env python3
"""tests/system/mining.py -- a cluster with the engine `pow`.

Blocks come at their interval, and are published at once. The status shows hash
rates, and all nodes have the same final blocks. The network does not need a miner that was killed. A
miner that was down catches up. On demand, miners work only while transactions
wait.
"""
import os
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
import lines  # noqa: E402
from cluster import BIN, Cluster, Failed, expect, finals, main  # noqa: E402
from cluster import until, wait_finals  # noqa: E402

# The first target is easy. Retargeting adapts it to this machine.
RULES = {"engine": "pow", "interval": "500ms", "bits": "1f010000"}
INTERVAL_S = 0.5
SETTLE, COUNTED = 20, 40  # blocks
ROUNDS = 3  # tries: miners use only idle CPU time, and that varies
RATE = 10


def chains(c):
    """Return the chain of each node that answers now."""
    return [n["chains"][0] for n in c.status()["nodes"] if n["chains"]]


def height(c):
    return max((chain["height"] for chain in chains(c)), default=0)


def final_height(c):
    """Return the highest block that is final on every node."""
    return min((chain["final_height"] for chain in chains(c)), default=0)


def block_interval(c):
    """Return the mean time between the next blocks, in seconds."""
    first, begin = height(c), time.monotonic()
    until(lambda: height(c) >= first + COUNTED, 120, "blocks")
    return (time.monotonic() - begin) / COUNTED


def rates(c):
    return [chain["numbers"]["hash_rate"] for chain in chains(c)]


def reserve(c, wallet, minutes, code=0):
    return c.wallet(wallet, "reserve", "--port", "haneda", "--pad", "A",
                    "--from", "+%dm" % minutes, "--for", "5m", code=code)


def early(rows, node):
    """Count how often this node's status came before a second was over."""
    times = [row["uptime"] for _, row in rows if row["node"] == node]
    return sum(after - before < 900 for before, after in zip(times, times[1:]))


def check_published(c):
    with lines.Lines(os.path.join(BIN, "perch-observer"), "--config",
                     c.conf("observer"), "--follow", "status") as seen:
        # The observer asks for the first one, so that may be early anyway.
        until(lambda: all(early(list(seen.rows), node["name"]) > 2
                          for node in c.json["nodes"]), 20,
              "a status for each new block")


def steady():
    """Blocks come at their interval. One of two conflicting
    reservations is granted."""
    with Cluster(nodes=3, **RULES) as c:
        until(lambda: all(rates(c)) and height(c) >= SETTLE, 60,
              "every node mines")
        check_published(c)
        expect(reserve(c, "alice", 60)["result"] == "granted", "refused")
        expect(reserve(c, "bob", 62, code=1)["result"] == "refused",
               "granted twice")
        for _ in range(ROUNDS):
            took = block_interval(c)
            if 0.5 * INTERVAL_S < took < 2 * INTERVAL_S:
                break
        else:
            raise Failed("%.2f s between two blocks" % took)
        c.wait_agreement(60)
        print("%.2f s between two blocks, %.1f MH/s" % (
            took, sum(rates(c)) / 1e6))


def killed():
    """One of three miners is killed under load, and comes back. No final
    transaction is lost."""
    with Cluster(nodes=3, **RULES) as c:
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            name = c.json["nodes"][0]["name"]
            c.script("kill", name)
            wait_finals(watched, 3 * RATE)
            c.script("restart", name)
            wait_finals(watched, 3 * RATE)
        final = [row for _, row in finals(watched)]
        c.expect_all(final)
        c.wait_agreement(60)
        print("%d final, none lost" % len(final))


def down_meanwhile():
    """A node that was down fetches what it lacks. It receives no block's body
    twice, unless a peer was too slow: that counts as a fault. Then all nodes
    are killed at once, as by a power failure, and go on."""
    with Cluster(nodes=3, **RULES) as c:
        name = c.json["nodes"][0]["name"]
        until(lambda: height(c) >= SETTLE, 60, "blocks")
        c.script("stop", name)
        first = height(c)
        until(lambda: height(c) >= first + COUNTED, 120, "blocks")
        c.script("restart", name)
        c.wait_agreement(60)
        for numbers in (chain["numbers"] for chain in chains(c)):
            expect(numbers["doubled"] <= numbers["faults"],
                   "a body was sent to one who had it: %s" % numbers)
        before = height(c)
        c.script("kill", "all")
        c.script("restart", "all")
        until(lambda: final_height(c) > before, 60, "new final blocks")
        c.wait_agreement(60)


def demand():
    """Miners work only while transactions wait."""
    with Cluster(nodes=3, mine="demand", miners=2, **RULES) as c:
        until(lambda: not any(rates(c)), 60, "rest")
        expect(all(chain["numbers"]["miners"] == 2 for chain in chains(c)),
               "not two threads each")
        before = height(c)
        expect(reserve(c, "alice", 60)["result"] == "granted", "refused")
        until(lambda: height(c) > before, 10, "a block")
        until(lambda: not any(rates(c)), 60, "rest again")
        after = height(c)
        expect(reserve(c, "bob", 70)["result"] == "granted", "refused")
        until(lambda: height(c) > after, 10, "a block")


if __name__ == "__main__":
    main(steady, killed, down_meanwhile, demand)
