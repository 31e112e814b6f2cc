#!/usr/bin/python3
"""tests/bench/light.py -- what Perch costs a small machine.

usage: run/bench.sh idle [SECONDS [OPTION...]]
       run/bench.sh web [SECONDS]

idle: wake-ups and processor time of each program in a network without
transactions. The options go to run/cluster.sh, like --engine bft.
web: processor time of perch-web, at 50 transactions a second with 5 nodes and
100 readers of its event stream.
"""

import glob
import os
import re
import selectors
import socket
import sys
import time

import machine
from cluster import Cluster

SETTLE_S = 5  # time until all programs have connected and caught up
READERS = 100


def usages(cluster):
    return {name: usage(cluster.pid(name)) for name in sorted(os.listdir(cluster.dir / "pids"))}


def usage(pid):
    """Return a process' nanoseconds on a processor, how often its threads got
    one, and how often they went to sleep. A thread also gets a processor again
    after another one has displaced it, so a busy machine raises that count."""
    total = [0, 0, 0]
    for task in glob.glob(f"/proc/{pid}/task/*"):
        with open(task + "/schedstat") as stat, open(task + "/status") as file:
            ns, _, runs = stat.read().split()
            sleeps = file.read().split("\nvoluntary_ctxt_switches:")[1]
        total = [a + int(b) for a, b in zip(total, (ns, runs, sleeps.split()[0]))]
    return total


def measure(cluster, seconds, wait, only=None):
    wait(SETTLE_S)
    before, begin = usages(cluster), time.monotonic()
    wait(seconds)
    after, lasted = usages(cluster), time.monotonic() - begin
    print(f"{'program':<18} {'wake-ups/s':>10} {'runs/s':>8} {'% of a core':>11}")
    for name in only or after:
        ns, runs, sleeps = ((a - b) / lasted for a, b in zip(after[name], before[name]))
        print(f"{name:<18} {sleeps:10.1f} {runs:8.1f} {ns / 1e7:11.3f}")


def idle(seconds=60, *options):
    cluster = Cluster(web=True, controllers="sim")
    cluster.options += options
    with cluster:
        measure(cluster, float(seconds), time.sleep)


def web(seconds=20):
    readers, blocks = selectors.DefaultSelector(), []

    def read(how_long):
        blocks[:] = [0] * READERS
        end = time.monotonic() + how_long
        while time.monotonic() < end:
            time.sleep(0.05)
            for key, _ in readers.select(0):
                text = key.fileobj.recv(1 << 20)
                blocks[key.data] += text.count(b"event: block\n")

    with Cluster(nodes=5, web=True, traffic=50) as cluster:
        port = re.search(r'^listen = ".*:(\d+)"', cluster.conf("web").read_text(), re.M)[1]
        for number in range(READERS):
            reader = socket.create_connection(("127.0.0.1", int(port)))
            reader.sendall(b"GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n")
            readers.register(reader, selectors.EVENT_READ, number)
        measure(cluster, float(seconds), read, ["web"])
    if min(blocks) == 0:
        sys.exit("run/bench.sh: a reader got no block, so this measurement is void")
    print(f"each reader got at least {min(blocks) / float(seconds):.1f} blocks a second")


if __name__ == "__main__":
    if sys.argv[1:2] not in (["idle"], ["web"]):
        sys.exit(__doc__)
    machine.end_on_signals()
    {"idle": idle, "web": web}[sys.argv[1]](*sys.argv[2:])
