"""perch/turnaround.py -- holds an aircraft's pads before and after one new leg.

The windows are those of Perch's planner (shared/plan/stop.h).
"""

from collections.abc import Callable

from .errors import Refused
from .keys import Identity
from .messages import RULES, STATES, Fields, decode, must
from .network import log
from .transactions import dry_run, encode_operations
from .values import Price, Reservation, limits_of, window_of

Operations = list[tuple[str, Fields]]
DEPARTURE = 1  # a movement
HOLD = 2  # `operation` of a refusal that is about a turnaround
WINDOW_MS_MAX = 86_400_000
AMOUNT_MAX = 10**12 - 1
PAGES_MAX = 16
BOOKED = "held", "confirmed"


class Turnaround:
    """The stops of a leg after the landing `after`. `ask` is Client.ask. The halves
    of the leg are the fields of op_reserve."""

    def __init__(
        self,
        ask: Callable[..., Fields],
        identity: Identity,
        after: Reservation,
        price_max: Price | None,
    ) -> None:
        if not isinstance(after, Reservation):
            raise TypeError(f"after: {after!r:.60}, not a perch.Reservation")
        limits = limits_of(price_max or Price(0, ""))
        self.ask, self.identity, self.after = ask, identity, after
        self.price_max, self.currency = limits["price_max"], limits["currency"]

    def plan(self, take_off: Fields, landing: Fields) -> Operations:
        """Return the transaction. Only an `amend` can come before the halves."""
        after = self.after
        must(
            (take_off["port"], take_off["pad"]) == (after.port, after.pad),
            f"after: the aircraft lands on {after.port}/{after.pad}, not on "
            f"{take_off['port']}/{take_off['pad']}; take off there, or omit `after` if it is "
            "carried away",
        )
        halves: Operations = [("reserve", take_off), ("reserve", landing)]
        encode_operations(halves)  # raises for an invalid argument
        first, last = self.reach(take_off)

        # The ledger refuses no price for an aircraft in the air: it charges the
        # hourly rate of the booking.
        spent = self.check_price(self.quote(*last[0]), 0) if last else 0
        end = self.held_end(take_off, landing)
        if end <= landing["end"]:
            return first + halves + last

        # A leg in a held stop must not lose the pad. Another leg is booked
        # without its second hold if that is refused.
        try:
            held = first + [halves[0], ("reserve", self.lengthen(landing, end, spent))]
            held += [(name, {**fields, "price_max": spent}) for name, fields in last]
            if first or dry_run(self.ask, self.identity, held):
                return held
        except Refused:
            if first:
                raise
        log.warning(
            "%s/%s is not held until the aircraft's next take-off: the port refuses that, "
            "or it costs more than turnaround_price_max",
            landing["port"],
            landing["pad"],
        )
        return first + halves + last

    def recall(self, take_off: Fields, landing: Fields, tx: Fields) -> Operations:
        """Return the halves with the holds of a stored transaction. A new plan
        would differ once that transaction has taken effect."""

        def stored(name: str) -> list[Fields]:
            rule = "op_" + name
            return [decode(rule, op["body"]) for op in tx["ops"] if op["kind"] == RULES[rule]["op"]]

        def holds(name: str) -> Operations:
            return [(name, op) for op in stored(name) if op["reservation"].hex() == self.after.id]

        for held in stored("reserve")[1:]:
            if held["end"] > landing["end"]:
                landing = {
                    **landing,
                    **{key: held[key] for key in ("end", "price_max", "currency")},
                }
        return [*holds("amend"), ("reserve", take_off), ("reserve", landing), *holds("extend")]

    def reach(self, take_off: Fields) -> tuple[Operations, Operations]:
        """Let `after` end at the take-off. Return the operations before and after the halves."""
        after, own = self.after, bytes.fromhex(self.after.id)
        window = window_of(after.start, after.end)
        end = take_off["start"] - self.buffers(after.port)
        found = self.ask("inquire", port=after.port, pad=after.pad, **window)["reservations"]
        record = next((each for each in found if each["id"] == own), {**window, "state": 0})

        change = {"reservation": own, "end": end}
        if end > record["end"]:
            limits = {"price_max": self.price_max, "currency": self.currency}
            return [], [("extend", {**change, **limits})]

        state = STATES[record["state"]]
        keeps_slot = end - record["start"] >= take_off["end"] - take_off["start"]
        if end < record["end"] and (state == "occupied" or (state in BOOKED and keeps_slot)):
            same = {key: record[key] for key in ("version", "pad", "start")}
            return [("amend", {**change, **same})], []
        return [], []

    def held_end(self, take_off: Fields, landing: Fields) -> int:
        """Return the end with which the landing reaches the next take-off, or 0."""
        line = self.next_line(take_off, landing)
        wanted = DEPARTURE, landing["port"], landing["pad"]
        if line is None or (line["movement"], line["port"], line["pad"]) != wanted:
            return 0
        end: int = line["start"] - self.buffers(landing["port"])
        return end if end - landing["start"] <= WINDOW_MS_MAX else 0

    def next_line(self, take_off: Fields, landing: Fields) -> Fields | None:
        """Return the aircraft's next booked line of the flight log."""
        query = {"from_": take_off["start"], "until": landing["start"] + 2 * WINDOW_MS_MAX}
        for _ in range(PAGES_MAX if take_off["aircraft"] else 0):
            page = self.ask("flight_log", aircraft=take_off["aircraft"], **query)
            line = next((each for each in page["flights"] if STATES[each["state"]] in BOOKED), None)
            if line or not page["next"]:
                return line
            query["next"] = page["next"]
        return None

    def lengthen(self, landing: Fields, end: int, spent: int) -> Fields:
        """Return a landing up to `end`. Its limit grows by the price of the added time."""
        held = {**landing, "end": end}
        short, long = self.quote("reserve", landing), self.quote("reserve", held)
        more = self.check_price({**long, "price": max(0, long["price"] - short["price"])}, spent)
        if more > 0:
            held["price_max"] = min(landing.get("price_max", 0) + more, AMOUNT_MAX)
            held.setdefault("currency", self.currency)
        return held

    def check_price(self, quote: Fields, spent: int) -> int:
        """Return the price of a quote, if the rest of the limit covers it."""
        price: int = quote["price"]
        if price > (self.price_max - spent if quote["currency"] == self.currency else 0):
            text = "the turnaround costs more than turnaround_price_max; raise that limit"
            raise Refused("price", text, quote, HOLD)
        return price

    def buffers(self, port: str) -> int:
        record = self.ask("timetable", port=port)["port"]
        return int(record["before"] + record["after"])

    def quote(self, name: str, fields: Fields) -> Fields:
        (op,) = encode_operations([(name, fields)])
        quotes: list[Fields] = self.ask("quote", wallet=self.identity.key, op=op)["quote"]
        return quotes[0] if quotes else {"price": 0, "currency": ""}
