"""tests/system/extras/web/test_package_plans.py -- plan() of both packages: its price limit, its
file, a closed network, and a planner that is missing or lies.

test_scenes.py shows that the packages accept the planner's honest plans.
"""

# test: ci needs=web

import asyncio
import http.server
import itertools
import json
import threading
import time
import urllib.error
import urllib.request
from datetime import datetime, timedelta, timezone
from types import SimpleNamespace

import pytest

import perch
from cluster import Cluster
from controllers import clear_by_hand
from legs import set_kansai
from messages import RULES, pack
from plans import JSON, client_of, javascript_plans, python_plans
from signer import Signer
from web_session import close_network

MINUTE, DAY = 60_000, 86_400_000
FIRST = (int(time.time()) // 86400 + 2) * DAY
LIMIT = {"amount": 5000, "currency": "JPY", "hourly": 600}
NUMBERS = itertools.count()


class Proxy(http.server.BaseHTTPRequestHandler):
    """Stands before perch-web. The server's `lie` changes each plan, and `swap` each request.
    Its `responses`, each a status and an answer, replace the next ones of its `route`."""

    def do_GET(self):
        server, body = self.server, self.rfile.read(int(self.headers["Content-Length"] or 0))
        is_plan = self.path.endswith("/plan")
        if is_plan:
            body = json.dumps(json.loads(body) | server.swap).encode()
        headers = {key: self.headers[key] or "" for key in ("Authorization", "X-Perch-Proof")}
        request = urllib.request.Request(
            server.honest + self.path, body or None, headers | JSON, method=self.command
        )
        try:
            reply = urllib.request.urlopen(request, timeout=60)
        except urllib.error.HTTPError as error:
            reply = error
        with reply:
            answer = json.load(reply)
        if "challenge" in answer:
            answer["challenge"] += server.suffix
        if answer.get("is_ready") and server.lie:
            server.lie(answer)
        status = reply.status
        if self.path.endswith(server.route) and server.responses:
            status, answer = server.responses.pop(0)
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())

    do_POST = do_GET

    def log_message(self, *_):
        pass


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1, web=True) as running:
        close_network(running)
        set_kansai(running)
        yield running


@pytest.fixture(scope="module", params=[python_plans, javascript_plans])
def package(request, cluster):
    with request.param(cluster) as call:
        yield call


@pytest.fixture
def liar(cluster):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy) as server:
        server.honest = (cluster.dir / "genesis.zpl.planner").read_text().strip()
        server.lie, server.swap, server.suffix = None, {}, ""
        server.route, server.responses = "", []
        server.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=[0.05]).start()
        yield server
        server.shutdown()


@pytest.fixture
def day(cluster, package):
    """An aircraft and a day of the test's own. Times are minutes of that day."""
    number = next(NUMBERS)
    aircraft, midnight = f"JA{number}", FIRST + number * DAY

    def leg(origin, minute, goal, aircraft=aircraft):
        departure, arrival = (
            {"port": port, "pad": "A", "start": midnight + at * MINUTE}
            for port, at in ((origin, minute), (goal, minute + 15))
        )
        return {"aircraft": aircraft, "departure": departure, "arrival": arrival}

    def plan(options=None, **planning):
        return package("alice", {"priceMax": LIMIT, **planning}, options or {})

    def windows():
        start = datetime.fromtimestamp(midnight / 1000, timezone.utc)
        return [
            tuple((at - start) // timedelta(minutes=1) for at in (each.start, each.end))
            for each in alice.inquire("kansai", start, timedelta(days=1)).reservations
        ]

    with client_of(cluster, "alice") as alice:
        yield SimpleNamespace(aircraft=aircraft, leg=leg, plan=plan, windows=windows)


def change(position, **fields):
    """Return a lie that changes only an operation's bytes. A function gets the true value."""

    def lie(plan):
        step = plan["transactions"][0]["steps"][position]
        name, old = perch.operation_of(step)
        new = {key: to(old[key]) if callable(to) else to for key, to in fields.items()}
        step["body"] = pack("op_" + name, **old | new).hex()

    return lie


def steps_of(plan):
    return plan["transactions"][0]["steps"]


def add(name, **fields):
    rule = "op_" + name
    step = {"name": name, "kind": RULES[rule]["op"], "body": pack(rule, **fields).hex()}
    return lambda plan: steps_of(plan).append(step)


def later(ms):
    return ms + 10 * MINUTE


def test_a_day(cluster, day, tmp_path):
    there, back = day.leg("haneda", 600, "kansai"), day.leg("kansai", 660, "haneda")
    assert day.plan(book=[there, back], priceMax={**LIMIT, "amount": 489})["amount"] == 490
    assert "price" in day.plan(book=[there], priceMax={**LIMIT, "hourly": 599})["error"]
    assert day.windows() == []

    # A second call finds other windows, and must send the same transaction.
    booking = {"book": [back, there], "file": str(tmp_path / "day.tx")}
    second, first = day.plan(**booking, priceMax={**LIMIT, "amount": 490})["ids"]
    assert day.plan(**booking)["ids"] == [second, first]
    assert "another transaction" in day.plan(**booking | {"book": [there]})["error"]
    assert day.windows() == [(615, 659), (660, 665)]
    elsewhere = day.plan(book=[day.leg("naha", 720, "haneda")])
    assert elsewhere["error"].startswith("Refused: aircraft_elsewhere")

    delay = {"delay": [second[1]], "byMs": 20 * MINUTE, "file": str(tmp_path / "delay.tx")}
    assert day.plan(**delay) == day.plan(**delay) == {"ids": []}
    assert "another transaction" in day.plan(**delay | {"delay": [first[0]]})["error"]
    assert day.windows() == [(615, 679), (680, 685)]

    spare = {"aircraft": day.aircraft + "-b", "reassign": [first[0], second[0]]}
    assert day.plan(**spare | {"reassign": [second[1]]}) == {"ids": []}
    stored = spare | {"file": str(tmp_path / "spare.tx")}
    assert day.plan(**stored) == day.plan(**stored) == {"ids": []}
    assert "another transaction" in day.plan(**stored | {"aircraft": "JA99"})["error"]

    cancel = {"cancel": [second[1]], "priceMax": None, "file": str(tmp_path / "cancel.tx")}
    assert day.plan(**cancel) == day.plan(**cancel) == {"ids": []}
    assert day.windows() == [(615, 620)]
    # The cancellation has an `amend` of the first landing, as a delay would.
    assert (
        "another transaction"
        in day.plan(**delay | {"delay": [first[1]], "file": cancel["file"]})["error"]
    )


def test_a_short_landing_gets_its_length_back(day):
    """Only its take-off, at a port where the plan does nothing, shows that length."""
    day.plan(book=[day.leg("naha", 600, "kansai")], slotMs=2 * MINUTE)
    [back] = day.plan(book=[day.leg("kansai", 660, "haneda")])["ids"]
    assert day.plan(cancel=[back[0]]) == {"ids": []}
    assert day.windows() == [(615, 617)]


def test_a_leg_after_a_held_landing(cluster, day):
    """The ledger extends no reservation that is only held. The planner amends it."""
    cluster.wallet("authority", "set-port --name kansai --hold 10m")
    try:
        day.plan(book=[day.leg("haneda", 600, "kansai")])
        day.plan(book=[day.leg("kansai", 660, "haneda")])
    finally:
        cluster.wallet("authority", "set-port --name kansai --hold 0s")
    assert day.windows() == [(615, 659), (660, 665)]


def test_a_lying_planner(day, liar):
    other = day.plan(book=[day.leg("naha", 560, "kansai", day.aircraft + "X")])["ids"][0]
    legs = ("haneda", 480, "kansai"), ("kansai", 520, "haneda"), ("haneda", 600, "kansai")
    early, middle, last = day.plan(book=[day.leg(*each) for each in legs])["ids"]
    before = day.windows()

    def refuses(words, lie=None, swap=None, **planning):
        liar.lie, liar.swap = lie, swap or {}
        error = day.plan({"planner": liar.url}, **planning).get("error", "it has signed")
        assert words in error, (words, error)

    def shortens(reservation, minute, port="kansai"):
        """The window of the lie lets the client prove the reservation."""
        start = day.leg("kansai", minute, "")["departure"]["start"]
        window = {"port": port, "start": start, "end": start + MINUTE}
        fields = {"pad": "A", "start": start, "end": start + MINUTE, "version": 1}

        def lie(plan):
            add("amend", reservation=bytes.fromhex(reservation), **fields)(plan)
            steps_of(plan)[-1]["before"] = window

        return lie

    def hides_price(plan):
        change(0, price_max=5001)(plan)
        plan["cost"] = []

    # The honest steps are the take-off, the landing, and the extension of `last`.
    book = {"book": [day.leg("kansai", 660, "haneda")]}
    for words, lie in (
        ("books other flights", change(0, aircraft="JA99")),
        ("books other flights", change(1, port="naha")),
        ("books other flights", change(1, pad="B")),
        ("books other flights", change(1, start=later, end=later)),
        ("books other flights", change(0, end=later)),
        ("books other flights", change(1, tier=1)),
        ("books other flights", change(1, pair=0)),
        ("books other flights", change(1, alternate_port="naha", alternate_pad="A")),
        ("books other flights", lambda plan: steps_of(plan).extend(steps_of(plan)[:2])),
        ("books other flights", change(1, end=later)),
        ("changes the length", change(2, end=later)),
        ("cuts a landing short", shortens(last[1], 615)),
        ("for which there is no proof", change(2, reservation=bytes(16))),
        ("changes another flight", shortens(other[1], 575)),
        ("changes another flight", shortens(early[1], 495)),
        ("another kind", add("cancel", reservation=bytes.fromhex(other[0]))),
        ("another kind", add("remove_device", device=bytes(32))),
        ("malformed", lambda plan: steps_of(plan)[0].update(body="x")),
        ("malformed", lambda plan: steps_of(plan)[0]["after"].update(start=10**30)),
        ("malformed", lambda plan: plan.update(notes=json.loads("[" * 99 + "]" * 99))),
        ("malformed", lambda plan: plan.update(transactions=7)),
        ("malformed", lambda plan: plan.clear()),
        ("too_large", lambda plan: plan["transactions"].extend(plan["transactions"])),
        ("Refused: price", hides_price),
        ("Refused: price", change(1, price_max=10**12)),
        ("Refused: price", change(0, hourly_max=601)),
        ("Refused: price", change(0, currency="EUR")),
        ("Refused: price", change(0, notice_max=DAY)),
    ):
        refuses(words, lie, **book)

    # The true planner answers another request.
    both = {"selected": [{"reservation": last[0]}, {"reservation": other[0]}]}
    delay = {"delay": [last[0]], "byMs": MINUTE}
    refuses("another time", swap={"by_ms": 2 * MINUTE}, **delay)
    refuses("another pad", swap={"pads": ["", "B"]}, **delay)
    refuses("another flight", swap=both, **delay)
    refuses("only one half", swap={"action": "amend"}, **delay)
    refuses("another flight", swap=both, cancel=[last[0]])
    refuses("leaves out", swap={"selected": both["selected"][:1]}, cancel=[last[0], middle[0]])
    refuses("cuts a landing short", shortens(middle[1], 535, "haneda"), cancel=[last[0]])
    spare = {"reassign": [last[0], middle[0]], "aircraft": "JA98"}
    refuses("leaves out", swap={"selected": both["selected"][:1]}, **spare)
    refuses("another aircraft", swap={"aircraft": "JA99"}, reassign=[last[0]], aircraft="JA98")

    liar.suffix = ".other.example"
    refuses("malformed", **book)
    assert day.windows() == before

    liar.suffix = ""
    assert day.plan({"planner": liar.url}, **book)["ids"]


def test_no_planner(cluster, day, liar):
    book = {"book": [day.leg("haneda", 600, "naha")]}
    url = f"http://127.0.0.1:{cluster.free_ports(1)}"
    error = day.plan({"planner": url}, **book)["error"]
    assert error.startswith(f"NoAnswer: the planner at {url} does not answer"), error

    path = cluster.dir / "genesis.zpl.planner"
    hidden = path.rename(cluster.dir / "hidden")
    error = day.plan(**book)["error"]
    hidden.rename(path)
    assert "needs a planner" in error and str(path) in error, error

    liar.lie = lambda plan: plan["as_of"].update(height=0)
    error = day.plan({"planner": liar.url, "timeoutMs": 1000}, **book)["error"]
    assert error.startswith("NoAnswer: the planner"), error


def test_statuses_of_a_planner(day, liar):
    def error_after(route, *responses):
        liar.route, liar.responses = route, list(responses)
        done = day.plan({"planner": liar.url}, book=[day.leg("haneda", 600, "naha")])
        assert not liar.responses
        return done.get("error", "")

    closed = 401, {"error": "sign_in", "text": "who is it?"}
    refused = error_after("/plan", closed, closed)
    assert refused.startswith("Refused: sign_in") and "who is it?" in refused, refused
    assert "malformed" in error_after("/plan", (500, "an error page"))
    assert "malformed" in error_after("/session", (200, {"token": "a\r\nb"}))
    assert error_after("", (429, {}), closed, (503, None)) == ""


def test_a_next_leg_in_the_air(cluster, liar):
    """The ledger refuses no price for an aircraft in the air, so only the package can."""
    now, minute = datetime.now(timezone.utc), timedelta(minutes=1)
    limit = perch.Price(50, "JPY", hourly=600)

    def hides_price(plan):
        change(-1, price_max=0)(plan)
        plan["cost"] = []

    async def fly(alice):
        first = await alice.fly(
            "JA77",
            ("haneda", "B", now + minute / 20),
            ("kansai", "B", now + 10 * minute),
            arrival_price_max=limit,
        )
        await alice.request_clearance(first.departure)
        haneda = Signer(cluster, "haneda")
        clear_by_hand(haneda, bytes.fromhex(first.departure.id), leaving="JA77")
        haneda.report("op_departed", "haneda", "B", "JA77")

        places = ("kansai", "B", now + 40 * minute), ("haneda", "B", now + 50 * minute)
        more = {"after": first.arrival, "departure_price_max": limit}
        for liar.lie in hides_price, None:
            with pytest.raises(perch.Refused, match="can cost 290 JPY"):
                await alice.fly(
                    "JA77", *places, turnaround_price_max=perch.Price(239, "JPY"), **more
                )
        back = await alice.fly(
            "JA77", *places, turnaround_price_max=perch.Price(240, "JPY"), **more
        )
        assert (await alice.reservation(first.arrival)).end - first.arrival.end == 24 * minute

        def gives_back(plan):
            """That would be right if the flight had not begun."""
            start = round(first.arrival.start.timestamp() * 1000)
            window = {"start": start, "end": start + 5 * MINUTE}
            landing = bytes.fromhex(first.arrival.id)
            add("amend", reservation=landing, pad="B", version=1, **window)(plan)
            steps_of(plan)[-1]["before"] = {"port": "kansai", **window}

        liar.lie = gives_back
        with pytest.raises(perch.Unproved, match="cuts a landing short"):
            await alice.plan(cancel=[back.departure])

    evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
    key = cluster.dir / "keys/alice.key"
    alice = perch.AsyncClient(cluster.json["genesis"], key, evaluator=evaluator, planner=liar.url)
    asyncio.run(fly(alice))
    alice.close()
