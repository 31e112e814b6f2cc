#!/usr/bin/python3
"""tests/bench/country.py -- measures a network with a country's ports and
reservations, against smaller ones.

The "empty" ledger has the same ports and operators as the country, but only
the few reservations of the load. The parts are:

  memory      of a port without reservations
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
import sys
import time
from pathlib import Path

import zmq

import machine
import network
import report
import results
from machine import until
from pyclient import Identity, Link

PARTS = ["memory", "throughput", "wait", "backup", "ending", "start"]
SMALL_PORTS = 20
# Each request is at another port. The load cancels as many reservations as it
# makes, so that neither ledger grows.
LOAD_LIVE = 1000
LOAD = ("--flight", 64, "--wallets", 8, "--conflicts", "--scatter", "--live", LOAD_LIVE, "--pay")
DAYS = 30  # of reservations
BOOKED_PER_S = 5000  # perch-fill is faster than this
MIDDLE_MINUTE = 14 * 24 * 60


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
    with network.running(
        nodes=3, ports=SMALL_PORTS, limits=network.LIMITS_MAX, **settings
    ) as cluster:
        network.fill(cluster, "--reservations", reservations, *["--prices"] * prices, ports=ports)
        cluster.json["filled_height"] = network.final_height(cluster, network.leader(cluster))
        # Loads reserve amid the flights, not before all of them.
        cluster.json["next_window"] = ports * len(network.PADS) * MIDDLE_MINUTE
        network.settle(cluster)
        yield cluster


def snapshots(cluster, name):
    """Return the heights of a node's complete snapshots."""
    return [
        int(Path(path).name.split(".")[0])
        for path in Path(cluster.dir, "data", name, "snapshots").glob("*.snapshot")
    ]


def saved(cluster, name):
    return max(snapshots(cluster, name), default=0)


def files_of(directory):
    return [Path(folder, name) for folder, _, names in os.walk(directory) for name in names]


def size_gb(directory):
    return sum(map(os.path.getsize, files_of(directory))) / 1e9


# ---- memory ----


def measure_memory(out, options):
    with network.running(nodes=3, ports=SMALL_PORTS, limits=network.LIMITS_MAX) as cluster:
        before = network.resident_mb(cluster)
        network.fill(cluster, *["--prices"] * options.prices, ports=options.ports)
        after = network.resident_mb(cluster)
    out.add(
        name="port",
        before_mb=before,
        after_mb=after,
        kb=1000 * (after - before) / (options.ports - SMALL_PORTS),
    )


# ---- throughput ----


def measure_throughput(out, options, ledgers):
    for _ in range(options.rounds):
        for name, cluster in ledgers.items():
            out.add(name=name + "_load", **network.load(cluster, options.seconds, *LOAD))
            network.settle(cluster)


# ---- the longest wait ----


def set_node(cluster, name, role, *options):
    words = f"set-node --name {name} --role {role} --node-key {cluster.public_key(name)}".split()
    words += "--key", network.key_file(cluster, "authority"), "--timeout", "60s"
    machine.output(*network.command(cluster, "perch-wallet", *words, *options))


def wait_for_offer(cluster, first, keep_blocks):
    """Wait until each voter has saved a state after the height `first`, and
    the leader offers that one to new nodes."""
    until(
        lambda: all(saved(cluster, name) > first for name in cluster.json["nodes"]),
        "each voter has written a snapshot",
        pause_s=0.2,
    )
    leader = network.leader(cluster)
    # A node deletes the blocks before its last snapshot but one. It offers the
    # last one when that is --keep-blocks old.
    until(lambda: len(snapshots(cluster, leader)) >= 2, "the leader has two snapshots")
    height = saved(cluster, leader) + keep_blocks
    until(
        lambda: network.final_height(cluster, leader) > height,
        "the leader offers its snapshot",
        pause_s=1,
    )


def join(cluster, name, keep_blocks):
    """Add a node, and wait until it has fetched the state and the blocks that
    were made meanwhile. Return facts about that state."""

    def fetched():
        network.check_alive(cluster)
        return re.search(r"the state is now that of height (\d+)", cluster.log(name))

    leader, begin = network.leader(cluster), time.monotonic()
    first = cluster.free_ports(3)
    request, publish, peer = (f"tcp://127.0.0.1:{first + i}" for i in range(3))
    sockets = f'request = "{request}"', f'publish = "{publish}"', f'listen = "{peer}"'
    key = network.key_file(cluster, name)
    machine.output(cluster.programs / "perch-wallet", "key", "new", "--out", key)
    network.write_conf(cluster, name, f"keep-blocks = {keep_blocks}", *sockets)
    cluster.run_node(name, "init")
    set_node(cluster, name, "learner", "--request", request, "--publish", publish, "--peer", peer)
    network.start_node(cluster, name)

    until(fetched, "the new node has fetched the state", pause_s=0.2)
    facts = {
        "fetched_s": time.monotonic() - begin,
        "fetched_height": int(fetched().group(1)),
        "filled_height": cluster.json["filled_height"],
    }

    height = network.final_height(cluster, leader)
    until(
        lambda: network.final_height(cluster, name) >= height,
        "the new node has caught up",
        pause_s=1,
    )
    return {**facts, "joined_s": time.monotonic() - begin}


def newest_term(cluster):
    return max(
        int(term)
        for name in cluster.processes
        for term in re.findall(r"role: \w+ in term (\d+)", cluster.log(name))
    )


def load_during(cluster, event, seconds_min=0):
    """Load the network while event() runs, and for `seconds_min` at least.
    Return the result of the load, with the facts that event() returns."""
    term, facts = newest_term(cluster), {}

    def meanwhile():
        end = time.monotonic() + seconds_min
        facts.update(event())
        time.sleep(max(0, end - time.monotonic()))

    load = network.load(cluster, 3600, *LOAD, meanwhile=meanwhile)
    del load["others"]  # the event counts as another program
    return {**load, **facts, "elections": newest_term(cluster) - term}


def wait_with_newcomer(cluster, newcomer, seconds_min, keep_blocks):
    def event():
        wait_for_offer(cluster, network.final_height(cluster, network.leader(cluster)), keep_blocks)
        return join(cluster, newcomer, keep_blocks)

    result = load_during(cluster, event, seconds_min)
    result["peaks_mb"] = {
        name: machine.memory_mb(process.pid, "VmHWM") for name, process in cluster.processes.items()
    }

    cluster.stop(newcomer)
    set_node(cluster, newcomer, "none")
    shutil.rmtree(cluster.dir / "data" / newcomer)
    network.settle(cluster)
    return result


def measure_wait(out, options, ledgers):
    """A longer run has a longer longest wait, so the empty ledger runs as long
    as the country has needed."""
    for i in range(options.waits):
        seconds = options.seconds
        for name, cluster in ledgers.items():
            result = wait_with_newcomer(cluster, f"newcomer{i}", seconds, options.keep_blocks)
            out.add(name=name + "_wait", **result)
            seconds = min(result["seconds"], options.empty_seconds)


def measure_backup(out, options, ledgers):
    """Each backup is a first one, and goes to the disk of all nodes."""

    def back_up(cluster):
        conf, begin = cluster.conf(network.leader(cluster)), time.monotonic()
        machine.output(
            cluster.programs / "perch-node", "backup", cluster.dir / "backup", "--config", conf
        )
        return {"backup_s": time.monotonic() - begin, "backup_gb": size_gb(cluster.dir / "backup")}

    for _ in range(options.waits):
        seconds = options.seconds
        for name, cluster in ledgers.items():
            result = load_during(cluster, lambda: back_up(cluster), seconds)
            out.add(name=name + "_backup", **result)
            seconds = result["seconds"]
            shutil.rmtree(cluster.dir / "backup")
            network.settle(cluster)


def live_count(cluster):
    return json.loads(
        machine.output(*network.command(cluster, "perch-wallet", "limits", "--json"))
    )["reservations"]["taken"]


def book_ending(cluster, count, prices, lead_s):
    """Book reservations that begin to end soon. Return that time, `lead_s` before
    it. A slow machine is too late at first, and needs more time."""
    for spare_s in 1, 9, 33, 105:
        at = time.time() + lead_s + spare_s + count / BOOKED_PER_S
        try:
            network.fill(
                cluster,
                "--ending",
                count,
                "--ending-at",
                int(1000 * (at - 1)),
                *["--prices"] * prices,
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
        out.add(name="country_ending", **result)
        network.settle(country)
        out.add(name="empty_ending", **load_during(ledgers["empty"], dict, result["seconds"]))
        network.settle(ledgers["empty"])


# ---- start ----


def stop_after_snapshot(cluster):
    """Make blocks until the node has a new snapshot, and stop it. The next
    start then replays only a few blocks, however long the log is."""
    (name,) = cluster.json["nodes"]
    first = network.final_height(cluster, name)
    network.load(
        cluster,
        3600,
        "--wallets",
        8,
        "--live",
        8,
        meanwhile=lambda: until(
            lambda: saved(cluster, name) > first, "a new snapshot", pause_s=0.005
        ),
    )
    cluster.stop(name)


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def time_start(cluster, context):
    """Start the node with none of its files in the kernel's cache, as after a
    reboot. Measure the time until it answers a query, and stop it."""
    (name,) = cluster.json["nodes"]
    for path in files_of(cluster.dir / "data" / name):
        with open(path, "rb") as file:
            os.fsync(file.fileno())
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
    identity = Identity(bytes.fromhex(cluster.json["network"]), os.urandom(32))
    key = bytes.fromhex(cluster.public_key(name))

    begin = time.monotonic()
    network.start_node(cluster, name)
    until(lambda: is_listening(cluster.first_port), "the node listens", pause_s=0.001)
    link = Link(context, identity, "tcp://" + network.address(cluster, name), key)
    head = link.ask("head_query", chain=0, fresh=0)[1]
    result = {
        "ms": 1000 * (time.monotonic() - begin),
        "cpu_ms": 1000 * machine.cpu_s(cluster.processes[name].pid),
        "blocks": head["height"] - head["first_height"] + 1,
        "log_gb": size_gb(Path(cluster.dir, "data", name, "log")),
        "index_gb": size_gb(Path(cluster.dir, "data", name, "index")),
    }

    link.close()
    cluster.stop(name)
    return result


def measure_start(out, options):
    """The state is small, because the time to load a large one would hide that
    of the log."""
    settings = {"ports": SMALL_PORTS, "settings": ["keep-gb = 0"]}
    with (
        network.running(nodes=1, log_mb=max(1, round(1000 * options.log_gb)), **settings) as long,
        network.running(nodes=1, **settings) as short,
        zmq.Context() as context,
    ):
        for cluster in long, short:
            network.fill(cluster, "--reservations", 4000)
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
        for name, reservations in ("country", options.reservations), ("empty", 0):
            if set(PARTS[1:5]) & set(options.parts):
                ledgers[name] = stack.enter_context(
                    ledger(
                        options.ports,
                        reservations,
                        options.prices,
                        settings=[f"keep-blocks = {options.keep_blocks}"],
                    )
                )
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
