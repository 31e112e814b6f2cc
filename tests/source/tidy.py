#!/usr/bin/env python3
"""tests/source/tidy.py -- analyses the C code of the programs with clang-tidy 22.

    run/check.sh tidy                   the files that differ from git's HEAD, and
                                        the files beside a header that differs
    PERCH_TIDY=all run/check.sh tidy    all files, as ctest does: two minutes of CPU

.clang-tidy has the checks, and says what to do with a false finding. A warning of
the compiler clang is a finding, too.
"""

# test: all busy seconds=180 guards=services,shared,.clang-tidy

import json
import os
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from common import repo

# Other versions have other findings.
PROGRAM = "clang-tidy-22"
# The tests compile some files of the programs again, with options of gcc.
OPTIONS = "--quiet", "--extra-arg=-Wno-unknown-warning-option"
BATCH = 16
FINDING = re.compile(r"^(\S.*?):(\d+):\d+: (?:error|warning): (.*)", re.M)


def compiled_files(root, build):
    """Return the C files that the build compiles, without those of the tests, but with
    those of the simulator."""
    entries = json.loads((build / "compile_commands.json").read_text())
    files = {Path(entry["file"]) for entry in entries}
    return sorted(
        file
        for file in files
        if root / "tests" not in file.parents or root / "tests/sim" in file.parents
    )


def only_changed(root, files):
    """Return the files that differ from HEAD, or lie beside a header that does.
    Without git, return all."""
    if not (root / ".git").exists() or not shutil.which("git"):
        return files
    names = []
    for command in ("diff --name-only HEAD", "ls-files --others --exclude-standard"):
        names += subprocess.check_output(
            ["git", *command.split()], cwd=root, text=True
        ).splitlines()

    changed = {root / name for name in names}
    folders = {path.parent for path in changed if path.suffix == ".h"}
    return [file for file in files if file in changed or file.parent in folders]


def analyse(root, build, files):
    """Return the findings of one run of clang-tidy."""
    done = subprocess.run(
        [PROGRAM, *OPTIONS, f"--config-file={root / '.clang-tidy'}", "-p", build, *files],
        capture_output=True,
        text=True,
        check=False,
    )
    findings = [
        (os.path.relpath(build / path, root), int(line), text.replace(",-warnings-as-errors", ""))
        for path, line, text in FINDING.findall(done.stdout)
    ]
    if done.returncode and not findings:
        return [(".clang-tidy", 1, f"{PROGRAM} has failed: {done.stdout}{done.stderr}")]
    return findings


def check(root, build, files):
    batches = [files[i : i + BATCH] for i in range(0, len(files), BATCH)]
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        results = pool.map(lambda batch: analyse(root, build, batch), batches)
        return sorted({finding for findings in results for finding in findings})


def main():
    if not shutil.which(PROGRAM):
        print(f"skipped: there is no {PROGRAM}; run/setup.sh tidy installs it")
        sys.exit(77)
    root = repo.ROOT
    build = root / os.environ.get("PERCH_BUILD", "build/release")
    files = compiled_files(root, build)
    if os.environ.get("PERCH_TIDY") != "all":
        files = only_changed(root, files)
    repo.main(lambda _: check(root, build, files), f"tidy, {len(files)} files")


if __name__ == "__main__":
    main()
