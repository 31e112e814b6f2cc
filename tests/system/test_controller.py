"""tests/system/test_controller.py -- real controllers with simulated pads.

The tests are a whole flight; a controller that is killed after a clearance; a
passer-by and a lost disk; a cluster without a majority; a port whose timetable changes
all the time; stops by people and by a button; and a port with rules of its own. The
simulator's closed loop covers the controller's decisions (tests/sim/apron).
"""

# test: ci seconds=300

import itertools
import json
import shutil
import time
from shlex import split

import pytest

import signer
from busy_port import Changes
from cluster import BIN, ROOT, run, until
from controllers import (
    CLEARED,
    OCCUPIED,
    fault,
    history,
    request_now,
    start_cluster,
    wait_ready,
    wait_state,
)

# ---- a whole flight ----


def use_program(cluster, port):
    """Connect the port's pads with the example program, as
    run/docs/integrating/pads.md shows."""
    shutil.copy(ROOT / "services/controller/drivers/program/pads.py", cluster.dir)
    cluster.set_conf(port, "driver = program")
    cluster.set_conf(port, f'program = "env -C {cluster.dir} {cluster.dir}/pads.py"')
    cluster.script("restart", port)
    cluster.wait_rows(port, event="synced", synced=True, count=2)


@pytest.mark.extras
def test_whole_flight():
    """An aircraft leaves a port whose pads a program controls, and lands at a
    simulated one. Meanwhile another one makes a round trip from one pad."""
    with start_cluster() as cluster:
        wait_ready(cluster)
        cluster.start(
            "round",
            BIN / "perch-wallet",
            *split("fly --json --from naha --to naha"),
            "--config",
            cluster.wallet_conf("bob"),
        )
        use_program(cluster, "haneda")
        out = cluster.dir / "landing.clearance"
        code, text, err = run(
            BIN / "perch-wallet",
            "fly",
            "--config",
            cluster.wallet_conf("alice"),
            *split("--json --from haneda --to kansai"),
            "--clearance-out",
            out,
            seconds=180,
        )
        assert code == 0, (text, err)
        steps = [json.loads(row) for row in text.splitlines()]
        last, aircraft = steps[-1], steps[-1]["aircraft"]
        assert last["result"] == "granted" and last["code"] == "arrived", last
        path = [(s["leg"], s["step"]) for s in steps if "leg" in s]
        assert path == [
            ("departure", "confirmed"),
            ("arrival", "confirmed"),
            ("departure", "requested"),
            ("departure", "cleared"),
            ("departure", "released"),
            ("arrival", "requested"),
            ("arrival", "cleared"),
            ("arrival", "occupied"),
            ("arrival", "released"),
        ]
        # Each order came after its clearance was final.
        for port, order in (("haneda", "depart"), ("kansai", "land")):
            final = cluster.log_rows(port, event="final", op="clear")[0]
            ordered = cluster.log_rows(port, event="order", order=order)[0]
            assert cluster.log_rows(port).index(final) < cluster.log_rows(port).index(ordered), (
                cluster.log_rows(port)
            )
            assert final["aircraft"] == aircraft, final
            assert "weather" not in final, "no rule needs the weather"
        # The clearance file can be verified without a network.
        code, text, err = run(
            BIN / "perch-wallet",
            "verify",
            out,
            "--genesis",
            cluster.json["genesis"],
            *split(f"--aircraft {aircraft} --json"),
        )
        assert code == 0, (text, err)

        cluster.wait_rows("round", 60, result="granted", code="arrived")
        facts = [row["op"] for row in cluster.log_rows("naha", event="final")]
        assert facts[:4] == ["clear", "departed", "clear", "landed"], facts
        cluster.wait_agreement()


# ---- a controller that is killed ----


def test_killed_between_clear_and_landed():
    with start_cluster(1) as cluster:
        wait_ready(cluster, "kansai")
        alice = signer.Signer(cluster, "alice")
        fault(cluster, "kansai", "A", "overstay", "10m")
        arrival = alice.reserve("kansai", "A", 1, 215, "JA01", 2)
        check_go_around_limits(cluster, arrival)
        # Kill the controller as soon as the ledger has the clearance. After its
        # restart, it must find out whether the aircraft was ordered to land.
        until(lambda: alice.request(arrival) == "granted", 10, "a request")
        wait_state(cluster, arrival, CLEARED, 60)
        cluster.script("kill", "kansai")
        cluster.script("restart", "kansai")
        wait_state(cluster, arrival, OCCUPIED, 30)
        transitions = history(cluster, arrival)
        assert transitions.count(CLEARED) == 1 and transitions.count(OCCUPIED) == 1, transitions
        # Kill the controller again while the aircraft is on the pad. It must
        # not report the landing twice.
        cluster.script("kill", "kansai")
        cluster.script("restart", "kansai")
        cluster.wait_rows("kansai", event="synced", synced=True, count=3)
        fault(cluster, "kansai", "A", "overstay", "0")
        alice.close()
        cluster.wait_agreement()
        pad = port_pad(cluster, "kansai", "A")
        assert pad["is"] == "occupied", pad
        # The controller may have been killed before it could print this.
        assert len(cluster.log_rows("kansai", event="final", op="landed")) <= 1, cluster.log_rows(
            "kansai"
        )
        assert history(cluster, arrival) == transitions
        assert not [
            row for row in cluster.log_rows("kansai", event="refused") if row["code"] != "pad_stale"
        ], cluster.log_rows("kansai")


def check_go_around_limits(cluster, arrival):
    for option, value, why in ("--for", "26m", "at most 15m"), ("--from", "+26m", "within 30m"):
        code, _, err = cluster.try_wallet(
            "alice", "go-around", arrival.hex(), *split("--port naha --pad A"), option, value
        )
        assert code == 2 and why in " ".join(err.split()), err


def port_pad(cluster, port, pad):
    return cluster.log_rows(port, event="pad", pad=pad)[-1]


# ---- a passer-by, and a lost disk ----

# The pads are occupied while a file with their name exists. No aircraft is identified.
PLAIN_SENSOR = """cd "$(dirname "$0")"
while read -r command pad rest; do
    if [ "$command" != measure ]; then continue; fi
    if [ -e "$pad" ]; then echo "$pad occupied"; else echo "$pad empty"; fi
done
"""


def test_a_lock_outlasts_a_passer_by_and_a_disk():
    with start_cluster(1) as cluster:
        (cluster.base / "sensor.sh").write_text(PLAIN_SENSOR)
        cluster.set_conf("kansai", "driver = program")
        cluster.set_conf("kansai", f'program = "sh {cluster.base}/sensor.sh"')
        cluster.set_conf("kansai", "clearance = 290s")
        cluster.script("restart", "kansai")
        alice, bob = (signer.Signer(cluster, name) for name in ("alice", "bob"))

        def orders(aircraft):
            return len(cluster.log_rows("kansai", event="order", order="land", aircraft=aircraft))

        landing = alice.reserve("kansai", "A", 1, 600, "JA01", 2)
        request_now(cluster, alice, landing)
        until(lambda: orders("JA01"), 30, "the order to land")

        # Somebody crosses the pad. The pilot is still in the air, and says so.
        (cluster.base / "A").touch()
        cluster.wait_rows("kansai", event="final", op="landed")
        (cluster.base / "A").unlink()
        cluster.wait_rows("kansai", event="final", op="vacated")
        assert alice.pad("kansai", "A")["lock"][0]["withdrawn"]
        before = orders("JA01")
        request_now(cluster, alice, landing)
        until(lambda: orders("JA01") > before, 30, "a new order to land")

        # The flight is ended, but its aircraft may still come. Only the lock says that.
        cluster.script("kill", "kansai")
        (cluster.base / "disk").mkdir()
        cluster.set_conf("kansai", f'data = "{cluster.base}/disk"')
        assert alice.end_flight(landing) == "granted"
        request_now(cluster, bob, bob.reserve("kansai", "A", 1, 600, "JA02", 2))
        cluster.script("restart", "kansai")
        cluster.wait_rows("kansai", 60, event="warning", code="moving")
        assert not orders("JA02") and not cluster.log_rows("kansai", op="unused")
        assert alice.pad("kansai", "A")["reports"] == 1


# ---- cut off ----


def test_cut_off():
    """A controller reports that no majority of the nodes is up. When there is
    one again, it reports the events of that time, each once."""
    with start_cluster() as cluster:
        wait_ready(cluster)
        health = cluster.dir / "health"
        cluster.set_conf("kansai", f'health-file = "{health}"')
        cluster.script("restart", "kansai")
        until(lambda: health.exists() and health.stat().st_mtime, 30, "a healthy controller")

        # A controller works without its health file.
        cluster.set_conf("naha", 'health-file = "/proc/health"')
        cluster.script("restart", "naha")
        until(lambda: "cannot write /proc/health" in cluster.log("naha"), 30, "a warning")
        cluster.wait_rows("naha", event="synced", synced=True, count=2)

        for name in ("the_blue_sky", "white_noise"):
            cluster.script("kill", name)
        cluster.wait_rows("naha", event="synced", synced=False)
        until(lambda: time.time() - health.stat().st_mtime > 4, 30, "an old health file")
        fault(cluster, "naha", "A", "intruder", "10m")
        cluster.wait_rows("naha", event="pad", pad="A", **{"is": "occupied"})
        for name in ("the_blue_sky", "white_noise"):
            cluster.script("restart", name)
        cluster.wait_rows("naha", event="synced", synced=True, count=3)
        cluster.wait_rows("naha", 60, event="final", op="landed")
        alice = signer.Signer(cluster, "alice")
        landing = alice.reserve("naha", "A", 1, 200, "JA05", 2)
        alice.request(landing)
        cluster.wait_rows("naha", event="warning", code="blocked")
        alice.close()
        cluster.wait_agreement()
        assert len(cluster.log_rows("naha", event="final", op="landed")) == 1, cluster.log_rows(
            "naha"
        )


def clear_landing(cluster, alice, landing, nonces):
    """Ask until the aircraft is cleared. If it breaks off its approach, the
    controller revokes a clearance, and the pilot asks again."""

    def finals(**fields):
        return len(cluster.log_rows("haneda", event="final", **fields))

    while True:
        before = finals(op="revoke")
        until(lambda: alice.request(landing) == "granted", 10, "a request")
        nonce = next(nonces)
        until(
            lambda: finals(op="clear", nonce=nonce) or finals(op="revoke") > before,
            5,
            "a clearance",
        )
        if finals(op="clear", nonce=nonce):
            return


def test_busy_port():
    """The port's timetable is long, and changes faster than it can be read."""
    with start_cluster() as cluster:
        wait_ready(cluster, "haneda")
        # The aircraft must not land before `revoke`. Only a new world takes `sim-late`.
        for line in f'sim-world = "{cluster.dir}/late"', "sim-late = JA", "clearance = 2m":
            cluster.set_conf("haneda", line)
        cluster.script("restart", "haneda")
        cluster.wait_rows("haneda", event="synced", synced=True, count=2)
        alice, haneda = (signer.Signer(cluster, who) for who in ("alice", "haneda"))
        landing = alice.reserve("haneda", "A", 2, 3600, "JA01", 2)
        nonces = itertools.count(1)
        with Changes(cluster, "haneda", "B", reservations=600, rate=200):
            for _ in range(20):
                clear_landing(cluster, alice, landing, nonces)
                haneda.do("op_revoke", reservation=landing)
        warnings = cluster.log_rows("haneda", event="warning", code="old_answer")
        assert not warnings
        alice.close()
        haneda.close()


# ---- stops ----


def stop_pad(worker):
    """Return the number of the worker's stop of kansai/A."""
    word, _, details = worker.do("op_stop_pad", port="kansai", pad="A", reason="at work")
    assert word == "granted"
    return details["stop"]["number"]


def release(worker, number, override=0):
    return worker.do("op_release_stop", port="kansai", pad="A", number=number, override=override)[0]


def test_stops():
    """Two workers stop a pad. Later its button is pressed while no node runs, and the
    controller is killed before it can tell the ledger."""
    with start_cluster(1) as cluster:
        node = cluster.json["nodes"][0]["name"]
        # The aircraft must not land before the press. Only a new world takes `sim-late`.
        for line in f'sim-world = "{cluster.dir}/late"', "sim-late = JA", "clearance = 290s":
            cluster.set_conf("kansai", line)
        cluster.script("restart", "kansai")
        for name in "ann", "ben":
            cluster.add_device("kansai", name, "manage")
        alice, ann, ben = (signer.Signer(cluster, name) for name in ("alice", "ann", "ben"))

        def orders():
            """The controller repeats an order each second, and each time counts."""
            return len(cluster.log_rows("kansai", event="order", order="land"))

        landing = alice.reserve("kansai", "A", 1, 3600, "JA01", 2)
        anns, bens = stop_pad(ann), stop_pad(ben)
        assert release(ann, anns) == "granted" and release(ann, bens) == "other_stop"
        request_now(cluster, alice, landing)
        cluster.wait_rows("kansai", event="warning", code="stopped")
        assert orders() == 0
        assert release(ben, bens) == "granted"
        until(orders, 30, "the order to land")

        cluster.script("kill", node)
        aborts = len(cluster.log_rows("kansai", event="order", order="abort"))
        fault(cluster, "kansai", "A", "stop", "0", world="late")
        cluster.wait_rows("kansai", count=aborts + 1, event="order", order="abort")
        before_press = orders()
        # The next line about the pad shows that the press is saved, and over.
        until(lambda: not port_pad(cluster, "kansai", "A")["stop_pressed"], 10, "the press ends")
        cluster.script("kill", "kansai")
        for name in node, "kansai":
            cluster.script("restart", name)
        cluster.wait_rows("kansai", 60, event="final", op="stop_pad")

        alice, ann = (signer.Signer(cluster, name) for name in ("alice", "ann"))
        warnings = len(cluster.log_rows("kansai", event="warning", code="stopped"))
        request_now(cluster, alice, landing)
        cluster.wait_rows("kansai", count=warnings + 1, event="warning", code="stopped")
        assert orders() == before_press
        assert release(ann, bens + 1) == "other_stop"
        assert release(ann, bens + 1, override=1) == "granted"
        until(lambda: orders() > before_press, 30, "a new order to land")


# ---- a port's own rules ----


def refused_for_its_destination(cluster):
    """Nobody lands at haneda, but its storm keeps a flight to there at kansai."""
    cluster.start(
        "inbound",
        BIN / "perch-wallet",
        *split("fly --json --from kansai --to haneda --flight 2h --max-price 1000"),
        "--config",
        cluster.wallet_conf("bob"),
    )
    cluster.wait_rows(
        "inbound", text="the destination would refuse the landing: haneda/storm: Too windy"
    )
    assert not cluster.log_rows("kansai", event="order"), cluster.log_rows("kansai")
    cluster.stop("inbound")


@pytest.mark.extras
def test_wind_and_curfew():
    """A take-off waits until a storm is over. A curfew begins meanwhile, which
    stops only new flights."""
    with start_cluster(1) as cluster:
        wait_ready(cluster, "haneda")
        rule = "haneda", "set-rule", "--port", "haneda", "--name"
        code, _, err = cluster.try_wallet(
            *rule, "storm", "--when", "wind > 8", "--text", "Too windy"
        )
        assert code == 0 and "has not reported `wind`" in err, err
        cluster.wallet("haneda", "set-price --port haneda --name fee --price 300")
        fault(cluster, "haneda", "A", "wind", "10m")
        cluster.set_conf("haneda", "weather-span = 2s")
        cluster.script("restart", "haneda")  # it must read the rule, not only see it
        out = cluster.dir / "take-off.clearance"
        flight = "fly", "--from", "haneda", "--to", "kansai", "--max-price", "1000"
        cluster.start(
            "fly",
            BIN / "perch-wallet",
            *flight,
            "--json",
            "--config",
            cluster.wallet_conf("alice"),
            "--clearance-out",
            out,
        )
        [refused] = cluster.wait_rows("haneda", event="refused", code="port_rule")
        assert (refused["rule"], refused["text"], refused["unknown"]) == (
            "storm",
            "Too windy",
            "",
        ), refused
        weather = cluster.wallet("alice", "rules haneda")["weather"]
        assert weather["wind"] == refused["weather"]["wind"] == 15, weather
        cluster.wait_rows("fly", not_cleared=refused["reservation"], text="haneda/storm: Too windy")
        for command in ["history"], ["clearance", "--out", out]:
            _, text, _ = run(
                BIN / "perch-wallet",
                *command,
                *split(f"{refused['reservation']} --lang en"),
                "--config",
                cluster.wallet_conf("alice"),
            )
            assert "not cleared yet: haneda/storm: Too windy" in text, text
        assert len(cluster.log_rows("haneda", code="port_rule")) <= 2, "a flood"
        refused_for_its_destination(cluster)
        fault(cluster, "haneda", "A", "wind", "0")
        cluster.wallet(*rule, "curfew", "--when", "tier < 6", "--text", "Closed")
        code, text, err = cluster.try_wallet("bob", *flight)
        assert code == 1 and "haneda/curfew: Closed" in text, (text, err)
        cluster.wait_rows("haneda", event="order", order="depart")
        until(lambda: out.exists(), 10, "a clearance file")
        cluster.wallet("alice", "verify", out)
        assert cluster.wallet("alice", "rules haneda")["weather"]["wind"] == 3, (
            "the report of the calm"
        )
        cluster.stop("fly")
        # A controller that runs learns of a new rule before its first refusal.
        wait_ready(cluster, "naha")
        cluster.wallet(
            "naha", "set-rule --port naha --name fog --when 'visibility < 500' --text Fog"
        )
        bob = signer.Signer(cluster, "bob")
        request_now(cluster, bob, bob.reserve("naha", "A", 1, 60, "JA09", 2))
        bob.close()
        cluster.wait_rows("naha", event="final", op="clear")
        assert not cluster.log_rows("naha", code="port_rule"), cluster.log_rows("naha")
