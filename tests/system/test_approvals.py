"""tests/system/test_approvals.py -- an authority of three keys, of which two must
agree. Each key runs the same command, at its own time.
"""

# test: ci seconds=150

import contextlib
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from pathlib import Path
from shlex import split

import perch
from cluster import BIN, Cluster, until, wait_finals
from joiner import Joiner
from networks import change_genesis
from resets import add, reset, slot, use_own_genesis
from terminal import Terminal

PAD = "--port", "haneda", "--pad", "A"


@contextlib.contextmanager
def network(**options):
    with Cluster(**options) as cluster:
        keys = "".join(
            f"    {name}\n        key = {cluster.new_wallet(name)}\n"
            for name in ("second", "third")
        )
        old = Path(cluster.json["genesis"]).read_text()
        change_genesis(
            cluster,
            old,
            old.replace("nodes\n", keys + "nodes\n").replace(
                "chains\n", "    approvals = 2\nchains\n"
            ),
        )
        cluster.script("restart", "evaluator")
        yield cluster


def propose(cluster, key, *words):
    row = cluster.wallet(key, *words, code=1)
    assert row["code"] == "approvals", row
    return row


def agree(cluster, *words):
    propose(cluster, "authority", *words)
    return cluster.wallet("second", *words)


def waiting(cluster):
    return cluster.wallet("alice", "proposals")["proposals"]


def test_relative_times():
    with network(nodes=1) as cluster:
        agree(cluster, "close-pad", *PAD, "--from", "+48h", "--until", "+50h")
        agree(
            cluster,
            "set-price",
            *PAD,
            *split("--name base --price 300 --currency JPY --from now --until +9d"),
        )
        agree(
            cluster,
            "set-rule",
            *PAD,
            *split("--name night --text No --when 'not daylight' --from +3d"),
        )
        keys = "--party", cluster.public_key("bob"), "--by", cluster.new_wallet("bob2")
        agree(cluster, "replace-key", *keys, "--end-devices-since", "-2h")
        for key, code in ("authority", 1), ("second", 0):
            with Terminal(cluster, key, "close-pad --port naha --pad A --reason ice") as terminal:
                assert terminal.wait() == code
        assert not waiting(cluster)

        # No key signs what it has not typed.
        ice = "close-pad", *PAD, "--reason", "ice"
        propose(cluster, "authority", *ice, "--until", "+60m")
        propose(cluster, "second", *ice, "--until", "+65m")
        propose(cluster, "second", *ice[:-1], "snow", "--until", "+60m")
        propose(cluster, "third", *ice)
        assert len(waiting(cluster)) == 4, waiting(cluster)

        # A key that may begin no third proposal can still agree.
        cluster.wallet("second", *ice, "--until", "+1h")


def test_default_heights():
    """The plan is still ahead when the second key signs on a busy ledger."""
    with network(nodes=1) as cluster:
        agree(cluster, "set-engine", "bft")
        agree(cluster, "set-engine", "raft")
        with cluster.traffic(10) as watched:
            wait_finals(watched, 1)
            propose(cluster, "authority", "set-engine", "bft")
            cluster.wallet("second", "set-engine bft")
        assert not waiting(cluster)


def test_steady_traffic():
    """Blocks come too seldom to be seen during the command. And one key cannot
    put a plan off by proposing it first."""
    with network(nodes=1) as cluster:
        propose(cluster, "third", "set-engine", "bft", "--at", "1000000000")
        for hour in range(1, 21):
            cluster.wallet("alice", "reserve", *slot(hour))
            if hour == 10:
                code, _, err = cluster.try_wallet("authority", "set-engine bft")
                assert code == 1 and "too far in the future" in err, err
        cluster.wallet("second", "set-engine bft")
        assert len(waiting(cluster)) == 1, waiting(cluster)


def test_reset_of_one_key():
    """A healthy network keeps its leader, and is not reported as stalled."""
    with network(nodes=3) as cluster:
        cluster.wallet("alice", "reserve", *slot(1))
        node = cluster.json["nodes"][0]
        with perch.Client(
            cluster.json["genesis"],
            cluster.dir / "keys/authority.key",
            timeout=timedelta(seconds=10),
        ) as key:
            with contextlib.suppress(perch.OutcomeUnknown):
                key.submit(("reset_nodes", dict(node=bytes.fromhex(node["key"]))))
        assert any(row["mempool"] for row in cluster.status()["nodes"]), cluster.status()
        for row in cluster.json["nodes"]:
            assert "leaves out" not in cluster.log(row["name"]), row["name"]
        until(lambda: cluster.node(node["name"])["may_stop"], 10, "no stall")


def fill(cluster, pad, count):
    first = int(time.time() + 7200) * 1000
    starts = range(first, first + count * 600000, 600000)
    with perch.Client(cluster.json["genesis"], cluster.dir / "keys/alice.key") as alice:
        for at in range(0, count, 50):
            alice.submit(
                *(
                    ("reserve", dict(port="haneda", pad=pad, start=start, end=start + 300000))
                    for start in starts[at : at + 50]
                )
            )


def expect_ended(row, count):
    (receipt,) = row["receipts"]
    assert (receipt["ended"], receipt["left"]) == (count, 0), row


def test_busy_pads():
    """One agreement ends all reservations, by the command or by `approve`."""
    with network(nodes=1) as cluster:
        fill(cluster, "B", 300)
        row = agree(
            cluster, "close-pad", *PAD[:2], "--all-pads", "--reason", "wind", "--until", "+9d"
        )
        expect_ended(row, 300)
        for pad in "AB":
            agree(cluster, "open-pad", *PAD[:3], pad)

        fill(cluster, "A", 600)
        expect_ended(agree(cluster, "close-pad", *PAD, "--reason", "crane", "--until", "+9d"), 600)
        fill(cluster, "B", 300)
        propose(cluster, "third", "close-pad", *PAD[:3], "B", "--from", "+1h")
        expect_ended(cluster.wallet("second", "approve", waiting(cluster)[0]["hash"]), 300)
        assert not waiting(cluster)

        # One key can neither prolong a closure, nor move it.
        propose(cluster, "third", "close-pad", *PAD, "--reason", "crane")
        propose(cluster, "third", "close-pad", *PAD[:3], "B", "--from", "+30m")


def test_version_one():
    """The keys can leave that version, also by `approve`."""
    with network(nodes=1, protocol=1) as cluster:
        until(lambda: cluster.status()["protocol"]["available"] == 4, 20, "an offer")
        propose(cluster, "authority", "upgrade", "--protocol-version", "4")
        cluster.wallet("second", "approve", waiting(cluster)[0]["hash"])
        assert cluster.status()["protocol"]["planned"] == 4, cluster.status()


def test_seats():
    with network(nodes=1) as cluster:
        key = cluster.new_wallet("fourth")
        agree(cluster, "register authority --name fourth --approvals 4 --party", key)

        take = "set-party --set suspended --party", cluster.public_key("third")
        for more, outcome in ((), "too_few_keys"), (("--approvals", 2), "granted"):
            for name in "authority", "second", "third":
                propose(cluster, name, *take, *more)
            assert cluster.try_json("fourth", *take, *more)[1]["code"] == outcome

        assert cluster.wallet("third", "set-approvals --keys 3", code=1)["code"] == "suspended"
        agree(cluster, "set-approvals --keys 3")


def test_both_keys_wait_for_a_reset():
    """The ledger refuses the transaction that it executes first, for lack of approvals.
    That key's command must report the reset, too."""
    with network(nodes=2) as cluster:
        stays, lost = (node["name"] for node in cluster.json["nodes"])
        cluster.wallet("alice", "reserve", *slot(1))
        cluster.wait_agreement()
        cluster.script("kill", lost)

        def sign(key):
            genesis = use_own_genesis(cluster, key)
            code, out, err = cluster.try_wallet(
                key, "reset-nodes --name", stays, "--yes", "--timeout", "60s"
            )
            assert code == 0, out + err
            return Path(f"{genesis}.members").read_bytes()

        with ThreadPoolExecutor() as threads:
            first, second = threads.map(sign, ("authority", "second"))
        assert first == second


def test_lost_quorum():
    """With bft, no block stores the first approval of a reset. The keys have been in the safe
    since the genesis, and the survivor has joined later."""
    with network(nodes=4, max_faulty=1, engine="bft") as cluster:
        lost = [node["name"] for node in cluster.json["nodes"]]
        stays = Joiner(cluster, "fifth")
        stays.close()
        node = "--node-key", stays.key, "--request", stays.endpoints["request"]
        others = "--publish", stays.endpoints["publish"], "--peer", stays.endpoints["listen"]
        for role in "learner", "voter":
            agree(cluster, "set-node --name fifth --role", role, *node, *others)
        cluster.wallet("alice", "reserve", *slot(1))
        cluster.wait_agreement()
        cluster.script("kill", *lost)
        cluster.wallet("bob", "reserve", *slot(2), "--timeout", "2s", code=3)

        first, second = (
            Path(f"{use_own_genesis(cluster, key)}.members.2") for key in ("authority", "second")
        )
        code, text = reset(cluster, "fifth")
        assert code == 2 and "--node-key and --request" in text, text
        code, text = reset(cluster, "fifth", *node, "--yes", "--timeout", "3s")
        assert code == 3 and "within four minutes" in text, text
        assert not first.exists(), "one node's changes are stored only with the reset"
        code, out, err = cluster.try_wallet(
            "second", "reset-nodes --name fifth", *node, "--yes", "--timeout", "60s"
        )
        assert code == 0, out + err

        # The first key has missed the outcome, and repeats its command.
        code, text = reset(cluster, "fifth", *node, "--yes")
        assert code == 0 and "continues as the only voter" in text, text
        assert first.read_bytes() == second.read_bytes()
        second.rename(cluster.json["genesis"] + ".members.2")
        shutil.copy(first, second)

        # The evaluator and a new node get past the block with the approval.
        stays.stop()
        cluster.start("fifth", BIN / "perch-node", "--config", stays.conf)
        agree(cluster, "set-approvals", "--keys", "1")
        until(
            lambda: cluster.try_json("alice", "proposals")[1].get("needed") == 1,
            30,
            "the evaluator follows",
        )
        shutil.rmtree(cluster.dir / "data" / lost[0])
        cluster.script("restart", lost[0])
        for role in "learner", "voter":
            add(cluster, lost[0], role)
        cluster.wallet("alice", "reserve", *slot(3))
