"""run/bench/peers.py -- does the job of perch-load with PostgreSQL and etcd.

The job: clients reserve a pad for a window, and every third request asks for a
window that is already taken. A request is answered when the reservation is on
the disks of two machines at least, here of two processes. All processes listen
on loopback and keep their files in a temporary directory, like Perch's nodes.
Neither system signs or encrypts anything.

PostgreSQL has one synchronous standby and an exclusion constraint; pgbench is
the client. etcd has three members, and takes a window's key only if it is free
(etcd_client.py). As root, all of them run as `nobody`, because PostgreSQL
refuses to run as root.
"""
import glob
import json
import os
import pwd
import re
import signal
import statistics
import subprocess
import sys
import urllib.request

import etcd_client
from machine import Cluster, Running, output, until

TABLE = """
CREATE EXTENSION btree_gist;
CREATE TABLE reservation (pad int, slot tstzrange, operator text,
    EXCLUDE USING gist (pad WITH =, slot WITH &&));
"""
# Every client counts its own requests in `n`. `window` and the pads are those
# of perch-load.
RESERVE = r"""
\set n :n + 1
\set window CASE WHEN :n % 3 = 2 THEN :n - 1 ELSE :n END * :clients + :client_id
\set start 2000000000 + :window / 80 * 60
INSERT INTO reservation VALUES (:window % 80,
    tstzrange(to_timestamp(:start), to_timestamp(:start + 30)), 'load')
    ON CONFLICT DO NOTHING;
"""


def result(per_second, p50_ms, granted, answered):
    """Return the throughput, which includes refusals, and the median time of
    the granted requests."""
    if not 0.6 < granted / max(1, answered) < 0.7:
        sys.exit("run/bench.sh: %d of %d requests were granted, not two thirds"
                 % (granted, answered))
    return {"tx_per_second": per_second, "p50_ms": p50_ms}


class Perch(Cluster):
    def reserve(self, seconds, clients):
        # A node limits the transactions of one wallet. A single client that
        # waits for each answer can be faster, so it uses several in turn.
        load = self.load(seconds, "--flight", clients, "--wallets",
                         max(clients, 8), "--conflicts")
        answered = load["granted"] + load["refused"]
        return {"follower_us": load["follower_us"],
                **result(answered / load["seconds"], load["p50_ms"],
                         load["granted"], answered)}


class Peer(Running):
    """Another system, as an ordinary user."""

    def __init__(self):
        super().__init__()
        self.processes = []
        self.prefix = []
        if os.geteuid() == 0:
            user = pwd.getpwnam("nobody")
            os.chown(self.dir, user.pw_uid, user.pw_gid)
            self.prefix = ["setpriv", "--reuid", str(user.pw_uid), "--regid",
                           str(user.pw_gid), "--clear-groups"]

    def running(self):
        return self.processes

    def write(self, name, text):
        with open(self.path(name), "a") as file:
            file.write(text)

    def run(self, *command):
        return output(*self.prefix, "env", "-C", self.dir, *command)

    def spawn(self, name, *command):
        with open(self.path(name + ".log"), "w") as log:
            self.processes.append(subprocess.Popen(
                [*self.prefix, *command], cwd=self.dir, stdout=log, stderr=log,
                stdin=subprocess.DEVNULL))


class PostgreSQL(Peer):
    def start(self):
        self.bin = max(glob.glob("/usr/lib/postgresql/*/bin"))
        self.port, second = self.first_port, self.first_port + 1
        self.run(self.bin + "/initdb", "-D", "primary", "-U", "perch", "-A",
                 "trust", "--no-locale", "-E", "UTF8", "--no-sync")
        self.write("primary/postgresql.conf", "unix_socket_directories = ''\n"
                   "synchronous_standby_names = '*'\nlog_min_messages = fatal\n"
                   "port = %d\n" % self.port)
        self.postgres("primary")
        until(lambda: subprocess.run(
            [self.bin + "/pg_isready", "-q", *self.server()],
            check=False).returncode == 0, "PostgreSQL is ready")
        self.run(self.bin + "/pg_basebackup", "-D", "standby", "-R", "-c",
                 "fast", "--no-sync", *self.server())
        self.write("standby/postgresql.conf", "port = %d\n" % second)
        self.postgres("standby")
        # This ends when the standby has it, too.
        self.sql(TABLE)
        self.write("reserve.sql", RESERVE)

    def __exit__(self, *_):
        # SIGTERM would wait for the clients, and so for the standby.
        for process in self.processes:
            process.send_signal(signal.SIGINT)
        super().__exit__()

    def server(self):
        return "-h", "127.0.0.1", "-p", str(self.port), "-U", "perch"

    def postgres(self, name):
        self.spawn(name, self.bin + "/postgres", "-D", name)

    def sql(self, text):
        return self.run(self.bin + "/psql", "-q", "-v", "ON_ERROR_STOP=1",
                        *self.server(), "-d", "postgres", "-c", text)

    def reserve(self, seconds, clients):
        """Send as many requests as take about `seconds`. With a duration,
        pgbench would count the time for its connections, too."""
        self.sql("TRUNCATE reservation")
        out = self.run(
            self.bin + "/pgbench", "-n", "-M", "prepared", "-c", clients, "-j",
            min(clients, os.cpu_count()), "-t",
            seconds * max(100, 500 // clients), "-D", "n=0", "-D",
            "clients=%d" % clients, "-f", "reserve.sql", "-l",
            "--log-prefix=log%d" % clients, *self.server(), "postgres")
        counts, granted = {}, []
        for path in glob.glob(self.path("log%d.*" % clients)):
            with open(path) as file:
                for line in file:
                    client, _, took_us = line.split()[:3]
                    counts[client] = counts.get(client, 0) + 1
                    if counts[client] % 3 != 2:
                        granted.append(int(took_us))
        rows = int(self.sql(
            "COPY (SELECT count(*) FROM reservation) TO STDOUT"))
        if rows != len(granted):
            sys.exit("run/bench.sh: PostgreSQL has %d reservations, not %d" % (
                rows, len(granted)))
        return result(float(re.search(r"^tps = (\S+)", out, re.M).group(1)),
                      statistics.median(granted) / 1000, rows,
                      sum(counts.values()))


class Etcd(Peer):
    def start(self):
        ports = range(self.first_port, self.first_port + 6)
        self.clients = ["http://127.0.0.1:%d" % port for port in ports[:3]]
        peers = ["http://127.0.0.1:%d" % port for port in ports[3:]]
        members = ",".join("m%d=%s" % pair for pair in enumerate(peers))
        for i, (client, peer) in enumerate(zip(self.clients, peers)):
            name = "m%d" % i
            self.spawn(name, "etcd", "--name", name, "--data-dir", name,
                       "--listen-client-urls", client,
                       "--advertise-client-urls", client,
                       "--listen-peer-urls", peer,
                       "--initial-advertise-peer-urls", peer,
                       "--initial-cluster", members, "--log-level", "error")
        until(self.find_leader, "a leader of etcd")

    def find_leader(self):
        """Find the member that leads: it answers faster than the others."""
        for url in self.clients:
            try:
                with urllib.request.urlopen(url + "/v3/maintenance/status",
                                            b"{}", timeout=5) as answer:
                    status = json.load(answer)
            except OSError:
                return False
            if status.get("leader") == status["header"]["member_id"]:
                self.port = int(url.rsplit(":", 1)[1])
                return True
        return False

    def reserve(self, seconds, clients):
        lasted, answered, granted = etcd_client.load(
            self.port, seconds, clients, b"%d/" % clients)
        return result(answered / lasted, statistics.median(granted) / 1000,
                      len(granted), answered)
