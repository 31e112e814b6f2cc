"""tests/attack/test_beside_attackers.py -- an honest operator reserves pads while
others attack at full speed.

One after the other: an operator and the controller of a port send transactions
to all nodes without a pause, first cheap ones and then those that cost the most
work. Strangers open connections, and a member forwards transactions with invalid
signatures. Each of bob's reservations must be final, and the median must take
less than SLOWER_MAX times as long as on a quiet network. Beside a flood that the
nodes admit, it may also take up to FLOODED_MAX_MS.
"""

import contextlib
import multiprocessing
import os
import statistics
import time

import zmq

import pyclient
from cluster import SANITIZED, Cluster
from member import Member
from signer import Signer
from strangers import PER_SECOND, open_connections, targets

PROCESSES = 2  # for each attack
RESERVATIONS, PAUSE = 40, 0.02  # seconds
TRIES = 6  # other programs can disturb a measurement
SLOWER_MAX = 3
# Each node gives an enrolled party its share and its idle time. Here all nodes
# share one machine, so that load can fill its cores, and a ratio would measure
# the number of cores. unit_throttle checks the shares themselves.
FLOODED_MAX_MS = 100
ORDERED = 1  # field `wait` of submit: answer when a block has the transaction
FORWARDED = 64  # transactions in one message
OPS_MAX, EACH = 64, 1  # of a transaction; its mode in which no refusal ends it


# ---- attacks: each goes on after every `yield` ----


def flood(cluster, name, operations, copies=1):
    """Send these operations to all nodes in turn, each in a transaction of its
    own that has so many copies of it. Read the answers."""
    identity = pyclient.Identity(bytes.fromhex(cluster.json["network"]), cluster.seed(name))
    links = [
        pyclient.Link(zmq.Context.instance(), identity, node["request"], bytes.fromhex(node["key"]))
        for node in cluster.json["nodes"]
    ]
    while True:
        for link in links:
            for operation in operations:
                tx = identity.tx([operation] * copies, mode=EACH)[2]
                with contextlib.suppress(zmq.Again):
                    link.socket.send_multipart(
                        [
                            bytes(8),
                            identity.envelope(
                                "submit", pyclient.pack("submit", chain=0, wait=ORDERED, tx=tx)
                            ),
                        ],
                        zmq.DONTWAIT,
                    )
            while link.socket.poll(0):
                link.socket.recv_multipart()
        yield


def operator(cluster):
    """Reserve for somebody else's aircraft, declare emergencies, and cancel
    what does not exist."""
    start = pyclient.now_ms() + 3600000
    return flood(
        cluster,
        "alice",
        [
            (
                "op_reserve",
                {
                    "port": "naha",
                    "pad": "A",
                    "start": start,
                    "end": start + 300000,
                    "aircraft": "JA02",
                },
            ),
            ("op_declare_emergency", {"reservation": bytes(16), "port": "haneda", "pad": "A"}),
            ("op_cancel", {"reservation": bytes(16)}),
        ],
    )


def controller(cluster):
    """Report landings that never were."""
    return flood(
        cluster,
        "naha",
        [
            (
                "op_landed",
                {
                    "port": "naha",
                    "pad": "A",
                    "reservation": b"",
                    "aircraft": "JA02",
                    "time": pyclient.now_ms(),
                },
            )
        ],
    )


def rule(name, when):
    return {"port": "naha", "name": name, "when": when, "text": "no"}


def set_costly_rules(cluster):
    """Give naha seven rules that are evaluated 29 times for a whole day, and a
    last one that refuses such a window."""
    naha = Signer(cluster, "naha")
    minutes = " + ".join(f"(minute == {100 * i})" for i in range(1, 15))
    rules = [rule(name, minutes + " + per_day > 9999") for name in "abcdefg"]
    for fields in [*rules, rule("z", "length > 600")]:
        word, _, details = naha.do("op_set_port_rule", **fields)
        assert word == "granted", (word, details)
    naha.close()


def costly_requests(cluster):
    """Ask for a whole day at the port with the costly rules."""
    start = pyclient.now_ms() + 3600000
    return flood(
        cluster,
        "alice",
        [("op_reserve", {"port": "naha", "pad": "A", "start": start, "end": start + 86400000})],
        OPS_MAX,
    )


def new_rules(cluster):
    """Set a rule whose check uses all the work that it may."""
    when = " + ".join(["mass - mass"] * 15) + " == 1"
    return flood(cluster, "naha", [("op_set_port_rule", rule("a", when))], OPS_MAX)


def member(cluster):
    """Forward bob's transactions, with signatures of somebody else."""
    leader, follower = cluster.leader(), cluster.stopped
    byzantine = Member(cluster, follower)
    byzantine.connect(leader)
    bob = pyclient.Identity(bytes.fromhex(cluster.json["network"]), os.urandom(32))
    bob.key = pyclient.Identity(bob.network, cluster.seed("bob")).key
    while True:
        forged = [bob.tx([("op_cancel", {"reservation": bytes(16)})])[2] for _ in range(FORWARDED)]
        byzantine.sockets[leader].send(
            byzantine.identity.envelope("forward", pyclient.pack("forward", chain=0, txs=forged))
        )
        yield


def strangers(cluster):
    """Open 690 connections a second, to all ports of all nodes."""
    fork, ports = multiprocessing.get_context("fork"), list(targets(cluster))
    for host, port in ports:
        fork.Process(
            target=open_connections, args=(host, port, fork.Value("i"), PER_SECOND / len(ports))
        ).start()
    while True:
        yield
        time.sleep(1)


def go_on(attack, cluster, begun):
    os.setpgid(0, 0)
    os.nice(10)  # real attackers have computers of their own
    for _ in attack(cluster):
        begun.set()


@contextlib.contextmanager
def attacked(attack, cluster):
    fork = multiprocessing.get_context("fork")
    begun = fork.Event()
    count = 1 if attack is strangers else PROCESSES
    attackers = [fork.Process(target=go_on, args=(attack, cluster, begun)) for _ in range(count)]
    for process in attackers:
        process.start()
    try:
        assert begun.wait(60), "the attack does not begin"
        yield
        assert all(process.is_alive() for process in attackers), "the attack has ended"
    finally:
        for process in attackers:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, 9)
            process.join()


# ---- the honest operator ----


def median_ms(bob):
    waits = []
    for _ in range(RESERVATIONS):
        time.sleep(PAUSE)  # as somebody who also does other things
        start = pyclient.now_ms() + 7200000
        begun = time.monotonic()
        word, made, _ = bob.do(
            "op_reserve", port="haneda", pad="B", start=start, end=start + 300000
        )
        waits.append(1000 * (time.monotonic() - begun))
        assert word == "granted"
        word, _, _ = bob.do("op_cancel", reservation=made)
        assert word == "granted"
    return statistics.median(waits)


def withstands(cluster, attack, bob, allowed_ms=0):
    for _ in range(TRIES):
        quiet = median_ms(bob)
        with attacked(attack, cluster):
            beside = median_ms(bob)
        print(f"{attack.__name__}: {beside:.2f} ms, quiet {quiet:.2f} ms", flush=True)
        if beside < max(SLOWER_MAX * quiet, allowed_ms) or SANITIZED:
            return
    raise AssertionError(f"{attack.__name__}: {beside:.2f} ms instead of {quiet:.2f} ms")


def test_an_honest_operator():
    with Cluster(nodes=3) as cluster:
        cluster.wait_leader()
        bob = Signer(cluster, "bob")
        for attack in (operator, controller):
            withstands(cluster, attack, bob, FLOODED_MAX_MS)
        withstands(cluster, strangers, bob)
        set_costly_rules(cluster)
        for attack in (costly_requests, new_rules):
            withstands(cluster, attack, bob, FLOODED_MAX_MS)
        bob.close()
        leader = cluster.leader()
        cluster.stopped = next(
            node["name"]
            for node in cluster.json["nodes"]
            if node["name"] != leader and node is not cluster.json["nodes"][0]
        )
        cluster.script("kill", cluster.stopped)
        bob = Signer(cluster, "bob")
        withstands(cluster, member, bob)
        bob.close()
