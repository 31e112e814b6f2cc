"""tests/system/extras/demo/test_own_controller.py -- the examples of a port's controller,
as run/docs/integrating/own-controller.md runs them.

Each example in turn replaces a port of the demo, lands the shuttle, and lets it leave.
"""

# test: ci seconds=110 needs=web,airway
# test: guards=shared/port,shared/binding,schemas/examples

import os
import signal
import subprocess
import sys
import threading
from pathlib import Path

import pytest
from test_demo import Demo

import packages
from cluster import BIN, ROOT, SCRIPT, run, until
from flight_logs import csv_rows

EXAMPLES = ROOT / "schemas/examples"


def compile_example(program):
    found = {**os.environ, "PKG_CONFIG_PATH": BIN.parent}
    flags = subprocess.check_output(["pkg-config", "--cflags", "--libs", "perch"], env=found)
    source = EXAMPLES / "controller.c"
    subprocess.run(["cc", "-Wall", "-Werror", source, *flags.split(), "-o", program], check=True)
    return program


def attend(example, lines):
    """Answer y to each question."""
    for line in example.stdout:
        lines.append(line)
        if "[y/n]" in line or "answer again" in line:
            print("y", file=example.stdin, flush=True)


@pytest.fixture
def commands(tmp_path):
    with packages.javascript() as installed:
        yield [
            [compile_example(tmp_path / "controller")],
            [sys.executable, "-B", EXAMPLES / "controller.py"],
            installed.command("schemas/examples/controller.mjs"),
        ]


def test_each_example_lands_the_shuttle(commands):
    def wallet(*words):
        config = directory / "wallets/bob.conf"
        code, out, err = run(BIN / "perch-wallet", *words, "--config", config)
        assert code == 0, out + err
        return out

    def log():
        return csv_rows(wallet("history", "--csv", "--aircraft", "MEDIC4"))

    def await_take_off(number):
        """Return the landing of that flight."""

        def landing():
            rows = log()[2 * number :]
            return rows and rows[0]["departed"] and rows[1]

        return until(landing, 90, f"take-off {number}")

    pipes = dict(stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    with Demo("--nodes", "1", "--speed", "30", "--faults", "lost=0", terminal=False) as demo:
        directory = Path(demo.wait_for("ready: in (.*);", 120)[1])
        landing = await_take_off(0)
        run(SCRIPT, "stop", "okuura", "--dir", directory)

        for number, command in enumerate(commands, 1):
            lines = []
            with subprocess.Popen([*command, directory / "conf/okuura.conf"], **pipes) as example:
                reader = threading.Thread(target=attend, args=(example, lines))
                reader.start()
                try:
                    wallet("request-clearance", landing["reservation"])  # saves a minute's flight
                    landing = await_take_off(number)
                    example.send_signal(signal.SIGINT)
                    assert example.wait(20) == 0
                finally:
                    example.kill()
                    reader.join()
                    print(*lines, sep="")

            assert "".join(lines).count("MEDIC4 is CLEARED to land") == 1
            assert log()[2 * number - 1]["landed"]
        assert not any("incursion" in row["note"] for row in log())
