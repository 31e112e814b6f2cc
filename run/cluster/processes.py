"""run/cluster/processes.py -- starts, finds and stops a cluster's processes.

DIR/pids/NAME holds the id of a process. Linux gives the id to another process
once that one has ended, so no signal is sent before /proc has confirmed it.
"""

import contextlib
import os
import signal
import time
from collections.abc import Iterable
from pathlib import Path

import signals
from console import complain
from installation import BIN, HELPERS
from layout import FLEETS, PILOTS, Cluster, Files, page_address, setting, write, writing
from programs import Command, spawn_daemon

READY_S = 60  # timeout for a new cluster to accept transactions
STOP_S = 10  # timeout for a process to stop; then it is killed


def proc(pid: int, name: str) -> str:
    """Return a file of /proc/PID, or nothing if the process is gone."""
    try:
        with open(f"/proc/{pid}/{name}", "rb") as file:
            return os.fsdecode(file.read())
    except OSError:
        return ""


def arguments_of(pid: int) -> list[str]:
    """Return the command line of a process, or nothing if it has ended.

    Read cmdline, not exe: nodes forbid core dumps, so only root can read their
    exe. A node that restarts itself has no arguments for an instant, although
    it has memory: read again.
    """
    while not (line := proc(pid, "cmdline")):
        if proc(pid, "statm").partition(" ")[0] in ("", "0"):
            return []
    return line.split("\0")


class Process:
    """A process. Its start time tells it from a later one with the same id."""

    def __init__(self, pid: int) -> None:
        self.pid = pid
        self.started = self.stat()[1]

    def stat(self) -> tuple[str, str]:
        """Return the state and the start time of whatever has the id now."""
        fields = proc(self.pid, "stat").rpartition(")")[2].split()
        return (fields[0], fields[19]) if fields else ("", "")

    def has_ended(self) -> bool:
        """True if the process has closed its sockets and files. It may still be
        a zombie. Its main thread can end while another waits for the disk."""
        state, started = self.stat()
        if not state or started != self.started:
            return True
        try:
            return state == "Z" and len(os.listdir(f"/proc/{self.pid}/task")) <= 1
        except OSError:
            return True

    def send(self, number: int) -> None:
        if not self.has_ended():
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, number)


def find(cluster: Files, name: str) -> Process | None:
    """Return a process if it still runs a Perch program on files of this
    cluster."""
    try:
        process = Process(int(cluster.pid_file(name).read_text()))
    except (OSError, ValueError):
        return None
    arguments = arguments_of(process.pid)
    if (
        arguments
        and "perch-" in arguments[0]
        and any(f"{cluster.dir}/" in argument for argument in arguments)
    ):
        return process
    return None


def last_lines(log: Path, count: int) -> str:
    """Return the end of a log, which may be large."""
    try:
        with open(log, "rb") as file:
            file.seek(max(0, file.seek(0, os.SEEK_END) - 65536))
            return os.fsdecode(b"\n".join(file.read().splitlines()[-count:]))
    except OSError as error:
        return f"{log}: {error.strerror}"


def command_of(cluster: Cluster, name: str) -> Command:
    """Return the command line of a process. The broker, etcd and tls run
    through links whose names begin with perch-, so that find() accepts them."""
    config = ("--config", cluster.conf(name))
    if name in cluster.nodes:
        return [BIN / "perch-node", *config]
    if name in cluster.ports:
        return [BIN / "perch-controller", "--json", *config]
    if name in PILOTS:
        return [BIN / "perch-wallet", "fly", *config]
    if name in FLEETS:
        return [HELPERS / "perch-fleet", *config]
    if name == "traffic":
        seed = int.from_bytes(os.urandom(2), "big")
        return [HELPERS / "perch-traffic", "--seed", str(seed), *config]
    if name == "docks":
        return [BIN / "perch-ports", *config]
    if name == "relay":
        return [HELPERS / "perch-relay", f"{cluster.dir}/relay/"]
    if name == "broker":
        return [cluster.dir / "mqtt/perch-broker", "-c", cluster.conf(name)]
    if name == "tls":
        script = Path(__file__).with_name("tls.py")
        return [cluster.dir / "tls/perch-tls", "-IBS", script, cluster.conf(name)]
    if name == "etcd":
        url = f"http://127.0.0.1:{cluster.server_port('etcd')}"
        return [
            cluster.dir / "etcd/perch-etcd",
            "--data-dir",
            cluster.dir / "etcd/data",
            "--listen-client-urls",
            url,
            "--advertise-client-urls",
            url,
            "--listen-peer-urls",
            "http://127.0.0.1:0",
            "--auto-compaction-retention",
            "5m",
        ]
    return [BIN / f"perch-{name}", *config]


def launch(cluster: Cluster, name: str) -> None:
    """Start a process, and wait until find() accepts it or it has ended. No
    signal interrupts this, because stop() could not find the process earlier.
    """
    command = command_of(cluster, name)
    with open(cluster.log(name), "ab") as log:
        try:
            process = Process(spawn_daemon(command, log.fileno()))
        except OSError as error:
            # Report this like a program that ends at once.
            log.write(os.fsencode(f"{command[0]}: {error.strerror}\n"))
            write(cluster.pid_file(name))
            return

    try:
        write(cluster.pid_file(name), str(process.pid))
    except OSError:
        process.send(signal.SIGKILL)
        os.waitpid(process.pid, 0)
        raise
    while not find(cluster, name) and not process.has_ended():
        time.sleep(0.001)


def await_port(cluster: Cluster, name: str, port: int, host: str = "127.0.0.1") -> None:
    """Wait until a process listens at this port, or has ended."""
    import socket  # only few commands need it, and it is slow to load

    for _ in signals.attempts(READY_S):
        with contextlib.suppress(OSError):
            socket.create_connection((host.strip("[]"), port), 1).close()
            return
        if not find(cluster, name):
            return


def start(cluster: Cluster, names: Iterable[str]) -> None:
    """Start those of these processes that do not run, in this order. Wait for
    each server until it listens; etcd does so when it has elected a leader."""
    signals.hold()
    for name in names:
        if find(cluster, name):
            continue
        with writing(cluster.dir):
            launch(cluster, name)
        signals.check()

        if name == "web":
            host, port = page_address(cluster)
            await_port(cluster, name, port, host)
        elif name == "tls":
            host = setting(cluster, name, "listen").partition(":")[0]
            await_port(cluster, name, cluster.server_port("tls"), host)
        elif name == "airway":
            await_port(cluster, name, cluster.airway_port)
        elif name == "broker":
            await_port(cluster, name, cluster.server_port("mqtt"))
        elif name == "etcd":
            await_port(cluster, name, cluster.server_port("etcd"))


def stop(cluster: Files, names: list[str], number: int = signal.SIGTERM) -> None:
    """Send a signal to processes, and wait until they have ended. Kill those
    that still run after STOP_S seconds."""
    deadline = time.monotonic() + STOP_S
    running = {name: process for name in names if (process := find(cluster, name))}
    for process in running.values():
        process.send(number)

    for name, process in running.items():
        killed = False
        while not process.has_ended():
            if not killed and time.monotonic() > deadline:
                process.send(signal.SIGKILL)
                killed = True
                complain(
                    f"{name} did not stop in {STOP_S} s and was killed; see {cluster.log(name)}"
                )
            time.sleep(0.005)

    for name in names:
        with contextlib.suppress(OSError):  # find() ignores a stale file
            cluster.pid_file(name).unlink()
