"""tests/system/extras/web/test_web_policy.py -- a port's rules and prices, and proposals, in
the API of perch-web, in the observer and on the page.
"""

# test: ci busy needs=web

import contextlib
import time
from shlex import split

import pytest

from cluster import BIN, Cluster, run, until
from networks import change_genesis
from signer import Signer
from web_client import RAW, Web, get

MINUTE = 60000
WORDS, WORDS_JA = "No flights <b>during</b> the show", "催しの間は飛行できません"
BEGIN = (int(time.time()) // 60 + 15) * MINUTE  # of the forbidden time
END = BEGIN + 10 * MINUTE


def clock(ms):
    """Return the local time of haneda, like 06:00."""
    return time.strftime("%H:%M", time.gmtime(ms // 1000 + 9 * 3600))


def set_rule(cluster, name, *arguments, who="authority", code=0):
    return cluster.wallet(who, "set-rule --port haneda --name", name, *arguments, code=code)


def reserve(cluster, pad, code):
    return cluster.wallet(
        "alice",
        f"reserve --port haneda --pad {pad} --from +17m --for 5m --max-price 1000",
        code=code,
    )


def operation(web, row):
    """Return the operation of a wallet's transaction, as its block has it."""
    block = get(web, f"blocks?limit=1&from={row['height']}", row)["blocks"][0]
    return next(tx for tx in block["transactions"] if tx["id"] == row["id"])["ops"][0]


def policy_is_served(cluster, web):
    cluster.wallet("authority", "set-local-time --port haneda --zone Asia/Tokyo")
    set_rule(
        cluster,
        "show",
        "--pad",
        "A",
        "--text",
        WORDS,
        "--text-ja",
        WORDS_JA,
        "--when",
        f"minute >= {clock(BEGIN)} {'and' if clock(BEGIN) < clock(END) else 'or'} "
        f"minute < {clock(END)}",
    )
    set_rule(cluster, "busy", "--when", "per_hour > 12", "--text", "12 an hour")
    signer = Signer(cluster, "haneda")
    signer.do(
        "op_report_weather", port="haneda", has=1, wind=5, measured=int(time.time() - 5) * 1000
    )
    signer.close()
    last = cluster.wallet(
        "authority",
        "set-price --port haneda --name base --currency JPY --price '900 + 20 * length'",
    )
    policy = get(web, "policies/haneda", last)
    assert (
        [rule["name"] for rule in policy["rules"]] == ["busy", "show"]
        and policy["prices"][0]["formula"] == "900 + 20 * length"
        and policy["offset"] == 540
        and policy["weather"]["wind"] == 5
    ), policy
    rules = get(web, "forbidden")["rules"]
    assert rules == [
        {
            "port": "haneda",
            "name": "show",
            "pad": "A",
            "text": WORDS,
            "text_ja": WORDS_JA,
            "times": [{"from": BEGIN, "until": END}],
        }
    ]
    for query in "port=naha", "after=kansai", f"to={BEGIN}":
        assert get(web, "forbidden?" + query)["rules"] == [], query
    for status, path in (
        (404, "policies/none"),
        (404, "forbidden?port=none"),
        (400, "forbidden?from=0&to=86400001"),
        (400, "forbidden?from=2&to=1"),
        (400, f"forbidden?from={2**62}"),
    ):
        web.refuses(status, "GET", "/api/v1/" + path)


def outcomes_are_explained(cluster, web):
    row = reserve(cluster, "A", 1)
    reply = get(web, f"transactions/{cluster.public_key('alice')}/{row['id']}")
    for op in operation(web, row), reply["ops"][0]:
        assert (
            op["rule"] == row["receipts"][0]["rule"] and op["rule"]["text"] == WORDS and op["free"]
        ), op
    op = operation(web, reserve(cluster, "B", 0))
    assert (op["price"], op["currency"]) == (1000, "JPY"), op
    too_low = "--max-price", 1, "--evaluator="  # so that the ledger refuses it
    op = operation(web, cluster.wallet("alice", "reservation haneda", *too_low, code=1))
    assert op["code"] == "price" and op["quote"]["hourly"] == 1200, op
    signer = Signer(cluster, "authority")  # the wallet sends no wrong expression
    signed = signer.sign(
        "op_set_port_rule", port="naha", name="wrong", when="tier < 6 and foo > 1", text="Wrong"
    )
    signer.close()
    op = web.ask("POST", "/api/v1/transactions", signed, RAW)[1]["ops"][0]
    assert (op["fault"], op["at"], op["size"]) == ("unknown_field", 13, 3), op
    _, view, _ = run(
        BIN / "perch-observer", "--genesis", cluster.json["genesis"], "--from", 1, "--seconds", 1
    )
    for note in (
        "set the rule haneda/show",
        "port_rule haneda/show: No",
        "costs 1000 JPY",
        "naha/wrong bad_rule, unknown_field",
    ):
        assert note in view, f"{note!r} in {view}"


def proposal_is_served(cluster, web):
    assert get(web, "proposals")["proposals"] == [], "nothing waits"
    cluster.wallet("authority", "set-approvals --keys 2")
    got = get(web, "proposals", set_rule(cluster, "show", "--remove", code=1))
    (one,) = got["proposals"]
    assert (
        got["needed"] == 2
        and one["until"] > END
        and one["ops"] == ["set_port_rule port=haneda name=show (remove it)"]
        and [key["key"] for key in one["approvers"]] == [cluster.public_key("authority")]
    ), got


def rules_are_shown(view):
    """Only pad A has stripes. The focus, a click and the log explain them."""
    view.sees("#pads .forbidden", "show: " + WORDS)
    assert len(view.read("#pads .forbidden")) == 1, "only one pad"
    view.driver.execute_script("document.querySelector('#pads .forbidden').focus()")
    view.sees("#pads-note", "haneda A")
    view.sees("#traffic .refused", "show: " + WORDS)
    view.sees("#traffic .granted", "1,000 JPY")
    view.click("#traffic .refused ~ .refused button")
    view.sees("#sheet mark", "foo")
    view.sees("#sheet p", "No field has this name")
    view.click("#language")
    view.sees("#pads .forbidden", WORDS_JA)
    view.click("#traffic .by-rule button")
    view.sees("#sheet .outcome", WORDS_JA)
    view.click("#language")
    view.click("#pads .forbidden")
    view.sees("#sheet li", "show: " + WORDS)
    view.click("#sheet .port")
    for text in "per_hour > 12", "900 + 20 * length", "UTC+09:00", "wind 5 m/s":
        view.sees("#sheet", text)


def week_is_shown(cluster, view):
    """The sheet has the week by the port's clock, and the timetable the hours."""
    hours = "kansai", "set-hours", "--port", "kansai"
    cluster.wallet("kansai", "set-local-time --port kansai --zone +09:00")
    cluster.wallet(*hours, "--pad", "A", "--open", "off")
    cluster.wallet(*hours, "--open", "00:00-12:00,12:01-24:00; Su 00:00-24:00")
    view.sees("#pads .forbidden", "hours: Open off", 10)
    view.driver.execute_script(
        "import('./monitor/sheet.js').then((sheet) => sheet.showPort('kansai'))"
    )
    for text in "Pad A", "closed", "Other pads", "00:00–12:00, 12:01–24:00":
        view.sees("#sheet .week", text)


def page_follows(cluster, view):
    """The second key removes the rule. Both set one that begins later."""

    def is_hidden():
        return view.driver.execute_script("return document.querySelector('#proposals').hidden")

    set_rule(cluster, "show", "--remove", who="second")
    until(
        lambda: is_hidden() and not view.read("#pads .forbidden"),
        10,
        "the proposal and the stripes are gone",
    )
    works = (
        *split("works --when 'tier < 6' --text Repairs"),
        "--from",
        time.strftime("%FT%TZ", time.gmtime(BEGIN // 1000)),
    )
    set_rule(cluster, *works, code=1)
    view.sees("#proposals", "name=works", 10)
    (one,) = cluster.wallet("alice", "proposals")["proposals"]
    view.sees("#proposals", "withdraw " + one["hash"])
    cluster.wallet("authority", "withdraw", one["hash"])
    until(is_hidden, 10, "the withdrawn proposal is gone")
    set_rule(cluster, *works, code=1)
    set_rule(cluster, *works, who="second")
    until(
        lambda: view.read("#pads .forbidden") == ["works: Repairs"] * 2 and is_hidden(),
        10,
        "both pads have stripes",
    )

    view.click("#pads .forbidden")
    view.click("#sheet .port")
    view.sees(
        "#sheet li .note", time.strftime("%H:%M UTC+09:00", time.gmtime(BEGIN // 1000 + 9 * 3600))
    )


@contextlib.contextmanager
def served():
    """Yield a cluster with rules, outcomes and a proposal, and its perch-web.
    Check its answers on the way."""
    with Cluster(nodes=1) as cluster:
        change_genesis(
            cluster, "nodes\n", f"    second\n        key = {cluster.new_wallet('second')}\nnodes\n"
        )
        cluster.script("restart", "evaluator")
        cluster.wait_leader()
        web = Web(cluster)
        cluster.json["network"] = get(web, "status")["network"]["id"]  # for Signer
        for test in policy_is_served, outcomes_are_explained, proposal_is_served:
            test(cluster, web)
        yield cluster, web


@contextlib.contextmanager
def shown():
    """Yield that cluster, and its page with the sheet of a port's rules."""
    from browser import Page, browser  # skips the test without Selenium

    with served() as (cluster, web), browser() as driver:
        view = Page(driver, f"http://127.0.0.1:{web.port}/")
        view.sees("#proposals", "1 of 2 keys have agreed: ")
        rules_are_shown(view)
        yield cluster, view


def test_api():
    with served():
        pass


@pytest.mark.separate("all guards=services/extras/web/page/monitor,services/extras/web/page/common")
def test_page():
    with shown() as (cluster, view):
        view.click("#sheet form button")
        page_follows(cluster, view)
        week_is_shown(cluster, view)
        errors = [row for row in view.driver.get_log("browser") if row["level"] == "SEVERE"]
        assert errors == []


@pytest.mark.separate("all guards=services/extras/web/page/monitor,services/extras/web/page/common")
def test_accessibility():
    from browser import axe

    with axe() as is_accessible, shown() as (_, view):
        is_accessible(view)
        view.click("#sheet form button")
        is_accessible(view)
