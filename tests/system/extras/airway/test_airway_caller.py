"""tests/system/extras/airway/test_airway_caller.py -- the calls of the airways' published caller
become flights on the ledger, at the ledger's prices.

The first test has the service of `run/cluster.sh --airway` as it starts. All
tests share one cluster, so each has minutes of its own.
"""

# test: ci seconds=120 needs=airway

import base64
import contextlib
import json
import re
import types
from shlex import split

import pytest

import airways
from airway_system import AirwaySystem, Busy, Plan, amount, seconds
from airways import COMPANIES, Caller, Service, at, element, has, new_id, timetable, token
from cluster import Cluster, until

PORTS = "haneda", "kansai", "naha"
PRICES, CLAIM = "/price/info/resourcePriceList", "/aircraft/reserve"
USERS = {"ann": new_id(), "abe": new_id(), "ben": new_id()}


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=3, airway=True) as running:
        yield running


@pytest.fixture(scope="module", autouse=True)
def service(cluster):
    options = ["--rescind", "{bob}={alice}".format(**COMPANIES), "--timeout", "10s"]
    for user, company in zip(USERS.values(), ("alice", "alice", "bob")):
        options += ["--user", f"{user}={COMPANIES[company]}"]
    return Service(cluster, "second", *options)


def demo(cluster, company):
    """Return a caller of the cluster's own service."""
    secret = base64.urlsafe_b64decode(
        json.loads((cluster.dir / "keys/airway.jwk").read_text())["k"]
    )
    port = int(re.search(r"curl http://127.0.0.1:(\d+)/", cluster.printed)[1])
    text = token(None, secret, "HS256", iss="demo", aud="airway", operator_id=company)
    return Caller(types.SimpleNamespace(port=port), Authorization="Bearer " + text)


def on_ledger(cluster):
    return {made: row for port in PORTS for made, row in timetable(cluster, port).items()}


def is_flight(rows, plan):
    """True if the plan's reservations are the halves of one flight."""
    first = rows[plan.port_ids[0]]
    halves = [first] + [row for row in rows.values() if row["reservation"] == first.get("pair")]
    halves.sort(key=lambda row: row["start"])
    return (
        len(halves) == 2
        and all(rows[made] in halves for made in plan.port_ids)
        and all(row["state"] == "confirmed" for row in halves)
        and [row["port"] for row in halves]
        == [port.split(".")[0] for port, *_ in (sorted(plan.ends, key=lambda end: end[1]) * 2)[:2]]
    )


def test_sixty_flights(cluster):
    """Alice is the airway's operator. A company's quota is for 50 flights."""
    systems = [AirwaySystem(demo(cluster, name)) for name in ("alice", "bob")]
    assert len(systems[0].ports()) == 6
    assert systems[0].fleet() == {}

    routes = ("haneda", "kansai"), ("kansai.B", "naha"), ("naha", "naha")
    plans = [
        Plan(
            *routes[i // 20],
            70 * i,
            (10, 12, 14, 15, 16, 20, 29, 30, 45, 60)[i // 2 % 10],
            new_id(),
            landing_first=i % 2 == 1,
        )
        for i in range(60)
    ]
    for i, plan in enumerate(plans):
        system = systems[i // 2 % 2]
        assert system.hold(plan) == 0
        system.confirm(plan)
        ports, flights = system.availability(plan.ends[0][0], plan.aircraft)
        assert ports and len(flights) == 1, (ports, flights)

    rows = on_ledger(cluster)
    assert [i for i, plan in enumerate(plans) if not is_flight(rows, plan)] == []
    assert len(rows) == 120

    # Each company cancels half of its flights, and Alice rescinds the others.
    for i, plan in enumerate(plans):
        systems[i // 2 % 2 if i % 8 < 4 else 0].cancel(plan)
    assert on_ledger(cluster) == {}
    for plan in plans:
        systems[1].check(plan)


def is_busy(system, plan):
    with contextlib.suppress(Busy):
        system.check(plan)
        return False
    return True


def claim(aircraft, start, end, group=None):
    return {
        "groupReservationId": group or new_id(),
        "aircraftId": aircraft,
        "reservationTimeFrom": at(start),
        "reservationTimeTo": at(end),
    }


def test_users_and_rescind(cluster, service):
    """Bob lets Alice withdraw his flights. She allows him nothing."""
    ann, abe, ben = (Caller(service, user) for user in USERS.values())
    own = Plan("haneda", "naha", 5000, 40, new_id())
    other = Plan("haneda", "naha", 5100, 40, new_id())
    AirwaySystem(ann).confirm(own)
    AirwaySystem(ben).confirm(other)
    has(abe.detail(own.port_ids[0]), reserveProviderId=COMPANIES["alice"])
    Caller(service, new_id()).refused(403, "GET", "/info/list")

    for path, made, flag in (
        ("/reserve/", own.port_ids[0], "dronePortReservationIdFlag"),
        (CLAIM + "/", own.aircraft_id, "aircraftReservationIdFlag"),
    ):
        ben.refused(403, "GET", path + "detail/" + made)
        ben.refused(403, "DELETE", path + made, **{flag: "true"})

    # The permission is for nothing but to read and cancel airway bookings.
    ann.refused(
        403,
        "PUT",
        "/reserve",
        {"dronePortReservationId": other.port_ids[0], "reservationTimeTo": at(5110)},
    )
    cluster.wallet("bob", f"reserve --port kansai --from {at(5100)}")
    [private] = timetable(cluster, "kansai")
    ann.refused(403, "DELETE", "/reserve/" + private, dronePortReservationIdFlag="true")
    assert len(on_ledger(cluster)) == 5

    AirwaySystem(ann).cancel(other)
    AirwaySystem(abe).cancel(own)
    assert list(on_ledger(cluster)) == [private]
    assert "reads or cancels" in cluster.log(service.name), "the log has no rescind"


def test_an_aircraft_is_in_one_place(cluster, service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    aircraft = new_id()
    wanted = claim(aircraft, 6000, 6060)
    made = alice.ok("POST", CLAIM, wanted)
    assert alice.ok("POST", CLAIM, wanted) == made
    has(alice.ok("GET", CLAIM + "/detail/" + made["aircraftReservationId"]), **wanted)
    for caller in alice, bob:
        caller.refused(409, "POST", CLAIM, claim(aircraft, 6059, 6070))
    alice.refused(409, "POST", CLAIM, claim(aircraft, -200, -100))
    alice.refused(400, "GET", CLAIM + "/detail/" + new_id())
    [row] = bob.ok(
        "GET",
        CLAIM + "/list",
        aircraftId=aircraft,
        perPage=5,
        page=1,
        sortColumns="aircraftId",
        sortOrders=0,
    )["data"]
    has(row, groupReservationId=None, operatorId=None)
    alice.ok("DELETE", CLAIM + "/" + wanted["groupReservationId"])

    # A flight that another service has booked is seen on the ledger, also
    # between its two windows. And this service can cancel all of it.
    plan = Plan("haneda", "naha", 6000, 60, aircraft)
    other = Service(cluster, "third")
    AirwaySystem(Caller(other, "alice")).confirm(plan)
    other.stop()
    assert is_busy(AirwaySystem(alice), Plan("kansai", "kansai", 6020, 10, aircraft)), "it is free"
    alice.refused(409, "POST", CLAIM, claim(aircraft, 6020, 6030))
    [row] = alice.ok("GET", CLAIM + "/list", aircraftId=aircraft)["data"]
    has(row, groupReservationId=plan.group, reservationTimeTo=at(6060))
    alice.refused(
        409, "DELETE", CLAIM + "/" + row["aircraftReservationId"], aircraftReservationIdFlag="true"
    )
    AirwaySystem(alice).cancel(plan)
    assert alice.ok("GET", CLAIM + "/list", aircraftId=aircraft)["data"] == []


def test_a_rented_aircraft(cluster, service):
    alice, bob = (AirwaySystem(Caller(service, name)) for name in COMPANIES)
    aircraft = new_id()
    serial = aircraft.replace("-", "").upper()
    plan = Plan("haneda", "naha", 7000, 20, aircraft, landing_first=True)

    # Bob's claim does not stand in the way of the owner.
    bob.caller.ok("POST", CLAIM, claim(aircraft, 7100, 7200))
    cluster.wallet("alice", "register-aircraft", serial, "--class", 2, "--mass", "4kg")
    alice.check(Plan("haneda", "naha", 7100, 20, aircraft))
    text = bob.caller.refused(409, "POST", CLAIM, claim(aircraft, 7000, 7020))
    assert "aircraft_taken" in text, text
    assert bob.fleet() == {}
    bob.caller.refused(400, "GET", "/aircraft/info/detail/" + aircraft)

    cluster.wallet("alice", "lend-aircraft", serial, "--party", cluster.public_key("bob"))
    has(bob.fleet()[aircraft], ownerType=2, ownerId=COMPANIES["alice"])
    has(
        alice.caller.ok("GET", "/aircraft/info/detail/" + aircraft, isRequiredPriceInfo="true"),
        ownerType=1,
        maxTakeoffWeight=4,
    )
    has(
        alice.caller.ok(
            "GET", "/aircraft/info/list", perPage=5, page=1, sortColumns="ownerType", sortOrders=1
        ),
        total=1,
    )
    bob.confirm(plan)
    rows = on_ledger(cluster)
    assert is_flight(rows, plan), rows
    has(rows[plan.port_ids[0]], operator=cluster.public_key("bob"), aircraft=serial)
    has(
        cluster.wallet(
            "alice", f"reserve --port kansai --from {at(7000)} --aircraft {serial}", code=1
        ),
        code="aircraft_busy",
    )

    cluster.wallet("alice", "lend-aircraft", serial, "--end")
    assert plan.port_ids[0] not in on_ledger(cluster), "the hirer keeps its flight"
    bob.cancel(plan)


def charged(cluster, port, start, minutes, *more):
    """Return the price in the receipt of a reservation of Bob."""
    [receipt] = cluster.wallet(
        "bob",
        f"reserve --port {port} --pad A --from {at(start)} --for {minutes}m --max-price 100000",
        *more,
    )["receipts"]
    cluster.wallet("bob", f"cancel {receipt['reservation']}")
    return receipt.get("price", 0)


def test_the_price_is_the_ledgers(cluster, service):
    bob = AirwaySystem(Caller(service, "bob"))
    price = "set-price", "--port", "kansai", "--name"
    midnight = 8000 - (airways.EPOCH // 60 + 8000) % 1440 + 1440
    cluster.wallet(
        "authority",
        *price,
        "tax",
        *split(f"--price '7 * length' --currency JPY --from {at(midnight + 700)}"),
    )

    # The list of ports has a price exactly if a rate can express it.
    for formula, is_rate in (
        ("20 * length", True),
        ("300 + 20 * length", False),
        ("100 * ((length + 6) / 7)", False),
        ("length * length", False),
        ("length * (10 + 5 * (start >= 06:00) + weekday)", True),
        ("50 * per_day + length", False),
    ):
        cluster.wallet("kansai", *price, "fee", "--price", formula, "--currency", "JPY")
        rates = bob.ports()["kansai"]["priceInfos"]
        for start, minutes in ((midnight + 100, 15), (midnight + 400, 37), (midnight + 1440, 1)):
            wanted = charged(cluster, "kansai", start, minutes)
            assert bob.price("kansai", 20, start, start + minutes) == wanted
            if is_rate or minutes == 15:
                assert amount(rates, start, start + minutes) == wanted
        for change in midnight, midnight + 700:
            assert bob.price("kansai", 20, change - 5, change + 10) == charged(
                cluster, "kansai", change - 5, 15
            )
    cluster.wallet("authority", *price, "tax", "--remove")

    # The question names no movement and no aircraft.
    window = {
        "resourceId": "kansai,nowhere",
        "effectiveStartTime": at(9000),
        "effectiveEndTime": at(9015),
    }
    cluster.wallet(
        "kansai",
        *price,
        "fee",
        *split("--price 'mass * (1 + (movement == arrival))' --currency JPY"),
    )
    bob.caller.refused(409, "GET", PRICES, **window)
    for serial, mass, most in ("B1", "2kg", 4000), ("B2", "3kg", 6000):
        cluster.wallet("bob", "register-aircraft", serial, "--class", 1, "--mass", mass)
        [row] = bob.caller.ok("GET", PRICES, **window)["resources"]
        assert (amount(row["priceInfos"], 9000, 9015), row["isExact"]) == (most, False)
    assert charged(cluster, "kansai", 9000, 15, "--aircraft", "B2", "--movement", "arrival") == 6000

    cluster.wallet("kansai", *price, "fee", "--price", "5", "--currency", "EUR")
    bob.caller.refused(409, "GET", PRICES, **window)
    cluster.wallet("kansai", *price, "fee", "--remove")


def test_a_short_window_may_be_a_round_trip(cluster, service):
    """The ledger charges for both halves, but the caller asks once."""
    bob = AirwaySystem(Caller(service, "bob"))
    price = "set-price", "--port", "kansai", "--name", "fee"

    for formula, wanted in (
        ("250", 500),
        ("20 * length", 200),
        ("100 + 50 * (movement == arrival)", 250),
    ):
        cluster.wallet("kansai", *price, "--price", formula)
        assert bob.hold(Plan("kansai", "kansai", 9100, 10)) == wanted
    cluster.wallet("kansai", *price, "--price", "250")
    assert [bob.hold(Plan("kansai", "naha", 9100, minutes)) for minutes in (1, 15, 40)] == [250] * 3
    assert bob.hold(Plan("kansai", "kansai", 9150, 15, new_id())) == 500

    # The landing of a short flight starts a minute later than was asked.
    cluster.wallet("kansai", *price, "--remove")
    cluster.wallet("kansai", *price, "--price", "20 * length", "--from", at(9101))
    assert bob.hold(Plan("naha", "kansai", 9100, 10)) == 180
    cluster.wallet("kansai", *price, "--remove")


def test_a_booking_costs_what_was_told(cluster, service):
    """The port changes its price between the hold and the booking."""
    bob = AirwaySystem(Caller(service, "bob"))
    price = "set-price", "--port", "kansai", "--name", "fee", "--price"
    plan = Plan("kansai", "naha", 12500, 40)
    cluster.wallet("kansai", *price, "300 + 20 * length")
    assert bob.hold(plan) == 600

    service.kill()
    service.start()
    bob.caller = Caller(service, "bob")
    bob.caller.insist("GET", "/awshealth/check.html")
    for formula in "601", "600 + 100000 * (length > 15)":
        cluster.wallet("kansai", *price, formula)
        text = bob.caller.refused(
            409,
            "POST",
            "/reserve",
            {"data": [element("kansai", 12500, reservationTimeTo=at(12515))]},
        )
        assert "(price)" in text and "resourcePriceList" in text, text

    plans = {"700": plan, "250": Plan("kansai", "kansai", 12600, 10)}
    for formula, plan in plans.items():
        cluster.wallet("kansai", *price, formula)
        told = bob.hold(plan)
        bob.confirm(plan)
        start = plan.ends[0][2]
        lines = cluster.wallet_rows("bob", "statement --month", at(start)[:7])
        assert (
            sum(
                line["price"]
                for line in lines
                if "price" in line and 0 <= line["start"] / 1000 - seconds(at(start)) < 3000
            )
            == told
        )

    # The caller is told no rate of an overstay, and nothing if it does not ask.
    cluster.wallet("kansai", *price, "300 + 100001 * (length > 15)")
    assert bob.hold(Plan("kansai", "naha", 12700, 40)) == 300
    for terms, minute in ([], 12700), (["100001"], 12800), (["700", "--currency", "USD"], 12800):
        if terms:
            cluster.wallet("kansai", *price, *terms)
        text = bob.caller.refused(
            409,
            "POST",
            "/reserve",
            {"data": [element("kansai", minute, reservationTimeTo=at(minute + 15))]},
        )
        assert "--max-untold" in text, text
    cluster.wallet("kansai", *price[:-1], "--remove")


def test_an_alternate_does_not_set_its_price_freely(cluster, service):
    """A booking of the company's desk can have an alternate. The caller is never
    told that port's price, but a move signs it again."""
    generous = Service(cluster, "generous", "--max-untold", "100000")
    bob = Caller(generous, "bob")
    price = "set-price", "--port", "naha", "--name", "fee"
    before = set(timetable(cluster, "kansai"))
    cluster.wallet("bob", f"reserve --port kansai --pad A --from {at(12900)} --alternate naha/A")
    [made] = set(timetable(cluster, "kansai")) - before
    move = {
        "dronePortReservationId": made,
        "reservationTimeFrom": at(12950),
        "reservationTimeTo": at(12965),
    }

    for terms in ["100001"], ["300 + 100001 * (length > 15)"], ["700", "--currency", "USD"]:
        cluster.wallet("naha", *price, "--price", *terms)
        text = bob.refused(409, "PUT", "/reserve", move)
        assert "--max-untold" in text, text
    cluster.wallet("naha", *price, "--price", "700", "--currency", "JPY")
    unquoted = "POST", "/reserve", {"data": [element("naha", 12900)]}
    for request in ("PUT", "/reserve", move), unquoted:
        assert "--max-untold" in Caller(service, "bob").refused(409, *request), "the default"
        bob.ok(*request)
    generous.stop()

    # What the desk has agreed to is no obstacle.
    bob = Caller(service, "bob")
    cluster.wallet("naha", *price, "--price", "200000")
    before = set(timetable(cluster, "kansai"))
    cluster.wallet(
        "bob",
        f"reserve --port kansai --pad A --from {at(13000)} --alternate naha/A --max-price 200000",
    )
    [made] = set(timetable(cluster, "kansai")) - before
    later = {"reservationTimeFrom": at(13050), "reservationTimeTo": at(13065)}
    bob.ok("PUT", "/reserve", {"dronePortReservationId": made, **later})
    cluster.wallet("naha", *price, "--remove")


def test_a_lender_does_not_raise_the_price(cluster, service):
    """A loan needs no consent, and its owner needs no place in the service."""
    bob, heavy = AirwaySystem(Caller(service, "bob")), new_id()
    serial = heavy.replace("-", "").upper()
    price = "set-price", "--port", "kansai", "--name", "fee"
    cluster.wallet(
        "authority", f"register operator --name carol --party {cluster.new_wallet('carol')}"
    )
    cluster.wallet("carol", "register-aircraft", serial, "--class", 1, "--mass", "90kg")
    cluster.wallet("carol", "lend-aircraft", serial, "--party", cluster.public_key("bob"))
    has(bob.fleet()[heavy], ownerType=2)

    cluster.wallet("kansai", *price, "--price", "mass")
    assert bob.price("kansai", 20, 9200, 9215) == 90000
    assert bob.hold(Plan("kansai", "naha", 9300, 40, heavy)) == 90000
    own = new_id()
    cluster.wallet(
        "bob", "register-aircraft", own.replace("-", "").upper(), "--class", 1, "--mass", "5kg"
    )
    assert bob.hold(Plan("kansai", "naha", 9400, 40, own)) == 5000
    cluster.wallet("kansai", *price, "--remove")


def test_every_rescind_is_logged(cluster, service):
    """Only the log shows who has asked, so its limit for repeats must not
    apply."""
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    first, last = bob.book(element("naha", 9500), element("naha", 9510))

    for _ in range(30):
        alice.detail(first)
    alice.cancel(last)
    until(lambda: last in cluster.log(service.name), 5, "the log has the rescind")
    bob.cancel(first)


def test_a_suspended_company_harms_nobody(cluster, service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    party = "set-party", "--party", cluster.public_key("alice"), "--quota", 100
    plan = Plan("haneda", "naha", 9600, 40, new_id())
    AirwaySystem(bob).confirm(plan)

    cluster.wallet("authority", *party, "--set", "suspended")
    alice.refused(403, "DELETE", "/reserve/" + plan.port_ids[0], dronePortReservationIdFlag="true")
    alice.refused(403, "DELETE", CLAIM + "/" + plan.aircraft_id, aircraftReservationIdFlag="true")
    text = alice.refused(409, "POST", CLAIM, claim(new_id(), 9600, 9700))
    assert "suspended" in text, text

    cluster.wallet("authority", *party, "--set", "active")
    AirwaySystem(alice).cancel(plan)


def test_the_owner_sets_prices(cluster):
    alice, bob = demo(cluster, "alice"), AirwaySystem(demo(cluster, "bob"))

    def change(*rates):
        return "PUT", "/info", {"dronePortId": "haneda", "priceInfos": rates}

    def rate(start, end, **more):
        return {
            "processingType": 1,
            "priceType": 2,
            "pricePerUnit": 10,
            "price": 500,
            "priority": 1,
            "effectiveStartTime": at(start),
            "effectiveEndTime": at(end),
            **more,
        }

    wanted = rate(10000, 11000), rate(11000, 12000, priceType=3, pricePerUnit=1)
    for _ in range(2):
        alice.ok(*change(*wanted))
    assert [charged(cluster, "haneda", start, 21) for start in (9900, 10000, 11000)] == [
        0,
        1500,
        500,
    ]
    assert bob.hold(Plan("haneda", "haneda.B", 10000, 40)) == 1000
    rates = bob.ports()["haneda"]["priceInfos"]
    assert bob.caller.ok("GET", PRICES, resourceId="haneda")["resources"][0]["priceInfos"] == rates
    for got, sent in zip(rates, wanted, strict=True):
        has({**got, "processingType": 1}, **sent)

    bob.caller.refused(403, *change(rate(13000, 14000)))

    # The service refuses what the ledger would charge in another way.
    alice.refused(409, *change(rate(10500, 10600, price=900)))
    alice.refused(400, *change(rate(13000, 14000, priceType=1)))
    alice.ok(
        *change(
            {"processingType": 3, "priceId": rates[0]["priceId"]},
            {"processingType": 2, "priceId": rates[1]["priceId"], "price": 800},
        )
    )
    assert [charged(cluster, "haneda", start, 21) for start in (10000, 11000)] == [0, 800]

    # The old rate goes on before and after a new one. New dates alone move it.
    same_id = {"processingType": 2, "priceId": rates[1]["priceId"]}
    for _ in range(2):
        alice.ok(
            *change(
                {
                    **same_id,
                    "price": 900,
                    "effectiveStartTime": at(11400),
                    "effectiveEndTime": at(11600),
                }
            )
        )
    assert [charged(cluster, "haneda", start, 21) for start in (11100, 11400, 11700)] == [
        800,
        900,
        800,
    ]
    alice.ok(*change({**same_id, "effectiveEndTime": at(11200)}))
    assert [charged(cluster, "haneda", start, 21) for start in (11150, 11300)] == [800, 0]
    alice.ok(*change({**same_id, "processingType": 3}))
    assert cluster.wallet("bob", "rules haneda")["prices"] == []


def test_health(cluster, service):
    anybody = Caller(service)
    anybody.ok("GET", "/awshealth/check.html")
    assert anybody.ok("GET", "/healthz") == {"status": "ok"}
    assert 'perch_airway_answers_total{code="200"}' in anybody.ok("GET", "/metrics")
    cluster.script("stop", *(node["name"] for node in cluster.json["nodes"]))
    anybody.refused(503, "GET", "/awshealth/check.html")
    status, health = anybody.ask("GET", "/healthz")
    assert (status, health["reasons"][0]["error"]) == (503, "ledger")
    cluster.script("restart", "all")
    until(
        lambda: anybody.ask("GET", "/awshealth/check.html")[0] == 200,
        60,
        "the service is healthy again",
    )
    airways.expect_tested(is_about_ports=False)
