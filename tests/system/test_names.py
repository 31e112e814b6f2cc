"""tests/system/test_names.py -- ids, names and times as users type them. An unknown
name is answered with the nearest known ones, and an unknown time zone is refused.
"""

# test: ci

import datetime
import json
import os
import re
from shlex import split

from nacl.bindings import crypto_core_ed25519_is_valid_point

from cluster import BIN, EXTRAS, Cluster, run
from lying_evaluator import LyingEvaluator

DAY = datetime.date.today() + datetime.timedelta(days=3)
NO_DATABASE = {"TZDIR": "/nonexistent"}


def says(cluster, who, code, words, *command, **env):
    got, out, err = run(
        BIN / "perch-wallet",
        *command,
        "--config",
        cluster.wallet_conf(who),
        env={**os.environ, **env},
    )
    assert got == code and words in out + err, (command, env, got, out, err)
    return out + err


def unknown_names(cluster, *more):
    def refused(who, meant, *command):
        says(cluster, who, 1, f'did you mean "{meant}"?', *command, *more)

    refused("alice", "haneda", "reserve", "--port", "Hanedo", "--pad", "A")
    refused("alice", "chubu", "reserve", "--port", "chuub", "--pad", "A")
    refused("alice", "north", "reserve", "--port", "chubu", "--pad", "nort")
    refused("alice", "naha", *split("reserve --port haneda --pad A --from +9h --alternate nahe/A"))
    refused("authority", "curfew", "set-rule", "--port", "naha", "--name", "curfw", "--remove")
    refused("alice", "JU1234567890", "lend-aircraft", "JU1234567891", "--party", cluster.key)

    # Most slips give no valid key, and then the wallet sends nothing.
    slip = cluster.key[:-1] + ("0" if cluster.key[-1] != "0" else "1")
    is_sent = crypto_core_ed25519_is_valid_point(bytes.fromhex(slip))
    says(
        cluster,
        "authority",
        1 if is_sent else 2,
        f'did you mean "{cluster.key}"?',
        "grant-tier",
        *split(f"--tier 1 --party {slip}"),
        *more,
    )


def controller(cluster, name="chubu"):
    """Enrol a new controller, and return its key."""
    key = cluster.wallet("alice", "key new --out", cluster.base / f"{name}.key")["key"]
    cluster.wallet("authority", f"register controller --name {name} --party {key}")
    return key


def names(cluster):
    cluster.key = re.search("[0-9a-f]{64}", says(cluster, "bob", 0, "", "key", "show"))[0]
    cluster.wallet(
        "authority", f"register port --name chubu --pads north,south --party {controller(cluster)}"
    )
    cluster.wallet(
        "authority", "set-rule --port naha --name curfew --when 'tier > 6' --text closed"
    )
    cluster.wallet("alice", "register-aircraft JU1234567890")
    cluster.wallet("authority", "describe-port --port chubu --display-name 'Centrair 中部'")
    unknown_names(cluster)
    for typed in "中部", "centrair":
        text = says(cluster, "alice", 1, 'nearest names: "chubu"', "inquire", typed)
        assert "naha" not in text

    made = cluster.wallet("alice", "reserve --port kansai --pad A --from +1h")["receipts"][0][
        "reservation"
    ]
    says(cluster, "alice", 1, 'nearest names: "A"', "amend", made, "--pad", "Q", "--from", "+2h")
    for command in (
        ["reserve", "--port", "Hanedo"],
        ["inquire", "Hanedo"],
        ["rules", "Hanedo"],
        ["history", "--port", "Hanedo"],
        ["statement", "--port", "Hanedo", "--month", "2027-01"],
        ["inquire", "Hanedo", "--json"],
        *([["fly", "--from", "naha", "--to", "Hanedo"]] if EXTRAS else []),
    ):
        says(cluster, "alice", 1, "did you mean", *command)
    says(cluster, "alice", 1, '"haneda" のことですか', "inquire", "Hanedo", "--lang", "ja")
    says(cluster, "alice", 2, 'did you mean "bob"?', "history", "--wallet", "Bobb")
    says(cluster, "alice", 2, 'did you mean "reserve"?', "reserv")
    assert "did you mean" not in says(cluster, "naha", 2, "", "set-price", "--hours"), (
        "--port is too far from it"
    )
    node = cluster.json["nodes"][0]["name"]
    says(cluster, "alice", 2, f'did you mean "{node}"?', "inquire", "--node", node[:-1])


def reserve(cluster, words, *more, who="alice"):
    return cluster.wallet(who, f"reserve {words}", *more)["receipts"][0]


def letter_case(cluster):
    # The genesis has kansai, but not chubu.
    for hour, (port, pad) in enumerate([("kansai", "C"), ("chubu", "north")]):
        place = f"--port {port.upper()} --pad {pad.swapcase()}"
        for more in (["--from", f"+{hour}1h"], ["--from", f"+{hour}2h", "--evaluator", ""]):
            made = reserve(cluster, place, *more)
            assert (made["port"], made["pad"]) == (port, pad)
        assert cluster.wallet("alice", f"inquire {place} --prove")["port"] == port
        cluster.wallet("authority", f"set-port --name {port.upper()} --lead 0s")

    hours = split("set-hours --port haneda --pad a --open 00:00-23:59")
    assert says(cluster, "haneda", 0, "", *hours).count("has no local time") == 1
    cluster.wallet("haneda", "set-hours --port haneda --pad A --remove")

    rows = cluster.wallet_rows("alice", f"delay {made['reservation']} --by 1hour --pad SOUTH")
    assert "SOUTH" not in json.dumps(rows), "the refused plan is not printed"
    assert cluster.wallet("alice", "inquire --party BOB")["party"] == cluster.key

    with LyingEvaluator(cluster) as evaluator:
        reserve(cluster, "--port chubu --pad north --from +40h", *evaluator.option)
    assert "names_query" not in dict(evaluator.heard)

    controller(cluster, "twin")
    cluster.wallet("authority", "register port --name Kansai --pads x --party Twin")
    assert reserve(cluster, "--port Kansai --pad X")["port"] == "Kansai"

    def lag(name, fields):
        if name == "name_hints":
            fields.update(as_of={**fields["as_of"], "height": 1}, names=[{"text": "kansai"}])

    with LyingEvaluator(cluster, lag) as slow:
        made = reserve(cluster, "--port Kansai --pad x --from +1h", *slow.option)
    assert made["port"] == "Kansai"
    says(cluster, "alice", 2, 'both "Kansai" and "kansai"', "reserve", "--port", "KANSAI")


def prefixes(cluster):
    def listed(*more):
        rows = cluster.wallet("bob", "list", *more)["reservations"]
        return [(row["reservation"], row["state"]) for row in rows]

    assert listed() == []
    slot = "--port naha --pad A --queue --from"
    late, early, waiting = (
        reserve(cluster, f"{slot} {DAY}T{time}Z", who="bob")["reservation"]
        for time in ("06:00", "04:00", "06:01")
    )
    whole = [(early, "confirmed"), (late, "confirmed"), (waiting, "waitlisted")]
    assert listed() == whole
    says(cluster, "bob", 0, early, "status", early[:4].upper() + "...")
    assert "digits" not in "".join(cluster.try_wallet("bob", "places", early[:4])[1:])
    for who in "authority", "naha":
        says(cluster, who, 0, "inquire PORT", "list")
    says(cluster, "bob", 2, "the first 8", "cancel", early[:7])
    says(cluster, "bob", 1, "all 32 digits", "cancel", waiting[:8])
    says(cluster, "alice", 1, "none of your company's", "cancel", early[:8])
    says(cluster, "authority", 2, "needs all of them", "revoke", early[:8])

    def with_log(change):
        return LyingEvaluator(
            cluster, lambda name, fields: name == "flight_log" and change(fields["flights"])
        )

    # A live reservation can be older than the part of the log that is read first.
    changes = iter([{"state": 0}])
    with with_log(lambda lines: lines[0].update(next(changes, {}))) as evaluator:
        assert listed(*evaluator.option) == whole

    # A false list leads to no signature: with an invented id, or another operator's.
    twin = early[:8] + "0" * 24
    other = reserve(cluster, f"{slot} {DAY}T08:00Z")
    for index, words, typed, line in (
        (2, twin, twin, {"reservation": bytes.fromhex(twin)}),
        (0, "ledger's proof", twin, {"reservation": bytes.fromhex(twin)}),
        (
            0,
            "ledger's proof",
            other["reservation"],
            {"reservation": bytes.fromhex(other["reservation"]), "start": other["start"]},
        ),
    ):
        with with_log(lambda lines, i=index, line=line: lines[i].update(line)) as evaluator:
            code = 3 if words == "ledger's proof" else 1
            text = says(cluster, "bob", code, words, "cancel", typed[:8], *evaluator.option)
        assert "transaction" not in text

    cluster.wallet("bob", "cancel", early[:8])
    assert listed() == whole[1:]


def times(cluster):
    # These zones have about noon now, and change their clocks in the next night.
    now = datetime.datetime.now(datetime.UTC)
    west = now.hour - 12
    today, tomorrow = now.date(), now.date() + datetime.timedelta(1)
    day = tomorrow.timetuple().tm_yday - 1
    fixed = f"AAA{west}"
    forward = f"AAA{west}BBB,{day}/2,{(day + 100) % 365}"
    back = f"AAA{west + 1}BBB,{(day + 265) % 365},{day}/3"

    for zone, text, code, words in (
        (fixed, "21:00", 0, f"means {today} 21:00:00"),
        (fixed, "9:00 AM", 0, f"means {tomorrow} 09:00:00"),
        (fixed, "30 min", 0, f"means {today}"),
        (fixed, "15日", 2, "a day of the month"),
        (fixed, "+15日", 0, ""),
        (fixed, "2100", 2, "expected a time like"),
        (forward, "3:30", 0, f"means {tomorrow} 03:30:00 BBB"),
        (forward, "2:30", 2, "this local time does not exist"),
        (back, "2:30", 2, "this local time occurs twice"),
    ):
        says(cluster, "alice", code, words, "inquire", "naha", "--from", text, TZ=zone)

    yesterday = today - datetime.timedelta(1)
    close = f"close-pad --port haneda --pad A --from {DAY}T22:00 --until 6:00"
    for code, words, command in (
        (0, f"means {yesterday} 21:00:00", "end-devices --party bob --since 21:00"),
        (2, "past or in the future", "set-time --at 21:00"),
        (0, f"means {DAY + datetime.timedelta(1)} 06:00:00", close),
        (0, "closed", "close-pad --port Kansai --pad x --from now --until 1min --reason ice"),
    ):
        says(cluster, "authority", code, words, *split(command), TZ=fixed)
    made = reserve(cluster, "--port haneda --from now --for 90sec")["reservation"]

    passed, coming = (f"{now + datetime.timedelta(minutes=m):%H:%M}Z" for m in (-5, 30))
    for words, command in (
        ("give `now`, or the date", f"reserve --port naha --from {passed}"),
        ("in the coming hour", f"end-devices --party bob --since {coming}"),
        ("more than 12 hours", "pair --port naha --to-port haneda --from 22:00 --arrive 22:00"),
        ("to now or to --from", "pair --port naha --to-port haneda --from 2h --arrive 3h"),
        ("or to the reservation", f"amend {made} --from 20:30"),
        ("or to the reservation", f"extend {made} --until 20:30"),
        ("or to the reservation", f"extend {made} --until 30min"),
    ):
        says(cluster, "alice", 2, words, *split(command), TZ=fixed)

    # The current minute is `now`.
    now = datetime.datetime.now(datetime.UTC)
    close = f"close-pad --port naha --pad A --from {now:%H:%M}Z --until 1min --reason ice"
    code, out, err = cluster.try_wallet("authority", close)
    if datetime.datetime.now(datetime.UTC).minute == now.minute:
        assert code == 0 and "--from" not in err, (out, err)
        says(cluster, "alice", 1, "closed", *split("reserve --port naha --pad A --from +20s"))


class HungEvaluator(LyingEvaluator):
    def forward(self, client, request, envelope):
        if self.open(envelope)[0] == "hello":
            super().forward(client, request, envelope)


def queries(evaluator):
    return [name for name, _ in evaluator.heard if name != "hello"]


def urgent_commands(cluster):
    # The exact name of a new pad wins over the genesis, also after a wrong port.
    cluster.wallet("authority", "set-port --name haneda --pads A,B,b")
    with LyingEvaluator(cluster) as evaluator:
        for typed, pad in ("a", "A"), ("b", "b"):
            cluster.wallet("haneda", f"stop-pad --port HANEDA --pad {typed}", *evaluator.option)
            cluster.wallet("haneda", f"release-pad --port haneda --pad {pad}")
        key = "--key", cluster.base / "chubu.key"
        cluster.wallet("alice", "stop-pad --port Chubu --pad NORTH", *key, *evaluator.option)
    assert queries(evaluator) == []

    made = reserve(cluster, "--port kansai --pad C --from +50h")["reservation"]
    with LyingEvaluator(cluster) as evaluator:
        cluster.try_wallet("alice", f"go-around {made} --to kansai/b", *evaluator.option)
    assert "names_query" in queries(evaluator)

    for words, command in (
        ("grounded", f"emergency {made} --port HANEDA --pad a"),
        ("", f"go-around {made} --port HANEDA --pad a"),
        ("give --port and --pad", f"go-around {made} --to HANEDA/a"),
        ("nothing was sent; give the whole id", f"abort {made[:8]}"),
    ):
        with HungEvaluator(cluster) as evaluator:
            _, out, err = cluster.try_wallet("alice", command, *evaluator.option)
        assert words in out + err and len(queries(evaluator)) <= 1, (out, err)


def zones(cluster):
    def start(code, words, **env):
        return says(
            cluster,
            "alice",
            code,
            words,
            "reserve",
            *split(f"--port haneda --pad B --from {DAY}T12:00 --dry-run"),
            **env,
        )

    for zone in "Asia/Tokyo", ":Asia/Tokyo", "/usr/share/zoneinfo/Asia/Tokyo":
        start(0, "03:00:00Z", TZ=zone)
    for zone in "JST-9", "<+09>-09:00", "JST-9JDT-9,M3.5.0,J300/-1:30":
        start(0, "03:00:00Z", TZ=zone, **NO_DATABASE)
    for zone in "", ":", "UTC", "Etc/UTC":
        start(0, "12:00:00Z", TZ=zone, **NO_DATABASE)
    for zone in "UTC+9", "JST+9":
        says(cluster, "alice", 0, "means the offset -09:00", "proposals", TZ=zone)
    for zone in "Asia", "+09:00", "JST-25", "JST-9 ", "zone.tab", "CET-1X":
        start(2, "TZ: this machine has no such zone", TZ=zone)
    for zone in "Asia/Tokio", "asia/tokyo", "Tokyo":
        start(2, 'did you mean "Asia/Tokyo"?', TZ=zone)
    assert "did you mean" not in start(2, "JST-9", TZ="JST"), "no guess"
    start(2, "install the package tzdata", TZ="Asia/Tokyo", **NO_DATABASE)

    # A wrong zone does not keep a pad open, but it sets no time either.
    close = "close-pad", "--port", "kansai", "--pad", "B", "--reason", "ice"
    says(cluster, "authority", 2, "TZ", *close, "--until", f"{DAY}T12:00", TZ="JST")
    says(cluster, "authority", 0, "TZ", *close, TZ="JST")

    local = "set-local-time", "--port", "kansai", "--zone"
    says(cluster, "authority", 2, 'did you mean "Asia/Tokyo"?', *local, "Asia/Tokio")
    says(cluster, "authority", 2, "tzdata", *local, "Asia/Tokyo", **NO_DATABASE)
    for zone in "UTC+9", "JST-20":
        says(cluster, "authority", 2, "+09:00", *local, zone)
    for zone in "JST-9", ":Asia/Tokyo":
        says(cluster, "authority", 0, "UTC+09:00", *local, zone)


def test_typing():
    with Cluster(nodes=1) as cluster:
        names(cluster)
        zones(cluster)
        unknown_names(cluster, "--evaluator", "")
        letter_case(cluster)
        prefixes(cluster)
        times(cluster)
        urgent_commands(cluster)

        # The node makes snapshots, from which the names come then.
        node = cluster.json["nodes"][0]["name"]
        cluster.set_conf(node, "keep-blocks = 4")
        cluster.script("restart", node)
        unknown_names(cluster, "--evaluator", "")
