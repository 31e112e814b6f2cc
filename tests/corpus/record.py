#!/usr/bin/env python3
"""tests/corpus/record.py -- record the corpus of a protocol version.

    tests/corpus/record.py VERSION [NAME ...]

Run it with the contract of the release that freezes this version. It runs the
unit tests of the contract, and writes their ledgers to VERSION/NAME.xz. It
never replaces a file. It fails if the corpus lacks an operation, a refusal or a
deadline.
"""

import json
import lzma
import os
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
BUILD = ROOT / "build/record"
sys.path.insert(0, str(ROOT / "schemas"))
import cddl  # noqa: E402

SCHEMAS = "common ledger terms contract snapshot request policy".split()

TESTS = """aircraft airborne bills block_limits boundaries closures codes day devices
    disputes emergencies epochs fees flight flight_end governance holds ledger_changes
    loans named_late network_limits operation parking pauses pilot_emergency policy
    policy_state port_hours quota recalled refusal rekey replay_cache rule_changes rules
    seats settings terms terms_changes terms_hostile unpaired_leg upgrade waiting
    weights""".split()
# NAME.before is the test NAME in the previous protocol version. These files have
# the old side of each rule change.
BEFORE = "recalled refusal".split()
TESTS += [f"{name}.before" for name in BEFORE]
# For each ledger of these tests: the most lines, and the most with variants.
LARGE_TESTS = {
    "backlog": (9000, 0),
    "busy_port": (9000, 0),
    "domain": (2500, 15),
    "statements": (25000, 100),
}

# No block reaches this refusal: time removes an expired hold before `confirm`.
UNREACHABLE = {"op_confirm: expired"}
# The transitions that time causes, by the numbers of enum reservation_state.
DEADLINES = {
    "1>10": "a hold expires",
    "2>11": "a no-show",
    "2>10": "a hindered slot expires",
    "2>6": "a landing is missed",
    "3>2": "a clearance lapses",
    "4>5": "an overstay",
    "6>8": "a contingent window ends",
    "7>10": "waiting ends",
}


def run_test(name, version):
    """Return the recorder's lines."""
    if name.endswith(".before"):
        return run_test(name.removesuffix(".before"), str(int(version) - 1))

    log = BUILD / "recording"
    settings = {"PERCH_RECORDING": str(log), "PERCH_PROTOCOL": version, "PERCH_SEED": "1"}
    subprocess.run(["ninja", "-C", BUILD, "--quiet", f"unit_{name}"], check=True)
    subprocess.run(
        [BUILD / f"tests/unit_{name}"], env=os.environ | settings, check=True, capture_output=True
    )
    return log.read_text().splitlines()


def split_ledgers(lines):
    """Return each ledger as a list of blocks, which are lists of lines. Block 0
    is the genesis. Reverted blocks are left out."""
    ledgers, by_state = [], {}
    for line in lines:
        state, line = line.split(" ", 1)
        if line.startswith("genesis"):
            by_state[state] = [[]]
            ledgers.append(by_state[state])
        if state not in by_state:
            continue

        blocks = by_state[state]
        if line.startswith("block"):
            line, height = line.rsplit(" ", 1)
            if int(height) > len(blocks):  # the test has loaded a snapshot
                del by_state[state]
                continue
            blocks[int(height) :] = [[]]
        blocks[-1].append(line)
    return ledgers


def history(blocks, lines_max, variants_max):
    """Return the input for corpus_replay. It asks for the state root after each
    block with transactions, and for the variants of short transactions."""
    lines = []
    for block in blocks:
        for line in block:
            if line.startswith("tx") and len(line) < 800 and variants_max > 0:
                lines.append("variants " + line.split()[-1])
                variants_max -= 1
            lines.append(line)
        if len(block) > 1 or block is blocks[-1]:
            lines.append("root")
            if len(lines) > lines_max:
                break
    return "\n".join(lines) + "\n"


def record(name, version, path):
    bounds = LARGE_TESTS.get(name, (sys.maxsize, 50))
    histories = dict.fromkeys(
        history(blocks, *bounds)
        for blocks in split_ledgers(run_test(name, version))
        if len(blocks) > 1
    )
    results = subprocess.run(
        [BUILD / "tests/corpus_replay"],
        check=True,
        input="".join(histories).encode(),
        stdout=subprocess.PIPE,
    ).stdout
    path.write_bytes(lzma.compress(results, preset=9 | lzma.PRESET_EXTREME))
    print(f"{path.name}: {len(histories)} ledgers, {path.stat().st_size} bytes")


def operations():
    paths = [str(ROOT / f"schemas/{name}.cddl") for name in SCHEMAS]
    return [rule for rule in cddl.parse(paths).rules.values() if rule.op]


def missing(version, text):
    """Yield what a version has, but its corpus lacks."""
    results = set(re.findall(r"^ op (\d+) (\w+)", text, re.M))
    for rule in operations():
        if rule.since <= version <= rule.until:
            for code in ["granted", "role", "malformed", *rule.refusals]:
                if (str(rule.op), code) not in results:
                    yield f"{rule.name}: {code}"
    codes = {code for _, code in results}
    codes.update(re.findall(r"^ refused (\w+)", text, re.M))
    yield from set(json.loads((ROOT / "schemas/messages.json").read_text())["refusals"]) - codes
    for change, meaning in DEADLINES.items():
        if f" change {change} by 0 " not in text:
            yield meaning


def main(version="", *names):
    if not version.isdigit():
        sys.exit(__doc__)
    subprocess.run(
        ["cmake", "-S", ROOT, "-B", BUILD, "-G", "Ninja", "-DPERCH_RECORD=ON"],
        check=True,
        stdout=subprocess.DEVNULL,
    )
    subprocess.run(["ninja", "-C", BUILD, "--quiet", "corpus_replay"], check=True)

    (HERE / version).mkdir(exist_ok=True)
    for name in names or [*TESTS, *LARGE_TESTS]:
        path = HERE / version / f"{name}.xz"
        if not path.exists():
            record(name, version, path)

    text = "".join(
        ledger
        for path in (HERE / version).iterdir()
        for ledger in lzma.decompress(path.read_bytes()).decode().split("genesis ")
        if ledger.startswith(version + " ")
    )
    if lacks := sorted(set(missing(int(version), text)) - UNREACHABLE):
        sys.exit("The corpus lacks " + ", ".join(lacks))


if __name__ == "__main__":
    main(*sys.argv[1:])
