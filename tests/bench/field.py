"""tests/bench/field.py -- a default network with ports behind slow links, for ports.py.

Only the controllers are behind a slow link. Nodes, evaluator and operators are not.
"""

import collections
import contextlib
import importlib.util
import re
import sys
import threading
import time

import zmq

import lossy_link
import machine
import network
import pyclient
from cluster import ROOT

PORTS = 500  # a proof grows with their number
LOAD_PORTS = 20  # the other companies book at the first ports
CITY_RATE = 47  # transactions a second at a city's peak
WALLETS = 16  # libperch holds a request back while its wallet has another one under way
LATER = 600  # reservations of a booked port, one in each hour
NEAR_MINUTES = 9  # a port waits if a reservation begins within 10 minutes
OPS = 60  # in one transaction
BFT = 2  # the number of its chain
HEADER_BYTES = 52  # of IPv4 and TCP, in each packet


class Failed(Exception):
    """The ledger has refused an operation, or a controller has not acted in time."""


def client_of(root):
    """Return the pyclient of a checkout, with that checkout's package for Python.
    Releases encode some operations differently."""

    def unload():
        names = [name for name in sys.modules if name.partition(".")[0] == "perch"]
        return {name: sys.modules.pop(name) for name in names}

    own, path = unload(), list(sys.path)
    spec = importlib.util.spec_from_file_location("pyclient", root / "tests/support/pyclient.py")
    client = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(client)
    unload()
    sys.modules.update(own)
    sys.path[:] = path
    return client


class Controller:
    """The controller of a port. It ends with the cluster."""

    def __init__(self, cluster, port, name):
        self.cluster, self.port, self.name = cluster, port, name
        self.pid = cluster.processes[name].pid

    def rows(self, **fields):
        return self.cluster.log_rows(self.name, **fields)

    def wait(self, since=0, within_s=machine.TIMEOUT_S, **fields):
        """Return the first row with these fields from the time `since` on."""
        end = time.monotonic() + within_s
        while not (rows := [row for row in self.rows(**fields) if row["time"] >= since]):
            network.check_alive(self.cluster)
            if time.monotonic() > end:
                wanted = " ".join(f"{name}={value}" for name, value in fields.items())
                raise Failed(f"{self.name} has not printed {wanted} within {within_s:.0f} s")
            time.sleep(0.2)
        return rows[0]

    def cut_off_percent(self, begin, end):
        return cut_off_percent(self.rows(event="synced"), begin, end)


def cut_off_percent(rows, begin, end):
    """Return the share of this time, in Unix ms, in which a controller with these
    events `synced` could clear nothing."""
    ends = [row["time"] for row in rows[1:]] + [end]
    current = sum(
        max(0, min(until, end) - max(row["time"], begin))
        for row, until in zip(rows, ends)
        if row["synced"]
    )
    return 100 - 100 * current / (end - begin)


class Traffic:
    """Counts the bytes of each process, in both directions. Call sample() every second,
    because the kernel drops the counts of a closed connection. The benchmark must have
    been started with machine.as_root()."""

    def __init__(self, pattern='"perch-controlle"'):
        """`pattern` matches a line of ss up to the program's name."""
        self.pattern = pattern
        self.counts = collections.defaultdict(dict)
        self.sample()
        self.begin = self.end
        self.before = {pid: sum(counts.values()) for pid, counts in self.counts.items()}

    def sample(self):
        for line in machine.output("ss", "-tinpOH").splitlines():
            if pid := re.search(self.pattern + r",pid=(\d+)", line):
                fields = re.findall(r" (bytes_sent|bytes_received|segs_in|segs_out):(\d+)", line)
                self.counts[int(pid[1])][tuple(line.split()[3:5])] = sum(
                    int(count) * (HEADER_BYTES if "segs" in name else 1) for name, count in fields
                )
        self.end = time.monotonic()

    def follow(self, seconds, pause_s=1):
        """Sample until so long after the beginning."""
        while self.end < self.begin + seconds:
            time.sleep(pause_s)
            self.sample()

    def bytes_of(self, pid):
        return sum(self.counts[pid].values()) - self.before.get(pid, 0)

    def mb_a_day(self, process):
        assert self.counts[process.pid], "the process has no connection"
        return self.bytes_of(process.pid) / 1e6 * 86400 / (self.end - self.begin)


class Field:
    """Any thread may call the methods."""

    def __init__(self, cluster, client):
        self.cluster, self.evaluator = cluster, network.start_evaluator(cluster)
        self.client = client
        self.free_ports = iter([f"p{i}" for i in range(LOAD_PORTS, cluster.json["ports"])])
        self.links = {}  # the last byte of the address, for each round trip and loss
        self.lossy_links = []
        self.links_lock = threading.Lock()
        cluster.json["ports"] = LOAD_PORTS

    def submit(self, *ops, signer=f"load{WALLETS}"):
        """Send a transaction of the flying company. Return the reservation of each
        operation, and when the transaction was final."""
        cluster, client, node = self.cluster, self.client, self.cluster.json["nodes"][0]
        identity = client.Identity(bytes.fromhex(cluster.json["network"]), cluster.seed(signer))
        server = "tcp://" + network.address(cluster, node), bytes.fromhex(cluster.public_key(node))
        with contextlib.closing(client.Link(zmq.Context.instance(), identity, *server)) as link:
            status = link.ask("submit", chain=BFT, wait=2, tx=identity.tx(ops)[2])[1]
            final = pyclient.now_ms()
        results = client.unpack("receipt", status["receipt"])["ops"]
        for (rule, _), result in zip(ops, results, strict=True):
            if result["code"]:
                raise Failed(f"{rule} is refused: {client.messages.refusal(result['code'])}")
        return [result["reservation"] for result in results], final

    def request(self, **fields):
        """Request a clearance with the fields that this release has. Return when the
        request was final."""
        rule, fields = "op_request_clearance", {"nonce": pyclient.now_ms(), **fields}
        known = fields.keys() & self.client.RULES[rule]["fields"].keys()
        return self.submit((rule, {name: fields[name] for name in known}))[1]

    def port(self, is_booked=False, is_waiting=False):
        """Return an unused port. A waiting one has a near reservation for an hour."""
        port, now = next(self.free_ports), pyclient.now_ms()
        minutes = [*range(NEAR_MINUTES, 60, NEAR_MINUTES)] * is_waiting
        minutes += [60 * (1 + i) for i in range(LATER * is_booked)]
        ops = [reservation(port, "a", now + 60000 * minute) for minute in minutes]
        for first in range(0, len(ops), OPS):
            self.submit(*ops[first : first + OPS])
        return port

    def start_link(self, last, round_trip_ms, loss_percent):
        if loss_percent:
            self.lossy_links.append(lossy_link.Link(last, round_trip_ms, loss_percent))
            return
        near = [
            network.address(self.cluster, name, kind)
            for name in (*self.cluster.json["nodes"], "evaluator")
            for kind in ("request", "publish")
        ]
        links = {address.replace(".1:", f".{last}:"): address for address in near}
        network.start_relay(self.cluster, f"via{last}", round_trip_ms // 2, links)

    def via(self, round_trip_ms, loss_percent):
        """Return the words that put a command behind such a link."""
        link = round_trip_ms, loss_percent
        with self.links_lock:
            if link not in self.links:
                self.links[link] = 2 + len(self.links)
                self.start_link(self.links[link], *link)
        library = machine.program("libperch-via.so")
        assert library.exists(), f"there is no {library.name}; run/build.sh bench builds it"
        return "env", f"LD_PRELOAD={library}", f"PERCH_VIA={self.links[link]}"

    def controller(self, port, round_trip_ms=0, loss_percent=0, world=None, name=None, options=()):
        """Start a controller. Aircraft fly between the ports of one simulated world.
        A port's second controller needs a `name`."""
        name = name or port
        command = network.command(
            self.cluster,
            *("perch-controller", "--json", "--port", port, "--evaluator", self.evaluator),
            *("--key", network.key_file(self.cluster, port), "--driver", "sim"),
            *("--sim-world", self.cluster.dir / f"{world or port}.world", *options),
        )
        via = self.via(round_trip_ms, loss_percent) if round_trip_ms else ()
        self.cluster.start(name, *via, *command)
        return Controller(self.cluster, port, name)

    def beside_city(self, work):
        """Return the fields of work(), while other companies book at a city's rate."""
        fields = {}
        options = "--rate", CITY_RATE, "--flight", 256, "--wallets", WALLETS, "--prove"
        load = network.load(self.cluster, 3600, *options, meanwhile=lambda: fields.update(work()))
        network.check_alive(self.cluster)
        version = machine.output(self.cluster.programs / "perch-controller", "--version")
        return {
            **fields,
            "release": re.search(r"\d+\.\d+\.\S+", version)[0],
            "lost": load["lost"],
            "lost_by": load["lost_by"],
            "is_late": load["tx_per_second"] < 0.9 * CITY_RATE,
        }


def reservation(port, pad, start, **more):
    return "op_reserve", {"port": port, "pad": pad, "start": start, "end": start + 180000, **more}


@contextlib.contextmanager
def running(programs, ports=PORTS, root=ROOT):
    """`root` is the checkout from which the programs were built."""
    with network.running(programs, wallets=WALLETS + 1, ports=ports + LOAD_PORTS) as cluster:
        try:
            yield Field(cluster, client_of(root))
        finally:
            # The cluster stops one process after the other, which takes minutes for a crowd.
            for process in list(cluster.processes.values()):
                process.kill()
