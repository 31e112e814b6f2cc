#!/usr/bin/env python3
"""tests/source/translated_pages.py -- checks that a Japanese tutorial is in step
with the English one, and quotes the labels that the desk really has.

Each heading, paragraph and list item of NAME.md has one in NAME.ja.md, with its
links, code and numbers. A label is written 「**so**」, and must be what ja.po
makes of a bold text of the original. A change of wording alone is not noticed.
"""

# test: ci

import re
import sys

from common import repo

sys.path.insert(0, str(repo.ROOT / "shared/po"))
sys.dont_write_bytecode = True
import catalog  # noqa: E402

BLOCK = re.compile(r"(?ms)^```.*?^```|^\S.*?(?=\n\n|\n- |\n\d+\. |\Z)")
FACT = re.compile(r"\]\([^)]*\)|`[^`]+`|\d+")
BOLD = re.compile(r"\*\*(.+?)\*\*")
LABEL = re.compile(r"「\*\*(.+?)\*\*」")


def translations_of(label, entries):
    """Yield the Japanese of a label. It may fill in a {0}, or end before a colon."""
    for entry in entries:
        english, japanese = (text.split(": ")[0] for text in (entry.msgid, entry.msgstr))
        before, placeholder, after = english.partition("{0}")
        if english == label:
            yield japanese
        elif placeholder and (before or after):
            if label.startswith(before) and label.endswith(after):
                yield japanese.replace("{0}", label.removeprefix(before).removesuffix(after))


def differences(english, japanese, entries):
    has = set(FACT.findall(japanese.replace(".ja.", ".")))
    for fact in sorted(set(FACT.findall(english.replace(".ja.", "."))) - has):
        yield f"the English page has {fact} here; translate its change"

    bold = BOLD.findall(english)
    if len(bold) != len(BOLD.findall(japanese)):
        yield f"the English page has {len(bold)} bold texts here; translate its change"

    labels = {text for each in bold for text in translations_of(each, entries)}
    for label in sorted(set(LABEL.findall(japanese)) - labels):
        yield f"the desk has no label {label} for {bold}; quote that of ja.po"


def check(root):
    entries = [entry for entry in catalog.read(f"{root}/shared/po/ja.po") if entry.page_files]
    for path in repo.files(root, ".ja.md", under="run/docs/tutorials"):
        text = repo.read(root, path)
        originals = BLOCK.findall(repo.read(root, path.replace(".ja.", ".")))
        blocks = list(BLOCK.finditer(text))
        if len(blocks) != len(originals):
            yield path, 1, "the English page has other paragraphs or steps; translate its change"
            continue

        for original, block in zip(originals, blocks):
            for difference in differences(original, block[0], entries):
                yield path, text.count("\n", 0, block.start()) + 1, difference


if __name__ == "__main__":
    repo.main(check, "translated_pages")
