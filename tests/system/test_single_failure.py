"""tests/system/test_single_failure.py -- no single failure stops a landing.

Each node, evaluator and page is killed, and then frozen, while an aircraft is in
the air. A second aircraft books its landing after the failure, so the controller
cannot get by with its old timetable. All transactions go through a page.
"""

# test: ci seconds=130 needs=web,etcd guards=shared/port/view

import itertools
import json
import os
import signal
import time
import urllib.request
from shlex import split

import pytest

from cluster import ALL, BIN, ENGINES, Cluster, needs_etcd, until
from pyclient import identity_of, now_ms

LIMIT_S = 10  # from the request, or the controller's start, to the order to land
DEPARTURE, ARRIVAL = 1, 2
OCCUPIED = 2
FIRST_VERSION = 1  # of a reservation
# An aircraft lands at once. It stays until the test deletes the pad's file.
PADS = """cd "$(dirname "$0")"
while read -r command pad aircraft rest; do
    case $command in
    land) echo "$aircraft" >"$pad" ;;
    measure) if read -r name 2>/dev/null <"$pad"
        then echo "$pad occupied $name"; else echo "$pad empty"; fi ;;
    esac
done
"""


class World:
    """A cluster with two evaluators, two pages, and the controller of kansai."""

    def __init__(self, cluster):
        self.cluster, self.failed, self.commands = cluster, None, {}
        self.landing = {}  # aircraft: pad
        self.names = (f"JA{i:04d}" for i in itertools.count())
        self.locks = itertools.count(1)  # of haneda/A
        self.nodes = [node["name"] for node in cluster.json["nodes"]]
        self.pads = cluster.base
        (self.pads / "pads.sh").write_text(PADS)

        spare = f"tcp://127.0.0.1:{cluster.free_ports(1)}"
        key = cluster.public_key("evaluator")
        self.evaluators = {
            "evaluator": key + "@" + cluster.json["evaluator"]["request"],
            "spare": key + "@" + spare,
        }
        both = "--evaluator", ",".join(self.evaluators.values())
        self.add(
            "spare",
            "evaluator",
            "--config",
            cluster.conf("evaluator"),
            "--data",
            cluster.base / "spare",
            "--request",
            spare,
        )

        self.pages = {name: f"127.0.0.1:{cluster.free_ports(1)}" for name in ("page1", "page2")}
        for name, address in self.pages.items():
            self.add(name, "web", "--config", cluster.conf("observer"), "--listen", address, *both)
        self.add(
            "kansai",
            "controller",
            "--genesis",
            cluster.json["genesis"],
            "--key",
            cluster.dir / "keys/kansai.key",
            *split("--port kansai --json"),
            *both,
            "--driver",
            "program",
            "--program",
            f"sh {self.pads}/pads.sh",
        )

        for name in self.pages:
            self.await_recovery(name)
        self.take_off()
        self.await_recovery("spare")
        cluster.wait_rows("kansai", event="synced", synced=True)

    # ---- processes ----

    def add(self, name, program, *words):
        self.commands[name] = BIN / f"perch-{program}", *words
        self.start(name)

    def start(self, name):
        if name in self.commands:
            self.cluster.start(name, *self.commands[name])
        else:
            self.cluster.script("restart", name)

    def send_signal(self, name, number):
        own = self.cluster.processes.get(name)
        os.kill(own.pid if own else self.cluster.pid(name), number)
        if own and number == signal.SIGKILL:
            own.wait()

    def is_healthy(self, page):
        try:
            with urllib.request.urlopen(f"http://{self.pages[page]}/healthz", timeout=20):
                return True
        except OSError:
            return False

    def await_recovery(self, name):
        if name in self.pages:
            until(lambda: self.is_healthy(name), 20, name + " is healthy")
        elif name in self.evaluators:
            self.cluster.wallet("alice", f"inquire kansai --evaluator {self.evaluators[name]}")
        else:
            self.cluster.wait_agreement()
        self.failed = None

    # ---- flights ----

    def submit(self, who, rule, **fields):
        """Return the result. After a timeout, send the same bytes again."""
        page = next(at for name, at in self.pages.items() if name != self.failed)
        request = urllib.request.Request(
            f"http://{page}/api/v1/transactions",
            identity_of(self.cluster, who).tx([(rule, fields)])[2],
            {"Content-Type": "application/octet-stream"},
        )

        end = time.monotonic() + 60
        while True:
            try:
                with urllib.request.urlopen(request, timeout=60) as answer:
                    return json.load(answer)["ops"][0]
            except urllib.error.HTTPError as error:
                assert error.code > 500 and time.monotonic() < end, error.read()

    def do(self, who, rule, **fields):
        result = self.submit(who, rule, **fields)
        assert result["code"] == "granted", (rule, result)

    def reserve(self, aircraft, port, pad, movement):
        """Reserve a slot, and wait until its window begins."""
        for lead_ms in 200, 600, 2000, 6000, 20000:
            start = now_ms() + lead_ms
            result = self.submit(
                "alice",
                "op_reserve",
                port=port,
                pad=pad,
                start=start,
                end=start + 280000,
                aircraft=aircraft,
                movement=movement,
            )
            if result["code"] != "past":
                break

        assert result["code"] == "granted", result
        until(lambda: now_ms() > start, 10, "the window begins")
        return bytes.fromhex(result["reservation"])

    def take_off(self):
        """Send the next aircraft from haneda, whose part the test plays."""
        aircraft = next(self.names)
        departure = self.reserve(aircraft, "haneda", "A", DEPARTURE)
        self.request(departure, "haneda", "A", DEPARTURE)
        self.do(
            "haneda",
            "op_clear",
            reservation=departure,
            nonce=1,
            movement=DEPARTURE,
            until=now_ms() + 60000,
            pad_state=OCCUPIED,
            on_pad=aircraft,
            measured=now_ms(),
        )
        self.do(
            "haneda",
            "op_departed",
            port="haneda",
            pad="A",
            lock=next(self.locks),
            aircraft=aircraft,
            time=now_ms(),
        )
        self.flying = aircraft, self.reserve(aircraft, "kansai", "A", ARRIVAL)

    def request(self, reservation, port="kansai", pad="A", movement=ARRIVAL):
        """Return when the request was sent."""
        sent = now_ms()
        seen = {"port": port, "pad": pad, "movement": movement, "version": FIRST_VERSION}
        self.do("alice", "op_request_clearance", reservation=reservation, **seen)
        return sent

    def await_landing(self, aircraft, since, event):
        order = self.cluster.wait_rows(
            "kansai", LIMIT_S, event="order", order="land", aircraft=aircraft
        )[0]
        seconds = (order["time"] - since) / 1000
        print(f"{event}: {aircraft} is cleared after {seconds:.1f} s")
        assert seconds <= LIMIT_S, f"more than {LIMIT_S} s"
        self.landing[aircraft] = order["pad"]

    def vacate(self):
        """Take the aircraft off their pads when they have landed."""
        for aircraft, pad in self.landing.items():
            self.cluster.wait_rows("kansai", event="final", op="landed", aircraft=aircraft)
            (self.pads / pad).unlink()
        while self.landing:
            self.cluster.wait_rows(
                "kansai", event="final", op="vacated", aircraft=self.landing.popitem()[0]
            )

    def land_two(self, event):
        first, landing = self.flying
        first_at = self.request(landing)
        second = next(self.names)
        second_at = self.request(self.reserve(second, "kansai", "B", ARRIVAL), pad="B")
        self.await_landing(first, first_at, event)
        self.await_landing(second, second_at, event)

    # ---- failures ----

    def kill(self, name):
        self.failed = name
        self.send_signal(name, signal.SIGKILL)
        self.land_two(name + " is killed")
        self.start(name)

    def freeze(self, name):
        self.failed = name
        self.send_signal(name, signal.SIGSTOP)
        try:
            self.land_two(name + " is frozen")
        finally:
            self.send_signal(name, signal.SIGCONT)

    def restart_controller(self, frozen):
        """It misses the request, and returns while a server is frozen."""
        aircraft, landing = self.flying
        self.send_signal("kansai", signal.SIGKILL)
        self.request(landing)
        self.send_signal(frozen, signal.SIGSTOP)
        try:
            self.start("kansai")
            self.await_landing(aircraft, now_ms(), "a restart without " + frozen)
        finally:
            self.send_signal(frozen, signal.SIGCONT)


def each_fails(engine):
    with Cluster(engine=engine, topology="mesh", **ENGINES[engine]) as cluster:
        world = World(cluster)
        servers = [*world.nodes]
        # An evaluator or a page fails alike with each engine.
        if engine == "bft" or ALL:
            servers += [*world.evaluators, *world.pages]
        for fail, names in (
            (world.kill, servers),
            (world.freeze, servers),
            (world.restart_controller, ["evaluator", world.nodes[0]]),
        ):
            for name in names:
                fail(name)
                world.vacate()
                world.await_recovery(name)
                world.take_off()


def test_raft():
    each_fails("raft")


@pytest.mark.separate
def test_bft():
    each_fails("bft")


@pytest.mark.separate("all guards=services/node/etcd,shared/consensus/etcd")
def test_etcd():
    needs_etcd()
    each_fails("etcd")
