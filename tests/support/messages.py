"""tests/support/messages.py -- encodes and decodes messages (schemas/protocol.md,
section 2), without any code of libperch.

A message is a dictionary here. On the wire it is an array, without names.
"""

import json
import re
from pathlib import Path
from typing import Any

import msgpack

Fields = dict[str, Any]

TABLES = json.loads((Path(__file__).resolve().parents[2] / "schemas/messages.json").read_bytes())
RULES: dict[str, Fields] = TABLES["rules"]
ENGINES: list[str] = TABLES["engines"]
NAMES = {rule["message"]: name for name, rule in RULES.items() if "message" in rule}
# Details differ in their number of fields, or in whether the first is an array.
DETAILS = {
    (len(types), not isinstance(types[0], str)): name
    for name, rule in RULES.items()
    if name.startswith("detail_")
    for types in [list(rule["fields"].values())]
}
EMPTY = {"uint": 0, "text": "", "bytes": b""}
TYPES: dict[Any, tuple[Any, str, str]] = {
    "uint": (int, "an integer: see int()", ""),
    "text": (str, "a str", " bytes"),
    "bytes": (bytes, "bytes: see bytes.fromhex()", " bytes"),
    list: ((list, tuple), "a list", " fields"),
    dict: (dict, "a dict", " fields"),
}


def must(condition: object, text: str) -> None:
    if not condition:
        raise ValueError(text)


def plain(fields: Fields) -> Fields:
    """`from` is a word of Python, so callers write from_."""
    return {name.rstrip("_"): value for name, value in fields.items()}


def empty(kind: Any) -> Any:
    return EMPTY[kind] if isinstance(kind, str) else []


# ---- types and sizes ----


def check(rule: str, fields: Fields) -> None:
    """Raise an error that names a field with a wrong type or size."""
    must(rule in RULES, "schemas/messages.md has no message " + rule)
    check_value(rule, RULES[rule]["fields"], RULES[rule]["limits"], plain(fields))


def refuse_unknown(kind: Fields, value: Fields) -> None:
    for name in value.keys() - kind.keys():
        raise TypeError(f"no field {name}, only {', '.join(kind)}")


def check_value(name: str, kind: Any, limits: Any, value: Any) -> None:
    wanted, word, unit = TYPES[kind if isinstance(kind, str) else type(kind)]
    if not isinstance(value, wanted) or isinstance(value, bool):
        raise TypeError(f"{name}: the {type(value).__name__} {value!r:.60}, not {word}")
    if isinstance(kind, dict):
        refuse_unknown(kind, value)
        for each, of in kind.items():
            check_value(each, of, limits[each], value.get(each, empty(of)))
        return

    if kind == "text" and re.search("[\ud800-\udfff]", value):
        raise ValueError(f"{name}: {value!r:.60} has half a character (a lone surrogate)")
    size = value if kind == "uint" else len(value.encode() if kind == "text" else value)
    least, most = limits[:2]
    if not least <= size <= most:
        raise ValueError(
            "{}: {}{}, not {}".format(
                name, size, unit, most if least == most else f"{least} to {most}"
            )
        )
    if isinstance(kind, list):
        for each in value:
            check_value(name, kind[0], limits[2], each)


# ---- encoding ----


def to_array(kind: Any, limits: Any, value: Any) -> Any:
    if isinstance(kind, list):
        return [to_array(kind[0], limits[2], each) for each in value]
    if isinstance(kind, str):
        return value
    refuse_unknown(kind, value)
    array = [to_array(of, limits[name], value.get(name, empty(of))) for name, of in kind.items()]
    while len(array) > len(kind) - limits.get("short", 0) and not array[-1]:
        array.pop()
    return array


def pack(rule: str, /, **fields: Any) -> bytes:
    """Encode a message. Fields that are left out are 0 or empty."""
    array = to_array(RULES[rule]["fields"], RULES[rule]["limits"], plain(fields))
    return bytes(msgpack.packb(array))


# ---- decoding ----


def to_dict(kind: Any, value: Any) -> Any:
    """An earlier release leaves the newest fields out: they are 0 or empty. The
    same is true for the last fields of a short rule."""
    if isinstance(kind, str):
        return value
    must(isinstance(value, list), "an array is expected")
    if isinstance(kind, list):
        return [to_dict(kind[0], each) for each in value]
    return {
        name: to_dict(of, value[i] if i < len(value) else empty(of))
        for i, (name, of) in enumerate(kind.items())
    }


def unpack(rule: str, data: bytes) -> Fields:
    """Decode a message, without a check of its fields."""
    fields: Fields = to_dict(RULES[rule]["fields"], msgpack.unpackb(data))
    return fields


def decode(rule: str, data: bytes) -> Fields:
    """Decode a message, and check the type and the size of each field."""
    fields = unpack(rule, data)
    check(rule, fields)
    return fields


def refusal(code: int) -> str:
    """Return the word of a refusal. A later release can have more of them."""
    words: list[str] = TABLES["refusals"]
    return words[code] if code < len(words) else "unknown"


def open_details(data: bytes) -> Fields:
    """Decode the details in the result of an operation. Those of a later
    release are empty."""
    rule = len(data) > 1 and DETAILS.get((data[0] & 15, data[1] >> 4 == 9))
    return decode(rule, data) if rule else {}
