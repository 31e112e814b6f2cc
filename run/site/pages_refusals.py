"""run/site/pages_refusals.py -- the pages of refusals and errors."""

import re
import sys

from page import REFERENCE, ROOT, document, escape, link_pages, read
from pages_operations import NO_END

sys.path += [str(ROOT / "schemas"), str(ROOT / "shared/po")]
import catalog
import cddl

STRING = r'"((?:[^"\\]|\\.)*)"'
# The schemas do not list these codes for each operation that can have them.
GENERAL = {
    **dict.fromkeys(("role", "malformed", "rolled_back", "full"), "any operation"),
    **dict.fromkeys(("suspended", "expired", "replay"), "a whole transaction"),
    **dict.fromkeys(("approvals", "proposals"), "a whole transaction of the authority"),
    "device_role": "any operation that a device signs",
}
RETRY = {
    "NEVER": "Retrying does not help until the cause is fixed.",
    "LATER": "Retrying after a pause may succeed.",
    "OTHER_NODE": "Retrying at another node may succeed.",
    "OTHER_OR_LATER": "Retrying at another node, or after a pause, may succeed.",
}


def rows(path, macro):
    """Return the arguments of each use of a macro: words, and joined strings."""
    text = re.sub(r"/\*.*?\*/|\\\n|\bN_\(", "", read(path), flags=re.S)
    text = re.sub(r'"\s+"', "", text)
    return [
        [string or word for string, word in re.findall(STRING + r"|(\w+)", match[1])]
        for match in re.finditer(rf'\b{macro}\(([A-Z](?:{STRING}|[^")])*)\)', text)
    ]


def refusals():
    """Return (number, code, retry, message) of each refusal."""
    return [row[1:] for row in rows("shared/contract/refusals.def", "X")[1:]]


def causes(macro="CAUSE"):
    """Return the rows of causes.def by their code."""
    found = {}
    for name, *rest in rows("shared/contract/causes.def", macro):
        found.setdefault(name.lower(), []).append(rest)
    return found


def conditions_of(text):
    """Return {fact: its permitted values, or None for any value}."""
    parts = (condition.partition("=") for condition in text.split())
    return {fact: values.split("|") if sign else None for fact, sign, values in parts}


def operations():
    names = re.search(r"set\(SCHEMAS (.*)\)", read("run/cmake/schemas.cmake"))[1].split()
    parser = cddl.parse([str(ROOT / f"schemas/{name}.cddl") for name in names])
    return {name[3:]: rule for name, rule in sorted(parser.rules.items()) if rule.op}


def notes(name):
    parts = re.split(r"^== (\w+)\n", read(f"run/site/{name}.txt"), flags=re.M)
    return dict(zip(parts[1::2], parts[2::2]))


def cause_item(conditions, message, label="Message with details: "):
    names = conditions_of(conditions).get("op")
    if names:
        label = ", ".join(f"`{name}`" for name in names) + " – "
    cause, fix = escape(re.sub(r"\{(\w+)\}", lambda m: m[1].upper(), message)).split("; ", 1)
    return f"- {label}{cause}. **Fix:** {fix}."


def operation_links(rules, code):
    """Name the operations that have a refusal. A replaced one has no page, and is
    named only if its successor lacks the refusal."""
    names = [name for name, rule in rules.items() if code in rule.refusals]
    return [
        f"[{name}](operations/{name}.md)" if rules[name].until == NO_END else f"`{name}`"
        for name in names
        if rules[name].until == NO_END or name.rpartition("_v")[0] not in names
    ]


def refusals_page():
    texts, specific, commands, rules = notes("refusals"), causes(), causes("COMMAND"), operations()
    blocks = [texts["introduction"]]
    for number, code, retry, message in sorted(refusals(), key=lambda row: row[1]):
        if code not in texts:
            sys.exit(f"run/site/refusals.txt: explain the refusal under a line `== {code}`")
        items = [cause_item(*row) for row in specific.get(code, [])]
        items.insert(0, cause_item("", message, "General message: " if items else "Message: "))
        sources = [GENERAL[code]] if code in GENERAL else []
        sources += operation_links(rules, code)
        summary = [f"See `{command}`." for (command,) in commands.get(code, [])]
        summary += [
            RETRY[retry],
            f"This code has the number {number}, and is returned for {', '.join(sources)}.",
        ]
        blocks += [f"## {code}", texts[code], "\n".join(items), " ".join(summary)]
    source = "run/site/refusals.txt, and refusals.def and causes.def in shared/contract"
    return document("Refusals", source, blocks)


def errors_page():
    texts, shared = notes("errors"), {row[1] for row in refusals()}
    blocks = [texts["introduction"]]
    for name, code, retry, message in sorted(rows("shared/base/err.h", "X")[1:]):
        summary = f"{RETRY[retry]} In libperch, this error is `PERCH_ERR_{name}`."
        if code in shared:
            summary += f" If the code is in a receipt, see [the refusal](refusals.md#{code})."
        sentence = link_pages(escape(message[0].upper() + message[1:]), REFERENCE) + "."
        blocks += [f"## {code}", sentence, texts.get(code), summary]
    return document("Errors and exit codes", "run/site/errors.txt and shared/base/err.h", blocks)


def messages():
    """Return [code, conditions, English, Japanese] in the order in which a client
    tries them. The general sentence is the last row of its code."""
    japanese = {entry.key("\4"): entry.msgstr for entry in catalog.read(ROOT / "shared/po/ja.po")}
    specific = causes()
    return [
        [code, conditions_of(conditions), text, japanese.get(text) or text]
        for _, code, _, general in refusals()
        for conditions, text in [*specific.get(code, []), ("", general)]
    ]


def pages():
    return {f"{REFERENCE}/refusals.md": refusals_page(), f"{REFERENCE}/errors.md": errors_page()}
