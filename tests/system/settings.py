#!/usr/bin/env python3
"""tests/system/settings.py -- no command of the wallet silently ends or resets an
older setting, and its answer shows what it has replaced.
"""
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run  # noqa: E402


def receipt(c, who, *command):
    return c.wallet(who, *command)["receipts"][0]


def said(c, who, *command):
    code, out, err = run(os.path.join(BIN, "perch-wallet"), *command,
                         "--config", c.wallet_conf(who))
    expect(code == 0, out + err)
    return out


def a_price_for_some_days(c):
    price = "haneda", "set-price", "--port", "haneda", "--name", "base"
    c.wallet(*price, "--price", 300, "--currency", "JPY")
    old, = receipt(c, *price, "--price", 100, "--from", "+48h", "--until",
                   "+96h")["namesakes"]
    expect((old["effect"], old["expression"]) == ("replaced", "300"), old)

    answer = said(c, *price, "--price", "350")
    expect("no longer applies: 300 JPY" in answer and
           "stays for its own time: 100 JPY" in answer, answer)
    c.wallet(*price, "--remove", "--from", "+144h")
    made = [receipt(c, "alice", "reserve", "--port", "haneda", "--from", start)
            for start in ("+24h", "+72h", "+120h", "+168h")]
    expect([each.get("price") for each in made] == [350, 100, 350, None] and
           made[1]["currency"] == "JPY", made)

    # The answer names only the time that a price loses by its new end.
    price = "haneda", "set-price", "--port", "haneda", "--name", "tax"
    c.wallet(*price, "--price", 5, "--currency", "JPY")
    old, = receipt(c, *price, "--price", 5, "--until",
                   "2099-01-01T00:00:00Z")["namesakes"]
    expect(old["from"] == 4070908800000, old)


def unnamed_hours_for_two_seasons(c):
    for when in "month >= 5", "month < 5", "month >= 5":
        c.wallet("naha", "set-rule", "--port", "naha", "--open", "08:00-17:00",
                 "--when", when, "--text", "Closed")
    rules = c.wallet("naha", "rules", "naha")["hours"]
    expect(len(rules) == 2, rules)


def a_quota_readmits_nobody(c):
    party = "authority", "set-party", "--party", c.public_key("bob")
    reserve = "bob", "reserve", "--port", "kansai", "--from", "+1h"
    c.wallet(*party, "--set", "suspended")
    expect(receipt(c, *party, "--quota", 0)["replaced"].endswith("up=0"), "up")
    expect(c.wallet(*reserve, code=1)["code"] == "suspended", "readmitted")
    c.wallet(*party, "--set", "active")
    expect(c.wallet(*reserve, code=1)["code"] == "quota", "another quota")


def a_new_pad_splits_no_approach(c):
    port = "authority", "set-port", "--name", "kansai", "--pads"
    reserve = "alice", "reserve", "--port", "kansai", "--from", "+9h", "--pad"
    c.wallet(*port, "X/sea,Y/sea")
    c.wallet(*port, "X,Y,Z")
    c.wallet(*reserve, "X")
    expect(c.wallet(*reserve, "Y", code=1)["code"] == "slot_taken", "split")
    c.wallet(*reserve, "Z")


def answers_show_the_former_value(c):
    key = c.public_key("alice")
    c.wallet("alice", "register-aircraft", "JA01")
    for who, command, first, second, shown in (
            ("authority", ("grant-tier", "--party", key, "--tier"), "5", "2",
             "tier=5"),
            ("kansai", ("set-local-time", "--port", "kansai", "--zone"),
             "+01:00", "+09:00", "offset=+60min"),
            ("kansai", ("set-port", "--name", "kansai", "--at"), "35,139",
             "34,135", "set_location port=kansai"),
            ("alice", ("register-aircraft", "JA01", "--class", "2", "--mass"),
             "4kg", "3kg", "mass=4000"),
            ("alice", ("lend-aircraft", "JA01", "--party"), c.public_key("bob"),
             key, c.public_key("bob"))):
        c.wallet(who, *command, first)
        answer = said(c, who, *command, second)
        expect("replaced: " in answer and shown in answer, answer)


if __name__ == "__main__":
    with Cluster(nodes=1) as cluster:
        main(a_price_for_some_days, unnamed_hours_for_two_seasons,
             a_quota_readmits_nobody, a_new_pad_splits_no_approach,
             answers_show_the_former_value, arguments=[cluster])
