"""tests/system/extras/drivers/test_docks.py -- simulated DJI docks and ISO 5491 ports behind a real
MQTT broker.

haneda and naha have docks, and kansai has ports. unit_dji and unit_mqtt try each
fault on their own clock; here the ledger, the wallet and mosquitto are real.
"""

# test: ci seconds=190 needs=airway,mqtt

import json
import os
import re
import signal
import socket
import subprocess
import time
from shlex import split

import paho.mqtt.client
import paho.mqtt.publish

from airways import Caller, Service
from cluster import BIN, ROOT, Cluster, run, until

CONTROLLER = BIN / "perch-controller"
PADS = {"haneda": "AB", "kansai": "ABC", "naha": "A"}
DEVICE = "OPERATOR-MAKER-101"  # the port in the handbook
TELEMETRY = "dt/dadc/hitachi/droneport/information/"
QUESTION = "cmd/dadc/hitachi/droneport/booking/list/"


def start_cluster():
    return Cluster(nodes=1, controllers="dji,iso5491")


def wait_pad(cluster, log, pad, **fields):
    """Wait until the last line about a pad has these fields."""

    def last():
        rows = cluster.log_rows(log, event="pad", pad=pad)
        return rows and all(rows[-1][k] == fields[k] for k in fields)

    until(last, 20, f"{log}/{pad} is {fields}")


def inquire(cluster, mark):
    """Return the lines of `inquire` about pads with this mark."""
    _, out, _ = run(
        BIN / "perch-wallet", "inquire", "--config", cluster.wallet_conf("alice"), "--lang", "en"
    )
    assert "naha A" in out, out
    return [line for line in out.splitlines() if mark in line]


def wait_known(cluster):
    for port, pads in PADS.items():
        for pad in pads:
            wait_pad(cluster, port, pad, refusal="", **{"is": "empty"})
    until(lambda: not inquire(cluster, "(unusable: "), 60, "usable pads")


def fault(cluster, device, name, how_long="10m"):
    code, _, err = run(
        BIN / "perch-ports",
        "--config",
        cluster.conf("docks"),
        "--device",
        device,
        "--fault",
        name,
        "--for",
        how_long,
    )
    assert code == 0, err


def fly(cluster, start, end, aircraft):
    return cluster.lines("alice", f"fly --from {start} --to {end} --aircraft {aircraft}")


def outcome(flight, seconds):
    until(lambda: any("result" in row for _, row in flight.rows), seconds, "the end of the flight")
    return [row for _, row in flight.rows]


def test_flights():
    """One aircraft flies from a dock to a port, and one from dock to dock."""
    with start_cluster() as cluster:
        wait_known(cluster)
        with (
            fly(cluster, "haneda", "kansai", "JA01") as first,
            fly(cluster, "naha", "haneda", "JA02") as second,
        ):
            for flight in first, second:
                rows = outcome(flight, 120)
                assert rows[-1]["code"] == "arrived", rows
                steps = [row["step"] for row in rows[:-1]]
                assert steps.count("cleared") == 2 and "contingent" not in steps, steps
        assert "JA02 hovers at haneda" in cluster.log("haneda"), "it waits"


def test_paired_by_clearance():
    """The landing's controller can look for the take-off only after its
    clearance, because the two were reserved one by one."""

    def reserve(port, movement, start):
        return cluster.wallet_rows(
            "alice",
            f"reserve --port {port} --pad A --movement",
            movement,
            *split(f"--aircraft JA06 --from {start} --for 2m"),
        )[-1]["receipts"][0]["reservation"]

    with start_cluster() as cluster:
        wait_known(cluster)
        reserve("naha", "arrival", "+5m")
        cluster.wallet("alice", "request-clearance", reserve("haneda", "departure", "+2s"))
        until(lambda: cluster.log_rows("haneda", event="final", op="departed"), 60, "the take-off")
        assert (
            not cluster.log_rows("haneda", event="submitted", op="revoke")
            and len(cluster.log_rows("haneda", event="final", op="clear")) == 1
        ), cluster.log("haneda")


def expect_held(flight, reason, field="not_cleared"):
    """The operator reads the reason, and keeps its flight."""
    until(
        lambda: any(reason in row.get("text", "") for _, row in flight.rows if field in row),
        30,
        reason,
    )
    assert not any("result" in row for _, row in flight.rows), flight.rows


def refusals(cluster):
    for pad in PADS["kansai"]:
        fault(cluster, "kansai-" + pad, "cover")
    with (
        fly(cluster, "kansai", "haneda", "JA03") as port,
        fly(cluster, "naha", "haneda", "JA04") as dock,
    ):
        until(lambda: dock.rows, 20, "a reservation")
        fault(cluster, "naha-A", "stop")
        expect_held(port, "a device of the port has failed")
        expect_held(dock, "the stop button was pressed", field="code")
    assert inquire(cluster, "(stopped)") == ["naha A  (stopped)"]
    cluster.wait_rows("naha", event="final", reason="the dock's emergency stop is pressed")
    cluster.wallet("bob", "reserve --port naha --from +2h")

    # The dock's emergency stop is a stop of the pad, which outlasts the switch.
    fault(cluster, "naha-A", "stop", "0")
    wait_pad(cluster, "naha", "A", refusal="", stop_pressed=False)
    release = "release-pad --port naha --pad A"
    (stop,) = cluster.wallet("naha", release, code=1)["stops"]
    cluster.wallet("naha", release, "--override", "--number", stop["number"])


def own_button(cluster):
    port = int((cluster.dir / "mqtt/port").read_text())
    paho.mqtt.publish.single("perch/device/kansai-B/stop", "ON", 1, hostname="127.0.0.1", port=port)
    cluster.wait_rows("kansai", event="final", op="stop_pad", pad="B")


def unseen_landing(cluster):
    """An object comes while the port is silent. Only a person can say that it
    is the aircraft."""

    def transitions():
        return [row for row in cluster.wallet_rows("alice", f"history {landing}") if "to" in row]

    def is_occupied():
        paho.mqtt.publish.single(
            TELEMETRY[:-1],
            json.dumps(
                {
                    "droneportId": "kansai-C",
                    "droneportStatus": "OCCUPIED",
                    "observationTime": time.strftime("%FT%TZ", time.gmtime()),
                }
            ),
            hostname="127.0.0.1",
            port=port,
        )
        return cluster.log_rows("kansai", event="pad", pad="C")[-1]["is"] == "occupied"

    port = int((cluster.dir / "mqtt/port").read_text())
    fault(cluster, "kansai-C", "outside")
    landing = cluster.wallet_rows(
        "alice",
        "reserve --port kansai --pad C --movement arrival --aircraft JA05 --from +2s --for 2m",
    )[-1]["receipts"][0]["reservation"]
    cluster.wallet("alice", f"request-clearance {landing}")
    cluster.wait_rows("kansai", event="order", order="land", aircraft="JA05")
    fault(cluster, "kansai-C", "silence")
    wait_pad(cluster, "kansai", "C", **{"is": "unknown"})

    until(is_occupied, 20, "an object on the pad")
    until(
        lambda: is_occupied() and transitions()[-1]["from"] == "cleared",
        20,
        "the clearance is withdrawn",
    )
    assert not cluster.log_rows("kansai", event="submitted", op="landed"), transitions()
    sign = (
        BIN / "perch-wallet",
        "landed",
        "kansai/C",
        landing,
        "--touchdown=within",
        "--config",
        cluster.conf("kansai"),
        "--lang",
        "en",
    )
    assert run(*sign)[0] == 0, "the report"
    for name in "silence", "outside":
        fault(cluster, "kansai-C", name, "0")
    # This sensor names no aircraft, so it may only have seen the worker leave.
    missed = "reported as occupied, but its device sees nothing"
    cluster.wait_rows("kansai", event="final", op="unusable", pad="C", reason=missed)
    cluster.wallet("kansai", "vacated --port kansai --pad C")
    until(lambda: transitions()[-1]["to"] == "released", 20, "the landing's end")
    assert run(*sign)[0] != 0, "a second report"


def nothing_ended(cluster):
    """No refusal and no outage of the broker has ended a reservation."""
    for port in PADS:
        states = [row.get("to") for row in cluster.wallet_rows("alice", f"history --port {port}")]
        assert "confirmed" in states and not {"revoked", "no_show"} & set(states), (port, states)


def try_pad(cluster, name, *options, port="naha"):
    """Start a controller for a port's devices, without a ledger."""
    with open(cluster.dir / "logs" / f"{name}.log", "a") as log:
        cluster.processes[name] = subprocess.Popen(
            [
                CONTROLLER,
                "--config",
                cluster.conf(port),
                "--try",
                "--json",
                "--data",
                cluster.dir / name,
                *options,
            ],
            stdin=subprocess.PIPE,
            stdout=log,
            stderr=log,
        )


def second_controller(cluster):
    try_pad(cluster, "rival")
    for log in "naha", "rival":
        wait_pad(
            cluster,
            log,
            "A",
            **{"is": "unknown", "refusal": "two controllers command this pad; stop one"},
        )
    cluster.processes["rival"].kill()
    wait_pad(cluster, "naha", "A", refusal="")


def broker_fails(cluster):
    """A frozen broker is a link on which nothing arrives."""
    pid = cluster.pid("broker")
    os.kill(pid, signal.SIGSTOP)
    try:
        wait_pad(cluster, "naha", "A", refusal="no link to the MQTT broker")
    finally:
        cluster.script("kill", "broker")
    cluster.script("restart", "kansai")  # it starts while the broker is down
    wait_pad(cluster, "kansai", "A", refusal="no link to the MQTT broker")
    cluster.script("restart", "broker")
    wait_pad(cluster, "naha", "A", refusal="")
    wait_pad(cluster, "kansai", "A", refusal="", **{"is": "empty"})


def secure_broker(cluster):
    """Give the broker a second port, with TLS and a password. Return it."""
    port = cluster.free_ports(1)
    (cluster.dir / "password").write_text("right\n")
    for command in [["mosquitto_passwd", "-c", "-b", "users", "naha", "right"]] + [
        [
            *split("openssl req -x509 -newkey ed25519 -nodes -subj /CN=localhost"),
            "-keyout",
            name + ".key",
            "-out",
            name + ".pem",
        ]
        for name in ("own", "other")
    ]:
        assert run(*command, cwd=cluster.dir)[0] == 0, command
    for name in "password", "users":
        (cluster.dir / name).chmod(0o600)
    text = cluster.conf("broker").read_text()
    cluster.conf("broker").write_text(
        f"per_listener_settings true\n{text}listener {port} 127.0.0.1\n"
        f"certfile {cluster.dir}/own.pem\nkeyfile {cluster.dir}/own.key\n"
        f"password_file {cluster.dir}/users\n"
    )
    cluster.script("restart", "broker")
    return port


def tls(cluster):
    port = secure_broker(cluster)
    cluster.script("stop", "naha")
    for name, host, ca, password, text in [
        ("stranger", "localhost", "other", "password", "no link"),
        ("misnamed", "127.0.0.1", "own", "password", "no link"),
        ("guesser", "localhost", "own", "users", "not authorised"),
        ("right", "localhost", "own", "password", "connected to"),
    ]:
        try_pad(
            cluster,
            name,
            "--mqtt-broker",
            f"mqtts://{host}:{port}",
            "--mqtt-ca",
            cluster.dir / f"{ca}.pem",
            "--mqtt-user",
            "naha",
            "--mqtt-password",
            cluster.dir / password,
        )
        until(lambda: text in cluster.log(name), 20, name + " says " + text)
    until(
        lambda: any(row["is"] != "unknown" for row in cluster.log_rows("right", event="pad")),
        20,
        "a known pad",
    )
    for name in "stranger", "misnamed", "guesser":
        assert "connected to" not in cluster.log(name), cluster.log(name)


def start_strict_broker(cluster, port):
    """Start a broker that knows its users by their certificates, and has the
    handbook's rules. A neighbour has the same rules for another port."""
    rules = re.search(
        "```text\n(user .*?)```", (ROOT / "run/docs/extras/drivers/iso5491.md").read_text(), re.S
    ).group(1)
    (cluster.dir / "acl").write_text(rules + rules.split("\n\n")[0].replace(DEVICE, "neighbour"))
    for user in "haneda", "airway", DEVICE, "neighbour":
        assert (
            run(
                *split("openssl req -x509 -newkey ed25519 -nodes"),
                "-subj",
                "/CN=" + user,
                *split("-CA own.pem -CAkey own.key"),
                "-keyout",
                user + ".key",
                "-out",
                user + ".pem",
                cwd=cluster.dir,
            )[0]
            == 0
        ), user
    cluster.conf("strict").write_text(
        f"listener {port} 127.0.0.1\ncafile {cluster.dir}/own.pem\n"
        f"certfile {cluster.dir}/own.pem\nkeyfile {cluster.dir}/own.key\n"
        "require_certificate true\nuse_identity_as_username true\n"
        f"acl_file {cluster.dir}/acl\nuser root\n"
    )
    cluster.start("strict", cluster.dir / "mqtt/perch-broker", "-c", cluster.conf("strict"))


class Listener:
    """A user of the strict broker that subscribes to every topic."""

    def __init__(self, cluster, user, port):
        self.got, is_subscribed = [], []
        version = getattr(paho.mqtt.client, "CallbackAPIVersion", None)
        self.client = client = paho.mqtt.client.Client(*([version.VERSION2] if version else []))
        client.tls_set(*(cluster.dir / name for name in ("own.pem", user + ".pem", user + ".key")))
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


def own_commands(cluster, port, shows):
    """Only a port itself gets its commands, and can answer them."""
    device, neighbour = (Listener(cluster, u, port) for u in (DEVICE, "neighbour"))
    controller = cluster.processes["certified"].stdin

    def is_commanded():
        controller.write(b"expect A JA01 60s\n")
        controller.flush()
        return shows("", "empty") and device.last("/cmd")

    command = until(is_commanded, 20, "a command")
    asked = {**json.loads(command.payload), "request_kind": 2, "result": False}
    neighbour.send(command.topic + "Res", **asked, info="false answer")
    neighbour.send(command.topic, utm_id="false command")
    device.send(command.topic + "Res", **asked, info="true answer")
    until(lambda: shows("the port refuses: true answer", "empty"), 20, "the port's answer")

    device.send(QUESTION + DEVICE, droneport_reservation_id="none")
    until(lambda: device.last("res/"), 20, "an answer to the port's question")
    assert not neighbour.got, [m.topic for m in neighbour.got]
    assert not any(b"false command" in m.payload for m in device.got), "forged"
    for user in device, neighbour:
        user.client.disconnect()


def own_topics(cluster):
    """Only a port itself can report on its pad."""
    port = cluster.free_ports(1)

    def file(name):
        return cluster.dir / name

    def report(user, topic, **fields):
        paho.mqtt.publish.single(
            TELEMETRY + topic,
            json.dumps(
                {
                    "droneportId": DEVICE,
                    "droneportStatus": "EMPTY",
                    "observationTime": time.strftime("%FT%TZ", time.gmtime()),
                    **fields,
                }
            ),
            qos=1,
            hostname="localhost",
            port=port,
            tls={
                "ca_certs": file("own.pem"),
                "certfile": file(user + ".pem"),
                "keyfile": file(user + ".key"),
            },
        )

    def shows(refusal, state, **fields):
        for topic in DEVICE, "neighbour":
            report("neighbour", topic, invasionFlag=True)
        report(DEVICE, DEVICE, **fields)
        return any(
            row["refusal"] == refusal and row["is"] == state
            for row in cluster.log_rows("certified", event="pad")
        )

    start_strict_broker(cluster, port)
    common = [
        "--mqtt-broker",
        f"mqtts://localhost:{port}",
        "--mqtt-ca",
        file("own.pem"),
        "--pads",
        "A",
        "--mqtt-devices",
        "A:" + DEVICE,
        "--mqtt-telemetry",
        TELEMETRY + "+",
    ]
    try_pad(
        cluster,
        "certified",
        *common,
        "--mqtt-cert",
        file("haneda.pem"),
        "--mqtt-key",
        file("haneda.key"),
        port="kansai",
    )
    until(lambda: "connected to" in cluster.log("certified"), 20, "a connection")
    try_pad(cluster, "uncertified", *common, port="kansai")
    until(lambda: "no link" in cluster.log("uncertified"), 20, "a refusal")

    until(lambda: shows("", "empty"), 20, "an empty pad")
    own_commands(cluster, port, shows)
    until(
        lambda: shows("the port reports an error: 503", "empty", errorCode=503),
        20,
        "the port's own error",
    )
    assert "intruder" not in cluster.log("certified"), cluster.log("certified")
    assert "connected to" not in cluster.log("uncertified"), cluster.log("uncertified")

    caller = Caller(
        Service(
            cluster,
            "airway",
            *common[:4],
            *common[-2:],
            "--mqtt-cert",
            file("airway.pem"),
            "--mqtt-key",
            file("airway.key"),
            "--port-id",
            DEVICE + "=kansai/A",
        ),
        "alice",
    )
    until(
        lambda: (
            shows("", "empty", windSpeed=4)
            and caller.ok("GET", "/environment/" + DEVICE)["windSpeed"] == 4
        ),
        20,
        "the wind",
    )


def link_swallows_packets(cluster):
    """A listener with a full queue answers no packet. The controller gives up
    within seconds, so it also connects soon after the link is back."""
    with (
        socket.create_server(("127.0.0.1", 0), backlog=0) as hole,
        socket.create_connection(hole.getsockname()),
    ):
        try_pad(cluster, "cut-off", "--mqtt-broker", "mqtt://{}:{}".format(*hole.getsockname()))
        until(lambda: "(no response to the keep-alive)" in cluster.log("cut-off"), 20, "a new try")


def wrong_settings(cluster):
    for port, option, value, text in [
        ("naha", "dialect", "px4", "expected iso5491 or dji"),
        ("naha", "mqtt-broker", "127.0.0.1:1883", "expected mqtts://"),
        ("naha", "mqtt-broker", "mqtt://a:99999", "from 1 to 65535"),
        ("naha", "mqtt-ca", cluster.conf("naha"), "needs TLS"),
        ("naha", "mqtt-password", cluster.conf("naha"), "mqtt-user"),
        ("naha", "mqtt-devices", "A:#", "like A:DOCK1"),
        ("naha", "pads", "Z", "this pad has no device"),
        ("naha", "dji", cluster.conf("naha"), "correct line 1"),
        ("naha", "mqtt-cert", cluster.conf("naha"), "needs TLS"),
        ("kansai", "mqtt-telemetry", "a/b+", "expected one topic"),
        ("kansai", "mqtt-telemetry", "a/+/+", "expected one topic"),
        ("kansai", "mqtt-telemetry", "a/#/b", "expected one topic"),
    ]:
        code, _, err = run(
            CONTROLLER,
            "--config",
            cluster.conf(port),
            "--try",
            "--data",
            cluster.dir / "wrong",
            "--pads",
            ",".join(PADS[port]),
            "--" + option,
            value,
            stdin=subprocess.DEVNULL,
        )
        assert code == 2 and text in err, (option, code, err)


def test_faults():
    with start_cluster() as cluster:
        wrong_settings(cluster)
        wait_known(cluster)
        unseen_landing(cluster)
        wait_known(cluster)
        refusals(cluster)
        own_button(cluster)
        second_controller(cluster)
        broker_fails(cluster)
        nothing_ended(cluster)
        tls(cluster)
        own_topics(cluster)
        link_swallows_packets(cluster)
