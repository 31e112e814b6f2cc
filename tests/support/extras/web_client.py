"""tests/support/extras/web_client.py -- a client of perch-web that checks answers against
OpenAPI."""

import http.client
import json
import re
from shlex import split

import jsonschema
import yaml

from cluster import BIN, ROOT, until
from pyclient import unpack

TOKEN = "a-token"
RAW = {"Content-Type": "application/octet-stream"}


def description():
    """Read openapi.yaml. JSON schema, which checks the answers, writes
    `nullable` in another way."""

    def convert(item):
        if isinstance(item, list):
            return [convert(value) for value in item]
        if not isinstance(item, dict):
            return item
        if item.pop("nullable", False) and "type" in item:
            item["type"] = [item["type"], "null"]
        return {name: convert(value) for name, value in item.items()}

    with open(ROOT / "services/extras/web/openapi.yaml") as file:
        return convert(yaml.load(file, yaml.CSafeLoader))


API = description()


def check(value, schema):
    jsonschema.validate(value, {**schema, "components": API["components"]})


def schema_of(method, path, status):
    """Return the schema of an answer, which must be in the description."""
    for pattern, item in API["paths"].items():
        if re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", pattern), path):
            answers = item[method.lower()]["responses"]
            assert str(status) in answers, f"{method} {path}: {status} is not described"
            answer = answers[str(status)]
            if "$ref" in answer:
                answer = API["components"]["responses"][answer["$ref"].split("/")[-1]]
            return answer["content"]["application/json"]["schema"]
    raise AssertionError(path)


class Web:
    """perch-web, beside a cluster."""

    def __init__(self, cluster, *options):
        self.port = cluster.free_ports(1)
        cluster.start(
            "web",
            BIN / "perch-web",
            "--genesis",
            cluster.json["genesis"],
            "--listen",
            f"127.0.0.1:{self.port}",
            "--token",
            TOKEN,
            *split("--control /bin/echo --host perch.example --host desk"),
            *options,
        )
        until(self.is_ready, 20, "perch-web has a state")

    def is_ready(self):
        try:
            status, self.first_answer = self.ask("GET", "/api/v1/ports")
        except OSError:
            return False
        return status == 200

    def ask(self, method, path, body=None, headers=()):
        """Send a request. Return the status and the object of the answer, after
        a check against the description."""
        link = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        link.request(method, path, body, dict(headers))
        answer = link.getresponse()
        value = json.loads(answer.read())
        link.close()
        if answer.status not in (405, 421):
            check(value, schema_of(method, path.split("?")[0], answer.status))
        return answer.status, value

    def refuses(self, status, *request, **more):
        got, value = self.ask(*request, **more)
        assert got == status and value["text"], f"{request[:2]}: {got}, not {status}: {value}"


def submit(signer, operations):
    """Return the reservations of a granted transaction."""
    _, reply = signer.link.ask("submit", chain=0, wait=2, tx=signer.identity.tx(operations)[2])
    ops = unpack("receipt", reply["receipt"])["ops"]
    assert ops and all(op["code"] == 0 for op in ops), ops
    return [op["reservation"] for op in ops]


class PageServer(Web):
    """The perch-web that a cluster has started for its pages. A second one follows the ledger
    at its own pace, so it can lack a block that a page shows, or have one before it."""

    def __init__(self, cluster):
        self.port = int(re.search(r'listen = ".*:(\d+)"', cluster.conf("web").read_text())[1])
        until(self.is_ready, 20, "perch-web has a state")


def get(web, path, after=None):
    """Return an answer. after: a transaction that perch-web must have first."""
    until(
        lambda: not after or web.ask("GET", "/api/v1/status")[1]["height"] >= after["height"],
        10,
        "perch-web has the block",
    )

    def current():
        status, value = web.ask("GET", "/api/v1/" + path)
        return (status != 503 or value["error"] != "behind") and (status, value)

    status, value = until(current, 20, "perch-web has caught up")
    assert status == 200, value
    return value
