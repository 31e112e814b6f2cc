"""perch/clearances.py -- finds out what became of a request for a clearance
(schemas/protocol.md, "What became of a request")."""

from datetime import timedelta

from .directory import NoEvaluator
from .errors import NoAnswer, Refused, Unproved
from .evaluator import Evaluators
from .messages import OPERATIONS, STATES, Fields, decode, sentence
from .network import Network, Place
from .proofs import block_of
from .values import RequestStatus

CONFIRMED, CLEARED, CONTINGENT = 2, 3, 6
ANY, ARRIVAL = 0, 2  # movements
AIRBORNE = 1  # a flag
TAKE_OFF_VALID = timedelta(seconds=10)  # a late request must not start an aircraft
BLOCKS_BACK = 512
REFUSAL_MS = 30000  # a controller tries again sooner, so older ones are obsolete
# Anybody can send a `clear`, but only that of the port can get these refusals.
PORT_REFUSALS = (
    "state",
    "window",
    "pad_closed",
    "pad_unusable",
    "pad_stale",
    "pad_busy",
    "port_rule",
    "destination",
)
TEXTS = {
    "none": "no clearance was requested",
    "waiting": "the port has not answered yet",
    "cleared": "the port has answered with a clearance",
    "aborted": "the operator has aborted the take-off",
    "contingent": "the flight did not go as planned",
    "ended": "the reservation has ended",
    "moved": "the window or the pad has changed; ask again",
    "reassigned": "another aircraft has the flight; ask again",
    "movement": "the aircraft has taken off or landed since; ask again",
}


def status_of(state: str, code: str) -> RequestStatus:
    return RequestStatus(state, code, TEXTS.get(code) or sentence(code))


def why_closed(history: list[Fields], nonce: int) -> str:
    for before, entry in zip(history, history[1:]):
        record, cause = entry["reservation"], OPERATIONS.get(entry["cause"])
        if record["nonce"] != nonce or (entry["to"] == CONFIRMED and record["asked"]):
            continue
        if cause == "op_abort_take_off":
            return "aborted"
        if cause == "op_reassign":
            return "reassigned"
        if entry["to"] in (CLEARED, CONTINGENT):
            return str(STATES[entry["to"]])
        if record["asked"]:
            return "ended"
        return (
            "moved"
            if cause == "op_amend"
            or any(
                record[name] != before["reservation"][name]
                for name in ("port", "pad", "start", "end")
            )
            else "movement"
        )
    return "movement"


def why_open(network: Network, record: Fields, deadline: float) -> str:
    """Return the word with which the ledger has refused the port's last `clear`."""
    head = network.first(lambda node: network.links.ask(node, "head_query", "head"), deadline)
    last, code = network.height, "waiting"
    height = max(record["height"], last - BLOCKS_BACK, head["first_height"])

    while height <= last:
        place = Place(height, None, 0, set(), set())
        blocks = network.first(lambda node: network.next_blocks(node, place), deadline)
        if not blocks:
            break
        height += len(blocks)
        for op in (
            op
            for block in blocks
            if block["time"] >= head["time"] - REFUSAL_MS
            for tx in block_of(block).transactions
            for op in tx.operations
        ):
            if (
                op.name == "clear"
                and op.fields["reservation"] == record["id"]
                and op.fields["nonce"] == record["nonce"]
                and op.code in PORT_REFUSALS
            ):
                code = op.code
    return code


def is_landing(evaluators: Evaluators, reservation: bytes, deadline: float) -> bool:
    """True if an evaluator shows that this reservation is a landing."""
    try:
        last = evaluators.history(reservation, deadline)[-1]["reservation"]
        if last["movement"] != ANY:
            return bool(last["movement"] == ARRIVAL)

        # The history has no entry when the flag airborne is set or removed.
        least = evaluators.network.final_height(deadline)
        live = evaluators.port(last["port"], least, deadline).records.get(reservation)
    except (NoAnswer, NoEvaluator, Refused, Unproved):
        return False
    return bool(live and live["flags"] & AIRBORNE)


def next_nonce(refused: Refused) -> int | None:
    """Return the nonce with which a refused request to land can be repeated."""
    if refused.code != "nonce" or "former" not in refused.details:
        return None
    return int(decode("op_request_clearance", refused.details["former"]["body"])["nonce"]) + 1


def request_status(evaluators: Evaluators, reservation: bytes, deadline: float) -> RequestStatus:
    least = evaluators.network.final_height(deadline)
    port = evaluators.history(reservation, deadline)[-1]["reservation"]["port"]
    live = evaluators.port(port, least, deadline).records.get(reservation)
    if live and live["state"] == CONFIRMED and live["asked"]:
        return status_of("open", why_open(evaluators.network, live, deadline))

    # The history must not be older than the timetable.
    history = evaluators.history(reservation, deadline)
    if not live and history[-1]["to"] in (0, CONFIRMED):
        raise NoAnswer(
            "the reservation has just moved, or the evaluator lacks "
            "the block with its end; ask again"
        )
    nonce = (live or history[-1]["reservation"])["nonce"]
    return status_of("closed", why_closed(history, nonce)) if nonce else status_of("none", "none")
