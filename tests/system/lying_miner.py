#!/usr/bin/env python3
"""tests/system/lying_miner.py -- a lying miner sends false data to two honest
nodes.

First it offers a branch that it has mined in secret. The branch begins below a
checkpoint, and has more total work than the honest chain. Then it sends a
malformed message, blocks without parents, and floods. The nodes must reject
each of these, log the reason, count the fault, and go on.
"""
import os
import struct
import sys

sys.path.insert(0, sys.path[0] + "/../support")
import pyclient  # noqa: E402
from member import Member  # noqa: E402
from cluster import Cluster, expect, main, until  # noqa: E402
from pyclient import pack, unpack  # noqa: E402

POW = 1                  # number of the chain
TIP, HEADERS = 1, 2      # kinds of messages of `pow`
AT_ONCE = 16             # headers in one message
SIGNED = 3               # blocks that became final after the branches parted
STORM = 3000
HEAD, LOG_BYTES = 64, 4 << 20


def chain(c, name):
    return c.chains(name)[0]


def work(c, name):
    return chain(c, name)["numbers"]["work"]


def blocks_of(c, name, first):
    """Read the blocks of a stopped node from its log (shared/store/record.h). A
    running node would send only final ones."""
    folder = os.path.join(c.dir, "data", name, "log")
    found, height, at = {}, 0, 0
    with open(os.path.join(folder, sorted(os.listdir(folder))[0]),
              "rb") as file:
        data = file.read(LOG_BYTES)
    while at + HEAD <= len(data):
        magic, size, number = struct.unpack_from("<4sIQ", data, at)
        if magic == b"REC1" and number == height + 1:
            height = number
            found[number] = data[at + HEAD:at + HEAD + size]
            at += size // HEAD * HEAD + HEAD
        at += HEAD
    return [found[n] for n in range(first, height + 1)]


class LyingMiner(Member):
    """The lying miner. sample: one of its blocks."""

    def __init__(self, c, name):
        super().__init__(c, name)
        self.sample = None

    def send_pow(self, name, kind, height, blocks):
        message = pack("pow_message", kind=kind, height=height,
                       hash=bytes(32), heights=[0], hashes=[])
        self.relay(name, POW, message, blocks)

    def offer(self, name, height, blocks):
        for at in range(0, len(blocks), AT_ONCE):
            self.send_pow(name, HEADERS, height, blocks[at:at + AT_ONCE])


def set_mining(c, name, how):
    c.set_conf(name, "mine = " + how)
    c.script("restart", name)


def mine_in_secret(c, secret, others):
    """Mine a branch in secret, with more total work than the honest chain. It
    begins below the blocks that the others sign meanwhile. Afterwards the
    others do not mine, so that it keeps more work."""
    honest, follower = others
    until(lambda: all(chain(c, n)["final_height"] >= 3
                      for n in [secret, *others]), 60, "final blocks")
    c.script("cut", secret, "all")
    parted = chain(c, secret)["height"]
    until(lambda: chain(c, honest)["final_height"] >= parted + SIGNED,
          120, "the others sign what they mine")
    c.script("stop", honest)
    until(lambda: work(c, secret) > work(c, follower) and
          chain(c, secret)["height"] > chain(c, follower)["height"] + 2,
          120, "more work in secret")
    secret_work = work(c, secret)
    c.script("stop", secret)
    # A node that was busy when the link was cut may lack more than the last
    # block. So compare the logs to find where the branches part.
    blocks = blocks_of(c, secret, 1)
    fork = next(n for n, (mine, theirs) in enumerate(zip(
        blocks, blocks_of(c, honest, 1))) if mine != theirs)
    blocks = blocks[max(0, fork - 2):]
    expect(len(blocks) > SIGNED, "only %d blocks in its log" % len(blocks))
    c.script("heal")  # closes the connections of the stopped node
    set_mining(c, honest, "never")
    until(lambda: all(chain(c, n)["final_height"] >= parted + SIGNED
                      for n in others), 60, "what was final stays it")
    expect(secret_work > max(work(c, n) for n in others),
           "not heavier any more")
    return LyingMiner(c, secret), fork, blocks


def expect_fault(c, name, what, lie):
    """Call `lie`. The node must log this reason and count a fault."""
    seen, before = len(c.log(name)), chain(c, name)["numbers"]["faults"]
    lie()
    until(lambda: "(%s)" % what in c.log(name)[seen:], 20,
          "%s says %s" % (name, what))
    until(lambda: chain(c, name)["numbers"]["faults"] > before, 20, "a fault")


def send_orphans(byzantine, c, name, count):
    """Send blocks a little above the node's newest one, whose parents
    do not exist."""
    block = unpack("block", byzantine.sample)
    header = unpack("header", block["header"])
    header["height"] = chain(c, name)["height"] + 50
    for number in range(count):
        header["parent"] = pyclient.h(b"lost %d" % number)
        byzantine.send_pow(name, TIP, header["height"], [pack("block", **dict(
            block, header=pack("header", **header)))])


def a_lying_miner():
    """The Byzantine node mines with eight threads, and the two honest nodes
    with one."""
    with Cluster(nodes=3, engine="pow", interval="500ms", bits="1f010000",
                 chaos=True) as c:
        secret, *others = (n["name"] for n in c.json["nodes"])
        c.set_conf(secret, "miners = 8")
        c.script("restart", secret)
        set_mining(c, others[1], "never")
        byzantine, parted, blocks = mine_in_secret(c, secret, others)
        high, byzantine.sample = parted + len(blocks), blocks[-1]
        deepest = {n: chain(c, n)["numbers"]["deepest"] for n in others}
        for name in others:
            byzantine.connect(name)
            expect_fault(c, name, "encoding",
                         lambda at=name: until(lambda: byzantine.send_pow(
                             at, TIP, high, []) or "(encoding)" in c.log(at),
                             20, "the miner is heard"))
            expect_fault(c, name, "checkpoint",
                         lambda at=name: byzantine.offer(at, high, blocks))
        set_mining(c, others[0], "always")
        byzantine.connect(others[0])
        for name in others:
            expect_fault(c, name, "parent",
                         lambda at=name: send_orphans(byzantine, c, at, 100))
            expect_fault(c, name, "storm",
                         lambda at=name: send_orphans(byzantine, c, at, STORM))
        final = max(chain(c, n)["final_height"] for n in others)
        until(lambda: min(chain(c, n)["final_height"] for n in others) >
              final, 60, "they go on")
        for name in others:
            expect(chain(c, name)["numbers"]["deepest"] == deepest[name],
                   "%s followed it" % name)
        c.script("restart", secret)
        c.wait_agreement(90)
        until(lambda: chain(c, secret)["final_height"] > final, 60,
              "the same is final everywhere")
        print("%d blocks offered; %s" % (len(blocks), {
            n: chain(c, n)["numbers"]["faults"] for n in others}))


if __name__ == "__main__":
    main(a_lying_miner)
