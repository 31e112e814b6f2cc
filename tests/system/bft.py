#!/usr/bin/env python3
"""tests/system/bft.py -- four nodes vote on every block, and one may fail.

While one node is dead, the other three go on, without a timeout for each of its
turns. After all nodes were killed, they continue the same ledger, and none takes
its own earlier votes for a lost disk. A wallet that has only the genesis accepts
the certificates. A node that signs two votes in one round loses its weight.
"""
import json
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from member import Member  # noqa: E402
from pyclient import pack, signed_bytes  # noqa: E402
from cluster import LONG, SANITIZED, Cluster, expect, finals, main  # noqa: E402
from cluster import until, wait_finals  # noqa: E402

BFT = 2  # number of the chain
RATE = 50 if LONG else 15
GAP_S = 10 if SANITIZED else 3


def one_node_fails():
    with Cluster(nodes=4, engine="bft", max_faulty=1) as c:
        name = c.json["nodes"][1]["name"]
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            killed = time.monotonic()
            c.script("kill", name)
            wait_finals(watched, 4 * RATE)
            times = [killed, *(at for at, _ in finals(watched) if at > killed)]
            gap = max(b - a for a, b in zip(times, times[1:]))
            expect(gap < GAP_S, "%.1f s without a final answer" % gap)
            c.script("restart", name)
            wait_finals(watched, RATE)
        c.script("kill", "all")
        c.script("restart", "all")
        c.wait_agreement()
        with c.traffic(RATE) as again:
            wait_finals(again, RATE)
        rows = [row for _, row in finals(watched) + finals(again)]
        c.expect_all(rows)
        c.wait_agreement()
        for node in c.status()["nodes"]:
            expect(node["role"] == "voter", "%s %s" % (
                node["name"], node["role"]))
        print("%d final, none lost; %.2f s without one" % (len(rows), gap))


def one_node_votes_twice():
    with Cluster(nodes=4, engine="bft", max_faulty=1) as c:
        honest, byzantine = (node["name"] for node in c.json["nodes"][:2])
        c.script("kill", byzantine)
        member = Member(c, byzantine)
        member.connect(honest)
        for block in (b"a", b"b"):
            vote = pack("vote_statement", chain=BFT, round=1, hash=32 *
                        block, state_root=bytes(32),
                        height=c.chains(honest)[0]["final_height"] + 1)
            signature = member.identity.secret.sign(signed_bytes(
                "prevote", member.identity.network, vote)).signature
            member.sockets[honest].send(member.identity.envelope(
                "prevote", pack("prevote", body=vote, signature=signature,
                                    signer=member.identity.key)))

        def votes():  # status ends with an alarm, because of the evidence
            _, out, _ = c.try_script("status", "--json")
            return json.loads(out)["final"]["voters"]
        until(lambda: votes() == 3, 20, "three votes are left")


if __name__ == "__main__":
    main(one_node_fails, one_node_votes_twice)
