"""tests/proof/prove.py -- proves the claims of interlock.c with CBMC, for `run/test.sh proof`.

The bounds: 2 pads, and so 4 open orders; names of one byte. Each step must be proved, and each
planted fault must break the claim that is named for it. So a proof that assumes too much fails.
"""

import os
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SOURCE = ROOT / "shared/port/core/interlock.c"
PADS = 2
STEPS = "order remove restart add_pad regroup aborted time start".split()

# The step that must fail, a part of its claim, the real code, and the fault in its place.
FAULTS = [
    ("order", "beside another", "!= 0 &&\n\t\t\t(group == NULL ||", "!= 0 && (group != NULL &&"),
    ("order", "fresh measurement", "now - state->measured <= INTERLOCK_FRESH_MS &&", ""),
    ("measured", "by both times", "proved < state->measured", "proved > state->measured"),
    ("measured", "by both times", "if (!order->was_ready)", "if (false)"),
    ("aborted", "just measured", "now >= order->gone_around &&", ""),
    ("restart", "a restart keeps", "order->is_called_off = false;", ""),
]


def check(step, source, pads, orders):
    """Return CBMC's exit code and output. It stops at the first claim that fails."""
    unpacked = ROOT / "build/cbmc/cbmc"
    folders = ["shared/port/core", "shared", "shared/client/include"]
    command = [unpacked if unpacked.exists() else "cbmc", "tests/proof/interlock.c"]
    command += [f"-I{folder}" for folder in [*folders, "build/release/gen"]]
    command += ["-D_GNU_SOURCE", f"-DPROOF_PADS={pads}", f'-DPROOF_INTERLOCK="{source}"']
    command += [
        f"-DPROOF_ORDERS={orders}",
        "--function",
        f"prove_{step}",
        "--unwind",
        str(2 * pads + 2),
    ]
    command += [
        "--no-standard-checks",
        "--unwinding-assertions",
        "--bounds-check",
        "--stop-on-fail",
    ]
    command += ["--drop-unused-functions", "--slice-formula", "--no-array-field-sensitivity"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    return done.returncode, done.stdout + done.stderr


def cause_of(output):
    """Return the claim that has failed, or else the last lines of an error."""
    _, found, rest = output.partition("Violated property:")
    lines = rest.strip().splitlines()[:2] if found else output.splitlines()[-10:]
    return "\n  ".join(line.strip() for line in lines)


def report(is_good, text):
    print(text, flush=True)
    return is_good


def prove(step, orders=None):
    """Only the step `measured` needs a number of open orders. The others try all."""
    code, output = check(step, SOURCE, PADS, orders or 0)
    if orders is not None:
        step += f", open orders: {orders}"
    if code == 0 and "VERIFICATION SUCCESSFUL" in output:
        return report(True, f"proved: {step}")
    return report(False, f"NOT PROVED: {step}\n  {cause_of(output)}")


def plant(step, claim, real, fault):
    text = SOURCE.read_text()
    name = " ".join(real.split())
    if text.count(real) != 1:
        return report(False, f"NOT PLANTED: interlock.c must have `{name}` once; correct FAULTS")

    with tempfile.NamedTemporaryFile("w", suffix=".c") as copy:
        copy.write(text.replace(real, fault))
        copy.flush()
        code, output = check(step, copy.name, 1, 1)  # one pad shows each fault, and is faster

    if code == 10 and claim in cause_of(output):
        return report(True, f"found the fault in `{name}`")
    return report(False, f"NOT FOUND: the fault in `{name}`\n  {cause_of(output)}")


def main():
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        jobs = [pool.submit(prove, step) for step in STEPS]
        jobs += [pool.submit(prove, "measured", orders) for orders in range(2 * PADS + 1)]
        jobs += [pool.submit(plant, *fault) for fault in FAULTS]
    return 0 if all(job.result() for job in jobs) else 1


if __name__ == "__main__":
    sys.exit(main())
