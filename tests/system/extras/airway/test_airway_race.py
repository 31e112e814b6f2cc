"""tests/system/extras/airway/test_airway_race.py -- two companies book flights to the same pad at
the same time, through two services on two nodes.

Each round has one winner, and the loser keeps no take-off. Now and then a node
and a service are killed while both calls are open. There are 100 rounds, or
1,000 with PERCH_LONG=1.
"""

# test: all needs=airway guards=services/extras/airway

import collections
import contextlib
import http.client
import os
import signal

from airways import Caller, Service, flight, timetable
from cluster import LONG, Cluster

ROUNDS, KILL_EVERY = (1000, 100) if LONG else (100, 50)
STARTS = {"alice": "haneda", "bob": "kansai"}


def race(callers, number, meanwhile):
    """Return {company: (status, answer)}. A call without an outcome is sent
    again."""
    requests = {
        name: ("POST", "/reserve", {"data": flight(STARTS[name], "naha", 5 * number)})
        for name in callers
    }
    results = {}
    for name in sorted(callers, reverse=number % 2):
        callers[name].send(*requests[name])
    meanwhile()
    for name, caller in callers.items():
        with contextlib.suppress(OSError, http.client.HTTPException):
            results[name] = caller.receive()
        if results.get(name, [503])[0] == 503:
            caller.link.close()
            results[name] = caller.insist(*requests[name])
    return results


def test_one_winner_no_half_flight():
    with Cluster(nodes=3) as cluster:
        nodes = [node["name"] for node in cluster.json["nodes"]]
        services = {
            name: Service(cluster, name, "--node", node) for name, node in zip(STARTS, nodes)
        }
        callers = {name: Caller(services[name], name) for name in STARTS}
        won = {port: set() for port in (*STARTS.values(), "naha")}
        count = collections.Counter()
        for number in range(ROUNDS):
            turn, rest = divmod(number + KILL_EVERY // 2, KILL_EVERY)
            service = services[sorted(STARTS)[turn % 2]]
            # The leader dies, or the node of the service that stays.
            node = None if rest else cluster.wait_leader() if turn % 2 else nodes[1]

            def kill():
                if node:
                    os.kill(cluster.pid(node), signal.SIGKILL)
                    service.kill()
                    service.start()

            results = race(callers, number, kill)
            assert sorted(status for status, _ in results.values()) == [200, 409], results
            winner, loser = sorted(results, key=lambda name: results[name][0])
            assert "In the way: " + winner in results[loser][1]["errorDetail"], results
            up, down = results[winner][1]["dronePortReservationIds"]
            won[STARTS[winner]].add(up)
            won["naha"].add(down)
            count[winner] += 1
            if node:
                callers[service.name].link.close()
                cluster.script("restart", node)
                cluster.wait_agreement()
        for port, wanted in won.items():
            found = timetable(cluster, port)
            assert set(found) == wanted, f"{port}: {set(found) ^ wanted}"
            assert all("pair" in row for row in found.values()), found
            for caller in callers.values():
                assert set(caller.listed(dronePortId=port)) == wanted, port
        for service in services.values():
            service.stop()
        print(f"{ROUNDS} rounds, one winner each: {dict(count)}")
