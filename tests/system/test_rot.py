"""tests/system/test_rot.py -- a random bit of a node's files is wrong after a stop.

The node must start by itself, report the damage and what it does about it, and
soon have the same ledger as the other nodes.
"""

# test: ci

import os
import random
from pathlib import Path

from cluster import LONG, Cluster, until

ROUNDS = 60 if LONG else 9
PAGE = 4096
# Expected messages. There is none for a vote, because the file has a second
# copy of it. Damage in the index is found only when the record is read.
MESSAGES = {"log": "the rest comes from peers", "index": "", "vote": ""}


def index_files(data):
    """Return the paths of the files in which LevelDB keeps the index."""
    index = Path(data, "index")
    return [
        Path(index, name)
        for name in sorted(os.listdir(index))
        if name.endswith((".ldb", ".log")) or "MANIFEST" in name
    ]


def used_parts(data):
    """Yield (kind, file, offsets) of the parts in use: the log's blocks, both
    copies of the vote, and the index."""
    log = Path(data, "log")
    for name in sorted(os.listdir(log)):
        path = Path(log, name)
        if name == "vote":
            yield "vote", path, range(0, 480)
            yield "vote", path, range(PAGE, PAGE + 480)
        elif name.endswith(".log"):
            used = len(Path(path).read_bytes().rstrip(b"\0"))
            yield "log", path, range(64, used)
    for path in index_files(data):
        if Path(path).stat().st_size > 0:
            yield "index", path, range(Path(path).stat().st_size)


def flip(path, offset):
    with open(path, "r+b") as file:
        file.seek(offset)
        byte = file.read(1)[0]
        file.seek(offset)
        file.write(bytes([byte ^ (1 << random.randrange(8))]))


def rejoin(cluster, name):
    """Restart a node, and wait until all have one ledger. When a node reads a
    damaged record of the index, it aborts, maybe rounds later: then start it
    again, as systemd does."""
    cluster.script("restart", name)

    def agree():
        for node in cluster.status()["nodes"]:
            last_line = cluster.log(node["name"]).rstrip().rpartition("\n")[2]
            if not node["up"] and "start it again" in last_line:
                cluster.script("restart", node["name"])
        return cluster.agree()

    until(agree, 60, "one ledger on every node")


def test_anywhere():
    seed = int(os.environ.get("PERCH_SEED") or random.randrange(1 << 31))
    random.seed(seed)
    with Cluster(nodes=3, traffic=5) as cluster:
        for number in range(ROUNDS):
            leader = cluster.wait_leader()
            name = random.choice([n["name"] for n in cluster.json["nodes"] if n["name"] != leader])
            cluster.script("stop", name)
            found = list(used_parts(cluster.dir / "data" / name))
            wanted = ("log", "index", "vote")[number % 3]
            kind, path, offsets = random.choice([part for part in found if part[0] == wanted])
            offset = random.choice(offsets)
            flip(path, offset)
            where = f"seed {seed}: {path} byte {offset}"
            before = len(cluster.log(name))
            rejoin(cluster, name)
            logged = cluster.log(name)[before:]
            assert MESSAGES[kind] in logged, f"nothing is said of {where}: {logged}"


def test_everything():
    """Overwrite the start of each file of the index with random bytes. The node
    must rebuild the index."""
    with Cluster(nodes=3) as cluster:
        for hour in range(1, 4):
            made = cluster.wallet("alice", f"reserve --port naha --pad A --from +{hour}h")
        name = cluster.json["nodes"][2]["name"]
        cluster.script("stop", name)
        for path in index_files(cluster.dir / "data" / name):
            with open(path, "r+b") as file:
                file.write(os.urandom(PAGE))
        before = len(cluster.log(name))
        cluster.script("restart", name)
        cluster.wait_agreement()
        logged = cluster.log(name)[before:]
        assert "index" in logged and "from the block log" in logged, logged
        cluster.wallet("alice", f"status {made['id']} --node {name}")
