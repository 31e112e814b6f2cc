"""tests/system/extras/web/test_desk_pilot.py -- the pilot's view follows the flight, and diverts
it. Skipped without Selenium.

Tables test the pure decisions. One flight has a phone of role `fly`, and real controllers.
"""

# test: ci busy needs=web guards=services/extras/web/page/desk/pilot

import os
import sys
from shlex import split

import pytest

from browser import axe, browser
from cluster import BIN, Cluster, until
from desk import Desk
from desk_tab import Tab
from pyclient import now_ms
from signer import Signer

CALL = """
const [module, name, cases, done] = arguments;
import(`/desk/${module}.js`).then((all) => cases.map((values) => all[name](...values)))
    .then(done, (error) => done(error.stack));
"""
PAD_TROUBLE = """
const [row, ports, done] = arguments;
Promise.all([
  import("/desk/no_clearance.js"),
  import("/desk/ledger.js").then(({openLedger}) => openLedger().module()),
]).then(([{padTrouble}, verifier]) => done(padTrouble(verifier, row, ports, 0)));
"""
SEEMS_DOWN = """
const [row, trouble, done] = arguments;
import("/desk/pilot/phase.js").then(({seemsDown}) => done(seemsDown({row, legs: [row], trouble})));
"""
# True if a finger reaches the element without scrolling.
IN_REACH = """
scrollTo(0, 0);
const element = document.querySelector(arguments[0]);
const {x, width, bottom} = element.getBoundingClientRect();
return element.contains(document.elementFromPoint(x + width / 2, bottom - 3));
"""
HAS_ALARM = "return document.querySelector('#setback > *')?.checkVisibility()"
# The next transaction stays on its way until deliver() is called.
DELAY_NEXT = """
const send = window.fetch;
window.fetch = (address, options) => {
  if (!String(address).endsWith("/transactions")) return send(address, options);
  window.fetch = send;
  window.deliver = () => send(address, {...options, signal: null});
  return new Promise(() => {});
};
"""
# Collect each text that the page shows in `texts`, also one that lasts for a single drawing.
OBSERVE = """
window.observer?.disconnect();
window.texts = [];
const note = () => {
  const text = document.querySelector("main").innerText;
  if (text !== texts.at(-1)) texts.push(text);
};
window.observer = new MutationObserver(note);
observer.observe(document.body, {subtree: true, childList: true, characterData: true});
note();
"""
# Play a server that answers each request about a reservation with this status and body.
ANSWER = """
const [status, body] = arguments;
window.honestFetch ??= window.fetch;
window.played = 0;
window.fetch = async (address, options) => {
  if (!status || !/flights\\/\\w+$/.test(address)) return honestFetch(address, options);
  const times = {started: 1, uptime: Math.round(performance.now()), now: Date.now(), age: null};
  played++;
  return Response.json({...body, ...times}, {status});
};
"""
# The aircraft obeys each order at once.
PADS = """
import sys
pads = {"A": " ".join(sys.argv[1:])}
for line in sys.stdin:
    order, pad, *rest = line.split()
    if order == "measure":
        print(pad, pads.get(pad, "empty"), flush=True)
    elif order in ("depart", "land"):
        pads[pad] = "empty" if order == "depart" else "occupied " + rest[0]
"""


@pytest.fixture(scope="module")
def phone():
    with axe() as is_accessible, Cluster(nodes=1, web=True) as cluster, browser() as driver:
        tab = Tab(driver, cluster, is_accessible, party=None)
        tab.look(390, height=664)
        yield tab


def call(tab, module, name, cases):
    found = tab.driver.execute_async_script(CALL, module, name, list(cases))
    assert isinstance(found, list), found
    return found


# ---- the phases ----


def changed(row, state, cause, moved=False, **more):
    return {**row, "state": state, "change": {"cause": cause, "moved": moved, "height": 5}, **more}


def ended(row, cause):
    return {**row, "state": "released", "change": {"from": row["state"], "cause": cause}}


def case(reason, *legs, stage=None, left=60000, **more):
    """Return a situation at the time 100. It follows its first leg."""
    row = legs[0] if legs else None
    clearance = {"movement": 1 if row and row["movement"] == "departure" else 2}
    return {
        "row": row,
        "legs": legs,
        "verdict": {"reason": reason, "left": left, "clearance": clearance},
        "starts": [{**OFF, "stage": stage}] if stage else [],
        "mayStart": bool(stage) or reason == "unheard",
        "now": 100,
        **more,
    }


A, B = ({"port": "kansai", "pad": pad} for pad in "AB")
SLOT = {**A, "state": "confirmed", "start": 0, "end": 900, "asked": 0, "asked_in": 0, "nonce": 0}
OFF = {**SLOT, "reservation": "1", "movement": "departure"}
LAND = {**SLOT, "reservation": "2", "movement": "arrival", "start": 500}
ASKED, LEFT = {**OFF, "asked": 1}, {**OFF, "unreported": True}
AIR = {**LAND, "airborne": True}
FINAL = {**AIR, "state": "cleared"}
LOST = changed(AIR, "contingent", "time", end=100)
MAYDAY = {**AIR, "state": "contingent", "emergency": True, "asked": 1}
DOWN = changed(LAND, "occupied", "landed")
UNSURE = {**DOWN, "unidentified": True}
STOPPED, CLOSED = {"reason": "stopped"}, {"reason": "closed"}
AHEAD = {"reason": "emergency_ahead"}

# Colour, head, where, step, start and buttons; then the situations that give them.
PHASES = {
    "grey unbooked ground unbooked no": [case("state", {**OFF, "state": "held"})],
    "grey early ground early no": [case("unasked", OFF, LAND, now=-1)],
    "grey ready ground ready no": [case("unasked", OFF, LAND), case("unasked", OFF)],
    "grey ready ground ready no abort": [case("aborted", OFF, LAND)],
    "grey slot expected slot no emergency": [
        case("unasked", LAND),
        case("unasked", {**OFF, "movement": "any"}),
    ],
    "amber waiting ground waiting may abort emergency": [case("asked", ASKED, stage="asked")],
    "green take_off maybe take_off - abort emergency": [
        case("cleared", {**LEFT, "state": "cleared"}, AIR, stage="cleared")
    ],
    "amber unreported maybe unreported may abort emergency": [
        case("expired", LEFT, AIR, stage="cleared")
    ],
    "blue flying bound flying - around emergency": [
        case("unasked", AIR),
        case("unasked", AIR, trouble=CLOSED, isBarred=False),
    ],
    "amber ready ground call_first no": [case("unasked", OFF, LAND, emergency=AHEAD)],
    "amber waiting ground abort_or_call may abort emergency": [
        case("asked", ASKED, LAND, stage="asked", emergency=AHEAD)
    ],
    "amber holding expected call_or_divert no around emergency": [
        case("locked", {**LAND, "asked": 1, "start": 0}, emergency=AHEAD)
    ],
    "amber stopped ground stopped no abort": [case("stopped", OFF, LAND, emergency=AHEAD)],
    "amber flying bound call_or_divert - around emergency": [case("unasked", AIR, emergency=AHEAD)],
    "blue holding bound holding - around emergency": [
        case("asked", {**AIR, "asked": 1}),
        case("locked", {**AIR, "asked": 1}),
        case("checking", FINAL),
    ],
    "green land bound land - around emergency": [
        case("cleared", FINAL),
        case("cleared", {**MAYDAY, "state": "cleared"}),
    ],
    "green land bound late - around emergency": [case("cleared", FINAL, left=9999)],
    "red withdrawn bound withdrawn - around emergency": [
        case("revoked", AIR),
        case("unproved", FINAL),
    ],
    "blue holding bound wait_or_choose - around emergency": [
        case(reason, {**AIR, "asked": 1})
        for reason in ("silent", "unready", "port_refused", "lock_overdue")
    ],
    "grey stopped ground stopped no abort": [case("stopped", OFF, LAND)],
    "red stopped air no_pad - emergency": [case("unasked", AIR, trouble=STOPPED, isBarred=True)],
    "red no_pad air no_pad - emergency": [
        case("unasked", AIR, trouble=CLOSED, isBarred=True),
        case("locked", {**AIR, "asked": 1}, emergency=AHEAD, trouble=AHEAD, isBarred=True),
    ],
    "red unknown air no_pad may_on_ground emergency": [
        case("unheard", AIR, trouble=STOPPED, isBarred=True),
        case("behind", AIR, emergency=AHEAD, trouble=AHEAD, isBarred=True, mayStart=True),
    ],
    "red overstay air ask_or_choose - emergency": [
        case("state", LOST),
        case("state", changed(AIR, "contingent", "go_around", end=100)),
    ],
    "red overstay air ask_or_choose may_on_ground emergency": [case("unheard", LOST)],
    "red moved air moved - around emergency": [
        case("unasked", AIR, isMoved=True),
        case("state", MAYDAY, isMoved=True),
    ],
    "red moved ground replan no": [case("unasked", OFF, LAND, isMoved=True)],
    "red emergency air emergency - emergency": [
        case("asked", MAYDAY),
        case("checking", {**MAYDAY, "state": "cleared"}),
    ],
    "red emergency air declare_here - emergency": [case("other_emergency", MAYDAY)],
    "red emergency air other_pad - emergency": [case("state", MAYDAY, trouble=STOPPED)],
    "red irregular air ask_or_choose - emergency": [
        case("state", changed(AIR, "contingent", "declare_emergency")),
        case("state", {**AIR, "state": "contingent"}),
    ],
    "grey landed pad unidentified no emergency": [
        case("state", UNSURE, mayRecall=True),
        case("state", {**UNSURE, "state": "contingent"}, mayRecall=True),
    ],
    "grey landed pad unidentified no around emergency": [
        case("state", UNSURE, mayRecall=True, isDenied=True)
    ],
    "blue holding maybe announced no abort around emergency": [
        {**case("not_left", OFF, {**LAND, "asked": 1}), "row": {**LAND, "asked": 1}}
    ],
    "grey landed pad landed no": [
        case("state", DOWN),
        case("state", {**DOWN, "state": "contingent", "on_pad": True}),
        case("state", UNSURE),
    ],
    "red emergency air closed_pad - emergency": [
        case("state", MAYDAY, trouble={"reason": "closed"})
    ],
    "red overstay maybe if_flying no abort emergency": [case("aborted", LEFT, LOST)],
    "blue holding bound ask_again - around emergency": [case("still_open", {**AIR, "asked": 1})],
    "grey ready other_pad ready no": [case("unasked", OFF, LAND, elsewhere=DOWN)],
    "grey ready other_flight ready no": [case("unasked", OFF, LAND, elsewhere=AIR)],
    "grey landed pad next no": [case("state", DOWN, hasNext=True)],
    "red overstay pad overstay no": [case("state", {**DOWN, "state": "overstay"})],
    "blue departed departed departed no": [case("state", changed(OFF, "released", "departed"))],
    "grey given_up given_up given_up no emergency": [
        case("state", {**LAND, "state": "contingent", "presumed": True})
    ],
    "grey given_up given_up look no": [case("state", changed(AIR, "cancelled", "end_flight"))],
    "grey cancelled no_slot cancelled no": [case("state", changed(LAND, "revoked", "close_pad"))],
    "grey finished was_on_pad finished no": [
        case("state", ended(DOWN, "vacated")),
        case("state", ended(DOWN, "departed")),
        case("state", ended({**DOWN, "state": "overstay"}, "vacated")),
        case("state", ended({**DOWN, "state": "contingent", "on_pad": True}, "departed")),
        case("state", ended({**DOWN, "movement": "any"}, "vacated")),
        case("state", ended({**UNSURE, "state": "contingent"}, "time")),
    ],
    "grey finished was_on_pad next no": [case("state", ended(DOWN, "vacated"), hasNext=True)],
    "grey finished pad finished no": [case("state", ended(DOWN, "terminate"))],
    "grey finished unreported finished no": [
        case("state", ended({**OFF, "state": "contingent"}, "request_clearance")),
        case("state", ended({**LEFT, "state": "contingent"}, "time")),
    ],
    "grey finished no_slot finished no": [
        case("state", ended({**LAND, "state": "contingent"}, "cancel"))
    ],
    "red terminated maybe terminated no": [case("state", changed(AIR, "revoked", "terminate"))],
    "amber unknown bound unknown may_on_ground around emergency": [
        case("unheard", FINAL),
        case("behind", AIR, mayStart=True),
    ],
    "amber unknown bound missing may_on_ground around emergency": [
        case("unknown", AIR, mayStart=True),
        case("unknown", LOST, mayStart=True),
    ],
    "amber unknown unknown unknown may abort around emergency": [case("unheard")],
}


def test_phases(phone):
    for wanted, cases in PHASES.items():
        for found in call(phone, "pilot/phase", "phaseOf", zip(cases)):
            words = [found[name] or "-" for name in ("colour", "head", "where", "step", "start")]
            assert " ".join(words + found["buttons"]) == wanted
            assert {"around", "emergency"} <= {*found["buttons"], *found["more"]}


def test_a_report_of_another_aircraft_hides_no_blocked_pad(phone):
    row = {**AIR, "reservation": "02" * 16, "port": "naha", "pad": "A", "aircraft": "JA01"}
    standing = {"aircraft": "JA09", "by_person": True}
    for is_blocked in False, True:
        pad = {"name": "A", "open": True, "closures": [], "stops": [], "standing": standing}
        ports = [{"name": "naha", "pads": [{**pad, "blocked": is_blocked}]}]
        trouble = phone.driver.execute_async_script(PAD_TROUBLE, row, ports)
        assert trouble["reason"] == "standing"
        assert phone.driver.execute_async_script(SEEMS_DOWN, row, trouble) == is_blocked


def test_no_phase_hides_a_start(phone):
    cases = [
        one for cases in PHASES.values() for one in cases if one["verdict"]["reason"] != "cleared"
    ]
    for starts, colours in ([{**OFF, "stage": "asked"}], {"amber"}), ([], {"amber", "red"}):
        unsafe = [[{**one, "mayStart": True, "starts": starts}] for one in cases]
        for found in call(phone, "pilot/phase", "phaseOf", unsafe):
            assert found["colour"] in colours, found
            assert found["start"] in ("may", "may_on_ground"), found
            assert "emergency" in found["buttons"], found
            assert found["step"] not in ("landed", "unidentified", "overstay"), found


def test_moves(phone):
    around = changed(AIR, "confirmed", "go_around", True)
    cases = [
        (AIR, A, 0, False),
        (AIR, B, 9, True),  # the server has restarted
        (changed(AIR, "confirmed", "departed"), B, 0, True),
        (changed(AIR, "confirmed", "request_clearance", True), A, 0, False),
        (around, A, 4, True),
        (around, A, 5, False),
        (around, B, 6, False),  # the receipt is ahead of the row
        ({**around, "asked_in": 6}, B, 4, True),  # a colleague has asked there
    ]
    values = ([row, {**pad, "height": height}] for row, pad, height, _ in cases)
    assert call(phone, "pilot/moves", "differs", values) == [one[-1] for one in cases]

    # A go-around names B. In the last case, a colleague has moved the landing there unseen.
    taps = [[{"fields": B, "details": B}, *one] for one in ((A, True), (B, False), (B, True))]
    assert call(phone, "pilot/moves", "isMeant", taps) == [True, True, False]


def test_halves(phone):
    gone = ended(OFF, "departed")
    detached = {**LEFT, "state": "contingent"}
    # The answer's row and its other half, and the list; then the rows and the id to follow.
    cases = [
        (OFF, LAND, [], [OFF, LAND], "1"),
        (LAND, OFF, [], [OFF, LAND], "1"),
        (gone, AIR, [OFF, LAND], [gone, AIR], "2"),  # the list is behind
        (AIR, None, [OFF, LAND], [AIR], "2"),
        (OFF, LAND, [gone, AIR], [OFF, LAND], "2"),  # the list is ahead
        (LAND, OFF, [gone, AIR], [gone, LAND], "2"),
        (detached, None, [OFF, LAND], [detached], "2"),
    ]
    for row, other, listed, legs, followed in cases:
        answer = {"flight": row, "other": other}
        assert call(phone, "pilot/halves", "legsOf", [[answer, listed]]) == [legs]
        assert call(phone, "pilot/halves", "halfToFollow", [[legs, listed, "2"]]) == [followed]
    choices = [[OFF, LAND], [], "2", "2"], [[gone, AIR], [], "2", "1"], [[AIR], [], "2", "1"]
    assert call(phone, "pilot/halves", "halfToFollow", choices) == ["2", "2", "2"]

    # The landing's first answer is on its way. Only the pilot's choice turns back meanwhile.
    waits = ([[OFF, LAND], [OFF, LAND], "2", chosen, "2"] for chosen in (None, "1"))
    assert call(phone, "pilot/halves", "halfToFollow", waits) == ["2", "1"]


def test_late_transactions(phone):
    """The flight's last change, at the time 50, hides no failure."""
    legs = [{"reservation": "01", "change": {"time": 50}}]
    cases = [
        ("declare_emergency", 1, "waiting", 0, True),
        ("declare_emergency", 2, "waiting", 0, False),  # another flight
        ("amend", 1, "waiting", 0, False),  # the dispatcher's
        ("request_clearance", 1, "waiting", 60, True),
        ("request_clearance", 1, "lapsed", 60, False),
        ("go_around", 1, "granted", 60, False),
        ("go_around", 1, "refused", 60, True),
        ("go_around", 1, "refused", 40, True),
        ("abort_take_off", 1, "lapsed", 40, True),
    ]
    for name, byte, state, at, is_shown in cases:
        ops = [{"name": name, "fields": {"reservation": [byte]}}]
        values = {"ops": ops, "state": state, "at": at, "skew": 0}, {"id": "01", "legs": legs}
        assert call(phone, "pilot/actions", "concernsPilot", [values]) == [is_shown], values


# ---- the list of places ----


def test_a_closed_port_is_one_row_after_the_usable_places(phone):
    def pads(names, status, port="kansai", **more):
        kind = "same_port" if port == "kansai" else "nearby"
        return [{"port": port, "pad": pad, "status": status, "kind": kind, **more} for pad in names]

    def rows(*answers):
        shown = []
        for answer in answers:
            [shown] = call(phone, "place_choice", "keepOrder", [[shown, answer]])
        [found] = call(phone, "place_choice", "rowsOf", [[shown]])
        return [row[0]["port"] + "/" + "".join(one["pad"] for one in row) for row in found]

    naha, haneda = pads("B", "free", "naha"), pads("A", "free", "haneda", is_best=True)
    before, closed = pads("ABC", "free") + naha, pads("ABC", "closed") + naha
    assert rows(closed + haneda) == ["haneda/A", "naha/B", "kansai/ABC"]
    assert rows(before, closed + haneda) == ["haneda/A", "naha/B", "kansai/ABC"]
    assert rows(closed, closed + haneda) == ["naha/B", "haneda/A", "kansai/ABC"]
    assert rows(pads("ABC", "free", now="closed") + naha) == ["naha/B", "kansai/ABC"]
    assert rows(closed, before) == ["naha/B", "kansai/A", "kansai/B", "kansai/C"]
    assert rows(naha + haneda, pads("A", "closed", "naha") + haneda) == ["haneda/A", "naha/AB"]
    assert rows(pads("A", "stopped") + pads("B", "taken") + naha)[0] == "naha/B"

    # An old list hides no pad that was free, and does not split a row.
    reopened = naha + pads("A", "closed", "naha") + pads("AB", "free", now="closed")
    old = call(phone, "place_choice", "outdated", ([one] for one in reopened))
    assert rows(old) == ["naha/B", "naha/A", "kansai/AB"]

    row = pads("A", "taken", now="closed") + pads("B", "free", now="closed")
    choices = ([row, {"landing": A, "chosen": row[0], "isEmergency": is_}] for is_ in (False, True))
    assert [one["pad"] for one in call(phone, "place_choice", "shownOf", choices)] == ["B", "A"]


def test_choices(phone):
    def signs(name, now=0, **choice):
        return call(phone, "place_choice", name + "Fields", [[{"landing": A, **choice}, now]])[0]

    window, blind = {"start": 40000, "end": 90000}, {"start": 30000, "end": 330000}
    free = {**B, **window, "status": "free", "price": 5, "hourly": 7, "currency": "JPY"}
    bid = {**B, "price_max": 5, "hourly_max": 7, "currency": "JPY"}
    assert signs("around") == {**A, **blind, "price_max": 0, "hourly_max": 0, "currency": ""}
    closed = {"landing": {**A, "alternate_port": "naha"}, "isClosed": True}
    assert signs("around", **closed) == {}, "without a list, only the alternate is left"
    assert signs("around", **closed, listed={**A, "status": "closed"})["pad"] == "A"
    assert signs("around", chosen=free, listed={**free, "price": 99}) == {**bid, **window}
    assert signs("around", chosen=free, listed={**free, "start": 9999}) == {**bid, **blind}
    assert signs("around", chosen=free, listed={**B, "status": "taken"}) is None

    assert signs("emergency", chosen=A) == {}
    assert signs("emergency", chosen=B) == B
    assert signs("emergency", chosen=B, isClosed=True) == {}
    assert signs("emergency", 7, isClosed=True, insists=True) == {**A, "insists": 7}
    assert signs("emergency", chosen=B, insists=True) == B
    read = {"version": 3, "from_port": A["port"], "from_pad": A["pad"], "from_start": 40000}
    assert signs("seen", 3, landing={**A, **window, "version": 3}) == read
    assert signs("seen", 4, landing={**A, **window, "version": 3}) == {}

    shown, answer = [{**free, **A}, free], [{**free, "pad": "C"}, free]
    [rows] = call(phone, "place_choice", "keepOrder", [[shown, answer]])
    assert [f"{row['pad']} {row['status']}" for row in rows] == ["A unknown", "B free", "C free"]

    [[dropped]] = call(phone, "place_choice", "keepOrder", [[[free], []]])
    old, taken = call(phone, "place_choice", "outdated", [[free], [{**B, "status": "taken"}]])
    assert signs("around", chosen=free, listed=old) == {**bid, **window}
    assert signs("around", chosen=free, listed=taken) is None
    assert signs("around", chosen=free, listed=dropped) is None
    assert signs("emergency", chosen=free, listed=dropped) == {}
    assert signs("emergency", 7, chosen=free, listed=dropped, insists=True) == {**B, "insists": 7}

    # An emergency can be cleared, too, but it has a slot of its own.
    cleared = {**A, **window, "state": "cleared"}
    refusals = [
        ({**A, **window}, cleared, True),
        ({**B, **window}, cleared, False),
        ({**A, **blind}, cleared, False),
        (cleared, {**cleared, "state": "occupied"}, False),
        (cleared, {**cleared, "state": "contingent"}, False),
        ({}, cleared, False),
        ({}, {**cleared, "state": "confirmed"}, True),
    ]
    repeats = call(phone, "place_choice", "mayRepeat", (one[:2] for one in refusals))
    assert repeats == [one[2] for one in refusals]


# ---- a flight ----


def control(cluster, port, on_a):
    program = cluster.base / f"{port}.py"
    program.write_text(PADS)
    cluster.start(
        port,
        BIN / "perch-controller",
        *split(f"--port {port} --driver program --json"),
        *("--config", cluster.wallet_conf(port), "--data", cluster.base),
        *("--program", f"{sys.executable} {program} {on_a}"),
    )


@pytest.fixture(scope="module")
def joined(phone):
    phone.go("keys?company=alice")
    phone.enter("#join [name=label]", "pilot")
    phone.press("#join button")
    phone.has(".join-request .link input")
    link = phone.run("return document.querySelector('.join-request .link input').value")
    phone.cluster.wallet("alice", "add-device --role fly --until never --label pilot", link)
    phone.has("#view-pilot:not([hidden])")


def open_flight(phone, aircraft, take_off, landing):
    """Book a flight, and open it. Return the ids of its halves."""
    alice = phone.signers["alice"]
    first, second = alice.reserve(*take_off, aircraft, 1), alice.reserve(*landing, aircraft, 2)
    assert alice.do("op_join", first=first, second=second)[0] == "granted"
    phone.go("pilot?reservation=" + second.hex())
    phone.sees("#verdict", aircraft)
    return first.hex(), second.hex()


def tap(phone, selector):
    phone.has(selector)
    both = selector, "[name=emergency]"
    until(lambda: all(phone.run(IN_REACH, one) for one in both), 10, f"{both} need no scrolling")
    phone.press(selector)


def shot(phone, name):
    if shots := os.environ.get("PERCH_SHOTS"):
        for language in "ja", "en":
            phone.look(390, language=language, height=664)
            phone.screenshot(f"{shots}/pilot-{name}-{language}.png")


def vacate(phone, port="naha"):
    assert (
        phone.signers[port].do("op_vacated", port=port, pad="A", time=now_ms(), by_person=1)[0]
        == "granted"
    )


def a_take_off_leads_to_in_flight(phone):
    phone.sees("#request .sign", "Ask to take off")
    phone.run(OBSERVE)
    phone.press("#request .sign")
    phone.sees("[data-phase=flying]", "bound for kansai, pad A", 60)
    shown = "\n".join(phone.run("return texts"))
    for text in "no landing booked", "Taken off", "No connection", "position is not known":
        assert text not in shown, shown


def a_restart_never_shows_the_past(phone, past):
    """`past` is an answer about the landing from before the take-off."""
    cluster = phone.cluster
    phone.run(OBSERVE)
    cluster.script("stop", "all")
    phone.shows("unheard", "Status unknown")
    for answer in (503, {"error": "behind", "text": ""}), (200, past):
        phone.run(ANSWER, *answer)
        until(lambda: phone.run("return played") > 2, 20, "the page has the answer")
        phone.shows("behind", "Status unknownLast known: JA01 is in the air")

    phone.run(ANSWER, 0)
    cluster.script("restart", "all")
    phone.signers = {name: Signer(cluster, name) for name in phone.signers}
    phone.sees(".blue[data-phase=flying]", "In flight", 60)
    for text in phone.run("return texts"):
        assert "In flight" in text or "Status unknown" in text, text
        assert "no longer listed" not in text and "no record" not in text, text


def overtake_a_go_around(phone):
    phone.run(DELAY_NEXT)
    for button in "[name=around]", "dialog .sign", "dialog .back":
        phone.press(button)
    until(lambda: phone.run("return 'deliver' in window"), 10, "the go-around is sent")
    for button in "[name=emergency]", "dialog .sign":
        phone.press(button)
    phone.has("[data-phase=emergency]")


def a_lock_keeps_the_next_aircraft_waiting(phone):
    """The aircraft comes from a field. Nobody has ended the lock of the last one."""
    landing = phone.signers["alice"].reserve("naha", "A", 2, 600, "JA02", 2).hex()
    phone.go("pilot?reservation=" + landing)
    phone.sees("#request .sentences", "JA02")
    row = phone.ask(landing)
    phone.shows("locked", "An earlier flight may still be moving at pad A")
    shot(phone, "locked")
    phone.report("op_unused", {**row, "aircraft": ""})
    phone.clear(row)
    phone.shows("cleared")
    return landing


def a_passer_by_does_not_end_the_flight(phone, landing):
    phone.report("op_landed", {**phone.row(landing), "aircraft": ""}, identified=0)
    phone.sees("[data-phase=landed]", "Not cleared to land")
    vacate(phone)
    row = phone.row(landing, state="contingent", unidentified=True)
    assert row["setback"] is None
    phone.has_row(row)
    shot(phone, "passer-by")
    tap(phone, "#in-air")
    phone.clear(phone.ask(landing))
    phone.shows("cleared")


def a_request_follows_a_go_around(phone, landing):
    """The page's row still has the version from before the go-around."""
    phone.fault(row={"version": phone.row(landing)["version"]})
    for button in "[name=around]", "dialog .sign":
        phone.press(button)
    phone.row(landing, went_around=True)
    phone.ask(landing)
    phone.fault()


def an_emergency_is_green_only_with_a_clearance(phone, landing):
    first = phone.clear(phone.row(landing, emergency=True))
    phone.shows("cleared", "Emergency declared")
    shot(phone, "emergency")

    def proves(row):
        script = "return JSON.parse(localStorage.requests)[arguments[0]].proof?.height"
        return phone.run(script, landing) == row["cleared_in"]

    phone.run("reasons.clear()")
    phone.clear(first)
    renewed = phone.row(landing, version=first["version"] + 1)
    until(lambda: proves(renewed), 20, "the page shows the renewal")
    assert not phone.run("return reasons.has('checking')"), "a renewal interrupts green"

    phone.do("naha", "op_revoke", landing)
    phone.sees(".red[data-phase=emergency]", "Not cleared to land")
    with phone.never_cleared():
        phone.fault(row=renewed)
        phone.shows("over")
    phone.fault()
    phone.clear(renewed)
    phone.shows("cleared")


def staff_end_an_emergency(phone, landing):
    port = Desk(phone.driver, phone.cluster, "naha", new_tab=True)
    port.press("[data-emergency] [data-task=end_emergency]")
    assert not port.read("#port-requests"), "a cleared emergency waits for nothing"
    for control in "[name=sure]", ".sign":
        port.press("#lock-task " + control)
    port.has("#lock-report.good")
    phone.driver.close()
    phone.front().row(landing, emergency=False)
    phone.has("[data-phase=no_pad] ~ .urgent [name=emergency]")
    phone.sees("#verdict", "If the aircraft is in the air, declare")


def an_emergency_outlasts_an_earlier_go_around(phone):
    overtake_a_go_around(phone)
    answer = phone.run("return deliver().then((answer) => answer.json())")
    assert answer["ops"][0]["code"] == "version", answer
    phone.has("[data-phase=emergency]")


def a_pilot_whose_slot_ends_asks_for_the_same_pad(phone):
    """Nobody answers at naha. The slot is so short that its last seconds have begun."""
    landing = phone.signers["alice"].reserve("naha", "A", 2, 45, "JA03", 2).hex()
    assert phone.request("alice", landing) == "granted"
    phone.clear(phone.asked(landing))
    phone.do("naha", "op_revoke", landing)
    end = phone.row(landing, airborne=True)["end"]
    phone.go("pilot?reservation=" + landing)
    phone.sees("#request .sentences", "JA03")
    phone.ask(landing)
    phone.sees("#verdict", "Wait for green, or choose another place", 10)
    phone.has('.steps [data-place="naha/A"]')
    until(lambda: phone.row(landing)["end"] > end, 45, "the page keeps its window")
    phone.row(landing, port="naha", pad="A", state="confirmed")
    phone.has("#verdict[data-reason=silent]")

    # It comes down without a lock, which ends no flight.
    phone.report("op_landed", phone.row(landing), lock=0)
    phone.sees("#down", "A port reports the aircraft on the ground")

    # The dialog hides a colleague's emergency, which its button must not end.
    phone.press("#down [name=end]")
    phone.do("alice", "op_declare_emergency", landing)
    phone.has("[data-phase=emergency]")
    for button in "[name=on-ground]", "dialog .sign":
        phone.press(button)
    phone.sees("#done", "the landing has just changed")
    for button in "[name=more]", "dialog [name=end]", "[name=on-ground]", "dialog .sign":
        phone.press(button)
    phone.has("[data-phase=given_up]")
    vacate(phone)


def only_a_pilot_who_insists_opens_a_pad(phone, landing):
    """Pad A of kansai is closed. An order would land the aircraft there at once."""
    for button in "[name=emergency]", '[data-place="kansai/A"]', "dialog .sign":
        phone.press(button)
    phone.sees("#done", "You have naha, pad A")

    for button in "[name=emergency]", '[data-place="kansai/A"]', "[name=insist]", "dialog .sign":
        phone.press(button)
    phone.sees("#view-pilot", "JA02 has landed at kansai", 30)
    vacate(phone, "kansai")
    phone.sees("[data-phase=finished]", "JA02 has landed at kansai, pad A, and has since left")


def an_old_warning_is_marked(phone, warning):
    phone.fault(hold=True, hang="flights/")
    phone.sees(".red[data-reason=unheard] h2", "Status unknown", 10)
    phone.shows("unheard", f"Last known: Another aircraft's {warning}. No answer from the server")
    until(lambda: phone.run(IN_REACH, "[name=emergency]"), 10, "the button needs no scrolling")
    phone.fault()


def emergency_ahead(phone, reservation):
    return phone.get("flights/" + reservation)["destination"]["emergency"]


@pytest.mark.usefixtures("joined")
def test_an_emergency_takes_the_pad(phone):
    """The test is the controller. All flights are bound for kansai, pad C."""
    alice, bob = phone.signers["alice"], phone.signers["bob"]
    warning = "emergency has priority at kansai, pad C"
    first, landing = open_flight(phone, "JA21", ("haneda", "B", 2, 90), ("kansai", "C", 300, 500))
    phone.report("op_departed", phone.clear(phone.ask(first)))
    phone.has(".blue[data-phase=flying]")

    bobs = bob.reserve("naha", "A", 600, 900, "JA22", 2).hex()
    assert phone.request("bob", bobs) == "granted"
    phone.do("bob", "op_declare_emergency", bobs, port="kansai", pad="C")
    waiting = phone.row(bobs, emergency=True)
    assert emergency_ahead(phone, landing) is None, "no port has seen that aircraft take off"
    emergency = phone.clear(waiting)
    phone.sees(".red[data-phase=no_pad]", warning)
    phone.has('.steps [data-place="kansai/B"][data-status=free]')
    phone.sees('[data-place="kansai/C"][data-status=locked]', "another aircraft may be moving")
    assert "from" not in phone.read('[data-place="kansai/C"]')[0], "that time would move"
    shot(phone, "emergency-ahead")
    an_old_warning_is_marked(phone, warning)

    # This landing is due after the emergency's window, but the other aircraft may stay.
    later, last = open_flight(phone, "JA23", ("naha", "A", 2, 90), ("kansai", "C", 1500, 1800))
    phone.sees(".amber[data-phase=ready]", warning)
    phone.sees("#verdict .step", "Call kansai before you take off")
    shot(phone, "emergency-at-destination")
    cleared = phone.clear(phone.ask(later))
    phone.sees("#view-pilot:has(.cleared) #destination", warning)
    shot(phone, "emergency-cleared")
    phone.report("op_departed", cleared)
    phone.sees(".amber[data-phase=flying]", warning)
    assert alice.end_flight(bytes.fromhex(last)) == "granted"

    # A take-off without a pair flies to its aircraft's next landing.
    slots = ("naha", "A", 200, 300, "JA24", 1), ("kansai", "C", 2400, 2700, "JA24", 2)
    single = [alice.reserve(*slot).hex() for slot in slots]
    phone.row(single[1])
    assert emergency_ahead(phone, single[0]) == {"pad": "C", "landed": False, "overlaps": False}
    assert emergency_ahead(phone, bobs) is None, "it is its own"
    for slot in single:
        phone.do("alice", "op_cancel", slot)

    phone.go("pilot?reservation=" + landing)
    phone.sees(".red[data-phase=no_pad]", warning)
    phone.report("op_landed", emergency)
    phone.sees(".red[data-phase=no_pad]", "has made an unplanned landing at kansai, pad C")
    phone.cluster.wallet("kansai", "vacated --port kansai --pad C")
    phone.has(".blue[data-phase=flying]")

    # A port has seen JA21 take off, so its emergency has priority before it is cleared.
    behind = bob.reserve("kansai", "C", 700, 800, "JA25", 2).hex()
    phone.do("alice", "op_declare_emergency", landing)
    phone.row(landing, emergency=True)
    assert emergency_ahead(phone, behind) == {"pad": "C", "landed": False, "overlaps": True}
    phone.do("bob", "op_cancel", behind)
    assert alice.end_flight(bytes.fromhex(landing)) == "granted"


@pytest.mark.usefixtures("joined")
def test_two_taps_divert(phone):
    """The destination is stopped, and then closed. Only the pilot's taps move the landing."""
    cluster = phone.cluster
    control(cluster, "haneda", "occupied JA01")
    control(cluster, "kansai", "empty")
    _, landing = open_flight(phone, "JA01", ("haneda", "A", 2, 600), ("kansai", "A", 900, 1200))
    past = phone.get("flights/" + landing)
    a_take_off_leads_to_in_flight(phone)
    a_restart_never_shows_the_past(phone, past)

    cluster.wallet("alice", "go-around --port kansai --pad B", landing)
    phone.sees(".red[data-phase=moved]", "Fly to kansai, pad B")
    tap(phone, "#accept")
    phone.has("[data-phase=flying]")

    cluster.wallet("kansai", "stop-pad --port kansai --pad B --reason sweeping")
    phone.sees(".red[data-phase=no_pad]", "kansai, pad B is stopped since", 10)
    phone.sees('[data-place="kansai/B"][data-status=stopped]', "sweeping", 10)
    phone.run("scrollTo(0, document.body.scrollHeight)")  # the list comes first
    phone.press("#request .sign")
    phone.asked(landing)
    phone.run("scrollTo(0, 0)")
    phone.has('[data-place="kansai/A"][data-status=free]')
    assert phone.row(landing)["pad"] == "B", "the page has chosen a place"
    shot(phone, "stopped")

    closure = {"port": "kansai", "pad": "", "until": now_ms() + 3600000, "reason": "ice"}
    kansai = phone.signers["kansai"]
    assert kansai.do("op_close_pad", **closure)[0] == "granted"
    (stop,) = phone.get("ports?prefix=kansai")["ports"][0]["pads"][1]["stops"]
    assert (
        kansai.do("op_release_stop", port="kansai", pad="B", number=stop["number"])[0] == "granted"
    )
    phone.sees(".red[data-phase=no_pad]", "pad B is closed: \u2068ice")
    phone.sees('[data-place="kansai/B"][data-status=closed]', "ice")
    phone.is_accessible(phone)
    assert not phone.read("#request"), "an early request is in vain"
    tap(phone, ".places .best")
    tap(phone, ".places .sign")

    phone.sees("[data-phase=flying]", "bound for haneda")
    tap(phone, "#request .sign")
    phone.sees("[data-phase=landed]", "JA01 has landed at haneda", 60)
    a_pilot_whose_slot_ends_asks_for_the_same_pad(phone)
    landing = a_lock_keeps_the_next_aircraft_waiting(phone)
    a_passer_by_does_not_end_the_flight(phone, landing)
    a_request_follows_a_go_around(phone, landing)
    an_emergency_outlasts_an_earlier_go_around(phone)
    an_emergency_is_green_only_with_a_clearance(phone, landing)
    staff_end_an_emergency(phone, landing)
    only_a_pilot_who_insists_opens_a_pad(phone, landing)
    phone.check_console()


@pytest.mark.usefixtures("joined")
def test_the_list_says_that_it_has_more_flights(phone):
    phone.go("pilot")
    for i in range(21):
        start = 86400 + 900 * i
        phone.signers["alice"].reserve("haneda", "B", start, start + 300, f"JA{50 + i}", 1)
    phone.sees("#more-flights", "The list shows 20 of")
    assert len(phone.read(".choices li")) == 20
    phone.is_accessible(phone)
    shot(phone, "list")
    phone.press("#more-flights button")
    phone.sees(".choices", "JA70")
    assert not phone.read("#more-flights")

    # A revoked flight leaves the list, so the alarm must show it. An open flight hides the alarm.
    closure = {"port": "haneda", "pad": "", "until": now_ms() + 85000 * 1000, "reason": "ice"}
    phone.signers["alice"].reserve("haneda", "B", 7200, 7500, "JA49", 1)
    phone.sees(".choices", "JA49")
    assert phone.signers["haneda"].do("op_close_pad", **closure)[0] == "granted"
    until(lambda: "JA49" not in phone.read(".choices")[0], 20, "the flight leaves the list")
    until(lambda: phone.run(HAS_ALARM), 20, "the alarm is visible")
    shot(phone, "list-alarm")
    phone.run("scrollTo(0, 0)")
    phone.press(".choices a", 5)
    phone.has("#verdict")
    assert phone.run(HAS_ALARM) is False
