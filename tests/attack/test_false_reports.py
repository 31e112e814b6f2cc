"""tests/attack/test_false_reports.py -- one party's word must not harm another one.

The controller of naha reports that an aircraft has landed there, while it flies
from haneda to kansai. Then an operator declares an emergency on every pad of
every port.
"""

# test: ci seconds=70

import signer
from cluster import BIN, Cluster, run, until

ARRIVAL = 2
SPEED = 30  # a flight takes 20 s, a landing 1 s
PORTS = ("haneda", "kansai", "naha")


def ask(alice, reservation):
    until(lambda: alice.request(reservation) == "granted", 10, "a request")


def take_off(cluster, alice, aircraft, pad):
    """Let an aircraft take off at haneda. Return the
    reservation of its landing at kansai."""
    row = cluster.wallet(
        "alice",
        f"pair --port haneda --pad {pad} --from +3s --to-port kansai --to-pad {pad} "
        f"--arrive +63s --for 4m --aircraft {aircraft}",
    )
    departure, arrival = (bytes.fromhex(receipt["reservation"]) for receipt in row["receipts"])
    cluster.wait_rows("haneda", event="pad", aircraft=aircraft)
    ask(alice, departure)
    cluster.wait_rows("haneda", event="final", op="departed", aircraft=aircraft)
    return arrival


def disputed(cluster, reservation):
    row = cluster.wallet("alice", "status", reservation.hex())["reservation"]
    return row["disputed"] and row


def a_false_landing(cluster, naha, landing):
    """Naha reports a landing of JA01. The aircraft keeps its
    landing place, and everybody is told."""
    code, contradicted, details = naha.report("op_landed", "naha", "A", "JA01", lock=0)
    assert code == "granted" and details["incursion"] == 1, (code, details)
    assert contradicted == landing, "the receipt names no landing place"
    row = until(lambda: disputed(cluster, landing), 10, "the evaluator shows it")
    assert row["state"] != "contingent" and row["airborne"], row
    _, text, _ = run(
        BIN / "perch-wallet", "status", "--config", cluster.wallet_conf("alice"), landing.hex()
    )
    assert "a port reports that this aircraft is on the ground" in text, text
    cluster.wait_rows("kansai", event="warning", code="disputed")


def emergencies_everywhere(cluster, bob):
    """Bob's aircraft does not fly, so it has no emergency."""
    pads = [
        (port["name"], pad)
        for port in cluster.wallet("bob", "inquire")["ports"]
        for pad in port["pads"]
    ]
    day = 24 * 3600
    mine = bob.reserve("naha", pads[-1][1], day, 2 * day - 1, "JA66", ARRIVAL)
    for port, pad in pads:
        code, _, _ = bob.do("op_declare_emergency", reservation=mine, port=port, pad=pad)
        assert code == "grounded", (port, pad, code)


def test_false_reports():
    with Cluster(nodes=3, controllers="sim", speed=SPEED) as cluster:
        for port in PORTS:
            cluster.wait_rows(port, event="synced", synced=True)
        alice, bob, naha = (signer.Signer(cluster, name) for name in ("alice", "bob", "naha"))
        landing = take_off(cluster, alice, "JA01", "A")
        a_false_landing(cluster, naha, landing)
        emergencies_everywhere(cluster, bob)
        ask(alice, landing)
        a_false_landing(cluster, naha, landing)
        cluster.wait_rows("kansai", 90, event="final", op="landed", aircraft="JA01")
        states = [row["to"] for row in cluster.wallet_rows("alice", "history", landing.hex())]
        assert "occupied" in states, states
        for party in (alice, bob, naha):
            party.close()
