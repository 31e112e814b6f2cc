#!/usr/bin/env python3
"""tests/system/country.py -- the wallet, the evaluator and perch-airway
on a ledger with more ports than a genesis can name.
"""
import sys
import time

from nacl.signing import SigningKey

sys.path.insert(0, sys.path[0] + "/../support")
from airways import EPOCH, Caller, Service, at, element  # noqa: E402
from cluster import Cluster, expect, main, until  # noqa: E402
from pyclient import now_ms, unpack  # noqa: E402
from signer import Signer  # noqa: E402

PORTS, OF_GENESIS, AT_ONCE = 1504, 3, 16
CONTROLLER = 2
LAST = "town%d" % (PORTS - 1)


def register(c, count=PORTS):
    authority = Signer(c, "authority")
    pads = [{"name": name, "group": name} for name in "AB"]

    def do(ops):
        _, reply = authority.link.ask("submit", chain=0, wait=2,
                                      tx=authority.identity.tx(ops)[2])
        receipt = unpack("receipt", reply["receipt"])
        expect(not any(part["code"] for part in [receipt, *receipt["ops"]]),
               receipt)

    do([("op_set_limits", {"ports": count + 544})])
    for first in range(0, count, AT_ONCE):
        do([op for i in range(first, first + AT_ONCE)
            for keeper in [bytes(SigningKey.generate().verify_key)] for op in (
            ("op_register_party", {"party": keeper, "name": "town%d" % i,
                                   "role": CONTROLLER}),
            ("op_register_port", {"name": "town%d" % i, "controller": keeper,
                                  "duration": 3600000, "pads": pads}),
            ("op_set_location", {"port": "town%d" % i,
                                 "latitude": 1250000000 + 1000 * i,
                                 "longitude": 3150000000}))])
    authority.close()


def the_wallet(c):
    ports = c.wallet("alice", "inquire")["ports"]
    expect(len(ports) == PORTS + OF_GENESIS, len(ports))
    towns = [port for port in ports if port["name"].startswith("town")]
    expect(len({port["latitude"] for port in towns}) == PORTS, "locations")

    found = c.wallet("alice", "inquire", "--prefix", "town150")["ports"]
    expect([port["name"] for port in found] ==
           ["town150", "town1500", "town1501", "town1502", "town1503"], found)
    expect('"town999"' in c.wallet("alice", "inquire", "twon999",
                                   code=1)["text"], "no hint")

    c.wallet("alice", "reserve", "--port", "town999", "--from", "+1h")
    proved = c.wallet("alice", "inquire", "town999", "--prove")
    expect(proved["proved"] and len(proved["reservations"]) == 1, proved)
    c.wallet("alice", "inquire", "town999", "--from", "+2h")
    expect(len(c.wallet_rows("alice", "history", "--port", "town999")) == 1, "")


def the_port_service(c, service):
    """A Caller fails if a turn of a list takes too long."""
    bob = Caller(service, "bob")
    made = bob.book(element(LAST + ".B", 20000))

    for query in ({"timeFrom": at(20000), "timeTo": at(20005)},
                  {"dronePortName": LAST}, {"dronePortId": LAST + ".B"}):
        expect(bob.listed(**query) == made, query)
    expect(bob.ports(dronePortName=LAST) == [LAST, LAST + ".B"], "by name")
    expect(bob.ok("GET", "/info/list", page=1, perPage=1)["total"] > 2 * PORTS,
           "all pads")


def fill(c, port, count):
    alice, first = Signer(c, "alice"), now_ms() + 3600000
    c.wallet("authority", "set-party", "--party", c.public_key("alice"),
             "--quota", 2 * count)
    for at_once in range(0, count, 60):
        alice.link.ask("submit", chain=0, wait=2, tx=alice.identity.tx([
            ("op_reserve", {"port": port, "pad": "A",
                            "start": first + 1800000 * i,
                            "end": first + 1800000 * i + 60000})
            for i in range(at_once, at_once + 60)])[2])
    alice.close()


def a_busy_pad_is_closed(c, service):
    """Each closure takes three transactions."""
    count = 600
    fill(c, "town7", count)
    done = c.wallet("authority", "close-pad", "--port", "town7", "--pad", "A",
                    "--from", "+30m")["receipts"][0]
    expect((done["ended"], done["left"]) == (count, 0), done)

    def live():
        found = c.wallet("alice", "inquire", "naha", "--prove")
        return len(found["reservations"])

    alice, now = Caller(service, "alice"), (time.time() - EPOCH) / 60
    for minutes in (30, -1):  # a plan, and at once
        fill(c, "naha", count)
        until(lambda: live() == count, 10, "the bookings")
        alice.ok("PUT", "/info", {"dronePortId": "naha", "activeStatus": 3,
                                  "inactiveTimeFrom": at(now + minutes)})
        until(lambda: live() == 0, 10, "an empty pad")
        alice.ok("PUT", "/info", {"dronePortId": "naha", "activeStatus": 2})


def many_ports():
    with Cluster(nodes=1) as c:
        register(c)
        the_wallet(c)
        service = Service(c, "airway", "--controller",
                          c.dir + "/keys/naha.key")
        the_port_service(c, service)
        a_busy_pad_is_closed(c, service)

        c.script("restart", "evaluator")
        expect(c.wallet("alice", "inquire", LAST, "--prove")["reservations"], "")


if __name__ == "__main__":
    main(many_ports)
