"""tests/system/extras/web/test_map.py -- the map, with the files and the security policy of a
real perch-web. test_web_country.py moves it with keys, the mouse and fingers.

Places are (latitude, longitude). Airports are from OurAirports.
"""

# test: all busy needs=web
# test: guards=services/extras/web/page/common,services/extras/web/page/coast
# test: guards=services/extras/web/api/basemap.c

import contextlib
import http.server
import itertools
import math
import re
import subprocess
import threading
import urllib.request

import pytest

from browser import browser
from cluster import BIN, ROOT, Cluster, until
from desk import Desk
from signer import Signer
from web_client import Web, get

LAND = {
    "Kansai": (34.4347, 135.244),
    "Tokyo Heliport": (35.6361, 139.8394),
    "Naru": (32.84, 128.94),
    "Saganoshima": (32.725, 128.6),
    "Yonaguni": (24.467, 122.98),
    "Hateruma": (24.06, 123.806),
}
BAYS = [(35.5, 139.9), (34.5, 135.15)]
ROVANIEMI, NORWEGIAN_SEA = (66.5, 25.8), (65.32, 7.31)
FIJI = [(-16.69, -179.877), (-16.803, 179.341)]  # 84 km apart

# Put a new map of some places before the page. `picked` gets the clicked ports.
SHOW = """
const [places, pads, fleet, done] = arguments;
Promise.all([import("/common/dom.js"), import("/common/map.js")]).then(
    ([{el, fill}, {createMap}]) => {
    document.querySelector("#tested")?.remove();
    const root = Object.assign(document.createElement("div"), {id: "tested", className: "map"});
    root.style.width = "360px";
    document.body.prepend(root);
    fill(root, ["ground", "credit", "tools", "note"].map((name) => el("div", {class: name})));
    window.picked = [];
    createMap(root, {onPick: (name) => picked.push(name)}).draw({
        fleet, view: {}, reservations: new Map([["A", 50000], ["B", 40000]].map(
            ([pad, until]) => [pad, {port: "port0", pad, state: "cleared", until}])),
        ports: places.map(([latitude, longitude], i) => ({name: "port" + i, latitude, longitude,
            pads: [..."AB"].map((name, k) => ({name, open: true, closures: [],
                latitude: pads[k]?.[0], longitude: pads[k]?.[1]}))}))}, 0);
    done();
});
"""
# The uppermost of land and sea below each port.
GROUND = """
const paths = [...document.querySelectorAll("#tested :is(.land, .sea)")].reverse();
return [...document.querySelectorAll("#tested .dot")].map((dot) => paths.find(
    (path) => path.isPointInFill(new DOMPoint().matrixTransform(dot.getScreenCTM())
        .matrixTransform(path.getScreenCTM().inverse())))?.classList[0]);
"""
BOXES = """return [...document.querySelectorAll("#tested " + arguments[0])].map(
    (element) => element.getBoundingClientRect())"""
LOADED = "return performance.getEntriesByType('resource').map(({name}) => name)"


class Map(Desk):
    def show(self, *places, pads=(), fleet=()):
        self.driver.execute_async_script(SHOW, places, pads, fleet)
        self.has("#tested .dot")

    def has_ground(self, *wanted):
        until(lambda: self.run(GROUND) == list(wanted), 30, f"the ports are on {wanted}")

    def gap(self):
        """Return the pixels between two ports, and the metres by the scale bar."""
        pixels = math.dist(*((box["x"], box["y"]) for box in self.run(BOXES, ".dot")))
        length, unit = self.read("#tested .scale")[0].replace(",", "").split()
        metres = int(length) * {"m": 1, "km": 1000}[unit]
        return pixels, pixels * metres / self.run(BOXES, ".scale i")[0]["width"]


@contextlib.contextmanager
def served(cluster, driver, *options):
    web = Web(cluster, *options)
    page = Map(driver, None, at=f"http://127.0.0.1:{web.port}/desk/")
    page.has(".view:not([hidden])")
    yield web, page
    page.check_console()
    cluster.stop("web")


def only_a_map_loads_its_files(web, page):
    site = f"http://127.0.0.1:{web.port}/"
    with urllib.request.urlopen(site + "service_worker.js", timeout=60) as worker:
        names = worker.read().decode() + " ".join(page.run(LOADED))
    assert "/leaflet." not in names and "/coast/" not in names

    page.run("performance.clearResourceTimings()")
    page.show(LAND["Naru"])
    page.has_ground("land")
    names = page.run(LOADED)
    assert site + "leaflet.js" in names and site + "coast/world.json" not in names
    assert all(name.startswith(site) for name in names)
    assert page.read("#tested .credit a") == ["© OpenStreetMap contributors"]


def ports_are_on_land(page):
    for place in [*LAND.values(), *BAYS]:
        page.show(place)
        page.has_ground("sea" if place in BAYS else "land")

    page.show((67, 177), (67, -177), (62, -179))
    page.has_ground("land", "land", "sea")
    page.show(ROVANIEMI, NORWEGIAN_SEA)
    page.has_ground("land", "sea")

    for _ in range(3):
        page.click("#tested .tools button")
    page.has_ground(None, None)
    page.sees("#tested .credit", "No coast at this scale")


def the_coast_follows_two_fingers(page):
    page.show(LAND["Saganoshima"], LAND["Naru"])
    page.has_ground("land", "land")
    before, _ = page.gap()
    (box,) = page.run(BOXES, ".ground")

    def touch(kind, *lefts):
        points = [{"id": i, "x": box["x"] + x, "y": box["y"] + 20} for i, x in enumerate(lefts)]
        page.driver.execute_cdp_cmd(
            "Input.dispatchTouchEvent", {"type": kind, "touchPoints": points}
        )

    touch("touchStart", 120, 240)
    touch("touchMove", 80, 280)
    until(lambda: page.gap()[0] > 1.5 * before, 30, "the map is larger")
    page.has_ground("land", "land")
    touch("touchEnd")


def the_ports_of_a_town_are_apart(page):
    from selenium.webdriver import ActionChains

    page.show((35.55, 139.78), (35.5509, 139.78))
    pixels, metres = page.gap()
    assert pixels > 100 and metres == pytest.approx(100, rel=0.05)

    # Beside a far port, the town is one pixel.
    page.show(*[(35.55 + i / 1000, 139.78) for i in range(5)], LAND["Naru"])
    assert len(page.read("#tested .pad")) == 12 and page.read("#tested .left") == ["B 0:40"]
    for a, b in itertools.combinations(page.run(BOXES, ".label"), 2):
        across = min(a["right"], b["right"]) - max(a["left"], b["left"])
        down = min(a["bottom"], b["bottom"]) - max(a["top"], b["top"])
        assert min(across, down) < 0, (a, b)

    for label in page.driver.find_elements("css selector", "#tested .label"):
        label.click()
    dot = page.driver.find_element("css selector", "#tested .dot:last-child")
    ActionChains(page.driver).drag_and_drop_by_offset(dot, 6, 0).perform()
    assert page.run("return picked") == [f"port{i}" for i in range(6)], "a drag is no click"


def the_fleet_is_shown(page):
    def craft(name, text, **more):
        return {
            "name": name,
            "text": text,
            "r": {"reservation": name, "port": "port1", "pad": "B", "start": 60000},
            **more,
        }

    origin = {"port": "port0", "time": -60000}
    fleet = [
        craft("JA1", "In flight", isInAir=True, origin=origin),
        craft("JA2", "In flight", isInAir=True),
        craft("JA3", "On the pad", isOnPad=True),
    ]
    page.show(LAND["Naru"], LAND["Saganoshima"], fleet=fleet)
    assert page.read("#tested .aircraft text") == ["JA1", "In flight", "JA2", "In flight"]
    assert page.read("#tested .standing") == ["B: JA3"]
    assert len(page.read("#tested .ways line")) == 1, "nobody knows the way of JA2"

    a, b = (box["x"] + box["width"] / 2 for box in page.run(BOXES, ".dot"))
    mark = page.run(BOXES, ".aircraft path")[0]
    assert mark["left"] < (a + b) / 2 < mark["right"]


def close_pads_are_at_their_positions(page):
    def zoom_in(levels):
        for _ in range(levels):
            page.click("#tested .tools button")

    port, north, near = (35.55, 139.78), (35.5503, 139.78), (35.55002, 139.78)
    page.show(port, pads=[port, north])
    assert page.read("#tested .label .pad") == ["A", "B"]
    zoom_in(7)
    page.sees("#tested .scale", "20 m")
    a, b = page.run(BOXES, ".placed .pad circle")
    metres = (a["y"] - b["y"]) * 20 / page.run(BOXES, ".scale i")[0]["width"]
    assert a["x"] == b["x"] and metres == pytest.approx(33, rel=0.05)
    assert page.read("#tested .label .pad") == []

    page.show(port, pads=[port, near])
    zoom_in(7)
    page.sees("#tested .scale", "20 m")
    assert page.read("#tested .label .pad") == ["A", "B"], "they would hide each other"


def the_map_crosses_the_180th_meridian(cluster, web, page):
    page.show(*FIJI)
    pixels, metres = page.gap()
    assert 200 < pixels < 360 and metres == pytest.approx(84000, rel=0.05)

    names = [port["name"] for port in get(web, "ports")["ports"]]
    authority = Signer(cluster, "authority")
    ops = [
        (
            "op_set_location",
            {
                "port": name,
                "latitude": round((north + 90) * 1e7),
                "longitude": round((east + 180) * 1e7),
            },
        )
        for name, (north, east) in zip(names, [*FIJI, (-17, 178)], strict=True)
    ]
    authority.link.ask("submit", chain=0, wait=2, tx=authority.identity.tx(ops)[2])
    authority.close()
    until(lambda: get(web, "map")["box"][3] < 0, 30, "the ports have moved")

    whole = get(web, "map")
    assert whole["box"] == [178, -17, -179.877, -16.69]
    assert sorted(cell["longitude"] for cell in whole["cells"]) == [-179.877, 178, 179.341]
    near = get(web, "ports?box=179,-18,-179,-16")["ports"]
    assert [(port["latitude"], port["longitude"]) for port in near] == FIJI


class Tiles(http.server.BaseHTTPRequestHandler):
    """This server has only the tile of Naru."""

    def do_GET(self):
        if self.path != "/11/1757/825.png":
            self.send_error(404)
            return
        self.send_response(200)
        self.end_headers()
        self.wfile.write((ROOT / "services/extras/web/page/check.png").read_bytes())

    def log_message(self, *_):
        pass


def tiles_have_their_credit(cluster, driver):
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Tiles) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        tiles = f"--tiles=http://127.0.0.1:{server.server_port}/{{z}}/{{x}}/{{y}}.png"
        credit = '--tiles-credit=<b>"地図"</b> https://example.com/terms'
        with served(cluster, driver, tiles, credit) as (_, page):
            page.show(LAND["Naru"])
            page.has("#tested .leaflet-tile-loaded")
            assert page.read("[href='https://example.com/terms']") == ['<b>"地図"</b>']

            page.has_ground("land")  # in place of the missing tiles
            page.sees("#tested .credit", "OpenStreetMap")
        server.shutdown()


def wrong_tiles_are_refused(cluster):
    def refusal(*options):
        command = [BIN / "perch-web", "--genesis", cluster.json["genesis"], *options]
        done = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        assert done.returncode == 2, done.stderr
        return done.stderr

    for server in "a", "https://", "https://*", "https://{s}.a", "https://a; b", "https://a:":
        assert "specify a single server" in refusal("--tiles", server + "/{z}/{x}/{y}")
    for path in "{z}/{x}", "{z}/{x}/{y}?{key}":
        assert "no other placeholder" in refusal("--tiles", "https://a/" + path)
    assert "512 bytes" in refusal("--tiles", f"https://{600 * 'a'}/")
    assert "needs --tiles-credit" in refusal("--tiles", "https://a/{z}/{x}/{y}")
    assert re.search("needs --tiles(?!-)", refusal("--tiles-credit", "Maps"))


def ports_are_chosen_without_leaflet(cluster, driver):
    with served(cluster, driver, "--leaflet", cluster.dir) as (_, page):
        page.show(*BAYS)
        page.sees("#tested .note", "lacks Leaflet")
        page.press("#tested .label")
        assert page.run("return picked") == ["port0"]
    assert "install libjs-leaflet" in (cluster.dir / "logs/web.log").read_text()


def a_lost_script_is_loaded_again(page):
    page.driver.execute_cdp_cmd("Network.enable", {})
    page.driver.execute_cdp_cmd("Network.setBypassServiceWorker", {"bypass": True})
    page.reload()
    page.driver.execute_cdp_cmd("Network.setBlockedURLs", {"urls": ["*/leaflet.js*"]})
    page.show(LAND["Naru"])
    page.sees("#tested .note", "could not be loaded")
    page.driver.execute_cdp_cmd("Network.setBlockedURLs", {"urls": []})
    page.has_ground("land")


def test_map():
    with Cluster(nodes=1) as cluster, browser() as driver:
        with served(cluster, driver) as (web, page):
            only_a_map_loads_its_files(web, page)
            ports_are_on_land(page)
            the_ports_of_a_town_are_apart(page)
            close_pads_are_at_their_positions(page)
            the_fleet_is_shown(page)
            the_coast_follows_two_fingers(page)
            the_map_crosses_the_180th_meridian(cluster, web, page)
            a_lost_script_is_loaded_again(page)
        tiles_have_their_credit(cluster, driver)
        wrong_tiles_are_refused(cluster)
        ports_are_chosen_without_leaflet(cluster, driver)
