"""tests/system/test_engines.py -- a running network changes its engine.

Clients go on meanwhile, and lose nothing. A node that was down during the
change follows the others, also if the change was made by nodes that were killed
right after it.
"""

# test: ci seconds=90 needs=etcd

import re
from pathlib import Path

import pytest

from cluster import LONG, Cluster, finals, needs_etcd, until, wait_finals
from joiner import Joiner

CHANGES = 100 if LONG else 6
RATE = 50 if LONG else 15
ORDER = ["bft", "etcd", "raft", "etcd", "bft", "raft"]


@pytest.fixture(scope="module", autouse=True)
def etcd_is_installed():
    needs_etcd()


def engines(cluster):
    """Return the engine of each node that is up."""
    return {
        node["chains"][0]["engine"]
        for node in cluster.status()["nodes"]
        if node["up"] and node["chains"]
    }


def dropped(cluster):
    """Return the planned heights of the changes that were dropped."""
    return {
        height
        for node in cluster.json["nodes"]
        for height in re.findall(
            r"after block (\d+), the engine should have changed to \w+", cluster.log(node["name"])
        )
    }


def change(cluster, engine, tries=3):
    """Change the engine. On a busy machine, a node may report its engines
    after the planned block. Then run it again, as the log advises."""
    before = dropped(cluster)
    cluster.wallet("authority", "set-engine", engine)
    until(
        lambda: engines(cluster) == {engine} or dropped(cluster) > before,
        30,
        "all nodes run " + engine,
    )
    if engines(cluster) != {engine}:
        assert tries > 1, f"the change to {engine} is dropped each time"
        print(f"the change to {engine} was dropped")
        change(cluster, engine, tries - 1)


def test_changes():
    with Cluster(nodes=4, engine="raft", etcd="new") as cluster:
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            for i in range(CHANGES):
                change(cluster, ORDER[i % len(ORDER)])
            wait_finals(watched, RATE)
            away = cluster.json["nodes"][2]["name"]
            cluster.script("kill", away)
            change(cluster, "bft")
            wait_finals(watched, RATE)
            cluster.script("restart", away)
            until(
                lambda: cluster.node(away)["up"] and engines(cluster) == {"bft"},
                30,
                "the node that was away follows",
            )
            change(cluster, "raft")
            cluster.script("kill", "all")
            cluster.script("restart", "all")
            wait_finals(watched, RATE)
        rows = [row for _, row in finals(watched)]
        cluster.expect_all(rows)
        cluster.wait_agreement()
        print(f"{CHANGES} changes, {len(rows)} final, none lost")


def test_a_new_node_joins():
    """It begins with the first engine, and cannot run etcd."""
    with Cluster(nodes=3, engine="raft", etcd="new", traffic=RATE) as cluster:
        change(cluster, "bft")
        assert [each["chain"] for each in cluster.chains(cluster.json["nodes"][0]["name"])] == [
            "main"
        ], "the chain keeps its id"
        new = Joiner(cluster, "fourth")
        height = new.change("learner")["height"]
        until(lambda: new.has(height), 20, "the learner has the ledger")
        height = new.change("voter")["height"]
        until(lambda: new.has(height), 20, "the voter follows")
        cluster.wallet("authority", "set-engine etcd")
        last = cluster.chains(cluster.json["nodes"][0]["name"])[0]["height"] + 10
        until(lambda: new.has(last + RATE), 20, "the planned height is over")
        assert engines(cluster) == {"bft"}, f"a node cannot follow: {engines(cluster)}"
        until(
            lambda: "fourth has not reported that it supports that engine" in new.log(),
            20,
            "the log says why",
        )
        change(cluster, "raft")
        until(lambda: new.has(last + 4 * RATE), 20, "the new node goes on")


def test_a_node_lacks_the_setting():
    """It joins after the change to etcd, and says what it needs."""
    with Cluster(nodes=3, engine="raft", etcd="new", traffic=RATE) as cluster:
        change(cluster, "etcd")
        new = Joiner(cluster, "fourth")
        height = new.change("learner")["height"]
        until(lambda: "etcd_not_set" in new.log(), 20, "the log says why")
        assert new.status()["chains"], "the node answers no more"

        new.stop()
        new.set(
            *re.findall(
                "^etcd = .*",
                Path(f"{cluster.dir}/conf/{cluster.json['nodes'][0]['name']}.conf").read_text(),
                re.M,
            )
        )
        new.start()
        until(lambda: new.has(height + RATE), 20, "the node follows")
