#!/usr/bin/env python3
"""tests/attack/impossible_report.py -- a member reports a final block that
cannot exist.

perch-observer, perch-web and the doctor of another node must ignore this
report, and name the member.
"""
import json
import os
import sys
import urllib.error
import urllib.request

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402

IMPOSSIBLE = str(2**53 - 1)


def health(port):
    try:
        with urllib.request.urlopen(
                "http://127.0.0.1:%d/healthz" % port) as answer:
            return json.load(answer)
    except urllib.error.HTTPError as error:
        return json.load(error)
    except OSError as error:
        return {"status": str(error)}


def an_impossible_report():
    with Cluster(nodes=3) as c:
        byzantine, honest, _ = [node["name"] for node in c.json["nodes"]]
        c.script("stop", byzantine)
        c.start(byzantine, os.path.join(BIN, "perch-boaster"), "--config",
                c.dir + "/conf/%s.conf" % byzantine)
        row = c.wallet("alice", "reserve", "--port", "haneda")
        expect(row["status"] == "final", row)
        port = c.free_ports(1)
        c.start("web", os.path.join(BIN, "perch-web"), "--config",
                c.dir + "/conf/observer.conf", "--listen",
                "127.0.0.1:%d" % port)
        until(lambda: health(port)["status"] == "ok", 20,
              "perch-web is healthy: %s" % health(port))
        until(lambda: byzantine + " reports" in c.log("web"), 5,
              "the log of perch-web names the Byzantine node")
        code, out, err = run(os.path.join(BIN, "perch-observer"), "--status",
                             "--config", c.dir + "/conf/observer.conf")
        expect(code == 1 and IMPOSSIBLE not in out and byzantine in out and
               byzantine + " reports" in err, out + err)
        _, out, err = run(os.path.join(BIN, "perch-node"), "doctor",
                          "--config", c.dir + "/conf/%s.conf" % honest)
        expect(IMPOSSIBLE not in out, out + err)


if __name__ == "__main__":
    main(an_impossible_report)
