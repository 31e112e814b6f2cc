"""perch/places.py -- chooses where an aircraft in the air can land instead.

A proved timetable suggests the windows. The ledger grants every go-around, even one that
gets no window, so a quote and a dry run must confirm a place before it is signed.
"""

from collections.abc import Callable, Collection, Iterator
from typing import TYPE_CHECKING

from .errors import NoAnswer, Refused
from .evaluator import Timetable, is_free
from .messages import Fields
from .records import CONFIRMED, hindrance_of, is_on_pad, locked_in_way, seen_by_staff
from .transactions import dry_run, encode_operations
from .values import Price, Reservation, limits_of, ms_of, now_ms

if TYPE_CHECKING:
    from .client import Client

LENGTHS_MS = 300_000, 120_000  # the usual window, and the shortest
HORIZON_MS = 1_800_000  # the window of a go-around must end by then


def may_repeat(seen: Reservation, present: Reservation) -> bool:
    """True if a go-around undoes nothing in a newer version of a landing, as after a
    clearance. It would end a colleague's emergency, and recall a reported landing."""
    return not is_rerouted(seen, present) and not present.landed


def may_end(seen: Reservation, present: Reservation) -> bool:
    """True if nothing in a newer version of a landing says that its aircraft still flies."""
    is_recalled = seen.landed and not present.landed
    return not (is_rerouted(seen, present) or present.went_around or is_recalled)


def is_rerouted(seen: Reservation, present: Reservation) -> bool:
    """True if a landing has another pad, or a new emergency."""
    is_new_emergency = present.emergency and not (seen.emergency and seen.start == present.start)
    return is_new_emergency or (present.port, present.pad) != (seen.port, seen.pad)


def go_around_fields(seen: Reservation, place: Fields, price_max: Price | None) -> Fields:
    limits = {name: each for name, each in limits_of(price_max).items() if name != "notice_max"}
    return {"reservation": bytes.fromhex(seen.id), "version": seen.version, **place, **limits}


def obstacle_of(table: Timetable, name: str, now: int, record: Fields | None = None) -> str:
    """Return why a pad can take no landing now, as the word of a refusal, or else "". Give
    the record of the landing that waits there, because less hinders an emergency."""
    pad = table.pad(name)
    is_taken = any(each["pad"] == name and is_on_pad(each) for each in table.records.values())
    is_busy = is_taken or pad["blocked"] or seen_by_staff(pad)
    return hindrance_of(pad, now, record) or ("pad_busy" if is_busy else "")


def is_held_up(table: Timetable, name: str, landing: Fields, now: int) -> bool:
    """True if nobody knows when a pad can take a landing. A lock in force ends with its
    movement, but a withdrawn lock waits for the port."""
    pad = locked_in_way(table.port, table.pad(name), landing)
    return bool(obstacle_of(table, name, now) or (pad and pad["lock"][0]["withdrawn"]))


def first_window(table: Timetable, name: str, landing: Fields, now: int) -> Fields | None:
    """Return the first free window of a pad that is usable now."""
    if is_held_up(table, name, landing, now):
        return None
    port, pad = table.port, table.pad(name)
    others = [each for key, each in table.records.items() if key != landing["id"]]
    ends = [each["end"] + port["before"] + port["after"] for each in others]
    ends += [each["until"] for each in pad["closures"]]

    for start in sorted({max(now, each) for each in (now, *ends)}):
        for end in (start + length for length in LENGTHS_MS):
            if end <= now + HORIZON_MS and is_free(port, pad, others, start, end):
                return {"port": port["name"], "pad": name, "start": start, "end": end}
    return None


class Places:
    """The places of one landing, which has its present version. The results are the
    fields of a go-around, or None."""

    def __init__(self, client: "Client", landing: Reservation, price_max: Price | None) -> None:
        self.client, self.landing, self.price_max = client, landing, price_max
        self.id, self.now = bytes.fromhex(landing.id), now_ms()

    def at(self, port: str, pad: str) -> Fields | None:
        home = self.read(self.landing.port)
        table = home if port == self.landing.port else self.read(port)
        record = home.records.get(self.id)
        place = first_window(table, pad, record, self.now) if record else None
        return self.confirm([place]) if place else None

    def best(self, left: Collection[tuple[str, str]] = (), may_stay: bool = True) -> Fields | None:
        """The pads in `left` come last, so that an aircraft does not shuttle between two.
        Without `may_stay`, the landing's port is left out."""
        places = sorted(self.in_order(may_stay), key=lambda at: (at["port"], at["pad"]) in left)
        return self.confirm(places)

    def in_order(self, may_stay: bool) -> Iterator[Fields]:
        """Yield the pads of the port that are free now, the alternate, and later windows."""
        landing, now = self.landing, self.now
        table = self.read(landing.port)
        if not (record := table.records.get(self.id)):
            return

        has_window = (landing.state != "contingent" or landing.emergency) and now < record["end"]
        names = [each["name"] for each in table.port["pads"]]
        if has_window:
            names.remove(landing.pad)
        if not (may_stay and self.may_land(landing.port, record)):
            names.clear()
        windows = filter(None, (first_window(table, name, record, now) for name in names))
        here = sorted(windows, key=lambda each: (each["start"], each["pad"] != landing.pad))

        yield from (each for each in here if each["start"] == now)
        if self.has_usable_alternate(record):
            yield {"port": record["alternate_port"], "pad": record["alternate_pad"]}
        # A later window is no better than the landing's own window on a usable pad.
        if not has_window or is_held_up(table, landing.pad, record, now):
            yield from (each for each in here if each["start"] > now)

    def has_usable_alternate(self, record: Fields) -> bool:
        port, pad = record["alternate_port"], record["alternate_pad"]
        if not port or (port, pad) == (record["port"], record["pad"]):
            return False
        return not is_held_up(self.read(port), pad, record, self.now) and self.may_land(
            port, record
        )

    def confirm(self, places: list[Fields]) -> Fields | None:
        """One evaluator's word is enough for a place, but not against all."""
        return self.client._evaluator.find(places, self.confirm_with, self.client._deadline())

    def confirm_with(self, ask: Callable[..., Fields], place: Fields) -> Fields | None:
        """A place without a window is the alternate, whose price the booking has signed."""
        fields = go_around_fields(self.landing, place if "start" in place else {}, self.price_max)
        if "start" in place and not self.is_affordable(ask, fields):
            return None
        granted = dry_run(ask, self.client._identity, [("go_around", fields)])
        if not granted:
            return None

        got = granted[0].details
        wanted = {"port": place["port"], "pad": place["pad"], "state": CONFIRMED}
        return fields if wanted.items() <= got.items() and got.get("end", 0) > self.now else None

    def is_affordable(self, ask: Callable[..., Fields], fields: Fields) -> bool:
        (op,) = encode_operations([("go_around", fields)])
        answer = ask("quote", wallet=self.client._identity.key, op=op)
        if not answer["quote"]:
            return False

        quote, limit = answer["quote"][0], self.price_max
        if not limit or limit.currency != quote["currency"]:
            limit = Price(0, "")
        # At its own port, the landing keeps the hourly price of its booking.
        hourly = 0 if fields["port"] == self.landing.port else quote["hourly"]
        return bool(quote["price"] <= limit.amount and hourly <= limit.hourly)

    def read(self, port: str) -> Timetable:
        start = min(self.now, ms_of("start", self.landing.start))
        end = max(self.now + HORIZON_MS, ms_of("end", self.landing.end))
        return self.client._evaluator.window(port, start, end, self.client._deadline())

    def readiness(self, port: str) -> str:
        try:
            return self.client.port_readiness(port).state
        except (NoAnswer, Refused):
            return "unknown"

    def may_land(self, port: str, record: Fields) -> bool:
        """An aircraft must land, so a port without heartbeats is a last resort. It is
        used only if neither the landing's port nor its alternate is ready."""
        state = self.readiness(port)
        if state != "unknown":
            return state == "ready"
        others = {record["port"], record["alternate_port"]} - {port, ""}
        return all(self.readiness(other) != "ready" for other in others)
