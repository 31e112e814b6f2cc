"""tests/attack/test_censorship.py -- the leader leaves alice's transactions out of
its blocks.

It orders the transactions of all others. Another node must report the leader in
its log, and the nodes must elect a new leader, so that alice gets her slot.
"""

# test: ci

import os

from cluster import DOUBLES, Cluster, until


def lead(cluster, censor):
    """Restart one leader after another, until the censor leads."""
    while True:
        leader = cluster.wait_leader()
        if leader == censor:
            return
        cluster.script("stop", leader)
        cluster.wait_leader(but=leader)
        cluster.script("restart", leader)


def test_a_censored_wallet():
    with Cluster(nodes=3) as cluster:
        censor, *others = [node["name"] for node in cluster.json["nodes"]]
        cluster.prevent_elections()
        cluster.script("stop", censor)
        os.environ["PERCH_VICTIM"] = cluster.public_key("alice")
        cluster.start(
            censor, DOUBLES / "perch-censor", "--config", cluster.dir / f"conf/{censor}.conf"
        )
        lead(cluster, censor)
        seen = {name: len(cluster.log(name)) for name in others}
        row = cluster.wallet("bob", "reserve --port haneda")
        assert row["status"] == "final", row
        assert cluster.wait_leader() == censor, "another one leads already"

        # This network has max-faulty 0. So if the wallet asks the censor while it waits,
        # it believes that no block has the transaction yet, and ends with "unknown".
        _, sent = cluster.try_json("alice", f"reserve --port haneda --node {others[0]}")
        ask = f"status {sent['id']} --node {others[0]}"
        until(lambda: cluster.try_json("alice", ask)[1].get("status") == "final", 60, "her slot")
        assert cluster.leader() != censor, "it leads on"
        until(
            lambda: any(
                "leaves out the transaction" in cluster.log(name)[seen[name] :] for name in others
            ),
            5,
            "an alarm",
        )
