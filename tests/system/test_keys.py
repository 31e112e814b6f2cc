"""tests/system/test_keys.py -- a network that accepts connections with enrolled keys
only.

An operator that is registered while the network runs can connect, and so can
the new key of an operator. Another test has two authorities.
"""

import os
import sys

from cluster import BIN, ROOT, Cluster, run, until
from joiner import Joiner
from networks import change_genesis


def reserves(cluster, name, minutes):
    """Make a reservation as soon as the nodes accept the wallet's key."""

    def tries():
        code, row = cluster.try_json(
            name,
            "reserve",
            "--port",
            "naha",
            "--pad",
            "A",
            "--from",
            f"+{minutes}m",
            "--timeout",
            "3s",
        )
        return row if code == 0 else None

    return until(tries, 20, name + " reserves")


class Silent(Joiner):
    """A node that admits enrolled keys only, so the test has no link to it."""

    def start(self, program=BIN / "perch-node"):
        self.cluster.start(self.name, program, "--config", self.conf)


CLIENT = """
import datetime, sys, perch
folder, name = sys.argv[1:]
files = folder + "/genesis.zpl", f"{folder}/keys/{name}.key"
try:
    perch.Client(*files, timeout=datetime.timedelta(0)).ask("head")
except perch.NoAnswer as error:
    print(error, flush=True)
print(perch.Client(*files).ask("head"), flush=True)
"""


def test_enrolled():
    with Cluster(nodes=3) as cluster:
        change_genesis(cluster, "observers = anyone", "observers = enrolled")
        reserves(cluster, "alice", 10)
        # `doctor` connects to its node with the key of that node.
        fourth = Silent(cluster, "fourth")
        fourth.change("learner")
        until(
            lambda: run(BIN / "perch-node", "doctor", "--config", fourth.conf)[0] == 0,
            20,
            "nothing is wrong",
        )
        dora, doris = (cluster.new_wallet(name) for name in ("dora", "doris"))
        code, row = cluster.try_json(
            "dora", "reserve", "--port", "naha", "--pad", "A", "--from", "+1h", "--timeout", "3s"
        )
        assert code != 0 and row["code"] == "role", row
        # The client in Python tries again after this refusal, too.
        os.environ["PYTHONPATH"] = str(ROOT / "schemas/python")
        cluster.start("client", sys.executable, "-c", CLIENT, cluster.dir, "dora")
        until(
            lambda: "does not admit this key" in cluster.log("client"),
            20,
            "a client that is refused",
        )
        cluster.wallet("authority", "register", "operator", "--name", "dora", "--party", dora)
        until(lambda: "final_height" in cluster.log("client"), 20, "an answer")
        made = reserves(cluster, "dora", 60)
        cluster.wallet("authority", "replace-key", "--party", dora, "--by", doris)
        reserves(cluster, "doris", 120)
        cluster.wallet("doris", "cancel", made["receipts"][0]["reservation"])


def test_two_authorities():
    """Each change needs the signatures of both authorities, also a change
    of the nodes."""
    with Cluster(nodes=3) as cluster:
        change_genesis(
            cluster, "nodes\n", f"    second\n        key = {cluster.new_wallet('second')}\nnodes\n"
        )
        cluster.wait_leader()
        cluster.wallet("authority", "set-approvals", "--keys", 2)
        for name, quota, code in (("authority", 0, 1), ("second", 1, 1), ("second", 0, 0)):
            row = cluster.wallet(
                name,
                "set-party",
                "--party",
                cluster.public_key("alice"),
                "--quota",
                quota,
                code=code,
            )
            assert row["code"] == ("approvals" if code else "granted"), row
        answer = cluster.wallet(
            "alice", "reserve", "--port", "naha", "--pad", "A", "--from", "+1h", code=1
        )
        assert answer["code"] == "quota", answer
        third = cluster.json["nodes"][2]
        for name, code in (("authority", 1), ("second", 0)):
            cluster.wallet(
                name,
                "set-node",
                "--name",
                third["name"],
                "--node-key",
                third["key"],
                "--role",
                "learner",
                code=code,
            )
            cluster.wallet(
                "bob", "reserve", "--port", "naha", "--pad", "A", "--from", f"+{2 + code}h"
            )
            cluster.wait_agreement()
        assert cluster.node(third["name"])["role"] == "learner", cluster.status()
