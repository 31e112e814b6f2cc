"""tests/support/web_session.py -- sign in to perch-web of a closed network."""

import json
import urllib.error
import urllib.request

from cluster import BIN, run
from networks import change_genesis


def close_network(cluster):
    """Let only enrolled keys read a cluster that has a page. This begins its ledger again."""
    change_genesis(cluster, "observers = anyone", "observers = enrolled")
    page = cluster.new_wallet("page")
    cluster.wallet("authority", f"register observer --name page --party {page}")
    cluster.set_conf("web", f'key = "{cluster.dir}/keys/page.key"')
    cluster.script("restart", "evaluator")
    cluster.script("restart", "web")


def ask_url(url, method="GET", headers=()):
    """Return the status and the bytes of an answer, also of an error."""
    request = urllib.request.Request(url, headers=dict(headers), method=method)
    try:
        with urllib.request.urlopen(request, timeout=60) as answer:
            return answer.status, answer.read()
    except urllib.error.HTTPError as error:
        return error.code, error.read()


def sign_in(site, conf, signed_for=None):
    """Sign in with a wallet's settings. Return the status and the answer."""
    challenge = json.loads(ask_url(site + "/api/v1/challenge")[1])["challenge"]
    code, proof, err = run(
        BIN / "perch-wallet", "sign-in", signed_for or site, challenge, "--config", conf
    )
    assert code == 0, err
    status, body = ask_url(site + "/api/v1/session", "POST", {"X-Perch-Proof": proof.strip()})
    return status, json.loads(body)


def bearer(token):
    return {"Authorization": "Bearer " + token}
