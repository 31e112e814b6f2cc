"""tests/support/hosts.py -- several machines on one link, for one test.

    def test():
        with hosts.Link() as link:
            blue = link.add("blue", "2001:db8::1/64", "192.0.2.1/24")
            blue.run("perch-wallet", ...)

    hosts.main(test)

Each machine is a network namespace with a directory of its own. A bridge joins
them, in an outer namespace that has no way out. The test has its own
/etc/hosts. An ordinary user can do all this if the kernel allows `unshare -r`.
"""
import os
import shutil
import subprocess
import sys
import tempfile

import cluster
from cluster import expect

INSIDE = "PERCH_TEST_IN_NAMESPACE"


def check(*command):
    code, out, err = cluster.run(*command)
    expect(code == 0, "%s ends with %d: %s%s" % (command, code, out, err))
    return out


class Host:
    def __init__(self, link, name):
        self.name = name
        self.dir = os.path.join(link.dir, name)
        os.mkdir(self.dir)
        # The namespace lives as long as this process, which ends with the test.
        self.holder = subprocess.Popen(
            ["unshare", "-n", "sh", "-c", "echo && exec cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.holder.stdout.readline()
        self.enter = ["nsenter", "-t", str(self.holder.pid), "-n"]
        self.processes = {}

    def run(self, program, *arguments):
        """Run a program of Perch. Return (exit code, stdout, stderr)."""
        return cluster.run(*self.enter, os.path.join(cluster.BIN, program),
                           *arguments, cwd=self.dir)

    def shell(self, line):
        return check(*self.enter, "sh", "-ec", line)

    def write(self, name, text):
        with open(os.path.join(self.dir, name), "w") as file:
            file.write(text)

    def start(self, program, *arguments):
        """Start a program of Perch, or one with a whole path."""
        name = os.path.basename(program)
        with open(os.path.join(self.dir, name + ".log"), "a") as log:
            self.processes[name] = subprocess.Popen(
                [*self.enter, os.path.join(cluster.BIN, program), *arguments],
                cwd=self.dir, stdout=log, stderr=log, stdin=subprocess.DEVNULL)

    def kill(self, name):
        process = self.processes.pop(name)
        process.kill()
        process.wait()

    def log(self, name):
        with open(os.path.join(self.dir, name + ".log"),
                  errors="replace") as file:
            return file.read()


class Link:
    def __enter__(self):
        self.dir = tempfile.mkdtemp(prefix="perch-test-")
        self.hosts = {}
        self.names = os.path.join(self.dir, "hosts")
        self.add_name("localhost", "127.0.0.1", "::1")
        check("mount", "--bind", self.names, "/etc/hosts")
        check("ip", "link", "add", "name", "bridge0", "up", "type", "bridge",
              "mcast_snooping", "0")
        return self

    def __exit__(self, kind, error, trace):
        for host in self.hosts.values():
            for name in list(host.processes):
                host.kill(name)
                if kind is not None:
                    print("---- %s on %s" % (name, host.name))
                    print(*host.log(name).splitlines()[-15:], sep="\n")
            check("ip", "link", "delete", "dev", "to-" + host.name)
            host.holder.communicate()
        check("ip", "link", "delete", "dev", "bridge0")
        check("umount", "/etc/hosts")
        shutil.rmtree(self.dir)

    def add_name(self, name, *addresses):
        with open(self.names, "a") as file:
            file.writelines("%s %s\n" % (one, name) for one in addresses)

    def add(self, name, *addresses):
        """Add a machine with these addresses, like 192.0.2.1/24."""
        host = self.hosts[name] = Host(self, name)
        check("ip", "link", "add", "name", "to-" + name, "master", "bridge0",
              "up", "type", "veth", "peer", "name", "eth0", "netns",
              host.holder.pid)
        host.shell("ip link set lo up; ip link set eth0 up; " + "; ".join(
            "ip address add %s dev eth0%s" % (one, " nodad" * (":" in one))
            for one in addresses))
        return host


def main(*tests, apart=()):
    """Run cluster.main in namespaces of its own, or skip the tests."""
    if INSIDE in os.environ:
        return cluster.main(*tests, apart=apart)

    os.environ["PATH"] += ":/usr/sbin:/sbin"
    cluster.needs("ip", "install iproute2")
    inside = ["unshare", "--map-root-user", "--net", "--mount"]
    code, _, err = cluster.run(
        *inside, "sh", "-ec", "ip link add type bridge; ip link add type veth; "
        "ip address add 2001:db8::1/64 dev lo; "
        "mount --bind /dev/null /etc/hosts")
    if code:
        cluster.skip("this system allows no network namespaces with IPv6: " +
                     err.strip())
    os.environ[INSIDE] = "1"
    return os.execvp(inside[0], [*inside, sys.executable, *sys.argv])
