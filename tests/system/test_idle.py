"""tests/system/test_idle.py -- the programs of an idle network sleep, and its
nodes and controllers are small.
"""

# test: ci needs=web

import time
from pathlib import Path

import pytest

from cluster import SANITIZED, Cluster, memory_kb

# Wake-ups a second of the main thread: about twice the usual number.
NODE_MAX, CLIENT_MAX = 20, 10
WINDOW_S = 2
# Resident at the peak, with the libraries: about 1.6 times the usual size.
NODE_KB_MAX, CONTROLLER_KB_MAX = 33000, 20000


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=3, controllers="sim", web=True) as running:
        yield running


def sleeps(pid):
    """Return how often a main thread has gone to sleep by itself. Other
    programs on a busy machine do not raise this count."""
    text = Path(f"/proc/{pid}/status").read_text()
    return int(text.split("\nvoluntary_ctxt_switches:")[1].split()[0])


def test_wakes_rarely(cluster):
    limits = {node["name"]: NODE_MAX for node in cluster.json["nodes"]}
    limits.update(evaluator=CLIENT_MAX, haneda=CLIENT_MAX, web=CLIENT_MAX)
    # A start or an election is no idle time, so one quiet window is enough.
    for _ in range(10):
        before = {name: sleeps(cluster.pid(name)) for name in limits}
        begin = time.monotonic()
        time.sleep(WINDOW_S)
        rates = {
            name: (sleeps(cluster.pid(name)) - before[name]) / (time.monotonic() - begin)
            for name in limits
        }
        print({name: round(rate) for name, rate in rates.items()})
        limits = {name: limit for name, limit in limits.items() if rates[name] > limit}
        if not limits:
            return
    raise AssertionError("too many wake-ups: " + ", ".join(limits))


def test_is_small(cluster):
    for hour in range(1, 6):
        cluster.wallet("alice", f"reserve --port naha --pad A --from +{hour}h")
    sizes = [memory_kb(cluster.pid(node["name"]), "VmHWM") for node in cluster.json["nodes"]]
    print(sizes, "kB")
    assert SANITIZED or max(sizes) <= NODE_KB_MAX, "a node is too large"
    assert SANITIZED or memory_kb(cluster.pid("haneda"), "VmHWM") <= CONTROLLER_KB_MAX
