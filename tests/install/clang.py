#!/usr/bin/env python3
"""tests/install/clang.py -- checks that clang has no warning for the programs.

    clang.py BUILD

clang reads each file with the options of BUILD, and makes no code. So a warning
fails the test only with PERCH_WERROR, as in CI.
"""
import json
import shlex
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import ROOT, needs  # noqa: E402


def warnings(entry):
    words = shlex.split(entry["command"])
    done = subprocess.run(
        ["clang", *words[1:words.index("-o")], "-fsyntax-only",
         "-Wno-enum-float-conversion", entry["file"]],
        cwd=entry["directory"], capture_output=True, text=True, check=False)
    return done.stderr or "clang has failed" if done.returncode else ""


if __name__ == "__main__":
    needs("clang", "run/setup.sh wasm installs it")
    with open(sys.argv[1] + "/compile_commands.json") as file:
        entries = {entry["file"]: entry for entry in json.load(file)
                   if not entry["file"].startswith(ROOT + "/tests/")}
    found = "".join(ThreadPoolExecutor(2).map(warnings, entries.values()))
    print(found or f"{len(entries)} files without an error")
    sys.exit(bool(found) or not entries)
