"""tests/system/test_session.py -- a wallet reserves a slot, reads its history and
state, and cancels it, first at one node and then at another.

The first prototypes had such a session, and their names of the commands still
work.
"""

# test: ci sanitized leaks threads

import json

from cluster import Cluster, until

SLOT = ["--port", "haneda", "--pad", "A", "--from", "+10h", "--for", "5m"]


def transitions(cluster, reservation):
    """Return the changes of a reservation's state, as (from, to), oldest first.
    The list is empty while the evaluator does not have the reservation yet."""
    code, out, err = cluster.try_wallet("alice", f"history {reservation}")
    assert code in (0, 1), f"history ends with {code}: {out}{err}"
    rows = [json.loads(row) for row in out.splitlines()] if code == 0 else []
    return [(row["from"], row["to"]) for row in rows]


def wait_transitions(cluster, reservation, expected):
    """Wait for these changes, because the evaluator is a moment
    behind the nodes."""
    try:
        until(lambda: transitions(cluster, reservation) == expected, 10, "")
    except AssertionError:
        raise AssertionError(
            f"history: {transitions(cluster, reservation)}, not {expected}"
        ) from None


def session(cluster, node):
    """Reserve a slot at this node, read its history and state, and cancel it.
    Return the transaction's id."""
    at = ["--node", node]
    made = cluster.wallet("alice", "reserve", *SLOT, *at)
    assert (
        made["status"] == "final" and made["result"] == "granted" and made["code"] == "granted"
    ), made
    receipt = made["receipts"][0]
    assert (receipt["port"], receipt["pad"]) == ("haneda", "A"), made
    reservation = receipt["reservation"]
    wait_transitions(cluster, reservation, [("none", "confirmed")])
    state = cluster.wallet("alice", f"status {made['id']}", *at)
    assert (state["status"], state["result"], state["height"]) == (
        "final",
        "granted",
        made["height"],
    ), state
    gone = cluster.wallet("alice", f"cancel {reservation}", *at)
    assert gone["status"] == "final" and gone["result"] == "granted", gone
    assert gone["height"] > made["height"], gone
    wait_transitions(cluster, reservation, [("none", "confirmed"), ("confirmed", "cancelled")])
    again = cluster.wallet("alice", f"cancel {reservation}", *at, code=1)
    assert (
        again["result"] == "refused"
        and again["status"] == "final"
        and again["code"] == "unknown_reservation"
    ), again
    return made["id"]


def both_nodes(topology):
    with Cluster(nodes=5, topology=topology) as cluster:
        first = session(cluster, "the_leader_node")
        session(cluster, "the_blue_sky")
        cluster.wait_agreement()
        # Every node gives the same status of the first.
        for node in cluster.json["nodes"]:
            state = cluster.wallet(
                "bob",
                "status",
                first,
                "--node",
                node["name"],
                "--wallet",
                cluster.public_key("alice"),
            )
            assert state["result"] == "granted", state


def test_session_star():
    both_nodes("star")


def test_session_mesh():
    both_nodes("mesh")
