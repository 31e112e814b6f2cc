"""tests/mutants/contract.py -- plants random one-line faults in shared/contract, and runs the
contract's tests until one fails.

Most faults fail a fast test, so the tests that have found the most faults per second run first,
and a program is linked only when its turn comes. The long random tests run last, so the output
shows which faults only they find.
"""

import lzma
import os
import random
import shutil
import subprocess
import sys
import tempfile
import time
from argparse import Namespace
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from draw import Fault, draw
from variant import BUILD, ROOT, Builder

LONG_RANDOM_TESTS = {
    "unit_domain": [],
    "unit_pairs": [],
    "perch-sim": ["--engine", "bft", "--hours", "0", "--seed", "101", "--seeds", "12"],
}
# The linker gold takes a quarter of the default linker's time.
LINK_OPTIONS = ["-s", *(["-fuse-ld=gold"] if shutil.which("ld.gold") else [])]
LINK_SECONDS = 0.05


@dataclass
class Test:
    name: str
    target: str
    arguments: list[str] = field(default_factory=list)
    recorded: bytes | None = None  # a file of the corpus: both input and expected output
    seconds: float = 100  # without a fault
    found: Counter[str] = field(default_factory=Counter)  # faults, by file

    def passes(self, program: Path) -> bool:
        """A test that takes four times as long as without the fault counts as failed."""
        limits = ["prlimit", f"--cpu={2 + int(4 * self.seconds)}", "--core=0"]
        run = subprocess.run(
            ["timeout", "-s", "KILL", "300", *limits, program, *self.arguments],
            input=self.recorded or b"",
            cwd=BUILD,
            env={**os.environ, "PERCH_SEED": "1", "TMPDIR": str(program.parent)},
            capture_output=True,
        )
        return run.returncode == 0 and self.recorded in (None, run.stdout)

    def rank(self, file: str) -> tuple[bool, float]:
        is_namesake = self.name == f"unit_{Path(file).stem}"
        chance = 1 + self.found.total() + 30 * (self.found[file] + is_namesake)
        link_seconds = 0 if self.recorded else LINK_SECONDS
        return self.target in LONG_RANDOM_TESTS, (self.seconds + link_seconds) / chance


def prepare_tests() -> list[Test]:
    """Build the tests, and measure their times. Exit if one fails without a fault."""
    units = [f"unit_{path.stem}" for path in sorted(ROOT.glob("tests/unit/**/contract/*.c"))]
    names = dict.fromkeys([*units, "unit_bills", "unit_statements", *LONG_RANDOM_TESTS])
    tests = [Test(name, name, LONG_RANDOM_TESTS.get(name, [])) for name in names]
    for path in sorted(ROOT.glob("tests/corpus/*/*.xz")):
        name = str(path.relative_to(ROOT))
        tests.append(Test(name, "corpus_replay", recorded=lzma.decompress(path.read_bytes())))
    subprocess.run([ROOT / "run/build.sh", "release", "corpus_replay", *names], check=True)

    for test in tests:
        began = time.monotonic()
        if not test.passes(BUILD / ("bin" if test.name == "perch-sim" else "tests") / test.target):
            sys.exit(f"{test.name} fails without a planted fault.")
        test.seconds = time.monotonic() - began
    return tests


def first_failure(fault: Fault, tests: list[Test]) -> str | None:
    """Return the name of the first test that fails, or "". None: the fault does not compile."""
    with tempfile.TemporaryDirectory(prefix="perch-") as folder:
        builder = Builder(folder)
        changed = builder.compile_mutant(fault.file, fault.text())
        if changed is None:
            return None

        programs: dict[str, Path | None] = {}
        for test in sorted(tests, key=lambda test: test.rank(fault.file)):
            if test.target not in programs:
                programs[test.target] = builder.link([changed], LINK_OPTIONS, test.target)
            program = programs[test.target]
            if program and not test.passes(program):
                test.found[fault.file] += 1
                return test.name
        return ""


def plant_in_contract(options: Namespace) -> None:
    """Report each fault. This is a measurement, so a fault that survives is no failure."""
    tests = prepare_tests()
    files = sorted(map(str, ROOT.glob("shared/contract/**/*.c")))
    found = counted = 0
    for fault in draw(random.Random(options.seed), files):
        failed = first_failure(fault, tests)
        if failed is None:
            continue

        counted += 1
        found += bool(failed)
        print(f"{Path(fault.file).relative_to(ROOT)}:{fault.number}: {failed or 'SURVIVES'}")
        print(f"    - {fault.old.strip()}\n    + {fault.new.strip()}")
        if counted == options.count:
            break
    print(f"== faults of seed {options.seed} in the contract: {found} of {counted} found")
