"""tests/system/extras/web/test_desk_devices.py -- a company's phones join, change their role and
get lost, and the company's key is replaced, while its pilots fly.
Skipped without Selenium.

The pilot's phone is a browser of its own, and the other one a tab with its own key.
The test is the ports' controller.
"""

# test: ci busy seconds=70 needs=web

import contextlib
import os

from browser import browser
from cluster import Cluster, npm, until
from desk_tab import Tab
from signer import Signer

TAKE_OFF = "#request .sign:not([aria-disabled=true])"


def new_phone(office, driver, link):
    phone = Tab(driver, office.cluster, None, party=None, at=link)
    phone.look(390, height=664)
    return phone


def link_in(tab, selector):
    tab.has(selector + " .qr")
    return tab.run("return document.querySelector(arguments[0]).value", selector + " .link input")


def has_tabs(tab, *names):
    until(lambda: tab.read("#tabs a") == list(names), 20, f"the views {names}")


def shot(tab, name):
    if os.environ.get("PERCH_SHOTS"):
        tab.check_looks(lambda _: None, name)


def ask_to_join(phone, company):
    phone.enter("#join [name=company]", company)
    phone.press("#join button")
    phone.sees(".join-request", company)
    return link_in(phone, ".join-request")


def edit(office, key, action="change"):
    office.front().go("devices")
    office.press(f'[data-device="{key}"] [name={action}]')


def sign(office):
    office.press("#device-task .sign")
    office.has("#devices")
    office.close_notices()


def a_pilot_joins_without_a_terminal(office, driver):
    office.go("devices")
    phone = new_phone(office, driver, link_in(office, "#invite"))
    phone.sees("#join", "The whole network can read the label")
    phone.enter("#join [name=label]", "愛子 1.0%")
    phone.press("#join button")
    link = phone.scan(".join-request .qr")
    [fingerprint] = phone.read(".fingerprint")
    assert "perch-wallet register" not in phone.read("main")[0], "the authority has no part"

    office.driver.get(link)
    office.sees("#device-task h2", fingerprint)
    office.sees("#device-task .sentences", "Let 愛子 1.0% sign for alice")
    sign(office)
    phone.has("#view-pilot:not([hidden])")
    has_tabs(phone, "My flights", "Pilot", "Statement")

    office.sees("[data-device]", "愛子 1.0%")
    office.enter("#invite [name=request]", link)
    office.sees("#view-devices", "has joined already")
    return phone, link.split("#join=")[1][:64]


def a_request_for_another_company_is_explained(office):
    invitation = link_in(office, "#invite")
    office.driver.switch_to.new_window("tab")
    phone = new_phone(office, office.driver, invitation)
    phone.enter("#join [name=label]", "Ben")
    wrong = ask_to_join(phone, "bob")
    shot(phone, "join")
    office.front().enter("#invite [name=request]", wrong)
    office.sees("#device-task", "This request is not for alice")
    assert not office.read("#device-task .sign"), "it can be signed"
    office.press("#device-task [name=back]")

    link = ask_to_join(phone.front(), "ALICE")
    office.front().enter("#invite [name=request]", link)
    office.enter("#device-task [name=role]", "manage")
    office.sees("#device-task .sentences", "Role: manage")
    shot(office, "admit")
    sign(office)
    has_tabs(phone.front(), "My flights", "Book", "Pilot", "Statement", "Devices")
    return phone, link.split("#join=")[1][:64]


def an_old_form_undoes_nothing(office, manager, key):
    edit(office, key)
    office.enter("#device-task [name=label]", "Aiko")
    office.has("#device-task .sign")
    edit(manager, key)
    manager.enter("#device-task [name=role]", "book")
    sign(manager)
    office.front().sees("#device-task .outdated", "perhaps by a colleague")
    assert not office.read("#device-task .sign"), "it can be signed"
    office.press(".outdated button")


def views_follow_the_role(office, phone, key):
    has_tabs(phone, "My flights", "Book", "Pilot", "Statement")
    phone.go("book")
    phone.run("window.isSamePage = true")
    edit(office, key)
    office.enter("#device-task [name=role]", "fly")
    sign(office)
    phone.has("#view-pilot:not([hidden])")
    has_tabs(phone, "My flights", "Pilot", "Statement")
    assert phone.run("return window.isSamePage"), "the page was loaded again"


def book(signer, aircraft, pad):
    first = signer.reserve("haneda", pad, 2, 600, aircraft, 1)
    second = signer.reserve("kansai", pad, 1200, 1500, aircraft, 2)
    assert signer.do("op_join", first=first, second=second)[0] == "granted", "join"
    return first.hex(), second.hex()


def only_a_colleagues_booking_is_mine(phone, first):
    phone.go("flights")
    phone.sees(f'[data-flight="{first}"][data-state=confirmed] .signer', "Signed by tablet")
    assert not phone.read(".flight button"), "a pilot can change a flight"

    own = phone.row(first)
    bobs = phone.signers["bob"].reserve("naha", "A", 2, 600, "JA08", 2).hex()
    lie = {**phone.row(bobs), "wallet": own["wallet"], "operator": "alice"}
    phone.lists({first: lie})
    phone.choose(bobs)
    phone.has(f'[data-flight="{bobs}"][data-state=unverified]')
    phone.lists({})
    phone.has(f'[data-flight="{first}"][data-state=confirmed]')
    phone.close_notices()

    phone.fault(row={"wallet": own["wallet"], "operator": "alice"})
    with phone.never_cleared():
        phone.go("pilot?reservation=" + bobs)
        phone.press("#request .sign")
        phone.shows("refused", "Only the reservation's operator")
        assert phone.request("bob", bobs) == "granted"
        phone.clear(phone.asked(bobs))
        phone.shows("other_request")
    phone.fault()


def a_device_outlasts_its_flight(cluster, phone, key, landing):
    cluster.wallet("alice", "add-device", key, "--until", "+80m")
    phone.go("flights?flight=" + landing)
    phone.sees("#key-state", "This device expires on")
    phone.sees(".flight [data-risk=ends]", "less than an hour after the landing")
    phone.go("pilot?reservation=" + landing)
    phone.sees("#request .ends", "less than an hour after the landing")
    assert not phone.read(TAKE_OFF), "it can ask to take off"
    cluster.wallet("alice", "add-device", key, "--until", "+90m")
    phone.has(TAKE_OFF)


def take_off(phone, first, landing):
    phone.front().go("pilot?reservation=" + landing)
    phone.sees("#request", first[:8])
    row = phone.clear(phone.ask(first))
    phone.shows("cleared", "Cleared to take off")
    phone.report("op_departed", row)
    phone.sees("#request", landing[:8])


def a_lost_phone_is_removed(office, lost, key):
    edit(office, key, "remove")
    office.sees("#device-task", "This is the last device that manages alice")
    sign(office)
    until(lambda: not office.read(f'[data-device="{key}"]'), 20, "the device is gone")
    office.sees("#view-devices .warn", "stay until you abort them")
    shot(office, "devices")

    lost.front().sees("#key-state", "This device was removed")
    lost.reload()
    is_out(lost, "This device was removed")


def is_out(tab, text):
    tab.sees("#view-keys:not([hidden]) [data-key]", text)
    [page] = tab.read("#view-keys")
    assert "New key" not in page and "perch-wallet register" not in page, page


@contextlib.contextmanager
def unnoticed(phone):
    phone.run("reasons.clear()")
    yield
    seen = set(phone.run("return [...reasons]"))
    assert not seen & {"not_own", "unproved", "refused", "unknown"}, seen


def the_key_is_replaced_in_the_air(cluster, office, phone, landing):
    """The clearance shows a key that the page has not known at its request."""
    old, new = cluster.public_key("alice"), cluster.new_wallet("safe")
    with unnoticed(phone):
        row = phone.ask(landing)
        cluster.wallet("authority", f"replace-key --party {old} --by", new)
        assert phone.clear(row)["wallet"] == new
        phone.shows("cleared", "Cleared to land")
        phone.report("op_landed", row)
        phone.shows("state", "has landed")
    is_out(office.front(), "The authority has replaced this key")


def a_colleague_takes_over(phone, landing):
    """The lost phone's request is still open."""
    phone.go("flights?flight=" + landing)
    phone.has(f'.flight a.fly[href$="{landing}"]')
    assert not phone.read("#notices .bad"), phone.read("#notices")
    phone.press(f'.flight a.fly[href$="{landing}"]')
    phone.shows("other_asked")
    asked = phone.row(landing)["asked"]
    phone.press("#request .sign")
    row = until(lambda: (row := phone.row(landing))["asked"] > asked and row, 20, "a new request")
    phone.clear(row)
    phone.shows("cleared", "Cleared to land")
    phone.press("[name=emergency]")
    phone.press("dialog .sign")
    phone.sees("#done", "The emergency is recorded")
    phone.shows("cleared", "Emergency declared")  # it keeps its clearance


def an_ended_device_says_so(cluster, phone, key):
    """No block marks the end."""
    phone.go("flights")
    cluster.wallet("safe", "add-device", key, "--until", "+3s")
    is_out(phone, "This device has expired")


def a_ports_owner_has_a_phone(cluster, office, phone):
    """The phone still has a key that was removed."""
    office.front().become("naha")
    office.go("devices")
    invitation = link_in(office, "#invite")
    phone.front().driver.get(invitation)
    link = ask_to_join(phone, "naha")
    office.front().driver.get(link)
    office.sees("#device-task .sentences", "It may clear aircraft")
    sign(office)

    has_tabs(phone.front(), "My port", "Statement")
    phone.go("port?tab=policy")
    phone.has("#port-settings")
    assert not phone.read("[data-draft]"), "a controller can set prices"
    cluster.wallet("naha", "add-device", link.split("#join=")[1][:64], "--role", "manage")
    has_tabs(phone, "My port", "Statement", "Devices")
    phone.has("[data-draft]")


def test_desk_devices():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver, browser() as phone:
        npm(cluster.base, ["jsqr"])
        office = Tab(driver, cluster, None)
        aiko, aikos = a_pilot_joins_without_a_terminal(office, phone)
        ben, bens = a_request_for_another_company_is_explained(office)
        an_old_form_undoes_nothing(office, ben, aikos)
        views_follow_the_role(office, aiko, aikos)

        cluster.wallet("authority", "set-port --name haneda --no-show 20m")
        cluster.add_device("alice", "tablet", "book")
        tablet = Signer(cluster, "tablet")
        own, others = book(tablet, "JA01", "A"), book(tablet, "JA02", "B")
        only_a_colleagues_booking_is_mine(aiko, own[0])
        a_device_outlasts_its_flight(cluster, aiko, aikos, own[1])
        take_off(aiko, *own)
        take_off(ben, *others)
        ben.ask(others[1])

        with unnoticed(aiko):
            a_lost_phone_is_removed(office, ben, bens)
        the_key_is_replaced_in_the_air(cluster, office, aiko, own[1])
        a_colleague_takes_over(aiko, others[1])
        an_ended_device_says_so(cluster, aiko, aikos)
        a_ports_owner_has_a_phone(cluster, office, ben)
        for tab in office, aiko:
            tab.check_console()
