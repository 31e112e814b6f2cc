#!/usr/bin/env python3
"""tests/system/evaluator.py -- a new evaluator starts from a state that a
quorum has signed, and gets the older blocks later.

With keep-blocks, a node stores a state every few blocks. It deletes the blocks
before a state when it has stored the next one.
"""
import os
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
import zmq  # noqa: E402
from cluster import Cluster, expect, main, until  # noqa: E402
from pyclient import Link, identity_of, pack  # noqa: E402

KEPT = 20
LOG_BYTES = 64 << 20  # size of a log file; a node deletes only whole files
WHOLE = [("none", "confirmed"), ("confirmed", "cancelled")]


def reserve_until(c, height):
    """Make one block after the other, up to this height. Return the id
    of the first reservation, and that of the last one."""
    ids = []
    while not ids or made["height"] < height:
        made = c.wallet("alice", "reserve", "--port", "haneda", "--pad", "A",
                        "--from", "+%dm" % (30 + 10 * len(ids)), "--for", "5m")
        ids.append(made["receipts"][0]["reservation"])
        c.wallet("alice", "cancel", ids[-1])
    return ids[0], ids[-1]


def moves(c, reservation):
    return [(row["from"], row["to"])
            for row in c.wallet_rows("alice", "history", reservation)]


def start_new(c, log_says):
    """Start the evaluator without its data, and wait for this line."""
    c.script("kill", "contract")
    shutil.rmtree(os.path.join(c.dir, "data", "contract"))
    before = len(c.log("contract"))
    c.script("restart", "contract")
    until(lambda: log_says in c.log("contract")[before:], 20, log_says)


def keep_blocks(c, count):
    for node in c.json["nodes"]:
        c.set_conf(node["name"], "keep-blocks = %d" % count)
        c.script("kill", node["name"])
        c.script("restart", node["name"])
    c.wait_leader()


def starts_from_a_state():
    with Cluster(nodes=3) as c:
        keep_blocks(c, KEPT)
        first, last = reserve_until(c, KEPT + 1)
        start_new(c, "the history is complete")
        expect("answers from height %d on" % KEPT in c.log("contract"),
               c.log("contract"))
        expect(moves(c, first) == WHOLE, "the first reservation's history")
        expect(moves(c, last) == WHOLE, "the last reservation's history")


def fill(c, size):
    """Fill blocks with refused operations, up to this many bytes in all."""
    alice = identity_of(c, "alice")
    node = c.json["nodes"][0]
    link = Link(zmq.Context.instance(), alice, node["request"],
                bytes.fromhex(node["key"]))
    reserve = ("op_reserve", {
        "port": "haneda", "pad": "A", "start": 1, "end": 2, "aircraft": "",
        "pair": 0, "movement": 0, "wait": 0, "tier": 0, "alternate_port": "",
        "alternate_pad": "", "commitment": bytes(32), "sealed": bytes(384)})
    waiting = []
    while size > 0:
        tx = alice.tx([reserve] * 64, mode=1)[2]
        size -= len(tx)
        waiting.append(link.send("submit", pack("submit", chain=0, tx=tx,
                                                wait=2)))
        if len(waiting) > 8:
            link.receive(waiting.pop(0))
    for request in waiting:
        link.receive(request)
    link.close()


def begins_where_the_log_begins():
    with Cluster(nodes=1) as c:
        first, _ = reserve_until(c, 3)
        live = c.wallet("alice", "reserve", "--port", "haneda", "--pad", "B",
                        "--from", "+9h")["receipts"][0]["reservation"]
        keep_blocks(c, KEPT)
        fill(c, LOG_BYTES + (LOG_BYTES >> 3))
        start_new(c, "the history begins after block")
        _, last = reserve_until(c, 0)
        until(lambda: moves(c, last) == WHOLE, 20,
              "the last reservation's history")
        # The evaluator cannot know whether an old block has this one.
        code, out, err = c.try_wallet("alice", "history", first)
        expect(code == 3 and "old_blocks" in out, "an old history: %d %s%s" % (
            code, out, err))
        # It has the reservations of the state with which it began.
        expect(moves(c, live) == [("confirmed", "confirmed")], moves(c, live))
        c.wallet("alice", "amend", live, "--from", "+10h")


if __name__ == "__main__":
    main(starts_from_a_state, begins_where_the_log_begins)
