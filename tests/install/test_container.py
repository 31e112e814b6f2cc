"""tests/install/test_container.py -- builds the image with Podman, and runs the demo
and the Compose network as run/docs/operating/containers.md says.

Podman gets a storage of its own, so the images and containers of the user stay
as they are. Root runs the containers in a network namespace of its own, so the
firewall of the machine stays as it is, too.

    PERCH_BASE      the base image (that of the Containerfile)
    PERCH_STORAGE   a directory that keeps the layers for the next run
"""

# test: manual

import contextlib
import http.client
import json
import os
import pty
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

import pytest

from cluster import ROOT, needs, reserve_ports, run, until

PACKAGE = ROOT / "run/package"
GUIDE = Path(ROOT, "run/docs/operating/containers.md").read_text()
BASE = (
    os.environ.get("PERCH_BASE")
    or re.search("^ARG BASE=(.*)", (PACKAGE / "Containerfile").read_text(), re.M)[1]
)
IMAGE = "localhost/perch"
ADDED_BYTES_MAX = 100_000_000
LIMITS = ["nofile=4096:4096", "nproc=4096:4096"]
NODES = ("blue", "white", "sky")
MEMBERS = (*NODES, "evaluator", "spare", "haneda", "page", "alice", "authority")


pytestmark = pytest.mark.skipif(
    "PERCH_BUILT" not in os.environ, reason="run/test.sh container runs it"
)


def do(*command, **more):
    """Run a command that must succeed. Return its output."""
    code, out, err = run(*command, **more)
    assert code == 0, f"{command} ends with {code}: {out + err}"
    return out.strip()


def podman(*words, **more):
    return do("podman", *words, **more)


def inspect(name, field):
    return json.loads(podman("inspect", "--format", f"{{{{json .{field}}}}}", name))


def logs(name):
    return "".join(run("podman", "logs", name)[1:])


def documented(beginning):
    """Return the words of the guide's first command with this beginning."""
    line = re.search(f"^    ({re.escape(beginning)}.*)", GUIDE, re.M)[1]
    return shlex.split(re.sub(r"\$\(.*\)", IMAGE, line))


def request(port, path, method="GET", **headers):
    """Return the status of an answer of the page, or None if there is none."""
    link = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    with contextlib.closing(link), contextlib.suppress(OSError, http.client.HTTPException):
        link.request(
            method, path, headers={name.replace("_", "-"): value for name, value in headers.items()}
        )
        return link.getresponse().status
    return None


def expect_confined(name):
    """Process 1 has no privilege, and cannot change the image."""
    status = podman("exec", name, "cat", "/proc/1/status")
    assert (
        re.search(r"Uid:(\s1000){4}\n", status)
        and re.search(r"CapBnd:\s0+\n", status)
        and re.search(r"NoNewPrivs:\s1\n", status)
    ), status
    mounts = podman("exec", name, "cat", "/proc/mounts")
    assert re.search(r"^\S+ / \S+ ro,", mounts, re.M), mounts


# ---- the image ----


def configure(place):
    """Let Podman keep all its files in one directory. Its defaults ask for
    systemd, and for limits that a machine need not allow."""
    (place / "containers.conf").write_text(f"""
        [containers]
        default_ulimits = {json.dumps(LIMITS)}
        log_driver = "k8s-file"
        [network]
        network_backend = "netavark"
        network_config_dir = "{place}/networks"
        [engine]
        runtime = "runc"
        cgroup_manager = "cgroupfs"
        events_logger = "file"
        tmp_dir = "{place}/tmp"
        """)
    (place / "storage.conf").write_text(f"""
        [storage]
        driver = "overlay"
        graphroot = "{place}/storage"
        rootless_storage_path = "{place}/storage"
        runroot = "{place}/run"
        """)
    os.environ.update(
        CONTAINERS_CONF=str(place / "containers.conf"),
        CONTAINERS_STORAGE_CONF=str(place / "storage.conf"),
        XDG_RUNTIME_DIR=str(place),
    )

    # The test removes all containers and volumes of the storage.
    used = podman("info", "--format", "{{.Store.GraphRoot}}")
    assert used == str(place / "storage"), "Podman insists on using " + used


def get_base(place, users_environment):
    """Get the base image from the user's storage or from its registry. Without
    both, make one with the mirror and the settings of this machine's apt."""
    archive = place / "base.tar"
    if run("podman", "image", "exists", BASE)[0] == 0:
        return
    if run("podman", "save", "-o", archive, BASE, env=users_environment)[0] == 0:
        podman("load", "-i", archive)
    elif run("podman", "pull", BASE, seconds=300)[0] != 0:
        needs("mmdebstrap", "run/setup.sh container installs it")
        print(f"no registry has {BASE}; mmdebstrap makes a base", flush=True)
        mirrors = do(
            "apt-get",
            "indextargets",
            "--format",
            "$(REPO_URI)",
            "Created-By: Packages",
            "Label: Debian",
        ).split()
        (place / "apt.conf").write_text(do("apt-config", "dump", "Acquire"))
        do(
            "mmdebstrap",
            "--variant=minbase",
            "--aptopt",
            place / "apt.conf",
            "--keyring",
            "/usr/share/keyrings",
            "bookworm" if ":12" in BASE else "trixie",
            archive,
            *mirrors[:1],
            seconds=600,
        )
        podman("import", archive, BASE)
    archive.unlink(missing_ok=True)


def build():
    begun = time.monotonic()
    code = subprocess.call(
        [
            "podman",
            "build",
            "--network",
            "host",
            "--build-arg",
            "BASE=" + BASE,
            *("--ulimit=" + limit for limit in LIMITS),
            "-f",
            "run/package/Containerfile",
            "-t",
            IMAGE,
            ".",
        ],
        cwd=ROOT,
    )
    print(f"build: {time.monotonic() - begun:.0f} s", flush=True)
    return code


def test_size():
    added = inspect(IMAGE, "Size") - inspect(BASE, "Size")
    print(f"{added / 1e6:.1f} MB on top of the base image")
    assert added <= ADDED_BYTES_MAX, "the image is too large"


def test_parts():
    """The image has the files that the programs load only when they need them."""
    podman(
        "run",
        "--rm",
        "--network",
        "none",
        IMAGE,
        "python3",
        "-c",
        "import ctypes, ssl, zoneinfo\n"
        "ctypes.CDLL('libcurl.so.4')\n"
        "zoneinfo.ZoneInfo('Asia/Tokyo')\n"
        "assert ssl.create_default_context().get_ca_certs()",
    )


# ---- the demo ----


@contextlib.contextmanager
def demo_command(inside=None):
    """Yield the guide's command, and the free port that it publishes. Podman
    alone would give a read-only container a /tmp, and Docker does not."""
    port, reserved = reserve_ports()
    words = [
        word.replace(":8080:8080", f":{port}:{inside or port}")
        for word in documented("docker run")[2:]
    ]
    try:
        yield ["podman", "run", "--read-only-tmpfs=false", *words], port
    except BaseException:
        print(logs("perch")[-3000:])
        raise
    finally:
        run("podman", "rm", "--force", "--volumes", "--time", 0, "perch")
        reserved.close()


def stop_all():
    """Each container must end on the signal. After the timeout, podman kills it."""
    running = podman("ps", "-q").split()
    podman("stop", "--time", 60, *running)
    assert 137 not in [inspect(name, "State.ExitCode") for name in running], "one was killed"


def await_demo(count=1):
    """Return the page's token after the demo's start with this number."""

    def tokens():
        return re.findall(r"http://127.0.0.1:8080/#(\w+) +the same", logs("perch"))[count - 1 :]

    return until(tokens, 60, "the address of the page")[0]


def expect_page(port, token):
    until(lambda: request(port, "/healthz") == 200, 30, "a healthy page")
    kill = ("/api/v1/demo/kill?a=white_noise", "POST")
    for got, wanted in (
        (request(port, "/"), 200),
        (request(port, "/verifier.wasm"), 200),
        (request(port, "/leaflet.js"), 200),
        (request(port, "/check"), 200),
        (request(port, "/", Host=f"localhost:{port}"), 200),
        (request(port, "/", Host=f"evil.example:{port}"), 421),
        (request(port, *kill), 403),
        (request(port, *kill, X_Perch_Token="0" * 16), 403),
        (request(port, *kill, X_Perch_Token=token, Host="evil.example"), 421),
        (request(port, *kill, X_Perch_Token=token), 200),
    ):
        assert got == wanted, f"the page answers {got}, not {wanted}"

    _, _, err = run("podman", "exec", "perch", "run/cluster.sh", "status")
    assert "not running: white_noise" in err, err
    assert (
        request(port, "/api/v1/demo/restart?a=white_noise", "POST", X_Perch_Token=token) == 200
    ), "the page restarts nothing"


def test_demo():
    """The demo runs in the background, and is published at another port."""
    with demo_command(inside=8080) as (command, port):
        background = {"-it": "-d", "--log-driver": "--log-opt", "none": "max-size=20m"}
        do(*(background.get(word, word) for word in command if word != "--rm"))
        expect_page(port, await_demo())
        expect_confined("perch")
        assert podman("port", "perch").endswith(f"-> 127.0.0.1:{port}"), podman("port", "perch")

        made = json.loads(podman(*documented("docker exec perch perch-")[1:], "--json"))
        podman(*documented("docker exec perch run/")[1:])
        podman("exec", "perch", "run/cluster.sh", "restart", "all")
        until(
            lambda: (
                "zombie" not in run("podman", "exec", "perch", "sh", "-c", "cat /proc/*/status")[1]
            ),
            10,
            "no zombie",
        )

        podman("kill", "perch")
        podman("wait", "perch")
        podman("start", "perch")
        await_demo(2)
        podman(
            "exec",
            "perch",
            "perch-wallet",
            "status",
            made["id"],
            "--config",
            "/var/lib/perch/demo/wallets/alice.conf",
        )

        stop_all()
        assert inspect("perch", "State.ExitCode") == 143 and "stop: everything" in logs("perch"), (
            "no clean end"
        )


def test_demo_in_a_terminal():
    """The printed address has the port of --listen. Ctrl-C removes all."""
    shown = bytearray()

    def read():
        with contextlib.suppress(OSError):  # the terminal is closed
            while data := os.read(ours, 65536):
                shown.extend(data)

    volumes = podman("volume", "ls", "-q")
    with demo_command() as (command, port):
        ours, theirs = pty.openpty()
        process = subprocess.Popen(
            [*command, "--nodes", "3", "--listen", f"0.0.0.0:{port}"],
            preexec_fn=lambda: os.login_tty(theirs),
        )
        os.close(theirs)
        threading.Thread(target=read, daemon=True).start()
        until(lambda: b"q quit" in shown, 60, "the view in the terminal")
        assert b"http://127.0.0.1:%d/#" % port in shown, shown[:2000]
        assert request(port, "/") == 200, "the printed address has no page"

        os.write(ours, b"\x03")
        process.wait(60)
        assert process.returncode == 130, process.returncode
        assert not podman("ps", "-aq") and podman("volume", "ls", "-q") == volumes, (
            "something is left"
        )


# ---- the Compose network ----


def compose(*words):
    return do("podman-compose", "-p", "perch", *words, cwd=PACKAGE, seconds=120)


def container(member):
    return podman("ps", "-aq", "--filter", "label=com.docker.compose.service=" + member)


def inside(member, *command):
    return podman("exec", container(member), *command)


def is_healthy(member):
    """Run the health check. Without systemd, Podman does not."""
    return run("podman", "healthcheck", "run", container(member))[0] == 0


def await_healthy(*members):
    for member in members or MEMBERS:
        until(lambda: is_healthy(member), 60, member + " is healthy")


def in_volume(volume, script, **more):
    podman(
        "run",
        "--rm",
        "-i",
        "--network",
        "none",
        "-v",
        f"perch_{volume}:/var/lib/perch",
        "-w",
        "/var/lib/perch",
        IMAGE,
        "sh",
        "-ec",
        script,
        **more,
    )


def reserve(hours):
    words = documented("docker compose exec alice perch-wallet reserve")[4:]
    return json.loads(
        inside(
            "alice",
            *(f"+{hours}h" if word == "+1h" else word for word in words),
            "--timeout",
            "2m",
            "--json",
        )
    )


def expect_kept(reservations):
    for made in reservations:
        found = json.loads(
            inside(
                "alice", "perch-wallet", "status", made["id"], "--json", "--config", "alice.conf"
            )
        )
        assert found["height"] == made["height"], (found, made)


def leader():
    return until(
        lambda: re.search(
            r"^(\w+) +leader ",
            inside("alice", "perch-observer", "--status", "--config", "alice.conf"),
            re.M,
        ),
        30,
        "a leader",
    )[1]


def await_log(member, text):
    until(lambda: text in logs(container(member)), 30, f"{member} logs {text}")


@contextlib.contextmanager
def project():
    """Yield a free port for the page. Remove all at the end."""
    port, reserved = reserve_ports()
    os.environ["PERCH_PAGE_PORT"] = str(port)
    try:
        yield port
    except BaseException:
        for name in podman("ps", "-a", "--format", "{{.Names}}").split():
            print(f"---- {name}\n{logs(name)[-1500:]}")
        raise
    finally:
        run("podman", "rm", "--all", "--force", "--volumes", "--time", 0)
        run("podman", "volume", "rm", "--all")
        reserved.close()


def interrupted_first_start():
    """All but one member start, and are killed. They keep their keys, and the
    genesis has them. Return the genesis."""
    compose("up", "-d", *(member for member in MEMBERS if member != "sky"))
    await_log("authority", "waits for the key of sky")
    await_log("blue", "waits for the genesis")
    key = inside("blue", "grep", "^public", "unused.key").split()[1]
    assert not is_healthy("blue"), "a node without a genesis is healthy"
    podman("kill", "--all")
    compose("down")

    compose("up", "-d")
    await_healthy()
    genesis = inside("blue", "cat", "genesis.zpl")
    assert key in genesis, "blue has a new key"
    return genesis


def expect_own_keys():
    """No member reads another's key, or writes to another's volume."""
    seeds, written = set(), []
    for member in MEMBERS:
        expect_confined(container(member))
        mounts = inspect(container(member), "Mounts")
        written += [mount["Name"] for mount in mounts if mount["RW"]]
        places = [mount["Destination"] for mount in mounts]
        found = inside(member, "grep", "-rh", "^seed ", *places).splitlines()
        assert len(found) == 1, f"{member} reads {len(found)} keys"
        seeds.update(found)
    assert len(seeds) == len(MEMBERS), "two members have one key"
    assert len(set(written)) == len(written), f"two writers: {written}"


def expect_real_checks():
    """A program that is frozen fails its health check."""
    frozen = ("blue", "evaluator", "haneda", "page")
    for member in frozen[::-1]:
        signal_program = "kill -%s $(cat /proc/1/task/1/children)"
        inside(member, "sh", "-c", signal_program % "STOP")
        until(lambda: not is_healthy(member), 30, member + " is unhealthy")
        inside(member, "sh", "-c", signal_program % "CONT")
        await_healthy(member)


def replace_image():
    """Make all containers anew from another image, at other addresses."""

    def addresses():
        return [inside(node, "hostname", "-i") for node in NODES]

    before, old = addresses(), inspect(IMAGE, "ID")
    stop_all()
    compose("down")
    podman("create", "--name", "next", IMAGE)
    podman("commit", "--change", "LABEL release=next", "next", IMAGE)
    podman("rm", "--volumes", "next")
    try:
        for member in MEMBERS[::-1]:
            compose("up", "-d", member)
        await_healthy()
        assert old not in inspect(container("blue"), "Image"), "the old image"
        assert addresses() != before, f"the addresses are the same: {before}"
    finally:
        podman("tag", old, IMAGE)


def lose_data(node, key_file):
    """A node that has only its key left recovers before it votes again. With
    unused.key, its volume was rolled back to the first start."""
    key = inside(node, "cat", "node.key")
    podman("stop", container(node))
    script = documented("docker compose run --rm -T")[-2]
    in_volume(node, script.replace("node.key", key_file), input=key)
    podman("start", container(node))
    await_log(node, "this node has to recover")

    # After a wrong `init`, it would first take part, until a peer objects.
    log = logs(container(node)).rpartition("answers on tcp")[2]
    assert "role:" not in log.partition("has to recover")[0], log
    await_healthy(node)


def lose_key():
    """A node that has lost its volume is replaced with the guide's commands."""
    old = inside("sky", "grep", "^public", "node.key").split()[1]
    podman("stop", container("sky"))
    in_volume("sky", "rm -r ./*", input="")
    podman("start", container("sky"))
    await_log("sky", "The authority must enrol")
    new = re.search(r"must enrol (\w+)", logs(container("sky")))[1]
    await_log("sky", "this node has to recover")

    await_healthy("authority")
    commands = re.findall("^    docker compose exec authority (.*set-node.*)", GUIDE, re.M)
    for command in commands:
        inside("authority", *command.replace("OLD", old).replace("NEW", new).split())
    await_healthy()


def lose_genesis(genesis):
    """No second genesis is written, even without the authority's volume and
    the shared one. The guide's commands bring the first one back."""

    def guide(beginning, **more):
        words = documented("docker compose exec -T authority " + beginning)
        return podman("exec", "-i", container("authority"), *words[5:-1], **more)

    backup = guide("tar", input="")
    compose("down")
    podman("volume", "rm", "perch_authority", "perch_network")
    compose("up", "-d")
    await_log("authority", "waits for the key of blue")
    await_healthy(*NODES, "alice")
    assert not inside("blue", "ls", "/network"), "a second genesis"
    assert inside("blue", "cat", "genesis.zpl") == genesis, "a new genesis"

    guide("sh", input=backup)
    await_log("authority", "the genesis has another key")
    assert inside("authority", "cat", "genesis.zpl") == genesis, "no genesis"


def test_network():
    needs("podman-compose", "run/setup.sh container installs it")
    with project() as port:
        genesis = interrupted_first_start()
        assert request(port, "/healthz") == 200, "the page is not published"
        expect_own_keys()
        reservations = [reserve(1)]
        compose("up", "-d")
        await_healthy()
        expect_real_checks()

        killed = container(leader())
        podman("kill", killed)
        reservations.append(reserve(2))
        podman("start", killed)
        await_healthy()
        replace_image()
        expect_kept(reservations)

        lose_data("white", "node.key")
        lose_data("blue", "unused.key")
        lose_key()
        reservations.append(reserve(3))
        lose_genesis(genesis)
        expect_kept(reservations)


def build_and_test():
    """Build with the machine's network, and then run the tests of this file."""
    needs("podman", "run/setup.sh container installs it")
    kept = os.environ.get("PERCH_STORAGE")
    place = Path(kept or tempfile.mkdtemp(prefix="perch-", dir="/var/tmp"))
    place.mkdir(exist_ok=True)
    users_environment = dict(os.environ)
    is_root = os.geteuid() == 0
    namespaces = [
        "unshare",
        "--net",
        "--mount",
        "sh",
        "-ec",
        """
        ip link set lo up
        mount -t tmpfs run /run
        mount -t tmpfs locks /dev/shm
        exec "$@" """,
        "sh",
    ]

    signal.signal(signal.SIGTERM, signal.default_int_handler)
    configure(place)
    try:
        get_base(place, users_environment)
        return build() or subprocess.call(
            [
                *(namespaces if is_root else []),
                sys.executable,
                "-m",
                "pytest",
                __file__,
                *sys.argv[1:],
            ],
            env={**os.environ, "PERCH_BUILT": "1"},
        )
    finally:
        if not kept:
            # Without root, the layers belong to the user's other ids. `migrate`
            # ends the process that keeps the namespace of these ids.
            run("podman", "rmi", "--all", "--force")
            run("podman", "system", "migrate")
            run("umount", place / "storage/overlay")
            shutil.rmtree(place, ignore_errors=True)


if __name__ == "__main__":
    sys.exit(build_and_test())
