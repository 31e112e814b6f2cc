"""perch/devices.py -- the devices of a company, and the text with which one asks
to join (schemas/protocol.md, "Devices")."""

import re
from dataclasses import dataclass
from datetime import datetime
from urllib.parse import quote, unquote

from .keys import Identity, signed_bytes
from .messages import Fields, check, must
from .values import EPOCH, MILLISECOND

ROLES = ("removed", "manage", "book", "fly", "control", "replaced", "wired")
REQUEST = re.compile(r"(?:.*#join=)?([0-9a-f]{64})\.([0-9a-f]{128})\.((?:[^%]|%[0-9a-fA-F]{2})*)")


@dataclass(frozen=True)
class Device:
    """A key that signs for a company, or did so earlier."""

    key: str
    """The device's public key: 64 hex digits."""
    role: str
    """The value is "manage", "book", "fly", "control", "wired" or "removed". An earlier key of the
    company itself is "replaced"."""
    label: str
    """The name of the device. The whole network can read it."""
    since: datetime | None
    """When the device was added or last changed."""
    until: datetime | None
    """When the device expires or was removed. A device without this time does not expire."""


def device_of(record: Fields) -> Device:
    since, until = (
        EPOCH + record[name] * MILLISECOND if record[name] else None for name in ("since", "until")
    )
    return Device(record["key"].hex(), ROLES[record["role"]], record["label"], since, until)


def role_number(role: str) -> int:
    must(
        role in ROLES and role not in ("removed", "replaced"),
        f"role: {role!r:.60}, not manage, book, fly, control or wired",
    )
    return ROLES.index(role)


def write_request(identity: Identity, company: str, label: str) -> str:
    check("op_add_device", {"device": identity.key, "label": label})
    must(
        isinstance(company, str) and re.fullmatch("[A-Za-z0-9_-]{1,32}", company),
        f"company: {company!r:.60}, not a unique name of 1 to 32 letters, digits, _ or -",
    )

    name = company.lower().encode()
    consent = identity.secret.sign(signed_bytes("consent", identity.network, name)).signature
    escaped = quote(label, safe="").replace(".", "%2E").replace("~", "%7E")
    return f"{identity.key.hex()}.{consent.hex()}.{escaped}"


def read_request(text: str) -> Fields:
    """Return the fields of op_add_device that a request, or its link, has."""
    found = REQUEST.fullmatch(text.strip()) if isinstance(text, str) else None
    if not found:
        raise ValueError("request: this is not a complete join request; copy all of it again")
    return {
        "device": bytes.fromhex(found[1]),
        "consent": bytes.fromhex(found[2]),
        "label": unquote(found[3], errors="strict"),
    }
