#!/usr/bin/python3
"""run/docs/pictures/integrator.py -- writes integrator-flight.png: it follows the
integrator's tutorial, and photographs the web page after the flight.
"""

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path[:0] = [str(ROOT / "tests" / name) for name in ("support", "support/extras", "system")]
import test_readme  # noqa: E402

from browser import Page, browser  # noqa: E402

PICTURE = Path(__file__).with_name("integrator-flight.png")
execute = test_readme.execute
printed = []


def photograph(address):
    with browser("--window-size=760,1400") as driver:
        Page(driver, address).sees("#traffic", "kansai")
        traffic = driver.find_element("id", "traffic")
        driver.execute_script(
            "arguments[0].style.cssText = 'flex: none; height: auto; max-height: none';"
            "arguments[0].scrollIntoView({block: 'center'})",
            traffic,
        )
        traffic.screenshot(str(PICTURE))
    subprocess.run(["pngquant", "--force", "--ext", ".png", "64", PICTURE], check=True)


def execute_and_photograph(command, *more):
    printed.append(execute(command, *more))
    print("$", command, "\n" + printed[-1])
    if command.startswith("perch-wallet fly"):
        photograph(re.search(r"http://[^/]*/", printed[0])[0])
    return printed[-1]


test_readme.execute = execute_and_photograph
test_readme.test_the_integrators_tutorial_is_true()
