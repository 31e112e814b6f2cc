"""tests/system/extras/airway/test_airway.py -- perch-airway answers a caller as its description
says, and the ledger has the same.

All tests share one cluster and one service, so each has minutes of its own.
PERCH_AIRWAY names another build of the program.
"""

# test: ci seconds=100 needs=airway,mqtt

import base64
import contextlib
import json
import os
import re
import resource
import shutil
import signal
import socket
import time
from shlex import split

import paho.mqtt.publish
import pytest

import airways
from airways import (
    API_KEY,
    BASE,
    COMPANIES,
    EPOCH,
    Caller,
    Service,
    at,
    element,
    flight,
    has,
    new_id,
    timetable,
)
from cluster import Cluster, run, until

DOCK, NEW_PORT, HOLDING = new_id(), new_id() + "-MAKER-101", "holding"
TOPIC = "dt/dadc/hitachi/droneport/information/"


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=3, airway=True) as running:
        yield running


@pytest.fixture(scope="module", autouse=True)
def service(cluster):
    for name, more in ("chichibu", []), (HOLDING, ["--hold", "1m"]):
        cluster.wallet(
            "authority",
            "register port --name",
            name,
            *split(f"--party {cluster.new_wallet(name)} --pads A"),
            *more,
        )
    cluster.new_wallet("dave")  # not on the ledger
    cluster.broker = cluster.free_ports(1)
    cluster.start(
        "broker", shutil.which("mosquitto") or "/usr/sbin/mosquitto", "-p", str(cluster.broker)
    )

    def listens():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", cluster.broker)) == 0

    until(listens, 20, "the broker listens")
    return Service(
        cluster,
        "first",
        "--aircraft",
        DOCK + "=SN-1",
        "--timeout",
        "60s",
        "--controller",
        cluster.dir / "keys/naha.key",
        "--controller",
        cluster.dir / "keys/chichibu.key",
        "--company",
        f"dave={cluster.dir}/keys/dave.key",
        "--port-id",
        NEW_PORT + "=chichibu/A",
        "--mqtt-telemetry",
        TOPIC + "+",
        "--mqtt-broker",
        f"mqtt://127.0.0.1:{cluster.broker}",
    )


def ms(minute):
    return 1000 * (EPOCH + 60 * minute)


@pytest.fixture(scope="module")
def rivals(cluster):
    """Two requests for one slot, their answers, and the time when both have expired."""
    brief = Service(cluster, "brief", "--timeout", "1s")
    requests = [("POST", "/reserve", {"data": [element("haneda", 500)]}) for _ in range(2)]
    answers = [Caller(brief, "bob").insist(*request) for request in requests]
    expiry = time.time() + 13
    brief.stop()
    return requests, answers, expiry


def test_is_refused_first(rivals):
    """This test comes first, so that the requests expire while other tests run."""
    _, answers, _ = rivals
    assert [status for status, _ in answers] == [200, 409]


def test_the_demo_has_a_token(cluster):
    port, text = re.search(
        r"curl http://127.0.0.1:(\d+)/.*'Authorization: "
        r"(.*)'",
        cluster.printed,
    ).groups()
    demo = type("Demo", (), {"port": int(port)})
    assert "naha" in Caller(demo, Authorization=text).ports(), "no port"


def test_books_changes_cancels(cluster, service):
    alice = Caller(service, "alice")
    sent = element("haneda.B", 0, 2, aircraftId=DOCK, routeReservationId=new_id())
    [made] = alice.book(sent)
    has(
        timetable(cluster, "haneda")[made],
        pad="B",
        start=ms(0),
        end=ms(5),
        state="confirmed",
        aircraft="SN1",
        operator=cluster.public_key("alice"),
    )
    has(
        alice.detail(made.upper()),
        **sent,
        reservationActiveFlag=True,
        aircraftName="SN1",
        reserveProviderId=COMPANIES["alice"],
    )
    assert alice.listed(dronePortId="haneda.B", timeFrom=at(0), timeTo=at(5)) == [made]
    assert alice.book(sent) == [made]
    change = {
        "dronePortReservationId": made,
        "dronePortId": "haneda",
        "reservationTimeTo": at(7),
        "routeReservationId": "",
    }
    for _ in range(2):
        alice.ok("PUT", "/reserve", change)
    has(timetable(cluster, "haneda")[made], pad="A", end=ms(7), version=2)
    has(alice.detail(made), dronePortId="haneda", routeReservationId=None)
    alice.refused(409, "POST", "/reserve", {"data": [sent]})  # it has moved
    alice.book(element("haneda", 10))
    for wrong in (
        {"reservationTimeTo": at(11)},
        {"dronePortId": "naha"},
        {"usageType": 1},
        {"aircraftId": new_id()},
    ):
        alice.refused(409, "PUT", "/reserve", {**change, **wrong})
    has(alice.detail(made), reservationTimeTo=at(7))
    for _ in range(2):
        alice.cancel(made)
    assert made not in timetable(cluster, "haneda"), "it is not cancelled"
    assert made not in alice.listed(), "a cancelled one is listed"
    has(
        alice.detail(made),
        reservationActiveFlag=False,
        groupReservationId=sent["groupReservationId"],
    )
    alice.refused(409, "PUT", "/reserve", change)
    # The published caller takes a cancellation back with the same request.
    [again] = alice.book(sent)
    assert again != made and again in timetable(cluster, "haneda"), again
    alice.cancel(made)
    assert alice.book(sent) == [again]


def test_ends_later_after_its_start(service):
    alice = Caller(service, "alice")

    def book_now():
        status, answer = alice.ask(
            "POST", "/reserve", {"data": [element("haneda.B", (time.time() + 2 - EPOCH) / 60)]}
        )
        return status == 200 and answer["dronePortReservationIds"][0]

    made = until(book_now, 20, "a reservation that starts in a moment")
    start = alice.detail(made)["reservationTimeFrom"]
    until(lambda: at((time.time() - EPOCH) / 60) >= start, 5, "it starts")
    alice.ok("PUT", "/reserve", {"dronePortReservationId": made, "reservationTimeTo": at(-10)})
    has(alice.detail(made), reservationTimeTo=at(-10))


def test_all_or_none(cluster, service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    take_off, landing = flight("kansai", "naha", 20)
    [in_the_way] = bob.book(element("naha", 32))
    request = "POST", "/reserve", {"data": [landing, take_off]}
    text = alice.refused(409, *request)
    assert (
        text.startswith("naha: ")
        and f"bob {at(32)} to {at(37)}" in text
        and "free slots: " + at(37) in text
    ), text
    for language, word in ("en;q=0.5, ja-JP", "次の空き枠"), ("de, en", "free"):
        text = Caller(service, "alice", Accept_Language=language).refused(409, *request)
        assert word in text, text
    assert timetable(cluster, "kansai") == {}
    bob.cancel(in_the_way)
    down, up = alice.book(landing, take_off)
    has(timetable(cluster, "kansai")[up], pair=down.replace("-", ""))
    has(alice.detail(down), dronePortId="naha", usageType=2)
    alice.cancel(up)
    assert alice.listed(timeFrom=at(20), timeTo=at(40)) == []
    alice.cancel(down)


def test_groups_and_holds(cluster, service):
    alice = Caller(service, "alice")
    both = flight("kansai", HOLDING, 50)
    group = both[0]["groupReservationId"]
    single = [element(HOLDING, minute, group=group) for minute in (70, 80)]
    made = alice.book(*both, *single)
    assert [row["state"] for row in timetable(cluster, HOLDING).values()] == 3 * ["confirmed"]
    made += alice.book(element("naha", 70, group=group))
    assert set(alice.listed(groupReservationId=group)) == set(made)
    alice.cancel(made[2])
    alice.refused(409, "POST", "/reserve", {"data": both + single})
    Caller(service, "bob").refused(400, "DELETE", "/reserve/" + group)
    for _ in range(2):
        alice.ok("DELETE", "/reserve/" + group)
    assert alice.listed(timeFrom=at(50), timeTo=at(90)) == []


def test_a_short_flight(cluster, service):
    """The published caller sends each end alone, and their windows overlap."""
    alice, aircraft, group = Caller(service, "alice"), new_id(), new_id()
    [up] = alice.book(element("kansai.B", 3000, 1, group, aircraftId=aircraft))
    alice.refused(
        409, "POST", "/reserve", {"data": [element("kansai.C", 3002, 2, aircraftId=aircraft)]}
    )
    landing = element("kansai.C", 3002, 2, group, aircraftId=aircraft)
    [made] = alice.book(landing)
    assert alice.book(landing) == [made]
    alice.refused(409, "POST", "/reserve", {"data": [{**landing, "dronePortId": "naha"}]})
    alice.ok("PUT", "/reserve", {**landing, "dronePortReservationId": made})
    has(alice.detail(made), **landing)
    rows = timetable(cluster, "kansai")
    has(rows[made], state="confirmed", aircraft=rows[up]["aircraft"], pair=up.replace("-", ""))

    # A closure ends it. The caller would take it for a conflict.
    for command, more in ("close-pad", ["--reason", "wind"]), ("open-pad", []):
        cluster.wallet("authority", command, "--port", "kansai", "--pad", "C", *more)
    assert alice.listed(dronePortId="kansai.C", timeFrom=at(3000)) == []
    assert made in alice.listed(groupReservationId=group), "not in its group"
    has(alice.detail(made), aircraftId=aircraft, reservationActiveFlag=False)
    alice.ok("DELETE", "/reserve/" + group)


def test_two_calls_make_a_flight(cluster, service):
    """The ends of a round trip come in either order, with and without an
    overlap. Those of two groups, or in the wrong order of time, stay single."""
    alice = Caller(service, "alice")
    for first, lands, groups, joined in (
        (0, 3120, 1, True),
        (1, 3120, 1, True),
        (1, 3102, 1, True),
        (0, 3120, 2, False),
        (0, 3080, 1, False),
    ):
        aircraft, ids = new_id(), [new_id() for _ in range(groups)]
        ends = [
            element("kansai.B", 3100, 1, ids[0], aircraftId=aircraft, reservationTimeTo=at(3115)),
            element("kansai.C", lands, 2, ids[-1], aircraftId=aircraft),
        ]
        [one], [other] = alice.book(ends[first]), alice.book(ends[1 - first])
        assert timetable(cluster, "kansai")[one].get("pair") == (
            other.replace("-", "") if joined else None
        )
        alice.cancel(one)
        alice.cancel(other)


def test_a_port_begins_to_hold(cluster, service):
    alice = Caller(service, "alice")
    alice.listed(dronePortId="naha")
    cluster.wallet("authority", "set-port --name naha --hold 1m")
    [made] = alice.book(element("naha", 3100))
    cluster.wallet("authority", "set-port --name naha --hold 0")
    [later] = alice.book(element("naha", 3110))
    for one in made, later:
        has(timetable(cluster, "naha")[one], state="confirmed")
        alice.cancel(one)


def test_lists(cluster, service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    route, aircraft = new_id(), new_id()
    made = alice.book(
        *[element("kansai.B", 100 + 10 * i, 1 + i % 2) for i in range(4)],
        element("kansai.C", 140, routeReservationId=route, aircraftId=aircraft),
    )
    other = cluster.wallet("bob", f"reserve --port kansai --pad B --from {at(150)}")["receipts"][0][
        "reservation"
    ]
    ours = {"timeFrom": at(100), "timeTo": at(160)}
    everything = alice.listed(**ours)
    assert everything[:5] == made
    assert everything[5].replace("-", "") == other
    for query, wanted in (
        ({"dronePortId": "kansai.C"}, made[4:]),
        ({"dronePortName": "i.C"}, made[4:]),
        ({"dronePortId": made[0]}, []),
        ({"routeReservationId": route}, made[4:]),
        ({"aircraftId": aircraft}, made[4:]),
        ({"reserveProviderId": COMPANIES["alice"]}, made),
        ({"timeFrom": at(101), "timeTo": at(134)}, made[1:3]),
    ):
        assert alice.listed(**{**ours, **query}) == wanted
    page = alice.ok(
        "GET",
        "/reserve/list",
        **ours,
        perPage=4,
        page=2,
        sortColumns="usageType,reservationTimeFrom",
        sortOrders="1,0",
    )
    has(page, perPage=4, currentPage=2, lastPage=2, total=6)
    assert [row["dronePortReservationId"] for row in page["data"]] == [made[0], made[2]]
    # Another company sees that the pad is taken, and no more.
    [row] = bob.ok("GET", "/reserve/list", dronePortId="kansai.C")["data"]
    has(
        row,
        reservationTimeFrom=at(140),
        aircraftId=None,
        operatorId=None,
        groupReservationId=None,
        routeReservationId=None,
        aircraftName=None,
    )
    assert bob.listed(aircraftId=aircraft) + bob.listed(routeReservationId=route) == []
    [row] = Caller(service, ASSET_API_Key=API_KEY).ok(
        "GET", "/reserve/publicDataExtract", aircraftId=aircraft
    )["data"]
    has(row, routeReservationId=route, operatorId=COMPANIES["alice"])


def test_wrong_requests(service):
    alice, good = Caller(service, "alice"), element("naha", 200)
    for name, value in (
        ("groupReservationId", None),
        ("aircraftId", "x"),
        ("usageType", 4),
        ("usageType", 1.5),
        ("dronePortId", ""),
        ("dronePortId", 7),
        ("reservationTimeTo", "2027-02-30T00:00:00Z"),
        ("reservationTimeFrom", at(200)[:-1]),
    ):
        text = alice.refused(400, "POST", "/reserve", {"data": [{**good, name: value}]})
        assert name in text, text
    for body in (
        b"",
        b"[]",
        b'{"data": [{}]} x',
        {},
        {"data": []},
        {"data": [1]},
        {"data": 33 * [good]},
        {"data": [{**good, "dronePortId": "naha.A"}]},
        {"data": [{**good, "reservationTimeTo": at(200)}]},
    ):
        alice.refused(400, "POST", "/reserve", body)
    alice.refused(
        409, "POST", "/reserve", {"data": [{**good, "reservationTimeTo": "9999-12-31T00:00:00Z"}]}
    )
    for query in (
        {"page": 1},
        {"page": 1, "perPage": 101},
        {"timeTo": "now"},
        {"sortOrders": "0"},
        {"sortColumns": "usageType"},
        {"sortOrders": "0,1", "sortColumns": "usageType"},
        {"sortOrders": "0", "sortColumns": "grouped"},
        {"sortOrders": "0", "sortColumns": "usageType --"},
    ):
        alice.refused(400, "GET", "/reserve/list", **query)
    alice.refused(400, "GET", "/info/list", minLat=1)
    for path in "/reserve/detail/" + new_id(), "/info/detail/nowhere":
        alice.refused(400, "GET", path)
    alice.refused(404, "GET", "/reserve")
    # Java leaves out the seconds of a full minute.
    [made] = alice.book(
        {
            **good,
            "reservationTimeFrom": time.strftime(
                "%Y-%m-%dT%H:%M+09:00", time.gmtime(ms(200) / 1000 + 9 * 3600)
            ),
        }
    )
    has(alice.detail(made), reservationTimeFrom=at(200))
    alice.headers["Content-Length"] = "70000"
    alice.refused(413, "POST", "/reserve")


PRICE = {
    "priceType": 2,
    "pricePerUnit": 10,
    "price": 500,
    "priority": 1,
    "effectiveStartTime": "2026-01-01T00:00:00Z",
    "effectiveEndTime": "2030-01-01T00:00:00Z",
}
PORT = {
    "dronePortName": 24 * "港",
    "address": "埼玉県秩父市",
    "lat": 35.99,
    "lon": 139.08,
    "alt": 2.5,
    "manufacturer": "Maker",
    "portType": 2,
    "serialNumber": "SN7",
    "supportDroneType": "小型",
    "activeStatus": 1,
    "visDronePortCompanyId": "VIS1",
    "storedAircraftId": DOCK,
    "publicFlag": False,
    "imageData": "data:image/png;base64," + base64.b64encode(bytes(2 << 20)).decode(),
}


def ask_price(caller, port, start, end):
    window = {"effectiveStartTime": at(start), "effectiveEndTime": at(end)}
    caller.ok("GET", "/price/info/resourcePriceList", resourceId=port, **window)


def test_describes_ports(cluster, service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    new = {
        **PORT,
        "dronePortManufacturerId": "MAKER",
        "priceInfos": [{"processingType": 1, **PRICE}],
    }
    alice.refused(400, "POST", "/info", {**new, "dronePortName": 25 * "港"})
    alice.refused(400, "POST", "/info", {**new, "lat": None})
    assert alice.ok("POST", "/info", new) == {"dronePortId": NEW_PORT}
    alice.refused(409, "POST", "/info", new)
    service.kill()
    service.start()
    alice.link.close()
    path = "/info/detail/" + NEW_PORT
    row = alice.ok("GET", path, isRequiredPriceInfo="true")
    has(row, **PORT)
    has(row["priceInfos"][0], **PRICE)
    bob.refused(400, "GET", path)
    assert NEW_PORT not in bob.ports(publicFlag="false"), "it is not public"
    for query in (
        {"dronePortName": "港"},
        {"address": "秩父"},
        {"manufacturer": "ake"},
        {"serialNumber": "7"},
        {"portType": "0,2"},
        {"supportDroneType": "小"},
        {"activeStatus": "1,3"},
        {"publicFlag": "false"},
        {"minLat": 35.9, "maxLat": 36, "minLon": 139, "maxLon": 140},
        {
            "perPage": 1,
            "page": 1,
            "sortColumns": "lat",
            "sortOrders": "1",
            "isRequiredPriceInfo": "true",
        },
    ):
        assert alice.ports(**query) == [NEW_PORT]
    price = {"processingType": 2, "priceId": row["priceInfos"][0]["priceId"]}
    change = {
        "dronePortId": NEW_PORT,
        "publicFlag": True,
        "address": "",
        "portType": 0,
        "priceInfos": [{**price, "price": 600}],
    }
    for wrong in (
        {"priceId": new_id()},
        {"processingType": 1},
        {"effectiveEndTime": "2020-01-01T00:00:00Z"},
    ):
        alice.refused(400, "PUT", "/info", {**change, "priceInfos": [{**price, **wrong}]})
    has(alice.ok("GET", path), address=PORT["address"], priceInfos=[])
    alice.ok("PUT", "/info", change)
    [row] = Caller(service, ASSET_API_Key=API_KEY).ok(
        "GET", "/info/publicDataExtract", portType="0", isRequiredPriceInfo="true"
    )["data"]
    has(row, address=None, serialNumber="SN7")
    has(row["priceInfos"][0], price=600, pricePerUnit=10)
    bob.refused(409, "POST", "/reserve", {"data": [element(NEW_PORT, 0)]})
    alice.ok(
        "PUT", "/info", {"dronePortId": NEW_PORT, "priceInfos": [{**price, "processingType": 3}]}
    )
    has(bob.ok("GET", path, isRequiredPriceInfo="true"), priceInfos=[])
    alice.ok("DELETE", "/info/" + NEW_PORT)
    assert NEW_PORT not in alice.ports(), "it is removed"
    alice.refused(400, "PUT", "/info", {"dronePortId": NEW_PORT})
    bob.refused(400, "POST", "/reserve", {"data": [element(NEW_PORT, 0)]})
    alice.ok("POST", "/info", {**new, "dronePortId": NEW_PORT})
    ask_price(bob, NEW_PORT, 250, 255)
    made = bob.book(element(NEW_PORT, 250))
    assert bob.listed(dronePortId=NEW_PORT) == made
    assert list(timetable(cluster, "chichibu")) == made
    bob.refused(400, "POST", "/reserve", {"data": [element("chichibu", 260)]})


def test_closes_pads(cluster, service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    group = new_id()
    [made] = bob.book(element("naha", 300, group=group))
    closure = {
        "dronePortId": "naha",
        "activeStatus": 4,
        "inactiveTimeFrom": at(290),
        "inactiveTimeTo": at(310),
    }
    text = alice.refused(
        409, "PUT", "/info", {**closure, "dronePortId": "haneda", "address": "Tokyo"}
    )
    assert "close-pad" in text, text
    has(alice.ok("GET", "/info/detail/haneda"), address=None, lat=35.5494)
    alice.refused(400, "PUT", "/info", {**closure, "inactiveTimeTo": None})
    alice.ok("PUT", "/info", closure)
    has(
        bob.ok("GET", "/info/detail/naha"),
        activeStatus=2,
        scheduledStatus=4,
        inactiveTimeFrom=at(290),
        inactiveTimeTo=at(310),
    )
    [row] = bob.ok("GET", "/reserve/list", groupReservationId=group)["data"]
    has(row, dronePortReservationId=made, reservationActiveFlag=False, inactiveTimeTo=at(310))
    has(
        cluster.wallet("bob", f"reserve --port naha --pad A --from {at(300)}", code=1),
        code="pad_closed",
    )
    alice.ok("PUT", "/info", {"dronePortId": "naha", "activeStatus": 2})
    bob.book(element("naha", 300))
    cluster.wallet("authority", f"close-pad --port {HOLDING} --pad A --reason ice")
    assert bob.ports(activeStatus="3") == [HOLDING]

    # Neither a plan nor a status of the port ends the authority's closure.
    cluster.wallet("authority", "close-pad --port naha --pad A --reason 'cracked deck'")
    alice.ok("PUT", "/info", {**closure, "inactiveTimeFrom": at(500), "inactiveTimeTo": at(510)})
    alice.refused(409, "PUT", "/info", {"dronePortId": "naha", "activeStatus": 2})
    has(
        cluster.wallet("bob", f"reserve --port naha --pad A --from {at(400)}", code=1),
        code="pad_closed",
    )
    cluster.wallet("authority", "open-pad --port naha --pad A")
    has(
        bob.ok("GET", "/info/detail/naha"),
        activeStatus=2,
        scheduledStatus=4,
        inactiveTimeFrom=at(500),
    )


def test_no_status_opens_a_pad_that_the_staff_have_closed(cluster):
    service = Service(cluster, "opener", "--controller", cluster.dir / "keys/kansai.key")
    for more in "--pad B --reason repair", "--all-pads --reason wind":
        cluster.wallet("kansai", f"close-pad --port kansai --until +1m {more}")

    alice = Caller(service, "alice")
    until(lambda: "kansai.C" in alice.ports(activeStatus="3,4"), 20, "the closures")
    for pad in "kansai.B", "kansai.C":
        text = alice.refused(409, "PUT", "/info", {"dronePortId": pad, "activeStatus": 2})
        assert "open-pad" in text, text
    new = {"dronePortName": "B", "dronePortManufacturerId": "MAKER", "lat": 34, "lon": 135}
    alice.ok(
        "POST", "/info", {**new, "dronePortId": "kansai.B", "activeStatus": 2, "publicFlag": True}
    )
    closures = cluster.wallet("bob", "inquire kansai")["closures"]
    assert sorted(each["pads"] for each in closures) == [list("ABC"), ["B"]]
    for more in "--all-pads", "--pad B":
        cluster.wallet("kansai", f"open-pad --port kansai {more}")

    # The same holds for the authority's closure.
    until(lambda: "kansai.C" not in alice.ports(activeStatus="3,4"), 20, "the opening")
    cluster.wallet("authority", "close-pad --port kansai --pad C --until +1m --reason ice")
    until(lambda: "kansai.C" in alice.ports(activeStatus="3,4"), 20, "the closure")
    alice.ok(
        "POST", "/info", {**new, "dronePortId": "kansai.C", "activeStatus": 2, "publicFlag": True}
    )
    assert "kansai.C" in alice.ports(activeStatus="3,4")
    cluster.wallet("authority", "open-pad --port kansai --pad C")
    service.stop()


def test_a_closure_leaves_that_of_the_staff(cluster):
    service = Service(cluster, "closer", "--controller", cluster.dir / "keys/kansai.key")
    alice = Caller(service, "alice")

    def reasons_after(status, **times):
        alice.ok("PUT", "/info", {"dronePortId": "kansai.B", "activeStatus": status, **times})
        return sorted(
            each["reason"] for each in cluster.wallet("bob", "inquire kansai")["closures"]
        )

    cluster.wallet("kansai", "close-pad --port kansai --pad B --until +1m --reason repair")
    begun = {"inactiveTimeFrom": "2020-01-01T00:00:00Z"}
    for seconds in 50, 50, 40:  # the same one again, and then another in its place
        end = time.strftime("%FT%TZ", time.gmtime(int(time.time() / 10) * 10 + seconds))
        assert reasons_after(4, **begun, inactiveTimeTo=end) == ["maintenance", "repair"]
    assert reasons_after(2) == ["repair"]
    alice.refused(409, "PUT", "/info", {"dronePortId": "kansai.B", "activeStatus": 2})
    cluster.wallet("kansai", "open-pad --port kansai --pad B")
    service.stop()


def test_weather(cluster, service):
    alice, now = Caller(service, "alice"), (time.time() - EPOCH) / 60

    def publish(port, minute, sender=None, **values):
        with contextlib.suppress(OSError):  # the broker may not listen yet
            paho.mqtt.publish.single(
                TOPIC + (sender or port),
                json.dumps({"droneportId": port, "observationTime": at(minute), **values}),
                qos=1,
                retain=True,
                hostname="127.0.0.1",
                port=cluster.broker,
            )

    def arrives(port, **values):
        publish(port, now, **values)
        row = alice.ok("GET", "/environment/" + port)
        return row["observationTime"] and row

    has(
        until(
            lambda: arrives("naha", windSpeed=41.5, temp=-3, rainfall=0, invasionFlag=True),
            30,
            "telemetry",
        ),
        windSpeed=41.5,
        temp=-3,
        rainfall=0,
        obstacleDetected=True,
        pressure=None,
        observationTime=at(now),
    )
    publish("naha", now - 1, windSpeed=0)
    publish("naha", now + 60, windSpeed=0)
    publish("kansai", now - 6, windSpeed=0)
    publish("kansai", now, sender="naha", windSpeed=0)
    has(until(lambda: arrives("haneda.B"), 30, "telemetry"), windSpeed=None, obstacleDetected=None)
    has(alice.ok("GET", "/environment/naha"), windSpeed=41.5)
    has(alice.ok("GET", "/environment/kansai"), windSpeed=None, observationTime=None)

    def shows(name, value):
        until(
            lambda: alice.ok("GET", "/environment/kansai")[name] == value, 20, f"{name} is {value}"
        )
        return alice.ok("GET", "/environment/kansai")

    publish("kansai", now + 0.3, windSpeed="1.5", temp="warm", invasionFlag=None)
    has(shows("windSpeed", 1.5), temp=None, obstacleDetected=None)
    publish("kansai", now + 0.4, windSpeed=2, invasionFlag="false")
    shows("obstacleDetected", False)
    publish("kansai", now - 1, windSpeed="21.5", invasionFlag=1)
    has(shows("windSpeed", 21.5), obstacleDetected=True)
    publish("kansai", now + 0.4, windSpeed=3, invasionFlag=False)
    shows("obstacleDetected", False)
    shows("windSpeed", 3)
    publish("kansai", now + 0.4, windSpeed="21,5")
    shows("windSpeed", None)

    # Neither a wrong time nor broken JSON leaves the last calm standing.
    publish("kansai", now + 0.4, windSpeed=3, invasionFlag=False)
    publish("kansai", now + 60, windSpeed=30, invasionFlag=True)
    has(shows("windSpeed", 30), obstacleDetected=True)
    publish("kansai", now + 0.4, windSpeed=3, invasionFlag=False)
    shows("windSpeed", 3)
    publish("kansai", now + 0.4, windSpeed=float("nan"))
    has(shows("windSpeed", None), obstacleDetected=None)
    publish("kansai", now, windSpeed=40, observationTime="soon")
    publish("kansai", now + 0.4, windSpeed=3)
    shows("windSpeed", 40)


def test_nobody_starves_another(service):
    resource.setrlimit(resource.RLIMIT_NOFILE, 2 * resource.getrlimit(resource.RLIMIT_NOFILE)[1:])
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    alice.ports()
    head = (
        f"POST {BASE}/reserve HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\nExpect: "
        f"100-continue\r\nAuthorization: {bob.headers['Authorization']}\r\n\r\n"
    ).encode()
    with contextlib.ExitStack() as stack:
        for _ in range(64):
            link = stack.enter_context(service.connect())
            link.sendall(head)
            assert b" 100 " in link.recv(100), "the call has begun"
        bob.refused(429, "GET", "/info/list")
        for _ in range(1000):  # more than all its places
            stack.enter_context(service.connect())
        Caller(service, "alice").book(element("naha", 240))
        alice.ports()
    until(
        lambda: Caller(service, "bob").ask("GET", "/info/list")[0] == 200, 20, "bob is served again"
    )


def test_wrong_settings(cluster, service):
    for words, fix in (
        (["--company", "carol"], "OPERATOR_ID=alice.key"),
        (["--company", f"carol={cluster.dir}/keys/bob.key"], "a unique key"),
        (["--owner", "carol"], "--company"),
        (["--user", "ann=carol"], "USER=ID"),
        (["--user", "dave=dave"], "once"),
        (["--rescind", "dave=carol"], "AIRWAY_OPERATOR"),
        (["--api-key", "secret"], "sha256sum"),
        (["--aircraft", "x=y"], "UUID"),
        (["--port-id", "x=y"], "haneda/A"),
        (["--jwt-keys", cluster.json["genesis"]], "JWKS"),
        (["--data", "/dev/null/x"], "--data"),
        (["--node", "nobody"], "nearest names"),
        ([], "the port is in use"),
    ):
        code, _, err = run(*service.command, *words)
        assert code == 2 and fix in err, f"{words}: {code} {err}"


@contextlib.contextmanager
def without_majority(cluster):
    """Freeze the followers. The leader takes transactions, but none becomes
    final."""
    leader = cluster.wait_leader()
    frozen = [cluster.pid(n["name"]) for n in cluster.json["nodes"] if n["name"] != leader]
    for pid in frozen:
        os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        for pid in frozen:
            os.kill(pid, signal.SIGCONT)


def test_books_once(cluster, service):
    second = Service(cluster, "second", "--timeout", "1s", "--node", cluster.wait_leader())
    here, there = Caller(service, "bob"), Caller(second, "bob")
    sent = flight("haneda", "kansai", 400)
    request = "POST", "/reserve", {"data": sent}
    window = {"timeFrom": at(400), "timeTo": at(420)}
    there.insist("GET", "/info/list")
    with without_majority(cluster):
        assert "unknown" in there.refused(503, *request), "no outcome"
        there.refused(503, "GET", "/reserve/list")
        here.send(*request)
        second.kill()
    status, first = here.receive()
    second.start()
    assert there.insist(*request) == here.insist(*request)
    made = here.book(*sent)
    assert status == 503 or first["dronePortReservationIds"] == made, first
    assert here.listed(**window) == made
    # Each service must know at once what the other one has answered.
    second.stop()
    second.command += ["--timeout", "60s"]
    second.start()
    there.link.close()
    for _ in range(10):
        there.cancel(made[0])
        before, made = made, here.book(*sent)
        assert made != before, "a cancelled flight is taken for booked"
        assert there.listed(**window) == made
        assert there.book(*sent) == made
        here, there = there, here
    # A service that has missed blocks must not answer from its old state.
    second.process.send_signal(signal.SIGSTOP)
    here.cancel(made[1])
    there.send(*request)
    second.process.send_signal(signal.SIGCONT)
    assert there.receive() == (200, {"dronePortReservationIds": here.book(*sent)})
    assert len(here.listed(**window)) == 2
    second.stop()


def test_is_tried_again_later(service, rivals):
    """The ledger has forgotten the refused transaction, so its id comes again.
    A node still has it in its index."""
    requests, answers, expiry = rivals
    bob = Caller(service, "bob")
    until(lambda: time.time() > expiry, 20, "the transaction expires")
    bob.cancel(answers[0][1]["dronePortReservationIds"][0])
    made = bob.ok(*requests[1])["dronePortReservationIds"]
    assert bob.listed(timeFrom=at(500)) == made


def test_rules_and_prices(cluster, service):
    alice = Caller(service, "alice")
    port = "--port", "kansai", "--name"
    cluster.wallet("kansai", "set-price", *port, "fee", "--price", "20 * length")
    cluster.wallet(
        "kansai",
        "set-rule",
        *port,
        *split(
            "works --when 'tier < 6' --text 'Closed for works' --text-ja 工事中です "
            f"--from {at(5000)} --until {at(5060)}"
        ),
    )
    request = "POST", "/reserve", {"data": [element("kansai", 5010)]}
    text = alice.refused(409, *request)
    assert "(port_rule). Rule works: Closed for works. Next free slots: " + at(5060) in text, text
    text = Caller(service, "alice", Accept_Language="ja").refused(409, *request)
    assert "規則 works: 工事中です" in text, text
    assert "(price)" in alice.refused(409, "POST", "/reserve", {"data": [element("kansai", 5060)]})
    ask_price(alice, "kansai", 5060, 5075)
    [made] = alice.book(element("kansai", 5060, reservationTimeTo=at(5075)))
    change = {"dronePortReservationId": made, "reservationTimeTo": at(5070)}
    alice.ok("PUT", "/reserve", change)
    text = alice.refused(409, "PUT", "/reserve", {**change, "reservationTimeFrom": at(5055)})
    assert "Rule works: Closed for works" in text, text
    has(alice.detail(made), reservationTimeTo=at(5070))
    alice.cancel(made)


def test_all_is_described(service):
    """The tests above have used each call and each parameter."""
    service.stop()
    airways.expect_tested(is_about_ports=True)
