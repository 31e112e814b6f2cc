#!/usr/bin/env python3
"""tests/system/web_policy.py -- a port's rules and prices, and proposals, in
the API of perch-web, in the observer and on the page.
"""
import contextlib
import os
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402
from keys import change_genesis  # noqa: E402
from signer import Signer  # noqa: E402
from web import RAW, Web  # noqa: E402

MINUTE = 60000
WORDS, WORDS_JA = "No flights <b>during</b> the show", "催しの間は飛行できません"
BEGIN = (int(time.time()) // 60 + 15) * MINUTE  # of the forbidden time
END = BEGIN + 10 * MINUTE


def clock(ms):
    """Return the local time of haneda, like 06:00."""
    return time.strftime("%H:%M", time.gmtime(ms // 1000 + 9 * 3600))


def set_rule(c, name, *arguments, who="authority", code=0):
    return c.wallet(who, "set-rule", "--port", "haneda", "--name", name,
                    *arguments, code=code)


def reserve(c, pad, code):
    return c.wallet("alice", "reserve", "--port", "haneda", "--pad", pad,
                    "--from", "+17m", "--for", "5m", code=code)


def get(web, path, after=None):
    """Return an answer. after: a transaction that perch-web must have first."""
    until(lambda: not after or web.ask("GET", "/api/v1/status")[1]["height"] >=
          after["height"], 10, "perch-web has the block")
    status, value = web.ask("GET", "/api/v1/" + path)
    expect(status == 200, value)
    return value


def operation(web, row):
    """Return the operation of a wallet's transaction, as its block has it."""
    block = get(web, "blocks?limit=1&from=%d" % row["height"], row)["blocks"][0]
    return next(tx for tx in block["transactions"]
                if tx["id"] == row["id"])["ops"][0]


def policy_is_served(c, web):
    c.wallet("authority", "set-local-time", "--port", "haneda", "--zone",
             "Asia/Tokyo")
    set_rule(c, "show", "--pad", "A", "--text", WORDS, "--text-ja", WORDS_JA,
             "--when", "minute >= %s %s minute < %s" % (
                 clock(BEGIN), "and" if clock(BEGIN) < clock(END) else "or",
                 clock(END)))
    set_rule(c, "busy", "--when", "per_hour > 12", "--text", "12 an hour")
    signer = Signer(c, "haneda")
    signer.do("op_report_weather", port="haneda", has=1, wind=5,
              measured=int(time.time() - 5) * 1000)
    signer.close()
    last = c.wallet("authority", "set-price", "--port", "haneda", "--name",
                    "base", "--currency", "JPY", "--price", "900 + 20 * length")
    policy = get(web, "policies/haneda", last)
    expect([rule["name"] for rule in policy["rules"]] == ["busy", "show"] and
           policy["prices"][0]["formula"] == "900 + 20 * length" and
           policy["offset"] == 540 and policy["weather"]["wind"] == 5, policy)
    rules = get(web, "forbidden")["rules"]
    expect(rules == [{"port": "haneda", "name": "show", "pad": "A",
                      "text": WORDS, "text_ja": WORDS_JA,
                      "times": [{"from": BEGIN, "until": END}]}], rules)
    for query in "port=naha", "after=kansai", "to=%d" % BEGIN:
        expect(get(web, "forbidden?" + query)["rules"] == [], query)
    for status, path in ((404, "policies/none"), (404, "forbidden?port=none"),
                         (400, "forbidden?from=0&to=86400001"),
                         (400, "forbidden?from=2&to=1"),
                         (400, "forbidden?from=%d" % 2 ** 62)):
        web.refuses(status, "GET", "/api/v1/" + path)


def outcomes_are_explained(c, web):
    row = reserve(c, "A", 1)
    reply = get(web, "transactions/%s/%s" % (c.public_key("alice"), row["id"]))
    for op in operation(web, row), reply["ops"][0]:
        expect(op["rule"] == row["receipts"][0]["rule"] and
               op["rule"]["text"] == WORDS and op["free"], op)
    op = operation(web, reserve(c, "B", 0))
    expect((op["price"], op["currency"]) == (1000, "JPY"), op)
    op = operation(web, c.wallet(
        "alice", "reservation", "haneda", "--max-price", 1, code=1))
    expect(op["code"] == "price" and op["quote"]["hourly"] == 1200, op)
    signer = Signer(c, "authority")  # the wallet sends no wrong expression
    signed = signer.sign("op_set_port_rule", port="naha", name="wrong",
                         when="tier < 6 and foo > 1", text="Wrong")
    signer.close()
    op = web.ask("POST", "/api/v1/transactions", signed, RAW)[1]["ops"][0]
    expect((op["fault"], op["at"], op["size"]) == ("unknown_field", 13, 3), op)
    _, view, _ = run(os.path.join(BIN, "perch-observer"), "--genesis",
                     c.json["genesis"], "--from", 1, "--seconds", 1)
    for note in ("set the rule haneda/show", "port_rule haneda/show: No",
                 "costs 1000 JPY", "naha/wrong bad_rule, unknown_field"):
        expect(note in view, "%r in %s" % (note, view))


def proposal_is_served(c, web):
    expect(get(web, "proposals")["proposals"] == [], "nothing waits")
    c.wallet("authority", "set-approvals", "--keys", 2)
    got = get(web, "proposals", set_rule(c, "show", "--remove", code=1))
    (one,) = got["proposals"]
    expect(got["needed"] == 2 and one["until"] > END and
           one["ops"] == ["set_port_rule port=haneda name=show (remove it)"] and
           [key["key"] for key in one["approvers"]] ==
           [c.public_key("authority")], got)


def rules_are_shown(view):
    """Only pad A has stripes. The focus, a click and the log explain them."""
    view.sees("#pads .forbidden", "show: " + WORDS)
    expect(len(view.read("#pads .forbidden")) == 1, "only one pad")
    view.driver.execute_script(
        "document.querySelector('#pads .forbidden').focus()")
    view.sees("#pads-note", "haneda A")
    view.sees("#traffic .refused", "show: " + WORDS)
    view.sees("#traffic .granted", "1,000 JPY")
    view.click("#traffic .refused ~ .refused button")
    view.sees("#sheet mark", "foo")
    view.sees("#sheet p", "No field has this name")
    view.click("#language")
    view.sees("#pads .forbidden", WORDS_JA)
    view.click("#traffic .by-rule button")
    view.sees("#sheet h2", WORDS_JA)
    view.click("#language")
    view.click("#pads .forbidden")
    view.sees("#sheet li", "show: " + WORDS)
    view.click("#sheet .port")
    for text in "per_hour > 12", "900 + 20 * length", "UTC+09:00", "wind 5 m/s":
        view.sees("#sheet", text)


def week_is_shown(c, view):
    """The sheet has the week by the port's clock, and the timetable the hours."""
    hours = "kansai", "set-hours", "--port", "kansai"
    c.wallet("kansai", "set-local-time", "--port", "kansai", "--zone", "+09:00")
    c.wallet(*hours, "--pad", "A", "--open", "off")
    c.wallet(*hours, "--open", "00:00-12:00,12:01-24:00; Su 00:00-24:00")
    view.sees("#pads .forbidden", "hours: Open off", 10)
    view.driver.execute_script(
        "import('./monitor/sheet.js').then((sheet) => sheet.showPort('kansai'))")
    for text in "Pad A", "closed", "Other pads", "00:00–12:00, 12:01–24:00":
        view.sees("#sheet .week", text)


def page_follows(c, view):
    """The second key removes the rule. Both set one that begins later."""
    def is_hidden():
        return view.driver.execute_script(
            "return document.querySelector('#proposals').hidden")
    set_rule(c, "show", "--remove", who="second")
    until(lambda: is_hidden() and not view.read("#pads .forbidden"), 10,
          "the proposal and the stripes are gone")
    works = ("works", "--when", "tier < 6", "--text", "Repairs", "--from",
             time.strftime("%FT%TZ", time.gmtime(BEGIN // 1000)))
    set_rule(c, *works, code=1)
    view.sees("#proposals", "name=works", 10)
    one, = c.wallet("alice", "proposals")["proposals"]
    view.sees("#proposals", "withdraw " + one["hash"])
    c.wallet("authority", "withdraw", one["hash"])
    until(is_hidden, 10, "the withdrawn proposal is gone")
    set_rule(c, *works, code=1)
    set_rule(c, *works, who="second")
    until(lambda: view.read("#pads .forbidden") == ["works: Repairs"] * 2 and
          is_hidden(), 10, "both pads have stripes")

    view.click("#pads .forbidden")
    view.click("#sheet .port")
    view.sees("#sheet li .note", time.strftime(
        "%H:%M UTC+09:00", time.gmtime(BEGIN // 1000 + 9 * 3600)))


@contextlib.contextmanager
def served():
    """Yield a cluster with rules, outcomes and a proposal, and its perch-web.
    Check its answers on the way."""
    with Cluster(nodes=1) as c:
        change_genesis(c, "nodes\n", "    second\n        key = %s\nnodes\n" %
                       c.new_wallet("second"))
        c.script("restart", "evaluator")
        c.wait_leader()
        web = Web(c)
        c.json["network"] = get(web, "status")["network"]["id"]  # for Signer
        for test in policy_is_served, outcomes_are_explained, proposal_is_served:
            test(c, web)
        yield c, web


@contextlib.contextmanager
def shown():
    """Yield that cluster, and its page with the sheet of a port's rules."""
    from browser import Page, browser  # skips the test without Selenium
    with served() as (c, web), browser() as driver:
        view = Page(driver, "http://127.0.0.1:%d/" % web.port)
        view.sees("#proposals", "1 of 2 keys have agreed: ")
        rules_are_shown(view)
        yield c, view


def api():
    with served():
        pass


def page():
    with shown() as (c, view):
        view.click("#sheet form button")
        page_follows(c, view)
        week_is_shown(c, view)
        errors = [row for row in view.driver.get_log("browser")
                  if row["level"] == "SEVERE"]
        expect(errors == [], errors)


def accessibility():
    from browser import axe
    with axe() as is_accessible, shown() as (_, view):
        is_accessible(view)
        view.click("#sheet form button")
        is_accessible(view)


if __name__ == "__main__":
    main(api, apart=[page, accessibility])
