"""perch/tasks.py -- derives a controller's tasks from the proved state of its port
(schemas/protocol.md, "For a port's controller").

The state has the open requests, the locks and the aircraft on the pads. So the tasks
follow from one state and the time, and a controller needs no file.
This module has no I/O, no clock and no memory. Times are Unix ms.
"""

import math
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from datetime import datetime

from .evaluator import Timetable
from .messages import Fields
from .records import (
    AIRBORNE,
    ARRIVAL,
    CLEARED,
    DEPARTURE,
    EMERGENCY,
    OCCUPIED,
    SEEN,
    UNIDENTIFIED,
    groups_of,
    hindrance_of,
    is_asking,
    is_closed,
    is_on_pad,
    locked_in_way,
    seen_by_staff,
)
from .values import time_of

CLEARANCE_MS = 120_000
MARGIN_MS = 10_000  # no movement may begin so close to the end of its clearance
SHORTEST_MS = MARGIN_MS + 5_000  # of a clearance that is worth giving
RENEW_MS = MARGIN_MS + 30_000  # with less left, an emergency's clearance is renewed
REQUEST_MS = 120_000  # an older request must not start an aircraft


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
    """The ledger has a pad as occupied, although it should be empty by now.
    Answer with vacated() or postpone()."""

    pad: str
    """The name of the pad."""
    aircraft: str
    """The id of the aircraft, or empty after an incursion by an unknown aircraft."""


Task = Request | Clearance | Unreported | Occupant


def is_routine(task: Task) -> bool:
    return isinstance(task, Occupant) or (isinstance(task, Request) and not task.is_emergency)


def is_in_force(lock: Fields, now: int) -> bool:
    """True if a movement may still begin under this lock."""
    return bool(not lock["withdrawn"] and now < lock["until"] - MARGIN_MS)


def rank_of(record: Fields) -> tuple[int, ...]:
    """Order requests: emergencies of flights that a port has seen leave, other emergencies,
    landings, and take-offs; then by tier and age."""
    if record["flags"] & EMERGENCY:
        kind = 0 if record["flags"] & SEEN else 1
    else:
        kind = 2 if record["movement"] == ARRIVAL else 3
    return kind, -record["tier"], record["asked"]


class PortState:
    """One proved state of a port, at the time `now`."""

    def __init__(self, table: Timetable, now: int) -> None:
        self.port, self.records, self.now = table.port, table.records, now
        self.pads: dict[str, Fields] = {pad["name"]: pad for pad in table.port["pads"]}
        self.locks: dict[str, Fields] = {  # by pad
            name: lock for name, pad in self.pads.items() for lock in pad["lock"]
        }
        self.groups = groups_of(table.port)

    def group(self, pad: str) -> str:
        return self.groups[pad]

    def tasks(self, stopped: Collection[tuple[str, int]], pending: Collection[str]) -> list[Task]:
        """Return the tasks, the most urgent first. The controller has itself ended the orders
        of the locks in `stopped`, by pad and first number. The pads in `pending` have an answer
        that this state may lack, so their groups get no further question."""
        movements = list(self.movements(stopped))
        clearances = [each for each in movements if isinstance(each, Clearance)]
        unreported = [each for each in movements if isinstance(each, Unreported)]

        waiting = {self.group(pad) for pad in pending if pad in self.pads}
        moving = waiting | {
            self.group(each.pad) for each in movements if not self.asks_again(each.pad)
        }
        requests = [
            each for each in self.requests(clearances) if self.group(each.pad) not in waiting
        ]
        return [
            *self.alarms(unreported, [each for each in requests if each.is_emergency]),
            *clearances,
            *(each for each in requests if not each.is_emergency),
            *(each for each in self.occupants() if self.group(each.pad) not in moving),
        ]

    def alarms(self, unreported: list[Unreported], emergencies: list[Request]) -> list[Task]:
        """A new alarm goes before an old one. Otherwise a program that shows one task at a
        time would hide a stop or an emergency behind a question that nobody can answer."""

        def since(task: Unreported) -> float:
            return self.locks[task.pad]["withdrawn"] or math.inf

        declared = max((1000 * each.asked.timestamp() for each in emergencies), default=0)
        unreported = sorted(unreported, key=since, reverse=True)
        newer = sum(since(each) > declared for each in unreported)
        return [*unreported[:newer], *emergencies, *unreported[newer:]]

    # ---- locks ----

    def movements(self, stopped: Collection[tuple[str, int]]) -> Iterator[Clearance | Unreported]:
        """Yield a task for each lock, whoever has set it."""
        for pad, lock in self.locks.items():
            names = lock["reservation"].hex(), pad, lock["aircraft"], lock["movement"] == ARRIVAL
            if self.permits(pad) and (pad, lock["first"]) not in stopped:
                yield Clearance(*names, lock["first"], time_of(lock["until"] - MARGIN_MS))
            elif not self.runs_out(pad):
                yield Unreported(*names, lock["first"])

    def permits(self, pad: str) -> bool:
        """True if the pad's lock is in force, and the pad can still take its movement. A
        change of the port's pads can bring a second lock into the group."""
        lock = self.locks[pad]
        record = self.records.get(lock["reservation"])
        return bool(
            record
            and is_in_force(lock, self.now)
            and not locked_in_way(self.port, self.pads[pad], record)
            and self.can_take(record)
        )

    def runs_out(self, pad: str) -> bool:
        """True if an unidentified object has ended a landing's order. That may have been a
        passer-by, so the aircraft can still come until the end of its clearance."""
        lock = self.locks[pad]
        record = self.records.get(lock["reservation"])
        return bool(record and record["flags"] & UNIDENTIFIED and self.now < lock["until"])

    # ---- requests ----

    def requests(self, clearances: list[Clearance]) -> Iterator[Request]:
        """Yield the requests that the ledger would grant, in the order of their answers."""
        ordered = {each.reservation for each in clearances}
        for record in sorted(self.records.values(), key=rank_of):
            if record["id"].hex() in ordered:
                is_due = self.needs_renewal(record)
            else:
                is_due = self.asks(record) and not self.is_locked_out(record)
            if is_due and self.may_clear(record):
                yield Request(
                    record["id"].hex(),
                    record["pad"],
                    record["aircraft"],
                    is_landing=record["movement"] == ARRIVAL,
                    is_emergency=bool(record["flags"] & EMERGENCY),
                    asked=time_of(record["asked"]),
                    is_closed=is_closed(self.pads[record["pad"]], self.now),
                    is_renewal=record["state"] == CLEARED,
                )

    def is_locked_out(self, record: Fields) -> bool:
        """True if a lock of the group needs its report first. A landing may renew its own
        aircraft's withdrawn lock on its pad, which protects nobody from that aircraft."""
        pad = self.pads[record["pad"]]
        locked = [name for name in self.locks if self.group(name) == self.group(pad["name"])]
        if locked != [pad["name"]] or record["movement"] != ARRIVAL:
            return bool(locked)
        return not pad["lock"][0]["withdrawn"] or bool(locked_in_way(self.port, pad, record))

    def asks_again(self, pad: str) -> bool:
        """True if a landing could renew the pad's lock, so an Occupant must not wait for it."""
        here = (each for each in self.records.values() if each["pad"] == pad)
        return any(self.asks(each) and not self.is_locked_out(each) for each in here)

    def asks(self, record: Fields) -> bool:
        has_begun = record["start"] <= self.now or record["flags"] & EMERGENCY
        return bool(
            is_asking(record) and has_begun and self.now + SHORTEST_MS < self.end_of(record)
        )

    def needs_renewal(self, record: Fields) -> bool:
        is_ending = record["until"] < min(self.now + RENEW_MS, self.end_of(record))
        return bool(record["flags"] & EMERGENCY and is_ending)

    def end_of(self, record: Fields) -> int:
        """Return the end of a clearance that is given now."""
        closures = (each["from"] for each in self.pads[record["pad"]]["closures"])
        ends = record["end"], self.now + CLEARANCE_MS, *(at for at in closures if at > self.now)
        return int(min(ends))

    def may_clear(self, record: Fields) -> bool:
        if record["movement"] == ARRIVAL:
            is_turn = not self.must_give_way(record) and not self.exceeds_share(record)
            return is_turn and self.can_take(record)
        # A request from before the end of a stop or a fault would start an aircraft by surprise.
        since = max(self.now - REQUEST_MS, self.pads[record["pad"]]["unusable_until"])
        return bool(record["asked"] > since and self.can_take(record))

    def can_take(self, record: Fields) -> bool:
        """True if a reservation's pad can take its movement. Requests and clearances share
        this rule, or a landing would go on after the staff report an intruder."""
        pad, on_pad = self.pads[record["pad"]], self.on_pad(record["pad"])
        if hindrance_of(pad, self.now, record):
            return False
        if record["movement"] == ARRIVAL:
            return not (on_pad or pad["blocked"] or seen_by_staff(pad))

        # The aircraft that stands on a blocked pad may leave: its measurement shows that it
        # is the one there. But it must not climb into the approach of an emergency.
        is_alone = all(each["aircraft"] == record["aircraft"] for each in on_pad)
        return is_alone and not self.must_give_way(record)

    def has_priority(self, record: Fields) -> bool:
        """True for an emergency that the ledger makes its pad group wait for."""
        if not record["flags"] & EMERGENCY or record["end"] <= self.now:
            return False
        is_kept_away = hindrance_of(self.pads[record["pad"]], self.now, record)
        return is_on_pad(record) or bool(record["flags"] & SEEN and not is_kept_away)

    def must_give_way(self, record: Fields) -> bool:
        """True if an emergency goes first. A take-off that frees its pad does not wait."""
        group = self.group(record["pad"])
        emergencies = [
            each
            for each in self.records.values()
            if each["flags"] & EMERGENCY and self.group(each["pad"]) == group
        ]
        frees_pad = record["movement"] == DEPARTURE and any(
            each["pad"] == record["pad"] and not is_on_pad(each) for each in emergencies
        )
        own = record["aircraft"], record["operator_key"]  # anybody can name an aircraft's id
        others = (each for each in emergencies if (each["aircraft"], each["operator_key"]) != own)
        return not (frees_pad or self.has_priority(record)) and any(map(self.has_priority, others))

    def exceeds_share(self, record: Fields) -> bool:
        """An operator's emergencies that no port has seen leave get one usable pad group."""
        return record["flags"] & (EMERGENCY | SEEN) == EMERGENCY and any(
            lock["unseen"]
            and lock["operator_key"] == record["operator_key"]
            and self.group(pad) != self.group(record["pad"])
            and not hindrance_of(self.pads[pad], self.now)
            for pad, lock in self.locks.items()
        )

    # ---- the pads ----

    def on_pad(self, pad: str) -> list[Fields]:
        return [each for each in self.records.values() if each["pad"] == pad and is_on_pad(each)]

    def has_usable_pad(self) -> bool:
        return any(
            not (hindrance_of(pad, self.now) or pad["blocked"]) for pad in self.pads.values()
        )

    def has_landing_since(self, since: int) -> bool:
        """True if an aircraft has been asking to land since that time."""
        return any(
            self.asks(each)
            and each["movement"] == ARRIVAL
            and max(each["asked"], each["start"]) <= since
            for each in self.records.values()
        )

    def is_asked_to_land(self, pad: str) -> bool:
        return any(
            each["pad"] == pad and each["asked"] and each["movement"] == ARRIVAL
            for each in self.records.values()
        )

    def occupants(self) -> Iterator[Occupant]:
        """An aircraft may stay if it is parked or has a take-off on its pad, until another
        aircraft asks for that pad, or an incursion blocks it."""
        for name, pad in self.pads.items():
            on_pad = self.on_pad(name)
            if not on_pad:
                if pad["blocked"]:
                    yield Occupant(name, "")
                elif seen_by_staff(pad) and self.is_asked_to_land(name):
                    yield Occupant(name, pad["standing"][0]["aircraft"])
                continue

            aircraft = on_pad[0]["aircraft"]
            here = [each for each in self.records.values() if each["pad"] == name]
            may_stay = (on_pad[0]["state"] == OCCUPIED and on_pad[0]["until"] != 0) or any(
                each["aircraft"] == aircraft and each["movement"] == DEPARTURE for each in here
            )
            is_needed = any(
                each["asked"] and (each["aircraft"] != aircraft or each["flags"] & AIRBORNE)
                for each in here
            )
            if is_needed or pad["blocked"] or not may_stay:
                yield Occupant(name, aircraft)
