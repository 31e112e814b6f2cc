#!/usr/bin/env python3
"""tests/system/policy.py -- a port's own rules and prices, with the commands that
its owner and an operator type.
"""
import csv
import datetime
import os
import sys
import zoneinfo

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, ROOT, Cluster, expect, main, run, until  # noqa: E402
from keys import change_genesis  # noqa: E402
from pyclient import now_ms  # noqa: E402
from signer import Signer  # noqa: E402

CURFEW = "tier < 6 and (minute >= 1320 or minute < 360)"
MON, WED, SUN = 0, 2, 6


def local(zone, hour, minute=0, weekday=None):
    """Return a moment of a day that is at least three days ahead."""
    day = datetime.datetime.now(zoneinfo.ZoneInfo(zone)) + datetime.timedelta(3)
    if weekday is not None:
        day += datetime.timedelta((weekday - day.weekday()) % 7)
    return day.replace(hour=hour, minute=minute, second=0, microsecond=0)


def ms(moment):
    return int(moment.timestamp()) * 1000


def reserve(c, port, moment, *more, who="alice", code=0):
    return c.wallet(who, "reserve", "--port", port, "--from",
                    moment.isoformat(), *more, code=code)


def text(c, who, *words, code=0):
    """Return what the wallet prints for people."""
    got, out, err = run(os.path.join(BIN, "perch-wallet"), *words, "--config",
                        c.wallet_conf(who))
    expect(got == code, "%s ends with %d: %s%s" % (words, got, out, err))
    return out + err


def curfew(c):
    def tokyo(hour, minute=0):
        return local("Asia/Tokyo", hour, minute)
    rule = ("set-rule", "--port", "haneda", "--name", "curfew", "--text",
            "No flights at night", "--text-ja", "夜間は不可", "--when")
    old = reserve(c, "haneda", tokyo(23))["receipts"][0]["reservation"]
    reserve(c, "haneda", tokyo(12))
    expect("those of UTC" in text(c, "bob", *rule, CURFEW, "--dry-run"), "UTC")
    c.wallet("haneda", "set-local-time", "--port", "haneda", "--zone", "+09:00")
    row = c.wallet("haneda", *rule, CURFEW, "--dry-run")
    expect([r["reservation"] for r in row["refused"]] == [old] and
           row["checked"] == 2, row)
    expect(c.wallet("bob", "rules", "haneda")["rules"] == [], "it was set")
    said = text(c, "haneda", *rule, "tier < 6 and\n  minuet > 5", code=2)
    expect(said.endswith("and minuet > 5\n" + " " * 15 + "^~~~~~\n"), said)
    expect(c.wallet("naha", *rule, CURFEW, code=1)["code"] == "not_controller",
           "another port sets it")
    c.wallet("haneda", *rule, CURFEW)
    for more in (), ("--dry-run",):
        row = reserve(c, "haneda", tokyo(21, 58), "--lang", "ja", *more, code=1)
        expect(row["code"] == "port_rule" and
               row["text"] == "haneda/curfew: 夜間は不可" and
               row["receipts"][0]["free"][0]["start"] == ms(tokyo(6)) + 86400000
               and (row["status"] == "final") != bool(more), row)
    expect(not c.wallet("bob", "inquire", "haneda", "--from",
                        tokyo(3).isoformat())["free"], "free at night")
    c.wallet("authority", "grant-tier", "--party", c.public_key("bob"),
             "--tier", 6)
    reserve(c, "haneda", tokyo(3), "--tier", 6, who="bob")
    later = ("--from", tokyo(0).date().isoformat())
    c.wallet("haneda", *rule, CURFEW, *later)
    expect(c.wallet("bob", "rules", "haneda")["rules"][0]["from"] in (0, None),
           "a later rule ends the present one")
    c.wallet("haneda", "set-rule", "--port", "haneda", "--open", "08:00-18:00",
             "--pad", "A", *later)
    expect(c.wallet("bob", "rules", "haneda")["hours"][0]["from"] ==
           ms(tokyo(0)), "the day begins at the port's midnight")
    row = reserve(c, "haneda", tokyo(7))
    expect(row["receipts"][0]["pad"] == "B", row)
    c.wallet("bob", "set-rule", "--port", "haneda", "--when", "day == 1",
             "--dry-run")  # a trial needs no name
    c.wallet("alice", "cancel", old)


def summer_time(c):
    c.wallet("naha", "set-local-time", "--port", "naha", "--zone",
             "Australia/Lord_Howe")
    changes = c.wallet("bob", "rules", "naha")["changes"]
    zone = zoneinfo.ZoneInfo("Australia/Lord_Howe")
    for change in changes:
        before, after = (datetime.datetime.fromtimestamp(
            change["at"] / 1000 + second, zone).utcoffset().seconds // 60
            for second in (-1, 0))
        expect(before != after == change["offset"], change)
    expect(len(changes) == 16, changes)
    expect("no such zone" in text(c, "naha", "set-local-time", "--port", "naha",
                                  "--zone", "Asia/Tokio", code=2), "a zone")


def statement(c, who, months, *more):
    """Return the lines of these months, and their totals."""
    rows = [row for month in sorted(months) for row in c.wallet_rows(
        who, "statement", "--month", month, *more)]
    return [row for row in rows if "price" in row], [
        sum(total[key] for row in rows for total in row.get("totals", []))
        for key in ("due", "open")]


def hold_back(c):
    """Let a rule about the wind refuse the clearance of a short window."""
    c.wallet("kansai", "set-rule", "--port", "kansai", "--name", "storm",
             "--when", "wind > 8", "--text", "Too windy")
    c.wallet("kansai", "report-weather", "--port", "kansai", "--wind", "8.1")
    for wind in "", " ", "nan", "-1", "21,5":  # none of them is calm
        code, out, err = c.try_wallet("kansai", "report-weather", "--port",
                                      "kansai", "--wind", wind)
        expect(code == 2 and "wind" in out + err, (wind, code, out, err))
    bob, tower = Signer(c, "bob"), Signer(c, "kansai")
    made = bob.reserve("kansai", "B", 1, 9, "W1", 2)
    bob.request(made, 1)
    until(lambda: tower.do(
        "op_clear", reservation=made, nonce=1, movement=2, pad_state=1,
        until=now_ms() + 2000, measured=now_ms())[0] == "port_rule", 5, "wind")
    bob.close()
    tower.close()


def released_early(c):
    """A port reports the take-off of a reservation that begins in 10 minutes."""
    start = datetime.datetime.now(datetime.timezone.utc).replace(
        microsecond=0) + datetime.timedelta(minutes=10)
    made, = reserve(c, "kansai", start, "--pad", "C", "--aircraft", "E1",
                    "--movement", "departure", who="bob")["receipts"]
    tower = Signer(c, "kansai")
    tower.do("op_departed", port="kansai", pad="C", aircraft="E1", time=now_ms(),
             reservation=bytes.fromhex(made["reservation"]))
    tower.close()


def prices(c):
    price = ("kansai", "set-price", "--port", "kansai", "--name", "base")
    noon = local("UTC", 12)
    months = {noon.strftime("%Y-%m"), *((datetime.datetime.now(
        datetime.timezone.utc) + datetime.timedelta(hours=h)).strftime("%Y-%m")
        for h in (0, 1))}
    c.wallet(*price, "--price", "300 + 20 * length", "--currency", "JPY")
    c.wallet("alice", "reserve", "--port", "kansai", "--pad", "A", "--from",
             "+10s", "--for", "2s")
    hold_back(c)
    released_early(c)
    ids = [reserve(c, "kansai", noon + datetime.timedelta(minutes=5 * i),
                   "--pad", "A", "--aircraft", "ja-01" if i == 0 else "X")
           ["receipts"][0]["reservation"] for i in range(66)]
    c.wallet("alice", "cancel", ids[1])
    amended = c.wallet("alice", "amend", ids[2], "--for", "1m", "--from",
                       (noon + datetime.timedelta(minutes=11)).isoformat())
    c.wallet("alice", "extend", ids[65], "--until",
             (noon + datetime.timedelta(minutes=350)).isoformat())
    reserve(c, "kansai", noon, "--pad", "B", who="bob")
    row = c.wallet("alice", "clearance", ids[0], "--out", c.base + "/clearance",
                   code=1)
    expect(row["code"] == "not_clearance", row)  # it proves the reservation
    c.wallet(*price, "--remove")
    c.wallet("alice", "amend", ids[3], "--for", "1m", "--from",
             (noon + datetime.timedelta(minutes=16)).isoformat())
    until(lambda: statement(c, "kansai", months, "--port", "kansai")[1] ==
          [640, 65 * 400 + 320], 30, "two no-shows")
    c.script("kill", "evaluator")
    c.script("restart", "evaluator")
    until(lambda: c.try_wallet("bob", "statement", "--month", min(months))[0]
          == 0, 30, "the evaluator has its history")
    lines, totals = statement(c, "alice", months)
    expect(len(lines) == 67 and totals == [320, 64 * 400 + 320], totals)
    line = next(row for row in lines if row["reservation"] == ids[2])
    proof = c.wallet("kansai", "status", line["transaction"], "--wallet",
                     line["operator"])
    expect(line["transaction"] == amended["id"] and proof["proved"] and
           proof["receipts"][0]["price"] == line["price"] == 320, proof)
    states = [row["payment"] for row in statement(c, "bob", months)[0]]
    expect(states == ["due", "disputed", "open"], states)
    month = ("statement", "--month", noon.strftime("%Y-%m"))
    c.wallet("authority", "replace-key", "--party", c.public_key("bob"), "--by",
             c.new_wallet("bobby"))
    expect("JPY due, 400 JPY open" in text(c, "bobby", *month), "bob")
    an_old_key_takes_no_debts_along(c, noon, month)
    cells = {row["reservation"]: row for row in csv.DictReader(
        text(c, "alice", *month, "--csv").splitlines())}
    expect(cells[ids[0]]["aircraft"] == "JA01" and
           cells[ids[1]]["payment"] == "void", cells[ids[0]])

    c.wallet(*price, "--price", "1", "--currency=-A1")
    reserve(c, "kansai", noon + datetime.timedelta(hours=1), "--pad", "B")
    c.wallet(*price, "--remove")
    expect(",1,'-A1," in text(c, "alice", *month, "--csv"), "a formula")


def an_old_key_takes_no_debts_along(c, noon, month):
    """Another operator gets bob's first key, and then bob gets it back."""
    def owes(wallet, amount):
        until(lambda: "JPY due, %d JPY open" % amount in text(
            c, wallet, *month), 20, "%s owes %d" % (wallet, amount))

    def book(wallet, hours):
        return reserve(c, "kansai", noon + datetime.timedelta(hours=hours),
                       "--pad", "C", who=wallet)["receipts"][0]["price"]

    def replace(old, new):
        c.wallet("authority", "replace-key", "--party", c.public_key(old),
                 "--by", new)

    price = ("kansai", "set-price", "--port", "kansai", "--name", "base")
    c.wallet(*price, "--price", "7", "--currency", "JPY")
    bobs = 400 + book("bobby", 2)
    c.wallet("authority", "register", "operator", "--name", "carol", "--party",
             c.public_key("bob"))
    carols = book("bob", 3)
    owes("bob", carols)
    owes("bobby", bobs)

    replace("bob", c.new_wallet("carol"))
    replace("bobby", c.public_key("bob"))
    owes("bob", bobs + book("bob", 4))
    owes("carol", carols)
    c.wallet(*price, "--remove")


def examples(c):
    """Each script of run/conf/ports refuses one request, and grants another."""
    folder = os.path.join(ROOT, "run", "conf", "ports")
    cases = {"japan_daylight.sh": ("Asia/Tokyo", 19, SUN, 1500),
             "city_heliport.sh": ("Europe/London", 23, MON, None),
             "fees_by_mass.sh": ("Asia/Tokyo", 19, MON, 2700),
             "model_club.sh": ("Europe/Berlin", 22, MON, None),
             "night_curfew.sh": ("Australia/Sydney", 23, MON, None),
             "park_drone_field.sh": ("America/New_York", 20, WED, None)}
    expect(sorted(cases) == sorted(name for name in os.listdir(folder)
                                   if name.endswith(".sh")), "a new example")
    c.wallet("alice", "register-aircraft", "JA1", "--class", 2, "--mass", "4kg")
    ask = ("--aircraft", "JA1", "--movement", "arrival", "--for", "90m",
           "--dry-run")
    c.wallet("naha", "set-port", "--name", "naha", "--at", "26.1958,127.6460")
    # The example's holidays end, and this test does not.
    c.wallet("naha", "set-holidays", "--port", "naha", "--add", " ".join(
        "%d-01-01" % (local("UTC", 0).year + i) for i in (-1, 0, 1)))
    for name, (zone, hour, weekday, price) in cases.items():
        code, out, err = run(
            os.path.join(folder, name), "--port", "naha", "--config",
            c.wallet_conf("naha"),
            env={**os.environ, "PATH": BIN + ":" + os.environ["PATH"]})
        expect(code == 0, name + out + err)
        row = reserve(c, "naha", local(zone, hour, 10, weekday), *ask, code=1)
        expect(row["code"] == "port_rule", row)
        noon = local(zone, 14, 0, weekday)
        noon += datetime.timedelta(7 * ((noon.month, noon.day) == (11, 1)))
        row = reserve(c, "naha", noon, *ask)
        expect(row["receipts"][0].get("price") == price, row)
        policy = c.wallet("bob", "rules", "naha")
        for command, kind in (("set-rule", "rules"), ("set-price", "prices"),
                           ("set-hours", "hours")):
            for clause in policy[kind]:
                c.wallet("naha", command, "--port", "naha", "--name",
                         clause["name"], "--remove")


def votes(c):
    change_genesis(c, "nodes\n", "    second\n        key = %s\nnodes\n" %
                   c.new_wallet("second"))
    c.script("restart", "evaluator")
    c.wait_leader()
    c.wallet("authority", "set-approvals", "--keys", 2)
    rule = ("set-rule", "--port", "naha", "--open", "06:00-22:00")
    for who, code in ("authority", 1), ("second", 0):
        c.wallet(who, "set-local-time", "--port", "naha", "--zone", "+09:00",
                 code=code)
    expect(c.wallet("authority", *rule, code=1)["code"] == "approvals", "one")
    c.script("stop", "evaluator")
    c.script("restart", "evaluator")
    one, = until(lambda: c.try_json("bob", "proposals")[1].get("proposals"), 30,
                 "a proposal")
    expect([key["name"] for key in one["approvers"]] == ["authority"] and
           one["ops"][0].startswith(
               "set_hours port=naha name=hours hours=06:00-22:00"), one)
    expect("1 of 2 keys" in text(c, "bob", "proposals"), "for people")
    c.wallet("second", *rule)
    expect(c.wallet("bob", "proposals")["proposals"] == [], "it still waits")
    expect(c.wallet("bob", "rules", "naha")["hours"][0]["by_authority"], "set")


def proposed(c, *command):
    """Let the first key sign. Return the proposal."""
    expect(c.wallet("authority", *command, code=1)["code"] == "approvals",
           command)
    one, = c.wallet("bob", "proposals")["proposals"]
    return one


def every_command_needs_votes(c):
    """The second key agrees by the hash, or with the time that is shown."""
    pad = "--port", "haneda", "--pad", "A"
    made = c.wallet("alice", "reserve", *pad, "--from", "+5h")
    close = "close-pad", *pad, "--reason", "ice", "--until"
    for command in (("cancel", made["receipts"][0]["reservation"]),
                    (*close, "+3h"), ("open-pad", *pad),
                    ("register-aircraft", "JA01", "--party", c.public_key("bob"),
                     "--class", 2, "--mass", "30kg")):
        one = proposed(c, *command)
        expect("approve " + one["hash"] in text(c, "bob", "proposals"), one)
        c.wallet("second", "approve", one["hash"])
        c.wallet("second", "approve", one["hash"], code=1)
    expect(c.wallet("bob", "register-aircraft", "JA01", "--class", 2, "--mass",
                    "1kg", code=1)["code"] == "authority_mass", "a lower mass")

    shown = proposed(c, *close, "+3h")["ops"][0]
    c.wallet("second", *close, shown.split("until=")[1].split()[0])


if __name__ == "__main__":
    with Cluster(nodes=1) as cluster:
        main(curfew, summer_time, prices, examples, votes,
             every_command_needs_votes, arguments=[cluster])
