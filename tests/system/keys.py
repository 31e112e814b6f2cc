#!/usr/bin/env python3
"""tests/system/keys.py -- a network that accepts connections with enrolled keys
only.

An operator that is registered while the network runs can connect, and so can
the new key of an operator. Another test has two authorities.
"""
import os
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, ROOT, Cluster, expect, main, run, until  # noqa: E402
from joiner import Joiner  # noqa: E402


def change_genesis(c, old, new):
    """Replace a word of the genesis, which makes another network. Restart the
    nodes with an empty ledger."""
    c.script("stop", "all")
    path = c.json["genesis"]
    with open(path, encoding="utf-8") as file:
        text = file.read()
    expect(old in text, text)
    with open(path, "w", encoding="utf-8") as file:
        file.write(text.replace(old, new, 1))
    shutil.rmtree(os.path.join(c.dir, "data"))
    os.mkdir(os.path.join(c.dir, "data"))
    for node in c.json["nodes"]:
        code, _, err = c.try_node(node["name"], "init")
        expect(code == 0, err)
        c.script("restart", node["name"])


def reserves(c, name, minutes):
    """Make a reservation as soon as the nodes accept the wallet's key."""
    def tries():
        code, row = c.try_json(name, "reserve", "--port", "naha", "--pad", "A",
                               "--from", "+%dm" % minutes, "--timeout", "3s")
        return row if code == 0 else None
    return until(tries, 20, name + " reserves")


class Silent(Joiner):
    """A node that admits enrolled keys only, so the test has no link to it."""

    def start(self, program="perch-node"):
        self.c.start(self.name, os.path.join(BIN, program), "--config",
                     self.conf)


CLIENT = """
import sys
sys.path.insert(0, "%s/schemas/python")
import datetime, perch
folder, name = sys.argv[1:]
files = folder + "/genesis.zpl", folder + "/keys/%%s.key" %% name
try:
    perch.Client(*files, timeout=datetime.timedelta(0)).ask("head")
except perch.NoAnswer as error:
    print(error, flush=True)
print(perch.Client(*files).ask("head"), flush=True)
""" % ROOT


def enrolled():
    with Cluster(nodes=3) as c:
        change_genesis(c, "observers = anyone", "observers = enrolled")
        reserves(c, "alice", 10)
        # `doctor` connects to its node with the key of that node.
        fourth = Silent(c, "fourth")
        fourth.change("learner")
        until(lambda: run(os.path.join(BIN, "perch-node"), "doctor", "--config",
                          fourth.conf)[0] == 0, 20, "nothing is wrong")
        dora, doris = (c.new_wallet(name) for name in ("dora", "doris"))
        code, row = c.try_json("dora", "reserve", "--port", "naha", "--pad",
                               "A", "--from", "+1h", "--timeout", "3s")
        expect(code != 0 and row["code"] == "role", row)
        # The client in Python tries again after this refusal, too.
        c.start("client", sys.executable, "-c", CLIENT, c.dir, "dora")
        until(lambda: "does not admit this key" in c.log("client"), 20,
              "a client that is refused")
        c.wallet("authority", "register", "operator", "--name", "dora",
                 "--party", dora)
        until(lambda: "final_height" in c.log("client"), 20, "an answer")
        made = reserves(c, "dora", 60)
        c.wallet("authority", "replace-key", "--party", dora, "--by", doris)
        reserves(c, "doris", 120)
        c.wallet("doris", "cancel", made["receipts"][0]["reservation"])


def two_authorities():
    """Each change needs the signatures of both authorities, also a change
    of the nodes."""
    with Cluster(nodes=3) as c:
        change_genesis(c, "nodes\n", "    second\n        key = %s\nnodes\n" %
                       c.new_wallet("second"))
        c.wait_leader()
        c.wallet("authority", "set-approvals", "--keys", 2)
        for name, quota, code in (("authority", 0, 1), ("second", 1, 1),
                                  ("second", 0, 0)):
            row = c.wallet(name, "set-party", "--party", c.public_key("alice"),
                           "--quota", quota, code=code)
            expect(row["code"] == ("approvals" if code else "granted"), row)
        answer = c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                          "--from", "+1h", code=1)
        expect(answer["code"] == "quota", answer)
        third = c.json["nodes"][2]
        for name, code in (("authority", 1), ("second", 0)):
            c.wallet(name, "set-node", "--name", third["name"], "--node-key",
                     third["key"], "--role", "learner", code=code)
            c.wallet("bob", "reserve", "--port", "naha", "--pad", "A", "--from",
                     "+%dh" % (2 + code))
            c.wait_agreement()
        expect(c.node(third["name"])["role"] == "learner", c.status())


if __name__ == "__main__":
    main(enrolled, two_authorities)
