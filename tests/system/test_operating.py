"""tests/system/test_operating.py -- runs all commands of run/docs/operating and of
run/docs/flying/first-flight.md, one after another.

Each machine of the handbook is a directory here. Each command must print what
the handbook shows.
"""

# test: ci seconds=130 needs=web

import os
import re
import shutil
import signal
import subprocess
import tempfile
import urllib.error
import urllib.request
from pathlib import Path

import pytest

import node_tutorial
from cluster import BIN, PORTS_EACH, ROOT, TIMEOUT_FACTOR, processes, reserve_ports, run, until

PROGRAMS = "perch-node", "perch-evaluator", "perch-controller"
HANDBOOK = ROOT / "run/docs/operating"
SCP = """#!/bin/bash
# scp [-r] FILE... HOST: for machines that are directories.
to=${!#}
cp "${@:1:$#-1}" "../${to%:}/"
"""


def handbook():
    """Return the text of all pages, in the order of their index."""

    def read(name):
        return (HANDBOOK / name).read_text()

    pages = re.findall(r"^- \[.*?\]\((.*?)\)", read("README.md"), re.M)
    assert {*pages, "README.md"} == set(os.listdir(HANDBOOK)), pages
    pages.remove("containers.md")  # it has another network, and its own test
    return re.sub(r"^```.*?^```", "", "".join(map(read, pages)), flags=re.M | re.S)


def steps(text):
    """Return (machine, command, the lines below it) for each command
    of the handbook."""
    found = []
    for line in text.split("\n"):
        prompt = re.match(r"    (\w+)\$ (.*)", line)
        if prompt:
            found.append([*prompt.groups(), []])
        elif line.startswith("    ") and found[-1][1].endswith("\\"):
            found[-1][1] = found[-1][1][:-1] + line.strip()
        elif line.startswith("    "):
            found[-1][2].append(line[4:])
    return found


def needs_second_key(words):
    """True for a change that the handbook shows for one key only, as its index
    explains."""
    return "authority.conf" in words and words[1] not in ("limits", "reset-nodes")


class Machines:
    def __init__(self):
        self.base = Path(tempfile.mkdtemp(prefix="perch-test-"))
        self.first, self.name = reserve_ports()
        self.nodes = {}
        (self.base / "bin").mkdir()
        (self.base / "bin/scp").write_text(SCP)
        (self.base / "bin/scp").chmod(0o755)
        self.env = {**os.environ, "PATH": f"{self.base}/bin:{BIN}:{os.environ['PATH']}"}

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        for name, node in self.nodes.items():
            node.kill()
            node.wait()
            if kind is not None:
                print(f"---- {name}\n{(self.base / name / 'log').read_text()[-3000:]}")
        left = processes(self.base)
        shutil.rmtree(self.base)
        self.name.close()
        assert kind is not None or not left, f"left: {left}"

    def real(self, text):
        """Replace names of keys by the keys, and the handbook's addresses by
        ports of this machine."""

        def key(found):
            name = found.group(1)
            (path,) = list((self.base / name).glob("*.key")) or [self.base / "desk" / f"{name}.key"]
            return re.search("public (.*)", Path(path).read_text()).group(1)

        def port(found):
            host, number = map(int, found.groups("1"))
            return f"127.0.0.1:{self.first + 3 * (host - 1) + number - 1}"

        text = re.sub(r"KEY_(\w+)", key, text)
        return re.sub(r"192\.0\.2\.(\d)(?::700(\d))?", port, text)

    def start(self, machine, words):
        assert machine not in self.nodes, "one runs already"
        with open(self.base / machine / "log", "a") as log:
            self.nodes[machine] = subprocess.Popen(
                words, cwd=self.base / machine, env=self.env, stdout=log, stderr=log
            )

    def stop(self, machine):
        """Stop a node as Ctrl-C does."""
        node = self.nodes.pop(machine)
        node.send_signal(signal.SIGINT)
        assert node.wait(TIMEOUT_FACTOR * 20) == 0, "it ends with an error"

    def shell(self, where, command):
        return run("bash", "-c", self.real(command), cwd=where, env=self.env)

    def do(self, machine, command, expected):
        where = self.base / machine
        where.mkdir(parents=True, exist_ok=True)
        words = command.split()
        if words[0] == "cat":  # a file that the operator writes
            with open(where / words[1], "x") as file:
                file.write(self.real("\n".join(expected) + "\n"))
        elif command == "^C":
            self.stop(machine)
        elif words[0] in PROGRAMS and words[1] == "--config":
            self.start(machine, words)
        elif words[0] == "perch-web":
            self.web = f"127.0.0.1:{self.first + PORTS_EACH - 1}"
            self.start(machine, [*words, "--listen", self.web])
        else:
            if machine in self.nodes and words[0] == "rm":
                until(lambda: self.nodes[machine].poll() == 0, 20, "the node ends by itself")
                del self.nodes[machine]
            if needs_second_key(words):
                _, out, err = self.shell(where, command.replace("authority.conf", "second.conf"))
                assert "refused: approvals" in out, out + err
            code, out, err = self.shell(where, command)
            if expected == ["outcome unknown: ..."]:
                assert code == 3 and "outcome unknown" in err, out + err
                return
            if "set-time" in words and "no_jump" in out:
                return  # no clock was wrong here
            assert code == int(expected[:1] != [] and expected[0].startswith("refused")), (
                f"{code}: {out}{err}"
            )
            for line in expected:
                assert line.rstrip(".") in out, f"{line!r} is not in {out}"


def is_healthy(web):
    """True if the perch-web at this address is healthy. Otherwise print why not."""
    try:
        with urllib.request.urlopen(f"http://{web}/healthz", timeout=20):
            return True
    except urllib.error.HTTPError as refusal:
        print(refusal.read().decode())
    except OSError as error:
        print(error)
    return False


def test_every_command():
    found = steps(handbook())
    with Machines() as machines:
        for machine, command, expected in found:
            print(f"{machine}$ {command}", flush=True)
            machines.do(machine, command, expected)
        until(lambda: is_healthy(machines.web), 20, "perch-web has followed")


def test_the_first_flight():
    """Without routers and autopilots, the guide leads to ports that list both
    aircraft, and to wallets that wait for them."""
    found = steps(
        re.sub(r"(?ms)^```.*?^```", "", (HANDBOOK / "../flying/first-flight.md").read_text())
    )
    ports = {}

    def udp_port(address):
        port = ports.setdefault((machine, address.group()), machines.first + len(ports))
        return f"127.0.0.1:{port}"

    def has_printed(name, text):
        assert machines.nodes[name].poll() is None, name + " has ended"
        return text in (machines.base / name / "log").read_text()

    with Machines() as machines:
        for machine in {step[0] for step in found}:
            (machines.base / machine).mkdir()
        for machine, command, expected in found:
            command = re.sub(r"[\d.]+:145\d\d", udp_port, command)
            if command.startswith("perch-wallet fly"):
                until(lambda: has_printed("haneda", "newest state"), 30, "the ledger runs")
                machines.start(machine, command.split())
            elif not command.startswith("mavlink-routerd"):
                machines.do(machine, command, expected)

        for name in "haneda", "kansai":
            for text in "JA01XY is listed", "JA02XY is listed":
                until(lambda: has_printed(name, text), 20, text)
        for name in "alice", "bob":
            until(lambda: has_printed(name, "aircraft's telemetry"), 20, name + " waits")


@pytest.mark.separate
def test_the_tutorial():
    def page_is_healthy(picture, address, printed):
        until(lambda: is_healthy(address.removeprefix("http://")), 20, picture)

    node_tutorial.follow(page_is_healthy)


def sources():
    for folder in "shared", "services":
        for top, _, names in os.walk(ROOT / folder):
            for name in names:
                if name.endswith(".c"):
                    yield Path(top, name).read_text()


def test_every_message():
    """Each message that the handbook explains must be in the source code."""
    symptoms = " ".join(re.findall(r"^\*\*Symptom:.*", handbook(), re.M))
    quoted = [words for words in re.findall("`(.*?)`", symptoms) if " " in words]
    code = re.sub(r'"\s*"', "", "\n".join(sources()))
    assert len(quoted) >= 20, quoted
    assert [words for words in quoted if words not in code] == [], "no program says this"


def test_every_alert():
    """Each alert must be a symptom in the handbook."""
    alerts = re.findall(r"alert: (\w+)", (ROOT / "run/conf/alerts.yml").read_text())
    symptoms = " ".join(re.findall(r"^\*\*Symptom:.*", handbook(), re.M))
    assert set(re.findall(r"`(Perch\w+)`", symptoms)) == set(alerts)
