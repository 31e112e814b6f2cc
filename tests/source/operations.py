#!/usr/bin/env python3
"""tests/source/operations.py -- checks that every operation of
the schemas has all its parts.

    operations.py [--write]

run/docs/internals/contract.md lists them. The linker names a missing
ops/NAME.c or naive_op_NAME, and unit_codes a refusal without a test. This check
finds the rest. --write generates that page's table of operations, from the
paragraph "Needs:" at the top of each ops/NAME.c.
"""

import re
import sys
from pathlib import Path

from common import repo  # noqa: E402

sys.path.insert(0, str(repo.ROOT / "schemas"))
sys.dont_write_bytecode = True
import cddl  # noqa: E402

PAGE = "run/docs/internals/contract.md"
BEGIN, END = "<!-- begin operations -->", "<!-- end operations -->"
NEEDS = re.compile(r"^ \* Needs: (.*(?:\n \* .*)*)", re.M)
# The only use of rule_active: a statement that ends with a return.
GUARD = re.compile(
    r"(?m)^\tif \(!rule_active\([\w>-]+, RULE_\w+\)\)"
    r"(\n| \{\n(\t\t.*\n)*?)\t\treturn\b|^bool rule_active"
)


def check_guards(root):
    for path in repo.files(root, ".c", under="shared/contract"):
        text = repo.read(root, path)
        for use in re.finditer(r"(?m)^.*\brule_active\(", text):
            if not GUARD.match(text, use.start()):
                yield (
                    path,
                    text.count("\n", 0, use.start()) + 1,
                    "write `if (!rule_active(...)) return ...;`: see " + PAGE,
                )


def operations(root):
    """Return {name: rule of the schemas}."""
    paths = [
        Path(root, "schemas", name + ".cddl")
        for name in ("common", "ledger", "terms", "contract", "request", "policy")
    ]
    return {
        rule.name.removeprefix("op_"): rule for rule in cddl.parse(paths).rules.values() if rule.op
    }


def source_of(name):
    return f"shared/contract/ops/{name}.c"


def needs_of(root, name):
    """Return the paragraph "Needs:" of an operation as one line, or ""."""
    if not Path(root, source_of(name)).exists():
        return ""
    found = NEEDS.search(repo.read(root, source_of(name)))
    return found[1].replace("\n * ", " ").removesuffix(".") if found else ""


def page_with_table(root):
    """Return the text of the page, with its table of operations renewed."""
    head, rest = repo.read(root, PAGE).split(BEGIN)
    tail = rest.split(END)[1]
    rows = ["| operation | needs |", "|---|---|"]
    for name in sorted(operations(root)):
        more = "; see below" if f"**`{name}`**" in tail else ""
        rows.append(f"| `{name}` | {needs_of(root, name)}{more} |")
    return head + "\n".join([BEGIN, "", *rows, "", END]) + tail


def check_needs(root, name, rule):
    needs = needs_of(root, name)
    if not needs:
        yield (
            source_of(name),
            1,
            f'{name} is not documented: end the first comment with a paragraph "Needs: ..."',
        )
    for group in re.findall(r"\((`[\w`, ]+`)\)", needs):
        for word in re.findall(r"\w+", group):
            if word not in [*rule.refusals, "role", "malformed"]:
                yield (source_of(name), 1, f"the schema of {name} has no refusal `{word}`")


def check(root):
    yield from check_guards(root)
    services = "".join(repo.read(root, path) for path in repo.files(root, ".c", under="services"))
    for name, rule in operations(root).items():
        yield from check_needs(root, name, rule)
        if rule.roles != ["node"] and f"perch_tx_{name}(" not in services:
            yield (
                f"schemas/{rule.schema}.cddl",
                rule.place[1],
                f"nobody can send {name}: add services/wallet/commands/{name}.c",
            )
    rows = set(repo.read(root, PAGE).split("\n"))
    for row in sorted(rows ^ set(page_with_table(root).split("\n"))):
        yield PAGE, 1, f"the row {row[:30]} ... is old; run run/check.sh --write"


if __name__ == "__main__":
    if sys.argv[1:] == ["--write"]:
        page = page_with_table(repo.ROOT)
        (repo.ROOT / PAGE).write_text(page, encoding="utf-8")
    repo.main(check, "operations")
