#!/usr/bin/env python3
"""run/compare/compare.py -- measures the engines and writes the report, for
run/compare.sh.

Every engine gets the same transactions, those of DIR/workload.txt, in a new
cluster for each run. A run begins with normal operation. Then the leader is
killed and restarted. Then it is cut off, with as many other nodes as the
network can spare, and reconnected. At last, a Byzantine node takes the place of
the leader. DIR/events.csv contains all that wallets and an observer reported.
All numbers of the report, DIR/report.html, are derived from these events alone.
"""

import argparse
import csv
import json
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import figures
import page
from engines import ENGINES, MAX_FAULTY, quorum

ROOT = Path(__file__).resolve().parents[2]
BIN = os.environ.get("PERCH_BIN", ROOT / "build/release/bin")
REPLAY = Path(BIN).resolve().parent / "tests/perch-replay"
TOPOLOGIES = "star", "mesh"
WALLETS = ("alice", "bob")
PADS = [
    ("haneda", "A"),
    ("haneda", "B"),
    ("kansai", "A"),
    ("kansai", "B"),
    ("kansai", "C"),
    ("naha", "A"),
]
SLOT_MS, LENGTH_MS = 10 * 60000, 5 * 60000
BEGIN_S = 2  # from the start of the senders to their first tx
# Lengths of the phases of a run in seconds: the leader is down, then normal
# operation; a minority is cut off, then all links are healed; a member lies.
PHASES, QUICK_PHASES = (8, 6, 16, 8, 10), (2, 1, 3, 2, 3)
QUICK = {"seconds": 4, "topologies": "star", "interval": "500ms", "bits": "1e040000"}
LEDGER_S = 60  # timeout for reading all blocks at the end
VERDICT_S = 30  # timeout for the nodes to notice the Byzantine node
SIGNALS = signal.SIGINT, signal.SIGTERM, signal.SIGHUP


def parse():
    parser = argparse.ArgumentParser(
        prog="run/compare.sh",
        description="Compare the consensus engines by running the same recorded workload on each "
        "engine and in each topology. Write an HTML report, and a CSV file with the events from "
        "which the report is derived.",
        epilog="Example: run/compare.sh --quick --out report",
    )
    parser.add_argument(
        "--quick",
        action="store_true",
        help="finish in about a minute: use short phases, one topology, and a block interval of "
        "500 ms for pow",
    )
    parser.add_argument(
        "--seconds",
        type=int,
        default=20,
        metavar="N",
        help="seconds of normal operation before the leader is killed (default: 20)",
    )
    parser.add_argument(
        "--out",
        default="build/compare",
        metavar="DIR",
        help="directory for report.html, events.csv and workload.txt (default: build/compare)",
    )
    parser.add_argument(
        "--rate",
        type=float,
        default=20,
        metavar="TX/S",
        help="transactions per second (default: 20)",
    )
    parser.add_argument(
        "--nodes", type=int, default=5, metavar="N", help="number of nodes (default: 5)"
    )
    parser.add_argument(
        "--engines",
        default=",".join(ENGINES),
        metavar="LIST",
        help=f"engines to compare (default: {','.join(ENGINES)})",
    )
    parser.add_argument(
        "--topologies",
        default=",".join(TOPOLOGIES),
        metavar="LIST",
        help="topologies to compare: star sends transactions only to the leader, and mesh sends "
        f"them to every node (default: {','.join(TOPOLOGIES)})",
    )
    parser.add_argument(
        "--interval",
        default="2s",
        metavar="TIME",
        help="block interval of the engine pow (default: 2s)",
    )
    parser.add_argument(
        "--bits",
        default="1e010000",
        metavar="HEX",
        help="target of the first block of the engine pow (default: 1e010000)",
    )
    parser.add_argument(
        "--seed",
        type=int,
        default=1,
        metavar="N",
        help="seed for generating the workload (default: 1)",
    )
    parser.add_argument(
        "--page", metavar="DIR", help="only regenerate the report from DIR/events.csv"
    )
    parser.add_argument(
        "--check",
        metavar="DIR",
        help="recompute every number in DIR/report.html from the events, and exit with 1 if any "
        "number differs",
    )
    if "--quick" in sys.argv:
        parser.set_defaults(**QUICK)
    options = parser.parse_args()
    options.phases = QUICK_PHASES if options.quick else PHASES
    options.engines = options.engines.split(",")
    options.topologies = options.topologies.split(",")
    for name in options.engines:
        if name not in ENGINES:
            parser.error(f"--engines: unknown engine {name}; choose from {', '.join(ENGINES)}")
    for name in options.topologies:
        if name not in TOPOLOGIES:
            parser.error(f"--topologies: unknown topology {name}; choose from {TOPOLOGIES}")
    least = 3 * MAX_FAULTY + 1
    if options.nodes < least or options.seconds < 1 or options.rate <= 0:
        parser.error(f"--nodes must be at least {least}, --seconds at least 1, and --rate above 0")
    return options


class Interrupted(BaseException):
    """A signal shall end the script."""


def interrupt(number, _):
    raise Interrupted(number)


# ---- the workload ----


def write_workload(path, options):
    """Write the transactions, and return for how many seconds they are sent.
    There are as many slots as transactions, and each one requests a random
    slot, so about a third of the slots are already taken."""
    rng = random.Random(options.seed)
    seconds = options.seconds + sum(options.phases)
    count = int(seconds * options.rate)
    slots = count // len(PADS) + 1
    with open(path, "w") as file:
        for i in range(count):
            port, pad = rng.choice(PADS)
            file.write(
                f"{int(i * 1000 / options.rate)} {rng.choice(WALLETS)} "
                f"{rng.getrandbits(128):032x} {port} {pad} "
                f"{rng.randrange(slots) * SLOT_MS} {LENGTH_MS} "
                f"{('received', 'ordered', 'final')[i % 3]}\n"
            )
    return seconds


# ---- one run ----


class Run:
    """One run: a cluster, two senders, an observer, and the events
    that they report."""

    def __init__(self, name, engine, topology, options, writer):
        self.name, self.engine, self.options = name, engine, options
        self.writer, self.more, self.final_ids = writer, [], set()
        self.base = tempfile.mkdtemp(prefix="perch-compare-")
        self.dir = Path(self.base, "cluster")
        self.up = [
            "--engine",
            engine,
            "--topology",
            topology,
            "--nodes",
            str(options.nodes),
            "--max-faulty",
            str(MAX_FAULTY),
            "--chaos",
        ]
        if engine == "pow":
            self.up += ["--interval", options.interval, "--bits", options.bits]

    def script(self, command, *words):
        with subprocess.Popen(
            [ROOT / "run/cluster.sh", command, *words, "--dir", self.dir],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        ) as process:
            try:
                out, err = process.communicate()
            except Interrupted:
                process.terminate()
                process.communicate()  # the script stops what it has started
                raise
        if process.returncode != 0:
            sys.exit(f"run/compare.sh: cluster.sh {command}: {out}{err}")
        return out

    def start(self, program, *words, file):
        out = open(Path(self.base, file), "w")
        self.more.append(
            subprocess.Popen([Path(BIN, program), *words], stdout=out, stdin=subprocess.DEVNULL)
        )
        out.close()
        return self.more[-1]

    def mark(self, what, who=""):
        self.row(time.time_ns() // 1000, "run", "mark", subject=what, code=who)

    def row(self, time_us, source, event, **more):
        self.writer.writerow(
            {"run": self.name, "time_us": time_us, "source": source, "event": event, **more}
        )

    def names(self):
        return [
            node["name"] for node in json.loads(Path(self.dir, "cluster.json").read_text())["nodes"]
        ]

    def status(self):
        """Return the status. The observer also prints the problems that this
        script causes."""
        return json.loads(
            subprocess.run(
                [
                    Path(BIN, "perch-observer"),
                    "--status",
                    "--json",
                    "--config",
                    Path(self.dir, "conf/observer.conf"),
                ],
                stdout=subprocess.PIPE,
                stderr=subprocess.DEVNULL,
                check=False,
            ).stdout
        )

    def leader(self):
        """Return the leader's name. If the engine has none, return the first
        node, which wallets ask first."""
        nodes = self.status()["nodes"]
        for node in nodes:
            if node["role"] == "leader":
                return node["name"]
        return nodes[0]["name"]

    def leader_at(self, begin, second):
        """Wait until this second, and return who leads. The observer takes up
        to a second to find out."""
        self.sleep_until(begin, second - 1)
        leader = self.leader()
        self.sleep_until(begin, second)
        return leader

    def minority(self, leader):
        """Return the names of the leader, and of as many other nodes as the
        network can spare."""
        names = sorted(self.names(), key=lambda name: name != leader)
        return names[: len(names) - quorum(len(names))]

    def sleep_until(self, begin, second):
        time.sleep(max(0, begin / 1000 + second - time.time()))

    def go(self, workload):
        self.script("up", *self.up)
        conf = Path(self.dir, "conf/observer.conf")
        observer = self.start("perch-observer", "--config", conf, "--json", file="observer.jsonl")
        self.wait_counters()
        now = int(time.time() * 1000)
        begin = now + BEGIN_S * 1000
        epoch = (now // SLOT_MS + 2) * SLOT_MS
        senders = [
            self.start(
                REPLAY,
                "--genesis",
                self.dir / "genesis.zpl",
                "--key",
                f"{self.dir}/keys/{name}.key",
                "--workload",
                workload,
                "--wallet",
                name,
                "--epoch",
                str(epoch),
                "--begin",
                str(begin),
                "--patience",
                str(ENGINES[self.engine].timeout_s),
                file=name + ".csv",
            )
            for name in WALLETS
        ]
        for name in ("nodes", "rate", "interval"):
            self.row(now * 1000, "run", "setting", subject=name, code=getattr(self.options, name))
        self.sleep_until(begin, 0)
        self.mark("begin")
        self.faults(begin)
        self.wait_verdict()
        for sender in senders:
            sender.wait()
        self.mark("end")
        observer.terminate()
        observer.wait()
        self.read_senders()
        self.read_ledger()
        self.read_observer()

    def wait_counters(self):
        """Wait until the observer has each node's counters from before the run."""
        end, names = time.time() + VERDICT_S, set(self.names())
        while True:
            *lines, _ = Path(self.base, "observer.jsonl").read_text().split("\n")
            if names <= {row["node"] for row in map(json.loads, lines) if row["event"] == "status"}:
                return
            if time.time() > end:
                sys.exit(
                    f"run/compare.sh: {self.name}: after {VERDICT_S} s, the observer has not "
                    "received the status of all nodes. The machine may be too busy; run the "
                    "script again"
                )
            time.sleep(0.1)

    def faults(self, begin):
        at = self.options.seconds
        down, after, cut, healed, _ = self.options.phases
        leader = self.leader_at(begin, at)
        self.mark("killed", leader)
        self.script("kill", leader)
        self.sleep_until(begin, at + down)
        self.script("restart", leader)
        self.mark("restarted", leader)
        at += down + after
        few = self.minority(self.leader_at(begin, at))
        self.mark("cut", " ".join(few))
        self.script("cut", *few, "all")
        self.sleep_until(begin, at + cut)
        self.mark("healed")
        self.script("heal")
        leader = self.leader_at(begin, at + cut + healed)
        self.mark("lied", leader)
        self.start(
            sys.executable, ROOT / "run/compare/byzantine.py", self.dir, leader, file="byzantine"
        )

    def wait_verdict(self):
        """Wait until the observer has evidence against the Byzantine node, and
        until it has lost its vote, if the engine expels such nodes. Write how
        many nodes have a vote."""
        expels, end = ENGINES[self.engine].expels, time.time() + VERDICT_S
        while True:
            voters = self.status()["final"]["voters"]
            is_noticed = '"alarm"' in Path(self.base, "observer.jsonl").read_text()
            if is_noticed and voters == self.options.nodes - expels:
                break
            if time.time() > end:
                sys.exit(
                    f"run/compare.sh: {self.name}: after {VERDICT_S} s, the Byzantine node has "
                    f"not been detected or expelled ({voters} voters). The machine may be too "
                    "busy; run the script again"
                )
        self.row(time.time_ns() // 1000, "run", "voters", value=voters)

    # ---- collecting the events ----

    def read_ledger(self):
        """Read all blocks with a wallet, and write an event for each
        transaction. Stop when every transaction that was reported as final is
        found, or after LEDGER_S."""
        path = Path(self.base, "ledger.jsonl")
        reader = self.start(
            "perch-wallet",
            "watch",
            "--config",
            self.dir / "wallets/alice.conf",
            "--json",
            "--height",
            "1",
            file="ledger.jsonl",
        )
        entries, end = [], time.time() + LEDGER_S
        missing = set(self.final_ids)
        with open(path) as file:
            while missing and time.time() < end:
                line = file.readline()
                if not line.endswith("\n"):
                    time.sleep(0.1)  # the line is incomplete: read it again
                    file.seek(file.tell() - len(line.encode()))
                    continue
                row = json.loads(line)
                if "id" in row:  # the other ones end a block
                    entries.append(row)
                    missing.discard(row["id"])
        reader.terminate()
        reader.wait()
        for row in entries:
            self.row(
                row["time"] * 1000,
                "ledger",
                "entry",
                subject=row["id"],
                height=row["height"],
                code=row["receipts"][0]["code"],
            )

    def read_senders(self):
        for name in WALLETS:
            with open(Path(self.base, name + ".csv")) as file:
                for time_us, event, ident, step, status, code, height in csv.reader(file):
                    if status == "final":
                        self.final_ids.add(ident)
                    self.row(
                        time_us,
                        name,
                        event,
                        subject=ident,
                        step=step,
                        status=status,
                        code=code,
                        height=height,
                    )

    def read_observer(self):
        with open(Path(self.base, "observer.jsonl")) as file:
            for line in file:
                row = json.loads(line)
                at = row.get("time", 0) * 1000
                if row["event"] == "chain":
                    self.row(
                        at,
                        row["node"],
                        row["change"],
                        subject=row["chain"],
                        height=row["height"],
                        hash=row["hash"][:16],
                    )
                elif row["event"] == "fork":
                    self.row(
                        at,
                        row["node"],
                        "fork",
                        subject=row["chain"],
                        height=row["height"],
                        hash=row["hash"][:16],
                    )
                elif row["event"] == "reorganisation":
                    self.row(
                        at,
                        row["node"],
                        "reorganisation",
                        subject=row["chain"],
                        height=row["above"],
                        hash=row["joined"][:16],
                        value=row["depth"],
                    )
                elif row["event"] == "alarm":
                    self.row(at, "observer", "alarm", code=row["text"])
                elif row["event"] == "status":
                    self.counters(row, at)

    def counters(self, row, at):
        found = {"sent": row["sent"], "sent_bytes": row["sent_bytes"]}
        for chain in row["chains"]:
            if "hashes" in chain["numbers"]:
                found["hashes"] = chain["numbers"]["hashes"]
        for name, value in found.items():
            self.row(at, row["node"], "counter", subject=name, value=value)

    def close(self):
        before = [signal.signal(number, signal.SIG_IGN) for number in SIGNALS]
        for process in self.more:
            if process.poll() is None:
                process.terminate()
                process.wait()
        try:
            if Path(self.dir, "cluster.made").is_file():
                self.script("down")
        finally:
            shutil.rmtree(self.base)
            for number, handler in zip(SIGNALS, before):
                signal.signal(number, handler)


def build():
    """Build Perch, unless there are fully optimised programs to measure."""
    folder = Path(BIN).resolve().parent
    is_quick = (folder / "QUICK").exists()
    if is_quick and folder != (ROOT / "build/release").resolve():
        sys.exit(
            f"run/compare.sh: {folder} is a quick build, which is not fully optimised; measure a "
            "build from `run/build.sh bench` instead"
        )
    if os.access(REPLAY, os.X_OK) and not is_quick:
        return
    for command in ["run/setup.sh"], ["run/build.sh", "bench"]:
        if subprocess.run(command, cwd=ROOT, stdout=sys.stderr, check=False).returncode:
            sys.exit(1)


def measure(options):
    build()
    Path(options.out).mkdir(parents=True, exist_ok=True)
    workload = Path(options.out, "workload.txt").resolve()
    seconds = write_workload(workload, options)
    with open(Path(options.out, "events.csv"), "w", newline="") as file:
        writer = csv.DictWriter(file, figures.COLUMNS, restval="")
        writer.writeheader()
        for engine in options.engines:
            for topology in options.topologies:
                name = f"{engine}-{topology}"
                print(
                    f"run/compare.sh: {name}, about {seconds + 10} s", file=sys.stderr, flush=True
                )
                run = Run(name, engine, topology, options, writer)
                try:
                    run.go(workload)
                finally:
                    run.close()


def main():
    options = parse()
    if options.check:
        sys.exit(page.check(options.check))
    if not options.page:
        for number in SIGNALS:
            if signal.getsignal(number) != signal.SIG_IGN:  # as under nohup
                signal.signal(number, interrupt)
        measure(options)
    out = options.page or options.out
    page.write(out)
    print(f"run/compare.sh: {Path(out, 'report.html')} and {Path(out, 'events.csv')}")


if __name__ == "__main__":
    try:
        main()
    except Interrupted as signals:
        print("run/compare.sh: interrupted; all started processes were stopped", file=sys.stderr)
        sys.exit(128 + signals.args[0])
    except OSError as error:
        print(f"run/compare.sh: {error}", file=sys.stderr)
        sys.exit(2)
