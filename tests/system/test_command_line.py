"""tests/system/test_command_line.py -- where the wallet finds its settings, and the ways
to request help. No test needs a running network.
"""

# test: ci sanitized seconds=5

import json
import os
import re
from shlex import split

import pytest

from cluster import BIN, run

WALLET = BIN / "perch-wallet"
NETWORK = "network test\nnode blue 127.0.0.1\noperator alice\noperator bob\nauthority city\n"
# This command needs the genesis and the key, and prints the key without sending anything.
WHO = "request-device --company alice --json "


@pytest.fixture
def keys(tmp_path):
    """Write the settings of alice and bob, and return their public keys. Alice's
    settings are those of the user's configuration directory."""
    os.chdir(tmp_path)
    (tmp_path / "list").write_text(NETWORK)
    assert run(WALLET, "new-network", "list", "--out", "net")[0] == 0
    (tmp_path / "home/.config/perch").mkdir(parents=True)
    (tmp_path / "home/.config/perch/wallet.conf").write_text(
        "genesis = ../../../net/alice/genesis.zpl\nkey = ../../../net/alice/alice.key\n"
    )
    (tmp_path / "broken.conf").write_text("genesis = a\ngenesis = b\n")
    os.environ |= {"HOME": str(tmp_path / "home"), "XDG_CONFIG_HOME": "", "PERCH_CONFIG": ""}
    return {name: key_of(f"key show net/{name}/{name}.key --json") for name in ("alice", "bob")}


def wallet(line, **variables):
    return run(WALLET, *split(line), env=os.environ | {"LC_ALL": "C"} | variables)


def key_of(line, **variables):
    code, out, err = wallet(line, **variables)
    assert code == 0, err
    return json.loads(out)["key"]


def test_order_of_settings(keys, tmp_path):
    bob = "net/bob/bob.conf"
    for line, variables, name in (
        (WHO, {}, "alice"),
        (WHO, {"HOME": "/nowhere", "XDG_CONFIG_HOME": str(tmp_path / "home/.config")}, "alice"),
        (WHO, {"XDG_CONFIG_HOME": "relative"}, "alice"),
        (WHO, {"PERCH_CONFIG": bob}, "bob"),
        (WHO + "--config " + bob, {"PERCH_CONFIG": "missing.conf"}, "bob"),
        (WHO + "--key net/bob/bob.key", {}, "bob"),
        ("key show --json", {"PERCH_CONFIG": bob}, "bob"),
    ):
        assert key_of(line, **variables) == keys[name], (line, variables)


def test_complete_command_lines_ignore_the_default(keys):
    for line in (
        WHO + "--genesis net/bob/genesis.zpl --key net/bob/bob.key",
        "key show net/bob/bob.key",
        "key show --key net/bob/bob.key",
        "key new carol.key",
        "new-network list --out other",
        "reserve --help",
    ):
        assert wallet(line, PERCH_CONFIG="broken.conf")[0] == 0, line


def test_errors(keys, tmp_path):
    for line, variables, words in (
        (WHO + "--genesis net/bob/genesis.zpl", {}, ["needs a key"]),
        ("key new", {}, ["--out: missing"]),
        (WHO, {"PERCH_CONFIG": "missing.conf"}, ["PERCH_CONFIG=missing.conf: No such file"]),
        (WHO, {"PERCH_CONFIG": "net"}, ["PERCH_CONFIG=net: Is a directory"]),
        (WHO, {"PERCH_CONFIG": "broken.conf"}, ["broken.conf", "given twice"]),
        (WHO, {"PERCH_CONFIG": os.devnull}, ["--genesis: missing", os.devnull]),
        (
            "verify a.clearance",
            {"XDG_CONFIG_HOME": str(tmp_path)},
            ["--config", "PERCH_CONFIG", f"{tmp_path}/perch/wallet.conf"],
        ),
    ):
        code, _, err = wallet(line, **variables)
        assert code == 2 and all(word in err for word in words), (line, err)


def test_help_and_version_of_every_program():
    names = "node evaluator controller observer wallet web airway fly notify ports fleet relay"
    for program in filter(os.path.exists, (BIN / f"perch-{name}" for name in names.split())):
        for option, others in ("--help", ["-h", "help"]), ("--version", ["-V", "version"]):
            expected = run(program, option)
            assert expected[0] == 0 and expected[1], program
            assert all(run(program, word) == expected for word in others), (program, option)
    assert run(BIN / "perch-node", "help", "backup") == run(BIN / "perch-node", "--help")


def test_help_begins_with_ten_commands():
    _, first, rest = wallet("help")[1].split("\n\n", 2)
    common = re.findall(r"(?m)^  .*", first)
    assert len(set(common)) == 10 and set(common) < set(rest.splitlines())


def test_help_of_a_command():
    for usage, lines in (
        ("COMMAND", ["help help", "help version", "--json -h", "--config a.conf help"]),
        ("reserve", ["help reserve", "-h reserve", "reserve help", "reserve --pad A -h"]),
        ("key", ["help key new", "key new -h", "key help"]),
        ("inquire", ["help inquiry", "--help --json inquire"]),
    ):
        for line in lines:
            code, out, _ = wallet(line)
            assert code == 0 and out.startswith(f"Usage: perch-wallet {usage} "), line


def test_values_are_no_request_for_help():
    for line, error in (
        ("--config -h inquire", "-h: No such file"),
        ("inquire --config -h", "-h: No such file"),
        ("inquire help", "--genesis: missing"),
        ("inquire -- -h", "--genesis: missing"),
        ("close-pad --port a --reason need help", "help: unexpected argument"),
        ("upgrade version 3", "version: unexpected argument"),
        ("help reserv", 'did you mean "reserve"'),
    ):
        code, _, err = wallet(line)
        assert code == 2 and error in err, (line, err)
