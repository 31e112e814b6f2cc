"""tests/system/extras/demo/test_demo.py -- run/cluster.sh as people use it.

It shows a live view in a terminal until Ctrl-C, and plain lines without a
terminal. A stopped cluster can go on in its directory. No process and no
temporary file is left behind.
"""

# test: all busy seconds=110 needs=web,airway
# test: guards=run/cluster,run/cluster.sh,services/extras/demo,services/observer

import contextlib
import json
import os
import pty
import re
import select
import shlex
import shutil
import signal
import socket
import subprocess
import tempfile
import time
import urllib.request
from datetime import datetime
from pathlib import Path

import pytest

from cluster import BIN, ROOT, SCRIPT, Cluster, processes, run, until
from flight_logs import csv_rows

NAMES = ["the_leader_node", "the_blue_sky", "white_noise", "yellow_submarine", "green_planet"]


class Demo:
    """Runs the script in its own TMPDIR, and collects its
    output in self.text."""

    def __init__(self, *options, terminal):
        self.base = Path(tempfile.mkdtemp(prefix="perch-test-"))
        self.text, self.escapes = "", False
        ours, theirs = pty.openpty() if terminal else os.pipe()
        self.output = ours
        self.process = subprocess.Popen(
            [SCRIPT, *options],
            stdin=theirs if terminal else subprocess.DEVNULL,
            stdout=theirs,
            stderr=subprocess.STDOUT,
            preexec_fn=(lambda: os.login_tty(theirs)) if terminal else os.setsid,
            env={**os.environ, "TMPDIR": self.base, "TERM": "xterm"},
        )
        os.close(theirs)

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        if kind is not None:
            for log in sorted(self.base.glob("*/logs/*")):
                print(f"---- {log.name}\n{log.read_text(errors='replace')[-600:]}")
            print(self.text[-3000:])
        if self.process.poll() is None:
            self.process.terminate()
            try:
                self.process.wait(30)
            except subprocess.TimeoutExpired:
                self.process.kill()
        for pid in processes(self.base):
            os.kill(pid, signal.SIGKILL)
        os.close(self.output)
        shutil.rmtree(self.base)

    def read(self):
        while select.select([self.output], [], [], 0.05)[0]:
            try:
                data = os.read(self.output, 65536)
            except OSError:  # the terminal was closed
                return
            if not data:
                return
            text = data.decode(errors="replace")
            self.escapes = self.escapes or "\x1b" in text
            self.text += re.sub(r"\x1b\[[0-9;?]*[A-Za-z]", "", text)

    def wait_for(self, pattern, seconds=60):
        def there():
            self.read()
            return re.search(pattern, self.text)

        return until(there, seconds, f"{pattern!r} in {self.text[-500:]!r}")

    def wait_end(self, seconds=30):
        def ended():
            self.read()
            return self.process.poll() is not None

        until(ended, seconds, "the end")
        assert not processes(self.base), f"processes: {processes(self.base)}"
        assert os.listdir(self.base) == []
        return self.process.returncode


def test_in_a_terminal():
    with Demo(terminal=True) as demo:
        demo.wait_for("ready: in ")
        for name in NAMES:
            demo.wait_for(rf"[1-5] {name}")
        demo.wait_for(r"(fukue|hisaka|kabashima|naru|okuura)/[A-H] .*\|alice")
        demo.wait_for("Perch islands.*topology star")
        demo.wait_for(r"1 the_leader_node +\d+ leader")
        demo.wait_for(r"side: pow +.miners. +final in [\d.]+ s")
        demo.wait_for("subscribe; key: ")
        directory = demo.wait_for("ready: in (.*);")[1]
        run(SCRIPT, "kill", "the_blue_sky", "--dir", directory)
        demo.wait_for("the_blue_sky is down")
        os.write(demo.output, b"p")
        demo.wait_for("paused  p go on")
        os.write(demo.output, b"\x03")
        assert demo.wait_end() in (130, -signal.SIGINT), demo.process.returncode


def test_without_a_terminal():
    with Demo("--nodes", "3", "--seconds", "10", "--traffic", "2", terminal=False) as demo:
        demo.wait_for("start: the_leader_node the_blue_sky white_noise and")
        demo.wait_for("ready: in ")
        assert demo.wait_end() == 0, demo.process.returncode
        assert not demo.escapes, "escapes without a terminal"
        assert re.search(r"reserved|block", demo.text), demo.text


@contextlib.contextmanager
def serving_the_shuttle(directory):
    """Replace okuura's pads as the guide says, once its shuttle is in the air. At the
    end, the shuttle must have landed on the example's pad, and have left it again."""

    def wallet(*words):
        code, out, err = run(
            BIN / "perch-wallet", *words, "--config", directory / "wallets/bob.conf"
        )
        assert code == 0, out + err
        return out

    def log():
        return csv_rows(wallet("history", "--csv", "--aircraft", "MEDIC4"))

    ready_at = time.time()
    take_off, landing = until(
        lambda: (rows := log()) and rows[0]["departed"] and rows, 15, "take-off"
    )
    assert datetime.fromisoformat(take_off["start"]).timestamp() <= ready_at + 5

    guide = (ROOT / "run/docs/integrating/own-controller.md").read_text()
    command = re.search(r"(?m)^build/release/bin/(perch-controller .*pad\.py)$", guide)[1]
    program, *words = command.replace("build/demo", str(directory)).split()
    run(SCRIPT, "stop", "okuura", "--dir", directory)
    with (
        open(directory / "logs/pad.log", "w") as output,
        subprocess.Popen([BIN / program, *words], cwd=ROOT, stdout=output, stderr=output) as pad,
    ):
        try:
            wallet("request-clearance", landing["reservation"])  # this saves a minute's flight
            yield directory
            until(lambda: any(row["departed"] for row in log()[2:]), 60, "the second take-off")
        finally:
            pad.terminate()
    said = re.findall("pad.py: MEDIC4 has (.*) pad F", (directory / "logs/pad.log").read_text())
    assert said == ["landed on", "taken off from"]
    assert not any("incursion" in row["note"] for row in log())


@pytest.mark.separate("ci")
def test_the_island_service():
    """The schedule has real speeds and turnarounds, and the aircraft follow changes.
    Meanwhile, the example of a pad program serves the shuttle."""

    def wallet(*words):
        code, out, err = run(BIN / "perch-wallet", *words, "--config", alice)
        assert code == 0, out + err
        return out

    def log():
        rows = csv_rows(wallet("history", "--csv", "--aircraft", "PARCEL4"))
        return {row["reservation"]: row for row in rows}

    def minutes(first, second):
        start, end = (datetime.fromisoformat(row["start"]) for row in (first, second))
        return (end - start).total_seconds() / 60

    def move_to_now(*words):
        """A slow machine may need more notice."""
        for notice in "+2s", "+10s", "+30s":
            code, out, err = run(BIN / "perch-wallet", *words, "--from", notice, "--config", alice)
            if code == 0 and "not free" not in err:
                return
        raise AssertionError(out + err)

    with (
        Demo("--nodes", "1", "--speed", "30", "--faults", "lost=0", terminal=False) as demo,
        serving_the_shuttle(Path(demo.wait_for("ready: in (.*);", 120)[1])) as directory,
    ):
        alice = directory / "wallets/alice.conf"
        assert "run/cluster.sh:" not in demo.text, "a step has failed"
        assert "protocol-version = 4" in (alice.parents[1] / "genesis.zpl").read_text()
        ids, rows = zip(*log().items())
        assert minutes(rows[0], rows[-1]) > 180 and rows[0]["start"].endswith("+09:00")
        assert minutes(rows[0], rows[1]) == 12, "10.1 km at 60 km/h, and the climb"
        for landing, take_off in zip(rows[1::2], rows[2::2]):
            assert (landing["pad"], landing["end"]) == (take_off["pad"], take_off["start"])

        move_to_now("amend", ids[0], "--pad", "C", "--max-price=5000")
        until(lambda: log()[ids[0]]["departed"], 60, "the take-off at its new time")
        move_to_now("go-around", ids[1], "--port", "kabashima", "--pad", "B", "--for", "2m")
        fleet = directory / "logs/fleet_alice.log"
        until(lambda: "PARCEL4 was sent around" in fleet.read_text(), 60, "the wait for a person")
        assert log()[ids[1]]["state"] == "confirmed"
        wallet("request-clearance", ids[1])
        until(lambda: log()[ids[1]]["vacated"], 60, "the landing")

        # Without its return, the aircraft cannot fly its third leg.
        wallet("cancel", ids[2])
        move_to_now("amend", ids[4], "--pad", "C", "--carried-away", "--max-price=5000")
        until(lambda: log()[ids[4]]["state"] == "cancelled", 60, "the end of the third leg")
        assert log()[ids[6]]["state"] == "confirmed"


@pytest.mark.separate("all guards=services/extras/demo/fleet")
def test_a_closed_port_shows_a_diversion():
    """No port moves a flight, so the shuttle's own company must."""
    with Demo("--nodes", "1", "--faults", "lost=0", terminal=False) as demo:
        directory = Path(demo.wait_for("ready: in (.*);", 120)[1])

        def wallet(who, words):
            config = directory / f"wallets/{who}.conf"
            code, out, err = run(BIN / "perch-wallet", *words.split(), "--config", config)
            assert code == 0, out + err
            return out

        def log():
            return csv_rows(wallet("bob", "history --csv --aircraft MEDIC4"))

        _, landing = until(
            lambda: (rows := log()) and rows[0]["departed"] and rows, 60, "the take-off"
        )
        wallet(landing["port"], f"close-pad --port {landing['port']} --all-pads --reason wind")

        def is_elsewhere():
            (row,) = (row for row in log() if row["reservation"] == landing["reservation"])
            return row["port"] != landing["port"] and row["state"] == "confirmed"

        assert not is_elsewhere()
        until(is_elsewhere, 240, "a landing place at another port")


@pytest.mark.separate("all guards=services/extras/demo/fleet")
def test_an_aircraft_that_was_sent_around_and_forgotten_lands():
    with Demo("--nodes", "1", "--faults", "lost=0", terminal=False) as demo:
        directory = Path(demo.wait_for("ready: in (.*);", 120)[1])

        def wallet(words):
            config = directory / "wallets/bob.conf"
            code, out, err = run(BIN / "perch-wallet", *words.split(), "--config", config)
            assert code == 0, out + err
            return out

        def log():
            return csv_rows(wallet("history --csv --aircraft MEDIC4"))

        _, landing = until(
            lambda: (rows := log()) and rows[0]["departed"] and rows, 60, "the take-off"
        )
        place = f"--port {landing['port']} --pad {landing['pad']} --from +5s --for 1m"
        wallet(f"go-around {landing['reservation']} {place}")

        until(lambda: any(row["landed"] for row in log()), 300, "the landing")
        said = (directory / "logs/fleet_bob.log").read_text()
        assert re.search("(?s)MEDIC4 was sent around.*MEDIC4 .* diverts", said), said


OUT_OF_VIEW = """
const end = document.querySelector("footer").getBoundingClientRect().top;
const parts = ["#about", "#desk", "#chain", "#links", "#scores", "#map", "#movements"];
return parts.filter((selector) => {
    const {height, bottom, right} = document.querySelector(selector).getBoundingClientRect();
    return height === 0 || bottom > end || right > innerWidth;
});
"""


@pytest.mark.separate(
    "all guards=services/extras/web/page/index.html,services/extras/web/page/common/page.css"
)
def test_the_first_screen():
    """A laptop shows the chain, the nodes, the whole map and the movements, also those from
    before the page was opened. Both names of a port find it."""
    from browser import Page, browser  # without Selenium, this skips the test

    with Demo(terminal=False) as demo, browser() as driver:
        size = {"width": 1280, "height": 800, "deviceScaleFactor": 1, "mobile": False}
        driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", size)
        page = Page(driver, demo.wait_for(r"(http://[^/]+/#\S+)\s", 120)[1])
        page.sees("#map .label", "Fukue")
        page.sees("#other-totals", "side")
        page.sees("#fleet", "PARCEL1")
        page.sees("#movements li li", "took off #", 120)
        driver.refresh()
        for step in "requested #", "cleared #", "took off #":
            page.sees("#movements li li", step, 10)
        for word in "reserved", "予約":
            page.sees("#states", word)
            assert driver.execute_script(OUT_OF_VIEW) == []
            page.click("#language")

        search = "return fetch('api/v1/ports?search=' + arguments[0]).then((r) => r.json())"
        for typed in "Kabashima", "椛島":
            ports = driver.execute_script(search, typed)["ports"]
            assert [port["name"] for port in ports] == ["kabashima"]


def test_stops_on_sigterm():
    """SIGTERM stops the cluster while it starts, and while it runs."""
    for pattern in ("start: ", "ready: in "):
        with Demo("--nodes", "3", terminal=False) as demo:
            demo.wait_for(pattern)
            demo.process.terminate()
            assert demo.wait_end() == 143, demo.process.returncode


def test_early_ctrl_c():
    """Ctrl-C prints no traceback while Python starts and loads the modules."""
    for milliseconds in range(5, 100, 10):
        with subprocess.Popen(
            [SCRIPT, "--help"], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True
        ) as process:
            time.sleep(milliseconds / 1000)
            process.send_signal(signal.SIGINT)
            err = process.stderr.read()
        assert not err


def test_goes_on():
    """After `down` and `up`, the cluster has the same ledger."""
    with Cluster(nodes=3, traffic=10) as cluster:
        made = cluster.wallet("alice", "reserve --port naha --pad A --from +5h")
        cluster.script("down")
        assert not processes(cluster.dir)
        assert "continue: the ledger in" in cluster.script("up"), (
            "up says that the ledger is not new"
        )
        state = cluster.wallet("alice", f"status {made['id']}")
        assert state["height"] == made["height"], state
        cluster.wait_agreement()


@pytest.mark.separate("ci")
def test_spares_others():
    """A demo in the directory of a running cluster leaves that alone. No signal
    goes to a process that has got the id of a node."""
    with Cluster(nodes=1) as cluster:
        running = processes(cluster.dir)
        code, _, err = run(SCRIPT, "--dir", cluster.dir)
        assert code == 1 and "is up already" in err, err
        assert processes(cluster.dir) == running

        cluster.script("down")
        cluster.start("other", "tail", "-f", cluster.conf(NAMES[0]))
        other = cluster.processes["other"]
        with open(cluster.dir / "pids" / NAMES[0], "w") as file:
            print(other.pid, file=file)
        cluster.script("kill", NAMES[0])
        assert other.poll() is None, "another process was killed"


def test_old_process_ids():
    """After a reboot, or in a new container, the file of one process can have
    the id that another one gets. `up` starts both."""
    with Cluster(nodes=1) as cluster:
        cluster.script("down")
        pids = Path(cluster.dir, "pids")
        (pids / "evaluator").symlink_to(pids / NAMES[0])
        cluster.script("up")
        assert cluster.pid("evaluator") != cluster.pid(NAMES[0]), processes(cluster.dir)


def test_page_elsewhere():
    """--listen moves the page, and the printed address reaches it."""
    with Cluster(nodes=1) as cluster:
        cluster.script("down")
        port = cluster.free_ports(1)
        for listen, host in ("127.0.0.2",) * 2, ("0.0.0.0", "127.0.0.1"):
            out = cluster.script("up", "--listen", f"{listen}:{port}")
            assert f"http://{host}:{port}/#" in out, out
            cluster.script("restart", "web")
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                f"http://{host}:{port}/"
            ).close()
            cluster.script("down")

        with socket.create_server(("127.0.0.1", port)):
            code, _, err = cluster.try_script("up", "--listen", f"0.0.0.0:{port}")
        assert code == 1 and "use another --listen" in err, err
        code, _, err = cluster.try_script("up", "--listen", port)
        assert code == 2 and "like 0.0.0.0:8080" in err, err


def test_paths_with_spaces():
    """The launcher runs from any path, through a link, and beside another
    Python. It writes nothing beside itself."""
    with Cluster(nodes=1) as cluster:
        cluster.script("down")
        copy = cluster.base / "Ann's checkout/run"
        shutil.copytree(
            SCRIPT.with_suffix(""), copy / "cluster", ignore=shutil.ignore_patterns("__pycache__")
        )
        script = cluster.base / "link"
        os.symlink(shutil.copy(SCRIPT, copy), script)
        shutil.copy(Path(SCRIPT.parent, "python.sh"), copy)
        before = list(os.walk(copy))

        cluster.dir = cluster.base / "Ann's cluster"
        code, out, err = run(
            script,
            "up",
            *cluster.options,
            "--dir",
            cluster.dir,
            "--airway",
            env={**os.environ, "PERCH_BIN": BIN, "PYTHONHOME": cluster.base},
        )
        assert code == 0, out + err
        export = shlex.split(out.splitlines()[-2])
        assert export == ["export", f"PERCH_CONFIG={cluster.wallet_conf('alice')}"], out
        code, out, err = run(cluster.dir / "control", "down")
        assert code == 0 and not processes(cluster.dir), out + err
        assert list(os.walk(copy)) == before


def test_damaged_directory():
    """`up` repairs what it can write again, and changes nothing in a directory
    that it cannot read. `down` works all the same."""
    with Cluster(nodes=1) as cluster:
        directory = cluster.dir
        mark = directory / "cluster.made"

        def refused(words):
            def files():
                return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}

            before = files()
            code, _, err = run(SCRIPT, "up", "--dir", cluster.dir)
            assert code == 1 and words in err and "another --dir" in err, err
            assert files() == before, "up has changed files"

        cluster.script("down")
        (directory / "cluster.json").write_text("[]")
        without_output = ("sh", "-c", '"$@" >&-', "sh", SCRIPT)
        code, _, _ = run(*without_output, "up", "--dir", cluster.dir)
        assert code == 0 and not (directory / "lock").read_text(), code
        assert json.loads((directory / "cluster.json").read_text()) == cluster.json, (
            "cluster.json is still damaged"
        )

        mark.write_text("1 21000 bft\n")  # an unknown format
        cluster.script("down")
        assert not processes(cluster.dir)
        refused("another release")
        mark.unlink()
        refused("would overwrite")

        # Settings that no cluster has written, and a ledger that has run.
        (directory / "genesis.zpl").rename(directory / "kept.zpl")
        refused("would overwrite")
        (directory / "kept.zpl").rename(directory / "genesis.zpl")
        for conf in [*directory.glob("conf/*"), *directory.glob("wallets/*")]:
            conf.unlink()
        refused("would overwrite")

        # Ctrl-C has come after the nodes' data were made, before the mark.
        for log in directory.glob("logs/*"):
            log.unlink()
        shutil.rmtree(directory / "data/evaluator")
        cluster.script("up", *cluster.options)


def test_frozen_node():
    """Both forms of status report a node that runs, but does not answer."""
    with Cluster(nodes=3) as cluster:
        leader = cluster.wait_leader()
        name = next(name for name in NAMES if name != leader)
        os.kill(cluster.pid(name), signal.SIGSTOP)
        try:
            for form in ([], ["--json"]):
                code, out, err = run(SCRIPT, "status", *form, "--dir", cluster.dir)
                assert code == 1 and "no answer: " + name in err, out + err
        finally:
            os.kill(cluster.pid(name), signal.SIGCONT)


class Lesson:
    """Runs the script without --dir, as in a classroom. The programs have a
    directory of their own here, so this cluster is the only one that
    the script finds."""

    def __init__(self, cluster):
        self.env = {**os.environ, "PERCH_BIN": cluster.base / "bin"}
        os.symlink(BIN, self.env["PERCH_BIN"])

    def run(self, *words):
        return run(SCRIPT, *words, env=self.env)

    def do(self, *words):
        code, out, err = self.run(*words)
        assert code == 0, f"{words}: {code} {out + err}"
        return out

    def fix(self, problem):
        """The status must report exactly this problem. Run the command that it
        names as the fix."""

        def reported():
            code, _, err = self.run("status")
            return code == 1 and err.startswith(problem) and err

        err = until(reported, 20, problem)
        assert err.count("run/cluster.sh ") == 1, err
        self.do(*err.split("run/cluster.sh ")[1].split())
        until(lambda: self.run("status")[0] == 0, 20, "all is well")


def test_lesson():
    """The leader is killed and then cut off, and status names the fix."""
    with Cluster(nodes=3, chaos=True, traffic=7) as cluster:
        lesson = Lesson(cluster)
        lesson.do("restart", "all", "--dir", cluster.dir)
        until(lambda: lesson.run("status")[0] == 0, 20, "all is well")
        name = lesson.do("kill", "leader").split()[-1]
        lesson.fix("not running: " + name)
        lesson.do("kill", "traffic")
        lesson.fix("not running: traffic")
        os.kill(cluster.pid("evaluator"), signal.SIGKILL)
        lesson.fix("evaluator ended by itself: ")
        assert any(
            "traffic" in row and "traffic.conf" in row for row in processes(cluster.dir).values()
        ), processes(cluster.dir)
        cluster.wallet("alice", "inquire naha")
        name = lesson.do("cut", "leader", "all").split()[-1]
        assert all(name in pair for pair in cluster.cuts()), name
        lesson.fix("links are cut")
        second = cluster.base / "second"
        shutil.copytree(cluster.dir, second)
        cluster.start(
            "view",
            lesson.env["PERCH_BIN"] / "perch-observer",
            "--config",
            second / "conf/observer.conf",
        )
        code, _, err = lesson.run("heal")
        assert code == 2 and f"--dir {cluster.dir} or --dir {second}" in err, err
        cluster.stop("view")
        lesson.do("down")
        code, _, err = lesson.run("status")
        assert code == 1 and "no cluster runs" in err, err
