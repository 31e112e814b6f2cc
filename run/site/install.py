"""run/site/install.py -- copies the manual for `cmake --install`, and prints the
path of each copy.

    install.py FOLDER

Files keep their paths of the source tree, so that links, error messages and the
examples find them. The copy has every file that a link leads to.
"""

import os
import shutil
import sys
from pathlib import Path

import sources
from page import ROOT

# The manual, the examples with the client packages, and the attacker of the lesson.
WHOLE = (
    "run/docs/**/*",
    "run/conf/**/*",
    "schemas/**/*",
    "run/compare/byzantine.py",
    *(f"tests/support/{name}.py" for name in ("pyclient", "keys", "messages")),
)
LEFT_BY_TOOLS = ".*", "__pycache__", "node_modules", "build", "dist", "*.egg-info", "*.key", "*.pem"


def is_source(file: Path) -> bool:
    """The copy is public, so it leaves out each file that is more private than the README."""
    parts = file.relative_to(ROOT).parts
    public = (ROOT / "README.md").stat().st_mode & 0o044
    return (
        file.is_file()
        and file.stat().st_mode & public == public
        and not any(Path(part).match(left) for part in parts for left in LEFT_BY_TOOLS)
    )


def main(folder: Path) -> None:
    os.umask(0o022)
    whole = [file for pattern in WHOLE for file in ROOT.glob(pattern) if is_source(file)]
    for file in sources.reachable(whole):
        place = file.relative_to(ROOT) / "CONTENTS" if file.is_dir() else file.relative_to(ROOT)
        copy = folder / place
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.is_dir():
            copy.write_text(sources.listing(file), encoding="utf-8")
        else:
            shutil.copyfile(file, copy)
            copy.chmod(0o755 if os.access(file, os.X_OK) else 0o644)
        print(place)


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])) if len(sys.argv) == 2 else __doc__)
