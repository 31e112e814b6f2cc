"""tests/system/extras/web/test_page.py -- the web page in a browser: a fork that heals, a
refusal, the past, a server that stops and comes back, and the accessibility rules
of axe-core.
"""

# test: ci seconds=150 needs=web

import pytest

from browser import Page, address, axe, browser
from cluster import Cluster, until

# The picture has room for some seconds of blocks, so the page itself must look.
WATCH_LOST = """
const picture = document.querySelector("#chain-picture");
new MutationObserver(() => {
    window.hasShownLost ||= picture.querySelector(".lost") !== null;
}).observe(picture, {subtree: true, childList: true, attributes: true});
"""


def fork_heals(page):
    """Cut one of three miners off with a click, and heal the network."""
    page.sees("#state", "All 3 nodes have the same chain")
    page.click("#scores li:first-child .isolate")
    page.sees("#state", "Fork: the nodes build 2 different chains", 60)
    until(lambda: len(page.read("#links .cut")) == 2, 10, "two links are cut")
    page.driver.execute_script(WATCH_LOST)
    page.click("#heal")
    page.sees("#state", "All 3 nodes have the same chain", 60)
    page.sees("#news", "healed")
    until(
        lambda: page.driver.execute_script("return window.hasShownLost"),
        20,
        "the lost blocks stay visible",
    )


LATE_NODE = """
const [heights, done] = arguments;
import("/common/model.js").then(({emptyState, branches}) => {
    const state = emptyState();
    for (const [node, low, high] of heights) {
        for (let height = low; height <= high; height++)
            state.blocks.set(node + height, {hash: node + height, height,
                parent: height > low ? node + (height - 1) : "older"});
        state.nodes.set(node, {node, up: true, tip: node + high,
            height: high, links: []});
    }
    done(branches(state).map((branch) => branch.nodes.length));
});
"""


def late_node_is_no_fork(page):
    """The page cannot compare blocks that are older than all that it has of the
    other nodes. Two blocks of one height are a fork."""

    def branches(*heights):
        return page.driver.execute_async_script(LATE_NODE, heights)

    assert branches(["a", 61, 100], ["b", 1, 5]) == [2], "b is only late"
    assert branches(["a", 61, 100], ["b", 60, 70]) == [1, 1], "a fork"
    assert branches(["a", 61, 100], ["b", 1, 5], ["c", 3, 6]) == [2, 1], (
        "b and c are late, and differ"
    )


NEW_ENGINE = """
const done = arguments[0];
Promise.all(["common/model", "monitor/summary", "monitor/log"].map((name) => import(`/${name}.js`)))
    .then(([{apply, emptyState}, {summary}, {newsText}]) => {
        const state = emptyState();
        state.verified = 5;
        state.network = {engine: "raft", final: {signatures_needed: 1}};
        state.nodes.set("a", {node: "a", up: true, role: "voter", links: [],
            numbers: {}});
        const before = summary(state).text;
        apply(state, {type: "engine", at: 0, data: {engine: "bft", from: 6}});
        const after = summary(state).text;
        state.nodes.get("a").numbers.lost_packets = 1280;
        done([before, after, newsText(state.news[0]),
              summary(state).text]);
    });
"""


def voters_need_no_leader(page):
    """After a change from `raft` to `bft`, no node leads, and all is
    well, until large packets vanish."""
    assert page.driver.execute_async_script(NEW_ENGINE) == [
        "No leader: an election is in progress",
        "The only node works",
        "bft makes the blocks from 6 on",
        "Packets of 1,280 bytes are lost on the way from a to another node: "
        "run perch-node doctor on the sending node",
    ], "the summary follows the engine"


def refusal_is_explained(cluster, page):
    """Two wallets want the same slot. A click on the refusal names the
    winner."""
    slot = ["--port", "haneda", "--pad", "A", "--from", "+30m", "--for", "5m"]
    cluster.wallet("alice", "reserve", *slot)
    cluster.wallet("bob", "reserve", *slot, code=1)
    page.sees("#traffic .refused", "bob")
    page.click("#traffic .refused button")
    page.sees("#sheet", "alice: A")
    page.sees("#sheet h3", "Free instead")
    page.driver.find_element("css selector", "#sheet form button").click()
    assert not page.read("#sheet[open]"), "a real click closes the sheet"


def transactions_continue(cluster, page):
    """The closed sheet has returned the focus to a row of the list."""
    page.driver.execute_script("document.querySelector('#traffic button').focus()")
    cluster.wallet("alice", "reserve --port naha --from +1h")
    page.sees("#traffic", "naha")


def skip_link_keeps_the_token(page):
    before = page.driver.current_url
    page.driver.execute_script("document.querySelector('.skip').click()")
    assert page.driver.current_url == before
    assert page.read("#chain:focus")


def past_is_drawn(page):
    """A click on the fork in the log shows the moment when it began."""
    page.click("#news .fork button")
    page.sees("#state", "You see the past")
    page.click("#live")
    page.sees("#state", "All 3 nodes")


def earlier_news_have_no_moment(page):
    """A page that was just opened cannot show the moment of the first fork."""
    page.sees("#news .fork", "Fork")
    assert not page.read("#news .fork:last-of-type button")


FOLLOW = """
const [count, isShared] = arguments;
if (!isShared)
    delete window.SharedWorker;
window.heights = Array(count).fill(0);
import("/common/stream.js").then(({follow}) => window.heights.forEach((_, i) =>
    follow((type, data) => {
        if (type === "block")
            window.heights[i] = data.height;
    }, () => {})));
"""


def tabs_share_a_stream(page):
    """A browser has six connections to a server. More tabs than that receive
    the same blocks at the same time, also without SharedWorker."""

    def agree():
        heights = page.driver.execute_script("return window.heights")
        return 0 < min(heights) > max(heights) - 3

    for shared in True, False:
        page.driver.execute_script(FOLLOW, 12, shared)
        until(agree, 20, "all tabs receive blocks")
    page.driver.refresh()


WITHOUT_WORKER = """
const {SharedWorker} = window;
window.SharedWorker = function (url, options) {
    // The running worker of this name has another type, so this one fails.
    return new SharedWorker(url, {...options, type: "classic"});
};
import("/common/stream.js").then(({follow}) => follow(() => {}, (text) => {
    window.links.push(text);
    window.SharedWorker = SharedWorker;
}));
"""


def worker_does_not_load(page):
    """The server stops just when the page starts its worker. The page says that
    the server does not answer, and tries again."""

    def links():
        return page.driver.execute_script("return window.links")

    page.driver.execute_script("window.links = []")
    page.driver.execute_script(WITHOUT_WORKER)
    until(lambda: links()[:1] == [""], 10, "a worker that does not load")
    until(lambda: links()[-1] is None, 10, "another worker")
    page.driver.refresh()


WARNING_IS_IN_VIEW = """
scrollTo(0, 1000);
const warning = document.querySelector("#stale");
const {x, y, width, height} = warning.getBoundingClientRect();
return scrollY > 0 && document.elementFromPoint(x + width / 2, y + height / 2) === warning;
"""
TIMES = """
return [Number(document.querySelector("#moment").max),
    document.querySelector("#pads").innerHTML + document.querySelector("#clock").textContent];
"""


def panels_are_stale(page):
    """Each panel and the footer have a warning, and no picture follows the clock."""
    page.sees("#state", "The server does not answer")
    until(lambda: page.read("#live") != ["Live"], 10, "the footer does not say Live")
    assert not page.read("main > section:not([data-stale^='Stale: last data at'])")

    began, before = page.driver.execute_script(TIMES)
    until(lambda: page.driver.execute_script(TIMES)[0] > began + 2000, 20, "later drawings")
    assert page.driver.execute_script(TIMES)[1] == before

    phone = {"width": 390, "height": 664, "deviceScaleFactor": 1, "mobile": True}
    page.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", phone)
    page.sees("#stale", "last data at " + page.read("#clock")[0])
    assert page.driver.execute_script(WARNING_IS_IN_VIEW)
    page.driver.execute_cdp_cmd("Emulation.clearDeviceMetricsOverride", {})


def server_returns(cluster, page):
    """The page keeps its last data while the server is gone, and while the next
    server has no state. Then the page continues."""
    page.sees("#pads .slot", "alice")
    cluster.script("stop", "all")
    panels_are_stale(page)
    page.click("#split")
    page.sees("#notice.bad", "The server does not answer")

    cluster.script("restart", "web")
    page.sees("#state", "Status unknown. The server has not caught up")
    page.sees("#pads .slot", "alice")

    cluster.script("restart", "all")
    page.sees("#state", "All 3 nodes", 60)
    assert page.read("#live") == ["Live"] and not page.read("[data-stale]")


# After an invalid block, the server has an alarm, and refuses to serve its state.
INVALID_BLOCK = """{
const load = fetch;
window.fetch = async (url, options) =>
    url.pathname?.endsWith("/status")
        ? Response.json({...await (await load(url, options)).json(), alarms: 1, alarm: "invalid"})
        : Response.json({error: "behind", text: "catching up"}, {status: 503});
}"""


def alarm_needs_no_state(page):
    script = page.driver.execute_cdp_cmd(
        "Page.addScriptToEvaluateOnNewDocument", {"source": INVALID_BLOCK}
    )
    page.driver.refresh()
    page.sees("#alarm", "Alarm: invalid")
    page.sees("#state", "Status unknown")
    page.driver.execute_cdp_cmd("Page.removeScriptToEvaluateOnNewDocument", script)
    page.driver.refresh()
    page.sees("#state", "All 3 nodes")


def the_header_has_two_rows(page):
    """The description must not squeeze the status, whatever the window's width."""
    for width in 1280, 1920:
        size = {"width": width, "height": 800, "deviceScaleFactor": 1, "mobile": False}
        page.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", size)
        state, about = (page.driver.find_element("id", name).rect for name in ("state", "about"))
        assert state["y"] + state["height"] <= about["y"], width
    page.driver.execute_cdp_cmd("Emulation.clearDeviceMetricsOverride", {})


def reason_is_translated(page):
    page.click("#scores li:last-child .life")
    page.click("#language")
    page.sees("#scores .reason", "ください")
    page.sees("#news .node.bad", "ください")


def miners():
    return Cluster(nodes=3, engine="pow", interval="500ms", bits="1f010000", chaos=True, web=True)


def test_page():
    with miners() as cluster, browser() as driver:
        view = Page(driver, address(cluster))
        late_node_is_no_fork(view)
        voters_need_no_leader(view)
        view.sees("#engine", "pow")
        fork_heals(view)
        refusal_is_explained(cluster, view)
        transactions_continue(cluster, view)
        skip_link_keeps_the_token(view)
        past_is_drawn(view)
        tabs_share_a_stream(view)
        worker_does_not_load(view)
        earlier_news_have_no_moment(view)
        server_returns(cluster, view)
        alarm_needs_no_state(view)
        the_header_has_two_rows(view)
        reason_is_translated(view)
        errors = [
            row
            for row in driver.get_log("browser")
            if row["level"] == "SEVERE" and row["source"] not in ("network", "worker")
        ]
        assert errors == []


TWO_FORKS = """
const done = arguments[0];
Promise.all(["common/model", "monitor/log"].map((name) => import(`/${name}.js`)))
    .then(([{apply, emptyState}, {newsText}]) => {
        const state = emptyState();
        state.network = {chain: "main", chains: [{chain: "main"}, {chain: "side"}]};
        for (const [time, chain] of ["main", "side"].entries())
            apply(state, {type: "fork", at: 0, data: {chain, height: 7, time}});
        done(state.news.map(newsText));
    });
"""


@pytest.mark.separate("ci")
def test_two_chains():
    """Each chain has its name, its blocks and its figures. The leader has a star."""
    options = {"engine": "compare", "interval": "300ms", "bits": "1f100000", "web": True}
    with Cluster(nodes=3, **options) as cluster, browser() as driver:
        page = Page(driver, address(cluster))
        cluster.wallet("alice", "reserve --port naha --from +1h")
        page.sees("#chain-totals h3", "main raft: the leader")
        page.sees("#other-totals h3", "side pow: miners")
        page.sees("#meaning", "s on side, where miners", 120)
        until(lambda: page.read("#other-picture .final"), 30, "a final mined block")
        assert page.read("#chain-totals .work dd") == ["0"] != page.read("#other-totals .work dd")

        page.sees("#topology", "Star")
        until(lambda: len(page.read("#links .spare")) == 1, 30, "two of three links form the star")
        assert driver.execute_async_script(TWO_FORKS) == [
            "side: Fork at block 7",
            "main: Fork at block 7",
        ]


@pytest.mark.separate("all guards=services/extras/web/page/monitor,services/extras/web/page/common")
def test_accessibility():
    with axe() as is_accessible, miners() as cluster, browser() as driver:
        view = Page(driver, address(cluster))
        fork_heals(view)
        refusal_is_explained(cluster, view)
        is_accessible(view)
        cluster.script("stop", "web")
        view.sees("#stale", "Stale")
        is_accessible(view)
