"""tests/system/extras/lab/test_lab.py -- the laboratory's file in a browser: mouse and
keyboard, the stories, steps, links, and the accessibility rules of axe-core.
PERCH_LAB names the file. Skipped without it, or Selenium.
"""

# test: all busy seconds=80 needs=web guards=services/extras/lab,tests/sim,shared/consensus

import gzip
from pathlib import Path

import pytest

from browser import LAB, Page, address, axe, browser
from cluster import BIN, Cluster, run, until

from selenium.webdriver import ActionChains, Keys
from selenium.webdriver.support.select import Select

ADDRESS = Path(LAB).as_uri()
BYTES_MAX = 430000  # compressed
# The right guess of each story, and words of its answer
STORIES = {
    "fork": (2, "gave up its branch"),
    "leader": (3, "follows"),
    "three": (3, "stands still"),
    "byzantine": (2, "have one chain"),
    "disk": (3, "Two different blocks"),
    "order": (2, "another result"),
}


@pytest.fixture(scope="module", autouse=True)
def lab():
    if not Path(LAB).exists():
        pytest.skip(f"there is no {LAB}; run/lab.sh builds it")
    with browser() as chromium:
        yield Lab(chromium, ADDRESS)


class Lab(Page):
    def load(self, link=""):
        """Open a link in a new page, and wait for its first drawing."""
        self.driver.get("about:blank")
        self.driver.get(ADDRESS + "#" + link)
        self.find("#lab:not([hidden]), #failure:not([hidden])")

    def find(self, selector):
        return until(
            lambda: self.driver.find_elements("css selector", selector),
            180,
            f"{selector}: {self.read('#story p')}",
        )[0]

    def press(self, selector):
        """Click with the mouse, like a person."""
        element = self.find(selector)
        self.driver.execute_script("arguments[0].scrollIntoView({block: 'center'})", element)
        element.click()
        self.settle()

    def choose(self, selector, value):
        Select(self.find(selector)).select_by_value(value)
        self.settle()

    def keys(self, *keys):
        ActionChains(self.driver).send_keys(*keys).perform()
        self.settle()

    def tab_to(self, selector):
        def has_focus():
            return self.driver.execute_script(
                "return document.activeElement.matches(arguments[0])", selector
            )

        for _ in range(100):
            if has_focus():
                return
            ActionChains(self.driver).send_keys(Keys.TAB).perform()
        raise AssertionError("the tab key reaches " + selector)

    def settle(self):
        """Wait for the frame that draws the last action."""
        self.driver.execute_async_script("requestAnimationFrame(arguments[0])")

    def moment(self):
        """Return the time, and the trace hash of each engine."""
        return self.read("#clock") + self.read(".bench:not([hidden]) .hash")

    def link(self):
        self.press("#copy")
        link = self.find("#sheet textarea").get_property("value")
        self.press("#sheet form button")
        assert not self.read("#sheet[open]"), "the dialog closes"
        return link


def test_is_small():
    size = len(gzip.compress(Path(LAB).read_bytes()))
    assert size <= BYTES_MAX, f"{size} bytes when compressed"


def test_stories(lab):
    """From the first screen, each story leads to its answer and to the next
    story. A wrong guess is called wrong."""
    lab.load()
    lab.choose("#speed", "8")
    lab.press("#stories .primary")
    for name, (right, words) in STORIES.items():
        for page in "1/3", "2/3":
            lab.sees("#page", page)
            lab.press("#act[aria-disabled=false]")
        guess = 1 if name == "leader" else right
        lab.press(f"#guesses [aria-disabled=false]:nth-child({guess})")
        lab.find("#answer:not(:empty)")
        lab.sees("#answer", words, 1)
        lab.sees("#answer", "Right" if guess == right else "differently", 1)
        lab.press("#act")
    assert lab.find("#stories").is_displayed(), "the list is back"


def test_story_follows_the_run(lab):
    """The normal controls turn a page, and a step back turns it back."""
    lab.load("engine=pow&nodes=2&story=fork&at=20000000")
    lab.press(".scores .isolate")
    lab.sees("#page", "2/3")
    lab.press("#back")
    lab.sees("#page", "1/3")


@pytest.mark.separate("ci")
def test_faults(lab):
    """Each control adds its click. The link gives the same trace in a new page,
    and in the native simulator."""
    lab.load("seed=7&at=9000000")
    for state in "cut", "whole":  # the middle of the link from A to B
        ActionChains(lab.driver).click(lab.find(".ring .reach")).perform()
        lab.find(f".ring .links g.{state}:first-child")
    lab.press(".ring .nodes g:last-child")
    lab.sees(".scores li:last-child", "down")
    lab.press(".scores li:last-child .life")
    for button in "#split", "#heal", "#clash":
        lab.press(button)
    lab.choose("#slow", "2")
    for click in "lie.A.state", "clock.A.30", "lose.A":
        lab.press(".scores .more")
        lab.press(f"#sheet [value='{click}']")
    lab.choose("#speed", "8")
    lab.press("#play")
    until(lambda: lab.moment()[0] > "0:15", 180, "the run goes on")
    link, moment = lab.link(), lab.moment()
    commands = [click.split(".")[1] for click in link.split("do=")[1].split(",")]
    assert commands == "cut join kill restart cut heal clash slow lie clock lose".split(), link
    until(lambda: lab.driver.current_url == link, 10, "the address is the link")
    lab.load(link.split("#")[1])
    assert lab.moment() == moment, (lab.moment(), moment)
    _, out, err = run(BIN / "perch-sim", "--replay", link)
    assert "trace " + moment[1] in out, (moment, out[-300:], err)


def test_steps(lab):
    """Steps back pass the same moments. A click drops the later ones."""
    lab.load("engine=bft&vs=pow&do=5000000.kill.A,20000000.kill.B&at=12000000")
    seen = []
    for _ in range(5):
        lab.press("#forward")
        seen.append(tuple(lab.moment()))
    assert len(set(seen)) == 5, seen
    for moment in reversed(seen[:-1]):
        lab.press("#back")
        assert tuple(lab.moment()) == moment, (lab.moment(), moment)
    lab.press("#heal")
    link = lab.link()
    assert "kill.A" in link and "kill.B" not in link, link


def test_keyboard(lab):
    lab.load("at=9000000")
    lab.keys(Keys.RIGHT)
    assert lab.moment()[0] > "0:09.000", "an arrow makes a step"
    lab.tab_to(".ring [role=button]")
    lab.keys(Keys.ENTER)
    lab.find(".ring .cut")
    lab.tab_to(".scores .more")
    lab.keys(Keys.ENTER)
    lab.tab_to("#sheet [value='lie.A.censor']")
    lab.keys(Keys.SPACE)
    lab.sees(".scores", "censors ava")
    lab.tab_to("#moment")
    lab.keys(Keys.HOME)
    lab.sees("#clock", "0:00.000")
    lab.tab_to("#stories button")
    lab.keys(Keys.ENTER)
    lab.tab_to("#act")
    lab.keys(Keys.ENTER)
    lab.sees("#page", "2/3")


def test_side_by_side(lab):
    """Each side has the trace that its engine has alone."""
    link = "do=9000000.cut.AB.CDEZ&at=30000000&engine="
    lab.load(link + "pow")
    alone = lab.moment()[1]
    lab.load(link + "raft")
    first = lab.moment()[1]
    lab.choose("#vs", "pow")
    assert lab.moment()[1:] == [first, alone], lab.moment()
    lab.sees(".bench + .bench .state", "Fork")
    figures = lab.read(".figures dd")
    assert len(figures) == 6 and all(figures), figures
    lab.load("engine=bft&do=9000000.cut.A.BCDE&at=30000000")
    lab.sees(".state", "the others have not accepted")


def test_bad_links(lab):
    """A pasted link is shown. A bad one is explained as text, with a way
    out."""
    lab.load()
    lab.driver.get(ADDRESS + "#nodes=3&at=4000000")
    lab.sees("#clock", "0:04.000")
    twice = "seed=1&seed=2&vs=&at=4000000"
    lab.load(twice)
    _, out, _ = run(BIN / "perch-sim", "--replay", twice)
    assert lab.moment()[1] in out, "the page reads a link as perch-sim does"
    for link in (
        "engine=<img src=x>",
        "at=soon",
        "do=1.explode",
        "vs=none",
        "at=9e6",
        "nodes=4&faulty=1",
        "max-faulty=1",
        "__proto__=1",
    ):
        lab.load(link)
        lab.sees("#failure-title", "does not describe a run")
        assert lab.read("#failure-why") != [""] and not lab.read("img"), link
    lab.find("#afresh").click()
    lab.find("#lab:not([hidden])")


TRAP = """
const {instantiate} = WebAssembly;
WebAssembly.instantiate = async (...values) => ({exports: {
    ...(await instantiate(...values)).exports,
    lab_next() { throw new WebAssembly.RuntimeError("unreachable"); }}});
"""


def test_trap(lab):
    """A crash of the simulator shows the link for the bug report."""
    script = lab.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": TRAP})
    lab.load("seed=9&at=5000000")
    lab.driver.execute_cdp_cmd("Page.removeScriptToEvaluateOnNewDocument", script)
    lab.press("#forward")
    lab.sees("#failure-title", "has crashed")
    lab.sees("#failure-link", "seed=9")


def screens(lab):
    """Show a narrow and a wide screen, light and dark, in both languages."""
    busy = "do=8000000.lie.A.two,8000000.kill.B,9000000.clash&at=14000000&"
    for width, scheme, link in [
        (390, "light", "story=order"),
        (390, "dark", "vs=etcd"),
        (1920, "dark", "story=byzantine&turns=1,2"),
        (1920, "light", "engine=pow&vs=bft"),
    ]:
        lab.driver.execute_cdp_cmd(
            "Emulation.setDeviceMetricsOverride",
            {"width": width, "height": 900, "deviceScaleFactor": 1, "mobile": False},
        )
        lab.driver.execute_cdp_cmd(
            "Emulation.setEmulatedMedia",
            {"features": [{"name": "prefers-color-scheme", "value": scheme}]},
        )
        lab.load(busy + link)
        lab.press("#language")
        yield


def test_looks(lab):
    for _ in screens(lab):
        assert lab.driver.execute_script(
            "const {scrollWidth, clientWidth} = document.documentElement;"
            "return scrollWidth <= clientWidth"
        ), "no scrolling sideways"


@pytest.mark.separate
def test_accessibility(lab):
    with axe() as is_accessible:
        for _ in screens(lab):
            is_accessible(lab)
        lab.press(".scores .more")
        is_accessible(lab)


def test_is_served(lab):
    """The file also runs under the policy of perch-web, which keeps it from the
    desk's keys."""
    with Cluster(nodes=1, web=True) as cluster:
        served = Lab(
            lab.driver, address(cluster).split("#")[0].rstrip("/") + "/lab#engine=bft&at=9000000"
        )
        served.sees("#clock", "0:09.000")
        assert lab.driver.execute_script("return origin") == "null", "sandbox"
        served.press("#language")
        served.press("#copy")
        served.press("dialog[open] form button")
        until(lambda: not served.read("dialog[open]"), 20, "the sheet closes")
        served.press("#play")
        until(lambda: "at=9000000" not in lab.driver.current_url, 60, "the address follows the run")


def test_no_errors(lab):
    """The console also reports each request that the policy has refused."""
    errors = [row for row in lab.driver.get_log("browser") if row["level"] == "SEVERE"]
    assert errors == []
