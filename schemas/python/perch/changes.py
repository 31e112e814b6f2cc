"""perch/changes.py -- follows the reservations of a port or a company.

A block does not name the reservations that it displaces or lets expire. So the
changes come from an evaluator's history, with two checks: they must lead from one
proved timetable to the next, and each must fit its certified block.
"""

import collections
import itertools
import math
import time
from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from .errors import NoAnswer, Refused, Unproved, verify
from .evaluator import Evaluator, Evaluators, Timetable
from .feed import Feed
from .genesis import Server
from .messages import Fields, sentence
from .proofs import block_of, name_of
from .values import MOVEMENTS, Block, Change, Operation, Reservation, ms_of, reservation_of

OPERATOR = 1  # a role
CONFIRMED, CLEARED, CONTINGENT, WAITLISTED = 2, 3, 6, 7  # higher states have ended
DAY_MS, SEQUENCE_MAX = 86400000, 2**53 - 1


def is_live(record: Fields) -> bool:
    return bool(0 < record["state"] < WAITLISTED)


def place_in(port: str, record: Fields | None) -> tuple[object, ...] | None:
    """Return the fields of a timetable's record that never change without an
    entry in the history. In old blocks, an emergency shortens contingent windows without one."""
    if not record or record["port"] != port or not is_live(record):
        return None
    end = record["end"] if record["state"] != CONTINGENT else None
    return record["state"], record["pad"], record["start"], end


def identity_of(entry: Fields) -> tuple[bytes, int, int]:
    return entry["reservation"]["id"], entry["height"], entry["to"]


def last_entries(entries: list[Fields], height: int) -> dict[bytes, Fields]:
    return {each["reservation"]["id"]: each for each in entries if each["height"] <= height}


def granted_in(block: Block) -> list[tuple[bytes, Operation]]:
    return [
        (bytes.fromhex(tx.wallet), op)
        for tx in block.transactions
        for op in tx.operations
        if op.code == "granted"
    ]


def change_of(block: Block, record: Fields, cause: str, proved: bool) -> Change:
    now = reservation_of(record)
    return Change(
        pad=now.pad,
        start=now.start,
        end=now.end,
        height=block.height,
        time=block.time,
        kind="changed",
        reservation=now.id,
        state=now.state,
        port=now.port,
        cause=cause,
        operator=now.operator,
        aircraft=record["aircraft"],
        movement=MOVEMENTS[record["movement"]],
        nonce=record["nonce"],
        proved=proved,
        emergency=now.emergency,
        landed=now.landed,
    )


# ---- one reservation ----


def booked_ports(evaluator: Evaluator, record: Fields, deadline: float) -> set[str]:
    """Return the port and the alternate that a certified block has for a booking."""
    network = evaluator.network

    def ask(node: Server) -> Fields:
        block = network.certified_block(node, record["height"])
        verify(block["height"] == record["height"], "another block")
        return block

    try:
        block = network.first(ask, deadline)
    except Refused:
        verify(0 < record["height"] <= network.height, "a booking in a block that does not exist")
        return set()  # the block is pruned
    for _, op in granted_in(block_of(block)):
        if op.reservation and op.reservation.id == record["id"].hex():
            return {op.reservation.port, op.fields.get("alternate_port", "")} - {""}
    raise Unproved("a booking that its block does not have")


def read_reservation(
    evaluator: Evaluator, wanted: bytes, least: int, deadline: float
) -> Reservation:
    """Prove a live reservation, or else that none of its ports has it."""
    history = evaluator.read_history(wanted, least, deadline)
    last = history[-1]["reservation"]
    verify(last["id"] == wanted, "the history of another reservation")
    if is_live(last):
        start = last["start"]
        verify(start < last["end"], "a reservation that ends before its start")
        table = evaluator.read_window(last["port"], start, start + 1, least, deadline)
        if wanted in table.records:
            return reservation_of(table.records[wanted])
        verify(
            evaluator.read_history(wanted, table.height, deadline) != history,
            "a reservation that its port does not have",
        )
        raise NoAnswer("the reservation changed while it was being verified; try again")

    ports = {each["reservation"]["port"] for each in history}
    for port in sorted(ports | booked_ports(evaluator, last, deadline)):
        table = evaluator.read_port(port, least, deadline)
        if wanted in table.records:
            return reservation_of(table.records[wanted])
    return reservation_of(last)


# ---- the stream ----


@dataclass
class View:
    """An evaluator's checked answers. They have all changes up to `height`. An
    entry that a timetable confirms has the proved record as `proved`. `were_live`
    has the ports and ids that a former timetable or a certified booking has shown."""

    source: Evaluator | None = None
    height: int = 0
    tables: dict[str, Timetable] = field(default_factory=dict)
    entries: collections.deque[Fields] = field(default_factory=collections.deque)
    were_live: set[tuple[str, bytes]] = field(default_factory=set)

    def has_seen(self, port: str, key: bytes) -> bool:
        table = self.tables.get(port)
        return (port, key) in self.were_live or bool(table and key in table.records)


class Changes:
    """`seconds` limits each try with an evaluator."""

    def __init__(
        self,
        evaluators: Evaluators,
        port: str | None,
        company: bytes | None,
        first: int,
        seconds: float,
    ) -> None:
        self.evaluators, self.network, self.seconds = evaluators, evaluators.network, seconds
        self.port, self.company, self.done = port, company, first - 1
        self.keys: set[bytes] = set()  # of the company and its devices
        self.owned: set[bytes] = set()  # ids that a proof or a block gives to the company
        self.cursors: dict[Evaluator, int] = {}  # each numbers its history by itself
        self.view = View()
        self.least = self.network.height  # fixed while an evaluator catches up
        deadline = time.monotonic() + seconds
        self.view = evaluators.retry(
            lambda each: self.first_view(each, evaluators.share(deadline)), deadline
        )

    def __iter__(self) -> Iterator[Change]:
        # A port's feed lacks the changes of a company's keys.
        read = None if self.port and self.company else Feed(self.network, self.subject).read
        for block in map(block_of, self.network.blocks(self.done + 1, None, read)):
            self.follow_company(block)
            self.least = self.network.height
            self.view, changes = self.evaluators.retry(
                lambda each: self.step(each, block), math.inf
            )
            self.done = block.height
            while self.view.entries and self.view.entries[0]["height"] <= self.done:
                entry = self.view.entries.popleft()
                if "proved" in entry and entry["to"] > WAITLISTED:
                    self.owned.discard(entry["reservation"]["id"])
            yield from changes

    def subject(self) -> Fields:
        return {"port": self.port} if self.port else {"company": self.company}

    def step(self, evaluator: Evaluator, block: Block) -> tuple[View, list[Change]]:
        view = self.view
        if view.source is not evaluator or view.height < block.height:
            ports = {each["reservation"]["port"] for each in view.entries} | {
                port
                for port, table in view.tables.items()
                if any(map(self.is_wanted, table.records.values()))
            }
            view = self.read_view(evaluator, ports, time.monotonic() + self.seconds)
        return view, self.changes_in(view, block)

    # ---- the company ----

    def is_wanted(self, record: Fields) -> bool:
        return not self.company or record["operator_key"] in self.keys or record["id"] in self.owned

    def follow_company(self, block: Block) -> None:
        for wallet, op in granted_in(block):
            if op.reservation and op.reservation.port == self.port and wallet in self.keys:
                self.owned.add(bytes.fromhex(op.reservation.id))
            elif op.name == "add_device" and wallet in self.keys:
                self.keys.add(op.fields["device"])
            elif op.name == "replace_key" and op.fields["party"] in self.keys:
                self.company = op.fields["by"]
                self.keys.add(op.fields["by"])

    def first_view(self, evaluator: Evaluator, deadline: float) -> View:
        ports: set[str] = set()
        if self.company:
            self.keys = {self.company} | self.read_keys(evaluator, deadline)
        if self.least == 0:  # no block can prove the state of the genesis
            if self.port and self.port not in self.network.genesis.pads:
                raise Refused("not_found", sentence("unknown_pad"))
            return View()

        now = int(1000 * time.time())
        span: Fields = {"from": now - 2 * DAY_MS, "until": now + 400 * DAY_MS, "next": b""}
        while not self.port:
            log = evaluator.page("flight_log", self.least, deadline, wallet=self.company, **span)
            ports |= {each["port"] for each in log["flights"] if is_live(each)}
            span["next"] = log["next"]
            if not log["next"]:
                break
        return self.read_view(evaluator, ports, deadline)

    def read_keys(self, evaluator: Evaluator, deadline: float) -> set[bytes]:
        party = evaluator.page("party", self.least, deadline, "party_info", key=self.company)
        if party["role"] != OPERATOR:
            raise Refused(
                "not_found",
                "no operator has this key; give changes() a port, or an operator's key as company",
            )
        return {party["party"], *(each["key"] for each in party["keys"] if each["role"])}

    # ---- the history, and its check against timetables ----

    def read_entries(self, evaluator: Evaluator, least: int, deadline: float) -> list[Fields]:
        """Return the entries after the block `done`. A query names no height, so
        find the first one by an exponential search."""
        subject: Fields = {"port": self.port} if self.port else {"wallet": self.company}
        low, high, probe = 0, 0, self.cursors.get(evaluator, 0)
        while True:
            page = evaluator.page("history", least, deadline, after=probe, **subject)
            old = [each for each in page["transitions"] if each["height"] <= self.done]
            if old:
                low = old[-1]["sequence"]
                if len(old) < len(page["transitions"]) or not page["more"]:
                    break
            elif probe == low:
                break
            else:
                high = probe
            probe = max(low, (low + high) // 2) if high else min(2 * low, SEQUENCE_MAX)
        self.cursors[evaluator] = max(0, low - 1)

        if (last := max((gap["last"] for gap in page["gaps"]), default=0)) > self.done:
            raise Refused(
                "not_found",
                f"the evaluator lacks the changes up to block {last}; "
                "begin after it, or use another evaluator",
            )
        entries: list[Fields] = page["transitions"][len(old) :]
        while page["more"] and entries:
            page = evaluator.page(
                "history", least, deadline, after=entries[-1]["sequence"], **subject
            )
            entries += page["transitions"]
        return entries

    def read_view(self, evaluator: Evaluator, ports: set[str], deadline: float) -> View:
        least, tables = self.least, dict[str, Timetable]()
        ports = {self.port} if self.port else ports
        while True:
            for port in sorted(ports - tables.keys()):
                known = self.view.tables.get(port)
                tables[port] = evaluator.reread_port(port, known, least, deadline)
            heights = [table.height for table in tables.values()] or [least]
            entries = self.read_entries(evaluator, max(heights), deadline)
            ports = {each["reservation"]["port"] for each in entries}
            if self.port or ports <= tables.keys():
                break

        if self.port and self.company:
            records = tables[self.port].records.values()
            self.owned.update(each["id"] for each in records if self.is_wanted(each))

        # A port's history has the diversions from it, but no booking of another port.
        booked = {each["reservation"]["port"] for each in entries if each["from"] == 0}
        verify(booked <= tables.keys(), "the history of another port")
        self.check_order(entries)
        for port, table in tables.items():
            verify(
                not self.unexplained(port, table, entries), "a history that contradicts its proof"
            )
            for key, entry in last_entries(entries, table.height).items():
                record = entry["reservation"]
                if record["port"] == port and record["state"] != WAITLISTED:
                    entry["proved"] = table.records.get(key, record)
        named = ((each["reservation"]["port"], each["reservation"]["id"]) for each in entries)
        were_live = {each for each in named if self.view.has_seen(*each)}
        return View(evaluator, min(heights), tables, collections.deque(entries), were_live)

    def check_order(self, entries: list[Fields]) -> None:
        height, states = self.done + 1, dict[bytes, int]()
        for entry in entries:
            record = entry["reservation"]
            verify(entry["height"] >= height, "a history that is out of order")
            verify(entry["to"] == record["state"], "an entry with two states")
            verify(
                states.get(record["id"], 0) <= WAITLISTED or entry["from"] == 0,
                "a change after a reservation's end",
            )
            height, states[record["id"]] = entry["height"], entry["to"]

    def unexplained(self, port: str, table: Timetable, entries: list[Fields]) -> set[bytes]:
        """Return the reservations whose proved state does not follow from the
        port's former timetable and these entries."""
        known = self.view.tables.get(port, table)
        former = (known if known.height >= self.done else table).records
        if not self.view.source and self.done == 0:
            former = {}
        last = {
            key: each["reservation"] for key, each in last_entries(entries, table.height).items()
        }
        changed = [] if former is table.records else [*former.values(), *table.records.values()]
        wrong = {
            key
            for key in last.keys() | {each["id"] for each in changed if self.is_wanted(each)}
            if place_in(port, last.get(key) or former.get(key))
            != place_in(port, table.records.get(key))
        }

        # The former timetable can be ahead of the stream. Its changes must stay.
        present = set(map(identity_of, entries))
        return wrong | {
            each["reservation"]["id"]
            for each in self.view.entries
            if "proved" in each and identity_of(each) not in present
        }

    # ---- the check against a block ----

    def changes_in(self, view: View, block: Block) -> list[Change]:
        entries = list(
            itertools.takewhile(lambda each: each["height"] <= block.height, view.entries)
        )
        granted = granted_in(block)
        causes = {"time"} | {op.name for tx in block.transactions for op in tx.operations}
        cleared = {op.fields["reservation"] for _, op in granted if op.name == "clear"}
        booked = {op.reservation_id: op.reservation.port for _, op in granted if op.reservation}
        view.were_live.update(
            (op.reservation.port, bytes.fromhex(op.reservation.id))
            for _, op in granted
            if op.reservation and op.reservation.state != "waitlisted"
        )

        changes = []
        for entry in entries:
            record, proved = entry["reservation"], entry.get("proved", entry["reservation"])
            cause = name_of(entry["cause"]) if entry["cause"] else "time"
            verify(
                entry["height"] == block.height  # else it names a block that the feed has skipped
                and cause in causes
                and (entry["from"] != 0 or booked.get(record["id"].hex()) == record["port"])
                and (entry["to"] != CLEARED or entry["from"] == CLEARED or record["id"] in cleared),
                "a change that its block does not have",
            )
            # A timetable also lacks the reservations that it has never had.
            is_proved = "proved" in entry and view.has_seen(record["port"], record["id"])
            if not self.port or self.is_wanted(record) or self.is_wanted(proved):
                changes.append(
                    change_of(block, proved | {"nonce": record["nonce"]}, cause, is_proved)
                )

        listed = {each["reservation"]["id"].hex() for each in entries if each["from"] == 0}
        for wallet, op in granted:
            if op.reservation and (
                op.reservation.port == self.port if self.port else wallet in self.keys
            ):
                verify(op.reservation_id in listed, "a history that lacks a booking")
            if op.name == "request_clearance":
                self.add_request(changes, view, block, op)
        return changes

    def add_request(self, changes: list[Change], view: View, block: Block, op: Operation) -> None:
        """A request is in no history. Put it before the changes that answer it."""
        key, asked = op.fields["reservation"], ms_of("time", block.time)
        live = [table.records[key] for table in view.tables.values() if key in table.records]
        entries = [each for each in view.entries if each["reservation"]["id"] == key]
        records = live or [each["reservation"] for each in entries]
        if not records or not self.is_wanted(records[0]):
            return

        # An old block's request has its own nonce, and its receipt has no version.
        later = [
            each
            for each in entries
            if (
                each["reservation"]["nonce"] >= op.fields["nonce"]
                if "nonce" in op.fields
                else each["reservation"]["version"] > op.details["version"]
            )
        ]
        nonce = op.fields.get("nonce", (later[0]["reservation"] if later else records[0])["nonce"])
        is_open = bool(live and live[0]["state"] == CONFIRMED and live[0]["asked"] == asked)
        change = replace(
            change_of(block, records[0], "request_clearance", is_open),
            kind="requested",
            state="confirmed",
            nonce=nonce,
            port=self.port or records[0]["port"],
        )

        own = [i for i, each in enumerate(changes) if each.reservation == key.hex()]
        own = [i for i in own if changes[i].kind == "changed"]
        answers = min(len(own), sum(each["height"] == block.height for each in later))
        changes.insert(own[-answers] if answers else len(changes), change)
