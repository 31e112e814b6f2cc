#!/usr/bin/python3
"""run/docs/pictures/picture.py -- makes the pictures of the README and of start.md:
screens of the demo.

    picture.py [SECONDS]    run the demonstration in tmux, kill the leader after
                            SECONDS (75), and write .github/picture.svg
    picture.py page         cut two miners off from the others, and write
                            .github/page.png (needs run/setup.sh browser)

For the terminal, the script only converts its characters and colours to SVG.
"""

import html
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from studio import ROOT, demo, save

COLUMNS, ROWS = 106, 32
WIDTH, HEIGHT, MARGIN = 8.4, 18, 14  # character size and margin, pixels
FRONT = {
    30: "#101418",
    31: "#f2777a",
    32: "#99cc99",
    33: "#ffcc66",
    34: "#6699cc",
    35: "#cc99cc",
    36: "#66cccc",
    37: "#e6e6e6",
}
BACK = {40 + code - 30: colour for code, colour in FRONT.items()}


def tmux(*words):
    return subprocess.run(
        ["tmux", "-L", "perch-picture", *words], check=True, capture_output=True, text=True
    ).stdout


def wait_for(text):
    end = time.monotonic() + 300
    while text not in tmux("capture-pane", "-p"):
        if time.monotonic() > end:
            sys.exit(f"run/docs/pictures/picture.py: {text} is never shown")
        time.sleep(0.1)


def capture(seconds, base):
    """Return the screen of the demonstration, with escape sequences, soon after
    another leader has been elected. `seconds`: delay after its start."""
    tmux(
        "new-session",
        "-d",
        "-x",
        str(COLUMNS),
        "-y",
        str(ROWS),
        "-e",
        "COLORTERM=truecolor",  # use 256 colours
        ROOT / "run/cluster.sh",
        "--dir",
        base,
    )
    try:
        wait_for("5 green_planet")
        time.sleep(seconds)  # wait for the first take-offs
        cluster("kill", "leader", "--dir", base)
        wait_for("is down")
        time.sleep(1)  # until the new leader has proposed some blocks
        return tmux("capture-pane", "-p", "-e")
    finally:
        tmux("send-keys", "C-c")
        cluster("down", "--dir", base)


def xterm(number):
    """Return one of xterm's colours 16 to 255."""
    if number >= 232:
        return "#" + 3 * (f"{8 + 10 * (number - 232):02x}")
    steps = [0, 95, 135, 175, 215, 255]
    number -= 16
    return f"#{steps[number // 36]:02x}{steps[number // 6 % 6]:02x}{steps[number % 6]:02x}"


def runs(line):
    """Yield (column, text, bold, dim, colour, background) for each part
    of a line."""
    column, bold, dim, front, back = 0, False, False, None, None
    for part in re.split(r"(\x1b\[[0-9;]*m)", line):
        if part.startswith("\x1b["):
            codes = [int(code or 0) for code in part[2:-1].split(";")]
            if codes[:2] == [38, 5]:
                front, codes = xterm(codes[2]), []
            elif codes[:2] == [48, 5]:
                back, codes = xterm(codes[2]), []
            for code in codes:
                if code == 0:
                    bold = dim = False
                    front = back = None
                bold, dim = bold or code == 1, dim or code == 2
                front = FRONT.get(code, None if code == 39 else front)
                back = BACK.get(code, None if code == 49 else back)
        elif part:
            yield column, part, bold, dim, front, back
            column += len(part)


def svg(screen):
    rows = screen.rstrip("\n").split("\n")
    width = COLUMNS * WIDTH + 2 * MARGIN
    height = len(rows) * HEIGHT + 2 * MARGIN
    out = [
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width:.0f}" height="{height}" '
        'font-family="DejaVu Sans Mono, Menlo, Consolas, monospace" font-size="14">',
        f'<rect width="100%" height="100%" rx="8" fill="{FRONT[30]}"/>',
    ]
    for number, row in enumerate(rows):
        top = MARGIN + number * HEIGHT
        for column, text, bold, dim, front, back in runs(row):
            left, size = MARGIN + column * WIDTH, len(text) * WIDTH
            if back:
                out.append(
                    f'<rect x="{left:.1f}" y="{top}" width="{size:.1f}" '
                    f'height="{HEIGHT}" fill="{back}"/>'
                )
            if text.strip():
                out.append(
                    '<text x="{:.1f}" y="{}" textLength="{:.1f}" xml:space="preserve" '
                    'fill="{}"{}{}>{}</text>'.format(
                        left,
                        top + 14,
                        size,
                        front or FRONT[37],
                        ' font-weight="bold"' if bold else "",
                        ' opacity="0.6"' if dim and not back else "",
                        html.escape(text),
                    )
                )
    return "\n".join(out + ["</svg>", ""])


# ---- the page ----


def cluster(*words):
    subprocess.run([ROOT / "run/cluster.sh", *words], check=True)


def mined_heights(driver):
    mined = driver.page_source.partition('id="other-picture"')[2]
    return [int(height) for height in re.findall(r'class="height"[^>]*>(\d+)<', mined)]


def has_long_chain(driver):
    return max(mined_heights(driver), default=0) >= 40


def has_long_fork(driver):
    fork = re.search(r"Fork at block (\d+)<", driver.page_source)
    return fork and max(mined_heights(driver)) - int(fork[1]) >= 6


def photograph(address, base):
    """Save the page as soon as both sides of a fork have some blocks."""
    from selenium import webdriver
    from selenium.webdriver.chrome.service import Service
    from selenium.webdriver.support.wait import WebDriverWait

    options = webdriver.ChromeOptions()
    options.binary_location = "/usr/bin/chromium"
    options.add_argument("--force-prefers-reduced-motion")  # no block is caught as it slides
    for argument in ("--headless=new", "--no-sandbox", "--hide-scrollbars"):
        options.add_argument(argument)
    driver = webdriver.Chrome(options=options, service=Service("/usr/bin/chromedriver"))
    try:
        driver.execute_cdp_cmd(
            "Emulation.setDeviceMetricsOverride",
            {"width": 1440, "height": 900, "deviceScaleFactor": 1, "mobile": False},
        )
        driver.get(address)
        WebDriverWait(driver, 300).until(has_long_chain)
        cluster("cut", "green_planet", "yellow_submarine", "all", "--dir", base)
        WebDriverWait(driver, 300).until(has_long_fork)
        time.sleep(1)  # until the newest block has moved into the picture
        save(ROOT / ".github/page.png", driver.get_screenshot_as_png())
    finally:
        driver.quit()


def picture_of_page():
    with tempfile.TemporaryDirectory(prefix="perch-picture-") as base, demo("--dir", base):
        settings = Path(base, "conf/observer.conf").read_text(encoding="utf-8")
        photograph(re.search('page = "(.*)"', settings)[1], base)


def main():
    words = sys.argv[1:] or ["75"]
    if words in (["--help"], ["-h"]):
        sys.exit(print(__doc__))
    if words == ["page"]:
        sys.exit(picture_of_page())
    if len(words) != 1 or not words[0].isdigit():
        print("usage: run/docs/pictures/picture.py [SECONDS | page]", file=sys.stderr)
        sys.exit(2)
    with tempfile.TemporaryDirectory(prefix="perch-demo-") as base:
        screen = capture(int(words[0]), base)
    (ROOT / ".github/picture.svg").write_text(svg(screen), encoding="utf-8")


if __name__ == "__main__":
    main()
