#!/usr/bin/env python3
"""tests/system/prices.py -- what the wallet signs, and what a statement lists."""
import csv
import datetime
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run  # noqa: E402

DAY = (datetime.date.today() + datetime.timedelta(3)).isoformat()


def text(c, who, *words, code=0):
    """Return what the wallet prints for people."""
    got, out, err = run(os.path.join(BIN, "perch-wallet"), *words, "--config",
                        c.wallet_conf(who))
    expect(got == code, "%s ends with %d: %s%s" % (words, got, out, err))
    return out + err


def set_price(c, port, formula, currency="JPY"):
    c.wallet(port, "set-price", "--port", port, "--name", "base", "--price",
             formula, "--currency", currency)


def dates_are_local(c):
    """Both slots are on another day in UTC. A line keeps its date when the port
    sets another zone."""
    for port, clock, zone in (("naha", "T08:00:00", "+09:00"),
                              ("kansai", "T23:00:00", "-03:30")):
        set_zone = port, "set-local-time", "--port", port
        c.wallet(*set_zone, "--zone=" + zone)
        set_price(c, port, 1000)
        start = DAY + clock + zone
        c.wallet("bob", "reserve", "--port", port, "--from", start)
        c.wallet(*set_zone, "--zone=+00:00")

        ask = "bob", "statement", "--month", DAY[:7], "--port", port
        line, = csv.DictReader(text(c, *ask, "--csv").splitlines())
        expect(line["start"] == start and line["end"].endswith(zone), line)
        expect(c.wallet_rows(*ask)[0]["local_start"] == start, "JSON")
        expect(text(c, *ask).startswith(start), "text")


if __name__ == "__main__":
    with Cluster(nodes=1) as cluster:
        main(dates_are_local, arguments=[cluster])
