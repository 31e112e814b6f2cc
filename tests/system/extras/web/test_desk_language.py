"""tests/system/extras/web/test_desk_language.py -- after a change of the language, no view of the
desk or the monitor keeps a text of the other language.
"""

# test: ci busy needs=web guards=services/extras/web/page,shared/contract/causes.def

import re

from board import SIGN
from browser import address, browser
from cluster import Cluster, until
from desk import Desk

TEXTS = """
const texts = [document.title];
for (const element of document.body.querySelectorAll("*")) {
    if (element.closest("[hidden], noscript, code, #language, dialog:not([open])")) continue;
    texts.push(...["title", "aria-label", "placeholder"].map((name) => element.getAttribute(name)),
        ...[...element.childNodes].map((node) => node.nodeValue));
}
return texts.filter(Boolean);
"""
# Names, commands, and the columns of a schedule's file are the same in both languages.
SAME = re.compile(
    r"Perch|OpenStreetMap( contributors)?|iCalendar|alice|bob|haneda|kansai|naha|the_\w+|raft|demo"
    r"|aircraft, date, from, departure, to, arrival|\b[0-9a-f]{4,}\b"
    r"|(perch-wallet|--topology) [ -~]+"
)
FOREIGN = {"ja": re.compile(r"[A-Za-z][a-z]{2}"), "en": re.compile("[\u3040-\u9fff]")}


def nothing_stays_behind(desk):
    """Change to the other language."""
    language = "en" if desk.run("return document.documentElement.lang") == "ja" else "ja"
    desk.click("#language")

    def left():
        return {text for text in desk.run(TEXTS) if FOREIGN[language].search(SAME.sub("", text))}

    try:
        until(lambda: not left(), 10, "the page is translated")
    except AssertionError as error:
        raise AssertionError(f"not in {language}: {left()}") from error


def the_entry_page(desk):
    desk.has("#view-keys > .details")
    desk.press(".fold summary")
    desk.press("#join .way-in")
    desk.has("#join [role=alert]")
    nothing_stays_behind(desk)
    nothing_stays_behind(desk)


def the_booking_view(cluster, desk):
    """Return the id of a new flight."""
    cluster.wallet("bob", "register-aircraft JA77")
    desk.become("alice")
    desk.has("#offer .sign")
    desk.enter("#aircraft", "JA77")
    desk.sees("#obstacle", "is using aircraft JA77")
    nothing_stays_behind(desk)
    desk.sees("#obstacle", "機体 JA77 は別の運航者")

    desk.enter("#aircraft", "?")
    desk.has("#when [role=alert]")
    nothing_stays_behind(desk)
    desk.enter("#aircraft", "JA78")
    desk.press("#offer .sign")
    desk.has("#booked")
    nothing_stays_behind(desk)
    return desk.run("return document.querySelector('#booked .primary + a').hash").split("=")[1]


def the_board(desk, flight):
    desk.choose(flight)
    desk.press(".flight [name=cancel]")
    desk.has(SIGN)
    nothing_stays_behind(desk)


def the_pilots_view(desk, flight):
    desk.go("pilot?reservation=" + flight)
    desk.has("#request .sign")
    nothing_stays_behind(desk)


def a_notice_and_the_other_views(cluster, desk):
    desk.go("devices")
    cluster.wallet("kansai", "close-pad --port kansai --all-pads --reason 1234")
    desk.has("#setback .message")
    nothing_stays_behind(desk)
    for view, ready in ("statement", ".statement"), ("flights", "#lost"), ("keys", "[data-key]"):
        desk.go(view)
        desk.has(ready)
        nothing_stays_behind(desk)


def the_owners_view(desk):
    desk.become("kansai")
    for view, ready in ("port", "[data-pad]"), ("port?tab=policy", "#port-settings"):
        desk.go(view)
        desk.has(ready)
        nothing_stays_behind(desk)


def the_monitor(cluster, driver):
    page = Desk(driver, cluster, at=address(cluster))
    page.has("#traffic li")
    nothing_stays_behind(page)
    nothing_stays_behind(page)


def test_no_text_stays_in_the_other_language():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        desk = Desk(driver, cluster)
        the_entry_page(desk)
        flight = the_booking_view(cluster, desk)
        the_board(desk, flight)
        the_pilots_view(desk, flight)
        a_notice_and_the_other_views(cluster, desk)
        the_owners_view(desk)
        desk.check_console()
        the_monitor(cluster, driver)
