"""tests/system/test_controller_example.py -- the dialogue of schemas/examples/controller.py,
with a mock in place of its controller."""

# test: ci seconds=3

import contextlib
import os
import runpy
from datetime import datetime, timezone
from unittest import mock

import pytest

from cluster import ROOT
from perch import Occupant, Request, Unreported

EXAMPLE = ROOT / "schemas/examples/controller.py"
ASKED = datetime(2001, 9, 9, tzinfo=timezone.utc)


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
    old, new = Occupant("A", "X"), Request("", "C", "Z", True, True, ASKED)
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
    task, controller = Request("", "A", "X", False, False, ASKED), mock.Mock()
    controller.next_task.side_effect = task, KeyboardInterrupt
    controller.tasks.return_value = []
    attend[0](controller)
    assert f"after {task.asked.astimezone():%X}" in capsys.readouterr().out
