"""perch/links.py -- lets all threads of a client ask over the same connections.

A socket of ZeroMQ works in one thread only. So an I/O thread owns the sockets,
and callers pass it their requests. They check the answers themselves.
"""

import collections
import contextlib
import copy
import math
import os
import socket
import threading
import time
import weakref
from collections.abc import Iterable, Iterator
from typing import Any

import zmq

from .calls import ProcessLock, current
from .connection import ANSWER_S, Connecting, Connection, Delivery, Request
from .errors import NoAnswer, Refused, verify
from .genesis import Server
from .keys import Identity
from .messages import NAMES, RULES, Fields, decode, pack

HEAD_START_S = 0.25  # of the preferred server's handshake, as in RFC 8305
CHECK_S = 0.05
# With this option, a small frame keeps the whole buffer into which it was read. Then
# the limit on unread bytes would not limit memory.
ZERO_COPY_RECV = 10
TEMPORARY = ("behind", "busy", "disk_full", "full", "signers", "timeout", "unreachable", "waits")


class Waits(NoAnswer):
    """Another next_query or feed_query waits on this connection."""


def printable(text: str) -> str:
    return "".join(each if each.isprintable() else "?" for each in text)


class IoThread:
    def __init__(self, identity: Identity, chain: int) -> None:
        self.identity, self.chain, self.process = identity, chain, os.getpid()
        self.connections: dict[Server, Connection] = {}
        self.inbox: collections.deque[Request] = collections.deque()
        self.is_stopping = self.is_woken = self.has_ended = False
        self.context: zmq.Context[zmq.Socket[bytes]] = zmq.Context()
        self.context.set(ZERO_COPY_RECV, 0)
        self.reader, self.writer = socket.socketpair()
        self.writer.setblocking(False)
        self.writer_lock = threading.RLock()
        self.poller = zmq.Poller()
        self.poller.register(self.reader.fileno(), zmq.POLLIN)
        threading.Thread(target=self.run, name="perch-io", daemon=True).start()

    def wake(self) -> None:
        if not self.is_woken and self.process == os.getpid():
            with self.writer_lock, contextlib.suppress(OSError):  # full, or closed
                try:
                    self.is_woken = True
                finally:  # also after Ctrl-C
                    self.writer.send(b"\0")

    def stop(self) -> None:
        """End when no caller waits for an answer."""
        self.is_stopping = True
        self.wake()

    def is_needed(self) -> bool:
        return bool(not self.is_stopping or self.inbox) or any(
            not request.is_withdrawn
            for connection in self.connections.values()
            for request in connection.requests()
        )

    def run(self) -> None:
        try:
            while self.is_needed():
                self.turn()
        finally:
            self.has_ended = True
            for connection in self.connections.values():
                connection.fail(NoAnswer("the connection is closed"))
            with self.writer_lock:
                self.writer.close()
            self.reader.close()
            self.context.destroy(0)

    def turn(self) -> None:
        while self.inbox:
            self.route(self.inbox.popleft())
        now = time.monotonic()
        due = now + CHECK_S if self.is_stopping else math.inf
        for connection in self.connections.values():
            due = min(
                due, connection.flush(now), connection.expire(now), connection.limit_unread(now)
            )

        timeout_ms = None if due == math.inf else max(0, math.ceil(1000 * (due - now)))
        ready = dict(self.poller.poll(timeout_ms))
        if self.reader.fileno() in ready:
            self.reader.recv(4096)
            self.is_woken = False
        for connection in self.connections.values():
            connection.read(ready)

    def route(self, request: Request) -> None:
        connection = self.connections.get(request.server)
        if not connection or not connection.sockets and time.monotonic() >= connection.retry_at:
            connection = Connection(self.identity, self.chain, request.server, self.poller)
            self.connections[request.server] = connection
            connection.open(self.context)
        if connection.failure and not connection.sockets:
            request.finish(connection.failure)
        else:
            connection.unsent.append(request)


class SentAhead(threading.local):
    def __init__(self) -> None:
        self.requests: dict[tuple[Server, bytes], tuple[IoThread, Request]] = {}


class Links:
    """The connections of a client. They open on demand, also after close() and
    in a forked process."""

    def __init__(self, identity: Identity, chain: int) -> None:
        self.identity, self.chain = identity, chain
        self.io: IoThread | None = None
        self.finalizer: Any = None  # stops the thread of a client that nobody closes
        self.lock, self.early = ProcessLock(), SentAhead()

    def close(self) -> None:
        if self.io:
            self.io.stop()

    def running(self) -> IoThread:
        with self.lock():
            current.call.check()
            io = self.io
            if not io or io.is_stopping or io.has_ended or io.process != os.getpid():
                if self.finalizer:
                    self.finalizer.detach()
                io = IoThread(self.identity, self.chain)
                self.finalizer = weakref.finalize(self, io.stop)
                self.finalizer.atexit = False
                self.io = io
            return io

    def post(
        self,
        server: Server,
        rule: str = "",
        envelope: bytes = b"",
        delivery: Delivery | None = None,
    ) -> tuple[IoThread, Request]:
        io, request = self.running(), Request(server, rule, envelope, delivery)
        io.inbox.append(request)
        io.wake()
        return io, request

    def encode(self, rule: str, fields: Fields) -> bytes:
        if "chain" in RULES[rule]["fields"]:
            fields = {"chain": self.chain, **fields}
        return self.identity.envelope(rule, pack(rule, **fields))

    def reach(self, server: Server, others: list[Server]) -> None:
        """Wait for the connection to a server, and connect to the others
        meanwhile. Raise NoAnswer if one of those is much faster. So a machine
        that is off costs no timeout, and its handshake goes on."""
        connection = self.running().connections.get(server)
        if connection and connection.is_up:
            return
        io, request = self.post(server)
        for other in others:
            self.post(other)[1].withdraw()

        try:
            while request.result is None and not io.has_ended:
                known = io.connections.copy()
                if (connection := known.get(server)) and connection.sockets:
                    age = time.monotonic() - connection.opened_at
                    times = (known[each].handshake_s for each in others if each in known)
                    if (
                        age > 2 * min(times, default=math.inf) + HEAD_START_S
                        and not connection.is_up
                    ):
                        kind = Connecting if age < ANSWER_S else NoAnswer
                        raise kind(f"{server.request} does not answer")
                request.call.wait(lambda: request.result is not None, CHECK_S)
        finally:
            request.withdraw()
        if isinstance(request.result, NoAnswer):
            raise copy.copy(request.result)

    @contextlib.contextmanager
    def ahead(
        self,
        servers: Iterable[Server],
        rule: str,
        delivery: Delivery | None = None,
        /,
        **fields: Any,
    ) -> Iterator[None]:
        """Send a request to several servers at once. Within the block, this
        thread's first equal ask() takes each answer. With `delivery`, any thread's does."""
        envelope = self.encode(rule, fields)
        early = delivery.early if delivery else self.early.requests
        keys = [(server, envelope) for server in servers if (server, envelope) not in early]
        try:
            for key in keys:
                early[key] = self.post(key[0], rule, envelope, delivery)
            yield
        finally:
            for key in keys:
                if left := early.pop(key, None):
                    left[1].withdraw()

    def answered(self) -> list[Server]:
        """Return the servers of ahead() for which ask() would not wait."""
        early = self.early.requests
        return [key[0] for key, (io, request) in early.items() if request.result or io.has_ended]

    def ask(
        self,
        server: Server,
        rule: str,
        expected: str | None = None,
        delivery: Delivery | None = None,
        /,
        **fields: Any,
    ) -> Fields:
        """Return the answer, which must be the message `expected`. NoAnswer:
        there is none, or the server cannot answer at present. The answer to a
        `submit` may have a `proof`: the fields of tx_proofs, and of its item."""
        envelope = self.encode(rule, fields)
        early = (delivery.early if delivery else self.early.requests).pop((server, envelope), None)
        io, request = early or self.post(server, rule, envelope, delivery)
        request.call = current.call  # another thread may have sent it ahead
        try:
            request.call.wait(lambda: request.result or io.has_ended)
        finally:
            request.withdraw()

        result = request.result or NoAnswer("the connection is closed")
        if isinstance(result, Exception):
            raise copy.copy(result)  # other threads raise it, too
        name = NAMES.get(result["type"], "")
        if name == "refused":
            refused = decode(name, result["body"])
            code, text = printable(refused["code"]), printable(refused["text"])
            if code in TEMPORARY:
                raise (Waits if code == "waits" else NoAnswer)(f"{code}: {text}")
            raise Refused(code, text)
        verify(name and expected in (None, name), "an answer of another type")
        answer = decode(name, result["body"])
        if rule == "submit" and "proof" in result:
            answer["proof"] = result["proof"]
        return answer
