#!/usr/bin/python3
"""run/docs/pictures/booking.py -- writes .github/desk.png: alice delays an aircraft on
the demo's board, and her pilot gets a clearance on a phone. It needs
run/setup.sh browser, and some minutes until aircraft are in the air.
"""

import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/support"))
from browser import browser  # noqa: E402
from desk import Desk  # noqa: E402

WIDTH, HEIGHT, PHONE = 1320, 720, 390
SIDE_BY_SIDE = """
document.body.style.cssText = "margin: 0; display: flex; gap: 24px";
const pictures = arguments[0].map((png) =>
    Object.assign(new Image, {src: "data:image/png;base64," + png}));
pictures.forEach((picture) => picture.style.outline = "1px solid #bbb");
document.body.append(...pictures);
Promise.all(pictures.map((picture) => picture.decode())).then(arguments[1]);
"""


def resize(driver, width):
    driver.execute_cdp_cmd(
        "Emulation.setDeviceMetricsOverride",
        {"width": width, "height": HEIGHT, "deviceScaleFactor": 1, "mobile": False},
    )


def photograph(driver, address):
    desk = Desk(driver, None, "alice", at=address)
    driver.execute_cdp_cmd("Emulation.setScrollbarsHidden", {"hidden": True})
    resize(driver, WIDTH)
    desk.go("flights")
    desk.has("[aria-label=PARCEL1] .item.done", 600)
    desk.press("[aria-label=PARCEL3] .item.shifts")
    desk.press("[title='Show fewer hours']")
    desk.press("[name=delay]")
    desk.has("#side .sign:not([aria-disabled=true])")
    board = driver.get_screenshot_as_base64()

    desk.go("book")
    desk.press("#offer .sign")
    desk.press("#booked .primary")
    desk.press("#request .sign")
    resize(driver, PHONE)
    desk.has(".qr", 120)
    clearance = driver.get_screenshot_as_base64()

    driver.get("about:blank")
    resize(driver, WIDTH + 24 + PHONE)
    driver.execute_async_script(SIDE_BY_SIDE, [board, clearance])
    driver.save_screenshot(str(ROOT / ".github/desk.png"))


def main():
    with (
        tempfile.TemporaryDirectory() as base,
        subprocess.Popen(
            [ROOT / "run/cluster.sh", "--dir", f"{base}/demo"],
            text=True,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
        ) as demo,
    ):
        try:
            found = (re.search(r"http\S+/desk/\S+", line) for line in demo.stdout)
            address = next(filter(None, found))[0]
            with browser() as driver:
                photograph(driver, address)
        finally:
            demo.terminate()
            demo.communicate()


if __name__ == "__main__":
    main()
