"""tests/system/test_flight_log.py -- the flight log of an operator, a port and an
aircraft: its times, its proofs, its pages, and whose flights it has.
"""

# test: ci

import datetime
import time
from shlex import split

from cluster import Cluster, until
from flight_logs import flight_log
from pyclient import now_ms
from rekeying import replacements, submit_together
from signer import Signer

HOUR, DAY = 3600000, 86400000
OPERATOR = 1  # its role
TOKYO = datetime.timezone(datetime.timedelta(hours=9))


def ms(text):
    text = text.replace("Z", "+00:00")  # Python 3.10 does not read Z
    return round(datetime.datetime.fromisoformat(text).timestamp() * 1000)


def do(signer, rule, **fields):
    word, reservation, details = signer.do(rule, **fields)
    assert word == "granted", (rule, word, details)
    return reservation


def report(port, rule, name, pad, aircraft, **fields):
    word, _, details = port.report(rule, name, pad, aircraft, **fields)
    assert word == "granted", (rule, word, details)


def book(signer, port, start, pad="A", **more):
    return do(
        signer, "op_reserve", port=port, pad=pad, start=start, end=start + 60000, **more
    ).hex()


def ids(lines):
    return [line["reservation"] for line in lines]


def clear(operator, port, reservation, movement, on_pad, length=20000):
    until(lambda: operator.request(reservation, movement=movement) == "granted", 10, "ask")
    until(
        lambda: (
            port.do(
                "op_clear",
                reservation=reservation,
                nonce=1,
                movement=movement,
                until=now_ms() + length,
                pad_state=2 if on_pad else 1,
                on_pad=on_pad,
                measured=now_ms(),
            )[0]
            == "granted"
        ),
        10,
        "a clearance",
    )


def check_proofs(cluster, line):
    reply = cluster.wallet("bob", "status", line["transaction"], "--wallet", line["signer"])
    assert reply["height"] == int(line["height"]), (reply, line)

    path = cluster.dir / "line.clearance"
    cluster.wallet("bob", f"clearance {line['reservation']} --out", path)
    proved = cluster.wallet(
        "bob",
        "verify",
        path,
        *split(
            f"--at {line['cleared']} --port {line['port']} --pad {line['pad']} "
            f"--aircraft {line['aircraft']}"
        ),
        "--movement",
        line["movement"],
    )
    assert proved["until"] == ms(line["cleared_until"]), (proved, line)


def diverted_flight_of_a_lent_aircraft(cluster, alice):
    haneda, naha = Signer(cluster, "haneda"), Signer(cluster, "naha")
    cluster.wallet("bob", "register-aircraft JA001P")
    cluster.wallet("bob", f"lend-aircraft JA001P --party {cluster.public_key('alice')}")
    out = alice.reserve("haneda", "A", 1, 40, "JA001P", 1)
    back = alice.reserve("kansai", "A", 41, 200, "JA001P", 2)

    clear(alice, haneda, out, 1, "JA001P")
    left = now_ms()
    report(haneda, "op_departed", "haneda", "A", "JA001P", time=left)
    do(
        alice,
        "op_go_around",
        reservation=back,
        version=1,
        port="naha",
        pad="A",
        start=now_ms() + 1500,
        end=now_ms() + 120000,
    )
    clear(alice, naha, back, 2, "")
    landed = now_ms()
    report(naha, "op_landed", "naha", "A", "JA001P", time=landed)
    # Giving time back is no new plan.
    rows = cluster.wallet_rows("alice", "history", back.hex())
    line = flight_log(cluster, "alice")[-1]
    do(
        alice,
        "op_amend",
        reservation=back,
        version=len(rows),
        pad="A",
        start=ms(line["start"]),
        end=ms(line["end"]) - 1,
    )
    do(naha, "op_vacated", port="naha", pad="A", time=landed + 1, by_person=1)

    first, second = flight_log(cluster, "alice")
    assert (
        ms(first["departed"]) == left
        and not first["landed"]
        and first["departed"].endswith("+09:00")
    ), first
    assert (
        [ms(second["landed"]), ms(second["vacated"])] == [landed, landed + 1]
        and not second["departed"]
        and second["start"].endswith("-03:30")
    ), second
    assert [
        second[key] for key in ("planned_port", "port", "note", "operator_name", "lent_by", "state")
    ] == ["kansai", "naha", "go-around diverted", "alice", "bob", "released"] and not first[
        "note"
    ], (first, second)
    assert second["signer"] == cluster.public_key("naha"), second
    seconds = (landed - left + 500) // 1000
    assert [first["flight_seconds"], second["flight_seconds"]] == ["", str(seconds)], second
    (at_naha,) = flight_log(cluster, "bob", "--port", "naha")
    assert at_naha["flight_seconds"] == str(seconds), "also without the take-off's line"
    for line in first, second:
        for name in "start", "end", "departed", "landed":
            assert line[name + "_clock"] == line[name][:19], line
        check_proofs(cluster, line)
    for port in "kansai", "naha":
        assert ids(flight_log(cluster, "bob", "--port", port)) == [back.hex()], port

    # The aircraft's log has both operators, and a landing without any.
    cluster.wallet("bob", "lend-aircraft JA001P --end")
    own = book(Signer(cluster, "bob"), "kansai", now_ms() + HOUR, aircraft="JA001P")
    # The report has no time, and not the one form of the aircraft's id.
    report(haneda, "op_landed", "haneda", "B", "ja-001p", time=0)
    lines = flight_log(cluster, "bob", "--aircraft", "ja001p")
    assert ids(lines) == [out.hex(), back.hex(), "", own], lines
    assert lines[2]["note"] == "incursion" and ms(lines[2]["landed"]) >= landed, lines
    assert ids(flight_log(cluster, "bob")) == ["", own], "the lender's own log"


def what_went_wrong(cluster):
    """A flight that has ended well still shows what happened on the way."""
    bob, kansai = Signer(cluster, "bob"), Signer(cluster, "kansai")

    def line_of(reservation):
        return next(
            line for line in flight_log(cluster, "bob") if line["reservation"] == reservation.hex()
        )

    def moves(rule, aircraft, **fields):
        report(kansai, rule, "kansai", "A", aircraft, **fields)

    def vacate():
        do(kansai, "op_vacated", port="kansai", pad="A", time=now_ms(), by_person=1)

    revoked = bob.reserve("kansai", "A", 1, 60, "SN1", 1)
    clear(bob, kansai, revoked, 1, "SN1")
    do(kansai, "op_revoke", reservation=revoked)
    moves("op_departed", "SN1")
    vacate()
    assert line_of(revoked)["note"] == "withdrawn incursion", line_of(revoked)

    late = bob.reserve("kansai", "A", 1, 5, "SN2", 2)
    clear(bob, kansai, late, 2, "", 1500)
    moves("op_landed", "SN2")
    until(lambda: line_of(late)["state"] == "overstay", 20, "the overstay")
    landing = line_of(late)["transaction"]
    do(bob, "op_declare_emergency", reservation=late, port="", pad="")
    moves("op_departed", "SN2")
    vacate()
    line, take_off = flight_log(cluster, "bob", "--aircraft", "SN2")
    assert [line[key] for key in ("note", "state", "transaction")] == [
        "emergency overstay",
        "released",
        landing,
    ], line
    assert (take_off["note"], take_off["state"]) == ("incursion", "unreserved"), take_off

    # An emergency lands with a clearance, and a passer-by is nobody's aircraft.
    urgent = bob.reserve("kansai", "A", 1, 60, "SN3", 2)
    clear(bob, kansai, urgent, 2, "")
    do(bob, "op_declare_emergency", reservation=urgent, port="", pad="")
    do(kansai, "op_revoke", reservation=urgent)
    moves("op_landed", "", identified=0)
    vacate()
    renewal = {"nonce": 2, "movement": 2, "pad_state": 1, "until": now_ms() + 20000}
    do(kansai, "op_clear", reservation=urgent, measured=now_ms(), **renewal)
    moves("op_landed", "SN3")
    vacate()
    (line,) = flight_log(cluster, "bob", "--aircraft", "SN3")
    assert line["note"] == "emergency" and line["landed"], line

    # A port can report any text as an aircraft.
    texts = {"x;=1+1": "x;'=1+1", "＝1+1": "'＝1+1"}
    for text in texts:
        moves("op_landed", text)
    vacate()
    shown = {line["aircraft"] for line in flight_log(cluster, "bob", "--port", "kansai")}
    assert shown >= set(texts.values())


def local_days_and_pages(cluster, alice):
    """Days are the port's. An amended reservation is listed once, on its new
    day."""
    midnight = now_ms() // DAY * DAY + 3 * DAY - 9 * HOUR
    day = str(datetime.datetime.fromtimestamp(midnight / 1000, TOKYO).date())
    before = book(alice, "haneda", midnight - 1)
    moved = book(alice, "haneda", midnight + 23 * HOUR)
    book(alice, "haneda", midnight + DAY)
    cluster.wallet("alice", "amend", moved, "--from", "+9d")

    made = []
    for _ in range(140):  # all of them have one start
        made.append(book(alice, "haneda", midnight + HOUR))
        do(alice, "op_cancel", reservation=bytes.fromhex(made[-1]))
    for words in (), ("--port", "haneda"):
        lines = flight_log(cluster, "alice", "--from", day, "--to", day, *words)
        assert ids(lines) == sorted(made), (len(lines), words)

    everything = ids(flight_log(cluster, "alice"))
    assert everything.count(moved) == everything.count(before) == 1, everything
    assert everything[-1] == moved, everything
    flight_log(cluster, "alice", "--from", "2027-02-30", code=2)
    flight_log(cluster, "alice", "--port", "nowhere", code=1)


def replaced_key(cluster, live):
    """The log follows the operator, not the key, which another party gets."""
    old, new = cluster.public_key("alice"), cluster.new_wallet("alice2")
    before = ids(flight_log(cluster, "alice"))
    cluster.wallet("authority", f"replace-key --party {old} --by", new)
    until(lambda: cluster.try_wallet("alice2", "cancel", live)[0] == 0, 20, "cancel")
    for key in old, new:
        lines = flight_log(cluster, "bob", "--wallet", key)
        assert ids(lines) == before and lines[-1]["state"] == "cancelled", key

    do(
        Signer(cluster, "authority"),
        "op_register_party",
        party=bytes.fromhex(old),
        name="-1-1",
        role=OPERATOR,
        quota=10,
    )
    until(
        lambda: cluster.try_wallet("alice", "reserve --port kansai --from +5h")[0] == 0,
        20,
        "the old key's new party",
    )
    (other,) = flight_log(cluster, "bob", "--wallet", old)
    assert other["operator_name"] == "'-1-1", other
    assert ids(flight_log(cluster, "bob", "--wallet", new)) == before, "the new key"


class Owners:
    """Two new operators, and the reservations that each of them must pay."""

    START = now_ms() // DAY * DAY + 5 * DAY + 12 * HOUR

    def __init__(self, cluster):
        self.cluster, self.authority = cluster, Signer(cluster, "authority")
        self.made = {"dave": [], "erin": []}
        self.wallets = {name: name for name in self.made}
        self.spare = cluster.new_wallet("spare")
        for name in self.made:
            do(
                self.authority,
                "op_register_party",
                name=name,
                role=OPERATOR,
                party=bytes.fromhex(cluster.new_wallet(name)),
                quota=100,
            )
        cluster.wallet("kansai", "set-price --port kansai --name base --currency JPY --price 1000")

    def key(self, name):
        return self.cluster.public_key(self.wallets[name])

    def booking(self, name):
        start = self.START + 300000 * sum(map(len, self.made.values()))
        return Signer(self.cluster, self.wallets[name]), [
            (
                "op_reserve",
                dict(
                    port="kansai",
                    pad="A",
                    start=start,
                    end=start + 60000,
                    price_max=1000,
                    hourly_max=1000,
                    currency="JPY",
                    notice_max=DAY,
                ),
            )
        ]

    def replace(self, *pairs):
        submit_together((self.authority, replacements(*pairs)))

    def check(self, name, key=None):
        words = "--wallet", key or self.key(name)
        month = time.strftime("%Y-%m", time.gmtime(self.START // 1000))
        for lines in (
            flight_log(self.cluster, "bob", *words),
            self.cluster.wallet_rows("bob", "statement --month", month, *words),
        ):
            listed = [
                (line["reservation"], line["operator_name"])
                for line in lines
                if "reservation" in line
            ]
            assert listed == [(made, name) for made in self.made[name]], (name, self.made, listed)


def keys_swapped_in_the_block_of_a_booking(_, owners):
    def swap():
        dave, erin = owners.key("dave"), owners.key("erin")
        (booked, made), (swapped, _) = submit_together(
            owners.booking("dave"),
            (
                owners.authority,
                replacements((dave, owners.spare), (erin, dave), (owners.spare, erin)),
            ),
        )
        owners.wallets = dict(zip(owners.wallets, reversed(owners.wallets.values())))
        owners.made["dave" if booked < swapped else "erin"].append(made)
        return booked < swapped and booked[0] == swapped[0]

    until(swap, 20, "one block has the booking, and then the swap")
    for name in owners.made:
        owners.check(name)


def many_keys(_, owners):
    there_and_back = [(owners.key("dave"), owners.spare), (owners.spare, owners.key("dave"))]
    for _ in range(9):  # a block takes 8 replacements
        owners.replace(*4 * there_and_back)
    owners.check("dave")


def a_former_key_stays_with_its_last_holder(cluster, owners):
    """Another operator gets the key that has replaced it."""
    first, third = owners.key("dave"), cluster.new_wallet("third")
    owners.replace((first, owners.spare), (owners.spare, third), (owners.key("erin"), owners.spare))
    owners.check("dave", first)
    owners.replace((owners.spare, first), (first, owners.spare))
    owners.check("erin", first)


def test_flight_logs():
    with Cluster(nodes=1) as cluster:
        for port, minutes in ("haneda", 540), ("naha", -210):
            do(
                Signer(cluster, port),
                "op_set_local_time",
                port=port,
                changes=[],
                offset=720 + minutes,
            )
        alice = Signer(cluster, "alice")
        diverted_flight_of_a_lent_aircraft(cluster, alice)
        what_went_wrong(cluster)
        local_days_and_pages(cluster, alice)


def test_keys_that_return():
    """Only protocol version 1 lets a replaced key return."""
    with Cluster(nodes=1, protocol=1) as cluster:
        replaced_key(cluster, book(Signer(cluster, "alice"), "haneda", now_ms() + DAY))

        owners = Owners(cluster)
        for test in (
            keys_swapped_in_the_block_of_a_booking,
            many_keys,
            a_former_key_stays_with_its_last_holder,
        ):
            test(cluster, owners)
