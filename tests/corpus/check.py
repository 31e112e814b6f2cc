#!/usr/bin/env python3
"""tests/corpus/check.py -- the contract gives the results that were recorded.

tests/corpus/check.py build/release/tests/corpus_replay
"""

# test: short seconds=15

import lzma
import re
import subprocess
import sys
from itertools import zip_longest

from record import HERE, ROOT, operations

# The number of files of each released protocol version.
RELEASED = {1: 33, 2: 44, 3: 49, 4: 50}


def difference(program, recorded):
    """Describe the first line that the program prints differently, if any."""
    run = subprocess.run([program], input=recorded, text=True, stdout=subprocess.PIPE)
    if run.stdout == recorded:
        return run.returncode and f" exit code {run.returncode}"
    pairs = zip_longest(recorded.splitlines(), run.stdout.splitlines())
    return next(
        f"{number}:\n  recorded: {old}\n  now:      {new}"
        for number, (old, new) in enumerate(pairs, 1)
        if old != new
    )


def check_version(program, version):
    paths = sorted(HERE.glob(f"{version}/*.xz"), key=lambda path: path.stat().st_size)
    if len(paths) != RELEASED[version]:
        sys.exit(f"tests/corpus/{version} has {len(paths)} files, not {RELEASED[version]}")

    granted = set()
    for path in paths:
        recorded = lzma.decompress(path.read_bytes()).decode()
        if found := difference(program, recorded):
            sys.exit(
                f"{path.relative_to(ROOT)}:{found}\n"
                "A rule of a released protocol version has changed. "
                "Keep the old behaviour unless rule_active(): see "
                "tests/corpus/README.md"
            )
        granted.update(map(int, re.findall(r"\n op (\d+) granted", recorded)))

    for rule in operations():
        if rule.since <= version <= rule.until and rule.op not in granted:
            sys.exit(
                f"Protocol version {version} was released without {rule.name}. "
                f"A new operation needs `;@ since {max(RELEASED) + 1}` in its schema."
            )
    print(f"version {version}: {len(paths)} files give the recorded results")


def main(program):
    for folder in HERE.glob("[0-9]*"):
        if int(folder.name) not in RELEASED:
            sys.exit(f"Add version {folder.name} to RELEASED in tests/corpus/check.py")
    for version in RELEASED:
        check_version(program, version)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
