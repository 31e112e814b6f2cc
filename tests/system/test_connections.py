"""tests/system/test_connections.py -- thousands of parties connect to one node and one
evaluator, each from its own address. All are served, also after a restart.

This one process makes all handshakes, and on a busy machine thousands at once would
time out. So the parties connect in groups, and only with PERCH_LONG=1 do all of them
come back at once.
"""

# test: all busy guards=shared/bus,shared/inet

import contextlib
import os
import resource
import time

import pytest
import zmq

import pyclient
from cluster import LONG, Cluster, memory_kb, until

PARTIES, GROUP = 1500, 30
RETURNING = PARTIES if LONG else 150  # three times the handshakes that a node keeps open
CONTROLLER = 2  # a role
# A party has three sockets, and each has two descriptors here.
FILES = 12 * PARTIES
CONNECTION_KB = 100


def enrol(cluster, context, parties):
    node = cluster.json["nodes"][0]
    authority = pyclient.Identity(parties[0].network, cluster.seed("authority"))
    link = pyclient.Link(context, authority, node["request"], bytes.fromhex(node["key"]))
    for first in range(0, len(parties), 50):
        _, _, tx = authority.tx(
            [
                (
                    "op_register_party",
                    {
                        "party": party.key,
                        "role": CONTROLLER,
                        "name": "c" + party.key.hex()[:8],
                        "quota": 0,
                    },
                )
                for party in parties[first : first + 50]
            ]
        )
        _, status = link.ask("submit", chain=0, wait=2, tx=tx)
        receipt = pyclient.unpack("receipt", status["receipt"])
        assert receipt["code"] == 0, receipt
    link.close()


class Socket(zmq.Socket):
    """Thousands of heartbeats would keep this process' libzmq busy."""

    def connect(self, endpoint):
        self.heartbeat_ivl = 0
        super().connect(endpoint)


def connect(context, party, number, kind, endpoint, key):
    socket = Socket(context, kind)
    socket.reconnect_ivl_max = 5000  # as in libperch
    source = f"tcp://127.1.{number // 250}.{1 + number % 250}:0;"
    pyclient.keys.Identity.connect(
        party, socket, source + endpoint[len("tcp://") :], bytes.fromhex(key), ipv6=False
    )
    if kind == zmq.SUB:
        socket.subscribe(b"status")
    return socket


def all_answer(sockets, message):
    """Wait until each socket has got a new message. A request that was sent on
    a connection that ends is lost, so ask again."""
    for socket in sockets:
        while socket.poll(0):
            socket.recv_multipart()
    left = list(sockets)

    def none_is_left():
        for socket in left:
            if socket.type == zmq.DEALER:
                with contextlib.suppress(zmq.Again):
                    socket.send_multipart([bytes(8), message], zmq.DONTWAIT)
        left[0].poll(2000)
        left[-1].poll(2000)
        left[:] = [socket for socket in left if not socket.poll(0)]
        return not left

    until(none_is_left, 120, "all clients are served")


def test_thousands_connect():
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    if most < FILES:
        pytest.skip(f"needs `ulimit -Hn {FILES}`")
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    context = zmq.Context()
    context.max_sockets = 4 * PARTIES

    with Cluster(nodes=1) as cluster:
        node, evaluator = cluster.json["nodes"][0], cluster.json["evaluator"]
        network = bytes.fromhex(cluster.json["network"])
        parties = [pyclient.Identity(network, os.urandom(32)) for _ in range(PARTIES)]
        enrol(cluster, context, parties)
        before = memory_kb(cluster.pid(node["name"]))

        sockets, hello = [], parties[0].hello()
        for first in range(0, PARTIES, GROUP):
            group = [
                connect(context, parties[number], number, *how)
                for number in range(first, first + GROUP)
                for how in (
                    (zmq.DEALER, node["request"], node["key"]),
                    (zmq.SUB, node["publish"], node["key"]),
                    (zmq.DEALER, evaluator["request"], evaluator["key"]),
                )
            ]
            sockets += group
            all_answer([group[-3], group[-1]], hello)
        all_answer(sockets, hello)
        each = (memory_kb(cluster.pid(node["name"])) - before) / (2 * PARTIES)
        print(f"a connection takes {each} kB")
        if os.environ.get("PERCH_BUILD_TYPE", "Release") == "Release":
            assert each < CONNECTION_KB, f"{each} kB for a connection"
        cluster.wallet("alice", "reserve --port naha --pad A --from +1h")

        while len(sockets) > 3 * RETURNING:
            sockets.pop().close()
        cluster.script("kill", node["name"])
        cluster.script("restart", node["name"])
        began = time.monotonic()
        all_answer(sockets, hello)
        print(f"all are back after {time.monotonic() - began:.0f} s")
        for socket in sockets:
            socket.close()
