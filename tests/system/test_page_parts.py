"""tests/system/test_page_parts.py -- the modules with which the page draws, in a
browser and without a cluster: elements, the time axis, the map. The expected
ticks, points, land and prefixes were compared once with those of D3 5. Skipped without Selenium.
"""

import functools
import http.server
import json
import threading

import pytest

from browser import browser
from cluster import ROOT

PAGE = ROOT / "services/web/page"
# Trusted types make each function fail that would parse HTML.
POLICY = "default-src 'self'; require-trusted-types-for 'script'"

# The body of a test has the modules' exports, an empty `root`, its `values`, and
# writes(action), which returns what the action changes below root.
FRAME = """
const [values, done] = arguments;
const root = document.createElement("div");
document.body.replaceChildren(root);

function writes(action) {
    const observer = new MutationObserver(() => {});
    observer.observe(root, {subtree: true, childList: true, attributes: true,
        characterData: true});
    action();
    return observer.takeRecords().map((one) => one.attributeName ?? one.type);
}

Promise.all(["dom", "geometry", "map", "model", "words"].map(
    (name) => import(`/common/${name}.js`))).then(async ([{el, fill, set, sizeOf},
    {fit, island, landPath, mercator, percentOf, projection, ticks},
    {createMap}, {emptyState}, {metric}]) => {%s}).then(done, (error) => done(error.stack));
"""


@pytest.fixture(scope="module")
def driver():
    with (
        browser() as chromium,
        http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(Files, directory=PAGE)
        ) as server,
    ):
        threading.Thread(target=server.serve_forever, daemon=True).start()
        chromium.get(f"http://127.0.0.1:{server.server_port}/")
        yield chromium
        server.shutdown()


class Files(http.server.SimpleHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/":  # an empty page
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.end_headers()
        else:
            super().do_GET()

    def end_headers(self):
        self.send_header("Content-Security-Policy", POLICY)
        super().end_headers()

    def log_message(self, *_):
        pass


def gives(driver, body, wanted, values=None):
    found = driver.execute_async_script(FRAME % body, values)
    assert found == wanted, f"{values or body}: {json.dumps(found)}, not {json.dumps(wanted)}"


def test_keys_keep_elements(driver):
    """A row stays the same element in any order, and keeps the focus while
    others come and go. Rows with the same key are all shown."""
    gives(
        driver,
        """
        const draw = (keys) => fill(root, [...keys].map(
            (key) => el("button", {key}, key)));
        draw("abc");
        const [a, b, c] = root.children;
        b.focus();
        draw("xbcy");
        const kept = [root.textContent, document.activeElement === b,
            a.isConnected];
        draw("ccxb");
        return [...kept, root.textContent, root.firstChild === c,
            root.lastChild === b];
        """,
        ["xbcy", True, False, "ccxb", True, True],
    )
    orders = ["abcd", "dcba", "bdac", "aab", "", "ba", "cab"]
    gives(
        driver,
        """
        return values.map((keys) => {
            fill(root, [...keys].map((key) => el("p", {key}, key)));
            return root.textContent;
        });
        """,
        orders,
        orders,
    )


def test_only_differences_are_written(driver):
    gives(
        driver,
        """
        const draw = (text, left, ...more) => () => fill(root,
            more.map((key) => el("p", {key})),
            el("p", {title: "t", hidden: false, style: {left, top: "0"},
                onclick: () => {}}, el("b", {}, text), 7));
        draw("a", "1%")();
        return [draw("a", "1%"), draw("b", "1%"), draw("b", "2%"),
            draw("b", "2%", "new"), draw("b", "2%")].map(writes);
        """,
        [[], ["characterData"], ["style"], ["childList"], ["childList"]],
    )


def test_attributes_come_and_go(driver):
    """fill() removes what a shape no longer has, and set() keeps it."""
    gives(
        driver,
        """
        const seen = [];
        const look = () => {
            root.firstChild.click();
            seen.push(root.innerHTML);
        };
        fill(root, el("p", {key: 1, id: 0, hidden: true, "aria-busy": false,
            title: null, style: {left: "1px"}, onclick: () => seen.push("click")},
        0, false, null, undefined, "", [[el("i")]]));
        look();
        fill(root, el("p", {key: 1, hidden: false, style: {top: "2px"}}));
        set(root.firstChild, {lang: "ja"});
        look();
        return seen;
        """,
        [
            "click",
            '<p id="0" hidden="" aria-busy="false" style="left: 1px;">0<i></i></p>',
            '<p style="top: 2px;" lang="ja"></p>',
        ],
    )
    gives(
        driver,
        """
        fill(root, el("svg", {}, el("title")), el("title"));
        return [...root.querySelectorAll("*")].map(
            (element) => element instanceof SVGElement);
        """,
        [True, True, False],
    )


def test_texts_are_no_markup(driver):
    """Neither a text nor JSON that looks like a shape becomes an element."""
    text = '"><img src=x>&amp;'
    gives(
        driver,
        """
        const forged = JSON.parse(JSON.stringify(el("img")));
        fill(root, el("p", {title: values, onclick: values}, values, forged));
        const p = root.firstChild;
        return [p.childElementCount, p.title, p.firstChild.data,
            p.getAttributeNames()];
        """,
        [0, text, text, ["title"]],
        text,
    )


# zone, begin, minutes between two ticks, the ticks of 64 minutes in UTC
TICKS = [
    ("Asia/Tokyo", "2027-01-01T14:36:00.001Z", 15, "14:45 15:00 15:15 15:30"),
    ("Asia/Kathmandu", "2027-01-01T00:00Z", 20, "00:15 00:35 00:55"),
    ("America/St_Johns", "2027-01-01T00:00Z", 20, "00:10 00:30 00:50"),
    # Summer time begins and ends. On Lord Howe Island, it has half an hour.
    ("Europe/Berlin", "2027-03-28T00:30Z", 30, "00:30 01:00 01:30"),
    ("Europe/Berlin", "2027-10-31T00:30Z", 30, "00:30 01:00 01:30"),
    ("Australia/Lord_Howe", "2027-10-02T15:00Z", 20, "15:10 15:40 16:00"),
    ("Australia/Lord_Howe", "2027-04-03T14:30Z", 20, "14:40 15:10 15:30"),
]


def test_ticks_follow_the_clock(driver):
    def check(zone, begin, step, wanted, is_utc=False):
        driver.execute_cdp_cmd("Emulation.setTimezoneOverride", {"timezoneId": zone})
        gives(
            driver,
            """
            const begin = Date.parse(values[1]);
            return ticks(begin, begin + 64 * 60000, values[2], values[3]).map(
                (time) => new Date(time).toISOString().slice(11, 16)).join(" ");
            """,
            wanted,
            [zone, begin, step, is_utc],
        )

    for row in TICKS:
        check(*row)
    check(*TICKS[1][:3], "00:00 00:20 00:40 01:00", is_utc=True)
    gives(
        driver,
        """
        return values.map((ms) => percentOf(1.8e12, 1.8e12 + 1000)(1.8e12 + ms));
        """,
        [0, 25, 150, -50],
        [0, 250, 1500, -500],
    )


def test_numbers_have_prefixes(driver):
    texts = {
        1: "1",
        12: "12",
        100: "100",
        994: "990",
        995: "1k",
        1250: "1.3k",
        15500: "16k",
        999999: "1M",
        2340000: "2.3M",
        1.8e19: "18E",
    }
    gives(driver, "return values.map(metric);", [*texts.values()], [*texts])


def test_places_fill_the_box(driver):
    def check(places, wanted):
        gives(
            driver,
            """
            const points = values.map((place) => mercator(...place));
            return points.map(projection(fit(points, [468, 170], 1e5), [300, 131]))
                .map((point) => point.map((value) => Number(value.toFixed(3))));
            """,
            wanted,
            places,
        )

    check(
        [[139.7798, 35.5494], [135.2440, 34.4347], [141.6923, 42.7752]],
        [[320.85, 194.37], [248.748, 216], [351.252, 46]],
    )
    check(
        [[-70.79, -33.39], [151.18, -33.95], [18.92, 69.68]],
        [[159.862, 215.15], [440.138, 216], [273.137, 46]],
    )
    check([[0, 90], [0, -90]], [[300, 46], [300, 216]])


def test_land_is_where_it_belongs(driver):
    """The coast is right near the 180th meridian and the pole, too, in a picture
    of the world and in one of a few kilometres."""
    land = [[138.2, 36.6], [-177, 67], [177, 67], [-179, 71.25], [100, -84], [-179.9, -85]]
    sea = [[135, 40], [-30, 67], [0, 71.2], [0, -16.52], [-170, -75]]
    gives(
        driver,
        """
        const coast = (await (await fetch("common/coast.json")).json()).flatMap(island);
        const pen = document.createElement("canvas").getContext("2d");
        const box = [[0, 0], [4000, 4000]];
        return [300, 1e6].map((zoom) => values.filter((place) => {
            const project = projection({at: mercator(...place), zoom}, [2000, 2000]);
            return pen.isPointInPath(
                new Path2D(landPath(coast, project, box)), 2000, 2000);
        }));
        """,
        [land, land],
        land + sea,
    )


def test_near_ports_are_on_the_map(driver):
    """Ports in one town, and at one place, are in the middle of the picture."""
    for second in [139.79, 35.555], [139.78, 35.55]:
        gives(
            driver,
            """
            fill(root, el("svg", {width: 600, height: 272}), el("div",
                {class: "tools"}), el("p", {class: "note"}));
            const [svg] = root.children;
            while (sizeOf(svg).width === 0)
                await new Promise(requestAnimationFrame);
            createMap(root).draw({...emptyState(), ports: values.map(
                ([longitude, latitude], i) =>
                    ({name: "p" + i, longitude, latitude, pads: []}))}, 0);
            return [...svg.querySelectorAll(".ports > g")].map((port) =>
                Math.hypot(port.getCTM().e - 300, port.getCTM().f - 136) < 25);
            """,
            [True, True],
            [[139.78, 35.55], second],
        )
