#!/usr/bin/python3
"""tests/bench/delays.py -- measures how long clients wait when a node fails, when the
engine changes, and over a slow link.

usage: run/bench.sh delays

Prints a line of JSON for each case, with its target.
"""

import contextlib
import itertools
import json

import strangers
from cluster import Cluster, finals, until, wait_finals, why_no_etcd
from machine import end_on_signals
from slow_link import Relay, reserve

RATE = 50  # reservations a second


def report(case, seconds, target_s):
    row = {"case": case, "seconds": round(seconds, 2), "target_s": round(target_s, 2)}
    print(json.dumps(row), flush=True)


@contextlib.contextmanager
def longest_gap(case, target_s, **options):
    """Yield a cluster under load, and report its longest time without a final answer."""
    with Cluster(**options) as cluster, cluster.traffic(RATE) as watched:
        wait_finals(watched, RATE)
        yield cluster
        wait_finals(watched, 4 * RATE)
    report(case, max(b[0] - a[0] for a, b in itertools.pairwise(finals(watched))), target_s)


def failures():
    with longest_gap("the leader of raft is killed", 5, nodes=5) as cluster:
        cluster.script("kill", "leader")
    with longest_gap("a voter of bft is killed", 3, nodes=4, engine="bft", max_faulty=1) as cluster:
        cluster.script("kill", cluster.json["nodes"][1]["name"])


def engine_changes():
    options = {} if why_no_etcd() else {"etcd": "new"}
    engines = ["bft", "etcd", "raft", "etcd", "bft", "raft"] if options else ["bft", "raft"]
    with longest_gap("changes to " + ", ".join(engines), 1, nodes=4, **options) as cluster:
        name = cluster.json["nodes"][0]["name"]
        for engine in engines:
            cluster.wallet("authority", "set-engine", engine)
            until(lambda: cluster.chains(name)[0]["engine"] == engine, 30, engine + " runs")


def slow_links():
    with Cluster(nodes=1) as cluster:
        relay = Relay(cluster)
        cluster.wait_leader()
        relay.delay(600)
        report("a wallet 600 ms away", reserve(cluster, "--pad", "A"), 10)

        relay.delay(strangers.DELAY_MS)
        quiet = reserve(cluster, minutes=20)
        with strangers.flooded(strangers.targets(cluster, "127.0.0.2")):
            beside = max(reserve(cluster, minutes=at) for at in (30, 40, 50))
        report(f"a wallet {strangers.DELAY_MS} ms away, beside strangers", beside, 2 * quiet)


if __name__ == "__main__":
    end_on_signals()
    failures()
    engine_changes()
    slow_links()
