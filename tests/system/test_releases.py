"""tests/system/test_releases.py -- this build opens the data of each release in
tests/releases, as run/docs/operating/compatibility.md promises.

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
import tarfile
import tempfile
import time
import urllib.request
from pathlib import Path
from shlex import split

import pytest

import hosts
from cluster import BIN, DOUBLES, ROOT, until
from kept_networks import MESSAGES, PASSPHRASE, RELEASES, ask, has_height, program, try_program
from lines import Lines

VERSION_3 = RELEASES / "2.0.0-rc.1.tar.xz"
# These archives also have the data of the controllers, the notifier and the airway.
with_services = pytest.mark.parametrize(
    "archive", [VERSION_3, RELEASES / "2.0.0.tar.xz"], ids=lambda path: path.name
)
MAY_DIFFER = ("text", "as_of", "as_of_time")  # a sentence; the newest block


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


def node_names():
    return [path.parents[1].name for path in Path("data").glob("*/log/vote")]


def start(name, conf, *words):
    """Start a program that prints JSON lines."""
    return Lines(BIN / f"perch-{name}", *words, "--config", conf)


@contextlib.contextmanager
def running(then, command="moved"):
    """Start the nodes from their copied directories, and the evaluator."""
    hosts.check("ip", "link", "set", "lo", "up")
    with contextlib.ExitStack() as stack:
        for name in node_names():
            program("node", command, "--config", f"conf/{name}.conf")
        for name in node_names():
            stack.enter_context(start("node", f"conf/{name}.conf"))
        stack.enter_context(start("evaluator", "conf/evaluator.conf"))
        until(lambda: has_height(then["height"]), 20, "the evaluator answers")
        yield
    assert not list(Path().rglob("damaged*")), "a program has set stored data aside"


def wait_row(lines, **fields):
    def found():
        assert lines.process.poll() is None, lines.rows
        return [row for _, row in lines.rows if fields.items() <= row.items()]

    return until(found, 30, f"a line with {fields}")[0]


def is_granted(who, words):
    options = "--key", f"keys/{who}.key", "--config", "wallets/alice.conf"
    return try_program("wallet", *split(words), *options)[0] == 0


def without_new_restore(rows, old, then):
    """Leave out the stops and the gap that a restore of the archive's backup adds."""
    for row in rows:
        if isinstance(row, dict) and "stops" in row:
            row["stops"] = [stop for stop in row["stops"] if stop["since"] < 1000 * then["time"]]
    return [row for row in rows if "a restore may have lost" not in row or row in old]


def gives_the_old_answers(then, is_backup=False):
    for words, old in then["answers"]:
        new = ask(*words, restored=then.get("restored"))
        if is_backup:
            new = without_new_restore(new, old, then)
        assert keeps(new, old), f"{words}: {new}, not {old}"
    (booked,) = ask(*split("reserve --port haneda --pad A --from +20d --max-price 1000JPY --json"))
    assert booked["height"] > then["height"], booked


def raise_the_version():
    """Follow "Raise the protocol version" in run/docs/operating/upgrade.md."""
    if version_in_force() == 4:
        return
    for port in "haneda", "kansai", "naha":
        (listed,) = ask("inquire", port, "--json")
        for one in listed["reservations"]:
            if one["state"] == "cleared":
                assert is_granted("authority", f"revoke {one['reservation']}")
            if one.get("airborne") or one["state"] == "cleared":
                assert is_granted("authority", f"terminate {one['reservation']} --reason upgrade")
            elif not one["aircraft"] and one["start"] < listed["as_of"]["time"] + 40 * 60_000:
                # It may be a landing from a field.
                assert is_granted("authority", f"cancel {one['reservation']}")

    until(lambda: is_granted("authority", "upgrade --protocol-version 4"), 30, "the plan")
    until(lambda: version_in_force() == 4, 60, "the new version, on an idle network")


def version_in_force():
    status = try_program("observer", *split("--status --json --genesis genesis.zpl"))[1]
    return int(re.search(r'"protocol_version":(\d+)', status)[1])


def has_landed(reservation):
    return "occupied" in [row["to"] for row in ask("history", reservation, "--json")]


def book_a_landing():
    """Return its id, or None: on a busy machine, its start can pass before its block."""
    words = "reserve --port naha --pad A --from +2s --movement arrival --aircraft JA99 --json"
    code, out, _ = try_program("wallet", *split(words), "--config", "wallets/alice.conf")
    return json.loads(out)["receipts"][0]["reservation"] if code == 0 else None


def controller(port):
    """Start a controller with the data that its port's key has beside it."""
    evaluator = re.search('evaluator = "(.*)"', Path("wallets/alice.conf").read_text())[1]
    return Lines(
        *(BIN / "perch-controller", "--json", "--port", port, "--key", f"keys/{port}.key"),
        *split(f"--genesis genesis.zpl --evaluator {evaluator} --driver sim --sim-world world"),
    )


def archives():
    """Return the archive of protocol version 3, and that of each minor release in
    the changelog."""
    releases = re.findall(r"^## ([1-9]\d*\.\d+)\.0$", (ROOT / "run/CHANGELOG.md").read_text(), re.M)
    found = sorted(RELEASES.glob("*.tar.xz"))
    others = [re.match(r"\d+\.\d+", path.name)[0] for path in found if path != VERSION_3]
    assert VERSION_3 in found and sorted(others) == sorted(releases)
    return found


@pytest.mark.namespace
@pytest.mark.parametrize("archive", archives(), ids=lambda path: path.name)
def test_data_directories(archive):
    with unpacked(archive) as then, running(then):
        gives_the_old_answers(then)


@pytest.mark.namespace
@pytest.mark.parametrize("archive", archives(), ids=lambda path: path.name)
def test_backups(archive):
    """The new evaluator executes all blocks again, and compares each state."""
    with unpacked(archive) as then:
        names = node_names()
        shutil.rmtree("data")
        for name in names:
            shutil.copytree("backup", "data/" + name)
        with running(then, "restore"):
            if version_in_force() >= 4:
                # The restore's stop has ended the clearance of a landing at naha.
                then["answers"] = [
                    (words, old)
                    for words, old in then["answers"]
                    if not {"naha", then["landing"]} & {*words} and words != ["inquire", "--json"]
                ]
            gives_the_old_answers(then, is_backup=True)
            raise_the_version()
            # The nodes were restored, which version 4 records.
            until(lambda: ask("inquire", "naha", "--json")[0]["stops"], 20, "the stops")


@pytest.mark.namespace
@pytest.mark.parametrize("release", ["1.0", "1.1"])
def test_upgrade_from_release_1(release):
    """All programs start with their old data. Then the authority raises the version,
    and an aircraft lands."""
    with (
        unpacked(RELEASES / f"{release}.tar.xz") as then,
        running(then),
        controller("kansai") as kansai,
        controller("naha") as naha,
    ):
        wait_row(kansai, event="warning", code="old_network")
        raise_the_version()
        for port in kansai, naha:
            wait_row(port, event="synced", synced=True)
        landing = until(book_a_landing, 20, "the booking")
        assert is_granted("alice", f"request-clearance {landing}")
        until(lambda: has_landed(landing), 30, "the landing")


@pytest.mark.namespace
@pytest.mark.extras
@with_services
def test_controller_data(archive):
    with unpacked(archive) as then, running(then), contextlib.ExitStack() as stack:
        assert ask("inquire", "naha", "--json")[0]["locks"]

        # The command deletes the open order, so it gets a copy.
        shutil.copytree("keys/naha.pads", "copy/naha.pads")
        program("controller", *split("--config conf/naha.conf --data copy --free A"))

        kansai, naha, kobe = (
            stack.enter_context(start("controller", f"conf/{port}.conf", "--json"))
            for port in ("kansai", "naha", "kobe")
        )

        # The aircraft has landed while the controller was down.
        until(lambda: not ask("inquire", "naha", "--json")[0]["locks"], 30, "the lock ends")
        assert has_landed(then["landing"])
        raise_the_version()

        # The button was pressed while the nodes were down.
        def stopped_pads():
            return [stop["pads"] for stop in ask("inquire", "kansai", "--json")[0]["stops"]]

        until(lambda: ["B"] in stopped_pads(), 30, "the stop")
        assert stopped_pads() == ([["B"]] if archive == VERSION_3 else [["A"], ["B"]])

        # The aircraft on pad A was switched off.
        wait_row(kobe, event="pad", pad="B", **{"is": "empty"})
        assert not [
            row for _, row in kobe.rows if row.get("pad") == "A" and row.get("is") == "empty"
        ]


@pytest.mark.namespace
@pytest.mark.extras
@with_services
def test_queue_of_the_notifier(archive):
    """It delivers the stored messages, and continues without a gap."""
    notify = split("notify --port haneda --data data/notify --json")
    with unpacked(archive) as then, running(then):
        with start("wallet", "wallets/alice.conf", *notify) as printed:
            assert is_granted("gate", "release-pad --port haneda --pad A")
            wait_row(printed, event="released")

        messages, old = [row for _, row in printed.rows], then["messages"]
        assert keeps(messages[: len(old)], old)
        assert [each["sequence"] for each in messages] == list(range(1, len(messages) + 1))
        assert not {"gap", "started"} & {each["event"] for each in messages[len(old) :]}


@pytest.mark.separate("ci needs=airway")
@pytest.mark.namespace
@with_services
def test_database_of_the_airway(archive):
    with unpacked(archive) as then, running(then), contextlib.ExitStack() as stack:
        os.chmod("keys/airway.jwk", 0o600)  # the changelog has this step
        stack.enter_context(start("airway", "conf/airway.conf"))
        airway = then["airway"]

        def get(path):
            url = f"http://127.0.0.1:{airway['port']}{path}"
            request = urllib.request.Request(url, headers={"Authorization": airway["token"]})
            with contextlib.suppress(OSError), urllib.request.urlopen(request) as answer:
                return json.load(answer)

        for path, old in airway["answers"]:
            new = until(lambda path=path: get(path), 20, "an answer for " + path)
            assert keeps(new, old), f"{path}: {new}, not {old}"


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
        conf = Path(folder, data, "conf", ("the_leader_node" if name == "node" else name) + ".conf")
        if name == "node":
            program("node", "restore", "--config", conf)

        before = contents(folder)
        for _ in range(2):
            code, _, err = try_program(name, "--config", conf)
            assert code == 1 and re.search("start th(at|e) release", err), err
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
    ("record_reservation", "flags"): [0, 32767],
    ("record_pad", "closures"): [0, 8],
    ("op_add_device", "role"): [0, 6],
    ("record_key", "role"): [0, 6],
    ("proof", "port"): [1, 38500],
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
            # A rule that a later version has replaced has its last version in its name.
            renamed = (
                each
                for each in sorted(new["rules"].keys() - old["rules"].keys())
                if re.fullmatch(name + r"_v\d+", each)
            )
            now = new["rules"].get(next(renamed, name), {})
            assert begins_with(now.get("fields"), rule["fields"]) and all(
                now.get(mark) == rule.get(mark) for mark in ("message", "op", "signed")
            ), f"{name} is no longer that of {archive.name}"
            for field, limits in rule.get("limits", {}).items():
                wanted = LIMITS_OF_2_0.get((name, field), own_limits(limits))
                if field == "short":  # a message may lack each field that was added
                    wanted += len(now["fields"]) - len(rule["fields"])
                assert own_limits(now["limits"][field]) == wanted, f"{name}.{field}: {archive.name}"
