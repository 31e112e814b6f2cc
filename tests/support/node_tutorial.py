"""tests/support/node_tutorial.py -- runs the sessions of
run/docs/tutorials/node-operator.md, for its test and for its pictures."""

import contextlib
import os
import re
import signal
import subprocess
import tempfile
from pathlib import Path

from cluster import BIN, ROOT, TIMEOUT_FACTOR, has_ended, reserve_ports, until

STEP = r"(?m)^\$ (.*)\n((?:(?!\$ |```).*\n)*)|^```text\n([^`]*)|^!\[.*/(.*)\)"


def kill_group(leader):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(leader, signal.SIGKILL)


def execute(command, shown, where, cleanup):
    """Run a command, and compare its output. `...` stands for any text."""
    env = {**os.environ, "PATH": f"{BIN}:{os.environ['PATH']}", "LC_ALL": "C.UTF-8"}
    shell = subprocess.Popen(
        ["sh", "-c", command],
        cwd=where,
        env=env,
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    if " & " in command:
        cleanup.callback(kill_group, shell.pid)
    try:
        printed = shell.communicate(timeout=60 * TIMEOUT_FACTOR)[0]
    finally:
        if shell.poll() is None:
            kill_group(shell.pid)

    pattern = ".*".join(map(re.escape, re.split(r"\.\.\.\n?", shown)))
    assert re.fullmatch(pattern, printed, re.S), f"{command} prints\n{printed}"
    assert shell.returncode == shown.startswith("Do not"), f"{command} prints\n{printed}"
    return printed


def follow(on_picture):
    """Run all commands, in a temporary folder and on free ports. At each picture,
    call on_picture(its file name, the page's address, the last output)."""
    first, reserved = reserve_ports()
    with reserved, contextlib.ExitStack() as cleanup:
        where = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="perch-test-")))
        text = (ROOT / "run/docs/tutorials/node-operator.md").read_text()
        text = re.sub(r":70(\d\d)", lambda port: f":{first + int(port[1])}", text)

        for command, shown, file, picture in re.findall(STEP, text.replace("/tmp/", f"{where}/")):
            if command.startswith("cd "):
                where /= command[3:]
            elif command:
                printed = execute(command, shown, where, cleanup)
            elif file:
                (where / "trial.txt").write_text(file)
            else:
                on_picture(picture, re.search("<(http.*)/>", text)[1], printed)

        pids = [int(path.read_text()) for path in where.glob("*/pid")]
        until(lambda: pids and all(map(has_ended, pids)), 20, "the last command stops all")
