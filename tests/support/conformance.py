#!/usr/bin/env python3
"""tests/support/conformance.py -- runs a client of any language against the
faults and lies of a network, for run/conformance.sh.

    conformance.py [--books] COMMAND...

The network has five voters, of which one may lie. At each address of the genesis
stands a gate with the node's key, and the node itself listens elsewhere. To show
signatures that a liar could have collected, the test uses the others' keys, too.
"""

import concurrent.futures
import contextlib
import sys
import time

import msgpack

import lies
import pyclient
from cluster import ENGINES, Cluster, until, why_no_etcd
from conformance_inquiries import INQUIRING
from conformance_world import HAS_IPV6, SLOT_TAKEN, Client, World
from gate import SILENCE, Gate, refused
from pyclient import identity_of, pack, unpack

# ---- cases: the first line says what happens, the second what is expected, and
# the third where schemas/protocol.md explains it ----


def first_node_down(world):
    """The first node of the genesis does not answer.
    It takes another node after some seconds.
    section 5, 3: send a request again if no answer comes."""
    world.gates[0].stop()
    try:
        with Client(world) as client:
            client.reach(world.add(2))
    finally:
        world.gates[0].start()


def wrong_key(world):
    """A server with another key has the address of the first node.
    It sends this server no request, and takes another node.
    section 3: the key of a node authenticates the connection to it."""
    true = world.gates[0]
    true.stop()
    false = Gate(world.cluster, true.name, true.front, key_of="bob").start()
    try:
        with Client(world) as client:
            client.reach(world.add(1))
        assert not false.upstream, "sent a request to the false server"
    finally:
        false.stop()
        true.start()


def last_block_message_lost(world):
    """All news of the last block before a quiet time is lost.
    It asks for the block, because `status` has a greater final_height.
    section 7: to follow the ledger without a gap."""
    loses = lies.Loses()
    with Client(world) as client:
        client.reach(world.add(1))
        with world.conduct(loses, loses):
            client.reach(world.add(1))


def node_behind(world):
    """The node that the client uses is cut off from the others, and runs on.
    It notices that there are no new blocks, and takes another node.
    section 7: to follow the ledger without a gap."""
    with Client(world) as client:
        client.reach(world.add(1))
        with world.fault("cut", world.names[0], "all", fix=["heal"]):
            client.reach(world.add(2))


def node_restarts(world):
    """The only node that sends blocks is killed, misses some, and starts again.
    It connects again, and prints the blocks that it missed.
    section 7: another boot id means that messages were lost."""
    gate = world.gates[0]
    with Client(world) as client:
        client.reach(world.add(1))
        with world.only(gate):
            gate.stop()
            with world.fault("kill", gate.name, fix=["restart", gate.name]):
                try:
                    world.add(2)
                finally:
                    gate.start()
            client.reach(world.add(1))


def deleted_blocks(world):
    """The first node has deleted the old blocks, and refuses to send them.
    It takes another node.
    section 9: what to do after `not_found`."""
    world.withstands(lies.HasDeleted())


def another_network(world):
    """The genesis has one more line, so it defines another network.
    It prints no block, and ends.
    section 5, 1: the exchange of `hello`."""
    with Client(world, more="# another network\n") as client:
        assert not client.wait(1), "printed a block of another network"


def held_back(world):
    """A node says that it is up to date, and that there are no blocks.
    It asks another node, too.
    section 5: following the blocks with one socket."""
    world.withstands(lies.HoldsBack())


def garbled_blocks(world):
    """A node sends bytes that are no block.
    It takes another node.
    section 2: encoding."""
    world.withstands(lies.Garbles())


def signed_alone(world):
    """A node invents a block, and certifies it with its own signature alone.
    It prints only true blocks, from another node.
    section 8: certificates."""
    world.withstands(lies.Forges(world.forged(world.keys[:1])))


def too_few_signers(world):
    """Three of five voters have signed a false block. One may lie, so four must.
    It prints only true blocks, from another node.
    section 8: certificates, M."""
    world.withstands(lies.Forges(world.forged(world.keys[:3])))


def repeated_signer(world):
    """A false block has one voter's signature four times.
    It prints only true blocks, from another node.
    section 8: certificates, step 2."""
    world.withstands(lies.Forges(world.forged(4 * world.keys[:1])))


def foreign_signers(world):
    """A false block has the signatures of one voter, and of four other keys.
    It prints only true blocks, from another node.
    section 8: certificates, step 4."""
    others = [
        identity_of(world.cluster, name) for name in ("alice", "bob", "authority", "evaluator")
    ]
    world.withstands(lies.Forges(world.forged(world.keys[:1] + others)))


def different_rounds(world):
    """Four voters have signed a false block, but in two different rounds.
    It prints only true blocks, from another node.
    section 8: certificates, step 3."""
    world.withstands(lies.Forges(world.forged(world.keys[:4], [1, 1, 2, 2])))


def other_voters(world):
    """Four voters have signed a lost block, in a time when eight were voting.
    It prints only true blocks, from another node.
    section 8: certificates, step 5."""
    voters = [each.key for each in world.keys] + [bytes([n]) * 32 for n in range(3)]
    lost = world.forged(world.keys[:4], voter_set=[pyclient.voter_set_of(voters)])
    world.withstands(lies.Forges(lost))


def signed_elsewhere(world):
    """All voters have signed a false block, but for another network.
    It prints only true blocks, from another node.
    section 4: a signature is valid for one network only."""
    world.withstands(
        lies.Forges(
            world.forged(
                [pyclient.Identity(bytes(32), world.cluster.seed(name)) for name in world.names]
            )
        )
    )


def block_left_out(world):
    """A node sends the true block 2 in place of block 1.
    It prints all blocks in order, from another node.
    section 8: each block has the next height."""
    world.withstands(lies.Shifts(world.blocks()[1]))


def old_block(world):
    """A node sends the true block 1 again, in place of block 2.
    It prints each block once, from another node.
    section 8: each block has the next height."""
    world.withstands(lies.Shifts(world.blocks()[0]))


def certificate_of_another_block(world):
    """A node sends a false block with the certificate of the true one.
    It prints only true blocks, from another node.
    section 8: certificates, step 1."""
    true, false = world.true_proof(1), world.forged([])["block"]
    world.withstands(lies.Forges({**true, "block": false}, signed=true["block"]))


def false_parent(world):
    """A node sends a false block, and after it a true one with its certificate.
    It prints only true blocks, from another node.
    section 8: a certificate proves the blocks below only through `parent`."""
    true = world.true_proof(2)
    world.withstands(lies.Forges(true, blocks=[world.forged([])["block"], true["block"]]))


def refused_certificates(world):
    """A node sends the true blocks, and says that it has no certificates.
    It takes the certificates from another node.
    section 9: what to do after `not_found`."""
    world.withstands(lies.Answers(lies.PROOF_QUERIES, refused("not_found")))


def false_restore(world):
    """A node refuses to send heads and blocks, with the word `restored`.
    It takes another node.
    section 9: a refusal is an unverified claim of one node."""
    world.withstands(lies.Answers(("head_query", *lies.BLOCK_QUERIES), refused("restored")))


def late_old_block(world):
    """A node's chain ends at an old block with a late time, as before `set_time`.
    It does not conclude that the nodes were restored, and goes on.
    section 8: certificates."""
    with Client(world) as client:
        client.reach(world.add(1))
        lie = lies.EndsAt(
            lies.certified(
                lies.invented(world.keys[0], world.blocks()[0], time=pyclient.now_ms()), world.keys
            )
        )
        # A client that only subscribes may never ask for a head.
        end = time.monotonic() + 10
        with world.lying(lie):
            until(lambda: lie.told >= lie.times or time.monotonic() > end, 10, "the lie")
        client.reach(world.add(1))


def false_change(world, rule, **fields):
    """Return the content of a block with one granted operation."""
    tx = identity_of(world.cluster, "authority").tx([(rule, fields)])[2]
    return {"txs": [tx], "receipts": [lies.receipt(tx)]}


def false_removal(world):
    """After this change, three signatures would be enough."""
    return false_change(world, "op_set_node", node=world.keys[4].key, name=world.names[4], role=0)


def signed_by_first(world, content):
    return lies.certified(
        lies.invented(world.keys[0], world.blocks()[0], **content), world.keys[:1]
    )


def withstands_change(world, change, signer_count):
    """Two nodes send a change, and a false block that it would make valid."""
    world.withstands(lies.Forges(world.forged(world.keys[:signer_count]), change=change), count=2)


def invented_change(world):
    """Two nodes send a change of the members that only one voter has signed.
    It keeps the true members, and prints only true blocks.
    section 8: the signers may change, step 2."""
    withstands_change(world, signed_by_first(world, false_removal(world)), 3)


def change_with_wrong_roots(world):
    """Two nodes put a change of the members under a true, certified header.
    It keeps the true members, and prints only true blocks.
    section 8: the signers may change, step 2."""
    true = world.true_proof(1)
    withstands_change(
        world, {**true, "block": lies.with_content(true["block"], **false_removal(world))}, 3
    )


def invented_reset(world):
    """Two nodes say that the authority has reset the network to one of them.
    It keeps the true members, and prints only true blocks.
    section 8: one change has no such proof."""
    withstands_change(
        world,
        signed_by_first(world, false_change(world, "op_reset_nodes", node=world.keys[0].key)),
        1,
    )


def garbled_change(world):
    """A node sends a change of the members whose receipt makes no sense.
    It asks another node, and prints the true blocks.
    section 8: the signers may change, steps 2 and 3."""
    content = false_change(world, "op_reserve", **world.free_slot())
    for details in b"", b"\x93\xc1":
        content["receipts"] = [pack("receipt", tx=bytes(32), ops=[{"details": details}])]
        world.withstands(
            lies.Forges(world.forged(world.keys[:1]), change=signed_by_first(world, content))
        )


def set_node(world, name, role, **endpoints):
    height, result = world.do(
        "authority",
        "op_set_node",
        node=identity_of(world.cluster, name).key,
        name=name,
        role=role,
        **endpoints,
    )
    assert result["code"] == 0, f"was not tested: set_node gives {result}"
    return height


def real_change(world):
    """The authority removes a voter. From then on, three signatures are enough.
    It follows the change while it runs, and also when it starts from block 1.
    section 8: the signers may change."""
    world.honest = lies.Sparing([each.key for each in world.keys[:4]], 3)
    with Client(world) as client:
        client.reach(world.add(1))
        world.removal = set_node(world, world.names[4], 0)
        with world.conduct(world.honest, world.honest):
            client.reach(world.add(2))
    with Client(world) as client:
        client.reach(world.add(1))


def new_address(world):
    """The only node that sends blocks has got a new address (IPv6, if possible).
    It learns the address from the change, and connects.
    section 3: set `IPV6` to 1; section 8: the signers may change, step 3."""
    old = world.gates[2]
    front = {
        kind: old.front[kind].replace("127.0.0.1", "[::1]" if HAS_IPV6 else "127.0.0.2")
        for kind in ("request", "publish")
    }
    world.gates.append(Gate(world.cluster, old.name, front).start())
    peers = world.link.ask("peers_query")[1]["peers"]
    set_node(
        world,
        old.name,
        2,
        **front,
        peer=next(each["peer"] for each in peers if each["name"] == old.name),
    )
    with world.only(world.gates[-1]), Client(world) as client:
        client.reach(world.add(1))


def former_voter(world):
    """A false block has the signatures of two voters, and of the removed one.
    It prints only true blocks, from another node.
    section 8: the key of a former voter proves nothing."""
    world.withstands(lies.Forges(world.forged(world.keys[:2] + world.keys[4:])))


def reaches_beside(world, lie):
    with world.conduct(lie, world.honest), Client(world) as client:
        client.reach(world.add(1))


def withheld_change(world):
    """A node says that the members have never changed.
    It asks another node, too, and follows the changes.
    section 8: a lying node can leave a change out."""
    reaches_beside(world, lies.Withholds(world.honest))


def skipped_change(world):
    """A node leaves the first change of the members out, and sends the second.
    It asks another node, too, and takes the earlier change.
    section 8: a lying node can leave a change out."""
    second = world.ask("change_query", after=world.removal)["block"]
    reaches_beside(world, lies.Withholds(world.honest, lies.certified(second, world.keys[:4])))


def replayed_change(world):
    """A node sends the first change of the members again, as the next one.
    It applies each change once, and goes on.
    section 8: the signers may change, step 4."""
    first = world.ask("change_query", after=0)["block"]
    reaches_beside(world, lies.Replays(world.honest, lies.certified(first, world.keys[:4])))


# ---- cases of a client that books ----


def says_final(world, code):
    first = world.blocks()[0]
    return lies.SaysFinal(
        code,
        lambda tx, receipt: lies.certified(
            lies.invented(world.keys[0], first, [tx], [receipt]), world.keys[:1]
        ),
    )


def false_final(world):
    """A node says "final" and "granted" for a taken slot, with a block of its own.
    It sends the transaction to another node, and prints the refusal.
    section 8: certificates."""
    world.books(says_final(world, 0), is_taken=True)


def false_slot_taken(world):
    """A node says "final" and "slot_taken" for a free slot, with a block of its own.
    It sends the transaction to another node, and prints the reservation.
    section 8: certificates."""
    world.books(says_final(world, SLOT_TAKEN), is_taken=False)


def false_receipt(world):
    """A node changes a refusal into "granted", under the true, certified header.
    It prints the refusal, from another node.
    section 8: Merkle roots."""
    world.books(lies.ChangesReceipt(), is_taken=True)


def another_receipt(world):
    """A node says "granted", and shows a true block with another transaction.
    It sends the transaction to another node, and prints the refusal.
    section 6, 5: `tx` of the receipt must be your transaction's hash."""
    true = world.true_proof(world.add(1))
    world.books(lies.SaysFinal(0, lambda *_: true), is_taken=True)


def lost_answer(world):
    """A node passes a transaction on, and does not answer.
    It sends the same bytes to another node, and prints the one reservation.
    section 6: idempotency."""
    world.books(lies.FallsSilent(), is_taken=False)


def false_refusal(world):
    """A node passes a transaction on, and says that it has refused it.
    It asks other nodes, and prints the reservation.
    section 6: unknown outcome."""
    world.books(lies.Denies("role"), is_taken=False)


def false_absence(world):
    """A node passes a transaction on, and says that no block will ever have it.
    It asks other nodes, and prints the reservation.
    section 6: unknown outcome."""
    world.books(lies.Denies(), is_taken=False)


def repeated_refusal(world):
    """A node says `replay` again and again, while no other node can answer.
    It counts that node once, waits for the others, and prints the reservation.
    section 6: unknown outcome."""
    world.books(lies.Insists("replay"), is_taken=False)


def false_expiry(world):
    """A node passes a transaction on, and says that it has expired.
    It asks other nodes, and prints the reservation.
    section 6: unknown outcome."""
    world.books(lies.Denies("expired"), is_taken=False)


def false_pruning(world):
    """A node drops a transaction, and says that it has deleted its block.
    It sends the transaction to another node, and prints the reservation.
    section 9: what to do after `not_found`."""
    world.books(lies.Answers(["submit"], refused("not_found")), is_taken=False)


def false_received(world):
    """A node drops a transaction, and says "received".
    It sends the transaction to another node, and prints the reservation.
    section 6, 5: the status can be lower than the step that you have requested."""
    world.books(lies.Keeps(), is_taken=False)


def censored(world):
    """A node drops a transaction in silence, and answers all other requests.
    It sends the transaction to another node, and prints the reservation.
    section 6: unknown outcome."""
    world.books(lies.Answers(["submit"], SILENCE), is_taken=False)


def false_busy(world):
    """A node says `busy`, and asks the client to wait for an hour.
    It asks another node at once, and prints the reservation.
    section 9: a refusal is an unverified claim of one node."""
    world.books(
        lies.Answers(["submit", "head_query"], refused("busy", details=msgpack.packb(3600000))),
        is_taken=False,
    )


def refused_proof(world):
    """A node says "final", and refuses the proof with `role`.
    It takes the proof from another node, and prints the reservation.
    section 9: a refusal is an unverified claim of one node."""
    world.books(lies.Answers(lies.PROOF_QUERIES, refused("role")), is_taken=False)


def withheld_proof(world):
    """A node says "final", and does not answer the query for the proof.
    It takes the proof from another node, and prints the reservation.
    section 5, 3: send a request again if no answer comes."""
    world.books(lies.Answers(lies.PROOF_QUERIES, SILENCE), is_taken=False)


def false_height(world):
    """A node claims a final height that the network has not reached.
    It does not wait for that height, and prints the reservation.
    section 8: certificates."""
    world.books(lies.Boasts(), is_taken=False)


# ---- cases of a proof that comes with the answer ----


def withstands_proof(world, prove):
    """The slot is taken, and the first node says "granted"."""
    world.books(lies.AttachesProof(prove), is_taken=True)


def with_receipt(world, block, tx, receipt, **fields):
    return lies.invented(world.keys[0], block, [tx], [receipt], **fields)


def attached_false_receipt(world):
    """A node attaches a true, certified header to a receipt that is not under it.
    It sends the transaction to another node, and prints the refusal.
    section 8: the proof in an answer, step 3."""
    true = world.true_proof(world.add(1))
    withstands_proof(world, lambda _, receipt: (true, receipt))


def attached_other_receipt(world):
    """A node attaches the true receipt and proof of another, granted transaction.
    It sends the transaction to another node, and prints the refusal.
    section 8: the proof in an answer, step 4."""
    true = world.true_proof(world.add(1))
    withstands_proof(world, lambda *_: (true, unpack("block", true["block"])["receipts"][0]))


def attached_false_header(world):
    """A node attaches a false header, with the signatures of the true one.
    It sends the transaction to another node, and prints the refusal.
    section 8: the proof in an answer, step 2."""
    true = world.true_proof(1)
    withstands_proof(
        world,
        lambda tx, receipt: (
            {**true, "block": with_receipt(world, true["block"], tx, receipt)},
            receipt,
        ),
    )


def attached_few_signers(world):
    """A node attaches a false header that three of five voters have signed.
    It sends the transaction to another node, and prints the refusal.
    section 8: the proof in an answer, step 2."""
    first = world.blocks()[0]
    withstands_proof(
        world,
        lambda tx, receipt: (
            lies.certified(with_receipt(world, first, tx, receipt), world.keys[:3]),
            receipt,
        ),
    )


def attached_false_parent(world):
    """A node attaches a false header, and after it a true one with its certificate.
    It sends the transaction to another node, and prints the refusal.
    section 8: the proof in an answer, step 1."""
    first, true = world.blocks()[0], world.true_proof(2)
    withstands_proof(
        world, lambda tx, receipt: (true, receipt, with_receipt(world, first, tx, receipt))
    )


def attached_other_chain(world):
    """A node attaches a header that all voters have signed, but on another chain.
    It sends the transaction to another node, and prints the refusal.
    section 8: the proof in an answer, step 1."""
    first, chain = world.blocks()[0], world.chain ^ 1
    withstands_proof(
        world,
        lambda tx, receipt: (
            lies.certified(with_receipt(world, first, tx, receipt, chain=chain), world.keys),
            receipt,
        ),
    )


# ---- cases of calls that only Perch's own clients have ----


def proof_in_answer(world):
    """Nodes answer without a proof, and then with one.
    It asks for the certified block only in the first case.
    section 8: the proof in an answer."""

    def queries(drops_proofs):
        counter = lies.CountsProofs(drops_proofs)
        world.books(counter, is_taken=False, others=counter)
        return counter.asked

    assert queries(drops_proofs=True) > 0, "has not verified an answer without a proof"
    # A node that has fallen behind can lack the certificate of a block.
    assert any(queries(drops_proofs=False) == 0 for _ in range(5)), "always asks for the block"


def denied_booking(world):
    """A node answers ask("tx") for a booking with "no block has it".
    It asks other nodes, and prints the status 3: final.
    section 6: unknown outcome."""
    tx = identity_of(world.cluster, "alice").tx([("op_reserve", world.free_slot())])[2]
    true = world.ask("submit", tx=tx, wait=2)
    world.cluster.wait_agreement()
    lie = lies.Answers(["tx_query"], lies.tx_status(tx, chain=world.chain, since=1))
    with (
        world.lying(lie),
        Client(world, "status", true["wallet"].hex(), true["id"].hex()) as client,
    ):
        printed = client.wait(1)
    assert printed == ["status 3"], f"printed {printed}"


def false_split(world):
    """A node reports another final block: alone, and then with a quorum's keys.
    It prints the status of a booking, and then that the history has split.
    section 8: certificates."""
    world.account = "is perch-wallet"
    booked = world.do("alice", "op_reserve", **world.free_slot())[1]["reservation"]
    true = world.ask("certificate_query", height=1)
    statement = pack(
        "vote_statement", **{**unpack("vote_statement", true["statement"]), "hash": bytes(32)}
    )

    def code(signers):
        lie = lies.Splits(
            {
                "statement": statement,
                "signatures": [
                    {"signer": key.key, "signature": lies.signature(key, "precommit", statement)}
                    for key in sorted(signers, key=lambda key: key.key)
                ],
            }
        )
        with world.conduct(lie, world.honest):
            return world.cluster.try_json("alice", "status", booked.hex())[1]["code"]

    assert code(world.keys[:1]) != "split", "believed one node's split"
    until(lambda: code(world.keys) == "split", 30, "a proved split is reported")


def false_readiness(world):
    """A node says that two dead voters are up, and one is to get its vote back.
    It asks other nodes, and does not send a change that stops the network.
    section 5: `peers` is one node's word."""
    cluster, dead, lie = world.cluster, world.names[-1], lies.SaysAllUp()
    world.account = "is perch-wallet"
    cluster.wallet("authority", "set-weight", dead, "0")
    cluster.script("kill", *world.names[-2:])
    for node in cluster.json["nodes"][:-2]:
        with contextlib.closing(world.connect(node)) as link:
            until(
                lambda: sum(not each["up"] for each in link.ask("peers_query")[1]["peers"]) == 2,
                30,
                "the dead nodes are missed",
            )

    with world.lying(lie):
        _, row = cluster.try_json("authority", "set-weight", dead, "1", "--timeout", "5s")
    assert row["code"] in ("not_ready", "timeout"), f"printed {row}"
    world.add(1)


READING = (
    first_node_down,
    wrong_key,
    last_block_message_lost,
    node_behind,
    node_restarts,
    deleted_blocks,
    another_network,
    held_back,
    garbled_blocks,
    signed_alone,
    too_few_signers,
    repeated_signer,
    foreign_signers,
    different_rounds,
    other_voters,
    signed_elsewhere,
    block_left_out,
    old_block,
    certificate_of_another_block,
    false_parent,
    invented_change,
    change_with_wrong_roots,
    invented_reset,
    garbled_change,
    refused_certificates,
    false_restore,
    late_old_block,
)
SUBMITTING = (
    false_final,
    false_slot_taken,
    false_receipt,
    another_receipt,
    lost_answer,
    false_refusal,
    false_absence,
    repeated_refusal,
    false_expiry,
    false_pruning,
    false_received,
    censored,
    false_busy,
    refused_proof,
    withheld_proof,
    false_height,
)
ATTACHING = (
    attached_false_receipt,
    attached_other_receipt,
    attached_false_header,
    attached_few_signers,
    attached_false_parent,
    attached_other_chain,
)
# Each of these needs the ones before it.
CHANGING = (
    real_change,
    new_address,
    former_voter,
    withheld_change,
    skipped_change,
    replayed_change,
)


def run_case(world, number, case):
    """Print the report of a case. Return True if the client has passed."""
    done, expected, section = (line.strip() for line in case.__doc__.split("\n"))
    begin, result = time.monotonic(), "passed"
    try:
        case(world)
    except AssertionError as failure:
        result = f"FAILED: the client {failure}"
    print(
        f"{number}. {done}\n   Expected: {expected}\n   Explained in "
        f"schemas/protocol.md, {section}\n   The client {world.account.rstrip()}\n   "
        f"{result} (engine {world.cluster.json['engine']}, "
        f"{time.monotonic() - begin:.1f} s)\n",
        flush=True,
    )
    return result == "passed"


def new_cluster(engine, **options):
    return Cluster(
        **{**ENGINES[engine], "nodes": 5}, engine=engine, max_faulty=1, chaos=True, **options
    )


def conforms(observer, booker, engine, booking):
    """Run all cases. Return a summary, and True if the client passes them."""
    cases = READING + (booking if booker else ()) + CHANGING
    with new_cluster(engine) as cluster, World(cluster, observer, booker) as world:
        passed = [run_case(world, *each) for each in enumerate(cases, 1)]
    client = " ".join(map(str, observer))
    return f"{client}, engine {engine}: {sum(passed)} of {len(cases)} cases passed", all(passed)


def all_conform(observer, booker, engines, booking=SUBMITTING + ATTACHING + INQUIRING):
    """Run all cases with each engine, at the same time. Return True
    if all pass."""
    no_etcd = why_no_etcd()
    usable = [name for name in engines if name != "etcd" or not no_etcd]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        results = list(pool.map(lambda name: conforms(observer, booker, name, booking), usable))

    for summary, _ in results:
        print(summary)
    if len(usable) < len(engines):
        print("engine etcd: not tried:", no_etcd)
    if not HAS_IPV6:
        print("IPv6: not tried; this machine lacks the address ::1")
    if not booker:
        print("reserving and inquiring: not tried; see --books")
    return all(good for _, good in results)


if __name__ == "__main__":
    if not __debug__:
        sys.exit("the verdicts are assertions; unset PYTHONOPTIMIZE")
    is_booker = sys.argv[1] == "--books"
    command = sys.argv[1 + is_booker :]
    sys.exit(0 if all_conform(command, is_booker and command, ENGINES) else 1)
