#!/usr/bin/python3
"""tests/bench/clearance.py -- measures the time until a clearance is final, and
until a request for a contested pad is final.

    run/bench.sh clearance [SAMPLES [SECONDS]]

The cluster has 5 nodes and simulated controllers. Clearances: the time from an
operator's request until the controller has the final, signed clearance, SAMPLES
times, beside 47 other transactions per second. Contested pad: two operators, on
one connection each, send 120 requests per second for SECONDS. Each window of
the pad gets ten requests, and must have exactly one winner. Busy port:
clearances at a port with 992 reservations, while 73 change each second.

    run/bench.sh orders [SAMPLES [TAKEOVERS]]

The default network has a booked port behind a link of 100 ms, while other
companies book at a city's rate. Landing: the time from the final request to the
pad's `land`. Stop: from the final `stop_pad` to the pad's `stop`. Standby: from the
death of the controller in service to the other one's `land`, for an aircraft that
asks at that moment.

Prints one line of JSON for each benchmark. PERCH_BIN: directory of the
programs.
"""

import collections
import json
import sys
import time

import field
import signer
from busy_port import Changes
from cluster import BIN, Cluster, until
from machine import end_on_signals
from pyclient import open_envelope, pack, unpack

PADS = [
    ("haneda", "A"),
    ("haneda", "B"),
    ("kansai", "A"),
    ("kansai", "B"),
    ("kansai", "C"),
    ("naha", "A"),
]
RATE, CONTENDERS, TRAFFIC = 120, 10, 47
RESERVATIONS, CHANGES = 992, 73
LINK_MS = 100  # the round trip
# The odd part spreads the requests over the controller's second between two proofs.
APART_S = 2.15


def quantiles(name, took, **more):
    took = sorted(took)

    def at(share):
        return took[min(len(took) - 1, int(share * len(took)))]

    print(
        json.dumps(
            {
                "name": name,
                "count": len(took),
                "p50_ms": at(0.5),
                "p95_ms": at(0.95),
                "p99_ms": at(0.99),
                "max_ms": took[-1],
                **more,
            }
        ),
        flush=True,
    )


class Log:
    """Reads a controller's log while the controller writes it."""

    def __init__(self, cluster, port):
        self.file = open(cluster.dir / "logs" / f"{port}.log")
        self.rest = ""

    def rows(self):
        self.rest += self.file.read()
        *whole, self.rest = self.rest.split("\n")
        return [json.loads(row) for row in whole if row.startswith("{")]

    def wait(self, landing, seconds=20):
        """Return the time at which the landing's next clearance became final,
        in ms."""
        wanted = {"event": "final", "op": "clear", "reservation": landing.hex()}
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            for row in self.rows():
                if wanted.items() <= row.items():
                    return row["time"]
            time.sleep(0.001)
        raise AssertionError(f"no clearance for {landing.hex()}")


def withdraw(port, landing):
    assert port.do("op_revoke", reservation=landing)[0] == "granted"


def warm_up(operator, port, log, landing):
    """Get one clearance that is not measured. Then the window has begun, and
    the controller has the ledger and has measured the pad."""
    until(lambda: operator.request(landing) == "granted", 20, "a request")
    log.wait(landing, 300)
    withdraw(port, landing)


def clearances(cluster, samples):
    alice = signer.Signer(cluster, "alice")
    ports = {p: signer.Signer(cluster, p) for p, _ in PADS}
    logs = {p: Log(cluster, p) for p, _ in PADS}
    landing = {
        (port, pad): alice.reserve(port, pad, 2, 3600, f"JA{port[0].upper()}{pad}", 2)
        for port, pad in PADS
    }
    for port, pad in PADS:
        warm_up(alice, ports[port], logs[port], landing[port, pad])
    took, final = [], []
    with cluster.traffic(TRAFFIC) as others:
        until(lambda: len(others.rows) > TRAFFIC, 20, "traffic")
        begin, before = time.monotonic(), len(others.rows)
        for i in range(samples):
            port, pad = PADS[i % len(PADS)]
            sent = time.time()
            assert alice.request(landing[port, pad]) == "granted"
            final.append(1000 * (time.time() - sent))
            took.append(logs[port].wait(landing[port, pad]) - 1000 * sent)
            withdraw(ports[port], landing[port, pad])
        rate = (len(others.rows) - before) / (time.monotonic() - begin)
    quantiles(
        "request_to_clearance",
        [round(t, 1) for t in took],
        other_tx_per_second=round(rate, 1),
        request_final_p50_ms=round(sorted(final)[len(final) // 2], 1),
    )
    for who in (alice, *ports.values()):
        who.close()


def busy_port(cluster, samples):
    alice, haneda = (signer.Signer(cluster, who) for who in ("alice", "haneda"))
    log, took = Log(cluster, "haneda"), []
    landing = alice.reserve("haneda", "A", 2, 3600, "JABUSY", 2)
    with Changes(cluster, "haneda", "B", RESERVATIONS, CHANGES) as changes:
        warm_up(alice, haneda, log, landing)
        begin, before = time.monotonic(), sum(changes.counts)
        for _ in range(samples):
            sent = time.time()
            assert alice.request(landing) == "granted"
            took.append(log.wait(landing, 300) - 1000 * sent)
            withdraw(haneda, landing)
        rate = (sum(changes.counts) - before) / (time.monotonic() - begin)
    quantiles(
        "clearance_at_busy_port",
        [round(t, 1) for t in took],
        reservations=RESERVATIONS,
        changes_per_second=round(rate, 1),
    )
    for who in (alice, haneda):
        who.close()


def contest(cluster, seconds):
    who = [signer.Signer(cluster, name) for name in ("alice", "bob")]
    start = (signer.now_ms() // 60000 + 24 * 60) * 60000
    sent, took, winners = {}, [], collections.Counter()
    begin = time.monotonic()
    count = int(RATE * seconds)
    asked = 0
    while asked < count or sent:
        if asked < count and time.monotonic() - begin >= asked / RATE:
            one, window = who[asked % 2], asked // CONTENDERS
            _, _, tx = one.identity.tx(
                [
                    (
                        "op_reserve",
                        dict(
                            port="naha",
                            pad="A",
                            start=start + 60000 * window,
                            end=start + 60000 * window + 60000,
                            aircraft="",
                            pair=0,
                            movement=0,
                            wait=0,
                            tier=0,
                            alternate_port="",
                            alternate_pad="",
                            commitment=b"",
                            sealed=b"",
                        ),
                    )
                ]
            )
            request = one.link.send("submit", pack("submit", chain=0, tx=tx, wait=2))
            sent[asked % 2, request] = (time.monotonic(), window)
            asked += 1
        for i, one in enumerate(who):
            while one.link.socket.poll(0):
                request, envelope = one.link.socket.recv_multipart()
                at, window = sent.pop((i, request))
                took.append(1000 * (time.monotonic() - at))
                name, _, body = open_envelope(one.identity.network, envelope)
                assert name == "tx_status", name
                reply = unpack("tx_status", body)
                op = unpack("receipt", reply["receipt"])["ops"][0]
                winners[window] += op["code"] == 0
        time.sleep(0.0005)
    lasted = time.monotonic() - begin
    windows = count // CONTENDERS
    assert all(winners[w] == 1 for w in range(windows)), winners
    quantiles(
        "contest_for_one_pad",
        [round(t, 1) for t in took],
        per_second=round(count / lasted, 1),
        windows=windows,
        winners_a_window=1,
    )
    for one in who:
        one.close()


class Landing:
    """A landing whose aircraft stays in the air, at a port of field.py."""

    def __init__(self, net, port, pad):
        self.net, self.place, self.stops = net, {"port": port, "pad": pad}, 0
        start = signer.now_ms() + 3000
        slot = {"aircraft": "JA" + pad.upper(), "movement": 2, "end": start + 3000000}
        (self.id,), _ = net.submit(field.reservation(port, pad, start, **slot))
        until(lambda: signer.now_ms() > start, 5, "the window begins")

    def time_order(self, controller, order, *op, **more):
        """Send an operation. Return when it was final, and when the pad got the order."""
        sent = signer.now_ms()
        _, final = self.net.submit(op, **more)
        row = controller.wait(sent, event="order", order=order, pad=self.place["pad"])
        return final, row["time"]

    def request(self, controller):
        request = {"reservation": self.id, "movement": 2, **self.place}
        return self.time_order(controller, "land", "op_request_clearance", request)

    def stop(self, controller):
        stop = {"reason": "at work", **self.place}
        return self.time_order(controller, "abort", "op_stop_pad", stop, signer=controller.port)

    def release(self):
        """End the last stop. The port has no others, so their numbers are consecutive."""
        self.stops += 1
        release = "op_release_stop", {"number": self.stops, **self.place}
        self.net.submit(release, signer=self.place["port"])


def start_computer(net, port, name):
    """The simulated aircraft would land only at the end of their long clearances."""
    data = net.cluster.base / name
    data.mkdir(exist_ok=True)
    options = "--standby", "--data", data, "--sim-late", "JA", "--clearance", "290s"
    return net.controller(port, LINK_MS, name=name, options=options)


def land_and_stop(net, controller, samples):
    landing, took = Landing(net, controller.port, "b"), {"land": [], "stop": []}
    for _ in range(samples):
        for order, step in ("land", landing.request), ("stop", landing.stop):
            time.sleep(APART_S)
            final, ordered = step(controller)
            took[order].append(ordered - final)
        landing.release()
    quantiles("final_request_to_land", took["land"], link_ms=LINK_MS)
    quantiles("final_stop_to_stop", took["stop"], link_ms=LINK_MS)
    return landing


def take_over(net, serving, landing, takeovers):
    took = []
    for i in range(takeovers):
        standby = start_computer(net, serving.port, f"standby{i}")
        standby.wait(event="role", code="standby")
        standby.wait(event="synced", synced=True)

        process = net.cluster.processes.pop(serving.name)
        process.kill()
        died_at = signer.now_ms()
        process.wait()
        took.append(landing.request(standby)[1] - died_at)

        landing.stop(standby)
        landing.release()
        serving = standby
    quantiles("death_to_standbys_land", took, link_ms=LINK_MS)


def orders(samples=30, takeovers=3):
    with field.running(BIN) as net:
        first = start_computer(net, net.port(is_booked=True), "first")
        first.wait(event="readiness", code="ready")

        def work():
            landing = land_and_stop(net, first, samples)
            take_over(net, first, landing, takeovers)
            return {}

        print(json.dumps({"name": "other_companies", **net.beside_city(work)}))


def main():
    end_on_signals()
    if sys.argv[1:2] == ["orders"]:
        orders(*map(int, sys.argv[2:]))
        return

    samples = int(sys.argv[1]) if len(sys.argv) > 1 else 300
    seconds = float(sys.argv[2]) if len(sys.argv) > 2 else 20

    # At real speed, no aircraft lands before its clearance is revoked.
    with Cluster(nodes=5, controllers="sim", speed=1) as cluster:
        clearances(cluster, samples)
        contest(cluster, seconds)
    with Cluster(nodes=5, controllers="sim", speed=1) as cluster:
        busy_port(cluster, samples // 10 + 1)


main()
