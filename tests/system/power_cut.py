#!/usr/bin/env python3
"""tests/system/power_cut.py -- all nodes lose their power at the same moment,
several times, under load.

Their disks lose all writes that were not synced. No acknowledged transaction
may be lost.
"""
import os
import signal
import struct
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, LONG, SANITIZED, Cluster, expect, finals  # noqa: E402
from cluster import has_ended, main, skip, until  # noqa: E402

UNSYNCED = os.path.join(BIN, "libperch-unsynced.so")
CUTS = 5
RATE = 50
HEAD = struct.Struct("=QQ")  # offset, size


def undo_writes(directory):
    """Undo the writes that tests/support/preload/unsynced.c has recorded.
    Return their number."""
    count = 0
    for name in os.listdir(directory):
        with open(os.path.join(directory, name), "rb") as file:
            recorded = file.read()
        writes, at = [], 0
        while at + HEAD.size <= len(recorded):
            offset, size = HEAD.unpack_from(recorded, at)
            at += HEAD.size
            writes.append((offset, recorded[at:at + size]))
            at += size
        os.unlink(os.path.join(directory, name))
        path = name.replace("%", "/")
        if not writes or not os.path.exists(path):
            continue
        with open(path, "r+b") as file:
            for offset, replaced in reversed(writes):
                file.seek(offset)
                file.write(replaced)
        count += len(writes)
    return count


def cut(c):
    """Kill all nodes. Stop them all first, so that none can write any more."""
    pids = [c.pid(node["name"]) for node in c.json["nodes"]]
    for end in signal.SIGSTOP, signal.SIGKILL:
        for pid in pids:
            os.kill(pid, end)
    until(lambda: all(map(has_ended, pids)), 10, "they have ended")


def lose_power(engine):
    c = Cluster(nodes=3, engine=engine)
    directory = os.path.join(c.base, "unsynced")
    os.mkdir(directory)
    os.environ.update(LD_PRELOAD=UNSYNCED, PERCH_UNSYNCED=directory)
    try:
        with c:
            lost, final = 0, []
            with c.traffic(RATE) as watched:
                for _ in range(CUTS):
                    count = len(final) + RATE
                    until(lambda at=count: len(finals(watched)) >= at, 60,
                          "%d final answers" % count)
                    cut(c)
                    lost += undo_writes(directory)
                    final = [row for _, row in finals(watched)]
                    c.script("restart", "all")
                until(lambda: len(finals(watched)) > len(final), 60,
                      "it goes on")
            c.expect_all(final)
            expect(lost, "no disk has lost anything")
            c.wait_agreement()
            print("%d writes lost in %d cuts; %d acknowledged are there" % (
                lost, CUTS, len(final)))
    finally:
        del os.environ["LD_PRELOAD"], os.environ["PERCH_UNSYNCED"]


def raft():
    lose_power("raft")


def mined():
    lose_power("pow")


if __name__ == "__main__":
    if SANITIZED or not os.path.exists(UNSYNCED):
        skip("no %s, or sanitizers, which come first" % UNSYNCED)
    main(raft, *([mined] if LONG else []))
