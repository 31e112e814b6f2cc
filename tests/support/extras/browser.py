"""tests/support/extras/browser.py -- Chromium for the tests of web pages, and the
accessibility rules of axe-core. Without Selenium, the import skips the test.
"""

import contextlib
import os
import re
from pathlib import Path

from cluster import BUILD, npm_package, skip, until

try:
    from selenium import webdriver
    from selenium.common.exceptions import WebDriverException
    from selenium.webdriver.chrome.service import Service
except ImportError:
    skip("there is no browser; run/setup.sh browser installs it")

ARGUMENTS = [
    "--headless=new",
    "--no-sandbox",
    "--window-size=1280,900",
    "--disable-dev-shm-usage",
    # On a busy machine, a new renderer needs longer to connect than the default allows.
    "--ipc-connection-timeout=300",
    # No test opens the address bar's menus, which take a second to load.
    "--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup",
]
LAB = Path(os.environ.get("PERCH_LAB") or BUILD / "share/perch/lab.html").resolve()


def address(cluster):
    """Return the address of the page, with the token for commands."""
    return re.search('page = "(.*)"', cluster.conf("observer").read_text())[1]


@contextlib.contextmanager
def browser(*arguments):
    options = webdriver.ChromeOptions()
    options.binary_location = "/usr/bin/chromium"
    for argument in (*ARGUMENTS, *arguments):
        options.add_argument(argument)
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    driver = webdriver.Chrome(service=Service("/usr/bin/chromedriver"), options=options)
    driver.set_script_timeout(120)
    try:
        yield driver
    finally:
        driver.quit()


class Page:
    def __init__(self, driver, address):
        self.driver = driver
        until(lambda: self.open(address), 20, "the page is there")

    def open(self, address):
        with contextlib.suppress(WebDriverException):
            self.driver.get(address)
            return True
        return False

    def read(self, selector):
        """Return the texts of all elements that match."""
        return self.driver.execute_script(
            "return [...document.querySelectorAll(arguments[0])]"
            ".map((element) => element.textContent)",
            selector,
        )

    def click(self, selector):
        """Click an element in the page, also if another one moves over it."""
        self.driver.execute_script(
            "document.querySelector(arguments[0]).dispatchEvent("
            "new MouseEvent('click', {bubbles: true}))",
            selector,
        )

    def sees(self, selector, text, seconds=30):
        until(
            lambda: any(text in found for found in self.read(selector)),
            seconds,
            f"{selector} has {text!r}; at first: {self.read(selector)}",
        )


@contextlib.contextmanager
def axe():
    """Install axe-core, or skip the test. Yield a function that checks a page
    with it."""

    def is_accessible(page):
        if not page.driver.execute_script("return Boolean(window.axe)"):
            page.driver.execute_script(
                Path(where, "node_modules", "axe-core", "axe.min.js").read_text(encoding="utf-8")
            )
        # All rules run, but axe describes no element that has passed.
        found = page.driver.execute_async_script(
            "const done = arguments[0];"
            "axe.run({resultTypes: ['violations']}).then((result) => done("
            "result.violations.map((rule) => rule.id + ': ' + rule.help + ' '"
            " + rule.nodes[0].target)))"
        )
        assert found == [], found

    with npm_package("axe-core") as where:
        yield is_accessible
