"""tests/system/test_two_chains.py -- two engines side by side in the same processes.

A transaction is signed once, and is on both chains, exactly once on each.
Requests and answers name their chain. A killed node comes back with both
chains.
"""

# test: ci seconds=150 needs=web

import os
import urllib.error
import urllib.request
from shlex import split

from cluster import BIN, Cluster, run, until

COUNT = 12
QUICK = {"engine": "compare", "interval": "500ms", "bits": "1f010000"}


def chains(cluster, name):
    """Return a node's chains, {"main": ..., "side": ...}."""
    return {c["chain"]: c for c in cluster.chains(name)}


def on_chain(cluster, chain, made):
    """Wait until these transactions are final on a chain. Return {id: height}
    of all transactions that a wallet reads there."""
    found = {}
    with cluster.lines("bob", "watch --height 1 --chain", chain) as watched:

        def all_there():
            found.clear()
            for row in [row for _, row in watched.rows if "id" in row]:
                assert row["id"] not in found, f"twice: {row}"
                found[row["id"]] = row["height"]
            return made <= set(found)

        until(all_there, 120, f"all of them final on {chain}")
    return found


def test_both_chains():
    with Cluster(nodes=3, **QUICK) as cluster:
        made = {
            cluster.wallet("alice", f"reserve --port naha --from +{60 + 10 * i}m")["id"]
            for i in range(COUNT)
        }
        raft, pow_ = (on_chain(cluster, chain, made) for chain in ("main", "side"))
        # Each chain also has the nodes' own signals.
        assert set(raft) & set(pow_) == made, f"{raft} {pow_}"
        for name in (node["name"] for node in cluster.json["nodes"]):
            assert [(each["chain"], each["engine"]) for each in cluster.chains(name)] == [
                ("main", "raft"),
                ("side", "pow"),
            ], cluster.status()
            assert sorted(os.listdir(cluster.dir / "data" / name)) == ["main", "side"], (
                "each chain has a directory"
            )
        some = sorted(made)[0]
        assert cluster.wallet("alice", "status", some)["chain"] == "main", "default"
        for chain, seen in (("main", raft), ("side", pow_)):
            row = cluster.wallet("alice", "status", some, "--chain", chain)
            assert row["chain"] == chain, row
            assert row["height"] == seen[some], row
        comes_back(cluster, made)
        an_evaluator_keeps_its_chain(cluster)
        if (BIN / "perch-web").exists():
            the_desk_keeps_to_the_first_chain(cluster)


def an_evaluator_keeps_its_chain(cluster):
    """The state of one chain must not be served as that of the other."""
    cluster.script("stop", "evaluator")
    code, _, err = run(
        BIN / "perch-evaluator", "--config", cluster.dir / "conf/evaluator.conf", "--chain", "side"
    )
    assert code == 1 and "state of another chain" in err, (code, err)
    cluster.script("restart", "evaluator")
    until(lambda: "resuming from height" in cluster.log("evaluator"), 30, "its state is kept")


def the_desk_keeps_to_the_first_chain(cluster):
    """It could book on the other one, but never say so."""

    def answer():
        try:
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                f"http://{address}/verifier.wasm", timeout=30
            ).close()
        except urllib.error.HTTPError as refusal:
            return refusal.read()
        except OSError:
            return None
        return b"the file"

    address = f"127.0.0.1:{cluster.free_ports(1)}"
    cluster.start(
        "web",
        BIN / "perch-web",
        "--genesis",
        cluster.json["genesis"],
        *split(f"--listen {address} --chain side"),
    )
    assert b"without --chain" in until(answer, 20, "perch-web answers"), "a desk"


def comes_back(cluster, made):
    """Kill a node and restart it. Both of its chains must go on."""
    name = cluster.follower()
    before = chains(cluster, name)
    cluster.script("kill", name)
    cluster.script("restart", name)

    def goes_on():
        now = chains(cluster, name)
        return (
            len(now) == 2
            and now["main"]["final_height"] >= before["main"]["final_height"]
            and now["side"]["final_height"] > before["side"]["final_height"]
        )

    until(goes_on, 60, f"{name} with both chains: {before}")
    made.add(cluster.wallet("alice", "reserve --port naha --from +6h")["id"])
    on_chain(cluster, "side", made)


def test_the_leader_does_not_mine():
    with Cluster(nodes=3, **QUICK) as cluster:

        def one_leads():
            """True if only the leader does not mine. All rates are of one
            moment, because the leader may change."""
            rates = [
                (node["role"] == "leader", node["chains"][1]["numbers"].get("hash_rate", 0))
                for node in cluster.status()["nodes"]
                if node["chains"][1:]
            ]
            return sorted((leads, rate > 0) for leads, rate in rates) == [
                (False, True),
                (False, True),
                (True, False),
            ]

        until(one_leads, 30, "two miners")
