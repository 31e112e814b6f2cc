"""tests/system/test_take_off.py -- requests and aborts take-offs, and ends stays and
flights by hand. The test signs for the ports, so nothing moves by itself.
"""

# test: ci

import os
import signal
import subprocess
import sys
from pathlib import Path
from unittest import mock

import pytest

import perch
from cluster import BIN, DOUBLES, SANITIZED, Cluster, run, until
from flight_logs import flight_log
from pyclient import unpack
from signer import Signer, now_ms

SLOW_CLOCK = {"LD_PRELOAD": f"{DOUBLES}/libperch-shift.so", "PERCH_SHIFT_MS": "-15000"}
ASK = """
import sys, perch
genesis, key, reservation, movement = sys.argv[1:]
try:
    perch.Client(genesis, key).request_clearance(reservation, movement=movement)
    print("granted")
except perch.Refused as refused:
    print(refused.code)
"""


def client_of(cluster, name):
    return perch.Client(
        cluster.json["genesis"],
        cluster.dir / "keys" / f"{name}.key",
        evaluator="{key}@{request}".format(**cluster.json["evaluator"]),
    )


def expect_request(cluster, reservation, *expected):
    """The wallet and the package agree on the state and the code."""
    with client_of(cluster, "alice") as client:
        python = vars(client.request_status(reservation))
    for said in python, cluster.wallet("alice", f"status {reservation}")["request"]:
        assert (said["state"], said["code"]) == expected, (said, expected)


def sign(cluster, who, operation, code="granted", **fields):
    signer = Signer(cluster, who)
    got = signer.do("op_" + operation, **fields)[0]
    signer.close()
    assert got == code, f"{operation}: {got}, not {code}"


def text_of(cluster, *words):
    return run(BIN / "perch-wallet", *words, "--config", cluster.wallet_conf("alice"))[1]


def row_of(cluster, port, reservation):
    return next(
        row
        for row in cluster.wallet("alice", "inquire", port)["reservations"]
        if row["reservation"] == reservation
    )


def book(cluster, port, pad, start, aircraft, movement):
    """Reserve 5 minutes, from `start` seconds on."""
    return Signer(cluster, "alice").reserve(port, pad, start, start + 300, aircraft, movement).hex()


def fly(cluster, aircraft, port="haneda"):
    return cluster.lines(
        "alice", f"fly --from {port} --to kansai --aircraft {aircraft} --depart now"
    )


def wait_request(flying):
    """Return the reservation and the nonce of the first request of `fly`."""
    row = until(
        lambda: next((row for _, row in list(flying.rows) if row.get("step") == "requested"), None),
        30,
        "a request",
    )
    return row["reservation"], 1


def clear(cluster, row, nonce, code="granted", who=None, **other):
    sign(
        cluster,
        who or row["port"],
        "clear",
        code,
        **{
            "reservation": bytes.fromhex(row["reservation"]),
            "nonce": nonce,
            "movement": 1,
            "until": now_ms() + 60000,
            "pad_state": 2,
            "measured": now_ms() + 4000,
            "on_pad": row["aircraft"],
            **other,
        },
    )


def report(cluster, fact, row):
    port = Signer(cluster, row["port"])
    assert port.report("op_" + fact, row["port"], row["pad"], row["aircraft"])[0] == "granted"
    port.close()


def signal_closes_request(cluster, number):
    with fly(cluster, "JA1") as flying:
        row, nonce = wait_request(flying)
        assert "may start" in text_of(cluster, "inquire", "haneda"), "an open request"
        flying.process.send_signal(number)
        assert flying.process.wait(60) == 3, flying.rows
    clear(cluster, row, nonce, "nonce")
    expect_request(cluster, row["reservation"], "closed", "aborted")
    assert flying.rows[-1][1]["may_start"] is False, flying.rows
    cluster.wallet("alice", f"cancel {row['reservation']}")


def abort_after_clearance(cluster):
    with fly(cluster, "JA2") as flying:
        row, nonce = wait_request(flying)
        clear(cluster, row, nonce)
        expect_request(cluster, row["reservation"], "closed", "cleared")
        assert cluster.wallet("bob", "abort", row["pair"], code=1)["may_start"], "bob"
        assert "Stay clear" in text_of(cluster, "abort", row["pair"]), "no warning"
        assert client_of(cluster, "alice").abort(row["pair"]).may_start, "Python"
        cluster.wallet("haneda", f"stayed {row['reservation']}")
        until(lambda: flying.rows[-1][1].get("code") == "aborted", 20, "fly ends")
    assert row_of(cluster, "haneda", row["reservation"])["asked"] == 0, "asked again"
    assert not cluster.wallet("alice", "abort", row["pair"])["may_start"], "it stays"
    assert not client_of(cluster, "alice").abort(row["pair"]).may_start, "Python"
    cluster.wallet("alice", f"cancel {row['reservation']}")


def abort_too_late(cluster):
    with fly(cluster, "JA3", "naha") as flying:
        row, nonce = wait_request(flying)
        clear(cluster, row, nonce)
        cluster.wallet("alice", "abort", row["pair"])
        report(cluster, "departed", row)
        late = cluster.wallet("alice", "abort", row["pair"], code=1)
        assert late["may_start"] and "in the air" in late["advice"], late
        # The landing remains for a while, so that a pilot can still declare an emergency.
        cluster.wallet("alice", "end-flight", row["pair"])
        until(
            lambda: flying.rows[-1][1].get("code") == "contingent",
            20,
            "fly follows the aircraft to the end",
        )

    up, down = flight_log(cluster, "alice", "--aircraft", "JA3")
    assert (
        "withdrawn" in up["note"]
        and up["departed"]
        and (down["state"], down["landed"]) == ("contingent", "")
    ), (up, down)


def stay(cluster):
    row = row_of(cluster, "kansai", landing := book(cluster, "kansai", "A", 1, "JA4", 2))
    take_off = book(cluster, "kansai", "A", 900, "JA4", 1)
    for wrong in ([landing], [], [landing, "--pad", "A"]):
        assert cluster.try_wallet("kansai", "vacated", *wrong)[0] == 2, wrong
    cluster.wallet("alice", "request-clearance", landing)
    until(lambda: now_ms() > row["start"], 5, "the window")
    clear(cluster, row, 1, movement=2, pad_state=1, on_pad="")
    cluster.wallet("kansai", f"landed kansai/A {landing}")
    cluster.wallet("kansai", f"parked {landing}")
    assert row_of(cluster, "kansai", landing)["parked"], "parked"
    client_of(cluster, "kansai").parked("kansai", "A", "JA4")

    cluster.wallet("alice", f"request-clearance {take_off} --now")
    moved = row_of(cluster, "kansai", take_off)
    assert moved["asked"] and moved["start"] < now_ms() + 300000, moved
    cluster.wallet("kansai", f"vacated {landing}")
    assert cluster.wallet("alice", f"status {landing}")["code"] == "released", "vacated"
    cluster.wallet("kansai", "vacated --port kansai --pad B")


def reasons(cluster):
    alice = client_of(cluster, "alice")
    row = row_of(cluster, "naha", take_off := book(cluster, "naha", "A", 1, "JA5", 1))
    expect_request(cluster, take_off, "none", "none")
    before, seen = now_ms(), {name: row[name] for name in ("port", "pad", "version")}
    alice.submit(
        ("request_clearance", {"reservation": bytes.fromhex(take_off), "movement": 1, **seen}),
        file=cluster.dir / "request.tx",
    )
    signed = unpack("tx", unpack("envelope", (cluster.dir / "request.tx").read_bytes())["body"])
    assert signed["valid_until"] > before + 10000, signed

    until(lambda: now_ms() > row["start"], 5, "the window")
    clear(cluster, row, 1, "pad_busy", on_pad="JA6")
    clear(cluster, row, 1, "not_controller", who="haneda")
    expect_request(cluster, take_off, "open", "pad_busy")
    for words in ["status"], ["history"], ["clearance", "--out", cluster.dir / "file"]:
        text = text_of(cluster, *words, take_off)
        assert "may start" in text and "pad_busy" in text, text

    alice.request_clearance(take_off)
    expect_request(cluster, take_off, "open", "waiting")
    cluster.wallet("alice", f"amend {take_off} --from +5h")
    expect_request(cluster, take_off, "closed", "moved")
    alice.request_clearance(take_off)
    report(cluster, "landed", row)
    expect_request(cluster, take_off, "closed", "movement")
    alice.request_clearance(take_off)
    alice.cancel(take_off)
    expect_request(cluster, take_off, "closed", "ended")
    client_of(cluster, "naha").vacated("naha", "A")


def ask_with_slow_clock(cluster, reservation, movement):
    """Return the outcome of a request by the package in Python, in a process of its own."""
    done = subprocess.run(
        [sys.executable, "-c", ASK, cluster.json["genesis"], cluster.dir / "keys/alice.key"]
        + [reservation, movement],
        env=os.environ | SLOW_CLOCK | {"PYTHONPATH": str(Path(perch.__file__).parents[1])},
        stdout=subprocess.PIPE,
        text=True,
        check=True,
    )
    return done.stdout.strip()


def slow_clock(cluster):
    """A clock that is 15 s behind has the effect of a link with that delay."""
    take_off = book(cluster, "haneda", "A", 7200, "JA7", 1)
    landing = book(cluster, "kansai", "A", 9000, "JA7", 2)
    expect_request(cluster, landing, "none", "none")

    with mock.patch.dict(os.environ, SLOW_CLOCK):
        cluster.wallet("alice", f"request-clearance {landing}")
        late = cluster.wallet("alice", f"request-clearance {take_off}", code=1)
    assert late["code"] == "expired" and "clock" in late["text"], late

    assert ask_with_slow_clock(cluster, landing, "arrival") == "granted"
    assert ask_with_slow_clock(cluster, take_off, "departure") == "expired"


@pytest.mark.extras
def test_fly_ends_its_take_off():
    signal.signal(signal.SIGHUP, signal.default_int_handler)  # undo nohup
    with Cluster(nodes=1) as cluster:
        signal_closes_request(cluster, signal.SIGINT)
        signal_closes_request(cluster, signal.SIGHUP)
        abort_after_clearance(cluster)
        abort_too_late(cluster)


def test_take_off():
    with Cluster(nodes=1) as cluster:
        stay(cluster)
        if not SANITIZED:  # a sanitizer's library must be loaded first
            slow_clock(cluster)
        reasons(cluster)


@pytest.mark.separate
@pytest.mark.skipif(SANITIZED, reason="a sanitizer's library must be loaded first")
def test_any_movement():
    """The sender names the movement of a slot that permits either. With a clock that is
    15 s behind, only a request to land is valid for long enough."""
    with Cluster(nodes=1) as cluster:
        slot = book(cluster, "kansai", "A", 900, "JA9", 0)
        expect_request(cluster, slot, "none", "none")

        def wallet_code(movement):
            with mock.patch.dict(os.environ, SLOW_CLOCK):
                words = "request-clearance", slot, "--movement", movement
                return cluster.try_wallet("alice", *words)[0]

        assert wallet_code("departure") == 1
        assert ask_with_slow_clock(cluster, slot, "departure") == "expired"

        assert wallet_code("arrival") == 0
        assert ask_with_slow_clock(cluster, slot, "arrival") == "granted"
