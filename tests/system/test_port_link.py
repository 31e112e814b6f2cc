"""tests/system/test_port_link.py -- a controller learns from its leases whether its
timetable is current: with each engine, and while a node or the evaluator fails or lies.

The closed loop and the unit tests cover the decisions. These tests show the wiring.
"""

# test: ci seconds=45 needs=etcd

import contextlib
import itertools
import os
import signal
import time

import pytest

import pyclient
from cluster import BIN, ENGINES, STALL_S, Cluster, needs_etcd, until
from conformance_world import PortWorld
from gate import SILENCE, Conduct, refused
from heartbeats import client_of
from lying_evaluator import LyingEvaluator
from port_link import Records, height_of, lands, slot
from signer import Signer

SENDER = 1  # a lease's `holder`
# The time until the next probe, for its answer, and for a proof. An idle controller
# can sleep 2 s beyond each of the first two.
NOTICE_S = 25 + 3 + 4 + 2 * 2
VIEW_S = 4  # a view is current for so long after a heartbeat
HOURS = itertools.count(1)  # each booking takes another slot


def signer_of(cluster, name):
    return Signer(cluster, name, pyclient.messages.ENGINES.index(cluster.json["engine"]))


def book(alice, port):
    """Make a block that concerns only this port. Return its height."""
    return height_of(alice, "op_reserve", **slot(port, next(HOURS)))[0]


def check_engine(cluster, alice):
    """Each node's lease names the last block of naha, whose controller does not run."""
    changed, newest = book(alice, "naha"), book(alice, "haneda")
    beat = {"chain": alice.chain, "port": "naha", "controller": bytes(16)}
    for node in cluster.json["nodes"]:
        server = node["request"], bytes.fromhex(node["key"])
        with contextlib.closing(pyclient.Link(alice.context, alice.identity, *server)) as link:

            def confirmed():
                _, lease = link.ask("heartbeat", **beat, fresh=1)
                return lease["height"] and lease

            lease = until(confirmed, 10, "a majority confirms the lease")
            assert lease["changed"] == changed < newest <= lease["height"], node["name"]
            assert link.ask("heartbeat", **beat, fresh=0)[1]["height"] == 0
    lands(cluster, alice, "kansai", "JA01")


def check_new_cluster(engine):
    with Cluster(engine=engine, controllers="sim", speed=1, **ENGINES[engine]) as cluster:
        cluster.script("kill", "haneda", "naha")
        check_engine(cluster, signer_of(cluster, "alice"))


def test_raft():
    check_new_cluster("raft")


@pytest.mark.separate("all guards=services/node/rpc/waiting.c,shared/consensus/pow")
def test_pow():
    check_new_cluster("pow")


@pytest.mark.separate("all guards=services/node/rpc/waiting.c,shared/consensus/etcd")
def test_etcd():
    needs_etcd()
    check_new_cluster("etcd")


@pytest.mark.separate("all seconds=45 guards=shared/port/view,shared/port/io")
def test_frozen_evaluator():
    """Nothing happens at the port, so only its probe can notice the failure."""
    with Cluster(nodes=1, controllers="sim", speed=1) as cluster, client_of(cluster, "bob") as bob:

        def wait_state(state, seconds):
            begun = time.monotonic()
            until(lambda: bob.port_readiness("kansai").state == state, seconds, state)
            print(f"{state} after {time.monotonic() - begun:.1f} s")
            assert time.monotonic() - begun < seconds + STALL_S

        cluster.script("kill", "haneda", "naha")
        until(lambda: bob.port_readiness("kansai").state == "ready", 30, "the port is ready")
        os.kill(cluster.pid("evaluator"), signal.SIGSTOP)
        try:
            wait_state("ledger", NOTICE_S)
        finally:
            os.kill(cluster.pid("evaluator"), signal.SIGCONT)
        wait_state("ready", 10)
        lands(cluster, signer_of(cluster, "alice"), "kansai", "JA01")


# ---- four bft nodes behind gates ----


class LinkWorld(PortWorld):
    """Only kansai's controller runs. Each gate records its messages, and so does an
    honest evaluator of its own."""

    def start_controller(self, evaluator):
        cluster, ready = self.cluster, {"event": "readiness", "code": "ready"}
        self.alice, self.evaluator = signer_of(cluster, "alice"), evaluator
        before = len(cluster.log_rows("kansai", **ready))
        options = "--json", "--config", cluster.conf("kansai"), *evaluator.option
        cluster.start("kansai", BIN / "perch-controller", *options)
        cluster.wait_rows("kansai", count=before + 1, **ready)
        assert self.proofs() > 0

    def record(self):
        """Make all gates honest, with empty records."""
        for gate in self.gates:
            gate.conduct = Records(Conduct())

    def proofs(self):
        return sum(name in ("proof_query", "first_query") for name, _ in self.evaluator.heard)

    def feed_gates(self):
        """Make a block for kansai. Return the two gates that are asked for the next ones."""
        height = book(self.alice, "kansai")

        def asked():
            gates = [
                gate
                for gate in self.gates
                if any(query["from"] > height for query in gate.conduct.named("feed_query"))
            ]
            return gates if len(gates) >= 2 else None

        return until(asked, 10, "two nodes serve the feed")


@pytest.fixture(scope="module")
def shared_world():
    options = {"max_faulty": 1, "chaos": True, "controllers": "sim", "speed": 1}
    with (
        Cluster(nodes=4, engine="bft", **options) as cluster,
        LinkWorld(cluster) as world,
        LyingEvaluator(cluster) as evaluator,
    ):
        world.start_controller(evaluator)
        yield world


@pytest.fixture
def cluster(shared_world):
    """With this fixture, a failure shows the logs."""
    return shared_world.cluster


@pytest.fixture
def world(shared_world, cluster):
    shared_world.record()
    return shared_world


class RaisesLease(Conduct):
    """Says that the port has changed in the newest block, or `excess` blocks later."""

    times = 2

    def __init__(self, excess):
        self.excess = excess

    def change(self, name, answer):
        if name != "lease":
            return None
        self.told += 1
        height = answer["height"] + self.excess
        return name, {**answer, "height": height, "changed": height}


class RefusesLast(Conduct):
    """Refuses each heartbeat with `role`, after the other gates have answered it. A
    refusal counts as a lie once the view has expired after it, as at an idle port."""

    def __init__(self, others):
        self.others, self.refused_at = others, None

    def has_answered(self, gate):
        return len(gate.named("lease")) >= len(gate.named("heartbeat"))

    def change(self, name, answer):
        if name != "lease":
            return None
        until(lambda: all(map(self.has_answered, self.others)), 10, "the honest answers")
        now = time.monotonic()
        self.told += self.refused_at is not None and now - self.refused_at > VIEW_S
        self.refused_at = now
        return refused("role")


def withstands(world, lie):
    """A busy machine can delay the honest answers, and an earlier change can still be
    read. So one quiet period is enough; an effective lie would spoil each."""

    def is_quiet():
        before = world.proofs(), world.cluster.log_rows("kansai", event="readiness")
        book(world.alice, "naha")
        told = lie.told
        until(lambda: lie.told >= told + lie.times, 20, "the false answers")
        after = world.proofs(), world.cluster.log_rows("kansai", event="readiness")
        return after == before and after[1][-1]["code"] == "ready"

    world.gates[0].conduct = lie
    assert any(is_quiet() for _ in range(4)), "the lie causes proofs, or the port is not ready"


@pytest.mark.parametrize("excess", [0, 1000])
def test_one_node_names_too_high_a_block(world, excess):
    withstands(world, RaisesLease(excess))


def test_one_node_refuses_heartbeats(world):
    """This test precedes the landings, which keep the port from becoming idle."""
    withstands(world, RefusesLast([gate.conduct for gate in world.gates[1:]]))


def test_bft(world):
    check_engine(world.cluster, world.alice)


def test_cut_off_node(world):
    """The node's query for the feed would wait for ten minutes."""
    serving = world.feed_gates()
    cut = serving[-1]  # alice uses the first node
    others = [gate for gate in world.gates if gate not in serving]
    world.record()
    with world.fault("cut", cut.name, "all", fix=["heal"]):
        begun = time.monotonic()
        until(lambda: any(gate.conduct.named("feed_query") for gate in others), 10, "another node")
        print(f"the feed has left the node after {time.monotonic() - begun:.1f} s")

        lease = cut.conduct.named("lease")[-1]
        assert (lease["height"], lease["holder"]) == (0, SENDER)
        assert cut not in world.feed_gates()
    world.cluster.wait_agreement()


class Silent(Conduct):
    def answer(self, name, query):
        return SILENCE

    change = answer


def test_max_faulty_plus_one_nodes(world):
    """The two nodes that serve the feed fall silent for the port. After a restart, no
    earlier answer of those nodes can count."""
    for gate in world.feed_gates():
        gate.conduct = Silent()
    lands(world.cluster, world.alice, "kansai", "JA02", pad="B")

    world.cluster.stop("kansai")
    world.start_controller(world.evaluator)
    lands(world.cluster, world.alice, "kansai", "JA03", pad="C")
