#!/usr/bin/python3
"""tests/bench/open_board.py -- how long the dispatcher's board takes to open, with 5 flights
and with 1,000 flights of 50 aircraft on one day.

usage: run/bench.sh board

The time runs from the start of a reload until the frame with the flights is painted.
"""

import statistics
import time

from board import MINUTE, Board
from browser import browser
from cluster import Cluster, until
from machine import end_on_signals
from signer import Signer
from web_client import submit

ROUNDS = 11
PORTS = [f"port{i}" for i in range(5)]
STOPWATCH = """
new MutationObserver((_, observer) => {
    if (!document.querySelector("[data-bar]"))
        return;
    observer.disconnect();
    requestAnimationFrame(() => setTimeout(() => window.openedAt = performance.now()));
}).observe(document, {subtree: true, childList: true});
"""


def book(cluster, operator, fleet, legs):
    """Each aircraft flies around the ports, and holds its pad for each turnaround."""
    signer = Signer(cluster, operator)
    morning = (int(time.time()) // 86400 + 1) * 86400000 + 420 * MINUTE
    for number in fleet:
        own = {"aircraft": f"JA{number}", "pad": f"P{number // 5}"}
        ops = []
        for leg in range(legs):
            for half, (start, end) in enumerate([(0, 5), (12, 30)]):
                at = morning + 30 * leg * MINUTE
                slot = {"start": at + start * MINUTE, "end": at + end * MINUTE}
                flight = {"pair": leg + 1, "movement": half + 1}
                ops.append(
                    (
                        "op_reserve",
                        {"port": PORTS[(number + leg + half) % 5], **own, **slot, **flight},
                    )
                )
        submit(signer, ops)
    signer.close()


def fill(cluster):
    pads = ",".join(f"P{i}" for i in range(11))
    for port in PORTS:
        cluster.new_wallet(port)
        words = "--name", port, "--party", cluster.public_key(port), "--pads", pads
        cluster.wallet("authority", "register", "port", *words)
    book(cluster, "alice", range(50), 20)
    book(cluster, "bob", [50], 5)


def main():
    end_on_signals()
    times = {"bob": [], "alice": []}
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        fill(cluster)
        driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", {"source": STOPWATCH})
        for _ in range(ROUNDS):
            for party, found in times.items():
                board = Board(driver, cluster, party)
                board.has("[data-bar]")
                time.sleep(1)  # a user does not meet the rate limit of the visit before
                driver.refresh()
                found.append(
                    until(lambda b=board: b.run("return window.openedAt"), 30, "the board")
                )

    small, large = map(statistics.median, times.values())
    print(f"5 flights: {small:.0f} ms; 1,000 flights: {large:.0f} ms; ratio {large / small:.2f}")


if __name__ == "__main__":
    main()
