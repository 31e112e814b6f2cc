"""perch/feed.py -- reads only the blocks that concern a port or a company
(schemas/protocol.md, section 5).

A certificate proves each block of a feed, but not that none is missing. So the
reader skips a block only if more than max-faulty voters have left it out. If too
few of them serve the feed, it reads all blocks for a while.
"""

import math
import time
from collections.abc import Callable
from typing import NamedTuple

from .calls import pause
from .errors import Refused, verify
from .genesis import Server
from .keys import h
from .links import Waits
from .messages import Fields, decode
from .network import PAUSE_S, WAIT_MS, Network, Place

ADVANCE_S = 30  # an idle reader then moves on, because nodes index only recent blocks
FALLBACK_S = 30  # it reads all blocks for so long, and then tries the feed again


class Span(NamedTuple):
    """A node's answer: the subject's verified blocks below the height `end`."""

    node: Server
    end: int
    blocks: list[Fields]


class Feed:
    """`subject` returns the present `port` or `company` of a feed_query."""

    def __init__(self, network: Network, subject: Callable[[], Fields]) -> None:
        self.network, self.links, self.subject = network, network.links, subject
        self.advance_at, self.retry_at = time.monotonic() + ADVANCE_S, -math.inf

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
        """Return None if too few voters serve the feed."""
        network = self.network
        for answers, is_over in network.survey(
            lambda node: self.ask(node, place), math.inf, lambda: network.follow(math.inf), turn
        ):
            spans = [each for each in answers if each]
            found = {block["height"]: block for span in spans for block in span.blocks}
            end = self.confirmed_end(spans)
            blocks = [found[height] for height in sorted(found) if height < end]

            # One node's word is enough to wait on: the next turn asks another one.
            is_idle = not found and (end or len(spans) == len(answers) == 1)
            if blocks or is_idle:
                return blocks
            if is_over and answers:
                break
        return None

    def confirmed_end(self, spans: list[Span]) -> int:
        """Return the height up to which enough voters have answered, or 0. Even
        where no node may lie, a second one must."""
        voters = self.network.members.weights
        needed = min(max(2, self.network.genesis.max_faulty + 1), len(voters))
        ends = sorted(each.end for each in spans if each.node.key in voters)
        return ends[-needed] if len(ends) >= needed else 0

    def ask(self, node: Server, place: Place) -> Span | None:
        """Return None if the node has no feed that continues from this place: it
        runs release 1.0, lacks older blocks, or has another history."""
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

        end = feed["next"]
        blocks = [self.network.open_certified(decode("certified", each)) for each in feed["blocks"]]
        if not blocks and end > place.height and time.monotonic() >= self.advance_at:
            blocks = [self.network.certified_block(node, end - 1)]
        verify(
            all(place.height <= each["height"] < end for each in blocks),
            "a feed with a block outside its heights",
        )
        return Span(node, end, blocks)

    def ask_feed(self, node: Server, height: int) -> Fields:
        query = {"from_": height, **self.subject()}
        try:
            return self.links.ask(node, "feed_query", "feed", wait=WAIT_MS, **query)
        except Waits:  # another stream waits on this connection now, so poll
            pause(PAUSE_S)
            return self.links.ask(node, "feed_query", "feed", wait=0, **query)
