"""perch/aio.py -- the client for asyncio.

Each call runs the code of Client in a thread. So both clients verify alike, and
no check blocks the event loop. The loop's own executor stays free.
"""

import asyncio
import concurrent.futures
import functools
import threading
import weakref
from collections.abc import AsyncIterator, Callable, Coroutine, Sequence
from datetime import timedelta
from typing import Any, Concatenate, ParamSpec, TypeVar

from .client import Client, Path
from .native import Call
from .streams import Stream

P = ParamSpec("P")
T = TypeVar("T")
CALLS_MAX = 64  # bookings and queries under way


def in_thread(work: Callable[[], T]) -> "asyncio.Future[T]":
    future: concurrent.futures.Future[T] = concurrent.futures.Future()

    def run() -> None:
        if future.set_running_or_notify_cancel():
            try:
                future.set_result(work())
            except BaseException as error:
                future.set_exception(error)

    threading.Thread(target=run, name="perch-call", daemon=True).start()
    return asyncio.wrap_future(future)


class AsyncStream(AsyncIterator[T]):
    """A Stream for `async for`. A cancelled wait loses no item."""

    def __init__(self, stream: Stream[T]) -> None:
        self.height, self._stream = stream.height, stream
        self._next: asyncio.Future[T | None] | None = None
        self._reading = asyncio.Lock()
        weakref.finalize(self, stream.close)

    async def __anext__(self) -> T:
        async with self._reading:
            stream = self._stream
            self._next = future = self._next or in_thread(lambda: next(stream, None))
            await asyncio.wait([future])  # this never cancels the future
            self._next = None
        if (item := future.result()) is None:
            raise StopAsyncIteration
        return item

    def close(self) -> None:
        """End the loop over this stream."""
        self._stream.close()


def awaitable(
    method: Callable[Concatenate[Client, P], T], is_urgent: bool = False
) -> Callable[Concatenate["AsyncClient", P], Coroutine[Any, Any, T]]:
    """An urgent call may concern a moving aircraft, so it waits for no other."""

    async def run(self: "AsyncClient", /, *arguments: P.args, **more: P.kwargs) -> T:
        call, work = Call(), functools.partial(method, self._client, *arguments, **more)
        async with asyncio.Semaphore() if is_urgent else self._places:
            try:
                return await in_thread(lambda: call.run(work))
            finally:
                call.cancel()

    functools.update_wrapper(run, method)
    return run


def streaming(
    method: Callable[Concatenate[Client, P], Stream[T]],
) -> Callable[Concatenate["AsyncClient", P], Coroutine[Any, Any, AsyncStream[T]]]:
    async def run(self: "AsyncClient", /, *arguments: P.args, **more: P.kwargs) -> AsyncStream[T]:
        return AsyncStream(await awaitable(method)(self, *arguments, **more))

    functools.update_wrapper(run, method)
    return run


class AsyncClient:
    """A Client whose calls are coroutines, for one event loop.

    A cancelled call sends nothing more, but a transaction that it has sent can
    take effect. So give it a `file`, and pass that to resume().
    """

    def __init__(
        self,
        genesis: Path,
        key: Path | None = None,
        *,
        evaluator: str | Sequence[str] | None = None,
        planner: str | None = None,
        chain: str | None = None,
        timeout: timedelta = timedelta(minutes=1),
    ) -> None:
        self._client = Client(
            genesis, key, evaluator=evaluator, planner=planner, chain=chain, timeout=timeout
        )
        self._places = asyncio.Semaphore(CALLS_MAX)
        # These never wait.
        self.key, self.close = self._client.key, self._client.close
        self.join_request = self._client.join_request

    async def __aenter__(self) -> "AsyncClient":
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()

    reserve = awaitable(Client.reserve)
    """Client.reserve() as a coroutine."""
    fly = awaitable(Client.fly)
    """Client.fly() as a coroutine."""
    cancel = awaitable(Client.cancel)
    """Client.cancel() as a coroutine."""
    plan = awaitable(Client.plan)
    """Client.plan() as a coroutine."""
    add_device = awaitable(Client.add_device)
    """Client.add_device() as a coroutine."""
    devices = awaitable(Client.devices)
    """Client.devices() as a coroutine."""
    close_pad = awaitable(Client.close_pad)
    """Client.close_pad() as a coroutine."""
    open_pad = awaitable(Client.open_pad)
    """Client.open_pad() as a coroutine."""
    pads = awaitable(Client.pads)
    """Client.pads() as a coroutine."""
    inquire = awaitable(Client.inquire)
    """Client.inquire() as a coroutine."""
    reservation = awaitable(Client.reservation)
    """Client.reservation() as a coroutine."""
    request_status = awaitable(Client.request_status)
    """Client.request_status() as a coroutine."""
    ask = awaitable(Client.ask)
    """Client.ask() as a coroutine."""

    request_clearance = awaitable(Client.request_clearance, is_urgent=True)
    """Client.request_clearance() as a coroutine."""
    wait_for_clearance = awaitable(Client.wait_for_clearance, is_urgent=True)
    """Client.wait_for_clearance() as a coroutine. Its callbacks run in another thread."""
    go_around = awaitable(Client.go_around, is_urgent=True)
    """Client.go_around() as a coroutine."""
    divert = awaitable(Client.divert, is_urgent=True)
    """Client.divert() as a coroutine."""
    declare_emergency = awaitable(Client.declare_emergency, is_urgent=True)
    """Client.declare_emergency() as a coroutine."""
    recall_landing = awaitable(Client.recall_landing, is_urgent=True)
    """Client.recall_landing() as a coroutine."""
    stop_pad = awaitable(Client.stop_pad, is_urgent=True)
    """Client.stop_pad() as a coroutine."""
    release_stop = awaitable(Client.release_stop, is_urgent=True)
    """Client.release_stop() as a coroutine."""
    abort = awaitable(Client.abort, is_urgent=True)
    """Client.abort() as a coroutine."""
    end_flight = awaitable(Client.end_flight, is_urgent=True)
    """Client.end_flight() as a coroutine."""
    vacated = awaitable(Client.vacated, is_urgent=True)
    """Client.vacated() as a coroutine."""
    unused = awaitable(Client.unused, is_urgent=True)
    """Client.unused() as a coroutine."""
    parked = awaitable(Client.parked, is_urgent=True)
    """Client.parked() as a coroutine."""
    remove_device = awaitable(Client.remove_device, is_urgent=True)
    """Client.remove_device() as a coroutine."""
    heartbeat = awaitable(Client.heartbeat, is_urgent=True)
    """Client.heartbeat() as a coroutine."""
    port_readiness = awaitable(Client.port_readiness, is_urgent=True)
    """Client.port_readiness() as a coroutine."""
    flight_readiness = awaitable(Client.flight_readiness, is_urgent=True)
    """Client.flight_readiness() as a coroutine."""
    submit = awaitable(Client.submit, is_urgent=True)
    """Client.submit() as a coroutine."""
    resume = awaitable(Client.resume, is_urgent=True)
    """Client.resume() as a coroutine."""

    blocks = streaming(Client.blocks)
    """Client.blocks() as a coroutine that returns an AsyncStream."""
    changes = streaming(Client.changes)
    """Client.changes() as a coroutine that returns an AsyncStream."""
