"""tests/bench/ports.py -- measures ports and whole flights in a default network.

Each part takes a field.Field in which other companies book, and returns the fields of
one result. Each network has a process of its own, because `lossy` needs a namespace.
"""

import argparse
import concurrent.futures
import contextlib
import json
import os
import signal
import statistics
import subprocess
import sys
import threading
import time
from pathlib import Path

import field
import lossy_link
import machine
import network
import results
from pyclient import now_ms

NEAR_MS, FAR_MS, FARTHEST_MS = 100, 600, 1200  # round trips: mobile, one satellite, two
LOSS_PERCENT = 2  # in each direction
START_S = 30  # a distant controller that is not current by then is measured as it is
SETTLE_S = 12  # until a controller has read its port, and can be idle
LEAD_S = 12  # between the booking of the first flight and its window
FLIGHT_S = 60  # between the windows of a take-off and its landing
APART_S = 10.25  # between two flights; the odd part varies the phase of a controller's timers
PATIENCE_S = 30  # a flight fails if it waits so long for an order or a report
TAKE_OFF, LANDING = 1, 2
# A day of an island's port
IDLE_HOURS, WAITING_HOURS, MOVEMENTS = 19, 5, 20
START_APART_S = 0.1  # a controller that starts needs far more processor time than an idle one


def in_background(function, *arguments):
    """Return the future of a call. Unlike a pool, its thread does not delay Ctrl-C."""
    future = concurrent.futures.Future()

    def run():
        try:
            future.set_result(function(*arguments))
        except BaseException as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future


def settle(*controllers):
    end = time.monotonic() + START_S
    for controller in controllers:
        with contextlib.suppress(field.Failed):
            controller.wait(within_s=end - time.monotonic(), event="synced", synced=True)
    time.sleep(SETTLE_S)


def waiting_port(net, *link, **more):
    return net.controller(net.port(is_booked=True, is_waiting=True), *link, **more)


def cut_off_since(begin, *controllers):
    """Return the share of the time in which the worst of these ports could clear nothing."""
    return max(each.cut_off_percent(begin, now_ms()) for each in controllers)


class Route:
    """Two new ports behind a link. Both also wait for a later reservation, so they differ
    from a waiting port only by their flights."""

    def __init__(self, net, *link, is_booked=True):
        ports = [net.port(is_booked, is_waiting=True) for _ in range(2)]
        self.net, self.round_trip_ms = net, link[0]
        self.ends = [net.controller(port, *link, world=ports[0]) for port in ports]

    def start(self, count, delay_s=0):
        """Book so many flights, and fly them in the background."""
        self.begin = now_ms()
        first = self.begin + 1000 * (LEAD_S + delay_s)
        self.flights = [
            in_background(self.fly, pad, first + int(1000 * APART_S * i))
            for i, pad in enumerate(network.PADS[:count])
        ]

    def fly(self, pad, start):
        """Fly until the pad is empty again. Return the ms from each final request to the
        pad's order, of the take-off and of the landing; or None if the flight fails."""
        (origin, destination), arrival = self.ends, start + 1000 * FLIGHT_S
        aircraft = f"JA{origin.port}{pad}".upper()
        flight = {"aircraft": aircraft, "pair": 1}

        def move(controller, reservation, at, movement, order, report):
            time.sleep(max(0, at + 1000 - now_ms()) / 1000)
            seen = {"port": controller.port, "pad": pad, "movement": movement, "version": 1}
            final = self.net.request(reservation=reservation, **seen)
            row = controller.wait(
                within_s=PATIENCE_S, event="order", order=order, aircraft=aircraft
            )
            controller.wait(within_s=PATIENCE_S, event="final", op=report, pad=pad)
            return row["time"] - final

        try:
            (take_off, landing), _ = self.net.submit(
                field.reservation(origin.port, pad, start, movement=TAKE_OFF, **flight),
                field.reservation(destination.port, pad, arrival, movement=LANDING, **flight),
            )
            return (
                move(origin, take_off, start, TAKE_OFF, "depart", "departed"),
                move(destination, landing, arrival, LANDING, "land", "vacated"),
            )
        except field.Failed as error:
            where = f"behind {self.round_trip_ms} ms with {self.net.cluster.programs}"
            results.progress(f"  a flight {where} fails: {error}")
            return None

    def finish(self, prefix=""):
        """Wait for the flights, and return their figures with `prefix` in each name."""
        times = [each for flight in self.flights if (each := flight.result())]
        fields = {
            "completed_percent": 100 * len(times) / len(self.flights),
            "flying_cut_off_percent": cut_off_since(self.begin, *self.ends),
        }
        for name, took in zip(("take_off_ms", "landing_ms"), zip(*times)):
            fields |= {name: statistics.median(took), "slowest_" + name: max(took)}
        return {prefix + name: value for name, value in fields.items()}


def fly_and_count(route, waiting, idle, options):
    """Return the figures of a route's flights, and the bytes of ports behind its link."""
    traffic = field.Traffic()
    route.start(options.flights)
    while concurrent.futures.wait(route.flights, timeout=1).not_done:
        traffic.sample()
    fields = route.finish()
    traffic.follow(traffic.end - traffic.begin + 3)  # the port reads the last change
    more = sum(traffic.bytes_of(end.pid) - traffic.bytes_of(waiting.pid) for end in route.ends)
    flying_mb = max(map(traffic.mb_a_day, route.ends))

    traffic.follow(options.duration)
    fields |= {"idle_mb": traffic.mb_a_day(idle), "waiting_mb": traffic.mb_a_day(waiting)}
    if fields["completed_percent"] == 100:
        movement_kb = more / (2 * options.flights) / 1000
        day_mb = (IDLE_HOURS * fields["idle_mb"] + WAITING_HOURS * fields["waiting_mb"]) / 24
        month_gb = 30 * (day_mb + MOVEMENTS * movement_kb / 1000) / 1000
        fields |= {"flying_mb": flying_mb, "movement_kb": movement_kb, "month_gb": month_gb}
    return {**fields, "cut_off_percent": cut_off_since(route.begin, waiting)}


def flights(net, options):
    booked, empty = Route(net, NEAR_MS), Route(net, NEAR_MS, is_booked=False)
    waiting, idle = waiting_port(net, NEAR_MS), net.controller(net.port(is_booked=True), NEAR_MS)
    settle(*booked.ends, *empty.ends, waiting, idle)

    empty.start(options.flights, delay_s=5)
    return fly_and_count(booked, waiting, idle, options) | empty.finish("empty_")


def far(net, options):
    def measure(prefix, round_trip_ms):
        route, waiting = Route(net, round_trip_ms), waiting_port(net, round_trip_ms)
        settle(*route.ends, waiting)

        route.start(options.flights)
        fields = route.finish(prefix)
        time.sleep(max(0, options.duration - (now_ms() - route.begin) / 1000))
        return {**fields, prefix + "cut_off_percent": cut_off_since(route.begin, waiting)}

    farthest = in_background(measure, "farthest_", FARTHEST_MS)
    return measure("", FAR_MS) | farthest.result()


def lossy(net, options):
    link = FAR_MS, LOSS_PERCENT
    route, waiting = Route(net, *link), waiting_port(net, *link)
    idle = net.controller(net.port(is_booked=True), *link)
    settle(*route.ends, waiting, idle)

    fields = fly_and_count(route, waiting, idle, options)
    (device,) = net.lossy_links
    return {**fields, "packets": device.packets, "dropped": device.dropped}


def frozen(net, options):
    """Each node is the first choice of one waiting port. The moment of the freeze counts."""
    nodes = net.cluster.json["nodes"]
    route = Route(net, FAR_MS)
    waiting = [waiting_port(net, FAR_MS, options=("--node", name)) for name in nodes]
    settle(*route.ends, *waiting)

    with stopped(net, nodes[-1]):  # the companies use the first node
        route.start(options.flights)
        return {**route.finish(), "cut_off_percent": cut_off_since(route.begin, *waiting)}


@contextlib.contextmanager
def stopped(net, name):
    pid = net.cluster.processes[name].pid
    os.kill(pid, signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(pid, signal.SIGCONT)


def start_crowd(net, count):
    """Return so many controllers, or fewer if the machine cannot run more. Every tenth
    port waits for a reservation, and the others are idle."""
    controllers = []
    for port in [net.port(is_waiting=i % 10 == 0) for i in range(count)]:
        controllers.append(net.controller(port))
        # Hundreds of controllers must not take the processors from the five servers.
        os.setpriority(os.PRIO_PROCESS, controllers[-1].pid, 19)
        time.sleep(START_APART_S)
        try:
            for earlier in controllers[-5:-4]:
                earlier.wait(within_s=START_S, event="synced", synced=True)
        except field.Failed as error:
            results.progress(f"  starting only {len(controllers)} controllers: {error}")
            break
    return controllers


def crowd(net, options):
    controllers = start_crowd(net, options.controllers)
    settle(*controllers)

    names = *net.cluster.json["nodes"], "evaluator"
    pids = {name: net.cluster.processes[name].pid for name in names}
    traffic = field.Traffic('"perch-(?:node|evaluator)"')
    groups = {name: [pid] for name, pid in pids.items()}
    meter = machine.Meter({**groups, "controllers": [each.pid for each in controllers]})
    # With so many connections, a sample takes about a second of processor time.
    traffic.follow(options.duration, pause_s=min(20, options.duration))
    meter.stop()

    percent = {name: 100 * used / (meter.end - meter.begin) for name, used in meter.used.items()}
    servers = {
        name: {
            "percent": percent[name],
            "mb": machine.memory_mb(pid, "VmHWM"),
            "kb_a_second": traffic.bytes_of(pid) / 1000 / (traffic.end - traffic.begin),
        }
        for name, pid in pids.items()
    }
    span = int(1000 * meter.begin), int(1000 * meter.end)
    return {
        "current": sum(each.cut_off_percent(*span) == 0 for each in controllers),
        "controllers": len(controllers),
        **{
            "busiest_" + key: max(each[key] for each in servers.values())
            for key in servers[names[0]]
        },
        "servers": servers,
        "controllers_percent": percent["controllers"],
        "others": meter.others,
    }


PARTS = {part.__name__: part for part in (flights, far, lossy, frozen, crowd)}
# The parts of one row share a network, and run at the same time.
NETWORKS = [["flights", "far", "lossy"], ["frozen"], ["crowd"]]
IN_TURN = {"crowd"}  # two releases at once would overload two cores
HELP = """\
  flights     ports on a link with a round trip of 100 ms: the time from a
              request until the pad receives its order, and the data volume per
              day, per take-off or landing, and per month of an island port
  far         round trips of 600 and 1,200 ms: flights, and the share of the
              time in which a port cannot issue clearances
  lossy       a round trip of 600 ms with 2 % packet loss: flights and data volume
  frozen      like far at 600 ms, while one node is suspended with SIGSTOP
  crowd       the load on the busiest server when many controllers are connected
"""


def add_options(parser):
    parser.add_argument(
        "--flights",
        type=int,
        choices=range(1, len(network.PADS) + 1),
        default=4,
        metavar="N",
        help="flights on each route, 1 to 4 (default: 4)",
    )
    parser.add_argument(
        "--controllers",
        type=results.positive,
        default=200,
        metavar="N",
        help="number of controllers in the part crowd, up to 980 (default: 200)",
    )
    parser.add_argument(
        "--duration",
        type=results.positive,
        default=300,
        metavar="N",
        help="seconds for which the parts flights, far, lossy and crowd monitor their ports "
        "(default: 300); the flights themselves take up to two minutes",
    )


@contextlib.contextmanager
def started(parts, root, programs, options):
    """Run main() in a new process. Yield a function that waits for its results."""
    job = {name: getattr(options, name) for name in ("flights", "controllers", "duration")}
    job |= {"parts": parts, "root": str(root), "programs": str(programs)}
    command = [
        *(lossy_link.NAMESPACE if "lossy" in parts else machine.as_root()),
        sys.executable,
        __file__,
        json.dumps(job),
    ]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            yield lambda: json.loads(process.stdout.read() or sys.exit(1))
        finally:
            process.terminate()


def measure(directory, chosen, builds, options):
    """Measure the parts of this file that are among `chosen`. `builds` has the checkout
    and the `bin` of the side "new", and may have those of "old"."""
    if "lossy" in chosen and not lossy_link.is_possible():
        results.progress("leaving out lossy, which needs `unshare -rn`, ip and /dev/net/tun")
        chosen = set(chosen) - {"lossy"}
    for row in NETWORKS:
        if not (parts := [part for part in row if part in chosen]):
            continue
        writers = {part: results.Writer(directory, "ports-" + part) for part in parts}
        for sides in [[side] for side in builds] if IN_TURN & set(parts) else [builds]:
            with contextlib.ExitStack() as stack:
                runs = [
                    stack.enter_context(started(parts, *builds[side], options)) for side in sides
                ]
                for side, wait in zip(sides, runs):
                    for part, result in wait().items():
                        writers[part].add(name=f"{side}_{part}", **result)


def main():
    """Measure the parts of one network, and print the result of each as JSON."""
    machine.end_on_signals()
    job = argparse.Namespace(**json.loads(sys.argv[1]))
    ports = job.controllers if "crowd" in job.parts else field.PORTS
    with field.running(Path(job.programs), ports, Path(job.root)) as net:

        def work():
            futures = {part: in_background(PARTS[part], net, job) for part in job.parts}
            return {"parts": {part: future.result() for part, future in futures.items()}}

        common = net.beside_city(work)
    parts = common.pop("parts")
    print(json.dumps({part: fields | common for part, fields in parts.items()}))


if __name__ == "__main__":
    main()
