"""tests/attack/test_false_window.py -- the wallet and both packages prove a window of a
busy port. They accept no false proof.
"""

# test: ci seconds=170

import json
from datetime import timedelta

import pytest

import packages
import perch
import pyclient
import signer
from cluster import Cluster, run
from lying_evaluator import LyingEvaluator
from packages import time_of

MINUTE, HOUR, DAY = 60000, 3600000, 86400000
STEP, COUNT = 10 * MINUTE, 900
FIRST = signer.now_ms() // HOUR * HOUR + 2 * HOUR
START = FIRST + 500 * STEP
WINDOW, WEEK = (START, START + HOUR), (FIRST, FIRST + 7 * DAY)
HIDDEN, SHOWN = 1, 2


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as cluster:
        yield cluster


def client_of(cluster):
    evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
    return perch.Client(cluster.json["genesis"], cluster.dir / "keys/bob.key", evaluator=evaluator)


def book(cluster, slots):
    """Return the ids. The evaluator then has the block."""
    ops = [
        ("reserve", {"port": "kansai", "pad": pad, "start": start, "end": end})
        for pad, start, end in slots
    ]
    with client_of(cluster) as bob:
        made = [each for at in range(0, len(ops), 64) for each in bob.submit(*ops[at : at + 64])]
        bob.reservation(made[-1].reservation)
    return [each.reservation.id for each in made]


@pytest.fixture(scope="module")
def booked(cluster):
    """Return the slots by id. The one on pad B lasts a day, and just reaches the window."""
    slots = [("A", FIRST + i * STEP, FIRST + i * STEP + MINUTE) for i in range(COUNT)]
    slots.append(("B", START + 1 - DAY, START + 1))
    return dict(zip(book(cluster, slots), slots))


def overlapping(booked, start, end):
    return {key for key, (_, since, until) in booked.items() if since < end and start < until}


def wallet_words(start, end):
    since = time_of(start).strftime("%Y-%m-%dT%H:%M:%SZ")
    return "inquire", "kansai", "--prove", "--from", since, "--for", f"{(end - start) // 1000}s"


@pytest.fixture(scope="module", params=["wallet", "python", "javascript"])
def inquire(request, cluster, booked):
    """Return a function that gives the ids in a window, or None for a false answer."""
    genesis = cluster.json["genesis"]

    def wallet(evaluator, start, end):
        words = *wallet_words(start, end), "--json", "--evaluator", evaluator
        code, out, err = cluster.try_wallet("alice", *words)
        assert code == 0 or "does not match the ledger's proof" in err, err
        return None if code else {each["reservation"] for each in json.loads(out)["reservations"]}

    def python(evaluator, start, end):
        with perch.Client(genesis, evaluator=evaluator) as client:
            try:
                found = client.inquire("kansai", time_of(start), time_of(end))
            except perch.Unproved:
                return None
        return {each.id for each in found.reservations}

    def javascript(evaluator, start, end):
        code, out, err = run(*booker, genesis, "inquire", evaluator, "kansai", start, end)
        assert code == 0 or "Unproved" in err, err
        return None if code else set(out.split()[1:])

    if request.param != "javascript":
        yield wallet if request.param == "wallet" else python
        return
    with packages.javascript() as installed:
        booker = installed.command("tests/support/booker.mjs")
        yield javascript


def test_a_window_takes_one_short_answer(cluster, booked, inquire):
    counts = []

    def count(name, fields):
        if name in ("window_proof", "timetable"):
            counts.append((name, len(fields["reservations"])))

    with LyingEvaluator(cluster, count) as evaluator:
        assert inquire(evaluator.option[1], *WINDOW) == overlapping(booked, *WINDOW)
    assert counts and all(name == "window_proof" and n < DAY // STEP + 50 for name, n in counts)


def test_a_long_window_is_of_one_block(cluster, booked, inquire):
    """The port gets a reservation in the window before the second answer."""
    new = []

    def change_port(name, _):
        if name == "window_proof" and not new:
            start = FIRST + 800 * STEP + (len(booked) - COUNT) * HOUR
            slot = "C", start, start + MINUTE
            new.append((book(cluster, [slot])[0], slot))

    with LyingEvaluator(cluster, change_port) as evaluator:
        found = inquire(evaluator.option[1], *WEEK)
    names, before = [name for name, _ in evaluator.heard], set(booked)
    booked.update(new)
    # A client repeats a query that takes long, and then gets the later block.
    is_repeated = names.count("window_query") > 1
    assert found == before or is_repeated and found == set(booked)
    assert "timetable_query" in names


def test_free_pads(cluster, booked):
    free = cluster.wallet("alice", *wallet_words(*WINDOW))["free"]
    with client_of(cluster) as client:
        assert free == client.inquire("kansai", time_of(START), timedelta(hours=1)).free == ["C"]


def part_of(proof, index):
    """Return the position of the part that shows this reservation."""
    for at, part in enumerate(proof["parts"]):
        index -= max(0, part - SHOWN)
        if index < 0:
            return at


def long_one(proof):
    return [each["pad"] for each in proof["reservations"]].index("B")


def omits(proof):
    proof["parts"][part_of(proof, long_one(proof))] -= 1
    del proof["reservations"][long_one(proof)]


def adds(proof):
    at = long_one(proof)
    proof["parts"][part_of(proof, at)] += 1
    proof["reservations"].insert(at, {**proof["reservations"][at], "id": bytes(16), "pad": "C"})


def changes(proof):
    proof["reservations"][long_one(proof)]["end"] -= 1


def swaps_hashes(proof):
    proof["hashes"].reverse()


def lacks_a_part(proof):
    del proof["parts"][proof["parts"].index(HIDDEN)]


def hides_all(proof):
    proof.update(parts=[HIDDEN], hashes=[proof["proof"]["live"]], reservations=[])


def hides_the_first(proof):
    """The first reservation could be a long emergency. The hash stays true."""
    at = part_of(proof, 0)
    count = proof["parts"][at] - SHOWN
    proof["parts"][at] = HIDDEN
    proof["hashes"].insert(0, pyclient.live_hash(proof["proof"], proof["reservations"][:count]))
    del proof["reservations"][:count]


def test_a_changed_proof(cluster, inquire):
    for lie in omits, adds, changes, swaps_hashes, lacks_a_part, hides_all, hides_the_first:
        with LyingEvaluator(
            cluster, lambda name, fields, lie=lie: name == "window_proof" and lie(fields)
        ) as liar:
            assert inquire(liar.option[1], *WINDOW) is None, lie.__name__


def test_the_true_proof_of_another_window(cluster, inquire):
    start, end = START, START + 9 * HOUR
    for other in (
        {"start": start + 5 * HOUR},
        {"end": start + HOUR},
        {"start": start - 2 * DAY, "end": end - 2 * DAY},
        {"start": start + 2 * DAY, "end": end + 2 * DAY},
        {"port": "naha"},
    ):

        def ask(name, fields, other=other):
            if name == "window_query":
                fields.update(other)

        with LyingEvaluator(cluster, ask=ask) as liar:
            assert inquire(liar.option[1], start, end) is None, other
