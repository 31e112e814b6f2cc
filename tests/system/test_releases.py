"""tests/system/test_releases.py -- this build keeps the promises of
run/docs/operating/compatibility.md to each release in tests/releases.

With pytest's option --write, test_write_archive adds the archive of this release.

An archive has a stopped network, and the answers that its own release gave about
it. The programs run in a namespace, because the genesis names their ports, and
with the clock of that day, so that the reservations have not ended.
"""

# test: ci seconds=90

import contextlib
import json
import os
import re
import shutil
import subprocess
import tarfile
import tempfile
import time
from pathlib import Path
from shlex import split

import pytest

import hosts
from cluster import BIN, DOUBLES, ROOT, TIMEOUT_FACTOR, Cluster, run, until, wait_finals
from controllers import fault

RELEASES = ROOT / "tests/releases"
MESSAGES = ROOT / "schemas/messages.json"
NODES = ("the_leader_node", "the_blue_sky")  # white_noise has left
PASSPHRASE = "only for tests"
MAY_DIFFER = ("text", "as_of", "as_of_time")  # a sentence; the newest block


def try_program(name, *words):
    return run(f"{BIN}/perch-{name}", *words)


def program(name, *words):
    code, out, err = try_program(name, *words)
    assert code == 0, f"perch-{name} {words} ends with {code}: {out}{err}"
    return out


def ask(*words):
    """Return the lines of the wallet's answer: objects, or those of a CSV."""
    out = program("wallet", *words, "--config", "wallets/alice.conf")
    return [line if "--csv" in words else json.loads(line) for line in out.splitlines()]


# ---- making an archive ----


def fly(cluster, name):
    """Fly, and keep the landing's clearance. Return the question about it."""
    path = cluster.dir / f"{name}.clearance"
    cluster.wallet_rows("alice", "fly --from kansai --to naha --clearance-out", path)
    start = cluster.try_json("alice", "verify", path)[1]["from"]
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(start // 1000 + 1))
    return ["verify", name + ".clearance", "--at", moment, "--json"]


def raise_protocol(cluster):
    newest = int(re.search(r"protocol version (\d+)", program("wallet", "--version"))[1])
    until(
        lambda: cluster.try_json("authority", "upgrade --protocol-version", newest)[0] == 0,
        60,
        "all nodes support the newest version",
    )
    # Each refusal makes a block.
    until(lambda: cluster.try_json("alice", "renew-calendar")[0] == 0, 60, "the upgrade")


def fill_accounts(cluster):
    """Add devices, display names and a replaced key. Return questions about them."""
    cluster.add_device("alice", "dispatcher", "book")
    cluster.add_device("alice", "pilot", "fly", until="+720h")
    cluster.add_device("haneda", "gate", "control")
    cluster.wallet("alice", "remove-device", cluster.add_device("alice", "lost", "manage"))

    profile = "--telephone", "+81-3-0000-0000", "--display-name"
    cluster.wallet("alice", "describe-party", *profile, "Island Parcels")
    cluster.wallet("naha", "describe-port --port naha", *profile, "那覇港")

    old, new = cluster.new_wallet("stolen"), cluster.new_wallet("carol")
    cluster.wallet("authority", f"register operator --party {old} --name carol")
    cluster.wallet("authority", f"replace-key --party {old} --by", new)
    alice = cluster.public_key("alice")
    return [
        *(
            ["devices", "--party", key, "--json"]
            for key in (alice, new, cluster.public_key("haneda"))
        ),
        ["inquire", "--party", alice, "--json"],
        ["inquire", "--json"],
    ]


def begin_day(cluster):
    """Let devices fly. One aircraft stays in the air, and one is parked before
    its next leg. No deadline is within an hour. Return questions about them."""

    def book(aircraft, words):
        words += f" --aircraft {aircraft} --max-price 9000JPY"
        booked = cluster.wallet("dispatcher", "pair", *words.split())
        return [receipt["reservation"] for receipt in booked["receipts"][-2:]]

    def move(reservation, state):
        cluster.wallet("pilot", f"request-clearance {reservation}")
        until(
            lambda: cluster.try_json("alice", f"status {reservation}")[1].get("code") == state,
            120,
            f"the reservation is {state}",
        )

    first = book(
        "JA01", "--port kansai --from +10s --to-port haneda --to-pad A --arrive +5m --for 2m"
    )
    second = book("JA01", "--port haneda --from +2h --to-port kansai --arrive +3h")
    far = book("JA02", "--port kansai --from +10s --to-port naha --arrive +4h")
    move(first[0], "released")
    move(far[0], "released")

    # The simulated crew must not carry the aircraft away.
    fault(cluster, "haneda", "A", "overstay", "1h")
    move(first[1], "occupied")
    cluster.script("stop", "haneda")
    cluster.wallet("gate", "parked", first[1])
    cluster.wallet("pilot", "abort", second[0])
    return [
        *(["status", reservation, "--json"] for reservation in (first[1], second[0], far[1])),
        ["history", "--aircraft", "JA01", "--csv"],
    ]


def write_default_genesis():
    """Write the genesis that new-network makes by default. Return a question whose
    answer depends on the network's id."""
    nodes = "".join(f"node node{i} 192.0.2.{i}\n" for i in range(1, 5))
    others = "evaluator chart 192.0.2.5\nport haneda pads=A driver=sim\noperator alice\n"
    keys = "".join(f"authority key{i}\n" for i in range(3))
    Path("default.txt").write_text("network default\n" + nodes + others + keys)
    program("wallet", "new-network", "default.txt")
    shutil.copy("default/alice/genesis.zpl", "default.zpl")
    return ["request-device", "--company", "alice", "--genesis", "default.zpl", "--json"]


def live(cluster):
    """Give a network a history. Return questions about it."""
    haneda = "--port", "haneda"
    cluster.wallet("haneda", "set-local-time", *haneda, "--zone", "Asia/Tokyo")
    cluster.wallet("haneda", "set-hours", *haneda, "--pad", "B", "--open", "Mo-Fr 09:00-sunset")
    cluster.wallet(
        "haneda",
        "set-price",
        *haneda,
        *split("--name base --currency JPY --price '300 + 20 * length'"),
    )
    slot = *haneda, "--pad", "A", "--max-price", "1000JPY", "--from"
    kept = cluster.wallet(
        "alice",
        "reserve",
        *slot,
        *split("+2h --details 'a parcel'"),
        "--reader",
        cluster.public_key("alice"),
    )
    cluster.wallet("bob", "reserve", *slot, "+2h", code=1)
    cluster.wallet(
        "bob",
        "cancel",
        cluster.wallet("bob", "reserve", *slot, "+3h")["receipts"][0]["reservation"],
    )
    reservation = kept["receipts"][0]["reservation"]
    cluster.wallet("alice", f"amend {reservation} --from +4h --max-price 1000JPY")
    cluster.wallet(
        "kansai", "close-pad --port kansai --pad C --from +5h --until +6h --reason repairs"
    )
    raise_protocol(cluster)
    questions = [fly(cluster, "raft"), *fill_accounts(cluster), *begin_day(cluster)]

    # A change of the engine also writes a snapshot. It takes some blocks.
    cluster.wallet(
        "authority",
        "set-node --name white_noise --role none --node-key",
        cluster.public_key("white_noise"),
    )
    cluster.wallet("authority", "set-engine bft")
    until(
        lambda: (
            cluster.wallet("bob", "reserve", *slot, "+4h", code=1)
            and cluster.chains(NODES[0])[0]["numbers"].get("engine") == 2
        ),
        60,
        "bft",
    )
    questions.append(fly(cluster, "bft"))
    with cluster.traffic(200) as watched:  # at this rate, requests share signatures
        wait_finals(watched, 100)

    month = time.strftime("%Y-%m", time.gmtime(time.time() + (9 + 4) * 3600))
    return [
        *questions,
        ["status", kept["id"], "--json"],
        ["details", reservation, "--json"],
        ["inquire", "haneda", "--json"],
        ["rules", "haneda", "--json"],
        ["history", reservation, "--json"],
        ["history", "--port", "naha", "--csv"],
        ["statement", "--month", month, "--csv"],
        ["key", "show", "keys/sealed.key", "--json"],
    ]


@pytest.mark.writes
def test_write_archive():
    release = re.search(r"\d+\.\d+", program("node", "--version"))[0]
    archive = RELEASES / (release + ".tar.xz")
    assert not archive.exists(), f"{archive} exists, and must never change"

    with Cluster(nodes=3, controllers="sim", protocol=1) as cluster:
        os.chdir(cluster.dir)
        questions = [write_default_genesis(), *live(cluster)]
        cluster.script("stop", "kansai", "naha")
        os.environ["PERCH_PASSPHRASE"] = PASSPHRASE
        program("wallet", "key", "new", "--out", "keys/sealed.key")
        cluster.wait_agreement(names=NODES)
        height = cluster.chains(NODES[0])[0]["final_height"]
        until(lambda: has_height(height), 20, "the evaluator has all blocks")
        cluster.run_node(NODES[0], "backup", "backup")
        Path("answers.json").write_text(
            json.dumps(
                {
                    "time": time.time(),
                    "height": height,
                    "answers": [[words, ask(*words)] for words in questions],
                }
            )
        )
        cluster.script("down")

        settings = [
            "wallets/alice.conf",
            "conf/evaluator.conf",
            *(f"conf/{name}.conf" for name in NODES),
        ]
        for path in map(Path, settings):
            path.write_text(path.read_text().replace(str(cluster.dir), ".."))
        shutil.copy(MESSAGES, ".")
        with tarfile.open(archive, "w:xz") as tar:
            for name in [
                "answers.json",
                "messages.json",
                "genesis.zpl",
                "genesis.zpl.members",
                "default.zpl",
                "raft.clearance",
                "bft.clearance",
                "keys",
                "backup",
                *settings,
                *("data/" + name for name in (*NODES, "evaluator")),
            ]:
                tar.add(name, filter=anonymous)


def anonymous(entry):
    if Path(entry.name).stem == "LOG":  # LevelDB's messages name the folder
        return None
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return entry


# ---- reading one ----


def has_height(height):
    code, out, _ = try_program(
        "wallet", "inquire", "haneda", "--json", "--config", "wallets/alice.conf"
    )
    return code == 0 and json.loads(out)["as_of"]["height"] >= height


def keeps(new, old):
    """True if a value of JSON, or a line of CSV, has all that the old one had."""
    if isinstance(old, dict):
        return isinstance(new, dict) and all(
            name in new and (name in MAY_DIFFER or keeps(new[name], value))
            for name, value in old.items()
        )
    if isinstance(old, list):
        return isinstance(new, list) and len(new) == len(old) and all(map(keeps, new, old))
    return new == old or isinstance(new, str) and new.startswith(f"{old},")


@contextlib.contextmanager
def unpacked(archive):
    """Work in a copy of an archive, on its day. Yield its answers."""
    with tempfile.TemporaryDirectory(prefix="perch-test-") as folder:
        os.chdir(folder)
        hosts.check("tar", "-xf", archive)
        then = json.loads(Path("answers.json").read_text())
        os.environ.update(
            PERCH_PASSPHRASE=PASSPHRASE,
            LD_PRELOAD=str(DOUBLES / "libperch-shift.so"),
            PERCH_SHIFT_MS=str(int(1000 * (then["time"] - time.time()))),
        )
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
        program("node", "restore", "--config", f"conf/{name}.conf")
    started = [
        subprocess.Popen(
            [
                BIN / ("perch-node" if name in NODES else "perch-evaluator"),
                "--config",
                f"conf/{name}.conf",
            ]
        )
        for name in (*NODES, "evaluator")
    ]
    try:
        yield
    finally:
        for process in started:
            process.terminate()
            process.wait(TIMEOUT_FACTOR * 20)


def reaches_the_newest_version(height, answers):
    def is_granted(who, words):
        options = "--key", f"keys/{who}.key", "--config", "wallets/alice.conf"
        return try_program("wallet", *words.split(), *options)[0] == 0

    # The version would wait for an aircraft that the archive has in the air.
    for words, lines in answers:
        if words[0] == "status" and lines[0].get("reservation", {}).get("airborne"):
            assert is_granted("authority", f"terminate {words[1]} --reason upgrade")

    # It would also wait for the traffic's near slots: each may be a landing from a field.
    for port in "haneda", "kansai", "naha":
        (listed,) = ask("inquire", port, "--json")
        for one in listed["reservations"]:
            if not one["aircraft"] and one["start"] < listed["as_of"]["time"] + 40 * 60_000:
                cancel = f"cancel {one['reservation']}"
                assert is_granted("alice", cancel) or is_granted("bob", cancel), one
                height += 2

    # Each refusal makes a block.
    upgrade = f"upgrade --protocol-version 3 --height {height + 10} --force"
    assert is_granted("authority", upgrade)
    until(lambda: is_granted("haneda", "stop-pad --port haneda --pad A"), 30, "a stop", 0.05)
    assert is_granted("haneda", "release-pad --port haneda --pad A")


def goes_on(then):
    """The network gives the old answers, and takes a new reservation."""
    with running():
        until(lambda: has_height(then["height"]), 20, "the evaluator answers")
        for words, old in then["answers"]:
            new = ask(*words)
            assert keeps(new, old), f"{words}: {new}, not {old}"
        (booked,) = ask(
            *split("reserve --port haneda --pad A --from +20d --max-price 1000JPY --json")
        )
        assert booked["height"] > then["height"], booked
        reaches_the_newest_version(booked["height"], then["answers"])


def archives():
    """Return the archive of each minor release in the changelog, from 1.0 on.
    A candidate has none, because its formats may still change."""
    releases = re.findall(r"^## ([1-9]\d*\.\d+)\.0$", (ROOT / "run/CHANGELOG.md").read_text(), re.M)
    found = sorted(RELEASES.glob("*.tar.xz"))
    assert {path.name for path in found} == {name + ".tar.xz" for name in releases}
    return found


@pytest.mark.namespace
def test_data_directories():
    for archive in archives():
        with unpacked(archive) as then:
            goes_on(then)


@pytest.mark.namespace
def test_backups():
    """The new evaluator executes all blocks again, and compares each state."""
    for archive in archives():
        with unpacked(archive) as then:
            shutil.rmtree("data")
            for name in NODES:
                shutil.copytree("backup", "data/" + name)
            goes_on(then)


def contents(folder):
    files = (path for path in Path(folder).rglob("*") if path.is_file())
    return {
        path: path.read_bytes()
        for path in files
        if path.parent.name in ("log", "snapshots") and path.name not in ("lock", "vote")
    }


@pytest.mark.namespace
@pytest.mark.parametrize(
    "name, data",
    [("node", "blocks"), ("node", "snapshot"), ("node", "upgraded"), ("evaluator", "snapshot")],
)
def test_a_ledger_of_the_candidate_is_refused(name, data):
    """Release 1.2.0-rc.1 has written these, in its draft of protocol version 3."""
    with tempfile.TemporaryDirectory(prefix="perch-test-") as folder:
        hosts.check("ip", "link", "set", "lo", "up")
        hosts.check("tar", "-xf", RELEASES / "refused/1.2.0-rc.1.tar.xz", "-C", folder)
        conf = Path(folder, data, "conf", (NODES[0] if name == "node" else name) + ".conf")
        if name == "node":
            program("node", "restore", "--config", conf)

        before = contents(folder)
        for _ in range(2):
            code, _, err = try_program(name, "--config", conf)
            assert code == 1 and "1.2.0-rc.1" in err and "make a new network" in err, err
        assert contents(folder) == before and not list(Path(folder).rglob("damaged*"))


def begins_with(new, old):
    """True if fields or words have only got more, at their end."""
    if isinstance(old, dict):
        return (
            isinstance(new, dict)
            and list(new)[: len(old)] == list(old)
            and all(begins_with(new[name], kind) for name, kind in old.items())
        )
    if isinstance(old, list):
        return len(new) >= len(old) and all(map(begins_with, new, old))
    return new == old


# No release 1.x gets the new values, because it cannot follow protocol version 3.
LIMITS_OF_2_0 = {
    ("record_reservation", "flags"): [0, 16383],
    ("record_pad", "closures"): [0, 8],
    ("op_add_device", "role"): [0, 6],
    ("record_key", "role"): [0, 6],
    ("proof", "port"): [1, 36000],
    ("ports", "ports"): [0, 32],
    ("ports", "locations"): [0, 32],
    ("feed_query", "wait"): [0, 600000],
    ("precommit", "body"): [71, 107],
    ("prevote", "body"): [71, 107],
    ("certificate", "statement"): [71, 107],
    ("double_signing", "first"): [71, 107],
    ("double_signing", "second"): [71, 107],
}
# Release 2.0 has removed these messages. No other message may get their numbers.
RETIRED = {"heartbeat_query": 102, "last_heartbeat": 103}


def own_limits(limits):
    """Leave out the limits of another rule in a field: that rule is compared by itself."""
    if isinstance(limits, list):
        return [each for each in limits if not isinstance(each, dict)]
    return None if isinstance(limits, dict) else limits


def test_messages():
    """Each message, operation, state and refusal keeps its number and fields. A
    field keeps its limits, because an earlier release refuses a message beyond them."""
    new = json.loads(MESSAGES.read_text())
    for name, rule in new["rules"].items():
        assert rule.get("message") not in RETIRED.values(), f"{name} has a retired number"
    for archive in archives():
        with tarfile.open(archive) as tar:
            old = next(json.load(tar.extractfile(it)) for it in tar if it.name == MESSAGES.name)
        for name in ("refusals", "states", "engines"):
            assert begins_with(new[name], old[name]), name + " have changed"
        for name, rule in old["rules"].items():
            if name in RETIRED:
                continue
            now = new["rules"].get(name + "_v2") or new["rules"].get(name, {})
            assert begins_with(now.get("fields"), rule["fields"]) and all(
                now.get(mark) == rule.get(mark) for mark in ("message", "op", "signed")
            ), f"{name} is no longer that of {archive.name}"
            for field, limits in rule.get("limits", {}).items():
                wanted = LIMITS_OF_2_0.get((name, field), own_limits(limits))
                assert own_limits(now["limits"][field]) == wanted, f"{name}.{field}: {archive.name}"
