"""tests/system/test_power_cut.py -- all nodes lose their power at the same moment,
several times, under load.

Their disks lose all writes that were not synced. No acknowledged transaction
may be lost.
"""

# test: ci

import os
import signal
import struct
from pathlib import Path

import pytest

from cluster import DOUBLES, SANITIZED, Cluster, finals, has_ended, until

UNSYNCED = DOUBLES / "libperch-unsynced.so"
CUTS = 5
RATE = 50
HEAD = struct.Struct("=QQ")  # offset, size


pytestmark = pytest.mark.skipif(
    SANITIZED or not UNSYNCED.exists(), reason=f"no {UNSYNCED}, or sanitizers, which come first"
)


def undo_writes(directory):
    """Undo the writes that tests/support/preload/unsynced.c has recorded.
    Return their number."""
    count = 0
    for name in os.listdir(directory):
        recorded = Path(directory, name).read_bytes()
        writes, at = [], 0
        while at + HEAD.size <= len(recorded):
            offset, size = HEAD.unpack_from(recorded, at)
            at += HEAD.size
            writes.append((offset, recorded[at : at + size]))
            at += size
        Path(directory, name).unlink()
        path = name.replace("%", "/")
        if not writes or not Path(path).exists():
            continue
        with open(path, "r+b") as file:
            for offset, replaced in reversed(writes):
                file.seek(offset)
                file.write(replaced)
        count += len(writes)
    return count


def cut(cluster):
    """Kill all nodes. Stop them all first, so that none can write any more."""
    pids = [cluster.pid(node["name"]) for node in cluster.json["nodes"]]
    for end in signal.SIGSTOP, signal.SIGKILL:
        for pid in pids:
            os.kill(pid, end)
    until(lambda: all(map(has_ended, pids)), 10, "they have ended")


def lose_power(engine):
    cluster = Cluster(nodes=3, engine=engine)
    directory = cluster.base / "unsynced"
    directory.mkdir()
    os.environ.update(LD_PRELOAD=str(UNSYNCED), PERCH_UNSYNCED=str(directory))
    try:
        with cluster:
            lost, final = 0, []
            with cluster.traffic(RATE) as watched:
                for _ in range(CUTS):
                    count = len(final) + RATE
                    until(lambda at=count: len(finals(watched)) >= at, 60, f"{count} final answers")
                    cut(cluster)
                    lost += undo_writes(directory)
                    final = [row for _, row in finals(watched)]
                    cluster.script("restart", "all")
                until(lambda: len(finals(watched)) > len(final), 60, "it goes on")
            cluster.expect_all(final)
            assert lost, "no disk has lost anything"
            cluster.wait_agreement()
            print(f"{lost} writes lost in {CUTS} cuts; {len(final)} acknowledged are there")
    finally:
        del os.environ["LD_PRELOAD"], os.environ["PERCH_UNSYNCED"]


def test_raft():
    lose_power("raft")


@pytest.mark.long
def test_mined():
    lose_power("pow")
