"""tests/attack/test_false_timetable.py -- a controller must not send two aircraft to
one pad, although it was killed, or its evaluator lies.

The evaluator first shows an old timetable, and then a false one.
"""

# test: ci

import time

import signer
from cluster import DOUBLES, LONG, Cluster, until

ARRIVAL = 2
WATCHED_S = 15 if LONG else 1


def ask_to_land(alice, port, pad, aircraft):
    """Reserve a landing whose window begins at once, and
    request its clearance."""
    landing = alice.reserve(port, pad, 1, 280, aircraft, ARRIVAL)
    until(lambda: alice.request(landing) == "granted", 10, "a request of " + aircraft)
    return landing


def only_one_lands(cluster, port, aircraft):
    """Check that the controller has ordered only this aircraft to land
    on pad A."""
    landing = {
        row["aircraft"] for row in cluster.log_rows(port, event="order", order="land", pad="A")
    }
    assert landing == {aircraft}, f"ordered to land on pad A: {landing}"


def wait_obstacle(cluster, port, aircraft, code):
    """Wait until the controller reports this code for the aircraft. Meanwhile
    it must not order another one to land."""

    def reported():
        only_one_lands(cluster, port, aircraft)
        return cluster.log_rows(port, event="warning", code=code)

    return until(reported, 20, f"{port} warns: {code}")[0]


def answer_instead(cluster, program):
    """Replace the evaluator by a lying one with the same key,
    address and data."""
    cluster.script("stop", "evaluator")
    cluster.start("byzantine", DOUBLES / f"perch-{program}", "--config", cluster.conf("evaluator"))


def a_killed_controller(cluster, alice):
    """The controller is killed after it has ordered JA01 to land. Then the
    clearance of JA01 is revoked, its flight is ended, and JA02 gets the pad, but
    JA01 flies on. The restarted controller must not let JA02 land."""
    landing = ask_to_land(alice, "naha", "A", "JA01")
    cluster.wait_rows("naha", event="order", order="land", aircraft="JA01")
    cluster.script("kill", "naha")
    authority = signer.Signer(cluster, "authority")
    assert authority.do("op_revoke", reservation=landing)[0] == "granted"
    assert alice.end_flight(landing) == "granted"
    authority.close()
    ask_to_land(alice, "naha", "A", "JA02")
    cluster.script("restart", "naha")
    wait_obstacle(cluster, "naha", "JA01", "moving")
    time.sleep(WATCHED_S)
    only_one_lands(cluster, "naha", "JA01")


def an_old_timetable(cluster, alice):
    """The evaluator can prove its answers, but they are older than
    the clearance of JA03. The controller must report that, and wait
    for a newer timetable."""
    answer_instead(cluster, "old_timetable")
    ask_to_land(alice, "haneda", "A", "JA03")
    old = cluster.wait_rows("haneda", event="warning", code="old_answer")[-1]
    assert cluster.json["evaluator"]["key"] in old["text"], old
    cluster.wait_rows("haneda", event="synced", synced=False)
    assert not cluster.log_rows("haneda", event="submitted"), "it submits something"
    cluster.stop("byzantine")
    cluster.script("restart", "evaluator")  # the honest evaluator
    cluster.wait_rows("haneda", event="order", order="land", aircraft="JA03")


def a_false_timetable(cluster, alice):
    """The contract has cleared two aircraft for two different pads. The
    evaluator shows both on the port's first pad. The controller must report
    that, and clear no more aircraft."""
    ask_to_land(alice, "kansai", "A", "JA04")
    cluster.wait_rows("kansai", event="order", pad="A", aircraft="JA04")
    answer_instead(cluster, "false_timetable")
    ask_to_land(alice, "kansai", "B", "JA05")
    cluster.wait_rows("kansai", event="final", op="clear", aircraft="JA05")
    lie = wait_obstacle(cluster, "kansai", "JA04", "false_answer")
    assert cluster.json["evaluator"]["key"] in lie["text"], lie
    # No other aircraft is cleared, and none is ordered to pad A.
    ask_to_land(alice, "kansai", "C", "JA06")
    time.sleep(WATCHED_S)
    assert not cluster.log_rows("kansai", event="submitted", op="clear", aircraft="JA06"), (
        "cleared on a false timetable"
    )
    only_one_lands(cluster, "kansai", "JA04")


def test_one_pad_one_aircraft():
    # At real speed, each aircraft is in the air until the end of its test.
    with Cluster(nodes=3, controllers="sim", speed=1) as cluster:
        alice = signer.Signer(cluster, "alice")
        for port in ("naha", "haneda", "kansai"):
            cluster.wait_rows(port, event="synced", synced=True)
        a_killed_controller(cluster, alice)
        an_old_timetable(cluster, alice)
        a_false_timetable(cluster, alice)
        alice.close()
