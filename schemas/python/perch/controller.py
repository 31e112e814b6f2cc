"""perch/controller.py -- does the protocol's part of a port's controller.

Separate threads send the heartbeats, send the program's answers, look up the causes of
changes, and read the port's proved state, from which tasks.py derives the tasks. So no
call waits for the network, and a slow transaction or history delays no stop.
"""

import contextlib
import math
import pathlib
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from .calls import Call, Cancelled, pause
from .client import Client, Path, now_ms
from .errors import NoAnswer, PerchError, Refused, Unproved
from .evaluator import Timetable
from .genesis import parse_zpl
from .messages import OPERATIONS, Fields, must
from .network import log
from .proofs import block_of
from .readiness import Heartbeats
from .tasks import (
    AIRBORNE,
    ARRIVAL,
    CLEARED,
    CONTINGENT,
    DEPARTURE,
    ROUTINE,
    STOP,
    Clearance,
    Movement,
    Occupant,
    PortState,
    Request,
    Task,
    Unreported,
    end_of,
    is_on_pad,
    is_revocable,
    urgency_of,
)
from .transactions import encode_operations, settle, sign
from .values import Operation, Transaction, ms_of

EMPTY, OCCUPIED = 1, 2  # results of a measurement
TRY_S = 5  # limit for one try with the network
READ_S = 0.5  # between two reads of the port
PROOF_S = 1  # a read waits so long for the proof of a new emergency
CURRENT_S = 4  # a read counts as the present state for so long
HEARTBEAT_S, LEASE_RETRY_S = 5, 1
KEY_TRIES = 5  # if a free lease is not granted so often, the key is wrong
HUNG_S = 10  # a program that has not called tasks() for so long gives the port up
UNANSWERED_S = 60  # a landing may wait so long for a program that answers no task
CLOCK_MS = 3000  # largest difference from the nodes' clocks
MEASURED_MS = 5000  # the ledger accepts a measurement for so long
REPORT_MS = 60_000  # validity of a report's signature
STOP_REPEAT_MS = 300_000  # a stop is repeated so long before it lapses
MARK = b"ctrl"  # ends a transaction's id, or a controller would take a `revoke` for the staff's
POSTPONE = timedelta(seconds=20)
CAUSES = {
    "ledger": "it cannot read the ledger",
    "clock": "this machine's clock differs from the nodes' clocks; set it",
    "key": "its key gets no lease; give the port's key, or a device's with the role control",
    "pads": "no pad is usable, or a landing waits and no task is answered",
    "waiting": "the former controller keeps its lease for up to 15 s",
}


@dataclass(eq=False)
class Answer:
    """An operation that is on its way to the ledger. A report of an event is sent until
    it is final. Any other answer is dropped when it is older than MEASURED_MS."""

    pad: str
    operation: tuple[str, Fields]
    is_report: bool
    made: int  # Unix ms
    request: Request | None = None  # which a `clear` answers
    signed: bytes = b""  # a transaction whose outcome is unknown
    is_over: bool = False


@dataclass(eq=False)
class Lookup:
    """A question to the history of a reservation. It is repeated until it has a result."""

    question: Callable[[Fields], bool]
    record: Fields
    result: bool | None = None
    tried_at: float = -math.inf


class Controller:
    """The controller of one port. It sends heartbeats, and turns the port's proved state
    into tasks: Request, Clearance, Unreported and Occupant. Your program measures the
    pads, answers the tasks, and lets an aircraft move only while it has a Clearance.

    `genesis`, `key` and `evaluator` are as for Client. The key is the port's own, or
    that of a device with the role "control".

    **Call tasks() or next_task() at least once a second**, also while you wait for a
    person. After 10 s without a call, the port is silent, and no aircraft starts towards it.
    The port is also not ready while no pad is usable, or while a landing has waited for a
    minute in which your program has answered no task.

    An answer states what you measure at that moment. It returns at once, and is sent in
    the background. An answer to a task that is out of date has no effect. The logger
    "perch" gets outages, and the ledger's refusals; a refused task returns later.
    Threads can share a Controller.
    """

    def __init__(
        self, genesis: Path, key: Path, evaluator: str | Sequence[str] | None, port: str
    ) -> None:
        self.port = port
        """The unique name of the port."""
        self.has_working_pad = True
        """Set this to false while your sensors fail: the port is then not ready."""

        timeout = timedelta(seconds=TRY_S)
        self._client = Client(genesis, key, evaluator=evaluator, timeout=timeout)
        self._network, self._evaluators = self._client._network, self._client._evaluator
        self._heartbeats = Heartbeats(self._network, port)
        self._table: Timetable | None = None

        self._changed = threading.Condition()  # guards the following
        self._state = PortState()
        self._answers: list[Answer] = []
        self._declared: dict[tuple[str, int], Lookup] = {}  # by id and version
        self._revokes: list[Lookup] = []  # their pad groups get no clearance
        self._postponed: dict[Task, float] = {}
        self._failure: Exception | None = None
        self._called_at = self._answered_at = time.monotonic()
        self._read_at = self._leased_at = -math.inf
        self._announced = "silent"  # the state in the last heartbeat
        self._denials = 0  # heartbeats in a row that did not get a free lease

        work = self._keep_lease, self._follow_ledger, self._send_answers, self._find_causes
        self._threads = [self._start(each) for each in work]

    @classmethod
    def from_config(cls, path: Path) -> "Controller":
        """Take `port`, `genesis`, `key` and `evaluator` from a settings file of
        perch-controller. Raises OSError or ValueError if a file is missing or wrong."""
        file = pathlib.Path(path)
        found = parse_zpl(file.read_text(encoding="utf-8"))
        for name in "port", "genesis", "key":
            must(
                isinstance(found.get(name), str),
                f"{file} lacks the setting {name}; give the settings of the port's controller",
            )
        genesis, key = file.parent / found["genesis"], file.parent / found["key"]
        return cls(genesis, key, found.get("evaluator") or None, found["port"])

    def close(self) -> None:
        """Send the remaining answers for up to 5 s, and give the port up. The port is
        then silent, and another controller can take over at once."""
        with self._changed:
            self._changed.wait_for(lambda: self._failure or not self._answers, TRY_S)
            self._failure = self._failure or PerchError("the controller is closed")
            self._changed.notify_all()
        for call, thread in self._threads:
            call.cancel()
            thread.join()

        for answer in self._answers:
            if answer.is_report and not answer.is_over:
                log.warning("pad %s: the ledger may lack '%s'", answer.pad, answer.operation[0])
        self._heartbeats.resign()
        self._client.close()

    def __enter__(self) -> "Controller":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    # ---- tasks ----

    def tasks(self) -> list[Task]:
        """Return the present tasks, the most urgent first: Unreported and emergencies, the
        newest first; then clearances, landings, take-offs and occupants. A task stays equal
        while it lasts. Raises PerchError if another controller serves the port, and Refused
        ("not_found") if there is no such port. Then stop all aircraft."""
        with self._changed:
            if self._failure:
                raise self._failure
            self._called_at = now = time.monotonic()
            self._postponed = {task: at for task, at in self._postponed.items() if now < at}
            found = [each for each in self._present_tasks() if each not in self._postponed]
            if all(isinstance(each, Clearance) for each in found):  # a movement takes its time
                self._answered_at = now
            return found

    def next_task(self) -> Task:
        """Wait for a task, and return the most urgent one. After clear(), wait for its
        outcome, so that no other question hides the Clearance. Raises like tasks()."""
        with self._changed:
            while True:
                is_clearing = any(each.request for each in self._answers)
                for task in self.tasks():
                    if not is_clearing or urgency_of(task) != ROUTINE:
                        return task
                self._changed.wait(READ_S)

    def _present_tasks(self) -> list[Task]:
        pads = [each.pad for each in self._answers] + [each.record["pad"] for each in self._revokes]
        return self._state.tasks(now_ms(), self._is_serving(), pads)

    def _is_serving(self) -> bool:
        """The nodes must have the state, too: a round trip needs its own port to be ready."""
        return {self._find_cause(), self._announced} <= {"ready", "pads"}

    # ---- answers ----

    def clear(self, request: Request) -> None:
        """State that the pad is empty for this landing, or that this aircraft is on it for
        its take-off. **This permits no movement**: wait for the Clearance."""
        with self._changed:
            if request not in self._present_tasks():
                return
            self._answered_at = time.monotonic()
            now, record = now_ms(), self._state.records[request.reservation]
            if request.is_emergency:
                self._state.admit_emergency(request, now)
                return

            self._send(
                request.pad,
                "clear",
                reservation=record["id"],
                nonce=record["nonce"],
                movement=ARRIVAL if request.is_landing else DEPARTURE,
                until=end_of(record, now),
                pad_state=EMPTY if request.is_landing else OCCUPIED,
                on_pad="" if request.is_landing else request.aircraft,
                measured=now,
            ).request = request

    def postpone(self, task: Request | Unreported | Occupant, delay: timedelta = POSTPONE) -> None:
        """Leave a task out of tasks() for `delay`: by default 20 s. The pad group of an
        Unreported gets no clearance meanwhile."""
        with self._changed:
            self._answered_at = time.monotonic()
            self._postponed[task] = self._answered_at + delay.total_seconds()

    def revoke(self, clearance: Clearance) -> None:
        """Withdraw a clearance. It becomes Unreported. If the ledger misses the withdrawal,
        stayed() sends it again."""
        with self._changed:
            if self._state.is_open(clearance):
                self._answered_at = time.monotonic()
                self._state.stop(clearance)
                self._withdraw(clearance)

    def moved(self, task: Clearance | Unreported, at: datetime | None = None) -> None:
        """Report that the aircraft has landed or taken off. `at` is the measured time of the
        movement: by default now. A movement after the end of the clearance is an incursion.
        The report outlasts an outage. For the Clearance of a take-off, it also states that
        the pad is empty now; after Unreported, an Occupant asks for that."""
        measured = now_ms() if at is None else ms_of("at", at)
        with self._changed:
            if not self._finish(task) or self._state.is_reported(task):
                return
            self._report(task, "landed" if task.is_landing else "departed", measured)
            if task.is_landing:
                self.postpone(Occupant(task.pad, task.aircraft))
            elif isinstance(task, Clearance):
                self._send(task.pad, "vacated", port=self.port, pad=task.pad, time=now_ms())

    def stayed(self, task: Unreported) -> None:
        """Report that the aircraft has not moved, and no longer will: it is still on the pad,
        or has broken off its approach. Never say so because a sensor is silent."""
        with self._changed:
            # The ledger accepts `stayed` only after the clearance, so that task returns.
            if self._finish(task) and not self._withdraw(task) and not task.is_landing:
                self._report(task, "stayed", now_ms())

    def vacated(self, occupant: Occupant) -> None:
        """Report that the pad is empty."""
        with self._changed:
            if occupant in self._present_tasks():
                self._answered_at = time.monotonic()
                self._send(occupant.pad, "vacated", port=self.port, pad=occupant.pad, time=now_ms())

    def _finish(self, task: Clearance | Unreported) -> bool:
        self._answered_at = time.monotonic()
        self._postponed.pop(task, None)  # or the aircraft's next stop would be hidden
        return self._state.finish(task)

    def _withdraw(self, task: Movement) -> bool:
        """Return false if the ledger has no clearance for the task."""
        record = self._state.records.get(task.reservation)
        if not record or record["state"] != CLEARED or record["pad"] != task.pad:
            return False
        operation = "revoke", {"reservation": record["id"]}
        is_sent = any(each.operation == operation for each in self._answers)
        if self._may_revoke(task.reservation) and not is_sent:
            self._send(task.pad, "revoke", reservation=record["id"])
        return True

    def _may_revoke(self, reservation: str) -> bool:
        """A late `revoke` would end an emergency that the pilot has declared meanwhile.
        So it needs a current read with the clearance, and is never repeated."""
        with self._changed:
            record = self._state.records.get(reservation)
            return bool(record and is_revocable(record, now_ms()) and self._is_serving())

    def _report(self, task: Movement, name: str, at: int) -> None:
        fields = {"port": self.port, "pad": task.pad, "aircraft": task.aircraft, "time": at}
        reservation = bytes.fromhex(task.reservation)
        # After a lost lease, a task returns although its report is on its way.
        for sent, its_fields in (each.operation for each in self._answers):
            if (sent, its_fields.get("reservation"), its_fields.get("pad")) == (
                name,
                reservation,
                task.pad,
            ):
                return
        self._send(task.pad, name, reservation=reservation, **fields).is_report = True

    def _send(self, pad: str, name: str, /, **fields: object) -> Answer:
        self._answers.append(Answer(pad, (name, fields), False, now_ms()))
        self._changed.notify_all()
        return self._answers[-1]

    # ---- the threads ----

    def _start(self, work: Callable[[], None]) -> tuple[Call, threading.Thread]:
        call = Call()

        def run() -> None:
            try:
                call.run(work)
            except Cancelled:
                pass
            except Exception as error:
                with self._changed:
                    self._failure = self._failure or error
                    self._changed.notify_all()

        thread = threading.Thread(target=run, name="perch-controller", daemon=True)
        thread.start()
        return call, thread

    def _find_cause(self) -> str:
        """Return the port's readiness, or "silent" if the program has stopped working."""
        now = time.monotonic()
        if self._failure or now >= self._called_at + HUNG_S:
            return "silent"
        if now >= self._read_at + CURRENT_S and self._table:
            return "ledger"
        # The former controller can have acted until the lease was granted.
        if now >= self._heartbeats.until or self._read_at < self._leased_at or not self._table:
            return "key" if self._denials >= KEY_TRIES and self._table else "waiting"
        if abs(self._heartbeats.clock_error_ms) > CLOCK_MS:
            return "clock"
        return "ready" if self._can_land() else "pads"

    def _can_land(self) -> bool:
        """Otherwise aircraft would start towards a port whose attendant has walked away.
        Any answer ends that state, and so does the end of the request."""
        now, is_idle = now_ms(), time.monotonic() >= self._answered_at + UNANSWERED_S
        is_deserted = is_idle and self._state.has_landing_since(now - 1000 * UNANSWERED_S, now)
        return self.has_working_pad and self._state.has_usable_pad(now) and not is_deserted

    def _keep_lease(self) -> None:
        logged, taken_at = "", math.inf
        while True:
            cause, had_lease = self._find_cause(), time.monotonic() < self._heartbeats.until
            if cause != logged and (cause != "waiting" or taken_at < math.inf):
                self._log_cause(logged := cause)

            if not had_lease:
                self._leased_at, self._state.is_taking_over = math.inf, True
            if cause == "silent":
                self._heartbeats.resign()
                self._await_change(cause, HEARTBEAT_S)
                continue

            lease = self._heartbeats.send(cause, False)
            now, self._announced = time.monotonic(), cause
            if lease.granted:
                self._leased_at = min(self._leased_at, now)
            is_denied = not (lease.granted or lease.taken or cause == "ledger")
            self._denials = self._denials + 1 if is_denied else 0
            taken_at = min(taken_at, now) if lease.taken else math.inf
            if now - lease.other_age.total_seconds() > taken_at + 2 * LEASE_RETRY_S:
                raise PerchError(f"another controller serves {self.port}; stop it first")
            self._await_change(cause, HEARTBEAT_S if lease.granted else LEASE_RETRY_S)

    def _log_cause(self, cause: str) -> None:
        if cause == "ready":
            log.info("%s is ready", self.port)
        elif cause in CAUSES:
            log.warning("%s is not ready: %s", self.port, CAUSES[cause])
        elif cause == "silent" and not self._failure:
            log.warning("%s is silent: the program has not called tasks() in time", self.port)

    def _await_change(self, cause: str, seconds: float) -> None:
        end = time.monotonic() + seconds
        while self._find_cause() == cause and time.monotonic() < end:
            pause(READ_S / 2)

    def _follow_ledger(self) -> None:
        logged = ""
        while True:
            try:
                self._read_port()
                logged = ""
            except (NoAnswer, Refused, Unproved) as error:
                if isinstance(error, Refused) and error.code == "not_found" and not self._table:
                    raise
                if str(error) != logged:
                    log.warning("%s: %s", self.port, logged := str(error))
                pause(READ_S)

            with self._changed:
                self._changed.wait_for(lambda: any(each.is_over for each in self._answers), READ_S)
            pause(0)  # ends the thread after close()

    def _send_answers(self) -> None:
        def first() -> Answer | None:
            return next((each for each in self._answers if not each.is_over), None)

        while True:
            with self._changed:
                answer = self._changed.wait_for(first, READ_S)
            try:
                if answer:
                    self._deliver(answer)
            except NoAnswer:  # the read shows the outage
                pause(READ_S)
            pause(0)

    def _find_causes(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(self._open_lookups, READ_S)
            pause(0 if self._look_up() else READ_S / 2)

    # ---- the ledger ----

    def _deliver(self, answer: Answer) -> None:
        """Raise NoAnswer if the answer must be sent again."""
        try:
            if answer.is_report:
                self._deliver_report(answer)
            else:
                self._deliver_once(answer)
        except Refused as refused:
            log.warning("pad %s: '%s' is refused: %s", answer.pad, answer.operation[0], refused)
            if answer.request:
                self.postpone(answer.request)
        with self._changed:
            answer.is_over = True
            self._changed.notify_all()

    def _deliver_once(self, answer: Answer) -> None:
        """If the outcome stays unknown, the port's state shows it."""
        request, (name, fields) = answer.request, answer.operation
        if name == "revoke" and not self._may_revoke(fields["reservation"].hex()):
            return
        with contextlib.suppress(NoAnswer):
            if request and not request.is_landing:
                destination = self._client.flight_readiness(request.reservation)
                if destination.must_wait:
                    text = f"the flight's destination is not ready ({destination.state})"
                    raise Refused("destination", text)
            if (left := answer.made + MEASURED_MS - now_ms()) > 0:
                operations = encode_operations([answer.operation])
                mark = MARK if name == "revoke" else b""
                signed = sign(self._client._identity, operations, None, left, mark)
                settle(self._network, signed, time.monotonic() + TRY_S)

    def _deliver_report(self, answer: Answer) -> None:
        """A second report of a movement is an incursion. So sign again only if the first
        transaction can have no effect."""
        if not answer.signed:
            operations, answer.made = encode_operations([answer.operation]), now_ms()
            answer.signed = sign(self._client._identity, operations, None, REPORT_MS, MARK).data
        elif now_ms() > answer.made + REPORT_MS:
            # Only a later block proves the expiry. The ledger refuses this, in a block.
            with contextlib.suppress(Refused, NoAnswer):
                self._client.submit(("report_weather", {"port": self.port}))

        try:
            self._client.resume(answer.signed)
        except Refused as refused:
            if refused.code != "expired":
                raise
            answer.signed = b""
            raise NoAnswer("the report has expired") from refused

    def _read_port(self) -> None:
        began, evaluators = time.monotonic(), self._evaluators
        deadline = began + TRY_S
        # This read can lack the effect of an answer that is delivered after its start.
        delivered = [each for each in self._answers if each.is_over]
        least = self._network.final_height(deadline)
        table = evaluators.retry(
            lambda each: each.reread_port(
                self.port, self._table, least, evaluators.share(deadline)
            ),
            deadline,
        )

        with self._changed:
            emergencies, unproved = self._find_emergencies(table)
            clearing = [each.request.reservation for each in self._answers if each.request]
            for record in self._state.maybe_revoked(table, clearing, now_ms()):
                self._revokes.append(Lookup(self._is_revoked_by_others, record))
            self._state.update(table, emergencies, unproved)
            self._stop_revoked()
            self._table, self._read_at = table, began
            self._answers = [each for each in self._answers if each not in delivered]
            if self._is_serving():
                self._revoke_unsafe()
                self._repeat_stops()
            self._changed.notify_all()

    def _revoke_unsafe(self) -> None:
        """Otherwise a pilot would see a clearance for a stopped pad until somebody answers."""
        pending = [each.pad for each in self._answers]
        for record in self._state.unsafe_clearances(now_ms(), pending):
            self._send(record["pad"], "revoke", reservation=record["id"])

    def _repeat_stops(self) -> None:
        """The staff's stop would lapse after 10 minutes."""
        for name, pad in self._state.pads.items():
            reason, is_due = pad["unusable"], pad["unusable_until"] < now_ms() + STOP_REPEAT_MS
            if reason.startswith(STOP) and is_due and not self._answers:
                self._send(name, "report_unusable", port=self.port, pad=name, reason=reason)

    # ---- the history ----

    def _open_lookups(self) -> list[Lookup]:
        return [each for each in (*self._declared.values(), *self._revokes) if each.result is None]

    def _look_up(self) -> bool:
        """Try the lookup that has waited longest. Return false if it has failed."""
        with self._changed:
            lookup = min(self._open_lookups(), key=lambda each: each.tried_at, default=None)
        if not lookup:
            return True

        try:
            lookup.result = lookup.question(lookup.record)
        except (NoAnswer, Refused, Unproved) as error:
            if lookup.tried_at == -math.inf:
                log.warning(
                    "pad %s: a flight's history is missing: %s", lookup.record["pad"], error
                )
        with self._changed:
            lookup.tried_at = time.monotonic()
            self._changed.notify_all()
        return lookup.result is not None

    def _find_emergencies(self, table: Timetable) -> tuple[list[str], list[str]]:
        """Return the ids of the proved emergencies, and of those that lack a result.
        A flight is also contingent when it has lost its window. That permits nothing."""
        contingent = {
            (key.hex(), record["version"]): Lookup(self._is_declared, record)
            for key, record in table.records.items()
            if record["state"] == CONTINGENT and record["flags"] & AIRBORNE
        }
        new = [lookup for key, lookup in contingent.items() if key not in self._declared]
        self._declared = {key: self._declared.get(key, each) for key, each in contingent.items()}

        # Without its proof, an emergency would end the landing that its pilot has begun.
        self._changed.notify_all()
        self._changed.wait_for(lambda: all(each.result is not None for each in new), PROOF_S)
        results = {key: lookup.result for (key, _), lookup in self._declared.items()}
        return (
            [key for key, result in results.items() if result],
            [key for key, result in results.items() if result is None],
        )

    def _is_declared(self, record: Fields) -> bool:
        """True if a certified block has an emergency that made this version of a flight."""
        return any(
            op.details["version"] == record["version"]
            for _, op in self._last_granted("declare_emergency", record["id"])
        )

    def _is_revoked_by_others(self, record: Fields) -> bool:
        """True if the staff or the authority have revoked this version, or a later one."""
        found = self._last_granted("revoke", record["id"], record["version"])
        return any(not tx.id.endswith(MARK.hex()) for tx, _ in found)

    def _stop_revoked(self) -> None:
        """Without the stop, the pilot would ask again, and be cleared before the staff have
        released the pad. A missing history holds a group only while the aircraft may ask."""
        for lookup in list(self._revokes):
            name, record = lookup.record["pad"], self._state.records.get(lookup.record["id"].hex())
            pad, may_ask = self._state.pads.get(name), record and not is_on_pad(record)
            if lookup.result is None and (may_ask or lookup.tried_at == -math.inf):
                continue

            self._revokes.remove(lookup)
            if lookup.result and pad and not pad["unusable"].startswith(STOP):
                fields = {"port": self.port, "pad": name, "reason": STOP + "clearance revoked"}
                self._send(name, "report_unusable", **fields).is_report = True

    def _last_granted(
        self, name: str, key: bytes, after: int = 0
    ) -> list[tuple[Transaction, Operation]]:
        """Return a reservation's operations of this name, from the last block that has one.
        Skip the changes up to the version `after`."""
        network, deadline = self._network, time.monotonic() + TRY_S
        heights = [
            entry["height"]
            for entry in self._evaluators.history(key, deadline)
            if OPERATIONS.get(entry["cause"]) == f"op_{name}"
            and entry["reservation"]["version"] > after
        ]
        if not heights:
            return []

        block = network.first(lambda node: network.certified_block(node, heights[-1]), deadline)
        return [
            (tx, op)
            for tx in block_of(block).transactions
            for op in tx.operations
            if (op.name, op.code, op.reservation_id) == (name, "granted", key.hex())
        ]
