"""tests/system/extras/airway/test_airway_joined.py -- bookings of a company that are under way
together share signatures. Each has its own result, and takes effect once.
"""

# test: ci needs=airway

import collections
import os
import signal

import slow_clock
from airways import Caller, Service, element, timetable
from cluster import Cluster
from pyclient import unpack
from signer import Signer

CALLS = 12
PORTS = {"alice": "haneda", "bob": "naha"}


def at_once(cluster, callers, bodies):
    """Let the service find all calls waiting. Return their answers."""
    pid = cluster.processes["airway"].pid
    os.kill(pid, signal.SIGSTOP)
    try:
        for caller, body in zip(callers, bodies):
            caller.send("POST", "/reserve", body)
    finally:
        os.kill(pid, signal.SIGCONT)
    return [caller.receive() for caller in callers]


def signatures(cluster):
    """Return the signature of each transaction, by the key of its wallet."""
    reader = Signer(cluster, "authority")
    found, height = collections.defaultdict(list), 1
    while blocks := reader.link.ask("blocks_query", chain=0, blocks_max=64, **{"from": height})[1][
        "blocks"
    ]:
        height += len(blocks)
        for tx in (tx for block in blocks for tx in unpack("block", block)["txs"]):
            envelope = unpack("envelope", tx)
            found[envelope["sender"].hex()].append(envelope["signature"][:64])
    reader.close()
    return found


def test_joined_bookings():
    with Cluster(nodes=1) as cluster:
        # Bookings share a signature only within 10 ms. On a busy machine, the
        # service waits longer than that for a core.
        with slow_clock.preloaded():
            service = Service(cluster)
        # The last two calls of each company want the same window.
        calls = [
            (name, {"data": [element(port, 10 * min(i, CALLS - 2))]})
            for i in range(CALLS)
            for name, port in PORTS.items()
        ]
        bodies = [body for _, body in calls]

        def connect():
            callers = [Caller(service, name) for name, _ in calls]
            for caller in callers:
                caller.listed(dronePortId="kansai")
            return callers

        answers = at_once(cluster, connect(), bodies)
        signed = signatures(cluster)
        for name, port in PORTS.items():
            own = [answer for (who, _), answer in zip(calls, answers) if who == name]
            assert sorted(status for status, _ in own) == [200] * (CALLS - 1) + [409], own
            assert {
                value["dronePortReservationIds"][0] for status, value in own if status == 200
            } == set(timetable(cluster, port)), own

            made = signed[cluster.public_key(name)]
            print(name, len(made), "transactions,", len(set(made)), "signatures")
            assert len(made) >= CALLS and len(set(made)) <= len(made) * 2 // 3, (
                "they are not joined"
            )

        service.kill()
        service.start()
        for first, again in zip(answers, at_once(cluster, connect(), bodies)):
            assert again == first or again[0] == first[0] == 409, (first, again)
        for port in PORTS.values():
            assert len(timetable(cluster, port)) == CALLS - 1, port
