#!/usr/bin/env python3
"""tests/source/struct_tags.py -- checks that each struct, union and enum tag is unique.

A tag is defined once in shared/, services/ and schemas/. The headers of
the tests define other tags, because one test can include both.
"""

# test: ci

import collections
import re

from common import repo

TAG = re.compile(r"\b(?:struct|union|enum)\s+(\w+)\s*\{")
RULE = re.compile(r"^(\w+) = \[")


def check(root):
    defined = collections.defaultdict(list)
    for path in repo.files(root, ".cddl", under="schemas"):
        for line, row in repo.lines(repo.read(root, path)):
            for tag in RULE.findall(row):
                defined[tag].append((path, line))
    for path in repo.files(root, ".c", ".h"):
        if path.startswith(repo.TESTS) and not path.endswith(".h"):
            continue
        for line, row in repo.lines(repo.code(repo.read(root, path))):
            for tag in TAG.findall(row):
                defined[tag].append((path, line))
    for tag, places in sorted(defined.items()):
        for path, line in places[1:]:
            yield path, line, "{} is also defined in {}:{}: rename one".format(tag, *places[0])


if __name__ == "__main__":
    repo.main(check, "struct_tags")
