"""run/cluster/links.py -- cuts, delays and heals the links between nodes.

With --chaos, a node connects to each other node at an address that only this
pair uses. perch-relay (relay.c) listens there and forwards the bytes.
DIR/relay/rules has a serial number, and then a line for each link that the
relay cuts or delays: "cut A B" or "delay A B MS".
"""

import itertools
import signal

import processes
from console import Failure
from installation import LAUNCHER
from layout import Cluster, dir_option, read, write, writing
from signals import attempts

Rule = list[str]  # the words of a line


def relay_address(cluster: Cluster, source: str, target: str) -> str:
    """Each pair of nodes has its own IP address. All have the same port."""
    index = cluster.nodes.index
    return f"127.77.{index(source)}.{index(target)}:{cluster.relay_port}"


def node_settings(cluster: Cluster, name: str) -> list[str]:
    """Return the settings with which a node connects through the relay only."""
    peers = " ".join(
        f"{peer}=tcp://{relay_address(cluster, name, peer)}"
        for peer in cluster.nodes
        if peer != name
    )
    return ["discover = command", *([f'peer = "{peers}"'] if peers else [])]


def write_links(cluster: Cluster) -> None:
    """List all links for the relay: the two nodes, the relay's address, and the
    address of the second node."""
    (cluster.dir / "relay").mkdir()
    write(
        cluster.dir / "relay/links",
        *(
            f"{source} {target} {relay_address(cluster, source, target)} "
            f"127.0.0.1:{cluster.node_ports(target)[2]}"
            for source, target in itertools.permutations(cluster.nodes, 2)
        ),
    )


def group_cuts(cluster: Cluster, group: list[str]) -> list[Rule]:
    """Cut the links between these nodes and all others."""
    return [["cut", name, other] for name in group for other in cluster.nodes if other not in group]


def random_cuts(cluster: Cluster, neighbours: int, seed: int | None) -> list[Rule]:
    """Cut links so that a random network remains: a ring through all nodes, and
    more links as long as each node has `neighbours` at most."""
    import random  # only this command needs it, and it is slow to load

    chance = random.Random(seed)
    pairs = list(itertools.combinations(cluster.nodes, 2))
    ring = chance.sample(cluster.nodes, len(cluster.nodes))

    kept: dict[str, set[str]] = {name: set() for name in cluster.nodes}
    for one, other in (*zip(ring, ring[1:] + ring[:1]), *chance.sample(pairs, len(pairs))):
        if len(kept[one]) < neighbours and len(kept[other]) < neighbours:
            kept[one].add(other)
            kept[other].add(one)
    return [["cut", one, other] for one, other in pairs if other not in kept[one]]


def rules(cluster: Cluster) -> list[Rule]:
    """Return the rules that apply now."""
    lines = read(cluster.dir / "relay/rules").splitlines()
    return [line.split() for line in lines[1:] if line.strip()]


def describe(rule: Rule) -> str:
    match rule:
        case ["cut", a, b]:
            return f"cut: {a} - {b}"
        case ["delay", a, b, milliseconds]:
            return f"slow: {a} - {b}, {milliseconds} ms"
    return " ".join(rule)


def apply(cluster: Cluster, wanted: list[Rule]) -> None:
    """Replace the rules, and wait until the relay applies them. Only the last
    cut and the last delay of each link count."""
    if not cluster.has_folder("relay"):
        raise Failure(
            "the links of this cluster cannot be cut or delayed, because it was started without "
            f"--chaos; run down, and then up --chaos{dir_option(cluster.dir)}"
        )
    relay = processes.find(cluster, "relay")
    if not relay:
        raise Failure(
            "the relay process, which cuts and delays the links, is not running; start it with "
            f"{LAUNCHER} restart relay"
        )

    path = cluster.dir / "relay/rules"
    before = read(path).partition("\n")[0]
    serial = str(int(before) + 1 if before.isdecimal() else 1)
    last = {(rule[0], frozenset(rule[1:3])): " ".join(rule) for rule in wanted}
    with writing(cluster.dir):
        write(path.with_suffix(".new"), serial, *sorted(last.values()))
        path.with_suffix(".new").replace(path)

    relay.send(signal.SIGHUP)
    for _ in attempts(processes.STOP_S, pause=0.005):
        if read(cluster.dir / "relay/applied").strip() == serial:
            return
    raise Failure(
        f"the relay process did not apply the change to the links; see {cluster.log('relay')}"
    )
