"""tests/source/common/repo.py -- functions for the checks of tests/source.

A check is a module with check(root), a generator of findings. A finding is
(path, line, text). Its text says what is wrong, and the fix.
"""

import fnmatch
import functools
import os
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PURE = ["po", "base", "wire", "crypto", "ledger", "contract", "consensus", "replica"]
# Folders whose C files test or measure Perch, and are no part of it. The
# simulator is not among them: a run must depend on its seed alone, so its code
# follows the rules of the programs.
TESTS = (
    *(f"tests/{name}/" for name in os.listdir(ROOT / "tests") if name != "sim"),
    "run/compare/",
)


@functools.lru_cache(None)
def is_source(name):
    """False if git ignores the name, or it begins with a dot."""
    return not any(fnmatch.fnmatch(name, row.rstrip("/")) for row in [".*", *IGNORED])


def files(root, *endings, under=""):
    """Yield the paths of all source files below root, sorted."""
    for folder, folders, names in os.walk(Path(root, under)):
        folders[:] = sorted(filter(is_source, folders))
        relative = Path(folder).relative_to(root)
        for name in sorted(names):
            if name.endswith(endings or "") and is_source(name):
                yield str(relative / name)


def scripts(root):
    """Return the paths of all shell scripts."""
    has_ci = Path(root, ".ci", "run").exists()
    return [*files(root, ".sh"), *([".ci/run"] if has_ci else [])]


def read(root, path):
    return Path(root, path).read_text(encoding="utf-8")


IGNORED = read(ROOT, ".gitignore").splitlines()


@functools.lru_cache(None)
def code(text):
    """Return C code without comments, strings and characters. Line numbers
    stay the same."""

    def blank(match):
        word = match.group(0)
        lines = "\n" * word.count("\n")
        return '""' + lines if word[0] in "\"'" else " " + lines

    return re.sub(
        r'/\*.*?\*/|//[^\n]*|"(?:\\.|[^"\\\n])*"'
        r"|'(?:\\.|[^'\\\n])+'",
        blank,
        text,
        flags=re.S,
    )


def lines(text):
    return enumerate(text.split("\n"), 1)


def main(check, name):
    """Print the findings; exit code 1 when there are any."""
    count = 0
    for path, line, text in check(ROOT):
        print(f"{path}:{line}: {text}")
        count += 1
    print("{}: {}".format(name, f"{count} to fix" if count else "good"))
    sys.exit(1 if count else 0)
