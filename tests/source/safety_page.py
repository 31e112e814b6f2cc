#!/usr/bin/env python3
"""tests/source/safety_page.py -- checks that the page "Safety checks" has exactly the limits and
the excuses of the simulator. With --write, it updates the page's two tables."""

# test: ci needs=extras

import re
import sys
from collections.abc import Iterator
from pathlib import Path

from common import repo

PAGE = "run/docs/internals/safety-checks.md"


def tables(root: Path) -> dict[str, list[str]]:
    """Return the rows that the page must have below each table header."""

    def read(name: str, pattern: str) -> list[tuple[str, str, str]]:
        text = repo.read(root, f"tests/sim/apron/{name}.def")
        rows = re.findall(pattern, text, re.M)
        if len(rows) != len(re.findall(r"^\s*[A-Z]+\(", text, re.M)):
            sys.exit(f"tests/sim/apron/{name}.def: write each row on one line")
        return rows

    limits = read("limits", r'^LIMIT\((\w+), (\d+), "(.+)"\)$')
    excuses = read("excuses", r'^EXCUSE\((\w+), "([\d, ]+)", "(.+)"\)$')
    return {
        "| requirement | limit |\n|---|---|\n": [
            f"| {text} | {int(ms) / 1000:g} s |" for _, ms, text in limits
        ],
        "| excuse | cause | rules |\n|---|---|---|\n": [
            f"| `{name}` | {text} | {rules} |" for name, rules, text in excuses
        ],
    }


def table_pattern(header: str) -> str:
    return re.escape(header) + r"((?:\|.*\n)*)"


def check(root: Path) -> Iterator[tuple[str, int, str]]:
    page = repo.read(root, PAGE)
    for header, rows in tables(root).items():
        table = re.search(table_pattern(header), page)
        shown = table[1].splitlines() if table else []
        for row in sorted(set(rows) ^ set(shown)):
            side = "page" if row in rows else "simulator"
            yield PAGE, 1, f"the {side} lacks the row {row}; see tests/source/safety_page.py"


def write(root: Path) -> None:
    page = repo.read(root, PAGE)
    for header, rows in tables(root).items():
        if table := re.search(table_pattern(header), page):
            page = page.replace(table[0], header + "\n".join(rows) + "\n")
    Path(root, PAGE).write_text(page, encoding="utf-8")


if __name__ == "__main__":
    if sys.argv[1:] == ["--write"]:
        write(repo.ROOT)
    repo.main(check, "safety_page")
