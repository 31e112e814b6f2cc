#!/usr/bin/env python3
"""tests/source/shell.py -- checks the shell scripts with shellcheck."""

# test: ci

import re
import shutil
import subprocess
import sys

from common import repo


def check(root):
    done = subprocess.run(
        ["shellcheck", "-S", "warning", "-f", "gcc", "-x", *repo.scripts(root)],
        cwd=root,
        check=False,
        capture_output=True,
        text=True,
    )
    for path, line, text in re.findall(r"(.*?):(\d+):\d+: (.*)", done.stdout):
        yield path, int(line), text


if __name__ == "__main__":
    if not shutil.which("shellcheck"):
        print("skipped: there is no shellcheck; install Debian's shellcheck")
        sys.exit(77)
    repo.main(check, "shell")
