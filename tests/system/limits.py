#!/usr/bin/env python3
"""tests/system/limits.py -- a network reaches the limits of its genesis, all
programs warn, and the authority raises them. A node says when its machine is
too small.
"""
import os
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402

NODE = os.path.join(BIN, "perch-node")
# Runs a command that sees a control group with 600 MB.
SMALL = ("unshare", "-rm", "sh", "-ec", """
    mount -t tmpfs none /sys/fs/cgroup; mkdir /sys/fs/cgroup/memory
    echo 600000000 | tee /sys/fs/cgroup/memory.max \
        >/sys/fs/cgroup/memory/memory.limit_in_bytes; exec "$@" """, "sh")


def begin_again(c, node, lines):
    """Start the network anew, with more lines in its genesis."""
    c.script("down")
    with open(c.json["genesis"], "a") as file:
        file.write(lines)
    for name in (node, "evaluator"):
        shutil.rmtree(os.path.join(c.dir, "data", name))
    c.run_node(node, "init")
    os.remove(os.path.join(c.dir, "cluster.json"))
    c.up()


def warnings_of_status(c):
    code, _, err = run(os.path.join(BIN, "perch-observer"), "--status",
                       "--genesis", c.json["genesis"])
    expect(code == 0, err)
    return err


def reserve(c, hours, code=0):
    return c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                    "--from", "+%dh" % hours, code=code)


def reaches_and_raises():
    with Cluster(nodes=1) as c:
        node = c.json["nodes"][0]["name"]
        begin_again(c, node, "limits\n    reservations = 5\n"
                    "    operators = 2\n")
        fix = "perch-wallet set-limits --operators 4"
        until(lambda: fix in c.log(node), 20, "the node warns")
        expect(fix in c.try_node(node, "doctor")[1], "the doctor warns")
        expect(fix in warnings_of_status(c), "the observer warns")

        enrol = ("register", "operator", "--party", c.new_wallet("carol"), "--name",
                 "carol")
        expect(c.wallet("authority", *enrol, code=1)["code"] == "limit", enrol)
        for hours in range(1, 6):
            reserve(c, hours)
        expect(reserve(c, 6, code=1)["code"] == "full", "five are the limit")

        for wallet, number, code in (("alice", 9, "role"),
                                     ("authority", 4, "bad_limit")):
            row = c.wallet(wallet, "set-limits", "--reservations", number,
                           code=1)
            expect(row["code"] == code, row)
        c.wallet("authority", "set-limits", "--reservations", 100,
                 "--operators", 10)
        c.wallet("authority", *enrol)
        reserve(c, 6)

        row = c.wallet("carol", "limits")
        expect(row["reservations"] == {"taken": 6, "limit": 100, "near": False}
               and row["operators"]["taken"] == 3
               and row["ports"]["limit"] == 1024, row)
        expect("limit" not in warnings_of_status(c), "the warning has ended")


def small_machine():
    with Cluster(nodes=1) as c:
        node = c.json["nodes"][0]["name"]
        command = (NODE, "--config", c.conf(node))
        c.script("kill", node)
        code, _, err = run("prlimit", "--as=1000000000", *command)
        if "Sanitizer" not in err:  # it needs far more address space itself
            expect(code == 1 and "ulimit -v" in err, (code, err))

        if run(*SMALL, "true")[0] != 0:
            print("no namespaces: the control group is not tried")
            return
        c.start("small", *SMALL, *command)
        c.wait_leader()
        expect(c.wallet("alice", "limits")["small_nodes"] == [], "600 MB do")
        c.wallet("authority", "set-limits", "--reservations", 4194304)
        until(lambda: "too small" in c.log("small"), 20, "the node warns")
        expect(c.wallet("alice", "limits")["small_nodes"] == [node], node)
        expect("too little memory" in warnings_of_status(c), "no warning")

        c.stop("small")
        c.start("again", *SMALL, *command)
        until(lambda: "too small" in c.log("again"), 20, "it warns at once")


if __name__ == "__main__":
    main(reaches_and_raises, small_machine)
