"""run/cluster/settings.py -- writes the settings of all programs of a cluster.

Each `up` writes them again, from its options. A service without a file in
DIR/conf is not started.
"""

import os
import shlex

import links
from airway import write_airway
from docks import Docks
from genesis import address, public_key
from installation import BIN, SCRIPT, VERIFIER
from layout import FLEETS, OPERATORS, PILOTS, SERVICES, Cluster, page_address, read, setting, write
from options import Options
from regions import AIRCRAFT, COMPANIES
from servers import prepare_etcd

# A demo's miners together try 2^17 hashes a second, which takes a tenth of one core or
# less. Its first block needs 2^18 hashes, which is the default interval of 2 s.
DEMO_HASH_RATE, DEMO_BITS = 2**17, "1e3fffff"


def identity(cluster: Cluster, name: str) -> list[str]:
    return [f'genesis = "{cluster.genesis}"', f'key = "{cluster.key(name)}"']


def evaluator(cluster: Cluster) -> str:
    key = public_key(cluster, "evaluator")
    return f'evaluator = "{key}@{address(cluster.evaluator_port)}"'


def client(cluster: Cluster, name: str) -> list[str]:
    """Return the settings of a client that signs with the key of `name`."""
    return [*identity(cluster, name), evaluator(cluster)]


def wallet(cluster: Cluster, name: str) -> list[str]:
    # With proof of work, a transaction needs more blocks to become final.
    timeout = "2m" if cluster.engine == "pow" else "10s"
    return [*client(cluster, name), f"timeout = {timeout}"]


def etcd_url(cluster: Cluster, options: Options) -> str:
    """Return the URL of the nodes' etcd, or nothing. Without --etcd, a cluster
    keeps the one that it had."""
    url = options.etcd or setting(cluster, cluster.nodes[0], "etcd")
    if url == "new" or (not url and cluster.engine == "etcd"):
        return prepare_etcd(cluster)
    return url


def write_nodes(cluster: Cluster, options: Options) -> None:
    etcd = etcd_url(cluster, options)
    miners = max(1, len(cluster.nodes) - (cluster.engine == "compare"))  # a leader does not mine
    # A demo's chain keeps its limit, also with `up`. Without it, the difficulty would
    # rise so far that the next demo mines no block for minutes.
    is_limited = f"bits = {DEMO_BITS}\n" in read(cluster.genesis)
    limit = [f"hash-rate = {DEMO_HASH_RATE // miners}"] if is_limited else []
    for name in cluster.nodes:
        write(
            cluster.conf(name),
            *identity(cluster, name),
            f'data = "{cluster.data(name)}"',
            f"topology = {options.topology}",
            f"mine = {options.mine}",
            f"miners = {options.miners}",
            *limit,
            *([f'etcd = "{etcd}"'] if etcd else []),
            *(links.node_settings(cluster, name) if options.chaos else []),
        )


def write_evaluator(cluster: Cluster) -> None:
    write(
        cluster.conf("evaluator"),
        *identity(cluster, "evaluator"),
        f'data = "{cluster.data("evaluator")}"',
        f'request = "{address(cluster.evaluator_port)}"',
    )


def write_views(cluster: Cluster, options: Options) -> None:
    """Write the settings of the observer and of the web page, and DIR/control,
    with which the page runs a command for this cluster.

    Only the page's address has the token, so no other page can stop nodes. Both
    files of settings have it, so only their owner may read them.
    """
    control = cluster.dir / "control"
    programs, script, directory = (shlex.quote(str(path)) for path in (BIN, SCRIPT, cluster.dir))
    write(
        control,
        "#!/bin/sh",
        f'PERCH_BIN={programs} exec {script} "$@" --dir {directory}',
        mode=0o777,
    )

    genesis = f'genesis = "{cluster.genesis}"'
    page = []
    cluster.planner.unlink(missing_ok=True)
    if options.web:
        listen = options.listen or f"127.0.0.1:{cluster.web_port}"
        token = os.urandom(8).hex()
        write(
            cluster.conf("web"),
            genesis,
            evaluator(cluster),
            f'listen = "{listen}"',
            *([f"host = {options.phone_address}"] if options.phone else []),  # for the sign-in
            f'control = "{control}"',
            f"token = {token}",
            mode=0o600,
        )
        host, port = page_address(cluster)
        write(cluster.planner, f"http://{host}:{port}")
        page = [f'page = "http://{host}:{port}/#{token}"']
        if VERIFIER.is_file():
            page.append(f'desk = "http://{host}:{port}/desk/#demo={token}"')
    write(cluster.conf("observer"), genesis, *page, mode=0o600)


def write_controllers(cluster: Cluster, options: Options, docks: Docks | None) -> None:
    """With the driver sim, the controllers share one simulation of pads and
    aircraft, in DIR/world."""
    sim = [
        "driver = sim",
        f'sim-world = "{cluster.dir}/world"',
        f"sim-speed = {options.speed}",
        f'sim-faults = "{options.faults}"' if options.faults else "",
    ]
    if options.command == "demo":
        # The desk's aircraft (JU...) leave a visitor time to check a clearance.
        sim += ["clearance = 2m", "sim-late = JU"]
        # A visitor may replace a controller for a while.
        sim += ["sim-forget = yes"]
    for port in cluster.ports:
        write(
            cluster.conf(port),
            f"port = {port}",
            *client(cluster, port),
            *(docks.driver_settings(port) if docks else sim),
        )


def write_pilots(cluster: Cluster, options: Options) -> None:
    """Alice and Bob fly between the ports again and again. Bob's tier lets him
    displace reservations of lower tiers. Alice declares an emergency in every
    fifth flight."""
    # A DJI dock receives only an aircraft that has started in one.
    way = ["from = haneda", "to = kansai"] if options.controllers == "dji,iso5491" else []
    habits = ("emergency = 20", "tier = 3")
    for pilot, operator, habit in zip(PILOTS, OPERATORS, habits):
        settings = "again = yes", "for = 90s", "max-price = 10000JPY", habit, *way
        write(cluster.conf(pilot), *wallet(cluster, operator), *settings)


def write_fleets(cluster: Cluster) -> None:
    for fleet, (company, (_, _, habits)) in zip(FLEETS, COMPANIES.items()):
        routes = (
            f'{duty} = "{name},{pads}"' for owner, name, duty, pads in AIRCRAFT if owner == company
        )
        write(cluster.conf(fleet), *client(cluster, company), *habits, *routes)


def write_settings(cluster: Cluster, options: Options) -> None:
    for name in (*SERVICES, "observer"):
        cluster.conf(name).unlink(missing_ok=True)
    write_nodes(cluster, options)
    write_evaluator(cluster)
    write_views(cluster, options)
    if options.phone:
        from phone import write_tls  # TLS is slow to load

        write_tls(cluster, options.phone_address)

    for name in (*OPERATORS, "authority", *cluster.ports):
        write(cluster.wallet(name), *wallet(cluster, name), "chain = main")
    if options.traffic:
        write(
            cluster.conf("traffic"),
            *wallet(cluster, "alice"),
            f"rate = {options.traffic}",
            f'other = "{cluster.key("bob")}"',
            # The visitor of a demo wants to fly soon.
            f"skip = {2 if options.command == 'demo' else 0}",
        )

    docks = None
    if options.controllers not in ("", "sim"):
        docks = Docks(cluster, options.controllers)
        docks.write_files()
    if options.controllers:
        write_controllers(cluster, options, docks)
    if options.command == "demo" and cluster.islands:
        write_fleets(cluster)
    elif options.command == "demo" and options.controllers:
        write_pilots(cluster, options)
    if options.airway:
        write_airway(cluster, docks.airway_settings() if docks else [])
