#!/usr/bin/env python3
"""tests/source/workflows.py -- checks GitHub's workflows with actionlint."""

# test: ci

import glob
import re
import shutil
import subprocess
import sys

from common import repo

FOLDER = ".github/workflows"


def check(root):
    paths = glob.glob(FOLDER + "/*.yml", root_dir=root)
    done = subprocess.run(
        ["actionlint", "-oneline", "-no-color", *paths],
        cwd=root,
        check=False,
        capture_output=True,
        text=True,
    )
    found = re.findall(r"(.*?):(\d+):\d+: (.*)", done.stdout)
    for path, line, text in found:
        yield path, int(line), text
    if done.returncode and not found:
        yield FOLDER, 1, "actionlint failed: " + done.stderr.strip()


if __name__ == "__main__":
    if not shutil.which("actionlint"):
        print("skipped: there is no actionlint; conda-forge has it")
        sys.exit(77)
    repo.main(check, "workflows")
