#!/usr/bin/python3
"""tests/bench/airway.py -- measures what perch-airway adds to a reservation.

    run/bench.sh airway [TURNS [NODES]]

The wallet's library (perch-load --prove, on an open connection) and POST
/reserve take turns: each makes 50 reservations a second for 2 seconds, TURNS
times (5), on one cluster of NODES (3). Both wait until a quorum has signed the
block. `core_percent` is the service's processor time in its turns.

Prints one line of JSON. Targets: added_ms 1, core_percent 5. PERCH_BIN:
directory of the programs.
"""

import glob
import json
import statistics
import sys
import time
from pathlib import Path

from airways import BASE, Service, element, token
from cluster import DOUBLES, Cluster, run
from machine import end_on_signals

RATE, SECONDS = 50, 2
COUNT = RATE * SECONDS


def processor_s(pid):
    total = 0
    for path in glob.glob(f"/proc/{pid}/task/*/schedstat"):
        total += int(Path(path).read_text().split()[0])
    return total / 1e9


def wallet_turn(cluster, turn):
    """Return the median time in ms."""
    code, out, err = run(
        DOUBLES / "perch-load",
        "--genesis",
        cluster.json["genesis"],
        "--key",
        cluster.dir / "keys/alice.key",
        "--prove",
        "--ports",
        1,
        "--pads",
        4,
        "--rate",
        RATE,
        "--seconds",
        SECONDS,
        "--seed",
        2 * COUNT * turn,
    )
    assert code == 0, out + err
    return json.loads(out)["p50_ms"]


def service_turn(link, turn, bearer):
    """Return the median time in ms. The client is a bare socket, so that
    Python's HTTP library is not measured."""
    took, begun = [], time.monotonic()
    for i in range(COUNT):
        number = COUNT * turn + i
        body = json.dumps(
            {"data": [element(("kansai", "kansai.B", "kansai.C")[number % 3], 5 * number)]}
        )
        request = (
            f"POST {BASE}/reserve HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer "
            f"{bearer}\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        ).encode()
        time.sleep(max(0, begun + i / RATE - time.monotonic()))
        sent, answer = time.monotonic(), b""
        link.sendall(request)
        while not answer.endswith(b"}"):
            part = link.recv(4096)
            assert part, "the service has closed the connection"
            answer += part
        took.append(1000 * (time.monotonic() - sent))
        assert answer.startswith(b"HTTP/1.1 200"), answer
    return statistics.median(took)


def main(turns=5, nodes=3):
    end_on_signals()
    with Cluster(nodes=nodes) as cluster:
        cluster.wallet(
            "authority",
            "register",
            "port",
            "--name",
            "p0",
            "--party",
            cluster.new_wallet("p0"),
            "--pads",
            "a,b,c,d",
        )
        service = Service(cluster)
        bearer = token("bob")
        wallet, airway, shares = [], [], []
        for turn in range(turns):
            # The service follows all blocks, which would slow the wallet.
            service.stop()
            wallet.append(wallet_turn(cluster, turn))
            service.start()
            link = service.connect()
            link.sendall(
                (
                    f"GET {BASE}/info/detail/naha HTTP/1.1\r\nHost: x\r\n"
                    f"Authorization: Bearer {bearer}\r\n\r\n"
                ).encode()
            )
            link.recv(4096)
            before = processor_s(service.process.pid), time.monotonic()
            airway.append(service_turn(link, turn, bearer))
            shares.append(
                100
                * (processor_s(service.process.pid) - before[0])
                / (time.monotonic() - before[1])
            )
    middle = statistics.median
    print(
        json.dumps(
            {
                name: round(value, 2)
                for name, value in {
                    "wallet_ms": middle(wallet),
                    "airway_ms": middle(airway),
                    "added_ms": middle(airway) - middle(wallet),
                    "core_percent": middle(shares),
                }.items()
            }
        )
    )


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
