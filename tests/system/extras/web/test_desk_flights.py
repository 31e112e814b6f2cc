"""tests/system/extras/web/test_desk_flights.py -- "My flights" of the booking desk, in a browser.

A script in the page plays the server that lies, and the clocks that are wrong.
"""

# test: ci busy seconds=60 needs=web
# test: guards=services/extras/web/page/desk,services/extras/web/page/common

import calendar
import csv
import time
from pathlib import Path

from browser import axe, browser
from cluster import Cluster, until
from desk_tab import SETBACK, Tab

HOSTILE = "<img src=x onerror=alert(1)>"
DAY, LATER, NEXT = (
    time.strftime("%F", time.gmtime(time.time() + days * 86400)) for days in (3, 6, 7)
)

LIMITS = """
import("/desk/wire.js").then(({openTx}) => arguments[0](openTx(sent).ops.map(
    ({fields: op}) => [op.price_max, op.hourly_max, op.notice_max, op.currency])));
"""


def book(cluster, start, arrive, aircraft, pad="A"):
    """Return the exit code, and the ids of a flight's halves."""
    code, answer = cluster.try_json(
        "alice",
        f"pair --port haneda --pad {pad} --from {start} --to-port kansai --to-pad A "
        f"--arrive {arrive} --aircraft {aircraft} --for 20m --max-price 5000JPY",
    )
    return code, [op.get("reservation") for op in answer["receipts"]]


def at(time_text, day=DAY):
    return f"{day}T{time_text}:00+09:00"


def set_price(cluster, price):
    return cluster.wallet(
        "kansai", "set-price --port kansai --name base --currency JPY --price", price
    )


def a_flight_is_moved(cluster, tab):
    """An obstacle and a higher price come first. Return the flight."""
    tab.go("flights")
    tab.sees("#board", "You have no flight")
    _, (first, landing) = book(cluster, at("10:00"), at("10:30"), "JA01")
    tab.sees(".flight[data-state=confirmed]", "10:30–10:50200 JPY")

    tab.awaits(
        cluster.wallet("bob", f"reserve --port haneda --pad A --from {at('12:00')} --for 1h")
    )
    tab.press("[name=move]")
    tab.sees(".change [name=pad0]", "B")
    tab.enter(".change [name=time]", "12:30")
    tab.sees(".obstacles", "bob has haneda")
    tab.looks("move-refused")
    tab.press(".change [name=better]")
    tab.sees(".change .sentences", "13:00–13:20")
    tab.enter(".change [name=time]", "14:00")
    tab.sees(".change .sentences", "14:30–14:50")
    tab.sees(".change .sentences", "at most 200 JPY")

    tab.awaits(set_price(cluster, "20 * length"))
    tab.press(".change .sign")
    tab.sees(".obstacles", "400 JPY now")
    tab.press(".change [name=plan]")
    tab.sees(".change .total", "200 JPY more")
    tab.sees(".change .sentences", "at most 400 JPY")
    tab.sees(".change .sentences", "1,200 JPY")
    tab.press(".change .sign")
    tab.sees("#notices", ": done.")
    tab.sees(".flight[data-state=confirmed]", "14:30–14:50400 JPY")
    limits = tab.driver.execute_async_script(LIMITS)
    assert limits == [[400, 1200, 0, "JPY"], [0, 0, 0, ""]]

    # The take-off cannot come days after its landing, not even for a moment.
    tab.press("[name=move]")
    tab.enter(".change [name=date]", LATER)
    tab.press(".change .sign")
    until(lambda: not tab.read(".change, #job"), 20, "the form closes")
    row = tab.row(first, pair=landing, version=5)
    assert time.strftime("%FT%H", time.gmtime(row["start"] / 1000)) == LATER + "T05", row
    return first, landing


def keys_alone_shorten_it(tab, landing):
    tab.tab_to("[name=move]")
    tab.tab_to("[name=shorten]")
    tab.tab_to("[name=minutes1]", "10")
    tab.sees(".change .sentences", "at most 200 JPY")
    tab.tab_to(".change .sign")
    tab.sees(".flight:has(h3:focus)", "14:30–14:40200 JPY")
    assert tab.row(landing)["terms"]["price"] == 200, tab.row(landing)


def a_colleagues_change_stays(tab, landing):
    """The form is open while another device shortens the landing."""
    row = tab.row(landing)
    tab.press("[name=move]")
    tab.press("[name=shorten]")
    tab.enter("[name=minutes0]", "15")
    tab.has(".change .sign[aria-disabled=false]")
    slot = {name: row[name] for name in ("version", "pad", "start")}
    limits = {"price_max": 200, "hourly_max": 1200, "currency": "JPY"}
    tab.do("alice", "op_amend", landing, **slot, end=row["end"] - 60000, **limits)
    tab.sees(".change .outdated", "could undo that change")
    assert not tab.read(".change .sign"), "the old form signs nothing"
    tab.press(".outdated button")
    tab.has(".change .sign[aria-disabled=false]")
    assert "kansai" not in tab.read(".change .sentences")[0], "the landing stays as it is now"
    tab.press("[name=shorten]")


def only_a_block_says_reserved(tab, first, landing):
    row = tab.row(landing)
    cancelled = {"state": "cancelled"}
    for changes, state in (
        ({landing: {"end": row["end"] + 60000}}, "unverified"),
        ({first: cancelled, landing: cancelled}, "ended"),
        ({}, "confirmed"),
    ):
        tab.lists(changes)
        tab.has(f".flight[data-state={state}]")

    tab.press("[name=cancel]")
    tab.sees(".change .sentences", "You cancel 1 flight.")
    assert "no proof" not in tab.read(".change .sentences")[0], "a doubt"
    tab.lists({first: {"state": "waitlisted", "pad": "B"}})
    tab.press(".outdated button")
    tab.sees(".change .sentences", "time and pad for 1 of these slots")
    tab.press("[name=cancel]")
    tab.lists({})
    tab.has(".flight[data-state=confirmed]")
    tab.fault()


def a_held_slot_is_confirmed(cluster, tab):
    cluster.wallet("authority", "set-port --name naha --hold 10m")
    made = cluster.wallet("alice", f"reserve --port naha --pad A --from {at('10:00')}")
    tab.choose(made["receipts"][0]["reservation"])
    cluster.wallet("authority", "set-port --name naha --hold 0s")
    tab.press("[data-state=held] [name=confirm]")
    tab.press(".change .sign")
    tab.sees(".flight[data-state=confirmed]", "naha, pad A")


def the_form_moves_nothing_by_itself(cluster, tab):
    """The slot is in an hour that naha's clock shows for the second time."""
    change = 1000 * calendar.timegm(time.strptime(DAY + " 00:30", "%Y-%m-%d %H:%M"))
    code = tab.signers["naha"].do(
        "op_set_local_time",
        port="naha",
        offset=720 + 600,
        changes=[{"at": change, "offset": 720 + 540}],
    )[0]
    assert code == "granted"
    tab.reload()
    slot = ".flight:has(.legs li:only-child)"
    tab.sees(slot + " .about", "(UTC+9)")
    tab.sees(slot, "10:00–10:05")
    tab.press(slot + " [name=move]")
    tab.has(".change .remarks[aria-busy=false]")
    assert not tab.read(".change .sign")

    # So is the next free one.
    start = DAY + "T10:20:00+10:00"
    tab.awaits(cluster.wallet("bob", f"reserve --port naha --pad A --from {start} --for 20m"))
    tab.enter(".change [name=time]", "10:20")
    tab.sees(".change [name=better]", "09:40 (UTC+9)")
    tab.press(".change [name=better]")
    tab.sees(".change .sentences", "(UTC+9)naha A 09:40–09:45")
    tab.press(slot + " [name=move]")


def the_fee_is_shown_and_paid(cluster, tab):
    """The page is reloaded between the click and the answer."""
    tab.press("[name=cancel]")
    tab.sees(".change .total", "180 JPY less")
    tab.press("[name=cancel]")

    cluster.wallet("kansai", "set-notice --port kansai --notice 7d")
    _, (first, _) = book(cluster, at("10:00"), at("10:30"), "JA02")
    flight = f'[data-flight="{first}"]'
    tab.choose(first)
    tab.press(flight + " [name=cancel]")
    tab.sees(".change .fee", "a fee of 400 JPY")
    tab.looks("cancel")
    tab.fault(lost="request")
    tab.press(".change .sign")
    tab.sees("#job", "not known yet")
    tab.has(flight + "[data-state=confirmed]")
    tab.reload_without_fault()
    tab.sees("#notices", ": done.")
    tab.has(flight + "[data-state=cancelled]")
    return first


def a_wrong_clock_is_named(tab):
    tab.go("book")
    for minutes, text in (10, "10 min ahead"), (-10, "10 min behind"):
        tab.fault(wall=minutes * 59900)  # a slow request hides a second like this
        tab.sees("#clock", text)
    tab.fault()
    until(lambda: not tab.read("#clock"), 20, "the clock is right again")
    tab.go("flights")


def setbacks_are_told(cluster, tab):
    """At once in any view, also when the desk is opened again, until they are dismissed."""
    ids = [
        book(cluster, at(hour + ":00"), at(hour + ":30"), "JA" + hour)[1][0]
        for hour in ("16", "18")
    ]
    tab.choose(ids[1])
    tab.go("book")
    cluster.wallet("bob", f"reserve --port haneda --pad A --from {at('16:00')} --tier 3")
    tab.sees("#setback .warn", "16:00 (UTC+9): Displaced")
    tab.sounds(SETBACK)

    page = tab.driver.current_url
    tab.driver.get("about:blank")
    cluster.wallet(
        "haneda",
        f"close-pad --port haneda --pad A --from {at('17:30')} --until {at('19:00')} --reason",
        HOSTILE,
    )
    tab.driver.get(page)
    tab.sees("#setback", "More flights are lost or changed (1)")
    tab.looks("alarm")
    tab.press("#setback a")
    tab.sees("#lost", HOSTILE)
    tab.has(f'[data-flight="{ids[0]}"][data-state=preempted]')
    tab.looks("flights")

    tab.press(".flight [name=dismiss]")
    tab.sees("#lost", "Lost flights: 1.")
    tab.go("book")
    tab.reload()
    tab.sees("#setback", "18:00 (UTC+9): Revoked. haneda, pad A is closed until 19:00.")
    tab.press("#setback [name=dismiss]")
    assert not tab.read("#setback *")


def a_lost_loop_is_booked_again(cluster, tab):
    """Its first destination closes. Afterwards, a browser without stored data shows no alarm."""

    def leg(origin, goal, start, arrive, day=LATER):
        return cluster.wallet(
            "alice",
            f"pair --port {origin} --pad A --from {at(start, day)} --to-port {goal} --to-pad A "
            f"--arrive {at(arrive, day)} --aircraft JA30 --max-price 5000JPY",
        )

    leg("haneda", "naha", "15:00", "15:15")
    leg("naha", "kansai", "15:30", "15:45")
    leg("kansai", "haneda", "16:00", "16:15")
    times = f"--from {at('15:00', LATER)} --until {at('17:00', LATER)}"
    cluster.wallet("naha", f"close-pad --port naha --pad A {times} --reason wind")
    tab.awaits(leg("haneda", "naha", "09:00", "09:15", NEXT))
    tab.go("flights")
    tab.sees("#lost", "Lost flights: 2.")

    tab.press("#lost [name=again]")
    tab.sees("#side [name=delay]", "Delay the later legs of JA30 by 1 h 45 min")
    assert not tab.read("#side .sign")
    tab.press("#side [name=delay]")
    tab.sees(".change .sentences", "17:45")
    tab.press(".change .sign")
    until(lambda: not tab.read(".change, #job"), 20, "the form closes")
    tab.press("#lost [name=again]")
    tab.sees("#side .sentences", "You book 2 flights.")
    tab.sees("#side .sentences", "haneda A 16:45")
    assert "".join(tab.read("#side :is(.remarks, .effect)")).count("UTC+9") == 1, "a repeated zone"
    tab.looks("rebook")
    tab.press("#side .sign")
    until(lambda: not tab.read("#lost, #job"), 20, "no flight is lost")

    tab.go("book")
    tab.run("localStorage.clear()")
    tab.reload()
    tab.sees("#setback", "JA16")  # only the two dismissed losses are back
    tab.sees("#setback", "More flights are lost or changed (1)")
    tab.go("flights")
    tab.sees("#lost", "Lost flights: 2.")
    assert "JA30" not in "".join(tab.read("#lost"))


def files_are_saved(tab, cancelled):
    """The statement has the fee that was shown."""
    tab.go("statement")
    tab.enter(".files select", DAY[:7])
    tab.has("[data-lines=due]")
    tab.click("[data-lines=due]")
    tab.sees("#statement-lines", "Cancelled or moved too late to be free.")
    for button, text in (
        ("#flight-log", cancelled),
        ("#statement", "JA02,cancelled,due,400,JPY"),
        ("#calendar", "BEGIN:VEVENT"),
    ):
        content = Path(tab.download(button)).read_text(encoding="utf-8")
        assert text in content, f"{button}: {content}"
        if button == "#statement":
            due = sum(
                int(row["price"])
                for row in csv.DictReader(content.splitlines())
                if (row["payment"], row["currency"]) == ("due", "JPY")
            )
            assert f"{due:,}" in tab.read(".sums tfoot td:first-of-type")
    tab.go("flights")


def test_desk_flights():
    with axe() as is_accessible, Cluster(nodes=1, web=True) as cluster, browser() as driver:
        for port in "haneda", "kansai", "naha":
            cluster.wallet(port, f"set-local-time --port {port} --zone +09:00")
        set_price(cluster, "10 * length")
        tab = Tab(driver, cluster, is_accessible)

        first, landing = a_flight_is_moved(cluster, tab)
        keys_alone_shorten_it(tab, landing)
        a_colleagues_change_stays(tab, landing)
        only_a_block_says_reserved(tab, first, landing)
        cancelled = the_fee_is_shown_and_paid(cluster, tab)
        a_held_slot_is_confirmed(cluster, tab)
        the_form_moves_nothing_by_itself(cluster, tab)
        a_wrong_clock_is_named(tab)
        setbacks_are_told(cluster, tab)
        files_are_saved(tab, cancelled)
        a_lost_loop_is_booked_again(cluster, tab)
        assert not tab.read("main img"), "texts stay texts"
        tab.check_console()
