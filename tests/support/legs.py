"""tests/support/legs.py -- book and read an aircraft's day, in two days."""

import os
import pty
import subprocess
import time
from contextlib import suppress

from cluster import BIN

DAY = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 2 * 86400))
CAP = "--max-price", "5000"


def at(clock):
    return f"{DAY}T{clock}:00Z"


def clock_of(ms):
    return time.strftime("%H:%M", time.gmtime(ms / 1000))


def set_kansai(cluster):
    """Give kansai a minute of buffers, and a price of 10 JPY a minute."""
    cluster.wallet("authority", "set-port --name kansai --before 30s --after 30s --duration 5m")
    cluster.wallet(
        "kansai", "set-price --port kansai --name base --currency JPY --price '10 * length'"
    )


def leg(aircraft, text):
    """Return the command for "haneda/A 10:00 kansai 10:15"."""
    origin, start, goal, arrival = text.split()
    words = ["alice", "pair", "--aircraft", aircraft, "--from", at(start), "--arrive", at(arrival)]
    for prefix, place in ("--", origin), ("--to-", goal):
        for name, value in zip(("port", "pad"), place.split("/")):
            words += [prefix + name, value]
    return words


def book(cluster, aircraft, text, *more):
    """Return the ids in the receipt."""
    return [
        row["reservation"] for row in cluster.wallet(*leg(aircraft, text), *CAP, *more)["receipts"]
    ]


def expect_stop(cluster, aircraft, *wanted):
    """Compare an aircraft's windows at kansai, like "B 10:15-10:20"."""
    rows = cluster.wallet("alice", f"inquire kansai --from {at('00:00')} --for 24h")["reservations"]
    found = tuple(
        f"{row['pad']} {clock_of(row['start'])}-{clock_of(row['end'])}"
        for row in rows
        if row["aircraft"] == aircraft
    )
    assert found == wanted, (found, wanted)


def answer(cluster, words, reply, meanwhile=None):
    """Run alice's wallet on a terminal, and the command `meanwhile` during its first question.
    Return the exit code, and its standard error."""
    ours, theirs = pty.openpty()
    command = [BIN / "perch-wallet", *words, "--config", cluster.wallet_conf("alice")]
    with subprocess.Popen(command, stdin=theirs, stderr=theirs) as wallet:
        os.close(theirs)
        shown, replies = b"", 0
        # Reading fails when the wallet has ended.
        with open(ours, "r+b", buffering=0) as terminal, suppress(OSError):
            while text := terminal.read(1000):
                shown += text
                if shown.count(b"[y/N]") == replies:
                    continue
                if meanwhile and replies == 0:
                    cluster.wallet(*meanwhile)
                terminal.write(reply)
                replies += 1
    return wallet.returncode, shown
