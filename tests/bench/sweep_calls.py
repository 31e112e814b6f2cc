"""tests/bench/sweep_calls.py -- the calls that the sweep measures, in their order.

In a template, {NAME} is an attribute of sweep_ledger.Ledger or a field of FRESH. Each call
must also work when it is selected alone. Calls that change much come last.
"""

import dataclasses
import shutil
import uuid
from collections.abc import Callable

from sweep_ledger import HOUR, LAST_BLOCKS, MINUTE, Ledger, utc

TIMES = 20  # a library repeats a single call so often, because one is too short to measure


def airway_window(start):
    return f'"reservationTimeFrom": "{utc(start)}", "reservationTimeTo": "{utc(start + MINUTE)}"'


# These fields get a new value for each measurement.
FRESH = {
    "ms": lambda ledger: ledger.slot(TIMES),
    "at": lambda ledger: utc(ledger.slot(TIMES)),
    "window": lambda ledger: airway_window(ledger.slot(1)),
    "day_end": lambda ledger: ledger.day + 18 * HOUR,
    "noon": lambda ledger: utc(ledger.day + 6 * HOUR),
    "uuid": lambda ledger: uuid.uuid4(),
    "schedule": lambda ledger: ledger.schedule(),
    "port_list": lambda ledger: ledger.port_list(),
}


@dataclasses.dataclass
class Call:
    interface: str  # sweep.command_of() knows how to run each
    text: str
    template: str  # arguments, a path with an optional body, or an expression
    expects: str  # a regular expression that the output must match ...
    count: int | str = 1  # ... at least so often; a text names an attribute of the ledger
    who: str = "company"
    is_stream: bool = False  # stop the program when it has printed what is expected
    is_once: bool = False  # the call cannot be repeated, or takes long
    is_linear: bool = False  # its real result grows with the ledger, but its output does not
    before: Callable = lambda ledger: None  # runs before each measurement
    adds: Callable | None = None  # returns how many live reservations the call must add

    @property
    def name(self):
        return f"{self.interface}: {self.text}"


def start(server, text, is_once=False, **how):
    """Measure a server from its start until it is ready. `how` is for Ledger.stop()."""

    def before(ledger):
        if server == "evaluator" and not how:
            ledger.serve(server)  # it must have caught up once
        ledger.add_learner() if server == "learner" else ledger.stop(server, **how)

    return Call("start", text, server, "", is_once=is_once, is_linear=True, before=before)


def restarted(call):
    text = call.text + " and a node's restart"
    return dataclasses.replace(call, text=text, is_once=True, before=Ledger.restart_node)


def with_node_down(*row):
    return Call(*row, before=Ledger.add_learner)


def delete_backup(ledger):
    shutil.rmtree(ledger.dir / "backup", ignore_errors=True)


PAY = "--max-price 999999999JPY --max-hourly 999999JPY"
PLAN = f"--carried-away {PAY}"
AIRWAY = "/asset/api/droneport"
SMALL = {"count": "night_events", "who": "small"}
FLEET_PLAN = (
    '/api/v1/plan {{"wallet": "{company}", "action": "delay", "scope": "fleet", '
    '"by_ms": 1800000, "is_carried": true, "selected": [{{"reservation": "{flight}"}}]}}'
)
ONE_PLAN = FLEET_PLAN.replace('"fleet"', '"flight"')
BOOKING = (
    '{{"data": [{{"groupReservationId": "{uuid}", "dronePortId": "{port}.d", '
    '"usageType": 3, {window}}}]}}'
)

# fmt: off
RESUMED = [
    Call("observer", f"resumed after {LAST_BLOCKS} blocks", "--json --from {recent}",
         r'"event": ?"block"', LAST_BLOCKS, is_stream=True),
    Call("libperch", "changes, resumed after a night", "changes {night_events} {night}",
         "\n", **SMALL),
    Call("python", "changes, resumed after a night",
         "islice(client.changes(height={night}), {night_events})", "\n", **SMALL),
    Call("javascript", "changes, resumed after a night",
         "take(await client.changes({{height: {night}}}), {night_events})", "\n", **SMALL),
]

CALLS = [
    start("evaluator", "a new evaluator, with catch-up", is_once=True, deleting="."),
    start("evaluator", "an evaluator"),
    start("web", "perch-web", is_once=True),
    start("airway", "perch-airway", is_once=True),

    # Queries
    Call("wallet", "quote", f"reserve --port {{port}} --pad d --from {{at}} --dry-run {PAY}",
         "JPY"),
    Call("wallet", "inquire a port", "inquire {port} --json", '"aircraft"', 100),
    Call("wallet", "inquire a port, proved", "inquire {port} --json --prove", '"aircraft"', 100),
    Call("wallet", "inquire free pads", "inquire {port} --from {noon} --json", '"d"'),
    Call("wallet", "inquire all ports", "inquire --json", r'"p\d+"', "port_count"),
    Call("wallet", "status", "status {flight} --json", "confirmed"),
    Call("wallet", "rules", "rules {port}", "JPY"),
    Call("wallet", "limits", "limits --json", "taken"),
    Call("wallet", "places", "places {flight} --json", r'"p\d+"'),
    Call("wallet", "clearance as a file", "clearance {lone} --reservation --out {dir}/{uuid}", "."),
    Call("wallet", "history of the company", "history --json", "confirmed", "lines"),
    Call("wallet", "history of a port", "history --port {port} --json", "confirmed", 100),
    Call("wallet", "flight log of the company", "history --csv", "\n", "lines"),
    Call("wallet", "flight log of an aircraft", "history --csv --aircraft JA0", "confirmed", 50),
    Call("wallet", "flight log of a day", "history --csv --from {date} --to {date}", "JA", "fleet"),
    Call("wallet", "statement", "statement --month {month} --csv", "\n", 2),
    Call("wallet", "watch", "watch --height {recent} --json", '"parent"', LAST_BLOCKS,
         is_stream=True),
    Call("wallet", "watch a port for a night", "watch --height {night} --port {port} --json",
         "{last}", is_stream=True),
    Call("observer", "status", "--status --json", "final_height"),
    Call("web", "status", "/api/v1/status", "voters_up"),
    Call("web", "ports", "/api/v1/ports", '"pads"', 2),
    Call("web", "search for a port", "/api/v1/ports?search={port}&limit=1", '"pads"'),
    Call("web", "map", "/api/v1/map", "count"),
    Call("web", "reservations of a port", "/api/v1/reservations?port={port}", '"aircraft"', 100),
    Call("web", "reservations, first page", "/api/v1/reservations?limit=100", '"aircraft"', 100),
    Call("web", "flights, first page", "/api/v1/flights?operator={company}&limit=20", "state", 20),
    Call("web", "one flight", "/api/v1/flights/{flight}", "JA0"),
    Call("web", "a port's day", "/api/v1/days/{port}?at={day}", "JA0"),
    Call("web", "a pad's prices for a week", "/api/v1/previews/{port}", "JPY"),
    Call("web", "places", "/api/v1/places?reservation={flight}&wallet={company}", "kind"),
    Call("web", "blocks", "/api/v1/blocks?from={recent}&limit=20", '"parent"', LAST_BLOCKS),
    Call("web", "an old block with its signers", "/api/v1/blocks/1", '"signers"'),
    Call("web", "history of a reservation", "/api/v1/history/{flight}", "JA0"),
    Call("web", "search for an unknown id", "/api/v1/locate/" + "ab" * 16, '"heights"'),
    Call("web", "an aircraft", "/api/v1/aircraft/JA0", '"movement"', 100),
    Call("web", "flight log", "/api/v1/flight-log.csv?operator={company}", "\n", "lines"),
    Call("web", "statement", "/api/v1/statement.csv?month={month}&operator={company}", "\n", 2),
    Call("web", "calendar", "/api/v1/calendar.ics?operator={company}", "BEGIN:VEVENT", "fleet"),
    Call("web", "read a schedule", "/api/v1/schedule @{schedule}", "JN", "rows"),
    Call("web", "plan a flight's delay", ONE_PLAN, r'"is_ready": ?true'),
    Call("web", "plan the fleet's delay", FLEET_PLAN, r'"is_ready": ?true'),
    Call("airway", "reservations, first page", AIRWAY + "/reserve/list?perPage=50&page=1",
         "usageType", 50),
    Call("airway", "reservations of a pad", AIRWAY + "/reserve/list?dronePortId={port}",
         "usageType", 50),
    Call("airway", "ports, first page", AIRWAY + "/info/list?perPage=8&page=1", "dronePortId", 8),
    Call("airway", "one port", AIRWAY + "/info/detail/{port}", "dronePortId"),
    Call("airway", "quote", "/asset/api/price/info/resourcePriceList?resourceId={port}", "price"),
    Call("libperch", f"quote, {TIMES} times", f"quote {TIMES} {{ms}} {{port}}", "\n", TIMES),
    Call("libperch", f"inquire, {TIMES} times", f"inquire {TIMES} {{day}} {{port}}", "\n", TIMES),
    Call("libperch", "blocks", f"blocks {LAST_BLOCKS} {{recent}}", "\n", LAST_BLOCKS),
    Call("python", f"inquire, {TIMES} times",
         'repeat(lambda i: client.inquire("{port}", at({day}), at({day_end})))',
         "confirmed", TIMES),
    Call("python", "blocks", f"islice(client.blocks({{recent}}), {LAST_BLOCKS})",
         "\n", LAST_BLOCKS),
    Call("python", "changes of the company, opened", "[client.changes()]", "\n"),
    Call("javascript", f"inquire, {TIMES} times",
         'repeat(() => client.inquire({{port: "{port}", start: at({day}), end: at({day_end})}}))',
         "confirmed", TIMES),
    Call("javascript", "blocks", f"take(client.blocks({{{{height: {{recent}}}}}}), {LAST_BLOCKS})",
         "\n", LAST_BLOCKS),
    *RESUMED,

    # Plans without an effect
    Call("wallet", "delay a flight, dry run", f"delay {{flight}} --by 30m {PLAN} --dry-run", "JA0"),
    Call("wallet", "delay the fleet, dry run",
         f"delay {{flight}} --by 30m --select fleet {PLAN} --dry-run", r"JA\d+", "fleet"),
    Call("wallet", "repeat a flight, dry run",
         f"repeat {{lone}} --until {{next_week}} {PLAN} --dry-run", "JR", 7),
    Call("wallet", "reassign a day, dry run",
         f"reassign {{flight}} --aircraft JX --select day {PLAN} --dry-run", "JX"),

    # Single transactions
    Call("wallet", "book", f"reserve --port {{port}} --pad d --from {{at}} {PAY}", "reserved"),
    Call("wallet", "request a clearance", "request-clearance {landing} --json", "final"),
    Call("airway", "book", f"{AIRWAY}/reserve {BOOKING}", "dronePortReservationId"),
    Call("libperch", f"book, {TIMES} times", f"book {TIMES} {{ms}} {{port}}", "\n", TIMES),
    Call("libperch", f"request a clearance, {TIMES} times", f"clearance {TIMES} 0 {{landing}}",
         "\n", TIMES),
    Call("python", f"book, {TIMES} times",
         'repeat(lambda i: client.reserve("{port}", "d", at({ms}, i), at({ms}, i + 1), '
         "price_max=PRICE))", "confirmed", TIMES),
    Call("python", f"request a clearance, {TIMES} times",
         'repeat(lambda i: client.request_clearance("{landing}"))', "arrival", TIMES),
    Call("javascript", f"book, {TIMES} times",
         'repeat((i) => client.reserve({{port: "{port}", pad: "d", start: at({ms}, i), '
         "end: at({ms}, i + 1), priceMax: PRICE}}))", "confirmed", TIMES),
    Call("javascript", f"request a clearance, {TIMES} times",
         'repeat(() => client.requestClearance("{landing}"))', "arrival", TIMES),

    # The node
    Call("node", "first backup", "backup {dir}/backup", "", is_linear=True, before=delete_backup),
    Call("node", "doctor", "doctor", "."),
    *map(restarted, RESUMED),
    start("node0", "a node"),
    start("node0", "a node after a crash", is_killed=True),
    start("node0", "a node without its index", is_once=True, deleting="index"),

    # Many transactions
    Call("wallet", "delay the fleet", f"delay {{flight}} --by 30m --select fleet {PLAN}",
         r"JA\d+", "fleet", is_once=True),
    Call("wallet", "import a schedule", f"import-schedule {{schedule}} {PLAN}", "JN", is_once=True,
         is_linear=True, adds=lambda ledger: 2 * ledger.rows),
    Call("wallet", "import ports", "import-ports {port_list}", r"new\d+", "port_count",
         who="authority", is_once=True),
    Call("wallet", "cancel-all", "cancel-all --party {rival}", ".", who="authority", is_once=True,
         is_linear=True, adds=lambda ledger: -ledger.lines),

    # A second node
    start("learner", "a new node, with catch-up", is_once=True),
    with_node_down("observer", "status, a node is down", "--status --json", "learner"),
    with_node_down("wallet", "status, a node is down", "status {flight} --json", "confirmed"),
    with_node_down("wallet", "limits, a node is down", "limits --json", "taken"),
]
# fmt: on
