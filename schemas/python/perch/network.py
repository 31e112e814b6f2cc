"""perch/network.py -- asks the nodes of a network, and believes only what its
voters have signed.

A question is a function that asks one node, and checks its answer. If that
fails, the next node gets the question. A refusal has no proof, so it counts only
if a quorum of the voters gives the same one.
"""

import contextlib
import functools
import logging
import math
import time
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple, TypeVar

from .calls import ProcessLock, pause
from .connection import Connecting, Delivery, NotAdmitted
from .errors import NoAnswer, OtherHistory, Pruned, Refused, Unproved, verify
from .genesis import Genesis, Server
from .links import Links, Waits
from .members import (
    Members,
    TooFewSigners,
    change_in,
    first_members,
    load_changes,
    members_path,
    statement_of,
    store_changes,
)
from .messages import Fields, Malformed, decode
from .proofs import open_block, open_header, open_receipt_proof
from .race import Races

T = TypeVar("T")
PAUSE_S = 0.1  # after all nodes were asked in vain
AVOID_S = 30  # a node that has failed, or was slow, is asked last for so long
SEARCH_S = 60  # between searches for changes of the members
SEARCH_SOON_S = 10  # the same, if too few voters have answered
WAIT_MS = 1000  # a node waits so long for the next block
LATE_MS = 10000  # a node may have held back a block of this age
QUIET_S, REMIND_S = 10, 60  # until a stream's first warning, and between later ones
RECENT_MAX = 8  # verified blocks that are kept for other callers' receipts

log = logging.getLogger("perch")


class Place(NamedTuple):
    """Where a reader of blocks is."""

    height: int  # of the next block
    parent: bytes | None  # its parent, if that is known
    latest: int  # the highest time of those that were read; 0: none
    restored: set[bytes]  # nodes whose last block is lower than these, but later
    lacking: set[bytes]  # nodes that lack the block before the next one


def other_history(height: int) -> OtherHistory:
    return OtherHistory(
        f"block {height} of the nodes is not the one that you have; "
        "read the blocks again from an earlier height"
    )


def warn_if_ahead(height: int, newest: int) -> None:
    """Say why a stream that waits for the block at `height` stays silent."""
    if height > newest + 1:
        log.warning(
            "the stream waits for block %d, but the newest block is %d. The height belongs to "
            "another network, or the nodes were restored from a backup; read from a lower height",
            height,
            newest,
        )


class Outage:
    """Logs why a call without a deadline makes no progress."""

    def __init__(self, deadline: float) -> None:
        self.is_endless = deadline == math.inf
        self.warn_at, self.has_warned = time.monotonic() + QUIET_S, False

    def report(self, text: str, is_lasting: bool = False) -> None:
        now = time.monotonic()
        if self.is_endless and (now >= self.warn_at or is_lasting and not self.has_warned):
            log.warning("the stream waits, and keeps trying. %s", text)
            self.warn_at, self.has_warned = now + REMIND_S, True


def is_not_admitted(problems: dict[str, object]) -> bool:
    return any(isinstance(each, NotAdmitted) for each in problems.values())


def explain(problems: dict[str, object]) -> str:
    text = "; ".join(f"{name}: {why}" for name, why in problems.items())
    if is_not_admitted(problems):
        text += (
            ". Give Client the file of a key that the authority has enrolled "
            "(perch-wallet register observer --name NAME --party KEY)"
        )
    return text


class Network:
    """Each `deadline` is a value of time.monotonic()."""

    def __init__(self, genesis: Genesis, links: Links) -> None:
        self.genesis, self.links = genesis, links
        self.members = load_changes(first_members(genesis))
        self.height = 0  # of the newest block that was proved
        self.search_at = -math.inf
        self.has_seen_change = False  # then the search asks every node
        self.recent: dict[int, tuple[Members, Fields, Fields]] = {}  # see certified_block
        self.certified: tuple[Members, bytes] | None = None  # see check_receipt
        self.avoided: dict[bytes, float] = {}  # until when, by key
        self.lock, self.races = ProcessLock(), Races()

    # ---- one node after another ----

    def in_order(self, turn: int = 0) -> list[Server]:
        nodes, now = list(self.members.nodes.values()), time.monotonic()
        first = turn % len(nodes)
        return sorted(
            nodes[first:] + nodes[:first],
            key=lambda node: max(now, self.avoided.get(node.key, now)),
        )

    def avoid(self, node: Server, error: Exception | None = None) -> None:
        now = time.monotonic()
        if (
            isinstance(error, (Unproved, Malformed))
            and not isinstance(error, TooFewSigners)
            and self.avoided.get(node.key, now) <= now
        ):
            log.warning("the node %s sent %s", node.name, error)
        self.avoided[node.key] = now + AVOID_S

    def survey(
        self,
        question: Callable[[Server], T],
        deadline: float,
        prepare: Callable[[], None],
        turn: int = 0,
        width: int = 0,
    ) -> Iterator[tuple[list[T], bool]]:
        """Ask all nodes in turn, in rounds, until the caller has enough. After
        each node, yield the round's answers, and whether the round is over.
        `prepare` runs before each round. `turn` is the position of the first node.
        With `width`, the nodes race: see race.py. That is for short messages only."""
        outage = Outage(deadline)
        problems: dict[str, object] = {}

        def ask(node: Server) -> T:
            self.links.reach(node, nodes)
            return question(node)

        while True:
            prepare()
            answers: list[T] = []
            refusals: dict[bytes, Refused] = {}
            nodes = self.in_order(turn)
            attempts = (
                self.races.run(ask, nodes, width, self.avoid)
                if width
                else ((node, functools.partial(ask, node)) for node in nodes)
            )
            for count, (node, answer) in enumerate(attempts, 1):
                try:
                    answers.append(answer())
                    problems[node.name] = "it answers, but too few others agree"
                except (NoAnswer, Refused, Unproved, Malformed) as error:
                    # A traceback would keep the client's connections alive.
                    problems[node.name] = error.with_traceback(None)
                    self.avoid(node, error)
                    if isinstance(error, Refused):
                        refusals[node.key] = error
                yield answers, count == len(nodes)
                is_late = time.monotonic() > deadline
                # A distant node may have a block that all others have pruned.
                if count == len(nodes) and (
                    is_late
                    or not any(isinstance(problems[each.name], Connecting) for each in nodes)
                ):
                    self.raise_agreed(refusals)
                if is_late:
                    raise NoAnswer(explain(problems))

            outage.report(explain(problems), is_not_admitted(problems))
            pause(PAUSE_S)

    def raise_agreed(self, refusals: dict[bytes, Refused]) -> None:
        for refusal in refusals.values():
            if self.members.is_quorum(
                key for key, other in refusals.items() if other.code == refusal.code
            ):
                raise refusal

    def first(
        self, question: Callable[[Server], T], deadline: float, turn: int = 0, width: int = 0
    ) -> T:
        """Return the first answer that passes the question's checks."""
        rounds = self.survey(question, deadline, lambda: self.follow(deadline), turn, width)
        return next(answers[0] for answers, _ in rounds if answers)

    def quickest(self, question: Callable[[Server], T], deadline: float) -> T:
        """Like first(), for a short exchange that a slow node must not delay."""
        return self.first(question, deadline, width=1)

    def are_enough(self, keys: set[bytes], is_over: bool, later: Members | None = None) -> bool:
        """True if these nodes can vouch that there is nothing newer. Even
        where no node may lie, a second one is asked if it is up."""
        return self.members.include_honest(keys, later) and (len(keys) > 1 or is_over)

    def confirmed_status(self, query: Fields, deadline: float) -> Fields:
        """Return the answer to a tx_query on which more than max-faulty voters
        agree, with the span of blocks that all of them have searched."""
        claims: dict[bytes, Fields] = {}

        def ask(node: Server) -> Fields | None:
            status = claims[node.key] = self.links.ask(node, "tx_query", "tx_status", **query)
            span = {"as_of": 0, "as_of_time": 0, "since": 0}
            voters = self.members.weights
            equal = [
                each
                for key, each in claims.items()
                if key in voters and each | span == status | span
            ]
            if len(equal) < min(self.genesis.max_faulty + 1, len(voters)):
                return None

            span = {name: min(each[name] for each in equal) for name in span}
            if span["since"] > 0:
                span["since"] = max(each["since"] for each in equal)
            return status | span

        return next(
            status
            for answers, _ in self.survey(ask, deadline, lambda: self.follow(deadline))
            for status in answers
            if status
        )

    # ---- changes of the members ----

    def is_search_due(self) -> bool:
        return time.monotonic() >= self.search_at or self.has_seen_change

    def beside_search(
        self, rule: str, delivery: Delivery, /, **fields: Any
    ) -> contextlib.AbstractContextManager[None]:
        """If a search is due, send a request in the same round trip. Its answer
        is still read only after the search."""
        if not self.is_search_due():
            return contextlib.nullcontext()
        return self.links.ahead(self.in_order()[:1], rule, delivery, **fields)

    def follow(self, deadline: float) -> None:
        """Apply all changes of the members, if a search is due."""
        if not self.is_search_due():
            return
        while changed := self.next_change(deadline):
            self.adopt(load_changes(changed))
            try:
                store_changes(self.members)
            except OSError as error:
                log.warning(
                    "%s cannot be written (%s). Let this program write "
                    "it: the nodes of the genesis may be gone one day",
                    members_path(self.genesis),
                    error.strerror,
                )
        self.has_seen_change = False

    def adopt(self, members: Members) -> None:
        with self.lock():
            if members.height > self.members.height:
                self.members = members

    def next_change(self, deadline: float) -> Members | None:
        """No node can invent a change, but one can hide it, or send the one
        after it. So take the earliest that several voters send."""
        known = self.members

        def ask(node: Server) -> tuple[bytes, Members | None]:
            try:
                return node.key, known.after(
                    self.links.ask(node, "change_query", "certified", after=known.height)
                )
            except Refused as refused:
                if refused.code != "not_found":
                    raise
                return node.key, None

        # The user may copy the file with a reset at any time.
        for answers, is_over in self.survey(
            ask, deadline, lambda: self.adopt(load_changes(self.members)), width=len(known.nodes)
        ):
            shown = {key: each for key, each in answers if each}
            earliest = min(shown.values(), key=lambda each: each.height, default=None)
            if self.members is not known:
                return self.members
            if shown and self.are_enough(set(shown), is_over, earliest):
                return earliest
            if not answers:
                continue

            # Too few voters must not block a stop: go on with the known members.
            is_settled = not shown and self.are_enough({key for key, _ in answers}, is_over)
            if is_over or (is_settled and not self.has_seen_change):
                self.search_at = time.monotonic() + (SEARCH_S if is_settled else SEARCH_SOON_S)
                break
        return None

    # ---- certificates ----

    def verify(self, height: int, statement: bytes, signatures: list[Fields]) -> None:
        try:
            self.members.verify(statement, signatures)
        except TooFewSigners:
            self.has_seen_change = True
            raise
        with self.lock():
            self.height = max(self.height, height)

    def certified_statement(self, node: Server, height: int) -> Fields:
        """Return the voters' statement about the block at a height."""
        certificate = self.links.ask(
            node, "certificate_query", "certificate", height=height, voter_set=self.members.in_query
        )
        statement = decode("vote_statement", certificate["statement"])
        verify(
            (statement["chain"], statement["height"]) == (self.genesis.chain, height),
            "the certificate of another block",
        )
        self.verify(height, certificate["statement"], certificate["signatures"])
        return statement

    def open_certified(self, certified: Fields) -> Fields:
        block = open_block(self.genesis, certified["block"])
        self.verify(block["height"], statement_of(block, certified), certified["signatures"])
        return block

    def certified_block(self, node: Server, height: int) -> Fields:
        certified = self.links.ask(
            node, "certified_query", "certified", height=height, voter_set=self.members.in_query
        )
        with self.lock():  # the callers of a batch get the same answer
            members, known = self.members, self.recent.get(height)
            if known and known[0] is members and known[1] == certified:
                return known[2]

            block = self.open_certified(certified)
            self.recent[height] = members, certified, block
            if len(self.recent) > RECENT_MAX:
                del self.recent[next(iter(self.recent))]
            return block

    def check_receipt(self, receipt: bytes, proof: Fields) -> None:
        """Verify that a final block has this receipt."""
        headers = open_receipt_proof(self.genesis, receipt, proof)
        height, last = headers[0]["height"], headers[-1]
        with self.lock():  # the callers of a batch get the same signatures
            known, members = self.certified, self.members
            if not known or known[0] is not members or known[1] != last["hash"]:
                self.verify(height, statement_of(last, proof), proof["signatures"])
                self.certified = members, last["hash"]
            self.height = max(self.height, height)

    def recent_block(self, height: int, block_hash: bytes) -> Fields | None:
        """Return a block if it was just verified, with the present members."""
        known = self.recent.get(height)
        if known and known[0] is self.members and known[2]["hash"] == block_hash:
            return known[2]
        return None

    def final_height(self, deadline: float) -> int:
        """Return a height that includes all that was final before this call."""

        def ask(node: Server) -> bytes:
            head = self.links.ask(node, "head_query", "head", fresh=1)
            if head["final_height"] > self.height:
                self.certified_statement(node, head["final_height"])
            return node.key

        width = max(2, self.genesis.max_faulty + 1)
        rounds = self.survey(ask, deadline, lambda: self.follow(deadline), width=width)
        return next(
            self.height for answers, is_over in rounds if self.are_enough(set(answers), is_over)
        )

    def final_time(self, deadline: float) -> int:
        """Return the time of the block at final_height(). A head's time has no proof, and
        a whole block is slow on a narrow link."""
        height = self.final_height(deadline)
        query: Fields = {"from_": height, "headers_max": 1}

        def ask(node: Server) -> int:
            with self.links.ahead([node], "headers_query", **query):
                statement = self.certified_statement(node, height)
                headers = self.links.ask(node, "headers_query", "headers", **query)["headers"]
            if not headers:
                raise NoAnswer(f"it lacks block {height}")
            header = open_header(self.genesis, headers[0]["header"])
            verify(header["hash"] == statement["hash"], "a block that the voters have not signed")
            return int(header["time"])

        return self.quickest(ask, deadline)

    # ---- blocks ----

    def check_end(self, node: Server, place: Place) -> None:
        """Raise OtherHistory if the last block of a node is in place of one
        that was read. Each block is later than its parent, unless the authority
        has corrected a time that was ahead of all clocks. A lying node can show
        a block from before that, so a later time needs several nodes.

        Warn once if an honest node's chain ends below the place."""
        # A node that is cut off from the others refuses this.
        head = self.links.ask(node, "head_query", "head", fresh=1)
        if head["height"] + 1 < place.height and not self.members.include_honest(place.lacking):
            place.lacking.add(node.key)
            if self.members.include_honest(place.lacking):
                warn_if_ahead(place.height, head["height"])

        if (
            place.parent in (None, head["final_hash"])
            or not 0 < head["final_height"] < place.height
        ):
            return

        last = self.certified_block(node, head["final_height"])
        verify(last["height"] == head["final_height"], "another block")
        if 0 < place.latest < last["time"] <= 1000 * time.time():
            place.restored.add(node.key)
        if (
            last["hash"] != place.parent
            if last["height"] == place.height - 1
            else self.members.include_honest(place.restored)
        ):
            raise other_history(last["height"])

    def next_blocks(self, node: Server, place: Place) -> list[Fields]:
        """Return some blocks from a place on. Each has the hash of the one
        before, so the certificate of the last one proves all."""
        try:
            answer = self.links.ask(
                node, "next_query", "blocks", from_=place.height, blocks_max=256, wait=WAIT_MS
            )
        except Waits:  # another stream waits for another height, so poll
            pause(PAUSE_S)
            answer = self.links.ask(
                node, "blocks_query", "blocks", from_=place.height, blocks_max=256
            )
        blocks = [open_block(self.genesis, data) for data in answer["blocks"]]
        if not blocks:
            self.check_end(node, place)
            return []

        verify(
            blocks[0]["height"] == place.height
            and all(block["parent"] == before["hash"] for before, block in zip(blocks, blocks[1:])),
            "blocks that do not follow each other",
        )
        statement = self.certified_statement(node, blocks[-1]["height"])
        verify(statement["hash"] == blocks[-1]["hash"], "a block that the voters have not signed")
        return blocks

    def pruned(self, height: int) -> Pruned | None:
        """Return the error for a deleted block. A node must prove its oldest
        block, so a liar cannot name one that no node has."""

        def ask(node: Server) -> int:
            first: int = self.links.ask(node, "head_query", "head")["first_height"]
            if first <= height or not self.next_blocks(node, Place(first, None, 0, set(), set())):
                raise NoAnswer("it lacks the block that it reports as its oldest")
            return first

        firsts = next(each for each, is_over in self.survey(ask, math.inf, lambda: None) if is_over)
        if not firsts:
            return None
        error = Pruned(
            "not_found",
            f"the nodes have pruned block {height}, and their oldest block is {min(firsts)}; "
            'begin at that height, or at "now"',
        )
        error.first_height = min(firsts)
        return error

    def read_all(self, place: Place, turn: int) -> list[Fields]:
        try:
            return self.first(lambda node: self.next_blocks(node, place), math.inf, turn)
        except Refused as refused:
            if refused.code == "not_found" and (pruned := self.pruned(place.height)):
                raise pruned from None
            raise

    def blocks(
        self,
        height: int,
        parent: bytes | None,
        read: Callable[[Place, int], list[Fields]] | None = None,
    ) -> Iterator[Fields]:
        """Yield all blocks from a height on, or those that `read` selects."""
        place, turn = Place(height, parent, 0, set(), set()), 0
        while True:
            blocks = (read or self.read_all)(place, turn)
            if not blocks or blocks[-1]["time"] < 1000 * time.time() - LATE_MS:
                turn += 1  # so no node can hold blocks back

            for block in blocks:
                if block["height"] == place.height and place.parent not in (None, block["parent"]):
                    raise other_history(place.height - 1)
                if block["height"] > self.members.height and change_in(block):
                    self.has_seen_change = True
                latest = max(place.latest, block["time"])
                place = Place(block["height"] + 1, block["hash"], latest, set(), set())
                yield block
