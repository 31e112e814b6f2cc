"""tests/system/test_policy.py -- a port's own rules and prices, with the commands that
its owner and an operator type.
"""

# test: ci

import csv
import datetime
import os
import zoneinfo
from shlex import split

import pytest

from cluster import BIN, ROOT, Cluster, run, until
from legs import CAP
from local_times import local, ms, reserve, text
from networks import change_genesis
from pyclient import now_ms
from signer import Signer

CURFEW = "tier < 6 and (minute >= 1320 or minute < 360)"
MON, WED, SUN = 0, 2, 6


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


def test_curfew(cluster):
    def tokyo(hour, minute=0):
        return local("Asia/Tokyo", hour, minute)

    rule = split(
        "set-rule --port haneda --name curfew --text 'No flights at night' "
        "--text-ja 夜間は不可 --when"
    )
    old = reserve(cluster, "haneda", tokyo(23))["receipts"][0]["reservation"]
    reserve(cluster, "haneda", tokyo(12))
    assert "those of UTC" in text(cluster, "bob", *rule, CURFEW, "--dry-run"), "UTC"
    cluster.wallet("haneda", "set-local-time --port haneda --zone +09:00")
    row = cluster.wallet("haneda", *rule, CURFEW, "--dry-run")
    assert [r["reservation"] for r in row["refused"]] == [old] and row["checked"] == 2, row
    assert cluster.wallet("bob", "rules haneda")["rules"] == [], "it was set"
    said = text(cluster, "haneda", *rule, "tier < 6 and\n  minuet > 5", code=2)
    assert said.endswith("and minuet > 5\n" + " " * 15 + "^~~~~~\n"), said
    assert cluster.wallet("naha", *rule, CURFEW, code=1)["code"] == "not_controller", (
        "another port sets it"
    )
    cluster.wallet("haneda", *rule, CURFEW)
    for more in (), ("--dry-run",):
        row = reserve(cluster, "haneda", tokyo(21, 58), "--lang", "ja", *more, code=1)
        assert (
            row["code"] == "port_rule"
            and row["text"] == "haneda/curfew: 夜間は不可"
            and row["receipts"][0]["free"][0]["start"] == ms(tokyo(6)) + 86400000
            and (row["status"] == "final") != bool(more)
        ), row
    assert not cluster.wallet("bob", f"inquire haneda --from {tokyo(3).isoformat()}")["free"], (
        "free at night"
    )
    cluster.wallet("authority", f"grant-tier --party {cluster.public_key('bob')} --tier 6")
    reserve(cluster, "haneda", tokyo(3), "--tier", 6, who="bob")
    later = ("--from", tokyo(0).date().isoformat())
    cluster.wallet("haneda", *rule, CURFEW, *later)
    assert cluster.wallet("bob", "rules haneda")["rules"][0]["from"] in (0, None), (
        "a later rule ends the present one"
    )
    cluster.wallet("haneda", "set-rule --port haneda --open 08:00-18:00 --pad A", *later)
    assert cluster.wallet("bob", "rules haneda")["hours"][0]["from"] == ms(tokyo(0)), (
        "the day begins at the port's midnight"
    )
    row = reserve(cluster, "haneda", tokyo(7))
    assert row["receipts"][0]["pad"] == "B", row
    cluster.wallet(
        "bob", "set-rule --port haneda --when 'day == 1' --dry-run"
    )  # a trial needs no name
    cluster.wallet("alice", "cancel", old)


def test_summer_time(cluster):
    cluster.wallet("naha", "set-local-time --port naha --zone Australia/Lord_Howe")
    changes = cluster.wallet("bob", "rules naha")["changes"]
    zone = zoneinfo.ZoneInfo("Australia/Lord_Howe")
    for change in changes:
        before, after = (
            datetime.datetime.fromtimestamp(change["at"] / 1000 + second, zone).utcoffset().seconds
            // 60
            for second in (-1, 0)
        )
        assert before != after == change["offset"], change
    assert len(changes) == 16, changes
    assert "no such zone" in text(
        cluster, "naha", "set-local-time", "--port", "naha", "--zone", "Asia/Tokio", code=2
    ), "a zone"


def statement(cluster, who, months, *more):
    """Return the lines of these months, and their totals."""
    rows = [
        row
        for month in sorted(months)
        for row in cluster.wallet_rows(who, "statement --month", month, *more)
    ]
    return [row for row in rows if "price" in row], [
        sum(total[key] for row in rows for total in row.get("totals", []))
        for key in ("due", "open")
    ]


def hold_back(cluster):
    """Let a rule about the wind refuse the clearance of a short window."""
    cluster.wallet(
        "kansai", "set-rule --port kansai --name storm --when 'wind > 8' --text 'Too windy'"
    )
    cluster.wallet("kansai", "report-weather --port kansai --wind 8.1")
    for wind in "", " ", "nan", "-1", "21,5":  # none of them is calm
        code, out, err = cluster.try_wallet("kansai", "report-weather --port kansai --wind", wind)
        assert code == 2 and "wind" in out + err, (wind, code, out, err)
    bob, tower = Signer(cluster, "bob"), Signer(cluster, "kansai")
    made = bob.reserve("kansai", "B", 1, 9, "W1", 2)
    bob.request(made)
    until(
        lambda: (
            tower.do(
                "op_clear",
                reservation=made,
                nonce=1,
                movement=2,
                pad_state=1,
                until=now_ms() + 2000,
                measured=now_ms(),
            )[0]
            == "port_rule"
        ),
        5,
        "wind",
    )
    bob.close()
    tower.close()


def dispute(cluster):
    """A port takes a clearance back, and the aircraft lands elsewhere."""
    bob, tower = Signer(cluster, "bob"), Signer(cluster, "kansai")
    made = bob.reserve("kansai", "C", 1, 300, "E1", 2)
    bob.request(made)
    clear = {"reservation": made, "nonce": 1, "movement": 2, "pad_state": 1}
    until(
        lambda: (
            tower.do("op_clear", **clear, until=now_ms() + 60000, measured=now_ms())[0] == "granted"
        ),
        10,
        "a clearance",
    )
    tower.do("op_revoke", reservation=made)
    assert bob.end_flight(made) == "granted"
    bob.close()
    tower.close()


def test_prices(cluster):
    price = ("kansai", "set-price", "--port", "kansai", "--name", "base")
    noon = local("UTC", 12)
    months = {
        noon.strftime("%Y-%m"),
        *(
            (
                datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=hours)
            ).strftime("%Y-%m")
            for hours in (0, 1)
        ),
    }
    cluster.wallet(*price, "--price", "300 + 20 * length", "--currency", "JPY")
    dispute(cluster)
    cluster.wallet("alice", "reserve --port kansai --pad A --from +10s --for 2s", *CAP)
    hold_back(cluster)
    ids = [
        reserve(
            cluster,
            "kansai",
            noon + datetime.timedelta(minutes=5 * i),
            "--pad",
            "A",
            "--aircraft",
            "ja-01" if i == 0 else "X",
        )["receipts"][0]["reservation"]
        for i in range(66)
    ]
    cluster.wallet("alice", "cancel", ids[1])
    amended = cluster.wallet(
        "alice",
        "amend",
        ids[2],
        "--for",
        "1m",
        "--from",
        (noon + datetime.timedelta(minutes=11)).isoformat(),
        *CAP,
    )
    cluster.wallet(
        "alice",
        "extend",
        ids[65],
        "--until",
        (noon + datetime.timedelta(minutes=350)).isoformat(),
        *CAP,
    )
    reserve(cluster, "kansai", noon, "--pad", "B", who="bob")
    row = cluster.wallet("alice", "clearance", ids[0], "--out", cluster.base / "clearance", code=1)
    assert row["code"] == "not_clearance", row  # it proves the reservation
    cluster.wallet(*price, "--remove")
    cluster.wallet(
        "alice",
        "amend",
        ids[3],
        "--for",
        "1m",
        "--from",
        (noon + datetime.timedelta(minutes=16)).isoformat(),
    )
    until(
        lambda: (
            statement(cluster, "kansai", months, "--port", "kansai")[1] == [640, 65 * 400 + 320]
        ),
        30,
        "two no-shows",
    )
    cluster.script("kill", "evaluator")
    cluster.script("restart", "evaluator")
    until(
        lambda: cluster.try_wallet("bob", "statement --month", min(months))[0] == 0,
        30,
        "the evaluator has its history",
    )
    lines, totals = statement(cluster, "alice", months)
    assert len(lines) == 67 and totals == [320, 64 * 400 + 320], totals
    line = next(row for row in lines if row["reservation"] == ids[2])
    proof = cluster.wallet("kansai", "status", line["transaction"], "--wallet", line["operator"])
    assert (
        line["transaction"] == amended["id"]
        and proof["proved"]
        and proof["receipts"][0]["price"] == line["price"] == 320
    ), proof
    states = [row["payment"] for row in statement(cluster, "bob", months)[0]]
    assert states == ["disputed", "due", "open"]
    month = ("statement", "--month", noon.strftime("%Y-%m"))
    cluster.wallet(
        "authority",
        f"replace-key --party {cluster.public_key('bob')} --by",
        cluster.new_wallet("bobby"),
    )
    assert "JPY due, 400 JPY open" in text(cluster, "bobby", *month), "bob"
    cells = {
        row["reservation"]: row
        for row in csv.DictReader(text(cluster, "alice", *month, "--csv").splitlines())
    }
    assert cells[ids[0]]["aircraft"] == "JA01" and cells[ids[1]]["payment"] == "void", cells[ids[0]]

    cluster.wallet(*price, "--price", "1", "--currency=-A1")
    later = (noon + datetime.timedelta(hours=1)).isoformat()
    cluster.wallet("alice", f"reserve --port kansai --pad B --from {later} --max-price 100000any")
    cluster.wallet(*price, "--remove")
    assert ",1,'-A1," in text(cluster, "alice", *month, "--csv"), "a formula"


def test_an_old_key_takes_no_debts_along():
    """Only protocol version 1 lets a replaced key return."""
    with Cluster(nodes=1, protocol=1) as cluster:
        noon = local("UTC", 12)
        keys_return(cluster, noon, ("statement", "--month", noon.strftime("%Y-%m")))


def keys_return(cluster, noon, month):
    """Another operator gets bob's first key, and then bob gets it back."""

    def owes(wallet, amount):
        until(
            lambda: f"JPY due, {amount} JPY open" in text(cluster, wallet, *month),
            20,
            f"{wallet} owes {amount}",
        )

    def book(wallet, hours):
        return reserve(
            cluster, "kansai", noon + datetime.timedelta(hours=hours), "--pad", "C", who=wallet
        )["receipts"][0]["price"]

    def replace(old, new):
        cluster.wallet("authority", f"replace-key --party {cluster.public_key(old)} --by", new)

    price = ("kansai", "set-price", "--port", "kansai", "--name", "base")
    cluster.wallet(*price, "--price", "7", "--currency", "JPY")
    bobs = book("bob", 1)
    replace("bob", cluster.new_wallet("bobby"))
    bobs += book("bobby", 2)
    cluster.wallet(
        "authority", f"register operator --name carol --party {cluster.public_key('bob')}"
    )
    carols = book("bob", 3)
    owes("bob", carols)
    owes("bobby", bobs)

    replace("bob", cluster.new_wallet("carol"))
    replace("bobby", cluster.public_key("bob"))
    owes("bob", bobs + book("bob", 4))
    owes("carol", carols)
    cluster.wallet(*price, "--remove")


def test_examples(cluster):
    """Each script of run/conf/ports refuses one request, and grants another."""
    folder = ROOT / "run/conf/ports"
    cases = {
        "japan_daylight.sh": ("Asia/Tokyo", 19, SUN, 1500),
        "city_heliport.sh": ("Europe/London", 23, MON, None),
        "fees_by_mass.sh": ("Asia/Tokyo", 19, MON, 2700),
        "model_club.sh": ("Europe/Berlin", 22, MON, None),
        "night_curfew.sh": ("Australia/Sydney", 23, MON, None),
        "park_drone_field.sh": ("America/New_York", 20, WED, None),
    }
    assert sorted(cases) == sorted(name for name in os.listdir(folder) if name.endswith(".sh")), (
        "a new example"
    )
    cluster.wallet("alice", "register-aircraft JA1 --class 2 --mass 4kg")
    ask = ("--aircraft", "JA1", "--movement", "arrival", "--for", "90m", "--dry-run")
    cluster.wallet("naha", "set-port --name naha --at 26.1958,127.6460")
    # The example's holidays end, and this test does not.
    cluster.wallet(
        "naha",
        "set-holidays --port naha --add",
        " ".join(f"{local('UTC', 0).year + i}-01-01" for i in (-1, 0, 1)),
    )
    for name, (zone, hour, weekday, price) in cases.items():
        code, out, err = run(
            folder / name,
            "--port",
            "naha",
            "--config",
            cluster.wallet_conf("naha"),
            env={**os.environ, "PATH": f"{BIN}:{os.environ['PATH']}"},
        )
        assert code == 0, name + out + err
        row = reserve(cluster, "naha", local(zone, hour, 10, weekday), *ask, code=1)
        assert row["code"] == "port_rule", row
        noon = local(zone, 14, 0, weekday)
        noon += datetime.timedelta(7 * ((noon.month, noon.day) == (11, 1)))
        row = reserve(cluster, "naha", noon, *ask)
        assert row["receipts"][0].get("price") == price, row
        policy = cluster.wallet("bob", "rules naha")
        for command, kind in (
            ("set-rule", "rules"),
            ("set-price", "prices"),
            ("set-hours", "hours"),
        ):
            for clause in policy[kind]:
                cluster.wallet(
                    "naha", command, "--port", "naha", "--name", clause["name"], "--remove"
                )


def test_votes(cluster):
    change_genesis(
        cluster, "nodes\n", f"    second\n        key = {cluster.new_wallet('second')}\nnodes\n"
    )
    cluster.script("restart", "evaluator")
    cluster.wait_leader()
    cluster.wallet("authority", "set-approvals --keys 2")
    rule = ("set-rule", "--port", "naha", "--open", "06:00-22:00")
    for who, code in ("authority", 1), ("second", 0):
        cluster.wallet(who, "set-local-time --port naha --zone +09:00", code=code)
    assert cluster.wallet("authority", *rule, code=1)["code"] == "approvals", "one"
    cluster.script("stop", "evaluator")
    cluster.script("restart", "evaluator")
    (one,) = until(
        lambda: cluster.try_json("bob", "proposals")[1].get("proposals"), 30, "a proposal"
    )
    assert [key["name"] for key in one["approvers"]] == ["authority"] and one["ops"][0].startswith(
        "set_hours port=naha name=hours hours=06:00-22:00"
    ), one
    assert "1 of 2 keys" in text(cluster, "bob", "proposals"), "for people"
    cluster.wallet("second", *rule)
    assert cluster.wallet("bob", "proposals")["proposals"] == [], "it still waits"
    assert cluster.wallet("bob", "rules naha")["hours"][0]["by_authority"], "set"


def proposed(cluster, *command):
    """Let the first key sign. Return the proposal."""
    assert cluster.wallet("authority", *command, code=1)["code"] == "approvals", command
    (one,) = cluster.wallet("bob", "proposals")["proposals"]
    return one


def test_every_command_needs_votes(cluster):
    """The second key agrees by the hash, or with the time that is shown."""
    pad = "--port", "haneda", "--pad", "A"
    made = cluster.wallet("alice", "reserve", *pad, "--from", "+5h")
    close = "close-pad", *pad, "--reason", "ice", "--until"
    for command in (
        ("cancel", made["receipts"][0]["reservation"]),
        (*close, "+3h"),
        ("open-pad", *pad),
        (
            *split(
                f"register-aircraft JA01 --party {cluster.public_key('bob')} --class 2 --mass 30kg"
            ),
        ),
    ):
        one = proposed(cluster, *command)
        assert f"approve {one['hash']} --config " in text(cluster, "bob", "proposals"), one
        cluster.wallet("second", "approve", one["hash"])
        cluster.wallet("second", "approve", one["hash"], code=1)
    assert (
        cluster.wallet("bob", "register-aircraft JA01 --class 2 --mass 1kg", code=1)["code"]
        == "authority_mass"
    ), "a lower mass"

    shown = proposed(cluster, *close, "+3h")["ops"][0]
    cluster.wallet("second", *close, shown.split("until=")[1].split()[0])
