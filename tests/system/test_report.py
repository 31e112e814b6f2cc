"""tests/system/test_report.py -- run/compare.sh measures the engines and writes a
report.

Each engine is sent the same transactions. A member that lies is noticed, and
nothing is lost. The page loads nothing. Its numbers
follow from the events, and --check finds a wrong number.
"""

# test: all needs=extras seconds=130 guards=run/compare,run/compare.sh,run/cluster

import html.parser
import os
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path
from shlex import split

import figures
from cluster import DOUBLES, ROOT, processes, run, until, wrap_programs

NODES = 4
SCRIPT = ROOT / "run/compare.sh"


def compare(*words, seconds=250):
    return run(SCRIPT, *words, seconds=seconds)


class Page(html.parser.HTMLParser):
    """Finds the links of a page to other files, and the tags that
    are not closed."""

    def __init__(self, text):
        super().__init__()
        self.loads, self.open = [], []
        self.feed(text)

    def handle_starttag(self, tag, attributes):
        self.loads += [value for name, value in attributes if name in ("src", "href") and value]
        if tag not in ("meta", "br"):
            self.open.append(tag)

    def handle_startendtag(self, tag, attributes):
        pass

    def handle_endtag(self, tag):
        assert self.open and self.open.pop() == tag, f"</{tag}>"


def check_page(text):
    page = Page(text)
    assert page.open == []
    assert page.loads == [] and "url(" not in text and "@import" not in text, page.loads
    for word in ("prefers-color-scheme: dark", "Noto Sans CJK JP", "<svg"):
        assert word in text, word


def check_numbers(directory):
    """Check some numbers of the report by another calculation."""
    for name, rows in figures.read(directory).items():
        found = figures.derive(rows)
        with open(Path(directory, "workload.txt")) as file:
            assert found["sent"] == len(file.readlines()), name
        sent = figures.sent_times(rows)  # without the expulsion
        ids = [r["subject"] for r in rows if r["event"] == "entry" and r["subject"] in sent]
        assert found["twice"] == len(ids) - len(set(ids)) == 0, name
        assert found["lost"] == 0 and found["unanswered"] == 0, found
        lied = figures.marks(rows)["lied"]
        alarms = figures.select(rows, "alarm")
        assert alarms and all(r["time_us"] > lied for r in alarms), alarms
        assert found["voters"] == NODES - ("bft" in name), found
        assert found["granted"] + found["conflicts"] == len(ids), found
        assert 0 < found["conflicts"] < found["granted"], found
        assert found["final_p50"] <= found["final_p99"], found
        assert found["messages"] > 0 and found["bytes"] > 0, found
        assert ((found["hashes"] or 0) > 0) == ("pow" in name), found


def plant_error(directory, name, pattern, by):
    path = Path(directory, name)
    text = path.read_text()
    path.write_text(re.sub(pattern, by, text, count=1))
    return text


def restore(directory, name, text):
    Path(directory, name).write_text(text)


def check_planted(directory):
    # The ledger also has the nodes' own transactions, which the report does not count.
    sent = "|".join(figures.sent_times(next(iter(figures.read(directory).values()))))
    for name, pattern, by in (
        ("report.html", r'data-key="granted">\d', 'data-key="granted">9'),
        ("report.html", r"<polyline", "<polygon"),
        ("events.csv", f",entry,({sent}),,,granted", r",entry,\1,,,slot_taken"),
        ("events.csv", r"\n[^\n]*,alice,told,\w+,final,final[^\n]*", ""),
    ):
        before = plant_error(directory, name, pattern, by)
        code, out, _ = compare("--check", directory)
        assert code == 1 and "to explain" in out, f"{pattern} of {name} is not found: {out}"
        restore(directory, name, before)


def test_report():
    base = tempfile.mkdtemp(prefix="perch-test-")
    try:
        code, out, err = compare(
            *split(
                f"--quick --seconds 2 --nodes {NODES} --rate 10 --engines raft,pow,bft "
                "--bits 1f010000"
            ),
            "--out",
            base,
        )
        assert code == 0, out + err
        code, out, err = compare("--check", base)
        assert code == 0, out + err
        check_page(Path(base, "report.html").read_text())
        check_numbers(base)
        check_planted(base)
    finally:
        shutil.rmtree(base)


def test_counters_that_are_reported_late():
    """No report of node a falls into the period. Node b restarts in it."""
    rows = [
        {"event": "counter", "subject": "sent", "source": node, "time_us": at, "value": value}
        for node, at, value in (("a", 0, 100), ("b", 10, 50), ("b", 25, 7), ("a", 40, 500))
    ]
    assert figures.counter_growth(rows, "sent", 10, 30) == 200 + 7


def test_a_fork():
    """The report draws both branches: node a had the blocks 2b and 3c, until it
    was connected to node b again."""
    rows = [{"event": "mark", "subject": "healed", "time_us": 50}]
    for time_us, node, event, blocks in (
        (10, "a", "connected", "1a 2b 3c"),
        (20, "b", "connected", "1a 2d 3e 4f"),
        (60, "a", "disconnected", "3c 2b"),
        (70, "a", "connected", "2d 3e 4f"),
    ):
        rows += [
            {
                "event": event,
                "source": node,
                "hash": block,
                "height": int(block[0]),
                "time_us": time_us,
            }
            for block in blocks.split()
        ]
    left, kept = figures.fork(rows)
    assert left == [(10, 2), (10, 3)]
    assert kept == [(10, 1), (20, 2), (20, 3), (20, 4)]


def test_wrong_usage():
    for words in (["--engines", "coin"], ["--nodes", 3], ["--what"], ["--topologies", "ring"]):
        code, _, err = compare(*words)
        assert code == 2 and "compare" in err, f"{words}: {code} {err}"
    for words in (["--check"], ["--page"]):
        code, _, err = compare(*words, "/nowhere")
        assert code == 2 and "No such file" in err, err
    with tempfile.TemporaryDirectory(prefix="perch-test-") as base:
        Path(base, "events.csv").write_text(
            "run,time_us,source,event,height,value\npow-star,1,run,mark,0,0\n"
        )
        code, _, err = compare("--page", base)
        assert code == 2 and "is incomplete" in err, err
    code, out, _ = compare("--help")
    assert code == 0 and "--check" in out, out


def test_interrupted():
    """Ctrl-C stops the cluster, too, and so does SIGTERM, which only the script
    itself receives. Only the output directory is left. The signal comes while a
    node is being started, which takes half a second here."""
    for kill, signal_number, code in (
        (os.killpg, signal.SIGINT, 130),
        (os.kill, signal.SIGTERM, 143),
    ):
        base = tempfile.mkdtemp(prefix="perch-test-")
        slow = tempfile.mkdtemp(prefix="perch-test-")
        try:
            programs = Path(slow, "bin")
            programs.mkdir()
            Path(slow, "tests").symlink_to(DOUBLES)
            wrap_programs(
                programs, {"perch-node": f"[ $1 = init ] || {{ >{slow}/begun; sleep 0.5; }}"}
            )
            with subprocess.Popen(
                [SCRIPT, "--out", Path(base, "out")],
                text=True,
                env={**os.environ, "TMPDIR": base, "PERCH_BIN": programs},
                start_new_session=True,
                stderr=subprocess.PIPE,
            ) as begun:
                until(lambda: Path(slow + "/begun").exists(), 60, "a node")
                kill(begun.pid, signal_number)
                text = begun.stderr.read()
            assert begun.returncode == code and "interrupted" in text and "Traceback" not in text, (
                f"{begun.returncode}: {text}"
            )
            assert os.listdir(base) == ["out"]
            assert not processes(base), "something was left running"
        finally:
            for pid in processes(base):
                os.kill(pid, signal.SIGKILL)
            shutil.rmtree(base)
            shutil.rmtree(slow)
