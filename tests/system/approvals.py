#!/usr/bin/env python3
"""tests/system/approvals.py -- an authority of three keys, of which two must
agree. Each key runs the same command, at its own time.
"""
import contextlib
import os
import shutil
import sys
import time
from datetime import timedelta

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main, until  # noqa: E402
from cluster import wait_finals  # noqa: E402
from keys import change_genesis  # noqa: E402
from reset import add, reset, slot  # noqa: E402

import pyclient  # noqa: E402,F401: it finds the client in Python
import perch  # noqa: E402

PAD = "--port", "haneda", "--pad", "A"


@contextlib.contextmanager
def network(**options):
    with Cluster(**options) as c:
        keys = "".join(f"    {name}\n        key = {c.new_wallet(name)}\n"
                       for name in ("second", "third"))
        with open(c.json["genesis"]) as file:
            old = file.read()
        change_genesis(c, old, old.replace("nodes\n", keys + "nodes\n").replace(
            "chains\n", "    approvals = 2\nchains\n"))
        c.script("restart", "evaluator")
        yield c


def propose(c, key, *words):
    row = c.wallet(key, *words, code=1)
    expect(row["code"] == "approvals", row)
    return row


def agree(c, *words):
    propose(c, "authority", *words)
    return c.wallet("second", *words)


def waiting(c):
    return c.wallet("alice", "proposals")["proposals"]


def relative_times():
    with network(nodes=1) as c:
        agree(c, "close-pad", *PAD, "--from", "+48h", "--until", "+50h")
        agree(c, "set-price", *PAD, "--name", "base", "--price", "300",
              "--currency", "JPY", "--from", "now", "--until", "+9d")
        agree(c, "set-rule", *PAD, "--name", "night", "--text", "No",
              "--when", "not daylight", "--from", "+3d")
        expect(not waiting(c), waiting(c))

        # No key signs what it has not typed.
        ice = "close-pad", *PAD, "--reason", "ice"
        propose(c, "authority", *ice, "--until", "+60m")
        propose(c, "second", *ice, "--until", "+65m")
        propose(c, "second", *ice[:-1], "snow", "--until", "+60m")
        propose(c, "third", *ice)
        expect(len(waiting(c)) == 4, waiting(c))

        # A key that may begin no third proposal can still agree.
        c.wallet("second", *ice, "--until", "+1h")


def default_heights():
    """The plan is still ahead when the second key signs on a busy ledger."""
    with network(nodes=1) as c:
        agree(c, "set-engine", "bft")
        agree(c, "set-engine", "raft")
        with c.traffic(10) as watched:
            wait_finals(watched, 1)
            propose(c, "authority", "set-engine", "bft")
            c.wallet("second", "set-engine", "bft")
        expect(not waiting(c), waiting(c))


def steady_traffic():
    """Blocks come too seldom to be seen during the command. And one key cannot
    put a plan off by proposing it first."""
    with network(nodes=1) as c:
        propose(c, "third", "set-engine", "bft", "--at", "1000000000")
        for hour in range(1, 21):
            c.wallet("alice", "reserve", *slot(hour))
            if hour == 10:
                code, _, err = c.try_wallet("authority", "set-engine", "bft")
                expect(code == 1 and "too far ahead" in err, err)
        c.wallet("second", "set-engine", "bft")
        expect(len(waiting(c)) == 1, waiting(c))


def reset_of_one_key():
    """A healthy network keeps its leader, and is not reported as stalled."""
    with network(nodes=3) as c:
        c.wallet("alice", "reserve", *slot(1))
        node = c.json["nodes"][0]
        with perch.Client(c.json["genesis"], c.dir + "/keys/authority.key",
                          timeout=timedelta(seconds=10)) as key:
            with contextlib.suppress(perch.OutcomeUnknown):
                key.submit(("reset_nodes",
                            dict(node=bytes.fromhex(node["key"]))))
        expect(any(row["mempool"] for row in c.status()["nodes"]), c.status())
        for row in c.json["nodes"]:
            expect("leaves out" not in c.log(row["name"]), row["name"])
        until(lambda: c.node(node["name"])["may_stop"], 10, "no stall")


def fill(c, pad, count):
    first = int(time.time() + 7200) * 1000
    starts = range(first, first + count * 600000, 600000)
    with perch.Client(c.json["genesis"], c.dir + "/keys/alice.key") as alice:
        for at in range(0, count, 50):
            alice.submit(*(("reserve", dict(port="haneda", pad=pad, start=start,
                                            end=start + 300000))
                           for start in starts[at:at + 50]))


def expect_ended(row, count):
    receipt, = row["receipts"]
    expect((receipt["ended"], receipt["left"]) == (count, 0), row)


def busy_pads():
    """One agreement ends all reservations, by the command or by `approve`."""
    with network(nodes=1) as c:
        fill(c, "A", 600)
        expect_ended(agree(c, "close-pad", *PAD, "--reason", "crane",
                           "--until", "+9d"), 600)
        fill(c, "B", 300)
        propose(c, "third", "close-pad", *PAD[:3], "B", "--from", "+1h")
        expect_ended(c.wallet("second", "approve", waiting(c)[0]["hash"]), 300)
        expect(not waiting(c), waiting(c))

        # One key can neither prolong a closure, nor move it.
        propose(c, "third", "close-pad", *PAD, "--reason", "crane")
        propose(c, "third", "close-pad", *PAD[:3], "B", "--from", "+30m")


def version_one():
    """The keys close a busy pad in turns. They can also leave that version."""
    with network(nodes=1, protocol=1) as c:
        fill(c, "A", 300)
        words = "close-pad", *PAD, "--reason", "crane"
        propose(c, "authority", *words)
        row = propose(c, "second", *words)
        expect("closed, but 44 reservations" in row["text"], row)
        expect_ended(c.wallet("authority", *words), 44)
        until(lambda: c.status()["protocol"]["available"] >= 2, 20, "an offer")
        agree(c, "upgrade", "--protocol-version", "2")
        expect(c.status()["protocol"]["planned"] == 2, c.status())


def lost_quorum():
    """With bft, no block stores the first approval of a reset."""
    with network(nodes=4, max_faulty=1, engine="bft") as c:
        stays, *lost = (node["name"] for node in c.json["nodes"])
        c.wallet("alice", "reserve", *slot(1))
        c.wait_agreement()
        c.script("kill", *lost)
        c.wallet("bob", "reserve", *slot(2), "--timeout", "2s", code=3)

        code, text = reset(c, stays, "--yes", "--timeout", "3s")
        expect(code == 3 and "within four minutes" in text, text)
        code, out, err = c.try_wallet("second", "reset-nodes", "--name", stays,
                                      "--yes", "--timeout", "60s")
        expect(code == 0, out + err)

        # The evaluator and a new node get past the block with the approval.
        c.script("restart", stays)
        agree(c, "set-approvals", "--keys", "1")
        until(lambda: c.try_json("alice", "proposals")[1].get("needed") == 1,
              30, "the evaluator follows")
        shutil.rmtree(os.path.join(c.dir, "data", lost[0]))
        c.script("restart", lost[0])
        for role in "learner", "voter":
            add(c, lost[0], role)
        c.wallet("alice", "reserve", *slot(3))


if __name__ == "__main__":
    main(relative_times, default_heights, steady_traffic, reset_of_one_key,
         busy_pads, version_one, lost_quorum)
