"""tests/system/test_ipv6.py -- networks whose machines have only IPv6, or different
families, survive the leader's death. Limits count networks of addresses.
"""

# test: ci

import json
import re
import sys
from shlex import split

import pytest

import hosts
from cluster import TIMEOUT_FACTOR, until

NODES = "blue", "white", "sky"
CONFIG = "--config", "perch.conf"
GENESIS = """perch
    name = islands
    time = 2026-01-01T00:00:00Z
authority
    city
        key = {authority}
ports
    haneda
        controller = {tower}
        pads
            A
observers
    chart
        key = {chart}
"""
NODE = """    {name}
        key = {key}
        request = "tcp://{host}:7001"
        publish = "tcp://{host}:7002"
        peer = "tcp://{host}:7003"
"""


pytestmark = pytest.mark.namespace


def new_key(host, name="own.key"):
    code, out, err = host.run("perch-wallet", "key", "new", "--out", name, "--json")
    assert code == 0, err
    return json.loads(out)["key"]


class Network:
    """Nodes, the evaluator on the machine `chart`, and a wallet on each other
    machine. `places` has the hosts of the servers' endpoints."""

    def __init__(self, link, places, listen="*"):
        self.hosts = link.hosts
        self.nodes = [name for name in NODES if name in places]
        self.desks = [host for name, host in link.hosts.items() if name not in places]
        self.reservations = []
        keys = {name: new_key(host) for name, host in link.hosts.items()}
        chart = self.hosts["chart"]

        genesis = GENESIS.format(
            authority=new_key(chart, "authority.key"),
            tower=new_key(chart, "tower.key"),
            chart=keys["chart"],
        )
        genesis += "nodes\n" + "".join(
            NODE.format(name=name, key=keys[name], host=places[name]) for name in self.nodes
        )
        genesis += "operators\n" + "".join(
            f"    {desk.name}\n        key = {keys[desk.name]}\n" for desk in self.desks
        )
        for host in self.hosts.values():
            host.write("genesis.zpl", genesis)
            host.write("perch.conf", "genesis = genesis.zpl\nkey = own.key\n")

        self.evaluator = f"{keys['chart']}@tcp://{places['chart']}:7100"
        for name in self.nodes:
            code, _, err = self.hosts[name].run("perch-node", "init", *CONFIG, "--data", "data")
            assert code == 0, err
            self.start(name)
        chart.start(
            "perch-evaluator", *CONFIG, "--data", "data", "--request", f"tcp://{listen}:7100"
        )

    def start(self, name):
        self.hosts[name].start("perch-node", *CONFIG, "--data", "data")

    def doctor(self, name):
        return self.hosts[name].run("perch-node", "doctor", *CONFIG, "--data", "data")[1]

    def leader(self, desk, count):
        """Return the leader if `count` nodes answer the observer, or None."""
        out = desk.run("perch-observer", "--status", "--json", *CONFIG)[1]
        up = [node for node in json.loads(out)["nodes"] if node["up"]]
        found = [node["name"] for node in up if node["role"] == "leader"]
        return found[0] if len(found) == 1 and len(up) == count else None

    def wallet(self, desk, *words):
        code, out, err = desk.run(
            "perch-wallet",
            *words,
            *CONFIG,
            *split(f"--json --timeout {20 * TIMEOUT_FACTOR}s --evaluator {self.evaluator}"),
        )
        assert code == 0, f"{words} on {desk.name}: {out}{err}"
        return out

    def reserve(self, desk):
        """Reserve, and wait until the evaluator has all reservations."""
        row = json.loads(
            self.wallet(
                desk,
                "reserve",
                *split("--port haneda --pad A"),
                "--from",
                f"+{1 + len(self.reservations)}h",
            )
        )
        assert row["status"] == "final", row
        self.reservations.append(row["receipts"][0]["reservation"])

        def has_all():
            out = self.wallet(desk, "inquire", "haneda", "--for", "12h")
            return all(one in out for one in self.reservations)

        until(has_all, 20, "the evaluator follows")

    def wait_observer(self, desk):
        until(
            lambda: self.reservations[-1] in desk.log("perch-observer"), 20, "the observer follows"
        )

    def survive(self):
        """Kill the leader, and start it again."""
        first = self.desks[0]
        leader = until(lambda: self.leader(first, 3), 30, "a leader")
        for desk in self.desks:
            self.reserve(desk)
        first.start("perch-observer", "--json", "--from", "1", *CONFIG)
        self.wait_observer(first)

        self.hosts[leader].kill("perch-node")
        for desk in self.desks:
            self.reserve(desk)
            until(lambda: self.leader(desk, 2), 30, "another leader")
        self.wait_observer(first)

        self.start(leader)
        for name in self.nodes:
            until(
                lambda: "Nothing is wrong.\n" in self.doctor(name),
                30,
                f"the doctor of {name} finds no fault",
            )


def test_only_ipv6():
    with hosts.Link() as link:
        for i, name in enumerate([*NODES, "chart", "desk"]):
            link.add(name, f"2001:db8::{i + 1}/64")
        link.add_name("sky.test", "2001:db8::3")
        network = Network(
            link,
            {
                "blue": "[2001:db8::1]",
                "white": "[2001:DB8:0:0::2]",
                "sky": "sky.test",
                "chart": "[2001:db8::4]",
            },
            "[2001:db8::4]",
        )
        network.survive()
        blue, desk = link.hosts["blue"], link.hosts["desk"]
        assert "reached white at tcp://[2001:db8::2]:7003" in blue.log("perch-node"), (
            "the log has an address to paste"
        )

        new_key(desk, "stranger.key")
        desk.run("perch-observer", "--status", "--genesis", "genesis.zpl", "--key", "stranger.key")
        until(
            lambda: "2001:db8::5 is refused: its key" in blue.log("perch-node"),
            20,
            "the log names the stranger",
        )


def test_mixed():
    """Each server has a name with both kinds of address. But sky has no IPv6, and
    such packets for it vanish. The evaluator listens on IPv4 only. One wallet
    has no IPv6."""
    with hosts.Link() as link:
        for i, name in enumerate([*NODES, "chart", "desk", "old"], 1):
            v4, v6 = f"192.0.2.{i}", f"2001:db8::{i}"
            link.add_name(name + ".test", v6, v4)
            host = link.add(name, v4 + "/24", *[v6 + "/64"] * (name not in ("sky", "old")))
            host.shell("cd /proc/sys/net/ipv6; echo 1 > bindv6only")
            if name in ("sky", "old"):
                host.shell("echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6")
            else:
                host.shell("ip neighbour add 2001:db8::3 dev eth0 lladdr 02:00:00:00:00:99")
        network = Network(link, {name: name + ".test" for name in (*NODES, "chart")}, "0.0.0.0")
        network.survive()
        assert "reached sky at tcp://192.0.2.3:7003" in link.hosts["blue"].log("perch-node"), (
            "blue uses IPv4 for sky"
        )


def test_a_gap():
    """White has only IPv6 and sky only IPv4. Both say why they lack the other."""
    with hosts.Link() as link:
        link.add("blue", "192.0.2.1/24", "2001:db8::1/64")
        link.add_name("blue.test", "192.0.2.1", "2001:db8::1")
        link.add("white", "2001:db8::2/64")
        link.add("sky", "192.0.2.3/24")
        link.add("chart", "192.0.2.4/24", "2001:db8::4/64")
        link.add_name("chart.test", "192.0.2.4", "2001:db8::4")
        desk = link.add("desk", "2001:db8::5/64")
        network = Network(
            link,
            {
                "blue": "blue.test",
                "white": "[2001:db8::2]",
                "sky": "192.0.2.3",
                "chart": "chart.test",
            },
        )
        for name, other, family in ("white", "sky", 4), ("sky", "white", 6):
            cause = f"it has only IPv{family}, and this machine has no"
            until(
                lambda: re.search(f"FAULT +{other} .*{cause}", network.doctor(name)),
                20,
                "the doctor",
            )
            until(
                lambda: f"cannot reach {other}: {cause}" in link.hosts[name].log("perch-node"),
                20,
                "the log",
            )
        out = desk.run("perch-observer", "--status", *CONFIG)
        assert "it has only IPv4" in out[1] + out[2], out


# Connect to blue without end, each time from another address. If a slow node's
# backlog is full, TCP would retry after 1 s, and stay below the node's limit.
FLOOD = """
import itertools, socket, struct, sys
for i in itertools.count(1):
    with socket.socket(socket.AF_INET6) as one:
        one.setsockopt(socket.SOL_IP, 15, 1)  # IP_FREEBIND
        one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER,
                       struct.pack("ii", 1, 0))
        one.bind((sys.argv[1] % (i % 65535 + 1), 0))
        one.settimeout(0.1)
        one.connect_ex(("2001:db8::1", 7001))
"""
# Fail unless libzmq greets five connections from an address, in small packets.
GREETED = """
import socket, sys
for i in range(5):
    with socket.socket(socket.AF_INET6) as one:
        one.setsockopt(socket.SOL_IP, 15, 1)
        one.bind((sys.argv[1], 0))
        one.connect(("2001:db8::1", 7001))
        assert one.recv(1)
        assert one.getsockopt(socket.SOL_TCP, socket.TCP_MAXSEG) <= 1280 - 60
"""


def test_limits():
    """A stranger uses each address once, from a /64 and then from a /48."""
    with hosts.Link() as link:
        blue = link.add("blue", "2001:db8::1/64")
        link.add("chart", "2001:db8::4/64")
        desk = link.add("desk", "2001:db8::5/64")
        blue.shell("ip route add 2001:db8:8::/45 via 2001:db8::5")
        desk.shell("ip route add local 2001:db8:8::/45 dev lo")
        network = Network(link, {"blue": "[2001:db8::1]", "chart": "[2001:db8::4]"})
        until(lambda: network.leader(desk, 1), 30, "a leader")

        for flood, neighbour in (
            ("2001:db8:a:1::%x", "2001:db8:a:2::1"),
            ("2001:db8:b:%x::1", "2001:db8:c::1"),
        ):
            desk.start(sys.executable, "-c", FLOOD, flood)
            refused = flood[:11] + r"\S+ is refused by the rate limit: it, or its IPv6 network"
            until(
                lambda: re.search(refused, blue.log("perch-node")),
                30,
                f"the addresses {flood} share a limit",
            )
            hosts.check(*desk.enter, sys.executable, "-c", GREETED, neighbour)
            network.reserve(desk)
            desk.kill(*desk.processes)
