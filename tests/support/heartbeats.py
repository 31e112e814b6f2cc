"""tests/support/heartbeats.py -- a port's controller that only sends heartbeats."""

import contextlib
import itertools
import os
import socket
import threading
from types import SimpleNamespace

import zmq

import perch
import pyclient

STATES = "unknown ready silent ledger clock key disk pads".split()
DECLINES, ASKS, SERVES = range(3)  # claims
SENDER = 1  # a holder; higher ones are other controllers


def client_of(cluster, name):
    return perch.Client(cluster.json["genesis"], cluster.dir / "keys" / f"{name}.key")


def ask_all(cluster, port, **fields):
    """Send a heartbeat to each node that is up. Return the answers."""
    answers = []
    for node in cluster.json["nodes"]:
        host, _, number = node["request"].removeprefix("tcp://").rpartition(":")
        with contextlib.suppress(ConnectionRefusedError, pyclient.Refused):
            socket.create_connection((host, int(number))).close()
            link = pyclient.Link(
                zmq.Context.instance(),
                pyclient.identity_of(cluster, port),
                node["request"],
                bytes.fromhex(node["key"]),
            )
            with contextlib.closing(link):
                answers.append(link.ask("heartbeat", port=port, **fields)[1])
    return answers


@contextlib.contextmanager
def beating(cluster, port, state="ready", standby=False, only=None):
    """Yield a function that changes the state, and returns the lease. At the end, give
    the lease up, so that the port is silent at once. `only` is its one listed aircraft."""
    stop, lock, sequence = threading.Event(), threading.Lock(), itertools.count(1)
    fields = {
        "chain": pyclient.messages.ENGINES.index(cluster.json["engine"]),
        "controller": os.urandom(16),
        "standby": int(standby),
        "aircraft": pyclient.h(only.encode())[:4] if only else b"",
    }
    claim = ASKS

    def exchange(state, claim):
        numbers = {"state": STATES.index(state), "claim": claim, "sequence": next(sequence)}
        return [each["holder"] for each in ask_all(cluster, port, **fields, **numbers)]

    def send(new=None):
        nonlocal state, claim
        with lock:
            state = new or state
            holders = exchange(state, claim)
            granted = 2 * holders.count(SENDER) > len(cluster.json["nodes"])
            claim = SERVES if granted else ASKS
            return SimpleNamespace(
                granted=granted, taken=not granted and any(each > SENDER for each in holders)
            )

    def repeat():
        while not stop.wait(1):
            send()

    send()
    thread = threading.Thread(target=repeat)
    thread.start()
    try:
        yield send
    finally:
        stop.set()
        thread.join()
    exchange("ready", DECLINES)
