"""run/docs/pictures/studio.py -- the demo and the screenshots of several scripts."""

import base64
import contextlib
import re
import subprocess
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
ANIMATIONS_END = """
const ending = document.getAnimations().filter(
    (animation) => animation.effect.getTiming().iterations < Infinity);
Promise.allSettled(ending.map((animation) => animation.finished))
    .then(() => requestAnimationFrame(() => requestAnimationFrame(arguments[0])));
"""
SIDE_BY_SIDE = """
document.body.style.cssText =
    "margin: 0; display: flex; align-items: start; gap: 24px; width: max-content";
const pictures = arguments[0].map((png) =>
    Object.assign(new Image, {src: "data:image/png;base64," + png}));
pictures.forEach((picture) => picture.style.border = "1px solid #bbb");
document.body.append(...pictures);
Promise.all(pictures.map((picture) => picture.decode()))
    .then(() => arguments[1]([document.body.offsetWidth, pictures[0].naturalHeight + 2]));
"""


@contextlib.contextmanager
def demo(*options):
    """Run the demo, and yield the address of its desk."""
    with subprocess.Popen(
        [ROOT / "run/cluster.sh", *options],
        text=True,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
    ) as launcher:
        try:
            found = (re.search(r"http\S+/desk/\S+", line) for line in launcher.stdout)
            yield next(filter(None, found))[0]
        finally:
            launcher.terminate()
            launcher.communicate()


def resize(driver, width, height):
    """Give the present tab this size, light colours, and no scroll bars."""
    driver.execute_cdp_cmd("Emulation.setScrollbarsHidden", {"hidden": True})
    driver.execute_cdp_cmd(
        "Emulation.setDeviceMetricsOverride",
        {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False},
    )
    driver.execute_cdp_cmd(
        "Emulation.setEmulatedMedia",
        {"features": [{"name": "prefers-color-scheme", "value": "light"}]},
    )


def screenshot(driver):
    """Return the top of the page as a PNG."""
    driver.execute_script("scrollTo(0, 0)")
    driver.execute_async_script(ANIMATIONS_END)
    return driver.get_screenshot_as_png()


def side_by_side(driver, pngs):
    """Join screenshots of the same height. This leaves the present page."""
    driver.get("about:blank")
    texts = [base64.b64encode(png).decode() for png in pngs]
    resize(driver, *driver.execute_async_script(SIDE_BY_SIDE, texts))
    return screenshot(driver)


def save(path, png):
    """Write a PNG with a palette. A relative path starts in this folder."""
    small = subprocess.check_output(["pngquant", "--nofs", "--strip", "-"], input=png)
    (HERE / path).write_bytes(small)
