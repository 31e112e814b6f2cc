"""tests/system/test_readme.py -- runs the sessions of the README and of
run/docs/tutorials/start.md, and compares what they print.

A line that begins with `$` is a command, and the lines below it are its output.
`...` stands for more lines. Times, hashes, heights and the leader's name may
differ. A block of Python is saved under the path that the text before it names.
The Japanese README must show the same commands.
"""

# test: short seconds=50 needs=web

import contextlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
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
COMMAND_S = 240  # timeout; a command may run pip, or wait for the demo's shuttle
RESERVATION = r"reservation ([0-9a-f]{32})"
VARIES = (
    (r"(\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\dZ", "TIME"),
    (r"until \d\d:\d\d:\d\d", "until TIME"),
    (r"\b[0-9a-f]{16,}\b", "HASH"),
    (r"block \d+  HASH  \d+ tx", "block N  HASH  N tx"),
    (r"(height|高さ) ?\d+", r"\1 N"),
    (r"the leader is \w+", "the leader is NODE"),
    (r"(?m) +$", ""),
)


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")


def in_source_tree(text):
    """Replace the names of the package, as the index of the tutorials explains."""
    text = text.replace("perch-cluster", "run/cluster.sh").replace("/usr/share/doc/perch/", "")
    return text.replace("~/.local/state/perch", "build")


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


def environment(language, checkout):
    """Return the variables of a user's shell, after the text's `export`."""
    env = {
        **os.environ,
        "PATH": f"{BIN}:{os.environ['PATH']}",
        "LANG": language,
        "LC_ALL": "",
        "LC_MESSAGES": "",
        "TZ": "UTC",
        "PYTHONDONTWRITEBYTECODE": "1",
        **packages.PIP_OFFLINE,
        **packages.REUSE_BUILD,
    }
    if checkout != ROOT:
        del env["PERCH_BIN"], env["PERCH_BUILD"]
        env["TMPDIR"] = checkout.parent
    return env


def execute(command, shown, language, checkout=ROOT):
    """Run a command as a shell in a terminal would. Check its output, and
    return it."""
    is_endless = "Ctrl-C" in command
    with (
        tempfile.NamedTemporaryFile("r", encoding="utf-8") as output,
        subprocess.Popen(
            ["sh", "-c", command],
            cwd=checkout,
            env=environment(language, checkout),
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

        def has_printed_all():
            lines = "".join(re.findall(".*\n", printed()))  # without an unfinished one
            return matches(shown + "...\n", lines)

        if "[y/n]" in shown:
            os.write(child.stdin.fileno(), 100 * b"y\n")
        if is_endless:
            try:
                until(lambda: child.poll() is not None or has_printed_all(), COMMAND_S, command)
                assert has_printed_all()
            finally:
                print(f"{command} prints\n{printed()}")
                if child.poll() is None:
                    os.killpg(child.pid, signal.SIGINT)
            return printed()

        code = child.wait(COMMAND_S * TIMEOUT_FACTOR)
        assert matches(shown, printed()), f"{command} prints\n{printed()}"
        is_misuse = re.search(r"^perch-wallet [\w-]+: --", shown, re.M)
        wanted = 2 if is_misuse else bool(re.search(FAILS, shown))
        assert code == wanted, f"{command} ends with {code}"
        return printed()


def follow(path, language, program_count, skipped=(), sequel=""):
    base = tempfile.mkdtemp(prefix="perch-test-")
    folder = Path(base, "perch")
    first_port, reserved = reserve_ports()
    text = in_source_tree(read(path) + sequel).replace(FOLDER, str(folder))
    assert len(commands(text)) > 5 and len(programs(text)) == program_count, (
        f"{path} has lost its sessions"
    )

    ids = {}  # the real id of each reservation that the text shows
    try:
        for command, shown in commands(text):
            # execute() has the programs of this build, and needs no export.
            if command.startswith((EXPORT, *skipped)):
                continue
            if command.startswith("export PERCH_CONFIG="):
                os.environ["PERCH_CONFIG"] = command.partition("=")[2]
                continue
            command = " ".join(ids.get(w, w) for w in command.split(" "))
            command = command.replace("/usr/bin/python3", sys.executable)
            if "pip install" in command:  # without PyPI, and not in the source
                source = packages.copy_source(base, "schemas/python")
                command = command.replace(
                    "python3 -m venv", sys.executable + " -m venv --system-site-packages"
                ).replace("./schemas/python", f"{source}/schemas/python")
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


def built_checkout(base):
    """Return a checkout that has this build, and builds nothing. Its commands find
    only its own demo, although other tests run clusters, too."""
    checkout = Path(base, "checkout")
    shutil.copytree(ROOT / "run/cluster", checkout / "run/cluster")
    for script in "cluster.sh", "python.sh":
        shutil.copy(ROOT / "run" / script, checkout / "run")
    for script in "setup.sh", "build.sh":
        (checkout / "run" / script).symlink_to(shutil.which("true"))
    (checkout / "schemas").symlink_to(ROOT / "schemas")
    (checkout / "build").mkdir()
    (checkout / "build/release").symlink_to(BIN.parent)
    return checkout


@contextlib.contextmanager
def first_terminal(language):
    """Run `run/cluster.sh` without options. Yield its checkout, and its page's address."""
    with tempfile.TemporaryDirectory(prefix="perch-test-") as base:
        checkout, log = built_checkout(base), Path(base, "terminal")
        with log.open("w") as output:
            demo = subprocess.Popen(
                ["run/cluster.sh"],
                cwd=checkout,
                env=environment(language, checkout),
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
            )

        def page():
            assert demo.poll() is None, "the demo has ended"
            return re.search(r"(http://[^/]+/)#", log.read_text(encoding="utf-8"))

        try:
            yield checkout, until(page, COMMAND_S, "the demo is ready")[1]
        finally:
            demo.terminate()
            demo.wait(60)
            print(log.read_text(encoding="utf-8")[-6000:])
        assert not processes(base) and not os.path.lexists(checkout / "build/demo")


def follow_readme(path, language):
    def status():
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with opener.open(page + "api/v1/status", timeout=30) as answer:
            return json.load(answer)

    def mined(total):
        return status()["chains"][1][total]

    def has_two_branches():
        """True once both parts have mined some blocks of their own."""
        chains = [node["chains"][1] for node in status()["nodes"]]
        return mined("forks") > forks and min(chain["height"] for chain in chains) > height + 3

    with first_terminal(language) as (checkout, page):
        assert "role: leader" in read(checkout / "build/demo/logs/the_leader_node.log")

        for command, shown in commands(read(path)):
            if command.startswith(EXPORT):
                continue
            if " cut " in command:
                forks = mined("forks")
                height = max(node["chains"][1]["height"] for node in status()["nodes"])
            elif " heal " in command:
                until(has_two_branches, COMMAND_S, "the mined chain forks")
                reverted = mined("reverted")

            execute(command.replace("/usr/bin/python3", sys.executable), shown, language, checkout)
        assert (
            mined("reverted") > reverted and mined("final_us") > status()["chains"][0]["final_us"]
        )


@pytest.mark.separate("ci seconds=300")
def test_the_readme_is_true():
    follow_readme("README.md", "C.UTF-8")


@pytest.mark.separate("all guards=run/docs/README.ja.md,shared/po")
def test_the_japanese_readme_is_true():
    follow_readme("run/docs/README.ja.md", "ja_JP.UTF-8")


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


def test_the_first_page_has_the_steps_of_the_readme():
    """So the README's test also covers the commands that need the demo."""
    steps = [re.sub(r" +# .*", "", command) for command, _ in commands(read("README.md"))]
    page = in_source_tree(read("run/docs/tutorials/start.md"))
    blocks = re.findall(r"(?s)```sh\n(.*?)```", page)[1:]  # the package's test runs the first
    assert set("".join(blocks).splitlines()) - set(steps) == {"run/cluster.sh"}
