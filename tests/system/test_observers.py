"""tests/system/test_observers.py -- the programs of schemas/observers on nodes
with two chains, and the messages that explain an observer's silence."""

# test: ci

import os
import re
import sys

import pytest
import zmq

from cluster import BIN, ROOT, Cluster, needs, run, until

OBSERVERS = ROOT / "schemas/observers"


@pytest.fixture(scope="module")
def cluster():
    # With this target, a miner finds blocks also on a busy machine.
    with Cluster(nodes=2, engine="compare", interval="500ms", bits="2000ffff") as running:
        yield running


def book(cluster):
    """Make a block on each chain. A refusal is in a block, too."""
    cluster.try_json("alice", "reserve --port naha --from +1h")


def test_the_subscribers_print_the_verified_blocks(cluster, tmp_path, monkeypatch):
    needs("cc", "install gcc")
    source, program = OBSERVERS / "subscriber.c", tmp_path / "subscriber"
    code, _, err = run("cc", "-Wall", "-Wextra", "-Werror", source, "-lzmq", "-o", program)
    assert code == 0, err
    address, key = cluster.script("publisher").split()
    assert address in cluster.printed

    monkeypatch.setenv("PYTHONPATH", str(ROOT / "schemas/python"), prepend=os.pathsep)
    cluster.start(
        "verified", sys.executable, "-B", OBSERVERS / "observer.py", cluster.json["genesis"]
    )
    cluster.start("python", OBSERVERS / "subscriber.py", address, key)
    cluster.start("c", program, address, key)

    def common_block(chain):
        lines = (set(cluster.log(name).splitlines()) for name in ("python", "c"))
        return next((line for line in set.intersection(*lines) if line.startswith(chain)), None)

    line = until(lambda: book(cluster) or common_block("raft"), 30, "both print a block of raft")
    height, start = re.fullmatch(r"raft block (\d+)  ([0-9a-f]{16})  \d+ tx", line).groups()
    until(lambda: f"{height} {start}" in cluster.log("verified"), 30, "the same block, verified")
    until(lambda: common_block("pow  block "), 60, "both print a mined block")
    for name in ("verified", "python", "c"):
        cluster.stop(name)


def test_the_node_logs_a_subscriber_without_curve(cluster):
    node = cluster.json["nodes"][0]
    assert "CURVE" not in cluster.log(node["name"])
    with zmq.Context() as context, context.socket(zmq.SUB) as socket:
        socket.linger = 0
        socket.connect(node["publish"])
        until(lambda: "does not use CURVE" in cluster.log(node["name"]), 10, "the warning")


def test_a_height_above_the_chain_is_reported(cluster):
    observer = [BIN / "perch-observer", "--config", cluster.conf("observer"), "--from", "9000"]
    wallet = [BIN / "perch-wallet", "watch", "--config", cluster.wallet_conf("bob")]
    readers = {
        "watch": [*wallet, "--height", "9000"],
        "follows": [*observer, "--follow", "block"],
        "executes": [*observer, "--json"],
    }
    for name, command in readers.items():
        cluster.start(name, *command)
    for name in readers:
        until(
            lambda name=name: "block 9000 was requested" in cluster.log(name), 20, f"{name} says so"
        )
        cluster.stop(name)
