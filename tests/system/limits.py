#!/usr/bin/env python3
"""tests/system/limits.py -- a disk that becomes full.

No acknowledged transaction is lost, and each refusal contains its reason.
"""
import os
import shutil
import subprocess
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main, run, skip, until  # noqa: E402


def disk_limit():
    """A node whose disk has reached its limit refuses new transactions,
    and says why."""
    with Cluster(nodes=3) as c:
        made = c.wallet("alice", "reserve", "--port", "naha", "--pad", "A")
        for node in c.json["nodes"]:
            c.set_conf(node["name"], "disk-limit = 1")
        c.script("restart", "all")
        c.wait_leader()
        until(lambda: all("nothing new is taken" in c.log(n["name"])
                          for n in c.json["nodes"]), 20,
              "a word about each disk")
        row = c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                       "--from", "+2h", "--timeout", "8s", code=3)
        expect(row["code"] == "disk_full" and "make room" in row["text"], row)
        row = c.wallet("alice", "status", made["id"])
        expect(row["status"] == "final", row)


def disk_full():
    """A node without any disk space stops by itself. With new space, it catches
    up with the others. The small disk is mounted in a user namespace, which
    needs no root."""
    inside = ["unshare", "--map-root-user", "--mount"]
    if run(*inside, "true")[0]:
        skip("this system allows no user namespace")
    code, out, err = run(*inside, sys.executable, os.path.abspath(__file__),
                         "--mount", seconds=180)
    expect(code == 0, out + err)


def small_disk():
    with Cluster(nodes=3, traffic=5) as c:
        leader = c.wait_leader()
        name = next(n["name"] for n in c.json["nodes"]
                    if n["name"] != leader)
        c.script("stop", name)
        data = os.path.join(c.dir, "data", name)
        shutil.move(data, data + ".was")
        os.mkdir(data)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=200m", "tmpfs",
                        data], check=True)
        try:
            subprocess.run(["cp", "-a", data + ".was/.", data], check=True)
            full_disk(c, name, data)
        finally:
            c.try_script("stop", name)
            subprocess.run(["umount", data], check=True)


def full_disk(c, name, data):
    c.script("restart", name)
    c.wait_agreement(names=[name])
    with open(os.path.join(data, "filler"), "wb") as file:
        try:
            while True:
                file.write(bytes(1 << 16))
                file.flush()
        except OSError:
            pass
    until(lambda: not c.node(name)["up"], 60, "a full disk stops it")
    expect("make room" in c.log(name), c.log(name)[-1500:])
    os.remove(os.path.join(data, "filler"))
    c.script("restart", name)
    c.script("stop", "traffic")
    c.wait_agreement()


if __name__ == "__main__":
    if sys.argv[1:2] == ["--mount"]:
        sys.argv.pop()
        main(small_disk)
    else:
        main(disk_limit, apart=[disk_full])
