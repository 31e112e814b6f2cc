"""tests/system/test_members.py -- a node that is not in the genesis joins a network
under load, and leaves it.

It becomes a learner, fetches the ledger, and becomes a voter whose vote is
needed. The members change one at a time.
"""

# test: ci seconds=90

import os
import re
import shutil
from functools import partial
from pathlib import Path

import zmq

from cluster import BIN, Cluster, run, until
from joiner import Joiner
from member import Member
from pyclient import Identity, Link, Refused
from signer import Signer

BFT = 2  # number of the chain


def reserve(cluster, hours):
    made = cluster.wallet("alice", f"reserve --port naha --pad A --from +{hours}h")
    return made["height"]


def is_behind(node):
    try:
        node.link.ask("peers_query", zero=0)
    except Refused as why:
        return str(why).startswith("behind")
    return False


def test_joins_and_leaves():
    with Cluster(nodes=3, traffic=20) as cluster:
        fourth = Joiner(cluster, "fourth")
        answer = fourth.change("learner", wallet="alice", code=1)
        assert answer["code"] == "role", answer
        height = fourth.change("learner")["height"]
        until(lambda: fourth.has(height), 20, "the learner has the ledger")
        assert fourth.status()["role"] == 3, fourth.status()
        height = fourth.change("voter")["height"]
        until(lambda: fourth.has(height), 20, "the voter follows")
        assert fourth.status()["role"] in (0, 1, 2), fourth.status()
        itself = next(
            peer
            for peer in fourth.link.ask("peers_query", zero=0)[1]["peers"]
            if peer["key"].hex() == fourth.key
        )
        assert [itself[kind] for kind in ("request", "publish", "peer")] == list(
            fourth.endpoints.values()
        ), f"its endpoints stay: {itself}"
        # Three of four voters are a majority, so the vote of the fourth node is
        # needed while another one is down.
        others = [n["name"] for n in cluster.json["nodes"]]
        cluster.script("kill", others[0])
        height = reserve(cluster, 10)
        until(lambda: fourth.has(height), 20, "the voter goes on")
        cluster.script("restart", others[0])
        fourth.change("none")
        until(lambda: is_behind(fourth), 20, "it sends clients elsewhere")
        until(lambda: cluster.processes["fourth"].poll() == 0, 20, "it stops by itself")
        cluster.script("kill", others[1])  # two of three are a majority
        reserve(cluster, 12)
        cluster.script("restart", others[1])
        cluster.script("stop", "traffic")
        cluster.wait_agreement()
        fourth.close()


def test_endpoints_stay():
    """A change of a node's role must keep its address in the ledger, although
    the nodes reach each other through relays with other addresses. The first
    node is cut off, so the wallet has to ask another one which nodes are up."""
    with Cluster(nodes=3, chaos=True) as cluster:
        first, node, _ = cluster.json["nodes"]
        cluster.wait_agreement()
        cluster.script("cut", first["name"], "all")
        until(lambda: cluster.node(first["name"])["peers"] == 0, 20, "it is cut off")
        cluster.wallet(
            "authority",
            "set-node --name",
            node["name"],
            "--node-key",
            node["key"],
            "--role",
            "voter",
        )
        context = zmq.Context()
        link = Link(
            context,
            Identity(bytes.fromhex(cluster.json["network"]), os.urandom(32)),
            node["request"],
            bytes.fromhex(node["key"]),
        )
        rows = {p["name"]: p["peer"] for p in link.ask("peers_query", zero=0)[1]["peers"]}
        assert rows == {
            node["name"]: f"tcp://127.0.0.1:{int(node['request'].rsplit(':', 1)[1]) + 2}"
            for node in cluster.json["nodes"]
        }
        context.destroy(0)


def test_status_after_a_move():
    """The observer has only the genesis, with the node's old addresses."""
    with Cluster(nodes=3) as cluster:
        _, other, moved = (node["name"] for node in cluster.json["nodes"])
        genesis = shutil.copy(cluster.json["genesis"], cluster.base)
        cluster.wait_agreement()
        base = cluster.free_ports(3)
        request, publish, peer = (f"tcp://127.0.0.1:{base + i}" for i in range(3))
        cluster.wallet(
            "authority",
            f"set-node --name {moved} --node-key {cluster.public_key(moved)} --role voter",
            *("--request", request, "--publish", publish, "--peer", peer),
        )
        cluster.script("stop", moved)
        cluster.start(
            *("moved", BIN / "perch-node", "--config", cluster.conf(moved)),
            *("--request", request, "--publish", publish, "--listen", peer),
        )

        def first_status():
            Path(genesis + ".members").unlink(missing_ok=True)
            return run(BIN / "perch-observer", "--status", "--genesis", genesis)[1]

        until(lambda: re.search(f"{moved} +(follower|leader)", first_status()), 30, "it is up")
        cluster.stop("moved")
        cluster.script("kill", other)
        until(lambda: "2 voters are missing: nothing" in first_status(), 30, "the third is alone")


def test_a_byzantine_node_names_no_address():
    with Cluster(nodes=4, max_faulty=1) as cluster:
        node = cluster.json["nodes"][1]
        words = [
            BIN / "perch-wallet",
            "set-node",
            "--config",
            cluster.wallet_conf("authority"),
            "--name",
            node["name"],
            "--node-key",
            node["key"],
            "--role",
            "voter",
        ]
        code, _, err = run(*words)
        assert code == 2 and "give all three" in err, f"{code} {err}"
        code, _, err = run(
            *words,
            "--request",
            node["request"],
            "--publish",
            node["publish"],
            "--peer",
            node["request"],
        )
        assert code == 0, err


def test_would_stop_the_network():
    """The wallet does not send a change that would stop the network, because
    nobody could take it back."""
    with Cluster(nodes=3) as cluster:
        first, second, third = (n["name"] for n in cluster.json["nodes"])

        def refused(change, words):
            answer = change("--timeout", "2s", code=1)
            assert answer["code"] == "not_ready" and words in answer["text"], answer

        code, _, err = run(
            BIN / "perch-wallet",
            "set-node",
            "--config",
            cluster.wallet_conf("authority"),
            "--name",
            "x!",
            "--node-key",
            cluster.public_key(first),
            "--role",
            "none",
        )
        assert code == 2 and "1 to 32 letters" in err, err
        fourth = Joiner(cluster, "fourth")
        refused(partial(fourth.change, "voter"), "no node has this key")
        code, _, err = run(
            BIN / "perch-wallet",
            "set-node",
            "--config",
            cluster.wallet_conf("authority"),
            "--name",
            "fourth",
            "--node-key",
            fourth.key,
            "--role",
            "learner",
            "--peer",
            fourth.endpoints["listen"],
        )
        assert code == 2 and "--request --publish: missing" in err, err
        fourth.stop()
        fourth.change("learner")
        refused(partial(fourth.change, "voter"), "not up")
        answer = cluster.wallet("authority", "set-weight", second, "2", code=1)
        assert answer["receipts"][0]["code"] == "one_vote", answer
        cluster.script("kill", first)
        lost = f"lost the connection to {first}"
        until(lambda: lost in cluster.log(second) and lost in cluster.log(third), 10, lost)
        refused(partial(cluster.wallet, "authority", "set-weight", first, "9"), "2 of 11 votes")
        refused(
            partial(
                cluster.wallet,
                "authority",
                "set-node",
                "--name",
                second,
                "--node-key",
                cluster.public_key(second),
                "--role",
                "none",
            ),
            "1 of 2 votes",
        )
        # The node that is down can be removed. The new node takes its place
        # once it is up.
        cluster.wallet(
            "authority",
            "set-node --name",
            first,
            "--node-key",
            cluster.public_key(first),
            "--role",
            "none",
        )
        fourth.start()
        fourth.change("voter")
        reserve(cluster, 10)
        fourth.stop()
        fourth.close()


def test_votes_have_weights():
    """Two of five nodes go on if their votes have enough weight. A node that
    has signed twice loses its weight."""
    with Cluster(nodes=5, engine="bft") as cluster:
        heavy, other, *rest = (n["name"] for n in cluster.json["nodes"])
        cluster.wallet("authority", "set-weight", heavy, "4")
        for name in rest:
            cluster.script("kill", name)
        until(
            lambda: (
                cluster.status()["final"] == {"signatures_needed": 5, "voters": 8, "voters_up": 5}
            ),
            20,
            "the votes of the two nodes that are up",
        )
        reserve(cluster, 1)
        cluster.script("restart", "all")
        signer = Signer(cluster, other, BFT)
        proof = Member(cluster, heavy).double_signing(BFT)
        assert [signer.do("op_slash", evidence=proof)[0] for _ in range(2)] == [
            "granted",
            "evidence",
        ], "the proof counts once"
        signer.close()
        cluster.script("kill", heavy)
        reserve(cluster, 2)
