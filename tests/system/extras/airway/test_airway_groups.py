"""tests/system/extras/airway/test_airway_groups.py -- the ends of a group become flights on the
ledger, whichever of two services gets them, and in whichever order.

The services have separate data, and follow different nodes.
"""

# test: ci busy seconds=120 needs=airway guards=services/extras/airway

import itertools
import random
import shutil
import time

import pytest

from airway_system import seconds
from airways import EPOCH, Caller, Service, at, element, has, new_id, timetable
from cluster import ALL, LONG, Cluster, until
from signer import Signer

PORTS = "haneda", "kansai", "naha", "slow"
hours = itertools.count()


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=3, controllers="sim", speed=30) as running:
        yield running


@pytest.fixture(scope="module", autouse=True)
def services(cluster):
    cluster.wallet(
        "authority",
        f"register port --name slow --party {cluster.new_wallet('slow')} --pads A --hold 1m "
        "--before 1m --after 2m",
    )
    return [
        Service(
            cluster, name, "--node", node["name"], "--timeout", "60s", "--no-outside-ports", *more
        )
        for name, node, more in zip(
            ("here", "there"),
            cluster.json["nodes"],
            (["--controller", cluster.dir / "keys/kansai.key"], []),
        )
    ]


def ends(start, end, minutes, aircraft=True, minute=None, group=None):
    """Return the take-off and the landing as the published caller makes them:
    15 minutes each, or the whole of a shorter flight."""
    minute = 120 * next(hours) if minute is None else minute
    group, length = group or new_id(), min(minutes, 15)
    more = (
        {"aircraftId": new_id()}
        if aircraft is True
        else ({"aircraftId": aircraft} if aircraft else {})
    )
    return [
        element(port, first, usage, group, reservationTimeTo=at(first + length), **more)
        for port, first, usage in ((start, minute, 1), (end, minute + minutes - length, 2))
    ]


def post(one):
    return "POST", "/reserve", {"data": [one]}


def ledger(cluster):
    return timetable(cluster, *PORTS)


def flights(cluster):
    """Return {take-off: landing}. The ledger has nothing else."""
    rows = {name.replace("-", ""): (name, row) for name, row in ledger(cluster).items()}
    assert all(row.get("pair") and row["state"] == "confirmed" for _, row in rows.values()), rows
    return {
        name: rows[row["pair"]][0]
        for name, row in rows.values()
        if row["start"] < rows[row["pair"]][1]["start"]
    }


def callers(services):
    return [Caller(service, "alice") for service in services]


def book_ends(pair, both, way):
    """Send each end through its caller, in this order. Return their ids."""
    if way == "at once":
        for caller, one in zip(pair, both):
            caller.send(*post(one))
        answers = [caller.receive() for caller in pair]
        assert [status for status, _ in answers] == len(both) * [200]
        return [value["dronePortReservationIds"][0] for _, value in answers]
    made = {i: pair[i].book(both[i])[0] for i in way}
    return [made[i] for i in sorted(made)]


def test_every_flight_is_one(cluster, services):
    pair = callers(services)
    for start, end in (("haneda", "naha"), ("naha", "naha"), ("slow", "slow"), ("naha", "slow")):
        wanted, groups = {}, []
        for minutes, aircraft, way in itertools.product(
            (10, 15, 16, 20, 30, 60), (True, False), ((0, 1), (1, 0), "at once")
        ):
            if start == end and minutes <= 15:  # the caller sends one call
                continue
            both = ends(start, end, minutes, aircraft)
            up, down = book_ends(pair, both, way)
            assert book_ends(pair[::-1], both, (0, 1)) == [up, down]
            wanted[up] = down
            groups.append(both[0]["groupReservationId"])
        assert flights(cluster) == wanted
        for number, group in enumerate(groups):
            pair[number % 2].ok("DELETE", "/reserve/" + group)
        assert ledger(cluster) == {}


def test_legs_in_any_order(cluster, services):
    four = callers(2 * services)
    for order in itertools.permutations(range(4)):
        minute = 120 * next(hours)
        both = {"aircraft": new_id(), "group": new_id()}
        legs = ends("haneda", "slow", 10, minute=minute, **both) + ends(
            "slow", "naha", 20, minute=minute + 30, **both
        )
        made = book_ends(four, legs, order)
        assert flights(cluster) == {made[0]: made[1], made[2]: made[3]}
        four[0].ok("DELETE", "/reserve/" + both["group"])


def test_legs_at_once(cluster, services):
    """Other calls join an end and split it while this one is on its way."""
    four, chance = callers(2 * services), random.Random(1)
    for _ in range(40 if LONG else 8 if ALL else 2):
        wanted, groups = {}, [new_id() for _ in range(20)]
        for number, group in enumerate(groups):
            both = {"aircraft": new_id(), "group": group}
            minute, minutes = 200 * number, (10, 30)[number % 2]
            legs = ends("haneda", "slow", minutes, minute=minute, **both) + ends(
                "slow", "naha", 20, minute=minute + 60, **both
            )
            chance.shuffle(four)
            made = book_ends(four, legs, "at once")
            wanted.update({made[0]: made[1], made[2]: made[3]})
        assert flights(cluster) == wanted
        for group in groups:
            four[0].ok("DELETE", "/reserve/" + group)


def test_a_round_trip_is_one_booking(cluster, services):
    here, there = callers(services)
    for port, usage, (minutes, aircraft) in itertools.product(
        ("naha", "slow"), (0, 1), ((10, True), (14, False), (15, True), (15, False))
    ):
        minute = 120 * next(hours)
        sent = ends(port, port, minutes, aircraft, minute)[usage]
        if aircraft:
            here.ok("POST", "/aircraft/reserve", sent)
        [made] = here.book(sent)
        assert [flight[usage] for flight in flights(cluster).items()] == [made]
        assert there.book(sent) == [made]
        assert there.listed(dronePortId=port) == [made]
        assert {name: there.detail(made)[name] for name in sent} == sent

        there.ok(
            "PUT",
            "/reserve",
            {
                "dronePortReservationId": made,
                "reservationTimeFrom": at(minute + 5),
                "reservationTimeTo": at(minute + 17),
            },
        )
        assert [flight[usage] for flight in flights(cluster).items()] == [made]
        here.cancel(made)
        assert ledger(cluster) == {}
        has(
            there.detail(made),
            reservationTimeFrom=at(minute + 5),
            reservationTimeTo=at(minute + 17),
        )


def test_an_end_of_an_outside_flight_stays_single(cluster):
    service = Service(cluster, "open")
    alice = Caller(service, "alice")
    for usage, minutes in (1, 10), (1, 15), (0, 15):
        [made] = alice.book(ends("naha", "naha", minutes, False)[usage])
        assert list(ledger(cluster)) == [made]
        alice.cancel(made)
    service.stop()


def test_a_waiting_rival_gets_no_half(cluster, services):
    """The added half is cancelled just before its end takes the window back."""
    here, there = callers(services)
    for way in (0, 1), (1, 0):
        both = ends("naha", "haneda", 10)
        first = both[way[0]]
        here.book(first)
        start = both[0]["reservationTimeFrom"]
        minute = (seconds(start) - EPOCH) / 60 + (6, 2)[way[0]]
        [receipt] = cluster.wallet(
            "bob",
            f"reserve --port {first['dronePortId']} --pad A --from {at(minute)} --for 2m --queue",
        )["receipts"]
        up, down = book_ends((there, there), both, way)
        cluster.wallet("bob", f"cancel {receipt['reservation']}")
        assert flights(cluster) == {up: down}
        here.cancel(up)


def test_another_company_has_the_same_group(cluster, services):
    alice, bob = Caller(services[0], "alice"), Caller(services[1], "bob")
    up, down = ends("haneda", "naha", 40, False)
    bob.book({**down, "dronePortId": "kansai"})
    made = book_ends((alice, alice), (up, down), (0, 1))
    assert alice.listed(groupReservationId=up["groupReservationId"]) == made

    [receipt] = cluster.wallet(
        "bob", f"reserve --port naha --pad A --from {down['reservationTimeFrom']}", code=1
    )["receipts"]
    assert [one["operator"] for one in receipt["conflicts"]] == ["alice"]

    bob.ok("DELETE", "/reserve/" + up["groupReservationId"])
    assert flights(cluster) == {made[0]: made[1]}
    alice.cancel(made[0])


def test_a_forged_tag_hides_no_slot(cluster, services):
    """Bob marks the landing of a flight as the added half of a round trip."""
    bob, start = Signer(cluster, "bob"), 1000 * seconds(at(120 * next(hours)))
    made = [
        bob.do(
            "op_reserve",
            port=port,
            pad="A",
            start=start + after,
            end=start + after + 60000,
            aircraft="",
            pair=0,
            movement=0,
            wait=0,
            tier=0,
            alternate_port="",
            alternate_pad="",
            commitment=tag,
            sealed=b"",
        )[1]
        for port, after, tag in (
            ("haneda", 0, b""),
            ("naha", 600000, b"\0\0\0\0a" + bytes(26) + b"\1"),
        )
    ]
    assert bob.do("op_join", first=made[0], second=made[1])[0] == "granted"
    listed = callers(services)[0].listed(dronePortId="naha")
    assert bob.do("op_cancel", reservation=made[0])[0] == "granted"
    bob.close()
    assert [one.replace("-", "") for one in listed] == [made[1].hex()]


def test_a_lost_end_refuses_the_other(cluster, services):
    here, there = callers(services)
    for first, command in itertools.product((0, 1), ("cancel", "close-pad")):
        both = ends("naha", "haneda", 40)
        [made] = here.book(both[first])
        pad = "--port", both[first]["dronePortId"], "--pad", "A"
        if command == "cancel":
            cluster.wallet("authority", command, made.replace("-", ""))
        else:
            cluster.wallet("authority", command, *pad, "--reason", "ice")
            cluster.wallet("authority", "open-pad", *pad)
        for caller in here, there:
            text = caller.refused(409, *post(both[1 - first]))
            assert "lost its slot" in text, text
        assert ledger(cluster) == {}

        # The caller rolls back, and tries again in the other order.
        here.cancel(made)
        up, down = book_ends((here, here), both, (1 - first, first))
        assert flights(cluster) == {up: down}
        here.cancel(up)


def test_a_refused_flight_books_nothing(cluster, services):
    """The aircraft is busy, which only `join` finds out."""
    here, there = callers(services)
    minute, aircraft = 120 * next(hours), new_id()
    up, down = ends("haneda", "naha", 20, aircraft, minute)
    made = here.book(element("kansai", minute + 17, aircraftId=aircraft))
    made += here.book(up)
    text = there.refused(409, *post(down))
    assert "aircraft_busy" in text, text
    assert set(ledger(cluster)) == set(made)
    for one in made:
        here.cancel(one)


def test_a_cancellation_is_taken_back(cluster, services):
    """The caller posts the details that it has read, without the aircraft."""
    here, there = callers(services)
    for minutes, end in (10, "naha"), (20, "haneda"), (45, "naha"):
        made = book_ends((here, here), ends("haneda", end, minutes), (1, 0))
        details = []
        for one in made:
            details.append(
                {name: value for name, value in there.detail(one).items() if name in element("", 0)}
            )
            there.cancel(one)
        up, down = book_ends((there, there), details, (1, 0))
        assert flights(cluster) == {up: down}
        here.ok("DELETE", "/reserve/" + details[0]["groupReservationId"])
        assert ledger(cluster) == {}


def test_a_service_is_killed_between_steps(cluster, services):
    """The kill comes while the second end is on its way."""
    for minutes, way in itertools.product((10, 15, 30), ((0, 1), (1, 0))):
        both, here = ends("haneda", "slow", minutes, False), callers(services)[0]
        here.book(both[way[0]])
        here.send(*post(both[way[1]]))
        services[0].kill()
        services[0].start()
        up, down = book_ends(callers(services), both, way[::-1])
        assert flights(cluster) == {up: down}
        callers(services)[0].cancel(down)


def test_the_database_is_lost(cluster, services):
    both = ends("haneda", "naha", 20)
    [down] = callers(services)[0].book(both[1])
    services[0].stop()
    shutil.rmtree(cluster.base / f"{services[0].name}")
    services[0].start()

    here = callers(services)[0]
    [up] = here.book(both[0])
    assert flights(cluster) == {up: down}
    group = both[0]["groupReservationId"]
    assert here.listed(groupReservationId=group) == [up, down]
    here.ok("DELETE", "/reserve/" + group)
    assert ledger(cluster) == {}


def test_a_ban_binds_every_service(cluster, services):
    here, there = callers(services)
    path, request = "/info/detail/kansai.C", post(element("kansai.C", 0))
    emergency = {"dronePortId": "kansai.C", "portType": 0}
    assert "--controller" in there.refused(409, "PUT", "/info", emergency), (
        "a service without the key cannot keep that promise"
    )

    here.ok("PUT", "/info", emergency)
    for caller in there, here:
        assert "emergencies only" in caller.refused(409, *request), "reason"
        assert caller.ok("GET", path)["portType"] == 0
    cluster.wallet("bob", f"reserve --port kansai --pad C --from {at(0)}", code=1)
    there.cancel(*there.book(element("kansai.B", 0)))

    here.ok("DELETE", "/info/kansai.C")
    for caller in there, here:
        caller.refused(400, *request)
        caller.refused(400, "GET", path)

    here.ok(
        "POST",
        "/info",
        {
            "dronePortId": "kansai.C",
            "dronePortName": "C",
            "lat": 34,
            "lon": 135,
            "dronePortManufacturerId": "M",
            "activeStatus": 2,
            "publicFlag": True,
        },
    )
    assert there.ok("GET", path)["portType"] == 1
    there.cancel(*there.ok(*request)["dronePortReservationIds"])

    # A ban that a wallet plans for later is none yet, and outlasts a change.
    ban = "set-rule", "--port", "kansai", "--pad", "C", "--name", "emergency-only-3"
    cluster.wallet("kansai", *ban, "--when", "tier < 7", "--text", "Banned", "--from", at(9000))
    here.ok("PUT", "/info", {**emergency, "portType": 1})
    assert here.ok("GET", path)["portType"] == 1
    here.refused(409, *post(element("kansai.C", 9010)))

    here.ok("PUT", "/info", emergency)
    assert here.ok("GET", path)["portType"] == 0
    here.refused(409, *request)
    cluster.wallet("kansai", *ban, "--remove")


def test_a_round_trip_is_flown(cluster, services):
    """The pilot names the aircraft. With PERCH_LONG=1, it lands, too."""
    here, _ = callers(services)
    cluster.wait_rows("kansai", event="synced", synced=True)

    def book_now():
        status, answer = here.ask(
            *post(ends("kansai", "kansai", 3, False, minute=(time.time() + 2 - EPOCH) / 60)[0])
        )
        return status == 200 and answer["dronePortReservationIds"][0]

    made = until(book_now, 20, "a round trip that starts in a moment")
    landing = flights(cluster)[made]

    cluster.wallet("alice", "request-clearance", made.replace("-", ""), "--aircraft", "SN9")
    cluster.wait_rows("kansai", event="final", op="departed", aircraft="SN9")
    row = ledger(cluster)[landing]
    assert row["airborne"] and row["aircraft"] == "SN9", row
    cluster.wallet("authority", f"cancel {row['reservation']}", code=1)
    text = here.refused(409, "DELETE", "/reserve/" + made, dronePortReservationIdFlag="true")
    assert "airborne" in text, text

    if LONG:
        until(lambda: 1000 * time.time() > row["start"], 100, "its window")
        cluster.wallet("alice", f"request-clearance {row['reservation']}")
        cluster.wait_rows("kansai", 60, event="final", op="landed", aircraft="SN9")


def test_the_ledger_is_restored():
    """The service has followed more blocks than the ledger has now."""
    with Cluster(nodes=1, engine="bft") as cluster:
        node, backup = cluster.json["nodes"][0]["name"], cluster.base / "backup"
        service = Service(cluster)
        alice = Caller(service, "alice")
        alice.book(element("kansai", 0))
        cluster.run_node(node, "backup", backup)
        up, down = ends("haneda", "naha", 40)
        alice.book(down)

        cluster.script("stop", node, "evaluator")
        for name in node, "evaluator":
            shutil.rmtree(cluster.dir / f"data/{name}")
        shutil.copytree(backup, cluster.dir / f"data/{node}")
        cluster.run_node(node, "restore")
        cluster.script("restart", node, "evaluator")
        until(
            lambda: "restored" in alice.refused(503, *post(down)),
            30,
            "the service notices the restore",
        )

        # Other blocks in place of final ones raise an alarm. The metrics stay.
        for hours in 100, 101, 102:
            cluster.wallet("bob", f"reserve --port kansai --from +{hours}h")
        until(lambda: "alarm" in str(alice.ask("GET", "/healthz")), 30, "an alarm")
        assert "perch_airway_connections" in Caller(service).ok("GET", "/metrics")

        service.stop()
        service.start()
        alice = Caller(service, "alice")
        assert alice.insist(*post(up))[0] == 409
        assert alice.listed(dronePortId="naha") == []
        made = book_ends((alice, alice), (up, down), (1, 0))
        assert made[1] in timetable(cluster, "naha"), "it is not booked anew"
