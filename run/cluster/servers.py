"""run/cluster/servers.py -- prepares the servers that are no part of Perch:
etcd, the MQTT broker and tls.py. Each has a folder with its TCP port, which stays
the same, and with a link to its program, by which processes.py starts it."""

import os
import shutil

from console import Failure
from installation import how_to_install
from layout import Cluster, write
from programs import NO_STDERR, capture
from tcp import free_ports

FOLDERS = ("etcd", "mqtt", "tls")


def prepare(cluster: Cluster, folder: str, link: str, program: str) -> int:
    """Make a server's folder unless it exists. Return the server's port."""
    prepared = [name for name in FOLDERS if (cluster.dir / name / "port").is_file()]
    if folder not in prepared:
        place = cluster.dir / folder
        place.mkdir(exist_ok=True)
        (place / link).unlink(missing_ok=True)
        (place / link).symlink_to(os.path.abspath(program))

        # The cluster's other ports are chosen, but not in use yet.
        reserved = [*cluster.tcp_ports, *map(cluster.server_port, prepared)]
        write(place / "port", str(free_ports(1, reserved)))
    return cluster.server_port(folder)


def prepare_etcd(cluster: Cluster) -> str:
    """Return the URL of the cluster's own etcd."""
    program = shutil.which("etcd")
    if not program:
        raise Failure(
            f"etcd is not installed; {how_to_install('etcd-server', 'etcd')}. Alternatively, give "
            "the address of a running etcd with --etcd"
        )

    from etcd import too_old  # HTTP and TLS are slow to load

    if why := too_old(capture([program, "--version"], NO_STDERR)[1]):
        raise Failure(f"{program}: {why}, or use another --engine")
    return f"http://127.0.0.1:{prepare(cluster, 'etcd', 'perch-etcd', program)}"


def prepare_broker(cluster: Cluster) -> None:
    program = shutil.which("mosquitto") or shutil.which("mosquitto", path="/usr/sbin")
    if not program:
        raise Failure(
            f"the MQTT broker mosquitto is not installed; {how_to_install('mosquitto', 'docks')}"
        )
    port = prepare(cluster, "mqtt", "perch-broker", program)
    write(
        cluster.conf("broker"),
        f"listener {port} 127.0.0.1",
        "allow_anonymous true",
        "set_tcp_nodelay true",
        "user root" if os.geteuid() == 0 else "",
    )
