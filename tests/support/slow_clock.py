"""tests/support/slow_clock.py -- start a program whose monotonic clock is slow.

No setting changes a rate limit. With this clock, each limit is SLOWDOWN times
lower, so that a flood exceeds it also on a slow machine. Each timeout is as many
times longer.
"""

import os
import time
from unittest import mock

from cluster import DOUBLES, SANITIZED, skip

SLOWDOWN = 20


def preloaded():
    """Return a context in which each new process gets the slow clock."""
    if SANITIZED:
        skip("a sanitizer's library must be loaded first")
    return mock.patch.dict(
        os.environ,
        LD_PRELOAD=str(DOUBLES / "libperch-shift.so"),
        PERCH_SLOWDOWN=str(SLOWDOWN),
        PERCH_SHIFT_SYNCHRONISED="1",
    )


def now():
    """Return the seconds of such a clock, since an arbitrary moment."""
    return time.monotonic() / SLOWDOWN
