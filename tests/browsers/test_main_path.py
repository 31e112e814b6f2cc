"""tests/browsers/test_main_path.py -- the desk's main path in Firefox and WebKit.

A new pilot joins, flies, and diverts. A dispatcher books, and looks at the network's
page. The desk then opens without its server.
`run/test.sh browsers` installs both browsers, and runs this.
"""

import contextlib
import os
import subprocess
import time

import pytest

from browser import address
from cluster import Cluster, until
from desk import Desk
from desk_tab import Tab
from signer import Signer

from selenium import webdriver
from selenium.webdriver.common.keys import Keys
from selenium.webdriver.firefox.service import Service as GeckoService
from selenium.webdriver.webkitgtk.options import Options as WebKitOptions
from selenium.webdriver.webkitgtk.webdriver import WebDriver as WebKit


@contextlib.contextmanager
def firefox():
    options = webdriver.FirefoxOptions()
    options.binary_location = "/usr/bin/firefox-esr"
    options.add_argument("-headless")
    service = GeckoService("geckodriver", log_path=os.devnull)
    with webdriver.Firefox(service=service, options=options) as driver:
        yield driver


@contextlib.contextmanager
def display():
    """Run an X server without a screen, and let child processes use it."""
    command = ["Xvfb", "-displayfd", "1", "-screen", "0", "1280x1024x24"]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(command, text=True, **pipes) as server:
        try:
            os.environ["DISPLAY"] = ":" + server.stdout.readline().strip()
            yield
        finally:
            server.terminate()


@contextlib.contextmanager
def webkit():
    with display(), WebKit("/usr/bin/WebKitWebDriver", options=WebKitOptions()) as driver:
        yield driver


class PlainTab(Tab):
    """A tab without the faults, which only Chromium can plant."""

    def __init__(self, driver, cluster, party=None, at=None):
        self.cluster = cluster
        self.signers = {name: Signer(cluster, name) for name in ("alice", "haneda", "kansai")}
        Desk.__init__(self, driver, cluster, party, at=at)

    def link_in(self, selector):
        self.has(selector + " .qr")
        return self.run(f"return document.querySelector('{selector} .link input').value")


def a_pilot_joins(office, driver):
    office.go("devices")
    phone = PlainTab(driver, office.cluster, at=office.link_in("#invite"))
    phone.enter("#join [name=label]", "愛子")
    phone.press("#join button")

    office.driver.get(phone.link_in(".join-request"))
    office.sees("#device-task .sentences", "Let 愛子 sign for alice")
    office.press("#device-task .sign")
    phone.has("#view-pilot:not([hidden])")
    return phone


def photograph(tab, name):
    if shots := os.environ.get("PERCH_SHOTS"):
        time.sleep(2)  # WebKit returns the last frame that it has painted
        tab.driver.save_screenshot(f"{shots}/{tab.driver.name}-{name}.png")


def two_taps_divert(phone, landing):
    phone.has("[data-phase=flying]")
    phone.cluster.wallet("kansai", "close-pad --port kansai --pad A --until +1h --reason ice")
    phone.sees(".red[data-phase=no_pad]", "pad A is closed")
    phone.press(".places .best")
    photograph(phone, "places")
    phone.press(".places .sign")
    phone.sees("[data-phase=flying]", "bound for kansai, pad B")
    phone.row(landing, port="kansai", pad="B", state="confirmed")


def the_pilot_flies(phone):
    alice = phone.signers["alice"]
    first = alice.reserve("haneda", "A", 2, 600, "JA01", 1)
    second = alice.reserve("kansai", "A", 1200, 1500, "JA01", 2)
    assert alice.do("op_join", first=first, second=second)[0] == "granted"
    phone.go("pilot?reservation=" + second.hex())

    for half, verdict, report in (
        (first.hex(), "Cleared to take off", "op_departed"),
        (second.hex(), "Cleared to land", "op_landed"),
    ):
        phone.sees("#request", half[:8])
        row = phone.clear(phone.ask(half))
        phone.shows("cleared", verdict)
        phone.has("#view-pilot .qr")
        photograph(phone, report)
        phone.report(report, row)
        if report == "op_departed":
            two_taps_divert(phone, second.hex())
    phone.shows("state", "has landed")
    return second.hex()


def a_dispatcher_books(office):
    office.go("book")
    office.reload()  # the old offer is for the pads that the pilot has used
    office.press("#offer .sign")
    office.sees("#booked", "Reserved")


def the_network_is_shown(office, landing):
    office.driver.get(address(office.cluster))
    office.sees("#map .label", "haneda")
    office.has("#chain .block.final")
    office.sees("#movements", "Landed")
    photograph(office, "network")

    office.driver.find_element("css selector", "#find input").send_keys(landing, Keys.ENTER)
    office.sees("#sheet[open] .history", "cleared")
    photograph(office, "history")
    office.driver.find_element("css selector", "#sheet .history a").click()
    office.sees("#sheet dt", "Signers")


def the_desk_opens_without_its_server(phone):
    is_stored = "navigator.serviceWorker.ready.then(() => arguments[0](true))"
    assert phone.driver.execute_async_script(is_stored)
    phone.cluster.script("stop", "web")

    # Firefox's driver reloads by force, which bypasses the service worker.
    present = phone.driver.current_url
    phone.driver.get("about:blank")
    phone.driver.get(present)
    until(lambda: phone.read("#party") != [""], 20, "the desk knows its company")
    phone.has("#verdict.amber")


@pytest.mark.parametrize("browser", [firefox, webkit])
def test_main_path(browser):
    with Cluster(nodes=1, web=True) as cluster, browser() as first, browser() as second:
        office = PlainTab(first, cluster, "alice")
        phone = a_pilot_joins(office, second)
        landing = the_pilot_flies(phone)
        a_dispatcher_books(office)
        the_network_is_shown(office, landing)
        the_desk_opens_without_its_server(phone)
