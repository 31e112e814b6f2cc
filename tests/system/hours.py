#!/usr/bin/env python3
"""tests/system/hours.py -- opening hours, daylight and holidays, with the
commands that a port's owner and an operator type.
"""
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main  # noqa: E402
from keys import change_genesis  # noqa: E402
from policy import local, ms, reserve, text  # noqa: E402

TUE, WED = 1, 2


def tokyo(hour, minute=0, weekday=None):
    return local("Asia/Tokyo", hour, minute, weekday)


def times_of_week(printed, title):
    """Return the times that `rules` prints below a title, by weekday."""
    rows = printed.split(title + "\n")[1].splitlines()[:7]
    return {row.split()[0]: row.split()[2] for row in rows}


def a_sign_becomes_hours(c):
    hours = "haneda", "set-hours", "--port", "haneda"
    c.wallet("haneda", "set-local-time", "--port", "haneda", "--zone", "+09:00")
    old = reserve(c, "haneda", tokyo(15, 0, WED))["receipts"][0]["reservation"]
    sign = "--open", "mon-fri: 8:30-12:30 14:00-18:00; wed 8:30-12:30"

    row = c.wallet(*hours, *sign, "--dry-run")
    expect([r["reservation"] for r in row["refused"]] == [old], row)
    said = text(c, *hours, *sign)
    expect("set: Mo-Fr 08:30-12:30,14:00-18:00; We 08:30-12:30" in said, said)
    c.wallet(*hours, "--pad", "B", "--open", "daily 10:00-15:00")

    said = text(c, "bob", "rules", "haneda")
    week = times_of_week(said, "the coming week on the other pads:")
    expect((week["Tu"], week["We"], week["Su"]) ==
           ("08:30-12:30,14:00-18:00", "08:30-12:30", "closed"), said)
    week = times_of_week(said, "the coming week on pad B:")
    expect(week["Tu"] == "10:00-12:30,14:00-15:00", said)

    row = reserve(c, "haneda", tokyo(12, 28, TUE), "--pad", "A", code=1)
    expect(row["text"].startswith("haneda/hours: Open Mo-Fr") and
           row["receipts"][0]["free"][0]["start"] == ms(tokyo(14, 0, TUE)), row)
    expect(not c.wallet("bob", "inquire", "haneda", "--from",
                        tokyo(13, 0, TUE).isoformat())["free"], "free at lunch")


def a_second_name_does_not_close_the_port(c):
    rule = "haneda", "set-rule", "--port", "haneda", "--name"
    row = c.wallet(*rule, "weekend", "--open", "sat-sun 09:00-12:00", code=1)
    expect(row["code"] == "other_hours", row)

    c.wallet(*rule, "hours", "--remove")
    left, = c.wallet("bob", "rules", "haneda")["hours"]
    expect((left["pad"], left["open"]) == ("B", "Mo-Su 10:00-15:00"), left)
    c.wallet("haneda", "set-hours", "--port", "haneda", "--pad", "B", "--remove")


def mistakes_are_marked(c):
    hours = "haneda", "set-hours", "--port", "haneda", "--open"
    for lang, words in ("en", "does not support"), ("ja", "対応していません"):
        said = text(c, *hours, "Mo-Fr 09:00-17:00; SH off", "--lang", lang,
                    code=2)
        expect(words in said and said.endswith(" " * 21 + "^~\n"), said)

    for year, warns in (2020, True), (local("UTC", 12).year + 1, False):
        said = text(c, *hours, "%d Apr-Oct 09:00-sunset" % year, "--dry-run")
        expect(("check their dates" in said) == warns, said)

    said = text(c, "haneda", "set-holidays", "--port", "haneda", "--add",
                "2027-01-01 02-30", code=2)
    expect(said.endswith("02-30\n" + " " * 13 + "^~~~~\n"), said)


def holidays_are_dates(c):
    hours = "naha", "set-hours", "--port", "naha", "--open", "24/7; PH off"
    holidays = "naha", "set-holidays", "--port", "naha"
    day = local("UTC", 12)
    expect(c.wallet(*hours, code=1)["code"] == "no_holidays", "never set")

    dates = sorted({str(day.date()), "%d-01-01" % (day.year - 1)})
    for date in dates:
        c.wallet(*holidays, "--add", date)
    c.wallet(*hours)
    expect(c.wallet("bob", "rules", "naha")["holidays"] == dates, "both stay")
    expect("unknown" not in reserve(c, "naha", day, code=1)["receipts"][0]["rule"],
           "a holiday")

    c.wallet(*holidays, "--remove", str(day.date()))
    expect("are missing" in reserve(c, "naha", day, code=1)["text"], "a fix")
    expect("holidays of %d are missing" % day.year in
           text(c, "bob", "rules", "naha"), "a warning")


def the_authority_signs_the_location(c):
    rule = ("authority", "set-rule", "--port", "kansai", "--name", "daylight",
            "--when", "not daylight and tier < 3", "--text", "By day only")
    brazil = "kansai", "set-port", "--name", "kansai", "--at", "-34.4,-44.8"
    c.wallet("kansai", "set-local-time", "--port", "kansai", "--zone", "+09:00")
    c.wallet(*brazil)
    expect(c.wallet(*rule, code=1)["code"] == "port_setting", "the port's")

    c.wallet("kansai", "set-port", "--name", "kansai", "--at", "34.5,135.3")
    said = text(c, *rule)
    expect("location that kansai has set: 34.5000,135.3000" in said, said)
    c.wallet("authority", "set-port", "--name", "kansai", "--at", "34.4,135.2")
    expect(c.wallet(*brazil, code=1)["code"] == "authority_rule", "it moves")

    reserve(c, "kansai", tokyo(12))
    free = reserve(c, "kansai", tokyo(1), code=1)["receipts"][0]["free"]
    week = c.wallet("bob", "rules", "kansai")["week"]["pads"][0]["open"]
    expect(ms(tokyo(4, 30)) < free[0]["start"] < ms(tokyo(7, 15)) and
           free[0]["start"] in [time["from"] for time in week], (free, week))


def the_authority_signs_no_invented_clock(c):
    price = ("authority", "set-price", "--port", "haneda", "--name", "night",
             "--price", "100 * (start >= 22:00)", "--currency", "JPY")
    clock = "haneda", "set-local-time", "--port", "haneda", "--zone"
    c.wallet(*clock, "AAA-9BBB3,M3.1.0,M11.1.0")
    row = c.wallet(*price, code=1)
    expect(row["code"] == "port_setting" and
           "set_local_time" in row["receipts"][0]["setting"], row)

    c.wallet(*clock, "Europe/Berlin")
    before = c.wallet("bob", "rules", "haneda")["changes"]
    said = text(c, *price)
    expect("with changes for summer time" in said, said)
    expect(c.wallet("bob", "rules", "haneda")["changes"] == before, before)
    expect(c.wallet(*clock, "+09:00", code=1)["code"] == "authority_rule", "own")


def two_keys_sign_the_settings_without_an_evaluator(c):
    change_genesis(c, "nodes\n", "    second\n        key = %s\nnodes\n" %
                   c.new_wallet("second"))
    c.script("restart", "evaluator")
    c.wait_leader()
    c.wallet("authority", "set-approvals", "--keys", 2)
    c.wallet("naha", "set-local-time", "--port", "naha", "--zone", "Asia/Tokyo")
    c.wallet("naha", "set-port", "--name", "naha", "--at", "26.2,127.6")

    hours = ("set-hours", "--port", "naha", "--open", "06:00-sunset",
             "--evaluator", "")
    said = text(c, "authority", *hours, code=1)
    expect("approvals" in said and "26.2000,127.6000" in said and
           "UTC+09:00." in said, said)
    expect(len(c.wallet("bob", "proposals")["proposals"]) == 1, "one proposal")
    expect(not c.wallet("bob", "rules", "naha")["hours"], "one key is not enough")
    c.wallet("second", *hours)
    expect(reserve(c, "naha", tokyo(5), code=1)["code"] == "port_rule", "early")


if __name__ == "__main__":
    with Cluster(nodes=1) as cluster:
        main(a_sign_becomes_hours, a_second_name_does_not_close_the_port,
             mistakes_are_marked, holidays_are_dates,
             the_authority_signs_the_location,
             the_authority_signs_no_invented_clock,
             two_keys_sign_the_settings_without_an_evaluator,
             arguments=[cluster])
