"""tests/system/extras/web/test_web_country.py -- perch-web, its page and the observer on a
ledger with more ports than a genesis can name.
"""

# test: ci busy needs=web

import contextlib
import http.client
import json
import os
import re
import subprocess
import time

import pytest

from cluster import BIN, Cluster, until
from many_ports import OF_GENESIS, PORTS, register
from pyclient import now_ms
from signer import Signer
from web_client import Web, get

TOWNS = sorted(f"town{i}" for i in range(PORTS))
BOOKED = "town998", "town999", "town99", "haneda"


def reserve(cluster, port, start="+20m"):
    return cluster.wallet("alice", f"reserve --port {port} --pad A --from {start} --for 5m")


@contextlib.contextmanager
def served():
    with Cluster(nodes=1) as cluster:
        register(cluster)
        cluster.wallet("authority", f"set-party --party {cluster.public_key('alice')} --quota 5000")
        for port in "town997", "town999":
            cluster.wallet(
                "authority",
                f"set-rule --port {port} --name works --pad B --when 'tier < 6' --text Repairs",
            )
        rows = [reserve(cluster, port) for port in BOOKED]
        web = Web(cluster)
        get(web, "status", rows[-1])
        yield cluster, web


def ports_come_in_parts(web):
    def names(query):
        got = get(web, "ports?" + query)
        assert got["total"] == PORTS + OF_GENESIS
        return [port["name"] for port in got["ports"]], got["found"], got["more"]

    found, more = [], True
    while more:
        part, count, more = names(f"prefix=town&skip={len(found)}")
        assert 0 < len(part) <= 256 and count == PORTS, count
        found += part
    assert found == TOWNS, "each port comes once"

    assert names("prefix=town150&skip=3&limit=2") == (["town1502", "town1503"], 5, False), (
        "the end of a search"
    )
    for query in "prefix=a", "prefix=z", "prefix=town9990", "prefix=" + 99 * "t":
        assert names(query) == ([], 0, False), query
    assert names("prefix=town15&skip=99")[0] == [], "after the end"
    web.refuses(400, "GET", "/api/v1/ports?limit=257")


def lists_select_ports(web):
    def ports(path, field):
        return [item["port"] for item in get(web, path)[field]]

    for query, booked, ruled in (
        ("town998,town997,town99", ["town99", "town998"], ["town997"]),
        ("town999,town998,town999", ["town998", "town999"], ["town999"]),
        ("haneda", ["haneda"], []),
        (",".join(TOWNS[:64]), [], []),
    ):
        assert ports("reservations?port=" + query, "reservations") == booked, query
        assert ports("forbidden?port=" + query, "rules") == ruled, query
    for query in "haneda,nowhere", "haneda,", "haneda" + 99 * "a":
        web.refuses(404, "GET", "/api/v1/reservations?port=" + query)
    web.refuses(400, "GET", "/api/v1/reservations?port=" + ",".join(TOWNS[:65]))


def places_select_ports(web):
    """Town i lies at 35 + i / 10,000 degrees north, 135 east."""
    box = "box=134,35.01005,136,35.02005"
    near = get(web, "ports?limit=3&box=134,35.00997,136,35.02007")
    assert [port["name"] for port in near["ports"]] == ["town150", "town151", "town149"] and near[
        "found"
    ] == 101, near
    assert get(web, "ports?prefix=town11&" + box)["found"] == 10, "name and box"

    for query, count, most in (
        ("", PORTS + OF_GENESIS, 17 * 17),
        ("rows=8&" + box, 100, 9),
        ("rows=0&columns=0&" + box, 100, 1),
    ):
        cells = get(web, "map?" + query)["cells"]
        assert sum(cell["count"] for cell in cells) == count and len(cells) <= most, cells
    cells = get(web, "map?box=135,35.00005,135,35.00025")["cells"]
    assert [cell["name"] for cell in cells] == ["town1", "town2"], cells

    for wrong in "1,2,3", "1,2,3,4,", "1,4,3,2", "nan,2,3,4", "1,2,3,91", "":
        web.refuses(400, "GET", "/api/v1/map?box=" + wrong)
    web.refuses(400, "GET", "/api/v1/map?rows=65")


def changes_have_their_ports(cluster, web):
    """A reservation that moves away is a change of the port that it leaves."""

    def changes(query):
        got = get(web, f"changes?from={first}&{query}", row)
        assert got["complete"], got
        return [(change["port"], change["to"]) for change in got["changes"]]

    first = get(web, "status")["height"] + 1
    reserve(cluster, "town2", "+5h")
    cluster.wallet("alice", "reserve --port town1 --pad A --from +30m --for 5m --alternate town3/A")
    row = cluster.wallet("authority", "close-pad --port town1 --pad A --reason works")

    moved = [("town1", "confirmed"), ("town3", "confirmed")]
    assert changes("port=town1") == moved
    assert changes("port=town1,town2") == [("town2", "confirmed")] + moved, "order"
    assert changes("port=town1,town2&to=1") == moved[1:], "only the move"
    assert changes("port=town4") == [], "another port"
    web.refuses(400, "GET", "/api/v1/changes?from=1")


def flood(cluster, first, count):
    """Book a slot at each of some towns, in a few blocks that are too large
    for a brief stream. Return the height of the last one."""
    alice, start = Signer(cluster, "alice"), now_ms() + 20 * 60000
    for low in range(first, first + count, 64):
        _, reply = alice.link.ask(
            "submit",
            chain=0,
            wait=2,
            tx=alice.identity.tx(
                [
                    (
                        "op_reserve",
                        {"port": f"town{i}", "pad": "B", "start": start, "end": start + 60000},
                    )
                    for i in range(low, min(low + 64, first + count))
                ]
            )[2],
        )
    alice.close()
    return reply["height"]


def a_brief_stream_is_bounded(cluster, web):
    first = get(web, "status")["height"] + 1
    began = time.monotonic()
    link = http.client.HTTPConnection("127.0.0.1", web.port, timeout=60)
    link.request("GET", f"/api/v1/events?brief=1&from={first}")
    stream, last = link.getresponse(), flood(cluster, 0, 960)

    heights, txs, size, kind = [], 0, 0, None
    while heights[-1:] != [last]:
        line = stream.readline().decode()
        if line.startswith("event: "):
            kind = line.split()[1]
        elif line.startswith("data: ") and kind in ("block", "skipped"):
            data = json.loads(line[6:])
            if kind == "skipped":
                heights += range(data["height"] + 1 - len(data["blocks"]), data["height"] + 1)
            elif data["changes"] is None:
                continue
            else:
                heights.append(data["height"])
                size += len(line)
            txs += data["txs"]
    link.close()
    assert heights == list(range(first, last + 1)) and txs == 15, (heights, txs)
    assert size <= 50000 * (5 + time.monotonic() - began)

    newest = get(web, f"blocks?from={first}&newest=120000")["blocks"]
    assert [block["height"] for block in newest] == [last - 1, last], len(newest)


def the_observer_counts_a_new_operator(cluster):
    cluster.wallet(
        "authority", f"register operator --name newcomer --party {cluster.new_wallet('newcomer')}"
    )
    cluster.wallet("newcomer", "reserve --port town7 --from +3h")

    terminal, other = os.openpty()
    os.set_blocking(terminal, False)
    shown = bytearray()

    def has_total():
        with contextlib.suppress(BlockingIOError):
            shown.extend(os.read(terminal, 1 << 20))
        return b"  newcomer 1" in shown

    with subprocess.Popen(
        [BIN / "perch-observer", "--genesis", cluster.json["genesis"]],
        stdin=other,
        stdout=other,
        env={**os.environ, "TERM": "xterm"},
    ) as view:
        try:
            until(has_total, 60, "the terminal shows the operator's total")
        finally:
            view.kill()


def test_api():
    with served() as (cluster, web):
        ports_come_in_parts(web)
        lists_select_ports(web)
        places_select_ports(web)
        changes_have_their_ports(cluster, web)
        a_brief_stream_is_bounded(cluster, web)
        the_observer_counts_a_new_operator(cluster)


# ---- the page ----


def search(view, text):
    field = view.driver.find_element("css selector", "#find input")
    field.clear()
    field.send_keys(text)


def has_slots(view, *ports):
    def slots():
        return view.driver.execute_script(
            "return [...document.querySelectorAll('#pads .slot')]"
            ".map((slot) => slot.title.split(',')[0])"
        )

    until(lambda: slots() == list(ports), 30, f"slots at {ports}")


def search_shows_ports(cluster, view):
    view.sees("#search output", "Ports 1–32 of 1,507")
    has_slots(view, "haneda")
    view.click("#search button:last-child")
    view.sees("#search output", "Ports 33–64 of 1,507")
    assert len(view.read("#pads .pad")) == 64, "two pads of each port"
    has_slots(view)

    search(view, "nowhere")
    view.sees("#search output", "None of 1,507 ports")
    search(view, "town99")
    view.sees("#search output", "Ports 1–11 of 11")
    has_slots(view, "town99", "town998", "town999")
    until(
        lambda: view.read("#pads .forbidden") == ["works: Repairs"] * 2,
        30,
        "the rules of these ports",
    )
    until(lambda: len(view.read("#map .dot.shown")) == 11, 30, "all are on the map")

    reserve(cluster, "town5")
    reserve(cluster, "town990")
    has_slots(view, "town99", "town990", "town998", "town999")
    view.sees("#traffic", "town5 ")
    view.click("#language")
    view.sees("#search output", "ポート 11 件中 1–11 件")


def the_map_chooses_ports(view):
    """Keys, the wheel, the mouse and two fingers move the map."""
    from selenium.webdriver import ActionChains, Keys
    from selenium.webdriver.common.actions.wheel_input import ScrollOrigin

    driver = view.driver
    ground = driver.find_element("css selector", "#map .ground")

    def found():
        text = re.search(r"of ([\d,]+) on the map", view.read("#search output")[0])
        return int(text[1].replace(",", "")) if text else None

    def first():
        return int(view.read("#pads .name")[0].split()[0][4:])

    def touch(kind, *gaps):
        box = driver.execute_script("return arguments[0].getBoundingClientRect()", ground)
        driver.execute_cdp_cmd(
            "Input.dispatchTouchEvent",
            {
                "type": kind,
                "touchPoints": [
                    {
                        "id": i,
                        "x": box["x"] + box["width"] / 2 + gap,
                        "y": box["y"] + box["height"] / 2,
                    }
                    for i, gap in enumerate(gaps)
                ],
            },
        )

    search(view, "town750")
    view.sees("#search output", "Ports 1–1 of 1")
    until(lambda: view.read("#map .dot.shown") == ["town750"], 30, "the map has followed")
    ground.send_keys("++")
    until(lambda: found() and first() == 750, 30, "the map has the same middle")
    assert view.read("#state")[0].startswith("The only node works"), "the page stays live"

    ground.send_keys(Keys.ARROW_UP)
    until(lambda: first() > 750, 30, "a key moves north")
    # The first move only begins the drag. A release in the same frame would cancel the second.
    ActionChains(driver).click_and_hold(ground).move_by_offset(0, -9).move_by_offset(
        0, -160
    ).perform()
    until(lambda: first() < 750, 30, "the mouse moves south")
    ActionChains(driver).release().perform()
    assert not view.read("#sheet[open]"), "a drag is no click"

    count = found()
    ActionChains(driver).scroll_from_origin(ScrollOrigin.from_element(ground), 0, 300).perform()
    until(lambda: found() > 1.8 * count, 30, "the wheel shows more")
    touch("touchStart", -20, 20)
    touch("touchMove", -160, 160)
    until(lambda: found() < 0.6 * count, 30, "two fingers show less")
    touch("touchEnd")

    ground.send_keys("0")
    view.sees("#search output", "Ports 1–32 of 1,507")
    until(lambda: "1.5k" in view.read("#map .crowd"), 30, "all towns are counted")


def no_change_is_lost(cluster, view):
    """The page gets the changes of blocks that its stream skips."""
    search(view, "town95")
    view.sees("#search output", "Ports 1–11 of 11")
    flood(cluster, 0, 960)
    has_slots(view, *TOWNS[TOWNS.index("town95") :][:11])
    assert view.read("#sample:not([hidden])"), "the stream has skipped blocks"

    cluster.wallet("authority", "close-pad --port town951 --pad A --reason works")
    view.sees("#pads .name", "town951 A closed")
    view.sees("#pads .outage", "closed")


# The server has lost the changes of a block. Only a new load shows them.
CHANGES_LOST = """
const done = arguments[0], {fetch} = window, events = [];
window.fetch = (url, options) => !url.href.includes("changes?")
    ? fetch(url, options) : Response.json({complete: false, changes: []});
import("/common/view.js").then(({createView}) => {
    const view = createView((type) => {
        if (type === "view" && events.push(type) === 2) {
            window.fetch = fetch;
            done(true);
        }
    });
    view.look({prefix: "town998"});
    setInterval(() => view.take("block", {height: 1e9, changes: null}), 100);
});
"""

# Each answer has room for one reservation.
CROWDED = """
const done = arguments[0], {fetch} = window;
window.fetch = (url, options) =>
    fetch(url.href.replace("reservations?", "reservations?limit=1&"), options);
import("/common/view.js").then(({createView}) => createView((_, {reservations}) => {
    window.fetch = fetch;
    done(reservations.reservations.map((r) => r.port));
}).look({prefix: "town99", skip: 0}));
"""


def crowded_ports_have_the_next_hours(cluster, view):
    reserve(cluster, "town991", "+5h")
    view.sees("#traffic", "town991 ")
    assert view.driver.execute_async_script(CROWDED) == [
        "town99",
        "town990",
        "town998",
        "town999",
    ], "only the near ones"


@contextlib.contextmanager
def shown():
    from browser import Page, browser  # skips the test without Selenium

    with served() as (cluster, web), browser() as driver:
        yield cluster, Page(driver, f"http://127.0.0.1:{web.port}/")


@pytest.mark.separate("all guards=services/extras/web/page/monitor,services/extras/web/page/common")
def test_page():
    with shown() as (cluster, view):
        search_shows_ports(cluster, view)
        crowded_ports_have_the_next_hours(cluster, view)
        view.click("#language")
        the_map_chooses_ports(view)
        no_change_is_lost(cluster, view)
        assert view.driver.execute_async_script(CHANGES_LOST), "a new load"
        errors = [row for row in view.driver.get_log("browser") if row["level"] == "SEVERE"]
        assert errors == []


@pytest.mark.separate("all guards=services/extras/web/page/monitor,services/extras/web/page/common")
def test_accessibility():
    from browser import axe

    with axe() as is_accessible, shown() as (_, view):
        view.sees("#search output", "Ports 1–32")
        view.sees("#map .crowd", "1.5k")
        is_accessible(view)
