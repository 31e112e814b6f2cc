"""tests/attack/test_old_proofs.py -- a member sends proofs that all voters have
signed twice.

After all nodes have restored a backup, honest voters sign other blocks at the
same heights. They do so in later rounds, so the old votes prove nothing.

Should there be proofs all the same, the network must go on. The test has the
keys of the nodes, and makes them itself.
"""

# test: ci seconds=70

import contextlib

from cluster import Cluster, until
from member import Member
from pyclient import Refused, h, pack, unpack
from signer import Signer

BFT = 2  # the chain's number
OPTIONS = {"nodes": 4, "max_faulty": 1, "engine": "bft"}


def slash_all(cluster):
    """Send a proof against each voter. Return the results of those that the
    ledger has executed."""
    names = [node["name"] for node in cluster.json["nodes"]]
    signer = Signer(cluster, names[0], BFT)
    words = []
    for name in reversed(names):
        word, _, _ = signer.do("op_slash", evidence=Member(cluster, name).double_signing(BFT))
        words.append(word)
    signer.close()
    return words


def reserve(cluster, hours, **more):
    return cluster.wallet("bob", f"reserve --port naha --pad A --from +{hours}h", **more)


def first_change(signer):
    try:
        return signer.link.ask("change_query", chain=BFT, after=0)[1]
    except Refused:
        return None


def take_weight(cluster, place):
    """Take the weight of a voter. Return the height, and each member's vote for
    the block as (signer, statement, signature): anybody gets them."""
    signer = Signer(cluster, "authority", BFT)
    key = bytes.fromhex(cluster.json["nodes"][place]["key"])
    word, _, _ = signer.do("op_set_weight", node=key, weight=0)
    assert word == "granted"
    found = until(lambda: first_change(signer), 20, "the change is certified")
    signer.close()
    header = unpack("block", found["block"])["header"]
    fields = unpack("header", header)
    statement = pack(
        "vote_statement",
        chain=BFT,
        height=fields["height"],
        hash=h(header),
        state_root=fields["state_root"],
        round=found["round"],
        voter_set=found["voter_set"],
    )
    return fields["height"], [
        (by["signer"], statement, by["signature"]) for by in found["signatures"]
    ]


def certificate(cluster, height):
    """Return the signatures under a final block, as take_weight does."""
    signer = Signer(cluster, "bob", BFT)
    _, found = signer.link.ask("certificate_query", chain=BFT, height=height)
    signer.close()
    return [(by["signer"], found["statement"], by["signature"]) for by in found["signatures"]]


def send_signatures(cluster, byzantine, names, signatures):
    """Let a member, which is down, send signatures to these nodes."""
    member = Member(cluster, byzantine)
    for name in names:
        member.connect(name)
        for key, statement, signature in signatures:
            member.sockets[name].send(
                member.identity.envelope(
                    "precommit", pack("precommit", body=statement, signer=key, signature=signature)
                )
            )


def grow_to(cluster, height):
    """Make blocks up to this height. A wallet would expect the lost change of the voters."""
    first = cluster.json["nodes"][0]["name"]
    with contextlib.closing(Signer(cluster, "bob", BFT)) as signer:
        while True:
            signer.do("op_cancel", reservation=bytes(16))
            cluster.wait_agreement()
            if cluster.chains(first)[0]["height"] >= height:
                return


def test_old_votes_prove_nothing():
    with Cluster(**dict(OPTIONS, nodes=6)) as cluster:
        names = [node["name"] for node in cluster.json["nodes"]]
        backup = cluster.dir / "backup"
        reserve(cluster, 1)
        cluster.run_node(names[0], "backup", backup)
        for hours in range(20, 32):  # room for the reports of the restore
            reserve(cluster, hours)
        height, before = take_weight(cluster, 5)
        for hours in range(2, 14):
            highest = reserve(cluster, hours)["height"]
        certified = certificate(cluster, height) + certificate(cluster, highest)
        cluster.restore(names, backup)
        grow_to(cluster, height - 1)
        again, after = take_weight(cluster, 4)
        assert height == again, (height, again)
        signer = Signer(cluster, names[0], BFT)
        proofs = [(old, new) for old in before for new in after if old[0] == new[0]]
        assert proofs != [], "each certificate has four of the voters"
        for old, new in proofs:
            word, _, _ = signer.do(
                "op_slash",
                evidence=pack(
                    "double_signing",
                    signer=old[0],
                    first=old[1],
                    first_signature=old[2],
                    second=new[1],
                    second_signature=new[2],
                ),
            )
            assert word == "evidence"
        signer.close()
        # The later heights begin with the same rounds, also after a restart.
        # And the nodes neither believe that the lost blocks are final, nor that
        # their own disks were rolled back.
        cluster.script("kill", *names)
        cluster.script("restart", *names[:-1])
        send_signatures(cluster, names[-1], names[:-1], before + certified)
        assert reserve(cluster, 2)["height"] < highest, "lower than before"
        send_signatures(cluster, names[-1], names[:-1], before + certified)
        reserve(cluster, 3)
        cluster.script("restart", names[-1])
        cluster.wait_agreement()


def test_the_network_goes_on():
    with Cluster(**OPTIONS) as cluster:
        reserve(cluster, 1)
        words = slash_all(cluster)
        assert words == ["granted"] + 3 * ["unbalanced"]
        reserve(cluster, 2)
        cluster.wait_agreement()
