"""tests/attack/test_broken_invariant.py -- half a flight stops no port.

Protocol version 1 grants a take-off, its cancel and its landing in one
transaction. Each reader reports that once, and continues. After an upgrade, the
ledger refuses such a transaction, and the controllers clear aircraft beside the halves.
"""

# test: ci needs=web,airway

import os
import shutil
import urllib.request
from pathlib import Path

import signer
from airways import Caller, Service
from cluster import BIN, Cluster, until
from pyclient import h, unpack

DEPARTURE, ARRIVAL = 1, 2
HOUR_MS = 3600 * 1000


def book_half_a_flight(party, hours):
    """Return the landing's code and its reservation."""
    tx_id, start = os.urandom(16), signer.now_ms() + hours * HOUR_MS
    take_off = h(b"perch/reservation", party.identity.key, tx_id, b"\0")[:16]

    def half(movement, start):
        return "op_reserve", dict(
            port="naha", pad="A", start=start, pair=1, end=start + 60000, movement=movement
        )

    _, _, tx = party.identity.tx(
        [
            half(DEPARTURE, start),
            ("op_cancel", dict(reservation=take_off)),
            half(ARRIVAL, start + 120000),
        ],
        tx_id=tx_id,
    )
    _, reply = party.link.ask("submit", chain=0, wait=2, tx=tx)
    landing = unpack("receipt", reply["receipt"])["ops"][2]
    return signer.CODES[landing["code"]], landing["reservation"].hex()


def be_cleared(cluster, party, port, aircraft):
    landing = party.reserve(port, "A", 1, 300, aircraft, ARRIVAL)
    assert party.request(landing) == "granted", "a request"
    cluster.wait_rows(port, event="final", op="clear")


def metrics(address):
    try:
        with urllib.request.urlopen(f"http://{address}/metrics") as answer:
            return answer.read().decode()
    except OSError:
        return ""


def test_half_a_flight():
    with Cluster(nodes=1, controllers="sim", protocol=1) as cluster:
        alice, bob = (signer.Signer(cluster, name) for name in ("alice", "bob"))
        airway = Caller(Service(cluster), "alice")
        web = f"127.0.0.1:{cluster.free_ports(1)}"
        cluster.start(
            "web", f"{BIN}/perch-web", "--listen", web, "--config", cluster.conf("observer")
        )
        until(lambda: "violations_total 0" in metrics(web), 30, "perch-web runs")

        # The first violation must not hide the second one.
        halves = [book_half_a_flight(bob, hours)[1] for hours in (24, 25)]
        report = f"invariant 7: half a pair: {halves[1]} at naha/A"
        for reader in "evaluator", "web", "airway":
            until(lambda: report in cluster.log(reader), 30, f"{reader} reports")
        assert cluster.log("evaluator").count("invariant 7") == 2, "each once"
        assert "perch_invariant_violations_total 2" in metrics(
            web
        ) and "perch_contradictions_total 0" in metrics(web), metrics(web)
        airway.ok("GET", "/info/list")

        cluster.script("stop", "evaluator")
        shutil.rmtree(Path(cluster.dir, "data/evaluator"))
        cluster.script("restart", "evaluator")

        cluster.wallet("authority", "upgrade --protocol-version 4")
        later = iter(range(26, 60))
        until(
            lambda: book_half_a_flight(bob, next(later))[0] == "pair_time",
            30,
            "version 4 refuses half a flight",
        )
        be_cleared(cluster, alice, "naha", "JA01")
        be_cleared(cluster, alice, "kansai", "JA02")
        cluster.wallet("authority", "cancel", halves[0])
        alice.close()
        bob.close()
