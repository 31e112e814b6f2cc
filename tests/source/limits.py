#!/usr/bin/env python3
"""tests/source/limits.py -- checks the numbers of run/docs/reference/limits.md, and the
examples that follow from them, against the constants of the code.

PHRASES has, for each source file, phrases that the page must contain. Braces hold an
expression of that file's constants; for a schema, of the bounds of its lists.
"""

# test: ci needs=extras

import re

from common import repo

PAGE = "run/docs/reference/limits.md"
UNITS = {"s": 1000, "minute": 60000, "hour": 3600000, "day": 86400000, "KiB": 1024, "MiB": 1 << 20}
PHRASES = {
    "shared/config/genesis.h": [
        "hold {GENESIS_QUOTA_NEW} pad-hours",
        "{GENESIS_QUOTA_NEW / 100 / 30 / 2} short flights a day",
        "the default quota is {GENESIS_QUOTA_IMPLIED} pad-hours",
        "for {GENESIS_QUOTA_IMPLIED / 2} short flights",
    ],
    "shared/contract/contract.h": [
        "from {WINDOW_MS_MIN / s} second to {WINDOW_MS_MAX / hour} hours",
        "end within {HORIZON_MS / day} days",
        "on 1 March you can book until noon on {1 + HORIZON_MS / day} March",
        "at least {PAIR_FLIGHT_MS_MIN / minute} minute after",
        "clearance to take off or land | {CLEARANCE_MS_MAX / minute} minutes",
        "maximum window of a go-around | {EMERGENCY_MS / minute} minutes",
    ],
    "shared/contract/limits.h": [
        "| ports | {LIMIT_PORTS_DEFAULT} | {LIMIT_PORTS_MAX} |",
        "| operators | {LIMIT_OPERATORS_DEFAULT} | {LIMIT_OPERATORS_MAX} |",
        "| {LIMIT_RESERVATIONS_DEFAULT} | {LIMIT_RESERVATIONS_MAX} |",
        "other parties | | {LIMIT_PARTIES_MAX - LIMIT_OPERATORS_MAX} |",
        "group can have {GROUP_LIVE_MAX * 31 / 32} live",
        "one port can have {PORT_LIVE_MAX * 31 / 32}.",
        "{GROUP_LIVE_MAX * 7 / 8} of the reservations of a pad group",
        "{PORT_LIVE_MAX * 7 / 8} of the reservations of a port",
    ],
    "shared/contract/booking/window.h": ["of an aircraft | {AIRCRAFT_LIVE_MAX} |"],
    "shared/contract/genesis.h": ["KiB, {GENESIS_PARTIES_MAX} parties"],
    "shared/contract/governance/approvals.c": ["other keys | {WAIT_MS / hour} hours"],
    "shared/contract/keys.h": ["devices of a party | {DEVICES_MAX} |"],
    "shared/contract/ops/reserve.c": ["displaces at most {DISPLACED_MAX} reservations"],
    "shared/contract/policy/policy.h": ["weather report | {WEATHER_MS_MAX / minute} minutes"],
    "shared/contract/state/layout.h": ["pad group has {WAITING_MAX} places"],
    "shared/contract/work.h": ["may take {WORK_PERCENT} % of the nodes' time"],
    "schemas/contract.cddl": ["of an operator | {aircraft} |", "pads of a port | {pads} |"],
    "schemas/policy.cddl": ["holidays of a port | {holidays} |"],
    "shared/consensus/member.h": ["| nodes | | {ENGINE_MEMBERS_MAX} |"],
    "shared/ledger/block.h": [
        "and {TX_BYTES_MAX} bytes",
        "for {TX_VALID_MS_MAX / minute} minutes at most",
    ],
    "shared/client/include/perch/types.h": [
        "at most {PERCH_OPS_MAX} operations",
        "at most {PERCH_OPS_MAX / 2} flights",
    ],
    "shared/client/include/perch/tx.h": ["valid for {PERCH_VALID_MS / s} seconds"],
    "shared/bus/throttle.h": [
        "a party gets {THROTTLE_KEY_PERCENT} %",
        "server's time, with a burst of {THROTTLE_KEY_BURST / 1000} ms",
        "together get {THROTTLE_UNKNOWN_PERCENT} %",
    ],
    "shared/bus/proxy.h": [
        "of one party | {PROXY_PER_PARTY_MAX};",
        "keys can still have {PROXY_PER_KEY_LEAST} |",
        "anonymous clients | {PROXY_UNKNOWN_MAX} |",
        "1,024 files, that is {1024 / 4 - PROXY_PENDING_MAX} connections",
        "more than {PROXY_UNREAD_ENROLLED / MiB} MiB of responses unread is",
        "anonymous client, this limit is {PROXY_UNREAD_UNKNOWN / MiB} MiB",
    ],
    "shared/bus/handshake_limiter.h": [
        "one address | {s / HANDSHAKE_COST_MS} a second",
        "only {s / HANDSHAKE_COST_KNOWN_MS} connections a second",
        "a second, or {s / HANDSHAKE_COST_UNKNOWN_MS} if no enrolled key",
    ],
    "services/extras/web/rates.h": [
        "use {100 / WEB_SHARE} % of the time of `perch-web`",
        "`perch-web`, with a burst of {WEB_BURST_US / 1000} ms",
        "counts as {WEB_QUESTION_US / 1000} ms",
        "about {1000 * s // WEB_SHARE // WEB_QUESTION_US} such requests",
        "queue has {QUEUE_MAX} places",
    ],
    "services/extras/web/rates.c": ["requests queue for up to {timeout_us / 1000 / s} seconds"],
    "services/extras/web/web.h": ["in total | {CONNECTIONS_MAX} |", "streams | {STREAMS_MAX} |"],
    "services/extras/web/server.c": ["to `perch-web` | {IDLE_S} seconds"],
    "services/extras/web/access/tokens.h": ["token of `perch-web` | {TOKEN_MS / minute} minutes"],
    "services/extras/web/exports/downloads.c": [
        "| {FILE_BYTES_MAX / MiB} MiB, within {TIMEOUT_MS / s} s"
    ],
    "services/extras/web/exports/calendar.c": ["| {CALENDAR_EVENTS_MAX} events"],
    "services/extras/web/model/flight_index.h": ["at the booking desk | {ENDED_OWN_MAX} |"],
    "services/extras/airway/rates.h": [
        "use {100 / AIRWAY_SHARE} % of the time of `perch-airway`",
        "`perch-airway`, with a burst of {AIRWAY_BURST_US / 1000} ms",
    ],
    "services/extras/airway/rates.c": ["calls queue for up to {timeout_us / 1000 / s} seconds"],
    "services/extras/airway/airway.h": [
        "of one company | {COMPANY_CONNECTIONS_MAX} |",
        "token, in total | {ANONYMOUS_CONNECTIONS_MAX} |",
        "429 if it leaves more than {UNREAD_BYTES_MAX / MiB} MiB",
    ],
    "services/extras/airway/server.c": [
        "to `perch-airway` | {IDLE_S} seconds",
        "| {BODY_MAX / KiB} KiB; {PORT_BODY_MAX / MiB} MiB for the description of a port",
    ],
    "services/extras/airway/api/aircraft.c": ["up to {CLAIMS_MAX} aircraft reservations"],
    "services/wallet/roster.h": ["`new-network` | {ROSTER_BYTES_MAX / KiB} KiB"],
    "services/extras/fly/pilot/autopilot/mission.h": ["| {MISSION_ITEMS_MAX} items"],
    "services/extras/fly/pilot/autopilot/aircraft.h": ["items, {MISSION_LEGS_MAX} legs"],
}


class Constants(dict):
    """The constants of one source file, which are evaluated on demand."""

    def __init__(self, text):
        super().__init__(UNITS, INT64_C=int)
        self.text = text

    def __missing__(self, name):
        found = re.search(
            rf"(?:\b{name} =|#define {name}) ([^,}}\n]+)|\b{name}: \[\d\*(\d+)", self.text
        )
        if not found:
            raise KeyError(name)
        return eval(found[1] or found[2], {}, self)

    def fill(self, phrase):
        return re.sub(r"{(.*?)}", lambda part: f"{eval(part[1], {}, self):,.10g}", phrase)


def check(root):
    page = " ".join(repo.read(root, PAGE).replace("**", "").split())
    for path, phrases in PHRASES.items():
        for phrase in map(Constants(repo.read(root, path)).fill, phrases):
            if phrase not in page:
                yield PAGE, 1, f'by {path}, the page must say "{phrase}"'


if __name__ == "__main__":
    repo.main(check, "limits")
