#!/usr/bin/env python3
"""tests/corpus/check.py -- the contract gives the results that were recorded.

tests/corpus/check.py build/release/tests/corpus_replay
"""

import lzma
import subprocess
import sys
from itertools import zip_longest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]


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


def main(program):
    paths = sorted(HERE.glob("[0-9]*/*.xz"), key=lambda path: path.stat().st_size)
    assert paths, "the corpus is missing"
    for path in paths:
        if found := difference(program, lzma.decompress(path.read_bytes()).decode()):
            sys.exit(
                f"{path.relative_to(ROOT)}:{found}\n"
                f"A rule of protocol version {path.parent.name} has changed. "
                "Keep the old behaviour unless rule_active(): see "
                "tests/corpus/README.md"
            )
    print(f"{len(paths)} files give the recorded results")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
