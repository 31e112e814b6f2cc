"""tests/support/plans.py -- asks perch-web for plans, and signs them."""

import json
import urllib.request

import perch
from cluster import until

PATH = "/api/v1/plan"
JSON = {"Content-Type": "application/json"}


def client_of(cluster, name):
    evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
    return perch.Client(
        cluster.json["genesis"], cluster.dir / f"keys/{name}.key", evaluator=evaluator
    )


def fetch(web, path, body=None):
    """Return an answer without the check against OpenAPI, which is slow."""
    request = urllib.request.Request(f"http://127.0.0.1:{web.port}{path}", body, JSON)
    with urllib.request.urlopen(request, timeout=60) as answer:
        return json.load(answer)


def catch_up(web, client):
    """Wait until perch-web has the last final block, and return its height."""
    height = client.blocks("now").height - 1
    until(
        lambda: fetch(web, "/api/v1/proposals")["as_of"]["height"] >= height, 30, "the last block"
    )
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


def words_of(plan, level=None):
    return [note["word"] for note in plan["notes"] if level in (None, note["level"])]
