"""tests/system/test_etcd.py -- three nodes whose blocks are ordered by an etcd.

The leader and etcd are killed, etcd is full, asks for a password, voids its
tokens, is restored from a backup, and sends answers that make no sense. Each
time, the nodes go on, or name the cause and the fix. No final transaction is
lost or there twice.
"""

# test: ci seconds=80 needs=etcd

import base64
import contextlib
import http.server
import json
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path

import pytest

from cluster import Cluster, finals, needs_etcd, until, wait_finals

RATE = 20
MEMBERS = 3  # of the etcd cluster in random_kills
KILLS_S = 600


@pytest.fixture(scope="module", autouse=True)
def etcd_is_installed():
    needs_etcd()


def call(cluster, path, token=None, **body):
    """Send a request to etcd, as its operators do with etcdctl."""
    url = re.search('etcd = "(.*)"', cluster.conf("the_leader_node").read_text()).group(1)
    try:
        with urllib.request.urlopen(
            urllib.request.Request(
                url + "/v3/" + path,
                json.dumps(body).encode(),
                {"Authorization": token} if token else {},
            ),
            None,
            20,
        ) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as error:
        raise AssertionError(f"{path}: {error.read()}") from error


def text(value):
    return base64.b64encode(value.encode()).decode()


def says(cluster, fault):
    """Wait until the log of a node names this fault, and return its line."""

    def line():
        logs = "".join(cluster.log(n["name"]) for n in cluster.json["nodes"])
        return re.findall(f".*{fault}: .*", logs)

    return until(line, 20, "the log says " + fault)


def is_full(cluster):
    member = call(cluster, "maintenance/status")["header"]["member_id"]
    call(cluster, "maintenance/alarm", action="ACTIVATE", memberID=member, alarm="NOSPACE")
    says(cluster, "etcd_full")
    call(cluster, "maintenance/alarm", action="DEACTIVATE", memberID=member, alarm="NOSPACE")


def asks_for_passwords(cluster):
    """Switch etcd's authentication on, and give each node what it misses."""
    call(cluster, "auth/role/add", name="perch")
    call(
        cluster,
        "auth/role/grant",
        name="perch",
        perm={"permType": "READWRITE", "key": text("perch/"), "range_end": text("perch0")},
    )
    for user, role in (("root", "root"), ("perch", "perch"), ("stranger", None)):
        call(cluster, "auth/user/add", name=user, password="secret")
        if user == "root":
            call(cluster, "auth/role/add", name="root")
        if role:
            call(cluster, "auth/user/grant", user=user, role=role)
    call(cluster, "auth/enable")
    says(cluster, "etcd_user")
    password = cluster.base / "password"
    password.touch(0o600)
    for user, word, fault in (
        ("stranger", "secret", "etcd_rights"),
        ("perch", "wrong", "etcd_password"),
        ("perch", "secret", None),
    ):
        password.write_text(word + "\n")
        for node in cluster.json["nodes"]:
            cluster.set_conf(node["name"], "etcd-user = " + user)
            cluster.set_conf(node["name"], f'etcd-password = "{password}"')
        names = [n["name"] for n in cluster.json["nodes"]]
        cluster.script("restart", *(names if fault is None else names[:1]))
        if fault:
            says(cluster, fault)


def toggles_authentication(cluster, watched):
    """The nodes have a user and a token, and need no restart."""
    token = call(cluster, "auth/authenticate", name="root", password="secret")["token"]
    call(cluster, "auth/disable", token)
    wait_finals(watched, RATE)
    call(cluster, "auth/enable")
    wait_finals(watched, RATE)


def takes_jwts(cluster):
    """Let etcd give JWTs. Each change of its users makes them all invalid."""
    key = cluster.base / "jwt.key"
    subprocess.run(
        ["openssl", "genrsa", "-out", key, "2048"], check=True, stderr=subprocess.DEVNULL
    )
    cluster.script("kill", "etcd")
    os.environ["ETCD_AUTH_TOKEN"] = f"jwt,priv-key={key},sign-method=RS256,ttl=1h"
    try:
        cluster.script("restart", "etcd")
    finally:
        del os.environ["ETCD_AUTH_TOKEN"]


def gets_a_user(cluster, name):
    token = call(cluster, "auth/authenticate", name="root", password="secret")["token"]
    assert token.count(".") == 2, "a JWT"
    call(cluster, "auth/user/add", token, name=name, password="secret")


def is_restored(cluster, backup):
    """Give etcd an old copy of its data. Then do what the nodes advise."""
    data = cluster.dir / "etcd/data"
    cluster.script("kill", "etcd")
    shutil.rmtree(data)
    Path(backup).rename(data)
    cluster.script("restart", "etcd")
    advice = [
        re.search("etcdctl del --prefix (.*) && etcdctl put (.*) '(([0-9]+) .*)'", line)
        for line in says(cluster, "etcd_rolled_back")
    ]
    blocks, key, head, _ = max(
        (found.groups() for found in advice), key=lambda found: int(found[3])
    )
    call(cluster, "kv/deleterange", key=text(blocks), range_end=text(blocks + "0"))
    call(cluster, "kv/put", key=text(key), value=text(head))


def test_survives():
    with Cluster(nodes=3, engine="etcd") as cluster:
        backup = cluster.base / "backup"
        with cluster.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            cluster.script("kill", "etcd")
            shutil.copytree(cluster.dir / "etcd/data", backup)
            cluster.script("restart", "etcd")
            wait_finals(watched, RATE)
            leader = cluster.wait_leader()
            cluster.script("kill", leader)
            wait_finals(watched, RATE)
            assert cluster.wait_leader() != leader, "a dead node leads"
            cluster.script("restart", leader)
            is_full(cluster)
            wait_finals(watched, RATE)
            is_restored(cluster, backup)
            wait_finals(watched, RATE)
            asks_for_passwords(cluster)
            wait_finals(watched, RATE)
            toggles_authentication(cluster, watched)
            takes_jwts(cluster)
            for name in "first", "second":
                wait_finals(watched, RATE)
                gets_a_user(cluster, name)
            toggles_authentication(cluster, watched)
        final = finals(watched)
        cluster.expect_all([row for _, row in final])
        cluster.wait_agreement()
        print(f"{len(final)} final, none lost")


class LyingEtcd(http.server.ThreadingHTTPServer):
    """Passes requests on to an etcd. While there is a `lie`, it changes the
    answers to transactions."""

    daemon_threads = True

    def __init__(self, port, etcd_port):
        self.lie, self.lies, self.watches = None, 0, 0
        self.etcd = f"http://127.0.0.1:{etcd_port}"
        super().__init__(("127.0.0.1", port), LyingEtcd.Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            self.server.watches += self.path == "/v3/watch"
            lie = self.path == "/v3/kv/txn" and self.server.lie
            try:
                with urllib.request.urlopen(self.server.etcd + self.path, body, 60) as answer:
                    if lie:
                        status, text = lie(answer.read())
                        self.server.lies += 1
                        self.send_response(status)
                        self.send_header("Content-Length", str(len(text)))
                        self.end_headers()
                        self.wfile.write(text)
                        return
                    self.send_response(200)
                    self.end_headers()
                    for line in answer:  # a watch has no end
                        self.wfile.write(line)
            except OSError:  # the node or etcd has closed the connection
                pass


def changed(response, member, value):
    """Return a lie: a member of etcd's first (0: head) or second response
    (1: leader) has another value."""

    def lie(answer):
        answer = json.loads(answer)
        for key in answer["responses"][response].get("response_range", {}).get("kvs", ()):
            key[member] = value
        return 200, json.dumps(answer).encode()

    return lie


LIES = {
    "no body": lambda _: (200, b""),
    "an error without a body": lambda _: (400, b""),
    "another program": lambda _: (200, b"<html>It works!</html>"),
    "an empty object": lambda _: (200, b"{}"),
    "an impossible head": changed(0, "value", text(f"{2**64 - 1} {64 * 'a'}")),
    "a head far ahead": changed(0, "value", text(f"{2**53 - 1} {64 * 'a'}")),
    "a head without a hash": changed(0, "value", text("7")),
    "an impossible term": changed(1, "mod_revision", str(2**64 - 1)),
    "the last term": changed(1, "mod_revision", str(2**53 - 1)),
    "a term that is no text": changed(1, "mod_revision", {"a": [1]}),
    "a leader without a key": changed(1, "value", "AAAA"),
}


def await_etcd(url):
    """Wait until this member answers HTTP, which it does after an election."""

    def answers():
        with contextlib.suppress(OSError):
            return urllib.request.urlopen(url + "/version", timeout=3).read()

    until(answers, 20, url + " answers")


def test_lies():
    """An etcd that answers nonsense stops no node. With right answers, they go
    on."""
    cluster = Cluster(nodes=3)
    etcd, port = cluster.first_port + 30, cluster.first_port + 32
    cluster.options += ["--engine", "etcd", "--etcd", f"http://127.0.0.1:{port}"]
    with LyingEtcd(port, etcd) as lying, lone_etcd(etcd):
        try:
            with cluster:
                alive = {n["name"] for n in cluster.json["nodes"]}
                with cluster.traffic(RATE) as watched:
                    wait_finals(watched, RATE)
                    for name, lie in LIES.items():
                        lying.lies, lying.lie = 0, lie
                        until(lambda: lying.lies >= 20, 20, name)
                        lying.lie = None
                        wait_finals(watched, RATE)
                        assert {n["name"] for n in cluster.status()["nodes"] if n["up"]} == alive, (
                            name + " ends a node"
                        )
                says(cluster, "etcd_answer")
                cluster.expect_all([row for _, row in finals(watched)])
                cluster.wait_agreement()
        finally:
            lying.shutdown()


@contextlib.contextmanager
def lone_etcd(port, *options):
    """Run an etcd of one member, and yield its URL."""
    url = f"http://127.0.0.1:{port}"
    with (
        tempfile.TemporaryDirectory() as data,
        subprocess.Popen(
            [
                "etcd",
                "--data-dir",
                data,
                "--listen-client-urls",
                url,
                "--advertise-client-urls",
                url,
                "--listen-peer-urls",
                "http://127.0.0.1:0",
                *options,
            ],
            stderr=subprocess.DEVNULL,
        ) as member,
    ):
        try:
            await_etcd(url)
            yield url
        finally:
            member.kill()


@contextlib.contextmanager
def web_server(port, version):
    """Run a server that has only the page /version, and yield its URL."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def do_GET(self):
            self.send_response(200)
            self.end_headers()
            self.wfile.write(version)

        def do_POST(self):
            self.rfile.read(int(self.headers["Content-Length"]))
            self.send_error(404)

    with http.server.HTTPServer(("127.0.0.1", port), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{port}"
        finally:
            server.shutdown()


def up_fails(cluster, url, *words):
    code, out, err = cluster.try_script("up", *cluster.options, "--etcd", url)
    assert code == 1 and all(word in err for word in (url, *words)), out + err
    assert not cluster.dir.exists(), "a wrong --etcd leaves a directory"


def test_unusable():
    """`up --etcd URL` names cause and fix if the nodes cannot use that etcd."""
    cluster = Cluster(nodes=1)
    port = cluster.first_port + 30
    closed = f"http://127.0.0.1:{port + 9}"
    with contextlib.ExitStack() as stack:
        stack.push(cluster)
        up_fails(cluster, "127.0.0.1:2379", "no URL")
        up_fails(cluster, closed, "refused", "start etcd")
        with socket.create_server(("127.0.0.1", port)):
            up_fails(cluster, f"http://127.0.0.1:{port}", "no answer")
        with web_server(port + 1, b"<html>It works!</html>") as url:
            up_fails(cluster, url, "another program")
        with web_server(port + 2, b'{"etcdserver":"3.3.25"}') as url:
            up_fails(cluster, url, "etcd 3.3", "3.4 or newer")
        with lone_etcd(port + 3, "--enable-grpc-gateway=false") as url:
            up_fails(cluster, url, "enable-grpc-gateway")

        with lone_etcd(port + 4) as url:
            up_fails(cluster, url.replace("http", "https"), "http")
            cluster.script("up", *cluster.options, "--etcd", closed + " " + url)
            cluster.script("down")
        # The ledger may have left etcd since then.
        code, _, err = cluster.try_script("up")
        assert code == 0 and "refused" in err, err

        with lone_etcd(port + 5) as url:
            cluster.set_conf("the_leader_node", f'etcd = "{url}"')
            call(cluster, "auth/user/add", name="root", password="secret")
            call(cluster, "auth/role/add", name="root")
            call(cluster, "auth/user/grant", user="root", role="root")
            call(cluster, "auth/enable")
            cluster.script("down")
            code, _, err = cluster.try_script("up", "--etcd", url)
            assert code == 1 and "wants a user" in err, err


def start_member(cluster, number):
    """Start a member of an etcd cluster. Its data stays where it is."""
    client, peer = (
        [f"http://127.0.0.1:{cluster.etcd_port + 2 * i + k}" for i in range(MEMBERS)]
        for k in range(2)
    )
    cluster.start(
        f"etcd{number}",
        "etcd",
        "--name",
        str(number),
        "--data-dir",
        cluster.dir / f"etcd{number}",
        "--listen-client-urls",
        client[number],
        "--advertise-client-urls",
        client[number],
        "--listen-peer-urls",
        peer[number],
        "--initial-advertise-peer-urls",
        peer[number],
        "--initial-cluster",
        ",".join(f"{i}={url}" for i, url in enumerate(peer)),
    )


def test_watch_leaves_a_silent_member():
    """Two relays to one etcd stand for two members. The first one stops without
    closing its connections."""
    cluster = Cluster(nodes=1)
    etcd = cluster.first_port + 30
    urls = [f"http://127.0.0.1:{etcd + i}" for i in (2, 3)]
    cluster.options += ["--engine", "etcd", "--etcd", " ".join(urls)]
    with LyingEtcd(etcd + 2, etcd) as first, LyingEtcd(etcd + 3, etcd) as second:
        try:
            with lone_etcd(etcd), cluster:
                until(lambda: first.watches, 20, "the node watches")
                first.shutdown()  # it accepts no further request
                until(lambda: second.watches, 20, "the watch moves")
                assert "so this node uses " + urls[1] in cluster.log("the_leader_node")
        finally:
            first.shutdown()
            second.shutdown()


@pytest.mark.long
def test_random_kills():
    """For ten minutes, kill nodes and members of etcd, often several at once.
    All of them come back."""
    cluster = Cluster(nodes=3)
    cluster.etcd_port = cluster.first_port + 30
    urls = [f"http://127.0.0.1:{cluster.etcd_port + 2 * i}" for i in range(MEMBERS)]
    with cluster:
        for i in range(MEMBERS):
            start_member(cluster, i)
        await_etcd(urls[0])
        cluster.script("down")
        cluster.options += ["--etcd", " ".join(urls)]
        cluster.up()

        names = [n["name"] for n in cluster.json["nodes"]]
        kills = 0
        random.seed(os.environ.get("PERCH_SEED"))
        with cluster.traffic(RATE) as watched:
            cluster.wallet("authority", "set-engine etcd")
            until(
                lambda: (
                    {n["chains"][0]["engine"] for n in cluster.status()["nodes"] if n["chains"]}
                    == {"etcd"}
                ),
                30,
                "the nodes use etcd",
            )
            end = time.monotonic() + KILLS_S
            while time.monotonic() < end:
                nodes = random.sample(names, random.randrange(3))
                members = random.sample(range(MEMBERS), random.randrange(3))
                for i in members:
                    process = cluster.processes.pop(f"etcd{i}")
                    process.send_signal(signal.SIGKILL)
                    process.wait()
                if nodes:
                    cluster.script("kill", *nodes)
                kills += len(nodes) + len(members)
                time.sleep(random.uniform(0, 3))  # the time they are down
                for i in members:
                    start_member(cluster, i)
                if nodes:
                    cluster.script("restart", *nodes)
                wait_finals(watched, RATE)
        rows = [row for _, row in finals(watched)]
        cluster.expect_all(rows)
        cluster.wait_agreement()
        print(f"{kills} kills, {len(rows)} final, none lost")
