"""perch/proofs.py -- checks blocks and states against their hashes
(schemas/protocol.md, section 8).

A header proves all that these functions check. members.py checks that the
voters have signed the header.
"""

from dataclasses import dataclass

from .errors import verify
from .genesis import Genesis
from .keys import h
from .messages import OPERATIONS, Fields, Malformed, decode, open_details, pack, refusal
from .values import Block, Operation, Transaction, reservation_of, time_of

SET_LEAVES_MAX = 7  # a larger set of reservations is split
DEPTH_MAX = 21  # branches above a reservation
BRANCH, HIDDEN, SHOWN = range(3)  # the parts of a window_proof
LENGTH_MS_MAX = 24 * 3600 * 1000  # of a reservation that has not begun


# ---- blocks ----


def merkle_top(nodes: list[bytes]) -> bytes:
    while len(nodes) > 1:  # the last one of an odd number moves up as it is
        pairs = zip(nodes[::2], nodes[1::2])
        nodes = [h(b"\1", *pair) for pair in pairs] + nodes[len(nodes) & ~1 :]
    return nodes[0] if nodes else h()


def open_header(genesis: Genesis, data: bytes) -> Fields:
    """Return the fields of a header, and its `hash`."""
    header = decode("header", data)
    verify(
        (header["network"], header["chain"]) == (genesis.network, genesis.chain),
        "a block of another chain",
    )
    return {**header, "hash": h(data)}


def open_block(genesis: Genesis, data: bytes) -> Fields:
    """Return the fields of a block and of its header, and its `hash`."""
    block = decode("block", data)
    header = open_header(genesis, block["header"])
    for items, root in ("txs", "tx_root"), ("receipts", "receipt_root"):
        verify(
            merkle_top([h(b"\0", item) for item in block[items]]) == header[root],
            f"a block whose {items} are not its header's",
        )
    return {**block, **header}


def open_receipt_proof(genesis: Genesis, receipt: bytes, proof: Fields) -> list[Fields]:
    """Return the headers of a proof: that of the receipt's block, and of the
    blocks after it. The certificate of the last one proves all."""
    headers = [open_header(genesis, data) for data in proof["headers"]]
    verify(
        all(header["parent"] == before["hash"] for before, header in zip(headers, headers[1:])),
        "headers that do not follow each other",
    )

    node, sides = h(b"\0", receipt), proof["sides"]
    for other in proof["path"]:
        node = h(b"\1", other, node) if sides & 1 else h(b"\1", node, other)
        sides >>= 1
    verify(sides == 0 and node == headers[0]["receipt_root"], "a receipt that is not its header's")
    return headers


def name_of(kind: int) -> str:
    """Return the name of an operation. Old blocks have earlier forms of some
    operations, which get the same name."""
    return OPERATIONS.get(kind, "unknown").removeprefix("op_").removesuffix("_v2")


def operation_of(wallet: bytes, op: Fields, result: Fields) -> Operation:
    """Anybody can put any bytes into an operation. It is refused then, and its
    name here is "unknown"."""
    try:
        name, fields = name_of(op["kind"]), decode(OPERATIONS[op["kind"]], op["body"])
    except (KeyError, Malformed):
        name, fields = "unknown", {}

    code, details = refusal(result["code"]), open_details(result["details"])
    is_new = code == "granted" and name in ("reserve", "reservation")
    verify(
        not is_new or "displaced" in details,  # only a grant has this field
        "a granted reservation without its details",
    )
    own = {
        "id": result["reservation"],
        "operator_key": wallet,
        "movement": fields.get("movement", 0),
    }
    reservation = reservation_of(details | own) if is_new else None
    return Operation(name, fields, code, details, result["reservation"].hex(), reservation)


def transaction_of(signed: bytes, encoded_receipt: bytes) -> Transaction:
    body = decode("envelope", signed)["body"]
    tx, receipt = decode("tx", body), decode("receipt", encoded_receipt)
    results = receipt["ops"] or len(tx["ops"]) * [
        {"code": receipt["code"], "reservation": b"", "details": b""}
    ]
    return Transaction(
        tx["id"].hex(),
        h(body).hex(),
        tx["wallet"].hex(),
        refusal(receipt["code"]),
        [operation_of(tx["wallet"], *pair) for pair in zip(tx["ops"], results)],
    )


def block_of(block: Fields) -> Block:
    return Block(
        block["height"],
        block["hash"].hex(),
        block["parent"].hex(),
        time_of(block["time"]),
        block["proposer"].hex(),
        list(map(transaction_of, block["txs"], block["receipts"])),
    )


# ---- the state of a port ----


@dataclass(frozen=True, order=True)
class Leaf:
    start: int
    id: bytes
    hash: bytes


def climb(node: bytes, index: int, count: int, path: list[bytes]) -> bytes:
    """Return the root of a tree over all ports, from a leaf and its path."""
    verify(index < count, "a proof of a port that does not exist")
    while count > 1:
        verify(len(path) >= 3, "a proof whose path is too short")
        node = h(*path[: index % 4], node, *path[index % 4 : 3])
        index, count, path = index // 4, (count + 3) // 4, path[3:]
    verify(not path, "a proof whose path is too long")
    return node


def state_root(proof: Fields) -> bytes:
    index, count = proof["index"], proof["count"]
    return h(
        b"perch/state",
        count.to_bytes(4, "big"),
        climb(h(b"\0", proof["port"]), index, count, proof["path"]),
        climb(proof["live"], index, count, proof["live_path"]),
        proof["rest"],
        pack("record_rekeys", **proof["rekeys"]),
    )


def set_hash(leaves: list[Leaf]) -> bytes:
    if not leaves:
        return bytes(32)
    if len(leaves) <= SET_LEAVES_MAX or leaves[0].start == leaves[-1].start:
        return h(b"\2", *(leaf.hash for leaf in leaves))
    shift = ((leaves[0].start ^ leaves[-1].start).bit_length() - 1) & ~1
    return h(
        *(
            set_hash([leaf for leaf in leaves if leaf.start >> shift & 3 == part])
            for part in range(4)
        )
    )


def leaves_of(proof: Fields, reservations: list[Fields]) -> list[Leaf]:
    leaves = []
    for record in reservations:
        key = record["operator_key"]
        for rekey in reversed(proof["rekeys"]["keys"]):
            if rekey["from_port"] <= proof["index"]:
                key = {rekey["key"]: rekey["former"], rekey["former"]: rekey["key"]}.get(key, key)
        leaves.append(
            Leaf(
                record["start"],
                record["id"],
                h(b"\0", pack("record_reservation", **{**record, "operator_key": key})),
            )
        )
    return sorted(leaves)


def live_hash(proof: Fields, reservations: list[Fields]) -> bytes:
    """Return the value that `live` of a proof has for all reservations of a port."""
    return set_hash(leaves_of(proof, reservations))


def shown_count(window: Fields) -> int:
    return sum(part - SHOWN for part in window["parts"] if part >= SHOWN)


def check_window(
    window: Fields, reservations: list[Fields], now: int, start: int, end: int
) -> None:
    """Check that these are the reservations that a window_proof shows, and that
    it hides none that overlaps [start, end). `now` is the time of its block."""
    leaves = leaves_of(window["proof"], reservations)
    parts, hashes, at = window["parts"][::-1], window["hashes"][::-1], 0
    mismatch = "reservations that do not match their proof"

    def may_hide() -> bool:
        """A hidden set lies between the shown reservations beside it."""
        if at > 0 and leaves[at - 1].start >= end:
            return True
        return (
            0 < at < len(leaves)
            and leaves[at - 1].start >= now
            and leaves[at].start < start - LENGTH_MS_MAX
        )

    def hash_next(depth: int) -> bytes:
        nonlocal at
        verify(parts and depth <= DEPTH_MAX, mismatch)
        part = parts.pop()
        if part == BRANCH:
            return h(*(hash_next(depth + 1) for _ in range(4)))
        if part == HIDDEN:
            verify(hashes and may_hide(), "a proof that hides a part of the window")
            return bytes(hashes.pop())
        first, at = at, at + part - SHOWN
        return set_hash(leaves[first:at])

    verify(shown_count(window) == len(leaves), mismatch)
    verify(hash_next(0) == window["proof"]["live"] and not parts and not hashes, mismatch)
