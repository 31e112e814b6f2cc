"""tests/support/controllers.py -- a cluster with port controllers, and steps of a flight."""

from shlex import split

from cluster import BIN, Cluster, run, until
from pyclient import now_ms

SPEED = 30  # a flight takes 20 s, a landing 1 s, a stay 2 s
CLEARED, OCCUPIED = "cleared", "occupied"


def start_cluster(nodes=3, **options):
    return Cluster(nodes=nodes, controllers="sim", speed=SPEED, **options)


def history(cluster, reservation):
    return [r["to"] for r in cluster.wallet_rows("alice", "history", reservation.hex())]


def wait_state(cluster, reservation, state, seconds=30):
    until(
        lambda: state in history(cluster, reservation),
        seconds,
        f"{state} of {history(cluster, reservation)}",
    )


def fault(cluster, port, pads, name, how_long, world="world"):
    code, _, err = run(
        BIN / "perch-controller",
        *split(f"--port {port} --driver sim"),
        "--sim-world",
        cluster.dir / world,
        "--pads",
        pads,
        "--fault",
        name,
        "--for",
        how_long,
    )
    assert code == 0, err


def wait_ready(cluster, *ports):
    for port in ports or ("haneda", "kansai", "naha"):
        cluster.wait_rows(port, event="synced", synced=True)


def clear_by_hand(port, reservation, leaving=""):
    """Answer a first request in the controller's place, as soon as its window has begun.
    `leaving` is the aircraft of a take-off."""
    fields = {"movement": 1, "pad_state": 2} if leaving else {"movement": 2, "pad_state": 1}
    fields |= {"reservation": reservation, "nonce": 1, "on_pad": leaving}

    def is_cleared():
        times = {"until": now_ms() + 60000, "measured": now_ms()}
        return port.do("op_clear", **fields, **times)[0] == "granted"

    until(is_cleared, 30, "the clearance")


def request_now(cluster, alice, reservation):
    """Request a clearance, which the contract must accept."""
    assert alice.request(reservation) == "granted", "asked"
