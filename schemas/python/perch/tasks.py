"""perch/tasks.py -- derives a controller's tasks from the proved state of its port
(schemas/protocol.md, "For a port's controller").

The state has the open requests, the clearances and the aircraft on the pads. So a
controller needs no file, and continues the work of the controller before it.
This module has no I/O and no clock. Times are Unix ms.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime

from .evaluator import Timetable
from .messages import Fields
from .values import time_of

CONFIRMED, CLEARED, OCCUPIED, OVERSTAY, CONTINGENT = range(2, 7)  # states
ANY, DEPARTURE, ARRIVAL = range(3)  # movements
AIRBORNE, ON_PAD, UNREPORTED = 1, 2, 64  # flags
ALARM, MOVING, ROUTINE = range(3)  # urgencies
CLEARANCE_MS = 120_000
MARGIN_MS = 10_000  # no movement may begin so close to the end of its clearance
SHORTEST_MS = MARGIN_MS + 5_000  # of a clearance that is worth giving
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


@dataclass(frozen=True)
class Clearance(Movement):
    """The aircraft may move, but only while tasks() returns this task.
    Answer with moved() or revoke()."""

    until: datetime
    """The last moment at which the movement may begin."""


@dataclass(frozen=True)
class Unreported(Movement):
    """A clearance has ended without a report. Stop the aircraft, but never its motors in
    the air. Answer with moved() or stayed(); until then, its pad group gets no clearance.
    If you cannot tell yet, postpone() it. An emergency from before the controller's start
    begins as this task, too."""


@dataclass(frozen=True)
class Occupant:
    """The ledger has a pad as occupied, although it should be empty by now.
    Answer with vacated() or postpone()."""

    pad: str
    """The name of the pad."""
    aircraft: str
    """The id of the aircraft, or empty after an incursion by an unknown aircraft."""


Task = Request | Clearance | Unreported | Occupant
Key = tuple[str, str, bool]


def key_of(task: Movement) -> Key:
    """The key has the pad, because a landing that goes around can be cleared on a second
    pad while the first pad still lacks its report."""
    return task.reservation, task.pad, task.is_landing


def urgency_of(task: Task) -> int:
    if isinstance(task, Unreported) or (isinstance(task, Request) and task.is_emergency):
        return ALARM
    return MOVING if isinstance(task, Clearance) else ROUTINE


def is_on_pad(record: Fields) -> bool:
    return record["state"] in (OCCUPIED, OVERSTAY) or bool(record["flags"] & ON_PAD)


def is_pad_open(pad: Fields, now: int, insisted: int = 0) -> bool:
    """A pilot who has insisted at some time overrules the closures that began before it."""
    return bool(pad["open"] or insisted) and not any(
        insisted <= each["from"] <= now < each["until"] for each in pad["closures"]
    )


def is_usable(pad: Fields, now: int, insisted: int = 0) -> bool:
    return is_pad_open(pad, now, insisted) and pad["unusable_until"] <= now and not pad["stops"]


def is_revocable(record: Fields, now: int) -> bool:
    """True if a movement may still begin. After that, a `revoke` would protect nobody,
    and would make the fee for an unused window disputed."""
    return bool(record["state"] == CLEARED and now < record["until"] - MARGIN_MS)


def is_cut_short(before: Fields, after: Fields) -> bool:
    """A stop or a revoke changes `until`, but it is still the same clearance. The end of
    a further clearance would have raised the version by at least 3."""
    has_ended = before["state"] == CLEARED and after["state"] != CLEARED
    return bool(has_ended and after["version"] < before["version"] + 3)


def names_of(record: Fields) -> tuple[str, str, str]:
    return record["id"].hex(), record["pad"], record["aircraft"]


def end_of(record: Fields, now: int) -> int:
    """Return the end of a clearance that is given now."""
    return min(now + CLEARANCE_MS, int(record["end"]))


class PortState:
    """A port's proved state, and the movements that may be under way."""

    def __init__(self) -> None:
        self.pads: dict[str, Fields] = {}
        self.groups: dict[str, str] = {}  # by pad; a removed pad can still have a movement
        self.records: dict[str, Fields] = {}  # by id
        self.emergencies: Mapping[str, int] = {}  # by id: when the pilot has insisted, or 0
        self.unproved: Collection[str] = ()  # ids that may be emergencies
        self.stopping: Collection[str] = ()  # pads whose stop is on its way to the ledger
        self.movements: dict[Key, Clearance | Unreported] = {}
        self.seen: dict[str, int] = {}  # by id: `until` of the last clearance that was a task
        self.withdrawn: dict[str, int] = {}  # by id: `until` of the last unsafe clearance
        self.urgent: list[Task] = []  # the tasks that are not routine, the newest first
        self.is_taking_over = True  # another controller may have served until now

    def update(
        self, table: Timetable, emergencies: Mapping[str, int], unproved: Collection[str] = ()
    ) -> None:
        self.pads = {pad["name"]: pad for pad in table.port["pads"]}
        self.groups |= {name: pad["group"] for name, pad in self.pads.items()}
        former = self.records
        self.records = {key.hex(): record for key, record in table.records.items()}
        self.emergencies, self.unproved = emergencies, unproved

        for key in self.seen.keys() & self.records.keys():
            if is_cut_short(former[key], self.records[key]):
                self.seen[key] = self.records[key]["until"]

        # Forget a clearance that is gone, because the next one can have the same end.
        untils = {key: record["until"] for key, record in self.records.items()}
        self.seen = dict(self.seen.items() & untils.items())
        self.withdrawn = dict(self.withdrawn.items() & untils.items())

    def group(self, pad: str) -> str:
        return self.groups[pad]

    def moving_in(self, group: str) -> list[Clearance | Unreported]:
        return [each for each in self.movements.values() if self.group(each.pad) == group]

    def tasks(self, now: int, is_serving: bool, pending: Collection[str]) -> list[Task]:
        """Return the tasks, the most urgent first. `is_serving`: the controller has the
        lease, and this state is current. The pads in `pending` have an answer that
        this state may lack."""
        waiting = {self.group(pad) for pad in pending if pad in self.groups}
        if is_serving:
            self.take_over()
            self.adopt_movements(now, waiting)
        for movement in list(self.movements.values()):
            if isinstance(movement, Clearance) and not self.permits(movement, now, is_serving):
                self.stop(movement)

        moving = list(self.movements.values())
        if not is_serving:
            return self.in_order([*moving])
        cleared = [each["pad"] for each in self.records.values() if each["state"] == CLEARED]
        busy = waiting | {self.group(pad) for pad in (*cleared, *(each.pad for each in moving))}
        others: list[Request | Occupant] = [*self.requests(now), *self.occupants()]
        free = [each for each in others if self.group(each.pad) not in busy]
        return self.in_order([*moving, *free])

    def in_order(self, tasks: list[Task]) -> list[Task]:
        """A new alarm goes before an old one. Otherwise a program that shows one task at a
        time would hide a stop or an emergency behind a question that nobody can answer."""
        urgent = [each for each in tasks if urgency_of(each) != ROUTINE]
        new = [each for each in urgent if each not in self.urgent]
        self.urgent = new + [each for each in self.urgent if each in urgent]
        return sorted(self.urgent, key=urgency_of) + [each for each in tasks if each not in urgent]

    # ---- movements ----

    def take_over(self) -> None:
        """The ledger does not show which emergency a former controller has admitted. That
        aircraft may be descending while a second one is admitted, or may have landed. Nor does
        the ledger show a take-off that was stopped during an outage, which must not start."""
        if not self.is_taking_over:
            return
        self.is_taking_over = False
        for key in (*self.emergencies, *self.unproved):
            task = Unreported(*names_of(self.records[key]), True)
            self.movements.setdefault(key_of(task), task)
            self.seen[key] = self.records[key]["until"]
        for key, record in self.records.items():
            if record["state"] == CLEARED and record["movement"] != ARRIVAL:
                self.seen[key] = record["until"]

    def adopt_movements(self, now: int, waiting: set[str]) -> None:
        """Take up each clearance that lacks its report, whoever has given it."""
        for key, record in self.records.items():
            group, is_landing = self.group(record["pad"]), record["movement"] == ARRIVAL
            if group in waiting or self.moving_in(group) or is_on_pad(record):
                continue

            is_new = self.seen.get(key) != record["until"]
            has_lapsed = record["state"] in (CONFIRMED, CONTINGENT) and record["until"] != 0
            if record["state"] == CLEARED and is_new:
                until = time_of(record["until"] - MARGIN_MS)
                self.put(Clearance(*names_of(record), is_landing, until))
            elif record["state"] == CLEARED and not is_revocable(record, now):
                continue  # answered; the ledger accepts `stayed` only after the expiry
            elif (
                record["state"] == CLEARED
                or record["flags"] & UNREPORTED
                or (is_landing and has_lapsed and is_new)
            ):
                self.put(Unreported(*names_of(record), is_landing))
            else:
                continue
            self.seen[key] = record["until"]

    def admit_emergency(self, request: Request, now: int) -> None:
        """An emergency needs no clearance on the ledger."""
        record = self.records[request.reservation]
        until = time_of(end_of(record, now) - MARGIN_MS)
        self.put(Clearance(*names_of(record), True, until))

    def permits(self, clearance: Clearance, now: int, is_serving: bool) -> bool:
        """Without the ledger, a take-off stops, and a landing may finish."""
        record = self.records.get(clearance.reservation)
        is_emergency = clearance.is_landing and clearance.reservation in self.emergencies
        return bool(
            record
            and (record["state"] == CLEARED or is_emergency)
            and record["pad"] == clearance.pad
            and self.moving_in(self.group(clearance.pad)) == [clearance]  # groups can be merged
            and time_of(now) < clearance.until
            and now < record["end"]  # an emergency elsewhere ends this window at once
            and self.can_take(record, clearance.is_landing, now)
            and (is_serving or clearance.is_landing)
        )

    def unsafe_clearances(self, now: int, pending: Collection[str]) -> Iterator[Fields]:
        """Yield each clearance on the ledger once, when its pad can no longer take it. A
        report that is on its way needs its clearance, so the pads in `pending` wait."""
        for key, record in self.records.items():
            if (
                is_revocable(record, now)
                and record["pad"] not in pending
                and self.withdrawn.get(key) != record["until"]
                and not self.can_take(record, record["movement"] == ARRIVAL, now)
            ):
                self.withdrawn[key] = record["until"]
                yield record

    def put(self, task: Clearance | Unreported) -> None:
        self.movements[key_of(task)] = task

    def is_open(self, task: Movement) -> bool:
        """True if a task still needs its answer. A Clearance can be answered after its end,
        but an old task must not end the aircraft's next clearance."""
        present = self.movements.get(key_of(task))
        return present == task or (isinstance(task, Clearance) and isinstance(present, Unreported))

    def stop(self, task: Movement) -> None:
        self.put(Unreported(task.reservation, task.pad, task.aircraft, task.is_landing))

    def finish(self, task: Movement) -> bool:
        """End a movement. Return false if it was answered before."""
        if is_open := self.is_open(task):
            del self.movements[key_of(task)]
        return is_open

    def is_reported(self, task: Movement) -> bool:
        """True if the ledger has the movement already, for example from the staff."""
        record = self.records.get(task.reservation)
        return bool(record and is_on_pad(record)) if task.is_landing else not record

    # ---- requests and occupants ----

    def on_pad(self, pad: str) -> list[Fields]:
        return [each for each in self.records.values() if each["pad"] == pad and is_on_pad(each)]

    def can_take(self, record: Fields, is_landing: bool, now: int) -> bool:
        """True if a reservation's pad can take this movement. Requests and clearances
        share this rule, or a landing would go on after the staff report an intruder."""
        pad = self.pads[record["pad"]]
        on_pad = {each["aircraft"] for each in self.on_pad(pad["name"])}
        group = [each for each in self.pads.values() if each["group"] == pad["group"]]
        insisted = self.emergencies.get(record["id"].hex(), 0) if is_landing else 0
        if not is_usable(pad, now, insisted) or pad["blocked"] or pad["name"] in self.stopping:
            return False
        if is_landing:
            return not on_pad and all(each["departing_until"] <= now for each in group)

        # No aircraft may climb into the approach of an emergency, unless it frees its pad.
        emergencies = (self.records[key] for key in self.emergencies)
        declared = [each for each in emergencies if each["pad"] != pad["name"]]
        return on_pad <= {record["aircraft"]} and not any(
            self.group(each["pad"]) == pad["group"] and now < each["end"] for each in declared
        )

    def has_usable_pad(self, now: int) -> bool:
        return any(is_usable(pad, now) and not pad["blocked"] for pad in self.pads.values())

    def has_landing_since(self, since: int, now: int) -> bool:
        """True if an aircraft has been asking to land since that time."""
        return any(
            self.asks(each, now)
            and each["movement"] != DEPARTURE
            and max(each["asked"], each["start"]) <= since
            for each in self.records.values()
        )

    def asks(self, record: Fields, now: int) -> bool:
        is_open = record["state"] == CONFIRMED and record["asked"] != 0
        is_due = record["start"] <= now < record["end"] - SHORTEST_MS
        return bool(is_due and (is_open or record["id"].hex() in self.emergencies))

    def requests(self, now: int) -> list[Request]:
        """Return the requests that the ledger's state permits: emergencies first, then
        landings, then by tier and age."""
        asking = [each for each in self.records.values() if self.asks(each, now)]
        asking.sort(key=lambda each: (-each["tier"], each["asked"]))
        found = filter(None, (self.request_of(record, now) for record in asking))
        return sorted(found, key=lambda each: (not each.is_emergency, not each.is_landing))

    def request_of(self, record: Fields, now: int) -> Request | None:
        is_emergency = record["id"].hex() in self.emergencies
        is_landing = is_emergency or record["movement"] == ARRIVAL
        # A request from before the end of a stop or a fault would start an aircraft by surprise.
        since = max(now - REQUEST_MS, self.pads[record["pad"]]["unusable_until"])
        if (
            not is_landing
            and record["asked"] <= since
            or not self.can_take(record, is_landing, now)
        ):
            return None
        asked = time_of(record["asked"] or record["start"])
        is_closed = not is_pad_open(self.pads[record["pad"]], now)
        return Request(*names_of(record), is_landing, is_emergency, asked, is_closed)

    def occupants(self) -> Iterator[Occupant]:
        """An aircraft may stay if it is parked or has a take-off on its pad, until another
        aircraft asks for that pad, or an incursion blocks it."""
        for name, pad in self.pads.items():
            on_pad = self.on_pad(name)
            if not on_pad:
                if pad["blocked"]:
                    yield Occupant(name, "")
                continue

            aircraft = on_pad[0]["aircraft"]
            here = [each for each in self.records.values() if each["pad"] == name]
            may_stay = (on_pad[0]["state"] == OCCUPIED and on_pad[0]["until"] != 0) or any(
                each["aircraft"] == aircraft and each["movement"] == DEPARTURE for each in here
            )
            is_needed = any(
                each["id"].hex() in self.emergencies
                or (each["asked"] and (each["aircraft"] != aircraft or each["flags"] & AIRBORNE))
                for each in here
            )
            if is_needed or pad["blocked"] or not may_stay:
                yield Occupant(name, aircraft)
