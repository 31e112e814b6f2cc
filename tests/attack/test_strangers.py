"""tests/attack/test_strangers.py -- strangers open 690 connections a second from 200
addresses, to the port for clients and to the port for nodes.

An honest wallet is 300 ms away, so its handshake takes seconds. It must get in
all the same, and so must a node that restarts.
"""

import multiprocessing

from cluster import SANITIZED, Cluster, until
from slow_link import Relay, reserve
from strangers import DELAY_MS, HELD, open_connections, targets


def flood(cluster):
    """Attack all ports. Return a count of the connections for each one."""
    fork, counts = multiprocessing.get_context("fork"), []
    for host, port in targets(cluster, "127.0.0.2"):  # behind the relay
        counts.append(fork.Value("i"))
        fork.Process(target=open_connections, daemon=True, args=(host, port, counts[-1])).start()
    return counts


def test_strangers_keep_nobody_out():
    with Cluster(nodes=3) as cluster:
        relay = Relay(cluster)
        cluster.wait_leader()
        relay.delay(DELAY_MS)
        quiet = reserve(cluster)
        counts = flood(cluster)
        until(
            lambda: min(count.value for count in counts) > HELD,
            20,
            "strangers have taken all places",
        )
        beside = max(reserve(cluster, minutes=at) for at in (20, 30, 40))
        print(f"reserved in {beside:.1f} s, quiet {quiet:.1f} s")
        assert SANITIZED or beside < 2 * quiet, f"{beside:.1f} s"
        name = cluster.json["nodes"][0]["name"]
        cluster.script("restart", name)
        cluster.wait_agreement()
