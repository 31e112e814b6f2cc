"""tests/system/test_reset.py -- two of three nodes lose their disks, and the
authority resets the network to the third one.

The network goes on with the ledger of this node.
"""

# test: ci

import shutil
from pathlib import Path

import pytest

from clearances import World
from cluster import Cluster, until
from handbook import Folders
from pyclient import Refused
from resets import add, reset, slot, use_own_genesis


def test_one_stays():
    with Cluster(nodes=3) as cluster:
        names = [n["name"] for n in cluster.json["nodes"]]
        stays, lost, late = names
        kept = cluster.wallet("alice", "reserve", *slot(2))
        cluster.wait_agreement()
        code, text = reset(cluster, stays, "--yes")
        assert code == 1 and "enough voters are up" in text, text

        # The node that stays is down now, so it lacks the next reservation.
        cluster.script("stop", stays)
        gone = cluster.wallet("alice", "reserve", *slot(3))
        cluster.wait_agreement(names=[lost, late])
        gone = gone["receipts"][0]["reservation"]
        cluster.wallet_rows("alice", "history", gone)  # the evaluator has it, too
        for name in (lost, late):
            cluster.script("kill", name)
        cluster.script("restart", stays)

        bobs = use_own_genesis(cluster, "bob")
        until(lambda: reset(cluster, stays)[0] == 0, 30, "it says what is lost")
        code, text = reset(cluster, stays)
        assert gone in text and "Nothing is changed yet" in text, text
        code, text = reset(cluster, stays, "--yes", "--timeout", "60s")
        assert code == 0, text
        print(text)

        assert cluster.wallet("alice", f"status {kept['id']}")["status"] == "final", (
            "what the node has stays"
        )
        cluster.wallet("alice", "reserve", *slot(3))

        # Another wallet accepts the reset only if it has the file
        # GENESIS.members of the authority.
        code, row = cluster.try_json("bob", "reserve", *slot(4), "--timeout", "5s")
        assert code == 3 and "GENESIS.members" in str(row), row
        shutil.copy(cluster.json["genesis"] + ".members", f"{bobs}.members")
        cluster.wallet("bob", "reserve", *slot(5))

        # The other two nodes come back with their old disks. Together they
        # would be a majority, but they must not vote. One of them tries a wrong
        # and the right address in turn, so it is refused only now and then.
        cluster.set_conf(late, 'discover = "command genesis"')
        cluster.set_conf(late, f'peer = "{stays}=tcp://127.0.0.1:1"')
        for name in (lost, late):
            cluster.script("restart", name)
        for name in (lost, late):
            until(
                lambda name=name: "before the authority reset" in cluster.log(name),
                30,
                f"{name} votes for nobody",
            )
        cluster.script("stop", lost)
        until(lambda: "taken this node out" in cluster.log(late), 30, cluster.log(late))

        # One of them joins again with an empty disk, and its vote is needed.
        # It waits for the authority, although it is refused meanwhile.
        shutil.rmtree(cluster.dir / "data" / lost)
        before = len(cluster.log(lost))
        cluster.script("restart", lost)
        until(
            lambda: "rejects the key of this node" in cluster.log(lost)[before:],
            30,
            "it is refused",
        )
        for role in "learner", "voter":
            add(cluster, lost, role)
        cluster.wait_agreement(names=[stays, lost])
        assert "taken this node out" not in cluster.log(lost)[before:]
        cluster.script("stop", stays)
        code, row = cluster.try_json("alice", "reserve", *slot(7), "--timeout", "3s")
        assert code == 3, row
        cluster.script("restart", stays)
        cluster.wallet("alice", "reserve", *slot(8))


def check_setup(genesis, older, newer):
    with Folders() as machines:
        machines.follow(f"""
    blue$ cp {genesis} genesis.zpl && cp {older} genesis.zpl.members && perch-setup node
    blue$ cp {newer} genesis.zpl.members && touch -d yesterday genesis.zpl.members
    blue$ perch-setup node
    blue$ cp {older} genesis.zpl.members && perch-setup node
    which is newer
    blue$ cmp {newer} /var/lib/perch-node/genesis.zpl.members""")


@pytest.mark.separate("all guards=services/node/io/members.c,run/package,services/wallet/commands")
def test_survivor_has_missed_a_change():
    with Cluster(nodes=3) as cluster:
        stays, *lost = (n["name"] for n in cluster.json["nodes"])
        members = Path(f"{use_own_genesis(cluster, 'authority')}.members")
        cluster.wait_agreement()
        cluster.script("stop", stays)
        for hour in 1, 2, 3:
            cluster.wallet("alice", "reserve", *slot(hour))
        add(cluster, lost[0], "voter")
        until(
            lambda: cluster.try_wallet("authority", "proposals") and members.exists(),
            30,
            "the wallet has the change",
        )
        cluster.script("kill", "all")
        # The node has the change's proof, but not its block.
        shutil.copy(members, cluster.json["genesis"] + ".members")
        cluster.script("restart", stays)

        code, text = reset(cluster, stays, "--yes", "--timeout", "20s")
        assert code == 1 and "has missed a membership change" in text, text
        members.unlink()
        code, text = reset(cluster, stays, "--yes", "--timeout", "60s")
        assert code == 0 and members.exists(), text

        # perch-setup takes the reset for the later change, although its block is lower.
        shared = Path(cluster.json["genesis"] + ".members")
        check_setup(cluster.json["genesis"], shared, members)
        cluster.script("restart", stays)
        shutil.copy(members, shared)
        cluster.wallet("alice", "reserve", *slot(4))


def has_all_proofs(cluster, name):
    """A node refuses the query while it lacks the proof of a change."""
    try:
        World(cluster).link(name).ask("change_query", chain=0, after=0)
    except Refused:
        return False
    return True


@pytest.mark.separate("all guards=shared/client/members_refresh.c,services/wallet/commands")
def test_key_has_missed_a_reset_to_another_node():
    with Cluster(nodes=3) as cluster:
        first, second, third = (n["name"] for n in cluster.json["nodes"])
        cluster.wallet("alice", "reserve", *slot(1))
        cluster.wait_agreement()
        cluster.script("kill", second, third)
        code, text = reset(cluster, first, "--yes", "--timeout", "60s")
        assert code == 0, text

        shutil.rmtree(cluster.dir / "data" / second)
        cluster.script("restart", second)
        for role in "learner", "voter":
            add(cluster, second, role)
        cluster.wallet("alice", "reserve", *slot(2))
        cluster.wait_agreement(names=[first, second])
        until(lambda: has_all_proofs(cluster, second), 30, "it has fetched the earlier changes")
        cluster.script("kill", first)

        members = Path(f"{use_own_genesis(cluster, 'authority')}.members")
        code, text = reset(cluster, second)
        assert code == 0 and not members.exists(), text
        code, text = reset(cluster, second, "--yes", "--timeout", "30s")
        assert code == 0, text
        shutil.copy(members, cluster.json["genesis"] + ".members")
        cluster.wallet("alice", "reserve", *slot(3))


def one_of_four(engine):
    """One of four nodes may lie. So a client needs two nodes that confirm a
    change of the members, but only one is left. The new nodes copy its ledger,
    although no second node has it."""
    with Cluster(nodes=4, max_faulty=1, engine=engine) as cluster:
        stays, *lost = (n["name"] for n in cluster.json["nodes"])
        cluster.wallet("alice", "reserve", *slot(1))
        cluster.wait_agreement()
        cluster.script("kill", *lost)  # one by one, each could recover
        for name in lost:
            shutil.rmtree(cluster.dir / "data" / name)
        cluster.script("restart", *lost)  # each node waits for the others
        until(lambda: reset(cluster, stays)[0] == 0, 30, "it says what is lost")
        code, text = reset(cluster, stays, "--yes", "--timeout", "60s")
        assert code == 0, text
        for name in lost:
            cluster.script("restart", name)
            for role in "learner", "voter":
                add(cluster, name, role)
        cluster.wait_agreement()
        cluster.wallet("alice", "reserve", *slot(2))


@pytest.mark.long
def test_one_of_four_raft():
    one_of_four("raft")


def test_one_of_four_bft():
    one_of_four("bft")
