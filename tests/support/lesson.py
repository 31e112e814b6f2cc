"""tests/support/lesson.py -- runs the commands of run/docs/tutorials/teacher.md, for
its test and for its pictures. In the output that the page shows, `...` is any text.
"""

import contextlib
import re
import shlex
import subprocess
import sys
import tempfile

from cluster import BIN, ROOT, SCRIPT, reserve_ports, run, until

PROGRAMS = {
    "perch-cluster": SCRIPT,
    "perch-wallet": BIN / "perch-wallet",
    "/usr/bin/python3": sys.executable,
}
# A command, its output, and the picture that follows its block.
STEP = r"(?m)^\$ (.*)\n((?:[^$`].*\n)*)(?:```\n\n!\[.*/(.*\.png)\))?"
COMMAND_S = 90


def matches(shown, printed):
    shown = re.sub(r"(the leader is) \w+", r"\1 ...", shown)
    return re.fullmatch(".*".join(map(re.escape, shown.split("...\n"))), printed, re.S)


def execute(words, shown):
    """Run a command, check its output, and return it. `status` is repeated until
    the cluster has settled."""
    printed = ""

    def is_as_shown():
        nonlocal printed
        code, printed, errors = run(*words, seconds=COMMAND_S)
        print("$", *words, f"\n{printed}{errors}", end="")
        if shown.startswith("outcome unknown"):
            return code == 3 and matches(shown, printed + errors)
        return matches(shown, printed) and (code == 0 or "status" in words)

    if "status" in words:
        until(is_as_shown, COMMAND_S, shown)
    else:
        assert is_as_shown(), f"the lesson shows\n{shown}"
    return printed


def give_lesson(after=lambda printed, picture: None):
    """Call `after` with each command's output, and its picture's name or ""."""
    text = (ROOT / "run/docs/tutorials/teacher.md").read_text(encoding="utf-8")
    with contextlib.ExitStack() as cleanup:
        base = cleanup.enter_context(tempfile.TemporaryDirectory(prefix="perch-test-"))
        attack = cleanup.enter_context(contextlib.ExitStack())
        steps = re.findall(
            STEP, text.replace("/tmp/", base + "/").replace("/usr/share/doc/perch/", "")
        )
        assert len(steps) > 15, "the lesson has lost its sessions"

        for command, shown, picture in steps:
            words = [PROGRAMS.get(word, word) for word in shlex.split(command, comments=True)]
            if "Ctrl-C" in command:
                attack.callback(attack.enter_context(subprocess.Popen(words, cwd=ROOT)).kill)
                continue

            if "down" in words:
                attack.close()
            if "up" in words:
                first_port, reserved = reserve_ports()
                cleanup.callback(reserved.close)
                cleanup.callback(run, SCRIPT, "down", "--dir", words[-1])
                words += ["--port-base", str(first_port)]
            after(execute(words, shown), picture)
