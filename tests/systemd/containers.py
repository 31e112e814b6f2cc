"""tests/systemd/containers.py -- the guides' machines as containers of systemd-nspawn.

A machine boots when a guide first names it, from an overlay on a fresh Debian,
and installs the package. The caller must have its own namespaces for mounts and
processes, as run/test.sh gives it.
"""

import contextlib
import ctypes
import hashlib
import os
import platform
import re
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from cluster import ROOT, run, until
from debian_root import bootstrap
from handbook import SCP, Machines, write_script

CLONE_NEWNET = 0x40000000
CGROUPS = Path("/sys/fs/cgroup")
USER_ID = 1000
PREPARE = f"""
useradd --uid {USER_ID} --no-create-home admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
echo 'APT::Get {{ Assume-Yes true; ReInstall true; }};' >/etc/apt/apt.conf.d/unattended
echo "127.0.0.1 localhost $(hostname)" >/etc/hosts
ip address add 192.0.2.$1/24 dev host0
ip link set host0 up
"""


def must(*command, **more):
    code, out, err = run(*command, **more)
    assert code == 0, f"{command}: {out}{err}"
    return out


def fresh_debian(deb):
    """Return a folder with this machine's release of Debian, and the libraries
    that the package names. It stays in build/, for the next run."""
    release = platform.freedesktop_os_release()["VERSION_CODENAME"]
    depends = [each.split()[0] for each in must("dpkg-deb", "-f", deb, "Depends").split(",")]
    packages = ",".join(["systemd-sysv,dbus,sudo,iproute2,curl,tzdata", *depends])
    name = f"{release}-{hashlib.sha256(packages.encode()).hexdigest()[:8]}"
    folder = ROOT / "build/systemd" / name
    if folder.exists():
        return folder

    draft = folder.with_suffix(".new")
    shutil.rmtree(draft, ignore_errors=True)
    draft.mkdir(parents=True)
    bootstrap(draft, packages)
    return draft.rename(folder)


class Containers(Machines, contextlib.ExitStack):
    def __init__(self, deb, hosts):
        """`hosts` has the last number of each address that the guides name."""
        assert os.getpid() == 1, "run/test.sh systemd runs this test"
        contextlib.ExitStack.__init__(self)
        self.deb, self.hosts, self.debian = deb, hosts, fresh_debian(deb)
        self.top = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="perch-test-")))
        Machines.__init__(self, self.top / "home")
        self.base.mkdir()
        os.chown(self.base, USER_ID, USER_ID)
        (self.top / "srv").mkdir()  # all machines share it
        self.leaders = {}  # machine: the process id of its systemd

        assert ctypes.CDLL(None).unshare(CLONE_NEWNET) == 0
        must("ip", "link", "add", "guides", "up", "type", "bridge")
        must("mount", "-t", "tmpfs", "none", "/run")
        must("mount", "-t", "sysfs", "none", "/sys")
        must("mount", "-t", "cgroup2", "none", CGROUPS)
        own = re.search("(?m)^0::/(.*)", Path("/proc/self/cgroup").read_text())[1]
        self.cgroup = CGROUPS / own / self.top.name
        self.cgroup.mkdir()
        self.callback(run, "find", self.cgroup, "-type", "d", "-delete")

    def __exit__(self, kind, error, trace):
        for machine in self.leaders if kind is not None else ():
            log = run(*self.inside(machine), "journalctl", "-n30", "-u", "perch-*")[1]
            print(f"---- {machine}\n{log}")
        return super().__exit__(kind, error, trace)

    def inside(self, machine):
        """Return the words that run a command as a machine's root."""
        path = "PATH=/usr/local/bin:/usr/sbin:/usr/bin"
        return "nsenter", "-at", self.leaders[machine], "env", "-i", path

    def install(self, machine):
        root, upper, work = (self.top / machine / name for name in ("root", "upper", "work"))
        for folder in root, upper, work, self.base / machine:
            folder.mkdir(parents=True, exist_ok=True)
        layers = f"lowerdir={self.debian},upperdir={upper},workdir={work}"
        must("mount", "-t", "overlay", "-o", layers, "none", root)
        self.callback(run, "umount", root)

        write_script(root / "usr/local/bin/scp", SCP)
        os.chown(self.base / machine, USER_ID, USER_ID)
        (self.base / machine).chmod(0o700)
        shutil.copy(self.deb, self.base / machine)
        self.boot(machine, root)
        host = self.hosts.get(machine, 100 + len(self.leaders))
        must(*self.inside(machine), "sh", "-ec", PREPARE, "sh", host)
        self.do(machine, "sudo apt install ./perch_*.deb")

    def boot(self, machine, root):
        cgroup, log = self.cgroup / machine, self.top / machine / "console"
        cgroup.mkdir()
        nspawn = subprocess.Popen(
            [
                *("sh", "-c", f'echo $$ >{cgroup}/cgroup.procs && exec "$@" >{log} 2>&1', "sh"),
                *("systemd-nspawn", "--boot", "--register=no", "--keep-unit", "--link-journal=no"),
                *(f"--machine={machine}", f"--directory={root}", "--network-bridge=guides"),
                *(f"--bind={self.base}:/home", f"--bind={self.top}/srv:/srv"),
            ],
            stdin=subprocess.DEVNULL,
        )
        self.callback(nspawn.wait)
        self.callback(nspawn.send_signal, signal.SIGTERM)  # an orderly shutdown

        def find_leader():
            assert nspawn.poll() is None, log.read_text()
            members = cgroup / "payload/init.scope/cgroup.procs"
            return members.exists() and min(map(int, members.read_text().split()), default=0)

        def has_booted():
            state = run(*self.inside(machine), "systemctl", "is-system-running", "--wait")[1]
            return state.strip() in ("running", "degraded")

        self.leaders[machine] = until(find_leader, 60, f"systemd starts on {machine}")
        until(has_booted, 60, f"{machine} boots")

    def shell(self, machine, command):
        if machine not in self.leaders:
            self.install(machine)
        return run(
            *(*self.inside(machine), f"HOME=/home/{machine}"),
            *("setpriv", "--reuid=admin", "--regid=admin", "--init-groups"),
            *("bash", "-c", "cd; " + self.real(machine, command)),
            stdin=subprocess.DEVNULL,
        )
