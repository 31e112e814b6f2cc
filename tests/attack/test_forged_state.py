"""tests/attack/test_forged_state.py -- a member offers a false state to a node that
lags behind.

The first offer is a false block, signed by the Byzantine node and an unknown
key only. The second one is a real block with a false state. The node must
reject both, and keep its own state.
"""

# test: ci sanitized

import nacl.signing

from cluster import Cluster, until
from member import RAFT, Server
from pyclient import h, now_ms, pack, unpack

SNAPSHOT = 7  # schemas/peer.cddl


class Byzantine(Server):
    """A member that offers a false state after a given block."""

    def offer(self, block, certificate):
        self.shown, self.certificate = block, certificate
        self.height = unpack("header", block["header"])["height"]
        self.given = 0

    def certificate_query(self, _):
        return "certificate", self.certificate

    def state_query(self, _):
        self.given += 1
        return "state_chunk", pack(
            "state_chunk",
            chain=RAFT,
            height=self.height,
            total=5,
            offset=0,
            header=self.shown["header"],
            signature=self.shown["signature"],
            bytes=b"false",
        )

    def send_offer(self, name):
        term, _ = self.status(name)
        self.send_raft(
            name,
            SNAPSHOT,
            term + 1,
            height=self.height,
            log_term=term + 1,
            hash=h(self.shown["header"]),
            round=1,
        )


def real_block(cluster, name):
    """Return the newest final block of a node, and its certificate."""
    height = cluster.chains(name)[0]["final_height"]
    link = Server(cluster, name).link(name)
    _, blocks = link.ask("blocks_query", chain=RAFT, blocks_max=1, **{"from": height})
    _, certificate = link.ask("certificate_query", chain=RAFT, height=height)
    return unpack("block", blocks["blocks"][0]), pack("certificate", **certificate)


def false_block(byzantine, height):
    """Return a false block, and its certificate, signed by the Byzantine node
    and an unknown key."""
    block = unpack(
        "block",
        byzantine.block(
            chain=RAFT,
            height=height,
            parent=bytes(32),
            time=now_ms(),
            state_root=bytes(32),
            engine=pack("raft_field", term=1),
        ),
    )
    statement = pack(
        "vote_statement", chain=RAFT, height=height, hash=h(block["header"]), state_root=bytes(32)
    )
    return block, pack(
        "certificate",
        statement=statement,
        signatures=byzantine.sign_statement(
            statement, [byzantine.identity.secret, nacl.signing.SigningKey.generate()]
        ),
    )


def expect_refusal(cluster, byzantine, name, why):
    """The node may refuse an earlier offer again, so look for this height."""
    refusal = f"discarding the snapshot at height {byzantine.height}: {why}"

    def offer():
        byzantine.send_offer(name)
        return refusal in cluster.log(name)

    until(offer, 20, f"{name} refuses the state: {why}")


def test_a_false_state():
    with Cluster(nodes=3) as cluster:
        first, second, behind = [node["name"] for node in cluster.json["nodes"]]
        cluster.wait_leader()
        cluster.script("kill", behind)
        reply = cluster.wallet("alice", "reserve --port haneda")
        assert reply["status"] == "final", reply
        real = real_block(cluster, first)
        cluster.script("stop", "evaluator")  # it would ask for a state, too
        cluster.script("kill", first)
        cluster.script("kill", second)
        cluster.script("restart", behind)
        before = cluster.chains(behind)[0]["state_root"]
        with Byzantine(cluster, first) as byzantine:
            byzantine.connect(behind)
            byzantine.offer(*false_block(byzantine, 1000))
            expect_refusal(cluster, byzantine, behind, "too few signatures")
            assert byzantine.given == 0, "it asked for the state"
            byzantine.offer(*real)
            expect_refusal(cluster, byzantine, behind, "the message is not canonically encoded")
            assert byzantine.given > 0, "it did not ask for the state"
        assert cluster.chains(behind)[0]["state_root"] == before, "another state"
        cluster.script("restart", first)
        cluster.script("restart", second)
        cluster.wait_agreement()
