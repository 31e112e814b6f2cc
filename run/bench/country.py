#!/usr/bin/python3
"""run/bench/country.py -- measures a network with a country's ports and
reservations, against smaller ones.

The "empty" ledger has the same ports and operators as the country, but only
the few reservations of the load. The parts are:

  memory      of a port without reservations; with --against, of an empty node
  inquire     `perch-wallet inquire` of a port, against a ledger of 20 such ports
  throughput  of 8 companies, against the empty ledger
  wait        the longest wait of a client under that load, while each node
              writes a snapshot and a new node fetches the state; the
              elections meanwhile, and each node's peak of memory
  start       of a node with a long log, against the same ports and
              reservations without it
"""
import argparse
import contextlib
import glob
import os
import re
import shutil
import socket
import statistics
import time

import genesis
import machine
import report
import results
from machine import Cluster, until

# machine.py has added their folder to the path.
import zmq
from pyclient import Identity, Link, h

PARTS = ["memory", "inquire", "throughput", "wait", "start"]
SMALL_PORTS = 20
# Each request is at another port. The load cancels as many reservations as it
# makes, so that neither ledger grows.
LOAD = ("--flight", 64, "--wallets", 8, "--conflicts", "--scatter", "--live",
        1000)
BALLAST_BYTES = 29000  # of a transaction of perch-fill --ballast, at least
BALLAST_VALID_S = 15
MIDDLE_MINUTE = 14 * 24 * 60
QUERIES = 20  # in each round


def parse():
    parser = argparse.ArgumentParser(
        prog="run/bench.sh country", description=__doc__.split("-- ", 1)[1],
        formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("parts", nargs="*", metavar="PART",
                        help="parts to measure (all)")
    for name, kind, default, text in (
            ("ports", int, 10000, "ports with 4 pads"),
            ("reservations", int, 2000000, "live reservations"),
            ("log-gb", float, 10, "start: size of the long log"),
            ("keep-blocks", int, 2000, "the nodes' option; a new node fetches"
             " the state only if the old blocks are deleted"),
            ("waits", int, 3, "wait: rounds")):
        parser.add_argument("--" + name, type=kind, default=default,
                            metavar="N", help="%s (%s)" % (text, default))
    results.add_options(parser)
    options = parser.parse_args()
    if not set(options.parts) <= set(PARTS):
        parser.error("the parts are " + ", ".join(PARTS))
    if options.ports <= SMALL_PORTS:
        parser.error("--ports must be above %d" % SMALL_PORTS)
    options.parts = options.parts or PARTS
    return options


@contextlib.contextmanager
def ledger(ports, reservations, **settings):
    """Run a network that has so many ports and reservations."""
    with Cluster(ports=SMALL_PORTS, limits=genesis.LIMITS_MAX,
                 **settings) as cluster:
        cluster.fill("--reservations", reservations, ports=ports)
        # Loads reserve amid the flights, not before all of them.
        cluster.next_window = ports * len(genesis.PADS) * MIDDLE_MINUTE
        cluster.settle()
        yield cluster


def final_height(cluster, name):
    """Return the height of a node's newest final block; 0: no answer."""
    node = cluster.status().get(name)
    return node["chains"][0]["final_height"] if node else 0


def snapshots(cluster, name):
    """Return the heights of a node's complete snapshots."""
    return [int(os.path.basename(path).split(".")[0], 16) for path in glob.glob(
        cluster.path(name, "snapshots", "*.snapshot"))]


# ---- memory ----

def resident_mb(cluster):
    """Return the memory of the largest node, when all are idle."""
    cluster.wait_for_leader()
    cluster.settle()
    return max(machine.memory_mb(process.pid, "VmRSS")
               for process in cluster.nodes.values())


def measure_memory(out, options):
    builds = {"empty_node": {"limits": genesis.LIMITS_MAX}}
    if options.against:
        builds["other_empty_node"] = {"build": options.against}
    for _ in range(options.rounds):
        for name, settings in builds.items():
            with Cluster(**settings) as cluster:
                out.add(name=name, mb=resident_mb(cluster))

    with Cluster(ports=SMALL_PORTS, limits=genesis.LIMITS_MAX) as cluster:
        before = resident_mb(cluster)
        cluster.fill(ports=options.ports)
        after = resident_mb(cluster)
    out.add(name="port", before_mb=before, after_mb=after,
            kb=1000 * (after - before) / (options.ports - SMALL_PORTS))


# ---- inquire ----

@contextlib.contextmanager
def evaluator(cluster, reservations):
    """Run an evaluator, and wait until it lists about so many reservations of a
    port. Yield its process, and the wallet's command for that list."""
    endpoint = genesis.endpoints(cluster.first_port, len(genesis.NAMES))[
        "request"]
    process = cluster.spawn("evaluator", cluster.server(
        "perch-evaluator", "evaluator", "--request", endpoint))
    command = cluster.command(
        "perch-wallet", "inquire", "p7", "--json", "--evaluator", "%s@%s" % (
            genesis.public_key(cluster.path("evaluator.key")), endpoint))

    def has_all():
        machine.check_alive(process, cluster.path("evaluator.log"))
        return machine.output(*command, check=False).count(
            '"aircraft"') >= reservations

    cluster.helpers.append(process)
    try:
        until(has_all, "the evaluator lists the reservations", pause_s=0.5)
        cluster.settle()
        yield process, command
    finally:
        cluster.helpers.remove(process)
        machine.stop([process])


def time_queries(process, command):
    meter, took = machine.Meter({"evaluator": [process.pid]}), []
    for _ in range(QUERIES):
        begin = time.monotonic()
        machine.output(*command)
        took.append(1000 * (time.monotonic() - begin))
    meter.stop()
    return {"p50_ms": statistics.median(took),
            "evaluator_us": 1e6 * meter.used["evaluator"] / QUERIES}


def measure_inquire(out, options, country):
    # Whole rounds of flights give each port the same number of reservations.
    step = 2 * len(genesis.PADS)
    each = options.reservations // options.ports // step * step
    with ledger(SMALL_PORTS, each * SMALL_PORTS) as small, \
            evaluator(small, each) as of_small, \
            evaluator(country, each) as of_country:
        for _ in range(options.rounds):
            for name, (process, command) in (("country", of_country),
                                             ("small", of_small)):
                out.add(name=name + "_inquire", reservations=each,
                        **time_queries(process, command))
                out.add(name=name + "_proof",
                        **time_queries(process, [*command, "--prove"]))


# ---- throughput ----

def measure_throughput(out, options, ledgers):
    for _ in range(options.rounds):
        for name, cluster in ledgers.items():
            out.add(**{**cluster.load(options.seconds, *LOAD),
                       "name": name + "_load"})
            cluster.settle()


# ---- the longest wait ----

def set_node(cluster, name, role):
    addresses = genesis.endpoints(cluster.first_port, cluster.network.nodes)
    machine.output(*cluster.command(
        "perch-wallet", "set-node", "--key", cluster.path("authority.key"),
        "--name", name, "--role", role, "--timeout", "60s", "--node-key",
        genesis.public_key(cluster.path(name + ".key")),
        *("--%s=%s" % pair for pair in addresses.items() if role != "none")))


def join(cluster, name):
    """Add a node, and wait until it has fetched the state and the blocks that
    were made meanwhile. Return the height of that state."""
    def fetched():
        machine.check_alive(cluster.nodes[name], cluster.path(name + ".log"))
        return re.search(r"the state is now that of height (\d+)",
                         cluster.log(name))

    # A node deletes the blocks before its last snapshot but one.
    until(lambda: len(snapshots(cluster, cluster.leader)) >= 2,
          "the leader has two snapshots")
    genesis.new_key(cluster.path(name + ".key"))
    machine.output(*cluster.server("perch-node", name, "init"))
    set_node(cluster, name, "learner")
    cluster.start_node(name, *(
        "--%s=%s" % pair for pair in zip(
            ("request", "publish", "listen"), genesis.endpoints(
                cluster.first_port, cluster.network.nodes).values())))

    until(fetched, "the new node has fetched the state", pause_s=0.2)
    height = final_height(cluster, cluster.leader)
    until(lambda: final_height(cluster, name) >= height,
          "the new node has caught up", pause_s=1)
    return int(fetched().group(1))


def newest_term(cluster):
    return max(int(term) for name in cluster.nodes for term in re.findall(
        r"role: \w+ in term (\d+)", cluster.log(name)))


def longest_wait(cluster, newcomer, seconds_min):
    """Load the network for `seconds_min` at least, and until a node has joined
    and each voter has saved a state that is newer than the load's start."""
    cluster.wait_for_leader()
    voters, term = list(cluster.nodes), newest_term(cluster)
    first = final_height(cluster, cluster.leader)
    facts = {}

    def saved(name):
        return max(snapshots(cluster, name), default=0)

    def meanwhile():
        begin = time.monotonic()
        facts["fetched_height"] = join(cluster, newcomer)
        facts["joined_s"] = time.monotonic() - begin
        until(lambda: min(map(saved, voters)) > first,
              "each voter has written a snapshot", pause_s=0.2)
        time.sleep(max(0, begin + seconds_min - time.monotonic()))

    load = cluster.load(3600, *LOAD, meanwhile=meanwhile)
    peaks = {name: machine.memory_mb(process.pid, "VmHWM")
             for name, process in cluster.nodes.items()}
    result = {**load, **facts, "first_height": first, "peaks_mb": peaks,
              "snapshot_heights": [saved(name) for name in voters],
              "elections": newest_term(cluster) - term}
    del result["others"]  # the new node counts as another program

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
            result = longest_wait(cluster, "newcomer%d" % i, seconds)
            out.add(**{**result, "name": name + "_wait"})
            seconds = result["seconds"]


# ---- start ----

def files_of(directory):
    return [os.path.join(folder, name)
            for folder, _, names in os.walk(directory) for name in names]


def stop_after_snapshot(cluster):
    """Make blocks until the node has a new snapshot, and stop it. The next
    start then replays only a few blocks, however long the log is."""
    name = cluster.leader
    first = final_height(cluster, name)
    cluster.load(3600, "--wallets", 8, "--live", 8, meanwhile=lambda: until(
        lambda: max(snapshots(cluster, name), default=0) > first,
        "a new snapshot", pause_s=0.005))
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
    with open(cluster.path("genesis.zpl"), "rb") as file:
        identity = Identity(h(file.read()), os.urandom(32))
    key = bytes.fromhex(genesis.public_key(cluster.path(name + ".key")))

    begin = time.monotonic()
    cluster.start_node(name)
    until(lambda: is_listening(cluster.first_port), "the node listens",
          pause_s=0.001)
    link = Link(context, identity,
                genesis.endpoints(cluster.first_port, 0)["request"], key)
    head = link.ask("head_query", chain=0, fresh=0)[1]
    result = {"ms": 1000 * (time.monotonic() - begin),
              "cpu_ms": 1000 * machine.cpu_s(cluster.nodes[name].pid),
              "blocks": head["height"] - head["first_height"] + 1,
              "log_gb": sum(map(os.path.getsize, files_of(
                  cluster.path(name, "log")))) / 1e9}

    link.close()
    machine.stop([cluster.nodes.pop(name)])
    return result


def measure_start(out, options):
    """The state is small, because the time to load a large one would hide that
    of the log."""
    small = {"ports": SMALL_PORTS, "reservations": 4000, "nodes": 1,
             "options": ("--keep-gb", 0)}
    with ledger(**small) as long, ledger(**small) as short, \
            zmq.Context() as context:
        long.fill("--ballast", int(options.log_gb * 1e9 / BALLAST_BYTES))
        expires = time.monotonic() + BALLAST_VALID_S
        stop_after_snapshot(short)
        # Until then, the replay cache would make the two states differ.
        time.sleep(max(0, expires - time.monotonic()))
        stop_after_snapshot(long)

        for _ in range(options.rounds):
            out.add(name="long_log", **time_start(long, context))
            out.add(name="short_log", **time_start(short, context))


def measure(directory, options):
    def out(part):
        return results.Writer(directory, "country-" + part, {
            "ports": options.ports, "live": options.reservations})

    if "memory" in options.parts:
        measure_memory(out("memory"), options)

    with contextlib.ExitStack() as stack:
        ledgers = {}
        for name, reservations, users in (
                ("country", options.reservations, PARTS[1:4]),
                ("empty", 0, PARTS[2:4])):
            if set(users) & set(options.parts):
                ledgers[name] = stack.enter_context(ledger(
                    options.ports, reservations,
                    options=("--keep-blocks", options.keep_blocks)))
        if "inquire" in options.parts:
            measure_inquire(out("inquire"), options, ledgers["country"])
        if "throughput" in options.parts:
            measure_throughput(out("throughput"), options, ledgers)
        if "wait" in options.parts:
            measure_wait(out("wait"), options, ledgers)

    if "start" in options.parts:
        measure_start(out("start"), options)


def main():
    machine.end_on_signals()
    options = parse()
    with results.directory(options) as directory:
        measure(directory, options)
        print(report.text(directory))


main()
