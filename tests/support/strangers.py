"""tests/support/strangers.py -- opens connections that never finish a handshake."""

import contextlib
import itertools
import multiprocessing
import socket
import time

from cluster import until

ADDRESSES, PER_SECOND, HELD, DELAY_MS = 200, 690, 900, 300
# What libzmq sends first: the signature and version of ZMTP 3.0, a mechanism.
GREETING = b"\xff%b\x7f\x03\x00%b" % (bytes(8), b"CURVE".ljust(52, b"\0"))


def open_connections(host, port, opened):
    """Begin handshakes, and do not go on."""
    held, begun = [], time.monotonic()
    for count in itertools.count():
        stranger = socket.socket()
        stranger.settimeout(1)
        stranger.bind((f"127.9.9.{1 + count % ADDRESSES}", 0))
        try:
            stranger.connect((host, port))
            stranger.send(GREETING)
        except OSError:
            pass  # it is refused
        held.append(stranger)
        opened.value = count
        if len(held) > HELD:
            held.pop(0).close()
        time.sleep(max(0, begun + count / PER_SECOND - time.monotonic()))


def targets(cluster, host="127.0.0.1"):
    """Yield the addresses of each node's port for clients, on this host, and of
    its port for nodes."""
    for node in cluster.json["nodes"]:
        request = int(node["request"].rpartition(":")[2])
        yield host, request
        yield "127.0.0.1", request + 2


@contextlib.contextmanager
def flooded(ports):
    """Open so many connections a second to each (host, port)."""
    fork = multiprocessing.get_context("fork")
    counts = {port: fork.RawValue("i") for port in ports}
    attackers = [
        fork.Process(target=open_connections, args=(*port, count)) for port, count in counts.items()
    ]
    for process in attackers:
        process.start()
    try:
        until(
            lambda: min(count.value for count in counts.values()) > HELD,
            60,
            "strangers have taken all places",
        )
        yield
    finally:
        for process in attackers:
            process.kill()
            process.join()
