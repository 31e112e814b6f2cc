"""tests/system/extras/web/test_web_origin.py -- each script of perch-web's origin can use the
desk's keys, so a real browser must run none but ours. It also books through the
handbook's proxy with TLS. Skipped without Selenium, or nginx.
"""

# test: ci busy needs=web

import functools
import http.server
import os
import re
import shutil
import tempfile
import threading
import urllib.error
import urllib.request
from pathlib import Path
from shlex import split

import pytest

from browser import Page, address, browser
from cluster import ROOT, Cluster, run, until
from desk import Desk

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
DIRECTIVES = {
    "require-trusted-types-for",
    "trusted-types",
    "style-src-attr",
    "style-src-elem",
    "img-src",
    "frame-src",
    "form-action",
    "connect-src",
    "base-uri",
}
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
        until(
            lambda: set(driver.execute_script("return refused")) == DIRECTIVES,
            60,
            f"/{path} refuses all of it",
        )


def only_our_scripts_run(driver, site, elsewhere):
    """This holds also in a browser without trusted types."""
    first = driver.current_window_handle
    driver.switch_to.new_window("tab")
    driver.execute_cdp_cmd(
        "Page.addScriptToEvaluateOnNewDocument", {"source": FOREIGN_SCRIPTS % elsewhere}
    )
    driver.get(site + "desk/")
    until(
        lambda: (
            {"script-src-elem inline", f"script-src-elem {elsewhere}"}
            <= set(driver.execute_script("return refused"))
        ),
        60,
        "both are refused",
    )
    assert not driver.execute_script("return window.hasRun"), "a script ran"
    # The desk may reload now, because a script has failed. Our script ends with its tab.
    driver.close()
    driver.switch_to.window(first)


def data_have_no_origin(driver, site, _):
    """A document without an origin has no access to the keys."""
    for path in "api/v1/status", "metrics", "nothing.html":
        driver.get(site + path)
        assert driver.execute_script("return origin") == "null", path
    for path in (
        "",
        "icon.svg",
        "api/v1/genesis",
        "api/v1/events",
        "lab",
        "check",
        "api/v1/calendar.ics",
    ):
        headers = headers_of(site + path)
        assert (
            headers["X-Content-Type-Options"] == "nosniff"
            and "frame-ancestors 'none'" in headers["Content-Security-Policy"]
        ), (path, str(headers))


def another_site_has_no_hold(driver, site, elsewhere):
    """It can neither frame the desk, nor steer a window that it has opened."""
    driver.get(elsewhere)
    driver.execute_async_script(
        "const [src, onload] = arguments; document.body.append("
        "Object.assign(document.createElement('iframe'), {src, onload}))",
        site + "desk/",
    )
    driver.switch_to.frame(0)
    assert driver.execute_script("return location.href") != site + "desk/", "the desk is in a frame"
    driver.switch_to.default_content()

    driver.execute_script("window.opened = open(arguments[0])", site + "desk/")
    until(
        lambda: driver.execute_script("return opened.closed"), 60, "the opener has lost the window"
    )


def test_web_origin():
    with (
        Cluster(nodes=1, web=True) as cluster,
        browser() as driver,
        tempfile.TemporaryDirectory(prefix="perch-test-") as folder,
    ):
        Path(folder, "index.html").write_text("<p>another site")
        other = http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(Quiet, directory=folder)
        )
        threading.Thread(target=other.serve_forever, daemon=True).start()

        for test in (
            pages_keep_to_themselves,
            only_our_scripts_run,
            data_have_no_origin,
            another_site_has_no_hold,
        ):
            test(driver, address(cluster).split("#")[0], f"http://127.0.0.1:{other.server_port}/")


def start_proxy(cluster, folder):
    """Follow the handbook, with free ports and our own certificate. Return the
    port with TLS."""
    text = Path(ROOT, "run/docs/extras/web/serve.md").read_text()
    text = text.split("\n## With nginx")[1].split("\n## ")[0]
    blocks = dict(re.findall(r"^```(\w+)\n(.*?)^```", text, re.M | re.S))
    for line in blocks["ini"].splitlines():
        cluster.set_conf("web", line)
    cluster.script("restart", "web")

    code, _, err = run(
        *split("openssl req -x509 -newkey rsa:2048 -nodes"),
        "-subj",
        "/CN=" + NAME,
        *split("-keyout perch.key -out perch.pem"),
        cwd=folder,
    )
    assert code == 0, err

    port, server = cluster.free_ports(1), blocks["nginx"]
    for pattern, ours in (
        (r"listen \[::\].*", ""),
        ("listen 443", f"listen 127.0.0.1:{port}"),
        ("/etc/ssl/(private/)?", ""),
        ("http://127.0.0.1:8080", address(cluster).split("/#")[0]),
    ):
        server = re.sub(pattern, ours, server)
    Path(folder, "nginx.conf").write_text(NGINX_FRAME % server)
    cluster.start("nginx", NGINX, "-p", folder, "-c", "nginx.conf")
    return port


@pytest.mark.separate
def test_behind_nginx():
    if NGINX is None:
        pytest.skip("there is no nginx; install Debian's nginx-light")
    with (
        tempfile.TemporaryDirectory(prefix="perch-test-") as folder,
        Cluster(nodes=1, web=True) as cluster,
        browser(
            "--ignore-certificate-errors",
            "--no-proxy-server",
            f"--host-resolver-rules=MAP {NAME} 127.0.0.1",
        ) as driver,
    ):
        port = start_proxy(cluster, folder)
        desk = Desk(
            driver,
            cluster,
            "alice",
            at=f"https://{NAME}:{port}/desk/#demo={address(cluster).split('#')[1]}",
        )
        desk.press("#offer .sign", 60)
        desk.sees("#booked", "Reserved", 60)

        driver.execute_async_script(FIRST_EVENT)
        assert (
            headers_of(address(cluster).split("#")[0] + "api/v1/events")["X-Accel-Buffering"]
            == "no"
        ), "nginx may hold events back"
        assert "--proxy" not in cluster.log("web"), "perch-web distrusts the proxy"
        desk.check_console()
