"""tests/system/extras/web/test_web_explorer.py -- the block explorer finds blocks, transactions,
reservations, ports and aircraft on both chains of a network, in the API and on the page.
"""

# test: ci seconds=100 needs=web

import types

import pytest

from browser import Page, address, axe, browser
from cluster import Cluster, until
from pyclient import Refused
from signer import Signer
from web_client import PageServer, get

UNKNOWN = "ab" * 16


def first_transaction(web):
    """Return the id of the first transaction of the server's chain, or None."""
    for height in range(1, get(web, "status")["height"] + 1):
        for tx in web.ask("GET", f"/api/v1/blocks/{height}")[1].get("transactions", []):
            return tx["id"]
    return None


def make_ledger(cluster):
    """A device books a flight and cancels it. Two companies then use one transaction id."""
    cluster.add_device("alice", "phone", "manage")
    # The mined chain drops a device's transactions until it has that device.
    web = PageServer(cluster)
    mined_block(web, until(lambda: first_transaction(web), 30, "the server has the device"))

    booked = cluster.wallet("phone", "reserve --port naha --from +1h --aircraft JA7")
    reservation = booked["receipts"][0]["reservation"]
    cluster.wallet("phone", "amend", reservation, "--from", "+2h")
    cancelled = cluster.wallet("phone", "cancel", reservation)
    live = cluster.wallet("bob", "reserve --port naha --from +3h --aircraft JA8")

    shared, heights = bytes(range(16)), []
    for name in "alice", "bob":
        signer = Signer(cluster, name)
        tx = signer.identity.tx([("op_cancel", {"reservation": bytes(16)})], tx_id=shared)[2]
        heights.append(signer.link.ask("submit", chain=0, wait=2, tx=tx)[1]["height"])
        with pytest.raises(Refused, match="length"):
            signer.link.ask("locate_query", chain=0, wanted=bytes(20))
        signer.close()
    return types.SimpleNamespace(
        booked=booked,
        reservation=reservation,
        cancelled=cancelled,
        live=live["receipts"][0]["reservation"],
        shared=shared.hex(),
        heights=heights,
    )


def mined_block(web, tx):
    """Wait until the mined chain has this transaction in a final block."""

    def find():
        for height in get(web, f"locate/{tx}?chain=side")["heights"]:
            status, block = web.ask("GET", f"/api/v1/blocks/{height}?chain=side")
            if status == 200 and tx in [each["id"] for each in block["transactions"]]:
                return block
        return None

    return until(find, 120, "a final mined block has the transaction")


def api_finds(cluster, web, made):
    tx, height = made.booked["id"], made.booked["height"]
    assert get(web, "locate/" + tx.upper()) == {"heights": [height], "next": 0, "since": 1}
    assert sorted(get(web, "locate/" + made.shared)["heights"]) == made.heights
    assert get(web, "locate/" + UNKNOWN)["heights"] == []

    # The cursor is the index of a party, so each step skips one more party.
    counts = [len(get(web, f"locate/{made.shared}?next={i}")["heights"]) for i in range(12)]
    assert counts == sorted(counts, reverse=True) and set(counts) == {2, 1, 0}
    past_end = get(web, f"locate/{made.shared}?next={(1 << 32) - 1}")
    assert (past_end["heights"], past_end["next"]) == ([], 0)

    nodes = {node["name"] for node in cluster.json["nodes"]}
    for chain, block in ("main", get(web, f"blocks/{height}")), ("side", mined_block(web, tx)):
        signers = {signer["name"] for signer in block["signers"]}
        assert block["chain"] == chain and len(signers) >= 2 and signers <= nodes
        assert get(web, f"locate/{block['hash']}?chain={chain}")["heights"] == [block["height"]]

    changes = get(web, "history/" + made.reservation)["changes"]
    assert [change["cause"] for change in changes] == ["reserve", "amend", "cancel"]
    assert (changes[0]["height"], changes[2]["height"]) == (height, made.cancelled["height"])
    assert get(web, "history/" + UNKNOWN)["changes"] == []

    assert get(web, "aircraft/ja-8")["reservations"][0]["reservation"] == made.live
    assert get(web, "aircraft-log/JA7")["reservations"][0]["state"] == "cancelled"

    for status, path in (
        (400, "blocks/x"),
        (404, "blocks/0"),
        (404, "blocks/99999999"),
        (404, "blocks/1?chain=none"),
        (400, "locate/abcd"),
        (400, f"locate/{UNKNOWN}?next=-1"),
        (400, "history/" + "z" * 32),
        (400, f"history/{UNKNOWN}?next={1 << 62}"),
        (400, "aircraft/%3F"),
        (400, "aircraft-log/JA7?next=" + "00" * 33),
    ):
        web.refuses(status, "GET", "/api/v1/" + path)


# ---- the page ----

FILL = """
document.querySelector("#sheet").close();
const field = document.querySelector("#find input");
field.value = arguments[0];
"""
PASTE = FILL + 'field.dispatchEvent(new InputEvent("input", {inputType: "insertFromPaste"}))'


def paste(page, text):
    page.driver.execute_script(PASTE, text)


def enter(page, text):
    page.driver.execute_script(FILL, text)
    page.driver.find_element("css selector", "#find input").send_keys("\n")


def follow(page, text):
    page.sees("#sheet a", text)
    page.driver.find_element("xpath", f"//dialog//a[contains(., '{text}')]").click()


def has_title(page, title):
    until(lambda: page.read("#sheet[open] h2") == [title], 30, title)


def a_paste_shows_the_history(page, made, check):
    paste(page, f"  reservation {made.reservation.upper()} ")
    page.sees("#sheet .history li:last-child", "cancelled")
    page.driver.switch_to.active_element.send_keys("\n")
    assert len(page.read("#sheet[open] .history li")) == 3, "Enter does not close the sheet"
    assert page.read("#sheet dd .unverified"), "only the evaluator has an ended reservation"
    check(page)

    height = made.booked["height"]
    follow(page, f"Block {height}")
    page.sees("#sheet dt", "Signers")
    check(page)
    follow(page, made.booked["id"])
    page.sees("#sheet dd", "alice [phone]")
    page.sees("#sheet .history", "cancelled")
    check(page)

    page.driver.back()
    has_title(page, f"Block {height}")
    page.driver.back()
    follow(page, "Transaction: cancels")
    page.sees("#sheet dd", made.cancelled["id"])


def addresses_have_no_token(cluster, page, made):
    home, shared = address(cluster), page.driver.current_url
    assert shared == "{}?block={height}&tx={id}".format(home.split("#")[0], **made.cancelled)

    page.driver.refresh()
    page.sees("#sheet dd", made.cancelled["id"])
    page.driver.find_element("css selector", "#sheet form button").click()
    until(lambda: page.driver.current_url == home, 10, "the tab still has the token")
    page.driver.back()
    has_title(page, "Transaction")


def the_field_takes_anything(cluster, page, made, check):
    for text, selector, expected in (
        (f"transaction {made.booked['id']}, final, height 9", ".history", "cancelled"),
        (made.shared, "[role=status]", "several matches"),
        (UNKNOWN, "[role=status]", "No reservation or transaction"),
        ("#1", "dd", "the id of the network"),
        ("9,999,999", "[role=status]", "No final block has this height"),
        (address(cluster).replace("#", "?port=naha#"), "h2", "naha"),
        ("Naha", "li", "JA8"),
        ("ja7", "li", "cancelled"),
        (made.live[:8] + "...", "dd", "verified as of block"),
    ):
        enter(page, text)
        page.sees("#sheet[open] " + selector, expected)
        check(page)

    cluster.wallet("bob", "cancel", made.live)
    page.sees("#sheet dd", "cancelled")


def mined_blocks_open(page, web, made):
    block = mined_block(web, made.booked["id"])
    paste(page, block["hash"])
    has_title(page, f"Block {block['height']} on the chain side")
    page.sees("#sheet .transactions", made.booked["id"])
    follow(page, "Next block")
    page.sees("#sheet a", block["hash"], 120)

    page.driver.execute_script("document.querySelector('#sheet').close()")
    page.click("#other-picture .block.final")
    page.sees("#sheet[open] h2", "on the chain side")
    page.sees("#sheet dt", "Signers")


def a_missing_evaluator_is_no_missing_id(cluster, page, made):
    cluster.script("stop", "evaluator")
    paste(page, made.booked["id"])
    page.sees("#sheet .problem", "The history is unavailable")
    paste(page, UNKNOWN)
    page.sees("#sheet [role=status]", "the search is incomplete")


def explore(check):
    # With the demo's target, the nodes also mine on a busy machine.
    options = {"engine": "compare", "interval": "1s", "bits": "1e3fffff", "web": True}
    with (
        Cluster(nodes=3, chaos=True, **options) as cluster,
        browser("--force-prefers-reduced-motion") as driver,
    ):
        made = make_ledger(cluster)
        cluster.script("stop", "web")
        cluster.script("restart", "web")
        web = PageServer(cluster)
        api_finds(cluster, web, made)

        page = Page(driver, address(cluster))
        page.sees("#other-totals h3", "side")
        a_paste_shows_the_history(page, made, check)
        addresses_have_no_token(cluster, page, made)
        the_field_takes_anything(cluster, page, made, check)
        mined_blocks_open(page, web, made)
        a_missing_evaluator_is_no_missing_id(cluster, page, made)
        errors = [row for row in driver.get_log("browser") if row["source"] == "javascript"]
        assert errors == []


def test_web_explorer():
    explore(lambda page: None)


@pytest.mark.separate("all guards=services/extras/web/page/monitor")
def test_accessibility():
    with axe() as is_accessible:
        explore(is_accessible)
