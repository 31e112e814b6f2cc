"""tests/mutants/units.py -- plants the faults of unit_faults.py, and runs their unit tests.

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

from unit_faults import UNIT_FAULTS
from variant import BUILD, ROOT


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
    source = ROOT / path
    words = shlex.split(
        next(
            entry["command"]
            for entry in json.loads((BUILD / "compile_commands.json").read_text(encoding="utf-8"))
            if Path(entry["file"]) == source
        )
    )
    changed = Path(folder, os.path.basename(path))
    changed.write_text(source.read_text(encoding="utf-8").replace(text, change), encoding="utf-8")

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
        if program == "unit_wallet":  # this test starts the program
            link("perch-wallet", old, new, folder)
            return (
                run([BUILD / "tests" / program, *pattern], env={**env, "PERCH_BIN": folder})[0] != 0
            )
        link(program, old, new, folder)
        return run([Path(folder, program), *pattern], env=env)[0] != 0


def occurrences(path, text):
    source = ROOT / path
    return source.read_text(encoding="utf-8").count(text) if source.exists() else 0


def build_and_run_tests(faults):
    """Exit if a test fails without a fault, because it would appear to detect every fault."""
    tests = sorted({tuple(test.split()) for *_, test in faults})
    must([ROOT / "run/build.sh", "release", *{program for program, *_ in tests}])
    for program, *pattern in tests:
        must([BUILD / "tests" / program, *pattern])


def plant_in_units(options):
    """Plant the faults in the files below options.path. Return True if all are detected."""
    chosen = [fault for fault in UNIT_FAULTS if fault[0].startswith(options.path)]
    if not chosen:
        sys.exit(f"unit_faults.py has no fault in {options.path}; try a path such as shared/store")

    current = []
    for fault in chosen:
        path, text, *_ = fault
        if (count := occurrences(path, text)) == 1:
            current.append(fault)
        else:
            print(f"{path}: {text!r}\n    OUTDATED: it occurs {count} times; update unit_faults.py")
    if current:
        build_and_run_tests(current)

    found = 0
    for path, text, change, test in current:
        is_found = fails(path, text, change, test)
        found += is_found
        outcome = f"{test} fails" if is_found else f"NOT FOUND by {test}"
        print(f"{path}: {text!r} -> {change!r}\n    {outcome}")
    print(f"== faults for unit tests: {found} of {len(chosen)} found")
    return found == len(chosen)
