"""tests/bench/results.py -- the raw results of the benchmarks.

Each part of a benchmark writes one file of JSON lines. So several runs can
share a directory, and a part that runs again replaces only its own results.
"""

import argparse
import contextlib
import json
import sys
import tempfile
from pathlib import Path


def positive(text):
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be 1 at least")
    return int(text)


def add_options(parser, rounds=5):
    """Add the options that all tables have."""
    parser.add_argument(
        "--seconds", type=positive, default=3, metavar="N", help="duration of each measurement (3)"
    )
    parser.add_argument(
        "--rounds",
        type=positive,
        default=rounds,
        metavar="N",
        help=f"turns of the things that are compared ({rounds})",
    )
    parser.add_argument(
        "--out",
        metavar="DIR",
        help="directory for the raw results, as JSON lines (a temporary one)",
    )


@contextlib.contextmanager
def directory(options):
    if options.out:
        Path(options.out).mkdir(parents=True, exist_ok=True)
        yield options.out
        return
    with tempfile.TemporaryDirectory(prefix="perch-bench-") as temporary:
        yield temporary


class Writer:
    """Writes each result of a part as a line, with the fields of `common`."""

    def __init__(self, folder, part, common=None):
        self.path = Path(folder, part + ".jsonl")
        self.common = common or {}
        with open(self.path, "w"):
            pass

    def add(self, **result):
        line = json.dumps({**self.common, **result})
        with open(self.path, "a") as file:
            file.write(line + "\n")
        print("bench: " + line, file=sys.stderr, flush=True)


def lines(path):
    """Return the objects of a file of JSON lines; none if it does not exist."""
    if not Path(path).exists():
        return []
    with open(path) as file:
        return [json.loads(line) for line in file]
