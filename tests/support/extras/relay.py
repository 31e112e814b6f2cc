"""tests/support/extras/relay.py -- a web server in front of perch-web that lies, or
loses messages, as a test wants.

    with Relay(cluster) as relay:
        relay.hooks["transactions"] = lambda body, forward: forward()

A hook has the name of a path below /api/v1/, without its arguments, or the whole
path of a file. It gets the request's body, and forward(), which asks perch-web.
Both return (status, body). If the hook returns None, the connection closes without
an answer. So it does for each path in `lost`, where "*" stands for all. `paths`
has the paths of all requests.
"""

import contextlib
import http.client
import http.server
import re
import threading
import urllib.parse

from browser import address

OWN_HEADERS = ("connection", "content-length", "transfer-encoding", "etag", "cache-control")


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        name = re.match(r"(/api/v1/(\w+))?", self.path)[2]
        is_lost = self.server.lost & {self.path, "*"}
        self.server.paths.append(self.path)
        if is_lost:
            return
        hook = self.server.hooks.get(name or self.path, lambda _, forward: forward())
        headers = []

        def ask():
            link = http.client.HTTPConnection(self.server.behind, timeout=120)
            link.request(
                self.command,
                self.path,
                body or None,
                {
                    key: value
                    for key, value in self.headers.items()
                    if key.lower() not in ("accept-encoding", "if-none-match")
                },
            )
            answer = link.getresponse()
            headers[:] = answer.getheaders()
            return answer

        def forward():
            with ask() as answer:
                return answer.status, answer.read()

        # Either side may leave at any time.
        with contextlib.suppress(OSError, http.client.HTTPException):
            if name == "events":
                with ask() as answer:
                    self.begin(answer.status, headers)
                    while chunk := answer.read1():
                        self.wfile.write(chunk)
            elif result := hook(body, forward):
                self.begin(result[0], headers)
                self.wfile.write(result[1])

    do_POST = do_HEAD = do_GET

    def begin(self, status, headers):
        self.send_response_only(status)
        for key, value in headers:
            if key.lower() not in OWN_HEADERS:
                self.send_header(key, value)
        self.send_header("Cache-Control", "no-store")
        self.end_headers()


class Relay(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, cluster):
        super().__init__(("127.0.0.1", 0), Handler)
        page = urllib.parse.urlsplit(address(cluster))
        self.hooks = {}
        self.lost = set()
        self.paths = []
        self.behind = page.netloc
        self.desk = f"http://127.0.0.1:{self.server_address[1]}/desk/#demo={page.fragment}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()
