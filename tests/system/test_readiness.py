"""tests/system/test_readiness.py -- the nodes keep a port's heartbeats, and the
packages, the wallet and perch-web show the same readiness.

The test is the ports' controller.
"""

# test: ci needs=web

import json

import pytest

import packages
import perch
from cluster import BIN, Cluster, run, until
from heartbeats import beating, client_of
from metrics_client import Web
from signer import Signer, now_ms


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=3) as running:
        yield running


@pytest.fixture(scope="module")
def web(cluster):
    web = Web(cluster)
    until(web.is_well, 30, "perch-web is healthy")
    return web


def book(cluster, aircraft, origin, goal, arrive=600):
    alice = Signer(cluster, "alice")
    first = alice.reserve(*origin.split("/"), 2, 280, aircraft, 1)
    second = alice.reserve(*goal.split("/"), arrive, arrive + 300, aircraft, 2)
    assert alice.do("op_join", first=first, second=second)[0] == "granted"
    alice.close()
    return first.hex(), second.hex()


def says(cluster, *words):
    code, out, err = run(BIN / "perch-wallet", *words, "--config", cluster.wallet_conf("alice"))
    assert code == 0, out + err
    return out + err


def get(web, path):
    return json.loads(web.get("/api/v1/" + path)[1])


def test_all_show_the_same(cluster, web):
    take_off, _ = book(cluster, "JA01", "haneda/A", "kansai/A")
    unready = 'perch_port_unready{port="kansai",cause="clock"}'
    assert "does not report whether it is ready" in says(cluster, "request-clearance", take_off)
    until(lambda: "does not report whether" in says(cluster, "status", take_off), 20, "the reason")
    with client_of(cluster, "alice") as alice:
        assert alice.flight_readiness(take_off) == perch.Readiness("unknown", True, False, False)
    held = {"port": "kansai", "readiness": "unknown", "must_wait": True, "emergency": None}
    until(lambda: get(web, f"flights/{take_off}").get("destination") == held, 20, "no controller")

    with client_of(cluster, "alice") as alice, beating(cluster, "kansai", "clock") as send:
        assert alice.flight_readiness(take_off) == perch.Readiness("clock", True, False, False)
        assert "clock is wrong" in says(cluster, "request-clearance", take_off)
        until(lambda: "clock is wrong" in says(cluster, "status", take_off), 20, "the reason")
        with packages.javascript() as project:
            script = project.command("tests/support/javascript/readiness.mjs")
            packages.succeed(*script, cluster.dir, take_off)

        held = {"port": "kansai", "readiness": "clock", "must_wait": True, "emergency": None}
        until(lambda: get(web, f"flights/{take_off}").get("destination") == held, 20, "the page")
        assert get(web, "controllers/kansai")["state"] == "silent"
        assert get(web, "ports?prefix=kansai")["ports"][0]["readiness"] == "clock"
        assert unready in web.samples()

        assert send("ready").granted
        with beating(cluster, "kansai", "disk") as second, beating(cluster, "kansai", standby=True):
            lease = second()
            assert lease.taken and not lease.granted
            assert alice.port_readiness("kansai") == perch.Readiness("ready", False, True, True)
            ready = {"state": "alive", "readiness": "ready", "standby": True, "second": True}
            until(lambda: get(web, "controllers/kansai") == ready, 20, "three controllers")
            assert {key for key in web.samples() if "kansai" in key} == {
                'perch_port_standby{port="kansai"}',
                'perch_port_second_controller{port="kansai"}',
            }
        assert "destination" not in says(cluster, "request-clearance", take_off)

    with beating(cluster, "kansai", only="JA09"):
        assert "set it up for this aircraft" in says(cluster, "request-clearance", take_off)
        held["readiness"] = "unlisted"
        until(lambda: get(web, f"flights/{take_off}")["destination"] == held, 20, "the cause")
    with beating(cluster, "kansai", only="JA01"):
        until(lambda: not get(web, f"flights/{take_off}")["destination"]["must_wait"], 20, "listed")


def test_a_wait_lasts_until_the_aircraft_is_down(cluster, web):
    take_off, landing = book(cluster, "JA02", "haneda/B", "kansai/B", 290)
    haneda = Signer(cluster, "haneda")

    def do(rule, **fields):
        return haneda.do(rule, reservation=bytes.fromhex(take_off), **fields)[0] == "granted"

    def clear():
        times = {"until": now_ms() + 60000, "measured": now_ms()}
        return do("op_clear", nonce=1, movement=1, pad_state=2, on_pad="JA02", **times)

    def wait():
        return web.samples().get('perch_landing_wait_seconds{port="kansai"}', 0)

    def wait_after(who, *words):
        height = cluster.wallet(who, *words)["height"]
        until(lambda: web.samples()["perch_state_height{}"] >= height, 20, "the block")
        return wait()

    assert Signer(cluster, "alice").request(bytes.fromhex(take_off)) == "granted"
    until(clear, 20, "the take-off is cleared")
    assert haneda.report("op_departed", "haneda", "B", "JA02")[0] == "granted"
    assert wait_after("haneda", "vacated --port haneda --pad B") == 0, "it is on its way"

    cluster.wallet("alice", "request-clearance", landing)
    until(lambda: wait() > 1, 20, "the aircraft waits")
    for step in (
        ("alice", "go-around", landing),
        ("kansai", "close-pad --port kansai --pad B --reason crate"),
        ("alice", "emergency", landing),
    ):
        assert wait() < wait_after(*step), step
    assert wait_after("alice", "end-flight", landing) == 0


def test_a_ready_alternate_stands_in(cluster):
    signer = Signer(cluster, "alice")
    take_off = signer.reserve("haneda", "A", 900, 1000, "JA03", 1).hex()
    times = {"start": now_ms() + 1500000, "end": now_ms() + 1600000}
    places = {"port": "kansai", "pad": "C", "alternate_port": "haneda", "alternate_pad": "B"}
    assert signer.do("op_reserve", aircraft="JA03", movement=2, **times, **places)[0] == "granted"

    with (
        client_of(cluster, "alice") as alice,
        beating(cluster, "kansai", "disk"),
        beating(cluster, "haneda", "disk") as send,
    ):

        def is_grounded():
            return alice.flight_readiness(take_off).must_wait

        until(is_grounded, 30, "neither port is ready")
        assert send("ready").granted and not is_grounded()
        cluster.wallet(
            "haneda", "close-pad --port haneda --pad B --reason crate --from +20m --until +1h"
        )
        until(is_grounded, 5, "a closed pad is no alternate")


def test_a_dead_port_is_silent(cluster):
    def state():
        with client_of(cluster, "alice") as alice:
            return alice.port_readiness("naha").state

    cluster.add_device("naha", "office", "manage")
    for name in "alice", "kansai", "office":
        with client_of(cluster, name) as stranger:
            assert not stranger.heartbeat("naha").granted, name
    assert state() == "unknown"

    with beating(cluster, "naha"):
        pass
    until(lambda: state() == "silent", 30, "the port is silent")

    with beating(cluster, "naha"):
        assert state() == "ready"
    cluster.script("kill", cluster.json["nodes"][0]["name"])
    with beating(cluster, "naha") as send:
        assert send().granted, "two of three nodes are a quorum"
    cluster.script("restart", "all")
    assert state() == "silent"
