"""perch/clearances.py -- finds out what became of a request for a clearance
(schemas/protocol.md, "What became of a request")."""

from collections.abc import Iterator

from .errors import NoAnswer
from .evaluator import Evaluators, Timetable
from .genesis import Server
from .messages import STATES, Fields, sentence
from .network import Network, Place
from .proofs import block_of, name_of
from .records import CLEARED, CONFIRMED, CONTINGENT, is_asking, locked_in_way
from .values import Operation, RequestStatus, lock_of, stops_of

BLOCKS_BACK = 512
REFUSAL_MS = 30000  # a controller tries again sooner, so older ones are obsolete
# Anybody can send a `clear`, but only that of the port can get these refusals. The
# proved state shows `locked`, and also when it is over.
PORT_REFUSALS = (
    "state",
    "window",
    "pad_closed",
    "pad_unusable",
    "pad_stale",
    "pad_busy",
    "port_rule",
    "destination",
    "unseen_emergency",
)
TEXTS = {
    "none": "no clearance was requested",
    "waiting": "the port has not answered yet",
    "cleared": "the port has answered with a clearance",
    "stopped": "a stop of the pad has ended the request; ask again",
    "aborted": "the operator has aborted the take-off",
    "contingent": "the flight did not go as planned",
    "ended": "the reservation has ended",
    "moved": "the window or the pad has changed; ask again",
    "reassigned": "another aircraft has the flight; ask again",
    "movement": "the aircraft has taken off or landed since; ask again",
    "withdrawn": "the request or its clearance has ended; check the aircraft, and ask again",
    "emergency": "the flight is in an emergency; wait for the clearance of its landing",
    "landed": "the port has reported the landing; if the aircraft is still in the air, call "
    "recall_landing(), or declare an emergency",
}


def status_of(state: str, code: str) -> RequestStatus:
    return RequestStatus(state, code, TEXTS.get(code) or sentence(code))


def stopped(state: str, pad: Fields) -> RequestStatus:
    stops = stops_of(pad)
    why = "; ".join(f"{each.reason} (since {each.since:%H:%M:%S} UTC)" for each in stops)
    return RequestStatus(state, "stopped", f"the port has stopped the pad: {why}", stops)


def locked(state: str, table: Timetable, record: Fields) -> RequestStatus | None:
    """Return the status of a request while another clearance locks its pad group."""
    pad = locked_in_way(table.port, table.pad(record["pad"]), record)
    if not (lock := lock_of(pad) if pad else None):
        return None

    text = f"the pad's group is locked for {lock.aircraft} on pad {lock.pad}"
    if lock.withdrawn:
        text += (
            f", whose clearance ended at {lock.withdrawn:%H:%M:%S} UTC. The port must report "
            "that it no longer moves; if that takes minutes, call the port"
        )
    else:
        text += f", which is cleared until {lock.until:%H:%M:%S} UTC"
    return RequestStatus(state, "locked", text, lock=lock)


def why_closed(history: list[Fields], nonce: int) -> str:
    for before, entry in zip(history, history[1:]):
        record, cause = entry["reservation"], name_of(entry["cause"])
        if record["nonce"] != nonce or is_asking(record):
            continue
        if cause == "abort_take_off":
            return "aborted"
        if cause == "reassign":
            return "reassigned"
        if cause == "stop_pad":
            return "stopped"
        if entry["to"] in (CLEARED, CONTINGENT):
            return str(STATES[entry["to"]])
        if record["asked"]:
            return "ended"
        return (
            "moved"
            if cause == "amend"
            or any(
                record[name] != before["reservation"][name]
                for name in ("port", "pad", "start", "end")
            )
            else "movement"
        )
    return "movement"


def operations_in(
    network: Network, first: int, last: int, deadline: float, since: int = 0
) -> Iterator[Operation]:
    """Yield the operations of the certified blocks from `first` to `last`. Skip the
    blocks before the time `since`."""
    while first <= last:
        place = Place(first, None, 0, set(), set())

        def ask(node: Server) -> list[Fields]:
            if blocks := network.next_blocks(node, place):
                return blocks
            raise NoAnswer(f"it lacks block {place.height}")

        for block in network.first(ask, deadline)[: last + 1 - first]:
            first += 1
            if block["time"] >= since:
                yield from (op for tx in block_of(block).transactions for op in tx.operations)


def why_open(network: Network, record: Fields, deadline: float, first: int = 0) -> str:
    """Return the word with which the ledger has refused the port's last `clear`. Search
    no block below `first`."""
    head = network.first(lambda node: network.links.ask(node, "head_query", "head"), deadline)
    last, code = network.height, "waiting"
    first = max(first, record["height"], last - BLOCKS_BACK, head["first_height"])

    # A repeated request keeps its nonce, so only the time shows what has answered it.
    since = max(head["time"] - REFUSAL_MS, record["asked"])
    for op in operations_in(network, first, last, deadline, since):
        if (
            op.name == "clear"
            and op.fields["reservation"] == record["id"]
            and op.fields["nonce"] == record["nonce"]
            and op.code in PORT_REFUSALS
        ):
            code = op.code
    return code


def request_status(evaluators: Evaluators, reservation: bytes, deadline: float) -> RequestStatus:
    least = evaluators.network.final_height(deadline)
    port = evaluators.history(reservation, deadline)[-1]["reservation"]["port"]
    table = evaluators.port(port, least, deadline)
    live = table.records.get(reservation)
    pad = table.pad(live["pad"]) if live else {"stops": []}
    if live and is_asking(live):
        if pad["stops"]:
            return stopped("open", pad)
        status = locked("open", table, live)
        return status or status_of("open", why_open(evaluators.network, live, deadline))

    # The history must not be older than the timetable.
    history = evaluators.history(reservation, deadline)
    if not live and history[-1]["to"] in (0, CONFIRMED):
        raise NoAnswer(
            "the reservation has just moved, or the evaluator lacks "
            "the block with its end; ask again"
        )
    nonce = (live or history[-1]["reservation"])["nonce"]
    if not nonce:
        return status_of("none", "none")
    code = why_closed(history, nonce)
    is_stopped = code in ("stopped", "cleared") and live and live["state"] == CONFIRMED
    return stopped("closed", pad) if is_stopped and pad["stops"] else status_of("closed", code)
