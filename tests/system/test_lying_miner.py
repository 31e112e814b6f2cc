"""tests/system/test_lying_miner.py -- a lying miner sends false data to two honest
nodes.

First it offers a branch that it has mined in secret. The branch begins below a
checkpoint, and has more total work than the honest chain. Then it sends a
malformed message, blocks without parents, and floods. The nodes must reject
each of these, log the reason, count the fault, and go on.
"""

# test: ci seconds=150

import os
import struct

import pyclient
from cluster import Cluster, until
from lying_miner import TIP, LyingMiner, chain, expect_fault, set_mining
from pyclient import pack, unpack

SIGNED = 3  # blocks that became final after the branches parted
STORM = 3000
HEAD, LOG_BYTES = 64, 4 << 20


def work(cluster, name):
    return chain(cluster, name)["numbers"]["work"]


def blocks_of(cluster, name, first):
    """Read the blocks of a stopped node from its log (shared/store/record.h). A
    running node would send only final ones."""
    folder = cluster.dir / "data" / name / "log"
    found, height, at = {}, 0, 0
    with open(folder / sorted(os.listdir(folder))[0], "rb") as file:
        data = file.read(LOG_BYTES)
    while at + HEAD <= len(data):
        magic, size, number = struct.unpack_from("<4sIQ", data, at)
        if magic == b"REC1" and number == height + 1:
            height = number
            found[number] = data[at + HEAD : at + HEAD + size]
            at += size // HEAD * HEAD + HEAD
        at += HEAD
    return [found[n] for n in range(first, height + 1)]


def mine_in_secret(cluster, secret, others):
    """Mine a branch in secret, with more total work than the honest chain. It
    begins below the blocks that the others sign meanwhile. Afterwards the
    others do not mine, so that it keeps more work."""
    honest, follower = others
    until(
        lambda: all(chain(cluster, n)["final_height"] >= 3 for n in [secret, *others]),
        60,
        "final blocks",
    )
    cluster.script("cut", secret, "all")
    parted = chain(cluster, secret)["height"]
    until(
        lambda: chain(cluster, honest)["final_height"] >= parted + SIGNED,
        120,
        "the others sign what they mine",
    )
    cluster.script("stop", honest)
    until(
        lambda: (
            work(cluster, secret) > work(cluster, follower)
            and chain(cluster, secret)["height"] > chain(cluster, follower)["height"] + 2
        ),
        120,
        "more work in secret",
    )
    secret_work = work(cluster, secret)
    cluster.script("stop", secret)
    # A node that was busy when the link was cut may lack more than the last
    # block. So compare the logs to find where the branches part.
    blocks = blocks_of(cluster, secret, 1)
    fork = next(
        index
        for index, (mine, theirs) in enumerate(zip(blocks, blocks_of(cluster, honest, 1)))
        if mine != theirs
    )
    blocks = blocks[max(0, fork - 2) :]
    assert len(blocks) > SIGNED, f"only {len(blocks)} blocks in its log"
    cluster.script("heal")  # closes the connections of the stopped node
    set_mining(cluster, honest, "never")
    until(
        lambda: all(chain(cluster, n)["final_height"] >= parted + SIGNED for n in others),
        60,
        "what was final stays it",
    )
    assert secret_work > max(work(cluster, n) for n in others), "not heavier any more"
    return LyingMiner(cluster, secret), fork, blocks


def send_orphans(byzantine, cluster, name, count):
    """Send blocks a little above the node's newest one, whose parents
    do not exist."""
    block = unpack("block", byzantine.sample)
    header = unpack("header", block["header"])
    header["height"] = chain(cluster, name)["height"] + 50
    for number in range(count):
        header["parent"] = pyclient.h(b"lost %d" % number)
        byzantine.send_pow(
            name,
            TIP,
            header["height"],
            [pack("block", **dict(block, header=pack("header", **header)))],
        )


def test_a_lying_miner():
    """The Byzantine node mines with eight threads, and the two honest nodes
    with one."""
    with Cluster(nodes=3, engine="pow", interval="500ms", bits="1f010000", chaos=True) as cluster:
        secret, *others = (n["name"] for n in cluster.json["nodes"])
        cluster.set_conf(secret, "miners = 8")
        cluster.script("restart", secret)
        set_mining(cluster, others[1], "never")
        byzantine, parted, blocks = mine_in_secret(cluster, secret, others)
        high, byzantine.sample = parted + len(blocks), blocks[-1]
        deepest = {n: chain(cluster, n)["numbers"]["deepest"] for n in others}
        for name in others:
            byzantine.connect(name)
            expect_fault(
                cluster,
                name,
                "encoding",
                lambda at=name: until(
                    lambda: (
                        byzantine.send_pow(at, TIP, high, []) or "(encoding)" in cluster.log(at)
                    ),
                    20,
                    "the miner is heard",
                ),
            )
            expect_fault(
                cluster, name, "checkpoint", lambda at=name: byzantine.offer(at, high, blocks)
            )
        set_mining(cluster, others[0], "always")
        byzantine.connect(others[0])
        for name in others:
            expect_fault(
                cluster, name, "parent", lambda at=name: send_orphans(byzantine, cluster, at, 100)
            )
            expect_fault(
                cluster, name, "storm", lambda at=name: send_orphans(byzantine, cluster, at, STORM)
            )
        final = max(chain(cluster, n)["final_height"] for n in others)
        until(
            lambda: min(chain(cluster, n)["final_height"] for n in others) > final, 60, "they go on"
        )
        for name in others:
            assert chain(cluster, name)["numbers"]["deepest"] == deepest[name], (
                f"{name} followed it"
            )
        cluster.script("restart", secret)
        cluster.wait_agreement(90)
        until(
            lambda: chain(cluster, secret)["final_height"] > final,
            60,
            "the same is final everywhere",
        )
        print(
            "{} blocks offered; {}".format(
                len(blocks), {n: chain(cluster, n)["numbers"]["faults"] for n in others}
            )
        )
