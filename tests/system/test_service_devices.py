"""tests/system/test_service_devices.py -- the controller, the evaluator, the observer
and perch-airway with the keys of devices."""

# test: ci needs=airway

import time

import pytest
import zmq

from airways import Caller, Service, at, element, new_id
from cluster import BIN, until
from controllers import CLEARED, OCCUPIED, fault, history, start_cluster, wait_ready, wait_state
from flight_logs import flight_log
from networks import change_genesis
from pyclient import Link, identity_of, pack
from signer import Signer, now_ms


@pytest.fixture(scope="module")
def cluster():
    with start_cluster(nodes=1) as running:
        wait_ready(running)
        yield running


def key_file(cluster, name):
    return cluster.dir / "keys" / f"{name}.key"


def sign(cluster, name, rule, **fields):
    signer = Signer(cluster, name)
    word, _, details = signer.do(rule, **fields)
    signer.close()
    assert word == "granted", (rule, word, details)


def change_device(cluster, company, name, role):
    key = bytes.fromhex(cluster.public_key(name))
    sign(cluster, company, "op_add_device", device=key, role=role, until=0, label=name, consent=b"")


def remove_device(cluster, company, name):
    sign(cluster, company, "op_remove_device", device=bytes.fromhex(cluster.public_key(name)))


def replace_key(cluster, party, by):
    old = cluster.public_key(party)
    cluster.wallet("authority", f"replace-key --party {old} --by", cluster.new_wallet(by))


def restart_with(cluster, port, name):
    """Restart a controller with a key. Return a function that finds its new log lines."""
    cluster.script("kill", port)
    before = len(cluster.log_rows(port))
    cluster.set_conf(port, f'key = "{key_file(cluster, name)}"')
    cluster.script("restart", port)
    return lambda **fields: [
        row for row in cluster.log_rows(port)[before:] if fields.items() <= row.items()
    ]


def test_a_flight_while_keys_change(cluster):
    """Each of three keys of kansai signs or takes over the landing's clearance."""
    clerk, pilot, second = (
        cluster.add_device("alice", name, role)
        for name, role in (("clerk", "book"), ("pilot", "fly"), ("second", "fly"))
    )
    for name in "tower1", "tower2":
        cluster.add_device("kansai", name, "wired")
    fault(cluster, "kansai", "A", "overstay", "10m")
    # No order can be saved, so the aircraft stays in the air with its clearance.
    obstacle = cluster.dir / "keys/kansai.pads/orders.new"
    cluster.set_conf("kansai", f'data = "{obstacle.parents[1]}"')
    cluster.set_conf("kansai", "clearance = 290s")
    rows = restart_with(cluster, "kansai", "kansai")
    until(lambda: rows(event="synced", synced=True), 30, "the controller")
    obstacle.mkdir()

    booker, flyer = Signer(cluster, "clerk"), Signer(cluster, "pilot")
    departure = booker.reserve("haneda", "A", 1, 60, "JA01", 1)
    arrival = booker.reserve("kansai", "A", 61, 600, "JA01", 2)
    cluster.wait_rows("haneda", event="pad", **{"is": "occupied", "aircraft": "JA01"})
    assert flyer.request(departure) == "granted"
    cluster.wait_rows("haneda", event="final", op="departed")
    assert flyer.request(arrival) == "granted"
    until(lambda: rows(event="not_ordered"), 60, "the port's own key clears")

    rows = restart_with(cluster, "kansai", "tower1")
    until(lambda: rows(event="not_ordered"), 30, "a device takes over")
    replace_key(cluster, "kansai", "kansai2")
    sign(cluster, "kansai2", "op_revoke", reservation=arrival)
    assert Signer(cluster, "second").request(arrival) == "granted"
    until(lambda: rows(event="final", op="clear", nonce=2), 30, "the device clears")
    assert not rows(event="key")

    cluster.script("kill", "kansai")
    obstacle.rmdir()
    remove_device(cluster, "kansai2", "tower1")
    rows = restart_with(cluster, "kansai", "tower2")
    wait_state(cluster, arrival, OCCUPIED, 90)
    assert history(cluster, arrival).count(CLEARED) == 2
    assert not rows(event="key")

    # The log keeps the label with which a device has signed.
    cluster.wallet("alice", "add-device", pilot, "--label", "sold")
    remove_device(cluster, "alice", "clerk")
    columns = "booked_by", "booked_by_label", "requested_by", "requested_by_label", "note"
    for key in clerk, second:
        lines = flight_log(cluster, "bob", "--wallet", key)
        assert [[line[name] for name in columns] for line in lines] == [
            [clerk, "clerk", pilot, "pilot", ""],
            [clerk, "clerk", second, "second", ""],
        ]
        assert {line["operator"] for line in lines} == {cluster.public_key("alice")}


def test_the_controller_names_a_wrong_device(cluster):
    health = cluster.dir / "health"
    cluster.set_conf("naha", f'health-file = "{health}"')
    cluster.add_device("naha", "office", "manage")
    rows = restart_with(cluster, "naha", "office")

    def says(words):
        until(lambda: [row for row in rows(event="key") if words in row["text"]], 60, words)

    says("has the role manage")
    until(lambda: time.time() - health.stat().st_mtime > 2, 30, "an old health file")

    end = now_ms() + 3600000
    key = bytes.fromhex(cluster.public_key("office"))
    sign(cluster, "naha", "op_add_device", device=key, role=6, until=end, label="", consent=b"")
    changed = time.time()
    says("again")
    until(lambda: health.stat().st_mtime > changed, 30, "a healthy controller")
    until(lambda: rows(event="warning", code="device_ends", until=end), 30, "a warning")

    remove_device(cluster, "naha", "office")
    says("was removed")


def check_hints(cluster, key, reservation, start):
    """Only its operator gets the name of an aircraft, and the price of an extension."""
    evaluator = cluster.json["evaluator"]
    link = Link(
        zmq.Context.instance(),
        identity_of(cluster, "bob"),
        evaluator["request"],
        bytes.fromhex(evaluator["key"]),
    )
    _, hints = link.ask("names_query", kind=5, typed="JA78", port="", reservation=b"", party=key)
    assert [hint["text"] for hint in hints["names"]] == ["JA77"], hints
    body = pack("op_extend", reservation=reservation, end=int(start + 1800) * 1000)
    _, quote = link.ask("quote_query", wallet=key, op={"kind": 27, "body": body})
    assert quote["code"] == 0, quote
    link.close()


def test_a_company_outlives_its_keys(cluster):
    """The evaluator answers for the company, and the observer names the device."""
    dave = cluster.new_wallet("dave")
    cluster.wallet("authority", f"register operator --name dave --party {dave}")
    device = cluster.add_device("dave", "desk", "manage")
    price = "--name", "base", "--currency", "JPY", "--price", "700"
    cluster.wallet("haneda", "set-price --port haneda", *price)
    start = time.time() + 7200

    def book(name, hours, *more):
        moment = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(start + 3600 * hours))
        words = "--port", "haneda", "--from", moment, "--max-price", "700"
        return cluster.wallet(name, "reserve", *words, *more)["receipts"][0]["reservation"]

    made = [book("desk", 0), book("dave", 1)]
    replace_key(cluster, "dave", "dave2")
    made.append(book("desk", 2))
    book("desk", 3, "--dry-run")
    sign(
        cluster,
        "desk",
        "op_register_aircraft",
        aircraft="JA77",
        party=bytes.fromhex(cluster.public_key("dave2")),
    )
    remove_device(cluster, "desk", "desk")

    for key in dave, device, cluster.public_key("dave2"):
        rows = cluster.wallet_rows("bob", "history --wallet", key)
        assert [row["reservation"]["reservation"] for row in rows] == made, rows
        check_hints(cluster, bytes.fromhex(key), bytes.fromhex(made[0]), start)
    month = time.strftime("%Y-%m", time.gmtime(start))
    line = cluster.wallet_rows("bob", "statement --month", month, "--wallet", device)[0]
    assert [line["operator"], line["signer"]] == [dave, device], line
    proof = cluster.wallet("bob", "status", line["transaction"], "--wallet", line["signer"])
    assert proof["height"] == line["height"], proof

    words = "--config", cluster.conf("observer"), "--from", "1"
    cluster.start("txs", BIN / "perch-observer", "--json", *words)
    cluster.start("notes", BIN / "perch-observer", *words)
    last = cluster.wait_rows("txs", count=4, event="tx", wallet=device)[-1]
    assert [last["operator"], last["device"]] == ["dave", "desk"], last
    assert last["ops"][0]["kind"] == "remove_device", last
    assert {row["device"] for row in cluster.log_rows("txs", event="tx", wallet=dave)} == {None}
    until(lambda: "dave (desk) removed a device" in cluster.log("notes"), 30, "the observer")
    for name in "txs", "notes":
        cluster.stop(name)


def test_the_port_service(cluster):
    key = cluster.new_wallet("erin")
    cluster.wallet("authority", f"register operator --name erin --party {key}")
    cluster.add_device("erin", "gateway", "book")
    cluster.add_device("erin", "twin", "book")
    cluster.add_device("naha", "gate", "control")
    service = Service(
        cluster,
        "airway",
        *("--company", f"erin={key_file(cluster, 'gateway')}"),
        *("--company", f"twin={key_file(cluster, 'twin')}"),
        *("--controller", key_file(cluster, "gate")),
    )
    erin, owner, group = Caller(service, "erin"), Caller(service, "alice"), new_id()

    def post(minute):
        return "POST", "/reserve", {"data": [element("naha", minute)]}

    first, second = erin.book(element("naha", 0, group=group), element("naha", 10, group=group))
    replace_key(cluster, "erin", "erin2")
    assert erin.listed(dronePortId="naha") == [first, second]
    erin.cancel(first)
    erin.ok("DELETE", "/reserve/" + group)
    assert [line["state"] for line in flight_log(cluster, "erin2")] == 2 * ["cancelled"]
    assert "same party as erin" in Caller(service, "twin").refused(403, *post(20))

    change_device(cluster, "erin2", "gateway", role=3)
    assert "needs the role book" in erin.refused(403, *post(20))
    remove_device(cluster, "erin2", "gateway")
    assert "was removed" in erin.refused(403, *post(20))

    closure = {"activeStatus": 4, "inactiveTimeFrom": at(290), "inactiveTimeTo": at(310)}
    owner.ok("PUT", "/info", {"dronePortId": "naha", **closure})
    assert "need manage" in owner.refused(403, "DELETE", "/info/naha")
    change_device(cluster, "naha", "gate", role=1)
    owner.ok("DELETE", "/info/naha")
    service.stop()


def test_a_closed_network_dismisses_a_controller():
    with start_cluster(nodes=1) as cluster:
        change_genesis(cluster, "observers = anyone", "observers = enrolled")
        for name in "evaluator", "naha":
            cluster.script("restart", name)
        cluster.add_device("naha", "tower", "wired")
        rows = restart_with(cluster, "naha", "tower")
        until(lambda: rows(event="synced", synced=True), 30, "the controller")
        remove_device(cluster, "naha", "tower")
        assert "removed" in until(lambda: rows(event="key"), 30, "the cause")[0]["text"]
