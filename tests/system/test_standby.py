"""tests/system/test_standby.py -- a port's computer dies, with and without a standby.

The closed loop and unit_port_duty cover the decisions. This test shows the wiring, on
four bft nodes.
"""

# test: ci seconds=90

import os
import signal

import signer
from cluster import BIN, ROOT
from controllers import request_now, start_cluster

BFT = 2  # the number of the chain
PADS = ROOT / "services/controller/drivers/program/pads.py"


def start_computer(cluster, name, *options, role="wired"):
    """Start a controller of kansai with a key and a disk of its own. All computers have
    the same pads."""
    cluster.add_device("kansai", name, role)
    cluster.start(
        name,
        BIN / "perch-controller",
        *("--config", cluster.conf("kansai"), "--data", cluster.dir / name),
        *("--key", cluster.dir / "keys" / f"{name}.key", "--driver", "program"),
        *("--program", f"env -C {cluster.dir} {PADS}", "--buttons", "cat"),
        *("--json", *options),
    )
    return cluster.processes[name]


def land(cluster, alice, computer, pad, died_at):
    landing = alice.reserve("kansai", pad, 5, 200, "JA01" + pad, 2)
    request_now(cluster, alice, landing)
    order = cluster.wait_rows(computer, 60, event="order", order="land", pad=pad)[0]
    print(f"{computer}: order {order['time'] - died_at} ms after the other one's death")
    assert order["time"] - died_at < 30000
    cluster.wait_rows(computer, event="final", op="landed", pad=pad)


def wait_for_naha(cluster, alice):
    """Two single slots make a flight, too."""
    take_off = alice.reserve("haneda", "A", 5, 100, "JA02", 1)
    alice.reserve("naha", "A", 101, 300, "JA02", 2)
    cluster.wait_rows("haneda", event="pad", aircraft="JA02")
    request_now(cluster, alice, take_off)
    cluster.wait_rows("haneda", event="warning", code="destination", cause="silent")
    assert not cluster.log_rows("haneda", op="clear")

    cluster.script("restart", "naha")
    cluster.wait_rows("haneda", event="order", order="depart")


def test_a_computer_dies():
    with start_cluster(4, engine="bft") as cluster:
        alice = signer.Signer(cluster, "alice", BFT)
        cluster.wait_rows("naha", event="readiness", code="ready")
        for port in "naha", "kansai":
            cluster.script("stop", port)

        # The port is silent, and this spare has the same settings as the others.
        start_computer(cluster, "workshop", "--standby", role="control")
        assert "gets no lease" in cluster.wait_rows("workshop", event="key")[0]["text"]

        first = start_computer(cluster, "first", "--standby")
        cluster.wait_rows("first", 60, event="readiness", code="ready")
        second = start_computer(cluster, "second", "--standby")
        start_computer(cluster, "spare")
        cluster.wait_rows("second", event="role", code="standby")
        cluster.wait_rows("spare", event="role", code="second")
        cluster.wait_rows("first", event="role", code="has_second")
        assert not cluster.log_rows("second", event="pad")

        # A computer with a new disk has begun with an abort for each pad.
        aborts = cluster.log_rows("first", event="order", order="abort")
        os.kill(first.pid, signal.SIGSTOP)
        try:
            land(cluster, alice, "second", "A", signer.now_ms())
        finally:
            os.kill(first.pid, signal.SIGCONT)
        cluster.wait_rows("first", event="role", code="leaves")
        wait_for_naha(cluster, alice)
        cluster.wait_rows("first", event="role", code="standby")
        assert cluster.log_rows("first", event="order") == aborts
        assert not cluster.log_rows("first", event="submitted")

        second.kill()
        land(cluster, alice, "first", "B", signer.now_ms())
        for name in "spare", "workshop":
            assert not cluster.log_rows(name, event="pad")
