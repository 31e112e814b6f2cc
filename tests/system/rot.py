#!/usr/bin/env python3
"""tests/system/rot.py -- a random bit of a node's files is wrong after a stop.

The node must start by itself, report the damage and what it does about it, and
soon have the same ledger as the other nodes.
"""
import os
import random
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import LONG, Cluster, expect, main, until  # noqa: E402

ROUNDS = 60 if LONG else 9
PAGE = 4096
# Expected messages. There is none for a vote, because the file has a second
# copy of it. Damage in the index is found only when the record is read.
MESSAGES = {"log": "peers give the rest", "index": "", "vote": ""}


def index_files(data):
    """Return the paths of the files in which LevelDB keeps the index."""
    index = os.path.join(data, "index")
    return [os.path.join(index, name) for name in sorted(os.listdir(index))
            if name.endswith((".ldb", ".log")) or "MANIFEST" in name]


def used_parts(data):
    """Yield (kind, file, offsets) of the parts in use: the log's blocks, both
    copies of the vote, and the index."""
    log = os.path.join(data, "log")
    for name in sorted(os.listdir(log)):
        path = os.path.join(log, name)
        if name == "vote":
            yield "vote", path, range(0, 480)
            yield "vote", path, range(PAGE, PAGE + 480)
        elif name.endswith(".log"):
            with open(path, "rb") as file:
                used = len(file.read().rstrip(b"\0"))
            yield "log", path, range(64, used)
    for path in index_files(data):
        if os.path.getsize(path) > 0:
            yield "index", path, range(os.path.getsize(path))


def flip(path, offset):
    with open(path, "r+b") as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ (1 << random.randrange(8))]))


def rejoin(c, name):
    """Restart a node, and wait until all have one ledger. When a node reads a
    damaged record of the index, it aborts, maybe rounds later: then start it
    again, as systemd does."""
    c.script("restart", name)

    def agree():
        for node in c.status()["nodes"]:
            last_line = c.log(node["name"]).rstrip().rpartition("\n")[2]
            if not node["up"] and "start again" in last_line:
                c.script("restart", node["name"])
        return c.agree()
    until(agree, 60, "one ledger on every node")


def anywhere():
    seed = int(os.environ.get("PERCH_SEED") or random.randrange(1 << 31))
    random.seed(seed)
    with Cluster(nodes=3, traffic=5) as c:
        for number in range(ROUNDS):
            leader = c.wait_leader()
            name = random.choice([n["name"] for n in c.json["nodes"]
                                  if n["name"] != leader])
            c.script("stop", name)
            found = list(used_parts(os.path.join(c.dir, "data", name)))
            wanted = ("log", "index", "vote")[number % 3]
            kind, path, offsets = random.choice(
                [part for part in found if part[0] == wanted])
            offset = random.choice(offsets)
            flip(path, offset)
            where = "seed %d: %s byte %d" % (seed, path, offset)
            before = len(c.log(name))
            rejoin(c, name)
            logged = c.log(name)[before:]
            expect(MESSAGES[kind] in logged,
                   "nothing is said of %s: %s" % (where, logged))


def everything():
    """Overwrite the start of each file of the index with random bytes. The node
    must rebuild the index."""
    with Cluster(nodes=3) as c:
        for hour in range(1, 4):
            made = c.wallet("alice", "reserve", "--port", "naha", "--pad",
                            "A", "--from", "+%dh" % hour)
        name = c.json["nodes"][2]["name"]
        c.script("stop", name)
        for path in index_files(os.path.join(c.dir, "data", name)):
            with open(path, "r+b") as file:
                file.write(os.urandom(PAGE))
        before = len(c.log(name))
        c.script("restart", name)
        c.wait_agreement()
        logged = c.log(name)[before:]
        expect("index" in logged and "the log rebuilds it" in logged, logged)
        c.wallet("alice", "status", made["id"], "--node", name)


if __name__ == "__main__":
    main(anywhere, everything)
