"""tests/attack/test_lying_member.py -- one of five members lies.

First it sends false terms, votes and blocks while an honest node leads: that
node must stay the leader. Then the Byzantine node leads, and proposes invalid
blocks: the other nodes must report it in their logs and elect an honest leader.
No node may crash.
"""

# test: ci sanitized

import nacl.signing

from cluster import Cluster, processes, until
from member import RAFT, Member
from pyclient import now_ms, pack

VOTE, APPEND, APPEND_REPLY, SNAPSHOT = 3, 5, 6, 7  # schemas/peer.cddl
REJECT = 1
ROUNDS = 30


def is_final(cluster, minutes):
    row = cluster.wallet("alice", f"reserve --port haneda --from +{minutes}m --for 5m")
    assert row["status"] == "final", row


def send_false_terms(cluster, byzantine, leader, others):
    """Send messages with false terms. The honest leader must
    stay the leader."""
    term, _ = byzantine.status(leader)
    for number in range(ROUNDS):
        for name in others:
            for claimed in (1 << 52, now_ms() + 60000, term + 1):
                byzantine.send_raft(name, VOTE, claimed, height=1 << 40, log_term=claimed)
                byzantine.send_raft(name, APPEND, claimed, height=1 << 40)
                byzantine.send_raft(name, SNAPSHOT, claimed, height=1 << 40)
            byzantine.send_raft(name, APPEND_REPLY, term + 1, flags=REJECT)
        if number % 10 == 0:
            is_final(cluster, 10 + 2 * number)
    assert cluster.wait_leader() == leader, f"{leader} does not lead any more"


def send_false_blocks(cluster, byzantine, name, wrong):
    """Send invalid blocks to a node as its leader, until the
    node reports them."""
    seen = len(cluster.log(name))

    def send_block():
        term, chain = byzantine.status(name)
        block = byzantine.block(
            chain=RAFT,
            height=chain["height"] + 1,
            parent=chain["hash"],
            time=max(now_ms(), chain["time"] + 1),
            engine=pack("raft_field", term=term + 1),
            **wrong(chain),
        )
        byzantine.send_raft(
            name, APPEND, term + 1, [block], height=chain["height"], hash=chain["hash"], round=1
        )
        return "proposed an invalid block" in cluster.log(name)[seen:]

    until(send_block, 20, f"{name} refuses the block")


def test_a_lying_member():
    with Cluster(nodes=5) as cluster:
        # Only the Byzantine node may cause an election here, not a busy
        # machine.
        cluster.prevent_elections()
        leader = cluster.wait_leader()
        name, *others = [n["name"] for n in cluster.json["nodes"] if n["name"] != leader]
        cluster.script("kill", name)
        byzantine = Member(cluster, name)
        for other in [leader, *others]:
            byzantine.connect(other)
        before = processes(f"{cluster.dir}/conf/")
        send_false_terms(cluster, byzantine, leader, [leader, *others])
        assert processes(f"{cluster.dir}/conf/") == before, "a node died"
        # Without a leader, the nodes follow any member that claims to lead. The
        # two other nodes are no majority of five, so they cannot elect a
        # leader.
        cluster.script("kill", leader)
        cluster.script("kill", others[2])
        before = processes(f"{cluster.dir}/conf/")
        send_false_blocks(cluster, byzantine, others[0], lambda chain: {"state_root": bytes(32)})
        send_false_blocks(
            cluster,
            byzantine,
            others[1],
            lambda chain: {
                "state_root": chain["state_root"],
                "sign_with": nacl.signing.SigningKey.generate(),
            },
        )
        assert processes(f"{cluster.dir}/conf/") == before, "a node died"
        cluster.script("restart", others[2])
        until(lambda: cluster.leader() in others, 30, "an honest leader")
        is_final(cluster, 200)
        cluster.script("restart", leader)
        cluster.wait_agreement(names=[leader, *others])
