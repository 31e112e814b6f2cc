"""perch/values.py -- the values that a client takes and returns, and their
forms on the wire.

Ids, keys and hashes are hex digits, as perch-wallet prints them. Returned times
are in UTC.
"""

from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import NamedTuple

from .messages import STATES, Fields, must

EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
MILLISECOND = timedelta(milliseconds=1)


@dataclass(frozen=True)
class Price:
    """A port's quote, or the most that you agree to pay, in whole units of
    `currency`. `amount` is for the slot, and `hourly` for each hour of overstay.
    Cancelling is free until `notice` before the start."""

    amount: int
    currency: str
    hourly: int = 0
    notice: timedelta = timedelta(0)


@dataclass(frozen=True)
class Slot:
    pad: str
    start: datetime
    end: datetime


@dataclass(frozen=True)
class Conflict(Slot):
    """A reservation that is in the way. `operator` is a name, or empty if the
    reservation is confidential."""

    id: str
    operator: str


@dataclass(frozen=True)
class Reservation(Slot):
    """`state` is a word of STATES. Only "confirmed" is firm: a reservation that
    is "held" ends unless you confirm it. `operator` is a key. `price` is for
    the slot, in `currency`. `asked` is the time of an open request for a
    clearance. A `parked` aircraft may rest on the pad beyond the window."""

    id: str
    port: str
    state: str
    operator: str
    price: int
    currency: str
    asked: datetime | None = None
    parked: bool = False


@dataclass(frozen=True)
class Change(Slot):
    """An event of Client.changes(). It never permits a movement.

    kind      "changed": the reservation with this id has a new state or window;
              "requested": its operator asks for a clearance, with this `nonce`
    cause     the operation, such as "reserve" for a displacement; or "time"
    movement  "departure", "arrival" or "any"
    proved    a proved timetable of this or a later block has this state and window,
              has this request open, or lacks this ended reservation, which was
              proved to be live at this port before
    """

    height: int
    time: datetime
    kind: str
    reservation: str
    state: str
    port: str
    cause: str
    operator: str
    aircraft: str
    movement: str
    nonce: int
    proved: bool


@dataclass(frozen=True)
class Abort:
    """If `may_start`, the take-off was cleared, and the port has not yet
    measured that the aircraft stays; or another leg can start it. Stay clear,
    and abort again to ask."""

    may_start: bool


@dataclass(frozen=True)
class RequestStatus:
    """The last request for a clearance. It never permits a movement.

    state   code
    none    "none"
    open    "waiting", or the ledger's refusal of the port's `clear`
    closed  "cleared", "aborted", "moved", "movement", "contingent" or "ended"
    """

    state: str
    code: str
    text: str


class Flight(NamedTuple):
    departure: Reservation
    arrival: Reservation


@dataclass(frozen=True)
class Inquiry:
    """A port in a window, after the block `height`. A pad is `free` if it is
    open and no reservation is in the way. The port's hours and rules can still
    refuse it. `reservations` lacks those on the waiting list."""

    free: list[str]
    reservations: list[Reservation]
    height: int


@dataclass(frozen=True)
class Operation:
    """An operation and its result. `fields` and `details` are as in
    schemas/messages.md. `code` is "granted", or the word of a refusal.
    `reservation_id` names the reservation that it has made, changed or
    cancelled. `reservation` is the one that it has made."""

    name: str
    fields: Fields
    code: str
    details: Fields
    reservation_id: str
    reservation: Reservation | None


@dataclass(frozen=True)
class Transaction:
    """If `code` is not "granted", no operation ran, and each has this code."""

    id: str
    hash: str
    wallet: str
    code: str
    operations: list[Operation]


@dataclass(frozen=True)
class Block:
    height: int
    hash: str
    parent: str
    time: datetime
    proposer: str
    transactions: list[Transaction]


# ---- to the wire ----


def ms_of(name: str, time: datetime) -> int:
    if not isinstance(time, datetime):
        raise TypeError(f"{name}: {time!r:.60}, not a datetime")
    must(
        time.utcoffset() is not None,
        f"{name}: {time} has no time zone; use datetime.now(timezone.utc), or astimezone()",
    )
    return (time - EPOCH) // MILLISECOND


def window_of(start: datetime, end: datetime | timedelta) -> Fields:
    """A timedelta is time that passes, also when summer time begins."""
    start_ms = ms_of("start", start)
    end_ms = start_ms + end // MILLISECOND if isinstance(end, timedelta) else ms_of("end", end)
    must(start_ms < end_ms, "the end is not after the start")
    return {"start": start_ms, "end": end_ms}


def limits_of(price: Price | None) -> Fields:
    """Return the fields of op_reserve that limit its price."""
    if price is None:
        return {}
    if not isinstance(price, Price):
        raise TypeError(f"the highest price: {price!r:.60}, not a perch.Price")
    # To the ledger, this amount means any price in any currency.
    must(price.amount != 10**12, "the highest price must be below 10 ** 12")
    return {
        "price_max": price.amount,
        "hourly_max": price.hourly,
        "currency": price.currency,
        "notice_max": price.notice // MILLISECOND,
    }


# ---- from the wire ----


def time_of(ms: int) -> datetime:
    return EPOCH + ms * MILLISECOND


def slot_of(fields: Fields) -> Slot:
    return Slot(fields["pad"], time_of(fields["start"]), time_of(fields["end"]))


def conflict_of(fields: Fields) -> Conflict:
    return Conflict(
        **vars(slot_of(fields)), id=fields["reservation"].hex(), operator=fields["operator_name"]
    )


def quote_of(fields: Fields) -> Price:
    return Price(
        fields["price"], fields["currency"], fields["hourly"], fields["notice"] * MILLISECOND
    )


def reservation_of(record: Fields) -> Reservation:
    """Convert a record_reservation, or the details of a granted one with its
    `id` and `operator_key`."""
    rates = [rate for terms in record.get("terms", []) for rate in terms["rate"]]
    priced = rates[0] if rates else record
    state = record["state"]
    return Reservation(
        **vars(slot_of(record)),
        id=record["id"].hex(),
        port=record["port"],
        state=STATES[state] if state < len(STATES) else "unknown",
        operator=record["operator_key"].hex(),
        price=priced.get("price", 0),
        currency=priced.get("currency", ""),
        asked=time_of(record["asked"]) if record.get("asked") else None,
        parked=state == STATES.index("occupied") and record["until"] != 0,
    )
