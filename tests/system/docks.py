#!/usr/bin/env python3
"""tests/system/docks.py -- simulated DJI docks and ISO 5491 ports behind a real
MQTT broker.

haneda and naha have docks, and kansai has ports. unit_dji and unit_mqtt try each
fault on their own clock; here the ledger, the wallet and mosquitto are real.
"""
import json
import os
import re
import signal
import socket
import subprocess
import sys
import time

import paho.mqtt.client
import paho.mqtt.publish

sys.path.insert(0, sys.path[0] + "/../support")
from airways import Caller, Service  # noqa: E402
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402

CONTROLLER = os.path.join(BIN, "perch-controller")
PADS = {"haneda": "AB", "kansai": "ABC", "naha": "A"}
DEVICE = "OPERATOR-MAKER-101"  # the port in the handbook
TELEMETRY = "dt/dadc/hitachi/droneport/information/"
QUESTION = "cmd/dadc/hitachi/droneport/booking/list/"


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


def paired_by_clearance():
    """The landing's controller can look for the take-off only after its
    clearance, because the two were reserved one by one."""
    def reserve(port, movement, start):
        return c.wallet_rows(
            "alice", "reserve", "--port", port, "--pad", "A", "--movement",
            movement, "--aircraft", "JA06", "--from", start,
            "--for", "2m")[-1]["receipts"][0]["reservation"]

    with start_cluster() as c:
        wait_known(c)
        reserve("naha", "arrival", "+5m")
        c.wallet("alice", "request-clearance",
                 reserve("haneda", "departure", "+2s"))
        until(lambda: c.log_rows("haneda", event="final", op="departed"), 60,
              "the take-off")
        expect(not c.log_rows("haneda", event="submitted", op="revoke") and
               len(c.log_rows("haneda", event="final", op="clear")) == 1,
               c.log("haneda"))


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


def unseen_landing(c):
    """An object comes while the port is silent. Only a person can say that it
    is the aircraft."""
    def transitions():
        return [row for row in c.wallet_rows("alice", "history", landing)
                if "to" in row]

    def is_occupied():
        paho.mqtt.publish.single(TELEMETRY[:-1], json.dumps({
            "droneportId": "kansai-C", "droneportStatus": "OCCUPIED",
            "observationTime": time.strftime("%FT%TZ", time.gmtime())}),
            hostname="127.0.0.1", port=port)
        return c.log_rows("kansai", event="pad", pad="C")[-1]["is"] == "occupied"

    with open(os.path.join(c.dir, "mqtt", "port")) as file:
        port = int(file.read())
    fault(c, "kansai-C", "outside")
    landing = c.wallet_rows(
        "alice", "reserve", "--port", "kansai", "--pad", "C", "--movement",
        "arrival", "--aircraft", "JA05", "--from", "+2s",
        "--for", "2m")[-1]["receipts"][0]["reservation"]
    c.wallet("alice", "request-clearance", landing)
    c.wait_rows("kansai", event="order", order="land", aircraft="JA05")
    fault(c, "kansai-C", "silence")
    wait_pad(c, "kansai", "C", **{"is": "unknown"})

    until(is_occupied, 20, "an object on the pad")
    until(lambda: is_occupied() and transitions()[-1]["to"] == "contingent", 20,
          "the clearance is withdrawn")
    expect(not c.log_rows("kansai", event="submitted", op="landed"), transitions())
    sign = (os.path.join(BIN, "perch-wallet"), "landed", landing, "--config",
            c.conf("kansai"), "--lang", "en")
    expect(run(*sign)[0] == 0, "the report")
    for name in "silence", "outside":
        fault(c, "kansai-C", name, "0")
    c.wait_rows("kansai", event="final", op="vacated", pad="C")
    until(lambda: transitions()[-1]["to"] == "released", 20, "the landing's end")
    expect(run(*sign)[0] != 0, "a second report")


def nothing_ended(c):
    """No refusal and no outage of the broker has ended a reservation."""
    for port in PADS:
        states = [row.get("to") for row in
                  c.wallet_rows("alice", "history", "--port", port)]
        expect("confirmed" in states and
               not {"revoked", "no_show"} & set(states), (port, states))


def try_pad(c, name, *options, port="naha"):
    """Start a controller for a port's devices, without a ledger."""
    with open(os.path.join(c.dir, "logs", name + ".log"), "a") as log:
        c.processes[name] = subprocess.Popen(
            [CONTROLLER, "--config", c.conf(port), "--try", "--json",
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


def start_strict_broker(c, port):
    """Start a broker that knows its users by their certificates, and has the
    handbook's rules. A neighbour has the same rules for another port."""
    with open(sys.path[1] + "/../../run/docs/integrating/pads.md") as file:
        rules = re.search("```\n(user .*?)```", file.read(), re.S).group(1)
    with open(os.path.join(c.dir, "acl"), "w") as file:
        file.write(rules + rules.split("\n\n")[0].replace(DEVICE, "neighbour"))
    for user in "haneda", "airway", DEVICE, "neighbour":
        expect(run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes",
                   "-subj", "/CN=" + user, "-CA", "own.pem", "-CAkey",
                   "own.key", "-keyout", user + ".key", "-out", user + ".pem",
                   cwd=c.dir)[0] == 0, user)
    with open(c.conf("strict"), "w") as file:
        file.write("listener {0} 127.0.0.1\ncafile {1}/own.pem\n"
                   "certfile {1}/own.pem\nkeyfile {1}/own.key\n"
                   "require_certificate true\nuse_identity_as_username true\n"
                   "acl_file {1}/acl\nuser root\n".format(port, c.dir))
    c.start("strict", os.path.join(c.dir, "mqtt", "perch-broker"), "-c",
            c.conf("strict"))


class Listener:
    """A user of the strict broker that subscribes to every topic."""

    def __init__(self, c, user, port):
        self.got, is_subscribed = [], []
        version = getattr(paho.mqtt.client, "CallbackAPIVersion", None)
        self.client = client = paho.mqtt.client.Client(
            *([version.VERSION2] if version else []))
        client.tls_set(*(os.path.join(c.dir, name) for name in (
            "own.pem", user + ".pem", user + ".key")))
        client.on_message = lambda _, __, message: self.got.append(message)
        client.on_subscribe = lambda *_: is_subscribed.append(True)
        client.connect("localhost", port)
        client.subscribe("#")
        client.loop_start()
        until(lambda: is_subscribed, 20, user + " has subscribed")

    def send(self, topic, **fields):
        self.client.publish(topic, json.dumps(fields), 1).wait_for_publish()

    def last(self, topic_part):
        return next((m for m in self.got[::-1] if topic_part in m.topic), None)


def own_commands(c, port, shows):
    """Only a port itself gets its commands, and can answer them."""
    device, neighbour = (Listener(c, u, port) for u in (DEVICE, "neighbour"))
    controller = c.processes["certified"].stdin

    def is_commanded():
        controller.write(b"expect A JA01 60s\n")
        controller.flush()
        return shows("", "empty") and device.last("/cmd")

    command = until(is_commanded, 20, "a command")
    asked = {**json.loads(command.payload), "request_kind": 2, "result": False}
    neighbour.send(command.topic + "Res", **asked, info="false answer")
    neighbour.send(command.topic, utm_id="false command")
    device.send(command.topic + "Res", **asked, info="true answer")
    until(lambda: shows("the port refuses: true answer", "empty"), 20,
          "the port's answer")

    device.send(QUESTION + DEVICE, droneport_reservation_id="none")
    until(lambda: device.last("res/"), 20, "an answer to the port's question")
    expect(not neighbour.got, [m.topic for m in neighbour.got])
    expect(not any(b"false command" in m.payload for m in device.got), "forged")
    for user in device, neighbour:
        user.client.disconnect()


def own_topics(c):
    """Only a port itself can report on its pad."""
    port = c.free_ports(1)

    def file(name):
        return os.path.join(c.dir, name)

    def report(user, topic, **fields):
        paho.mqtt.publish.single(
            TELEMETRY + topic, json.dumps({
                "droneportId": DEVICE, "droneportStatus": "EMPTY",
                "observationTime": time.strftime("%FT%TZ", time.gmtime()),
                **fields}), qos=1, hostname="localhost", port=port,
            tls={"ca_certs": file("own.pem"), "certfile": file(user + ".pem"),
                 "keyfile": file(user + ".key")})

    def shows(refusal, state, **fields):
        for topic in DEVICE, "neighbour":
            report("neighbour", topic, invasionFlag=True)
        report(DEVICE, DEVICE, **fields)
        return any(row["refusal"] == refusal and row["is"] == state
                   for row in c.log_rows("certified", event="pad"))

    start_strict_broker(c, port)
    common = ["--mqtt-broker", "mqtts://localhost:%d" % port, "--mqtt-ca",
              file("own.pem"), "--pads", "A", "--mqtt-devices", "A:" + DEVICE,
              "--mqtt-telemetry", TELEMETRY + "+"]
    try_pad(c, "certified", *common, "--mqtt-cert", file("haneda.pem"),
            "--mqtt-key", file("haneda.key"), port="kansai")
    until(lambda: "connected to" in c.log("certified"), 20, "a connection")
    try_pad(c, "uncertified", *common, port="kansai")
    until(lambda: "no link" in c.log("uncertified"), 20, "a refusal")

    until(lambda: shows("", "empty"), 20, "an empty pad")
    own_commands(c, port, shows)
    until(lambda: shows("the port reports an error: 503", "empty",
                        errorCode=503), 20, "the port's own error")
    expect("intruder" not in c.log("certified"), c.log("certified"))
    expect("connected to" not in c.log("uncertified"), c.log("uncertified"))

    caller = Caller(Service(
        c, "airway", *common[:4], *common[-2:], "--mqtt-cert",
        file("airway.pem"), "--mqtt-key", file("airway.key"), "--port-id",
        DEVICE + "=kansai/A"), "alice")
    until(lambda: shows("", "empty", windSpeed=4) and caller.ok(
        "GET", "/environment/" + DEVICE)["windSpeed"] == 4, 20, "the wind")


def link_swallows_packets(c):
    """A listener with a full queue answers no packet. The controller gives up
    within seconds, so it also connects soon after the link is back."""
    with socket.create_server(("127.0.0.1", 0), backlog=0) as hole, \
            socket.create_connection(hole.getsockname()):
        try_pad(c, "cut-off", "--mqtt-broker",
                "mqtt://%s:%d" % hole.getsockname())
        until(lambda: "(it is silent)" in c.log("cut-off"), 20, "a new try")


def wrong_settings(c):
    for port, option, value, text in [
            ("naha", "dialect", "px4", "expected iso5491 or dji"),
            ("naha", "mqtt-broker", "127.0.0.1:1883", "expected mqtts://"),
            ("naha", "mqtt-broker", "mqtt://a:99999", "from 1 to 65535"),
            ("naha", "mqtt-ca", c.conf("naha"), "needs TLS"),
            ("naha", "mqtt-password", c.conf("naha"), "mqtt-user"),
            ("naha", "mqtt-devices", "A:#", "like A:DOCK1"),
            ("naha", "pads", "A,B", "this pad has no device"),
            ("naha", "dji", c.conf("naha"), "correct line 1"),
            ("naha", "mqtt-cert", c.conf("naha"), "needs TLS"),
            ("kansai", "mqtt-telemetry", "a/b+", "expected one topic"),
            ("kansai", "mqtt-telemetry", "a/+/+", "expected one topic"),
            ("kansai", "mqtt-telemetry", "a/#/b", "expected one topic")]:
        code, _, err = run(CONTROLLER, "--config", c.conf(port), "--try",
                           "--data", os.path.join(c.dir, "wrong"), "--pads",
                           ",".join(PADS[port]), "--" + option, value,
                           stdin=subprocess.DEVNULL)
        expect(code == 2 and text in err, (option, code, err))


def faults():
    with start_cluster() as c:
        wrong_settings(c)
        wait_known(c)
        unseen_landing(c)
        wait_known(c)
        refusals(c)
        second_controller(c)
        broker_fails(c)
        nothing_ended(c)
        tls(c)
        own_topics(c)
        link_swallows_packets(c)


if __name__ == "__main__":
    main(flights, paired_by_clearance, faults)
