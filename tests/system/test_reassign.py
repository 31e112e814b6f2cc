"""tests/system/test_reassign.py -- the programs that read the ledger follow a flight
to its spare aircraft.
"""

# test: ci

import perch
from cluster import Cluster, until
from flight_logs import flight_log
from signer import Signer


def test_the_request_ends_and_the_flight_log_follows():
    with Cluster(nodes=1, protocol=3) as cluster:
        alice = Signer(cluster, "alice")
        take_off = alice.reserve("haneda", "A", 600, 900, "JA1", 1)
        alice.request(take_off, 1)
        code = alice.do("op_reassign", reservation=take_off, version=1, aircraft="JA2")[0]
        alice.close()
        assert code == "granted"

        def log_of(aircraft):
            return flight_log(cluster, "alice", "--aircraft", aircraft)

        until(lambda: log_of("JA2"), 20, "the spare aircraft's line")
        assert log_of("JA1") == []

        status = cluster.wallet("alice", "status", take_off.hex())
        assert status["request"]["code"] == "reassigned"
        evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
        with perch.Client(cluster.json["genesis"], evaluator=evaluator) as client:
            assert client.request_status(take_off.hex()).code == "reassigned"
