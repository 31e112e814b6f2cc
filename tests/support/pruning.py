"""tests/support/pruning.py -- lets the nodes of a cluster delete old blocks."""

import concurrent.futures

import zmq

from pyclient import Link, identity_of, pack

LOG_BYTES = 64 << 20  # size of a log file; a node deletes only whole files


def keep_blocks(cluster, count):
    for node in cluster.json["nodes"]:
        cluster.set_conf(node["name"], f"keep-blocks = {count}")
        cluster.script("kill", node["name"])
        cluster.script("restart", node["name"])
    cluster.wait_leader()


def fill(cluster, size):
    """Fill blocks with refused operations, up to this many bytes in all. A
    node limits the bytes of each party, so several send them."""
    names = "alice", "bob", "haneda", "kansai", "naha", "authority"
    with concurrent.futures.ThreadPoolExecutor(len(names)) as pool:
        list(pool.map(lambda name: send(cluster, name, size // len(names)), names))


def send(cluster, name, size):
    party = identity_of(cluster, name)
    node = cluster.json["nodes"][0]
    link = Link(zmq.Context.instance(), party, node["request"], bytes.fromhex(node["key"]))
    reserve = (
        "op_reserve",
        {
            "port": "haneda",
            "pad": "A",
            "start": 1,
            "end": 2,
            "aircraft": "",
            "pair": 0,
            "movement": 0,
            "wait": 0,
            "tier": 0,
            "alternate_port": "",
            "alternate_pad": "",
            "commitment": bytes(32),
            "sealed": bytes(384),
        },
    )
    waiting = []
    while size > 0:
        tx = party.tx([reserve] * 64, mode=1)[2]
        size -= len(tx)
        waiting.append(link.send("submit", pack("submit", chain=0, tx=tx, wait=2)))
        if len(waiting) > 8:
            link.receive(waiting.pop(0))
    for request in waiting:
        link.receive(request)
    link.close()
