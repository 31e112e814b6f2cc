"""tests/system/test_site.py -- builds the manual's site, and uses it from files,
without a server.
"""

# test: all needs=extras busy guards=run/site,run/site.sh,run/docs

import importlib.util
import os
import shutil
import subprocess
import sys

import pytest

from browser import Page, browser
from cluster import ROOT, skip, until

TOOLS = ROOT / "run/site"


@pytest.fixture(scope="module", autouse=True)
def tools():
    has_typedoc = (ROOT / "build/lint/node_modules/typedoc").exists()
    if not (has_typedoc and shutil.which("doxygen") and importlib.util.find_spec("mkdocstrings")):
        assert os.environ.get("PERCH_LINT") != "required", "CI must check the site"
        skip("the site's tools are missing; run/setup.sh site installs them")


def search(page, words):
    """Return the addresses of the first pages and sections that the search finds."""
    field = page.driver.find_element("name", "query")
    field.click()
    until(lambda: "Initializing" not in page.read(".md-search-result__meta")[0], 120, "the index")
    page.driver.execute_script(
        "arguments[0].value = arguments[1]; arguments[0].dispatchEvent(new KeyboardEvent('keyup'))",
        field,
        words,
    )
    return page.driver.execute_script(
        "return [...document.querySelectorAll('.md-search-result__link')]"
        ".map((link) => link.pathname + link.hash)"
    )


def test_the_search_finds_each_kind_of_reference(tmp_path):
    subprocess.run([sys.executable, "-B", TOOLS / "make_site.py", tmp_path], check=True)

    with browser() as driver:
        page = Page(driver, (tmp_path / "tutorials/start.html").as_uri())
        for words, address in (
            ("waitlist_full", "refusals.html#waitlist_full"),
            ("perch_voters_needed", "metrics.html#perch_voters_needed"),
            ("perch_wake_on", "libperch.html#perchclienth"),
            ("AsyncStream", "python.html"),
            ("noticeMs", "javascript.html"),
        ):
            until(lambda: f"{tmp_path}/reference/{address}" in search(page, words), 60, words)

        answer = f"{tmp_path}/flying/trouble.html"
        until(lambda: answer in search(page, "it landed in a field")[:8], 60, "a high rank")
        guide = f"{tmp_path}/extras/web/book.html"
        until(lambda: guide in search(page, "キャンセル")[:5], 60, "an English guide")

        for words, address in (
            ("list of error codes", "reference/errors.html"),
            ("divert", "extras/web/board.html"),
            ("予約", "tutorials/dispatcher.ja.html"),
            ("slot_taken", "reference/refusals.html"),
            ("着陸の許可", "tutorials/dispatcher.ja.html"),
            ("declared emergency", "extras/web/pilot.html"),
        ):
            until(lambda: search(page, words)[:1] == [f"{tmp_path}/{address}"], 60, words)
        assert [line for line in driver.get_log("browser") if line["level"] == "SEVERE"] == []


def test_a_broken_link_is_found(tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(TOOLS)
    from make_site import broken_links

    (tmp_path / "b.html").write_text('<h2 id="there">')
    links = "b.html#there", "b.html#gone", "c.html", "https://example.org"
    text = "".join(f'<a href="{link}">' for link in links) + '<img src="//example.org/a.png">'
    (tmp_path / "a.html").write_text(text)
    assert list(broken_links(tmp_path)) == [
        "a.html: the link b.html#gone has no target",
        "a.html: the link c.html has no target",
        "a.html: loads //example.org/a.png; the site must work offline",
    ]
