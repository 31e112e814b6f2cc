"""perch/bounds.py -- checks that a plan does what its request asks for, and no more.

The planner may lie. So this check reads only the decoded operations and proved
records. It sets bounds, and chooses no pad and no time. `request` is the body for
/api/v1/plan, and `records` has reservations by id, and `ports` their ports by name.
"""

import math
from datetime import timedelta

from .messages import Fields
from .records import AIRBORNE, ARRIVAL, CONFIRMED, DEPARTURE, is_on_pad
from .values import MILLISECOND, Price

Operations = list[tuple[str, Fields]]
Records = dict[bytes, Fields]
# Each action can also `amend` and `extend` the landings around its flights.
OPERATION_OF = {"book": "reserve", "delay": "amend", "cancel": "cancel", "reassign": "reassign"}
RESIZES = "amend", "extend"
EXTRAS = "wait", "tier", "alternate_port", "alternate_pad", "commitment", "sealed"
HOUR_MS = 3_600_000
ANY_PRICE = 10**12  # to the ledger: any price in any currency


def books_only(wishes: list[Fields], operations: Operations) -> bool:
    """True if the new reservations are exactly these flights. A landing may be longer."""
    halves = [fields for name, fields in operations if name == "reserve"]
    if [half["pair"] for half in halves] != [i // 2 + 1 for i in range(2 * len(wishes))]:
        return False

    def fits(half: Fields, wish: Fields, movement: int) -> bool:
        asked = wish["halves"][movement - DEPARTURE]
        added = half["end"] - half["start"] - asked["length_ms"]
        return (
            (half["aircraft"], half["movement"]) == (wish["aircraft"], movement)
            and (half["port"], half["start"]) == (asked["port"], asked["start"])
            and asked["pad"] in ("", half["pad"])
            and (added == 0 or (added > 0 and movement == ARRIVAL))
            and not any(half[name] for name in EXTRAS)
        )

    flights = sorted(
        zip(halves[::2], halves[1::2]), key=lambda each: (each[0]["aircraft"], each[0]["start"])
    )
    wishes = sorted(wishes, key=lambda each: (each["aircraft"], each["halves"][0]["start"]))
    return all(
        fits(take_off, wish, DEPARTURE) and fits(landing, wish, ARRIVAL)
        for (take_off, landing), wish in zip(flights, wishes)
    )


def windows_after(operations: Operations, records: Records) -> Records:
    """Return the reservations after a plan. A new reservation gets a short id."""
    after = dict(records)
    for i, (name, fields) in enumerate(operations):
        if name == "reserve":
            after[bytes([i])] = {**fields, "id": bytes([i])}
            continue
        record = records[fields["reservation"]]
        changes = {key: fields[key] for key in fields.keys() & {"aircraft", "start", "end"}}
        keys = {record["id"]} if name in RESIZES else {record["id"], record["pair"]}
        for key in after.keys() & keys:
            after[key] = {**after[key], **changes}
            if name == "cancel":
                del after[key]
    return after


def next_take_off(landing: Fields, windows: list[Fields]) -> Fields | None:
    later = [
        each
        for each in windows
        if (each["aircraft"], each["movement"]) == (landing["aircraft"], DEPARTURE)
        and each["start"] > landing["start"]
    ]
    later.sort(key=lambda each: int(each["start"]))
    return later[0] if later else None


def waits_for_take_off(landing: Fields, after: Records) -> bool:
    """True if the aircraft's next take-off is on a landing's pad, and after its end."""
    take_off = next_take_off(landing, list(after.values()))
    if take_off is None:
        return False
    is_there = (take_off["port"], take_off["pad"]) == (landing["port"], landing["pad"])
    return bool(is_there and landing["end"] <= take_off["start"])


def earliest_end(landing: Fields, port: Fields, records: Records, after: Records) -> float:
    """A landing gives way to its aircraft's next take-off. Until its flight begins, it can
    also give its turnaround back."""
    take_off = next_take_off(landing, list(after.values()))
    end = take_off["start"] - port["before"] - port["after"] if take_off else math.inf
    if landing["state"] > CONFIRMED or landing["flags"] & AIRBORNE:
        return float(end)
    pair = records.get(landing["pair"])
    length = min(port["duration"], pair["end"] - pair["start"] if pair else math.inf)
    return float(min(end, landing["start"] + length))


def fault_of(request: Fields, operations: Operations, records: Records, ports: Fields) -> str:
    """Return the first way in which operations differ from a request, or else ""."""
    action, main = request["action"], OPERATION_OF[request["action"]]
    if any(name not in (main, *RESIZES) for name, _ in operations):
        return "has another kind of operation"
    if not books_only(request["flights"], operations):
        return "books other flights"
    changes = [(name, fields) for name, fields in operations if name != "reserve"]
    if any(fields["reservation"] not in records for _, fields in changes):
        return "changes a reservation that no proof shows"

    selected = {bytes.fromhex(each["reservation"]) for each in request["selected"]}
    after = windows_after(operations, records)
    new = after.keys() - records.keys()
    own = new | {key for key, each in records.items() if selected & {key, each["pair"]}}

    for name, fields in changes:
        old = records[fields["reservation"]]
        is_own, last = old["id"] in own, after.get(old["id"], old)
        is_landing = old["movement"] == ARRIVAL or is_on_pad(old)
        leaves = next_take_off(old, [*records.values(), *after.values()])
        is_stop = is_landing and leaves is not None and leaves["id"] in own
        if not is_own and not (is_stop and name in RESIZES):
            return "changes another flight"
        if name == "reassign" and fields["aircraft"] != request["aircraft"]:
            return "gives a flight to another aircraft"
        if name == "amend" and fields["pad"] != old["pad"]:
            return "moves a slot to another pad"
        if name == "amend" and fields["start"] != old["start"] + is_own * request["by_ms"]:
            return "moves a slot to another time"
        if name in RESIZES:
            added = fields["end"] - last["start"] - (old["end"] - old["start"])
            may_grow = action != "cancel" and waits_for_take_off({**last, **fields}, after)
            if added and not (is_landing and (added < 0 or may_grow)):
                return "changes the length of a slot"
            if added < 0 and fields["end"] < earliest_end(last, ports[old["port"]], records, after):
                return "cuts a landing short"

    for wish in request["flights"]:
        asked = wish["halves"][1]
        for half in (after[key] for key in new):
            is_it = (half["aircraft"], half["start"]) == (wish["aircraft"], asked["start"])
            is_longer = half["end"] > asked["start"] + asked["length_ms"]
            if is_it and is_longer and not waits_for_take_off(half, after):
                return "changes the length of a slot"

    done = [records[fields["reservation"]] for name, fields in changes if name == main]
    if action == "reassign":
        done += [each for each in records.values() if each["aircraft"] == request["aircraft"]]
    ids = {each["id"] for each in done}
    if not selected <= ids | {each["pair"] for each in done}:
        return "leaves out a flight, which may have begun or ended"
    if action == "delay" and any(
        each["id"] in own and each["pair"] not in {b"", *ids} and not each["flags"] & AIRBORNE
        for each in done
    ):
        return "moves only one half of a flight"
    return ""


def price_of_extension(fields: Fields, old: Fields, terms: Fields) -> Price:
    """For an aircraft in the air, the ledger ignores the limit, and charges the agreed rate."""
    for rate in terms.get("rate", []) if old["flags"] & AIRBORNE else []:
        amount = rate["hourly"] * (fields["end"] - max(old["end"], terms["until"])) // HOUR_MS
        return Price(max(amount, fields["price_max"]), rate["currency"])
    return Price(fields["price_max"], fields["currency"])


def prices_of(operations: Operations, records: Records) -> list[Price]:
    """Return what each operation's limits permit beyond its reservation's agreed prices.
    Time that is given back counts as 0, because its refund is not certain."""
    prices = []
    for name, fields in operations:
        if name not in ("reserve", *RESIZES):
            continue
        old = {} if name == "reserve" else records[fields["reservation"]]
        terms = old["terms"][0] if old.get("terms") else {}
        if name == "extend":
            prices.append(price_of_extension(fields, old, terms))
            continue
        if old and fields["start"] == old["start"] and fields["end"] <= old["end"]:
            continue  # the ledger keeps the agreed prices

        for prefix, side in ("", "rate"), ("alternate_", "alternate"):
            amount, hourly = fields[prefix + "price_max"], fields[prefix + "hourly_max"]
            if not (amount or hourly):
                continue
            currency, notice = fields[prefix + "currency"], fields["notice_max"]
            for rate in terms.get(side, []):
                if rate["currency"] == currency and amount < ANY_PRICE:
                    amount -= rate["price"] if prefix else terms["due"] + terms["added"]
                    hourly *= hourly > rate["hourly"]
                    notice *= notice > rate["notice"]
            prices.append(Price(max(amount, 0), currency, hourly, notice * MILLISECOND))
    return prices


def total_of(prices: list[Price], currency: str) -> Price:
    own = [each for each in prices if each.currency == currency]
    return Price(
        sum(each.amount for each in own),
        currency,
        max((each.hourly for each in own), default=0),
        max((each.notice for each in own), default=timedelta(0)),
    )


def over_limit(prices: list[Price], claims: dict[str, int], limits: list[Price]) -> Price | None:
    """Return the total in a currency whose limit is too low. `claims` has the planner's own
    sums. These can only raise a total: no operation limits the fee for a late change."""
    for currency in sorted({each.currency for each in prices} | claims.keys()):
        total, limit = total_of(prices, currency), total_of(limits, currency)
        amount = max(total.amount, claims.get(currency, 0))
        if (
            amount > min(limit.amount, ANY_PRICE - 1)
            or total.hourly > min(limit.hourly, ANY_PRICE - 1)
            or total.notice > limit.notice
        ):
            return Price(amount, currency, total.hourly, total.notice)
    return None
