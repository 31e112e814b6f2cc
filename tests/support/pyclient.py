"""tests/support/pyclient.py -- sends anything, with any key, and checks every
byte of the answers.

It shares no code with libperch, so it shows that schemas/ is a sufficient
specification. The checks of proofs follow schemas/protocol.md, section 8.
"""

import itertools
import os
import time

import nacl.exceptions
import nacl.signing
import zmq

import keys
import messages
from keys import h, merkle_top, signed_bytes
from messages import NAMES, RULES

WIRE_VERSION = 6
TIMEOUT_MS = 45000
PRICE_ANY = 10**12


class Wrong(Exception):
    """Something differs from schemas/protocol.md."""


class Refused(Exception):
    """The answer is `refused`."""

    def __init__(self, fields):
        super().__init__(f"{fields['code']}: {fields['text']}")
        self.code, self.text = fields["code"], fields["text"]
        self.details = fields["details"]


def pack(rule, /, **fields):
    """Encode a message. An operation agrees to any price, unless it says
    otherwise."""
    limits = {
        name: PRICE_ANY
        for name in RULES[rule]["fields"]
        if rule.startswith("op_") and name.endswith(("price_max", "hourly_max"))
    }
    return messages.pack(rule, **{**limits, **fields})


def must(condition, text):
    if not condition:
        raise Wrong(text)


def expect_refused(code, act, words=""):
    """act() must be refused with this code, and a text that has these words."""
    try:
        answer = act()
    except Refused as refused:
        must(
            refused.code == code and refused.text and words in refused.text,
            f"{refused}, not {code} {words}",
        )
        return
    raise Wrong(f"not refused as {code}: {answer}")


def identity_of(cluster, name):
    return Identity(bytes.fromhex(cluster.json["network"]), cluster.seed(name))


def now_ms():
    return int(time.time() * 1000)


def unpack(rule, data):
    """Decode a message that has exactly the fields of its rule."""
    fields = messages.unpack(rule, data)
    must(pack(rule, **fields) == data, rule + " is not canonical")
    return fields


def verify(name, network, key, body, signature):
    if name == "tx" and len(signature) > 64:
        must(len(signature) in (97, 129, 161, 193), "a malformed path")
        path = [signature[i : i + 32] for i in range(65, len(signature), 32)]
        name, body = "joined", climb_sides(h(body), path, signature[64])
        signature = signature[:64]
    try:
        nacl.signing.VerifyKey(key).verify(signed_bytes(name, network, body), signature)
    except nacl.exceptions.BadSignatureError:
        raise Wrong(f"a {name} is not signed by its sender") from None


def open_envelope(network, data):
    """Verify the signature of an envelope. Return (name, sender, body)."""
    envelope = unpack("envelope", data)
    must(envelope["version"] == 1, "another version")
    name = NAMES[envelope["type"]]
    if "signed" in RULES[name]:
        verify(name, network, envelope["sender"], envelope["body"], envelope["signature"])
    else:
        must(envelope["signature"] == b"", "a superfluous signature")
    return name, envelope["sender"], envelope["body"]


def answers_in(request, data):
    """Return the envelopes of a message by their request ids."""
    envelope = unpack("envelope", data)
    if NAMES[envelope["type"]] != "bundle":
        return {request: data}
    return {
        item["request"]: item["envelope"] for item in unpack("bundle", envelope["body"])["items"]
    }


class Identity(keys.Identity):
    def hello(self, wire_version=WIRE_VERSION):
        """Return the envelope with which a node greets another one."""
        return self.envelope(
            "hello",
            pack(
                "hello",
                wire_version=wire_version,
                release="pyclient",
                features=[],
                network=self.network,
                key=self.key,
            ),
        )

    def connect(self, context, kind, endpoint, server):
        socket = context.socket(kind)
        socket.immediate = kind == zmq.DEALER
        return super().connect(socket, endpoint, server)

    def tx(self, operations, mode=0, tx_id=None, valid_ms=60000):
        """Sign operations, given as (rule, fields). Return
        (id, body, envelope)."""
        tx_id = tx_id or os.urandom(16)
        ops = []
        for (rule, fields), copies in itertools.groupby(operations):  # floods repeat one
            ops += len(list(copies)) * [{"kind": RULES[rule]["op"], "body": pack(rule, **fields)}]
        body = pack(
            "tx", id=tx_id, wallet=self.key, mode=mode, valid_until=now_ms() + valid_ms, ops=ops
        )
        return tx_id, body, self.envelope("tx", body)

    def join(self, bodies):
        """Sign 2, 4, 8 or 16 bodies together. Return their envelopes."""
        levels = [[h(body) for body in bodies]]
        while len(levels[-1]) > 1:
            levels.append([h(b"\1", *pair) for pair in zip(levels[-1][::2], levels[-1][1::2])])
        signature = self.secret.sign(
            signed_bytes("joined", self.network, levels.pop()[0])
        ).signature
        return [
            pack(
                "envelope",
                version=1,
                type=RULES["tx"]["message"],
                sender=self.key,
                body=body,
                signature=signature
                + bytes([index])
                + b"".join(level[index >> i ^ 1] for i, level in enumerate(levels)),
            )
            for index, body in enumerate(bodies)
        ]

    def reservation_id(self, tx_id, index):
        return h(b"perch/reservation", self.key, tx_id, bytes([index]))[:16]


class Link:
    """A DEALER socket after the exchange of `hello`. ask() waits for the answer
    to its request."""

    def __init__(self, context, identity, endpoint, server, network=None, features=("voter_set",)):
        self.identity, self.server = identity, server
        self.socket = identity.connect(context, zmq.DEALER, endpoint, server)
        self.requests = 0
        self.waiting = {}
        must(self.socket.poll(TIMEOUT_MS, zmq.POLLOUT), "no connection")
        name, hello = self.ask(
            "hello",
            wire_version=WIRE_VERSION,
            release="pyclient",
            features=list(features),
            network=network or identity.network,
            key=identity.key,
        )
        must(
            name == "hello" and hello["network"] == identity.network and hello["key"] == server,
            "hello of somebody else",
        )

    def send(self, name, body):
        self.requests += 1
        request = self.requests.to_bytes(8, "big")
        self.socket.send_multipart([request, self.identity.envelope(name, body)])
        return request

    def send_bundle(self, envelopes):
        """Return the id of each request."""
        requests = [os.urandom(8) for _ in envelopes]
        self.socket.send_multipart(
            [
                requests[0],
                self.identity.envelope(
                    "bundle",
                    pack(
                        "bundle",
                        items=[
                            {"request": request, "envelope": envelope}
                            for request, envelope in zip(requests, envelopes)
                        ],
                    ),
                ),
            ]
        )
        return requests

    def receive(self, request):
        while request not in self.waiting:
            must(self.socket.poll(TIMEOUT_MS), "no answer")
            self.waiting.update(answers_in(*self.socket.recv_multipart()))
        name, sender, body = open_envelope(self.identity.network, self.waiting.pop(request))
        must(sender == self.server, "an answer of somebody else")
        fields = unpack(name, body)
        if name == "refused":
            raise Refused(fields)
        return name, fields

    def ask(self, name, **fields):
        return self.receive(self.send(name, pack(name, **fields)))

    def close(self):
        self.socket.close()


# ---- section 8: blocks and what they prove ----


def merkle_root(items):
    return merkle_top([h(b"\0", item) for item in items])


def climb(root, index, count, path):
    """Return the root of a tree of the state, from a leaf and its path."""
    must(index < count, "there is no such port")
    while count > 1:
        must(len(path) >= 3, "the path is too short")
        root = h(*path[: index % 4], root, *path[index % 4 : 3])
        index, count, path = index // 4, (count + 3) // 4, path[3:]
    must(not path, "the path is too long")
    return root


def check_block(network, nodes, data):
    """Verify a block's signature and Merkle roots. Return
    (hash, header, block)."""
    block = unpack("block", data)
    header = unpack("header", block["header"])
    must(header["network"] == network, "a block of another network")
    must(header["proposer"] in nodes, "proposed by an unknown key")
    verify("block", network, header["proposer"], block["header"], block["signature"])
    must(merkle_root(block["txs"]) == header["tx_root"], "tx_root")
    must(merkle_root(block["receipts"]) == header["receipt_root"], "receipt_root")
    return h(block["header"]), header, block


def state_root(proof):
    place = proof["index"], proof["count"]
    return h(
        b"perch/state",
        proof["count"].to_bytes(4, "big"),
        climb(h(b"\0", proof["port"]), *place, proof["path"]),
        climb(proof["live"], *place, proof["live_path"]),
        proof["rest"],
        pack("record_rekeys", **proof["rekeys"]),
    )


def check_proof(network, nodes, proof):
    """Verify a proof. Return (hash, header, record_port)."""
    header = unpack("header", proof["header"])
    must(header["proposer"] in nodes, "proposed by an unknown key")
    verify("block", network, header["proposer"], proof["header"], proof["signature"])
    must(state_root(proof) == header["state_root"], "state_root")
    return h(proof["header"]), header, unpack("record_port", proof["port"])


def check_certificate(network, certificate):
    """Verify the signatures of a certificate. Return (keys, statement)."""
    statement = unpack("vote_statement", certificate["statement"])
    signers = [by["signer"] for by in certificate["signatures"]]
    must(signers == sorted(set(signers)), "signers are not in order")
    for by in certificate["signatures"]:
        verify("precommit", network, by["signer"], certificate["statement"], by["signature"])
    return set(signers), statement


def voter_set_of(keys):
    """Return the id of voters that have the weight 1."""
    return h(b"perch/voters", *(key + (1).to_bytes(4, "big") for key in sorted(keys)))[:16]


def climb_sides(root, path, sides):
    for i, sibling in enumerate(path):
        root = h(b"\1", sibling, root) if sides >> i & 1 else h(b"\1", root, sibling)
    must(sides >> len(path) == 0, "sides beyond the path")
    return root


def check_clearance(network, signers, needed, data):
    """Verify a clearance file. Return (rule, details, header)."""
    file = unpack("clearance_file", data)
    header = unpack("header", file["header"])
    must(file["version"] == 2 and header["network"] == network, "network")
    statement = pack(
        "vote_statement",
        chain=header["chain"],
        height=header["height"],
        hash=h(file["header"]),
        state_root=header["state_root"],
        round=file["round"],
        voter_set=file["voter_set"],
    )
    must(file["voter_set"] in ([], [voter_set_of(signers)]), "other voters")
    found, _ = check_certificate(
        network, {"statement": statement, "signatures": file["signatures"]}
    )
    must(len(found & signers) >= needed, "too few signers")
    must(
        climb_sides(h(b"\0", file["receipt"]), file["receipt_path"], file["sides"])
        == header["receipt_root"],
        "receipt_root",
    )
    envelope = unpack("envelope", file["tx"])
    verify("tx", network, envelope["sender"], envelope["body"], envelope["signature"])
    tx, receipt = unpack("tx", envelope["body"]), unpack("receipt", file["receipt"])
    must(receipt["tx"] == h(envelope["body"]) and receipt["code"] == 0, "receipt")
    for op, result in reversed(list(zip(tx["ops"], receipt["ops"]))):
        if result["code"] == 0 and (result["reservation"] == file["reservation"]):
            rule = (
                "detail_clearance"
                if op["kind"] == RULES["op_clear"]["op"]
                else "detail_priced"
                if "price" in messages.open_details(result["details"])
                else "detail_granted"
            )
            return rule, unpack(rule, result["details"]), header
    raise Wrong("nothing was granted")


def base45(data):
    """Return the text of bytes in a QR code (RFC 9285)."""
    text = ""
    for at in range(0, len(data), 2):
        pair = data[at : at + 2]
        number = int.from_bytes(pair, "big")
        for _ in range(len(pair) + 1):
            number, digit = divmod(number, 45)
            text += "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:"[digit]
    return text


def set_hash(leaves, cuts=()):
    """Return the hash of a set. `leaves`: (start, id, leaf), in order."""
    if cuts:
        shift, later = cuts[0]["shift"], cuts[0]["later"]
    elif not leaves:
        return bytes(32)
    elif len(leaves) <= 7 or leaves[0][0] == leaves[-1][0]:
        return h(b"\2", *(leaf for _, _, leaf in leaves))
    else:
        shift = (leaves[0][0] ^ leaves[-1][0]).bit_length() - 1 & ~1
        later = []
    parts = [[] for _ in range(4 - len(later))]
    for one in leaves:
        parts[one[0] >> shift & 3].append(one)
    return h(*map(set_hash, parts[:-1]), set_hash(parts[-1], cuts[1:]), *later)


def live_hash(proof, reservations, cuts=()):
    """Return what `live` of a proof must be for these reservations."""
    leaves = []
    for record in reservations:
        key = record["operator_key"]
        for pair in reversed(proof["rekeys"]["keys"]):
            if proof["index"] >= pair["from_port"]:
                key = {pair["key"]: pair["former"], pair["former"]: pair["key"]}.get(key, key)
        leaves.append(
            (
                record["start"],
                record["id"],
                h(b"\0", pack("record_reservation", **{**record, "operator_key": key})),
            )
        )
    return set_hash(sorted(leaves), cuts)
