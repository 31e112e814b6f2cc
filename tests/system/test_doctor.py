"""tests/system/test_doctor.py -- perch-node doctor reports each fault of a node, and
none for a healthy node.
"""

# test: ci

import os
import re
import shutil
import socket
from pathlib import Path

import pytest

import hosts
from cluster import BIN, DOUBLES, Cluster, needs, run, until

NAME = "white_noise"
SHIFT = {"LD_PRELOAD": DOUBLES / "libperch-shift.so", "PERCH_SHIFT_MS": "60000"}


def doctor(cluster, *more, env=()):
    code, out, err = run(
        BIN / "perch-node",
        "doctor",
        "--config",
        cluster.conf(NAME),
        *more,
        env={**os.environ, **dict(env)},
    )
    assert code == int("FAULT" in out) and not err, (code, out, err)
    return out


def finds(cluster, text, *more, env=()):
    """doctor must report exactly one fault, with this text."""
    out = doctor(cluster, *more, env=env)
    faults = [row for row in out.split("\n") if row.startswith("FAULT")]
    assert len(faults) == 1 and str(text) in faults[0], f"{text!r}: {out}"


def test_running():
    with Cluster(nodes=3, chaos=True) as cluster:
        until(lambda: "Nothing is wrong.\n" in doctor(cluster), 20, "a healthy node")
        finds(cluster, "% full, so the node refuses new transactions", "--disk-limit", 1)
        finds(cluster, "the clock of this machine is 60 s ahead", env=SHIFT)
        copy = cluster.base / "copy.zpl"
        with open(cluster.json["genesis"], "rb") as file, open(copy, "wb") as other:
            other.write(file.read()[:-1])  # without the last line end
        finds(cluster, f"has a genesis that differs from {copy}", "--genesis", copy)
        cluster.script("cut", NAME, "all")
        until(lambda: "receives nothing from it" in doctor(cluster), 20, "the cut")
        cluster.script("heal")
        until(lambda: "Nothing is wrong.\n" in doctor(cluster), 20, "the links")
        cluster.script("stop", "the_blue_sky")
        finds(cluster, "its machine is up, but no program listens at that address")


def test_stopped():
    with Cluster(nodes=3) as cluster:
        cluster.script("stop", NAME)
        cluster.wait_leader(but=NAME)
        assert "the node is not running: start it" in doctor(cluster), "it runs"
        key = cluster.dir / "keys" / f"{NAME}.key"
        data = cluster.dir / "data" / NAME
        finds(cluster, "none.zpl", "--genesis", cluster.dir / "none.zpl")
        key.chmod(0o644)
        finds(cluster, key)
        key.chmod(0o600)
        data.rename(f"{data}.lost")
        finds(cluster, "has no ledger")
        Path(f"{data}.lost").rename(data)
        finds(cluster, "cannot listen on tcp://192.0.2.1:7001", "--request", "tcp://192.0.2.1:7001")
        with socket.socket() as other:
            other.bind(("127.0.0.1", 0))
            other.listen()
            finds(cluster, "in use", "--listen", f"tcp://127.0.0.1:{other.getsockname()[1]}")
        cluster.script("restart", NAME)
        until(lambda: "Nothing is wrong.\n" in doctor(cluster), 20, "the restart")
        port = cluster.free_ports(3)
        finds(
            cluster,
            "the ledger has no node with this key",
            "--key",
            cluster.dir / "keys/bob.key",
            "--request",
            f"tcp://127.0.0.1:{port}",
            "--publish",
            f"tcp://127.0.0.1:{port + 1}",
            "--listen",
            f"tcp://127.0.0.1:{port + 2}",
        )
        names = [NAME, "the_leader_node", "the_blue_sky"]
        for name in names:
            cluster.script("stop", name)
            shutil.rmtree(cluster.dir / "data" / name)
        cluster.script("restart", "all")
        until(lambda: "were started without perch-node init" in doctor(cluster), 20, "the cause")


@pytest.fixture
def firewall():
    """Add an empty nftables chain, `ip t c`, to the test's namespace."""
    if hosts.is_inside():
        needs("nft", "install nftables")
        hosts.check("ip", "link", "set", "lo", "up")
        if run("nft", "add table ip t; add chain ip t c { type filter hook input priority 0; }")[0]:
            pytest.skip("this system allows no nftables in a namespace")


@pytest.mark.namespace
@pytest.mark.usefixtures("firewall")
@pytest.mark.separate
def test_large_packets():
    """If large packets do not arrive, everything that people look at names the
    cause. The nodes' own packets have 1280 bytes at most, which fit into the
    usual tunnels, so this one is narrower."""
    with Cluster(nodes=3) as cluster:
        until(lambda: "Nothing is wrong.\n" in doctor(cluster), 20, "a healthy node")
        ports = re.findall(
            r"peer = .*:(\d+)", (cluster.dir / "genesis.zpl").read_text(encoding="utf-8")
        )
        run("nft", f"add rule ip t c tcp dport {{ {', '.join(ports)} }} ip length > 700 drop")
        cluster.try_wallet("alice", "reserve --port haneda --timeout 1s")
        until(
            lambda: "packets of 1280 bytes are lost" in cluster.try_script("status")[2],
            20,
            "the status",
        )
        out = doctor(cluster)
        assert (
            "packets of 1280 bytes are lost on the way to the_blue_sky" in out
            and "firewall" not in out
        ), out
