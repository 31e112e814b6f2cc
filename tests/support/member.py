"""tests/support/member.py -- a false member, which sends what a test wants. It
has the key of a node that is down.
"""

import threading

import zmq
import zmq.utils.z85

import pyclient

RAFT = 0  # the chain's number


class Member:
    def __init__(self, cluster, name):
        self.name = name
        self.nodes = {node["name"]: node for node in cluster.json["nodes"]}
        self.identity = pyclient.identity_of(cluster, name)
        self.context = zmq.Context()
        self.sockets = {}

    def link(self, name):
        node = self.nodes[name]
        return pyclient.Link(
            self.context, self.identity, node["request"], bytes.fromhex(node["key"])
        )

    def address(self, name):
        """Return the address at which a node receives messages of other
        members."""
        key = bytes.fromhex(self.nodes[name]["key"])
        _, answer = self.link(name).ask("peers_query", zero=0)
        return next(p["peer"] for p in answer["peers"] if p["key"] == key)

    def connect(self, name, wire_version=pyclient.WIRE_VERSION, at=None):
        """Connect to a node's address(), or to another one that leads there."""
        key = bytes.fromhex(self.nodes[name]["key"])
        at = at or self.address(name)
        socket = self.identity.connect(self.context, zmq.DEALER, at, key)
        pyclient.must(socket.poll(pyclient.TIMEOUT_MS, zmq.POLLOUT), "no connection")
        socket.send(self.identity.hello(wire_version))
        self.sockets[name] = socket

    def double_signing(self, chain):
        """Return the proof that this member has signed two blocks
        in one round."""
        votes = [
            pyclient.pack(
                "vote_statement", chain=chain, height=9, hash=block, state_root=bytes(32), round=1
            )
            for block in (bytes(32), bytes(31) + b"x")
        ]
        signatures = [
            self.identity.secret.sign(
                pyclient.signed_bytes("precommit", self.identity.network, vote)
            ).signature
            for vote in votes
        ]
        return pyclient.pack(
            "double_signing",
            signer=self.identity.key,
            first=votes[0],
            first_signature=signatures[0],
            second=votes[1],
            second_signature=signatures[1],
        )

    def receive_request(self, socket):
        """Return the route, the id and the envelope of a client's request. A compact
        heartbeat gets an envelope here, and libperch accepts its answer in one."""
        route, request, *envelope = socket.recv_multipart()
        if envelope:
            return route, request, *envelope
        return route, request[:8], self.identity.envelope(pyclient.NAMES[request[8]], request[9:])

    def bind(self, kind, endpoint):
        """Open a socket to which clients connect as if it were the node's."""
        socket = self.context.socket(kind)
        socket.linger, socket.ipv6 = 0, "[" in endpoint
        socket.curve_server = True
        socket.curve_secretkey = zmq.utils.z85.encode(
            self.identity.secret.to_curve25519_private_key().encode()
        )
        socket.bind(endpoint)
        return socket

    def relay(self, name, chain, message, blocks):
        self.sockets[name].send(
            self.identity.envelope(
                "relay", pyclient.pack("relay", chain=chain, message=message, blocks=blocks)
            )
        )

    def send_raft(self, name, kind, term, blocks=(), **more):
        """Send a message of the engine `raft`."""
        fields = dict(
            height=0, log_term=0, hash=bytes(32), commit=0, round=0, flags=0, hint=0, hint_term=0
        )
        self.relay(
            name,
            RAFT,
            pyclient.pack("raft_message", **dict(fields, kind=kind, term=term, **more)),
            list(blocks),
        )

    def status(self, name):
        """Return a node's term, and the status of its first chain."""
        _, status = self.link(name).ask("status_query", zero=0)
        return status["term"], status["chains"][0]

    def block(self, sign_with=None, **header):
        """Return an empty block that this member proposes."""
        empty = pyclient.merkle_root([])
        header = pyclient.pack(
            "header",
            version=1,
            network=self.identity.network,
            proposer=self.identity.key,
            tx_root=empty,
            receipt_root=empty,
            **header,
        )
        signature = (
            (sign_with or self.identity.secret)
            .sign(pyclient.signed_bytes("block", self.identity.network, header))
            .signature
        )
        return pyclient.pack("block", header=header, signature=signature, txs=[], receipts=[])


class Server(Member):
    """A false member that also answers requests to its node. The method with
    the name of the request returns the name and the body of the answer."""

    def __enter__(self):
        self.socket = self.bind(zmq.ROUTER, self.nodes[self.name]["request"])
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()
        self.socket.close()

    def serve(self):
        while not self.stopping.is_set():
            if not self.socket.poll(100):
                continue
            route, request, envelope = self.receive_request(self.socket)
            envelope = pyclient.unpack("envelope", envelope)
            name = pyclient.NAMES[envelope["type"]]
            answer = getattr(self, name, self.refuse)(envelope["body"])
            self.socket.send_multipart([route, request, self.identity.envelope(*answer)])

    def refuse(self, _):
        return "refused", pyclient.pack("refused", code="not_found", text="no", details=b"")

    def hello(self, _):
        return "hello", pyclient.pack(
            "hello",
            wire_version=pyclient.WIRE_VERSION,
            release="0.1.0",
            features=[],
            network=self.identity.network,
            key=self.identity.key,
        )

    def sign_statement(self, statement, signers):
        """Return the signatures of these keys, in the order that
        a certificate needs."""
        return [
            {
                "signer": key.verify_key.encode(),
                "signature": key.sign(
                    pyclient.signed_bytes("precommit", self.identity.network, statement)
                ).signature,
            }
            for key in sorted(signers, key=lambda key: key.verify_key.encode())
        ]
