"""tests/bench/metered.py -- the parts of release.py that measure a controller on a
mobile link: its bytes, and its time from a request to the pad's order.
"""

import contextlib
import itertools
import json
import re
import statistics
import subprocess
import time

import zmq

import genesis
import machine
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
        network = pyclient.h(cluster.path("genesis.zpl").read_bytes())
        seed = cluster.path("load.key.1").read_text().split()[5]
        request = genesis.endpoints(cluster.first_port, genesis.NAMES.index(cluster.leader))
        self.identity = pyclient.Identity(network, bytes.fromhex(seed))
        self.link = pyclient.Link(
            zmq.Context.instance(),
            self.identity,
            request["request"].replace("127.0.0.1", host),
            bytes.fromhex(genesis.public_key(cluster.path(cluster.leader + ".key"))),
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
        self.cluster, self.name = cluster, f"c{port}"
        command = cluster.command(
            *("perch-controller", "--json", "--port", f"p{port}", "--evaluator", evaluator),
            *("--key", cluster.path(self.name + ".key"), "--driver", "sim"),
            *("--sim-world", cluster.path("world")),
        )
        self.process = cluster.spawn(self.name, command)
        cluster.helpers.append(self.process)
        self.wait(event="synced", synced=True)

    def rows(self, **fields):
        machine.check_alive(self.process, self.cluster.path(self.name + ".log"))
        lines = self.cluster.log(self.name).split("\n")[:-1]
        rows = (json.loads(line) for line in lines if line.startswith("{"))
        return [row for row in rows if fields.items() <= row.items()]

    def wait(self, **fields):
        machine.until(lambda: self.rows(**fields), f"{self.name} prints {fields}")
        return self.rows(**fields)[0]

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
    cluster.load(machine.TIMEOUT_S, *options, meanwhile=lambda: results.append(work()))
    return results[0]


def port_bytes(side, _):
    with (
        machine.Cluster(side.build, wallets=2, ports=PORTS) as cluster,
        cluster.evaluator() as (_, address),
    ):
        cluster.wait_for_leader()
        cluster.ports -= 2  # the load leaves out the last two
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
    folder, near = cluster.path("far"), address.rpartition("/")[2]
    far = near.replace("127.0.0.1", "127.0.0.3")
    folder.mkdir()
    (folder / "links").write_text(f"client evaluator {far} {near}\n")
    (folder / "rules").write_text(f"1\ndelay client evaluator {DELAY_MS}\n")
    cluster.helpers.append(cluster.spawn("far", [machine.program("perch-relay"), folder]))
    return address.replace(near, far)


def round_trips(cluster, operator, port, evaluator):
    """Return the median over one landing on each pad of a port."""
    landings = {pad: operator.reserve(port, pad, 2) for pad in genesis.PADS}
    controller, took = Controller(cluster, port, evaluator), []
    time.sleep(4)  # a controller begins with all blocks
    for pad, landing in landings.items():
        operator.do("op_request_clearance", reservation=landing, nonce=1)
        final = pyclient.now_ms()
        took.append(controller.wait(event="order", order="land", pad=pad)["time"] - final)
        time.sleep(0.4)
    machine.stop([controller.process])
    return statistics.median(took) / (2 * DELAY_MS)


def order(side, _):
    with (
        machine.DistantClients(DELAY_MS, build=side.build, wallets=2, ports=PORTS) as cluster,
        cluster.evaluator() as (_, address),
    ):
        cluster.wait_for_leader()
        cluster.ports //= 2  # each round takes a port of the other half
        far = far_evaluator(cluster, address)
        with contextlib.closing(Operator(cluster, "127.0.0.2")) as operator:
            for port in itertools.count(cluster.ports):
                trips = beside(cluster, CITY, lambda: round_trips(cluster, operator, port, far))
                yield {"round_trips": trips}
