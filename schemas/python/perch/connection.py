"""perch/connection.py -- one connection to one server, with many requests under
way (schemas/protocol.md, sections 3 and 5).

A request is written only after the handshake. So a client knows which requests
no server can have. Only the I/O thread of links.py calls a Connection.
"""

import contextlib
import math
import os
import re
import struct
import threading
import time
from typing import Any, NamedTuple

import zmq

from .batches import BATCH_MAX, BATCH_WAIT_S, sign_together
from .calls import current
from .errors import NoAnswer, Unproved
from .genesis import Server
from .keys import Identity
from .messages import NAMES, RULES, Fields, Malformed, decode, pack
from .unread import Unread

WIRE_VERSION = 6
WAIT_FINAL = 2  # of submit
ANSWER_S = 3.0  # a server that has not answered by then is down
HANDSHAKE_S = 12.0  # over a slow link, a handshake outlasts the first requests
RECONNECT_S = 0.25
REFUSED_S = 3.0  # after a failed handshake, because servers limit their rate
READS_MAX = 64  # in one turn, so that a flood does not starve other connections
FRAME_MAX = 65536
UNREAD_MAX = 16 << 20  # bytes, besides a frame for each request that waits
MEASURE_S = 0.1  # a server can exceed that limit for so long
# Equal requests of these kinds share one answer, which need not be fresh.
SHARED = ("certificate_query", "certified_query", "next_query")


class NotAdmitted(NoAnswer):
    """A server has refused the client's key."""


class Connecting(NoAnswer):
    """A server is slower to connect than others, but may be up."""


# By the event of a socket's monitor: the error, and the pause before a reconnect.
FAILURES: dict[int, tuple[type[NoAnswer], str, float]] = {
    zmq.EVENT_CONNECT_RETRIED: (NoAnswer, "cannot be reached", RECONNECT_S),
    zmq.EVENT_DISCONNECTED: (NoAnswer, "has closed the connection", RECONNECT_S),
    zmq.EVENT_HANDSHAKE_FAILED_NO_DETAIL: (NoAnswer, "is full, or has another key", 1.0),
    zmq.EVENT_HANDSHAKE_FAILED_PROTOCOL: (NoAnswer, "is no server of Perch", REFUSED_S),
    zmq.EVENT_HANDSHAKE_FAILED_AUTH: (NotAdmitted, "does not admit this key", REFUSED_S),
}


def ipv6_options(endpoint: str) -> list[bool]:
    """Return the option IPV6 of each socket that tries to reach an endpoint. A
    socket tries one address only, so a name needs a socket for each kind."""
    is_address = re.match(r"tcp://(\[|[0-9.]+:)", endpoint)
    return [True] if is_address else [True, False]


class Delivery:
    """Records whether any submission of a transaction has left this process.
    With `body`, the first one may be signed in a batch."""

    def __init__(self, body: bytes | None = None) -> None:
        self.body, self.was_sent = body, False
        self.is_closed, self.lock = False, threading.Lock()
        self.early: dict[tuple[Server, bytes], Any] = {}  # see Links.ahead

    def close(self) -> None:
        """Send no more submissions, so that `was_sent` is final."""
        with self.lock:
            self.is_closed = True


class Request:
    """`result` becomes the answer's envelope, or an error. A request without an
    envelope only waits for the handshake."""

    def __init__(
        self, server: Server, rule: str, envelope: bytes, delivery: Delivery | None
    ) -> None:
        self.server, self.rule, self.envelope = server, rule, envelope
        self.delivery = delivery or Delivery()
        self.call, self.made_at = current.call, time.monotonic()
        self.result: Fields | Exception | None = None
        self.is_withdrawn = False

    def finish(self, result: Fields | Exception) -> None:
        self.result = result
        self.call.wake()

    def withdraw(self) -> None:
        """Never send this request from now on."""
        with self.delivery.lock:
            self.is_withdrawn = True

    def claim(self) -> bool:
        """Count the request as sent, unless it is withdrawn."""
        with self.delivery.lock:
            if self.is_withdrawn or self.delivery.is_closed or self.call.is_cancelled:
                return False
            self.delivery.was_sent = True
            return True


class Sent(NamedTuple):
    at: float
    requests: list[Request]


class Connection:
    def __init__(self, identity: Identity, chain: int, server: Server, poller: zmq.Poller) -> None:
        self.identity, self.chain, self.server, self.poller = identity, chain, server, poller
        # Each socket has a monitor. The first that completes its handshake stays.
        self.sockets: dict[zmq.Socket[bytes], zmq.Socket[bytes]] = {}
        self.unread: dict[zmq.Socket[bytes], Unread] = {}
        self.measure_at = -math.inf
        self.opened_at = self.heard_at = time.monotonic()
        self.handshake_s = math.inf  # finite while the connection is up
        self.failure: Fields | Exception | None = None
        self.retry_at = -math.inf
        self.unsent: list[Request] = []
        self.sent: dict[bytes, Sent] = {}  # by request id, the oldest first
        self.shared: dict[bytes, bytes] = {}  # request ids, by envelope
        self.hello, self.last_submit = os.urandom(8), b""  # request ids

    @property
    def is_up(self) -> bool:
        return self.handshake_s < math.inf

    def requests(self) -> list[Request]:
        return self.unsent + [each for sent in self.sent.values() for each in sent.requests]

    # ---- opening and closing ----

    def open(self, context: "zmq.Context[zmq.Socket[bytes]]") -> None:
        try:
            for ipv6 in ipv6_options(self.server.request):
                socket = context.socket(zmq.DEALER)
                self.sockets[socket] = socket.get_monitor_socket(
                    sum(FAILURES) | zmq.EVENT_CONNECTED | zmq.EVENT_HANDSHAKE_SUCCEEDED,
                    "inproc://" + os.urandom(8).hex(),
                )
                self.poller.register(socket, zmq.POLLIN)
                self.poller.register(self.sockets[socket], zmq.POLLIN)
                self.identity.connect(socket, self.server.request, self.server.key, ipv6)
        except (zmq.ZMQError, RuntimeError) as error:  # the ledger takes any endpoint
            self.fail(NoAnswer(f"{self.server.request}: {error}"), REFUSED_S)

    def drop(self, socket: "zmq.Socket[bytes]") -> None:
        socket.disable_monitor()  # first, because its events need a reader
        for each in socket, self.sockets.pop(socket):
            self.poller.unregister(each)
            each.close(0)
        if unread := self.unread.pop(socket, None):
            unread.close()

    def fail(self, failure: Fields | Exception, pause_s: float = 0) -> None:
        """Close the connection. For `pause_s`, new requests get the same result."""
        self.handshake_s = math.inf
        self.failure, self.retry_at = failure, max(self.retry_at, time.monotonic() + pause_s)
        for request in self.requests():
            request.finish(failure)
        self.unsent, self.sent, self.shared = [], {}, {}
        for socket in list(self.sockets):
            self.drop(socket)

    def on_event(self, socket: "zmq.Socket[bytes]") -> None:
        event, value = struct.unpack("=Hi", self.sockets[socket].recv_multipart()[0])
        if event == zmq.EVENT_CONNECTED:
            self.unread[socket] = Unread(value)
            return
        if event == zmq.EVENT_HANDSHAKE_SUCCEEDED:
            for other in self.sockets.keys() - {socket}:
                self.drop(other)
            self.handshake_s, self.failure = time.monotonic() - self.opened_at, None
            hello = pack(
                "hello",
                wire_version=WIRE_VERSION,
                release="perch.py",
                features=["proofs", "voter_set"],
                network=self.identity.network,
                key=self.identity.key,
            )
            self.write(self.hello, self.identity.envelope("hello", hello))
            return

        kind, text, pause_s = FAILURES[event]
        if not isinstance(self.failure, NotAdmitted):  # at the name's other address
            self.failure = kind(f"{self.server.request} {text}")
            self.retry_at = time.monotonic() + pause_s
        self.drop(socket)
        if not self.sockets:
            self.fail(self.failure)

    # ---- answers ----

    def read(self, ready: dict[object, int]) -> None:
        for socket, monitor in list(self.sockets.items()):
            unread, frames = self.unread.get(socket), None
            try:
                for _ in range(READS_MAX if socket in ready else 0):
                    if socket in self.sockets:
                        frames = socket.recv_multipart(zmq.DONTWAIT)
                        if unread:
                            unread.note(frames)
                        self.on_frames(frames)
            except zmq.Again:
                if unread and frames:
                    unread.was_emptied = True
            except Malformed as error:
                self.fail(error, RECONNECT_S)
            if monitor in ready and socket in self.sockets:
                self.on_event(socket)

    def on_frames(self, frames: list[bytes]) -> None:
        if len(frames) != 2:
            return
        envelope = decode("envelope", frames[1])
        name = NAMES.get(envelope["type"])
        if frames[0] == self.hello and name != "hello":
            wrong = Unproved("an answer of another type")
            self.fail(envelope if name == "refused" else wrong, RECONNECT_S)
        elif name == "bundle":
            for item in decode("bundle", envelope["body"])["items"]:
                self.finish(item["request"], decode("envelope", item["envelope"]))
        elif name == "tx_proofs":
            proofs = decode(name, envelope["body"])
            for item in proofs.pop("answers"):
                status = {"type": RULES["tx_status"]["message"], "body": item["status"]}
                self.finish(item["request"], {**status, "proof": proofs | item})
        else:
            self.finish(frames[0], envelope)

    def finish(self, number: bytes, result: Fields | Exception) -> None:
        if sent := self.sent.pop(number, None):
            if not isinstance(result, Exception):
                self.heard_at = time.monotonic()
            self.shared.pop(sent.requests[0].envelope, None)
            for request in sent.requests:
                request.finish(result)

    def limit_unread(self, now: float) -> float:
        """Close the connection if its server fills the memory. Return when to look again."""
        if now >= self.measure_at:
            self.measure_at, limit = now + MEASURE_S, UNREAD_MAX + FRAME_MAX * len(self.sent)
            if any(each.count() > limit for each in self.unread.values()):
                self.fail(Malformed("more data than was requested"), REFUSED_S)
        return self.measure_at if any(each.tcp for each in self.unread.values()) else math.inf

    def expire(self, now: float) -> float:
        """Time requests out, each by itself. Return when the next one is due."""
        silence = NoAnswer(f"{self.server.request} does not answer")
        while self.sent:
            number, oldest = next(iter(self.sent.items()))
            if now < oldest.at + ANSWER_S:
                return oldest.at + ANSWER_S
            self.finish(number, silence)
            if self.heard_at < oldest.at and not self.sent and not self.unsent:
                self.fail(silence)
        if self.is_up or not self.sockets:
            return math.inf

        while self.unsent and now >= self.unsent[0].made_at + ANSWER_S:
            self.unsent.pop(0).finish(self.failure or silence)
        if now >= self.opened_at + HANDSHAKE_S:
            self.fail(silence)
        return min(
            [self.opened_at + HANDSHAKE_S, *(each.made_at + ANSWER_S for each in self.unsent[:1])]
        )

    # ---- requests ----

    def write(self, number: bytes, envelope: bytes) -> None:
        with contextlib.suppress(zmq.Again):  # the request will time out
            next(iter(self.sockets)).send_multipart([number, envelope], zmq.DONTWAIT)

    def register(self, request: Request) -> bytes:
        number = os.urandom(8)
        self.sent[number] = Sent(time.monotonic(), [request])
        if request.rule in SHARED:
            self.shared[request.envelope] = number
        if request.rule == "submit":
            self.last_submit = number
        return number

    def flush(self, now: float) -> float:
        """Send requests. Bookings wait for others while the last submission is
        unanswered. Return until when they wait."""
        if not self.is_up:
            return math.inf
        waiting = []
        for request in self.unsent:
            if not request.envelope:
                request.finish({})
            elif request.delivery.body and not request.delivery.was_sent:
                waiting.append(request)
            elif request.envelope in self.shared:
                self.sent[self.shared[request.envelope]].requests.append(request)
            else:
                self.send([request])
        self.unsent = waiting

        while waiting:
            due = waiting[0].made_at + BATCH_WAIT_S
            if len(waiting) < BATCH_MAX and self.last_submit in self.sent and now < due:
                return due
            self.send(waiting[:BATCH_MAX])
            del waiting[:BATCH_MAX]
        return math.inf

    def send(self, requests: list[Request]) -> None:
        """Send one request, or several submissions with one signature."""
        requests = [each for each in requests if each.claim()]
        if len(requests) == 1:
            self.write(self.register(requests[0]), requests[0].envelope)
        elif requests:
            txs = sign_together(self.identity, [each.delivery.body or b"" for each in requests])
            items: list[Fields] = [
                {
                    "request": self.register(request),
                    "envelope": self.identity.envelope(
                        "submit", pack("submit", chain=self.chain, tx=tx, wait=WAIT_FINAL)
                    ),
                }
                for request, tx in zip(requests, txs)
            ]
            bundle = self.identity.envelope("bundle", pack("bundle", items=items))
            self.write(items[0]["request"], bundle)
