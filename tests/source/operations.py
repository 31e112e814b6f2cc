#!/usr/bin/env python3
"""tests/source/operations.py -- checks that every operation of
the schemas has all its parts.

run/docs/internals/contract.md lists them. The linker names a missing
ops/NAME.c, and unit_codes a refusal without a test. This check
finds the rest. It also compares the manual's diagram of states with the contract.
"""

# test: ci

import re
import sys

from common import repo  # noqa: E402

sys.path.insert(0, str(repo.ROOT / "run/site"))
sys.dont_write_bytecode = True
import pages_operations  # noqa: E402

PAGE = "run/docs/internals/contract.md"
DIAGRAM = "run/docs/pictures/states.svg"
TRANSITIONS = "shared/contract/booking/transitions.c"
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


def check_diagram(root):
    """The diagram has an arrow for each change of state, and no other arrow."""
    rows = re.findall(r"\[RESERVATION_(\w+)\] =\s*(TO[^,]*)", repo.read(repo.ROOT, TRANSITIONS))
    allowed = {
        (old.lower(), new.lower())
        for old, row in rows
        for new in re.findall(r"TO\((\w+)\)", row)
        if new != old
    }
    drawn = set(re.findall(r"<title>(\w+)&#45;&gt;(\w+)<", repo.read(root, DIAGRAM)))
    for old, new in sorted(allowed ^ drawn):
        fix = "add" if (old, new) in allowed else "remove"
        yield DIAGRAM, 1, f"{fix} the arrow {old} -> {new} in states.dot, and draw it again"


def check(root):
    yield from check_guards(root)
    yield from check_diagram(root)
    services = "".join(
        repo.read(root, path)
        for folder in ("services", "shared/plan", "shared/port", "shared/calls")
        for path in repo.files(root, ".c", under=folder)
    )
    for name, rule in pages_operations.operations(root).items():
        for problem in pages_operations.problems(name, rule, root):
            yield f"{pages_operations.SOURCES}/{name}.txt", 1, problem
        if rule.roles != ["node"] and f"perch_tx_{name}(" not in services:
            yield (
                f"schemas/{rule.schema}.cddl",
                rule.place[1],
                f"nobody can send {name}: add services/wallet/commands/{name}.c",
            )


if __name__ == "__main__":
    repo.main(check, "operations")
