#!/usr/bin/env python3
"""tests/system/prices.py -- what the wallet signs, and what a statement lists."""
import csv
import datetime
import json
import os
import pty
import subprocess
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402
from lying_evaluator import LyingEvaluator  # noqa: E402
from pyclient import Link, expect_refused, now_ms  # noqa: E402
from signer import Signer  # noqa: E402

DAY = (datetime.date.today() + datetime.timedelta(3)).isoformat()


def text(c, who, *words, code=0):
    """Return what the wallet prints for people."""
    got, out, err = run(os.path.join(BIN, "perch-wallet"), *words, "--config",
                        c.wallet_conf(who))
    expect(got == code, "%s ends with %d: %s%s" % (words, got, out, err))
    return out + err


def set_price(c, port, formula, currency="JPY"):
    c.wallet(port, "set-price", "--port", port, "--name", "base", "--price",
             formula, "--currency", currency)


def dates_are_local(c):
    """Both slots are on another day in UTC. A line keeps its date when the port
    sets another zone."""
    for port, clock, zone in (("naha", "T08:00:00", "+09:00"),
                              ("kansai", "T23:00:00", "-03:30")):
        set_zone = port, "set-local-time", "--port", port
        c.wallet(*set_zone, "--zone=" + zone)
        set_price(c, port, 1000)
        start = DAY + clock + zone
        c.wallet("bob", "reserve", "--port", port, "--from", start)
        c.wallet(*set_zone, "--zone=+00:00")

        ask = "bob", "statement", "--month", DAY[:7], "--port", port
        line, = csv.DictReader(text(c, *ask, "--csv").splitlines())
        expect(line["start"] == start and line["end"].endswith(zone), line)
        expect(c.wallet_rows(*ask)[0]["local_start"] == start, "JSON")
        expect(text(c, *ask).startswith(start), "text")


def slot(hour, port="haneda"):
    return "--port", port, "--pad", "A", "--from", "%sT%02d:00:00Z" % (DAY, hour)


def month_of(made):
    return datetime.datetime.fromtimestamp(
        made["start"] / 1000, datetime.timezone.utc).strftime("%Y-%m")


def lines_of(c, made):
    month = month_of(made)
    return [(row["kind"], row["reason"], row["price"], row["signed"])
            for row in c.wallet_rows("alice", "statement", "--month", month)
            if row.get("reservation") == made["reservation"]]


def a_free_port_takes_one_transaction(c):
    before = c.wallet("alice", "reserve", *slot(0))
    after = c.wallet("alice", "reserve", *slot(1), "--max-price", 5)
    expect(after["height"] == before["height"] + 1 and "signed" not in after, after)


def each_command_signs_its_quote(c):
    set_price(c, "haneda", "300 + 20 * length")
    made, = c.wallet("alice", "reserve", *slot(2))["receipts"]
    expect(lines_of(c, made) == [("booked", "open", 400, 400)], "reserve")
    pair = ("pair", *slot(4), "--to-port", "naha", "--to-pad", "A", "--arrive",
            DAY + "T05:00:00Z")
    for price, *words in (
            (400, "reserve", *slot(2), "--queue"),
            (1000, "reserve", *slot(3), "--alternate", "naha/A"),
            (400, "reservation", "haneda"),
            (1400, *pair),
            (100, "extend", made["reservation"], "--until", DAY + "T02:10:00Z"),
            (500, "amend", made["reservation"], "--from", DAY + "T06:00:00Z")):
        for limit in price - 1, "%dEUR" % price:
            row = c.wallet("alice", *words, "--max-price", limit, code=1)
            expect(row["code"] == "price" and "limit" in row["text"] or
                   "--max-price" in row["text"], row)
        row = c.wallet("alice", *words, "--max-price", "%dJPY" % price)
        expect([each["price"] for each in row["signed"]] ==
               [each["price"] for each in row["receipts"]], row)

    rows = c.try_wallet("alice", "fly", "--from", "haneda", "--to", "naha",
                        "--depart", "+1h", "--max-price", 1359, "--again")
    expect(rows[0] == 1 and "--max-price" in rows[1], rows)
    for wrong in "", "-1", "1.5", "1,000", "JPY", 10 ** 12:
        text(c, "alice", "reserve", *slot(7), "--max-price=%s" % wrong, code=2)


def a_limit_covers_the_overstay(c):
    set_price(c, "haneda", "400 + 100000 * (length > 5)")
    words = "alice", "reserve", *slot(7), "--max-price", 400
    expect("--max-hourly" in text(c, *words, code=1), "the fix")
    c.wallet(*words, "--max-hourly", 100000)


def on_terminal(c, answer, meanwhile=lambda: None):
    """Reserve, and answer the question. Return the exit code and the output."""
    ours, theirs = pty.openpty()
    with subprocess.Popen(
            [os.path.join(BIN, "perch-wallet"), "reserve", *slot(8), "--config",
             c.wallet_conf("alice")], stdin=theirs, stderr=theirs,
            stdout=subprocess.PIPE, text=True) as wallet:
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


def a_terminal_is_asked(c):
    set_price(c, "haneda", 300)
    for answer in b"\n", None:
        code, out = on_terminal(c, answer)
        expect(code == 1 and "300 JPY" in out and "not agreed" in out, out)

    code, out = on_terminal(c, b"y\n", lambda: set_price(c, "haneda", 10 ** 11))
    expect(code == 1 and "has risen" in out and "%d JPY" % 10 ** 11 in out, out)
    set_price(c, "haneda", 300)
    code, out = on_terminal(c, b"y\n", lambda: c.wallet(
        "haneda", "set-notice", "--port", "haneda", "--notice", "30d"))
    expect(code == 1 and "has risen" in out and "720h ahead" in out, out)
    code, out = on_terminal(c, b"y\n")
    expect(code == 0 and "price at haneda: 300 JPY" in out, out)


def a_shown_price_is_kept(c):
    """The port raises its price between two commands of a script."""
    later = "--port", "haneda", "--from", "+200h"
    for shown, window, ask in (
            (300, slot(10), ("inquire",)), (0, slot(11), ("inquire",)),
            (300, slot(12), ("reserve", "--dry-run")),
            (0, slot(13), ("reserve", "--dry-run")),
            (300, later, ("reserve", "--dry-run"))):
        set_price(c, "haneda", shown)
        c.wallet("alice", *ask, *window)
        set_price(c, "haneda", 10 ** 11)
        for _ in range(2):
            row = c.wallet("alice", "reserve", *window, code=1)
            expect(row["code"] == "price" and "has shown" in row["text"], row)

    set_price(c, "haneda", 300, "EUR")
    c.wallet("alice", "reserve", *slot(10), "--max-price", 300, code=1)
    c.wallet("alice", "reserve", *slot(10), "--max-price", "300EUR")
    set_price(c, "haneda", 299)
    c.wallet("alice", "reserve", *slot(12))
    c.wallet("alice", "inquire", *slot(11))
    c.wallet("alice", "reserve", *slot(11))


def received_is_no_certain_refusal(c):
    """A fast node has a receipt anyway, so the question is checked, too."""
    with LyingEvaluator(c) as lying:
        row = c.wallet("alice", "reserve", *slot(14), "--wait", "received",
                       *lying.option)
    expect("quote_query" in dict(lying.heard), lying.heard)
    expect(row["receipts"][0]["price"] == 299, row)


def the_evaluator_cannot_submit_a_trial(c):
    with LyingEvaluator(c) as lying:
        c.wallet("alice", "reserve", *slot(15), "--dry-run", *lying.option)
        trials = [query["tx"] for name, query in lying.heard
                  if name == "simulate_query"]
        expect(len(trials) == 2, lying.heard)

        node = c.json["nodes"][0]
        link = Link(lying.context, lying.identity, node["request"],
                    bytes.fromhex(node["key"]))
        for tx in trials:
            expect_refused("signature", lambda: link.ask(
                "submit", tx=tx, wait=2, chain=0))


def a_false_quote_is_not_signed(c):
    def lie(name, fields):
        if name == "quote_answer":
            fields["quote"][0].update(price=10 ** 11, hourly=10 ** 11)

    with LyingEvaluator(c, lie) as lying:
        quote, = c.wallet("alice", "inquire", *slot(15),
                          *lying.option)["quotes"]
        made, = c.wallet("alice", "reserve", *slot(15), "--wait", "received",
                         *lying.option)["receipts"]
    expect(quote["price"] == 10 ** 11 and
           lines_of(c, made) == [("booked", "open", 299, 299)], made)


def a_limit_holds_for_the_whole_flight(c):
    """The take-off gets a price after that of the landing was signed."""
    def lie(name, _):
        if name == "simulate":
            set_price(c, "haneda", 300)

    set_price(c, "haneda", 0)
    pair = ("alice", "pair", *slot(16), "--to-port", "naha", "--to-pad", "A",
            "--arrive", DAY + "T17:00:00Z")
    with LyingEvaluator(c, lie) as lying:
        row = c.wallet(*pair, "--max-price", 1299, "--dry-run", *lying.option,
                       code=1)
    expect("--max-price" in row["text"], row)

    set_price(c, "haneda", 3, "EUR")
    expect("have two" in text(c, *pair, "--max-price", "2000JPY", code=1), "fix")
    row = c.wallet(*pair)
    expect([(each["price"], each["currency"]) for each in row["signed"]] ==
           [(3, "EUR"), (1000, "JPY")], row)
    totals = c.wallet_rows("alice", "statement", "--month", DAY[:7])[-1]["totals"]
    expect({"currency": "EUR", "due": 0, "open": 303, "disputed": 0} in totals,
           totals)
    set_price(c, "haneda", 299)


def an_unknown_line_is_no_success(c):
    def lie(name, fields):
        if name == "statement":
            fields["charges"][0]["state"] = 0

    ask = "alice", "statement", "--month", DAY[:7]
    with LyingEvaluator(c, lie) as lying:
        expect(" unknown " in text(c, *ask, *lying.option, code=3), "text")
        expect(",unknown," in text(c, *ask, "--csv", *lying.option, code=3),
               "CSV")
        code, out, _ = c.try_wallet(*ask, *lying.option)

    *lines, sums, error = map(json.loads, out.splitlines())
    expect(code == 3 and error["code"] == "unknown_lines", out)
    expect(sum(total["open"] for total in sums["totals"]) ==
           sum(line["price"] for line in lines[1:]), out)


def a_late_cancellation_is_listed(c):
    set_price(c, "haneda", "10 * length")
    c.wallet("haneda", "set-notice", "--port", "haneda", "--notice", "2h")
    window = "--port", "haneda", "--pad", "B", "--from", "+90m", "--for", "1h"
    expect("2h ahead" in text(c, "bob", "rules", "haneda"), "rules")
    quote, = c.wallet("bob", "inquire", *window)["quotes"]
    expect((quote["price"], quote["notice"]) == (600, 7200000), quote)

    set_price(c, "haneda", "mass")
    expect("is not known" in text(c, "bob", "inquire", *window), "not free")
    set_price(c, "haneda", "10 * length")

    made, = c.wallet("alice", "reserve", *window)["receipts"]
    expect("price: 600 JPY" in text(c, "bob", "inquire", "haneda"), "inquire")
    c.wallet("alice", "cancel", made["reservation"])
    expect(lines_of(c, made) == [("booked", "given_back", 310, 600)], lines_of(c, made))


def cleared_landing(c):
    alice, tower = Signer(c, "alice"), Signer(c, "haneda")
    c.wallet("haneda", "set-notice", "--port", "haneda", "--notice", 0)
    made, = c.wallet("alice", "reserve", "--port", "haneda", "--pad", "B",
                     "--from", "+2s", "--movement", "arrival",
                     "--aircraft", "JA01")["receipts"]
    alice.request(bytes.fromhex(made["reservation"]), 1)
    until(lambda: tower.do(
        "op_clear", reservation=bytes.fromhex(made["reservation"]), nonce=1,
        movement=2, pad_state=1, until=now_ms() + 60000,
        measured=now_ms())[0] == "granted", 20, "the clearance")
    alice.close()
    tower.close()
    return made


def a_disputed_line_has_its_own_sum(c):
    made = cleared_landing(c)
    tower = Signer(c, "haneda")
    tower.do("op_revoke", reservation=bytes.fromhex(made["reservation"]))
    tower.close()
    c.wallet("alice", "cancel", made["reservation"])

    ask = "alice", "statement", "--month", month_of(made)
    *lines, sums = c.wallet_rows(*ask)
    line, = [row for row in lines if row["payment"] == "disputed"]
    expect(line["price"] == 10 and line["evidence"].startswith("withdrawn 2"), line)
    for payment in "due", "disputed":
        expect(sum(total[payment] for total in sums["totals"]) ==
               sum(row["price"] for row in lines if row["payment"] == payment), sums)

    shown = text(c, *ask)
    expect("and 10 JPY disputed" in shown and line["evidence"] in shown, shown)
    cells = [(row["payment"], row["price"], row["evidence"]) for row in
             csv.DictReader(text(c, *ask, "--csv").splitlines()) if row["evidence"]]
    expect(cells == [("disputed", "10", line["evidence"])], cells)


def a_limit_without_a_share_gets_a_warning(c):
    for when, warns in (("per_day > 20", True),
                        ("pad_per_day > 20 or own_per_hour > 5", True),
                        ("per_day > 20 or own_per_day > 15", False)):
        out = text(c, "naha", "set-rule", "--port", "naha", "--dry-run", "--when", when)
        expect(("`or own_per_day > 4`" in out) == warns, out)


def a_go_around_is_never_refused(c):
    """It asks no evaluator. A dearer port gets no more than was signed."""
    made = cleared_landing(c)
    c.in_air = made["reservation"]
    around = "alice", "go-around", made["reservation"], "--pad", "A", "--port"
    set_price(c, "kansai", 10 ** 11)
    with LyingEvaluator(c) as lying:
        row = c.wallet(*around, "naha", "--max-price", "700JPY", *lying.option)
        expect(row["receipts"][0]["price"] == 700, row)
        c.wallet(*around, "kansai", *lying.option)
    expect(all(name != "quote_query" for name, _ in lying.heard), lying.heard)
    lines = lines_of(c, made)
    expect([line[2:] for line in lines] == [(10, 50), (50, 50)], lines)
    set_price(c, "kansai", 1000)


def the_traffic_agrees(c):
    """Each port has a price by now."""
    with c.traffic(20) as traffic:
        until(lambda: any(row["code"] == "granted" for _, row in traffic.rows),
              20, "a reservation")


def a_quote_needs_no_evaluator(c):
    c.script("stop", "evaluator")
    row = c.wallet("alice", "reserve", *slot(9))
    expect(row["signed"][0]["price"] == row["receipts"][0]["price"] == 50, row)

    row = c.wallet("alice", "go-around", c.in_air, "--port", "naha", "--pad", "A",
                   "--max-price", "800JPY")
    expect(row["receipts"][0]["price"] == 800, row)


if __name__ == "__main__":
    with Cluster(nodes=1) as cluster:
        main(dates_are_local, a_free_port_takes_one_transaction,
             each_command_signs_its_quote, a_limit_covers_the_overstay,
             a_terminal_is_asked, a_shown_price_is_kept,
             received_is_no_certain_refusal, the_evaluator_cannot_submit_a_trial,
             a_false_quote_is_not_signed, a_limit_holds_for_the_whole_flight,
             an_unknown_line_is_no_success,
             a_late_cancellation_is_listed, a_disputed_line_has_its_own_sum,
             a_limit_without_a_share_gets_a_warning,
             a_go_around_is_never_refused, a_quote_needs_no_evaluator,
             the_traffic_agrees,
             arguments=[cluster])
