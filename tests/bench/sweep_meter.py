"""tests/bench/sweep_meter.py -- measures the cost of one call, for sweep.py.

The client reaches all servers through a relay on another loopback address, which counts
bytes and round trips. via.c sends a program's connections there.
"""

import contextlib
import ctypes
import os
import re
import selectors
import signal
import socket
import subprocess
import tempfile
import threading
import time
from pathlib import Path

import machine

VIA = 130  # the relay listens on 127.0.0.130
PR_SET_CHILD_SUBREAPER = 36
# A child of this process would report this process's memory as its own peak. So setsid
# forks the program, which this process then adopts. The shell waits for the start signal.
LAUNCHER = "setsid", "-f", "sh", "-c", 'echo $$; read -r _; exec "$@"', "sh"


class Failed(Exception):
    """A call has not returned what it should."""


class Relay(threading.Thread):
    """Forwards TCP ports within `with`. A round trip begins whenever the client sends
    after it has received something. That is an upper bound if requests overlap."""

    def __init__(self, ports):
        super().__init__(daemon=True)
        self.selector, self.is_done = selectors.DefaultSelector(), False
        self.trips, self.bytes, self.has_received = 0, 0, True
        for port in ports:
            self.selector.register(socket.create_server((f"127.0.0.{VIA}", port)), 1)

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.is_done = True
        self.join()
        for key in list(self.selector.get_map().values()):
            key.fileobj.close()
        self.selector.close()

    def run(self):
        while not self.is_done:
            for key, _ in self.selector.select(0.02):
                if key.fileobj.fileno() >= 0:
                    self.forward(key.fileobj, *key.data) if key.data else self.accept(key.fileobj)

    def accept(self, listener):
        near = listener.accept()[0]
        try:
            far = socket.create_connection(("127.0.0.1", listener.getsockname()[1]))
        except OSError:
            near.close()
            return
        for source, sink in (near, far), (far, near):
            source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            source.settimeout(60)
            self.selector.register(source, selectors.EVENT_READ, (sink, source is near))

    def forward(self, source, sink, is_request):
        with contextlib.suppress(OSError):
            if data := source.recv(1 << 20):
                self.bytes += len(data)
                self.trips += is_request and self.has_received
                self.has_received = not is_request
                sink.sendall(data)
                return
        for end in source, sink:
            self.selector.unregister(end)
            end.close()


class Meter:
    """Measures the servers and the relay from its creation to result()."""

    def __init__(self, pids, relay):
        self.pids, self.relay = pids, relay
        self.settle()
        for pid in pids:
            with contextlib.suppress(PermissionError):  # only root can reset a peak
                Path(f"/proc/{pid}/clear_refs").write_text("5")
        relay.trips, relay.bytes, relay.has_received = 0, 0, True
        self.peaks, self.cpu_s, self.begin = self.read_peaks(), self.read_cpu(), time.monotonic()

    def read_cpu(self):
        return sum(map(machine.cpu_s, self.pids))

    def read_peaks(self):
        return [machine.memory_mb(pid, "VmHWM") for pid in self.pids]

    def settle(self):
        """Wait until the servers are idle, or for 10 s. They execute a block after the
        client has its receipt."""
        for _ in range(1000):
            before = self.read_cpu()
            time.sleep(0.01)
            if self.read_cpu() - before < 0.0005:
                return

    def result(self, **client):
        costs = {"elapsed_ms": 1000 * (time.monotonic() - self.begin)}
        costs |= {"trips": self.relay.trips, "kb": self.relay.bytes / 1000}
        self.settle()
        rises = [now - before for now, before in zip(self.read_peaks(), self.peaks)]
        servers_ms = 1000 * (self.read_cpu() - self.cpu_s)
        return {**costs, **client, "servers_ms": servers_ms, "servers_mb": max([0, *rises])}


class Program:
    """A measured process, which is killed after `timeout_s` or at the end of `with`."""

    def __init__(self, command, environment, timeout_s):
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
        via = {"LD_PRELOAD": str(machine.program("libperch-via.so")), "PERCH_VIA": str(VIA)}
        self.errors, self.usage, self.is_late = tempfile.TemporaryFile(), None, False
        self.launcher = subprocess.Popen(
            [*LAUNCHER, *map(str, command)],
            env=os.environ | via | {"LC_ALL": "C.UTF-8"} | environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=self.errors,
        )
        self.output = self.launcher.stdout
        self.pid = int(self.output.readline())
        self.launcher.wait()
        self.timer = threading.Timer(timeout_s, self.time_out)
        self.timer.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.wait(signal.SIGKILL)
        for file in self.launcher.stdin, self.output, self.errors:
            file.close()

    def time_out(self):
        self.is_late = True
        os.kill(self.pid, signal.SIGKILL)

    def proceed(self):
        """Send the line for which the program waits."""
        os.write(self.launcher.stdin.fileno(), b"\n")

    def has_ended(self):
        return bool(os.waitid(os.P_PID, self.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT))

    def wait(self, stopping=None):
        """Send the signal `stopping`, if any. Return the exit code."""
        if self.usage is None:
            if stopping:
                os.kill(self.pid, stopping)
            os.waitid(os.P_PID, self.pid, os.WEXITED | os.WNOWAIT)
            self.timer.cancel()
            _, self.status, self.usage = os.wait4(self.pid, 0)
        return os.waitstatus_to_exitcode(self.status)

    def failure(self, output=b""):
        code = self.wait(signal.SIGKILL)
        self.errors.seek(0)
        text = (output[-300:] + self.errors.read()[-300:]).decode(errors="replace")
        return Failed(f"{'timed out' if self.is_late else f'exit code {code}'}: {text}")


def check(output, pattern, count):
    if (found := len(re.findall(pattern.encode(), output))) < count:
        raise Failed(f"{found} of {count} matches of {pattern!r} in {output[:200]!r}")


def run_client(program, start_meter, pattern, count, is_stream, is_library):
    """Return the costs and the output of a client. A library's program first connects,
    which is not measured."""
    if is_library:
        program.proceed()
        if not program.output.readline():
            raise program.failure()
    meter, before_s, lines, found = start_meter(), machine.cpu_s(program.pid), [], 0
    program.proceed()
    if is_stream:
        while found < count and (line := program.output.readline()):
            found += len(re.findall(pattern.encode(), line))
            lines.append(line)
        output = b"".join(lines)
        if found < count:
            raise program.failure(output)
        program.wait(signal.SIGKILL)
    else:
        output = program.output.read()
        if program.wait():
            raise program.failure(output)
    used_s = program.usage.ru_utime + program.usage.ru_stime - before_s
    peak_mb = program.usage.ru_maxrss * 1024 / 1e6
    return meter.result(client_ms=1000 * used_s, client_mb=peak_mb), output


def run_server(program, start_meter, is_ready):
    """Return the costs of a server until it is ready, and stop it."""
    meter, pause_s = start_meter(), 0.02
    program.proceed()
    while True:
        time.sleep(pause_s)
        pause_s = min(1, 1.5 * pause_s)
        if program.has_ended():
            raise program.failure()
        if is_ready():
            break
    used_s, peak_mb = machine.cpu_s(program.pid), machine.memory_mb(program.pid, "VmHWM")
    costs = meter.result(client_ms=1000 * used_s, client_mb=peak_mb)
    if program.wait(signal.SIGTERM):
        raise program.failure()
    return costs
