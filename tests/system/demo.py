#!/usr/bin/env python3
"""tests/system/demo.py -- run/cluster.sh as people use it.

It shows a live view in a terminal until Ctrl-C, and plain lines without a
terminal. A stopped cluster can go on in its directory. No process and no
temporary file is left behind.
"""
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
import sys
import tempfile
import time
import urllib.request
from pathlib import Path

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, SCRIPT, Cluster, expect, main  # noqa: E402
from cluster import processes, run, until  # noqa: E402

NAMES = ["the_leader_node", "the_blue_sky", "white_noise", "yellow_submarine",
         "green_planet"]


class Demo:
    """Runs the script in its own TMPDIR, and collects its
    output in self.text."""

    def __init__(self, *options, terminal):
        self.base = tempfile.mkdtemp(prefix="perch-test-")
        self.text, self.escapes = "", False
        ours, theirs = pty.openpty() if terminal else os.pipe()
        self.output = ours
        self.process = subprocess.Popen(
            [SCRIPT, *options], stdin=theirs if terminal else
            subprocess.DEVNULL, stdout=theirs, stderr=subprocess.STDOUT,
            preexec_fn=(lambda: os.login_tty(theirs)) if terminal else
            os.setsid,
            env={**os.environ, "TMPDIR": self.base, "TERM": "xterm"})
        os.close(theirs)

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        if kind is not None:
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
        return until(there, seconds, "%r in %r" % (pattern, self.text[-500:]))

    def wait_end(self, seconds=30):
        def ended():
            self.read()
            return self.process.poll() is not None
        until(ended, seconds, "the end")
        expect(not processes(self.base), "processes: %s" % processes(
            self.base))
        expect(os.listdir(self.base) == [], os.listdir(self.base))
        return self.process.returncode


def in_a_terminal():
    with Demo("--traffic", "10", terminal=True) as demo:
        demo.wait_for("ready: in ")
        for name in NAMES:
            demo.wait_for(r"[1-5] %s" % name)
        demo.wait_for(r"(alice|bob) reserved (haneda|kansai|naha)/[ABC]")
        directory = demo.wait_for("ready: in (.*);")[1]
        run(SCRIPT, "kill", "the_blue_sky", "--dir", directory)
        demo.wait_for("the_blue_sky is down")
        os.write(demo.output, b"p")
        demo.wait_for("paused  p go on")
        os.write(demo.output, b"\x03")
        expect(demo.wait_end() in (130, -signal.SIGINT),
               demo.process.returncode)


def without_a_terminal():
    with Demo("--nodes", "3", "--seconds", "10", "--traffic", "10",
              terminal=False) as demo:
        demo.wait_for("start: the_leader_node the_blue_sky white_noise and")
        demo.wait_for("ready: in ")
        expect(demo.wait_end() == 0, demo.process.returncode)
        expect(not demo.escapes, "escapes without a terminal")
        expect(re.search(r"reserved|block", demo.text), demo.text)


def stops_on_sigterm():
    """SIGTERM stops the cluster while it starts, and while it runs."""
    for pattern in ("start: ", "ready: in "):
        with Demo("--nodes", "3", terminal=False) as demo:
            demo.wait_for(pattern)
            demo.process.terminate()
            expect(demo.wait_end() == 143, demo.process.returncode)


def early_ctrl_c():
    """Ctrl-C prints no traceback while Python starts and loads the modules."""
    for milliseconds in range(5, 100, 10):
        with subprocess.Popen([SCRIPT, "--help"], stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, text=True) as process:
            time.sleep(milliseconds / 1000)
            process.send_signal(signal.SIGINT)
            err = process.stderr.read()
        expect(not err, err)


def goes_on():
    """After `down` and `up`, the cluster has the same ledger."""
    with Cluster(nodes=3, traffic=10) as c:
        made = c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                        "--from", "+5h")
        c.script("down")
        expect(not processes(c.dir), processes(c.dir))
        expect("continue: the ledger in" in c.script("up"),
               "up says that the ledger is not new")
        state = c.wallet("alice", "status", made["id"])
        expect(state["height"] == made["height"], state)
        c.wait_agreement()


def spares_others():
    """A demo in the directory of a running cluster leaves that alone. No signal
    goes to a process that has got the id of a node."""
    with Cluster(nodes=1) as c:
        running = processes(c.dir)
        code, _, err = run(SCRIPT, "--dir", c.dir)
        expect(code == 1 and "is up already" in err, err)
        expect(processes(c.dir) == running, processes(c.dir))

        c.script("down")
        c.start("other", "tail", "-f", c.conf(NAMES[0]))
        other = c.processes["other"]
        with open(os.path.join(c.dir, "pids", NAMES[0]), "w") as file:
            print(other.pid, file=file)
        c.script("kill", NAMES[0])
        expect(other.poll() is None, "another process was killed")


def old_process_ids():
    """After a reboot, or in a new container, the file of one process can have
    the id that another one gets. `up` starts both."""
    with Cluster(nodes=1) as c:
        c.script("down")
        pids = Path(c.dir, "pids")
        (pids / "evaluator").symlink_to(pids / NAMES[0])
        c.script("up")
        expect(c.pid("evaluator") != c.pid(NAMES[0]), processes(c.dir))


def page_elsewhere():
    """--listen moves the page, and the printed address reaches it."""
    with Cluster(nodes=1) as c:
        c.script("down")
        port = c.free_ports(1)
        for listen, host in ("127.0.0.2",) * 2, ("0.0.0.0", "127.0.0.1"):
            out = c.script("up", "--listen", "%s:%d" % (listen, port))
            expect("http://%s:%d/#" % (host, port) in out, out)
            c.script("restart", "web")
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                "http://%s:%d/" % (host, port)).close()
            c.script("down")

        with socket.create_server(("127.0.0.1", port)):
            code, _, err = c.try_script("up", "--listen", "0.0.0.0:%d" % port)
        expect(code == 1 and "use another --listen" in err, err)
        code, _, err = c.try_script("up", "--listen", port)
        expect(code == 2 and "like 0.0.0.0:8080" in err, err)


def paths_with_spaces():
    """The launcher runs from any path, through a link, and beside another
    Python. It writes nothing beside itself."""
    with Cluster(nodes=1) as c:
        c.script("down")
        copy = os.path.join(c.base, "Ann's checkout", "run")
        shutil.copytree(SCRIPT.removesuffix(".sh"), copy + "/cluster",
                        ignore=shutil.ignore_patterns("__pycache__"))
        script = os.path.join(c.base, "link")
        os.symlink(shutil.copy(SCRIPT, copy), script)
        shutil.copy(os.path.join(os.path.dirname(SCRIPT), "python.sh"), copy)
        before = list(os.walk(copy))

        c.dir = os.path.join(c.base, "Ann's cluster")
        code, out, err = run(script, "up", *c.options, "--dir", c.dir,
                             "--airway", env={**os.environ, "PERCH_BIN": BIN,
                                              "PYTHONHOME": c.base})
        expect(code == 0, out + err)
        expect(shlex.split(out.splitlines()[-1])[-1] == c.wallet_conf("alice"),
               out)
        code, out, err = run(os.path.join(c.dir, "control"), "down")
        expect(code == 0 and not processes(c.dir), out + err)
        expect(list(os.walk(copy)) == before, list(os.walk(copy)))


def damaged_directory():
    """`up` repairs what it can write again, and changes nothing in a directory
    that it cannot read. `down` works all the same."""
    with Cluster(nodes=1) as c:
        directory = Path(c.dir)
        mark = directory / "cluster.made"

        def refused(words):
            def files():
                return {path: path.read_bytes() for path in directory.rglob("*")
                        if path.is_file()}
            before = files()
            code, _, err = run(SCRIPT, "up", "--dir", c.dir)
            expect(code == 1 and words in err and "another --dir" in err, err)
            expect(files() == before, "up has changed files")

        c.script("down")
        (directory / "cluster.json").write_text("[]")
        without_output = ("sh", "-c", '"$@" >&-', "sh", SCRIPT)
        code, _, _ = run(*without_output, "up", "--dir", c.dir)
        expect(code == 0 and not (directory / "lock").read_text(), code)
        expect(json.loads((directory / "cluster.json").read_text()) == c.json,
               "cluster.json is still damaged")

        mark.write_text("1 21000 bft\n")  # as release 0.19 writes it
        c.script("down")
        expect(not processes(c.dir), processes(c.dir))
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
        c.script("up", *c.options)


def frozen_node():
    """Both forms of status report a node that runs, but does not answer."""
    with Cluster(nodes=3) as c:
        leader = c.wait_leader()
        name = next(name for name in NAMES if name != leader)
        os.kill(c.pid(name), signal.SIGSTOP)
        try:
            for form in ([], ["--json"]):
                code, out, err = run(SCRIPT, "status", *form, "--dir", c.dir)
                expect(code == 1 and "no answer: " + name in err, out + err)
        finally:
            os.kill(c.pid(name), signal.SIGCONT)


class Lesson:
    """Runs the script without --dir, as in a classroom. The programs have a
    directory of their own here, so this cluster is the only one that
    the script finds."""

    def __init__(self, c):
        self.env = {**os.environ, "PERCH_BIN": os.path.join(c.base, "bin")}
        os.symlink(BIN, self.env["PERCH_BIN"])

    def run(self, *words):
        return run(SCRIPT, *words, env=self.env)

    def do(self, *words):
        code, out, err = self.run(*words)
        expect(code == 0, "%s: %d %s" % (words, code, out + err))
        return out

    def fix(self, problem):
        """The status must report exactly this problem. Run the command that it
        names as the fix."""
        def reported():
            code, _, err = self.run("status")
            return code == 1 and err.startswith(problem) and err
        err = until(reported, 20, problem)
        expect(err.count("run/cluster.sh ") == 1, err)
        self.do(*err.split("run/cluster.sh ")[1].split())
        until(lambda: self.run("status")[0] == 0, 20, "all is well")


def lesson():
    """The leader is killed and then cut off, and status names the fix."""
    with Cluster(nodes=3, chaos=True, traffic=7) as c:
        lesson = Lesson(c)
        lesson.do("restart", "all", "--dir", c.dir)
        until(lambda: lesson.run("status")[0] == 0, 20, "all is well")
        name = lesson.do("kill", "leader").split()[-1]
        lesson.fix("not running: " + name)
        lesson.do("kill", "traffic")
        lesson.fix("not running: traffic")
        os.kill(c.pid("evaluator"), signal.SIGKILL)
        lesson.fix("evaluator ended by itself: ")
        expect(any("traffic" in row and "traffic.conf" in row
                   for row in processes(c.dir).values()), processes(c.dir))
        c.wallet("alice", "inquire", "naha")
        name = lesson.do("cut", "leader", "all").split()[-1]
        expect(all(name in pair for pair in c.cuts()), name)
        lesson.fix("links are cut")
        second = os.path.join(c.base, "second")
        shutil.copytree(c.dir, second)
        c.start("view", lesson.env["PERCH_BIN"] + "/perch-observer",
                "--config", second + "/conf/observer.conf")
        code, _, err = lesson.run("heal")
        expect(code == 2 and "--dir %s or --dir %s" % (c.dir, second) in err, err)
        c.stop("view")
        lesson.do("down")
        code, _, err = lesson.run("status")
        expect(code == 1 and "no cluster runs" in err, err)


if __name__ == "__main__":
    main(in_a_terminal, without_a_terminal, stops_on_sigterm, early_ctrl_c,
         goes_on, spares_others, old_process_ids, page_elsewhere,
         paths_with_spaces, damaged_directory, frozen_node, lesson)
