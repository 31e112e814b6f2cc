"""tests/system/extras/airway/test_airway_scans.py -- no call of perch-airway scans a table.

The service counts the steps of each statement, and logs one that takes too
many. A Caller then fails, in every test. This one adds tens of thousands of
live and ended reservations, of which each call wants a few.
"""

# test: all busy seconds=130 needs=airway guards=services/extras/airway

import contextlib
import itertools
import select
import sqlite3
import time

import pytest

from airways import API_KEY, COMPANIES, EPOCH, Caller, Service, at, element, flight, new_id
from cluster import Cluster, until

PADS = ["big"] + ["big." + name for name in "BCDEFGHIJ"]
ON_PAD, ENDED, DAY = 1792, 30000, 24 * 60
RELEASED, CANCELLED = 8, 9


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


@pytest.fixture(scope="module", autouse=True)
def service(cluster):
    cluster.wallet(
        "authority",
        f"register port --name big --party {cluster.new_wallet('big')} "
        f"--pads {','.join('ABCDEFGHIJ')}",
    )
    service = Service(cluster, "airway", "--timeout", "2m")
    alice = Caller(service, "alice")
    for pad, first in itertools.product(PADS, range(0, ON_PAD, 32)):
        alice.book(*[element(pad, 5 * (first + i), routeReservationId=new_id()) for i in range(32)])
    add_notes(service, ENDED, RELEASED, "naha", -3 * DAY, 1000 * EPOCH)
    return service


def add_notes(service, count, state, pad, first_minute, changed):
    """Add ended reservations of alice: a minute each, back from this one."""
    with contextlib.closing(sqlite3.connect(service.database, 120)) as db, db:
        db.executemany(
            "INSERT INTO notes (id, company, grouped, route, aircraft, serial,"
            " usage, state, pad, start, stop, changed)"
            " VALUES (?, ?, ?, ?, ?, '', 3, ?, ?, ?, ?, ?)",
            [
                (
                    new_id(),
                    COMPANIES["alice"],
                    new_id(),
                    new_id(),
                    new_id(),
                    state,
                    pad,
                    start,
                    start + 60000,
                    changed + i,
                )
                for i in range(count)
                for start in [1000 * (EPOCH + 60 * (first_minute - i))]
            ],
        )


def test_a_flight_in_two_calls(service):
    for company, step in itertools.product(COMPANIES, (1, -1)):
        caller, ends = Caller(service, company), flight("kansai", "naha", 100)
        made = [caller.book(end)[0] for end in ends[::step]]
        Caller(service, company).refused(
            409, "POST", "/reserve", {"data": [element("big", 0, 1, aircraftId=new_id())]}
        )
        caller.ok(
            "PUT", "/reserve", {"dronePortReservationId": made[0], "routeReservationId": new_id()}
        )
        caller.detail(made[1])
        caller.cancel(made[0])
        caller.cancel(made[0])
        caller.detail(made[0])
        caller.ok("DELETE", "/reserve/" + ends[0]["groupReservationId"])


def test_each_filter_has_an_index(service):
    bob = Caller(service, "bob")
    ids = {"groupReservationId": new_id(), "routeReservationId": new_id(), "aircraftId": new_id()}
    [made] = bob.book({**element("naha", 20000), **ids})
    later = {"timeFrom": at(20000), "timeTo": at(20005)}

    for query in (
        *[{name: value} for name, value in ids.items()],
        later,
        {"timeFrom": at(20000)},
        {"dronePortId": "naha"},
        {"dronePortName": "aha"},
        {**later, "dronePortId": "naha"},
        {"reserveProviderId": COMPANIES["bob"]},
        {**later, "reserveProviderId": COMPANIES["bob"]},
    ):
        assert bob.listed(**query) == [made], query
        rows = Caller(service, ASSET_API_Key=API_KEY).ok(
            "GET", "/reserve/publicDataExtract", **query
        )["data"]
        assert len(rows) == 1, query

    past = {"timeFrom": at(-4 * DAY), "timeTo": at(-4 * DAY + 7)}
    for query, count in (
        (past, 7),
        ({**past, "dronePortId": "naha"}, 7),
        ({"timeTo": at(10)}, 2 * len(PADS)),
        ({"dronePortId": "big.C", "timeFrom": at(8000), "timeTo": at(8015)}, 3),
        ({"reserveProviderId": COMPANIES["alice"]}, 0),
    ):
        assert len(bob.listed(**query)) == count, query

    bob.refused(400, "GET", "/reserve/list")
    page = bob.ok("GET", "/reserve/list", page=2, perPage=10)
    assert page["total"] == len(PADS) * ON_PAD + ENDED + 1


def test_the_first_page_reads_only_its_rows(cluster, service):
    """The list without filters has a shortcut for its first page. A list with a
    filter that every row passes is the reference."""

    def page(number, **query):
        return bob.ok("GET", "/reserve/list", page=number, perPage=7, **query)

    def ids(got):
        return [row["dronePortReservationId"] for row in got["data"]]

    def check():
        assert page(1) == page(1, timeFrom=at(-400 * DAY))

    # This instance has few notes, so its first page also has live rows.
    other = Service(cluster, "other", "--timeout", "2m")
    other.stop()
    add_notes(other, 3, RELEASED, "naha", -DAY, 1000 * EPOCH)
    add_notes(other, 2, CANCELLED, "naha", -DAY, 1000 * EPOCH)
    add_notes(other, 2, RELEASED, "naha", DAY, 1000 * EPOCH)
    other.start()
    bob = Caller(other, "bob")

    # A round trip has a hidden half.
    made = bob.book(element("naha", -5, aircraftId=new_id()), element("kansai", -3, 2))
    check()
    bob.cancel(made.pop())
    made += bob.book(element("kansai.B", 20 * DAY))
    first, second = (page(number, timeFrom=at(-400 * DAY)) for number in (1, 2))
    assert page(1) == first and made[0] in ids(first)

    # One row of the first page ends, and a later row moves before its last one.
    # The second page has the moved row, and then all rows that it had before.
    bob.cancel(made.pop(0))
    window = {"reservationTimeFrom": at(-5), "reservationTimeTo": at(-4)}
    bob.ok("PUT", "/reserve", {"dronePortReservationId": made[0], **window})
    assert ids(page(2)) == [made[0], *ids(second)[:-1]]

    for one in made:
        bob.cancel(one)
    assert page(1)["total"] == first["total"] - 2
    other.stop()


def test_the_next_page_goes_on(service):
    """It comes from the rows of the page before it. Any other page is new."""
    bob = Caller(service, "bob")

    def page(number, pad="big.D"):
        got = bob.ok("GET", "/reserve/list", dronePortId=pad, page=number, perPage=7)
        return got["total"], [row["reservationTimeFrom"] for row in got["data"]]

    def starts(number):
        return [at(5 * i) for i in range(7 * number - 7, 7 * number)]

    assert page(1) == (ON_PAD, starts(1)), "the first page"
    [made] = bob.book(element("big.D", 22000))
    for number in (2, 3):
        assert page(number) == (ON_PAD, starts(number)), number
    assert page(3) == (ON_PAD + 1, starts(3)), "the same page again"
    assert page(4, "big.E") == (ON_PAD, starts(4)), "another list"
    bob.cancel(made)


def is_answered(caller):
    return bool(select.select([caller.link.sock], [], [], 0)[0])


def test_a_long_list_lets_others_pass(cluster, service):
    """Each of bob's calls makes a block, and a new port moves the others. The
    step check holds each turn of the list to a few rows."""
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    total, passed = len(PADS) * ON_PAD + ENDED + 1, 0

    alice.send(
        "GET",
        "/reserve/list",
        page=total // 100 + 1,
        perPage=100,
        sortColumns="dronePortId,usageType",
        sortOrders="1,0",
        timeTo=at(20005),
    )
    for passed in itertools.takewhile(lambda _: not is_answered(alice), itertools.count(1)):
        bob.cancel(*bob.book(element("kansai.B", 21000)))
        if passed == 3:
            cluster.wallet(
                "authority",
                f"register port --name aomori --party {cluster.new_wallet('aomori')} --pads A",
            )

    _, page = alice.receive()
    assert passed >= 3, "bob has waited for the list"
    assert page["total"] == total
    assert [(row["dronePortId"], row["reservationTimeFrom"]) for row in page["data"]] == [
        ("big", at(5 * i)) for i in range(ON_PAD - total % 100, ON_PAD)
    ], page


def test_a_list_outlives_its_rows(service):
    """Bob cancels reservations of an aircraft while they are being listed."""
    bob, aircraft = Caller(service, "bob"), new_id()
    open_data = Caller(service, ASSET_API_Key=API_KEY)
    made = [
        one
        for first in range(0, 1600, 32)
        for one in bob.book(
            *[element("kansai.C", 10 * (first + i), aircraftId=aircraft) for i in range(32)]
        )
    ]

    while len(made) > 1400:
        before = len(made)
        open_data.send("GET", "/reserve/publicDataExtract", aircraftId=aircraft)
        for _ in range(40):
            bob.cancel(made.pop(len(made) // 2))

        got = [row["dronePortReservationId"] for row in open_data.receive()[1]["data"]]
        assert set(made) <= set(got) and len(set(got)) == len(got) <= before, (before, len(got))


def test_a_group_stays_small(service):
    """Alice has cancelled 20,000 reservations of one group, and fills it. That
    takes no room from bob."""
    alice, bob, group = Caller(service, "alice"), Caller(service, "bob"), new_id()
    add_notes(service, 20000, CANCELLED, "grouped", 0, 1000 * EPOCH)
    with contextlib.closing(sqlite3.connect(service.database, 120)) as db, db:
        db.execute("UPDATE notes SET grouped = ?, lost = 0 WHERE pad = 'grouped'", [group])

    requests = [
        [element("kansai.B", 5 * (first + i), group=group) for i in range(25)]
        for first in range(0, 225, 25)
    ]
    made = [alice.book(*elements) for elements in requests[:-1]]
    assert len(alice.listed(groupReservationId=group)) == 200, "some lack"
    text = alice.refused(400, "POST", "/reserve", {"data": requests[-1]})
    assert "another groupReservationId" in text, text
    assert alice.book(*requests[0]) == made[0], "a repeat gets other ids"
    bob.cancel(*bob.book(element("kansai.B", 5000, group=group)))

    alice.ok("DELETE", "/reserve/" + group)
    alice.cancel(*alice.book(element("kansai.B", 0, 2, group=group)))
    with contextlib.closing(sqlite3.connect(service.database, 120)) as db, db:
        db.execute("DELETE FROM notes WHERE grouped = ?", [group])


def test_many_reservations_of_aircraft(service):
    """Alice has 9,000, a third of them for one aircraft that often flies."""
    alice, aircraft = Caller(service, "alice"), new_id()
    serial = aircraft.replace("-", "").upper()
    with contextlib.closing(sqlite3.connect(service.database, 120)) as db, db:
        db.executemany(
            "INSERT INTO claims (id, company, grouped, serial, start, stop)"
            " VALUES (?, ?, ?, ?, ?, ?)",
            [
                (new_id(), COMPANIES["alice"], new_id(), i % 3 or serial, start, start + 30000)
                for i in range(9000)
                for start in [1000 * (EPOCH + 60 * i)]
            ],
        )
    for first in range(0, 320, 32):
        alice.book(*[element("kansai", 30 * (first + i), aircraftId=aircraft) for i in range(32)])

    window = {"timeFrom": at(30000), "timeTo": at(30005)}
    claim = {
        "groupReservationId": new_id(),
        "aircraftId": aircraft,
        "reservationTimeFrom": at(30000),
        "reservationTimeTo": at(30005),
    }
    made = alice.ok("POST", "/aircraft/reserve", claim)["aircraftReservationId"]
    rows = alice.ok("GET", "/aircraft/reserve/list", aircraftId=aircraft, **window)["data"]
    assert len(rows) == 1, rows
    alice.ok("GET", "/aircraft/reserve/list", aircraftId=aircraft)
    alice.ok("GET", "/aircraft/reserve/detail/" + made)
    alice.ok("DELETE", "/aircraft/reserve/" + claim["groupReservationId"])


def test_the_limit_of_aircraft_reservations(cluster):
    """A repeated request takes no further place, and a cancelled one frees its place."""
    other = Service(cluster, "claims", "--timeout", "2m")
    other.stop()
    with contextlib.closing(sqlite3.connect(other.database)) as db, db:
        db.executemany(
            "INSERT INTO claims (id, company, stop) VALUES (?, ?, ?)",
            [(i, COMPANIES["alice"], 1000 * EPOCH) for i in range(60000 - 2)],
        )
    other.start()

    alice = Caller(other, "alice")
    window = {"reservationTimeFrom": at(40000), "reservationTimeTo": at(40005)}
    claims = [{"groupReservationId": new_id(), "aircraftId": new_id(), **window} for _ in range(3)]
    for claim in claims[0], claims[0], claims[1]:
        alice.ok("POST", "/aircraft/reserve", claim)
    assert "60000" in alice.refused(409, "POST", "/aircraft/reserve", claims[2])
    alice.ok("DELETE", "/aircraft/reserve/" + claims[0]["groupReservationId"])
    alice.ok("POST", "/aircraft/reserve", claims[2])
    other.stop()


def test_old_notes_go(service):
    def count(pad):
        with contextlib.closing(sqlite3.connect(service.database, 120)) as db:
            return db.execute("SELECT count(*) FROM notes WHERE pad = ?", [pad]).fetchone()[0]

    now = int(1000 * time.time())
    add_notes(service, 1500, CANCELLED, "old", 0, now - 91 * DAY * 60000)
    add_notes(service, 10, None, "old", 0, now - 91 * DAY * 60000)
    add_notes(service, 10, CANCELLED, "recent", 0, now - 89 * DAY * 60000)
    until(lambda: count("old") == 0, 120, "notes go after 90 days")
    assert count("recent") == 10, "younger ones have gone, too"

    add_notes(service, 60000, CANCELLED, "many", 0, now)
    until(lambda: count("recent") == 0, 120, "a company has 100,000 at most")
    assert count("naha") >= ENDED and count("big") == ON_PAD, "too many went"
    service.stop()
