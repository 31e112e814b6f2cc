"""tests/support/packages.py -- installs the clients in Python and JavaScript as
a user does, each from a copy of its source.

    with packages.python() as installed:
        run(*installed.command("schemas/observers/observer.py"), genesis)
"""

import contextlib
import os
import shutil
import sys
import tempfile
import zlib
from datetime import datetime, timedelta, timezone
from pathlib import Path
from shlex import split

from cluster import BIN, ROOT, SANITIZED, made_once, npm, run, skip

# With these, pip uses the system's packages instead of PyPI. It reads the second
# one inverted.
PIP_OFFLINE = {"PIP_NO_INDEX": "1", "PIP_NO_BUILD_ISOLATION": "0", "PIP_NO_DEPS": "1"}
# With this, a package takes the libperch of the build under test, and compiles nothing.
REUSE_BUILD = {"PERCH_BUILD": str(BIN.resolve().parent)}


class Installed:
    """A project in `folder` that has the package."""

    def __init__(self, folder, program):
        self.folder, self.program = folder, program

    def command(self, path):
        """Copy a script of the repository into the project. Return the command
        that runs it."""
        return [self.program, shutil.copy(ROOT / path, self.folder)]


def copy_package(language, where):
    return shutil.copytree(
        ROOT / "schemas" / language,
        Path(where, language),
        ignore=shutil.ignore_patterns("node_modules", "native", "build", "*.egg-info"),
    )


def succeed(*command, **more):
    code, out, err = run(*command, **more)
    assert code == 0, f"{command} ends with {code}: {out}{err}"
    return out


@contextlib.contextmanager
def project(install, *choices):
    """Yield an empty folder, and the installation that tests with these choices share."""
    with (
        made_once(f"package-{zlib.crc32(repr(choices).encode())}", install) as installation,
        tempfile.TemporaryDirectory(prefix="perch-test-") as folder,
    ):
        yield Path(folder), installation


def copy_source(where, *folders):
    """Copy what packages libperch, and these folders, because pip writes into the
    source. Return the top folder of the copy."""
    top = Path(where, "source")
    ignore = shutil.ignore_patterns("node_modules", "build", "*.egg-info", "__pycache__")
    for folder in "run/cmake", *folders:
        shutil.copytree(ROOT / folder, top / folder, symlinks=True, ignore=ignore)
    for name in "CMakeLists.txt", "LICENSE":
        shutil.copy(ROOT / name, top)
    return top


def make_venv(folder):
    """Return the Python of a new environment, which has the system's pip and msgpack."""
    succeed(sys.executable, *split("-m venv --system-site-packages --without-pip"), folder)
    return folder / "bin/python"


@contextlib.contextmanager
def wheel():
    """Yield the path of a wheel with the libperch of this build."""

    def make(where):
        source, env = copy_source(where, "schemas/python"), os.environ | PIP_OFFLINE | REUSE_BUILD
        succeed(
            sys.executable, *split("-m pip wheel -w"), where, source / "schemas/python", env=env
        )
        shutil.rmtree(source)

    with made_once("wheel", make) as folder:
        yield next(folder.glob("*.whl"))


@contextlib.contextmanager
def python():
    def install(where):
        program = make_venv(where / "venv")
        with wheel() as path:
            succeed(program, "-m", "pip", "install", path, env=os.environ | PIP_OFFLINE)

    with project(install, "python") as (folder, installation):
        yield Installed(folder, installation / "venv/bin/python")


@contextlib.contextmanager
def javascript(*more):
    """more: other packages. In place of what its script `prepare` compiles, the
    package gets the addon of the build that is being tested."""
    if SANITIZED:
        skip("Node.js cannot load a libperch that needs a sanitizer's library")
    addon = BIN.parent / "perch.node"
    if not addon.exists():
        skip(f"there is no {addon}; install Node.js with its headers, and build again")

    def install(where):
        source = copy_package("javascript", where)
        (source / "prepare.mjs").write_text("")
        (source / "native").mkdir()
        shutil.copy(addon, source / "native")
        (where / "project").mkdir()
        npm(where / "project", ["--install-links", *more, source])

    with project(install, "javascript", more) as (folder, installation):
        (folder / "node_modules").symlink_to(installation / "project/node_modules")
        yield Installed(folder, "node")


def time_of(ms):
    """Convert a time of the wire for the Python package."""
    return datetime.fromtimestamp(0, timezone.utc) + timedelta(milliseconds=ms)
