"""perch/calls.py -- lets a thread wait so that another thread can cancel it.

Every wait of the package goes through the current Call. So close() can end a
stream wherever that is waiting.
"""

import contextlib
import math
import os
import queue
import threading
import time
from collections.abc import Callable, Iterator
from typing import TypeVar

T = TypeVar("T")
WAKE_S = 1.0  # on Windows, Ctrl-C does not interrupt a wait


class Cancelled(BaseException):
    """Unwinds a cancelled call. It never reaches the program."""


class Call:
    """The work of one thread at a time. Any thread may wake or cancel it."""

    def __init__(self) -> None:
        self.is_cancelled = False
        # Unlike an Event, this queue is safe in a signal handler.
        self.wakes: queue.SimpleQueue[None] = queue.SimpleQueue()

    def wake(self) -> None:
        self.wakes.put(None)

    def cancel(self) -> None:
        self.is_cancelled = True
        self.wake()

    def check(self) -> None:
        if self.is_cancelled:
            raise Cancelled

    def wait(self, condition: Callable[[], object], seconds: float = math.inf) -> None:
        end = time.monotonic() + seconds
        while True:
            while not self.wakes.empty():
                self.wakes.get()
            self.check()
            if condition() or (left := end - time.monotonic()) <= 0:
                return
            with contextlib.suppress(queue.Empty):
                self.wakes.get(timeout=min(left, WAKE_S))

    def run(self, work: Callable[[], T]) -> T:
        outer, current.call = current.call, self
        try:
            self.check()
            return work()
        finally:
            current.call = outer


class Current(threading.local):
    def __init__(self) -> None:
        self.call = Call()


current = Current()


def pause(seconds: float) -> None:
    current.call.wait(lambda: False, seconds)


class ProcessLock:
    """A reentrant lock that a forked process never inherits as held."""

    def __init__(self) -> None:
        self.locks = {os.getpid(): threading.RLock()}

    def __call__(self) -> contextlib.AbstractContextManager[bool]:
        return self.locks.setdefault(os.getpid(), threading.RLock())


class Stream(Iterator[T]):
    """An iterator that waits for its next item until it is closed. It begins
    with the block `height`."""

    def __init__(self, height: int, items: Iterator[T]) -> None:
        self.height, self._items, self._call = height, items, Call()

    def __next__(self) -> T:
        try:
            return self._call.run(self._items.__next__)
        except Cancelled:
            raise StopIteration from None

    def close(self) -> None:
        """End the loop over this stream, from any thread."""
        self._call.cancel()
