"""tests/system/test_by_hand.py -- the wallet's reports and ways out: locks, a passer-by, an
emergency, and a flight without a clearance. The test signs for the ports, so nothing moves
by itself.
"""

# test: ci guards=services/wallet

import itertools

import pytest

from cluster import BIN, Cluster, run, until
from flight_logs import flight_log
from signer import ARRIVAL, DEPARTURE, Signer, now_ms
from slow_link import Relay

ALONE = "--evaluator="
PADS = "ABCDEFGHIJKLMNOP"


class Port:
    """The port `field`, with a new pad and a new aircraft for each reservation."""

    def __init__(self, cluster):
        key = cluster.new_wallet("field")
        cluster.wallet(
            "authority", f"register port --name field --party {key} --pads", ",".join(PADS)
        )
        self.cluster, self.signer, self.pads = cluster, Signer(cluster, "field"), iter(PADS)
        self.aircraft = (f"JA{number}" for number in itertools.count(1))

    def row(self, reservation):
        return self.cluster.wallet("alice", "status", reservation)["reservation"]

    def waits_for(self, reservation):
        return self.cluster.wallet("alice", "status", reservation)["request"]["code"]

    def locks(self, row):
        return self.cluster.wallet("bob", "inquire field --pad", row["pad"])["locks"]

    def clear(self, row, movement, nonce=1):
        on_pad = (
            {"pad_state": 2, "on_pad": row["aircraft"]}
            if movement == DEPARTURE
            else {"pad_state": 1}
        )
        fields = {
            "nonce": nonce,
            "movement": movement,
            "measured": now_ms(),
            "until": now_ms() + 60000,
        }
        reservation = bytes.fromhex(row["reservation"])
        return self.signer.do("op_clear", reservation=reservation, **fields, **on_pad)[0]

    def cleared(self, movement):
        slot = next(self.pads), 1, 200, next(self.aircraft), movement
        reservation = Signer(self.cluster, "alice").reserve("field", *slot).hex()
        self.cluster.wallet("alice", "request-clearance", reservation)
        row = self.row(reservation)
        until(lambda: self.clear(row, movement) == "granted", 10, "the window begins")
        return row

    def report(self, rule, row, aircraft="", **fields):
        assert self.signer.report(rule, "field", row["pad"], aircraft, **fields)[0] == "granted"


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


@pytest.fixture(scope="module")
def port(cluster):
    return Port(cluster)


def text_of(cluster, who, words):
    _, out, errors = run(BIN / "perch-wallet", *words.split(), "--config", cluster.wallet_conf(who))
    return out + errors


def test_the_staff_end_a_lock(cluster, port):
    first = port.cleared(ARRIVAL)
    unused = "field", "unused field/" + first["pad"]
    assert "still in force" in cluster.wallet(*unused, code=1)["text"]

    # The first aircraft turns away, and another one takes its pad in an emergency.
    cluster.wallet("alice", "go-around", first["reservation"])
    (lock,) = port.locks(first)
    assert lock["withdrawn"] and lock["reservation"] == first["reservation"], lock
    assert "may still be moving" in text_of(cluster, "bob", "inquire field")
    second = port.cleared(ARRIVAL)
    cluster.wallet("alice", f"emergency {second['reservation']} --port field --pad {first['pad']}")
    assert port.waits_for(second["reservation"]) == "locked"
    assert port.clear(second, ARRIVAL, nonce=2) == "locked"

    wrong = cluster.wallet(*unused, ALONE, "--number", lock["number"] + 1, code=1)
    assert wrong["code"] == "unknown_lock", wrong
    cluster.wallet(*unused)
    assert cluster.wallet(*unused, code=1)["code"] == "not_found"
    assert port.clear(second, ARRIVAL, nonce=2) == "granted"


def test_stayed_and_landed_end_their_locks(cluster, port):
    take_off, landing = port.cleared(DEPARTURE), port.cleared(ARRIVAL)
    cluster.wallet("alice", "abort", take_off["reservation"])
    cluster.wallet("field", "stayed", take_off["reservation"])
    assert not port.locks(take_off) and not port.row(take_off["reservation"])["unreported"]

    cluster.wallet("field", "landed field/" + landing["pad"], landing["reservation"])
    row = port.row(landing["reservation"])
    assert not port.locks(landing) and row["landed"] and not row["unidentified"], row


def test_landed_names_the_pad_that_the_staff_see(cluster, port):
    row, other = port.cleared(ARRIVAL), next(port.pads)
    cluster.wallet("alice", f"emergency {row['reservation']} --port field --pad {other}")
    (receipt,) = cluster.wallet("field", f"landed field/{row['pad']} {row['reservation']}")[
        "receipts"
    ]
    assert receipt["pad"] == row["pad"] and receipt["blocked"] and not port.locks(row), receipt


def test_a_late_report_says_when_the_aircraft_came_down(cluster, port):
    row = port.cleared(ARRIVAL)
    landed = "field", f"landed field/{row['pad']} {row['reservation']}"
    port.signer.do("op_revoke", reservation=bytes.fromhex(row["reservation"]))
    assert "ended at" in text_of(cluster, *landed) and port.locks(row)
    (receipt,) = cluster.wallet(*landed, "--touchdown", "within")["receipts"]
    assert not receipt["incursion"] and port.row(row["reservation"])["landed"], receipt


def test_stayed_follows_the_end_of_the_lock(cluster, port):
    take_off = port.cleared(DEPARTURE)
    cluster.wallet("alice", "abort", take_off["reservation"])
    assert "stayed" in text_of(cluster, "field", "unused field/" + take_off["pad"])
    assert port.row(take_off["reservation"])["unreported"]
    cluster.wallet("field", "stayed", take_off["reservation"])
    assert not port.row(take_off["reservation"])["unreported"]


@pytest.mark.parametrize(
    "command, has_left",
    [
        ("request-clearance", False),
        (f"request-clearance {ALONE}", True),
        (f"go-around {ALONE}", True),
        ("emergency", True),
    ],
)
def test_a_passer_by_ends_no_flight(cluster, port, command, has_left):
    row = port.cleared(ARRIVAL)
    landing = row["reservation"]

    def line():
        (only,) = flight_log(cluster, "alice", "--aircraft", row["aircraft"])
        return only

    port.report("op_landed", row, identified=0)
    if has_left:
        cluster.wallet("field", "vacated --port field --pad", row["pad"])
        assert "reservation: landed" in text_of(cluster, "alice", "status " + landing)
        assert line()["state"] == "landed"
    assert port.row(landing)["landed"] and line()["landed"]

    cluster.wallet("alice", command, landing)
    after = port.row(landing)
    assert after["airborne"] and not after["landed"] and not line()["landed"], after
    if not has_left:
        assert port.waits_for(landing) == "pad_busy"


def test_a_request_follows_a_go_around(cluster, port):
    row = port.cleared(ARRIVAL)
    landing = row["reservation"]
    stated = f"request-clearance {landing} --movement arrival --seen-at field/{row['pad']}"
    version = port.row(landing)["version"]

    cluster.wallet("alice", "go-around", landing)
    late = cluster.wallet("alice", stated, "--seen-version", version, code=1)
    assert late["code"] == "version" and "gone around" in late["text"], late
    cluster.wallet("alice", stated, ALONE)
    assert port.row(landing)["asked"]


def test_only_end_emergency_ends_an_emergency(cluster, port):
    row = port.cleared(ARRIVAL)
    landing = row["reservation"]
    cluster.wallet("alice", "emergency", landing)
    assert port.row(landing)["state"] == "cleared", "it keeps its clearance"

    assert "end-emergency " + landing in text_of(cluster, "field", "revoke " + landing)
    assert port.row(landing)["emergency"] and port.waits_for(landing) == "pad_stopped"
    cluster.wallet("field", "end-emergency", landing)
    assert not port.row(landing)["emergency"]
    assert "no emergency" in cluster.wallet("field", "end-emergency", landing, code=1)["text"]

    # From the stopped pad, two more moves are granted. The next one fails loudly.
    first, second = next(port.pads), next(port.pads)
    declare = f"emergency {landing} --port field --insist --pad"
    for pad, code in (first, 0), (second, 0), (first, 0), (second, 1):
        cluster.wallet("alice", declare, pad, code=code)
    assert port.row(landing)["pad"] == first


def test_an_emergency_needs_no_report_of_the_take_off(cluster):
    alice = Signer(cluster, "alice")
    due, later = (
        alice.reserve("naha", "A", start, start + 100, aircraft, ARRIVAL).hex()
        for start, aircraft in ((1, "DUE1"), (3600, "LATER1"))
    )
    assert cluster.wallet("alice", "emergency", later, code=1)["code"] == "grounded"
    assert cluster.wallet("alice", "status", later)["request"]["state"] == "none"

    until(lambda: cluster.try_wallet("alice", "emergency", due, ALONE)[0] == 0, 10, "it is due")
    assert cluster.wallet("alice", "status", due)["request"]["state"] == "open"


def test_a_request_on_a_slow_link_reads_its_reservation():
    """Without that read, the request would take more blocks for its probes."""
    with Cluster(nodes=1) as cluster:
        relay = Relay(cluster)
        cluster.wait_leader()
        made = cluster.wallet("alice", "reserve --port naha --movement arrival --aircraft JA1")
        relay.delay(400)
        asked = cluster.wallet("alice", "request-clearance", made["receipts"][0]["reservation"])
        assert asked["height"] == made["height"] + 1
