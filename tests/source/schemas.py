#!/usr/bin/env python3
"""tests/source/schemas.py -- checks schemas/gen.py and schemas/public.py, and
what they generate.

    schemas.py            check that messages.md, messages.json and the tables
                          of protocol.md are what gen.py and the C
                          headers give, that both programs refuse bad schemas
                          with file and line, and that they do not rewrite
                          unchanged files; and that each type, rule and field
                          has a description, with its unit
    schemas.py --write    write the tables
"""

# test: ci

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "shared/po"))
sys.path.insert(0, str(ROOT / "schemas"))
sys.dont_write_bytecode = True
import catalog  # noqa: E402
import cddl  # noqa: E402

GEN = ROOT / "schemas/gen.py"
PUBLIC = ROOT / "schemas/public.py"
PROTOCOL = ROOT / "schemas/protocol.md"
MESSAGES = Path("schemas/messages.json")
VECTORS = ROOT / "schemas/vectors.txt"
JAPANESE = ROOT / "shared/po/ja.po"
REFUSALS = ROOT / "shared/contract/refusals.def"
HEADERS = list(ROOT.glob("shared/*/*.h"))
REFERENCE = """# Messages

`tests/source/schemas.py --write` generates this page: do not edit it. \
[The protocol](protocol.md) explains how to use
these messages, and [the column **again?**](protocol.md#9-refusals).

## Refusals

A receipt has one of these codes.

%s

## Errors

These words are in `refused.code`, in logs and in error messages.

%s

## All messages

The number of a message or operation is never reused. Sizes are those of the \
encoding, in bytes. `hash`, `key`, `time`
and so on are short names for scalars.

%s
"""
CDDL = [
    ROOT / "schemas" / f"{name}.cddl"
    for name in (
        "common",
        "ledger",
        "terms",
        "contract",
        "snapshot",
        "request",
        "policy",
        "topic",
        "peer",
        "vote",
    )
]

# enum again of base/err.h, in words
AGAIN = {
    "NEVER": "no",
    "LATER": "later",
    "OTHER_NODE": "another node",
    "OTHER_OR_LATER": "another node, or later",
}

# The word that the description of a field of this type must have.
UNITS = {"time": "ms", "new_time": "ms", "amount": "currency", "utc_offset": "minutes"}

ENVELOPE = "envelope = [\n  body: bytes .size (0..99),\n]\n"
# Bad schemas, and the error message of gen.py for each.
BAD = [
    ("a = bytes\n", "1: expected .size"),
    ("a = float .le 3\n", "1: 'float' is not a scalar"),
    ("a = uint .le x\n", "1: 'x' is not a number"),
    ("a = uint .le 9223372036854775808\n", "1: a uint is below 2^63 here"),
    ("a = text .size (9..3)\n", "1: sizes need 0 <= min <= max"),
    ("a = uint .le 3\na = uint .le 4\n", "2: 'a' is defined twice"),
    ("A = uint .le 3\n", "1: 'A' is not a name"),
    ("; x\n\nr = [\n  m: later,\n]\n", "4: 'later' is not defined before"),
    ("r = [\n  m: r,\n]\n", "2: 'r' is not defined before"),
    ("r = [\n  m: uint .le 1,\n  m: uint .le 1,\n]\n", "3: 'm' is taken"),
    ("r = [\n  int: uint .le 1,\n]\n", "2: 'int' is taken"),
    ("hash = [\n  m: uint .le 1,\n]\n", "1: 'hash' is taken in C"),
    ("r = [\n]\n", "1: 'r' has no fields"),
    ("r = [\n  m: [3*2 uint .le 1],\n]\n", "2: a list needs"),
    ("r = [\n  m: [0*2 uint .le 1,\n]\n", "2: expected ], found ','"),
    ("r = [\n  m: uint .le 1\n", "2: expected ,, found the end"),
    (";@ message 1\nr = [\n  m: uint .le 1,\n]\n", "1: no envelope"),
    (ENVELOPE + ";@ message 0\nr = [\n  m: uint .le 1,\n]\n", "4: expected a number from 1 to 255"),
    (ENVELOPE + ";@ message 3 sealed\nr = [\n  m: uint .le 1,\n]\n", "4: unknown annotation"),
    (
        ENVELOPE + ";@ message 3\nr = [\n  m: uint .le 1,\n]\n"
        ";@ message 3\ns = [\n  m: uint .le 1,\n]\n",
        "8: message 3 is 'r' already",
    ),
    (";@ short\nr = [\n  m: text .size 9,\n]\n", "2: 'r' is short, so its last fields can be"),
    (";@ op 1\na = uint .le 3\n", "2: only arrays can be annotated"),
    ("a = uint .le 3\n;@ op 1\n", "2: annotation without a rule"),
    (
        "r = [\n  bytes: text .size 9,\n]\nr_bytes = [\n  m: uint .le 1,\n]\n",
        "4: R_BYTES_BYTES_MAX is a limit of 'r' too",
    ),
]
# Schemas that only public.py refuses.
BAD_PUBLIC = [
    (
        ";@ public p\nr = [\n  m: uint .le 1,\n]\n;@ public p\ns = [\n  m: text .size 9,\n]\n",
        "6: 'm' has another type in 'r'",
    ),
    ("r = [\n  m: uint .le 1,\n]\n;@ public p\ns = [\n  m: r,\n]\n", "5: 'r' is not public"),
]


def generate(*arguments, program=GEN):
    return subprocess.run(
        [sys.executable, program, *arguments], capture_output=True, text=True, check=False
    )


def header_with(text):
    """Return the C header that contains this text."""
    for path in sorted(HEADERS):
        content = Path(path).read_text(encoding="utf-8")
        if text in content:
            return content
    sys.exit("no header of shared/ says " + text)


def table_of(macro):
    """Return the text of a macro of a C header."""
    define = "#define " + macro
    text = header_with(define)
    return text[text.index(define) :].split("\n\n")[0].replace("\\\n", " ")


def rows_of(text, cells):
    """Return the X() rows of a table. cells: the kind of each cell."""
    string = r'(?:N_\(\s*)?((?:"(?:[^"\\]|\\.)*"\s*)+)(?:\)(?=\)))?'
    kinds = {"word": r"(\w+)\s*", "text": string}
    rows = re.findall(r"X\(\s*" + r",\s*".join(kinds[c] for c in cells) + r"\)", text)
    return [
        ["".join(re.findall(r'"((?:[^"\\]|\\.)*)"', cell)) or cell for cell in row] for row in rows
    ]


def states():
    """Return the states of a reservation, in the order of their numbers."""
    define = "enum reservation_state {"
    text = header_with(define)
    names = re.findall(r"RESERVATION_(\w+)", text[text.index(define) :].split("}")[0])
    return [name.lower() for name in names]


def engines():
    """Return the engines, in the order of their chains' numbers."""
    names = re.search(r"enum \{ (CHAIN_RAFT.*?) \}", header_with("enum { CHAIN_RAFT")).group(1)
    return [name.lower() for name in re.findall(r"CHAIN_(\w+)", names)]


def refusals():
    """Return [number, word, again, English, Japanese] of each refusal of an
    operation."""
    japanese = {
        entry.msgid: entry.msgstr for entry in catalog.read(JAPANESE) if entry.msgctxt is None
    }
    return [
        [*row[1:], japanese.get(row[-1], "")]
        for row in rows_of(
            REFUSALS.read_text(encoding="utf-8"), ("word", "word", "text", "word", "text")
        )
    ]


def made_by_gen(option):
    made = generate(option, *CDDL)
    if made.returncode:
        sys.exit(made.stderr)
    return made.stdout.rstrip("\n")


def example():
    """Return the worked example: all vectors before those of a proof."""
    lines = ["```"]
    text = VECTORS.read_text(encoding="utf-8")
    text = text[text.index("\nvalue ") : text.index("# Proof of")]
    for entry in text.strip().split("\n\n"):
        head, *fields, data = entry.split("\n")
        lines += [head.replace("value ", "").replace("rule ", "")]
        lines += [line.replace("fields ", "  ") for line in fields]
        lines += ["  " + data.replace("hex ", "")]
    return "\n".join(lines + ["```"])


def reference():
    """Return the whole text of messages.md."""
    codes = ["| code | word | again? | English | 日本語 |", "|---|---|---|---|---|"]
    codes += [
        "| {} | `{}` | {} | {} | {} |".format(
            number, word, AGAIN[again] if int(number) else "", *texts
        )
        for number, word, again, *texts in refusals()
    ]
    errors = ["| `code` | again? | cause, then fix |", "|---|---|---|"]
    errors += [
        f"| `{word}` | {AGAIN[again]} | {text} |"
        for _, word, again, text in rows_of(table_of("ERR_LIST"), ("word", "text", "word", "text"))
        if word != "ok"
    ]
    return REFERENCE % ("\n".join(codes), "\n".join(errors), made_by_gen("--doc").strip())


def protocol():
    """Return the text of protocol.md, with its generated parts renewed."""
    text = PROTOCOL.read_text(encoding="utf-8")
    numbers = " · ".join(f"{number} {name}" for number, name in enumerate(states()))
    for name, part in ("example", example()), ("states", numbers):
        begin, end = f"<!-- begin {name} -->\n", f"<!-- end {name} -->"
        head, rest = text.split(begin)
        text = head + begin + "\n" + part + "\n\n" + end + rest.split(end)[1]
    return text


def check_messages(write):
    """Check the table that clients in other languages load."""
    text = (
        '{{\n"refusals": {},\n"states": {},\n"rules": {},\n"engines": {},\n"sentences": {}\n}}\n'
    ).format(
        json.dumps([word for _, word, *_ in refusals()]),
        json.dumps(states()),
        made_by_gen("--json"),
        json.dumps(engines()),
        json.dumps({word: english for _, word, _, english, _ in refusals()}, indent=0),
    )
    problems = []
    if write:
        (ROOT / MESSAGES).write_text(text, encoding="utf-8")
    if (ROOT / MESSAGES).read_text(encoding="utf-8") != text:
        problems.append(f"{MESSAGES} is old; run run/check.sh --write")
    return problems + check_details(json.loads(text)["rules"])


def check_details(rules):
    """Clients know a rule for details by its number of fields, and by
    whether the first one is an array."""
    problems, seen = [], {}
    for name, rule in rules.items():
        if name.startswith("detail_"):
            types = list(rule["fields"].values())
            other = seen.setdefault((len(types), isinstance(types[0], str)), name)
            if other != name:
                problems.append(f"{name} has as many fields as {other}")
    return problems


def check_pages(write):
    problems = []
    for name, text in ("protocol.md", protocol()), ("messages.md", reference()):
        path = ROOT / "schemas" / name
        if write:
            path.write_text(text, encoding="utf-8")
        with open(path, encoding="utf-8") as file:
            if file.read() != text:
                problems.append(f"schemas/{name} is old; run tests/source/schemas.py --write")
    return problems


def undescribed(paths):
    """Yield a problem for each type, rule and field that lacks its description."""
    parsed = cddl.parse(paths)
    for name, item in {**parsed.aliases, **parsed.rules}.items():
        if not item.comment:
            yield f"{name} has no description; add a comment in its schema"
    for rule in parsed.rules.values():
        for field in rule.fields:
            place = f"schemas/{rule.schema}.cddl:{rule.place[1]}: {rule.name}.{field.name}"
            unit = UNITS.get(field.type_name)
            if not field.comment:
                yield f"{place} has no description; add a comment at the end of its line"
            elif unit and unit not in re.findall("[a-z]+", field.comment):
                yield f"{place} has no unit; name it in the comment ({unit})"


def check_descriptions(folder):
    path = Path(folder, "bare.cddl")
    path.write_text("time = uint .le 9\nr = [\n  a: time,\n  b: time, ; items\n]\n")
    if len(list(undescribed([path]))) != 4:
        return ["the check of descriptions misses a planted error"]
    return list(undescribed(CDDL))


def check_errors(folder):
    path = Path(folder, "bad.cddl")
    problems = []
    for text, expected in BAD + BAD_PUBLIC:
        path.write_text(text, encoding="utf-8")
        program = PUBLIC if (text, expected) in BAD_PUBLIC else GEN
        made = generate("--out", Path(folder, "out"), path, program=program)
        if made.returncode == 0 or f"{path}:{expected}" not in made.stderr:
            problems.append(
                f"{os.path.basename(program)} says {made.stderr[-200:]!r}, not {expected!r}"
            )
    return problems


def check_unchanged(folder):
    out = Path(folder, "gen")
    for _ in range(2):
        for program in GEN, PUBLIC:
            made = generate("--out", out, *CDDL, program=program)
            if made.returncode:
                return [made.stderr]
        paths = list(out.glob("**/*.[ch]"))
        times = {path: path.stat().st_mtime_ns for path in paths}
        for path in paths:
            os.utime(path, ns=(1, 1))
    return [f"rewrote {path}" for path, time in times.items() if time != 1]


def main(arguments):
    write = arguments == ["--write"]
    problems = check_pages(write) + check_messages(write)
    with tempfile.TemporaryDirectory() as folder:
        problems += check_errors(folder) + check_unchanged(folder) + check_descriptions(folder)
    for problem in problems:
        print(problem)
    print(f"schemas: {'bad' if problems else 'current'}")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
