"""tests/system/test_keys.py -- a network that accepts connections with enrolled keys
only.

An operator that is registered while the network runs can connect, and so can
the new key of an operator, and its devices, for as long as they are valid.
Another test has two authorities.
"""

# test: ci

import itertools
import os
import signal
import sys

import pytest
import zmq

import pyclient
from cluster import BIN, ROOT, Cluster, run, until
from joiner import Joiner
from networks import change_genesis

MINUTES = itertools.count(200, 30)
SKEW_MS = 10000  # the nodes' default


def reserves(cluster, name, minutes):
    """Make a reservation as soon as the nodes accept the wallet's key."""

    def tries():
        code, row = cluster.try_json(
            name, f"reserve --port naha --pad A --from +{minutes}m --timeout 3s"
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
hasty, problem = perch.Client(*files, timeout=datetime.timedelta(seconds=1)), ""
while "does not admit" not in problem:
    try:
        sys.exit(f"admitted: {hasty.ask('head')}")
    except perch.NoAnswer as error:
        print(problem := str(error), flush=True)
print(perch.Client(*files).ask("head"), flush=True)
"""
READER = """
import sys, perch
print(next(perch.Client(*sys.argv[1:]).blocks()), flush=True)
"""


@pytest.fixture(scope="module")
def closed():
    with Cluster(nodes=3) as cluster:
        change_genesis(cluster, "observers = anyone", "observers = enrolled")
        cluster.json["network"] = pyclient.h((cluster.dir / "genesis.zpl").read_bytes()).hex()
        cluster.script("restart", "evaluator")
        yield cluster


def test_enrolled(closed):
    cluster = closed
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
    code, row = cluster.try_json("dora", "reserve --port naha --pad A --from +1h --timeout 3s")
    assert code != 0 and row["code"] == "role", row
    cluster.start("refused", BIN / "perch-observer", "--genesis", cluster.dir / "genesis.zpl")
    until(lambda: "do not admit" in cluster.log("refused"), 20, "the observer names the cause")
    cluster.processes["refused"].terminate()
    assert cluster.processes.pop("refused").wait(20) == 3
    # The client in Python tries again after this refusal, too.
    os.environ["PYTHONPATH"] = str(ROOT / "schemas/python")
    cluster.start("client", sys.executable, "-c", CLIENT, cluster.dir, "dora")
    until(
        lambda: "does not admit this key" in cluster.log("client"), 20, "a client that is refused"
    )
    files = cluster.dir / "genesis.zpl", cluster.dir / "keys/dora.key"
    cluster.start("stream", sys.executable, "-c", READER, *files)
    until(lambda: "register observer" in cluster.log("stream"), 20, "a stream names the fix")
    cluster.wallet("authority", f"register operator --name dora --party {dora}")
    until(lambda: "height=1" in cluster.log("stream"), 20, "the stream goes on")
    until(lambda: "final_height" in cluster.log("client"), 20, "an answer")
    made = reserves(cluster, "dora", 60)
    cluster.wallet("authority", f"replace-key --party {dora} --by", doris)
    reserves(cluster, "doris", 120)
    cluster.wallet("doris", "cancel", made["receipts"][0]["reservation"])


class Reader:
    """A key's open connections: to a node, its publish socket, and the evaluator."""

    def __init__(self, cluster, context, name):
        self.identity = pyclient.identity_of(cluster, name)
        self.context, self.server = context, cluster.json["nodes"][0]
        self.node = self.link(self.server)
        self.evaluator = self.link(cluster.json["evaluator"])
        self.topics = self.identity.connect(
            context, zmq.SUB, self.server["publish"], bytes.fromhex(self.server["key"])
        )
        self.cuts = self.topics.get_monitor_socket(zmq.EVENT_DISCONNECTED)
        self.topics.subscribe("status")
        self.reads()

    def link(self, server):
        return pyclient.Link(
            self.context, self.identity, server["request"], bytes.fromhex(server["key"])
        )

    def reads(self):
        assert self.topics.poll(pyclient.TIMEOUT_MS) and not self.cuts.poll(0)
        self.node.ask("head_query", chain=0, fresh=0)
        self.evaluator.ask("party_query", key=self.identity.key)

    def park(self):
        """Let a query wait for a block that never comes."""
        query = {"chain": 0, "from": 1 << 40, "blocks_max": 1, "wait": 30000}
        self.parked = self.node.send("next_query", pyclient.pack("next_query", **query))
        self.node.ask("head_query", chain=0, fresh=0)
        assert self.parked not in self.node.waiting

    def evaluator_refuses(self):
        try:
            self.evaluator.ask("party_query", key=self.identity.key)
        except pyclient.Refused as refused:
            return refused.text
        return None

    def is_refused(self, cause):
        pyclient.expect_refused("role", lambda: self.node.receive(self.parked), cause)
        assert self.cuts.poll(pyclient.TIMEOUT_MS)
        assert cause in until(self.evaluator_refuses, 20, "the evaluator refuses the key")


@pytest.fixture
def context():
    made = zmq.Context()
    yield made
    made.destroy(linger=0)


def reader(cluster, context, name):
    until(lambda: cluster.try_wallet(name, "history")[0] == 0, 20, f"the evaluator admits {name}")
    reserves(cluster, name, next(MINUTES))
    return Reader(cluster, context, name)


def test_a_key_ends_on_its_open_connections(closed, context):
    reserves(closed, "bob", next(MINUTES))
    for name in ("twin", "lost", "guest", "boss"):
        closed.add_device("bob", name, "manage")
    node, bob = closed.json["nodes"][0], pyclient.identity_of(closed, "bob")
    link = pyclient.Link(context, bob, node["request"], bytes.fromhex(node["key"]))
    link.ask("head_query", chain=0, fresh=1)  # now this node has the devices, too
    lost, guest, boss, own = (
        reader(closed, context, name) for name in ("lost", "guest", "boss", "bob")
    )

    lost.park()
    closed.wallet("boss", "remove-device", "lost")
    lost.is_refused("was removed")
    pyclient.expect_refused("role", lambda: lost.link(lost.server), "was removed")
    for language, text in ("en", "was removed"), ("ja", "削除されました"):
        assert text in "".join(closed.try_wallet("lost", "renew-calendar", "--lang", language)[1:])

    # The second transaction waits in the mempool when the first one is executed.
    twin = pyclient.identity_of(closed, "twin")
    link = pyclient.Link(context, twin, node["request"], bytes.fromhex(node["key"]))
    txs = [twin.tx([("op_remove_device", {"device": twin.key})])[2] for _ in range(2)]
    first, second = link.send_bundle(
        [twin.envelope("submit", pyclient.pack("submit", chain=0, tx=tx, wait=2)) for tx in txs]
    )
    assert link.receive(first)[1]["status"] == 3
    pyclient.expect_refused("role", lambda: link.receive(second), "was removed")

    def ends_soon():
        """A slow machine may take so long that the end is `past`."""
        end = {"role": 1, "until": pyclient.now_ms() + 1000, "label": "", "consent": b""}
        tx = boss.identity.tx([("op_add_device", {"device": guest.identity.key, **end})])[2]
        receipt = boss.node.ask("submit", chain=0, tx=tx, wait=2)[1]["receipt"]
        return pyclient.unpack("receipt", receipt)["code"] == 0

    guest.park()
    until(ends_soon, 20, "the device gets an end")  # and no block follows
    guest.is_refused("has expired")

    new = closed.new_wallet("bob2")
    own.park()
    closed.wallet("authority", "replace-key", "--party", closed.public_key("bob"), "--by", new)
    own.is_refused("was replaced")
    boss.reads()

    # A device that removes itself gets the outcome and its proof, and no more.
    boss.park()
    height = closed.wallet("boss", "remove-device", "boss")["height"]
    boss.is_refused("was removed")
    link = boss.link(boss.server)
    reserves(closed, "bob2", next(MINUTES))
    pyclient.expect_refused(
        "role", lambda: link.ask("certified_query", chain=0, height=height + 1), "was removed"
    )


def test_a_company_leaves(closed, context):
    erin = closed.new_wallet("erin")
    closed.wallet("authority", "register operator --name erin --party", erin)
    own = reader(closed, context, "erin")
    closed.add_device("erin", "tablet", "book")
    tablet = reader(closed, context, "tablet")
    closed.wallet(
        "erin",
        "pair --port haneda --pad A --from +9h"
        " --to-port kansai --to-pad A --arrive +10h --aircraft E1",
    )

    own.park()
    tablet.park()
    closed.wallet("authority", "set-party --set suspended --party", erin)
    own.is_refused("is suspended")
    tablet.is_refused("is suspended")
    for language, text in ("en", "is suspended"), ("ja", "利用停止中"):
        assert text in "".join(closed.try_wallet("erin", "renew-calendar --lang", language)[1:])

    assert len(closed.wallet("authority", "cancel-all --party", erin)["receipts"]) == 3
    assert closed.wallet("authority", "cancel-all --party", erin, code=1)["code"] == "not_found"


def test_a_suspended_port_takes_no_booking(closed):
    change = "authority", "set-party --party", closed.public_key("kansai"), "--set"
    reserve = "alice", "reserve --port kansai --pad A --from +20h --tier"
    closed.wallet("authority", "grant-tier --tier 7 --party", closed.public_key("alice"))

    closed.wallet(*change, "suspended")
    for tier in 0, 7:
        assert "has suspended this port" in closed.wallet(*reserve, tier, code=1)["text"]
    closed.wallet(*change, "active")
    closed.wallet(*reserve, 0)


def test_a_node_refuses_no_transaction_that_a_block_may_have(closed, context):
    node = closed.json["nodes"][0]
    others = [closed.pid(other["name"]) for other in closed.json["nodes"][1:]]

    def connect(name):
        identity = pyclient.identity_of(closed, name)
        return pyclient.Link(context, identity, node["request"], bytes.fromhex(node["key"]))

    def code_of(link, tx):
        with pytest.raises(pyclient.Refused) as refused:
            link.ask("submit", chain=0, tx=tx, wait=2)
        return refused.value.code

    def renewal(link):
        return link.identity.tx([("op_renew_calendar", {"zero": 0})])[2]

    alice = connect("alice")
    for name in ("gone", "brief"):
        closed.add_device("alice", name, "manage")
    alice.ask("head_query", chain=0, fresh=1)  # now this node has the devices, too
    gone, brief = connect("gone"), connect("brief")

    # The answer was lost, and the device is removed before it asks again.
    tx = renewal(gone)
    assert gone.ask("submit", chain=0, tx=tx, wait=2)[1]["status"] == 3
    removal = alice.identity.tx([("op_remove_device", {"device": gone.identity.key})])[2]
    assert alice.ask("submit", chain=0, tx=removal, wait=2)[1]["status"] == 3
    assert code_of(gone, tx) == "behind"

    def gets_an_end():
        """A slow machine may take so long that the end is `past`."""
        end = pyclient.now_ms() + 1000
        op = {"device": brief.identity.key, "role": 1, "until": end, "label": "", "consent": b""}
        answer = alice.ask(
            "submit", chain=0, tx=alice.identity.tx([("op_add_device", op)])[2], wait=2
        )
        return pyclient.unpack("receipt", answer[1]["receipt"])["code"] == 0 and end

    # The node is cut off when the device ends. An election may have made a block before.
    end, tx = until(gets_an_end, 20, "the device gets an end"), renewal(brief)
    try:
        for pid in others:
            os.kill(pid, signal.SIGSTOP)
        until(lambda: pyclient.now_ms() > end + SKEW_MS, 20, "all clocks have reached the end")
        codes = {code_of(alice, tx), code_of(brief, tx)}
        assert codes == {"behind"} or alice.ask("head_query", chain=0, fresh=0)[1]["time"] >= end
    finally:
        for pid in others:
            os.kill(pid, signal.SIGCONT)
    until(lambda: code_of(alice, tx) == "role", 30, "a majority confirms the end")


def test_two_authorities():
    """Each change needs the signatures of both authorities, also a change
    of the nodes."""
    with Cluster(nodes=3) as cluster:
        change_genesis(
            cluster, "nodes\n", f"    second\n        key = {cluster.new_wallet('second')}\nnodes\n"
        )
        cluster.wait_leader()
        cluster.wallet("authority", "set-approvals --keys 2")
        for name, quota, code in (("authority", 0, 1), ("second", 1, 1), ("second", 0, 0)):
            row = cluster.wallet(
                name, f"set-party --party {cluster.public_key('alice')} --quota", quota, code=code
            )
            assert row["code"] == ("approvals" if code else "granted"), row
        answer = cluster.wallet("alice", "reserve --port naha --pad A --from +1h", code=1)
        assert answer["code"] == "quota", answer
        third = cluster.json["nodes"][2]
        for name, code in (("authority", 1), ("second", 0)):
            cluster.wallet(
                name,
                "set-node --name",
                third["name"],
                "--node-key",
                third["key"],
                "--role",
                "learner",
                code=code,
            )
            cluster.wallet("bob", f"reserve --port naha --pad A --from +{2 + code}h")
            cluster.wait_agreement()
        assert cluster.node(third["name"])["role"] == "learner", cluster.status()
