"""tests/support/extras/plans.py -- asks perch-web for plans, and signs them."""

import contextlib
import json
import subprocess
import urllib.request
from datetime import timedelta

import packages
import perch
from cluster import until

PATH = "/api/v1/plan"
JSON = {"Content-Type": "application/json"}


def client_of(cluster, name):
    return perch.Client(cluster.json["genesis"], **settings_of(cluster, name))


def fetch(web, path, body=None):
    """Return an answer without the check against OpenAPI, which is slow."""
    request = urllib.request.Request(f"http://127.0.0.1:{web.port}{path}", body, JSON)
    with urllib.request.urlopen(request, timeout=60) as answer:
        return json.load(answer)


def catch_up(web, client):
    """Wait until perch-web has the last final block, and return its height."""
    height = client.blocks("now").height - 1

    def is_current():
        status = fetch(web, "/api/v1/status")
        return status["height"] >= height and not status["stale"]

    until(is_current, 30, "the last block")
    return height


def ask_plan(web, client, query="", **request):
    catch_up(web, client)
    return fetch(web, PATH + query, json.dumps({"wallet": client.key, **request}).encode())


def sign_plan(client, plan):
    """Return the reservation of each step."""
    assert plan["is_ready"], (plan["refusal"], words_of(plan, "obstacle"))
    return [
        done.reservation
        for transaction in plan["transactions"]
        for done in client.submit(*map(perch.operation_of, transaction["steps"]))
    ]


def settings_of(cluster, name):
    evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
    return {"key": str(cluster.dir / f"keys/{name}.key"), "evaluator": evaluator}


@contextlib.contextmanager
def javascript_plans(cluster):
    """Yield a function that calls plan() with a party's key. It takes the arguments of plan()
    and of Client as JSON, and returns the new flights' `ids`, or `error` and a quote's `amount`."""

    def call(name, planning, options):
        options = settings_of(cluster, name) | options
        line = {"genesis": cluster.json["genesis"], "options": options, "planning": planning}
        print(json.dumps(line), file=node.stdin, flush=True)
        return json.loads(node.stdout.readline())

    with packages.javascript() as installed:
        command = installed.command("tests/support/javascript/plans.mjs")
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
        with subprocess.Popen(command, **pipes) as node:
            yield call


@contextlib.contextmanager
def python_plans(cluster):
    """Yield the same function as javascript_plans(), for the package in Python."""

    def leg_of(aircraft, **places):
        halves = places["departure"], places["arrival"]
        return aircraft, *(
            (at["port"], at["pad"] or None, packages.time_of(at["start"])) for at in halves
        )

    def call(name, planning, options):
        more = dict(planning)
        more["book"] = [leg_of(**each) for each in more.get("book", [])]
        more["by"] = timedelta(milliseconds=more.pop("byMs", 0))
        more["slot"] = timedelta(milliseconds=more.pop("slotMs", 300_000))
        more["holds_nights"] = more.pop("holdsNights", False)
        if limit := more.pop("priceMax"):
            notice = timedelta(milliseconds=limit.get("noticeMs", 0))
            more["price_max"] = perch.Price(limit["amount"], "JPY", limit["hourly"], notice)
        with perch.Client(
            cluster.json["genesis"],
            **settings_of(cluster, name),
            planner=options.get("planner"),
            timeout=timedelta(milliseconds=options.get("timeoutMs", 60000)),
        ) as client:
            try:
                return {"ids": [[half.id for half in each] for each in client.plan(**more)]}
            except (perch.PerchError, ValueError) as error:
                quote = getattr(error, "quote", None)
                return {
                    "error": f"{type(error).__name__}: {error}",
                    "amount": quote and quote.amount,
                }

    yield call


def words_of(plan, level=None):
    return [note["word"] for note in plan["notes"] if level in (None, note["level"])]
