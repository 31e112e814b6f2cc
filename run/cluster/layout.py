"""run/cluster/layout.py -- the parts of a cluster: their names, their files in
the cluster's directory, and their TCP ports."""

import contextlib
import fcntl
import os
import re
import shlex
from collections.abc import Iterator
from pathlib import Path

from console import Failure
from installation import LAUNCHER
from options import ENGINES, Options
from regions import AIRPORTS, ISLANDS
from signals import attempts

NODE_NAMES = ("the_leader_node", "the_blue_sky", "white_noise", "yellow_submarine", "green_planet")
OPERATORS = ("alice", "bob")
PILOTS = ("pilot_alice", "pilot_bob")
FLEETS = ("fleet_alice", "fleet_bob")
CONTROLLERS = (*AIRPORTS, *ISLANDS)  # a controller has the name of its port
# Each of these processes belongs to a cluster if it has settings there.
SERVICES = (
    "airway",
    "tls",
    "web",
    "traffic",
    *PILOTS,
    *FLEETS,
    *CONTROLLERS,
    "docks",
    "broker",
    "evaluator",
)
MARK = "cluster.made"  # a directory without this file has no cluster


class Files:
    """The files in a cluster's directory."""

    def __init__(self, directory: Path) -> None:
        self.dir = directory
        self.genesis = directory / "genesis.zpl"
        self.planner = directory / "genesis.zpl.planner"  # the packages read its address here

    def conf(self, name: str) -> Path:
        return self.dir / "conf" / f"{name}.conf"

    def wallet(self, name: str) -> Path:
        return self.dir / "wallets" / f"{name}.conf"

    def key(self, name: str) -> Path:
        return self.dir / "keys" / f"{name}.key"

    def data(self, name: str) -> Path:
        return self.dir / "data" / name

    def log(self, name: str) -> Path:
        return self.dir / "logs" / f"{name}.log"

    def pid_file(self, name: str) -> Path:
        return self.dir / "pids" / name

    def has_folder(self, name: str) -> bool:
        return (self.dir / name).is_dir()

    def started(self) -> list[str]:
        """Return the names of the processes that were started and not stopped,
        with the services before the nodes."""
        return sorted(
            (path.name for path in self.dir.glob("pids/*")), key=lambda name: name not in SERVICES
        )


class Cluster(Files):
    """A cluster's directory, and the facts that never change in it."""

    def __init__(
        self, directory: Path, size: int, port_base: int, engine: str, islands: bool
    ) -> None:
        super().__init__(directory)
        self.islands = islands
        self.ports = ISLANDS if islands else AIRPORTS
        self.engine = engine  # the first one; the ledger may have changed it
        self.nodes = [
            NODE_NAMES[i] if i < len(NODE_NAMES) else f"node_{i + 1}" for i in range(size)
        ]

        # Each node has three TCP ports. The relay has the port of the airway,
        # but at other addresses.
        self.tcp_ports = range(port_base, port_base + port_count(size))
        self.evaluator_port, self.airway_port, self.web_port = self.tcp_ports[-3:]
        self.relay_port = self.airway_port

    def node_ports(self, name: str) -> range:
        """Return a node's ports for requests, for publishing and for peers."""
        first = 3 * self.nodes.index(name)
        return self.tcp_ports[first : first + 3]

    def server_port(self, folder: str) -> int:
        """Return the port of etcd, the broker or tls, from its folder."""
        path = self.dir / folder / "port"
        try:
            return int(path.read_text())
        except ValueError:
            raise Failure(
                f"{path} contains no TCP port number; remove the file, and run up again"
            ) from None

    def everyone(self) -> list[str]:
        """Return the names of all processes, in the order in which they are
        stopped."""
        return [
            *(name for name in SERVICES if self.conf(name).is_file()),
            *self.nodes,
            *filter(self.has_folder, ("etcd", "relay")),
        ]

    def mark(self) -> None:
        """Record the facts for load(). This completes a new cluster."""
        write(
            self.dir / MARK,
            f"nodes={len(self.nodes)} port-base={self.tcp_ports[0]} engine={self.engine}"
            + (" islands" if self.islands else ""),
        )


def port_count(size: int) -> int:
    """Return the number of TCP ports of a cluster with `size` nodes."""
    return 3 * size + 3


def load(directory: Path, options: Options) -> Cluster | None:
    """Return the cluster in a directory, if there is one. Fail if --nodes or
    --port-base contradict it."""
    path = directory / MARK
    if not os.path.isfile(path):
        return None
    facts = re.fullmatch(
        f"nodes=([1-9]|1[0-6]) port-base=([0-9]{{4,5}}) engine=({'|'.join(ENGINES)})( islands)?",
        read(path).strip(),
    )
    if not facts:
        raise Failure(
            f"{path} is damaged, or was written by another release whose ledger this release "
            f"cannot read; nothing was changed. Stop that cluster with {LAUNCHER} "
            f"down{dir_option(directory)}, and use another --dir"
        )

    size, base, engine, islands = facts.groups()
    if options.nodes not in (None, int(size)) or options.port_base not in (None, int(base)):
        raise Failure(
            f"{directory} holds a cluster of {size} nodes with --port-base {base}, and these "
            "values cannot be changed; use another --dir, or omit --nodes and --port-base"
        )
    return Cluster(directory, int(size), int(base), engine, bool(islands))


def dir_option(directory: str | Path) -> str:
    """Return the end of a command for this directory, ready for a shell."""
    return f" --dir {shlex.quote(str(directory))}"


def read(path: Path) -> str:
    """Return the text of a file, or nothing if there is no such file."""
    try:
        return os.fsdecode(path.read_bytes())
    except FileNotFoundError:
        return ""


def setting(cluster: Cluster, name: str, key: str) -> str:
    """Return a value from the settings of a program, or nothing."""
    for line in read(cluster.conf(name)).splitlines():
        if line.startswith(f"{key} = "):
            return line.removeprefix(f"{key} = ").strip('"')
    return ""


def page_address(cluster: Cluster) -> tuple[str, int]:
    """Return the address and the port at which this machine reaches the page."""
    host, _, port = setting(cluster, "web", "listen").rpartition(":")
    loopback = {"0.0.0.0": "127.0.0.1", "[::]": "[::1]"}
    return loopback.get(host, host), int(port) if port.isdigit() else 0


def write(path: Path, *lines: str, mode: int = 0o666) -> None:
    """Write a text file. The mode 0o600 also applies to a file that exists."""
    with open(path, "wb", opener=lambda name, flags: os.open(name, flags, mode)) as file:
        if mode == 0o600:
            os.fchmod(file.fileno(), mode)
        file.write(os.fsencode("".join(line + "\n" for line in lines)))


@contextlib.contextmanager
def writing(directory: Path) -> Iterator[None]:
    """Explain an error of the file system in a cluster's directory."""
    try:
        yield
    except OSError as error:
        cause = ": ".join(map(str, filter(None, (error.filename, error.strerror))))
        raise Failure(
            f"cannot write everything to {directory}; is the disk full? ({cause})"
        ) from None


def try_lock(descriptor: int, seconds: float) -> bool:
    """Lock an open file until it is closed. Return False after `seconds`."""
    for _ in attempts(seconds):
        with contextlib.suppress(BlockingIOError):
            fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
    return False


@contextlib.contextmanager
def locked(directory: Path, seconds: float = 60) -> Iterator[None]:
    """Let one launcher at a time change a cluster."""
    try:
        file = open(directory / "lock", "wb")
    except OSError:
        raise Failure(
            f"cannot write {directory}/lock; check the owner and permissions of the directory, or "
            "use another --dir"
        ) from None
    with file:
        if not try_lock(file.fileno(), seconds):
            raise Failure(
                f"another {LAUNCHER} command is using {directory}; try again when it has finished"
            )
        yield
