"""tests/system/extras/web/test_desk_disruption.py -- a port's bad day at the desk: a controller
that does not answer, wind on all pads, and the statement afterwards.
"""

# test: ci busy seconds=40 needs=web
# test: guards=services/extras/web/page/desk,services/extras/web/page/common

import time

import pytest

from browser import axe, browser
from cluster import BIN, Cluster, run, until
from desk import Desk
from pyclient import now_ms
from signer import Signer
from web_client import PageServer, get, submit

MINUTE, HOUR = 60000, 3600000
PADS = "ABCDEFGHIJKLMNOP"  # as many as a port can have
# Count the user's clicks and fields, and the different transactions.
COUNT = """window.actions = 0;
window.sent = new Set();
for (const type of ["click", "change"]) addEventListener(type, () => actions++, true);
const load = fetch;
window.fetch = (url, options) => {
  if (url.pathname.endsWith("/transactions")) sent.add(String(options.body));
  return load(url, options);
}"""
# A disputed line of a port west of Greenwich comes after 20,000 others.
LONG_MONTH = """const load = fetch;
window.fetch = async (url, options) => {
  const answer = await load(url, options);
  if (!url.pathname.endsWith("statement.csv") || !answer.ok) return answer;
  const [header] = (await answer.text()).split("\\r\\n");
  const at = (time) => `2027-01-05T${time}:00-03:30`;
  const line = (aircraft, payment, reason, evidence = "") =>
    `${at("09:30")},${at("09:35")},haneda,A,alice,${aircraft},,${payment},10,JPY,` +
    `${aircraft},,,1,booked,${reason},300,10,${evidence},,,`;
  return new Response([header,
    ...Array.from({length: 20000}, (_, i) => line("JA" + i, "due", "used")),
    line("JB1", "disputed", "unanswered", `unanswered ${at("09:31")}/${at("09:35")}`),
  ].join("\\r\\n"));
}"""


@pytest.fixture(scope="module")
def is_accessible():
    with axe() as check:
        yield check


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1, web=True) as running:
        running.wallet("authority", "set-port --name kansai --pads", ",".join(PADS))
        # It is near noon at haneda, so its day does not end during the test.
        owner, offset = Signer(running, "haneda"), 1440 - 60 * time.gmtime().tm_hour
        assert (
            owner.do("op_set_local_time", port="haneda", offset=offset, changes=[])[0] == "granted"
        )
        owner.close()
        running.wallet("naha", "set-price --port naha --name base --price 500 --currency JPY")
        yield running


@pytest.fixture(scope="module")
def web(cluster):
    return PageServer(cluster)


@pytest.fixture(scope="module")
def desk(cluster):
    with browser() as driver:
        tab = Desk(driver, cluster)
        yield tab
        tab.check_console()


def book_soon(cluster, words):
    """Return the receipts. A busy machine needs a later start."""
    for seconds in 2, 10, 30:
        code, row = cluster.try_json("alice", words, "--from", f"+{seconds}s")
        if code == 0:
            return row["receipts"]
    raise AssertionError(row)


def fill(cluster, counts):
    """Give each pad of kansai so many reservations, in the next 3 hours."""
    alice, first = Signer(cluster, "alice"), now_ms() + HOUR
    ops = [
        ("op_reserve", dict(port="kansai", pad=pad, start=start, end=start + 10000))
        for pad, count in zip(PADS, counts)
        for start in range(first, first + count * 10000, 10000)
    ]
    for at in range(0, len(ops), 64):
        submit(alice, ops[at : at + 64])
    alice.close()


def wait_closed(web, names):
    def closed():
        pads = get(web, "ports?prefix=kansai")["ports"][0]["pads"]
        return "".join(pad["name"] for pad in pads if pad["closures"])

    until(lambda: closed() == names, 20, f"the closed pads are '{names}'")


def close_port(desk, concerned):
    desk.press("[data-task=close-all]")
    desk.enter("[name=reason]", "wind")
    desk.sees(".affected", f"This affects {concerned} reservations.")
    desk.sees(".sentences", "Close all pads of kansai from now until")


def withdraw_clearance(cluster):
    """Return a landing. It counts as airborne, and so is no no-show."""
    alice, port = Signer(cluster, "alice"), Signer(cluster, "kansai")
    landing = alice.reserve("kansai", "C", 1, 600, "JW1", 2)
    assert alice.request(landing) == "granted"

    def clear():
        times = {"measured": now_ms(), "until": now_ms() + 240_000}
        return port.do("op_clear", reservation=landing, nonce=1, movement=2, pad_state=1, **times)

    until(lambda: clear()[0] == "granted", 30, "the slot begins")
    assert port.do("op_revoke", reservation=landing)[0] == "granted"
    alice.close()
    port.close()
    return landing.hex()


def test_a_dead_controller_is_not_the_operators_fault(cluster, desk):
    route = "pair --port haneda --to-port kansai --for 10m --arrive +20m"
    asked, missed = (
        book_soon(cluster, f"{route} --pad {pad} --to-pad {pad} --aircraft J{pad}1")[0][
            "reservation"
        ]
        for pad in "AB"
    )
    alice = Signer(cluster, "alice")
    assert alice.request(bytes.fromhex(asked)) == "granted"
    alice.close()
    withdrawn = withdraw_clearance(cluster)
    for port in "haneda", "kansai":
        cluster.wallet("authority", "set-port --no-show 1s --name", port)

    desk.become("alice")
    desk.choose(missed)
    desk.has(".flight[data-state=no_show]", 60)
    desk.sees(".flight", "not used in time")
    desk.choose(withdrawn)
    desk.sees(".flight", "The clearance at kansai is revoked")
    desk.has(".flight [name=divert]")
    cluster.wallet("alice", "end-flight", withdrawn)
    desk.choose(asked)
    desk.has(".flight[data-state=unanswered]", 60)
    desk.sees(".flight", "did not answer the request")
    assert "not used" not in desk.read(".flight")[0]
    history = BIN / "perch-wallet", "history", asked, "--config", cluster.wallet_conf("alice")
    until(lambda: "without an answer" in run(*history)[1], 20, "the wallet names the cause")

    desk.become("haneda")
    desk.has("#port-board [title*='JA1'][title*='got no clearance']")


def test_a_setback_stays_with_its_port(cluster, desk):
    words = "reserve --port haneda --pad A --from +50h --for 5m --alternate kansai/A"
    made = cluster.wallet("alice", words)["receipts"][0]["reservation"]
    cluster.wallet("haneda", "close-pad --port haneda --pad A --reason gale")
    desk.become("alice")
    desk.choose(made)
    desk.sees(".flight", "Moved to kansai")
    desk.sees(".flight", "closure at haneda")

    cluster.wallet("alice", "amend", made, "--pad", "B")
    desk.sees(".flight .legs", "pad B")
    assert "Moved to" not in desk.read(".flight")[0], "the operator has chosen this pad"


def test_both_sides_read_the_evidence(cluster, web, desk, is_accessible):
    (made,) = book_soon(
        cluster, "reserve --port naha --pad A --for 10m --aircraft JC1 --max-price 500"
    )
    until(lambda: now_ms() > made["start"], 40, "cancelling has a fee")
    cluster.wallet("naha", "report-unusable --port naha --pad A --reason shower")
    get(web, "status", after=cluster.wallet("alice", "cancel", made["reservation"]))

    for party in "naha", "alice":
        desk.become(party)
        desk.go("statement")
        desk.enter(".statement select", time.strftime("%Y-%m", time.gmtime(made["start"] // 1000)))
        desk.sees("[data-payment=disputed]", "a pad was unusable")
        desk.sees(".evidence", time.strftime("%H:%M", time.gmtime(made["start"] // 1000)))

    desk.run(LONG_MONTH)
    desk.click("#statement-show")
    desk.sees(".turn", "Lines 1 to 20 of 20,001")
    assert desk.read(".sums tfoot td") == ["200,000", "0", "10"]
    desk.sees(".evidence", "09:31 (UTC−3:30)The operator asked for a clearance.")
    desk.click("[name=next-lines]")
    desk.sees(".turn", "Lines 21 to 40")
    desk.enter(".statement [type=search]", "01-05 ja1999")
    assert len(desk.read("[data-payment]")) == 11
    desk.enter(".statement [type=search]", "")
    desk.click("[data-lines=disputed]")
    assert len(desk.read("[data-payment]")) == 1
    desk.check_looks(is_accessible, "statement")


def test_a_port_closes_with_one_signature(cluster, web, desk):
    cluster.wallet("kansai", "close-pad --port kansai --pad P --reason repairs")
    cluster.wallet("kansai", "close-pad --port kansai --pad O --reason repairs --until +30m")
    fill(cluster, [1] * 15)
    desk.become("kansai")
    desk.run(COUNT)

    close_port(desk, 15)
    desk.press("button.sign")
    desk.sees("#port-report", "15 reservations were revoked")
    assert desk.run("return [actions, sent.size]") == [3, 1]
    wait_closed(web, PADS)
    wind = get(web, "ports?prefix=kansai")["ports"][0]["pads"][0]["closures"][0]
    desk.sees(f"#port-whole [data-closure='{wind['number']}']", "Closed from")
    assert len(desk.read("#port-pads [data-closure]")) == 2, "the rows have only their repairs"
    assert wind["reason"] == "wind" and len(desk.read("#port-whole [data-closure]")) == 1

    desk.press("[data-task=open-all]")
    desk.press("button.sign")
    desk.sees("#port-report", "You have ended")
    assert desk.run("return [actions, sent.size]") == [3 + 2, 1 + 1]
    wait_closed(web, "OP")

    for pad in "OP":
        cluster.wallet("kansai", "open-pad --port kansai --pad", pad)
    wait_closed(web, "")


def test_a_busy_port_closes_in_rounds(cluster, web, desk, is_accessible):
    """One operation cannot handle all reservations."""
    counts = [1, 260, 256, 2, 2]
    fill(cluster, counts)
    desk.become("kansai")
    close_port(desk, sum(counts))
    desk.check_looks(is_accessible, "port-whole")
    desk.press("button.sign")
    desk.sees("#port-report", f"{sum(counts)} reservations were revoked")
    assert desk.read("#port-report")[0].endswith("of their flights."), "none has moved or stayed"

    cluster.wallet("kansai", "open-pad --port kansai --all-pads")
    wait_closed(web, "")
    fill(cluster, counts)
    done = cluster.wallet("kansai", "close-pad --port kansai --all-pads --reason wind --until +3h")
    assert sum(one["ended"] for one in done["receipts"]) == sum(counts)
    wait_closed(web, PADS)
    cluster.wallet("kansai", "open-pad --port kansai --all-pads")
    wait_closed(web, "")
