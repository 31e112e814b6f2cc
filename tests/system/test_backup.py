"""tests/system/test_backup.py -- all disks are lost, and the network goes on from
the backup of one node.

The backup is made while the node works, and a second one adds to it. It must
contain all that was final before. An evaluator that has seen what is lost must
not show it any more.
"""

# test: ci

import re
import shutil
import time

import pytest
import zmq

from cluster import BIN, LONG, Cluster, finals, run, until, wait_finals
from pyclient import Identity, Link

RATE = 50 if LONG else 15


def tip_of(out):
    """Return the height that `backup` or `restore` has printed, with its age."""
    found = re.search(
        r"has the blocks up to (\d+)\n"
        r"its last block is from 20\S+Z, \d+ \w+ old\n",
        out,
    )
    assert found, out
    return int(found.group(1))


def reserve(cluster, hours):
    return cluster.wallet("alice", f"reserve --port naha --pad A --from +{hours}h")


def back_up(cluster, name, to, code=0, words="", *more):
    got, out, err = cluster.try_node(name, "backup", cluster.base / to, *more)
    assert got == code and words in err and bool(err) == bool(code), (got, out, err)
    return out


def restore(cluster, name, backup):
    """Return what `restore` prints."""
    cluster.script("kill", name)
    data = cluster.dir / "data" / name
    shutil.rmtree(data)
    shutil.copytree(cluster.base / backup, data)
    code, out, err = cluster.try_node(name, "restore")
    assert code == 0, out + err
    cluster.script("restart", name)
    return out + err


def gaps_of(cluster, booking):
    """Return the gaps in a reservation's history, where a pilot finds a restore."""
    server = cluster.json["evaluator"]
    identity = Identity(bytes.fromhex(cluster.json["network"]), cluster.seed("alice"))
    context = zmq.Context()
    link = Link(context, identity, server["request"], bytes.fromhex(server["key"]))
    try:
        reservation = bytes.fromhex(booking["receipts"][0]["reservation"])
        return link.ask("history_query", reservation=reservation)[1]["gaps"]
    finally:
        context.destroy(linger=0)


def lose_all(**options):
    with Cluster(nodes=3, **options) as cluster:
        names = [n["name"] for n in cluster.json["nodes"]]
        backup = cluster.dir / "backup"
        with cluster.traffic(RATE) as watched:
            for _ in range(2):
                wait_finals(watched, 2 * RATE)
                final = [row for _, row in finals(watched)]
                code, out, err = cluster.try_node(names[0], "backup", backup)
                assert code == 0 and "has the blocks up to" in out, out + err
            wait_finals(watched, RATE)
            tip = tip_of(out)
            until(
                lambda: cluster.wallet("alice", "inquire haneda")["as_of"]["height"] > tip,
                40,
                "the evaluator has newer blocks",
            )
        code, out, err = cluster.try_node(names[0], "backup", cluster.dir / "data" / names[0])
        assert code == 1 and "is in use" in err, out + err
        cluster.script("kill", *names)
        for name in names:
            data = cluster.dir / "data" / name
            shutil.rmtree(data)
            shutil.copytree(backup, data)
            code, out, err = cluster.try_node(name, "restore")
            assert code == 0, out + err
        cluster.script("restart", *names)
        until(
            lambda: cluster.try_json("alice", "inquire haneda")[1].get("code") == "restored",
            20,
            "the evaluator refuses to answer",
        )
        assert "rename its data directory" in cluster.log("evaluator"), cluster.log("evaluator")
        cluster.script("kill", "evaluator")
        shutil.rmtree(cluster.dir / "data/evaluator")
        cluster.script("restart", "evaluator")
        until(lambda: cluster.wallet("alice", "inquire haneda")["stops"], 20, "the pads' stops")
        for words in "statement --month " + time.strftime("%Y-%m"), "history --csv":
            code, out, err = run(
                BIN / "perch-wallet", *words.split(), "--config", cluster.wallet_conf("alice")
            )
            assert code == 3 and "restored from a backup" in out + err, out + err
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
        cluster.expect_all(final)
        cluster.wait_agreement()
        assert [gap["is_restore"] for gap in gaps_of(cluster, reserve(cluster, 200))] == [1]


def test_only_one():
    """One node of four gets a backup, although it needs none. It refuses what it
    takes for lost, and says what to do."""
    with Cluster(nodes=4, max_faulty=1, engine="bft") as cluster:
        name = cluster.json["nodes"][0]["name"]
        data = cluster.dir / "data" / name
        reserve(cluster, 1)
        back_up(cluster, name, "backup")
        cluster.script("kill", name)
        for hours in 2, 3, 4:
            reserve(cluster, hours)
        said = restore(cluster, name, "backup")
        assert "is running, and has newer blocks" in said, said
        until(
            lambda: "A single failed node needs no backup" in cluster.log(name),
            20,
            "the log says so",
        )
        cluster.script("kill", name)
        shutil.rmtree(data)
        cluster.script("restart", name)
        reserve(cluster, 5)
        cluster.wait_agreement()


def test_old_backups():
    """A nightly job notices each backup that is or may be old, and no other."""
    with Cluster(nodes=3) as cluster:
        first, second, third = (n["name"] for n in cluster.json["nodes"])
        height = reserve(cluster, 1)["height"]
        for _ in range(2):  # the ledger is idle
            assert tip_of(back_up(cluster, first, "nightly")) >= height
        back_up(cluster, first, "monday")
        back_up(
            cluster, first, "nightly", 3, "cannot query the nodes", "--key", cluster.base / "none"
        )

        cluster.script("kill", first)
        back_up(cluster, first, "nightly", 3, "does not answer")
        height = reserve(cluster, 2)["height"]
        out = back_up(cluster, first, "nightly", 3, "the backup is old")
        assert tip_of(out) < height, out

        cluster.script("restart", first)
        cluster.wait_agreement()
        assert tip_of(back_up(cluster, first, "nightly")) >= height
        back_up(
            cluster, first, "other", 3, "uses another directory", "--data", cluster.base / "monday"
        )

        cluster.script("kill", second, third)
        back_up(cluster, first, "nightly", 3, "most voters do not answer")


def test_restored_by_mistake():
    """The node gets an older backup, and the nightly job goes on."""
    with Cluster(nodes=1) as cluster:
        name = cluster.json["nodes"][0]["name"]
        reserve(cluster, 1)
        old = tip_of(back_up(cluster, name, "monday"))
        made = [reserve(cluster, hours) for hours in range(2, 8)][-1]
        good = tip_of(back_up(cluster, name, "nightly"))

        assert tip_of(restore(cluster, name, "monday")) == old
        back_up(cluster, name, "nightly", 1, f"has the blocks up to {good}")
        for hours in range(10, 20):
            reserve(cluster, hours)
        back_up(cluster, name, "nightly", 1, "different blocks after")

        assert tip_of(restore(cluster, name, "nightly")) == good
        reserve(cluster, 10)
        row = cluster.wallet("alice", f"status {made['id']}")
        assert row["status"] == "final", row
        assert tip_of(back_up(cluster, name, "nightly")) > good


def test_a_lost_change_of_voters():
    """The wallet has stored that a second node became a voter, so it waits for a
    signature that the restored ledger does not need."""
    with Cluster(nodes=2) as cluster:
        first, second = cluster.json["nodes"]
        set_role = f"set-node --name {second['name']} --node-key {second['key']} --role"
        cluster.wallet("authority", set_role, "learner")
        cluster.run_node(first["name"], "backup", cluster.base / "monday")
        cluster.wallet("authority", set_role, "voter")
        reserve(cluster, 1)
        cluster.restore([first["name"], second["name"]], cluster.base / "monday")
        cluster.wait_leader()

        row = cluster.wallet("alice", "reserve --port naha --from +2h --timeout 8s", code=3)
        assert "GENESIS.members" in row["text"] and "restored" in row["text"], row
        (cluster.dir / "genesis.zpl.members").unlink()
        assert cluster.wallet("alice", f"status {row['id']}")["status"] == "final"


def test_raft():
    lose_all()


@pytest.mark.long
def test_mined():
    lose_all(engine="pow", interval="500ms", bits="1f010000")
