"""run/cluster/etcd.py -- asks an etcd whether the nodes can use it.

Nodes with another engine first ask etcd when the ledger changes to it. That is
too late to find a wrong address, so the launcher reads a key as they will.
"""

import http.client
import re
import ssl
from typing import NamedTuple
from urllib.parse import urlsplit

import signals
from installation import ROOT, shown
from programs import json_object

REQUEST_S = 3  # the timeout of a node
START_S = 5  # time for an etcd that is starting
READ_KEY = '{"key": "cGVyY2gv"}'  # perch/ in base64
NO_ACCESS = (
    "This script cannot give its nodes an etcd user or TLS certificates; use --etcd new, or see "
    f"{shown(ROOT / 'run/docs/operating/consensus.md')}"
)


class Fault(NamedTuple):
    text: str  # the cause and the fix
    may_pass: bool = False


def request(url: str, path: str, body: str | None = None) -> tuple[int, str]:
    """Return the status and the text of an answer. Like a node, use no proxy."""
    parts = urlsplit(url)
    kind = http.client.HTTPSConnection if parts.scheme == "https" else http.client.HTTPConnection
    connection = kind(parts.hostname or "", parts.port or kind.default_port, timeout=REQUEST_S)
    try:
        connection.request("POST" if body else "GET", parts.path.rstrip("/") + path, body)
        answer = connection.getresponse()
        return answer.status, answer.read(4096).decode(errors="replace")
    finally:
        connection.close()


def too_old(version: str) -> str | None:
    """Return the fault of an etcd whose gateway has no /v3/."""
    found = re.search(r"(\d+)\.(\d+)", version)
    if found and (int(found[1]), int(found[2])) < (3, 4):
        return f"etcd {found[0]} is too old; install 3.4 or newer"
    return None


def explain(url: str, status: int, text: str) -> Fault:
    """Find the cause of an answer that is not the key."""
    if re.search("user name is empty|permission denied|auth", text):
        return Fault(f"etcd wants a user name and a password. {NO_ACCESS}")
    if "HTTPS" in text:
        return Fault("etcd requires TLS; begin the address with https://")

    version = json_object(request(url, "/version")[1]).get("etcdserver")
    if not version:
        return Fault(
            f"this address belongs to another program, not to etcd (HTTP status {status}); use an "
            "address from etcd's --advertise-client-urls"
        )
    if status == 404:
        return Fault(
            too_old(str(version))
            or "etcd has no JSON gateway at this address; use etcd's client port, and set "
            "enable-grpc-gateway to true"
        )
    return Fault(
        f"etcd returned HTTP status {status} {text[:200]!r}; check that a majority of its members "
        "is running",
        may_pass=status >= 500,
    )


def ask_member(url: str) -> Fault | None:
    try:
        if not re.match("https?://[^/]", url):
            raise ValueError
        status, text = request(url, "/v3/kv/range", READ_KEY)
        if status == 200 and "header" in json_object(text):
            return None
        return explain(url, status, text)
    except ssl.SSLError as error:
        return Fault(
            f"the TLS connection failed ({error.reason}); if etcd does not use TLS, begin the "
            f"address with http://. {NO_ACCESS}"
        )
    except (ValueError, http.client.InvalidURL):
        return Fault("no URL recognised; expected an address like http://127.0.0.1:2379")
    except TimeoutError:
        return Fault(
            f"no answer within {REQUEST_S} s; check the firewall, and that a majority of etcd's "
            "members is running",
            may_pass=True,
        )
    except (ConnectionResetError, BrokenPipeError, http.client.HTTPException):
        return Fault(
            "the server closed the connection without a response; if etcd uses TLS, begin the "
            "address with https://, and if etcd runs with --listen-client-http-urls, use that "
            "address"
        )
    except OSError as error:
        return Fault(
            f"{error.strerror}; start etcd, or correct the address",
            may_pass=isinstance(error, ConnectionRefusedError),
        )


def why_unusable(urls: str) -> str | None:
    """Return None if one of these members answers, or else the fault of each."""
    faults: dict[str, Fault] = {}
    for _ in signals.attempts(START_S, pause=0.2):
        for url in urls.split() or [urls]:
            if not (fault := ask_member(url)):
                return None
            faults[url] = fault
            signals.check()
        if not any(fault.may_pass for fault in faults.values()):
            break
    return "the nodes cannot use this etcd cluster:" + "".join(
        f"\n  {url}: {fault.text}" for url, fault in faults.items()
    )
