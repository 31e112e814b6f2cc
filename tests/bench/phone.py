#!/usr/bin/python3
"""tests/bench/phone.py -- the bytes that the desk takes, in Chromium and a default network.

usage: run/bench.sh phone [SECONDS [DIR...]]

Each DIR is a built checkout with its verifier; by default this one. Other companies book at
the pilot's own ports. Both directions count, with the headers of TCP and IP, without TLS.
"""

import json
import re
import sys
import time
from pathlib import Path

import field
import machine
import network
from browser import browser
from cluster import BIN, until
from desk import Desk
from pyclient import now_ms

CITY, PEAK = 13, 47  # transactions a second
PORTS = 4
FLIGHTS = 20  # on the board
MINUTE = 60000
SETTLE_S = 3
SECONDS_MAX = 120  # two measurements fit into one clearance
IS_STORED = "navigator.serviceWorker.ready.then(() => arguments[0]())"


class Phone:
    def __init__(self, net, driver, name, seconds):
        self.net, self.cluster, self.name, self.seconds = net, net.cluster, name, seconds
        self.address = f"127.0.0.1:{self.cluster.free_ports(1)}"
        command = network.command(self.cluster, "perch-web", "--listen", self.address)
        self.cluster.start("web", *command)
        self.pid = self.cluster.processes["web"].pid
        for i in range(FLIGHTS):
            self.book(f"JB{i}", "bcd"[i % 3], now_ms() + (20 + i) * MINUTE, 1)
        time.sleep(SETTLE_S)

        traffic = self.traffic()
        self.desk = Desk(driver, None, at=f"http://{self.address}/desk/#keys")
        self.desk.has("#key-file")
        traffic.sample()
        driver.execute_async_script(IS_STORED)
        traffic.sample()
        self.report(view="first visit", mb=round(traffic.bytes_of(self.pid) / 1e6, 2))

        key = network.key_file(self.cluster, f"load{field.WALLETS}")
        driver.find_element("css selector", "#key-file").send_keys(str(key))
        self.desk.sees("#party", "load")

    def traffic(self):
        return field.Traffic(re.escape(self.address) + r' +[\d.:]+ +users:\(\("perch-web"')

    def report(self, **fields):
        print(json.dumps({"checkout": self.name, **fields}), flush=True)

    def measure(self, view, rate, wallets=field.WALLETS):
        def count():
            time.sleep(SETTLE_S)
            traffic = self.traffic()
            traffic.follow(self.seconds)
            found["mb_an_hour"] = round(traffic.mb_a_day(self) / 24, 1)

        found = {"tx_per_second": 0}
        if rate == 0:
            count()
        else:
            options = "--rate", rate, "--flight", 256, "--wallets", wallets
            load = network.load(self.cluster, 3600, *options, meanwhile=count)
            found["tx_per_second"] = round(load["tx_per_second"])
        self.report(view=view, **found)

    def book(self, aircraft, pad, start, minutes):
        """Book a flight whose slots are so long. Return its take-off."""
        slots = [
            {"start": start + i * minutes * MINUTE, "end": start + (i + 1) * minutes * MINUTE}
            | {"port": f"p{i}", "pad": pad, "aircraft": aircraft, "pair": 1, "movement": 1 + i}
            for i in range(2)
        ]
        return self.net.submit(*(("op_reserve", slot) for slot in slots))[0][0]

    def clear(self, take_off, aircraft):
        """Answer the open request in the port's place. The page may just have renewed it."""
        script = "fetch(arguments[0]).then((answer) => answer.json()).then(arguments[1])"
        answer = self.desk.driver.execute_async_script(script, "/api/v1/flights/" + take_off.hex())
        op = {"reservation": take_off, "nonce": answer["flight"]["nonce"], "movement": 1}
        op |= {"measured": now_ms(), "until": now_ms() + 290000, "pad_state": 2, "on_pad": aircraft}
        try:
            return self.net.submit(("op_clear", op), signer="p0")
        except AssertionError:
            return False


def measure_views(phone):
    phone.desk.go("flights")
    phone.desk.has("[data-bar]")
    phone.measure("board", CITY)

    take_off = phone.book("JA1", "a", now_ms() + 10000, 20)
    phone.desk.go("pilot?reservation=" + take_off.hex())
    phone.desk.has("#verdict")
    for rate in 0, CITY, PEAK:
        phone.measure("pilot", rate)

    phone.desk.press("#request .sign")
    phone.measure("pilot, waiting", PEAK)
    until(lambda: phone.clear(take_off, "JA1"), 20, "the port clears the take-off")
    phone.desk.has("#verdict[data-reason=cleared]")
    phone.measure("pilot, cleared", PEAK)
    phone.measure("own company busy", CITY, field.WALLETS + 1)
    phone.desk.has("#verdict[data-reason=cleared]")

    fact = {"port": "p0", "pad": "a", "lock": 1, "aircraft": "JA1", "time": now_ms()}
    phone.net.submit(("op_departed", fact), signer="p0")
    phone.measure("pilot, in flight", PEAK)


def main(seconds=60, *checkouts):
    machine.end_on_signals()
    if not str(seconds).isdigit() or not 0 < int(seconds) <= SECONDS_MAX:
        sys.exit(f"run/bench.sh: SECONDS must be from 1 to {SECONDS_MAX}")
    builds = {name: Path(name, "build/release/bin").resolve() for name in checkouts} or {".": BIN}
    for name, programs in builds.items():
        machine.refuse_quick_build(programs)
        with field.running(programs, ports=0) as net, browser() as driver:
            net.cluster.json["ports"] = PORTS
            # The other companies leave the next two hours free.
            net.cluster.json["next_window"] = 120 * PORTS * len(network.PADS)
            measure_views(Phone(net, driver, name, int(seconds)))


if __name__ == "__main__":
    main(*sys.argv[1:])
