"""tests/source/common/mutation.py -- runs a unit test with one line of C changed.

The changed file is compiled and linked in a temporary directory, so the source
and the release build stay as they are.
"""

import json
import os
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

from common import repo

BUILD = repo.ROOT / "build/release"


def run(command, **options):
    done = subprocess.run(
        command, cwd=BUILD, capture_output=True, text=True, errors="replace", check=False, **options
    )
    return done.returncode, done.stdout + done.stderr


def must(command):
    code, output = run(command)
    if code:
        sys.exit(f"failed: {shlex.join(map(str, command))}\n{output}")
    return output


def compile_changed(path, text, change, folder):
    """Compile a changed copy of a file. Return the build's object file, and
    the new one."""
    source = repo.ROOT / path
    words = shlex.split(
        next(
            entry["command"]
            for entry in json.loads((BUILD / "compile_commands.json").read_text(encoding="utf-8"))
            if Path(entry["file"]) == source
        )
    )
    changed = Path(folder, os.path.basename(path))
    changed.write_text(repo.read(repo.ROOT, path).replace(text, change), encoding="utf-8")

    at = words.index("-o")
    new = Path(folder, "changed.o")
    must(words[:at] + ["-w", "-iquote", os.path.dirname(source), "-o", new, "-c", changed])
    return words[at + 1], new


def link(target, old, new, folder):
    """Link a program with the object `new` instead of `old`, into a folder."""
    line = must(["ninja", "-t", "commands", target]).strip().split("\n")[-1]
    words = [word for word in shlex.split(line) if word not in (":", "&&")]
    if old in words:
        words[words.index(old)] = new
    else:  # a library has the old one, and the linker takes the first
        words.insert(words.index("-o"), new)
    words[words.index("-o") + 1] = Path(folder, target)
    must(words)


def fails(path, text, change, test):
    """Return True if the test fails when `text` is replaced by `change`."""
    program, *pattern = test.split()
    with tempfile.TemporaryDirectory(prefix="perch-") as folder:
        old, new = compile_changed(path, text, change, folder)
        # A test that aborts leaves its files, so they go into this folder.
        env = {**os.environ, "TMPDIR": folder}
        if "/wallet/" in path:  # its test starts the program
            link("perch-wallet", old, new, folder)
            return (
                run([BUILD / "tests" / program, *pattern], env={**env, "PERCH_BIN": folder})[0] != 0
            )
        link(program, old, new, folder)
        return run([Path(folder, program), *pattern], env=env)[0] != 0


def main(changes):
    """Try each (file, text, its replacement, test); exit code 1 if a test
    misses its change. A test is a program, and perhaps a pattern for the names
    of its tests: "unit_io a_node*"."""
    if (BUILD / "QUICK").exists():
        sys.exit("a quick build has no object for each file; run run/build.sh first")
    tests = sorted({tuple(change[3].split()) for change in changes})
    must(["ninja", *{test[0] for test in tests}])
    # A test that always fails would seem to find every change.
    for program, *pattern in tests:
        must([BUILD / "tests" / program, *pattern])

    missed = 0
    for path, text, change, test in changes:
        found = fails(path, text, change, test)
        missed += not found
        print(
            "{}: {!r} -> {!r}: {} {}".format(
                path,
                text,
                change,
                test,
                "fails, as it must" if found else "PASSES: this line needs a test",
            ),
            flush=True,
        )
    print(f"{len(changes) - missed} of {len(changes)} found")
    sys.exit(1 if missed else 0)
