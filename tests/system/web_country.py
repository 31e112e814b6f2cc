#!/usr/bin/env python3
"""tests/system/web_country.py -- perch-web and its page on a ledger with
more ports than a genesis can name.
"""
import contextlib
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main, until  # noqa: E402
from country import OF_GENESIS, PORTS, register  # noqa: E402
from web import Web  # noqa: E402
from web_policy import get  # noqa: E402

TOWNS = sorted("town%d" % i for i in range(PORTS))
BOOKED = "town998", "town999", "town99", "haneda"


def reserve(c, port, start="+20m"):
    return c.wallet("alice", "reserve", "--port", port, "--pad", "A", "--from",
                    start, "--for", "5m")


@contextlib.contextmanager
def served():
    with Cluster(nodes=1) as c:
        register(c)
        for port in "town997", "town999":
            c.wallet("authority", "set-rule", "--port", port, "--name", "works",
                     "--pad", "B", "--when", "tier < 6", "--text", "Repairs")
        rows = [reserve(c, port) for port in BOOKED]
        web = Web(c)
        get(web, "status", rows[-1])
        yield c, web


def ports_come_in_parts(web):
    def names(query):
        got = get(web, "ports?" + query)
        expect(got["total"] == PORTS + OF_GENESIS, got["total"])
        return [port["name"] for port in got["ports"]], got["found"], got["more"]

    found, more = [], True
    while more:
        part, count, more = names("prefix=town&skip=%d" % len(found))
        expect(0 < len(part) <= 256 and count == PORTS, count)
        found += part
    expect(found == TOWNS, "each port comes once")

    expect(names("prefix=town150&skip=3&limit=2") ==
           (["town1502", "town1503"], 5, False), "the end of a search")
    for query in "prefix=a", "prefix=z", "prefix=town9990", "prefix=" + 99 * "t":
        expect(names(query) == ([], 0, False), query)
    expect(names("prefix=town15&skip=99")[0] == [], "after the end")
    web.refuses(400, "GET", "/api/v1/ports?limit=257")


def ranges_select_ports(web):
    def ports(path, field):
        return [item["port"] for item in get(web, path)[field]]

    for query, booked, ruled in (
            ("first=town99&last=town998", ["town99", "town998"], ["town997"]),
            ("first=town998", ["town998", "town999"], ["town999"]),
            ("last=town0", ["haneda"], []),
            ("first=town999&last=town99", [], [])):
        expect(ports("reservations?" + query, "reservations") == booked, query)
        expect(ports("forbidden?" + query, "rules") == ruled, query)
    web.refuses(404, "GET", "/api/v1/reservations?last=nowhere")


def api():
    with served() as (_, web):
        ports_come_in_parts(web)
        ranges_select_ports(web)


# ---- the page ----

def search(view, text):
    field = view.driver.find_element("css selector", "#search input")
    field.clear()
    field.send_keys(text)


def has_slots(view, *ports):
    def slots():
        return view.driver.execute_script(
            "return [...document.querySelectorAll('#pads .slot')]"
            ".map((slot) => slot.title.split(',')[0])")
    until(lambda: slots() == list(ports), 30, "slots at %s" % (ports,))


def search_shows_ports(c, view):
    view.sees("#search output", "Ports 1–32 of 1,507")
    has_slots(view, "haneda")
    view.click("#search button:last-child")
    view.sees("#search output", "Ports 33–64 of 1,507")
    expect(len(view.read("#pads .pad")) == 64, "two pads of each port")
    has_slots(view)

    search(view, "nowhere")
    view.sees("#search output", "None of 1,507 ports")
    search(view, "town99")
    view.sees("#search output", "Ports 1–11 of 11")
    has_slots(view, "town99", "town998", "town999")
    until(lambda: view.read("#pads .forbidden") == ["works: Repairs"] * 2, 30,
          "the rules of these ports")
    expect(len(view.read("#map .dot, #map .name")) == 11, "all are on the map")

    reserve(c, "town5")
    reserve(c, "town990")
    has_slots(view, "town99", "town990", "town998", "town999")
    view.sees("#traffic", "town5 ")
    view.click("#language")
    view.sees("#search output", "ポート 11 件中 1–11 件")


# The answers are older than one block that comes while they are loaded. It
# books a slot at a port that is shown, and one at another port.
LATE_BLOCK = """
const done = arguments[0];
Promise.all([import("/view.js"), import("/model.js")]).then(([views, model]) => {
    const state = model.emptyState();
    const view = views.createView((data) => {
        model.apply(state, {type: "view", data});
        done([...state.reservations.values()].map((r) => r.port));
    });
    view.look({prefix: "town998", skip: 0});
    view.take("block", {height: 1e9, changes: ["town998", "town5"].map(
        (port) => ({reservation: port, port, to: "held", start: 1}))});
});
"""

# Only a new load shows what a block has left out.
CHANGES_LEFT_OUT = """
const done = arguments[0];
import("/view.js").then(({createView}) => {
    const view = createView((data) => done(data.ports.ports.length));
    view.take("block", {height: 1, changes: [], changes_left_out: 1});
    setInterval(() => view.take("status", {}), 100);
});
"""


# Each answer has room for one reservation.
CROWDED = """
const done = arguments[0], {fetch} = window;
window.fetch = (path, options) =>
    fetch(path.replace("reservations?", "reservations?limit=1&"), options);
import("/view.js").then(({createView}) => createView(({reservations}) => {
    window.fetch = fetch;
    done(reservations.reservations.map((r) => r.port));
}).look({prefix: "town99", skip: 0}));
"""


def crowded_ports_have_the_next_hours(c, view):
    reserve(c, "town991", "+5h")
    view.sees("#traffic", "town991 ")
    expect(view.driver.execute_async_script(CROWDED) ==
           ["town99", "town990", "town998", "town999"], "only the near ones")


def no_change_is_lost(view):
    execute = view.driver.execute_async_script
    expect(execute(LATE_BLOCK) == ["town998"] * 2, "a block during a load")
    expect(execute(CHANGES_LEFT_OUT) == 32, "the view is loaded again")


@contextlib.contextmanager
def shown():
    from browser import Page, browser  # skips the test without Selenium
    with served() as (c, web), browser() as driver:
        yield c, Page(driver, "http://127.0.0.1:%d/" % web.port)


def page():
    with shown() as (c, view):
        search_shows_ports(c, view)
        crowded_ports_have_the_next_hours(c, view)
        no_change_is_lost(view)
        errors = [row for row in view.driver.get_log("browser")
                  if row["level"] == "SEVERE"]
        expect(errors == [], errors)


def accessibility():
    from browser import axe
    with axe() as is_accessible, shown() as (_, view):
        view.sees("#search output", "Ports 1–32")
        is_accessible(view)


if __name__ == "__main__":
    main(api, apart=[page, accessibility])
