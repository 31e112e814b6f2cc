"""tests/system/extras/web/test_desk_legs.py -- the desk's buttons for an aircraft's stops.

The scenes of tests/unit/plan test the planner's decisions.
"""

# test: ci busy needs=web

from datetime import date, timedelta

from browser import browser
from cluster import Cluster, until
from desk import Desk
from legs import CAP, DAY, at, book, expect_stop, set_kansai


def shows(desk, selector, *texts):
    until(
        lambda: all(text in " ".join(desk.read(selector)) for text in texts),
        20,
        f"{selector} has {texts}",
    )


def wish(desk, aircraft, origin, goal, clock):
    desk.go("book")
    if desk.read("#again"):
        desk.press("#again")
    for port in origin, goal:
        desk.press(f"button[data-port={port}]")
    for field, value in (
        ("#aircraft", aircraft),
        ("#book_travel", "15"),
        ("#book_length", "5"),
        ("#date", DAY),
        ("#time", clock),
    ):
        desk.enter(field, value)


def sign(desk, *texts):
    shows(desk, "#offer", *texts)
    desk.press("#offer .sign")
    desk.has("#booked h3.firm")


def change(desk, index, action):
    desk.go("flights")
    ids = (
        "return [...document.querySelectorAll('.item:not(.dropped)')].map((b) => ({...b.dataset}))"
    )
    until(lambda: len(desk.run(ids)) > index, 20, "the flight is listed")
    desk.choose(sorted(desk.run(ids), key=lambda bar: bar["time"])[index]["bar"])
    desk.press(f".flight [name={action}]")


def sign_change(desk, *texts):
    shows(desk, ".change", *texts)
    desk.press(".change .sign")
    until(lambda: not desk.read(".change, #job"), 20, "the change is granted")


def no_offer_has_two_flights_at_once(desk):
    wish(desk, "JA1", "naha", "haneda", "10:07")
    shows(desk, "#obstacle", "has another leg at that time")
    assert not desk.read("#offer .sign"), desk.read("#offer")


def the_hold_follows_its_leg(cluster, desk):
    wish(desk, "JA1", "kansai", "naha", "11:00")
    sign(desk, "Turnaround at kansai, pad B", "390", "440")
    expect_stop(cluster, "JA1", "B 10:15-10:59", "B 11:00-11:05")

    change(desk, 0, "move")
    desk.sees(".flight[data-state=confirmed] .details", "The server reports a price of")
    assert desk.read(".flight .price") == ["free", "price: see Details"], "only proved prices"
    desk.enter(".change [name=time]", "10:05")
    shows(desk, ".change [name=pad1]", "A")
    desk.enter(".change [name=pad1]", "A")
    sign_change(desk, "50 JPY less")
    expect_stop(cluster, "JA1", "A 10:20-10:59", "A 11:00-11:05")

    change(desk, 1, "cancel")
    sign_change(desk, "390 JPY less")
    expect_stop(cluster, "JA1", "A 10:20-10:25")


def a_taken_stop_gets_another_pad(cluster, desk):
    desk.awaits(cluster.wallet("bob", f"reserve --port kansai --pad A --from {at('10:40')}", *CAP))
    wish(desk, "JA1", "kansai", "naha", "11:00")
    shows(desk, "#obstacle", "bob has", "cannot be held")
    desk.press("#offer .move-stop")
    sign(desk, "Take off at kansai, pad B")
    expect_stop(cluster, "JA1", "B 10:20-10:59", "B 11:00-11:05")


def another_place_needs_the_word(desk):
    wish(desk, "JA1", "kansai", "haneda", "14:00")
    shows(desk, "#obstacle", "The aircraft lands at naha")
    until(lambda: not desk.read("#offer .sign"), 20, "there is no offer")
    desk.press("#when [name=carried]")
    desk.enter("#when [name=alternate]", "nah")
    sign(desk, "14:00", "Alternate: naha, pad A")
    desk.press("#booked [href^='#flights']")
    desk.sees(".flight .alternate", "naha, pad A")


def an_unused_hold_is_shown(cluster, desk):
    _, landing = book(cluster, "JA2", "haneda/A 06:00 kansai/B 06:15")
    book(cluster, "JA2", "kansai/B 07:00 naha 07:15")
    cluster.wallet("alice", f"amend {landing} --for 44m", *CAP)
    desk.press('[data-time="06:00"]')
    shows(desk, ".flight", "06:59")
    assert not desk.read("[data-risk=idle-hold]")

    cluster.wallet(
        "naha", f"close-pad --port naha --pad A --from {at('07:00')} --until {at('08:00')}"
    )
    desk.has("[data-risk=idle-hold]")
    change(desk, 0, "shorten")
    desk.enter(".change [name=minutes1]", "20")
    sign_change(desk, "06:35")
    until(lambda: not desk.read("[data-risk=idle-hold]"), 20, "the warning has gone")


def the_axis_passes_both_midnights(cluster, desk):
    """Whichever of the two days is chosen, the board shows all that its axis covers."""
    following = str(date.fromisoformat(DAY) + timedelta(days=1))
    ids = []
    for pad, day, hour, minute in ("A", DAY, "23", 40), ("B", following, "00", 2):
        start, end = (at(f"{hour}:{minute + more:02}").replace(DAY, day) for more in (0, 10))
        route = f"--port haneda --pad {pad} --to-port kansai --to-pad {pad} --aircraft JA9{pad}"
        made = cluster.wallet(
            "alice", f"pair {route} --from {start} --arrive {end} --max-price 900"
        )
        ids.append(made["receipts"][0]["reservation"])

    for day, other in (following, ids[0]), (DAY, ids[1]):
        desk.enter("[name=day]", day)
        for width in 390, 1280:
            desk.look(width)
            desk.has(f'[data-bar="{other}"]')
            assert len(desk.read(".time-line .date")) == 1


def test_desk_legs():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        set_kansai(cluster)
        book(cluster, "JA1", "haneda/A 10:00 kansai/B 10:15")
        desk = Desk(driver, cluster, "alice")
        desk.has("#offer .sign")
        no_offer_has_two_flights_at_once(desk)
        the_hold_follows_its_leg(cluster, desk)
        a_taken_stop_gets_another_pad(cluster, desk)
        another_place_needs_the_word(desk)
        an_unused_hold_is_shown(cluster, desk)
        the_axis_passes_both_midnights(cluster, desk)
        desk.check_console()
