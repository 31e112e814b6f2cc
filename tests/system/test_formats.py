"""tests/system/test_formats.py -- data, peers and clients with unknown versions
are refused, and the data stays as it is.

The test makes such data from its own: it sets the versions in the files to 1.
"""

# test: ci needs=airway

import contextlib
import sqlite3
from pathlib import Path

from cluster import BIN, Cluster, run, until
from member import Member
from pyclient import Refused, identity_of, pack

OLD = "was written by another release"
FINAL = 3


def contents(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def replace(directory, pattern, *pairs):
    for path in directory.glob(pattern):
        data = path.read_bytes()
        for old, new in pairs:
            data = data.replace(old, new)
        path.write_bytes(data)


def refuses(directory, text, program, *words):
    before = contents(directory)
    code, out, err = run(f"{BIN}/perch-{program}", *words)
    assert code != 0 and (out + err).count(text) == 1, (words, code, out, err)
    assert contents(directory) == before, f"{words} changes the data"


def old_logs(cluster, name):
    data, backup = Path(cluster.dir, "data", name), Path(cluster.base, "b")
    node = "--config", cluster.conf(name)
    code, out, err = cluster.try_node(name, "backup", backup)
    assert code == 3, out + err  # the node is down
    replace(backup, "log/*", (b"VOT7", b"VOT1"), (b"SEG7", b"SEG1"))
    refuses(backup, OLD, "node", "backup", backup, *node)

    replace(data, "log/*", (b"VOT7", b"VOT1"), (b"SEG7", b"SEG1"))
    for words in (
        [],
        ["init"],
        ["restore"],
        ["rejoin"],
        ["doctor"],
        ["backup", cluster.base / "new"],
    ):
        refuses(data, OLD, "node", *words, *node)

    # Without the vote file, a log of this release would be emptied.
    (data / "log" / "vote").unlink()
    refuses(data, OLD, "node", *node)
    replace(data, "log/*", (b"SEG1", b"SEG9"))
    refuses(data, OLD, "node", *node)


def test_old_data():
    with Cluster(nodes=1, airway=True) as cluster:
        name = cluster.json["nodes"][0]["name"]
        cluster.wallet("alice", "inquire --port haneda")
        cluster.script("stop", "all")

        old_logs(cluster, name)

        airway = Path(cluster.dir, "data", "airway")
        with contextlib.closing(sqlite3.connect(airway / "airway.sqlite")) as db:
            db.execute("PRAGMA user_version = 1")
        refuses(airway, OLD, "airway", "--config", cluster.conf("airway"))


def forward(cluster, member, name):
    """Forward a transaction. Return a function that asks for its status."""
    bob = identity_of(cluster, "bob")
    tx_id, _, tx = bob.tx([("op_cancel", {"reservation": bytes(16)})])
    member.sockets[name].send(
        member.identity.envelope("forward", pack("forward", chain=0, txs=[tx]))
    )
    link = member.link(name)
    return lambda: link.ask("tx_query", chain=0, wallet=bob.key, id=tx_id)[1]["status"]


def test_old_programs():
    with Cluster(nodes=3) as cluster:
        name = cluster.wait_leader()
        old = next(n["name"] for n in cluster.json["nodes"] if n["name"] != name)
        cluster.script("kill", old)
        member = Member(cluster, old)
        try:
            member.link(name).ask(
                "hello",
                wire_version=1,
                release="other",
                features=["since"],
                network=member.identity.network,
                key=member.identity.key,
            )
            raise AssertionError("another wire version is accepted")
        except Refused as refused:
            assert refused.code == "version", refused

        # The messages of one connection arrive in order.
        member.connect(name, wire_version=1)
        ignored = forward(cluster, member, name)
        member.sockets[name].send(member.identity.hello())
        taken = forward(cluster, member, name)
        until(lambda: taken() == FINAL, 20, "an accepted peer is heard")
        assert ignored() == 0, "a refused peer is heard"
        assert old + " is refused: another wire" in cluster.log(name), cluster.log(name)
