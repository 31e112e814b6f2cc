"""tests/system/extras/web/test_page_parts.py -- the modules with which the page draws, in a
browser and without a cluster: elements and the time axis. The expected
ticks and prefixes were compared once with those of D3 5. Skipped without Selenium.
"""

# test: ci busy

import functools
import http.server
import json
import threading

import pytest

from browser import browser
from cluster import ROOT

PAGE = ROOT / "services/extras/web/page"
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

Promise.all(["dom", "geometry", "words"].map(
    (name) => import(`/common/${name}.js`))).then(async ([{el, fill, set},
    {percentOf, ticks}, {metric}]) => {%s}).then(done, (error) => done(error.stack));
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


def test_a_name_has_a_word_in_another_spelling(driver):
    body = """const {hasWord} = await import("/common/search.js");
        return values.filter((word) => !hasWord("Bodø Groß-Værøy 青ヶ島 𠮷野", word));"""
    gives(driver, body, ["boda", "青島"], ["bodo", "boda", "grossvaeroy", "青ケ島", "青島", "𠮷"])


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


def test_details_stay_open(driver):
    gives(
        driver,
        """
        const {detailsShape} = await import("/common/details.js");
        const draw = (tag) => fill(root, el(tag, {}, detailsShape("a"), detailsShape("b")));
        draw("div");
        root.querySelector("summary").click();
        await new Promise((go) => root.addEventListener("toggle", () => setTimeout(go), true));
        draw("section");
        return [...root.querySelectorAll("details")].map((one) => one.open);
        """,
        [True, False],
    )


# In the order of drawing: unique name, display name, whether it stands alone, short name.
NAMES = [
    ("oki", "Oki Island", True, "Oki Island"),
    ("copy", "0KI  lsland.", False, "copy"),
    ("oki", "Oki Island", False, "oki"),
    ("naru", "Naru", True, "Naru"),
    ("word", "haneda", False, "word"),
    ("bracket", "Deck （haneda）", False, "bracket"),
    ("cyrillic", "H\u0430neda Deck", False, "cyrillic"),
    ("fukue", "福江ポート", True, "福江ポート"),
    ("kanji", "福江ポ一卜", False, "kanji"),
    ("east", "Kansai Cargo Deck East", True, "Kansai Cargo Dec…"),
    ("west", "Kansai Cargo Deck West", True, "west"),
]


def test_no_port_passes_for_another(driver):
    gives(
        driver,
        r"""
        const {fullName, shortName} = await import("/common/names.js");
        return values.map(([name, display_name]) => [fullName, shortName].map(
            (write) => write({name, display_name}).replace(/[\u2068\u2069]/g, "")));
        """,
        [[text if alone else f"{text} ({name})", short] for name, text, alone, short in NAMES],
        NAMES,
    )


# In the order of drawing: unique name, display name, and the name in English and in Japanese.
PARTS = [
    ("uku", "Uku 宇久", "Uku", "宇久"),
    ("ojika", "小値賀 2 / Ojika Pier 2", "Ojika Pier 2", "小値賀 2"),
    ("ana", "ANA 羽田", "ANA 羽田", "ANA 羽田"),
    ("mixed", "Sky 長崎 Base", "Sky 長崎 Base", "Sky 長崎 Base"),
    ("latin", "Tsushima 対馬", "Tsushima (latin)", "対馬"),
    ("other", "Other Deck 宇久", "Other Deck", "宇久 (other)"),
    ("uku", "Uku 宇久", "Uku", "宇久 (uku)"),
    ("joined", "Uku宇久", "Uku宇久 (joined)", "Uku宇久 (joined)"),
]


def test_a_port_has_one_name_in_each_language(driver):
    gives(
        driver,
        r"""
        const {fullName} = await import("/common/names.js");
        const {settings} = await import("/common/words.js");
        return values.map(([name, display_name]) => ["ja", "en"].map((language) => {
            settings.language = language;
            return fullName({name, display_name}).replace(/[\u2068\u2069]/g, "");
        }).reverse());
        """,
        [list(row[2:]) for row in PARTS],
        PARTS,
    )


# Unique name, the display name that a lying server gives, and the name in what is signed.
SIGNED = [
    ("hirado", "Hirado 平戸", "Hirado"),
    ("hirado-pier", "Hirado Pier", "Hirado Pier"),
    ("hirado_pier", "Hirado Pier", "Hirado Pier (hirado_pier)"),
    ("Hirado", "Hirado", "“Hirado”"),
    ("iki", "Iki", "Iki (iki)"),
    ("far", "Sasebo", "far"),
    ("far", "Sasebo Deck", "Sasebo Deck (far)"),
    ("far", "佐世保", "佐世保 (far)"),
    ("far", "Sasebo, pad A. Not", "far"),
    ("far", "Sasebo Deck and a long way to its end", "far"),
]


def test_a_signed_name_tells_the_unique_name(driver):
    gives(
        driver,
        r"""
        const {exactName} = await import("/common/names.js");
        return values.map(([name, display_name]) =>
            exactName({name, display_name}).replace(/[\u2068\u2069]/g, ""));
        """,
        [row[-1] for row in SIGNED],
        SIGNED,
    )


# At noon in Berlin, on the day on which summer time ends: the port's offset (None: Berlin's),
# the function, its times in hours after 00:00 UTC, and the text.
TIMES = [
    (None, "span", [12, 13], "13:00–14:00"),
    (None, "fullSpan", [12, 13], "Sun, Oct 31, 13:00–14:00 (UTC+1)"),
    (None, "span", [22, 24], "Sun, Oct 31, 23:00 – Mon, Nov 1, 01:00"),
    (None, "moment", [-12], "Sat, Oct 30, 14:00"),
    (None, "moment", [0.5], "02:30 (UTC+2)"),
    (None, "moment", [1.5], "02:30 (UTC+1)"),
    (540, "moment", [12], "21:00 (UTC+9)"),
    (540, "moment", [16], "Mon, Nov 1, 01:00 (UTC+9)"),
    (540, "moment", [-5], "Sun, Oct 31, 04:00 (UTC+9)"),
]


def test_a_short_time_has_one_meaning(driver):
    driver.execute_cdp_cmd("Emulation.setTimezoneOverride", {"timezoneId": "Europe/Berlin"})
    gives(
        driver,
        """
        const {clockFrom, HOUR} = await import("/desk/local.js");
        const at = (hours) => Date.parse("2027-10-31") + hours * HOUR;
        const berlin = {offset: 120, changes: [{at: at(1), offset: 60}]};
        const {now} = Date;
        Date.now = () => at(11);
        const texts = values.map(([offset, name, hours]) =>
            clockFrom(offset ? {offset, changes: []} : berlin)[name](...hours.map(at)));
        Date.now = now;
        return texts;
        """,
        [row[-1] for row in TIMES],
        TIMES,
    )


def test_the_timetable_leaves_only_free_time_empty(driver):
    """The axis has 4 minutes before now, and 60 after it."""
    gives(
        driver,
        """
        const {drawTimetable} = await import("/common/timetable.js");
        const closures = [{from: 12 * 60000, until: 28 * 60000, reason: ""}];
        drawTimetable(root, {
            ports: [{name: "naru", pads: [{name: "A", open: true, closures}]}],
            view: {horizon: 44 * 60000}, reservations: new Map(), forbidden: new Map(),
        }, 0, {}, 60);
        return [...root.querySelectorAll(".outage")].map(
            ({textContent, style}) => [textContent, style.left, style.right]);
        """,
        [["not loaded", "75%", "0%"], ["closed", "25%", "50%"]],
    )
