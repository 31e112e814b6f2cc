"""perch/waiting.py -- renews a request until the port clears it.

A renewal must not undo a colleague's abort, reassignment or go-around. The state does not
show who has changed a reservation, and an evaluator's history has no proof. So whenever
the proved record changes, the certified blocks since the last read say why.
"""

import math
import time
from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

from .calls import pause
from .clearances import locked, operations_in, status_of, stopped, why_open
from .errors import NoAnswer, Refused
from .evaluator import Timetable
from .messages import Fields, sentence
from .places import Places, obstacle_of
from .proofs import name_of
from .records import AIRBORNE, CLEARED, CONFIRMED, CONTINGENT, EMERGENCY, FLIGHT_ENDED, is_asking
from .values import (
    Operation,
    Price,
    RequestStatus,
    Reservation,
    ms_of,
    now_ms,
    reservation_of,
    updated,
)

if TYPE_CHECKING:
    from .client import Client

READ_S = 0.5  # between two reads of the reservation
RETRY_S = 5  # between two requests, searches for a place, or searches for a refusal
RENEW_S = 20  # a port answers a request to take off only for 2 minutes
DIVERSIONS_MAX = 6  # pads that never clear must not make a flight pay again and again
WINDOW_LEFT_MS = 30_000  # with less, a request to land gets a new window
# These refusals of a request pass, or the next read finds their cause.
PASSING = "expired", "moved", "pad_closed", "pad_stopped", "slot_taken", "state", "version"
# Operations that end the wait, and the code with which they do.
LANDING_ENDS = {"reassign": "reassigned", "go_around": "moved"}
TAKE_OFF_ENDS = LANDING_ENDS | {
    "abort_take_off": "aborted",
    "amend": "moved",
    "declare_emergency": "emergency",
    "revoke": "withdrawn",
}

UNASKED = "Nothing was requested yet; request_clearance() needs no evaluator"


def ending(code: str) -> Refused:
    return Refused(code, status_of("closed", code).text)


def move_of(fields: Fields) -> tuple[object, ...]:
    """Return what tells go-arounds apart. One to the alternate names no place."""
    names = "reservation", "version", "port", "pad", "start"
    return tuple(fields.get(name) or None for name in names)


class Waiting:
    """One call of Client.wait_for_clearance(), which explains the arguments."""

    def __init__(
        self,
        client: "Client",
        seen: Reservation,
        now: bool,
        aircraft: str,
        on_status: Callable[[RequestStatus], object] | None,
    ) -> None:
        self.client, self.seen, self.id = client, seen, bytes.fromhex(seen.id)
        self.leaves_early, self.aircraft, self.on_status = now, aircraft, on_status
        self.is_landing = seen.movement == "arrival"
        self.record: Fields = {}  # as last proved, by the block `height`
        self.height = self.first_height = 0
        self.status: RequestStatus | None = None  # as last reported
        self.refusal = ""  # of the last request, or of the port's last `clear`
        self.asked_at = -math.inf
        self.explain_at = time.monotonic() + RETRY_S
        self.permit_diversion(math.inf, None, None)

    def permit_diversion(
        self,
        after_s: float,
        price_max: Price | None,
        on_divert: Callable[[Reservation], object] | None,
    ) -> None:
        self.divert_after_s, self.price_max, self.on_divert = after_s, price_max, on_divert
        self.divert_at = time.monotonic() + after_s
        self.sent: set[tuple[object, ...]] = set()  # this call's go-arounds
        self.diversions = 0  # those that have moved the landing
        self.left: set[tuple[str, str]] = set()  # ports and pads

    def run(self, deadline: float) -> Reservation:
        while True:
            try:
                if cleared := self.step():
                    return cleared
            except NoAnswer as error:
                if self.status is None or self.status.code != "no_answer":
                    self.report(
                        RequestStatus("open", "no_answer", str(error))
                        if self.record
                        else RequestStatus("none", "no_answer", f"{error}. {UNASKED}")
                    )
            if time.monotonic() >= deadline:
                advice = "" if self.is_landing else ", so the aircraft may start: call abort()"
                raise NoAnswer(f"no clearance has come in time. The request may be open{advice}")
            pause(READ_S)

    def step(self) -> Reservation | None:
        if not (table := self.read()):
            return None
        record = self.record
        if record["state"] == CLEARED:
            return reservation_of(record)
        if self.is_landing and record["flags"] & FLIGHT_ENDED:
            raise ending("ended")
        if record["state"] != CONFIRMED and not (self.is_landing and record["state"] == CONTINGENT):
            raise Refused("state", f"the reservation is {self.seen.state}, not confirmed")

        if not self.is_landing and table.pad(record["pad"])["stops"]:
            self.asked_at = -math.inf  # the stop has ended the request: ask right after it
        if self.is_request_due(table):
            self.request()
        elif time.monotonic() >= self.explain_at and record["asked"]:
            network, deadline = self.client._network, self.client._deadline()
            self.refusal = why_open(network, record, deadline, self.first_height)
            self.explain_at = time.monotonic() + RETRY_S
        self.report(self.status_in(table))
        # A diversion would end an emergency.
        if not record["flags"] & AIRBORNE or record["flags"] & EMERGENCY:
            self.divert_at = time.monotonic() + self.divert_after_s
        elif time.monotonic() >= self.divert_at and self.diversions < DIVERSIONS_MAX:
            self.divert()
        return None

    # ---- what has happened ----

    def read(self) -> Timetable | None:
        """Prove the reservation, and raise Refused if somebody has decided otherwise.
        Return None if the reservation must be read at another place or time."""
        client, seen = self.client, self.seen
        start = ms_of("start", seen.start)
        table = client._evaluator.window(seen.port, start, start + 1, client._deadline())
        record = table.records.get(self.id, {})

        if not self.record:
            self.first_height = table.height
            self.divert_at = time.monotonic() + self.divert_after_s
        elif any(record.get(name) != self.record[name] for name in ("version", "asked")):
            self.follow(record, table.height)
            if self.seen is not seen:  # this call has diverted it
                return None

        present = reservation_of(record) if record else client.reservation(seen)
        if present.landed:  # a request would recall an unidentified landing
            raise ending("landed")
        if present.state not in ("held", "confirmed", "cleared", "contingent", "waitlisted"):
            raise ending("ended")
        if (present.port, present.pad) != (seen.port, seen.pad):
            raise ending("moved")
        if not record:
            if present.state == "waitlisted":
                raise Refused("state", "the reservation is waitlisted, not confirmed")
            self.seen = replace(seen, start=present.start)
            return None

        if not self.record:
            self.check_first(record)
        self.seen = replace(present, movement=seen.movement)
        self.record, self.height = record, table.height
        return table

    def check_first(self, record: Fields) -> None:
        """Compare the first proved record with the reservation that the caller has seen."""
        is_cleared = record["state"] == CLEARED
        if is_cleared and reservation_of(record).movement != self.seen.movement:
            raise Refused("state", "the reservation is cleared for the other movement")
        # A clearance raises the version, too.
        if not self.is_landing and record["version"] > self.seen.version + is_cleared:
            raise Refused("version", sentence("version"))

        if self.is_landing and self.hides_go_around(reservation_of(record)):
            raise ending("moved")

    def hides_go_around(self, present: Reservation) -> bool:
        """True if a request with the present version would undo a go-around that the caller
        has not seen. The end of the window raises the version, too."""
        if not present.went_around or present.version <= self.seen.version:
            return False
        return not self.seen.went_around or any(
            name_of(each["cause"]) == "go_around"
            and each["reservation"]["version"] > self.seen.version
            for each in self.client._evaluator.history(self.id, self.client._deadline())
        )

    def follow(self, record: Fields, height: int) -> None:
        """Find the causes of a change in the blocks up to `height`."""
        client, was_stopped, moves = self.client, False, []
        ends = LANDING_ENDS if self.is_landing else TAKE_OFF_ENDS
        flight = self.id, self.record["pair"]
        for op in operations_in(client._network, self.height + 1, height, client._deadline()):
            if op.code != "granted":
                continue
            if op.name == "stop_pad" and op.fields["port"] == self.seen.port:
                was_stopped |= op.fields["pad"] in ("", self.seen.pad)
            elif op.name == "go_around" and move_of(op.fields) in self.sent:
                moves.append(op)
            elif op.name in ends and op.fields["reservation"] in flight:
                raise ending(ends[op.name])

        self.height = height
        for op in moves:
            self.spend(op)
            self.arrive(op.details)
        if self.is_landing or not record or record["state"] != CONFIRMED:
            return
        # A movement of the aircraft, or a clearance that has expired, also ends the request.
        if self.record["asked"] and not record["asked"] and not was_stopped:
            raise ending("withdrawn")

    def status_in(self, table: Timetable) -> RequestStatus:
        state = "open" if self.record["asked"] or not self.refusal else "closed"
        obstacle = obstacle_of(table, self.seen.pad, now_ms(), self.record)
        if obstacle == "stopped":
            return stopped(state if self.is_landing else "closed", table.pad(self.seen.pad))
        if obstacle == "pad_busy" and not self.is_landing:  # the aircraft itself is there
            obstacle = ""
        if not obstacle and (status := locked(state, table, self.record)):
            return status
        return status_of(state, obstacle or self.refusal or "waiting")

    def report(self, status: RequestStatus) -> None:
        if status != self.status:
            self.status = status
            if self.on_status:
                self.on_status(status)

    # ---- what this call sends ----

    def is_request_due(self, table: Timetable) -> bool:
        record, now, age_s = self.record, now_ms(), time.monotonic() - self.asked_at
        if record["flags"] & EMERGENCY:  # its request stays open
            return False
        is_open = is_asking(record)
        if not self.is_landing:
            is_stopped = table.pad(record["pad"])["stops"]
            return not is_stopped and age_s >= (RENEW_S if is_open else RETRY_S)
        if not is_open or record["end"] - now < WINDOW_LEFT_MS:
            return age_s >= RETRY_S
        # A request before the window moves it forward, once the pad is free.
        return bool(now < record["start"] and age_s >= RENEW_S)

    def request(self) -> None:
        self.asked_at, self.refusal = time.monotonic(), ""
        is_early = self.leaves_early and now_ms() < self.record["start"]
        try:
            self.seen = self.client.request_clearance(
                self.seen, now=is_early, aircraft=self.aircraft
            )
        except Refused as refused:
            if refused.code not in PASSING:
                raise
            if refused.code not in ("moved", "pad_stopped", "version"):
                self.refusal = refused.code
        else:  # a change that ends this request must show in the next read
            self.record = {**self.record, "asked": -1}

    def divert(self) -> None:
        """The next read finds the go-around in its block, also after a lost answer."""
        self.divert_at = time.monotonic() + RETRY_S
        places = Places(self.client, self.seen, self.price_max)
        # A port's rule, such as one about the wind, holds for its other pads, too.
        if fields := places.best(self.left, may_stay=self.refusal != "port_rule"):
            self.sent.add(move_of(fields))
            try:
                self.client.submit(("go_around", fields))
            except Refused as refused:
                if refused.code not in PASSING:
                    raise

    def spend(self, move: Operation) -> None:
        """`price_max` limits all diversions together. The booking has signed the price of
        the alternate, to which a go-around names no port."""
        if self.price_max and move.fields["port"]:
            left = max(0, self.price_max.amount - move.details.get("price", 0))
            self.price_max = replace(self.price_max, amount=left)

    def arrive(self, details: Fields) -> None:
        """Take the result of a go-around that this call has sent."""
        before, self.seen = self.seen, updated(self.seen, details, went_around=True)
        self.asked_at, self.refusal = -math.inf, ""
        if (before.port, before.pad, before.start) == (
            self.seen.port,
            self.seen.pad,
            self.seen.start,
        ):
            return  # another aircraft has taken the window first

        self.left.add((before.port, before.pad))
        self.diversions += 1
        if self.on_divert:  # this may return only when the aircraft is there
            self.on_divert(self.seen)
        wait_s = max(0, details["start"] - now_ms()) / 1000
        self.divert_at = time.monotonic() + max(RETRY_S, wait_s + self.divert_after_s)
