"""run/site/sources.py -- collects the manual's files for MkDocs.

The pages are written for the repository, and link to files outside run/docs.
The site gets a copy of each such file below `repository`, so that it is
complete without a checkout.
"""

import os
import re
import shutil
from pathlib import Path

from page import ROOT

DOCS = ROOT / "run/docs"
LINK = re.compile(r"(?ms)^```.*?^```|`[^`\n]*`|\]\(([^):#\s]+)(#[^)\s]*)?\)")
SHOWN_BY_BROWSERS = ".md", ".png", ".svg", ".txt"
# The tabs of the site. A folder's README lists the pages of its section.
TABS = {
    "Get started": ["tutorials"],
    "Concepts": ["explanation"],
    "Guides": ["operating", "ports", "flying", "integrating"],
    "Reference": ["reference"],
    "Extras": ["extras"],
    "Internals": ["internals"],
}


def target_of(page, link):
    """Return the file to which a link leads. A folder shows its README."""
    target = Path(os.path.normpath(page.parent / link))
    return target / "README.md" if (target / "README.md").exists() else target


def place_of(file):
    """Return a file's path in the site's source. MkDocs skips hidden files."""
    if file.is_relative_to(DOCS):
        place = str(file.relative_to(DOCS))
    else:
        place = f"repository/{file.relative_to(ROOT)}".replace("/.", "/")
    return place if file.suffix in SHOWN_BY_BROWSERS else place + ".txt"


def targets(page):
    links = LINK.findall(page.read_text(encoding="utf-8"))
    return [target_of(page, link) for link, _ in links if link]


def with_site_links(page):
    def moved(match):
        if not match[1]:
            return match[0]
        place = place_of(target_of(page, match[1]))
        return f"]({os.path.relpath(place, Path(place_of(page)).parent)}{match[2] or ''})"

    return LINK.sub(moved, page.read_text(encoding="utf-8"))


def reachable(files: list[Path]) -> list[Path]:
    """Return these files, and all files and folders that links lead to from them."""
    found, todo = set(), list(files)
    while todo:
        file = todo.pop()
        if file not in found and file.exists():  # MkDocs reports a missing one
            found.add(file)
            todo += targets(file) if file.suffix == ".md" else []
    return sorted(found)


def listing(folder: Path) -> str:
    """Return the text that stands for a folder without a README."""
    return "\n".join([f"{folder.relative_to(ROOT)}:", *sorted(os.listdir(folder)), ""])


def collect(folder):
    """Copy every file that links lead to from the first page."""
    for file in reachable([DOCS / "README.md"]):
        copy = folder / place_of(file)
        copy.parent.mkdir(parents=True, exist_ok=True)
        if file.is_dir():
            copy.write_text(listing(file))
        elif file.suffix == ".md":
            copy.write_text(with_site_links(file), encoding="utf-8")
        else:
            shutil.copyfile(file, copy)


def title_of(page):
    return re.search(r"(?m)^# ([^:\n]*)", page.read_text(encoding="utf-8"))[1].replace("`", "")


def section(index, listed):
    """Return the navigation of a README: its links to pages of its own folder,
    and to pages outside the manual. Add them to the set `listed`."""
    items = [place_of(index)]
    listed.add(index)
    for page in targets(index):
        is_own = page.is_relative_to(index.parent)
        if page in listed or page.suffix != ".md" or not page.exists():
            continue
        if page.name == "README.md":
            if is_own:
                items.append({title_of(page): section(page, listed)})
        elif is_own or not page.is_relative_to(DOCS):
            items.append({title_of(page): place_of(page)})
            listed.add(page)
    return items


def navigation():
    """Return the navigation for MkDocs, and the set of its pages."""
    listed = {DOCS / "README.md", DOCS / "README.ja.md"}
    tabs = dict.fromkeys(TABS)
    # The reference comes first, so that it gets the pages of schemas/.
    for tab in sorted(TABS, key=lambda tab: tab != "Reference"):
        indexes = [DOCS / folder / "README.md" for folder in TABS[tab]]
        if len(indexes) == 1:
            tabs[tab] = section(indexes[0], listed)
        else:
            tabs[tab] = [{title_of(index): section(index, listed)} for index in indexes]

    tabs = {"Home": "README.md", **tabs, "日本語": "README.ja.md"}
    return [{tab: items} for tab, items in tabs.items()], listed
