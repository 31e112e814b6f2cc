#!/usr/bin/env python3
"""tests/attack/mute_voter.py -- a voter reports good health, but does not sign.

The observer and the doctor must name it, and advise against stopping another
node.
"""
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402


def observe(c, *words):
    code, out, err = run(os.path.join(BIN, "perch-observer"), *words,
                         "--config", c.conf("observer"))
    return code, out + err


def a_mute_voter():
    with Cluster(nodes=4, max_faulty=1, engine="bft") as c:
        mute, other, *_ = (node["name"] for node in c.json["nodes"])
        hours = iter(range(1, 700))

        def reserve():
            return c.wallet("alice", "reserve", "--port", "naha", "--from",
                            "+%dh" % next(hours))

        c.script("stop", mute)
        c.start(mute, os.path.join(BIN, "perch-mute"), "--config", c.conf(mute))
        until(lambda: reserve() and c.node(mute)["fault"] == "mute", 60,
              "the other voters report it")

        code, text = observe(c, "--status")
        expect(code == 1 and "all voters are up" not in text, text)
        code, text = observe(c, "--may-stop", other)
        expect(code == 1 and mute + " (mute)" in text, text)
        until(lambda: observe(c, "--may-stop", mute)[0] == 0, 20, "it may stop")
        expect(observe(c, "--may-stop", "nobody")[0] == 2, "a wrong name")
        code, out, _ = c.try_node(other, "doctor")
        expect(code == 1 and "no signatures" in out and "Do not stop" in out,
               out)

        row = c.wallet("authority", "set-weight", mute, "2", "--timeout", "5s",
                       code=1)
        expect("would stop the network" in str(row), row)

        c.script("stop", other)
        until(lambda: "nothing becomes final" in observe(c, "--status")[1], 20,
              "three nodes answer, but only two sign")

        c.stop(mute)
        c.script("restart", mute, other)
        until(lambda: observe(c, "--may-stop", other)[0] == 0, 30, "all sign")


if __name__ == "__main__":
    main(a_mute_voter)
