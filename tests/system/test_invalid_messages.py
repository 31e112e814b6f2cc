"""tests/system/test_invalid_messages.py -- a node refuses invalid messages. Each
refusal has a name and a text, and the node goes on.
"""

# test: ci sanitized

import os
import time

import zmq

import pyclient
from cluster import Cluster, until
from pyclient import Refused, expect_refused, pack

POOL = 10000


class Client:
    """A client with alice's key and a link to one node."""

    def __init__(self, cluster, number=0):
        node = cluster.json["nodes"][number]
        self.identity = pyclient.identity_of(cluster, "alice")
        self.where = node["request"], bytes.fromhex(node["key"])
        self.context = zmq.Context()
        self.link = self.open()

    def open(self):
        return pyclient.Link(self.context, self.identity, *self.where)

    def raw(self, kind, body):
        """Send a message of any type, with any body."""
        self.link.requests += 1
        request = self.link.requests.to_bytes(8, "big")
        self.link.socket.send_multipart(
            [
                request,
                pack(
                    "envelope",
                    version=1,
                    type=kind,
                    sender=self.identity.key,
                    body=body,
                    signature=b"",
                ),
            ]
        )
        return self.link.receive(request)

    def cancel(self, **more):
        """Return the id and the envelope of a transaction that cancels an
        unknown reservation. `more` replaces fields."""
        body = {
            "id": os.urandom(16),
            "wallet": self.identity.key,
            "mode": 0,
            "valid_until": pyclient.now_ms() + 60000,
            "ops": [
                {
                    "kind": pyclient.RULES["op_cancel"]["op"],
                    "body": pack("op_cancel", reservation=os.urandom(16)),
                }
            ],
        }
        body.update(more)
        return body["id"], self.identity.envelope("tx", pack("tx", **body))

    def submit(self, tx, wait=2):
        return self.link.ask("submit", tx=tx, wait=wait, chain=0)[1]


def wrong_bytes(cluster, alice):
    """The text names the first wrong byte, and what is right there. A float in
    a reservation is refused before it is in a block."""
    head, float_is = (
        pyclient.RULES["head_query"]["message"],
        ("of operation 1 (op_reserve) is cb: a float, but `start` is an integer"),
    )
    expect_refused(
        "encoding",
        lambda: alice.raw(head, b"\x92\x00\xcc\x01"),
        "byte 2 of the body (head_query) is cc: write `fresh` in the shortest form, 01",
    )
    flight = pack("op_reserve", port="naha", pad="A", start=1 << 40, end=1)
    tx = alice.cancel(ops=[{"kind": 1, "body": flight.replace(b"\xcf\0\0\1", b"\xcb\0\0\1")}])[1]
    expect_refused("encoding", lambda: alice.submit(tx), float_is)
    server = cluster.json["evaluator"]
    evaluator = pyclient.Link(
        alice.context, alice.identity, server["request"], bytes.fromhex(server["key"])
    )
    expect_refused("encoding", lambda: evaluator.ask("simulate_query", tx=tx), float_is)
    expect_refused(
        "length",
        lambda: evaluator.ask("timetable_query", port="x" * 40),
        "`port` has 40 bytes, not 1 to 32",
    )
    expect_refused(
        "length", lambda: evaluator.ask("history_query", wallet=b"x"), "a wallet key of 32"
    )
    expect_refused(
        "time",
        lambda: evaluator.ask("inquire_query", port="naha"),
        "the end is not after the start",
    )


def test_one_by_one():
    with Cluster(nodes=1) as cluster:
        alice = Client(cluster)
        head = pyclient.RULES["head_query"]["message"]
        good = pack("head_query", chain=0, fresh=0)
        expect_refused("type", lambda: alice.raw(250, b""))
        expect_refused("encoding", lambda: alice.raw(head, good[:-1]))
        expect_refused("encoding", lambda: alice.raw(head, good + b"\0"))
        expect_refused(
            "length",
            lambda: alice.link.ask("blocks_query", **{"chain": 0, "from": 1, "blocks_max": 257}),
        )
        expect_refused("chain", lambda: alice.link.ask("head_query", chain=1, fresh=0))
        wrong_bytes(cluster, alice)
        tx_id, tx = alice.cancel()
        expect_refused("signature", lambda: alice.submit(tx[:-1] + bytes([tx[-1] ^ 1])))
        expect_refused(
            "expired", lambda: alice.submit(alice.cancel(valid_until=pyclient.now_ms() - 1000)[1])
        )
        expect_refused(
            "expired",
            lambda: alice.submit(alice.cancel(valid_until=pyclient.now_ms() + 3600000)[1]),
        )
        nobody = pyclient.Identity(alice.identity.network, os.urandom(32))
        alice.identity, owner = nobody, alice.identity
        foreign = alice.cancel()[1]
        alice.identity = owner
        expect_refused("role", lambda: alice.submit(foreign))
        first = alice.submit(tx)
        assert first["status"] == 3, first
        again = alice.submit(tx)
        assert again["height"] == first["height"], again
        expect_refused("replay", lambda: alice.submit(alice.cancel(id=tx_id)[1]))
        # A frame that is too long closes the connection, and has no other
        # effect.
        alice.link.socket.send_multipart([bytes(8), bytes(70000)])
        assert not alice.link.socket.poll(500), "an answer to a long frame"
        alice.link.close()
        alice.link = alice.open()
        assert alice.submit(tx)["height"] == first["height"], "forgotten"
        alice.context.destroy(0)


def test_full_mempool():
    """Without a leader, transactions wait until the mempool is full. Then the
    answer is `busy`, with the time after which to retry. All transactions that
    were received become final once there is a leader."""
    with Cluster(nodes=3) as cluster:
        for number in (1, 2):
            cluster.script("stop", cluster.json["nodes"][number]["name"])
        alice = Client(cluster)
        taken, refused, pending = [], None, {}
        end = time.monotonic() + 120
        while refused is None and time.monotonic() < end:
            while len(pending) < 200:
                tx_id, tx = alice.cancel(valid_until=pyclient.now_ms() + 250000)
                pending[alice.link.send("submit", pack("submit", tx=tx, wait=0, chain=0))] = tx_id
            request = next(iter(pending))
            tx_id = pending.pop(request)
            try:
                name, reply = alice.link.receive(request)
                assert reply["status"] in (1, 2), (name, reply)
                taken.append(tx_id)
            except Refused as answer:
                refused = answer
        assert refused and refused.code == "busy" and refused.details, refused
        assert len(taken) >= POOL // 2 - 200, f"{len(taken)} were taken"
        for number in (1, 2):
            cluster.script("restart", cluster.json["nodes"][number]["name"])
        until(
            lambda: alice.link.ask("status_query", zero=0)[1]["mempool"] == 0,
            120,
            "all that waited is ordered",
        )
        for tx_id in taken[:: len(taken) // 20]:
            until(
                lambda: (
                    alice.link.ask("tx_query", wallet=alice.identity.key, id=tx_id, chain=0)[1][
                        "status"
                    ]
                    == 3
                ),
                20,
                f"{tx_id.hex()} is final",
            )
        print(f"{len(taken)} waited, then busy")
        alice.context.destroy(0)
