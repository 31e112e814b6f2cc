"""tests/system/test_wallet_changes.py -- the wallet selects flights, shows one figure,
and signs no more than that. tests/unit/plan has the planner's decisions."""

# test: ci

import json
from datetime import date, timedelta

import pytest

from cluster import Cluster
from legs import CAP, DAY, answer, at, book, clock_of, expect_stop, leg, set_kansai


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        set_kansai(running)
        for port in "haneda", "kansai", "naha":
            running.wallet(port, f"set-local-time --port {port} --zone=+00:00")
        yield running


def run(cluster, command, *more, code=0):
    """Return the plan, and the last line."""
    got, out, err = cluster.try_wallet("alice", command, *more)
    assert got == code, out + err
    lines = [json.loads(line) for line in out.splitlines()]
    return lines[0], lines[-1]


def figure(line):
    return sum(amount["more"] for amount in line["cost"])


def later(days):
    return date.fromisoformat(DAY) + timedelta(days)


def slots(cluster, port, *aircraft):
    rows = cluster.wallet("alice", f"inquire {port} --all")["reservations"]
    return [row for row in rows if row["aircraft"] in aircraft]


def test_a_day_is_delayed_reassigned_cancelled_and_booked_again(cluster):
    first, _ = book(cluster, "JA1", "haneda 10:00 kansai/B 10:15")
    second, _ = book(cluster, "JA1", "kansai 11:00 haneda 11:15")

    delay = f"delay {second} --by 45m"
    assert figure(run(cluster, delay, "--dry-run")[0]) == 450
    for limit in [], ["--max-price=449"], ["--max-price=450EUR"], [*CAP, "--max-hourly=1"]:
        assert run(cluster, delay, *limit, code=1)[1]["code"] == "price"
    run(cluster, delay, "--max-price=450JPY")
    run(cluster, f"delay {first} --by=-10m --select day")  # it costs no more
    day = "B 10:05-11:34", "B 11:35-11:40"
    expect_stop(cluster, "JA1", *day)

    run(cluster, f"reassign {first} --aircraft JA2 --select day")
    expect_stop(cluster, "JA2", *day)
    first = slots(cluster, "haneda", "JA2")[0]["reservation"]
    assert figure(run(cluster, f"cancel {first} --select day")[0]) == -940
    expect_stop(cluster, "JA2")
    run(cluster, f"rebook {first} --select day --max-price 940")
    expect_stop(cluster, "JA2", *day)

    second = slots(cluster, "kansai", "JA2")[1]["reservation"]
    assert figure(cluster.wallet("alice", f"amend {second} --from {at('11:30')}", *CAP)) == -50
    assert figure(cluster.wallet("alice", f"cancel {second}")) == -840


def test_a_repeat_names_closed_days_also_after_the_coming_week(cluster):
    first, _ = book(cluster, "JA3", "haneda 13:00 naha 13:15")
    book(cluster, "JA3", "naha 13:30 haneda 13:45")
    days = [f"{later(i):%a}"[:2] for i in range(7)]
    cluster.wallet(
        "naha", f"set-hours --port naha --open '{','.join(days[:2] + days[3:])} 07:00-19:00'"
    )

    repeat = f"repeat {first} --select day --until {later(10)} --on {days[1]}-{days[3]}"
    run(cluster, repeat, "--all-or-none", code=1)
    plan, _ = run(cluster, repeat)
    skipped = " ".join(note["text"] for note in plan["notes"] if note["level"] == "skipped")
    assert str(later(2)) in skipped and str(later(9)) in skipped
    assert len(slots(cluster, "naha", "JA3")) == 2 * 5
    assert run(cluster, repeat)[1]["transactions"] == 0


def test_an_interrupted_delay_is_finished_and_not_doubled(cluster):
    first, _ = book(cluster, "JA4", "haneda/A 16:00 haneda/A 16:15")
    book(cluster, "JA5", "haneda/B 16:05 haneda/B 16:20")
    run(cluster, f"repeat {first} --select fleet --until {later(17)}")

    def starts():
        return {clock_of(row["start"]) for row in slots(cluster, "haneda", "JA4", "JA5")}

    delay = f"delay {first} --select fleet --later-days --by 1h"
    rival = "bob", f"reserve --port haneda --pad A --from {at('17:00')}"  # in the last step
    code, shown = answer(cluster, delay.split(), b"y\n", rival)
    assert code == 1 and shown.startswith(b"no change in cost") and shown.count(b"[y/N]") == 1
    assert {start[:2] for start in starts()} == {"16", "17"}

    assert cluster.try_wallet("alice", delay.replace("1h", "2h"))[0] == 2
    cluster.wallet("bob", "cancel", slots(cluster, "haneda", "")[0]["reservation"])
    run(cluster, delay)
    assert starts() == {"17:00", "17:05", "17:15", "17:20"}
    assert not list(cluster.dir.glob("keys/*.delay*"))

    assert run(cluster, f"cancel {first} --select fleet --later-days")[1]["unfinished"] == []
    assert not starts()

    rebook = f"rebook {first} --select fleet --later-days"
    rival = "bob", f"reserve --port haneda --pad B --from {later(17)}T17:00:00Z --for 30m"
    assert answer(cluster, rebook.split(), b"y\n", rival)[0] == 1 and starts()
    run(cluster, rebook)
    assert len(slots(cluster, "haneda", "JA4", "JA5")) == 4 * 18


def test_an_interrupted_swap_is_finished_and_swaps_nothing_back(cluster):
    first, _ = book(cluster, "JB1", "kansai/A 02:00 kansai/A 02:15")
    other, _ = book(cluster, "JB2", "kansai/B 02:00 kansai/B 02:15")
    command = f"reassign {first} --aircraft JB2"
    assert "--swap" in run(cluster, command, code=1)[1]["text"]

    def pads():
        return {row["aircraft"]: row["pad"] for row in slots(cluster, "kansai", "JB1", "JB2")}

    run(cluster, f"reassign {first} --aircraft SWAP0")
    run(cluster, f"reassign {other} --aircraft JB1")
    left = cluster.dir / f"keys/alice.key.{first}.reassign"
    heading = "scope=0 later_days=0 by_ms=0 aircraft=JB2 swap"
    left.write_text(f"{heading}\n{first} 0 JB2\n{other} 0 JB1\n")
    run(cluster, command, "--swap")
    assert pads() == {"JB2": "A", "JB1": "B"} and not left.exists()

    # A rival takes the stand-in's id that it can foresee.
    cluster.wallet("bob", f"register-aircraft SWAP{first[:8].upper()} --class 2 --mass 4kg")
    run(cluster, f"reassign {first} --aircraft JB1 --swap")
    assert pads() == {"JB1": "A", "JB2": "B"}


def test_a_delay_that_never_reached_the_ledger_keeps_its_pads(cluster):
    made = cluster.wallet(*leg("JA7", "kansai/A 06:00 kansai/A 06:15"), *CAP)["receipts"]
    first = made[0]["reservation"]
    delay = f"delay {first} --by 1m --pad B --to-pad C"
    assert cluster.try_wallet("alice", delay, "--select=day")[0] == 2

    left = cluster.dir / f"keys/alice.key.{first}.delay"
    lines = "".join(f"{half['reservation']} {half['start']}\n" for half in made)
    left.write_text("scope=0 later_days=0 by_ms=60000 aircraft=\n" + lines)
    run(cluster, delay)
    assert not left.exists()
    expect_stop(cluster, "JA7", "B 06:01-06:06", "C 06:16-06:21")


def test_the_ledger_refuses_the_same_pair_a_second_time(cluster):
    pair = *leg("JA10", "haneda/A 04:00 kansai/A 04:15"), *CAP
    made = cluster.wallet(*pair)
    assert cluster.wallet(*pair, code=1)["code"] == "slot_taken"
    assert figure(cluster.wallet("alice", "cancel", made["id"])) == -50


def test_pair_chooses_pads_times_and_the_alternate(cluster):
    pair = leg("JA6", "kansai 20:00 haneda 20:15")
    pad = cluster.wallet(*pair, "--dry-run")["receipts"][0]["pad"]
    rival = "bob", f"reserve --port kansai --pad {pad} --from {at('20:00')}", *CAP
    assert answer(cluster, pair[1:], b"y\n", rival)[0] == 0
    assert slots(cluster, "kansai", "JA6")[0]["pad"] != pad

    book(cluster, "JA8", f"kansai/{pad} 20:00 haneda 20:15", "--first-free")
    expect_stop(cluster, "JA8", f"{pad} 20:06-20:11")

    made = cluster.wallet(*leg("JA9", "haneda 22:00 haneda 22:15"), "--alternate=kansai", *CAP)
    assert made["signed"][0]["alternate_price"] == 50, made

    cluster.wallet("kansai", "set-price --port kansai --name late --price '100 * (start > 23:00)'")
    delay = f"delay {slots(cluster, 'haneda', 'JA9')[0]['reservation']} --by 1h"
    assert run(cluster, delay, "--max-price=99", code=1)[1]["code"] == "price"
    run(cluster, delay, "--max-price=100")
