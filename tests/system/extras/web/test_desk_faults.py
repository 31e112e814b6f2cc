"""tests/system/extras/web/test_desk_faults.py -- one click at the desk books once, and the desk
says what is true: in a race, after a reload, when the leader dies, and when its
server lies.
"""

# test: ci busy seconds=110 needs=web

import contextlib
import itertools
import json
import os
import signal
import threading
import time

import msgpack

from browser import browser
from cluster import Cluster, until
from desk import Desk
from pyclient import pack, unpack
from relay import Relay

DAY = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 2 * 86400))
PRICE = 500
HOURS = itertools.count(1)  # each booking has an hour of its own
# What the page has called reserved since it was loaded, even for a moment.
SPY = """
window.claims = 0;
new MutationObserver(() => {
    claims += document.querySelectorAll("#booked, [data-state=granted]").length;
}).observe(document, {subtree: true, childList: true, attributes: true});
"""
# A read waits for the earlier writes. A reload before those shows the last booking again.
FLUSH = """
import("/desk/store.js").then(({readAll}) => readAll("outbox")).then(() => arguments[0]());
"""
WISH = """
const [day, time] = arguments;
document.querySelector("#date").value = day;
document.querySelector("#time").value = time;
document.querySelector("#time").dispatchEvent(new Event("change"));
"""


def wish(desk, hour=None):
    """Fill in the form for a slot on haneda's pad A. Return its hour."""
    hour = hour or f"{next(HOURS):02d}"
    desk.driver.execute_async_script(FLUSH)
    desk.reload()
    desk.run(SPY)
    desk.has("#offer .sentences")
    desk.press("#book_slot")
    desk.enter("#day-0 select", "A")
    desk.run(WISH, DAY, hour + ":00")
    desk.sees("#offer .sentences", hour + ":00–" + hour + ":05")
    return hour


def booked(cluster, hour):
    """Return the operators of the reservations in an hour, by their starts."""
    final = max(
        chain["final_height"]
        for node in cluster.status()["nodes"]
        if node["up"]
        for chain in node["chains"]
    )

    def present():
        found = cluster.wallet("bob", f"inquire haneda --from {DAY}T{hour}:00:00Z --for 59m")
        return found["as_of"]["height"] >= final and found

    names = {cluster.public_key(name): name for name in ("alice", "bob")}
    return [
        names[row["operator"]]
        for row in until(present, 20, "the evaluator has all blocks")["reservations"]
    ]


def is_booked_once(cluster, hour):
    assert booked(cluster, hour) == ["alice"]


def claims_nothing(desk):
    assert desk.run("return claims") == 0, "the desk has said reserved"


@contextlib.contextmanager
def hooked(relay, **hooks):
    relay.hooks = hooks
    yield
    relay.hooks = {}


def changed(answer, **fields):
    return answer[0], json.dumps({**json.loads(answer[1]), **fields}).encode()


# ---- a race ----


def two_tabs_want_one_pad(cluster, relay, alice):
    """Neither transaction reaches the nodes before both are signed."""
    both, signed = threading.Event(), set()

    def together(body, forward):
        signed.add(body)
        if len(signed) == 2:
            both.set()
        both.wait()
        return forward()

    hour = wish(alice)
    tabs = {"alice": alice, "bob": Desk(alice.driver, cluster, "bob", new_tab=True, at=relay.desk)}
    wish(tabs["bob"], hour)
    with hooked(relay, transactions=together):
        for tab in tabs.values():
            tab.front().press("#offer .sign")
        for tab in tabs.values():
            tab.front().has("#booked, #obstacle.bad")

    winners = [name for name, tab in tabs.items() if tab.front().read("#booked")]
    assert len(winners) == 1, winners
    (other,) = set(tabs) - set(winners)
    loser = tabs[other].front()
    loser.sees("#obstacle", winners[0] + " has haneda, pad A")
    claims_nothing(loser)
    loser.sees("#offer .sign", "next free time")
    loser.press("#offer .sign")
    loser.sees("#booked", "Reserved")
    assert booked(cluster, hour) == [*winners, other], "one slot for each"
    tabs["bob"].front().driver.close()
    alice.front()


# ---- lost answers ----


def a_reload_books_once(cluster, relay, desk):
    """Reload before the server has the transaction, before its answer comes,
    before the proof comes, and afterwards."""
    for path, passes in (("transactions", False), ("transactions", True), ("certified", True)):
        arrived, reloaded = threading.Event(), threading.Event()

        def hold(_, forward, passes=passes, arrived=arrived, reloaded=reloaded):
            if passes:
                forward()
            arrived.set()
            reloaded.wait()

        hour = wish(desk)
        with hooked(relay, **{path: hold}):
            desk.press("#offer .sign")
            until(arrived.is_set, 20, "the request comes")
            claims_nothing(desk)
            desk.reload()
            desk.sees("#outbox li", hour + ":00–")
            assert not desk.read("[data-state=granted]"), "nothing is proved"
        reloaded.set()
        desk.sees("#outbox [data-state=granted]", "Reserved.")
        desk.sees("#outbox details", "has verified block")
        desk.reload()
        desk.press("#outbox [data-state=granted] button")
        is_booked_once(cluster, hour)


def the_leader_dies(cluster, relay, desk):
    """It dies with the transaction in its socket, or with its block final."""
    for is_final in False, True:
        hour, leader = wish(desk), cluster.wait_leader()
        arrived, dead, sent = threading.Event(), threading.Event(), []

        def lose(body, forward, first=is_final, arrived=arrived, dead=dead, sent=sent):
            sent.append(body)
            if dead.is_set():
                return forward()
            if not first:
                arrived.set()
            forward()
            arrived.set()
            dead.wait()
            return None

        with hooked(relay, transactions=lose):
            if not is_final:
                os.kill(cluster.pid(leader), signal.SIGSTOP)
            desk.press("#offer .sign")
            until(arrived.is_set, 20, "the transaction comes")
            cluster.script("kill", leader)
            claims_nothing(desk)
            dead.set()
            desk.sees("#booked", "Reserved", 60)
        assert len(sent) > 1 and len(set(sent)) == 1, "the same bytes again"
        cluster.script("restart", leader)
        cluster.wait_agreement()
        is_booked_once(cluster, hour)


# ---- a server that lies ----


def doubts(cluster, relay, desk, words, **hooks):
    """While the server lies, the outcome stays open. Then it is proved."""
    hour = wish(desk)
    with hooked(relay, **hooks):
        desk.press("#offer .sign")
        desk.sees("#outbox [data-state=waiting]", words)
        claims_nothing(desk)
    desk.sees("#booked", "Reserved")
    is_booked_once(cluster, hour)


def final_needs_a_proof(cluster, relay, desk):
    def with_signatures(change):
        def hook(_, forward):
            status, body = forward()
            block, signatures, *rest = msgpack.unpackb(body)
            return status, msgpack.packb([block, change(signatures), *rest])

        return hook

    def spoil(signatures):
        return [[*rest, bytes([last[0] ^ 1]) + last[1:]] for *rest, last in signatures]

    # The named block is final, but has another transaction.
    other = cluster.wallet("bob", "reserve --port naha --pad A --from +9h --for 5m")["height"]
    final = json.dumps({"status": "final", "height": other}).encode()
    doubts(cluster, relay, desk, "no valid proof", transactions=lambda *_: (200, final))
    for change in (spoil, lambda signatures: signatures[:1], lambda signatures: 3 * signatures[:1]):
        doubts(cluster, relay, desk, "no valid proof", certified=with_signatures(change))


def a_refusal_needs_one_too(cluster, relay, desk):
    """The server has passed the transaction on, and denies it."""

    def deny(_, forward):
        forward()
        return 422, json.dumps({"error": "quota", "text": "No."}).encode()

    doubts(cluster, relay, desk, "not known yet", transactions=deny)


def planning(price, **fields):
    """Return a hook that gives a plan's priced slot this price, and these fields."""

    def hook(_, forward):
        answer = forward()
        txs = json.loads(answer[1])["transactions"]
        for step in (step for tx in txs for step in tx["steps"] if step["price"]["price"]):
            op = unpack("op_reserve", bytes.fromhex(step["body"]))
            step["body"] = pack("op_reserve", **op | fields | {"price_max": price}).hex()
        cost = [{"currency": "JPY", "more": price, "fees": 0}]
        return changed(answer, transactions=txs, cost=cost)

    return hook


def a_false_price_is_not_paid(cluster, relay, desk):
    with hooked(relay, plan=planning(900)):
        wish(desk)
        desk.sees("#offer .sentences", "at most 900 JPY")
        desk.press("#offer .sign")
        desk.sees("#booked", f"{PRICE} JPY")
    assert "900 JPY" not in desk.read("#booked dl")[0], "the block's price counts"

    with hooked(relay, plan=planning(1)):
        hour = wish(desk)
        desk.sees("#offer .sentences", "at most 1 JPY")
        desk.has("#next")  # the dry run's warning moves the button
        desk.press("#offer .sign")
        desk.has("#obstacle.bad #next")  # the refusal outlasts the next dry run
        desk.sees("#obstacle.bad", f"is {PRICE} JPY now")

    with hooked(relay, plan=planning(PRICE, tier=1)):
        desk.enter("#book_length", "6")
        desk.sees("#offer", "does more than you asked for")
        assert not desk.read("#offer .sign")
    desk.enter("#book_length", "5")
    claims_nothing(desk)
    assert booked(cluster, hour) == [], "nothing is booked"


# ---- keys and voters ----

EXPORT = """
const done = arguments[0];
import("/desk/store.js").then(({readAll}) => readAll("keys")).then((rows) =>
    Promise.all(rows.map(({secret}) => crypto.subtle.exportKey("pkcs8", secret)
        .then(() => "read", ({name}) => name)))).then(done);
"""


def no_script_reads_a_key(desk):
    got = desk.driver.execute_async_script(EXPORT)
    assert got == 2 * ["InvalidAccessError"]


def a_reset_needs_the_users_word(cluster, desk):
    stays, *lost = [node["name"] for node in cluster.json["nodes"]]
    cluster.wait_agreement()
    for name in lost:
        cluster.script("kill", name)
    until(
        lambda: (
            cluster.try_wallet(
                "authority", "reset-nodes --name", stays, "--yes", "--timeout", "60s"
            )[0]
            == 0
        ),
        60,
        "a reset",
    )

    def complains():
        desk.reload()
        desk.has("#link .message, #offer .sign:not([aria-disabled=true])")
        return "was reset" in desk.read("#link")[0]

    until(complains, 60, "the desk believes no reset")
    desk.go("keys")
    for path in cluster.json["genesis"], cluster.json["genesis"] + ".members":
        desk.has("#members")
        desk.driver.find_element("css selector", "#members").send_keys(path)
        if path == cluster.json["genesis"]:
            desk.sees("#view-keys [role=alert]", "not the file GENESIS.members")
    desk.sees("#view-keys .note", "Network demo")
    desk.go("book")
    hour = wish(desk)
    desk.press("#offer .sign")
    desk.sees("#booked", "Reserved")
    is_booked_once(cluster, hour)


def test_desk_faults():
    with Cluster(nodes=3, web=True) as cluster, Relay(cluster) as relay, browser() as driver:
        cluster.wallet(
            "haneda", "set-price --port haneda --name base --currency JPY --price", str(PRICE)
        )
        desk = Desk(driver, cluster, "alice", at=relay.desk)
        for case in (
            two_tabs_want_one_pad,
            a_reload_books_once,
            final_needs_a_proof,
            a_refusal_needs_one_too,
            a_false_price_is_not_paid,
            the_leader_dies,
        ):
            case(cluster, relay, desk)
            print(case.__name__ + ": ok", flush=True)
        no_script_reads_a_key(desk)
        a_reset_needs_the_users_word(cluster, desk)
        desk.check_console()
