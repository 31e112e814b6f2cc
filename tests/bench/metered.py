"""tests/bench/metered.py -- the parts of release.py that measure a controller on a
mobile link: its bytes, and its time from a request to the pad's order.
"""

import contextlib
import itertools
import re
import statistics
import subprocess
import time

import zmq

import machine
import network
import pyclient

PORTS = 500  # a proof grows with their number
CITY, COUNTRY = 47, 521  # transactions a second at the peak
SETTLE_S = 13  # until a controller is idle
IDLE_S = 60  # each of an idle controller's periods fits in this
ACTIVE_S = 15
DELAY_MS = 50  # each way
HEADER_BYTES = 52  # of IPv4 and TCP, in each packet
ARRIVAL = 2


class Operator:
    """Reserves and asks at the leader, without a delay."""

    def __init__(self, cluster, host="127.0.0.1"):
        leader, network_id = network.leader(cluster), bytes.fromhex(cluster.json["network"])
        self.identity = pyclient.Identity(network_id, cluster.seed("load1"))
        self.link = pyclient.Link(
            zmq.Context.instance(),
            self.identity,
            "tcp://" + network.address(cluster, leader, host=host),
            bytes.fromhex(cluster.public_key(leader)),
        )

    def do(self, rule, **fields):
        tx = self.identity.tx([(rule, fields)])[2]
        status = self.link.ask("submit", chain=0, wait=2, tx=tx)[1]
        result = pyclient.unpack("receipt", status["receipt"])["ops"][0]
        assert result["code"] == 0, f"{rule} is refused: {result}"
        return result["reservation"]

    def reserve(self, port, pad, seconds_ahead):
        start = pyclient.now_ms() + 1000 * seconds_ahead
        slot = {"port": f"p{port}", "pad": pad, "start": start, "end": start + 280000}
        return self.do("op_reserve", **slot, aircraft=f"JA{port}{pad.upper()}", movement=ARRIVAL)

    def close(self):
        self.link.close()


class Controller:
    """The controller of the port with this number, until the cluster ends."""

    def __init__(self, cluster, port, evaluator):
        self.cluster, self.name = cluster, f"p{port}"
        command = network.command(
            cluster,
            *("perch-controller", "--json", "--port", self.name, "--evaluator", evaluator),
            *("--key", network.key_file(cluster, self.name), "--driver", "sim"),
            *("--sim-world", cluster.dir / "world"),
        )
        cluster.start(self.name, *command)
        self.process = cluster.processes[self.name]
        self.wait(event="synced", synced=True)

    def rows(self, **fields):
        network.check_alive(self.cluster)
        return self.cluster.log_rows(self.name, **fields)

    def wait(self, **fields):
        return machine.until(lambda: self.rows(**fields), f"{self.name} prints {fields}")[0]

    def traffic(self):
        """Return the bytes of each open connection, in both directions."""
        lines = subprocess.check_output(["ss", "-tinpO"], text=True).splitlines()

        def total(names, line):
            return sum(map(int, re.findall(rf" (?:{names}):(\d+)", line)))

        return {
            line.split()[3]: total("bytes_sent|bytes_received", line)
            + HEADER_BYTES * total("segs_out|segs_in", line)
            for line in lines
            if f"pid={self.process.pid}," in line
        }


def mb_a_day(controllers, seconds):
    """Return the traffic of each controller. None may lose the ledger meanwhile.
    A connection that closes between two samples loses a second at most."""
    begun = time.monotonic()
    first = [each.traffic() for each in controllers]
    last = [dict(each) for each in first]
    faults = [len(each.rows(event="synced")) for each in controllers]
    for second in range(1, seconds + 1):
        time.sleep(max(0, begun + second - time.monotonic()))
        for counts, each in zip(last, controllers):
            counts.update(each.traffic())

    for before, each in zip(faults, controllers):
        rows = each.rows(event="synced")
        assert rows[-1]["synced"] and len(rows) == before, f"{each.process.args}: {each.rows()}"
    scale = 86400 / 1e6 / (time.monotonic() - begun)
    return [scale * (sum(b.values()) - sum(a.values())) for a, b in zip(first, last)]


def beside(cluster, rate, work):
    """Return the result of work(), while others book at this rate."""
    results = []
    options = "--rate", rate, "--flight", 256
    network.load(cluster, machine.TIMEOUT_S, *options, meanwhile=lambda: results.append(work()))
    return results[0]


def port_bytes(side, _):
    with network.running(side.build, wallets=2, ports=PORTS) as cluster:
        address = network.start_evaluator(cluster)
        cluster.json["ports"] -= 2  # the load leaves out the last two
        with contextlib.closing(Operator(cluster)) as operator:
            operator.reserve(PORTS - 1, "a", 300)
        active, idle = (Controller(cluster, PORTS - i, address) for i in (1, 2))

        def measure(controllers, settle_s, seconds):
            time.sleep(settle_s)
            return mb_a_day(controllers, seconds)

        city = beside(cluster, CITY, lambda: measure([active, idle], SETTLE_S, IDLE_S))
        country = beside(cluster, COUNTRY, lambda: measure([active], 1, ACTIVE_S))
    yield {"active": city[0], "idle": city[1], "active_country": country[0]}


def far_evaluator(cluster, address):
    """Return an address of the evaluator that has the nodes' delay."""
    near = address.rpartition("/")[2]
    far = near.replace("127.0.0.1", "127.0.0.3")
    network.start_relay(cluster, "far", DELAY_MS, {far: near})
    return address.replace(near, far)


def round_trips(cluster, operator, port, evaluator):
    """Return the median over one landing on each pad of a port."""
    landings = {pad: operator.reserve(port, pad, 2) for pad in network.PADS}
    controller, took = Controller(cluster, port, evaluator), []
    time.sleep(4)  # a controller begins with all blocks
    for pad, landing in landings.items():
        operator.do("op_request_clearance", reservation=landing, nonce=1)
        final = pyclient.now_ms()
        took.append(controller.wait(event="order", order="land", pad=pad)["time"] - final)
        time.sleep(0.4)
    cluster.stop(controller.name)
    return statistics.median(took) / (2 * DELAY_MS)


def order(side, _):
    with network.running(side.build, clients_ms=DELAY_MS, wallets=2, ports=PORTS) as cluster:
        address = network.start_evaluator(cluster)
        cluster.json["ports"] //= 2  # each round takes a port of the other half
        far = far_evaluator(cluster, address)
        with contextlib.closing(Operator(cluster, "127.0.0.2")) as operator:
            for port in itertools.count(cluster.json["ports"]):
                trips = beside(cluster, CITY, lambda: round_trips(cluster, operator, port, far))
                yield {"round_trips": trips}
