#!/usr/bin/env python3
"""tests/source/operations.py -- checks that every operation of
the schemas has all its parts.

run/docs/internals/contract.md lists them. The linker names a missing ops/NAME.c,
unit_domain an operation that the naive contract does not have, and unit_codes a
refusal without a test. This check finds the rest.
"""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(
    os.path.abspath(__file__)), "..", "support"))
import repo  # noqa: E402

sys.path.insert(0, os.path.join(repo.ROOT, "schemas"))
sys.dont_write_bytecode = True
import cddl  # noqa: E402

PAGE = "run/docs/internals/contract.md"
# The only use of rule_active: a statement that ends with a return.
GUARD = re.compile(r"(?m)^\tif \(!rule_active\([\w>-]+, RULE_\w+\)\)"
                   r"(\n| \{\n(\t\t.*\n)*?)\t\treturn\b|^bool rule_active")


def check_guards(root):
    for path in repo.files(root, ".c", under="shared/contract"):
        text = repo.read(root, path)
        for use in re.finditer(r"(?m)^.*\brule_active\(", text):
            if not GUARD.match(text, use.start()):
                yield (path, text.count("\n", 0, use.start()) + 1,
                       "write `if (!rule_active(...)) return ...;`: see " + PAGE)


def check(root):
    yield from check_guards(root)
    paths = [os.path.join(root, "schemas", name + ".cddl")
             for name in ("common", "ledger", "terms", "contract",
                          "request", "policy")]
    services = "".join(repo.read(root, path) for path in repo.files(
        root, ".c", under="services"))
    rows = [line for line in repo.read(root, PAGE).split("\n")
            if line.startswith("| `")]
    for rule in cddl.parse(paths).rules.values():
        name = rule.name.removeprefix("op_")
        if not rule.op:
            continue
        place = "schemas/%s.cddl" % rule.schema, rule.place[1]
        if not any("`%s`" % name in row for row in rows):
            yield *place, "%s has no row in %s" % (name, PAGE)
        if rule.roles != ["node"] and "perch_tx_%s(" % name not in services:
            yield *place, (
                "nobody can send %s: add services/wallet/commands/%s.c" % (
                    name, name))


if __name__ == "__main__":
    repo.main(check, "operations")
