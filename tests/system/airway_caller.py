#!/usr/bin/env python3
"""tests/system/airway_caller.py -- the calls of the airways' published caller
become flights on the ledger, at the ledger's prices.

The first test has the service of `run/cluster.sh --airway` as it starts. All
tests share one cluster, so each has minutes of its own.
"""
import base64
import contextlib
import json
import re
import sys
import types

sys.path.insert(0, sys.path[0] + "/../support")
import airways  # noqa: E402
from airway_system import AirwaySystem, Busy, Plan, amount, seconds  # noqa: E402
from airways import (COMPANIES, Caller, Service, at, element,  # noqa: E402
                     has, new_id, same, timetable, token)
from cluster import Cluster, expect, main, until  # noqa: E402

PORTS = "haneda", "kansai", "naha"
PRICES, CLAIM = "/price/info/resourcePriceList", "/aircraft/reserve"
USERS = {"ann": new_id(), "abe": new_id(), "ben": new_id()}


def demo(c, company):
    """Return a caller of the cluster's own service."""
    with open(c.dir + "/keys/airway.jwk") as file:
        secret = base64.urlsafe_b64decode(json.load(file)["k"])
    port = int(re.search(r"curl http://127.0.0.1:(\d+)/", c.printed)[1])
    text = token(None, secret, "HS256", iss="demo", aud="airway",
                 operator_id=company)
    return Caller(types.SimpleNamespace(port=port),
                  Authorization="Bearer " + text)


def on_ledger(c):
    return {made: row for port in PORTS
            for made, row in timetable(c, port).items()}


def is_flight(rows, plan):
    """True if the plan's reservations are the halves of one flight."""
    first = rows[plan.port_ids[0]]
    halves = [first] + [row for row in rows.values()
                        if row["reservation"] == first.get("pair")]
    halves.sort(key=lambda row: row["start"])
    return (len(halves) == 2 and
            all(rows[made] in halves for made in plan.port_ids) and
            all(row["state"] == "confirmed" for row in halves) and
            [row["port"] for row in halves] == [
                port.split(".")[0] for port, *_ in
                (sorted(plan.ends, key=lambda end: end[1]) * 2)[:2]])


def sixty_flights(c, _):
    """Alice is the airway's operator. A company's quota is for 50 flights."""
    systems = [AirwaySystem(demo(c, name)) for name in ("alice", "bob")]
    same(len(systems[0].ports()), 6)
    same(systems[0].fleet(), {})

    routes = ("haneda", "kansai"), ("kansai.B", "naha"), ("naha", "naha")
    plans = [Plan(*routes[i // 20], 70 * i,
                  (10, 12, 14, 15, 16, 20, 29, 30, 45, 60)[i // 2 % 10],
                  new_id(), landing_first=i % 2 == 1) for i in range(60)]
    for i, plan in enumerate(plans):
        system = systems[i // 2 % 2]
        same(system.hold(plan), 0)
        system.confirm(plan)
        ports, flights = system.availability(plan.ends[0][0], plan.aircraft)
        expect(ports and len(flights) == 1, (ports, flights))

    rows = on_ledger(c)
    same([i for i, plan in enumerate(plans) if not is_flight(rows, plan)], [])
    same(len(rows), 120)

    # Each company cancels half of its flights, and Alice rescinds the others.
    for i, plan in enumerate(plans):
        systems[i // 2 % 2 if i % 8 < 4 else 0].cancel(plan)
    same(on_ledger(c), {})
    for plan in plans:
        systems[1].check(plan)


def is_busy(system, plan):
    with contextlib.suppress(Busy):
        system.check(plan)
        return False
    return True


def claim(aircraft, start, end, group=None):
    return {"groupReservationId": group or new_id(), "aircraftId": aircraft,
            "reservationTimeFrom": at(start), "reservationTimeTo": at(end)}


def users_and_rescind(c, service):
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
            (CLAIM + "/", own.aircraft_id, "aircraftReservationIdFlag")):
        ben.refused(403, "GET", path + "detail/" + made)
        ben.refused(403, "DELETE", path + made, **{flag: "true"})

    # The permission is for nothing but to read and cancel airway bookings.
    ann.refused(403, "PUT", "/reserve", {
        "dronePortReservationId": other.port_ids[0],
        "reservationTimeTo": at(5110)})
    c.wallet("bob", "reserve", "--port", "kansai", "--from", at(5100))
    [private] = timetable(c, "kansai")
    ann.refused(403, "DELETE", "/reserve/" + private,
                dronePortReservationIdFlag="true")
    same(len(on_ledger(c)), 5)

    AirwaySystem(ann).cancel(other)
    AirwaySystem(abe).cancel(own)
    same(list(on_ledger(c)), [private])
    expect("reads or cancels" in c.log(service.name), "the log has no rescind")


def an_aircraft_is_in_one_place(c, service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    aircraft = new_id()
    wanted = claim(aircraft, 6000, 6060)
    made = alice.ok("POST", CLAIM, wanted)
    same(alice.ok("POST", CLAIM, wanted), made)
    has(alice.ok("GET", CLAIM + "/detail/" + made["aircraftReservationId"]),
        **wanted)
    for caller in alice, bob:
        caller.refused(409, "POST", CLAIM, claim(aircraft, 6059, 6070))
    alice.refused(409, "POST", CLAIM, claim(aircraft, -200, -100))
    alice.refused(400, "GET", CLAIM + "/detail/" + new_id())
    [row] = bob.ok("GET", CLAIM + "/list", aircraftId=aircraft, perPage=5,
                   page=1, sortColumns="aircraftId", sortOrders=0)["data"]
    has(row, groupReservationId=None, operatorId=None)
    alice.ok("DELETE", CLAIM + "/" + wanted["groupReservationId"])

    # A flight that another service has booked is seen on the ledger, also
    # between its two windows. And this service can cancel all of it.
    plan = Plan("haneda", "naha", 6000, 60, aircraft)
    other = Service(c, "third")
    AirwaySystem(Caller(other, "alice")).confirm(plan)
    other.stop()
    expect(is_busy(AirwaySystem(alice),
                   Plan("kansai", "kansai", 6020, 10, aircraft)), "it is free")
    alice.refused(409, "POST", CLAIM, claim(aircraft, 6020, 6030))
    [row] = alice.ok("GET", CLAIM + "/list", aircraftId=aircraft)["data"]
    has(row, groupReservationId=plan.group, reservationTimeTo=at(6060))
    alice.refused(409, "DELETE", CLAIM + "/" + row["aircraftReservationId"],
                  aircraftReservationIdFlag="true")
    AirwaySystem(alice).cancel(plan)
    same(alice.ok("GET", CLAIM + "/list", aircraftId=aircraft)["data"], [])


def a_rented_aircraft(c, service):
    alice, bob = (AirwaySystem(Caller(service, name)) for name in COMPANIES)
    aircraft = new_id()
    serial = aircraft.replace("-", "").upper()
    plan = Plan("haneda", "naha", 7000, 20, aircraft, landing_first=True)

    # Bob's claim does not stand in the way of the owner.
    bob.caller.ok("POST", CLAIM, claim(aircraft, 7100, 7200))
    c.wallet("alice", "register-aircraft", serial, "--class", 2, "--mass", "4kg")
    alice.check(Plan("haneda", "naha", 7100, 20, aircraft))
    text = bob.caller.refused(409, "POST", CLAIM, claim(aircraft, 7000, 7020))
    expect("aircraft_taken" in text, text)
    same(bob.fleet(), {})
    bob.caller.refused(400, "GET", "/aircraft/info/detail/" + aircraft)

    c.wallet("alice", "lend-aircraft", serial, "--party", c.public_key("bob"))
    has(bob.fleet()[aircraft], ownerType=2, ownerId=COMPANIES["alice"])
    has(alice.caller.ok("GET", "/aircraft/info/detail/" + aircraft,
                        isRequiredPriceInfo="true"),
        ownerType=1, maxTakeoffWeight=4)
    has(alice.caller.ok("GET", "/aircraft/info/list", perPage=5, page=1,
                        sortColumns="ownerType", sortOrders=1), total=1)
    bob.confirm(plan)
    rows = on_ledger(c)
    expect(is_flight(rows, plan), rows)
    has(rows[plan.port_ids[0]], operator=c.public_key("bob"), aircraft=serial)
    has(c.wallet("alice", "reserve", "--port", "kansai", "--from", at(7000),
                 "--aircraft", serial, code=1), code="aircraft_busy")

    c.wallet("alice", "lend-aircraft", serial, "--end")
    expect(plan.port_ids[0] not in on_ledger(c), "the hirer keeps its flight")
    bob.cancel(plan)


def charged(c, port, start, minutes, *more):
    """Return the price in the receipt of a reservation of Bob."""
    [receipt] = c.wallet("bob", "reserve", "--port", port, "--pad", "A", "--from",
                         at(start), "--for", "%dm" % minutes, *more)["receipts"]
    c.wallet("bob", "cancel", receipt["reservation"])
    return receipt.get("price", 0)


def the_price_is_the_ledgers(c, service):
    bob = AirwaySystem(Caller(service, "bob"))
    price = "set-price", "--port", "kansai", "--name"
    midnight = 8000 - (airways.EPOCH // 60 + 8000) % 1440 + 1440
    c.wallet("authority", *price, "tax", "--price", "7 * length", "--currency",
             "JPY", "--from", at(midnight + 700))

    # The list of ports has a price exactly if a rate can express it.
    for formula, is_rate in (
            ("20 * length", True), ("300 + 20 * length", False),
            ("100 * ((length + 6) / 7)", False), ("length * length", False),
            ("length * (10 + 5 * (start >= 06:00) + weekday)", True),
            ("50 * per_day + length", False)):
        c.wallet("kansai", *price, "fee", "--price", formula, "--currency", "JPY")
        rates = bob.ports()["kansai"]["priceInfos"]
        for start, minutes in ((midnight + 100, 15), (midnight + 400, 37),
                               (midnight + 1440, 1)):
            wanted = charged(c, "kansai", start, minutes)
            same(bob.price("kansai", 20, start, start + minutes), wanted)
            if is_rate or minutes == 15:
                same(amount(rates, start, start + minutes), wanted)
        for change in midnight, midnight + 700:
            same(bob.price("kansai", 20, change - 5, change + 10),
                 charged(c, "kansai", change - 5, 15))
    c.wallet("authority", *price, "tax", "--remove")

    # The question names no movement and no aircraft.
    window = {"resourceId": "kansai,nowhere", "effectiveStartTime": at(9000),
              "effectiveEndTime": at(9015)}
    c.wallet("kansai", *price, "fee", "--price", "mass * (1 + (movement == "
             "arrival))", "--currency", "JPY")
    bob.caller.refused(409, "GET", PRICES, **window)
    for serial, mass, most in ("B1", "2kg", 4000), ("B2", "3kg", 6000):
        c.wallet("bob", "register-aircraft", serial, "--class", 1, "--mass", mass)
        [row] = bob.caller.ok("GET", PRICES, **window)["resources"]
        same((amount(row["priceInfos"], 9000, 9015), row["isExact"]),
             (most, False))
    same(charged(c, "kansai", 9000, 15, "--aircraft", "B2", "--movement",
                 "arrival"), 6000)

    c.wallet("kansai", *price, "fee", "--price", "5", "--currency", "EUR")
    bob.caller.refused(409, "GET", PRICES, **window)
    c.wallet("kansai", *price, "fee", "--remove")


def a_short_window_may_be_a_round_trip(c, service):
    """The ledger charges for both halves, but the caller asks once."""
    bob = AirwaySystem(Caller(service, "bob"))
    price = "set-price", "--port", "kansai", "--name", "fee"

    for formula, wanted in (("250", 500), ("20 * length", 200),
                            ("100 + 50 * (movement == arrival)", 250)):
        c.wallet("kansai", *price, "--price", formula)
        same(bob.hold(Plan("kansai", "kansai", 9100, 10)), wanted)
    c.wallet("kansai", *price, "--price", "250")
    same([bob.hold(Plan("kansai", "naha", 9100, minutes))
          for minutes in (1, 15, 40)], [250] * 3)
    same(bob.hold(Plan("kansai", "kansai", 9150, 15, new_id())), 500)

    # The landing of a short flight starts a minute later than was asked.
    c.wallet("kansai", *price, "--remove")
    c.wallet("kansai", *price, "--price", "20 * length", "--from", at(9101))
    same(bob.hold(Plan("naha", "kansai", 9100, 10)), 180)
    c.wallet("kansai", *price, "--remove")


def a_booking_costs_what_was_told(c, service):
    """The port changes its price between the hold and the booking."""
    bob = AirwaySystem(Caller(service, "bob"))
    price = "set-price", "--port", "kansai", "--name", "fee", "--price"
    plan = Plan("kansai", "naha", 12500, 40)
    c.wallet("kansai", *price, "300 + 20 * length")
    same(bob.hold(plan), 600)

    service.kill()
    service.start()
    bob.caller = Caller(service, "bob")
    bob.caller.insist("GET", "/awshealth/check.html")
    for formula in "601", "600 + 100000 * (length > 15)":
        c.wallet("kansai", *price, formula)
        text = bob.caller.refused(
            409, "POST", "/reserve",
            {"data": [element("kansai", 12500, reservationTimeTo=at(12515))]})
        expect("(price)" in text and "resourcePriceList" in text, text)

    for formula, plan in (("700", plan), ("250", Plan("kansai", "kansai", 12600, 10))):
        c.wallet("kansai", *price, formula)
        told = bob.hold(plan)
        bob.confirm(plan)
        start = plan.ends[0][2]
        lines = c.wallet_rows("bob", "statement", "--month", at(start)[:7])
        same(sum(line["price"] for line in lines if "price" in line and
                 0 <= line["start"] / 1000 - seconds(at(start)) < 3000), told)

    # The caller is told no rate of an overstay, and nothing if it does not ask.
    c.wallet("kansai", *price, "300 + 100001 * (length > 15)")
    same(bob.hold(Plan("kansai", "naha", 12700, 40)), 300)
    for formula, minute in (None, 12700), ("100001", 12800):
        if formula is not None:
            c.wallet("kansai", *price, formula)
        text = bob.caller.refused(409, "POST", "/reserve", {"data": [
            element("kansai", minute, reservationTimeTo=at(minute + 15))]})
        expect("--max-untold" in text, text)
    c.wallet("kansai", *price[:-1], "--remove")


def a_lender_does_not_raise_the_price(c, service):
    """A loan needs no consent, and its owner needs no place in the service."""
    bob, heavy = AirwaySystem(Caller(service, "bob")), new_id()
    serial = heavy.replace("-", "").upper()
    price = "set-price", "--port", "kansai", "--name", "fee"
    c.wallet("authority", "register", "operator", "--name", "carol", "--party",
             c.new_wallet("carol"))
    c.wallet("carol", "register-aircraft", serial, "--class", 1, "--mass", "90kg")
    c.wallet("carol", "lend-aircraft", serial, "--party", c.public_key("bob"))
    has(bob.fleet()[heavy], ownerType=2)

    c.wallet("kansai", *price, "--price", "mass")
    same(bob.price("kansai", 20, 9200, 9215), 90000)
    same(bob.hold(Plan("kansai", "naha", 9300, 40, heavy)), 90000)
    own = new_id()
    c.wallet("bob", "register-aircraft", own.replace("-", "").upper(),
             "--class", 1, "--mass", "5kg")
    same(bob.hold(Plan("kansai", "naha", 9400, 40, own)), 5000)
    c.wallet("kansai", *price, "--remove")


def every_rescind_is_logged(c, service):
    """Only the log shows who has asked, so its limit for repeats must not
    apply."""
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    first, last = bob.book(element("naha", 9500), element("naha", 9510))

    for _ in range(30):
        alice.detail(first)
    alice.cancel(last)
    until(lambda: last in c.log(service.name), 5, "the log has the rescind")
    bob.cancel(first)


def a_suspended_company_harms_nobody(c, service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    party = "set-party", "--party", c.public_key("alice"), "--quota", 100
    plan = Plan("haneda", "naha", 9600, 40, new_id())
    AirwaySystem(bob).confirm(plan)

    c.wallet("authority", *party, "--set", "suspended")
    alice.refused(403, "DELETE", "/reserve/" + plan.port_ids[0],
                  dronePortReservationIdFlag="true")
    alice.refused(403, "DELETE", CLAIM + "/" + plan.aircraft_id,
                  aircraftReservationIdFlag="true")
    text = alice.refused(409, "POST", CLAIM, claim(new_id(), 9600, 9700))
    expect("suspended" in text, text)

    c.wallet("authority", *party, "--set", "active")
    AirwaySystem(alice).cancel(plan)


def the_owner_sets_prices(c, _):
    alice, bob = demo(c, "alice"), AirwaySystem(demo(c, "bob"))

    def change(*rates):
        return "PUT", "/info", {"dronePortId": "haneda", "priceInfos": rates}

    def rate(start, end, **more):
        return {"processingType": 1, "priceType": 2, "pricePerUnit": 10,
                "price": 500, "priority": 1, "effectiveStartTime": at(start),
                "effectiveEndTime": at(end), **more}

    wanted = rate(10000, 11000), rate(11000, 12000, priceType=3, pricePerUnit=1)
    for _ in range(2):
        alice.ok(*change(*wanted))
    same([charged(c, "haneda", start, 21) for start in (9900, 10000, 11000)],
         [0, 1500, 500])
    same(bob.hold(Plan("haneda", "haneda.B", 10000, 40)), 1000)
    rates = bob.ports()["haneda"]["priceInfos"]
    same(bob.caller.ok("GET", PRICES, resourceId="haneda")[
        "resources"][0]["priceInfos"], rates)
    for got, sent in zip(rates, wanted, strict=True):
        has({**got, "processingType": 1}, **sent)

    bob.caller.refused(403, *change(rate(13000, 14000)))

    # The service refuses what the ledger would charge in another way.
    alice.refused(409, *change(rate(10500, 10600, price=900)))
    alice.refused(400, *change(rate(13000, 14000, priceType=1)))
    alice.ok(*change({"processingType": 3, "priceId": rates[0]["priceId"]},
                     {"processingType": 2, "priceId": rates[1]["priceId"],
                      "price": 800}))
    same([charged(c, "haneda", start, 21) for start in (10000, 11000)], [0, 800])

    # The old rate goes on before and after a new one. New dates alone move it.
    same_id = {"processingType": 2, "priceId": rates[1]["priceId"]}
    for _ in range(2):
        alice.ok(*change({**same_id, "price": 900, "effectiveStartTime":
                          at(11400), "effectiveEndTime": at(11600)}))
    same([charged(c, "haneda", start, 21) for start in (11100, 11400, 11700)],
         [800, 900, 800])
    alice.ok(*change({**same_id, "effectiveEndTime": at(11200)}))
    same([charged(c, "haneda", start, 21) for start in (11150, 11300)], [800, 0])
    alice.ok(*change({**same_id, "processingType": 3}))
    same(c.wallet("bob", "rules", "haneda")["prices"], [])


def health(c, service):
    anybody = Caller(service)
    anybody.ok("GET", "/awshealth/check.html")
    same(anybody.ok("GET", "/healthz"), {"status": "ok"})
    c.script("stop", *(node["name"] for node in c.json["nodes"]))
    anybody.refused(503, "GET", "/awshealth/check.html")
    status, health = anybody.ask("GET", "/healthz")
    same((status, health["reasons"][0]["error"]), (503, "ledger"))
    c.script("restart", "all")
    until(lambda: anybody.ask("GET", "/awshealth/check.html")[0] == 200, 60,
          "the service is healthy again")
    airways.expect_tested(is_about_ports=False)


def prepare(c):
    options = ["--rescind", "%(bob)s=%(alice)s" % COMPANIES, "--timeout", "10s"]
    for user, company in zip(USERS.values(), ("alice", "alice", "bob")):
        options += ["--user", "%s=%s" % (user, COMPANIES[company])]
    return Service(c, "second", *options)


if __name__ == "__main__":
    with Cluster(nodes=3, airway=True) as cluster:
        main(sixty_flights, users_and_rescind, an_aircraft_is_in_one_place,
             a_rented_aircraft, the_price_is_the_ledgers,
             a_short_window_may_be_a_round_trip,
             a_booking_costs_what_was_told,
             a_lender_does_not_raise_the_price, every_rescind_is_logged,
             a_suspended_company_harms_nobody, the_owner_sets_prices,
             health, arguments=[cluster, prepare(cluster)])
