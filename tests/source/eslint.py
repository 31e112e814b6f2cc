#!/usr/bin/env python3
"""tests/source/eslint.py -- checks JavaScript with the recommended rules of ESLint."""

# test: ci

import json
import os
from pathlib import Path
from shlex import split

from common import linters, repo

CONFIG = "tests/lint/eslint.config.mjs"


def check(root, only=None):
    done = linters.node(
        root,
        "eslint/bin/eslint.js",
        f"--config={CONFIG}",
        *split("--format=json --cache --cache-location=build/cache/eslint.json"),
        *(only or repo.files(root, ".js", ".mjs", ".cjs")),
    )
    if not done.stdout:
        yield CONFIG, 1, f"ESLint failed: {done.stderr}"
        return

    for file in json.loads(done.stdout):
        path = os.path.relpath(file["filePath"], Path(root).resolve())
        for found in file["messages"]:
            rule = found["ruleId"] or "ESLint"
            yield path, found.get("line", 1), f"{found['message']} ({rule})"


if __name__ == "__main__":
    linters.require(linters.has_packages(), "ESLint")
    repo.main(check, "eslint")
