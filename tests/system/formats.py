#!/usr/bin/env python3
"""tests/system/formats.py -- data, peers and clients with unknown versions
are refused, and the data stays as it is.

The test makes such data from its own: it sets the versions in the files to 1.
"""
import contextlib
import pathlib
import sqlite3
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402
from member import Member  # noqa: E402
from pyclient import Refused, identity_of, pack  # noqa: E402

OLD = "was written by another release"
FINAL = 3


def contents(directory):
    return {path: path.read_bytes() for path in directory.rglob("*")
            if path.is_file()}


def replace(directory, pattern, *pairs):
    for path in directory.glob(pattern):
        data = path.read_bytes()
        for old, new in pairs:
            data = data.replace(old, new)
        path.write_bytes(data)


def refuses(directory, text, program, *words):
    before = contents(directory)
    code, out, err = run("%s/perch-%s" % (BIN, program), *words)
    expect(code != 0 and (out + err).count(text) == 1, (words, code, out, err))
    expect(contents(directory) == before, "%s changes the data" % (words,))


def old_logs(c, name):
    data, backup = pathlib.Path(c.dir, "data", name), pathlib.Path(c.base, "b")
    node = "--config", c.conf(name)
    code, out, err = c.try_node(name, "backup", backup)
    expect(code == 3, out + err)  # the node is down
    replace(backup, "log/*", (b"VOT7", b"VOT1"), (b"SEG7", b"SEG1"))
    refuses(backup, OLD, "node", "backup", backup, *node)

    replace(data, "log/*", (b"VOT7", b"VOT1"), (b"SEG7", b"SEG1"))
    for words in ([], ["init"], ["restore"], ["rejoin"], ["doctor"],
                  ["backup", c.base + "/new"]):
        refuses(data, OLD, "node", *words, *node)

    # Without the vote file, a log of this release would be emptied.
    (data / "log" / "vote").unlink()
    refuses(data, OLD, "node", *node)
    replace(data, "log/*", (b"SEG1", b"SEG9"))
    refuses(data, OLD, "node", *node)


def old_data():
    with Cluster(nodes=1, airway=True) as c:
        name = c.json["nodes"][0]["name"]
        c.wallet("alice", "inquire", "--port", "haneda")
        c.script("stop", "all")

        old_logs(c, name)

        airway = pathlib.Path(c.dir, "data", "airway")
        with contextlib.closing(sqlite3.connect(airway / "airway.sqlite")) as db:
            db.execute("PRAGMA user_version = 1")
        refuses(airway, OLD, "airway", "--config", c.conf("airway"))


def forward(c, member, name):
    """Forward a transaction. Return a function that asks for its status."""
    bob = identity_of(c, "bob")
    tx_id, _, tx = bob.tx([("op_cancel", {"reservation": bytes(16)})])
    member.sockets[name].send(member.identity.envelope(
        "forward", pack("forward", chain=0, txs=[tx])))
    link = member.link(name)
    return lambda: link.ask(
        "tx_query", chain=0, wallet=bob.key, id=tx_id)[1]["status"]


def old_programs():
    with Cluster(nodes=3) as c:
        name = c.wait_leader()
        old = next(n["name"] for n in c.json["nodes"] if n["name"] != name)
        c.script("kill", old)
        member = Member(c, old)
        try:
            member.link(name).ask(
                "hello", wire_version=1, release="other", features=["since"],
                network=member.identity.network, key=member.identity.key)
            expect(False, "another wire version is accepted")
        except Refused as refused:
            expect(refused.code == "version", refused)

        # The messages of one connection arrive in order.
        member.connect(name, wire_version=1)
        ignored = forward(c, member, name)
        member.sockets[name].send(member.identity.hello())
        taken = forward(c, member, name)
        until(lambda: taken() == FINAL, 20, "an accepted peer is heard")
        expect(ignored() == 0, "a refused peer is heard")
        expect(old + " is refused: another wire" in c.log(name), c.log(name))


if __name__ == "__main__":
    main(old_data, old_programs)
