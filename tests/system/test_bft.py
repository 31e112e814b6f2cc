"""tests/system/test_bft.py -- four nodes vote on every block, and one may fail.

While one node is dead, the other three go on (unit_bft_network counts their
timeouts). After all nodes were killed, they continue the same ledger, and none takes
its own earlier votes for a lost disk. A wallet that has only the genesis accepts
the certificates. A node that signs two votes in one round loses its weight.
"""

# test: ci

import json

from cluster import LONG, Cluster, finals, until, wait_finals
from member import Member
from pyclient import pack, signed_bytes

BFT = 2  # number of the chain
RATE = 50 if LONG else 15


def test_one_node_fails():
    with Cluster(nodes=4, engine="bft", max_faulty=1) as cluster:
        name = cluster.json["nodes"][1]["name"]
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            cluster.script("kill", name)
            wait_finals(watched, 4 * RATE)
            cluster.script("restart", name)
            wait_finals(watched, RATE)
        cluster.script("kill", "all")
        cluster.script("restart", "all")
        cluster.wait_agreement()
        with cluster.traffic(RATE) as again:
            wait_finals(again, RATE)
        rows = [row for _, row in finals(watched) + finals(again)]
        cluster.expect_all(rows)
        cluster.wait_agreement()
        for node in cluster.status()["nodes"]:
            assert node["role"] == "voter", f"{node['name']} {node['role']}"
        print(f"{len(rows)} final, none lost")


def test_one_node_votes_twice():
    with Cluster(nodes=4, engine="bft", max_faulty=1) as cluster:
        honest, byzantine = (node["name"] for node in cluster.json["nodes"][:2])
        cluster.script("kill", byzantine)
        member = Member(cluster, byzantine)
        member.connect(honest)

        def vote_twice(height):
            for block in (b"a", b"b"):
                vote = pack(
                    "vote_statement",
                    chain=BFT,
                    round=1,
                    hash=32 * block,
                    state_root=bytes(32),
                    height=height,
                )
                signature = member.identity.secret.sign(
                    signed_bytes("prevote", member.identity.network, vote)
                ).signature
                member.sockets[honest].send(
                    member.identity.envelope(
                        "prevote",
                        pack("prevote", body=vote, signature=signature, signer=member.identity.key),
                    )
                )

        def is_convicted():  # status ends with an alarm, because of the evidence
            status = json.loads(cluster.try_script("status", "--json")[1])
            # A new network makes a few blocks, and a vote for a decided height is dropped.
            for node in status["nodes"]:
                if node["name"] == honest and node["chains"]:
                    vote_twice(node["chains"][0]["final_height"] + 1)
            return status["final"]["voters"] == 3

        until(is_convicted, 20, "three votes are left")
