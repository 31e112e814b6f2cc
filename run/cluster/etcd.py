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
    "The nodes of this script have no user and no certificates; use "
    f"--etcd new, or see {shown(ROOT / 'run/docs/operating/consensus.md')}"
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
        return f"this is etcd {found[0]}; install 3.4 or newer"
    return None


def explain(url: str, status: int, text: str) -> Fault:
    """Find the cause of an answer that is not the key."""
    if re.search("user name is empty|permission denied|auth", text):
        return Fault(f"it wants a user and a password. {NO_ACCESS}")
    if "HTTPS" in text:
        return Fault("it wants TLS; begin the address with https://")

    version = json_object(request(url, "/version")[1]).get("etcdserver")
    if not version:
        return Fault(
            f"another program answers (HTTP status {status}); give an "
            "address from etcd's --advertise-client-urls"
        )
    if status == 404:
        return Fault(
            too_old(str(version))
            or "etcd has no JSON gateway here; "
            "give its port for clients, and set enable-grpc-gateway "
            "to true"
        )
    return Fault(
        f"etcd answers {status} {text[:200]!r}; start a majority of its members",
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
            f"TLS fails ({error.reason}); if etcd has no TLS, begin "
            f"the address with http://. {NO_ACCESS}"
        )
    except (ValueError, http.client.InvalidURL):
        return Fault("this is no URL; write it like http://127.0.0.1:2379")
    except TimeoutError:
        return Fault(
            f"no answer in {REQUEST_S} s; check the firewall, and "
            "start a majority of etcd's members",
            may_pass=True,
        )
    except (ConnectionResetError, BrokenPipeError, http.client.HTTPException):
        return Fault(
            "it ends the connection without an answer; if etcd has "
            "TLS, use https://, and if it has "
            "--listen-client-http-urls, give that address"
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
    return "no node can use this etcd:" + "".join(
        f"\n  {url}: {fault.text}" for url, fault in faults.items()
    )
