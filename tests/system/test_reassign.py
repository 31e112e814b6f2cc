"""tests/system/test_reassign.py -- the programs that read the ledger follow a flight
to its spare aircraft.
"""

# test: ci needs=web,airway

import perch
from airways import Caller, Service, element, new_id
from browser import browser
from cluster import Cluster, until
from desk_tab import Tab
from flight_logs import flight_log
from signer import Signer


def test_the_request_ends_and_the_flight_log_follows():
    with Cluster(nodes=1) as cluster:
        alice = Signer(cluster, "alice")
        take_off = alice.reserve("haneda", "A", 600, 900, "JA1", 1)
        alice.request(take_off)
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


def test_the_airway_names_the_spare():
    with Cluster(nodes=1) as cluster:
        caller = Caller(Service(cluster), "alice")
        made = caller.ok("POST", "/reserve", {"data": [element("haneda", 10, aircraftId=new_id())]})
        slot = bytes.fromhex(made["dronePortReservationIds"][0].replace("-", ""))
        alice = Signer(cluster, "alice")
        assert alice.do("op_reassign", reservation=slot, version=1, aircraft="JA2")[0] == "granted"
        alice.close()

        def row():
            return caller.ok("GET", "/reserve/list", dronePortId="haneda")["data"][0]

        until(lambda: row().get("aircraftName") == "JA2", 20, "the spare aircraft's name")
        assert not row().get("aircraftId")


def test_the_pilot_confirms_the_spare_before_asking_again():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        tab = Tab(driver, cluster, None)
        slot = tab.signers["alice"].reserve("haneda", "A", 600, 900, "JA1", 1).hex()
        tab.go("pilot?reservation=" + slot)
        tab.ask(slot)
        tab.do("alice", "op_reassign", slot, version=1, aircraft="JA2")
        tab.sees("#spare", "JA2 has taken over")
        assert not tab.run("return document.querySelector('#request')")

        tab.press("#spare button")
        tab.ask(slot)
        tab.check_console()
