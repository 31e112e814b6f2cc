"""run/cluster/demo.py -- run/cluster.sh without a command: builds Perch, starts
a cluster with everything that can be watched, and shows it until Ctrl-C."""

import contextlib
import os
import shutil
import signal
import tempfile
from collections.abc import Iterator
from pathlib import Path

import processes
import signals
from console import Failure, complain, say
from installation import BIN, CHECKER, LAUNCHER, MAY_BUILD, ROOT, VERIFIER, state_folder
from layout import FLEETS, Cluster, load, locked, read
from lookup import find_leader, observer, publisher
from options import Options
from programs import NO_STDOUT, STDERR_TO_STDOUT, capture, spawn, spawn_daemon
from regions import AIRCRAFT, COMPANIES
from settings import DEMO_BITS
from up import (
    BUILD,
    await_ready,
    build,
    export_line,
    lack,
    needs_all_programs,
    prepare,
    print_next_steps,
    start_clients,
    start_nodes,
)

PRICES = {"fukue": "300 + 10 * length", "kansai": "500 + 20 * length"}
ISLAND_PRICE = "200 + 5 * length"
# Only pad C of these ports closes at night, because a demo runs at any hour.
PORTS_WITH_HOURS = ("kabashima", "kansai")
LINK = state_folder() / "demo"  # the manual's commands find the demo's files there


def first_commands(cluster: Cluster) -> Iterator[tuple[str, ...]]:
    """Yield the wallet's commands that set up a new demo, each after its signer."""
    for name, port in cluster.ports.items():
        at = ("--port", name)
        yield name, "set-local-time", *at, "--zone", "+09:00"
        if name in PORTS_WITH_HOURS:
            yield name, "set-hours", *at, "--pad", "C", "--open", "07:00-21:00"
        if price := PRICES.get(name, ISLAND_PRICE if cluster.islands else ""):
            yield name, "set-price", *at, "--name", "base", "--currency", "JPY", "--price", price
        as_utf8 = os.fsdecode(port.display_name.encode())  # in any locale
        yield name, "describe-port", *at, "--display-name", as_utf8

    for company, (display_name, mass, _) in COMPANIES.items():
        if cluster.islands:
            yield company, "describe-party", "--display-name", display_name
        for owner, aircraft, _, _ in AIRCRAFT:
            if cluster.islands and owner == company:
                yield company, "register-aircraft", aircraft, "--class", "3", "--mass", mass


def set_up(cluster: Cluster) -> None:
    """Give a new demo its settings. It runs without them, too."""
    # The fleets must find the prices. Elsewhere, blocks may have to be mined.
    wait = ("--wait", "final" if cluster.islands else "received")
    for signer, *words in first_commands(cluster):
        command = [BIN / "perch-wallet", *words, *wait, "--config", cluster.wallet(signer)]
        code, output = capture(command, STDERR_TO_STDOUT)
        if code != 0:
            complain(
                f"perch-wallet {words[0]} failed for {signer}, and the demo continues without it: "
                f"{output.strip()}"
            )


def start_fleets(cluster: Cluster) -> None:
    """Start the islands' companies, and wait for their schedules. Without a
    terminal, so many bookings would scroll the addresses away. The last company
    has the shuttle, which takes off 5 s after its booking, however long the
    other schedules took."""
    say("book: the next hours of a parcel company and a medical one")
    for name in FLEETS:
        cluster.log(name).unlink(missing_ok=True)
        processes.start(cluster, [name])
        for _ in signals.attempts(processes.READY_S):
            is_booked = "the schedule is booked" in read(cluster.log(name))
            if is_booked or not processes.find(cluster, name):
                break
        if not is_booked:
            complain(f"{name} did not book its flights; see {cluster.log(name)}")


def temporary_directory() -> str:
    parent = os.environ.get("TMPDIR") or "/tmp"
    try:
        return tempfile.mkdtemp(prefix="perch-demo-", dir=parent)
    except OSError as error:
        raise Failure(
            f"cannot create a temporary directory in {parent}: {error.strerror}; set TMPDIR, or "
            "use --dir"
        ) from None


def add_defaults(options: Options) -> None:
    """Turn on what a demo has and `up` has not."""
    existing = load(Path(options.dir), options)
    options.chaos = True
    if not existing:
        options.bits = options.bits or DEMO_BITS
        # A single node is the leader, which does not mine.
        has_miners = options.nodes != 1 and options.mine != "never" and options.miners > 0
        options.engine = options.engine or ("compare" if has_miners else "raft")
    if no_page := lack("perch-web", "PERCH_WEB"):
        say(f"the demo runs without its web pages: {no_page}")
    else:
        options.web = True
    if (existing or options).engine != "pow":
        options.controllers = options.controllers or "sim"

    # The fleets need simulated pads. Other demos book at random, at airports.
    options.islands = existing.islands if existing else options.controllers == "sim"
    if options.islands:
        options.faults = options.faults or "goaround=50"
        return
    options.faults = options.faults or "goaround=200,lost=100,overstay=50"
    if options.traffic is None:
        options.traffic = 2


def let_first_node_lead(cluster: Cluster) -> None:
    """Make the_leader_node the leader. An election is random, but a leader that
    stops hands over to the node with the lowest key that has all its blocks."""
    for _ in range(3):
        if (leader := find_leader(cluster)) == cluster.nodes[0]:
            return
        processes.stop(cluster, [leader])
        processes.start(cluster, [leader])
        await_ready(cluster)


@contextlib.contextmanager
def linked(cluster: Cluster) -> Iterator[None]:
    """Let LINK point to the newest demo of the launcher's own programs. A demo
    runs without it, too."""
    if not os.environ.get("PERCH_BIN"):
        try:
            LINK.parent.mkdir(parents=True, exist_ok=True)
            if LINK.is_symlink():
                LINK.unlink()
            LINK.symlink_to(cluster.dir)
        except OSError as error:
            complain(
                f"cannot create the symbolic link {LINK}: {error.strerror}; use the path "
                f"{cluster.dir} instead"
            )
    try:
        yield
    finally:
        with contextlib.suppress(OSError):
            if LINK.readlink() == cluster.dir:
                LINK.unlink()


def print_choices(cluster: Cluster, options: Options) -> None:
    """Say what this demo shows, and how to choose another one."""
    if cluster.engine == "compare":
        say("compare: a leader orders the chain main, and the other nodes mine the chain side")
    if cluster.engine not in ("pow", "bft"):
        other = "mesh" if options.topology == "star" else "star"
        say(f"topology: {options.topology}; also try {LAUNCHER} --topology {other}")


@contextlib.contextmanager
def building_checker(cluster: Cluster) -> Iterator[None]:
    """Build the offline checker while the demo runs. The desk links to it only
    from a clearance, and perch-web serves it without a restart."""
    if not MAY_BUILD or not VERIFIER.is_file():
        yield
        return

    if not CHECKER.is_file():
        say(f"build: the checker follows in a moment; its log is {cluster.log('build')}")
    with open(cluster.log("build"), "w") as log:
        builder = spawn_daemon([*BUILD, "verifier"], log.fileno())
    try:
        yield
    finally:
        with contextlib.suppress(ChildProcessError):  # watch() has collected it
            if os.waitpid(builder, os.WNOHANG)[0] == 0:
                os.killpg(builder, signal.SIGTERM)
                os.waitpid(builder, 0)


def watch(cluster: Cluster, options: Options) -> None:
    """Run the observer until it ends, or a signal comes. Meanwhile, collect the
    processes that other commands stop, so that none stays a zombie."""
    seconds = options.seconds
    directory = LINK if LINK.resolve() == cluster.dir else cluster.dir
    view = spawn(
        [
            *observer(cluster),
            "--directory",
            str(directory).removeprefix(f"{ROOT}/"),
            "--launcher",
            LAUNCHER,
            "--hint",
            export_line(directory),
            "--publisher",
            publisher(cluster)["publish"],
            *(["--seconds", str(seconds)] if seconds else []),
        ],
        *([NO_STDOUT] if options.phone else []),  # the view would hide the QR code
    )
    try:
        while (ended := os.waitpid(-1, os.WNOHANG)[0]) != view:
            if not ended:
                signals.await_child()
    except signals.Interrupted:
        os.kill(view, signal.SIGTERM)
        os.waitpid(view, 0)
        raise
    signals.check()


def finish(cluster: Cluster) -> None:
    """Stop everything. Let a restart that runs now end first, to stop what it
    starts; but stop also without the lock."""
    say("stop: everything")
    signals.ignore()
    with contextlib.ExitStack() as lock:
        with contextlib.suppress(Failure):
            lock.enter_context(locked(cluster.dir, processes.STOP_S))
        processes.stop(cluster, cluster.started())


def demo(options: Options) -> int:
    signals.hold()
    with contextlib.ExitStack() as cleanup:
        if not options.dir:
            options.dir = temporary_directory()
            cleanup.callback(shutil.rmtree, options.dir, ignore_errors=True)
        build("programs" if needs_all_programs(options) else "demo", "desk")
        if why := lack("perch-fleet", "PERCH_EXTRAS"):
            raise Failure(f"{why}. Alternatively, start a cluster without the demo: {LAUNCHER} up")
        add_defaults(options)
        is_new = load(Path(options.dir), options) is None

        with contextlib.ExitStack() as locks:
            cluster = prepare(options, locks)
            cleanup.callback(finish, cluster)
            cleanup.enter_context(linked(cluster))
            start_nodes(cluster)
            if is_new and cluster.engine in ("raft", "compare"):
                let_first_node_lead(cluster)
            start_clients(cluster)
        if is_new:
            set_up(cluster)
        if cluster.islands:
            start_fleets(cluster)

        print_choices(cluster, options)
        say(f"ready: in {cluster.dir}; Ctrl-C stops everything")
        print_next_steps(cluster, options)
        with building_checker(cluster):
            watch(cluster, options)
    return 0
