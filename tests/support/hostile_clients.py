"""tests/support/hostile_clients.py -- clients that try to use up the memory or the time
of a node or an evaluator. Each attack returns its socket, and lasts until that is closed.
"""

import os

import zmq

import pyclient
from node_floods import link_to
from signer import Signer

HEADERS, FRAME = 128, 60000


class Server:
    """An attacked server, a request that is expensive for it, and an honest client."""

    def __init__(self, cluster, row, request, **fields):
        self.name, self.row = row.get("name", "evaluator"), row
        self.request = request, pyclient.pack(request, **fields)
        self.bob = pyclient.identity_of(cluster, "bob")
        self.honest = link_to(row, pyclient.identity_of(cluster, "alice"))


class Leader(Server):
    def __init__(self, cluster):
        name = cluster.wait_leader()
        row = next(node for node in cluster.json["nodes"] if node["name"] == name)
        super().__init__(cluster, row, "headers_query", chain=0, headers_max=HEADERS, **{"from": 1})

    def serve_honest(self):
        """Cancel an unknown reservation, so that the ledger's state does not grow."""
        tx = self.honest.identity.tx([("op_cancel", {"reservation": bytes(16)})])[2]
        name, fields = self.honest.ask("submit", tx=tx, wait=2, chain=0)
        assert name == "tx_status" and fields["status"] == 3, fields


class Evaluator(Server):
    def __init__(self, cluster):
        row = cluster.json["evaluator"]
        super().__init__(cluster, row, "timetable_query", port="haneda", **{"from": 0})

    def serve_honest(self):
        start = pyclient.now_ms()
        self.honest.ask("inquire_query", port="haneda", pad="", start=start, end=start + 60000)


def fill(cluster):
    """Make the blocks and the reservations that the expensive requests list."""
    alice = Signer(cluster, "alice")
    for start in range(3600, 3600 + 600 * HEADERS, 600):
        alice.reserve("haneda", "A", start, start + 60, "", 0)
    alice.close()


class Socket(zmq.Socket):
    """Without heartbeats, only the server ends a connection."""

    def connect(self, endpoint):
        self.heartbeat_ivl, self.sndhwm, self.rcvbuf = 0, 0, 1 << 16
        super().connect(endpoint)


def connect(server, kind=zmq.DEALER, rcvhwm=0, identity=None):
    identity = identity or pyclient.Identity(server.bob.network, os.urandom(32))
    socket = Socket(zmq.Context.instance(), kind)
    endpoint = server.row["publish" if kind == zmq.SUB else "request"]
    pyclient.keys.Identity.connect(identity, socket, endpoint, bytes.fromhex(server.row["key"]))
    socket.rcvhwm = rcvhwm
    return socket, [bytes(8), identity.envelope(*server.request)]


def endless_message(server):
    """Send one message of 5,000 frames. A server has to keep each frame until
    the last one arrives."""
    socket, _ = connect(server)
    socket.copy_threshold = 0
    frame = bytes(FRAME)
    for _ in range(5000):
        socket.send(frame, zmq.SNDMORE, copy=False)
    socket.send(frame)
    return socket


def flood(server, rcvhwm=0, identity=None):
    """Send more requests than the server buffers. libzmq reads the answers."""
    socket, request = connect(server, rcvhwm=rcvhwm, identity=identity)
    for _ in range(2000):
        socket.send_multipart(request)
    return socket


def enrolled_flood(server):
    return flood(server, identity=server.bob)


def unread(server):
    return flood(server, rcvhwm=1)


def unread_topics(node):
    """Subscribe to all topics, and read nothing."""
    socket, _ = connect(node, zmq.SUB, rcvhwm=1)
    socket.subscribe(b"")
    return socket
