"""perch/links.py -- sends one request to one server (schemas/protocol.md,
sections 3 and 5)."""

import contextlib
import os
import re
import threading
import time
from typing import Any

import zmq

from .errors import NoAnswer, Refused, verify
from .genesis import Server
from .keys import Identity
from .messages import NAMES, RULES, Fields, decode, pack

WIRE_VERSION = 6
ANSWER_S = 3.0  # a server that has not answered by then is down
HELLO_MAX_S = 12.0  # over a slow link, the first answer takes longer
TEMPORARY = ("behind", "busy", "disk_full", "full", "signers", "timeout", "unreachable", "waits")


def ipv6_options(endpoint: str) -> list[bool]:
    """Return the option IPV6 of each socket that tries to reach an endpoint. A
    socket tries one address only, so a name needs a socket for each kind."""
    is_address = re.match(r"tcp://(\[|[0-9.]+:)", endpoint)
    return [True] if is_address else [True, False]


def printable(text: str) -> str:
    return "".join(each if each.isprintable() else "?" for each in text)


class Sockets(dict[Server, list["zmq.Socket[bytes]"]]):
    """The sockets of one thread. Of those to one server, only the first that
    gets an answer stays. They are closed with their thread."""

    def close(self, server: Server, but: object = None) -> None:
        for socket in self.pop(server, []):
            if socket is but:
                self[server] = [socket]
            else:
                socket.close()

    def close_all(self) -> None:
        for server in list(self):
            self.close(server)

    __del__ = close_all


class Links:
    """The connections of a client. Each thread and each forked process has its
    own, because a socket of ZeroMQ works in one thread only."""

    def __init__(self, identity: Identity, chain: int) -> None:
        self.identity, self.chain = identity, chain
        self.own = threading.local()
        self.hello_s = ANSWER_S

    @property
    def sockets(self) -> Sockets:
        if getattr(self.own, "process", None) != os.getpid():
            self.own.process, self.own.sockets = os.getpid(), Sockets()
        sockets: Sockets = self.own.sockets
        return sockets

    def allow_slow_links(self) -> None:
        """Wait longer for the next connection."""
        self.hello_s = min(2 * self.hello_s, HELLO_MAX_S)

    def ask(
        self, server: Server, rule: str, expected: str | None = None, /, **fields: Any
    ) -> Fields:
        """Return the answer, which must be the message `expected`. NoAnswer:
        there is none, or the server cannot answer at present."""
        if server not in self.sockets:
            self.open(server)
        if "chain" in RULES[rule]["fields"]:
            fields = {"chain": self.chain, **fields}
        return self.exchange(server, rule, expected, fields, ANSWER_S)

    def open(self, server: Server) -> None:
        begun = time.monotonic()
        sockets = self.sockets[server] = []
        try:
            for ipv6 in ipv6_options(server.request):
                sockets.append(zmq.Context.instance().socket(zmq.DEALER))
                self.identity.connect(sockets[-1], server.request, server.key, ipv6)
            self.exchange(
                server,
                "hello",
                "hello",
                {
                    "wire_version": WIRE_VERSION,
                    "release": "perch.py",
                    "network": self.identity.network,
                    "key": self.identity.key,
                },
                self.hello_s,
            )
        except BaseException as error:
            self.sockets.close(server)
            if isinstance(error, zmq.ZMQError):  # the ledger takes any endpoint
                raise NoAnswer(f"{server.request}: {error}") from error
            raise
        self.hello_s = min(max(ANSWER_S, 2 * (time.monotonic() - begun)), HELLO_MAX_S)

    def exchange(
        self, server: Server, rule: str, expected: str | None, fields: Fields, seconds: float
    ) -> Fields:
        request = os.urandom(8)
        frames = [request, self.identity.envelope(rule, pack(rule, **fields))]
        for socket in self.sockets[server]:
            # After a refused handshake, a send would wait for ever.
            with contextlib.suppress(zmq.Again):
                socket.send_multipart(frames, zmq.DONTWAIT)

        envelope = decode("envelope", self.receive(server, request, seconds))
        name = NAMES.get(envelope["type"], "")
        if name == "refused":
            refused = decode(name, envelope["body"])
            code, text = printable(refused["code"]), printable(refused["text"])
            raise (NoAnswer(f"{code}: {text}") if code in TEMPORARY else Refused(code, text))
        verify(name and expected in (None, name), "an answer of another type")
        return decode(name, envelope["body"])

    def receive(self, server: Server, request: bytes, seconds: float) -> bytes:
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            ready = zmq.select(self.sockets[server], [], [], left)[0]
            if ready:
                self.sockets.close(server, but=ready[0])
                frames: list[bytes] = ready[0].recv_multipart()
                if len(frames) == 2 and frames[0] == request:
                    return frames[1]
        self.sockets.close(server)
        raise NoAnswer(f"{server.request} does not answer, or does not admit this key")
