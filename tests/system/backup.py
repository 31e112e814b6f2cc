#!/usr/bin/env python3
"""tests/system/backup.py -- all disks are lost, and the network goes on from
the backup of one node.

The backup is made while the node works, and a second one adds to it. It must
contain all that was final before. An evaluator that has seen what is lost must
not show it any more.
"""
import os
import re
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import LONG, Cluster, expect, finals, main, until  # noqa: E402
from cluster import wait_finals  # noqa: E402

RATE = 50 if LONG else 15


def tip_of(out):
    """Return the height that `backup` or `restore` has printed, with its age."""
    found = re.search(r"has the blocks up to (\d+)\n"
                      r"its last block is of 20\S+Z, \d+ \w+ old\n", out)
    expect(found, out)
    return int(found.group(1))


def reserve(c, hours):
    return c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                    "--from", "+%dh" % hours)


def back_up(c, name, to, code=0, words="", *more):
    got, out, err = c.try_node(name, "backup", c.base + "/" + to, *more)
    expect(got == code and words in err and bool(err) == bool(code),
           (got, out, err))
    return out


def restore(c, name, backup):
    """Return what `restore` prints."""
    c.script("kill", name)
    data = os.path.join(c.dir, "data", name)
    shutil.rmtree(data)
    shutil.copytree(c.base + "/" + backup, data)
    code, out, err = c.try_node(name, "restore")
    expect(code == 0, out + err)
    c.script("restart", name)
    return out + err


def lose_all(**options):
    with Cluster(nodes=3, **options) as c:
        names = [n["name"] for n in c.json["nodes"]]
        backup = os.path.join(c.dir, "backup")
        with c.traffic(RATE) as watched:
            for _ in range(2):
                wait_finals(watched, 2 * RATE)
                final = [row for _, row in finals(watched)]
                code, out, err = c.try_node(names[0], "backup", backup)
                expect(code == 0 and "has the blocks up to" in out, out + err)
            wait_finals(watched, RATE)
            tip = tip_of(out)
            until(lambda: c.wallet("alice", "inquire", "haneda")[
                "as_of"]["height"] > tip, 40, "the evaluator has newer blocks")
        code, out, err = c.try_node(names[0], "backup",
                                    os.path.join(c.dir, "data", names[0]))
        expect(code == 1 and "is in use" in err, out + err)
        c.script("kill", *names)
        for name in names:
            data = os.path.join(c.dir, "data", name)
            shutil.rmtree(data)
            shutil.copytree(backup, data)
            code, out, err = c.try_node(name, "restore")
            expect(code == 0, out + err)
        c.script("restart", *names)
        until(lambda: c.try_json("alice", "inquire", "haneda")[1].get("code") ==
              "restored", 20, "the evaluator refuses to answer")
        expect("rename its data directory" in c.log("evaluator"),
               c.log("evaluator"))
        c.script("kill", "evaluator")
        shutil.rmtree(os.path.join(c.dir, "data", "evaluator"))
        c.script("restart", "evaluator")
        c.wallet("alice", "inquire", "haneda")
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
        c.expect_all(final)
        c.wait_agreement()


def only_one():
    """One node of four gets a backup, although it needs none. It refuses what it
    takes for lost, and says what to do."""
    with Cluster(nodes=4, max_faulty=1, engine="bft") as c:
        name = c.json["nodes"][0]["name"]
        data = os.path.join(c.dir, "data", name)
        reserve(c, 1)
        back_up(c, name, "backup")
        c.script("kill", name)
        for hours in 2, 3, 4:
            reserve(c, hours)
        said = restore(c, name, "backup")
        expect("runs, and has newer blocks" in said, said)
        until(lambda: "A single node needs no backup" in c.log(name), 20,
              "the log says so")
        c.script("kill", name)
        shutil.rmtree(data)
        c.script("restart", name)
        reserve(c, 5)
        c.wait_agreement()


def old_backups():
    """A nightly job notices each backup that is or may be old, and no other."""
    with Cluster(nodes=3) as c:
        first, second, third = (n["name"] for n in c.json["nodes"])
        height = reserve(c, 1)["height"]
        for _ in range(2):  # the ledger is idle
            expect(tip_of(back_up(c, first, "nightly")) >= height, height)
        back_up(c, first, "monday")
        back_up(c, first, "nightly", 3, "no node can be asked",
                "--key", c.base + "/none")

        c.script("kill", first)
        back_up(c, first, "nightly", 3, "does not answer")
        height = reserve(c, 2)["height"]
        out = back_up(c, first, "nightly", 3, "the backup is old")
        expect(tip_of(out) < height, out)

        c.script("restart", first)
        c.wait_agreement()
        expect(tip_of(back_up(c, first, "nightly")) >= height, height)
        back_up(c, first, "other", 3, "uses another directory",
                "--data", c.base + "/monday")

        c.script("kill", second, third)
        back_up(c, first, "nightly", 3, "most voters do not answer")


def restored_by_mistake():
    """The node gets an older backup, and the nightly job goes on."""
    with Cluster(nodes=1) as c:
        name = c.json["nodes"][0]["name"]
        reserve(c, 1)
        old = tip_of(back_up(c, name, "monday"))
        made = [reserve(c, hours) for hours in range(2, 8)][-1]
        good = tip_of(back_up(c, name, "nightly"))

        expect(tip_of(restore(c, name, "monday")) == old, old)
        back_up(c, name, "nightly", 1, "has the blocks up to %d" % good)
        for hours in range(10, 20):
            reserve(c, hours)
        back_up(c, name, "nightly", 1, "other ones after")

        expect(tip_of(restore(c, name, "nightly")) == good, good)
        reserve(c, 10)
        row = c.wallet("alice", "status", made["id"])
        expect(row["status"] == "final", row)
        expect(tip_of(back_up(c, name, "nightly")) > good, good)


def raft():
    lose_all()


def mined():
    lose_all(engine="pow", interval="500ms", bits="1f010000")


if __name__ == "__main__":
    main(raft, only_one, old_backups, restored_by_mistake,
         *([mined] if LONG else []))
