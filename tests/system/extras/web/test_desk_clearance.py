"""tests/system/extras/web/test_desk_clearance.py -- when the pilot's view is green, in a browser.

The test is the ports' controller, so each clearance lasts as long as it wants.
A script in the page plays the server that lies, and the clocks that are wrong. A relay
between browser and server plays the mobile network.
"""

# test: ci busy seconds=140 needs=web
# test: guards=services/extras/web/page/desk,services/extras/web/page/common

import contextlib
import itertools
import json
import os
import signal
import urllib.parse
from shlex import split

from browser import axe, browser
from cluster import BIN, Cluster, npm, run, until
from desk import desk_address
from desk_tab import AMBER, CALM, CLEARANCE_MS, GREEN, Tab
from pyclient import now_ms
from slow_link import WebRelay

from selenium.webdriver import Keys

SCREENS = (390, 664), (1280, 800)
# Return the texts of the pilot's elements that are not wholly on the screen.
OFF_SCREEN = """
scrollTo(0, 0);
return [...document.querySelectorAll("#view-pilot :is(#verdict, .qr, b, button, a)")]
    .filter((element) => {
        const {bottom, right} = element.getBoundingClientRect();
        const bar = document.querySelector("div.urgent");
        const isCovered = getComputedStyle(bar).position === "fixed" && !bar.contains(element);
        return bottom > innerHeight - (isCovered ? bar.clientHeight : 0) ||
            right > innerWidth;
    }).map((element) => element.textContent || "code");
"""
# Return the age that the page gives each answer, after a fast trip and a slow one.
AGES = """
const [answers, done] = arguments;
import("/desk/answers.js").then(({madeAfter, moment}) => {
    const now = moment();
    const trip = (ms, uptime) => ({started: 1, uptime,
        sent: {...now, wall: now.wall - ms, steady: now.steady - ms}});
    const trips = [trip(100000, 1000), trip(99000, 4500)];
    done(answers.map((answer) => madeAfter(trips, answer))
        .map((made) => made ? Math.round(now.steady - made.steady) : null));
});
"""
# Return [second, signal] for verdicts [colour, subject], one for each second.
SIGNALS = """
const [verdicts, done] = arguments, found = [];
import("/desk/signals.js").then(({createAnnouncer}) => {
    let second;
    const announce = createAnnouncer((name) => found.push([second, name]));
    verdicts.forEach((verdict, i) => announce(...verdict, 1000 * (second = i)));
    done(found);
});
"""
# Let a reservation's request, or its last renewal, be 21 s older.
AGE_REQUEST = """
const all = JSON.parse(localStorage.requests), request = all[arguments[0]];
(request.renewal ?? request).sent.wall -= 21000;
localStorage.requests = JSON.stringify(all);
"""


def book_soon(cluster, aircraft, pad):
    """A busy machine needs a later start."""
    for seconds in 2, 5, 10, 20, 40:
        code, answer = cluster.try_json(
            "alice",
            f"pair --port haneda --pad {pad} --from +{seconds}s --to-port kansai --to-pad A "
            f"--arrive +10m --aircraft {aircraft} --for 20m",
        )
        if code == 0:
            return [op["reservation"] for op in answer["receipts"]]
    raise AssertionError("no flight can be booked")


def fits_the_screen(tab, name):
    for (width, height), language in itertools.product(SCREENS, ("ja", "en")):
        tab.look(width, dark=language == "ja", language=language, height=height)
        until(lambda: tab.run(OFF_SCREEN) == [], 10, f"{name} fits, but {tab.run(OFF_SCREEN)}")
        if shots := os.environ.get("PERCH_SHOTS"):
            tab.driver.save_screenshot(f"{shots}/fits-{name}-{width}-{language}.png")
    tab.look()


def shown_text(tab):
    return tab.run("return document.querySelector('main').innerText")


def a_reload_keeps_the_request(tab, first):
    """The node gets the request, and the page no answer. The device has
    slept before, so the page's steady clock is behind."""
    tab.choose(first)
    tab.press(".flight .fly")
    tab.shows("unasked", "Not cleared")
    tab.sounds(CALM)
    tab.looks("pilot-unasked")
    fits_the_screen(tab, "unasked")
    tab.fault(lost="answer", steady=-7200000)
    tab.reload()
    tab.tab_to("#request .sign")
    row = tab.asked(first)
    tab.reload_without_fault()
    tab.has("#verdict:is([data-reason=asked], [data-reason=silent], [data-reason=early])")
    assert not tab.read("#outbox li"), "the verdict has the outcome"
    assert not tab.run("return reasons.has('cleared')"), "nobody has answered"
    cleared = tab.clear(row)
    tab.shows("cleared", "Cleared to take off")
    tab.shows("cleared", "JA07 at haneda, pad B")
    times = set()
    until(
        lambda: times.update(tab.read("#verdict .left")) or len(times) > 1, 20, "the time runs out"
    )
    return cleared


def the_wallet_accepts_all_three_forms(cluster, tab):
    """The QR code is read from the pixels of a phone's dark screen."""
    tab.look(390, dark=True, height=664)
    text = tab.scan(".qr")
    tab.looks("pilot-cleared")
    fits_the_screen(tab, "cleared")
    tab.press("#copy")
    tab.sees("#remark", "Copied")
    assert text == tab.driver.execute_async_script(
        "navigator.clipboard.readText().then(arguments[0])"
    ), "the same text"

    copied = cluster.base / "code.txt"
    copied.write_text(text)
    for path in copied, tab.download("#save"):
        _, out, err = run(
            BIN / "perch-wallet",
            "verify",
            path,
            "--json",
            "--genesis",
            cluster.json["genesis"],
            *split("--port haneda --pad B --aircraft JA07 --movement departure"),
        )
        assert json.loads(out)["code"] == "valid", out + err


@contextlib.contextmanager
def stopped(cluster, *names):
    for name in names:
        os.kill(cluster.pid(name), signal.SIGSTOP)
    try:
        yield
    finally:
        for name in names:
            os.kill(cluster.pid(name), signal.SIGCONT)


def only_the_current_clearance_is_shown(cluster, tab, row):
    """A stop withdraws the clearance, and another flight is lost meanwhile. Return the next
    clearance, so that a slow machine has time for each step."""
    haneda, place = tab.signers["haneda"], {"port": "haneda", "pad": row["pad"]}
    other = tab.signers["alice"].reserve("naha", "A", 3000, 3300, "JA16", 2).hex()
    cluster.wallet("bob", "reserve --port naha --pad A --from +51m --for 2m --tier 3")
    tab.row(other, state="preempted")
    assert haneda.do("op_stop_pad", **place, reason="a child")[0] == "granted"
    tab.shows("stopped", "Stay clear")
    assert not tab.read(".qr, #copy, #save"), "the code is gone"

    (stop,) = haneda.pad(**place)["stops"]
    assert haneda.do("op_release_stop", **place, number=stop["number"])[0] == "granted"
    tab.shows("was_stopped")
    row = renewed(tab, row)
    tab.has(".qr")
    text = shown_text(tab)
    assert not any(old in text for old in ("revoked", "stopped", "JA16")), text
    fits_the_screen(tab, "cleared-again")
    return row


def doubt_is_not_cleared(cluster, tab):
    def sleeps(event):
        """Return the reason in the very moment of an event."""
        return until(
            lambda: tab.run(
                "const reason = () => verdict.dataset.reason;if (reason() !== "
                f"'cleared') return null;{event}; return reason()"
            ),
            30,
            "cleared",
        )

    with stopped(cluster, "web"):
        tab.shows("unheard", "Stay clear")
        tab.has(".unconfirmed .qr")
        tab.sees("#unconfirmed", "Not confirmed")
        fits_the_screen(tab, "unconfirmed")
        tab.fault(steady=CLEARANCE_MS)
        until(lambda: not tab.read(".qr"), 10, "the code expires")
        tab.fault()
    tab.shows("cleared")
    assert not tab.read("#unconfirmed"), "the code is confirmed again"
    with stopped(cluster, *(node["name"] for node in cluster.json["nodes"][1:])):
        tab.shows("cut_off", "Stay clear")
    tab.shows("cleared")
    for event in (
        "document.dispatchEvent(new Event('visibilitychange'))",
        "dispatchEvent(new Event('offline'))",
    ):
        assert sleeps(event) == "unheard", event
    tab.fault(wall=-60000)
    tab.shows("clock", "Stay clear")
    tab.shows("clock", "1 min behind")

    # The new page gets pushed messages, but no round trip that bounds their age.
    tab.fault(hang="v1/flights")
    tab.reload()
    tab.has(".unconfirmed .qr")
    assert not tab.run("return reasons.has('cleared')"), "the code is not confirmed"
    tab.reload_without_fault()
    tab.shows("cleared")
    assert tab.run("return [...reasons].find(Boolean)") == "unheard", "a new page begins with doubt"


def green_share(tab, begin, end):
    changes = [*tab.run("return greens"), [end, False]]
    return sum(
        max(0, min(to, end) - max(at, begin))
        for (at, is_green), (to, _) in zip(changes, changes[1:])
        if is_green
    ) / (end - begin)


def a_slow_link_stays_green(tab, relay, row):
    """The round trip takes 1.5 s. The blocks come with the stream."""
    relay.delay(750)
    tab.do("haneda", "op_revoke", row["reservation"])
    revoked = now_ms()
    tab.shows("revoked")
    assert green_share(tab, revoked + 5000, revoked + 6000) == 0

    tab.fault(hang="certified")
    tab.run("tones.length = 0")
    tab.clear(tab.ask(row["reservation"]))
    tab.shows("cleared")
    tab.sounds(GREEN)
    tab.fault(hang="v1/flights/")  # only pushed messages confirm it
    begin = now_ms()

    def has_stayed_green():
        """A busy machine can delay a message, so any 12 s are enough."""
        end = now_ms()
        return end - 12000 >= begin and green_share(tab, end - 12000, end) >= 0.95

    until(has_stayed_green, 20, "12 s of green")


def a_late_confirmation_is_not_fresh(tab):
    """It is the newest that the page has, and the link is good otherwise."""
    tab.fault(hang="v1/flights/", hold=True)
    tab.shows("unheard")
    until(lambda: tab.run("return Date.now() - held[0]?.[0] > 5000"), 20, "a message is old")
    assert tab.run("held[0][1](); return verdict.dataset.reason") == "unheard"
    tab.fault()
    tab.shows("cleared")


def old_confirmations_clear_nothing(tab, relay, row):
    """The link falls silent, and later delivers what it has kept."""
    relay.cut()
    silent = now_ms()
    tab.do("haneda", "op_revoke", row["reservation"])
    revoked = now_ms()
    tab.shows("unheard")
    assert green_share(tab, silent + 5000, silent + 6000) == 0, tab.run("return greens")
    tab.sounds(AMBER)

    until(lambda: now_ms() > revoked + 5500, 10, "all that says 'cleared' is too old")
    with tab.never_cleared():
        relay.delay(0)
        tab.shows("revoked")
    assert tab.run("dispatchEvent(new Event('offline'));return verdict.dataset.reason") == "unheard"
    assert not tab.read(".qr"), "a revoked code does not return with the next doubt"
    return renewed(tab, row)


def renewed(tab, row):
    row = tab.clear(tab.ask(row["reservation"]))
    tab.shows("cleared")
    return row


def ages_are_bounded(tab):
    """The faster trip counts, less 1 % for the clocks' speeds."""
    cases = [
        ({"started": 1, "uptime": 4500}, 96535),
        ({"started": 1, "uptime": 1000}, 100000),
        ({"started": 1, "uptime": 100000}, 1990),
        ({"started": 1, "uptime": 200000}, None),  # the device has slept
        ({"started": 2, "uptime": 100000}, None),  # the server has restarted
    ]
    answers, ages = zip(*cases)
    assert tab.driver.execute_async_script(AGES, answers) == list(ages)


def flicker_makes_no_storm(tab):
    green, amber = ["green", "a"], ["amber", "a"]
    verdicts = [amber, green] * 10 + [green] * 10 + [amber, ["green", "b"], ["red", "b"]]
    assert tab.driver.execute_async_script(SIGNALS, verdicts) == [
        [1, "green"],
        [2, "amber"],
        [29, "green"],
        [30, "amber"],
        [31, "green"],
        [32, "red"],
    ]
    verdicts = [["setback", subject] for subject in "aab"]
    assert tab.driver.execute_async_script(SIGNALS, verdicts) == [[0, "setback"], [2, "setback"]]


def a_revoked_clearance_never_returns(tab, cleared):
    tab.do("haneda", "op_revoke", cleared["reservation"])
    tab.shows("revoked")
    with tab.never_cleared():
        tab.fault(row=cleared)
        tab.shows("over")
    # The false row replaces each answer, so the page must begin with that half.
    tab.run(
        "history.replaceState(null, '', '#pilot?reservation=' + arguments[0])",
        cleared["reservation"],
    )
    tab.reload()
    tab.shows("over")
    assert not tab.run("return reasons.has('cleared')"), "after a reload"
    tab.fault()


def no_other_clearance_will_do(tab, old, landing):
    """A request is open, and the server names blocks as its answer."""

    def refuses(row, **lie):
        tab.fault(row={**row, "state": "cleared", "asked": 0, **lie})
        tab.shows("other_request" if "asked_in" in lie else "unproved")
        tab.fault()
        tab.has("#verdict:is([data-reason=asked], [data-reason=silent], [data-reason=early])")

    with tab.never_cleared():
        row = tab.ask(old["reservation"])
        bobs = tab.signers["bob"].reserve("naha", "A", 2, 600, "JA08", 2).hex()
        assert tab.request("bob", bobs) == "granted"
        bobs = tab.clear(tab.asked(bobs))
        tab.do("naha", "op_revoke", bobs["reservation"])
        assert tab.signers["bob"].end_flight(bytes.fromhex(bobs["reservation"])) == "granted"
        tab.report("op_unused", bobs)

        refuses(row, cleared_in=old["cleared_in"])
        refuses(row, cleared_in=old["cleared_in"], nonce=old["nonce"])
        refuses(row, cleared_in=old["cleared_in"], asked_in=old["asked_in"])
        refuses(row, cleared_in=row["granted_in"])
        refuses(bobs | {name: row[name] for name in ("reservation", "wallet", "asked_in")})
        tab.press(".halves [name=arrival]")
        cleared = tab.clear(row)
        other = tab.ask(landing)
        refuses(cleared | {name: other[name] for name in ("reservation", "nonce", "asked_in")})
    tab.press(".halves [name=departure]")
    tab.shows("cleared")
    return cleared


def slow_clocks_prolong_nothing(tab, cleared):
    """Time passes, but the device's and the server's clock agree on none."""
    tab.fault(steady=CLEARANCE_MS)
    tab.shows("over")
    tab.reload_without_fault()
    tab.shows("over")
    assert not tab.run("return reasons.has('cleared')"), "after a reload"
    tab.do("haneda", "op_revoke", cleared["reservation"])
    tab.run("database.close()")  # as a browser does while a page sleeps
    tab.clear(tab.ask(cleared["reservation"]))
    tab.shows("cleared")


def an_emergency_needs_no_right_clock(tab, first, landing):
    """The server forgets the take-off, as after a restart."""
    tab.go("pilot?reservation=" + first)
    tab.shows("cleared")
    tab.report("op_departed", tab.row(first))
    tab.has(".halves [name=arrival][aria-pressed=true]")
    assert not tab.read(".cleared"), "the take-off's clearance is used"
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
    tab.sees("#done", "The emergency is recorded. You have kansai, pad A")
    tab.row(landing, state="contingent", emergency=True)
    tab.fault()
    tab.sees("[data-phase=emergency]", "Keep away from the pad until green")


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


def a_failure_to_send_is_shown(tab):
    """The disk is full, so a request to take off cannot be stored."""
    slot = tab.signers["alice"].reserve("naha", "A", 9000, 9600, "JA17", 1).hex()
    tab.go("pilot?reservation=" + slot)
    tab.sees("#request .sentences", "JA17")
    tab.fault(full=True, row={"stranded": True})
    tab.shows("unasked", "The landing after this take-off was taken away")
    tab.press("#request .sign")
    tab.sees("#done .bad", "Nothing was sent")
    tab.fault()
    tab.ask(slot)
    assert tab.read("#done") == [""]


def a_pilot_can_always_ask_to_land(tab):
    """An earlier request has no outcome, the link seems lost, and the disk is full."""
    slot = tab.signers["alice"].reserve("kansai", "C", 2, 900, "JA12", 2).hex()
    lost = {"state": "waiting", "sent": {"wall": now_ms() - 121000}}
    tab.run(
        "localStorage.requests = JSON.stringify("
        "{...JSON.parse(localStorage.requests), ...arguments[0]})",
        {slot: lost},
    )
    tab.go("pilot?reservation=" + slot)
    tab.sees("#request .sentences", "JA12")
    tab.run(
        "Object.defineProperty(navigator, 'onLine', {value: false, configurable: true});"
        "dispatchEvent(new Event('offline'))"
    )
    tab.sees("#link", "No connection")
    tab.fault(full=True)
    tab.ask(slot)
    tab.fault()
    tab.run("delete navigator.onLine; dispatchEvent(new Event('online'))")


def an_unusable_pad_is_named(tab):
    """The page finds the port although the server's first answer lacks it."""
    code = tab.signers["kansai"].do("op_report_unusable", port="kansai", pad="C", reason="ice")[0]
    assert code == "granted"
    tab.shows("unusable", "kansai, pad C cannot be used now: ice")


def a_waiting_pilot_renews_the_request(tab):
    """A stop ends the first request. The test ages the browser's second one."""
    naha, place = tab.signers["naha"], {"port": "naha", "pad": "A"}
    slot = tab.signers["alice"].reserve("naha", "A", 2, 900, "JA15", 1).hex()
    tab.go("pilot?reservation=" + slot)
    tab.sees("#request .sentences", "JA15")
    tab.ask(slot)

    assert naha.do("op_stop_pad", **place, reason="a child")[0] == "granted"
    tab.shows("stopped", "naha, pad A is stopped since")
    tab.shows("stopped", "a child")
    tab.has("#request .sign[aria-disabled=true]")
    tab.press("[name=more]")
    tab.press("dialog [name=emergency]")
    tab.sees("#trouble", "does not open for an emergency")
    assert not tab.read("[name=insist]")
    tab.press("dialog .back")

    (stop,) = tab.get("ports?prefix=naha")["ports"][0]["pads"][0]["stops"]
    assert naha.do("op_release_stop", **place, number=stop["number"])[0] == "granted"
    tab.shows("was_stopped", "Ask again")
    first = tab.ask(slot)["asked"]
    tab.has("#verdict:is([data-reason=asked], [data-reason=silent])")
    tab.run(AGE_REQUEST, slot)
    row = until(lambda: (row := tab.row(slot))["asked"] > first and row, 20, "a renewal")
    tab.fault(row={"asked": row["asked"] - 121000})
    tab.shows("too_old", "Ask again")
    tab.has("#request .sign")
    tab.run(AGE_REQUEST, slot)
    tab.clear(row)  # refused if the page has renewed a request that is too old
    tab.fault()
    tab.shows("cleared", "JA15 at naha, pad A")


def only_the_pilot_opens_a_closed_pad(tab):
    closure = {"from": 0, "until": now_ms() + 3600000, "reason": "ice"}
    assert (
        tab.signers["haneda"].do("op_close_pad", port="haneda", pad="A", **closure)[0] == "granted"
    )
    tab.press("[name=emergency]")
    tab.sees("#trouble", "haneda, pad A is closed")
    tab.sees("dialog .sentences", "gets its reserved pad")
    tab.press("[name=insist]")
    tab.sees("dialog .sentences", "gets haneda, pad A")
    tab.sees("dialog .sentences", "You insist")
    tab.is_accessible(tab)
    tab.press("dialog .back")
    (closure,) = (
        one
        for one in tab.get("ports?prefix=haneda")["ports"][0]["pads"][0]["closures"]
        if one["reason"] == "ice"
    )
    opened = tab.signers["haneda"].do(
        "op_open_pad", port="haneda", pad="A", number=closure["number"]
    )
    assert opened[0] == "granted"


def a_request_names_what_the_page_shows(tab):
    """The page shows another pad, and then an old version, than the ledger has."""
    slot = tab.signers["alice"].reserve("kansai", "C", 9000, 9600, "JA14", 1).hex()
    version = tab.row(slot)["version"]
    tab.fault(row={"pad": "B"})
    tab.go("pilot?reservation=" + slot)
    tab.sees("#request .sentences", "take off from kansai, pad B")
    tab.press("#request .sign")
    tab.shows("refused", "moved away from the pad in your request")

    tab.fault(row={"version": version})
    tab.do("alice", "op_abort_take_off", slot)
    tab.sees("#request .sentences", "take off from kansai, pad C")
    tab.press("#request .sign")
    tab.shows("refused", "aborted, stopped or changed")
    assert tab.row(slot)["nonce"] == 0, "the page has repeated its request"

    tab.reload_without_fault()
    tab.ask(slot)
    tab.shows("early")
    tab.reload()
    tab.shows("early")


def a_go_around_ends_the_clearance_at_once(tab):
    """Also if the server keeps it from the ledger. The slot has no aircraft."""
    slot = tab.signers["alice"].reserve("haneda", "A", 2, 900, "", 2).hex()
    tab.go("pilot?reservation=" + slot)
    tab.tab_to("[name=aircraft]", "JA0")
    # No timer of the page can run within one script.
    assert "JA09" in tab.run(
        "document.execCommand('insertText', false, '9');"
        "return document.querySelector('#request .sentences').textContent"
    ), "no key is left unsigned"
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
    tab.sees("#done", "New slot: haneda, pad A")
    assert tab.row(slot, airborne=True)["change"]["cause"] == "go_around", slot
    return slot


def an_emergency_is_valid_after_a_sleep(cluster, tab, slot):
    """The steady clock has missed 10 minutes, and no answer has come since.
    The disk is full."""
    with stopped(cluster, "web"):
        tab.shows("unheard")
        tab.fault(steady=-600000, full=True)
        tab.press("[name=emergency]")
        tab.press("dialog .sign")
    tab.sees("#done", "The emergency is recorded. You have haneda, pad A")
    tab.row(slot, state="contingent")
    tab.reload_without_fault()


def a_late_answer_stays_with_its_flight(tab, slot, landing):
    """The pilot turns to another flight while an emergency is on its way."""
    tab.has("[data-phase=emergency]")
    version = tab.row(slot)["version"]
    tab.fault(lost="request")
    for button in "[name=more]", "dialog [name=around]", "dialog .sign", "dialog .back":
        tab.press(button)
    tab.sees("#outbox", "Break off the landing")
    for button in "[name=emergency]", "dialog .sign", "dialog .back":
        tab.press(button)
    tab.sees("#outbox", "Declare an emergency")
    assert "Break off" not in tab.read("#outbox")[0], "a late go-around would end the emergency"
    tab.go("pilot?reservation=" + landing)
    tab.sees(".halves", "kansai")
    tab.press("[name=emergency]")
    tab.sees("dialog .sentences", landing[:8])
    tab.fault()
    until(lambda: tab.row(slot)["version"] > version, 20, "the late emergency arrives")
    assert tab.read("#done") == [""] and "haneda, pad A" not in tab.read("#outbox")[0]
    tab.press("dialog .sign")
    tab.sees("#done", "You have kansai, pad A")
    tab.go("flights")
    tab.sees("#outbox [data-state=granted]", "haneda, pad A")


def test_desk_clearance():
    with axe() as is_accessible, Cluster(nodes=3, web=True) as cluster, browser() as driver:
        for port in "haneda", "kansai", "naha":
            cluster.wallet(port, f"set-local-time --port {port} --zone +09:00")
            cluster.wallet("authority", "set-port --name", port, "--no-show", "20m")
            cluster.wallet(port, f"describe-port --port {port} --telephone '+81 3 0000 0001'")
        npm(cluster.base, ["jsqr"])
        desk = urllib.parse.urlsplit(desk_address(cluster))
        relay = WebRelay(cluster, desk.netloc)
        tab = Tab(driver, cluster, is_accessible, desk._replace(netloc=relay.address).geturl())

        first, landing = book_soon(cluster, "JA07", "B")
        cleared = a_reload_keeps_the_request(tab, first)
        the_wallet_accepts_all_three_forms(cluster, tab)
        cleared = only_the_current_clearance_is_shown(cluster, tab, cleared)
        doubt_is_not_cleared(cluster, tab)
        a_slow_link_stays_green(tab, relay, cleared)
        a_late_confirmation_is_not_fresh(tab)
        cleared = old_confirmations_clear_nothing(tab, relay, cleared)
        ages_are_bounded(tab)
        flicker_makes_no_storm(tab)
        a_revoked_clearance_never_returns(tab, cleared)
        cleared = no_other_clearance_will_do(tab, cleared, landing)
        slow_clocks_prolong_nothing(tab, cleared)
        an_emergency_needs_no_right_clock(tab, first, landing)
        no_other_aircraft_is_started(tab)
        a_failure_to_send_is_shown(tab)
        a_pilot_can_always_ask_to_land(tab)
        an_unusable_pad_is_named(tab)
        a_waiting_pilot_renews_the_request(tab)
        a_request_names_what_the_page_shows(tab)
        slot = a_go_around_ends_the_clearance_at_once(tab)
        an_emergency_is_valid_after_a_sleep(cluster, tab, slot)
        only_the_pilot_opens_a_closed_pad(tab)
        a_late_answer_stays_with_its_flight(tab, slot, landing)
        tab.check_console()
