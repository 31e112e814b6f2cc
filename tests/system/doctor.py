#!/usr/bin/env python3
"""tests/system/doctor.py -- perch-node doctor reports each fault of a node, and
none for a healthy node.
"""
import os
import re
import shutil
import socket
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, skip, until  # noqa: E402

NAME = "white_noise"
SHIFT = {"LD_PRELOAD": os.path.join(BIN, "libperch-shift.so"),
         "PERCH_SHIFT_MS": "60000"}


def doctor(c, *more, env=()):
    code, out, err = run(
        os.path.join(BIN, "perch-node"), "doctor", "--config",
        c.conf(NAME), *more, env={**os.environ, **dict(env)})
    expect(code == int("FAULT" in out) and not err, (code, out, err))
    return out


def finds(c, text, *more, env=()):
    """doctor must report exactly one fault, with this text."""
    out = doctor(c, *more, env=env)
    faults = [row for row in out.split("\n") if row.startswith("FAULT")]
    expect(len(faults) == 1 and text in faults[0], "%r: %s" % (text, out))


def running():
    with Cluster(nodes=3, chaos=True) as c:
        until(lambda: "Nothing is wrong.\n" in doctor(c), 20, "a healthy node")
        finds(c, "% full, so nothing new is taken", "--disk-limit", 1)
        finds(c, "the clock of this machine is 60 s ahead", env=SHIFT)
        copy = c.base + "/copy.zpl"
        with open(c.json["genesis"], "rb") as file, open(copy, "wb") as other:
            other.write(file.read()[:-1])  # without the last line end
        finds(c, "has another genesis than " + copy, "--genesis", copy)
        c.script("cut", NAME, "all")
        until(lambda: "nothing comes from it" in doctor(c), 20, "the cut")
        c.script("heal")
        until(lambda: "Nothing is wrong.\n" in doctor(c), 20, "the links")
        c.script("stop", "the_blue_sky")
        finds(c, "its machine is up, but nobody listens there")


def stopped():
    with Cluster(nodes=3) as c:
        c.script("stop", NAME)
        c.wait_leader(but=NAME)
        expect("the node does not run: start it" in doctor(c), "it runs")
        key = os.path.join(c.dir, "keys", NAME + ".key")
        data = os.path.join(c.dir, "data", NAME)
        finds(c, "none.zpl", "--genesis", c.dir + "/none.zpl")
        os.chmod(key, 0o644)
        finds(c, key)
        os.chmod(key, 0o600)
        os.rename(data, data + ".lost")
        finds(c, "has no ledger")
        os.rename(data + ".lost", data)
        finds(c, "cannot listen on tcp://192.0.2.1:7001", "--request",
              "tcp://192.0.2.1:7001")
        with socket.socket() as other:
            other.bind(("127.0.0.1", 0))
            other.listen()
            finds(c, "in use", "--listen",
                  "tcp://127.0.0.1:%d" % other.getsockname()[1])
        c.script("restart", NAME)
        until(lambda: "Nothing is wrong.\n" in doctor(c), 20, "the restart")
        port = c.free_ports(3)
        finds(c, "the ledger has no node with this key", "--key",
              os.path.join(c.dir, "keys", "bob.key"),
              "--request", "tcp://127.0.0.1:%d" % port,
              "--publish", "tcp://127.0.0.1:%d" % (port + 1),
              "--listen", "tcp://127.0.0.1:%d" % (port + 2))
        names = [NAME, "the_leader_node", "the_blue_sky"]
        for name in names:
            c.script("stop", name)
            shutil.rmtree(os.path.join(c.dir, "data", name))
        c.script("restart", "all")
        until(lambda: "were started without perch-node init" in doctor(c),
              20, "the cause")


def large_packets():
    """Run tunnel() in a network namespace, if the kernel allows us to make
    one."""
    inside = ["unshare", "-Urn", "sh", "-c", "ip link set lo up && "
              "nft add table ip t && nft add chain ip t c "
              "'{ type filter hook input priority 0; }' && exec \"$@\"", "-"]
    if run(*inside, "true")[0]:
        skip("there is no nft, or this system allows no network namespace")
    code, out, err = run(*inside, sys.executable, os.path.abspath(__file__),
                         "tunnel", seconds=120)
    expect(code == 0, out + err)


def tunnel():
    """If large packets do not arrive, everything that people look at names the
    cause. The nodes' own packets have 1280 bytes at most, which fit into the
    usual tunnels, so this one is narrower."""
    with Cluster(nodes=3) as c:
        until(lambda: "Nothing is wrong.\n" in doctor(c), 20, "a healthy node")
        with open(os.path.join(c.dir, "genesis.zpl"), encoding="utf-8") as file:
            ports = re.findall(r"peer = .*:(\d+)", file.read())
        run("nft", "add rule ip t c tcp dport { %s } ip length > 700 drop" %
            ", ".join(ports))
        c.try_wallet("alice", "reserve", "--port", "haneda", "--timeout", "1s")
        until(lambda: "packets of 1280 bytes vanish" in
              c.try_script("status")[2], 20, "the status")
        out = doctor(c)
        expect("packets of 1280 bytes vanish on the way to the_blue_sky" in out
               and "firewall" not in out, out)


if __name__ == "__main__":
    if sys.argv[1:] == ["tunnel"]:
        main(tunnel)
    else:
        main(running, stopped, apart=[large_packets])
