"""perch/tasks.py -- the tasks that a Controller returns."""

from dataclasses import dataclass, field
from datetime import datetime


@dataclass(frozen=True)
class Movement:
    """A take-off or landing. It is the base class of three of a Controller's tasks."""

    reservation: str
    """The id of the reservation: 32 hex digits."""
    pad: str
    """The name of the pad."""
    aircraft: str
    """The id of the aircraft."""
    is_landing: bool
    """True for a landing, and false for a take-off."""


@dataclass(frozen=True)
class Request(Movement):
    """An aircraft asks for a clearance. Answer with clear() or postpone()."""

    is_emergency: bool
    """True if the pilot has declared an emergency."""
    asked: datetime = field(compare=False)
    """The time of the request. Start an aircraft only if it stood on the pad by then."""
    is_closed: bool = False
    """True if the pad is closed, and the pilot of an emergency insists on it."""
    is_renewal: bool = False
    """True if an emergency's Clearance ends soon. It goes on if you clear this request."""


@dataclass(frozen=True)
class Clearance(Movement):
    """The aircraft may move, but only while tasks() returns this task.
    Answer with moved() or revoke()."""

    lock: int
    """The first number of the pad's lock, which tells this clearance from the next one."""
    until: datetime = field(compare=False)
    """The last moment at which the movement may begin. A renewal moves it."""


@dataclass(frozen=True)
class Unreported(Movement):
    """A clearance has ended, and its lock waits for a report. Stop the aircraft, but never
    its motors in the air. Answer with moved() or stayed(); until then, its pad group gets
    no clearance, except for this aircraft's new Request to land on this pad. If you cannot
    tell yet, postpone() it."""

    lock: int
    """The first number of the pad's lock, as in the Clearance."""


@dataclass(frozen=True)
class Occupant:
    """The ledger has a pad as occupied, although it should be empty by now, or doubts
    that it is empty. Answer with vacated() or postpone()."""

    pad: str
    """The name of the pad."""
    aircraft: str
    """The id of the aircraft, or empty after an incursion by an unknown aircraft."""


Task = Request | Clearance | Unreported | Occupant
