#!/usr/bin/env python3
"""tests/system/members.py -- a node that is not in the genesis joins a network
under load, and leaves it.

It becomes a learner, fetches the ledger, and becomes a voter whose vote is
needed. The members change one at a time.
"""
import os
import sys
from functools import partial

sys.path.insert(0, sys.path[0] + "/../support")
from joiner import Joiner  # noqa: E402
from member import Member  # noqa: E402
from pyclient import Identity, Link, Refused  # noqa: E402
from signer import Signer  # noqa: E402
import zmq  # noqa: E402
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402

BFT = 2  # number of the chain


def reserve(c, hours):
    made = c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                    "--from", "+%dh" % hours)
    return made["height"]


def is_behind(node):
    try:
        node.link.ask("peers_query", zero=0)
    except Refused as why:
        return str(why).startswith("behind")
    return False


def joins_and_leaves():
    with Cluster(nodes=3, traffic=20) as c:
        fourth = Joiner(c, "fourth")
        answer = fourth.change("learner", wallet="alice", code=1)
        expect(answer["code"] == "role", answer)
        height = fourth.change("learner")["height"]
        until(lambda: fourth.has(height), 20, "the learner has the ledger")
        expect(fourth.status()["role"] == 3, fourth.status())
        height = fourth.change("voter")["height"]
        until(lambda: fourth.has(height), 20, "the voter follows")
        expect(fourth.status()["role"] in (0, 1, 2), fourth.status())
        itself = next(peer for peer in fourth.link.ask("peers_query", zero=0)[
            1]["peers"] if peer["key"].hex() == fourth.key)
        expect([itself[kind] for kind in ("request", "publish", "peer")] ==
               list(fourth.endpoints.values()),
               "its endpoints stay: %s" % itself)
        # Three of four voters are a majority, so the vote of the fourth node is
        # needed while another one is down.
        others = [n["name"] for n in c.json["nodes"]]
        c.script("kill", others[0])
        height = reserve(c, 10)
        until(lambda: fourth.has(height), 20, "the voter goes on")
        c.script("restart", others[0])
        fourth.change("none")
        until(lambda: is_behind(fourth), 20, "it sends clients elsewhere")
        until(lambda: c.processes["fourth"].poll() == 0, 20,
              "it stops by itself")
        c.script("kill", others[1])  # two of three are a majority
        reserve(c, 12)
        c.script("restart", others[1])
        c.script("stop", "traffic")
        c.wait_agreement()
        fourth.close()


def endpoints_stay():
    """A change of a node's role must keep its address in the ledger, although
    the nodes reach each other through relays with other addresses. The first
    node is cut off, so the wallet has to ask another one which nodes are up."""
    with Cluster(nodes=3, chaos=True) as c:
        first, node, _ = c.json["nodes"]
        c.wait_agreement()
        c.script("cut", first["name"], "all")
        until(lambda: c.node(first["name"])["peers"] == 0, 20, "it is cut off")
        c.wallet("authority", "set-node", "--name", node["name"],
                 "--node-key", node["key"], "--role", "voter")
        context = zmq.Context()
        link = Link(context, Identity(bytes.fromhex(c.json["network"]),
                                      os.urandom(32)),
                    node["request"], bytes.fromhex(node["key"]))
        rows = {p["name"]: p["peer"]
                for p in link.ask("peers_query", zero=0)[1]["peers"]}
        expect(rows == {n["name"]: "tcp://127.0.0.1:%d" % (
            int(n["request"].rsplit(":", 1)[1]) + 2)
            for n in c.json["nodes"]}, rows)
        context.destroy(0)


def a_byzantine_node_names_no_address():
    with Cluster(nodes=4, max_faulty=1) as c:
        node = c.json["nodes"][1]
        words = [os.path.join(BIN, "perch-wallet"), "set-node", "--config",
                 c.wallet_conf("authority"), "--name", node["name"],
                 "--node-key", node["key"], "--role", "voter"]
        code, _, err = run(*words)
        expect(code == 2 and "give all three" in err, "%d %s" % (code, err))
        code, _, err = run(*words, "--request", node["request"], "--publish",
                           node["publish"], "--peer", node["request"])
        expect(code == 0, err)


def would_stop_the_network():
    """The wallet does not send a change that would stop the network, because
    nobody could take it back."""
    with Cluster(nodes=3) as c:
        first, second, _ = (n["name"] for n in c.json["nodes"])

        def refused(change, words):
            answer = change("--timeout", "2s", code=1)
            expect(answer["code"] == "not_ready" and words in answer["text"],
                   answer)

        code, _, err = run(os.path.join(BIN, "perch-wallet"), "set-node",
                           "--config", c.wallet_conf("authority"), "--name",
                           "x!", "--node-key", c.public_key(first), "--role",
                           "none")
        expect(code == 2 and "1 to 32 letters" in err, err)
        fourth = Joiner(c, "fourth")
        refused(partial(fourth.change, "voter"), "no node has this key")
        code, _, err = run(os.path.join(BIN, "perch-wallet"), "set-node",
                           "--config", c.wallet_conf("authority"), "--name",
                           "fourth", "--node-key", fourth.key, "--role",
                           "learner", "--peer", fourth.endpoints["listen"])
        expect(code == 2 and "--request --publish: missing" in err, err)
        fourth.stop()
        fourth.change("learner")
        refused(partial(fourth.change, "voter"), "not up")
        answer = c.wallet("authority", "set-weight", second, "2", code=1)
        expect(answer["receipts"][0]["code"] == "one_vote", answer)
        c.script("kill", first)
        refused(partial(c.wallet, "authority", "set-weight", first, "9"),
                "2 of 11 votes")
        refused(partial(c.wallet, "authority", "set-node", "--name", second,
                        "--node-key", c.public_key(second), "--role", "none"),
                "1 of 2 votes")
        # The node that is down can be removed. The new node takes its place
        # once it is up.
        c.wallet("authority", "set-node", "--name", first, "--node-key",
                 c.public_key(first), "--role", "none")
        fourth.start()
        fourth.change("voter")
        reserve(c, 10)
        fourth.stop()
        fourth.close()


def votes_have_weights():
    """Two of five nodes go on if their votes have enough weight. A node that
    has signed twice loses its weight."""
    with Cluster(nodes=5, engine="bft") as c:
        heavy, other, *rest = (n["name"] for n in c.json["nodes"])
        c.wallet("authority", "set-weight", heavy, "4")
        for name in rest:
            c.script("kill", name)
        until(lambda: c.status()["final"] == {
            "signatures_needed": 5, "voters": 8, "voters_up": 5}, 20,
            "the votes of the two nodes that are up")
        reserve(c, 1)
        c.script("restart", "all")
        signer = Signer(c, other, BFT)
        proof = Member(c, heavy).double_signing(BFT)
        expect([signer.do("op_slash", evidence=proof)[0] for _ in range(2)] ==
               ["granted", "evidence"], "the proof counts once")
        signer.close()
        c.script("kill", heavy)
        reserve(c, 2)


if __name__ == "__main__":
    main(joins_and_leaves, endpoints_stay, a_byzantine_node_names_no_address,
         would_stop_the_network, votes_have_weights)
