"""tests/support/slow_link.py -- a TCP relay that delays all bytes."""

import signal
import time

from cluster import BIN, until


class Links:
    """A running perch-relay, whose links lead from "client" to each of `names`."""

    def start(self):
        self.cluster.start(self.dir.name, BIN / "perch-relay", self.dir)
        self.changes = 0

    def delay(self, delay_ms):
        """Delay each direction by so much."""
        self.apply("delay client {} " + str(delay_ms))

    def cut(self):
        """Close nothing, and keep all bytes until the next delay()."""
        self.apply("cut client {}")

    def apply(self, rule):
        self.changes += 1
        with open(self.dir / "rules", "w") as file:
            file.write(f"{self.changes}\n")
            for name in self.names:
                file.write(rule.format(name) + "\n")
        self.cluster.processes[self.dir.name].send_signal(signal.SIGHUP)
        until(self.is_applied, 10, "the relay has its new rules")

    def is_applied(self):
        try:
            return int((self.dir / "applied").read_text()) == self.changes
        except OSError:
            return False


class WebRelay(Links):
    """Stands between a browser and perch-web. `address` replaces `behind`."""

    def __init__(self, cluster, behind):
        self.cluster, self.dir, self.names = cluster, cluster.dir / "slow-web", ["web"]
        self.address = f"127.0.0.1:{cluster.free_ports(1)}"
        self.dir.mkdir()
        (self.dir / "links").write_text(f"client web {self.address} {behind}\n")
        (self.dir / "rules").write_text("0\n")
        self.start()
        until(self.is_applied, 10, "the relay runs")


class Relay(Links):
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
        self.start()
        cluster.script("restart", "all")


def reserve(cluster, *more, minutes=10):
    """Reserve a pad so long from now. Return after how many seconds the wallet
    has ended."""
    begun = time.monotonic()
    cluster.wallet("alice", f"reserve --port haneda --from +{minutes}m", *more)
    return time.monotonic() - begun
