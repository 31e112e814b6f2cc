"""tests/system/test_busy_port.py -- a port is booked weeks ahead. Its controller and
`inquire` read only the first reservations, and the controller of a quiet port
takes none of these blocks.
"""

# test: ci

import time
from shlex import split

import pyclient
import signer
from cluster import BIN, Cluster, until

BOOKED, IN_TX, PADS = 1500, 30, "ABC"
MINUTE = 60000
STALE, STALE_PADS = 540, 15
STALE_MS, STALE_LEAD_S = 1000, 10  # the length of their windows, and the time to book them
DEPARTURE, ARRIVAL = 1, 2
CONTROLLER = 2  # a role
ESTABLISHED = "01"
SYNCED_S = 4  # a controller is current for so long


def book(alice):
    """Spread BOOKED reservations over 28 days."""
    first = signer.now_ms() + 120 * MINUTE
    step = 28 * 24 * 60 * MINUTE // BOOKED
    for at in range(0, BOOKED, IN_TX):
        tx = alice.identity.tx(
            [
                (
                    "op_reserve",
                    {
                        "port": "kansai",
                        "pad": PADS[i % len(PADS)],
                        "start": first + i * step,
                        "end": first + i * step + MINUTE // 2,
                    },
                )
                for i in range(at, at + IN_TX)
            ]
        )[2]
        _, status = alice.link.ask("submit", chain=0, wait=2, tx=tx)
        receipt = pyclient.unpack("receipt", status["receipt"])
        assert all(op["code"] == 0 for op in receipt["ops"]), receipt


def a_controller_follows(cluster):
    """True if the node has a subscriber beside the evaluator. Only root may see
    whose socket that is."""
    port = ":{:04X}".format(int(cluster.json["nodes"][0]["publish"].rsplit(":", 1)[1]))
    with open("/proc/net/tcp") as file:
        return (
            sum(row[2].endswith(port) and row[3] == ESTABLISHED for row in map(str.split, file)) > 1
        )


def lands(cluster, alice, port, aircraft):
    landing = alice.reserve(port, "A", 1, 280, aircraft, ARRIVAL)
    until(lambda: alice.request(landing) == "granted", 10, "a request of " + aircraft)
    cluster.wait_rows(port, event="order", order="land", aircraft=aircraft)


def check_first_proof(cluster, alice):
    """A client that knows only the protocol's text verifies such a proof."""
    evaluator = cluster.json["evaluator"]
    link = pyclient.Link(
        alice.context, alice.identity, evaluator["request"], bytes.fromhex(evaluator["key"])
    )
    _, first = link.ask("first_query", port="kansai", count=20, known=bytes(32))
    _, page = link.ask("timetable_query", port="kansai", **{"from": 0})
    link.close()

    proof, records = first["proof"], page["reservations"]
    assert 20 <= first["covered"] == len(records) < 40 and page["more"], first
    for some, is_right in ((records, True), (records[1:], False)):
        live = pyclient.live_hash(proof, some, first["cuts"])
        assert (live == proof["live"]) == is_right, "the hash of the first"


def test_only_the_first_are_read():
    with Cluster(nodes=1, controllers="sim") as cluster:
        alice = signer.Signer(cluster, "alice")
        for other in "haneda", "kansai":
            cluster.script("kill", other)
        cluster.wait_rows("naha", event="synced", synced=True)
        book(alice)
        until(lambda: not a_controller_follows(cluster), 20, "naha dozes")

        for words in ((), ("--prove",)):
            until(
                lambda: (
                    len(cluster.wallet("alice", "inquire kansai --all", *words)["reservations"])
                    == BOOKED
                ),
                20,
                "--all lists all",
            )
            row = cluster.wallet("alice", "inquire kansai", *words)
            assert row["more"] and 1000 <= len(row["reservations"]) < 1020, len(row["reservations"])
        check_first_proof(cluster, alice)

        end = time.monotonic() + 2 * SYNCED_S
        while time.monotonic() < end:
            cancelled = alice.reserve("haneda", "A", 9000, 9060, "", 0)
            alice.do("op_cancel", reservation=cancelled)
            time.sleep(0.05)
        until(
            lambda: (
                not a_controller_follows(cluster)
                and cluster.log_rows("naha", event="synced")[-1]["synced"]
            ),
            20,
            "naha is current without blocks",
        )

        lands(cluster, alice, "naha", "JA01")
        cluster.script("restart", "kansai")
        lands(cluster, alice, "kansai", "JA02")
        alice.close()


def do_all(who, operations):
    """Return the reservations of these operations, which must be granted."""
    status = who.link.ask("submit", chain=0, wait=2, tx=who.identity.tx(operations)[2])[1]
    results = pyclient.unpack("receipt", status["receipt"])["ops"]
    assert results and all(op["code"] == 0 for op in results), results
    return [op["reservation"] for op in results]


def register_port(cluster, name):
    key, authority = (bytes.fromhex(cluster.new_wallet(name)), signer.Signer(cluster, "authority"))
    pads = ["A", *(f"P{i}" for i in range(STALE_PADS))]
    do_all(
        authority,
        [
            ("op_register_party", {"party": key, "name": name, "role": CONTROLLER}),
            (
                "op_register_port",
                {
                    "name": name,
                    "controller": key,
                    "duration": 60 * MINUTE,
                    "pads": [{"name": pad, "group": pad} for pad in pads],
                },
            ),
        ],
    )
    authority.close()


def leave_stale_landings(alice, keeper):
    """Let STALE aircraft leave for the port `busy` without a clearance, and ask to land in
    windows of a second. Return the end of the last window."""
    first, flights = signer.now_ms() + 1000 * STALE_LEAD_S, []
    for row in range(STALE // STALE_PADS):
        start = first + row * STALE_MS
        slots = [{"pad": f"P{i}", "aircraft": f"JA{row}X{i}"} for i in range(STALE_PADS)]
        booked = do_all(
            alice,
            [
                (
                    "op_reserve",
                    {**slot, "port": port, "movement": movement, "start": at, "end": at + STALE_MS},
                )
                for port, movement, at in (
                    ("origin", DEPARTURE, start),
                    ("busy", ARRIVAL, start + STALE_MS),
                )
                for slot in slots
            ],
        )
        flights.append((slots, booked[STALE_PADS:]))

    # All pads are booked now, so no request gets a longer window.
    for slots, landings in flights:
        left = {"port": "origin", "time": signer.now_ms()}
        do_all(keeper, [("op_departed", {**slot, **left}) for slot in slots])
        seen = {"port": "busy", "movement": ARRIVAL}
        do_all(
            alice,
            [
                ("op_request_clearance", {**slot, **seen, "reservation": landing})
                for slot, landing in zip(slots, landings)
            ],
        )
    return start + 2 * STALE_MS


def test_all_that_are_due_are_read():
    """The landings of aircraft that never came lie before the next one."""
    with Cluster(nodes=1) as cluster:
        for name in "origin", "busy":
            register_port(cluster, name)
        alice, keeper = (signer.Signer(cluster, "alice"), signer.Signer(cluster, "origin"))

        end = leave_stale_landings(alice, keeper)
        until(lambda: signer.now_ms() > end, 60, "their windows are over")
        cluster.start(
            "busy",
            BIN / "perch-controller",
            "--config",
            cluster.wallet_conf("busy"),
            *split("--port busy --driver sim"),
            "--sim-world",
            cluster.base / "world",
            "--json",
        )
        lands(cluster, alice, "busy", "JA01")
        count = len(cluster.wallet("alice", "inquire busy")["reservations"])
        assert count >= STALE, f"only {count} landings have stayed"
        alice.close()
        keeper.close()
