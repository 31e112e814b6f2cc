"""tests/system/test_cut.py -- links are cut, delayed and healed while all nodes run.

The leader of `raft` is cut off under load. The majority must go on. The old
leader must step down, and refuse confirmed reads. After the links were healed,
all nodes must have one ledger with every acknowledged transaction. In another
test, each node has three neighbours at most.
"""

# test: ci

import os
import time

import zmq

import pyclient
from cluster import LONG, SCRIPT, Cluster, finals, memory_kb, run, until, wait_finals

RATE = 50 if LONG else 15
GONE = "lost the connection to"  # log message for a dead connection that was closed


def ask_confirmed(cluster, name):
    """Request a confirmed head from a node. Return its hash, or the text
    of the refusal."""
    node = next(n for n in cluster.json["nodes"] if n["name"] == name)
    context = zmq.Context()
    identity = pyclient.Identity(bytes.fromhex(cluster.json["network"]), os.urandom(32))
    link = pyclient.Link(context, identity, node["request"], bytes.fromhex(node["key"]))
    try:
        return link.ask("head_query", chain=0, fresh=1)[1]["hash"]
    except pyclient.Refused as refused:
        return str(refused)
    finally:
        context.destroy(0)


def test_leader_is_cut_off():
    with Cluster(nodes=5, chaos=True) as cluster:
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            old = cluster.wait_leader()
            cluster.script("cut", old, "all")
            new = until(
                lambda: next(
                    (
                        node["name"]
                        for node in cluster.status()["nodes"]
                        if node["name"] != old and node["role"] == "leader"
                    ),
                    None,
                ),
                20,
                "a new leader",
            )
            wait_finals(watched, RATE)
            answer = ask_confirmed(cluster, old)
            assert "behind" in answer, answer
            until(
                lambda: [
                    node
                    for node in [cluster.node(old)]
                    if node["up"] and node["peers"] == 0 and node["role"] != "leader"
                ],
                20,
                "the old leader hears nobody, and leads nobody",
            )
            cuts = cluster.cuts()
            assert len(cuts) == 4 and all(old in pair for pair in cuts), cuts
            before = memory_kb(cluster.pid(new))
            until(lambda: GONE in cluster.log(new), 30, "the dead link is given up")
            wait_finals(watched, RATE)
            after = memory_kb(cluster.pid(new))
            assert after < before + 32768, f"{before} KiB, then {after}"
            cluster.script("heal")
            healed = time.monotonic()
            until(
                lambda: all(n["peers"] == 4 for n in cluster.status()["nodes"]),
                20,
                "everybody hears everybody",
            )
            whole = time.monotonic() - healed
            wait_finals(watched, RATE)
        final = finals(watched)
        cluster.wait_agreement()
        cluster.expect_all([row for _, row in final])
        print(
            f"{len(final)} final, none lost; {whole:.1f} s until all are heard again; "
            f"{before} -> {after} KiB"
        )


def test_status_gives_an_election_time():
    with Cluster(nodes=3) as cluster:
        for node in cluster.json["nodes"]:
            cluster.set_conf(node["name"], "election = 60000")
        cluster.script("restart", "all")

        def seconds_to_verdict():
            begun = time.monotonic()
            _, out, _ = cluster.try_script("status")
            return "but no node leads" in out and time.monotonic() - begun

        assert until(seconds_to_verdict, 15, "a quorum without a leader") >= 6


def test_three_neighbours():
    """No node is without a link, and `heal` brings all links back."""
    with Cluster(nodes=7, topology="mesh", chaos=True) as cluster:
        cluster.wait_leader()
        cluster.script("cut", "--neighbours", 3, "--seed", 7)
        until(
            lambda: all(1 <= n["peers"] <= 3 for n in cluster.status()["nodes"]),
            20,
            "three neighbours at most",
        )
        cuts = cluster.cuts()
        cut_off = [sum(n["name"] in pair for pair in cuts) for n in cluster.json["nodes"]]
        assert all(3 <= count <= 5 for count in cut_off), cuts
        cluster.script("heal")
        until(
            lambda: all(n["peers"] == 6 for n in cluster.status()["nodes"]),
            20,
            "everybody hears everybody",
        )
        assert cluster.cuts() == []
        cluster.wallet("alice", "reserve --port naha --pad A --from +9h")
        cluster.wait_agreement()


def test_slow_link():
    with Cluster(nodes=3, chaos=True) as cluster:
        names = [n["name"] for n in cluster.json["nodes"]]
        cluster.script("delay", names[1], names[0], 30)
        cluster.script("delay", names[0], names[1], 60)
        code, out, err = cluster.try_script("status")
        assert code == 1 and "60 ms" in out and "30 ms" not in out and "heal" in err, out + err
        cluster.wallet("alice", "reserve --port naha --pad A --from +9h")


def test_wrong_words():
    def expect_output(code, words, *arguments):
        got, out, err = run(SCRIPT, *arguments)
        assert got == code and all(w in out + err for w in words), f"{arguments}: {got} {out}{err}"

    with Cluster(nodes=3, chaos=True) as cluster:
        one, other = (n["name"] for n in cluster.json["nodes"][:2])
        at = ["--dir", cluster.dir]
        expect_output(2, ["two names"], "cut", one, *at)
        expect_output(2, ["two names"], "cut", one, other, one, *at)
        expect_output(2, ["two names"], "cut", "all", *at)
        expect_output(2, ["unknown name 'all'"], "cut", "all", one, *at)
        expect_output(2, ["nobody", one], "cut", one, "nobody", *at)
        expect_output(2, ["itself"], "cut", one, one, *at)
        expect_output(2, ["everything"], "heal", one, *at)
        expect_output(2, ["from 2 to 15"], "cut", "--neighbours", "1", *at)
        expect_output(2, ["from 1 to 10000"], "delay", one, other, "x", *at)
        expect_output(2, ["milliseconds"], "delay", one, other, *at)
        cluster.script("kill", "relay")
        expect_output(1, ["relay"], "cut", one, other, *at)
    with Cluster(nodes=2) as cluster:
        one, other = (n["name"] for n in cluster.json["nodes"])
        expect_output(1, ["--chaos"], "cut", one, other, "--dir", cluster.dir)
