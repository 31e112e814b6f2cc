"""tests/attack/test_impossible_report.py -- a member reports a final block that
cannot exist.

perch-observer, perch-web and the doctor of another node must ignore this
report, and name the member.
"""

# test: ci sanitized needs=web

import json
import urllib.error
import urllib.request

from cluster import BIN, DOUBLES, Cluster, run, until

IMPOSSIBLE = str(2**53 - 1)


def health(port):
    try:
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/healthz") as answer:
            return json.load(answer)
    except urllib.error.HTTPError as error:
        return json.load(error)
    except OSError as error:
        return {"status": str(error)}


def test_an_impossible_report():
    with Cluster(nodes=3) as cluster:
        byzantine, honest, _ = [node["name"] for node in cluster.json["nodes"]]
        cluster.script("stop", byzantine)
        cluster.start(
            byzantine, DOUBLES / "perch-boaster", "--config", cluster.dir / f"conf/{byzantine}.conf"
        )
        row = cluster.wallet("alice", "reserve --port haneda")
        assert row["status"] == "final", row
        port = cluster.free_ports(1)
        cluster.start(
            "web",
            BIN / "perch-web",
            "--config",
            cluster.dir / "conf/observer.conf",
            "--listen",
            f"127.0.0.1:{port}",
        )
        until(lambda: health(port)["status"] == "ok", 20, f"perch-web is healthy: {health(port)}")
        until(
            lambda: byzantine + " reports" in cluster.log("web"),
            5,
            "the log of perch-web names the Byzantine node",
        )
        code, out, err = run(
            BIN / "perch-observer", "--status", "--config", cluster.dir / "conf/observer.conf"
        )
        assert (
            code == 1
            and IMPOSSIBLE not in out
            and byzantine in out
            and byzantine + " reports" in err
        ), out + err
        _, out, err = run(
            BIN / "perch-node", "doctor", "--config", cluster.dir / f"conf/{honest}.conf"
        )
        assert IMPOSSIBLE not in out, out + err
