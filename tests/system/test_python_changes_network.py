"""tests/system/test_python_changes_network.py -- changes() of the whole network,
and streams of the second chain.
"""

# test: ci

import asyncio
import collections
import time
from datetime import timedelta

import pytest

import many_ports
import perch
from change_streams import (
    HOUR,
    MINUTE,
    STARTS,
    brief,
    clients_of,
    displace,
    evaluator_of,
    lying_history,
    reserve,
    take,
)
from cluster import BIN, Cluster
from lying_evaluator import LyingEvaluator
from perch.values import window_of

TOWNS, OBSERVER = 496, 4
SECOND = timedelta(seconds=1)
ENTRIES_MAX = 262144  # PAGES_ENTRIES_MAX of shared/calls/changes/pages.h


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as cluster:
        many_ports.register(cluster, TOWNS)
        yield cluster


@pytest.fixture
def client(cluster):
    with clients_of(cluster) as make:
        yield make


def book_many(client, port, start, count):
    ops = [reserve(port, "A", start + i * MINUTE) for i in range(count)]
    return [
        each.reservation for at in range(0, count, 64) for each in client.submit(*ops[at : at + 64])
    ]


def enrol_observer(cluster, client, name):
    cluster.new_wallet(name)
    party = {"party": bytes.fromhex(client(name).key), "name": name, "role": OBSERVER}
    client("authority").submit(("register_party", party))


def request(client, landing):
    fields = {"movement": 2, "port": landing.port, "pad": landing.pad, "version": landing.version}
    client.submit(("request_clearance", {"reservation": bytes.fromhex(landing.id), **fields}))


def test_the_authority_and_observers_follow_the_whole_network(cluster, client):
    enrol_observer(cluster, client, "watcher")
    alice, start = client("alice"), next(STARTS)
    older = alice.reserve("town70", "A", start, MINUTE)
    streams = [client(name).changes() for name in ("authority", "watcher", None)]

    landing = alice.submit(reserve("naha", "A", start, aircraft="JA01", movement=2))[0].reservation
    winner = displace(client("bob"), older)
    request(alice, landing)
    events, *others = (take(each, 4) for each in streams)
    assert brief(events) == [
        (landing.id, "confirmed", "reserve"),
        (older.id, "preempted", "reserve"),
        (winner.id, "confirmed", "reserve"),
        (landing.id, "confirmed", "request_clearance"),
    ]
    assert all(each.proved for each in events) and others == [events, events]

    whole = brief(take(client("authority").changes(height=1), 5))
    assert whole == [(older.id, "confirmed", "reserve"), *brief(events)]
    for first in 0, 1, 3:
        resumed = client("authority").changes(height=events[first].height)
        assert brief(take(resumed, 4 - first)) == brief(events[first:])


def test_a_false_subject_does_not_outlast_a_stalled_opening(cluster, client):
    """The evaluator reports Bob as an observer, and sends the network's history slowly."""

    def stalls(name, fields):
        if name == "party_info":
            fields["role"] = OBSERVER
        if name == "history":
            fields.update(transitions=fields["transitions"][:2], more=1)
            time.sleep(0.2)

    def refuses(name, _):
        return "type" if name == "next_page_query" else None

    book_many(client("alice"), "town5", next(STARTS), 40)
    client("bob").reserve("town6", "A", next(STARTS), MINUTE)
    expected = take(client("bob").changes(height=1), 1)

    with LyingEvaluator(cluster, stalls, refuses) as liar:
        hasty = client("bob", liar.option[1], evaluator_of(cluster), timeout=3 * SECOND)
        stream = hasty.changes(height=1)
    assert take(stream, 1) == expected


def test_an_unknown_key_follows_nothing(cluster, client):
    cluster.new_wallet("nobody")
    with pytest.raises(perch.Refused, match="not_found"):
        client("nobody").changes()


def test_a_new_port_is_followed(cluster, client):
    stream = client("authority").changes()
    many_ports.register(cluster, TOWNS + many_ports.AT_ONCE, "village")
    made = client("alice").reserve("village7", "A", next(STARTS), MINUTE)
    change = next(stream)
    assert (change.reservation, change.proved) == (made.id, True)


def test_a_change_costs_one_proof(cluster, client):
    alice, start = client("alice"), next(STARTS) + 200 * HOUR
    crowd = book_many(alice, "town3", start, 320)

    sent = []
    with LyingEvaluator(
        cluster, lambda _, fields: sent.extend(fields.get("reservations", []))
    ) as spy:
        stream = client("authority", spy.option[1]).changes()
        for made in crowd[100:110]:
            del spy.heard[:], sent[:]
            alice.cancel(made)
            change = next(stream)
            assert (change.reservation, change.proved) == (made.id, True)

            queries = collections.Counter(name for name, _ in spy.heard)
            assert queries.keys() == {"history_query", "window_query"}
            assert queries["window_query"] == 1 and len(sent) < len(crowd) / 10


def test_a_change_at_a_quiet_port_cannot_be_hidden(cluster, client):
    """The closure's block names no reservation, and the history names no port."""
    start = next(STARTS)
    made = client("alice").reserve("town41", "B", start, MINUTE)
    window = window_of(start, MINUTE)
    closure = dict(port="town41", pad="B", from_=window["start"], until=window["end"])

    with lying_history(cluster, list.clear) as liar:
        stream = client("authority", liar.option[1]).changes()
        honest = client("authority").changes()
        client("authority").submit(("close_pad", closure))
        with pytest.raises(perch.Unproved, match="contradicts its proof"):
            next(stream)
    assert brief(take(honest, 1)) == [(made.id, "revoked", "close_pad")]


def test_a_port_cannot_be_left_out(cluster, client):
    def omits(name, fields):
        if name == "ports":
            for port in fields["ports"]:
                port["name"] = port["name"].replace("kansai", "haneda")

    client("alice").reserve("kansai", "A", next(STARTS), MINUTE)
    with (
        LyingEvaluator(cluster, omits) as liar,
        pytest.raises(perch.Unproved, match="a port is missing"),
    ):
        client("authority", liar.option[1]).changes()


def padding_evaluator(cluster, victim, count):
    """It hides the victim's displacement, and invents `count` entries in a later block."""
    query, true, invented = {}, {}, {}

    def pads(name, fields):
        entries = fields["transitions"] if name == "history" else []
        for each in entries:
            if each["reservation"]["id"].hex() == victim.id and each["to"] == 12:
                true.update({one["sequence"]: one for one in entries if one is not each})
                record = each["reservation"] | {"id": bytes(16), "state": 2}
                invented.update(each, height=each["height"] + 1, to=2, reservation=record)

        if name == "history" and invented and (not entries or entries[-1]["sequence"] in true):
            first = max(query["after"], *true) + 1
            page = [each for at, each in true.items() if at > query["after"]]
            page += [invented | {"sequence": at} for at in range(first, first + 64 - len(page))]
            fields.update(transitions=page, more=int(first < max(true) + count))

    return LyingEvaluator(cluster, pads, lambda _, fields: query.update(fields))


@pytest.mark.parametrize(
    "count, error, words",
    [
        (17000, perch.Unproved, "contradicts its proof"),
        pytest.param(
            2 * ENTRIES_MAX,
            perch.Refused,
            f"more than {ENTRIES_MAX} changes",
            marks=pytest.mark.long,  # it sends 8,000 pages
        ),
    ],
)
def test_a_padded_history_hides_no_change(cluster, client, count, error, words):
    made = client("alice").reserve("town12", "A", next(STARTS), MINUTE)
    with padding_evaluator(cluster, made, count) as liar:
        alone, stream = (
            client("authority", *evaluators, timeout=timedelta(minutes=4)).changes()
            for evaluators in ([liar.option[1]], [liar.option[1], evaluator_of(cluster)])
        )
        displace(client("bob"), made)
        client("bob").reserve("town12", "A", next(STARTS), MINUTE)
        with pytest.raises(error, match=words):
            next(alone)
        assert brief(take(stream, 1)) == [(made.id, "preempted", "reserve")]


def test_a_backlog_outlasts_the_timeout(cluster, client):
    """The pages take 6 s, and the evaluators take turns."""

    def delay(name, _):
        if name == "history":
            time.sleep(0.2)

    alice, start = client("alice"), next(STARTS)
    windows = [window_of(start + i * SECOND, SECOND) for i in range(30 * 64)]
    bookings = [("reserve", dict(port="town13", pad="A", **each)) for each in windows]
    made = [
        each.reservation.id
        for first in range(0, len(bookings), 64)
        for each in alice.submit(*bookings[first : first + 64])
    ]

    with LyingEvaluator(cluster, delay) as one, LyingEvaluator(cluster, delay) as other:
        hasty = client("alice", one.option[1], other.option[1], timeout=5 * SECOND)
        changes = take(hasty.changes(port="town13", height=1), len(made))
    assert [each.reservation for each in changes] == made
    assert all(each.proved for each in changes)


def test_a_backlog_is_read_ahead(cluster, client):
    made = book_many(client("alice"), "town14", next(STARTS) + 400 * HOUR, 8 * 64)
    with LyingEvaluator(cluster) as spy:
        stream = client("alice", spy.option[1]).changes(port="town14", height=1)
        changes = take(stream, len(made))
    assert [each.reservation for each in changes] == [each.id for each in made]
    assert "next_page_query" in dict(spy.heard)


def test_a_stream_that_is_far_behind_catches_up(client):
    alice, bob, start = client("alice"), client("bob"), next(STARTS)
    older = alice.reserve("town9", "A", start, MINUTE)
    stream = client("authority").changes()

    winner = displace(bob, older)
    landing = bob.submit(reserve("town8", "A", start, aircraft="JA02", movement=2))[0].reservation
    request(bob, landing)
    expected = [
        (older.id, "preempted", "reserve"),
        (winner.id, "confirmed", "reserve"),
        (landing.id, "confirmed", "reserve"),
        (landing.id, "confirmed", "request_clearance"),
    ]
    while len(expected) < 17000:
        made = book_many(alice, "town10", start, 64)
        alice.submit(*(("cancel", {"reservation": bytes.fromhex(each.id)}) for each in made))
        expected += [(each.id, "confirmed", "reserve") for each in made]
        expected += [(each.id, "cancelled", "cancel") for each in made]

    events = take(stream, len(expected))
    assert brief(events) == expected
    assert events[0].proved and events[-1].proved and events[3].nonce > 0
    resumed = client("authority").changes(height=events[0].height)
    assert brief(take(resumed, len(expected))) == expected


def test_streams_follow_the_second_chain():
    async def first_change():
        async with perch.AsyncClient(
            cluster.json["genesis"], evaluator=side, chain="side"
        ) as reader:
            return await anext(await reader.changes(height=1))

    def block_of_booking(chain):
        return next(
            block
            for block in client("bob", chain=chain).blocks()
            for tx in block.transactions
            if any(op.reservation_id == made.id for op in tx.operations)
        )

    options = {"engine": "compare", "interval": "300ms", "bits": "2000ffff"}
    with Cluster(nodes=2, **options) as cluster, clients_of(cluster) as client:
        address = f"tcp://127.0.0.1:{cluster.free_ports(1)}"
        side = cluster.public_key("evaluator") + "@" + address
        cluster.start(
            "side",
            *(BIN / "perch-evaluator", "--config", cluster.conf("evaluator"), "--chain", "side"),
            *("--request", address, "--data", cluster.base / "side"),
        )
        stream = client("alice", side, chain="side").changes()
        made = client("alice").reserve("naha", "A", next(STARTS), MINUTE)

        block = block_of_booking("side")
        assert block.hash != block_of_booking("main").hash
        for change in next(stream), asyncio.run(first_change()):
            assert (change.reservation, change.proved) == (made.id, True)
            assert (change.height, change.time) == (block.height, block.time)

        with pytest.raises(perch.Refused, match="another chain"):
            client("alice", chain="side").changes()
        with pytest.raises(ValueError, match="use main or side"):
            client("alice", chain="third")
