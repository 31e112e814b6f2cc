"""tests/system/test_mining.py -- a cluster with the engine `pow`.

Retargeting slows the blocks down, and each is published at once. The status shows
hash rates, and all nodes have the same final blocks. The network does not need a miner
that was killed. A miner that was down catches up. On demand, miners work only while
transactions wait.
"""

# test: all seconds=190 guards=shared/consensus/pow,services/node/io

import time

import lines
from cluster import BIN, Cluster, finals, until, wait_finals

# The first target is easy. Retargeting adapts it to this machine.
RULES = {"engine": "pow", "interval": "500ms", "bits": "1f010000"}
INTERVAL_S = 0.5
SETTLE, COUNTED = 20, 40  # blocks
ROUNDS = 3  # tries: miners use only idle CPU time, and that varies
RATE = 10


def chains(cluster):
    """Return the chain of each node that answers now."""
    return [n["chains"][0] for n in cluster.status()["nodes"] if n["chains"]]


def height(cluster):
    return max((chain["height"] for chain in chains(cluster)), default=0)


def final_height(cluster):
    """Return the highest block that is final on every node."""
    return min((chain["final_height"] for chain in chains(cluster)), default=0)


def block_interval(cluster):
    """Return the mean time between the next blocks, in seconds."""
    first, begin = height(cluster), time.monotonic()
    until(lambda: height(cluster) >= first + COUNTED, 120, "blocks")
    return (time.monotonic() - begin) / COUNTED


def rates(cluster):
    return [chain["numbers"]["hash_rate"] for chain in chains(cluster)]


def reserve(cluster, wallet, minutes, code=0):
    return cluster.wallet(
        wallet, f"reserve --port haneda --pad A --from +{minutes}m --for 5m", code=code
    )


def early(rows, node):
    """Count how often this node's status came before a second was over."""
    times = [row["uptime"] for _, row in rows if row["node"] == node]
    return sum(after - before < 900 for before, after in zip(times, times[1:]))


def check_published(cluster):
    with lines.Lines(
        BIN / "perch-observer", "--config", cluster.conf("observer"), "--follow", "status"
    ) as seen:
        # The observer asks for the first one, so that may be early anyway.
        until(
            lambda: all(early(list(seen.rows), node["name"]) > 2 for node in cluster.json["nodes"]),
            20,
            "a status for each new block",
        )


def test_steady():
    """Blocks come no faster than their interval allows. One of two conflicting
    reservations is granted."""
    with Cluster(nodes=3, **RULES) as cluster:
        until(lambda: all(rates(cluster)) and height(cluster) >= SETTLE, 60, "every node mines")
        check_published(cluster)
        assert reserve(cluster, "alice", 60)["result"] == "granted", "refused"
        assert reserve(cluster, "bob", 62, code=1)["result"] == "refused", "granted twice"
        for _ in range(ROUNDS):
            took = block_interval(cluster)
            if took > 0.5 * INTERVAL_S:
                break
        else:
            raise AssertionError(f"{took:.2f} s between two blocks")
        cluster.wait_agreement(60)
        print(f"{took:.2f} s between two blocks, {sum(rates(cluster)) / 1e6:.1f} MH/s")


def test_killed():
    """One of three miners is killed under load, and comes back. No final
    transaction is lost."""
    with Cluster(nodes=3, **RULES) as cluster:
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            name = cluster.json["nodes"][0]["name"]
            cluster.script("kill", name)
            wait_finals(watched, 3 * RATE)
            cluster.script("restart", name)
            wait_finals(watched, 3 * RATE)
        final = [row for _, row in finals(watched)]
        cluster.expect_all(final)
        cluster.wait_agreement(60)
        print(f"{len(final)} final, none lost")


def test_down_meanwhile():
    """A node that was down fetches what it lacks. It receives no block's body
    twice, unless a peer was too slow: that counts as a fault. Then all nodes
    are killed at once, as by a power failure, and go on."""
    with Cluster(nodes=3, **RULES) as cluster:
        name = cluster.json["nodes"][0]["name"]
        until(lambda: height(cluster) >= SETTLE, 60, "blocks")
        cluster.script("stop", name)
        first = height(cluster)
        until(lambda: height(cluster) >= first + COUNTED, 120, "blocks")
        cluster.script("restart", name)
        cluster.wait_agreement(60)
        for numbers in (chain["numbers"] for chain in chains(cluster)):
            assert numbers["doubled"] <= numbers["faults"], (
                f"a body was sent to one who had it: {numbers}"
            )
        before = height(cluster)
        cluster.script("kill", "all")
        cluster.script("restart", "all")
        until(lambda: final_height(cluster) > before, 60, "new final blocks")
        cluster.wait_agreement(60)


def test_demand():
    """Miners work only while transactions wait."""
    with Cluster(nodes=3, mine="demand", miners=2, **RULES) as cluster:
        until(lambda: not any(rates(cluster)), 60, "rest")
        assert all(chain["numbers"]["miners"] == 2 for chain in chains(cluster)), (
            "not two threads each"
        )
        before = height(cluster)
        assert reserve(cluster, "alice", 60)["result"] == "granted", "refused"
        until(lambda: height(cluster) > before, 10, "a block")
        until(lambda: not any(rates(cluster)), 60, "rest again")
        after = height(cluster)
        assert reserve(cluster, "bob", 70)["result"] == "granted", "refused"
        until(lambda: height(cluster) > after, 10, "a block")
