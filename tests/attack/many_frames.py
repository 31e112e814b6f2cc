#!/usr/bin/env python3
"""tests/attack/many_frames.py -- a member sends messages of thousands of frames.

libzmq collects a message before the node gets its first frame. The node must
disconnect the member before that fills its memory.
"""
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import SANITIZED, Cluster, expect, main, memory_kb  # noqa: E402
from cluster import until  # noqa: E402
from member import Member  # noqa: E402

MESSAGES = 2
FRAMES = 7000  # 460 MB in each message
FRAME = bytes(1 << 16)
GROWTH_MB = 150  # what arrives in a moment on one machine


def peak_mb(c, name):
    """Return the most memory that a node has had."""
    return memory_kb(c.pid(name), "VmHWM") >> 10


def many_frames():
    with Cluster(nodes=3) as c:
        byzantine, victim, _ = [node["name"] for node in c.json["nodes"]]
        c.script("stop", byzantine)
        before = peak_mb(c, victim)
        member = Member(c, byzantine)
        member.connect(victim)
        for _ in range(MESSAGES):
            member.sockets[victim].send_multipart(FRAMES * [FRAME])
        until(lambda: "messages of many frames" in c.log(victim), 20,
              "the log names the member's address")
        row = c.wallet("alice", "reserve", "--port", "haneda")
        expect(row["status"] == "final", row)
        grown = peak_mb(c, victim) - before
        print("%d MB more" % grown)
        expect(SANITIZED or grown < GROWTH_MB,
               "the node has taken %d MB more" % grown)


if __name__ == "__main__":
    main(many_frames)
