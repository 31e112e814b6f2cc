#!/usr/bin/env python3
"""tests/system/backup.py -- all disks are lost, and the network goes on from
the backup of one node.

The backup is made while the node works, and a second one adds to it. It must
contain all that was final before. An evaluator that has seen what is lost must
not show it any more.
"""
import os
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import LONG, Cluster, expect, finals, main, until  # noqa: E402
from cluster import wait_finals  # noqa: E402

RATE = 50 if LONG else 15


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
            tip = int(out.split()[-1])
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
            code, out, err = c.try_node(name, "adopt")
            expect(code == 0, out + err)
        c.script("restart", *names)
        until(lambda: c.try_json("alice", "inquire", "haneda")[1].get("code") ==
              "restored", 20, "the evaluator refuses to answer")
        expect("delete its data" in c.log("contract"), c.log("contract"))
        c.script("kill", "contract")
        shutil.rmtree(os.path.join(c.dir, "data", "contract"))
        c.script("restart", "contract")
        c.wallet("alice", "inquire", "haneda")
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
        c.expect_all(final)
        c.wait_agreement()


def only_one():
    """One node of four gets a backup, although it needs none. It refuses what it
    takes for lost, and says what to do."""
    with Cluster(nodes=4, liars=1, engine="bft") as c:
        name = c.json["nodes"][0]["name"]
        data = os.path.join(c.dir, "data", name)
        backup = os.path.join(c.dir, "backup")
        slots = iter(range(1, 9))

        def reserve():
            c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                     "--from", "+%dh" % next(slots))
        reserve()
        code, out, err = c.try_node(name, "backup", backup)
        expect(code == 0, out + err)
        c.script("kill", name)
        for _ in range(3):
            reserve()
        shutil.rmtree(data)
        shutil.copytree(backup, data)
        code, out, err = c.try_node(name, "adopt")
        expect(code == 0, out + err)
        c.script("restart", name)
        until(lambda: "A single node needs no backup" in c.log(name), 20,
              "the log says so")
        c.script("kill", name)
        shutil.rmtree(data)
        c.script("restart", name)
        reserve()
        c.wait_agreement()


def ordered():
    lose_all()


def mined():
    lose_all(engine="pow", interval="500ms", bits="1f010000")


if __name__ == "__main__":
    main(ordered, only_one, *([mined] if LONG else []))
