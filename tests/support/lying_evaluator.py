"""tests/support/lying_evaluator.py -- an evaluator that lies. It asks the real
one, and changes the answers."""

import threading

import zmq
from zmq.utils import z85

import pyclient


class LyingEvaluator:
    """lie(name, fields) changes an answer in place. `heard` has each query as
    (name, fields), and `option` makes a wallet ask this evaluator. ask(name, fields)
    changes a query in place, or returns the word with which it is refused."""

    def __init__(self, cluster, lie=lambda name, fields: None, ask=None):
        self.lie, self.ask, self.heard, self.is_over = lie, ask, [], False
        self.identity = pyclient.identity_of(cluster, "evaluator")
        self.context = zmq.Context()
        self.asker = pyclient.identity_of(cluster, "alice")
        self.real = self.asker.connect(
            self.context, zmq.DEALER, cluster.json["evaluator"]["request"], self.identity.key
        )

        self.socket = self.context.socket(zmq.ROUTER)
        self.socket.curve_server = True
        self.socket.curve_secretkey = z85.encode(
            self.identity.secret.to_curve25519_private_key().encode()
        )
        address = f"tcp://127.0.0.1:{cluster.free_ports(1)}"
        self.socket.bind(address)
        self.option = "--evaluator", cluster.public_key("evaluator") + "@" + address
        self.thread = threading.Thread(target=self.serve)

    def open(self, envelope):
        name, _, body = pyclient.open_envelope(self.identity.network, envelope)
        return name, pyclient.unpack(name, body)

    def answer(self, client, request, name, fields):
        self.socket.send_multipart(
            [client, request, self.identity.envelope(name, pyclient.pack(name, **fields))]
        )

    def forward(self, client, request, envelope):
        name, fields = self.open(envelope)
        if self.ask and name != "hello":
            if code := self.ask(name, fields):
                self.answer(client, request, "refused", {"code": code, "text": code})
                return
            envelope = self.asker.envelope(name, pyclient.pack(name, **fields))
        self.real.send_multipart([request, envelope])

    def serve(self):
        client = None
        while not self.is_over:
            ready = zmq.select([self.socket, self.real], [], [], 0.05)[0]
            if self.socket in ready:
                client, request, envelope = self.socket.recv_multipart()
                self.heard.append(self.open(envelope))
                self.forward(client, request, envelope)

            if self.real in ready:
                request, envelope = self.real.recv_multipart()
                name, fields = self.open(envelope)
                self.lie(name, fields)
                self.answer(client, request, name, fields)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.is_over = True
        self.thread.join()
        self.context.destroy(0)
