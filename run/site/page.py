"""run/site/page.py -- Markdown for the generated pages."""

import os
import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BUILD = ROOT / os.environ.get("PERCH_BUILD", "build/release")
REFERENCE = "run/docs/reference"


class Unavailable(Exception):
    """A generator lacks its input. The text says how to get it."""


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")


def anchor(heading, separator="-"):
    """Return the anchor that GitHub gives to a heading."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", separator)


def outside_code(text, change):
    """Apply a function to the parts of a text that are not in backticks."""
    parts = re.split(r"(`[^`]*`)", text)
    parts[::2] = map(change, parts[::2])
    return "".join(parts)


def escape(text):
    """Return plain text as Markdown. Backticks keep their meaning."""
    return outside_code(text, lambda t: re.sub(r"([*\\])", r"\\\1", t).replace("<", "&lt;"))


def link_pages(text, folder):
    """Turn each path of a document into a link, for a page in this folder."""

    def link(match):
        return f"[{Path(match[1]).name}]({os.path.relpath(match[1], folder)}{match[2] or ''})"

    pattern = r"\b((?:run/docs|schemas)/[\w/-]+\.md)(#[\w-]+)?"
    return outside_code(text, lambda part: re.sub(pattern, link, part))


def table(head, rows):
    """Return a table, or an empty text if it has no rows."""

    def line(cells):
        return "| " + " | ".join(" ".join(c.split()).replace("|", r"\|") for c in cells) + " |"

    lines = [line(row) for row in rows]
    return "\n".join([line(head), "|---" * len(head) + "|", *lines]) if lines else ""


def fenced(text, language="text"):
    return f"```{language}\n{text.rstrip()}\n```"


def document(title, source, blocks):
    """Return a page. `source` tells contributors where its text comes from."""
    note = f"<!-- Generated from {source}. Edit that, and see run/site/README.md. -->"
    return "\n\n".join(block.rstrip() for block in [f"# {title}", note, *blocks] if block) + "\n"
