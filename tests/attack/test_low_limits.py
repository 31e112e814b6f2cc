"""tests/attack/test_low_limits.py -- floods of small requests and of handshakes, at a
node whose slow clock makes its rate limits low.
"""

# test: ci

import os
import socket
import time

import pytest

import pyclient
import slow_clock
from cluster import BIN, Cluster
from node_floods import RECEIVED, link_to, outcome
from strangers import targets

# The limits of shared/bus/throttle.h and handshake_limiter.h
SUBMISSIONS_AT_ONCE, SUBMISSIONS_PER_S = 51, 250
HANDSHAKES_AT_ONCE, HANDSHAKES_PER_S = 402, 200
HANG_S = 120


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        name = running.json["nodes"][0]["name"]
        running.script("stop", "all")
        with slow_clock.preloaded():
            running.start(name, BIN / "perch-node", "--config", running.conf(name))
        running.wait_leader()
        yield running
        running.processes[name].kill()  # an orderly stop is slow, too


def submit(link, size):
    """The node charges for this submission, but refuses it in microseconds."""
    return link.send("submit", pyclient.pack("submit", chain=0, wait=RECEIVED, tx=bytes(size)))


def test_an_idle_node_does_not_throttle(cluster):
    """Each submission costs 2.4 ms, so alice's share alone would need 190 s."""
    link = link_to(cluster.json["nodes"][0], pyclient.identity_of(cluster, "alice"))
    end = time.monotonic() + HANG_S
    for _ in range(20):
        for request in [submit(link, 4000) for _ in range(50)]:
            outcome(link, request)
        assert time.monotonic() < end, "alice gets no idle time"
    link.close()


def test_unknown_keys_share_one_limit(cluster):
    network, node = bytes.fromhex(cluster.json["network"]), cluster.json["nodes"][0]
    links = [link_to(node, pyclient.Identity(network, os.urandom(32))) for _ in range(4)]

    begun = slow_clock.now()
    requests = [(link, submit(link, 100)) for link in 20 * links]
    for admitted, request in enumerate(requests, 1):
        outcome(*request)
        assert admitted <= SUBMISSIONS_AT_ONCE + SUBMISSIONS_PER_S * (slow_clock.now() - begun)
    for link in links:
        link.close()


def test_an_address_begins_few_handshakes(cluster):
    def is_greeted():
        with socket.create_connection(next(targets(cluster)), HANG_S, ("127.9.9.1", 0)) as link:
            return link.recv(1) != b""

    begun = slow_clock.now()
    admitted = sum(is_greeted() for _ in range(2 * HANDSHAKES_AT_ONCE))
    assert 0 < admitted <= HANDSHAKES_AT_ONCE + HANDSHAKES_PER_S * (slow_clock.now() - begun)
