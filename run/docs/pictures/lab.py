#!/usr/bin/python3
"""run/docs/pictures/lab.py -- writes .github/lab.png: two engines in the
laboratory, after a split of the network. Run run/lab.sh first.
"""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "tests/support"))
from browser import LAB, Page, browser  # noqa: E402

LINK = "#engine=raft&vs=pow&seed=3&do=14000000.cut.AB.CDEZ&at=36100000"
PICTURE = Path(__file__).resolve().parents[3] / ".github" / "lab.png"

with browser() as driver:
    driver.execute_cdp_cmd(
        "Emulation.setDeviceMetricsOverride",
        {"width": 1500, "height": 790, "deviceScaleFactor": 1, "mobile": False},
    )
    driver.execute_cdp_cmd("Emulation.setScrollbarsHidden", {"hidden": True})
    driver.execute_cdp_cmd(
        "Emulation.setEmulatedMedia",
        {"features": [{"name": "prefers-color-scheme", "value": "light"}]},
    )
    page = Page(driver, LAB.as_uri() + LINK)
    page.sees(".chain .height", "7")
    driver.execute_async_script(
        "Promise.allSettled(document.getAnimations().map((a) => a.finished))"
        ".then(() => requestAnimationFrame(arguments[0]))"
    )
    driver.save_screenshot(str(PICTURE))
