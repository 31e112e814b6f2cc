"""tests/system/extras/web/test_web_downloads.py -- perch-web's statements and flight logs are
the wallet's, and a real reader understands its calendar.
"""

# test: ci needs=web

import contextlib
import datetime
import http.client
import json
import os
import signal
import subprocess

import icalendar

from cluster import BIN, Cluster, until
from pyclient import now_ms
from signer import Signer
from web_client import Web, check, schema_of, submit

DAY, MINUTE = 86400000, 60000
MANY = 70  # an evaluator answers with 64 lines at most
LIMITS = {"price_max": 1000, "hourly_max": 1000, "currency": "JPY", "notice_max": DAY}
OPERATOR = 1  # its role
START = (now_ms() // DAY + 2) * DAY
DATE = str(datetime.date(1970, 1, 1) + datetime.timedelta(milliseconds=START))


def send(port, path):
    link = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    link.request("GET", "/api/v1/" + path)
    return link


def answer_of(link):
    with contextlib.closing(link):
        answer = link.getresponse()
        return answer.status, answer.headers, answer.read()


def get(port, path):
    return answer_of(send(port, path))


def refuses(port, path, status, error):
    got, headers, body = get(port, path)
    assert (got, json.loads(body)["error"]) == (status, error), (path, body)
    assert headers.get_filename() is None, "an error is saved as a file"
    check(json.loads(body), schema_of("GET", "/api/v1/" + path.split("?")[0], status))


def book(signer, minute, **more):
    return submit(
        signer,
        [
            (
                "op_reserve",
                {
                    "port": "haneda",
                    "pad": "A",
                    "start": START + minute * MINUTE,
                    "end": START + (minute + 1) * MINUTE,
                    **more,
                },
            )
        ],
    )[0].hex()


def the_wallets_bytes(cluster, port):
    """The lists have several parts, an operator with a former key, and a name
    that a spreadsheet would compute."""
    cluster.wallet("haneda", "set-price --port haneda --name base --currency JPY --price 1000")
    former, key = cluster.new_wallet("carol"), cluster.new_wallet("carol2")
    Signer(cluster, "authority").do(
        "op_register_party", party=bytes.fromhex(former), name="-1-1", role=OPERATOR, quota=100
    )
    carol = Signer(cluster, "carol")
    for i in range(MANY):
        book(carol, 10 * i, aircraft="JA001P", **LIMITS)
    cluster.wallet("authority", f"replace-key --party {former} --by", key)
    book(Signer(cluster, "carol2"), 10 * MANY, aircraft="JA001P", **LIMITS)
    until(
        lambda: get(port, "flight-log.csv?operator=" + key)[0] == 200,
        60,
        "perch-web has the new key",
    )

    month = "statement", "--month", DATE[:7]
    for path, name, words in (
        (
            f"statement.csv?month={DATE[:7]}&operator={key}",
            f"statement-{DATE[:7]}-{key[:8]}",
            (*month, "--wallet", key),
        ),
        (
            f"statement.csv?month={DATE[:7]}&port=haneda",
            f"statement-{DATE[:7]}-haneda",
            (*month, "--port", "haneda"),
        ),
        ("flight-log.csv?operator=" + key, "flight-log-" + key[:8], ("history", "--wallet", key)),
        (
            f"flight-log.csv?port=haneda&from={DATE}&to={DATE}",
            "flight-log-haneda",
            ("history", "--port", "haneda", "--from", DATE, "--to", DATE),
        ),
        (
            "flight-log.csv?aircraft=ja-001p",
            "flight-log-JA001P",
            ("history", "--aircraft", "JA001P"),
        ),
    ):
        printed = subprocess.run(
            [BIN / "perch-wallet", *words, "--csv", "--config", cluster.wallet_conf("bob")],
            capture_output=True,
            check=True,
        ).stdout
        status, headers, body = get(port, path)
        assert status == 200 and body == printed, (path, body, printed)
        assert body.startswith(b"\xef\xbb\xbfsta"), "Excel needs the byte order mark"
        assert body.count(b",'-1-1,") == MANY + 1, body
        assert (
            int(headers["Content-Length"]) == len(body) and headers.get_filename() == name + ".csv"
        ), headers


def wrong_requests(cluster, port):
    for query in (
        "statement.csv?port=haneda",
        "statement.csv?month=2027-01",
        "statement.csv?month=2027-13&port=haneda",
        "flight-log.csv?port=haneda&aircraft=JA001P",
        "flight-log.csv?aircraft=",
        "flight-log.csv?aircraft=%22",
        "flight-log.csv?port=haneda&from=2027-01-02&to=2027-01-01",
        "flight-log.csv?operator=12",
        "calendar.ics",
        "calendar.ics?lang=xx&operator=" + cluster.public_key("bob"),
    ):
        refuses(port, query, 400, "parameter")
    refuses(port, "flight-log.csv?port=%22%0d%0aX:", 404, "not_found")
    refuses(port, "calendar.ics?operator=" + 64 * "0", 404, "not_found")
    refuses(Web(cluster).port, "flight-log.csv?port=haneda", 501, "no_evaluator")


def events_of(port, key, more=""):
    """Return the events of a calendar by their reservations."""
    status, headers, body = get(port, "calendar.ics?operator=" + key + more)
    assert status == 200 and headers.get_content_type() == "text/calendar", body
    lines = body.split(b"\r\n")
    assert lines.pop() == b"" and all(
        len(line) <= 75 and "\n" not in line.decode() for line in lines
    ), body

    calendar = icalendar.Calendar.from_ical(body)
    assert calendar.subcomponents and not any(part.errors for part in calendar.walk()), body
    return {event["UID"][:32]: event for event in calendar.walk("VEVENT")}


def window_of(event):
    return [1000 * event[name].dt.timestamp() - START for name in ("DTSTART", "DTEND")]


def a_calendar(cluster, port):
    key, alice = cluster.public_key("alice"), Signer(cluster, "alice")

    def sees(text):
        until(
            lambda: made in (events := events_of(port, key)) and text in events[made].to_ical(),
            60,
            text,
        )
        return events_of(port, key)[made]

    assert events_of(port, key) == {}, "another operator's events"
    made = book(
        alice, 0, port="naha", start=START + 500, end=START + 1500, aircraft="JA002P", movement=2
    )
    first = sees(b"STATUS:CONFIRMED")
    assert (
        first["SUMMARY"] == "Landing naha/A JA002P"
        and window_of(first) == [0, 2000]
        and first["SEQUENCE"] == 0
    ), first

    cluster.wallet(
        "alice", "amend", made, "--from", DATE + "T01:00:00Z", "--for", "5m", "--max-price=1000"
    )
    moved = sees(b"SEQUENCE:1")
    assert moved["UID"] == first["UID"] and window_of(moved) == [60 * MINUTE, 65 * MINUTE], moved

    japanese = events_of(port, key, "&lang=ja")[made]
    assert (
        "着陸" in japanese["SUMMARY"]
        and japanese["UID"] == first["UID"]
        and japanese["DESCRIPTION"].endswith("古いことがあります。")
    ), japanese

    kept, _ = (book(alice, minute, port="naha") for minute in (200, 300))
    cluster.wallet("alice", "cancel", made)
    cluster.wallet(
        "naha",
        "close-pad --port naha --pad A --from",
        DATE + "T05:00:00Z",
        "--until",
        DATE + "T06:00:00Z",
    )
    until(lambda: list(events_of(port, key)) == [kept], 60, "the events without a slot are gone")


def a_silent_evaluator(cluster, port):
    """Downloads that wait delay nothing else. None gets an old list."""
    path = "flight-log.csv?operator=" + cluster.public_key("bob")
    os.kill(cluster.pid("evaluator"), signal.SIGSTOP)
    try:
        made = book(Signer(cluster, "bob"), 0, port="kansai")
        until(lambda: made in events_of(port, cluster.public_key("bob")), 60, made)
        links = [send(port, path) for _ in range(5)]
        assert get(port, "status")[0] == 200, "perch-web is blocked"
    finally:
        os.kill(cluster.pid("evaluator"), signal.SIGCONT)
    assert all(made.encode() in answer_of(link)[2] for link in links), made

    cluster.script("stop", "evaluator")
    status, _, body = get(port, path)
    assert status == 504 and b"check that it is running" in body, (status, body)


def test_web_downloads():
    with Cluster(nodes=1, web=True) as cluster:
        port = int(cluster.conf("web").read_text().split('listen = "127.0.0.1:')[1].split('"')[0])
        for test in (the_wallets_bytes, wrong_requests, a_calendar, a_silent_evaluator):
            test(cluster, port)
