"""tests/system/extras/web/test_scenes.py -- the wallet and both packages give the
same windows and bills in the scenes of tests/unit/plan/scenes.txt.

Each client plays each scene with an operator, ports and aircraft of its own. The
desk's check must accept each plan of the route, and so must the packages' checks.
"""

# test: ci needs=web

import itertools
import json
import re
import subprocess
from contextlib import ExitStack
from types import SimpleNamespace

import pytest
from nacl.signing import SigningKey

import perch
import scenes
from cluster import BUILD, ROOT, Cluster, skip, until
from plans import ask_plan, catch_up, client_of, fetch, javascript_plans, python_plans, sign_plan
from scenes import DAY, FIRST, MINUTE, date_of, minutes_ms, ms_of, text_of
from web_client import Web

VERIFIER = BUILD / "share/perch/verifier.wasm"
if not VERIFIER.exists():
    skip("there is no verifier; run/verifier.sh builds it")

SCENES = scenes.read_scenes()
PADS = {"haneda": "AB", "kansai": "ABC", "naha": "A"}
LEVELS = {"refused": "obstacle", "warns": "warning", "skips": "skipped"}
LIMIT = perch.Price(99999, "JPY", hourly=600)
PLAN_FIELDS = {"action", "flights", "selected", "by_ms", "pads", "aircraft", "holds_nights"}
NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def network():
    with Cluster(nodes=1) as cluster, ExitStack() as stack:
        evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        command = ["node", ROOT / "tests/support/javascript/excess.mjs", VERIFIER]
        desk = stack.enter_context(subprocess.Popen(command, **pipes))
        calls = {
            each: stack.enter_context(each(cluster)) for each in (python_plans, javascript_plans)
        }
        clients = {
            name: stack.enter_context(client_of(cluster, name)) for name in ("authority", "bob")
        }
        web = Web(cluster, "--evaluator", evaluator)
        yield SimpleNamespace(cluster=cluster, web=web, calls=calls, desk=desk, **clients)


def register(network, suffix):
    """Register an operator of this name, and ports whose names end with it."""
    key = bytes.fromhex(network.cluster.new_wallet(suffix))
    operations = [("register_party", {"party": key, "name": suffix, "role": 1, "quota": 999})]
    for name, letters in PADS.items():
        key, port = bytes(SigningKey.generate().verify_key), {"name": name + suffix}
        pads = [{"name": pad, "group": pad} for pad in letters]
        operations += [
            ("register_party", {**port, "party": key, "role": 2}),
            ("register_port", {**port, "controller": key, "duration": 5 * MINUTE, "pads": pads}),
        ]
    price = {"port": "kansai" + suffix, "name": "fee", "formula": "10 * length", "currency": "JPY"}
    network.authority.submit(*operations, ("set_price", price))


class Route:
    """Plays a scene with /api/v1/plan. The other clients replace `send`."""

    def __init__(self, network, stack):
        self.network, self.suffix = network, f"X{next(NUMBERS)}"
        self.options, self.flights, self.rows = [], [], []
        self.plan, self.bill, self.cost, self.is_refused = None, 0, 0, False

        register(network, self.suffix)
        port = {"before": 0, "after": 0, "duration": 5 * MINUTE}
        self.ports = [{"name": name + self.suffix, **port} for name in PADS]
        self.client = stack.enter_context(client_of(network.cluster, self.suffix))

    def play(self, line):
        verb, *words = re.sub(r"\b(JA\d+|haneda|kansai|naha)\b", rf"\1{self.suffix}", line).split()
        assert self.is_refused == (verb == "refused")
        self.is_refused = False
        if verb in ("row", *scenes.BOOKINGS) and words:
            self.flights.append(scenes.wish_of(*words))

        if verb == "with":
            self.options = words
        elif verb in (*scenes.BOOKINGS, *scenes.CHANGES):
            self.request(verb, words)
        elif verb == "then":
            assert self.windows(*words[:2]) == words[2:]
        elif verb == "costs":
            assert self.cost == int(words[0])
        elif verb in ("rows", "better", *LEVELS):
            assert self.plan is None or self.result(verb) == words
        elif verb != "row":
            self.interfere(verb, words[0], " ".join(words[1:]))

    def request(self, verb, words):
        request, row = {"action": scenes.BOOKINGS.get(verb, verb), "flights": self.flights}, None
        for option in self.options:
            request |= scenes.OPTIONS[option][0]
        if verb in scenes.CHANGES:
            named = [
                r for r in self.rows if [r["aircraft"], r["start"]] == [words[0], ms_of(words[1])]
            ]
            row = max(named, key=lambda each: each["booked_in"])
            request |= scenes.change_of(verb, *words[2:])
            request["selected"] = [{"reservation": row["reservation"]}]

        self.is_refused = not self.send(request, row)
        self.options, self.flights = [], []
        self.read()
        assert self.plan is None or self.cost == sum(each["more"] for each in self.plan["cost"])

    def send(self, request, _):
        if request.get("swaps"):
            request = request | {"stand_in": "SWAP" + self.suffix}
        self.plan = ask_plan(self.network.web, self.client, **request)
        if self.plan["is_ready"]:
            case = {"request": request, "plan": self.plan, "rows": self.rows, "ports": self.ports}
            print(json.dumps(case), file=self.network.desk.stdin, flush=True)
            assert self.network.desk.stdout.readline() == "null\n"
            self.sign(request)
        return self.plan["is_ready"]

    def sign(self, _):
        sign_plan(self.client, self.plan)

    def interfere(self, verb, place, text):
        clause = {"port": place, "name": verb, "text": "No"}
        if verb == "hours":
            self.network.authority.submit(("set_hours", {**clause, "hours": text}))
        elif verb == "rule":
            self.network.authority.submit(("set_port_rule", {**clause, "when": text}))
        elif verb == "notice":
            self.network.authority.submit(
                ("set_notice", {"port": place, "notice": minutes_ms(text)})
            )
        else:
            (port, pad), (start, end) = place.split("/"), map(ms_of, text.split("-"))
            if verb == "taken":
                self.network.bob.reserve(port, pad, date_of(start), date_of(end), price_max=LIMIT)
            else:
                assert verb == "closed"
                closure = {"port": port, "pad": pad, "from": start, "until": end}
                self.network.authority.submit(("close_pad", closure))
        self.read()

    def read(self):
        """Read the reservations and the bill, when both servers have the last block."""
        height, key = catch_up(self.network.web, self.client), self.client.key
        months = {int(f"{date_of(FIRST + days * DAY):%Y%m}") for days in (0, 27)}

        def current():
            parts = [
                self.client.ask("statement", wallet=bytes.fromhex(key), month=m) for m in months
            ]
            return all(part["as_of"]["height"] >= height for part in parts) and parts

        statements = until(current, 30, "the evaluator has the last block")
        assert not any(part["next"] for part in statements)
        bill = sum(line["price"] for part in statements for line in part["charges"])
        self.bill, self.cost = bill, bill - self.bill
        listed = fetch(self.network.web, f"/api/v1/flights?operator={key}")
        self.rows = sorted(listed["flights"], key=lambda row: row["start"])

    def live(self, aircraft):
        return [r for r in self.rows if (r["aircraft"], r["state"]) == (aircraft, "confirmed")]

    def windows(self, aircraft, port):
        words, there = [], [row for row in self.live(aircraft) if row["port"] == port]
        for pad, rows in itertools.groupby(there, lambda row: row["pad"]):
            words.append(pad)
            for row in rows:
                words.append(f"{text_of(row['start'])}-{text_of(row['end'])}")
                if row["alternate_port"]:
                    words.append("({alternate_port}/{alternate_pad})".format(**row))
        return words

    def result(self, verb):
        if verb == "rows":
            return [flight["status"] for flight in self.plan["flights"]]
        if verb == "better":
            return [f"{self.plan['better_ms'] // MINUTE}m"]
        notes = [note for note in self.plan["notes"] if note["level"] == LEVELS[verb]]
        if verb == "refused" and not notes:
            return [self.plan["refusal"]["word"]]
        return [word for note in notes for word in (note["word"], note["free_pad"]) if word]

    def outcome(self):
        places = sorted({(row["aircraft"], row["port"]) for row in self.rows})
        lines = (" ".join([*place, *self.windows(*place)]) for place in places)
        return [self.bill, *(line.replace(self.suffix, "") for line in lines)]


class Wallet(Route):
    def send(self, request, row):
        cluster = self.network.cluster
        command = scenes.wallet_command(request, self.options, row, cluster.dir / "day.csv")
        code, out, err = cluster.try_wallet(self.suffix, command)
        print(command, out, err)
        assert code in (0, 1), err
        return code == 0


class Python(Route):
    """Leaves each request that plan() can express to the package."""

    package = staticmethod(python_plans)

    def sign(self, request):
        planning = planning_of(request)
        if planning is None or len(self.plan["transactions"]) != 1:
            super().sign(request)
            return
        options = {"planner": f"http://127.0.0.1:{self.network.web.port}"}
        outcome = self.network.calls[self.package](self.suffix, planning, options)
        assert "ids" in outcome, outcome


class JavaScript(Python):
    package = staticmethod(javascript_plans)


def planning_of(request):
    """Return the argument of plan() in JavaScript, or None if it lacks a part of a request."""
    action, wishes = request["action"], request["flights"]
    if (
        action not in ("book", "delay", "cancel", "reassign")
        or request.keys() - PLAN_FIELDS
        or any(request.get("pads", []))
        or abs(request.get("by_ms", 0)) > DAY / 2
        or any(wish["alternate_port"] for wish in wishes)
        or any(
            half["length_ms"] not in (0, 5 * MINUTE) for each in wishes for half in each["halves"]
        )
    ):
        return None

    def leg_of(wish):
        places = ({key: half[key] for key in ("port", "pad", "start")} for half in wish["halves"])
        return {"aircraft": wish["aircraft"], **dict(zip(("departure", "arrival"), places))}

    return {
        action: [
            *map(leg_of, wishes),
            *(each["reservation"] for each in request.get("selected", [])),
        ],
        "byMs": request.get("by_ms", 0),
        "aircraft": request.get("aircraft", ""),
        "holdsNights": request.get("holds_nights", False),
        "priceMax": {"amount": LIMIT.amount, "currency": "JPY", "hourly": 600, "noticeMs": 7 * DAY},
    }


@pytest.mark.parametrize("title", SCENES)
def test_scene(network, title):
    verbs = {line.split()[0] for line in SCENES[title]}
    kinds = [Python, Wallet] + [JavaScript] * bool(verbs & {"add", "reassign"})

    with ExitStack() as stack:
        clients = [kind(network, stack) for kind in kinds]
        clients[-1].read()  # the servers now have all ports
        for line, client in itertools.product(SCENES[title], clients):
            print(type(client).__name__, line)
            client.play(line)
            assert client.outcome() == clients[0].outcome(), (type(client).__name__, line)
        assert not any(client.is_refused for client in clients)
