"""tests/system/test_python_controller.py -- perch.Controller, and the example that uses it.

The first tests give a port's state to the rules of perch/tasks.py, to a controller without
threads, and to the example. They need no network.
"""

# test: ci seconds=35

import contextlib
import itertools
import math
import os
import runpy
import subprocess
import sys
import threading
import time
from datetime import datetime, timedelta, timezone
from unittest import mock

import pytest

import perch
from cluster import ROOT, Cluster, until
from perch import Clearance, Occupant, Request, Unreported, tasks
from perch.calls import pause
from perch.evaluator import Timetable
from perch.tasks import ARRIVAL, CLEARED, CONFIRMED, CONTINGENT, DEPARTURE, OCCUPIED
from perch.values import time_of, window_of

EXAMPLE = ROOT / "schemas/examples/controller.py"
NOW, MINUTE_MS = 10**12, 60_000
MINUTE = timedelta(minutes=1)
STOPS = [dict(number=1, key=bytes(32), reason="a dog", since=NOW)]
AIRCRAFT = (f"JA{number}" for number in itertools.count(1))

# ---- the rules ----


def record(aircraft, pad="A", **fields):
    return {
        "id": aircraft.encode().ljust(15) + bytes([fields.get("movement", ARRIVAL)]),
        **dict(aircraft=aircraft, pad=pad, movement=ARRIVAL, state=CONFIRMED, tier=0, flags=0),
        **dict(start=NOW - MINUTE_MS, end=NOW + 5 * MINUTE_MS, asked=NOW, until=0, version=1),
        "nonce": 1,
        **fields,
    }


def cleared(aircraft, **fields):
    return record(aircraft, **dict(state=CLEARED, asked=0, until=NOW + MINUTE_MS) | fields)


def emergency(aircraft, pad="A", insisted=0):
    return record(aircraft, pad, state=CONTINGENT, flags=tasks.AIRBORNE, asked=0, insisted=insisted)


def table_of(*records, **pad_a):
    """Pads A and B are in one group."""
    pad = dict(open=1, blocked=0, closures=[], stops=[], unusable_until=0, departing_until=0)
    pads = [
        pad | dict(name="A", group="AB") | pad_a,
        pad | dict(name="B", group="AB"),
        pad | dict(name="C", group="C"),
    ]
    port = {"pads": pads, "next_number": 1}
    return Timetable(1, port, {each["id"]: each for each in records}, b"")


def kinds_of(found):
    return [(type(each), each.aircraft) for each in found]


def tasks_of(*records, port=None, now=NOW, is_serving=True, pending=(), **pad_a):
    """Return each task's class and aircraft."""
    port = port or tasks.PortState()
    declared = {each["id"].hex(): each["insisted"] for each in records if "insisted" in each}
    port.update(table_of(*records, **pad_a), declared)
    return kinds_of(port.tasks(now, is_serving, pending))


def running_port():
    """Return the state of a controller that has found its port empty."""
    tasks_of(port=(port := tasks.PortState()))
    return port


def test_a_pad_group_has_one_movement():
    port, others = tasks.PortState(), (record("Y", "B"), record("Z", "C"))
    assert tasks_of(cleared("X"), *others, port=port) == [(Clearance, "X"), (Request, "Z")]
    # The ledger has lost X, which may still come. So even Y's clearance moves nothing.
    assert tasks_of(cleared("Y", pad="B"), port=port) == [(Unreported, "X")]
    assert tasks_of(*others, pending=["A"]) == [(Request, "Z")]


def test_no_landing_on_an_occupied_pad():
    stay = record("X", state=OCCUPIED, asked=0)
    take_off = record("X", movement=DEPARTURE, asked=0)
    assert tasks_of(stay) == [(Occupant, "X")]
    assert tasks_of(stay, take_off) == []
    assert tasks_of(stay, take_off, record("Y")) == [(Occupant, "X")]
    assert tasks_of(stay, take_off | {"asked": NOW}) == [(Request, "X")]
    assert tasks_of(record("Y"), blocked=1) == [(Occupant, "")]


@pytest.mark.parametrize(
    "fields",
    [
        dict(movement=DEPARTURE, asked=NOW - 2 * MINUTE_MS),
        dict(start=NOW + 1),
        dict(end=NOW + tasks.MARGIN_MS),
        dict(state=CONTINGENT, flags=tasks.AIRBORNE),
    ],
)
def test_some_requests_are_no_task(fields):
    assert tasks_of(record("X", **fields)) == []


@pytest.mark.parametrize(
    "cause",
    [
        dict(now=NOW + MINUTE_MS - tasks.MARGIN_MS),
        dict(stops=STOPS),
        dict(unusable_until=NOW + 1),
        dict(closures=[{"from": NOW, "until": NOW + 1}]),
        dict(is_serving=False),
    ],
)
def test_a_clearance_that_has_ended_never_returns(cause):
    port, take_off = running_port(), cleared("X", movement=DEPARTURE)
    assert tasks_of(take_off, port=port) == [(Clearance, "X")]
    assert tasks_of(take_off, port=port, **cause) == [(Unreported, "X")]
    port.movements.clear()
    assert tasks_of(take_off, port=port) == [(Unreported, "X")]


def test_without_the_ledger_only_a_landing_goes_on():
    port, records = tasks.PortState(), (cleared("X"), record("Z", "C"))
    assert tasks_of(*records, port=port, is_serving=False) == []
    tasks_of(*records, port=port)
    assert tasks_of(*records, port=port, is_serving=False) == [(Clearance, "X")]


def test_a_former_controller_has_left_movements_unreported():
    take_off = record("X", movement=DEPARTURE, flags=tasks.UNREPORTED, until=NOW - 1)
    landing = record("Z", "C", until=NOW - 1)
    assert tasks_of(take_off, landing) == [(Unreported, "X"), (Unreported, "Z")]


@pytest.mark.parametrize(
    "others, pad", [((), dict(blocked=1)), ([record("Y", state=OCCUPIED, asked=0)], {})]
)
@pytest.mark.parametrize("movement", [ARRIVAL, DEPARTURE])
def test_an_intruder_ends_a_clearance(movement, others, pad):
    port, own = running_port(), cleared("X", movement=movement)
    assert tasks_of(own, port=port) == [(Clearance, "X")]
    assert tasks_of(own, *others, port=port, **pad) == [(Unreported, "X")]


def test_a_blocked_pad_is_checked_before_a_take_off():
    stay, take_off = record("X", state=OCCUPIED, asked=0), record("X", movement=DEPARTURE)
    assert tasks_of(stay, take_off, blocked=1) == [(Occupant, "X")]


def test_a_landing_that_moves_has_a_movement_on_each_pad():
    port, second = running_port(), cleared("X", pad="C", until=NOW + 2 * MINUTE_MS)
    tasks_of(cleared("X"), port=port)
    assert tasks_of(second, port=port) == [(Unreported, "X"), (Clearance, "X")]
    on_a, on_c = port.tasks(NOW, True, ())
    assert tasks_of(port=port) == 2 * [(Unreported, "X")]
    assert port.finish(on_c) and not port.finish(on_c)
    assert port.tasks(NOW, True, ()) == [on_a]


def test_an_old_task_finishes_no_newer_clearance():
    port = running_port()
    tasks_of(cleared("X"), port=port)
    (clearance,) = port.tasks(NOW, True, ())
    (unreported,) = port.tasks(NOW + MINUTE_MS, True, ())
    assert port.finish(unreported)
    assert tasks_of(cleared("X", until=NOW + 2 * MINUTE_MS), port=port) == [(Clearance, "X")]
    assert not port.finish(clearance) and not port.finish(unreported)


def test_movements_follow_a_change_of_the_pads():
    port, both = running_port(), (cleared("X"), cleared("Z", pad="C"))
    tasks_of(*both, port=port)
    assert {kind for kind, _ in tasks_of(*both, port=port, group="C")} == {Unreported}

    port = running_port()
    tasks_of(cleared("X"), port=port)
    assert tasks_of(record("Y", "B"), port=port, name="D") == [(Unreported, "X")]


@pytest.mark.parametrize(
    "declared", [dict(id=record("X", movement=DEPARTURE)["id"]), dict(pad="B")]
)
def test_an_emergency_ends_a_take_off_in_its_group(declared):
    port, take_off = running_port(), cleared("X", movement=DEPARTURE)
    assert tasks_of(take_off, emergency("Z", "C"), port=port).count((Clearance, "X")) == 1
    assert tasks_of(take_off, emergency("Y") | declared, port=port) == [(Unreported, "X")]


def test_the_aircraft_on_the_pad_leaves_before_an_emergency():
    stay, take_off = record("Y", state=OCCUPIED, asked=0), record("Y", movement=DEPARTURE)
    assert (Request, "Y") in tasks_of(emergency("X"), stay, take_off, port=running_port())
    assert (Request, "Y") not in tasks_of(emergency("X", "B"), stay, take_off, port=running_port())


def test_a_landing_goes_on_in_an_emergency():
    port = running_port()
    tasks_of(cleared("X"), port=port)
    assert tasks_of(emergency("X"), emergency("Y", "B"), port=port) == [(Clearance, "X")]


def test_a_former_controller_may_have_admitted_each_emergency():
    port, both = tasks.PortState(), (emergency("X"), emergency("Y", "B"))
    assert tasks_of(*both, port=port, is_serving=False) == []
    assert sorted(tasks_of(*both, port=port)) == [(Unreported, "X"), (Unreported, "Y")]
    for task in port.tasks(NOW, True, ()):
        port.finish(task)
    assert tasks_of(*both, port=port) == [(Request, "X"), (Request, "Y")]


def test_the_newest_alarm_comes_first():
    port, lapsed = running_port(), record("X", until=NOW - 1)
    assert tasks_of(lapsed, port=port) == [(Unreported, "X")]
    assert tasks_of(lapsed, emergency("Z", "C"), port=port) == [(Request, "Z"), (Unreported, "X")]

    port, declared = running_port(), emergency("Z", "C")
    assert tasks_of(cleared("X"), declared, port=port) == [(Request, "Z"), (Clearance, "X")]
    assert tasks_of(declared, port=port) == [(Unreported, "X"), (Request, "Z")]


def test_a_second_clearance_can_end_like_the_first():
    port = running_port()
    tasks_of(cleared("X"), port=port)
    tasks_of(record("X"), port=port)
    port.finish(*port.tasks(NOW, True, ()))
    assert tasks_of(cleared("X"), port=port) == [(Clearance, "X")]


@pytest.mark.parametrize("is_answered_first", [False, True])
def test_a_stopped_landing_is_asked_about_once(is_answered_first):
    port, stopped = running_port(), record("X", asked=0, until=NOW - 1, version=2)
    tasks_of(cleared("X"), port=port)
    tasks_of(cleared("X") if is_answered_first else stopped, port=port)
    assert port.finish(*port.tasks(NOW, True, ()))
    assert tasks_of(stopped, port=port) == []


def test_a_missed_clearance_is_asked_about():
    port = running_port()
    tasks_of(cleared("X"), port=port)
    port.finish(*port.tasks(NOW, True, ()))
    assert tasks_of(record("X", until=NOW - 1, version=4), port=port) == [(Unreported, "X")]


def test_only_a_pilot_who_insists_overrules_an_earlier_closure():
    def found(insisted, **pad_a):
        port = running_port()
        tasks_of(emergency("X", insisted=insisted), port=port, **pad_a)
        return [each.is_closed for each in port.tasks(NOW, True, ())]

    closures = [{"from": NOW - 2, "until": NOW + 1}]
    assert found(NOW) == [False] and found(NOW - 1, closures=closures) == [True]
    assert found(0, closures=closures) == found(NOW - 2, closures=closures) == []
    assert found(NOW, stops=STOPS) == []


def test_a_take_off_needs_a_request_from_after_the_release():
    for asked, found in (NOW - 2, []), (NOW, [(Request, "X")]):
        take_off = record("X", movement=DEPARTURE, asked=asked)
        assert tasks_of(take_off, unusable_until=NOW - 1) == found


def test_a_former_controller_may_have_stopped_a_take_off():
    both = cleared("X", movement=DEPARTURE), cleared("Z", pad="C")
    assert tasks_of(*both) == [(Unreported, "X"), (Clearance, "Z")]


def test_an_emergency_ends_with_its_window():
    port = running_port()
    tasks_of(emergency("X"), port=port)
    port.admit_emergency(*port.tasks(NOW, True, ()), NOW)
    assert tasks_of(emergency("X"), port=port) == [(Clearance, "X")]
    assert tasks_of(emergency("X") | {"end": NOW}, port=port) == [(Unreported, "X")]


# ---- the answers ----


@pytest.fixture
def offline(monkeypatch):
    """A controller that has the lease, but no threads and no network."""
    for name in "Client", "Heartbeats", "Controller._start":
        monkeypatch.setattr(f"perch.controller.{name}", mock.Mock())
    monkeypatch.setattr("perch.controller.PROOF_S", 0, raising=False)
    monkeypatch.setattr("perch.controller.now_ms", lambda: NOW)
    controller = perch.Controller("", "", None, "naha")
    controller._heartbeats.configure_mock(until=math.inf, clock_error_ms=0)
    controller._evaluators.history.return_value = []
    controller._announced = "ready"
    read(controller)
    return controller


def read(controller, *records, **pad_a):
    """Let the controller read this state, and return its tasks."""
    controller._evaluators.retry.return_value = table_of(*records, **pad_a)
    controller._read_port()
    return controller.tasks()


def sent(controller):
    """Return the names of the waiting operations, which then count as delivered."""
    waiting = [each for each in controller._answers if not each.is_over]
    for answer in waiting:
        answer.is_over = True
    return [each.operation[0] for each in waiting]


def test_a_late_revoke_spares_an_emergency(offline, monkeypatch):
    monkeypatch.setattr("perch.controller.sign", sign := mock.Mock())
    monkeypatch.setattr("perch.controller.settle", mock.Mock(), raising=False)
    offline.revoke(*read(offline, cleared("X")))
    read(offline, record("X", state=CONTINGENT))
    offline._deliver(*offline._answers)
    assert not sign.called


def test_a_revoke_is_sent_once(offline, monkeypatch):
    monkeypatch.setattr("perch.controller.sign", sign := mock.Mock())
    lose = offline._client.resume = mock.Mock(side_effect=perch.NoAnswer("lost"))
    monkeypatch.setattr("perch.controller.settle", lose, raising=False)
    offline.revoke(*read(offline, cleared("X")))
    offline.stayed(*offline.tasks())
    offline._deliver(*offline._answers)
    assert sign.call_args.args[3:] == (5000,) and sent(offline) == []
    assert kinds_of(read(offline, cleared("X"))) == [(Unreported, "X")]


def test_no_revoke_without_a_current_read(offline):
    (clearance,) = read(offline, cleared("X"))
    offline._read_at -= perch.controller.CURRENT_S
    offline.revoke(clearance)
    assert sent(offline) == [] and kinds_of(offline.tasks()) == [(Unreported, "X")]


def test_a_fault_revokes_the_clearance_at_once(offline):
    fault = dict(unusable_until=NOW + 10 * MINUTE_MS)
    read(offline, cleared("X"))
    for expected in ["revoke"], []:
        assert kinds_of(read(offline, cleared("X"), **fault)) == [(Unreported, "X")]
        assert sent(offline) == expected


def test_a_button_stops_a_pad_without_the_ledger(offline):
    (clearance,) = read(offline, cleared("X"))
    offline._read_at -= perch.controller.CURRENT_S
    for _ in range(2):
        offline.stop_pad("A")
    assert kinds_of(offline.tasks()) == [(Unreported, "X")]
    (answer,) = offline._answers
    assert answer.is_report and answer.operation[0] == "stop_pad"
    with pytest.raises(ValueError, match="no pad"):
        offline.stop_pad("Z")


def test_an_older_network_gets_no_clearance(offline):
    offline._evaluators.retry.return_value.port["next_number"] = 0
    with pytest.raises(perch.PerchError, match="raise the version"):
        offline._read_port()


def test_a_measured_movement_keeps_its_clearance(offline):
    offline.moved(*read(offline, cleared("X")))
    read(offline, cleared("X"), open=0)
    assert sent(offline) == ["landed"]


def test_a_clearance_that_expires_is_not_revoked(offline):
    ending = cleared("X", until=NOW + tasks.MARGIN_MS)
    offline.stayed(*read(offline, ending))
    assert sent(offline) == []
    assert read(offline, ending, record("Y", "B"), open=0) == [] and sent(offline) == []


def test_a_report_has_its_measured_time(offline):
    offline.moved(*read(offline, cleared("X")), at=time_of(NOW - 1))
    assert offline._answers[0].operation[1]["time"] == NOW - 1


def test_a_late_report_of_a_take_off_frees_no_pad(offline):
    stay = record("X", state=OCCUPIED, asked=0)
    take_off = record("X", movement=DEPARTURE, flags=tasks.UNREPORTED)
    offline.moved(*read(offline, stay, take_off))
    assert sent(offline) == ["departed"]
    assert read(offline, stay) == [Occupant("A", "X")]


def test_an_answer_waits_for_a_read_that_began_after_its_delivery(offline):
    """Otherwise an older state would show the request again, beside its clearance."""

    def deliver_meanwhile(*_):
        sent(offline)
        return table_of(record("X"))

    offline.clear(*read(offline, record("X")))
    offline._evaluators.retry.side_effect = deliver_meanwhile
    assert read(offline) == []


@pytest.mark.parametrize("error", [perch.NoAnswer("down"), perch.Refused("not_found", "pruned")])
def test_a_missing_history_delays_only_its_flight(offline, error):
    offline._evaluators.history.side_effect = error
    both = emergency("X"), record("Z", "C")
    assert kinds_of(read(offline, *both)) == [(Request, "Z")]
    offline._look_up()
    assert kinds_of(read(offline, *both)) == [(Request, "Z")]

    offline._find_declaration = lambda lookup: setattr(lookup, "is_declared", True)
    offline._look_up()
    assert kinds_of(read(offline, *both)) == [(Request, "X"), (Request, "Z")]


def test_an_unproved_emergency_is_taken_over_too(offline):
    offline._state.is_taking_over = True
    assert kinds_of(read(offline, emergency("X"))) == [(Unreported, "X")]


def test_a_postponed_report_holds_only_its_group(offline):
    records = record("X", until=NOW - 1), record("Y", "B"), record("Z", "C")
    unreported, request = read(offline, *records)
    offline.postpone(unreported)
    assert offline.tasks() == [request]

    offline.stayed(unreported)
    assert read(offline, record("X", until=NOW - 2)) == [unreported]


def test_a_port_without_a_usable_pad_is_not_ready(offline):
    for pad in offline._state.pads.values():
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


def test_a_landing_is_reported_once_across_a_lost_lease(offline):
    for _ in range(2):
        offline._state.is_taking_over = True
        offline.moved(*read(offline, emergency("X")))
    assert sent(offline) == ["landed"]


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
    both, controller = [Unreported("", pad, pad + "1", False) for pad in "AC"], mock.Mock()
    controller.next_task.side_effect = both[0], KeyboardInterrupt
    controller.tasks.side_effect = both, both, []
    attend[0](controller)
    assert capsys.readouterr().out.count("STOP C1") == 1


def test_the_attendant_can_leave_a_report_for_later(attend):
    task, controller, (run, type_line) = Unreported("", "A", "X", True), mock.Mock(), attend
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


# ---- with a network ----


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as cluster:
        yield cluster


@pytest.fixture
def alice(cluster):
    genesis, key, evaluator, _ = settings(cluster, "alice")
    with perch.Client(genesis, key, evaluator=evaluator) as client:
        yield client


@pytest.fixture
def alone():
    """A cluster and its operator, for a test that leaves a pad stopped."""
    with Cluster(nodes=1) as cluster:
        genesis, key, evaluator, _ = settings(cluster, "alice")
        with perch.Client(genesis, key, evaluator=evaluator) as client:
            yield cluster, client


def settings(cluster, name):
    evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
    return cluster.json["genesis"], cluster.dir / f"keys/{name}.key", evaluator, name


def staff_of(cluster, port):
    genesis, key, evaluator, _ = settings(cluster, port)
    return perch.Client(genesis, key, evaluator=evaluator)


def task_of(controller, kind):
    def found():
        return next((each for each in controller.tasks() if isinstance(each, kind)), None)

    return until(found, 30, f"a task {kind.__name__}")


def await_readiness(client, port, state, *running):
    def has_state():
        for controller in running:
            controller.tasks()
        return client.port_readiness(port).state == state

    until(has_state, 20, f"{port} is {state}")


def soon(book, lead=timedelta(seconds=0.5)):
    """Book with the shortest notice that this machine can give."""
    try:
        return book(datetime.now(timezone.utc) + lead)
    except perch.Refused as refused:
        assert refused.code == "past"
        return soon(book, 2 * lead)


def ask_to_land(alice, port, pad):
    fields = dict(port=port, pad=pad, aircraft=next(AIRCRAFT), movement=ARRIVAL)
    (made,) = soon(lambda start: alice.submit(("reserve", fields | window_of(start, 5 * MINUTE))))
    alice.request_clearance(made.reservation)
    return made.reservation


def clear(controller):
    """A measurement can be too old on a busy machine. Its request then returns."""

    def clearance():
        for task in controller.tasks():
            if isinstance(task, Clearance):
                return task
            if isinstance(task, Request):
                controller.clear(task)

    return until(clearance, 30, "a clearance")


def test_the_example_takes_over_a_silent_port(cluster, alice, caplog, monkeypatch):
    """No aircraft starts towards a port whose controller has ended. With the
    example, a flight does, and lands there."""
    with perch.Controller(*settings(cluster, "naha")) as former:
        await_readiness(alice, "naha", "ready", former)
    assert alice.port_readiness("naha").state == "silent"

    name = next(AIRCRAFT)
    flight = soon(lambda at: alice.fly(name, ("haneda", "A", at), ("naha", "A", at + 5 * MINUTE)))
    alice.request_clearance(flight.departure)
    config = cluster.base / "naha.conf"
    config.write_text(
        "port = naha\ngenesis = cluster/genesis.zpl\nkey = cluster/keys/naha.key\n"
        f'evaluator = "{settings(cluster, "naha")[2]}"\n'
    )
    monkeypatch.setattr(perch.Controller.postpone, "__defaults__", (timedelta(seconds=0.5),))

    with perch.Controller(*settings(cluster, "haneda")) as haneda:
        haneda.clear(task_of(haneda, Request))
        until(lambda: haneda.tasks() and "not ready (silent)" in caplog.text, 20, "a refusal")

        pipes = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        with subprocess.Popen([sys.executable, "-B", EXAMPLE, config], **pipes) as example:
            timer = threading.Timer(180, example.kill)
            timer.start()
            try:
                print(*10 * "y", sep="\n", file=example.stdin, flush=True)
                haneda.moved(clear(haneda))
                until(lambda: alice.reservation(flight.departure).state == "released", 20, "gone")
                alice.request_clearance(flight.arrival)
                assert any(f"{name} is CLEARED to land" in line for line in example.stdout)
                until(lambda: alice.reservation(flight.arrival).state == "occupied", 20, "down")
            finally:
                timer.cancel()
                example.kill()


def test_a_program_that_hangs_is_silent(cluster, alice, monkeypatch):
    with perch.Controller(*settings(cluster, "kansai")) as controller:
        await_readiness(alice, "kansai", "ready", controller)
        with monkeypatch.context() as patch:
            patch.setattr("perch.controller.HUNG_S", 0.2)
            await_readiness(alice, "kansai", "silent")
        controller.has_working_pad = False
        await_readiness(alice, "kansai", "pads", controller)


def test_a_second_controller_gives_up(cluster, alice, monkeypatch):
    monkeypatch.setattr("perch.controller.HEARTBEAT_S", 0.1)
    monkeypatch.setattr("perch.controller.LEASE_RETRY_S", 0.1)
    with perch.Controller(*settings(cluster, "kansai")) as first:
        await_readiness(alice, "kansai", "ready", first)
        with (
            perch.Controller(*settings(cluster, "kansai")) as second,
            pytest.raises(perch.PerchError, match="another controller serves kansai"),
        ):
            until(lambda: first.tasks() or second.tasks(), 20, "an error")


def test_an_emergency_from_before_the_start_may_land(cluster, alice):
    landing = ask_to_land(alice, "haneda", "B")
    with perch.Controller(*settings(cluster, "haneda")) as controller:
        clear(controller)
        with staff_of(cluster, "haneda") as staff:
            number = staff.close_pad("haneda", "B", "ice")
        alice.declare_emergency(landing, ("haneda", "B"), insists=True)
    with perch.Controller(*settings(cluster, "haneda")) as controller:

        def request():
            for task in controller.tasks():
                if isinstance(task, Unreported):
                    controller.stayed(task)
                elif isinstance(task, Request):
                    return task

        task = until(request, 30, "the request")
        assert task.is_emergency and task.is_closed
        controller.moved(clearance := clear(controller))
        controller.postpone(Occupant("B", clearance.aircraft), timedelta(0))
        controller.vacated(task_of(controller, Occupant))
    assert alice.reservation(landing).state == "released"
    with staff_of(cluster, "haneda") as staff:
        staff.open_pad("haneda", "B", number)


def test_a_revoked_take_off_stays(cluster, alice):
    name = next(AIRCRAFT)
    flight = soon(lambda at: alice.fly(name, ("kansai", "B", at), ("kansai", "C", at + MINUTE * 5)))
    alice.request_clearance(flight.departure)
    with perch.Controller(*settings(cluster, "kansai")) as controller:
        controller.revoke(clear(controller))
        until(lambda: alice.reservation(flight.departure).state == "confirmed", 20, "revoked")

        def has_stayed():
            for task in controller.tasks():
                controller.stayed(task)
            return not alice.abort(flight.departure).may_start

        until(has_stayed, 20, "the report")


def test_a_clearance_comes_before_the_next_request(cluster, alice):
    landings = [ask_to_land(alice, "haneda", pad) for pad in "AB"]
    with perch.Controller(*settings(cluster, "haneda")) as controller:
        until(lambda: len(controller.tasks()) == len(landings), 30, "both requests")
        controller.clear(first := controller.next_task())
        task = controller.next_task()
        # On a busy machine, the measurement can be too old for a clearance.
        assert task.pad == first.pad or alice.reservation(first.reservation).state == "confirmed"


def test_a_slow_delivery_hides_no_stop(alone, monkeypatch):
    cluster, alice = alone
    ask_to_land(alice, "naha", "A")
    with perch.Controller(*settings(cluster, "naha")) as controller:
        request, is_stuck = task_of(controller, Request), threading.Event()
        monkeypatch.setattr(controller, "_deliver", lambda _: is_stuck.set() or pause(60))
        controller.clear(request)
        assert is_stuck.wait(10)
        with staff_of(cluster, "naha") as staff:
            staff.stop_pad("naha", "A", "a dog")
        until(lambda: controller._state.pads["A"]["stops"], 8, "the stop")
        controller._answers.clear()


def test_a_button_stops_the_pad_and_a_revoke_does_not(alone):
    cluster, alice = alone
    landing = ask_to_land(alice, "naha", "A")

    def clear_pad():
        for task in controller.tasks():
            if isinstance(task, Clearance):
                return task
            (controller.clear if isinstance(task, Request) else controller.stayed)(task)

    with perch.Controller(*settings(cluster, "naha")) as controller:
        controller.revoke(until(clear_pad, 30, "a clearance"))
        until(lambda: alice.reservation(landing).state == "confirmed", 20, "revoked")
        alice.request_clearance(landing)
        until(clear_pad, 30, "a second clearance")

        controller.stop_pad("A")
        (stop,) = until(lambda: controller.tasks() and alice.pads("naha")[0].stops, 20, "a stop")
        controller.stayed(task_of(controller, Unreported))
        alice.request_clearance(landing)
        until(lambda: any(each["asked"] for each in controller._state.records.values()), 20, "read")
        assert controller.tasks() == [] and alice.request_status(landing).stops == [stop]

        with staff_of(cluster, "naha") as staff:
            staff.release_stop("naha", "A", stop.number)
        until(clear_pad, 30, "a clearance after the release")


def test_a_report_outlasts_an_outage(cluster, alice, monkeypatch):
    """The first signature expires unused, and the ledger is idle."""
    landing, node = ask_to_land(alice, "kansai", "A"), cluster.json["nodes"][0]["name"]
    monkeypatch.setattr("perch.controller.TRY_S", 1)
    with perch.Controller(*settings(cluster, "kansai")) as controller:
        clearance = clear(controller)
        cluster.script("kill", node)
        with monkeypatch.context() as patch:
            patch.setattr("perch.controller.REPORT_MS", 1)
            controller.moved(clearance)
            until(lambda: controller._answers[0].signed, 10, "the first signature")
        controller._answers[0].made = 0
        cluster.script("restart", node)

        def is_down():
            controller.tasks()
            return alice.reservation(landing).state == "occupied"

        until(is_down, 30, "the report")
