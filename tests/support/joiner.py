"""tests/support/joiner.py -- a node that is not in the genesis. The authority
can add it, promote it and remove it.

    fourth = joiner.Joiner(c, "fourth", 'peer = "white_noise=tcp://..."')
    fourth.change("learner")
"""
import os
import shutil

import pyclient
import zmq

from cluster import BIN, expect, run

KINDS = ("request", "publish", "listen")


class Joiner:
    def __init__(self, c, name, *settings, ports=None, files=None):
        """files: the node gets its own copy of these files only, as on a
        machine of its own. Each is given by the end of its name, after the name
        of the genesis. None: the node uses the cluster's files."""
        self.c, self.name = c, name
        code, _, err = run(os.path.join(BIN, "perch-wallet"), "key", "new",
                           "--out", os.path.join(c.dir, "keys",
                                                 name + ".key"))
        expect(code == 0, err)
        self.key = c.public_key(name)
        base = ports or c.free_ports(3)
        self.endpoints = {kind: "tcp://127.0.0.1:%d" % (base + i)
                          for i, kind in enumerate(KINDS)}
        self.conf = os.path.join(c.dir, "conf", name + ".conf")
        self.genesis = c.json["genesis"]
        if files:
            self.genesis = os.path.join(c.dir, name + ".zpl")
        for end in files or ():
            shutil.copy(c.json["genesis"] + end, self.genesis + end)
        self.set(*settings)
        self.context = zmq.Context()
        self.identity = pyclient.Identity(
            bytes.fromhex(c.json["network"]), os.urandom(32))
        self.start()

    def set(self, *settings):
        """Write the node's settings, for its next start."""
        with open(self.conf, "w", encoding="utf-8") as file:
            file.write('genesis = "%s"\nkey = "%s/keys/%s.key"\n'
                       'data = "%s/data/%s"\n' % (
                           self.genesis, self.c.dir, self.name,
                           self.c.dir, self.name))
            for kind, where in self.endpoints.items():
                file.write('%s = "%s"\n' % (kind, where))
            file.write("".join(line + "\n" for line in settings))

    def start(self, program="perch-node"):
        self.c.start(self.name, os.path.join(BIN, program), "--config",
                     self.conf)
        self.link = pyclient.Link(self.context, self.identity,
                                  self.endpoints["request"],
                                  bytes.fromhex(self.key))

    def stop(self):
        self.c.stop(self.name)

    def close(self):
        self.context.destroy(0)

    def status(self):
        return self.link.ask("status_query", zero=0)[1]

    def has(self, height):
        chains = self.status()["chains"]
        return bool(chains) and chains[0]["final_height"] >= height

    def log(self):
        return self.c.log(self.name)

    def change(self, role, *more, wallet="authority", code=0):
        """Let the authority change the node's role. The change to a learner
        contains its addresses, and later changes keep them."""
        ends = [] if role != "learner" else [
            word for kind, where in self.endpoints.items() for word in
            ("--peer" if kind == "listen" else "--" + kind, where)]
        return self.c.wallet(wallet, "set-node", "--name", self.name,
                             "--node-key", self.key, "--role", role, *ends,
                             *more, code=code)
