#!/usr/bin/env python3
"""tests/system/clients.py -- the clients in Python and JavaScript reserve a pad
with another engine than the usual one. With PERCH_LONG=1, with each engine.

They also answer many callers at the same time, and name a wrong argument before
they write a transaction's file. And they set and read a port's rules and prices.
"""
import concurrent.futures
import json
import os
import re
import shutil
import sys
import tempfile
import time
import unittest.mock

sys.path.insert(0, sys.path[0] + "/../support")
import pyclient  # noqa: E402,F401: it finds the client in Python
from cluster import ENGINES, LONG, ROOT, Cluster  # noqa: E402
from cluster import expect, main, npm, run  # noqa: E402
import perch  # noqa: E402

PORTS = ["haneda", "naha", "kansai"]


def refused(words, client, path, *operations):
    """The client must refuse operations with these words."""
    try:
        text = "no error"
        client.submit(path, *operations)
    except (OSError, TypeError, ValueError) as error:
        text = str(error)
    expect(words in text, "%s, not %s" % (text, words))


def python(c):
    client = perch.Client(os.path.join(c.dir, "cluster.json"),
                          os.path.join(c.dir, "keys", "alice.key"))
    path, start = os.path.join(c.dir, "python.tx"), time.time() * 1000 + 600000
    flight = {"port": "haneda", "pad": "A", "start": int(start),
              "end": int(start) + 60000}
    with concurrent.futures.ThreadPoolExecutor(6) as threads:
        found = threads.map(lambda port: client.ask(
            "timetable", port=port)["port"]["name"], 10 * PORTS)
        expect(list(found) == 10 * PORTS, "an answer to another thread")
    for wrong, words in (
            ({"start": start}, "start: the float 1"),
            ({"start": True}, "start: the bool True, not an integer"),
            ({"port": "x" * 33}, "port: 33 bytes, not 1 to 32"),
            ({"port": "\ud800"}, "port: '\\ud800' has half a character"),
            ({"commitment": "a0"}, "commitment: the str 'a0', not bytes"),
            ({"prot": "naha"}, "no field prot")):
        refused(words, client, path, ("reserve", {**flight, **wrong}))
    refused("no message op_dive", client, path, ("dive", {}))
    refused("(name, fields)", client, path, "reserve", flight)
    refused("tx: 7", client, path, *64 * [("set_port", {
        "port": "haneda", "pads": 16 * [{"name": 32 * "x", "group": 32 * "x"}]})])
    refused("not NoneType", client, None, ("reserve", flight))
    refused("is empty", client, "", ("reserve", flight))
    refused("Is a directory: '%s'" % c.dir, client, c.dir, ("reserve", flight))
    for junk in b"", b"junk", b"\0":
        with open(path, "wb") as file:
            file.write(junk)
        refused(path + " has no valid transaction", client, path)
    os.remove(path)
    expect(not [name for name in os.listdir(c.dir) if "python" in name],
           "a file with a wrong transaction")
    # Several threads that use the same file send one transaction, and each one
    # waits until it is final.
    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        done = list(threads.map(lambda _: client.submit(
            path, ("reserve", flight))[0], range(4)))
    expect({op["code"] for op in done} == {"granted"}, done)
    expect(len({op["reservation"] for op in done}) == 1, done)


def policy(c):
    """The client in JavaScript meets this rule and this price, too."""
    client, naha = (perch.Client(
        os.path.join(c.dir, "cluster.json"),
        os.path.join(c.dir, "keys", name + ".key")) for name in ("alice", "naha"))

    def do(who, op, **fields):
        return who.submit(os.path.join(c.dir, os.urandom(8).hex()),
                          (op, {"port": "naha", **fields}))[0]["details"]
    rule = {"name": "short", "text": "Too long", "text_ja": "長すぎます"}
    wrong = do(naha, "set_port_rule", when="lenght > 5", **rule)
    expect((wrong["fault"], wrong["size"]) == ("unknown_field", 6), wrong)
    do(naha, "set_port_rule", when="length > 5", **rule)
    do(naha, "set_price", name="fee", formula="20 * length", currency="JPY")
    start = int(time.time() * 1000) + 3600000
    long = do(client, "reserve", pad="A", start=start, end=start + 360000)
    expect((long["rule"], long["text_ja"]) == ("short", "長すぎます"), long)
    slot = {"pad": "A", "start": start, "end": start + 300000}
    quote = do(client, "reserve", **slot)
    expect((quote["price"], quote["hourly"]) == (100, 1200) and
           "state" not in quote, quote)
    made = do(client, "reserve", **slot, price_max=quote["price"],
              hourly_max=quote["hourly"], currency=quote["currency"])
    expect((made["state"], made["price"]) == (2, 100), made)
    rules = client.ask("policy", port="naha")["policy"]["rules"]
    expect(rules[0]["expression"] == "length > 5", rules)
    month = int(time.strftime("%Y%m", time.gmtime(start / 1000)))
    charges = client.ask("statement", port="naha", month=month)["charges"]
    expect([each["price"] for each in charges] == [100], charges)


def aircraft_ids(c):
    """The wallet, this client and the evaluator convert as schemas/protocol.md
    says. The client in JavaScript reads the same table."""
    with open(os.path.join(ROOT, "schemas", "protocol.md")) as file:
        table = file.read().split("| given | on the ledger |\n")[1]
    rows = [re.findall("`(.*?)`", row)
            for row in table.split("\n\n")[0].split("\n")[1:]]
    expect(len(rows) >= 5, rows)
    with open(os.path.join(c.dir, "ids.json"), "w") as file:
        json.dump(rows, file)

    bob = perch.Client(os.path.join(c.dir, "cluster.json"),
                       os.path.join(c.dir, "keys", "bob.key"))
    path = os.path.join(c.dir, "twin.tx")
    for *twins, canonical in rows:
        c.wallet("alice", "register-aircraft", twins[-1])
        for twin in twins:
            expect(perch.aircraft_id(twin) == canonical, twin)
            owner = c.wallet("bob", "inquire", "--aircraft", twin)
            expect((owner["aircraft"], owner["name"]) == (canonical, "alice"),
                   owner)
        result, = bob.submit(path, ("register_aircraft", {
            "aircraft": twins[0], "party": bob.key}))
        expect(result["code"] == "aircraft_taken", result)
        os.remove(path)
    refused("not 1 to 32 letters", bob, path,
            ("register_aircraft", {"aircraft": "J\u041001"}))

    with unittest.mock.patch("perch.with_ids", lambda rule, fields: fields):
        expect(bob.ask("aircraft", aircraft="ja-01xy")["name"] == "alice",
               "the evaluator does not convert")
        try:
            answer = bob.ask("aircraft", aircraft="JA/01")
        except perch.Refused:
            return
        expect(False, "no id, but %s" % answer)


def clusters():
    for engine in ENGINES if LONG else ["bft"]:
        yield Cluster(engine=engine, **ENGINES[engine])


def each_engine():
    for each in clusters():
        with each as c:
            python(c)
            policy(c)
            aircraft_ids(c)


def javascript():
    """client.mjs expects the port's rules and the aircraft of these steps."""
    with tempfile.TemporaryDirectory(prefix="perch-test-npm-") as where:
        schemas = shutil.copytree(os.path.join(ROOT, "schemas"),
                                  os.path.join(where, "schemas"))
        npm(os.path.join(schemas, "javascript"), [])
        for each in clusters():
            with each as c:
                policy(c)
                aircraft_ids(c)
                code, out, err = run(
                    "node", os.path.join(ROOT, "tests/support/client.mjs"),
                    os.path.join(schemas, "javascript", "perch.mjs"), c.dir)
                expect(code == 0, out + err)


if __name__ == "__main__":
    main(each_engine, apart=[javascript])
