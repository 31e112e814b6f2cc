"""tests/system/test_python_changes_feed.py -- which blocks changes() reads, also
when nodes lie about their feeds.
"""

# test: ci

import threading

import pytest

import perch
from change_streams import MINUTE, STARTS, brief, clients_of, displace, reserve, take
from cluster import Cluster, until
from conformance_world import World
from gate import SILENCE, Conduct, refused


@pytest.fixture(scope="module")
def world():
    with (
        Cluster(nodes=4, engine="bft", max_faulty=1) as cluster,
        World(cluster, None, None) as world,
    ):
        yield world


@pytest.fixture
def client(world):
    with clients_of(world.cluster) as make:
        yield make


class Listens(Conduct):
    def __init__(self):
        self.heard = []

    def answer(self, name, query):
        self.heard.append((name, query))

    def names(self):
        return {name for name, _ in self.heard}


def test_a_stream_reads_no_blocks_of_others(world, client):
    alice, bob, gates = client("alice"), client("bob"), Listens()
    streams = alice.changes(), alice.changes(port="naha")

    with world.conduct(gates, gates):
        for _ in range(2):
            bob.reserve("haneda", "A", next(STARTS), MINUTE)
            made = alice.reserve("naha", "A", next(STARTS), MINUTE)
            assert [next(each).reservation for each in streams] == 2 * [made.id]
    # A stream of all blocks would fetch the first two, which were made before it began to read.
    assert "feed_query" in gates.names() and "blocks_query" not in gates.names()


def test_an_idle_stream_moves_on(world, client):
    """The stream takes the newest header, so that a fallback need not read older blocks."""

    def has_moved():
        return any(
            name == "headers_query" and query["from"] >= stream.height
            for name, query in gates.heard
        )

    stream, gates, events = client("alice").changes(port="naha"), Listens(), []
    client("bob").reserve("haneda", "A", next(STARTS), MINUTE)
    world.cluster.wait_agreement()
    reader = threading.Thread(target=events.extend, args=[stream])
    with world.conduct(gates, gates):
        reader.start()
        try:
            until(has_moved, 20, "the query for a header")
        finally:
            stream.close()
            reader.join()
    assert events == [] and "blocks_query" not in gates.names()


def test_a_stream_is_behind_by_more_blocks_than_it_queues(client):
    alice, start = client("alice"), next(STARTS)
    stream = alice.changes(port="kansai")
    made = [alice.reserve("kansai", "A", start + i * MINUTE, MINUTE).id for i in range(300)]
    assert [each.reservation for each in take(stream, len(made))] == made


def omits_a_block(feed):
    del feed["blocks"][:1]


def forges_a_block(feed):
    feed["blocks"] = [each[:-1] + bytes([each[-1] ^ 1]) for each in feed["blocks"]]


def repeats_a_block(feed):
    feed["blocks"][:0] = feed["blocks"][-1:]


def stays_behind(feed):
    feed.update(next=feed["from"], blocks=[])


def skips_ahead(feed):
    feed.update({"from": feed["next"], "blocks": []})


def is_silent(_):
    return SILENCE


def has_no_feed(_):
    return refused("type")


class FalseFeed(Conduct):
    """lie(feed) edits an answer, or returns another one."""

    def __init__(self, lie):
        self.lie = lie

    def change(self, name, answer):
        if name != "feed":
            return None
        self.told += 1
        return self.lie(answer) or (name, answer)


@pytest.mark.parametrize(
    "lie, liars",
    [
        (omits_a_block, 1),
        (forges_a_block, 1),
        (repeats_a_block, 1),
        (stays_behind, 1),
        (is_silent, 1),
        (skips_ahead, 4),
        (has_no_feed, 3),
        (has_no_feed, 4),
    ],
)
def test_a_false_feed_hides_no_request(world, client, lie, liars):
    """Only its block shows a request: the evaluator's history lacks it."""
    alice, start, liar = client("alice"), next(STARTS), FalseFeed(lie)
    aircraft = f"JA{int(start.timestamp())}"
    made = alice.submit(reserve("naha", "A", start, aircraft=aircraft, movement=2))[0].reservation
    stream = alice.changes(port="naha")
    alice.submit(("request_clearance", request_for(made)))
    alice.cancel(made)

    with world.conduct(liar, Conduct(), liars):
        assert [each.cause for each in take(stream, 2)] == ["request_clearance", "cancel"]
        until(lambda: liar.told, 20, "the lie")


def request_for(landing):
    return {
        "reservation": bytes.fromhex(landing.id),
        "movement": 2,
        "port": landing.port,
        "pad": landing.pad,
        "version": landing.version,
    }


def test_a_feed_does_not_continue_on_another_history():
    """The restored chain passes the stream's height with blocks that its feed lacks."""
    with Cluster(nodes=1) as cluster, clients_of(cluster) as client:
        name, backup = cluster.json["nodes"][0]["name"], cluster.base / "backup"
        client("bob").reserve("haneda", "A", next(STARTS), MINUTE)
        cluster.run_node(name, "backup", backup)
        stream = client("alice").changes(port="naha")
        lost = client("alice").reserve("naha", "A", next(STARTS), MINUTE)
        assert next(stream).reservation == lost.id

        cluster.restore([name], backup)
        for port in "haneda", "haneda", "haneda", "naha":
            client("bob").reserve(port, "A", next(STARTS), MINUTE)
        with pytest.raises(perch.OtherHistory):
            next(stream)


def test_a_company_is_followed_under_its_new_key(world, client):
    """This test is the last one, because it replaces the key of alice."""
    alice, bob = client("alice"), client("bob")
    older = alice.reserve("naha", "A", next(STARTS), MINUTE)
    streams = bob.changes(company=alice.key), bob.changes(port="naha", company=alice.key)

    world.cluster.new_wallet("successor")
    successor = client("successor")
    keys = {"party": bytes.fromhex(alice.key), "by": bytes.fromhex(successor.key)}
    client("authority").submit(("replace_key", keys))
    newer = successor.reserve("naha", "A", next(STARTS), MINUTE)
    displace(bob, older)
    for stream in streams:
        assert brief(take(stream, 2)) == [
            (newer.id, "confirmed", "reserve"),
            (older.id, "preempted", "reserve"),
        ]
