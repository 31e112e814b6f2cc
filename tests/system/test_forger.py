"""tests/system/test_forger.py -- a lying miner forges headers, and announces a block
that it does not send.

It sends a megabyte of headers without work several times. The nodes must report
each fault by its name, keep nothing of it, and go on making blocks final. The
honest miners work on demand. So the chain does not grow during the attack, and
the Byzantine node does not have to be faster than they are.
"""

# test: ci

import hashlib
import struct

import pyclient
from cluster import Cluster, memory_kb, until
from lying_miner import AT_ONCE, HEADERS, TIP, LyingMiner, chain, expect_fault, set_mining
from pyclient import pack

EASY = 0x207FFFFF  # every second hash meets this target
MEGABYTE = 1 << 20
KEPT_MAX = 24 << 20  # how much a node's memory may grow, in bytes
NONCES = 1 << 28
NOBODY = bytes(32)


def bits_bytes(bits):
    return struct.pack("<I", bits)


def number_of(cluster, name, which):
    return chain(cluster, name)["numbers"][which]


def resident(cluster, name):
    """Return the memory use of a node, in bytes."""
    return 1024 * memory_kb(cluster.pid(name))


class Forger(LyingMiner):
    """A Byzantine node that makes headers, and can mine."""

    def tip(self, name):
        """Return (height, hash, time, bits of the next block) of a
        node's newest block."""
        _, status = self.link(name).ask("status_query", zero=0)
        newest = status["chains"][0]
        bits = next(n["value"] for n in newest["numbers"] if n["name"] == "bits")
        return newest["height"], newest["hash"], newest["time"], bits

    def header(self, height, parent, time, bits, txs=None):
        """txs: Merkle root of the transactions; None: no transactions."""
        empty = pyclient.merkle_root([])
        return pack(
            "header",
            version=1,
            network=self.identity.network,
            chain=1,
            height=height,
            parent=parent,
            time=time,
            proposer=self.identity.key,
            tx_root=txs or empty,
            receipt_root=txs or empty,
            state_root=NOBODY,
            engine=bits_bytes(bits) + bytes(12),
        )

    def block(self, header):
        signature = self.identity.secret.sign(
            pyclient.signed_bytes("block", self.identity.network, header)
        ).signature
        return pack("block", header=header, signature=signature, txs=[], receipts=[])

    def mined(self, height, parent, time, bits, txs):
        """Return a header with valid proof of work (schemas/peer.cddl)."""
        header = self.header(height, parent, time, bits, txs)
        mined_header = (
            struct.pack("<I", 1)
            + parent
            + pyclient.h(header)
            + (struct.pack("<I", time // 1000))
            + bits_bytes(bits)
        )
        target = (bits & 0xFFFFFF) << 8 * ((bits >> 24) - 3)
        for nonce in range(NONCES):
            number = struct.pack("<I", nonce)
            digest = hashlib.sha256(hashlib.sha256(mined_header + number).digest()).digest()
            if int.from_bytes(digest, "little") <= target:
                return header[:-12] + number + header[-8:]
        raise pyclient.Wrong(f"{NONCES} nonces and none")

    def without_work(self, name, bits, size):
        """Return a chain of blocks on a node's newest one, without work, and
        with `size` bytes in all."""
        height, parent, time, _ = self.tip(name)
        blocks, made = [], 0
        while made < size:
            height, time = height + 1, time + 1
            header = self.header(height, parent, time, bits)
            blocks.append(self.block(header))
            made += len(blocks[-1])
            parent = pyclient.h(header)
        return blocks

    def send_until_reported(self, cluster, name, word, blocks):
        """Send all blocks. Then send the first ones again and again until the
        node reports the fault: it drops some messages of a flood."""
        seen, top = len(cluster.log(name)), len(blocks) + self.tip(name)[0]
        self.offer(name, top, blocks)
        until(
            lambda: (
                self.send_pow(name, HEADERS, top, blocks[:AT_ONCE])
                or f"({word})" in cluster.log(name)[seen:]
            ),
            60,
            "it is heard",
        )


def tips(cluster, forger, names):
    """Wait until the miners are idle at one height. Return the height and
    hash of each."""
    until(lambda: cluster.agree(names), 60, "one height")
    return {name: forger.tip(name)[:2] for name in names}


def headers_of_no_work(cluster, forger, names):
    """Send headers whose target is too easy, and headers with the right
    target but without the work, a megabyte of each. The nodes must keep
    none of them."""
    for name in names:
        branches = number_of(cluster, name, "branches")
        before = resident(cluster, name)
        height, _, _, bits = forger.tip(name)
        for word, claimed_bits in (("target", EASY), ("nonce", bits), ("target", EASY)):
            blocks = forger.without_work(name, claimed_bits, MEGABYTE)
            expect_fault(
                cluster,
                name,
                word,
                lambda at=name, word=word, forged=blocks: forger.send_until_reported(
                    cluster, at, word, forged
                ),
            )
        grown = resident(cluster, name) - before
        assert grown < KEPT_MAX, f"{name} grew by {grown} bytes"
        assert number_of(cluster, name, "branches") == branches and forger.tip(name)[0] == height, (
            f"{name} kept it"
        )
        print(f"{name}: 3 x {len(blocks)} headers, {grown >> 10} kB more in memory")


def a_block_that_nobody_gets(cluster, forger, names):
    """Announce a block with valid work on the nodes' newest one, but never
    send its transactions."""
    for name in names:
        height, parent, time, bits = forger.tip(name)
        header = forger.mined(
            height + 1, parent, max(time + 1, pyclient.now_ms()), bits, pyclient.h(b"withheld")
        )
        block = forger.block(header)
        expect_fault(
            cluster,
            name,
            "withheld",
            lambda at=name, height=height + 1, forged=block: forger.send_pow(
                at, TIP, height, [forged]
            ),
        )
        assert forger.tip(name)[0] == height, "it followed"


def goes_on(cluster, names, minutes):
    """A new reservation must become final, without a restart of any node."""
    final = max(chain(cluster, name)["final_height"] for name in names)
    port = cluster.json["ports"][0]
    cluster.wallet(
        "alice",
        f"reserve --port {port['name']} --pad {port['pads'][0]} --from +{minutes}m --for 5m "
        "--timeout 50s",
    )
    until(
        lambda: min(chain(cluster, name)["final_height"] for name in names) > final,
        60,
        "more is final",
    )


def test_a_forger():
    with Cluster(nodes=3, engine="pow", interval="500ms", bits="1f010000") as cluster:
        byzantine, *others = (n["name"] for n in cluster.json["nodes"])
        until(
            lambda: all(chain(cluster, n)["final_height"] >= 1 for n in [byzantine, *others]),
            90,
            "final blocks",
        )
        cluster.script("stop", byzantine)
        for name in others:
            set_mining(cluster, name, "demand")
        forger = Forger(cluster, byzantine)
        stood = tips(cluster, forger, others)
        for name in others:
            forger.connect(name)
        headers_of_no_work(cluster, forger, others)
        assert tips(cluster, forger, others) == stood, "it did not stand still"
        goes_on(cluster, others, 10)
        tips(cluster, forger, others)
        a_block_that_nobody_gets(cluster, forger, others)
        goes_on(cluster, others, 30)
        set_mining(cluster, byzantine, "demand")
        cluster.wait_agreement(90)
        print("faults: {}".format({n: number_of(cluster, n, "faults") for n in others}))
