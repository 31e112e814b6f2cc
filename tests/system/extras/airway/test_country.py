"""tests/system/extras/airway/test_country.py -- the wallet, the evaluator and perch-airway
on a ledger with more ports than a genesis can name.
"""

# test: all needs=airway guards=services/evaluator,services/extras/airway

import time

from airways import EPOCH, Caller, Service, at, element
from cluster import Cluster, until
from many_ports import OF_GENESIS, PORTS, register
from pyclient import now_ms
from signer import Signer

LAST = f"town{PORTS - 1}"


def the_wallet(cluster):
    ports = cluster.wallet("alice", "inquire")["ports"]
    assert len(ports) == PORTS + OF_GENESIS
    towns = [port for port in ports if port["name"].startswith("town")]
    assert len({port["latitude"] for port in towns}) == PORTS, "locations"

    found = cluster.wallet("alice", "inquire --prefix town150")["ports"]
    assert [port["name"] for port in found] == [
        "town150",
        "town1500",
        "town1501",
        "town1502",
        "town1503",
    ], found
    assert '"town999"' in cluster.wallet("alice", "inquire twon999", code=1)["text"], "no hint"

    cluster.wallet("alice", "reserve --port town999 --from +1h")
    proved = cluster.wallet("alice", "inquire town999 --prove")
    assert proved["proved"] and len(proved["reservations"]) == 1, proved
    cluster.wallet("alice", "inquire town999 --from +2h")
    assert len(cluster.wallet_rows("alice", "history --port town999")) == 1


def the_port_service(cluster, service):
    """A Caller fails if a turn of a list takes too long."""
    bob = Caller(service, "bob")
    made = bob.book(element(LAST + ".B", 20000))

    for query in (
        {"timeFrom": at(20000), "timeTo": at(20005)},
        {"dronePortName": LAST},
        {"dronePortId": LAST + ".B"},
    ):
        assert bob.listed(**query) == made, query
    assert bob.ports(dronePortName=LAST) == [LAST, LAST + ".B"], "by name"
    assert bob.ok("GET", "/info/list", page=1, perPage=1)["total"] > 2 * PORTS, "all pads"


def fill(cluster, port, count):
    alice, first = Signer(cluster, "alice"), now_ms() + 3600000
    cluster.wallet(
        "authority", f"set-party --party {cluster.public_key('alice')} --quota", 2 * count
    )
    for at_once in range(0, count, 60):
        alice.link.ask(
            "submit",
            chain=0,
            wait=2,
            tx=alice.identity.tx(
                [
                    (
                        "op_reserve",
                        {
                            "port": port,
                            "pad": "A",
                            "start": first + 1800000 * i,
                            "end": first + 1800000 * i + 60000,
                        },
                    )
                    for i in range(at_once, at_once + 60)
                ]
            )[2],
        )
    alice.close()


def a_busy_pad_is_closed(cluster, service):
    """Each closure takes three transactions."""
    count = 600
    fill(cluster, "town7", count)
    done = cluster.wallet("authority", "close-pad --port town7 --pad A --from +30m")["receipts"][0]
    assert (done["ended"], done["left"]) == (count, 0), done

    def live():
        found = cluster.wallet("alice", "inquire naha --prove")
        return len(found["reservations"])

    alice, now = Caller(service, "alice"), (time.time() - EPOCH) / 60
    for minutes in (30, -1):  # a plan, and at once
        fill(cluster, "naha", count)
        until(lambda: live() == count, 10, "the bookings")
        alice.ok(
            "PUT",
            "/info",
            {"dronePortId": "naha", "activeStatus": 3, "inactiveTimeFrom": at(now + minutes)},
        )
        until(lambda: live() == 0, 10, "an empty pad")
        alice.ok("PUT", "/info", {"dronePortId": "naha", "activeStatus": 2})


def test_many_ports():
    with Cluster(nodes=1) as cluster:
        register(cluster)
        the_wallet(cluster)
        service = Service(cluster, "airway", "--controller", cluster.dir / "keys/naha.key")
        the_port_service(cluster, service)
        a_busy_pad_is_closed(cluster, service)

        cluster.script("restart", "evaluator")
        assert cluster.wallet("alice", "inquire", LAST, "--prove")["reservations"]
