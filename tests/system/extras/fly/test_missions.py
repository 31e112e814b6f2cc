"""tests/system/extras/fly/test_missions.py -- `fly --mavlink` books and clears a mission, with a
real ledger and real controllers.

These missions show the wiring: sockets, files, signals and the terminal. They mostly
wait, so several run at once. A story about a decision belongs in
tests/unit/extras/fly/missions.c or tests/unit/extras/fly/pilot, which have a simulated clock.
"""

# test: ci seconds=40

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
from copter import AIR, AUTO, BRAKE, GROUND, GUIDED, LANDING, RTL, Copter

PADS = {
    "haneda/A": (355494000, 1397798000),
    "haneda/B": (355497000, 1397798000),
    "kansai/A": (355494000, 1397848000),
    "kansai/B": (355497000, 1397848000),
}
FIELD = (355494000, 1397823000)


pytestmark = pytest.mark.separate


def place_pads(cluster, port):
    """Put the port's pads on the ledger, and the port at its pad A. The other port is near."""
    at = {name: f"--at={north / 1e7:.7f},{east / 1e7:.7f}" for name, (north, east) in PADS.items()}
    cluster.wallet("authority", f"set-port --name={port}", at[port + "/A"])
    for pad in "AB":
        cluster.wallet(
            "authority", f"set-pad --port={port} --pad={pad} --elevation=0", at[f"{port}/{pad}"]
        )


@contextlib.contextmanager
def two_ports():
    with Cluster(nodes=1) as cluster, contextlib.ExitStack() as copters:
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
                "--mavlink-vehicles=1:JA1",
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


def set_price(cluster, port, price, notice="0s"):
    cluster.wallet(
        port, "set-price --name=base", "--port=" + port, "--price=" + price, "--currency=JPY"
    )
    cluster.wallet(port, "set-notice", "--port=" + port, "--notice=" + notice)


class Pilot(Copter):
    """An aircraft with its wallet. The pilot reads only the ground station."""

    def __init__(self, cluster, *route):
        places = [PADS[name] for name in route]
        super().__init__(
            1, places[0], [cluster.free_ports(1, socket.SOCK_DGRAM), *cluster.udp_ports]
        )
        cluster.copters.callback(self.close)
        self.cluster, self.name, self.seen = cluster, "JA1", 0
        self.upload(*places[1:])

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

    def leave(self, leg=0):
        self.set(state=AIR, mode=AUTO, is_armed=True, item=3 * leg + 2, place=FIELD)

    def take_off(self, pad, leg=0):
        self.reads("CLEARED take-off " + pad)
        self.leave(leg)
        self.cluster.wait_rows(self.name, count=leg + 1, leg="departure", step="released")

    def approach(self, pad):
        self.set(place=(PADS[pad][0] - 1500, PADS[pad][1]))

    def land(self, pad):
        self.approach(pad)
        self.reads("CLEARED to land " + pad, 90)
        until(lambda: self.mode != BRAKE, 30, "the mission is resumed")

        # This is ArduCopter's order.
        goes_on = self.mode == AUTO and self.item + 1 < len(self.items)
        self.set(state=LANDING, place=PADS[pad])
        self.set(state=GROUND)
        self.set(is_armed=goes_on, item=self.item + 1 if goes_on else int(self.mode == AUTO))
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

    def expect_states(self, states):
        """Compare the states of the aircraft's reservations, in order of booking."""
        last = {
            row["reservation"]["reservation"]: row["to"]
            for row in self.cluster.wallet_rows("alice", "history")
            if "reservation" in row
        }
        assert list(last.values()) == states.split(), last


def test_a_delivery():
    """The pilot has a device, and the wallet reads the port's settings."""
    with two_ports() as cluster:
        cluster.add_device("alice", "pilot", "book")
        cluster.wallet("authority", "set-port --name=kansai --before=3s --after=3s --hold=2m")
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A")
        one.start("--key", cluster.dir / "keys/pilot.key").reads("stop on kansai/A too short")

        one.take_off("haneda/A")
        one.land("kansai/A")
        one.take_off("kansai/A", leg=1)
        one.land("haneda/A")
        one.ends("arrived")
        one.expect_states("released released released occupied")


def test_a_restart_reads_the_file_of_bookings():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A", "haneda/A")
        record = cluster.dir / "keys/alice.key.JA1.booked"
        record.mkdir()
        one.start().ends("not_reserved")
        assert f"{record}: Is a directory" in cluster.log("JA1"), cluster.log("JA1")
        cluster.stop("JA1")
        record.rmdir()

        # Only the file shows that the return is no flight of the desk.
        one.start().take_off("haneda/A")
        one.crash()
        one.upload(PADS["kansai/A"])
        one.leave()
        one.start().land("kansai/A")
        one.ends("arrived")
        one.expect_states("released occupied cancelled cancelled")


def test_a_frozen_server_and_a_signal_end_a_clearance():
    """A long --timeout must not delay the warning. Without a node, the wallet cannot
    tell whether it misses a revocation."""
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A").start("--timeout=1h")
        one.reads("CLEARED take-off")
        for server in "evaluator", cluster.json["nodes"][0]["name"]:
            with frozen(cluster, server):
                one.reads("NOT cleared: no answer from the ledger", 20)
            one.reads("CLEARED take-off")

        cluster.processes["JA1"].send_signal(signal.SIGINT)
        one.reads("NOT cleared: wallet ended")
        one.ends("interrupted")
        one.expect_states("confirmed confirmed")


def test_a_price_is_asked_for_or_limited():
    with two_ports() as cluster:
        set_price(cluster, "haneda", "300")
        set_price(cluster, "kansai", "200", notice="1h")
        one = Pilot(cluster, "haneda/A", "kansai/A")
        keyboard = one.start_on_terminal()
        one.reads("sign the price")
        one.set(is_armed=True)
        one.reads("not booked, price")
        one.crash()
        os.close(keyboard)

        # The return is paid, and so is the landing that it gives up.
        one.set(is_armed=False)
        one.start("--max-price=800").take_off("haneda/A")
        one.set(mode=RTL)
        one.land("haneda/A")
        assert one.price() == 300 + 200 + 300


def test_a_hold_before_a_stopped_pad():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A").start()
        one.take_off("haneda/A")
        one.approach("kansai/A")
        one.reads("CLEARED to land kansai/A")
        landing = cluster.wait_rows("JA1", leg="arrival", step="cleared")[-1]["reservation"]
        assert landing["until"] - landing["start"] > 150000, "too short for a descent"

        cluster.wallet("kansai", "revoke", landing["reservation"])
        one.reads("kansai/A stopped since")
        until(lambda: one.mode == BRAKE, 10, "the mission is held")
        cluster.wallet("kansai", "release-pad --port=kansai --pad=A")
        one.land("kansai/A")
        one.ends("arrived")


def test_no_hold_leaves_the_mission_to_the_pilot():
    with two_ports() as cluster:
        one = Pilot(cluster, "haneda/A", "kansai/A")
        for option, cure in (
            ("--hold", "remove one"),
            ("--divert=10s", "remove --no-hold"),
            ("--field=91,139", "LATITUDE,LONGITUDE"),
        ):
            done = subprocess.run(one.command("--no-hold", option), capture_output=True, text=True)
            assert done.returncode == 2 and cure in done.stdout + done.stderr, done

        one.start("--no-hold").take_off("haneda/A")
        cluster.wallet("kansai", "close-pad --port=kansai --pad=A --reason=repair")
        one.approach("kansai/A")
        one.reads("another place is free")
        assert one.mode == AUTO, one.texts


def test_a_diversion_from_a_closed_pad():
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


@pytest.fixture(autouse=True)
def no_copter_is_left():
    """A copter that outlives its test sends to ports that another test may get."""
    yield
    assert threading.active_count() == 1, "a copter still sends after its test"
