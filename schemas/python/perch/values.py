"""perch/values.py -- the values that a client takes and returns.

Ids, keys and hashes are hex digits, as perch-wallet prints them. Returned times
are in UTC. shared/binding/values.c writes the fields of these classes.
"""

import time as clock
from dataclasses import dataclass, field
from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

Fields = dict[str, Any]
EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
MILLISECOND = timedelta(milliseconds=1)


@dataclass(frozen=True)
class Price:
    """A port's quote, or the most that you agree to pay."""

    amount: int
    """The price of the slot, in whole units of `currency`."""
    currency: str
    """The unit of the amounts, such as "JPY" or "EUR-cent"."""
    hourly: int = 0
    """The price of each hour of overstay, in whole units of `currency`."""
    notice: timedelta = timedelta(0)
    """The notice period: cancelling is free until this long before the start."""


@dataclass(frozen=True)
class Slot:
    """A pad and a time window."""

    pad: str
    """The name of the pad."""
    start: datetime
    """The start of the window, inclusive."""
    end: datetime
    """The end of the window, exclusive."""


@dataclass(frozen=True)
class Conflict(Slot):
    """A reservation that is in the way of a refused booking."""

    id: str
    """The id of the reservation: 32 hex digits."""
    operator: str
    """The operator's unique name, or empty if the reservation is confidential."""


@dataclass(frozen=True)
class Reservation(Slot):
    """The right to a slot. A reservation is not a clearance, and permits no movement."""

    id: str
    """The id of the reservation: 32 hex digits."""
    port: str
    """The unique name of the port."""
    state: str
    """The state. Only "confirmed" is firm: a "held" reservation expires unless you confirm
    it."""
    operator: str
    """The operator's public key: 64 hex digits."""
    price: int
    """The price of the slot, in whole units of `currency`."""
    currency: str
    """The unit of `price`, such as "JPY". It may be empty if the slot is free."""
    asked: datetime | None = None
    """The time of the open request for a clearance, if there is such a request."""
    parked: bool = False
    """True if the aircraft is parked, and may stay on the pad beyond the window."""
    movement: str = "any"
    """The permitted movement: "departure", "arrival" or "any"."""
    version: int = 0
    """A number that each change raises. A request to take off and a go-around name it, so
    they undo no change that you have not seen."""
    cleared_until: datetime | None = None
    """The end of the clearance, if a proof shows the state "cleared". Begin no movement in
    its last 10 seconds."""
    emergency: bool = False
    """True during a declared emergency. The state is "contingent" while it waits, and then
    "cleared". No state alone means an emergency."""
    landed: bool = False
    """True if the port has reported the landing, and the reservation has not ended."""
    unidentified: bool = False
    """True if that report is only a sensor's, which may have seen a passer-by. If the aircraft
    is still in the air, call recall_landing()."""
    went_around: bool = False
    """True after a go-around, until the next request to land. That needs the present version."""
    insists: bool = False
    """True if a proof shows that its emergency opens a closed pad."""


@dataclass(frozen=True)
class Stop:
    """A person or a button has stopped a pad. Nothing moves there until the stop is released."""

    number: int
    """The number that release_stop() needs."""
    key: str
    """The public key that owns the stop. It is all zeros for the joined stop of further keys,
    which only an override ends."""
    reason: str
    """Why the pad is stopped."""
    since: datetime
    """When the pad was stopped."""


@dataclass(frozen=True)
class Closure:
    """A period in which a pad is closed."""

    number: int
    """The number that open_pad() needs."""
    by_authority: bool
    """True if the authority has closed the pad, and false if the port has."""
    reason: str
    """Why the pad is closed."""
    start: datetime
    """The start of the closure, inclusive."""
    end: datetime | None
    """The end of the closure, or None if it lasts until the pad is opened."""


@dataclass(frozen=True)
class Lock:
    """A clearance locks its pad's group. No other aircraft is cleared there until the port
    reports the movement, or that the lock is unused."""

    number: int
    """The number that unused() needs."""
    pad: str
    """The name of the pad that has the lock."""
    reservation: str
    """The id of the reservation that was cleared. It may have moved or ended since."""
    operator: str
    """The operator's public key: 64 hex digits."""
    aircraft: str
    """The id of the aircraft."""
    movement: str
    """The value is "departure" or "arrival"."""
    until: datetime
    """The end of the clearance. The lock outlasts it."""
    withdrawn: datetime | None
    """When the clearance was withdrawn or ran out, or None while it is in force."""


@dataclass(frozen=True)
class Position:
    """The centre of a pad, in WGS 84."""

    latitude: float
    """Degrees north; south is negative."""
    longitude: float
    """Degrees east; west is negative."""
    elevation: float
    """Metres above mean sea level."""


@dataclass(frozen=True)
class Pad:
    """A pad and its condition."""

    name: str
    """The name of the pad."""
    group: str
    """The name of its pad group, which shares one approach."""
    stops: list[Stop]
    """The stops of the pad."""
    closures: list[Closure]
    """The present and the planned closures. That of the genesis has the number 0."""
    fault: str
    """The fault that the pad's device reports, or empty."""
    blocked: bool
    """True after an incursion, until the pad is measured empty."""
    lock: Lock | None
    """The lock of the pad's last clearance, until a report ends it."""
    position: Position | None
    """Where the pad is, if its port has stated that."""


@dataclass(frozen=True)
class Change(Slot):
    """An event of Client.changes(). It never permits a movement."""

    height: int
    """The height of the block with the change. Pass it to changes() to resume."""
    time: datetime
    """The time of that block."""
    kind: str
    """The value is "changed" for a new state or window, or "requested" for a request for a
    clearance."""
    reservation: str
    """The id of the reservation: 32 hex digits."""
    state: str
    """The state after the change, such as "preempted", "revoked" or "expired"."""
    port: str
    """The unique name of the port."""
    cause: str
    """The operation that made the change, such as "reserve", or "time" for a deadline."""
    operator: str
    """The operator's public key: 64 hex digits."""
    aircraft: str
    """The id of the aircraft, or empty if the reservation names none."""
    movement: str
    """The value is "departure", "arrival" or "any"."""
    nonce: int
    """The number of the reservation's last request for a clearance. The event of a request
    that was replaced soon can have the number of a later request."""
    proved: bool
    """True if a proved timetable of this or a later block confirms the event: it has this state
    and window, has this request open, or lacks this ended reservation, which was proved to be
    live at this port before."""
    emergency: bool = False
    """True if the flight has a declared emergency after the change."""
    landed: bool = False
    """True if the flight counts as landed after the change, as for a Reservation."""


@dataclass(frozen=True)
class Abort:
    """The result of Client.abort()."""

    may_start: bool
    """True if the aircraft may still start: the take-off was cleared, and the port has not yet
    measured that the aircraft stays; or another leg can start it. Stay clear, and call abort()
    again to ask."""


@dataclass(frozen=True)
class RequestStatus:
    """The status of the last request for a clearance. It never permits a movement."""

    state: str
    """The value is "none" if no clearance was requested, otherwise "open" or "closed"."""
    code: str
    """The reason for the state. Open: "waiting", "stopped", "locked", or the ledger's refusal of
    the port's `clear`. Closed: "cleared", "stopped", "aborted", "reassigned", "moved", "movement",
    "contingent" or "ended". Without a request: "none"."""
    text: str
    """An English sentence that explains `code`."""
    stops: list[Stop] = field(default_factory=list)
    """With the code "stopped": the present stops of the pad."""
    lock: Lock | None = None
    """With the code "locked": the lock that holds the pad's group."""


class Flight(NamedTuple):
    """A take-off and its landing, which were granted together."""

    departure: Reservation
    """The reservation of the take-off."""
    arrival: Reservation
    """The reservation of the landing."""


@dataclass(frozen=True)
class Inquiry:
    """The free pads and the reservations of a port in a time window."""

    free: list[str]
    """The pads that are open and have no reservation in the way. The port's hours and rules can
    still refuse a booking."""
    reservations: list[Reservation]
    """The reservations in the window, without those on the waiting list."""
    height: int
    """The height of the block as of which the answer is proved."""


@dataclass(frozen=True)
class Operation:
    """An operation of a transaction, and its result."""

    name: str
    """The name of the operation, such as "reserve"."""
    fields: Fields
    """The signed fields, as in schemas/messages.md. Times are milliseconds since 1970, UTC."""
    code: str
    """The value is "granted", or the code of a refusal, such as "slot_taken"."""
    details: Fields
    """The details of the receipt, as in schemas/messages.md."""
    reservation_id: str
    """The id of the reservation that the operation has made, changed or cancelled."""
    reservation: Reservation | None
    """The new reservation, if the operation has made one."""


@dataclass(frozen=True)
class Transaction:
    """Operations that were signed together, and their results."""

    id: str
    """The id that the signer chose: 32 hex digits."""
    hash: str
    """The hash of the transaction: 64 hex digits."""
    wallet: str
    """The signer's public key: 64 hex digits."""
    code: str
    """If this is not "granted", no operation ran, and each operation has this code."""
    operations: list[Operation]
    """The operations, in the signed order."""


@dataclass(frozen=True)
class Block:
    """A final block that the client has verified."""

    height: int
    """The number of the block. The first block has the height 1."""
    hash: str
    """The hash of the block: 64 hex digits."""
    parent: str
    """The hash of the previous block."""
    time: datetime
    """The ledger's time in this block."""
    proposer: str
    """The public key of the node that made the block."""
    transactions: list[Transaction]
    """The transactions in the order of execution, including refused transactions."""


@dataclass(frozen=True)
class Device:
    """A key that signs for a company, or did so earlier."""

    key: str
    """The device's public key: 64 hex digits."""
    role: str
    """The value is "manage", "book", "fly", "control", "wired" or "removed". An earlier key of the
    company itself is "replaced"."""
    label: str
    """The name of the device. The whole network can read it."""
    since: datetime | None
    """When the device was added or last changed."""
    until: datetime | None
    """When the device expires or was removed. A device without this time does not expire."""


@dataclass(frozen=True)
class Lease:
    """The voters' answer to a heartbeat."""

    granted: bool
    """True if a quorum has granted the port's lease to this client."""
    until: float
    """Clear aircraft only while time.monotonic() is below this. It includes earlier grants."""
    taken: bool
    """True if another controller has the lease."""
    other_age: timedelta
    """The time since another controller last got the lease, or one hour at most.
    Its orders may still be in force."""


@dataclass(frozen=True)
class Readiness:
    """Whether a port can land an aircraft now. It never permits a movement."""

    state: str
    """The value is "ready", or "unknown" if the port sends no heartbeats. Otherwise it is
    the cause: "silent", "ledger", "clock", "key", "disk", "pads", "waiting" or "other".
    For a flight, it can also be "unlisted": the port has not listed the aircraft."""
    must_wait: bool
    """True if a take-off must wait: the state is not "ready", and no alternate is ready."""
    standby: bool
    """True if a standby controller is waiting."""
    second: bool
    """True if a second controller runs that is no standby."""


# ---- arguments ----


def must(condition: object, text: str) -> None:
    if not condition:
        raise ValueError(text)


def now_ms() -> int:
    return int(1000 * clock.time())


def ms_of(name: str, at: datetime) -> int:
    if not isinstance(at, datetime):
        raise TypeError(f"{name}: {at!r:.60}, not a datetime")
    must(
        at.utcoffset() is not None,
        f"{name}: {at} has no time zone; use datetime.now(timezone.utc), or astimezone()",
    )
    return (at - EPOCH) // MILLISECOND


def window_of(start: datetime, end: datetime | timedelta) -> Fields:
    """A timedelta is time that passes, also when summer time begins."""
    start_ms = ms_of("start", start)
    end_ms = start_ms + end // MILLISECOND if isinstance(end, timedelta) else ms_of("end", end)
    must(start_ms < end_ms, "the end is not after the start; give a later end")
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
