#!/usr/bin/env python3
"""tests/source/translations.py -- checks that ja.po translates exactly the
marked texts, and that C files and the pages' scripts have no Japanese.

    translations.py [--write]

--write updates ja.po from the source, with xgettext and msgmerge. Exit code 77
(skipped) without the tools of GNU gettext.
"""

# test: ci needs=extras

import html.parser
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from shlex import split

from common import repo  # noqa: E402

sys.path.insert(0, str(repo.ROOT / "shared/po"))
sys.dont_write_bytecode = True
import catalog  # noqa: E402

PO = "shared/po/ja.po"
PROTOCOL_WORDS = "services/extras/common/mqtt/iso5491_words.h"
PILOT_HEADINGS = "services/extras/web/page/desk/pilot/head.js"
CLEARED = "Cleared to take off", "Cleared to land"
JAPANESE = re.compile("[\u3000-\u9fff\uff00-\uffef]")
# The macros and functions that take a text, and the number of that argument.
KEYWORDS = [
    "N_",
    "NC_:1c,2",
    "po_text:2",
    "TEXT:2",
    "VERDICT:3",
    "print_localize:2",
    "wallet_localize:2",
    "wallet_refuse:3",
    "wallet_print_not_found:2",
]
SCRIPT_KEYWORDS = ["N_", "NC_:1c,2", "say"]
UPDATE = "run tests/source/translations.py --write"
IS_INSTALLED = all(map(shutil.which, ("xgettext", "msgmerge", "msgfmt")))


def sources(root):
    return [
        path
        for top in ("services", "shared")
        for path in repo.files(root, ".c", ".h", ".def", under=top)
    ]


def page_files(root, *endings):
    return [path for path in repo.files(root, *endings, under="services") if "/page/" in path]


class Markup(html.parser.HTMLParser):
    """xgettext reads no HTML. So `script` marks the texts of its attributes."""

    def __init__(self, text):
        super().__init__()
        self.script = ""
        self.feed(text)

    def handle_starttag(self, tag, attrs):
        values = {name: json.dumps(value, ensure_ascii=False) for name, value in attrs}
        mark = f"NC_({values['data-context']}, " if "data-context" in values else "N_("
        for name in ("data-say", "data-label"):
            if name in values:
                self.script += f"{mark}{values[name]});\n"


def extract(root, template):
    """Write the marked texts to a template."""

    def xgettext(language, keywords, *arguments):
        subprocess.run(
            [
                "xgettext",
                "--language=" + language,
                "--from-code=UTF-8",
                "--keyword",
                *("--keyword=" + keyword for keyword in keywords),
                "--add-location=file",
                "--output",
                template,
                *arguments,
            ],
            cwd=root,
            check=True,
        )
        # A date would change ja.po at each update. say() is no printf, but
        # xgettext takes a text with a percent sign for a format.
        text = Path(template).read_text(encoding="utf-8").replace("=CHARSET", "=UTF-8")
        text = re.sub(r'^("POT-Creation-Date.*|#, javascript-format)\n', "", text, flags=re.M)
        Path(template).write_text(text, encoding="utf-8")

    names = re.compile(r"\b({})\(".format("|".join(keyword.split(":")[0] for keyword in KEYWORDS)))
    xgettext("C", KEYWORDS, *(p for p in sources(root) if names.search(repo.read(root, p))))

    with tempfile.TemporaryDirectory() as scripts:
        for path in page_files(root, ".html"):
            copy = Path(scripts, path)
            copy.parent.mkdir(parents=True, exist_ok=True)
            copy.write_text(Markup(repo.read(root, path)).script, encoding="utf-8")
        xgettext(
            "JavaScript",
            SCRIPT_KEYWORDS,
            "--join-existing",
            "--directory",
            scripts,
            "--directory",
            ".",
            *page_files(root, *catalog.PAGE_ENDINGS),
        )


def check_code(root):
    for path in sources(root) + page_files(root, ".js"):
        text = repo.read(root, path)
        found = JAPANESE.search(text)
        if found and path != PROTOCOL_WORDS:
            yield (
                path,
                text.count("\n", 0, found.start()) + 1,
                "Japanese in code; write English here, and translate it in " + PO,
            )


def check_entries(entries, marked):
    missing = {(entry.msgctxt, entry.msgid): entry for entry in marked}
    for entry in entries:
        source = missing.pop((entry.msgctxt, entry.msgid), None)
        if entry.is_obsolete or source is None:
            yield PO, entry.line, "obsolete: no code has this text; remove it"
        elif "fuzzy" in entry.flags:
            yield PO, entry.line, "fuzzy; correct it, and remove the flag"
        elif not entry.msgstr:
            yield PO, entry.line, "not translated; write its msgstr"
        elif entry.flags != source.flags:
            yield PO, entry.line, "its flags are out of date; " + UPDATE
        elif (entry.page_files, entry.is_in_c) != (source.page_files, source.is_in_c):
            # The build gives each page and the programs their texts by these lines.
            yield PO, entry.line, "its #: lines are out of date; " + UPDATE
    for _, text in missing:
        yield PO, 1, f'missing: "{text}"; {UPDATE}'


def check_pilot_headings(entries):
    """At a glance, a pilot reads only the beginning of a heading."""
    own = [entry for entry in entries if PILOT_HEADINGS in entry.page_files and entry.msgstr]
    cleared = tuple(entry.msgstr for entry in own if entry.msgid in CLEARED)
    for entry in own:
        if entry.msgid not in CLEARED and entry.msgstr.startswith(cleared):
            yield PO, entry.line, "it begins like the heading of a clearance; reword it"


def check(root):
    yield from check_code(root)

    compiled = subprocess.run(
        ["msgfmt", "--check", "--output", os.devnull, PO],
        cwd=root,
        capture_output=True,
        text=True,
        check=False,
    )
    if compiled.returncode:
        yield PO, 1, "msgfmt refuses it: " + compiled.stderr.strip()

    with tempfile.NamedTemporaryFile() as template:
        extract(root, template.name)
        marked = catalog.read(template.name)
    try:
        entries = catalog.read(Path(root, PO))
        yield from check_entries(entries, marked)
        yield from check_pilot_headings(entries)
        catalog.translated(entries)
    except catalog.Refused as refused:
        yield PO, *refused.args


def write(root):
    with tempfile.NamedTemporaryFile() as template:
        extract(root, template.name)
        subprocess.run(
            [
                *split("msgmerge --quiet --previous --no-wrap --add-location=file"),
                "--output",
                PO,
                PO,
                template.name,
            ],
            cwd=root,
            check=True,
        )


if __name__ == "__main__":
    if not IS_INSTALLED:
        print("skipped: install the package gettext")
        sys.exit(77)
    if sys.argv[1:] == ["--write"]:
        write(repo.ROOT)
    repo.main(check, "translations")
