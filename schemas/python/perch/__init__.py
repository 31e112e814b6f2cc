"""perch/__init__.py -- a client of a Perch network that trusts no single node.

    for block in perch.Client("genesis.zpl").blocks():
        print(block.height, block.hash)

Perch's run/docs/integrating/clients.md explains it.
"""

from .aio import AsyncClient, AsyncStream
from .client import STATES, Client, aircraft_id
from .controller import Controller
from .errors import (
    NoAnswer,
    NotAsDeclared,
    NotSent,
    OtherHistory,
    OutcomeUnknown,
    PerchError,
    Pruned,
    Refused,
    Unproved,
)
from .planner import operation_of
from .streams import Stream
from .tasks import Clearance, Movement, Occupant, Request, Unreported
from .values import (
    Abort,
    Block,
    Change,
    Closure,
    Conflict,
    Device,
    Flight,
    Inquiry,
    Lease,
    Lock,
    Operation,
    Pad,
    Position,
    Price,
    Readiness,
    RequestStatus,
    Reservation,
    Slot,
    Stop,
    Transaction,
)

__all__ = [
    "Abort",
    "AsyncClient",
    "AsyncStream",
    "Block",
    "Change",
    "Clearance",
    "Client",
    "Closure",
    "Conflict",
    "Controller",
    "Device",
    "Flight",
    "Inquiry",
    "Lease",
    "Lock",
    "Movement",
    "NoAnswer",
    "NotAsDeclared",
    "NotSent",
    "Occupant",
    "Operation",
    "OtherHistory",
    "OutcomeUnknown",
    "Pad",
    "PerchError",
    "Position",
    "Price",
    "Pruned",
    "Readiness",
    "Refused",
    "Request",
    "RequestStatus",
    "Reservation",
    "STATES",
    "Slot",
    "Stop",
    "Stream",
    "Transaction",
    "Unproved",
    "Unreported",
    "aircraft_id",
    "operation_of",
]
