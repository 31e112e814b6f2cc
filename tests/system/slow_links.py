#!/usr/bin/env python3
"""tests/system/slow_links.py -- everybody gets in over a slow link.

Clients are 600 ms away from the nodes in each direction, as over a satellite.
perch-relay listens where clients look for the nodes, and the nodes listen
elsewhere.
"""
import itertools
import os
import re
import signal
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, SANITIZED, Cluster, expect, main  # noqa: E402
from cluster import run, until  # noqa: E402

CLIENT_MS, NODE_MS = 600, 300
RESERVED_S = 10


class Relay:
    """Stands between the clients of a cluster, and its nodes and evaluator."""

    def __init__(self, c):
        self.c, self.dir = c, os.path.join(c.dir, "slow")
        self.names = [node["name"] for node in c.json["nodes"]] + ["evaluator"]
        os.mkdir(self.dir)
        c.script("stop", "all")
        with open(os.path.join(self.dir, "links"), "w") as file:
            for name, row in zip(self.names, [*c.json["nodes"],
                                              c.json["evaluator"]]):
                for kind in {"request", "publish"} & set(row):
                    outside = row[kind].partition("//")[2]
                    inside = outside.replace("127.0.0.1", "127.0.0.2")
                    c.set_conf(name, '%s = "tcp://%s"' % (kind, inside))
                    file.write("client %s %s %s\n" % (name, outside, inside))
        c.start("slow", os.path.join(BIN, "perch-relay"), self.dir)
        c.script("restart", "all")
        self.changes = 0

    def delay(self, delay_ms):
        self.changes += 1
        with open(os.path.join(self.dir, "rules"), "w") as file:
            file.write("%d\n" % self.changes)
            for name in self.names:
                file.write("delay client %s %d\n" % (name, delay_ms))
        self.c.processes["slow"].send_signal(signal.SIGHUP)
        until(self.is_applied, 10, "the links are slow")

    def is_applied(self):
        try:
            with open(os.path.join(self.dir, "applied")) as file:
                return int(file.read()) == self.changes
        except OSError:
            return False


def reserve(c, *more, minutes=10):
    """Reserve a pad so long from now. Return after how many seconds the wallet
    has ended."""
    begun = time.monotonic()
    c.wallet("alice", "reserve", "--port", "haneda", "--from",
             "+%dm" % minutes, *more)
    return time.monotonic() - begun


def clients_get_in():
    with Cluster(nodes=1) as c:
        relay = Relay(c)
        c.wait_leader()
        relay.delay(CLIENT_MS)
        seconds = reserve(c, "--pad", "A", "--timeout", "10s")
        print("reserved in %.1f s" % seconds)
        expect(SANITIZED or seconds < RESERVED_S, "%.1f s" % seconds)


def nodes_name_the_setting():
    """The nodes are 300 ms apart. They say which setting they need, and with it
    they elect a leader and make blocks."""
    with Cluster(nodes=3, chaos=True) as c:
        names = [node["name"] for node in c.json["nodes"]]
        for a, b in itertools.combinations(names, 2):
            c.script("delay", a, b, NODE_MS)
        needed = until(lambda: re.search(
            r"Set election = (\d+)", "".join(map(c.log, names))), 20, "a fix")
        code, out, _ = run(os.path.join(BIN, "perch-node"), "doctor",
                           "--config", "%s/conf/%s.conf" % (c.dir, names[0]))
        expect(code == 1 and "Set election = " in out, out)
        c.script("stop", *names)
        for name in names:
            c.set_conf(name, "election = " + needed.group(1))
        c.script("restart", *names)
        print("reserved in %.1f s" % reserve(c))
        terms = [c.log(name).count(" in term ") for name in names]
        print("reserved in %.1f s" % reserve(c))
        expect(terms == [c.log(name).count(" in term ") for name in names],
               "another election")


if __name__ == "__main__":
    main(clients_get_in, nodes_name_the_setting)
