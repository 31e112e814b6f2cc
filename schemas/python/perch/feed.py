"""perch/feed.py -- reads only the blocks that concern a port or a company
(schemas/protocol.md, section 5).

A certificate does not prove that no block is missing, or that no restore has lost
its block. So more than max-faulty voters must send the same blocks. If too few of
them do, the reader takes all blocks for a while.
"""

import math
import time
from collections.abc import Callable
from typing import NamedTuple

from .calls import pause
from .errors import Refused
from .genesis import Server
from .keys import h
from .links import Waits
from .messages import Fields, decode
from .network import PAUSE_S, WAIT_MS, Network, Place

ADVANCE_S = 30  # an idle reader then moves on, because nodes index only recent blocks
FALLBACK_S = 30  # it reads all blocks for so long, and then tries the feed again


class Span(NamedTuple):
    """A node's answer: the subject's next blocks, with valid certificates."""

    node: Server
    blocks: list[Fields]


class Feed:
    """`subject` returns the present `port` or `company` of a feed_query."""

    def __init__(self, network: Network, subject: Callable[[], Fields]) -> None:
        self.network, self.links, self.subject = network, network.links, subject
        self.advance_at, self.retry_at = time.monotonic() + ADVANCE_S, -math.inf
        self.marker, self.is_due = 0, False  # see with_marker

    def read(self, place: Place, turn: int) -> list[Fields]:
        """Return the next blocks that concern the subject, and possibly others."""
        if time.monotonic() < self.retry_at:
            return self.network.read_all(place, turn)

        blocks = self.read_confirmed(place, turn)
        if blocks is None:
            self.retry_at = time.monotonic() + FALLBACK_S
        elif blocks:
            self.advance_at = time.monotonic() + ADVANCE_S
        return blocks or []

    def read_confirmed(self, place: Place, turn: int) -> list[Fields] | None:
        """Return None if too few voters agree on the feed."""
        network = self.network
        self.marker, self.is_due = 0, time.monotonic() >= self.advance_at
        for answers, is_over in network.survey(
            lambda node: self.ask(node, place), math.inf, lambda: network.follow(math.inf), turn
        ):
            spans = [each for each in answers if each]
            # One node's word is enough to wait on: the next turn asks another one.
            if len(spans) == len(answers) == 1 and not spans[0].blocks:
                return []
            if spans and (blocks := self.agreed(spans)) is not None:
                return blocks
            if is_over and answers:
                break
        return None

    def agreed(self, spans: list[Span]) -> list[Fields] | None:
        """Return the first blocks of the last answer, as far as enough voters have
        sent the same. Even where no node may lie, a second one must."""
        voters, last = self.network.members.weights, spans[-1]
        needed = min(max(2, self.network.genesis.max_faulty + 1), len(voters))
        sent = [
            [block["hash"] for block in each.blocks] for each in spans if each.node.key in voters
        ]
        hashes = [block["hash"] for block in last.blocks]

        for count in range(max(1, len(hashes)), 0, -1):
            if sum(each[:count] == hashes[:count] for each in sent) >= needed:
                return last.blocks[:count]
        return None

    def ask(self, node: Server, place: Place) -> Span | None:
        """Return None if the node has no feed that continues from this place: it
        lacks older blocks, or has another history."""
        parent: Fields = {"from_": place.height - 1, "headers_max": 1}
        try:
            with self.links.ahead([node] if place.parent else [], "headers_query", **parent):
                feed = self.ask_feed(node, place.height)
                if place.parent:
                    answer = self.links.ask(node, "headers_query", "headers", **parent)
                    if [h(each["header"]) for each in answer["headers"]] != [place.parent]:
                        return None
        except Refused:
            return None
        if feed["from"] != place.height:
            return None

        blocks = [self.network.open_certified(decode("certified", each)) for each in feed["blocks"]]
        return Span(node, self.with_marker(node, place, blocks, feed["next"]))

    def with_marker(
        self, node: Server, place: Place, blocks: list[Fields], end: int
    ) -> list[Fields]:
        """An idle reader moves on with any block: the first node's newest one."""
        first = blocks[0]["height"] if blocks else end
        marker = self.marker or (end - 1 if self.is_due and not blocks else 0)
        if not place.height <= marker < first:
            return blocks

        block = self.network.certified_block(node, marker)
        self.marker = marker
        return [block]

    def ask_feed(self, node: Server, height: int) -> Fields:
        query = {"from_": height, "voter_set": self.network.members.in_query, **self.subject()}
        try:
            return self.links.ask(node, "feed_query", "feed", wait=WAIT_MS, **query)
        except Waits:  # another stream waits on this connection now, so poll
            pause(PAUSE_S)
            return self.links.ask(node, "feed_query", "feed", wait=0, **query)
