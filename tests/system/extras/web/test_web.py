"""tests/system/extras/web/test_web.py -- the API of perch-web against its description, and
against clients that are slow, wrong, or many.
"""

# test: ci needs=web

import http.client
import json
import re
import resource
import socket
import time
import urllib.request

import zmq

from cluster import Cluster, memory_kb, until
from pyclient import Link, now_ms
from signer import Signer
from web_client import API, RAW, TOKEN, Web, check, get

MANY = 70  # reservations; an evaluator answers with 64 at most
READERS = 600  # more than perch-web serves at a time
SILENT = 1200  # more than all its connections
STRANGERS = "127.0.0.2", "127.0.0.3", "127.0.0.4"
QUICK_S = 20  # time until an answer; perch-web ends silent clients after 30 s


class Events:
    """A reader of the event stream."""

    def __init__(self, web, query="", headers=()):
        self.link = http.client.HTTPConnection("127.0.0.1", web.port, timeout=60)
        self.link.request("GET", "/api/v1/events" + query, headers=dict(headers))
        self.answer = self.link.getresponse()
        self.status = self.answer.status

    @classmethod
    def of(cls, web, headers):
        """Return a reader, or None if perch-web asks it to come again."""
        events = cls(web, headers=headers)
        return None if events.status == 503 else events

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.link.close()
        self.answer.close()

    def next(self, wanted="block"):
        """Return the id's height and the data of the next event of
        this kind. Check all others, too."""
        schemas = {"block": "Block", "status": "Node", "recent": "Recent"}
        while True:
            fields = {}
            while True:
                line = self.answer.readline().decode().rstrip("\n")
                if not line and fields:
                    break
                if line in ("", ":"):  # a comment shows that the server lives
                    continue
                name, text = line.split(": ", 1)
                fields[name] = text
            data = json.loads(fields["data"])
            check(data, API["components"]["schemas"][schemas.get(fields["event"], "Happening")])
            if fields["event"] == wanted:
                self.id = fields.get("id", "0")
                return int(self.id.split("-")[0]), data


def everything_is_described(cluster, web):
    for path in (
        "status",
        "ports",
        "reservations",
        "refusals",
        "blocks?from=1",
        "reservations?port=haneda&limit=0",
    ):
        assert web.ask("GET", "/api/v1/" + path)[0] == 200, path
    until(lambda: web.ask("GET", "/healthz")[0] == 200, 20, "perch-web is healthy")
    _, status = web.ask("GET", "/api/v1/status")
    assert status["engine"] == "raft" and not status["next_engine"], status
    made = cluster.wallet("alice", "reserve --port haneda --pad A --from +30m --for 5m")
    taken = cluster.wallet("bob", "reserve --port haneda --pad A --from +30m --for 5m", code=1)
    with Events(web, "?from=1") as events:
        ops = {}
        while taken["id"] not in ops:
            _, block = events.next()
            ops.update({tx["id"]: tx["ops"][0] for tx in block["transactions"]})
    reservation = made["receipts"][0]["reservation"]
    refused = ops[taken["id"]]
    assert (
        refused["code"] == "slot_taken"
        and refused["free"]
        and refused["conflicts"][0]["reservation"] == reservation
    ), refused
    _, found = web.ask("GET", "/api/v1/reservations/" + reservation)
    assert found["reservations"][0]["operator"] == "alice", found
    _, reply = web.ask("GET", f"/api/v1/transactions/{cluster.public_key('alice')}/{made['id']}")
    assert reply["status"] == "final" and reply["proved"], reply


def submit(cluster, web):
    """A transaction that was signed elsewhere takes effect, and only once."""
    alice = Signer(cluster, "alice")
    start = now_ms() + 10**7
    signed = alice.sign("op_reserve", port="naha", pad="A", start=start, end=start + 10**5)
    alice.close()
    for _ in range(2):
        status, reply = web.ask("POST", "/api/v1/transactions", signed, RAW)
        assert (
            status == 200 and reply["status"] == "final" and reply["ops"][0]["code"] == "granted"
        ), reply
    forged = signed[:-1] + bytes([signed[-1] ^ 1])
    for body in (b"", b"{}", forged):
        web.refuses(400, "POST", "/api/v1/transactions", body, RAW)
    web.refuses(413, "POST", "/api/v1/transactions", bytes(99999), RAW)
    web.refuses(415, "POST", "/api/v1/transactions", signed, {"Content-Type": "text/plain"})
    web.refuses(400, "POST", "/api/v1/transactions?wait=soon", signed, RAW)


def long_lists(cluster, web):
    """A list that is longer than an answer has `more`, and a wallet asks again
    until it has the whole list."""
    alice, begin = Signer(cluster, "alice"), now_ms() + 10**7
    slots = [begin + i * 60000 for i in range(MANY)]
    for some in slots[:64], slots[64:]:
        signed = alice.identity.tx(
            [
                (
                    "op_reserve",
                    {"port": "kansai", "pad": "ABC"[i % 3], "start": start, "end": start + 60000},
                )
                for i, start in enumerate(some)
            ]
        )[2]
        web.ask("POST", "/api/v1/transactions", signed, RAW)
    alice.close()
    window = (
        "--from",
        time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(begin / 1000 - 1)),
        "--for",
        "3h",
    )
    for words in window, ():
        found = cluster.wallet("alice", "inquire kansai", *words)
        assert [r["start"] for r in found["reservations"]] == slots, found
    # perch-web follows the blocks by itself, and may be behind the evaluator.
    until(
        lambda: any(
            row["start"] == slots[-1]
            for row in web.ask("GET", "/api/v1/reservations?port=kansai")[1]["reservations"]
        ),
        10,
        "the last reservation",
    )
    found, after = [], ""
    while after is not None:
        _, part = web.ask("GET", "/api/v1/reservations?limit=30" + after)
        assert part["more"] == (part["next"] is not None), part
        found += [r["start"] for r in part["reservations"] if r["port"] == "kansai"]
        after = part["next"] and "&after=" + part["next"]
    assert found == slots
    web.refuses(400, "GET", "/api/v1/reservations?after=kansai")
    evaluator = cluster.json["evaluator"]
    link = Link(
        zmq.Context.instance(),
        alice.identity,
        evaluator["request"],
        bytes.fromhex(evaluator["key"]),
    )
    _, answer = link.ask("inquire_query", port="kansai", start=begin, end=begin + 10**7)
    link.close()
    assert (len(answer["reservations"]), answer["more"]) == (64, 1), answer


def no_gaps(cluster, web):
    """Readers that come back get each block once, also after a restart."""
    with cluster.traffic(50):
        with Events(web) as events:
            first, last = [events.next()[0] for _ in range(20)][::19]
        for _ in range(3):
            headers = {"Last-Event-ID": events.id}
            with until(
                lambda: Events.of(web, headers), 20, "perch-web has the last block again"
            ) as events:
                for _ in range(20):
                    height, block = events.next()
                    assert height == last + 1 == block["height"]
                    last = height
            cluster.stop("web")
            web.__init__(cluster)
            assert web.first_answer["as_of"]["height"] >= last, "it answers from the past"
        with Events(web) as events:
            height, block = events.next()
        assert events.id == f"{height}-{block['hash'][:16]}"
        lost = f"{height}-{block['parent'][:16]}"  # as from before a restore
        for query, last_id, status in ("", lost, 410), ("?brief=1", lost, 410), ("", height, 200):
            with Events(web, query, {"Last-Event-ID": str(last_id)}) as events:
                assert events.status == status, (query, last_id)
        got = get(web, f"blocks?from={first}&limit=50", after={"height": last})
        assert [b["height"] for b in got["blocks"]] == list(range(first, first + 50)), got["blocks"]
    with Events(web, f"?from={10**9}") as events:
        assert events.status == 503


def wrong_requests(_, web):
    web.refuses(400, "GET", "/api/v1/blocks?from=-1")
    web.refuses(400, "GET", "/api/v1/blocks")
    web.refuses(400, "GET", "/api/v1/reservations/zz")
    web.refuses(404, "GET", "/api/v1/reservations/" + 32 * "0")
    web.refuses(404, "GET", "/api/v1/reservations?port=nowhere")
    web.refuses(405, "POST", "/api/v1/status")
    web.refuses(405, "DELETE", "/api/v1/status")
    # A page of another site, whose name points to this machine.
    for name in (
        "evil.example",
        "127.evil.example",
        "127.0.0.1.evil.example",
        "localhost.evil.example:80",
        "example",
        "perch.example.com",
        "perch",
        "perch.example desk",
        "[evil.example]",
    ):
        web.refuses(421, "GET", "/api/v1/status", headers={"Host": name})
    for name in (
        "127.0.0.1",
        "127.1.2.3:80",
        "localhost:8080",
        "[::1]:8080",
        "192.0.2.7:80",
        "[2001:db8::7]",
        "Perch.example:80",
        "desk",
    ):
        assert web.ask("GET", "/api/v1/refusals", headers={"Host": name})[0] == 200, name
    web.refuses(403, "POST", "/api/v1/demo/heal")
    web.refuses(403, "POST", "/api/v1/demo/heal", headers={"X-Perch-Token": "guess"})
    token = {"X-Perch-Token": TOKEN}
    web.refuses(404, "POST", "/api/v1/demo/format", headers=token)
    web.refuses(400, "POST", "/api/v1/demo/kill?a=--help", headers=token)
    web.refuses(400, "POST", "/api/v1/demo/kill?a=" + ",".join(40 * ["x"]), headers=token)
    web.refuses(400, "POST", "/api/v1/demo/cut?a=x,&b=all", headers=token)
    assert web.ask("POST", "/api/v1/demo/cut?a=x,y&b=all", headers=token) == (
        200,
        {"text": "cut x y all\n"},
    ), "the control program runs"


def memory(cluster):
    """Return the resident memory of perch-web in MB."""
    return memory_kb(cluster.processes["web"].pid) >> 10


def readers(web):
    """Return how many read the event stream."""
    with urllib.request.urlopen(f"http://127.0.0.1:{web.port}/metrics") as answer:
        return int(
            re.search(
                r"^perch_web_event_readers (\d+)", answer.read().decode(), re.MULTILINE
            ).group(1)
        )


def is_one_refused(links):
    """True if an answer is that there are too many readers. It need not be the
    last one: requests that wait together are served in any order."""
    for link in reversed(links):
        link.settimeout(60)
        if link.recv(12) == b"HTTP/1.1 503":
            return True
    return False


def many_readers(cluster, web):
    """Readers that never read, and more than there is room for, delay
    nobody else and take little memory."""
    before = memory(cluster)
    idle = []
    with cluster.traffic(50):
        for _ in range(READERS):
            link = socket.create_connection(("127.0.0.1", web.port))
            link.sendall(b"GET /api/v1/events?from=1 HTTP/1.1\r\nHost: localhost\r\n\r\n")
            idle.append(link)
        until(lambda: web.ask("GET", "/api/v1/status")[0] == 200, 10, "a status")
        assert is_one_refused(idle), "there is room for all readers"
        for link in idle[:200]:
            link.close()

        def reads():
            with Events(web) as events:
                return events.status == 200 and events.next()

        until(reads, 20, "a reader has the place of one that has gone")
        grown = memory(cluster) - before
        assert grown < 200, f"{grown} MB more"
    for link in idle:
        link.close()
    until(lambda: readers(web) == 0, 20, "perch-web notices that they left")
    print(f"{READERS} readers that never read: {grown} MB")


def connect(web, address, request=b""):
    """Connect from this address, and never read."""
    link = socket.socket()
    link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    link.bind((address, 0))
    link.connect(("127.0.0.1", web.port))
    link.sendall(request)
    return link


def status_of(web, path, address="127.0.0.1"):
    """Return the status that a client at this address gets soon, or None."""
    link = http.client.HTTPConnection(
        "127.0.0.1", web.port, timeout=QUICK_S, source_address=(address, 0)
    )
    try:
        link.request("GET", path)
        return link.getresponse().status
    except OSError:
        return None
    finally:
        link.close()


def strangers(_, web):
    """Clients that say or take nothing keep nobody else out."""
    files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files[1], files[1]))
    events = b"GET /api/v1/events?from=1 HTTP/1.1\r\nHost: localhost\r\n\r\n"
    for addresses in STRANGERS, STRANGERS[:1]:
        links = [connect(web, addresses[i % len(addresses)]) for i in range(SILENT)]
        for address in "127.0.0.1", "127.0.0.9", *addresses:
            assert status_of(web, "/healthz", address), (
                "no answer beside silent connections: " + address
            )
        for link in links:
            link.close()
        links = [connect(web, addresses[i % len(addresses)], events) for i in range(READERS)]
        for address in "127.0.0.1", "127.0.0.9":
            assert status_of(web, "/api/v1/events", address) == 200, (
                "no place for a reader: " + address
            )
        for link in links:
            link.close()
    until(lambda: readers(web) == 0, 20, "all readers are gone")
    links = [connect(web, "127.0.0.1", events) for _ in range(READERS)]
    assert is_one_refused(links), "there is room for all readers"
    until(
        lambda: status_of(web, "/api/v1/events") == 200, 40, "readers that take nothing are ended"
    )
    for link in links:
        link.close()


def quiet(cluster, web):
    """A state without a later block is enough: after a restart, old blocks are
    there, and readers wait for the next one."""
    for node in cluster.json["nodes"]:
        cluster.set_conf(node["name"], "keep-blocks = 1")  # a state of each block
    cluster.script("restart", "all")
    # A refused reservation makes a block, too.
    block = "alice", "reserve --port naha --pad A --from +50m --for 5m"
    cluster.try_wallet(*block)
    cluster.wait_agreement()
    last = cluster.status()["nodes"][0]["chains"][0]["final_height"]
    cluster.stop("web")
    web.__init__(cluster)
    until(
        lambda: web.ask("GET", "/api/v1/status")[1]["height"] == last,
        20,
        "perch-web has the last block's state",
    )
    _, got = web.ask("GET", f"/api/v1/blocks?from={last}")
    assert [b["height"] for b in got["blocks"]] == [last], got
    assert web.ask("GET", f"/api/v1/blocks?limit=0&from={last}") == (200, {"blocks": []}), (
        "no blocks, as requested"
    )
    with Events(web, f"?from={last + 1}") as events:
        cluster.try_wallet(*block)
        assert events.next()[0] == last + 1, "the next block comes"


def test_web():
    with Cluster(nodes=3) as cluster:
        page = Web(cluster)
        for test in (
            everything_is_described,
            submit,
            long_lists,
            no_gaps,
            wrong_requests,
            many_readers,
            strangers,
            quiet,
        ):
            test(cluster, page)
