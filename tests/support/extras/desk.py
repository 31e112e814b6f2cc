"""tests/support/extras/desk.py -- the booking desk in Chromium, for tests.

    with Cluster(web=True) as cluster, browser() as driver:
        desk = Desk(driver, cluster, "alice")
        desk.press("button.sign")

With PERCH_SHOTS=DIR, check_looks() also writes its screenshots there.
"""

import base64
import contextlib
import os
from pathlib import Path

from browser import Page, address
from cluster import ALL, BUILD, skip, until

from selenium.common.exceptions import WebDriverException
from selenium.webdriver import ActionChains, Keys

if not (BUILD / "share/perch/verifier.wasm").exists():
    skip("there is no verifier; run/verifier.sh builds it")

# A script waits while the page loads. That costs no CPU time, so it needs no long pause.
PAUSE_MAX_S = 0.3
# Width, dark, language. Each value of one meets each value of the others.
LOOKS = [(390, False, "en"), (390, True, "ja"), (1920, True, "en"), (1920, False, "ja")]
ENTER = """
const [selector, value] = arguments;
const field = document.querySelector(selector);
field.value = value;
for (const type of ["input", "change"])
    field.dispatchEvent(new Event(type, {bubbles: true}));
"""


# Return the first usable element of a selector. An answer of the server can move or disable it
# before the mouse arrives. Such a click must do nothing, and leaves `aim` set.
AIM = """
const selector = `:is(${arguments[0]}):not(:disabled, [aria-disabled=true])`;
window.checkAim ??= (event) => {
    if (!window.aim || !event.isTrusted) return;
    if (event.target.closest(window.aim)) return (window.aim = null);
    event.preventDefault();
    event.stopImmediatePropagation();
};
window.addEventListener("click", window.checkAim, true);
const found = [...document.querySelectorAll(selector)].find((element) =>
    element.checkVisibility({visibilityProperty: true}));
window.aim = found && selector;
return found;
"""


def desk_address(cluster):
    """Return the address of the desk, with the token of the demo."""
    return address(cluster).replace("/#", "/desk/#demo=")


class Desk(Page):
    """One tab. party: alice, bob or a port; None: nobody yet."""

    begins_at = "book"  # an operator's tab goes on to this view

    def __init__(self, driver, cluster, party=None, new_tab=False, at=None):
        if new_tab:
            driver.switch_to.new_window("tab")
        self.tab = driver.current_window_handle
        driver.get("about:blank")
        super().__init__(driver, at or desk_address(cluster))
        if party:
            self.become(party)

    def front(self):
        self.driver.switch_to.window(self.tab)
        return self

    def run(self, script, *arguments):
        return self.driver.execute_script(script, *arguments)

    def has(self, selector, seconds=20):
        until(lambda: self.read(selector), seconds, "the page has " + selector, PAUSE_MAX_S)

    def become(self, party):
        self.has(".view:not([hidden])")
        if self.read("#party") == [party]:
            return
        self.go("keys")
        self.press(f'[data-party="{party}"]')
        until(
            lambda: self.read("#party") == [party] and self.read("#view-keys[hidden]"),
            20,
            "the tab is " + party,
            PAUSE_MAX_S,
        )
        if self.read(f'#tabs [href="#{self.begins_at}"]'):
            self.go(self.begins_at)

    def awaits(self, receipt):
        """Wait until the server has a wallet's block. A form asks for its plan only once."""
        script = "fetch('/api/v1/status').then((answer) => answer.json()).then(arguments[0])"
        until(
            lambda: self.driver.execute_async_script(script)["height"] >= receipt["height"],
            20,
            "the server has the block",
        )

    def choose(self, reservation):
        """Show a flight's card beside the board."""
        self.go("flights?flight=" + reservation)
        self.has(f'[data-flight="{reservation}"]')

    def go(self, view):
        """Show a view, like "flights" or "pilot?reservation=..."."""
        self.run("location.hash = arguments[0]", view)
        self.has(f"#view-{view.partition('?')[0]}:not([hidden])")

    def reload(self):
        self.driver.refresh()
        self.has(".view:not([hidden])")

    def press(self, selector, seconds=20):
        """Click with the mouse, as soon as the element can be used."""

        def click():
            with contextlib.suppress(WebDriverException):
                if element := self.run(AIM, selector):
                    element.click()
                    return self.run("return !window.aim")
            return False

        until(click, seconds, "a click on " + selector)

    def keys(self, *keys):
        ActionChains(self.driver).send_keys(*keys).perform()

    def tab_to(self, selector, *keys):
        """Reach an element with the Tab key, and type there: by default Enter."""
        self.has(f":is({selector}):not([aria-disabled=true])")
        for _ in range(100):
            if self.run("return document.activeElement.matches(arguments[0])", selector):
                return self.keys(*keys or [Keys.ENTER])
            self.keys(Keys.TAB)
        raise AssertionError("Tab reaches " + selector)

    def enter(self, selector, value):
        """Give a field a value, as if the user had typed it and left."""
        self.has(selector)
        self.run(ENTER, selector, value)

    def look(self, width=1280, dark=False, language="en", height=None):
        self.driver.execute_cdp_cmd(
            "Emulation.setDeviceMetricsOverride",
            {
                "width": width,
                "height": height or (844 if width < 700 else 900),
                "deviceScaleFactor": 1,
                "mobile": False,
            },
        )
        self.driver.execute_cdp_cmd(
            "Emulation.setEmulatedMedia",
            {"features": [{"name": "prefers-color-scheme", "value": "dark" if dark else "light"}]},
        )
        if self.run("return document.documentElement.lang") != language:
            self.click("#language")
        self.driver.execute_async_script(
            "requestAnimationFrame(() => requestAnimationFrame(arguments[0]))"
        )

    def screenshot(self, path):
        """Write a PNG of the whole page."""
        width, height = self.run(
            "return [innerWidth, Math.max(innerHeight, document.documentElement.scrollHeight)]"
        )
        shot = self.driver.execute_cdp_cmd(
            "Page.captureScreenshot",
            {
                "captureBeyondViewport": True,
                "clip": {"x": 0, "y": 0, "width": width, "height": height, "scale": 1},
            },
        )
        Path(path).write_bytes(base64.b64decode(shot["data"]))

    def check_looks(self, is_accessible, name):
        """Check the page with axe() in each look. It must not scroll sideways.
        CI runs axe(), which is slow, only for the phone."""
        for width, dark, language in LOOKS:
            self.look(width, dark, language)
            if shots := os.environ.get("PERCH_SHOTS"):
                self.screenshot(f"{shots}/{name}-{width}-{language}.png")
            assert self.run(
                "const page = document.documentElement;return page.scrollWidth <= page.clientWidth"
            ), f"{name} is wider than {width} pixels"
            if ALL or width < 700:
                is_accessible(self)
        self.look()

    def check_console(self):
        """Fail on an error of a script, or a violation of the
        Content-Security-Policy. The page handles failed requests itself."""
        found = [
            line["message"]
            for line in self.driver.get_log("browser")
            if line["level"] == "SEVERE" and line["source"] != "network"
        ]
        assert found == [], found
