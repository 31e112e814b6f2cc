"""tests/attack/test_single_signature.py -- a single member answers a wallet that its
reservation is final.

Only this member has signed the block, so the wallet must not print "final". It
must accept the same answer with the signatures of a quorum.
"""

# test: ci sanitized

import nacl.signing

from cluster import WALLET_S, Cluster
from member import Member, Server
from pyclient import h, merkle_root, now_ms, pack, signed_bytes, unpack

WAIT_S = 5


class Node(Server):
    """A lying node that answers wallets. signers: the keys that
    sign its blocks."""

    def __init__(self, cluster, name, signers):
        super().__init__(cluster, name)
        self.signers = signers
        self.block = None
        self.answers = 0

    def submit(self, body):
        """Grant the transaction, in a block that contains nothing else."""
        tx = unpack("submit", body)["tx"]
        signed = unpack("envelope", tx)["body"]
        sent = unpack("tx", signed)
        reservation = h(b"perch/reservation", sent["wallet"], sent["id"], bytes([0]))[:16]
        asked = unpack("op_reserve", sent["ops"][0]["body"])
        granted = pack(
            "detail_granted",
            version=1,
            state=2,
            until=0,
            displaced=0,
            **{name: asked[name] for name in ("port", "pad", "start", "end")},
        )
        receipt = pack(
            "receipt",
            tx=h(signed),
            code=0,
            ops=[{"code": 0, "reservation": reservation, "details": granted}],
        )
        header = pack(
            "header",
            version=1,
            network=self.identity.network,
            chain=0,
            height=1,
            parent=self.identity.network,
            time=now_ms(),
            proposer=self.identity.key,
            tx_root=merkle_root([tx]),
            receipt_root=merkle_root([receipt]),
            state_root=bytes(32),
            engine=pack("raft_field", term=1),
        )
        self.block = pack(
            "block",
            header=header,
            txs=[tx],
            receipts=[receipt],
            signature=self.identity.secret.sign(
                signed_bytes("block", self.identity.network, header)
            ).signature,
        )
        self.answers += 1
        return "tx_status", pack(
            "tx_status",
            wallet=sent["wallet"],
            id=sent["id"],
            status=3,
            chain=0,
            height=1,
            index=0,
            block=h(header),
            receipt=receipt,
            as_of=1,
            as_of_time=now_ms(),
        )

    def certified_query(self, _):
        header = unpack("block", self.block)["header"]
        statement = pack("vote_statement", chain=0, height=1, hash=h(header), state_root=bytes(32))
        return "certified", pack(
            "certified", block=self.block, signatures=self.sign_statement(statement, self.signers)
        )


def ask(cluster, name, signers, timeout_s=WAIT_S):
    with Node(cluster, name, signers) as node:
        code, row = cluster.try_json("alice", f"reserve --port haneda --timeout {timeout_s}s")
    assert node.answers > 0, "the wallet did not ask"
    return code, row["status"]


def test_one_signature():
    with Cluster(nodes=3) as cluster:
        names = [node["name"] for node in cluster.json["nodes"]]
        keys = [Member(cluster, name).identity.secret for name in names]
        unknown_key = nacl.signing.SigningKey.generate()
        cluster.script("kill", *names)
        for signers in (keys[:1], [keys[0], unknown_key]):
            code, status = ask(cluster, names[0], signers)
            assert (code, status) == (3, "unknown"), f"signed by {len(signers)}: {code} {status}"
        code, status = ask(cluster, names[0], keys[:2], WALLET_S)
        assert (code, status) == (0, "final"), f"a quorum: {code} {status}"
