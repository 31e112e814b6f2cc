"""perch/evaluator.py -- asks an evaluator, and proves a port's reservations
(schemas/protocol.md, section 8)."""

import contextlib
import itertools
import math
import os
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any, NamedTuple, TypeVar

from .calls import pause
from .directory import learn_evaluators
from .errors import NoAnswer, Refused, Unproved, verify
from .genesis import Server
from .messages import Fields, Malformed, decode, sentence
from .network import PAUSE_S, SEARCH_S, Network, Outage
from .proofs import check_window, live_hash, open_header, shown_count, state_root
from .values import Inquiry, Pad, now_ms, pad_of, reservation_of

T = TypeVar("T")
# Other refusals are about the evaluator, such as its alarm.
WRONG_QUERY = {"not_found", "exists", "length", "time", "text", "encoding"}
# An evaluator keeps one timetable for each connection, and these replace it.
PROOFS = {"first_query": "first_proof", "proof_query": "proof", "window_query": "window_proof"}
PAGED = (*PROOFS, "timetable_query")
UNPROVED = {"quote": "quote_answer", "simulate": "simulate"}  # the answers that find() reads
LANES_MAX = 8  # connections to an evaluator
RELEARN_S = 1  # between queries to the nodes while no evaluator answers
LANE_WAIT_S = 0.02
LAG_S = 1  # an evaluator that is behind gets so long to contradict a "no"


class Timetable(NamedTuple):
    """A port after the block `height`. `records` are by id, in order of start."""

    height: int
    port: Fields
    records: dict[bytes, Fields]
    live: bytes

    def pad(self, name: str) -> Fields:
        for pad in self.port["pads"]:
            if pad["name"] == name:
                return dict(pad)
        raise Refused("unknown_pad", sentence("unknown_pad"))


def timetable_of(header: Fields, port: Fields, records: list[Fields], proof: Fields) -> Timetable:
    records = sorted(records, key=lambda each: (each["start"], each["id"]))
    return Timetable(header["height"], port, {each["id"]: each for each in records}, proof["live"])


def is_free(port: Fields, pad: Fields, reservations: list[Fields], start: int, end: int) -> bool:
    """Pads of one group exclude each other, and so do the port's buffers."""
    group = {each["name"] for each in port["pads"] if each["group"] == pad["group"]}
    gap = port["before"] + port["after"]
    is_closed = not pad["open"] or any(
        each["from"] < end and start < each["until"] for each in pad["closures"]
    )
    return not is_closed and not any(
        each["pad"] in group and each["start"] < end + gap and start < each["end"] + gap
        for each in reservations
    )


class Evaluators:
    """Asks the evaluator that has answered last, and fails over to the others.
    Without `servers`, it learns them from the nodes."""

    def __init__(self, network: Network, servers: list[Server]) -> None:
        self.network, self.links = network, network.links
        self.all = [Evaluator(network, server) for server in servers]
        self.current: Evaluator | None = None
        self.learnt_at = math.inf if servers else -math.inf

    def in_order(self, age_s: float, deadline: float) -> list["Evaluator"]:
        """Return all evaluators, from the current one on. Learn them again if
        that was done more than `age_s` ago."""
        outage = Outage(deadline)
        while time.monotonic() - self.learnt_at > age_s:
            try:
                servers = learn_evaluators(self.network, [e.server for e in self.all], deadline)
            except NoAnswer as error:
                if time.monotonic() > deadline:
                    raise
                outage.report(str(error))
                pause(RELEARN_S)
                continue
            with self.network.lock():  # threads must share an evaluator's lanes
                known = {each.server: each for each in self.all}
                self.all = [known.get(each) or Evaluator(self.network, each) for each in servers]
                self.learnt_at = time.monotonic()

        every, current = self.all, self.current
        first = every.index(current) if current in every else 0
        return every[first:] + every[:first]

    def retry(self, question: Callable[["Evaluator"], T], deadline: float, lag_s: float = 0) -> T:
        """Return the first good answer. An evaluator that lies or refuses is
        not asked again in this call. A refusal of the query itself stands when
        each evaluator has had its turn, and `lag_s` is over. A stream waits for all
        their answers."""
        left, dropped = self.in_order(SEARCH_S, deadline), set()
        refusal: Refused | None = None
        failure: Exception
        outage, stands_at = Outage(deadline), time.monotonic() + lag_s
        while True:
            for evaluator in left:
                try:
                    answer = question(evaluator)
                    self.current = evaluator
                    return answer
                except (Unproved, Malformed, LookupError) as error:
                    sent = "an answer of another shape" if isinstance(error, LookupError) else error
                    failure = Unproved(
                        f"the evaluator sent {sent}; tell its owner, and use another one"
                    )
                    dropped.add(evaluator)
                except Refused as error:
                    failure = error
                    refusal = error if error.code in WRONG_QUERY else refusal
                    dropped.add(evaluator)
                except NoAnswer as error:
                    failure = NoAnswer(f"the evaluator: {error}")

            if (
                (refusal and deadline < math.inf and time.monotonic() >= stands_at)
                or dropped.issuperset(left)
                or time.monotonic() > deadline
            ):
                raise refusal or failure
            outage.report(str(failure))
            pause(PAUSE_S)
            left = [each for each in self.in_order(RELEARN_S, deadline) if each not in dropped]

    def share(self, deadline: float) -> float:
        """Return the deadline for one evaluator, so that an endless timetable
        leaves time for the others."""
        now = time.monotonic()
        return now + (deadline - now) / len(self.all)

    def ask(self, rule: str, fields: Fields, deadline: float) -> Fields:
        """Return an answer without a proof."""
        height = self.network.height
        return self.retry(
            lambda each: each.ask(rule, fields, height, self.share(deadline)), deadline
        )

    def find(
        self,
        choices: list[Fields],
        question: Callable[[Callable[..., Fields], Fields], T | None],
        deadline: float,
    ) -> T | None:
        """Return the first result that is not None. One evaluator gets all choices before
        the next one, which may be dead. A "no" to all has no proof, so it stands only when
        each evaluator has had its turn. `question` gets a function like Client.ask."""
        height = self.network.height

        def put(evaluator: Evaluator) -> T:
            def ask(name: str, /, **fields: Any) -> Fields:
                return evaluator.ask(name + "_query", fields, height, deadline, UNPROVED[name])

            for choice in choices:
                if (found := question(ask, choice)) is not None:
                    return found
            raise Refused("not_found", "it says no")

        try:
            return self.retry(put, deadline, LAG_S)
        except Refused as refused:
            if refused.code not in WRONG_QUERY:
                raise
            return None

    def port(self, name: str, least: int, deadline: float) -> Timetable:
        return self.retry(lambda each: each.read_port(name, least, self.share(deadline)), deadline)

    def window(self, name: str, start: int, end: int, deadline: float) -> Timetable:
        """Return a port after all that was final before this call: see read_window()."""
        least = self.network.final_height(deadline)
        return self.retry(
            lambda each: each.read_window(name, start, end, least, self.share(deadline)), deadline
        )

    def history(self, reservation: bytes, deadline: float) -> list[Fields]:
        """Return the changes of a reservation, at least one, without a proof."""
        height = self.network.height
        return self.retry(
            lambda each: each.read_history(reservation, height, self.share(deadline)), deadline
        )

    def pads(self, name: str, deadline: float) -> list[Pad]:
        if self.network.final_height(deadline) == 0:  # no block can prove the genesis
            ports = self.ask("ports_query", {"prefix": name}, deadline)["ports"]
            if not ports or ports[0]["name"] != name:
                raise Refused("not_found", sentence("unknown_pad"))
            return [pad_of(each, 0) for each in ports[0]["pads"]]
        now = now_ms()
        return [
            pad_of(each, now) for each in self.window(name, now, now + 1, deadline).port["pads"]
        ]

    def inquire(self, name: str, start: int, end: int, deadline: float) -> Inquiry:
        least = self.network.final_height(deadline)
        if least == 0:  # no block can prove the state of the genesis
            if name not in self.network.genesis.pads:
                raise Refused("not_found", sentence("unknown_pad"))
            return Inquiry(list(self.network.genesis.pads[name]), [], 0)

        height, port, by_id, _ = self.retry(
            lambda each: each.read_window(name, start, end, least, self.share(deadline)), deadline
        )
        records = list(by_id.values())
        return Inquiry(
            [pad["name"] for pad in port["pads"] if is_free(port, pad, records, start, end)],
            [
                reservation_of(each)
                for each in records
                if each["start"] < end and start < each["end"]
            ],
            height,
        )


class Evaluator:
    def __init__(self, network: Network, server: Server) -> None:
        self.network, self.links, self.server = network, network.links, server
        more = (replace(server, name=f"{server.name} {i}") for i in range(1, LANES_MAX))
        self.lanes = server, *more
        # By process, because a fork copies a lock without the thread that holds it.
        self.locks: dict[tuple[int, Server], threading.Lock] = {}

    @contextlib.contextmanager
    def lane(self, deadline: float) -> Iterator[Server]:
        """Lend a connection on which no other thread reads a timetable."""
        while True:
            for lane in self.lanes:
                lock = self.locks.setdefault((os.getpid(), lane), threading.Lock())
                if lock.acquire(blocking=False):
                    try:
                        yield lane
                    finally:
                        lock.release()
                    return
            if time.monotonic() > deadline:
                raise NoAnswer("other calls of this client are still reading timetables")
            pause(LANE_WAIT_S)

    def ask(
        self, rule: str, fields: Fields, least: int, deadline: float, expected: str | None = None
    ) -> Fields:
        """Return an answer without a proof, of a block that is not below `least`."""
        with self.lane(deadline) if rule in PAGED else contextlib.nullcontext(self.server) as lane:
            answer = self.links.ask(lane, rule, expected, **fields)
        if "as_of" in answer and answer["as_of"]["height"] < least:
            raise NoAnswer(f"it lacks block {least}")
        return answer

    def read_window(
        self, name: str, start: int, end: int, least: int, deadline: float
    ) -> Timetable:
        """Return a port, proved by a block that is not below `least`. It has all
        live reservations that overlap [start, end) or the port's buffers."""
        with self.lane(deadline) as lane:
            window = self.ask_proof(lane, "window_query", name, least, start=start, end=end)
            header, port = self.open_proof(window["proof"], name, least)
            records = window["reservations"]
            last = records[-1]["start"] if records else -1
            rest = self.read_timetable(lane, name, header["height"], deadline, last)
            records += itertools.islice(rest, max(0, shown_count(window) - len(records)))

        gap = port["before"] + port["after"]
        check_window(window, records, header["time"], start - gap, end + gap)
        self.confirm(header, deadline)
        return timetable_of(header, port, records, window["proof"])

    def read_port(self, name: str, least: int, deadline: float) -> Timetable:
        """Return a whole port, proved by a block that is not below `least`."""
        with self.lane(deadline) as lane:
            proof = self.ask_proof(lane, "proof_query", name, least)
            header, port = self.open_proof(proof, name, least)
            records = list(self.read_timetable(lane, name, header["height"], deadline))

        verify(
            live_hash(proof, records) == proof["live"], "reservations that do not match their proof"
        )
        self.confirm(header, deadline)
        return timetable_of(header, port, records, proof)

    def reread_port(
        self, name: str, known: Timetable | None, least: int, deadline: float
    ) -> Timetable:
        """Return a whole port. Read its reservations only if they have changed."""
        if known:
            with self.lane(deadline) as lane:
                first = self.ask_proof(lane, "first_query", name, least, known=known.live)
                header, port = self.open_proof(first["proof"], name, least)
                if first["proof"]["live"] == known.live:
                    self.confirm(header, deadline)
                    return known._replace(height=header["height"], port=port)
        return self.read_port(name, least, deadline)

    def open_proof(self, proof: Fields, name: str, least: int) -> tuple[Fields, Fields]:
        """Return the header and the port's record. See confirm() for the header."""
        header = open_header(self.network.genesis, proof["header"])
        port = decode("record_port", proof["port"])
        verify(port["name"] == name, "the proof of another port")
        verify(state_root(proof) == header["state_root"], "a proof that does not match its block")
        if header["height"] < least:
            raise NoAnswer(f"it lacks block {least}")
        return header, port

    def page(
        self, name: str, least: int, deadline: float, expected: str = "", /, **fields: Any
    ) -> Fields:
        """Return an answer without a proof, of a block that is not below `least`."""
        if time.monotonic() > deadline:
            raise NoAnswer(f"its {name} does not end")
        return self.ask(name + "_query", fields, least, deadline, expected or name)

    def read_history(self, reservation: bytes, least: int, deadline: float) -> list[Fields]:
        entries: list[Fields] = []
        while True:
            after = entries[-1]["sequence"] if entries else 0
            page = self.page("history", least, deadline, reservation=reservation, after=after)
            entries += page["transitions"]
            if not entries:
                raise Refused("not_found", "the evaluator has no such reservation; check the id")
            if not page["more"]:
                return entries

    def confirm(self, header: Fields, deadline: float) -> None:
        """Check that the voters have signed a header."""
        network, height = self.network, header["height"]
        try:
            statement = network.quickest(
                lambda node: network.certified_statement(node, height), deadline
            )
        except Refused as refused:  # the caller would read "no such port"
            raise NoAnswer(f"no node has its block {height}") from refused
        verify(statement["hash"] == header["hash"], "a block that the voters have not signed")

    def ask_proof(self, lane: Server, rule: str, name: str, least: int, **fields: Any) -> Fields:
        try:
            return self.links.ask(lane, rule, PROOFS[rule], port=name, **fields)
        except Refused:
            # An evaluator that is behind lacks new ports, and at first all.
            ports = self.links.ask(self.server, "ports_query", "ports", prefix=name)
            if ports["as_of"]["height"] < least or any(
                port["name"] == name for port in ports["ports"]
            ):
                raise NoAnswer("it has no proof of this port yet") from None
            raise

    def read_timetable(
        self, lane: Server, name: str, height: int, deadline: float, after: int = -1
    ) -> Iterator[Fields]:
        """Yield the reservations that start after `after`. Pages overlap. The evaluator
        serves them from a copy that it made for the last proof on this connection."""
        seen: set[bytes] = set()
        start = max(after, 0)
        while time.monotonic() <= deadline:
            page = self.links.ask(lane, "timetable_query", "timetable", port=name, from_=start)
            if page["as_of"]["height"] != height:
                raise NoAnswer("its timetable is of another block than its proof")
            new = {
                each["id"]: each
                for each in page["reservations"]
                if each["id"] not in seen and each["start"] > after
            }
            seen.update(new)
            yield from new.values()
            if not page["more"] or not new:
                return
            start = page["reservations"][-1]["start"]
        raise NoAnswer("it is behind, or its timetable does not end")
