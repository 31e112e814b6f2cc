#!/usr/bin/env python3
"""run/site/reference.py -- generates the reference pages that the repository keeps.

    reference.py [NAME...]            check that the pages are current
    reference.py --write [NAME...]    write them

Each module pages_NAME.py has a function pages(), which returns
{path from the root: text}. Without a NAME, all modules run.
"""

import argparse
import importlib
import sys
from pathlib import Path

sys.dont_write_bytecode = True
from page import ROOT, Unavailable  # noqa: E402

NAMES = sorted(p.stem.removeprefix("pages_") for p in Path(__file__).parent.glob("pages_*.py"))
SKIPPED = 77  # the exit code of a skipped test


def outdated(name):
    """Yield (path, right text) of each page of a generator that differs."""
    for path, text in importlib.import_module("pages_" + name).pages().items():
        file = ROOT / path
        if not file.exists() or file.read_text(encoding="utf-8") != text:
            yield path, text


def main():
    parser = argparse.ArgumentParser(description="Check or write the generated reference.")
    parser.add_argument("--write", action="store_true")
    parser.add_argument("names", nargs="*", metavar="NAME", help=", ".join(NAMES))
    options = parser.parse_args()
    if set(options.names) - set(NAMES):
        parser.error("the generators are " + ", ".join(NAMES))

    pages, is_complete = {}, True
    for name in options.names or NAMES:
        try:
            pages.update(outdated(name))
        except Unavailable as reason:
            print(f"skipped: the reference of {name}: {reason}")
            is_complete = False

    for path, text in pages.items():
        if options.write:
            (ROOT / path).parent.mkdir(parents=True, exist_ok=True)
            (ROOT / path).write_text(text, encoding="utf-8")
        else:
            print(f"{path}:1: differs from its source; run/check.sh --write renews it")
    if pages and not options.write:
        return 1
    print("reference: current")
    return 0 if is_complete else SKIPPED


if __name__ == "__main__":
    sys.exit(main())
