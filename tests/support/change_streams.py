"""tests/support/change_streams.py -- what the tests of changes() share."""

import contextlib
import itertools
import threading
from collections.abc import Callable, Iterable, Iterator
from datetime import UTC, datetime, timedelta
from typing import Any

import perch
from cluster import Cluster
from lying_evaluator import LyingEvaluator
from perch.values import window_of

MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)
STARTS = (datetime.now(UTC).replace(microsecond=0) + i * HOUR for i in itertools.count(2))
WAIT_S = 120


def evaluator_of(cluster: Cluster) -> str:
    return "{key}@{request}".format(**cluster.json["evaluator"])


@contextlib.contextmanager
def clients_of(cluster: Cluster) -> Iterator[Callable[..., perch.Client]]:
    """Return a function that makes a client; for the name None, without a key. A timer
    ends streams that lack an event."""

    def make(name: str | None, *evaluators: str, **more: Any) -> perch.Client:
        key = cluster.dir / "keys" / f"{name}.key" if name else None
        made = perch.Client(
            cluster.json["genesis"], key, evaluator=evaluators or evaluator_of(cluster), **more
        )
        timer = threading.Timer(WAIT_S, made.close)
        timer.start()
        stack.callback(timer.cancel)
        return stack.enter_context(made)

    with contextlib.ExitStack() as stack:
        yield make


def reserve(port: str, pad: str, start: datetime, **more: Any) -> tuple[str, dict[str, Any]]:
    return "reserve", dict(port=port, pad=pad, **window_of(start, MINUTE), **more)


def displace(bob: perch.Client, slot: perch.Reservation) -> perch.Reservation | None:
    return bob.submit(reserve(slot.port, slot.pad, slot.start, tier=2))[0].reservation


def take(stream: Iterable[perch.Change], count: int) -> list[perch.Change]:
    return list(itertools.islice(stream, count))


def brief(changes: Iterable[perch.Change]) -> list[tuple[str, str, str]]:
    return [(each.reservation, each.state, each.cause) for each in changes]


def lying_history(cluster: Cluster, lie: Callable[[list[Any]], object]) -> LyingEvaluator:
    return LyingEvaluator(
        cluster, lambda name, fields: name == "history" and lie(fields["transitions"])
    )
