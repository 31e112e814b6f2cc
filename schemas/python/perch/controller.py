"""perch/controller.py -- does the protocol's part of a port's controller.

Separate threads send the heartbeats, send the program's answers, and read the port's
proved state, from which tasks.py derives the tasks. So no call waits for the network, and
a slow transaction delays no stop. Of the past, the controller keeps only what the ledger
does not show: its answers, the orders that it has ended, and each pad's last movement.
"""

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
from .readiness import Heartbeats
from .records import DEPARTURE, has_landed, seen_by_staff
from .tasks import (
    Clearance,
    Occupant,
    PortState,
    Request,
    Task,
    Unreported,
    is_in_force,
    is_routine,
)
from .transactions import VALID_MS, older_network
from .values import MILLISECOND, ms_of, now_ms

EMPTY, OCCUPIED = 1, 2  # results of a measurement
TRY_S = 5  # limit for one try with the network
READ_S = 0.5  # between two reads of the port
CURRENT_S = 4  # a read counts as the present state for so long
REFUSED_MAX_S = 8  # longest pause after a refused answer; its pad group waits meanwhile
HEARTBEAT_S, LEASE_RETRY_S = 5, 1
KEY_TRIES = 5  # if a free lease is not granted so often, the key is wrong
HUNG_S = 10  # a program that has not called tasks() for so long gives the port up
UNANSWERED_S = 60  # a landing may wait so long for a program that answers no task
CLOCK_MS = 3000  # largest difference from the nodes' clocks
MEASURED_MS = 5000  # the ledger accepts a measurement for so long
COUNTED = "departed", "landed"
LASTING = *COUNTED, "stop_pad"
NO_PORT = Timetable(0, {"pads": []}, {}, b"")
POSTPONE = timedelta(seconds=20)
CAUSES = {
    "ledger": "it cannot read the ledger",
    "clock": "this machine's clock differs from the nodes' clocks; set it",
    "key": "its key gets no lease; give the port's key, or a device's with the role wired",
    "pads": "no pad is usable, or a landing waits and no task is answered",
    "waiting": "the former controller keeps its lease for up to 15 s",
}


@dataclass(eq=False)
class Answer:
    """An operation that is on its way to the ledger. One of LASTING is sent until it is
    final. Any other answer is dropped when it is older than MEASURED_MS."""

    pad: str
    name: str
    fields: Fields
    made: int  # Unix ms
    request: Request | None = None  # which a `clear` answers
    is_sent: bool = False  # the next read shows its outcome
    pause_s: float = READ_S  # doubles with each refusal, because each try takes a block
    due_at: float = -math.inf  # of the next try, in time.monotonic()


class Controller:
    """The controller of one port. It sends heartbeats, and turns the port's proved state
    into tasks: Request, Clearance, Unreported and Occupant. Your program measures the
    pads, answers the tasks, and lets an aircraft move only while it has a Clearance.

    `genesis`, `key` and `evaluator` are as for Client. The key is the port's own, or
    that of a device with the role "wired".

    **Call tasks() or next_task() at least once a second**, also while you wait for a
    person. After 10 s without a call, the port is silent, and no aircraft starts towards it.
    The port is also not ready while no pad is usable, or while a landing has waited for a
    minute in which your program has answered no task.

    An answer states what you measure at that moment. It returns at once, and is sent in
    the background. An answer to a task that is out of date has no effect, except that
    moved() reports any new movement. The logger "perch" gets outages, and the ledger's
    refusals; a refused task returns later.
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

        self._changed = threading.Condition()  # guards the following
        self._table = NO_PORT
        self._answers: list[Answer] = []
        self._stopped: set[tuple[str, int]] = set()  # see PortState.tasks()
        self._moved: dict[str, int] = {}  # by pad: the last lock that a movement has ended
        self._inherited: set[tuple[str, int]] = set()  # the locks when the lease was granted
        self._has_served = False
        self._doubted: dict[str, list[Fields]] = {}  # by pad: the last logged `standing`
        self._postponed: dict[Task, float] = {}
        self._failure: Exception | None = None
        self._called_at = self._answered_at = time.monotonic()
        self._read_at = self._leased_at = -math.inf
        self._announced = "silent"  # the state in the last heartbeat
        self._denials = 0  # heartbeats in a row that did not get a free lease

        work = self._keep_lease, self._follow_ledger, self._send_answers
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
            if answer.name in LASTING:
                log.warning("pad %s: the ledger may lack '%s'", answer.pad, answer.name)
        self._heartbeats.resign()
        self._client.close()

    def __enter__(self) -> "Controller":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    # ---- tasks ----

    def tasks(self) -> list[Task]:
        """Return the present tasks, the most urgent first: Unreported and emergencies; then
        clearances, landings, take-offs and occupants. A task stays equal while it lasts.
        Raises PerchError if another controller serves the port or the network is too old,
        and Refused ("not_found") if there is no such port. Then stop all aircraft."""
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
                    if not is_clearing or not is_routine(task):
                        return task
                self._changed.wait(READ_S)

    def _state(self) -> PortState:
        return PortState(self._table, now_ms())

    def _present_tasks(self) -> list[Task]:
        state, is_serving = self._state(), self._is_serving()
        self._has_served |= is_serving
        self._end_orders(state, is_serving)
        if not self._has_served:  # the locks are still the former controller's
            return []

        reported = {each.pad for each in self._answers if each.name in (*COUNTED, "unused")}
        return [
            task
            for task in state.tasks(self._stopped, [each.pad for each in self._answers])
            if task.pad not in reported and (is_serving or isinstance(task, Clearance | Unreported))
        ]

    def _end_orders(self, state: PortState, is_serving: bool) -> None:
        """An order that has ended must not return when its cause passes. So its lock stays in
        `_stopped` until the ledger has withdrawn it. Without the ledger, a take-off ends, and
        a landing may finish."""
        stopping = {each.pad for each in self._answers if each.name == "stop_pad"}
        self._stopped = {
            (pad, lock["first"])
            for pad, lock in state.locks.items()
            if not lock["withdrawn"]
            and (
                (pad, lock["first"]) in self._stopped
                or pad in stopping
                or (lock["movement"] == DEPARTURE and not is_serving)
                or (is_in_force(lock, state.now) and not state.permits(pad))
            )
        }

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
            state = self._state()
            record = state.records[bytes.fromhex(request.reservation)]
            self._send(
                request.pad,
                "clear",
                reservation=record["id"],
                nonce=record["nonce"],
                movement=record["movement"],
                until=state.end_of(record),
                pad_state=EMPTY if request.is_landing else OCCUPIED,
                on_pad="" if request.is_landing else request.aircraft,
                measured=state.now,
            ).request = request

    def postpone(self, task: Request | Unreported | Occupant, delay: timedelta = POSTPONE) -> None:
        """Leave a task out of tasks() for `delay`: by default 20 s. The pad group of an
        Unreported gets no clearance for another aircraft meanwhile."""
        with self._changed:
            self._answered_at = time.monotonic()
            self._postponed[task] = self._answered_at + delay.total_seconds()

    def revoke(self, clearance: Clearance) -> None:
        """Withdraw a clearance. It becomes Unreported at once."""
        with self._changed:
            if self._lock_of(clearance):
                self._stopped.add((clearance.pad, clearance.lock))
                self._revoke_stopped()

    def stop_pad(self, pad: str, reason: str = "stop button") -> None:
        """Stop a pad, because a person has pressed a button beside it. Its Clearance becomes
        Unreported at once, also without the network. The stop reaches the ledger later, and
        only a manager's override ends it. If the ledger refuses the stop, it holds here, and
        is repeated every few seconds."""
        fields = {"port": self.port, "pad": pad, "reason": reason, "button": 1}
        check("op_stop_pad", fields)
        with self._changed:
            known = self._state().pads
            must(pad and (pad in known or not known), f"pad: {self.port} has no pad {pad!r}")
            for each in self._answers:
                if each.name == "stop_pad" and each.pad == pad and not each.is_sent:
                    each.due_at = -math.inf
                    break
            else:
                self._send(pad, "stop_pad", **fields)
            self._present_tasks()  # ends the Clearance, even if the stop is released very soon

    def moved(
        self, task: Clearance | Unreported, at: datetime | None = None, *, identified: bool = False
    ) -> None:
        """Report that the aircraft has landed or taken off. `at` is the measured time of the
        movement: by default now. A movement after the end of the clearance is an incursion,
        and so is one whose lock the staff have ended meanwhile. The report outlasts an outage.
        For the Clearance of a take-off, it also states that the pad is empty now; after
        Unreported, an Occupant asks for that.

        Set `identified` if a person or a device has recognised the aircraft that has landed.
        Otherwise it may be a passer-by, so the group stays locked until the clearance has run
        out. The task then returns as Unreported, and either answer frees the group."""
        measured = now_ms() if at is None else ms_of("at", at)
        with self._changed:
            lock = self._lock_of(task)
            if not lock and not self._lacks_movement(task, identified):
                return
            if identified or not task.is_landing:
                self._moved[task.pad] = task.lock

            if not task.is_landing:
                self._report(task, "departed", time=measured)
                if isinstance(task, Clearance):
                    self._send(task.pad, "vacated", port=self.port, pad=task.pad, time=now_ms())
            elif lock and self._has_landing(task.pad, lock["reservation"], identified):
                self._end_lock(task, lock, max(lock["until"], self._inherited_until(task)))
            else:
                self._report(task, "landed", identified=int(identified), time=measured)
                self.postpone(Occupant(task.pad, task.aircraft))

    def stayed(self, task: Unreported) -> None:
        """Report that the aircraft has not moved, and no longer will: it is still on the pad,
        or has broken off its approach. Never say so because a sensor is silent, and answer
        with moved() if an unknown object is on a landing's pad. If the ledger has not
        withdrawn the clearance yet, the task returns after that."""
        with self._changed:
            if not (lock := self._lock_of(task)):
                return
            is_taken = self._table.pad(task.pad)["blocked"] or self._state().on_pad(task.pad)
            inherited = self._inherited_until(task) if task.is_landing and is_taken else 0
            self._end_lock(task, lock, max(lock["withdrawn"], inherited))

    def vacated(self, occupant: Occupant, *, by_person: bool = False) -> None:
        """Report that the pad is empty. Set `by_person` if a person has looked. A sensor may
        miss an aircraft that the staff have reported, so its answer only postpones that task."""
        with self._changed:
            if occupant not in self._present_tasks():
                return
            if seen_by_staff(self._table.pad(occupant.pad)) and not by_person:
                self._log_doubt(occupant.pad)
                self.postpone(occupant)
                return
            self._answered_at = time.monotonic()
            where = {"port": self.port, "pad": occupant.pad}
            self._send(occupant.pad, "vacated", time=now_ms(), by_person=int(by_person), **where)

    def _log_doubt(self, pad: str) -> None:
        """Ask once for each report of the staff that somebody looks at the pad."""
        standing = self._table.pad(pad)["standing"]
        if self._doubted.get(pad) != standing:
            self._doubted[pad] = standing
            advice = "look at it, and call vacated() with by_person=True if it is empty"
            log.warning("pad %s: the staff have reported an aircraft; %s", pad, advice)

    def _lock_of(self, task: Clearance | Unreported) -> Fields | None:
        """Return the lock that a task is about, unless it has its report. A Clearance can be
        answered after its end, but an old task must not end the pad's next lock."""
        self._answered_at = time.monotonic()
        lock = self._state().locks.get(task.pad)
        is_own = lock and lock["first"] == task.lock
        return lock if is_own and not self._is_reporting(task.pad) else None

    def _is_reporting(self, pad: str) -> bool:
        return any(each.pad == pad and each.name in COUNTED for each in self._answers)

    def _lacks_movement(self, task: Clearance | Unreported, identified: bool) -> bool:
        """True if a task's lock has ended without its movement, as by the staff's `unused`.
        Without a report, the ledger would take the pad of a landed aircraft for empty."""
        state, reservation = self._state(), bytes.fromhex(task.reservation)
        if task.pad not in state.pads or self._is_reporting(task.pad):
            return False
        if task.lock <= self._moved.get(task.pad, 0):
            return False

        newer = state.locks.get(task.pad)
        if newer and newer["aircraft"] == task.aircraft:  # its task gets the movement
            return False
        if task.is_landing:
            return not self._has_landing(task.pad, reservation, identified)
        return reservation in state.records  # a report of the take-off releases it

    def _has_landing(self, pad: str, reservation: bytes, identified: bool) -> bool:
        """True if the ledger has this report already. A second one would be an incursion."""
        record = self._table.records.get(reservation)
        is_recorded = record and record["pad"] == pad and has_landed(record)
        return bool(is_recorded or (self._table.pad(pad)["blocked"] and not identified))

    def _inherited_until(self, task: Clearance | Unreported) -> int:
        """Return when the former controller's last report under a lock expires, or 0. An
        earlier `unused` could overtake its `landed`, which would then be an incursion."""
        if (task.pad, task.lock) not in self._inherited:
            return 0
        leased = now_ms() - int(1000 * max(time.monotonic() - self._leased_at, 0))
        return leased + VALID_MS + CLOCK_MS

    def _report(self, task: Clearance | Unreported, name: str, **fields: int) -> None:
        sequence = self._table.pad(task.pad)["reports"] + 1
        where = {"port": self.port, "pad": task.pad, "lock": task.lock, "aircraft": task.aircraft}
        self._send(task.pad, name, sequence=sequence, **where, **fields)
        self._stopped.add((task.pad, task.lock))  # in case another report takes that sequence

    def _end_lock(self, task: Clearance | Unreported, lock: Fields, earliest: int) -> None:
        """Send `unused`, or else ask again: only a measurement from `earliest` on counts, and
        only after the ledger has withdrawn the lock."""
        now = now_ms()
        if lock["withdrawn"] and now >= earliest:
            where = {"port": self.port, "pad": task.pad, "lock": lock["number"]}
            on_pad = "" if task.is_landing else task.aircraft
            self._send(task.pad, "unused", aircraft=on_pad, time=now, **where)
            return

        if not lock["withdrawn"] and not is_in_force(lock, now):
            earliest = lock["until"]  # it runs out, and gets no `revoke`
        again = Unreported(task.reservation, task.pad, task.aircraft, task.is_landing, task.lock)
        self.postpone(again, max(earliest - now, int(2000 * READ_S)) * MILLISECOND)

    def _revoke_stopped(self) -> None:
        """Otherwise a pilot would see a clearance without an order. A report that is on its way
        needs its clearance. And when no movement may begin any more, a `revoke` would protect
        nobody, and would make the fee for an unused window disputed."""
        state, pending = self._state(), {each.pad for each in self._answers}
        for pad, lock in state.locks.items() if self._is_serving() else ():
            is_stopped = (pad, lock["first"]) in self._stopped
            if is_stopped and is_in_force(lock, state.now) and pad not in pending:
                self._send(pad, "revoke", reservation=lock["reservation"])

    def _send(self, pad: str, name: str, /, **fields: object) -> Answer:
        self._answers.append(Answer(pad, name, fields, now_ms()))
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
        now, has_port = time.monotonic(), self._table is not NO_PORT
        if self._failure or now >= self._called_at + HUNG_S:
            return "silent"
        if now >= self._read_at + CURRENT_S and has_port:
            return "ledger"
        # The former controller can have acted until the lease was granted.
        if now >= self._heartbeats.until or self._read_at < self._leased_at or not has_port:
            return "key" if self._denials >= KEY_TRIES and has_port else "waiting"
        if abs(self._heartbeats.clock_error_ms) > CLOCK_MS:
            return "clock"
        return "ready" if self._can_land() else "pads"

    def _can_land(self) -> bool:
        """Otherwise aircraft would start towards a port whose attendant has walked away.
        Any answer ends that state, and so does the end of the request."""
        state, is_idle = self._state(), time.monotonic() >= self._answered_at + UNANSWERED_S
        is_deserted = is_idle and state.has_landing_since(state.now - 1000 * UNANSWERED_S)
        return self.has_working_pad and state.has_usable_pad() and not is_deserted

    def _keep_lease(self) -> None:
        logged, taken_at = "", math.inf
        while True:
            cause, had_lease = self._find_cause(), time.monotonic() < self._heartbeats.until
            if cause != logged and (cause != "waiting" or taken_at < math.inf):
                self._log_cause(logged := cause)

            if not had_lease:
                self._leased_at = math.inf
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
                is_missing = isinstance(error, Refused) and error.code == "not_found"
                if is_missing and self._table is NO_PORT:
                    raise
                if str(error) != logged:
                    log.warning("%s: %s", self.port, logged := str(error))
                pause(READ_S)

            with self._changed:
                self._changed.wait_for(lambda: any(each.is_sent for each in self._answers), READ_S)
            pause(0)  # ends the thread after close()

    def _send_answers(self) -> None:
        while True:
            with self._changed:
                answer = self._changed.wait_for(self._next_answer, READ_S)
            pause(READ_S if answer and not self._deliver(answer) else 0)

    def _next_answer(self) -> Answer | None:
        due = (each for each in self._answers if each.due_at <= time.monotonic())
        return next((each for each in due if not each.is_sent), None)

    # ---- the ledger ----

    def _deliver(self, answer: Answer) -> bool:
        """Sign an answer anew, and send it. Return false if it has failed. The ledger takes
        each `sequence` once, and a repeated stop only replaces the former one."""
        is_granted, is_lost = False, False
        try:
            self._submit(answer)
            is_granted = True
        except NoAnswer:  # the read shows the outage
            is_lost = True
        except Refused as refused:
            is_lost = refused.code == "expired"
            if not is_lost and refused.code != "sequence":
                log.warning("pad %s: '%s' is refused: %s", answer.pad, answer.name, refused)
                answer.pause_s = min(2 * answer.pause_s, REFUSED_MAX_S)
                answer.due_at = time.monotonic() + answer.pause_s
            if answer.request:
                self.postpone(answer.request)
            # Until the ledger has a stop, only its answer keeps aircraft off the pad.
            is_lost |= answer.name == "stop_pad" and refused.code != "unknown_pad"

        with self._changed:
            answer.is_sent = not (is_lost and answer.name in LASTING)
            self._changed.notify_all()
        return is_granted

    def _submit(self, answer: Answer) -> None:
        if answer.request and not answer.request.is_landing:
            destination = self._client.flight_readiness(answer.request.reservation)
            if destination.must_wait:
                text = f"the flight's destination is not ready ({destination.state})"
                raise Refused("destination", text)

        operation = answer.name, answer.fields
        if answer.name in LASTING:
            self._client.submit(operation)
        elif (left := answer.made + MEASURED_MS - now_ms()) > 0:
            self._client.submit(operation, valid=min(left, MEASURED_MS) * MILLISECOND)

    def _read_port(self) -> None:
        began, evaluators = time.monotonic(), self._evaluators
        deadline, known = began + TRY_S, None if self._table is NO_PORT else self._table
        # This read can lack the effect of an answer that is sent after its start.
        sent = [each for each in self._answers if each.is_sent]
        least = self._network.final_height(deadline)
        table = evaluators.retry(
            lambda each: each.reread_port(self.port, known, least, evaluators.share(deadline)),
            deadline,
        )
        if not table.port["version"]:  # the ledger would refuse the stop of a button
            raise PerchError(older_network("1, 2 or 3"))

        with self._changed:
            is_first = self._read_at < self._leased_at <= began
            before, self._table, self._read_at = self._state(), table, began
            state = self._state()
            if is_first:
                self._inherited = {(pad, lock["first"]) for pad, lock in state.locks.items()}
            for answer in sent:
                self._check_answer(answer, state)
            # A take-off may leave a blocked pad, but not one that has just been entered.
            for pad in state.locks.keys() & before.pads.keys():
                if state.pads[pad]["incursions"] > before.pads[pad]["incursions"]:
                    self._stopped.add((pad, state.locks[pad]["first"]))

            self._end_orders(state, self._is_serving())
            self._revoke_stopped()
            self._changed.notify_all()

    def _check_answer(self, answer: Answer, state: PortState) -> None:
        """Drop an answer that was sent, unless it is a report that the pad has not counted."""
        pad = state.pads.get(answer.pad)
        if answer.name in COUNTED and pad and pad["reports"] < answer.fields["sequence"]:
            answer.fields["sequence"] = pad["reports"] + 1  # lower after a restore of the ledger
            answer.is_sent = False
        else:
            self._answers.remove(answer)
