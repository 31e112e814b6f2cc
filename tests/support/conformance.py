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
import shutil
import subprocess
import sys
import tempfile
import threading
import time

import msgpack
import zmq

import lies
import pyclient
import signer
from cluster import ENGINES, LONG, POLL_S, TIMEOUT_FACTOR, Cluster, has_ipv6, until, why_no_etcd
from gate import SILENCE, Conduct, Gate, refused
from lying_evaluator import LyingEvaluator, as_release_1_0
from pyclient import h, identity_of, pack, unpack

LIMIT_S = 30  # for the client, to print what it lacks
HAS_IPV6 = has_ipv6()
SLOT_TAKEN = 1


class Client:
    """A run of the client that is tested, with a copy of the genesis alone.
    `words` are the arguments after it, and `more` is added to the genesis."""

    def __init__(self, world, *words, more=""):
        self.world, self.lines = world, []
        folder = tempfile.mkdtemp(dir=world.cluster.base)
        genesis = shutil.copy(world.cluster.json["genesis"], folder)
        with open(genesis, "a", encoding="utf-8") as file:
            file.write(more)
        with open(f"{folder}/log", "w", encoding="utf-8") as self.log:
            self.process = subprocess.Popen(
                [*(world.booker if words else world.observer), genesis, *map(str, words)],
                stdout=subprocess.PIPE,
                stderr=self.log,
                text=True,
            )
        self.reader = threading.Thread(target=self.read, daemon=True)

    def read(self):
        for line in self.process.stdout:
            self.lines.append(line.strip())

    def __enter__(self):
        self.reader.start()
        return self

    def __exit__(self, *_):
        code = self.process.poll()
        self.process.kill()
        self.process.wait()
        self.reader.join()
        self.world.account = f"printed {len(self.lines)} lines"
        if code:
            with open(self.log.name, encoding="utf-8") as file:
                self.world.account += (
                    f", and ended with exit code {code}:\n"
                    f"{''.join('      | ' + row for row in file)}"
                )

    def wait(self, count):
        """Wait for so many lines, or for the client's end."""
        end = time.monotonic() + LIMIT_S
        while len(self.lines) < count and self.reader.is_alive():
            assert time.monotonic() < end, (
                f"printed only {len(self.lines)} of {count} lines in {LIMIT_S} s"
            )
            time.sleep(POLL_S)
        return list(self.lines)

    def reach(self, height):
        """The client must print all blocks up to this height: no gap, none
        twice, none false."""
        for count in 1, height:
            lines = self.wait(count)
            for i, (line, block) in enumerate(zip(lines, self.world.blocks()), 1):
                right = f"{i} {h(unpack('block', block)['header']).hex()}"
                assert line == right, f"printed '{line!s:.90}', not '{right}'"
        assert len(lines) >= height, f"ended after block {len(lines)} of {height}"


class World:
    """A cluster behind gates, and the commands of the client."""

    def __init__(self, cluster, observer, booker):
        self.cluster, self.observer, self.booker = cluster, observer, booker
        self.account = "did not start"  # of the client's last run
        self.names = [node["name"] for node in cluster.json["nodes"]]
        self.keys = [identity_of(cluster, name) for name in self.names]
        self.chain = pyclient.messages.ENGINES.index(cluster.json["engine"])
        self.context, self.gates, self.known = zmq.Context(), [], []
        self.honest = Conduct()
        self.start = pyclient.now_ms() // 1000 * 1000 + 3600000

    def __enter__(self):
        cluster = self.cluster
        cluster.script("kill", *self.names)
        fronts = [dict(node) for node in cluster.json["nodes"]]
        for node in cluster.json["nodes"]:
            for port, kind in enumerate(("request", "publish"), cluster.free_ports(2)):
                node[kind] = f"tcp://127.0.0.1:{port}"
                cluster.set_conf(node["name"], f'{kind} = "{node[kind]}"')
        try:
            for front in fronts:
                self.gates.append(Gate(cluster, front["name"], front).start())
            cluster.script("restart", *self.names)
            self.link = self.connect(cluster.json["nodes"][1])
            self.add(2)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for gate in self.gates:
            gate.stop()
        self.context.destroy(0)

    def connect(self, server):
        return pyclient.Link(
            self.context,
            identity_of(self.cluster, "bob"),
            server["request"],
            bytes.fromhex(server["key"]),
        )

    def ask(self, name, **fields):
        """Ask an honest node, until it can answer."""

        def answer():
            try:
                return self.link.ask(name, chain=self.chain, **fields)[1]
            except pyclient.Refused as refusal:
                assert refusal.code in ("behind", "busy", "signers", "timeout"), (
                    f"was not tested: {refusal}"
                )
                return None

        return until(answer, 30, name)

    def blocks(self):
        while more := self.ask("blocks_query", from_=len(self.known) + 1, blocks_max=256)["blocks"]:
            self.known += more
        return self.known

    def true_proof(self, height):
        return self.ask("certified_query", height=height)

    def do(self, wallet, rule, **fields):
        """Return the height and the result of an operation."""
        tx = identity_of(self.cluster, wallet).tx([(rule, fields)])[2]
        status = self.ask("submit", tx=tx, wait=2)
        return status["height"], unpack("receipt", status["receipt"])["ops"][0]

    def free_slot(self, port="haneda"):
        self.start += 600000
        return {"port": port, "pad": "A", "start": self.start, "end": self.start + 60000}

    def add(self, count):
        """Make blocks. Return the height of the last one."""
        return [self.do("alice", "op_reserve", **self.free_slot())[0] for _ in range(count)][-1]

    @contextlib.contextmanager
    def fault(self, *command, fix):
        """Cause a fault with run/cluster.sh, and fix it at the end."""
        self.cluster.script(*command)
        try:
            yield
        finally:
            self.cluster.script(*fix)

    @contextlib.contextmanager
    def conduct(self, first, others, count=1):
        """Give the first `count` gates one conduct, and the rest another."""
        for i, gate in enumerate(self.gates):
            gate.conduct = first if i < count else others
        try:
            yield
        finally:
            for gate in self.gates:
                gate.conduct = self.honest

    def lying(self, lie, count=1):
        return self.conduct(lie, lies.Waits(lie), count)

    def only(self, gate):
        """All other gates say that their nodes are behind."""
        stack = contextlib.ExitStack()
        stack.enter_context(self.lying(Conduct(), count=0))
        gate.conduct = self.honest
        return stack

    def withstands(self, lie, count=1):
        """The client must print the true blocks."""
        with self.lying(lie, count), Client(self) as client:
            client.reach(len(self.blocks()))

    def books(self, lie, is_taken, others=None):
        """The client must print what the ledger has. `others` is the conduct of
        the honest gates, if they need not wait for a lie."""
        slot = self.free_slot()
        if is_taken:
            self.do("bob", "op_reserve", **slot)
        with (
            self.conduct(lie, others or lies.Waits(lie)),
            Client(self, "reserve", self.cluster.dir / "keys/alice.key", *slot.values()) as client,
        ):
            printed = client.wait(1)

        right = "refused slot_taken"
        if not is_taken:
            _, result = self.do("bob", "op_reserve", **slot)
            assert result["code"] == SLOT_TAKEN, f"printed {printed}, and has not reserved the slot"
            right = (
                "reserved "
                + unpack("detail_slot_taken", result["details"])["conflicts"][0][
                    "reservation"
                ].hex()
            )
        assert printed == [right], f"printed {printed}, not '{right}'"

    def forged(self, signers, rounds=None):
        """Return a false block 1, with these signatures."""
        return lies.certified(lies.invented(self.keys[0], self.blocks()[0]), signers, rounds)


class PortWorld(World):
    """The clients are the controllers of haneda and kansai. Their transactions
    are the clearances and the reports of a flight."""

    def __init__(self, cluster):
        super().__init__(cluster, None, None)
        self.flights = 0
        cluster.script("kill", "haneda", "kansai", "naha")

    def wait_row(self, port, **fields):
        self.cluster.wait_rows(port, LIMIT_S / TIMEOUT_FACTOR, **fields)

    @contextlib.contextmanager
    def controller(self, port, lie):
        """Start a controller, which has no reason to avoid the liar yet. It
        must believe no refusal."""
        before = len(self.cluster.log_rows(port, event="refused_by_node"))
        lie.told = 0
        with (
            self.conduct(lie, lies.Waits(lie, only="submit")),
            self.fault("restart", port, fix=["stop", port]),
        ):
            yield
        believed = self.cluster.log_rows(port, event="refused_by_node")[before:]
        assert not believed, f"printed {believed}"

    def clears(self, lie, aircraft, port, order, last_op):
        """The port's controller must give an order, and release the pad."""
        alice = signer.Signer(self.cluster, "alice", self.chain)
        with self.controller(port, lie), contextlib.closing(alice):
            reservation = alice.reserve(port, "A", 1, 200, aircraft, 1 if order == "depart" else 2)
            if order == "depart":
                self.wait_row(port, event="pad", aircraft=aircraft)
            assert alice.request(reservation, 1) == "granted", "was not asked"
            self.wait_row(port, event="order", order=order, aircraft=aircraft)
            self.wait_row(port, event="final", op=last_op, aircraft=aircraft)

        states = [
            row["to"] for row in self.cluster.wallet_rows("alice", "history", reservation.hex())
        ]
        assert "cleared" in states and states[-1] == "released", (
            f"ordered '{order}', but the ledger has {states}"
        )

    def books(self, lie, is_taken):
        """Land an aircraft. To save time, only each fourth takes off before."""
        self.flights += 1
        self.account = "is perch-controller"
        aircraft = f"JA{self.flights:02d}"
        if LONG or self.flights % 4 == 1:
            self.clears(lie, aircraft, "haneda", "depart", "departed")
        self.clears(lie, aircraft, "kansai", "land", "vacated")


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
    """Nodes answer without a proof, as those of release 1.0 do, and then with one.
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


# ---- cases of a client that inquires ----


def inquires(world, lie, may_end=True, ask=None):
    """The client must print the one reservation of a window."""
    slot = world.free_slot("kansai")
    _, result = world.do("bob", "op_reserve", **slot)
    with (
        LyingEvaluator(world.cluster, lie, ask) as evaluator,
        Client(
            world, "inquire", evaluator.option[1], "kansai", slot["start"], slot["end"]
        ) as client,
    ):
        printed = client.wait(1)
    right = "reservations " + result["reservation"].hex()
    assert printed == [right] or may_end and not printed and evaluator.heard, (
        f"printed {printed}, not '{right}'"
    )


def hide(name, fields):
    if name == "window_proof":
        fields.update(reservations=[], parts=[2], hashes=[])
    elif "reservations" in fields:
        fields.update(reservations=[], more=0)


def proof_in(name, fields):
    return fields if name == "proof" else fields.get("proof") if name.endswith("_proof") else None


def true_answers(world, port):
    """Return the evaluator's present answers about a port, by name."""
    link = world.connect(world.cluster.json["evaluator"])
    height = len(world.blocks())
    until(
        lambda: link.ask("ports_query")[1]["as_of"]["height"] >= height,
        20,
        "the evaluator has all blocks",
    )
    answers = dict(
        [
            link.ask("window_query", port=port, start=0, end=pyclient.now_ms() + 31 * 86400000),
            link.ask("proof_query", port=port),
            link.ask("timetable_query", port=port),
        ]
    )
    link.close()
    return {**answers, "first_proof": {"proof": answers["proof"], "covered": 0, "cuts": []}}


def honest_evaluator(world):
    """The evaluator tells the truth.
    It prints the reservation.
    section 8: the proof of a port."""
    inquires(world, lambda *_: None, may_end=False)


def hidden_reservation(world):
    """The evaluator leaves a port's reservations out.
    It ends without an answer.
    section 8: the proof of a port, step 7."""
    inquires(world, hide)


def old_evaluator(world):
    """The evaluator is of release 1.0, and refuses to prove a window.
    It prints the reservation.
    section 8: the proof of a window."""
    inquires(world, lambda *_: None, may_end=False, ask=as_release_1_0)


def hidden_by_old_evaluator(world):
    """The evaluator refuses to prove a window, and then leaves the reservations out.
    It ends without an answer.
    section 8: the proof of a port, step 7."""
    inquires(world, hide, ask=as_release_1_0)


def hidden_window(world):
    """The evaluator sends the true hash of the port in place of its reservations.
    It ends without an answer.
    section 8: the proof of a window, step 3."""

    def lie(name, fields):
        if name == "window_proof":
            fields.update(reservations=[], parts=[1], hashes=[fields["proof"]["live"]])

    inquires(world, lie)


def false_proof(world, has_header=False):
    """The evaluator leaves a port's reservations out, and adjusts their hash.
    It ends without an answer.
    section 8: the proof of a port, step 4."""

    def lie(name, fields):
        hide(name, fields)
        if proof := proof_in(name, fields):
            proof["live"] = bytes(32)
            if has_header:
                proof["header"] = pack(
                    "header",
                    **{
                        **unpack("header", proof["header"]),
                        "proposer": world.keys[0].key,
                        "state_root": pyclient.state_root(proof),
                    },
                )
                proof["signature"] = lies.signature(world.keys[0], "block", proof["header"])

    inquires(world, lie)


def false_state(world):
    """The evaluator invents a state without reservations, and one node signs it.
    It ends without an answer.
    section 8: the proof of a port, step 1."""
    false_proof(world, has_header=True)


def another_port(world):
    """The evaluator sends the true proof and timetable of another port.
    It ends without an answer.
    section 8: the proof of a port."""
    answers = {}

    def lie(name, fields):
        if proof_in(name, fields):
            answers.update(true_answers(world, "naha"))
        fields.update(answers.get(name, {}))

    inquires(world, lie)


def old_proof(world):
    """At first, the evaluator sends a true proof from before the reservation.
    It asks the nodes for the final height, and waits for it or ends.
    section 8: the proof of a port, step 8."""
    old, proofs = true_answers(world, "kansai"), []

    def lie(name, fields):
        if proof_in(name, fields):
            proofs.append(name)
        if len(proofs) <= 2:
            fields.update(old.get(name, {}))

    inquires(world, lie)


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
INQUIRING = (
    honest_evaluator,
    old_evaluator,
    hidden_reservation,
    hidden_by_old_evaluator,
    hidden_window,
    false_proof,
    false_state,
    another_port,
    old_proof,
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
