#!/usr/bin/env python3
"""tests/attack/lying_member.py -- one of five members lies.

First it sends false terms, votes and blocks while an honest node leads: that
node must stay the leader. Then the Byzantine node leads, and proposes invalid
blocks: the other nodes must report it in their logs and elect an honest leader.
No node may crash.
"""
import sys

sys.path.insert(0, sys.path[0] + "/../support")
import nacl.signing  # noqa: E402
from member import RAFT, Member  # noqa: E402
from pyclient import now_ms, pack  # noqa: E402
from cluster import Cluster, expect, main, processes, until  # noqa: E402

VOTE, APPEND, APPEND_REPLY, SNAPSHOT = 3, 5, 6, 7  # schemas/peer.cddl
REJECT = 1
ROUNDS = 30


def is_final(c, minutes):
    row = c.wallet("alice", "reserve", "--port", "haneda", "--from",
                   "+%dm" % minutes, "--for", "5m")
    expect(row["status"] == "final", row)


def send_false_terms(c, byzantine, leader, others):
    """Send messages with false terms. The honest leader must
    stay the leader."""
    term, _ = byzantine.status(leader)
    for number in range(ROUNDS):
        for name in others:
            for claimed in (1 << 52, now_ms() + 60000, term + 1):
                byzantine.send_raft(name, VOTE, claimed, height=1 << 40,
                                  log_term=claimed)
                byzantine.send_raft(name, APPEND, claimed, height=1 << 40)
                byzantine.send_raft(name, SNAPSHOT, claimed, height=1 << 40)
            byzantine.send_raft(name, APPEND_REPLY, term + 1, flags=REJECT)
        if number % 10 == 0:
            is_final(c, 10 + 2 * number)
    expect(c.leader() == leader, "%s does not lead any more" % leader)


def send_false_blocks(c, byzantine, name, wrong):
    """Send invalid blocks to a node as its leader, until the
    node reports them."""
    seen = len(c.log(name))

    def send_block():
        term, chain = byzantine.status(name)
        block = byzantine.block(
            chain=RAFT, height=chain["height"] + 1, parent=chain["hash"],
            time=max(now_ms(), chain["time"] + 1),
            engine=pack("raft_field", term=term + 1),
            **wrong(chain))
        byzantine.send_raft(name, APPEND, term + 1, [block],
                          height=chain["height"], hash=chain["hash"], round=1)
        return "gave an invalid block" in c.log(name)[seen:]
    until(send_block, 20, "%s refuses the block" % name)


def a_lying_member():
    with Cluster(nodes=5) as c:
        # Only the Byzantine node may cause an election here, not a busy
        # machine.
        for node in c.json["nodes"]:
            c.set_conf(node["name"], "election = 3000")
        c.script("restart", "all")
        leader = c.wait_leader()
        name, *others = [n["name"] for n in c.json["nodes"]
                         if n["name"] != leader]
        c.script("kill", name)
        byzantine = Member(c, name)
        for other in [leader, *others]:
            byzantine.connect(other)
        before = processes(c.dir + "/conf/")
        send_false_terms(c, byzantine, leader, [leader, *others])
        expect(processes(c.dir + "/conf/") == before, "a node died")
        # Without a leader, the nodes follow any member that claims to lead. The
        # two other nodes are no majority of five, so they cannot elect a
        # leader.
        c.script("kill", leader)
        c.script("kill", others[2])
        before = processes(c.dir + "/conf/")
        send_false_blocks(c, byzantine, others[0], lambda chain: {
            "state_root": bytes(32)})
        send_false_blocks(c, byzantine, others[1], lambda chain: {
            "state_root": chain["state_root"],
            "sign_with": nacl.signing.SigningKey.generate()})
        expect(processes(c.dir + "/conf/") == before, "a node died")
        c.script("restart", others[2])
        until(lambda: c.leader() in others, 30, "an honest leader")
        is_final(c, 200)
        c.script("restart", leader)
        c.wait_agreement(names=[leader, *others])


if __name__ == "__main__":
    main(a_lying_member)
