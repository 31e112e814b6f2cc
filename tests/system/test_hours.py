"""tests/system/test_hours.py -- opening hours, daylight and holidays, with the
commands that a port's owner and an operator type.
"""

# test: ci sanitized

from shlex import split

import pytest

from cluster import Cluster
from local_times import local, ms, reserve, text
from networks import change_genesis

TUE, WED = 1, 2


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


def tokyo(hour, minute=0, weekday=None):
    return local("Asia/Tokyo", hour, minute, weekday)


def times_of_week(printed, title):
    """Return the times that `rules` prints below a title, by weekday."""
    rows = printed.split(title + "\n")[1].splitlines()[:7]
    return {row.split()[0]: row.split()[2] for row in rows}


def test_a_sign_becomes_hours(cluster):
    hours = "haneda", "set-hours", "--port", "haneda"
    cluster.wallet("haneda", "set-local-time --port haneda --zone +09:00")
    old = reserve(cluster, "haneda", tokyo(15, 0, WED))["receipts"][0]["reservation"]
    sign = "--open", "mon-fri: 8:30-12:30 14:00-18:00; wed 8:30-12:30"

    row = cluster.wallet(*hours, *sign, "--dry-run")
    assert [r["reservation"] for r in row["refused"]] == [old], row
    said = text(cluster, *hours, *sign)
    assert "set: Mo-Fr 08:30-12:30,14:00-18:00; We 08:30-12:30" in said, said
    cluster.wallet(*hours, "--pad", "B", "--open", "daily 10:00-15:00")

    said = text(cluster, "bob", "rules", "haneda")
    week = times_of_week(said, "the coming week on the other pads:")
    assert (week["Tu"], week["We"], week["Su"]) == (
        "08:30-12:30,14:00-18:00",
        "08:30-12:30",
        "closed",
    ), said
    week = times_of_week(said, "the coming week on pad B:")
    assert week["Tu"] == "10:00-12:30,14:00-15:00", said

    row = reserve(cluster, "haneda", tokyo(12, 28, TUE), "--pad", "A", code=1)
    assert row["text"].startswith("haneda/hours: Open Mo-Fr") and row["receipts"][0]["free"][0][
        "start"
    ] == ms(tokyo(14, 0, TUE)), row
    assert not cluster.wallet("bob", f"inquire haneda --from {tokyo(13, 0, TUE).isoformat()}")[
        "free"
    ], "free at lunch"


def test_a_second_name_does_not_close_the_port(cluster):
    rule = "haneda", "set-rule", "--port", "haneda", "--name"
    row = cluster.wallet(*rule, "weekend", "--open", "sat-sun 09:00-12:00", code=1)
    assert row["code"] == "other_hours", row

    cluster.wallet(*rule, "hours", "--remove")
    (left,) = cluster.wallet("bob", "rules haneda")["hours"]
    assert (left["pad"], left["open"]) == ("B", "Mo-Su 10:00-15:00"), left
    cluster.wallet("haneda", "set-hours --port haneda --pad B --remove")


def test_mistakes_are_marked(cluster):
    hours = "haneda", "set-hours", "--port", "haneda", "--open"
    for lang, words in ("en", "does not support"), ("ja", "対応していません"):
        said = text(cluster, *hours, "Mo-Fr 09:00-17:00; SH off", "--lang", lang, code=2)
        assert words in said and said.endswith(" " * 21 + "^~\n"), said

    for year, warns in (2020, True), (local("UTC", 12).year + 1, False):
        said = text(cluster, *hours, f"{year} Apr-Oct 09:00-sunset", "--dry-run")
        assert ("check their dates" in said) == warns, said

    said = text(
        cluster, "haneda", "set-holidays", "--port", "haneda", "--add", "2027-01-01 02-30", code=2
    )
    assert said.endswith("02-30\n" + " " * 13 + "^~~~~\n"), said


def test_holidays_are_dates(cluster):
    hours = "naha", "set-hours", "--port", "naha", "--open", "24/7; PH off"
    holidays = "naha", "set-holidays", "--port", "naha"
    day = local("UTC", 12)
    assert cluster.wallet(*hours, code=1)["code"] == "no_holidays", "never set"

    dates = sorted({str(day.date()), f"{day.year - 1}-01-01"})
    for date in dates:
        cluster.wallet(*holidays, "--add", date)
    cluster.wallet(*hours)
    assert cluster.wallet("bob", "rules naha")["holidays"] == dates, "both stay"
    assert "unknown" not in reserve(cluster, "naha", day, code=1)["receipts"][0]["rule"], (
        "a holiday"
    )

    cluster.wallet(*holidays, "--remove", str(day.date()))
    assert "are missing" in reserve(cluster, "naha", day, code=1)["text"], "a fix"
    assert f"holidays of {day.year} are missing" in text(cluster, "bob", "rules", "naha"), (
        "a warning"
    )

    said = text(cluster, *holidays, "--add", f"{day.year}-12-31 01-01")
    assert f"added: {day.year}-12-31 {day.year + 1}-01-01" in said, said


def test_the_authority_signs_the_location(cluster):
    rule = split(
        "authority set-rule --port kansai --name daylight "
        "--when 'not daylight and tier < 3' --text 'By day only'"
    )
    brazil = "kansai", "set-port", "--name", "kansai", "--at", "-34.4,-44.8"
    cluster.wallet("kansai", "set-local-time --port kansai --zone +09:00")
    cluster.wallet(*brazil)
    assert cluster.wallet(*rule, code=1)["code"] == "port_setting", "the port's"

    cluster.wallet("kansai", "set-port --name kansai --at 34.5,135.3")
    said = text(cluster, *rule)
    assert "location that kansai has set: 34.5000,135.3000" in said, said
    cluster.wallet("authority", "set-port --name kansai --at 34.4,135.2")
    assert cluster.wallet(*brazil, code=1)["code"] == "authority_rule", "it moves"

    reserve(cluster, "kansai", tokyo(12))
    free = reserve(cluster, "kansai", tokyo(1), code=1)["receipts"][0]["free"]
    week = cluster.wallet("bob", "rules kansai")["week"]["pads"][0]["open"]
    assert ms(tokyo(4, 30)) < free[0]["start"] < ms(tokyo(7, 15)) and free[0]["start"] in [
        time["from"] for time in week
    ], (free, week)


def test_the_authority_signs_no_invented_clock(cluster):
    price = split(
        "authority set-price --port haneda --name night "
        "--price '100 * (start >= 22:00)' --currency JPY"
    )
    clock = "haneda", "set-local-time", "--port", "haneda", "--zone"
    cluster.wallet(*clock, "AAA-9BBB3,M3.1.0,M11.1.0")
    row = cluster.wallet(*price, code=1)
    assert row["code"] == "port_setting" and "set_local_time" in row["receipts"][0]["setting"], row

    cluster.wallet(*clock, "Europe/Berlin")
    before = cluster.wallet("bob", "rules haneda")["changes"]
    said = text(cluster, *price)
    assert "with daylight-saving changes" in said, said
    assert cluster.wallet("bob", "rules haneda")["changes"] == before
    assert cluster.wallet(*clock, "+09:00", code=1)["code"] == "authority_rule", "own"


def test_two_keys_sign_the_settings_without_an_evaluator(cluster):
    change_genesis(
        cluster, "nodes\n", f"    second\n        key = {cluster.new_wallet('second')}\nnodes\n"
    )
    cluster.script("restart", "evaluator")
    cluster.wait_leader()
    cluster.wallet("authority", "set-approvals --keys 2")
    cluster.wallet("naha", "set-local-time --port naha --zone Asia/Tokyo")
    cluster.wallet("naha", "set-port --name naha --at 26.2,127.6")

    hours = ("set-hours", "--port", "naha", "--open", "06:00-sunset", "--evaluator", "")
    said = text(cluster, "authority", *hours, code=1)
    assert "approvals" in said and "26.2000,127.6000" in said and "UTC+09:00." in said, said
    assert len(cluster.wallet("bob", "proposals")["proposals"]) == 1, "one proposal"
    assert not cluster.wallet("bob", "rules naha")["hours"], "one key is not enough"
    cluster.wallet("second", *hours)
    assert reserve(cluster, "naha", tokyo(5), code=1)["code"] == "port_rule", "early"
