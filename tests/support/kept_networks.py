"""tests/support/kept_networks.py -- what the recorder and the test of the archives
in tests/releases share. The working directory is that of the network."""

import json

from cluster import BIN, ROOT, run

RELEASES = ROOT / "tests/releases"
MESSAGES = ROOT / "schemas/messages.json"
PASSPHRASE = "only for tests"


def try_program(name, *words):
    return run(f"{BIN}/perch-{name}", *words)


def program(name, *words, wanted=0):
    code, out, err = try_program(name, *words)
    assert code == wanted, f"perch-{name} {words} ends with {code}: {out}{err}"
    return out


def ask(*words, restored=False):
    """Return the lines of the wallet's answer: objects, or those of a CSV. If the ledger has
    recorded a restore, an export must report the gap with its exit code."""
    wanted = 3 if restored and "--csv" in words else 0
    out = program("wallet", *words, "--config", "wallets/alice.conf", wanted=wanted)
    lines = out.removeprefix("\ufeff").splitlines()
    return [line if "--csv" in words else json.loads(line) for line in lines]


def has_height(height):
    code, out, _ = try_program(
        "wallet", "inquire", "haneda", "--json", "--config", "wallets/alice.conf"
    )
    return code == 0 and json.loads(out)["as_of"]["height"] >= height
