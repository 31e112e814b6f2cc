"""perch/race.py -- asks several nodes at once, so that a slow node delays no read,
and no urgent transaction.

A question blocks, so each one runs in a thread. If the answers are late, one more
node is asked (a hedged request). A slow answer still counts, because all nodes are
slow behind a satellite link.
"""

import contextlib
import math
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from typing import Generic, TypeVar

from .calls import Call, Cancelled, current
from .genesis import Server

T = TypeVar("T")
HEDGE_S = 0.25  # plus the link's time for an answer


class Attempt(Generic[T]):
    """One question to one node. Its end wakes the thread that has made it."""

    def __init__(self, question: Callable[[Server], T], node: Server) -> None:
        self.node, self.began = node, time.monotonic()
        self.caller, self.call = current.call, Call()
        self.outcome: Future[T] = Future()
        threading.Thread(target=self.run, args=[question], name="perch-ask", daemon=True).start()

    def run(self, question: Callable[[Server], T]) -> None:
        with contextlib.suppress(Cancelled):
            try:
                self.outcome.set_result(self.call.run(lambda: question(self.node)))
            except Exception as error:
                self.outcome.set_exception(error)
            self.caller.wake()


class Races:
    def __init__(self) -> None:
        self.hedge_s = HEDGE_S

    def run(
        self,
        question: Callable[[Server], T],
        nodes: list[Server],
        width: int,
        on_slow: Callable[[Server], None],
    ) -> Iterator[tuple[Server, Callable[[], T]]]:
        """Ask the first `width` nodes at once. In the order of their answers, yield each
        node with a function that returns its answer, or raises its error."""
        left, answers, asked_at = list(nodes), 0, time.monotonic()
        running: list[Attempt[T]] = []

        def first_done() -> Attempt[T] | None:
            return next((each for each in running if each.outcome.done()), None)

        try:
            while left or running:
                wait_s = asked_at + self.hedge_s - time.monotonic() if left else math.inf
                if left and (len(running) < max(1, width - answers) or wait_s <= 0):
                    running.append(Attempt(question, left.pop(0)))
                    asked_at = time.monotonic()
                    continue
                current.call.wait(first_done, wait_s)
                if not (done := first_done()):
                    continue

                running.remove(done)
                if not done.outcome.exception():
                    answers += 1
                    # Only the quickest of several counts, so no node can lengthen the wait.
                    if answers == 1 < width:
                        self.hedge_s = HEDGE_S + time.monotonic() - done.began
                yield done.node, done.outcome.result
        finally:
            for each in running:
                each.call.cancel()
                if time.monotonic() >= each.began + self.hedge_s:
                    on_slow(each.node)
