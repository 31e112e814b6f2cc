#!/usr/bin/env python3
"""tests/source/texts.py -- checks the first lines of files, and the syntax of
shell scripts.

Every file begins with its purpose. The top folder contains agreed names only.
The changelog begins with the release that is built, and the clients' packages
have its version.
"""

# test: ci

import os
import re
import subprocess
from pathlib import Path

from common import repo

TOP = {"CMakeLists.txt", "README.md", "LICENSE", "services", "shared", "schemas", "tests", "run"}
# How the first line of a file (after #!) must begin, by the end of its name.
FIRST = {
    ".c": "/* ",
    ".h": "/* ",
    ".py": '"""',
    ".sh": "# ",
    ".cddl": "; ",
    ".cmake": "# ",
    "CMakeLists.txt": "# ",
    ".js": "// ",
}


def check(root):
    for name in sorted(os.listdir(root)):
        if name not in TOP and repo.is_source(name):
            yield name, 1, f"only {' '.join(sorted(TOP))} stand at the top"
    for path in repo.files(root):
        for ending, begin in FIRST.items():
            if path.endswith(ending):
                yield from first(root, path, begin)
    cmake = repo.read(root, "CMakeLists.txt")
    built = re.search(r"^project\(.* VERSION (\S+)", cmake, re.M)[1]
    built += "".join(re.findall(r'^set\(PERCH_CANDIDATE "(.*)"', cmake, re.M))
    yield from changelog(root, built)
    yield from packages(root, built)
    yield from scripts(root)


def packages(root, built):
    for path, form in (
        ("schemas/python/setup.cfg", "\nversion = %s\n"),
        ("schemas/javascript/package.json", '"version": "%s"'),
    ):
        if form % built not in repo.read(root, path):
            yield path, 1, f"give this package the release's version, {built}"


def changelog(root, built):
    path = "run/CHANGELOG.md"
    for line, row in repo.lines(repo.read(root, path)):
        if row == "## Unreleased" and built.endswith("-dev"):
            return
        if row.startswith("## ") and row != "## Unreleased":
            if row != "## " + built:
                yield path, line, f"describe what changed in release {built}"
            return


def first(root, path, begin):
    rows = repo.read(root, path).split("\n")
    line = 2 if rows[0].startswith("#!") else 1
    row = rows[line - 1] if len(rows) >= line else ""
    if not row.startswith(begin):
        yield path, line, f"begin with {begin!r} and what this file is for"
    elif path.endswith((".c", ".h", ".py")):
        name = row[len(begin) :].split(" -- ")[0].strip()
        if " -- " not in row or not ("/" + path).endswith("/" + name):
            yield (path, line, f"begin with its own path: {begin}folder/name -- what it is for")


def scripts(root):
    for path in repo.scripts(root):
        shell = "bash" if "bash" in repo.read(root, path).split("\n")[0] else "sh"
        done = subprocess.run(
            [shell, "-n", path], cwd=root, check=False, capture_output=True, text=True
        )
        if done.returncode:
            yield path, 1, done.stderr.strip().split("\n")[0]
        if not os.access(Path(root, path), os.X_OK):
            yield path, 1, "is not executable; chmod +x"


if __name__ == "__main__":
    repo.main(check, "texts")
