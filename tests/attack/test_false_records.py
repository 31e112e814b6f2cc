"""tests/attack/test_false_records.py -- the wallet signs no change on an evaluator's
word about the company's own reservations."""

# test: ci

import time
from datetime import date, timedelta

import pytest

from cluster import BIN, Cluster, run
from lying_evaluator import LyingEvaluator

DAY = date.today() + timedelta(3)
HOUR = 3600000


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as cluster:
        yield cluster


def book(cluster, hour):
    receipts = cluster.wallet(
        "alice",
        f"pair --port haneda --from {DAY}T{hour}:00:00Z --to-port naha "
        f"--arrive {DAY}T{hour}:20:00Z --aircraft JA{hour}",
    )["receipts"]
    return receipts[0]


def lie_about(take_off, hours, spares=()):
    """Return a lie that moves a take-off in all answers but `spares`."""

    def move(value):
        if isinstance(value, dict):
            if value.get("id") == bytes.fromhex(take_off["reservation"]):
                value.update({key: value[key] + hours * HOUR for key in ("start", "end")})
            value = list(value.values())
        for part in value if isinstance(value, list) else []:
            move(part)

    return lambda name, fields: name in spares or move(fields)


def wallet(cluster, evaluator, *words):
    config = cluster.wallet_conf("alice")
    return run(BIN / "perch-wallet", *words, *evaluator.option, "--config", config)


def start_of(cluster, take_off):
    found = cluster.wallet("alice", "inquire haneda")["reservations"]
    return next(r["start"] for r in found if r["reservation"] == take_off["reservation"])


@pytest.mark.parametrize(
    "hour, words", [(10, ["delay", "--by", "10m"]), (11, ["amend", "--for", "4m"])]
)
def test_a_false_window_is_not_signed(cluster, hour, words):
    take_off = book(cluster, hour)
    with LyingEvaluator(cluster, lie_about(take_off, -2)) as liar:
        code, _, err = wallet(cluster, liar, words[0], take_off["reservation"], *words[1:])
    assert code == 3 and "does not match the ledger's proof" in err
    assert start_of(cluster, take_off) == take_off["start"]


@pytest.mark.parametrize("hour, hours", [(12, -1), (13, -48)])
def test_a_proof_or_the_next_evaluator_corrects_a_false_list(cluster, hour, hours):
    take_off = book(cluster, hour)
    with (
        LyingEvaluator(cluster, lie_about(take_off, hours, ["window_proof"])) as liar,
        LyingEvaluator(cluster) as honest,
    ):
        both = f"{liar.option[1]},{honest.option[1]}"
        cluster.wallet_rows("alice", f"delay {take_off['reservation']} --by 10m --evaluator", both)
    assert start_of(cluster, take_off) == take_off["start"] + HOUR // 6


def test_only_a_change_waits_for_an_evaluator_that_is_behind(cluster):
    take_off = book(cluster, 14)["reservation"]
    old, until = {}, None

    def lag(name, fields):
        if name == "window_proof" and (until is None or time.monotonic() < until):
            fields.update(old.setdefault(name, dict(fields)))
        if name == "history" and until is not None and time.monotonic() < until:
            fields["as_of"]["height"] = 1

    with LyingEvaluator(cluster, lag) as slow:
        for hour in (15, 16):
            book(cluster, hour)
            assert "is on the pad" in wallet(cluster, slow, "parked", take_off)[2]
        until = time.monotonic() + 1.5
        code, _, err = wallet(cluster, slow, "amend", take_off, "--for", "4m", "--timeout", "10s")
    assert code == 0, err


@pytest.mark.parametrize("hour, words", [(17, "delay --by 10m"), (20, "amend --for 4m")])
def test_a_list_that_is_older_than_its_proof_is_no_lie(cluster, hour, words):
    take_off = book(cluster, hour)
    command, *options = words.split()
    lengths, outdate = ["2m", "3m"], lie_about(take_off, -48, ["window_proof"])

    def amend(name, _):
        if name == "window_query" and lengths:
            cluster.wallet("alice", f"amend {take_off['reservation']} --for {lengths.pop()}")
            cluster.wallet("alice", "inquire haneda")

    with LyingEvaluator(cluster, lambda *answer: lengths and outdate(*answer), amend) as honest:
        code, _, err = wallet(cluster, honest, command, take_off["reservation"], *options)
    assert code == 0 and not lengths, err
