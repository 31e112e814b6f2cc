"""tests/system/test_prices.py -- what the wallet signs, and what a statement lists."""

# test: ci

import contextlib
import datetime
import json
import os
import pty
import shutil
import subprocess
from shlex import split

import pytest

from cluster import BIN, DOUBLES, EXTRAS, Cluster, run, set_line, until
from flight_logs import csv_rows
from heartbeats import beating
from lying_evaluator import LyingEvaluator
from many_ports import register
from pyclient import Link, expect_refused, now_ms, pack, unpack
from signer import Signer

CAP = "--max-price", 10000
DAY = (datetime.date.today() + datetime.timedelta(3)).isoformat()


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


def text(cluster, who, *words, code=0):
    """Return what the wallet prints for people."""
    got, out, err = run(BIN / "perch-wallet", *words, "--config", cluster.wallet_conf(who))
    assert got == code, f"{words} ends with {got}: {out}{err}"
    return out + err


def set_price(cluster, port, formula, currency="JPY"):
    cluster.wallet(
        port, f"set-price --port {port} --name base --price", formula, "--currency", currency
    )


def test_dates_are_local(cluster):
    """Both slots are on another day in UTC. A line keeps its date when the port
    sets another zone."""
    for port, clock, zone in (("naha", "T08:00:00", "+09:00"), ("kansai", "T23:00:00", "-03:30")):
        set_zone = port, "set-local-time", "--port", port
        cluster.wallet(*set_zone, "--zone=" + zone)
        set_price(cluster, port, 1000)
        start = DAY + clock + zone
        cluster.wallet("bob", f"reserve --port {port} --from {start}", *CAP)
        cluster.wallet(*set_zone, "--zone=+00:00")

        ask = "bob", "statement", "--month", DAY[:7], "--port", port
        (line,) = csv_rows(text(cluster, *ask, "--csv"))
        assert line["start"] == start and line["end"].endswith(zone), line
        for name in "start", "end":
            assert line[name + "_clock"] == line[name][:19], line
        assert cluster.wallet_rows(*ask)[0]["local_start"] == start, "JSON"
        assert text(cluster, *ask).startswith(start), "text"


def slot(hour, port="haneda"):
    return "--port", port, "--pad", "A", "--from", f"{DAY}T{hour:02d}:00:00Z"


def month_of(made):
    return datetime.datetime.fromtimestamp(made["start"] / 1000, datetime.timezone.utc).strftime(
        "%Y-%m"
    )


def lines_of(cluster, made):
    """The line of a go-around may fall into the next month."""
    months = {month_of(made), month_of({"start": made["start"] + 3_600_000})}
    return [
        (row["kind"], row["reason"], row["price"], row["signed"])
        for month in sorted(months)
        for row in cluster.wallet_rows("alice", "statement --month", month)
        if row.get("reservation") == made["reservation"]
    ]


def test_a_free_port_takes_one_transaction(cluster):
    before = cluster.wallet("alice", "reserve", *slot(0))
    after = cluster.wallet("alice", "reserve", *slot(1), "--max-price", 5)
    assert after["height"] == before["height"] + 1 and "signed" not in after, after


def test_a_price_leaves_no_refusal(cluster):
    """Both halves have a price. Each transaction would have a block of its own."""
    pair = "pair", *slot(20, "kansai"), "--to-port", "naha", "--arrive", DAY + "T21:00:00Z"
    set_price(cluster, "kansai", 1000)
    set_price(cluster, "naha", 1000)
    before = cluster.wallet("bob", "reserve", *slot(20))

    row = cluster.wallet("bob", *pair, "--max-price", 1999, code=1)
    assert (row["code"], row["status"], row["height"]) == ("price", "unknown", None), row
    assert "nothing was sent" in text(cluster, "bob", *pair, "--max-price", 1, code=1)
    row = cluster.wallet("bob", *pair, "--max-price", 2000)
    assert len(row["signed"]) == 2 and row["height"] == before["height"] + 1, row


def test_each_command_signs_its_quote(cluster):
    set_price(cluster, "haneda", "300 + 20 * length")
    (made,) = cluster.wallet("alice", "reserve", *slot(2), *CAP)["receipts"]
    pair = ("pair", *slot(4), "--to-port", "naha", "--to-pad", "A", "--arrive", DAY + "T05:00:00Z")
    for price, *words in (
        (400, "reserve", *slot(2), "--queue"),
        (1000, "reserve", *slot(3), "--alternate", "naha/A"),
        (400, "reservation", "haneda"),
        (1400, *pair),
        (100, "extend", made["reservation"], "--until", DAY + "T02:10:00Z"),
        (500, "amend", made["reservation"], "--from", DAY + "T06:00:00Z"),
    ):
        row = cluster.wallet("alice", *words, code=1)
        assert row["code"] == "price" and "no price limit" in row["text"], row
        for limit in price - 1, f"{price}EUR":
            row = cluster.wallet("alice", *words, "--max-price", limit, code=1)
            assert (
                row["code"] == "price" and "limit" in row["text"] or "--max-price" in row["text"]
            ), row
        row = cluster.wallet("alice", *words, "--max-price", f"{price}JPY")
        assert [each["price"] for each in row["signed"]] == [
            each["price"] for each in row["receipts"]
        ], row

    for limit in ([], ["--max-price", 1359]) if EXTRAS else ():
        rows = cluster.try_wallet(
            "alice", "fly --from haneda --to naha --depart +1h --again", *limit
        )
        assert rows[0] == 1 and "--max-price" in rows[1], rows
    for wrong in "", "-1", "1.5", "1,000", "JPY", 10**12:
        text(cluster, "alice", "reserve", *slot(7), f"--max-price={wrong}", code=2)


def test_a_limit_covers_the_overstay(cluster):
    set_price(cluster, "haneda", "400 + 100000 * (length > 5)")
    words = "alice", "reserve", *slot(7), "--max-price", 400
    assert "--max-hourly" in text(cluster, *words, code=1), "the fix"
    cluster.wallet(*words, "--max-hourly", 100000)

    set_price(cluster, "haneda", "100000 * (length > 5)")
    words = "alice", "reserve", *slot(22)
    assert "--max-hourly" in text(cluster, *words, code=1), "a free slot, without a limit"
    cluster.wallet(*words, "--max-hourly", 100000)


def on_terminal(cluster, answer, meanwhile=lambda: None):
    """Reserve, and answer the question. Return the exit code and the output."""
    ours, theirs = pty.openpty()
    with subprocess.Popen(
        [BIN / "perch-wallet", "reserve", *slot(8), "--config", cluster.wallet_conf("alice")],
        stdin=theirs,
        stderr=theirs,
        stdout=subprocess.PIPE,
        text=True,
    ) as wallet:
        os.close(theirs)
        shown = b""
        while b"[y/N]" not in shown:
            shown += os.read(ours, 1000)
        meanwhile()
        if answer is None:
            wallet.terminate()
        else:
            os.write(ours, answer)
        out = shown.decode() + wallet.communicate(timeout=60)[0]
    os.close(ours)
    return wallet.returncode, out


def test_a_terminal_is_asked(cluster):
    set_price(cluster, "haneda", 300)
    for answer in b"\n", None:
        code, out = on_terminal(cluster, answer)
        assert code == 1 and "300 JPY" in out and "not agreed" in out, out

    code, out = on_terminal(cluster, b"y\n", lambda: set_price(cluster, "haneda", 10**11))
    assert code == 1 and "has increased" in out and f"{10**11} JPY" in out, out
    set_price(cluster, "haneda", 300)
    code, out = on_terminal(
        cluster, b"y\n", lambda: cluster.wallet("haneda", "set-notice --port haneda --notice 30d")
    )
    assert code == 1 and "has increased" in out and "720h ahead" in out, out
    code, out = on_terminal(cluster, b"y\n")
    assert code == 0 and "price at haneda: 300 JPY" in out, out


def test_a_terminal_that_hangs_up_agrees_to_nothing(cluster):
    """The terminal is lost after the wallet has started, and before its question."""
    ours, theirs = pty.openpty()
    with open(ours, "rb") as terminal:

        def hang_up(name, _):
            if name == "simulate":
                terminal.close()

        with LyingEvaluator(cluster, hang_up) as lying:
            words = cluster.wallet_words("alice", "reserve", *slot(23), *lying.option)
            done = subprocess.run(words, stdin=theirs, stderr=theirs, stdout=subprocess.PIPE)
    os.close(theirs)
    assert "not agreed" in json.loads(done.stdout)["text"], done


def test_a_limit_without_a_currency_is_in_yen(cluster):
    """The port changes its currency between two commands of a script."""
    reserve = "alice", "reserve", *slot(10)
    set_price(cluster, "haneda", 300)
    cluster.wallet(*reserve, "--dry-run")
    assert "no price limit" in cluster.wallet(*reserve, code=1)["text"]

    set_price(cluster, "haneda", 300, "EUR")
    for window in slot(10), slot(12):
        row = cluster.wallet("alice", "reserve", *window, "--max-price", 300, code=1)
        assert row["code"] == "price" and "in yen" in row["text"], row

    cluster.wallet(*reserve, "--max-price", "300EUR")


def test_a_limit_in_the_settings_file(cluster):
    shutil.copy(cluster.wallet_conf("bob"), cluster.wallet_conf("nightly"))
    set_price(cluster, "haneda", 299)

    def book(hours, *more, code=0):
        words = "reserve", "--port=haneda", f"--from=+{hours}h", "--json"
        return text(cluster, "nightly", *words, *more, code=code)

    for line in "max-price = 298JPY", "max-hourly = 1000":
        set_line(cluster.wallet_conf("nightly"), line)
    assert "above --max-price" in book(301, code=1)
    book(301, "--max-price=299")
    text(cluster, "nightly", "rules", "haneda")  # a command without this setting


def test_received_is_no_certain_refusal(cluster):
    """A fast node has a receipt anyway, so the question is checked, too."""
    with LyingEvaluator(cluster) as lying:
        words = "alice", "reserve", *slot(14), "--wait", "received", *lying.option
        assert cluster.wallet(*words, code=1)["code"] == "price"
        assert "simulate_query" in dict(lying.heard), lying.heard
        row = cluster.wallet(*words, *CAP)
    assert row["receipts"][0]["price"] == 299, row


def test_the_evaluator_cannot_submit_a_dry_run(cluster):
    with LyingEvaluator(cluster) as lying:
        cluster.wallet("alice", "reserve", *slot(15), "--dry-run", *lying.option)
        trials = [query["tx"] for name, query in lying.heard if name == "simulate_query"]
        assert len(trials) == 2, lying.heard

        node = cluster.json["nodes"][0]
        link = Link(lying.context, lying.identity, node["request"], bytes.fromhex(node["key"]))
        for tx in trials:
            expect_refused("signature", lambda: link.ask("submit", tx=tx, wait=2, chain=0))


def falsify_dry_run(name, fields, **amounts):
    if name != "simulate":
        return
    receipt = unpack("receipt", fields["receipt"])
    for op in receipt["ops"]:
        if op["code"] != 0:
            quote = unpack("detail_quote", op["details"])
            op["details"] = pack("detail_quote", **{**quote, **amounts})
    fields["receipt"] = pack("receipt", **receipt)


def test_a_false_quote_is_not_signed(cluster):
    def lie(name, fields):
        if name == "quote_answer":
            fields["quote"][0].update(price=10**11, hourly=10**11)
        falsify_dry_run(name, fields, price=10**11, hourly=10**11)

    with LyingEvaluator(cluster, lie) as lying:
        (quote,) = cluster.wallet("alice", "inquire", *slot(15), *lying.option)["quotes"]
        row = cluster.wallet("alice", "reserve", *slot(15), *CAP, *lying.option, code=1)
    assert quote["price"] == 10**11 and (row["code"], row["height"]) == ("price", None), row


def test_a_false_quote_hides_no_forfeit(cluster):
    notice = "naha", "set-notice", "--port=naha", "--notice"
    set_price(cluster, "naha", 1000)
    cluster.wallet(*notice, "10d")
    (made,) = cluster.wallet("bob", "reserve", *slot(3, "naha"), *CAP)["receipts"]
    cluster.wallet(*notice, "0s")

    move = "bob", "amend", made["reservation"], "--from", DAY + "T12:00:00Z"
    with LyingEvaluator(cluster, lambda *answer: falsify_dry_run(*answer, forfeit=0)) as lying:
        row = cluster.wallet(*move, "--max-price", 1000, *lying.option, code=1)
    assert "--max-price" in row["text"], row


def test_a_limit_holds_for_the_whole_flight(cluster):
    """The take-off gets a price after that of the landing was signed."""

    def lie(name, _):
        if name == "simulate":
            set_price(cluster, "haneda", 300)

    set_price(cluster, "haneda", 0)
    pair = (
        "alice",
        "pair",
        *slot(16),
        *split("--to-port naha --to-pad A"),
        "--arrive",
        DAY + "T17:00:00Z",
    )
    with LyingEvaluator(cluster, lie) as lying:
        row = cluster.wallet(*pair, "--max-price", 1299, "--dry-run", *lying.option, code=1)
    assert "--max-price" in row["text"], row

    set_price(cluster, "haneda", 3, "EUR")
    assert "different currencies" in text(cluster, *pair, "--max-price", "2000JPY", code=1), "fix"
    assert cluster.wallet(*pair, *CAP, code=1)["code"] == "price"
    row = cluster.wallet(*pair, "--max-price", "2000any")
    assert [(each["price"], each["currency"]) for each in row["signed"]] == [
        (3, "EUR"),
        (1000, "JPY"),
    ], row
    totals = cluster.wallet_rows("alice", "statement --month", DAY[:7])[-1]["totals"]
    assert {"currency": "EUR", "due": 0, "open": 303, "disputed": 0} in totals, totals
    set_price(cluster, "haneda", 299)


def test_an_unknown_line_is_no_success(cluster):
    def lie(name, fields):
        if name == "statement":
            fields["charges"][0]["state"] = 0

    ask = "alice", "statement", "--month", DAY[:7]
    with LyingEvaluator(cluster, lie) as lying:
        assert " unknown " in text(cluster, *ask, *lying.option, code=3), "text"
        assert ",unknown," in text(cluster, *ask, "--csv", *lying.option, code=3), "CSV"
        code, out, _ = cluster.try_wallet(*ask, *lying.option)

    *lines, sums, error = map(json.loads, out.splitlines())
    assert code == 3 and error["code"] == "unknown_lines", out
    assert sum(total["open"] for total in sums["totals"]) == sum(
        line["price"] for line in lines[1:]
    ), out


def test_a_late_cancellation_is_listed(cluster):
    set_price(cluster, "haneda", "10 * length")
    cluster.wallet("haneda", "set-notice --port haneda --notice 2h")
    window = "--port", "haneda", "--pad", "B", "--from", "+90m", "--for", "1h"
    assert "2h ahead" in text(cluster, "bob", "rules", "haneda"), "rules"
    (quote,) = cluster.wallet("bob", "inquire", *window)["quotes"]
    assert (quote["price"], quote["notice"]) == (600, 7200000), quote

    set_price(cluster, "haneda", "mass")
    assert "is not known" in text(cluster, "bob", "inquire", *window), "not free"
    set_price(cluster, "haneda", "10 * length")

    (made,) = cluster.wallet("alice", "reserve", *window, *CAP)["receipts"]
    assert "price: 600 JPY" in text(cluster, "bob", "inquire", "haneda"), "inquire"
    cluster.wallet("alice", f"cancel {made['reservation']}")
    assert lines_of(cluster, made) == [("booked", "given_back", 310, 600)]


def cleared_landing(cluster):
    alice, tower = Signer(cluster, "alice"), Signer(cluster, "haneda")
    cluster.wallet("haneda", "set-notice --port haneda --notice 0")
    (made,) = cluster.wallet(
        "alice", "reserve --port haneda --pad B --from +2s --movement arrival --aircraft JA01", *CAP
    )["receipts"]
    alice.request(bytes.fromhex(made["reservation"]))
    until(
        lambda: (
            tower.do(
                "op_clear",
                reservation=bytes.fromhex(made["reservation"]),
                nonce=1,
                movement=2,
                pad_state=1,
                until=now_ms() + 60000,
                measured=now_ms(),
            )[0]
            == "granted"
        ),
        20,
        "the clearance",
    )
    alice.close()
    tower.close()
    return made


def test_a_disputed_line_has_its_own_sum(cluster):
    made = cleared_landing(cluster)
    tower = Signer(cluster, "haneda")
    tower.do("op_revoke", reservation=bytes.fromhex(made["reservation"]))
    tower.report("op_unused", "haneda", "B", "")
    tower.close()
    cluster.wallet("alice", f"end-flight {made['reservation']}")

    ask = "alice", "statement", "--month", month_of(made)
    *lines, sums = cluster.wallet_rows(*ask)
    (line,) = [row for row in lines if row["payment"] == "disputed"]
    assert line["price"] == 10 and line["evidence"].startswith("withdrawn 2"), line
    for payment in "due", "disputed":
        assert sum(total[payment] for total in sums["totals"]) == sum(
            row["price"] for row in lines if row["payment"] == payment
        ), sums

    shown = text(cluster, *ask)
    assert "and 10 JPY disputed" in shown and line["evidence"] in shown, shown
    cells = [
        (row["payment"], row["price"], row["evidence"])
        for row in csv_rows(text(cluster, *ask, "--csv"))
        if row["evidence"]
    ]
    assert cells == [("disputed", "10", line["evidence"])]


@pytest.mark.separate("all guards=shared/contract/readiness,services/node/rpc/leases.c")
def test_a_no_show_at_a_dead_port_is_disputed():
    with Cluster(nodes=3) as cluster, beating(cluster, "naha"):

        def no_show(port):
            (made,) = cluster.wallet("alice", f"reserve --port {port} --from +3s --for 1s", *CAP)[
                "receipts"
            ]
            until(lambda: lines_of(cluster, made)[0][1] != "open", 30, "the window ends")
            return lines_of(cluster, made)[0][1]

        register(cluster, 512, "city")  # a node checks its ports in slices, by name
        with beating(cluster, "haneda"):
            for port in "haneda", "naha":
                set_price(cluster, port, 100)
        until(lambda: no_show("haneda") == "interrupted", 60, "the voters report the outage")
        assert no_show("naha") == "no_show"


def test_a_limit_without_a_share_gets_a_warning(cluster):
    for when, warns in (
        ("per_day > 20", True),
        ("pad_per_day > 20 or own_per_hour > 5", True),
        ("per_day > 20 or own_per_day > 15", False),
    ):
        out = text(cluster, "naha", "set-rule", "--port", "naha", "--dry-run", "--when", when)
        assert ("`or own_per_day > 4`" in out) == warns, out


@contextlib.contextmanager
def stopped(cluster, port):
    """A landing may leave a usable pad only once in 2 minutes, but a stopped pad always."""
    pad = "--port", port, "--pad", "A"
    (stop,) = cluster.wallet(port, "stop-pad", *pad)["receipts"]
    yield
    cluster.wallet(port, "release-pad", *pad, "--number", stop["number"])


def test_a_go_around_is_never_refused(cluster):
    """It asks for no quote. A dearer port gets no more than was signed."""
    made = cleared_landing(cluster)
    cluster.in_air = made["reservation"]
    around = "alice", "go-around", made["reservation"], "--pad", "A", "--port"
    set_price(cluster, "kansai", 10**11)
    with LyingEvaluator(cluster) as lying:
        row = cluster.wallet(*around, "naha", "--max-price", "700any", *lying.option)
        assert row["receipts"][0]["price"] == 700, row
        with stopped(cluster, "naha"):
            cluster.wallet(*around, "kansai", *lying.option)
    assert all(name != "quote_query" for name, _ in lying.heard), lying.heard
    lines = lines_of(cluster, made)
    assert [line[2:] for line in lines] == [(10, 50), (50, 50)], lines
    set_price(cluster, "kansai", 1000)


def test_a_quote_needs_no_evaluator(cluster):
    cluster.script("stop", "evaluator")
    assert cluster.wallet("alice", "reserve", *slot(9), code=1)["code"] == "price"
    row = cluster.wallet("alice", "reserve", *slot(9), *CAP)
    assert row["signed"][0]["price"] == row["receipts"][0]["price"] == 50, row

    with stopped(cluster, "kansai"):
        row = cluster.wallet(
            "alice", "go-around", cluster.in_air, *split("--port naha --pad A --max-price 800")
        )
    assert row["receipts"][0]["price"] == 800, row


def test_unknown_legs_stop_a_flight(cluster):
    """The evaluator is still down."""
    pair = "alice", "pair", *slot(18), "--to-port=naha", "--to-pad=A", "--aircraft=JA02", *CAP
    pair += "--arrive", DAY + "T19:00:00Z"
    assert cluster.wallet(*pair, code=3)["code"] == "no_evaluator"
    cluster.wallet(*pair, "--carried-away")


def test_a_limit_in_the_file_stops_no_go_around(cluster):
    shutil.copy(cluster.wallet_conf("alice"), cluster.wallet_conf("pilot"))
    for line, *more in ("max-hourly = 9USD", "--max-price=800JPY"), ("max-price = 5,000",):
        set_line(cluster.wallet_conf("pilot"), line)
        assert "ignoring" in text(cluster, "pilot", "go-around", cluster.in_air, *more)
    assert "whole number" in text(cluster, "pilot", "reserve", *slot(12), code=2)


def test_the_traffic_agrees(cluster):
    """Each port has a price by now."""
    with cluster.traffic(20) as traffic:
        until(lambda: any(row["code"] == "granted" for _, row in traffic.rows), 20, "a reservation")
    assert all(row["code"] != "price" for _, row in traffic.rows)


def test_libperch_signs_a_quote_within_its_budget() -> None:
    with Cluster(nodes=1) as cluster:
        set_price(cluster, "haneda", 1000)
        start = now_ms() + 3600000

        def buy(max_price: int, answer: str) -> list[str]:
            key, window = cluster.dir / "keys/bob.key", (start, start + 300000)
            words = "buy", key, "haneda", "A", *window, max_price, answer
            code, out, err = run(DOUBLES / "perch-booker", cluster.json["genesis"], *words)
            assert code == 0, err
            return out.splitlines()

        assert buy(0, "yes") == buy(999, "yes") == ["refused price 1000"]
        assert buy(1000, "no") == ["quote 1000", "refused price 1000"]
        assert cluster.wallet("bob", "inquire haneda")["reservations"] == []
        assert buy(1000, "yes") == ["quote 1000", "reserved"]
        assert buy(1000, "yes") == ["refused slot_taken 0"]
