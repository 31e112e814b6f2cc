"""tests/system/extras/lab/test_lab_traces.py -- the laboratory's WebAssembly in Chromium gives
the same trace hashes and views as perch-sim, for many seeds of each engine with
random clicks. Skipped without Selenium, or before run/lab.sh.
"""

# test: ci busy guards=services/extras/lab,tests/sim

import base64

import pytest

from browser import browser
from cluster import ALL, BUILD
from lab_link import ENGINES, link, random_run, view_of

SEEDS = 50 if ALL else 10
WASM = BUILD / "lab/lab.wasm"

OPEN = """
const [text, done] = arguments;
const bytes = Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
const wasi_snapshot_preview1 = new Proxy({}, {get: () => () => 8});
WebAssembly.instantiate(bytes, {wasi_snapshot_preview1}).then(({instance}) => {
    const lab = instance.exports;
    lab._initialize();
    const call = (name, link) => {
        new Uint8Array(lab.memory.buffer).set(
            new TextEncoder().encode(link + "\\0"), lab.lab_link());
        return lab[name]();
    };
    window.next = (link) => call("lab_next", link);
    window.view = (link) => {
        const at = call("lab_view", link);
        const all = new Uint8Array(lab.memory.buffer);
        return JSON.parse(new TextDecoder().decode(
            all.subarray(at, all.indexOf(0, at))));
    };
    done();
});
"""


@pytest.fixture(scope="module")
def driver():
    if not WASM.exists():
        pytest.skip("the laboratory is not built; run/lab.sh builds it")
    with browser() as chromium:
        chromium.execute_async_script(OPEN, base64.b64encode(WASM.read_bytes()).decode())
        yield chromium


def as_a_viewer(engine, clicks, settings):
    """Return the links that a page asks for, the last one at 30 s. The viewer
    clicks one after the other, and once goes back and takes a click back."""
    links = [link(engine, time, *clicks[: i + 1], **settings) for i, (time, _) in enumerate(clicks)]
    time = clicks[0][0]
    links.insert(1, link(engine, time + 2, clicks[0], (time + 1, "kill.A"), **settings))
    return links + [link(engine, 30, *clicks, **settings)]


def test_the_browser_runs_the_native_trace(driver):
    hashes = set()
    for seed in range(SEEDS):
        clicks, settings = random_run(seed, tolerated=False)
        for engine in ENGINES:
            links = as_a_viewer(engine, clicks, settings)
            seen = driver.execute_script("return arguments[0].map(view).pop()", links)
            native = view_of(links[-1])
            assert seen == native, (
                f"{[name for name in native if seen[name] != native[name]]} differ for {links[-1]}"
            )
            hashes.add(seen["hash"])
    assert len(hashes) == SEEDS * len(ENGINES), "each run has its own hash"


STEPS = """
const [run, from] = arguments, at = (time) => `at=${time}&${run}`;
const forth = [view(at(next(at(from))))];
while (forth.length < 12)
    forth.push(view(at(next(at(forth.at(-1).at)))));
const back = [forth.at(-1)];
while (back.length < 12)
    back.unshift(view(at(back[0].before)));
return [forth, back];
"""


def test_a_step_back_undoes_a_step_on(driver):
    for engine in ENGINES:
        forth, back = driver.execute_script(STEPS, link(engine, 0, (5.01, "kill.A")), 5000000)
        assert forth == back, engine
        assert len({seen["at"] for seen in forth}) == 12, "each step moves"
