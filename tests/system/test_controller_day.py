"""tests/system/test_controller_day.py -- a real controller when plans change: an
aborted take-off, an unlisted aircraft, and one that is switched off and carried away.
"""

# test: ci

import contextlib
import socket
import struct
import threading

import pytest

import signer
from cluster import reserve_ports, until
from controllers import (
    CLEARED,
    clear_by_hand,
    fault,
    request_now,
    start_cluster,
    wait_ready,
    wait_state,
)
from heartbeats import client_of


def test_aborted():
    """The pilot aborts a cleared take-off, and then flies in the same slot."""
    with start_cluster(1) as cluster, contextlib.closing(signer.Signer(cluster, "alice")) as alice:
        wait_ready(cluster, "haneda")
        fault(cluster, "haneda", "A", "stuck", "10m")
        departure = alice.reserve("haneda", "A", 1, 300, "JA01", 1)
        request_now(cluster, alice, departure)
        cluster.wait_rows("haneda", event="order", order="depart")

        word = alice.do("op_abort_take_off", reservation=departure)[0]
        assert word == "granted"
        cluster.wait_rows("haneda", event="order", order="abort")
        fault(cluster, "haneda", "A", "stuck", "1ms")
        cluster.wait_rows("haneda", 45, event="final", op="unused")

        request_now(cluster, alice, departure)
        cluster.wait_rows("haneda", event="final", op="departed")


@pytest.mark.extras
def test_unlisted():
    """A take-off waits until its destination lists the aircraft."""
    port, reserved = reserve_ports()
    with reserved, start_cluster(1) as cluster:
        listed = cluster.dir / "aircraft.zpl"
        listed.touch(0o600)
        listed.write_text("#\n")
        cluster.set_conf("kansai", "driver = mavlink")
        cluster.set_conf("kansai", f'mavlink-listen = "127.0.0.1:{port}"')
        cluster.set_conf("kansai", f'mavlink-aircraft = "{listed}"')
        cluster.script("restart", "kansai")

        with contextlib.closing(signer.Signer(cluster, "alice")) as alice:
            take_off = alice.reserve("haneda", "A", 1, 300, "JA01", 1)
            landing = alice.reserve("kansai", "A", 600, 900, "JA01", 2)
            assert alice.do("op_join", first=take_off, second=landing)[0] == "granted"
            with client_of(cluster, "alice") as client:
                until(
                    lambda: client.flight_readiness(take_off.hex()).state == "unlisted",
                    30,
                    "the nodes have the list",
                )
            request_now(cluster, alice, take_off)
        cluster.wait_rows("haneda", event="warning", code="destination", cause="unlisted")
        assert not cluster.log_rows("haneda", event="order", order="depart")

        listed.write_text('JA01\n    key = "a long random passphrase"\n')
        cluster.wait_rows("haneda", event="order", order="depart")


def mavlink_frame(system, message, extra, payload):
    """Return a frame of MAVLink 1 from the autopilot of a system."""
    body = bytes([len(payload), 0, system, 1, message, *payload])
    crc = 0xFFFF
    for byte in body + bytes([extra]):
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x8408 if crc & 1 else 0)
    return b"\xfe" + body + struct.pack("<H", crc)


@contextlib.contextmanager
def switched_on(port, system=1, flies=False):
    """Let an aircraft report that it flies, or is disarmed on the ground."""
    beat = [0, 0, 0, 0, 2, 3, 128 * flies, 3, 3]
    frames = mavlink_frame(system, 0, 50, beat) + mavlink_frame(
        system, 245, 130, [0, 2 if flies else 1]
    )
    off = threading.Event()

    def report():
        with socket.socket(type=socket.SOCK_DGRAM) as link:
            while not off.wait(0.3):
                link.sendto(frames, ("127.0.0.1", port))

    threading.Thread(target=report, daemon=True).start()
    try:
        yield
    finally:
        off.set()


@pytest.mark.extras
def test_carried_away():
    """Staff free a pad whose only sensor is an aircraft that is switched off.
    Their report outlasts a restart, but not the aircraft's next message."""
    port, reserved = reserve_ports()
    with reserved, start_cluster(1) as cluster:
        alice, staff = (signer.Signer(cluster, who) for who in ("alice", "haneda"))
        cluster.script("stop", "haneda")
        stay = alice.reserve("haneda", "A", 1, 70, "JA01", 2)
        request_now(cluster, alice, stay)
        clear_by_hand(staff, stay)
        staff.report("op_landed", "haneda", "A", "JA01")
        cluster.set_conf("haneda", "driver = mavlink")
        cluster.set_conf("haneda", f'mavlink-listen = "127.0.0.1:{port}"')
        cluster.set_conf("haneda", 'mavlink-vehicles = "1:JA01:A,2:JA02"')
        before_start = signer.now_ms()
        cluster.script("restart", "haneda")

        def wait_pad(state):
            until(
                lambda: cluster.log_rows("haneda", event="pad", pad="A")[-1]["is"] == state,
                30,
                "pad A is " + state,
            )

        with switched_on(port):
            cluster.wait_rows("haneda", event="pad", aircraft="JA01")
            cluster.wait_rows("haneda", event="final", op="parked")
        wait_pad("unknown")

        # A report covers no aircraft that was heard after it.
        ask = {"event": "warning", "code": "silent_aircraft", "pad": "A"}
        count = len(cluster.log_rows("haneda", **ask))
        staff.do("op_vacated", port="haneda", pad="A", time=before_start, by_person=1)
        cluster.wait_rows("haneda", count=count + 1, **ask)
        staff.do("op_vacated", port="haneda", pad="A", time=signer.now_ms(), by_person=1)
        wait_pad("empty")

        empty = {"event": "pad", "pad": "A", "is": "empty"}
        count = len(cluster.log_rows("haneda", **empty))
        cluster.script("restart", "haneda")
        cluster.wait_rows("haneda", count=count + 1, **empty)
        landing = alice.reserve("haneda", "A", 1, 300, "JA02", 2)
        request_now(cluster, alice, landing)
        cluster.wait_rows("haneda", event="warning", code="silent")
        with switched_on(port, 2, flies=True):
            wait_state(cluster, landing, CLEARED)
            with switched_on(port):
                cluster.wait_rows("haneda", event="final", op="revoke")
                cluster.wait_rows(
                    "haneda",
                    event="final",
                    op="unusable",
                    reason="reported as empty, but its device sees something on it",
                )
        alice.close()
        staff.close()
