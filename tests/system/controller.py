#!/usr/bin/env python3
"""tests/system/controller.py -- real controllers with simulated pads.

The tests are a whole flight; a controller that is killed after a clearance; a
device that is lost during a landing or a take-off; a landing that is broken
off; clearances that no controller would sign; a cluster without a majority; a
port whose timetable changes all the time; and a port with rules of its own.
"""
import json
import os
import shutil
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
import signer  # noqa: E402
from busy_port import Changes  # noqa: E402
from cluster import BIN, ROOT, Cluster  # noqa: E402
from cluster import expect, main, run, until  # noqa: E402

SPEED = 30  # a flight takes 20 s, a landing 1 s, a stay 2 s
CONFIRMED, CLEARED, OCCUPIED = "confirmed", "cleared", "occupied"


def start_cluster(nodes=3, **options):
    return Cluster(nodes=nodes, controllers="sim", speed=SPEED, **options)


def history(c, reservation):
    return [r["to"] for r in c.wallet_rows("alice", "history",
                                           reservation.hex())]


def wait_state(c, reservation, state, seconds=30):
    until(lambda: state in history(c, reservation), seconds,
          "%s of %s" % (state, history(c, reservation)))


def fault(c, port, pads, name, how_long):
    code, _, err = run(
        os.path.join(BIN, "perch-controller"), "--port", port, "--driver",
        "sim", "--sim-world", os.path.join(c.dir, "world"), "--pads", pads,
        "--fault", name, "--for", how_long)
    expect(code == 0, err)


def wait_ready(c, *ports):
    for port in ports or ("haneda", "kansai", "naha"):
        c.wait_rows(port, event="synced", synced=True)


def fly_to_kansai(c, alice, aircraft, pad="A"):
    """Let an aircraft fly from haneda to kansai. Return the reservation of its
    landing, which is not cleared yet."""
    departure = alice.reserve("haneda", pad, 1, 40, aircraft, 1)
    arrival = alice.reserve("kansai", pad, 41, 215, aircraft, 2)
    c.wait_rows("haneda", event="pad", **{"is": "occupied",
                                          "aircraft": aircraft})
    request_now(c, alice, departure)
    c.wait_rows("haneda", event="final", op="departed", aircraft=aircraft)
    return arrival


def request_now(c, alice, reservation):
    """Request a clearance, which the contract must accept."""
    expect(alice.request(reservation, signer.now_ms()) == "granted", "asked")


def land_order(c, alice, arrival, aircraft):
    """Ask when the aircraft is due. An earlier request would be cleared while
    it is still on its way."""
    start = window_start(c, arrival)
    until(lambda: signer.now_ms() >= start, 60, "the landing's window")
    until(lambda: alice.request(arrival, signer.now_ms()) == "granted", 10,
          "a request")
    c.wait_rows("kansai", 60, event="order", order="land", aircraft=aircraft)


# ---- a whole flight ----

def use_program(c, port):
    """Connect the port's pads with the example program, as
    run/docs/integrating/pads.md shows."""
    shutil.copy(os.path.join(ROOT, "services/controller/drivers/program/pads.py"), c.dir)
    c.set_conf(port, "driver = program")
    c.set_conf(port, 'program = "env -C %s %s/pads.py"' % (c.dir, c.dir))
    c.script("restart", port)
    c.wait_rows(port, event="synced", synced=True, count=2)


def whole_flight():
    """An aircraft leaves a port whose pads a program controls, and lands at a
    simulated one. Meanwhile another one makes a round trip from one pad."""
    with start_cluster() as c:
        wait_ready(c)
        c.start("round", os.path.join(BIN, "perch-wallet"), "fly", "--json",
                "--from", "naha", "--to", "naha", "--config",
                c.wallet_conf("bob"))
        use_program(c, "haneda")
        out = os.path.join(c.dir, "landing.clearance")
        code, text, err = run(
            os.path.join(BIN, "perch-wallet"), "fly", "--config",
            c.wallet_conf("alice"), "--json", "--from", "haneda", "--to",
            "kansai", "--clearance-out", out, seconds=180)
        expect(code == 0, (text, err))
        steps = [json.loads(row) for row in text.splitlines()]
        last, aircraft = steps[-1], steps[-1]["aircraft"]
        expect(last["result"] == "granted" and last["code"] == "arrived", last)
        path = [(s["leg"], s["step"]) for s in steps if "leg" in s]
        expect(path == [
            ("departure", "confirmed"), ("arrival", "confirmed"),
            ("departure", "requested"), ("departure", "cleared"),
            ("departure", "released"), ("arrival", "requested"),
            ("arrival", "cleared"), ("arrival", "occupied"),
            ("arrival", "released")], path)
        # Each order came after its clearance was final.
        for port, order in (("haneda", "depart"), ("kansai", "land")):
            final = c.log_rows(port, event="final", op="clear")[0]
            ordered = c.log_rows(port, event="order", order=order)[0]
            expect(c.log_rows(port).index(final) <
                   c.log_rows(port).index(ordered), c.log_rows(port))
            expect(final["aircraft"] == aircraft, final)
            expect("weather" not in final, "no rule needs the weather")
        # The clearance file can be verified without a network.
        code, text, err = run(os.path.join(BIN, "perch-wallet"), "verify",
                              out, "--genesis", c.json["genesis"],
                              "--aircraft", aircraft, "--json")
        expect(code == 0, (text, err))

        c.wait_rows("round", 60, result="granted", code="arrived")
        facts = [row["op"] for row in c.log_rows("naha", event="final")]
        expect(facts[:4] == ["clear", "departed", "clear", "landed"], facts)
        c.wait_agreement()


# ---- a controller that is killed, a device that is lost ----

def killed_between_clear_and_landed():
    with start_cluster() as c:
        wait_ready(c)
        alice = signer.Signer(c, "alice")
        fault(c, "kansai", "A", "overstay", "10m")
        arrival = fly_to_kansai(c, alice, "JA01")
        # Kill the controller as soon as the ledger has the clearance. After its
        # restart, it must find out whether the aircraft was ordered to land.
        until(lambda: alice.request(arrival, signer.now_ms()) == "granted",
              10, "a request")
        wait_state(c, arrival, CLEARED, 60)
        c.script("kill", "kansai")
        c.script("restart", "kansai")
        wait_state(c, arrival, OCCUPIED, 30)
        transitions = history(c, arrival)
        expect(transitions.count(CLEARED) == 1 and transitions.count(OCCUPIED) == 1, transitions)
        # Kill the controller again while the aircraft is on the pad. It must
        # not report the landing twice.
        c.script("kill", "kansai")
        c.script("restart", "kansai")
        c.wait_rows("kansai", event="synced", synced=True, count=3)
        fault(c, "kansai", "A", "overstay", "0")
        alice.close()
        c.wait_agreement()
        pad = port_pad(c, "kansai", "A")
        expect(pad["is"] == "occupied", pad)
        # The controller may have been killed before it could print this.
        expect(len(c.log_rows("kansai", event="final", op="landed")) <= 1,
               c.log_rows("kansai"))
        expect(history(c, arrival) == transitions, history(c, arrival))
        expect(not [row for row in c.log_rows("kansai", event="refused")
                    if row["code"] != "pad_stale"], c.log_rows("kansai"))


def port_pad(c, port, pad):
    return c.log_rows(port, event="pad", pad=pad)[-1]


def device_lost_in_the_middle_of_a_landing():
    """A landing takes only a second. If the device was lost after
    it, try again."""
    until(lost_in_a_landing, 60, "a device that is lost in time")


def lost_in_a_landing():
    with start_cluster() as c:
        wait_ready(c)
        alice = signer.Signer(c, "alice")
        fault(c, "kansai", "A", "overstay", "30m")
        arrival = fly_to_kansai(c, alice, "JA02")
        land_order(c, alice, arrival, "JA02")
        fault(c, "kansai", "A", "lost", "10m")
        # The state of the pad is unknown, so the controller reports it as
        # unusable, and revokes the clearance. The aircraft keeps its place.
        c.wait_rows("kansai", event="final", op="unusable")
        if c.log_rows("kansai", event="pad", pad="A", **{"is": "occupied"}):
            return False
        until(lambda: history(c, arrival) == [CONFIRMED, CLEARED, CONFIRMED],
              30, "a revoked clearance")
        expect(port_pad(c, "kansai", "A")["is"] == "unknown",
               c.log_rows("kansai"))
        free = c.wallet("alice", "inquire", "kansai", "--from", "now")
        expect("A" not in free["free"], free)
        # No other aircraft can reserve the pad meanwhile.
        word, _, _ = alice.do(
            "op_reserve", port="kansai", pad="A",
            start=signer.now_ms() + 1000, end=signer.now_ms() + 30000,
            aircraft="JA03", movement=2)
        expect(word == "slot_taken", word)
        # The device works again. The aircraft has landed without a valid
        # clearance. The ledger records that, and the pad is blocked until it is
        # empty.
        fault(c, "kansai", "A", "lost", "0")
        landed = c.wait_rows("kansai", event="final", op="landed")
        expect(landed[0]["aircraft"] == "JA02", landed)
        c.wait_rows("kansai", event="final", op="usable")
        expect(not c.log_rows("kansai", event="pad", pad="A",
                              **{"is": "empty"})[1:], c.log_rows("kansai"))
        alice.close()
        c.wait_agreement()
    return True


def device_lost_at_a_take_off():
    """An aircraft takes off while the device is lost. The controller reports it
    as soon as the device works again."""
    with start_cluster() as c:
        wait_ready(c)
        alice = signer.Signer(c, "alice")
        fault(c, "haneda", "A", "stuck", "10m")
        departure = alice.reserve("haneda", "A", 1, 120, "JA07", 1)
        arrival = alice.reserve("kansai", "A", 200, 260, "JA07", 2)
        c.wait_rows("haneda", event="pad", **{"is": "occupied",
                                              "aircraft": "JA07"})
        request_now(c, alice, departure)
        c.wait_rows("haneda", event="order", order="depart")
        fault(c, "haneda", "A", "lost", "10m")
        fault(c, "haneda", "A", "stuck", "0")
        c.wait_rows("haneda", event="final", op="unusable")
        fault(c, "haneda", "A", "lost", "0")
        c.wait_rows("haneda", event="final", op="departed", aircraft="JA07")
        c.wait_rows("haneda", event="final", op="usable")
        # The take-off has kept its clearance, and the flight its landing.
        transitions = history(c, departure)
        expect(transitions == [CONFIRMED, CLEARED, "released"], transitions)
        code, text, _ = c.try_wallet("alice", "cancel", arrival.hex())
        expect(code == 1 and "airborne" in text, text)
        alice.close()
        c.wait_agreement()


# ---- what no controller would sign ----

def clear_fields(reservation, nonce, **other):
    """Return the fields of a clearance. The time of its measurement is 4 s
    ahead, so that it is accepted for 9 s."""
    now = signer.now_ms()
    return {"reservation": reservation, "nonce": nonce, "movement": 2,
            "until": now + 60000, "pad_state": 1, "measured": now + 4000,
            **other}


def bad_clearances():
    with Cluster(nodes=3) as c:
        alice, naha, haneda = (signer.Signer(c, name) for name in (
            "alice", "naha", "haneda"))

        def clear(who, nonce, **other):
            return who.do("op_clear", **clear_fields(
                landing, nonce, **other))[0]
        landing = alice.reserve("naha", "A", 1, 240, "JA04", 2)
        expect(alice.request(landing, 10) == "granted", "first request")
        expect(alice.request(landing, 10) == "nonce", "the same number")
        expect(alice.request(landing, 9) == "nonce", "an older number")
        until(lambda: signer.now_ms() >= window_start(c, landing), 10,
              "its window")
        # Refused: the pad was not measured, or too long ago; an aircraft is on
        # it; the number is that of an old request; the signer is not the port's
        # controller.
        expect(clear(naha, 10, pad_state=0) == "pad_stale", "unknown pad")
        expect(clear(naha, 10, measured=signer.now_ms() - 6000) ==
               "pad_stale", "measured 6 s ago")
        expect(clear(naha, 10, measured=0) == "pad_stale", "never measured")
        expect(clear(naha, 10, pad_state=2, on_pad="X") == "pad_busy",
               "somebody on it")
        expect(clear(naha, 9) == "nonce", "an old nonce")
        expect(clear(haneda, 10) == "not_controller", "another port's")
        expect(clear(alice, 10) == "role", "an operator")
        expect(history(c, landing) == [CONFIRMED], history(c, landing))
        # A clearance is granted once, and permits one landing.
        expect(clear(naha, 10) == "granted", "the clearance")
        expect(clear(naha, 10) in ("state", "nonce"), "a second one")
        fact = {"port": "naha", "pad": "A", "reservation": landing,
                "aircraft": "JA04", "time": signer.now_ms()}
        expect(haneda.do("op_landed", **fact)[0] == "not_controller",
               "told by another port's controller")
        word, _, details = naha.do("op_landed", **fact)
        expect(word == "granted" and details["incursion"] == 0, details)
        word, _, details = naha.do("op_landed", **fact)
        expect(word == "granted" and details["incursion"] == 1 and
               details["blocked"] == 1, "used twice: %s" % details)
        word, _, details = naha.do("op_vacated", port="naha", pad="A",
                                   time=signer.now_ms())
        expect(word == "granted" and details["blocked"] == 0, details)
        for who in (alice, naha, haneda):
            who.close()
        c.wait_agreement()


def window_start(c, reservation):
    row = c.wallet_rows("alice", "history", reservation.hex())[0]
    return row["reservation"]["start"]


# ---- cut off ----

def cut_off():
    """A controller reports that no majority of the nodes is up. When there is
    one again, it reports the events of that time, each once."""
    with start_cluster() as c:
        wait_ready(c)
        health = os.path.join(c.dir, "health")
        c.set_conf("kansai", 'health-file = "%s"' % health)
        c.script("restart", "kansai")
        until(lambda: os.path.exists(health) and os.stat(health).st_mtime, 30,
              "a healthy controller")

        # A controller works without its health file.
        c.set_conf("naha", 'health-file = "/proc/health"')
        c.script("restart", "naha")
        until(lambda: "cannot write /proc/health" in c.log("naha"), 30,
              "a warning")
        c.wait_rows("naha", event="synced", synced=True, count=2)

        for name in ("the_blue_sky", "white_noise"):
            c.script("kill", name)
        c.wait_rows("naha", event="synced", synced=False)
        until(lambda: time.time() - os.stat(health).st_mtime > 4, 30,
              "an old health file")
        fault(c, "naha", "A", "intruder", "10m")
        c.wait_rows("naha", event="submitted", op="landed")
        for name in ("the_blue_sky", "white_noise"):
            c.script("restart", name)
        c.wait_rows("naha", event="synced", synced=True, count=3)
        c.wait_rows("naha", 60, event="final", op="landed")
        alice = signer.Signer(c, "alice")
        landing = alice.reserve("naha", "A", 1, 200, "JA05", 2)
        alice.request(landing, signer.now_ms())
        c.wait_rows("naha", event="warning", code="blocked")
        alice.close()
        c.wait_agreement()
        expect(len(c.log_rows("naha", event="final", op="landed")) == 1,
               c.log_rows("naha"))


def stay_on_the_pad(c):
    """Let an aircraft at naha not use its clearance. Its landing is booked in a
    second call. Return that."""
    c.set_conf("naha", "clearance = 15s")
    c.script("restart", "naha")
    fault(c, "naha", "A", "stuck", "10m")
    bob = signer.Signer(c, "bob")
    departure = bob.reserve("naha", "A", 1, 120, "JA08", 1)
    landing = bob.reserve("haneda", "B", 600, 720, "JA08", 2)
    request_now(c, bob, departure)
    bob.close()

    c.wait_rows("naha", event="order", order="depart")
    code, text, _ = c.try_wallet("bob", "cancel", landing.hex())
    expect(code == 1 and "airborne" in text, text)
    return landing


def goes_around():
    """An aircraft breaks off its landing, gets another window,
    and lands then. Meanwhile another one does not take off."""
    with start_cluster() as c:
        wait_ready(c)
        unused = stay_on_the_pad(c)
        alice = signer.Signer(c, "alice")
        arrival = fly_to_kansai(c, alice, "JA06")
        fault(c, "kansai", "A", "goaround", "10m")
        land_order(c, alice, arrival, "JA06")
        c.wait_rows("kansai", event="final", op="go_around")

        def asked():
            return alice.request(arrival, signer.now_ms()) == "granted"
        until(asked, 20, "a request in the new window")
        c.wait_rows("kansai", 60, event="final", op="landed")
        wait_state(c, arrival, "released")
        transitions = history(c, arrival)
        expect(transitions.count(CLEARED) == 2 and OCCUPIED in transitions, transitions)

        c.wait_rows("naha", 90, event="final", op="stayed", aircraft="JA08")
        c.wallet("bob", "cancel", unused.hex())
        for option, why in ("--for", "up to 15m"), ("--from", "within 30m"):
            code, _, err = c.try_wallet(
                "alice", "go-around", arrival.hex(), "--port", "naha", "--pad",
                "A", option, "26m" if option == "--for" else "+26m")
            expect(code == 2 and why in " ".join(err.split()), err)
        alice.close()
        c.wait_agreement()


def clear_landing(c, alice, landing):
    """Ask until the aircraft is cleared. If it goes around, its request is
    void, and the pilot asks again."""
    nonce = 0

    def ask():
        nonlocal nonce
        nonce = signer.now_ms()
        return alice.request(landing, nonce) == "granted"

    def finals(**fields):
        return len(c.log_rows("haneda", event="final", **fields))

    while not finals(op="clear", nonce=nonce):
        before = finals(op="go_around")
        until(ask, 10, "a request")
        until(lambda: finals(op="clear", nonce=nonce) or
              finals(op="go_around") > before, 5, "a clearance")


def busy_port():
    """The port's timetable is long, and changes faster than it can be read."""
    with start_cluster() as c:
        wait_ready(c, "haneda")
        alice, haneda = (signer.Signer(c, who) for who in ("alice", "haneda"))
        landing = alice.reserve("haneda", "A", 2, 3600, "JA01", 2)
        with Changes(c, "haneda", "B", reservations=600, rate=200):
            for _ in range(20):
                clear_landing(c, alice, landing)
                haneda.do("op_revoke", reservation=landing)
        warnings = c.log_rows("haneda", event="warning", code="old_answer")
        expect(not warnings, warnings)
        alice.close()
        haneda.close()


# ---- a port's own rules ----

def refused_for_its_destination(c):
    """Nobody lands at haneda, but its storm keeps a flight to there at kansai.
    """
    c.start("inbound", os.path.join(BIN, "perch-wallet"), "fly", "--json",
            "--from", "kansai", "--to", "haneda", "--flight", "2h", "--config",
            c.wallet_conf("bob"))
    c.wait_rows("inbound", text="the destination would refuse the landing: "
                "haneda/storm: Too windy")
    expect(not c.log_rows("kansai", event="order"), c.log_rows("kansai"))
    c.stop("inbound")


def wind_and_curfew():
    """A take-off waits until a storm is over. A curfew begins meanwhile, which
    stops only new flights."""
    with start_cluster() as c:
        wait_ready(c, "haneda")
        rule = "haneda", "set-rule", "--port", "haneda", "--name"
        code, _, err = c.try_wallet(*rule, "storm", "--when", "wind > 8",
                                    "--text", "Too windy")
        expect(code == 0 and "has not reported `wind`" in err, err)
        c.wallet("haneda", "set-price", "--port", "haneda", "--name", "fee",
                 "--price", "300")
        fault(c, "haneda", "A", "wind", "10m")
        c.set_conf("haneda", "weather-span = 2s")
        c.script("restart", "haneda")  # it must read the rule, not only see it
        out = os.path.join(c.dir, "take-off.clearance")
        flight = "fly", "--from", "haneda", "--to", "kansai"
        c.start("fly", os.path.join(BIN, "perch-wallet"), *flight, "--json",
                "--config", c.wallet_conf("alice"), "--clearance-out", out)
        [refused] = c.wait_rows("haneda", event="refused", code="port_rule")
        expect((refused["rule"], refused["text"], refused["unknown"]) ==
               ("storm", "Too windy", ""), refused)
        weather = c.wallet("alice", "rules", "haneda")["weather"]
        expect(weather["wind"] == refused["weather"]["wind"] == 15, weather)
        c.wait_rows("fly", not_cleared=refused["reservation"],
                    text="haneda/storm: Too windy")
        for command in ["history"], ["clearance", "--out", out]:
            _, text, _ = run(os.path.join(BIN, "perch-wallet"), *command,
                             refused["reservation"], "--lang", "en",
                             "--config", c.wallet_conf("alice"))
            expect("not cleared yet: haneda/storm: Too windy" in text, text)
        expect(len(c.log_rows("haneda", code="port_rule")) <= 2, "a flood")
        refused_for_its_destination(c)
        fault(c, "haneda", "A", "wind", "0")
        c.wallet(*rule, "curfew", "--when", "tier < 6", "--text", "Closed")
        code, text, err = c.try_wallet("bob", *flight)
        expect(code == 1 and "haneda/curfew: Closed" in text, (text, err))
        c.wait_rows("haneda", event="order", order="depart")
        until(lambda: os.path.exists(out), 10, "a clearance file")
        c.wallet("alice", "verify", out)
        expect(c.wallet("alice", "rules", "haneda")["weather"]["wind"] == 3,
               "the report of the calm")
        c.stop("fly")
        # A controller that runs learns of a new rule before its first refusal.
        wait_ready(c, "naha")
        c.wallet("naha", "set-rule", "--port", "naha", "--name", "fog",
                 "--when", "visibility < 500", "--text", "Fog")
        bob = signer.Signer(c, "bob")
        request_now(c, bob, bob.reserve("naha", "A", 1, 60, "JA09", 2))
        bob.close()
        c.wait_rows("naha", event="final", op="clear")
        expect(not c.log_rows("naha", code="port_rule"), c.log_rows("naha"))


if __name__ == "__main__":
    main(whole_flight, killed_between_clear_and_landed,
         device_lost_in_the_middle_of_a_landing, device_lost_at_a_take_off,
         goes_around, bad_clearances, cut_off, busy_port, wind_and_curfew)
