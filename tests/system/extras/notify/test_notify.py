"""tests/system/extras/notify/test_notify.py -- perch-wallet notify delivers each event, whatever
happens to it, to its receiver or to the nodes. tests/unit/extras/notify/news.c has the events
themselves.
"""

# test: ci guards=services/extras/notify

import concurrent.futures
import contextlib
import email
import email.policy
import http.server
import json
import random
import re
import shutil
import threading
import time

import pytest

from cluster import ROOT, Cluster, needs, run, set_line, until
from networks import change_genesis
from signer import Signer, now_ms
from web_client import submit

FAULTS = 50  # so many kills at least, and so many failures of the receiver


class Webhook(http.server.ThreadingHTTPServer):
    """Keeps what it accepts. `answer` returns the status for a message, or None for none."""

    def __init__(self):
        self.messages, self.answer = [], lambda message: 200
        super().__init__(("127.0.0.1", 0), Post)
        self.url = f"http://127.0.0.1:{self.server_port}/hook"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def wait(self, event, seconds=20):
        found = until(lambda: [m for m in self.messages if m["event"] == event], seconds, event)
        return found[-1]


class Post(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with contextlib.suppress(ConnectionError, ValueError):  # the sender was killed
            message = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            status = self.server.answer(message)
            if status == 200:
                self.server.messages.append(message)
            if status:
                self.send_response(status)
                self.end_headers()

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def cluster():
    """A closed network, in which the senders have an observer's key, and no evaluator."""
    with Cluster(nodes=1) as running:
        change_genesis(running, "observers = anyone", "observers = enrolled")
        running.wallet(
            "authority", "register observer --name reader --party", running.new_wallet("reader")
        )
        yield running


@pytest.fixture
def hook():
    needs("curl", "run/setup.sh installs it")
    with Webhook() as server:
        yield server
        server.shutdown()


def start(cluster, name, words, *more):
    command = cluster.wallet_words("reader", "notify --data", cluster.base / name)
    cluster.start(name, *command, *words.split(), *more)


def book(cluster, port, pad, hours):
    with contextlib.closing(Signer(cluster, "alice")) as alice:
        return alice.reserve(port, pad, 3600 * hours, 3600 * hours + 60, "", 0)


def close(cluster, port, reason):
    with contextlib.closing(Signer(cluster, port)) as owner:
        assert owner.do("op_close_pad", port=port, reason=reason)[0] == "granted"


def test_a_closure_is_one_mail(cluster):
    """The program and the receivers' file are those of the guide. The phone is down."""
    needs("apprise", "run/setup.sh installs it")
    smtp = pytest.importorskip("aiosmtpd.controller", reason="run/setup.sh installs it")
    mails = []

    class Inbox:
        async def handle_DATA(self, server, session, envelope):
            mails.append(email.message_from_bytes(envelope.content, policy=email.policy.default))
            return "250 OK"

    port = cluster.free_ports(1)
    home = cluster.base / "home"
    home.mkdir()
    guide = (ROOT / "run/docs/extras/notify/README.md").read_text()
    address = re.search(r"mail=mailtos://\S+", guide)[0].replace("mail.example.com", "127.0.0.1")
    address = address.replace("mailtos://USER:PASSWORD@example.com", f"mailto://example.com:{port}")
    (home / "apprise.conf").write_text(f"{address}\nphone=json://127.0.0.1:1\n")
    settings = (ROOT / "run/conf/notify.conf").read_text()
    (home / "notify.conf").write_text(settings.replace("/var/lib/perch-notify", str(home)))
    for line in "company = alice", "lang = ja", 'desk = "https://perch.example.com/desk/"':
        set_line(home / "notify.conf", line)
    shutil.copy(cluster.dir / "genesis.zpl", home)
    shutil.copy(cluster.dir / "keys/reader.key", home / "notify.key")

    cluster.wallet("naha", "set-local-time --port naha --zone Asia/Tokyo --evaluator=")
    first = book(cluster, "naha", "A", 1)
    book(cluster, "naha", "A", 2)
    wallet = cluster.programs / "perch-wallet"
    options = "--config", home / "notify.conf", "--data", home / "data-mail"
    cluster.start("mail", "env", "-i", "PATH=/usr/bin", wallet, "notify", *options)
    until(lambda: "cannot deliver" in cluster.log("mail"), 20, "the server is down")

    server = smtp.Controller(Inbox(), hostname="127.0.0.1", port=port)
    server.start()
    try:
        until(lambda: mails, 20, "the first message")
        close(cluster, "naha", "強風 $(id)")
        final = time.monotonic()
        until(lambda: mails[1:], 10, "the closure's message")
        print(f"the mail came {time.monotonic() - final:.1f} s after the final block")
    finally:
        cluster.stop("mail")
        server.stop()

    assert [mail["Subject"] for mail in mails] == ["通知開始: alice", "閉鎖: naha"]
    text = mails[1].get_content()
    assert "（理由: 強風 id）（取り消し 2便、ダイバート 0便）" in text and "UTC" not in text
    assert "https://perch.example.com/desk/#flights?flight=" + first.hex() in text


def test_no_event_is_lost_over_kills_and_outages(cluster, hook):
    dice, lost, done = random.Random(), [], threading.Event()
    alice, authority = Signer(cluster, "alice"), Signer(cluster, "authority")

    def lose_flights():
        while not done.is_set():
            reservation = alice.reserve("kansai", "A", 3600, 3660, "", 0)
            assert authority.do("op_cancel", reservation=reservation)[0] == "granted"
            lost.append(reservation.hex())
            done.wait(0.1)

    def flights():
        firsts = {m["id"]: m for m in list(hook.messages)}.values()
        return [flight["reservation"] for m in firsts for flight in m["flights"]]

    attempts, kills = [], 0

    def answer(message):
        attempts.append(dice.choice([200] * 3 + [None, 302, 503]))
        return attempts[-1]

    start(cluster, "kills", "--company alice --webhook", hook.url)
    hook.wait("started")
    hook.answer = answer
    with concurrent.futures.ThreadPoolExecutor() as pool:
        losing = pool.submit(lose_flights)
        try:
            while kills < FAULTS or len(attempts) - attempts.count(200) < FAULTS:
                kills += 1
                before = len(attempts)
                if dice.random() < 0.7:  # the other kills hit the start
                    until(lambda: attempts[before:], 20, "an attempt", 0.01)  # noqa: B023
                time.sleep(dice.random() * 0.1)  # the moment of the kill
                cluster.processes["kills"].kill()
                cluster.stop("kills")
                start(cluster, "kills", "--company alice --webhook", hook.url)
        finally:
            done.set()
        losing.result()

    hook.answer = lambda message: 200
    until(lambda: flights() == lost, 30, "each flight, in order")
    cluster.stop("kills")
    sequences = [message["sequence"] for message in hook.messages]
    assert set(sequences) == set(range(1, sequences[-1] + 1))
    print(
        f"{len(lost)} events, {kills} kills, {len(attempts) - attempts.count(200)} failures of "
        f"the receiver, {len(sequences) - len(set(sequences))} duplicates"
    )


def test_a_refused_message_is_overtaken_and_kept(cluster, hook):
    hook.answer = lambda message: 400 if re.search("started|casino", json.dumps(message)) else 200
    start(cluster, "refused", "--port haneda --webhook", hook.url)
    until(lambda: "cannot deliver" in cluster.log("refused"), 20, "the refusal")
    close(cluster, "haneda", "casino")
    closed = hook.wait("closed", 40)
    assert closed["overtakes"] and "reason" not in closed and "not delivered" in closed["text"]
    until(lambda: "accepted a later message" in cluster.log("refused"), 20, "the log's error")
    cluster.stop("refused")

    hook.answer = lambda message: 200
    start(cluster, "refused", "--port haneda --webhook", hook.url)
    started = hook.wait("started")
    cluster.stop("refused")
    assert started["late"] and "is late" in started["text"]
    assert [message["sequence"] for message in hook.messages] == [2, 1]


def test_skip_drops_a_message(cluster, hook):
    hook.answer = lambda message: 400
    start(cluster, "skip", "--company bob --webhook", hook.url)
    refused = until(lambda: re.search(r"cannot deliver (\w+)", cluster.log("skip")), 20, "it")
    cluster.stop("skip")

    start(cluster, "skip", "--company bob --skip", refused[1], "--webhook", hook.url)
    until(lambda: "skipped " + refused[1] in cluster.log("skip"), 20, "the message is dropped")
    cluster.stop("skip")


def test_a_large_message_reaches_the_webhook(hook):
    """curl before 8.2 reads only 100 kB of a line of its settings."""
    first = now_ms() + 3600000
    slots = [{"start": first + 600000 * i, "end": first + 600000 * i + 60000} for i in range(800)]
    with Cluster(nodes=1) as cluster:
        with contextlib.closing(Signer(cluster, "alice")) as alice:
            for at in range(0, len(slots), 50):
                some = slots[at : at + 50]
                submit(alice, [("op_reserve", {"port": "naha", "pad": "A", **one}) for one in some])
        words = cluster.wallet_words("naha", "notify --port naha --data", cluster.base / "large")
        cluster.start("large", *words, "--webhook", hook.url)
        hook.wait("started")
        cluster.wallet("naha", "close-pad --port naha --pad A --reason repair")
        closed = hook.wait("closed", 40)
        cluster.stop("large")
    assert len(json.dumps(closed, separators=(",", ":"))) > 100 * 1024


def test_wrong_settings_end_it(cluster):
    for words, text in ("--company alicia", "no such operator"), ("--port a --company b", "one of"):
        words = cluster.wallet_words("reader", "notify " + words, "--data", cluster.base / "wrong")
        code, _, err = run(*words)
        assert code == 2 and text in err, err


def test_a_folder_that_may_recover_lets_systemd_restart_it(cluster):
    """Exit code 2 would stop the unit for good."""
    folder = cluster.base / "busy"
    words = cluster.wallet_words("reader", "notify --company alice --data", folder)
    code, _, err = run("sh", "-c", 'trap "" XFSZ; ulimit -f 0; exec "$@"', "sh", *words)
    assert code == 1 and "File too large" in err, err  # as on a full disk

    start(cluster, "busy", "--company alice")
    until(lambda: "delivered" in cluster.log("busy"), 20, "the first message")
    code, _, err = run(*words)
    cluster.stop("busy")
    assert code == 1 and "in use" in err, err

    code, _, err = run(*cluster.wallet_words("reader", "notify --port naha --data", folder))
    assert code == 2 and "a folder of its own" in err, err


def test_it_says_when_the_ledger_is_lost_and_restored(cluster, hook):
    node, backup = cluster.json["nodes"][0]["name"], cluster.base / "backup"
    cluster.run_node(node, "backup", backup)
    start(cluster, "restore", "--port kansai --lost-after 5s --webhook", hook.url)
    hook.wait("started")
    with contextlib.closing(Signer(cluster, "kansai")) as owner:
        owner.do("op_stop_pad", port="kansai", pad="B", reason="dog")
    assert hook.wait("stopped")["pads"] == ["B"]

    cluster.script("kill", node)
    hook.wait("ledger_lost")
    cluster.restore([node], backup)
    with contextlib.closing(Signer(cluster, "kansai")) as owner:
        owner.do("op_close_pad", port="kansai", pad="C", reason="ice", until=now_ms() + 3600000)
    for event in "restored", "ledger_back", "released", "closed":
        hook.wait(event)
    cluster.stop("restore")
