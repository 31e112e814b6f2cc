#!/usr/bin/env python3
"""tests/system/docks.py -- simulated DJI docks and ISO 5491 ports behind a real
MQTT broker.

haneda and naha have docks, and kansai has ports. unit_dji and unit_mqtt try each
fault on their own clock; here the ledger, the wallet and mosquitto are real.
"""
import os
import signal
import subprocess
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402

CONTROLLER = os.path.join(BIN, "perch-controller")
PADS = {"haneda": "AB", "kansai": "ABC", "naha": "A"}


def start_cluster():
    return Cluster(nodes=1, controllers="dji,iso5491")


def wait_pad(c, log, pad, **fields):
    """Wait until the last line about a pad has these fields."""
    def last():
        rows = c.log_rows(log, event="pad", pad=pad)
        return rows and all(rows[-1][k] == fields[k] for k in fields)
    until(last, 20, "%s/%s is %s" % (log, pad, fields))


def unusable(c):
    """Return the lines of `inquire` about pads that cannot be used now."""
    _, out, _ = run(os.path.join(BIN, "perch-wallet"), "inquire", "--config",
                    c.wallet_conf("alice"), "--lang", "en")
    expect("naha A" in out, out)
    return [line for line in out.splitlines() if "(unusable: " in line]


def wait_known(c):
    for port, pads in PADS.items():
        for pad in pads:
            wait_pad(c, port, pad, refusal="", **{"is": "empty"})
    until(lambda: not unusable(c), 60, "usable pads")


def fault(c, device, name, how_long="10m"):
    code, _, err = run(os.path.join(BIN, "perch-ports"), "--config",
                       c.conf("docks"), "--device", device, "--fault", name,
                       "--for", how_long)
    expect(code == 0, err)


def fly(c, start, end, aircraft):
    return c.lines("alice", "fly", "--from", start, "--to", end, "--aircraft",
                   aircraft)


def outcome(flight, seconds):
    until(lambda: any("result" in row for _, row in flight.rows), seconds,
          "the end of the flight")
    return [row for _, row in flight.rows]


def flights():
    """One aircraft flies from a dock to a port, and one from dock to dock."""
    with start_cluster() as c:
        wait_known(c)
        with fly(c, "haneda", "kansai", "JA01") as first, \
                fly(c, "naha", "haneda", "JA02") as second:
            for flight in first, second:
                rows = outcome(flight, 120)
                expect(rows[-1]["code"] == "arrived", rows)
                steps = [row["step"] for row in rows[:-1]]
                expect(steps.count("cleared") == 2 and
                       "contingent" not in steps, steps)
        expect("JA02 hovers at haneda" in c.log("haneda"), "it waits")


def expect_held(flight, reason):
    """The operator reads the reason, and keeps its flight."""
    until(lambda: any(reason in row.get("text", "") for _, row in flight.rows
                      if "not_cleared" in row), 30, reason)
    expect(not any("result" in row for _, row in flight.rows), flight.rows)


def refusals(c):
    for pad in PADS["kansai"]:
        fault(c, "kansai-" + pad, "cover")
    with fly(c, "kansai", "haneda", "JA03") as port, \
            fly(c, "naha", "haneda", "JA04") as dock:
        until(lambda: dock.rows, 20, "a reservation")
        fault(c, "naha-A", "stop")
        expect_held(port, "a device of the port has failed")
        expect_held(dock, "the dock's emergency stop is pressed")
    expect("naha A  (unusable: the dock's emergency stop is pressed)" in
           unusable(c), unusable(c))
    c.wallet("bob", "reserve", "--port", "naha", "--from", "+2h")
    fault(c, "naha-A", "stop", "0")


def nothing_ended(c):
    """No refusal and no outage of the broker has ended a reservation."""
    for port in PADS:
        states = [row.get("to") for row in
                  c.wallet_rows("alice", "history", "--port", port)]
        expect("confirmed" in states and
               not {"revoked", "no_show"} & set(states), (port, states))


def try_pad(c, name, *options):
    """Start a controller for naha's dock, without a ledger."""
    with open(os.path.join(c.dir, "logs", name + ".log"), "a") as log:
        c.processes[name] = subprocess.Popen(
            [CONTROLLER, "--config", c.conf("naha"), "--try", "--json",
             "--data", os.path.join(c.dir, name), *options],
            stdin=subprocess.PIPE, stdout=log, stderr=log)


def second_controller(c):
    try_pad(c, "rival")
    for log in "naha", "rival":
        wait_pad(c, log, "A", **{
            "is": "unknown",
            "refusal": "two controllers command this pad; stop one"})
    c.processes["rival"].kill()
    wait_pad(c, "naha", "A", refusal="")


def broker_fails(c):
    """A frozen broker is a link on which nothing arrives."""
    pid = c.pid("broker")
    os.kill(pid, signal.SIGSTOP)
    try:
        wait_pad(c, "naha", "A", refusal="no link to the MQTT broker")
    finally:
        c.script("kill", "broker")
    c.script("restart", "kansai")  # it starts while the broker is down
    wait_pad(c, "kansai", "A", refusal="no link to the MQTT broker")
    c.script("restart", "broker")
    wait_pad(c, "naha", "A", refusal="")
    wait_pad(c, "kansai", "A", refusal="", **{"is": "empty"})


def secure_broker(c):
    """Give the broker a second port, with TLS and a password. Return it."""
    port = c.free_ports(1)
    with open(os.path.join(c.dir, "password"), "w") as file:
        file.write("right\n")
    for command in [["mosquitto_passwd", "-c", "-b", "users", "naha", "right"]
                    ] + [["openssl", "req", "-x509", "-newkey", "ed25519",
                          "-nodes", "-subj", "/CN=localhost", "-keyout",
                          name + ".key", "-out", name + ".pem"]
                         for name in ("own", "other")]:
        expect(run(*command, cwd=c.dir)[0] == 0, command)
    with open(c.conf("broker")) as file:
        text = file.read()
    with open(c.conf("broker"), "w") as file:
        file.write("per_listener_settings true\n{0}listener {1} 127.0.0.1\n"
                   "certfile {2}/own.pem\nkeyfile {2}/own.key\n"
                   "password_file {2}/users\n".format(text, port, c.dir))
    c.script("restart", "broker")
    return port


def tls(c):
    port = secure_broker(c)
    c.script("stop", "naha")
    for name, host, ca, password, text in [
            ("stranger", "localhost", "other", "password", "no link"),
            ("misnamed", "127.0.0.1", "own", "password", "no link"),
            ("guesser", "localhost", "own", "users", "not authorised"),
            ("right", "localhost", "own", "password", "connected to")]:
        try_pad(c, name, "--mqtt-broker", "mqtts://%s:%d" % (host, port),
                "--mqtt-ca", os.path.join(c.dir, ca + ".pem"), "--mqtt-user",
                "naha", "--mqtt-password", os.path.join(c.dir, password))
        until(lambda: text in c.log(name), 20, name + " says " + text)
    until(lambda: any(row["is"] != "unknown" for row in
                      c.log_rows("right", event="pad")), 20, "a known pad")
    for name in "stranger", "misnamed", "guesser":
        expect("connected to" not in c.log(name), c.log(name))


def wrong_settings(c):
    for port, option, value, text in [
            ("naha", "dialect", "px4", "say iso5491 or dji"),
            ("naha", "mqtt-broker", "127.0.0.1:1883", "say mqtts://"),
            ("naha", "mqtt-broker", "mqtt://a:99999", "say mqtts://"),
            ("naha", "mqtt-ca", c.conf("naha"), "needs TLS"),
            ("naha", "mqtt-password", c.conf("naha"), "mqtt-user"),
            ("naha", "mqtt-devices", "A:#", "like A:DOCK1"),
            ("naha", "pads", "A,B", "this pad has no device"),
            ("naha", "dji", c.conf("naha"), "correct line 1"),
            ("kansai", "mqtt-telemetry", "a/#/b", "say one topic")]:
        code, _, err = run(CONTROLLER, "--config", c.conf(port), "--try",
                           "--data", os.path.join(c.dir, "wrong"), "--pads",
                           ",".join(PADS[port]), "--" + option, value,
                           stdin=subprocess.DEVNULL)
        expect(code == 2 and text in err, (option, code, err))


def faults():
    with start_cluster() as c:
        wrong_settings(c)
        wait_known(c)
        refusals(c)
        second_controller(c)
        broker_fails(c)
        nothing_ended(c)
        tls(c)


if __name__ == "__main__":
    main(flights, faults)
