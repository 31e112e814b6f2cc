"""tests/attack/test_duplicate_node.py -- two processes have the key of one member,
and each is in another half of the network.

This happens when a machine comes back that was replaced. The network is cut in
two, so each half has three of five members. Neither half may grant a slot,
because the genesis says that one member may lie.
"""

# test: ci

import shutil
import time

from cluster import BIN, Cluster

WAIT_S = 5


def peer_port(node):
    return int(node["request"].rsplit(":", 1)[1]) + 2


def set_peers(cluster, name, peers):
    """Let a node connect to these peers only, {name: port}, from its
    next start on."""
    cluster.set_conf(name, "discover = command")
    cluster.set_conf(
        name,
        'peer = "{}"'.format(
            " ".join(f"{peer}=tcp://127.0.0.1:{port}" for peer, port in peers.items())
        ),
    )


def make_twin(cluster, name):
    """Copy a node's files, with settings for other ports. Return the port at
    which the copy listens to other nodes."""
    first = cluster.free_ports(3)
    shutil.copytree(cluster.dir / f"data/{name}", cluster.dir / "data/twin")
    shutil.copy(cluster.dir / f"conf/{name}.conf", cluster.dir / "conf/twin.conf")
    cluster.set_conf("twin", f'data = "{cluster.dir}/data/twin"')
    for i, kind in enumerate(("request", "publish", "listen")):
        cluster.set_conf("twin", f'{kind} = "tcp://127.0.0.1:{first + i}"')
    return first + 2


def reserve(cluster, wallet, node, slot):
    return cluster.try_json(
        wallet,
        f"reserve --port naha --pad A --from {slot} --for 5m --node {node} --timeout {WAIT_S}s",
    )


def test_two_with_one_key():
    with Cluster(nodes=5, max_faulty=1) as cluster:
        cluster.wait_leader()
        names = [node["name"] for node in cluster.json["nodes"]]
        ports = {node["name"]: peer_port(node) for node in cluster.json["nodes"]}
        cluster.script("stop", *names)
        here, there = names[:3], names[3:]
        twin = make_twin(cluster, names[0])
        for name in here:
            set_peers(cluster, name, {n: ports[n] for n in here if n != name})
        for name in there:
            set_peers(cluster, name, {names[0]: twin, **{n: ports[n] for n in there if n != name}})
        set_peers(cluster, "twin", {n: ports[n] for n in there})
        cluster.script("restart", *names)
        cluster.start("twin", BIN / "perch-node", "--config", cluster.dir / "conf/twin.conf")
        slot = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3600))
        for wallet, node in (("alice", here[1]), ("bob", there[0])):
            code, row = reserve(cluster, wallet, node, slot)
            assert (code, row["result"]) == (3, "unknown"), f"{wallet}: {code} {row}"
        cluster.stop("twin")
        for name in names:
            set_peers(cluster, name, {n: ports[n] for n in names if n != name})
        cluster.script("restart", *names)
        cluster.wait_agreement()
        row = cluster.wallet("alice", "reserve --port haneda")
        assert row["status"] == "final", row
