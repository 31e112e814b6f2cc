"""tests/support/gate.py -- stands between the clients and a node, with the
node's key, and lies as a test wants.
"""

import threading

import zmq

from member import Member
from pyclient import NAMES, identity_of, keys, pack, unpack

SILENCE = None, None
PORTS = "haneda", "kansai", "naha"


def refused(code, **more):
    return "refused", {"code": code, "text": "so says this node", **more}


def opened(envelope):
    fields = unpack("envelope", envelope)
    name = NAMES[fields["type"]]
    return name, unpack(name, fields["body"])


class Conduct:
    """How a gate treats clients. This class is honest. A subclass lies, and
    counts in `told` how often."""

    told = 0
    times = 1  # honest gates wait until the lie was told so often
    drops_proofs = False  # sends each answer of `tx_proofs` alone

    def answer(self, name, query):
        """Return (name, fields) to answer a request without the node."""

    def change(self, name, answer):
        """Return (name, fields) in place of the node's answer, or SILENCE."""

    def loses(self, topic):
        """Return True to drop a publication."""


class Gate(Member):
    """Listens at the endpoints of `front`, and forwards to the node that
    cluster.json has under `name`. With `key_of`, it has this party's key instead. The
    evaluator always gets the truth. A node grants a lease only to the key of a connection,
    so a port's requests are forwarded with that port's key."""

    def __init__(self, cluster, name, front, key_of=None):
        super().__init__(cluster, name)
        self.front, self.conduct = front, Conduct()
        self.node = self.nodes[name]
        self.identity = identity_of(cluster, key_of or name)
        self.evaluator = bytes.fromhex(cluster.public_key("evaluator"))
        ports = [identity_of(cluster, port) for port in PORTS]
        self.ports = {port.key: port for port in ports}
        self.senders = {}  # the identity for a port's connection
        self.upstream = {}  # a socket to the node for each client's connection
        self.spared = set()  # the evaluator's connections
        # libperch sends requests right after hello, and ignores an answer that
        # overtakes hello's. These requests wait here, by connection.
        self.early = {}
        self.thread = None

    def start(self):
        self.context, self.stopping = zmq.Context(), threading.Event()
        self.clients = self.bind(zmq.ROUTER, self.front["request"])
        self.readers = self.bind(zmq.PUB, self.front["publish"])
        self.thread = threading.Thread(target=self.forward)
        self.thread.start()
        return self

    def stop(self):
        if self.thread:
            self.stopping.set()
            self.thread.join()
            self.context.destroy(0)
            self.thread, self.upstream = None, {}

    def to_node(self, kind, endpoint, identity=None):
        """Return a socket that queues requests while the node is down."""
        return keys.Identity.connect(
            identity or self.identity,
            self.context.socket(kind),
            self.node[endpoint],
            bytes.fromhex(self.node["key"]),
        )

    def forward(self):
        topics = self.to_node(zmq.SUB, "publish")
        topics.subscribe("")
        while not self.stopping.is_set():
            routes = {socket: route for route, socket in self.upstream.items()}
            ready = zmq.select([self.clients, topics, *routes], [], [], 0.1)[0]
            for socket in routes.keys() & set(ready):
                self.on_answer(routes[socket], *socket.recv_multipart())
            if self.clients in ready:
                self.on_request(*self.receive_request(self.clients))
            if topics in ready:
                frames = topics.recv_multipart()
                if not self.conduct.loses(frames[0]):
                    self.readers.send_multipart(frames)

    def on_request(self, route, request, envelope):
        name, query = opened(envelope)
        if name == "hello":
            self.early[route] = []
            self.senders[route] = self.ports.get(query["key"])
        elif route in self.early:
            self.early[route].append((request, envelope))
            return
        if name == "hello" and query["key"] == self.evaluator:
            self.spared.add(route)
        if route not in self.spared and (answer := self.conduct.answer(name, query)):
            self.send(route, request, *answer)
            return

        # A node accepts 64 connections with one key. Close the idlest one.
        socket = self.upstream.pop(route, None) or self.to_node(
            zmq.DEALER, "request", self.senders.get(route)
        )
        self.upstream[route] = socket
        if len(self.upstream) > 16:
            self.upstream.pop(next(iter(self.upstream))).close()
        socket.send_multipart([request, envelope])

    def on_answer(self, route, request, envelope):
        name, fields = opened(envelope)
        if name == "tx_proofs" and self.conduct.drops_proofs:
            for each in fields["answers"]:
                status = self.identity.envelope("tx_status", each["status"])
                self.on_answer(route, each["request"], status)
        elif route not in self.spared and (answer := self.conduct.change(name, fields)):
            self.send(route, request, *answer)
        else:
            self.clients.send_multipart([route, request, envelope])
        for frames in self.early.pop(route, []):
            self.on_request(route, *frames)

    def send(self, route, request, name, fields):
        if name == "tx_proofs":  # a conduct has no request ids for invented answers
            answers = [{"request": request, **each} for each in fields["answers"]]
            fields = {**fields, "answers": answers}
        if (name, fields) != SILENCE:
            self.clients.send_multipart(
                [route, request, self.identity.envelope(name, pack(name, **fields))]
            )
