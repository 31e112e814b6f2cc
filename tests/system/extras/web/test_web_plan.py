"""tests/system/extras/web/test_web_plan.py -- the parts of /api/v1/plan around the planner: its
request, its dry run, its limits, and its facts from the evaluator."""

# test: ci needs=web

import json
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import Cluster, until
from legs import set_kansai
from lying_evaluator import LyingEvaluator
from plans import JSON, PATH, ask_plan, catch_up, client_of, sign_plan, words_of
from web_client import Web, check, get, schema_of

MINUTE, DAY = 60_000, 86_400_000
FIRST = (int(time.time()) // 86400 + 2) * DAY


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        set_kansai(running)
        yield running


@pytest.fixture
def alice(cluster):
    with client_of(cluster, "alice") as client:
        yield client
    cluster.stop("web")


def wish(aircraft, origin, goal, minute, pad=""):
    halves = (origin, minute), (goal, minute + 15)
    return {
        "aircraft": aircraft,
        "halves": [{"port": port, "pad": pad, "start": FIRST + at * MINUTE} for port, at in halves],
    }


def test_wrong_requests(cluster, alice):
    web, good = Web(cluster), {"wallet": alice.key, "action": "book"}
    flight = wish("JA1", "haneda", "naha", 0)
    for change, text in (
        ({"hold_nights": True}, "hold_nights: this field is unknown"),
        ({"action": None}, "action: this field is required"),
        ({"scope": "days"}, "scope: expected a word"),
        ({"by_ms": 1e30}, "by_ms: expected a whole"),
        ({"searches": "false"}, "searches: expected true"),
        ({"pads": ["A" * 33]}, "pads: expected up to 32"),
        ({"flights": [flight, {"halves": [{}] * 3}]}, "flights[1]: halves: expected a list"),
        ({"flights": [flight] * 2001}, "flights: expected a list"),
    ):
        status, answer = web.ask("POST", PATH, json.dumps(good | change), JSON)
        assert status == 400 and answer["text"].startswith(text), answer

    for body in "", "[]", json.dumps(good) + "x", '{"a":' + "[" * 9999:
        web.refuses(400, "POST", PATH, body, JSON)
    for kind in "text/plain", "application/json, text/plain":
        web.refuses(415, "POST", PATH, json.dumps(good), {"Content-Type": kind})
    web.refuses(403, "POST", PATH, json.dumps(good | {"wallet": cluster.public_key("naha")}), JSON)


def test_the_dry_run(cluster, alice):
    web = Web(cluster)
    cluster.wallet(
        "kansai",
        "set-rule --port kansai --pad A --name short --text No --when",
        "length == 5 and start == 01:15",
    )
    plan = ask_plan(web, alice, action="book", flights=[wish("ja-2", "haneda", "kansai", 60)])
    check(plan, schema_of("POST", PATH, 200))
    assert plan["cost"] == [{"currency": "JPY", "more": 50, "fees": 0}]
    _, landing = sign_plan(alice, plan)
    assert landing.pad == "B"

    with client_of(cluster, "bob") as bob:
        taken = wish("JA3", "haneda", "kansai", 60, "B")
        plan = ask_plan(web, bob, "?lang=ja", action="book", flights=[taken])
        check(plan, schema_of("POST", PATH, 200))
        assert not plan["is_ready"] and not plan["notes"][0]["text"].isascii()
        assert (plan["refusal"]["word"], plan["refusal"]["step"]) == ("slot_taken", 1)

        plan = ask_plan(web, bob, action="cancel", selected=[{"reservation": landing.id}])
        assert words_of(plan) == ["unknown_reservation"] and plan["transactions"] == []


def test_a_turnaround_is_booked_before_its_take_off(cluster, alice):
    web, flights = (
        Web(cluster),
        [wish("JA5", "naha", "kansai", 600), wish("JA5", "kansai", "naha", 700)],
    )
    flights[0]["halves"][0]["length_ms"] = 5 * MINUTE
    plan = ask_plan(web, alice, action="book", flights=flights, is_one_by_one=True)
    landing = sign_plan(alice, plan)[1]
    catch_up(web, alice)
    row = get(web, f"flights/{landing.id}")["flight"]
    assert (row["end"] - row["start"], row["own_length"]) == (84 * MINUTE, 5 * MINUTE)


def test_sizes(cluster, alice):
    web, ports = Web(cluster), ("haneda", "kansai")
    flights = [
        wish(f"JB{pad}", ports[leg % 2], ports[1 - leg % 2], 1440 * day + 30 * leg)
        for day in range(1, 26)
        for pad in "AB"
        for leg in range(12)
    ]
    assert ask_plan(web, alice, action="book", flights=flights)["is_ready"]
    booked = sign_plan(alice, ask_plan(web, alice, action="book", flights=flights[:250]))
    selected = [{"reservation": each.id} for each in booked]
    plan = ask_plan(web, alice, action="delay", by_ms=10 * MINUTE, selected=selected)
    assert plan["is_ready"] and len(plan["flights"]) == 250

    crowd = [wish(f"JC{i}", "haneda", "naha", 0) for i in range(2000)]
    search = {"wallet": alice.key, "action": "book", "searches": True, "flights": crowd}
    assert web.ask("POST", PATH, json.dumps(search), JSON)[1]["error"] == "too_large"


def start_late(cluster, alice, booked, *options):
    """Return a perch-web that begins with a snapshot after a booking. The node deletes
    blocks only meanwhile, and only those that the evaluator has."""

    def keep_blocks(count):
        cluster.set_conf("the_leader_node", f"keep-blocks = {count}")
        cluster.script("stop", "the_leader_node")
        cluster.script("restart", "the_leader_node")

    def late_web():
        cluster.stop("web")
        done = cluster.wallet("naha", "set-notice --port naha --notice 0s")
        alice.inquire("naha", booked.start, booked.end)  # awaits the evaluator
        web = Web(cluster, *options)
        return get(web, f"flights/{booked.id}", after=done)["flight"]["booked_in"] == 0 and web

    alice.inquire("naha", booked.start, booked.end)
    keep_blocks(2)
    web = until(late_web, 60, "perch-web begins after the booking")
    keep_blocks(0)
    return web


def test_facts_from_the_evaluator(cluster, alice):
    """perch-web starts after a turnaround was booked. Only the history has the landing's length."""
    web = Web(cluster)
    first, second = wish("JA4", "naha", "kansai", 300), wish("JA4", "kansai", "naha", 400)
    _, landing = sign_plan(alice, ask_plan(web, alice, action="book", flights=[first]))
    take_off = sign_plan(alice, ask_plan(web, alice, action="book", flights=[second]))[0]
    cancel = {"action": "cancel", "selected": [{"reservation": take_off.id}]}

    def kept_minutes():
        """A machine under load can let the evaluator time out."""
        plan = ask_plan(web, alice, **cancel)
        window = plan["transactions"][0]["steps"][-1]["after"]
        return "no_history" not in words_of(plan) and [(window["end"] - window["start"]) / MINUTE]

    def hold_again(minutes):
        for length in minutes, 84:
            done = cluster.wallet("alice", f"amend {landing.id} --for {length}m --max-price 999")
        get(web, "status", after=done)

    def once(action):
        """Act on the next history of the landing, before perch-web gets it."""

        def lie(name, fields):
            changes = fields.get("transitions")
            if changes and changes[0]["reservation"]["id"].hex() == landing.id:
                evaluator.lie = lambda *_: None
                action(fields)

        evaluator.lie = lie

    def lag(fields):
        del fields["transitions"][2:]
        fields["as_of"]["height"] = fields["transitions"][-1]["height"]

    with LyingEvaluator(cluster) as evaluator:
        web = start_late(cluster, alice, take_off, *evaluator.option)
        assert until(kept_minutes, 60, "a plan with the history") == [5]
        once(lambda _: hold_again(20))
        assert until(kept_minutes, 60, "a plan after new blocks") == [20]
        once(lag)
        assert until(kept_minutes, 60, "a plan after a lag") == [20]

    # The evaluator is silent now. The fifth request also waits for a place.
    with ThreadPoolExecutor(5) as pool:
        for plan in pool.map(lambda _: ask_plan(web, alice, **cancel), range(5)):
            assert plan["is_ready"] and "no_history" in words_of(plan)
