"""run/cluster/console.py -- the launcher's output, and its errors."""

import contextlib
import os

from installation import LAUNCHER

quiet = False  # --json: standard output has no lines for people


class Failure(Exception):
    """The command has failed. The text gives the cause and the fix."""

    code = 1


class UsageError(Failure):
    """The command line is wrong."""

    code = 2

    def __init__(self, text: str) -> None:
        super().__init__(f"{text}; see {LAUNCHER} --help")


def show(text: str, descriptor: int = 1) -> None:
    """Print a line at once. A closed terminal is no error: the launcher must
    still stop its processes then."""
    data = os.fsencode(text + "\n")
    with contextlib.suppress(OSError):
        while data:
            data = data[os.write(descriptor, data) :]


def say(text: str) -> None:
    """Print a line for people."""
    if not quiet:
        show(text)


def warn(text: str) -> None:
    """Print a line to standard error."""
    show(text, 2)


def complain(text: str) -> None:
    """Print an error of the launcher itself."""
    warn(f"{LAUNCHER}: {text}")
