"""tests/system/extras/web/test_web_flights.py -- one operator's flights in the API of
perch-web: pages, news, setbacks, shares, and how old an answer is.
"""

# test: ci needs=web

from cluster import Cluster, until
from pyclient import now_ms
from rekeying import submit_together
from signer import Signer
from web_client import Web, submit

KEPT = 512  # ended reservations of one operator
HOUR = 3600000


class Reader:
    """Follows one operator's rows, as a page does."""

    def __init__(self, web, key, limit=500):
        self.web, self.rows, self.after = web, {}, ""
        self.path = f"/api/v1/flights?operator={key}&limit={limit}"

    def read(self):
        """Read all pages. Return their answers."""
        answers = []
        while not answers or answers[-1]["more"]:
            status, got = self.web.ask("GET", self.path + self.after)
            assert status == 200, got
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

        return until(row, 10, f"a row with {fields}")


def slot(hours, pad="A", **more):
    start = (now_ms() // HOUR + 2 + hours) * HOUR
    return "op_reserve", dict(port="haneda", pad=pad, start=start, end=start + 60000, **more)


def pages_and_news(cluster, web, alice, bob):
    ids = submit(alice, [slot(i) for i in range(5)])
    submit(bob, [slot(5)])
    Reader(web, cluster.public_key("alice")).sees(ids[-1], state="confirmed")
    reader = Reader(web, cluster.public_key("alice"), 2)
    assert [(len(a["flights"]), a["begins"]) for a in reader.read()] == [
        (2, True),
        (2, False),
        (1, False),
    ], reader.rows
    assert list(reader.rows) == [i.hex() for i in ids], "only alice's"
    assert reader.read()[0]["flights"] == [], "nothing has changed"

    submit(alice, [("op_cancel", {"reservation": ids[0]})])
    row = reader.sees(ids[0], state="cancelled", setback=None)
    assert row["change"]["cause"] == "cancel" and row["change"]["height"] > row["granted_in"] > 0, (
        row
    )

    cluster.wallet("authority", f"grant-tier --party {cluster.public_key('bob')} --tier 1")
    old = reader.rows[ids[1].hex()]
    submit(
        bob,
        [("op_reserve", dict(port="haneda", pad="A", tier=1, start=old["start"], end=old["end"]))],
    )
    row = reader.sees(ids[1], state="preempted")
    assert row["setback"].items() >= row["change"].items(), row
    cluster.wallet("authority", "cancel", ids[2].hex())
    assert reader.sees(ids[2], state="cancelled")["setback"], "not by alice"


def pad_b(web):
    return web.ask("GET", "/api/v1/ports?prefix=haneda")[1]["ports"][0]["pads"][1]


def clearances(cluster, web, alice, _):
    haneda = Signer(cluster, "haneda")
    reader = Reader(web, cluster.public_key("alice"))
    own = alice.reserve("haneda", "B", 1, 100, "JA01", 2)
    start = reader.sees(own, nonce=0)["start"]
    alice.request(own)
    reader.sees(own, nonce=1, cleared_in=0, uncleared_in=0)

    def clear(pad_state, nonce=1):
        return haneda.do(
            "op_clear",
            reservation=own,
            nonce=nonce,
            movement=2,
            until=now_ms() + 30000,
            pad_state=pad_state,
            measured=now_ms(),
        )[0]

    until(lambda: now_ms() > start, 5, "the window begins")
    assert clear(2) == "pad_busy" and clear(1) == "granted", "cleared"
    row = reader.sees(own, state="cleared")
    assert row["cleared_in"] == row["change"]["height"] > row["uncleared_in"] > 0, row
    lock = pad_b(web)["lock"]
    assert lock.items() >= {"reservation": own.hex(), "aircraft": "JA01", "withdrawn": 0}.items(), (
        lock
    )
    haneda.do("op_revoke", reservation=own)
    assert reader.sees(own, state="confirmed")["setback"]["cause"] == "revoke", reader.rows
    assert pad_b(web)["lock"]["withdrawn"] >= lock["from"]

    alice.request(own)
    assert clear(1, nonce=2) == "granted"
    assert haneda.do("op_stop_pad", port="haneda", pad="B", reason="a child")[0] == "granted"
    until(lambda: reader.sees(own)["setback"]["cause"] == "stop_pad", 10, "the stop is a setback")
    (stop,) = pad_b(web)["stops"]
    assert (stop["key"], stop["reason"]) == (cluster.public_key("haneda"), "a child"), stop
    assert (
        haneda.do("op_release_stop", port="haneda", pad="B", number=stop["number"])[0] == "granted"
    )
    haneda.close()


def reasons_of_closures(cluster, web, alice, _):
    reader = Reader(web, cluster.public_key("alice"))
    haneda = Signer(cluster, "haneda")

    def close(*closures):
        ops = [
            (
                "op_close_pad",
                dict(port="haneda", pad=at["pad"], until=at["end"], reason=reason)
                | {"from": at["start"]},
            )
            for (_, at), reason in closures
        ]
        submit_together((haneda, ops))

        def listed():
            pads = web.ask("GET", "/api/v1/ports?prefix=haneda")[1]["ports"][0]["pads"]
            found = [(pad["name"], one) for pad in pads for one in pad["closures"]]
            return [one["reason"] for _, one in found] == [op["reason"] for _, op in ops] and found

        for pad, one in until(listed, 20, "the API has the reasons"):
            opened = haneda.do("op_open_pad", port="haneda", pad=pad, number=one["number"])
            assert opened[0] == "granted"

    slots = [slot(80), slot(81, "B"), slot(82, alternate_port="naha", alternate_pad="A")]
    on_a, on_b, diverted = submit(alice, slots)
    close((slots[0], "着氷"), (slots[1], "x" * 64))
    assert reader.sees(on_a, state="revoked")["setback"]["reason"] == "着氷"
    assert reader.sees(on_b, state="revoked")["setback"]["reason"] == "x" * 64

    whole = [slot(84), slot(84, "B")]
    lost = submit(alice, whole[:1])[0]
    booked_at = reader.sees(lost, state="confirmed")["change"]["time"]
    whole[1][1].update(start=whole[0][1]["start"], end=whole[0][1]["end"] + HOUR)
    close((whole[1], "wind"), (whole[0], "wind"))
    row = reader.sees(lost, state="revoked", booked_at=booked_at)
    assert row["setback"]["closed_until"] == whole[0][1]["end"], "when the first pad reopens"

    close((slots[2], "paint"))
    setback = reader.sees(diverted, port="naha")["setback"]
    assert [setback[name] for name in ("port", "closed_port", "reason")] == [
        "naha",
        "haneda",
        "paint",
    ]
    assert "closed_until" not in setback, "the other pad is open"
    cluster.wallet("authority", "cancel", diverted.hex())
    assert "reason" not in reader.sees(diverted, state="cancelled")["setback"]
    haneda.close()


def shares(cluster, web, alice, bob):
    """bob ends more reservations than are kept. alice loses none."""
    slow, quick = (Reader(web, cluster.public_key("bob")) for _ in range(2))
    own = Reader(web, cluster.public_key("alice"))
    for reader in slow, quick, own:
        reader.read()
    live = {i for i, row in slow.rows.items() if row["state"] == "confirmed"}

    for _ in range(KEPT // 64 + 1):
        ids = submit(bob, [slot(10 + i) for i in range(64)])
        submit(bob, [("op_cancel", {"reservation": i}) for i in ids])
        quick.sees(ids[-1], state="cancelled")
    assert len(quick.rows) == len(live) + KEPT + 64, "it has missed nothing"
    assert slow.read()[0]["begins"], "this reader has missed some"
    assert len(slow.rows) == len(live) + KEPT and live < set(slow.rows), len(slow.rows)
    again = Reader(web, cluster.public_key("alice"))
    again.read()
    assert again.rows == own.rows


def replaced_key(cluster, web, *_):
    before = Reader(web, cluster.public_key("alice"))
    before.read()
    key = cluster.new_wallet("carol")
    cluster.wallet("authority", f"replace-key --party {cluster.public_key('alice')} --by", key)
    until(lambda: web.ask("GET", before.path)[0] == 404, 10, "the key is gone")
    after = Reader(web, key)
    after.read()
    assert list(after.rows) == list(before.rows), after.rows


def wrong_requests(cluster, web, *_):
    path = "/api/v1/flights"
    for query in "", "?operator=bob", f"?operator={cluster.public_key('bob')}&after=1":
        web.refuses(400, "GET", path + query)
    web.refuses(404, "GET", path + "?operator=" + cluster.public_key("haneda"))
    web.refuses(400, "GET", path + "/5f0c")
    web.refuses(404, "GET", path + "/" + "0" * 32)
    web.refuses(400, "GET", "/api/v1/events/flights/5f0c")
    web.refuses(404, "GET", "/api/v1/events/flights/" + "0" * 32)


def restart_and_age(cluster, web, _, bob):
    reader = Reader(web, cluster.public_key("bob"))
    (own,) = submit(bob, [slot(7)])
    height = reader.sees(own, state="confirmed")["granted_in"]
    cluster.stop("web")
    web.__init__(cluster)
    until(
        lambda: web.ask("GET", "/api/v1/status")[1]["height"] >= height,
        20,
        "perch-web has the block",
    )
    assert reader.read()[0]["begins"], "the cursor is of another server"
    reader.sees(own, granted_in=height)

    def age():
        return web.ask("GET", "/api/v1/flights/" + own.hex())[1]["age"]

    assert age() is None, "nobody has asked the nodes yet"
    until(lambda: (age() or 1000) < 1000, 10, "a majority confirms the state")
    leader = cluster.wait_leader()
    for node in cluster.json["nodes"]:
        if node["name"] != leader:
            cluster.script("kill", node["name"])
    until(lambda: age() > 2000, 10, "one node alone confirms nothing")


def test_web_flights():
    with Cluster(nodes=3) as cluster:
        web = Web(cluster)
        alice, bob = Signer(cluster, "alice"), Signer(cluster, "bob")
        for test in (
            pages_and_news,
            clearances,
            reasons_of_closures,
            shares,
            replaced_key,
            wrong_requests,
            restart_and_age,
        ):
            test(cluster, web, alice, bob)
