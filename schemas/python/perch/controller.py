"""perch/controller.py -- the controller of libperch (perch/controller.h), which runs the
code of perch-controller in a thread of its own.
"""

import logging
import os
from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import get_args

from . import native
from .client import Client, Path
from .errors import PerchError, Refused
from .tasks import Clearance, Occupant, Request, Task, Unreported
from .values import ms_of

POSTPONE = timedelta(seconds=20)
log = logging.getLogger("perch")
native.RECORDS.update({each.__name__: each for each in get_args(Task)})


class Controller:
    """The controller of one port. It sends heartbeats, and turns the port's proved state
    into tasks: Request, Clearance, Unreported and Occupant. Your program measures the
    pads, answers the tasks, and lets an aircraft move only while it has a Clearance.

    `genesis`, `key` and `evaluator` are as for Client. The key is the port's own, or
    that of a device with the role "wired".

    **Call tasks() or next_task() at least once a second**, also while you wait for a
    person. After 10 s without a call, the port is silent, and no aircraft starts towards it.
    The port is also not ready while no pad is usable, or while a landing has waited for a
    minute in which your program has answered no task.

    An answer states what you measure at that moment. It returns at once, and is sent in
    the background. An answer to a task that is out of date has no effect, except that
    moved() reports any new movement. The logger "perch" gets outages, and the ledger's
    refusals, at the next call of tasks(); a refused task returns later.
    Threads can share a Controller.
    """

    def __init__(
        self, genesis: Path, key: Path, evaluator: str | Sequence[str] | None, port: str
    ) -> None:
        self.port = port
        """The unique name of the port."""

        with Client(genesis, key, evaluator=evaluator) as client:
            self._handle = native.Handle(client._handle, "controller", port=port)
        self._has_working_pad = True

    @classmethod
    def from_config(cls, path: Path) -> "Controller":
        """Take `port`, `genesis`, `key` and `evaluator` from a settings file of
        perch-controller. Raises OSError or ValueError if a file is missing or wrong."""
        found = native.call("controller_settings", path=native.path_of(path))
        genesis, key, evaluator, port = (
            os.fsdecode(found[name]) for name in ("genesis", "key", "evaluator", "port")
        )
        return cls(genesis, key, evaluator or None, port)

    @property
    def has_working_pad(self) -> bool:
        """Set this to false while your sensors fail: the port is then not ready."""
        return self._has_working_pad

    @has_working_pad.setter
    def has_working_pad(self, is_working: bool) -> None:
        self._handle.call("set_working", is_working=bool(is_working))
        self._has_working_pad = is_working

    def close(self) -> None:
        """Send the remaining answers for up to 5 s, and give the port up. The port is
        then silent, and another controller can take over at once."""
        self._read("finish")

    def __enter__(self) -> "Controller":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    # ---- tasks ----

    def tasks(self) -> list[Task]:
        """Return the present tasks, the most urgent first: Unreported and emergencies; then
        clearances, landings, take-offs and occupants. A task stays equal while it lasts.
        Raises PerchError if another controller serves the port or the network is too old,
        and Refused ("not_found") if there is no such port. Then stop all aircraft."""
        return self._read("tasks")

    def next_task(self) -> Task:
        """Wait for a task, and return the most urgent one. After clear(), wait for its
        outcome, so that no other question hides the Clearance. Raises like tasks()."""
        while not (found := self._read("next_task")):
            pass
        return found[0]

    def _read(self, name: str) -> list[Task]:
        result = self._handle.call(name)
        for line in result["log"]:
            log.log(logging.WARNING if line["is_warning"] else logging.INFO, "%s", line["text"])

        if failure := result["failure"]:
            is_missing = failure["code"] == "not_found"
            raise Refused(**failure) if is_missing else PerchError(failure["text"])

        found: list[Task] = result["tasks"]
        for task in found:
            del vars(task)["kind"]  # its class shows that
        return found

    # ---- answers ----

    def clear(self, request: Request) -> None:
        """State that the pad is empty for this landing, or that this aircraft is on it for
        its take-off. **This permits no movement**: wait for the Clearance."""
        self._answer("clear", request)

    def postpone(self, task: Request | Unreported | Occupant, delay: timedelta = POSTPONE) -> None:
        """Leave a task out of tasks() for `delay`: by default 20 s. The pad group of an
        Unreported gets no clearance for another aircraft meanwhile."""
        self._answer("postpone", task, delay_ms=max(delay, timedelta(0)))

    def revoke(self, clearance: Clearance) -> None:
        """Withdraw a clearance. It becomes Unreported at once."""
        self._answer("revoke", clearance)

    def stop_pad(self, pad: str, reason: str = "stop button") -> None:
        """Stop a pad, because a person has pressed a button beside it. Its Clearance becomes
        Unreported at once, also without the network. The stop reaches the ledger later, and
        only a manager's override ends it. If the ledger refuses the stop, it holds here, and
        is repeated every few seconds."""
        self._handle.call("stop_pad", pad=pad, reason=reason)

    def moved(
        self, task: Clearance | Unreported, at: datetime | None = None, *, identified: bool = False
    ) -> None:
        """Report that the aircraft has landed or taken off. `at` is the measured time of the
        movement: by default now. A movement after the end of the clearance is an incursion,
        and so is one whose lock the staff have ended meanwhile. The report outlasts an outage.
        For the Clearance of a take-off, it also states that the pad is empty now; after
        Unreported, an Occupant asks for that.

        Set `identified` if a person or a device has recognised the aircraft that has landed.
        Otherwise it may be a passer-by, so the group stays locked until the clearance has run
        out. The task then returns as Unreported, and either answer frees the group."""
        at_ms = None if at is None else ms_of("at", at)
        self._answer("moved", task, at=at_ms, identified=bool(identified))

    def stayed(self, task: Unreported) -> None:
        """Report that the aircraft has not moved, and no longer will: it is still on the pad,
        or has broken off its approach. Never say so because a sensor is silent, and answer
        with moved() if an unknown object is on a landing's pad. If the ledger has not
        withdrawn the clearance yet, the task returns after that."""
        self._answer("stayed", task)

    def vacated(self, occupant: Occupant, *, by_person: bool = False) -> None:
        """Report that the pad is empty. Set `by_person` if a person has looked. A sensor may
        miss an aircraft that the staff have reported, so its answer only postpones that task."""
        self._answer("vacated", occupant, by_person=bool(by_person))

    def _answer(self, name: str, task: Task, **arguments: object) -> None:
        self._handle.call(name, kind=type(task).__name__, **vars(task), **arguments)
