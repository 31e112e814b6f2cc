#!/usr/bin/python3
"""run/docs/pictures/booking.py -- writes .github/desk.png: alice delays an aircraft on
the demo's board, and her pilot gets a clearance on a phone. It needs
run/setup.sh browser, and some minutes until aircraft are in the air.
"""

import sys

from studio import ROOT, demo, resize, save, screenshot, side_by_side

sys.path[:0] = [str(ROOT / "tests/support"), str(ROOT / "tests/support/extras")]
from browser import browser  # noqa: E402
from desk import Desk  # noqa: E402

WIDTH, HEIGHT, PHONE = 1320, 800, 390


def photograph(driver, address):
    desk = Desk(driver, None, "alice", at=address)
    resize(driver, WIDTH, HEIGHT)
    desk.go("flights")
    desk.has("[aria-label=PARCEL1] .item.done", 600)
    for _ in range(2):
        desk.press('#view-flights [title="Show fewer hours"]')
    desk.press("[aria-label=PARCEL3] .item.shifts")
    desk.press(".flight [name=move]")
    desk.enter("[name=minutes]", "15")
    desk.has("#side .sign:not([aria-disabled=true])")
    board = screenshot(driver)

    desk.go("book")
    desk.press("#offer .sign")
    desk.press("#booked .primary")
    desk.press("#request .sign")
    resize(driver, PHONE, HEIGHT)
    desk.has(".qr", 120)
    clearance = screenshot(driver)

    save(ROOT / ".github/desk.png", side_by_side(driver, [board, clearance]))


def main():
    with demo() as address, browser() as driver:
        photograph(driver, address)


if __name__ == "__main__":
    main()
