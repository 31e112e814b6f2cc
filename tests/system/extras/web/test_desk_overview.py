"""tests/system/extras/web/test_desk_overview.py -- both boards of the desk keep what matters in
reach: the dispatcher's flights, the owner's Stop buttons, and a warning about old data.

tests/unit/extras/web/board_view.mjs tests the decisions of the dispatcher's board.
"""

# test: ci busy seconds=60 needs=web
# test: guards=services/extras/web/page/desk,services/extras/web/page/common

import time

import pytest

from board import MINUTE, Board, fetch, make_islands
from browser import axe, browser
from cluster import Cluster, until
from signer import Signer
from web_client import submit

from selenium.webdriver import Keys

HOUR, DAY = 60 * MINUTE, 1440 * MINUTE
FIRST = (int(time.time()) // 86400 + 2) * DAY  # a later day, also if midnight passes
# The ids of the flights that a click would hit.
IN_REACH = """return [...document.querySelectorAll("[data-bar]")].filter((bar) => {
    const {x, y, width, height} = (bar.querySelector(".card") ?? bar).getBoundingClientRect();
    return width >= 24 && bar.contains(document.elementFromPoint(x + width / 2, y + height / 2));
}).map((bar) => bar.dataset.bar)"""
# The box of each Stop button, or null if something covers it.
STOPS = """return [...document.querySelectorAll("[data-task^=stop]")].map((button) => {
    const {x, y, width, height} = button.getBoundingClientRect();
    const middle = [x + width / 2, y + height / 2];
    const isOnTop = button.contains(document.elementFromPoint(...middle));
    return isOnTop ? [...middle, width, height] : null;
})"""
# Like Safari, the page has no scroll anchoring. `seen` collects the boxes of each frame.
WATCH = f"""document.documentElement.style.overflowAnchor = "none";
const seen = window.seen = new Set();
(function look() {{
    seen.add(JSON.stringify((() => {{ {STOPS} }})()));
    if (seen === window.seen) requestAnimationFrame(look);
}})()"""
ONLINE = """Object.defineProperty(navigator, "onLine", {value: %s, configurable: true});
dispatchEvent(new Event("online"))"""
# The routes that read the state answer as they do while the server catches up.
BEHIND = """const load = fetch;
window.isBehind = true;
window.fetch = async (url, options) =>
    window.isBehind && /v1.(days|reservations|flights|ports|controllers|parties)/.test(url.pathname)
        ? Response.json({error: "behind", text: "catching up"}, {status: 503})
        : load(url, options)"""


@pytest.fixture(scope="module")
def is_accessible():
    with axe() as check:
        yield check


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1, web=True) as running:
        make_islands(running)
        yield running


@pytest.fixture(scope="module")
def desk(cluster):
    with browser() as driver:
        yield Board(driver, cluster)


def book(cluster, aircraft, pad, starts, ports=("haneda", "kansai")):
    """Book flights of 3 minutes, back and forth."""
    signer = Signer(cluster, "alice")
    ops = [
        (
            "op_reserve",
            {
                "port": ports[(leg + half) % 2],
                "pad": pad,
                "aircraft": aircraft,
                "start": start + 3 * half * MINUTE,
                "end": start + (3 * half + 1) * MINUTE,
                "pair": leg + 1,
                "movement": half + 1,
            },
        )
        for leg, start in enumerate(starts)
        for half in (0, 1)
    ]
    submit(signer, ops)
    signer.close()


def stopped_pads(cluster):
    pads = fetch(cluster, "ports?prefix=kansai")["ports"][0]["pads"]
    return "".join(pad["name"] for pad in pads if pad["stops"])


def test_each_flight_is_in_reach(cluster, desk, is_accessible):
    def shows(count):
        until(lambda: len(desk.run(IN_REACH)) == count, 20, f"{count} flights are in reach")

    book(cluster, "JA1", "A", [FIRST + 6 * HOUR + i * 15 * MINUTE for i in range(3)])
    book(cluster, "JA2", "B", [FIRST + 9 * HOUR + i * 10 * MINUTE for i in range(12)])
    book(cluster, "JA3", "B", [FIRST + 21 * HOUR, FIRST + 3 * DAY + 12 * HOUR])
    book(cluster, "JA4", "A", [FIRST + 9 * DAY + 12 * HOUR], ("naha", "haneda"))
    rows = desk.rows()
    desk.look(1280, height=800)
    shows(16)
    assert desk.read("#off-screen button") == ["Later: 2"]
    desk.check_looks(is_accessible, "board-day")

    # A mark leads to a flight that the zoom has pushed out of the frame.
    for _ in range(3):
        desk.press("[title='Show fewer hours']")
    desk.sees("#off-screen [name=later]", "Later: 15")
    desk.press("#off-screen [name=later]")
    desk.has("[data-bar][title^='09:00']:focus")
    desk.sees("#off-screen [name=earlier]", "Earlier: 3")

    desk.press("[name=week]")
    shows(17)
    desk.press("[data-bar][title^='12:00']")
    desk.sees("#side", "JA3")
    desk.check_looks(is_accessible, "board-week")
    desk.press("[name=one-day]")
    shows(1)
    desk.press("#off-screen [name=later]")
    desk.has("[aria-label=JA4] [data-bar]:focus")

    # An id leads to its day, and to its card.
    desk.enter("[name=search]", rows[3]["reservation"].upper())
    desk.has(f'[data-flight="{rows[2]["reservation"]}"]')
    assert desk.run(IN_REACH) == [rows[2]["reservation"]]
    desk.enter("[name=search]", "nowhere")
    desk.sees("#board .empty", "No flight matches")
    desk.look(390, height=664)
    desk.enter("[name=search]", "NAHA")
    shows(1)
    desk.tab_to("[name=search]", Keys.ENTER)
    desk.sees("#side.raised", "JA4")
    desk.press("[name=lower]")
    desk.enter("[name=search]", "ja2")
    desk.sees("#off-screen [name=later]", "Later")
    desk.enter("[name=search]", "")
    desk.look()


def test_the_board_says_that_its_status_is_unknown(cluster, desk, is_accessible):
    book(cluster, "JA5", "A", [FIRST + 12 * DAY])
    desk.go("flights?flight=" + desk.rows()[-2]["reservation"])
    desk.run(BEHIND + "; document.dispatchEvent(new Event('visibilitychange'))")
    desk.sees(".status-unknown", "Status unknown.")
    desk.sees("[data-bar]", "status unknown")
    desk.sees("#side", "last known")
    desk.check_looks(is_accessible, "board-unknown")
    desk.run("window.isBehind = false")
    desk.sees("[data-bar]", "planned")
    assert not desk.read(".status-unknown")


@pytest.mark.parametrize(("language", "scroll"), [("en", 0), ("ja", 150)])
def test_stop_buttons_never_move(cluster, desk, language, scroll):
    def tap(box):
        for kind in "mousePressed", "mouseReleased":
            event = {"type": kind, "x": box[0], "y": box[1], "button": "left", "clickCount": 1}
            desk.driver.execute_cdp_cmd("Input.dispatchMouseEvent", event)

    desk.become("kansai")
    desk.look(390, language=language, height=664)
    desk.has("[data-pad=C]")
    desk.run("scrollTo(0, arguments[0])", scroll)
    _, first, second, _ = boxes = desk.run(STOPS)
    desk.run(WATCH)

    # The second tap comes when a release is on the page, and could be used.
    tap(first)
    desk.has("[data-task=release][aria-disabled=false]")
    tap(first)
    tap(second)
    until(lambda: stopped_pads(cluster) == "AB", 20, "both pads are stopped")
    for pad in "AB":
        desk.press(f"[data-pad={pad}] [data-task=release]")
    until(lambda: not desk.read(".stopped"), 20, "both pads are released")

    slot = "--port kansai --pad C --from +1m --for 5m --aircraft JA9" + language
    landing = cluster.wallet("bob", "reserve " + slot)["receipts"][0]["reservation"]
    cluster.wallet("bob", "emergency", landing)
    desk.has("#urgent [data-distress]")
    desk.run(ONLINE % "false")
    desk.has("#link .message")
    desk.run(ONLINE % "true")
    cluster.wallet("bob", "end-flight", landing)
    desk.has("#urgent:empty")
    assert desk.run("return [...seen].map((text) => JSON.parse(text))") == [boxes]
    desk.look()


def test_a_stop_needs_no_status(cluster, desk, is_accessible):
    desk.become("kansai")
    cluster.wallet("kansai", "close-pad --port kansai --pad A --reason ice --until +1h")
    desk.sees("[data-pad=A] .pad .badge", "closed")
    desk.run(BEHIND)
    cluster.wallet("kansai", "open-pad --port kansai --pad A")
    desk.sees(".status-unknown", "Status unknown.")
    assert desk.read(".pad .badge") == ["status unknown"] * 3
    desk.sees("[data-closure]", "last known")
    desk.check_looks(is_accessible, "port-unknown")

    # The page has never had the state, and still has its buttons.
    desk.driver.execute_cdp_cmd(
        "Page.addScriptToEvaluateOnNewDocument", {"source": f"{{{BEHIND}}}"}
    )
    desk.reload()
    desk.sees(".status-unknown", "Status unknown.")
    desk.press("[data-task=stop][value=B]")
    desk.sees(".stopping", "The stop is confirmed.")
    until(lambda: stopped_pads(cluster) == "B", 20, "the ledger has the stop")

    desk.run("window.isBehind = false")
    desk.sees("[data-pad=B] .pad .badge", "stopped")
    assert not desk.read(".status-unknown, .stopping, [data-closure]")
    desk.check_console()
