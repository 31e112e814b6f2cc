"""tests/system/extras/web/test_web_closed.py -- perch-web shows a closed network only to
enrolled keys: to scripts, to calendars, and in a browser.
"""

# test: ci busy needs=web

import contextlib
import http.client
import itertools
import json
import os
import re
import signal
import time
import urllib.error
import urllib.request

import msgpack

from browser import Page, address, browser
from cluster import BIN, ROOT, Cluster, run, until
from desk import Desk
from pyclient import identity_of, now_ms, signed_bytes
from signer import Signer
from web_client import API, RAW, check, schema_of, submit
from web_session import ask_url, bearer, close_network, sign_in

BOOK = 2  # a role of a device
STREAMS_MAX = 500
MINUTE, START = 60000, now_ms() + 2 * 86400000
PUBLIC = {
    "/api/v1/challenge",
    "/api/v1/session",
    "/api/v1/transactions",
    "/api/v1/genesis",
    "/api/v1/refusals",
    "/api/v1/demo/{command}",
    "/healthz",
    "/metrics",
}
slots = itertools.count()


def slot():
    start = START + 10 * MINUTE * next(slots)
    return {"port": "haneda", "pad": "A", "start": start, "end": start + MINUTE}


class Site:
    """perch-web of a closed network."""

    def __init__(self, cluster):
        self.cluster, self.url = cluster, address(cluster).split("/#")[0]
        close_network(cluster)
        self.wait_health(200)
        self.alice = Signer(cluster, "alice")

    def wait_health(self, status):
        def answers():
            with contextlib.suppress(OSError):
                return ask_url(self.url + "/healthz")[0] == status
            return False

        until(answers, 60, f"perch-web's health is {status}")

    def restart(self):
        self.cluster.script("restart", "web")
        self.wait_health(200)

    def token(self, name):
        """Sign in, as soon as perch-web has the key."""
        conf = self.cluster.wallet_conf(name)
        return until(lambda: sign_in(self.url, conf)[1].get("token"), 30, name + " signs in")

    def get(self, path, token=None):
        """Return the status, and the object or the bytes of the answer."""
        status, body = ask_url(f"{self.url}/api/v1/{path}", headers=bearer(token) if token else {})
        if not body.startswith(b"{"):
            return status, body
        check(json.loads(body), schema_of("GET", "/api/v1/" + path.split("?")[0], status))
        return status, json.loads(body)

    def post(self, path, body, token=None):
        headers = {**RAW, **(bearer(token) if token else {})}
        request = urllib.request.Request(f"{self.url}/api/v1/{path}", body, headers)
        with urllib.request.urlopen(request, timeout=60) as answer:
            return json.load(answer)

    def send(self, path, token, source="127.0.0.1"):
        host = self.url.split("//")[1]
        link = http.client.HTTPConnection(host, timeout=60, source_address=(source, 0))
        link.request("GET", "/api/v1/" + path, headers=bearer(token))
        return link

    def add_device(self, name, role):
        key = self.cluster.new_wallet(name)
        device = identity_of(self.cluster, name)
        consent = device.secret.sign(signed_bytes("consent", device.network, b"alice")).signature
        fields = {"device": bytes.fromhex(key), "role": role, "consent": consent}
        assert self.alice.do("op_add_device", **fields)[0] == "granted"
        return key

    def replace_key(self, name, by):
        old, new = self.cluster.public_key(name), self.cluster.new_wallet(by)
        self.cluster.wallet("authority", f"replace-key --party {old} --by", new)


@contextlib.contextmanager
def stopped(cluster, name):
    os.kill(cluster.pid(name), signal.SIGSTOP)
    try:
        yield
    finally:
        os.kill(cluster.pid(name), signal.SIGCONT)


def read_until_cut(stream, text=None):
    """Return the lines of a stream, up to its end or to one with this text."""
    lines, end = b"", now_ms() + 60000
    with contextlib.suppress(http.client.IncompleteRead, ConnectionError):
        while (line := stream.readline()) and (lines := lines + line):
            assert now_ms() < end, "the stream goes on"
            if text and text.encode() in line:
                break
    return lines.decode()


# ---- scripts ----


def each_path_is_closed(site):
    token = site.token("bob")
    forged = site.cluster.public_key("alice") + token[64:]
    for pattern, item in API["paths"].items():
        url = site.url + re.sub(r"\{\w+\}", site.cluster.public_key("alice"), pattern)
        for method in item.keys() & {"get", "post"}:
            is_public = pattern in PUBLIC
            assert is_public == (item[method].get("security") == []), pattern
            assert is_public != ("401" in item[method]["responses"]), pattern
            for headers in {}, bearer(forged):
                status, _ = ask_url(url, method.upper(), headers)
                assert is_public != (status == 401), (method, pattern, status)
            if not pattern.endswith(("/events", "/events/topics")):
                assert ask_url(url, method.upper(), bearer(token))[0] != 401, pattern

    for path in "/", "/desk/", "/desk/main.js", "/verifier.wasm", "/map.json", "/openapi.yaml":
        assert ask_url(site.url + path)[0] == 200, path


def the_handbook_signs_in(site):
    text = (ROOT / "run/docs/integrating/scripts.md").read_text()
    script = re.search(r"### Sign in\n.*?```sh\n(.*?)```", text, re.S)[1]
    script = script.replace("https://perch.example.com", site.url)
    code, out, err = run(
        "sh", "-ec", f'PATH="{BIN}:$PATH"\n{script}', cwd=site.cluster.dir / "wallets"
    )
    assert code == 0 and "haneda" in out, out + err


def only_a_members_proof_for_this_server_counts(site):
    stranger = site.cluster.new_wallet("stranger")
    for name, error in ("stranger", "role"), ("bob", None):
        status, answer = sign_in(site.url, site.cluster.wallet_conf(name))
        check(answer, schema_of("POST", "/api/v1/session", status))
        assert answer.get("error") == error
    assert site.get("parties/" + stranger)[1]["role"] == "none"

    # Another server has passed this one's challenge on.
    conf = site.cluster.wallet_conf("alice")
    for other in "https://other.example", "http://192.0.2.1:8080", "http://[2001:db8::1]":
        assert sign_in(site.url, conf, other)[1]["error"] == "host", other
    for url, challenge in ("http://localhost:1@other.example", "00"), ("http://a", "00.localhost"):
        assert run(BIN / "perch-wallet", "sign-in", url, challenge, "--config", conf)[0] == 2


def a_device_acts_for_its_company(site):
    """It submits without a token. Return its key."""
    cluster, alice = site.cluster, site.cluster.public_key("alice")
    phone = site.add_device("phone", BOOK)
    token, device = site.token("phone"), identity_of(cluster, "phone")

    def book(**fields):
        answer = site.post("transactions", device.tx([("op_reserve", {**slot(), **fields})])[2])
        assert answer["ops"][0]["code"] == "granted", answer
        return answer["ops"][0]["reservation"]

    def rows():
        flights = site.get("flights?operator=" + phone, token)[1]["flights"]
        return {row["reservation"]: row for row in flights}

    made = book()
    site.post("transactions", device.tx([("op_cancel", {"reservation": bytes.fromhex(made)})])[2])
    until(lambda: rows().get(made, {}).get("state") == "cancelled", 30, "it is cancelled")
    assert rows()[made]["wallet"] == alice and rows()[made]["setback"] is None

    price = "--port", "naha", "--name", "base", "--currency", "JPY", "--price", "1000"
    cluster.wallet("naha", "set-price", *price)
    cluster.wallet("naha", "set-notice --port naha --notice 7d")
    made = book(port="naha", price_max=1000, hourly_max=1000, currency="JPY", notice_max=10**9)
    until(lambda: made in rows(), 30, "perch-web has the reservation")
    body = device.tx([("op_cancel", {"reservation": bytes.fromhex(made)})])[1]
    (result,) = site.post("simulate-series", msgpack.packb(body), token)["results"]
    assert [fee["port"] for fee in result["fees"]] == ["naha"]
    return phone


def lists_are_for_the_parties_concerned(site, phone):
    """The evaluator and perch-web have the same rules. Only the aircraft's log is filtered."""
    cluster, alice = site.cluster, site.cluster.public_key("alice")
    booking = {**slot(), "port": "naha", "aircraft": "PRIVATE1"}
    price = {"price_max": 1000, "hourly_max": 1000, "currency": "JPY", "notice_max": 10**9}
    made = submit(site.alice, [("op_reserve", {**booking, **price})])[0]
    month = time.strftime("%Y-%m", time.gmtime(booking["start"] // 1000))
    own, port = {"alice", "phone"}, {"naha"}
    statement, log = f"statement --csv --month {month}", "history --csv"
    lists = [
        (own, f"{statement} --wallet {alice}", f"statement.csv?month={month}&operator={alice}"),
        (port, f"{statement} --port naha", f"statement.csv?month={month}&port=naha"),
        (own, f"{log} --wallet {alice}", f"flight-log.csv?operator={alice}"),
        (port, f"{log} --port naha", "flight-log.csv?port=naha"),
        (own | port, f"{log} --aircraft PRIVATE1", "flight-log.csv?aircraft=PRIVATE1"),
        (own, f"history --wallet {alice}", f"calendar.ics?operator={alice}"),
        (own, f"history --wallet {phone}", f"flights?operator={phone}"),
    ]
    selection = {"selected": [{"reservation": made.hex()}], "scope": "fleet"}
    cancel_all = json.dumps({"wallet": alice, "action": "cancel", **selection}).encode()

    for name in "alice", "phone", "naha", "authority", "page", "bob", "haneda":
        token = site.token(name)
        settings = "--config", cluster.wallet_conf(name)
        for readers, words, path in lists:
            may_read = name in readers | {"authority", "page"}
            is_refused = not may_read and "aircraft" not in path
            code, out, err = run(BIN / "perch-wallet", *words.split(), *settings)
            assert (code, "PRIVATE1" in out) == (is_refused, may_read), (name, words, out, err)
            assert is_refused == ("port concerned" in out + err), (name, words, out, err)
            status, body = site.get(path, token)
            assert status == (403 if is_refused else 200), (name, path, body)
            assert ("PRIVATE1" in str(body)) == may_read, (name, path)
        assert "PRIVATE1" in str(site.get("reservations?port=naha", token)[1])
        is_concerned = name in own | port | {"authority", "page"}
        assert (made.hex() in str(site.get("aircraft-log/PRIVATE1", token)[1])) == is_concerned

        try:
            plan = site.post("plan", cancel_all, token)
        except urllib.error.HTTPError as error:
            plan = error.code
        may_plan = name in own | {"authority", "page"}
        assert (made.hex() in str(plan), plan == 403) == (may_plan, not may_plan), (name, plan)


def a_removal_cuts_at_once(site, phone):
    token = site.token("phone")
    alice = site.cluster.public_key("alice")
    calendars = [calendar_of(site, alice, one)[0] for one in (token, site.token("alice"))]
    assert [site.get(path)[0] for path in calendars] == [200, 200]
    own, others = (site.send("events", one).getresponse() for one in (token, site.token("bob")))
    with stopped(site.cluster, "evaluator"):
        download = site.send("flight-log.csv?operator=" + alice, token)
        assert site.alice.do("op_remove_device", device=bytes.fromhex(phone))[0] == "granted"
        assert "remove_device" in read_until_cut(others, "remove_device")

    assert "remove_device" not in read_until_cut(own)
    with contextlib.suppress(ConnectionError), contextlib.closing(download):
        assert download.getresponse().status != 200
    assert site.get("status", token)[0] == 401
    assert [site.get(path)[0] for path in calendars] == [403, 200]
    assert site.get(calendars[0].replace(phone, alice))[0] == 403
    status, party = site.get("parties/" + phone)
    assert status == 200 and "alice" not in str(party), party

    made = submit(site.alice, [("op_reserve", slot())])[0].hex()
    assert made in read_until_cut(others, made)
    others.close()


def no_company_keeps_all_streams(site):
    def status(token, source):
        link = stack.enter_context(contextlib.closing(site.send("events/topics", token, source)))
        return stack.enter_context(link.getresponse()).status

    alice, bob = site.token("alice"), site.token("bob")
    with contextlib.ExitStack() as stack:
        for i in range(STREAMS_MAX):
            status(alice, f"127.1.{i // 250}.{i % 250 + 1}")
        assert status(alice, "127.2.0.1") == 503
        assert [status(bob, "127.2.0.2") for _ in range(10)] == 10 * [200]


def a_suspension_cuts_at_once(site):
    key = site.cluster.new_wallet("former")
    site.cluster.wallet("authority", "register observer --name former --party", key)
    token = site.token("former")
    stream = site.send("events", token).getresponse()

    site.cluster.wallet("authority", "set-party --set suspended --party", key)
    assert "set_party" not in read_until_cut(stream)
    conf = site.cluster.wallet_conf("former")
    for wanted, (status, answer) in (
        (401, site.get("status", token)),
        (403, sign_in(site.url, conf)),
    ):
        assert status == wanted and "is suspended" in str(answer), answer


def an_end_needs_no_block(site):
    key = site.add_device("guest", BOOK)
    token = site.token("guest")
    stream = site.send("events", token).getresponse()
    calendar = calendar_of(site, key, token)[0]
    for ms in 2000, 10000, 30000:  # a busy machine needs a later end
        end = now_ms() + ms
        fields = {"device": bytes.fromhex(key), "role": BOOK, "until": end}
        if site.alice.do("op_add_device", **fields)[0] == "granted":
            break

    read_until_cut(stream)
    assert now_ms() >= end and site.get("status", token)[0] == 401
    assert site.get(calendar)[0] == 403
    status, party = site.get("parties/" + key)
    assert status == 200 and "alice" not in str(party), party


def calendar_of(site, key, token):
    answer = site.get("calendars/" + key, token)[1]
    return "calendar.ics?operator={operator}&secret={secret}".format(**answer), answer["may_renew"]


def a_restart_does_not_admit_old_keys(site, token):
    """The token's key is replaced, but the genesis has it."""
    with stopped(site.cluster, site.cluster.json["nodes"][0]["name"]):
        site.cluster.script("restart", "web")
        site.wait_health(503)
        assert site.get("members", token)[0] == 503
    site.wait_health(200)
    assert site.get("members", token)[0] == 401


def a_calendar_has_a_secret_address(site):
    """A device's address and token outlast a restart, and a new key of its company."""
    cluster, alice = site.cluster, site.cluster.public_key("alice")
    site.add_device("clerk", BOOK)
    token, bobs = site.token("clerk"), site.token("bob")
    path, may_renew = calendar_of(site, alice, token)
    former_path, may_manage = calendar_of(site, alice, site.token("alice"))
    assert may_manage and not may_renew
    assert site.get("calendars/" + alice, bobs)[0] == 403
    assert site.get(path.replace(alice, cluster.public_key("bob")))[0] == 403

    former = site.token("alice")
    site.replace_key("alice", by="alice2")
    a_restart_does_not_admit_old_keys(site, former)
    assert b"BEGIN:VEVENT" in site.get(path)[1] and site.get(former_path)[0] == 403
    for name in "flight-log.csv?", "statement.csv?month=2027-01&":
        assert site.get(f"{name}operator={alice}", token)[0] == 200, name

    assert Signer(cluster, "alice2").do("op_renew_calendar")[0] == "granted"
    until(lambda: site.get(path)[0] == 403, 30, "the old address ends")
    assert site.get(calendar_of(site, alice, token)[0])[0] == 200


# ---- the browser ----


def a_new_key_opens_both_pages(site, driver):
    """Return the tab of the desk."""
    monitor = Page(driver, site.url)
    monitor.sees("#closed:not([hidden])", "You need a key")
    first_tab = driver.current_window_handle

    desk = Desk(driver, site.cluster, new_tab=True)
    desk.has("#view-keys > .details")  # the view is complete, and stays in place
    desk.press(".fold summary")
    desk.enter("#join input", "alice")
    desk.press("#join button")
    desk.has(".join-request .qr")
    key = desk.run("return document.querySelector('[data-key]').dataset.key")
    site.cluster.wallet("authority", f"register operator --name carol --party {key}")
    desk.sees("#party", "carol")

    driver.switch_to.window(first_tab)
    monitor.sees("main:not([hidden]) #pads", "haneda")
    driver.close()
    return desk.front()


def a_lost_token_is_renewed(desk):
    desk.go("book")
    desk.has("#offer .sign:not([aria-disabled=true])", 60)
    assert desk.run("return document.cookie") == ""
    desk.driver.execute_cdp_cmd("Network.clearBrowserCookies", {})
    desk.press("#offer .sign", 60)
    desk.sees("#booked", "Reserved", 60)


def address_on(desk):
    desk.go("statement")
    desk.has("#calendar")
    return desk.run("return document.querySelector('#calendar').href")


def a_manager_changes_the_address(desk):
    old = address_on(desk)
    assert b"BEGIN:VEVENT" in ask_url(old)[1]
    desk.press("#renew-calendar")
    desk.sees("#renewal .sentences", "stops working")
    desk.press("#renewal .sign")
    until(lambda: address_on(desk) != old, 30, "the desk has the new address")
    assert (ask_url(old)[0], ask_url(address_on(desk))[0]) == (403, 200)
    desk.go("flights")


def one_tab_does_not_lock_the_other_out(site, carol):
    """Bob's tab gets the cookie, with which carol's streams come back after a
    restart. Then his key is replaced while she is in the pilot's view."""
    cluster = site.cluster
    carol.press(".fly")
    carol.has("#verdict[data-reason]")
    leg = carol.run("return location.hash").partition("reservation=")[2][:32]
    bob = Desk(carol.driver, cluster, "bob", new_tab=True)
    assert cluster.public_key("bob") in address_on(bob)
    bob.driver.close()

    carol.front()
    cluster.script("stop", "web")
    carol.sees("#link", "No connection")
    site.restart()
    until(lambda: carol.read("#link") == [""], 30, "the desk has a connection")

    site.replace_key("bob", by="bob2")
    row = site.get("flights/" + leg, site.token("bob2"))[1]["flight"]
    place = "--port", row["port"], "--pad", row["pad"]
    cluster.wallet(row["port"], "close-pad", *place, "--reason", "ice")
    carol.sees("#verdict", "Revoked")
    until(lambda: carol.read("#link") == [""], 30, "the desk has a connection again")


def the_desk_reads_its_lists_with_the_cookie_of_another_company(site, carol):
    driver = carol.driver
    (cookie,) = driver.execute_cdp_cmd("Network.getAllCookies", {})["cookies"]
    fields = {name: cookie[name] for name in ("name", "domain", "path")}
    for view, element in ("statement", "#statement-sums"), ("flights", ".fly"):
        carol.go(view)
        driver.execute_cdp_cmd("Network.setCookie", {**fields, "value": site.token("bob")})
        carol.reload()
        carol.has(element, 60)


def the_option_opens_the_page(site):
    site.cluster.set_conf("web", "public = yes")
    site.restart()
    key = site.cluster.public_key("alice2")
    assert site.get("calendars/" + key)[1]["secret"] is None
    assert site.get("calendar.ics?operator=" + key)[0] == site.get("ports")[0] == 200


def test_web_closed():
    with Cluster(nodes=1, web=True) as cluster:
        site = Site(cluster)
        each_path_is_closed(site)
        the_handbook_signs_in(site)
        only_a_members_proof_for_this_server_counts(site)
        no_company_keeps_all_streams(site)
        phone = a_device_acts_for_its_company(site)
        lists_are_for_the_parties_concerned(site, phone)
        a_removal_cuts_at_once(site, phone)
        a_suspension_cuts_at_once(site)
        an_end_needs_no_block(site)
        a_calendar_has_a_secret_address(site)

        for port in "haneda", "kansai", "naha":  # no flight ends during the test
            cluster.wallet("authority", "set-port --name", port, "--lead", "1h")
        with browser() as driver:
            desk = a_new_key_opens_both_pages(site, driver)
            a_lost_token_is_renewed(desk)
            a_manager_changes_the_address(desk)
            the_desk_reads_its_lists_with_the_cookie_of_another_company(site, desk)
            one_tab_does_not_lock_the_other_out(site, desk)
            desk.check_console()
        the_option_opens_the_page(site)
