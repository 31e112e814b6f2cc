"""run/cluster/installation.py -- the launcher's name and the places of Perch's
files, which differ between a source tree and an installation.

run/cmake/launcher.cmake puts cluster.sh and this folder into libexec/perch, beside
the programs that only a demo needs, and links to the folders `bin` and `doc`.
"""

import os
import shlex
import shutil
from pathlib import Path

HOME = Path(__file__).resolve().parents[1]
SCRIPT = HOME / "cluster.sh"
IS_INSTALLED = (HOME / "bin").is_symlink()
# The top of the source tree. The installed manual and examples have the same paths.
ROOT = (HOME / "doc").resolve() if IS_INSTALLED else HOME.parent
OWN_BIN = (HOME / "bin").resolve() if IS_INSTALLED else ROOT / "build/release/bin"
BIN = Path(os.environ.get("PERCH_BIN") or OWN_BIN).absolute()
HELPERS = HOME if IS_INSTALLED else BIN
MAY_BUILD = not IS_INSTALLED and not os.environ.get("PERCH_BIN")
VERIFIER = BIN.resolve().parent / "share/perch/verifier.wasm"
CHECKER = VERIFIER.with_name("check.html")


def state_folder() -> Path:
    """Return the folder for the default cluster, and for the link to the demo.
    The XDG specification ignores a relative path."""
    if not IS_INSTALLED:
        return ROOT / "build"
    base = Path(os.environ.get("XDG_STATE_HOME", ""))
    return (base if base.is_absolute() else Path(os.path.expanduser("~/.local/state"))) / "perch"


def shown(path: Path) -> str:
    """Return a path for a shell. In a source tree, people work at its top."""
    return shlex.quote(str(path) if IS_INSTALLED else str(path).removeprefix(f"{ROOT}/"))


def typed(program: Path) -> str:
    """Return a program as people type it: by its name if the PATH has it."""
    found = shutil.which(program.name)
    return program.name if found and Path(found).resolve() == program.resolve() else shown(program)


def how_to_install(package: str, group: str) -> str:
    """Return the fix for a missing Debian package, which is in this group of
    run/setup.sh."""
    return f"install the package {package}" if IS_INSTALLED else f"run/setup.sh {group} installs it"


LAUNCHER = typed(OWN_BIN / "perch-cluster") if IS_INSTALLED else shown(SCRIPT)
