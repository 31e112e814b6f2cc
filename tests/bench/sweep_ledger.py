"""tests/bench/sweep_ledger.py -- the network on which the sweep measures its calls.

It has one raft voter, an evaluator, perch-web and perch-airway. A ledger of size 1 has
20 ports with prices, 2,000 live reservations and 20,000 blocks. In this order, it holds:

- past reservations at two further ports, one in each block; an eighth are the company's;
- the flights of the next two weeks on pads a and b, of which half belong to the company;
- a night of 2,000 blocks at either size, with 80 bookings of a small company.
"""

import base64
import contextlib
import hmac
import http.client
import json
import os
import random
import shutil
import time
from datetime import datetime, timezone

import network
import perch
from machine import output, until
from pyclient import Identity

MINUTE, HOUR, DAY = 60_000, 3_600_000, 86_400_000
KEYS = {"company": "load0", "rival": "load1", "small": "load2", "authority": "authority"}
PRICE = {"price_max": 1000, "hourly_max": 60000, "currency": "JPY"}
LIMIT = perch.Price(1000, "JPY", 60000)
FLIGHTS_EACH = 50  # of an aircraft, four a day
NIGHT_EVERY = 25  # the small company books in one of so many blocks
LAST_BLOCKS = 20  # a resumed observer reads so many
PROGRAMS = {"node0": "node", "learner": "node"}  # other servers have their program's name


def utc(ms, form="%Y-%m-%dT%H:%M:%SZ"):
    return time.strftime(form, time.gmtime(ms // 1000))


def time_of(ms):
    return datetime.fromtimestamp(ms / 1000, timezone.utc)


def base64url(data):
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


@contextlib.contextmanager
def running(build, scale, size, seed):
    """Yield a filled Ledger of which only the node runs."""
    ports, blocks = max(2, round(20 * scale)) * size, max(500, round(20000 * scale))
    night, blocks = blocks // 10, blocks * size
    past = blocks - night - blocks // 200  # the flights need fewer blocks than this leaves
    with network.running(build.programs, nodes=1, wallets=3, ports=2, blocks=past) as cluster:
        network.fill(cluster, "--prices", ports=2 + ports)
        ledger = Ledger(build, cluster, size, seed)
        ledger.fill(blocks + 2 * LAST_BLOCKS, night)
        yield ledger


class Ledger:
    """The table of calls uses the attributes as the fields of its templates."""

    def __init__(self, build, cluster, size, seed):
        self.build, self.cluster, self.size, self.dir = build, cluster, size, cluster.dir
        self.random = random.Random(seed)
        self.ports = [f"p{i}" for i in range(2, cluster.json["ports"])]
        self.random.shuffle(self.ports)
        self.port, self.other_port = self.ports[:2]
        self.port_count, self.fleet = len(self.ports), len(self.ports) // 2
        self.rows, self.lines = 20 * self.fleet, 2 * FLIGHTS_EACH * self.fleet
        self.genesis = cluster.json["genesis"]
        self.company, self.rival = map(cluster.public_key, (KEYS["company"], KEYS["rival"]))
        endpoint = "tcp://" + network.address(cluster, "evaluator")
        self.evaluator = f"{cluster.public_key('evaluator')}@{endpoint}"
        self.tcp = {"web": cluster.free_ports(1), "airway": cluster.free_ports(1)}
        self.learner_port = cluster.free_ports(3)
        self.first_day = (int(time.time() * 1000) // DAY + 2) * DAY
        self.day, self.month = self.first_day + 6 * HOUR, utc(self.first_day - 2 * DAY, "%Y-%m")
        self.date, self.next_week = utc(self.day, "%F"), utc(self.day + 7 * DAY, "%F")
        self.free = self.day + 14 * DAY
        network.write_conf(cluster, "evaluator", f'request = "{endpoint}"')
        self.configure_http()

    def key(self, who):
        return network.key_file(self.cluster, KEYS[who])

    def wallet(self, who):
        """Return the beginning of a wallet's command line."""
        options = "--key", self.key(who), "--evaluator", self.evaluator, "--timeout", "50s"
        return network.command(self.cluster, "perch-wallet", *options)

    def configure_http(self):
        secret, keys = os.urandom(48), self.dir / "keys/airway.jwk"
        keys.write_text(json.dumps({"kty": "oct", "k": base64url(secret)}))
        keys.chmod(0o600)
        claims = {"iss": "a", "aud": "a", "operator_id": "company", "exp": self.day // 1000}
        signed = ".".join(base64url(json.dumps(x).encode()) for x in ({"alg": "HS256"}, claims))
        self.token = f"{signed}.{base64url(hmac.digest(secret, signed.encode(), 'sha256'))}"

        airway = {"company": f"company={self.key('company')}", "data": self.dir / "data/airway"}
        airway |= {"jwt-keys": keys, "jwt-issuer": "a", "jwt-audience": "a", "max-untold": 60000}
        for name, more in ("airway", airway), ("web", {"evaluator": self.evaluator}):
            settings = {"genesis": self.genesis, "listen": f"127.0.0.1:{self.tcp[name]}", **more}
            self.cluster.conf(name).write_text(
                "".join(f'{option} = "{value}"\n' for option, value in settings.items())
            )

    # ---- the content ----

    def leg(self, aircraft, number, offset):
        """Return the port and the start of both halves of an aircraft's flight. Each
        aircraft shuttles between two ports of its own."""
        leaves = self.day + number // 4 * DAY + number % 4 * 3 * HOUR + offset
        ports = [self.ports[2 * aircraft + (number + half) % 2] for half in (0, 1)]
        return [(ports[0], leaves), (ports[1], leaves + 20 * MINUTE)]

    def book_fleet(self, client, name, pad):
        """Return the first take-off of the first aircraft."""
        operations = []
        for aircraft in range(self.fleet):
            offset = self.random.randrange(1, 60) * MINUTE if aircraft else 0
            for number in range(FLIGHTS_EACH):
                for half, (port, start) in enumerate(self.leg(aircraft, number, offset)):
                    fields = {"port": port, "pad": pad, "start": start, "end": start + 5 * MINUTE}
                    fields |= {"pair": 1 + number, "movement": 1 + half, **PRICE}
                    operations.append(("reserve", {"aircraft": f"{name}{aircraft}", **fields}))
        made = [client.submit(*operations[i : i + 50]) for i in range(0, len(operations), 50)]
        return made[0][0].reservation.id

    def fill(self, height, night):
        def reserve(client, port, start, length=MINUTE, **more):
            fields = {"port": port, "pad": "d", "start": start, "end": start + length}
            return client.submit(("reserve", fields | PRICE | more))[0].reservation

        with contextlib.ExitStack() as stack:
            company, rival, small = (
                stack.enter_context(perch.Client(self.genesis, self.key(who)))
                for who in ("company", "rival", "small")
            )
            self.flight = self.book_fleet(company, "JA", "a")
            self.book_fleet(rival, "JB", "b")
            legs = [(port, "c", time_of(start)) for port, start in self.leg(0, 0, -4 * HOUR)]
            most = dict.fromkeys(("departure_price_max", "arrival_price_max"), LIMIT)
            self.lone = company.fly("JR", *legs, **most).departure.id
            now, landing = int(time.time() * 1000), {"aircraft": "JL", "movement": 2}
            made = reserve(
                company, self.other_port, now + 5000, 3 * HOUR, **landing, price_max=9000
            )
            self.landing = made.id

            def churn(blocks):
                for _ in range(blocks // 2):
                    port = self.random.choice(self.ports)
                    rival.cancel(reserve(rival, port, self.first_day - HOUR))

            # Both sizes end equally far behind a snapshot.
            churn(height - night - network.final_height(self.cluster, "node0"))
            self.night = network.final_height(self.cluster, "node0") + 1
            self.night_events = night // NIGHT_EVERY
            for _ in range(self.night_events):
                churn(NIGHT_EVERY - 1)
                self.last = reserve(small, self.port, self.slot(1)).id
        self.height = network.final_height(self.cluster, "node0")
        self.recent = self.height - LAST_BLOCKS + 1

    def live_count(self):
        limits = output(*self.wallet("company"), "limits", "--json")
        return json.loads(limits)["reservations"]["taken"]

    def slot(self, minutes):
        """Return the start of so many minutes in which pad d is free at each port."""
        self.free += minutes * MINUTE
        return self.free - minutes * MINUTE

    def schedule(self):
        """Write 20 flights for each aircraft of a second fleet. Return the file."""
        rows = ["aircraft,date,from,departure,to,arrival"]
        for aircraft in range(self.fleet):
            offset = self.random.randrange(90, 120) * MINUTE
            for number in range(20):
                (here, leaves), (there, lands) = self.leg(aircraft, number, offset)
                times = utc(leaves, "%F"), here, utc(leaves, "%R"), there, utc(lands, "%R")
                rows.append(",".join([f"JN{aircraft}", *times]))
        return self.write("schedule.csv", rows)

    def port_list(self):
        """Write as many new ports as the ledger has. Return the file."""
        rows = ["name,controller,pads,latitude,longitude,zone"]
        for i in range(self.port_count):
            key = Identity(b"", self.random.randbytes(32)).key.hex()
            rows.append(f"new{i},{key},A B,{33 + i / 100},130,Asia/Tokyo")
        return self.write("ports.csv", rows)

    def write(self, name, rows):
        (self.dir / name).write_text("\n".join(rows) + "\n")
        return self.dir / name

    # ---- the servers ----

    def server(self, name):
        """Return the command line of a server."""
        program = self.build.programs / f"perch-{PROGRAMS.get(name, name)}"
        return [program, "--config", self.cluster.conf(name)]

    def tcp_ports(self):
        """Return the TCP ports of all servers that may be running."""
        first = self.cluster.first_port
        return [*range(first, first + 4), *self.tcp.values()]

    def request(self, name, path, body=None, host="127.0.0.1"):
        """Return the status and the body of an HTTP response."""
        kind = "application/" + ("octet-stream" if isinstance(body, bytes) else "json")
        headers = {"Content-Type": kind}
        if name == "airway":
            headers["Authorization"] = "Bearer " + self.token
        with contextlib.closing(http.client.HTTPConnection(host, self.tcp[name], 300)) as link:
            link.request("POST" if body else "GET", path, body, headers)
            response = link.getresponse()
            return response.status, response.read()

    def is_ready(self, name):
        """True if a server responds, and has the blocks that fill() has made."""
        if name in PROGRAMS:
            nodes = self.cluster.survey()["nodes"]
            chains = [chain for node in nodes if node["name"] == name for chain in node["chains"]]
            return bool(chains) and chains[0]["final_height"] >= self.height
        if name == "evaluator":
            words = "history", self.last, "--json", "--timeout", "1s"
            return "confirmed" in output(*self.wallet("small"), *words, check=False)
        try:
            status, body = self.request(name, "/api/v1/status" if name == "web" else "/healthz")
        except OSError:
            return False
        return status == 200 and json.loads(body).get("height", self.height) >= self.height

    def serve(self, *names):
        """Start these servers, unless they run."""
        for name in names:
            if name not in self.cluster.processes:
                self.cluster.start(name, *self.server(name))
                until(lambda: self.check(name), f"{name} is ready", pause_s=0.2)

    def forget_ended(self):
        """Let serve() start a server again that has crashed."""
        for name, process in list(self.cluster.processes.items()):
            if process.poll() is not None:
                self.cluster.stop(name)

    def check(self, name):
        network.check_alive(self.cluster)
        return self.is_ready(name)

    def stop(self, name, deleting=None, is_killed=False):
        """Stop a server if it runs. Then delete a folder below its data directory."""
        if name in self.cluster.processes:
            if is_killed:
                self.cluster.processes[name].kill()
            self.cluster.stop(name)
        if deleting:
            shutil.rmtree((self.dir / "data" / name / deleting).resolve(), ignore_errors=True)

    def restart_node(self):
        self.stop("node0")
        self.serve("node0")

    def add_learner(self):
        """Enrol a second node, which does not run and has an empty directory."""
        cluster, name = self.cluster, "learner"
        if not cluster.conf(name).exists():
            first = self.learner_port
            request, publish, peer = (f"tcp://127.0.0.1:{first + i}" for i in range(3))
            key = network.key_file(cluster, name)
            output(cluster.programs / "perch-wallet", "key", "new", "--out", key)
            sockets = f'request = "{request}"', f'publish = "{publish}"', f'listen = "{peer}"'
            network.write_conf(cluster, name, *sockets)
            words = f"set-node --name {name} --role learner --node-key {cluster.public_key(name)}"
            words += f" --request {request} --publish {publish} --peer {peer}"
            output(*self.wallet("authority"), *words.split())
        self.stop(name, deleting=".")
        cluster.run_node(name, "init")
