#!/usr/bin/python3
"""tests/bench/desk_times.py -- measures how fast the booking desk is.

usage: run/bench.sh desk

It ends with 1 if the desk misses a target:
- From the click to the verified "Reserved": at most 50 ms more than a wallet.
- With 10,000 ports, it opens in at most twice the time that it needs with 3.
"""

import statistics
import sys
import time

from browser import browser
from cluster import Cluster, until
from desk import Desk
from machine import end_on_signals
from many_ports import register

ROUNDS = 21
# The page's own clock: when it has drawn an offer that can be signed, when the
# click has come, and when it has drawn the booking.
STOPWATCH = """
window.times = {};
addEventListener("click", (event) => times.click = event.timeStamp, true);
new MutationObserver(() => {
    for (const [name, selector] of [["booked", "#booked h3.firm"],
        ["open", "#offer .sign:not([aria-disabled=true])"]]) {
        if (!(name in times) && document.querySelector(selector)) {
            times[name] = null;
            requestAnimationFrame(() => times[name] = performance.now());
        }
    }
}).observe(document, {subtree: true, childList: true, attributes: true});
"""
WAIT = """
const [name, done] = arguments;
(function look() {
    times[name] ? done(times) : setTimeout(look, 100);
})();
"""


def tab(driver, cluster):
    desk = Desk(driver, cluster, "alice", new_tab=True)
    driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": STOPWATCH})
    driver.execute_cdp_cmd("Network.enable", {})
    driver.execute_cdp_cmd("Network.setCacheDisabled", {"cacheDisabled": True})
    return desk


def opening(desk):
    desk.front().driver.refresh()
    return desk.driver.execute_async_script(WAIT, "open")["open"]


def click(desk):
    """A flight: two reservations. Each is the first one of its page."""
    opening(desk)
    desk.press("#offer .sign")
    times = desk.driver.execute_async_script(WAIT, "booked")
    return times["booked"] - times["click"]


def wallet(cluster, turn):
    """The whole command, for one reservation."""
    begun = time.monotonic()
    cluster.wallet("bob", f"reserve --port naha --pad A --from +{1 + turn}h")
    return 1000 * (time.monotonic() - begun)


def medians(name, rows):
    columns = list(zip(*rows))
    print(
        name
        + ": "
        + " and ".join(
            f"{statistics.median(column):.0f} ms ({min(column):.0f} to {max(column):.0f})"
            for column in columns
        )
    )
    return [statistics.median(column) for column in columns]


def main():
    end_on_signals()
    with (
        Cluster(nodes=3, web=True) as small,
        Cluster(nodes=3, web=True) as large,
        browser() as driver,
    ):
        register(large, 10000)
        desks = tab(driver, small), tab(driver, large)
        until(
            lambda: opening(desks[1]) and "10,003" in desks[1].read(".search output")[0],
            60,
            "all ports",
        )
        few, many = medians(
            "opening with 3 and 10,003 ports",
            [[opening(desk) for desk in desks] for _ in range(ROUNDS)],
        )
        command, page = medians(
            "wallet and desk", [(wallet(small, turn), click(desks[0])) for turn in range(ROUNDS)]
        )
    return many > 2 * few or page > command + 50


if __name__ == "__main__":
    sys.exit(main())
