"""run/cluster/demo.py -- run/cluster.sh without a command: builds Perch, starts
a cluster with everything that can be watched, and shows it until Ctrl-C."""

import contextlib
import os
import shutil
import signal
import tempfile
from pathlib import Path

import processes
import signals
from console import Failure, complain, say
from layout import Cluster, load, locked
from lookup import observer
from options import Options
from programs import BIN, NO_STDERR, NO_STDOUT, capture, spawn
from up import build, lack, prepare, print_next_steps, start_all

# Settings of the ports, so that the booking desk has some to show. Each port has
# a pad that is always open, because a demo runs at any hour.
POLICIES = (
    ("kansai", "set-local-time", "--zone", "+09:00"),
    ("haneda", "set-local-time", "--zone", "+09:00"),
    ("naha", "set-local-time", "--zone", "+09:00"),
    ("kansai", "set-hours", "--pad", "C", "--open", "07:00-21:00"),
    ("kansai", "set-price", "--name", "base", "--currency", "JPY", "--price", "500 + 20 * length"),
)


def set_policies(cluster: Cluster) -> None:
    """Give the ports of a new demo their settings. It runs without them, too."""
    for port, command, *words in POLICIES:
        code, _ = capture(
            [
                BIN / "perch-wallet",
                command,
                "--port",
                port,
                *words,
                "--wait",
                "received",
                "--config",
                cluster.wallet(port),
            ],
            NO_STDERR,
        )
        if code != 0:
            complain(f"perch-wallet {command} has failed for {port}; the demo goes on without it")


def temporary_directory() -> str:
    parent = os.environ.get("TMPDIR") or "/tmp"
    try:
        return tempfile.mkdtemp(prefix="perch-demo-", dir=parent)
    except OSError as error:
        raise Failure(
            f"no temporary directory in {parent}: {error.strerror}; set TMPDIR, or use --dir"
        ) from None


def add_defaults(options: Options) -> None:
    """Turn on what a demo has and `up` has not."""
    existing = load(Path(options.dir), options)
    engine = existing.engine if existing else options.engine or "raft"
    options.chaos = True
    if no_page := lack("perch-web", "PERCH_WEB"):
        say(f"no page: {no_page}")
    else:
        options.web = True
    if options.traffic is None:
        options.traffic = 2
    if engine in ("raft", "bft", "etcd"):
        options.controllers = options.controllers or "sim"
    options.faults = options.faults or "goaround=200,lost=100,overstay=50"


def watch(cluster: Cluster, options: Options) -> None:
    """Run the observer until it ends, or a signal comes. Meanwhile, collect the
    processes that other commands stop, so that none stays a zombie."""
    seconds = options.seconds
    view = spawn(
        [
            *observer(cluster),
            "--directory",
            cluster.dir,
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
        build(programs=True, verifier=True)
        add_defaults(options)
        is_new = load(Path(options.dir), options) is None

        with contextlib.ExitStack() as locks:
            cluster = prepare(options, locks)
            cleanup.callback(finish, cluster)
            start_all(cluster)
        if is_new:
            set_policies(cluster)

        say(f"ready: in {cluster.dir}; Ctrl-C stops everything")
        print_next_steps(cluster, options)
        watch(cluster, options)
    return 0
