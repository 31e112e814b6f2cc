"""tests/system/test_import.py -- schedules and ports from CSV, and the warnings
about likely slips. tests/unit/sheet has the forms of cells."""

# test: ci needs=web

import json
import time

import pytest

from cluster import Cluster
from legs import CAP, DAY, answer, at, book, expect_stop, set_kansai
from lying_evaluator import LyingEvaluator
from signer import Signer
from web_client import Web, get

HEADINGS = "aircraft,date,from,departure,to,arrival,from_pad,to_pad\n"


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        set_kansai(running)
        running.wallet("authority", "set-port --name=haneda --duration=5m")
        for port in "haneda", "kansai":
            running.wallet(port, f"set-local-time --port {port} --zone=+00:00")
        yield running


def schedule(cluster, *legs, day=DAY):
    """Write legs like "JA1 haneda/A 10:00 kansai 10:15". Return the command."""
    text = HEADINGS
    for aircraft, origin, leaves, goal, lands in map(str.split, legs):
        origin, _, from_pad = origin.partition("/")
        goal, _, to_pad = goal.partition("/")
        text += f"{aircraft},{day},{origin},{leaves},{goal},{lands},{from_pad},{to_pad}\n"
    (cluster.dir / "day.csv").write_text(text)
    return "import-schedule", cluster.dir / "day.csv"


def run(cluster, *command, code=0, party="alice"):
    """Return the printed objects by their event, or else by their code."""
    got, out, err = cluster.try_wallet(party, *command)
    assert got == code, out + err
    events = {}
    for line in map(json.loads, out.splitlines()):
        events.setdefault(line.get("event") or line["code"], []).append(line)
    return events


def rows(events, name):
    return [line["row"] for line in events.get(name, [])]


def mistakes(events):
    assert "imported" not in events
    return sorted(f"{line['row']} {line['column']}" for line in events["mistake"])


def test_a_day_is_booked_once_at_the_agreed_price(cluster):
    day = schedule(
        cluster,
        "JA1 kansai 11:00 haneda 11:15",
        "JA1 haneda 10:00 kansai 10:15",
        "JA2 haneda 10:00 kansai 10:30",
        "JA2 kansai/A 10:45 haneda 11:15",
    )
    dry = run(cluster, *day, "--dry-run")
    assert [line["price"] for line in dry["total"]] == [10 * (44 + 5 + 14 + 5)]
    for limit in [], ["--max-price=679"], ["--max-price=680EUR"], [*CAP, "--max-hourly=1"]:
        assert "price" in run(cluster, *day, *limit, code=1)
    expect_stop(cluster, "JA1")

    made = run(cluster, *day, "--max-price=680JPY")
    assert rows(made, "imported") == [3, 4, 5, 2] and made["planned"] == dry["planned"]
    expect_stop(cluster, "JA1", "B 10:15-10:59", "B 11:00-11:05")
    expect_stop(cluster, "JA2", "A 10:30-10:44", "A 10:45-10:50")

    cancelled, delayed = (line["id"] for line in made["imported"][2:])
    take_off, landing = cluster.wallet("alice", "status", delayed)["receipts"][:2]
    for half, start in (landing, "12:15"), (take_off, "12:00"):
        cluster.wallet("alice", f"amend {half['reservation']} --from {at(start)}", *CAP)
    cluster.wallet("alice", "cancel", cancelled)
    expect_stop(cluster, "JA2", "A 10:30-10:35")

    again = run(cluster, *day, *CAP)
    assert rows(again, "existing") == [3, 4, 2] and "imported" not in again
    assert rows(again, "warning") == [5, 2] and "12:00" in again["warning"][1]["text"]
    assert "--changed add" in again["warning"][0]["text"]
    expect_stop(cluster, "JA2", "A 10:30-10:35")

    assert rows(run(cluster, *day, *CAP, "--changed=add"), "imported") == [5]


def test_a_corrected_row_needs_a_choice(cluster):
    run(cluster, *schedule(cluster, "JD1 haneda 12:30 kansai/A 12:45"), *CAP)
    day = schedule(cluster, "JD1 haneda 13:00 kansai/A 13:15")
    assert "--changed" in run(cluster, *day, *CAP, code=1)["mistake"][0]["text"]
    assert rows(run(cluster, *day, "--changed=keep"), "existing") == [2]

    made = run(cluster, *day, "--changed=apply")
    assert rows(made, "changed") == rows(made, "imported") == [2]
    expect_stop(cluster, "JD1", "A 13:15-13:20")


def test_a_flown_flight_is_not_booked_again(cluster):
    leaves, lands = (time.strftime("%FT%T", time.gmtime(time.time() + s)) for s in (120, 600))
    day = schedule(cluster, f"JA3 haneda/A {leaves} kansai {lands}", day=leaves[:10])
    made = run(cluster, *day, *CAP)["imported"][0]["id"]
    landing = cluster.wallet("alice", "status", made)["receipts"][1]["reservation"]
    Signer(cluster, "haneda").report("op_departed", "haneda", "A", "JA3")
    cluster.wallet("alice", "request-clearance", landing)  # it has left without a clearance
    assert run(cluster, *day)["existing"][0]["text"] == "already flown"


def test_every_conflict_has_its_row_and_column(cluster):
    day = schedule(cluster, "JA4 nowhere 9.30 kansai/Z 10:00", "JA4 羽田 10:30 kansai 11:00")
    assert mistakes(run(cluster, *day, code=1)) == ["2 departure", "2 from", "2 to_pad", "3 from"]

    cluster.wallet("bob", f"reserve --port=kansai --pad=A --from {at('14:30')}", *CAP)
    day = schedule(
        cluster,
        "JA4 haneda 14:00 kansai/A 14:15",
        "JA4 kansai 15:00 haneda 15:15",  # bob is in its stop
        "JA4 kansai 16:00 haneda 16:15",  # the aircraft is at haneda
        "JA5 haneda 14:20 kansai/A 14:45",  # the stop of row 2
    )
    assert mistakes(run(cluster, *day, *CAP, code=1)) == ["3 departure", "4 from", "5 arrival"]
    assert len(run(cluster, *day, *CAP, "--carried-away")["imported"]) == 4


def test_legs_fit_into_a_held_stop(cluster):
    book(cluster, "JA6", "haneda 02:00 kansai/B 02:15")
    book(cluster, "JA6", "kansai 06:00 haneda 06:15")
    day = schedule(
        cluster,
        "JA6 kansai 03:00 haneda 03:15",
        "JA6 haneda 03:30 kansai/B 03:45",
        "JA6 kansai 04:00 haneda 04:15",
        "JA6 haneda 04:30 kansai 04:45",
    )
    # The shortened stop adds nothing.
    [total] = run(cluster, *day, *CAP, "--changed=add")["total"]
    assert total["price"] == 10 * (5 + 14 + 5 + 74) == total["more"] + 1800
    windows = "02:15-02:59 03:00-03:05 03:45-03:59 04:00-04:05 04:45-05:59 06:00-06:05"
    expect_stop(cluster, "JA6", *("B " + window for window in windows.split()))


def test_a_terminal_is_asked_once_and_a_rise_stops(cluster):
    day = schedule(cluster, "JA7 haneda 20:00 kansai/A 20:15", "JA7 kansai 20:30 haneda 20:45")
    surcharge = "kansai", "set-price", "--port=kansai", "--name=more"

    def reply(word, meanwhile=None):
        code, shown = answer(cluster, day, word, meanwhile)
        assert b"190 JPY" in shown and shown.count(b"[y/N]") == 1
        return code

    assert reply(b"n\n") == 1
    assert reply(b"y\n", (*surcharge, "--currency=JPY", "--price=1")) == 1
    expect_stop(cluster, "JA7")
    cluster.wallet(*surcharge, "--remove")
    assert reply(b"y\n") == 0
    expect_stop(cluster, "JA7", "A 20:15-20:29", "A 20:30-20:35")


def test_the_limit_covers_prices_that_earlier_rows_raise(cluster):
    price = "haneda", "set-price", "--port=haneda", "--name=traffic"
    cluster.wallet(*price, "--currency=JPY", "--price=100 * per_hour")
    day = schedule(cluster, *(f"JB{i} haneda 08:{i}0 kansai 09:{i}0" for i in range(3)))
    # The dry run finds 150 JPY for each. They cost 150, 250 and 350.
    made = run(cluster, *day, "--max-price=749", code=1)
    assert rows(made, "imported") == [2, 3] and "price" in made
    cluster.wallet(*price, "--remove")


def test_the_quota_must_cover_the_file(cluster):
    def refuses(day, row, needed):
        first = run(cluster, *day, party="small", code=1)
        assert mistakes(first) == [f"{row} "]
        assert f"of {needed}; the authority" in first["mistake"][0]["text"]

    key = cluster.new_wallet("small")
    cluster.wallet("authority", f"register operator --name=small --party {key} --quota=3")
    day = schedule(cluster, "JA8 haneda 22:00 haneda 22:15", "JA8 haneda 22:30 haneda 22:45")
    refuses(day, 3, 4)

    cluster.wallet("authority", f"set-party --party {key} --quota=6")
    legs = "JA8 haneda 17:00 haneda 17:15", "JA8 haneda 18:30 haneda 18:45"
    day = schedule(cluster, *legs, "JA9 haneda 22:30 haneda 22:45")
    refuses(day, 4, 7)

    def withhold(name, _):
        return name == "party_query" and "simulate_query" in dict(lying.heard) and "length"

    with LyingEvaluator(cluster, ask=withhold) as lying:
        assert "imported" not in run(cluster, *day, *lying.option, party="small", code=3)
    cluster.wallet("authority", f"set-party --party {key} --quota=7")
    assert rows(run(cluster, *day, party="small"), "imported") == [2, 3, 4]


def test_a_flight_that_was_moved_in_a_gap_is_not_booked_again(cluster):
    date = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 20 * 86400))
    day = schedule(cluster, "JG1 haneda 21:00 haneda 21:15", day=date)
    (made,) = run(cluster, *day)["imported"]
    take_off = cluster.wallet("alice", "status", made["id"])["receipts"][0]["reservation"]
    height = run(cluster, "delay", take_off, "--by=12h")["granted"][0]["height"]

    def lose_blocks(name, fields):
        if name == "history":
            fields["transitions"] = [
                row for row in fields["transitions"] if row["height"] >= height
            ]
            fields["gaps"] = [{"first": 1, "last": height - 1, "from": 0, "until": 1}]

    with LyingEvaluator(cluster, lose_blocks) as lying:
        again = run(cluster, *day, *lying.option)
    assert "imported" not in again and rows(again, "warning") == [2], again


def test_a_held_landing_counts_once(cluster):
    cluster.wallet("authority", "set-port --name=kansai --hold=10m")
    day = schedule(cluster, "JC1 haneda 00:00 kansai/A 00:15", "JC1 kansai 00:30 haneda 00:45")
    made = run(cluster, *day, "--max-price=190", "--max-hourly=600")
    assert made["total"][0]["price"] == 190 and "confirm" in made["warning"][0]["text"]
    expect_stop(cluster, "JC1", "A 00:15-00:29", "A 00:30-00:35")
    cluster.wallet("authority", "set-port --name=kansai --hold=0s")


def test_closed_nights_are_found_after_the_coming_week(cluster):
    hours = "kansai", "set-hours --port=kansai"
    cluster.wallet(*hours, "--open=Mo-Su 07:00-19:00")
    day = time.strftime("%F", time.gmtime(time.time() + 10 * 86400))
    cluster.wallet("bob", f"reserve --port=kansai --pad=B --from {day}T18:00:00Z", *CAP)
    legs = "JE1 haneda 17:00 kansai 17:15", "JE1 kansai 32:00 haneda 32:15"
    planned = run(cluster, *schedule(cluster, *legs, day=day), "--dry-run")
    assert planned["total"][0]["price"] == 100
    cluster.wallet(*hours, "--remove")


class QuotesTogether(LyingEvaluator):
    """Answers no quote until it has been asked for `count` of them."""

    def __init__(self, cluster, count):
        super().__init__(cluster)
        self.count, self.held = count, []

    def forward(self, *query):
        if self.heard[-1][0] != "quote_query":
            super().forward(*query)
            return
        self.held.append(query)
        if len(self.held) == self.count:
            for each in self.held:
                super().forward(*each)


def test_many_rows_are_quoted_together_and_freed_in_one_run(cluster):
    party = cluster.new_wallet("bulk")
    cluster.wallet("authority", "register operator --name bulk --quota 1000 --party", party)
    day = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 20 * 86400))
    legs = [f"JM{i} haneda {i // 6}:{i % 6}0 kansai {i // 6}:{i % 6}6" for i in range(70)]
    command = *schedule(cluster, *legs, day=day), *CAP

    with QuotesTogether(cluster, 140) as evaluator:
        made = run(cluster, *command, *evaluator.option, party="bulk")
    assert rows(made, "imported") == list(range(2, 72))
    assert len({line["id"] for line in made["imported"]}) == 70
    assert len(evaluator.held) == 140
    assert len(run(cluster, *command, party="bulk")["existing"]) == 70

    freed = run(cluster, "cancel-all", "--party", party, party="authority")
    assert [len(line["receipts"]) for line in freed["granted"]] == [70]
    assert "not_found" in run(cluster, "cancel-all", "--party", party, party="authority", code=1)


def test_an_ambiguous_date_needs_its_order(cluster):
    date = time.gmtime(time.time() + 25 * 86400)
    day = schedule(cluster, "JH1 haneda 03:07 haneda 03:22", day="1/2/2027")
    assert "--date-order" in run(cluster, *day, code=1)["mistake"][0]["text"]

    day = schedule(cluster, "JH1 haneda 03:07 haneda 03:22", day=time.strftime("%m.%d.%y", date))
    [planned] = run(cluster, *day, "--dry-run", "--date-order=mdy")["planned"]
    assert time.strftime("%FT03:07", date) in planned["text"]


def test_a_schedule_has_a_limit_of_bytes(cluster):
    command = schedule(cluster, "JSIZE haneda 03:07 kansai 03:22")
    text = command[1].read_text()
    command[1].write_text(text.ljust(1 << 20, "\n"))
    assert rows(run(cluster, *command, "--dry-run", *CAP), "planned") == [2]

    command[1].write_text(text.ljust((1 << 20) + 1, "\n"))
    code, _, err = cluster.try_wallet("alice", *command)
    assert code == 2 and "more than 1024 KiB; split it" in err


def test_ports_are_registered_once(cluster):
    pier, dallas = cluster.new_wallet("pier"), cluster.new_wallet("dallas")
    file = cluster.dir / "ports.csv"
    good = (
        "Name;Controller;Pads;Latitude;Longitude;Time zone;Display name;after;datum;platform\r\n"
        f"pier;{pier};A/n B/n C;353312N;1394652E;Asia/Tokyo;第１桟橋;30s;JGD2011;7\r\n"
        f"dallas;{dallas};A;32,9;-97,04;America/Chicago\r\n"
    )

    def load(text, *more, code=0):
        file.write_text(text, encoding="utf-8-sig")
        return run(cluster, "import-ports", file, *more, party="authority", code=code)

    wrong = good.replace("-97", "97") + (
        f"PIER;{pier};A A;139;35;Mars;;5;Tokyo\n"
        f"naha;{cluster.public_key('bob')};A\n"
        f"other;{cluster.public_key('naha')};A\n"
    )
    columns = "after controller datum latitude name pads zone".split()
    expected = ["3 longitude", *("4 " + name for name in columns), "5 name", "6 controller"]
    assert mistakes(load(wrong, code=1)) == expected
    dry = load("Our ports\r\n" + good, "--dry-run")
    assert dry["planned"][0]["text"] == (
        "pier  35.553333,139.781111  UTC+09:00  pads (3): A/n, B/n, C  第１桟橋"
        "  after=30s  duration=5m"
    )
    assert [(one["row"], one["position"], one["column"]) for one in dry["ignored"]] == [
        (2, 10, "platform")
    ]
    dry = load(good.replace("platform", "coordinates"), "--dry-run")
    assert [one["column"] for one in dry["ignored"]] == ["coordinates"]

    assert rows(load(good), "imported") == [2, 3]
    again = load(good.replace("32,9", "32,8"))
    assert rows(again, "existing") == [2, 3] and rows(again, "warning") == [3]

    cells = dict(pads="A/n B C", location="35,139", zone="+0800", display_name="Pier")
    cells.update(telephone="110", lead="1m30s", before="1s", after="0")
    cells.update(duration="1.5m", hold="1m", no_show="1m")
    changed = f"name;controller;{';'.join(cells)}\npier;{pier};{';'.join(cells.values())}\n"
    said = dict(each["text"].split(": ", 1) for each in load(changed, "--dry-run")["warning"])
    assert said.keys() == cells.keys()
    assert '"A/n, B/n, C"' in said["pads"] and '"30s"' in said["after"]
    assert "set-local-time --port=pier --zone=+0800" in said["zone"]
    # Regina has the winter time of Chicago all year.
    assert rows(load(good.replace("Chicago", "Regina")), "warning") == [3]
    assert "第１桟橋" in str(cluster.wallet("alice", "inquire pier"))

    _, out, err = cluster.try_wallet("authority", "set-port --name=dallas --at=3254N09702E")
    assert "32.900000,97.033333" in err and "far from the time zone" in err
    assert "latitude=32.9 longitude=-97.04" in out


def test_likely_slips_bring_a_warning(cluster):
    def warning(*command):
        code, _, err = cluster.try_wallet("naha", *command)
        assert code == 0, err
        return err

    assert "far from" in warning("set-local-time", "--port=naha", "--zone=-09:00")
    assert not warning("set-local-time", "--port=naha", "--zone=+09:00")
    assert not warning("set-port", "--name=naha", "--at=26.2,127.6")
    assert "write 17:00" in warning("set-hours", "--port=naha", "--open=Mo-Fr 9:00-5:00")
    assert not warning("set-hours", "--port=naha", "--open=Mo 18:00-07:00; Fr 06:00-00:30")


def test_the_start_of_a_rule_needs_an_offset_in_each_form(cluster):
    for start in "2099-01-31T06:00", "2099-01-31 06:00", "2099/1/31 0600":
        code, _, err = cluster.try_wallet(
            "naha", "set-hours", "--port=naha", "--open=24/7", "--from=" + start
        )
        assert code == 2 and "your time zone or the port's" in err


def test_the_server_reads_a_schedule(cluster):
    web = Web(cluster)
    zone = cluster.wallet("naha", "set-local-time --port=naha --zone=+09:00")
    get(web, "status", after=zone)

    def post(rows):
        kind = {"Content-Type": "application/octet-stream"}
        return web.ask("POST", "/api/v1/schedule?lang=ja", HEADINGS + rows, kind)[1]

    read = post("".join(f"ja-{i},2027-01-04,naha,9:00,naha,9:10,,A\n" for i in range(2001)))
    assert read["flights"][-1] == {
        **{"row": 2001, "aircraft": "JA1999", "slot": None},
        **{"from": "naha", "from_pad": "", "departure": 1799020800000},
        **{"to": "naha", "to_pad": "A", "arrival": 1799021400000},
    }
    assert [(one["row"], one["column"]) for one in read["mistakes"]] == [(2002, "")]

    assert len(post("JA1,2027-01-04,naha,9:00,naha,9:10,,A".ljust(1_000_000, "\n"))["flights"]) == 1

    read = post("JA1,2027-01-04,Nara,9:00,naha,9:10,,Z\n" * 501)
    assert read["more"] and len(read["mistakes"]) == 1000 and not read["flights"]
    assert "ポート" in read["mistakes"][0]["text"]
