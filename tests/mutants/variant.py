"""tests/mutants/variant.py -- builds perch-sim with other objects for the controller, and
runs its closed loop.

The commands are those of the release build. A new object comes first on the
linker's line, so that the library's own is left out. The tree is never written.
"""

import re
import shlex
import subprocess
import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / "build/release"
CONTROLLER = ROOT / "services/controller"
PER_CPU_SECOND_MIN = {"--flights": 100, "--missions": 40}  # a slower run hangs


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
    line = re.search(r"^(BROKEN|CRASH|POOR): .*", run.stdout, re.M)
    return Outcome(line[0] if line else "void: too little has flown", actions[1])


@cache
def commands():
    asked = ["ninja", "-C", BUILD, "-t", "commands", "perch-sim"]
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

    def link(self, objects, options=()):
        words = shlex.split(commands()[-1].split("&&")[1])
        program = self.folder / "perch-sim"
        words[words.index("-o") + 1] = program
        subprocess.run([words[0], *objects, *words[1:], *options], cwd=BUILD, check=True)
        return program


def fly_mutant(name, text, flights, kind="--flights"):
    """Run the program with one changed file. None: that is no valid C."""
    strict = ["-Werror=return-type", "-Werror=uninitialized"]
    with tempfile.TemporaryDirectory() as folder:
        builder = Builder(folder)
        target = builder.compile(name, text, ["-O1", "-g0", "-Wno-error", *strict])
        return target and fly(builder.link([target], ["-s"]), flights, kind=kind)
