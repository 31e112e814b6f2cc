"""tests/system/test_operating.py -- runs all commands of run/docs/operating and of
run/docs/extras/fly/first-flight.md, one after another.

Each machine of the handbook is a directory here. Each command must print what
the handbook shows. tests/systemd runs the handbook with the real package.
"""

# test: ci seconds=130 needs=web

import os
import re
import urllib.error
import urllib.request
from pathlib import Path

import pytest

import node_tutorial
from cluster import ROOT, until
from handbook import HANDBOOK, Folders, handbook, steps, without_blocks


def is_healthy(web):
    """True if the perch-web at this address is healthy. Otherwise print why not."""
    try:
        with urllib.request.urlopen(f"http://{web}/healthz", timeout=20):
            return True
    except urllib.error.HTTPError as refusal:
        print(refusal.read().decode())
    except OSError as error:
        print(error)
    return False


def test_every_command():
    with Folders() as machines:
        machines.follow(handbook())
        until(lambda: is_healthy(machines.web), 20, "perch-web has followed")


def test_setup_keeps_what_the_service_has():
    with Folders() as machines:
        machines.follow("""
    blue$ ! perch-setup node 2>&1
    there is no genesis.zpl here
    blue$ echo first | tee genesis.zpl genesis.zpl.members node.key && perch-setup node
    blue$ cd /var/lib/perch-node && ! perch-setup node && test -e node.key
    blue$ test ! -e node.key && echo second >node.key && ! perch-setup node 2>&1 && rm node.key
    node.key differs
    blue$ echo second >genesis.zpl && ! perch-setup node 2>&1
    genesis.zpl differs
    blue$ ! grep -r second /var/lib/perch-node""")


def test_the_first_flight():
    """Without routers and autopilots, the guide leads to ports that list both
    aircraft, and to wallets that wait for them."""
    found = steps(without_blocks((HANDBOOK / "../extras/fly/first-flight.md").read_text()))
    ports = {}

    def udp_port(address):
        port = ports.setdefault((machine, address.group()), machines.first + len(ports))
        return f"127.0.0.1:{port}"

    def has_printed(name, text):
        (program,) = (each for each in machines.running if each[0] == name)
        assert machines.running[program].poll() is None, name + " has ended"
        return text in machines.log(*program).read_text()

    with Folders() as machines:
        for machine, command, expected in found:
            command = re.sub(r"[\d.]+:145\d\d", udp_port, command)
            if command.startswith("perch-wallet fly"):
                until(lambda: has_printed("haneda", "newest state"), 30, "the ledger runs")
                machines.start(machine, command.split())
            elif re.match(r"perch-\w+ --config", command):
                machines.start(machine, command.split())
            elif not command.startswith("mavlink-routerd"):
                machines.do(machine, command, expected)

        for name in "haneda", "kansai":
            for text in "JA01XY is listed", "JA02XY is listed":
                until(lambda: has_printed(name, text), 20, text)
        for name in "alice", "bob":
            until(lambda: has_printed(name, "aircraft's telemetry"), 20, name + " waits")


@pytest.mark.separate
def test_the_tutorial():
    def page_is_healthy(picture, address, printed):
        until(lambda: is_healthy(address.removeprefix("http://")), 20, picture)

    node_tutorial.follow(page_is_healthy)


def sources():
    for folder in "shared", "services":
        for top, _, names in os.walk(ROOT / folder):
            for name in names:
                if name.endswith(".c"):
                    yield Path(top, name).read_text()


def test_every_message():
    """Each message that the handbook explains must be in the source code."""
    symptoms = " ".join(re.findall(r"^\*\*Symptom:.*", handbook(), re.M))
    quoted = [words for words in re.findall("`(.*?)`", symptoms) if " " in words]
    code = re.sub(r'"\s*"', "", "\n".join(sources()))
    assert len(quoted) >= 20, quoted
    assert [words for words in quoted if words not in code] == [], "no program says this"


def test_every_alert():
    """Each alert must be a symptom in the handbook."""
    alerts = re.findall(r"alert: (\w+)", (ROOT / "run/conf/alerts.yml").read_text())
    symptoms = " ".join(re.findall(r"^\*\*Symptom:.*", handbook(), re.M))
    assert set(re.findall(r"`(Perch\w+)`", symptoms)) == set(alerts)
