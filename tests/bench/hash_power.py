#!/usr/bin/python3
"""tests/bench/hash_power.py -- miners return to the block interval after their
hash power has changed.

usage: run/bench.sh hash-power

Their hash power falls to a quarter, and then rises to four times as much. From
the 20th block after each change on, the mean interval must be within 25 % of
the set one. This takes minutes.

One thread per core mines, with the scheduling policy SCHED_IDLE. To take three
quarters of its CPU time, three other threads per core run with the same policy.
They have sessions of their own, so that the kernel's grouping of sessions does
not change the shares. The number of hashes shows how much the power has really
changed. On a busy machine it changes less. A round with a change below twofold
is repeated, and in the end the run is void.

How exact is a mean of 120 intervals? ASERT ties the time of these blocks to the
targets of the first and the last one: 120 intervals + half-life * log2(ratio).
With a half-life of 5 intervals, a target deviates from the right one by 0.38 in
log2: each block adds the deviation of an exponential distribution, 1/5, and ln
2/5 of the whole deviation is corrected. So the sum deviates by 5 * 0.38 * sqrt
2 = 2.7 intervals, 2.2 % of 120. After 20 blocks, 2 * exp(-20 ln 2/5) = 0.13 in
log2 is left of the change, which is half a percent. If the machine's idle time
changes fourfold meanwhile, that adds 8 %. So 25 % is enough without luck.
Without retargeting, the mean would be four times the interval, or a quarter of
it.
"""

import os
import subprocess
import sys
import time

import zmq

import pyclient
from cluster import Cluster, until
from machine import end_on_signals

CORES = len(os.sched_getaffinity(0))
OTHERS = 3  # threads that compete with one miner
INTERVAL_S = 0.5
SETTLE, COUNTED = 20, 120  # blocks to skip after a change; blocks to measure
ROUNDS = 2
WITHIN = 0.25
CHANGED = 2  # smallest factor of a change that counts
TIMEOUT_S = 400
BURN = """
import hashlib, os
os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
data = bytes(1 << 16)
while True:
    hashlib.sha256(data)
"""


class Network:
    """One node mines on every core, another one only signs."""

    def __init__(self, cluster):
        self.cluster, (self.miner, self.other) = cluster, cluster.json["nodes"]
        self.context = zmq.Context()
        for node, line in ((self.other, "mine = never"), (self.miner, f"miners = {CORES}")):
            cluster.set_conf(node["name"], line)
            cluster.script("restart", node["name"])
        self.link = pyclient.Link(
            self.context,
            pyclient.identity_of(cluster, "alice"),
            self.miner["request"],
            bytes.fromhex(self.miner["key"]),
        )

    def read_status(self):
        """Return (height, final height, hashes so far)."""
        _, status = self.link.ask("status_query", zero=0)
        chain = status["chains"][0]
        hashes = next(n["value"] for n in chain["numbers"] if n["name"] == "hashes")
        return chain["height"], chain["final_height"], hashes

    def time_of(self, height):
        """Return the time in a block's header, in seconds."""
        _, blocks = self.link.ask("blocks_query", chain=1, blocks_max=1, **{"from": height})
        header = pyclient.unpack("header", pyclient.unpack("block", blocks["blocks"][0])["header"])
        return header["time"] / 1000

    def reach(self, height):
        """Wait for a height. Return (time, hashes so far)."""
        until(lambda: self.read_status()[0] >= height, TIMEOUT_S, f"block {height}")
        return time.monotonic(), self.read_status()[2]

    def measure(self):
        """Skip SETTLE blocks, and measure the next COUNTED. Return (mean
        interval in seconds, hashes per second)."""
        first = self.read_status()[0] + SETTLE
        begin, before = self.reach(first)
        end, after = self.reach(first + COUNTED)
        until(lambda: self.read_status()[1] >= first + COUNTED, 60, "final")
        took = self.time_of(first + COUNTED) - self.time_of(first)
        return took / COUNTED, (after - before) / (end - begin)


def burn_cpu():
    return [
        subprocess.Popen([sys.executable, "-c", BURN], start_new_session=True)
        for _ in range(OTHERS * CORES)
    ]


def check_interval(network, what):
    """Check the mean interval. Return the hashes per second."""
    interval, rate = network.measure()
    print(f"{what}: {interval:.2f} s between blocks, {rate / 1e6:.2f} MH/s", flush=True)
    assert abs(interval / INTERVAL_S - 1) <= WITHIN, (
        f"{what}: {interval:.2f} s, not {INTERVAL_S:.2f}"
    )
    return rate


def change_hash_power(network):
    """Make the hash power smaller and larger again. Return the smaller factor
    of the two changes."""
    first = network.reach(network.read_status()[0])
    last = network.reach(network.read_status()[0] + SETTLE)
    before = (last[1] - first[1]) / (last[0] - first[0])
    others = burn_cpu()
    try:
        little = check_interval(network, f"a quarter of {before / 1e6:.2f} MH/s")
    finally:
        for process in others:
            process.kill()
            process.wait()
    much = check_interval(network, "four times that")
    return min(before, much) / little


def main():
    end_on_signals()
    with Cluster(nodes=2, engine="pow", interval="500ms") as cluster:
        network = Network(cluster)
        network.reach(2 * SETTLE)
        changes = []
        while len(changes) < ROUNDS and max(changes, default=0) < CHANGED:
            changes.append(change_hash_power(network))
    if max(changes) < CHANGED:
        sys.exit(f"void: the hash power changed only {max(changes):.1f} times")


if __name__ == "__main__":
    main()
