"""tests/attack/test_denial_of_service.py -- eight clients attack a server, some of
them with an enrolled key.

They fill its memory, do not read its answers, and send expensive requests. The
server's memory must stay small, and an honest wallet must wait less than
SLOWER_MAX times as long as on a quiet network. The target is first the leader,
and then the evaluator. With PERCH_LONG, all attacks run at the same time.
"""

import contextlib
import multiprocessing
import os
import statistics
import time

import zmq

import pyclient
from cluster import LONG, SANITIZED, Cluster, memory_kb, processes, until

ATTACKERS, HEADERS, FRAME = 8, 128, 60000
SECONDS, QUIET_SECONDS = 60 if LONG else 1.5, 1.5
TRIES = 6  # other programs can disturb a measurement
SLOWER_MAX, PEAK_MAX_MB = 3, 150


class Server:
    """The attacked server, the leader or the evaluator, and a request that is
    expensive for it."""

    def __init__(self, cluster, name, row, request, **fields):
        self.network = bytes.fromhex(cluster.json["network"])
        self.key = bytes.fromhex(row["key"])
        self.request, self.publish = row["request"], row.get("publish")
        (self.pid,) = processes(cluster.dir / f"conf/{name}.conf")
        self.request_name, self.fields = request, fields
        self.alice, self.bob = (cluster.seed(name) for name in ("alice", "bob"))

    def peak_mb(self):
        """Return the peak of the server's memory use, in MB."""
        return memory_kb(self.pid, "VmHWM") >> 10


# ---- attacks ----


def connect(server, kind=zmq.DEALER, rcvhwm=0, seed=None):
    identity = pyclient.Identity(server.network, seed or os.urandom(32))
    socket = identity.connect(
        zmq.Context.instance(),
        kind,
        server.publish if kind == zmq.SUB else server.request,
        server.key,
    )
    socket.rcvhwm = rcvhwm
    socket.sndtimeo = 1000
    name = server.request_name
    return socket, [bytes(8), identity.envelope(name, pyclient.pack(name, **server.fields))]


def endless_message(server):
    """Send one message of 5,000 frames. A server has to keep each frame until
    the last one arrives."""
    socket, _ = connect(server)
    socket.copy_threshold = 0
    frame = bytes(FRAME)
    for _ in range(5000):
        socket.send(frame, zmq.SNDMORE, copy=False)
    socket.send(frame)
    socket.poll(10000)


def flood(server):
    """Send more requests than the server can answer, and read no answer."""
    socket, request = connect(server)
    while True:
        for _ in range(1000):
            socket.send_multipart(request)
        socket.poll(0)


def heavy(server, seed=None):
    """Always have a hundred requests open, and read all answers."""
    socket, request = connect(server, seed=seed)
    for _ in range(100):
        socket.send_multipart(request)
    while socket.poll(10000):
        socket.recv_multipart()
        socket.send_multipart(request)


def greedy(server):
    """Do the same as heavy(), with an enrolled key."""
    heavy(server, server.bob)


def unread(server):
    socket, request = connect(server, rcvhwm=1)
    while True:
        socket.send_multipart(request)


def unread_topics(server):
    """Subscribe to all topics, and read nothing."""
    if server.publish:
        socket, _ = connect(server, zmq.SUB, rcvhwm=1)
        socket.subscribe(b"")
    time.sleep(60)


ATTACKS = ((endless_message, flood), (unread, unread_topics), (heavy, greedy))
if LONG:
    ATTACKS = (sum(ATTACKS, ()),)


def again_and_again(attack, server):
    os.nice(10)  # real attackers have computers of their own
    while True:
        with contextlib.suppress(zmq.ZMQError):
            attack(server)


@contextlib.contextmanager
def run_attacks(server, attacks):
    fork = multiprocessing.get_context("fork")
    attackers = [
        fork.Process(target=again_and_again, daemon=True, args=(attacks[i % len(attacks)], server))
        for i in range(ATTACKERS)
    ]
    for process in attackers:
        process.start()
    try:
        yield
    finally:
        for process in attackers:
            process.kill()
            process.join()


# ---- an honest wallet ----


class Wallet:
    """Sends one request after another, with an enrolled key."""

    def __init__(self, server):
        self.context = zmq.Context()
        self.identity = pyclient.Identity(server.network, server.alice)
        self.link = pyclient.Link(self.context, self.identity, server.request, server.key)

    def cancel(self):
        """Submit a transaction, and wait until its result is final. It cancels
        an unknown reservation, so the ledger's state does not grow."""
        tx = self.identity.tx([("op_cancel", {"reservation": bytes(16)})])[2]
        name, fields = self.link.ask("submit", tx=tx, wait=2, chain=0)
        assert name == "tx_status" and fields["status"] == 3, fields

    def inquire(self):
        start = pyclient.now_ms()
        self.link.ask("inquire_query", port="haneda", pad="", start=start, end=start + 60000)

    @staticmethod
    def median_ms(ask, seconds):
        end, waits = time.monotonic() + seconds, []
        while time.monotonic() < end or len(waits) < 20:
            begun = time.monotonic()
            ask()
            waits.append(1000 * (time.monotonic() - begun))
        return statistics.median(waits)


def withstands(server, ask):
    """Check the server under each attack. `ask` sends an honest request, and
    raises an exception if that fails."""
    for attacks in ATTACKS:
        names = ", ".join(attack.__name__ for attack in attacks)
        for _ in range(TRIES):
            quiet = Wallet.median_ms(ask, QUIET_SECONDS)
            with run_attacks(server, attacks):
                beside = Wallet.median_ms(ask, SECONDS)
            print(
                f"{names}: {beside:.2f} ms, quiet {quiet:.2f} ms, at most {server.peak_mb()} MB",
                flush=True,
            )
            assert SANITIZED or server.peak_mb() <= PEAK_MAX_MB, (
                f"{names} takes {server.peak_mb()} MB"
            )
            if beside < SLOWER_MAX * quiet:
                break
        else:
            raise AssertionError(f"{names}: {beside:.2f} ms instead of {quiet:.2f} ms")


def test_servers_under_attack():
    with Cluster(nodes=3, traffic=100) as cluster:
        until(
            lambda: all(
                chain["final_height"] >= HEADERS
                for node in cluster.status()["nodes"]
                for chain in node["chains"]
            ),
            20,
            f"{HEADERS} blocks",
        )
        cluster.script("stop", "traffic")
        leader = cluster.wait_leader()
        row = next(n for n in cluster.json["nodes"] if n["name"] == leader)
        before = processes(f"{cluster.dir}/conf/")
        server = Server(
            cluster, leader, row, "headers_query", **{"chain": 0, "from": 1, "headers_max": HEADERS}
        )
        withstands(server, Wallet(server).cancel)
        assert cluster.leader() == leader, "the leader was voted out"
        server = Server(
            cluster,
            "evaluator",
            cluster.json["evaluator"],
            "timetable_query",
            port="haneda",
            **{"from": 0},
        )
        withstands(server, Wallet(server).inquire)
        assert processes(f"{cluster.dir}/conf/") == before, "a server died"
