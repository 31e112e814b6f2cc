#!/usr/bin/env python3
"""tests/attack/duplicate_node.py -- two processes have the key of one member,
and each is in another half of the network.

This happens when a machine comes back that was replaced. The network is cut in
two, so each half has three of five members. Neither half may grant a slot,
because the genesis says that one member may lie.
"""
import os
import shutil
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main  # noqa: E402

WAIT_S = 5


def peer_port(node):
    return int(node["request"].rsplit(":", 1)[1]) + 2


def set_peers(c, name, peers):
    """Let a node connect to these peers only, {name: port}, from its
    next start on."""
    c.set_conf(name, "discover = command")
    c.set_conf(name, 'peer = "%s"' % " ".join(
        "%s=tcp://127.0.0.1:%d" % peer for peer in peers.items()))


def make_twin(c, name):
    """Copy a node's files, with settings for other ports. Return the port at
    which the copy listens to other nodes."""
    first = c.free_ports(3)
    shutil.copytree(c.dir + "/data/" + name, c.dir + "/data/twin")
    shutil.copy(c.dir + "/conf/%s.conf" % name, c.dir + "/conf/twin.conf")
    c.set_conf("twin", 'data = "%s/data/twin"' % c.dir)
    for i, kind in enumerate(("request", "publish", "listen")):
        c.set_conf("twin", '%s = "tcp://127.0.0.1:%d"' % (kind, first + i))
    return first + 2


def reserve(c, wallet, node, slot):
    return c.try_json(wallet, "reserve", "--port", "naha", "--pad", "A",
                      "--from", slot, "--for", "5m",
                      "--node", node, "--timeout", "%ds" % WAIT_S)


def two_with_one_key():
    with Cluster(nodes=5, max_faulty=1) as c:
        c.wait_leader()
        names = [node["name"] for node in c.json["nodes"]]
        ports = {node["name"]: peer_port(node) for node in c.json["nodes"]}
        for name in names:
            c.script("stop", name)
        here, there = names[:3], names[3:]
        twin = make_twin(c, names[0])
        for name in here:
            set_peers(c, name, {n: ports[n] for n in here if n != name})
        for name in there:
            set_peers(c, name, {names[0]: twin, **{
                n: ports[n] for n in there if n != name}})
        set_peers(c, "twin", {n: ports[n] for n in there})
        for name in names:
            c.script("restart", name)
        c.start("twin", os.path.join(BIN, "perch-node"), "--config",
                c.dir + "/conf/twin.conf")
        slot = time.strftime("%Y-%m-%dT%H:%M:%SZ",
                             time.gmtime(time.time() + 3600))
        for wallet, node in (("alice", here[1]), ("bob", there[0])):
            code, row = reserve(c, wallet, node, slot)
            expect((code, row["result"]) == (3, "unknown"),
                   "%s: %d %s" % (wallet, code, row))
        c.stop("twin")
        for name in names:
            set_peers(c, name, {n: ports[n] for n in names if n != name})
            c.script("restart", name)
        c.wait_agreement()
        row = c.wallet("alice", "reserve", "--port", "haneda")
        expect(row["status"] == "final", row)


if __name__ == "__main__":
    main(two_with_one_key)
