"""python/perch_messages.py -- encodes, signs and verifies messages.

schemas/protocol.md describes them in the sections 2, 3, 4 and 8. A message is a
dictionary here. On the wire it is an array, without names.
"""
import hashlib
import json
import pathlib
import re

import msgpack
import nacl.signing
import zmq
from zmq.utils import z85

REFUSALS, STATES, RULES, ENGINES = json.loads((pathlib.Path(
    __file__).resolve().parents[1] / "messages.json").read_text()).values()
NAMES = {rule.get("message"): name for name, rule in RULES.items()}
# Details differ in their number of fields, or in whether the first is an array.
DETAILS = {(len(types), not isinstance(types[0], str)): name
           for name, rule in RULES.items() if name.startswith("detail_")
           for types in [list(rule["fields"].values())]}
EMPTY = {"uint": 0, "text": "", "bytes": b""}
TYPES = {"uint": (int, "an integer: see int()", ""),
         "text": (str, "a str", " bytes"),
         "bytes": (bytes, "bytes: see bytes.fromhex()", " bytes"),
         list: ((list, tuple), "a list", " fields"),
         dict: (dict, "a dict", " fields")}


def must(condition, text):
    if not condition:
        raise ValueError(text)


def aircraft_id(text):
    """Convert an aircraft's id to the ledger's form (protocol.md, section 2)."""
    narrow = re.sub("[\uff01-\uff5e]", lambda c: chr(ord(c[0]) - 0xfee0), text)
    bare = re.sub("[-._ \0\t-\r\xa0\u2010-\u2015\u2212\u3000\u30fc]", "", narrow)
    must(not text or re.fullmatch("[0-9A-Za-z]{1,32}", bare),
         "aircraft: %.60r, not 1 to 32 letters A to Z and digits" % text)

    bare = re.sub("^JA(?=JU.{10}$)", "", bare.upper())
    serial = bare.replace("O", "0").replace("I", "1")
    return serial if len(bare) > 5 and serial[4] == "%X" % (
        len(bare) - 5) else bare


def with_ids(rule, fields):
    """Convert the aircraft's id in an operation or a query. A controller's
    report keeps a text that is no id, because it must be sent."""
    fields = dict(fields)
    for name in fields.keys() & {"aircraft", "on_pad"}:
        try:
            if isinstance(fields[name], str):
                fields[name] = aircraft_id(fields[name])
        except ValueError:
            if "reports_aircraft" not in RULES.get(rule, {}):
                raise
    return fields


def plain(fields):
    """`from` is a word of Python, so callers write from_."""
    return {name.rstrip("_"): value for name, value in fields.items()}


def check(rule, fields):
    """Raise an error that names a field with a wrong type or size."""
    must(rule in RULES, "schemas/messages.md has no message " + rule)
    check_value(rule, RULES[rule]["fields"], RULES[rule]["limits"],
                plain(fields))


def refuse_unknown(kind, value):
    for name in value.keys() - kind.keys():
        raise TypeError("no field %s, only %s" % (name, ", ".join(kind)))


def check_value(name, kind, limits, value):
    wanted, word, unit = TYPES[kind if isinstance(kind, str) else type(kind)]
    if not isinstance(value, wanted) or isinstance(value, bool):
        raise TypeError("%s: the %s %.60r, not %s" % (
            name, type(value).__name__, value, word))
    if isinstance(kind, dict):
        refuse_unknown(kind, value)
        for each, of in kind.items():
            check_value(each, of, limits[each],
                        value.get(each, EMPTY.get(str(of), [])))
        return
    must(kind != "text" or not re.search("[\ud800-\udfff]", value),
         "%s: %.60r has half a character (a lone surrogate)" % (name, value))
    size = value if kind == "uint" else len(
        value.encode() if kind == "text" else value)
    least, most = limits[:2]
    must(least <= size <= most, "%s: %d%s, not %s" % (
        name, size, unit, most if least == most else "%d to %d" % (
            least, most)))
    if isinstance(kind, list):
        for each in value:
            check_value(name, kind[0], limits[2], each)


def to_array(kind, value):
    if isinstance(kind, list):
        return [to_array(kind[0], each) for each in value]
    if isinstance(kind, str):
        return value
    refuse_unknown(kind, value)
    return [to_array(of, value.get(name, EMPTY.get(str(of), [])))
            for name, of in kind.items()]


def to_dict(kind, value):
    """An earlier release leaves the newest fields out: they are 0 or empty. The
    same is true for the last field of a short rule."""
    if isinstance(kind, list):
        return [to_dict(kind[0], each) for each in value]
    if isinstance(kind, str):
        return value
    left_out = [EMPTY.get(str(of), []) for of in kind.values()][len(value):]
    return {name: to_dict(kind[name], each)
            for name, each in zip(kind, value + left_out)}


def pack(rule, /, **fields):
    """Encode a message. Fields that are left out are 0 or empty."""
    array = to_array(RULES[rule]["fields"], plain(fields))
    if "short" in RULES[rule] and array[-1] == 0:
        array.pop()
    return msgpack.packb(array)


def unpack(rule, data):
    return to_dict(RULES[rule]["fields"], msgpack.unpackb(data))


def open_message(envelope):
    """Return the name and the fields of the message in an envelope."""
    envelope = unpack("envelope", envelope)
    name = NAMES[envelope["type"]]
    return name, unpack(name, envelope["body"])


def refusal(code):
    """Return the word of a refusal. A later release can have more of them."""
    return REFUSALS[code] if code < len(REFUSALS) else "unknown"


def open_details(data):
    """Decode the details in the result of an operation."""
    return data and unpack(DETAILS[data[0] & 15, data[1] >> 4 == 9], data)


def signed_bytes(name, network, body):
    return b"perch/1/" + name.encode() + b"\0" + network + body


class Identity:
    """A key pair in a network. It signs, and authenticates connections."""

    def __init__(self, network, seed):
        self.network, self.secret = network, nacl.signing.SigningKey(seed)
        self.key = self.secret.verify_key.encode()

    def envelope(self, name, body):
        signature = b"" if "signed" not in RULES[name] else self.secret.sign(
            signed_bytes(name, self.network, body)).signature
        return pack("envelope", version=1, type=RULES[name]["message"],
                    sender=self.key, body=body, signature=signature)

    def connect(self, socket, endpoint, server, ipv6=True):
        """Connect a socket. Only the server with this key can answer. ipv6:
        use the IPv6 address of a host that has one."""
        socket.ipv6 = ipv6
        socket.linger, socket.maxmsgsize, socket.handshake_ivl = 0, 65569, 10000
        socket.heartbeat_ivl, socket.heartbeat_timeout = 2000, 6000
        socket.rcvhwm = 0 if socket.type == zmq.DEALER else 1000
        secret = self.secret.to_curve25519_private_key()
        socket.curve_secretkey = z85.encode(secret.encode())
        socket.curve_publickey = z85.encode(secret.public_key.encode())
        socket.curve_serverkey = z85.encode(nacl.signing.VerifyKey(
            server).to_curve25519_public_key().encode())
        socket.connect(endpoint)
        return socket


def h(*parts):
    return hashlib.blake2b(b"".join(parts), digest_size=32).digest()


def merkle_top(nodes):
    while len(nodes) > 1:  # the last one of an odd number moves up as it is
        pairs = zip(nodes[::2], nodes[1::2])
        nodes = [h(b"\1", *pair) for pair in pairs] + nodes[len(nodes) & ~1:]
    return nodes[0] if nodes else h()


def open_block(network, data):
    """Verify that a block has all that its proposer has signed. Return the
    fields of the block and of its header."""
    block = unpack("block", data)
    header = unpack("header", block["header"])
    nacl.signing.VerifyKey(header["proposer"]).verify(
        signed_bytes("block", network, block["header"]), block["signature"])
    for items, root in ("txs", "tx_root"), ("receipts", "receipt_root"):
        must(merkle_top([h(b"\0", item) for item in block[items]]) ==
             header[root], "a block with other " + items)
    return {**block, **header, "hash": h(block["header"])}
