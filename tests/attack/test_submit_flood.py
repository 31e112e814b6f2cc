"""tests/attack/test_submit_flood.py -- an enrolled operator floods a node with valid
transactions.

Alice asks the node to write each small one to its disk. The node must confirm
that, or answer `busy` with the time after which she may retry: that depends on
the speed of the disk. Her large transactions must stay within the rate limit.
Every node must survive, and bob must still get his reservations.
"""

# test: ci sanitized

import msgpack
import pytest

import node_floods as floods
import pyclient
from cluster import LONG, processes

TRANSACTIONS = 8000 if LONG else 480


def flood_the_disk(link, is_joined):
    """Submit each transaction twice: the node has to check again whether it is on
    disk. Joined transactions share a signature and a message."""
    alice, requests = link.identity, []
    groups = [
        [alice.tx([floods.reservation(300000)], valid_ms=240000) for _ in range(floods.BUNDLE_MAX)]
        for _ in range(TRANSACTIONS // floods.BUNDLE_MAX)
    ]
    for group in 2 * groups:
        if is_joined:
            txs = alice.join([body for _, body, _ in group])
            requests += link.send_bundle(
                [floods.submission(alice, tx, floods.RECEIVED) for tx in txs]
            )
        else:
            requests += [
                link.send("submit", pyclient.pack("submit", chain=0, wait=floods.RECEIVED, tx=tx))
                for _, _, tx in group
            ]

    answers = [floods.outcome(link, request) for request in requests]
    assert {word for word, _ in answers} - {"busy"} == {"tx_status"}
    delays = {msgpack.unpackb(fields["details"]) for word, fields in answers if word == "busy"}
    assert 0 not in delays, "busy, but not until when"


@pytest.mark.parametrize("is_joined", [False, True], ids=["single", "joined"])
def test_operator_floods(cluster, is_joined):
    before, node = processes(f"{cluster.dir}/conf/"), cluster.json["nodes"][0]
    link = floods.link_to(node, pyclient.identity_of(cluster, "alice"))
    floods.bob_books_beside(cluster, lambda: flood_the_disk(link, is_joined))
    link.close()

    floods.expect_limited(cluster, [node], "alice", [floods.reservation(300000)], is_joined)
    assert processes(f"{cluster.dir}/conf/") == before, "a node died"
