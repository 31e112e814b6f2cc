#!/usr/bin/python3
"""tests/bench/attacks.py -- measures an honest client's requests beside each attack on
nodes and evaluators.

usage: run/bench.sh attacks [SAMPLES]

Prints a line of JSON for each attack, with the medians of SAMPLES requests (40).
The target for `ratio` is 3. Floods of transactions can fill all cores of one
machine, so their target is 100 ms.
"""

import contextlib
import json
import multiprocessing
import os
import statistics
import sys
import time

import zmq

import hostile_clients as hostile
import node_floods as floods
import pyclient
import strangers
from cluster import Cluster
from machine import end_on_signals
from member import Member
from signer import Signer

PAUSE_S = 0.02  # before each honest request


# ---- attacks: each goes on after every `yield` ----


def transactions(cluster, flood, copies):
    """Send to all nodes in turn. A transaction has so many copies of one operation."""
    party, operations = flood()
    identity = pyclient.identity_of(cluster, party)
    links = [floods.link_to(node, identity) for node in cluster.json["nodes"]]
    while True:
        for link in links:
            for operation in operations:
                tx = identity.tx([operation] * copies, mode=floods.EACH)[2]
                message = bytes(8), floods.submission(identity, tx, floods.ORDERED)
                with contextlib.suppress(zmq.Again):
                    link.socket.send_multipart(message, zmq.DONTWAIT)
            while link.socket.poll(0):
                link.socket.recv_multipart()
        yield


def forgeries(cluster, name, leader):
    member = Member(cluster, name)
    member.connect(leader)
    while True:
        floods.forward_forged(cluster, member, leader)
        yield


def connections(attack, server):
    while True:
        with attack(server):
            yield
            time.sleep(1)


@contextlib.contextmanager
def attacked(steps, count=2):
    """Run an attack in so many processes."""
    fork = multiprocessing.get_context("fork")
    begun = fork.Event()

    def go_on():
        os.nice(10)  # real attackers have computers of their own
        for _ in steps:
            begun.set()

    attackers = [fork.Process(target=go_on) for _ in range(count)]
    for process in attackers:
        process.start()
    try:
        assert begun.wait(60), "the attack does not begin"
        yield
        assert all(process.is_alive() for process in attackers), "the attack has ended"
    finally:
        for process in attackers:
            process.kill()
            process.join()


# ---- the honest client: each yields the seconds of its requests ----


def bookings(bob):
    while True:
        begun = time.monotonic()
        made = bob.reserve("haneda", "B", 7200, 7500, "", 0)
        seconds = time.monotonic() - begun
        bob.do("op_cancel", reservation=made)
        yield seconds


def requests(server):
    while True:
        begun = time.monotonic()
        server.serve_honest()
        yield time.monotonic() - begun


def median_ms(honest, samples):
    waits = []
    for _ in range(samples):
        time.sleep(PAUSE_S)
        waits.append(1000 * next(honest))
    return statistics.median(waits)


def cases(cluster):
    """Yield the name, the honest client and the context of each attack."""
    hostile.fill(cluster)
    for server in hostile.Leader(cluster), hostile.Evaluator(cluster):
        for attack in (
            hostile.endless_message,
            hostile.flood,
            hostile.enrolled_flood,
            hostile.unread,
        ):
            name = f"{attack.__name__} at {server.name}"
            yield name, requests(server), attacked(connections(attack, server), 8)

    bob, ports = bookings(Signer(cluster, "bob")), list(strangers.targets(cluster))
    yield "strangers", bob, strangers.flooded(ports, strangers.PER_SECOND / len(ports))
    for flood in floods.operator, floods.controller:
        yield flood.__name__, bob, attacked(transactions(cluster, flood, 1))
    floods.set_costly_rules(cluster)
    for flood in floods.costly_requests, floods.new_rules:
        yield flood.__name__, bob, attacked(transactions(cluster, flood, floods.OPS_MAX))

    leader = cluster.wait_leader()
    name = next(node["name"] for node in cluster.json["nodes"][1:] if node["name"] != leader)
    cluster.script("kill", name)
    yield "member", bob, attacked(forgeries(cluster, name, leader))


def main(samples=40):
    with Cluster(nodes=3) as cluster:
        for name, honest, attack in cases(cluster):
            quiet = median_ms(honest, samples)
            with attack:
                beside = median_ms(honest, samples)
            figures = {"ratio": beside / quiet, "quiet_ms": quiet, "beside_ms": beside}
            rounded = {field: round(value, 2) for field, value in figures.items()}
            print(json.dumps({"attack": name, **rounded}), flush=True)


if __name__ == "__main__":
    end_on_signals()
    main(*map(int, sys.argv[1:]))
