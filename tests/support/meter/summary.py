"""tests/support/meter/summary.py -- prints the last lines of run/test.sh.

    summary.py LOGS SECONDS

LOGS has the files LastTest.log of CTest, each after a line "== build NAME".
"""

import re
import sys
from pathlib import Path

SKIP = re.compile(r"^(?:skipped|SKIPPED [^:\n]*(?::\d+)?): (.*)", re.M)
# The lines in which pytest, cmocka and the sanitizers name a place and a cause
CAUSE = re.compile(r"^E  |: in \w+$|ERROR|error:|^\[ +(LINE|FAILED)")


def sections(heading, text):
    """Return (the heading's group, the text below it) for each heading."""
    parts = re.split(heading, text, flags=re.M)
    return zip(parts[1::2], parts[2::2])


def seconds(label, log):
    found = re.findall(rf"^{label} +([\d.]+) s", log, re.M)
    return float(found[-1]) if found else 0


def main(path, took):
    tests = [
        (name if build == "release" else f"{name} ({build})", log)
        for build, logs in sections(r"^== build (\w+)$", Path(path).read_text(errors="replace"))
        for name, log in sections(r"^\d+/\d+ Test: (\S+)$", logs)
    ]

    costs = [
        (seconds("processor time:", log), seconds("Test time =", log), name) for name, log in tests
    ]
    if costs:
        print("== the most costly tests\nprocessor   elapsed")
    for processor, elapsed, name in sorted(costs, reverse=True)[:10]:
        print(f"{processor:7.1f} s {elapsed:7.1f} s  {name}")

    for name, log in sorted(tests):
        for reason in sorted(set(SKIP.findall(log))):
            print(f"skipped: {name}: {reason}")
    for name, log in tests:
        if re.search("^Test Fail", log, re.M):
            causes = [line[:300] for line in log.splitlines() if CAUSE.search(line)]
            print(f"failed: {name}", *causes[:12], sep="\n    ")

    print(
        f"== {took // 60} min {took % 60} s, with the build. {len(tests)} tests used "
        f"{sum(cost[0] for cost in costs):.0f} s of processor time."
    )


main(sys.argv[1], int(sys.argv[2]))
