#!/usr/bin/env python3
"""tests/system/take_off.py -- requests and aborts take-offs, and ends stays and
flights by hand. The test signs for the ports, so nothing moves by itself.
"""
import os
import signal
import sys
import time
from unittest import mock

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, SANITIZED, Cluster, expect, main, run, until  # noqa: E402
from signer import Signer, now_ms  # noqa: E402
from flight_logs import flight_log  # noqa: E402
import perch  # noqa: E402
from perch.messages import decode  # noqa: E402


def client_of(c, name):
    return perch.Client(
        c.json["genesis"], os.path.join(c.dir, "keys", name + ".key"),
        evaluator="{key}@{request}".format(**c.json["evaluator"]))


def expect_request(c, reservation, *expected):
    """The wallet and the package agree on the state and the code."""
    with client_of(c, "alice") as client:
        python = vars(client.request_status(reservation))
    for said in python, c.wallet("alice", "status", reservation)["request"]:
        expect((said["state"], said["code"]) == expected, (said, expected))


def sign(c, who, operation, code="granted", **fields):
    signer = Signer(c, who)
    got = signer.do("op_" + operation, **fields)[0]
    signer.close()
    expect(got == code, "%s: %s, not %s" % (operation, got, code))


def text_of(c, *words):
    return run(os.path.join(BIN, "perch-wallet"), *words, "--config",
               c.wallet_conf("alice"))[1]


def row_of(c, port, reservation):
    return next(row for row in c.wallet("alice", "inquire", port)["reservations"]
                if row["reservation"] == reservation)


def book(c, port, pad, start, aircraft, movement):
    """Reserve 5 minutes, from `start` seconds on."""
    return Signer(c, "alice").reserve(
        port, pad, start, start + 300, aircraft, movement).hex()


def fly(c, aircraft, port="haneda"):
    return c.lines("alice", "fly", "--from", port, "--to", "kansai",
                   "--aircraft", aircraft, "--depart", "now")


def wait_request(flying):
    """Return the reservation and the nonce of a request of `fly`."""
    row = until(lambda: next((row for _, row in list(flying.rows) if
                              row.get("step") == "requested"), None), 30, "a request")
    return row["reservation"], row["nonce"]


def clear(c, row, nonce, code="granted", who=None, **other):
    sign(c, who or row["port"], "clear", code, **{
        "reservation": bytes.fromhex(row["reservation"]), "nonce": nonce,
        "movement": 1, "until": now_ms() + 60000, "pad_state": 2,
        "measured": now_ms() + 4000, "on_pad": row["aircraft"], **other})


def report(c, fact, row):
    sign(c, row["port"], fact, port=row["port"], pad=row["pad"], time=now_ms(),
         reservation=bytes.fromhex(row["reservation"]), aircraft=row["aircraft"])


def signal_closes_request(c, number):
    with fly(c, "JA1") as flying:
        row, nonce = wait_request(flying)
        expect("may start" in text_of(c, "inquire", "haneda"), "an open request")
        flying.process.send_signal(number)
        expect(flying.process.wait(60) == 3, flying.rows)
    clear(c, row, nonce, "nonce")
    expect_request(c, row["reservation"], "closed", "aborted")
    expect(flying.rows[-1][1]["may_start"] is False, flying.rows)
    c.wallet("alice", "cancel", row["reservation"])


def abort_after_clearance(c):
    with fly(c, "JA2") as flying:
        row, nonce = wait_request(flying)
        clear(c, row, nonce)
        expect_request(c, row["reservation"], "closed", "cleared")
        expect(c.wallet("bob", "abort", row["pair"], code=1)["may_start"], "bob")
        expect("Stay clear" in text_of(c, "abort", row["pair"]), "no warning")
        expect(client_of(c, "alice").abort(row["pair"]).may_start, "Python")
        c.wallet("haneda", "stayed", row["reservation"])
        until(lambda: flying.rows[-1][1].get("code") == "aborted", 20, "fly ends")
    expect(row_of(c, "haneda", row["reservation"])["asked"] == 0, "asked again")
    expect(not c.wallet("alice", "abort", row["pair"])["may_start"], "it stays")
    expect(not client_of(c, "alice").abort(row["pair"]).may_start, "Python")
    c.wallet("alice", "cancel", row["reservation"])


def abort_too_late(c):
    with fly(c, "JA3", "naha") as flying:
        row, nonce = wait_request(flying)
        clear(c, row, nonce)
        c.wallet("alice", "abort", row["pair"])
        report(c, "departed", row)
        late = c.wallet("alice", "abort", row["pair"], code=1)
        expect(late["may_start"] and "in the air" in late["advice"], late)
        c.wallet("alice", "end-flight", row["pair"])
        until(lambda: flying.rows[-1][1].get("code") == "cancelled", 20,
              "fly follows the aircraft to the end")

    up, down = flight_log(c, "alice", "--aircraft", "JA3")
    expect("withdrawn" in up["note"] and up["departed"] and
           (down["state"], down["landed"]) == ("cancelled", ""), (up, down))


def stay(c):
    row = row_of(c, "kansai", landing := book(c, "kansai", "A", 1, "JA4", 2))
    take_off = book(c, "kansai", "A", 900, "JA4", 1)
    for wrong in ([landing], [], [landing, "--pad", "A"]):
        expect(c.try_wallet("kansai", "vacated", *wrong)[0] == 2, wrong)
    sign(c, "alice", "request_clearance", reservation=bytes.fromhex(landing), nonce=1)
    until(lambda: now_ms() > row["start"], 5, "the window")
    clear(c, row, 1, movement=2, pad_state=1, on_pad="")
    c.wallet("kansai", "landed", landing)
    c.wallet("kansai", "parked", landing)
    expect(row_of(c, "kansai", landing)["parked"], "parked")
    client_of(c, "kansai").parked("kansai", "A", "JA4")

    c.wallet("alice", "request-clearance", take_off, "--now")
    moved = row_of(c, "kansai", take_off)
    expect(moved["asked"] and moved["start"] < now_ms() + 300000, moved)
    c.wallet("kansai", "vacated", landing)
    expect(c.wallet("alice", "status", landing)["code"] == "released", "vacated")
    c.wallet("kansai", "vacated", "--port", "kansai", "--pad", "B")


def reasons(c):
    alice = client_of(c, "alice")
    row = row_of(c, "naha", take_off := book(c, "naha", "A", 1, "JA5", 1))
    expect_request(c, take_off, "none", "none")
    alice.submit(("request_clearance", {"reservation": bytes.fromhex(take_off),
                                        "nonce": 1}), file=c.dir + "/request.tx")
    with open(c.dir + "/request.tx", "rb") as file:
        signed = decode("tx", decode("envelope", file.read())["body"])
    expect(signed["valid_until"] > now_ms() + 10000, signed)

    until(lambda: now_ms() > row["start"], 5, "the window")
    clear(c, row, 1, "pad_busy", on_pad="JA6")
    clear(c, row, 1, "not_controller", who="haneda")
    expect_request(c, take_off, "open", "pad_busy")
    for words in ["status"], ["history"], ["clearance", "--out", c.dir + "/file"]:
        text = text_of(c, *words, take_off)
        expect("may start" in text and "pad_busy" in text, text)

    alice.request_clearance(take_off)
    expect_request(c, take_off, "open", "waiting")
    c.wallet("alice", "amend", take_off, "--from", "+5h")
    expect_request(c, take_off, "closed", "moved")
    alice.request_clearance(take_off)
    report(c, "landed", {**row, "reservation": ""})
    expect_request(c, take_off, "closed", "movement")
    alice.request_clearance(take_off)
    alice.cancel(take_off)
    expect_request(c, take_off, "closed", "ended")
    client_of(c, "naha").vacated("naha", "A")


def slow_clock(c):
    """A clock that is 15 s behind has the effect of a link with that delay."""
    take_off = book(c, "haneda", "A", 7200, "JA7", 1)
    landing = book(c, "kansai", "A", 9000, "JA7", 2)
    expect_request(c, landing, "none", "none")

    shift = {"LD_PRELOAD": os.path.join(BIN, "libperch-shift.so"),
             "PERCH_SHIFT_MS": "-15000"}
    with mock.patch.dict(os.environ, shift):
        c.wallet("alice", "request-clearance", landing)
        late = c.wallet("alice", "request-clearance", take_off, code=1)
    expect(late["code"] == "expired" and "clock" in late["text"], late)

    with client_of(c, "alice") as alice, \
            mock.patch("time.time", lambda: time.time_ns() / 1e9 - 15):
        alice.request_clearance(landing)
        try:
            expect(False, alice.request_clearance(take_off))
        except perch.Refused as refused:
            expect(refused.code == "expired", refused)


def version_2():
    signal.signal(signal.SIGHUP, signal.default_int_handler)  # undo nohup
    with Cluster(nodes=1) as c:
        signal_closes_request(c, signal.SIGINT)
        signal_closes_request(c, signal.SIGHUP)
        abort_after_clearance(c)
        abort_too_late(c)
        stay(c)
        if not SANITIZED:  # a sanitizer's library must be loaded first
            slow_clock(c)
        reasons(c)


def version_1():
    with Cluster(nodes=1, protocol=1) as c:
        with fly(c, "JA1") as flying:
            row, _ = wait_request(flying)
        for said in (flying.rows[-1][1],
                     c.wallet("alice", "abort", row["reservation"], code=1)):
            expect(said["may_start"] and "cancel" in said["advice"], said)
        try:
            expect(False, client_of(c, "alice").abort(row["reservation"]))
        except perch.Refused as refused:
            expect("cancel()" in refused.text, refused)
        reasons(c)


if __name__ == "__main__":
    main(version_2, version_1)
