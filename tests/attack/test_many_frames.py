"""tests/attack/test_many_frames.py -- a member sends messages of thousands of frames.

libzmq collects a message before the node gets its first frame. The node must
disconnect the member before that fills its memory.
"""

# test: ci

import concurrent.futures
import contextlib
import select
import socket

import pytest

from cluster import SANITIZED, TIMEOUT_FACTOR, Cluster, memory_kb, until
from member import Member

MESSAGES = 2
FRAMES = 7000  # 460 MB in each message
FRAME = bytes(1 << 16)
PORTION = 8 << 20  # bytes that arrive between two turns of the node
GROWTH_MB = 150  # what arrives in a moment on one machine


def peak_mb(cluster, name):
    """Return the most memory that a node has had."""
    return memory_kb(cluster.pid(name), "VmHWM") >> 10


def forward(door, address, link):
    """Carry one connection to the node, until one end closes it.

    libzmq's thread reads on while the node's own thread waits for a processor,
    and on a busy machine that can take long. So let the node answer a query
    after each portion."""
    host, port = address[len("tcp://") :].split(":")
    with (
        door.accept()[0] as member,
        socket.create_connection((host, int(port))) as node,
        contextlib.suppress(ConnectionError),
    ):
        other, carried = {member: node, node: member}, 0
        while ready := select.select(list(other), [], [], TIMEOUT_FACTOR * 20)[0]:
            data = ready[-1].recv(1 << 20)
            if not data:
                return
            other[ready[-1]].sendall(data)
            carried += len(data)
            if carried >= PORTION:
                link.ask("status_query", zero=0)
                carried = 0
        raise AssertionError("the node does not close the connection")


def send_message(member, victim):
    with (
        socket.create_server(("127.0.0.1", 0)) as door,
        concurrent.futures.ThreadPoolExecutor() as pool,
    ):
        door.settimeout(TIMEOUT_FACTOR * 20)
        carrier = pool.submit(forward, door, member.address(victim), member.link(victim))
        member.connect(victim, at="tcp://{}:{}".format(*door.getsockname()))
        with member.sockets.pop(victim) as sender:
            sender.linger = 0
            sender.send_multipart(FRAMES * [FRAME], copy=False)
            carrier.result()


def attack():
    """Return the growth of the victim's memory, in MB."""
    with Cluster(nodes=3) as cluster:
        byzantine, victim, _ = [node["name"] for node in cluster.json["nodes"]]
        cluster.script("stop", byzantine)
        before = peak_mb(cluster, victim)
        member = Member(cluster, byzantine)
        for _ in range(MESSAGES):
            send_message(member, victim)
        until(
            lambda: "messages of many frames" in cluster.log(victim),
            20,
            "the log names the member's address",
        )
        row = cluster.wallet("alice", "reserve --port haneda")
        assert row["status"] == "final", row
        return peak_mb(cluster, victim) - before


@pytest.mark.skipif(SANITIZED, reason="a sanitizer keeps freed memory")
def test_the_node_stays_small():
    assert attack() < GROWTH_MB


@pytest.mark.separate("sanitized")
def test_memory_safety():
    attack()
