"""tests/support/joiner.py -- a node that is not in the genesis. The authority
can add it, promote it and remove it.

    fourth = joiner.Joiner(cluster, "fourth", 'peer = "white_noise=tcp://..."')
    fourth.change("learner")
"""

import os
import shutil

import zmq

import pyclient
from cluster import BIN, run

KINDS = ("request", "publish", "listen")


class Joiner:
    def __init__(self, cluster, name, *settings, ports=None, files=None):
        """files: the node gets its own copy of these files only, as on a
        machine of its own. Each is given by the end of its name, after the name
        of the genesis. None: the node uses the cluster's files."""
        self.cluster, self.name = cluster, name
        code, _, err = run(
            BIN / "perch-wallet", "key", "new", "--out", cluster.dir / "keys" / f"{name}.key"
        )
        assert code == 0, err
        self.key = cluster.public_key(name)
        base = ports or cluster.free_ports(3)
        self.endpoints = {kind: f"tcp://127.0.0.1:{base + i}" for i, kind in enumerate(KINDS)}
        self.conf = cluster.dir / "conf" / f"{name}.conf"
        self.genesis = cluster.json["genesis"]
        if files:
            self.genesis = cluster.dir / f"{name}.zpl"
        for end in files or ():
            shutil.copy(cluster.json["genesis"] + end, f"{self.genesis}{end}")
        self.set(*settings)
        self.context = zmq.Context()
        self.identity = pyclient.Identity(bytes.fromhex(cluster.json["network"]), os.urandom(32))
        self.start()

    def set(self, *settings):
        """Write the node's settings, for its next start."""
        with open(self.conf, "w", encoding="utf-8") as file:
            file.write(
                f'genesis = "{self.genesis}"\nkey = '
                f'"{self.cluster.dir}/keys/{self.name}.key"\ndata = '
                f'"{self.cluster.dir}/data/{self.name}"\n'
            )
            for kind, where in self.endpoints.items():
                file.write(f'{kind} = "{where}"\n')
            file.write("".join(line + "\n" for line in settings))

    def start(self, program=BIN / "perch-node"):
        self.cluster.start(self.name, program, "--config", self.conf)
        self.link = pyclient.Link(
            self.context, self.identity, self.endpoints["request"], bytes.fromhex(self.key)
        )

    def stop(self):
        self.cluster.stop(self.name)

    def close(self):
        self.context.destroy(0)

    def status(self):
        return self.link.ask("status_query", zero=0)[1]

    def has(self, height):
        chains = self.status()["chains"]
        return bool(chains) and chains[0]["final_height"] >= height

    def log(self):
        return self.cluster.log(self.name)

    def change(self, role, *more, wallet="authority", code=0):
        """Let the authority change the node's role. The change to a learner
        contains its addresses, and later changes keep them."""
        ends = (
            []
            if role != "learner"
            else [
                word
                for kind, where in self.endpoints.items()
                for word in ("--peer" if kind == "listen" else "--" + kind, where)
            ]
        )
        return self.cluster.wallet(
            wallet,
            "set-node --name",
            self.name,
            "--node-key",
            self.key,
            "--role",
            role,
            *ends,
            *more,
            code=code,
        )
