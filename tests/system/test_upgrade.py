"""tests/system/test_upgrade.py -- a rolling upgrade under load, between two releases
that support different protocol versions, and a planned engine.

After the last node was upgraded, the authority switches the ledger to the later
version.
"""

# test: ci

import os
from functools import partial

from cluster import BIN, DOUBLES, EXTRAS, LONG, Cluster, finals, print_gap, until, wait_finals
from joiner import Joiner
from lying_evaluator import LyingEvaluator
from signer import Signer

RATE = 50 if LONG else 15
RAFT, BFT = 0, 2  # numbers of engines
LATER = 5  # PROTOCOL_LATER


def later_release(cluster):
    """Return a directory of programs that support the protocol version that
    tests/support/later/protocol.c defines."""
    where = cluster.base / "later"
    where.mkdir()
    for name in os.listdir(BIN):
        later = DOUBLES / name.replace("perch-", "perch-later_")
        os.symlink(later if later.exists() else BIN / name, where / name)
    return where


def numbers(cluster, name):
    return cluster.chains(name)[0]["numbers"]


def reserve_long(cluster, day, code=0):
    """Reserve a window that the later version refuses."""
    return cluster.wallet("bob", f"reserve --port naha --pad A --from +{day}d --for 13h", code=code)


def upgrade(cluster, *more, code=0):
    return cluster.wallet("authority", "upgrade --protocol-version", LATER, *more, code=code)


def test_rolling():
    os.environ["PERCH_BIN"] = str(BIN)
    with Cluster(nodes=3) as cluster:
        names = [n["name"] for n in cluster.json["nodes"]]
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            os.environ["PERCH_BIN"] = str(later_release(cluster))
            cluster.script("stop", "evaluator")
            cluster.script("restart", "evaluator")
            for name in names:
                answer = upgrade(cluster, "--timeout", "1s", code=1)
                assert answer["code"] == "not_ready", answer
                cluster.script("stop", name)
                cluster.script("restart", name)
                wait_finals(watched, RATE)
            made = reserve_long(cluster, 20)
            upgrade(cluster)
            until(
                lambda: all(numbers(cluster, name)["protocol_version"] == LATER for name in names),
                30,
                "the later version holds",
            )
            wait_finals(watched, RATE)
        rows = finals(watched)
        print_gap(watched)
        # Alice and bob sometimes request the same slot.
        bad = [row for _, row in watched.rows if row["code"] not in ("granted", "slot_taken")]
        assert not bad, f"refused or lost: {bad[:3]}"
        ledger = cluster.ledger(max(row["height"] for _, row in rows))
        assert all(row["id"] in ledger for _, row in rows), "one is gone"
        answer = reserve_long(cluster, 22, code=1)
        assert answer["code"] == "bad_window", answer
        last = cluster.wallet("bob", "cancel", made["receipts"][0]["reservation"])
        cluster.wait_agreement()
        until(
            lambda: cluster.wallet("bob", "inquire naha")["as_of"]["height"] >= last["height"],
            20,
            "the evaluator follows it",
        )


def test_left_behind():
    """A learner of the older release stops before the block that needs a newer
    version. The newer release goes on from there."""
    cluster = Cluster(nodes=3)
    os.environ["PERCH_BIN"] = str(later_release(cluster))
    with cluster:
        fourth = Joiner(cluster, "fourth")
        fourth.stop()
        fourth.start(DOUBLES / "perch-later_node")
        height = fourth.change("learner")["height"]
        until(lambda: fourth.has(height), 20, "the learner has the ledger")
        upgrade(cluster, "--height", height + 30)
        fourth.stop()
        fourth.start()
        until(lambda: f"up to {LATER - 1}. This node will stop at" in fourth.log(), 20, "it warns")
        until(lambda: cluster.processes["fourth"].poll() == 1, 60, "it stops")
        assert f"stops before block {height + 30}" in fourth.log(), fourth.log()
        last = cluster.wallet("alice", "reserve --port naha --pad A --from +10m --for 1m")
        fourth.start(DOUBLES / "perch-later_node")
        until(lambda: fourth.has(last["height"]), 20, "a newer one goes on")
        fourth.stop()
        fourth.close()


def evaluator_of(cluster, release, ask=None):
    def lie(name, fields):
        if name == "hello":
            fields["release"] = release

    return LyingEvaluator(cluster, lie, ask)


def test_checks_the_evaluators():
    """The wallet names each old or silent evaluator. Another list is the way out."""
    os.environ["PERCH_BIN"] = str(BIN)
    with (
        Cluster(nodes=1, protocol=1) as cluster,
        evaluator_of(cluster, "1.0.12") as old_one,
        evaluator_of(cluster, "1.10.0") as later_one,
        evaluator_of(cluster, "1.2.0-rc.1") as previous,
        evaluator_of(cluster, "2.0.0-rc.2") as candidate,
        evaluator_of(cluster, "2.0.0") as final,
    ):
        old, later = old_one.option[1], later_one.option[1]
        present = "{key}@{request}".format(**cluster.json["evaluator"])
        dead = f"{cluster.public_key('evaluator')}@tcp://127.0.0.1:1"

        def plan(version, evaluators, *more, code=0):
            words = "--protocol-version", version, "--evaluator", ",".join(evaluators)
            return cluster.wallet("authority", "upgrade", *words, *more, code=code)

        row = plan(2, [present, old], code=1)
        assert row["code"] == "not_ready" and row["text"].count("tcp://") == 1, row
        assert old.split("@")[1] + " has the old release 1.0.12" in row["text"], row
        row = plan(2, [dead, old], "--timeout", "3s", code=1)
        assert ":1 does not answer" in row["text"] and row["text"].count("tcp://") == 2, row
        row = plan(3, [present, previous.option[1]], code=1)
        assert "old release 1.2.0-rc.1" in row["text"] and row["text"].count("tcp://") == 1, row
        row = plan(4, [present, candidate.option[1], final.option[1]], code=1)
        assert "old release 2.0.0-rc.2" in row["text"] and row["text"].count("tcp://") == 1, row
        assert cluster.status()["protocol"]["planned"] == 0

        plan(2, [present, later], "--height", 1000)
        plan(0, [dead, old])
        cluster.script("stop", "evaluator")
        plan(2, [])


def test_controller_leaves_an_old_evaluator():
    """The controller fails over when an evaluator refuses all queries."""
    os.environ["PERCH_BIN"] = str(BIN)
    refusal = None
    with (
        Cluster(nodes=1, controllers="sim") as cluster,
        evaluator_of(cluster, "1.1.0", lambda *_: refusal) as old,
    ):
        spare = cluster.json["evaluator"]
        cluster.script("stop", "naha")
        cluster.start(
            *("port", BIN / "perch-controller", "--json", "--config", cluster.conf("naha")),
            *("--evaluator", f"{old.option[1]},{spare['key']}@{spare['request']}"),
        )
        cluster.wait_rows("port", event="synced", synced=True)

        refusal = "root"
        cluster.wallet("bob", "reserve --port naha --from +1m --for 1m")
        cluster.wait_rows("port", 60, event="failover", text=spare["request"])


def test_the_wallet_on_an_older_network():
    """It names the cure once. A closure from before the upgrade gets a number."""
    os.environ["PERCH_BIN"] = str(BIN)
    with Cluster(nodes=1, protocol=2) as cluster:
        kansai = Signer(cluster, "kansai")
        wind = [
            ("op_close_pad_v2", {"port": "kansai", "pad": pad, "reason": "wind"}) for pad in "BC"
        ]
        kansai.do("op_close_pad_v2", port="kansai", pad="A", reason="repair")
        kansai.link.ask("submit", chain=0, wait=2, tx=kansai.identity.tx(wind)[2])
        take_off = Signer(cluster, "alice").reserve("haneda", "A", 600, 700, "JA1", 1).hex()

        for who, words in (
            ("kansai", "stop-pad --port kansai --pad A"),
            ("kansai", "open-pad --port kansai --pad A"),
            ("alice", f"request-clearance {take_off}"),
            ("alice", f"request-clearance {take_off} --evaluator="),
            ("alice", f"end-flight {take_off}"),
            *([("alice", "fly --from haneda --to naha")] if EXTRAS else []),
        ):
            code, out, err = cluster.try_wallet(who, words)
            assert code == 1 and '"old_protocol"' in out, out + err
            assert (out + err).count("upgrade --protocol-version 4") == 1, out + err
        assert len(cluster.wallet("alice", "inquire kansai")["closures"]) == 2

        node = cluster.json["nodes"][0]["name"]
        plan = partial(cluster.wallet, "authority", "upgrade --protocol-version")
        landing = Signer(cluster, "bob").reserve("naha", "A", 600, 700, "JA2", 2).hex()
        # The node has just announced its version, and waits a minute before it repeats that.
        until(lambda: "protocol_flights" in numbers(cluster, node), 10, "the node sees it")
        assert "--force" in plan(4, code=1)["text"]
        planned = cluster.chains(node)[0]["height"] + 8
        plan(4, "--force", "--height", planned)
        until(lambda: cluster.chains(node)[0]["height"] >= planned, 30, "empty blocks")
        cluster.wallet("bob", "cancel", landing)
        assert plan(0, code=1)["code"] == "not_planned"
        request = "alice", "request-clearance", take_off
        until(lambda: cluster.try_wallet(*request)[0] == 0, 20, "the version is in force")
        (left,) = cluster.wallet("kansai", "open-pad --port kansai --all-pads")["closures"]
        assert left["pads"] == ["A"], left


def test_close_pads_refuse_version_4():
    """Version 4 would never begin, so the wallet does not plan it."""
    os.environ["PERCH_BIN"] = str(BIN)
    with Cluster(nodes=1, protocol=3) as cluster:
        node = cluster.json["nodes"][0]["name"]
        place = partial(cluster.wallet, "authority", "set-pad --pad A --elevation 5 --port")
        for port in ("kansai", "naha"):
            cluster.wallet("authority", "set-port --at 35.5,139.7 --name", port)
            place(port, "--at", "35.50001,139.70001")
        until(lambda: "protocol_close_pads" in numbers(cluster, node), 10, "the node sees them")
        refusal = cluster.wallet("authority", "upgrade --protocol-version 4", code=1)
        assert refusal["code"] == "not_ready" and "10 m apart" in refusal["text"], refusal

        place("naha", "--at", "35.50021,139.70001")
        until(lambda: "protocol_close_pads" not in numbers(cluster, node), 10, "they are apart")
        cluster.wallet("authority", "upgrade --protocol-version 4")


def test_plans_an_engine():
    """The authority plans another engine, and each node reports by itself which
    ones it can run."""
    os.environ["PERCH_BIN"] = str(BIN)
    with Cluster(nodes=3) as cluster:
        names = [n["name"] for n in cluster.json["nodes"]]
        plan = partial(cluster.wallet, "authority", "set-engine")
        plan("bft", "--at", 1000000)
        until(
            lambda: all(
                numbers(cluster, name).get("engines_signalled") == 1 << RAFT | 1 << BFT
                for name in names
            ),
            30,
            "each node reports its engines",
        )
        found = numbers(cluster, names[0])
        assert (found["engine_next"], found["engine_last"]) == (BFT, 1000000), found
        plan("raft")
        until(
            lambda: all("engine_last" not in numbers(cluster, name) for name in names),
            30,
            "the change is cancelled",
        )
