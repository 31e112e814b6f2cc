"""tests/bench/machine.py -- runs programs for the benchmarks, and measures
processor time and memory.
"""

import argparse
import contextlib
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

from cluster import BIN, memory_kb

TICKS = os.sysconf("SC_CLK_TCK")
TIMEOUT_S = 300


def program(name, programs=BIN):
    """Return a program of the benchmarks or of the product, in the build whose bin
    is `programs`."""
    path = programs.resolve().parent / "tests" / name
    return path if path.exists() else programs / name


def refuse_quick_build(programs):
    """End the benchmark if these programs were compiled with -O1."""
    build = programs.resolve().parent
    if (build / "QUICK").exists():
        sys.exit(f"run/bench.sh: {build} is a quick build; run `run/build.sh bench` for it")


def checkout(text):
    """Return the path of another built checkout, as the type of an argument."""
    if not program("perch-load", Path(text, "build/release/bin")).exists():
        raise argparse.ArgumentTypeError(
            f"{text} has no perch-load in build/release; name a checkout of Perch, and run "
            "`run/build.sh bench` there"
        )
    refuse_quick_build(Path(text, "build/release/bin"))
    return Path(text).resolve()


def as_root():
    """Return the words that let a command see the sockets of its own children.

    Perch's programs forbid core dumps, so `ss` names them only for root. An ordinary
    user becomes root of a new user namespace."""
    return ["unshare", "--map-root-user"] * (os.geteuid() != 0)


def output(*command, check=True):
    """Run a command, and return what it prints. If it fails and `check` is set,
    the benchmark ends with its error message."""
    done = subprocess.run(
        [str(word) for word in command], text=True, capture_output=True, check=False
    )
    if done.returncode and check:
        sys.exit(
            f"run/bench.sh: {' '.join(map(str, command))} ends with "
            f"{done.returncode}: {done.stdout[-2000:]}{done.stderr[-2000:]}"
        )
    return done.stdout


def until(condition, text, pause_s=0.05):
    end = time.monotonic() + TIMEOUT_S
    while not (value := condition()):
        if time.monotonic() > end:
            sys.exit(f"run/bench.sh: not within {TIMEOUT_S} s: {text}")
        time.sleep(pause_s)
    return value


def end_on_signals():
    """Leave all `with` blocks at a signal, so that no process stays behind."""
    signals = signal.SIGINT, signal.SIGTERM, signal.SIGHUP

    def end(number, _):
        for other in signals:  # let nothing disturb the clean-up
            signal.signal(other, signal.SIG_IGN)
        sys.exit(128 + number)

    for number in signals:
        signal.signal(number, end)


def cpu_s(pid):
    """Return the processor time of a process, in seconds."""
    return time.clock_gettime(~pid << 3 | 2)  # as clock_getcpuclockid(3)


def memory_mb(pid, field):
    """Return a field of /proc/PID/status, such as VmRSS, in 10^6 bytes."""
    return memory_kb(pid, field) * 1024 / 1e6


class Meter:
    """Measures the processor time of groups of processes, from its creation to
    stop(). `groups` has a list of process ids for each name."""

    def __init__(self, groups):
        self.before = {name: self.read(pids) for name, pids in groups.items()}
        self.machine_before = machine_s()
        self.begin = time.time()

    @staticmethod
    def read(pids):
        """Return the time of each process that still exists."""
        times = {}
        for pid in pids:
            with contextlib.suppress(OSError):
                times[pid] = cpu_s(pid)
        return times

    def stop(self):
        """Set `used`, the seconds of each group, and `others`, the share of the
        CPUs that other programs took."""
        self.end = time.time()
        machine = machine_s() - self.machine_before
        self.used = {
            name: sum(now - before[pid] for pid, now in self.read(before).items())
            for name, before in self.before.items()
        }
        self.others = (
            max(0, machine - sum(self.used.values())) / (self.end - self.begin) / os.cpu_count()
        )

    def costs(self, requests):
        """Return the processor time of a request in microseconds: at the group
        "client", and at the busiest of the others."""
        each = {name: 1e6 * used / max(1, requests) for name, used in self.used.items()}
        return {
            "client_us": each.pop("client"),
            "busiest_us": max(each.values()),
            "others": self.others,
        }


@contextlib.contextmanager
def real_time():
    """Give real-time priority to all processes that start within `with`, if
    this user may. Other programs then disturb a measurement less."""
    with contextlib.suppress(PermissionError):
        os.sched_setscheduler(0, os.SCHED_RR, os.sched_param(1))
    try:
        yield
    finally:
        if os.sched_getscheduler(0) == os.SCHED_RR:
            os.sched_setscheduler(0, os.SCHED_OTHER, os.sched_param(0))


def machine_s():
    """Return how long all CPUs have worked, in seconds. This includes the time
    that the hypervisor gave to other machines."""
    with open("/proc/stat") as file:
        ticks = [int(field) for field in file.readline().split()[1:]]
    return (sum(ticks[:8]) - ticks[3] - ticks[4]) / TICKS
