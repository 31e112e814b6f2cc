#!/usr/bin/env python3
"""tests/source/documents.py -- checks that the documents are in their place,
and that what they point to exists.

Relative links and their anchors resolve, paths in backticks exist, and so do the
pages that the code names. Prose is in run/docs, where each page can be reached
from the index. The README of each top folder names all its subfolders.
"""

# test: ci needs=extras

import fnmatch
import functools
import glob
import os
import re
from pathlib import Path

from common import repo

INDEX = "run/docs/README.md"
CHANGELOG = "run/CHANGELOG.md"  # it may name files of earlier releases
ELSEWHERE = {CHANGELOG, "schemas/protocol.md", "schemas/messages.md"}
TOP = "services", "shared", "schemas", "tests", "run"
ENDINGS = (".c", ".h", ".py", ".sh", ".js", ".mjs", ".cddl", ".def", ".cmake", ".md")
MENTIONS = (
    ".c",
    ".h",
    ".def",
    ".py",
    ".sh",
    ".mjs",
    ".cddl",
    ".conf",
    ".yml",
    ".yaml",
    ".json",
    ".service",
    ".po",
)
# The build makes these files, a library has them, or the reader writes them.
FOREIGN = {"records.h", "ops.h", "zmq.h", "shared/consensus/boss/engine.c"}


def line_of(text, match):
    return text.count("\n", 0, match.start()) + 1


def without(pattern, text):
    """Remove all matches, but keep the numbers of the lines."""
    return re.sub(pattern, lambda match: "\n" * match.group(0).count("\n"), text, flags=re.M | re.S)


@functools.lru_cache(None)
def prose(text):
    return without(r"^```.*?^```", text)


@functools.lru_cache(None)
def anchors(text):
    """Return the anchors that GitHub gives to the headings."""
    found = set()
    for heading in re.findall(r"^#+ (.*)", prose(text), re.M):
        anchor = name = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{name}-{repeats}"
        found.add(anchor)
    return found


@functools.lru_cache(None)
def links(path, text):
    """Return (line, path from the root, anchor) of each relative link."""
    text = without(r"`[^`\n]*`", prose(text))
    found = []
    for match in re.finditer(r"\]\(([^):#\s]*)(?:#([^)\s]*))?\)", text):
        target = match.group(1) or os.path.basename(path)
        found.append(
            (
                line_of(text, match),
                os.path.normpath(Path(os.path.dirname(path), target)),
                match.group(2),
            )
        )
    return found


def page_of(root, target):
    """A link to a folder shows its README."""
    is_folder = Path(root, target).is_dir()
    return os.path.normpath(target + "/README.md") if is_folder else target


def check_links(root, pages, path):
    for line, target, anchor in links(path, pages[path]):
        if not Path(root, target).exists():
            yield path, line, f"{target} is not there"
        elif anchor and anchor not in anchors(pages.get(page_of(root, target), "")):
            yield path, line, f"{target} has no heading #{anchor}"


def tails(files):
    """Return each file and folder, also without its leading folders."""
    found = set()
    for path in files:
        parts = path.split("/")
        found.update(
            "/".join(parts[first:end]) for end in range(1, len(parts) + 1) for first in range(end)
        )
    return found


def check_paths(known, path, text):
    """A path begins with a top folder, or ends like a source file. NAME stands
    for any name."""
    text = prose(text)
    for match in re.finditer(r"`([^`]+)`", text):
        word = "".join(match.group(1).split()[:1]).rstrip("/")
        is_path = word.endswith(ENDINGS) or ("/" in word and word.split("/")[0] in TOP)
        if not is_path or word[0] == "/" or word in {*FOREIGN, *ENDINGS}:
            continue
        pattern = re.sub(r"^(\.+/)+", "", word).replace("NAME", "*")
        if pattern not in known and not fnmatch.filter(known, pattern):
            yield path, line_of(text, match), f"there is no file {word}"


def check_mentions(pages, path, text):
    """Error messages, alerts and comments name pages by their whole path."""
    for match in re.finditer(r"((?:run/docs|schemas)/[\w/.]+\.md)(?:#([\w-]+))?", text):
        page, anchor = match.groups()
        if page not in pages or anchor and anchor not in anchors(pages[page]):
            yield path, line_of(text, match), f"{match.group(0)} is not there"


def check_places(root, pages):
    reached, todo = set(), [INDEX]
    while todo:
        path = todo.pop()
        if path.startswith("run/docs/") and path in pages.keys() - reached:
            reached.add(path)
            todo += [page_of(root, target) for _, target, _ in links(path, pages[path])]

    for path in pages:
        if path.startswith("run/docs/") and path not in reached:
            yield path, 1, f"no link leads here from {INDEX}; add one"
        elif not (
            path.startswith(("run/docs/", ".github/"))
            or path.endswith("README.md")
            or path in ELSEWHERE
        ):
            yield path, 1, "prose belongs in run/docs"


def check_folders(root, pages, files):
    folders = {tuple(path.split("/")[:2]) for path in files if path.count("/") > 1}
    for top, name in sorted(folders):
        readme = top + "/README.md"
        named = {target for _, target, _ in links(readme, pages.get(readme, ""))}
        if top + "/" + name not in named:
            yield readme, 1, f"does not name its folder {name}; link to it"


def check(root):
    files = list(repo.files(root))
    hidden = glob.glob(".github/*.md", root_dir=root)
    pages = {path: repo.read(root, path) for path in files + hidden if path.endswith(".md")}
    known = tails(files + hidden)

    for path, text in pages.items():
        yield from check_links(root, pages, path)
        if path != CHANGELOG:
            yield from check_paths(known, path, text)
    for path in files:
        if path.endswith(MENTIONS) and not path.startswith("tests/source/"):
            yield from check_mentions(pages, path, repo.read(root, path))
    yield from check_places(root, pages)
    yield from check_folders(root, pages, files)


if __name__ == "__main__":
    repo.main(check, "documents")
