"""tests/support/slow_link.py -- a TCP relay that delays all bytes."""

import signal
import time

from cluster import BIN, until


class Relay:
    """Stands between the clients of a cluster, and its nodes and evaluator."""

    def __init__(self, cluster):
        self.cluster, self.dir = cluster, cluster.dir / "slow"
        self.names = [node["name"] for node in cluster.json["nodes"]] + ["evaluator"]
        self.dir.mkdir()
        cluster.script("stop", "all")
        with open(self.dir / "links", "w") as file:
            for name, row in zip(self.names, [*cluster.json["nodes"], cluster.json["evaluator"]]):
                for kind in {"request", "publish"} & set(row):
                    outside = row[kind].partition("//")[2]
                    inside = outside.replace("127.0.0.1", "127.0.0.2")
                    cluster.set_conf(name, f'{kind} = "tcp://{inside}"')
                    file.write(f"client {name} {outside} {inside}\n")
        cluster.start("slow", BIN / "perch-relay", self.dir)
        cluster.script("restart", "all")
        self.changes = 0

    def delay(self, delay_ms):
        self.changes += 1
        with open(self.dir / "rules", "w") as file:
            file.write(f"{self.changes}\n")
            for name in self.names:
                file.write(f"delay client {name} {delay_ms}\n")
        self.cluster.processes["slow"].send_signal(signal.SIGHUP)
        until(self.is_applied, 10, "the links are slow")

    def is_applied(self):
        try:
            return int((self.dir / "applied").read_text()) == self.changes
        except OSError:
            return False


def reserve(cluster, *more, minutes=10):
    """Reserve a pad so long from now. Return after how many seconds the wallet
    has ended."""
    begun = time.monotonic()
    cluster.wallet("alice", "reserve", "--port", "haneda", "--from", f"+{minutes}m", *more)
    return time.monotonic() - begun
