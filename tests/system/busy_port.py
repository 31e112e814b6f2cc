#!/usr/bin/env python3
"""tests/system/busy_port.py -- a port is booked weeks ahead. Its controller and
`inquire` read only the first reservations, and the controller of a quiet port
takes none of these blocks.
"""
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
import pyclient  # noqa: E402
import signer  # noqa: E402
from cluster import BIN, Cluster, expect, main, until  # noqa: E402

BOOKED, IN_TX, PADS = 1500, 30, "ABC"
MINUTE = 60000
STALE, STALE_PADS = 540, 15
DEPARTURE, ARRIVAL = 1, 2
CONTROLLER = 2  # a role
ESTABLISHED = "01"
SYNCED_S = 4  # a controller is current for so long


def book(alice):
    """Spread BOOKED reservations over 28 days."""
    first = signer.now_ms() + 120 * MINUTE
    step = 28 * 24 * 60 * MINUTE // BOOKED
    for at in range(0, BOOKED, IN_TX):
        tx = alice.identity.tx([("op_reserve", {
            "port": "kansai", "pad": PADS[i % len(PADS)],
            "start": first + i * step, "end": first + i * step + MINUTE // 2})
            for i in range(at, at + IN_TX)])[2]
        _, status = alice.link.ask("submit", chain=0, wait=2, tx=tx)
        receipt = pyclient.unpack("receipt", status["receipt"])
        expect(all(op["code"] == 0 for op in receipt["ops"]), receipt)


def a_controller_follows(c):
    """True if the node has a subscriber beside the evaluator. Only root may see
    whose socket that is."""
    port = ":%04X" % int(c.json["nodes"][0]["publish"].rsplit(":", 1)[1])
    with open("/proc/net/tcp") as file:
        return sum(row[2].endswith(port) and row[3] == ESTABLISHED
                   for row in map(str.split, file)) > 1


def lands(c, alice, port, aircraft):
    landing = alice.reserve(port, "A", 1, 280, aircraft, ARRIVAL)
    until(lambda: alice.request(landing, signer.now_ms()) == "granted", 10,
          "a request of " + aircraft)
    c.wait_rows(port, event="order", order="land", aircraft=aircraft)


def check_first_proof(c, alice):
    """A client that knows only the protocol's text verifies such a proof."""
    evaluator = c.json["evaluator"]
    link = pyclient.Link(alice.context, alice.identity, evaluator["request"],
                         bytes.fromhex(evaluator["key"]))
    _, first = link.ask("first_query", port="kansai", count=20, known=bytes(32))
    _, page = link.ask("timetable_query", port="kansai", **{"from": 0})
    link.close()

    proof, records = first["proof"], page["reservations"]
    expect(20 <= first["covered"] == len(records) < 40 and page["more"], first)
    for some, is_right in ((records, True), (records[1:], False)):
        live = pyclient.live_hash(proof, some, first["cuts"])
        expect((live == proof["live"]) == is_right, "the hash of the first")


def only_the_first_are_read():
    with Cluster(nodes=1, controllers="sim") as c:
        alice = signer.Signer(c, "alice")
        for other in "haneda", "kansai":
            c.script("kill", other)
        until(lambda: c.log_rows("naha", event="synced", synced=True) and
              a_controller_follows(c), 20, "naha follows the blocks")
        book(alice)
        until(lambda: not a_controller_follows(c), 20, "naha dozes")

        for words in ((), ("--prove",)):
            until(lambda: len(c.wallet("alice", "inquire", "kansai", "--all",
                                       *words)["reservations"]) == BOOKED,
                  20, "--all lists all")
            row = c.wallet("alice", "inquire", "kansai", *words)
            expect(row["more"] and 1000 <= len(row["reservations"]) < 1020,
                   len(row["reservations"]))
        check_first_proof(c, alice)

        end = time.monotonic() + 2 * SYNCED_S
        while time.monotonic() < end:
            cancelled = alice.reserve("haneda", "A", 9000, 9060, "", 0)
            alice.do("op_cancel", reservation=cancelled)
            time.sleep(0.05)
        until(lambda: not a_controller_follows(c) and
              c.log_rows("naha", event="synced")[-1]["synced"], 1,
              "naha is current without blocks")

        lands(c, alice, "naha", "JA01")
        expect(a_controller_follows(c), "naha follows the blocks again")
        c.script("restart", "kansai")
        lands(c, alice, "kansai", "JA02")
        alice.close()


def do_all(who, operations):
    """Return the reservations of these operations, which must be granted."""
    status = who.link.ask("submit", chain=0, wait=2,
                          tx=who.identity.tx(operations)[2])[1]
    results = pyclient.unpack("receipt", status["receipt"])["ops"]
    expect(results and all(op["code"] == 0 for op in results), results)
    return [op["reservation"] for op in results]


def register_port(c, name):
    key, authority = bytes.fromhex(c.new_wallet(name)), signer.Signer(c, "authority")
    pads = ["A", *("P%d" % i for i in range(STALE_PADS))]
    do_all(authority, [
        ("op_register_party", {"party": key, "name": name, "role": CONTROLLER}),
        ("op_register_port", {
            "name": name, "controller": key, "duration": 60 * MINUTE,
            "pads": [{"name": pad, "group": pad} for pad in pads]})])
    authority.close()


def leave_stale_landings(alice, keeper):
    """Let STALE aircraft take off for the port `busy`, with windows of a second.
    Return the end of the last window."""
    start = 0
    for row in range(STALE // STALE_PADS):
        start = max(start + 1000, signer.now_ms() + 5000)
        slots = [{"pad": "P%d" % i, "aircraft": "JA%dX%d" % (row, i)}
                 for i in range(STALE_PADS)]
        booked = do_all(alice, [
            ("op_reserve", {**slot, "port": port, "movement": movement,
                            "start": at, "end": at + 1000})
            for port, movement, at in (("origin", DEPARTURE, start),
                                       ("busy", ARRIVAL, start + 1000))
            for slot in slots])
        do_all(keeper, [
            ("op_departed", {**slot, "port": "origin", "reservation": departure,
                             "time": signer.now_ms()})
            for slot, departure in zip(slots, booked)])
    return start + 2000


def all_that_are_due_are_read():
    """The landings of aircraft that never came lie before the next one."""
    with Cluster(nodes=1) as c:
        for name in "origin", "busy":
            register_port(c, name)
        alice, keeper = signer.Signer(c, "alice"), signer.Signer(c, "origin")

        end = leave_stale_landings(alice, keeper)
        until(lambda: signer.now_ms() > end, 60, "their windows are over")
        c.start("busy", BIN + "/perch-controller", "--config", c.wallet_conf("busy"),
                "--port", "busy", "--driver", "sim", "--sim-world",
                c.base + "/world", "--json")
        lands(c, alice, "busy", "JA01")
        count = len(c.wallet("alice", "inquire", "busy")["reservations"])
        expect(count >= STALE, "only %d landings have stayed" % count)
        alice.close()
        keeper.close()


if __name__ == "__main__":
    main(only_the_first_are_read, all_that_are_due_are_read)
