"""perch/transactions.py -- signs transactions, and finds their outcome
(schemas/protocol.md, section 6).

A caller that gets Refused may book again. So that needs a certified receipt, or
the word of a quorum that the transaction is in no block and cannot get into
one. In all other cases the outcome is unknown.
"""

import contextlib
import os
import pathlib
import time
from collections.abc import Callable, Sequence

from .batches import is_urgent, may_be_batched
from .calls import Cancelled
from .connection import WAIT_FINAL, Delivery
from .errors import NoAnswer, NotSent, OutcomeUnknown, Refused, Unproved, verify
from .files import write_durably
from .genesis import Server
from .keys import Identity, h, has_signed, signed_bytes
from .messages import RULES, Fields, Malformed, check, decode, must, pack, sentence, with_ids
from .network import Network, log
from .proofs import transaction_of
from .refusals import explain
from .values import Operation, Transaction

PLANNED = "reserve", "amend", "extend", "cancel", "reassign", "split", "join"
PROTOCOL = 4  # the version of the ledger's rules that this package speaks
VALID_MS = 60000  # a new transaction can get into a block for so long
VALID_MAX_MS = 300000  # no block has a transaction longer before its valid_until
UNKNOWN, FINAL = 0, 3  # of tx_status
# Refusals of the transaction itself. Others are about the node that gives them.
REJECTIONS = (
    "encoding",
    "expired",
    "key",
    "length",
    "replay",
    "role",
    "signature",
    "text",
    "version",
)


class Denied(Refused):
    """A node is certain that a transaction has no effect, now or later."""


def encode_operations(operations: Sequence[tuple[str, Fields]]) -> list[Fields]:
    ops = []
    for each in operations:
        must(
            isinstance(each, (tuple, list)) and len(each) == 2 and isinstance(each[1], dict),
            f"an operation is (name, fields), not {each!r:.60}",
        )
        rule = "op_" + each[0]
        fields = with_ids(rule, each[1])
        check(rule, fields)
        ops.append({"kind": RULES[rule]["op"], "body": pack(rule, **fields)})
    return ops


def operation_of(step: Fields) -> tuple[str, Fields]:
    """Decode a step of a plan from perch-web's /api/v1/plan, for Client.submit().
    Raises ValueError if the step is damaged, or neither books nor changes a flight."""
    name = step["name"]
    must(name in PLANNED, f"a plan has no operation {name!r:.60}; do not sign this one")
    try:
        return name, decode("op_" + name, bytes.fromhex(step["body"]))
    except Malformed as error:
        raise ValueError(f"the step has no valid operation, but {error}") from None


class Signed:
    """A signed transaction. `source` names it in errors. `is_new`: this call
    has signed it, so no earlier call can have sent it."""

    def __init__(self, network: bytes, data: bytes, source: object, is_new: bool = False) -> None:
        try:
            envelope = decode("envelope", data)
            self.tx = decode("tx", envelope["body"])
        except Malformed as error:
            raise ValueError(
                f"{source} has no valid transaction, but {error}; restore it"
            ) from None
        # Nodes would refuse a damaged copy, although a block has the original.
        must(
            is_new
            or len(envelope["signature"]) == 64
            and has_signed(
                self.tx["wallet"],
                envelope["signature"],
                signed_bytes("tx", network, envelope["body"]),
            ),
            f"{source} is damaged, or is for another network",
        )
        self.data, self.hash = data, h(envelope["body"]).hex()
        self.body, self.source, self.is_new = envelope["body"], source, is_new
        self.delivery = Delivery()


def has_operation(ops: list[Fields], name: str) -> bool:
    return any(op["kind"] == RULES["op_" + name]["op"] for op in ops)


def advice_for(ops: list[Fields]) -> str:
    """Return what to do while the outcome of these operations is unknown."""
    if has_operation(ops, "request_clearance"):
        return "the aircraft may start: stay clear, and call abort() or resume()"
    if has_operation(ops, "abort_take_off"):
        return "the aircraft may start: stay clear, and call abort() again"
    if has_operation(ops, "stop_pad"):
        return "the pad may not be stopped: stay clear, and call resume()"
    return "do not book again: call resume()"


def advice_if_unsent(ops: list[Fields]) -> str:
    return advice_for(ops) if has_operation(ops, "abort_take_off") else "repeat the same call"


def sign(
    identity: Identity, ops: list[Fields], file: pathlib.Path | None, valid_ms: int | None = None
) -> Signed:
    """Sign operations. If the file exists, return its transaction instead."""
    if valid_ms is None:
        valid_ms = VALID_MS
    tx: Fields = {
        "id": os.urandom(16),
        "wallet": identity.key,
        "ops": ops,
        "valid_until": int(1000 * time.time()) + valid_ms,
    }
    check("tx", tx)
    data = identity.envelope("tx", pack("tx", **tx))
    check("submit", {"tx": data})
    if file is None:
        return Signed(identity.network, data, "the transaction", is_new=True)

    if not file.exists():
        write_durably(file, data, replace=False)
    stored = file.read_bytes()
    signed = Signed(identity.network, stored, file, is_new=stored == data)
    must(
        (signed.tx["wallet"], signed.tx["ops"]) == (identity.key, ops),
        f"{file} has another transaction; resume() returns its outcome, and a "
        "new one needs another file",
    )
    return signed


def dry_run(
    ask: Callable[..., Fields], identity: Identity, operations: Sequence[tuple[str, Fields]]
) -> list[Operation] | None:
    """Return the operations as an evaluator would grant them now, or None if it would
    refuse them. `ask` is Client.ask. No node accepts the signature."""
    signer = Identity(h(identity.network), bytes(identity.secret))
    signed = sign(signer, encode_operations(operations), None).data
    result = transaction_of(signed, ask("simulate", tx=signed)["receipt"])
    return result.operations if all(op.code == "granted" for op in result.operations) else None


def older_network(version: str) -> str:
    return (
        f"the network has protocol version {version}, and this package needs version {PROTOCOL}; "
        "ask the authority to raise the version (run/docs/operating/upgrade.md)"
    )


def check_protocol(network: Network, ops: list[Fields], deadline: float) -> None:
    """Name the cause if operations were malformed because the network is older."""
    try:
        status = network.first(
            lambda node: network.links.ask(node, "status_query", "status"), deadline
        )
    except (NoAnswer, Refused):
        return
    for chain in status["chains"]:
        numbers = {each["name"]: each["value"] for each in chain["numbers"]}
        version = numbers.get("protocol_version", PROTOCOL)
        if chain["chain"] == network.genesis.chain and version < PROTOCOL:
            is_abort = has_operation(ops, "abort_take_off")
            warning = "the aircraft may start: stay clear. " if is_abort else ""
            raise Refused("protocol_version", warning + older_network(str(version)))


def ask_status(network: Network, node: Server, signed: Signed) -> Fields:
    """Submit a transaction to a node. Return its status, or raise Denied."""

    def submit() -> Fields:
        return network.links.ask(
            node, "submit", "tx_status", signed.delivery, tx=signed.data, wait=WAIT_FINAL
        )

    try:
        status, refusal = submit(), Refused("expired", sentence("expired"))
    except Refused:
        # A node that is behind may lack the wallet's key. It refuses this query.
        network.links.ask(node, "head_query", "head", fresh=1)
        try:
            return submit()
        except Refused as again:
            refusal = again
        status = network.links.ask(
            node, "tx_query", "tx_status", wallet=signed.tx["wallet"], id=signed.tx["id"]
        )
    if status["status"] != UNKNOWN:
        return status

    valid_until = signed.tx["valid_until"]
    if refusal.code not in REJECTIONS:
        raise refusal
    if not 0 < status["since"] < valid_until - VALID_MAX_MS:
        raise NoAnswer("it lacks old blocks that may have the transaction")
    if refusal.code == "expired" and status["as_of_time"] < valid_until:
        raise NoAnswer(f"{refusal} (only a later block can confirm this)")
    raise Denied(refusal.code, refusal.text)


def proved_outcome(network: Network, signed: Signed, status: Fields) -> Transaction:
    """Verify the proof that came with a status."""
    network.check_receipt(status["receipt"], status["proof"])
    verify(
        decode("receipt", status["receipt"])["tx"].hex() == signed.hash,
        "the receipt of another transaction",
    )
    return transaction_of(signed.data, status["receipt"])


def ask_outcome(network: Network, node: Server, signed: Signed) -> Transaction:
    try:
        status = ask_status(network, node, signed)
        if status["status"] != FINAL:
            raise NoAnswer("the transaction is not final yet")
        if "proof" in status:
            return proved_outcome(network, signed, status)

        height = status["height"]
        block = network.recent_block(height, status["block"]) or network.certified_block(
            node, height
        )
    except Denied:
        raise
    except Refused as refused:  # this says nothing about the transaction
        raise NoAnswer(str(refused)) from refused

    index = status["index"]
    if index >= min(len(block["txs"]), len(block["receipts"])):
        raise Unproved("a block without the transaction")
    found = transaction_of(block["txs"][index], block["receipts"][index])
    verify(found.hash == signed.hash, "the receipt of another transaction")
    return found


def refusal_of(op: Operation, position: int | None) -> Refused:
    # A message names the version that was signed, and not the present one.
    signed_version = {name: op.fields[name] for name in op.fields.keys() & {"version"}}
    text, text_ja = explain(op.code, op.name, op.fields | op.details | signed_version)
    return Refused(op.code, text, op.details, position, text_ja)


def settle(network: Network, signed: Signed, deadline: float) -> list[Operation]:
    """Send a transaction until it is final. Return its granted operations."""
    voters = len(network.members.weights)
    if signed.is_new and may_be_batched(signed.tx, len(signed.body), voters, deadline):
        signed.delivery.body = signed.body
    # Bookings do not race, because their copies would add to the load of slow nodes.
    width = 1 if is_urgent(signed.tx) else 0
    ahead = network.beside_search("submit", signed.delivery, tx=signed.data, wait=WAIT_FINAL)
    try:
        with contextlib.closing(signed.delivery), ahead:
            final = network.first(
                lambda node: ask_outcome(network, node, signed), deadline, width=width
            )
    except Denied as denied:
        raise Refused(denied.code, denied.text) from None
    except (NoAnswer, Refused) as error:
        if signed.is_new and not signed.delivery.was_sent:
            raise NotSent(
                f"{signed.source} was not sent by this call, "
                f"so {advice_if_unsent(signed.tx['ops'])}. {error}",
                signed.data,
            ) from None
        raise OutcomeUnknown(
            f"the outcome is not known yet, so {advice_for(signed.tx['ops'])}. {error}", signed.data
        ) from None
    except (KeyboardInterrupt, Cancelled):
        if has_operation(signed.tx["ops"], "request_clearance"):
            log.warning(
                "the request may be open, so the aircraft may start: stay clear, or call abort()"
            )
        raise

    if any(op.code == "malformed" for op in final.operations):
        check_protocol(network, signed.tx["ops"], deadline)
    if final.code != "granted":
        raise Refused(final.code, sentence(final.code))
    for i, op in enumerate(final.operations):
        if op.code not in ("granted", "rolled_back"):
            raise refusal_of(op, i)
    return final.operations
