"""tests/bench/genesis.py -- writes the keys and the genesis of a network for the
benchmarks.

Each node has three TCP ports. The landing ports are p0, p1 ..., with the pads a
to d and the controllers c0.key, c1.key ... Each wallet is an operator with a
large quota. Their keys are load.key, load.key.1, load.key.2 ... The other keys
are NODE.key, authority.key and evaluator.key.
"""

import dataclasses
import os
from pathlib import Path

from nacl.signing import SigningKey

NAMES = [
    "the_leader_node",
    "the_blue_sky",
    "white_noise",
    "yellow_submarine",
    "green_planet",
    "sixth_node",
    "seventh_node",
    "eighth_node",
    "ninth_node",
]
SOCKETS = ["request", "publish", "peer"]
PADS = "abcd"
LIMITS_MAX = {"reservations": 4194304, "ports": 16384, "operators": 16384}


@dataclasses.dataclass
class Network:
    nodes: int = 3
    wallets: int = 64
    ports: int = 20
    engine: str = "raft"
    max_faulty: int = 0
    limits: dict = None  # None: the genesis has no such section


def new_key(path):
    """Write a key file. Return the public key in hex."""
    pair = SigningKey.generate()
    public = pair.verify_key.encode().hex()
    fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
    with os.fdopen(fd, "w") as file:
        file.write(f"perch-key 1\npublic {public}\nseed {pair.encode().hex()}\n")
    return public


def public_key(path):
    return Path(path).read_text().split()[3]


def endpoints(first_port, node):
    """Return the addresses of the node with this number, by socket."""
    return {kind: f"tcp://127.0.0.1:{first_port + 3 * node + i}" for i, kind in enumerate(SOCKETS)}


def write(directory, first_port, network):
    """Write the files. Return the names of the nodes."""

    def key(file):
        return new_key(Path(directory, file))

    lines = [
        "perch",
        "    name = bench",
        "    time = 2026-01-01T00:00:00Z",
        "    observers = anyone",
        f"    max-faulty = {network.max_faulty}",
        "chains",
        f"    main = {network.engine}",
        "authority",
        "    city",
        f"        key = {key('authority.key')}",
        "observers",
        "    evaluator",
        f"        key = {key('evaluator.key')}",
    ]
    if network.limits:
        lines += ["limits", *(f"    {name} = {number}" for name, number in network.limits.items())]

    lines.append("nodes")
    for i, name in enumerate(NAMES[: network.nodes]):
        lines += [f"    {name}", f"        key = {key(name + '.key')}"]
        lines += [
            f'        {kind} = "{endpoint}"' for kind, endpoint in endpoints(first_port, i).items()
        ]

    lines.append("ports")
    for i in range(network.ports):
        lines += [
            f"    p{i}",
            f"        controller = {key(f'c{i}.key')}",
            f"        latitude = {34 + 0.04 * (i // 128):.2f}",
            f"        longitude = {135 + 0.04 * (i % 128):.2f}",
            "        pads",
            *(f"            {pad}" for pad in PADS),
        ]

    lines.append("operators")
    for i in range(network.wallets):
        public = key(f"load.key.{i}" if i > 0 else "load.key")
        lines += [f"    load{i}", f"        key = {public}", "        quota = 999999"]

    Path(directory, "genesis.zpl").write_text("\n".join(lines) + "\n")
    return NAMES[: network.nodes]
