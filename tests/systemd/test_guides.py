"""tests/systemd/test_guides.py -- follows run/docs/operating with the Debian package
and its real units. See README.md."""

import csv
import json
import os
import re
import time
from pathlib import Path

from containers import Containers

import airways
from cluster import until
from handbook import handbook, steps

# An aircraft takes off before each of these sections, and lands after it.
IN_FLIGHT = (
    "A disk was lost",
    "Replace a machine",
    "Replace a port's computer",
    "Back up, and restore",
    "Most nodes are lost",
    "An evaluator",
    "Install a new release",
    "A company joins",
    "A company leaves",
)
ALLOW_WORLD = "[Service]\nReadWritePaths=/srv\n"


class Network(Containers):
    """Adds an operator and pads for the test's flights. The simulated world is
    in /srv, because real pads and aircraft outlive a port's computer."""

    def do(self, machine, command, expected=()):
        if command == "cat islands.txt":
            pads = "".join(f"T{number}," for number in range(len(IN_FLIGHT)))
            expected = [line.replace("pads=", "pads=" + pads) for line in expected]
            expected.append("operator pilot on=desk")

        out = super().do(machine, command, expected)
        if command == "sudo perch-setup controller":
            (self.top / "srv").chmod(0o777)
            self.do(machine, "sudo ln -sf /srv/world /var/lib/perch-controller/world")
            self.extend_unit(machine, "perch-controller", ALLOW_WORLD)
        return out

    def extend_unit(self, machine, unit, text):
        path = f"/etc/systemd/system/{unit}.service.d/test.conf"
        self.do(machine, f"echo '{text}' | sudo install -Dm644 /dev/stdin {path}")
        self.do(machine, "sudo systemctl daemon-reload")

    def wallet(self, words, operator="pilot"):
        return "".join(self.shell("desk", f"perch-wallet {words} --config {operator}.conf")[1:])

    def move(self, operator, reservation, states):
        """Request a clearance, and wait until the port has reported the movement."""
        self.do("desk", f"perch-wallet request-clearance {reservation} --config {operator}.conf")
        until(lambda: re.search(states, self.wallet(f"status {reservation}")), 60, states)

    def release_pads(self):
        """Override the stop that a restore or a reset places on all pads."""
        (stop,) = until(
            lambda: json.loads(self.wallet("inquire haneda --json"))["stops"], 60, "the stop"
        )
        self.do(
            "tower2",
            f"sudo perch-wallet release-pad --port haneda --all-pads --number {stop['number']}"
            " --override --genesis genesis.zpl --key /etc/perch/controller.key",
        )

    def take_off(self, operator, number):
        """Return the landing's id once the aircraft is in the air."""
        booked = self.wallet(
            f"pair --port haneda --pad T{number} --from +8s --for 55s --aircraft JA{number}"
            f" --to-port haneda --to-pad T{number} --arrive +68s --carried-away",
            operator,
        )
        ids = re.findall(r"reservation (\w{32})", booked)
        assert len(ids) == 2, booked
        self.move(operator, ids[0], "released")
        return ids[1]

    def services(self):
        """Return {(machine, unit): its properties} of all enabled services."""
        found = {}
        for machine in self.leaders:
            for block in self.do(machine, "systemctl show 'perch-*.service'").split("\n\n"):
                unit = dict(re.findall(r"(?m)^(\w+)=(.*)", block))
                if unit.get("UnitFileState") == "enabled":
                    found[machine, unit["Id"]] = unit
        return found

    def backup_age(self, node):
        metrics = self.do("desk", "curl -s 127.0.0.1:8080/metrics")
        age = re.search(rf'perch_node_backup_age_seconds{{node="{node}"}} (.*)', metrics)
        return age and float(age[1])


def check_running(network):
    """Return the services' process ids. None has failed since its start."""
    services = network.services()
    for name, unit in services.items():
        assert (unit["SubState"], unit["NRestarts"]) == ("running", "0"), name
    return {name: unit["MainPID"] for name, unit in services.items()}


def start_airway(network):
    """No operating guide starts this service. It runs with the package's settings."""
    keys = json.dumps({"keys": [airways.jwk(airways.KEY)]})
    network.follow(f"""
    desk$ echo '{keys}' >jwks.json
    desk$ sudo cp genesis.zpl* jwks.json /var/lib/perch-airway
    desk$ sudo cp pilot.key /var/lib/perch-airway/operator.key
    desk$ sudo systemctl enable --now perch-airway""")


def check_hangup(network):
    start_airway(network)
    before = check_running(network)
    assert len({unit for _, unit in before}) == 5, before
    for machine, unit in before:
        network.do(machine, f"sudo systemctl kill --signal=HUP {unit}")
    network.do("desk", "perch-wallet reserve --port haneda --from +9h --config pilot.conf")
    assert check_running(network) == before


def check_timer(network):
    """The timer itself starts a backup, also with a key that systemd keeps."""
    credential = "[Service]\nLoadCredential=node.key:/etc/perch/node.key\n"
    options = re.search("`(Environment=OPTIONS.*?)`", handbook())[1]
    network.extend_unit("red", "perch-node", credential)
    network.extend_unit("red", "perch-backup", credential + options)
    network.follow(r"""
    red$ sudo install -m600 /var/lib/perch-node/node.key /etc/perch
    red$ sudo sed -i 's|^key.*|key = /run/credentials/perch-node.service/node.key|' \
        /etc/perch/node.conf
    red$ sudo systemctl restart perch-node
    red$ until sudo perch-node doctor --config /etc/perch/node.conf; do sleep 1; done
    red$ systemctl is-active perch-backup.timer && sudo systemctl stop perch-backup.timer
    red$ sudo rm -rf /var/backups/perch/node /var/lib/perch-node/node/backed-up""")
    until(lambda: not network.backup_age("red"), 20, "red has no backup")
    network.follow("""
    red$ sed /^Randomized/d /lib/systemd/system/perch-backup.timer \\
        | sudo tee /etc/systemd/system/perch-backup.timer
    red$ sudo touch -d '2 days ago' /var/lib/systemd/timers/stamp-perch-backup.timer
    red$ sudo systemctl daemon-reload && sudo systemctl start perch-backup.timer""")
    until(lambda: network.backup_age("red"), 60, "the timer makes up for the missed night")


def check_files_of_root(network):
    """Services start from root's files, but get neither a link's target nor a
    controller's key. Outside the node's folder, restore refuses root's files."""
    for machine, name in ("sky", "node"), ("chart", "evaluator"), ("tower2", "controller"):
        network.follow(f"""
    {machine}$ sudo systemctl stop perch-{name}
    {machine}$ sudo ln -s /etc /etc/shadow /var/lib/perch-{name}/
    {machine}$ sudo perch-wallet key new --out /var/lib/perch-{name}/more.key
    {machine}$ sudo chown -R root: /var/lib/perch-{name}
    {machine}$ sudo systemctl start perch-{name}
    {machine}$ sudo stat -c %U /etc /etc/shadow /var/lib/perch-{name}/more.key | xargs
    root root {"root" if name == "controller" else "perch-" + name}""")

    network.follow("""
    sky$ sudo perch-node backup /opt/copy --config /etc/perch/node.conf
    sky$ until sudo perch-node doctor --config /etc/perch/node.conf; do sleep 1; done
    sky$ ! sudo perch-node restore --data /opt/copy --config /etc/perch/node.conf 2>&1
    chown -R perch-node: /opt/copy
    sky$ sudo chown -R perch-node: /opt/copy
    sky$ sudo perch-node restore --data /opt/copy --config /etc/perch/node.conf
    sky$ ! sudo find /opt/copy ! -user perch-node | grep .""")

    # Root's commands follow no link of a compromised node.
    network.follow("""
    sky$ sudo mkdir -p /var/lib/perch-node/trap/log
    sky$ sudo ln -s /etc/trapped /var/lib/perch-node/trap/log/lock
    sky$ ! sudo perch-node init --data /var/lib/perch-node/trap --config /etc/perch/node.conf
    sky$ test ! -e /etc/trapped
    sky$ sudo ln -s /etc/shadow /var/lib/perch-node/node/index/trap.log
    sky$ ! sudo perch-node backup /opt/trapped --config /etc/perch/node.conf 2>&1
    Permission denied
    sky$ sudo rm /var/lib/perch-node/node/index/trap.log""")


def check_shared_disk(network):
    network.follow("""
    sky$ sudo mount -t tmpfs -o size=10M none /mnt && mkdir /mnt/data /mnt/backups
    sky$ fallocate -l 3M /mnt/data/log
    sky$ /usr/libexec/perch/room-for-backup /mnt/data /mnt/backups
    sky$ fallocate -l 4M /mnt/data/log
    sky$ ! /usr/libexec/perch/room-for-backup /mnt/data /mnt/backups 2>&1
    would be 80 % full
    sky$ /usr/libexec/perch/room-for-backup /mnt/data /tmp""")


def check_flight_log(network):
    export = "perch-wallet history --csv --port haneda --config second.conf"  # of the authority
    code, log, err = network.shell("desk", export)
    assert code == 3 and "restored from a backup" in err, err
    rows = list(csv.DictReader(log.lstrip("\ufeff").splitlines()))
    landed = [row["aircraft"] for row in rows if row["landed"] and row["cleared"]]
    assert sorted(landed) == sorted(f"JA{number}" for number in range(len(IN_FLIGHT))), rows
    assert [row for row in rows if "incursion" in row["note"]] == []


def follow_in_flight(network, title, section):
    operator = "carol" if title == "A company leaves" else "pilot"
    landing = network.take_off(operator, IN_FLIGHT.index(title))
    network.follow(section)
    if title in ("Back up, and restore", "Most nodes are lost"):
        network.release_pads()

    # This landing needs the evaluator that has moved.
    if title == "An evaluator":
        network.do("chart", "sudo systemctl stop perch-evaluator")
    begun = time.monotonic()
    network.move(operator, landing, "occupied|released")
    print(f"== the aircraft has landed {time.monotonic() - begun:.0f} s after its request")
    network.do("chart", "sudo systemctl start perch-evaluator")
    check_running(network)


def test_guides():
    text = handbook()
    hosts = dict(re.findall(r"(\w+)(?: +|`, )192\.0\.2\.(\d+)", text))
    sections = [(part.split("\n")[0], part) for part in re.split("(?m)^##? ", text) if steps(part)]
    assert set(IN_FLIGHT) <= {title for title, _ in sections}

    with Network(Path(os.environ["PERCH_DEB"]), hosts) as network:
        for title, section in sections:
            print(f"== {time.strftime('%X')} {title}", flush=True)
            if title in IN_FLIGHT:
                follow_in_flight(network, title, section)
            else:
                network.follow(section)

        check_flight_log(network)
        check_timer(network)
        check_files_of_root(network)
        check_shared_disk(network)
        check_hangup(network)
        network.do("desk", "until curl -f 127.0.0.1:8080/healthz; do sleep 1; done")
