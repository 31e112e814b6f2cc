"""tests/system/test_settings.py -- no command of the wallet silently ends or resets an
older setting, and its answer shows what it has replaced.
"""

# test: ci sanitized

import pytest

from cluster import BIN, Cluster, run


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


def receipt(cluster, who, *command):
    return cluster.wallet(who, *command)["receipts"][0]


def said(cluster, who, *command):
    code, out, err = run(BIN / "perch-wallet", *command, "--config", cluster.wallet_conf(who))
    assert code == 0, out + err
    return out


def test_a_price_for_some_days(cluster):
    price = "haneda", "set-price", "--port", "haneda", "--name", "base"
    cluster.wallet(*price, "--price", 300, "--currency", "JPY")
    (old,) = receipt(cluster, *price, "--price", 100, "--from", "+48h", "--until", "+96h")[
        "namesakes"
    ]
    assert (old["effect"], old["expression"]) == ("replaced", "300"), old

    answer = said(cluster, *price, "--price", "350")
    assert (
        "no longer applies: 300 JPY" in answer
        and "still applies in its own period: 100 JPY" in answer
    ), answer
    cluster.wallet(*price, "--remove", "--from", "+144h")
    made = [
        receipt(cluster, "alice", "reserve", "--port=haneda", "--max-price=350", "--from", start)
        for start in ("+24h", "+72h", "+120h", "+168h")
    ]
    assert [each.get("price") for each in made] == [350, 100, 350, None] and made[1][
        "currency"
    ] == "JPY", made

    # The answer names only the time that a price loses by its new end.
    price = "haneda", "set-price", "--port", "haneda", "--name", "tax"
    cluster.wallet(*price, "--price", 5, "--currency", "JPY")
    (old,) = receipt(cluster, *price, "--price", 5, "--until", "2099-01-01T00:00:00Z")["namesakes"]
    assert old["from"] == 4070908800000, old


def test_unnamed_hours_for_two_seasons(cluster):
    for when in "month >= 5", "month < 5", "month >= 5":
        cluster.wallet(
            "naha", "set-rule --port naha --open 08:00-17:00 --when", when, "--text", "Closed"
        )
    rules = cluster.wallet("naha", "rules naha")["hours"]
    assert len(rules) == 2, rules


def test_a_quota_readmits_nobody(cluster):
    party = "authority", "set-party", "--party", cluster.public_key("bob")
    reserve = "bob", "reserve", "--port", "kansai", "--from", "+1h"
    cluster.wallet(*party, "--set", "suspended")
    assert receipt(cluster, *party, "--quota", 0)["replaced"].endswith("up=0")
    assert cluster.wallet(*reserve, code=1)["code"] == "suspended", "readmitted"
    cluster.wallet(*party, "--set", "active")
    assert cluster.wallet(*reserve, code=1)["code"] == "quota", "another quota"


def test_a_new_pad_splits_no_approach(cluster):
    port = "authority", "set-port", "--name", "kansai", "--pads"
    reserve = "alice", "reserve", "--port", "kansai", "--from", "+9h", "--pad"
    cluster.wallet(*port, "X/sea,Y/sea")
    cluster.wallet(*port, "X,Y,Z")
    cluster.wallet(*reserve, "X")
    assert cluster.wallet(*reserve, "Y", code=1)["code"] == "slot_taken", "split"
    cluster.wallet(*reserve, "Z")


def test_answers_show_the_former_value(cluster):
    key = cluster.public_key("alice")
    cluster.wallet("alice", "register-aircraft JA01")
    for who, command, first, second, shown in (
        ("authority", ("grant-tier", "--party", key, "--tier"), "5", "2", "tier=5"),
        (
            "kansai",
            ("set-local-time", "--port", "kansai", "--zone"),
            "+01:00",
            "+09:00",
            "offset=+60min",
        ),
        (
            "kansai",
            ("set-port", "--name", "kansai", "--at"),
            "35,139",
            "34,135",
            "set_location port=kansai",
        ),
        (
            "alice",
            ("register-aircraft", "JA01", "--class", "2", "--mass"),
            "4kg",
            "3kg",
            "mass=4000",
        ),
        (
            "alice",
            ("lend-aircraft", "JA01", "--party"),
            cluster.public_key("bob"),
            key,
            cluster.public_key("bob"),
        ),
    ):
        cluster.wallet(who, *command, first)
        answer = said(cluster, who, *command, second)
        assert "replaced: " in answer and shown in answer, answer


def test_the_position_of_a_pad(cluster):
    def set_pad(pad, at):
        command = "set-pad --port deck --elevation 12.5 --pad", pad, "--at", at
        return cluster.try_wallet("authority", *command)

    key = cluster.new_wallet("deck")
    cluster.wallet("authority", "register port --name deck --pads A,B --party", key)
    cluster.wallet("authority", "set-local-time --port deck --zone -06:00")

    code, _, err = set_pad("A", "32.90000,97.04000")
    assert code == 2 and "far from the time zone" in err, err
    code, _, err = set_pad("A", "325400.0N0970224.0W")
    assert code == 0 and "is 32.9000000,-97.0400000" in err and "becomes its location" in err, err
    code, out, _ = set_pad("B", "32.900001,-97.04000")
    assert code == 1 and "pad A is too near" in out, out
    code, out, _ = cluster.try_wallet("authority", "set-port --name deck --at 33,-97")
    assert code == 1 and "pad A would be over 400 m" in out, out

    code, out, _ = cluster.try_wallet("kansai", "set-port --name kansai --at 32.9,-97.04")
    assert code == 1 and "port deck is within 900 m" in out, out

    (port,) = cluster.wallet("alice", "inquire --prefix deck")["ports"]
    place = {"latitude": 32.9, "longitude": -97.04}
    assert port["positions"] == [{"pad": "A", **place, "elevation": 12.5}]
    assert place.items() <= port.items()
    listing = said(cluster, "alice", "inquire", "--prefix", "deck")
    assert "deck A  at 32.9000000,-97.0400000, 12.5 m above sea level\ndeck B\n" in listing

    answer = said(cluster, "authority", "set-pad", "--port", "deck", "--pad", "A", "--remove")
    assert "latitude=32.9 longitude=-97.04 elevation=12.5m" in answer, answer
