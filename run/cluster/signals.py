"""run/cluster/signals.py -- Ctrl-C, SIGTERM and SIGHUP, at safe moments only.

A signal that came between the start of a process and the writing of its id
would leave that process behind. So a command that starts processes holds the
signals back, and asks for them whenever it has waited for something.
"""

import signal
import time
from collections.abc import Iterator

# A signal that the caller ignores, as nohup does, stays ignored.
STOPPING = {
    number
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
    if signal.getsignal(number) != signal.SIG_IGN
}


class Interrupted(Exception):
    """A signal asks the launcher to stop."""

    def __init__(self, number: int) -> None:
        super().__init__(number)
        self.number = number


def set_defaults() -> None:
    """Let Ctrl-C end the launcher without a traceback. Ignore Ctrl-\\, which
    would end it before its processes."""
    for number in (*STOPPING, signal.SIGCHLD):
        signal.signal(number, signal.SIG_DFL)
    signal.signal(signal.SIGQUIT, signal.SIG_IGN)
    # run/cluster.sh has held Ctrl-C back until now.
    signal.pthread_sigmask(signal.SIG_UNBLOCK, {signal.SIGINT})


def hold() -> None:
    """From now on, a signal only makes check() raise Interrupted."""
    signal.pthread_sigmask(signal.SIG_BLOCK, {*STOPPING, signal.SIGCHLD})


def ignore() -> None:
    """Let no further signal interrupt a launcher that is stopping already."""
    hold()
    STOPPING.clear()


def check() -> None:
    """Raise Interrupted if a signal is held back."""
    arrived = signal.sigtimedwait(STOPPING, 0)
    if arrived:
        raise Interrupted(arrived.si_signo)


def await_child() -> None:
    """Sleep until a child has ended, or raise Interrupted. Needs hold()."""
    number = signal.sigwait({*STOPPING, signal.SIGCHLD})
    if number != signal.SIGCHLD:
        raise Interrupted(number)


def attempts(seconds: float, pause: float = 0.02) -> Iterator[None]:
    """Yield at once, and then after each pause until the time is over."""
    deadline = time.monotonic() + seconds
    yield
    while time.monotonic() < deadline:
        time.sleep(pause)
        check()
        yield
