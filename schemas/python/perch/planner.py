"""perch/planner.py -- carries the messages between libperch and the planner of perch-web.

libperch writes the request, checks the answer, and signs (shared/binding/calls/plan.c).
"""

import contextlib
import http.client
import json
import pathlib
import re
import threading
import time
from datetime import timedelta

import msgpack

from . import native
from .errors import NoAnswer, Refused, Unproved
from .native import Cancelled, Handle
from .streams import log
from .values import Fields, Flight, must

ADDRESS = re.compile(r"(https?)://([\w.:\[\]-]+)(/[\w./~-]*)?", re.ASCII)
ANSWER_BYTES_MAX = 4 << 20
ANSWER_DEPTH_MAX = 16
BUSY = 429, 502, 503, 504  # statuses after which the question is repeated
PAUSE_S = 0.1
MALFORMED = (
    "the planner sent a malformed answer, so nothing was signed; "
    "check that its address is that of perch-web"
)


def operation_of(step: Fields) -> tuple[str, Fields]:
    """Decode a step of a plan from perch-web's /api/v1/plan, for Client.submit().
    Raises ValueError if the step is damaged, or neither books nor changes a flight."""
    return step["name"], native.call("operation_of", name=step["name"], body=step["body"])


def is_shallow(value: object, depth: int = ANSWER_DEPTH_MAX) -> bool:
    if not isinstance(value, dict | list):
        return True
    items = value.values() if isinstance(value, dict) else value
    return depth > 0 and all(is_shallow(each, depth - 1) for each in items)


def passable(answer: Fields) -> Fields:
    """Return an answer, unless it cannot be an argument of libperch."""
    with contextlib.suppress(ValueError, OverflowError):
        if is_shallow(answer) and msgpack.packb(answer):
            return answer
    raise Unproved(MALFORMED)


def height_of(answer: Fields) -> int:
    match answer:
        case {"as_of": {"height": int(height)}}:
            return height
    raise Unproved(MALFORMED)


class Planner:
    """Without `url`, the address is in the file GENESIS.planner."""

    def __init__(self, url: str | None, genesis: str, client: Handle, timeout: timedelta) -> None:
        self.url, self.client, self.timeout = url, client, timeout
        self.path = pathlib.Path(f"{genesis}.planner").absolute()
        self.token = ""  # of a closed network
        if url is not None:
            self.address()

    def plan(self, **arguments: object) -> list[Flight]:
        deadline = time.monotonic() + self.timeout.total_seconds()
        for may_ask_again in True, False:
            request = self.client.call("plan_request", **arguments)
            answer = request and passable(self.ask(request["body"], request["height"], deadline))
            if done := self.client.call(
                "plan", **arguments, answer=answer, may_ask_again=may_ask_again
            ):
                break

        for text in done["warnings"]:
            log.warning("the planner: %s", text)
        return [Flight(*halves) for halves in done["flights"]]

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

    def ask(self, body: str, least: int, deadline: float) -> Fields:
        """Return a plan that is based on the block `least`, or on a later one."""
        url, has_signed_in = self.address()[0], False
        while True:
            headers = {"Content-Type": "application/json"}
            if self.token:
                headers["Authorization"] = "Bearer " + self.token
            status, answer = self.send("POST", "plan", deadline, headers, body)
            if status == 401 and not has_signed_in:
                status, answer = self.sign_in(deadline)
                if has_signed_in := status == 200:
                    continue

            if status == 200 and height_of(answer) >= least:
                return answer
            if status != 200 and status not in BUSY:
                if not {"error", "text"} <= answer.keys():
                    raise Unproved(MALFORMED)
                raise Refused(str(answer["error"]), f"the planner at {url}: {answer['text']}")
            if time.monotonic() + 2 * PAUSE_S > deadline:
                why = f"lacks block {least}" if status == 200 else f"answers with status {status}"
                raise NoAnswer(f"the planner at {url} {why}; nothing was signed, so try again")
            time.sleep(PAUSE_S)

    def sign_in(self, deadline: float) -> tuple[int, Fields]:
        """Get a token. Return the last status and answer."""
        status, answer = self.send("GET", "challenge", deadline, {})
        if status != 200:
            return status, answer

        proof = self.client.call("sign_in", answer=passable(answer), host=self.address()[2])
        status, answer = self.send("POST", "session", deadline, {"X-Perch-Proof": proof})
        if status == 200:
            token = answer.get("token")
            if not (isinstance(token, str) and re.fullmatch("[!-~]+", token)):
                raise Unproved(MALFORMED)
            self.token = token
        return status, answer

    def send(
        self, method: str, route: str, deadline: float, headers: dict[str, str], body: str = ""
    ) -> tuple[int, Fields]:
        """Return the status and the object of an answer. A thread waits for it, because a
        socket's timeout ends neither a cancelled call nor an answer that trickles."""
        found, seconds = self.address(), max(deadline - time.monotonic(), 1)
        kind = http.client.HTTPSConnection if found[1] == "https" else http.client.HTTPConnection
        results: list[tuple[int, bytes] | Exception] = []

        def exchange() -> None:
            try:
                with contextlib.closing(kind(found[2], timeout=seconds)) as link:
                    path = f"{found[3] or ''}/api/v1/{route}"
                    link.request(method, path, body.encode() or None, headers)
                    reply = link.getresponse()
                    results.append((reply.status, reply.read(ANSWER_BYTES_MAX)))
            except (OSError, ValueError, http.client.HTTPException) as error:
                results.append(error)

        thread = threading.Thread(target=exchange, name="perch-planner", daemon=True)
        thread.start()
        while thread.is_alive() and (left := deadline - time.monotonic()) > 0:
            if native.current.call.is_cancelled:
                raise Cancelled
            thread.join(min(left, PAUSE_S))

        result = results[0] if results else TimeoutError("timed out")
        if isinstance(result, Exception):
            raise NoAnswer(
                f"the planner at {found[0]} does not answer ({result}); nothing was signed, "
                "so check its address, and try again"
            )
        try:
            answer = json.loads(result[1])
        except (ValueError, RecursionError):  # such as the error page of a proxy
            answer = {}
        return result[0], answer if isinstance(answer, dict) else {}
