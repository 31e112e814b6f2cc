"""tests/system/test_python_flights.py -- requests, waits, stops and diversions in Python. The
tests sign for the ports. tests/unit/calls has the races, and all that takes time.
"""

# test: ci

import contextlib
import itertools
from dataclasses import replace
from datetime import datetime, timedelta, timezone

import pytest

import perch
from cluster import Cluster, until
from lying_evaluator import LyingEvaluator
from perch.client import id_of
from perch.values import ms_of, now_ms, window_of
from pyclient import pack, unpack

SECOND, MINUTE = timedelta(seconds=1), timedelta(minutes=1)
AIRCRAFT = (f"JA{number}" for number in itertools.count(1))
DEPARTURE, ARRIVAL = 1, 2


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as cluster:
        yield cluster


def client_of(cluster, name, **options):
    evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
    key = cluster.dir / f"keys/{name}.key"
    return perch.Client(cluster.json["genesis"], key, **{"evaluator": evaluator} | options)


@pytest.fixture(scope="module")
def alice(cluster):
    with client_of(cluster, "alice") as client:
        yield client


@pytest.fixture(scope="module")
def without_evaluator(cluster):
    """Alice, with an evaluator's key that is wrong, so that no query is answered."""
    evaluator = f"{cluster.new_wallet('nobody')}@{cluster.json['evaluator']['request']}"
    with client_of(cluster, "alice", evaluator=evaluator, timeout=SECOND) as client:
        yield client


@pytest.fixture(scope="module")
def authority(cluster):
    with client_of(cluster, "authority") as client:
        yield client


class Port:
    """A new port, by default with the pads A and B, and the client of its key."""

    names = (f"port{number}" for number in itertools.count(1))

    def __init__(self, cluster, authority, alice, group="", names="AB"):
        self.name, self.alice = next(self.names), alice
        key = bytes.fromhex(cluster.new_wallet(self.name))
        port = dict(name=self.name, controller=key, duration=60000)
        pads = [{"name": name, "group": group} for name in names]
        authority.submit(
            ("register_party", dict(party=key, name=self.name, role=2)),
            ("register_port", dict(port, pads=pads)),
        )
        self.staff = client_of(cluster, self.name)

    def book(self, movement, pad="A", length=5 * MINUTE, **more):
        """Book with the shortest notice that this machine can give."""
        fields = dict(port=self.name, pad=pad, aircraft=next(AIRCRAFT), movement=movement) | more
        for lead in (SECOND * 2**i / 4 for i in itertools.count()):
            window = window_of(datetime.now(timezone.utc) + lead, length)
            try:
                return self.alice.submit(("reserve", fields | window))[0].reservation
            except perch.Refused as refused:
                assert refused.code == "past"

    def clear(self, reservation):
        def attempt():
            records = []
            with contextlib.suppress(perch.Refused):  # the evaluator may lack the new port
                records = self.staff.ask("timetable", port=self.name)["reservations"]
            record = next((each for each in records if each["id"].hex() == reservation.id), None)
            if record is None:  # the evaluator lags
                return None
            fields = {name: record[name] for name in ("nonce", "movement")}
            is_landing = record["movement"] == ARRIVAL
            fields |= (
                dict(pad_state=1) if is_landing else dict(pad_state=2, on_pad=record["aircraft"])
            )
            fields |= dict(measured=now_ms(), until=min(now_ms() + 60000, record["end"]))
            with contextlib.suppress(perch.Refused):
                return self.staff.submit(("clear", dict(fields, reservation=record["id"])))

        until(attempt, 20, "a clearance")

    def lock(self, pad="A"):
        return next(each.lock for each in self.staff.pads(self.name) if each.name == pad)

    def approach(self, **more):
        """Return a landing in the air, whose pad A is stopped, and the number of that stop."""
        self.clear(landing := self.alice.request_clearance(self.book(ARRIVAL, **more)))
        number = self.staff.stop_pad(self.name, "A", "a dog")
        return self.alice.reservation(landing), number

    def passer_by(self):
        """Return a landing as its pilot has seen it, before a sensor has reported it."""
        self.clear(landing := self.alice.request_clearance(self.book(ARRIVAL)))
        report = dict(port=self.name, pad="A", lock=self.lock().number, time=now_ms())
        self.staff.submit(("landed", report))
        return landing


@pytest.fixture
def new_port(cluster, authority, alice):
    with contextlib.ExitStack() as stack:

        def make(**options):
            made = Port(cluster, authority, alice, **options)
            stack.enter_context(made.staff)
            return made

        yield make


@pytest.fixture
def port(new_port):
    return new_port()


def wait(alice, reservation, *story, **options):
    """Wait for a clearance. The story has each expected code, and what happens then."""
    steps = list(story)

    def on_status(status):
        if steps and status.code == steps[0][0]:
            steps.pop(0)[1](status)

    cleared = alice.wait_for_clearance(reservation, timeout=MINUTE, on_status=on_status, **options)
    assert not steps and cleared.cleared_until
    return cleared


def refused(code):
    return pytest.raises(perch.Refused, match=f"^{code}:")


def test_a_repeated_request_undoes_no_abort(alice, port):
    take_off = alice.request_clearance(port.book(DEPARTURE))
    alice.abort(take_off)
    for call in alice.request_clearance, alice.wait_for_clearance:
        with refused("version"):
            call(take_off)
        with pytest.raises(ValueError, match="valid state"):
            call(replace(take_off, state=""))
    assert alice.request_clearance(take_off.id).version == take_off.version + 1


def test_an_id_needs_no_evaluator(alice, port, without_evaluator):
    for movement, pad, name in (DEPARTURE, "A", "departure"), (ARRIVAL, "B", "arrival"):
        asked = without_evaluator.request_clearance(port.book(movement, pad).id)
        assert (asked.pad, asked.movement) == (pad, name)

    either = alice.reserve(port.name, "A", asked.end + MINUTE, MINUTE, aircraft=next(AIRCRAFT))
    for seen in either, either.id:
        with pytest.raises(ValueError, match="any movement"):
            without_evaluator.request_clearance(seen)
    assert alice.request_status(either).code == "none"
    asked = without_evaluator.request_clearance(either.id, movement="arrival")
    assert asked.movement == "arrival"


def test_a_go_around_by_id_needs_no_evaluator(alice, port, without_evaluator):
    landing, _ = port.approach()
    around = without_evaluator.go_around(landing.id)
    assert (around.pad, around.end, around.went_around) == ("A", landing.end, True)
    without_evaluator.end_flight(landing.id)


def test_a_take_off_waits_through_a_stop(alice, port):
    take_off = port.book(DEPARTURE)

    def release(status):
        (stop,) = status.stops
        assert "a dog" in status.text and stop.key == port.staff.key
        assert alice.request_status(take_off) == status
        port.staff.release_stop(port.name, "A", stop.number)

    wait(
        alice,
        take_off,
        ("waiting", lambda _: port.staff.stop_pad(port.name, "A", "a dog")),
        ("stopped", release),
        ("waiting", lambda _: port.clear(take_off)),
    )


@pytest.mark.parametrize("code", ["aborted", "reassigned"])
def test_a_stop_hides_no_decision_of_a_colleague(alice, port, code):
    take_off = port.book(DEPARTURE)

    def decide(_):
        number = port.staff.stop_pad(port.name, None, "a dog")
        if code == "aborted":
            alice.abort(take_off)
        else:
            spare = dict(version=take_off.version + 1, aircraft=next(AIRCRAFT))
            alice.submit(("reassign", dict(spare, reservation=bytes.fromhex(take_off.id))))
        port.staff.release_stop(port.name, None, number)

    with refused(code):
        wait(alice, take_off, ("waiting", decide))
    assert not alice.reservation(take_off).asked


def test_a_landing_follows_no_move_of_a_colleague(alice, port):
    landing, _ = port.approach()
    with refused("moved"):
        wait(alice, landing, ("stopped", lambda _: alice.divert(landing)))
    with refused("moved"):
        alice.request_clearance(landing)
    with refused("version"):
        alice.go_around(landing)
    present = alice.reservation(landing)
    assert present.pad == "B" and not present.asked


def test_a_request_undoes_no_go_around_of_a_colleague(alice, port):
    landing, _ = port.approach()
    with refused("moved"):
        wait(alice, landing, ("stopped", lambda _: alice.go_around(landing)))
    with refused("moved"):
        wait(alice, landing)
    with refused("version"):
        alice.request_clearance(landing)
    assert not alice.reservation(landing).asked


def test_a_wait_follows_only_its_own_go_around(alice, port):
    landing, number = port.approach()
    port.staff.release_stop(port.name, "A", number)
    first = alice.go_around(landing)
    second = alice.go_around(first)
    with refused("moved"):
        wait(alice, first)

    longer = dict(reservation=bytes.fromhex(second.id), end=ms_of("end", second.end + MINUTE))
    alice.submit(("extend", longer))  # this raises the version
    wait(alice, second, ("waiting", lambda _: port.clear(landing)))


def test_a_wait_names_the_lock_of_its_group(alice, new_port):
    port = new_port(group="G")
    first, _ = port.approach()
    alice.end_flight(first)
    landing = port.book(ARRIVAL, "B")

    def report_unused(status):
        assert (status.lock.pad, status.lock.reservation) == ("A", first.id)
        assert status.lock.withdrawn and status.lock.aircraft in status.text
        assert alice.request_status(landing) == status
        port.staff.unused(port.name, "A", status.lock.number)

    wait(alice, landing, ("locked", report_unused), ("waiting", lambda _: port.clear(landing)))


def test_an_aborted_take_off_stays_when_its_lock_is_unused(alice, port):
    port.clear(take_off := alice.request_clearance(port.book(DEPARTURE)))
    assert alice.abort(take_off).may_start
    port.staff.unused(port.name, "A", (lock := port.lock()).number, lock.aircraft)
    assert not alice.abort(take_off).may_start and not port.lock()


@pytest.mark.parametrize("is_vacated", [False, True])
def test_only_an_explicit_call_recalls_an_unidentified_landing(alice, port, is_vacated):
    landing = port.passer_by()
    if is_vacated:
        port.staff.vacated(port.name, "A")
    for call in alice.request_clearance, alice.go_around, alice.divert:
        with refused("version"):
            call(landing)
    for call in alice.request_clearance, alice.wait_for_clearance:
        with refused("landed"):
            call(landing.id)
    present = alice.reservation(landing)
    assert present.landed and present.unidentified and not present.emergency

    recalled = alice.recall_landing(landing)
    port.staff.vacated(port.name, "A")
    assert not wait(alice, recalled, ("waiting", lambda _: port.clear(landing))).landed


def test_a_landing_is_recalled_on_a_closed_pad(alice, port):
    landing = port.passer_by()
    port.staff.close_pad(port.name, "A", "ice")
    alice.recall_landing(landing)
    assert not alice.reservation(landing).landed


def test_a_colleagues_go_around_ends_the_policy(alice, port, new_port):
    """The wait reports its status just before it diverts."""
    landing, _ = port.approach(alternate_port=new_port().name, alternate_pad="B")
    port.staff.stop_pad(port.name, "B", "a cat")
    story = "stopped", lambda _: alice.go_around(landing)
    with refused("moved"):
        wait(alice, landing, story, divert_after=timedelta(0))
    present = alice.reservation(landing)
    assert present.port == port.name and not present.asked


def test_a_wait_without_an_evaluator_says_that_it_has_not_asked(port, without_evaluator):
    landing, statuses = port.book(ARRIVAL), []
    with pytest.raises(perch.NoAnswer):
        without_evaluator.wait_for_clearance(
            landing, timeout=timedelta(0), on_status=statuses.append
        )
    assert statuses[0].state == "none" and "request_clearance()" in statuses[0].text


def test_a_landing_asks_again_at_the_end_of_its_window(alice, port):
    landing, number = port.approach(length=25 * SECOND)
    cleared = wait(
        alice,
        landing,
        ("stopped", lambda _: port.staff.release_stop(port.name, "A", number)),
        ("waiting", lambda _: port.clear(landing)),
    )
    assert cleared.pad == "A" and cleared.end > landing.end + MINUTE


def test_a_go_around_is_repeated_after_a_clearance_but_ends_no_emergency(alice, port):
    port.clear(landing := alice.request_clearance(port.book(ARRIVAL)))
    around = alice.go_around(landing)
    assert (around.pad, around.end, around.state) == ("A", landing.end, "confirmed")
    with refused("version"):
        alice.end_flight(landing)

    emergency = alice.declare_emergency(landing)
    for call in alice.go_around, alice.divert, alice.end_flight:
        with refused("version"):
            call(around)
    assert alice.request_status(emergency).state == "open"

    story = ("waiting", lambda _: port.clear(landing))
    cleared = wait(alice, emergency, story, divert_after=timedelta(0))
    assert cleared.emergency and cleared.pad == "A"
    with refused("version"):
        alice.go_around(around)
    assert not alice.reservation(alice.go_around(emergency)).emergency


def test_an_emergency_needs_no_report_of_the_take_off(alice, port):
    take_off = port.book(DEPARTURE, aircraft="UNSEEN1")
    start = take_off.start + 60 * MINUTE
    fields = dict(port=port.name, pad="A", aircraft="UNSEEN1", movement=ARRIVAL)
    (done,) = alice.submit(("reserve", fields | window_of(start, 5 * MINUTE)))
    landing = done.reservation
    with refused("grounded"):  # alone, it is not due
        alice.declare_emergency(landing)
    assert alice.request_status(landing).state == "none"

    alice.submit(("join", dict(first=id_of(take_off), second=id_of(landing))))
    until(lambda: datetime.now(timezone.utc) > take_off.start + SECOND, 60, "it is due")
    emergency = alice.declare_emergency(landing, (port.name, "B"))
    assert (emergency.id, emergency.pad) == (landing.id, "B")
    assert alice.reservation(landing).emergency


def test_an_overtaken_emergency_fails_loudly(cluster, alice, port):
    landing, _ = port.approach()

    def overtake(name, _):
        if name == "window_proof":  # the proof of the landing is on its way
            alice.declare_emergency(landing)

    with (
        LyingEvaluator(cluster, overtake) as slow,
        client_of(cluster, "alice", evaluator=slow.option[1]) as pilot,
        pytest.raises(perch.NotAsDeclared) as error,
    ):
        pilot.declare_emergency(landing, (port.name, "B"))
    assert error.value.landing.pad == "A" and error.value.landing.emergency


def test_a_flight_that_changes_during_its_end_is_refused_at_once(cluster, alice, port):
    landing = alice.request_clearance(port.book(ARRIVAL))

    def overtake(name, _):
        if name == "window_proof":
            port.clear(landing)

    with (
        LyingEvaluator(cluster, overtake) as slow,
        client_of(cluster, "alice", evaluator=slow.option[1]) as pilot,
        refused("version"),
    ):
        until(lambda: datetime.now(timezone.utc) > landing.start, 60, "the window begins")
        pilot.end_flight(landing.id)
    assert [name for name, _ in slow.heard].count("window_query") == 1


def test_an_emergency_insists_on_a_pad_that_has_just_been_closed(alice, port):
    landing, _ = port.approach()
    port.staff.close_pad(port.name, "B", "ice")
    assert alice.declare_emergency(landing, (port.name, "B"), insists=True).pad == "B"
    assert alice.reservation(landing).insists


def test_a_wait_goes_on_in_an_emergency_without_a_diversion(alice, port):
    landing, number = port.approach()
    emergency = alice.declare_emergency(landing)
    with pytest.raises(perch.NoAnswer):
        alice.wait_for_clearance(emergency, divert_after=timedelta(0), timeout=SECOND / 2)

    def declare_again(_):
        alice.declare_emergency(landing)
        port.staff.release_stop(port.name, "A", number)

    story = ("stopped", declare_again), ("waiting", lambda _: port.clear(landing))
    cleared = wait(alice, landing, *story)
    assert cleared.emergency and cleared.pad == "A"


def test_the_end_of_a_flight_ends_its_wait(alice, port):
    landing, _ = port.approach()
    with refused("ended"):
        wait(alice, landing, ("stopped", lambda _: alice.end_flight(landing)))


def test_without_a_policy_a_landing_waits_for_its_own_pad(alice, port):
    landing, _ = port.approach()
    with pytest.raises(perch.NoAnswer, match="may still be open"):
        alice.wait_for_clearance(landing, timeout=SECOND / 2)
    assert alice.reservation(landing).pad == "A"


def test_a_policy_diverts_to_another_pad_and_then_to_the_alternate(alice, port, new_port):
    other, places = new_port(), []
    landing, _ = port.approach(alternate_port=other.name, alternate_pad="B")

    def on_divert(moved):
        places.append((moved.port, moved.pad))
        if moved.port == port.name:
            port.staff.stop_pad(port.name, "B", "a cat")

    def on_status(status):
        if status.code == "waiting" and len(places) == 2:
            other.clear(landing)

    options = dict(divert_after=timedelta(0), on_divert=on_divert, on_status=on_status)
    cleared = alice.wait_for_clearance(landing, timeout=MINUTE, **options)
    assert places == [(port.name, "B"), (other.name, "B")] and cleared.port == other.name


def test_a_diversion_takes_the_earliest_window(alice, port):
    landing, _ = port.approach()
    taken = port.book(ARRIVAL, "B")
    moved = alice.divert(landing)
    assert (moved.pad, moved.start) == ("B", taken.end)


def test_a_diversion_stays_within_the_price_limit(alice, port, new_port):
    (landing, _), other = port.approach(), new_port()
    fee = dict(port=other.name, name="fee", formula="100", currency="JPY")
    other.staff.submit(("set_price", fee))

    for limit in None, perch.Price(99, "JPY"), perch.Price(100, "EUR"):
        with refused("no_place"):
            alice.divert(landing, (other.name, "A"), price_max=limit)
    assert alice.reservation(landing) == landing
    moved = alice.divert(landing, (other.name, "A"), price_max=perch.Price(100, "JPY", 100))
    assert moved.port == other.name


def test_a_diversion_at_the_same_port_keeps_its_hourly_price(alice, port):
    landing, _ = port.approach()
    fee = dict(port=port.name, name="fee", pad="B", formula="100", currency="JPY")
    port.staff.submit(("set_price", fee))
    with refused("no_place"):
        alice.divert(landing, price_max=perch.Price(99, "JPY"))
    assert alice.divert(landing, price_max=perch.Price(100, "JPY")).pad == "B"


def test_the_booking_has_signed_the_price_of_its_alternate(alice, port, new_port):
    other = new_port()
    fee = dict(port=other.name, name="fee", formula="100", currency="JPY")
    other.staff.submit(("set_price", fee))
    limits = dict(alternate_price_max=100, alternate_hourly_max=100, alternate_currency="JPY")
    landing, _ = port.approach(alternate_port=other.name, alternate_pad="B", **limits)
    port.staff.stop_pad(port.name, "B", "a cat")
    moved = alice.divert(landing)
    assert (moved.port, moved.pad) == (other.name, "B")


@pytest.mark.parametrize("lie", ["no_quote", "expensive", "no_result", "other_details"])
def test_one_evaluator_forbids_no_diversion(cluster, port, lie):
    landing, _ = port.approach()

    def falsify(name, answer):
        if name == "quote_answer" and lie == "no_quote":
            answer["quote"] = []
        if name == "quote_answer" and lie == "expensive":
            answer["quote"][0] |= dict(price=1, currency="JPY")
        if name == "simulate" and lie in ("no_result", "other_details"):
            receipt = unpack("receipt", answer["receipt"])
            details = pack("detail_fact", port=port.name, pad="B", aircraft="JA1", state=2)
            ops = [] if lie == "no_result" else [{"code": 0, "details": details}]
            answer["receipt"] = pack("receipt", **receipt | {"ops": ops})

    with (
        LyingEvaluator(cluster, falsify) as faulty,
        client_of(cluster, "alice", evaluator=faulty.option[1]) as client,
        refused("no_place"),
    ):
        client.divert(landing)

    honest = "{key}@{request}".format(**cluster.json["evaluator"])
    with (
        LyingEvaluator(cluster, falsify) as faulty,
        client_of(cluster, "alice", evaluator=[faulty.option[1], honest]) as client,
    ):
        assert client.divert(landing).pad == "B"
    assert "simulate_query" in dict(faulty.heard)


def test_no_diversion_to_a_group_whose_lock_waits_for_its_port(alice, port, new_port):
    (landing, _), other = port.approach(), new_port(group="G")
    alice.end_flight(other.approach()[0])
    with refused("no_place"):
        alice.divert(landing, (other.name, "B"))
    other.staff.unused(other.name, "A", other.lock().number)
    assert alice.divert(landing, (other.name, "B")).port == other.name


def test_closures_and_stops_end_one_by_one(alice, port):
    repair = port.staff.close_pad(port.name, "A", "repair")
    wind = port.staff.close_pad(port.name, None, "wind")
    stop = port.staff.stop_pad(port.name, "B", "a dog")
    port.staff.open_pad(port.name, None, wind)

    a, b = alice.pads(port.name)
    assert [(each.number, each.reason, each.end) for each in a.closures] == [
        (repair, "repair", None)
    ]
    assert (a.stops, b.closures, [each.number for each in b.stops]) == ([], [], [stop])
    with pytest.raises(ValueError, match="None for all pads"):
        port.staff.release_stop(port.name, "", stop)


def test_a_pad_has_its_position_in_degrees(port):
    place = dict(port=port.name, latitude=561_000_000, longitude=1_094_999_990)
    port.staff.submit(
        ("set_location", place), ("set_pad_position", dict(place, pad="B", elevation=9975))
    )

    a, b = port.staff.pads(port.name)
    assert (a.position, b.position) == (None, perch.Position(-33.9, -70.500001, -2.5))


def test_an_older_network_is_named_with_its_cure():
    with Cluster(nodes=1, protocol=2) as cluster, client_of(cluster, "alice") as alice:
        start = datetime.now(timezone.utc) + 60 * MINUTE
        made = alice.reserve("haneda", "A", start, MINUTE, aircraft="JA1")
        with pytest.raises(perch.Refused, match="may start.*version 2.*upgrade.md"):
            alice.abort(made)

        changes = alice.changes()
        named = {"reservation": bytes.fromhex(made.id), "nonce": 7}
        alice.submit(("request_clearance_v2", named), ("abort_take_off_v2", named))
        causes = [(each.cause, each.nonce) for each in itertools.islice(changes, 2)]
        assert causes == [("request_clearance", 7), ("abort_take_off", 7)]

        with client_of(cluster, "haneda") as staff:
            report = dict(port="haneda", pad="B", aircraft="JA2", time=now_ms())
            assert staff.submit(("landed_v2", report))[0].name == "landed"
