"""tests/attack/test_submit_flood.py -- an enrolled operator floods a node with valid
transactions.

Alice asks the node to write each one to its disk. The node must confirm that,
or answer `busy` with the time after which she may retry: that depends on the
speed of the disk. Every node must survive, and bob must still get his
reservations.
"""

import threading
import time

import msgpack
import zmq

import pyclient
from cluster import LONG, Cluster, processes, until

SECONDS = 60 if LONG else 8
TRANSACTIONS, ROUND = 8000, 500
RECEIVED = 0  # field `wait` of submit: answer when the transaction is on disk


class Alice:
    """A client with alice's key and a link to one node."""

    def __init__(self, cluster, node):
        self.identity = pyclient.identity_of(cluster, "alice")
        self.context = zmq.Context()
        self.link = pyclient.Link(
            self.context, self.identity, node["request"], bytes.fromhex(node["key"])
        )
        self.answers = {}
        self.retry_delays = set()  # of the answers `busy`, in milliseconds
        self.stop = threading.Event()

    def signed(self, number):
        """Return the id, the body and the envelope of a transaction."""
        start = pyclient.now_ms() + 3600000 + 1000 * number
        return self.identity.tx(
            [
                (
                    "op_reserve",
                    {
                        "port": "naha",
                        "pad": "A",
                        "start": start,
                        "end": start + 300000,
                        "aircraft": "",
                        "pair": 0,
                        "movement": 0,
                        "wait": 0,
                        "tier": 0,
                        "alternate_port": "",
                        "alternate_pad": "",
                        "commitment": b"",
                        "sealed": b"",
                    },
                )
            ]
        )

    def submission(self, tx):
        return self.identity.envelope(
            "submit", pyclient.pack("submit", chain=0, tx=tx, wait=RECEIVED)
        )

    def messages(self):
        return [self.submission(self.signed(i)[2]) for i in range(TRANSACTIONS)]

    def count_answer(self, envelope):
        name, _, body = pyclient.open_envelope(self.identity.network, envelope)
        fields = pyclient.unpack(name, body)
        word = fields["code"] if name == "refused" else name
        self.answers[word] = self.answers.get(word, 0) + 1
        if word == "busy":
            self.retry_delays.add(msgpack.unpackb(fields["details"]))

    def flood(self):
        """Submit the same transactions again and again. Each is valid, and the
        node has to check each time whether it is on disk."""
        envelopes = self.messages()
        socket, sent = self.link.socket, 0
        while not self.stop.is_set():
            try:
                for _ in range(ROUND):
                    socket.send_multipart(
                        [sent.to_bytes(8, "big"), envelopes[sent % len(envelopes)]], zmq.DONTWAIT
                    )
                    sent += 1
            except zmq.Again:
                pass
            while socket.poll(0):
                for envelope in pyclient.answers_in(*socket.recv_multipart()).values():
                    self.count_answer(envelope)
        self.context.destroy(0)


class JoiningAlice(Alice):
    """She sends 16 transactions with each signature and message."""

    def messages(self):
        return [self.bundle(first) for first in range(0, TRANSACTIONS, 16)]

    def bundle(self, first):
        txs = self.identity.join([self.signed(first + i)[1] for i in range(16)])
        return self.identity.envelope(
            "bundle",
            pyclient.pack(
                "bundle",
                items=[
                    {"request": i.to_bytes(8, "big"), "envelope": self.submission(tx)}
                    for i, tx in enumerate(txs)
                ],
            ),
        )


def others_are_served_beside(flooder):
    with Cluster(nodes=3) as cluster:
        before = processes(f"{cluster.dir}/conf/")
        alice = flooder(cluster, cluster.json["nodes"][0])
        flood = threading.Thread(target=alice.flood)
        flood.start()
        try:
            until(lambda: alice.answers.get("tx_status", 0) > ROUND, 20, "alice is answered")
            end, made = time.monotonic() + SECONDS, 0
            while time.monotonic() < end:
                made += 1
                row = cluster.wallet("bob", f"reserve --port haneda --from +{10 * made}m --for 5m")
                assert row["status"] == "final", row
                assert processes(f"{cluster.dir}/conf/") == before, "a node died"
        finally:
            alice.stop.set()
            flood.join()
        print(f"bob made {made} reservations; alice was told {alice.answers}")
        assert set(alice.answers) <= {"tx_status", "busy"}, alice.answers
        assert 0 not in alice.retry_delays, "busy, but not until when"


def test_operator_floods():
    others_are_served_beside(Alice)


def test_operator_floods_with_joined_transactions():
    others_are_served_beside(JoiningAlice)


def test_an_idle_node_does_not_throttle():
    """A node charges 2.4 ms for each of these submissions, but refuses it in
    microseconds. So alice's share of a quarter would need 38 s for them."""
    with Cluster(nodes=1) as cluster:
        cluster.wait_leader()
        alice = Alice(cluster, cluster.json["nodes"][0])
        message, socket = alice.submission(bytes(4000)), alice.link.socket
        begun = time.monotonic()
        for _ in range(80):
            for number in range(50):
                socket.send_multipart([number.to_bytes(8, "big"), message])
            for _ in range(50):
                assert socket.poll(60000), "the node does not answer"
                socket.recv_multipart()
        took = time.monotonic() - begun
        alice.context.destroy(0)
    assert took < 30
