#!/usr/bin/python3
"""tests/bench/fill.py -- fills a new network with ports and flights, stops its
nodes, and keeps their directories.

network.py names the keys, and fill.c describes the flights.
"""

import argparse
import shlex
from pathlib import Path

import machine
import network


def main():
    machine.end_on_signals()
    parser = argparse.ArgumentParser(prog="run/bench.sh fill", description=__doc__.split("-- ")[1])
    parser.add_argument("directory", metavar="DIR", help="a new directory")
    for name, default, text in (
        ("nodes", 1, "voters"),
        ("ports", 1000, "ports with 4 pads"),
        ("reservations", 100000, "live reservations"),
        ("operators", 0, "operators without reservations, beside 64 with"),
    ):
        parser.add_argument(
            "--" + name, type=int, default=default, metavar="N", help=f"{text} ({default})"
        )
    parser.add_argument("--prices", action="store_true", help="give the ports a price")
    parser.add_argument(
        "--setting", action="append", metavar="LINE", help="of each node, like 'keep-blocks = 500'"
    )
    options = parser.parse_args()
    if Path(options.directory).exists():
        parser.error(f"{options.directory} exists; name a new directory")

    with network.running(
        directory=options.directory,
        settings=options.setting or (),
        nodes=options.nodes,
        ports=min(20, options.ports),
        limits=network.LIMITS_MAX,
    ) as cluster:
        network.fill(
            cluster,
            "--reservations",
            options.reservations,
            "--operators",
            options.operators,
            *["--prices"] * options.prices,
            ports=options.ports,
        )
        network.settle(cluster)
        print("These commands start the nodes again:")
        for process in cluster.processes.values():
            print(shlex.join(map(str, process.args)))


main()
