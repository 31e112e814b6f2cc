"""tests/system/extras/web/test_desk_start.py -- the desk is amber whenever a port may start the
aircraft, the pilot can stop that, and an aircraft gets through its day.
Skipped without Selenium.

The test is the ports' controller. The ledger begins with protocol version 2, which the
desk refuses.
"""

# test: ci busy needs=web

import contextlib
import glob
import os

from browser import browser
from cluster import Cluster, until
from desk import Desk
from desk_tab import Tab
from heartbeats import beating
from pyclient import now_ms
from signer import Signer

AMBER = "The aircraft may start. Stay clear"
STILL = "The port will not start the aircraft"
VALID_UNTIL = """
import("/desk/wire.js").then(({openTx}) => arguments[0](openTx(sent).validUntil));
"""
# Return how many starts an unanswered request means, with each of these answers.
STARTS = """
const [answers, done] = arguments;
const request = {reservation: "a", aircraft: "JA", version: 5, validUntil: 10000};
import("/desk/start.js").then(({possibleStarts}) => done(answers.map((answer) =>
    possibleStarts({flight: {reservation: "b", aircraft: "JA", version: 9},
        take_offs: [], as_of: {time: 0}, now: 0, age: 0, ...answer}, [],
    [request]).length)));
"""


def flight(tab, aircraft, origin, goal, start=2, arrive=1200):
    """Book a flight, and open it. Return the ids of its halves."""
    alice = tab.signers["alice"]
    first = alice.reserve(*origin.split("/"), start, start + 600, aircraft, 1)
    second = alice.reserve(*goal.split("/"), arrive, arrive + 300, aircraft, 2)
    assert alice.do("op_join", first=first, second=second)[0] == "granted", "join"
    tab.go("pilot?reservation=" + second.hex())
    tab.sees("#request", first.hex()[:8])
    return first.hex(), second.hex()


def report(tab, rule, reservation):
    tab.report(rule, tab.row(reservation))


def confirm(tab, name):
    tab.press(f"[name={name}]")
    tab.press("dialog .sign")


def shot(tab, name):
    if os.environ.get("PERCH_SHOTS"):
        tab.check_looks(lambda _: None, name)


@contextlib.contextmanager
def never_still(tab):
    tab.sees("#verdict.amber", AMBER)
    tab.run("wasStill = false")
    yield
    tab.has("#verdict.amber")
    assert not tab.run("return wasStill"), "the page has excluded a start"


def an_old_network_is_named_until_its_upgrade(cluster, driver):
    def upgrade():
        words = f"upgrade --protocol-version 4 --height {tab.get('status')['height'] + 2}"
        return cluster.try_wallet("authority", words)[0] == 0

    def is_upgraded():
        cluster.wallet("bob", "describe-party --display-name", f"Bob {now_ms()}")  # makes a block
        return not tab.read("#old-network")

    tab = Tab(driver, cluster, None, party=None)
    tab.press('[data-party="alice"]')
    tab.sees("#old-network", "runs protocol version 2, and the desk needs version 4")
    assert not tab.read("#tabs a"), "no view signs an operation"
    until(upgrade, 30, "the upgrade is planned")
    until(is_upgraded, 30, "the page sees the upgrade")
    tab.has('#tabs [href="#pilot"]')
    return tab


def a_colleagues_request_is_seen_and_stopped(tab, port, first):
    assert tab.request("alice", first) == "granted"
    tab.shows("other_asked", AMBER)
    with never_still(tab):
        tab.reload()
        tab.shows("other_asked")
    port.front().sees("#port-requests .request", "asked to take off")
    shot(port, "port-asked")
    tab.front().go("flights")
    tab.sees("#alerts [data-risk=request]", "A request to take off is open")
    shot(tab, "list-asked")
    tab.go("pilot?reservation=" + first)
    confirm(tab, "emergency")
    tab.sees("#done", "The abort is recorded. No emergency")
    tab.shows("aborted", STILL)
    shot(tab, "aborted")
    tab.row(first, state="confirmed", asked=0)


def an_abort_overtakes_a_lost_request(tab, first):
    """A fast clock does not prolong the request."""
    tab.fault(wall=60000)
    tab.shows("clock")
    tab.has("#request .sign[aria-disabled=true]")
    tab.fault(wall=4000, lost="request")
    tab.press("#request .sign")
    with never_still(tab):
        tab.has("#outbox [data-state=waiting]")
        assert tab.driver.execute_async_script(VALID_UNTIL) <= now_ms() + 10000, (
            "the request expires within 10 s"
        )
        version = tab.run("return JSON.parse(localStorage['take-offs']).at(-1).version")
        tab.press("[name=abort]")
    tab.sees("#done", "Call the port now")
    shot(tab, "unsent")
    tab.fault()
    tab.sees("#done", "The abort is recorded")
    tab.shows("aborted", STILL)
    assert tab.request("alice", first, version=version) == "version", "the late request is refused"

    counts = tab.driver.execute_async_script(
        STARTS,
        [
            {},
            {"now": 14999},
            {"now": 99000, "age": None},
            {"now": 15000},
            {"as_of": {"time": 10000}},
            {"flight": {"reservation": "a", "aircraft": "JA", "version": 5}},
            {"flight": {"reservation": "a", "aircraft": "JA", "version": 6}},
        ],
    )
    assert counts == [1, 1, 1, 0, 0, 1, 0]


def staff_see_that_it_has_stayed(port):
    port.front().sees("[data-lock=A]", "the clearance of JA03 to take off ended")
    port.sees("[data-pad=A] .badge", "locked")
    port.press("[data-lock=A] [data-task=stayed]")
    port.sees("#lock-task .sentences", "JA03 is still on the pad")
    port.has("#lock-task .sign[aria-disabled=true]")
    shot(port, "port-lock")
    for control in "[name=sure]", ".sign":
        port.press("#lock-task " + control)
    port.has("#lock-report.good")
    until(lambda: not port.read("[data-lock]"), 20, "the lock has ended")


def an_aborted_clearance_is_amber_until_stayed(tab, port, first, landing):
    row = tab.ask(first)
    with never_still(tab):
        tab.clear(row)
        tab.shows("cleared")
        tab.press("[name=abort]")
        tab.shows("aborted", "has not yet reported")
        shot(tab, "withdrawn")
        tab.row(landing, airborne=True)
    staff_see_that_it_has_stayed(port)
    tab.front()
    tab.shows("stayed", STILL)
    assert tab.run("dispatchEvent(new Event('offline'));return verdict.matches('.amber')"), (
        "no connection excludes no start"
    )


def a_delivery_is_early_twice(tab, first, landing):
    """Its way home ends in a field."""
    assert tab.request("alice", landing) == "granted"
    tab.clear(tab.ask(first))
    report(tab, "op_departed", first)
    tab.shows("voided")
    tab.sees("#request .sign", "Ask to land early")
    shot(tab, "early")
    tab.clear(tab.ask(landing))
    tab.shows("cleared", "Cleared to land")
    report(tab, "op_landed", landing)

    back, home = flight(tab, "JA03", "naha/A", "haneda/A", 1800, 3000)
    tab.ask(back)
    tab.go("pilot?reservation=" + landing)
    tab.sees("#verdict.amber", "Another request can start the aircraft")
    tab.press("[name=abort]")
    tab.row(back, asked=0)
    tab.press("#next-leg")
    tab.has("#leave")
    shot(tab, "leave")
    tab.press("#leave .sign")
    tab.clear(tab.asked(back))
    tab.shows("cleared", "Cleared to take off")
    tab.press("[name=abort]")
    tab.row(back, state="confirmed")
    report(tab, "op_departed", back)
    tab.sees("#done", "too late: the aircraft has taken off")
    tab.press("[name=more]")
    tab.press("[name=end]")
    tab.has("dialog .sign[aria-disabled=true]")
    confirm(tab, "on-ground")
    tab.sees("#done", "The flight has ended")
    tab.row(home, presumed=True)


def staff_report_a_parked_aircraft_gone(tab, port):
    slot = tab.signers["alice"].reserve("haneda", "A", 2, 600, "JA04", 2).hex()
    assert tab.request("alice", slot) == "granted"
    tab.clear(tab.asked(slot))
    port.front().press("[data-lock=A] [data-task=landed]")
    for control in "[name=sure]", ".sign":
        port.press("#lock-task " + control)
    port.has("#lock-report.good")
    tab.front().row(slot, state="occupied", unidentified=False)
    tab.signers["haneda"].do("op_parked", port="haneda", pad="A", aircraft="JA04")
    tab.choose(slot)
    tab.has(".flight[data-state=parked]")
    port.front().press("#port-board [data-bar][title*=parked]")
    port.sees("[data-pad=A] .pad", "occupied")
    port.press("[data-pad=A] .pad")
    port.press("[data-pad=A] [data-task=vacate]")
    shot(port, "vacate")
    port.press("#port-task .sign")
    port.sees("#port-report", "as empty")
    tab.front().row(slot, state="released")


def a_late_report_of_the_staff_is_no_incursion(tab, port):
    slot = tab.signers["alice"].reserve("haneda", "A", 2, 600, "JA09", 2).hex()
    assert tab.request("alice", slot) == "granted"
    tab.clear(tab.asked(slot))
    port.front().press("[data-lock=A] [data-task=landed]")
    assert not port.read("#lock-task [data-choice]"), "the clearance is in force"

    tab.do("haneda", "op_revoke", slot)
    port.sees("[data-lock=A]", "to land ended")
    port.press("#lock-task [name=sure]")
    port.has("#lock-task .sign[aria-disabled=true]")
    port.press("#lock-task [data-choice=within]")
    shot(port, "port-late")
    port.press("#lock-task .sign")
    port.has("#lock-report.good")
    tab.front().row(slot, on_pad=True)
    assert not tab.get("ports?prefix=haneda")["ports"][0]["pads"][0]["blocked"]
    tab.cluster.wallet("haneda", "vacated --port haneda --pad A")


def staff_report_what_a_frozen_sensor_has_missed(tab, port):
    slot = tab.signers["alice"].reserve("haneda", "A", 2, 600, "JA10", 2).hex()
    assert tab.request("alice", slot) == "granted"
    tab.clear(tab.asked(slot))
    port.front().press("[data-lock=A] [data-task=landed]")
    tab.do("haneda", "op_revoke", slot)
    port.sees("[data-lock=A]", "to land ended")
    tab.cluster.wallet("haneda", "unused haneda/A")
    port.sees("#lock-missed", "If you see JA10 there")
    shot(port, "port-missed")
    port.press("#lock-missed [data-task=place]")
    port.sees("#port-task .sentences", "JA10 stands on")
    port.enter("#port-task [name=aircraft]", "ja11")
    port.sees("#port-task .sentences", "JA11 stands on")
    shot(port, "port-place")
    port.press("#port-task .sign")
    port.sees("[data-pad=A] .standing", "The staff reported JA11")
    port.sees("[data-pad=A] .pad", "occupied")
    assert not port.read("[data-task=place]"), "a closed card has no such button"
    shot(port, "port-standing")

    tab.cluster.wallet("authority", "terminate", slot, "--reason", "a test")
    tab.front()
    slot = tab.signers["alice"].reserve("haneda", "A", 2, 600, "JA12", 2).hex()
    tab.go("pilot?reservation=" + slot)
    tab.sees("#request", slot[:8])
    tab.ask(slot)
    tab.sees("#verdict", "report JA11 on pad A")
    shot(tab, "standing")
    port.front().press("[data-pad=A] [data-task=vacate]")
    port.press("#port-task .sign")
    until(lambda: not port.read(".standing"), 20, "the report has ended")
    port.press("[data-pad=A] .pad")
    port.has("[data-pad=A] [data-task=place]")
    shot(port, "port-opened")
    port.press("#port-task .dismiss")
    tab.front().cluster.wallet("alice", "cancel", slot)


def an_unreported_flight_has_an_emergency(tab):
    """The aircraft has left without a clearance, and no port has seen that."""
    later = tab.signers["alice"].reserve("kansai", "A", 7200, 7500, "JA08", 2).hex()
    tab.go("pilot?reservation=" + later)
    tab.sees("#request", later[:8])
    confirm(tab, "emergency")
    tab.press("#in-air .sign")
    tab.sees("#done .bad", "call the port now")
    shot(tab, "not-due")
    tab.row(later, asked=0)

    first, landing = flight(tab, "JA07", "kansai/A", "naha/A", arrive=2400)
    until(lambda: now_ms() > tab.row(first)["start"] + 1000, 20, "the flight is due")
    tab.ask(first)
    tab.press("[name=emergency]")
    tab.press('[data-place="kansai/A"]')
    tab.press("dialog .sign")
    tab.sees("#done", "No emergency is recorded")
    tab.press("#in-air .sign")
    tab.sees("#done", "The emergency is recorded. You have kansai, pad A")
    tab.has("[data-phase=emergency]")
    shot(tab, "in-air")
    tab.clear(tab.asked(landing))
    tab.shows("cleared", "Cleared to land")


def all_views_name_a_port_that_is_not_ready(tab, port):
    tab.signers["alice"] = Signer(tab.cluster, "alice")  # the node has restarted
    first, _ = flight(tab, "JA06", "kansai/B", "haneda/B")
    cause = "haneda is not ready: its controller's clock is wrong."
    tab.sees("#destination.warn", "It is not known whether haneda is ready")
    shot(tab, "pilot-unknown")

    with beating(tab.cluster, "haneda", "clock"):
        tab.ask(first)
        tab.shows("destination", cause)
        shot(tab, "pilot-unready")
        tab.go("flights")
        tab.reload()
        tab.sees("#alerts [data-risk=unready]", cause)
        shot(tab, "board-unready")
        tab.cluster.wallet("alice", "abort", first)
        tab.choose(first)
        tab.sees(".flight", "billed as a no-show")
        port.front().sees("[data-controller=unready]", cause)
        shot(port, "port-unready")
    tab.front()


def a_terminated_take_off_stays_amber(tab):
    """The pad may obey its order, whichever flight the page shows."""
    cluster, node = tab.cluster, tab.cluster.wait_leader()
    first, _ = flight(tab, "JA05", "haneda/A", "haneda/A")
    tab.clear(tab.ask(first))
    cluster.wallet("authority", "terminate", first, "--reason", "a test")
    flight(tab, "JA05", "haneda/A", "naha/A", 7200, 9000)
    tab.shows("unasked", AMBER)

    def has_snapshot():
        """The node offers its last snapshot but one, which must follow the clearance."""
        for _ in range(3 * 20):
            tab.signers["naha"].do("op_vacated", port="naha", pad="A", time=now_ms(), by_person=1)
        return glob.glob(f"{cluster.dir}/**/*.snapshot", recursive=True)

    # The new server starts from a state that has no trace of the take-off.
    with never_still(tab):
        cluster.script("stop", "web")
        cluster.set_conf(node, "keep-blocks = 20")
        cluster.script("restart", node)
        tab.signers["naha"] = Signer(cluster, "naha")
        until(has_snapshot, 60, "a snapshot")
        cluster.script("restart", "web")
        tab.shows("unasked", "The server has restarted")
        tab.go("pilot?reservation=" + first)
        tab.shows("unknown", "It has ended, or the address is wrong")
    shot(tab, "missing")
    tab.press("#choose")
    tab.has(".choices")


def test_desk_start():
    with Cluster(nodes=1, web=True, protocol=2) as cluster, browser() as driver:
        tab = an_old_network_is_named_until_its_upgrade(cluster, driver)
        port = Desk(driver, cluster, "haneda", new_tab=True)
        tab.front()

        cluster.wallet("authority", "set-port --name haneda --no-show 20m")
        first, landing = flight(tab, "JA03", "haneda/A", "naha/A")
        a_colleagues_request_is_seen_and_stopped(tab, port, first)
        an_abort_overtakes_a_lost_request(tab, first)
        an_aborted_clearance_is_amber_until_stayed(tab, port, first, landing)
        a_delivery_is_early_twice(tab, first, landing)
        staff_report_a_parked_aircraft_gone(tab, port)
        a_late_report_of_the_staff_is_no_incursion(tab, port)
        staff_report_what_a_frozen_sensor_has_missed(tab, port)
        a_terminated_take_off_stays_amber(tab)
        all_views_name_a_port_that_is_not_ready(tab, port)
        an_unreported_flight_has_an_emergency(tab)
        tab.check_console()
