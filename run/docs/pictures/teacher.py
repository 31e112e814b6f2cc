#!/usr/bin/python3
"""run/docs/pictures/teacher.py -- follows run/docs/tutorials/teacher.md, and writes
teacher-*.png: three stories of the laboratory, and the page of real clusters.
"""

import re
import sys
import time

from studio import ROOT, resize, save, screenshot

sys.path[:0] = [str(ROOT / "tests/support"), str(ROOT / "tests/support/extras")]
from browser import LAB, Page, browser  # noqa: E402
from lesson import give_lesson  # noqa: E402

# Each story's first button, and the number and text of its right guess.
STORIES = {
    "leader": ("Kill the leader", 3, "It follows, and catches up"),
    "three": ("Cut off three nodes", 3, "Nothing becomes final"),
    "byzantine": ("Let D stay silent", 2, "The honest nodes keep one chain"),
}
SETTLE_S = 6  # until the page shows a silent node or link as such


def press(page, selector, label):
    page.sees(selector + ":not([aria-disabled=true])", label, 180)
    page.click(selector)


def tell_stories(driver):
    resize(driver, 1240, 720)
    page = Page(driver, LAB.as_uri())
    press(page, "#stories [value=leader]", "The leader dies")
    for name, (button, number, guess) in STORIES.items():
        press(page, "#act", button)
        press(page, "#act", "Next")
        press(page, f"#guesses :nth-child({number})", guess)
        page.sees("#answer", "Right.", 180)
        save(f"teacher-story-{name}.png", screenshot(driver))
        press(page, "#act", "Next story")
    driver.get("about:blank")


def break_clusters(driver):
    def after(printed, picture):
        if address := re.search(r"http://\S+", printed):
            Page(driver, address[0]).sees("#scores", "white_noise")
        if picture:
            time.sleep(SETTLE_S)
            save(picture, screenshot(driver))

    resize(driver, 1160, 900)
    give_lesson(after)


if __name__ == "__main__":
    with browser() as chromium:
        break_clusters(chromium)
        tell_stories(chromium)
