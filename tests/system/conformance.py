#!/usr/bin/env python3
"""tests/system/conformance.py -- runs a client of any language against the
faults of a network, for run/conformance.sh.

Without `--client COMMAND`, it tests the observers of schemas/observers: with
the engine `raft`, or with PERCH_LONG=1, with each engine.
"""
import concurrent.futures
import contextlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, sys.path[0] + "/../support")
import cluster  # noqa: E402
import zmq  # noqa: E402
from cluster import BIN, ENGINES, LONG, ROOT  # noqa: E402
from cluster import Failed, expect, until  # noqa: E402
from lines import Lines  # noqa: E402
from member import Member  # noqa: E402
from pyclient import NAMES, pack, unpack  # noqa: E402

LIMIT_S = 30  # for the client, to print the blocks that it lacks
SCHEMAS = os.path.join(ROOT, "schemas")


class Gate(Member):
    """Stands between clients and a node, and has the node's key. It can lose
    the news of blocks, and change or refuse blocks."""

    def __init__(self, c, name, host="127.0.0.1"):
        super().__init__(c, name)
        port = c.free_ports(2)
        self.row = {**self.nodes[name], "request": "tcp://%s:%d" % (host, port),
                    "publish": "tcp://%s:%d" % (host, port + 1)}
        self.loses = self.changes = self.refuses = False
        self.lost = self.changed = self.refused = 0
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.forward)

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.stopping.set()
        self.thread.join()

    def forward(self):
        node, routes = self.nodes[self.name], {}
        key = bytes.fromhex(node["key"])
        clients = self.bind(zmq.ROUTER, self.row["request"])
        readers = self.bind(zmq.PUB, self.row["publish"])
        server = self.identity.connect(
            self.context, zmq.DEALER, node["request"], key)
        topics = self.identity.connect(
            self.context, zmq.SUB, node["publish"], key)
        topics.subscribe("")
        while not self.stopping.is_set():
            ready = zmq.select([clients, server, topics], [], [], 0.1)[0]
            if clients in ready:
                route, request, envelope = clients.recv_multipart()
                routes[request] = route
                server.send_multipart([request, envelope])
            if server in ready:
                request, envelope = server.recv_multipart()
                clients.send_multipart(
                    [routes[request], request, self.answer(envelope)])
            if topics in ready:
                frames = topics.recv_multipart()
                if self.loses and frames[0] != b"status":
                    self.lost += frames[0] == b"block"
                else:
                    readers.send_multipart(frames)
        self.context.destroy(0)

    def answer(self, envelope):
        """Refuse to send blocks, or change the time of each one."""
        fields = unpack("envelope", envelope)
        if NAMES[fields["type"]] != "blocks":
            return envelope
        if self.refuses:
            self.refused += 1
            return self.identity.envelope("refused", pack(
                "refused", code="not_found", text="deleted"))
        if not self.changes:
            return envelope
        answer = unpack("blocks", fields["body"])
        for i, data in enumerate(answer["blocks"]):
            block = unpack("block", data)
            header = unpack("header", block["header"])
            header["time"] += 1
            block["header"] = pack("header", **header)
            answer["blocks"][i] = pack("block", **block)
            self.changed += 1
        return self.identity.envelope("blocks", pack("blocks", **answer))


class Client:
    """The client that is tested. `changes` replace parts of cluster.json."""

    def __init__(self, world, **changes):
        self.world, self.lines = world, []
        path = os.path.join(world.c.base, "client.json")
        with open(path, "w", encoding="utf-8") as file:
            json.dump({**world.c.json, **changes}, file)
        with open(path + ".log", "w", encoding="utf-8") as self.log:
            self.process = subprocess.Popen(
                [*world.command, path], stdout=subprocess.PIPE,
                stderr=self.log, text=True)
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
        self.world.account = "printed %d blocks" % len(self.lines)
        if code is not None:
            with open(self.log.name, encoding="utf-8") as file:
                self.world.account += ", and ended with exit code %d:\n%s" % (
                    code, "".join("      | " + row for row in file))

    def check(self):
        """Each line must have the next block: no gap, none twice, none false."""
        blocks = self.world.blocks()
        for i, line in enumerate(list(self.lines)):
            right = blocks[i] if i < len(blocks) else "%d %s" % (
                i + 1, line.split(" ")[-1])
            expect(line == right, "printed '%.90s', not '%s'" % (line, right))

    def reach(self, height):
        """The client must print all blocks up to this height."""
        end = time.monotonic() + LIMIT_S
        while len(self.lines) < height:
            self.check()
            expect(self.process.poll() is None,
                   "ended after block %d of %d" % (len(self.lines), height))
            expect(time.monotonic() < end, "printed nothing for %d s after "
                   "block %d of %d" % (LIMIT_S, len(self.lines), height))
            time.sleep(cluster.POLL_S)
        self.check()

    def end_or_print(self):
        """The client must end, or print true blocks."""
        end = time.monotonic() + LIMIT_S
        while self.process.poll() is None and not self.lines:
            expect(time.monotonic() < end,
                   "did not end, and printed nothing for %d s" % LIMIT_S)
            time.sleep(cluster.POLL_S)
        self.check()


class World:
    """A cluster with all its blocks, and the command of the client."""

    def __init__(self, c, watched, command):
        self.c, self.watched, self.command = c, watched, command
        self.nodes, self.minutes = c.json["nodes"], 0
        self.first = self.nodes[0]["name"]
        self.account = "did not start"  # of the client's last run

    def blocks(self):
        return ["%(height)d %(hash)s" % row
                for _, row in list(self.watched.rows)]

    @contextlib.contextmanager
    def fault(self, *command, fix):
        """Cause a fault with run/cluster.sh, and fix it at the end."""
        self.c.script(*command)
        try:
            yield
        finally:
            self.c.script(*fix)

    def without_first(self):
        return self.fault("kill", self.first, fix=["restart", self.first])

    def add(self, count):
        """Make blocks. Return the height of the last one."""
        for _ in range(count):
            self.minutes += 10
            height = self.c.wallet(
                "alice", "reserve", "--port", "haneda", "--pad", "A", "--from",
                "+%dm" % self.minutes, "--for", "5m")["height"]
        until(lambda: len(self.blocks()) >= height, 20, "block %d" % height)
        return height


# ---- cases: the first line says what happens, the second what is expected, and
# the third where schemas/protocol.md explains it ----

def first_node_down(world):
    """The first node in cluster.json does not run.
    It takes another node after some seconds.
    section 5, 3: send a request again if no answer comes."""
    with world.without_first(), Client(world) as client:
        client.reach(world.add(2))


def wrong_key(world):
    """The first node has another key than cluster.json says.
    It does not trust this node, and takes another one.
    section 3: the key of a node authenticates the connection to it."""
    first = {**world.nodes[0], "key": world.c.public_key("bob")}
    with Client(world, nodes=[first, *world.nodes[1:]]) as client:
        client.reach(world.add(1))


def last_block_message_lost(world):
    """All news of the last block before a quiet time is lost.
    It asks for the block, because `status` has a greater final_height.
    section 7: to follow the ledger without a gap."""
    with Gate(world.c, world.first) as gate, Client(
            world, nodes=[gate.row, *world.nodes[1:]]) as client:
        client.reach(world.add(1))
        client.reach(world.add(1))
        gate.loses = True
        height = world.add(1)
        until(lambda: gate.lost, 20, "a lost message")
        gate.loses = False
        client.reach(height)


def node_behind(world):
    """The node that the client uses is cut off from the others, and runs on.
    It notices that there are no new blocks, and takes another node.
    section 7: to follow the ledger without a gap."""
    with Client(world) as client:
        client.reach(world.add(1))
        with world.fault("cut", world.first, "all", fix=["heal"]):
            client.reach(world.add(2))


def node_restarts(world):
    """The only node in cluster.json is killed, misses blocks, and starts again.
    It connects again, and prints the blocks that it missed.
    section 7: another boot id means that messages were lost."""
    with Client(world, nodes=world.nodes[:1]) as client:
        client.reach(world.add(1))
        with world.without_first():
            world.add(2)
        client.reach(world.add(1))


def changed_blocks(world):
    """The first node sends blocks whose headers were changed.
    It prints none of them. It may end, or take another node.
    section 8: the signature of a block."""
    with Gate(world.c, world.first) as gate:
        gate.changes = gate.loses = True
        with Client(world, nodes=[gate.row, *world.nodes[1:]]) as client:
            client.end_or_print()
        expect(gate.changed, "it did not ask the first node for blocks")


def deleted_blocks(world):
    """The first node has deleted the old blocks, and refuses to send them.
    It takes another node.
    section 9: what to do after `not_found`."""
    with Gate(world.c, world.first) as gate:
        gate.refuses = True
        with Client(world, nodes=[gate.row, *world.nodes[1:]]) as client:
            client.reach(world.add(1))
        expect(gate.refused, "it did not ask the first node for blocks")


def another_network(world):
    """cluster.json has the id of another network.
    It prints no block, and ends.
    section 5, 1: the exchange of `hello`."""
    with Client(world, network="00" * 32) as client:
        client.end_or_print()
        expect(not client.lines, "printed a block of another network")


def only_ipv6(world):
    """The only node in cluster.json has an IPv6 address.
    It connects, and prints the blocks.
    section 3: set `IPV6` to 1."""
    with Gate(world.c, world.first, "[::1]") as gate, Client(
            world, nodes=[gate.row]) as client:
        client.reach(world.add(1))
        client.reach(world.add(1))


HAS_IPV6 = cluster.has_ipv6()
CASES = (first_node_down, wrong_key, last_block_message_lost, node_behind,
         node_restarts, changed_blocks, deleted_blocks, another_network,
         *([only_ipv6] if HAS_IPV6 else []))


def conforms(command, engine):
    """Run all cases with a client. Return a summary, and True if it passes
    them."""
    bad = 0
    with cluster.Cluster(engine=engine, chaos=True,
                         **ENGINES[engine]) as c, Lines(
            os.path.join(BIN, "perch-observer"), "--config",
            c.conf("observer"), "--follow", "block", "--from", "1") as watched:
        world = World(c, watched, command)
        for number, case in enumerate(CASES, 1):
            done, expected, section = (
                line.strip() for line in case.__doc__.split("\n"))
            begin, result = time.monotonic(), "passed"
            try:
                case(world)
            except Failed as failure:
                result, bad = "FAILED: the client %s" % failure, bad + 1
            print("%d. %s\n   Expected: %s\n   Explained in schemas/protocol.md, "
                  "%s\n   The client %s\n   %s (engine %s, %.1f s)\n" % (
                      number, done, expected, section, world.account.rstrip(),
                      result, engine, time.monotonic() - begin), flush=True)
    return "%s, engine %s: %d of %d cases passed" % (
        " ".join(command), engine, len(CASES) - bad, len(CASES)), not bad


def all_conform(command, engines):
    """Run all cases with each engine, at the same time. Return True
    if all pass."""
    no_etcd = cluster.why_no_etcd()
    usable = [name for name in engines if name != "etcd" or not no_etcd]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        results = list(pool.map(lambda name: conforms(command, name), usable))

    for summary, _ in results:
        print(summary)
    if len(usable) < len(engines):
        print("engine etcd: not tried:", no_etcd)
    if not HAS_IPV6:
        print("IPv6: not tried; this machine lacks the address ::1")
    return all(good for _, good in results)


def observer_conforms(*command):
    if LONG:
        cluster.needs_etcd()
    expect(all_conform(list(command), ENGINES if LONG else ["raft"]),
           "see above")


def python():
    observer_conforms(os.path.join(SCHEMAS, "observers", "observer.py"))


def javascript():
    """Test observer.mjs, with the packages that package.json names."""
    with tempfile.TemporaryDirectory(prefix="perch-test-npm-") as where:
        copy = shutil.copytree(SCHEMAS, os.path.join(where, "schemas"))
        cluster.npm(os.path.join(copy, "javascript"), [])
        observer_conforms("node", os.path.join(copy, "observers/observer.mjs"))


if __name__ == "__main__":
    if sys.argv[1:2] == ["--client"]:
        sys.exit(0 if all_conform(sys.argv[2:], ENGINES) else 1)
    cluster.main(python, apart=[javascript])
