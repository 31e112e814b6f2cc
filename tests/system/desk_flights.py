#!/usr/bin/env python3
"""tests/system/desk_flights.py -- "My flights" and the pilot's view of the
booking desk, in a browser. Exit code 77 (skipped) without Selenium.

The test is the ports' controller, so each clearance lasts as long as it wants.
A script in the page plays the server that lies, and the clocks that are wrong.
"""
import csv
import calendar
import contextlib
import json
import os
import signal
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from browser import axe, browser  # noqa: E402
from cluster import BIN, Cluster, expect, main, npm, run, until  # noqa: E402
from desk import Desk  # noqa: E402
from pyclient import now_ms  # noqa: E402
from selenium.webdriver import Keys  # noqa: E402
from signer import Signer  # noqa: E402

HOSTILE = "<img src=x onerror=alert(1)>"
DAY, LATER = (time.strftime("%Y-%m-%d", time.gmtime(time.time() + days * 86400))
              for days in (3, 6))
CLEARANCE_MS = 290000

# It runs before the page's scripts, and again after a reload.
#   fault.row          fields that replace those of the pilot's row
#   fault.list         the same for the list, by reservation; null drops a row
#   fault.lost         POST /transactions loses its "request" or its "answer"
#   fault.wall, steady ms that are added to the device's clocks
#   fault.full         the disk takes nothing
#   database           the page's connection to its IndexedDB
#   sent               the last transaction
#   reasons            all that the pilot's view has shown
#   wasRed             the pilot's view has been red
FAULTS = """
window.fault = JSON.parse(sessionStorage.fault ?? "{}");
window.reasons = new Set();
window.wasRed = false;
new MutationObserver(() => {
    reasons.add(document.querySelector("#verdict")?.dataset.reason);
    wasRed ||= document.querySelector("#verdict.red") !== null;
}).observe(document, {subtree: true, childList: true, attributes: true});

const [wall, steady, load] = [Date.now, performance.now, fetch];
Date.now = () => wall() + (fault.wall ?? 0);
performance.now = () => steady.call(performance) + (fault.steady ?? 0);
const {transaction} = IDBDatabase.prototype;
IDBDatabase.prototype.transaction = function (table, mode, options) {
    window.database = this;
    if (fault.full && mode === "readwrite")
        throw new DOMException("full", "QuotaExceededError");
    return transaction.call(this, table, mode, options);
};
window.fetch = async (address, options) => {
    const {row, lost, list} = fault, isSent = /transactions$/.test(address);
    if (list && /flights\\?/.test(address)) {
        const all = await (await load(address.href.split("&after")[0])).json();
        return Response.json({...all, flights: all.flights
            .filter((one) => list[one.reservation] !== null)
            .map((one) => ({...one, ...list[one.reservation]}))});
    }
    const answer = isSent && lost === "request" || await load(address, options);
    if (isSent)
        window.sent = options.body;
    if (isSent && lost)
        throw new TypeError("lost");
    if (!row || !/flights\\/\\w+$/.test(address))
        return answer;
    const honest = await answer.json();
    return Response.json({...honest, flight: {...honest.flight, ...row}});
};
"""
LIMITS = """
import("/desk/wire.js").then(({openTx}) => arguments[0](openTx(sent).ops.map(
    ({fields: op}) => [op.price_max, op.hourly_max, op.notice_max, op.currency])));
"""
READ_QR = """
const [png, done] = arguments;
createImageBitmap(new Blob([Uint8Array.from(atob(png), (c) => c.charCodeAt(0))]))
    .then((picture) => {
        const {width, height} = picture;
        const canvas = new OffscreenCanvas(width, height).getContext("2d");
        canvas.drawImage(picture, 0, 0);
        done(jsQR(canvas.getImageData(0, 0, width, height).data, width, height,
            {inversionAttempts: "dontInvert"})?.data);
    });
"""
# Scroll through the page. Return the classes of the elements under the notices.
COVERED = """
const found = new Set();
for (let y = 0; y < document.body.scrollHeight; y += 20) {
    scrollTo(0, y);
    const over = document.querySelector("#notices .bad").getBoundingClientRect();
    for (const element of document.querySelectorAll(arguments[0])) {
        const {top, bottom, left, right} = element.getBoundingClientRect();
        if (top < over.bottom && over.top < bottom &&
            left < over.right && over.left < right)
            found.add(element.classList.value);
    }
}
return [...found];
"""


class Tab(Desk):
    """alice's tab, and the other parties."""

    def __init__(self, driver, c, is_accessible):
        self.c, self.is_accessible = c, is_accessible
        self.files = os.path.join(c.base, "files")
        self.signers = {name: Signer(c, name) for name in (
            "alice", "bob", "haneda", "kansai", "naha")}
        driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument",
                               {"source": "if (location.host) {%s}" % FAULTS})
        driver.execute_cdp_cmd("Browser.setDownloadBehavior", {
            "behavior": "allow", "downloadPath": self.files})
        driver.execute_cdp_cmd("Browser.grantPermissions", {"permissions": [
            "clipboardReadWrite", "clipboardSanitizedWrite"]})
        super().__init__(driver, c, "alice")

    def fault(self, **fault):
        self.run("sessionStorage.fault = JSON.stringify(fault = arguments[0])",
                 fault)

    def lists(self, changes):
        """Let the server change its list, and the page ask for it."""
        self.fault(list=changes)
        self.run("document.dispatchEvent(new Event('visibilitychange'))")

    def reload_without_fault(self):
        self.run("sessionStorage.removeItem('fault')")
        self.reload()

    def get(self, path):
        return self.driver.execute_async_script(
            "fetch('/api/v1/' + arguments[0]).then((answer) => answer.json())"
            ".then(arguments[1])", path)

    def row(self, reservation, **fields):
        """Wait until the honest server's row has these fields, and return it.
        """
        def find():
            row = self.get("flights/" + reservation).get("flight", {})
            return row.items() >= fields.items() and row
        return until(find, 20, "a row with %s" % fields)

    def download(self, selector):
        """Press a button, and return the path of its file."""
        def find():
            """The browser makes an empty file first, and then replaces it."""
            return [file.path for file in os.scandir(self.files)
                    if file.name not in before and file.name[0] != "." and
                    not file.name.endswith(".crdownload") and file.stat().st_size]

        os.makedirs(self.files, exist_ok=True)
        before = set(os.listdir(self.files))
        self.press(selector)
        return until(find, 30, "a file from " + selector)[0]

    def looks(self, name):
        self.check_looks(self.is_accessible, name)

    def close_notices(self):
        self.run("document.querySelectorAll('#notices button')"
                 ".forEach((button) => button.click())")

    def do(self, party, rule, reservation, **fields):
        code = self.signers[party].do(
            rule, reservation=bytes.fromhex(reservation), **fields)[0]
        expect(code == "granted", "%s: %s" % (rule, code))

    def shows(self, reason, text=""):
        self.sees("#verdict[data-reason=%s]" % reason, text)

    def ask(self, reservation):
        """Ask for a clearance. Return the row with the open request."""
        self.press("#request .sign")
        return self.asked(reservation)

    def asked(self, reservation):
        return until(lambda: (row := self.row(reservation))["asked"] and row,
                     20, "the request is open")

    def clear(self, row):
        """Answer an open request. Return the row with the clearance."""
        is_departure = row["movement"] == "departure"
        until(lambda: now_ms() > row["start"], 60, "the slot begins")
        self.do(row["port"], "op_clear", row["reservation"], nonce=row["nonce"],
                movement=1 if is_departure else 2, measured=now_ms(),
                until=now_ms() + CLEARANCE_MS,
                pad_state=2 if is_departure else 1,
                on_pad=row["aircraft"] if is_departure else "")
        return self.row(row["reservation"], state="cleared")

    @contextlib.contextmanager
    def never_cleared(self):
        self.run("reasons.clear()")
        yield
        expect(not self.run("return reasons.has('cleared')"), "it was cleared")


def book(c, start, arrive, aircraft, pad="A"):
    """Return the exit code, and the ids of a flight's halves."""
    code, answer = c.try_json(
        "alice", "pair", "--port", "haneda", "--pad", pad, "--from", start,
        "--to-port", "kansai", "--to-pad", "A", "--arrive", arrive, "--aircraft",
        aircraft, "--for", "20m", "--max-price", "5000JPY")
    return code, [op.get("reservation") for op in answer["receipts"]]


def at(time_text, day=DAY):
    return "%sT%s:00+09:00" % (day, time_text)


def set_price(c, price):
    c.wallet("kansai", "set-price", "--port", "kansai", "--name", "base",
             "--currency", "JPY", "--price", price)


# ---- My flights ----

def a_flight_is_moved(c, tab):
    """An obstacle and a higher price come first. Return the flight."""
    tab.go("flights")
    tab.sees("#flights-live", "You have no flight")
    _, (first, landing) = book(c, at("10:00"), at("10:30"), "JA01")
    tab.sees(".flight[data-state=confirmed]", "10:30–10:50 (UTC+9)200 JPY")

    c.wallet("bob", "reserve", "--port", "haneda", "--pad", "A", "--from",
             at("12:00"), "--for", "1h")
    tab.press("[name=move]")
    tab.enter(".change [name=time]", "12:30")
    tab.sees(".refusal", "In the way: bob")
    tab.looks("move-refused")
    tab.press(".change .free")
    tab.sees(".change .sentences", "13:00–13:20")
    tab.enter(".change [name=time]", "14:00")
    tab.sees(".change .sentences", "14:30–14:50")
    tab.sees(".change .sentences", "at most 200 JPY")

    set_price(c, "20 * length")
    tab.press(".change .reprice")
    tab.sees(".change .sentences", "at most 400 JPY")
    tab.sees(".change .sentences", "1,200 JPY")
    tab.press(".change .sign")
    tab.sees("#notices", "is moved")
    tab.sees(".flight[data-state=confirmed]", "14:30–14:50 (UTC+9)400 JPY")
    limits = tab.driver.execute_async_script(LIMITS)
    expect(limits == [[400, 1200, 0, "JPY"], [0, 0, 0, ""]], limits)

    # The take-off cannot come days after its landing, not even for a moment.
    tab.press("[name=move]")
    tab.enter(".change [name=date]", LATER)
    tab.press(".change .sign")
    until(lambda: not tab.read(".change"), 20, "the form closes")
    row = tab.row(first, pair=landing, version=5)
    expect(time.strftime("%FT%H", time.gmtime(row["start"] / 1000)) ==
           LATER + "T05", row)
    return first, landing


def keys_alone_shorten_it(tab, landing):
    tab.tab_to("[name=shorten]")
    tab.tab_to("[name=minutes1]", "10")
    tab.sees(".change .sentences", "at most 200 JPY")
    tab.tab_to(".change .sign")
    tab.sees(".flight:has(h3:focus)", "14:30–14:40 (UTC+9)200 JPY")
    expect(tab.row(landing)["terms"]["price"] == 200, tab.row(landing))


def only_a_block_says_reserved(tab, first, landing):
    row = tab.row(landing)
    cancelled = {"state": "cancelled"}
    for changes, state in (({landing: {"end": row["end"] + 60000}}, "unverified"),
                           ({first: cancelled, landing: cancelled}, "ended"),
                           ({}, "confirmed")):
        tab.lists(changes)
        tab.has(".flight[data-state=%s]" % state)

    tab.press("[name=cancel]")
    tab.sees(".change .sentences", "Cancel reservation")
    expect("No block proves" not in tab.read(".change .sentences")[0], "a doubt")
    tab.lists({first: {"state": "waitlisted", "pad": "B"}})
    tab.sees(".change .sentences", "No block proves that this is that reservation")
    tab.press("[name=cancel]")
    tab.lists({})
    tab.has(".flight[data-state=confirmed]")
    tab.fault()


def a_held_slot_is_confirmed(c, tab):
    c.wallet("authority", "set-port", "--name", "naha", "--hold", "10m")
    c.wallet("alice", "reserve", "--port", "naha", "--pad", "A", "--from",
             at("10:00"))
    c.wallet("authority", "set-port", "--name", "naha", "--hold", "0s")
    tab.press("[data-state=held] [name=confirm]")
    tab.press(".change .sign")
    tab.sees(".flight[data-state=confirmed]", "naha, pad A")


def the_form_moves_nothing_by_itself(c, tab):
    """The slot is in an hour that naha's clock shows for the second time."""
    change = 1000 * calendar.timegm(time.strptime(DAY + " 00:30", "%Y-%m-%d %H:%M"))
    code = tab.signers["naha"].do("op_set_local_time", port="naha", offset=720 + 600,
                                  changes=[{"at": change, "offset": 720 + 540}])[0]
    expect(code == "granted", code)
    tab.reload()
    slot = ".flight:has(.legs li:only-child)"
    tab.sees(slot, "10:00–10:05 (UTC+9)")
    tab.press(slot + " [name=move]")
    tab.sees(".change .note", "Choose")

    # So is the next free one.
    c.wallet("bob", "reserve", "--port", "naha", "--pad", "A", "--from",
             DAY + "T10:20:00+10:00", "--for", "20m")
    tab.enter(".change [name=time]", "10:20")
    tab.sees(".change .free", "09:40–09:45 (UTC+9)")
    tab.press(".change .free")
    tab.sees(".change .sentences", "09:40–09:45 (UTC+9)")
    tab.press(slot + " [name=move]")


def the_fee_is_shown_and_paid(c, tab):
    """The page is reloaded between the click and the answer."""
    tab.press("[name=cancel]")
    tab.sees(".change .fee", "is free")
    tab.press("[name=cancel]")

    c.wallet("kansai", "set-notice", "--port", "kansai", "--notice", "7d")
    _, (first, _) = book(c, at("10:00"), at("10:30"), "JA02")
    flight = '[data-flight="%s"]' % first
    tab.press(flight + " [name=cancel]")
    tab.sees(".change .fee", "you still pay 400 JPY (kansai)")
    tab.looks("cancel")
    tab.fault(lost="request")
    tab.press(".change .sign")
    tab.has("#outbox [data-state=waiting]")
    tab.has(flight + "[data-state=confirmed]")
    tab.reload_without_fault()
    tab.has("#outbox [data-state=granted]")
    tab.has(flight + "[data-state=cancelled]")
    tab.press("#outbox button")
    return first


def setbacks_are_told(c, tab):
    """At once in any view, or else when the desk is opened again; and once."""
    ids = [book(c, at(hour + ":00"), at(hour + ":30"), "JA" + hour)[1][0]
           for hour in ("16", "18")]
    tab.has('[data-flight="%s"]' % ids[1])
    tab.go("book")
    c.wallet("bob", "reserve", "--port", "haneda", "--pad", "A", "--from",
             at("16:00"), "--tier", "3")
    tab.sees("#notices .bad", "16:00 (UTC+9): Displaced")

    page = tab.driver.current_url.replace("#book", "#flights")
    tab.driver.get("about:blank")
    c.wallet("haneda", "close-pad", "--port", "haneda", "--pad", "A", "--from",
             at("17:30"), "--until", at("19:00"), "--reason", HOSTILE)
    tab.driver.get(page)
    tab.sees("#notices .bad", "18:00 (UTC+9): Revoked, because a pad was closed")
    expect(len(tab.read("#notices .bad")) == 1, tab.read("#notices"))
    tab.has('[data-flight="%s"][data-state=preempted]' % ids[0])
    tab.looks("flights")
    tab.close_notices()


def files_are_saved(tab, cancelled):
    """The statement has the fee that was shown."""
    tab.enter(".files select", DAY[:7])
    for button, text in (("#flight-log", cancelled),
                         ("#statement", "JA02,cancelled,due,400,JPY"),
                         ("#calendar", "BEGIN:VEVENT")):
        with open(tab.download(button), encoding="utf-8") as file:
            content = file.read()
        expect(text in content, "%s: %s" % (button, content))
        if button == "#statement":
            due = sum(int(row["price"]) for row in csv.DictReader(content.splitlines())
                      if (row["payment"], row["currency"]) == ("due", "JPY"))
            tab.has("#statement-sums p")
            shown = tab.run("return document.querySelector('#statement-sums').textContent")
            expect(f" {due:,} JPY due" in shown and "JPY disputed" in shown, shown)


# ---- the pilot ----

def book_soon(c, aircraft, pad):
    """A busy machine needs a later start."""
    for seconds in 2, 5, 10, 20, 40:
        code, ids = book(c, "+%ds" % seconds, "+10m", aircraft, pad)
        if code == 0:
            return ids
    return expect(False, "no flight can be booked")


def a_reload_keeps_the_request(tab, first):
    """The node gets the request, and the page no answer. The device has
    slept before, so the page's steady clock is behind."""
    tab.press('[data-flight="%s"] .fly' % first)
    tab.shows("unasked", "Not cleared")
    tab.looks("pilot-unasked")
    tab.fault(lost="answer", steady=-7200000)
    tab.reload()
    tab.tab_to("#request .sign")
    row = tab.asked(first)
    tab.reload_without_fault()
    tab.press("#outbox [data-state=granted] button")
    expect(not tab.run("return reasons.has('cleared')"), "nobody has answered")
    cleared = tab.clear(row)
    tab.shows("cleared", "Cleared to take off")
    tab.shows("cleared", "JA07 at haneda, pad B")
    times = set()
    until(lambda: times.update(tab.read("#verdict .left")) or len(times) > 1, 20,
          "the time runs out")
    return cleared


def the_wallet_accepts_all_three_forms(c, tab):
    """The QR code is read from the pixels of a phone's dark screen."""
    def picture():
        tab.run("document.querySelector('.qr')?.scrollIntoView()")
        return tab.driver.execute_async_script(
            READ_QR, tab.driver.get_screenshot_as_base64())

    with open(c.base + "/node_modules/jsqr/dist/jsQR.js") as file:
        tab.run(file.read())
    tab.look(390, dark=True)
    text = until(picture, 30, "the QR code can be read")
    tab.looks("pilot-cleared")
    tab.press("#copy")
    tab.sees("#notices", "Copied")
    expect(text == tab.driver.execute_async_script(
        "navigator.clipboard.readText().then(arguments[0])"), "the same text")
    tab.close_notices()

    with open(c.base + "/code.txt", "w") as file:
        file.write(text)
    for path in file.name, tab.download("#save"):
        _, out, err = run(
            BIN + "/perch-wallet", "verify", path, "--json", "--genesis",
            c.json["genesis"], "--port", "haneda", "--pad", "B", "--aircraft",
            "JA07", "--movement", "departure")
        expect(json.loads(out)["code"] == "valid", out + err)


@contextlib.contextmanager
def stopped(c, *names):
    for name in names:
        os.kill(c.pid(name), signal.SIGSTOP)
    try:
        yield
    finally:
        for name in names:
            os.kill(c.pid(name), signal.SIGCONT)


def renew(tab, row):
    """Return a new clearance, so that a slow machine has time for each step."""
    tab.do(row["port"], "op_revoke", row["reservation"])
    tab.shows("revoked", "Stay clear")
    expect(not tab.read(".qr, #copy, #save"), "the code is gone")
    tab.sees("#notices .bad", "is revoked. Do not use it")
    row = tab.clear(tab.ask(row["reservation"]))
    tab.shows("cleared")
    tab.has(".qr")
    notices_cover_nothing(tab)
    tab.close_notices()
    return row


def notices_cover_nothing(tab):
    """A bad one stays until it is closed, and a pilot has no time for that."""
    for width in 390, 1280:
        tab.look(width)
        found = tab.run(COVERED, "#verdict, .urgent button, .qr")
        expect(found == [], "at %d pixels, a notice covers %s" % (width, found))


def doubt_is_not_cleared(c, tab):
    def sleeps(event):
        """Return the reason in the very moment of an event."""
        return until(lambda: tab.run(
            "const reason = () => verdict.dataset.reason;"
            "if (reason() !== 'cleared') return null;"
            "%s; return reason()" % event), 30, "cleared")

    with stopped(c, "web"):
        tab.shows("unheard", "Stay clear")
    tab.shows("cleared")
    with stopped(c, *(node["name"] for node in c.json["nodes"][1:])):
        tab.shows("cut_off", "Stay clear")
    tab.shows("cleared")
    for event in ("document.dispatchEvent(new Event('visibilitychange'))",
                  "dispatchEvent(new Event('offline'))"):
        expect(sleeps(event) == "unheard", event)
    tab.fault(wall=-60000)
    tab.shows("clock", "Stay clear")
    tab.reload_without_fault()
    tab.shows("cleared")
    expect(tab.run("return [...reasons].find(Boolean)") == "unheard",
           "a new page begins with doubt")


def a_revoked_clearance_never_returns(tab, cleared):
    tab.do("haneda", "op_revoke", cleared["reservation"])
    tab.shows("revoked")
    with tab.never_cleared():
        tab.fault(row=cleared)
        tab.shows("over")
    tab.reload()
    tab.shows("over")
    expect(not tab.run("return reasons.has('cleared')"), "after a reload")
    tab.fault()
    tab.close_notices()


def no_other_clearance_will_do(tab, old, landing):
    """A request is open, and the server names blocks as its answer."""
    def refuses(row, **lie):
        tab.fault(row={**row, "state": "cleared", "asked": 0, **lie})
        tab.shows("other_request" if "nonce" in lie else "unproved")
        tab.fault()
        tab.has("#verdict:is([data-reason=asked], [data-reason=silent], "
                "[data-reason=early])")

    with tab.never_cleared():
        row = tab.ask(old["reservation"])
        bobs = tab.signers["bob"].reserve("naha", "A", 2, 600, "JA08", 2).hex()
        tab.do("bob", "op_request_clearance", bobs, nonce=row["nonce"])
        bobs = tab.clear(tab.asked(bobs))
        tab.do("naha", "op_revoke", bobs["reservation"])

        refuses(row, cleared_in=old["cleared_in"])
        refuses(row, cleared_in=old["cleared_in"], nonce=old["nonce"])
        refuses(row, cleared_in=row["granted_in"])
        refuses({**bobs, "reservation": row["reservation"],
                 "wallet": row["wallet"]})
        tab.press(".halves [name=arrival]")
        cleared = tab.clear(row)
        other = tab.ask(landing)
        refuses({**cleared, "reservation": landing, "nonce": other["nonce"]})
    tab.press(".halves [name=departure]")
    tab.shows("cleared")
    return cleared


def slow_clocks_prolong_nothing(tab, cleared):
    """Time passes, but the device's and the server's clock agree on none."""
    tab.fault(steady=CLEARANCE_MS)
    tab.shows("over")
    tab.reload_without_fault()
    tab.shows("over")
    expect(not tab.run("return reasons.has('cleared')"), "after a reload")
    tab.do("haneda", "op_revoke", cleared["reservation"])
    tab.clear(tab.ask(cleared["reservation"]))
    tab.shows("cleared")
    tab.close_notices()


def an_emergency_needs_no_right_clock(tab, first, landing):
    """The server forgets the take-off, as after a restart."""
    tab.go("pilot?reservation=" + first)
    tab.shows("cleared")
    tab.do("haneda", "op_departed", first, port="haneda", pad="B",
           aircraft="JA07", time=now_ms())
    tab.has(".halves [name=arrival][aria-pressed=true]")
    expect(not tab.read(".cleared"), "the take-off's clearance is used")
    tab.lists({first: None})
    until(lambda: len(tab.read(".halves button")) == 1, 30, "the list is new")

    tab.fault(list={first: None}, wall=-600000)
    tab.shows("clock")
    tab.tab_to("[name=emergency]")
    tab.has("dialog .back:focus")
    tab.keys(Keys.ENTER)
    until(lambda: not tab.read("dialog[open]"), 10, "Enter twice signs nothing")
    tab.tab_to("[name=emergency]")
    tab.tab_to("dialog .sign")
    tab.sees("#done", "The emergency is on the ledger. You have kansai, pad A")
    tab.row(landing, state="contingent")
    tab.fault()
    tab.shows("state", "Follow the port's orders")


def no_other_aircraft_is_started(tab):
    """The server names a wrong aircraft, so the ledger refuses the request."""
    slot = tab.signers["alice"].reserve("naha", "A", 7200, 7800, "JA10", 2).hex()
    tab.fault(row={"aircraft": "JA11"})
    tab.go("pilot?reservation=" + slot)
    tab.sees("#request .sentences", "JA11")
    tab.press("#request .sign")
    tab.shows("refused", "aircraft")
    tab.fault()
    tab.row(slot, asked=0)


def a_go_around_ends_the_clearance_at_once(tab):
    """Also if the server keeps it from the ledger. The slot has no aircraft."""
    slot = tab.signers["alice"].reserve("haneda", "A", 2, 900, "", 2).hex()
    tab.go("pilot?reservation=" + slot)
    tab.tab_to("[name=aircraft]", "JA0")
    # No timer of the page can run within one script.
    expect("JA09" in tab.run(
        "document.execCommand('insertText', false, '9');"
        "return document.querySelector('#request .sentences').textContent"),
        "no key is left unsigned")
    tab.run("database.close()")  # as a browser does while a page sleeps
    tab.clear(tab.ask(slot))
    tab.shows("cleared", "Cleared to landJA09")

    tab.fault(lost="request")
    tab.press("[name=around]")
    tab.sees("dialog .sentences", "New slot: haneda, pad A")
    tab.is_accessible(tab)
    tab.press("dialog .sign")
    tab.shows("over", "Not cleared")
    tab.sees("dialog", "Call the port now")
    tab.row(slot, state="cleared")
    tab.fault()
    tab.sees("#done", "Go around.")
    expect(tab.row(slot, airborne=True)["change"]["cause"] == "go_around", slot)
    return slot


def an_emergency_is_valid_after_a_sleep(c, tab, slot):
    """The steady clock has missed 10 minutes, and no answer has come since.
    The disk is full."""
    with stopped(c, "web"):
        tab.shows("unheard")
        tab.fault(steady=-600000, full=True)
        tab.press("[name=emergency]")
        tab.press("dialog .sign")
    tab.sees("#done", "The emergency is on the ledger. You have haneda, pad A")
    tab.row(slot, state="contingent")
    tab.reload_without_fault()


def a_late_answer_stays_with_its_flight(tab, landing):
    """The pilot turns to another flight while an emergency is on its way."""
    tab.fault(lost="request")
    for button in "[name=emergency]", "dialog .sign", "dialog .back":
        tab.press(button)
    tab.go("pilot?reservation=" + landing)
    tab.sees(".halves", "kansai")
    tab.press("[name=emergency]")
    tab.sees("dialog .sentences", landing[:8])
    tab.fault()
    tab.sees("#outbox [data-state=granted]", "haneda, pad A")
    expect(tab.read("#done") == [""], tab.read("#done"))
    tab.press("dialog .sign")
    tab.sees("#done", "You have kansai, pad A")


def desk_flights():
    with axe() as is_accessible, Cluster(nodes=3, web=True) as c, \
            browser() as driver:
        for port in "haneda", "kansai", "naha":
            c.wallet(port, "set-local-time", "--port", port, "--zone", "+09:00")
            c.wallet("authority", "set-port", "--name", port, "--no-show", "20m")
        set_price(c, "10 * length")
        npm(c.base, ["jsqr"])
        tab = Tab(driver, c, is_accessible)

        first, landing = a_flight_is_moved(c, tab)
        keys_alone_shorten_it(tab, landing)
        only_a_block_says_reserved(tab, first, landing)
        cancelled = the_fee_is_shown_and_paid(c, tab)
        a_held_slot_is_confirmed(c, tab)
        the_form_moves_nothing_by_itself(c, tab)
        setbacks_are_told(c, tab)
        files_are_saved(tab, cancelled)

        first, landing = book_soon(c, "JA07", "B")
        cleared = a_reload_keeps_the_request(tab, first)
        the_wallet_accepts_all_three_forms(c, tab)
        cleared = renew(tab, cleared)
        doubt_is_not_cleared(c, tab)
        a_revoked_clearance_never_returns(tab, cleared)
        cleared = no_other_clearance_will_do(tab, cleared, landing)
        slow_clocks_prolong_nothing(tab, cleared)
        an_emergency_needs_no_right_clock(tab, first, landing)
        no_other_aircraft_is_started(tab)
        slot = a_go_around_ends_the_clearance_at_once(tab)
        an_emergency_is_valid_after_a_sleep(c, tab, slot)
        a_late_answer_stays_with_its_flight(tab, landing)
        expect(not tab.read("main img"), "texts stay texts")
        tab.check_console()


if __name__ == "__main__":
    main(desk_flights)
