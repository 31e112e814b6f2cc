#!/usr/bin/env python3
"""tests/system/upgrade.py -- a rolling upgrade under load, between two releases
that support different protocol versions, and a planned engine.

After the last node was upgraded, the authority switches the ledger to the later
version.
"""
import os
import sys
from functools import partial

sys.path.insert(0, sys.path[0] + "/../support")
from joiner import Joiner  # noqa: E402
from cluster import BIN, LONG, Cluster, expect, finals, main  # noqa: E402
from cluster import print_gap, until, wait_finals  # noqa: E402

RATE = 50 if LONG else 15
RAFT, BFT = 0, 2  # numbers of engines
LATER = 3  # PROTOCOL_LATER


def later_release(c):
    """Return a directory of programs that support the protocol version that
    tests/support/later/protocol.c defines."""
    where = os.path.join(c.base, "later")
    os.mkdir(where)
    for name in os.listdir(BIN):
        later = os.path.join(BIN, name.replace("perch-", "perch-later_"))
        os.symlink(later if os.path.exists(later) else os.path.join(BIN, name),
                   os.path.join(where, name))
    return where


def numbers(c, name):
    return c.chains(name)[0]["numbers"]


def reserve_long(c, day, code=0):
    """Reserve a window that the later version refuses."""
    return c.wallet("bob", "reserve", "--port", "naha", "--pad", "A",
                    "--from", "+%dd" % day, "--for", "13h", code=code)


def upgrade(c, *more, code=0):
    return c.wallet("authority", "upgrade", "--protocol-version", LATER, *more, code=code)


def rolling():
    os.environ["PERCH_BIN"] = BIN
    with Cluster(nodes=3) as c:
        names = [n["name"] for n in c.json["nodes"]]
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            os.environ["PERCH_BIN"] = later_release(c)
            c.script("stop", "evaluator")
            c.script("restart", "evaluator")
            for name in names:
                answer = upgrade(c, "--timeout", "1s", code=1)
                expect(answer["code"] == "not_ready", answer)
                c.script("stop", name)
                c.script("restart", name)
                wait_finals(watched, RATE)
            made = reserve_long(c, 20)
            upgrade(c)
            until(lambda: all(numbers(c, name)["protocol_version"] == LATER
                              for name in names), 30, "the later version holds")
            wait_finals(watched, RATE)
        rows = finals(watched)
        print_gap(watched)
        # Alice and bob sometimes request the same slot.
        bad = [row for _, row in watched.rows
               if row["code"] not in ("granted", "slot_taken")]
        expect(not bad, "refused or lost: %s" % bad[:3])
        ledger = c.ledger(max(row["height"] for _, row in rows))
        expect(all(row["id"] in ledger for _, row in rows), "one is gone")
        answer = reserve_long(c, 22, code=1)
        expect(answer["code"] == "bad_window", answer)
        last = c.wallet("bob", "cancel", made["receipts"][0]["reservation"])
        c.wait_agreement()
        until(lambda: c.wallet("bob", "inquire", "naha")["as_of"]["height"] >=
              last["height"], 20, "the evaluator follows it")


def left_behind():
    """A learner of the older release stops before the block that needs a newer
    version. The newer release goes on from there."""
    c = Cluster(nodes=3)
    os.environ["PERCH_BIN"] = later_release(c)
    with c:
        fourth = Joiner(c, "fourth")
        fourth.stop()
        fourth.start("perch-later_node")
        height = fourth.change("learner")["height"]
        until(lambda: fourth.has(height), 20, "the learner has the ledger")
        planned = upgrade(c, "--height", height + 20)["height"]
        fourth.stop()
        fourth.start()
        until(lambda: f"knows {LATER - 1}. This node stops then" in fourth.log(), 20,
              "it warns")
        for minute in range(10, 10 + height + 20 - planned):
            last = c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                            "--from", "+%dm" % minute, "--for", "1m")
        until(lambda: c.processes["fourth"].poll() == 1, 20, "it stops")
        expect("stops before block %d" % (height + 20) in fourth.log(),
               fourth.log())
        fourth.start("perch-later_node")
        until(lambda: fourth.has(last["height"]), 20, "a newer one goes on")
        fourth.stop()
        fourth.close()


def plans_an_engine():
    """The authority plans another engine, and each node reports by itself which
    ones it can run."""
    os.environ["PERCH_BIN"] = BIN
    with Cluster(nodes=3) as c:
        names = [n["name"] for n in c.json["nodes"]]
        plan = partial(c.wallet, "authority", "set-engine")
        plan("bft", "--at", 1000000)
        until(lambda: all(numbers(c, name).get("engines_signalled") ==
                          1 << RAFT | 1 << BFT for name in names), 30,
              "each node reports its engines")
        found = numbers(c, names[0])
        expect((found["engine_next"], found["engine_last"]) ==
               (BFT, 1000000), found)
        plan("raft")
        until(lambda: all("engine_last" not in numbers(c, name)
                          for name in names), 30, "the change is cancelled")


if __name__ == "__main__":
    main(rolling, left_behind, plans_an_engine)
