#!/usr/bin/python3
"""tests/bench/country.py -- measures a network with a country's ports and
reservations, against smaller ones.

The "empty" ledger has the same ports and operators as the country, but only
the few reservations of the load. The parts are:

  memory      of a port without reservations
  inquire     `perch-wallet inquire` of a port, against a ledger of 20 such ports
  throughput  of 8 companies, against the empty ledger
  wait        the longest wait of a client under that load, while each node
              writes a snapshot and a new node fetches the whole state;
              the elections meanwhile, and each node's peak of memory
  backup      the longest wait under that load, while the leader is backed up
  ending      the same while a day's reservations end together
  start       of a node with a long log, against the same ports and
              reservations without it
"""

import argparse
import contextlib
import json
import os
import re
import shutil
import socket
import statistics
import sys
import time
from pathlib import Path

import zmq

import genesis
import machine
import report
import results
from machine import Cluster, until
from pyclient import Identity, Link, h

PARTS = ["memory", "inquire", "throughput", "wait", "backup", "ending", "start"]
SMALL_PORTS = 20
# Each request is at another port. The load cancels as many reservations as it
# makes, so that neither ledger grows.
LOAD_LIVE = 1000
LOAD = ("--flight", 64, "--wallets", 8, "--conflicts", "--scatter", "--live", LOAD_LIVE, "--pay")
DAYS = 30  # of reservations
BOOKED_PER_S = 5000  # perch-fill is faster than this
MIDDLE_MINUTE = 14 * 24 * 60
QUERIES = 20  # in each round


def parse():
    parser = argparse.ArgumentParser(
        prog="run/bench.sh country",
        description=__doc__.split("-- ", 1)[1],
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("parts", nargs="*", metavar="PART", help="parts to measure (all)")
    for name, kind, default, text in (
        ("ports", int, 10000, "ports with 4 pads"),
        ("reservations", int, 2000000, "live reservations"),
        ("log-gb", float, 10, "start: size of the long log"),
        (
            "keep-blocks",
            int,
            2000,
            "the nodes' option; a new node fetches the state only if the old blocks are deleted",
        ),
        (
            "empty-seconds",
            int,
            3600,
            "wait: shorten the empty ledger's run to this, which can only make the result worse",
        ),
        ("waits", int, 3, "wait, backup, ending: rounds"),
    ):
        parser.add_argument(
            "--" + name, type=kind, default=default, metavar="N", help=f"{text} ({default})"
        )
    parser.add_argument("--prices", action="store_true", help="give the ports a price")
    results.add_options(parser)
    options = parser.parse_args()
    if not set(options.parts) <= set(PARTS):
        parser.error("the parts are " + ", ".join(PARTS))
    if options.ports <= SMALL_PORTS:
        parser.error(f"--ports must be above {SMALL_PORTS}")
    options.parts = options.parts or PARTS
    return options


@contextlib.contextmanager
def ledger(ports, reservations, prices, **settings):
    """Run a network that has so many ports and reservations."""
    results.progress(f"filling a ledger with {ports:,} ports and {reservations:,} reservations")
    with Cluster(ports=SMALL_PORTS, limits=genesis.LIMITS_MAX, **settings) as cluster:
        cluster.fill("--reservations", reservations, *["--prices"] * prices, ports=ports)
        cluster.filled_height = final_height(cluster, cluster.leader)
        # Loads reserve amid the flights, not before all of them.
        cluster.next_window = ports * len(genesis.PADS) * MIDDLE_MINUTE
        cluster.settle()
        yield cluster


def final_height(cluster, name):
    """Return the height of a node's newest final block."""
    nodes = {}
    until(lambda: nodes.update(cluster.status()) or name in nodes, name + " answers")
    return nodes[name]["chains"][0]["final_height"]


def snapshots(cluster, name):
    """Return the heights of a node's complete snapshots."""
    return [
        int(Path(path).name.split(".")[0])
        for path in cluster.path(name, "snapshots").glob("*.snapshot")
    ]


def saved(cluster, name):
    return max(snapshots(cluster, name), default=0)


def files_of(directory):
    return [Path(folder, name) for folder, _, names in os.walk(directory) for name in names]


def size_gb(directory):
    return sum(map(os.path.getsize, files_of(directory))) / 1e9


# ---- memory ----


def measure_memory(out, options):
    with Cluster(ports=SMALL_PORTS, limits=genesis.LIMITS_MAX) as cluster:
        before = machine.resident_mb(cluster)
        cluster.fill(ports=options.ports)
        after = machine.resident_mb(cluster)
    out.add(
        name="port",
        before_mb=before,
        after_mb=after,
        kb=1000 * (after - before) / (options.ports - SMALL_PORTS),
    )


# ---- inquire ----


@contextlib.contextmanager
def evaluator(cluster, reservations):
    """Run an evaluator, and wait until it lists about so many reservations of a
    port. Yield its process, and the wallet's command for that list."""
    with cluster.evaluator() as (process, address):
        command = cluster.command("perch-wallet", "inquire", "p7", "--json", "--evaluator", address)

        def has_all():
            machine.check_alive(process, cluster.path("evaluator.log"))
            return machine.output(*command, check=False).count('"aircraft"') >= reservations

        until(has_all, "the evaluator lists the reservations", pause_s=0.5)
        cluster.settle()
        yield process, command


def time_queries(process, command):
    meter, took = machine.Meter({"evaluator": [process.pid]}), []
    for _ in range(QUERIES):
        begin = time.monotonic()
        machine.output(*command)
        took.append(1000 * (time.monotonic() - begin))
    meter.stop()
    return {
        "p50_ms": statistics.median(took),
        "evaluator_us": 1e6 * meter.used["evaluator"] / QUERIES,
    }


def measure_inquire(out, options, country):
    # Whole rounds of flights give each port the same number of reservations.
    step = 2 * len(genesis.PADS)
    each = options.reservations // options.ports // step * step
    with (
        ledger(SMALL_PORTS, each * SMALL_PORTS, options.prices) as small,
        evaluator(small, each) as of_small,
        evaluator(country, each) as of_country,
    ):
        for _ in range(options.rounds):
            for name, (process, command) in (("country", of_country), ("small", of_small)):
                out.add(name=name + "_inquire", reservations=each, **time_queries(process, command))
                out.add(name=name + "_proof", **time_queries(process, [*command, "--prove"]))


# ---- throughput ----


def measure_throughput(out, options, ledgers):
    for _ in range(options.rounds):
        for name, cluster in ledgers.items():
            out.add(**{**cluster.load(options.seconds, *LOAD), "name": name + "_load"})
            cluster.settle()


# ---- the longest wait ----


def set_node(cluster, name, role):
    addresses = genesis.endpoints(cluster.first_port, cluster.network.nodes)
    machine.output(
        *cluster.command(
            "perch-wallet",
            "set-node",
            "--key",
            cluster.path("authority.key"),
            "--name",
            name,
            "--role",
            role,
            "--timeout",
            "60s",
            "--node-key",
            genesis.public_key(cluster.path(name + ".key")),
            *(f"--{name}={value}" for name, value in addresses.items() if role != "none"),
        )
    )


def wait_for_offer(cluster, first, keep_blocks):
    """Wait until each voter has saved a state after the height `first`, and
    the leader offers that one to new nodes."""
    until(
        lambda: all(saved(cluster, name) > first for name in cluster.nodes),
        "each voter has written a snapshot",
        pause_s=0.2,
    )
    # A node deletes the blocks before its last snapshot but one. It offers the
    # last one when that is --keep-blocks old.
    until(lambda: len(snapshots(cluster, cluster.leader)) >= 2, "the leader has two snapshots")
    height = saved(cluster, cluster.leader) + keep_blocks
    until(
        lambda: final_height(cluster, cluster.leader) > height,
        "the leader offers its snapshot",
        pause_s=1,
    )


def join(cluster, name):
    """Add a node, and wait until it has fetched the state and the blocks that
    were made meanwhile. Return facts about that state."""

    def fetched():
        machine.check_alive(cluster.nodes[name], cluster.path(name + ".log"))
        return re.search(r"the state is now that of height (\d+)", cluster.log(name))

    begin = time.monotonic()
    genesis.new_key(cluster.path(name + ".key"))
    cluster.init_node(name)
    set_node(cluster, name, "learner")
    cluster.start_node(
        name,
        *(
            f"--{name}={value}"
            for name, value in zip(
                ("request", "publish", "listen"),
                genesis.endpoints(cluster.first_port, cluster.network.nodes).values(),
            )
        ),
    )

    until(fetched, "the new node has fetched the state", pause_s=0.2)
    facts = {
        "fetched_s": time.monotonic() - begin,
        "fetched_height": int(fetched().group(1)),
        "filled_height": cluster.filled_height,
    }

    height = final_height(cluster, cluster.leader)
    until(lambda: final_height(cluster, name) >= height, "the new node has caught up", pause_s=1)
    return {**facts, "joined_s": time.monotonic() - begin}


def newest_term(cluster):
    return max(
        int(term)
        for name in cluster.nodes
        for term in re.findall(r"role: \w+ in term (\d+)", cluster.log(name))
    )


def load_during(cluster, event, seconds_min=0):
    """Load the network while event() runs, and for `seconds_min` at least.
    Return the result of the load, with the facts that event() returns."""
    cluster.wait_for_leader()
    term, facts = newest_term(cluster), {}

    def meanwhile():
        end = time.monotonic() + seconds_min
        facts.update(event())
        time.sleep(max(0, end - time.monotonic()))

    load = cluster.load(3600, *LOAD, meanwhile=meanwhile)
    del load["others"]  # the event counts as another program
    return {**load, **facts, "elections": newest_term(cluster) - term}


def wait_with_newcomer(cluster, newcomer, seconds_min, keep_blocks):
    def event():
        wait_for_offer(cluster, final_height(cluster, cluster.leader), keep_blocks)
        return join(cluster, newcomer)

    result = load_during(cluster, event, seconds_min)
    result["peaks_mb"] = {
        name: machine.memory_mb(process.pid, "VmHWM") for name, process in cluster.nodes.items()
    }

    machine.stop([cluster.nodes.pop(newcomer)])
    set_node(cluster, newcomer, "none")
    shutil.rmtree(cluster.path(newcomer))
    cluster.settle()
    return result


def measure_wait(out, options, ledgers):
    """A longer run has a longer longest wait, so the empty ledger runs as long
    as the country has needed."""
    for i in range(options.waits):
        seconds = options.seconds
        for name, cluster in ledgers.items():
            result = wait_with_newcomer(cluster, f"newcomer{i}", seconds, options.keep_blocks)
            out.add(**{**result, "name": name + "_wait"})
            seconds = min(result["seconds"], options.empty_seconds)


def measure_backup(out, options, ledgers):
    """Each backup is a first one, and goes to the disk of all nodes."""

    def back_up(cluster):
        begin = time.monotonic()
        machine.output(
            *cluster.server("perch-node", cluster.leader, "backup", cluster.path("backup"))
        )
        return {"backup_s": time.monotonic() - begin, "backup_gb": size_gb(cluster.path("backup"))}

    for _ in range(options.waits):
        seconds = options.seconds
        for name, cluster in ledgers.items():
            result = load_during(cluster, lambda: back_up(cluster), seconds)
            out.add(**{**result, "name": name + "_backup"})
            seconds = result["seconds"]
            shutil.rmtree(cluster.path("backup"))
            cluster.settle()


def live_count(cluster):
    return json.loads(machine.output(*cluster.command("perch-wallet", "limits", "--json")))[
        "reservations"
    ]["taken"]


def book_ending(cluster, count, prices, lead_s):
    """Book reservations that begin to end soon. Return that time, `lead_s` before
    it. A slow machine is too late at first, and needs more time."""
    for spare_s in 1, 9, 33, 105:
        at = time.time() + lead_s + spare_s + count / BOOKED_PER_S
        try:
            cluster.fill(
                "--ending", count, "--ending-at", int(1000 * (at - 1)), *["--prices"] * prices
            )
        except SystemExit as failure:
            if "refused: past" not in str(failure):
                raise
        if time.time() < at - lead_s:
            time.sleep(max(0, at - lead_s - time.time()))
            return at
    sys.exit("run/bench.sh: the reservations end before all are booked")


def measure_ending(out, options, ledgers):
    """Nobody uses the reservations, so each one is charged at its end. In the
    empty ledger nothing ends."""
    country, count = ledgers["country"], options.reservations // DAYS

    def all_end(before, at):
        is_late = time.time() > at
        time.sleep(max(0, at - time.time()))
        # The load adds some reservations of its own.
        until(
            lambda: live_count(country) <= before + 2 * LOAD_LIVE,
            "the reservations have ended",
            pause_s=0.5,
        )
        return {"ended": count, "ended_s": time.time() - at, "is_late": is_late}

    for _ in range(options.waits):
        # The load must run before the first one ends. A slow machine starts it late.
        for lead_s in 3, 12, 48:
            before = live_count(country)
            at = book_ending(country, count, options.prices, lead_s)
            result = load_during(country, lambda: all_end(before, at), options.seconds)
            if not result["is_late"]:
                break
        out.add(**{**result, "name": "country_ending"})
        country.settle()
        out.add(
            **{**load_during(ledgers["empty"], dict, result["seconds"]), "name": "empty_ending"}
        )
        ledgers["empty"].settle()


# ---- start ----


class Aged(Cluster):
    """One node that begins with a log of `log_gb`, and its index."""

    def __init__(self, log_gb, **settings):
        super().__init__(nodes=1, **settings)
        self.log_mb = max(1, round(1000 * log_gb))

    def init_node(self, name):
        machine.output(
            *self.server(
                "perch-history", name, "--mb", self.log_mb, "--operator", self.path("load.key")
            )
        )


def stop_after_snapshot(cluster):
    """Make blocks until the node has a new snapshot, and stop it. The next
    start then replays only a few blocks, however long the log is."""
    name = cluster.leader
    first = final_height(cluster, name)
    cluster.load(
        3600,
        "--wallets",
        8,
        "--live",
        8,
        meanwhile=lambda: until(
            lambda: saved(cluster, name) > first, "a new snapshot", pause_s=0.005
        ),
    )
    machine.stop([cluster.nodes.pop(name)])


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def time_start(cluster, context):
    """Start the node with none of its files in the kernel's cache, as after a
    reboot. Measure the time until it answers a query, and stop it."""
    name = cluster.leader
    for path in files_of(cluster.path(name)):
        with open(path, "rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    identity = Identity(h(cluster.path("genesis.zpl").read_bytes()), os.urandom(32))
    key = bytes.fromhex(genesis.public_key(cluster.path(name + ".key")))

    begin = time.monotonic()
    cluster.start_node(name)
    until(lambda: is_listening(cluster.first_port), "the node listens", pause_s=0.001)
    link = Link(context, identity, genesis.endpoints(cluster.first_port, 0)["request"], key)
    head = link.ask("head_query", chain=0, fresh=0)[1]
    result = {
        "ms": 1000 * (time.monotonic() - begin),
        "cpu_ms": 1000 * machine.cpu_s(cluster.nodes[name].pid),
        "blocks": head["height"] - head["first_height"] + 1,
        "log_gb": size_gb(cluster.path(name, "log")),
        "index_gb": size_gb(cluster.path(name, "index")),
    }

    link.close()
    machine.stop([cluster.nodes.pop(name)])
    return result


def measure_start(out, options):
    """The state is small, because the time to load a large one would hide that
    of the log."""
    settings = {"ports": SMALL_PORTS, "options": ("--keep-gb", 0)}
    with (
        Aged(options.log_gb, **settings) as long,
        Cluster(nodes=1, **settings) as short,
        zmq.Context() as context,
    ):
        for cluster in long, short:
            cluster.fill("--reservations", 4000)
            stop_after_snapshot(cluster)

        for _ in range(options.rounds):
            out.add(name="long_log", **time_start(long, context))
            out.add(name="short_log", **time_start(short, context))


def measure(directory, options):
    def out(part):
        return results.Writer(
            directory, "country-" + part, {"ports": options.ports, "live": options.reservations}
        )

    if "memory" in options.parts:
        measure_memory(out("memory"), options)

    with contextlib.ExitStack() as stack:
        ledgers = {}
        for name, reservations, users in (
            ("country", options.reservations, PARTS[1:6]),
            ("empty", 0, PARTS[2:6]),
        ):
            if set(users) & set(options.parts):
                ledgers[name] = stack.enter_context(
                    ledger(
                        options.ports,
                        reservations,
                        options.prices,
                        options=("--keep-blocks", options.keep_blocks),
                    )
                )
        if "inquire" in options.parts:
            measure_inquire(out("inquire"), options, ledgers["country"])
        for part, function in (
            ("throughput", measure_throughput),
            ("wait", measure_wait),
            ("backup", measure_backup),
            ("ending", measure_ending),
        ):
            if part in options.parts:
                function(out(part), options, ledgers)

    if "start" in options.parts:
        measure_start(out("start"), options)


def main():
    machine.end_on_signals()
    options = parse()
    with results.directory(options.out) as directory:
        measure(directory, options)
        print(report.text(directory))


main()
