#!/usr/bin/env python3
"""tests/system/missions.py -- `fly --mavlink` books and clears a mission, with a
real ledger and real controllers. The stories mostly wait, so ten run at once.
To run one, give its name.
"""
import contextlib
import os
import re
import signal
import socket
import subprocess
import sys
import threading
import time
import traceback
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, until  # noqa: E402
from copter import AIR, AUTO, BRAKE, GROUND, GUIDED, LAND, LANDING, RTL, Copter  # noqa: E402

PADS = {"haneda/A": (355494000, 1397798000), "haneda/B": (355497000, 1397798000),
        "kansai/A": (355494000, 1397848000), "kansai/B": (355497000, 1397848000)}
FIELD = (355494000, 1397823000)


def pads(prefix=""):
    return "--mavlink-pads=" + ",".join(
        "%s@%.7f:%.7f" % (name[len(prefix):], at[0] / 1e7, at[1] / 1e7)
        for name, at in PADS.items() if name.startswith(prefix))


@contextlib.contextmanager
def two_ports(**options):
    with Cluster(nodes=1, **options) as c, contextlib.ExitStack() as copters:
        c.udp_ports, c.copters = [], copters
        for port in "haneda", "kansai":
            c.udp_ports.append(c.free_ports(1, socket.SOCK_DGRAM))
            with open(c.wallet_conf(port)) as conf:
                access = re.findall(r'^(genesis|key|evaluator) = "?([^"\n]*)',
                                    conf.read(), re.M)
            c.start(port, BIN + "/perch-controller", "--port", port, "--json",
                    *("--%s=%s" % each for each in access), "--data", c.dir,
                    "--driver=mavlink", "--mavlink-vehicles=1:JA1,2:JA2",
                    "--mavlink-listen=127.0.0.1:%d" % c.udp_ports[-1],
                    pads(port + "/"))
        yield c


@contextlib.contextmanager
def frozen(c, name):
    os.kill(c.pid(name), signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(c.pid(name), signal.SIGCONT)


def set_price(c, port, price="10 * length", notice="0s"):
    c.wallet(port, "set-price", "--name=base", "--port=" + port, "--price=" + price,
             "--currency=JPY")
    c.wallet(port, "set-notice", "--port=" + port, "--notice=" + notice)


class Pilot(Copter):
    """An aircraft with its wallet. The pilot reads only the ground station."""

    def __init__(self, c, *route, system=1, wait=20):
        places = [PADS.get(name, FIELD) for name in route]
        super().__init__(system, places[0],
                         [c.free_ports(1, socket.SOCK_DGRAM), *c.udp_ports])
        c.copters.callback(self.close)
        self.c, self.name, self.seen = c, "JA%d" % system, 0
        self.upload(*places[1:], wait=wait)

    def command(self, *options):
        return (BIN + "/perch-wallet", "fly", "--json", pads(),
                "--config", self.c.wallet_conf("alice"), "--aircraft", self.name,
                "--mavlink=127.0.0.1:%d" % self.udp_ports[0], *options)

    def start(self, *options):
        self.c.start(self.name, *self.command(*options))
        return self

    def start_on_terminal(self, *options):
        """Return the descriptor of its keyboard."""
        keyboard, terminal = os.openpty()
        self.c.processes[self.name] = subprocess.Popen(
            self.command(*options), stdin=terminal, stderr=terminal,
            stdout=subprocess.DEVNULL)
        return keyboard

    def reads(self, text, seconds=60):
        self.seen = until(
            lambda: [i + 1 for i, line in enumerate(self.texts)
                     if i >= self.seen and text in line],
            seconds, "%s reads '%s'" % (self.name, text))[0]

    def steps(self, leg, step):
        return [row["reservation"] for row in
                self.c.wait_rows(self.name, leg=leg, step=step)]

    def leave(self, leg=0):
        self.set(state=AIR, mode=AUTO, is_armed=True, item=3 * leg + 2, place=FIELD)

    def take_off(self, pad, leg=0):
        self.reads("CLEARED take-off " + pad)
        released = {"leg": "departure", "step": "released"}
        count = len(self.c.log_rows(self.name, **released))
        self.leave(leg)
        self.c.wait_rows(self.name, count=count + 1, **released)

    def approach(self, pad):
        self.set(place=(PADS[pad][0] - 1500, PADS[pad][1]))

    def touch_down(self, pad):
        until(lambda: self.mode != BRAKE, 30, "the mission is resumed")
        goes_on = self.mode == AUTO and self.item + 1 < len(self.items)
        # ArduCopter's order. Its failsafe lasts beyond the disarming.
        self.set(state=LANDING, place=PADS.get(pad, FIELD))
        self.set(state=GROUND)
        self.set(is_armed=goes_on,
                 item=self.item + 1 if goes_on else int(self.mode == AUTO))

    def land(self, pad):
        self.approach(pad)
        self.reads("CLEARED to land " + pad, 90)
        self.touch_down(pad)
        self.reads("landed on " + pad)

    def ends(self, code):
        self.c.wait_rows(self.name, 90, aircraft=self.name, code=code)

    def price(self):
        months = {time.strftime("%Y-%m", time.gmtime(time.time() + ahead))
                  for ahead in (-3600, 3600)}
        return sum(line["price"] for month in months
                   for line in self.c.wallet_rows("alice", "statement", "--month", month)
                   if line.get("aircraft") == self.name)

    def expect_states(self, *states):
        """The aircraft's reservations, in order of booking. One that was used
        without a clearance would have been contingent."""
        last = {}
        for row in self.c.wallet_rows("alice", "history"):
            r = row.get("reservation", {})
            if r.get("aircraft") == self.name and last.get(r["reservation"]) != "contingent":
                last[r["reservation"]] = row["to"]
        expect(list(last.values()) == " ".join(states).split(), last)


def a_delivery_with_a_rival_and_a_restart():
    with two_ports() as c:
        c.wallet("authority", "set-port", "--name=kansai", "--before=2s", "--after=2s",
                 "--lead=3s", "--hold=2m")
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A", wait=15).start("--hold")
        one.reads("stop on kansai/A too short")
        two = Pilot(c, "kansai/B", "kansai/A", system=2).start()
        two.reads("kansai/A is taken")
        two.reads("NOT cleared: kansai/B slot at")

        one.take_off("haneda/A")
        expect(not c.log_rows("JA1", leg="arrival", step="requested"), "asked from afar")
        c.stop("JA1")
        one.start("--hold", "--again").land("kansai/A")
        one.take_off("kansai/A", leg=1)
        one.approach("haneda/A")
        one.reads("CLEARED to land haneda/A")
        landing = one.steps("arrival", "cleared")[-1]
        expect(landing["until"] - landing["start"] > 150000, "too short for a descent")
        c.wallet("haneda", "revoke", one.steps("arrival", "cleared")[-1]["reservation"])
        one.reads("NOT cleared")
        one.land("haneda/A")
        one.ends("arrived")
        one.expect_states("released released released occupied")
        two.take_off("kansai/B")  # minutes before its first slot
        two.land("kansai/A")


def a_failsafe_return_and_a_new_battery():
    with two_ports() as c:
        set_price(c, "kansai")
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A").start("--again")
        one.take_off("haneda/A")
        one.set(mode=RTL, is_failsafe=True)
        one.land("haneda/A")
        one.ends("landed_elsewhere")
        one.expect_states("released occupied cancelled cancelled")

        one.reads("waiting for the next mission")
        one.set(mode=AUTO)  # as PX4 does by itself when it disarms
        count = len(c.log_rows("JA1", code="unheard"))
        one.set(is_on=False)
        c.wait_rows("JA1", count=count + 1, code="unheard")
        one.expect_states("released occupied cancelled cancelled")
        one.set(is_on=True, is_failsafe=False)
        one.take_off("haneda/A")
        one.set(mode=LAND, state=LANDING)
        one.reads("NOT cleared: lands off pad")
        one.touch_down("field")
        one.set(is_on=False)
        c.wait_rows("JA1", count=2, code="landed_elsewhere")
        one.expect_states("released released cancelled cancelled",
                          "released cancelled cancelled cancelled")


def a_return_to_a_taken_pad_is_an_emergency():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A").start("--again")
        one.take_off("haneda/A")
        rival = c.wallet("bob", "reserve", "--port=haneda", "--pad=A", "--from=+20s",
                         "--for=10m")
        one.set(mode=RTL, is_failsafe=True)
        one.approach("haneda/A")
        one.reads("EMERGENCY at haneda/A")
        one.touch_down("haneda/A")
        one.ends("landed_elsewhere")
        expect(not any("CLEARED to land" in text for text in one.texts), one.texts)

        c.wallet("bob", "cancel", rival["id"])
        one.upload(PADS["kansai/B"])
        one.reads("CLEARED take-off haneda/A")


def a_booked_flight_is_found_and_extended():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/B")
        c.wallet("alice", "pair", "--aircraft=JA1", "--port=haneda", "--pad=A", "--from=+15s",
                 "--to-port=kansai", "--to-pad=A", "--arrive=+80s", "--for=4m")
        one.start().reads("NOT cleared: lands on kansai/B")
        one.upload(FIELD, PADS["kansai/A"], PADS["haneda/A"], wait=300)
        one.reads("item 2 lands in a field")
        one.take_off("haneda/A")
        until(lambda: len({r["end"] for r in one.steps("arrival", "confirmed")}) > 1,
              30, "the landing is extended")
        one.touch_down("field")
        one.leave(leg=1)
        one.land("kansai/A")
        one.reads("CLEARED take-off kansai/A")
        one.set(is_armed=False, item=0)
        one.reads("NOT cleared: set the mission to item")
        one.expect_states("released occupied cancelled cancelled cleared confirmed")


def a_new_mission_is_booked_and_aborted():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A").start("--again")
        one.reads("CLEARED take-off")
        one.upload(PADS["kansai/B"])
        one.reads("landing slot kansai/B", 150)
        one.reads("CLEARED take-off")
        c.wallet("alice", "abort", one.steps("departure", "cleared")[-1]["reservation"])
        one.reads("NOT cleared: take-off aborted")
        one.ends("aborted")
        one.expect_states("cancelled cancelled confirmed confirmed")


def version_1_lands_an_aircraft_without_a_booking():
    with two_ports(protocol=1) as c:
        one = Pilot(c, "field", "kansai/A", "haneda/A")
        one.leave()
        one.start().land("kansai/A")
        one.take_off("kansai/A", leg=1)
        one.set(mode=RTL, home=PADS["kansai/A"])
        one.land("kansai/A")
        one.expect_states("released released occupied")


def the_desk_keeps_its_flight():
    with two_ports() as c:
        c.wallet("alice", "pair", "--aircraft=JA1", "--port=haneda", "--pad=A", "--from=+90m",
                 "--to-port=kansai", "--to-pad=A", "--arrive=+95m", "--for=2m")
        one = Pilot(c, "haneda/A", "kansai/A")
        one.set(is_armed=True)
        one.start().reads("NOT cleared: haneda/A slot at")
        one.expect_states("confirmed confirmed")

        c.wallet("alice", "pair", "--aircraft=JA2", "--port=kansai", "--pad=B", "--from=+30m",
                 "--to-port=haneda", "--to-pad=B", "--arrive=+35m", "--for=2m")
        two = Pilot(c, "field", "kansai/B", system=2)
        two.leave()
        two.start("--again", "--for=30s").land("kansai/B")
        two.expect_states("confirmed confirmed occupied")
        two.reads("kansai/B is booked until")
        two.reads("kansai/B is booked until")
        expect(len({text for text in two.texts if "booked until" in text}) == 2, two.texts)


def a_silent_evaluator_and_a_cancelled_return():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A").start()
        one.reads("CLEARED take-off")
        with frozen(c, "evaluator"):
            one.reads("NOT cleared: no answer from the ledger", 20)
        one.take_off("haneda/A")
        booked = [row["reservation"] for row in c.wallet_rows("alice", "history")
                  if "reservation" in row]
        c.wallet("alice", "cancel", max(booked, key=lambda r: r["end"])["reservation"])
        one.land("kansai/A")
        one.reads("NOT cleared: slot ended, cancelled")
        one.expect_states("released occupied cancelled cancelled")


def an_evaluator_alone_clears_no_take_off():
    """Without a node, the wallet cannot tell whether it misses a revocation."""
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A").start()
        one.reads("CLEARED take-off")
        with frozen(c, c.json["nodes"][0]["name"]):
            one.reads("NOT cleared: no answer from the ledger", 20)
        one.reads("CLEARED take-off")


def a_long_timeout_does_not_block_the_wallet():
    with two_ports() as c:
        one = Pilot(c, "field", "field").start("--timeout=1h")
        one.reads("uses no pad")
        with frozen(c, "evaluator"):
            one.reads("NOT cleared: no answer from the ledger", 20)


def a_restart_a_slow_pilot_and_a_price():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/B").start("--depart=+20m")
        one.reads("landing slot kansai/B")
        c.stop("JA1")
        one.upload(PADS["kansai/A"])
        one.start("--for=45s").reads("CLEARED take-off")
        one.set(is_armed=True)
        one.reads("slot ended; disarm")
        one.set(is_armed=False)
        one.reads("to book again", 150)
        one.ends("expired")
        one.expect_states("cancelled cancelled cancelled cancelled")

        set_price(c, "kansai")
        c.stop("JA1")
        one.start_on_terminal()
        one.reads("sign the price")
        one.set(is_armed=True)
        one.reads("not booked, price")


def a_booking_without_an_answer_is_given_back():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/B")
        record = os.path.join(c.dir, "keys", "alice.key.JA1.booked")
        os.mkdir(record)
        one.start().ends("not_reserved")
        expect(record + ": Is a directory" in c.log("JA1"), c.log("JA1"))
        one.expect_states()
        c.stop("JA1")
        os.rmdir(record)

        set_price(c, "kansai")
        keyboard = one.start_on_terminal("--depart=+20m", "--timeout=5s")
        one.reads("sign the price")
        with frozen(c, c.json["nodes"][0]["name"]):
            os.write(keyboard, b"y\n")
            one.reads("not booked")
        one.reads("landing slot kansai/B")
        c.processes.pop("JA1").kill()

        one.upload(PADS["kansai/A"])
        one.start().reads("landing slot kansai/A")
        one.reads("CLEARED take-off")
        one.expect_states("cancelled cancelled cleared confirmed")


def a_stop_keeps_the_price_limit():
    with two_ports() as c:
        set_price(c, "haneda")
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A").start("--max-price=100")
        one.reads("--max-price too low")
        one.take_off("haneda/A")
        one.land("kansai/A")
        one.reads("NOT cleared: kansai/A slot at")
        booked = one.price()
        expect(booked <= 100, booked)

        c.stop("JA1")
        one.start("--max-price=900USD").reads("take-off slot kansai/A")
        one.reads("NOT cleared: kansai/A slot at")
        c.stop("JA1")
        one.start("--max-price=200").reads("CLEARED take-off kansai/A")
        expect(100 < one.price() <= 200, one.price())


def a_battery_change_gets_the_rest_of_the_price_limit():
    with two_ports() as c:
        set_price(c, "kansai")
        one = Pilot(c, "field", "kansai/B")
        one.leave()
        one.start("--again", "--for=30s", "--max-price=85").land("kansai/B")
        one.reads("kansai/B is booked until")
        one.reads("kansai/B is booked until", 120)
        expect(45 < one.price() <= 85, one.price())


def unused_flights_are_given_back_after_an_outage():
    with two_ports() as c:
        node = c.json["nodes"][0]["name"]
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/B").start("--timeout=3s")
        one.take_off("haneda/A")
        one.set(mode=RTL)
        one.approach("haneda/A")
        one.reads("CLEARED to land haneda/A")
        os.kill(c.processes["JA1"].pid, signal.SIGSTOP)
        try:
            one.touch_down("haneda/A")
            c.wait_rows("haneda", event="final", op="landed")
            one.expect_states("released occupied confirmed confirmed")
            c.script("kill", node)
        finally:
            os.kill(c.processes["JA1"].pid, signal.SIGCONT)
        one.reads("unused flights are still booked")
        c.script("restart", node)
        one.ends("landed_elsewhere")
        one.expect_states("released occupied cancelled cancelled")


def a_port_moves_a_holding_aircraft():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A").start("--hold")
        one.take_off("haneda/A")
        c.wallet("kansai", "close-pad", "--port=kansai", "--pad=A", "--reason=repair")
        c.wallet("kansai", "go-around", one.steps("arrival", "confirmed")[-1]["reservation"],
                 "--port=kansai", "--pad=B", "--from=+5s", "--for=10m")
        one.approach("kansai/A")
        one.reads("NOT cleared: fly to kansai/B")
        one.set(mode=GUIDED)
        one.land("kansai/B")


def a_low_battery_diverts_from_an_occupied_pad():
    with two_ports() as c:
        two = Pilot(c, "field", "kansai/A", system=2)
        two.leave()
        one = Pilot(c, "haneda/A", "kansai/A").start("--hold")
        one.take_off("haneda/A")
        two.touch_down("kansai/A")  # without a clearance
        c.wait_rows("kansai", event="final", op="landed")

        one.approach("kansai/A")
        one.reads("holding: not cleared to land")
        one.reads("holding: not cleared to land")  # its repetition, 20 s later
        one.set(battery_percent=15)
        one.reads("battery low, pad occupied: take over")
        one.reads("EMERGENCY: kansai/A occupied")
        one.reads("NOT cleared: fly to kansai/B")
        one.reads("NOT cleared: fly to kansai/B")  # the offer has stayed
        expect(one.mode == BRAKE, one.texts)

        one.set(mode=GUIDED)
        one.land("kansai/B")


def a_lost_landing_costs_the_desk_no_later_flight():
    with two_ports() as c:
        one = Pilot(c, "field", "kansai/A", "haneda/A")
        first = c.wallet("alice", "reserve", "--aircraft=JA1", "--port=kansai", "--pad=A",
                         "--from=+1m", "--for=5m", "--movement=arrival")
        c.wallet("alice", "pair", "--aircraft=JA1", "--port=kansai", "--pad=A", "--from=+50m",
                 "--to-port=haneda", "--to-pad=A", "--arrive=+55m", "--for=2m")
        one.start().reads("landing slot haneda/A")
        one.leave()
        one.reads("will ask to land")
        c.wallet("alice", "cancel", first["id"])
        one.land("kansai/A")
        expect(not c.log_rows("JA1", code="given_back"), one.texts)


def a_mission_is_shortened_while_the_wallet_is_down():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A").start()
        one.take_off("haneda/A")
        c.processes.pop("JA1").kill()
        one.upload(PADS["kansai/A"])
        one.leave()
        one.start().land("kansai/A")
        one.ends("arrived")
        one.expect_states("released occupied cancelled cancelled")


def a_drifting_position_books_nothing_twice():
    with two_ports() as c:
        set_price(c, "kansai", "500", notice="1h")
        one = Pilot(c, "haneda/A", "kansai/A").start("--max-price=900", "--depart=+20m")
        one.reads("landing slot")
        one.set(place=(PADS["haneda/A"][0] - 700, PADS["haneda/A"][1]))
        one.reads("is beside haneda/A")
        one.reads("is beside haneda/A")  # its repetition, 20 s later
        one.expect_states("confirmed confirmed")

        one.set(place=PADS["haneda/B"])  # carried there; the forfeit counts
        one.ends("not_reserved")
        expect(one.price() == 500, one.price())


def free_moves_leave_the_price_limit_alone():
    with two_ports() as c:
        set_price(c, "kansai", "500")
        set_price(c, "haneda")
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A")
        one.start("--again", "--max-price=1400").take_off("haneda/A")
        c.wallet("kansai", "go-around", one.steps("arrival", "confirmed")[-1]["reservation"],
                 "--port=kansai", "--pad=A", "--from=+15s", "--for=5m")
        one.land("kansai/A")
        one.reads("CLEARED take-off kansai/A")


def a_return_is_paid_and_the_next_mission_has_the_whole_limit():
    with two_ports() as c:
        set_price(c, "haneda", "300")
        set_price(c, "kansai", "200", notice="1h")
        one = Pilot(c, "haneda/A", "kansai/A").start("--again", "--max-price=800")
        one.take_off("haneda/A")
        one.set(mode=RTL)
        one.land("haneda/A")
        one.reads("waiting for the next mission")
        expect(one.price() == 300 + 200 + 300, one.price())

        c.stop("JA1")
        one.upload(PADS["kansai/B"])
        one.start("--max-price=500").reads("CLEARED take-off")


def a_moved_landing_counts_with_its_old_window():
    with two_ports() as c:
        set_price(c, "kansai", "100 * length", notice="1h")
        one = Pilot(c, "haneda/A", "kansai/A").start("--again", "--max-price=1000")
        one.take_off("haneda/A")
        one.upload(PADS["kansai/B"])
        one.leave()
        one.reads("landing moved")
        one.land("kansai/B")
        one.reads("kansai/B is booked until")
        one.reads("kansai/B is booked until", 180)
        expect(600 < one.price() <= 1000, one.price())


def a_late_aircraft_books_the_desks_later_flights_again():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A", "kansai/B")
        for start, end, depart, arrive, length in (
                ("haneda/A", "kansai/A", "+15s", "+76s", "45s"),
                ("kansai/A", "haneda/A", "+125s", "+5m", "2m"),
                ("haneda/A", "kansai/B", "+30m", "+35m", "2m")):
            c.wallet("alice", "pair", "--aircraft=JA1", "--port", start[:-2], "--pad", start[-1],
                     "--to-port", end[:-2], "--to-pad", end[-1], "--from", depart,
                     "--arrive", arrive, "--for", length)
        one.start().take_off("haneda/A")
        one.reads("given back: 2")
        one.land("kansai/A")
        one.reads("CLEARED take-off kansai/A")


def land_before_the_mission_is_read(c, one, pad, **afterwards):
    one.approach(pad)
    one.reads("CLEARED to land")
    c.processes.pop("JA1").kill()

    one.set(sends_mission=False)
    count = len(c.log_rows("JA1", leg="arrival", step="cleared"))
    one.start()
    c.wait_rows("JA1", count=count + 1, leg="arrival", step="cleared")
    one.set(state=GROUND, place=PADS[pad], item=one.item + (one.mode == AUTO))
    c.wait_rows("JA1", leg="arrival", step="occupied")
    one.set(sends_mission=True, **afterwards)


def a_restart_just_before_a_stop_keeps_the_return():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A").start()
        one.take_off("haneda/A")
        land_before_the_mission_is_read(c, one, "kansai/A")
        one.reads("CLEARED take-off kansai/A")
        one.expect_states("released occupied cleared confirmed")


def a_restart_just_before_the_end_of_a_failsafe_books_nothing():
    with two_ports() as c:
        one = Pilot(c, "field", "kansai/A", "haneda/A")
        one.leave(leg=1)
        one.set(mode=RTL, is_failsafe=True, home=PADS["kansai/A"], item=4)
        land_before_the_mission_is_read(c, one.start(), "kansai/A")
        one.ends("landed_elsewhere")
        one.expect_states("occupied")


def a_restart_books_nothing_if_the_failsafe_ends_with_the_disarming():
    with two_ports() as c:
        one = Pilot(c, "field", "kansai/A", "haneda/A")
        one.leave(leg=1)
        one.set(mode=RTL, is_failsafe=True, home=PADS["kansai/A"], item=4)
        land_before_the_mission_is_read(c, one.start(), "kansai/A", is_armed=False,
                                        mode=AUTO, is_failsafe=False)  # as PX4 does
        one.ends("landed_elsewhere")
        one.expect_states("occupied")


def a_restart_keeps_the_return_of_a_mission_that_goes_on_in_a_failsafe():
    with two_ports() as c:
        one = Pilot(c, "haneda/A", "kansai/A", "haneda/A").start()
        one.take_off("haneda/A")
        land_before_the_mission_is_read(c, one, "kansai/A", is_failsafe=True)
        one.reads("CLEARED take-off kansai/A")
        one.expect_states("released occupied cleared confirmed")


# The longest ones come first.
STORIES = (
    a_moved_landing_counts_with_its_old_window,
    a_restart_a_slow_pilot_and_a_price,
    the_desk_keeps_its_flight,
    a_battery_change_gets_the_rest_of_the_price_limit,
    a_delivery_with_a_rival_and_a_restart,
    a_failsafe_return_and_a_new_battery,
    a_return_to_a_taken_pad_is_an_emergency,
    a_booked_flight_is_found_and_extended,
    a_new_mission_is_booked_and_aborted,
    version_1_lands_an_aircraft_without_a_booking,
    a_silent_evaluator_and_a_cancelled_return,
    a_booking_without_an_answer_is_given_back,
    a_stop_keeps_the_price_limit,
    an_evaluator_alone_clears_no_take_off,
    a_long_timeout_does_not_block_the_wallet,
    unused_flights_are_given_back_after_an_outage,
    a_port_moves_a_holding_aircraft,
    a_low_battery_diverts_from_an_occupied_pad,
    a_lost_landing_costs_the_desk_no_later_flight,
    a_mission_is_shortened_while_the_wallet_is_down,
    a_drifting_position_books_nothing_twice,
    free_moves_leave_the_price_limit_alone,
    a_return_is_paid_and_the_next_mission_has_the_whole_limit,
    a_late_aircraft_books_the_desks_later_flights_again,
    a_restart_just_before_a_stop_keeps_the_return,
    a_restart_just_before_the_end_of_a_failsafe_books_nothing,
    a_restart_books_nothing_if_the_failsafe_ends_with_the_disarming,
    a_restart_keeps_the_return_of_a_mission_that_goes_on_in_a_failsafe,
)


def all_stories():
    with ThreadPoolExecutor(10) as pool:
        results = {story.__name__: pool.submit(story) for story in STORIES}

    failed = [name for name, result in results.items() if result.exception()]
    for name in failed:
        print(name + ":", *traceback.format_exception(results[name].exception()))
    expect(not failed, ", ".join(failed))
    expect(threading.active_count() == 1, "a copter still sends after its story")


if __name__ == "__main__":
    main(all_stories, apart=STORIES)
