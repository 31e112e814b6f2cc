#!/usr/bin/env python3
"""tests/system/etcd.py -- three nodes whose blocks are ordered by an etcd.

The leader and etcd are killed, etcd is full, asks for a password, voids its
tokens, is restored from a backup, and sends answers that make no sense. Each
time, the nodes go on, or name the cause and the fix. No final transaction is
lost or there twice.
"""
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
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.request

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import LONG, Cluster, expect, finals, main  # noqa: E402
from cluster import needs_etcd, until, wait_finals  # noqa: E402

RATE = 20
MEMBERS = 3  # of the etcd cluster in random_kills
KILLS_S = 600


def call(c, path, token=None, **body):
    """Send a request to etcd, as its operators do with etcdctl."""
    with open(c.conf("the_leader_node")) as file:
        url = re.search('etcd = "(.*)"', file.read()).group(1)
    try:
        with urllib.request.urlopen(urllib.request.Request(
                url + "/v3/" + path, json.dumps(body).encode(),
                {"Authorization": token} if token else {}), None,
                20) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as error:
        raise AssertionError("%s: %s" % (path, error.read())) from error


def text(value):
    return base64.b64encode(value.encode()).decode()


def says(c, fault):
    """Wait until the log of a node names this fault, and return its line."""
    def line():
        logs = "".join(c.log(n["name"]) for n in c.json["nodes"])
        return re.findall(".*%s: .*" % fault, logs)
    return until(line, 20, "the log says " + fault)


def is_full(c):
    member = call(c, "maintenance/status")["header"]["member_id"]
    call(c, "maintenance/alarm", action="ACTIVATE", memberID=member,
         alarm="NOSPACE")
    says(c, "etcd_full")
    call(c, "maintenance/alarm", action="DEACTIVATE", memberID=member,
         alarm="NOSPACE")


def asks_for_passwords(c):
    """Switch etcd's authentication on, and give each node what it misses."""
    call(c, "auth/role/add", name="perch")
    call(c, "auth/role/grant", name="perch", perm={
        "permType": "READWRITE", "key": text("perch/"),
        "range_end": text("perch0")})
    for user, role in (("root", "root"), ("perch", "perch"),
                       ("stranger", None)):
        call(c, "auth/user/add", name=user, password="secret")
        if user == "root":
            call(c, "auth/role/add", name="root")
        if role:
            call(c, "auth/user/grant", user=user, role=role)
    call(c, "auth/enable")
    says(c, "etcd_user")
    password = os.path.join(c.base, "password")
    for user, word, fault in (("stranger", "secret", "etcd_rights"),
                              ("perch", "wrong", "etcd_password"),
                              ("perch", "secret", None)):
        with open(password, "w") as file:
            file.write(word + "\n")
        for node in c.json["nodes"]:
            c.set_conf(node["name"], "etcd-user = " + user)
            c.set_conf(node["name"], 'etcd-password = "%s"' % password)
        names = [n["name"] for n in c.json["nodes"]]
        c.script("restart", *(names if fault is None else names[:1]))
        if fault:
            says(c, fault)


def takes_jwts(c):
    """Let etcd give JWTs. Each change of its users makes them all invalid."""
    key = os.path.join(c.base, "jwt.key")
    subprocess.run(["openssl", "genrsa", "-out", key, "2048"], check=True,
                   stderr=subprocess.DEVNULL)
    c.script("kill", "etcd")
    os.environ["ETCD_AUTH_TOKEN"] = (
        "jwt,priv-key=%s,sign-method=RS256,ttl=1h" % key)
    try:
        c.script("restart", "etcd")
    finally:
        del os.environ["ETCD_AUTH_TOKEN"]


def gets_a_user(c, name):
    token = call(c, "auth/authenticate", name="root",
                 password="secret")["token"]
    expect(token.count(".") == 2, "a JWT")
    call(c, "auth/user/add", token, name=name, password="secret")


def is_restored(c, backup):
    """Give etcd an old copy of its data. Then do what the nodes advise."""
    data = os.path.join(c.dir, "etcd", "data")
    c.script("kill", "etcd")
    shutil.rmtree(data)
    os.rename(backup, data)
    c.script("restart", "etcd")
    advice = [re.search("etcdctl del --prefix (.*) && etcdctl put (.*) "
                        "'(([0-9]+) .*)'", line)
              for line in says(c, "etcd_rolled_back")]
    blocks, key, head, _ = max((found.groups() for found in advice),
                               key=lambda found: int(found[3]))
    call(c, "kv/deleterange", key=text(blocks), range_end=text(blocks + "0"))
    call(c, "kv/put", key=text(key), value=text(head))


def survives():
    with Cluster(nodes=3, engine="etcd") as c:
        backup = os.path.join(c.base, "backup")
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            c.script("kill", "etcd")
            shutil.copytree(os.path.join(c.dir, "etcd", "data"), backup)
            c.script("restart", "etcd")
            wait_finals(watched, RATE)
            leader = c.wait_leader()
            c.script("kill", leader)
            wait_finals(watched, RATE)
            expect(c.wait_leader() != leader, "a dead node leads")
            c.script("restart", leader)
            is_full(c)
            wait_finals(watched, RATE)
            is_restored(c, backup)
            wait_finals(watched, RATE)
            asks_for_passwords(c)
            wait_finals(watched, RATE)
            takes_jwts(c)
            for name in "first", "second":
                wait_finals(watched, RATE)
                gets_a_user(c, name)
            wait_finals(watched, RATE)
        final = finals(watched)
        c.expect_all([row for _, row in final])
        c.wait_agreement()
        print("%d final, none lost" % len(final))


class LyingEtcd(http.server.ThreadingHTTPServer):
    """Passes requests on to an etcd. While there is a `lie`, it changes the
    answers to transactions."""
    daemon_threads = True

    def __init__(self, port, etcd_port):
        self.lie, self.lies = None, 0
        self.etcd = "http://127.0.0.1:%d" % etcd_port
        super().__init__(("127.0.0.1", port), LyingEtcd.Handler)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    class Handler(http.server.BaseHTTPRequestHandler):
        def log_message(self, *_):
            pass

        def do_POST(self):
            body = self.rfile.read(int(self.headers["Content-Length"]))
            lie = self.path == "/v3/kv/txn" and self.server.lie
            try:
                with urllib.request.urlopen(
                        self.server.etcd + self.path, body, 20) as answer:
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
        for key in answer["responses"][response].get(
                "response_range", {}).get("kvs", ()):
            key[member] = value
        return 200, json.dumps(answer).encode()
    return lie


LIES = {
    "no body": lambda _: (200, b""),
    "an error without a body": lambda _: (400, b""),
    "another program": lambda _: (200, b"<html>It works!</html>"),
    "an empty object": lambda _: (200, b"{}"),
    "an impossible head": changed(
        0, "value", text("%d %s" % (2**64 - 1, 64 * "a"))),
    "a head far ahead": changed(
        0, "value", text("%d %s" % (2**53 - 1, 64 * "a"))),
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


def lies():
    """An etcd that answers nonsense stops no node. With right answers, they go
    on."""
    c = Cluster(nodes=3)
    etcd, port = c.first_port + 30, c.first_port + 32
    c.options += ["--engine", "etcd", "--etcd", "http://127.0.0.1:%d" % port]
    with LyingEtcd(port, etcd) as lying, lone_etcd(etcd):
        try:
            with c:
                alive = {n["name"] for n in c.json["nodes"]}
                with c.traffic(RATE) as watched:
                    wait_finals(watched, RATE)
                    for name, lie in LIES.items():
                        lying.lies, lying.lie = 0, lie
                        until(lambda: lying.lies >= 20, 20, name)
                        lying.lie = None
                        wait_finals(watched, RATE)
                        expect({n["name"] for n in c.status()["nodes"]
                                if n["up"]} == alive, name + " ends a node")
                says(c, "etcd_answer")
                c.expect_all([row for _, row in finals(watched)])
                c.wait_agreement()
        finally:
            lying.shutdown()


@contextlib.contextmanager
def lone_etcd(port, *options):
    """Run an etcd of one member, and yield its URL."""
    url = "http://127.0.0.1:%d" % port
    with tempfile.TemporaryDirectory() as data, subprocess.Popen(
            ["etcd", "--data-dir", data, "--listen-client-urls", url,
             "--advertise-client-urls", url, "--listen-peer-urls",
             "http://127.0.0.1:0", *options],
            stderr=subprocess.DEVNULL) as member:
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
            yield "http://127.0.0.1:%d" % port
        finally:
            server.shutdown()


def up_fails(c, url, *words):
    code, out, err = c.try_script("up", *c.options, "--etcd", url)
    expect(code == 1 and all(word in err for word in (url, *words)), out + err)
    expect(not os.path.exists(c.dir), "a wrong --etcd leaves a directory")


def unusable():
    """`up --etcd URL` names cause and fix if the nodes cannot use that etcd."""
    c = Cluster(nodes=1)
    port = c.first_port + 30
    closed = "http://127.0.0.1:%d" % (port + 9)
    with contextlib.ExitStack() as stack:
        stack.push(c)
        up_fails(c, "127.0.0.1:2379", "no URL")
        up_fails(c, closed, "refused", "start etcd")
        with socket.create_server(("127.0.0.1", port)):
            up_fails(c, "http://127.0.0.1:%d" % port, "no answer")
        with web_server(port + 1, b"<html>It works!</html>") as url:
            up_fails(c, url, "another program")
        with web_server(port + 2, b'{"etcdserver":"3.3.25"}') as url:
            up_fails(c, url, "etcd 3.3", "3.4 or newer")
        with lone_etcd(port + 3, "--enable-grpc-gateway=false") as url:
            up_fails(c, url, "enable-grpc-gateway")

        with lone_etcd(port + 4) as url:
            up_fails(c, url.replace("http", "https"), "http")
            c.script("up", *c.options, "--etcd", closed + " " + url)
            c.script("down")
        # The ledger may have left etcd since then.
        code, _, err = c.try_script("up")
        expect(code == 0 and "refused" in err, err)

        with lone_etcd(port + 5) as url:
            c.set_conf("the_leader_node", 'etcd = "%s"' % url)
            call(c, "auth/user/add", name="root", password="secret")
            call(c, "auth/role/add", name="root")
            call(c, "auth/user/grant", user="root", role="root")
            call(c, "auth/enable")
            c.script("down")
            code, _, err = c.try_script("up", "--etcd", url)
            expect(code == 1 and "wants a user" in err, err)


def start_member(c, number):
    """Start a member of an etcd cluster. Its data stays where it is."""
    client, peer = (["http://127.0.0.1:%d" % (c.etcd_port + 2 * i + k)
                     for i in range(MEMBERS)] for k in range(2))
    c.start("etcd%d" % number, "etcd", "--name", str(number), "--data-dir",
            os.path.join(c.dir, "etcd%d" % number),
            "--listen-client-urls", client[number],
            "--advertise-client-urls", client[number],
            "--listen-peer-urls", peer[number],
            "--initial-advertise-peer-urls", peer[number],
            "--initial-cluster", ",".join(
                "%d=%s" % (i, url) for i, url in enumerate(peer)))


def random_kills():
    """For ten minutes, kill nodes and members of etcd, often several at once.
    All of them come back."""
    c = Cluster(nodes=3)
    c.etcd_port = c.first_port + 30
    urls = ["http://127.0.0.1:%d" % (c.etcd_port + 2 * i)
            for i in range(MEMBERS)]
    with c:
        for i in range(MEMBERS):
            start_member(c, i)
        await_etcd(urls[0])
        c.script("down")
        c.options += ["--etcd", " ".join(urls)]
        c.up()

        names = [n["name"] for n in c.json["nodes"]]
        kills = 0
        random.seed(os.environ.get("PERCH_SEED"))
        with c.traffic(RATE) as watched:
            c.wallet("authority", "set-engine", "etcd")
            until(lambda: {n["chains"][0]["engine"] for n in
                           c.status()["nodes"] if n["chains"]} == {"etcd"},
                  30, "the nodes use etcd")
            end = time.monotonic() + KILLS_S
            while time.monotonic() < end:
                nodes = random.sample(names, random.randrange(3))
                members = random.sample(range(MEMBERS), random.randrange(3))
                for i in members:
                    process = c.processes.pop("etcd%d" % i)
                    process.send_signal(signal.SIGKILL)
                    process.wait()
                if nodes:
                    c.script("kill", *nodes)
                kills += len(nodes) + len(members)
                time.sleep(random.uniform(0, 3))  # the time they are down
                for i in members:
                    start_member(c, i)
                if nodes:
                    c.script("restart", *nodes)
                wait_finals(watched, RATE)
        rows = [row for _, row in finals(watched)]
        c.expect_all(rows)
        c.wait_agreement()
        print("%d kills, %d final, none lost" % (kills, len(rows)))


if __name__ == "__main__":
    needs_etcd()
    main(survives, lies, unusable, *([random_kills] if LONG else []))
