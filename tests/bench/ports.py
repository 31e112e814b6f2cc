"""tests/bench/ports.py -- measures ports and whole flights in a default network.

Each part takes the `bin` of a build, and returns the fields of one result.
"""

import concurrent.futures
import os
import signal
import statistics
import time

import field
import machine
import network
import results
from pyclient import now_ms

NODES_MS = 16  # each way, between distant nodes
SETTLE_S = 12  # until a controller has read its port, and can be idle
FLIGHT_S = 60  # between the windows of a take-off and its landing
# Between two flights. The odd part spreads the requests over the controller's
# second between two proofs.
APART_S = 10.25
TAKE_OFF, LANDING = 1, 2
PAUSE_S, AFTER_PAUSE_S = 3, 8
# The signed transactions of the other companies alone are more than this.
ALL_BLOCKS_MB = field.CITY_RATE * 250 * 86400 / 1e6
CROWD_S = 35  # an idle controller notices a lost ledger within 34 s


def wait_current(controllers):
    for controller in controllers:
        controller.wait(event="synced", synced=True)


def route(net, round_trip_ms, is_booked):
    """Return the controllers of two new ports."""
    ports = net.port(is_booked), net.port(is_booked)
    return [net.controller(port, round_trip_ms, world=ports[0]) for port in ports]


def fly(net, ends, pad, start):
    """Book a flight, and fly it until its pad is empty again. Return the ms from each
    final request to the pad's order: of the take-off, and of the landing."""
    (origin, destination), arrival = ends, start + 1000 * FLIGHT_S
    aircraft = f"JA{origin.port}{pad}".upper()
    flight = {"aircraft": aircraft, "pair": 1}
    (take_off, landing), _ = net.submit(
        field.reservation(origin.port, pad, start, movement=TAKE_OFF, **flight),
        field.reservation(destination.port, pad, arrival, movement=LANDING, **flight),
    )

    def move(controller, reservation, at, order, report):
        time.sleep(max(0, at + 1000 - now_ms()) / 1000)
        movement = TAKE_OFF if order == "depart" else LANDING
        seen = {"port": controller.port, "pad": pad, "movement": movement, "version": 1}
        request = {"reservation": reservation, **seen}
        _, final = net.submit(("op_request_clearance", request))
        took = controller.wait(event="order", order=order, aircraft=aircraft)["time"] - final
        controller.wait(event="final", op=report, pad=pad)
        return took

    return (
        move(origin, take_off, start, "depart", "departed"),
        move(destination, landing, arrival, "land", "vacated"),
    )


def fly_routes(net, routes, count):
    """Fly each route so often. Return the median times of fly() for each route, and
    the traffic from the first window on."""
    first = now_ms() + 1000 * SETTLE_S
    with concurrent.futures.ThreadPoolExecutor(count * len(routes)) as pool:
        under_way = [
            [
                pool.submit(fly, net, ends, pad, first + int(1000 * APART_S * i) + 5000 * k)
                for i, pad in enumerate(network.PADS[:count])
            ]
            for k, ends in enumerate(routes)
        ]
        time.sleep(SETTLE_S)
        traffic = field.Traffic()
        traffic.follow(FLIGHT_S + APART_S * count)
    times = [list(zip(*(flight.result() for flight in each))) for each in under_way]
    return [list(map(statistics.median, each)) for each in times], traffic


def flights(programs, options):
    with field.running(programs) as net:
        booked, empty = route(net, 100, is_booked=True), route(net, 100, is_booked=False)
        waiting = net.controller(net.port(is_booked=True, is_waiting=True), 200)
        idle = net.controller(net.port(is_booked=True), 100)
        wait_current([*booked, *empty, waiting, idle])

        def work():
            times, traffic = fly_routes(net, [booked, empty], options.flights)
            return {
                **dict(zip(("take_off_ms", "landing_ms"), times[0])),
                **dict(zip(("empty_take_off_ms", "empty_landing_ms"), times[1])),
                "flying_mb": max(map(traffic.mb_a_day, booked)),
                "waiting_mb": traffic.mb_a_day(waiting),
                "idle_mb": traffic.mb_a_day(idle),
            }

        return net.beside_city(work)


def far(programs, options):
    with field.running(programs, peers_ms=NODES_MS) as net:
        ends = route(net, 300, is_booked=True)
        wait_current(ends)

        def work():
            begin = now_ms() + 1000 * SETTLE_S
            ((_, landing_ms),), _ = fly_routes(net, [ends], options.flights)
            percent = max(each.cut_off_percent(begin, now_ms()) for each in ends)
            return {"cut_off_percent": percent, "landing_ms": landing_ms}

        return net.beside_city(work)


def pause(programs, options):
    with field.running(programs) as net:
        ports = [net.port(is_waiting=True) for _ in range(min(80, options.controllers))]
        controllers = [net.controller(port) for port in ports]
        wait_current(controllers)
        evaluator = net.cluster.processes["evaluator"].pid
        time.sleep(SETTLE_S / 2)  # a controller of 1.1.0 begins with all blocks

        def work():
            os.kill(evaluator, signal.SIGSTOP)
            try:
                time.sleep(PAUSE_S)
                traffic = field.Traffic()
            finally:
                os.kill(evaluator, signal.SIGCONT)
            traffic.follow(AFTER_PAUSE_S)
            mb = sorted(map(traffic.mb_a_day, controllers))
            return {
                "reading_all": sum(each > ALL_BLOCKS_MB for each in mb),
                "controllers": len(mb),
                "least_mb": mb[0],
                "most_mb": mb[-1],
            }

        return net.beside_city(work)


def crowd(programs, options):
    """Every tenth port waits for a reservation, and the others are idle."""
    with field.running(programs, ports=options.controllers) as net:
        controllers = []
        for i in range(options.controllers):
            controllers.append(net.controller(net.port(is_waiting=i % 10 == 0)))
            wait_current(controllers[-20:-19])  # a server limits the handshakes of an address
        wait_current(controllers)
        servers = *net.cluster.json["nodes"], "evaluator"

        def work():
            time.sleep(SETTLE_S)
            meter = machine.Meter({name: [net.cluster.processes[name].pid] for name in servers})
            time.sleep(CROWD_S)
            meter.stop()
            span = int(1000 * meter.begin), int(1000 * meter.end)
            return {
                "current": sum(each.cut_off_percent(*span) == 0 for each in controllers),
                "controllers": len(controllers),
                "busiest_percent": 100 * max(meter.used.values()) / (meter.end - meter.begin),
            }

        return net.beside_city(work)


PARTS = {part.__name__: part for part in (flights, far, pause, crowd)}
AT_ONCE = {"far"}  # its link is so slow that processor time hardly counts


def add_options(parser):
    parser.add_argument(
        "--flights",
        type=int,
        choices=range(1, len(network.PADS) + 1),
        default=4,
        metavar="N",
        help="flights on each route, 1 to 4 (4)",
    )
    parser.add_argument(
        "--controllers",
        type=results.positive,
        default=200,
        metavar="N",
        help="controllers of the part crowd, up to 980 (200); pause takes up to 80",
    )


def measure(directory, part, builds, options):
    """`builds` has the `bin` of the side "new", and may have that of "old"."""
    out = results.Writer(directory, "ports-" + part)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        each = pool.map if part in AT_ONCE and len(builds) > 1 else map
        measured = each(lambda programs: PARTS[part](programs, options), builds.values())
        for side, result in zip(builds, measured):
            out.add(name=f"{side}_{part}", **result)
