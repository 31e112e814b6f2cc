"""tests/system/extras/web/test_desk_booking.py -- books one flight in a browser."""

# test: ci needs=web

import json
import urllib.request

from browser import address, browser
from cluster import Cluster, until
from desk import Desk

# Open the booking view with a clock that is an hour ahead. Can its offer be signed?
RETURN_LATE = """
const {now} = Date;
history.replaceState(null, "", "#book");
Date.now = () => now() + 3600000;
dispatchEvent(new Event("hashchange"));
Date.now = now;
return document.querySelector("#offer .sign").ariaDisabled !== "true";
"""


def flights_of(cluster, operator):
    page = address(cluster).partition("#")[0]
    url = f"{page}api/v1/flights?operator={cluster.public_key(operator)}"
    with urllib.request.urlopen(url, timeout=60) as answer:
        return json.load(answer)["flights"]


def test_a_dispatcher_books_a_flight():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        desk = Desk(driver, cluster, "alice")
        desk.has("#offer .sign:not([aria-disabled=true])")
        desk.go("flights")
        assert not desk.run(RETURN_LATE), "an offer whose time has passed is replaced first"

        desk.press("#offer .sign")
        desk.sees("#booked", "Reserved")

        halves = until(lambda: flights_of(cluster, "alice"), 10, "the ledger has the flight")
        assert sorted((half["movement"], half["state"]) for half in halves) == [
            ("arrival", "confirmed"),
            ("departure", "confirmed"),
        ]
        desk.check_console()
