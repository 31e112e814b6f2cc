#!/usr/bin/env python3
"""tests/source/ruff.py -- checks Python with Ruff's formatter and linter."""

# test: ci

import json
import subprocess
from pathlib import Path

from common import linters, repo


def check(root, only=None):
    for command, fix in ("format --check", "format"), ("check", "check --fix"):
        done = subprocess.run(
            [linters.RUFF, *command.split(), "--output-format=json", *(only or ["."])],
            cwd=root,
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode not in (0, 1) and not done.stdout:
            yield ".ruff.toml", 1, f"Ruff failed: {done.stderr}"
            continue

        for found in json.loads(done.stdout):
            path = Path(found["filename"]).relative_to(Path(root).resolve())
            text = f"{found['message']} ({found['code']})"
            if found["fix"]:
                text += f"; run build/lint/bin/ruff {fix}"
            yield str(path), found["location"]["row"], text


if __name__ == "__main__":
    linters.require(linters.has_ruff(), "Ruff")
    repo.main(check, "ruff")
