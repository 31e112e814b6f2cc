"""tests/attack/extras/test_web_flood.py -- clients that flood perch-web keep no honest one
out: it is served at its first try, and never refused as `busy`.
"""

# test: ci needs=web

import contextlib
import http.client
import json
import os
import select
import signal
import socket

import pytest

import slow_clock
from cluster import BIN, until
from pyclient import Identity, identity_of, now_ms

MANY = 300  # more requests than the places of one kind and the queue
PROMPT_S = 90  # a request that is lost inside perch-web takes 120 s
QUESTIONS_AT_ONCE, QUESTIONS_PER_S = 17, 100  # of services/extras/web/rates.c
PROXY, FLOODER, HONEST = "127.0.0.1", "127.0.0.2", "127.0.0.3"
SUBMIT = "/api/v1/transactions"


class Web:
    """perch-web, which trusts a proxy at PROXY."""

    def __init__(self, cluster, name="web"):
        self.port, self.slots = cluster.free_ports(1), 0
        self.alice, self.bob = (identity_of(cluster, "alice"), identity_of(cluster, "bob"))
        cluster.start(
            name,
            BIN / "perch-web",
            "--genesis",
            cluster.json["genesis"],
            "--listen",
            f"127.0.0.1:{self.port}",
            "--proxy",
            PROXY,
        )
        until(self.is_ready, 20, "perch-web has a state")

    def is_ready(self):
        with contextlib.suppress(OSError):
            return self.ask(HONEST, "/api/v1/ports")[0] == 200

    def send(self, address, path, body=None, forwarded=()):
        """Send a request, and return its connection."""
        link = socket.socket()
        # Small buffers leave an unread answer in perch-web's memory.
        link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        link.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1000)
        link.settimeout(PROMPT_S)
        link.bind((address, 0))
        link.connect(("127.0.0.1", self.port))
        lines = [
            f"{'POST' if body else 'GET'} {path} HTTP/1.1",
            "Host: localhost",
            "Content-Type: application/octet-stream",
            f"Content-Length: {len(body or b'')}",
            *("X-Forwarded-For: " + line for line in forwarded),
            "",
            "",
        ]
        link.sendall("\r\n".join(lines).encode() + (body or b""))
        return link

    def ask(self, *request, **more):
        return answer_of(self.send(*request, **more))

    def booking(self, wallet, count=1):
        """Return a signed transaction for slots that nobody else wants."""
        starts = [now_ms() + 10**7 + 10**5 * (self.slots + i) for i in range(count)]
        self.slots += count
        return wallet.tx(
            [
                ("op_reserve", {"port": "naha", "pad": "A", "start": start, "end": start + 1000})
                for start in starts
            ]
        )[2]


@pytest.fixture(scope="module")
def web(cluster):
    return Web(cluster)


def answer_of(link):
    with link:
        answer = http.client.HTTPResponse(link)
        answer.begin()
        return answer.status, answer.read()


def reservation_of(answer):
    reply = json.loads(answer[1])
    assert (
        answer[0] == 200 and reply["status"] == "final" and reply["ops"][0]["code"] == "granted"
    ), answer
    return reply["ops"][0]["reservation"]


def answered(links):
    return select.select(links, [], [], 0)[0]


@contextlib.contextmanager
def frozen(cluster, names):
    pids = [cluster.pid(name) for name in names]
    for pid in pids:
        os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def beside(cluster, web, flood, honest):
    """While no node answers, a flood takes all the places that it can get.
    Return the answer to an honest request that comes after it."""
    with frozen(cluster, [node["name"] for node in cluster.json["nodes"]]):
        links = [flood(i) for i in range(MANY)]
        until(lambda: answered(links), 20, "the flood has filled the queue")
        link = honest()
        # This one takes the same way, so the first one has had its turn.
        assert web.ask(HONEST, "/api/v1/status")[0] == 200, "no status"
    answer = answer_of(link)
    busy = [answer_of(link)[0] for link in links].count(503)
    assert busy > 0, "the flood was never refused"
    return answer


def test_a_wallet_floods(cluster, web):
    """The wallet counts, and not the address that both have."""
    bobs = [web.booking(web.bob) for _ in range(MANY)]
    reservation_of(
        beside(
            cluster,
            web,
            lambda i: web.send(FLOODER, SUBMIT, bobs[i]),
            lambda: web.send(FLOODER, SUBMIT, web.booking(web.alice)),
        )
    )


def test_strangers_sign_and_replay(cluster, web):
    """New keys give no new shares, and replays do not count for their
    wallet."""
    old = [web.booking(web.alice) for _ in range(MANY // 2)]
    for link in [web.send(HONEST, SUBMIT, signed) for signed in old]:
        reservation_of(answer_of(link))
    strange = [web.booking(Identity(web.alice.network, os.urandom(32))) for _ in range(MANY // 4)]
    bodies = strange + old + old
    reservation_of(
        beside(
            cluster,
            web,
            lambda i: web.send("127.0.0.4", SUBMIT, bodies[i]),
            lambda: web.send("127.0.0.5", SUBMIT, web.booking(web.alice)),
        )
    )


def test_behind_a_proxy(cluster, web):
    """Only the address counts that the trusted proxy has written."""
    path = "/api/v1/certified/1"

    def flood(i):
        invented = f"10.0.{i // 256}.{i % 256}"
        if i % 2:
            return web.send("127.0.0.6", path, forwarded=[invented])
        return web.send(PROXY, path, forwarded=[invented, "127.0.0.6"])

    answer = beside(cluster, web, flood, lambda: web.send(PROXY, path, forwarded=["192.0.2.1"]))
    # 504: it had its place, and the nodes of a busy machine woke too late.
    assert answer[0] in (200, 504), answer


def test_costly_requests(cluster):
    """A flood gets its rate limit, and another client overtakes its queue. With
    the slow clock, that queue lasts for half a minute."""
    with slow_clock.preloaded():
        web = Web(cluster, "slow-web")
    path, begun = "/api/v1/certified/1", slow_clock.now()
    links = [web.send(FLOODER, path) for _ in range(160)]

    until(lambda: len(answered(links)) > QUESTIONS_AT_ONCE, 20, "the flood has used its burst")
    assert web.ask(HONEST, path)[0] == 200
    admitted = len(answered(links))
    assert admitted <= QUESTIONS_AT_ONCE + QUESTIONS_PER_S * (slow_clock.now() - begun)
    assert admitted < len(links), "the honest client waits with the flood"

    for link in links:
        link.close()
    cluster.stop("slow-web")


def test_unread_answers(web):
    """A client that never reads does not keep the memory for answers."""
    first = json.loads(web.ask(HONEST, "/api/v1/status")[1])["height"] + 1
    for _ in range(60):
        web.ask(HONEST, SUBMIT, web.booking(web.bob, 64))
    path = f"/api/v1/blocks?from={first}"
    size = until(
        lambda: len(json.loads(body := web.ask(HONEST, path)[1])["blocks"]) >= 60 and len(body),
        20,
        "perch-web has the blocks",
    )

    links = []
    while not links or links[-1].recv(12) == b"HTTP/1.1 200":
        assert len(links) * size < 128 << 20, "the memory has no limit"
        links.append(web.send("127.0.0.7", path))
    assert web.ask(HONEST, path)[0] == 200, "no room for another client"
    for link in links:
        link.close()


def test_twins_and_a_killed_leader(cluster, web):
    """The leader dies between the posts and their answers. Each post of the
    same bytes gets the one reservation."""
    leader, signed = cluster.wait_leader(), web.booking(web.alice)
    with frozen(
        cluster, [node["name"] for node in cluster.json["nodes"] if node["name"] != leader]
    ):
        links = [web.send(HONEST, SUBMIT, signed) for _ in range(8)]
        web.ask(HONEST, "/api/v1/status")
        assert not answered(links), "an answer without a majority"
        os.kill(cluster.pid(leader), signal.SIGKILL)
    found = {reservation_of(answer_of(link)) for link in links}
    found.add(reservation_of(web.ask(HONEST, SUBMIT, signed)))
    assert len(found) == 1, found
