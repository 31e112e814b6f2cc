"""tests/attack/extras/test_airway_flood.py -- a company that floods perch-airway gets its
share, and no more.

No test here depends on the machine's speed: a slow one serves a flood even
less. unit_scheduler has the order of the turns.
"""

# test: ci busy needs=airway

import collections
import contextlib
import http.client
import itertools
import resource
import signal
import socket
import struct
import time

import pytest

import airway_floods as floods
import slow_clock
from airways import COMPANIES, Caller, Service, element, token
from cluster import Cluster

USERS = [f"user{i}" for i in range(200)]  # of alice
QUEUE_S = 5  # a call that has waited so long is refused
BURST_S = 0.125  # of services/extras/airway/rates.h, times the share
# For each flood: its status, the answers to wait for, and the least cost of each
# one, times the share. A lone company may use all of the service's own time, so
# only its cost at the nodes counts.
SHARES = {
    floods.bookings: (200, 800, 4 * 120e-6),  # when joined
    floods.refused_bookings: (409, 800, 4 * 120e-6),  # when joined
    floods.long_bookings: (409, 100, 4 * 1000e-6),
    floods.deletes: (200, 400, 4 * 300e-6),
    floods.small_questions: (200, 200, 4 * 300e-6),
    floods.too_big_bodies: (413, 200, 0),
    floods.bad_tokens: (401, 150, 16 * 100e-6),
}


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


@pytest.fixture(scope="module")
def service(cluster):
    flooded = Service(cluster, "airway", *[f"--user={user}={COMPANIES['alice']}" for user in USERS])
    floods.fill(Caller(flooded, "alice"))
    return flooded


def bob_books(service):
    bob = Caller(service, "bob")
    bob.cancel(*bob.book(element("naha", 0)))


@contextlib.contextmanager
def answers_to(service, flood):
    with contextlib.closing(floods.answers(service, flood)) as answers:
        yield answers
    floods.wait_for_end(service)


def test_a_flood_gets_its_share(service):
    for flood, (status, count, cost_s) in SHARES.items():
        begun = time.monotonic()
        with answers_to(service, flood) as answers:
            got = collections.Counter(itertools.islice(answers, count))
            took = time.monotonic() - begun
            bob_books(service)

        assert got[status] > 0 and set(got) <= {status, 429}, (flood, got)
        assert took > (got[status] - floods.CONNECTIONS) * cost_s - BURST_S, (
            f"{flood.__name__}: {got} in {took:.2f} s"
        )


def test_a_low_limit(cluster):
    """A slow machine may never reach the usual limits."""
    with slow_clock.preloaded():
        slow = Service(cluster, "slow-airway")
    for flood in floods.small_questions, floods.bad_tokens:
        status, count, cost_s = SHARES[flood]
        begun, connections = slow_clock.now(), 8
        with contextlib.closing(floods.answers(slow, flood, connections)) as answers:
            for admitted in range(1, count + 1):
                assert next(answers) == status
                assert admitted <= connections + (BURST_S + slow_clock.now() - begun) / cost_s
    slow.kill()


def test_a_long_queue_is_refused(service):
    """A fast machine writes all lists in its idle time, so the service is stopped
    while they wait."""
    with answers_to(service, floods.lists) as answers:
        next(answers)
        service.process.send_signal(signal.SIGSTOP)
        time.sleep(QUEUE_S)
        service.process.send_signal(signal.SIGCONT)

        for status in itertools.islice(answers, 1000):
            bob_books(service)
            if status != 200:
                break
    assert status == 429


def status_of(link):
    with link.makefile("rb", 0) as file:
        return int(file.read(12)[9:])


def status_on(link, path, bearer=None):
    link.request("GET", path, headers={"Authorization": f"Bearer {bearer}"} if bearer else {})
    response = link.getresponse()
    response.read()
    return response.status


def test_a_body_of_many_values_is_not_parsed(service):
    alice = Caller(service, "alice")
    for method, path, count in ("PUT", "/info", 900000), ("POST", "/reserve", 20000):
        text = alice.refused(413, method, path, {"x": count * [0]})
        assert "values" in text, text


def test_slow_readers_fill_no_memory(service):
    """All 60 calls are admitted before the first one has its answer of 2.7 MB,
    and none is read. The kernel takes up to 4 MB of each connection."""
    Caller(service, "alice").ok(
        "PUT",
        "/info",
        {"dronePortId": "kansai", "imageData": "data:image/png;base64," + 2700000 * "A"},
    )
    request = floods.request("GET", "/info/detail/kansai", b"xx")

    with contextlib.ExitStack() as stack:
        links = [stack.enter_context(socket.socket()) for _ in range(60)]
        for link in links:
            link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1024)
            link.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)
            link.settimeout(120)
            link.connect(("127.0.0.1", service.port))
            link.sendall(request[:-1])
        bob_books(service)
        shared = http.client.HTTPConnection("127.0.0.1", service.port, 120)
        stack.callback(shared.close)
        assert status_on(shared, "/asset/api/droneport/info/detail/naha", token("alice")) == 200

        for link in links:
            link.sendall(request[-1:])
        got = collections.Counter(map(status_of, links))
        bob_books(service)
        # A proxy sends a health check on the connection that alice has used last.
        assert status_on(shared, "/awshealth/check.html") == 200
    assert 0 < got[200] <= 7 and got[200] + got[429] == 60, got
    floods.wait_for_end(service)


def test_users_pipeline_and_hang_up(service):
    """Each user of alice sends many calls at once, and resets its connection
    while they wait: for their turn, for the ledger, or within a list."""
    for first in range(0, len(USERS), 50):
        with contextlib.ExitStack() as stack:
            for user in USERS[first : first + 50]:
                link, bearer = stack.enter_context(service.connect()), token(user)
                link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
                link.sendall(
                    5
                    * (
                        floods.request("GET", "/reserve/list", bearer=bearer)
                        + floods.post(element("kansai", 0), bearer=bearer)
                    )
                )
            bob_books(service)
    floods.wait_for_end(service)


def test_a_few_addresses_evict_no_monitor(service):
    """A health check or a scrape has no token, and grows old while it waits in the queue."""
    with contextlib.ExitStack() as stack:
        monitor = http.client.HTTPConnection("127.0.0.1", service.port, 120, ("127.2.0.1", 0))
        stack.callback(monitor.close)
        monitor.connect()
        for i in range(300):
            source = f"127.1.{i % 8}.1", 0
            stack.enter_context(socket.create_connection(("127.0.0.1", service.port), 120, source))
        # Connections are accepted in order, so now all of these are.
        bob_books(service)

        assert status_on(monitor, "/metrics") == 200


def test_unknown_clients_keep_nobody_out(service):
    """Their connections end while their refusals wait for a turn."""
    resource.setrlimit(resource.RLIMIT_NOFILE, 2 * resource.getrlimit(resource.RLIMIT_NOFILE)[1:])
    request = next(floods.bad_tokens(0))
    with contextlib.ExitStack() as stack:
        for _ in range(2000):
            stack.enter_context(service.connect()).sendall(request)
        bob_books(service)


def test_many_addresses_evict_no_new_connections_of_a_company(service):
    """Until their tokens arrive, a company's connections are among the unknown ones."""
    with contextlib.ExitStack() as stack:

        def connect(source):
            link = socket.create_connection(("127.0.0.1", service.port), 120, (source, 0))
            return stack.enter_context(link)

        silent = [connect(f"127.1.{i}.1") for i in range(256)]
        own = [connect("127.0.0.1") for _ in range(20)]
        # Connections are accepted in order, so now all of these are.
        bob_books(service)

        for link in own:
            link.sendall(floods.request("GET", "/info/detail/naha"))
        assert [link.recv(12) for link in own] == 20 * [b"HTTP/1.1 200"]
        assert silent[0].recv(1) == b""


def test_it_stops_with_full_queues(service):
    # Unknown clients have used up their share, for minutes on a busy machine.
    service.stop()
    service.start()
    floods.wait_for_end(service)

    with contextlib.ExitStack() as stack:
        for flood in floods.lists, floods.bad_tokens:
            next(stack.enter_context(contextlib.closing(floods.answers(service, flood))))
        service.stop()
