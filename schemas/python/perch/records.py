"""perch/records.py -- reads the ledger's records of reservations and pads
(schemas/contract.cddl).

A pilot and a controller must judge a pad alike, so both use these rules.
Times are Unix ms.
"""

import itertools
import math

from .messages import Fields

SPACING_M = 10  # least distance of pads in different groups
CONFIRMED, CLEARED, OCCUPIED, OVERSTAY, CONTINGENT = range(2, 7)  # states
ANY, DEPARTURE, ARRIVAL = range(3)  # movements
AIRBORNE, ON_PAD, FLIGHT_ENDED = 1, 2, 8  # flags; the third is a landing's, after end_flight
SEEN, EMERGENCY, INSISTS, UNIDENTIFIED, WENT_AROUND = 512, 1024, 2048, 4096, 8192


def is_on_pad(record: Fields) -> bool:
    return record["state"] in (OCCUPIED, OVERSTAY) or bool(record.get("flags", 0) & ON_PAD)


def seen_by_staff(pad: Fields) -> bool:
    """True if a person has reported an aircraft on the pad, which its sensor may miss."""
    return any(each["by_person"] for each in pad["standing"])


def has_landed(record: Fields) -> bool:
    """An unidentified landing stays on the ledger after its pad was vacated, so that its
    pilot can recall it. Until then, it counts as a landing."""
    return is_on_pad(record) or bool(record.get("flags", 0) & UNIDENTIFIED)


def is_asking(record: Fields) -> bool:
    """True if a request waits for its clearance. An emergency is such a request."""
    waiting = CONTINGENT if record["flags"] & EMERGENCY else CONFIRMED
    return bool(record["asked"] and record["state"] == waiting and not is_on_pad(record))


def is_closed(pad: Fields, now: int, record: Fields | None = None) -> bool:
    """An emergency that insists overrules the closures that began before it."""
    insisted = record["asked"] if record and record["flags"] & INSISTS else 0
    return not (pad["open"] or insisted) or any(
        insisted <= each["from"] <= now < each["until"] for each in pad["closures"]
    )


def hindrance_of(pad: Fields, now: int, record: Fields | None = None) -> str:
    """Return why a pad is out of service, for everybody or for one reservation, or else "".
    A device's fault keeps no emergency in the air."""
    if pad["stops"]:
        return "stopped"
    if now < pad["unusable_until"] and not (record and record["flags"] & EMERGENCY):
        return "pad_unusable"
    return "pad_closed" if is_closed(pad, now, record) else ""


def are_close(a: Fields, b: Fields) -> bool:
    """True if two pads have positions less than SPACING_M apart, on the ledger's sphere."""

    def point(at: Fields) -> tuple[float, ...]:
        north = math.radians(at["latitude"] / 1e7 - 90)
        east = math.radians(at["longitude"] / 1e7)
        return math.cos(north) * math.cos(east), math.cos(north) * math.sin(east), math.sin(north)

    pairs = itertools.product(a["position"], b["position"])
    return any(6_371_000 * math.dist(point(one), point(two)) < SPACING_M for one, two in pairs)


def groups_of(port: Fields) -> dict[str, str]:
    """Return each pad's group. The ledger locks only a pad's own group, so groups with pads
    that are too close for simultaneous movements count as one."""
    groups = {pad["name"]: pad["group"] for pad in port["pads"]}
    for a, b in itertools.combinations(port["pads"], 2):
        kept, merged = groups[a["name"]], groups[b["name"]]
        if kept != merged and are_close(a, b):
            groups = {name: kept if each == merged else each for name, each in groups.items()}
    return groups


def locked_in_way(port: Fields, pad: Fields, record: Fields) -> Fields | None:
    """Return the pad whose lock keeps a reservation from a clearance on `pad`. An aircraft
    may have a lock on another pad of the group, and may renew its own. Any of its landings
    renews the lock of a landing."""
    groups = groups_of(port)
    for other in port["pads"]:
        for lock in other["lock"] if groups[other["name"]] == groups[pad["name"]] else ():
            # The lock keeps an operator's former key, so its reservation counts, too.
            is_for = lock["reservation"] == record["id"]
            is_own = is_for or lock["operator_key"] == record["operator_key"]
            is_free = other["name"] != pad["name"] or (
                lock["movement"] == record["movement"] and (is_for or lock["movement"] == ARRIVAL)
            )
            if not (is_own and is_free and lock["aircraft"] == record["aircraft"]):
                return dict(other)
    return None
