"""tests/support/conformance_world.py -- a cluster behind gates, and the client that
the cases of conformance.py run against it.
"""

import contextlib
import shutil
import subprocess
import tempfile
import threading
import time

import zmq

import lies
import pyclient
import signer
from cluster import LONG, POLL_S, TIMEOUT_FACTOR, has_ipv6, until
from gate import Conduct, Gate
from pyclient import h, identity_of, unpack

LIMIT_S = 30  # for the client, to print what it lacks
HAS_IPV6 = has_ipv6()
SLOT_TAKEN = 1


class Client:
    """A run of the client that is tested, with a copy of the genesis alone.
    `words` are the arguments after it, and `more` is added to the genesis."""

    def __init__(self, world, *words, more=""):
        self.world, self.lines = world, []
        folder = tempfile.mkdtemp(dir=world.cluster.base)
        genesis = shutil.copy(world.cluster.json["genesis"], folder)
        with open(genesis, "a", encoding="utf-8") as file:
            file.write(more)
        with open(f"{folder}/log", "w", encoding="utf-8") as self.log:
            self.process = subprocess.Popen(
                [*(world.booker if words else world.observer), genesis, *map(str, words)],
                stdout=subprocess.PIPE,
                stderr=self.log,
                text=True,
            )
        self.reader = threading.Thread(target=self.read, daemon=True)

    def read(self):
        for line in self.process.stdout:
            self.lines.append(line.strip())

    def __enter__(self):
        self.reader.start()
        return self

    def __exit__(self, *_):
        code = self.process.poll()
        self.process.kill()
        self.process.wait()
        self.reader.join()
        self.world.account = f"printed {len(self.lines)} lines"
        if code:
            with open(self.log.name, encoding="utf-8") as file:
                self.world.account += (
                    f", and ended with exit code {code}:\n"
                    f"{''.join('      | ' + row for row in file)}"
                )

    def wait(self, count):
        """Wait for so many lines, or for the client's end."""
        end = time.monotonic() + LIMIT_S
        while len(self.lines) < count and self.reader.is_alive():
            assert time.monotonic() < end, (
                f"printed only {len(self.lines)} of {count} lines in {LIMIT_S} s"
            )
            time.sleep(POLL_S)
        return list(self.lines)

    def reach(self, height):
        """The client must print all blocks up to this height: no gap, none
        twice, none false."""
        for count in 1, height:
            lines = self.wait(count)
            for i, (line, block) in enumerate(zip(lines, self.world.blocks()), 1):
                right = f"{i} {h(unpack('block', block)['header']).hex()}"
                assert line == right, f"printed '{line!s:.90}', not '{right}'"
        assert len(lines) >= height, f"ended after block {len(lines)} of {height}"


class World:
    """A cluster behind gates, and the commands of the client."""

    def __init__(self, cluster, observer, booker):
        self.cluster, self.observer, self.booker = cluster, observer, booker
        self.account = "did not start"  # of the client's last run
        self.names = [node["name"] for node in cluster.json["nodes"]]
        self.keys = [identity_of(cluster, name) for name in self.names]
        self.chain = pyclient.messages.ENGINES.index(cluster.json["engine"])
        self.context, self.gates, self.known = zmq.Context(), [], []
        self.honest = Conduct()
        self.start = pyclient.now_ms() // 1000 * 1000 + 3600000

    def __enter__(self):
        cluster = self.cluster
        cluster.script("kill", *self.names)
        fronts = [dict(node) for node in cluster.json["nodes"]]
        for node in cluster.json["nodes"]:
            for port, kind in enumerate(("request", "publish"), cluster.free_ports(2)):
                node[kind] = f"tcp://127.0.0.1:{port}"
                cluster.set_conf(node["name"], f'{kind} = "{node[kind]}"')
        try:
            for front in fronts:
                self.gates.append(Gate(cluster, front["name"], front).start())
            cluster.script("restart", *self.names)
            self.link = self.connect(cluster.json["nodes"][1])
            self.add(2)
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for gate in self.gates:
            gate.stop()
        self.context.destroy(0)

    def connect(self, server):
        return pyclient.Link(
            self.context,
            identity_of(self.cluster, "bob"),
            server["request"],
            bytes.fromhex(server["key"]),
        )

    def ask(self, name, **fields):
        """Ask an honest node, until it can answer."""

        def answer():
            try:
                return self.link.ask(name, chain=self.chain, **fields)[1]
            except pyclient.Refused as refusal:
                assert refusal.code in ("behind", "busy", "signers", "timeout"), (
                    f"was not tested: {refusal}"
                )
                return None

        return until(answer, 30, name)

    def blocks(self):
        while more := self.ask("blocks_query", from_=len(self.known) + 1, blocks_max=256)["blocks"]:
            self.known += more
        return self.known

    def true_proof(self, height):
        return self.ask("certified_query", height=height)

    def do(self, wallet, rule, **fields):
        """Return the height and the result of an operation."""
        tx = identity_of(self.cluster, wallet).tx([(rule, fields)])[2]
        status = self.ask("submit", tx=tx, wait=2)
        return status["height"], unpack("receipt", status["receipt"])["ops"][0]

    def free_slot(self, port="haneda"):
        self.start += 600000
        return {"port": port, "pad": "A", "start": self.start, "end": self.start + 60000}

    def add(self, count):
        """Make blocks. Return the height of the last one."""
        return [self.do("alice", "op_reserve", **self.free_slot())[0] for _ in range(count)][-1]

    @contextlib.contextmanager
    def fault(self, *command, fix):
        """Cause a fault with run/cluster.sh, and fix it at the end."""
        self.cluster.script(*command)
        try:
            yield
        finally:
            self.cluster.script(*fix)

    @contextlib.contextmanager
    def conduct(self, first, others, count=1):
        """Give the first `count` gates one conduct, and the rest another."""
        for i, gate in enumerate(self.gates):
            gate.conduct = first if i < count else others
        try:
            yield
        finally:
            for gate in self.gates:
                gate.conduct = self.honest

    def lying(self, lie, count=1):
        return self.conduct(lie, lies.Waits(lie), count)

    def only(self, gate):
        """All other gates say that their nodes are behind."""
        stack = contextlib.ExitStack()
        stack.enter_context(self.lying(Conduct(), count=0))
        gate.conduct = self.honest
        return stack

    def withstands(self, lie, count=1):
        """The client must print the true blocks."""
        with self.lying(lie, count), Client(self) as client:
            client.reach(len(self.blocks()))

    def books(self, lie, is_taken, others=None):
        """The client must print what the ledger has. `others` is the conduct of
        the honest gates, if they need not wait for a lie."""
        slot = self.free_slot()
        if is_taken:
            self.do("bob", "op_reserve", **slot)
        with (
            self.conduct(lie, others or lies.Waits(lie)),
            Client(self, "reserve", self.cluster.dir / "keys/alice.key", *slot.values()) as client,
        ):
            printed = client.wait(1)

        right = "refused slot_taken"
        if not is_taken:
            _, result = self.do("bob", "op_reserve", **slot)
            assert result["code"] == SLOT_TAKEN, f"printed {printed}, and has not reserved the slot"
            right = (
                "reserved "
                + unpack("detail_slot_taken", result["details"])["conflicts"][0][
                    "reservation"
                ].hex()
            )
        assert printed == [right], f"printed {printed}, not '{right}'"

    def forged(self, signers, rounds=None, voter_set=()):
        """Return a false block 1, with these signatures."""
        return lies.certified(
            lies.invented(self.keys[0], self.blocks()[0]), signers, rounds, voter_set
        )


class PortWorld(World):
    """The clients are the controllers of haneda and kansai. Their transactions
    are the clearances and the reports of a flight."""

    def __init__(self, cluster):
        super().__init__(cluster, None, None)
        self.flights = 0
        cluster.script("kill", "haneda", "kansai", "naha")

    def wait_row(self, port, **fields):
        self.cluster.wait_rows(port, LIMIT_S / TIMEOUT_FACTOR, **fields)

    @contextlib.contextmanager
    def controller(self, port, lie):
        """Start a controller, which has no reason to avoid the liar yet. It
        must believe no refusal."""
        before = len(self.cluster.log_rows(port, event="refused_by_node"))
        lie.told = 0
        with (
            self.conduct(lie, lies.Waits(lie, only="submit")),
            self.fault("restart", port, fix=["stop", port]),
        ):
            yield
        believed = self.cluster.log_rows(port, event="refused_by_node")[before:]
        assert not believed, f"printed {believed}"

    def clears(self, lie, aircraft, port, order, last_op):
        """The port's controller must give an order, and release the pad."""
        alice = signer.Signer(self.cluster, "alice", self.chain)
        with self.controller(port, lie), contextlib.closing(alice):
            reservation = alice.reserve(port, "A", 1, 200, aircraft, 1 if order == "depart" else 2)
            if order == "depart":
                self.wait_row(port, event="pad", aircraft=aircraft)
            assert alice.request(reservation) == "granted", "was not asked"
            self.wait_row(port, event="order", order=order, aircraft=aircraft)
            self.wait_row(port, event="final", op=last_op, aircraft=aircraft)

        states = [
            row["to"] for row in self.cluster.wallet_rows("alice", "history", reservation.hex())
        ]
        assert "cleared" in states and states[-1] == "released", (
            f"ordered '{order}', but the ledger has {states}"
        )

    def books(self, lie, is_taken):
        """Land an aircraft. To save time, only each fourth takes off before."""
        self.flights += 1
        self.account = "is perch-controller"
        aircraft = f"JA{self.flights:02d}"
        if LONG or self.flights % 4 == 1:
            self.clears(lie, aircraft, "haneda", "depart", "departed")
        self.clears(lie, aircraft, "kansai", "land", "vacated")
