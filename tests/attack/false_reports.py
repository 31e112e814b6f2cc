#!/usr/bin/env python3
"""tests/attack/false_reports.py -- one party's word must not harm another one.

The controller of naha reports that an aircraft has landed there, while it flies
from haneda to kansai. Then an operator declares an emergency on every pad of
every port.
"""
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
import signer  # noqa: E402
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402

ARRIVAL = 2
SPEED = 30  # a flight takes 20 s, a landing 1 s
PORTS = ("haneda", "kansai", "naha")


def ask(alice, reservation):
    until(lambda: alice.request(reservation, signer.now_ms()) == "granted", 10,
          "a request")


def take_off(c, alice, aircraft, pad):
    """Let an aircraft take off at haneda. Return the
    reservation of its landing at kansai."""
    row = c.wallet("alice", "pair", "--port", "haneda", "--pad", pad, "--from",
                   "+3s", "--to-port", "kansai", "--to-pad", pad, "--arrive",
                   "+63s", "--for", "4m", "--aircraft", aircraft)
    departure, arrival = (bytes.fromhex(receipt["reservation"])
                          for receipt in row["receipts"])
    c.wait_rows("haneda", event="pad", aircraft=aircraft)
    ask(alice, departure)
    c.wait_rows("haneda", event="final", op="departed", aircraft=aircraft)
    return arrival


def disputed(c, reservation):
    row = c.wallet("alice", "status", reservation.hex())["reservation"]
    return row["disputed"] and row


def a_false_landing(c, naha, landing):
    """Naha reports a landing of JA01. The aircraft keeps its
    landing place, and everybody is told."""
    code, contradicted, details = naha.do(
        "op_landed", port="naha", pad="A", aircraft="JA01", reservation=b"",
        time=signer.now_ms())
    expect(code == "granted" and details["incursion"] == 1, (code, details))
    expect(contradicted == landing, "the receipt names no landing place")
    row = until(lambda: disputed(c, landing), 10, "the evaluator shows it")
    expect(row["state"] != "contingent" and row["airborne"], row)
    _, text, _ = run(os.path.join(BIN, "perch-wallet"), "status", "--config",
                     c.wallet_conf("alice"), landing.hex())
    expect("a port reports that this aircraft is on the ground" in text, text)
    c.wait_rows("kansai", event="warning", code="disputed")


def emergencies_everywhere(c, bob):
    """Bob's aircraft does not fly, so it has no emergency."""
    pads = [(port["name"], pad) for port in c.wallet(
        "bob", "inquire")["ports"] for pad in port["pads"]]
    day = 24 * 3600
    mine = bob.reserve("naha", pads[-1][1], day, 2 * day - 1, "JA66", ARRIVAL)
    for port, pad in pads:
        code, _, _ = bob.do("op_declare_emergency", reservation=mine,
                            port=port, pad=pad)
        expect(code == "grounded", (port, pad, code))


def false_reports():
    with Cluster(nodes=3, controllers="sim", speed=SPEED) as c:
        for port in PORTS:
            c.wait_rows(port, event="synced", synced=True)
        alice, bob, naha = (signer.Signer(c, name)
                            for name in ("alice", "bob", "naha"))
        landing = take_off(c, alice, "JA01", "A")
        a_false_landing(c, naha, landing)
        emergencies_everywhere(c, bob)
        ask(alice, landing)
        a_false_landing(c, naha, landing)
        c.wait_rows("kansai", 90, event="final", op="landed", aircraft="JA01")
        states = [row["to"] for row in c.wallet_rows("alice", "history",
                                                     landing.hex())]
        expect("occupied" in states, states)
        for party in (alice, bob, naha):
            party.close()


if __name__ == "__main__":
    main(false_reports)
