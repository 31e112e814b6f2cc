"""run/cluster/up.py -- the command up: makes a cluster or continues one, starts
its processes, and waits until it accepts transactions."""

import contextlib
import os
import shlex
import shutil
from pathlib import Path

import airway
import links
import processes
import signals
import tcp
from console import Failure, UsageError, complain, say, warn
from genesis import describe, first_protocol, make_cluster, newest_protocol
from installation import (
    BIN,
    CHECKER,
    HELPERS,
    IS_INSTALLED,
    LAUNCHER,
    MAY_BUILD,
    ROOT,
    shown,
    state_folder,
    typed,
)
from layout import (
    FLEETS,
    Cluster,
    Files,
    dir_option,
    load,
    locked,
    port_count,
    read,
    setting,
    writing,
)
from lookup import answering_nodes, publisher
from options import Options
from programs import NO_STDERR, STDOUT_TO_STDERR, ask, capture, run
from settings import write_settings

DEFAULT_NODES = 5
BUILD = ROOT / "run/build.sh", "programs"


def build(programs: str | None, verifier: str | None) -> None:
    """Build these two targets, if this is a source tree without PERCH_BIN. One call of apt
    installs all packages first, so that nobody waits for a question for the password.
    """

    def step(title: str, *command: str | Path) -> bool:
        say(title)
        return run(command, STDOUT_TO_STDERR)  # it prints cause and fix

    if not MAY_BUILD or not (programs or verifier):
        return
    setup, packages = ROOT / "run/setup.sh", "demo" if verifier else "programs"
    if not step("setup: the libraries and tools that Perch needs", setup, packages) and programs:
        raise SystemExit(1)
    if verifier and not run((setup, "--check", "wasm"), STDOUT_TO_STDERR):
        say("setup: continuing without the booking desk, because the tools to build it are missing")
        verifier = None

    # With one build for both, the programs compile during the verifier's downloads.
    targets = [target for target in (programs, verifier) if target]
    if not targets or step("build: into build/release", *BUILD, *targets) or not programs:
        return
    if not (verifier and step("build: again, without the booking desk", *BUILD, programs)):
        raise SystemExit(1)


def needs_all_programs(options: Options) -> bool:
    """True if the options start a program that the target `demo` lacks."""
    return options.airway or options.controllers not in ("", "sim")


def lack(program: str, option: str) -> str | None:
    """Return the cause and the fix if an optional program was not built."""
    if any(os.access(folder / program, os.X_OK) for folder in (BIN, HELPERS)):
        return None
    if not (BIN / "perch-fly").exists():
        return f"{program} was not built into {BIN}; build with -DPERCH_EXTRAS=ON"
    return (
        f"{program} was not built into {BIN}; build with -D{option}=ON, and CMake will report "
        "which libraries are missing"
    )


def check_programs(options: Options) -> None:
    for wanted, what, program, option in (
        (options.web, "--web", "perch-web", "PERCH_WEB"),
        (options.airway, "--airway", "perch-airway", "PERCH_AIRWAY"),
        (options.controllers not in ("", "sim"), "--controllers", "perch-ports", "PERCH_MQTT"),
    ):
        if wanted and (why := lack(program, option)):
            raise Failure(f"{what}: {why}")
    if options.phone:
        from phone import check  # TLS is slow to load

        check(options)


def plan(directory: Path, options: Options, locks: contextlib.ExitStack) -> Cluster:
    """Choose the TCP ports of a new cluster, and check its options."""
    size = options.nodes or DEFAULT_NODES
    port_base = options.port_base
    if not port_base:
        locks.enter_context(tcp.choosing())
        port_base = tcp.free_ports(port_count(size))

    cluster = Cluster(directory, size, port_base, options.engine or "raft", options.islands)
    tcp.check_free(cluster.tcp_ports)
    if options.max_faulty and size <= 3 * options.max_faulty:
        raise UsageError(
            f"--max-faulty {options.max_faulty} needs --nodes {3 * options.max_faulty + 1} or more"
        )
    if options.protocol and options.protocol > (newest := newest_protocol()):
        raise UsageError(
            f"--protocol {options.protocol}: this release supports only the protocol versions up "
            f"to {newest}"
        )
    return cluster


def check_can_continue(cluster: Cluster, options: Options) -> None:
    if options.engine not in (None, cluster.engine):
        raise Failure(
            f"{cluster.dir} holds a cluster that was made with --engine {cluster.engine}; use "
            "another --dir, or omit --engine"
        )
    if options.max_faulty is not None and f"max-faulty = {options.max_faulty}\n" not in read(
        cluster.genesis
    ):
        raise Failure(
            f"{cluster.dir} holds a cluster that was made with another --max-faulty; use another "
            "--dir, or omit --max-faulty"
        )
    if options.protocol not in (None, first_protocol(cluster)):
        raise Failure(
            f"{cluster.dir} holds a cluster that was made with --protocol "
            f"{first_protocol(cluster)}; use another --dir, or omit --protocol"
        )
    if any(processes.find(cluster, name) for name in cluster.everyone()):
        raise Failure(
            f"the cluster in {cluster.dir} is up already; stop it first with: {LAUNCHER} "
            f"down{dir_option(cluster.dir)}"
        )
    tcp.check_free(cluster.tcp_ports)


def check_etcd(existing: Cluster | None, options: Options) -> None:
    """Fail if the nodes cannot use the etcd of --etcd. Only warn about the one
    of an earlier `up`, because the ledger may have left that engine."""
    url = options.etcd
    if not url and existing and not existing.has_folder("etcd"):
        url = setting(existing, existing.nodes[0], "etcd")
    if url in ("", "new"):
        return

    from etcd import why_unusable  # HTTP and TLS are slow to load

    if why := why_unusable(url):
        if options.etcd:
            raise Failure(why)
        complain(why)


def prepare(options: Options, locks: contextlib.ExitStack) -> Cluster:
    """Lock the directory, and write the files of its cluster. The caller keeps
    the locks until the processes listen."""
    directory = Path(os.path.realpath(options.dir or state_folder() / "cluster"))
    if {'"', "\n"} & set(str(directory)):
        raise UsageError(
            f"{directory}: the path must not contain a double quote or a newline, because it is "
            "written to settings files; use another --dir"
        )

    # Check the options first, so that a wrong one leaves no directory behind.
    check_etcd(load(directory, options), options)
    check_programs(options)
    cluster = load(directory, options) or plan(directory, options, locks)
    try:
        directory.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise Failure(f"cannot create {directory}: {error.strerror}; use another --dir") from None
    locks.enter_context(locked(directory))

    with writing(directory):
        # Another launcher may have made a cluster while this one waited.
        if existing := load(directory, options):
            cluster = existing
            check_can_continue(cluster, options)
            say(f"continue: the ledger in {directory}; for an empty one, use another --dir")
        else:
            make_cluster(cluster, options)
        describe(cluster)
        if options.listen:
            port = int(options.listen.rpartition(":")[2])
            tcp.check_free(range(port, port + 1), "--listen")

        # After a reboot, and in a new container, the ids of the last run go to
        # other processes of this cluster.
        for name in cluster.started():
            cluster.pid_file(name).unlink()

        if cluster.has_folder("relay"):
            shutil.rmtree(directory / "relay")
        if options.chaos:
            links.write_links(cluster)
        write_settings(cluster, options)
    return cluster


def first_ended(cluster: Cluster, names: list[str]) -> str | None:
    return next((name for name in names if not processes.find(cluster, name)), None)


def why_unready(cluster: Cluster) -> str | None:
    """Return None if the cluster accepts transactions: a majority confirms that
    an unused id is not in the ledger, and every node and the evaluator answer.
    """
    wallet = BIN / "perch-wallet"
    alice = ("--timeout", "2s", "--config", cluster.wallet("alice"))
    if ask([wallet, "status", "0" * 32, *alice]).get("code") != "not_found":
        return "no majority of the nodes responds"

    nodes = answering_nodes(cluster)
    if len(nodes) != len(cluster.nodes):
        return "some nodes do not respond"
    # On a machine without a time service, this takes half a minute after a long
    # rest.
    if any(chain["numbers"].get("clock_unconfirmed") for node in nodes for chain in node["chains"]):
        return "the clock of a node is not confirmed yet"

    code, _ = capture([wallet, "inquire", "--port", min(cluster.ports), *alice], NO_STDERR)
    return "the evaluator does not respond" if code != 0 else None


def await_ready(cluster: Cluster) -> None:
    """Wait until the cluster is ready. If it fails, print the end of the log of
    a process that has ended, or else of all logs."""
    for _ in signals.attempts(processes.READY_S, pause=0.1):
        if ended := first_ended(cluster, [*cluster.nodes, "evaluator"]):
            warn(f"{cluster.log(ended)} ends with:")
            warn(processes.last_lines(cluster.log(ended), 5))
            why: str | None = f"{ended} ended"
            break
        if not (why := why_unready(cluster)):
            return
    else:
        warn(
            "\n\n".join(
                f"==> {log} <==\n{processes.last_lines(log, 2)}"
                for log in sorted(cluster.dir.glob("logs/*.log"))
            )
        )
    raise Failure(
        f"the cluster is not ready: {why}; find the cause in the log lines above, fix it, and run "
        "up again"
    )


def start_nodes(cluster: Cluster) -> None:
    """Start the nodes and the evaluator, and wait until they are ready."""
    signals.hold()
    everyone = cluster.everyone()
    say(f"start: {' '.join(cluster.nodes)} and the evaluator")
    servers = [name for name in ("relay", "etcd") if name in everyone]
    processes.start(cluster, [*servers, *cluster.nodes, "evaluator"])
    await_ready(cluster)


def start_clients(cluster: Cluster) -> None:
    """Start all other processes. The demo starts the fleets itself, when the
    ports have their prices."""
    everyone = cluster.everyone()
    processes.start(cluster, (name for name in reversed(everyone) if name not in FLEETS))
    sites = [name for name in ("web", "tls", "airway") if name in everyone]
    if ended := first_ended(cluster, sites):
        warn(processes.last_lines(cluster.log(ended), 2))
        raise Failure(f"perch-{ended} exited unexpectedly; see the log lines above for the cause")


def export_line(directory: Path) -> str:
    """Return the shell command after which perch-wallet acts as alice."""
    return f"export PERCH_CONFIG={shlex.quote(str(Files(directory).wallet('alice')))}"


def print_next_steps(cluster: Cluster, options: Options) -> None:
    """Name what people do with a running cluster."""
    node = cluster.nodes[0] if cluster.engine in ("pow", "bft") else "leader"
    chaos = f"cut {node} all, heal, " if options.chaos else ""
    say(f"  {LAUNCHER} kill {node}, restart all, {chaos}status")
    address = publisher(cluster)["publish"]
    subscriber = shown(ROOT / "schemas/observers/subscriber.py")
    say(f"  {subscriber} $({LAUNCHER} publisher)   blocks from {address}")
    if options.web:
        page = setting(cluster, "observer", "page")
        say(f"  {page}   the same in the browser")
        if desk := setting(cluster, "observer", "desk"):
            say(f"  {desk}   book a flight there")
            say(f"  {page.partition('#')[0]}check   check its clearance, also offline")
        else:
            again = " in Perch's source tree; then install again" if IS_INSTALLED else ""
            say(f"  the booking desk is not built yet; run run/verifier.sh{again}")
    if options.airway:
        say(f"  {airway.first_call(cluster)}")
    say(f"  {export_line(cluster.dir)}")
    limit = " --max-price 1000JPY" if options.command == "demo" else ""
    say(
        f"  {typed(BIN / 'perch-wallet')} reserve --port {min(cluster.ports)} --pad A --from "
        f"+10m --for 5m{limit}"
    )
    if cluster.conf("docks").is_file():
        say(
            f"  {typed(BIN / 'perch-ports')} --device {min(cluster.ports)}-A --fault rain "
            f"--config {shlex.quote(str(cluster.conf('docks')))}"
        )
    if options.phone:
        from phone import print_address

        print_address(cluster)


def up(options: Options) -> int:
    names = ["node", "airway", "ports"] if needs_all_programs(options) else ["node"]
    is_built = all(os.access(BIN / f"perch-{name}", os.X_OK) for name in names)
    build(
        programs=None if is_built else "programs",
        verifier="verifier" if options.web and not CHECKER.is_file() else None,
    )

    with contextlib.ExitStack() as locks:
        cluster = prepare(options, locks)
        try:
            start_nodes(cluster)
            start_clients(cluster)
            signals.check()
        except signals.Interrupted:
            complain("interrupted; stopping what was started")
            processes.stop(cluster, cluster.started())
            return 130
        except BaseException:
            processes.stop(cluster, cluster.started())
            raise

    say(f"up: {cluster.dir}/cluster.json")
    print_next_steps(cluster, options)
    return 0
