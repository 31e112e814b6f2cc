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

import airway_floods as floods
import airways
import machine
import network

AIRWAY_SECONDS = 7  # of each flood; the other company calls once a second
QUIET_BOOKINGS, QUIET_PAUSE_S = 25, 0.02
NODE_SECONDS, NODE_RATE = 2, 20


class Service:
    """perch-airway with the companies alice and bob. It ends with the cluster."""

    def __init__(self, cluster):
        self.port = cluster.free_ports(1)
        (cluster.dir / "jwks").write_text(json.dumps({"keys": [airways.jwk(airways.KEY)]}))
        command = network.command(
            cluster,
            "perch-airway",
            f"--data={cluster.dir / 'airway'}",
            f"--listen=127.0.0.1:{self.port}",
            f"--jwt-keys={cluster.dir / 'jwks'}",
            f"--jwt-issuer={airways.ISSUER}",
            f"--jwt-audience={airways.AUDIENCE}",
            f"--company={airways.COMPANIES['alice']}={network.key_file(cluster, 'load0')}",
            f"--company={airways.COMPANIES['bob']}={network.key_file(cluster, 'load1')}",
        )
        cluster.start("airway", *command)

        def listens():
            network.check_alive(cluster)
            return "the service is at" in cluster.log("airway")

        machine.until(listens, "perch-airway listens")

    def connect(self):
        return socket.create_connection(("127.0.0.1", self.port), 120)


def book(link, request):
    """The client is a bare socket, so that Python's HTTP is not measured."""
    link.sendall(request)
    data = b""
    while not floods.split_answer(data):
        part = link.recv(4096)
        assert part, "the service has closed the connection"
        data += part
    assert floods.split_answer(data)[0] == 200, data


def airway(side, _):
    with network.running(side.build, wallets=2) as cluster:
        service, minutes = Service(cluster), itertools.count(0, 5)
        bob = airways.token("bob")

        def bookings(_):
            while True:
                floods.booked.value += 1
                window, port = divmod(floods.booked.value, cluster.json["ports"] - 1)
                yield floods.post(airways.element(f"p{1 + port}", 5 * window))

        def median_ms(count, pause_s):
            took = []
            with service.connect() as link:
                for minute in itertools.islice(minutes, count):
                    request = floods.post(airways.element("p0", minute), bearer=bob)
                    time.sleep(pause_s)
                    begun = time.monotonic()
                    book(link, request)
                    took.append(1000 * (time.monotonic() - begun))
            return statistics.median(took)

        while True:
            quiet_ms = median_ms(QUIET_BOOKINGS, QUIET_PAUSE_S)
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
    """The flood goes to one node, and the other company asks another node."""
    while True:
        with network.running(side.build, wallets=2) as cluster:
            result = company_round(cluster)
        yield result


def company_round(cluster):
    medians, follower = [], network.follower(cluster)

    def book_now_and_then():
        command = network.command(
            cluster,
            "perch-load",
            "--prove",
            f"--key={network.key_file(cluster, 'load1')}",
            f"--node={follower}",
            f"--rate={NODE_RATE}",
            f"--seconds={NODE_SECONDS}",
            f"--seed={1_000_000 + 100_000 * len(medians)}",
        )
        medians.append(json.loads(machine.output(*command))["p50_ms"])

    book_now_and_then()
    alone = network.load(cluster, NODE_SECONDS, "--prove", "--flight", 64)
    network.load(cluster, machine.TIMEOUT_S, "--prove", "--flight", 64, meanwhile=book_now_and_then)
    kept = {field: alone[field] for field in ("per_second", "p99_ms", "lost", "others")}
    return {**kept, "quiet_ms": medians[0], "beside_ms": medians[1]}
