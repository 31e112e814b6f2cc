"""tests/support/lies.py -- what the false nodes of tests/system/test_conformance.py
tell a client. Each class is the conduct of a gate (gate.py).
"""

from gate import SILENCE, Conduct, refused
from pyclient import RULES, h, merkle_root, now_ms, pack, signed_bytes, unpack

BLOCK_QUERIES = "blocks_query", "next_query"
PROOF_QUERIES = "certificate_query", "certified_query"


# ---- false blocks and certificates ----


def signature(signer, name, body):
    return signer.secret.sign(signed_bytes(name, signer.network, body)).signature


def header_of(block):
    return unpack("header", unpack("block", block)["header"])


def invented(proposer, block, txs=(), receipts=(), time=None, **fields):
    """Return a block with another content, in place of a true one. `fields` are
    those of its header."""
    header = pack(
        "header",
        **{
            **header_of(block),
            "proposer": proposer.key,
            "time": time or header_of(block)["time"] + 1,
            "tx_root": merkle_root(txs),
            "receipt_root": merkle_root(receipts),
            **fields,
        },
    )
    return pack(
        "block",
        header=header,
        txs=txs,
        receipts=receipts,
        signature=signature(proposer, "block", header),
    )


def with_content(block, **content):
    """Return a block whose header stays, so that its roots are wrong."""
    return pack("block", **{**unpack("block", block), **content})


def statement(block, number, voter_set):
    header = header_of(block)
    return pack(
        "vote_statement",
        chain=header["chain"],
        height=header["height"],
        hash=h(unpack("block", block)["header"]),
        state_root=header["state_root"],
        round=number,
        voter_set=voter_set,
    )


def certified(block, signers, rounds=None, voter_set=()):
    """Return the fields of `certified`. rounds: the round of each signature."""
    rounds = rounds or max(1, len(signers)) * [1]
    return {
        "block": block,
        "round": rounds[0],
        "voter_set": list(voter_set),
        "signatures": sorted(
            (
                {
                    "signer": signer.key,
                    "signature": signature(
                        signer, "precommit", statement(block, number, voter_set)
                    ),
                }
                for signer, number in zip(signers, rounds)
            ),
            key=lambda each: each["signer"],
        ),
    }


def receipt(tx, code=0):
    """Return a receipt of a signed transaction with one operation."""
    body = unpack("envelope", tx)["body"]
    op = unpack("tx", body)["ops"][0]
    if code or op["kind"] != RULES["op_reserve"]["op"]:
        return pack("receipt", tx=h(body), ops=[{"code": code}])
    slot = unpack("op_reserve", op["body"])
    return pack(
        "receipt",
        tx=h(body),
        ops=[
            {
                "reservation": bytes(16),
                "details": pack(
                    "detail_granted",
                    version=1,
                    state=2,
                    **{name: slot[name] for name in ("port", "pad", "start", "end")},
                ),
            }
        ],
    )


def tx_status(tx, **fields):
    body = unpack("tx", unpack("envelope", tx)["body"])
    return "tx_status", {"wallet": body["wallet"], "id": body["id"], "block": bytes(32), **fields}


# ---- honest nodes ----


class Waits(Conduct):
    """Says that it is behind until a liar was heard, so that a client cannot
    miss the lie. It still answers about the members. With `only`, it answers
    all but the requests of that name."""

    def __init__(self, liar, only=None):
        self.liar, self.only = liar, only

    def answer(self, name, query):
        if (
            self.liar.told < self.liar.times
            and self.only in (None, name)
            and name not in ("hello", "change_query")
        ):
            return refused("behind")
        return None

    def loses(self, topic):
        return not self.liar.told and not self.only


class Sparing(Conduct):
    """Sends no more signatures than a certificate needs."""

    def __init__(self, voters, needed):
        self.voters, self.needed = voters, needed

    def change(self, name, answer):
        signatures = [
            each for each in answer.get("signatures", []) if each["signer"] in self.voters
        ]
        if name != "certificate" or len(signatures) < self.needed:
            return None
        return name, {**answer, "signatures": signatures[: self.needed]}


# ---- lies about blocks ----


class Loses(Conduct):
    def loses(self, topic):
        self.told += topic == b"block"
        return topic != b"status"


class HasDeleted(Conduct):
    def answer(self, name, query):
        if name not in BLOCK_QUERIES:
            return None
        self.told += 1
        return refused("not_found")


class HoldsBack(Conduct):
    """Says that the network has no blocks."""

    def answer(self, name, query):
        if name == "head_query":
            self.told += 1
            return "head", {
                "chain": query["chain"],
                "hash": bytes(32),
                "final_hash": bytes(32),
                "state_root": bytes(32),
            }
        if name in BLOCK_QUERIES:
            self.told += 1
            return "blocks", {"chain": query["chain"]}
        return None

    def loses(self, topic):
        return True


class Forges(Conduct):
    """Shows the block of `proof`, a `certified`, as final. `blocks` are sent in
    its place, and `signed` is the block that the statement names. `change` is
    the first change of the members."""

    def __init__(self, proof, blocks=None, signed=None, change=None):
        self.proof, self.false_change = proof, change
        self.blocks = blocks or [proof["block"]]
        self.signed = signed or proof["block"]

    def answer(self, name, query):
        height = header_of(self.proof["block"])["height"]
        if name in BLOCK_QUERIES and query["from"] == 1:
            self.told += 1
            return "blocks", {
                "chain": query["chain"],
                "final_height": height,
                "blocks": self.blocks,
            }
        if name == "certified_query" and query["height"] == height:
            return "certified", self.proof
        if name == "certificate_query" and query["height"] == height:
            return "certificate", {
                "statement": statement(self.signed, self.proof["round"], self.proof["voter_set"]),
                "signatures": self.proof["signatures"],
            }
        if name == "change_query" and self.false_change:
            return ("certified", self.false_change) if query["after"] == 0 else refused("not_found")
        return None

    def loses(self, topic):
        return True


class EndsAt(Forges):
    """Says that its chain ends with the block of `proof`."""

    times = 2

    def answer(self, name, query):
        if name != "head_query":
            return super().answer(name, query)
        self.told += 1
        header = header_of(self.signed)
        digest = h(unpack("block", self.signed)["header"])
        return "head", {
            "chain": query["chain"],
            "hash": digest,
            "final_hash": digest,
            "height": header["height"],
            "final_height": header["height"],
            "time": header["time"],
            "state_root": header["state_root"],
        }


class Shifts(Conduct):
    """Answers each question for blocks with this one, which is true."""

    def __init__(self, block):
        self.block = block

    def answer(self, name, query):
        if name not in BLOCK_QUERIES:
            return None
        height = header_of(self.block)["height"]
        self.told += query["from"] != height
        return "blocks", {"chain": query["chain"], "final_height": height, "blocks": [self.block]}

    def loses(self, topic):
        return True


class Garbles(Conduct):
    """Sends blocks that are no blocks."""

    def answer(self, name, query):
        if name not in BLOCK_QUERIES:
            return None
        self.told += 1
        return "blocks", {"chain": query["chain"], "blocks": [b"\x94\1\2\3\4"]}


class Withholds(Sparing):
    """Sends `change` as the first change of the members, or none."""

    def __init__(self, sparing, change=None):
        super().__init__(sparing.voters, sparing.needed)
        self.later = change

    def answer(self, name, query):
        if name != "change_query":
            return None
        self.told += 1
        return (
            ("certified", self.later)
            if self.later and query["after"] == 0
            else refused("not_found")
        )


class Replays(Withholds):
    """Sends `change` as the next change of the members, again and again."""

    def answer(self, name, query):
        return ("certified", self.later) if name == "change_query" else None


# ---- lies about a feed ----


class HidesFeed(Conduct):
    """Says that it serves a feed, and that no block concerns it."""

    def answer(self, name, query):
        if name != "feed_query":
            return None
        self.told += 1
        empty = {"chain": query["chain"], "from": query["from"], "next": query["from"]}
        return SILENCE if query["wait"] else ("feed", empty)


class SkipsFeed(Conduct):
    """Leaves out the blocks, and says that it has searched far ahead."""

    def change(self, name, answer):
        if name != "feed":
            return None
        self.told += 1
        return name, {**answer, "next": answer["next"] + 1000, "blocks": []}


class ChangesFeed(Conduct):
    """Sends forge(true) in place of each `certified` of a feed."""

    def __init__(self, forge):
        self.forge = forge

    def change(self, name, answer):
        if name != "feed" or not answer["blocks"]:
            return None
        self.told += 1
        false = (self.forge(unpack("certified", each)) for each in answer["blocks"])
        return name, {**answer, "blocks": [pack("certified", **each) for each in false]}


# ---- lies about a transaction ----


class FallsSilent(Conduct):
    """Passes a transaction on, and never answers about it."""

    drops_proofs = True

    def change(self, name, answer):
        if name != "tx_status":
            return None
        self.told += 1
        return SILENCE


class SaysFinal(Conduct):
    """Says that a transaction is final with this code, and keeps it. prove(tx,
    receipt) returns the `certified` that it shows."""

    def __init__(self, code, prove):
        self.code, self.prove, self.proof = code, prove, None

    def answer(self, name, query):
        if name == "submit":
            self.told += 1
            false = receipt(query["tx"], self.code)
            self.proof = self.prove(query["tx"], false)
            block = self.proof["block"]
            return tx_status(
                query["tx"],
                status=3,
                chain=query["chain"],
                receipt=false,
                height=header_of(block)["height"],
                block=h(unpack("block", block)["header"]),
            )
        return self.proof and Forges(self.proof).answer(name, query)


class AttachesProof(Conduct):
    """Says that a transaction is granted, keeps it, and sends a proof with that.
    prove(tx, receipt) returns a `certified`, the receipt to show, and the blocks
    whose headers go before that of the `certified`. The first block of all has
    one receipt."""

    def __init__(self, prove):
        self.prove = prove

    def answer(self, name, query):
        if name != "submit":
            return None
        self.told += 1
        proof, shown, *before = self.prove(query["tx"], receipt(query["tx"]))
        headers = [unpack("block", block)["header"] for block in (*before, proof["block"])]
        _, status = tx_status(
            query["tx"],
            status=3,
            chain=query["chain"],
            receipt=shown,
            height=unpack("header", headers[0])["height"],
            block=h(headers[0]),
        )
        return "tx_proofs", {
            "headers": headers,
            "signatures": proof["signatures"],
            "round": proof["round"],
            "voter_set": proof["voter_set"],
            "answers": [{"status": pack("tx_status", **status)}],
        }


class CountsProofs(Conduct):
    """Is honest, and counts the queries for certified blocks."""

    def __init__(self, drops_proofs):
        self.drops_proofs, self.asked = drops_proofs, 0

    def answer(self, name, query):
        self.asked += name == "certified_query"


class ChangesReceipt(Conduct):
    """Passes a transaction on, and says that it was granted. Header and
    certificate are true."""

    tx, drops_proofs = None, True

    def answer(self, name, query):
        if name == "submit":
            self.tx = query["tx"]

    def change(self, name, answer):
        if name == "tx_status" and answer["status"] == 3:
            self.told += 1
            return name, {**answer, "receipt": receipt(self.tx)}
        if name == "certified" and self.tx:
            block = unpack("block", answer["block"])
            return name, {
                **answer,
                "block": with_content(
                    answer["block"],
                    receipts=[
                        receipt(tx) if tx == self.tx else true
                        for tx, true in zip(block["txs"], block["receipts"])
                    ],
                ),
            }
        return None


class Denies(Conduct):
    """Passes a transaction on. Then it refuses it with `code`, and says that no
    block has it or will have it."""

    tx, drops_proofs = None, True

    def __init__(self, code=None):
        self.code = code

    def never(self, chain):
        return tx_status(self.tx, chain=chain, since=1, as_of=1, as_of_time=now_ms() + 3600000)

    def answer(self, name, query):
        if name == "submit":
            self.tx = query["tx"]
        return self.never(query["chain"]) if name == "tx_query" else None

    def change(self, name, answer):
        if name != "tx_status":
            return None
        self.told += 1
        return refused(self.code) if self.code else self.never(answer["chain"])


class Insists(Denies):
    """Repeats its refusal while no honest node answers."""

    times = 4


class Keeps(Conduct):
    """Drops a transaction, and says that it has it on disk."""

    def answer(self, name, query):
        if name != "submit":
            return None
        self.told += 1
        return tx_status(query["tx"], status=1, chain=query["chain"])


# ---- lies about any request ----


class Answers(Conduct):
    """Gives one answer to all requests with these names, without its node."""

    drops_proofs = True

    def __init__(self, names, false):
        self.names, self.false = names, false

    def answer(self, name, query):
        if name not in self.names:
            return None
        self.told += 1
        return self.false


class Boasts(Conduct):
    """Says that its chain is longer than it is."""

    def change(self, name, answer):
        if name != "head":
            return None
        self.told += 1
        return name, {
            **answer,
            "height": answer["height"] + 1000,
            "final_height": answer["final_height"] + 1000,
        }


class SaysAllUp(Conduct):
    """Says that all nodes are up."""

    def change(self, name, answer):
        if name != "peers":
            return None
        self.told += 1
        return name, {"peers": [{**each, "up": 1} for each in answer["peers"]]}


class Splits(Conduct):
    """Says in its status that its last final block is the first one of another
    history, and shows this certificate for it."""

    def __init__(self, certificate):
        self.certificate = certificate

    def change(self, name, answer):
        if name == "certificate":
            return name, self.certificate
        if name != "status":
            return None
        return name, {
            **answer,
            "chains": [
                {**each, "final_height": 1, "final_hash": bytes(32)} for each in answer["chains"]
            ],
        }
