#!/usr/bin/python3
"""run/bench/report.py -- makes the table of run/bench.sh from its results.

    run/bench/report.py DIR             print the table
    run/bench/report.py DIR --docs      write it into run/docs, and the plot
                                          of DIR/growth.jsonl to .github

Most rows compare Perch with a limit of the machine, or with another system,
that the same run has measured. VOID means that more than 1 % of the operations
were refused, or of the transactions lost.
"""
import os
import re
import statistics
import sys

import plot

ROOT = os.path.normpath(os.path.join(os.path.dirname(
    os.path.abspath(__file__)), "..", ".."))


class Results:
    """The medians of all results that have the same name."""

    def __init__(self, directory):
        self.rows = {}
        for name in ("limits.jsonl", "loads.jsonl"):
            for row in plot.lines(os.path.join(directory, name)):
                self.rows.setdefault(row.get("limit") or row["name"],
                                     []).append(row)
        self.used = set()  # names of the loads that one row of the table needs

    def get(self, name, field):
        """Raise a KeyError if there is no such result."""
        self.used.add(name)
        return statistics.median(row[field] for row in self.rows[name])

    def check_us(self):
        """Return the processor time to verify a signature."""
        return self.get("ed25519_verify", "cpu_us")

    def verifier(self):
        """Return the name of the library that verifies signatures."""
        return self.rows["ed25519_verify"][0].get("verifier", "libsodium")

    def void(self):
        """True if too much was refused or lost in the loads in `used`."""
        for row in (row for name in self.used for row in self.rows[name]):
            ops = sum(row.get(name, 0) for name in (
                "ops_granted", "ops_cancelled", "ops_refused"))
            if row.get("ops_refused", 0) > ops / 100 or row.get(
                    "lost", 0) > row.get("sent", 0) / 100:
                return True
        return False


# Each function below returns a value, and the measurements behind it.

def processor_time(field):
    def value(r):
        used, check = r.get("3_nodes_64", field), r.check_us()
        return used / check, "%.0f µs; one check %.0f µs, with %s" % (
            used, check, r.verifier())
    return value


def one_client(r):
    took = r.get("leader_1", "p50_ms")
    sync = r.get("fdatasync_4k", "p50_us") / 1000
    return took / sync, "%.2f ms; one fdatasync of 4 KiB %.2f ms" % (
        took, sync)


def ratio(one, other, field, unit):
    def value(r):
        a, b = r.get(one, field), r.get(other, field)
        digits = 0 if a > 100 else 2
        return a / b, "%s and %s %s" % (format(a, ",.%df" % digits),
                                        format(b, ",.%df" % digits), unit)
    return value


def share_of_checks(r):
    rate = r.get("5_nodes_256", "tx_per_second")
    most = 1e6 / r.check_us() * os.cpu_count() / 5
    return 100 * rate / most, "%s of %s transactions/s" % (
        format(rate, ",.0f"), format(most, ",.0f"))


def plain(name, field):
    return lambda r: (r.get(name, field), "")


MS, TX = ("p50_ms", "ms"), ("tx_per_second", "transactions/s")

# Each row: what it says, the unit, the target, and its function. The value is
# rounded like the target before they are compared. Of two targets, the second
# one is that of a build with lib25519.
ROWS = [
    ("Processor time of a transaction at the leader (3 nodes, 64 clients)",
     "signature checks", "<= 1.25", processor_time("leader_us")),
    ("The same at a follower",
     "signature checks", "<= 1.15", processor_time("follower_us")),
    ("Time until a reservation is final (3 nodes, one client)",
     "disk syncs", "<= 11.0", one_client),
    ("The same if the client asks a follower, against the leader",
     "times", "<= 1.0", ratio("follower_1", "leader_1", *MS)),
    ("The same with 100 observers at the node, against none",
     "times", "<= 1.3", ratio("observed_1", "leader_1", *MS)),
    ("Throughput, of what the signature checks alone allow (5 nodes, 256"
     " clients)", "%", ">= 80", share_of_checks),
    ("Reservations with 64 in each transaction (5 nodes, 64 clients)",
     "a second", ">= 45,000", plain("5_nodes_64_ops",
                                    "reservations_per_second")),
    ("Time until final at 47 transactions a second (5 nodes), median",
     "ms", "<= 5", plain("5_nodes_slow", "p50_ms")),
    ("The same, 99th percentile",
     "ms", "<= 50", plain("5_nodes_slow", "p99_ms")),
    ("Throughput against PostgreSQL with a synchronous standby (64 clients)",
     "times", (">= 0.90", ">= 1.10"), ratio("perch_64", "postgresql_64", *TX)),
    ("Throughput against etcd with 3 members (64 clients)",
     "times", (">= 1.15", ">= 1.40"), ratio("perch_64", "etcd_64", *TX)),
    ("Time of a reservation against PostgreSQL (one client; less is better)",
     "times", "", ratio("perch_1", "postgresql_1", *MS)),
    ("Time of a reservation against etcd (one client; less is better)",
     "times", "", ratio("perch_1", "etcd_1", *MS)),
    ("Mining on one core, against OpenSSL's bare loop",
     "times", ">= 0.8", ratio("sha256d_mining", "sha256d_openssl",
                              "per_second", "hashes/s")),
]
# The rows of --against. Their targets hold against release 0.13.
AGAINST = [
    ("Time of a reservation against the other build (one client)",
     "times", "<= 0.70", ratio("perch_1", "other_1", *MS)),
    ("Processor time at a follower against the other build (64 clients)",
     "times", ("<= 0.85", "<= 0.65"),
     ratio("perch_64", "other_64", "follower_us", "µs")),
    ("Throughput against the other build (64 clients)",
     "times", "", ratio("perch_64", "other_64", *TX)),
]


def with_targets(results, rows):
    """Yield the rows, each with the target of the measured build."""
    for what, unit, target, function in rows:
        if isinstance(target, tuple):
            target = target[results.verifier() == "lib25519"]
        yield what, unit, target, function


def judge(results, unit, target, function):
    """Return the value of a row as text, "reached", "MISSED" or "VOID", and the
    measurements."""
    results.used.clear()
    try:
        value, detail = function(results)
    except KeyError:
        return "not measured", "", ""
    sign, bound = target.replace(",", "").split() if target else ("", "1.0")
    digits = len(bound.partition(".")[2])
    value = round(value, digits)
    word = ""
    if results.void():
        word = "VOID"
    elif sign:
        good = (value <= float(bound) if sign == "<=" else
                value >= float(bound))
        word = "reached" if good else "MISSED"
    return "%s %s" % (format(value, ",.%df" % digits), unit), word, detail


def text(directory):
    """Return the table for a terminal."""
    results = Results(directory)
    out = [""]
    rows = ROWS + (AGAINST if "other_1" in results.rows else [])
    for what, unit, target, function in with_targets(results, rows):
        value, word, detail = judge(results, unit, target, function)
        out.append("%-7s %22s  %-9s  %s" % (word, value, target, what))
        if detail:
            out.append(" " * 44 + detail)
    others = max((row.get("others", 0) for rows in results.rows.values()
                  for row in rows), default=0)
    if others > 0.05:
        out.append("\nOther programs used up to %.0f %% of the CPUs, so these"
                   " figures are worse than Perch's." % (100 * others))
    return "\n".join(out)


def markdown(directory):
    results = Results(directory)
    yield "| | result | measured |"
    yield "|---|---|---|"
    for what, unit, target, function in with_targets(results, ROWS):
        value, _, detail = judge(results, unit, target, function)
        yield "| " + " | ".join([what, value, detail]) + " |"


def write_docs(directory):
    """Replace the table in the section "How fast", and the plot."""
    path = os.path.join(ROOT, "run", "docs", "internals", "performance.md")
    with open(path) as file:
        before, heading, after = file.read().partition("\n## How fast\n")
    after = re.sub(r"(^\|.*\n)+", lambda _: "\n".join(
        [*markdown(directory), ""]), after, count=1, flags=re.M)
    with open(path, "w") as file:
        file.write(before + heading + after)
    plot.write(directory, os.path.join(ROOT, ".github", "growth.svg"))


if __name__ == "__main__":
    if len(sys.argv) == 2 and os.path.isdir(sys.argv[1]):
        print(text(sys.argv[1]))
    elif len(sys.argv) == 3 and sys.argv[2] == "--docs" and os.path.isdir(
            sys.argv[1]):
        write_docs(sys.argv[1])
    else:
        sys.exit(__doc__)
