"""tests/system/extras/web/test_web_topics.py -- a page gets only the changes that it shows, and
compressed files.
"""

# test: ci needs=web

import contextlib
import gzip
import http.client
import json
import time
import urllib.request

import msgpack
import pytest

from cluster import Cluster, until
from pyclient import identity_of, now_ms, signed_bytes, unpack
from signer import Signer
from web_client import RAW, Web, check

HOUR = 3600000
FLY = 3  # the role of a device


class Site:
    def __init__(self, cluster):
        self.cluster, self.web = cluster, Web(cluster)
        self.url = f"http://127.0.0.1:{self.web.port}/"
        names = "alice", "bob", "haneda", "naha", "authority"
        self.signers = {name: Signer(cluster, name) for name in names}
        self.start = now_ms() + HOUR
        self.height = 0

    def get(self, path):
        return json.loads(fetch(self, "/api/v1/" + path, "")[2])

    def do(self, party, rule, **fields):
        """Return an operation's reservation, once perch-web has its block."""
        signer = self.signers[party]
        _, reply = signer.link.ask("submit", chain=0, wait=2, tx=signer.sign(rule, **fields))
        (op,) = unpack("receipt", reply["receipt"])["ops"]
        assert op["code"] == 0, (rule, op)
        self.height = reply["height"]
        until(lambda: self.get("status")["height"] >= self.height, 20, "perch-web has the block")
        return op["reservation"]

    def slot(self, port, aircraft):
        self.start += HOUR
        return dict(port=port, pad="A", start=self.start, end=self.start + 60000, aircraft=aircraft)

    def book(self, party, port, aircraft):
        return self.do(party, "op_reserve", **self.slot(port, aircraft))

    def events(self, path):
        """Yield the type and the data of each event."""
        end = time.monotonic() + 120
        with urllib.request.urlopen(self.url + "api/v1/events/" + path, timeout=30) as stream:
            while time.monotonic() < end:
                kind, data, _ = (stream.readline().decode().partition(" ")[2] for _ in range(3))
                yield kind.strip(), json.loads(data)


@pytest.fixture(scope="module")
def site():
    with Cluster(nodes=1) as cluster:
        yield Site(cluster)


class Watcher:
    """Watches topics, each with a short name."""

    def __init__(self, site, **topics):
        self.site, self.names = site, {topic: name for name, topic in topics.items()}
        self.stream, self.seen = self.open(), {}

    def open(self):
        for kind, data in self.site.events("topics?watch=" + ",".join(self.names)):
            check(data, {"$ref": "#/components/schemas/" + kind.title()})
            if kind == "changed":
                yield {self.names[one["topic"]]: one["version"] for one in data["topics"]}

    def readiness(self):
        return self.site.get("ports?prefix=haneda")["ports"][0]["readiness"]

    @contextlib.contextmanager
    def changes(self, *names):
        """Just these topics change, and the open stream reports them."""
        readiness, before = self.readiness(), next(self.open())
        yield
        after = next(self.open())
        unsure = {"port"} if self.readiness() != readiness else set()
        assert {name for name in after if after[name] != before[name]} - unsure == {*names} - unsure

        while not self.seen or any(self.seen[name] == before[name] for name in names):
            changed = next(self.stream)
            assert changed and not changed.items() & self.seen.items(), "a repetition"
            self.seen |= changed


def bookings(site, changes):
    with changes():
        site.book("bob", "naha", "JB1")
        site.do("naha", "op_close_pad", port="naha", pad="A", reason="ice")
        (closure,) = site.get("ports?prefix=naha")["ports"][0]["pads"][0]["closures"]
        site.do("naha", "op_open_pad", port="naha", pad="A", number=closure["number"])
        body = site.signers["alice"].identity.tx([("op_reserve", site.slot("haneda", "JA1"))])[1]
        assert site.web.ask("POST", "/api/v1/simulate-series", msgpack.packb(body), RAW)[0] == 200
    with changes("timetable"):
        site.book("bob", "haneda", "JB1")
    with changes("flights"):
        site.book("alice", "naha", "JA2")
    with changes("flights", "flight"):
        later = site.book("alice", "naha", "JA1")
    with changes("flights", "flight"):
        version = site.get("flights/" + later.hex())["flight"]["version"]
        site.do("alice", "op_reassign", reservation=later, version=version, aircraft="JA3")


def ports(site, changes):
    with changes("port"):
        site.do("haneda", "op_close_pad", port="haneda", pad="B", reason="ice")
    with changes("port"):
        site.do("haneda", "op_stop_pad", port="haneda", pad="B", reason="a child")
    with changes("port"):
        site.do("haneda", "op_describe_port", port="haneda", display_name="羽田")
    with changes("timetable"):
        site.do("haneda", "op_set_local_time", port="haneda", offset=60)


def standing(site, changes):
    def until_of_a():
        return site.get("ports?prefix=haneda")["ports"][0]["pads"][0]["standing"]["until"]

    with changes("port"):
        site.do("haneda", "op_placed", port="haneda", pad="A", aircraft="JB7", by_person=1)
    assert until_of_a() is None
    with changes("port", "timetable"):
        slot = site.slot("haneda", "JB7")
        site.do("bob", "op_reserve", **slot, movement=1)
    assert until_of_a() == slot["start"]


def devices(site, changes):
    phone, key = identity_of(site.cluster, "phone"), bytes.fromhex(site.cluster.public_key("phone"))
    consent = phone.secret.sign(signed_bytes("consent", phone.network, b"alice")).signature
    with changes("party", "phone"):
        site.do("alice", "op_add_device", device=key, role=FLY, consent=consent)
    with changes("party", "phone"):
        site.do("alice", "op_remove_device", device=key)


def test_only_its_own_changes_reach_a_topic(site):
    alice = site.cluster.public_key("alice")
    watcher = Watcher(
        site,
        party="party/" + alice,
        phone="party/" + site.cluster.new_wallet("phone"),
        flights="flights/" + alice,
        flight="flight/" + site.book("alice", "haneda", "JA1").hex(),
        port="port/haneda",
        timetable="timetable/haneda",
        nothing="port/nowhere",
    )
    for step in bookings, ports, standing, devices:
        step(site, watcher.changes)


def test_wrong_topics_are_refused(site):
    for wrong in "pad/A", "party/5f", "port/" + "a" * 99, "port/a,", ",".join(["port/a"] * 129):
        site.web.refuses(400, "GET", "/api/v1/events/topics?watch=" + wrong)


def test_an_unchanged_flight_repeats_only_its_times(site):
    own = site.book("alice", "haneda", "JA4")
    whole, brief = (site.events(f"flights/{own.hex()}{query}") for query in ("", "?brief=1"))
    assert [next(whole)[0], next(whole)[0]] == ["flight", "flight"]

    last, cancelled_in = None, None
    for kind, data in brief:
        if kind == "flight":
            last = data
            continue
        assert data.keys() == {"version", "uptime", "started", "now", "age", "as_of"}
        assert data["version"] == last["version"] and data["uptime"] > last["uptime"]
        if cancelled_in is None:
            site.do("alice", "op_cancel", reservation=own)
            cancelled_in = site.height
        elif data["as_of"]["height"] >= cancelled_in:
            break
    assert last["flight"]["state"] == "cancelled"


def fetch(site, path, encodings, tag=""):
    """Return the status, the headers and the body."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", site.web.port, 60)) as link:
        link.request("GET", path, headers={"Accept-Encoding": encodings, "If-None-Match": tag})
        answer = link.getresponse()
        return answer.status, answer.headers, answer.read()


def test_files_are_compressed(site):
    optional = [
        path for path in ("/verifier.wasm", "/leaflet.js") if fetch(site, path, "")[0] != 404
    ]
    for path in "/desk/", "/coast/world.json", "/service_worker.js", *optional:
        _, plain, whole = fetch(site, path, "gzipped, gzip;q=0.0, br")
        _, packed, body = fetch(site, path, "br;q=0, GZip ; q=0.5")
        assert (plain["Content-Encoding"], packed["Content-Encoding"]) == (None, "gzip"), path
        assert plain["Vary"] == packed["Vary"] == "Accept-Encoding", path
        assert gzip.decompress(body) == whole, path
        if path != "/service_worker.js":
            assert fetch(site, path, "gzip", packed["ETag"])[0] == 304, path
            assert fetch(site, path, "identity", packed["ETag"])[0] == 200, path


def test_tags_that_proxies_have_changed(site):
    tag = fetch(site, "/desk/", "")[1]["ETag"]
    for status, conditions in {
        304: ("W/" + tag, f'"a", W/"b",{tag} , "c"', "*", tag[:-1] + '-gzip"'),
        200: ('"*"', tag[:-1] + '0"', tag[:-2] + '"', '"0' + tag[1:], tag[:-1], "W/"),
    }.items():
        for condition in conditions:
            assert fetch(site, "/desk/", "", condition)[0] == status, condition
