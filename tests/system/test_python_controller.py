"""tests/system/test_python_controller.py -- perch.Controller and its example, on a network.

tests/unit/port/attendant_*.c test the controller's decisions.
"""

# test: ci seconds=70

import itertools
import os
import subprocess
import sys
import threading
from datetime import datetime, timedelta, timezone

import pytest

import perch
from cluster import ROOT, Cluster, until
from perch import Clearance, Occupant, Request, Unreported
from perch.values import window_of

EXAMPLE = ROOT / "schemas/examples/controller.py"
MINUTE, ARRIVAL = timedelta(minutes=1), 2
AIRCRAFT = (f"JA{number}" for number in itertools.count(1))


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


def test_the_example_takes_over_a_silent_port(cluster, alice, caplog):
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

    with perch.Controller(*settings(cluster, "haneda")) as haneda:
        haneda.clear(request := task_of(haneda, Request))
        until(lambda: haneda.tasks() == [] and "not ready (silent)" in caplog.text, 20, "a refusal")

        pipes = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        with subprocess.Popen([sys.executable, "-B", EXAMPLE, config], **pipes) as example:
            timer = threading.Timer(180, example.kill)
            timer.start()
            try:
                print(*10 * "y", sep="\n", file=example.stdin, flush=True)
                await_readiness(alice, "naha", "ready", haneda)
                haneda.postpone(request, timedelta(0))
                haneda.moved(clear(haneda))
                until(lambda: alice.reservation(flight.departure).state == "released", 20, "gone")
                alice.request_clearance(flight.arrival)
                assert any(f"{name} is CLEARED to land" in line for line in example.stdout)
                until(lambda: alice.reservation(flight.arrival).state == "occupied", 20, "down")
                assert not alice.reservation(flight.arrival).unidentified
            finally:
                timer.cancel()
                example.kill()


def test_a_program_that_hangs_is_silent(cluster, alice, caplog):
    with perch.Controller(*settings(cluster, "kansai")) as controller:
        await_readiness(alice, "kansai", "ready", controller)
        await_readiness(alice, "kansai", "silent")
        controller.has_working_pad = False
        await_readiness(alice, "kansai", "pads", controller)
    assert "has not called tasks() in time" in caplog.text


def test_a_second_controller_gives_up(cluster, alice):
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
        controller.moved(clearance := clear(controller), identified=True)
        controller.postpone(Occupant("B", clearance.aircraft), timedelta(0))
        controller.vacated(task_of(controller, Occupant))
    assert alice.reservation(landing).state == "released"
    assert alice.ask("ports", prefix="haneda")["ports"][0]["pads"][1]["incursions"] == 0
    with staff_of(cluster, "haneda") as staff:
        staff.open_pad("haneda", "B", number)


def test_an_aircraft_lands_after_a_passer_by(alone):
    cluster, alice = alone
    landing = ask_to_land(alice, "naha", "A")

    def has_state(condition):
        controller.tasks()
        return condition(alice.reservation(landing))

    with perch.Controller(*settings(cluster, "naha")) as controller:
        controller.moved(clear(controller))
        until(lambda: has_state(lambda now: now.unidentified), 20, "the report")
        alice.recall_landing(landing)
        controller.stayed(task_of(controller, Unreported))
        controller.vacated(task_of(controller, Occupant))

        controller.moved(clear(controller), identified=True)
        until(lambda: has_state(lambda now: now.landed), 20, "the landing")
    assert not alice.pads("naha")[0].lock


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
        until(lambda: clear_pad() or not alice.pads("naha")[0].lock, 20, "the end of the lock")
        alice.request_clearance(landing)
        assert controller.tasks() == [] and alice.request_status(landing).stops == [stop]

        with staff_of(cluster, "naha") as staff:
            with pytest.raises(perch.Refused) as refused:
                staff.release_stop("naha", "A", stop.number)
            assert refused.value.code == "other_stop"
            staff.release_stop("naha", "A", stop.number, override=True)
        until(clear_pad, 30, "a clearance after the release")


def test_wrong_settings_and_arguments_are_errors(cluster, tmp_path):
    config = tmp_path / "port.conf"
    with pytest.raises(FileNotFoundError):
        perch.Controller.from_config(config)
    config.write_text("port = naha\n")
    with pytest.raises(ValueError, match="lacks the setting genesis"):
        perch.Controller.from_config(config)

    with perch.Controller(*settings(cluster, "naha")[:3], "nowhere") as controller:
        with pytest.raises(perch.Refused) as refused:
            controller.next_task()
        assert refused.value.code == "not_found"
        with pytest.raises(ValueError, match="reason"):
            controller.stop_pad("A", 65 * "x")


def test_a_closed_controller_has_no_tasks(cluster, alice):
    with perch.Controller(*settings(cluster, "naha")) as controller:
        await_readiness(alice, "naha", "ready", controller)
        with pytest.raises(ValueError, match="naha has no pad 'Z'"):
            controller.stop_pad("Z")
    with pytest.raises(perch.PerchError, match="closed"):
        controller.tasks()
    controller.close()


@pytest.mark.filterwarnings("ignore:.*fork")
def test_a_forked_child_leaves_the_port_to_its_parent(cluster, alice):
    with perch.Controller(*settings(cluster, "naha")) as controller:
        await_readiness(alice, "naha", "ready", controller)
        if (child := os.fork()) == 0:
            try:
                controller.close()
                controller.tasks()
            except ValueError:
                os._exit(0)
            finally:
                os._exit(1)
        assert os.waitpid(child, 0)[1] == 0
        assert alice.port_readiness("naha").state == "ready"


def test_a_report_outlasts_an_outage(cluster, alice, caplog):
    landing, node = ask_to_land(alice, "kansai", "A"), cluster.json["nodes"][0]["name"]
    with perch.Controller(*settings(cluster, "kansai")) as controller:
        clearance = clear(controller)
        cluster.script("kill", node)
        controller.moved(clearance)
        until(lambda: controller.tasks() == [] and "is not ready" in caplog.text, 20, "a warning")
        cluster.script("restart", node)

        def is_down():
            controller.tasks()
            return alice.reservation(landing).state == "occupied"

        until(is_down, 30, "the report")
