#!/usr/bin/env python3
"""tests/system/session.py -- a wallet reserves a slot, reads its history and
state, and cancels it, first at one node and then at another.

The first prototypes had such a session, and their names of the commands still
work.
"""
import json
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, Failed, expect, main, run, until  # noqa: E402

SLOT = ["--port", "haneda", "--pad", "A", "--from", "+10h", "--for", "5m"]


def transitions(c, reservation):
    """Return the changes of a reservation's state, as (from, to), oldest first.
    The list is empty while the evaluator does not have the reservation yet."""
    code, out, err = c.try_wallet("alice", "history", reservation)
    expect(code in (0, 1), "history ends with %d: %s%s" % (code, out, err))
    rows = [json.loads(row) for row in out.splitlines()] if code == 0 else []
    return [(row["from"], row["to"]) for row in rows]


def wait_transitions(c, reservation, expected):
    """Wait for these changes, because the evaluator is a moment
    behind the nodes."""
    try:
        until(lambda: transitions(c, reservation) == expected, 10, "")
    except Failed:
        raise Failed("history: %s, not %s" % (
            transitions(c, reservation), expected)) from None


def session(c, node):
    """Reserve a slot at this node, read its history and state, and cancel it.
    Return the transaction's id."""
    at = ["--node", node]
    made = c.wallet("alice", "reserve", *SLOT, *at)
    expect(made["status"] == "final" and made["result"] == "granted" and
           made["code"] == "granted", made)
    receipt = made["receipts"][0]
    expect((receipt["port"], receipt["pad"]) == ("haneda", "A"), made)
    reservation = receipt["reservation"]
    wait_transitions(c, reservation, [("none", "confirmed")])
    state = c.wallet("alice", "status", made["id"], *at)
    expect((state["status"], state["result"], state["height"]) == (
        "final", "granted", made["height"]), state)
    gone = c.wallet("alice", "cancel", reservation, *at)
    expect(gone["status"] == "final" and gone["result"] == "granted", gone)
    expect(gone["height"] > made["height"], gone)
    wait_transitions(c, reservation, [("none", "confirmed"),
                                ("confirmed", "cancelled")])
    again = c.wallet("alice", "cancel", reservation, *at, code=1)
    expect(again["result"] == "refused" and again["status"] == "final" and
           again["code"] == "unknown_reservation", again)
    return made["id"]


def both_nodes(topology):
    with Cluster(nodes=5, topology=topology) as c:
        first = session(c, "the_leader_node")
        session(c, "the_blue_sky")
        c.wait_agreement()
        # Every node gives the same status of the first.
        for node in c.json["nodes"]:
            state = c.wallet("bob", "status", first, "--node", node["name"],
                             "--wallet", c.public_key("alice"))
            expect(state["result"] == "granted", state)


def session_star():
    both_nodes("star")


def session_mesh():
    both_nodes("mesh")


def words_for_people(c):
    """The wallet prints `reserved` only if the reservation is final. The three
    commands of the prototypes still work."""
    def people(command, *arguments):
        code, out, err = run(
            os.path.join(BIN, "perch-wallet"), command, "--config",
            c.wallet_conf("alice"), *arguments, "--lang", "en")
        return code, out + err
    code, text = people("reserve", *SLOT)
    expect(code == 0 and text.startswith("reserved\n") and
           ", final, height" in text, text)
    code, text = people("reserve", *SLOT)
    expect(code == 1 and "refused: slot_taken" in text and
           "in the way:" in text and text.count("free:") == 3 and
           "reserved" not in text, text)
    for step in ("received", "ordered"):
        code, text = people("reserve", "--port", "kansai", "--pad", "B",
                            "--from", "+2h", "--wait", step)
        expect("reserved" not in text or ", final, height" in text, text)
    code, text = people("reservation", "naha")
    expect(code == 0 and text.startswith("reserved\n"), text)

    def is_there():
        code, text = people("inquire", "naha")
        expect(code == 0, text)
        return "naha A" in text and "confirmed" in text
    until(is_there, 10, "the evaluator has it")


if __name__ == "__main__":
    main(session_star, session_mesh)
