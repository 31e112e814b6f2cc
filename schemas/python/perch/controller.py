"""perch/controller.py -- does the protocol's part of a port's controller.

Separate threads send the heartbeats, send the program's answers, look up the
emergencies, and read the port's proved state, from which tasks.py derives the tasks. So no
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
from .client import Client, Path
from .errors import NoAnswer, PerchError, Refused, Unproved
from .evaluator import Timetable
from .genesis import parse_zpl
from .messages import Fields, check, must
from .network import log
from .proofs import block_of, name_of
from .readiness import Heartbeats
from .tasks import (
    AIRBORNE,
    ARRIVAL,
    CLEARED,
    CONTINGENT,
    DEPARTURE,
    ROUTINE,
    Clearance,
    Movement,
    Occupant,
    PortState,
    Request,
    Task,
    Unreported,
    end_of,
    is_revocable,
    urgency_of,
)
from .transactions import encode_operations, older_network, settle, sign
from .values import ms_of, now_ms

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
DECLARE = "declare_emergency"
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
    """An operation that is on its way to the ledger. A report or a stop is sent until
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
    """The search for the emergency that has made a version of a flight. It is repeated
    until it has a result."""

    record: Fields
    is_declared: bool | None = None
    insisted: int = 0  # the block's time if the pilot insists, in Unix ms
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
        self._postponed: dict[Task, float] = {}
        self._failure: Exception | None = None
        self._called_at = self._answered_at = time.monotonic()
        self._read_at = self._leased_at = -math.inf
        self._announced = "silent"  # the state in the last heartbeat
        self._denials = 0  # heartbeats in a row that did not get a free lease

        work = self._keep_lease, self._follow_ledger, self._send_answers, self._prove_emergencies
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
        while it lasts. Raises PerchError if another controller serves the port or the network
        is too old, and Refused ("not_found") if there is no such port. Then stop all aircraft."""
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
        pads = [each.pad for each in self._answers]
        self._state.stopping = [
            each.pad for each in self._answers if each.operation[0] == "stop_pad"
        ]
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

    def stop_pad(self, pad: str, reason: str = "stop button") -> None:
        """Stop a pad, because a person has pressed a button beside it. Its Clearance becomes
        Unreported at once, also without the network. The stop reaches the ledger later, and
        belongs to the controller's key. Only the staff release it."""
        fields = {"port": self.port, "pad": pad, "reason": reason}
        check("op_stop_pad", fields)
        with self._changed:
            known = self._state.pads
            must(pad and (pad in known or not known), f"pad: {self.port} has no pad {pad!r}")
            if not any(
                each.operation[0] == "stop_pad" and each.pad == pad and not each.is_over
                for each in self._answers
            ):
                self._send(pad, "stop_pad", **fields).is_report = True
            self._present_tasks()  # ends the Clearance, even if the stop is released very soon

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

    def _prove_emergencies(self) -> None:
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
                signed = sign(self._client._identity, operations, None, left)
                settle(self._network, signed, time.monotonic() + TRY_S)

    def _deliver_report(self, answer: Answer) -> None:
        """A second report of a movement is an incursion. So sign again only if the first
        transaction can have no effect."""
        if not answer.signed:
            operations, answer.made = encode_operations([answer.operation]), now_ms()
            answer.signed = sign(self._client._identity, operations, None, REPORT_MS).data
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

        if not table.port["next_number"]:  # its stops would be missing
            raise PerchError(older_network("1 or 2"))

        with self._changed:
            self._state.update(table, *self._find_emergencies(table))
            self._table, self._read_at = table, began
            self._answers = [each for each in self._answers if each not in delivered]
            if self._is_serving():
                self._revoke_unsafe()
            self._changed.notify_all()

    def _revoke_unsafe(self) -> None:
        """Otherwise a pilot would see a clearance for an unsafe pad until somebody answers."""
        pending = [each.pad for each in self._answers]
        for record in self._state.unsafe_clearances(now_ms(), pending):
            self._send(record["pad"], "revoke", reservation=record["id"])

    # ---- emergencies ----

    def _open_lookups(self) -> list[Lookup]:
        return [each for each in self._declared.values() if each.is_declared is None]

    def _look_up(self) -> bool:
        """Try the lookup that has waited longest. Return false if it has failed."""
        with self._changed:
            lookup = min(self._open_lookups(), key=lambda each: each.tried_at, default=None)
        if not lookup:
            return True

        try:
            self._find_declaration(lookup)
        except (NoAnswer, Refused, Unproved) as error:
            if lookup.tried_at == -math.inf:
                log.warning(
                    "pad %s: a flight's history is missing: %s", lookup.record["pad"], error
                )
        with self._changed:
            lookup.tried_at = time.monotonic()
            self._changed.notify_all()
        return lookup.is_declared is not None

    def _find_emergencies(self, table: Timetable) -> tuple[dict[str, int], list[str]]:
        """Return the proved emergencies as PortState has them, and the ids that lack a result.
        A flight is also contingent when it has lost its window. That permits nothing."""
        contingent = {
            (key.hex(), record["version"]): Lookup(record)
            for key, record in table.records.items()
            if record["state"] == CONTINGENT and record["flags"] & AIRBORNE
        }
        new = [lookup for key, lookup in contingent.items() if key not in self._declared]
        self._declared = {key: self._declared.get(key, each) for key, each in contingent.items()}

        # Without its proof, an emergency would end the landing that its pilot has begun.
        self._changed.notify_all()
        self._changed.wait_for(lambda: all(each.is_declared is not None for each in new), PROOF_S)
        found = [(key, lookup) for (key, _), lookup in self._declared.items()]
        return (
            {key: lookup.insisted for key, lookup in found if lookup.is_declared},
            [key for key, lookup in found if lookup.is_declared is None],
        )

    def _find_declaration(self, lookup: Lookup) -> None:
        """Find out whether a certified block has an emergency that made the record's version."""
        network, record, deadline = self._network, lookup.record, time.monotonic() + TRY_S
        history = self._evaluators.history(record["id"], deadline)
        heights = [each["height"] for each in history if name_of(each["cause"]) == DECLARE]
        found = []
        if heights:
            block = network.first(lambda node: network.certified_block(node, heights[-1]), deadline)
            found = [
                block["time"] if op.fields.get("insists") else 0
                for tx in block_of(block).transactions
                for op in tx.operations
                if (op.name, op.code, op.reservation_id) == (DECLARE, "granted", record["id"].hex())
                and op.details["version"] == record["version"]
            ]
        lookup.insisted = max(found, default=0)
        lookup.is_declared = bool(found)
