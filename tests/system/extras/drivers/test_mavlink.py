"""tests/system/extras/drivers/test_mavlink.py -- tests the pad driver `mavlink` with an independent
implementation.

A simulated aircraft, made with npm's node-mavlink, requests the arm
authorisation from a real perch-controller --try. The test runs with both
versions of MAVLink, with signatures, and over IPv6. Skipped if
npm or its registry cannot be reached.
"""

# test: ci seconds=90

import contextlib
import json
import os
import shutil
import subprocess
import tempfile
import threading
from pathlib import Path
from shlex import split

import pytest

from cluster import BIN, ROOT, has_ipv6, npm_package, reserve_ports, until

PACKAGE = "node-mavlink@2.3.0"
ACCEPTED, REJECTED, DENIED = 0, 1, 2
TIMEOUT, IN_USE = 3, 4


@pytest.fixture(scope="module", autouse=True)
def node_packages():
    with npm_package(PACKAGE) as packages:
        os.environ["NODE_PATH"] = f"{packages}/node_modules"
        yield
        del os.environ["NODE_PATH"]


class Talk:
    """A process that reads commands and prints JSON lines."""

    def __init__(self, *command, **more):
        self.rows = []
        self.process = subprocess.Popen(
            [str(word) for word in command],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
            bufsize=1,
            **more,
        )
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        for line in self.process.stdout:
            self.rows.append(json.loads(line))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.close()
        try:
            self.process.wait(10)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        self.reader.join(10)

    def send_line(self, line):
        self.process.stdin.write(line + "\n")
        self.process.stdin.flush()

    def wait_row(self, begin=0, seconds=10, **fields):
        """Wait for a row with these fields, after the first `begin` rows."""

        def there():
            return [r for r in self.rows[begin:] if all(r.get(k) == v for k, v in fields.items())]

        return until(there, seconds, f"{fields} in {self.rows[-5:]}")[0]

    def ask(self, line, **fields):
        """Send a command, and wait for a row with these fields."""
        begin = len(self.rows)
        self.send_line(line)
        return self.wait_row(begin, **fields)


class Airfield:
    """A controller with pad A, and the aircraft JA01 on this pad."""

    def __init__(self, version, *passphrase, address="127.0.0.1"):
        self.address = address
        self.version, self.passphrase = version, passphrase
        self.where = tempfile.mkdtemp(prefix="perch-test-")
        self.port, reserved = reserve_ports()
        self.stack = contextlib.ExitStack()
        self.stack.enter_context(reserved)

    def __enter__(self):
        log = self.stack.enter_context(open(self.path("log"), "w"))
        options = []
        if self.passphrase:
            Path(self.path("key")).touch(0o600)
            Path(self.path("key")).write_text(self.passphrase[0] + "\n")
            options = ["--mavlink-key", self.path("key")]
        self.pad = self.stack.enter_context(
            Talk(
                BIN / "perch-controller",
                *split("--port haneda --driver mavlink --pads A --try --json"),
                "--mavlink-listen",
                ("[%s]:%d" if ":" in self.address else "%s:%d") % (self.address, self.port),
                "--mavlink-vehicles",
                "7:JA01:A",
                *options,
                stderr=log,
            )
        )
        self.craft = self.sender(*self.passphrase)
        until(
            lambda: any(r.get("is") == "occupied" for r in self.pad.rows),
            20,
            f"an aircraft on the pad: {self.pad.rows}",
        )
        return self

    def __exit__(self, *error):
        self.stack.__exit__(*error)
        shutil.rmtree(self.where)

    def path(self, name):
        return Path(self.where, name)

    def sender(self, *passphrase):
        """Start a process that sends in the name of JA01."""
        return self.stack.enter_context(
            Talk(
                "node",
                ROOT / "tests/support/extras/px4.js",
                self.address,
                self.port,
                7,
                10,
                self.version,
                *passphrase,
            )
        )

    def warnings(self):
        with open(self.path("log")) as file:
            rows = [json.loads(line) for line in file if line.endswith("\n")]
        return [row["text"] for row in rows if row["level"] == "warn"]


def order(pad, line):
    assert pad.ask(line, event="order", order=line)["code"] == "ok", line


def wait_pad(pad, what, craft, line):
    """Send a command to the aircraft. Return the row with the new state
    of the pad."""
    begin = len(pad.rows)
    craft.send_line(line)
    return pad.wait_row(begin, event="pad", **{"is": what})


def arm(craft, result):
    """Request the authorisation, and check the result. Return the number that
    both fields of the answer contain."""
    ack = craft.ask("arm", name="COMMAND_ACK", result=result)
    assert (
        ack["command"] == 3001
        and ack["system"] == 10
        and ack["targetSystem"] == 7
        and ack["targetComponent"] == 1
    ), ack
    assert ack["progress"] == ack["resultParam2"], ack
    return ack["progress"]


def whole(version, *passphrase, **where):
    with Airfield(version, *passphrase, **where) as field:
        pad, craft = field.pad, field.craft
        assert pad.rows[0]["is"] == "unknown", pad.rows
        craft.wait_row(name="HEARTBEAT", system=10, autopilot=8)
        # The authorisation is rejected without a clearance, denied during
        # another movement's clearance, and accepted during a clearance for the
        # departure.
        assert arm(craft, REJECTED) == 0, "no reason is generic"
        order(pad, "land A JA01 30s")
        assert arm(craft, DENIED) == IN_USE, "the pad is cleared for a landing"
        order(pad, "depart A JA01 30s")
        assert arm(craft, ACCEPTED) == 3, "an abort must take effect soon"
        order(pad, "depart A JA01 500ms")
        begin = len(craft.rows)
        assert arm(craft, DENIED) == TIMEOUT, "less than a second is over"
        # A refusal also sends its reason as text, but not again and again.
        craft.wait_row(begin, name="STATUSTEXT", system=7, text="perch: the clearance is over")
        begin = len(craft.rows)
        arm(craft, DENIED)
        arm(craft, DENIED)
        assert not any(row["name"] == "STATUSTEXT" for row in craft.rows[begin:]), craft.rows[
            begin:
        ]
        order(pad, "depart A JA01 30s")
        arm(craft, ACCEPTED)
        craft.send_line("takeoff")
        left = pad.ask("stop A", event="order")
        assert left["code"] == "ok", left
        order(pad, "depart A JA01 30s")
        gone = wait_pad(pad, "empty", craft, "air")
        assert gone["by_air"] and gone["aircraft"] == "", gone
        # The aircraft comes back, and lands with a clearance. When it sends
        # nothing, the state of the pad is unknown.
        order(pad, "land A JA01 30s")
        craft.send_line("landing")
        there = wait_pad(pad, "occupied", craft, "ground")
        assert there["by_air"] and there["aircraft"] == "JA01", there
        assert pad.ask("land A JA01 30s", event="order")["code"] == "ok"
        wait_pad(pad, "unknown", craft, "silent")
        assert pad.ask("depart A JA01 30s", event="order")["code"] == "unreachable", (
            "nobody hears it"
        )
        wait_pad(pad, "occupied", craft, "speak")
        assert not any(r.get("is") == "empty" for r in pad.rows[pad.rows.index(there) :]), pad.rows
        assert all(r["signed"] == bool(passphrase) for r in craft.rows), craft.rows
        assert not field.warnings()


def test_version_1():
    whole(1)


def test_signed():
    whole(2, "correct horse")


@pytest.mark.separate("all guards=shared/inet,services/extras/common/mavlink")
def test_ipv6():
    if not has_ipv6():
        pytest.skip("this machine lacks the address ::1")
    whole(2, address="::1")


def test_new_key():
    """The aircraft counts although it begins in version 1."""
    with Airfield(1, "correct horse") as field:
        field.craft.wait_row(name="HEARTBEAT", signed=True)


def impersonate(field):
    """Let an impostor, who has no key, say for some seconds that the parked
    aircraft is in the air. He goes on. Return him, and what the controller has
    logged."""
    other = field.sender()
    other.send_line("air")
    until(field.warnings, 20, "a warning")
    begin = len(field.craft.rows)
    until(
        lambda: sum(r["name"] == "HEARTBEAT" for r in list(field.craft.rows)[begin:]) > 5,
        20,
        "heartbeats, one a second",
    )
    assert not any(r.get("is") == "empty" for r in field.pad.rows), field.pad.rows
    assert len(field.warnings()) == 1, field.warnings()
    return other, field.warnings()[0]


def test_impostor():
    """The pad is unknown until the impostor is silent."""
    with Airfield(2) as field:
        begin = len(field.pad.rows)
        other, warning = impersonate(field)
        assert warning.count("127.0.0.1:") == 2, warning
        assert [r["is"] for r in field.pad.rows[begin:]] == ["unknown"], field.pad.rows
        other.send_line("silent")
        field.pad.wait_row(begin, event="pad", **{"is": "occupied"})


def test_impostor_without_key():
    """The impostor has no effect."""
    with Airfield(2, "correct horse") as field:
        begin = len(field.pad.rows)
        assert "signature" in impersonate(field)[1], field.warnings()
        assert len(field.pad.rows) == begin, field.pad.rows
