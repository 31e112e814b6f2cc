"""tests/support/extras/airway_floods.py -- one company calls perch-airway at its full
speed, over 60 connections.

A flood is a generator of requests for one connection. It is sent the body of
each answer.
"""

import collections
import contextlib
import itertools
import json
import multiprocessing
import os
import re
import selectors

from cryptography.hazmat.primitives.asymmetric import ec

from airways import BASE, Caller, element, token
from cluster import until

CONNECTIONS = 60
PADS = "kansai", "kansai.B", "kansai.C"  # the other company books elsewhere
FILLED = 1024  # reservations on each of them
ALICE = token("alice")
booked = multiprocessing.RawValue("i")  # by all floods, one after the other


def request(method, path, body=b"", bearer=ALICE, size=None):
    if not isinstance(body, bytes):
        body = json.dumps(body).encode()
    return (
        f"{method} {BASE}{path} HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer "
        f"{bearer}\r\nContent-Length: {size or len(body)}\r\n\r\n"
    ).encode() + body


def post(*elements, **more):
    return request("POST", "/reserve", {"data": elements}, **more)


def cancel(answer, **more):
    return request(
        "DELETE",
        f"/reserve/{json.loads(answer)['dronePortReservationIds'][0]}?dronePortReservationIdFlag=true",
        **more,
    )


def fill(alice):
    """Give the lists something to list, and the refusals their cause."""
    for pad, first in itertools.product(PADS, range(0, FILLED, 32)):
        alice.book(*[element(pad, 5 * (first + i)) for i in range(32)])


# ---- the floods; `number` is that of the connection ----


def bookings(_):
    while True:
        booked.value += 1
        yield post(element(PADS[booked.value % 3], 5 * (FILLED + 100 + booked.value // 3)))


def refused_bookings(number):
    while True:
        yield post(element(PADS[number % 3], 0))


def long_bookings(number):
    while True:
        yield post(*[element(PADS[number % 3], 5 * i) for i in range(32)])


def deletes(number):
    while True:
        answer = yield post(element(PADS[number % 3], 5 * (FILLED + number)))
        if b"dronePortReservationIds" in answer:
            yield cancel(answer)
            yield cancel(answer)


def lists(_):
    return (
        request("GET", path)
        for path in itertools.cycle(
            (
                "/reserve/list",
                "/reserve/list?dronePortId=kansai",
                "/info/list",
                "/reserve/list?page=9&perPage=9&sortColumns=usageType&sortOrders=1",
            )
        )
    )


def small_questions(_):
    while True:
        yield request("GET", "/info/detail/naha")


def too_big_bodies(_):
    while True:
        yield request("POST", "/reserve", size=1 << 30)


def bad_tokens(_):
    forged = token("alice", ec.generate_private_key(ec.SECP256R1()))
    while True:
        yield request("GET", "/info/list", bearer=forged)


# ---- sending ----


def split_answer(data):
    """Return the status and the body, or None if the answer is incomplete."""
    head, found, body = data.partition(b"\r\n\r\n")
    if found and len(body) >= int(re.search(rb"Length: (\d+)", head)[1]):
        return int(head[9:12]), body
    return None


class Line:
    """One connection of a flood. It connects again when it is closed."""

    def __init__(self, service, selector, requests):
        self.service, self.selector, self.requests = service, selector, requests
        self.connect()
        self.ask(next(requests))

    def connect(self):
        self.link = self.service.connect()
        self.link.setblocking(False)
        self.selector.register(self.link, selectors.EVENT_READ, self)

    def ask(self, data):
        self.unsent, self.received = memoryview(data), b""
        self.selector.modify(self.link, selectors.EVENT_WRITE, self)

    def step(self):
        """Send or receive. Return the status if an answer is complete."""
        if self.unsent:
            self.unsent = self.unsent[self.link.send(self.unsent) :]
            if not self.unsent:
                self.selector.modify(self.link, selectors.EVENT_READ, self)
            return None

        part = self.link.recv(1 << 20)
        assert part, "the service has closed a connection without an answer"
        self.received += part
        answer = split_answer(self.received)
        if answer is None:
            return None

        if b"Connection: close" in self.received[:300]:
            self.selector.unregister(self.link)
            self.link.close()
            self.connect()
        self.ask(self.requests.send(answer[1]))
        return answer[0]


def answers(service, flood, connections=CONNECTIONS):
    """Run a flood, and yield the status of each answer."""
    with selectors.DefaultSelector() as selector:
        lines = [Line(service, selector, flood(i)) for i in range(connections)]
        try:
            while True:
                ready = selector.select(120)
                assert ready, "the flood gets no answer"
                yield from filter(None, [key.data.step() for key, _ in ready])
        finally:
            for line in lines:
                line.link.close()


def wait_for_end(service):
    """The calls of a closed flood keep their places until they are served. They
    go in order, so a later call is answered after them."""
    until(
        lambda: Caller(service, "alice").ask("GET", "/info/list")[0] == 200,
        120,
        "the flood is over",
    )


def go_on(service, flood, begun, ends, results):
    os.nice(10)  # the company has a computer of its own
    statuses = collections.Counter()
    for status in answers(service, flood):
        statuses[status] += 1
        begun.set()
        if ends.is_set():
            break
    results.put(statuses)


@contextlib.contextmanager
def flooded(service, flood):
    """Run a flood in another process. Yield a dict, which gets the number of
    its answers by their status at the end."""
    fork = multiprocessing.get_context("fork")
    begun, ends, results = fork.Event(), fork.Event(), fork.Queue()
    process = fork.Process(target=go_on, args=(service, flood, begun, ends, results))
    statuses = {}
    process.start()
    try:
        assert begun.wait(120), "the flood does not begin"
        yield statuses
        assert process.is_alive(), "the flood has ended"
        ends.set()
        statuses.update(results.get(timeout=120))
    finally:
        process.kill()
        process.join()
