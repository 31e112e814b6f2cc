"""tests/system/test_readme.py -- runs the sessions of the README and of
run/docs/tutorials/start.md, and compares what they print.

A line that begins with `$` is a command, and the lines below it are its output.
`...` stands for more lines. Times, hashes, heights and the leader's name may
differ. A block of Python is saved under the path that the text before it names.
The Japanese README must show the same commands and programs.
"""

# test: short seconds=50 needs=web

import contextlib
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pytest

import packages
from cluster import (
    BIN,
    ROOT,
    SCRIPT,
    TIMEOUT_FACTOR,
    extend_timeouts,
    processes,
    reserve_ports,
    run,
    until,
)

FOLDER = "/tmp/perch"
EXPORT = "export PATH=$PWD/build/release/bin:$PATH"
FAILS = "slot_taken|refused: port_rule|voter is missing"  # such a command exits with 1
COMMAND_S = 120  # timeout; one command also makes a venv and runs pip
RESERVATION = r"reservation ([0-9a-f]{32})"
VARIES = (
    (r"(\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\dZ", "TIME"),
    (r"\b[0-9a-f]{16,}\b", "HASH"),
    (r"(height|高さ) ?\d+", r"\1 N"),
    (r"the leader is \w+", "the leader is NODE"),
    (r"(?m) +$", ""),
)


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")


def commands(text):
    """Return (command, output) for each command of the text."""
    sessions = "".join(re.findall(r"(?s)```console\n(.*?)```", text))
    return re.findall(r"(?m)^\$ (.*)\n((?:(?!\$ ).*\n)*)", sessions)


def programs(text):
    """Return (path, code) for each block of Python."""
    return re.findall(r"(?s)`(/\S+\.py)`.*?```python\n(.*?)```", text)


def matches(shown, printed):
    for pattern, mark in VARIES:
        shown, printed = (re.sub(pattern, mark, t) for t in (shown, printed))
    parts = map(re.escape, shown.split("...\n"))
    return re.fullmatch("(.*\n)*".join(parts), printed) is not None


def execute(command, shown, language):
    """Run a command as a shell in a terminal would. Check its output, and
    return it."""
    env = {
        **os.environ,
        "PATH": f"{BIN}:{os.environ['PATH']}",
        "LANG": language,
        "LC_ALL": "",
        "LC_MESSAGES": "",
        "TZ": "UTC",
        "PYTHONDONTWRITEBYTECODE": "1",
        **packages.PIP_OFFLINE,
    }
    is_endless = "Ctrl-C" in command
    with (
        tempfile.NamedTemporaryFile("r", encoding="utf-8") as output,
        subprocess.Popen(
            ["sh", "-c", command],
            cwd=ROOT,
            env=env,
            stdin=subprocess.PIPE,
            stdout=output,
            stderr=output,
            start_new_session=True,
            # A background job of a script ignores Ctrl-C, and its children inherit that.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        ) as child,
    ):

        def printed():
            return Path(output.name).read_text(encoding="utf-8")

        if is_endless:
            try:
                until(
                    lambda: child.poll() is not None or printed().count("\n") >= shown.count("\n"),
                    COMMAND_S,
                    command,
                )
                lines = "".join(re.findall(".*\n", printed()))  # without an unfinished one
                assert matches(shown + "...\n", lines), f"{command} prints\n{printed()}"
            finally:
                if child.poll() is None:
                    os.killpg(child.pid, signal.SIGINT)
            return printed()

        code = child.wait(COMMAND_S * TIMEOUT_FACTOR)
        assert matches(shown, printed()), f"{command} prints\n{printed()}"
        assert code == bool(re.search(FAILS, shown)), f"{command} ends with {code}"
        return printed()


def follow(path, language, program_count, skipped=(), sequel=""):
    base = tempfile.mkdtemp(prefix="perch-test-")
    folder = Path(base, "perch")
    first_port, reserved = reserve_ports()
    text = (read(path) + sequel).replace(FOLDER, str(folder))
    assert len(commands(text)) > 5 and len(programs(text)) == program_count, (
        f"{path} has lost its sessions"
    )

    ids = {}  # the real id of each reservation that the text shows
    try:
        for command, shown in commands(text):
            # execute() has the programs of this build, and needs no export.
            if command.startswith((EXPORT, *skipped)):
                continue
            command = " ".join(ids.get(w, w) for w in command.split(" "))
            command = command.replace("/usr/bin/python3", sys.executable)
            if "pip install" in command:  # without PyPI, and not in the source
                command = command.replace(
                    "python3 -m venv", sys.executable + " -m venv --system-site-packages"
                ).replace("./schemas/python", str(packages.copy_package("python", base)))
            if command.startswith("run/cluster.sh") and "--dir" not in command:
                command += f" --dir {folder}"  # other tests run clusters, too

            if not command.startswith("run/cluster.sh up"):
                printed = execute(command, shown, language)
                ids.update(zip(re.findall(RESERVATION, shown), re.findall(RESERVATION, printed)))
                continue
            execute(command + f" --port-base {first_port}", shown, language)
            extend_timeouts(folder)
            for name, code in programs(text):
                Path(name).write_text(code, encoding="utf-8")
        until(lambda: not processes(base), 10, "the last command stops all")
    finally:
        run(SCRIPT, "down", "--dir", folder)
        for pid in processes(base):  # a failed session can leave a background job
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        shutil.rmtree(base)
        reserved.close()


def test_the_readme_is_true():
    follow("README.md", "C.UTF-8", 2)


@pytest.mark.separate("all guards=run/docs/README.ja.md,shared/po")
def test_the_japanese_readme_is_true():
    follow("run/docs/README.ja.md", "ja_JP.UTF-8", 2)


def test_the_first_page_is_true():
    """The page starts perch-web too. A flight takes more than a minute, so it
    is left out."""
    follow(
        "run/docs/tutorials/start.md",
        "C.UTF-8",
        0,
        skipped=("perch-wallet fly", "perch-wallet verify"),
    )


@pytest.mark.separate("ci")
def test_the_integrators_tutorial_is_true():
    follow("run/docs/tutorials/integrator.md", "C.UTF-8", 4)


@pytest.mark.separate("ci")
def test_the_port_owners_tutorial_is_true(monkeypatch):
    """Each command has its own shell, so the test exports the page's variable."""
    path = "run/docs/tutorials/port-owner.md"
    export = re.search("export DAY=.*", read(path))[0]
    monkeypatch.setenv("DAY", execute(export + "; echo $DAY", "...\n", "C.UTF-8").strip())
    follow(path, "C.UTF-8", 0, skipped=(export,))


@pytest.mark.separate("ci")
def test_the_port_owners_guides_are_true():
    """The index starts a network, and its pages use that in their order."""
    index = "run/docs/ports/README.md"
    names = re.findall(r"(?m)^- \[.*?\]\((.*?)\)", read(index))
    pages = "".join(read("run/docs/ports/" + name) for name in names)
    # The ledger refuses the holidays of a year that is long past.
    pages = pages.replace("--add '2027-", f"--add '{max(2027, time.gmtime().tm_year)}-")
    follow(index, "C.UTF-8", 0, sequel=pages + "```console\n$ run/cluster.sh down\n...\n```")


def test_both_show_the_same():
    def without_comments(path):
        text = re.sub(r" +# .*", "", read(path))
        return [command for command, _ in commands(text)], programs(text)

    assert without_comments("README.md") == without_comments("run/docs/README.ja.md"), (
        "the two READMEs have different commands or programs"
    )
