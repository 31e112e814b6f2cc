"""tests/support/node_floods.py -- floods of transactions, and the count of those
that a node admits.

An idle node admits small messages beyond the rate limit. But it charges a large
message almost in full, so a party gets only 10 to 30 of them a second. Any
machine can send more.
"""

import concurrent.futures
import itertools
import os
import time

import zmq

import pyclient
from pyclient import now_ms, pack
from signer import Signer

RECEIVED, ORDERED = 0, 1  # field `wait` of submit: on disk; in a block
OPS_MAX, EACH = 64, 1  # of a transaction; its mode in which no refusal ends it
BUNDLE_MAX, BUNDLE_BYTES = 16, 60000
FORWARDED = 64  # transactions in one message of a member
HOUR_MS = 3600000
# The limit of shared/bus/throttle.h, in seconds of a node's time. The burst
# includes the credit, and an idle node waives a part of each message's cost.
SHARE, BURST_S, WAIVED_S = 0.25, 0.055, 0.0025
BYTE_S = 0.5e-6  # the cost of an operation's byte, from services/node/rpc/serve.c
FLOOD_S = 1.5  # a flood has as many messages as the limit admits in this time


# ---- floods: each returns its party and its operations ----


def reservation(length_ms, **more):
    start = now_ms() + HOUR_MS
    return "op_reserve", dict(port="naha", pad="A", start=start, end=start + length_ms, **more)


def operator():
    """Reserve for somebody else's aircraft, declare emergencies, and cancel
    what does not exist."""
    return "alice", [
        reservation(300000, aircraft="JA02"),
        ("op_declare_emergency", {"reservation": bytes(16), "port": "haneda", "pad": "A"}),
        ("op_cancel", {"reservation": bytes(16)}),
    ]


def controller():
    """Report landings that never were."""
    landing = {"port": "naha", "pad": "A", "aircraft": "JA02", "identified": 1}
    return "naha", [("op_landed", {**landing, "time": now_ms()})]


def rule(name, when):
    return {"port": "naha", "name": name, "when": when, "text": "no"}


def set_costly_rules(cluster):
    """Give naha seven rules that are evaluated 29 times for a whole day, and a
    last one that refuses such a window."""
    naha = Signer(cluster, "naha")
    minutes = " + ".join(f"(minute == {100 * i})" for i in range(1, 15))
    rules = [rule(name, minutes + " + per_day > 9999") for name in "abcdefg"]
    for fields in [*rules, rule("z", "length > 600")]:
        word, _, details = naha.do("op_set_port_rule", **fields)
        assert word == "granted", (word, details)
    naha.close()


def costly_requests():
    """Ask for a whole day at the port with the costly rules."""
    return "alice", [reservation(24 * HOUR_MS)]


def new_rules():
    """Set a rule whose check uses all the work that it may."""
    when = " + ".join(["mass - mass"] * 15) + " == 1"
    return "naha", [("op_set_port_rule", rule("a", when))]


def forward_forged(cluster, member, victim):
    """Let a member forward bob's transactions, with signatures of another key."""
    bob = pyclient.Identity(member.identity.network, os.urandom(32))
    bob.key = bytes.fromhex(cluster.public_key("bob"))
    forged = [bob.tx([("op_cancel", {"reservation": bytes(16)})])[2] for _ in range(FORWARDED)]
    member.sockets[victim].send(
        member.identity.envelope("forward", pack("forward", chain=0, txs=forged))
    )


# ---- sending ----


def link_to(server, identity):
    key = bytes.fromhex(server["key"])
    return pyclient.Link(zmq.Context.instance(), identity, server["request"], key)


def submission(identity, tx, wait):
    return identity.envelope("submit", pack("submit", chain=0, wait=wait, tx=tx))


def outcome(link, request):
    """Return the type of an answer or the code of a refusal, and its fields."""
    try:
        return link.receive(request)
    except pyclient.Refused as refusal:
        return refusal.code, {"text": refusal.text, "details": refusal.details}


def large_bundles(identity, operations, is_joined=False):
    """Yield the submissions of each bundle, and the least that a node charges for
    it. A transaction has OPS_MAX copies of one operation."""
    for name, fields in itertools.cycle(operations):
        op = {"kind": pyclient.RULES[name]["op"], "body": pack(name, **fields)}
        head = {"wallet": identity.key, "mode": EACH, "valid_until": now_ms() + 240000}
        body = pack("tx", id=(first := os.urandom(16)), ops=OPS_MAX * [op], **head)
        count = BUNDLE_MAX
        while count * (len(body) + 400) > BUNDLE_BYTES:  # with its envelopes
            count //= 2
        bodies = [body.replace(first, os.urandom(16)) for _ in range(count)]

        txs = identity.join(bodies) if is_joined else [identity.envelope("tx", b) for b in bodies]
        cost_s = count * OPS_MAX * len(op["body"]) * BYTE_S - WAIVED_S
        yield [submission(identity, tx, ORDERED) for tx in txs], cost_s


def count_admitted(link, bundles):
    """Send all bundles at once. The node must never be ahead of the rate limit.
    It serves a connection in order, so its answer to a query shows that it has
    admitted the bundle before."""
    begun, queries = time.monotonic(), []
    for submissions, _ in bundles:
        link.send_bundle(submissions)
        queries.append(link.send("peers_query", pack("peers_query", zero=0)))

    admitted, charged_s = 0, 0
    for query, (submissions, cost_s) in zip(queries, bundles):
        link.receive(query)
        seconds = time.monotonic() - begun
        # The newest bundle may overdraw the party's account.
        assert charged_s <= BURST_S + SHARE * seconds, (
            f"{admitted} transactions in {seconds:.2f} s are above the rate limit"
        )
        admitted, charged_s = admitted + len(submissions), charged_s + cost_s
    print(f"{admitted} transactions are admitted in {seconds:.2f} s")


def book(bob):
    made = bob.reserve("haneda", "B", 7200, 7500, "", 0)
    assert bob.do("op_cancel", reservation=made)[0] == "granted"


def bob_books_beside(cluster, *floods):
    """Call each flood in a thread. Bob books until all have ended."""
    bob = Signer(cluster, "bob")
    with concurrent.futures.ThreadPoolExecutor(len(floods)) as pool:
        running = [pool.submit(flood) for flood in floods]
        while concurrent.futures.wait(running, timeout=0.2).not_done:
            book(bob)
    for flood in running:
        flood.result()
    book(bob)
    bob.close()


def expect_limited(cluster, nodes, party, operations, is_joined=False):
    """Flood these nodes. Each must keep the rate limit, and bob must get his slots."""
    identity = pyclient.identity_of(cluster, party)
    source = large_bundles(identity, operations, is_joined)

    def prepare(link):
        bundles = []
        while sum(cost_s for _, cost_s in bundles) < SHARE * FLOOD_S:
            bundles.append(next(source))
        return lambda: count_admitted(link, bundles)

    links = [link_to(node, identity) for node in nodes]
    bob_books_beside(cluster, *map(prepare, links))
    for link in links:
        link.close()
