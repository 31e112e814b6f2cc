"""tests/mutants/variant.py -- builds perch-sim and the unit tests with other objects for the
controller, and runs them.

The commands are those of the release build. A new object comes first on the
linker's line, so that the library's own is left out. The tree is never written.
"""

import re
import shlex
import subprocess
import tempfile
import time
from dataclasses import dataclass
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / "build/release"
CONTROLLER = ROOT / "shared/port"
PER_CPU_SECOND_MIN = {"--flights": 100, "--missions": 40}  # a slower run hangs
UNIT_TESTS = ROOT / "tests/unit/port"
UNIT_SECONDS_MAX = 60


def sources():
    """Return the files of the view and the decision, relative to CONTROLLER."""
    found = [path for part in ("core", "duty", "view") for path in CONTROLLER.glob(part + "/*.c")]
    return sorted(str(path.relative_to(CONTROLLER)) for path in found) + ["port.c"]


@dataclass
class Outcome:
    finding: str  # "": the simulator has no complaint
    actions: str  # the hash of all orders and transactions


def fly(program, flights, seed=1, kind="--flights"):
    """Run seeds until one breaks a rule."""
    seconds = 5 + flights // PER_CPU_SECOND_MIN[kind]
    limits = ["prlimit", f"--cpu={seconds}", "--core=0"]
    run = subprocess.run(
        [*limits, program, kind, str(flights), "--seed", str(seed), "--jobs", "1"],
        capture_output=True,
        text=True,
        errors="replace",
    )
    actions = re.search(r"^actions: (\w+)", run.stdout, re.M)
    if actions is None:
        raise SystemExit(f"{program} has not run:\n{run.stdout}{run.stderr}")
    if run.returncode == 0:
        return Outcome("", actions[1])
    line = re.search(r"^(BROKEN|CRASH): .*", run.stdout, re.M)
    return Outcome(line[0] if line else "void: too little has flown", actions[1])


@cache
def commands(target="perch-sim"):
    asked = ["ninja", "-C", BUILD, "-t", "commands", target]
    return subprocess.check_output(asked, text=True).splitlines()


class Builder:
    def __init__(self, folder):
        self.folder = Path(folder)

    def compile(self, name, text, options):
        """Return the object of a file with this text; None: the compiler objects."""
        original = (CONTROLLER / name).resolve()
        line = next(c for c in commands() if c.endswith(f" -c {original}"))
        words = shlex.split(line)
        source = self.folder / name.lstrip("./").replace("/", "_")
        source.write_text(text)
        target = source.with_suffix(".o")
        command = words[: words.index("-MD")] + ["-iquote", original.parent, *options]
        run = subprocess.run([*command, "-o", target, "-c", source], cwd=BUILD, capture_output=True)
        return target if run.returncode == 0 else None

    def link(self, objects, options=(), target="perch-sim"):
        """Return the program; None: it has a function of its own for one of these."""
        words = shlex.split(commands(target)[-1].split("&&")[1])
        program = self.folder / target
        words[words.index("-o") + 1] = program
        command = [words[0], *objects, *words[1:], *options]
        run = subprocess.run(command, cwd=BUILD, capture_output=True, text=True)
        if "multiple definition" in run.stderr:
            return None
        if run.returncode != 0:
            raise SystemExit(run.stderr)
        return program

    def compile_mutant(self, name, text):
        strict = ["-Werror=return-type", "-Werror=uninitialized"]
        return self.compile(name, text, ["-O1", "-g0", "-Wno-error", *strict])


def functions_of(path):
    table = subprocess.check_output(["nm", "--defined-only", "-gP", path], text=True)
    return {line.split()[0] for line in table.splitlines() if line.split()[1] == "T"}


def passes(program):
    """Run a unit test, and the parts of it that run apart."""
    source = (UNIT_TESTS / f"{program.name.removeprefix('unit_')}.c").read_text()
    parts = [[], *([part] for part in re.findall(r"^TEST_APART\((\w+)", source, re.M))]
    limits = ["timeout", "-s", "KILL", str(UNIT_SECONDS_MAX), "prlimit", "--core=0"]
    return all(
        subprocess.run([*limits, program, *part], cwd=BUILD, capture_output=True).returncode == 0
        for part in parts
    )


def prepare_unit_tests():
    """Build the controller's unit tests. Return their names and functions, the fastest first."""
    names = [f"unit_{path.stem}" for path in sorted(UNIT_TESTS.glob("*.c"))]
    subprocess.run([ROOT / "run/build.sh", "release", *names], check=True)

    seconds = {}
    for name in names:
        began = time.monotonic()
        if not passes(BUILD / "tests" / name):
            raise SystemExit(f"{name} fails without a planted fault.")
        seconds[name] = time.monotonic() - began
    return {name: functions_of(BUILD / "tests" / name) for name in sorted(names, key=seconds.get)}


def fly_mutant(name, text, flights, kind="--flights", unit_tests=None):
    """Run the unit tests that link this file, and then the simulator, until one fails.

    None: the text is no valid C.
    """
    with tempfile.TemporaryDirectory() as folder:
        builder = Builder(folder)
        target = builder.compile_mutant(name, text)
        if target is None:
            return None

        changed = functions_of(target)
        for test, functions in (unit_tests or {}).items():
            program = builder.link([target], ["-s"], test) if changed & functions else None
            if program and not passes(program):
                return Outcome(f"{test} fails", "")
        return fly(builder.link([target], ["-s"]), flights, kind=kind)
