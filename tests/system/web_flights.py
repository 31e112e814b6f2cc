#!/usr/bin/env python3
"""tests/system/web_flights.py -- one operator's flights in the API of
perch-web: pages, news, setbacks, shares, and how old an answer is.
"""
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main, until  # noqa: E402
from pyclient import now_ms, unpack  # noqa: E402
from rekeying import replacements, submit_together  # noqa: E402
from signer import Signer  # noqa: E402
from web import Web  # noqa: E402

KEPT = 512  # ended reservations of one operator
HOUR = 3600000


class Reader:
    """Follows one operator's rows, as a page does."""

    def __init__(self, web, key, limit=500):
        self.web, self.rows, self.after = web, {}, ""
        self.path = "/api/v1/flights?operator=%s&limit=%d" % (key, limit)

    def read(self):
        """Read all pages. Return their answers."""
        answers = []
        while not answers or answers[-1]["more"]:
            status, got = self.web.ask("GET", self.path + self.after)
            expect(status == 200, got)
            if got["begins"]:
                self.rows = {}
            self.rows.update({r["reservation"]: r for r in got["flights"]})
            self.after = "&after=" + got["next"]
            answers.append(got)
        return answers

    def sees(self, reservation, **fields):
        def row():
            self.read()
            found = self.rows.get(reservation.hex(), {})
            return found.items() >= fields.items() and found
        return until(row, 10, "a row with %s" % fields)


def submit(signer, operations):
    """Return the reservations of a granted transaction."""
    _, reply = signer.link.ask("submit", chain=0, wait=2,
                               tx=signer.identity.tx(operations)[2])
    ops = unpack("receipt", reply["receipt"])["ops"]
    expect(ops and all(op["code"] == 0 for op in ops), ops)
    return [op["reservation"] for op in ops]


def slot(hours, pad="A", **more):
    start = (now_ms() // HOUR + 2 + hours) * HOUR
    return "op_reserve", dict(port="haneda", pad=pad, start=start,
                              end=start + 60000, **more)


def pages_and_news(c, web, alice, bob):
    ids = submit(alice, [slot(i) for i in range(5)])
    submit(bob, [slot(5)])
    Reader(web, c.public_key("alice")).sees(ids[-1], state="confirmed")
    reader = Reader(web, c.public_key("alice"), 2)
    expect([(len(a["flights"]), a["begins"]) for a in reader.read()] ==
           [(2, True), (2, False), (1, False)], reader.rows)
    expect(list(reader.rows) == [i.hex() for i in ids], "only alice's")
    expect(reader.read()[0]["flights"] == [], "nothing has changed")

    submit(alice, [("op_cancel", {"reservation": ids[0]})])
    row = reader.sees(ids[0], state="cancelled", setback=None)
    expect(row["change"]["cause"] == "cancel" and
           row["change"]["height"] > row["granted_in"] > 0, row)

    c.wallet("authority", "grant-tier", "--party", c.public_key("bob"),
             "--tier", "1")
    old = reader.rows[ids[1].hex()]
    submit(bob, [("op_reserve", dict(port="haneda", pad="A", tier=1,
                                     start=old["start"], end=old["end"]))])
    row = reader.sees(ids[1], state="preempted")
    expect(row["setback"] == row["change"], row)
    c.wallet("authority", "cancel", ids[2].hex())
    expect(reader.sees(ids[2], state="cancelled")["setback"], "not by alice")


def clearances(c, web, alice, _):
    haneda = Signer(c, "haneda")
    reader = Reader(web, c.public_key("alice"))
    own = alice.reserve("haneda", "B", 1, 100, "JA01", 2)
    start = reader.sees(own, nonce=0)["start"]
    alice.request(own, 7)
    reader.sees(own, nonce=7, cleared_in=0, uncleared_in=0)

    def clear(pad_state):
        return haneda.do("op_clear", reservation=own, nonce=7, movement=2,
                         until=now_ms() + 30000, pad_state=pad_state,
                         measured=now_ms())[0]
    until(lambda: now_ms() > start, 5, "the window begins")
    expect(clear(2) == "pad_busy" and clear(1) == "granted", "cleared")
    row = reader.sees(own, state="cleared")
    expect(row["cleared_in"] == row["change"]["height"] >
           row["uncleared_in"] > 0, row)
    haneda.do("op_revoke", reservation=own)
    expect(reader.sees(own, state="confirmed")["setback"]["cause"] == "revoke",
           reader.rows)
    haneda.close()


def shares(c, web, alice, bob):
    """bob ends more reservations than are kept. alice loses none."""
    slow, quick = (Reader(web, c.public_key("bob")) for _ in range(2))
    own = Reader(web, c.public_key("alice"))
    for reader in slow, quick, own:
        reader.read()
    live = {i for i, row in slow.rows.items() if row["state"] == "confirmed"}

    for _ in range(KEPT // 64 + 1):
        ids = submit(bob, [slot(10 + i) for i in range(64)])
        submit(bob, [("op_cancel", {"reservation": i}) for i in ids])
        quick.sees(ids[-1], state="cancelled")
    expect(len(quick.rows) == len(live) + KEPT + 64, "it has missed nothing")
    expect(slow.read()[0]["begins"], "this reader has missed some")
    expect(len(slow.rows) == len(live) + KEPT and live < set(slow.rows),
           len(slow.rows))
    again = Reader(web, c.public_key("alice"))
    again.read()
    expect(again.rows == own.rows, again.rows)


def swapped_keys(c, web, alice, bob):
    """A row stays with its operator if another gets the key in that block."""
    keys = c.public_key("alice"), c.public_key("bob")
    authority, spare = Signer(c, "authority"), c.new_wallet("spare")
    swap = replacements((keys[0], spare), (keys[1], keys[0]), (spare, keys[1]))
    hours = iter(range(100, 700))

    def book_and_swap():
        (booked, made), (swapped, _) = submit_together(
            (alice, [slot(next(hours))]), (authority, swap))
        submit(authority, swap)
        return booked < swapped and booked[0] == swapped[0] and made

    made = until(book_and_swap, 20, "one block has the booking and the swap")
    last, = submit(alice, [slot(next(hours))])
    reader = Reader(web, keys[0])
    reader.sees(last, state="confirmed")
    expect(made in reader.rows, "the row is another operator's")


def replaced_key(c, web, *_):
    before = Reader(web, c.public_key("alice"))
    before.read()
    key = c.new_wallet("carol")
    c.wallet("authority", "replace-key", "--party", c.public_key("alice"),
             "--by", key)
    until(lambda: web.ask("GET", before.path)[0] == 404, 10, "the key is gone")
    after = Reader(web, key)
    after.read()
    expect(list(after.rows) == list(before.rows), after.rows)


def wrong_requests(c, web, *_):
    path = "/api/v1/flights"
    for query in "", "?operator=bob", "?operator=%s&after=1" % c.public_key("bob"):
        web.refuses(400, "GET", path + query)
    web.refuses(404, "GET", path + "?operator=" + c.public_key("haneda"))
    web.refuses(400, "GET", path + "/5f0c")
    web.refuses(404, "GET", path + "/" + "0" * 32)


def restart_and_age(c, web, _, bob):
    reader = Reader(web, c.public_key("bob"))
    own, = submit(bob, [slot(7)])
    height = reader.sees(own, state="confirmed")["granted_in"]
    c.stop("web")
    web.__init__(c)
    until(lambda: web.ask("GET", "/api/v1/status")[1]["height"] >= height, 20,
          "perch-web has the block")
    expect(reader.read()[0]["begins"], "the cursor is of another server")
    reader.sees(own, granted_in=height)

    def age():
        return web.ask("GET", "/api/v1/flights/" + own.hex())[1]["age"]
    expect(age() is None, "nobody has asked the nodes yet")
    until(lambda: (age() or 1000) < 1000, 10, "a majority confirms the state")
    leader = c.wait_leader()
    for node in c.json["nodes"]:
        if node["name"] != leader:
            c.script("kill", node["name"])
    until(lambda: age() > 2000, 10, "one node alone confirms nothing")


def web_flights():
    with Cluster(nodes=3) as c:
        web = Web(c)
        alice, bob = Signer(c, "alice"), Signer(c, "bob")
        for test in (pages_and_news, clearances, shares, swapped_keys,
                     replaced_key, wrong_requests, restart_and_age):
            test(c, web, alice, bob)


if __name__ == "__main__":
    main(web_flights)
