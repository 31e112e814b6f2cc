"""tests/source/common/linters.py -- finds the linters that `run/setup.sh lint`
installs into build/lint.

A check is skipped if its linter is missing, or is not the pinned version. With
PERCH_LINT=required, as in CI, the check fails instead.
"""

import filecmp
import os
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PINNED = ROOT / "tests/lint"
INSTALLED = ROOT / "build/lint"
RUFF = INSTALLED / "bin/ruff"
PACKAGES = INSTALLED / "node_modules"


def has_ruff():
    if not RUFF.exists():
        return False
    version = subprocess.check_output([RUFF, "--version"], text=True).split()[1]
    return f"ruff=={version}" in (PINNED / "requirements.txt").read_text().split()


def has_packages():
    """True if the tools for JavaScript can run."""
    lock = INSTALLED / "package-lock.json"
    return bool(
        shutil.which("node")
        and lock.exists()
        and filecmp.cmp(lock, PINNED / lock.name, shallow=False)
    )


def require(is_installed, name):
    """End the check unless its linter is installed."""
    if is_installed:
        return
    reason = f"build/lint lacks the pinned {name}; run/setup.sh lint installs it"
    if os.environ.get("PERCH_LINT") == "required":
        sys.exit(f"failed: {reason}")
    print(f"skipped: {reason}")
    sys.exit(77)


def node(root, script, *arguments):
    """Run a script of the installed packages in the folder root."""
    return subprocess.run(
        ["node", PACKAGES / script, *arguments],
        cwd=root,
        check=False,
        capture_output=True,
        text=True,
        env={**os.environ, "NO_COLOR": "1"},
    )
