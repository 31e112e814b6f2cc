#!/usr/bin/python3
"""run/docs/pictures/dispatcher.py -- follows run/docs/tutorials/dispatcher.md in the
demo, and writes dispatcher-*.png. The flight takes six minutes.

    dispatcher.py [ja]    ja: in Japanese, as dispatcher-*.ja.png
"""

import sys
import time

from studio import ROOT, demo, resize, save, screenshot, side_by_side

sys.path[:0] = [str(ROOT / "tests/support"), str(ROOT / "tests/support/extras")]
sys.path.insert(0, str(ROOT / "shared/po"))
import catalog  # noqa: E402
from browser import browser  # noqa: E402
from cluster import until  # noqa: E402
from desk import Desk  # noqa: E402

SCREEN, PHONE = (1240, 850), (390, 720)
JAPAN_S = 9 * 3600
MOVEMENT_S = 300
READY = ".sign:not([aria-disabled=true])"
IS_JAPANESE = sys.argv[1:] == ["ja"]
PNG = ".ja.png" if IS_JAPANESE else ".png"
JAPANESE = {
    entry.msgid: entry.msgstr
    for entry in catalog.read(ROOT / "shared/po/ja.po")
    if entry.page_files
}


def say(text, value=""):
    return (JAPANESE[text] if IS_JAPANESE else text).replace("{0}", value)


def press(desk, selector, label):
    """Press a button that must have the label which the tutorial quotes."""
    desk.sees(selector, say(label), MOVEMENT_S)
    desk.press(selector)


def await_heading(desk, text):
    """Compare the whole heading: in Japanese, other sentences contain it."""
    until(lambda: say(text) in desk.read("#verdict *"), MOVEMENT_S, text)


def set_take_off(desk, seconds_ahead, clock="%H:%M"):
    desk.has("#offer " + READY)
    then = time.gmtime(time.time() + JAPAN_S + seconds_ahead)
    desk.enter("#date", time.strftime("%F", then))
    desk.enter("#time", time.strftime(clock, then))


def ask_for_tomorrow(desk):
    resize(desk.driver, *SCREEN)
    set_take_off(desk, 86400, "10:00")
    desk.enter("#day-0 select", "A")
    desk.has("#offer " + READY)
    desk.has("#day-1 > :nth-child(2)")


def book(alice):
    ask_for_tomorrow(alice)
    alice.sees("#offer .total", "545")
    save("dispatcher-book" + PNG, screenshot(alice.driver))
    press(alice, "#offer .sign", "Sign and book")
    alice.sees("#booked", say("Reserved"))


def meet_a_refusal(bob):
    ask_for_tomorrow(bob)
    bob.has("#obstacle[data-code=slot_taken]")
    save("dispatcher-refusal" + PNG, screenshot(bob.driver))
    press(bob, "#offer .sign", "Sign and book this next free time")
    bob.sees("#booked", say("Reserved"))


def delay(alice):
    alice.go("flights")
    for _ in range(2):
        alice.press(f'#view-flights [title="{say("Show fewer hours")}"]')
    alice.press("[aria-label=PARCEL3] .item.shifts ~ .item.shifts")
    press(alice, ".flight [name=move]", "Move")
    alice.enter("[name=minutes]", "15")
    alice.has("#side " + READY)
    alice.sees("#side .total", say("{0} more", "75 JPY"))
    save("dispatcher-delay" + PNG, screenshot(alice.driver))
    press(alice, "#side .sign", "Sign and move")
    alice.sees("body", say("{0}: done."))


def take_off(alice):
    """Yield the phone's screens."""
    alice.go("book")
    press(alice, "#again", "Book another")
    set_take_off(alice, 140)
    press(alice, "#offer .sign", "Sign and book")
    press(alice, "#booked .primary", "Get the clearance")
    resize(alice.driver, *PHONE)
    alice.sees("#verdict", say("The port will not start the aircraft."))
    yield screenshot(alice.driver)

    press(alice, "#request .sign", "Ask to take off")
    alice.sees("#verdict", "要求しました" if IS_JAPANESE else "You have asked")
    yield screenshot(alice.driver)
    await_heading(alice, "Cleared to take off")
    yield screenshot(alice.driver)


def land(alice):
    """Yield the phone's screens."""
    alice.sees("#request " + READY, say("Ask to land early"), MOVEMENT_S)
    yield screenshot(alice.driver)
    alice.press("#request .sign")
    await_heading(alice, "Cleared to land")
    yield screenshot(alice.driver)
    alice.sees("#verdict", "着陸しました" if IS_JAPANESE else "has landed", 70)
    yield screenshot(alice.driver)


def main():
    with demo("--faults", "goaround=0") as address, browser() as driver:
        alice = Desk(driver, None, "alice", at=address)
        if IS_JAPANESE:
            alice.press("#language")
        book(alice)
        meet_a_refusal(Desk(driver, None, "bob", new_tab=True, at=address))
        driver.close()
        delay(alice.front())

        departure, arrival = list(take_off(alice)), list(land(alice))
        save("dispatcher-take-off" + PNG, side_by_side(driver, departure))
        save("dispatcher-landing" + PNG, side_by_side(driver, arrival))


if __name__ == "__main__":
    main()
