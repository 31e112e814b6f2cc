"""tests/system/test_resume.py -- which blocks the observer and `watch` read when they
begin at an earlier height."""

# test: ci

import pytest

from cluster import BIN, Cluster, until
from conformance_world import World
from gate import Conduct

EVERY = 20  # blocks between two snapshots
DEFAULT_EVERY = 2000  # the same without keep-blocks


class Listens(Conduct):
    def __init__(self):
        self.firsts = []  # of the queries for consecutive blocks

    def answer(self, name, query):
        if name in ("blocks_query", "next_query"):
            self.firsts.append(query["from"])


@pytest.fixture(scope="module")
def world():
    """A ledger of 50 blocks. Every second booking is refused."""
    with Cluster(nodes=2) as cluster:
        for node in cluster.json["nodes"]:
            cluster.set_conf(node["name"], f"keep-blocks = {EVERY}")
        cluster.script("stop", "evaluator")
        with World(cluster, None, None) as world:
            for port in 6 * ["haneda", "kansai", "haneda", "naha"]:
                slot = world.free_slot(port)
                world.do("alice", "op_reserve", **slot)
                world.last, _ = world.do("bob", "op_reserve", **slot)
            yield world


def observe(world, first):
    """Return the events of the blocks from this height on."""
    cluster, name = world.cluster, f"from{first}"
    words = "--config", cluster.conf("observer"), "--json", "--from", str(first)
    cluster.start(name, BIN / "perch-observer", *words)
    cluster.wait_rows(name, event="tx", height=world.last)
    cluster.stop(name)
    return [
        row
        for row in cluster.log_rows(name)
        if row["event"] in ("block", "tx", "slot") and row["height"] <= world.last
    ]


def test_the_observer_begins_at_the_snapshot_before_its_height(world):
    whole = observe(world, 1)
    for first in EVERY, EVERY + 1, 2 * EVERY, 2 * EVERY + 5:
        with world.conduct(gates := Listens(), gates):
            assert observe(world, first) == [row for row in whole if row["height"] >= first]
        assert min(gates.firsts) == (first - 1) // EVERY * EVERY + 1


def watch(world, name, *words):
    cluster = world.cluster
    options = "--config", cluster.wallet_conf("bob"), "--height", "1"
    cluster.start(name, BIN / "perch-wallet", "watch", *options, *words)
    until(lambda: f"\n{world.last}  " in cluster.log(name), 30, f"{name} prints the last block")
    cluster.stop(name)
    return cluster.log(name).splitlines()


def test_watch_reads_all_blocks_for_a_port(world):
    """Only consecutive blocks prove that no operation is missing."""
    wanted = [line for line in watch(world, "whole") if " naha " in line]
    assert len(wanted) == 12

    with world.conduct(gates := Listens(), gates):
        assert watch(world, "port", "--port", "naha") == wanted
    assert min(gates.firsts) == 1


def grow(world, keep_blocks, height):
    """Restart the nodes with this setting, and add blocks until they store this snapshot."""
    cluster, slot = world.cluster, world.free_slot()
    for name in world.names:
        cluster.set_conf(name, f"keep-blocks = {keep_blocks}")
    cluster.script("restart", *world.names)

    world.link = world.connect(cluster.json["nodes"][1])
    while world.last <= height:
        world.last, _ = world.do("alice", "op_reserve", **slot)
    for name in world.names:
        folder = cluster.dir / "data" / name / "snapshots"
        until(lambda at=folder: any(at.glob(f"{height:016}.*")), 30, f"snapshot {height}")


@pytest.mark.long  # it makes 2,000 blocks
def test_the_observer_resumes_from_an_older_snapshot(world):
    """By default, a node keeps the snapshot at 900 beside those at 1,800 and 2,000."""
    grow(world, 900, 1800)
    grow(world, 0, DEFAULT_EVERY)

    expected = [row for row in observe(world, 2) if row["height"] >= 905]
    with world.conduct(gates := Listens(), gates):
        assert observe(world, 905) == expected
    assert min(gates.firsts) == 901
