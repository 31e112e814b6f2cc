"""tests/attack/test_beside_attackers.py -- an honest operator reserves pads while
enrolled parties flood all nodes.

An operator and the controller of a port send cheap operations, and then those
that cost the most work. No node may admit more than the rate limit, and each of
bob's reservations must be final.
"""

# test: ci

import pytest

import node_floods as floods
from cluster import until
from member import Member


@pytest.mark.parametrize("flood", [floods.operator, floods.controller])
def test_cheap_operations(cluster, flood):
    floods.expect_limited(cluster, cluster.json["nodes"], *flood())


def test_costly_operations(cluster):
    floods.set_costly_rules(cluster)
    for flood in floods.costly_requests, floods.new_rules:
        floods.expect_limited(cluster, cluster.json["nodes"], *flood())


def test_a_member_forges_signatures(cluster):
    """The leader verifies 100 of them, and then ignores the member."""
    leader = cluster.wait_leader()
    name = next(node["name"] for node in cluster.json["nodes"][1:] if node["name"] != leader)
    cluster.script("kill", name)
    member = Member(cluster, name)
    member.connect(leader)

    def is_ignored():
        floods.forward_forged(cluster, member, leader)
        return f"{name} has sent 100 transactions with invalid signatures" in cluster.log(leader)

    floods.bob_books_beside(cluster, lambda: until(is_ignored, 20, "the member is ignored"))
