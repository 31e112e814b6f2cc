"""perch/planner.py -- carries the messages between libperch and the planner of perch-web.

libperch writes the requests, checks the answers, and signs (shared/binding/calls/plan.c).
"""

import contextlib
import http.client
import json
import pathlib
import re
import threading
import time

import msgpack

from . import native
from .errors import NoAnswer
from .native import Cancelled, Handle
from .streams import log
from .values import Fields, Flight, must

ADDRESS = re.compile(r"(https?)://([\w.:\[\]-]+)(/[\w./~-]*)?", re.ASCII)
ANSWER_BYTES_MAX = 4 << 20
ANSWER_DEPTH_MAX = 16


def operation_of(step: Fields) -> tuple[str, Fields]:
    """Decode a step of a plan from perch-web's /api/v1/plan, for Client.submit().
    Raises ValueError if the step is damaged, or neither books nor changes a flight."""
    return step["name"], native.call("operation_of", name=step["name"], body=step["body"])


def is_shallow(value: object, depth: int = ANSWER_DEPTH_MAX) -> bool:
    if not isinstance(value, dict | list):
        return True
    items = value.values() if isinstance(value, dict) else value
    return depth > 0 and all(is_shallow(each, depth - 1) for each in items)


def answer_of(body: bytes) -> object:
    """Decode a response. Return {} if it cannot be an argument of libperch, such as the
    error page of a proxy."""
    with contextlib.suppress(ValueError, OverflowError, RecursionError):
        answer = json.loads(body)
        if is_shallow(answer) and msgpack.packb(answer):
            return answer
    return {}


class Planner:
    """Without `url`, the address is in the file GENESIS.planner."""

    def __init__(self, url: str | None, genesis: str, client: Handle) -> None:
        self.url, self.client = url, client
        self.path = pathlib.Path(f"{genesis}.planner").absolute()
        self.token = ""  # of a closed network
        if url is not None:
            self.address()

    def plan(self, **arguments: object) -> list[Flight]:
        step = self.client.call("plan", **arguments, token=self.token)
        while "route" in step:
            self.token = step["state"]["token"]
            step = self.client.call("plan", **arguments, state=step["state"], **self.send(step))

        for text in step["warnings"]:
            log.warning("the planner: %s", text)
        return [Flight(*halves) for halves in step["flights"]]

    def address(self) -> re.Match[str]:
        url = self.url
        if url is None:
            must(
                self.path.exists(),
                'this call needs a planner; give Client planner="https://HOST", the address '
                f"of a perch-web, or write that address into {self.path}",
            )
            url = self.path.read_text().strip()
        if not (found := ADDRESS.fullmatch(url.rstrip("/"))):
            raise ValueError(
                f"planner: {url!r:.200}, not an address like https://perch.example.com"
            )
        return found

    def send(self, request: Fields) -> Fields:
        """Return the response to a request of libperch. A thread waits for it, because a
        socket's timeout ends neither a cancelled call nor an answer that trickles."""
        found, seconds = self.address(), request["left_ms"] / 1000
        deadline, body = time.monotonic() + seconds, request.get("body")
        kind = http.client.HTTPSConnection if found[1] == "https" else http.client.HTTPConnection
        results: list[tuple[int, bytes] | Exception] = []

        def exchange() -> None:
            try:
                with contextlib.closing(kind(found[2], timeout=seconds + 1)) as link:
                    path = f"{found[3] or ''}/api/v1/{request['route']}"
                    method = "GET" if body is None else "POST"
                    link.request(method, path, body and body.encode(), request["headers"])
                    reply = link.getresponse()
                    results.append((reply.status, reply.read(ANSWER_BYTES_MAX)))
            except (OSError, ValueError, http.client.HTTPException) as error:
                results.append(error)

        thread = threading.Thread(target=exchange, name="perch-planner", daemon=True)
        thread.start()
        while thread.is_alive() and (left := deadline - time.monotonic()) > 0:
            if native.current.call.is_cancelled:
                raise Cancelled
            thread.join(min(left, native.WAKE_MS / 1000))

        result = results[0] if results else TimeoutError("timed out")
        if isinstance(result, Exception):
            raise NoAnswer(
                f"the planner at {found[0]} does not answer ({result}); nothing was signed, "
                "so check its address, and try again"
            )
        status, answer = result[0], answer_of(result[1])
        return {"url": found[0], "host": found[2], "status": status, "answer": answer}
