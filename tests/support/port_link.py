"""tests/support/port_link.py -- steps of the tests of a port's feed and heartbeats."""

import signer
from gate import Conduct
from pyclient import unpack


class Records(Conduct):
    """Is `inner`, and keeps the requests and the node's answers as (name, fields)."""

    def __init__(self, inner):
        self.inner, self.messages = inner, []

    def answer(self, name, query):
        self.messages.append((name, query))
        return self.inner.answer(name, query)

    def change(self, name, answer):
        self.messages.append((name, answer))
        return self.inner.change(name, answer)

    def named(self, wanted):
        return [fields for name, fields in list(self.messages) if name == wanted]


def height_of(who, rule, code="granted", **fields):
    """Return the height of an operation, and its reservation."""
    _, status = who.link.ask("submit", chain=who.chain, wait=2, tx=who.sign(rule, **fields))
    result = unpack("receipt", status["receipt"])["ops"][0]
    assert signer.CODES[result["code"]] == code, result
    return status["height"], result["reservation"]


def slot(port, hours, **more):
    start = (signer.now_ms() // 60000 + 60 * hours) * 60000
    return {"port": port, "pad": "A", "start": start, "end": start + 120000, **more}


def lands(cluster, alice, port, aircraft, pad="A"):
    """Request a landing, and wait for the controller's order. Return the reservation."""
    landing = alice.reserve(port, pad, 1, 280, aircraft, signer.ARRIVAL)
    assert alice.request(landing) == "granted"
    cluster.wait_rows(port, 10, event="order", order="land", aircraft=aircraft)
    return landing
