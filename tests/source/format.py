#!/usr/bin/env python3
"""tests/source/format.py -- checks the format of C files with clang-format 14."""

# test: ci busy seconds=30

import re
import subprocess
import sys

from common import repo

BATCH = 24


def formatter():
    """Return the name of clang-format 14.0.6, or None if it is not installed.
    Other versions break some lines in other places."""
    for name in ("clang-format-14", "clang-format"):
        try:
            done = subprocess.run(
                [name, "--version"], check=False, capture_output=True, text=True
            ).stdout
        except FileNotFoundError:
            continue
        if " version 14.0.6" in done:
            return name
    return None


def check(root, only=None):
    name = formatter()
    paths = only or list(repo.files(root, ".c", ".h"))
    batches = [paths[i : i + BATCH] for i in range(0, len(paths), BATCH)]
    runs = []
    for batch in batches:
        runs.append(
            subprocess.Popen(
                [name, "--dry-run", "-Werror", *batch], cwd=root, text=True, stderr=subprocess.PIPE
            )
        )
        if len(runs) > 1:
            yield from parse_errors(runs.pop(0))
    for run in runs:
        yield from parse_errors(run)


def parse_errors(run):
    seen = set()
    for row in run.communicate()[1].splitlines():
        match = re.match(r"(.*?):(\d+):\d+: error: ", row)
        if match and match.group(1) not in seen:
            seen.add(match.group(1))
            yield (
                match.group(1),
                int(match.group(2)),
                "not as .clang-format has it; run clang-format -i on it",
            )
    if run.returncode and not seen:
        yield (".clang-format", 1, "clang-format failed; try it by hand")


if __name__ == "__main__":
    if not formatter():
        print("skipped: there is no clang-format 14.0.6; Debian 12 has it")
        sys.exit(77)
    repo.main(check, "format")
