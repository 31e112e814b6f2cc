#!/usr/bin/env python3
"""tests/source/vectors.py -- makes and checks the test vectors in
schemas/vectors.txt.

    vectors.py                 check that the file is up to date
    vectors.py --write         write it
    vectors.py --corpus DIR    write each vector into a file DIR/RULE/LABEL,
                               as an input for fuzzing

The values below are encoded with python3-msgpack, hashed with hashlib and
signed with PyNaCl, not with the code that Perch itself runs. tests/unit/wire/gen.c
and tests/unit/wire/example.c check Perch against the file.
"""

# test: ci

import hashlib
import json
import sys
from pathlib import Path

import msgpack
import nacl.signing

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "schemas"))
sys.dont_write_bytecode = True
import cddl  # noqa: E402

SCHEMAS = [
    "common",
    "ledger",
    "terms",
    "contract",
    "snapshot",
    "request",
    "policy",
    "topic",
    "peer",
    "vote",
]
FILE = ROOT / "schemas/vectors.txt"


def blake2b(*parts):
    return hashlib.blake2b(b"".join(parts), digest_size=32).digest()


def split(nodes):
    """Split a list in two. The length of the first part is the greatest power
    of two below the whole length."""
    power = 1
    while power * 2 < len(nodes):
        power *= 2
    return nodes[:power], nodes[power:]


def merkle_top(nodes):
    """Return the Merkle root over hashes of leaves (RFC 6962 section 2.1)."""
    if len(nodes) < 2:
        return nodes[0] if nodes else blake2b()
    left, right = split(nodes)
    return blake2b(b"\1", merkle_top(left), merkle_top(right))


def merkle_path(nodes, index):
    """Return the sibling hashes on the way from a leaf to the
    root, bottom first."""
    if len(nodes) < 2:
        return []
    left, right = split(nodes)
    if index < len(left):
        return merkle_path(left, index) + [merkle_top(right)]
    return merkle_path(right, index - len(left)) + [merkle_top(left)]


def state_tree(nodes, index):
    """Return the root of a tree of the state, and the path of a leaf."""
    path = []
    while len(nodes) > 1:
        nodes = nodes + [bytes(32)] * (-len(nodes) % 4)
        first = index - index % 4
        path += [nodes[i] for i in range(first, first + 4) if i != index]
        nodes = [blake2b(*nodes[i : i + 4]) for i in range(0, len(nodes), 4)]
        index //= 4
    return nodes[0], path


def merkle_root(items):
    return merkle_top([blake2b(b"\0", item) for item in items])


class VectorFile:
    """The schemas' rules, and the vectors that were made so far."""

    def __init__(self):
        self.rules = cddl.parse([ROOT / "schemas" / f"{s}.cddl" for s in SCHEMAS]).rules
        self.lines, self.vectors = [], []

    # Convert a value, a dict by field names, to the list in schema order that
    # is encoded.
    def plain(self, item, value):
        if not isinstance(item, cddl.Rule):
            return value
        missing = {m.name for m in item.fields} ^ set(value)
        assert not missing, f"{item.name}: {missing}"
        array = [
            [self.plain(field.item, v) for v in value[field.name]]
            if field.many
            else self.plain(field.item, value[field.name])
            for field in item.fields
        ]
        while len(array) > len(item.fields) - item.short and not array[-1]:
            array.pop()
        return array

    def pack(self, name, value):
        return msgpack.packb(self.plain(self.rules[name], value), use_bin_type=True)

    def note(self, text):
        self.lines += ["# " + line for line in text.split("\n")] + [""]

    def value(self, name, data):
        self.lines += ["value " + name, "hex " + data.hex(), ""]
        return data

    def vector(self, rule, label, value):
        data = self.pack(rule, value)
        fields = json.dumps(value, default=bytes.hex, ensure_ascii=False)
        self.lines += [f"rule {rule} {label}", "fields " + fields, "hex " + data.hex(), ""]
        self.vectors.append((rule, label, data))
        return data

    # Make the least or the greatest value of a rule from its schema alone.
    def make(self, item, how):
        if isinstance(item, cddl.Rule):
            return {
                field.name: self.make_list(field, how) if field.many else self.make(field.item, how)
                for field in item.fields
            }
        if item.kind == "uint":
            return 0 if how == "least" else item.max
        size = item.min if how == "least" else min(item.max, max(item.min, 40))
        if item.kind == "text":  # 3 bytes a character, then ASCII
            return "空" * (size // 3) + "z" * (size % 3)
        return bytes((7 * i + size) & 255 for i in range(size))

    def make_list(self, field, how):
        low, high = field.many
        count = low if how == "least" else min(high, max(low, 2))
        return [self.make(field.item, how) for _ in range(count)]


def signed(network, name, body):
    return b"perch/1/" + name.encode() + b"\0" + network + body


# ---- the worked example of schemas/protocol.md ----

START = 1767225600000  # 2026-01-01T00:00:00Z


def example(out):
    out.note(
        "The worked example of protocol.md: alice reserves a take-off and "
        "a landing\nin one transaction, and node `white_noise` puts it "
        "into block 1."
    )
    sign = nacl.signing.SigningKey
    alice = sign(out.value("wallet_seed", bytes(range(32))))
    node = sign(out.value("node_seed", bytes(range(32, 64))))
    alice_key = out.value("wallet_key", alice.verify_key.encode())
    node_key = out.value("node_key", node.verify_key.encode())
    out.value("wallet_curve_key", alice.verify_key.to_curve25519_public_key().encode())
    out.value("wallet_curve_secret", alice.to_curve25519_private_key().encode())
    network = out.value("network", blake2b(b"the network of the example"))

    def reserve(port, pad, start, movement):
        return {
            "port": port,
            "pad": pad,
            "start": start,
            "end": start + 300000,
            "aircraft": "JA001P",
            "pair": 1,
            "movement": movement,
            "wait": 0,
            "tier": 0,
            "alternate_port": "",
            "alternate_pad": "",
            "commitment": b"",
            "sealed": b"",
            "price_max": 500,
            "hourly_max": 1200,
            "currency": "JPY",
            "alternate_price_max": 0,
            "alternate_hourly_max": 0,
            "alternate_currency": "",
            "notice_max": 7200000,
        }

    takeoff = out.vector("op_reserve", "takeoff", reserve("haneda", "a", START + 600000, 1))
    landing = out.vector("op_reserve", "landing", reserve("narita", "b2", START + 1500000, 2))
    body = out.vector(
        "tx",
        "pair",
        {
            "id": bytes.fromhex("00112233445566778899aabbccddeeff"),
            "wallet": alice_key,
            "valid_until": START + 120000,
            "mode": 0,
            "ops": [{"kind": 1, "body": takeoff}, {"kind": 1, "body": landing}],
        },
    )
    tx_hash = out.value("tx_hash", blake2b(body))
    to_sign = out.value("tx_signed_bytes", signed(network, "tx", body))
    signature = out.value("tx_signature", alice.sign(to_sign).signature)
    tx = out.vector(
        "envelope",
        "tx",
        {
            "version": 1,
            "type": out.rules["tx"].message,
            "sender": alice_key,
            "body": body,
            "signature": signature,
        },
    )
    submit = out.vector("submit", "final", {"chain": 0, "tx": tx, "wait": 2})
    out.vector(
        "envelope",
        "submit",
        {
            "version": 1,
            "type": out.rules["submit"].message,
            "sender": alice_key,
            "body": submit,
            "signature": b"",
        },
    )

    def granted(op, reservation):
        return {
            "code": 0,
            "reservation": reservation,
            "details": out.vector(
                "detail_granted",
                op["port"],
                {
                    "port": op["port"],
                    "pad": op["pad"],
                    "start": op["start"],
                    "end": op["end"],
                    "version": 1,
                    "state": 2,
                    "until": 0,
                    "displaced": 0,
                },
            ),
        }

    receipt = out.vector(
        "receipt",
        "granted",
        {
            "tx": tx_hash,
            "code": 0,
            "ops": [
                granted(reserve("haneda", "a", START + 600000, 1), bytes.fromhex("a0" * 16)),
                granted(reserve("narita", "b2", START + 1500000, 2), bytes.fromhex("a1" * 16)),
            ],
        },
    )
    field = out.vector("raft_field", "term_3", {"term": 3})
    header = out.vector(
        "header",
        "height_1",
        {
            "version": 1,
            "network": network,
            "chain": 0,
            "height": 1,
            "parent": network,
            "time": START,
            "proposer": node_key,
            "tx_root": out.value("tx_root", merkle_root([tx])),
            "receipt_root": out.value("receipt_root", merkle_root([receipt])),
            "state_root": blake2b(b"a state root"),
            "engine": field,
        },
    )
    block_hash = out.value("block_hash", blake2b(header))
    signature = node.sign(signed(network, "block", header)).signature
    block = out.vector(
        "block",
        "height_1",
        {"header": header, "signature": signature, "txs": [tx], "receipts": [receipt]},
    )
    topic_example(out, network, node, block_hash, block)
    return network, node


def topic_example(out, network, node, block_hash, block):
    topic = out.vector(
        "topic_block",
        "height_1",
        {"chain": 0, "height": 1, "hash": block_hash, "final": 1, "block": block},
    )
    signature = node.sign(signed(network, "topic_block", topic)).signature
    out.vector(
        "envelope",
        "topic_block",
        {
            "version": 1,
            "type": out.rules["topic_block"].message,
            "sender": node.verify_key.encode(),
            "body": topic,
            "signature": signature,
        },
    )


def proof_example(out, network, node):
    out.note(
        "Proof of a port: `narita`, index 2 of 5 ports, with nine live "
        "reservations,\nin two buckets, in the state of a block 2. It "
        "still hashes their operator's\nformer key."
    )
    ports = [
        {
            "name": name,
            "controller": bytes([i]) * 32,
            "lead": 0,
            "before": 60000,
            "after": 60000,
            "duration": 300000,
            "hold": 0,
            "no_show": 0,
            "next_number": 0,
            "version": 0,
            "pads": [
                {
                    "name": pad,
                    "group": "north",
                    "open": 1,
                    "blocked": 0,
                    "closures": [],
                    "unusable": "",
                    "unusable_until": 0,
                    "departing_until": 0,
                    "incursions": 0,
                    "stops": [],
                    "lock": [],
                    "last_lock": 0,
                    "reports": 0,
                    "position": [],
                    "standing": [],
                    "seen_empty": 0,
                    "used_lock": 0,
                    "doubts": [],
                }
                for pad in ("a", "b2")
            ],
        }
        for i, name in enumerate(("haneda", "itami", "narita", "sendai", "urayasu"))
    ]
    rekeys = {"keys": [{"former": bytes([8]) * 32, "key": bytes([9]) * 32, "from_port": 1}]}
    buckets, records = [b""] * 4, []
    for i, first in enumerate((7, 7, 9, 0x30, 0x41, 0x42, 0x7F, 0xC0, 0xF0)):
        record = {
            "id": bytes([first, i] + [0x55] * 14),
            "port": "narita",
            "pad": "b2",
            "start": START + i * 900000,
            "end": START + i * 900000 + 300000,
            "operator_key": bytes([9]) * 32,
            "aircraft": "",
            "state": 2,
            "version": 1,
            "pair": b"",
            "movement": 0,
            "height": 2,
            "place": i * 64,
            "until": 0,
            "nonce": 0,
            "asked": 0,
            "tier": 0,
            "flags": 0,
            "alternate_port": "",
            "alternate_pad": "",
            "commitment": b"",
            "terms": [],
        }
        out.vector("record_reservation", f"proof_{i}", record)
        records.append(record)
        # The highest bits in which the starts differ are 24 and 25.
        buckets[record["start"] >> 24 & 3] += blake2b(
            b"\0", out.pack("record_reservation", {**record, "operator_key": bytes([8]) * 32})
        )
    live = out.value(
        "proof_live",
        blake2b(*(blake2b(b"\2", leaves) if leaves else bytes(32) for leaves in buckets)),
    )
    ports_root, path = state_tree(
        [blake2b(b"\0", out.pack("record_port", port)) for port in ports], 2
    )
    live_root, live_path = state_tree(
        [live if port["name"] == "narita" else bytes(32) for port in ports], 2
    )
    rest = blake2b(b"what stands beside the ports")
    root = out.value(
        "proof_state_root",
        blake2b(
            b"perch/state",
            len(ports).to_bytes(4, "big"),
            ports_root,
            live_root,
            rest,
            out.pack("record_rekeys", rekeys),
        ),
    )
    header = out.pack(
        "header",
        {
            "version": 1,
            "network": network,
            "chain": 0,
            "height": 2,
            "parent": blake2b(b"block 1"),
            "time": START + 1000,
            "proposer": node.verify_key.encode(),
            "tx_root": merkle_root([]),
            "receipt_root": merkle_root([]),
            "state_root": root,
            "engine": out.pack("raft_field", {"term": 3}),
        },
    )
    proof = {
        "header": header,
        "signature": node.sign(signed(network, "block", header)).signature,
        "port": out.vector("record_port", "narita", ports[2]),
        "live": live,
        "index": 2,
        "count": len(ports),
        "path": path,
        "live_path": live_path,
        "rest": rest,
        "rekeys": rekeys,
        "signatures": [],
        "round": 0,
        "voter_set": [],
    }
    out.vector("proof", "narita", proof)

    out.note("The same port, for the window of its first reservation. One set is hidden.")
    shown = len(next(filter(None, buckets))) // 32
    out.vector("window_query", "narita", {"port": "narita", "start": START, "end": START + 300000})
    parts, hashes = [0], []
    for leaves in buckets:
        is_hidden = leaves and sum(part > 2 for part in parts) > 0
        parts.append(1 if is_hidden else 2 + len(leaves) // 32)
        hashes += [blake2b(b"\2", leaves)] if is_hidden else []
    out.vector(
        "window_proof",
        "narita",
        {"proof": proof, "parts": parts, "hashes": hashes, "reservations": records[:shown]},
    )


def sides(index, count):
    """Return a bit mask: bit i is set if the sibling number i of the path is
    on the left."""
    found, bit, last = 0, 1, count - 1
    while last > 0:
        if index % 2 == 1 or index != last:
            found += bit * (index % 2)
            bit *= 2
        index, last = index // 2, last // 2
    return found


def certificate_example(out, network):
    out.note(
        "A clearance to carry: the last of three transactions of a block "
        "4, which two\nof three nodes have signed. `cleared` is of chain 0. "
        "`voted` is of chain 2, where\nthey voted for the block in round 3, "
        "and named their voter set."
    )
    sign = nacl.signing.SigningKey
    controller = sign(bytes([7]) * 32)
    nodes = sorted(
        (sign(bytes([n]) * 32) for n in (11, 12, 13)), key=lambda pair: pair.verify_key.encode()
    )
    for number, node in enumerate(nodes):
        out.value(f"signer_{number}", node.verify_key.encode())
    reservation = out.value("cleared_reservation", bytes([0xC1]) * 16)
    txs, receipts = [], []
    for number in range(3):
        body = out.pack(
            "tx",
            {
                "id": bytes([number]) * 16,
                "wallet": controller.verify_key.encode(),
                "valid_until": START + 60000,
                "mode": 0,
                "ops": [
                    {
                        "kind": out.rules["op_clear"].op,
                        "body": out.pack(
                            "op_clear",
                            {
                                "reservation": reservation,
                                "nonce": number + 1,
                                "movement": 2,
                                "until": START + 90000,
                                "pad_state": 1,
                                "on_pad": "",
                                "measured": START,
                            },
                        ),
                    }
                ],
            },
        )
        signature = controller.sign(signed(network, "tx", body)).signature
        txs.append(
            out.pack(
                "envelope",
                {
                    "version": 1,
                    "type": out.rules["tx"].message,
                    "sender": controller.verify_key.encode(),
                    "body": body,
                    "signature": signature,
                },
            )
        )
        details = out.pack(
            "detail_clearance",
            {
                "port": "narita",
                "pad": "b2",
                "aircraft": "JA001P",
                "operator_key": bytes([9]) * 32,
                "movement": 2,
                "nonce": number + 1,
                "from": START + 1000,
                "until": START + 90000,
                "version": 2,
            },
        )
        granted = {"code": 0, "reservation": reservation, "details": details}
        refused = {"code": 33, "reservation": reservation, "details": b""}
        receipts.append(
            out.pack(
                "receipt",
                {"tx": blake2b(body), "code": 0, "ops": [granted if number == 2 else refused]},
            )
        )
    voters = (node.verify_key.encode() + (1).to_bytes(4, "big") for node in nodes)
    voter_set = out.value("voter_set", blake2b(b"perch/voters", *voters)[:16])
    for label, chain, vote, engine in (
        ("cleared", 0, (0, []), out.pack("raft_field", {"term": 3})),
        ("voted", 2, (3, [voter_set]), b""),
    ):
        clearance_example(
            out, network, nodes, txs, receipts, reservation, label, chain, vote, engine
        )


def clearance_example(out, network, nodes, txs, receipts, reservation, label, chain, vote, engine):
    number, voter_set = vote
    header = out.vector(
        "header",
        label,
        {
            "version": 1,
            "network": network,
            "chain": chain,
            "height": 4,
            "parent": blake2b(b"block 3"),
            "time": START + 1000,
            "proposer": nodes[0].verify_key.encode(),
            "tx_root": merkle_root(txs),
            "receipt_root": merkle_root(receipts),
            "state_root": blake2b(b"the state after block 4"),
            "engine": engine,
        },
    )
    statement = out.vector(
        "vote_statement",
        label,
        {
            "chain": chain,
            "height": 4,
            "hash": blake2b(header),
            "state_root": blake2b(b"the state after block 4"),
            "round": number,
            "voter_set": voter_set,
        },
    )
    signatures = [
        {
            "signer": node.verify_key.encode(),
            "signature": node.sign(signed(network, "precommit", statement)).signature,
        }
        for node in (nodes[0], nodes[2])
    ]
    out.vector("certificate", label, {"statement": statement, "signatures": signatures})

    def path(items):
        return merkle_path([blake2b(b"\0", item) for item in items], 2)

    out.vector(
        "clearance_file",
        label,
        {
            "version": 2,
            "reservation": reservation,
            "header": header,
            "sides": sides(2, 3),
            "tx": txs[2],
            "receipt": receipts[2],
            "receipt_path": path(receipts),
            "signatures": signatures,
            "round": number,
            "voter_set": voter_set,
        },
    )
    if label == "cleared":
        tx_proofs_example(out, network, nodes, header, txs, receipts)


def tx_proofs_example(out, network, nodes, header, txs, receipts):
    out.note(
        "The answer to the `submit` of that third transaction. Its block 4 has no\n"
        "certificate of its own, so the proof ends with the header of block 5."
    )
    later = {
        "version": 1,
        "network": network,
        "chain": 0,
        "height": 5,
        "parent": blake2b(header),
        "time": START + 1004,
        "proposer": nodes[0].verify_key.encode(),
        "tx_root": merkle_root([]),
        "receipt_root": merkle_root([]),
        "state_root": blake2b(b"the state after block 5"),
        "engine": out.pack("raft_field", {"term": 3}),
    }
    headers = [header, out.pack("header", later)]
    statement = out.pack(
        "vote_statement",
        {
            "chain": 0,
            "height": 5,
            "hash": blake2b(headers[1]),
            "state_root": later["state_root"],
            "round": 0,
            "voter_set": [],
        },
    )
    _, _, wallet, body, _ = msgpack.unpackb(txs[2])
    out.value("proved_tx_hash", blake2b(body))
    status = out.vector(
        "tx_status",
        "proved",
        {
            "wallet": wallet,
            "id": bytes([2]) * 16,
            "status": 3,
            "chain": 0,
            "height": 4,
            "index": 2,
            "block": blake2b(header),
            "receipt": receipts[2],
            "as_of": 5,
            "as_of_time": later["time"],
            "since": 0,
        },
    )

    def way(index):
        leaves = [blake2b(b"\0", item) for item in receipts]
        return {"sides": sides(index, 3), "path": merkle_path(leaves, index)}

    out.vector(
        "tx_proofs",
        "proved",
        {
            "headers": headers,
            "signatures": [
                {
                    "signer": node.verify_key.encode(),
                    "signature": node.sign(signed(network, "precommit", statement)).signature,
                }
                for node in nodes[:2]
            ],
            "round": 0,
            "voter_set": [],
            "answers": [{"request": bytes(range(8)), "status": status, **way(2)}],
            "earlier": [{"receipt": receipts[0], **way(0)}],
        },
    )


def device_example(out, network):
    out.note(
        "A device asks to join the company `Alice`, with the label `葵 No.1`.\n"
        "The join request is ASCII text."
    )
    device = nacl.signing.SigningKey(out.value("device_seed", bytes(range(64, 96))))
    key = out.value("device_key", device.verify_key.encode())
    to_sign = out.value("consent_signed_bytes", signed(network, "consent", b"alice"))
    consent = out.value("consent", device.sign(to_sign).signature)
    out.value("join_request", f"{key.hex()}.{consent.hex()}.%E8%91%B5%20No%2E1".encode())
    out.vector(
        "op_add_device",
        "fly",
        {"device": key, "role": 3, "until": 0, "label": "葵 No.1", "consent": consent},
    )


def joined_example(out, network):
    out.note("Three joined transactions of the key with the seed 07 ... 07.")
    wallet = nacl.signing.SigningKey(bytes([7]) * 32)
    key = wallet.verify_key.encode()
    bodies = [
        out.pack(
            "tx",
            {
                "id": bytes([number]) * 16,
                "wallet": key,
                "valid_until": START + 60000,
                "mode": 0,
                "ops": [
                    {
                        "kind": out.rules["op_cancel"].op,
                        "body": out.pack("op_cancel", out.make(out.rules["op_cancel"], "least")),
                    }
                ],
            },
        )
        for number in range(3)
    ]
    hashes = [blake2b(body) for body in bodies]
    root = out.value("joined_root", merkle_top(hashes))
    signature = wallet.sign(signed(network, "joined", root)).signature
    for index, body in enumerate(bodies):
        out.vector(
            "envelope",
            f"joined_{index}",
            {
                "version": 1,
                "type": out.rules["tx"].message,
                "sender": key,
                "body": body,
                "signature": signature
                + bytes([sides(index, 3)])
                + b"".join(merkle_path(hashes, index)),
            },
        )


def roots(out):
    items = [bytes([i]) * i for i in range(7)]
    out.note('Merkle roots over the first N of the items "", 01, 0202, ..., 060606060606.')
    for count in range(8):
        out.value(f"merkle_root_{count}", merkle_root(items[:count]))


def build():
    out = VectorFile()
    out.lines += [
        "# vectors.txt -- golden vectors, made by tests/source/vectors.py.",
        "#",
        "# rule NAME LABEL, its fields (bytes as hex), and its encoding as hex;",
        "# or value NAME and its bytes as hex.",
        "",
    ]
    network, node = example(out)
    proof_example(out, network, node)
    certificate_example(out, network)
    joined_example(out, network)
    device_example(out, network)
    roots(out)
    out.note("The least and the greatest of every rule (sizes kept short).")
    for name, rule in out.rules.items():
        for how in ("least", "greatest"):
            out.vector(name, how, out.make(rule, how))
    return out


def main(arguments):
    out = build()
    text = "\n".join(out.lines)
    if arguments == ["--write"]:
        FILE.write_text(text, encoding="utf-8")
    elif len(arguments) == 2 and arguments[0] == "--corpus":
        for rule, label, data in out.vectors:
            folder = Path(arguments[1], rule)
            folder.mkdir(parents=True, exist_ok=True)
            (folder / label).write_bytes(data)
    elif arguments:
        print(__doc__, file=sys.stderr)
        return 2
    else:
        with open(FILE, encoding="utf-8") as file:
            if file.read() != text:
                print(
                    "schemas/vectors.txt is not what tests/source/vectors.py"
                    " gives; if that is meant, run it with --write"
                )
                return 1
        print(f"vectors: {len(out.vectors)} agree")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
