#!/usr/bin/env python3
"""tests/system/web_origin.py -- each script of perch-web's origin can use the
desk's keys, so a real browser must run none but ours. It also books through the
handbook's proxy with TLS. Exit code 77 (skipped) without Selenium, or nginx.
"""
import functools
import http.server
import os
import pathlib
import re
import shutil
import sys
import tempfile
import threading
import urllib.error
import urllib.request

sys.path.insert(0, sys.path[0] + "/../support")
from browser import Page, address, browser  # noqa: E402
from cluster import ROOT, Cluster, expect, main, run, skip, until  # noqa: E402
from desk import Desk  # noqa: E402

NAME = "perch.example.com"
NGINX = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
NGINX_FRAME = """
daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
http {
    access_log off; client_body_temp_path tmp; proxy_temp_path tmp;
    fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
    %s
}"""
FIRST_EVENT = """
const source = new EventSource("/api/v1/events");
source.addEventListener("status", () => arguments[0](source.close()));
"""

# Try harmless things, and collect the directives that refuse them.
TRY = """
const [elsewhere] = arguments;
const add = (name, values) => document.body.appendChild(
    Object.assign(document.createElement(name), values));
window.refused = [];
addEventListener("securitypolicyviolation",
    (event) => refused.push(event.effectiveDirective));

for (const attempt of [
    () => add("p", {innerHTML: "<b>bold</b>"}),
    () => trustedTypes.createPolicy("worker", {}),
    () => add("p").setAttribute("style", "color: red"),
    () => add("style", {textContent: "p {color: red}"}),
    () => add("img", {src: elsewhere}),
    () => add("iframe", {src: elsewhere}),
    () => add("form", {action: elsewhere}).submit(),
    () => fetch(elsewhere).catch(() => {}),
    () => document.head.append(add("base", {href: elsewhere})),
]) {
    try {
        attempt();
    } catch {
        // The event says the same.
    }
}
"""
DIRECTIVES = {"require-trusted-types-for", "trusted-types", "style-src-attr",
              "style-src-elem", "img-src", "frame-src", "form-action",
              "connect-src", "base-uri"}
# A script's address must be of a trusted type. Take the page's own, before it.
FOREIGN_SCRIPTS = """
const maker = trustedTypes.createPolicy("worker",
    {createScript: String, createScriptURL: String});
window.refused = [];
addEventListener("securitypolicyviolation", ({effectiveDirective, blockedURI}) =>
    refused.push(effectiveDirective + " " + blockedURI));
addEventListener("DOMContentLoaded", () => {
    const add = (values) => document.body.append(
        Object.assign(document.createElement("script"), values));
    add({text: maker.createScript("window.hasRun = true")});
    add({src: maker.createScriptURL("%s")});
});
"""


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


def headers_of(url):
    try:
        with urllib.request.urlopen(url, timeout=60) as answer:
            return answer.headers
    except urllib.error.HTTPError as error:
        return error.headers


def pages_keep_to_themselves(driver, site, elsewhere):
    for path in "", "desk/":
        Page(driver, site + path).sees("h1", "Perch")
        driver.execute_script(TRY, elsewhere)
        until(lambda: set(driver.execute_script("return refused")) ==
              DIRECTIVES, 60, "/%s refuses all of it" % path)


def only_our_scripts_run(driver, site, elsewhere):
    """This holds also in a browser without trusted types."""
    added = driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument",
                                   {"source": FOREIGN_SCRIPTS % elsewhere})
    driver.get(site + "desk/")
    driver.execute_cdp_cmd("Page.removeScriptToEvaluateOnNewDocument", added)
    until(lambda: {"script-src-elem inline", "script-src-elem " + elsewhere} <=
          set(driver.execute_script("return refused")), 60, "both are refused")
    expect(not driver.execute_script("return window.hasRun"), "a script ran")


def data_have_no_origin(driver, site, _):
    """A document without an origin has no access to the keys."""
    for path in "api/v1/status", "metrics", "nothing.html":
        driver.get(site + path)
        expect(driver.execute_script("return origin") == "null", path)
    for path in ("", "icon.svg", "api/v1/genesis", "api/v1/events", "lab",
                 "check", "api/v1/calendar.ics"):
        headers = headers_of(site + path)
        expect(headers["X-Content-Type-Options"] == "nosniff" and
               "frame-ancestors 'none'" in headers["Content-Security-Policy"],
               (path, str(headers)))


def another_site_has_no_hold(driver, site, elsewhere):
    """It can neither frame the desk, nor steer a window that it has opened."""
    driver.get(elsewhere)
    driver.execute_async_script(
        "const [src, onload] = arguments; document.body.append("
        "Object.assign(document.createElement('iframe'), {src, onload}))",
        site + "desk/")
    driver.switch_to.frame(0)
    expect(driver.execute_script("return location.href") != site + "desk/",
           "the desk is in a frame")
    driver.switch_to.default_content()

    driver.execute_script("window.opened = open(arguments[0])", site + "desk/")
    until(lambda: driver.execute_script("return opened.closed"), 60,
          "the opener has lost the window")


def web_origin():
    with Cluster(nodes=1, web=True) as c, browser() as driver, \
            tempfile.TemporaryDirectory(prefix="perch-test-") as folder:
        pathlib.Path(folder, "index.html").write_text("<p>another site")
        other = http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(Quiet, directory=folder))
        threading.Thread(target=other.serve_forever, daemon=True).start()

        for test in (pages_keep_to_themselves, only_our_scripts_run,
                     data_have_no_origin, another_site_has_no_hold):
            test(driver, address(c).split("#")[0],
                 "http://127.0.0.1:%d/" % other.server_port)


def start_proxy(c, folder):
    """Follow the handbook, with free ports and our own certificate. Return the
    port with TLS."""
    text = pathlib.Path(ROOT, "run/docs/operating/web.md").read_text()
    blocks = dict(re.findall(r"^```(\w+)\n(.*?)^```", text, re.M | re.S))
    for line in blocks["ini"].splitlines():
        c.set_conf("web", line)
    c.script("restart", "web")

    code, _, err = run("openssl", "req", "-x509", "-newkey", "rsa:2048",
                       "-nodes", "-subj", "/CN=" + NAME, "-keyout", "perch.key",
                       "-out", "perch.pem", cwd=folder)
    expect(code == 0, err)

    port, server = c.free_ports(1), blocks["nginx"]
    for pattern, ours in ((r"listen \[::\].*", ""),
                          ("listen 443", "listen 127.0.0.1:%d" % port),
                          ("/etc/ssl/(private/)?", ""),
                          ("http://127.0.0.1:8080", address(c).split("/#")[0])):
        server = re.sub(pattern, ours, server)
    pathlib.Path(folder, "nginx.conf").write_text(NGINX_FRAME % server)
    c.start("nginx", NGINX, "-p", folder, "-c", "nginx.conf")
    return port


def behind_nginx():
    if NGINX is None:
        skip("there is no nginx; install Debian's nginx-light")
    with tempfile.TemporaryDirectory(prefix="perch-test-") as folder, \
            Cluster(nodes=1, web=True) as c, \
            browser("--ignore-certificate-errors", "--no-proxy-server",
                    "--host-resolver-rules=MAP %s 127.0.0.1" % NAME) as driver:
        port = start_proxy(c, folder)
        desk = Desk(driver, c, "alice", at="https://%s:%d/desk/#demo=%s" % (
            NAME, port, address(c).split("#")[1]))
        desk.press("#offer .sign", 60)
        desk.sees("#booked", "Reserved", 60)

        driver.execute_async_script(FIRST_EVENT)
        expect(headers_of(address(c).split("#")[0] + "api/v1/events")[
            "X-Accel-Buffering"] == "no", "nginx may hold events back")
        expect("--proxy" not in c.log("web"), "perch-web distrusts the proxy")
        desk.check_console()


if __name__ == "__main__":
    main(web_origin, apart=[behind_nginx])
