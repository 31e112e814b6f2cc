"""perch/planner.py -- asks the planner of perch-web for a transaction.

The package has no planning rules of its own. bounds.py checks the planner's answer.
"""

import contextlib
import http.client
import json
import pathlib
import re
import threading
import time
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import NamedTuple

from .bounds import (
    OPERATION_OF,
    RESIZES,
    Operations,
    Records,
    books_only,
    fault_of,
    over_limit,
    prices_of,
)
from .calls import current, pause
from .errors import NoAnswer, Refused, Unproved
from .evaluator import Evaluators
from .keys import Identity, signed_bytes
from .messages import OPERATIONS, Fields, aircraft_id, check, decode, must
from .network import PAUSE_S, log
from .proofs import operation_of as outcome_of
from .transactions import Signed, operation_of, refusal_of
from .values import MILLISECOND, Price, window_of

Place = tuple[str, str | None, datetime]
Leg = tuple[str, Place, Place]
ADDRESS = re.compile(r"(https?)://([\w.:\[\]-]+)(/[\w./~-]*)?", re.ASCII)
ANSWER_BYTES_MAX = 4 << 20
BUSY = 429, 502, 503, 504  # statuses after which the question is repeated
DELAY_MAX = timedelta(hours=12)  # a longer delay can need a split of the flight
Window = tuple[str, int, int]  # port, start and end


class Plan(NamedTuple):
    """A planner's answer, which nothing has checked yet."""

    operations: Operations
    windows: list[Window]  # where proofs are needed
    claims: dict[str, int]  # the change of the bill, by currency
    warnings: list[str]


def wish_of(leg: Leg, slot: timedelta) -> Fields:
    aircraft, departure, arrival = leg
    must(aircraft, "aircraft: none; the planner needs the aircraft's id")
    halves = []
    for port, pad, start in departure, arrival:
        window = window_of(start, slot)
        check("op_reserve", {"port": port, "pad": pad or "A", **window})
        half = {"port": port, "pad": pad or "", "start": window["start"]}
        halves.append({**half, "length_ms": slot // MILLISECOND})
    return {"aircraft": aircraft_id(aircraft), "halves": halves}


@contextlib.contextmanager
def reading_answer() -> Iterator[None]:
    try:
        yield
    except (LookupError, TypeError, ValueError, AttributeError, ArithmeticError) as error:
        raise Unproved(
            f"the planner sent a malformed answer ({error!r:.200}), so nothing was signed; "
            "check that its address is that of perch-web"
        ) from None


def read_plan(answer: Fields, wallet: bytes) -> Plan:
    """Raises Refused for a plan that is not ready."""
    notes, transactions = answer["notes"], answer["transactions"]
    for note in notes:
        if note["level"] == "obstacle":
            raise Refused(str(note["word"]), str(note["text"]))
    if refusal := answer["refusal"]:
        step = transactions[refusal["transaction"]]["steps"][refusal["step"]]
        result = decode("receipt", bytes.fromhex(refusal["receipt"]))["ops"][refusal["step"]]
        op = {"kind": step["kind"], "body": bytes.fromhex(step["body"])}
        raise refusal_of(outcome_of(wallet, op, result), None)
    if len(transactions) > 1:
        raise Refused("too_large", "the plan needs several transactions; give fewer flights")

    steps = transactions[0]["steps"]
    windows = [step[side] for step in steps for side in ("before", "after") if step[side]]
    for each in windows:
        check("inquire_query", {key: each[key] for key in ("port", "start", "end")})
    return Plan(
        [operation_of(step) for step in steps],
        [(each["port"], each["start"], each["end"]) for each in windows],
        {str(each["currency"]): int(each["more"]) for each in answer["cost"]},
        [str(note["text"]) for note in notes if note["level"] == "warning"],
    )


class Planner:
    """Without `url`, the address is in the file GENESIS.planner."""

    def __init__(self, url: str | None, identity: Identity, evaluators: Evaluators) -> None:
        self.url, self.identity, self.evaluators = url, identity, evaluators
        self.token = ""  # of a closed network
        if url is not None:
            self.address()

    def plan(self, request: Fields, limits: list[Price], deadline: float) -> Operations:
        """Return the checked operations of one transaction."""
        for _ in range(2):  # a block can come between an honest plan and the proofs
            answer = self.ask({**request, "wallet": self.identity.key.hex()}, deadline)
            with reading_answer():
                plan = read_plan(answer, self.identity.key)
            records, ports = self.prove(request, plan.windows, deadline)
            if fault_of(request, plan.operations, records, ports):
                windows = self.widen(request, plan, records, ports, deadline)
                records, ports = self.prove(request, windows, deadline)
            if not (fault := fault_of(request, plan.operations, records, ports)):
                break
        else:
            raise Unproved(
                f"the planner's plan {fault}, so nothing was signed; "
                "if this happens again, tell the planner's owner"
            )

        if quote := over_limit(prices_of(plan.operations, records), plan.claims, limits):
            raise Refused(
                "price",
                f"the plan can cost {quote.amount} {quote.currency} more, with {quote.hourly} "
                f"for an hour of overstay and {quote.notice // timedelta(minutes=1)} min of "
                "notice; check the quote, and raise the price limit",
                {
                    "price": quote.amount,
                    "currency": quote.currency,
                    "hourly": quote.hourly,
                    "notice": quote.notice // MILLISECOND,
                },
            )
        for text in plan.warnings:
            log.warning("the planner: %s", text)
        return plan.operations

    def recall(self, request: Fields, file: pathlib.Path, deadline: float) -> Operations:
        """Return the operations of a stored transaction, if that is about the request's
        flights and aircraft. A new plan would differ once that transaction has taken effect.
        A delay's length is not compared, because the transaction has only the new times."""
        ops = Signed(self.identity.network, file.read_bytes(), file).tx["ops"]
        rules = [OPERATIONS[op["kind"]] for op in ops]
        operations = [(rule[3:], decode(rule, op["body"])) for rule, op in zip(rules, ops)]
        main = OPERATION_OF[request["action"]]
        named = {fields.get("reservation") for name, fields in operations if name == main}

        def is_named(key: bytes) -> bool:
            if key in named:
                return True
            past = [each["reservation"] for each in self.evaluators.history(key, deadline)]
            has_aircraft = main == "reassign" and past[-1]["aircraft"] == request["aircraft"]
            return has_aircraft or any(each["pair"] in named for each in past)

        given = {fields["aircraft"] for name, fields in operations if name == "reassign"}
        must(
            main in {name for name, _ in operations}
            and all(name in (main, *RESIZES) for name, _ in operations)
            and given <= {request["aircraft"]}
            and books_only(request["flights"], operations)
            and all(is_named(bytes.fromhex(each["reservation"])) for each in request["selected"]),
            f"{file} has another transaction; resume() returns its outcome, and a "
            "new one needs another file",
        )
        return operations

    def prove(
        self, request: Fields, windows: list[Window], deadline: float
    ) -> tuple[Records, Fields]:
        """Return the reservations at the windows' ports, and those ports. All are read for one
        period, which includes the asked times. So a planner cannot hide a flight between two."""
        times = [time for _, *window in windows for time in window]
        times += [half["start"] for wish in request["flights"] for half in wish["halves"]]
        records: Records = {}
        ports: Fields = {}
        if self.evaluators.network.height > 0:  # the genesis has no reservations, and no proof
            for port in {port for port, *_ in windows}:
                end = max(times) + abs(request["by_ms"]) + 1
                table = self.evaluators.window(port, min(times), end, deadline)
                records |= table.records
                ports[port] = table.port
        return records, ports

    def widen(
        self, request: Fields, plan: Plan, records: Records, ports: Fields, deadline: float
    ) -> list[Window]:
        """Return a plan's windows, and those that it can rely on without changing them: the
        named flights, and the take-offs before and after an amended landing."""
        gap = max((port["before"] + port["after"] for port in ports.values()), default=0)
        windows = [(port, start, end + gap) for port, start, end in plan.windows]
        amended = {fields["reservation"] for name, fields in plan.operations if name == "amend"}
        keys = {records[key]["pair"] for key in amended & records.keys()}
        keys |= {bytes.fromhex(each["reservation"]) for each in request["selected"]}
        for key in keys - {b"", *records}:
            with contextlib.suppress(Refused):
                last = self.evaluators.history(key, deadline)[-1]["reservation"]
                windows.append((last["port"], last["start"], last["end"]))
        return windows

    # ---- HTTP ----

    def address(self) -> re.Match[str]:
        url, path = self.url, pathlib.Path(f"{self.evaluators.network.genesis.path}.planner")
        if url is None:
            must(
                path.exists(),
                'this call needs a planner; give Client planner="https://HOST", the address '
                f"of a perch-web, or write that address into {path}",
            )
            url = path.read_text().strip()
        if not (found := ADDRESS.fullmatch(url.rstrip("/"))):
            raise ValueError(
                f"planner: {url!r:.200}, not an address like https://perch.example.com"
            )
        return found

    def ask(self, request: Fields, deadline: float) -> Fields:
        """Return a plan that is based on all that was final before this call."""
        url, least = self.address()[0], self.evaluators.network.final_height(deadline)
        has_signed_in = False
        while True:
            headers = {"Content-Type": "application/json"}
            if self.token:
                headers["Authorization"] = "Bearer " + self.token
            status, answer = self.send("POST", "plan", deadline, headers, json.dumps(request))
            if status == 401 and not has_signed_in:
                status, answer = self.sign_in(deadline)
                if has_signed_in := status == 200:
                    continue

            with reading_answer():
                if status == 200 and answer["as_of"]["height"] >= least:
                    return answer
                if status != 200 and status not in BUSY:
                    raise Refused(str(answer["error"]), f"the planner at {url}: {answer['text']}")
            if time.monotonic() + 2 * PAUSE_S > deadline:
                why = f"lacks block {least}" if status == 200 else f"answers with status {status}"
                raise NoAnswer(f"the planner at {url} {why}; nothing was signed, so try again")
            pause(PAUSE_S)

    def sign_in(self, deadline: float) -> tuple[int, Fields]:
        """Get a token. Return the last status and answer."""
        status, answer = self.send("GET", "challenge", deadline, {})
        if status != 200:
            return status, answer
        with reading_answer():
            # A dot in a challenge would let the server choose the signed host.
            must(re.fullmatch("[0-9a-f]{1,200}", answer["challenge"]), "no challenge")

        identity, text = self.identity, f"{answer['challenge']}.{self.address()[2]}"
        signed = identity.secret.sign(signed_bytes("sign_in", identity.network, text.encode()))
        proof = f"{identity.key.hex()}.{signed.signature.hex()}.{text}"
        status, answer = self.send("POST", "session", deadline, {"X-Perch-Proof": proof})
        if status == 200:
            with reading_answer():
                must(re.fullmatch("[!-~]+", answer["token"]), "no token")
            self.token = answer["token"]
        return status, answer

    def send(
        self, method: str, route: str, deadline: float, headers: dict[str, str], body: str = ""
    ) -> tuple[int, Fields]:
        """Return the status and the object of an answer. A thread waits for it, because a
        socket's timeout ends neither a cancelled call nor an answer that trickles."""
        found, call, seconds = self.address(), current.call, deadline - time.monotonic()
        kind = http.client.HTTPSConnection if found[1] == "https" else http.client.HTTPConnection
        results: list[tuple[int, bytes] | Exception] = []

        def exchange() -> None:
            try:
                with contextlib.closing(kind(found[2], timeout=max(seconds, 1))) as link:
                    link.request(method, f"{found[3] or ''}/api/v1/{route}", body or None, headers)
                    reply = link.getresponse()
                    results.append((reply.status, reply.read(ANSWER_BYTES_MAX)))
            except (OSError, ValueError, http.client.HTTPException) as error:
                results.append(error)
            call.wake()

        threading.Thread(target=exchange, name="perch-planner", daemon=True).start()
        call.wait(lambda: results, seconds)
        result = results[0] if results else TimeoutError("timed out")
        if isinstance(result, Exception):
            raise NoAnswer(
                f"the planner at {found[0]} does not answer ({result}); nothing was signed, "
                "so check its address, and try again"
            )
        try:
            return result[0], json.loads(result[1])
        except (ValueError, RecursionError):  # such as the error page of a proxy
            return result[0], {}
