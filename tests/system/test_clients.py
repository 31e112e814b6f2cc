"""tests/system/test_clients.py -- the calls of the packages in Python and JavaScript,
their types, and their readers of a genesis. With PERCH_LONG=1, with each engine.

They also answer many callers at the same time, and name a wrong argument before
they write a transaction's file. conformance.py tests them against lies.
"""

# test: ci

import concurrent.futures
import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
from datetime import datetime, timedelta, timezone
from functools import partial
from pathlib import Path
from shlex import split

import pytest
import zmq

import packages
import perch
import pyclient
from cluster import BIN, ENGINES, LONG, ROOT, Cluster, run, until
from packages import succeed

PORTS = ["haneda", "naha", "kansai"]
MINUTE = timedelta(minutes=1)
MEMBERS = ".members.2"  # of the chain of the engine `bft`


def client_of(cluster, name):
    return perch.Client(
        cluster.json["genesis"],
        cluster.dir / "keys" / f"{name}.key",
        evaluator="{key}@{request}".format(**cluster.json["evaluator"]),
    )


def fails(words, call, *arguments, **more):
    """The call must raise an error with these words. Return the error."""
    try:
        call(*arguments, **more)
    except (OSError, TypeError, ValueError, perch.Refused) as error:
        assert words in str(error), f"{error}, not {words}"
        return error
    raise AssertionError(f"no error, but {words} is expected")


def soon(minutes):
    return datetime.now(timezone.utc).replace(microsecond=0) + minutes * MINUTE


def reword_genesis(cluster):
    """Write the genesis in unusual ways, and begin the ledger again. A client
    that reads it differently lacks a node, or counts other voters."""
    cluster.script("stop", "all")
    path = Path(cluster.json["genesis"])
    text = path.read_bytes()
    for old, new, count in (
        (rb'request = "(.*)"', rb"request=\1# unquoted", 1),
        (rb'request = "(.*)"', rb"request  =  '\1'  # \377 \205", 1),
        (rb" key = (\w+)", rb" key = \1  \n#  role = learner\n\n    ", 0),
        (rb"(?m)^nodes$", rb"nodes =# none", 1),
        (rb"(?s)(.*\n)( +peer = [^\n]*)", rb'\1\2\n        role = "learner"', 1),
        (rb"\n+\Z", b"", 1),
    ):
        text, found = re.subn(old, new, text, count=count)
        assert found, f"the genesis lacks {old}"
    path.write_bytes(text)
    cluster.json["network"] = pyclient.h(text).hex()
    shutil.rmtree(cluster.dir / "data")
    (cluster.dir / "data").mkdir()
    for node in cluster.json["nodes"]:
        cluster.run_node(node["name"], "init")
    cluster.script("restart", "all")


def members_agree(cluster):
    """The nodes have read the reworded genesis as the client has: one is a learner."""
    roles = [each["role"] for each in client_of(cluster, "alice").ask("peers")["peers"]]
    assert roles.count(2) == len(roles) - 1, roles


def wrong_arguments(cluster):
    client, path = client_of(cluster, "alice"), Path(cluster.dir, "python.tx")
    slot = {"port": "haneda", "pad": "A", "start": soon(10), "end": MINUTE}
    reserve = partial(client.reserve, **slot, file=path)
    for wrong, words in (
        ({"start": datetime.now()}, "has no time zone"),
        ({"start": 5}, "start: 5, not a datetime"),
        ({"end": -MINUTE}, "the end is not after the start"),
        ({"port": "x" * 33}, "port: 33 bytes, not 1 to 32"),
        ({"port": "\ud800"}, "surrogates not allowed"),
        (
            {"price_max": perch.Price(0.5, "JPY")},
            "price_max: a floating-point number, not an integer",
        ),
        ({"price_max": perch.Price(10**12, "JPY")}, "must be below"),
        ({"file": ""}, "is empty"),
        ({"file": cluster.dir}, "Is a directory"),
    ):
        fails(words, reserve, **wrong)
    fails("no message op_dive", client.submit, ("dive", {}), file=path)
    fails("no field prot", client.submit, ("reserve", {"prot": ""}), file=path)
    fails("(name, fields)", client.submit, "reserve", {}, file=path)
    keyless = perch.Client(cluster.json["genesis"])
    fails("key file", keyless.reserve, **slot)
    fails("needs an evaluator", keyless.inquire, "naha", soon(1), MINUTE)
    fails("genesis file", perch.Client, cluster.dir / "cluster.json")
    assert not path.exists(), "a file with a wrong transaction"

    # Several threads that use the same file send one transaction.
    with concurrent.futures.ThreadPoolExecutor(4) as threads:
        (made,) = set(threads.map(lambda _: reserve(), range(4)))
        found = threads.map(
            lambda port: client.ask("timetable", port=port)["port"]["name"], 10 * PORTS
        )
        assert list(found) == 10 * PORTS, "an answer to another thread"
    assert client_of(cluster, "alice").resume(path)[0].reservation == made
    fails("contains another transaction", reserve, pad="B")
    for junk in b"", b"junk", path.read_bytes()[:-8] + bytes(8):
        path.write_bytes(junk)
        fails(str(path), client.resume, path)


def bookings(cluster):
    """It leaves more reservations at kansai than one page has."""
    alice, bob, start = (client_of(cluster, "alice"), client_of(cluster, "bob"), soon(600))
    flight = alice.fly("ja-77", ("haneda", "A", start), ("kansai", "A", start + 60 * MINUTE))
    assert flight.arrival.end == start + 65 * MINUTE, flight
    found = bob.inquire("haneda", start, MINUTE)
    assert (
        found.reservations == [flight.departure] and "A" not in found.free and "B" in found.free
    ), found
    taken = fails("another reservation holds", bob.reserve, "haneda", "A", start, MINUTE)
    assert (taken.conflicts[0].operator, bool(taken.free)) == ("alice", True), taken.details
    alice.cancel(flight.arrival)
    assert "A" in bob.inquire("haneda", start, MINUTE).free, "not cancelled"
    fails("not_found", bob.inquire, "nowhere", start, MINUTE)

    for first in 0, 35:
        alice.submit(
            *(
                (
                    "reserve",
                    {
                        "port": "kansai",
                        "pad": "A",
                        **(perch.values.window_of(start + 7 * i * MINUTE, MINUTE)),
                    },
                )
                for i in range(first, first + 35)
            )
        )
    found = bob.inquire("kansai", start, timedelta(days=1))
    assert len(found.reservations) == 70


def policy(cluster):
    """The client in JavaScript meets this rule and this price, too."""
    client, naha = client_of(cluster, "alice"), client_of(cluster, "naha")
    rule = {"port": "naha", "name": "short", "text": "Too long", "text_ja": "長すぎます"}
    wrong = fails(
        "bad_rule", naha.submit, ("set_port_rule", {**rule, "when": "lenght > 5"})
    ).details
    assert (wrong["fault"], wrong["size"]) == ("unknown_field", 6), wrong
    naha.submit(("set_port_rule", {**rule, "when": "length > 5"}))
    naha.submit(
        ("set_price", {"port": "naha", "name": "fee", "formula": "20 * length", "currency": "JPY"})
    )

    start = soon(60)
    reserve = partial(client.reserve, "naha", "A", start)
    long = fails("port_rule", reserve, 6 * MINUTE).details
    assert (long["rule"], long["text_ja"]) == ("short", "長すぎます"), long
    quote = fails("price", reserve, 5 * MINUTE).quote
    assert (quote.amount, quote.hourly) == (100, 1200), quote
    fails("price", reserve, 5 * MINUTE, price_max=perch.Price(99, "JPY", 1200))
    made = reserve(5 * MINUTE, price_max=quote)
    assert (made.state, made.price) == ("confirmed", 100), made
    assert client.inquire("naha", start, MINUTE).reservations == [made], made
    charges = client.ask("statement", port="naha", month=int(start.strftime("%Y%m")))["charges"]
    assert [each["price"] for each in charges] == [100], charges


def aircraft_ids(cluster):
    """The wallet, this client and the evaluator convert as schemas/protocol.md
    says. The client in JavaScript reads the same table."""
    table = (ROOT / "schemas/protocol.md").read_text().split("| given | on the ledger |\n")[1]
    rows = [re.findall("`(.*?)`", row) for row in table.split("\n\n")[0].split("\n")[1:]]
    assert len(rows) >= 5, rows
    with open(cluster.dir / "ids.json", "w") as file:
        json.dump(rows, file)

    bob = client_of(cluster, "bob")
    for *twins, canonical in rows:
        cluster.wallet("alice", "register-aircraft", twins[-1])
        for twin in twins:
            assert perch.aircraft_id(twin) == canonical, twin
            owner = cluster.wallet("bob", "inquire --aircraft", twin)
            assert (owner["aircraft"], owner["name"]) == (canonical, "alice"), owner
        fails(
            "aircraft_taken",
            bob.submit,
            ("register_aircraft", {"aircraft": twins[0], "party": bytes.fromhex(bob.key)}),
        )
    fails("not 1 to 32 letters", bob.submit, ("register_aircraft", {"aircraft": "J\u041001"}))

    assert [one["port"] for one in bob.ask("profiles", prefix="k")["ports"]] == ["kansai"]

    with contextlib.closing(
        pyclient.Link(
            zmq.Context.instance(), pyclient.identity_of(cluster, "bob"), *evaluator_of(cluster)
        )
    ) as link:
        owner = link.ask("aircraft_query", aircraft="ja-01xy")[1]
        assert owner["name"] == "alice", "the evaluator does not convert"
        with pytest.raises(pyclient.Refused):
            link.ask("aircraft_query", aircraft="JA/01")


def evaluator_of(cluster):
    evaluator = cluster.json["evaluator"]
    return evaluator["request"], bytes.fromhex(evaluator["key"])


def books(cluster, booker, genesis, minutes):
    start = int(soon(minutes).timestamp()) * 1000
    out = succeed(
        *booker,
        genesis,
        "reserve",
        cluster.dir / "keys/bob.key",
        "haneda",
        "A",
        start,
        start + 60000,
    )
    assert out.startswith("reserved "), out


def a_restore_is_noticed(cluster, booker):
    """An observer has read more blocks than the restored nodes have. The first
    new one ends it, long before the chain is as high again."""

    def reserve(hours):
        return cluster.wallet("bob", f"reserve --port haneda --pad B --from +{hours}h")["height"]

    names, backup = ([node["name"] for node in cluster.json["nodes"]], cluster.base / "backup")
    cluster.wait_agreement()
    cluster.run_node(names[0], "backup", backup)
    lost = max(reserve(hours) for hours in range(50, 58))
    cluster.start("reader", *booker, cluster.json["genesis"])
    until(lambda: f"\n{lost} " in cluster.log("reader"), 30, "it has the last block")

    cluster.restore(names, backup)
    assert reserve(50) < lost, "the chain is lower"
    until(lambda: "OtherHistory" in cluster.log("reader"), 30, "the observer ends")


def members_change(cluster, booker):
    """One of three voters gets enough weight to sign alone. Then it is lost,
    and the authority resets the network to another one."""
    heavy, stays, *others = (node["name"] for node in cluster.json["nodes"])
    genesis = shutil.copy(cluster.json["genesis"], cluster.base)
    cluster.wallet("authority", "set-weight", heavy, "4")
    cluster.script("kill", *others)
    books(cluster, booker, genesis, 2000)
    assert Path(genesis + MEMBERS).exists(), "the change is not stored"

    cluster.wait_agreement(names=[heavy, stays])
    cluster.script("kill", heavy)
    until(
        lambda: (
            run(
                BIN / "perch-wallet",
                "reset-nodes",
                "--name",
                stays,
                *split("--yes --timeout 60s"),
                "--config",
                cluster.wallet_conf("authority"),
            )[0]
            == 0
        ),
        30,
        "the reset",
    )
    shutil.copy(cluster.json["genesis"] + MEMBERS, genesis + MEMBERS)
    books(cluster, booker, genesis, 2100)


def example_of(installed, language, name):
    """Write the example of a package's README into the project."""
    text = Path(ROOT, "schemas", language, "README.md").read_text()
    path = Path(installed.folder, name)
    path.write_text(text.split("```" + language)[1].split("```")[0])
    return path


def example_runs(cluster, installed, example):
    """The example books, cancels, and then prints blocks for ever."""
    shutil.copy(cluster.json["genesis"], installed.folder)
    shutil.copy(cluster.dir / "keys/alice.key", installed.folder)
    with subprocess.Popen(
        [installed.program, example],
        cwd=installed.folder,
        env={**os.environ, "PYTHONUNBUFFERED": "1"},
        stdout=subprocess.PIPE,
        text=True,
    ) as process:
        line = process.stdout.readline()
        process.kill()
    assert re.fullmatch("1 [0-9a-f]{64}\n", line), "the example prints " + line


def commonjs_runs(cluster, installed):
    """A program uses the client right after require(), also as a bundle of either format."""
    in_project = partial(succeed, cwd=installed.folder)
    Path(installed.folder, "plain.cjs").write_text("""
        const client = new (require("perch-client").Client)(process.argv[2]);
        client.blocks().next().then(({value}) => {
          console.log(String(value.height));
          client.close();
        });
    """)
    Path(installed.folder, "imports.mjs").write_text('export {Client} from "perch-client";')
    options = "--bundle --platform=node"
    for source in "imports.mjs", "plain.cjs":
        in_project("node_modules/.bin/esbuild", source, "--outfile=bundle.cjs", *options.split())
    assert in_project("node", "bundle.cjs", cluster.json["genesis"]) == "1\n"

    Path(installed.folder, "awaits.mjs").write_text("""
        import {Client} from "perch-client";
        const client = new Client(process.argv[2]);
        console.log(String((await client.blocks().next()).value.height));
        client.close();
    """)
    options += " --format=esm --outfile=bundle.mjs"
    in_project("node_modules/.bin/esbuild", "awaits.mjs", *options.split())
    assert in_project("node", "bundle.mjs", cluster.json["genesis"]) == "1\n"

    assert in_project("node", "plain.cjs", cluster.json["genesis"]) == "1\n"


def clusters(booker):
    for engine in ENGINES if LONG else ["bft"]:
        with Cluster(engine=engine, **ENGINES[engine]) as cluster:
            reword_genesis(cluster)
            members_agree(cluster)
            bookings(cluster)
            policy(cluster)
            aircraft_ids(cluster)
            yield cluster
            if engine == "bft":
                a_restore_is_noticed(cluster, booker)
                members_change(cluster, booker)


def test_python():
    succeed(
        sys.executable,
        "-m",
        "mypy",
        "--cache-dir",
        os.devnull,
        "perch",
        cwd=ROOT / "schemas/python",
    )
    with packages.python() as installed:
        succeed(
            installed.program,
            "-c",
            "import importlib.resources as r; assert (r.files('perch') / 'py.typed').is_file()",
        )
        for cluster in clusters(installed.command("tests/support/booker.py")):
            wrong_arguments(cluster)
            example_runs(cluster, installed, example_of(installed, "python", "example.py"))


@pytest.mark.separate
def test_javascript():
    """client.mjs expects what the steps in Python leave in the ledger."""
    with packages.javascript("typescript@5", "esbuild@0.28") as installed:
        script = installed.command("tests/support/client.mjs")
        example = example_of(installed, "javascript", "example.mts")
        succeed(
            *split("node node_modules/typescript/bin/tsc --strict --module node16 --target es2022"),
            "--skipDefaultLibCheck",
            example,
            cwd=installed.folder,
        )
        for cluster in clusters(installed.command("tests/support/booker.mjs")):
            succeed(*script, cluster.dir, BIN / "perch-wallet")
            commonjs_runs(cluster, installed)
            example_runs(cluster, installed, example.with_suffix(".mjs"))
