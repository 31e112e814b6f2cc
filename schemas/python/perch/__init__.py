"""perch/__init__.py -- a client of a Perch network that trusts no single node.

    for block in perch.Client("genesis.zpl").blocks():
        print(block.height, block.hash)

Perch's run/docs/integrating/clients.md explains it.
"""

from .aio import AsyncClient, AsyncStream
from .calls import Stream
from .client import Client
from .controller import Controller
from .devices import Device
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
from .messages import STATES, aircraft_id
from .readiness import Lease, Readiness
from .tasks import Clearance, Movement, Occupant, Request, Unreported
from .transactions import operation_of
from .values import (
    Abort,
    Block,
    Change,
    Closure,
    Conflict,
    Flight,
    Inquiry,
    Lock,
    Operation,
    Pad,
    Position,
    Price,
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
