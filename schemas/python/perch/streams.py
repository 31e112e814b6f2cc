"""perch/streams.py -- iterates over a stream of libperch."""

import collections
import logging
import os
import threading
from collections.abc import Iterator
from typing import TypeVar

from .native import Cancelled, Handle, Job

T = TypeVar("T")
log = logging.getLogger("perch")


class Stream(Iterator[T]):
    """An iterator that waits for its next item until it is closed. It begins
    with the block `height`."""

    def __init__(self, height: int, source: Handle) -> None:
        self.height, self._source = height, source
        self._items: collections.deque[T] = collections.deque()
        self._job: Job | None = None  # it outlasts Ctrl-C, so that no item is lost
        self._reading, self._is_closed = threading.Lock(), False

    def __next__(self) -> T:
        with self._reading:
            while not (self._items or self._is_closed):
                self._read()
            if self._is_closed:
                raise StopIteration
            return self._items.popleft()

    def _read(self) -> None:
        if self._job is None or self._job.pid != os.getpid():  # a parent's job never ends here
            self._job = Job(self._source, "next", {})
        job = self._job
        try:
            items = job.result()
        except Cancelled:
            return
        except Exception:
            if job.has_failed:  # otherwise a signal handler has raised this
                self.close()
            raise

        self._job = None
        if isinstance(items, str):
            log.warning("%s", items)
        else:
            self._items.extend(items)

    def close(self) -> None:
        """End the loop over this stream, from any thread."""
        self._is_closed = True
        self._source.close()
