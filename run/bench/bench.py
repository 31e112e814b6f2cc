"""run/bench/bench.py -- runs the benchmarks, for run/bench.sh.

The directory of the results gets limits.jsonl, loads.jsonl and growth.jsonl,
from which report.py and plot.py make the table and the plot.
"""
import argparse
import contextlib
import json
import os
import signal
import subprocess
import sys
import tempfile

import machine
import named
import peers
import plot
import report

ROUNDS = 5  # for measurements that are compared with each other
# A ledger holds 65,536 live reservations. These loads share one.
SHARED = ("--fill", "--live", 15000)
MANY = ("--flight", 64, "--wallets", 64)


def parse():
    parser = argparse.ArgumentParser(
        prog="run/bench.sh", allow_abbrev=False, epilog=named.help_text(),
        formatter_class=argparse.RawDescriptionHelpFormatter,
        description="Measure Perch and the limits of this machine in one run,"
        " and print a table that\ncompares them. Nothing else should run"
        " meanwhile.")
    parser.add_argument("--seconds", type=int, default=5, metavar="N",
                        help="duration of each measurement (5)")
    parser.add_argument("--out", metavar="DIR", help="directory for the raw"
                        " results, as JSON lines (a temporary one)")
    parser.add_argument("--peers", action="store_true", help="also measure"
                        " PostgreSQL and etcd; install them if they are"
                        " missing (Debian then starts their services, too)")
    parser.add_argument("--against", metavar="DIR", help="also compare with"
                        " the perch-node in this directory, such as that of"
                        " the last release")
    parser.add_argument("--growth", action="store_true", help="measure instead"
                        " how the cost of a transaction grows with the"
                        " network, and write growth.svg to the directory of"
                        " the results")
    parser.add_argument("--docs", action="store_true", help="measure all of"
                        " this, and write the results into run/docs")
    options = parser.parse_args()
    if options.seconds < 1:
        parser.error("--seconds must be 1 at least")
    if options.against and not os.access(
            os.path.join(options.against, "perch-node"), os.X_OK):
        parser.error("--against: %s has no program perch-node; name the"
                     " directory build/release/bin of another checkout"
                     % options.against)
    if options.growth and (options.peers or options.docs or options.against):
        parser.error("--growth goes with --seconds and --out only")
    if options.growth and not options.out:
        parser.error("--growth needs --out DIR, for the plot")
    if options.out:
        os.makedirs(options.out, exist_ok=True)
    return options


def prepare(has_peers, builds=()):
    """Install missing packages, and build Perch unless PERCH_BIN names the
    programs to measure."""
    commands = [["run/setup.sh"]]
    if has_peers:
        commands.append(["run/setup.sh", "peers"])
    if "PERCH_BIN" not in os.environ:
        commands += [["run/build.sh", "programs"], *builds]
    for command in commands:
        if subprocess.run(command, cwd=machine.ROOT, check=False).returncode:
            sys.exit(1)


class Results:
    """Writes each result to a file as a line of JSON."""

    def __init__(self, directory, name):
        self.path = os.path.join(directory, name)
        with open(self.path, "w"):
            pass

    def add(self, **result):
        line = json.dumps(result)
        with open(self.path, "a") as file:
            file.write(line + "\n")
        print("bench: " + line, file=sys.stderr, flush=True)


def measure_limits(directory):
    results = Results(directory, "limits.jsonl")
    for limit in machine.limits():
        results.add(**limit)
    return results


def measure_loads(directory, limits, seconds):
    results = Results(directory, "loads.jsonl")

    def add(name, load):
        results.add(**{**load, "name": name})
        for limit in machine.busy_limit("ed25519_verify"):
            limits.add(**limit)

    one = "--flight", 1, "--wallets", 8, "--live", 3000
    with machine.Cluster(nodes=3) as c:
        for _ in range(ROUNDS):
            limits.add(**machine.limits("fdatasync_4k")[0])
            add("leader_1", c.load(seconds, *one))
            add("follower_1", c.load(seconds, *one, node=c.followers()[0]))
            with machine.Subscribers(c, 100):
                add("observed_1", c.load(seconds, *one))
    with machine.Cluster(nodes=3) as c:
        add("3_nodes_64", c.load(seconds, *MANY))
    with machine.Cluster(nodes=5) as c:
        add("5_nodes_slow", c.load(seconds, "--flight", 100, "--rate", 47))
        add("5_nodes_256", c.load(seconds, "--flight", 256,
                                  "--wallets", 64))
    with machine.Cluster(nodes=5) as c:
        add("5_nodes_64_ops", c.load(seconds, *MANY, "--ops", 64, "--fill"))
    return results


def compare(results, seconds, systems):
    """Let the systems take turns with the same job. The speed of a shared
    machine changes from minute to minute."""
    with machine.real_time():
        for _ in range(ROUNDS):
            for name, start in systems.items():
                with start() as running:
                    for clients in (1, 64):
                        results.add(name="%s_%d" % (name, clients),
                                    **running.reserve(seconds, clients))


def systems_of(options):
    """Return the systems to compare: a name, and a function that starts it."""
    systems = {"perch": lambda: peers.Perch()}
    if options.against:
        systems["other"] = lambda: peers.Perch(build=options.against)
    if options.peers or options.docs:
        systems.update(postgresql=peers.PostgreSQL, etcd=peers.Etcd)
    return systems


def measure_growth(directory, seconds):
    """Measure the processor time of a transaction at the nodes, with 64
    transactions under way. One thing grows at a time."""
    results = Results(directory, "growth.jsonl")

    def add(what, size, load):
        results.add(what=what, size=size, **{name: load[name] for name in (
            "leader_us", "follower_us", "tx_per_second", "p50_ms", "others")})

    with machine.Cluster(nodes=3) as c:
        made = 0
        for size in (1000, 10000, 30000, 60000):
            made += c.load(60, "--flight", 64, "--ops", 64, "--fill", "--live",
                           size - made)["ops_granted"]
            load = c.load(seconds, *MANY, "--fill", "--live", 4000)
            made += load["ops_granted"]
            add("live reservations", size, load)
    for size in (1, 3, 5, 7, 9):
        with machine.Cluster(nodes=size) as c:
            add("nodes", size, c.load(seconds, *MANY, *SHARED))
    with machine.Cluster(nodes=3) as c:
        for size in (0, 10, 30, 100):
            with machine.Subscribers(c, size):
                add("observers", size, c.load(seconds, *MANY, *SHARED))
    with machine.Cluster(nodes=3, wallets=1000) as c:
        for size in (1, 10, 100, 1000):
            add("wallets", size, c.load(seconds, "--flight", 64, *SHARED,
                                        "--wallets", size))


def run(options):
    with contextlib.ExitStack() as stack:
        directory = options.out or stack.enter_context(
            tempfile.TemporaryDirectory(prefix="perch-bench-"))
        limits = measure_limits(directory)
        if not options.growth:
            results = measure_loads(directory, limits, options.seconds)
            if len(systems_of(options)) > 1:
                compare(results, options.seconds, systems_of(options))
            print(report.text(directory))
        if options.growth or options.docs:
            measure_growth(directory, options.seconds)
            plot.write(directory, os.path.join(directory, "growth.svg"))
        if options.docs:
            report.write_docs(directory)


def main():
    signals = signal.SIGINT, signal.SIGTERM, signal.SIGHUP

    def end(number, _):
        for other in signals:  # let nothing disturb the clean-up
            signal.signal(other, signal.SIG_IGN)
        sys.exit(128 + number)
    for number in signals:
        signal.signal(number, end)

    name, *arguments = sys.argv[1:] or [None]
    if name in named.BENCHMARKS and not {"-h", "--help"} & set(arguments):
        prepare(False, named.builds(name))
        named.run(name, arguments)

    options = parse()
    prepare(options.peers or options.docs)
    run(options)


main()
