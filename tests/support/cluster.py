"""tests/support/cluster.py -- a cluster of real processes for one test.

    with Cluster(nodes=3) as cluster:
        answer = cluster.wallet("alice", "reserve --port haneda --from +1h")

run/cluster.sh starts it in a temporary directory on free ports. At the end of
the test, all processes are stopped and the directory is deleted. If the test
has failed, the end of every log is printed first. No test waits for a fixed
time: until() waits for a condition, with a deadline.
"""

import contextlib
import fcntl
import json
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from shlex import split

import lines

ROOT = Path(__file__).resolve().parents[2]
SCRIPT = ROOT / "run/cluster.sh"
BIN = Path(os.environ.get("PERCH_BIN") or ROOT / "build/release/bin").absolute()
BUILD = BIN.parent
DOUBLES = BIN.resolve().parent / "tests"  # programs and libraries that only tests use
IS_BIN_GIVEN = bool(os.environ.get("PERCH_BIN"))
# With PERCH_BIN, run/cluster.sh installs and builds nothing.
os.environ["PERCH_BIN"] = str(BIN)
LONG = bool(os.environ.get("PERCH_LONG"))
ALL = LONG or os.environ.get("PERCH_LEVEL") == "all"  # try further combinations
EXTRAS = os.environ.get("PERCH_HAS_EXTRAS") != "0"  # the build has services/extras
SANITIZED = os.environ.get("PERCH_BUILD_TYPE") in ("Asan", "Tsan")
POLL_S = 0.05
TIMEOUT_FACTOR = 3  # factor for all timeouts, because the machine may be busy
STALL_S = 5  # a busy machine may stall a process so long
WALLET_S = 120  # default timeout of a wallet
# The options of a small, quick Cluster with each engine
ENGINES = {
    "raft": {},
    "bft": {"nodes": 4},
    "etcd": {},
    "pow": {"interval": "500ms", "bits": "1f010000"},
}


def skip(reason):
    """Skip a test that cannot run here. A script that runs without pytest, such
    as a benchmark, ends with the reason instead."""
    if "conftest" not in sys.modules:
        sys.exit(f"{sys.argv[0]}: {reason}")
    raise unittest.SkipTest(reason)


def needs(program, how):
    """Skip the test if a program is missing. `how` says how to get it."""
    if not shutil.which(program):
        skip(f"there is no {program}; {how}")


def why_no_etcd():
    """Return why the tests have no etcd, or None. Ubuntu 22.04 has 3.3."""
    if not shutil.which("etcd"):
        return "there is no etcd; run/setup.sh etcd installs it"
    if re.match(r"etcd Version: (2|3\.[0-3])\.", run("etcd", "--version")[1]):
        return "this etcd is too old; install 3.4 or newer"
    return None


def needs_etcd():
    if why := why_no_etcd():
        skip(why)


def has_ipv6():
    """True if this machine has the loopback address of IPv6."""
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        return True
    except OSError:
        return False


def until(condition, seconds, text, pause_max=float("inf")):
    """Wait until condition() is true, and return its value. The deadline is
    `seconds` on an idle machine, and TIMEOUT_FACTOR times as long here. Sleep much
    longer than the condition takes to check: many conditions start programs,
    which take CPU time from the processes of the test."""
    end = time.monotonic() + TIMEOUT_FACTOR * seconds
    while True:
        begun = time.monotonic()
        value = condition()
        if value:
            return value
        if time.monotonic() > end:
            raise AssertionError(f"not within {TIMEOUT_FACTOR * seconds:g} s: {text}")
        took = time.monotonic() - begun
        time.sleep(min(pause_max, max(POLL_S, min(10 * took, 0.5), 3 * took)))


def run(*command, seconds=60, **more):
    """Run a command and return (exit code, stdout, stderr). The timeout is
    `seconds` on an idle machine, and TIMEOUT_FACTOR times as long here."""
    done = subprocess.run(
        [str(word) for word in command],
        capture_output=True,
        text=True,
        timeout=TIMEOUT_FACTOR * seconds,
        check=False,
        **more,
    )
    return done.returncode, done.stdout, done.stderr


def set_line(path, line):
    """Write a setting into a file, in place of its old value. A program that
    reads the file at this moment gets either all of the old file or all of
    the new one."""
    with open(path) as file:
        kept = [row for row in file if row.split("=")[0].strip() != line.split("=")[0].strip()]
    with open(f"{path}.new", "w") as file:
        file.writelines([*kept, line + "\n"])
    shutil.copymode(path, f"{path}.new")
    Path(f"{path}.new").replace(path)


def extend_timeouts(directory):
    """Give the wallets of a cluster enough time for a busy machine."""
    for path in list(Path(directory, "wallets").iterdir()):
        set_line(path, f"timeout = {WALLET_S}s")


def npm(where, packages):
    """Install npm packages into a directory, or skip the test."""
    needs("npm", "install Debian's npm")
    try:
        code, _, err = run(
            "npm", "install", "--no-audit", "--no-fund", "--prefix", where, *packages
        )
    except subprocess.TimeoutExpired:
        skip("npm install takes too long")
    if code:
        skip("npm install: " + " ".join(err[-300:].split()))


@contextlib.contextmanager
def made_once(name, make):
    """Yield a folder that make(folder) has filled. The tests of one run/test.sh
    share it, so they must not change it."""
    with tempfile.TemporaryDirectory(prefix="perch-test-") as own:
        place = Path(os.environ.get("PERCH_SHARED") or own)
        folder, done = place / name, place / f"{name}.done"
        with open(place / f"{name}.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not done.exists():
                shutil.rmtree(folder, ignore_errors=True)
                folder.mkdir()
                make(folder)
                done.touch()
        yield folder


def npm_package(name):
    """Return a context with a folder whose node_modules has this package."""
    return made_once(name, lambda folder: npm(folder, [name]))


def processes(directory):
    """Return {id: arguments} of the processes whose arguments
    contain this directory."""
    found = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            arguments = Path(f"/proc/{pid}/cmdline").read_bytes().replace(b"\0", b" ").decode()
            if str(directory) in arguments:
                found[int(pid)] = arguments
        except OSError:
            pass
    return found


def wrap_programs(directory, first_lines):
    """Fill a directory for PERCH_BIN. Each program that first_lines names runs
    this line of sh before it starts."""
    for name in os.listdir(BIN):
        path = Path(directory, name)
        if name not in first_lines:
            os.symlink(BIN / name, path)
            continue
        path.write_text(f'#!/bin/sh\n{first_lines[name]}\nexec "{BIN}/{name}" "$@"\n')
        path.chmod(0o755)


def process_state(pid):
    """Return the letter that ps shows, such as T for a frozen process."""
    return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]


def has_ended(pid):
    """True if a killed process has closed its files. It loses its arguments
    before that, and its main thread can end while another waits for the disk.
    """
    try:
        return process_state(pid) in "ZX" and len(os.listdir(f"/proc/{pid}/task")) <= 1
    except OSError:
        return True


PORTS_EACH = 50  # number of ports for one cluster
# run/cluster.sh alone uses higher ones. Ground stations need 14550, so a
# controller that listens there logs a warning.
PORTS = [first for first in range(10000, 21000, PORTS_EACH) if first != 14550]


def reserve_ports():
    """Reserve fifty free TCP ports; the first one is free for UDP, too. Return
    that one, and a socket: until it is closed, its name keeps other tests from
    taking these ports. A socket that asks for any port gets a higher one."""
    for first in random.sample(PORTS, len(PORTS)):
        name = socket.socket(socket.AF_UNIX)
        try:
            name.bind(f"\x00perch-test-{first}")
            for port in range(first, first + PORTS_EACH):
                with socket.socket() as probe:
                    probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                    probe.bind(("127.0.0.1", port))
            with socket.socket(type=socket.SOCK_DGRAM) as probe:
                probe.bind(("127.0.0.1", first))
            return first, name
        except OSError:
            name.close()
    raise AssertionError(
        f"no {PORTS_EACH} free ports from {PORTS[0]} to {PORTS[-1] + PORTS_EACH - 1}"
    )


def finals(watched):
    """Return (time, answer) of the final answers
    that Cluster.traffic received."""
    return [(at, row) for at, row in list(watched.rows) if row["status"] == "final"]


def wait_finals(watched, count):
    """Wait for `count` more final answers."""
    there = len(finals(watched))
    until(lambda: len(finals(watched)) >= there + count, 60, f"{count} more final answers")


def memory_kb(pid, field="VmRSS"):
    """Return the resident memory of a process; with VmHWM, its peak."""
    return int(re.search(field + r":\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[1])


def print_gap(watched):
    """Print the longest time without a final answer."""
    rows = finals(watched)
    gap = max(b[0] - a[0] for a, b in zip(rows, rows[1:]))
    print(f"{len(rows)} final answers, {gap:.2f} s without one at most")


class Cluster:
    def __init__(self, nodes=3, topology="star", programs=BIN, **options):
        self.programs = programs
        self.first_port, self.ports_name = reserve_ports()
        self.base = Path(tempfile.mkdtemp(prefix="perch-test-"))
        self.dir = self.base / "cluster"
        self.processes = {}
        self.last_port = 0  # the last one that free_ports() has returned
        self.options = ["--nodes", nodes, "--topology", topology, "--port-base", self.first_port]
        for name, value in options.items():
            self.options.append("--" + name.replace("_", "-"))
            if value is not True:
                self.options.append(value)

    def __enter__(self):
        try:
            self.up()
        except BaseException:
            self.__exit__(*sys.exc_info())
            raise
        return self

    def __exit__(self, kind, error, trace):
        if kind is not None:
            with contextlib.suppress(OSError):  # the terminal may be closed
                print(self.log_tails(), file=sys.stderr)
        for name in list(self.processes):
            self.stop(name)
        code, out, err = self.try_script("down")
        left = processes(self.base)
        for pid in left:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        shutil.rmtree(self.base, ignore_errors=True)
        self.ports_name.close()
        if kind is None and (left or code):
            raise AssertionError(f"down left {left}: {code} {out}{err}")

    def log_tails(self):
        """Return the last lines of each log."""
        lines = []
        for path in sorted(self.dir.glob("logs/*")):
            lines += [f"---- {path.name}", *path.read_text(errors="replace").splitlines()[-15:]]
        return "\n".join(lines)

    # ---- run/cluster.sh ----

    def try_script(self, command, *arguments):
        return run(SCRIPT, command, *arguments, "--dir", self.dir)

    def script(self, command, *arguments):
        code, out, err = self.try_script(command, *arguments)
        assert code == 0, f"cluster.sh {command} {arguments} ends with {code}: {out}{err}"
        return out

    def up(self):
        self.printed = self.script("up", *self.options)
        self.json = json.loads((self.dir / "cluster.json").read_text())
        extend_timeouts(self.dir)

    def prevent_elections(self):
        """Restart all, with an election timeout that a busy machine does not reach."""
        for node in self.json["nodes"]:
            self.set_conf(node["name"], "election = 3000")
        self.script("restart", "all")

    def is_running(self, name):
        """True if a process has neither ended, nor is frozen."""
        try:
            pid = self.processes[name].pid if name in self.processes else self.pid(name)
            return process_state(pid) in "RSD"
        except (OSError, ValueError):
            return False

    def status(self):
        """Return the status. The observer calls a node down that is silent for 1 s.
        A node whose process runs gets STALL_S here."""
        end = time.monotonic() + STALL_S
        while True:
            status = self.survey()
            silent = [node["name"] for node in status["nodes"] if not node["up"]]
            if time.monotonic() > end or not any(map(self.is_running, silent)):
                return status

    def survey(self):
        """Return the status, also if no node answers (exit code 3), or if too
        few are up for a final block (exit code 1). An alarm is a failure."""
        code, out, err = run(
            self.programs / "perch-observer",
            "--status",
            "--json",
            "--config",
            self.conf("observer"),
        )
        assert code in (0, 3) or (code == 1 and "ALARM" not in err), (
            f"perch-observer --status ends with {code}: {err}"
        )
        return json.loads(out)

    def cuts(self):
        """Return the pairs of nodes whose link is cut."""
        return json.loads(self.try_script("status", "--json")[1])["cuts"]

    def node(self, name):
        return next(n for n in self.status()["nodes"] if n["name"] == name)

    def chains(self, name):
        """Return the chains of a running node. A busy node may answer only
        the next request."""
        return until(lambda: self.node(name)["chains"], 20, name + " answers")

    def leader(self):
        """Return the name of the leader, or None if there is
        not exactly one."""
        found = [n["name"] for n in self.status()["nodes"] if n["up"] and n["role"] == "leader"]
        return found[0] if len(found) == 1 else None

    def restore(self, names, backup):
        """Kill these nodes, and start them from copies of one backup."""
        self.script("kill", *names)
        for name in names:
            data = self.dir / "data" / name
            shutil.rmtree(data)
            shutil.copytree(backup, data)
            self.run_node(name, "restore")
        self.script("restart", *names)

    def wait_leader(self, seconds=20, but=None):
        def another():
            name = self.leader()
            return name if name != but else None

        return until(another, seconds, "one leader")

    def follower(self):
        """Wait for a leader, and return the name of another node."""
        leader = self.wait_leader()
        return next(node["name"] for node in self.json["nodes"] if node["name"] != leader)

    def agree(self, names=None):
        """True if these nodes (None: all) are up, with the same final block,
        height and state root."""
        seen = set()
        for node in self.status()["nodes"]:
            if names and node["name"] not in names:
                continue
            if not node["up"] or not node["chains"]:
                return False
            chain = node["chains"][0]
            seen.add(
                (chain["final_height"], chain["final_hash"], chain["height"], chain["state_root"])
            )
        return len(seen) == 1

    def wait_agreement(self, seconds=30, names=None):
        until(lambda: self.agree(names), seconds, "one ledger on every node")

    def wait_final(self, height):
        """Wait until this block is final at each node that runs."""

        def is_final():
            chains = [node["chains"] for node in self.status()["nodes"] if node["up"]]
            return all(each and each[0]["final_height"] >= height for each in chains)

        until(is_final, 30, f"final block {height} at each node")

    def start(self, name, *command):
        """Start a process beside those of run/cluster.sh. It is stopped at the
        end of the test."""
        with open(self.dir / "logs" / f"{name}.log", "a") as log:
            self.processes[name] = subprocess.Popen(
                command, stdout=log, stderr=log, stdin=subprocess.DEVNULL
            )

    def stop(self, name):
        process = self.processes.pop(name)
        process.terminate()
        process.wait(TIMEOUT_FACTOR * 20)

    def free_ports(self, count, kind=socket.SOCK_STREAM):
        """Return the first of `count` consecutive free ports that belong
        to this cluster. Take them in turn: a port that an earlier call has
        returned looks free until its program has started."""
        firsts = range(
            self.first_port + 3 * len(self.json["nodes"]) + 3,
            self.first_port + PORTS_EACH - count + 1,
        )
        for first in sorted(firsts, key=lambda port: port <= self.last_port):
            with contextlib.ExitStack() as stack:
                try:
                    for port in range(first, first + count):
                        probe = stack.enter_context(socket.socket(type=kind))
                        probe.bind(("127.0.0.1", port))
                    self.last_port = first + count - 1
                    return first
                except OSError:
                    pass
        raise AssertionError(f"no {count} free ports")

    def pid(self, name):
        return int((self.dir / "pids" / name).read_text())

    def conf(self, name):
        return self.dir / "conf" / f"{name}.conf"

    def try_node(self, name, *words):
        """Run a command of perch-node. Return (exit code, stdout, stderr)."""
        return run(self.programs / "perch-node", *words, "--config", self.conf(name))

    def run_node(self, name, *words):
        code, out, err = self.try_node(name, *words)
        assert code == 0, out + err

    def set_conf(self, name, line):
        """Write a setting of a node, in place of its old value. The node reads
        it at its next start."""
        set_line(self.conf(name), line)

    def log(self, name):
        path = self.dir / "logs" / f"{name}.log"
        return path.read_text(errors="replace")

    def log_rows(self, name, **fields):
        """Return the JSON lines of a log that have these fields. The last line
        may be half written."""
        rows = [json.loads(row) for row in self.log(name).split("\n")[:-1] if row.startswith("{")]
        return [r for r in rows if all(r.get(k) == fields[k] for k in fields)]

    def wait_rows(self, name, seconds=30, count=1, **fields):
        until(lambda: len(self.log_rows(name, **fields)) >= count, seconds, f"{name} says {fields}")
        return self.log_rows(name, **fields)

    # ---- wallets ----

    def wallet_conf(self, name):
        return self.dir / "wallets" / f"{name}.conf"

    def public_key(self, name):
        return re.search(
            "public ([0-9a-f]{64})", (self.dir / "keys" / f"{name}.key").read_text()
        ).group(1)

    def seed(self, name):
        return bytes.fromhex(
            re.search(r"seed (\w{64})", (self.dir / "keys" / f"{name}.key").read_text())[1]
        )

    def new_wallet(self, name):
        """Create a wallet with a new key, and otherwise with alice's settings.
        Return the public key."""
        path = self.dir / "keys" / f"{name}.key"
        code, _, err = run(self.programs / "perch-wallet", "key", "new", "--out", path)
        assert code == 0, err
        shutil.copy(self.wallet_conf("alice"), self.wallet_conf(name))
        set_line(self.wallet_conf(name), f'key = "{path}"')
        return self.public_key(name)

    def add_device(self, company, name, role, until=None):
        """Make a new wallet a device of `company`, with `name` as its label.
        It has keys/NAME.key, and its settings are both in wallets/NAME.conf and
        conf/NAME.conf. `until` is a time as the wallet takes it. Return the key."""
        key = self.new_wallet(name)
        shutil.copy(self.wallet_conf(name), self.conf(name))
        request = self.wallet(name, "request-device", "--company", company)["request"]
        added = self.wallet(
            "alice",
            "add-device",
            request,
            *("--role", role, "--until", until or "never", "--label", name),
            *("--key", self.dir / "keys" / f"{company}.key"),
        )
        self.wait_final(added["height"])
        return key

    def wallet_words(self, name, command, *arguments):
        """Return a command line of perch-wallet --json. `command` is split into
        words as by a shell. Each further argument, such as a path, is one word."""
        first, *rest = split(command)
        options = "--config", self.wallet_conf(name), "--json"
        return self.programs / "perch-wallet", first, *options, *rest, *arguments

    def try_wallet(self, name, command, *arguments):
        """Run perch-wallet --json. Return (exit code, stdout, stderr)."""
        return run(*self.wallet_words(name, command, *arguments))

    def try_json(self, name, command, *arguments):
        """Run perch-wallet --json. Return (exit code, the printed object)."""
        code, out, err = self.try_wallet(name, command, *arguments)
        try:
            return code, json.loads(out)
        except ValueError:
            raise AssertionError(
                f"perch-wallet {command} {arguments} ends with {code}: {out}{err}"
            ) from None

    def wallet(self, name, command, *arguments, code=0):
        """Run perch-wallet --json. Return the printed object. The exit code
        must be `code`."""
        got, row = self.try_json(name, command, *arguments)
        assert got == code, f"perch-wallet {command} {arguments} ends with {got}, not {code}: {row}"
        return row

    def lines(self, name, command, *arguments):
        """Run a command of perch-wallet that goes on until it is
        stopped. Return lines.Lines."""
        return lines.Lines(*self.wallet_words(name, command, *arguments))

    def traffic(self, rate):
        """Start reservations by alice and bob, `rate` per second. Each line is
        the result of one."""
        return lines.Lines(
            self.programs / "perch-traffic",
            "--config",
            self.wallet_conf("alice"),
            *split(f"--rate {rate} --seed {random.randrange(1 << 31)}"),
            "--other",
            self.dir / "keys/bob.key",
        )

    def ledger(self, height):
        """Return {transaction id: height} for all final blocks up to this
        height, and maybe some more. A wallet reads and verifies them. No
        transaction may be there twice."""
        found = {}
        with self.lines("alice", "watch", "--height", 1) as watched:
            until(
                lambda: watched.rows and watched.rows[-1][1]["height"] >= height,
                60,
                f"final block {height}",
            )
        rows = [row for _, row in watched.rows]
        for row in rows:
            assert "id" not in row or found.setdefault(row["id"], row["height"]) == row["height"], (
                f"twice in the ledger: {row}"
            )
        blocks = [row for row in rows if "hash" in row]
        assert all(
            after["parent"] == before["hash"] and after["height"] == before["height"] + 1
            for before, after in zip(blocks, blocks[1:])
        ), f"watch has left out a block: {blocks}"
        return found

    def expect_all(self, rows):
        """Each of these final answers must be in the ledger, at its height."""
        ledger = self.ledger(max(row["height"] for row in rows))
        gone = [row for row in rows if ledger.get(row["id"]) != row["height"]]
        assert not gone, f"{len(gone)} of {len(rows)} are acknowledged, and not there: {gone[:3]}"

    def wallet_rows(self, name, command, *arguments):
        """Run perch-wallet --json. Return all objects that it prints."""
        code, out, err = self.try_wallet(name, command, *arguments)
        assert code == 0, f"perch-wallet {command} {arguments} ends with {code}: {out}{err}"
        return [json.loads(row) for row in out.splitlines()]
