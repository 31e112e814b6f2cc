#!/usr/bin/env python3
"""tests/source/prettier.py -- checks the format of JavaScript with Prettier."""

# test: ci

import re
from shlex import split

from common import linters, repo

FIX = "run build/lint/node_modules/.bin/prettier --write on it"


def check(root, only=None):
    done = linters.node(
        root,
        "prettier/bin/prettier.cjs",
        *split("--list-different --cache --cache-location=build/cache/prettier.json"),
        *(only or repo.files(root, ".js", ".mjs", ".cjs", ".ts")),
    )
    for path in done.stdout.splitlines():
        yield path, 1, f"not as Prettier has it; {FIX}"

    errors = re.findall(r"\[error\] (\S+): (.*) \((\d+):\d+\)", done.stderr)
    for path, text, line in errors:
        yield path, int(line), text
    if done.returncode and not done.stdout and not errors:
        yield ".prettierrc.json", 1, f"Prettier failed: {done.stderr}"


if __name__ == "__main__":
    linters.require(linters.has_packages(), "Prettier")
    repo.main(check, "prettier")
