#!/usr/bin/env python3
"""tests/system/releases.py -- this build keeps the promises of
run/docs/operating/compatibility.md to each release in tests/releases.

    releases.py           test all of them
    releases.py --write   add the archive of this release

An archive has a stopped network, and the answers that its own release gave about
it. The programs run in a namespace, because the genesis names their ports, and
with the clock of that day, so that the reservations have not ended.
"""
import contextlib
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import time
from pathlib import Path

sys.path.insert(0, sys.path[0] + "/../support")
import hosts  # noqa: E402
from cluster import BIN, PATIENCE, ROOT, Cluster, expect, run  # noqa: E402
from cluster import until, wait_finals  # noqa: E402

RELEASES = Path(ROOT, "tests", "releases")
MESSAGES = Path(ROOT, "schemas", "messages.json")
NODES = ("the_leader_node", "the_blue_sky")  # white_noise has left
PASSPHRASE = "only for tests"
MAY_DIFFER = ("text", "as_of", "as_of_time")  # a sentence; the newest block


def try_program(name, *words):
    return run("%s/perch-%s" % (BIN, name), *words)


def program(name, *words):
    code, out, err = try_program(name, *words)
    expect(code == 0, "perch-%s %s ends with %d: %s%s" % (
        name, words, code, out, err))
    return out


def ask(*words):
    """Return the lines of the wallet's answer: objects, or those of a CSV."""
    out = program("wallet", *words, "--config", "wallets/alice.conf")
    return [line if "--csv" in words else json.loads(line)
            for line in out.splitlines()]


# ---- making an archive ----

def fly(c, name):
    """Fly, and keep the landing's clearance. Return the question about it."""
    path = os.path.join(c.dir, name + ".clearance")
    c.wallet_rows("alice", "fly", "--from", "kansai", "--to", "naha",
                  "--clearance-out", path)
    start = c.try_json("alice", "verify", path)[1]["from"]
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(start // 1000 + 1))
    return ["verify", name + ".clearance", "--at", moment, "--json"]


def live(c):
    """Give a network a history. Return questions about it."""
    haneda = "--port", "haneda"
    c.wallet("haneda", "set-local-time", *haneda, "--zone", "Asia/Tokyo")
    c.wallet("haneda", "set-hours", *haneda, "--pad", "B",
             "--open", "Mo-Fr 09:00-sunset")
    c.wallet("haneda", "set-price", *haneda, "--name", "base",
             "--currency", "JPY", "--price", "300 + 20 * length")
    slot = *haneda, "--pad", "A", "--max-price", "1000JPY", "--from"
    kept = c.wallet("alice", "reserve", *slot, "+2h", "--details", "a parcel",
                    "--reader", c.public_key("alice"))
    c.wallet("bob", "reserve", *slot, "+2h", code=1)
    c.wallet("bob", "cancel", c.wallet(
        "bob", "reserve", *slot, "+3h")["receipts"][0]["reservation"])
    reservation = kept["receipts"][0]["reservation"]
    c.wallet("alice", "amend", reservation, "--from", "+4h",
             "--max-price", "1000JPY")
    c.wallet("kansai", "close-pad", "--port", "kansai", "--pad", "C",
             "--from", "+5h", "--until", "+6h", "--reason", "repairs")
    flights = [fly(c, "raft")]

    # A change of the engine also writes a snapshot. It takes some blocks.
    c.wallet("authority", "set-node", "--name", "white_noise", "--role", "none",
             "--node-key", c.public_key("white_noise"))
    c.wallet("authority", "set-engine", "bft")
    until(lambda: c.wallet("bob", "reserve", *slot, "+4h", code=1) and
          c.chains(NODES[0])[0]["numbers"].get("engine") == 2, 60, "bft")
    flights.append(fly(c, "bft"))
    with c.traffic(200) as watched:  # at this rate, requests share signatures
        wait_finals(watched, 100)

    month = time.strftime("%Y-%m", time.gmtime(time.time() + (9 + 4) * 3600))
    return [*flights, ["status", kept["id"], "--json"],
            ["details", reservation, "--json"], ["inquire", "haneda", "--json"],
            ["rules", "haneda", "--json"], ["history", reservation, "--json"],
            ["history", "--port", "naha", "--csv"],
            ["statement", "--month", month, "--csv"],
            ["key", "show", "keys/sealed.key", "--json"]]


def write():
    release = re.search(r"\d+\.\d+", program("node", "--version"))[0]
    archive = RELEASES / (release + ".tar.xz")
    expect(not archive.exists(), "%s exists, and must never change" % archive)

    with Cluster(nodes=3, controllers="sim") as c:
        os.chdir(c.dir)
        questions = live(c)
        c.script("stop", "haneda", "kansai", "naha")
        os.environ["PERCH_PASSPHRASE"] = PASSPHRASE
        program("wallet", "key", "new", "--out", "keys/sealed.key")
        c.wait_agreement(names=NODES)
        height = c.chains(NODES[0])[0]["final_height"]
        until(lambda: has_height(height), 20, "the evaluator has all blocks")
        c.run_node(NODES[0], "backup", "backup")
        Path("answers.json").write_text(json.dumps({
            "time": time.time(), "height": height,
            "answers": [[words, ask(*words)] for words in questions]}))
        c.script("down")

        settings = ["wallets/alice.conf", "conf/evaluator.conf",
                    *("conf/%s.conf" % name for name in NODES)]
        for path in map(Path, settings):
            path.write_text(path.read_text().replace(c.dir, ".."))
        shutil.copy(MESSAGES, ".")
        with tarfile.open(archive, "w:xz") as tar:
            for name in ["answers.json", "messages.json", "genesis.zpl",
                         "genesis.zpl.members", "raft.clearance",
                         "bft.clearance", "keys", "backup", *settings,
                         *("data/" + name for name in (*NODES, "evaluator"))]:
                tar.add(name, filter=anonymous)


def anonymous(entry):
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return entry


# ---- reading one ----

def has_height(height):
    code, out, _ = try_program("wallet", "inquire", "haneda", "--json",
                               "--config", "wallets/alice.conf")
    return code == 0 and json.loads(out)["as_of"]["height"] >= height


def keeps(new, old):
    """True if a value of JSON, or a line of CSV, has all that the old one had."""
    if isinstance(old, dict):
        return isinstance(new, dict) and all(
            name in new and (name in MAY_DIFFER or keeps(new[name], value))
            for name, value in old.items())
    if isinstance(old, list):
        return (isinstance(new, list) and len(new) == len(old) and
                all(map(keeps, new, old)))
    return new == old or isinstance(new, str) and new.startswith("%s," % old)


@contextlib.contextmanager
def unpacked(archive):
    """Work in a copy of an archive, on its day. Yield its answers."""
    with tempfile.TemporaryDirectory(prefix="perch-test-") as folder:
        os.chdir(folder)
        hosts.check("tar", "-xf", archive)
        then = json.loads(Path("answers.json").read_text())
        os.environ.update(
            PERCH_PASSPHRASE=PASSPHRASE, LD_PRELOAD=BIN + "/libperch-shift.so",
            PERCH_SHIFT_MS="%d" % (1000 * (then["time"] - time.time())))
        try:
            yield then
        finally:
            del os.environ["LD_PRELOAD"]
            os.chdir(ROOT)


@contextlib.contextmanager
def running():
    """Start the nodes from their copied directories, and the evaluator."""
    hosts.check("ip", "link", "set", "lo", "up")
    for name in NODES:
        program("node", "restore", "--config", "conf/%s.conf" % name)
    started = [subprocess.Popen([
        BIN + ("/perch-node" if name in NODES else "/perch-evaluator"),
        "--config", "conf/%s.conf" % name]) for name in (*NODES, "evaluator")]
    try:
        yield
    finally:
        for process in started:
            process.terminate()
            process.wait(PATIENCE * 20)


def goes_on(then):
    """The network gives the old answers, and takes a new reservation."""
    with running():
        until(lambda: has_height(then["height"]), 20, "the evaluator answers")
        for words, old in then["answers"]:
            new = ask(*words)
            expect(keeps(new, old), "%s: %s, not %s" % (words, new, old))
        booked, = ask("reserve", "--port", "haneda", "--pad", "A", "--from",
                      "+20d", "--max-price", "1000JPY", "--json")
        expect(booked["height"] > then["height"], booked)


def archives():
    found = sorted(RELEASES.glob("*.tar.xz"))
    expect(found, "tests/releases has no archive")
    return found


def data_directories():
    for archive in archives():
        with unpacked(archive) as then:
            goes_on(then)


def backups():
    """The new evaluator executes all blocks again, and compares each state."""
    for archive in archives():
        with unpacked(archive) as then:
            shutil.rmtree("data")
            for name in NODES:
                shutil.copytree("backup", "data/" + name)
            goes_on(then)


def begins_with(new, old):
    """True if fields or words have only got more, at their end."""
    if isinstance(old, dict):
        return isinstance(new, dict) and list(new)[:len(old)] == list(old) and all(
            begins_with(new[name], kind) for name, kind in old.items())
    if isinstance(old, list):
        return len(new) >= len(old) and all(map(begins_with, new, old))
    return new == old


def messages():
    """Each message, operation, state and refusal keeps its number and fields."""
    new = json.loads(MESSAGES.read_text())
    for archive in archives():
        with unpacked(archive):
            old = json.loads(Path("messages.json").read_text())
        for name in ("refusals", "states", "engines"):
            expect(begins_with(new[name], old[name]), name + " have changed")
        for name, rule in old["rules"].items():
            now = new["rules"].get(name, {})
            expect(begins_with(now.get("fields"), rule["fields"]) and all(
                now.get(mark) == rule.get(mark)
                for mark in ("message", "op", "signed")),
                "%s is no longer that of %s" % (name, archive.name))


if __name__ == "__main__":
    if sys.argv[1:] == ["--write"]:
        write()
    else:
        hosts.main(data_directories, backups, messages)
