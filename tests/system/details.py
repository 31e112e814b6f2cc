"""tests/system/details.py -- encrypted details of a reservation.

Only their readers can decrypt them. Everybody else sees a commitment and the
window, and can verify a text that a reader shows.
"""
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
import nacl.public  # noqa: E402
import nacl.secret  # noqa: E402
import pyclient  # noqa: E402
import zmq  # noqa: E402
import cluster  # noqa: E402
from cluster import expect  # noqa: E402
from pyclient import must, unpack  # noqa: E402

TEXT = "JA7001 for the clinic, ref 4711"
BOX = 80


def reserve_op_of(c, height):
    """Return the op_reserve of the first transaction of a block, as any client
    gets it from a node."""
    bob = pyclient.Identity(bytes.fromhex(c.json["network"]), c.seed("bob"))
    context = zmq.Context()
    node = c.json["nodes"][0]
    link = pyclient.Link(context, bob, node["request"],
                         bytes.fromhex(node["key"]))
    # A majority has this final block, but this node may get it later.
    blocks = cluster.until(lambda: link.ask("blocks_query", **{
        "chain": 0, "from": height, "blocks_max": 1})[1]["blocks"], 20,
        "block %d" % height)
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
    boxes = encrypted[1:1 + BOX * encrypted[0]]
    for at in range(0, len(boxes), BOX):
        try:
            secret = nacl.public.SealedBox(key).decrypt(boxes[at:at + BOX])
        except nacl.exceptions.CryptoError:
            pass
    if secret is None:
        return None
    plain = nacl.secret.SecretBox(secret).decrypt(
        encrypted[1 + len(boxes):], bytes(24))
    must(pyclient.h(b"perch/details\0", plain) == op["commitment"],
         "the commitment is to something else")
    return plain[16:].decode()


def found_in(directory, text):
    """Return a file of the directory that contains this text, or None."""
    for folder, _, names in os.walk(directory):
        for name in names:
            with open(os.path.join(folder, name), "rb") as file:
                if text.encode() in file.read():
                    return os.path.join(folder, name)
    return None


def check_shown_text(c, reservation, opened):
    """Anybody can verify the text and the salt that a reader shows. No other
    text or salt is accepted."""
    def check(text, salt, code):
        row = c.wallet("bob", "details", reservation, "--text", text,
                       "--salt", salt, code=0 if code == "fit" else 1)
        expect(row["code"] == code and "details" not in row, row)
    check(TEXT, opened["salt"], "fit")
    check(TEXT + "2", opened["salt"], "others")
    check(TEXT, "00" * 16, "others")
    check("x" * 200, opened["salt"], "others")
    code, _, err = c.try_wallet("bob", "details", reservation, "--text", TEXT)
    expect(code == 2 and "--salt" in err, err)


def few_readers(c):
    readers = ["alice", "haneda", "authority"]
    window = ("--port", "haneda", "--pad", "A", "--from",
              "+10m", "--for", "5m")
    row = c.wallet("alice", "reserve", *window, "--details", TEXT,
                   *[a for r in readers
                     for a in ("--reader", c.public_key(r))])
    reservation = row["receipts"][0]["reservation"]
    code, _, _ = c.try_wallet(
        "alice", "reserve", *window, "--details", TEXT,
        *["--reader", c.public_key("alice")] * 4)
    expect(code == 2, "four readers")
    for name in readers:
        opened = c.wallet(name, "details", reservation)
        expect(opened["code"] == "opened" and
               opened["details"] == TEXT, opened)
    for name in ("bob", "naha"):
        answer = c.wallet(name, "details", reservation, code=1)
        expect(answer["code"] == "sealed" and "details" not in answer,
               answer)
    # Other clients see the commitment and the window, but no name.
    seen = c.wallet("bob", "inquire", "haneda")["reservations"][0]
    expect(seen["commitment"] == opened["commitment"] and
           seen["aircraft"] == "" and
           seen["start"] == row["receipts"][0]["start"], seen)
    refused = c.wallet("bob", "reserve", *window, code=1)
    way = refused["receipts"][0]["conflicts"][0]
    expect(refused["code"] == "slot_taken" and
           way["reservation"] == reservation and
           not way.get("operator"), refused)
    check_shown_text(c, reservation, opened)
    # Decrypt the details without Perch's code, as protocol.md describes it.
    op = reserve_op_of(c, row["height"])
    expect(decrypt_by_hand(c.seed("haneda"), op) == TEXT, "by hand")
    expect(decrypt_by_hand(c.seed("bob"), op) is None, "by bob's hand")
    # No node, evaluator or log has the text.
    where = found_in(os.path.join(c.dir, "data"), TEXT) or \
        found_in(os.path.join(c.dir, "logs"), TEXT)
    expect(where is None, where)
    for ask in (("0" * 32,), (c.wallet(
            "bob", "reserve", "--port", "kansai", "--pad", "A", "--from",
            "+10m")["receipts"][0]["reservation"],)):
        answer = c.wallet("alice", "details", *ask, code=1)
        expect(answer["code"] == "none", answer)
