"""tests/upgrade/test_from_release.py -- upgrades a running network of the real
programs of a release 1.x to protocol version 3, as
run/docs/operating/upgrade.md says.

    run/test.sh upgrade OLD_BIN

Two companies reserve all the time. While the servers are upgraded, an aircraft
takes off every few seconds. The protocol version is planned too early, and must
wait for these aircraft and for a made-up one. The staff of kobe leave a stop
and a closure in place. The controller of naha is upgraded too late. At the end,
each acknowledged transaction must be in the ledger, and each aircraft must have
landed with a clearance, in its first window.
"""

import contextlib
import csv
import itertools
import os
import re
import threading
import time
import urllib.request
from pathlib import Path

import pytest

from cluster import BIN, WALLET_S, Cluster, finals, print_gap, run, set_line, until, wait_finals
from lines import Lines

OLD, NEW = Path(os.environ["PERCH_OLD_BIN"]), BIN
OLD_RELEASE, NEW_RELEASE = (run(at / "perch-node", "--version")[1].split()[1] for at in (OLD, NEW))
IS_FROM_1_0 = OLD_RELEASE == "1.0.0"
VERSION = 3
NODES = {"raft": ("blue", "white", "sky"), "bft": ("blue", "white", "sky", "red")}
EVALUATORS = "chart", "atlas"
FORGOTTEN = "late"  # an evaluator that is upgraded only after the protocol version
PORTS = "haneda", "kansai", "naha"
BY_HAND = "kobe"  # a port that runs no controller before the protocol version
WALLETS = "alice", "bob", "carol", "authority", "second"
RATE = 10  # transactions a second
TAKE_OFF_EVERY_S = 5
SPEED = 12  # a flight takes 50 s, a landing 2.5 s, a stay 5 s
WATCHED_S = 20  # an old controller gets so long to give a wrong order
MONTH = time.strftime("%Y-%m", time.gmtime())


class Network(Cluster):
    """A network that the old release's new-network has made. Each service can
    run either release; `programs` is that of the administrator's machine."""

    def __init__(self, engine):
        super().__init__(programs=OLD)
        self.engine, self.nodes = engine, NODES[engine]
        self.kinds = {
            **dict.fromkeys(self.nodes, "node"),
            **dict.fromkeys((*EVALUATORS, FORGOTTEN), "evaluator"),
            **dict.fromkeys(PORTS, "controller"),
            "page": "web",
            BY_HAND: "controller",
        }

    def try_script(self, *words):
        return 0, "", ""  # run/cluster.sh has started nothing

    def conf(self, name):
        return self.dir / name / f"{self.kinds.get(name, name)}.conf"

    wallet_conf = conf

    def address(self, name):
        return f"127.0.0.1:{self.first_port + 3 * list(self.kinds).index(name)}"

    def public_key(self, name):
        return re.search("public (.*)", self.conf(name).with_suffix(".key").read_text())[1]

    def evaluator(self, *names):
        return ",".join(f"{self.public_key(name)}@tcp://{self.address(name)}" for name in names)

    def write_files(self):
        approvals = "" if IS_FROM_1_0 else "approvals=1"
        parties = [
            f"network cluster engine={self.engine} max-faulty={len(self.nodes) - 3} {approvals}",
            *(f"node {name} {self.address(name)}" for name in self.nodes),
            *(f"evaluator {name} {self.address(name)}" for name in (*EVALUATORS, FORGOTTEN)),
            *(f"port {name} pads={','.join('ABCDEFGHIJKLMNOP')} driver=sim" for name in PORTS),
            f"port {BY_HAND} pads=A,B,C driver=sim",
            *(f"operator {name} quota=9999" for name in ("alice", "bob", "carol")),
            f"page page {self.address('page')}",
            "observer observer\nauthority\nauthority second\n",
        ]
        (self.base / "list").write_text("\n".join(parties))
        code, _, err = run(OLD / "perch-wallet", "new-network", "list", cwd=self.base)
        assert code == 0, err

        (self.dir / "logs").mkdir()
        for name in WALLETS:
            set_line(self.conf(name), f"timeout = {WALLET_S}s")
        for name in *PORTS, BY_HAND:
            self.set_conf(name, "sim-world = ../world")
            self.set_conf(name, f"sim-speed = {SPEED}")
        if not IS_FROM_1_0:
            self.set_conf("page", "public = yes")

    def up(self):
        self.write_files()
        for name in self.nodes:
            self.run_node(name, "init")
        for name in self.kinds:
            if name != BY_HAND:
                self.launch(name, OLD)

        for port in PORTS:
            price = "--name", "base", "--price", "300 + 20 * length", "--currency", "JPY"
            self.wallet("authority", "set-price", "--port", port, *price)
            self.wait_rows(port, event="synced", synced=True)
        self.wallet("authority", "set-approvals", "--keys", 2)

    def remove_setting(self, name, setting):
        path = self.conf(name)
        path.write_text(re.sub(f"^{setting} = .*\n", "", path.read_text(), flags=re.M))

    def launch(self, name, release):
        options = ["--json"] * (self.kinds[name] == "controller")
        if name in self.nodes and release == NEW:
            keys = map(self.public_key, (*EVALUATORS, FORGOTTEN))
            options += [f"--evaluator-key={key}" for key in keys]
        program = release / f"perch-{self.kinds[name]}"
        self.start(name, program, "--config", self.conf(name), *options)

    def stop_cleanly(self, name):
        process = self.processes[name]
        self.stop(name)
        assert process.returncode == 0, name

    def install(self, name, release):
        self.stop_cleanly(name)
        self.launch(name, release)

    def staff(self, release, command):
        """Run a command of the wallet with the key of the port BY_HAND."""
        code, out, err = run(
            *(release / "perch-wallet", *command.split(), "--port", BY_HAND),
            *("--key", self.conf(BY_HAND).with_suffix(".key"), "--config", self.conf("alice")),
        )
        assert code == 0, out + err

    def decide(self, *command):
        assert self.wallet("second", *command, code=1)["code"] == "approvals"
        self.wallet("authority", *command)

    def versions(self):
        return {self.chains(name)[0]["numbers"]["protocol_version"] for name in self.nodes}

    def observe(self, *words):
        return run(NEW / "perch-observer", *words, "--config", self.conf("observer"))

    def http_status(self, path):
        try:
            with urllib.request.urlopen(f"http://{self.address('page')}{path}", timeout=20):
                return 200
        except OSError as error:
            return getattr(error, "code", None)

    def export(self, evaluator, *command):
        """Return the CSV rows of all ports, once this evaluator has them."""

        def ask(port):
            code, out, _ = run(
                *(self.programs / "perch-wallet", *command, "--csv", "--port", port),
                *("--evaluator", self.evaluator(evaluator), "--config", self.conf("alice")),
            )
            return code == 0 and out.lstrip("\ufeff").splitlines()

        files = (until(lambda: ask(port), 30, f"{evaluator}: {command}") for port in PORTS)
        return [row for file in files for row in csv.DictReader(file)]

    def statement(self, evaluator):
        return self.export(evaluator, "statement", "--month", MONTH)


class Flight(Lines):
    def __init__(self, network, number, releases):
        company = ("alice", "bob")[number % 2]
        origin, self.goal = PORTS[number % 3], PORTS[(number + 1) % 3]
        self.aircraft, self.release = f"JA{number:04}", releases[company]
        super().__init__(
            *(self.release / "perch-wallet", "fly", "--from", origin, "--to", self.goal),
            *("--aircraft", self.aircraft, "--max-price", 5000),
            *("--json", "--config", network.conf(company)),
        )

    def time_of(self, leg, step):
        found = (at for at, row in self.rows if (row.get("leg"), row.get("step")) == (leg, step))
        return next(found, None)

    def has_landed(self):
        return bool(self.time_of("arrival", "occupied"))

    def is_airborne(self):
        return bool(self.time_of("departure", "released")) and not self.has_landed()

    def waits_for(self, port):
        is_open = self.time_of("arrival", "requested") and not self.time_of("arrival", "cleared")
        return self.goal == port and is_open


class Service(contextlib.ExitStack):
    """The companies' reservations and flights."""

    def __init__(self, network):
        super().__init__()
        self.network, self.flights = network, []
        self.releases = {"alice": OLD, "bob": OLD}
        self.traffic = self.enter_context(
            Lines(
                *(OLD / "perch-traffic", "--rate", RATE, "--skip", 24),
                *("--config", network.conf("alice"), "--other", network.dir / "bob/bob.key"),
            )
        )
        self.start_take_offs()

    def start_take_offs(self):
        self.closed = threading.Event()
        self.dispatcher = threading.Thread(target=self.dispatch)
        self.dispatcher.start()

    def __exit__(self, *why):
        self.stop_take_offs()
        return super().__exit__(*why)

    def dispatch(self):
        for number in itertools.count(len(self.flights)):
            self.flights.append(self.enter_context(Flight(self.network, number, self.releases)))
            if self.closed.wait(TAKE_OFF_EVERY_S):
                return

    def stop_take_offs(self):
        self.closed.set()
        self.dispatcher.join()

    def airborne(self):
        return [flight for flight in self.flights if flight.is_airborne()]

    @contextlib.contextmanager
    def step(self, text):
        """Do a step while aircraft fly. Then landings and reservations must go on."""
        flying = until(self.airborne, 30, "an aircraft is in the air")
        print(f"{time.strftime('%X')} {text}: {len(flying)} in the air", flush=True)
        yield
        flying = until(self.airborne, 30, "an aircraft is in the air")
        until(lambda: any(flight.has_landed() for flight in flying), 60, "a landing")
        wait_finals(self.traffic, RATE)


def with_rollback(names):
    """Return (name, release) for each restart. The first program is rolled back once."""
    return [(names[0], NEW), (names[0], OLD), *((name, NEW) for name in names)]


def title(name, release):
    return f"{'upgrade' if release == NEW else 'roll back'} {name}"


def upgrade_nodes(network, service):
    for name, release in with_rollback(network.nodes):
        until(lambda: network.observe("--may-stop", name, "--keep-disk")[0] == 0, 60, "may stop")
        with service.step(title(name, release)):
            early = "upgrade", "--protocol-version", VERSION, "--timeout", "1s"
            assert network.wallet("authority", *early, code=1)["code"] == "not_ready"
            network.install(name, release)


def upgrade_evaluators(network, service):
    for name, release in with_rollback(EVALUATORS):
        with service.step(title(name, release)):
            network.install(name, release)
            network.statement(name)


def upgrade_clients(network, service):
    """The controller of naha stays old at first. It must give no order."""
    for port in "haneda", "kansai":
        network.remove_setting(port, "evaluator")
        network.install(port, NEW)
    network.set_conf("page", "public = yes")
    network.install("page", NEW)
    until(lambda: network.http_status("/api/v1/ports") == 200, 30, "the page is public")
    service.releases = {"alice": NEW, "bob": NEW}

    orders = len(network.log_rows("naha", event="order", order="land"))
    slot = "--port naha --pad P --from +5s --for 3m --aircraft LATE --max-price 5000"
    landing = network.wallet("alice", "reserve " + slot)["receipts"][0]["reservation"]
    network.wallet("alice", "request-clearance --movement arrival", landing)
    time.sleep(WATCHED_S)
    assert len(network.log_rows("naha", event="order", order="land")) == orders
    assert network.wallet("alice", "status", landing)["request"]["state"] == "open"

    network.install("naha", NEW)
    network.wait_rows("naha", event="order", order="land", aircraft="LATE")


def reassign_a_flight(network):
    route = "--port naha --from +20m --to-port kansai --arrive +28m --for 2m"
    row = network.wallet("alice", f"pair {route} --aircraft BROKEN --max-price 5000")
    take_off = row["receipts"][0]["reservation"]
    network.wallet_rows("alice", "reassign", take_off, "--aircraft", "SPARE")
    network.wallet_rows("alice", "cancel", take_off)


def was_flown(row):
    return row["aircraft"].startswith("JA")


def plan_version(network):
    assert "--protocol-version 3" in network.observe("--status")[1]
    command = "upgrade", "--protocol-version", VERSION, "--evaluator"
    row = network.wallet("second", *command, network.evaluator(*EVALUATORS, FORGOTTEN), code=1)
    assert f"{network.address(FORGOTTEN)} has the old release {OLD_RELEASE}" in row["text"], row

    height = network.chains("blue")[0]["height"] + 15 * RATE
    network.decide(*command, network.evaluator(*EVALUATORS), "--height", height, "--force")


def raise_version(network, service):
    network.staff(OLD, "report-unusable --pad A --reason sweeping")
    network.staff(OLD, "close-pad --pad B --reason crack --until +15m")
    slot = f"--port {BY_HAND} --pad C --from +5s --for 15m --aircraft PHANTOM --max-price 5000"
    phantom = network.wallet("carol", "reserve " + slot)["receipts"][0]["reservation"]

    plan_version(network)
    until(lambda: "with the reservation " + phantom in network.log("blue"), 90, "it is logged")
    network.decide("set-party", "--party", network.public_key("carol"), "--set", "suspended")
    network.decide("terminate", phantom, "--reason", "phantom")
    with service.step("the version waits"):
        pass
    assert VERSION not in network.versions()

    service.stop_take_offs()
    until(lambda: network.versions() == {VERSION}, 120, "the version is in force")

    until(lambda: "All queries are refused" in network.log(FORGOTTEN), 30, "it has stopped")
    network.stop(FORGOTTEN)
    network.launch(FORGOTTEN, NEW)


def check_stop(network):
    """The new controller withdraws the old report, but obeys the stop."""
    port = network.wallet("alice", "inquire", BY_HAND)
    assert [one["pads"] for one in port["closures"]] == [["B"]], port
    (stop,) = port["stops"]
    assert (stop["pads"], stop["reason"]) == (["A"], "sweeping")

    network.launch(BY_HAND, NEW)
    slot = f"--port {BY_HAND} --pad A --from +5s --for 3m --aircraft HELD --max-price 5000"
    landing = network.wallet("alice", "reserve " + slot)["receipts"][0]["reservation"]
    network.wallet("alice", "request-clearance --movement arrival", landing)
    time.sleep(WATCHED_S)
    assert network.log_rows(BY_HAND, event="order", order="land") == []

    network.staff(NEW, f"release-pad --pad A --override --number {stop['number']}")
    network.wait_rows(BY_HAND, event="order", order="land", aircraft="HELD")


def fly_again(network, service):
    reassign_a_flight(network)
    count = len(service.flights) + 2 * len(PORTS)
    service.start_take_offs()
    until(lambda: len(service.flights) >= count, 60, "each company books each route again")
    service.stop_take_offs()


def check_flights(network, flights):
    for flight in flights:
        until(lambda: flight.process.poll() is not None, 120, flight.aircraft + " arrives")
        assert flight.stop() == 0 and flight.rows[-1][1]["code"] == "arrived", flight.rows

    # The note names each incursion, go-around, diversion and withdrawn clearance.
    log = [row for row in network.export("chart", "history") if was_flown(row)]
    assert [row for row in log if row["note"] or not row["cleared"]] == []
    assert sorted(row["aircraft"] for row in log if row["landed"]) == [f.aircraft for f in flights]
    wait = max(f.time_of("arrival", "cleared") - f.time_of("arrival", "requested") for f in flights)
    print(f"{len(flights)} flights have landed, after {wait:.1f} s without a clearance at most")


def check_ledger(network, traffic):
    print_gap(traffic)
    assert [row for _, row in traffic.rows if row["status"] != "final"] == []
    assert {row["code"] for _, row in traffic.rows} <= {"granted", "slot_taken", "price"}
    network.expect_all([row for _, row in finals(traffic)])
    network.wait_agreement()
    until(lambda: network.http_status("/healthz") == 200, 30, "the page follows the ledger")
    for name, process in network.processes.items():
        assert process.poll() is None and "invariant" not in network.log(name), name


def check_statements(network, settled):
    """Settled lines stay. An upgraded archive equals one that is built from the blocks."""
    now = network.statement("chart")
    old_columns = [{name: row[name] for name in settled[0]} for row in now]
    assert [row for row in settled if row not in old_columns] == []
    assert {(row["payment"], row["reason"]) for row in now if was_flown(row)} == {("due", "used")}
    assert network.statement(FORGOTTEN) == now

    network.stop_cleanly("atlas")
    (network.dir / "atlas/evaluator").rename(network.dir / "atlas/evaluator.old")
    network.launch("atlas", NEW)
    assert network.statement("atlas") == now
    print(f"{len(settled)} settled lines have stayed; the statements have {len(now)}")


def check_late_rollback(network):
    """The old node refuses a ledger of the new version, and damages nothing."""
    network.install("blue", OLD)
    until(lambda: network.processes["blue"].poll() == 1, 30, "the old node stops")
    network.launch("blue", NEW)
    network.wait_agreement()
    assert "has to recover" not in network.log("blue")


@pytest.mark.parametrize("engine", NODES)
def test_upgrade(engine):
    assert NEW_RELEASE != OLD_RELEASE and OLD_RELEASE.startswith("1.")
    with Network(engine) as network, Service(network) as service:
        until(lambda: service.flights and service.flights[0].process.poll() == 0, 90, "a flight")
        settled = [row for row in network.statement("chart") if row["reason"] not in ("", "open")]
        assert any(row["reason"] == "used" for row in settled)
        network.run_node("sky", "backup", network.base / "backup")

        network.programs = NEW
        upgrade_nodes(network, service)
        upgrade_evaluators(network, service)

        raise_version(network, service)
        upgrade_clients(network, service)
        check_flights(network, service.flights)
        check_stop(network)
        fly_again(network, service)
        check_flights(network, service.flights)
        service.traffic.stop()
        check_ledger(network, service.traffic)
        check_statements(network, settled)
        network.run_node("sky", "backup", network.base / "backup")
        check_late_rollback(network)
