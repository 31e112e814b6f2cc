"""perch/members.py -- the members of a network, their certificates and their
changes (schemas/protocol.md, section 8).

Only the present voters count, also for old blocks: nodes sign those again. So
the key of a former voter proves nothing.
"""

import contextlib
import functools
import pathlib
from collections.abc import Iterable
from dataclasses import dataclass, replace

import msgpack

from .errors import Unproved, verify
from .files import write_durably
from .genesis import Genesis, Server
from .keys import h, has_signed, signed_bytes
from .messages import Fields, decode, pack
from .proofs import open_block, transaction_of
from .values import Operation

CHANGES = "set_node", "set_weight", "slash", "reset_nodes"
REMOVED, LEARNER, VOTER = range(3)  # roles of op_set_node


class TooFewSigners(Unproved):
    """The signatures are valid. The signers may be voters after a change."""


def statement_of(header: Fields, proof: Fields) -> bytes:
    """Return the bytes that the signers of a proof have signed for a block."""
    return pack(
        "vote_statement",
        chain=header["chain"],
        height=header["height"],
        hash=header["hash"],
        state_root=header["state_root"],
        round=proof["round"],
        voter_set=proof["voter_set"],
    )


def change_in(block: Fields) -> Operation | None:
    if len(block["txs"]) != 1 or len(block["receipts"]) != 1:
        return None
    operations = transaction_of(*block["txs"], *block["receipts"]).operations
    return next((op for op in operations if op.code == "granted" and op.name in CHANGES), None)


@dataclass(frozen=True)
class Members:
    """The members after the block `height`. A change makes a new object, so
    threads can share one."""

    genesis: Genesis
    nodes: dict[bytes, Server]
    weights: dict[bytes, int]  # of the voters
    height: int = 0
    changes: tuple[Fields, ...] = ()  # `certified` messages, the oldest first

    @functools.cached_property
    def voter_set(self) -> bytes:
        """The id by which a vote names these voters."""
        voters = sorted(item for item in self.weights.items() if item[1] > 0)
        parts = (key + weight.to_bytes(4, "big") for key, weight in voters)
        return h(b"perch/voters", *parts)[:16]

    @property
    def in_query(self) -> list[bytes]:
        """The `voter_set` of a query. Nodes assume that of the genesis."""
        return [self.voter_set] if self.genesis.max_faulty > 0 and self.changes else []

    def is_quorum(self, keys: Iterable[bytes]) -> bool:
        weights = sorted(self.weights.values(), reverse=True)
        total, faulty = sum(weights), sum(weights[: self.genesis.max_faulty])
        needed = max(1, min(total, (total + faulty + 2) // 2))
        return sum(self.weights.get(key, 0) for key in set(keys)) >= needed

    def include_honest(self, keys: Iterable[bytes], later: "Members | None" = None) -> bool:
        """True if these nodes include an honest one, or all voters. Any number
        of learners may lie, so a node counts only if it votes now, or `later`."""
        nodes, faulty = set(keys), self.genesis.max_faulty
        if faulty == 0:
            return bool(nodes)
        voters = self.weights.keys() | (later or self).weights.keys()
        return len(nodes & voters) > faulty or nodes >= self.weights.keys()

    def verify(self, statement: bytes, signatures: list[Fields]) -> None:
        """Check that a statement proves a final block. Votes for a lost block
        can be a quorum of other voters than those that they name."""
        self.verify_signatures(statement, signatures)
        if decode("vote_statement", statement)["voter_set"] not in ([], [self.voter_set]):
            raise TooFewSigners("a certificate for other voters")

    def verify_signatures(self, statement: bytes, signatures: list[Fields]) -> None:
        """Check that a quorum of the voters has signed a statement."""
        signers = [each["signer"] for each in signatures]
        verify(
            signers == sorted(set(signers)),
            "a certificate whose signers repeat, or are out of order",
        )
        message = signed_bytes("precommit", self.genesis.network, statement)
        verify(
            all(has_signed(each["signer"], each["signature"], message) for each in signatures),
            "a certificate with an invalid signature",
        )
        if not self.is_quorum(signers):
            raise TooFewSigners("a certificate by too few voters")

    def after(self, certified: Fields, may_reset: bool = False) -> "Members":
        """Verify a change, and return the members after it. The voter that
        stays can invent a reset, so only the user can vouch for one."""
        block = open_block(self.genesis, certified["block"])
        change = change_in(block)
        if change is None or block["height"] <= self.height:
            raise Unproved("a block that is no later change of the members")

        changed = replace(
            self.apply(change), height=block["height"], changes=(*self.changes, certified)
        )
        is_reset = change.name == "reset_nodes"
        # The voter that stays can lack the last change of the others.
        check = changed.verify_signatures if is_reset else self.verify
        check(statement_of(block, certified), certified["signatures"])
        verify(
            may_reset or not is_reset,
            "a reset of the network; if the authority confirms it, copy its "
            f"file GENESIS.members to {members_path(self.genesis)}",
        )
        return changed

    def apply(self, change: Operation) -> "Members":
        nodes, weights = dict(self.nodes), dict(self.weights)
        fields = change.fields
        if change.name == "slash":
            weights[decode("double_signing", fields["evidence"])["signer"]] = 0
            return replace(self, weights=weights)

        key = fields["node"]
        if change.name == "set_weight":
            weights[key] = fields["weight"]
        elif change.name == "reset_nodes":
            verify(key in weights, "a reset to a node that is no voter")
            nodes, weights = {key: nodes[key]}, {key: 1}
        else:
            nodes[key] = Server(fields["name"], key, fields["request"])
            weights.setdefault(key, 1)
            if fields["role"] != VOTER:
                del weights[key]
            if fields["role"] == REMOVED:
                del nodes[key]
        return replace(self, nodes=nodes, weights=weights)


def first_members(genesis: Genesis) -> Members:
    return Members(
        genesis, {node.key: node for node in genesis.nodes}, dict.fromkeys(genesis.voters, 1)
    )


# ---- the file GENESIS.members, which Perch's programs share ----


def members_path(genesis: Genesis) -> pathlib.Path:
    chain = f".{genesis.chain}" if genesis.chain else ""
    return pathlib.Path(f"{genesis.path}.members{chain}")


def load_changes(members: Members) -> Members:
    """Apply the stored changes that are new. A missing or damaged part does no
    harm: the nodes have these changes, too."""
    with (
        contextlib.suppress(OSError, ValueError, TypeError, Unproved),
        open(members_path(members.genesis), "rb") as file,
    ):
        for data in msgpack.Unpacker(file):
            certified = decode("certified", data)
            block = open_block(members.genesis, certified["block"])
            if block["height"] > members.height:
                members = members.after(certified, may_reset=True)
    return members


def store_changes(members: Members) -> None:
    data = b"".join(msgpack.packb(pack("certified", **certified)) for certified in members.changes)
    write_durably(members_path(members.genesis), data, replace=True)
