#!/usr/bin/env python3
"""tests/system/two_chains.py -- two engines side by side in the same processes.

A transaction is signed once, and is on both chains, exactly once on each.
Requests and answers name their chain. A killed node comes back with both
chains.
"""
import os
import sys
import urllib.error
import urllib.request

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402

COUNT = 12
QUICK = {"engine": "compare", "interval": "500ms", "bits": "1f010000"}


def chains(cluster, name):
    """Return a node's chains, {"main": ..., "side": ...}."""
    return {c["chain"]: c for c in cluster.chains(name)}


def on_chain(cluster, chain, made):
    """Wait until these transactions are final on a chain. Return {id: height}
    of all transactions that a wallet reads there."""
    found = {}
    with cluster.lines("bob", "watch", "--height", 1, "--chain",
                       chain) as watched:
        def all_there():
            found.clear()
            for row in [row for _, row in watched.rows if "id" in row]:
                expect(row["id"] not in found, "twice: %s" % row)
                found[row["id"]] = row["height"]
            return made <= set(found)
        until(all_there, 120, "all of them final on %s" % chain)
    return found


def both_chains():
    with Cluster(nodes=3, **QUICK) as c:
        made = {c.wallet("alice", "reserve", "--port", "naha", "--from",
                         "+%dm" % (60 + 10 * i))["id"] for i in range(COUNT)}
        raft, pow_ = (on_chain(c, chain, made) for chain in ("main", "side"))
        expect(set(raft) == set(pow_), "%s %s" % (raft, pow_))
        for name in (node["name"] for node in c.json["nodes"]):
            expect([(each["chain"], each["engine"]) for each in c.chains(name)]
                   == [("main", "raft"), ("side", "pow")], c.status())
            expect(sorted(os.listdir(os.path.join(c.dir, "data", name))) ==
                   ["main", "side"], "each chain has a directory")
        some = sorted(made)[0]
        expect(c.wallet("alice", "status", some)["chain"] == "main", "default")
        for chain, seen in (("main", raft), ("side", pow_)):
            row = c.wallet("alice", "status", some, "--chain", chain)
            expect(row["chain"] == chain, row)
            expect(row["height"] == seen[some], row)
        comes_back(c, made)
        an_evaluator_keeps_its_chain(c)
        if os.path.exists(os.path.join(BIN, "perch-web")):
            the_desk_keeps_to_the_first_chain(c)


def an_evaluator_keeps_its_chain(c):
    """The state of one chain must not be served as that of the other."""
    c.script("stop", "evaluator")
    code, _, err = run(os.path.join(BIN, "perch-evaluator"), "--config",
                       os.path.join(c.dir, "conf", "evaluator.conf"),
                       "--chain", "side")
    expect(code == 1 and "state of another chain" in err, (code, err))
    c.script("restart", "evaluator")
    until(lambda: "goes on from height" in c.log("evaluator"), 30,
          "its state is kept")


def the_desk_keeps_to_the_first_chain(c):
    """It could book on the other one, but never say so."""
    def answer():
        try:
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                "http://%s/verifier.wasm" % address, timeout=30).close()
        except urllib.error.HTTPError as refusal:
            return refusal.read()
        except OSError:
            return None
        return b"the file"

    address = "127.0.0.1:%d" % c.free_ports(1)
    c.start("web", os.path.join(BIN, "perch-web"), "--genesis", c.json["genesis"],
            "--listen", address, "--chain", "side")
    expect(b"without --chain" in until(answer, 20, "perch-web answers"), "a desk")


def comes_back(c, made):
    """Kill a node and restart it. Both of its chains must go on."""
    name = next(n["name"] for n in c.json["nodes"] if n["name"] != c.leader())
    before = chains(c, name)
    c.script("kill", name)
    c.script("restart", name)

    def goes_on():
        now = chains(c, name)
        return (len(now) == 2 and now["main"]["final_height"] >=
                before["main"]["final_height"] and
                now["side"]["final_height"] > before["side"]["final_height"])
    until(goes_on, 60, "%s with both chains: %s" % (name, before))
    made.add(c.wallet("alice", "reserve", "--port", "naha", "--from",
                      "+6h")["id"])
    on_chain(c, "side", made)


def the_leader_does_not_mine():
    with Cluster(nodes=3, **QUICK) as c:
        def one_leads():
            """True if only the leader does not mine. All rates are of one
            moment, because the leader may change."""
            rates = [(n["role"] == "leader", n["chains"][1]["numbers"].get(
                "hash_rate", 0)) for n in c.status()["nodes"] if n["chains"][1:]]
            return sorted((leads, rate > 0) for leads, rate in rates) == [
                (False, True), (False, True), (True, False)]
        until(one_leads, 30, "two miners")


if __name__ == "__main__":
    main(both_chains, the_leader_does_not_mine)
