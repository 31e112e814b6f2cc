#!/usr/bin/env python3
"""tests/attack/false_timetable.py -- a controller must not send two aircraft to
one pad, although it was killed, or its evaluator lies.

The evaluator first shows an old timetable, and then a false one.
"""
import os
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
import signer  # noqa: E402
from cluster import BIN, LONG, Cluster, expect, main, until  # noqa: E402

ARRIVAL = 2
NAMED_S = 5  # timeout for the controller to report a lying evaluator
WATCHED_S = 15 if LONG else 1


def ask_to_land(alice, port, pad, aircraft):
    """Reserve a landing whose window begins at once, and
    request its clearance."""
    landing = alice.reserve(port, pad, 1, 280, aircraft, ARRIVAL)
    until(lambda: alice.request(landing, signer.now_ms()) == "granted", 10,
          "a request of " + aircraft)
    return landing


def only_one_lands(c, port, aircraft):
    """Check that the controller has ordered only this aircraft to land
    on pad A."""
    landing = {row["aircraft"] for row in c.log_rows(
        port, event="order", order="land", pad="A")}
    expect(landing == {aircraft}, "ordered to land on pad A: %s" % landing)


def wait_obstacle(c, port, aircraft, code):
    """Wait until the controller reports this code for the aircraft. Meanwhile
    it must not order another one to land."""
    def reported():
        only_one_lands(c, port, aircraft)
        return c.log_rows(port, event="warning", code=code)
    return until(reported, 20, "%s warns: %s" % (port, code))[0]


def answer_instead(c, program):
    """Replace the evaluator by a lying one with the same key,
    address and data."""
    c.script("stop", "evaluator")
    c.start("byzantine", os.path.join(BIN, "perch-" + program), "--config",
            c.conf("evaluator"))


def a_killed_controller(c, alice):
    """The controller is killed after it has ordered JA01 to land. Then the
    clearance of JA01 is revoked, and JA02 gets the pad, but JA01 flies on. The
    restarted controller must not let JA02 land."""
    landing = ask_to_land(alice, "naha", "A", "JA01")
    c.wait_rows("naha", event="order", order="land", aircraft="JA01")
    c.script("kill", "naha")
    authority = signer.Signer(c, "authority")
    for who, rule in ((authority, "op_revoke"), (alice, "op_cancel")):
        expect(who.do(rule, reservation=landing)[0] == "granted", rule)
    authority.close()
    ask_to_land(alice, "naha", "A", "JA02")
    c.script("restart", "naha")
    wait_obstacle(c, "naha", "JA01", "moving")
    time.sleep(WATCHED_S)
    only_one_lands(c, "naha", "JA01")


def an_old_timetable(c, alice):
    """The evaluator can prove its answers, but they are older than
    the clearance of JA03. The controller must report that, and wait
    for a newer timetable."""
    answer_instead(c, "old_timetable")
    ask_to_land(alice, "haneda", "A", "JA03")
    old = c.wait_rows("haneda", NAMED_S, event="warning", code="old_answer")[-1]
    expect(c.json["evaluator"]["key"] in old["text"], old)
    c.wait_rows("haneda", event="synced", synced=False)
    expect(not c.log_rows("haneda", event="submitted"), "it submits something")
    c.stop("byzantine")
    c.script("restart", "evaluator")  # the honest evaluator
    c.wait_rows("haneda", event="order", order="land", aircraft="JA03")


def a_false_timetable(c, alice):
    """The contract has cleared two aircraft for two different pads. The
    evaluator shows both on the port's first pad. The controller must report
    that, and clear no more aircraft."""
    ask_to_land(alice, "kansai", "A", "JA04")
    c.wait_rows("kansai", event="order", pad="A", aircraft="JA04")
    answer_instead(c, "false_timetable")
    ask_to_land(alice, "kansai", "B", "JA05")
    cleared = c.wait_rows("kansai", event="final", op="clear",
                          aircraft="JA05")[-1]
    lie = wait_obstacle(c, "kansai", "JA04", "false_answer")
    expect(lie["time"] - cleared["time"] < 1000 * NAMED_S, (cleared, lie))
    expect(c.json["evaluator"]["key"] in lie["text"], lie)
    # No other aircraft is cleared, and none is ordered to pad A.
    ask_to_land(alice, "kansai", "C", "JA06")
    time.sleep(WATCHED_S)
    expect(not c.log_rows("kansai", event="submitted", op="clear", aircraft="JA06"),
           "cleared on a false timetable")
    only_one_lands(c, "kansai", "JA04")


def one_pad_one_aircraft():
    # At real speed, each aircraft is in the air until the end of its test.
    with Cluster(nodes=3, controllers="sim", speed=1) as c:
        alice = signer.Signer(c, "alice")
        for port in ("naha", "haneda", "kansai"):
            c.wait_rows(port, event="synced", synced=True)
        a_killed_controller(c, alice)
        an_old_timetable(c, alice)
        a_false_timetable(c, alice)
        alice.close()


if __name__ == "__main__":
    main(one_pad_one_aircraft)
