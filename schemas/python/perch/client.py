"""perch/client.py -- the calls of a client."""

import math
import os
import time
import weakref
from collections.abc import Callable, Sequence
from datetime import datetime, timedelta
from typing import Any, Literal, cast

from . import native
from .native import Cancelled, Handle, path_of
from .planner import Planner
from .streams import Stream, log
from .values import (
    MILLISECOND,
    Abort,
    Block,
    Change,
    Device,
    Fields,
    Flight,
    Inquiry,
    Lease,
    Operation,
    Pad,
    Price,
    Readiness,
    RequestStatus,
    Reservation,
    limits_of,
    ms_of,
    must,
    now_ms,
    window_of,
)

Path = str | os.PathLike[str]
Leg = tuple[str, tuple[str, str | None, datetime], tuple[str, str | None, datetime]]
MAY_BE_OPEN = "the request may be open, so the aircraft may start: stay clear, or call abort()"
DEPARTURE, ARRIVAL = 1, 2  # movements of op_reserve

STATES: list[str] = native.call("states")
"""The names of a reservation's states, such as "confirmed", by number."""


def aircraft_id(text: str) -> str:
    """Convert an aircraft's id to the ledger's form (protocol.md, section 2), such as
    "ja-01xy" to "JA01XY". Raises ValueError if the id has other characters than
    letters, digits and separators, or is too long."""
    return cast(str, native.call("aircraft_id", aircraft=text))


class Client:
    """A client of the network that `genesis` defines. Threads can share it.

    - `genesis` is the path of the network's genesis file.
    - `key` is the path of the key file that signs: a company's own, or a device's.
      It must have no passphrase. Without a key, the client can only read.
    - `evaluator` is `KEY@tcp://host:port`, in place of those that the nodes name.
      For failover, give a list, or several with commas.
    - `planner` is the address of a perch-web, such as `https://perch.example.com`,
      for plan(). By default, it is read from the file `GENESIS.planner`.
    - `chain` is the name of a chain of the genesis; by default its first one. An
      evaluator serves one chain, so give one that runs with the same `--chain`.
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
        chain: str | None = None,
        timeout: timedelta = timedelta(minutes=1),
    ) -> None:
        self._handle = Handle(
            None,
            "open",
            genesis=path_of(genesis),
            key=path_of(key),
            evaluator=",".join(evaluator) if isinstance(evaluator, list | tuple) else evaluator,
            chain=chain,
            timeout_ms=max(timeout, timedelta(0)),
        )
        self._call = self._handle.call
        self._planner = Planner(planner, os.fsdecode(genesis), self._handle)
        self._streams: set[weakref.ref[Stream[Any]]] = set()

    @property
    def key(self) -> str:
        """The public key of this client: 64 hex digits."""
        return cast(str, self._handle.value)

    def close(self) -> None:
        """End all streams, and close the connections. Other calls that are under
        way go on, and a later call connects again."""
        for reference in self._streams.copy():
            if stream := reference():
                stream.close()
        self._handle.close()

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
        slot = {"port": port, "pad": pad, **window_of(start, end), "aircraft": aircraft}
        (made,) = self._submit("book", [("reserve", slot | limits_of(price_max))], file)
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
        first, second = self._submit("book", [("reserve", take_off), ("reserve", landing)], file)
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
            self._submit("book", [("cancel", {"reservation": id_of(reservation)})], file)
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

        def place_of(port: str, pad: str | None, start: datetime) -> Fields:
            return {"port": port, "pad": pad, "start": ms_of("start", start)}

        limits = price_max if isinstance(price_max, Sequence) else [price_max or Price(0, "")]
        return self._planner.plan(
            book=[
                {"aircraft": name, "departure": place_of(*first), "arrival": place_of(*second)}
                for name, first, second in book
            ],
            delay=list(delay),
            cancel=list(cancel),
            reassign=list(reassign),
            by_ms=by // MILLISECOND,
            aircraft=aircraft,
            slot_ms=slot // MILLISECOND,
            holds_nights=bool(holds_nights),
            limits=[limits_of(each) for each in limits],
            file=path_of(file or None),
        )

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
        try:
            asked: Reservation = self._call(
                "request_clearance",
                reservation=reservation,
                movement=movement,
                now=now,
                aircraft=aircraft,
                valid_ms=valid,
            )
        except (KeyboardInterrupt, Cancelled):
            log.warning(MAY_BE_OPEN)
            raise
        return asked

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
        waiting = Handle(
            self._handle,
            "waiting",
            reservation=reservation,
            movement=movement,
            now=now,
            aircraft=aircraft,
            timeout_ms=timeout,
            divert_after_ms=divert_after,
            price_max=price_max,
        )
        try:
            while "cleared" not in (news := waiting.call("next")):
                if "status" in news and on_status:
                    on_status(news["status"])
                if "diverted" in news and on_divert:
                    on_divert(news["diverted"])
        except (KeyboardInterrupt, Cancelled):
            log.warning(MAY_BE_OPEN)
            raise
        finally:
            waiting.close()
        return cast(Reservation, news["cleared"])

    def abort(self, reservation: Reservation | str) -> Abort:
        """Stop a take-off, before or after its clearance, and keep its slot. Give
        either half of the flight. After any error, the aircraft may start."""
        return cast(Abort, self._call("abort", reservation=reservation))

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
        place = to and {"port": to[0], "pad": to[1], **window_of(to[2], slot)}
        moved: Reservation = self._call(
            "go_around", reservation=landing, to=place, price_max=price_max
        )
        return moved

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
        place = to and {"port": to[0], "pad": to[1]}
        moved: Reservation = self._call(
            "divert", reservation=landing, to=place, price_max=price_max
        )
        return moved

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
        place = to and {"port": to[0], "pad": to[1]}
        landing: Reservation = self._call(
            "declare_emergency", reservation=reservation, to=place, insists=insists
        )
        return landing

    def recall_landing(self, landing: Reservation | str) -> Reservation:
        """Say that the aircraft is still in the air, although a sensor has reported its landing
        (`unidentified`). Call this only if its telemetry or its pilot says so. Return the
        landing, for wait_for_clearance(). Raises Refused ("state") if the port has identified
        the aircraft; then only an emergency at another pad contradicts the report."""
        return cast(Reservation, self._call("recall_landing", reservation=landing))

    def end_flight(self, landing: Reservation | str) -> None:
        """Give up the landing of an aircraft that is on the ground elsewhere.
        Never call this while the aircraft flies: it loses its landing slot. Raises Refused
        ("version") if the landing has moved, has gone around, was recalled, or has a new
        emergency since you have seen it."""
        self._call("end_flight", reservation=landing)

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
        number: int = self._call(
            "close_pad",
            port=port,
            pad=pad_name(pad),
            reason=reason,
            start=None if start is None else ms_of("start", start),
            end=None if end is None else ms_of("end", end),
        )
        return number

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
        pairs = [(each[0], plain(each[1])) if is_pair(each) else each for each in operations]
        return self._submit("submit", pairs, file, valid)

    def _submit(
        self, lane: str, operations: object, file: Path | None, valid: timedelta | None = None
    ) -> list[Operation]:
        done: list[Operation] = self._call(
            lane, operations=operations, file=path_of(file), valid_ms=valid
        )
        return done

    def resume(self, transaction: Path | bytes) -> list[Operation]:
        """Send a transaction again, and return its outcome. Give its file, or
        `transaction` of an OutcomeUnknown."""
        if isinstance(transaction, bytes):
            return cast(list[Operation], self._call("resume", transaction=transaction))
        return cast(list[Operation], self._call("resume", file=path_of(transaction)))

    # ---- devices ----

    def join_request(self, company: str, label: str = "") -> str:
        """Return this key's request to become a device of the company with this
        unique name. It has no secret, and nothing is sent. The whole network can
        read the label."""
        return cast(str, self._call("join_request", company=company, label=label))

    def add_device(
        self, request: str, role: str, *, until: datetime | None = None, label: str | None = None
    ) -> str:
        """Admit the device of a join request or its link, and return its key. `role`
        is "manage", "book" or "fly"; at a port, "manage", "control" or "wired". A present
        device is Refused ("exists"); to change it, submit "add_device" without consent."""
        fields = native.call("admission", request=request, role=role)
        fields["until"] = 0 if until is None else ms_of("until", until)
        if label is not None:
            fields["label"] = label
        self.submit(("add_device", fields))
        return bytes(fields["device"]).hex()

    def remove_device(self, key: str) -> None:
        """Remove the device with this public key at once.
        Its reservations and clearances stay."""
        self.submit(
            ("remove_device", {"device": native.call("unhex", name="key", value=key, size=32)})
        )

    def devices(self) -> list[Device]:
        """Return the devices of this key's company, also removed ones. The
        list comes from the evaluator, without proof."""
        return cast(list[Device], self._call("devices"))

    # ---- readiness ----

    def heartbeat(self, port: str, state: str = "ready", *, standby: bool = False) -> Lease:
        """Report to all voters, as the port's controller, that the port is "ready", or why it
        is not (see Readiness), and ask for its lease. Call this every 5 s: 15 s after the last
        call, no aircraft starts towards the port. With `standby`, a client without the lease
        counts as the port's standby. Nodes grant nothing to a key that may not clear aircraft."""
        sent_at = time.monotonic()
        lease = self._call("heartbeat", port=port, state=state, standby=standby)
        until = -math.inf if lease["lasts_ms"] is None else sent_at + lease["lasts_ms"] / 1000
        return Lease(lease["granted"], until, lease["taken"], lease["other_age_ms"] * MILLISECOND)

    def port_readiness(self, port: str) -> Readiness:
        """Return whether a port can land an aircraft now, as more than max-faulty voters
        report it. A name that is no port is "unknown"."""
        return cast(Readiness, self._call("readiness", port=port))

    def flight_readiness(self, reservation: Reservation | str) -> Readiness:
        """Return the same for the destination of a take-off or landing. A take-off without
        a landing is "unknown". Raises Refused ("not_found") unless the reservation is live."""
        return cast(Readiness, self._call("readiness", reservation=reservation, is_flight=True))

    # ---- calls that read ----

    def inquire(self, port: str, start: datetime, end: datetime | timedelta) -> Inquiry:
        """Return a port's free pads and reservations in a window. The answer is
        proved, and includes all that was final before this call. Only Refused
        ("not_found": there is no such port) comes from the evaluator without proof."""
        return cast(Inquiry, self._call("inquire", port=port, **window_of(start, end)))

    def pads(self, port: str) -> list[Pad]:
        """Return a port's pads with stops, closures, faults and locks, proved as for inquire()."""
        return cast(list[Pad], self._call("pads", port=port))

    def request_status(self, reservation: Reservation | str) -> RequestStatus:
        """Return what became of the last request for a clearance. An open request
        and its refusal are proved; the rest comes from the evaluator without proof."""
        return cast(RequestStatus, self._call("request_status", reservation=reservation))

    def reservation(self, reservation: Reservation | str) -> Reservation:
        """Return a reservation after all that was final before this call. A live
        one is proved. For any other, it is proved that its ports do not have it.
        Its state, and Refused ("not_found"), then come from the evaluator without proof."""
        return cast(Reservation, self._call("reservation", reservation=reservation))

    def changes(
        self,
        *,
        port: str | None = None,
        company: str | None = None,
        height: int | Literal["now"] = "now",
    ) -> Stream[Change]:
        """Yield the changes and requests of reservations, in order, until close():
        those at a port, of the company with this key, or by default of your own.
        For the authority, an observer or a client without a key, the default is the whole
        network. A port's key has no default, and is Refused without `port` or `company`.
        "now" is fixed before this call returns. To resume, give the height of the
        last event: that block's events come again. Raises Unproved if every
        evaluator contradicts a proof."""
        first = None if height == "now" else height
        source = Handle(self._handle, "changes", port=port, company=company, height=first)
        return self._stream(source.value, source)

    def blocks(self, height: int | Literal["now"] = 1, parent: str | None = None) -> Stream[Block]:
        """Yield all certified blocks from a height on, in order, until close().
        "now" is fixed before this call returns. `parent` is the hash of the block
        before, if you have read that. Raises Pruned if the nodes lack the next block."""
        first = self._call("height") + 1 if height == "now" else height
        return self._stream(first, Handle(self._handle, "blocks", height=first, parent=parent))

    def _stream(self, height: int, source: Handle) -> Stream[Any]:
        stream = Stream[Any](height, source)
        self._streams.add(weakref.ref(stream, self._streams.discard))
        return stream

    def ask(self, name: str, /, **fields: Any) -> Fields:
        """Send the request NAME_query of schemas/messages.md. The answer comes from
        a single server, and is not verified. Only "tx" is confirmed, by more than
        max-faulty voters."""
        return cast(Fields, self._call("ask", name=name, fields=plain(fields)))


def is_pair(operation: object) -> bool:
    return (
        isinstance(operation, tuple | list)
        and len(operation) == 2
        and isinstance(operation[1], dict)
    )


def plain(fields: Fields) -> Fields:
    """`from` is a word of Python, so callers write from_."""
    return {name.rstrip("_"): value for name, value in fields.items()}


def pad_name(pad: str | None) -> str:
    """An empty name, for example from an empty form, must not mean all pads."""
    must(pad != "", "pad: an empty name; give a pad, or None for all pads")
    return "" if pad is None else pad


def id_of(reservation: Reservation | str) -> bytes:
    return cast(bytes, native.call("unhex", name="reservation", value=reservation, size=16))
