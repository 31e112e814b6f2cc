"""tests/support/extras/airways.py -- perch-airway beside a cluster, and its callers.

A Caller knows the published description only: paths, fields and tokens. It
checks every answer against services/extras/airway/openapi.yaml.
"""

import contextlib
import datetime
import hashlib
import http.client
import json
import os
import re
import socket
import sqlite3
import time
import urllib.parse
import uuid
from shlex import split

import jsonschema
import jwt
import yaml
from cryptography.hazmat.primitives.asymmetric import ec

from cluster import BIN, ROOT, until

BASE = "/asset/api/droneport"
ISSUER, AUDIENCE, API_KEY = "https://login.example", "asset", "open-data"
COMPANIES = {
    "alice": "550e8400-e29b-41d4-a716-44665544000a",
    "bob": "550e8400-e29b-41d4-a716-44665544000b",
}
KEY = ec.generate_private_key(ec.SECP256R1())
EPOCH = (int(time.time()) // 60 + 60) * 60  # minute 0 of the tests, in seconds
PROGRAM = os.environ.get("PERCH_AIRWAY") or BIN / "perch-airway"


def convert(item):
    """JSON schema writes `nullable` in another way than OpenAPI."""
    if isinstance(item, list):
        return [convert(value) for value in item]
    if not isinstance(item, dict):
        return item
    if item.pop("nullable", False):
        item["type"] = [item["type"], "null"]
    if item.get("format") in PATTERNS:
        item["pattern"] = PATTERNS[item.pop("format")]
    return {name: convert(value) for name, value in item.items()}


PATTERNS = {
    "uuid": "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$",
    "date-time": r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{3})?Z$",
}
with open(ROOT / "services/extras/airway/openapi.yaml") as source:
    API = convert(yaml.load(source, yaml.CSafeLoader))
succeeded = set()  # operationId of each call that has got 200
used = set()  # (operationId, parameter) of these calls


def resolve(item):
    if "$ref" not in item:
        return item
    _, _, kind, name = item["$ref"].split("/")
    return API["components"][kind][name]


def operation_of(method, path):
    """Return the description of a call, or None."""
    return next(
        (
            item[method.lower()]
            for pattern, item in API["paths"].items()
            if re.fullmatch(pattern.replace("{id}", "[^/]+"), path) and method.lower() in item
        ),
        None,
    )


def base_of(method, path):
    """Return what stands before the path of a call."""
    servers = (operation_of(method, path) or {}).get("servers", API["servers"])
    return urllib.parse.urlparse(servers[0]["url"]).path


def expect_tested(is_about_ports):
    """The tests have used each call, and each of its parameters: those under
    /droneport, or the others."""
    for item in API["paths"].values():
        for operation in item.values():
            name = operation["operationId"]
            if ("servers" in operation) == is_about_ports:
                continue
            assert name in succeeded, name + " is not tested"
            for parameter in map(resolve, operation.get("parameters", [])):
                assert (
                    parameter["in"] == "path"
                    or "extract" in name
                    or (name, parameter["name"]) in used
                ), f"{name}: {parameter['name']} is not tested"


def check_answer(method, path, query, status, value):
    """The description has this call, its parameters, and its answer."""
    operation = operation_of(method, path)
    name = operation["operationId"]
    assert str(status) in operation["responses"], f"{name}: {status} is not described: {value}"
    content = resolve(operation["responses"][str(status)]).get("content")
    assert (content is None) == (value is None), f"{name}: {value}"
    if content:
        media_type = "text/plain" if isinstance(value, str) else "application/json"
        jsonschema.Draft7Validator(
            {**resolve(content[media_type]["schema"]), "components": API["components"]}
        ).validate(value)
    if status == 200:
        known = {resolve(p)["name"] for p in operation.get("parameters", [])}
        assert set(query) <= known, f"{name}: {query} is not described"
        succeeded.add(name)
        used.update((name, parameter) for parameter in query)


def has(row, **wanted):
    assert {name: row[name] for name in wanted} == wanted


def at(minute):
    """Return a time as the airways write it."""
    return datetime.datetime.fromtimestamp(EPOCH + 60 * minute, datetime.timezone.utc).strftime(
        "%Y-%m-%dT%H:%M:%SZ"
    )


def new_id():
    return str(uuid.uuid4())


def element(port, minute, usage=3, group=None, **more):
    """Return an element of POST /reserve for five minutes."""
    return {
        "groupReservationId": group or new_id(),
        "dronePortId": port,
        "usageType": usage,
        "reservationTimeFrom": at(minute),
        "reservationTimeTo": at(minute + 5),
        **more,
    }


def flight(start, end, minute):
    """Return the take-off and the landing of a new aircraft."""
    same = {"group": new_id(), "aircraftId": new_id()}
    return [element(start, minute, 1, **same), element(end, minute + 10, 2, **same)]


def token(company, key=KEY, algorithm="ES256", headers=None, **changes):
    """Return a token. A claim that `changes` sets to None is left out."""
    claims = {
        "iss": ISSUER,
        "aud": AUDIENCE,
        "exp": int(time.time()) + 86400,
        "operator_id": COMPANIES.get(company, company),
        **changes,
    }
    return jwt.encode({k: v for k, v in claims.items() if v is not None}, key, algorithm, headers)


def jwk(key, **more):
    """Return the public half of an RSA or P-256 key."""

    def number(value, size):
        return jwt.utils.base64url_encode(value.to_bytes(size, "big")).decode()

    public = key.public_key().public_numbers()
    if isinstance(key, ec.EllipticCurvePrivateKey):
        return {
            "kty": "EC",
            "crv": "P-256",
            "x": number(public.x, 32),
            "y": number(public.y, 32),
            **more,
        }
    return {
        "kty": "RSA",
        "n": number(public.n, key.key_size // 8),
        "e": number(public.e, 3),
        **more,
    }


def timetable(cluster, *ports):
    """Return {UUID: reservation} as `perch-wallet inquire` prints them, at
    least as new as the nodes' ledger."""
    height = max(
        chain["final_height"] for node in cluster.status()["nodes"] for chain in node["chains"]
    )

    def inquire(port):
        code, answer = cluster.try_json("alice", "inquire", port)
        return code == 0 and answer["as_of"]["height"] >= height and answer

    return {
        str(uuid.UUID(row["reservation"])): row
        for port in ports
        for row in until(lambda: inquire(port), 30, "the evaluator follows")["reservations"]
    }


BALLAST = 20000


def add_ballast(path):
    """Give each table of a service's database many rows that no call wants. A
    statement that scans one is then named in the log. Notes are those of
    cancelled reservations of alice and bob."""
    special = {"changed": str(1000 * EPOCH), "until": str(2000 * EPOCH), "state": "9", "lost": "0"}
    with contextlib.closing(sqlite3.connect(path, timeout=120)) as db, db:
        for (table,) in db.execute(
            "SELECT name FROM sqlite_master WHERE type = 'table'"
        ).fetchall():
            special["company"] = (
                "i" if table != "notes" else "iif(i % 2, '{alice}', '{bob}')".format(**COMPANIES)
            )
            values = [
                special.get(column[1], "'ballast ' || i")
                for column in db.execute(f"PRAGMA table_info({table})")
            ]
            db.execute(
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n "
                f"WHERE i < {BALLAST}) INSERT OR IGNORE INTO {table} SELECT "
                f"{', '.join(values)} FROM n"
            )


class Service:
    """perch-airway with the keys of alice, who is the owner, and of bob."""

    def __init__(self, cluster, name="airway", *options):
        self.cluster, self.name = cluster, name
        self.port = cluster.free_ports(1)
        self.keys = cluster.base / f"{name}.jwks"
        self.set_keys(json.dumps({"keys": [jwk(KEY)]}))
        self.command = [
            PROGRAM,
            "--genesis",
            cluster.json["genesis"],
            "--data",
            cluster.base / name,
            *split(f"--lang en --listen 127.0.0.1:{self.port}"),
            "--jwt-keys",
            self.keys,
            "--jwt-issuer",
            ISSUER,
            "--jwt-audience",
            AUDIENCE,
            "--api-key",
            hashlib.sha256(API_KEY.encode()).hexdigest(),
            "--owner",
            COMPANIES["alice"],
        ]
        for company, operator_id in COMPANIES.items():
            self.command += ["--company", f"{operator_id}={cluster.dir}/keys/{company}.key"]
        self.command += options
        self.checked = 0  # characters of the log
        self.start()
        data = self.command[::-1]  # the last --data counts
        self.database = f"{data[data.index('--data') - 1]}/airway.sqlite"
        add_ballast(self.database)

    def expect_no_scan(self):
        log = self.cluster.log(self.name)
        new, self.checked = log[self.checked :], log.rfind("\n") + 1
        scans = re.findall("a statement has taken .*", new)
        assert not scans, scans

    def set_keys(self, text):
        new = self.keys.with_suffix(".new")
        new.write_text(text)
        new.replace(self.keys)

    def connect(self):
        return socket.create_connection(("127.0.0.1", self.port), 120)

    def listens(self):
        assert self.process.poll() is None, self.cluster.log(self.name)
        try:
            self.connect().close()
            return True
        except OSError:
            return False

    def start(self):
        self.cluster.start(self.name, *self.command)
        self.process = self.cluster.processes[self.name]
        until(self.listens, 20, self.name + " listens")

    def kill(self):
        self.process.kill()
        self.process.wait()

    def stop(self):
        self.cluster.stop(self.name)
        assert self.process.returncode == 0, self.cluster.log(self.name)
        self.expect_no_scan()


class Caller:
    """A company's system, with one connection."""

    def __init__(self, service, company=None, **headers):
        self.service = service
        self.link = http.client.HTTPConnection("127.0.0.1", service.port, timeout=120)
        self.headers = {name.replace("_", "-"): value for name, value in headers.items()}
        if company:
            self.headers["Authorization"] = "Bearer " + token(company)

    def send(self, method, path, body=None, **query):
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
        self.sent = method, path, query
        self.link.request(
            method,
            base_of(method, path) + path + "?" + urllib.parse.urlencode(query),
            body,
            {"Content-Type": "application/json", **self.headers},
        )

    def receive(self):
        """Return the status, and the object or the text of the answer."""
        answer = self.link.getresponse()
        body = answer.read()
        is_text = answer.getheader("Content-Type", "").startswith("text/plain")
        value = body.decode() if is_text else json.loads(body or "null")
        if isinstance(self.service, Service):
            self.service.expect_no_scan()
        if answer.status != 404:
            check_answer(*self.sent, answer.status, value)
        return answer.status, value

    def ask(self, *request, **query):
        try:
            self.send(*request, **query)
            return self.receive()
        except (OSError, http.client.HTTPException):
            self.link.close()
            raise

    def insist(self, *request, **query):
        """Ask until there is an outcome, as the published caller does."""

        def attempt():
            try:
                status, value = self.ask(*request, **query)
            except (OSError, http.client.HTTPException):
                return None
            return status != 503 and (status, value)

        return until(attempt, 60, f"an outcome of {request}")

    def ok(self, *request, **query):
        status, value = self.ask(*request, **query)
        assert status == 200, f"{request} {query}: {status} {value}"
        return value

    def refused(self, wanted, *request, **query):
        """Return the errorDetail of an answer with this status."""
        status, value = self.ask(*request, **query)
        assert status == wanted, f"{request!s:.300} {query}: {status}, not {wanted}: {value}"
        return value["errorDetail"]

    def book(self, *elements):
        return self.ok("POST", "/reserve", {"data": elements})["dronePortReservationIds"]

    def cancel(self, reservation):
        self.ok("DELETE", "/reserve/" + reservation, dronePortReservationIdFlag="true")

    def detail(self, reservation):
        return self.ok("GET", "/reserve/detail/" + reservation)

    def listed(self, **query):
        """Return the ids in a list of reservations."""
        return [
            row["dronePortReservationId"]
            for row in self.ok("GET", "/reserve/list", **query)["data"]
        ]

    def ports(self, **query):
        return [row["dronePortId"] for row in self.ok("GET", "/info/list", **query)["data"]]
