#!/usr/bin/env python3
"""tests/system/invalid_messages.py -- a node refuses invalid messages. Each
refusal has a name and a text, and the node goes on.
"""
import os
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
import pyclient  # noqa: E402
import zmq  # noqa: E402
from cluster import Cluster, expect, main, until  # noqa: E402
from pyclient import Refused, expect_refused, pack  # noqa: E402

POOL = 10000


class Client:
    """A client with alice's key and a link to one node."""

    def __init__(self, c, number=0):
        node = c.json["nodes"][number]
        self.identity = pyclient.identity_of(c, "alice")
        self.where = node["request"], bytes.fromhex(node["key"])
        self.context = zmq.Context()
        self.link = self.open()

    def open(self):
        return pyclient.Link(self.context, self.identity, *self.where)

    def raw(self, kind, body):
        """Send a message of any type, with any body."""
        self.link.requests += 1
        request = self.link.requests.to_bytes(8, "big")
        self.link.socket.send_multipart([request, pack(
            "envelope", version=1, type=kind, sender=self.identity.key,
            body=body, signature=b"")])
        return self.link.receive(request)

    def cancel(self, **more):
        """Return the id and the envelope of a transaction that cancels an
        unknown reservation. `more` replaces fields."""
        body = {"id": os.urandom(16), "wallet": self.identity.key, "mode": 0,
                "valid_until": pyclient.now_ms() + 60000,
                "ops": [{"kind": pyclient.RULES["op_cancel"]["op"],
                         "body": pack("op_cancel",
                                      reservation=os.urandom(16))}]}
        body.update(more)
        return body["id"], self.identity.envelope("tx", pack("tx", **body))

    def submit(self, tx, wait=2):
        return self.link.ask("submit", tx=tx, wait=wait, chain=0)[1]


def wrong_bytes(c, alice):
    """The text names the first wrong byte, and what is right there. A float in
    a reservation is refused before it is in a block."""
    head, float_is = pyclient.RULES["head_query"]["message"], (
        "of operation 1 (op_reserve) is cb: a float, but `start` is an integer")
    expect_refused("encoding", lambda: alice.raw(head, b"\x92\x00\xcc\x01"),
                   "byte 2 of the body (head_query) is cc: write `fresh` in "
                   "the shortest form, 01")
    flight = pack("op_reserve", port="naha", pad="A", start=1 << 40, end=1)
    tx = alice.cancel(ops=[{"kind": 1, "body": flight.replace(
        b"\xcf\0\0\1", b"\xcb\0\0\1")}])[1]
    expect_refused("encoding", lambda: alice.submit(tx), float_is)
    server = c.json["evaluator"]
    evaluator = pyclient.Link(alice.context, alice.identity,
                              server["request"], bytes.fromhex(server["key"]))
    expect_refused("encoding", lambda: evaluator.ask("simulate_query", tx=tx),
                   float_is)
    expect_refused("length", lambda: evaluator.ask(
        "timetable_query", port="x" * 40), "`port` has 40 bytes, not 1 to 32")
    expect_refused("length", lambda: evaluator.ask("history_query", wallet=b"x"),
                   "a wallet 32")
    expect_refused("time", lambda: evaluator.ask("inquire_query", port="naha"),
                   "the end is not after the start")


def one_by_one():
    with Cluster(nodes=1) as c:
        alice = Client(c)
        head = pyclient.RULES["head_query"]["message"]
        good = pack("head_query", chain=0, fresh=0)
        expect_refused("type", lambda: alice.raw(250, b""))
        expect_refused("encoding", lambda: alice.raw(head, good[:-1]))
        expect_refused("encoding", lambda: alice.raw(head, good + b"\0"))
        expect_refused("length", lambda: alice.link.ask("blocks_query", **{
            "chain": 0, "from": 1, "blocks_max": 257}))
        expect_refused("chain", lambda: alice.link.ask(
            "head_query", chain=1, fresh=0))
        wrong_bytes(c, alice)
        tx_id, tx = alice.cancel()
        expect_refused("signature", lambda: alice.submit(
            tx[:-1] + bytes([tx[-1] ^ 1])))
        expect_refused("expired", lambda: alice.submit(alice.cancel(
            valid_until=pyclient.now_ms() - 1000)[1]))
        expect_refused("expired", lambda: alice.submit(alice.cancel(
            valid_until=pyclient.now_ms() + 3600000)[1]))
        nobody = pyclient.Identity(alice.identity.network, os.urandom(32))
        alice.identity, owner = nobody, alice.identity
        foreign = alice.cancel()[1]
        alice.identity = owner
        expect_refused("role", lambda: alice.submit(foreign))
        first = alice.submit(tx)
        expect(first["status"] == 3, first)
        again = alice.submit(tx)
        expect(again["height"] == first["height"], again)
        expect_refused("replay", lambda: alice.submit(
            alice.cancel(id=tx_id)[1]))
        # A frame that is too long closes the connection, and has no other
        # effect.
        alice.link.socket.send_multipart([bytes(8), bytes(70000)])
        expect(not alice.link.socket.poll(500), "an answer to a long frame")
        alice.link.close()
        alice.link = alice.open()
        expect(alice.submit(tx)["height"] == first["height"], "forgotten")
        alice.context.destroy(0)


def full_mempool():
    """Without a leader, transactions wait until the mempool is full. Then the
    answer is `busy`, with the time after which to retry. All transactions that
    were received become final once there is a leader."""
    with Cluster(nodes=3) as c:
        for number in (1, 2):
            c.script("stop", c.json["nodes"][number]["name"])
        alice = Client(c)
        taken, refused, pending = [], None, {}
        end = time.monotonic() + 120
        while refused is None and time.monotonic() < end:
            while len(pending) < 200:
                tx_id, tx = alice.cancel(
                    valid_until=pyclient.now_ms() + 250000)
                pending[alice.link.send("submit", pack(
                    "submit", tx=tx, wait=0, chain=0))] = tx_id
            request = next(iter(pending))
            tx_id = pending.pop(request)
            try:
                name, reply = alice.link.receive(request)
                expect(reply["status"] in (1, 2), (name, reply))
                taken.append(tx_id)
            except Refused as answer:
                refused = answer
        expect(refused and refused.code == "busy" and refused.details,
               refused)
        expect(len(taken) >= POOL // 2 - 200, "%d were taken" % len(taken))
        for number in (1, 2):
            c.script("restart", c.json["nodes"][number]["name"])
        until(lambda: alice.link.ask("status_query", zero=0)[1][
            "mempool"] == 0, 120, "all that waited is ordered")
        for tx_id in taken[:: len(taken) // 20]:
            until(lambda: alice.link.ask(
                "tx_query", wallet=alice.identity.key, id=tx_id,
                chain=0)[1]["status"] == 3, 20, "%s is final" % tx_id.hex())
        print("%d waited, then busy" % len(taken))
        alice.context.destroy(0)


if __name__ == "__main__":
    main(one_by_one, full_mempool)
