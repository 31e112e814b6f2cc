"""tests/system/test_subscribers.py -- the connection handling of the subscribers in
schemas/observers. A fake publisher behind a TCP relay replaces the node."""

# test: ci seconds=45

import contextlib
import select
import socket
import subprocess
import sys
import threading

import msgpack
import pytest
import zmq
import zmq.utils.z85

import hosts
from cluster import POLL_S, ROOT, has_ipv6, needs, reserve_ports, run, until

OBSERVERS = ROOT / "schemas/observers"
FRAME_MAX = 65536
KEY = "ab" * 32


class Publisher:
    """A PUB socket with CURVE at 127.0.0.1."""

    def __init__(self, port):
        self.port, self.height = port, 0
        self.context = zmq.Context()
        self.socket = self.context.socket(zmq.PUB)
        public_key, self.socket.curve_secretkey = zmq.curve_keypair()
        self.key = zmq.utils.z85.decode(public_key).hex()
        self.socket.curve_server = True
        self.socket.bind(f"tcp://127.0.0.1:{port}")

    def publish(self, height, size=None):
        """Publish a status and a block. `size` is the size of the block's frame."""

        def envelope(padding):
            block = msgpack.packb([bytes(padding), b"", [], []])
            body = msgpack.packb([0, height, bytes(32), 1, block])
            return msgpack.packb([1, 0, bytes(32), body, bytes(64)])

        padding = 1000 + (size - len(envelope(1000)) if size else 0)
        self.socket.send_multipart([b"status", bytes(16), b"not a block"])
        self.socket.send_multipart([b"block", bytes(16), envelope(padding)])


class Relay:
    """Forwards TCP connections to the publisher."""

    def __init__(self, host, port, target):
        family = socket.AF_INET6 if ":" in host else socket.AF_INET
        self.server = socket.create_server((host, port), family=family)
        self.target, self.peers, self.clients = target, {}, []
        self.dead, self.discarded, self.is_open = [], 0, True
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()

    def serve(self):
        while self.is_open:
            for end in select.select([self.server, *self.peers], [], [], POLL_S)[0]:
                if end is self.server:
                    client = end.accept()[0]
                    server = socket.create_connection(("127.0.0.1", self.target))
                    self.peers.update({client: server, server: client})
                    self.clients.append(client)
                elif end in self.peers and not self.forward(end):
                    self.peers.pop(self.peers[end]).close()
                    self.peers.pop(end).close()

    def forward(self, end):
        """Return False if the connection has been closed."""
        with contextlib.suppress(ConnectionError):
            data = end.recv(FRAME_MAX)
            if end in self.dead:
                self.discarded += len(data)
            elif self.peers[end] not in self.dead:
                self.peers[end].sendall(data)
            return bool(data)
        return False

    def drop_silently(self):
        """Discard all further data of the open connections, without closing them.
        `discarded` counts the bytes from the clients. New connections still work."""
        self.dead = list(self.clients)

    def close(self):
        self.is_open = False
        self.thread.join()
        for end in [self.server, *self.peers]:
            end.close()


class Subscriber:
    """A running subscriber. Its address has `name`, and its relay listens at `host`."""

    def __init__(self, command, publisher, directory, name, host):
        self.publisher, port = publisher, publisher.port + 1
        self.out, self.err = directory / "out", directory / "err"
        self.relay = Relay(host, port, publisher.port)
        self.address = f"tcp://{name}:{port}"
        with open(self.out, "w") as out, open(self.err, "w") as err:
            self.process = subprocess.Popen(
                [*command, self.address, publisher.key], stdout=out, stderr=err
            )

    def wait_for_block(self, seconds=10, size=None):
        """Publish a new block repeatedly, until the subscriber has printed it."""
        height = self.publisher.height = self.publisher.height + 1
        line = f"raft block {height}  {'0' * 16}  0 tx\n"

        def is_printed():
            assert self.process.poll() is None, self.err.read_text()
            self.publisher.publish(height, size)
            return line in self.out.read_text()

        until(is_printed, seconds, f"the subscriber prints block {height}")

    def close(self):
        self.process.kill()
        self.process.wait()
        self.relay.close()


@pytest.fixture(scope="module", params=["python", "c"])
def command(request, tmp_path_factory):
    if request.param == "python":
        return [sys.executable, "-B", OBSERVERS / "subscriber.py"]
    needs("cc", "install gcc")
    program = tmp_path_factory.mktemp("build") / "subscriber"
    code, _, err = run("cc", OBSERVERS / "subscriber.c", "-lzmq", "-o", program)
    assert code == 0, err
    return [program]


@pytest.fixture
def start(command, tmp_path):
    """Return a function that starts a publisher, a relay and a subscriber."""
    with contextlib.ExitStack() as stack:

        def start_subscriber(name="127.0.0.1", host="127.0.0.1"):
            port, reservation = reserve_ports()
            stack.enter_context(reservation)
            publisher = Publisher(port)
            stack.callback(publisher.context.destroy, linger=0)
            subscriber = Subscriber(command, publisher, tmp_path, name, host)
            stack.callback(subscriber.close)
            return subscriber

        yield start_subscriber


def use_hosts_file(path, text):
    """Prepare the namespaces of a test."""
    path.write_text(text)
    hosts.check("mount", "--bind", path, "/etc/hosts")
    hosts.check("ip", "link", "set", "lo", "up")


def test_a_dead_connection_is_replaced(start):
    subscriber = start()
    subscriber.wait_for_block()
    subscriber.relay.drop_silently()
    subscriber.wait_for_block(15)
    assert subscriber.relay.discarded, "the subscriber has sent no heartbeat"


def test_an_ipv6_address(start):
    if not has_ipv6():
        pytest.skip("this machine lacks the address ::1")
    subscriber = start("[::1]", "::1")
    subscriber.wait_for_block()
    assert subscriber.err.read_text() == ""


@pytest.mark.namespace
def test_a_dual_stack_name_of_an_ipv4_server(start, tmp_path):
    use_hosts_file(tmp_path / "hosts", "::1 localhost\n127.0.0.1 localhost\n")
    subscriber = start("localhost", "127.0.0.1")
    subscriber.wait_for_block()
    assert subscriber.err.read_text() == ""


@pytest.mark.namespace
@pytest.mark.separate("all guards=schemas/observers")
def test_a_dual_stack_name_of_an_ipv6_server(start, tmp_path):
    use_hosts_file(tmp_path / "hosts", "::1 localhost\n127.0.0.1 localhost\n")
    start("localhost", "::1").wait_for_block(20)


def test_an_oversized_frame_is_rejected_and_the_silence_is_reported(start):
    """After a protocol error, as after a refused key, libzmq never reconnects."""
    subscriber = start()
    subscriber.wait_for_block(size=FRAME_MAX)
    subscriber.publisher.publish(999, FRAME_MAX + 1)
    subscriber.wait_for_block(20)
    assert "block 999" not in subscriber.out.read_text()
    assert f"no message from {subscriber.address} for 12 s" in subscriber.err.read_text()


@pytest.mark.parametrize("key", ["", KEY[:-2], KEY + "ab", KEY[:-1] + "x", "x" * 40])
def test_an_invalid_key_is_reported(command, key):
    port, reservation = reserve_ports()
    with reservation:
        code, _, err = run(*command, f"tcp://127.0.0.1:{port}", key, seconds=5)
    assert code == 1
    assert err.endswith(f": invalid key {key}: expected 64 hexadecimal digits\n")


@pytest.mark.parametrize("address", ["", "127.0.0.1:1", "tcp://127.0.0.1", "http://127.0.0.1:1"])
def test_an_invalid_address_is_reported(command, address):
    code, _, err = run(*command, address, KEY, seconds=5)
    assert code == 1
    assert err.endswith(f": invalid address {address}: expected tcp://HOST:PORT\n")
