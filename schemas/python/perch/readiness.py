"""perch/readiness.py -- sends a controller's heartbeats, and reads whether a port
is ready (schemas/protocol.md, "Readiness and the lease").

Neither is on the ledger, so both ask every voter, and count the answers.
"""

import contextlib
import itertools
import math
import os
import statistics
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from .calls import current, pause
from .connection import ANSWER_S
from .errors import NoAnswer, Refused, Unproved
from .messages import Fields, Malformed, check, must
from .network import PAUSE_S, Network, explain

STATES = "unknown ready silent ledger clock key disk pads waiting unlisted other".split()
UNKNOWN, READY, SILENT = range(3)
DECLINES, ASKS, SERVES = range(3)  # claims
SENDER = 1  # a holder; higher ones are other controllers
LEASE_S = 12  # a node counts 15 s; the rest is for the caller to stop
STRAGGLER_S = 0.25  # after a quorum, the other voters get so long
NO_PORT = {"state": UNKNOWN, "standby": 0, "second": 0}


@dataclass(frozen=True)
class Lease:
    """The voters' answer to a heartbeat."""

    granted: bool
    """True if a quorum has granted the port's lease to this client."""
    until: float
    """Clear aircraft only while time.monotonic() is below this. It includes earlier grants."""
    taken: bool
    """True if another controller has the lease."""
    other_age: timedelta
    """The time since another controller last got the lease, or one hour at most.
    Its orders may still be in force."""


@dataclass(frozen=True)
class Readiness:
    """Whether a port can land an aircraft now. It never permits a movement."""

    state: str
    """The value is "ready", or "unknown" if the port sends no heartbeats. Otherwise it is
    the cause: "silent", "ledger", "clock", "key", "disk", "pads", "waiting" or "other".
    For a flight, it can also be "unlisted": the port has not listed the aircraft."""
    must_wait: bool
    """True if a take-off must wait: the state is not "ready", and no alternate is ready."""
    standby: bool
    """True if a standby controller is waiting."""
    second: bool
    """True if a second controller runs that is no standby."""


class Round:
    """The answers of all voters to one request, by key."""

    def __init__(self, network: Network, rule: str, expected: str, /, **fields: Any) -> None:
        members, links = network.members, network.links
        voters = [members.nodes[key] for key, weight in members.weights.items() if weight > 0]
        self.honest = min(network.genesis.max_faulty + 1, len(voters))
        self.answers: dict[bytes, Fields] = {}
        self.refusals: dict[bytes, Refused] = {}
        self.problems: dict[str, object] = {node.name: "it does not answer" for node in voters}
        end = time.monotonic() + 2 * ANSWER_S  # with a handshake

        with links.ahead(voters, rule, **fields):
            while voters and (left := end - time.monotonic()) > 0:
                current.call.wait(links.answered, left)
                for node in links.answered():
                    voters.remove(node)
                    try:
                        self.answers[node.key] = links.ask(node, rule, expected, **fields)
                        self.problems[node.name] = "it answers, but too few others agree"
                    except (NoAnswer, Refused, Unproved, Malformed) as error:
                        self.problems[node.name] = error.with_traceback(None)
                        if isinstance(error, Refused):
                            self.refusals[node.key] = error
                if members.is_quorum(self.answers):
                    end = min(end, time.monotonic() + STRAGGLER_S)


class Heartbeats:
    """One controller of one port."""

    def __init__(self, network: Network, port: str) -> None:
        self.network, self.fields = network, {"port": port, "controller": os.urandom(16)}
        self.sequence: Iterator[int] = itertools.count(1)
        self.until = -math.inf
        self.clock_error_ms = 0  # how far this machine's clock is at least ahead of the voters'
        check("heartbeat", self.fields)

    def ask(self, **fields: int) -> Round:
        sequence = next(self.sequence)
        return Round(self.network, "heartbeat", "lease", sequence=sequence, **self.fields, **fields)

    def send(self, state: str, standby: bool) -> Lease:
        must(state in STATES[READY:], f"state: {state!r:.60}, not {', '.join(STATES[READY:])}")
        fields = {"state": STATES.index(state), "standby": int(standby)}
        with contextlib.suppress(NoAnswer):  # the known voters may still answer
            self.network.follow(time.monotonic() + ANSWER_S)

        sent_at = time.monotonic()
        claim = SERVES if sent_at < self.until else ASKS
        before = int(1000 * time.time())
        asked = self.ask(claim=claim, **fields)
        after = int(1000 * time.time())
        self.network.raise_agreed(asked.refusals)
        grants = {key: each for key, each in asked.answers.items() if each["holder"] == SENDER}
        others = sum(each["holder"] > SENDER for each in asked.answers.values())

        granted = self.network.members.is_quorum(grants)
        if granted:
            self.until = sent_at + LEASE_S
            theirs = statistics.median_low(each["time"] for each in grants.values())
            self.clock_error_ms = min(max(before, theirs), after) - theirs
        elif claim == ASKS and grants:
            # Otherwise, two controllers could each keep a minority for ever.
            self.ask(claim=DECLINES, **fields)
        age = min((each["other_age"] for each in asked.answers.values()), default=0)
        taken = not granted and others >= asked.honest
        return Lease(granted, self.until, taken, timedelta(milliseconds=age))

    def resign(self) -> None:
        """Give the lease back, which makes the port silent at once."""
        had_lease, self.until = time.monotonic() < self.until, -math.inf
        if had_lease:
            self.ask(claim=DECLINES, state=SILENT)


def count(states: list[int], honest: int) -> int | None:
    """Return the verdict of the voters' states, or None if they are too few."""
    causes = sorted((min(each, len(STATES) - 1) for each in states if each >= SILENT), reverse=True)
    if states.count(READY) >= honest:
        return READY
    if len(causes) >= honest:
        return max(causes, key=causes.count)
    return UNKNOWN if len(states) - len(causes) >= honest else None


def take_off_state(ports: list[Fields]) -> int:
    states: list[int] = [each["state"] for each in ports]
    return READY if not states or READY in states[:2] else states[0]


def read_readiness(network: Network, deadline: float, **query: Any) -> Readiness:
    check("readiness_query", query)
    while True:
        network.follow(deadline)
        asked = Round(network, "readiness_query", "readiness", **query)
        lists = [each["ports"] for each in asked.answers.values()]
        firsts = [each[0] if each else NO_PORT for each in lists]

        state = count([each["state"] for each in firsts], asked.honest)
        take_off = count([take_off_state(each) for each in lists], asked.honest)
        if state is not None and take_off is not None:
            standby, second = (
                sum(each[name] for each in firsts) >= asked.honest for name in ("standby", "second")
            )
            return Readiness(STATES[state], take_off != READY, standby, second)

        network.raise_agreed(asked.refusals)
        if time.monotonic() > deadline:
            raise NoAnswer(explain(asked.problems))
        pause(PAUSE_S)
