#!/usr/bin/python3
"""tests/bench/report.py -- makes the table of run/bench.sh from its results.

    tests/bench/report.py DIR             print the table again

VOID means that a request was lost, that more than 1 % of the operations were
refused beside the planned conflicts, that a load began after its event or fell
behind its rate, or that a new node fetched a half-filled state.
"""

import math
import re
import statistics
import sys
from pathlib import Path

import sweep_report
from results import ROOT, lines

DISTURBED = 0.05  # share of the CPUs that other programs may use


class Results:
    """All results of a directory, by name."""

    def __init__(self, directory):
        self.rows = {}
        for path in Path(directory).glob("*.jsonl"):
            for row in lines(path):
                self.rows.setdefault(row.get("name"), []).append(row)
        self.used = set()  # names of the results that one row of a table needs

    def all(self, name, field):
        """Return a field of each round. KeyError: there is no such result."""
        values = [row[field] for row in self.rows[name]]
        self.used.add(name)
        return values

    def get(self, name, field):
        return statistics.median(self.all(name, field))

    def void(self):
        """True if a result in `used` is VOID."""
        for row in (row for name in self.used for row in self.rows[name]):
            refused = row.get("ops_refused", 0)
            ops = row.get("ops_granted", 0) + refused
            planned = ops / 3 if row.get("conflicts") else 0
            if row.get("lost") or abs(refused - planned) > ops / 100 + 8:
                return True
            if row.get("is_late") or row.get("fetched_height", 0) < row.get("filled_height", 0):
                return True
        return False


def number(value):
    return format(
        value, ",.0f" if value >= 100 or value == int(value) else ".1f" if value >= 10 else ".2f"
    )


# Each function below returns a value, and the measurements behind it.


def port_row(text, part, field, unit, target=""):
    """Return a whole row. It has the other release, if the run has measured one."""

    def value(results):
        own, details = results.get("new_" + part, field), []
        if count := results.rows["new_" + part][0].get("controllers"):
            details.append(f"{'with' if unit else 'of'} {count} controllers")
        # The other release may overload the machine, which voids only its own figure.
        for other in results.rows.get("old_" + part, []):
            if (old := other.get(field)) is None:  # its flights have failed
                continue
            details.append(f"release {other['release']}: {number(old)} {unit}".strip())
            if other["lost"] or other["is_late"]:
                details[-1] += ", on an overloaded machine"
            elif own and old:
                details.append(f"now {own / old:.2f} of that")
        return own, "; ".join(details)

    return text, unit, target, value


def ratio(one, other, field, unit, more=lambda results: ""):
    """Compare the medians. The ratios of the single rounds show the noise."""

    def value(results):
        dividend, divisor = results.get(one, field), results.get(other, field)
        each = [x / y for x, y in zip(results.all(one, field), results.all(other, field))]
        noise = (
            f"; range of {len(each)} rounds: {min(each):.2f} to {max(each):.2f}"
            if len(each) > 1
            else ""
        )
        return (
            dividend / divisor,
            f"{number(dividend)} and {number(divisor)} {unit}{noise}{more(results)}",
        )

    return value


def plain(name, field):
    return lambda results: (results.get(name, field), "")


def busiest(name):
    return lambda results: (
        results.get(name, "busiest_us"),
        f"in addition, the client needs {results.get(name, 'client_us'):.0f} µs",
    )


def booking(name):
    return lambda results: (
        results.get(name, "p50_ms"),
        f"99th percentile: {number(results.get(name, 'p99_ms'))} ms",
    )


def size_of(name):
    return lambda results: (
        f"; {number(results.get(name, 'live'))} reservations at "
        f"{number(results.get(name, 'ports'))} ports"
    )


def events_of_wait(results):
    seconds, fetched, joined = (
        results.get("country_wait", field) for field in ("seconds", "fetched_s", "joined_s")
    )
    return (
        f"; each round lasted {seconds:.0f} s; the new node had the state after"
        f" {fetched:.0f} s, and had caught up after {joined:.0f} s"
    )


def backup_size(results):
    return (
        f"; {results.get('country_backup', 'backup_gb'):.1f} GB in "
        f"{results.get('country_backup', 'backup_s'):.0f} s"
    )


def ended(results):
    return (
        f"; {number(results.get('country_ending', 'ended'))} ended within "
        f"{math.ceil(results.get('country_ending', 'ended_s')):.0f} s"
    )


def elections(results):
    def count(ledger):
        names = [
            name
            for name in (ledger + "_wait", ledger + "_backup", ledger + "_ending")
            if name in results.rows
        ]
        if not names:
            raise KeyError(ledger)
        return sum(sum(results.all(name, "elections")) for name in names)

    return count("country"), f"{count('empty')} with the empty ledger"


def peak(results):
    peaks = max(results.all("country_wait", "peaks_mb"), key=lambda nodes: max(nodes.values()))
    *voters, newcomer = map(number, peaks.values())
    return (
        max(peaks.values()),
        f"existing nodes {', '.join(voters)} MB; new node {newcomer} MB"
        f"{size_of('country_wait')(results)}",
    )


def port_memory(results):
    after, ports, before = (
        number(results.get("port", field)) for field in ("after_mb", "ports", "before_mb")
    )
    return results.get("port", "kb"), f"{after} MB with {ports} ports, {before} MB with 20 ports"


def log_size(results):
    return (
        f"; the long log has {results.get('long_log', 'log_gb'):.1f} GB in "
        f"{number(results.get('long_log', 'blocks'))} blocks, and "
        f"{results.get('long_log', 'index_gb'):.1f} GB of index"
    )


MS, RATE = ("p50_ms", "ms"), ("per_second", "requests/s")

# Each row has its text, its unit, its target if there is one, and its function.
# Each table is below the heading of this name in performance.md.
TABLES = {
    "Ports and flights": [
        port_row(
            "100 ms link: landing latency at a booked port", "flights", "landing_ms", "ms", "<= 450"
        ),
        port_row(
            "100 ms link: landing latency at an empty port",
            "flights",
            "empty_landing_ms",
            "ms",
            "<= 450",
        ),
        port_row(
            "100 ms link: take-off latency at a booked port",
            "flights",
            "take_off_ms",
            "ms",
            "<= 550",
        ),
        port_row(
            "100 ms link: highest take-off latency at a booked port",
            "flights",
            "slowest_take_off_ms",
            "ms",
            "<= 550",
        ),
        port_row(
            "100 ms link: take-off latency at an empty port",
            "flights",
            "empty_take_off_ms",
            "ms",
            "<= 550",
        ),
        port_row("100 ms link: completed flights", "flights", "completed_percent", "%", ">= 100"),
        port_row("100 ms link: traffic of an idle port", "flights", "idle_mb", "MB a day"),
        port_row("100 ms link: traffic of a busy port", "flights", "waiting_mb", "MB a day"),
        port_row(
            "100 ms link: traffic of a port with continuous take-offs or landings",
            "flights",
            "flying_mb",
            "MB a day",
        ),
        port_row(
            "100 ms link: additional traffic for each take-off or landing",
            "flights",
            "movement_kb",
            "kB",
        ),
        port_row("100 ms link: monthly traffic of a small port", "flights", "month_gb", "GB"),
        port_row("600 ms link: downtime of a busy port", "far", "cut_off_percent", "%", "<= 2"),
        port_row(
            "600 ms link: downtime of a port with flights",
            "far",
            "flying_cut_off_percent",
            "%",
            "<= 2",
        ),
        port_row("600 ms link: completed flights", "far", "completed_percent", "%", ">= 100"),
        port_row("600 ms link: landing latency", "far", "landing_ms", "ms"),
        port_row(
            "600 ms link, one node paused: downtime of a busy port",
            "frozen",
            "cut_off_percent",
            "%",
            "<= 2",
        ),
        port_row(
            "600 ms link, one node paused: downtime of a port with flights",
            "frozen",
            "flying_cut_off_percent",
            "%",
            "<= 2",
        ),
        port_row(
            "600 ms link, one node paused: completed flights",
            "frozen",
            "completed_percent",
            "%",
            ">= 100",
        ),
        port_row(
            "600 ms link, 2 % packet loss: completed flights",
            "lossy",
            "completed_percent",
            "%",
            ">= 100",
        ),
        port_row(
            "600 ms link, 2 % packet loss: downtime of a busy port", "lossy", "cut_off_percent", "%"
        ),
        port_row(
            "600 ms link, 2 % packet loss: traffic of an idle port", "lossy", "idle_mb", "MB a day"
        ),
        port_row(
            "600 ms link, 2 % packet loss: traffic of a busy port",
            "lossy",
            "waiting_mb",
            "MB a day",
        ),
        port_row(
            "600 ms link, 2 % packet loss: monthly traffic of a small port",
            "lossy",
            "month_gb",
            "GB",
        ),
        port_row(
            "1,200 ms link: downtime of a busy port", "far", "farthest_cut_off_percent", "%", "<= 2"
        ),
        port_row(
            "1,200 ms link: downtime of a port with flights",
            "far",
            "farthest_flying_cut_off_percent",
            "%",
        ),
        port_row(
            "1,200 ms link: completed flights", "far", "farthest_completed_percent", "%", ">= 100"
        ),
        port_row("Many controllers: controllers with no downtime", "crowd", "current", ""),
        port_row(
            "Many controllers: highest CPU load of a server",
            "crowd",
            "busiest_percent",
            "% of a core",
        ),
        port_row("Many controllers: highest memory use of a server", "crowd", "busiest_mb", "MB"),
        port_row(
            "Many controllers: highest traffic of a server", "crowd", "busiest_kb_a_second", "kB/s"
        ),
    ],
    "Booking latency": [
        ("4 `bft` nodes, no delay between the nodes", "ms", "", booking("near")),
        ("4 `bft` nodes, 16 ms each way between the nodes", "ms", "", booking("distant")),
        ("3 `raft` nodes, 16 ms each way between the nodes", "ms", "", booking("distant_raft")),
    ],
    "Against other systems": [
        ("Batching clients: throughput", "requests/s", "", plain("perch_companies", "per_second")),
        (
            "Batching clients: throughput relative to PostgreSQL with 64 clients",
            "times",
            "",
            ratio("perch_companies", "postgresql_64", *RATE),
        ),
        (
            "Batching clients: throughput relative to PostgreSQL with 8 batching clients",
            "times",
            "",
            ratio("perch_companies", "postgresql_batches", *RATE),
        ),
        (
            "Batching clients: throughput relative to etcd with 64 clients",
            "times",
            "",
            ratio("perch_companies", "etcd_64", *RATE),
        ),
        (
            "Batching clients: throughput relative to Perch with 3 `raft` nodes",
            "times",
            "",
            ratio("perch_companies", "raft_companies", *RATE),
        ),
        ("64 separate clients: throughput", "requests/s", "", plain("perch_64", "per_second")),
        ("Single client: latency", "ms", "", plain("perch_1", "p50_ms")),
        (
            "Single client: latency relative to PostgreSQL",
            "times",
            "",
            ratio("perch_1", "postgresql_1", *MS),
        ),
        ("Single client: latency relative to etcd", "times", "", ratio("perch_1", "etcd_1", *MS)),
        (
            "Single client: latency relative to Perch with 3 `raft` nodes",
            "times",
            "",
            ratio("perch_1", "raft_1", *MS),
        ),
        (
            "CPU time per request on the busiest server: Perch with 8 batching clients",
            "µs",
            "",
            busiest("perch_companies"),
        ),
        (
            "CPU time per request on the busiest server: PostgreSQL with 64 clients",
            "µs",
            "",
            busiest("postgresql_64"),
        ),
    ],
    "A national ledger": [
        (
            "Throughput, relative to the empty ledger",
            "times",
            ">= 0.9",
            ratio("country_load", "empty_load", *RATE, size_of("country_load")),
        ),
        (
            "Throughput during snapshots and a join, relative to the empty ledger",
            "times",
            "",
            ratio("country_wait", "empty_wait", *RATE),
        ),
        (
            "Highest latency during snapshots and a join, relative to the empty ledger",
            "times",
            "<= 3",
            ratio("country_wait", "empty_wait", "max_ms", "ms", events_of_wait),
        ),
        (
            "Highest latency during a backup of the leader, relative to the empty ledger",
            "times",
            "<= 3",
            ratio("country_backup", "empty_backup", "max_ms", "ms", backup_size),
        ),
        (
            "Highest latency during a mass expiry, relative to the empty ledger",
            "times",
            "<= 3",
            ratio("country_ending", "empty_ending", "max_ms", "ms", ended),
        ),
        ("Leader elections during these three events", "", "<= 0", elections),
        ("Peak memory of a node during snapshots and a join", "MB", "<= 800", peak),
        ("Memory that a node needs for each port, without reservations", "kB", "<= 8", port_memory),
        (
            "Start-up time of a node with a long log, relative to a short log",
            "times",
            "<= 1.5",
            ratio("long_log", "short_log", "ms", "ms", log_size),
        ),
    ],
}

# The figures of the README: the words before each one, in English and in Japanese.
READMES = "README.md", "run/docs/README.ja.md"
FIGURES = [
    (("between the nodes | **", "遅延なし | **"), plain("near", "p50_ms")),
    (("between them | **", "片道 16 ms | **"), plain("distant", "p50_ms")),
    (("at a time | **", "1 件ずつ要求 | **"), plain("perch_64", "per_second")),
    (("in total | **", "並行処理 | **"), plain("perch_companies", "per_second")),
    (("mobile link | **", "携帯回線相当） | **"), plain("new_flights", "landing_ms")),
    (("satellite link | **", "衛星回線相当） | **"), plain("new_far", "landing_ms")),
    (("standby handled ", "クライアントから "), plain("postgresql_64", "per_second")),
    (("separate clients, and ", "バッチでは "), plain("postgresql_batches", "per_second")),
    (("finality was ", "遅延なしで "), plain("near", "p99_ms")),
    (("distant nodes, it was ", "遠隔ノードで "), plain("distant", "p99_ms")),
]


def verdict(results, value, target):
    """Return "met", "MISSED", "VOID" or "". The value is not rounded."""
    if results.void():
        return "VOID"
    if not target:
        return ""
    sign, bound = target.split()
    is_met = value <= float(bound) if sign == "<=" else value >= float(bound)
    return "met" if is_met else "MISSED"


def measured_rows(results, rows):
    """Yield the text, value, target, verdict and measurements of each row that
    has results."""
    for what, unit, target, function in rows:
        results.used.clear()
        try:
            value, detail = function(results)
        except KeyError:
            continue
        yield (
            what,
            (f"{number(value)} {unit}").strip(),
            target,
            verdict(results, value, target),
            detail,
        )


def text(directory):
    """Return the tables for a terminal."""
    results = Results(directory)
    out = []
    for heading, rows in TABLES.items():
        rows = list(measured_rows(results, rows))
        out += ["", heading] if rows else []
        for what, value, target, word, detail in rows:
            out.append(f"{word!s:<7} {value!s:>22}  {target!s:<7}  {what}")
            if detail:
                out.append(" " * 42 + detail)
    if sweep := lines(Path(directory, "sweep.jsonl")):
        out.append(sweep_report.text(sweep))
    others = max(
        (row.get("others", 0) for rows in results.rows.values() for row in rows), default=0
    )
    if others > DISTURBED:
        out.append(
            f"\nOther programs used up to {100 * others:.0f} % of the CPUs, which "
            "disturbs these figures."
        )
    return "\n".join(out)


def markdown(rows):
    out = ["| measurement | result | target | details |", "|---|---|---|---|"]
    for what, value, target, word, detail in rows:
        goal = target.replace("<=", "≤").replace(">=", "≥")
        goal += "" if word in ("", "met") else f" **{word.lower()}**"
        out.append("| " + " | ".join([what, value, goal, detail]) + " |")
    return "\n".join(out) + "\n"


def with_table(page, heading, table):
    """Replace the table of a section that has the same column headings."""
    columns = re.escape(table.partition("\n")[0])
    old = re.search(rf"^## {heading}\n(?:(?!## ).*\n)*?({columns}\n(?:\|.*\n)+)", page, re.M)
    if not old:
        sys.exit("run/bench.sh: the page has no table of results under the heading " + heading)
    return page[: old.start(1)] + table + page[old.end(1) :]


def with_tables(page, directory):
    """Return a page in which each table that has results is replaced."""
    results = Results(directory)
    tables = {
        heading: markdown(found)
        for heading, rows in TABLES.items()
        if (found := list(measured_rows(results, rows)))
    }
    if sweep := lines(Path(directory, "sweep.jsonl")):
        tables["The sweep"] = sweep_report.markdown(sweep)
    for heading, table in tables.items():
        page = with_table(page, heading, table)
    return page


def with_figures(page, language, directory):
    """Return READMES[language] with each figure that has a valid result."""
    results = Results(directory)
    for words, function in FIGURES:
        figure = re.compile(rf"(?<={re.escape(words[language])})\d[\d,.]*")
        if len(figure.findall(page)) != 1:
            sys.exit(
                f'run/bench.sh: {READMES[language]} needs one figure after "{words[language]}"'
            )
        for _, value, _, word, _ in measured_rows(results, [("", "", "", function)]):
            if word != "VOID":
                page = figure.sub(value, page)
    return page


def write_docs(directory):
    """Replace the tables and the README's figures for which there are results."""
    path = ROOT / "run/docs/internals/performance.md"
    path.write_text(with_tables(path.read_text(), directory))
    for language, name in enumerate(READMES):
        (ROOT / name).write_text(with_figures((ROOT / name).read_text(), language, directory))


if __name__ == "__main__":
    if len(sys.argv) != 2 or not Path(sys.argv[1]).is_dir():
        sys.exit(__doc__)
    print(text(sys.argv[1]))
