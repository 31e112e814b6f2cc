"""tests/system/test_turnaround.py -- the wallet starts a next leg on the pad of the
last landing, and holds that pad for the time between.

The scenes of tests/unit/plan test the planner's decisions. This file has what they
lack: the wallet's price limits, its output, `fly`, and an aircraft that a real evaluator
shows in the air or on its pad.
"""

# test: ci needs=extras

from datetime import datetime, timedelta, timezone
from shlex import split

import perch
from cluster import BIN, Cluster
from controllers import clear_by_hand
from legs import CAP, at, book, expect_stop, leg, set_kansai
from signer import Signer, now_ms


def refused(cluster, code, *command):
    row = cluster.wallet(*command, code=1)
    assert row["code"] == code, row


def a_turnaround_needs_a_limit(cluster):
    book(cluster, "JA1", "haneda/A 10:00 kansai/B 10:15")
    onward = leg("JA1", "kansai 11:00 naha 11:45")
    refused(cluster, "price", *onward)
    refused(cluster, "price", *onward, "--max-price", "439")
    made = cluster.wallet(*onward, "--max-price", "440")
    assert [quote["price"] for quote in made["signed"]] == [50, 390], made
    expect_stop(cluster, "JA1", "B 10:15-10:59", "B 11:00-11:05")

    # Scripts take each receipt for a half of the flight. The transaction also names
    # the landing of the first flight, which its cancellation must keep.
    assert len(made["receipts"]) == 2, made
    cluster.wallet("alice", f"cancel {made['id']}")
    expect_stop(cluster, "JA1", "B 10:15-10:20")


def a_limit_holds_in_the_air(cluster):
    alice = perch.Client(
        cluster.json["genesis"],
        cluster.dir / "keys/alice.key",
        evaluator="{key}@{request}".format(**cluster.json["evaluator"]),
    )
    now, minute = datetime.now(timezone.utc), timedelta(minutes=1)
    limit = perch.Price(50, "JPY", hourly=600)
    first = alice.fly(
        "JA7",
        ("haneda", "B", now + minute / 20),
        ("kansai", "B", now + 10 * minute),
        arrival_price_max=limit,
    )
    alice.request_clearance(first.departure)
    haneda = Signer(cluster, "haneda")
    clear_by_hand(haneda, bytes.fromhex(first.departure.id), leaving="JA7")
    haneda.report("op_departed", "haneda", "B", "JA7")
    refused(
        cluster,
        "price",
        "alice",
        "pair",
        *split("--aircraft JA7 --port kansai --from +40m --to-port haneda --arrive +50m"),
    )


def the_advice_for_a_taken_stop_works(cluster):
    book(cluster, "JA3", "haneda 16:00 kansai/B 16:15")
    cluster.wallet("bob", f"reserve --port kansai --pad B --from {at('16:30')}", *CAP)
    onward = leg("JA3", "kansai 17:00 naha 17:15")
    code, _, err = cluster.try_wallet(*onward, *CAP)
    assert code == 1 and "free for the whole turnaround" in err, err

    advice = split(err.rpartition("perch-wallet ")[2])
    pad = advice[advice.index("--pad") + 1]
    cluster.wallet("alice", *advice, *CAP)
    cluster.wallet(*onward, *CAP)
    expect_stop(cluster, "JA3", pad + " 16:15-16:59", pad + " 17:00-17:05")


def fly(cluster, aircraft, name, *words):
    """Let `fly` book. Return its take-off."""
    cluster.start(
        name,
        BIN / "perch-wallet",
        "fly",
        "--json",
        "--config",
        cluster.wallet_conf("alice"),
        "--aircraft",
        aircraft,
        *CAP,
        *words,
    )
    cluster.wait_rows(name, leg="arrival", step="confirmed")
    cluster.stop(name)
    return cluster.log_rows(name, leg="departure")[0]["reservation"]


def fly_takes_the_pads(cluster):
    fly(cluster, "JA4", "out", *split(f"--from naha --to kansai --to-pad B --depart {at('19:00')}"))
    refused_rows = cluster.try_wallet(
        "alice", f"fly --aircraft JA4 --pad A --depart {at('19:30')}"
    )[1]
    assert "aircraft_elsewhere" in str(refused_rows), refused_rows
    fly(cluster, "JA4", "home", "--to", "naha", "--depart", at("19:30"))
    expect_stop(cluster, "JA4", "B 19:01-19:29", "B 19:30-19:33")


def the_aircraft_is_on_its_pad(cluster):
    alice, port = Signer(cluster, "alice"), Signer(cluster, "kansai")
    landing = alice.reserve("kansai", "C", 2, 300, "JA5", 2)
    alice.request(landing)
    clear_by_hand(port, landing)
    cluster.wallet("kansai", "landed kansai/C", landing.hex())

    def trial(start):
        return cluster.wallet(
            "alice",
            f"pair --aircraft JA5 --port kansai --from {start} --to-port naha --arrive +1h "
            "--dry-run",
        )

    tried = trial("+30m")
    take_off, stay = tried["receipts"][0], tried["turnaround"]
    assert (take_off["pad"], take_off["start"] - stay["end"]) == ("C", 60000), stay
    cluster.wallet("kansai", "parked", landing.hex())
    assert [row["pad"] for row in trial("+30m")["receipts"]] == ["C", "A"], "parked"

    # The landing's window gives way to a flight that starts at once.
    take_off = fly(cluster, "JA5", "early", "--to", "naha")
    assert take_off["pad"] == "C" and take_off["start"] < now_ms() + 120000, take_off


def test_stops_between_legs():
    with Cluster(nodes=1) as cluster:
        set_kansai(cluster)
        a_turnaround_needs_a_limit(cluster)
        the_advice_for_a_taken_stop_works(cluster)
        a_limit_holds_in_the_air(cluster)
        fly_takes_the_pads(cluster)
        the_aircraft_is_on_its_pad(cluster)
