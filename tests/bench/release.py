#!/usr/bin/python3
"""tests/bench/release.py -- compares this checkout with another release.

Each side has its own nodes, programs and packages.
These parts measure ports, and `--only ports` selects them all:

{ports}
The other parts measure times in alternating rounds, and bytes once:

  wallet      a command of perch-wallet, with 1,000 parties in the genesis
  archive     the bytes of a reservation in the evaluator's archive
  first       the first booking of each package, over a slow link
  javascript  the bookings of one client with 64 under way
  inquire     the bytes of Python's inquire, at a port with 8,000 reservations
  link        a booking on an open connection over a slow link, and PostgreSQL's
  companies   the throughput of 8 companies with 64 requests under way
  client      the time of one client's booking
  memory      the memory of an empty node
  distant     the time of one client's booking, with distant nodes
  airway      the bookings of one company at perch-airway, beside a quiet one
  company     the same with libperch and 64 under way, at the nodes
"""

import argparse
import contextlib
import functools
import itertools
import json
import time
from pathlib import Path

import machine
import network
import packages
import peers
import ports
import rate_limits
import report
import results
from cluster import BIN, ROOT

DELAY_MS = 100  # each way; so long that processor time hardly counts
LINK_MS = 50  # each way, of a mobile link
COMMANDS = 10  # of the wallet, in each round
ARCHIVED = 100_000
AT_ONE_PORT = 8000


class Side:
    """A checkout. Its packages are installed at their first use, and removed
    with `stack`."""

    def __init__(self, root, build, stack):
        self.root, self.build, self.stack = root, build, stack

    @functools.cached_property
    def python(self):
        installed = self.stack.enter_context(packages.python(root=self.root))
        return installed.command("tests/bench/package_client.py")

    @functools.cached_property
    def javascript(self):
        installed = self.stack.enter_context(packages.javascript("--install-links", root=self.root))
        return installed.command("tests/bench/package_client.mjs")


def run_client(command, cluster, job, *arguments):
    files = cluster.json["genesis"], network.key_file(cluster, "load0")
    return json.loads(machine.output(*command, *files, job, *arguments))


# Each part is a generator, which sets up one side and yields the result of each
# round. To add a part, name it in PARTS, and give it a row in report.py.


def wallet(side, _):
    with network.running(side.build, nodes=1, wallets=500, ports=500) as cluster:
        key = network.key_file(cluster, "load0")
        reserve = network.command(cluster, "perch-wallet", "reserve", "--pad", "a", "--key", key)
        network.settle(cluster)
        for hour in itertools.count(1):
            begun = time.monotonic()
            for port in range(COMMANDS):
                machine.output(*reserve, "--port", f"p{port}", "--from", f"+{hour}h")
            yield {"ms": 1000 * (time.monotonic() - begun) / COMMANDS}


def archive(side, _):
    with network.running(side.build, nodes=1, limits=network.LIMITS_MAX) as cluster:
        network.fill(cluster, "--reservations", ARCHIVED, "--prices", ports=500)
        # The second start turns LevelDB's log into a table. In an archive of
        # many days, that log does not count.
        for _ in range(2):
            with network.evaluator(cluster):
                pass
        size = sum(
            file.stat().st_size
            for file in Path(cluster.dir, "data", "evaluator", "archive").iterdir()
        )
    yield {"bytes": size / ARCHIVED}


def first(side, _):
    commands = {"python": side.python, "javascript": side.javascript}
    with network.running(side.build, clients_ms=DELAY_MS, wallets=1) as cluster:
        hours = itertools.count(1)
        while True:
            yield {
                name: run_client(command, cluster, "first", next(hours))["ms"] / (2 * DELAY_MS)
                for name, command in commands.items()
            }


def javascript(side, options):
    while True:
        with network.running(side.build, wallets=1) as cluster:
            result = run_client(
                side.javascript, cluster, "many", options.seconds, cluster.json["ports"]
            )
        yield result


def inquire(side, _):
    with network.running(side.build, wallets=1, ports=2) as cluster:
        network.fill(cluster, "--reservations", cluster.json["ports"] * AT_ONE_PORT)
        with network.evaluator(cluster) as address:
            result = run_client(side.python, cluster, "inquire", address)
    yield result


def link(side, options):
    """PostgreSQL runs in each round of the new side, if it is installed."""
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(network.running(side.build, clients_ms=LINK_MS, wallets=1))
        has_peer = side.root == ROOT and peers.has_postgresql()
        peer = has_peer and stack.enter_context(peers.DistantPostgreSQL(LINK_MS))
        while True:
            load = network.load(cluster, options.seconds, "--flight", 1, "--wallets", 1, "--prove")
            others = {"postgresql_ms": peer.booking_ms(options.seconds)} if peer else {}
            yield {**load, **others}


def reserve(job, side, options):
    while True:
        with network.running(side.build, ports=peers.PORTS) as cluster:
            result = peers.reserve(cluster, options.seconds, job)
        yield result


def memory(side, _):
    while True:
        with network.running(side.build, limits=network.LIMITS_MAX) as cluster:
            result = {"mb": network.resident_mb(cluster)}
        yield result


def distant(side, options):
    with network.running(side.build, peers_ms=network.NODES_MS, wallets=2) as cluster:
        while True:
            yield network.load(cluster, options.seconds, "--flight", 1, "--wallets", 2, "--prove")


PARTS = {
    part.__name__: part
    for part in (
        *(wallet, archive, first, javascript, inquire, link, memory, distant),
        *(rate_limits.airway, rate_limits.company),
    )
}
PARTS |= {
    part: functools.partial(reserve, job)
    for part, job in (("companies", "companies"), ("client", "1"))
}


def alternate(directory, part, sides, options):
    out = results.Writer(directory, "release-" + part)
    with contextlib.ExitStack() as stack:
        runs = {
            name: stack.enter_context(contextlib.closing(PARTS[part](side, options)))
            for name, side in sides.items()
        }
        for measured in itertools.islice(zip(*runs.values()), options.rounds):
            for name, result in zip(runs, measured):
                out.add(name=f"{name}_{part}", **result)


def checkout(text):
    if not machine.program("perch-load", Path(text, "build/release/bin")).exists():
        raise argparse.ArgumentTypeError(
            f"{text} has no perch-load in build/release; name a checkout of Perch, and run "
            "`run/build.sh bench` there (up to 1.1.0: `run/build.sh programs`)"
        )
    machine.refuse_quick_build(Path(text, "build/release/bin"))
    return Path(text).resolve()


def parse():
    parser = argparse.ArgumentParser(
        prog="run/bench.sh release",
        description=__doc__.partition("\n\n")[2].format(ports=ports.HELP),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument(
        "old", type=checkout, metavar="DIR", help="a built checkout of another release"
    )
    parser.add_argument(
        "--only",
        choices=["ports", *ports.PARTS, *PARTS],
        metavar="PART",
        action="append",
        help="measure only this part; may be repeated",
    )
    results.add_options(parser, rounds=3)
    ports.add_options(parser)
    return parser.parse_args()


def main():
    machine.end_on_signals()
    options = parse()
    with results.directory(options.out) as directory, contextlib.ExitStack() as stack:
        sides = {
            "new": Side(ROOT, BIN, stack),
            "old": Side(options.old, options.old / "build/release/bin", stack),
        }
        builds = {name: (side.root, side.build) for name, side in sides.items()}
        chosen = options.only or ["ports", *PARTS]
        ports.measure(directory, ports.PARTS if "ports" in chosen else chosen, builds, options)
        for part in PARTS:
            if part in chosen:
                alternate(directory, part, sides, options)
        print(report.text(directory))


if __name__ == "__main__":
    main()
