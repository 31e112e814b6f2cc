"""tests/attack/test_strangers.py -- strangers open 690 connections a second from 200
addresses, to the port for clients and to the port for nodes.

An honest wallet is 300 ms away, so its handshake takes seconds. It must get in
all the same, and so must a node that restarts. test_low_limits.py counts the
handshakes that an address gets admitted.
"""

# test: all guards=shared/bus,shared/inet,tests/support/strangers.py

from cluster import Cluster
from slow_link import Relay, reserve
from strangers import DELAY_MS, flooded, targets


def test_strangers_keep_nobody_out():
    with Cluster(nodes=3) as cluster:
        relay = Relay(cluster)
        cluster.wait_leader()
        relay.delay(DELAY_MS)
        with flooded(targets(cluster, "127.0.0.2")):  # behind the relay
            reserve(cluster)
            cluster.script("restart", cluster.json["nodes"][0]["name"])
            cluster.wait_agreement()
