#!/usr/bin/python3
"""run/docs/pictures/nodes.py -- makes the pictures of the node operator's tutorial,
while it runs the tutorial's commands. It needs run/setup.sh browser, and pngquant.
"""

import subprocess
import sys
import time
from pathlib import Path

import picture
from studio import ROOT

sys.path[:0] = [str(ROOT / "tests/support"), str(ROOT / "tests/support/extras")]
import node_tutorial  # noqa: E402
from browser import Page, browser  # noqa: E402

SCREEN = {"width": 1160, "height": 780, "deviceScaleFactor": 1, "mobile": False}


def draw(driver, name, address, printed):
    path = Path(__file__).with_name(name)
    if path.suffix == ".svg":
        picture.COLUMNS = max(map(len, printed.splitlines()))
        path.write_text(picture.svg(printed))
        return

    Page(driver, address).sees("body", "white")
    time.sleep(5)  # until the newest block has moved into the picture
    driver.save_screenshot(str(path))
    subprocess.run(["pngquant", "--force", "--output", path, "64", path], check=True)


if __name__ == "__main__":
    with browser("--hide-scrollbars") as chromium:
        chromium.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", SCREEN)
        node_tutorial.follow(lambda *step: draw(chromium, *step))
