"""tests/system/extras/web/test_desk_day.py -- a day of 40 flights is booked and delayed at the
board, and flown on simulated pads beside a second company.

All programs share one wall clock, which skips ahead while no aircraft has to move.
"""

# test: ci busy needs=web

import os

import pytest

import pyclient
from board import FLEET, MINUTE, Board, check_turnarounds, fetch, rows_of, schedule
from browser import browser
from cluster import DOUBLES, SANITIZED, Cluster, until
from controllers import wait_ready
from pyclient import now_ms
from signer import Signer

SHIFT = DOUBLES / "libperch-shift.so"
ROUTES = [("kansai", "haneda"), ("haneda", "kansai")] * 2 + [("kansai", "naha")]
DELAY_MINUTES = 13
RENEW_MS = 8000
SKIP_MS = 3 * MINUTE  # the ledger takes 5 minutes without a block for an outage

pytestmark = pytest.mark.skipif(
    SANITIZED or not SHIFT.exists(), reason=f"no {SHIFT}, or sanitizers, which come first"
)


class Clock:
    def __init__(self, path):
        self.path, self.shift = path, 0
        self.skip_to(0)

    def now(self):
        return now_ms() + self.shift

    def skip_to(self, ms):
        self.shift += max(0, ms - self.now())
        fd = os.open(self.path, os.O_WRONLY | os.O_CREAT)
        os.write(fd, b"%08d" % self.shift)  # one word, so a reader sees no mixture
        os.close(fd)


def shuttle(aircraft, ports, start):
    """Return eight legs of 3 minutes, with as much time on the ground."""
    return [
        (aircraft, ports[leg % 2], at, ports[1 - leg % 2], at + 3 * MINUTE)
        for leg in range(8)
        for at in [start + 6 * leg * MINUTE]
    ]


def book_and_delay(cluster, path):
    """Six aircraft use all six pads. Return the rows of both companies."""
    start = (now_ms() // MINUTE + 15) * MINUTE
    with browser() as driver:
        alice = Board(driver, cluster)
        day = [leg for one in zip(FLEET, ROUTES) for leg in shuttle(*one, start)]
        alice.upload(schedule(path, day))
        booked = alice.sign("You book 40 flights.")

        bob = Board(driver, cluster, "bob")
        bob.upload(schedule(path, shuttle("JA9", ("naha", "kansai"), start)))
        bobs = bob.sign("You book 8 flights.")

        alice = Board(driver, cluster)
        alice.press(".flight [name=move]")
        alice.enter("[name=minutes]", str(DELAY_MINUTES))
        alice.press("[name=fleet]")
        rows = alice.sign("40 flights move to another time.")
    assert {new["start"] - old["start"] for old, new in zip(booked, rows)} == {
        DELAY_MINUTES * MINUTE
    }
    check_turnarounds(rows)
    return rows + bobs


def await_release(cluster, clock, pilot, row):
    """Renew the request meanwhile, as the desk does. After a skip of the clock, the
    first one can be older than the aircraft's arrival on its pad."""
    renew_at = clock.now() + RENEW_MS

    def is_released():
        nonlocal renew_at
        state = fetch(cluster, "flights/" + row["reservation"])["flight"]["state"]
        if state == "confirmed" and clock.now() >= renew_at:
            pilot.request(bytes.fromhex(row["reservation"]))
            renew_at = clock.now() + RENEW_MS
        return state == "released"

    until(is_released, 30, str(row))


def fly(cluster, clock, rows):
    """Each pilot asks for a clearance when the slot begins."""
    pilots = {name: Signer(cluster, name) for name in ("alice", "bob")}
    for start in sorted({row["start"] for row in rows}):
        due = [row for row in rows if row["start"] == start]
        while clock.now() < start:
            clock.skip_to(min(start, clock.now() + SKIP_MS))
            pilots["bob"].request(bytes(16))  # a refusal makes a block, too
        for row in due:
            asked = pilots[row["operator"]].request(bytes.fromhex(row["reservation"]))
            assert asked == "granted", row
        for row in due:
            await_release(cluster, clock, pilots[row["operator"]], row)
    for pilot in pilots.values():
        pilot.close()


def test_a_delayed_day_is_flown(tmp_path, monkeypatch):
    clock = Clock(tmp_path / "shift")
    monkeypatch.setattr(pyclient, "now_ms", clock.now)
    os.environ.update(
        LD_PRELOAD=str(SHIFT), PERCH_SHIFT_MS=str(clock.path), PERCH_SHIFT_SYNCHRONISED="1"
    )
    with Cluster(nodes=1, web=True, controllers="sim", speed=100) as cluster:
        del os.environ["LD_PRELOAD"]
        wait_ready(cluster)
        for port in "haneda", "kansai", "naha":
            cluster.wallet("authority", "set-port --name", port, "--duration", "2m")
        rows = book_and_delay(cluster, tmp_path / "day.csv")
        fly(cluster, clock, rows)

        os.environ["LD_PRELOAD"] = str(SHIFT)
        for row in rows:
            history = [
                one["to"] for one in cluster.wallet_rows("alice", f"history {row['reservation']}")
            ]
            stay = ["occupied"] * (row["movement"] == "arrival")
            assert list(dict.fromkeys(history)) == ["confirmed", "cleared", *stay, "released"], row
        assert len(rows_of(cluster, state="released")) == 80
        assert {
            pad["incursions"] for port in fetch(cluster, "ports")["ports"] for pad in port["pads"]
        } == {0}
