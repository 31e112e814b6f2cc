#!/usr/bin/python3
"""tests/releases/record.py -- record a network that every later release must open.

    PERCH_BIN=build/release/bin tests/releases/record.py

The programs in PERCH_BIN run a small network, and answer questions about it.
The archive RELEASE.tar.xz gets all their files and these answers. An existing
archive is never replaced.
"""

import contextlib
import json
import os
import re
import shutil
import socket
import sys
import tarfile
import time
import types
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support"))
sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "support/extras"))

import airways
from cluster import BIN, Cluster, until, wait_finals
from controllers import fault
from copter import Copter
from kept_networks import MESSAGES, PASSPHRASE, RELEASES, ask, has_height, program
from lines import Lines

NODES = "the_leader_node", "the_blue_sky", "yellow_submarine", "green_planet"
LEAVES = "white_noise"
PORTS = "haneda", "kansai", "naha", "kobe"
KOBE = 346_300_000, 1_352_200_000  # pad A, in 1e-7 degrees


# ---- the ledger ----


def listed(cluster, port, field):
    """Return a field of a port's record, such as its stops."""
    return cluster.try_json("alice", f"inquire {port}")[1].get(field)


def restore_the_nodes(cluster):
    """Restore all nodes from a backup, and override the stops that this causes."""
    cluster.wallet("bob", "renew-calendar")
    cluster.wait_agreement()
    cluster.run_node(NODES[0], "backup", "first-backup")
    cluster.restore([*NODES, LEAVES], "first-backup")
    for port in PORTS[:3]:
        for stop in until(lambda port=port: listed(cluster, port, "stops"), 30, "the stops"):
            release = f"release-pad --port {port} --override --number {stop['number']} --pad"
            for pad in stop["pads"]:
                cluster.wallet(port, release, pad)


def move(cluster, reservation, state):
    cluster.wallet("pilot", f"request-clearance {reservation}")
    until(
        lambda: cluster.try_json("alice", f"status {reservation}")[1].get("code") == state,
        120,
        f"the reservation is {state}",
    )


def fly(cluster, name):
    """Fly, and keep the landing's clearance. Return the question about it."""
    path = cluster.dir / f"{name}.clearance"
    cluster.wallet_rows("alice", "fly --from kansai --to naha --clearance-out", path)
    start = cluster.try_json("alice", "verify", path)[1]["from"]
    moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(start // 1000 + 1))
    return ["verify", name + ".clearance", "--at", moment, "--json"]


def fill_accounts(cluster):
    """Add devices, display names and a replaced key. Return questions about them."""
    cluster.add_device("alice", "dispatcher", "book")
    cluster.add_device("alice", "pilot", "fly", until="+720h")
    cluster.add_device("haneda", "gate", "control")
    cluster.wallet("alice", "remove-device", cluster.add_device("alice", "lost", "manage"))

    profile = "--telephone", "+81-3-0000-0000", "--display-name"
    cluster.wallet("alice", "describe-party", *profile, "Island Parcels")
    cluster.wallet("naha", "describe-port --port naha", *profile, "那覇港")

    old, new = cluster.new_wallet("stolen"), cluster.new_wallet("carol")
    cluster.wallet("authority", f"register operator --party {old} --name carol")
    cluster.wallet("authority", f"replace-key --party {old} --by", new)
    alice = cluster.public_key("alice")
    return [
        *(
            ["devices", "--party", key, "--json"]
            for key in (alice, new, cluster.public_key("haneda"))
        ),
        ["inquire", "--party", alice, "--json"],
        ["inquire", "--json"],
    ]


def begin_day(cluster):
    """Let devices fly. One aircraft stays in the air, and one is parked before
    its next leg. No deadline is within an hour. Return questions about them."""

    def book(aircraft, words):
        words += f" --aircraft {aircraft} --max-price 9000JPY"
        booked = cluster.wallet("dispatcher", "pair", *words.split())
        return [receipt["reservation"] for receipt in booked["receipts"][-2:]]

    first = book(
        "JA01", "--port kansai --from +10s --to-port haneda --to-pad A --arrive +5m --for 2m"
    )
    second = book("JA01", "--port haneda --from +2h --to-port kansai --arrive +3h")
    far = book("JA02", "--port kansai --from +10s --to-port naha --arrive +4h")
    move(cluster, first[0], "released")
    move(cluster, far[0], "released")

    # The simulated crew must not carry the aircraft away.
    fault(cluster, "haneda", "A", "overstay", "1h")
    move(cluster, first[1], "occupied")
    cluster.script("stop", "haneda")
    cluster.wallet("gate", "parked", first[1])
    cluster.script("restart", "haneda")
    cluster.wallet("pilot", "abort", second[0])
    return [
        *(["status", reservation, "--json"] for reservation in (first[1], second[0], far[1])),
        ["history", "--aircraft", "JA01", "--csv"],
    ]


def write_default_genesis():
    """Write the genesis that new-network makes by default. Return a question whose
    answer depends on the network's id."""
    nodes = "".join(f"node node{i} 192.0.2.{i}\n" for i in range(1, 5))
    others = "evaluator chart 192.0.2.5\nport haneda pads=A driver=sim\noperator alice\n"
    keys = "".join(f"authority key{i}\n" for i in range(3))
    Path("default.txt").write_text("network default\n" + nodes + others + keys)
    program("wallet", "new-network", "default.txt")
    shutil.copy("default/alice/genesis.zpl", "default.zpl")
    return ["request-device", "--company", "alice", "--genesis", "default.zpl", "--json"]


def book_at_a_price(cluster):
    """Give haneda hours and a price. Book, change and cancel reservations there.
    Return questions about them."""
    cluster.wallet("haneda", "set-local-time --port haneda --zone Asia/Tokyo")
    cluster.wallet("haneda", "set-hours --port haneda --pad B --open 'Mo-Fr 09:00-sunset'")
    cluster.wallet(
        "haneda", "set-price --port haneda --name base --currency JPY --price '300 + 20 * length'"
    )

    reserve = "reserve --port haneda --pad A --max-price 1000JPY --from "
    reader = cluster.public_key("alice")
    kept = cluster.wallet("alice", reserve + "+2h --details 'a parcel' --reader", reader)
    cluster.wallet("bob", reserve + "+2h", code=1)
    cancelled = cluster.wallet("bob", reserve + "+3h")["receipts"][0]["reservation"]
    cluster.wallet("bob", "cancel", cancelled)
    reservation = kept["receipts"][0]["reservation"]
    cluster.wallet("alice", f"amend {reservation} --from +4h --max-price 1000JPY")

    month = time.strftime("%Y-%m", time.gmtime(time.time() + (9 + 4) * 3600))
    return [
        ["status", kept["id"], "--json"],
        ["details", reservation, "--json"],
        ["inquire", "haneda", "--json"],
        ["rules", "haneda", "--json"],
        ["history", reservation, "--json"],
        ["history", "--port", "naha", "--csv"],
        ["statement", "--month", month, "--csv"],
    ]


def change_the_nodes(cluster):
    """Remove a voter, and change to the engine bft, which also writes a snapshot."""
    key = cluster.public_key(LEAVES)
    cluster.wallet("authority", f"set-node --name {LEAVES} --role none --node-key", key)
    cluster.wallet("authority", "set-engine bft")

    def is_bft():
        cluster.wallet("bob", "renew-calendar")  # the change takes some blocks
        return cluster.chains(NODES[0])[0]["numbers"].get("engine") == 2

    until(is_bft, 60, "bft")


def restrict_pads(cluster):
    """Close two pads, one of them later. A person stops a third, and a button a fourth."""
    fault(cluster, "kansai", "A", "stop", "2s")
    until(lambda: listed(cluster, "kansai", "stops"), 20, "the button's stop")
    cluster.wallet("kansai", "close-pad --port kansai --pad C --from +5h --until +6h --reason ice")
    cluster.wallet("haneda", "close-pad --port haneda --pad B --until +8h --reason repairs")
    cluster.wallet("gate", "stop-pad --port haneda --pad A --reason 'a person is on the pad'")


# ---- the other programs ----


def switch_off_on_a_pad(cluster):
    """Add the port kobe, with the driver mavlink. An aircraft is switched off on
    its pad A, so only the controller's data shows that the pad is not empty."""
    key = cluster.new_wallet("kobe")
    cluster.wallet(
        "authority", "register port --name kobe --pads A,B --at 34.63,135.22 --party", key
    )
    for pad, at in ("A", "34.6300000,135.2200000"), ("B", "34.6305000,135.2200000"):
        cluster.wallet("kobe", f"set-pad --port kobe --pad {pad} --at {at} --elevation 0")

    port = cluster.free_ports(1, socket.SOCK_DGRAM)
    cluster.conf("kobe").write_text(
        cluster.conf("haneda").read_text().split("driver")[0].replace("haneda", "kobe")
        + f'driver = mavlink\nmavlink-listen = "127.0.0.1:{port}"\nmavlink-vehicles = "7:JA07"\n'
    )
    cluster.start("kobe", BIN / "perch-controller", "--json", "--config", cluster.conf("kobe"))
    with contextlib.closing(Copter(7, KOBE, [port])):
        until(lambda: list(Path("keys/kobe.pads").glob("claim*")), 30, "the stored claim")
    until(lambda: cluster.log_rows("kobe", event="final", op="report_doubt"), 60, "the doubt")


def book_through_the_airway(cluster):
    """Store what only the airway's database has. Return a token, and the
    service's answers."""
    port, token = re.search(r"curl \S*:(\d+)/.*'Authorization: (.*)'", cluster.printed).groups()
    alice = airways.Caller(types.SimpleNamespace(port=int(port)), Authorization=token)
    route = {"routeReservationId": airways.new_id()}
    window = {"effectiveStartTime": airways.at(600), "effectiveEndTime": airways.at(605)}

    alice.ok(
        "GET", "/price/info/resourcePriceList", resourceId="haneda.A", resourceType=20, **window
    )
    booked = alice.book(*({**end, **route} for end in airways.flight("kansai", "naha", 600)))
    [cancelled] = alice.book(airways.element("kansai", 700, **route))
    alice.cancel(cancelled)
    alice.ok("PUT", "/info", {"dronePortId": "naha", "address": "沖縄県那覇市", "portType": 2})
    claim = alice.ok(
        "POST",
        "/aircraft/reserve",
        {
            "groupReservationId": airways.new_id(),
            "aircraftId": airways.new_id(),
            "reservationTimeFrom": airways.at(800),
            "reservationTimeTo": airways.at(860),
        },
    )

    paths = [
        *("/reserve/detail/" + each for each in (*booked, cancelled)),
        "/info/detail/naha",
        "/aircraft/reserve/detail/" + claim["aircraftReservationId"],
    ]
    answers = [[airways.base_of("GET", path) + path, alice.ok("GET", path)] for path in paths]
    return {"port": int(port), "token": token, "answers": answers}


def start_notifier(cluster):
    """Its receiver always fails, so all messages stay in the queue."""
    words = cluster.wallet_words("haneda", "notify --port haneda --data data/notify")
    cluster.start("notify", *words, "--receiver", "false")
    until(lambda: "cannot deliver" in cluster.log("notify"), 30, "the first message")


def queued_messages(cluster):
    """Return the notifier's messages up to the stop. A copy of the queue delivers
    them while the nodes are down, so none of them is new."""
    shutil.copytree("data/notify", "notify-copy")
    words = cluster.wallet_words("haneda", "notify --port haneda --data notify-copy")
    with Lines(*words) as printed:
        until(lambda: any(row["event"] == "stopped" for _, row in printed.rows), 20, "the stop")
    messages = [row for _, row in printed.rows]
    return messages[: [each["event"] for each in messages].index("stopped") + 1]


def interrupt_a_landing(cluster):
    """Kill the controller of naha while an aircraft descends. That leaves a lock on
    the ledger, and an open order in the controller's data. Return the reservation."""
    cluster.set_conf("naha", "clearance = 290s")
    cluster.script("restart", "naha")
    orders = len(cluster.log_rows("naha", event="order"))

    reserve = "reserve --port naha --pad A --from +5s --for 15m --movement arrival --aircraft JA03"
    landing = cluster.wallet("dispatcher", reserve)["receipts"][0]["reservation"]
    move(cluster, landing, "cleared")
    cluster.wait_rows("naha", count=orders + 1, event="order")
    cluster.script("kill", "naha")
    return landing


def press_a_button_offline(cluster):
    """Only the journal of kansai's controller gets this stop."""
    journal = Path("keys/kansai.pads/journal")
    before = journal.read_bytes()
    fault(cluster, "kansai", "B", "stop", "2s")
    until(lambda: journal.read_bytes() != before, 20, "the stop is in the journal")


# ---- the archive ----


def live(cluster):
    """Give a network a history, and stop it. Return the content of answers.json."""
    restore_the_nodes(cluster)
    start_notifier(cluster)
    questions = [write_default_genesis(), *book_at_a_price(cluster), fly(cluster, "raft")]
    questions += [*fill_accounts(cluster), *begin_day(cluster)]
    change_the_nodes(cluster)
    questions.append(fly(cluster, "bft"))
    switch_off_on_a_pad(cluster)
    airway = book_through_the_airway(cluster)
    restrict_pads(cluster)
    landing = interrupt_a_landing(cluster)
    with cluster.traffic(200) as watched:  # at this rate, requests share signatures
        wait_finals(watched, 100)

    os.environ["PERCH_PASSPHRASE"] = PASSPHRASE
    program("wallet", "key", "new", "--out", "keys/sealed.key")
    questions.append(["key", "show", "keys/sealed.key", "--json"])
    questions.append(["status", landing, "--json"])

    cluster.script("stop", "haneda")
    cluster.stop("kobe")
    cluster.wait_agreement(names=NODES)
    height = cluster.chains(NODES[0])[0]["final_height"]
    until(lambda: has_height(height), 20, "the evaluator has all blocks")
    cluster.run_node(NODES[0], "backup", "backup")
    answers = [[words, ask(*words, restored=True)] for words in questions]
    assert cluster.chains(NODES[0])[0]["final_height"] == height, "a late block; try again"

    cluster.stop("notify")
    cluster.script("stop", "airway", *NODES)
    press_a_button_offline(cluster)
    cluster.script("down")
    return {
        "height": height,
        "restored": True,
        "answers": answers,
        "airway": airway,
        "landing": landing,
        "messages": queued_messages(cluster),
        "time": time.time(),
    }


def anonymous(entry):
    if Path(entry.name).stem == "LOG":  # LevelDB's messages name the folder
        return None
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = ""
    return entry


def write_archive(cluster, archive):
    programs = *NODES, "evaluator", "airway"
    settings = ["wallets/alice.conf", *(f"conf/{name}.conf" for name in (*programs, *PORTS))]
    for path in map(Path, settings):
        path.write_text(path.read_text().replace(str(cluster.dir), ".."))
    shutil.copy(MESSAGES, ".")

    files = """answers.json messages.json genesis.zpl genesis.zpl.members default.zpl
        raft.clearance bft.clearance keys world backup data/notify""".split()
    with tarfile.open(archive, "w:xz") as tar:
        for name in *files, *settings, *("data/" + name for name in programs):
            tar.add(name, filter=anonymous)


def main():
    archive = RELEASES / (program("node", "--version").split()[1] + ".tar.xz")
    if archive.exists():
        sys.exit(f"{archive} exists, and must never change")

    with Cluster(nodes=5, max_faulty=1, controllers="sim", airway=True) as cluster:
        os.chdir(cluster.dir)
        Path("answers.json").write_text(json.dumps(live(cluster)))
        write_archive(cluster, archive)
    print(archive)


if __name__ == "__main__":
    main()
