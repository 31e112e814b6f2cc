#!/usr/bin/env python3
"""tests/attack/many_frames.py -- a member sends messages of thousands of frames.

libzmq collects a message before the node gets its first frame. The node must
disconnect the member before that fills its memory.
"""
import concurrent.futures
import contextlib
import select
import socket
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import SANITIZED, Cluster, expect, main, memory_kb  # noqa: E402
from cluster import PATIENCE, Failed, until  # noqa: E402
from member import Member  # noqa: E402

MESSAGES = 2
FRAMES = 7000  # 460 MB in each message
FRAME = bytes(1 << 16)
PORTION = 8 << 20  # bytes that arrive between two turns of the node
GROWTH_MB = 150  # what arrives in a moment on one machine


def peak_mb(c, name):
    """Return the most memory that a node has had."""
    return memory_kb(c.pid(name), "VmHWM") >> 10


def forward(door, address, link):
    """Carry one connection to the node, until one end closes it.

    libzmq's thread reads on while the node's own thread waits for a processor,
    and on a busy machine that can take long. So let the node answer a query
    after each portion."""
    host, port = address[len("tcp://"):].split(":")
    with door.accept()[0] as member, \
            socket.create_connection((host, int(port))) as node, \
            contextlib.suppress(ConnectionError):
        other, carried = {member: node, node: member}, 0
        while ready := select.select(list(other), [], [], PATIENCE * 20)[0]:
            data = ready[-1].recv(1 << 20)
            if not data:
                return
            other[ready[-1]].sendall(data)
            carried += len(data)
            if carried >= PORTION:
                link.ask("status_query", zero=0)
                carried = 0
        raise Failed("the node does not close the connection")


def send_message(member, victim):
    with socket.create_server(("127.0.0.1", 0)) as door, \
            concurrent.futures.ThreadPoolExecutor() as pool:
        door.settimeout(PATIENCE * 20)
        carrier = pool.submit(forward, door, member.address(victim),
                              member.link(victim))
        member.connect(victim, at="tcp://%s:%d" % door.getsockname())
        with member.sockets.pop(victim) as sender:
            sender.linger = 0
            sender.send_multipart(FRAMES * [FRAME], copy=False)
            carrier.result()


def many_frames():
    with Cluster(nodes=3) as c:
        byzantine, victim, _ = [node["name"] for node in c.json["nodes"]]
        c.script("stop", byzantine)
        before = peak_mb(c, victim)
        member = Member(c, byzantine)
        for _ in range(MESSAGES):
            send_message(member, victim)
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
