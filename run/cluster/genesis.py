"""run/cluster/genesis.py -- makes a new cluster: keys, the genesis, the nodes'
data, and cluster.json, which describes the cluster to scripts."""

import hashlib
import json
import os
import re
import shutil
import time

from console import Failure
from installation import BIN
from layout import MARK, OPERATORS, Cluster, read, write
from options import Options
from programs import capture, json_object, run

FOLDERS = ("keys", "conf", "data", "wallets", "logs", "pids")


def make_key(cluster: Cluster, name: str) -> None:
    """Create a key unless it exists."""
    path = cluster.key(name)
    if not path.is_file():
        code, _ = capture([BIN / "perch-wallet", "key", "new", "--out", path])
        if code != 0:
            raise Failure(f"cannot create the key of {name}; see the error above")


def swap_lowest_key(cluster: Cluster) -> None:
    """Give the first node the lowest key. The engines order the nodes by their
    keys, so a leader that stops hands over to the first node."""
    first, lowest = cluster.nodes[0], min(cluster.nodes, key=lambda name: public_key(cluster, name))
    if lowest != first:
        spare = cluster.key(first).rename(cluster.key("spare"))
        cluster.key(lowest).rename(cluster.key(first))
        spare.rename(cluster.key(lowest))


def public_key(cluster: Cluster, name: str) -> str:
    """Return a public key, 64 hex digits."""
    for line in read(cluster.key(name)).splitlines():
        if line.startswith("public "):
            return line.removeprefix("public ").strip()
    raise Failure(
        f"{cluster.key(name)} is missing or contains no key; restore the file, or use another --dir"
    )


def curve_key(cluster: Cluster, name: str) -> str:
    """Return the CURVE key that is derived from a public key."""
    _, output = capture([BIN / "perch-wallet", "key", "show", "--key", cluster.key(name), "--json"])
    if curve := json_object(output).get("curve"):
        return curve
    raise Failure(f"cannot read the key of {name}; see the error above")


def newest_protocol() -> int:
    """Return the newest protocol version that the programs support."""
    _, output = capture([BIN / "perch-wallet", "--version"])
    return max(map(int, re.findall(r"^protocol version (\d+)", output, re.M)))


def first_protocol(cluster: Cluster) -> int:
    """Return the protocol version in the genesis of an existing cluster."""
    found = re.search(r"protocol-version = (\d+)", read(cluster.genesis))
    return int(found[1]) if found else 1


def address(port: int) -> str:
    return f"tcp://127.0.0.1:{port}"


def chains(cluster: Cluster) -> dict[str, str]:
    """Return the first engine of each chain."""
    if cluster.engine == "compare":
        return {"main": "raft", "side": "pow"}
    return {"main": cluster.engine}


def zpl(tree: dict, depth: int = 0) -> list[str]:
    """Return the lines of nested sections in the genesis' format."""
    lines = []
    for name, value in tree.items():
        if isinstance(value, dict):
            lines += ["    " * depth + name, *zpl(value, depth + 1)]
        else:
            lines.append("    " * depth + f"{name} = {value}")
    return lines


def genesis(cluster: Cluster, options: Options) -> dict:
    """Return the sections of the genesis."""
    protocol = options.protocol or newest_protocol()
    # People move the airports of a trial network to their own fields, and a port
    # whose pads have positions cannot move.
    has_positions = cluster.islands and protocol >= 3

    def key(name: str) -> dict:
        return {"key": public_key(cluster, name)}

    def node(name: str) -> dict:
        request, publish, peer = (f'"{address(port)}"' for port in cluster.node_ports(name))
        return {**key(name), "request": request, "publish": publish, "peer": peer}

    def port(name: str) -> dict:
        site = cluster.ports[name]
        return {
            "controller": public_key(cluster, name),
            "latitude": site.latitude,
            "longitude": site.longitude,
            **({"duration": "3m"} if cluster.islands else {}),
            "pads": {pad: site.position(pad) if has_positions else {} for pad in site.pads},
        }

    mining = {"pow": {"interval": options.interval, "bits": options.bits or "1e010000"}}
    return {
        "perch": {
            "name": "islands" if cluster.islands else "demo",
            "time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
            "observers": "anyone",
            "protocol-version": protocol,
            "max-faulty": options.max_faulty or 0,
        },
        "chains": chains(cluster),
        **(mining if "pow" in chains(cluster).values() else {}),
        "authority": {"authority": key("authority")},
        "nodes": {name: node(name) for name in cluster.nodes},
        "ports": {name: port(name) for name in cluster.ports},
        "operators": {
            "alice": {**key("alice"), "quota": 100000},
            "bob": {**key("bob"), "quota": 100000, "tier": 3},
        },
        "observers": {"evaluator": key("evaluator")},
    }


def description(cluster: Cluster) -> dict:
    """Return the content of cluster.json."""

    def node(name: str) -> dict:
        request, publish, _ = map(address, cluster.node_ports(name))
        return {
            "name": name,
            "key": public_key(cluster, name),
            "request": request,
            "publish": publish,
            "curve": curve_key(cluster, name),
        }

    network = hashlib.blake2b(cluster.genesis.read_bytes(), digest_size=32)
    return {
        "network": network.hexdigest(),
        "engine": chains(cluster)["main"],
        "nodes": [node(name) for name in cluster.nodes],
        "evaluator": {
            "key": public_key(cluster, "evaluator"),
            "request": address(cluster.evaluator_port),
        },
        "ports": [
            {"name": name, "pads": port.pads, "controller": public_key(cluster, name)}
            for name, port in cluster.ports.items()
        ],
        "wallets": OPERATORS,
        "genesis": str(cluster.genesis),
    }


def describe(cluster: Cluster) -> None:
    """Write cluster.json if it is missing or damaged, or has been moved."""
    path = cluster.dir / "cluster.json"
    if json_object(read(path)).get("genesis") != str(cluster.genesis):
        write(path, json.dumps(description(cluster), indent=1, ensure_ascii=False))


def make_room(cluster: Cluster) -> None:
    """Remove the data of a cluster whose making was interrupted: it has all its
    folders, but has never run. Fail if a new cluster would overwrite anything
    else."""
    is_begun = os.path.lexists(cluster.genesis)
    found = [
        cluster.dir / name
        for name in ("conf", "wallets", "logs")
        if cluster.has_folder(name) and os.listdir(cluster.dir / name)
    ]
    if os.path.lexists(cluster.dir / "relay"):
        found.append(cluster.dir / "relay")
    if is_begun and not all(map(cluster.has_folder, FOLDERS)):
        found.append(cluster.genesis)
    if found:
        raise Failure(
            f"a new cluster would overwrite {found[0]}, and the directory has no file {MARK} that "
            "marks it as a cluster; use another --dir"
        )

    if is_begun:
        for data in filter(os.path.isdir, map(cluster.data, cluster.nodes)):
            shutil.rmtree(data)


def make_cluster(cluster: Cluster, options: Options) -> None:
    """Write the keys, the genesis and the nodes' data of a new cluster."""
    make_room(cluster)
    for folder in FOLDERS:
        (cluster.dir / folder).mkdir(exist_ok=True)
    (cluster.dir / "keys").chmod(0o700)
    for name in (*cluster.nodes, "evaluator", *OPERATORS, "authority", *cluster.ports):
        make_key(cluster, name)
    if options.command == "demo":
        swap_lowest_key(cluster)

    write(
        cluster.genesis,
        "#   The network of this cluster; its hash is the network id.",
        *zpl(genesis(cluster, options)),
    )
    for name in cluster.nodes:
        if not run(
            [
                BIN / "perch-node",
                "init",
                "--genesis",
                cluster.genesis,
                "--key",
                cluster.key(name),
                "--data",
                cluster.data(name),
            ]
        ):
            raise Failure(f"perch-node init failed for {name}; see the error above")

    # A description of an earlier cluster in this directory must not stay.
    (cluster.dir / "cluster.json").unlink(missing_ok=True)
    cluster.mark()
