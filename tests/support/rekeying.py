"""tests/support/rekeying.py -- lets keys pass from one operator to another."""

from pyclient import pack, unpack


def replacements(*pairs):
    """Return the operations that replace keys, given as (old, new) in hex."""
    return [
        ("op_replace_key", {"party": bytes.fromhex(old), "by": bytes.fromhex(new)})
        for old, new in pairs
    ]


def submit_together(*parts):
    """Submit a transaction for each (signer, operations). They come in one
    message, so a node is likely to put them into one block. Return the place of
    each, as (height, index), and the reservation of its first operation."""
    link = parts[0][0].link
    replies = [
        link.receive(request)[1]
        for request in link.send_bundle(
            [
                link.identity.envelope(
                    "submit", pack("submit", chain=0, wait=2, tx=signer.identity.tx(operations)[2])
                )
                for signer, operations in parts
            ]
        )
    ]

    receipts = [unpack("receipt", reply["receipt"]) for reply in replies]
    assert all(
        receipt["ops"] and not any(op["code"] for op in receipt["ops"]) for receipt in receipts
    ), receipts
    return [
        ((reply["height"], reply["index"]), receipt["ops"][0]["reservation"].hex())
        for reply, receipt in zip(replies, receipts)
    ]
