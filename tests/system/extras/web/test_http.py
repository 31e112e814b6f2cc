"""tests/system/extras/web/test_http.py -- perch-web and perch-airway have one HTTP server, so
they treat a client in the same way. unit_http_server tests the server itself.
"""

# test: ci needs=web,airway

import contextlib
import http.client
import json
import re
import resource
import socket
from typing import NamedTuple

import pytest

from cluster import Cluster, until


class Server(NamedTuple):
    metrics_prefix: str
    host: str
    port: int
    post_path: str  # a route that takes a body
    connections_max: int  # for clients without a token

    def connect(self, source="127.0.0.1"):
        return http.client.HTTPConnection(self.host, self.port, 120, (source, 0))


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1, web=True, airway=True) as running:
        yield running


@pytest.fixture(params=["web", "airway"])
def server(request, cluster):
    settings = (cluster.dir / "conf" / f"{request.param}.conf").read_text()
    host, port = re.search(r'^listen = "(.*):(\d+)"', settings, re.M).groups()
    own = {"web": ("/api/v1/plan", 1000), "airway": ("/asset/api/droneport/reserve", 256)}
    found = Server(f"perch_{request.param}", host, int(port), *own[request.param])
    until(lambda: ask(found.connect(), "GET", "/healthz")[0].status == 200, 20, "it is healthy")
    return found


def ask(link, method, path, **more):
    link.request(method, path, **more)
    response = link.getresponse()
    return response, response.read()


def test_the_health_check(server):
    response, body = ask(server.connect(), "GET", "/healthz")
    assert json.loads(body) == {"status": "ok"}
    assert response.headers["Cache-Control"] == "no-store"


@pytest.mark.parametrize("path", ["/healthz", "/awshealth/check.html", "/nothing"])
def test_head_is_get_without_the_body(server, path):
    link = server.connect()
    head, _ = ask(link, "HEAD", path)
    # A body after the first response would be taken for the second one.
    get, body = ask(link, "GET", path)
    assert head.status == get.status
    assert head.headers["Content-Type"] == get.headers["Content-Type"]
    assert int(head.headers["Content-Length"]) == len(body)


def test_a_refusal_keeps_the_connection(server):
    link = server.connect()
    response, _ = ask(link, "PATCH", server.post_path, body=b"ignored")
    assert response.status == {"perch_web": 405, "perch_airway": 404}[server.metrics_prefix]
    assert not response.will_close
    assert ask(link, "GET", "/healthz")[0].status == 200


def test_metrics_count_the_answers(server):
    link = server.connect()

    def sample(name):
        text = ask(link, "GET", "/metrics")[1].decode()
        found = re.search(rf"^{server.metrics_prefix}_{re.escape(name)} (\d+)$", text, re.M)
        return int(found[1]) if found else 0

    before = sample('answers_total{code="404"}')
    assert ask(link, "GET", "/nothing")[0].status == 404
    assert sample('answers_total{code="404"}') == before + 1
    assert sample("connections") > 0


def test_silent_connections_evict_only_their_own_address(server):
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    older = server.connect("127.0.0.2")
    assert ask(older, "GET", "/healthz")[0].status == 200

    with contextlib.ExitStack() as stack:
        silent = [
            stack.enter_context(
                socket.create_connection((server.host, server.port), 120, ("127.0.0.3", 0))
            )
            for _ in range(server.connections_max + 20)
        ]
        assert ask(server.connect("127.0.0.4"), "GET", "/healthz")[0].status == 200
        assert silent[0].recv(1) == b""
        assert ask(older, "GET", "/healthz")[0].status == 200
