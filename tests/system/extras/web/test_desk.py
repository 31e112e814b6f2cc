"""tests/system/extras/web/test_desk.py -- the booking desk in a browser: its keys, and the
dispatcher's view.
"""

# test: ci busy needs=web guards=services/extras/web/page/desk,services/extras/web/page/common

import json
import time
import urllib.error
import urllib.request

from browser import address, axe, browser
from cluster import Cluster, until
from desk import Desk

from selenium.webdriver import ActionChains, Keys

HOSTILE = "<img src=x onerror=alert(1)>"
TOMORROW = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 33 * 3600))


def ask(cluster, path, token=None):
    """Return the status and the object of an answer. With a token, POST."""
    request = urllib.request.Request(
        address(cluster).split("#")[0] + "api/v1/" + path,
        None if token is None else b"",
        {"X-Perch-Token": token or ""},
    )
    try:
        with urllib.request.urlopen(request, timeout=60) as answer:
            return answer.status, json.load(answer)
    except urllib.error.HTTPError as error:
        return error.code, json.load(error)


def has_reservations(cluster, count):
    until(
        lambda: len(ask(cluster, "reservations")[1]["reservations"]) == count,
        10,
        f"the ledger has {count} reservations",
    )


def set_policies(cluster):
    for port in "haneda", "kansai":
        cluster.wallet(port, f"set-local-time --port {port} --zone +09:00")
    cluster.wallet("kansai", "set-hours --port kansai --pad C --open 07:00-21:00 --text", HOSTILE)
    set_price(cluster, 500)


def set_price(cluster, price):
    cluster.wallet(
        "kansai", "set-price --port kansai --name base --currency JPY --price", str(price)
    )


def only_a_demo_gives_keys(cluster):
    token = address(cluster).split("#")[1]
    assert ask(cluster, "demo/key?a=alice", "wrong")[0] == 403, "a wrong token"
    for name in "authority", "the_leader_node", "../keys/alice":
        status, answer = ask(cluster, "demo/key?a=" + name, token)
        assert status == 409 and "seed" not in answer["text"], answer


def wrong_questions_are_refused(cluster):
    assert ask(cluster, "parties/" + cluster.public_key("naha"))[1]["ports"] == ["naha"], (
        "a controller has its port"
    )
    assert ask(cluster, "parties/12")[0] == 400
    assert ask(cluster, "simulate-series", "")[0] == 415, "a form of another site"


TRIALS = """
const [wallets, done] = arguments;
Promise.all([import("/desk/dry_run.js"), import("/desk/wire.js")])
    .then(([{simulate}, {operation}]) => {
        const start = Date.now() + 5 * 86400000;
        const op = operation("reserve",
            {port: "naha", pad: "A", start, end: start + 60000});
        const outbox = {isAhead: () => false};
        return Promise.all(wallets.map(([hex, count]) =>
            simulate({party: {key: {hex}}, outbox}, Array(count).fill(op)).then(
                ({receipt}) => receipt.ops.at(-1).code, ({code}) => code)));
    }).then(done);
"""


def a_dry_run_changes_nothing(cluster, desk):
    alice = cluster.public_key("alice")
    got = desk.driver.execute_async_script(
        TRIALS, [[alice, 1], [alice, 1], [alice, 2], [cluster.public_key("authority"), 1]]
    )
    assert got == ["granted", "granted", "slot_taken", "role"]


CLOCK = """
const done = arguments[0];
import("/desk/local.js").then(({clockFrom}) => {
    const clock = clockFrom({offset: 60, changes: [
        {at: Date.parse("2027-03-28T01:00Z"), offset: 120},
        {at: Date.parse("2027-10-31T01:00Z"), offset: 60}]});
    const hours = (date) => {
        const {from, until} = clock.dayOf(clock.at(date, "12:00"));
        return (until - from) / 3600000;
    };
    done([hours("2027-03-28"), hours("2027-10-31"),
        clock.time(clock.at("2027-03-28", "02:30")),
        clock.zone(clock.at("2027-10-31", "02:30"))]);
});
"""


def the_clock_has_summer_time(desk):
    got = desk.driver.execute_async_script(CLOCK)
    assert got == [23, 25, "03:30", "UTC+2"]


def four_clicks_book_a_flight(cluster, desk):
    """From the demo's address. The last click is a double one."""
    desk.press("#desk")
    desk.sees("#view-keys > :first-child", "Perch books pads")
    desk.press("[data-party=alice]")
    desk.press("#board .empty a")
    desk.sees("#offer .sentences", "You pay at most 500 JPY")
    desk.sees("#offer .sentences", "(UTC+9)")
    ActionChains(desk.driver).double_click(
        desk.driver.find_element("css selector", "#offer .sign")
    ).perform()
    desk.sees("#booked", "Reserved")
    desk.sees("#booked", "500 JPY")
    has_reservations(cluster, 2)

    assert desk.run("return document.querySelector('#book_travel').value") == "433"
    assert not desk.read("#speed")


def wish(desk, time_text):
    desk.has("#day-1 .lane")
    desk.run(
        "document.querySelector('#date').value = arguments[0];"
        "document.querySelector('#time').value = arguments[1];"
        "document.querySelector('#time').dispatchEvent("
        "new Event('change'))",
        TOMORROW,
        time_text,
    )


def a_rule_says_why(desk):
    """The rule's text is a stranger's."""
    desk.press("#again")
    desk.enter("#book_travel", "2")
    desk.sees("#speed", "km in 2 min needs")
    wish(desk, "05:00")
    desk.enter("#day-1 select", "C")
    desk.sees("#obstacle", "05:02–05:07 (UTC+9). " + HOSTILE)
    desk.sees("#day-1 .reasons", "Not 00:00–07:00: " + HOSTILE)
    desk.sees("#offer .sentences", "07:00–07:05")
    assert not desk.read("main img"), "the text stays text"


def the_next_free_time_is_one_click(cluster, desk):
    wish(desk, "10:00")
    desk.sees("#offer .sentences", "10:02–10:07")
    cluster.wallet(
        "bob",
        "reserve --port kansai --pad C --for 30m --max-price 500 --from",
        TOMORROW + "T10:00:00+09:00",
    )
    desk.sees("#obstacle", "bob has kansai, pad C")
    desk.sees("#offer .sentences", "10:02–10:07")  # it has not moved by itself
    desk.press("#offer .sign")
    desk.sees("#obstacle", "Refused. Nothing is booked")
    desk.sees("#offer .sentences", "10:30–10:35")
    desk.press("#offer .sign")
    desk.sees("#booked", "10:28–10:33")
    has_reservations(cluster, 5)


def a_new_price_is_not_signed_unseen(cluster, desk):
    desk.press("#again")
    wish(desk, "12:00")
    desk.sees("#offer .sentences", "12:02–12:07")
    set_price(cluster, 900)
    desk.sees("#obstacle", "900 JPY")
    desk.sees("#offer .sentences", "at most 500 JPY")
    desk.press("#next")
    desk.sees("#offer .sentences", "at most 900 JPY")


def a_click_signs_what_it_began_on(desk):
    """The press leaves a field, and so brings a new offer before the release."""
    field, button = (
        desk.driver.find_element("css selector", selector)
        for selector in ("#book_length", "#offer .sign")
    )
    field.send_keys("0")
    ActionChains(desk.driver).click_and_hold(button).perform()
    desk.sees("#offer .sentences", "12:02–12:52")
    ActionChains(desk.driver).release(button).perform()
    assert desk.read("#offer .sign:not([aria-disabled=true])"), "it is signed"


def keys_alone_book_a_slot(cluster, desk):
    def press(selector):
        for _ in range(100):
            if desk.run("return document.activeElement.matches(arguments[0])", selector):
                return ActionChains(desk.driver).send_keys(Keys.ENTER).perform()
            ActionChains(desk.driver).send_keys(Keys.TAB).perform()
        raise AssertionError("Tab reaches " + selector)

    desk.reload()
    desk.has("[data-port=naha]")
    press("#book_slot")
    press("[data-port=naha]")
    desk.sees("#offer .sentences", "Use naha, pad A")
    press("#offer .sign")
    desk.sees("#booked h3:focus", "Reserved")
    has_reservations(cluster, 6)


def a_new_key_waits_for_the_authority(cluster, desk, is_accessible):
    desk.go("keys")
    desk.has("#view-keys > .details")  # the view is complete, and stays in place
    desk.press(".fold summary")
    desk.press("#make-key")
    desk.sees("#view-keys", "not registered")
    desk.check_looks(is_accessible, "keys")
    key = desk.read("[data-key]:has(.badge.warn) code")[0]
    row = f'[data-key="{key}"]'
    cluster.wallet("authority", f"register operator --name carol --party {key}")
    desk.sees(row, "carol")
    desk.press(row + " .forget")
    desk.sees(row, "cannot be recovered")
    desk.press(row + " .danger")
    until(lambda: not desk.read(row), 10, "the key is gone")


def the_devices_view_is_accessible(desk, is_accessible):
    """test_desk_devices.py tests what it does."""
    desk.go("devices")
    desk.has("#invite .qr")
    is_accessible(desk)
    desk.enter("#invite [name=request]", f"{'a' * 64}.{'b' * 128}.")
    desk.sees("#device-task", "This request is not for alice")
    is_accessible(desk)


def test_desk():
    with axe() as is_accessible, Cluster(nodes=3, web=True) as cluster, browser() as driver:
        set_policies(cluster)
        only_a_demo_gives_keys(cluster)
        wrong_questions_are_refused(cluster)
        desk = Desk(driver, cluster, at=address(cluster))
        four_clicks_book_a_flight(cluster, desk)
        a_dry_run_changes_nothing(cluster, desk)
        the_clock_has_summer_time(desk)
        a_rule_says_why(desk)
        desk.check_looks(is_accessible, "book")
        the_next_free_time_is_one_click(cluster, desk)
        a_new_price_is_not_signed_unseen(cluster, desk)
        a_click_signs_what_it_began_on(desk)
        keys_alone_book_a_slot(cluster, desk)
        desk.check_looks(is_accessible, "booked")
        the_devices_view_is_accessible(desk, is_accessible)
        a_new_key_waits_for_the_authority(cluster, desk, is_accessible)
        cluster.script("stop", "web")
        desk.sees("#link", "No connection")
        desk.check_console()
