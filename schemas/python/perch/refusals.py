"""perch/refusals.py -- chooses the message that names the cause of a refusal.

refusals.json is generated from the table that the wallet and the desk use.
"""

import json
import re
from importlib import resources

from .messages import Fields, sentence

TABLE = json.loads((resources.files("perch") / "refusals.json").read_bytes())
JAPANESE: dict[str, str] = {english: japanese for *_, english, japanese in TABLE["messages"]}
PLACEHOLDER = re.compile(r"\{(\w+)\}")


def explain(code: str, operation: str, values: Fields) -> tuple[str, str]:
    """Return the message in English and in Japanese. `values` has the fields of
    the operation and of its receipt's details."""
    facts = {"op": operation, "signers": TABLE["signers"].get(operation, "")}
    for name, value in values.items():
        facts[name] = value.hex() if isinstance(value, bytes) else str(value)
    facts_ja = {**facts, "text": facts.get("text_ja") or facts.get("text", "")}

    for word, conditions, english, japanese in TABLE["messages"]:
        if (
            word == code
            and all(facts.get(name) for name in PLACEHOLDER.findall(english))
            and all(
                name in facts and (choices is None or facts[name] in choices)
                for name, choices in conditions.items()
            )
        ):
            return english.format_map(facts), japanese.format_map(facts_ja)
    return sentence(code), sentence(code)
