"""tests/attack/test_idle_flood.py -- an enrolled operator floods the ledger with
valid transactions that do nothing.

The ledger must store each one until it expires. These nodes store few
(short_list.c), so mallory has used her share after a second. She must be told
so, bob must still get his reservations, and every program that reports on the
network must name the cause.
"""

import re
import threading
import time
import urllib.request

import pyclient
from cluster import BIN, DOUBLES, LONG, Cluster, until
from signer import Signer

SECONDS = 60 if LONG else 8
WAITING_MAX = 200  # requests without an answer
VALID_MS = 290000  # the longest time is five minutes
RECEIVED = 0  # field `wait` of submit: answer when the transaction is on disk
CAUSE = re.compile("replay cache is used")


class Mallory(Signer):
    """An operator that sends without a pause."""

    def __init__(self, cluster):
        super().__init__(cluster, "alice")
        self.stop = threading.Event()
        self.answers = {}

    def count_answer(self, envelope):
        name, _, body = pyclient.open_envelope(self.identity.network, envelope)
        fields = pyclient.unpack(name, body)
        word = fields["text"] if name == "refused" else name
        self.answers[word] = self.answers.get(word, 0) + 1

    def flood(self):
        socket, sent = self.link.socket, 0
        while not self.stop.is_set():
            if sent - sum(self.answers.values()) < WAITING_MAX:
                sent += 1
                _, _, tx = self.identity.tx(
                    [("op_cancel", {"reservation": bytes(16)})], valid_ms=VALID_MS
                )
                socket.send_multipart(
                    [
                        sent.to_bytes(8, "big"),
                        self.identity.envelope(
                            "submit", pyclient.pack("submit", chain=0, tx=tx, wait=RECEIVED)
                        ),
                    ]
                )
            while socket.poll(0):
                self.count_answer(socket.recv_multipart()[1])


def check_reports(cluster, web):
    """Each program names the cause within ten seconds."""
    until(lambda: CAUSE.search(cluster.try_script("status")[2]), 10, "--status")
    _, out, _ = cluster.try_node(cluster.leader(), "doctor")
    assert CAUSE.search(out), out

    def health():
        with urllib.request.urlopen(web + "/healthz", timeout=20) as answer:
            return answer.read().decode()

    until(lambda: CAUSE.search(health()), 10, "/healthz")
    until(
        lambda: re.search("entries are those of alice", cluster.log(cluster.leader())),
        10,
        "the log names the party",
    )


def test_transactions_that_do_nothing():
    with Cluster(nodes=3) as cluster:
        cluster.script("stop", "all")
        for node in cluster.json["nodes"]:
            cluster.start(
                node["name"], DOUBLES / "perch-short_list", "--config", cluster.conf(node["name"])
            )
        cluster.script("restart", "evaluator")
        cluster.wait_leader()
        web = f"http://127.0.0.1:{cluster.free_ports(1)}"
        cluster.start(
            "web",
            BIN / "perch-web",
            "--config",
            cluster.dir / "conf/observer.conf",
            "--listen",
            web[7:],
        )
        mallory = Mallory(cluster)
        flood = threading.Thread(target=mallory.flood)
        flood.start()
        try:
            until(
                lambda: any("this party has too many" in word for word in mallory.answers),
                20,
                "mallory has used her share",
            )
            check_reports(cluster, web)
            end, made = time.monotonic() + SECONDS, 0
            while time.monotonic() < end:
                made += 1
                row = cluster.wallet("bob", f"reserve --port haneda --from +{10 * made}m --for 5m")
                assert row["status"] == "final", row
            code, row = cluster.try_json("alice", "reserve --port naha --from +1h --timeout 2s")
            assert code != 0 and "this party has too many" in row["text"], row
        finally:
            mallory.stop.set()
            flood.join()
        print(f"bob made {made} reservations; mallory was told {mallory.answers}")
        mallory.close()
