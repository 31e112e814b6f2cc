#!/usr/bin/env python3
"""tests/system/crash.py -- nodes crash and come back under load.

After the leader was killed, the next final answer must come within 5 s, and no
acknowledged transaction may be lost. The killed node must reach the same state
again. A node that was down for a while must catch up: with blocks, or with a
snapshot if the other nodes have compacted their logs.
"""
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import SANITIZED, Cluster, expect, finals, main  # noqa: E402
from cluster import until, wait_finals  # noqa: E402
from member import Member  # noqa: E402

RATE = 20 if SANITIZED else 50
GAP_S = 15 if SANITIZED else 5
KEPT = 20  # setting keep-blocks: blocks that a node keeps in its log


def kill_leader():
    with Cluster(nodes=5) as c:
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            leader = c.wait_leader()
            killed = time.monotonic()
            c.script("kill", leader)
            wait_finals(watched, 3 * RATE)
            times = [killed, *(at for at, _ in finals(watched) if at > killed)]
            gap = max(b - a for a, b in zip(times, times[1:]))
            expect(gap < GAP_S, "%.1f s without a final answer" % gap)
            expect(c.wait_leader() != leader, "a dead node leads")
            c.script("restart", leader)
            wait_finals(watched, RATE)
        final = finals(watched)
        c.expect_all([row for _, row in final])
        c.wait_agreement()
        print("%s: %d final, none lost; %.2f s without one" % (
            leader, len(final), gap))


def catches_up(setting, log_says):
    """A follower is down while blocks are made. All nodes have this setting."""
    with Cluster(nodes=3) as c:
        if setting:
            for node in c.json["nodes"]:
                c.set_conf(node["name"], setting)
            c.script("restart", "all")
        leader = c.wait_leader()
        name = next(n["name"] for n in c.json["nodes"]
                    if n["name"] != leader)
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            c.script("stop", name)
            alice = Member(c, "alice")
            # The contract refuses this transaction, but a block has it.
            old, _, tx = alice.identity.tx([("op_cancel", {
                "reservation": bytes(16)})], valid_ms=1000)
            alice.link(leader).ask("submit", chain=0, tx=tx, wait=2)
            top = c.chains(leader)[0]["height"]
            wait_finals(watched, 4 * RATE)
            until(lambda: not setting or c.chains(leader)[0]["final_height"] >
                  top + 3 * KEPT, 30, "enough blocks to let some go")
            c.script("restart", name)
            wait_finals(watched, RATE)
        c.wait_agreement()
        expect((log_says in c.log(name)) == bool(setting), "%r in its log: %s"
               % (log_says, c.log(name)[-1500:]))
        lacks_old_blocks(c, name, alice, old, bool(setting))


def lacks_old_blocks(c, name, alice, old, lacks):
    """A transaction has expired, so its id is only in the index of a node that has
    its block. A node without that block says so, and the wallet asks the next
    node."""
    final = c.chains(name)[0]["final_height"]
    until(lambda: alice.link(name).ask(
        "tx_query", chain=0, wallet=alice.identity.key,
        id=bytes(16))[1]["as_of"] >= final, 30, "the index to have each block")
    link = alice.link(name)
    _, reply = link.ask("tx_query", chain=0, wallet=alice.identity.key, id=old)
    expect((reply["status"] == 0) == lacks == (reply["since"] > 1), reply)
    _, reply = link.ask("tx_query", chain=0, wallet=alice.identity.key,
                       id=bytes(16))
    expect(lacks or reply["since"] == 1, reply)
    row = c.wallet("alice", "status", old.hex(), "--node", name, code=1)
    expect(row["status"] == "final" and row["proved"], row)


def catches_up_with_blocks():
    catches_up("", "fetching the state at height")


def catches_up_with_a_snapshot():
    catches_up("keep-blocks = %d" % KEPT, "the state is now that of height")


if __name__ == "__main__":
    main(kill_leader, catches_up_with_blocks, catches_up_with_a_snapshot)
