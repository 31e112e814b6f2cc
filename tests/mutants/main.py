"""tests/mutants/main.py -- measures how well the simulator and the unit tests detect
planted faults.

lines: the share of the lines of the controller's view and decision that the simulator
executes.
named: the simulator must find each fault of named.py.
missions: the same for the faults that only missions show.
random: how many random one-line faults the controller's unit tests or the closed loop
find. Each fault that compiles counts, also if it has no effect.
units: each fault of unit_faults.py must make its unit test fail.
contract: how many random one-line faults in shared/contract its tests find. This part
runs only if it is named.
"""

import argparse
import json
import os
import random
import re
import subprocess
import sys
import tempfile
from collections import deque
from concurrent.futures import ThreadPoolExecutor

from contract import plant_in_contract
from draw import draw
from units import plant_in_units
from variant import BUILD, CONTROLLER, Builder, fly, fly_mutant, prepare_unit_tests, sources

from named import NAMED, NAMED_IN_MISSIONS

LINES_PERCENT_MIN = 90
FOUND_SHARE_MIN = 28 / 30
NAMED_FLIGHTS_MAX = 60000


def in_order(function, items, jobs):
    """Yield each item and its result, and work on a few items ahead."""
    with ThreadPoolExecutor(jobs) as pool:
        ahead = deque()
        try:
            for item in items:
                ahead.append((item, pool.submit(function, item)))
                if len(ahead) == 2 * jobs:
                    item, future = ahead.popleft()
                    yield item, future.result()
            yield from ((item, future.result()) for item, future in ahead)
        finally:
            pool.shutdown(cancel_futures=True)


def count_lines(options):
    """Return gcov's report about each file."""
    with tempfile.TemporaryDirectory() as folder:
        builder = Builder(folder)
        objects = [
            builder.compile(name, (CONTROLLER / name).read_text(), ["-O0", "-w", "--coverage"])
            for name in sources()
        ]
        fly(builder.link(objects, ["--coverage"]), options.flights)
        gcov = ["gcov", "--json-format", "--stdout"]
        return [json.loads(subprocess.check_output([*gcov, target])) for target in objects]


def measure_lines(options):
    executed = total = 0
    for name, report in zip(sources(), count_lines(options)):
        lines = next(file for file in report["files"] if file["file"].endswith(".c"))["lines"]
        missed = [line["line_number"] for line in lines if line["count"] == 0]
        executed += len(lines) - len(missed)
        total += len(lines)
        if missed:
            print(f"{name}: not executed:", *missed)
    print(f"== lines: {executed} of {total} executed, {100 * executed / total:.1f} %")
    return 100 * executed >= LINES_PERCENT_MIN * total


def fly_original(flights, seed, kind="--flights"):
    """A finding counts only if these seeds pass without the fault."""
    outcome = fly(BUILD / "bin/perch-sim", flights, seed, kind)
    if outcome.finding:
        sys.exit(f"The controller fails without a planted fault: {outcome.finding}")
    return outcome


def plant_named(options, faults=NAMED, kind="--flights"):
    def plant(fault):
        _, name, right, wrong = fault
        text = (CONTROLLER / name).read_text()
        if text.count(right) != 1:
            return None
        return fly_mutant(name, text.replace(right, wrong), NAMED_FLIGHTS_MAX, kind)

    found = 0
    for (title, *_), outcome in in_order(plant, faults, options.jobs):
        finding = outcome.finding if outcome else "DOES NOT FIT any more: mend named.py"
        print(f"{title}\n    {finding or 'NOT FOUND'}")
        if seed := re.search(r"seed (\d+)", finding):
            fly_original(100, int(seed[1]), kind)
        found += bool(outcome and finding)
    print(f"== named faults: {found} of {len(faults)} found")
    return found == len(faults)


def plant_in_missions(options):
    return plant_named(options, NAMED_IN_MISSIONS, "--missions")


def plant_random(options):
    def plant(fault):
        return fly_mutant(fault.file, fault.text(), options.flights, unit_tests=unit_tests)

    unit_tests = None if options.no_units else prepare_unit_tests()
    original = fly_original(options.flights, 1)
    found = counted = without_effect = 0
    faults = draw(random.Random(options.seed), sources())
    for fault, outcome in in_order(plant, faults, options.jobs):
        if outcome is None:
            continue

        counted += 1
        found += bool(outcome.finding)
        without_effect += outcome == original
        survives = "SURVIVES, and changes no action" if outcome == original else "SURVIVES"
        print(f"{fault.file}:{fault.number}: {outcome.finding or survives}")
        print(f"    - {fault.old.strip()}\n    + {fault.new.strip()}")
        if counted == options.count:
            break
    print(
        f"== random faults of seed {options.seed}: {found} of {counted} found;"
        f" {without_effect} of the others have changed no action"
    )
    return found / counted >= FOUND_SHARE_MIN


PARTS = {
    "lines": measure_lines,
    "named": plant_named,
    "missions": plant_in_missions,
    "random": plant_random,
    "units": plant_in_units,
}


def main():
    parser = argparse.ArgumentParser(
        "run/test.sh mutants",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("part", nargs="?", choices=[*PARTS, "contract"])
    parser.add_argument("path", nargs="?", default="", help="for units: only this file or folder")
    parser.add_argument("--flights", type=int, default=3000, help="for each program")
    parser.add_argument("--count", type=int, default=30, help="of random faults")
    parser.add_argument("--seed", type=int, default=random.randrange(10**6), help="of their draw")
    parser.add_argument("--no-units", action="store_true", help="only fly the random faults")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    options = parser.parse_args()
    if options.path and options.part != "units":
        parser.error(f"{options.part} takes no path, but got {options.path}")
    sys.stdout.reconfigure(line_buffering=True)

    if options.part == "contract":
        plant_in_contract(options)
        return
    results = [part(options) for name, part in PARTS.items() if options.part in (None, name)]
    sys.exit(not all(results))


if __name__ == "__main__":
    main()
