"""tests/bench/named.py -- the benchmarks that `run/bench.sh NAME` selects."""

import collections
import os
import signal
import subprocess
import sys
from pathlib import Path

import machine
import results
from cluster import DOUBLES, ROOT

# `command` begins with a script of this folder, or with a program.
Benchmark = collections.namedtuple("Benchmark", "arguments text command")

BENCHMARKS = {
    "sweep": Benchmark(
        "[PATTERN...] [OPTION...]", "cost of each call on a small and a big ledger", ["sweep.py"]
    ),
    "country": Benchmark(
        "[PART...] [OPTION...]", "10,000 ports with 2 million reservations", ["country.py"]
    ),
    "release": Benchmark(
        "DIR [OPTION...]", "compare flights and ports with another release", ["release.py"]
    ),
    "fill": Benchmark(
        "DIR [OPTION...]", "generate a country-sized ledger for experiments", ["fill.py"]
    ),
    "desk": Benchmark("", "time to open the booking desk, and to book", ["desk_times.py"]),
    "board": Benchmark("", "time to open a board with 1,000 flights", ["open_board.py"]),
    "phone": Benchmark(
        "[SECONDS [DIR...]]", "data volume of the pilot's view and the board", ["phone.py"]
    ),
    "contract": Benchmark(
        "[LIVE [BLOCKS]]", "CPU time to execute a block in the contract", ["perch-bench-contract"]
    ),
}
# These benchmarks explain their options and keep their results themselves.
WITH_HELP = {"country", "fill", "release", "sweep"}


def help_text():
    return "other benchmarks (run/bench.sh NAME [ARGUMENT...]):\n" + (
        "\n".join(
            f"  {name + ' ' + row.arguments:<32} {row.text}" for name, row in BENCHMARKS.items()
        )
    )


def builds(name):
    """Return the commands that build what a benchmark needs beside the usual
    programs."""
    if name in ("board", "desk", "phone"):
        return [["run/setup.sh", "browser"], ["run/verifier.sh"]]
    return []


def run(name, arguments):
    """Run a benchmark, and end with its exit code."""
    first, *words = BENCHMARKS[name].command
    folder = DOUBLES if first.startswith("perch-") else ROOT / "tests/bench"
    program = Path(folder, first)
    if not os.access(program, os.X_OK):
        sys.exit(f"run/bench.sh: {program} does not exist; build it, or unset PERCH_BIN")
    command = [*machine.as_root() * (name == "phone"), program, *words, *arguments]
    if name in WITH_HELP:
        os.execv(program, command)

    results.progress(f"measuring {name}: {BENCHMARKS[name].text}")
    os.environ["PYTHONUNBUFFERED"] = "1"
    with (
        results.directory() as directory,
        subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process,
    ):
        signal.signal(signal.SIGINT, signal.SIG_IGN)  # the terminal sends it to both processes
        for number in signal.SIGTERM, signal.SIGHUP:
            signal.signal(number, lambda number, _: process.send_signal(number))
        results.tabulate(process.stdout, directory / f"{name}.jsonl")
    sys.exit(process.returncode if process.returncode >= 0 else 128 - process.returncode)
