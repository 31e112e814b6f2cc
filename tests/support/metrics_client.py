"""tests/support/metrics_client.py -- reads the metrics and the health check of perch-web."""

import json
import re
import urllib.error
import urllib.request

from cluster import BIN

SAMPLE = re.compile(r"(\w+)(?:\{(.*)\})? (\S+)")


class Web:
    """perch-web beside a cluster."""

    def __init__(self, cluster, name="web", *more):
        self.url = f"http://127.0.0.1:{cluster.free_ports(1)}"
        cluster.start(
            name,
            BIN / "perch-web",
            "--config",
            cluster.conf("observer"),
            "--listen",
            self.url[7:],
            *more,
        )

    def get(self, path):
        """Return (status, text); (0, "") until the server runs."""
        try:
            with urllib.request.urlopen(self.url + path, timeout=20) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError:
            return 0, ""

    def samples(self):
        """Return {'name{labels}': value}."""
        _, text = self.get("/metrics")
        return {
            name + f"{{{labels or ''}}}": float(value)
            for name, labels, value in SAMPLE.findall(
                "\n".join(row for row in text.split("\n") if not row.startswith("#"))
            )
        }

    def nodes(self, state):
        """Return the nodes in this state, such as "leader"."""
        return [
            re.search('node="(.*?)"', key).group(1)
            for key in self.samples()
            if key.startswith("perch_node_state{") and f'state="{state}"' in key
        ]

    def reasons(self):
        """Return why perch-web is not healthy."""
        status, text = self.get("/healthz")
        answer = json.loads(text or "{}")
        assert (status == 200) == (answer == {"status": "ok"}), text
        return [reason["error"] for reason in answer.get("reasons", ())]

    def is_well(self):
        return self.get("/healthz")[0] == 200
