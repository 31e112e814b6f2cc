"""tests/system/test_details.py -- encrypted details of a reservation.

Only their readers can decrypt them. Everybody else sees a commitment and the
window, and can verify a text that a reader shows.
"""

# test: ci sanitized

import os
from pathlib import Path

import nacl.exceptions
import nacl.public
import nacl.secret
import nacl.signing
import zmq

import pyclient
from cluster import until
from pyclient import must, unpack

TEXT = "JA7001 for the clinic, ref 4711"
BOX = 80


def reserve_op_of(cluster, height):
    """Return the op_reserve of the first transaction of a block, as any client
    gets it from a node."""
    bob = pyclient.Identity(bytes.fromhex(cluster.json["network"]), cluster.seed("bob"))
    context = zmq.Context()
    node = cluster.json["nodes"][0]
    link = pyclient.Link(context, bob, node["request"], bytes.fromhex(node["key"]))
    # A majority has this final block, but this node may get it later.
    blocks = until(
        lambda: link.ask("blocks_query", **{"chain": 0, "from": height, "blocks_max": 1})[1][
            "blocks"
        ],
        20,
        f"block {height}",
    )
    link.close()
    context.destroy(0)
    block = unpack("block", blocks[0])
    tx = unpack("tx", unpack("envelope", block["txs"][0])["body"])
    return unpack("op_reserve", tx["ops"][0]["body"])


def decrypt_by_hand(seed, op):
    """Decrypt the details as schemas/protocol.md, section 6, describes it. Return
    None if the key is not a reader's."""
    encrypted, secret = op["sealed"], None
    key = nacl.signing.SigningKey(seed).to_curve25519_private_key()
    boxes = encrypted[1 : 1 + BOX * encrypted[0]]
    for at in range(0, len(boxes), BOX):
        try:
            secret = nacl.public.SealedBox(key).decrypt(boxes[at : at + BOX])
        except nacl.exceptions.CryptoError:
            pass
    if secret is None:
        return None
    plain = nacl.secret.SecretBox(secret).decrypt(encrypted[1 + len(boxes) :], bytes(24))
    must(
        pyclient.h(b"perch/details\0", plain) == op["commitment"],
        "the commitment is to something else",
    )
    return plain[16:].decode()


def found_in(directory, text):
    """Return a file of the directory that contains this text, or None."""
    for folder, _, names in os.walk(directory):
        for name in names:
            with open(Path(folder, name), "rb") as file:
                if text.encode() in file.read():
                    return Path(folder, name)
    return None


def check_shown_text(cluster, reservation, opened):
    """Anybody can verify the text and the salt that a reader shows. No other
    text or salt is accepted."""

    def check(text, salt, code):
        row = cluster.wallet(
            "bob",
            f"details {reservation} --text",
            text,
            "--salt",
            salt,
            code=0 if code == "fit" else 1,
        )
        assert row["code"] == code and "details" not in row, row

    check(TEXT, opened["salt"], "fit")
    check(TEXT + "2", opened["salt"], "others")
    check(TEXT, "00" * 16, "others")
    check("x" * 200, opened["salt"], "others")
    code, _, err = cluster.try_wallet("bob", f"details {reservation} --text", TEXT)
    assert code == 2 and "--salt" in err, err


def test_few_readers(cluster):
    readers = ["alice", "haneda", "authority"]
    window = ("--port", "haneda", "--pad", "A", "--from", "+10m", "--for", "5m")
    row = cluster.wallet(
        "alice",
        "reserve",
        *window,
        "--details",
        TEXT,
        *[a for r in readers for a in ("--reader", cluster.public_key(r))],
    )
    reservation = row["receipts"][0]["reservation"]
    code, _, _ = cluster.try_wallet(
        "alice",
        "reserve",
        *window,
        "--details",
        TEXT,
        *["--reader", cluster.public_key("alice")] * 4,
    )
    assert code == 2, "four readers"
    for name in readers:
        opened = cluster.wallet(name, f"details {reservation}")
        assert opened["code"] == "opened" and opened["details"] == TEXT, opened
    for name in ("bob", "naha"):
        answer = cluster.wallet(name, f"details {reservation}", code=1)
        assert answer["code"] == "sealed" and "details" not in answer, answer
    # Other clients see the commitment and the window, but no name.
    seen = cluster.wallet("bob", "inquire haneda")["reservations"][0]
    assert (
        seen["commitment"] == opened["commitment"]
        and seen["aircraft"] == ""
        and seen["start"] == row["receipts"][0]["start"]
    ), seen
    refused = cluster.wallet("bob", "reserve", *window, code=1)
    way = refused["receipts"][0]["conflicts"][0]
    assert (
        refused["code"] == "slot_taken"
        and way["reservation"] == reservation
        and not way.get("operator")
    ), refused
    check_shown_text(cluster, reservation, opened)
    # Decrypt the details without Perch's code, as protocol.md describes it.
    op = reserve_op_of(cluster, row["height"])
    assert decrypt_by_hand(cluster.seed("haneda"), op) == TEXT, "by hand"
    assert decrypt_by_hand(cluster.seed("bob"), op) is None, "by bob's hand"
    # No node, evaluator or log has the text.
    where = found_in(cluster.dir / "data", TEXT) or found_in(cluster.dir / "logs", TEXT)
    assert where is None
    for ask in (
        ("0" * 32,),
        (
            cluster.wallet("bob", "reserve --port kansai --pad A --from +10m")["receipts"][0][
                "reservation"
            ],
        ),
    ):
        answer = cluster.wallet("alice", "details", *ask, code=1)
        assert answer["code"] == "none", answer
