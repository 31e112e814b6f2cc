#!/usr/bin/env python3
"""tests/system/turnaround.py -- the wallet starts a next leg on the pad of the
last landing, and holds that pad for the time between."""
import os
import sys
from datetime import datetime, timedelta, timezone

sys.path.insert(0, sys.path[0] + "/../support")
import pyclient  # noqa: E402,F401: it finds the client in Python
from cluster import BIN, Cluster, expect, main, until  # noqa: E402
from legs import CAP, at, book, expect_stop, leg, set_kansai  # noqa: E402
from signer import Signer, now_ms  # noqa: E402
import perch  # noqa: E402


def refused(c, code, *command):
    row = c.wallet(*command, code=1)
    expect(row["code"] == code, row)


def the_hold_follows_its_leg(c):
    _, landing = book(c, "JA1", "haneda/A 10:00 kansai/B 10:15")
    for place in "kansai/A", "haneda/A":
        refused(c, "aircraft_elsewhere", *leg("JA1", place + " 11:00 naha 11:15"))
    onward = leg("JA1", "kansai 11:00 naha 11:45")
    refused(c, "price", *onward)
    for limit in "389", "439":
        refused(c, "price", *onward, "--max-price", limit)
    made = c.wallet(*onward, "--max-price", "440")
    expect([quote["price"] for quote in made["signed"]] == [50, 390], made)
    expect_stop(c, "JA1", "B 10:15-10:59", "B 11:00-11:05")

    take_off = made["receipts"][0]["reservation"]
    c.wallet("alice", "amend", take_off, "--from", at("11:30"), *CAP)
    expect_stop(c, "JA1", "B 10:15-11:29", "B 11:30-11:35")
    c.wallet("alice", "amend", take_off, "--from", at("10:40"))
    expect_stop(c, "JA1", "B 10:15-10:39", "B 10:40-10:45")
    refused(c, "aircraft_elsewhere", "alice", "amend", take_off, "--pad", "A")
    c.wallet("alice", "amend", landing, "--pad", "A", "--from", at("10:20"), *CAP)
    expect_stop(c, "JA1", "A 10:20-10:39", "A 10:40-10:45")

    # The receipt also names the landing of the first flight, which must stay.
    c.wallet("alice", "cancel", made["id"])
    expect_stop(c, "JA1", "A 10:20-10:25")
    book(c, "JA1", "kansai/B 11:00 naha 11:15", "--carried-away")
    expect_stop(c, "JA1", "A 10:20-10:25", "B 11:00-11:05")


def legs_come_in_any_order(c):
    take_off, _ = book(c, "JA2", "kansai/B 14:00 naha 14:15")
    refused(c, "aircraft_elsewhere", *leg("JA2", "haneda 12:00 kansai/A 12:15"))
    refused(c, "price", *leg("JA2", "haneda 12:00 kansai 12:15"))
    _, landing = book(c, "JA2", "haneda 12:00 kansai 12:15")
    expect_stop(c, "JA2", "B 12:15-13:59", "B 14:00-14:05")

    # Scripts take each receipt for a half of the flight.
    made = book(c, "JA2", "kansai 12:30 haneda 12:45")
    expect(len(made) == 2 and landing not in made, made)
    book(c, "JA2", "haneda 13:00 kansai 13:15")
    first = "B 12:15-12:29", "B 12:30-12:35"
    expect_stop(c, "JA2", *first, "B 13:15-13:59", "B 14:00-14:05")
    c.wallet("alice", "amend", take_off, "--carried-away")
    expect_stop(c, "JA2", *first, "B 13:15-13:20", "B 14:00-14:05")


def own_time_is_kept(c):
    _, landing = book(c, "JA6", "haneda 06:00 kansai/B 06:15")
    c.wallet("alice", "amend", landing, "--for", "29m")
    for start in "06:45", "07:00":
        take_off = book(c, "JA6", "kansai %s naha 07:15" % start)[0]
        c.wallet("alice", "cancel", take_off)
        expect_stop(c, "JA6", "B 06:15-06:44")


def a_limit_holds_in_the_air(c):
    alice = perch.Client(c.json["genesis"], c.dir + "/keys/alice.key",
                         evaluator="{key}@{request}".format(**c.json["evaluator"]))
    now, minute = datetime.now(timezone.utc), timedelta(minutes=1)
    limit = perch.Price(50, "JPY", hourly=600)
    first = alice.fly("JA7", ("haneda", "B", now + minute / 2),
                      ("kansai", "B", now + 10 * minute), arrival_price_max=limit)
    Signer(c, "haneda").do(
        "op_departed", port="haneda", pad="B", aircraft="JA7", time=now_ms(),
        reservation=bytes.fromhex(first.departure.id))
    refused(c, "price", "alice", "pair", "--aircraft", "JA7", "--port", "kansai",
            "--from", "+40m", "--to-port", "haneda", "--arrive", "+50m")

    def fly_on(price):
        return alice.fly("JA7", ("kansai", "B", now + 40 * minute),
                         ("haneda", "B", now + 50 * minute), after=first.arrival,
                         departure_price_max=limit, turnaround_price_max=price)

    try:
        expect(False, fly_on(perch.Price(239, "JPY")))
    except perch.Refused as error:
        expect((error.code, error.operation) == ("price", 2), error)
        fly_on(error.quote)


def a_taken_stop_gets_another_pad(c):
    book(c, "JA3", "haneda 16:00 kansai/B 16:15")
    c.wallet("bob", "reserve", "--port", "kansai", "--pad", "B", "--from",
             at("16:30"))
    for start in "16:30", "17:00":
        onward = leg("JA3", "kansai %s naha 17:15" % start)
        code, _, err = c.try_wallet(*onward, *CAP)
        expect(code == 1 and "free for the whole stop" in err, err)
    advice = err.split()[-4:]
    c.wallet("alice", *advice)
    c.wallet(*onward, *CAP)
    expect_stop(c, "JA3", advice[-1] + " 16:15-16:59", advice[-1] + " 17:00-17:05")

    code, _, err = c.try_wallet(
        "alice", "pair", "--aircraft", "JA3", "--port", "naha", "--from",
        "+120h", "--to-port", "haneda", "--arrive", "+121h")
    expect(code == 0 and "longer than 24 hours" in err, err)


def fly(c, aircraft, name, *words):
    """Let `fly` book. Return its take-off."""
    c.start(name, os.path.join(BIN, "perch-wallet"), "fly", "--json",
            "--config", c.wallet_conf("alice"), "--aircraft", aircraft, *CAP, *words)
    c.wait_rows(name, leg="arrival", step="confirmed")
    c.stop(name)
    return c.log_rows(name, leg="departure")[0]["reservation"]


def fly_takes_the_pads(c):
    fly(c, "JA4", "out", "--from", "naha", "--to", "kansai", "--to-pad", "B",
        "--depart", at("19:00"))
    refused_rows = c.try_wallet("alice", "fly", "--aircraft", "JA4", "--pad", "A",
                                "--depart", at("19:30"))[1]
    expect("aircraft_elsewhere" in str(refused_rows), refused_rows)
    fly(c, "JA4", "home", "--to", "naha", "--depart", at("19:30"))
    expect_stop(c, "JA4", "B 19:01-19:29", "B 19:30-19:33")


def the_aircraft_is_on_its_pad(c):
    alice, port = Signer(c, "alice"), Signer(c, "kansai")
    landing = alice.reserve("kansai", "C", 2, 300, "JA5", 2)
    alice.do("op_request_clearance", reservation=landing, nonce=1)
    until(lambda: port.do(
        "op_clear", reservation=landing, nonce=1, movement=2, pad_state=1,
        until=now_ms() + 60000, measured=now_ms(), on_pad="")[0] == "granted",
        30, "the clearance")
    c.wallet("kansai", "landed", landing.hex())

    def trial(start):
        return c.wallet("alice", "pair", "--aircraft", "JA5", "--port", "kansai",
                        "--from", start, "--to-port", "naha", "--arrive", "+1h",
                        "--dry-run")

    tried = trial("+30m")
    take_off, stay = tried["receipts"][0], tried["turnaround"]
    expect((take_off["pad"], take_off["start"] - stay["end"]) == ("C", 60000), stay)
    c.wallet("kansai", "parked", landing.hex())
    expect([row["pad"] for row in trial("+30m")["receipts"]] == ["C", "A"], "parked")

    # The landing's window gives way to a flight that starts at once.
    take_off = fly(c, "JA5", "early", "--to", "naha")
    expect(take_off["pad"] == "C" and take_off["start"] < now_ms() + 120000, take_off)


def version_2():
    with Cluster(nodes=1) as c:
        set_kansai(c)
        the_hold_follows_its_leg(c)
        legs_come_in_any_order(c)
        a_taken_stop_gets_another_pad(c)
        own_time_is_kept(c)
        a_limit_holds_in_the_air(c)
        fly_takes_the_pads(c)
        the_aircraft_is_on_its_pad(c)


def version_1_only_warns():
    with Cluster(nodes=1, protocol=1) as c:
        book(c, "JA1", "haneda/A 10:00 kansai/B 10:15")
        c.wallet("bob", "reserve", "--port", "naha", "--pad", "A", "--from",
                 at("09:00"), "--for", "55m")
        taken = c.wallet(*leg("JA1", "naha/A 09:30 haneda 09:45"), code=1)
        expect(taken["receipts"][0]["free"] == [], taken)

        for text, warning in (("kansai 11:00 naha 11:15", "holds no pad"),
                              ("haneda/A 12:00 naha 12:15", "on another pad"),
                              ("naha/A 10:07 haneda 10:30", "another leg")):
            code, _, err = c.try_wallet(*leg("JA1", text))
            expect(code == 0 and warning in err, err)
        expect_stop(c, "JA1", "B 10:15-10:20", "B 11:00-11:05")

        book(c, "JA2", "haneda/A 14:00 kansai/B 15:00", "--for", "50m")
        c.try_wallet(*leg("JA2", "haneda/A 15:30 naha 16:15"))
        expect_stop(c, "JA2", "B 15:00-15:50")

        # Slots that touch look like a hold. Moving one must not buy more time.
        set_kansai(c)
        _, landing = book(c, "JA3", "haneda/A 18:00 kansai/B 18:15")
        take_off, _ = book(c, "JA3", "kansai/B 18:21 naha 19:00")
        for slot, start in (take_off, "18:30"), (landing, "18:24"), (landing, "18:10"):
            c.wallet("alice", "amend", slot, "--from", at(start))
        expect_stop(c, "JA3", "B 18:10-18:15", "B 18:30-18:35")


if __name__ == "__main__":
    main(version_2, version_1_only_warns)
