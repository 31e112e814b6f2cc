"""tests/support/extras/scenes.py -- reads tests/unit/plan/scenes.txt, and writes its requests
for /api/v1/plan and for the wallet."""

import re
import time
from datetime import datetime, timezone

from cluster import ROOT

MINUTE, DAY = 60_000, 86_400_000
FIRST = (int(time.time()) // 86400 + 2) * DAY
IN_MEMORY = {"buffers", "at", "summer", "no-history", "flies", "parked", "vacated", "diverts"}
IN_MEMORY |= {"says"}
BOOKINGS = {"given": "book", "add": "book", "import": "import"}
CHANGES = "delay", "amend", "cancel", "rebook", "reassign", "repeat"
# Each option's fields in a request, and its words for the wallet.
OPTIONS = {
    "hold-nights": ({"holds_nights": True}, ""),
    "change-pads": ({"changes_pads": True}, ""),
    "skip-days": ({"skips_days": True}, ""),
    "one-by-one": ({"is_one_by_one": True}, ""),
    "allow-gaps": ({"allows_jumps": True}, "--allow-gaps"),
    "carried-away": ({"is_carried": True}, "--carried-away"),
    "swap": ({"swaps": True}, "--swap"),
    "first-free": ({"searches": True}, "--first-free"),
    "later-days": ({"is_series": True}, "--later-days"),
    **{word: ({"scope": word}, f"--select {word}") for word in ("day", "fleet")},
    **{word: ({"changes": word}, f"--changed {word}") for word in ("keep", "apply", "add")},
}


def read_scenes():
    """Return the lines of each scene that a real network can play, by its title."""
    text = re.sub("#.*", "", (ROOT / "tests/unit/plan/scenes.txt").read_text())
    scenes = (re.findall(".+", part) for part in re.split(r"(?m)^scene +", text)[1:])
    return {
        title: lines
        for title, *lines in scenes
        if not any(line.split()[0] in IN_MEMORY for line in lines)
    }


def ms_of(text):
    day, hour, minute = map(int, re.fullmatch(r"(?:(\d+)\+)?(\d+):(\d+)", text).groups("0"))
    return FIRST + day * DAY + (60 * hour + minute) * MINUTE


def minutes_ms(text):
    return int(text.rstrip("m") or 0) * MINUTE


def date_of(ms):
    return datetime.fromtimestamp(ms / 1000, timezone.utc)


def text_of(ms):
    return f"{(ms - FIRST) // DAY}+{date_of(ms):%H:%M}".removeprefix("0+")


def slot_of(place, window):
    port, _, pad = place.partition("/")
    times = [ms_of(each) for each in window.split("-")]
    return {"port": port, "pad": pad, "start": times[0], "length_ms": times[-1] - times[0]}


def wish_of(aircraft, origin, departure, goal, arrival, alternate=""):
    port, _, pad = alternate.partition("/")
    halves = [slot_of(origin, departure), slot_of(goal, arrival)]
    return {"aircraft": aircraft, "halves": halves, "alternate_port": port, "alternate_pad": pad}


def change_of(action, value="", pad="", last=""):
    """Return the fields for the words after AIRCRAFT TIME."""
    if action == "delay":
        return {"by_ms": minutes_ms(value), "pads": [pad.strip("-"), last]}
    if action == "amend":
        return {"by_ms": minutes_ms(value), "pads": [pad.strip("-")], "length_ms": minutes_ms(last)}
    if action == "repeat":
        return {"weekdays": 127, "last_date": FIRST + int(value) * DAY}
    return {"aircraft": value}


def write_schedule(path, flights):
    lines = ["aircraft,date,from,from_pad,departure,to,to_pad,arrival,alternate,alternate_pad"]
    for flight in flights:
        cells = [flight["aircraft"], f"{date_of(flight['halves'][0]['start']):%F}"]
        for half in flight["halves"]:
            cells += half["port"], half["pad"], f"{date_of(half['start']):%F %R}"
        lines.append(",".join([*cells, flight["alternate_port"], flight["alternate_pad"]]))
    path.write_text("\n".join(lines) + "\n")


def wallet_command(request, options, selected, path):
    """`selected`: a row of /api/v1/flights, or None. `path`: for a schedule."""
    action, flights = request["action"], request["flights"]
    values = dict(zip(("pad", "to-pad"), request.get("pads", ())))
    length_ms = request.get("length_ms")
    command = selected and f"{action} {selected['reservation']}"

    if action == "import" or len(flights) > 1:
        write_schedule(path, flights)
        command = f"import-schedule {path}"
    elif action == "book":
        command = "pair --aircraft {aircraft}".format(**flights[0])
        values["alternate"] = "{alternate_port}/{alternate_pad}".format(**flights[0]).strip("/")
        for half, prefix, name in zip(flights[0]["halves"], ("", "to-"), ("from", "arrive")):
            values |= {prefix + "port": half["port"], prefix + "pad": half["pad"]}
            values[name], length_ms = date_of(half["start"]).isoformat(), half["length_ms"]
    elif action == "amend":
        values["from"] = date_of(selected["start"] + request["by_ms"]).isoformat()
    elif action == "delay":
        values["by"] = f"{request['by_ms'] // MINUTE}m"
    elif action == "repeat":
        values |= {"on": "mon-sun", "until": f"{date_of(request['last_date']):%F}"}
        command += " --all-or-none" * ("skip-days" not in options)

    # The commands differ in their defaults.
    nights, pads = "hold-nights" in options, "change-pads" in options
    if action in ("book", "import", "amend"):
        command += " --free-nights" * (not nights) + " --change-pads" * pads
    elif action != "cancel" or options:
        command += " --hold-nights" * nights + " --keep-pads" * (not pads)

    values |= {"aircraft": request.get("aircraft"), "for": length_ms and f"{length_ms // MINUTE}m"}
    words = [f"--{name}={value}" for name, value in values.items() if value]
    return " ".join([command, *words, *(OPTIONS[each][1] for each in options), "--max-price=99999"])
