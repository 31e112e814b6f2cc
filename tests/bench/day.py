#!/usr/bin/python3
"""tests/bench/day.py -- measures how long real programs need for the ledger of
a city's day.

    run/bench.sh catch-up [HOURS [DIR]]

First perch-bench-day writes the chain of HOURS (24). This takes some minutes and
is not measured. The chain stays in DIR for the next run; without DIR, it is
deleted at the end. Then real processes do the following steps on the loopback
network. Each step prints one line of JSON:

    own_log     a node without its index restarts from its log
    restart     the same node is stopped and restarted
    killed      the same node is killed with SIGKILL and restarted
    evaluator   perch-evaluator with an empty directory follows that node
    history     the same, until it answers queries for the history as well
    learner     a node with an empty directory follows it

`seconds` is the time from the start of the process until it answers with the
expected block. `cpu_s` is the CPU time of each process until then. `memory_mb`
is its resident memory: the peak, the anonymous pages, and the pages of files,
which the system can drop. `others_cpu_s` is the CPU time of all other processes
on the machine: if it is high, `seconds` is not reliable. Without a time service,
`own_log` includes the 30 s that a node waits for its clock after a long rest.
PERCH_BIN: directory of the programs.
"""

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import nacl.signing
import zmq

from cluster import BIN, DOUBLES, reserve_ports
from machine import cpu_s, machine_s
from pyclient import Identity, Link, Refused, Wrong, h

MAKER = DOUBLES / "perch-bench-day"
LEADER, LEARNER, EVALUATOR = "the_leader_node", "the_blue_sky", "evaluator"
TIMEOUT_S = 1800
POLL_S = 0.1


def memory_mb(pid):
    """Return the resident memory of a process, in MB."""
    text = Path(f"/proc/{pid}/status").read_text()
    return {
        name: int(re.search(field + r":\s+(\d+)", text).group(1)) // 1024
        for name, field in (("peak", "VmHWM"), ("anonymous", "RssAnon"), ("files", "RssFile"))
    }


class Day:
    def __init__(self, directory):
        self.dir = Path(directory)
        self.started = {}
        self.needs_history = False
        self.context = zmq.Context()

    def path(self, *names):
        return Path(self.dir, *names)

    # ---- files ----

    def make(self, hours):
        """Write the chain, unless it exists from an earlier run."""
        if not self.path("day.json").exists():
            first_port, self.reserved = reserve_ports()
            made = subprocess.run(
                [MAKER, "--hours", str(hours), "--out", self.dir, "--port", str(first_port)],
                check=True,
                stdout=subprocess.PIPE,
            ).stdout
            self.path("day.json").write_bytes(made)
        self.made = json.loads(self.path("day.json").read_text())
        genesis = self.path("genesis.zpl").read_bytes()
        self.network = h(genesis)
        self.endpoints = dict(
            re.findall(
                r"^    (\w+)\n        key = .*\n.*\n        request = \"(.*)\"",
                genesis.decode(),
                re.M,
            )
        )
        last = int(self.endpoints[LEARNER].rsplit(":", 1)[1]) + 3
        self.endpoints[EVALUATOR] = f"tcp://127.0.0.1:{last}"
        if not self.path(EVALUATOR + ".key").exists():
            subprocess.run(
                [BIN / "perch-wallet", "key", "new", "--out", self.path(EVALUATOR + ".key")],
                check=True,
                stdout=subprocess.DEVNULL,
            )

    def key(self, name):
        return bytes.fromhex(
            re.search("public ([0-9a-f]{64})", self.path(name + ".key").read_text()).group(1)
        )

    def delete(self, *names):
        shutil.rmtree(self.path(*names), ignore_errors=True)

    # ---- processes ----

    def start(self, name, program, *options):
        with open(self.path(name + ".log"), "wb") as log:
            self.started[name] = subprocess.Popen(
                [
                    BIN / program,
                    "--genesis",
                    self.path("genesis.zpl"),
                    "--key",
                    self.path(name + ".key"),
                    "--data",
                    self.path(name),
                    *options,
                ],
                stdout=log,
                stderr=log,
                stdin=subprocess.DEVNULL,
            )

    def stop(self, name, how=signal.SIGTERM):
        process = self.started.pop(name)
        process.send_signal(how)
        return process.wait(60)

    def close(self):
        for name in list(self.started):
            self.stop(name, signal.SIGKILL)
        self.context.destroy()

    # ---- queries ----

    def tip(self, name, link):
        """Return (height, hash, state root) of the newest final block
        of a process."""
        if name == EVALUATOR and self.needs_history:
            link.ask("history_query", reservation=b"", wallet=h(b""), port="", after=0)
        if name == EVALUATOR:
            as_of = link.ask("ports_query", skip=0, prefix="")[1]["as_of"]
            return as_of["height"], as_of["hash"], as_of["state_root"]
        head = link.ask("head_query", chain=0, fresh=0)[1]
        return head["final_height"], head["final_hash"], head["state_root"]

    def wait(self, name, height):
        """Wait until a process has this height. Return its tip()."""
        identity = Identity(self.network, nacl.signing.SigningKey.generate().encode())
        end, link = time.monotonic() + TIMEOUT_S, None
        while time.monotonic() < end:
            assert self.started[name].poll() is None, (
                f"{name} has ended: see {self.path(name + '.log')}"
            )
            try:
                link = link or Link(self.context, identity, self.endpoints[name], self.key(name))
                tip = self.tip(name, link)
                if tip[0] >= height:
                    link.close()
                    return tip
            except Refused:
                pass
            except Wrong:  # the process does not listen yet, or is busy
                link = None
            time.sleep(POLL_S)
        raise Wrong(f"{name} is not at {height}")

    def measure(self, what, name, height, program, *options):
        """Start a process, wait until it has this height, and print the
        results. Return its tip()."""
        before = {n: cpu_s(p.pid) for n, p in self.started.items()}
        all_before, own_before = machine_s(), sum(before.values())
        load = os.getloadavg()[0]
        begin = time.monotonic()
        self.start(name, program, *options)
        tip = self.wait(name, height)
        seconds = time.monotonic() - begin
        cpu = {n: cpu_s(p.pid) for n, p in self.started.items()}
        others = machine_s() - all_before - sum(cpu.values()) + own_before
        print(
            json.dumps(
                {
                    "name": what,
                    "seconds": round(seconds, 1),
                    "txs": self.made["txs"],
                    "blocks": tip[0],
                    "tx_per_second": round(self.made["txs"] / seconds),
                    "cpu_s": {n: round(c - before.get(n, 0), 1) for n, c in cpu.items()},
                    "memory_mb": {n: memory_mb(p.pid) for n, p in self.started.items()},
                    "cpus": os.cpu_count(),
                    "load_before": round(load, 1),
                    "others_cpu_s": round(others, 1),
                    "state_root": tip[2].hex()[:16],
                }
            ),
            flush=True,
        )
        return tip

    def follow(self, what, name, height, program, *options):
        self.delete(name)
        tip = self.measure(what, name, height, program, *options)
        expected = self.wait(LEADER, tip[0])
        assert tip == expected, f"{name} is at {tip}, not at {expected}"
        code = self.stop(name)
        assert code == 0, f"{name} ends with {code}: see {self.path(name + '.log')}"

    def run(self):
        self.delete(LEADER, "index")
        # The first block of the leader's new term makes the earlier blocks
        # final. Then the remaining reservations expire, because the day is long
        # over.
        height = self.made["blocks"] + 1
        self.measure("own_log", LEADER, height, "perch-node")
        time.sleep(2)
        height = self.wait(LEADER, height)[0]
        self.stop(LEADER)
        height = self.measure("restart", LEADER, height + 1, "perch-node")[0]
        self.stop(LEADER, signal.SIGKILL)
        height = self.measure("killed", LEADER, height + 1, "perch-node")[0]
        for step in ("evaluator", "history"):
            self.needs_history = step == "history"
            self.follow(
                step, EVALUATOR, height, "perch-evaluator", "--request", self.endpoints[EVALUATOR]
            )
        self.follow("learner", LEARNER, height, "perch-node")
        self.stop(LEADER)


def main():
    hours = int(sys.argv[1]) if len(sys.argv) > 1 else 24
    keep = sys.argv[2] if len(sys.argv) > 2 else None
    directory = keep or tempfile.mkdtemp(prefix="perch-day-")
    Path(directory).mkdir(parents=True, exist_ok=True)
    day = Day(directory)
    try:
        day.make(hours)
        day.run()
    finally:
        day.close()
        if keep is None:
            with contextlib.suppress(OSError):
                shutil.rmtree(directory)


main()
