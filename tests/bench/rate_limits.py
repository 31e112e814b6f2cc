"""tests/bench/rate_limits.py -- the parts of release.py in which one company books at
its full speed, and another one now and then.

The other company's time is the median of its bookings: `quiet_ms` without the
flood, and `beside_ms` with it.
"""

import itertools
import json
import socket
import statistics
import time

import airway_fairness
import airway_floods as floods
import airways
import machine

AIRWAY_SECONDS = 7  # of each flood; the other company calls once a second
NODE_SECONDS, NODE_RATE = 2, 20


class Service:
    """perch-airway with the companies alice and bob. It ends with the cluster."""

    def __init__(self, cluster):
        self.port = cluster.first_port + 3 * len(cluster.nodes)
        cluster.path("jwks").write_text(json.dumps({"keys": [airways.jwk(airways.KEY)]}))
        command = cluster.command(
            "perch-airway",
            f"--data={cluster.path('airway')}",
            f"--listen=127.0.0.1:{self.port}",
            f"--jwt-keys={cluster.path('jwks')}",
            f"--jwt-issuer={airways.ISSUER}",
            f"--jwt-audience={airways.AUDIENCE}",
            f"--company={airways.COMPANIES['alice']}={cluster.path('load.key')}",
            f"--company={airways.COMPANIES['bob']}={cluster.path('load.key.1')}",
        )
        process = cluster.spawn("airway", command)
        cluster.helpers.append(process)

        def listens():
            machine.check_alive(process, cluster.path("airway.log"))
            return "the service is at" in cluster.log("airway")

        machine.until(listens, "perch-airway listens")

    def connect(self):
        return socket.create_connection(("127.0.0.1", self.port), 120)


def airway(side, _):
    with machine.Cluster(side.build, wallets=2) as cluster:
        cluster.wait_for_leader()
        service, minutes = Service(cluster), itertools.count(0, 5)

        def bookings(_):
            while True:
                floods.booked.value += 1
                window, port = divmod(floods.booked.value, cluster.ports - 1)
                yield floods.post(airways.element(f"p{1 + port}", 5 * window))

        def median_ms(count, pause_s):
            took = []
            with service.connect() as link:
                for minute in itertools.islice(minutes, count):
                    request = floods.post(airways.element("p0", minute), bearer=airway_fairness.BOB)
                    time.sleep(pause_s)
                    begun = time.monotonic()
                    airway_fairness.ask(link, request)
                    took.append(1000 * (time.monotonic() - begun))
            return statistics.median(took)

        while True:
            quiet_ms = median_ms(airway_fairness.BOOKINGS // 2, airway_fairness.PAUSE)
            with floods.flooded(service, bookings) as statuses:
                begun = time.monotonic()
                beside_ms = median_ms(AIRWAY_SECONDS, 1)
                seconds = time.monotonic() - begun
            floods.wait_for_end(service)
            yield {
                "per_second": statuses[200] / seconds,
                "quiet_ms": quiet_ms,
                "beside_ms": beside_ms,
            }


def company(side, _):
    """The flood goes to the leader, and the other company asks a follower."""
    while True:
        with machine.Cluster(side.build, wallets=2) as cluster:
            result = company_round(cluster)
        yield result


def company_round(cluster):
    medians = []

    def book_now_and_then():
        command = cluster.command(
            "perch-load",
            "--prove",
            f"--key={cluster.path('load.key.1')}",
            f"--node={cluster.followers()[0]}",
            f"--rate={NODE_RATE}",
            f"--seconds={NODE_SECONDS}",
            f"--seed={1_000_000 + 100_000 * len(medians)}",
        )
        medians.append(json.loads(machine.output(*command))["p50_ms"])

    cluster.wait_for_leader()
    book_now_and_then()
    alone = cluster.load(NODE_SECONDS, "--prove", "--flight", 64)
    cluster.load(machine.TIMEOUT_S, "--prove", "--flight", 64, meanwhile=book_now_and_then)
    kept = {field: alone[field] for field in ("per_second", "p99_ms", "lost", "others")}
    return {**kept, "quiet_ms": medians[0], "beside_ms": medians[1]}
