"""tests/system/test_manual_rules.py -- runs the manual's examples of the ledger's rules.

Timelines run on the contract, with a simulated clock. The commands on an
operation's page run with the real wallet, and must send that operation.
"""

# test: ci

import contextlib
import re
import shlex
import time

import pytest

import perch
import timelines
from cluster import ROOT, Cluster, until

DOCS = ROOT / "run/docs"
EXPLAINED = "reservations", "clearances", "flights", "priorities", "disruptions", "ownership"
OPERATIONS = sorted(DOCS.glob("reference/operations/[a-z]*.md"))
PAGES = {
    path.stem: path.read_text(encoding="utf-8")
    for path in [*OPERATIONS, *(DOCS / f"explanation/{name}.md" for name in EXPLAINED)]
}
COMMAND = re.compile(r"(?m)^perch-wallet ((?:.*\\\n)*.*)\n(?:# refused: (\w+))?")
# These examples need a second key of the authority, wrong clocks or lost voters.
# Here, they must be refused for that reason.
OUT_OF_REACH = {
    "set_approvals": "too_few_keys",
    "withdraw": "no_proposal",
    "set_time": "no_jump",
    "reset_nodes": "not_ready",
}
# These examples change the whole network, so each has a cluster with these options.
ALONE = {"upgrade": {"protocol": 1}, "set_node": {}}
MINUTE = 60_000


def now():
    return int(time.time() * 1000)


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1, engine="bft") as running:
        yield running


class Scene:
    """The parties, ports and aircraft of one example. Their names get a suffix, so
    that examples can share a cluster. The method `landing` makes $LANDING, and so on."""

    def __init__(self, cluster, suffix):
        self.cluster, self.suffix = cluster, suffix
        self.values, self.enrolled = {}, set()
        self.aircraft = f"JA{suffix}XY"

    def client(self, name):
        folder = self.cluster.dir
        return contextlib.closing(perch.Client(folder / "genesis.zpl", folder / f"keys/{name}.key"))

    def named(self, name):
        """Return the real name of a party, and enrol it at its first use."""
        if name == "authority":
            return name
        real = f"{name}{self.suffix}"
        if name not in self.enrolled:
            self.enrolled.add(name)
            kind = ["operator"] if name in ("alice", "bob") else ["port", "--pads", "A,B"]
            key = self.cluster.new_wallet(real)
            self.cluster.wallet("authority", "register", *kind, "--name", real, "--party", key)
        return real

    def word(self, text):
        def variable(match):
            if match[1] not in self.values:
                self.values[match[1]] = getattr(self, match[1].lower())()
            return self.values[match[1]]

        # Two ports cannot have one location, so each example gets its own longitude.
        text = re.sub(r"(?<=\d,)139(?=\.)", str(self.suffix), text)
        port, slash, pad = text.partition("/")
        if port in ("haneda", "kansai"):
            return self.named(port) + slash + pad
        return re.sub(r"\$(\w+)", variable, text.replace("JA01XY", self.aircraft))

    def submit(self, signer, *operations):
        with self.client(self.named(signer)) as client:
            return [done.reservation_id for done in client.submit(*operations)]

    def slot(self, port, start, minutes=30, **more):
        window = {"start": start, "end": start + minutes * MINUTE, "aircraft": self.aircraft}
        return "reserve", {"port": self.named(port), "pad": "A", **window, **more}

    def flight(self, origin, destination, start):
        return self.submit(
            "alice",
            self.slot(origin, start, 10, pair=1, movement=1),
            self.slot(destination, start + 20 * MINUTE, 10, pair=1, movement=2),
        )

    def clear(self, port, reservation, **measured):
        named = {"reservation": bytes.fromhex(reservation), "movement": measured["movement"]}
        seen = {"port": self.named(port), "pad": "A", "version": 1}
        self.submit("alice", ("request_clearance", named | seen))

        def attempt():
            times = {"measured": now(), "until": now() + 4 * MINUTE}
            with contextlib.suppress(perch.Refused):
                return self.submit(port, ("clear", named | {"nonce": 1} | measured | times))

        until(attempt, 30, "a clearance")

    def report(self, port, name):
        """Report the movement of the pad's first clearance."""
        fields = {"port": self.named(port), "pad": "A", "aircraft": self.aircraft, "time": now()}
        seen = {"identified": 1} if name == "landed" else {}
        self.submit(port, (name, fields | seen | {"lock": 1}))

    # ---- the variables of the examples ----

    def reservation(self):
        return self.submit("alice", self.slot("haneda", now() + 60 * MINUTE))[0]

    def later_reservation(self):
        return self.submit("alice", self.slot("kansai", now() + 120 * MINUTE))[0]

    def held(self):
        self.cluster.wallet("authority", "set-port --name", self.named("haneda"), "--hold", "1h")
        return self.reservation()

    def take_off(self):
        return self.flight("haneda", "kansai", now() + 10 * MINUTE)[0]

    def cleared_take_off(self):
        leads = (100 * 2**attempt for attempt in range(10))  # ms; a busy machine needs more

        def attempt():
            with contextlib.suppress(perch.Refused):
                return self.flight("haneda", "kansai", now() + next(leads))

        take_off, self.its_landing = until(attempt, 30, "a flight that starts now")
        self.clear("haneda", take_off, movement=1, pad_state=2, on_pad=self.aircraft)
        return take_off

    def landing(self):
        self.cleared_take_off()
        self.report("haneda", "departed")
        return self.its_landing

    def occupied(self):
        self.clear("kansai", self.landing(), movement=2, pad_state=1)
        self.report("kansai", "landed")
        return self.its_landing

    def next_take_off(self):
        self.occupied()
        return self.flight("kansai", "haneda", now() + 40 * MINUTE)[0]

    def bob_key(self):
        return self.cluster.public_key(self.named("bob"))

    def new_key(self):
        return self.cluster.new_wallet(f"new{self.suffix}")

    def join_request(self):
        self.new_key()
        with self.client(f"new{self.suffix}") as client:
            return client.join_request(self.named("alice"))

    def device_key(self):
        return self.cluster.add_device(self.named("alice"), f"new{self.suffix}", "fly")

    def node(self):
        return self.cluster.json["nodes"][0]["name"]

    def next_year(self):
        return str(time.gmtime().tm_year + 1)

    def proposal(self):
        return "ab" * 32


def caught_up(cluster):
    """Wait until the evaluator has all final blocks, and return their height."""
    genesis = cluster.dir / "genesis.zpl"
    evaluator = re.search(r'evaluator = "(.*)"', cluster.wallet_conf("alice").read_text())[1]
    with contextlib.closing(perch.Client(genesis, evaluator=evaluator)) as client:
        height = client.ask("head")["final_height"]
        until(lambda: client.ask("proposals")["as_of"]["height"] >= height, 30, "the evaluator")
    return height


def has_signalled(cluster):
    with contextlib.closing(perch.Client(cluster.dir / "genesis.zpl")) as client:
        numbers = client.ask("status")["chains"][0]["numbers"]
    return any(each["name"] == "protocol_signalled" and each["value"] > 1 for each in numbers)


def run_commands(cluster, name):
    scene, sent = Scene(cluster, list(PAGES).index(name)), set()
    for command, refusal in COMMAND.findall(PAGES[name]):
        *words, _, config = map(scene.word, shlex.split(command.replace("\\\n", "")))
        signer = scene.named(config.removesuffix(".conf"))
        before = caught_up(cluster)
        code, out, err = cluster.try_wallet(signer, *words)
        if expected := refusal or OUT_OF_REACH.get(name):
            assert code == 1 and f'"{expected}"' in out, command + out + err
            continue

        assert code == 0, command + out + err
        after = caught_up(cluster)
        with scene.client("authority") as client:
            for _, block in zip(range(before, after), client.blocks(before + 1)):
                sent |= {op.name for tx in block.transactions for op in tx.operations}
    assert name in sent or name in OUT_OF_REACH


@pytest.mark.parametrize("name", [name for name, page in PAGES.items() if COMMAND.search(page)])
def test_commands(cluster, name):
    if name not in ALONE:
        run_commands(cluster, name)
        return

    with Cluster(nodes=1, **ALONE[name]) as own:
        if name == "upgrade":
            until(lambda: has_signalled(own), 30, "the node reports its version")
        run_commands(own, name)


@pytest.mark.parametrize(
    "timeline",
    [
        pytest.param(timeline, id=f"{name}-{number}")
        for name, page in PAGES.items()
        for number, timeline in enumerate(timelines.find(page), 1)
    ],
)
def test_timeline(timeline):
    timelines.run(timeline)


def test_each_page_has_an_example_that_runs():
    """Only a node that signs twice causes a `slash`."""
    without = [n for n, page in PAGES.items() if not (COMMAND.search(page) or timelines.find(page))]
    assert without == ["slash"]
