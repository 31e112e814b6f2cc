#!/usr/bin/env python3
"""tests/attack/old_proofs.py -- a member sends proofs that all voters have
signed twice.

After all nodes have restored a backup, honest voters sign other blocks at the
same heights. They do so in later rounds, so the old votes prove nothing.

Should there be proofs all the same, the network must go on. The test has the
keys of the nodes, and makes them itself.
"""
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main, until  # noqa: E402
from member import Member  # noqa: E402
from pyclient import Refused, h, pack, unpack  # noqa: E402
from signer import Signer  # noqa: E402

BFT = 2  # the chain's number
OPTIONS = {"nodes": 4, "max_faulty": 1, "engine": "bft"}


def slash_all(c):
    """Send a proof against each voter. Return the results of those that the
    ledger has executed."""
    names = [node["name"] for node in c.json["nodes"]]
    signer = Signer(c, names[0], BFT)
    words = []
    for name in reversed(names):
        word, _, _ = signer.do("op_slash", evidence=Member(
            c, name).double_signing(BFT))
        words.append(word)
    signer.close()
    return words


def reserve(c, hours, **more):
    return c.wallet("bob", "reserve", "--port", "naha", "--pad", "A", "--from",
                    "+%dh" % hours, **more)


def first_change(signer):
    try:
        return signer.link.ask("change_query", chain=BFT, after=0)[1]
    except Refused:
        return None


def take_weight(c, place):
    """Take the weight of a voter. Return the height, and each member's vote for
    the block as (signer, statement, signature): anybody gets them."""
    signer = Signer(c, "authority", BFT)
    key = bytes.fromhex(c.json["nodes"][place]["key"])
    word, _, _ = signer.do("op_set_weight", node=key, weight=0)
    expect(word == "granted", word)
    found = until(lambda: first_change(signer), 20, "the change is certified")
    signer.close()
    header = unpack("block", found["block"])["header"]
    fields = unpack("header", header)
    statement = pack(
        "vote_statement", chain=BFT, height=fields["height"],
        hash=h(header), state_root=fields["state_root"], round=found["round"])
    return fields["height"], [(by["signer"], statement, by["signature"])
                              for by in found["signatures"]]


def certificate(c, height):
    """Return the signatures under a final block, as take_weight does."""
    signer = Signer(c, "bob", BFT)
    _, found = signer.link.ask("certificate_query", chain=BFT, height=height)
    signer.close()
    return [(by["signer"], found["statement"], by["signature"])
            for by in found["signatures"]]


def send_signatures(c, byzantine, names, signatures):
    """Let a member, which is down, send signatures to these nodes."""
    member = Member(c, byzantine)
    for name in names:
        member.connect(name)
        for key, statement, signature in signatures:
            member.sockets[name].send(member.identity.envelope(
                "precommit", pack("precommit", body=statement, signer=key,
                                   signature=signature)))


def old_votes_prove_nothing():
    with Cluster(**dict(OPTIONS, nodes=6)) as c:
        names = [node["name"] for node in c.json["nodes"]]
        backup = os.path.join(c.dir, "backup")
        reserve(c, 1)
        c.run_node(names[0], "backup", backup)
        height, before = take_weight(c, 5)
        for hours in range(2, 14):
            highest = reserve(c, hours)["height"]
        certified = certificate(c, height) + certificate(c, highest)
        c.restore(names, backup)
        again, after = take_weight(c, 4)
        expect(height == again, (height, again))
        signer = Signer(c, names[0], BFT)
        proofs = [(old, new) for old in before for new in after
                  if old[0] == new[0]]
        expect(proofs != [], "each certificate has four of the voters")
        for old, new in proofs:
            word, _, _ = signer.do("op_slash", evidence=pack(
                "double_signing", signer=old[0], first=old[1],
                first_signature=old[2], second=new[1],
                second_signature=new[2]))
            expect(word == "evidence", word)
        signer.close()
        # The later heights begin with the same rounds, also after a restart.
        # And the nodes neither believe that the lost blocks are final, nor that
        # their own disks were rolled back.
        c.script("kill", *names)
        c.script("restart", *names[:-1])
        send_signatures(c, names[-1], names[:-1], before + certified)
        expect(reserve(c, 2)["height"] < highest, "lower than before")
        send_signatures(c, names[-1], names[:-1], before + certified)
        reserve(c, 3)
        c.script("restart", names[-1])
        c.wait_agreement()


def the_network_goes_on():
    with Cluster(**OPTIONS) as c:
        reserve(c, 1)
        words = slash_all(c)
        expect(words == ["granted"] + 3 * ["unbalanced"], words)
        reserve(c, 2)
        c.wait_agreement()


if __name__ == "__main__":
    main(old_votes_prove_nothing, the_network_goes_on)
