"""run/cluster/programs.py -- runs other programs.

The module subprocess would pass the signals that signals.py holds back on to
the children, still blocked. posix_spawn can unblock them.
"""

import json
import os
import signal
from collections.abc import Sequence
from pathlib import Path

import signals
from console import Failure
from installation import IS_INSTALLED

Command = Sequence[str | Path]
# Python ignores these signals, and its children must not.
DEFAULTS = (signal.SIGPIPE, signal.SIGXFSZ)
NO_STDIN = (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0)
NO_STDOUT = (os.POSIX_SPAWN_OPEN, 1, os.devnull, os.O_WRONLY, 0)
NO_STDERR = (os.POSIX_SPAWN_OPEN, 2, os.devnull, os.O_WRONLY, 0)
STDOUT_TO_STDERR = (os.POSIX_SPAWN_DUP2, 2, 1)
STDERR_TO_STDOUT = (os.POSIX_SPAWN_DUP2, 1, 2)


def spawn(command: Command, *redirections: tuple) -> int:
    """Start a program in the launcher's process group. Return its id."""
    try:
        return os.posix_spawnp(
            command[0],
            tuple(command),
            os.environ,
            file_actions=redirections,
            setsigmask=(),
            setsigdef=DEFAULTS,
        )
    except OSError as error:
        package = "iproute2" if command[0] == "ss" else "perch"
        fix = "install or build it with run/setup.sh and run/build.sh"
        fix = f"install the package {package}" if IS_INSTALLED else fix
        raise Failure(f"cannot run {command[0]}: {error.strerror}; {fix}") from None


def spawn_daemon(command: Command, log: int) -> int:
    """Start a program that outlives the launcher, and return its id. Raise
    OSError if it cannot be run.

    The process gets its own process group, because the terminal's Ctrl-C is for
    the launcher, which stops everything in order. It stays in this session,
    because Linux shares the CPU evenly between sessions: miners in a session of
    their own would take CPU time from other programs.
    """
    to_log = [(os.POSIX_SPAWN_DUP2, log, descriptor) for descriptor in (1, 2)]
    return os.posix_spawn(
        command[0],
        tuple(command),
        os.environ,
        setpgroup=0,
        file_actions=[*to_log, NO_STDIN],
        setsigmask=(),
        setsigdef=DEFAULTS,
    )


def wait(pid: int) -> int:
    """Wait for a child, and return its exit code as a shell does."""
    code = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    signals.check()
    return code if code >= 0 else 128 - code


def run(command: Command, *redirections: tuple) -> bool:
    """Run a program to its end. Return whether it has succeeded."""
    return wait(spawn(command, *redirections)) == 0


def capture(command: Command, *redirections: tuple) -> tuple[int, str]:
    """Run a program to its end. Return its exit code and standard output."""
    ours, theirs = os.pipe()
    with open(ours, "rb") as pipe:
        try:
            pid = spawn(command, (os.POSIX_SPAWN_DUP2, theirs, 1), *redirections)
        finally:
            os.close(theirs)
        output = pipe.read()
    return wait(pid), os.fsdecode(output)


def json_object(output: str) -> dict:
    """Parse the output of --json. A program that fails may print nothing."""
    try:
        value = json.loads(output)
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}


def ask(command: Command) -> dict:
    """Run a program with --json and without its errors. Return its answer."""
    return json_object(capture([*command, "--json"], NO_STDERR)[1])
