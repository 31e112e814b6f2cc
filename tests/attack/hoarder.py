#!/usr/bin/env python3
"""tests/attack/hoarder.py -- an enrolled operator reserves as much as it can.

Mallory has the quota that a new operator gets. She wants every pad for a whole
month, first with whole days, then with short slots that she makes longer. Bob
must still find a free day at each pad.
"""
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import Cluster, expect, main  # noqa: E402
from pyclient import now_ms  # noqa: E402
from signer import Signer  # noqa: E402

HOUR = 3600 * 1000
DAY = 24 * HOUR
DAYS = 29
QUOTA = 100  # hours


def reserve(who, port, pad, start, length):
    return who.do("op_reserve", port=port, pad=pad, start=start,
                  end=start + length, aircraft="", pair=0, movement=0, wait=0,
                  tier=0, alternate_port="", alternate_pad="", commitment=b"",
                  sealed=b"")


def one_operator_wants_all():
    with Cluster(nodes=1) as c:
        c.wait_leader()
        c.wallet("authority", "register", "operator", "--name", "mallory",
                 "--party", c.new_wallet("mallory"))
        mallory, bob = Signer(c, "mallory"), Signer(c, "bob")
        pads = [(port["name"], pad) for port in c.json["ports"]
                for pad in port["pads"]]
        begin, hours, short = now_ms() + HOUR, 0, []
        for length in (DAY, HOUR):
            for day in range(DAYS):
                for port, pad in pads:
                    start = begin + day * DAY
                    word, made, _ = reserve(mallory, port, pad, start, length)
                    expect(word in ("granted", "quota", "slot_taken"), word)
                    if word == "granted":
                        hours += length // HOUR
                        if length == HOUR:
                            short.append((made, start))
        expect(short and hours == QUOTA, "%d hours" % hours)
        for made, start in short:
            word, _, _ = mallory.do("op_extend", reservation=made,
                                    end=start + DAY)
            expect(word == "quota", word)
        row = c.wallet("mallory", "reserve", "--port", "naha", "--pad", "A",
                       "--from", "+20h", "--for", "1h", code=1)
        expect((row["code"], row["receipts"][0]["used"],
                row["receipts"][0]["quota"]) == ("quota", QUOTA, QUOTA), row)
        for port, pad in pads:
            word, _, _ = reserve(bob, port, pad, begin + 20 * DAY, DAY)
            expect(word == "granted", "bob at %s/%s: %s" % (port, pad, word))
        mallory.close()
        bob.close()


if __name__ == "__main__":
    main(one_operator_wants_all)
