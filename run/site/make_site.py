"""run/site/make_site.py -- builds the manual's site, and checks its links.

    make_site.py FOLDER

MkDocs replaces the content of FOLDER. run/site.sh installs the tools first.
"""

import html
import json
import logging
import os
import re
import sys
import tempfile
from pathlib import Path
from urllib.parse import unquote

import yaml
from mkdocs.commands.build import build
from mkdocs.config import load_config

import libraries
import sources
from page import ROOT, anchor, read

GUIDES = *sources.TABS["Guides"], *sources.TABS["Extras"]
PROJECT = "CHANGELOG.md", "CONTRIBUTING.md"  # they mention every topic, and explain none
GENERATED = "libperch.md", "python.md", "javascript.md", "messages.md"  # without the usual note
SECTION = re.compile(
    r'(?s)<h([1-6])[^>]*? id="([^"]*)"[^>]*>(.*?)</h\1>(.*?)(?=<h[1-6] |</article>)'
)


def add_libraries(work, source):
    reference = source / "reference"
    for name, text in (
        ("libperch", libraries.libperch(work, reference)),
        ("python", libraries.python()),
        ("javascript", libraries.javascript(work)),
    ):
        with open(reference / f"{name}.md", "a", encoding="utf-8") as page:
            page.write(f"\n{text}\n")


def run_mkdocs(source, site, navigation):
    settings = yaml.safe_load(read("run/site/mkdocs.yml"))
    settings["theme"]["custom_dir"] = str(ROOT / "run/site/theme")
    settings["markdown_extensions"]["toc"]["slugify"] = anchor  # the same as on GitHub
    settings["plugins"]["mkdocstrings"]["handlers"]["python"]["paths"] = [
        str(ROOT / "schemas/python")
    ]
    settings.update(docs_dir=str(source), site_dir=str(site), nav=navigation)

    config = load_config(str(ROOT / "run/site/mkdocs.yml"), **settings)
    config.plugins.run_event("startup", command="build", dirty=False)
    build(config)


def kind_of(page):
    """Return the key of a page's weight in theme/search.js."""
    if page.name in GENERATED or "<!-- Generated from " in page.read_text(encoding="utf-8"):
        return "generated"
    if page.name in PROJECT:
        return "project"
    folder = sources.place_of(page).partition("/")[0]
    if folder in sources.TABS["Get started"]:
        return "tutorial"
    return "guide" if folder in GUIDES and not page.stem.endswith("reference") else "background"


def plain(markup):
    text = re.sub(r"<[^>]*>|&para;|¶", "", markup)
    return " ".join(html.unescape(text).split())


def sections_of(site, page):
    """Yield a page's entries for the search. Those of MkDocs differ between its releases."""
    place = re.sub(r"README\.md$", "index.md", sources.place_of(page))[:-3] + ".html"
    sections = SECTION.findall((site / place).read_text(encoding="utf-8"))
    kind = kind_of(page)
    for number, (_, name, title, text) in enumerate(sections):
        location = f"{place}#{name}" if number > 0 else place
        yield {"location": location, "title": plain(title), "text": plain(text), "kind": kind}


def write_search_index(site, listed):
    """Index the pages of the navigation, and write the index as a script."""
    file = site / "search/search_index.json"
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] = [section for page in sorted(listed) for section in sections_of(site, page)]

    text = json.dumps(index)
    file.write_text(text)
    # The theme's release 8 reads __search, and release 9 reads __index.
    script = f"var __index = {text}, __search = {{index: Promise.resolve(__index)}};\n"
    file.with_suffix(".js").write_text(script)


def broken_links(site):
    """Yield a line for each link without a target, and for each file that a page
    would load from the network. Doxygen answers for the links of its own pages."""
    pages = {str(file): file.read_text(encoding="utf-8") for file in site.rglob("*.html")}
    anchors = {file: set(re.findall(r' id="([^"]*)"', text)) for file, text in pages.items()}

    for file, text in sorted(pages.items()):
        name = os.path.relpath(file, site)
        if name.startswith(("404.html", "reference/libperch/")):
            continue
        for tag, link in sorted(set(re.findall(r'<(\w+) [^>]*?\b(?:href|src)="([^"]*)"', text))):
            path, _, fragment = unquote(html.unescape(link)).partition("#")
            target = os.path.normpath(f"{file}/../{path}") if path else file
            if re.match(r"\w+:|//", link):
                if tag != "a":
                    yield f"{name}: loads {link}; the site must work offline"
            elif not os.path.exists(target) or fragment and fragment not in anchors.get(target, ()):
                yield f"{name}: the link {link} has no target"


def main(site):
    logging.basicConfig(level=logging.WARNING, format="%(message)s")
    navigation, listed = sources.navigation()
    with tempfile.TemporaryDirectory(prefix="perch-site-") as work:
        source = Path(work, "source")
        sources.collect(source)
        add_libraries(Path(work), source)
        run_mkdocs(source, site, navigation)
    write_search_index(site, listed)

    faults = list(broken_links(site))
    for page in sorted(set(sources.DOCS.rglob("*.md")) - listed):
        if page.parent.name != "pictures":
            faults.append(f"{page.relative_to(ROOT)}: list it in the README of its folder")
    return "\n".join(faults) or None


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).absolute()) if len(sys.argv) == 2 else __doc__)
