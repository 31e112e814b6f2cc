"""perch/batches.py -- signs several transactions with one signature
(schemas/protocol.md, section 4), by the rules of libperch's batcher.

A transaction has the same hash and effect in a batch as alone. So only its first
submission is batched, and retries and files have its own signature.
"""

import time

from .keys import Identity, h, signed_bytes
from .messages import OPERATIONS, RULES, Fields, pack

BATCH_MAX = 16
BATCH_WAIT_S = 0.01
TIME_LEFT_S = 1  # a transaction with less time does not wait
# Other operations may concern an aircraft that is about to move, or are rare.
BOOKINGS = {
    "op_reserve",
    "op_confirm",
    "op_amend",
    "op_cancel",
    "op_join",
    "op_split",
    "op_register_aircraft",
    "op_describe_aircraft",
}
# Upper bounds for the parts of a reservation's file, which must fit a QR code.
QR_BYTES, FIXED_BYTES, OP_BYTES, VOTER_BYTES = 2864, 900, 146, 101


def is_urgent(tx: Fields) -> bool:
    return not all(OPERATIONS.get(op["kind"]) in BOOKINGS for op in tx["ops"])


def may_be_batched(tx: Fields, size: int, voters: int, deadline: float) -> bool:
    return (
        not is_urgent(tx)
        and min(deadline - time.monotonic(), tx["valid_until"] / 1000 - time.time()) >= TIME_LEFT_S
        and FIXED_BYTES + size + len(tx["ops"]) * OP_BYTES + voters * VOTER_BYTES <= QR_BYTES
    )


def sign_together(identity: Identity, bodies: list[bytes]) -> list[bytes]:
    """Return the envelopes of 2 to BATCH_MAX transactions."""
    levels = [[h(body) for body in bodies]]
    while len(nodes := levels[-1]) > 1:
        pairs = zip(nodes[::2], nodes[1::2])
        levels.append([h(b"\1", *pair) for pair in pairs] + nodes[len(nodes) & ~1 :])
    signature = identity.secret.sign(signed_bytes("joined", identity.network, nodes[0])).signature

    def path_of(index: int) -> bytes:
        sides, path = 0, list[bytes]()
        for level in levels:
            if index ^ 1 < len(level):
                sides |= (index & 1) << len(path)
                path.append(level[index ^ 1])
            index //= 2
        return bytes([sides]) + b"".join(path)

    return [
        pack(
            "envelope",
            version=1,
            type=RULES["tx"]["message"],
            sender=identity.key,
            body=body,
            signature=signature + path_of(index),
        )
        for index, body in enumerate(bodies)
    ]
