"""tests/system/test_stops.py -- the wallet's stops, and its requests and go-arounds, which
say what their sender has seen. The test signs for the ports, so nothing moves by itself.
"""

# test: ci guards=services/wallet

import pytest

from cluster import BIN, Cluster, run, until
from signer import Signer, now_ms

PAD = "--port kansai --pad A"
ALONE = "--evaluator="
EITHER, TAKE_OFF, LANDING = range(3)


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        for name, role in ("ann", "manage"), ("ben", "manage"), ("gate", "control"):
            running.add_device("kansai", name, role)
        yield running


def text_of(cluster, who, words):
    return run(BIN / "perch-wallet", *words.split(), "--config", cluster.wallet_conf(who))[1]


def stop(cluster, who, words):
    return cluster.wallet(who, "stop-pad " + words)["receipts"][0]["number"]


def owners(answer):
    return [(one["by"], one["reason"]) for one in answer["stops"]]


def book(cluster, place, start, aircraft, movement):
    alice = Signer(cluster, "alice")
    return alice.reserve(*place.split("/"), start, start + 200, aircraft, movement).hex()


def cleared_landing(cluster, pad, aircraft):
    landing = book(cluster, "kansai/" + pad, 1, aircraft, LANDING)
    cluster.wallet("alice", "request-clearance", landing)
    until(lambda: clear(cluster, landing, 1) == "granted", 10, "the window begins")
    return landing


def clear(cluster, landing, nonce):
    seen = {"pad_state": 1, "measured": now_ms(), "until": now_ms() + 60000, "movement": LANDING}
    gate = Signer(cluster, "gate")
    return gate.do("op_clear", reservation=bytes.fromhex(landing), nonce=nonce, **seen)[0]


def test_a_release_ends_only_the_signers_stop(cluster):
    stop(cluster, "ann", PAD + " --reason sweeps")
    bens = stop(cluster, "ben", "--port kansai --all-pads --reason lights")
    assert f"stop {bens}: kansai/A,B,C is stopped by ben since" in text_of(
        cluster, "bob", "inquire"
    )

    assert owners(cluster.wallet("ann", "release-pad " + PAD)) == [("ben", "lights")]
    for more in "", " --override", f" --number {bens}":
        refused = cluster.wallet("ann", "release-pad " + PAD + more, code=1)
        assert refused["code"] == "other_stop" and owners(refused) == [("ben", "lights")], refused

    override = f"release-pad {PAD} --override --number {bens}"
    assert cluster.wallet("gate", override, code=1)["code"] == "device_role"
    done = cluster.wallet("ann", override)
    assert done["stops"] == []
    with cluster.lines("bob", "watch --height", done["height"]) as watched:
        until(lambda: watched.rows, 10, "the block")
    assert watched.rows[0][1]["override"] and watched.rows[0][1]["number"] == bens, watched.rows

    assert cluster.wallet("bob", "inquire kansai --prove")["stops"][0]["pads"] == ["B", "C"]
    cluster.wallet("ben", "release-pad --port kansai --all-pads")
    assert cluster.wallet("ben", "release-pad " + PAD, code=1)["code"] == "unknown_stop"


def test_a_stop_needs_no_evaluator(cluster):
    first, second = (stop(cluster, "ann", f"{PAD} {ALONE} --reason {30 * '人'}") for _ in range(2))
    assert owners(cluster.wallet("bob", "inquire kansai")) == [("ann", 21 * "人")]

    release = "ann", f"release-pad {PAD} {ALONE}"
    assert "--number" in cluster.wallet(*release, code=3)["text"]
    assert cluster.wallet(*release, "--number", first, code=1)["code"] == "unknown_stop"
    cluster.wallet(*release, "--number", second)


@pytest.mark.parametrize("command, pad", [("revoke", "A"), ("go-around", "B")])
def test_the_staff_stop_the_pad(cluster, command, pad):
    landing = cleared_landing(cluster, pad, "JA1" + pad)
    release = f"release-pad --port kansai --pad {pad}"
    assert release in text_of(cluster, "ann", f"{command} {landing}")

    cluster.wallet("alice", "request-clearance", landing)
    assert clear(cluster, landing, 2) == "pad_stopped"
    request = cluster.wallet("alice", "status", landing)["request"]
    assert request["code"] == "pad_stopped" and "stopped by ann" in request["text"], request

    cluster.wallet("ann", release)
    assert clear(cluster, landing, 2) == "granted"
    assert "close-pad" in text_of(cluster, "authority", f"revoke {landing}")
    assert cluster.wallet("bob", "inquire kansai")["stops"] == []


def test_a_go_around_ends_no_emergency_that_it_has_not_seen(cluster):
    landing = cleared_landing(cluster, "C", "JA2")
    seen = cluster.wallet("alice", "go-around", landing, ALONE)["receipts"][0]["version"]
    cluster.wallet("alice", "emergency", landing)

    refused = cluster.wallet("alice", "go-around", landing, ALONE, "--seen-version", seen, code=1)
    version = refused["receipts"][0]["version"]
    assert refused["code"] == "version" and "--seen-version" in refused["text"], refused
    refused = cluster.wallet("alice", "end-flight", landing, "--seen-version", seen, code=1)
    assert refused["code"] == "version" and "--seen-version" in refused["text"], refused
    cluster.wallet("alice", "go-around", landing, ALONE, "--seen-version", version)

    # An aircraft that is early reads the stop, too.
    stop(cluster, "ann", "--port kansai --pad C")
    cluster.wallet("alice", f"go-around {landing} --port kansai --pad C --from +20m --for 2m")
    cluster.wallet("alice", "request-clearance", landing)
    assert cluster.wallet("alice", "status", landing)["request"]["code"] == "pad_stopped"
    cluster.wallet("ann", "release-pad --port kansai --pad C")
    cluster.wallet("alice", "end-flight", landing, ALONE)


@pytest.mark.parametrize("hour, options", [(1, ()), (4, (ALONE,))])
def test_a_request_finds_its_movement(cluster, hour, options):
    def request(slot, *more):
        return cluster.try_wallet("alice", "request-clearance", slot, *options, *more)[0]

    either, take_off, landing = (
        book(cluster, "naha/A", 3600 * (hour + movement), f"JA3{hour}{movement}", movement)
        for movement in (EITHER, TAKE_OFF, LANDING)
    )
    assert request(either) == 2
    assert cluster.wallet("alice", "status", either)["request"]["state"] == "none"

    assert request(either, "--movement=arrival") == 0
    for slot in either, take_off, landing:
        assert request(slot) == 0
        assert cluster.wallet("alice", "status", slot)["request"]["state"] == "open"


def test_a_request_states_what_was_seen(cluster):
    take_off = book(cluster, "haneda/A", 100, "JA4", TAKE_OFF)
    request = "alice", f"request-clearance {take_off}"
    version = cluster.wallet(*request)["receipts"][0]["version"]

    cluster.wallet("alice", "abort", take_off)
    assert cluster.wallet(*request, "--seen-version", version, code=1)["code"] == "version"
    moved = cluster.wallet(*request, "--seen-at=haneda/B", code=1)
    assert (moved["code"], moved["receipts"][0]["pad"]) == ("moved", "A"), moved

    cluster.wallet(*request)
    stop(cluster, "haneda", "--port haneda --pad A")
    assert cluster.wallet("alice", "status", take_off)["request"]["code"] == "stopped"
    assert cluster.wallet(*request, code=1)["code"] == "pad_stopped"


def test_the_largest_port_fits_into_each_answer(cluster):
    port, pads = 32 * "p", [31 * "x" + letter for letter in "ABCDEFGHIJKLMNOP"]
    key = cluster.new_wallet(port)
    cluster.wallet("authority", f"register port --name {port} --party {key} --pads", ",".join(pads))
    everywhere = {"port": port, "reason": 64 * "r"}
    for number in range(8):
        cluster.add_device(port, f"worker{number}", "manage")
        assert Signer(cluster, f"worker{number}").do("op_stop_pad", **everywhere)[0] == "granted"

    alice, first, count = Signer(cluster, "alice"), now_ms() + 86400000, 256
    slots = [{"start": at, "end": at + 1000} for at in range(first, first + count * 10**6, 10**6)]
    for at in range(0, count, 64):
        named = {"port": port, "pad": pads[0], "aircraft": 20 * "A", "commitment": bytes(32)}
        ops = [("op_reserve", {**named, **slot}) for slot in slots[at : at + 64]]
        alice.link.ask("submit", chain=0, wait=2, tx=alice.identity.tx(ops)[2])
    for side in port, "authority":
        for start in 0, *3 * [now_ms() + 3600000]:
            times = {"from": start, "until": now_ms() + 7200000}
            assert Signer(cluster, side).do("op_close_pad", **everywhere, **times)[0] == "granted"

    for words in "", " --prove", " --prove --from +1h --for 200h":
        assert len(cluster.wallet("bob", f"inquire {port}{words}")["reservations"]) == count
    (listed,) = (one for one in cluster.wallet("bob", "inquire")["ports"] if one["name"] == port)
    assert (len(listed["stops"]), len(listed["closures"])) == (8, 8)
