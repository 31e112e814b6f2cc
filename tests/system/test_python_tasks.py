"""tests/system/test_python_tasks.py -- perch.Controller and its example, without a network.

The tests give a port's state to the rules of perch/tasks.py, to a controller without
threads, and to the example. test_python_controller.py has the tests with a network.
"""

# test: ci seconds=3

import contextlib
import math
import os
import runpy
import time
from unittest import mock

import pytest

import perch
from cluster import ROOT
from perch import Clearance, Occupant, Request, Unreported, tasks
from perch.evaluator import Timetable
from perch.places import obstacle_of
from perch.records import (
    AIRBORNE,
    ARRIVAL,
    CLEARED,
    CONFIRMED,
    CONTINGENT,
    DEPARTURE,
    EMERGENCY,
    INSISTS,
    OCCUPIED,
    SEEN,
    UNIDENTIFIED,
)
from perch.values import time_of

EXAMPLE = ROOT / "schemas/examples/controller.py"
NOW, MINUTE_MS = 10**12, 60_000
STOPS = [dict(number=1, key=bytes(32), reason="a dog", since=NOW)]

# ---- the rules ----


def record(aircraft, pad="A", **fields):
    return {
        "id": aircraft.encode().ljust(15) + bytes([fields.get("movement", ARRIVAL)]),
        **dict(aircraft=aircraft, pad=pad, movement=ARRIVAL, state=CONFIRMED, tier=0, flags=0),
        **dict(start=NOW - MINUTE_MS, end=NOW + 5 * MINUTE_MS, asked=NOW, until=0, version=1),
        **dict(nonce=1, operator_key=b"alice"),
        **fields,
    }


def locking(booking, **fields):
    """Return the booking with the lock that table_of() puts on its present pad."""
    lock = {name: booking[name] for name in ("pad", "aircraft", "operator_key", "movement")}
    lock |= dict(number=1, first=1, reservation=booking["id"], withdrawn=0, unseen=0)
    return booking | {"lock": lock | {"until": NOW + MINUTE_MS} | fields}


def cleared(aircraft, number=1, **fields):
    booking = record(aircraft, **dict(state=CLEARED, asked=0, until=NOW + MINUTE_MS) | fields)
    return locking(booking, number=number, first=number, until=booking["until"])


def withdrawn(aircraft, at=NOW - 1, **fields):
    return locking(record(aircraft, **{"asked": 0} | fields), withdrawn=at)


def emergency(aircraft, pad="A", flags=SEEN, **fields):
    return record(aircraft, pad, state=CONTINGENT, flags=AIRBORNE | EMERGENCY | flags, **fields)


def descending(declared, left_ms=MINUTE_MS, **lock):
    """Return an emergency that has its clearance."""
    until, unseen = NOW + left_ms, int(not declared["flags"] & SEEN)
    return locking(declared | dict(state=CLEARED, until=until), until=until, unseen=unseen, **lock)


def passer_by(aircraft):
    """Return a landing whose report is only a sensor's."""
    return withdrawn(aircraft, state=OCCUPIED, flags=UNIDENTIFIED)


def table_of(*records, **pad_a):
    """Pads A and B are in one group."""
    pad = dict(open=1, blocked=0, closures=[], stops=[], unusable_until=0, incursions=0, reports=0)
    pad["standing"], pad["position"] = [], []
    pads = [
        pad | dict(name="A", group="AB") | pad_a,
        pad | dict(name="B", group="AB"),
        pad | dict(name="C", group="C"),
    ]
    locks = [each["lock"] for each in records if "lock" in each]
    for each in pads:
        each["lock"] = [lock for lock in locks if lock["pad"] == each["name"]]
    port = {"pads": pads, "version": 4, "controller": b"the port"}
    return Timetable(1, port, {each["id"]: each for each in records}, b"")


def kinds_of(found):
    return [(type(each), each.aircraft) for each in found]


def found_in(*records, now=NOW, pending=(), **pad_a):
    return tasks.PortState(table_of(*records, **pad_a), now).tasks((), pending)


def tasks_of(*records, **more):
    """Return each task's class and aircraft."""
    return kinds_of(found_in(*records, **more))


def test_a_lock_holds_its_pad_group():
    others = record("Y", "B"), record("Z", "C")
    assert tasks_of(cleared("X"), *others) == [(Clearance, "X"), (Request, "Z")]
    assert tasks_of(withdrawn("X"), *others) == [(Unreported, "X"), (Request, "Z")]
    assert tasks_of(withdrawn("X"), emergency("Y", "B")) == [(Unreported, "X")]
    assert tasks_of(*others, pending=["A"]) == [(Request, "Z")]


@pytest.mark.parametrize("metres", [2, 9.9, 10.1])
def test_pads_less_than_10_m_apart_count_as_one_group(metres):
    table = table_of(cleared("X"), record("Z", "C"))
    for pad, north in zip(table.port["pads"][1:], (0, round(metres / 0.0111195)), strict=True):
        pad["position"] = [dict(latitude=1_250_000_000 + north, longitude=3_190_000_000)]
    found = kinds_of(tasks.PortState(table, NOW).tasks((), ()))
    assert found == [(Clearance, "X"), (Request, "Z")][: 1 + (metres > 10)]


def test_a_landing_renews_the_withdrawn_lock_of_its_aircraft():
    again = record("X", id=b"another landing")
    assert tasks_of(withdrawn("X"), again) == [(Unreported, "X"), (Request, "X")]
    assert tasks_of(withdrawn("X", asked=NOW)) == [(Unreported, "X"), (Request, "X")]
    for locked, asking in (
        (cleared("X"), again),
        (withdrawn("X", movement=DEPARTURE), again),
        (withdrawn("X"), again | {"operator_key": b"bob"}),
        (withdrawn("X"), again | {"pad": "B"}),
        (withdrawn("X", movement=DEPARTURE), again | {"movement": DEPARTURE}),
    ):
        assert (Request, "X") not in tasks_of(locked, asking)


def test_only_a_lock_gives_an_order():
    assert tasks_of(record("X", state=CLEARED, asked=0, until=NOW + MINUTE_MS)) == []


def test_an_order_outlasts_a_new_key_of_its_operator():
    assert tasks_of(cleared("X") | {"operator_key": b"new"}) == [(Clearance, "X")]


def test_a_lock_outlasts_its_reservation():
    table = table_of(withdrawn("X"), record("Y", "B"))
    del table.records[record("X")["id"]]
    assert kinds_of(tasks.PortState(table, NOW).tasks((), ())) == [(Unreported, "X")]


def test_no_landing_on_an_occupied_pad():
    stay = record("X", state=OCCUPIED, asked=0)
    take_off = record("X", movement=DEPARTURE, asked=0)
    assert tasks_of(stay) == [(Occupant, "X")]
    assert tasks_of(stay, take_off) == []
    assert tasks_of(stay, take_off, record("Y")) == [(Occupant, "X")]
    assert tasks_of(stay, take_off | {"asked": NOW}) == [(Request, "X")]
    assert tasks_of(record("Y"), blocked=1) == [(Occupant, "")]
    placed = [{"aircraft": "Z", "by_person": 1}]
    assert tasks_of(record("Y"), standing=placed) == [(Occupant, "Z")]


@pytest.mark.parametrize(
    "fields",
    [
        dict(movement=DEPARTURE, asked=NOW - 2 * MINUTE_MS),
        dict(start=NOW + 1),
        dict(end=NOW + tasks.MARGIN_MS),
        dict(state=CONTINGENT, flags=AIRBORNE),
    ],
)
def test_some_requests_are_no_task(fields):
    assert tasks_of(record("X", **fields)) == []


@pytest.mark.parametrize(
    "others, pad", [((), dict(blocked=1)), ([record("Y", state=OCCUPIED, asked=0)], {})]
)
def test_an_intruder_ends_a_landing(others, pad):
    assert tasks_of(cleared("X"), *others, **pad) == [(Unreported, "X")]


def test_the_aircraft_on_a_blocked_pad_may_leave():
    stay, take_off = record("X", state=OCCUPIED, asked=0), record("X", movement=DEPARTURE)
    assert tasks_of(stay, take_off, blocked=1) == [(Request, "X"), (Occupant, "X")]
    assert tasks_of(stay, cleared("X", movement=DEPARTURE), blocked=1) == [(Clearance, "X")]


def test_a_landing_that_moves_has_a_lock_on_each_pad():
    left = withdrawn("X") | {"id": b"the same id would hide it"}
    for pad in "BC":
        assert tasks_of(left, cleared("X", pad=pad)) == [(Unreported, "X"), (Clearance, "X")]


def test_two_locks_in_a_merged_group_give_no_order():
    both = cleared("X"), cleared("Z", pad="C")
    assert {kind for kind, _ in tasks_of(*both)} == {Clearance}
    assert {kind for kind, _ in tasks_of(*both, group="C")} == {Unreported}


def test_the_lock_of_an_unidentified_landing_runs_out():
    both = passer_by("X"), record("Y", "B")
    assert tasks_of(*both) == [(Occupant, "X")]
    assert tasks_of(*both, now=NOW + MINUTE_MS) == [(Unreported, "X")]
    recalled = withdrawn("X", asked=NOW, flags=AIRBORNE)
    assert tasks_of(recalled, blocked=1) == [(Unreported, "X"), (Occupant, "")]


def test_seen_emergencies_go_first_and_then_unseen_ones():
    take_off, landing = record("V", movement=DEPARTURE, asked=NOW - 3), record("W", asked=NOW - 2)
    found = tasks_of(take_off, landing, emergency("X", "B", 0, asked=NOW - 1), emergency("Y", "C"))
    assert found == [(Request, each) for each in "YXWV"]


def test_a_group_waits_only_for_a_seen_emergency_that_can_land():
    both = emergency("X"), record("Y", "B")
    assert tasks_of(*both) == [(Request, "X")]
    assert tasks_of(*both, stops=STOPS) == [(Request, "Y")]
    assert tasks_of(emergency("X"), emergency("Y", "B", 0)) == [(Request, "X")]
    assert len(tasks_of(emergency("X"), record("X", "B", id=b"1", operator_key=b"bob"))) == 1


def test_unseen_emergencies_of_an_operator_get_one_group():
    first, second = descending(emergency("X", flags=0)), emergency("Y", "C", 0)
    assert (Request, "Y") not in tasks_of(first, second)
    assert (Request, "Y") in tasks_of(first, second | {"operator_key": b"bob"})
    assert (Request, "Y") in tasks_of(first, emergency("Y", "C"))


def test_an_emergency_is_renewed_before_its_order_ends():
    (clearance,) = found_in(descending(emergency("X")))
    ending = descending(emergency("X"), tasks.RENEW_MS - 1)
    renewal, same = found_in(ending)
    assert renewal.is_renewal and same == clearance
    assert found_in(descending(emergency("X"), number=2)) == [clearance]

    assert found_in(ending | {"end": ending["until"]}) == [clearance]
    assert tasks_of(cleared("X", until=ending["until"])) == [(Clearance, "X")]


def test_an_unseen_emergency_is_not_renewed_while_a_seen_one_waits():
    ending = descending(emergency("X", flags=0), tasks.RENEW_MS - 1)
    assert tasks_of(ending, record("Y", "B")) == [(Request, "X"), (Clearance, "X")]
    assert tasks_of(ending, emergency("Y", "B")) == [(Clearance, "X")]


def test_a_seen_emergency_ends_a_take_off_in_its_group():
    take_off = cleared("X", movement=DEPARTURE)
    for harmless in emergency("Z", "C"), emergency("Y", "B", 0), emergency("Y"):
        assert (Clearance, "X") in tasks_of(take_off, harmless)
    assert tasks_of(take_off, emergency("Y", "B")) == [(Unreported, "X")]


def test_the_aircraft_on_the_pad_leaves_before_an_emergency():
    stay, take_off = record("Y", state=OCCUPIED, asked=0), record("Y", movement=DEPARTURE)
    assert (Request, "Y") in tasks_of(emergency("X"), stay, take_off)
    assert (Request, "Y") not in tasks_of(emergency("X", "B"), stay, take_off)


def test_a_landing_goes_on_beside_an_emergency():
    assert tasks_of(cleared("X"), emergency("Y", "B")) == [(Clearance, "X")]


def test_the_newest_alarm_comes_first():
    stop, declared = withdrawn("X", NOW - 1), emergency("Z", "C")
    assert tasks_of(stop, declared) == [(Request, "Z"), (Unreported, "X")]
    assert tasks_of(stop, declared | {"asked": NOW - 2}) == [(Unreported, "X"), (Request, "Z")]
    assert tasks_of(cleared("X"), declared) == [(Request, "Z"), (Clearance, "X")]
    assert tasks_of(stop, withdrawn("Z", NOW, pad="C")) == [(Unreported, "Z"), (Unreported, "X")]


def test_only_a_pilot_who_insists_overrules_an_earlier_closure():
    def found(flags, asked=NOW, **pad_a):
        declared = emergency("X", flags=flags, asked=asked)
        return [each.is_closed for each in found_in(declared, **pad_a)]

    closures = [{"from": NOW - 2, "until": NOW + 1}]
    assert found(INSISTS) == [False] and found(INSISTS, NOW - 1, closures=closures) == [True]
    assert found(0, closures=closures) == found(INSISTS, NOW - 2, closures=closures) == []
    assert found(INSISTS, stops=STOPS) == []
    assert found(0, unusable_until=NOW + 1) == [False]


def test_a_take_off_needs_a_request_from_after_the_release():
    for asked, found in (NOW - 2, []), (NOW, [(Request, "X")]):
        take_off = record("X", movement=DEPARTURE, asked=asked)
        assert tasks_of(take_off, unusable_until=NOW - 1) == found


# ---- the answers ----


@pytest.fixture
def starting(monkeypatch):
    """A controller without threads and without a network, before its first read."""
    for name in "Client", "Heartbeats", "Controller._start":
        monkeypatch.setattr(f"perch.controller.{name}", mock.Mock())
    monkeypatch.setattr("perch.controller.now_ms", lambda: NOW)
    controller = perch.Controller("", "", None, "naha")
    controller._heartbeats.configure_mock(until=math.inf, clock_error_ms=0)
    return controller


@pytest.fixture
def offline(starting):
    """That controller serves an empty port."""
    starting._announced = "ready"
    read(starting)
    return starting


def read(controller, *records, **pad_a):
    """Let the controller read this state, and return its tasks."""
    controller._evaluators.retry.return_value = table_of(*records, **pad_a)
    controller._read_port()
    return controller.tasks()


def sent(controller, *fields):
    """Deliver the waiting answers. Return the name of each operation, with these fields."""
    submit = controller._client.submit
    submit.reset_mock()
    for answer in [each for each in controller._answers if not each.is_sent]:
        controller._deliver(answer)
    operations = [call.args[0] for call in submit.call_args_list]
    return [(name, *map(its.get, fields)) if fields else name for name, its in operations]


def test_a_sensor_cannot_free_a_pad_that_the_staff_call_occupied(offline, caplog):
    placed = [{"aircraft": "Z", "time": NOW, "by_person": 1}]
    assert obstacle_of(table_of(standing=placed), "A", NOW) == "pad_busy"
    (occupant,) = read(offline, record("Y"), standing=placed)
    offline.vacated(occupant)
    offline.vacated(occupant)
    assert sent(offline) == [] and caplog.text.count("by_person=True") == 1


def lose_ledger(controller):
    controller._read_at -= perch.controller.CURRENT_S


def test_a_new_controller_starts_from_the_locks(starting):
    """The former controller may have ended the order of the take-off."""
    records = cleared("X", movement=DEPARTURE), cleared("Z", pad="C")
    assert read(starting, *records) == [] and sent(starting) == []
    starting._announced = "ready"
    assert kinds_of(read(starting, *records)) == [(Unreported, "X"), (Clearance, "Z")]
    assert sent(starting) == ["revoke"]


@pytest.mark.parametrize(
    "cause",
    [
        dict(unusable_until=NOW + 1),
        dict(closures=[{"from": NOW, "until": NOW + 1}]),
        dict(blocked=1, incursions=1),
    ],
)
@pytest.mark.parametrize("movement", [ARRIVAL, DEPARTURE])
def test_an_order_that_has_ended_never_returns(offline, movement, cause):
    own = cleared("X", movement=movement)
    assert kinds_of(read(offline, own)) == [(Clearance, "X")]
    for pad in cause, {}:  # the first `revoke` is lost
        assert kinds_of(read(offline, own, **pad)) == [(Unreported, "X")]
        assert sent(offline) == ["revoke"]
    assert kinds_of(read(offline, cleared("X", 2, movement=movement))) == [(Clearance, "X")]


def test_without_the_ledger_only_a_landing_goes_on(offline):
    records = cleared("X", movement=DEPARTURE), cleared("Z", pad="C")
    read(offline, *records)
    lose_ledger(offline)
    for found in offline.tasks(), read(offline, *records):
        assert kinds_of(found) == [(Unreported, "X"), (Clearance, "Z")]

    read(offline, record("Y", "C"))
    lose_ledger(offline)
    assert offline.tasks() == []


def test_no_revoke_without_a_current_read(offline):
    (clearance,) = read(offline, cleared("X"))
    lose_ledger(offline)
    offline.revoke(clearance)
    assert sent(offline) == [] and kinds_of(offline.tasks()) == [(Unreported, "X")]
    read(offline, cleared("X"))
    assert sent(offline) == ["revoke"]


def test_a_button_stops_a_pad_without_the_ledger(offline):
    read(offline, cleared("X"))
    lose_ledger(offline)
    for _ in range(2):
        offline.stop_pad("A")
    assert kinds_of(offline.tasks()) == [(Unreported, "X")]
    refusals = (perch.Refused(code, "") for code in ("expired", "role"))
    for failure in perch.NoAnswer("down"), *refusals, None:
        offline._client.submit.side_effect = failure
        assert sent(offline) == ["stop_pad"]
    assert sent(offline) == []
    with pytest.raises(ValueError, match="no pad"):
        offline.stop_pad("Z")


def test_a_refused_stop_holds_but_is_repeated_only_every_few_seconds(offline, monkeypatch):
    _, other = read(offline, record("X"), record("Z", "C"))
    offline.stop_pad("A")
    offline.clear(other)
    offline._client.submit.side_effect = perch.Refused("role", "")
    began, tries = time.monotonic(), []
    for tick in range(1200):  # 10 minutes
        monkeypatch.setattr("time.monotonic", lambda at=began + tick / 2: at)
        if answer := offline._next_answer():
            offline._deliver(answer)
            tries.append(answer.name)
    assert tries[:2] == ["stop_pad", "clear"] and 60 < len(tries) < 90

    assert read(offline, record("X")) == [] and not offline._next_answer()
    offline.stop_pad("A")
    assert offline._next_answer().name == "stop_pad"


def test_an_older_network_gets_no_clearance(offline):
    offline._evaluators.retry.return_value.port["version"] = 0
    with pytest.raises(perch.PerchError, match="raise the version"):
        offline._read_port()


def test_a_clearance_ends_before_a_planned_closure(offline):
    closures = [{"from": NOW + MINUTE_MS, "until": NOW + 2 * MINUTE_MS}]
    offline.clear(*read(offline, emergency("X"), closures=closures))
    assert sent(offline, "until") == [("clear", NOW + MINUTE_MS)]


def test_a_renewal_interrupts_no_order(offline):
    renewal, clearance = read(offline, descending(emergency("X"), tasks.RENEW_MS - 1))
    offline.clear(renewal)
    assert offline.tasks() == [clearance] and sent(offline) == ["clear"]
    read(offline, descending(emergency("X"), number=2))
    offline.moved(clearance)
    assert sent(offline, "lock") == [("landed", 1)]


def test_a_measured_movement_keeps_its_clearance(offline):
    offline.moved(*read(offline, cleared("X")))
    assert read(offline, cleared("X"), open=0) == []
    assert sent(offline) == ["landed"]


def test_a_report_is_sent_until_the_pad_has_counted_it(offline):
    (clearance,) = read(offline, cleared("X"), reports=7)
    for _ in range(2):
        offline.moved(clearance, at=time_of(NOW - 1), identified=True)
    assert sent(offline, "sequence", "time", "identified") == [("landed", 8, NOW - 1, 1)]

    for reports in 7, 5:  # the transaction is lost, and then the ledger is restored
        assert read(offline, cleared("X"), reports=reports) == []
        assert sent(offline, "sequence") == [("landed", reports + 1)]
    read(offline, reports=6)
    assert offline._answers == []


def test_an_old_task_ends_no_newer_lock(offline):
    (clearance,) = read(offline, cleared("X"))
    (unreported,) = read(offline, withdrawn("X"))
    assert kinds_of(read(offline, cleared("X", 2))) == [(Clearance, "X")]
    offline.moved(clearance), offline.revoke(clearance), offline.stayed(unreported)
    assert sent(offline) == [] and kinds_of(offline.tasks()) == [(Clearance, "X")]


@pytest.mark.parametrize("movement, on_pad", [(DEPARTURE, "X"), (ARRIVAL, "")])
def test_an_unused_lock_ends_with_its_present_number(offline, movement, on_pad):
    own = locking(record("X", movement=movement, asked=0), number=3, withdrawn=NOW)
    offline.stayed(*read(offline, own))
    assert offline.tasks() == []
    assert sent(offline, "lock", "aircraft") == [("unused", 3, on_pad)]


def test_a_clearance_that_expires_is_neither_revoked_nor_unused(offline):
    ending = cleared("X", until=NOW + tasks.MARGIN_MS)
    offline.stayed(*read(offline, ending))
    assert read(offline, ending, record("Y", "B"), open=0) == [] and sent(offline) == []


@pytest.mark.parametrize("own, pad", [(passer_by("X"), {}), (withdrawn("X"), {"blocked": 1})])
def test_an_unidentified_object_is_reported_once(offline, monkeypatch, own, pad):
    (clearance,) = read(offline, cleared("X"))
    offline.moved(clearance)
    assert sent(offline, "identified") == [("landed", 0)]

    read(offline, own, reports=1, **pad)
    offline.moved(clearance)
    assert sent(offline) == [] and offline.tasks() == []
    monkeypatch.setattr("perch.controller.now_ms", lambda: NOW + MINUTE_MS)
    offline.moved(clearance)
    assert sent(offline) == ["unused"]


@pytest.mark.parametrize("movement, name", [(ARRIVAL, "landed"), (DEPARTURE, "departed")])
def test_a_movement_is_reported_once_after_the_staff_have_ended_its_lock(offline, movement, name):
    (unreported,) = read(offline, withdrawn("X", movement=movement))
    unlocked = record("X", movement=movement, asked=0)
    for reports, wanted in (0, [(name, 1)]), (1, []):
        read(offline, unlocked, reports=reports)
        offline.moved(unreported, identified=True)
        assert sent(offline, "sequence") == wanted


def test_a_movement_that_the_staff_have_reported_is_not_repeated(offline):
    for task in read(offline, cleared("X"), cleared("Z", pad="C", movement=DEPARTURE)):
        read(offline, record("X", state=OCCUPIED, asked=0))
        offline.moved(task, identified=True)
    assert sent(offline) == []


@pytest.mark.parametrize("answer", [perch.Controller.moved, perch.Controller.stayed])
def test_no_unused_overtakes_the_former_controllers_landing(offline, answer):
    offline._leased_at = time.monotonic()
    over = locking(record("X", asked=0), withdrawn=NOW - 1, until=NOW - 1)
    (unreported,) = read(offline, over, blocked=1)
    for leased_s, wanted in (1, []), (59, []), (64, ["unused"]):
        offline._leased_at = time.monotonic() - leased_s
        answer(offline, unreported)
        assert sent(offline) == wanted


def test_a_new_controller_frees_an_empty_pad_at_once(offline):
    offline._leased_at = time.monotonic()
    offline.stayed(*read(offline, withdrawn("X")))
    assert sent(offline) == ["unused"]


def test_a_late_report_of_a_take_off_frees_no_pad(offline):
    stay = record("X", state=OCCUPIED, asked=0)
    offline.moved(*read(offline, stay, withdrawn("X", movement=DEPARTURE)))
    assert sent(offline) == ["departed"]
    assert read(offline, stay, reports=1) == [Occupant("A", "X")]


def test_an_answer_waits_for_a_read_that_began_after_its_delivery(offline):
    """Otherwise an older state would show the request again, beside its clearance."""

    def deliver_meanwhile(*_):
        sent(offline)
        return table_of(record("X"))

    offline.clear(*read(offline, record("X")))
    offline._evaluators.retry.side_effect = deliver_meanwhile
    assert read(offline) == []


def test_a_postponed_report_holds_only_its_group(offline):
    unreported, request = read(offline, withdrawn("X"), record("Y", "B"), record("Z", "C"))
    offline.postpone(unreported)
    assert offline.tasks() == [request]
    next_stop = locking(record("X", asked=0), number=2, first=2, withdrawn=NOW)
    assert kinds_of(read(offline, next_stop)) == [(Unreported, "X")]


def test_a_port_without_a_usable_pad_is_not_ready(offline):
    for pad in offline._table.port["pads"]:
        assert offline._find_cause() == "ready"
        pad["stops"] = STOPS
    assert offline._find_cause() == "pads"


def test_a_port_without_its_attendant_is_not_ready(offline):
    waiting = record("X", asked=NOW - MINUTE_MS)
    for way_out in lambda: read(offline), lambda: offline.postpone(request):
        (request,) = read(offline, waiting)
        assert offline._find_cause() == "ready"
        offline._answered_at = time.monotonic() - 60
        assert offline.tasks() == [request] and offline._find_cause() == "pads"
        way_out()
        assert offline._find_cause() == "ready"


def test_a_long_movement_leaves_the_port_ready(offline):
    read(offline, cleared("X"), record("Y", "B", asked=NOW - MINUTE_MS))
    offline._answered_at = time.monotonic() - 60
    assert kinds_of(offline.tasks()) == [(Clearance, "X")] and offline._find_cause() == "ready"


# ---- the example ----


@pytest.fixture
def attend(monkeypatch):
    """Return a function that runs the example, and a function that types a line."""
    near, far = os.pipe()

    def run(controller):
        monkeypatch.setattr("perch.Controller", lambda *_: contextlib.nullcontext(controller))
        runpy.run_path(str(EXAMPLE))

    with open(near) as keyboard, open(far, "w") as keys:
        monkeypatch.setattr("sys.stdin", keyboard)
        monkeypatch.setattr("sys.argv", 5 * [""])
        yield run, lambda line: print(line, file=keys, flush=True)


def test_a_slow_attendant_keeps_the_heartbeat_going(attend, capsys):
    task, controller, (run, _) = Occupant("A", "X"), mock.Mock(), attend
    controller.next_task.side_effect = task, KeyboardInterrupt
    controller.tasks.side_effect = [task], [task], []
    run(controller)
    assert "out of date" in capsys.readouterr().out and not controller.vacated.called


def test_an_emergency_interrupts_a_question_without_its_answer(attend, capsys):
    old, new = Occupant("A", "X"), Request("", "C", "Z", True, True, time_of(NOW))
    controller, (run, type_line) = mock.Mock(), attend

    def present():
        yield from ([old], [new, old])
        type_line("y")  # meant for the old question
        yield from ([new, old], [new, old], [old])

    controller.next_task.side_effect = old, new, KeyboardInterrupt
    controller.tasks.side_effect = present()
    run(controller)
    assert "EMERGENCY" in capsys.readouterr().out
    assert not controller.clear.called and not controller.vacated.called


def test_every_stop_is_shown_at_once(attend, capsys):
    both, controller = [Unreported("", pad, pad + "1", False, 1) for pad in "AC"], mock.Mock()
    controller.next_task.side_effect = both[0], KeyboardInterrupt
    controller.tasks.side_effect = both, both, []
    attend[0](controller)
    assert capsys.readouterr().out.count("STOP C1") == 1


def test_the_attendant_can_leave_a_report_for_later(attend):
    task, controller, (run, type_line) = Unreported("", "A", "X", True, 1), mock.Mock(), attend
    controller.next_task.side_effect = task, KeyboardInterrupt
    controller.tasks.side_effect = [task], []
    type_line("?")
    run(controller)
    controller.postpone.assert_called_once_with(task)


def test_a_take_off_is_asked_with_the_time_of_its_request(attend, capsys):
    task, controller = Request("", "A", "X", False, False, time_of(NOW)), mock.Mock()
    controller.next_task.side_effect = task, KeyboardInterrupt
    controller.tasks.return_value = []
    attend[0](controller)
    assert f"after {task.asked.astimezone():%X}" in capsys.readouterr().out
