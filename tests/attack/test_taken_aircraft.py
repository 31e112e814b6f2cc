"""tests/attack/test_taken_aircraft.py -- a hostile operator reserves for aircraft of
another one, so that these cannot fly.

Bob tries this all the time while alice takes off with them. The authority settles it
for the one that he used first.
"""

# test: ci needs=extras

import threading

import signer
from cluster import Cluster, until
from pyclient import now_ms

HOUR_MS = 3600000
TAKEN = "aircraft_taken"
# Alice has registered the first one and reserved for the second one. Bob has
# used the third one before her.
AIRCRAFT = "JA01", "JA02", "JA03"
FLIGHTS = {"JA01": ("haneda", "kansai"), "JA03": ("kansai", "haneda")}


def steal(bob, aircraft):
    """Let bob reserve for the aircraft, from now on for six hours, and register
    it. Return the ledger's answers."""
    start = now_ms() + 1000
    return [
        bob.do(
            "op_reserve",
            port="naha",
            pad="A",
            start=start,
            end=start + 6 * HOUR_MS,
            aircraft=aircraft,
            movement=0,
        )[0],
        bob.do("op_register_aircraft", aircraft=aircraft, party=bob.identity.key)[0],
    ]


def take_off(cluster, aircraft):
    """Start a flight of alice. Another flight may take the pad at the same
    moment: then try again."""
    start, end = FLIGHTS[aircraft]

    def reserved():
        flight = cluster.lines("alice", f"fly --from {start} --to {end} --aircraft {aircraft}")
        until(lambda: flight.rows, 20, "an answer about " + aircraft)
        row = flight.rows[0][1]
        if "step" in row:
            return flight
        flight.stop()
        assert row["code"] == "slot_taken", row
        return None

    return until(reserved, 30, "a reservation for " + aircraft)


def wait_owner(cluster, aircraft, registered):
    """Wait until the evaluator says that the aircraft belongs to alice."""

    def is_right():
        row = cluster.wallet("alice", f"inquire --aircraft {aircraft}")
        return (row.get("name"), row.get("registered")) == ("alice", registered)

    until(is_right, 10, f"{aircraft} belongs to alice")


def take_first(cluster, bob, aircraft):
    """Let bob use and register an aircraft of alice before she does. She is
    refused then, and the authority registers it for her."""
    assert steal(bob, aircraft) == ["granted"] * 2, "bob is first"
    row = cluster.wallet("alice", f"reserve --port haneda --from +9h --aircraft {aircraft}", code=1)
    assert row["code"] == TAKEN, row
    cluster.wallet(
        "authority", "register-aircraft", aircraft, "--party", cluster.public_key("alice")
    )
    until(
        lambda: cluster.wallet_rows("bob", "history")[-1]["to"] == "cancelled",
        10,
        "bob's reservation is cancelled",
    )


def test_honest_operator_takes_off():
    with Cluster(nodes=3, controllers="sim", speed=30) as cluster:
        bob, stop, answers = signer.Signer(cluster, "bob"), threading.Event(), set()
        cluster.wallet("alice", "register-aircraft JA01")
        cluster.wallet("alice", "reserve --port haneda --from +9h --aircraft JA02")
        take_first(cluster, bob, "JA03")
        for aircraft in AIRCRAFT:
            wait_owner(cluster, aircraft, aircraft != "JA02")

        def attack():
            while not stop.wait(0.2):
                for aircraft in AIRCRAFT:
                    answers.update(steal(bob, aircraft))

        attacker = threading.Thread(target=attack)
        attacker.start()
        try:
            with take_off(cluster, "JA01"), take_off(cluster, "JA03"):
                for aircraft, (port, _) in FLIGHTS.items():
                    cluster.wait_rows(port, 60, event="final", op="departed", aircraft=aircraft)
        finally:
            stop.set()
            attacker.join()
            bob.close()
        assert answers == {TAKEN}
        cluster.wait_agreement()
