"""tests/system/test_ipv6_services.py -- IPv6 outside the bus: the page, the port
service, MAVLink, MQTT and etcd.

The test runs in namespaces of its own, with its own /etc/hosts. There, all of
2001:db8::/32 belongs to this machine, and no route leads out.
"""

# test: all needs=web,mqtt,etcd
# test: guards=shared/inet,services/extras/common/http,services/extras/common/mqtt
# test: guards=services/extras/common/mavlink
# test: guards=services/node/etcd

import contextlib
import hashlib
import http.client
import os
import re
import resource
import select
import socket
import subprocess
import tempfile
import time
from pathlib import Path
from shlex import split

import pytest

import airways
import hosts
from cluster import BIN, Cluster, needs, needs_etcd, run, until

HOSTS = """127.0.0.1 localhost both only4
::1 localhost both only6
::1 only6
2001:db9::1 elsewhere
127.0.0.1 late
2001:db9::2 late
"""
FILES = "PERCH_TEST_FILES"
IP_FREEBIND = 15  # Python has no name for it
CONTROLLER = BIN / "perch-controller"
STREAMS_MAX = 500  # of perch-web
# EXTENDED_SYS_STATE of system 1 in MAVLink 2, up to its signature
STATE = bytes.fromhex("fd020100080101f50000000225e9")
PASSPHRASE = "a long random passphrase"


pytestmark = pytest.mark.namespace


def set_up():
    """Prepare the namespaces. With bindv6only, a socket at [::] takes IPv4 only
    if its program asks for that."""
    Path(file("hosts")).write_text(HOSTS)
    hosts.check("mount", "--bind", file("hosts"), "/etc/hosts")
    hosts.check(
        "sh",
        "-ec",
        """ip link set lo up
        ip address add fe80::1/64 dev lo
        ip -6 route add local 2001:db8::/32 dev lo
        echo 1 >/proc/sys/net/ipv6/bindv6only
        for ip in 2001:db8::5 2001:db8::6 2001:db8::7 2001:db8::8; do
            ip address add $ip dev lo
        done""",
    )


@pytest.fixture(autouse=True)
def files():
    """Make a directory for the test's files."""
    if hosts.is_inside():
        set_up()
        yield
        return
    with tempfile.TemporaryDirectory(prefix="perch-test-") as folder:
        os.environ[FILES] = folder
        yield


def file(name):
    return Path(os.environ[FILES], name)


def certificate():
    """Make a certificate that is valid for ::1 and for the name `both`."""
    assert (
        run(
            *split(
                "openssl req -x509 -newkey ed25519 -nodes -subj /CN=server "
                "-addext subjectAltName=IP:::1,DNS:both"
            ),
            "-keyout",
            file("own.key"),
            "-out",
            file("own.pem"),
        )[0]
        == 0
    ), "a certificate"


def listens(host, port):
    with contextlib.suppress(OSError):
        socket.create_connection((host, port)).close()
        return True
    return False


# ---- HTTP ----


def status_of(host, port, path, **headers):
    """Return the status of an answer, or None if nobody listens."""
    link = http.client.HTTPConnection(host, port, 60)
    with contextlib.closing(link), contextlib.suppress(ConnectionRefusedError):
        link.request("GET", path, headers=headers)
        return link.getresponse().status
    return None


def start_web(cluster, host):
    """Start perch-web. Return its port, and the host in the logged URL."""
    port = cluster.free_ports(1)
    name = f"web{port}"
    cluster.start(
        name, BIN / "perch-web", "--config", cluster.conf("observer"), "--listen", f"{host}:{port}"
    )
    shown = until(
        lambda: re.search(f"page is at http://(.*):{port}/", cluster.log(name)),
        20,
        "the page's URL",
    )[1]
    until(
        lambda: status_of(shown.strip("[]"), port, "/healthz") == 200,
        20,
        "a healthy page at " + shown,
    )
    return port, shown


def page_listens(cluster):
    for host, shown, reached in (
        ("[::1]", "[::1]", ["::1"]),
        ("[::]", "127.0.0.1", ["127.0.0.1", "::1", "2001:db8::7"]),
        ("0.0.0.0", "127.0.0.1", ["127.0.0.1"]),
        ("only4", "127.0.0.1", ["127.0.0.1"]),
        ("only6", "[::1]", ["::1"]),
        ("localhost", "[::1]", ["::1", "127.0.0.1"]),
    ):
        port, logged = start_web(cluster, host)
        assert logged == shown, (host, logged)
        for address in "127.0.0.1", "::1", "2001:db8::7":
            for path in "/", "/metrics", "/healthz":
                status = status_of(address, port, path)
                assert status == (200 if address in reached else None), (
                    host,
                    address,
                    path,
                    status,
                )
        for name, status in ("[2001:db8::7]:80", 200), ("[evil.example]", 421):
            assert status_of(reached[0], port, "/", Host=name) == status, name
        cluster.stop(f"web{port}")


def wrong_addresses(cluster):
    """An address or a name may be missing only while the machine starts. So the
    exit code is not 2, after which systemd would give the service up."""
    with socket.create_server(("::1", 0), family=socket.AF_INET6) as other:
        for listen, wanted, fix in (
            ("::1:8080", 2, "brackets"),
            ("[2001:db9::1]:8080", 1, "does not have"),
            ("elsewhere:8080", 1, "does not have"),
            ("nowhere.invalid:8080", 1, "no address was found"),
            (f"both:{other.getsockname()[1]}", 2, "in use"),
        ):
            code, _, err = run(
                BIN / "perch-web", "--config", cluster.conf("observer"), "--listen", listen
            )
            assert code == wanted and listen in err and fix in err, (code, err)


def reader(stack, port, source):
    """Ask for the event stream from this address. Return the status."""
    link = stack.enter_context(socket.socket(socket.AF_INET6))
    link.settimeout(60)
    link.setsockopt(socket.SOL_IP, IP_FREEBIND, 1)
    link.bind((source, 0))
    link.connect(("::1", port))
    link.sendall(
        b"GET /api/v1/events HTTP/1.1\r\nHost: [::1]\r\nX-Forwarded-For: 127.0.0.1\r\n\r\n"
    )
    return int(link.recv(12, socket.MSG_WAITALL)[9:])


def networks_share_the_page(cluster):
    """One customer takes all places for readers, each from another address. He
    gets no more, but his nearest neighbour does."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    for pattern, count, neighbour in (
        ("2001:db8:1:1::%x", 1000, "2001:db8:1:2::1"),
        ("2001:db8:1:%x::1", 256, "2001:db8:1:100::1"),
        ("2001:db8:1:%x::1", 1000, "2001:db8:2::1"),
    ):
        port, _ = start_web(cluster, "[::1]")
        with contextlib.ExitStack() as stack:
            for i in range(STREAMS_MAX):
                assert reader(stack, port, pattern % (i % count)) == 200, i
            assert reader(stack, port, pattern % 255) == 503, pattern
            for source in 10 * [neighbour, "::1"]:
                assert reader(stack, port, source) == 200, (pattern, source)
        cluster.stop(f"web{port}")


def port_service_listens(cluster):
    service = airways.Service(cluster)
    service.stop()
    for listen in "[::]", "localhost":
        port = cluster.free_ports(1)
        cluster.start("airway", *service.command, "--listen", f"{listen}:{port}")
        for host in "::1", "127.0.0.1":
            until(
                lambda: status_of(host, port, "/awshealth/check.html") == 200,
                20,
                "a healthy service at " + host,
            )
            assert status_of(host, port, "/asset/api/droneport/info/list") == 401, (
                "a call without a token"
            )
        cluster.stop("airway")


def test_servers():
    with Cluster(nodes=1) as cluster:
        page_listens(cluster)
        wrong_addresses(cluster)
        networks_share_the_page(cluster)
        port_service_listens(cluster)


# ---- MAVLink ----


@contextlib.contextmanager
def controller(*options):
    """Run a controller without a ledger. Yield a function that reads its log."""
    with (
        open(file("log"), "w") as log,
        subprocess.Popen(
            [CONTROLLER, "--port", "haneda", "--pads", "A", "--try", *options],
            stdin=subprocess.PIPE,
            stdout=log,
            stderr=log,
        ) as process,
    ):

        def logged():
            return Path(file("log")).read_text()

        try:
            yield logged
        except AssertionError:
            print(logged())
            raise
        finally:
            process.kill()


def mavlink_at(host):
    Path(file("mavlink.key")).touch(0o600)
    Path(file("mavlink.key")).write_text(PASSPHRASE)
    return controller(
        *split(f"--driver mavlink --mavlink-vehicles 1:JA01:A --mavlink-listen {host}:14550"),
        *("--mavlink-key", file("mavlink.key")),
    )


def signed_state():
    """Return EXTENDED_SYS_STATE of system 1, with a signature of MAVLink 2."""
    stamp = (time.time_ns() // 10_000 - 1420070400 * 100_000).to_bytes(6, "little")
    frame = STATE + b"\0" + stamp
    key = hashlib.sha256(PASSPHRASE.encode()).digest()
    return frame + hashlib.sha256(key + frame).digest()[:6]


def aircraft(source, target):
    """Return a socket that accepts only answers from the address it calls."""
    family, kind, _, _, own = socket.getaddrinfo(source, 14555, type=socket.SOCK_DGRAM)[0]
    link = socket.socket(family, kind | socket.SOCK_NONBLOCK)
    link.bind(own)
    link.connect(socket.getaddrinfo(target, 14550)[0][4])
    return link


def change_address(verb, address):
    hosts.check("ip", "address", verb, address + "/128", "dev", "lo")


def is_answered(link):
    with contextlib.suppress(BlockingIOError, ConnectionRefusedError):
        link.send(signed_state())
        return link.recv(300)
    return False


def test_mavlink():
    for host, source, target in (
        ("[::]", "2001:db8::5", "2001:db8::8"),
        ("[::]", "fe80::1%lo", "fe80::1%lo"),
        ("[::]", "2001:db8::5", "fe80::1%lo"),
        ("[::]", "127.0.0.1", "127.0.0.2"),
        ("only6", "::1", "::1"),
        ("0.0.0.0", "127.0.0.1", "127.0.0.2"),
        ("both", "::1", "::1"),
        ("both", "127.0.0.1", "127.0.0.1"),
    ):
        with mavlink_at(host), aircraft(source, target) as link:
            until(lambda: is_answered(link), 10, f"an answer of {host} to {source}")

    with (
        mavlink_at("[::]") as log,
        aircraft("2001:db8::5", "::1") as link,
        aircraft("2001:db8::6", "::1") as neighbour,
    ):

        def is_disputed():
            is_answered(link)
            is_answered(neighbour)
            return re.search(".* both send as", log())

        line = until(is_disputed, 10, "a warning")[0]
        assert "[2001:db8::5]:14555" in line and "[2001:db8::6]:14555" in line, line


def test_mavlink_address_changes():
    """An address of the controller's name comes after its start. And an
    aircraft still gets messages when the address that it called is gone: one
    of them may be a go-around."""
    with mavlink_at("late") as log:
        until(lambda: "does not have the address [2001:db9::2]" in log(), 10, "a warning")
        change_address("add", "2001:db9::2")
        with aircraft("2001:db8::5", "2001:db9::2") as link:
            until(lambda: is_answered(link), 10, "an answer at the new address")

    with mavlink_at("[::]"):
        with aircraft("2001:db8::5", "2001:db9::2") as link:
            until(lambda: is_answered(link), 10, "an answer")
        change_address("delete", "2001:db9::2")
        with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as link:
            link.bind(("2001:db8::5", 14555))
            assert select.select([link], [], [], 10)[0], "another heartbeat"


# ---- MQTT and etcd ----


@pytest.mark.separate
def test_mqtt():
    """The broker has one kind of address at each port."""
    needs("mosquitto", "run/setup.sh docks installs it")
    certificate()
    tls = f"certfile {file('own.pem')}\nkeyfile {file('own.key')}\n"
    Path(file("broker.conf")).write_text(
        "user root\nallow_anonymous true\nlistener 1883 ::1\n"
        "listener 1884 127.0.0.1\nlistener 8883 ::1\n" + tls + "listener 8884 2001:db8::7\n" + tls
    )

    with (
        subprocess.Popen(
            ["mosquitto", "-c", file("broker.conf")], stderr=subprocess.DEVNULL
        ) as broker,
        contextlib.ExitStack() as stack,
    ):
        stack.callback(broker.kill)
        until(lambda: listens("2001:db8::7", 8884), 20, "a broker")
        for url, text in (
            ("mqtt://[::1]", "connected to [::1]:1883"),
            ("mqtt://only6", "connected to only6:1883"),
            ("mqtt://both", "connected to both:1883"),
            ("mqtt://both:1884", "connected to both:1884"),
            ("mqtts://[0::1]", "connected to [::1]:8883"),
            ("mqtts://both:8883", "connected to both:8883"),
            ("mqtts://[2001:db8::7]:8884", "verification failed"),
            ("mqtt://::1", "brackets"),
        ):
            with controller(
                *split("--driver mqtt --dialect iso5491"),
                "--data",
                file("data"),
                *split(
                    "--iso5491-operator owner "
                    "--iso5491-utm 00000000-0000-4000-8000-000000000001 "
                    "--iso5491-empty EMPTY --iso5491-occupied OCCUPIED --mqtt-devices A:PAD"
                ),
                "--mqtt-broker",
                url,
                *(["--mqtt-ca", file("own.pem")] if "s:" in url else []),
            ) as log:
                until(lambda: text in log(), 20, f"{url}: {text}")


def reserve(cluster, minutes):
    cluster.wallet("alice", f"reserve --port haneda --pad A --from +{minutes}m --for 5m")


@pytest.mark.separate
def test_etcd():
    """etcd has one kind of address at each port."""
    needs_etcd()
    certificate()
    urls = "http://[::1]:2379,http://127.0.0.1:2378,https://[::1]:2377"
    with (
        subprocess.Popen(
            [
                "etcd",
                "--data-dir",
                file("etcd"),
                "--listen-client-urls",
                urls,
                "--advertise-client-urls",
                urls,
                "--cert-file",
                file("own.pem"),
                "--key-file",
                file("own.key"),
                "--listen-peer-urls",
                "http://127.0.0.1:0",
            ],
            stderr=subprocess.DEVNULL,
        ) as server,
        contextlib.ExitStack() as stack,
    ):
        stack.callback(server.kill)
        until(lambda: listens("::1", 2379), 20, "an etcd")
        with Cluster(nodes=1, engine="etcd", etcd="http://[::1]:2379") as cluster:
            reserve(cluster, 10)
            node = cluster.json["nodes"][0]["name"]
            cluster.set_conf(node, f'etcd-ca = "{file("own.pem")}"')
            for i, url in enumerate(
                (
                    "http://only6:2379",
                    "http://both:2378",
                    "https://[::1]:2377",
                    "https://both:2377",
                ),
                2,
            ):
                cluster.set_conf(node, f'etcd = "{url}"')
                cluster.script("restart", node)
                reserve(cluster, 10 * i)


# ---- secrets and other machines ----


def secret(name, mode):
    file(name).write_text("a long random passphrase\n")
    file(name).chmod(mode)
    return file(name)


def test_unsafe_settings_are_refused():
    """No password leaves this machine in plain text, no unsigned MAVLink comes
    from another machine, and no secret is read from a file of all users."""
    private, public = secret("private", 0o600), secret("public", 0o644)
    pad = (CONTROLLER, *split("--port haneda --pads A --try --data"), file("data"))
    mavlink = (*pad, *split("--driver mavlink --mavlink-vehicles 1:JA01:A"))
    mqtt = (
        *pad,
        *split(
            "--driver mqtt --dialect iso5491 --iso5491-operator owner "
            "--iso5491-utm 00000000-0000-4000-8000-000000000001 --iso5491-empty EMPTY "
            "--iso5491-occupied OCCUPIED --mqtt-devices A:PAD --mqtt-user haneda --mqtt-broker"
        ),
    )

    with Cluster(nodes=1) as cluster:
        name = cluster.json["nodes"][0]["name"]
        fly = (BIN / "perch-wallet", "fly", "--config", cluster.wallet_conf("alice"))
        fly += ("--aircraft", "JA01", "--mavlink")
        node = (BIN / "perch-node", "--config", cluster.conf(name), "--etcd-user", "perch")
        etcd = "http://[::1]:2379 http://[2001:db8::7]:2379"

        def refuses(text, *command, code=2):
            status, _, err = run(*command, stdin=subprocess.DEVNULL, seconds=20)
            assert status == code and text in err, (command, status, err)

        refuses("any machine", *mavlink, "--mavlink-listen", "[::]:14560")
        refuses("any machine", *fly, "[2001:db8::7]:14551")
        refuses("chmod 600", *mavlink, "--mavlink-key", public)
        refuses("chmod 600", *fly, "[::1]:14551", "--mavlink-key", public)
        refuses("unencrypted", *mqtt, "mqtt://[2001:db8::7]", "--mqtt-password", private)
        refuses("chmod 600", *mqtt, "mqtt://[::1]", "--mqtt-password", public)
        refuses("chmod 600", *mqtt, "mqtts://[::1]", "--mqtt-cert", public, "--mqtt-key", public)

        cluster.script("stop", name)
        refuses("unencrypted", *node, "--etcd", etcd, "--etcd-password", private, code=1)
        refuses(
            "chmod 600", *node, "--etcd", "http://[::1]:2379", "--etcd-password", public, code=1
        )
        refuses("chmod 600", *node, "--etcd", "https://[::1]:2379", "--etcd-key", public, code=1)

        notify = (BIN / "perch-wallet", "notify", "--company", "alice", "--data", file("notify"))
        notify += ("--genesis", cluster.json["genesis"])
        refuses("unencrypted", *notify, "--webhook", "http://alice:word@[2001:db8::7]/")
        file("notify.conf").write_text('webhook = "https://[::1]/word"\n')
        file("notify.conf").chmod(0o644)
        refuses("chmod 600", *notify, "--config", file("notify.conf"))

        file("web.conf").write_text("control = /bin/false\ntoken = word\n")
        file("web.conf").chmod(0o644)
        web = (BIN / "perch-web", "--genesis", cluster.json["genesis"], "--listen", "[::1]:8080")
        refuses("chmod 600", *web, "--config", file("web.conf"))
