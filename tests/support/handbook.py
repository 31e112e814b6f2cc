"""tests/support/handbook.py -- reads the commands of run/docs/operating, and runs
them on the guides' machines.

`Machines` has what the guides' notation means. `Folders` makes each machine a
folder, without root; tests/systemd makes it a container with the real package.
"""

import os
import re
import shutil
import socket
import subprocess
import tempfile
from pathlib import Path

from cluster import BIN, PORTS_EACH, ROOT, TIMEOUT_FACTOR, processes, reserve_ports, run, until

HANDBOOK = ROOT / "run/docs/operating"
PACKAGE = ROOT / "run/package"
SCP = """#!/bin/bash
# scp [-r] FILE... HOST: for machines whose home folders are neighbours.
to=../${!#}
mkdir -p "${to%:}" && cp "${@:1:$#-1}" "${to%:}/"
"""


def without_blocks(text):
    return re.sub(r"(?ms)^ *```.*?^ *```", "", text)


def handbook():
    """Return the text of all pages, in the order of their index."""

    def read(name):
        return (HANDBOOK / name).read_text()

    pages = re.findall(r"^- \[.*?\]\((.*?)\)", read("README.md"), re.M)
    assert {*pages, "README.md"} >= set(os.listdir(HANDBOOK)), pages
    pages.remove("containers.md")  # it has another network, and its own test
    return without_blocks("".join(map(read, pages)))


def steps(text):
    """Return (machine, command, the lines below it) for each command."""
    found = []
    for line in text.split("\n"):
        prompt = re.match(r"    ([\w,]+)\$ (.*)", line)
        if prompt:
            found.append([*prompt.groups(), []])
        elif line.startswith("    ") and found[-1][1].endswith("\\"):
            found[-1][1] = found[-1][1][:-1] + line.strip()
        elif line.startswith("    "):
            found[-1][2].append(line[4:])
    return [(name, *rest) for names, *rest in found for name in names.split(",")]


def needs_second_key(words):
    """True for a change that the handbook shows for one key only, as its index
    explains."""
    return "authority.conf" in words and words[1] not in ("limits", "reset-nodes")


def write_script(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(0o755)


class Machines:
    """Each machine has its home folder in `base`. A subclass adds
    shell(machine, command), which returns (exit code, stdout, stderr)."""

    def __init__(self, base):
        self.base, self.keys, self.is_restored = base, {}, False

    def note_keys(self, machine):
        """A key has the name of its machine, or on desk that of its file."""
        for path in (self.base / machine).glob("*.key"):
            if public := re.search("public (.*)", path.read_text()):
                self.keys.setdefault(path.stem if machine == "desk" else machine, public[1])

    def real(self, machine, text):
        return re.sub(r"KEY_(\w+)", lambda name: self.keys[name[1]], text)

    def follow(self, text):
        for machine, command, expected in steps(text):
            print(f"{machine}$ {command}", flush=True)
            self.do(machine, command, expected)

    def do(self, machine, command, expected=()):
        """Run a command, check that it prints these lines, and return its output."""
        words = command.split()
        if words[0] == "cat":  # a file that the operator writes
            command = "\n".join([f"set -C; cat >{words[1]} <<'END'", *expected, "END"])
            expected = []
        elif needs_second_key(words):
            _, out, err = self.shell(machine, command.replace("authority.conf", "second.conf"))
            assert "refused: approvals" in out, out + err

        code, out, err = self.shell(machine, command)
        self.note_keys(machine)
        self.is_restored |= "perch-node restore" in command
        if self.is_restored and "perch-wallet statement" in command:
            assert code == 3 and "restored from a backup" in err, out + err
        elif expected == ["outcome unknown: ..."]:
            assert code == 3 and "outcome unknown" in err, out + err
        elif "set-time" not in words or "no_jump" not in out:  # no clock was wrong here
            is_refused = bool(expected) and expected[0].startswith("refused")
            assert code == is_refused, f"{command}: {code}: {out}{err}"
            for line in expected:
                assert self.real(machine, line).rstrip(".") in out, f"{line!r} is not in {out}"
        return out


class Folders(Machines):
    """Runs the package's perch-setup and the command lines of its units, with
    the system's paths below each home folder. It has no users and no sandbox."""

    def __init__(self):
        super().__init__(Path(tempfile.mkdtemp(prefix="perch-test-")))
        self.first, self.claim = reserve_ports()
        self.web = f"127.0.0.1:{self.first + PORTS_EACH - 1}"
        self.running = {}  # (machine, program): process

    def __enter__(self):
        return self

    def __exit__(self, kind, error, trace):
        for name, process in self.running.items():
            process.kill()
            process.wait()
            if kind is not None:
                print(f"---- {name}\n{self.log(*name).read_text()[-3000:]}")
        left = processes(self.base)
        shutil.rmtree(self.base)
        self.claim.close()
        assert kind is not None or not left, f"left: {left}"

    def real(self, machine, text):
        """Also replace the guides' addresses by ports of this machine."""

        def port(found):
            host, number = map(int, found.groups("1"))
            return f"127.0.0.1:{self.first + 3 * (host - 1) + number - 1}"

        text = re.sub(r"192\.0\.2\.(\d+)(?::700(\d)|:7100)?", port, super().real(machine, text))
        return below(self.base / machine / ".root", text)

    def place(self, machine, **variables):
        """Return the working directory and the environment of a command."""
        root = self.base / machine / ".root"
        if not root.exists():
            install_below(root)
        path = f"{root}/bin:{BIN}:{os.environ['PATH']}"
        return {"cwd": root.parent, "env": {**os.environ, "PATH": path, **variables}}

    def log(self, machine, program):
        return self.base / machine / f"{program}.log"

    def start(self, machine, words, stdin=os.devnull, **variables):
        name, place = (machine, words[0]), self.place(machine, **variables)
        assert name not in self.running, "one runs already"
        with open(self.log(*name), "a") as log, open(stdin) as source:
            self.running[name] = subprocess.Popen(
                words, stdin=source, stdout=log, stderr=log, **place
            )
        return self.running[name]

    def start_unit(self, machine, unit):
        """Return when the service is ready, or the backup is complete."""
        text = self.real(machine, (PACKAGE / f"perch.{unit}.service").read_text())
        words = re.search(r"ExecStart=/usr/bin/([^$\n]*)", text)[1].split()
        if unit == "perch-backup":
            self.log(machine, unit).write_text(self.run_job(machine, words))
            return

        words += ["--listen", self.web] * (unit == "perch-web")
        stdin = re.findall("StandardInput=file:(.*)", text)
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notices:
            notices.bind("")  # a free abstract name
            notices.settimeout(TIMEOUT_FACTOR * 30)
            address = "@" + notices.getsockname()[1:].decode()
            self.start(machine, words, *stdin, NOTIFY_SOCKET=address)
            assert notices.recv(100) == b"READY=1"

    def run_job(self, machine, words):
        code, out, err = run(*words, **self.place(machine))
        assert code == 0, out + err
        return out

    def systemctl(self, machine, verb, unit):
        if unit.endswith(".timer"):
            assert (PACKAGE / f"perch.{unit}").exists()
            return

        if verb in ("stop", "disable --now", "restart"):
            process = self.running[machine, unit]
            process.terminate()
            assert process.wait(TIMEOUT_FACTOR * 20) == 0, "it ends with an error"
            del self.running[machine, unit]
        if verb in ("start", "enable --now", "restart") and (machine, unit) not in self.running:
            self.start_unit(machine, unit)

    def shell(self, machine, command):
        verbs = "start|stop|restart|enable --now|disable --now"
        if found := re.fullmatch(f"sudo systemctl ({verbs}) (.*)", command):
            for unit in found[2].split():
                self.systemctl(machine, found[1], unit)
        elif found := re.match(r"while systemctl is-active --quiet (\S+);", command):
            until(lambda: self.running[machine, found[1]].poll() == 0, 20, "it ends by itself")
        elif command == "sudo apt install ./perch_*.deb":
            for unit in [unit for host, unit in self.running if host == machine]:
                self.systemctl(machine, "restart", unit)
        else:
            assert not re.search(r"\b(systemctl|apt) ", command), "this would change the host"
            return run("bash", "-c", self.real(machine, command), **self.place(machine))
        return 0, "", ""


def below(root, text):
    """Move the package's paths in a text below `root`."""
    return re.sub(r"/(etc|var/lib|var/backups)/perch", lambda path: f"{root}{path[0]}", text)


def install_below(root):
    """Make the package's folders, and the commands that the guides use in root/bin."""
    for folder in "/etc/perch", *re.findall(r"d (/\S+)", (PACKAGE / "perch.tmpfiles").read_text()):
        Path(below(root, folder)).mkdir(parents=True, exist_ok=True)
    for name, text in {
        "perch-setup": below(root, (PACKAGE / "perch-setup").read_text()),
        "scp": SCP,
        "sudo": '#!/bin/sh\nexec "$@"\n',
        "runuser": '#!/bin/sh\nshift 3\nexec "$@"\n',
        "journalctl": '#!/bin/sh\ncat "$2.log"\n',
    }.items():
        write_script(root / "bin" / name, text)
