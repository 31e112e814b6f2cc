#!/usr/bin/env python3
"""tests/system/readme.py -- runs the sessions of the README and of
run/docs/start.md, and compares what they print.

A line that begins with `$` is a command, and the lines below it are its output.
`...` stands for more lines. Times, hashes, heights and the leader's name may
differ. A block of Python is saved under the path that the text before it names.
The Japanese README must show the same commands and programs.
"""
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile

sys.path.insert(0, sys.path[0] + "/../support")
import packages  # noqa: E402
from cluster import BIN, PATIENCE, ROOT, SCRIPT  # noqa: E402
from cluster import expect, main, processes, reserve_ports  # noqa: E402
from cluster import run, until  # noqa: E402

FOLDER = "/tmp/perch"
EXPORT = "export PATH=$PWD/build/release/bin:$PATH"
FAILS = "slot_taken|voter is missing"  # such a command exits with 1
COMMAND_S = 120  # timeout; one command also makes a venv and runs pip
RESERVATION = r"reservation ([0-9a-f]{32})"
VARIES = ((r"(\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\dZ", "TIME"),
          (r"\b[0-9a-f]{16,}\b", "HASH"),
          (r"(height|高さ) ?\d+", r"\1 N"),
          (r"the leader is \w+", "the leader is NODE"),
          (r"(?m) +$", ""))


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return file.read()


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
    env = {**os.environ, "PATH": BIN + ":" + os.environ["PATH"],
           "LANG": language, "LC_ALL": "", "LC_MESSAGES": "", "TZ": "UTC",
           "PYTHONDONTWRITEBYTECODE": "1", **packages.PIP_OFFLINE}
    is_endless = "Ctrl-C" in command
    with tempfile.NamedTemporaryFile("r", encoding="utf-8") as output, \
            subprocess.Popen(["sh", "-c", command], cwd=ROOT, env=env,
                             stdin=subprocess.PIPE, stdout=output,
                             stderr=output, start_new_session=True) as child:
        def printed():
            with open(output.name, encoding="utf-8") as file:
                return file.read()

        if is_endless:
            try:
                until(lambda: child.poll() is not None or printed().count(
                    "\n") >= shown.count("\n"), COMMAND_S, command)
                expect(matches(shown + "...\n", printed()), "%s prints\n%s" % (
                    command, printed()))
            finally:
                if child.poll() is None:
                    os.killpg(child.pid, signal.SIGINT)
            return printed()

        code = child.wait(COMMAND_S * PATIENCE)
        expect(matches(shown, printed()), "%s prints\n%s" % (command, printed()))
        expect(code == bool(re.search(FAILS, shown)), "%s ends with %d" % (
            command, code))
        return printed()


def follow(path, language, program_count, skipped=()):
    base = tempfile.mkdtemp(prefix="perch-test-")
    folder = os.path.join(base, "perch")
    first_port, reserved = reserve_ports()
    text = read(path).replace(FOLDER, folder)
    expect(len(commands(text)) > 5 and len(programs(text)) == program_count,
           path + " has lost its sessions")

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
                    "python3 -m venv", sys.executable +
                    " -m venv --system-site-packages").replace(
                    "./schemas/python", packages.copy_package("python", base))
            if command.startswith("run/cluster.sh") and "--dir" not in command:
                command += " --dir " + folder  # other tests run clusters, too

            if not command.startswith("run/cluster.sh up"):
                printed = execute(command, shown, language)
                ids.update(zip(re.findall(RESERVATION, shown),
                               re.findall(RESERVATION, printed)))
                continue
            execute(command + " --port-base %d" % first_port, shown, language)
            for name, code in programs(text):
                with open(name, "w", encoding="utf-8") as file:
                    file.write(code)
        until(lambda: not processes(base), 10, "the last command stops all")
    finally:
        run(SCRIPT, "down", "--dir", folder)
        shutil.rmtree(base)
        reserved.close()


def the_readme_is_true():
    follow("README.md", "C.UTF-8", 2)


def the_japanese_readme_is_true():
    follow("run/docs/README.ja.md", "ja_JP.UTF-8", 2)


def the_first_page_is_true():
    """The page starts perch-web too. A flight takes more than a minute, so it
    is left out."""
    follow("run/docs/start.md", "C.UTF-8", 0,
           skipped=("perch-wallet fly", "perch-wallet verify"))


def both_show_the_same():
    def without_comments(path):
        text = re.sub(r" +# .*", "", read(path))
        return [command for command, _ in commands(text)], programs(text)

    expect(without_comments("README.md") ==
           without_comments("run/docs/README.ja.md"),
           "the two READMEs have different commands or programs")


if __name__ == "__main__":
    main(the_readme_is_true, the_japanese_readme_is_true, both_show_the_same,
         the_first_page_is_true)
