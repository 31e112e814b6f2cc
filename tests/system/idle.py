#!/usr/bin/env python3
"""tests/system/idle.py -- the programs of an idle network sleep, and its
nodes are small.
"""
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import SANITIZED, Cluster, expect, main, memory_kb  # noqa: E402

# Wake-ups a second of the main thread: about twice the usual number.
NODE_MAX, CLIENT_MAX = 20, 10
WINDOW_S = 2
NODE_KB_MAX = 40000  # resident at the peak, with the libraries


def sleeps(pid):
    """Return how often a main thread has gone to sleep by itself. Other
    programs on a busy machine do not raise this count."""
    with open("/proc/%d/status" % pid) as file:
        text = file.read()
    return int(text.split("\nvoluntary_ctxt_switches:")[1].split()[0])


def wakes_rarely(c):
    limits = {node["name"]: NODE_MAX for node in c.json["nodes"]}
    limits.update(evaluator=CLIENT_MAX, haneda=CLIENT_MAX, web=CLIENT_MAX)
    # A start or an election is no idle time, so one quiet window is enough.
    for _ in range(10):
        before = {name: sleeps(c.pid(name)) for name in limits}
        begin = time.monotonic()
        time.sleep(WINDOW_S)
        rates = {name: (sleeps(c.pid(name)) - before[name])
                 / (time.monotonic() - begin) for name in limits}
        print({name: round(rate) for name, rate in rates.items()})
        limits = {name: limit for name, limit in limits.items()
                  if rates[name] > limit}
        if not limits:
            return
    expect(False, "too many wake-ups: " + ", ".join(limits))


def is_small(c):
    for hour in range(1, 6):
        c.wallet("alice", "reserve", "--port", "naha", "--pad", "A", "--from",
                 "+%dh" % hour)
    sizes = [memory_kb(c.pid(node["name"]), "VmHWM")
             for node in c.json["nodes"]]
    print(sizes, "kB")
    expect(SANITIZED or max(sizes) <= NODE_KB_MAX, "a node is too large")


if __name__ == "__main__":
    with Cluster(nodes=3, controllers="sim", web=True) as cluster:
        main(wakes_rarely, is_small, arguments=[cluster])
