"""tests/system/test_replaced.py -- every node of the genesis is replaced, one after
another.

Wallets, the evaluator and the observer must follow. So must a node that joins
when no node of the genesis is left, and a node that was down meanwhile.
PERCH_LONG=1 repeats this with miners.
"""

# test: all seconds=190 guards=services/node,shared/client,shared/contract/governance

import shutil

import pytest

from cluster import LONG, Cluster, finals, print_gap, processes, until
from joiner import Joiner
from pyclient import Refused
from resets import add

KEPT = 20  # setting keep-blocks: blocks that a node keeps in its log


def reserve(cluster, minutes):
    return cluster.wallet("alice", f"reserve --port naha --pad A --from +{minutes}m --for 5m")


def remove(cluster, node):
    cluster.wallet(
        "authority", "set-node --name", node["name"], "--node-key", node["key"], "--role", "none"
    )


def is_running(cluster, name):
    return any(f"/{name}.conf" in line for line in processes(cluster.dir).values())


def proves(node, chain):
    """True if a node can prove all changes of the members. It refuses that
    while it lacks one."""
    try:
        node.link.ask("change_query", chain=chain, after=0)
    except Refused:
        return False
    return True


def replace_all(cluster):
    """Replace the nodes of the genesis, one after another. Return
    the new ones."""
    fresh = []
    for i, old in enumerate(cluster.json["nodes"]):
        # The new node has only the genesis, as on a machine of its own.
        node = Joiner(cluster, f"fresh_{i}", files=[""])
        node.change("learner")
        node.change("voter")
        remove(cluster, old)
        until(
            lambda name=old["name"]: not is_running(cluster, name),
            20,
            "a node that was removed stops",
        )
        fresh.append(node)
    return fresh


def every_node(chain, members, rate, **options):
    with Cluster(nodes=3, **options) as cluster:
        with cluster.traffic(rate) as watched:
            until(lambda: finals(watched), 60, "a final answer")
            fresh = replace_all(cluster)
        print_gap(watched)
        there = cluster.ledger(max(row["height"] for _, row in finals(watched)))
        assert all(row["id"] in there for _, row in finals(watched)), "what was final is gone"
        names = [n["name"] for n in cluster.status()["nodes"] if n["up"]]
        assert names == [n.name for n in fresh]
        for node in fresh:
            until(lambda node=node: proves(node, chain), 30, f"{node.name} proves the changes")
        # A clearance can be verified without a node.
        made = reserve(cluster, 20000)  # later than all other reservations
        file = cluster.base / "clearance"
        cluster.wallet("alice", f"clearance {made['id']} --reservation --out", file)
        cluster.wallet("alice", "verify", file, "--reservation", "--at", "+20001m")
        # The nodes that signed the first blocks are gone, but all blocks can
        # still be verified.
        assert made["id"] in cluster.ledger(made["height"]), "it is in the ledger"
        # No node of the genesis is left to connect to. The file GENESIS.members
        # lists the new ones.
        last = Joiner(cluster, "last", files=["", members])
        height = last.change("learner")["height"]
        until(lambda: last.has(height), 30, "the last one has the ledger")
        for node in [*fresh, last]:
            node.stop()
            node.close()


def test_down_meanwhile():
    """One node is down while the others are replaced. Then it is removed, also
    while it is down."""
    with Cluster(nodes=3) as cluster:
        cluster.wait_agreement()
        *old, away = cluster.json["nodes"]
        cluster.script("stop", away["name"])
        fresh = []
        for i, node in enumerate(old):
            fresh.append(Joiner(cluster, f"fresh_{i}", files=[""]))
            fresh[i].change("learner")
            fresh[i].change("voter")
            remove(cluster, node)
        until(
            lambda: not any(is_running(cluster, n["name"]) for n in old),
            20,
            "those who were removed stop",
        )
        height = reserve(cluster, 10)["height"]
        cluster.script("restart", away["name"])
        until(
            lambda: cluster.chains(away["name"])[0]["final_height"] >= height,
            30,
            "it follows nodes that it never met",
        )
        cluster.script("stop", away["name"])
        remove(cluster, away)
        reserve(cluster, 30)  # the wallet writes the change to GENESIS.members
        cluster.try_script("restart", away["name"])
        until(
            lambda: (
                "taken this node out" in cluster.log(away["name"])
                and not is_running(cluster, away["name"])
            ),
            20,
            "it stops by itself",
        )
        for node in fresh:
            node.stop()
            node.close()


@pytest.mark.parametrize("engine", ["raft", "bft"])
def test_added_again(engine):
    """A node is removed, and later added again with an empty disk. It fetches
    a state from the time between, which lacks it, and must go on."""
    with Cluster(nodes=5, engine=engine) as cluster:
        for node in cluster.json["nodes"]:
            cluster.set_conf(node["name"], f"keep-blocks = {KEPT}")
            cluster.script("kill", node["name"])
            cluster.script("restart", node["name"])
        # Nodes that have not connected to it yet would not send it its removal.
        until(lambda: all(n["peers"] == 4 for n in cluster.status()["nodes"]), 20, "all links")
        reserve(cluster, 10000)
        cluster.wait_agreement()
        node = cluster.json["nodes"][-1]
        name = node["name"]
        remove(cluster, node)
        until(lambda: not is_running(cluster, name), 20, "it stops")
        with cluster.traffic(50) as watched:
            until(
                lambda: len({row["height"] for _, row in finals(watched)}) > 3 * KEPT,
                30,
                "enough blocks to let some go",
            )

        shutil.rmtree(cluster.dir / "data" / name)
        before = len(cluster.log(name))
        add(cluster, name, "learner")
        height = reserve(cluster, 20000)["height"]
        cluster.script("restart", name)

        def has_stopped():
            return "taken this node out" in cluster.log(name)[before:]

        def has_ledger():
            return any(chain["final_height"] >= height for chain in cluster.chains(name))

        until(lambda: has_stopped() or has_ledger(), 30, "it has the ledger")
        assert "the state is now that of height" in cluster.log(name)[before:]
        assert not has_stopped()


def test_raft():
    every_node(0, ".members", 50 if LONG else 15)


@pytest.mark.long
def test_mined():
    every_node(1, ".members.1", 2, engine="pow", interval="200ms", bits="1f010000")
