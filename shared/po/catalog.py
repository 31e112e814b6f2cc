#!/usr/bin/env python3
"""po/catalog.py -- compiles a .po file into a table in C, or a page's script.

    catalog.py FILE.po OUT.c [SOURCE.c...]
    catalog.py FILE.po OUT.js INDEX.html MAIN.js

The table has the texts of all C files, or else of the given ones and of all that
is included, such as headers. The script has the texts of one web page: of
its HTML, its main module and all that this imports. The #: lines of the .po file
say which files use a text.

Like msgfmt, it leaves out entries that are fuzzy, obsolete or not translated.
It refuses a translation whose printf directives take other arguments than those
of the English text, because that would crash a program. A page's translation must
have the same placeholders, like {0}.
"""

import dataclasses
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PAGE_ENDINGS = (".js", ".html")
STRING = r'"((?:[^"\\]|\\[nt"\\])*)"'
LINE = re.compile(rf"(?:(msgctxt|msgid|msgstr) +)?{STRING}")
DIRECTIVE = re.compile(
    r"%(?:%|(?:(\d+)\$)?[-+#0]*(\*|\d*)(\.\*|\.\d*)?"
    r"(<PRI\w+>|[hlzjtL]*[a-zA-Z]))?"
)
PLACEHOLDER = re.compile(r"\{\d\}")
IMPORT = re.compile(r'^(?:import|export)\b[^;"]*?(?:\bfrom)?\s"(\.[^"]+\.js)";', re.M)


@dataclasses.dataclass
class Entry:
    """The texts are written as in C, with their escapes."""

    line: int
    flags: set
    files: set
    is_obsolete: bool = False
    msgctxt: str = None
    msgid: str = None
    msgstr: str = None

    @property
    def page_files(self):
        return {path for path in self.files if path.endswith(PAGE_ENDINGS)}

    @property
    def is_in_c(self):
        return not self.files or self.files != self.page_files

    def key(self, separator):
        return self.msgid if self.msgctxt is None else self.msgctxt + separator + self.msgid


class Refused(Exception):
    """The arguments are a line's number, and what is wrong there."""


def read(path):
    """Return the entries of a .po file, without its header."""
    with open(path, encoding="utf-8") as file:
        rows = [row.strip() for row in file]

    entries, flags, files, field = [], set(), set(), None
    for line, row in enumerate(rows, 1):
        is_obsolete = row.startswith("#~ ")
        if row.startswith("#,"):
            flags |= set(row[2:].replace(",", " ").split())
        if row.startswith("#:"):
            files |= {place.split(":")[0] for place in row[2:].split()}
        if not row or (row.startswith("#") and not is_obsolete):
            continue

        if row.startswith("msgid_plural"):
            raise Refused(
                line, "plurals are not supported; write one English text that fits any number"
            )
        match = LINE.fullmatch(row.removeprefix("#~ "))
        if not match or not (match[1] or field):
            raise Refused(line, "expected msgctxt, msgid, msgstr or a string")
        if match[1] and (not entries or entries[-1].msgstr is not None):
            entries.append(Entry(line, flags, files, is_obsolete))
            flags, files = set(), set()
        if match[1] and getattr(entries[-1], match[1]) is not None:
            raise Refused(entries[-1].line, "this entry has no msgstr; add one")
        field = match[1] or field
        setattr(entries[-1], field, (getattr(entries[-1], field) or "") + match[2])
    return [entry for entry in entries if entry.msgid]


def arguments(text):
    """Return the positions and types of the arguments that printf takes for a
    text. A % that begins no directive counts as one of its own type. The
    precision is a part of the type, because it limits what %s reads."""
    found, numbered = [], set()
    for match in DIRECTIVE.finditer(text):
        if match[0] != "%%":
            position, width, precision, kind = match.groups("")
            numbered.add(bool(position))
            found.append((int(position or len(found) + 1), width == "*", precision, kind))
            if "*" in width + precision:
                numbered.add(False)  # the argument of a * has no number
    return sorted(found) if len(numbered) < 2 else None


def placeholders(text):
    return set(PLACEHOLDER.findall(text))


def c_string(text):
    return '"{}"'.format(re.sub(r"<(PRI\w+)>", r'" \1 "', text).replace("??", r"?\?"))


def translated(entries):
    """Return the entries that have a translation, or refuse a wrong one."""
    found = {}
    for entry in entries:
        if entry.is_obsolete or "fuzzy" in entry.flags or not entry.msgstr:
            continue
        if entry.is_in_c and arguments(entry.msgstr) != arguments(entry.msgid):
            raise Refused(
                entry.line,
                "the translation has other % directives "
                "than the English text; use the same ones, in the "
                "same order or all numbered, like %2$s",
            )
        if entry.page_files and placeholders(entry.msgstr) != placeholders(entry.msgid):
            raise Refused(
                entry.line,
                "the translation has other placeholders "
                "than the English text; use the same ones, like {0}",
            )
        if (entry.msgctxt, entry.msgid) in found:
            raise Refused(entry.line, "this text is there twice; remove one")
        found[entry.msgctxt, entry.msgid] = entry
    return found.values()


def table(entries, *sources):
    chosen = {Path(source).resolve() for source in sources}

    def is_used(entry):
        files = entry.files - entry.page_files
        return any(not path.endswith(".c") or ROOT / path in chosen for path in files)

    rows = (
        "\t{{{},\n\t\t{}}},\n".format(c_string(entry.key(r"\004")), c_string(entry.msgstr))
        for entry in translated(entries)
        if (is_used(entry) if sources else entry.is_in_c)
    )
    return (
        '/* Generated by shared/po/catalog.py; do not edit. */\n#include "po/po.h"\n'
        f"\n#include <inttypes.h>\n\nconst struct po_entry po_japanese[] = {{\n"
        f"{''.join(rows)}\t{{0}},\n}};\n"
    )


def modules(main_module):
    """Return the paths of a module and of all that it imports."""
    found, waiting = set(), [main_module]
    while waiting:
        path = waiting.pop().resolve()
        if path not in found and path.exists():  # the build makes the others
            found.add(path)
            names = IMPORT.findall(path.read_text(encoding="utf-8"))
            waiting += [path.parent / name for name in names]
    return found


def script(entries, html, main_module):
    """JavaScript has the same escapes as a .po file."""
    page = {Path(html).resolve(), *modules(Path(main_module))}
    rows = (
        '"{}": "{}",\n'.format(entry.key(r"\x04"), entry.msgstr)
        for entry in translated(entries)
        if any(ROOT / path in page for path in entry.files)
    )
    return (
        "// Generated by shared/po/catalog.py; do not edit.\n"
        f"globalThis.perchJapanese = {{\n{''.join(rows)}}};\n"
    )


def main(source, target, *users):
    try:
        entries = read(source)
        text = (script if target.endswith(".js") else table)(entries, *users)
    except Refused as refused:
        sys.exit("{}:{}: {}".format(source, *refused.args))
    Path(target).parent.mkdir(parents=True, exist_ok=True)
    Path(target).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
