"""run/cluster/airway.py -- the settings of perch-airway, and a token for it."""

import base64
import hmac
import json
import os
import time

from console import Failure
from layout import OPERATORS, Cluster, read, write

SECRET = "keys/airway.jwk"  # signs the tokens
TOKEN_S = 86400


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def write_airway(cluster: Cluster, more: list[str]) -> None:
    """Write the settings, and the secret unless it exists."""
    secret = cluster.dir / SECRET
    if not read(secret):
        key = {"kty": "oct", "k": base64url(os.urandom(48))}
        write(secret, json.dumps(key), mode=0o600)
    secret.chmod(0o600)

    write(
        cluster.conf("airway"),
        f'genesis = "{cluster.genesis}"',
        f'data = "{cluster.data("airway")}"',
        f'listen = "127.0.0.1:{cluster.airway_port}"',
        *(f'company = "{name}={cluster.key(name)}"' for name in OPERATORS),
        "owner = alice",
        "# Alice is also the airway's operator, and Bob lets her withdraw his flights.",
        'rescind = "bob=alice"',
        "no-outside-ports = yes",
        *(f'controller = "{cluster.key(port)}"' for port in cluster.ports),
        f'jwt-keys = "{secret}"',
        "jwt-issuer = demo",
        "jwt-audience = airway",
        *more,
    )


def first_call(cluster: Cluster) -> str:
    """Return a call of perch-airway, with a token of alice. No file has the
    token."""
    path = cluster.dir / SECRET
    try:
        secret = base64.urlsafe_b64decode(json.loads(read(path))["k"] + "==")
    except (ValueError, LookupError, TypeError):
        raise Failure(
            f"{path} contains no valid key for signing tokens; stop the cluster with down, remove "
            "this file, and run up again"
        ) from None

    claims = {
        "iss": "demo",
        "aud": "airway",
        "operator_id": "alice",
        "exp": int(time.time()) + TOKEN_S,
    }
    signed = ".".join(base64url(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    signature = base64url(hmac.digest(secret, signed.encode(), "sha256"))
    return (
        f"curl http://127.0.0.1:{cluster.airway_port}/asset/api/droneport/"
        f"info/list -H 'Authorization: Bearer {signed}.{signature}'"
    )
