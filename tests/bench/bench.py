"""tests/bench/bench.py -- runs the benchmarks, for run/bench.sh.

report.py and plot.py make the table and the plot from their results.
"""

import argparse
import contextlib
import subprocess
import sys
from pathlib import Path

import machine
import named
import network
import peers
import plot
import report
import results
from cluster import IS_BIN_GIVEN, ROOT

# These loads share a ledger, and each leaves its reservations in it.
SHARED = ("--fill", "--live", 15000)
MANY = ("--flight", 64, "--wallets", 64)
DELAY_MS = 16
PARTS = ["nodes", "distance", "compare"]


def parse():
    parser = argparse.ArgumentParser(
        prog="run/bench.sh",
        allow_abbrev=False,
        epilog=named.help_text(),
        formatter_class=argparse.RawDescriptionHelpFormatter,
        description="Measure Perch and the limits of this machine in one run,"
        " and print a table that\ncompares them. Nothing else should run"
        " meanwhile.",
    )
    results.add_options(parser)
    parser.add_argument(
        "--peers",
        action="store_true",
        help="also measure"
        " PostgreSQL and etcd; install them if they are"
        " missing (Debian then starts their services, too)",
    )
    parser.add_argument(
        "--only",
        choices=PARTS,
        action="append",
        help="measure"
        " only Perch against the machine's limits, with"
        " distant nodes, or against the other systems; may be"
        " repeated",
    )
    parser.add_argument(
        "--no-real-time", action="store_true", help="compare the systems at ordinary priority"
    )
    parser.add_argument(
        "--growth",
        action="store_true",
        help="measure instead"
        " how the cost of a transaction grows with the"
        " network, and write growth.svg to the directory of"
        " the results",
    )
    parser.add_argument(
        "--docs", metavar="DIR", help="measure nothing, but write the results in DIR into run/docs"
    )
    options = parser.parse_args()
    if options.growth and (options.peers or options.only):
        parser.error("--growth goes with --seconds and --out only")
    if options.docs and not Path(options.docs).is_dir():
        parser.error(f"--docs: {options.docs} is no directory")
    return options


def prepare(has_peers, builds=()):
    """Install missing packages, and build Perch unless PERCH_BIN names the
    programs to measure."""
    commands = []
    if has_peers and not peers.are_installed():
        commands.append(["run/setup.sh", "peers"])
    if not IS_BIN_GIVEN:
        commands += [["run/setup.sh"], ["run/build.sh", "bench"], *builds]
    for command in commands:
        if subprocess.run(command, cwd=ROOT, check=False).returncode:
            sys.exit(1)


def measure_limits(directory):
    out = results.Writer(directory, "limits")
    for limit in machine.limits():
        out.add(**limit)
    return out


def measure_nodes(directory, options):
    limits = measure_limits(directory)
    out = results.Writer(directory, "nodes")
    seconds = options.seconds

    def add(name, load):
        out.add(name=name, **load)
        for limit in machine.busy_limit("ed25519_verify"):
            limits.add(**limit)

    one = "--flight", 1, "--wallets", 8, "--live", 3000
    with network.running(nodes=3) as cluster:
        for _ in range(options.rounds):
            limits.add(**machine.limits("fdatasync_4k")[0])
            add("leader_1", network.load(cluster, seconds, *one))
            add("follower_1", network.load(cluster, seconds, *one, node=network.follower(cluster)))
            with network.subscribers(cluster, 100):
                add("observed_1", network.load(cluster, seconds, *one))
    with network.running(nodes=3) as cluster:
        add("3_nodes_64", network.load(cluster, seconds, *MANY))
    with network.running(nodes=5, wallets=256) as cluster:
        add("5_nodes_slow", network.load(cluster, seconds, "--flight", 100, "--rate", 47))
        add("5_nodes_256", network.load(cluster, seconds, "--flight", 256, "--wallets", 256))
    with network.running(nodes=5) as cluster:
        add("5_nodes_64_ops", network.load(cluster, seconds, *MANY, "--ops", 64, "--fill"))


def measure_distance(directory, options):
    """Measure one client next to the leader, and far from the other nodes."""
    out = results.Writer(directory, "distance", {"delay_ms": DELAY_MS})
    for name, nodes, engine in (
        ("distant_3", 3, "raft"),
        ("distant_5", 5, "raft"),
        ("distant_bft", 4, "bft"),
    ):
        with network.running(nodes=nodes, engine=engine, wallets=1, peers_ms=DELAY_MS) as cluster:
            out.add(name=name, **network.load(cluster, options.seconds))


def compare(directory, options):
    """Let the systems take turns with the same job. The speed of a shared
    machine changes from minute to minute."""
    systems = {"postgresql": peers.PostgreSQL, "etcd": peers.Etcd} if options.peers else {}
    out = results.Writer(directory, "compare")
    with (contextlib.nullcontext if options.no_real_time else machine.real_time)():
        for _ in range(options.rounds):
            with network.running(ports=peers.PORTS) as cluster:
                for job in peers.PERCH_JOBS:
                    out.add(name=f"perch_{job}", **peers.reserve(cluster, options.seconds, job))
            for name, start in systems.items():
                with start() as system:
                    for job in system.JOBS:
                        out.add(name=f"{name}_{job}", **system.reserve(options.seconds, job))


def measure_growth(directory, seconds):
    """Measure the processor time of a transaction at the nodes, with 64
    transactions under way. One thing grows at a time."""
    out = results.Writer(directory, "growth")

    def add(what, size, load):
        out.add(
            name=f"{size} {what}",
            what=what,
            size=size,
            **{
                name: load[name]
                for name in ("leader_us", "follower_us", "tx_per_second", "p50_ms", "others")
            },
        )

    with network.running(nodes=3) as cluster:
        made = 0
        for size in (1000, 10000, 30000, 60000):
            made += network.load(
                cluster, 60, "--flight", 64, "--ops", 64, "--fill", "--live", size - made
            )["ops_granted"]
            load = network.load(cluster, seconds, *MANY, "--fill", "--live", 4000)
            made += load["ops_granted"]
            add("live reservations", size, load)
    for size in (1, 3, 5, 7, 9):
        with network.running(nodes=size) as cluster:
            add("nodes", size, network.load(cluster, seconds, *MANY, *SHARED))
    with network.running(nodes=3) as cluster:
        for size in (0, 10, 30, 100):
            with network.subscribers(cluster, size):
                add("observers", size, network.load(cluster, seconds, *MANY, *SHARED))
    # new-network takes 1,024 parties.
    with network.running(nodes=3, wallets=1000, ports=19) as cluster:
        for size in (1, 10, 100, 1000):
            add(
                "wallets",
                size,
                network.load(cluster, seconds, "--flight", 64, *SHARED, "--wallets", size),
            )


def run(options):
    with results.directory(options.out) as directory:
        if options.growth:
            measure_limits(directory)
            measure_growth(directory, options.seconds)
            plot.write(directory, Path(directory, "growth.svg"))
            return
        for part, measure in zip(PARTS, (measure_nodes, measure_distance, compare)):
            if part in (options.only or PARTS):
                measure(directory, options)
        print(report.text(directory))


def main():
    machine.end_on_signals()
    name, *arguments = sys.argv[1:] or [None]
    wants_help = {"-h", "--help"} & set(arguments)
    if name in named.WITH_HELP and wants_help:
        named.run(name, arguments)
    if name in named.BENCHMARKS and not wants_help:
        prepare(False, named.builds(name))
        named.run(name, arguments)

    options = parse()
    if options.docs:
        report.write_docs(options.docs)
        return
    prepare(options.peers)
    run(options)


main()
