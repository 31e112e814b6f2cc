"""run/cluster/lookup.py -- finds the cluster that a command means, and asks its
nodes for their state."""

import json
import os
from pathlib import Path

from console import Failure, UsageError, show
from installation import BIN, LAUNCHER
from layout import MARK, OPERATORS, Cluster, dir_option, load
from options import Options
from processes import STOP_S, find, proc
from programs import Command, ask
from signals import attempts

LEADERLESS_ROLES = ("miner", "voter")  # those of pow and bft


def running_clusters() -> list[str]:
    """Return the directories of all clusters that run the programs in BIN, and
    that this user may change."""
    found: set[str] = set()
    for pid in filter(str.isdigit, os.listdir("/proc")):
        program, *arguments = proc(int(pid), "cmdline").split("\0")
        if program.startswith(f"{BIN}/perch-"):
            found.update(
                path.rpartition("/conf/")[0] for path in arguments if path.endswith(".conf")
            )
    return sorted(
        directory for directory in found if directory and os.access(f"{directory}/{MARK}", os.W_OK)
    )


def only_running_cluster() -> str:
    found = running_clusters()
    if not found:
        raise Failure(
            f"no cluster runs at the moment; start one with {LAUNCHER} up, or select a stopped "
            "cluster with --dir DIR"
        )
    if len(found) > 1:
        choices = " or".join(map(dir_option, found))
        raise UsageError(f"{len(found)} clusters are running; to select one, add{choices}")
    return found[0]


def no_cluster(directory: Path) -> Failure:
    return Failure(
        f"{directory} holds no cluster; start one with {LAUNCHER} up" + dir_option(directory)
    )


def find_directory(options: Options) -> Path:
    """Return --dir, or else the directory of the only cluster that runs."""
    directory = Path(os.path.realpath(options.dir or only_running_cluster()))
    if not (directory / MARK).is_file():
        raise no_cluster(directory)
    return directory


def open_cluster(directory: Path, options: Options) -> Cluster:
    if cluster := load(directory, options):
        return cluster
    raise no_cluster(directory)


def print_key(options: Options) -> int:
    """Print the key file of an operator or a port. The page of a demo runs this
    command, so it never prints the key of a node or of the authority."""
    cluster = open_cluster(find_directory(options), options)
    parties = (*OPERATORS, *cluster.ports)
    if options.words[0] not in parties:
        raise UsageError(f"the command key needs one of these names: {', '.join(parties)}")
    show(cluster.key(options.words[0]).read_text().rstrip())
    return 0


def publisher(cluster: Cluster, name: str = "") -> dict:
    """Return a node's entry in cluster.json. Without a name, take the last node
    that runs: the first one usually leads, and people kill the leader."""
    if name and name not in cluster.nodes:
        raise UsageError(
            f"the command publisher needs one of these nodes: {', '.join(cluster.nodes)}"
        )
    name = name or next((each for each in reversed(cluster.nodes) if find(cluster, each)), "")
    if not name:
        raise Failure(f"no node is running; start the nodes with {LAUNCHER} restart all")
    nodes = json.loads((cluster.dir / "cluster.json").read_bytes())["nodes"]
    return nodes[cluster.nodes.index(name)]


def print_publisher(options: Options) -> int:
    """Print the two arguments of the subscribers in schemas/observers."""
    node = publisher(open_cluster(find_directory(options), options), *options.words)
    show(f"{node['publish']} {node['curve']}")
    return 0


def observer(cluster: Cluster) -> Command:
    return [BIN / "perch-observer", "--config", cluster.conf("observer")]


def answering_nodes(cluster: Cluster) -> list[dict]:
    """Return the observer's report of each node that answers."""
    report = ask([*observer(cluster), "--status"])
    return [node for node in report.get("nodes", []) if node["up"]]


def find_leader(cluster: Cluster) -> str:
    """Return the name of the leader. Wait while there is none, or while an old
    one does not know yet that it was replaced."""
    for _ in attempts(STOP_S, pause=0.1):
        nodes = answering_nodes(cluster)
        if any(node["role"] in LEADERLESS_ROLES for node in nodes):
            raise UsageError(
                "this engine has no permanent leader; give the name of a node: "
                + " ".join(cluster.nodes)
            )
        leaders = [node["name"] for node in nodes if node["role"] == "leader"]
        if len(leaders) == 1:
            return leaders[0]
    raise Failure(f"the cluster has no leader; run {LAUNCHER} status to see why")
