#!/usr/bin/python3
"""tests/bench/lab.py -- the laboratory's speed on a phone's processor.

usage: run/bench.sh lab [SLOWDOWN]

Chromium runs SLOWDOWN times slower (default 4). Five nodes of each engine have
run for a minute. The table has the time from a click on "one step back" to the
end of its frame (median), and then the frames while the run plays. The targets
are 0.3 s and 60 frames a second. `busy` is the share of the time in which the
page's thread worked. PERCH_LAB names the file. Chromium's slowdown takes a
whole core, so measure on a machine that does nothing else.
"""

import statistics
import sys

from browser import LAB, Page, browser
from machine import end_on_signals

PLAY_MS = 10000
STEPS = 7
HEADING = "engine            step back  slowest  frames/s   frame p95   busy"
PAIRS = ["raft&vs=pow", "bft&vs=etcd"]

STEP_BACK = """
const done = arguments[0], begin = performance.now();
document.getElementById("back").click();
requestAnimationFrame(() => setTimeout(() => done(performance.now() - begin)));
"""
PLAY = """
const [ms, done] = arguments, times = [];
document.getElementById("play").click();
requestAnimationFrame(function count(now) {
    times.push(now);
    if (now - times[0] < ms)
        requestAnimationFrame(count);
    else
        done(times.slice(1).map((time, i) => time - times[i]));
});
"""


def load(driver, link):
    driver.get("about:blank")
    page = Page(driver, LAB.as_uri() + "#at=60000000&" + link)
    page.sees("#clock", "1:00")
    return page


def task_ms(driver):
    rows = driver.execute_cdp_cmd("Performance.getMetrics", {})["metrics"]
    return 1000 * next(r["value"] for r in rows if r["name"] == "TaskDuration")


def measure(driver, engine, slowdown):
    load(driver, "engine=" + engine)
    driver.execute_cdp_cmd("Emulation.setCPUThrottlingRate", {"rate": slowdown})
    driver.execute_cdp_cmd("Performance.enable", {})
    back = [driver.execute_async_script(STEP_BACK) / 1000 for _ in range(STEPS)]
    before = task_ms(driver)
    frames = sorted(driver.execute_async_script(PLAY, PLAY_MS))
    busy = (task_ms(driver) - before) / sum(frames)
    driver.execute_cdp_cmd("Emulation.setCPUThrottlingRate", {"rate": 1})
    print(
        f"{engine.replace('&vs=', ' + '):<16} {statistics.median(back):8.2f} s "
        f"{max(back):6.2f} s {1000 * len(frames) / sum(frames):9.1f} "
        f"{frames[len(frames) * 95 // 100]:8.1f} ms {100 * busy:4.0f} %",
        flush=True,
    )


def main():
    end_on_signals()
    slowdown = float(sys.argv[1]) if sys.argv[1:] else 4
    with browser() as driver:
        engines = [text.split(":")[0] for text in load(driver, "").read("#engine option")]
        print(HEADING)
        for engine in engines + PAIRS:
            measure(driver, engine, slowdown)


if __name__ == "__main__":
    main()
