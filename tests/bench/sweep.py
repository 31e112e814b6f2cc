#!/usr/bin/python3
"""tests/bench/sweep.py -- measures each feature through each interface, on a usual
ledger and on a larger one.

The usual ledger has 20 ports, 2,000 live reservations and 20,000 blocks. The table marks
a call whose cost grows faster than its response. The exit code is 1 if a call fails.
"""

import argparse
import contextlib
import functools
import re
import shlex
import shutil
import string
import sys
import tempfile
import time
from pathlib import Path

import machine
import report
import results
import sweep_meter
import sweep_report
from cluster import BIN, ROOT
from sweep_meter import Failed

sys.path.insert(0, str(ROOT / "schemas/python"))
import sweep_ledger
from sweep_calls import CALLS, FRESH, TIMES

ROUNDS_S = 1  # a call is not repeated after it has taken so long on one ledger
SERVERS = "node0", "evaluator", "web", "airway"

# Each program connects, prints a line, waits for a line, and prints the results of CALL.
PYTHON = f"""
import datetime, sys, os, perch
from itertools import islice
PRICE = perch.Price(1000, "JPY", 60000)
at = lambda ms, minutes=0: datetime.datetime.fromtimestamp(ms / 1000 + 60 * minutes).astimezone()
repeat = lambda call: map(call, range({TIMES}))
client = perch.Client(sys.argv[1], sys.argv[2], evaluator=sys.argv[3])
client.pads(sys.argv[4])
input("ready\\n")
print(*CALL, sep="\\n", flush=True)
os._exit(0)
"""
JAVASCRIPT = f"""
import {{Client}} from "PACKAGE/index.mjs";
const PRICE = {{amount: 1000, currency: "JPY", hourly: 60000}};
const at = (ms, minutes = 0) => new Date(ms + 60000 * minutes);
async function* repeat(call) {{ for (let i = 0; i < {TIMES}; i++) yield call(i); }}
async function* take(all, count) {{ for await (const x of all) if (yield x, !--count) return; }}
const [genesis, key, evaluator, port] = process.argv.slice(1);
const client = new Client(genesis, {{key, evaluator}});
await client.pads(port);
console.log("ready");
await new Promise((resolve) => process.stdin.once("data", resolve));
const lines = await Array.fromAsync(CALL, (result) => JSON.stringify(result) + "\\n");
process.stdout.write(lines.join(""), () => process.exit(0));
"""


class Build:
    """A built checkout. Its clients of libperch are prepared in `folder` at their first use."""

    def __init__(self, root, programs, folder):
        self.root, self.programs, self.folder = root, programs, Path(folder)
        self.build = programs.resolve().parent
        self.environment = {"PERCH_BUILD": self.build, "PYTHONPATH": root / "schemas/python"}

    @functools.cached_property
    def c_program(self):
        flags = machine.output(
            "pkg-config", "--cflags", "--libs", self.build / "perch-uninstalled.pc"
        )
        cache = (self.build / "CMakeCache.txt").read_text()
        compiler = re.search(r"^CMAKE_C_COMPILER:\w+=(.*)", cache, re.M)[1]
        source, program = ROOT / "tests/bench/sweep.c", self.folder / "sweep"
        machine.output(compiler, "-std=c23", "-O2", source, "-o", program, *shlex.split(flags))
        return program

    @functools.cached_property
    def javascript_package(self):
        package = self.folder / "javascript"
        shutil.copytree(self.root / "schemas/javascript", package, dirs_exist_ok=True)
        machine.output("npm", "install", "--ignore-scripts", "--no-audit", "--prefix", package)
        return package


def filled(template, ledger):
    names = {name for _, name, _, _ in string.Formatter().parse(template)}
    fresh = {name: FRESH[name](ledger) for name in sorted(names & FRESH.keys())}
    return template.format_map(vars(ledger) | fresh)


def command_of(call, ledger, text):
    """Return the command line of a call whose template has become `text`."""
    build = ledger.build
    client = ledger.genesis, ledger.key(call.who), ledger.evaluator, ledger.port
    match call.interface:
        case "wallet":
            return [*ledger.wallet(call.who), *shlex.split(text)]
        case "observer":
            return [build.programs / "perch-observer", "--genesis", ledger.genesis, *text.split()]
        case "node":
            return [*ledger.server("node0"), *shlex.split(text)]
        case "start":
            return ledger.server(text)
        case "libperch":
            return [build.c_program, *client, *text.split()]
        case "python":
            return [sys.executable, "-B", "-c", PYTHON.replace("CALL", text), *client]
        case "javascript":
            script = JAVASCRIPT.replace("CALL", text)
            script = script.replace("PACKAGE", build.javascript_package.as_uri())
            return ["node", "--input-type=module", "-e", script, *client]


def run_request(call, ledger, text, start_meter):
    """Return the costs and the body of an HTTP request. A body @FILE is read from a file."""
    path, _, body = text.partition(" ")
    body = Path(body[1:]).read_bytes() if body.startswith("@") else body or None
    meter = start_meter()
    status, output = ledger.request(call.interface, path, body, f"127.0.0.{sweep_meter.VIA}")
    if status != 200:
        raise Failed(f"status {status}: {output[:300].decode(errors='replace')}")
    return meter.result(), output


def measure_once(call, ledger, timeout_s):
    cluster = ledger.cluster
    needed = SERVERS if call.interface != "start" else ["node0"]
    ledger.serve(*needed)
    call.before(ledger)
    text, pattern = filled(call.template, ledger), filled(call.expects, ledger)
    count = getattr(ledger, call.count) if isinstance(call.count, str) else call.count
    pids = [process.pid for process in cluster.processes.values()]
    live = call.adds and ledger.live_count() + call.adds(ledger)

    with contextlib.ExitStack() as stack:
        relay = stack.enter_context(sweep_meter.Relay(ledger.tcp_ports()))
        start_meter = functools.partial(sweep_meter.Meter, pids, relay)
        if call.interface in ("web", "airway"):
            costs, output = run_request(call, ledger, text, start_meter)
        else:
            command, environment = command_of(call, ledger, text), ledger.build.environment
            program = stack.enter_context(sweep_meter.Program(command, environment, timeout_s))
            if call.interface == "start":
                costs = sweep_meter.run_server(program, start_meter, lambda: ledger.is_ready(text))
                if text in sweep_ledger.PROGRAMS:  # a node receives on connections of its peers
                    del costs["trips"], costs["kb"]
                return costs
            is_library = call.interface in ("libperch", "python", "javascript")
            costs, output = sweep_meter.run_client(
                program, start_meter, pattern, count, call.is_stream, is_library
            )
    sweep_meter.check(output, pattern, count)
    if call.adds and (found := ledger.live_count()) != live:
        raise Failed(f"the ledger has {found} live reservations, not {live}")
    return costs | {"response_kb": len(output) / 1000}


def least(rounds):
    """Return the lowest value of each cost, or the error that has ended the rounds."""
    if "error" in rounds[-1]:
        return rounds[-1]
    costs = {name: min(each[name] for each in rounds) for name in rounds[0]}
    # A heap keeps its size, so only the first round shows the memory of a server.
    return costs | {"servers_mb": rounds[0]["servers_mb"]}


def measure(call, ledgers, options):
    """Return the row of a call. The ledgers take turns, because the speed of a machine
    changes. A marked call gets further rounds, because the mark may be noise."""
    rounds = {key: [] for key in ledgers}
    row = {"name": call.name, "is_linear": call.is_linear, "factor": options.factor}
    for number in range(1, 3 * options.rounds + 1):
        begin = time.monotonic()
        for key, ledger in ledgers.items():
            if "error" in row.get(key, {}):
                continue
            try:
                rounds[key].append(measure_once(call, ledger, options.timeout))
            except (Exception, SystemExit) as error:
                if isinstance(error, SystemExit) and isinstance(error.code, int):
                    raise  # a signal; the helpers exit with a text
                rounds[key].append({"error": " ".join(str(error).split()) or repr(error)})
                ledger.forget_ended()
            row[key] = least(rounds[key])

        is_long = time.monotonic() - begin > ROUNDS_S * len(ledgers)
        if call.is_once or is_long or (number >= options.rounds and not sweep_report.marks(row)):
            break
    return row


def parse():
    parser = argparse.ArgumentParser(
        prog="run/bench.sh sweep",
        description=__doc__.split("-- ", 1)[1],
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    add, positive = parser.add_argument, results.positive
    add(
        "patterns", nargs="*", metavar="PATTERN", help="measure only calls whose name has this text"
    )
    add("--list", action="store_true", help="print the names of the calls, and measure nothing")
    add(
        "--against",
        type=machine.checkout,
        metavar="DIR",
        help="also measure another built checkout, and mark calls that are 10 %% slower here",
    )
    add(
        "--scale",
        type=float,
        default=1,
        metavar="X",
        help="size of the usual ledger, 0.02 to 5 (1)",
    )
    add("--factor", type=positive, default=10, metavar="N", help="ratio of the two sizes (10)")
    add("--seed", type=int, default=0, metavar="N", help="seed of the routes and times (0)")
    add("--rounds", type=positive, default=3, metavar="N", help="repetitions of a short call (3)")
    add("--timeout", type=positive, default=300, metavar="N", help="seconds for a program (300)")
    results.add_out_option(parser)
    options = parser.parse_args()

    if not 0.02 <= options.scale <= 50 / options.factor or options.factor < 2:
        parser.error("--scale must be at least 0.02, --factor at least 2, their product at most 50")
    for pattern in options.patterns:
        if not any(pattern in call.name for call in CALLS):
            parser.error(f"no call has {pattern!r} in its name; --list prints the names")
    options.calls = [c for c in CALLS if any(p in c.name for p in options.patterns or [""])]
    return options


def main():
    machine.end_on_signals()
    options = parse()
    if options.list:
        print(*(call.name for call in options.calls), sep="\n")
        return 0
    checkouts = {"new": (ROOT, BIN)}
    if options.against:
        checkouts["old"] = options.against, options.against / "build/release/bin"

    with results.directory(options.out) as directory, contextlib.ExitStack() as stack:
        ledgers = {}
        for side, checkout in checkouts.items():
            build = Build(*checkout, stack.enter_context(tempfile.TemporaryDirectory()))
            for name, size in ("small", 1), ("large", options.factor):
                results.progress(f"filling the {name} ledger of {build.root}")
                ledgers[f"{side}_{name}"] = stack.enter_context(
                    sweep_ledger.running(build, options.scale, size, options.seed)
                )

        out = results.Writer(directory, "sweep", {"scale": options.scale, "seed": options.seed})
        for call in options.calls:
            out.add(**measure(call, ledgers, options))
        print(report.text(directory))
        rows = results.lines(out.path)
    return int(any("error" in row[key] for row in rows for key in ("new_small", "new_large")))


sys.exit(main())
