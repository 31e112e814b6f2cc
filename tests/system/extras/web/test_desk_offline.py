"""tests/system/extras/web/test_desk_offline.py -- the desk and the checker on a phone: lost
files, reloads, no network, updates, and the demo's address with TLS.
"""

# test: ci busy needs=web

import re
import shutil
import ssl
import time
import urllib.request
from ctypes.util import find_library

from browser import address, browser
from cluster import BIN, BUILD, Cluster, npm, until
from desk import Desk
from relay import Relay

STATES = """
navigator.serviceWorker.getRegistration().then((own) => arguments[0](
    [own?.active?.state, own?.waiting?.state, own?.installing?.state]));
"""
# Look for a new version, as the page does each hour. Return its worker's next state.
UPDATE = """
const done = arguments[0];
navigator.serviceWorker.getRegistration().then((own) => own.update()).then(
    ({installing: next}) => next
        ? next.addEventListener("statechange", () => done(next.state)) : done(null));
"""
CHECKER = "fetch('/check').then((answer) => answer.text()).then(arguments[0])"
STANDALONE = """{
    const match = matchMedia;
    window.matchMedia = (query) => match(query.includes("standalone") ? "all" : query);
}"""
# Read a QR code from the lines of a terminal. A character is 4 by 8 pixels.
SCAN = """
const [lines] = arguments, width = 4 * lines[0].length, height = 8 * lines.length;
const pixels = new Uint32Array(width * height).map((_, i) => {
    const x = i % width, y = (i - x) / width;
    return (y % 8 < 4 ? "▀█" : "▄█").includes(lines[y >> 3][x >> 2]) ? 0xff000000 : -1;
});
return jsQR(new Uint8ClampedArray(pixels.buffer), width, height)?.data;
"""
ROUTES = """
return performance.getEntriesByType("resource")
    .filter(({name}) => name.includes("/api/")).map((one) => one.workerMatchedSourceType);
"""
IDLE_S = 15
BUTTONS = "#view-pilot button[name=emergency]"


def ask(desk, script):
    return desk.driver.execute_async_script(script)


def is_installed(desk):
    until(lambda: ask(desk, STATES) == ["activated", None, None], 60, "the worker is installed")


def the_first_visit_survives_lost_files(relay, driver):
    relay.lost = {"/desk/pilot.js", "/desk/desk.css"}
    desk = Desk(driver, None, at=relay.desk)
    until(lambda: "/desk/pilot.js" in relay.paths, 20, "the script is lost")
    relay.lost = {"/desk/desk.css"}
    desk.become("alice")  # the token has survived the reload
    desk.go("flights")  # the map is slow to draw

    width = "return getComputedStyle(document.querySelector('#party')).maxWidth"
    assert desk.run(width) == "none"
    until(lambda: ask(desk, STATES) == [None, None, None], 60, "no worker lacks a file")
    relay.lost = set()
    until(lambda: desk.run(width) != "none", 20, "the styles come")
    desk.run("dispatchEvent(new Event('online'))")
    is_installed(desk)
    return desk


def a_reload_asks_for_no_file(relay, desk):
    """The pilot's buttons wait only for the reservation's own state."""
    relay.hooks = dict.fromkeys(("genesis", "members", "parties"), lambda *_: None)
    relay.paths.clear()
    desk.reload()
    desk.has("#request .sign")
    relay.hooks = {}
    files = {path for path in relay.paths if not path.startswith("/api/")}
    assert files <= {"/service_worker.js"}
    until(lambda: "network" in desk.run(ROUTES), 20, "the API's requests pass the worker by")


def both_open_without_a_network(relay, desk):
    desk.sees("#verdict.still", "Not cleared", 60)
    site = relay.desk.split("desk/")[0]
    relay.lost = {"*"}
    desk.open(site + "check")
    desk.has("#network:not([hidden])")
    is_installable(desk)

    # The phone starts the app again: a new tab, without the flight's address.
    desk.run("sessionStorage.clear()")
    added = desk.driver.execute_cdp_cmd(
        "Page.addScriptToEvaluateOnNewDocument", {"source": STANDALONE}
    )
    desk.open(site + "desk/")
    desk.driver.execute_cdp_cmd("Page.removeScriptToEvaluateOnNewDocument", added)
    desk.sees("#party", "alice")
    is_installable(desk)
    desk.sees("#link", "No connection")
    desk.sees("#verdict.amber", "No answer from the server")
    desk.has(BUTTONS)
    relay.lost = set()
    desk.sees("#verdict.still", "Not cleared", 60)


def is_installable(desk):
    assert desk.driver.execute_cdp_cmd("Page.getAppManifest", {})["errors"] == []
    errors = desk.driver.execute_cdp_cmd("Page.getInstallabilityErrors", {})
    assert errors["installabilityErrors"] == []


def an_update_is_whole_and_waits(relay, desk, checker):
    old = ask(desk, CHECKER)
    desk.run("window.isSamePage = true")

    # The server changes again between the worker's script and one of its files.
    def change_again(_, forward):
        checker.write_text(old + "<!-- second -->")
        answer = forward()
        checker.write_text(old + "<!-- third -->")
        return answer

    def is_waiting():
        ask(desk, UPDATE)
        return ask(desk, STATES) == ["activated", "installed", None]

    relay.hooks = {"/service_worker.js": change_again}
    assert until(lambda: ask(desk, UPDATE), 60, "a new worker") == "redundant"
    relay.hooks = {}
    until(is_waiting, 60, "the third version waits")
    assert ask(desk, CHECKER) == old
    assert not desk.read("#update button"), "the pilot is not interrupted"

    desk.go("flights")
    other = Desk(desk.driver, None, new_tab=True, at=relay.desk.split("desk/")[0])
    other.sees("#update", "An update is ready")
    desk.front().press("#update button")
    desk.sees("#update", "Close the other tabs")
    assert desk.run("return window.isSamePage") and ask(desk, CHECKER) == old
    other.front().driver.close()

    # If a request wakes the old worker now, the new one waits until that stops.
    # Chromium stops no idle worker while a debugger is attached, so this test does.
    stop_at = time.monotonic() + IDLE_S

    def is_updated():
        nonlocal stop_at
        if time.monotonic() > stop_at:
            desk.driver.execute_cdp_cmd("ServiceWorker.enable", {})
            desk.driver.execute_cdp_cmd("ServiceWorker.stopAllWorkers", {})
            stop_at = time.monotonic() + IDLE_S
        desk.run("document.querySelector('#update button')?.click()")
        return not desk.run("return window.isSamePage")

    desk.front()
    until(is_updated, 60, "the page reloads")
    desk.sees("#party", "alice")
    assert ask(desk, CHECKER) == old + "<!-- third -->"
    assert len(ask(desk, "caches.keys().then(arguments[0])")) == 1


def denied_storage_is_named(desk):
    """Only a key that the demo cannot hand out again is at stake."""
    desk.run("navigator.storage.persist = async () => false")
    desk.go("keys")
    desk.has("[data-key]")
    desk.press(".fold summary")
    assert not desk.read("#lasting")
    desk.press("#make-key")
    desk.has("#lasting")

    for answer, count in ("true", 0), ("false", 1):
        desk.go("flights")
        desk.run(f"navigator.storage.persist = async () => {answer}")
        desk.go("keys")
        until(lambda n=count: len(desk.read("#lasting")) == n, 20, f"{count} warnings")


def another_genesis_replaces_the_stored_one(relay, desk):
    def with_comment(_, forward):
        status, body = forward()
        return status, body + b"# another network\n"

    relay.hooks = {"genesis": with_comment}
    desk.reload()
    desk.sees("#view-keys", "Network demo")
    assert not desk.read("[data-key]"), "the key belongs to the first network"
    relay.hooks = {}


def a_phone_needs_no_worker(cluster, driver, printed):
    at = re.search(r"https://\S+", printed)[0]
    assert at.endswith("/desk/#demo=" + address(cluster).split("#")[1])
    context = ssl.create_default_context(cafile=cluster.dir / "tls/certificate.pem")
    opener = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
    )
    assert opener.open(at, timeout=60).status == 200, "the certificate has the address"

    desk = Desk(driver, None, at=at)
    desk.press("#details-button")
    desk.press("#proceed-link")
    desk.become("bob")
    desk.press("#offer .sign")
    desk.sees("#booked", "Reserved")
    assert ask(desk, STATES) == [None, None, None], "the browser has refused the worker"

    npm(cluster.base, ["jsqr"])
    desk.run((cluster.base / "node_modules/jsqr/dist/jsQR.js").read_text())
    lines = re.findall("\033\\[30;107m(.*)\033", printed)
    assert desk.run(SCAN, lines) == at if lines else not find_library("qrencode")


def own_programs(folder):
    """Return programs whose check.html the test can change, and that file."""
    shutil.copytree(BUILD / "share/perch", folder / "share/perch")
    (folder / "bin").mkdir()
    for program in BIN.iterdir():
        (folder / "bin" / program.name).symlink_to(program)
    (folder / "bin/perch-web").unlink()
    shutil.copy(BIN / "perch-web", folder / "bin")
    return folder / "bin", folder / "share/perch/check.html"


def test_desk_offline(tmp_path, monkeypatch):
    programs, checker = own_programs(tmp_path)
    monkeypatch.setenv("PERCH_BIN", str(programs))
    with (
        Cluster(nodes=1, phone_address="127.0.0.1") as cluster,
        Relay(cluster) as relay,
        browser("--window-size=390,664", "--disable-gpu") as driver,
    ):
        slot = cluster.wallet(
            "alice", "reserve --port naha --from +9h --aircraft JA001P --movement departure"
        )
        pilot = "pilot?reservation=" + slot["receipts"][0]["reservation"]
        desk = the_first_visit_survives_lost_files(relay, driver)
        desk.go(pilot)
        a_reload_asks_for_no_file(relay, desk)
        both_open_without_a_network(relay, desk)
        an_update_is_whole_and_waits(relay, desk, checker)
        denied_storage_is_named(desk)
        another_genesis_replaces_the_stored_one(relay, desk)
        desk.check_console()
        a_phone_needs_no_worker(cluster, driver, cluster.printed)
