"""perch/client.py -- the calls of a client."""

import os
import pathlib
import re
import time
import weakref
from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import Any, Literal, TypeVar

from .calls import Stream
from .changes import Changes, read_reservation
from .clearances import TAKE_OFF_VALID, is_landing, next_nonce, request_status
from .devices import Device, device_of, read_request, role_number, write_request
from .errors import Refused
from .evaluator import Evaluators
from .genesis import parse_evaluators, read_genesis
from .keys import Identity, parse_key, read_seed
from .links import Links
from .messages import RULES, STATES, Fields, check, must, with_ids
from .network import Network, warn_if_ahead
from .proofs import block_of
from .readiness import Heartbeats, Lease, Readiness, read_readiness
from .transactions import Signed, encode_operations, settle, sign
from .turnaround import HOLD, Turnaround
from .values import (
    MILLISECOND,
    Abort,
    Block,
    Change,
    Flight,
    Inquiry,
    Operation,
    Price,
    RequestStatus,
    Reservation,
    limits_of,
    ms_of,
    window_of,
)

T = TypeVar("T")
Path = str | os.PathLike[str]
DEPARTURE, ARRIVAL = 1, 2  # movements
AIRBORNE = 1  # a flag of a reservation
EVALUATOR_FROM = 40  # messages with lower numbers are for nodes


class Client:
    """A client of the network that `genesis` defines. Threads can share it.

    - `genesis` is the path of the network's genesis file.
    - `key` is the path of the key file that signs: a company's own, or a device's.
      It must have no passphrase. Without a key, the client can only read.
    - `evaluator` is `KEY@tcp://host:port`, in place of those that the nodes name.
      For failover, give a list, or several with commas.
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
        pad, start), and lasts `slot`. `after` is the aircraft's last landing:
        the flight must start on its pad, which is then held until the take-off.
        The new landing is held until the aircraft's next take-off on its pad.
        `turnaround_price_max` limits both holds together. They need an evaluator."""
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
        operations = [("reserve", take_off), ("reserve", landing)]
        if after is not None:
            stops = Turnaround(self.ask, self._identity, after, turnaround_price_max)
            if file and os.path.exists(file):
                stored = Signed(self._identity.network, pathlib.Path(file).read_bytes(), file)
                operations = stops.recall(take_off, landing, stored.tx)
            else:
                operations = stops.plan(take_off, landing)

        # The halves keep the numbers 0 and 1, also after a shortened landing.
        shortens = operations[0][0] == "amend"
        try:
            first, second, *_ = self.submit(*operations, file=file)[int(shortens) :]
        except Refused as refused:
            if shortens and refused.operation is not None:
                refused.operation = (HOLD, 0, 1)[refused.operation]
            raise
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
        `after` of fly(), a second transaction gives the turnaround back."""
        self.submit(("cancel", {"reservation": id_of(reservation)}), file=file)
        if after is not None:
            self._give_back(after)

    def request_clearance(
        self,
        reservation: Reservation | str,
        *,
        now: bool = False,
        aircraft: str = "",
        valid: timedelta | None = None,
    ) -> None:
        """Ask the port for a clearance to take off or land. The request stays
        open until the port answers: see request_status() and abort(). A port answers
        a request to take off only for 2 minutes, so ask again while you wait. With `now`,
        an aircraft that has landed on the pad leaves before its window. `aircraft`
        is needed if the reservation has none, or was reassigned.
        It expires after 10 s, and is then sent
        again for a minute if the evaluator shows a landing. Give another `valid`
        (see submit) only for a landing. A request to land is also repeated if
        another device has used a later nonce."""
        named = {"reservation": id_of(reservation)}
        request = {**named, "nonce": now_ms(), "aircraft": aircraft}
        operations: list[tuple[str, Fields]] = [
            *([("leave_early", named)] if now else []),
            ("request_clearance", request),
        ]
        try:
            self._request(operations, named["reservation"], valid)
        except Refused as refused:
            if (nonce := next_nonce(refused)) is None:
                raise
            self.submit(("request_clearance", {**request, "nonce": nonce}), valid=valid)

    def _request(
        self, operations: list[tuple[str, Fields]], reservation: bytes, valid: timedelta | None
    ) -> None:
        try:
            self.submit(*operations, valid=TAKE_OFF_VALID if valid is None else valid)
        except Refused as refused:
            if (
                refused.code != "expired"
                or valid
                or not is_landing(self._evaluator, reservation, self._deadline())
            ):
                raise
            self.submit(*operations)

    def abort(self, reservation: Reservation | str) -> Abort:
        """Stop a take-off, before or after its clearance, and keep its slot. Give
        either half of the flight. After any error, the aircraft may start."""
        (done,) = self.submit(
            ("abort_take_off", {"reservation": id_of(reservation), "nonce": now_ms()})
        )
        return Abort(may_start="state" not in done.details)

    def end_flight(self, landing: Reservation | str) -> None:
        """Give up the landing of an aircraft that is on the ground elsewhere.
        Never call this while the aircraft flies: it loses its landing slot."""
        self.submit(("end_flight", {"reservation": id_of(landing)}))

    def vacated(self, port: str, pad: str) -> None:
        """Report, with the port's key, that you see this pad empty now."""
        self.submit(("vacated", {"port": port, "pad": pad, "time": now_ms()}))

    def parked(self, port: str, pad: str, aircraft: str) -> None:
        """Report, with the port's key, that an aircraft is parked on this pad."""
        self.submit(("parked", {"port": port, "pad": pad, "aircraft": aircraft}))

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
        is "manage", "book" or "fly"; at a port, "manage" or "control". A present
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

    def request_status(self, reservation: Reservation | str) -> RequestStatus:
        """Return what became of the last request for a clearance. An open request
        and its refusal are proved; the rest comes from the evaluator without proof."""
        return request_status(self._evaluator, id_of(reservation), self._deadline())

    def reservation(self, reservation: Reservation | str) -> Reservation:
        """Return a reservation after all that was final before this call. A live
        one is proved. For any other, it is proved that its ports do not have it.
        Its state, and Refused ("not_found"), then come from the evaluator without proof."""
        wanted, evaluators, deadline = id_of(reservation), self._evaluator, self._deadline()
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

    def _give_back(self, landing: Reservation) -> None:
        """Restore the end of a landing, unless its aircraft needs the time."""
        window = window_of(landing.start, landing.end)
        self.inquire(landing.port, landing.start, landing.end)  # awaits the hold
        for record in self.ask("inquire", port=landing.port, pad=landing.pad, **window)[
            "reservations"
        ]:
            if (
                record["id"].hex() == landing.id
                and STATES[record["state"]] == "confirmed"
                and not record["flags"] & AIRBORNE
                and record["start"] == window["start"]
                and record["end"] > window["end"]
            ):
                self.submit(
                    (
                        "amend",
                        {
                            "reservation": record["id"],
                            "version": record["version"],
                            "pad": landing.pad,
                            **window,
                        },
                    )
                )

    def _deadline(self) -> float:
        return time.monotonic() + self._timeout_s

    def _need_key(self) -> None:
        must(
            self._can_sign,
            "this call needs a key; give Client the wallet's key file (perch-wallet key new)",
        )


def now_ms() -> int:
    return int(1000 * time.time())


def id_of(reservation: Reservation | str) -> bytes:
    digits = reservation.id if isinstance(reservation, Reservation) else reservation
    return parse_hex("reservation", digits, 16)


def parse_hex(name: str, digits: str, size: int) -> bytes:
    must(
        isinstance(digits, str) and re.fullmatch(f"[0-9a-fA-F]{{{2 * size}}}", digits),
        f"{name}: {digits!r:.80}, not {2 * size} hex digits",
    )
    return bytes.fromhex(digits)
