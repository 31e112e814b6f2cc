"""tests/system/extras/web/test_desk_port.py -- the port owner's view of the desk, in a browser:
what its previews show is what the ledger then does.
"""

# test: ci busy seconds=170 needs=web
# test: guards=services/extras/web/page/desk,services/extras/web/page/common

import collections
import csv
import random
import time
from urllib.parse import quote

import msgpack
import pytest

from browser import axe, browser
from cluster import BIN, Cluster, until
from desk import Desk
from hours_form import hours_of_form, random_hours
from pyclient import identity_of, unpack
from signer import CODES, Signer
from web_client import RAW, PageServer, get

from selenium.webdriver import ActionChains, Keys

MINUTE, HOUR, DAY = 60000, 3600000, 86400000
# The ports' clocks are near noon now, so no day ends during the test. That of
# haneda goes back at 02:00 of the third day, and forward at 01:00 of the fifth.
NOW = int(time.time()) * 1000
OFFSET = (12 - NOW % DAY // HOUR) * HOUR
TODAY = NOW - (NOW + OFFSET) % DAY
BACK, FORWARD = TODAY + 2 * DAY + 2 * HOUR, TODAY + 4 * DAY + 2 * HOUR
MARKUP = "<img src=x onerror=alert(1)>"
HEBREW, NAHA_NUMBER = "נמל נאהה", "+81 98-000-0002"
CALL = 'a[href="tel:0300000003"]'
# Rows of [its hours, the new text of each day].
WEEK = """return [...document.querySelectorAll(".hours tbody tr")].map((row) =>
    [...row.cells].map((cell) => [...(cell.querySelector("ins") ?? cell)
        .childNodes].filter((node) => node.className !== "unseen")
        .map((node) => node.textContent).join("").trim()))"""
# The first new text of the table, as the browser has broken it into lines.
LINES = """const lines = new Map(), range = new Range();
const texts = document.createTreeWalker(
    document.querySelector(".hours ins").lastChild, NodeFilter.SHOW_TEXT);
for (let text; text = texts.nextNode();) {
    [...text.data.trim()].forEach((letter, i) => {
        range.setStart(text, i);
        range.setEnd(text, i + 1);
        const {top} = range.getBoundingClientRect();
        lines.set(top, (lines.get(top) ?? "") + letter);
    });
}
return [...lines.values()]"""
SIGN_IN_VIEW = """scrollTo(0, 0);
return document.querySelector("button.sign").getBoundingClientRect().bottom <= innerHeight"""
NOTATION = """const [texts, done] = arguments;
import("./port/notation.js").then(({readHours, writeHours}) => done(texts
    .map(readHours).map((form) => form && {...form, text: writeHours(form)})))"""
# The server holds transactions back, says that pad C is closed, and gives
# another price than the port has.
LIES = """const honest = fetch;
window.holds = true;
window.fetch = async (url, options) => {
  if (url.pathname.endsWith("/transactions") && window.holds)
    return Response.json({status: "final", height: 1});
  const answer = await honest(url, options);
  if (!/days|previews/.test(url.pathname) || !answer.ok)
    return answer;
  const lie = await answer.json();
  if (lie.port && window.holds)
    lie.port.pads[2].closures = [{number: 1, from: 1, until: 4e12}];
  for (const price of lie.before?.policy.prices ?? [])
    Object.assign(price, {formula: "1 + 2 * length", until: 4e12});
  window.lied = Boolean(window.holds);
  return Response.json(lie);
}"""
ONLINE = """Object.defineProperty(navigator, "onLine", {value: %s, configurable: true});
dispatchEvent(new Event("online"))"""
# The day and the previews of operations are never renewed.
OLD_VIEW = """const load = fetch;
window.fetch = (url, options) =>
  /days/.test(url.pathname) || /previews/.test(url.pathname) && options.method
    ? new Promise(() => {}) : load(url, options)"""


@pytest.fixture(scope="module")
def is_accessible():
    with axe() as check:
        yield check


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1, web=True) as running:
        yield running


@pytest.fixture(scope="module")
def web(cluster):
    return PageServer(cluster)


@pytest.fixture(scope="module", autouse=True)
def desk(cluster):
    with browser() as driver:
        yield Desk(driver, cluster)


def date_of(day):
    """Return the ports' date, so many days from today."""
    return time.strftime("%F", time.gmtime((NOW + OFFSET + day * DAY) // 1000))


def body_of(cluster, who, *ops):
    """Return an unsigned transaction."""
    return identity_of(cluster, who).tx(list(ops))[1]


def reserve(cluster, who, port, starts, **more):
    """Reserve 5 minutes of pad A at each start. Return the receipts."""
    signer, receipts = Signer(cluster, who), []
    for first in range(0, len(starts), 64):
        tx = signer.identity.tx(
            [
                (
                    "op_reserve",
                    {
                        "port": port,
                        "pad": "A",
                        "start": start,
                        "end": start + 5 * MINUTE,
                        "aircraft": "",
                        "movement": 2,
                        "price_max": 10**12,
                        **more,
                    },
                )
                for start in starts[first : first + 64]
            ],
            mode=1,
        )[2]
        _, reply = signer.link.ask("submit", chain=0, wait=2, tx=tx)
        receipts += unpack("receipt", reply["receipt"])["ops"]
    signer.close()
    return receipts


def live(web, port):
    return web.ask("GET", "/api/v1/reservations?port=" + port)[1]["reservations"]


def row_of(pad):
    return f'#port-board [aria-label="Pad {pad}"] '


def draft(desk, kind, action="new"):
    desk.press(f"[data-kind={kind}] [data-draft={action}]")


def type_keys(desk, *keys):
    ActionChains(desk.driver).send_keys(*keys).perform()


def sign(desk, words):
    desk.sees(".sentences", words)
    desk.press("button.sign")


def shown_at(week, start):
    """Return the text of the table for a time."""
    shown = start - TODAY - (HOUR if BACK <= start < FORWARD else 0)
    hour = f"{shown % DAY // HOUR:02d}:00"
    return next(
        cells[shown // DAY]
        for name, *cells in week
        if (
            name == hour + " again"
            if BACK <= start < BACK + HOUR
            else "again" not in name and name[:5] <= hour < name[6:]
        )
    )


def test_clocks_are_set(cluster):
    offset = 720 + OFFSET // MINUTE
    changes = [{"at": BACK, "offset": offset - 60}, {"at": FORWARD, "offset": offset}]
    for port in ("haneda", "kansai", "naha"):
        owner = Signer(cluster, port)
        assert (
            owner.do(
                "op_set_local_time", port=port, offset=offset, changes=changes * (port == "haneda")
            )[0]
            == "granted"
        ), port
        owner.close()


def test_preview_is_what_the_ledger_does(cluster, web, desk, is_accessible):
    reserve(
        cluster,
        "bob",
        "haneda",
        [TODAY + DAY + hour * HOUR + 10 * MINUTE for hour in (10, 19)],
        pad="B",
    )
    cluster.wallet(
        "haneda",
        "set-price --port haneda --name night --currency JPY --price '500 * (start < 06:00)'",
    )
    desk.become("haneda")
    desk.press("[data-choice=policy]")
    desk.has("[data-clause=night]")

    draft(desk, "price")
    desk.enter("[name=base]", "300")
    desk.enter("[name=rate]", "20")
    desk.enter("[name=minutes]", "15")
    sign(desk, "20 JPY for each 15 min")
    desk.sees("#port-set", "The price is set")

    draft(desk, "hours")
    desk.enter(".period [name=from]", "9:30")
    desk.enter(".period [name=until]", "5")
    desk.sees(".slip", "write 17:00")
    desk.enter(".period [name=until]", "17")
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
    desk.has(".sign[aria-disabled=false]")
    assert not desk.read(".slip"), "22:00 to 02:00 is a usual night"
    desk.check_looks(is_accessible, "port-hours")
    desk.has(".sign[aria-disabled=false]")
    week = desk.run(WEEK)
    sign(desk, "Mo-Fr 09:30-17:00,22:00-02:00, Sa-Su 22:00-02:00")
    desk.sees("#port-set", "The hours are set")

    starts = [
        hour + minute * MINUTE
        for minute in (0, 55)
        for hour in range(TODAY + DAY, TODAY + 7 * DAY, HOUR)
    ]
    for start, receipt in zip(starts, reserve(cluster, "alice", "haneda", starts)):
        text, code = shown_at(week, start), CODES[receipt["code"]]
        if text == "closed" or text.startswith("09:30–10:00") and start % HOUR == 0:
            assert code == "port_rule", (start - TODAY, text, code)
        else:
            assert (
                code == "granted"
                and int(text.split()[-1]) == unpack("detail_priced", receipt["details"])["price"]
            ), (start, text)


def test_a_day_names_each_offset(cluster, web, desk):
    """Also on the day when the clock goes back."""
    desk.press("[data-choice=day]")
    desk.tab_to("#port-board [name=day]", Keys.ARROW_UP)
    assert desk.read("#port-board [name=day]:focus"), "the date's field keeps the focus"

    reserve(cluster, "bob", "haneda", [BACK + 10 * MINUTE], pad="B")
    desk.enter("#port-board [name=day]", date_of(2))
    hours = (OFFSET - HOUR) // HOUR
    zone = (f"UTC{hours:+d}").replace("+0", "").replace("-", "−")
    desk.press(row_of("B") + "[title^='01:10']")
    desk.sees("#port-movement", f"01:10–01:15 ({zone})")

    # The board of the day before goes on after midnight, and so does its night.
    desk.press("#port-board [name=day-before]")
    for part in "[title^='19:10']", "[title^='01:10']", ".shut":
        desk.has(row_of("B") + part)
    desk.sees("#port-cover", "Outside the hours")
    desk.press("[data-choice=policy]")


def test_wallet_and_desk_share_hours(cluster, web, desk, is_accessible):
    cluster.wallet(
        "haneda",
        "set-hours --port haneda --text",
        MARKUP,
        "--open",
        "mon-fri 8:30-12:00 13:00-18:00; wed 8:30-12:00",
    )
    desk.sees("[data-clause=hours]", "Open Wed: 08:30 to 12:00.")
    draft(desk, "hours", "edit")
    desk.sees(".sentences", MARKUP)
    assert not desk.read("main img"), "a text stays a text"

    desk.enter(".period [name=from]", "25:00")
    desk.sees("#port-problem", "Period 1 needs two times")
    assert not desk.read("button.sign"), "wrong hours cannot be signed"
    desk.press("[data-choice=expert]")
    desk.enter("[name=expression]", "Mo-Fr 09:00-17:61")
    desk.sees("#port-fault mark", "17:61")
    desk.sees("#port-fault", "this is not a valid time")
    desk.enter("[name=expression]", "monday 9:00〜17:00")
    desk.sees(".spelled", "Mo 09:00-17:00")
    desk.press(".spelled")
    desk.sees(".namesakes", "We 08:30-12:00” no longer applies")
    sign(desk, "Open Mon: 09:00 to 17:00.")
    desk.sees("#port-set", "no longer applies")

    draft(desk, "holidays")
    today = date_of(0)
    desk.enter("[name=dates]", "2027-02-30")
    desk.sees("#port-problem", "is not a valid date")
    year = int(today[:4])
    desk.enter("[name=dates]", f"{year}-12-31 01-01")
    desk.sees("#port-week", f"{year + 1}-01-01")
    desk.enter("[name=dates]", today)
    sign(desk, "Add holidays of haneda: " + today)
    desk.sees("[data-kind=holidays]", today)
    desk.sees("[data-clause=hours]", "Mo 09:00-17:00")
    draft(desk, "hours", "remove")
    sign(desk, "Remove the hours")
    desk.sees("[data-kind=hours]", "always open")


def test_sentences_mean_what_the_ledger_reads(cluster, web, desk, count=40):
    """The form and the sentences come from the page's reading of a text."""

    def hours_of_ledger(text):
        week = web.ask(
            "POST",
            "/api/v1/previews/naha",
            body_of(
                cluster,
                "naha",
                (
                    "op_set_hours",
                    {
                        "port": "naha",
                        "name": "hours",
                        "pad": "",
                        "hours": text,
                        "text": "x",
                        "text_ja": "",
                        "from": 0,
                        "until": 0,
                    },
                ),
            ),
            RAW,
        )[1]["after"]
        # The ledger refuses hours that never open.
        return (
            set()
            if not week["policy"]["hours"]
            else {
                (hour["from"] - TODAY) // HOUR
                for day in week["days"][1:]
                for hour in day["hours"]
                if hour["open"]
            }
        )

    # Hours that name holidays need one in each year that they meet.
    owner = Signer(cluster, "naha")
    owner.do(
        "op_set_holidays",
        port="naha",
        removed=[],
        added=[int(date_of(day).replace("-", "")) for day in (-300, -20, 6, 300)],
    )
    owner.close()
    until(
        lambda: web.ask("GET", "/api/v1/policies/naha")[1]["holidays"],
        20,
        "perch-web has the holidays",
    )

    chance = random.Random(1)
    texts = [random_hours(chance) for _ in range(count)]
    read = [
        (text, form)
        for text, form in zip(texts, desk.driver.execute_async_script(NOTATION, texts))
        if form
    ]
    assert len(read) > count / 3, "the page reads many of the texts"
    for text, form in read:
        for spelling in (text, form["text"]):
            assert hours_of_ledger(spelling) == hours_of_form(form, date_of(0)), (
                text,
                spelling,
                form,
            )


def test_busy_pad_is_closed_wholly(cluster, web, desk, is_accessible):
    starts = [TODAY + DAY + (1 + 5 * i) * MINUTE for i in range(602)]
    reserve(cluster, "alice", "kansai", starts[:600])
    reserve(cluster, "bob", "kansai", starts[600:], alternate_port="kansai", alternate_pad="B")
    desk.become("kansai")

    desk.tab_to("[data-pad=A] .pad")
    desk.sees(".affected", "No reservation")  # by default, it ends before tomorrow
    desk.tab_to("[data-hours='0']")
    desk.tab_to("[name=reason]", Keys.END)
    desk.sees(".operators", "alice: 600 × revoked")
    desk.sees(".operators", "bob: 2 × moves to its alternate")
    assert not desk.read("button.sign"), "a closure at once needs a reason"
    type_keys(desk, MARKUP)
    desk.sees(".sentences", MARKUP)
    assert len(live(web, "kansai")) == 602, "a preview changes nothing"
    until(
        lambda: type_keys(desk, Keys.TAB) or desk.read(".sign:focus"),
        20,
        "the keyboard reaches the button",
    )
    type_keys(desk, Keys.ENTER)
    desk.sees("#port-report", "600 reservations were revoked, with the rest of their flights. 2 ")
    until(
        lambda: [one["pad"] for one in live(web, "kansai")] == ["B", "B"], 10, "only bob's are left"
    )

    desk.enter("#port-board [name=day]", date_of(2))
    until(lambda: len(desk.read("#port-board .dropped")) == 200, 20, "a page")
    assert desk.read(row_of("B") + ".unknown"), "the time of the next page does not look empty"
    desk.press("[data-page=later]")
    until(
        lambda: len(desk.read("#port-board .dropped")) == 1 + 288 + 24 - 200,
        20,
        "the rest of the day and the night, with the slot that began the day before",
    )
    desk.press("#port-board [name=today]")
    (gone,) = reserve(cluster, "bob", "kansai", [TODAY + 19 * HOUR], pad="C")
    cluster.wallet("bob", "cancel", gone["reservation"].hex())
    reserve(cluster, "bob", "kansai", [TODAY + 18 * HOUR], pad="C", aircraft="JU123456890")
    desk.has(row_of("C") + "[title^='18:00']")
    desk.tab_to(row_of("A") + "[data-bar]", Keys.ARROW_DOWN, Keys.ENTER)
    desk.sees("#port-movement", "18:00–18:05")
    assert len(desk.read(row_of("C") + "[data-bar]")) == 1, "a cancelled one is no movement"
    desk.sees(row_of("C") + ".pad", "Next: landing at 18:00 · JU123456890")


def test_a_closure_has_an_end(desk, is_accessible):
    desk.sees("[data-pad=A] [data-closure]", "until further notice. Reason: “\u2068" + MARKUP)
    desk.press("[data-pad=C] .pad")
    desk.press("[data-hours='24']")
    desk.sees("[data-effect=revoked]", "bob, JU123456890")
    desk.press("[data-hours='1']")
    desk.sees(".affected", "No reservation")
    desk.enter("[name=reason]", "zero\u200bwidth")
    desk.sees("#port-problem", "invisible")
    desk.enter("[name=reason]", "ice")
    desk.press("[data-choice=planned]")
    desk.enter("[name=from]", date_of(0) + "T17:30")
    desk.sees(".sentences", ", 17:30 until 18:30")  # the end follows the start
    desk.enter("[name=until]", date_of(0) + "T19:45")
    desk.enter("[name=from]", date_of(0) + "T17:30")
    desk.sees(".sentences", "until 19:45")  # unless it was typed
    desk.press("[data-hours='3']")
    desk.sees(".sentences", "until 20:30")
    desk.sees("[data-effect=revoked]", "18:00–18:05")
    desk.check_looks(is_accessible, "port-day")
    assert desk.read(row_of("A") + ".closed") and not desk.read(row_of("B") + ".closed")
    desk.press("[data-task=open]")
    sign(desk, "of pad A of kansai")
    desk.sees("#port-pads [data-pad=A] .badge", "status unknown")
    assert not desk.read(row_of("A") + ".closed")


def test_each_worker_has_a_stop(cluster, web, desk, is_accessible):
    def stops(pad=1):
        pads = get(web, "ports?prefix=kansai")["ports"][0]["pads"]
        return [one["reason"] for one in pads[pad]["stops"]]

    def ben_stops(reason):
        assert ben.do("op_stop_pad", port="kansai", pad="B", reason=reason)[0] == "granted"
        desk.sees("[data-pad=B] .stopped", reason)

    cluster.add_device("kansai", "ben", "manage")
    ben = Signer(cluster, "ben")
    ben_stops("a light")
    desk.sees("[data-pad=B] .stopped", "Stopped by \u2068ben\u2069 since")
    assert not desk.read("[data-task=release]"), "a colleague's stop has a release"

    # The draft of a closure goes into no stop, and into no later form.
    desk.press("[data-task=close-all]")
    desk.enter("[name=reason]", "wind")
    desk.press("[data-task=close-all]")
    assert desk.run("return document.querySelector('[name=reason]').value") == ""
    desk.press("[data-pad=C] .pad")
    desk.enter("[name=reason]", "ice")
    desk.press("[data-task=stop][value=B]")
    desk.sees("[data-pad=B] .stopped", "Stopped by you since")
    assert stops() == ["a light", "keep clear"]
    desk.press("[data-task=release]")
    until(lambda: len(desk.read(".stopped")) == 1, 20, "one stop is gone")
    desk.sees("#port-pads [data-pad=B] .badge", "stopped")
    assert stops() == ["a light"]

    desk.press("#port-task .dismiss")
    desk.press("[data-task=stop-all]")
    desk.sees("#port-whole .stopped", "Pads A, B, C are stopped by you")
    assert (stops(0), stops()) == (["keep clear"], ["a light", "keep clear"])
    assert len(desk.read(".stopped")) == 2, "the stop of all pads is one row"
    desk.press("[data-task=release-all]")
    until(lambda: len(desk.read(".stopped")) == 1, 20, "only ben's stop is left")

    # An override does not end the colleague's later stop.
    desk.press("[data-task=override]")
    desk.press("[name=sure]")
    ben_stops("a cable")
    desk.press(".outdated button")
    desk.press("[data-task=override]")
    desk.sees("#port-task", "This stop belongs to \u2068ben")
    desk.has("#port-task .sign[aria-disabled=true]")
    desk.press("[name=sure]")
    is_accessible(desk)
    sign(desk, "Override the stop")
    desk.sees("#port-report", "You have ended")
    until(lambda: not desk.read(".stopped"), 20, "the stop is gone")
    assert stops() == []
    ben.close()


def test_the_joint_release_leaves_an_earlier_stop(web, desk):
    desk.become("kansai")
    desk.press("[data-task=stop][value=A]")
    desk.has("[data-pad=A] .stopped")
    desk.press("[data-task=stop-all]")
    desk.sees("#port-whole .stopped", "Pads B, C are stopped by you")
    desk.press("[data-task=release-all]")
    until(lambda: not desk.read("#port-whole .stopped"), 20, "the joint stop is gone")
    pads = get(web, "ports?prefix=kansai")["ports"][0]["pads"]
    assert [len(pad["stops"]) for pad in pads] == [1, 0, 0]
    desk.press("[data-task=release]")
    until(lambda: not desk.read(".stopped"), 20, "the earlier stop is gone")


def test_half_a_closure_is_not_closed(cluster, web, desk):
    reserve(cluster, "alice", "kansai", [NOW + DAY + i * 5 * MINUTE for i in range(260)])
    owner = Signer(cluster, "kansai")
    owner.do("op_close_pad", port="kansai", pad="A", until=0, reason="", **{"from": NOW + HOUR})
    owner.close()
    desk.sees("#port-pads [data-pad=A] .badge", "closure unfinished")
    desk.press("[data-task=finish]")
    until(lambda: len(desk.read("[data-effect=revoked]")) == 4, 20, "four are left")
    desk.press("button.sign")
    desk.sees("#port-report", "4 reservations were revoked")
    desk.has("[data-task=unplan]")
    until(lambda: not desk.read(".half"), 20, "the closure is finished")


def test_lies_are_neither_signed_unseen_nor_repeated(cluster, web, desk):
    cluster.wallet(
        "kansai", "set-price --port kansai --name base --currency JPY --price '500 + 20 * length'"
    )
    desk.run(LIES)
    # A closure takes three actions: the pad's name, the reason, and the signature.
    desk.press("[data-pad=C] .pad")
    type_keys(desk, "ice")
    sign(desk, "Close pad C")
    desk.has("#outbox [data-state=waiting]")
    desk.run("window.lied = false")
    desk.press("#port-board [name=day-after]")
    desk.sees("#port-board [aria-busy=false]", "alice")
    assert desk.run("return window.lied"), "the server has lied"
    assert desk.read("#port-pads [data-pad=C] .badge") == ["change not verified yet"] and desk.read(
        "#port-report"
    ) == [""], "nothing says closed"
    desk.run("window.holds = false")
    desk.sees("#port-report", "You have closed pad C")

    desk.press("[data-choice=policy]")
    draft(desk, "price", "edit")
    desk.enter("[name=base]", "700")
    desk.sees(".sentences", "until 2096-10-0")
    sign(desk, "costs 700 JPY. The slot costs 2 JPY for each 1 min")
    desk.sees("#port-set", "The price is set")
    until(
        lambda: (
            ("700 + 2 * length", 4 * 10**12)
            in [
                (price["formula"], price["until"])
                for price in web.ask("GET", "/api/v1/policies/kansai")[1]["prices"]
            ]
        ),
        20,
        "the ledger has what the sentences said",
    )


def test_a_plan_without_a_currency_is_edited(cluster, web, desk):
    cluster.wallet("naha", f"set-price --port naha --name base --price 300 --from {date_of(1)}")
    desk.become("naha")
    desk.go("port?tab=policy")
    draft(desk, "price", "edit")
    desk.enter("[name=base]", "123456")
    desk.sees(".sentences", "costs 123,456.DetailsAs a formula: 123456")
    desk.sees(".hours ins", "123,456")
    desk.look(390)
    assert desk.run(SIGN_IN_VIEW), "the button is below the edge"
    lines = desk.run(LINES)
    assert lines in (["123,456"], ["123,", "456"]), lines
    desk.look()

    desk.enter("[name=from]", date_of(3) + "T00:00")
    desk.sees(".namesakes", "a later start time does not postpone the planned setting")
    sign(desk, "123,456")
    desk.sees("#port-set", "The price is set")
    until(
        lambda: (
            [price["formula"] for price in web.ask("GET", "/api/v1/policies/naha")[1]["prices"]]
            == ["300", "123456"]
        ),
        20,
        "the first plan stays until the second one",
    )


def test_a_colleagues_change_stays(cluster, web, desk):
    """First the page sees the change. Then its list is old, and the click finds it."""

    def set_price(price):
        cluster.wallet("naha", "set-price --port naha --name extra --price", price)

    def close(*more):
        cluster.wallet("naha", "close-pad --port naha --pad A --reason ice", *more)

    def pad():
        return web.ask("GET", "/api/v1/ports?prefix=naha")[1]["ports"][0]["pads"][0]

    set_price("11")
    desk.press("[data-clause=extra] [data-draft=edit]")
    desk.sees(".sentences", "costs 11")
    set_price("22")
    desk.sees(".outdated", "Now: 22")
    assert not desk.read("button.sign"), "the old form signs nothing"
    desk.press(".outdated button")
    desk.has(".sign[aria-disabled=false]")

    desk.run(OLD_VIEW)
    set_price("33")
    until(lambda: "'33'" in str(web.ask("GET", "/api/v1/policies/naha")[1]), 20, "the new price")
    desk.press("button.sign")
    desk.sees(".outdated", "Now: 33")

    close("--until", "+1h")
    desk.reload()
    desk.go("port?tab=day")
    desk.press("[data-pad=A] [data-task=open]")
    desk.has(".sign[aria-disabled=false]")
    desk.run(OLD_VIEW)
    close("--until", "+2h")
    until(lambda: len(pad()["closures"]) == 2, 20, "a second closure")
    later = pad()["closures"][1]
    desk.press("button.sign")
    desk.sees("#port-report", "You have ended")
    until(lambda: pad()["closures"] == [later], 20, "only the later closure remains")
    desk.reload()


def test_statement_is_the_ports(cluster, web, desk):
    folder = cluster.base / "files"
    desk.driver.execute_cdp_cmd(
        "Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(folder)}
    )
    desk.become("haneda")
    desk.go("statement")
    # The month of the day after tomorrow has slots with a price.
    month = date_of(2)[:7]
    path = folder / f"statement-haneda-{month}.csv"
    desk.enter(".files select", month)
    desk.press("#statement")
    until(lambda: path.exists() and path.stat().st_size, 20, "a statement")
    text = path.read_text(encoding="utf-8")
    assert "alice" in text and "JPY" in text and "kansai" not in text, text[:500]

    sums = collections.Counter()
    for line in csv.DictReader(text.splitlines()):
        for name in line["operator_name"], "All operators":
            sums[name] += int(line["price"]) * (line["payment"] == "open")
    rows = [[name, "0", f"{sums[name]:,}", "0"] for name in ("alice", "bob", "All operators")]
    until(lambda: desk.read(".sums :is(tbody, tfoot) tr > *") == sum(rows, []), 20, str(rows))

    (made,) = reserve(cluster, "bob", "haneda", [BACK + 5 * HOUR], pad="B")
    total = sums["All operators"] + unpack("detail_priced", made["details"])["price"]

    def is_updated():
        shown = desk.read(".sums tfoot td")
        if shown and f"{total:,}" not in shown:  # the evaluator can be a block behind
            desk.press("#statement-show")
        return f"{total:,}" in shown

    until(is_updated, 20, "the sums have the new slot")


def test_answers_are_described(cluster, web):
    close = ("op_close_pad", {"port": "kansai", "pad": "B", "from": 0, "until": 0, "reason": "x"})
    body = body_of(cluster, "kansai", close)
    _, preview = web.ask("POST", "/api/v1/previews/kansai?pad=B", body, RAW)
    assert [one["effect"] for one in preview["affected"]] == ["revoked"] * 2, preview["affected"]
    start = int(time.time() * 1000) + 48 * HOUR
    slot = {"port": "naha", "pad": "A", "start": start, "end": start + 5 * MINUTE, "aircraft": ""}
    body = body_of(cluster, "alice", ("op_reserve", slot), close)
    (dry_run,) = web.ask("POST", "/api/v1/simulate-series", msgpack.packb(body), RAW)[1]["results"]
    assert [quote and quote["port"] for quote in dry_run["quotes"]] == ["naha", None], dry_run
    for path in (
        f"days/haneda?at=0&before={HOUR}",
        f"days/haneda?at={BACK}",
        "previews/haneda?from=0&length=0",
        "previews/haneda?from=4133980800000",
    ):
        assert web.ask("GET", "/api/v1/" + path)[0] == 200, path
    for status, path in (
        (404, "days/none"),
        (404, "days/haneda?pad=Z"),
        (400, "days/haneda?id=1"),
        (400, f"days/haneda?after={DAY}"),
        (400, "previews/haneda?movement=3"),
    ):
        web.refuses(status, "GET", "/api/v1/" + path)
    web.refuses(400, "POST", "/api/v1/previews/kansai", body[:-1], RAW)
    web.refuses(
        400, "POST", "/api/v1/previews/kansai", body_of(cluster, "kansai", close, close), RAW
    )
    web.refuses(415, "POST", "/api/v1/previews/kansai", body)


def profile_of(cluster, port):
    row = cluster.wallet("alice", "inquire", port)
    return row.get("display_name"), row.get("telephone")


def test_the_wallet_gives_names_and_numbers(cluster, web):
    assert get(web, "ports?search=NAHA")["found"] == 1  # the index must follow from here
    key = cluster.new_wallet("mercy")
    port = ("register", "port", "--party", key, "--pads", "A", "--name")
    for words, text in (
        (["St. Mary's São Paulo (East)"], "--name St-Marys-Sao-Paulo-East, and"),
        (["羽田"], f"--name port-{key[:6]}, and give the display name with --display-name"),
        (["x", "--display-name", "羽" * 43], "129 bytes"),
        (["x", "--display-name", "a\u202eb"], "U+202E"),
        *((["x", "--telephone", wrong], "3 to 15") for wrong in ("12", "1+23", "1" * 16, "123x")),
    ):
        code, _, err = cluster.try_wallet("authority", *port, *words)
        assert code == 2 and text in err, (words, err)

    both = ("--display-name", "慈恵ヘリポート", "--telephone", "（０３）００００ー０００１")
    cluster.wallet("authority", *port, "Bergan-Naha", *both)
    assert profile_of(cluster, "Bergan-Naha") == ("慈恵ヘリポート", "03 0000-0001")
    cluster.wallet("mercy", "describe-port --port Bergan-Naha --telephone ''")
    assert profile_of(cluster, "Bergan-Naha") == ("慈恵ヘリポート", None)
    cluster.wallet("naha", "describe-port --port naha --telephone '+81 (0)98-000-0002'")
    cluster.wallet("authority", "describe-port --port naha --display-name", HEBREW)
    listed = {row["name"]: row for row in cluster.wallet("alice", "inquire")["ports"]}
    assert (listed["naha"]["display_name"], listed["naha"]["telephone"]) == (HEBREW, NAHA_NUMBER)

    carol = cluster.new_wallet("carol")
    cluster.wallet("authority", f"register operator --name carol --party {carol}", *both)
    last = cluster.wallet("carol", "describe-party --display-name 'Carol Air'")
    row = cluster.wallet("alice", f"inquire --party {carol}")
    assert (row["display_name"], row["telephone"]) == ("Carol Air", "03 0000-0001")

    answer = get(web, "profiles?port=naha,kansai,none&operator=bob,carol,naha", after=last)
    assert answer["ports"] == [{"name": "naha", "display_name": HEBREW, "telephone": NAHA_NUMBER}]
    assert [one["display_name"] for one in answer["operators"]] == ["Carol Air"]
    assert get(web, "parties/" + carol)["telephone"] == "03 0000-0001"
    for query, names in (
        ("search=NAHA", ["naha", "Bergan-Naha"]),
        ("search=" + quote("ﾍﾘﾎﾟｰﾄ naha"), ["Bergan-Naha"]),
        ("search=naha&prefix=B", ["Bergan-Naha"]),
        ("prefix=bergan", []),
    ):
        assert [one["name"] for one in get(web, "ports?" + query)["ports"]] == names, query
    web.refuses(400, "GET", "/api/v1/ports?search=%ff")
    web.refuses(400, "GET", "/api/v1/profiles?port=" + "a," * 64)


def test_a_form_keeps_a_colleagues_name(cluster, web, desk):
    def describe(*words):
        cluster.wallet("authority", "describe-port --port kansai", *words)

    name, number = "#profile [name=display_name]", "#profile [name=telephone]"
    desk.become("kansai")
    desk.go("devices")
    for field, text, problem in (
        (name, "a\u200db", "invisible"),
        (name, "羽" * 43, "129 bytes"),
        (name, "Mine", None),
        (number, "12", "3 to 15 digits"),
        (number, "＋８１（０）６（００００）０００４", None),
    ):
        desk.enter(field, text)
        desk.sees("#profile-problem" if problem else "#profile .sentences", problem or "Mine")
        assert not (problem and desk.read("#profile .sign")), text

    describe("--display-name", MARKUP)
    desk.sees("#profile .outdated", MARKUP)
    assert not desk.read("#profile .sign"), "the form undoes the change"
    desk.press("#profile .outdated button")
    describe("--display-name", "Theirs")
    desk.sees("#profile .sentences", "Theirs")
    sign(desk, "+81 6 0000 0004")
    until(lambda: profile_of(cluster, "kansai") == ("Theirs", "+81 6 0000 0004"), 20, "the change")
    desk.go("port")
    desk.sees(".port h2", "\u2068Theirs\u2069 (kansai)")


def test_a_pilot_without_a_connection_can_call(cluster, web, desk):
    slot = ("--port", "Bergan-Naha", "--pad", "A", "--from", "+3h", "--for", "5m")
    cluster.wallet("mercy", "describe-port --port Bergan-Naha --telephone 03-0000-0003")
    row = cluster.wallet("bob", "reserve", *slot, "--aircraft", "JU0000000077")
    desk.become("bob")
    desk.go("devices")
    desk.enter("#profile [name=display_name]", "Bob Air")
    sign(desk, "number of bob")
    desk.has('#profile:not(:has(.sign)) [value="Bob Air"]')

    desk.go("book")
    desk.sees("[data-port=naha]", f"\u2068{HEBREW}\u2069")
    desk.press("[data-port=Bergan-Naha]")
    desk.sees("#stop-0", "慈恵ヘリポート")
    desk.sees(".sentences", "\u2069 (Bergan-Naha), pad A")
    desk.go("flights")
    desk.sees("#view-flights", "\u2068慈恵ヘリポート\u2069, pad A")
    desk.go("pilot?reservation=" + row["receipts"][0]["reservation"])
    desk.has(CALL)

    # After the reload, only the browser has the number.
    desk.driver.execute_cdp_cmd("Network.enable", {})
    desk.driver.execute_cdp_cmd("Network.setBlockedURLs", {"urls": ["*/profiles?*", "*/ports?*"]})
    desk.reload()
    desk.has(CALL)
    desk.has("[data-phase=slot]")
    desk.run("window.fetch = () => Promise.reject(new TypeError())")
    desk.press("button[name=more]")
    desk.press("dialog button[name=around]")
    desk.press("dialog button.sign")
    desk.sees("dialog .message", "Call the port now.")
    desk.has("dialog .message " + CALL)
    desk.driver.execute_cdp_cmd("Network.setBlockedURLs", {"urls": []})


def test_a_dead_controller_is_not_in_service(cluster, web, desk, is_accessible):
    def shows(state, badge):
        desk.has(f"[data-controller={state}]", 60)
        desk.sees(row_of("B") + ".badge", badge)

    evaluator = cluster.json["evaluator"]
    cluster.start(
        "controller",
        BIN / "perch-controller",
        *("--genesis", cluster.json["genesis"], "--key", cluster.dir / "keys/haneda.key"),
        *("--evaluator", f"{evaluator['key']}@{evaluator['request']}", "--port", "haneda"),
        *("--driver", "sim", "--sim-world", cluster.dir / "world"),
    )
    desk.reload()
    desk.become("haneda")
    desk.go("port")
    shows("alive", "free")
    until(lambda: get(web, "controllers/haneda")["state"] == "alive", 30, "the controller is alive")
    assert get(web, "controllers/naha")["state"] == "unknown", "the nodes have no heartbeat"
    web.refuses(404, "GET", "/api/v1/controllers/none")

    # The controller's state still arrives, but changes of the ledger may not.
    for is_online, badge in ("false", "status unknown"), ("true", "free"):
        desk.run(ONLINE % is_online)
        shows("alive", badge)

    desk.run("window.honest = fetch; window.fetch = () => Promise.reject(new TypeError())")
    shows("unknown", "status unknown")
    cluster.processes["controller"].kill()
    desk.run("window.fetch = honest")

    # A request waits, whichever day the board shows.
    (made,) = reserve(
        cluster, "alice", "haneda", [int(time.time()) * 1000 + MINUTE], pad="B", aircraft="JU55"
    )
    alice = Signer(cluster, "alice")
    assert alice.request(made["reservation"]) == "granted"
    alice.close()
    desk.press(row_of("B") + ".warn[title*='asked to land']")
    desk.press("[data-task=stop][value=A]")
    desk.has(".stopped")
    desk.check_looks(is_accessible, "port-request")
    desk.press("#port-board [name=day-before]")
    desk.sees("#port-movement", "No movements")
    desk.sees("#port-requests", "alice, JU55")

    shows("silent", "no controller")


def test_no_script_has_failed(cluster, web, desk):
    desk.check_console()
