"""tests/bench/results.py -- the raw results of the benchmarks.

Each part of a benchmark writes one file of JSON lines. So several runs can
share a directory, and a part that runs again replaces only its own results.
"""

import argparse
import collections
import contextlib
import json
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BEGUN = time.monotonic()


def positive(text):
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be 1 at least")
    return int(text)


def add_options(parser):
    """Add the options that all tables have."""
    parser.add_argument(
        "--seconds",
        type=positive,
        default=3,
        metavar="N",
        help="duration of each measurement in seconds (default: 3)",
    )
    parser.add_argument(
        "--rounds",
        type=positive,
        default=5,
        metavar="N",
        help="number of rounds, in which the compared systems take turns (default: 5)",
    )
    add_out_option(parser)


def add_out_option(parser):
    parser.add_argument(
        "--out",
        metavar="DIR",
        help="directory for the raw results, as JSON lines (default: a new directory in "
        "build/results)",
    )


def progress(text):
    minutes, seconds = divmod(int(time.monotonic() - BEGUN), 60)
    print(f"bench: {minutes:2}:{seconds:02}  {text}", file=sys.stderr, flush=True)


@contextlib.contextmanager
def directory(out=None):
    """Yield the directory for the results. Print its name at the end, also of a
    run that has failed."""
    path = Path(out or ROOT / "build/results" / time.strftime("%Y-%m-%d-%H%M%S")).resolve()
    try:
        yield path
    finally:
        if path.exists():
            progress(f"the results are in {path}")


def append(path, line):
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path, "a") as file:
        print(line, file=file)


class Writer:
    """Writes each result of a part as a line, with the fields of `common`."""

    def __init__(self, folder, part, common=None):
        self.path = Path(folder, part + ".jsonl")
        self.common = common or {}
        self.rounds = collections.Counter()
        self.path.unlink(missing_ok=True)
        progress(f"measuring {part}")

    def add(self, **result):
        append(self.path, json.dumps({**self.common, **result}))
        name = result["name"]
        self.rounds[name] += 1
        progress(f"  {name}: round {self.rounds[name]} is done")


def tabulate(output, path):
    """Print a benchmark's output as it comes. Print each line of JSON as a row of
    a table, and keep it in the file `path`."""
    heading = None
    for line in map(str.rstrip, output):
        if not line.startswith("{"):
            print(line, flush=True)
            continue
        append(path, line)
        row = json.loads(line)
        nested = {name: row.pop(name) for name in list(row) if isinstance(row[name], dict)}
        forms = ["<18" if isinstance(row[name], str) else f">{max(7, len(name))}" for name in row]
        if heading != list(row):
            heading = list(row)
            print("\n" + "  ".join(map(format, heading, forms)))
        print("  ".join(map(format, map(str, row.values()), forms)), flush=True)
        for name, value in nested.items():
            print(f"    {name}: {in_words(value)}", flush=True)


def in_words(fields):
    return ", ".join(
        f"{name} ({in_words(value)})" if isinstance(value, dict) else f"{name} = {value}"
        for name, value in fields.items()
    )


def lines(path):
    """Return the objects of a file of JSON lines; none if it does not exist."""
    if not Path(path).exists():
        return []
    with open(path) as file:
        return [json.loads(line) for line in file]
