"""tests/bench/peers.py -- does the job of perch-load with PostgreSQL and etcd.

The job: clients reserve a pad for a window, and every third request asks for a
window that is already taken. A request is answered when the reservation is on
the disks of two machines at least, here of two processes. All processes listen
on loopback and keep their files in a temporary directory, like Perch's nodes.
Neither system signs or encrypts anything.

All systems count alike. Throughput and processor time count every answer, also
a refusal. The time of a request is the median of the granted ones. Connecting
is not measured. Each client asks the leader, the primary or, with bft, the first
node. The clients of Perch verify each answer.

PostgreSQL has one synchronous standby and an exclusion constraint; pgbench is
the client. etcd has three members, and takes a window's key only if it is free
(etcd_client.py). As root, all of them run as `nobody`, because PostgreSQL
refuses to run as root.
"""

import collections
import glob
import json
import os
import pwd
import shutil
import signal
import statistics
import subprocess
import sys
import time
import urllib.request
from pathlib import Path

import etcd_client
import network
from machine import Meter, output, until
from networks import BareCluster

# A pad of Perch holds 31,744 reservations, so a long run needs many pads.
PORTS = 100
PADS = PORTS * len(network.PADS)
POSTGRESQL = "/usr/lib/postgresql/*/bin"
WARM_UP_S = 0.5
LIVE_MAX = 800000
# A node limits the transactions of one wallet. A single client that waits for
# each answer can be faster, so it uses several wallets in turn.
PERCH_JOBS = {
    "1": ("--flight", 1, "--wallets", 8, "--prove"),
    "64": ("--flight", 64, "--wallets", 64, "--prove"),
    "companies": ("--flight", 64, "--wallets", 8, "--prove"),
}

TABLE = """
CREATE EXTENSION btree_gist;
CREATE TABLE reservation (pad int, slot tstzrange, operator text,
    EXCLUDE USING gist (pad WITH =, slot WITH &&));
"""
# Every client counts its own requests in `n`. The windows and the pads are
# those of perch-load.
WINDOW = r"""
\set n :n + 1
\set window CASE WHEN :n % 3 = 2 THEN :n - 1 ELSE :n END * :clients + :client_id
\set pad{i} :window % {pads}
\set start{i} 2000000000 + :window / {pads} * 60
"""
ROW = "(:pad{i}, tstzrange(to_timestamp(:start{i}), to_timestamp(:start{i} + 30)), 'load')"


def has_postgresql():
    return bool(glob.glob(POSTGRESQL + "/pgbench"))


def are_installed():
    return has_postgresql() and bool(shutil.which("etcd"))


def check_share(granted, answered):
    # A slow machine may answer so few requests that one of them changes the share.
    if not answered or not 0.6 * answered - 1 < granted < 0.7 * answered + 1:
        sys.exit(f"run/bench.sh: {granted} of {answered} requests were granted, not two thirds")


def reserve(cluster, seconds, job):
    """Do the job with Perch."""
    load = network.load(
        cluster, seconds, *PERCH_JOBS[job], "--conflicts", "--fill", "--live", LIVE_MAX
    )
    check_share(load["granted"], load["sent"])
    return load


class Peer(BareCluster):
    """Another system, as an ordinary user."""

    def up(self):
        super().up()
        self.prefix = ["env", "-C", self.dir]
        if os.geteuid() == 0:
            user = pwd.getpwnam("nobody")
            for folder in self.base, self.dir:
                os.chown(folder, user.pw_uid, user.pw_gid)
            ids = f"--reuid={user.pw_uid}", f"--regid={user.pw_gid}"
            self.prefix += "setpriv", *ids, "--clear-groups"

    def __exit__(self, *failure):
        # After SIGTERM, PostgreSQL would wait for its clients, and so for the standby.
        for process in self.processes.values():
            process.send_signal(signal.SIGINT)
        super().__exit__(*failure)

    def write(self, name, text):
        with open(self.dir / name, "a") as file:
            file.write(text)

    def run(self, *command):
        return output(*self.prefix, *command)

    def spawn(self, name, *command):
        self.start(name, *self.prefix, *command)


class PostgreSQL(Peer):
    # Clients, and the requests in each statement.
    JOBS = {"1": (1, 1), "64": (64, 1), "batches": (8, 8)}

    def up(self):
        super().up()
        self.bin = max(glob.glob(POSTGRESQL))
        self.port, second = self.first_port, self.first_port + 1
        self.run(
            self.bin + "/initdb",
            "-D",
            "primary",
            "-U",
            "perch",
            "-A",
            "trust",
            "--no-locale",
            "-E",
            "UTF8",
            "--no-sync",
        )
        self.write(
            "primary/postgresql.conf",
            "unix_socket_directories = ''\nsynchronous_standby_names = '*'\n"
            f"log_min_messages = fatal\nport = {self.port}\n",
        )
        self.postgres("primary")
        until(self.is_ready, "PostgreSQL is ready")
        self.run(
            self.bin + "/pg_basebackup",
            "-D",
            "standby",
            "-R",
            "-c",
            "fast",
            "--no-sync",
            *self.server(),
        )
        self.write("standby/postgresql.conf", f"port = {second}\n")
        self.postgres("standby")
        # This ends when the standby has it, too.
        self.sql(TABLE)

    def server(self):
        return "-h", "127.0.0.1", "-p", str(self.port), "-U", "perch"

    def is_ready(self):
        command = [self.bin + "/pg_isready", "-q", *self.server()]
        return subprocess.run(command, check=False).returncode == 0

    def postgres(self, name):
        self.spawn(name, self.bin + "/postgres", "-D", name)

    def sql(self, text):
        return self.run(
            self.bin + "/psql",
            "-q",
            "-v",
            "ON_ERROR_STOP=1",
            *self.server(),
            "-d",
            "postgres",
            "-c",
            text,
        )

    @staticmethod
    def children(process):
        return [
            int(pid)
            for pid in Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
        ]

    def pgbench(self, seconds, job):
        """Run pgbench. Return the meter of `seconds` in the middle of its run,
        when all clients are connected and warm."""
        clients, rows = self.JOBS[job]
        self.write(
            job + ".sql",
            "".join(WINDOW.format(i=i, pads=PADS) for i in range(rows))
            + "INSERT INTO reservation VALUES "
            f"{', '.join(ROW.format(i=i) for i in range(rows))} ON CONFLICT DO "
            "NOTHING;\n",
        )
        servers = {name: self.processes[name] for name in ("primary", "standby")}
        self.spawn(
            "pgbench",
            self.bin + "/pgbench",
            "-n",
            "-M",
            "prepared",
            "-c",
            str(clients),
            "-j",
            str(min(clients, os.cpu_count())),
            "-T",
            str(seconds + 1),
            "-D",
            "n=0",
            "-D",
            f"clients={clients}",
            "-f",
            job + ".sql",
            "-l",
            "--log-prefix=log" + job,
            *self.server(),
            "postgres",
        )
        client = self.processes["pgbench"]

        time.sleep(WARM_UP_S)
        meter = Meter(
            {
                "client": [client.pid],
                **{name: [server.pid, *self.children(server)] for name, server in servers.items()},
            }
        )
        time.sleep(seconds)
        meter.stop()
        if client.poll() is not None or client.wait() != 0:
            sys.exit("run/bench.sh: pgbench has failed: " + self.log("pgbench"))
        self.stop("pgbench")
        return meter

    def statements(self, job):
        """Yield for each statement of pgbench: how many of its requests were
        granted, its duration in microseconds, and the time of its end."""
        rows, counts = self.JOBS[job][1], collections.Counter()
        for path in self.dir.glob(f"log{job}.*"):
            with open(path) as file:
                for line in file:
                    client, _, took_us, _, second, us = map(int, line.split())
                    first = counts[client] + 1
                    counts[client] += rows
                    yield (
                        sum(n % 3 != 2 for n in range(first, first + rows)),
                        took_us,
                        second + us / 1e6,
                    )

    def reserve(self, seconds, job):
        self.sql("TRUNCATE reservation")
        meter = self.pgbench(seconds, job)
        statements = list(self.statements(job))
        expected = sum(granted for granted, _, _ in statements)
        found = int(self.sql("COPY (SELECT count(*) FROM reservation) TO STDOUT"))
        if found != expected:
            sys.exit(f"run/bench.sh: PostgreSQL has {found} reservations, not {expected}")

        measured = [
            (granted, took_us)
            for granted, took_us, end in statements
            if meter.begin <= end < meter.end
        ]
        answered = len(measured) * self.JOBS[job][1]
        check_share(sum(granted for granted, _ in measured), answered)
        return {
            "per_second": answered / (meter.end - meter.begin),
            "p50_ms": statistics.median(took_us for granted, took_us in measured if granted) / 1000,
            **meter.costs(answered),
        }


class Etcd(Peer):
    JOBS = {"1": 1, "64": 64}  # requests under way
    MEMBERS = 3

    def urls(self, group):
        first = self.first_port + group * self.MEMBERS
        return [f"http://127.0.0.1:{port}" for port in range(first, first + self.MEMBERS)]

    def up(self):
        super().up()
        self.clients, peers = self.urls(0), self.urls(1)
        members = ",".join(f"m{i}={peer}" for i, peer in enumerate(peers))
        for i, (client, peer) in enumerate(zip(self.clients, peers)):
            name = f"m{i}"
            self.spawn(
                name,
                "etcd",
                "--name",
                name,
                "--data-dir",
                name,
                "--listen-client-urls",
                client,
                "--advertise-client-urls",
                client,
                "--listen-peer-urls",
                peer,
                "--initial-advertise-peer-urls",
                peer,
                "--initial-cluster",
                members,
                "--log-level",
                "error",
            )
        until(self.find_leader, "a leader of etcd")

    def find_leader(self):
        """Find the member that leads: it answers faster than the others."""
        for url in self.clients:
            try:
                with urllib.request.urlopen(
                    url + "/v3/maintenance/status", b"{}", timeout=5
                ) as answer:
                    status = json.load(answer)
            except OSError:
                return False
            if status.get("leader") == status["header"]["member_id"]:
                self.port = int(url.rsplit(":", 1)[1])
                return True
        return False

    def reserve(self, seconds, job):
        meter = Meter(
            {"client": [os.getpid()], **{name: [each.pid] for name, each in self.processes.items()}}
        )
        lasted, answered, granted = etcd_client.load(
            self.port, seconds, self.JOBS[job], job.encode() + b"/", PADS
        )
        meter.stop()
        check_share(len(granted), answered)
        return {
            "per_second": answered / lasted,
            "p50_ms": statistics.median(granted) / 1000,
            **meter.costs(answered),
        }
