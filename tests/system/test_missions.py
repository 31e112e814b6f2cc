"""tests/system/test_missions.py -- `fly --mavlink` books and clears a mission, with a
real ledger and real controllers. The stories mostly wait, so several run at once.
To run one, give its name.
"""

# test: ci seconds=60

import contextlib
import os
import re
import signal
import socket
import subprocess
import threading
import time
from shlex import split

import pytest

from cluster import BIN, Cluster, until
from copter import AIR, AUTO, BRAKE, GROUND, GUIDED, LAND, LANDING, RTL, Copter

PADS = {
    "haneda/A": (355494000, 1397798000),
    "haneda/B": (355497000, 1397798000),
    "kansai/A": (355494000, 1397848000),
    "kansai/B": (355497000, 1397848000),
}
FIELD = (355494000, 1397823000)


pytestmark = pytest.mark.separate


def place_pads(cluster, port):
    """Put the port's pads on the ledger, and the port at its pad A."""
    at = {name: f"--at={north / 1e7:.7f},{east / 1e7:.7f}" for name, (north, east) in PADS.items()}
    cluster.wallet(port, f"set-port --name={port}", at[port + "/A"])
    for pad in "AB":
        cluster.wallet(
            port, f"set-pad --port={port} --pad={pad} --elevation=0", at[f"{port}/{pad}"]
        )


@contextlib.contextmanager
def two_ports(**options):
    with Cluster(nodes=1, **options) as cluster, contextlib.ExitStack() as copters:
        cluster.udp_ports, cluster.copters = [], copters
        for port in "haneda", "kansai":
            place_pads(cluster, port)
            cluster.udp_ports.append(cluster.free_ports(1, socket.SOCK_DGRAM))
            access = re.findall(
                r'^(genesis|key|evaluator) = "?([^"\n]*)',
                cluster.wallet_conf(port).read_text(),
                re.M,
            )
            cluster.start(
                port,
                BIN / "perch-controller",
                *split(f"--port {port} --json"),
                *(f"--{name}={value}" for name, value in access),
                "--data",
                cluster.dir,
                "--driver=mavlink",
                "--mavlink-vehicles=1:JA1,2:JA2",
                f"--mavlink-listen=127.0.0.1:{cluster.udp_ports[-1]}",
            )
        yield cluster


@contextlib.contextmanager
def frozen(cluster, name):
    os.kill(cluster.pid(name), signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(cluster.pid(name), signal.SIGCONT)


def set_price(cluster, port, price="10 * length", notice="0s"):
    cluster.wallet(
        port, "set-price --name=base", "--port=" + port, "--price=" + price, "--currency=JPY"
    )
    cluster.wallet(port, "set-notice", "--port=" + port, "--notice=" + notice)


class Pilot(Copter):
    """An aircraft with its wallet. The pilot reads only the ground station."""

    def __init__(self, cluster, *route, system=1, wait=20):
        places = [PADS.get(name, FIELD) for name in route]
        super().__init__(
            system, places[0], [cluster.free_ports(1, socket.SOCK_DGRAM), *cluster.udp_ports]
        )
        cluster.copters.callback(self.close)
        self.cluster, self.name, self.seen = cluster, f"JA{system}", 0
        self.upload(*places[1:], wait=wait)

    def command(self, *options):
        return (
            BIN / "perch-wallet",
            "fly",
            "--json",
            "--config",
            self.cluster.wallet_conf("alice"),
            "--aircraft",
            self.name,
            f"--mavlink=127.0.0.1:{self.udp_ports[0]}",
            *options,
        )

    def start(self, *options):
        self.cluster.start(self.name, *self.command(*options))
        return self

    def start_on_terminal(self, *options):
        """Return the descriptor of its keyboard."""
        keyboard, terminal = os.openpty()
        self.cluster.processes[self.name] = subprocess.Popen(
            self.command(*options), stdin=terminal, stderr=terminal, stdout=subprocess.DEVNULL
        )
        return keyboard

    def crash(self):
        """Kill the wallet, and wait until its UDP port is free."""
        wallet = self.cluster.processes.pop(self.name)
        wallet.kill()
        wallet.wait()

    def reads(self, text, seconds=60):
        self.seen = until(
            lambda: [i + 1 for i, line in enumerate(self.texts) if i >= self.seen and text in line],
            seconds,
            f"{self.name} reads '{text}'",
        )[0]

    def steps(self, leg, step):
        return [row["reservation"] for row in self.cluster.wait_rows(self.name, leg=leg, step=step)]

    def leave(self, leg=0):
        self.set(state=AIR, mode=AUTO, is_armed=True, item=3 * leg + 2, place=FIELD)

    def take_off(self, pad, leg=0):
        self.reads("CLEARED take-off " + pad)
        released = {"leg": "departure", "step": "released"}
        count = len(self.cluster.log_rows(self.name, **released))
        self.leave(leg)
        self.cluster.wait_rows(self.name, count=count + 1, **released)

    def approach(self, pad):
        self.set(place=(PADS[pad][0] - 1500, PADS[pad][1]))

    def touch_down(self, pad, **afterwards):
        until(lambda: self.mode != BRAKE, 30, "the mission is resumed")
        goes_on = self.mode == AUTO and self.item + 1 < len(self.items)
        # ArduCopter's order. Its failsafe lasts beyond the disarming.
        self.set(state=LANDING, place=PADS.get(pad, FIELD))
        self.set(state=GROUND)
        item = self.item + 1 if goes_on else int(self.mode == AUTO)
        self.set(is_armed=goes_on, item=item, **afterwards)

    def land(self, pad, **afterwards):
        self.approach(pad)
        self.reads("CLEARED to land " + pad, 90)
        self.touch_down(pad, **afterwards)
        self.reads("landed on " + pad)

    def ends(self, code):
        self.cluster.wait_rows(self.name, 90, aircraft=self.name, code=code)

    def price(self):
        months = {
            time.strftime("%Y-%m", time.gmtime(time.time() + ahead)) for ahead in (-3600, 3600)
        }
        return sum(
            line["price"]
            for month in months
            for line in self.cluster.wallet_rows("alice", "statement --month", month)
            if line.get("aircraft") == self.name
        )

    def expect_states(self, *states):
        """The aircraft's reservations, in order of booking. One that was ever
        contingent, as in an emergency, counts as that."""
        last = {}
        for row in self.cluster.wallet_rows("alice", "history"):
            reservation = row.get("reservation", {})
            if (
                reservation.get("aircraft") == self.name
                and last.get(reservation["reservation"]) != "contingent"
            ):
                last[reservation["reservation"]] = row["to"]
        assert list(last.values()) == " ".join(states).split(), last


def test_a_delivery_with_a_rival_and_a_restart():
    with two_ports() as cluster:
        cluster.wallet(
            "authority", "set-port --name=kansai --before=2s --after=2s --lead=3s --hold=2m"
        )
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A", wait=15).start("--hold")
        one.reads("stop on kansai/A too short")
        two = Pilot(cluster, "kansai/B", "kansai/A", system=2).start()
        two.reads("kansai/A is taken")
        two.reads("NOT cleared: kansai/B slot at")

        one.take_off("haneda/A")
        assert not cluster.log_rows("JA1", leg="arrival", step="requested"), "asked from afar"
        cluster.stop("JA1")
        one.start("--hold", "--again").land("kansai/A")
        one.take_off("kansai/A", leg=1)
        one.approach("haneda/A")
        one.reads("CLEARED to land haneda/A")
        landing = one.steps("arrival", "cleared")[-1]
        assert landing["until"] - landing["start"] > 150000, "too short for a descent"
        cluster.wallet("haneda", "revoke", one.steps("arrival", "cleared")[-1]["reservation"])
        one.reads("NOT cleared")
        one.reads("haneda/A stopped since")
        cluster.wallet("haneda", "release-pad --port=haneda --pad=A")
        one.land("haneda/A")
        one.ends("arrived")
        one.expect_states("released released released occupied")
        two.take_off("kansai/B")  # minutes before its first slot
        two.land("kansai/A")


def test_a_failsafe_return_and_a_new_battery():
    with two_ports() as cluster:
        set_price(cluster, "kansai")
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A").start("--again")
        one.take_off("haneda/A")
        one.set(mode=RTL, is_failsafe=True)
        one.land("haneda/A", mode=AUTO)  # as PX4 does when it disarms
        one.reads("waiting for the next mission")
        one.ends("landed_elsewhere")
        one.expect_states("released occupied cancelled cancelled")

        count = len(cluster.log_rows("JA1", code="unheard"))
        one.set(is_on=False)
        cluster.wait_rows("JA1", count=count + 1, code="unheard")
        one.expect_states("released occupied cancelled cancelled")
        one.set(is_on=True, is_failsafe=False)
        one.take_off("haneda/A")
        one.set(mode=LAND, state=LANDING)
        one.reads("NOT cleared: lands off pad")
        one.touch_down("field")
        one.set(is_on=False)
        cluster.wait_rows("JA1", count=2, code="landed_elsewhere")
        # An ended flight stays contingent for a while, so that it can declare an emergency.
        one.expect_states(
            "released released cancelled cancelled", "released contingent cancelled cancelled"
        )


def test_a_return_to_a_taken_pad_is_an_emergency():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A").start("--again")
        one.take_off("haneda/A")
        rival = cluster.wallet("bob", "reserve --port=haneda --pad=A --from=+20s --for=10m")
        one.set(mode=RTL, is_failsafe=True)
        one.approach("haneda/A")
        one.reads("CLEARED to land haneda/A")
        one.touch_down("haneda/A")
        one.ends("landed_elsewhere")
        one.expect_states("released contingent")
        assert cluster.log_rows("JA1", leg="arrival", step="contingent"), "no emergency"

        cluster.wallet("bob", f"cancel {rival['id']}")
        one.upload(PADS["kansai/B"])
        one.reads("CLEARED take-off haneda/A")


def test_a_booked_flight_is_found_and_extended():
    """The pilot has a device, whose company gets a new key during the flight."""
    with two_ports() as cluster:
        cluster.add_device("alice", "pilot", "book")
        one = Pilot(cluster, "haneda/A", "kansai/B")
        cluster.wallet(
            "alice",
            "pair --aircraft=JA1 --port=haneda --pad=A --from=+15s --to-port=kansai "
            "--to-pad=A --arrive=+80s --for=4m",
        )
        one.start("--key", cluster.dir / "keys/pilot.key").reads("NOT cleared: lands on kansai/B")
        one.upload(FIELD, PADS["kansai/A"], PADS["haneda/A"], wait=300)
        one.reads("item 2 lands in a field")
        one.take_off("haneda/A")
        until(
            lambda: len({r["end"] for r in one.steps("arrival", "confirmed")}) > 1,
            30,
            "the landing is extended",
        )
        keys = "--party", cluster.public_key("alice"), "--by", cluster.new_wallet("alice2")
        cluster.wallet("authority", "replace-key", *keys)
        one.touch_down("field")
        one.leave(leg=1)
        one.land("kansai/A")
        one.reads("CLEARED take-off kansai/A")
        one.set(is_armed=False, item=0)
        one.reads("NOT cleared: set the mission to item")
        one.expect_states("released occupied cancelled cancelled cleared confirmed")


def test_a_new_mission_is_booked_and_aborted():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A").start("--again")
        one.reads("CLEARED take-off")
        one.upload(PADS["kansai/B"])
        one.reads("landing slot kansai/B", 150)
        one.reads("CLEARED take-off")
        cluster.wallet("alice", "abort", one.steps("departure", "cleared")[-1]["reservation"])
        one.reads("NOT cleared: take-off aborted")
        one.ends("aborted")
        one.expect_states("cancelled cancelled confirmed confirmed")

        # An abort of an earlier run does not end the next one.
        cluster.processes[one.name].wait(30)
        one.start().reads("CLEARED take-off")


def test_an_aircraft_without_a_booking_lands():
    with two_ports() as cluster:
        one = Pilot(cluster, "field", "kansai/A", "haneda/A")
        one.leave()
        one.start().land("kansai/A")
        one.take_off("kansai/A", leg=1)
        one.set(mode=RTL, home=PADS["kansai/A"])
        one.land("kansai/A")
        one.expect_states("released released occupied")


def test_the_desk_keeps_its_flight():
    with two_ports() as cluster:
        cluster.wallet(
            "alice",
            "pair --aircraft=JA1 --port=haneda --pad=A --from=+90m --to-port=kansai "
            "--to-pad=A --arrive=+95m --for=2m",
        )
        one = Pilot(cluster, "haneda/A", "kansai/A")
        one.set(is_armed=True)
        one.start().reads("NOT cleared: haneda/A slot at")
        one.expect_states("confirmed confirmed")

        cluster.wallet(
            "alice",
            "pair --aircraft=JA2 --port=kansai --pad=B --from=+30m --to-port=haneda "
            "--to-pad=B --arrive=+35m --for=2m",
        )
        two = Pilot(cluster, "field", "kansai/B", system=2)
        two.leave()
        two.start("--again", "--for=30s").land("kansai/B")
        two.expect_states("confirmed confirmed occupied")
        two.reads("kansai/B is booked until")
        two.reads("kansai/B is booked until")
        assert len({text for text in two.texts if "booked until" in text}) == 2, two.texts


def test_a_silent_evaluator_and_a_cancelled_return():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A").start()
        one.reads("CLEARED take-off")
        with frozen(cluster, "evaluator"):
            one.reads("NOT cleared: no answer from the ledger", 20)
        one.take_off("haneda/A")
        booked = [
            row["reservation"]
            for row in cluster.wallet_rows("alice", "history")
            if "reservation" in row
        ]
        cluster.wallet(
            "alice",
            "cancel",
            max(booked, key=lambda reservation: reservation["end"])["reservation"],
        )
        one.land("kansai/A")
        one.reads("NOT cleared: slot ended, cancelled")
        one.expect_states("released occupied cancelled cancelled")


def test_an_evaluator_alone_clears_no_take_off():
    """Without a node, the wallet cannot tell whether it misses a revocation."""
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A").start()
        one.reads("CLEARED take-off")
        with frozen(cluster, cluster.json["nodes"][0]["name"]):
            one.reads("NOT cleared: no answer from the ledger", 20)
        one.reads("CLEARED take-off")


def test_a_long_timeout_does_not_block_the_wallet():
    with two_ports() as cluster:
        one = Pilot(cluster, "field", "field").start("--timeout=1h")
        one.reads("uses no pad")
        with frozen(cluster, "evaluator"):
            one.reads("NOT cleared: no answer from the ledger", 20)


def test_a_restart_a_slow_pilot_and_a_price():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/B").start("--depart=+20m")
        one.reads("landing slot kansai/B")
        cluster.stop("JA1")
        one.upload(PADS["kansai/A"])
        one.start("--for=45s").reads("CLEARED take-off")
        one.set(is_armed=True)
        one.reads("slot ended; disarm")
        one.set(is_armed=False)
        one.reads("to book again", 150)
        one.ends("expired")
        one.expect_states("cancelled cancelled cancelled cancelled")

        set_price(cluster, "kansai")
        cluster.stop("JA1")
        one.start_on_terminal()
        one.reads("sign the price")
        one.set(is_armed=True)
        one.reads("not booked, price")


def test_a_booking_without_an_answer_is_given_back():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/B")
        record = cluster.dir / "keys/alice.key.JA1.booked"
        record.mkdir()
        one.start().ends("not_reserved")
        assert f"{record}: Is a directory" in cluster.log("JA1"), cluster.log("JA1")
        one.expect_states()
        cluster.stop("JA1")
        os.rmdir(record)

        set_price(cluster, "kansai")
        keyboard = one.start_on_terminal("--depart=+20m", "--timeout=5s")
        one.reads("sign the price")
        with frozen(cluster, cluster.json["nodes"][0]["name"]):
            os.write(keyboard, b"y\n")
            one.reads("not booked")
        one.reads("landing slot kansai/B")
        one.crash()

        one.upload(PADS["kansai/A"])
        one.start().reads("landing slot kansai/A")
        one.reads("CLEARED take-off")
        one.expect_states("cancelled cancelled cleared confirmed")


def test_a_stop_keeps_the_price_limit():
    with two_ports() as cluster:
        set_price(cluster, "haneda")
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A").start("--max-price=100")
        one.reads("--max-price too low")
        one.take_off("haneda/A")
        one.land("kansai/A")
        one.reads("NOT cleared: kansai/A slot at")
        booked = one.price()
        assert booked <= 100

        cluster.stop("JA1")
        one.start("--max-price=900USD").reads("take-off slot kansai/A")
        one.reads("NOT cleared: kansai/A slot at")
        cluster.stop("JA1")
        one.start("--max-price=200").reads("CLEARED take-off kansai/A")
        assert 100 < one.price() <= 200


def test_a_battery_change_gets_the_rest_of_the_price_limit():
    with two_ports() as cluster:
        set_price(cluster, "kansai")
        one = Pilot(cluster, "field", "kansai/B")
        one.leave()
        one.start("--again", "--for=30s", "--max-price=85").land("kansai/B")
        one.reads("kansai/B is booked until")
        one.reads("kansai/B is booked until", 120)
        assert 45 < one.price() <= 85


def test_unused_flights_are_given_back_after_an_outage():
    with two_ports() as cluster:
        node = cluster.json["nodes"][0]["name"]
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/B").start("--timeout=3s")
        one.take_off("haneda/A")
        one.set(mode=RTL)
        one.approach("haneda/A")
        one.reads("CLEARED to land haneda/A")
        os.kill(cluster.processes["JA1"].pid, signal.SIGSTOP)
        try:
            one.touch_down("haneda/A")
            cluster.wait_rows("haneda", event="final", op="landed")
            one.expect_states("released occupied confirmed confirmed")
            cluster.script("kill", node)
        finally:
            os.kill(cluster.processes["JA1"].pid, signal.SIGCONT)
        one.reads("unused flights are still booked")
        cluster.script("restart", node)
        one.ends("landed_elsewhere")
        one.expect_states("released occupied cancelled cancelled")


def test_a_holding_aircraft_diverts_from_a_closed_pad():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A").start("--hold", "--divert=10s")
        one.take_off("haneda/A")
        cluster.wallet("kansai", "close-pad --port=kansai --pad=A --reason=repair")
        one.approach("kansai/A")
        one.reads("kansai/A closed: repair")
        one.reads("DIVERT: fly to kansai/B")
        assert one.mode == BRAKE, one.texts
        one.set(mode=GUIDED)
        one.land("kansai/B")


def test_a_low_battery_diverts_from_an_occupied_pad():
    with two_ports() as cluster:
        two = Pilot(cluster, "field", "kansai/A", system=2)
        two.leave()
        one = Pilot(cluster, "haneda/A", "kansai/A").start("--hold", "--divert=45s")
        one.take_off("haneda/A")
        two.touch_down("kansai/A")  # without a clearance
        cluster.wait_rows("kansai", event="final", op="landed")

        one.approach("kansai/A")
        one.reads("holding: not cleared to land")
        one.reads("holding: not cleared to land")  # its repetition, 20 s later
        one.set(battery_percent=15)
        one.reads("battery low, pad occupied: take over")
        one.reads("EMERGENCY: kansai/A occupied")
        one.reads("NOT cleared: fly to kansai/B")
        one.reads("NOT cleared: fly to kansai/B")  # no second emergency has moved it back
        assert one.mode == BRAKE, one.texts

        one.set(mode=GUIDED)
        one.land("kansai/B")


def test_a_lost_landing_costs_the_desk_no_later_flight():
    with two_ports() as cluster:
        one = Pilot(cluster, "field", "kansai/A", "haneda/A")
        first = cluster.wallet(
            "alice",
            "reserve --aircraft=JA1 --port=kansai --pad=A --from=+1m --for=5m --movement=arrival",
        )
        cluster.wallet(
            "alice",
            "pair --aircraft=JA1 --port=kansai --pad=A --from=+50m --to-port=haneda "
            "--to-pad=A --arrive=+55m --for=2m",
        )
        one.start().reads("landing slot haneda/A")
        one.leave()
        one.reads("will ask to land")
        cluster.wallet("alice", f"cancel {first['id']}")
        one.land("kansai/A")
        assert not cluster.log_rows("JA1", code="given_back"), one.texts


def test_a_mission_is_shortened_while_the_wallet_is_down():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A").start()
        one.take_off("haneda/A")
        one.crash()
        one.upload(PADS["kansai/A"])
        one.leave()
        one.start().land("kansai/A")
        one.ends("arrived")
        one.expect_states("released occupied cancelled cancelled")


def test_a_drifting_position_books_nothing_twice():
    with two_ports() as cluster:
        set_price(cluster, "kansai", "500", notice="1h")
        one = Pilot(cluster, "haneda/A", "kansai/A").start("--max-price=900", "--depart=+20m")
        one.reads("landing slot")
        one.set(place=(PADS["haneda/A"][0] - 700, PADS["haneda/A"][1]))
        one.reads("is beside haneda/A")
        one.reads("is beside haneda/A")  # its repetition, 20 s later
        one.expect_states("confirmed confirmed")

        one.set(place=PADS["haneda/B"])  # carried there; the forfeit counts
        one.ends("not_reserved")
        assert one.price() == 500


def test_free_moves_leave_the_price_limit_alone():
    with two_ports() as cluster:
        set_price(cluster, "kansai", "500")
        set_price(cluster, "haneda")
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A")
        one.start("--again", "--max-price=1400").take_off("haneda/A")
        cluster.wallet(
            "alice",
            "go-around",
            landing := one.steps("arrival", "confirmed")[-1]["reservation"],
            *split("--port=kansai --pad=A --from=+15s --for=5m"),
        )
        one.reads("went around")
        cluster.wallet("alice", "request-clearance", landing)
        one.land("kansai/A")
        one.reads("CLEARED take-off kansai/A")


def test_a_return_is_paid_and_the_next_mission_has_the_whole_limit():
    with two_ports() as cluster:
        set_price(cluster, "haneda", "300")
        set_price(cluster, "kansai", "200", notice="1h")
        one = Pilot(cluster, "haneda/A", "kansai/A").start("--again", "--max-price=800")
        one.take_off("haneda/A")
        one.set(mode=RTL)
        one.land("haneda/A")
        one.reads("waiting for the next mission")
        assert one.price() == 300 + 200 + 300

        cluster.stop("JA1")
        one.upload(PADS["kansai/B"])
        one.start("--max-price=500").reads("CLEARED take-off")


def test_a_moved_landing_counts_with_its_old_window():
    with two_ports() as cluster:
        set_price(cluster, "kansai", "100 * length", notice="1h")
        one = Pilot(cluster, "haneda/A", "kansai/A").start("--again", "--max-price=1000")
        one.take_off("haneda/A")
        one.upload(PADS["kansai/B"])
        one.leave()
        one.reads("landing moved")
        one.land("kansai/B")
        one.reads("kansai/B is booked until")
        one.reads("kansai/B is booked until", 180)
        assert 600 < one.price() <= 1000


def test_a_late_aircraft_books_the_desks_later_flights_again():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A", "kansai/B")
        for start, end, depart, arrive, length in (
            ("haneda/A", "kansai/A", "+15s", "+76s", "45s"),
            ("kansai/A", "haneda/A", "+125s", "+5m", "2m"),
            ("haneda/A", "kansai/B", "+30m", "+35m", "2m"),
        ):
            cluster.wallet(
                "alice",
                f"pair --aircraft=JA1 --port {start[:-2]} --pad {start[-1]} --to-port",
                end[:-2],
                *split(f"--to-pad {end[-1]} --from {depart} --arrive {arrive} --for {length}"),
            )
        one.start().take_off("haneda/A")
        one.reads("given back: 2")
        one.land("kansai/A")
        one.reads("CLEARED take-off kansai/A")


def land_before_the_mission_is_read(cluster, one, pad, **afterwards):
    one.approach(pad)
    one.reads("CLEARED to land")
    one.crash()

    one.set(sends_mission=False)
    count = len(cluster.log_rows("JA1", leg="arrival", step="cleared"))
    one.start()
    cluster.wait_rows("JA1", count=count + 1, leg="arrival", step="cleared")
    one.set(state=GROUND, place=PADS[pad], item=one.item + (one.mode == AUTO))
    cluster.wait_rows("JA1", leg="arrival", step="occupied")
    one.set(sends_mission=True, **afterwards)


def test_a_restart_just_before_a_stop_keeps_the_return():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A").start()
        one.take_off("haneda/A")
        land_before_the_mission_is_read(cluster, one, "kansai/A")
        one.reads("CLEARED take-off kansai/A")
        one.expect_states("released occupied cleared confirmed")


def test_a_restart_just_before_the_end_of_a_failsafe_books_nothing():
    with two_ports() as cluster:
        one = Pilot(cluster, "field", "kansai/A", "haneda/A")
        one.leave(leg=1)
        one.set(mode=RTL, is_failsafe=True, home=PADS["kansai/A"], item=4)
        land_before_the_mission_is_read(cluster, one.start(), "kansai/A")
        one.ends("landed_elsewhere")
        one.expect_states("occupied")


def test_a_restart_books_nothing_if_the_failsafe_ends_with_the_disarming():
    with two_ports() as cluster:
        one = Pilot(cluster, "field", "kansai/A", "haneda/A")
        one.leave(leg=1)
        one.set(mode=RTL, is_failsafe=True, home=PADS["kansai/A"], item=4)
        land_before_the_mission_is_read(
            cluster, one.start(), "kansai/A", is_armed=False, mode=AUTO, is_failsafe=False
        )  # as PX4 does
        one.ends("landed_elsewhere")
        one.expect_states("occupied")


def test_a_restart_keeps_the_return_of_a_mission_that_goes_on_in_a_failsafe():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A").start()
        one.take_off("haneda/A")
        land_before_the_mission_is_read(cluster, one, "kansai/A", is_failsafe=True)
        one.reads("CLEARED take-off kansai/A")
        one.expect_states("released occupied cleared confirmed")


@pytest.fixture(autouse=True)
def no_copter_is_left():
    """A copter that outlives its test sends to ports that another test may get."""
    yield
    assert threading.active_count() == 1, "a copter still sends after its test"
