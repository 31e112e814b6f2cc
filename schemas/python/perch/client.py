"""perch/client.py -- the calls of a client."""

import contextlib
import math
import os
import pathlib
import re
import time
import weakref
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any, Literal, TypeVar

from .calls import Stream
from .changes import Changes, read_reservation
from .clearances import request_status, status_of
from .devices import Device, device_of, read_request, role_number, write_request
from .directory import NoEvaluator
from .errors import NoAnswer, NotAsDeclared, Refused, Unproved
from .evaluator import Evaluators
from .genesis import parse_evaluators, read_genesis
from .keys import Identity, parse_key, read_seed
from .links import Links
from .messages import RULES, Fields, aircraft_id, check, must, with_ids
from .network import Network, warn_if_ahead
from .places import Places, go_around_fields, may_end, may_repeat
from .planner import DELAY_MAX, Leg, Planner, wish_of
from .proofs import block_of
from .readiness import Heartbeats, Lease, Readiness, read_readiness
from .records import ARRIVAL, DEPARTURE
from .transactions import Signed, encode_operations, settle, sign
from .values import (
    EPOCH,
    MILLISECOND,
    MOVEMENTS,
    Abort,
    Block,
    Change,
    Flight,
    Inquiry,
    Operation,
    Pad,
    Price,
    RequestStatus,
    Reservation,
    limits_of,
    ms_of,
    now_ms,
    updated,
    window_of,
)
from .waiting import Waiting

T = TypeVar("T")
Path = str | os.PathLike[str]
EVALUATOR_FROM = 40  # messages with lower numbers are for nodes
TAKE_OFF_VALID = timedelta(seconds=10)  # a late request must not start an aircraft
READ_S = 3  # an aircraft waits so long for an evaluator; a refusal has the same facts
NOWHERE = "?"  # no port or pad has this name
VERSION_TRIES = 3


class Client:
    """A client of the network that `genesis` defines. Threads can share it.

    - `genesis` is the path of the network's genesis file.
    - `key` is the path of the key file that signs: a company's own, or a device's.
      It must have no passphrase. Without a key, the client can only read.
    - `evaluator` is `KEY@tcp://host:port`, in place of those that the nodes name.
      For failover, give a list, or several with commas.
    - `planner` is the address of a perch-web, such as `https://perch.example.com`,
      for plan(). By default, it is read from the file `GENESIS.planner`.
    - `timeout` limits each call, which then raises NoAnswer. A stream logs why it
      waits, and goes on.

    Each datetime needs a time zone; returned times are in UTC. A wrong argument
    raises TypeError or ValueError.

    Calls that sign return when a certified block has the transaction. They raise
    Refused if it has no effect, and OutcomeUnknown if that is not known in time.
    NotSent means that this call has not sent the transaction.
    With `file`, they store the signed bytes there before they send them. If that
    file exists, they send its bytes again, and these take effect only once.
    """

    def __init__(
        self,
        genesis: Path,
        key: Path | None = None,
        *,
        evaluator: str | Sequence[str] | None = None,
        planner: str | None = None,
        timeout: timedelta = timedelta(minutes=1),
    ) -> None:
        read = read_genesis(pathlib.Path(genesis))
        self._can_sign, self._timeout_s = key is not None, timeout.total_seconds()
        self._identity = Identity(
            read.network, os.urandom(32) if key is None else read_seed(pathlib.Path(key))
        )
        self._links = Links(self._identity, read.chain)
        self._network = Network(read, self._links)
        self._streams: set[weakref.ref[Stream[Any]]] = set()
        self._heartbeats: dict[str, Heartbeats] = {}  # by port
        self._evaluator = Evaluators(
            self._network, [] if evaluator is None else parse_evaluators(evaluator)
        )
        self._planner = Planner(planner, self._identity, self._evaluator)

    @property
    def key(self) -> str:
        """The public key of this client: 64 hex digits."""
        return self._identity.key.hex()

    def close(self) -> None:
        """End all streams, and close the connections. Other calls that are under
        way go on, and a later call connects again."""
        for reference in self._streams.copy():
            if stream := reference():
                stream.close()
        self._links.close()

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    # ---- calls that sign ----

    def reserve(
        self,
        port: str,
        pad: str,
        start: datetime,
        end: datetime | timedelta,
        *,
        aircraft: str = "",
        price_max: Price | None = None,
        file: Path | None = None,
    ) -> Reservation:
        """Reserve a pad from `start` to `end`, which is a time or a length, and return the
        reservation. Raises Refused, for example "slot_taken" with the next `free` slots, or
        "price" with a `quote` if the slot costs more than `price_max`. Without `price_max`, the
        slot must cost nothing."""
        (made,) = self.submit(
            (
                "reserve",
                {
                    "port": port,
                    "pad": pad,
                    **window_of(start, end),
                    "aircraft": aircraft,
                    **limits_of(price_max),
                },
            ),
            file=file,
        )
        assert made.reservation
        return made.reservation

    def fly(
        self,
        aircraft: str,
        departure: tuple[str, str, datetime],
        arrival: tuple[str, str, datetime],
        *,
        slot: timedelta = timedelta(minutes=5),
        departure_price_max: Price | None = None,
        arrival_price_max: Price | None = None,
        after: Reservation | None = None,
        turnaround_price_max: Price | None = None,
        file: Path | None = None,
    ) -> Flight:
        """Reserve a take-off and a landing: both, or neither. Each is (port,
        pad, start), and lasts `slot`. Without `after`, no turnaround is held.

        With `after`, the aircraft's last landing, this is plan(book=..., holds_nights=True).
        The three price limits then count together."""
        if after is not None:
            limits = departure_price_max, arrival_price_max, turnaround_price_max
            return self.plan(
                book=[(aircraft, departure, arrival)],
                slot=slot,
                holds_nights=True,
                price_max=[each for each in limits if each is not None],
                file=file,
            )[0]

        take_off, landing = (
            {
                "port": port,
                "pad": pad,
                **window_of(start, slot),
                "aircraft": aircraft,
                "pair": 1,
                "movement": movement,
                **limits_of(price_max),
            }
            for (port, pad, start), movement, price_max in (
                (departure, DEPARTURE, departure_price_max),
                (arrival, ARRIVAL, arrival_price_max),
            )
        )
        first, second = self.submit(("reserve", take_off), ("reserve", landing), file=file)
        assert first.reservation and second.reservation
        return Flight(first.reservation, second.reservation)

    def cancel(
        self,
        reservation: Reservation | str,
        *,
        after: Reservation | None = None,
        file: Path | None = None,
    ) -> None:
        """Cancel a reservation, and the other half of its flight. With the
        `after` of fly(), this is plan(cancel=...), which gives the turnaround back."""
        if after is None:
            self.submit(("cancel", {"reservation": id_of(reservation)}), file=file)
        else:
            self.plan(cancel=[reservation], holds_nights=True, file=file)

    def plan(
        self,
        *,
        book: Sequence[Leg] = (),
        delay: Sequence[Reservation | str] = (),
        cancel: Sequence[Reservation | str] = (),
        reassign: Sequence[Reservation | str] = (),
        by: timedelta = timedelta(0),
        aircraft: str = "",
        slot: timedelta = timedelta(minutes=5),
        holds_nights: bool = False,
        price_max: Price | Sequence[Price] | None = None,
        file: Path | None = None,
    ) -> list[Flight]:
        """Book or change flights with their turnarounds: all, or none. Ask the planner, check
        its plan, and sign it. Return the new flights in the order of `book`. This needs a
        planner and an evaluator. Give one of these:

        - `book`: (aircraft, departure, arrival) as for fly(). For the pad None, the planner
          chooses.
        - `delay`: either half of each flight. They move `by` up to 12 hours, also backwards.
        - `cancel`: either half of each flight.
        - `reassign`: either half of each flight. They go to `aircraft`.

        With `holds_nights`, a pad is also held overnight. `price_max` limits all added prices
        together; give a list for several currencies. Raises Refused with the planner's
        obstacle, or with "price" and a `quote`. Raises Unproved if the plan does anything
        else than you ask. An existing `file` is sent again if it has the same action, flights
        and aircraft; `by` is not compared."""
        lists = {"book": book, "delay": delay, "cancel": cancel, "reassign": reassign}
        actions = [name for name, flights in lists.items() if flights]
        must(len(actions) == 1, "give flights as one of book, delay, cancel, reassign")
        must(
            bool(delay) == bool(by) and abs(by) <= DELAY_MAX,
            "by: only a delay needs it, with up to 12 hours",
        )
        must(bool(reassign) == bool(aircraft), "aircraft: only reassign needs it")
        limits = list(price_max) if isinstance(price_max, Sequence) else [price_max or Price(0, "")]
        for each in limits:
            check("op_reservation", {"port": NOWHERE, **limits_of(each)})
        self._need_key()

        wishes = [wish_of(leg, slot) for leg in book]
        request = {
            "action": actions[0],
            "flights": wishes,
            "selected": [{"reservation": id_of(one).hex()} for one in (*delay, *cancel, *reassign)],
            "by_ms": by // MILLISECOND,
            "aircraft": aircraft_id(aircraft),
            "holds_nights": holds_nights,
        }
        if file and os.path.exists(file):
            operations = self._planner.recall(request, pathlib.Path(file), self._deadline())
        else:
            operations = self._planner.plan(request, limits, self._deadline())

        made = {
            (each.fields["aircraft"], each.fields["start"]): each.reservation
            for each in self.submit(*operations, file=file)
            if each.reservation
        }
        return [
            Flight(*(made[wish["aircraft"], half["start"]] for half in wish["halves"]))
            for wish in wishes
        ]

    def request_clearance(
        self,
        reservation: Reservation | str,
        *,
        movement: Literal["departure", "arrival"] | None = None,
        now: bool = False,
        aircraft: str = "",
        valid: timedelta | None = None,
    ) -> Reservation:
        """Ask the port once for a clearance to take off or land, and return the reservation
        with its present window and version. wait_for_clearance() also renews the request.

        Give the Reservation that you have seen. The request is Refused if that is now on
        another pad ("moved"), or if a take-off was aborted, stopped or changed ("version").
        A landing is Refused after a go-around or a reported landing that you have not seen
        ("version"), and when it has landed ("landed"): see recall_landing().
        An id stands for the present state, so never repeat a call with an id by program.
        A slot for any movement needs `movement`. With `now`, an aircraft that has landed on
        the pad leaves before its window. `aircraft` is needed if the reservation has none.
        A request to take off expires after 10 s; give `valid` (see submit) only for a landing."""
        seen = self._seen_for_request(reservation, movement)
        if seen.landed and seen.movement == "arrival":
            raise Refused("landed", status_of("closed", "landed").text)
        if valid is None and seen.movement == "departure":
            valid = TAKE_OFF_VALID

        operations = [request_of(seen, aircraft)]
        if now:  # leave_early raises the version by 1
            early = replace(seen, version=seen.version + 1)
            operations = [
                ("leave_early", {"reservation": id_of(seen)}),
                request_of(early, aircraft),
            ]
        return updated(seen, self.submit(*operations, valid=valid)[-1].details)

    def wait_for_clearance(
        self,
        reservation: Reservation | str,
        *,
        movement: Literal["departure", "arrival"] | None = None,
        now: bool = False,
        aircraft: str = "",
        timeout: timedelta | None = None,
        on_status: Callable[[RequestStatus], object] | None = None,
        divert_after: timedelta | None = None,
        price_max: Price | None = None,
        on_divert: Callable[[Reservation], object] | None = None,
    ) -> Reservation:
        """Ask as request_clearance() does, and renew the request until a proof shows the
        clearance. Return the reservation, which then has `cleared_until`. This needs an evaluator.

        The call waits through a stop and an outage, and asks again when a landing's window is
        over. `on_status` gets each new reason for the wait. The call undoes nobody's decision:
        it raises Refused with "aborted", "reassigned", "moved", "withdrawn", "landed" or "ended",
        or for a take-off "emergency". After `timeout`, it raises NoAnswer, and **the request may
        still be open**. A landing in an emergency waits for its clearance like any other.

        A landing waits for its own pad, unless you give `divert_after`. After so long without a
        clearance, the call takes the best place as divert() does, passes the moved landing to
        `on_divert`, and asks there. It diverts at most six times, and never in an emergency.
        `price_max` limits the price of all diversions together."""
        seen = self._seen_for_request(reservation, movement)
        must(
            divert_after is None or seen.movement == "arrival" and divert_after >= timedelta(0),
            "divert_after: only a landing can divert, after a time from 0 on",
        )
        limits_of(price_max)  # raises now, and not when the aircraft must divert
        waiting = Waiting(self, seen, now, aircraft, on_status)
        if divert_after is not None:
            waiting.permit_diversion(divert_after.total_seconds(), price_max, on_divert)
        seconds = math.inf if timeout is None else timeout.total_seconds()
        return waiting.run(time.monotonic() + seconds)

    def abort(self, reservation: Reservation | str) -> Abort:
        """Stop a take-off, before or after its clearance, and keep its slot. Give
        either half of the flight. After any error, the aircraft may start."""
        (done,) = self.submit(("abort_take_off", {"reservation": id_of(reservation)}))
        return Abort(may_start="state" not in done.details)

    def go_around(
        self,
        landing: Reservation | str,
        to: tuple[str, str, datetime] | None = None,
        *,
        slot: timedelta = timedelta(minutes=5),
        price_max: Price | None = None,
    ) -> Reservation:
        """Break off a landing: this ends its clearance, its request and an emergency. Return
        where the landing is now. It keeps its slot, unless you name (port, pad, start) and
        that is free for `slot`. A price above `price_max` causes no refusal, but counts as
        an emergency. Raises Refused ("version") if the landing has moved, has landed, or has a
        new emergency since you have seen it."""
        seen = replace(self._seen(landing), movement="arrival")
        place: Fields = {"port": seen.port, "pad": seen.pad}  # without a window, it stays
        if to is not None:
            place = {"port": to[0], "pad": to[1], **window_of(to[2], slot)}
        return self._go_around(seen, go_around_fields(seen, place, price_max))

    def divert(
        self,
        landing: Reservation | str,
        to: tuple[str, str] | None = None,
        *,
        price_max: Price | None = None,
    ) -> Reservation:
        """Move a landing in the air to the first free window of (port, pad), or else to the best
        place: another pad of its port that is free now, its alternate, or the earliest free
        window at its port. Return where the landing is now, and ask for a clearance there.
        Without `price_max`, the move must cost nothing more. Raises Refused ("no_place") if no
        place is usable and within the limit; the landing is then unchanged. This needs an
        evaluator."""
        present = self.reservation(landing)
        seen = landing if isinstance(landing, Reservation) else present
        if present.version != seen.version and not may_repeat(seen, present):
            raise Refused("version", "the landing has changed; read it again, and choose again")

        places = Places(self, present, price_max)
        if fields := places.best() if to is None else places.at(*to):
            return self._go_around(present, fields)
        raise Refused(
            "no_place",
            "no such place is usable, free and within price_max, or the aircraft is not known "
            "to be in the air; keep waiting, name another place, or declare an emergency",
        )

    def declare_emergency(
        self,
        reservation: Reservation | str,
        to: tuple[str, str] | None = None,
        *,
        insists: bool = False,
    ) -> Reservation:
        """Declare an emergency, at the reserved pad or at (port, pad). Return the landing, which
        has a window of 15 minutes and a request that goes first: call wait_for_clearance() with
        it. With `insists`, the port also clears a pad that is closed already. A stop holds.
        Raises NotAsDeclared if the emergency gets another pad, or a new closure holds.
        If no port has reported the take-off of a flight that is due, give its landing."""
        port, pad = to or ("", "")
        fields: Fields = {"reservation": id_of(reservation), "port": port, "pad": pad}
        fields["insists"] = self._ledger_time() if insists and to else 0
        # The caller's copy may be older than its own last move, so this reads the landing.
        if to and (seen := self._read_quickly(reservation)):
            fields |= {"version": seen.version, "from_port": seen.port, "from_pad": seen.pad}
            fields["from_start"] = ms_of("start", seen.start)
        emergency = "declare_emergency", fields
        try:
            (done,) = self.submit(emergency)
        except Refused as refused:
            if refused.code != "grounded":
                raise
            done = self._declare_unreported(reservation, emergency, refused)
        landing = updated(unseen(reservation), done.details, emergency=True)
        landing = replace(landing, id=done.reservation_id, movement="arrival")

        if to and (landing.port, landing.pad) != (port, pad):
            raise NotAsDeclared(f"the emergency is for {landing.port}/{landing.pad}", landing)
        present = self._read_quickly(landing) if fields["insists"] else None
        if present and present.emergency and not present.insists:
            raise NotAsDeclared("the pad stays closed: a closure has just begun", landing)
        return landing

    def _ledger_time(self) -> int:
        """A slow clock would insist on no recent closure, and a fast one on unseen ones."""
        with contextlib.suppress(NoAnswer, Refused, Unproved):
            return self._network.final_time(min(self._deadline(), time.monotonic() + READ_S))
        return now_ms()

    def _declare_unreported(
        self, landing: Reservation | str, emergency: tuple[str, Fields], grounded: Refused
    ) -> Operation:
        """The ledger takes the pilot's word for a flight that is due, but only after a request
        to land. Send both, so that neither counts alone. A refusal shows the request's pad."""
        blank = replace(unseen(id_of(landing).hex()), movement="arrival")
        if (shown := self._probe(blank)).code == "moved":
            with contextlib.suppress(Refused):
                return self.submit(request_of(updated(blank, shown.details)), emergency)[1]
        raise grounded

    def recall_landing(self, landing: Reservation | str) -> Reservation:
        """Say that the aircraft is still in the air, although a sensor has reported its landing
        (`unidentified`). Call this only if its telemetry or its pilot says so. Return the
        landing, for wait_for_clearance(). Raises Refused ("state") if the port has identified
        the aircraft; then only an emergency at another pad contradicts the report."""
        seen = replace(self._seen(id_of(landing).hex()), movement="arrival")
        try:
            return updated(seen, self.submit(request_of(seen))[0].details)
        except Refused as refused:
            if refused.code not in ("pad_closed", "slot_taken"):
                raise
        return self.go_around(seen)  # this needs no free window

    def _seen(self, reservation: Reservation | str) -> Reservation:
        """Return what the caller has seen. For an id, that is the present state. Without an
        evaluator, the ledger shows it when it refuses a request for another place. The
        movement of the result is then empty."""
        self._need_key()
        if isinstance(reservation, Reservation):
            return reservation
        if present := self._read_quickly(reservation):
            return present

        refused = self._probe(blank := replace(unseen(reservation), movement="arrival"))
        if refused.code != "moved":
            raise refused
        return replace(updated(blank, refused.details), movement="")

    def _probe(self, seen: Reservation) -> Refused:
        """Return the ledger's refusal of a request. The second operation is always refused,
        so the request has no effect."""
        try:
            self.submit(request_of(seen), request_of(replace(seen, port=NOWHERE)))
        except Refused as refused:
            return refused
        raise Unproved("a receipt that grants a request for no port")

    def _seen_for_request(
        self, reservation: Reservation | str, movement: str | None
    ) -> Reservation:
        must(
            movement in (None, *MOVEMENTS[1:]),
            f'movement: {movement!r:.60}, not "departure" or "arrival"',
        )
        seen = self._seen(reservation)
        movement = movement or seen.movement or self._only_movement(seen)
        must(
            movement != "any",
            'the reservation permits any movement; give movement="departure" or "arrival"',
        )
        return replace(seen, movement=movement)

    def _only_movement(self, seen: Reservation) -> str:
        """The ledger refuses a movement that the reservation does not permit with `state`."""
        for tried, other in ("departure", "arrival"), ("arrival", "departure"):
            if self._probe(replace(seen, movement=tried)).code == "state":
                return other
        return "any"

    def _go_around(self, seen: Reservation, fields: Fields) -> Reservation:
        present, details = self._submit_as_seen("go_around", fields, seen, may_repeat)
        return updated(present, details, went_around=True)

    def _submit_as_seen(
        self,
        name: str,
        fields: Fields,
        seen: Reservation,
        is_harmless: Callable[[Reservation, Reservation], bool],
    ) -> tuple[Reservation, Fields]:
        """Submit an operation with the version of a landing, and again after a harmless
        change. Return the landing that it has found, and the details of its receipt."""
        tries = VERSION_TRIES
        while True:
            try:
                (done,) = self.submit((name, {**fields, "version": seen.version}))
                return seen, done.details
            except Refused as refused:
                tries -= 1
                if refused.code != "version" or "state" not in refused.details or not tries:
                    raise
                present = self._present(seen, refused.details)
                if not present or not is_harmless(seen, present):
                    raise
                seen = present

    def _present(self, seen: Reservation, details: Fields) -> Reservation | None:
        """Return the landing that a refusal shows, with its flags, or None if they are unknown.
        A declaration gives a new window, and a vacated landing is contingent. In those cases,
        only a proof has the flags."""
        shown = updated(seen, details, emergency=seen.emergency)
        if shown.start == seen.start and shown.state != "contingent":
            return shown
        return self._read_quickly(seen)

    def _read_quickly(self, reservation: Reservation | str) -> Reservation | None:
        with contextlib.suppress(NoAnswer, NoEvaluator, Refused, Unproved):
            return self._read(id_of(reservation), min(self._deadline(), time.monotonic() + READ_S))
        return None

    def end_flight(self, landing: Reservation | str) -> None:
        """Give up the landing of an aircraft that is on the ground elsewhere.
        Never call this while the aircraft flies: it loses its landing slot. Raises Refused
        ("version") if the landing has moved, has gone around, was recalled, or has a new
        emergency since you have seen it."""

        def is_harmless(seen: Reservation, shown: Reservation) -> bool:
            return may_end(seen, self._read_quickly(seen) or shown)  # no receipt shows a go-around

        fields = {"reservation": id_of(landing)}
        self._submit_as_seen("end_flight", fields, self._seen(landing), is_harmless)

    def vacated(self, port: str, pad: str) -> None:
        """Report, with the port's key, that you see this pad empty now."""
        self.submit(("vacated", {"port": port, "pad": pad, "time": now_ms(), "by_person": 1}))

    def unused(self, port: str, pad: str, lock: int, aircraft: str = "") -> None:
        """Report, with the port's key, that no aircraft can still move under the withdrawn
        lock with this number. That frees the pad's group. Give `aircraft` if you see it on the
        pad: its cleared take-off has then not happened."""
        fields = {"port": port, "pad": pad, "lock": lock, "aircraft": aircraft, "time": now_ms()}
        self.submit(("unused", fields))

    def parked(self, port: str, pad: str, aircraft: str) -> None:
        """Report, with the port's key, that an aircraft is parked on this pad."""
        self.submit(("parked", {"port": port, "pad": pad, "aircraft": aircraft}))

    def stop_pad(self, port: str, pad: str | None, reason: str) -> int:
        """Stop a pad, or with None all pads, with a key of the port. Return the stop's number.
        The stop withdraws the pad's clearance, and lasts until release_stop()."""
        (done,) = self.submit(("stop_pad", {"port": port, "pad": pad_name(pad), "reason": reason}))
        return int(done.details["stop"]["number"])

    def release_stop(
        self, port: str, pad: str | None, number: int, *, override: bool = False
    ) -> None:
        """End this key's stop on a pad, or with None on all pads. Other keys' stops stay. With
        `override`, the port's own key or a manager ends another key's stop."""
        fields = {"port": port, "pad": pad_name(pad), "number": number, "override": int(override)}
        self.submit(("release_stop", fields))

    def close_pad(
        self,
        port: str,
        pad: str | None,
        reason: str,
        *,
        start: datetime | None = None,
        end: datetime | None = None,
    ) -> int:
        """Close a pad, or with None all pads, at once or from `start` on, until `end` or
        open_pad(). Return the closure's number. Its reservations move to their alternates, or
        end; a landing in the air stays. A busy port takes several transactions."""
        fields: Fields = {
            "port": port,
            "pad": pad_name(pad),
            "reason": reason,
            "from": 0 if start is None else ms_of("start", start),
            "until": 0 if end is None else ms_of("end", end),
        }
        while True:
            done = self.submit(("close_pad", fields))[0].details
            is_stuck = "number" in fields and not done["ended"] + done["diverted"]
            fields["number"] = done["closure"]["number"]
            if not done["left"] or is_stuck:
                return int(fields["number"])

    def open_pad(self, port: str, pad: str | None, number: int) -> None:
        """End one closure on a pad, or with None on all pads. Other closures stay."""
        self.submit(("open_pad", {"port": port, "pad": pad_name(pad), "number": number}))

    def submit(
        self,
        *operations: tuple[str, Fields],
        file: Path | None = None,
        valid: timedelta | None = None,
    ) -> list[Operation]:
        """Sign any operations of schemas/messages.md, as (NAME, fields) for
        op_NAME. All take effect, or none. They expire if no block has them after
        `valid`: by default a minute."""
        must(
            valid is None or timedelta(0) < valid <= timedelta(minutes=4),
            f"valid: {valid}, not above 0 and up to 4 minutes",
        )
        self._need_key()
        must(file != "", "the path of the transaction's file is empty")
        signed = sign(
            self._identity,
            encode_operations(operations),
            None if file is None else pathlib.Path(file),
            None if valid is None else valid // MILLISECOND,
        )
        return settle(self._network, signed, self._deadline())

    def resume(self, transaction: Path | bytes) -> list[Operation]:
        """Send a transaction again, and return its outcome. Give its file, or
        `transaction` of an OutcomeUnknown."""
        network = self._identity.network
        signed = (
            Signed(network, transaction, "the argument")
            if isinstance(transaction, bytes)
            else Signed(network, pathlib.Path(transaction).read_bytes(), transaction)
        )
        return settle(self._network, signed, self._deadline())

    # ---- devices ----

    def join_request(self, company: str, label: str = "") -> str:
        """Return this key's request to become a device of the company with this
        unique name. It has no secret, and nothing is sent. The whole network can
        read the label."""
        self._need_key()
        return write_request(self._identity, company, label)

    def add_device(
        self, request: str, role: str, *, until: datetime | None = None, label: str | None = None
    ) -> str:
        """Admit the device of a join request or its link, and return its key. `role`
        is "manage", "book" or "fly"; at a port, "manage", "control" or "wired". A present
        device is Refused ("exists"); to change it, submit "add_device" without consent."""
        fields = read_request(request)
        fields["role"] = role_number(role)
        fields["until"] = 0 if until is None else ms_of("until", until)
        if label is not None:
            fields["label"] = label
        self.submit(("add_device", fields))
        return bytes(fields["device"]).hex()

    def remove_device(self, key: str) -> None:
        """Remove the device with this public key at once.
        Its reservations and clearances stay."""
        self.submit(("remove_device", {"device": parse_key("key", key)}))

    def devices(self) -> list[Device]:
        """Return the devices of this key's company, also removed ones. The
        list comes from the evaluator, without proof."""
        return [device_of(each) for each in self.ask("party", key=self._identity.key)["keys"]]

    # ---- readiness ----

    def heartbeat(self, port: str, state: str = "ready", *, standby: bool = False) -> Lease:
        """Report to all voters, as the port's controller, that the port is "ready", or why it
        is not (see Readiness), and ask for its lease. Call this every 5 s: 15 s after the last
        call, no aircraft starts towards the port. With `standby`, a client without the lease
        counts as the port's standby. Nodes grant nothing to a key that may not clear aircraft."""
        self._need_key()
        sender = self._heartbeats.setdefault(port, Heartbeats(self._network, port))
        return sender.send(state, standby)

    def port_readiness(self, port: str) -> Readiness:
        """Return whether a port can land an aircraft now, as more than max-faulty voters
        report it. A name that is no port is "unknown"."""
        return read_readiness(self._network, self._deadline(), ports=[port])

    def flight_readiness(self, reservation: Reservation | str) -> Readiness:
        """Return the same for the destination of a take-off or landing. A take-off without
        a landing is "unknown". Raises Refused ("not_found") unless the reservation is live."""
        wanted, height = id_of(reservation), self._network.height
        return read_readiness(self._network, self._deadline(), reservation=wanted, height=height)

    # ---- calls that read ----

    def inquire(self, port: str, start: datetime, end: datetime | timedelta) -> Inquiry:
        """Return a port's free pads and reservations in a window. The answer is
        proved, and includes all that was final before this call. Only Refused
        ("not_found": there is no such port) comes from the evaluator without proof."""
        window = window_of(start, end)
        check("inquire_query", {"port": port, **window})
        return self._evaluator.inquire(port, window["start"], window["end"], self._deadline())

    def pads(self, port: str) -> list[Pad]:
        """Return a port's pads with stops, closures, faults and locks, proved as for inquire()."""
        check("proof_query", {"port": port})
        return self._evaluator.pads(port, self._deadline())

    def request_status(self, reservation: Reservation | str) -> RequestStatus:
        """Return what became of the last request for a clearance. An open request
        and its refusal are proved; the rest comes from the evaluator without proof."""
        return request_status(self._evaluator, id_of(reservation), self._deadline())

    def reservation(self, reservation: Reservation | str) -> Reservation:
        """Return a reservation after all that was final before this call. A live
        one is proved. For any other, it is proved that its ports do not have it.
        Its state, and Refused ("not_found"), then come from the evaluator without proof."""
        return self._read(id_of(reservation), self._deadline())

    def _read(self, wanted: bytes, deadline: float) -> Reservation:
        evaluators = self._evaluator
        least = self._network.final_height(deadline)
        return evaluators.retry(
            lambda each: read_reservation(each, wanted, least, evaluators.share(deadline)), deadline
        )

    def changes(
        self,
        *,
        port: str | None = None,
        company: str | None = None,
        height: int | Literal["now"] = "now",
    ) -> Stream[Change]:
        """Yield the changes and requests of reservations, in order, until close():
        those at a port, of the company with this key, or by default of your own.
        "now" is fixed before this call returns. To resume, give the height of the
        last event: that block's events come again. Raises Unproved if every
        evaluator contradicts a proof."""
        evaluators = self._evaluator
        key = None if company is None else parse_key("company", company)
        if port is not None:
            check("proof_query", {"port": port})
        elif key is None:
            must(self._can_sign, "this client has no key file; give changes() a port or a company")
            key = self._identity.key

        first = self._first_height(height)
        if height != "now":
            # The first proof must be fresh, too.
            warn_if_ahead(first, self._network.final_height(self._deadline()))
        return self._stream(first, iter(Changes(evaluators, port, key, first, self._timeout_s)))

    def blocks(self, height: int | Literal["now"] = 1, parent: str | None = None) -> Stream[Block]:
        """Yield all certified blocks from a height on, in order, until close().
        "now" is fixed before this call returns. `parent` is the hash of the block
        before, if you have read that. Raises Pruned if the nodes lack the next block."""
        before = None if parent is None else parse_hex("parent", parent, 32)
        first = self._first_height(height)
        return self._stream(first, map(block_of, self._network.blocks(first, before)))

    def _first_height(self, height: int | Literal["now"]) -> int:
        if height == "now":
            return self._network.final_height(self._deadline()) + 1
        check("next_query", {"from": height})
        must(height >= 1, "height: the first block has the height 1")
        return height

    def _stream(self, height: int, items: Iterator[T]) -> Stream[T]:
        stream = Stream(height, items)
        self._streams.add(weakref.ref(stream, self._streams.discard))
        return stream

    def ask(self, name: str, /, **fields: Any) -> Fields:
        """Send the request NAME_query of schemas/messages.md. The answer comes from
        a single server, and is not verified. Only "tx" is confirmed, by more than
        max-faulty voters."""
        rule = name + "_query"
        fields = with_ids(rule, fields)
        check(rule, fields)
        if RULES[rule]["message"] >= EVALUATOR_FROM and name not in ("evaluators", "readiness"):
            return self._evaluator.ask(rule, fields, self._deadline())
        if name == "tx" and self._network.genesis.max_faulty > 0:
            return self._network.confirmed_status(fields, self._deadline())
        return self._network.first(
            lambda node: self._links.ask(node, rule, **fields), self._deadline()
        )

    def _deadline(self) -> float:
        return time.monotonic() + self._timeout_s

    def _need_key(self) -> None:
        must(
            self._can_sign,
            "this call needs a key; give Client the wallet's key file (perch-wallet key new)",
        )


def unseen(reservation: Reservation | str) -> Reservation:
    """Return the reservation, or for an id one that is at no place and has no version."""
    if isinstance(reservation, Reservation):
        return reservation
    return Reservation(NOWHERE, EPOCH, EPOCH, id_of(reservation).hex(), NOWHERE, "", "", 0, "")


def request_of(seen: Reservation, aircraft: str = "") -> tuple[str, Fields]:
    fields = {"movement": MOVEMENTS.index(seen.movement), "port": seen.port, "pad": seen.pad}
    named = {"reservation": id_of(seen), "version": seen.version, "aircraft": aircraft}
    return "request_clearance", fields | named


def pad_name(pad: str | None) -> str:
    """An empty name, for example from an empty form, must not mean all pads."""
    must(pad != "", "pad: an empty name; give a pad, or None for all pads")
    return "" if pad is None else pad


def id_of(reservation: Reservation | str) -> bytes:
    digits = reservation.id if isinstance(reservation, Reservation) else reservation
    return parse_hex("reservation", digits, 16)


def parse_hex(name: str, digits: str, size: int) -> bytes:
    must(
        isinstance(digits, str) and re.fullmatch(f"[0-9a-fA-F]{{{2 * size}}}", digits),
        f"{name}: {digits!r:.80}, not {2 * size} hex digits",
    )
    return bytes.fromhex(digits)
