#!/usr/bin/env python3
"""tests/system/single_failure.py -- no single failure stops a landing.

Each node, evaluator and page is killed, and then frozen, while an aircraft is in
the air. A second aircraft books its landing after the failure, so the controller
cannot get by with its old timetable. All transactions go through a page.
"""
import itertools
import json
import os
import pathlib
import signal
import sys
import time
import urllib.request

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, ENGINES, Cluster, expect, main  # noqa: E402
from cluster import needs_etcd, until  # noqa: E402
from pyclient import identity_of, now_ms  # noqa: E402

LIMIT_S = 10  # from the request, or the controller's start, to the order to land
DEPARTURE, ARRIVAL = 1, 2
OCCUPIED = 2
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

    def __init__(self, c):
        self.c, self.failed, self.commands = c, None, {}
        self.landing = {}  # aircraft: pad
        self.names = ("JA%04d" % i for i in itertools.count())
        self.nodes = [node["name"] for node in c.json["nodes"]]
        self.pads = pathlib.Path(c.base)
        (self.pads / "pads.sh").write_text(PADS)

        spare = "tcp://127.0.0.1:%d" % c.free_ports(1)
        key = c.public_key("evaluator")
        self.evaluators = {"evaluator": key + "@" + c.json["evaluator"]["request"],
                           "spare": key + "@" + spare}
        both = "--evaluator", ",".join(self.evaluators.values())
        self.add("spare", "evaluator", "--config", c.conf("evaluator"),
                 "--data", c.base + "/spare", "--request", spare)

        self.pages = {name: "127.0.0.1:%d" % c.free_ports(1)
                      for name in ("page1", "page2")}
        for name, address in self.pages.items():
            self.add(name, "web", "--config", c.conf("observer"), "--listen",
                     address, *both)
        self.add("kansai", "controller", "--genesis", c.json["genesis"], "--key",
                 c.dir + "/keys/kansai.key", "--port", "kansai", "--json", *both,
                 "--driver", "program", "--program", "sh %s/pads.sh" % self.pads)

        for name in self.pages:
            self.await_recovery(name)
        self.take_off()  # the first block
        self.await_recovery("spare")
        c.wait_rows("kansai", event="synced", synced=True)

    # ---- processes ----

    def add(self, name, program, *words):
        self.commands[name] = os.path.join(BIN, "perch-" + program), *words
        self.start(name)

    def start(self, name):
        if name in self.commands:
            self.c.start(name, *self.commands[name])
        else:
            self.c.script("restart", name)

    def send_signal(self, name, number):
        own = self.c.processes.get(name)
        os.kill(own.pid if own else self.c.pid(name), number)
        if own and number == signal.SIGKILL:
            own.wait()

    def is_healthy(self, page):
        try:
            with urllib.request.urlopen(
                    "http://%s/healthz" % self.pages[page], timeout=20):
                return True
        except OSError:
            return False

    def await_recovery(self, name):
        if name in self.pages:
            until(lambda: self.is_healthy(name), 20, name + " is healthy")
        elif name in self.evaluators:
            self.c.wallet("alice", "inquire", "kansai", "--evaluator",
                          self.evaluators[name])
        else:
            self.c.wait_agreement()
        self.failed = None

    # ---- flights ----

    def submit(self, who, rule, **fields):
        """Return the result. After a timeout, send the same bytes again."""
        page = next(at for name, at in self.pages.items() if name != self.failed)
        request = urllib.request.Request(
            "http://%s/api/v1/transactions" % page,
            identity_of(self.c, who).tx([(rule, fields)])[2],
            {"Content-Type": "application/octet-stream"})

        end = time.monotonic() + 60
        while True:
            try:
                with urllib.request.urlopen(request, timeout=60) as answer:
                    return json.load(answer)["ops"][0]
            except urllib.error.HTTPError as error:
                expect(error.code > 500 and time.monotonic() < end, error.read())

    def do(self, who, rule, **fields):
        result = self.submit(who, rule, **fields)
        expect(result["code"] == "granted", (rule, result))

    def reserve(self, aircraft, port, pad, movement):
        """Reserve a slot, and wait until its window begins."""
        for lead_ms in 200, 600, 2000, 6000, 20000:
            start = now_ms() + lead_ms
            result = self.submit(
                "alice", "op_reserve", port=port, pad=pad, start=start,
                end=start + 280000, aircraft=aircraft, movement=movement)
            if result["code"] != "past":
                break

        expect(result["code"] == "granted", result)
        until(lambda: now_ms() > start, 10, "the window begins")
        return bytes.fromhex(result["reservation"])

    def take_off(self):
        """Send the next aircraft from haneda, whose part the test plays."""
        aircraft = next(self.names)
        departure = self.reserve(aircraft, "haneda", "A", DEPARTURE)
        self.do("alice", "op_request_clearance", reservation=departure, nonce=1)
        self.do("haneda", "op_clear", reservation=departure, nonce=1,
                movement=DEPARTURE, until=now_ms() + 60000, pad_state=OCCUPIED,
                on_pad=aircraft, measured=now_ms())
        self.do("haneda", "op_departed", port="haneda", pad="A",
                reservation=departure, aircraft=aircraft, time=now_ms())
        self.flying = aircraft, self.reserve(aircraft, "kansai", "A", ARRIVAL)

    def request(self, landing):
        """Return when the request was sent."""
        sent = now_ms()
        self.do("alice", "op_request_clearance", reservation=landing, nonce=1)
        return sent

    def await_landing(self, aircraft, since, event):
        order = self.c.wait_rows("kansai", LIMIT_S, event="order", order="land",
                                 aircraft=aircraft)[0]
        seconds = (order["time"] - since) / 1000
        print("%s: %s is cleared after %.1f s" % (event, aircraft, seconds))
        expect(seconds <= LIMIT_S, "more than %d s" % LIMIT_S)
        self.landing[aircraft] = order["pad"]

    def vacate(self):
        """Take the aircraft off their pads when they have landed."""
        for aircraft, pad in self.landing.items():
            self.c.wait_rows("kansai", event="final", op="landed",
                             aircraft=aircraft)
            (self.pads / pad).unlink()
        while self.landing:
            self.c.wait_rows("kansai", event="final", op="vacated",
                             aircraft=self.landing.popitem()[0])

    def land_two(self, event):
        first, landing = self.flying
        first_at = self.request(landing)
        second = next(self.names)
        second_at = self.request(self.reserve(second, "kansai", "B", ARRIVAL))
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
    with Cluster(engine=engine, topology="mesh", **ENGINES[engine]) as c:
        world = World(c)
        servers = [*world.nodes, *world.evaluators, *world.pages]
        for fail, names in ((world.kill, servers), (world.freeze, servers), (
                world.restart_controller, ["evaluator", world.nodes[0]])):
            for name in names:
                fail(name)
                world.vacate()
                world.await_recovery(name)
                world.take_off()


def raft():
    each_fails("raft")


def bft():
    each_fails("bft")


def etcd():
    needs_etcd()
    each_fails("etcd")


if __name__ == "__main__":
    main(raft, apart=[bft, etcd])
