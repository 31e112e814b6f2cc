"""run/site/pages_operations.py -- a reference page for each operation of the ledger.

The schemas give an operation's purpose, signers, fields and refusal codes.
operations/NAME.txt has its other sections, in Markdown:

    ## Group      one of GROUPS
    ## Rules
    ## Refusals   lines "code: cause". common.txt has the usual cause of a code
    ## Example    tests/system/test_manual_rules.py runs it

In these texts, op_NAME becomes a link, and other links begin at the repository's root.
"""

import os
import re
import sys
from pathlib import Path

from page import REFERENCE, ROOT, document, link_pages, outside_code, table

sys.path.insert(0, str(ROOT / "schemas"))
import cddl  # noqa: E402

FOLDER = f"{REFERENCE}/operations"
SOURCES = "run/site/operations"
GROUPS = (
    "Reservations",
    "Flights",
    "Clearances and reports",
    "Ports",
    "Hours, rules and prices",
    "Aircraft",
    "Parties and devices",
    "The network",
)
NO_END = 255  # `until` of an operation that no protocol version has replaced
UNDECLARED = ("role", "malformed")  # any operation can have these refusals
PARTIES = "../glossary.md#parties-and-programs"
SIGNERS = {
    "operator": f"an [operator]({PARTIES})",
    "controller": f"the port's [controller]({PARTIES})",
    "authority": f"the [authority]({PARTIES})",
    "node": f"a [node]({PARTIES})",
}
INTRODUCTION = """\
This section has a page for each operation of the ledger, with its rules, fields and refusal codes.
An *operation* is one request to the ledger, such as a reservation. A *transaction* contains up to
64 operations that are signed together. It is atomic, unless it requests a separate result for each
operation. [The wallet](../commands/perch-wallet.md), the booking desk and the client libraries
build operations for you. [The glossary](../glossary.md) defines the terms that these pages use."""
REPLACED = """\
Blocks from earlier protocol versions can contain the following older forms of operations, so a
program that reads such blocks must decode them. Clients do not send them, and the newest protocol
version refuses them with `malformed`."""
CONVENTIONS = """\
## Refusals of any operation

The page of an operation lists its specific refusals. In addition, these codes are possible:

- [`role`](../refusals.md#role), [`device_role`](../refusals.md#device_role) and
  [`suspended`](../refusals.md#suspended): The signing key is not permitted to sign the operation.
- [`malformed`](../refusals.md#malformed): A field is invalid, or the operation does not exist in
  the network's current protocol version.
- [`full`](../refusals.md#full): One of the ledger's tables is full, or the block has reached the
  limit on the work that one block may contain.
- [`rolled_back`](../refusals.md#rolled_back): Another operation in the same atomic transaction was
  refused.
- [`expired`](../refusals.md#expired): The transaction is outside its validity period.
- [`replay`](../refusals.md#replay): The transaction's id has already been used for a transaction
  with different content.
- [`approvals`](../refusals.md#approvals): Further keys of the authority must sign the change.
- [`proposals`](../refusals.md#proposals): Too many of the authority's changes are already waiting
  for further signatures.

## How to read the examples

In the examples, `alice` and `bob` are operators (companies that fly aircraft), and `haneda` and
`kansai` are ports (sites with landing pads). There are two kinds of examples.

**Wallet commands.** The option `--config` selects who signs the transaction. A variable such as
`$LANDING` stands for an id or a key that an earlier command has printed. Each command is granted,
unless a comment below it gives a refusal code.

**Timelines.** Each line shows one transaction: the time, the signer, the operation with its main
fields and, after the arrow, the result. R1 is a single reservation, and T1 and L1 are the take-off
and the landing of a flight. `haneda/A` means pad A of the port `haneda`.

In the tables of fields, "Unix ms" means milliseconds since 1970-01-01 00:00 UTC."""


def all_operations(root):
    names = "common", "ledger", "terms", "contract", "request", "policy"
    rules = cddl.parse([Path(root, "schemas", name + ".cddl") for name in names]).rules
    return {name.removeprefix("op_"): rule for name, rule in rules.items() if rule.op}


def operations(root=ROOT):
    """Return {name: rule of the schemas} for the newest protocol version."""
    return {name: rule for name, rule in all_operations(root).items() if rule.until == NO_END}


def sections(name, root=ROOT):
    """Return {heading: text} of a source; nothing if the file is missing."""
    path = Path(root, SOURCES, name + ".txt")
    parts = re.split(r"(?m)^## (.*)\n", path.read_text(encoding="utf-8") if path.exists() else "")
    return dict(zip(parts[1::2], map(str.strip, parts[2::2])))


def causes(name, root=ROOT):
    return dict(re.findall(r"(?m)^(\w+): (.*)", sections(name, root).get("Refusals", "")))


def problems(name, rule, root=ROOT):
    """Yield each way in which an operation's source disagrees with its schema."""
    parts, own = sections(name, root), causes(name, root)
    if not (parts.get("Group") in GROUPS and parts.get("Rules") and parts.get("Example")):
        yield f"{name} is not documented: write its Group, Rules and Example"
    for code in sorted(own.keys() - {*rule.refusals, *UNDECLARED}):
        yield f"the schema of {name} has no refusal `{code}`"
    for code in sorted(set(rule.refusals) - own.keys() - causes("common", root).keys()):
        yield f"explain when {name} is refused with `{code}`"


def link_operations(text):
    return outside_code(text, lambda part: re.sub(r"\bop_(\w+)", r"[`\1`](\1.md)", part))


def prose(text):
    """Return a text of a source with the links of a page."""
    relative = re.sub(r"(?<=\]\()[^)#]+", lambda path: os.path.relpath(path[0], FOLDER), text)
    return link_operations(relative)


def summary(name, rule, example):
    facts = {"Signed by": " or ".join(SIGNERS[role] for role in rule.roles)}
    if rule.devices:
        wired = ["wired"] if "control" in rule.devices else []  # it has the same rights
        roles = ", ".join(f"`{role}`" for role in [*rule.devices, *wired])
        facts["[Device roles](../../explanation/ownership.md#devices) that may sign"] = roles
        permitted = rule.suspended or rule.suspended_later
        facts["A suspended party may sign"] = "yes" if permitted else "no"
    if commands := dict.fromkeys(re.findall(r"(?m)^perch-wallet ([\w-]+)", example)):
        facts["Wallet commands in the example"] = ", ".join(
            f"[`{command}`](../commands/perch-wallet.md#{command})" for command in commands
        )
    encoding = os.path.relpath("schemas/messages.md", FOLDER)
    facts["Encoding"] = f"[`op_{name}`]({encoding}#op_{name}), operation number {rule.op}"
    return "\n".join(f"- **{label}:** {value}" for label, value in facts.items())


def type_of(field):
    item = field.item
    if isinstance(item, cddl.Rule):
        text = "records"
    elif item.kind == "uint":
        text = f"integer, 0 to {item.max}" if item.max <= 10**7 else "integer"
    else:
        size = item.max if item.min == item.max else f"{item.min} to {item.max}"
        text = f"text, {size} bytes" if item.kind == "text" else f"{size} bytes"
    return "list ({} to {}) of {}".format(*field.many, text) if field.many else text


def field_rows(rule, prefix=""):
    for field in rule.fields:
        text = field.comment
        if field.type_name in ("latitude", "longitude", "elevation"):
            text += ", as " + field.item.comment
        elif field.name == "price_max":
            text += f"; {field.item.max}: any price"
        elif field.type_name == "new_time":
            text += f"; {field.item.max}: no change"
        yield f"`{prefix}{field.name}`", type_of(field), link_operations(link_pages(text, FOLDER))
        if isinstance(field.item, cddl.Rule):
            yield from field_rows(field.item, f"{field.name}[].")


def refusals(name, rule):
    texts = causes("common") | causes(name)
    return "\n".join(
        f"- [`{code}`](../refusals.md#{code}): {prose(texts[code])}"
        for code in sorted({*rule.refusals, *causes(name)})
    )


def operation_page(name, rule):
    for problem in problems(name, rule):
        sys.exit(f"{SOURCES}/{name}.txt:1: {problem}")

    parts = sections(name)
    blocks = [
        link_operations(" ".join(rule.comment)),
        summary(name, rule, parts["Example"]),
        "## Rules",
        prose(parts["Rules"]),
        "## Example",
        prose(parts["Example"]),
        "See [how to read the examples](README.md#how-to-read-the-examples).",
        "## Fields",
        table(("field", "type", "description"), field_rows(rule)),
        "## Refusals",
        refusals(name, rule),
        "See also the [refusals of any operation](README.md#refusals-of-any-operation).",
    ]
    return document(name, f"schemas/{rule.schema}.cddl and {SOURCES}/{name}.txt", blocks)


def replaced_list():
    encoding = os.path.relpath("schemas/messages.md", FOLDER)
    return "\n".join(
        f"- [`{name}`]({encoding}#op_{name}), operation number {rule.op}: "
        f"replaced by [`{(now := name.rpartition('_v')[0])}`]({now}.md)."
        for name, rule in sorted(all_operations(ROOT).items())
        if rule.until != NO_END
    )


def index(rules):
    blocks = [INTRODUCTION]
    for group in GROUPS:
        items = [
            f"- [`{name}`]({name}.md): {' '.join(rule.comment).split('. ')[0].rstrip('.')}."
            for name, rule in sorted(rules.items())
            if sections(name)["Group"] == group
        ]
        blocks += [f"## {group}", "\n".join(items)]
    blocks += ["## Operations of old blocks", REPLACED, replaced_list(), CONVENTIONS]
    return document("Operations", "run/site/pages_operations.py", blocks)


def pages():
    rules = operations()
    made = {f"{FOLDER}/{name}.md": operation_page(name, rule) for name, rule in rules.items()}
    return made | {f"{FOLDER}/README.md": index(rules)}
