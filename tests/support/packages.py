"""tests/support/packages.py -- installs the clients in Python and JavaScript as
a user does, each from a copy of its folder alone.

    with packages.python() as installed:
        run(*installed.command("schemas/observers/observer.py"), genesis)
"""

import contextlib
import os
import shutil
import sys
import tempfile
from pathlib import Path
from shlex import split

from cluster import ROOT, npm, run

# With these, pip uses the system's packages instead of PyPI. It reads the second
# one inverted.
PIP_OFFLINE = {"PIP_NO_INDEX": "1", "PIP_NO_BUILD_ISOLATION": "0", "PIP_NO_DEPS": "1"}


class Installed:
    """A project in `folder` that has the package."""

    def __init__(self, folder, program):
        self.folder, self.program = folder, program

    def command(self, path):
        """Copy a script of the repository into the project. Return the command
        that runs it."""
        return [self.program, shutil.copy(ROOT / path, self.folder)]


def copy_package(language, where, root=ROOT):
    return shutil.copytree(
        root / "schemas" / language,
        Path(where, language),
        ignore=shutil.ignore_patterns("node_modules", "build", "*.egg-info"),
    )


def succeed(*command, **more):
    code, out, err = run(*command, **more)
    assert code == 0, f"{command} ends with {code}: {out}{err}"
    return out


@contextlib.contextmanager
def python(root=ROOT):
    with tempfile.TemporaryDirectory(prefix="perch-test-pip-") as where:
        source = copy_package("python", where, root)
        program = Path(where, "venv", "bin", "python")
        succeed(
            sys.executable,
            *split("-m venv --system-site-packages"),
            "--without-pip",
            Path(where, "venv"),
        )
        succeed(program, "-m", "pip", "install", source, env={**os.environ, **PIP_OFFLINE})
        shutil.rmtree(source)
        yield Installed(where, program)


@contextlib.contextmanager
def javascript(*more, root=ROOT):
    """more: other packages, and options of npm. With --install-links, it
    installs what `npm pack` makes. Without, it links to the folder."""
    with tempfile.TemporaryDirectory(prefix="perch-test-npm-") as where:
        project = Path(where, "project")
        project.mkdir()
        npm(project, [*more, copy_package("javascript", where, root)])
        yield Installed(project, "node")
