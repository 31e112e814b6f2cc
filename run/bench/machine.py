"""run/bench/machine.py -- runs Perch's nodes and its load for the benchmarks,
and measures processor time.

    with machine.Cluster(3) as cluster:
        result = cluster.load("--flight", 64, node=cluster.leader)
"""
import concurrent.futures
import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time

sys.path.insert(0, os.path.join(os.path.dirname(
    os.path.abspath(__file__)), "..", "..", "tests", "support"))
from cluster import BIN, ROOT, reserve_ports  # noqa: E402

TICKS = os.sysconf("SC_CLK_TCK")
START_S = 60  # timeout for the start of a cluster


def program(name):
    return os.path.join(BIN, name)


def output(*command):
    """Run a command, and return what it prints. If it fails, the benchmark
    ends with its error message."""
    done = subprocess.run([str(word) for word in command], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                          check=False)
    if done.returncode:
        sys.exit("run/bench.sh: %s ends with %d: %s%s" % (
            " ".join(map(str, command)), done.returncode, done.stdout[-2000:],
            done.stderr[-2000:]))
    return done.stdout


def until(condition, text):
    end = time.monotonic() + START_S
    while not condition():
        if time.monotonic() > end:
            sys.exit("run/bench.sh: not within %d s: %s" % (START_S, text))
        time.sleep(0.05)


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
    with open("/proc/%d/stat" % pid) as file:
        fields = file.read().rsplit(") ", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / TICKS


def own_mb(pid):
    """Return the memory of a process, without the files that it maps."""
    with open("/proc/%d/status" % pid) as file:
        return next(int(line.split()[1]) * 1024 / 1e6 for line in file
                    if line.startswith("RssAnon:"))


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
        n = [int(field) for field in file.readline().split()[1:]]
    return (sum(n[:8]) - n[3] - n[4]) / TICKS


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
    """Processes with a temporary directory, and with the ports from first_port
    on. They run from start() until the end of `with`."""

    def __init__(self):
        self.first_port, self.reserved = reserve_ports()
        self.dir = tempfile.mkdtemp(prefix="perch-bench-")

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        stop(self.running())
        shutil.rmtree(self.dir, ignore_errors=True)
        self.reserved.close()

    def path(self, name):
        return os.path.join(self.dir, name)


class Cluster(Running):
    """Nodes with an empty ledger. `build`: the directory of perch-node."""

    def __init__(self, nodes, wallets=64, engine="raft", max_faulty=0,
                 build=BIN):
        super().__init__()
        self.program = os.path.join(build, "perch-node")
        self.engine = engine
        self.nodes = {}
        self.seed = 0
        self.leader = None
        self.settings = nodes, wallets, max_faulty, engine

    def running(self):
        return self.nodes.values()

    def start(self):
        names = output(sys.executable, os.path.join(
            ROOT, "run", "bench", "genesis.py"), self.dir, self.first_port,
            *self.settings).split()
        for name in names:
            options = ["--genesis", self.path("genesis.zpl"), "--key",
                       self.path(name + ".key"), "--data", self.path(name)]
            output(self.program, "init", *options)
            with open(self.path(name + ".log"), "w") as log:
                self.nodes[name] = subprocess.Popen(
                    [self.program, *options], stdout=log, stderr=log,
                    stdin=subprocess.DEVNULL)

    def find_leader(self):
        done = subprocess.run(
            [program("perch-observer"), "--genesis", self.path("genesis.zpl"),
             "--status", "--json"], check=False, stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL)
        if done.returncode:
            return False
        nodes = json.loads(done.stdout)["nodes"]
        leaders = [n["name"] for n in nodes if n["role"] == "leader"]
        if self.engine == "bft":  # all nodes are equal
            leaders = [nodes[0]["name"]]
        self.leader = leaders[0] if len(leaders) == 1 else None
        return self.leader and all(n["up"] for n in nodes)

    def followers(self):
        return [name for name in self.nodes if name != self.leader]

    def load(self, seconds, *options, node=None):
        """Run perch-load. Return its result, with the processor time of a
        transaction at the leader and at a follower, in microseconds. `others`
        is the share of the CPUs that other programs used meanwhile, and
        `node_mb` the memory of the largest node afterwards.

        Each load reserves other windows than those before it, and asks the
        leader unless `node` is given."""
        until(self.find_leader, "a leader, and every node up")
        self.seed += 100000
        with subprocess.Popen(
                [program("perch-load"), "--genesis", self.path("genesis.zpl"),
                 "--key", self.path("load.key"), "--seconds", str(seconds),
                 "--seed", str(self.seed), "--node", node or self.leader,
                 *map(str, options)], text=True, stdout=subprocess.PIPE,
                stderr=subprocess.PIPE) as process:
            try:
                line = process.stderr.readline()
                if "measuring" not in line:
                    sys.exit("run/bench.sh: " + line)
                processes = {**self.nodes, "load": process}
                before = {name: cpu_s(p.pid) for name, p in processes.items()}
                begin, machine = time.monotonic(), machine_s()
                result = json.loads(process.stdout.readline())
                lasted = time.monotonic() - begin
                machine = machine_s() - machine
                used = {name: cpu_s(p.pid) - before[name]
                        for name, p in processes.items()}
            finally:
                process.kill()
        count = max(1, result["sent"] - result["lost"])
        followers = [used[name] for name in self.followers()]
        return {**result, "leader_us": 1e6 * used[self.leader] / count,
                "follower_us": 1e6 * sum(followers) / count / max(
                    1, len(followers)),
                "node_mb": max(own_mb(p.pid) for p in self.nodes.values()),
                "others": max(0, machine - sum(used.values())) / lasted
                / os.cpu_count()}


class Subscribers:
    """Connections that receive all that a node publishes, until the end of
    `with`."""

    def __init__(self, cluster, count):
        self.process = None
        self.count = count
        self.command = [program("perch-subscribe"), "--genesis",
                        cluster.path("genesis.zpl"), "--node", cluster.leader,
                        "--connections", str(count)]

    def __enter__(self):
        if self.count > 0:
            self.process = subprocess.Popen(
                self.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
            if self.process.stdout.readline() != b"connected\n":
                sys.exit("run/bench.sh: perch-subscribe does not connect")

    def __exit__(self, kind, *_):
        if self.process is None:
            return
        out, _ = self.process.communicate()  # ends its standard input
        if kind is None and int(out) == 0:
            sys.exit("run/bench.sh: a subscriber has received nothing")
