"""tests/attack/test_idle_flood.py -- an enrolled operator floods the ledger with
valid transactions that do nothing.

The ledger must store each one until it expires. These nodes store few
(short_list.c), so mallory has used her share after a second. She must be told
so, bob must still get his reservations, and every program that reports on the
network must name the cause.
"""

# test: ci needs=web

import re
import urllib.request

import pyclient
from cluster import BIN, DOUBLES, Cluster, until
from node_floods import RECEIVED, link_to, outcome

REPLAY_CACHE_MAX = 2000  # of short_list.c
ROUND = 100  # requests without an answer
VALID_MS = 290000  # the longest time is five minutes
REFUSAL = "this party has too many"
CAUSE = re.compile("replay cache is used")


def flood(link):
    """Submit until the node refuses a whole round. Return how many it has admitted."""

    def submit():
        tx = link.identity.tx([("op_cancel", {"reservation": bytes(16)})], valid_ms=VALID_MS)[2]
        return link.send("submit", pyclient.pack("submit", chain=0, tx=tx, wait=RECEIVED))

    admitted = 0
    for _ in range(2 * REPLAY_CACHE_MAX // ROUND):
        requests = [submit() for _ in range(ROUND)]
        answers = [outcome(link, request) for request in requests]
        admitted += sum(word == "tx_status" for word, _ in answers)
        if all(REFUSAL in fields.get("text", "") for _, fields in answers):
            return admitted
    raise AssertionError(f"{admitted} are admitted, and mallory's share has no end")


def wallet_is_refused(cluster):
    """On a busy machine, the timeout can come before the node's first answer."""
    code, row = cluster.try_json("alice", "reserve --port naha --from +1h --timeout 2s")
    assert code != 0, row
    return REFUSAL in row["text"]


def check_reports(cluster, web):
    """Each program names the cause."""
    until(lambda: CAUSE.search(cluster.try_script("status")[2]), 10, "--status")
    _, out, _ = cluster.try_node(cluster.wait_leader(), "doctor")
    assert CAUSE.search(out), out

    def health():
        with urllib.request.urlopen(web + "/healthz", timeout=20) as answer:
            return answer.read().decode()

    until(lambda: CAUSE.search(health()), 10, "/healthz")
    until(
        lambda: re.search("entries belong to alice", cluster.log(cluster.wait_leader())),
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
        mallory = link_to(cluster.json["nodes"][0], pyclient.identity_of(cluster, "alice"))
        assert 0 < flood(mallory) < REPLAY_CACHE_MAX
        mallory.close()

        for minutes in 10, 20, 30:
            row = cluster.wallet("bob", f"reserve --port haneda --from +{minutes}m --for 5m")
            assert row["status"] == "final", row
        until(lambda: wallet_is_refused(cluster), 20, "the wallet names the cause")
        check_reports(cluster, web)
