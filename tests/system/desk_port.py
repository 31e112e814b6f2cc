#!/usr/bin/env python3
"""tests/system/desk_port.py -- the port owner's view of the desk, in a browser:
what its previews show is what the ledger then does.
"""
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from browser import axe, browser  # noqa: E402
from cluster import Cluster, expect, main, until  # noqa: E402
from desk import Desk  # noqa: E402
from pyclient import unpack  # noqa: E402
from selenium.webdriver import ActionChains, Keys  # noqa: E402
from signer import CODES, Signer  # noqa: E402
from web import RAW, Web  # noqa: E402

MINUTE, HOUR, DAY = 60000, 3600000, 86400000
# The port's clock is near noon now, so no day ends during the test. It goes
# back at 02:00 of the third day, and forward at 01:00 of the fifth.
NOW = int(time.time()) * 1000
OFFSET = (12 - NOW % DAY // HOUR) * HOUR
TODAY = NOW - (NOW + OFFSET) % DAY
BACK, FORWARD = TODAY + 2 * DAY + 2 * HOUR, TODAY + 4 * DAY + 2 * HOUR
MARKUP = "<img src=x onerror=alert(1)>"
# Rows of [its hours, the new text of each day].
WEEK = """return [...document.querySelectorAll(".hours tbody tr")].map((row) =>
    [...row.cells].map((cell) => [...(cell.querySelector("ins") ?? cell)
        .childNodes].filter((node) => node.className !== "unseen")
        .map((node) => node.textContent).join("").trim()))"""


def reserve(c, who, port, starts, **more):
    """Reserve 5 minutes of pad A at each start. Return the receipts."""
    signer, receipts = Signer(c, who), []
    for first in range(0, len(starts), 64):
        tx = signer.identity.tx([("op_reserve", {
            "port": port, "pad": "A", "start": start, "end": start + 5 * MINUTE,
            "aircraft": "", "movement": 2, "price_max": 10 ** 12, **more})
            for start in starts[first:first + 64]], mode=1)[2]
        _, reply = signer.link.ask("submit", chain=0, wait=2, tx=tx)
        receipts += unpack("receipt", reply["receipt"])["ops"]
    signer.close()
    return receipts


def live(web, port):
    return web.ask("GET", "/api/v1/reservations?port=" + port)[1]["reservations"]


def draft(desk, kind, action="new"):
    desk.press('[data-kind=%s] [data-draft=%s]' % (kind, action))


def sign(desk, words):
    desk.sees(".sentences", words)
    desk.press("button.sign")


def shown_at(week, start):
    """Return the text of the table for a time."""
    shown = start - TODAY - (HOUR if BACK <= start < FORWARD else 0)
    hour = "%02d:00" % (shown % DAY // HOUR)
    return next(cells[shown // DAY] for name, *cells in week
                if (name == hour + " again" if BACK <= start < BACK + HOUR else
                    "again" not in name and name[:5] <= hour < name[6:]))


def preview_is_what_the_ledger_does(c, web, desk, is_accessible):
    owner = Signer(c, "haneda")
    offset = 720 + OFFSET // MINUTE
    expect(owner.do("op_set_local_time", port="haneda", offset=offset, changes=[
        {"at": BACK, "offset": offset - 60}, {"at": FORWARD, "offset": offset}
    ])[0] == "granted", "the clock is set")
    owner.close()
    reserve(c, "bob", "haneda", [TODAY + DAY + hour * HOUR + 10 * MINUTE
                                 for hour in (10, 19)], pad="B")
    c.wallet("haneda", "set-price", "--port", "haneda", "--name", "night",
             "--currency", "JPY", "--price", "500 * (start < 06:00)")
    desk.become("haneda")
    desk.press("[data-choice=policy]")
    desk.has("[data-clause=night]")

    draft(desk, "price")
    desk.enter("[name=base]", "300")
    desk.enter("[name=rate]", "20")
    desk.enter("[name=minutes]", "15")
    sign(desk, "Each 15 min of a slot, or part of it, costs 20 JPY")
    desk.sees("#port-set", "The price is set")

    draft(desk, "hours")
    desk.enter(".period [name=from]", "9:30")
    desk.press("#port-add-period")
    desk.press(".period:last-of-type [value=Sa]")
    desk.press(".period:last-of-type [value=Su]")
    desk.enter(".period:last-of-type [name=from]", "19:00")
    desk.enter(".period:last-of-type [name=until]", "19:10")
    desk.sees(".affected", "bob")
    desk.enter(".period:last-of-type [name=from]", "22")
    desk.enter(".period:last-of-type [name=until]", "2")
    desk.enter("#port-week [name=length]", str(5 * MINUTE))
    desk.sees(".sentences", "22:00 to 02:00 of the next day")
    desk.sees("[data-effect=outside]", "19:10–19:15")
    desk.check_looks(is_accessible, "port-hours")
    desk.has(".sentences")
    week = desk.run(WEEK)
    sign(desk, "Mo-Fr 09:30-17:00,22:00-02:00, Sa-Su 22:00-02:00")
    desk.sees("#port-set", "The hours are set")

    starts = [hour + minute * MINUTE for minute in (0, 55)
              for hour in range(TODAY + DAY, TODAY + 7 * DAY, HOUR)]
    for start, receipt in zip(starts, reserve(c, "alice", "haneda", starts)):
        text, code = shown_at(week, start), CODES[receipt["code"]]
        if text == "closed" or text.startswith("09:30–") and start % HOUR == 0:
            expect(code == "port_rule", (start - TODAY, text, code))
        else:
            expect(code == "granted" and int(text.split()[-1]) == unpack(
                "detail_priced", receipt["details"])["price"], (start, text))


def wallet_and_desk_share_hours(c, web, desk, is_accessible):
    c.wallet("haneda", "set-hours", "--port", "haneda", "--text", MARKUP,
             "--open", "mon-fri 8:30-12:00 13:00-18:00; wed 8:30-12:00")
    desk.sees("[data-clause=hours]", "Open Wed: 08:30 to 12:00.")
    draft(desk, "hours", "edit")
    desk.sees(".sentences", MARKUP)
    expect(not desk.read("main img"), "a text stays a text")

    desk.enter(".period [name=from]", "25:00")
    desk.sees("#port-problem", "Period 1 needs two times")
    expect(not desk.read("button.sign"), "wrong hours cannot be signed")
    desk.press("[data-choice=expert]")
    desk.enter("[name=expression]", "Mo-Fr 09:00-17:61")
    desk.sees("#port-fault mark", "17:61")
    desk.sees("#port-fault", "this is no valid time")
    desk.enter("[name=expression]", "monday 9:00〜17:00")
    desk.sees(".spelled", "Mo 09:00-17:00")
    desk.press(".spelled")
    desk.sees(".namesakes", "We 08:30-12:00” no longer applies")
    sign(desk, "Open Mon: 09:00 to 17:00.")
    desk.sees("#port-set", "no longer applies")

    draft(desk, "holidays")
    today = time.strftime("%F", time.gmtime((NOW + OFFSET) // 1000))
    desk.enter("[name=dates]", "2027-02-30")
    desk.sees("#port-problem", "is no date")
    desk.enter("[name=dates]", today)
    sign(desk, "Add holidays of haneda: " + today)
    desk.sees("[data-kind=holidays]", today)
    desk.sees("[data-clause=hours]", "Mo 09:00-17:00")
    draft(desk, "hours", "remove")
    sign(desk, "Remove the hours")
    desk.sees("[data-kind=hours]", "always open")


def busy_pad_is_closed_wholly(c, web, desk, is_accessible):
    starts = [NOW + DAY + i * 5 * MINUTE for i in range(602)]
    reserve(c, "alice", "kansai", starts[:600])
    reserve(c, "bob", "kansai", starts[600:], alternate_port="kansai",
            alternate_pad="B")
    desk.go("port?port=kansai")
    desk.sees("#port-right", "does not control kansai")
    expect(not desk.read("[data-task]"), "another port's pads have no buttons")
    desk.become("kansai")

    desk.has("[data-task=close]")
    desk.run("document.querySelector('[data-task=close]').focus()")
    ActionChains(desk.driver).send_keys(Keys.ENTER).perform()
    desk.sees("#port-problem", "needs a reason")
    for _ in range(20):
        if desk.run("return document.activeElement.name") != "reason":
            ActionChains(desk.driver).send_keys(Keys.TAB).perform()
    ActionChains(desk.driver).send_keys(MARKUP).perform()
    desk.sees(".operators", "alice: 600 × revoked")
    desk.sees(".operators", "bob: 2 × moves to its alternate")
    desk.sees(".sentences", MARKUP)
    expect(len(live(web, "kansai")) == 602, "a preview changes nothing")
    ActionChains(desk.driver).send_keys(Keys.TAB, Keys.TAB, Keys.ENTER).perform()
    desk.sees("#port-report", "flights: 600. Moved, or now an emergency: 2.")
    until(lambda: [one["pad"] for one in live(web, "kansai")] == ["B", "B"], 10,
          "only bob's are left")

    date = time.strftime("%F", time.gmtime((NOW + 2 * DAY) // 1000))
    desk.enter("[name=date]", date)
    until(lambda: len(desk.read("[data-state=revoked]")) == 200, 20, "a page")
    desk.press("[data-page=later]")
    until(lambda: len(desk.read("[data-state=revoked]")) ==
          288 - 200 + (NOW % (5 * MINUTE) > 0), 20, "the rest of the day")
    desk.press("[data-turn=today]")
    reserve(c, "bob", "kansai", [int(time.time()) * 1000 + 2 * MINUTE], pad="C",
            aircraft="JU1234567890")
    if (time.time() + 180) % 86400 > 240:  # else it is not today in UTC
        desk.sees(".movements [data-pad=C]", "JU1234567890")
    desk.check_looks(is_accessible, "port-day")
    desk.press("[data-task=open]")
    sign(desk, "End the port's immediate closure of pad A")
    desk.sees("#port-pads [data-pad=A] .badge", "open")


def half_a_closure_is_not_closed(c, web, desk, _):
    reserve(c, "alice", "kansai", [NOW + DAY + i * 5 * MINUTE for i in range(260)])
    owner = Signer(c, "kansai")
    owner.do("op_close_pad", port="kansai", pad="A", until=0, reason="",
             **{"from": NOW + HOUR})
    owner.close()
    desk.sees("#port-pads [data-pad=A] .badge", "closure unfinished")
    desk.press("[data-task=finish]")
    desk.sees(".operators", "alice: 4 × revoked")
    desk.press("button.sign")
    desk.sees("#port-report", "flights: 4.")
    desk.has("[data-task=unplan]")
    until(lambda: not desk.read(".half"), 20, "the closure is finished")
    desk.become("alice")
    desk.run("location.hash = 'port?port=kansai'")
    desk.sees("#notices", "Only a port's own key")


def answers_are_described(c, web, *_):
    owner = Signer(c, "kansai")
    body = owner.identity.tx([("op_close_pad", {
        "port": "kansai", "pad": "B", "from": 0, "until": 0, "reason": "x"})])[1]
    owner.close()
    _, preview = web.ask("POST", "/api/v1/previews/kansai?pad=B", body, RAW)
    expect([one["effect"] for one in preview["affected"]] == ["revoked"] * 2,
           preview["affected"])
    for path in ("days/haneda?at=0", "days/haneda?at=%d" % BACK,
                 "previews/haneda?from=0&length=0",
                 "previews/haneda?from=4133980800000"):
        expect(web.ask("GET", "/api/v1/" + path)[0] == 200, path)
    for status, path in ((404, "days/none"), (404, "days/haneda?pad=Z"),
                         (400, "days/haneda?id=1"),
                         (400, "previews/haneda?movement=3")):
        web.refuses(status, "GET", "/api/v1/" + path)
    web.refuses(400, "POST", "/api/v1/previews/kansai", body[:-1], RAW)
    web.refuses(415, "POST", "/api/v1/previews/kansai", body)


def no_script_has_failed(c, web, desk, _):
    desk.check_console()


if __name__ == "__main__":
    with axe() as check, Cluster(web=True) as cluster, browser() as driver:
        main(preview_is_what_the_ledger_does, wallet_and_desk_share_hours,
             busy_pad_is_closed_wholly, half_a_closure_is_not_closed,
             answers_are_described, no_script_has_failed,
             arguments=(cluster, Web(cluster), Desk(driver, cluster), check))
