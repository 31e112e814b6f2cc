"""tests/system/test_feed.py -- the feed of a port or a company: what a node sends,
and what libperch and perch-controller do if nodes hide, forge or replay its blocks.
"""

# test: ci

import contextlib
import os
import shutil
import signal

import pytest

import lies
import signer
from cluster import DOUBLES, Cluster, until
from conformance import new_cluster
from conformance_world import Client, PortWorld, World
from gate import Conduct, refused
from port_link import Records, height_of, lands, slot
from pyclient import expect_refused, h, pack, unpack

ARRIVAL = 2
BFT = 2  # the chain's number
SETTLE_S = 10  # until a controller is idle
VIEW_MS = 4000  # a view is current for so long after a heartbeat


def heights_of(feed):
    blocks = (unpack("certified", each)["block"] for each in feed["blocks"])
    return [lies.header_of(block)["height"] for block in blocks]


def read_feed(link, first, chain=0, **subject):
    """Return the heights of all blocks of a feed."""
    last, heights = link.ask("head_query", chain=chain)[1]["final_height"], []
    while first <= last:
        _, feed = link.ask("feed_query", chain=chain, from_=first, **subject)
        assert feed["from"] == first < feed["next"], feed
        heights += heights_of(feed)
        first = feed["next"]
    return heights


def check_the_end_of_a_clearance(cluster, alice):
    """The end of a take-off's clearance concerns the destination, and that of its lock
    the operator. Neither has a changed record then."""
    link = alice.link
    start = signer.now_ms() + 2000
    legs = [
        (
            "op_reserve",
            {
                "port": port,
                "pad": "B",
                "start": at,
                "end": at + 60000,
                "aircraft": "JA04",
                "pair": 1,
                "movement": movement,
            },
        )
        for port, at, movement in (("haneda", start, 1), ("kansai", start + 120000, 2))
    ]
    _, status = link.ask("submit", chain=0, wait=2, tx=alice.identity.tx(legs)[2])
    take_off = unpack("receipt", status["receipt"])["ops"][0]["reservation"]
    assert alice.request(take_off, movement=1) == "granted"
    until(lambda: signer.now_ms() > start + 100, 5, "the window's start")
    haneda = signer.Signer(cluster, "haneda")
    leaves = {"reservation": take_off, "nonce": 1, "movement": 1, "pad_state": 2, "on_pad": "JA04"}
    height_of(haneda, "op_clear", **leaves, until=start + 60000, measured=signer.now_ms())
    revoked, _ = height_of(haneda, "op_revoke", reservation=take_off)
    unused = {"port": "haneda", "pad": "B", "lock": 1, "time": signer.now_ms()}
    ended, _ = height_of(haneda, "op_unused", **unused)
    assert read_feed(link, revoked, port="kansai") == [revoked]
    assert read_feed(link, revoked, company=alice.identity.key) == [revoked, ended]


def test_a_node_sends_what_concerns_the_subject():
    with Cluster(nodes=1) as cluster:
        alice, bob, naha = (signer.Signer(cluster, who) for who in ("alice", "bob", "naha"))
        link, wanted = alice.link, slot("naha", 1, aircraft="JA01", movement=ARRIVAL)
        booked, landing = height_of(alice, "op_reserve", **wanted)
        elsewhere, _ = height_of(bob, "op_reserve", **slot("kansai", 1))
        request = {"movement": ARRIVAL, "port": "naha", "pad": "A"}
        asked, _ = height_of(alice, "op_request_clearance", reservation=landing, **request)
        wanted["aircraft"] = "JA02"
        taken, _ = height_of(bob, "op_reserve", "slot_taken", **wanted)
        waits, _ = height_of(bob, "op_reserve", **wanted, wait=1)
        moved_up, _ = height_of(alice, "op_cancel", reservation=landing)
        vacated = {"port": "naha", "pad": "A", "time": signer.now_ms()}
        empty, _ = height_of(naha, "op_vacated", **vacated)
        foreign, _ = height_of(bob, "op_vacated", "role", **vacated)

        assert read_feed(link, booked, port="naha") == [booked, asked, waits, moved_up, empty]
        assert read_feed(link, booked, port="kansai") == [elsewhere]
        assert read_feed(link, booked, company=alice.identity.key) == [booked, asked, moved_up]
        of_bob = [elsewhere, taken, waits, moved_up, foreign]
        assert read_feed(link, booked, company=bob.identity.key) == of_bob
        for unknown in {"port": "nowhere"}, {"company": bytes(32)}, {}:
            expect_refused("not_found", lambda: link.ask("feed_query", from_=booked, **unknown))

        query = pack("feed_query", from_=foreign + 1, port="kansai", wait=30000)
        first, second = (link.send("feed_query", query) for _ in range(2))
        expect_refused("waits", lambda: link.receive(first))
        height_of(bob, "op_reserve", **slot("haneda", 2))
        later, _ = height_of(bob, "op_reserve", **slot("kansai", 2))
        assert heights_of(link.receive(second)[1]) == [later]
        _, feed = link.ask("feed_query", from_=later, port="naha", wait=1)
        assert not feed["blocks"] and feed["next"] > later, "the time is over"

        # Only the first report changes the landing at naha, and each is in its feed.
        start = signer.now_ms() + 3000
        now = {**wanted, "aircraft": "JA03", "start": start, "end": start + 120000}
        _, landing = height_of(alice, "op_reserve", **now)
        height_of(alice, "op_request_clearance", reservation=landing, **request)
        until(lambda: signer.now_ms() > start + 100, 5, "the window's start")
        cleared = {"reservation": landing, "nonce": 1, "movement": ARRIVAL, "pad_state": 1}
        height_of(naha, "op_clear", **cleared, until=start + 60000, measured=signer.now_ms())
        height_of(alice, "op_declare_emergency", reservation=landing)
        kansai = signer.Signer(cluster, "kansai")
        stayed = {"port": "kansai", "pad": "A", "aircraft": "JA03", "time": signer.now_ms()}
        reports = [height_of(kansai, "op_stayed", **stayed)[0] for _ in range(2)]
        assert read_feed(link, reports[0], port="naha") == reports

        # These change no reservation, but concern the aircraft that is due at that port.
        pad = {"port": "naha", "pad": "A"}
        restrictions = [
            height_of(naha, "op_stop_pad", **pad)[0],
            height_of(naha, "op_release_stop", **pad, number=1)[0],
            height_of(naha, "op_close_pad", **pad, reason="ice", until=start + 60000)[0],
            height_of(naha, "op_open_pad", **pad, number=2)[0],
        ]
        for subject in {"port": "naha"}, {"company": alice.identity.key}:
            assert read_feed(link, restrictions[0], **subject) == restrictions
        assert read_feed(link, restrictions[0], company=bob.identity.key) == []
        check_the_end_of_a_clearance(cluster, alice)


def lose_feeds(cluster, *names):
    """Restart nodes without their index. They then have no feed before their last snapshot."""
    cluster.script("stop", *names)
    for name in names:
        shutil.rmtree(cluster.dir / "data" / name / "index")
    cluster.script("restart", *names)


def test_a_node_keeps_its_feeds_or_names_the_gap():
    with Cluster(nodes=1) as cluster:
        name = cluster.json["nodes"][0]["name"]
        cluster.set_conf(name, "keep-blocks = 8")
        cluster.script("restart", name)
        alice, ports = signer.Signer(cluster, "alice"), 7 * ["naha", "kansai", "kansai"]
        heights = [
            height_of(alice, "op_reserve", **slot(port, hours))[0]
            for hours, port in enumerate(ports, 1)
        ]

        cluster.script("restart", name)
        cluster.wait_final(heights[-1])
        assert read_feed(signer.Signer(cluster, "alice").link, 1, port="naha") == heights[::3]

        lose_feeds(cluster, name)
        cluster.wait_final(heights[-1])
        _, feed = signer.Signer(cluster, "alice").link.ask("feed_query", from_=1, port="naha")
        assert feed["from"] == feed["next"] > 8 and not feed["blocks"], feed


@pytest.mark.parametrize("options", [{}, {"engine": "bft", "max_faulty": 1}], ids=["raft", "bft"])
def test_a_node_that_catches_up_has_the_same_feeds(options):
    with Cluster(nodes=4, **options) as cluster, World(cluster, None, None) as world:
        late = cluster.json["nodes"][-1]
        cluster.script("kill", late["name"])
        heights = [
            world.do("alice", "op_reserve", **world.free_slot(port))[0]
            for port in 20 * ["naha", "kansai", "kansai", "kansai", "kansai"]
        ]

        cluster.script("restart", late["name"])
        cluster.wait_agreement()
        feed = read_feed(world.connect(late), 1, chain=world.chain, port="naha")
        assert feed == heights[::5]


# ---- libperch ----


class FeedWorld(World):
    def line_of(self, height):
        return f"{height} {h(unpack('block', self.true_proof(height)['block'])['header']).hex()}"

    def follows(self, lie, subject="haneda"):
        """The client must print each of alice's blocks once, although the first node lies."""
        first = self.add(1)
        with (
            self.conduct(lie, lies.Waits(lie, only="feed_query")),
            Client(self, "feed", subject, first) as client,
        ):
            heights = [first]
            for count in range(1, 3):
                client.wait(count)
                self.do("bob", "op_reserve", **self.free_slot("kansai"))
                heights.append(self.add(1))
            assert client.wait(3) == list(map(self.line_of, heights)), type(lie).__name__
        assert lie.told, type(lie).__name__


class LosesIndex(Conduct):
    """Has no feed below `first`. Its index is full, so its first answer names an earlier block."""

    def __init__(self, first):
        self.first = first

    def answer(self, name, query):
        if name != "feed_query" or query["from"] >= self.first:
            return None
        self.told += 1
        first = self.first if query["wait"] else self.first - 1
        return "feed", {"chain": query["chain"], "from": first, "next": first, "blocks": []}


@pytest.mark.separate
def test_libperch():
    command = [DOUBLES / "perch-booker"]
    with new_cluster("bft") as cluster, FeedWorld(cluster, command, command) as world:
        old, keys = world.true_proof(1), world.keys
        world.follows(lies.HidesFeed(), cluster.public_key("alice"))
        for lie in (
            lies.SkipsFeed(),
            lies.ChangesFeed(lambda true: old),
            lies.ChangesFeed(
                lambda true: lies.certified(lies.invented(keys[0], true["block"]), keys[:3])
            ),
            lies.ChangesFeed(lambda true: {**true, "block": lies.invented(keys[0], true["block"])}),
            lies.ChangesFeed(
                lambda true: {
                    **true,
                    "block": lies.with_content(true["block"], txs=[], receipts=[]),
                }
            ),
            lies.Answers(["feed_query"], refused("type")),
        ):
            world.follows(lie)

        lie = LosesIndex(world.add(3))
        with world.conduct(lie, lie), Client(world, "feed", "haneda", 1) as client:
            assert client.wait(1) == [world.line_of(lie.first)], "the blocks after a gap"


# ---- perch-controller ----


def follows_blocks(world):
    """True if a gate has a subscriber beside the evaluator."""
    ports = {f":{int(gate.front['publish'].rsplit(':', 1)[1]):04X}" for gate in world.gates}
    with open("/proc/net/tcp") as file:
        return sum(row[2][-5:] in ports and row[3] == "01" for row in map(str.split, file)) > 1


@contextlib.contextmanager
def controller(world, port, conduct):
    """Run a port's controller, with this conduct at all gates. Yield their Records. Wait
    until the port is ready: with its first lease, a controller still needs the evaluator
    to enter service."""
    ready, records = {"event": "readiness", "code": "ready"}, Records(conduct)
    before = len(world.cluster.log_rows(port, **ready))
    with world.conduct(records, records), world.fault("restart", port, fix=["stop", port]):
        world.cluster.wait_rows(port, count=before + 1, **ready)
        yield records


@pytest.mark.separate
def test_controller():
    """Even if all nodes hide the feed's blocks, the leases show a request. If the evaluator
    stops, the feed shows a revocation. If no node serves the feed, the leases suffice."""
    with Cluster(nodes=3, controllers="sim", speed=1) as cluster, PortWorld(cluster) as world:
        alice, kansai = (signer.Signer(cluster, who) for who in ("alice", "kansai"))
        alice.reserve("kansai", "C", 300, 360, "JA00", ARRIVAL)  # a movement is near

        with controller(world, "kansai", lie := lies.HidesFeed()):
            landing = lands(cluster, alice, "kansai", "JA01")
            assert lie.told

        orders = len(cluster.log_rows("kansai", event="order", order="land"))
        with controller(world, "kansai", Conduct()):
            cluster.wait_rows("kansai", count=orders + 1, event="order", order="land")
            os.kill(cluster.pid("evaluator"), signal.SIGSTOP)
            try:
                assert kansai.do("op_revoke", reservation=landing)[0] == "granted"
                world.wait_row("kansai", event="order", order="abort", pad="A")
                world.wait_row("kansai", event="synced", synced=False)
                assert not follows_blocks(world)
            finally:
                os.kill(cluster.pid("evaluator"), signal.SIGCONT)

        with controller(world, "naha", lie := lies.Answers(["feed_query"], refused("type"))):
            lands(cluster, alice, "naha", "JA02")
            assert lie.told and not follows_blocks(world)


@pytest.mark.separate
def test_a_stop_after_a_restart_of_all_nodes():
    """No node has a feed for the blocks after the port's last one, and no evaluator shows that
    the controller may skip them."""
    with Cluster(nodes=4, max_faulty=1, engine="bft", controllers="sim", speed=1) as cluster:
        names = [node["name"] for node in cluster.json["nodes"]]
        for name in names:  # a node indexes the blocks after its last snapshot
            cluster.set_conf(name, "keep-blocks = 8")
        cluster.script("restart", "all")
        alice = signer.Signer(cluster, "alice", BFT)
        landing = alice.reserve("kansai", "A", 1, 280, "JA01", ARRIVAL)
        assert alice.request(landing) == "granted"
        cluster.wait_rows("kansai", event="order", order="land", aircraft="JA01")

        os.kill(cluster.pid("evaluator"), signal.SIGSTOP)
        try:
            for hours in range(1, 25):
                last, _ = height_of(alice, "op_reserve", **slot("naha", hours))
            lose_feeds(cluster, *names)
            cluster.wait_final(last)

            kansai = signer.Signer(cluster, "kansai", BFT)
            _, feed = kansai.link.ask("feed_query", chain=BFT, from_=last - 23, port="kansai")
            assert feed["from"] > last - 23, "the nodes have a gap"
            height_of(kansai, "op_stop_pad", port="kansai", pad="A", reason="at work")
            cluster.wait_rows("kansai", 10, event="order", order="abort", pad="A")
        finally:
            os.kill(cluster.pid("evaluator"), signal.SIGCONT)


class LowersLease(Conduct):
    is_on = False

    def change(self, name, answer):
        if name != "lease" or not self.is_on:
            return None
        return name, {**answer, "height": 1, "changed": 1}


class SendsLostBlock(Conduct):
    """Answers the first query that waits with this `certified`."""

    def __init__(self, lost):
        self.lost = lost

    def answer(self, name, query):
        if name != "feed_query" or not query["wait"] or self.told:
            return None
        self.told += 1
        end = lies.header_of(self.lost["block"])["height"] + 1
        feed = {"chain": query["chain"], "from": query["from"], "next": end}
        return "feed", {**feed, "blocks": [pack("certified", **self.lost)]}


@pytest.mark.separate
def test_controller_after_a_restore():
    """A lost block keeps its certificate, and the height in the nodes' leases goes back."""
    with Cluster(nodes=2, controllers="sim", speed=1) as cluster, PortWorld(cluster) as world:
        alice = signer.Signer(cluster, "alice")
        landing = alice.reserve("kansai", "A", 1, 280, "JA01", ARRIVAL)
        revoke = signer.Signer(cluster, "kansai").sign("op_revoke", reservation=landing)
        true = world.true_proof(1)["block"]
        block = lies.invented(world.keys[0], true, [revoke], [lies.receipt(revoke)], height=5000)

        with controller(world, "kansai", lie := SendsLostBlock(lies.certified(block, world.keys))):
            until(lambda: lie.told, 30, "the controller waits for its feed")
            assert alice.request(landing) == "granted"
            world.wait_row("kansai", event="order", order="land", aircraft="JA01")

        alice.reserve("naha", "A", 300, 360, "JA00", ARRIVAL)  # so the port is not idle
        with controller(world, "naha", lie := LowersLease()):
            lie.is_on = True
            world.wait_row("naha", event="warning", code="restored")
            lie.is_on = False
            lands(cluster, alice, "naha", "JA02")


@pytest.mark.separate
def test_idle_controller():
    """An idle controller lets its view expire without an alarm, and renews it for a request."""
    with Cluster(nodes=2, controllers="sim", speed=1) as cluster, PortWorld(cluster) as world:
        alice = signer.Signer(cluster, "alice")
        with controller(world, "kansai", Conduct()) as records:
            seen_at = {}  # by the number of heartbeats

            def has_expired():
                now = signer.now_ms()
                return now - seen_at.setdefault(len(records.named("heartbeat")), now) > VIEW_MS

            until(has_expired, 3 * SETTLE_S, "the controller is idle")
            rows = len(cluster.log_rows("kansai"))
            assert cluster.log_rows("kansai", event="synced")[-1]["synced"]
            lands(cluster, alice, "kansai", "JA01")

            names = [name for name, _ in records.messages if name in ("heartbeat", "submit")]
            assert names.index("submit") > max(seen_at), "a heartbeat precedes the clearance"
            assert all(row.get("code") != "cut_off" for row in cluster.log_rows("kansai")[rows:])
