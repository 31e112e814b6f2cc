#!/usr/bin/env python3
"""tests/attack/censorship.py -- the leader leaves alice's transactions out of
its blocks.

It orders the transactions of all others. Another node must report the leader in
its log, and the nodes must elect a new leader, so that alice gets her slot.
"""
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, until  # noqa: E402


def lead(c, censor):
    """Restart one leader after another, until the censor leads."""
    while True:
        leader = c.wait_leader()
        if leader == censor:
            return
        c.script("stop", leader)
        c.wait_leader(but=leader)
        c.script("restart", leader)


def a_censored_wallet():
    with Cluster(nodes=3) as c:
        censor, *others = [node["name"] for node in c.json["nodes"]]
        c.script("stop", censor)
        os.environ["PERCH_VICTIM"] = c.public_key("alice")
        c.start(censor, os.path.join(BIN, "perch-censor"), "--config",
                c.dir + "/conf/%s.conf" % censor)
        lead(c, censor)
        seen = {name: len(c.log(name)) for name in others}
        row = c.wallet("bob", "reserve", "--port", "haneda")
        expect(row["status"] == "final", row)
        expect(c.leader() == censor, "another one leads already")
        row = c.wallet("alice", "reserve", "--port", "haneda", "--node",
                       others[0])
        expect(row["status"] == "final", row)
        expect(c.leader() != censor, "it leads on")
        until(lambda: any(
            "leaves out the transaction" in c.log(name)[seen[name]:]
            for name in others), 5, "an alarm")


if __name__ == "__main__":
    main(a_censored_wallet)
