#!/usr/bin/python3
"""run/docs/pictures/lab.py -- writes .github/lab.png: two engines in the
laboratory, after a split of the network. Run run/lab.sh first.
"""

import sys

from studio import ROOT, resize, save, screenshot

sys.path[:0] = [str(ROOT / "tests/support"), str(ROOT / "tests/support/extras")]
from browser import LAB, Page, browser  # noqa: E402

LINK = "#engine=raft&vs=pow&seed=3&do=14000000.cut.AB.CDEZ&at=36100000"

with browser() as driver:
    resize(driver, 1500, 790)
    page = Page(driver, LAB.as_uri() + LINK)
    page.sees(".chain .height", "7")
    save(ROOT / ".github/lab.png", screenshot(driver))
