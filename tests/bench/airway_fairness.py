#!/usr/bin/python3
"""tests/bench/airway_fairness.py -- measures a booking through perch-airway while
another company calls at its full speed.

    run/bench.sh airway-flood [NODES [FLOOD...]]

Alice has 3,072 reservations, and floods over 60 connections, in one way after
the other (support/airway_floods.py). Bob books 50 landings, 20 ms apart: on the
quiet service and beside the flood, three times each. The cluster has NODES nodes
(3).

Prints a line of JSON for each flood, and ends with 1 if a `ratio` of the medians
is above the target, 3. PERCH_BIN: directory of the programs. PERCH_PAUSE: the
seconds before each booking.
"""

import collections
import json
import os
import statistics
import sys
import time

import airway_floods as floods
from airways import Caller, Service, element, token
from cluster import Cluster
from machine import end_on_signals

ROUNDS, BOOKINGS, RATIO_MAX = 3, 50, 3
PAUSE = float(os.environ.get("PERCH_PAUSE", 0.02))
BOB = token("bob")


def ask(link, request):
    link.sendall(request)
    data = b""
    while not floods.split_answer(data):
        part = link.recv(4096)
        assert part, "the service has closed the connection"
        data += part
    status, body = floods.split_answer(data)
    assert status == 200, data
    return body


def times_ms(service):
    """The client is a bare socket, so that Python's HTTP is not measured."""
    took = []
    with service.connect() as link:
        for _ in range(BOOKINGS):
            request = floods.post(element("naha", 0, 2), bearer=BOB)
            time.sleep(PAUSE)
            begun = time.monotonic()
            answer = ask(link, request)
            took.append(1000 * (time.monotonic() - begun))
            ask(link, floods.cancel(answer, bearer=BOB))
    return took


def measure(service, flood):
    """Quiet and flood alternate, so a change of the machine's load hits both."""
    calm, beside, statuses, seconds = [], [], collections.Counter(), 0
    for _ in range(ROUNDS):
        calm += times_ms(service)
        with floods.flooded(service, flood) as counted:
            seconds -= time.monotonic()
            beside += times_ms(service)
            seconds += time.monotonic()
        statuses.update(counted)
        floods.wait_for_end(service)

    beside.sort()
    quiet, median = statistics.median(calm), statistics.median(beside)
    print(
        json.dumps(
            {
                "flood": flood.__name__,
                "ratio": round(median / quiet, 2),
                "quiet_ms": round(quiet, 1),
                "beside_ms": round(median, 1),
                "mean_ms": round(statistics.mean(beside), 1),
                "p90_ms": round(beside[len(beside) * 9 // 10], 1),
                "max_ms": round(beside[-1], 1),
                "flood_per_s": {
                    status: round(count / seconds) for status, count in statuses.items()
                },
            }
        ),
        flush=True,
    )
    return median / quiet


def main(nodes=3, *names):
    end_on_signals()
    known = {flood.__name__: flood for flood in floods.FLOODS}
    if not set(names) <= known.keys():
        sys.exit("run/bench.sh: the floods are " + ", ".join(known))

    with Cluster(nodes=int(nodes)) as cluster:
        service = Service(cluster)
        floods.fill(Caller(service, "alice"))
        return max(measure(service, known[name]) for name in names or known) > RATIO_MAX


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
