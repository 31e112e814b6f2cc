"""tests/support/hosts.py -- several machines on one link, for one test.

    @pytest.mark.namespace
    def test():
        with hosts.Link() as link:
            blue = link.add("blue", "2001:db8::1/64", "192.0.2.1/24")
            blue.run("perch-wallet", ...)

Each machine is a network namespace with a directory of its own. A bridge joins
them, in an outer namespace that has no way out. The test has its own
/etc/hosts. An ordinary user can do all this if the kernel allows `unshare -r`.
"""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

from cluster import BIN, run, skip

INSIDE = "PERCH_TEST_IN_NAMESPACE"


def check(*command):
    code, out, err = run(*command)
    assert code == 0, f"{command} ends with {code}: {out}{err}"
    return out


class Host:
    def __init__(self, link, name):
        self.name = name
        self.dir = link.dir / name
        self.dir.mkdir()
        # The namespace lives as long as this process, which ends with the test.
        self.holder = subprocess.Popen(
            ["unshare", "-n", "sh", "-c", "echo && exec cat"],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        self.holder.stdout.readline()
        self.enter = ["nsenter", "-t", str(self.holder.pid), "-n"]
        self.processes = {}

    def run(self, program, *arguments):
        """Run a program of Perch. Return (exit code, stdout, stderr)."""
        return run(*self.enter, BIN / program, *arguments, cwd=self.dir)

    def shell(self, line):
        return check(*self.enter, "sh", "-ec", line)

    def write(self, name, text):
        (self.dir / name).write_text(text)

    def start(self, program, *arguments):
        """Start a program of Perch, or one with a whole path."""
        name = Path(program).name
        with open(self.dir / f"{name}.log", "a") as log:
            self.processes[name] = subprocess.Popen(
                [*self.enter, BIN / program, *arguments],
                cwd=self.dir,
                stdout=log,
                stderr=log,
                stdin=subprocess.DEVNULL,
            )

    def kill(self, name):
        process = self.processes.pop(name)
        process.kill()
        process.wait()

    def log(self, name):
        return (self.dir / f"{name}.log").read_text(errors="replace")


class Link:
    def __enter__(self):
        self.dir = Path(tempfile.mkdtemp(prefix="perch-test-"))
        self.hosts = {}
        self.names = self.dir / "hosts"
        self.add_name("localhost", "127.0.0.1", "::1")
        check("mount", "--bind", self.names, "/etc/hosts")
        check("ip", "link", "add", "name", "bridge0", "up", "type", "bridge", "mcast_snooping", "0")
        return self

    def __exit__(self, kind, error, trace):
        for host in self.hosts.values():
            for name in list(host.processes):
                host.kill(name)
                if kind is not None:
                    print(f"---- {name} on {host.name}")
                    print(*host.log(name).splitlines()[-15:], sep="\n")
            check("ip", "link", "delete", "dev", "to-" + host.name)
            host.holder.communicate()
        check("ip", "link", "delete", "dev", "bridge0")
        check("umount", "/etc/hosts")
        shutil.rmtree(self.dir)

    def add_name(self, name, *addresses):
        with open(self.names, "a") as file:
            file.writelines(f"{one} {name}\n" for one in addresses)

    def add(self, name, *addresses):
        """Add a machine with these addresses, like 192.0.2.1/24."""
        host = self.hosts[name] = Host(self, name)
        check(
            "ip",
            "link",
            "add",
            "name",
            "to-" + name,
            "master",
            "bridge0",
            "up",
            "type",
            "veth",
            "peer",
            "name",
            "eth0",
            "netns",
            host.holder.pid,
        )
        host.shell(
            "ip link set lo up; ip link set eth0 up; "
            + "; ".join(
                f"ip address add {one} dev eth0{' nodad' * (':' in one)}" for one in addresses
            )
        )
        return host


def is_inside():
    """True if this process runs in the namespaces of a test."""
    return INSIDE in os.environ


def run_in_namespaces(*command):
    """Run a command as root of new user, network and mount namespaces, or skip
    the test. Return its exit code and its output."""
    environment = {**os.environ, INSIDE: "1", "PATH": os.environ["PATH"] + ":/usr/sbin:/sbin"}
    if not shutil.which("ip", path=environment["PATH"]):
        skip("there is no ip; install iproute2")

    inside = ["unshare", "--map-root-user", "--net", "--mount"]
    code, _, err = run(
        *inside,
        "sh",
        "-ec",
        "ip link add type bridge; ip link add type veth; "
        "ip address add 2001:db8::1/64 dev lo; "
        "mount --bind /dev/null /etc/hosts",
        env=environment,
    )
    if code:
        skip("this system allows no network namespaces with IPv6: " + err.strip())

    done = subprocess.run(
        [*inside, *command],
        env=environment,
        text=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        check=False,
    )
    return done.returncode, done.stdout
