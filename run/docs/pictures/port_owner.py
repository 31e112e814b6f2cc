#!/usr/bin/python3
"""run/docs/pictures/port_owner.py -- follows run/docs/tutorials/port-owner.md, and
writes port-*.png. It runs the page's commands, but uses the desk where the page does.
"""

import os
import re
import subprocess
import sys
import tempfile
import time

from studio import ROOT, resize, save, screenshot

sys.path[:0] = [str(ROOT / "tests/support"), str(ROOT / "tests/support/extras")]
from browser import browser  # noqa: E402
from cluster import BIN, SCRIPT  # noqa: E402
from desk import Desk  # noqa: E402

WIDTH, HEIGHT, MARGIN = 1240, 1800, 10
JAPAN_S = 9 * 3600
DAY = time.strftime("%F", time.gmtime(time.time() + JAPAN_S + 86400))
ID = "[0-9a-f]{32}"


def photograph(desk, name, selector):
    """Save a picture of one element, when its animations have ended."""
    screenshot(desk.driver)
    save(f"port-{name}.png", desk.driver.find_element("css selector", selector).screenshot_as_png)


def photograph_top(desk, name, selector):
    """Save the page from its top, where the Stop buttons are, to the end of an element."""
    box = desk.driver.find_element("css selector", selector).rect
    resize(desk.driver, WIDTH, round(box["y"] + box["height"]) + MARGIN)
    save(f"port-{name}.png", screenshot(desk.driver))
    resize(desk.driver, WIDTH, HEIGHT)


def sign(desk, name, selector, label):
    desk.sees(".sign[aria-disabled=false]", label)
    photograph(desk, name, selector)
    desk.press("button.sign")


def set_price(desk):
    desk.press("[data-choice=policy]")
    desk.press("[data-kind=price] [data-draft=new]")
    for name, value in ("base", 500), ("rate", 20), ("minutes", 1), ("currency", "JPY"):
        desk.enter(f"[name={name}]", value)
    sign(desk, "price", "#view-port", "Sign and set the price")
    desk.sees("#port-set", "The price is set")


def set_hours(desk):
    desk.press("[data-kind=hours] [data-draft=new]")
    desk.enter(".period [name=from]", "08:00")
    desk.enter(".period [name=until]", "18:00")
    for day in "Sa", "Su":
        desk.press(f".period [value={day}]")
    sign(desk, "hours", "#view-port", "Sign and set the hours")
    desk.sees("#port-set", "The hours are set")


def close_pad(desk):
    desk.press("[data-choice=day]")
    desk.press("#port-board [name=day-after]")
    desk.has("#port-board [title^='11:00']")
    photograph_top(desk, "day", "#port-board")

    desk.press("[data-pad=B] .pad")
    desk.enter("[name=reason]", "repairs")
    desk.press("[data-choice=planned]")
    desk.enter("[name=from]", DAY + "T10:00")
    desk.sees(".affected", "bob")
    sign(desk, "closure", "#view-port", "Sign and close pad B")
    desk.has("[data-task=unplan]")


def read_sums(desk):
    desk.go("statement")
    desk.enter(".files select", DAY[:7])
    desk.press("#statement-show")
    desk.sees(".sums tfoot", "1,100")
    photograph(desk, "sums", ".files")


def shell(command):
    env = {**os.environ, "PATH": f"{BIN}:{os.environ['PATH']}", "DAY": DAY}
    done = subprocess.run(
        ["sh", "-c", command], cwd=ROOT, env=env, text=True, stdout=subprocess.PIPE
    )
    print("$", command, "\n" + done.stdout, flush=True)
    return done.stdout


def follow(text, driver):
    at_desk = {"set-price": set_price, "set-hours": set_hours, "close-pad": close_pad}
    start, set_zone, *commands = re.findall(r"(?m)^\$ ((?:\S+ up|perch-wallet) .*)", text)
    address = re.search(r"http\S+/desk/\S+", shell(start))[0]
    printed = shell(set_zone)
    desk = Desk(driver, None, "haneda", at=address)
    resize(driver, WIDTH, HEIGHT)

    for command in commands:
        name = command.split()[1]
        if name in at_desk:
            at_desk[name](desk)
        elif name == "cancel":
            shell(re.sub(ID, re.search(f"reservation ({ID})", printed)[1], command))
        else:
            printed = shell(command)
    read_sums(desk)


def main():
    text = (ROOT / "run/docs/tutorials/port-owner.md").read_text()
    text = text.replace("perch-cluster", "run/cluster.sh")
    with tempfile.TemporaryDirectory() as base, browser() as driver:
        os.environ["PERCH_CONFIG"] = f"{base}/perch/wallets/haneda.conf"
        try:
            follow(text.replace("/tmp/perch", f"{base}/perch"), driver)
        finally:
            subprocess.run([SCRIPT, "down", "--dir", f"{base}/perch"])


if __name__ == "__main__":
    main()
