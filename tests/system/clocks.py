#!/usr/bin/env python3
"""tests/system/clocks.py -- three nodes, whose clocks differ by up to 5 s, keep
one ledger with one state root.

This must hold with each of them as the leader, and the time of the blocks must
never go back. If all clocks are hours ahead, no block may get their time. If it
has happened all the same, every program must report it.
"""
import contextlib
import json
import os
import re
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, SANITIZED, Cluster, expect, main, run  # noqa: E402
from cluster import skip, until  # noqa: E402
from metrics import Web  # noqa: E402

SHIFT = os.path.join(BIN, "libperch-shift.so")
HOUR_MS = 3600000
SHIFTS = {"the_leader_node": -2500, "the_blue_sky": 2500, "white_noise": 0}


@contextlib.contextmanager
def shifted_clock(shift):
    """Give a wrong clock to the programs that are started. shift: milliseconds,
    or the path of a file with them."""
    os.environ.update(LD_PRELOAD=SHIFT, PERCH_SHIFT_MS=str(shift))
    try:
        yield
    finally:
        del os.environ["LD_PRELOAD"], os.environ["PERCH_SHIFT_MS"]


def restart(c, name, shift=None):
    with shifted_clock(SHIFTS[name] if shift is None else shift):
        c.script("restart", name)


def clock_of(c, name):
    """Return when a node was last started, by its own clock (from its log) and
    by this test's clock. Both are seconds of the day."""
    lines = re.findall(r"T(\d+):(\d+):([\d.]+)Z .* answers on", c.log(name))
    hour, minute, second = lines[-1]
    begun = os.stat("/proc/%d" % c.pid(name)).st_ctime
    return int(hour) * 3600 + int(minute) * 60 + float(second), begun % 86400


def shifted(c, name):
    """Restart a node with its wrong clock. Return False if the start took too
    long to see the shift in the log."""
    restart(c, name)
    clock, begun = clock_of(c, name)
    return abs((clock - begun - SHIFTS[name] / 1000 + 43200) % 86400 -
               43200) < 2


def times(c):
    """Return the block time of each final transaction, in the order of the
    ledger. The last one is made now."""
    top = c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                   "--from", "+9h")["height"]
    with c.lines("alice", "watch", "--height", 1) as watched:
        until(lambda: watched.rows and
              watched.rows[-1][1]["height"] >= top, 30, "the ledger")
    return [row["time"] for _, row in watched.rows if "id" in row]


def five_seconds():
    with Cluster(nodes=3) as c:
        for name in SHIFTS:
            until(lambda at=name: shifted(c, at), 60, "%s with its clock" %
                  name)
            c.wait_leader()
        led = set()
        for number in range(3):
            leader = c.wait_leader()
            led.add(leader)
            with c.traffic(20) as traffic:
                until(lambda: len([row for _, row in traffic.rows if
                                   row.get("status") == "final"]) >= 60, 60,
                      "60 outcomes under %s" % leader)
            c.wait_agreement()
            c.script("kill", leader)
            led.add(c.wait_leader(but=leader))
            restart(c, leader)
            c.wait_agreement()
        expect(len(led) > 1, "only %s has led" % led)
        seen = times(c)
        expect(seen == sorted(seen), "time went back")
        print("%s led; %d transactions, one root" % (
            ", ".join(sorted(led)), len(seen)))


def set_clocks(path, shift):
    """Change the clocks of the programs that were started with this file."""
    fd = os.open(path, os.O_WRONLY | os.O_CREAT)
    os.write(fd, b"%-15d" % shift)
    os.close(fd)


def all_jump(c):
    """All clocks are nine hours ahead for a moment, first at the start of the
    nodes, then while one leads. No block may get that time."""
    path = os.path.join(c.base, "shift")
    names = [node["name"] for node in c.json["nodes"]]
    slot = ["reserve", "--port", "naha", "--pad", "A", "--from"]
    c.wallet("alice", *slot, "+4h")  # a new ledger would start at once
    c.wait_agreement()
    set_clocks(path, 9 * HOUR_MS)
    restart(c, "all", path)
    until(lambda: all("this clock may be far ahead" in c.log(name)
                      for name in names), 20, "no clock is confirmed")
    code, _, err = c.try_script("status")
    expect(code == 1 and "may be far ahead" in err, err)
    set_clocks(path, 0)
    c.wallet("alice", *slot, "+5h")
    set_clocks(path, 9 * HOUR_MS)
    code, out, err = c.try_wallet("alice", *slot, "+6h", "--timeout", "1s")
    expect(code == 3, out + err)
    set_clocks(path, 0)
    ahead = times(c)[-1] - 1000 * time.time()
    expect(ahead < 10000, "the ledger is %d ms ahead" % ahead)


def ledger_ahead():
    """The clock was nine hours ahead when the ledger began, and is right now.
    Each program must name this cause, and none may report that all is well."""
    with contextlib.ExitStack() as stack:
        with shifted_clock(9 * HOUR_MS):
            c = stack.enter_context(Cluster(nodes=1))
        c.script("restart", "all")
        web = Web(c)
        cause = re.compile("the ledger's time is 3[12][0-9]{3} s ahead")
        code, out, err = c.try_wallet("alice", "reserve", "--port", "naha",
                                      "--pad", "A", "--from", "+1h")
        expect(code == 1 and cause.search(out), out + err)
        code, _, err = c.try_script("status")
        expect(code == 1 and cause.search(err), err)
        code, out, _ = c.try_node(c.leader(), "doctor")
        expect(code == 1 and cause.search(out), out)
        until(lambda: web.reasons() == ["time"], 10, "/healthz")
        expect(cause.search(web.get("/healthz")[1]), "its text")
        expect(web.samples()["perch_ledger_ahead_seconds{}"] > 31000, "alert")
        status = json.loads(web.get("/api/v1/status")[1])
        expect(status["ahead"] > 31000000, status)


def an_hour():
    """A wallet whose clock is wrong by an hour advises the user to compare it.
    A node with such a clock does not lead, and reports why; its wallets use
    the next node."""
    with Cluster(nodes=3) as c:
        all_jump(c)
        wallet = [os.path.join(BIN, "perch-wallet"), "reserve", "--port",
                  "naha", "--pad", "A", "--config", c.wallet_conf("alice")]
        name = c.json["nodes"][0]["name"]  # wallets ask this node first
        for shift, word in (3600000, "ahead"), (-3600000, "behind"):
            code, out, err = run(*wallet, env={
                **os.environ, "LD_PRELOAD": SHIFT,
                "PERCH_SHIFT_MS": str(shift)})
            expect(code == 1 and "expired" in out and
                   "compare this clock" in out, out + err)
            restart(c, name, shift)
            until(lambda at=word: "this clock is 3600 s " + at in
                  c.log(name).replace("3599", "3600"), 30,
                  "%s says that it is %s" % (name, word))
            leader = c.wait_leader(but=name)
            code, out, err = c.try_script("status")
            expect(code == 1 and "the clock of %s is" % name in err, err)
            # Restart the leader. The node with the wrong clock could now become
            # the leader, but must not.
            for hour in range(3):
                c.wallet("alice", "reserve", "--port", "kansai", "--pad", "A",
                         "--from", "+%dh" % (3 * (shift > 0) + hour + 1))
            c.script("stop", leader)
            c.script("restart", leader)
            c.wait_leader(but=name)
            c.script("stop", name)
            expect("stopping" in c.log(name) and
                   "has not ended" not in c.log(name), c.log(name))


def corrected():
    """The clocks are 50 minutes ahead while two nodes start, and then right. The
    authority corrects the ledger's time, and no reservation is lost. The third
    node was down, and follows."""
    ahead = 50 * 60 * 1000
    early = list(SHIFTS)[:2]
    right = 6 * 60 * 1000  # so that old transactions have expired
    with Cluster(nodes=3) as c:
        kept = c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                        "--from", "+20m")["receipts"][0]["reservation"]
        c.script("stop", *SHIFTS)
        for name in early:
            restart(c, name, ahead)
        with shifted_clock(ahead), c.traffic(50):
            until(lambda: all(c.chains(name)[0]["height"] > 30
                              for name in early), 60, "30 blocks")
        c.script("stop", *SHIFTS)
        restart(c, "all", right)
        c.wait_agreement()
        with shifted_clock(right):
            wanted = ["alice", "reserve", "--port", "kansai", "--pad", "A",
                      "--from", "+20h"]
            answer = c.wallet(*wanted, code=1)
            expect(answer["code"] == "expired", answer)
            c.wallet("authority", "set-time")
            c.wallet(*wanted)
            states = [row["to"] for row in c.wallet_rows(
                "alice", "history", kept)]
        expect(states == ["confirmed"], states)


if __name__ == "__main__":
    if SANITIZED or not os.path.exists(SHIFT):
        skip("no %s, or sanitizers, which come first" % SHIFT)
    main(five_seconds, an_hour, ledger_ahead, corrected)
