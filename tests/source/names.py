#!/usr/bin/env python3
"""tests/source/names.py -- checks that a name in C means one thing, and says
which.

A struct tag is defined once in shared/, services/ and schemas/. The headers of
the tests define other tags, because one test can include both.
"""

# test: ci

import collections
import re

from common import repo

TAG = re.compile(r"\b(?:struct|union|enum)\s+(\w+)\s*\{")
RULE = re.compile(r"^(\w+) = \[")
# Words that do not say what a program does, and better ones.
RIDDLES = {
    "told said tell say": "reported, printed, sent or logged",
    "heard hear hears": "received",
    "judge judged": "check or result",
    "stranger strangers": "unknown: a client without an enrolled key",
    "doubt doubts": "the reason itself",
    "remember remembers believe believes": "store, keep or accept",
}
BETTER = {word: better for words, better in RIDDLES.items() for word in words.split()}


def check(root):
    defined = collections.defaultdict(list)
    for path in repo.files(root, ".cddl", under="schemas"):
        for line, row in repo.lines(repo.read(root, path)):
            for tag in RULE.findall(row):
                defined[tag].append((path, line))
    for path in repo.files(root, ".c", ".h"):
        for line, row in repo.lines(repo.code(repo.read(root, path))):
            if not path.startswith(repo.TESTS) or path.endswith(".h"):
                for tag in TAG.findall(row):
                    defined[tag].append((path, line))
            for name in re.findall(r"\w+", row):
                for word in name.lower().split("_"):
                    if word in BETTER:
                        yield path, line, f"{name}: write {BETTER[word]}"
    for tag, places in sorted(defined.items()):
        for path, line in places[1:]:
            yield path, line, "{} is also defined in {}:{}: rename one".format(tag, *places[0])


if __name__ == "__main__":
    repo.main(check, "names")
