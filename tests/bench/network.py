"""tests/bench/network.py -- runs a network of `perch-wallet new-network` in a cluster
of the tests, and measures it under load.

    with network.running() as cluster:
        result = network.load(cluster, 3, "--flight", 64)

The names are those that perch-load and perch-fill expect. The ports are p0, p1 ...
with the pads a to d. The operators' keys are load.key, load.key.1, load.key.2 ...
"""

import contextlib
import json
import re
import shutil
import signal
import subprocess
import sys
import time

from cluster import BIN
from machine import Meter, memory_mb, output, program, until
from networks import BareCluster
from pyclient import h

PADS = "abcd"
LIMITS_MAX = "limits\n    reservations = 4194304\n    ports = 16384\n    operators = 16384\n"
NODES_MS = 16  # each way, between distant nodes
QUIET = 0.05  # share of a CPU that idle nodes may use

# ---- files ----


def key_file(cluster, name):
    return cluster.dir / "keys" / f"{name}.key"


def address(cluster, name, kind="request", host="127.0.0.1"):
    """Return HOST:PORT of a node or of the evaluator."""
    first = cluster.first_port + 3 * [*cluster.json["nodes"], "evaluator"].index(name)
    return f"{host}:{first + ('request', 'publish', 'peer').index(kind)}"


def new_network(cluster, limits):
    """Make the genesis and the keys of the network in cluster.json."""
    facts, made = cluster.json, cluster.base / "made"
    ports = [f"p{i}" for i in range(facts["ports"])]
    wallets = [f"load{i}" for i in range(facts["wallets"])]
    parties = [
        "network bench observers=anyone",
        "authority authority",
        f"evaluator evaluator {address(cluster, 'evaluator')}",
        *(f"node {name} {address(cluster, name)}" for name in facts["nodes"]),
        *(f"operator {name} quota=999999 on=wallets" for name in wallets),
    ]
    for i, name in enumerate(ports):
        place = f"{34 + 0.04 * (i // 128):.2f},{135 + 0.04 * (i % 128):.2f}"
        parties.append(f"port {name} pads={','.join(PADS)} driver=sim at={place}")
    (cluster.base / "list").write_text("\n".join(parties) + "\n")
    output(cluster.programs / "perch-wallet", "new-network", cluster.base / "list", "--out", made)

    for name in "authority", "evaluator", *facts["nodes"], *ports:
        shutil.move(next(made.glob(f"{name}/*.key")), key_file(cluster, name))
    for i, name in enumerate(wallets):
        shutil.move(made / f"wallets/{name}.key", key_file(cluster, name))
        (cluster.dir / "keys" / (f"load.key.{i}" if i else "load.key")).symlink_to(f"{name}.key")

    # perch-history needs a genesis that is older than its blocks.
    text = re.sub(" time = .*", " time = 2026-01-01T00:00:00Z", (made / "genesis.zpl").read_text())
    facts["genesis"].write_text(text + limits)
    facts["engine"] = re.search(r" main = (\w+)", text)[1]
    facts["network"] = h(facts["genesis"].read_bytes()).hex()
    cluster.conf("observer").write_text(f'genesis = "{facts["genesis"]}"\n')
    shutil.rmtree(made)


def write_conf(cluster, name, *settings):
    """Write the settings of a node or of the evaluator."""
    data = cluster.dir / "data" / name
    files = {"genesis": cluster.json["genesis"], "key": key_file(cluster, name), "data": data}
    lines = [*(f'{option} = "{path}"' for option, path in files.items()), *settings]
    cluster.conf(name).write_text("\n".join(lines) + "\n")


# ---- processes ----


def command(cluster, name, *words):
    return [program(name, cluster.programs), *map(str, words), "--genesis", cluster.json["genesis"]]


def start_node(cluster, name):
    cluster.start(name, cluster.programs / "perch-node", "--config", cluster.conf(name))


def start_relay(cluster, name, delay_ms, links):
    """Forward each address of `links` to its value, with a delay in each direction.
    The relay does not delay TCP's own handshake."""
    folder = cluster.dir / name
    folder.mkdir()
    (folder / "links").write_text("".join(f"one other {a} {b}\n" for a, b in links.items()))
    (folder / "rules").write_text(f"1\ndelay one other {delay_ms}\n")
    cluster.start(name, program("perch-relay"), folder)


def delay_peers(cluster, delay_ms):
    links = {}
    for i, name in enumerate(cluster.json["nodes"]):
        others = [other for other in cluster.json["nodes"] if other != name]
        fronts = {other: address(cluster, other, "peer", f"127.77.{i}.1") for other in others}
        links |= {fronts[other]: address(cluster, other, "peer") for other in others}
        peers = " ".join(f"{other}=tcp://{fronts[other]}" for other in others)
        cluster.set_conf(name, "discover = command")
        cluster.set_conf(name, f'peer = "{peers}"')
    start_relay(cluster, "peers", delay_ms, links)


@contextlib.contextmanager
def running(
    programs=BIN,
    nodes=4,
    wallets=64,
    ports=20,
    limits="",
    settings=(),
    peers_ms=0,
    log_mb=0,
    blocks=0,
    directory=None,
):
    """Yield a cluster whose nodes are up. new-network chooses the engine: bft from
    four nodes on, and else raft. `settings` are lines for each node.
    `peers_ms` delays the messages between nodes. With `log_mb`, a single node
    begins with so long a log, or with `blocks`, with so many valid blocks."""
    with BareCluster(programs, directory) as cluster:
        cluster.json = {
            "genesis": cluster.dir / "keys/genesis.zpl",  # perch-fill takes one folder
            "nodes": [f"node{i}" for i in range(nodes)],
            "wallets": wallets,
            "ports": ports,
            "next_window": 0,  # the first window that no load has reserved
        }
        new_network(cluster, limits)
        for name in cluster.json["nodes"]:
            write_conf(cluster, name, *settings)
            if log_mb or blocks:
                files = "--key", key_file(cluster, name), "--data", cluster.dir / "data" / name
                files += "--operator", key_file(cluster, "load0")
                files += "--other", key_file(cluster, "load1"), "--genesis", cluster.json["genesis"]
                size = ("--mb", log_mb) if log_mb else ("--blocks", blocks)
                output(program("perch-history"), *files, *size)
            else:
                cluster.run_node(name, "init")
        if peers_ms:
            delay_peers(cluster, peers_ms)
        for name in cluster.json["nodes"]:
            start_node(cluster, name)
        leader(cluster)
        yield cluster


def start_evaluator(cluster):
    """Return the value of its clients' option --evaluator."""
    endpoint = "tcp://" + address(cluster, "evaluator")
    write_conf(cluster, "evaluator", f'request = "{endpoint}"')
    conf = cluster.conf("evaluator")
    cluster.start("evaluator", cluster.programs / "perch-evaluator", "--config", conf)
    return f"{cluster.public_key('evaluator')}@{endpoint}"


def check_alive(cluster):
    """End the benchmark with the last lines of a process that has ended."""
    for name, process in list(cluster.processes.items()):  # a thread may start more
        if (code := process.poll()) is not None:
            sys.exit(f"run/bench.sh: {name} has ended with {code}:\n{cluster.log(name)[-2000:]}")


def leader(cluster):
    """Wait until all nodes are up. Return the leader; with bft, the first node."""

    def find():
        check_alive(cluster)
        roles = {node["name"]: node["role"] for node in cluster.status()["nodes"] if node["up"]}
        found = [name for name in roles if roles[name] == "leader"]
        if cluster.json["engine"] == "bft":
            found = list(roles)[:1]
        return roles.keys() >= set(cluster.json["nodes"]) and len(found) == 1 and found[0]

    return until(find, "a leader, and every node up")


def follower(cluster):
    return min(set(cluster.json["nodes"]) - {leader(cluster)})


def final_height(cluster, name):
    def chains():
        check_alive(cluster)
        return [c for n in cluster.status()["nodes"] if n["name"] == name for c in n["chains"]]

    return until(chains, name + " answers")[0]["final_height"]


# ---- measuring ----


def settle(cluster):
    """Wait until the nodes have finished their work in the background, which would
    slow down the next measurement."""

    def is_quiet():
        meter = Meter({"all": [process.pid for process in cluster.processes.values()]})
        time.sleep(0.5)
        meter.stop()
        return meter.used["all"] <= QUIET * (meter.end - meter.begin)

    until(is_quiet, "idle nodes")


def resident_mb(cluster):
    """Return the memory of the largest node, when all are idle."""
    settle(cluster)
    return max(memory_mb(cluster.processes[name].pid, "VmRSS") for name in cluster.json["nodes"])


def fill(cluster, *options, ports=None):
    """Run perch-fill. `ports`: register ports until there are so many."""
    facts = cluster.json
    first, facts["ports"] = facts["ports"], ports or facts["ports"]
    sizes = "--wallets", facts["wallets"], "--first-port", first, "--ports", facts["ports"]
    keys = cluster.dir / "keys"
    output(program("perch-fill", cluster.programs), "--network", keys, *sizes, *options)


def load(cluster, seconds, *options, meanwhile=None):
    """Run perch-load. Return its result, with the fields of Meter.costs. `per_second`
    counts all answers, also refusals.

    Each load reserves other windows than those before it, and asks the leader.
    If there is a function `meanwhile`, the load ends when it returns."""
    facts, leading = cluster.json, leader(cluster)
    words = command(cluster, "perch-load", "--key", key_file(cluster, "load"), *options)
    words += f"--seconds={seconds}", f"--node={leading}"
    words += f"--ports={facts['ports']}", f"--seed={facts['next_window']}"
    nodes = {name: [cluster.processes[name].pid] for name in facts["nodes"]}
    with subprocess.Popen(
        words, text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE
    ) as process:
        try:
            line = process.stderr.readline()
            if "measuring" not in line:
                sys.exit("run/bench.sh: " + line)
            meter = Meter({**nodes, "client": [process.pid]})
            if meanwhile:
                meanwhile()
                process.send_signal(signal.SIGUSR1)
            result = json.loads(process.stdout.readline() or sys.exit(process.stderr.read()))
            meter.stop()
        finally:
            process.kill()

    # The first window of a load depends on the clock, so leave an hour free.
    gap = 60 * facts["ports"] * len(PADS) + 10000
    facts["next_window"] += result["ops_granted"] + result["ops_refused"] + gap
    count = max(1, result["sent"] - result["lost"])
    del result["name"]
    return {
        **result,
        **meter.costs(count),
        "conflicts": "--conflicts" in options,
        "per_second": count / result["seconds"],
    }
