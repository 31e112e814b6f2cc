"""tests/system/test_submit.py -- submits transactions with the client in Python, to
nodes that give rare answers. The nodes are a function of this test.
"""

# test: short

import itertools
import os
import tempfile
import threading
import unittest.mock

import pytest

import perch
import pyclient

NAMES = "abc"
LATE = {"as_of_time": 1 << 41}


def client_with(ask, **more):
    """Return a client of three nodes. `ask` answers for all its servers."""
    with tempfile.NamedTemporaryFile("w") as genesis, tempfile.NamedTemporaryFile("w") as key:
        print(
            "perch\n    name = x\nnodes",
            *(
                f"    {name}\n        key = "
                f"{pyclient.Identity(b'', os.urandom(32)).key.hex()}\n        request "
                "= x"
                for name in NAMES
            ),
            sep="\n",
            file=genesis,
            flush=True,
        )
        print("seed", 64 * "0", file=key, flush=True)
        client = perch.Client(genesis.name, key.name, **more)
    client._network.links = unittest.mock.MagicMock(ask=ask)
    return client


def outcome(*nodes):
    """Each node is (its answer to `submit`, its answer to `tx_query`). An answer
    is the word of a refusal, or the fields of `tx_status`."""

    def ask(node, rule, expected=None, delivery=None, **_):
        if delivery:
            delivery.was_sent = True
        submit, query = nodes[NAMES.index(node.name)]
        reply = {"submit": submit, "tx_query": query, "head_query": {}}.get(rule, "not_found")
        if isinstance(reply, str):
            raise perch.Refused(reply, "")
        return {"status": 0, "height": 1, "block": b"", "as_of_time": 0, "since": 1, **reply}

    client = client_with(ask)
    try:
        # Each look at the clock takes a second of the client's minute.
        with unittest.mock.patch("time.monotonic", itertools.count().__next__):
            client.cancel(32 * "0")
    except perch.OutcomeUnknown:
        return "unknown"
    except perch.Refused as refused:
        return refused.code
    return "granted"


def test_outcomes():
    """A refusal needs a quorum of nodes that are certain. Otherwise the client
    says that it does not know the outcome."""
    waits = {"status": 1}, {"status": 1}
    for node, expected in (
        (waits, "unknown"),  # another process submits it
        (({"status": 3}, {}), "unknown"),  # no node proves the block
        ((LATE, {}), "expired"),  # no block had room for it
        (("expired", LATE), "expired"),
        (("expired", {}), "unknown"),
        # The nodes lack old blocks, or do not say what they have.
        (({**LATE, "since": 1 << 41}, {}), "unknown"),
        (({**LATE, "since": 0}, {}), "unknown"),
        (("role", {}), "role"),
        (("role", {"status": 1}), "unknown"),
        (("role", "role"), "unknown"),
        (("not_found", {}), "unknown"),
    ):
        found = outcome(node, waits, node), outcome(node, waits, waits)
        assert found == (expected, "unknown"), f"{node}: {found}"


@pytest.mark.parametrize("name", ["stop_pad", "go_around", "cancel"])
def test_only_a_booking_waits_for_a_slow_node(name, monkeypatch):
    asked, is_done = [], threading.Event()

    def ask_outcome(network, node, signed):
        asked.append(node.name)
        if node.name == "a" and name != "cancel":
            assert is_done.wait(5), "no other node was asked"
        return unittest.mock.Mock(code="granted", operations=[])

    monkeypatch.setattr("perch.race.HEDGE_S", 0.01)
    monkeypatch.setattr("perch.transactions.ask_outcome", ask_outcome)
    client = client_with(None)
    client._network.search_at = float("inf")
    fields = {"port": "x", "pad": "A"} if name == "stop_pad" else {"reservation": bytes(16)}
    client.submit((name, fields))
    is_done.set()
    assert ("b" in asked) == (name != "cancel")


def test_nothing_is_sent_after_not_sent(monkeypatch):
    """An attempt of a race can outlive its call."""
    requests = []

    def first(question, deadline, width):
        question(None)
        raise perch.NoAnswer("no node is connected")

    def post(network, node, signed):
        requests.append(perch.connection.Request(node, "submit", b"x", signed.delivery))

    monkeypatch.setattr("perch.transactions.ask_outcome", post)
    client = client_with(None)
    client._network.first = first
    with pytest.raises(perch.NotSent):
        client.submit(("stop_pad", {"port": "x", "pad": "A"}))
    assert not requests[0].claim()


def test_later_release():
    """A later release has more refusals, and other details."""
    tx = pyclient.Identity(bytes(32), bytes(32)).tx([("op_cancel", {"reservation": bytes(16)})])[2]
    (op,) = perch.proofs.transaction_of(
        tx,
        pyclient.pack("receipt", tx=bytes(32), ops=[{"code": 200, "details": b"\x9f" + bytes(15)}]),
    ).operations
    assert (op.code, op.details) == ("unknown", {}), op
