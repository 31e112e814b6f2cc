"""tests/system/test_python_changes.py -- reservation(), changes() and the window of
inquire() in Python, also with an evaluator that lies.
"""

# test: ci

import itertools
import threading
from dataclasses import replace

import pytest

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
from cluster import Cluster, until
from lying_evaluator import LyingEvaluator
from perch.values import window_of


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=3) as cluster:
        yield cluster


@pytest.fixture
def client(cluster):
    with clients_of(cluster) as make:
        yield make


def test_a_displaced_flight_is_reported(client):
    alice, bob, start = client("alice"), client("bob"), next(STARTS)
    earlier = alice.changes()
    flight = alice.fly("JA01", ("haneda", "A", start), ("naha", "A", start + 30 * MINUTE))
    assert alice.reservation(flight.arrival.id) == flight.arrival
    own, port = alice.changes(), bob.changes(port="naha")
    both = alice.changes(port="naha", company=bob.key)

    winner = displace(bob, flight.arrival)
    lost = take(own, 2)
    assert set(brief(lost)) == {(half.id, "preempted", "reserve") for half in flight}
    assert all(each.proved for each in lost)
    assert [alice.reservation(half).state for half in flight] == 2 * ["preempted"]
    won = winner.id, "confirmed", "reserve"
    assert brief(take(port, 2)) == [(flight.arrival.id, "preempted", "reserve"), won]
    assert brief(take(both, 1)) == [won]

    assert [each.proved for each in take(earlier, 4)] == [False, False, True, True]
    resumed = bob.changes(company=alice.key, height=lost[0].height)  # it never sees them live
    assert take(resumed, 2) == [replace(each, proved=False) for each in lost]
    for wrong in (
        lambda: alice.reservation(32 * "0"),
        lambda: alice.changes(port="x"),
        client("naha").changes,
    ):
        with pytest.raises(perch.Refused, match="not_found"):
            wrong()


def test_a_diversion_and_a_closure_are_reported(cluster, client):
    cluster.add_device("alice", "phone", "fly")
    alice, start = client("alice"), next(STARTS)
    (made,) = alice.submit(reserve("naha", "A", start, alternate_port="haneda", alternate_pad="B"))
    port, phone = alice.changes(port="naha"), client("phone").changes()
    displace(client("bob"), made.reservation)
    live = next(port)
    resumed = alice.changes(port="naha", height=live.height)
    for change in live, next(phone), next(resumed):
        assert (change.reservation, change.port) == (made.reservation_id, "haneda")

    window = window_of(start, MINUTE)
    client("haneda").submit(
        ("close_pad", dict(port="haneda", pad="B", from_=window["start"], until=window["end"]))
    )
    assert brief(take(phone, 1)) == [(made.reservation_id, "revoked", "close_pad")]


def test_a_stream_can_begin_at_a_later_height(client):
    alice = client("alice")
    stream = alice.changes(port="naha", height=alice.blocks("now").height + 1)
    made = [alice.reserve("naha", "A", next(STARTS), MINUTE).id for _ in range(2)]
    change = next(stream)
    assert change.height >= stream.height and change.reservation in made


@pytest.mark.parametrize("method", ["blocks", "changes"])
def test_a_height_above_the_chain_is_reported(client, caplog, method):
    stream = getattr(client("alice"), method)(height=9000)
    reader = threading.Thread(target=list, args=[stream])
    reader.start()
    try:
        until(lambda: "block 9000 was requested, but the newest" in caplog.text, 20, "the warning")
    finally:
        stream.close()
        reader.join()


def hides(entries):
    entries[:] = [each for each in entries if each["from"] == 0]


def keeps_it_alive(entries):
    for each in entries:
        each["to"] = each["reservation"]["state"] = 2


def blames_the_operator(entries):
    for each in entries:
        each["cause"] = 3


def hides_everything(entries):
    entries.clear()


@pytest.mark.parametrize("lie", [hides, keeps_it_alive, blames_the_operator, hides_everything])
@pytest.mark.parametrize("name, port", [("alice", None), ("alice", "naha"), ("authority", None)])
def test_a_false_history_is_noticed(cluster, client, lie, name, port):
    made = client("alice").reserve("naha", "A", next(STARTS), MINUTE)
    with lying_history(cluster, lie) as liar:
        alone = client(name, liar.option[1])
        streams = [
            each.changes(port=port)
            for each in (alone, client(name, liar.option[1], evaluator_of(cluster)))
        ]
        displace(client("bob"), made)
        with pytest.raises(perch.Unproved):
            next(streams[0])
        assert brief(take(streams[1], 1)) == [(made.id, "preempted", "reserve")]
        if lie in (hides, keeps_it_alive):
            with pytest.raises(perch.Unproved):
                alone.reservation(made)


def test_an_invented_end_and_a_hidden_booking_are_noticed(cluster, client):
    def ends_elsewhere(entries):
        for each in entries:
            each["to"] = 12
            each["reservation"].update(state=12, port="haneda")

    made = client("alice").reserve("naha", "A", next(STARTS), MINUTE)
    with lying_history(cluster, ends_elsewhere) as liar:
        alice = client("alice", liar.option[1])
        assert alice.reservation(made.id) == made
    with lying_history(cluster, hides_everything) as liar:
        alice = client("alice", liar.option[1])
        stream = alice.changes()
        alice.cancel(alice.reserve("naha", "A", next(STARTS), MINUTE))
        with pytest.raises(perch.Unproved, match="lacks a booking"):
            next(stream)


@pytest.mark.parametrize("victim", ["unknown", "elsewhere", "waiting"])
def test_an_end_is_proved_only_where_the_reservation_was_live(cluster, client, victim):
    def invents(entries):
        if entries and entries[-1]["reservation"]["id"].hex() == ids.get("waiting"):
            record = entries[-1]["reservation"] | {"id": bytes.fromhex(ids[victim]), "state": 10}
            entries.append(entries[-1] | {"from": 2, "to": 10, "cause": 0, "reservation": record})

    alice, start = client("alice"), next(STARTS)
    ids = {"unknown": 32 * "f", "elsewhere": alice.reserve("haneda", "A", start, MINUTE).id}
    client("bob").reserve("naha", "A", start, MINUTE)
    with lying_history(cluster, invents) as liar:
        stream = client("alice", liar.option[1]).changes(port="naha")
        ids["waiting"] = alice.submit(reserve("naha", "A", start, wait=1))[0].reservation_id
        _, end = take(stream, 2)
    assert (end.reservation, end.state, end.proved) == (ids[victim], "expired", False)


def test_a_booking_cannot_be_moved_to_a_port_that_lacks_it(cluster, client):
    def moves(entries):
        for each in entries:
            each["reservation"]["port"] = "haneda"

    with lying_history(cluster, moves) as liar:
        bob = client("bob", liar.option[1])
        stream = bob.changes()
        made = bob.reserve("naha", "A", next(STARTS), MINUTE)
        bob.cancel(made)  # so no timetable contradicts the lie
        with pytest.raises(perch.Unproved, match="that is not in its block"):
            next(stream)


def test_a_change_cannot_be_moved_to_a_skipped_block(cluster, client):
    def backdates(entries):
        for each in entries:
            each["height"] -= each["height"] > stream.height if stream else 0

    made, stream = client("alice").reserve("naha", "A", next(STARTS), MINUTE), None
    with lying_history(cluster, backdates) as liar:
        stream = client("alice", liar.option[1]).changes(port="naha")
        client("bob").reserve("haneda", "A", next(STARTS), MINUTE)
        displace(client("bob"), made)
        with pytest.raises(perch.Unproved, match="that is not in its block"):
            next(stream)


def test_a_false_owner_hides_no_displacement(cluster, client):
    def disowns(entries):
        for each in entries:
            each["reservation"]["operator_key"] = bytes(32)

    with lying_history(cluster, disowns) as liar:
        alice, bob = client("alice", liar.option[1]), client("bob")
        older = alice.reserve("naha", "A", next(STARTS), MINUTE)
        stream = alice.changes(port="naha", company=alice.key)
        newer = alice.reserve("naha", "A", next(STARTS), MINUTE)
        displace(bob, older)
        displace(bob, newer)
        alice.reserve("naha", "A", next(STARTS), MINUTE)  # so a deceived stream does not wait
        for made, state in (newer, "confirmed"), (older, "preempted"), (newer, "preempted"):
            assert brief(take(stream, 1)) == [(made.id, state, "reserve")]


def test_a_stream_outlasts_one_refusal(cluster, client):
    def has_a_gap(name, fields):
        if name == "history" and made:
            fields["gaps"] = [{"first": 1, "last": 1 << 40}]

    def lags_once(name, fields):
        if name == "history" and made and next(answers) == 0:
            fields["as_of"]["height"] = 0

    made, answers = None, itertools.count()
    with LyingEvaluator(cluster, has_a_gap) as first, LyingEvaluator(cluster, lags_once) as second:
        alone = client("alice", first.option[1]).changes(port="naha")
        stream = client("alice", first.option[1], second.option[1]).changes(port="naha")
        made = client("alice").reserve("naha", "A", next(STARTS), MINUTE)
        with pytest.raises(perch.Refused, match="lacks the changes"):
            next(alone)
        assert next(stream).reservation == made.id


def test_a_stream_leaves_an_evaluator_that_sends_no_proofs(cluster, client):
    def stalls(name, _):
        return "behind" if made and name == "window_query" else None

    def hides_the_news(name, fields):
        if made and name == "history":
            fields["transitions"] = fields["transitions"][:1]

    made = None
    with LyingEvaluator(cluster, hides_the_news, stalls) as first:
        stream = client("alice", first.option[1], evaluator_of(cluster)).changes(port="naha")
        made = client("alice").reserve("naha", "A", next(STARTS), MINUTE)
        change = next(stream)
    assert (change.reservation, change.proved) == (made.id, True)


@pytest.fixture(scope="module")
def crowd(cluster):
    """Return 640 reservations at kansai, in order. The first one lasts for hours."""
    start = next(STARTS) + 100 * HOUR
    with perch.Client(cluster.json["genesis"], cluster.dir / "keys/bob.key") as bob:
        made = [bob.reserve("kansai", "B", start, 20 * HOUR)]
        ops = [reserve("kansai", "A", start + i * MINUTE) for i in range(1, 640)]
        for at in range(0, len(ops), 64):
            made += [each.reservation for each in bob.submit(*ops[at : at + 64])]
    return made


def test_a_stream_resumes_in_a_long_history(client, crowd):
    bob = client("bob")
    whole = take(bob.changes(port="kansai", height=1), len(crowd))
    assert [each.reservation for each in whole] == [each.id for each in crowd]
    for first in whole[1], whole[65], whole[321], whole[577]:
        assert next(bob.changes(port="kansai", height=first.height)) == first


def test_inquire_while_the_port_changes(cluster, client, crowd):
    bob, ops = client("bob"), [reserve("kansai", "A", crowd[0].start - 2 * MINUTE)]

    def book(name, _):
        if name == "timetable" and ops:
            bob.reservation(bob.submit(ops.pop())[0].reservation)

    with LyingEvaluator(cluster, book) as evaluator:
        found = client("alice", evaluator.option[1]).inquire("kansai", crowd[0].start, 20 * HOUR)
    assert found.reservations == crowd and not ops


@pytest.mark.parametrize("hidden", [0, 10])
def test_a_port_with_a_hidden_reservation_is_unproved(cluster, client, crowd, hidden):
    def lie(_, fields):
        if "reservations" in fields:
            fields["reservations"] = [
                each for each in fields["reservations"] if each["id"].hex() != crowd[hidden].id
            ]

    with LyingEvaluator(cluster, lie) as liar:
        with pytest.raises(perch.Unproved):
            client("bob", liar.option[1]).request_status(crowd[10])
        with pytest.raises(perch.Unproved):
            client("bob", liar.option[1]).changes(port="kansai")


def test_an_expiry_is_reported_after_the_loss_of_a_node(cluster, client):
    """This test is the last one, because it changes the cluster."""
    alice = client("alice")
    same = dict.fromkeys(("lead", "before", "after", "duration", "no_show"), 2**53 - 1)
    client("authority").submit(("set_port", dict(same, port="haneda", hold=1000)))
    stream = alice.changes()
    cluster.script("kill", cluster.json["nodes"][0]["name"])
    held = alice.reserve("haneda", "A", next(STARTS), MINUTE)
    assert brief(take(stream, 2)) == [(held.id, "held", "reserve"), (held.id, "expired", "time")]
