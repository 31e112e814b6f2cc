"""tests/bench/bench.py -- runs the benchmarks, for run/bench.sh.

report.py makes the tables from their results.
"""

import argparse
import contextlib
import subprocess
import sys
from pathlib import Path

import field
import machine
import named
import network
import peers
import ports
import report
import results
from cluster import BIN, IS_BIN_GIVEN, ROOT

PARTS = [*ports.PARTS, "booking", "compare"]
DESCRIPTION = f"""\
Benchmark a network of four nodes, as `perch-wallet new-network` creates it.
Run nothing else on the machine at the same time. The benchmark has these parts:

{ports.HELP}\
  booking     booking latency at a city's peak load, with near and distant nodes
  compare     throughput, and the latency of a single booking; also measured
              with three raft nodes"""


def parse():
    parser = argparse.ArgumentParser(
        prog="run/bench.sh",
        allow_abbrev=False,
        epilog=named.help_text(),
        formatter_class=argparse.RawDescriptionHelpFormatter,
        description=DESCRIPTION,
    )
    results.add_options(parser)
    ports.add_options(parser)
    parser.add_argument(
        "--peers",
        action="store_true",
        help="also measure PostgreSQL and etcd, and install them if they are missing",
    )
    parser.add_argument(
        "--only",
        choices=PARTS,
        action="append",
        metavar="PART",
        help="measure only this part; may be repeated",
    )
    parser.add_argument(
        "--no-real-time",
        action="store_true",
        help="run the part compare at normal priority instead of real-time priority",
    )
    parser.add_argument(
        "--docs",
        metavar="DIR",
        help="do not measure; copy the results in DIR into the manual and the READMEs",
    )
    options = parser.parse_args()
    if options.docs and not Path(options.docs).is_dir():
        parser.error(f"--docs: {options.docs} is not a directory")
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
    machine.refuse_quick_build(BIN)


def booking(directory, options):
    out = results.Writer(directory, "booking")
    job = "--rate", field.CITY_RATE, "--flight", 64, "--wallets", field.WALLETS, "--prove"
    for name, nodes, peers_ms in (
        ("near", 4, 0),
        ("distant", 4, network.NODES_MS),
        ("distant_raft", 3, network.NODES_MS),
    ):
        with network.running(nodes=nodes, peers_ms=peers_ms) as cluster:
            network.load(cluster, 2, *job)  # a new leader first measures its distance
            out.add(name=name, **network.load(cluster, options.rounds * options.seconds, *job))


def compare(directory, options):
    """Let the systems take turns with the same job. The speed of a shared
    machine changes from minute to minute."""
    systems = {"postgresql": peers.PostgreSQL, "etcd": peers.Etcd} if options.peers else {}
    out = results.Writer(directory, "compare")
    with (contextlib.nullcontext if options.no_real_time else machine.real_time)():
        for _ in range(options.rounds):
            for name, nodes, jobs in (
                ("perch", 4, peers.PERCH_JOBS),
                ("raft", 3, ["1", "companies"]),
            ):
                with network.running(nodes=nodes, ports=peers.PORTS) as cluster:
                    for job in jobs:
                        out.add(
                            name=f"{name}_{job}", **peers.reserve(cluster, options.seconds, job)
                        )
            for name, start in systems.items():
                with start() as system:
                    for job in system.JOBS:
                        out.add(name=f"{name}_{job}", **system.reserve(options.seconds, job))


def run(options):
    with results.directory(options.out) as directory:
        chosen = options.only or PARTS
        ports.measure(directory, chosen, {"new": (ROOT, BIN)}, options)
        for part in booking, compare:
            if part.__name__ in chosen:
                part(directory, options)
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
