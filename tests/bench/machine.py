"""tests/bench/machine.py -- runs Perch's nodes and its load for the benchmarks,
and measures processor time.

    with machine.Cluster(nodes=3) as cluster:
        result = cluster.load("--flight", 64, node=cluster.leader)
"""

import concurrent.futures
import contextlib
import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import genesis
from cluster import BIN, reserve_ports

TICKS = os.sysconf("SC_CLK_TCK")
TIMEOUT_S = 300
QUIET = 0.05  # share of a CPU that idle nodes may use


def program(name, programs=BIN):
    """Return a program of the build whose bin is `programs`. Up to release 1.1.0,
    the benchmarks' programs are in bin, too."""
    path = programs.resolve().parent / "tests" / name
    return path if path.exists() else programs / name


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
    while not condition():
        if time.monotonic() > end:
            sys.exit(f"run/bench.sh: not within {TIMEOUT_S} s: {text}")
        time.sleep(pause_s)


def check_alive(process, log_path):
    """End the benchmark with the last lines of a process that has ended."""
    if process.poll() is not None:
        sys.exit(
            f"run/bench.sh: the program of {log_path} has ended with "
            f"{process.returncode}:\n{Path(log_path).read_text()[-2000:]}"
        )


def end_on_signals():
    """Leave all `with` blocks at a signal, so that no process stays behind."""
    signals = signal.SIGINT, signal.SIGTERM, signal.SIGHUP

    def end(number, _):
        for other in signals:  # let nothing disturb the clean-up
            signal.signal(other, signal.SIG_IGN)
        sys.exit(128 + number)

    for number in signals:
        signal.signal(number, end)


def stop(processes):
    """Stop these processes, and wait until they have ended."""
    for process in processes:
        process.terminate()
    for process in processes:
        try:
            process.wait(20)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def cpu_s(pid):
    """Return the processor time of a process, in seconds."""
    return time.clock_gettime(~pid << 3 | 2)  # as clock_getcpuclockid(3)


def memory_mb(pid, field):
    """Return a field of /proc/PID/status, such as VmRSS, in 10^6 bytes."""
    with open(f"/proc/{pid}/status") as file:
        return next(
            int(line.split()[1]) * 1024 / 1e6 for line in file if line.startswith(field + ":")
        )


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


def limits(*only):
    """Measure all limits of this machine, or only one."""
    with tempfile.TemporaryDirectory(prefix="perch-bench-") as directory:
        text = output(program("perch-limits"), directory, *only)
    if not only:
        text += output(program("perch-mining"))
    return [json.loads(line) for line in text.splitlines()]


def busy_limit(name):
    """Measure a limit on all cores at once, as the nodes use them. Two cores of
    a virtual machine can be one real core."""
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        return [found[0] for found in pool.map(limits, [name] * os.cpu_count())]


class Running:
    """Processes with a directory, and with the ports from first_port on. They
    run from start() until the end of `with`. Without `directory`, a temporary
    one is made and deleted."""

    def __init__(self, directory=None):
        self.first_port, self.reserved = reserve_ports()
        self.is_kept = directory is not None
        self.dir = Path(directory or tempfile.mkdtemp(prefix="perch-bench-"))

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        stop(self.running())
        if not self.is_kept:
            shutil.rmtree(self.dir, ignore_errors=True)
        self.reserved.close()

    def path(self, *names):
        return Path(self.dir, *names)


class Cluster(Running):
    """Nodes with an empty ledger. `build` is the directory of all programs that
    talk to them, and `options` are those of each node. The other arguments are
    the fields of genesis.Network."""

    def __init__(self, build=BIN, directory=None, options=(), **network):
        super().__init__(directory)
        self.build = build
        self.options = options
        self.network = genesis.Network(**network)
        self.ports = self.network.ports
        self.nodes = {}
        self.helpers = []  # other processes that end with the nodes
        self.next_window = 0
        self.leader = None

    def running(self):
        return [*self.nodes.values(), *self.helpers]

    def command(self, name, *words):
        return [program(name, self.build), *map(str, words), "--genesis", self.path("genesis.zpl")]

    def server(self, program_name, name, *words):
        """Return the command of a program with its own key and directory."""
        return self.command(
            program_name, *words, "--key", self.path(name + ".key"), "--data", self.path(name)
        )

    def spawn(self, name, command):
        with open(self.path(name + ".log"), "a") as log:
            return subprocess.Popen(command, stdout=log, stderr=log, stdin=subprocess.DEVNULL)

    def log(self, name):
        return self.path(name + ".log").read_text()

    def start_node(self, name, *options):
        self.nodes[name] = self.spawn(
            name, self.server("perch-node", name, *self.options, *options)
        )

    def init_node(self, name):
        output(*self.server("perch-node", name, "init"))

    def start(self):
        for name in genesis.write(self.dir, self.first_port, self.network):
            self.init_node(name)
            self.start_node(name)

    @contextlib.contextmanager
    def evaluator(self):
        """Run an evaluator. Yield its process, and its address for clients."""
        endpoint = genesis.endpoints(self.first_port, len(genesis.NAMES))["request"]
        process = self.spawn(
            "evaluator", self.server("perch-evaluator", "evaluator", "--request", endpoint)
        )
        self.helpers.append(process)
        try:
            yield process, f"{genesis.public_key(self.path('evaluator.key'))}@{endpoint}"
        finally:
            self.helpers.remove(process)
            stop([process])

    def status(self):
        """Return what perch-observer says about each node that is up. The
        benchmark ends if a node has ended."""
        for name, process in self.nodes.items():
            check_alive(process, self.path(name + ".log"))
        text = output(*self.command("perch-observer", "--status", "--json"), check=False)
        nodes = json.loads(text)["nodes"] if text else []
        return {node["name"]: node for node in nodes if node["up"]}

    def find_leader(self):
        nodes = self.status()
        leaders = [name for name in nodes if nodes[name]["role"] == "leader"]
        if self.network.engine == "bft":  # all nodes are equal
            leaders = list(nodes)[:1]
        self.leader = leaders[0] if len(leaders) == 1 else None
        return self.leader and nodes.keys() >= self.nodes.keys()

    def wait_for_leader(self):
        until(self.find_leader, "a leader, and every node up")

    def followers(self):
        return [name for name in self.nodes if name != self.leader]

    def is_quiet(self):
        meter = Meter({"all": [process.pid for process in self.running()]})
        time.sleep(0.5)
        meter.stop()
        return meter.used["all"] <= QUIET * (meter.end - meter.begin)

    def settle(self):
        """Wait until the nodes have finished their work in the background,
        which would slow down the next measurement."""
        until(self.is_quiet, "idle nodes")

    def fill(self, *options, ports=None):
        """Run perch-fill. `ports`: register ports until there are so many."""
        self.wait_for_leader()
        first, self.ports = self.ports, ports or self.ports
        output(
            program("perch-fill", self.build),
            "--network",
            self.dir,
            "--wallets",
            self.network.wallets,
            "--first-port",
            first,
            "--ports",
            self.ports,
            *options,
        )

    def load(self, seconds, *options, node=None, meanwhile=None):
        """Run perch-load. Return its result, with the fields of Meter.costs and
        the processor time of a transaction at the leader and at a follower.
        `per_second` counts all answers, also refusals.

        Each load reserves other windows than those before it, and asks the
        leader unless `node` is given. If there is a function `meanwhile`, the
        load ends when it returns."""
        self.wait_for_leader()
        command = self.command(
            "perch-load",
            "--key",
            self.path("load.key"),
            "--seconds",
            seconds,
            "--ports",
            self.ports,
            "--seed",
            self.next_window,
            "--node",
            node or self.leader,
            *options,
        )
        with subprocess.Popen(
            command, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE
        ) as process:
            try:
                line = process.stderr.readline()
                if "measuring" not in line:
                    sys.exit("run/bench.sh: " + line)
                meter = Meter(
                    {name: [p.pid] for name, p in {**self.nodes, "client": process}.items()}
                )
                if meanwhile:
                    meanwhile()
                    process.send_signal(signal.SIGUSR1)
                result = json.loads(process.stdout.readline() or sys.exit(process.stderr.read()))
                meter.stop()
            finally:
                process.kill()

        # The first window of a load depends on the clock, so leave an hour free.
        self.next_window += (
            result["ops_granted"]
            + result["ops_refused"]
            + 60 * self.ports * len(genesis.PADS)
            + 10000
        )
        count = max(1, result["sent"] - result["lost"])
        followers = [meter.used[name] for name in self.followers() if name in meter.used]
        return {
            **result,
            **meter.costs(count),
            "conflicts": "--conflicts" in options,
            "per_second": count / result["seconds"],
            "leader_us": 1e6 * meter.used[self.leader] / count,
            "follower_us": 1e6 * sum(followers) / count / max(1, len(followers)),
        }


class Distant(Cluster):
    """Nodes whose messages to each other take `delay_ms` in each direction.
    Clients have no delay."""

    def __init__(self, delay_ms, **network):
        super().__init__(options=("--discover", "command"), **network)
        self.delay_ms = delay_ms
        self.names = genesis.NAMES[: self.network.nodes]
        pairs = list(itertools.permutations(self.names, 2))
        # The relay's address for each pair, after the nodes' own ports.
        self.links = {
            pair: f"127.0.0.1:{port}"
            for port, pair in enumerate(pairs, self.first_port + 3 * len(self.names))
        }

    def start(self):
        with open(self.path("links"), "w") as file:
            for (one, other), address in self.links.items():
                peer = genesis.endpoints(self.first_port, self.names.index(other))["peer"]
                print(one, other, address, peer[len("tcp://") :], file=file)
        with open(self.path("rules"), "w") as file:
            print(1, file=file)
            for one, other in itertools.combinations(self.names, 2):
                print("delay", one, other, self.delay_ms, file=file)
        self.helpers.append(self.spawn("relay", [program("perch-relay"), self.dir]))
        super().start()

    def start_node(self, name, *options):
        super().start_node(
            name,
            *options,
            *(
                f"--peer={other}=tcp://{address}"
                for (one, other), address in self.links.items()
                if one == name
            ),
        )


class DistantClients(Cluster):
    """Nodes whose messages to and from clients take `delay_ms` in each
    direction. A relay has the addresses of the genesis. It does not delay
    TCP's own handshake."""

    def __init__(self, delay_ms, **network):
        super().__init__(**network)
        self.delay_ms = delay_ms

    def tcp_ports(self, name):
        endpoints = genesis.endpoints(self.first_port, genesis.NAMES.index(name))
        return {kind: endpoints[kind].rpartition(":")[2] for kind in ("request", "publish")}

    def start(self):
        with open(self.path("links"), "w") as file:
            for name in genesis.NAMES[: self.network.nodes]:
                for port in self.tcp_ports(name).values():
                    print(f"client node 127.0.0.1:{port} 127.0.0.2:{port}", file=file)
        self.path("rules").write_text(f"1\ndelay client node {self.delay_ms}\n")
        self.helpers.append(self.spawn("relay", [program("perch-relay"), self.dir]))
        super().start()

    def start_node(self, name, *options):
        own = (f"--{kind}=tcp://127.0.0.2:{port}" for kind, port in self.tcp_ports(name).items())
        super().start_node(name, *options, *own)


def resident_mb(cluster):
    """Return the memory of the largest node, when all are idle."""
    cluster.wait_for_leader()
    cluster.settle()
    return max(memory_mb(process.pid, "VmRSS") for process in cluster.nodes.values())


class Subscribers:
    """Connections that receive all that a node publishes, until the end of
    `with`."""

    def __init__(self, cluster, count):
        self.process = None
        self.count = count
        self.command = [
            program("perch-subscribe"),
            "--genesis",
            cluster.path("genesis.zpl"),
            "--node",
            cluster.leader,
            "--connections",
            str(count),
        ]

    def __enter__(self):
        if self.count > 0:
            self.process = subprocess.Popen(
                self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE
            )
            if self.process.stdout.readline() != b"connected\n":
                sys.exit("run/bench.sh: perch-subscribe does not connect")

    def __exit__(self, kind, *_):
        if self.process is None:
            return
        out, _ = self.process.communicate()  # ends its standard input
        if kind is None and int(out) == 0:
            sys.exit("run/bench.sh: a subscriber has received nothing")
