"""tests/system/test_companies.py -- a company leaves a closed network while its
aircraft flies, and its node is removed.
"""

# test: all needs=extras guards=shared/service/suspensions.c,services/wallet/ledger/suspension.c

import pytest
import zmq

import pyclient
from cluster import Cluster, until
from networks import change_genesis


@pytest.fixture(scope="module")
def closed():
    with Cluster(nodes=3, controllers="sim") as cluster:
        change_genesis(cluster, "observers = anyone", "observers = enrolled")
        for name in "evaluator", "haneda", "kansai":
            cluster.script("restart", name)
        yield cluster


def suspend(cluster, key):
    return cluster.try_json("authority", "set-party --set suspended --party", key)[1]["code"]


def test_its_aircraft_lands(closed):
    alice, kansai = closed.public_key("alice"), closed.public_key("kansai")
    closed.start("fly", *closed.wallet_words("alice", "fly --from haneda --to kansai --flight 60s"))
    closed.wait_rows("haneda", 90, event="order", order="depart")

    assert suspend(closed, kansai) == "airborne"
    assert suspend(closed, alice) == "granted"
    assert closed.wallet("authority", "cancel-all --party", alice, code=1)["code"] == "not_found"

    assert closed.processes["fly"].wait(180) == 0, closed.log("fly")
    del closed.processes["fly"]
    assert closed.log_rows("kansai", event="order", order="land")
    assert suspend(closed, kansai) == "granted"
    until(lambda: "is suspended" in str(closed.try_wallet("alice", "history")), 60, "alice is out")


def test_a_suspended_port_lands_an_aircraft():
    with Cluster(nodes=1, controllers="sim") as cluster:
        change_genesis(cluster, "observers = anyone", "observers = enrolled")
        for name in "evaluator", "haneda", "kansai":
            cluster.script("restart", name)
        seat = cluster.new_wallet("second")
        cluster.wallet("authority", "register authority --name second --approvals 2 --party", seat)
        command = "set-party --set suspended --party", cluster.public_key("kansai")
        assert cluster.wallet("authority", *command, code=1)["code"] == "approvals"

        fly = cluster.wallet_words("alice", "fly --from haneda --to kansai --flight 60s")
        cluster.start("fly", *fly)
        cluster.wait_rows("haneda", 90, event="order", order="depart")
        (proposal,) = cluster.wallet("second", "proposals")["proposals"]
        assert cluster.wallet("second", "approve", proposal["hash"], code=1)["code"] == "airborne"
        assert cluster.wallet("authority", *command, "--force", code=1)["code"] == "approvals"
        cluster.wallet("second", *command, "--force")

        assert cluster.processes["fly"].wait(180) == 0, cluster.log("fly")
        del cluster.processes["fly"]
        assert cluster.log_rows("kansai", event="order", order="land")


def test_its_node_reads_until_it_is_removed(closed):
    stays, _, leaves = closed.json["nodes"]
    identity = pyclient.identity_of(closed, leaves["name"])
    assert suspend(closed, leaves["key"]) == "granted"

    context = zmq.Context()
    try:
        topics = identity.connect(context, zmq.SUB, stays["publish"], bytes.fromhex(stays["key"]))
        refusals = topics.get_monitor_socket(zmq.EVENT_HANDSHAKE_FAILED_AUTH)
        topics.subscribe("status")
        assert topics.poll(pyclient.TIMEOUT_MS)

        closed.wallet(
            "authority", "set-node --role none --name", leaves["name"], "--node-key", leaves["key"]
        )
        assert refusals.poll(60000)
    finally:
        context.destroy(linger=0)
