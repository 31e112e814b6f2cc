"""tests/system/test_limits.py -- a network reaches the limits of its genesis, all
programs warn, and the authority raises them. A node says when its machine is
too small.
"""

# test: ci

import shutil
from pathlib import Path
from shlex import split

from cluster import BIN, Cluster, run, until

NODE = BIN / "perch-node"
# Runs a command that sees a control group with 600 MB.
SMALL = (
    *split("unshare -rm sh"),
    "-ec",
    """
    mount -t tmpfs none /sys/fs/cgroup; mkdir /sys/fs/cgroup/memory
    echo 600000000 | tee /sys/fs/cgroup/memory.max \
        >/sys/fs/cgroup/memory/memory.limit_in_bytes; exec "$@" """,
    "sh",
)


def begin_again(cluster, node, lines, settings=""):
    """Start the network anew, with more lines in its genesis and in its section `perch`."""
    cluster.script("down")
    genesis = Path(cluster.json["genesis"])
    text = genesis.read_text().replace("perch\n", "perch\n" + settings, 1)
    genesis.write_text(text + lines)
    for name in (node, "evaluator"):
        shutil.rmtree(cluster.dir / "data" / name)
    cluster.run_node(node, "init")
    (cluster.dir / "cluster.json").unlink()
    cluster.up()


def warnings_of_status(cluster):
    code, _, err = run(BIN / "perch-observer", "--status", "--genesis", cluster.json["genesis"])
    assert code == 0, err
    return err


def reserve(cluster, hours, code=0):
    return cluster.wallet("alice", f"reserve --port naha --pad A --from +{hours}h", code=code)


def test_reaches_and_raises():
    with Cluster(nodes=1) as cluster:
        node = cluster.json["nodes"][0]["name"]
        begin_again(
            cluster, node, "limits\n    reservations = 5\n    operators = 2\n", "    quota = 2\n"
        )
        fix = "perch-wallet set-limits --operators 4"
        until(lambda: fix in cluster.log(node), 20, "the node warns")
        assert fix in cluster.try_node(node, "doctor")[1], "the doctor warns"
        assert fix in warnings_of_status(cluster), "the observer warns"

        enrol = ("register", "operator", "--party", cluster.new_wallet("carol"), "--name", "carol")
        assert cluster.wallet("authority", *enrol, code=1)["code"] == "limit", enrol
        for hours in range(1, 6):
            reserve(cluster, hours)
        assert reserve(cluster, 6, code=1)["code"] == "full", "five are the limit"
        until(lambda: "set-limits --reservations" in cluster.log(node), 20, "it warns of both")

        for wallet, number, code in (("alice", 9, "role"), ("authority", 4, "bad_limit")):
            row = cluster.wallet(wallet, "set-limits --reservations", number, code=1)
            assert row["code"] == code, row
        cluster.wallet("authority", "set-limits --reservations 100 --operators 10")
        cluster.wallet("authority", *enrol)
        reserve(cluster, 6)
        row = cluster.wallet("carol", "reserve --port haneda --pad A --from +1h --for 3h", code=1)
        assert row["receipts"][0]["quota"] == 2, "carol has the genesis' default quota"

        row = cluster.wallet("carol", "limits")
        assert (
            row["reservations"] == {"taken": 6, "limit": 100, "near": False}
            and row["operators"]["taken"] == 3
            and row["ports"]["limit"] == 1024
        ), row
        assert "limit" not in warnings_of_status(cluster), "the warning has ended"


def test_small_machine():
    with Cluster(nodes=1) as cluster:
        node = cluster.json["nodes"][0]["name"]
        command = (NODE, "--config", cluster.conf(node))
        cluster.script("kill", node)
        code, _, err = run("prlimit", "--as=1000000000", *command)
        if "Sanitizer" not in err:  # it needs far more address space itself
            assert code == 1 and "ulimit -v" in err, (code, err)

        if run(*SMALL, "true")[0] != 0:
            print("no namespaces: the control group is not tried")
            return
        cluster.start("small", *SMALL, *command)
        cluster.wait_leader()
        assert cluster.wallet("alice", "limits")["small_nodes"] == [], "600 MB do"
        cluster.wallet("authority", "set-limits --reservations 4194304")
        until(lambda: "too small" in cluster.log("small"), 20, "the node warns")
        assert cluster.wallet("alice", "limits")["small_nodes"] == [node], node
        assert "too little memory" in warnings_of_status(cluster), "no warning"

        cluster.stop("small")
        cluster.start("again", *SMALL, *command)
        until(lambda: "too small" in cluster.log("again"), 20, "it warns at once")
