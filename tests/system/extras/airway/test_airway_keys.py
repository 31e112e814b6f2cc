"""tests/system/extras/airway/test_airway_keys.py -- perch-airway uses each key and token, or names
it with the reason. And a problem with one company's key harms no other one."""

# test: ci needs=airway

import base64
import datetime
import json
import time
from pathlib import Path

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

import airways
from airways import API_KEY, Caller, Service, at, element, jwk, new_id, token
from cluster import Cluster, until
from networks import change_genesis


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


@pytest.fixture(scope="module", autouse=True)
def service(cluster):
    cluster.new_wallet("dave")  # not on the ledger
    return Service(cluster, "first", "--company", f"dave={cluster.dir}/keys/dave.key")


def new_key():
    return ec.generate_private_key(ec.SECP256R1())


def status_with(service, text):
    return Caller(service, Authorization="Bearer " + text).ask("GET", "/info/detail/naha")[0]


def logs(cluster, service, text):
    until(lambda: text in cluster.log(service.name), 20, "the log has: " + text)


def publish(service, *keys):
    """Return when the service has read these keys."""
    mark = new_key()
    service.set_keys(json.dumps({"keys": [jwk(mark), *keys]}))
    until(lambda: status_with(service, token("alice", mark)) == 200, 20, "the keys are read")


def pem(key):
    return (
        key.public_key()
        .public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)
        .decode()
    )


def certificate(key, signer):
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "login")])
    return (
        x509.CertificateBuilder(
            name,
            name,
            key.public_key(),
            1,
            datetime.datetime(2020, 1, 1),
            datetime.datetime(2021, 1, 1),
        )
        .sign(signer, hashes.SHA256())
        .public_bytes(serialization.Encoding.PEM)
        .decode()
    )


def test_tokens(service):
    alice, bob = Caller(service, "alice"), Caller(service, "bob")
    [made] = alice.book(element("naha", 210))
    now, foreign = int(time.time()), ec.generate_private_key(ec.SECP256R1())
    body = token("alice").split(".")[1]
    head, _, signature = token("bob").split(".")
    texts = set()
    for wrong in (
        None,
        "",
        "a.b.c",
        token("alice", key=foreign),
        ".".join([head, body, signature]),
        token("alice", None, "none"),
        token("alice", headers={"crit": ["x"], "x": 1}),
        *[
            token("alice", **claims)
            for claims in (
                {"exp": now - 1},
                {"exp": None},
                {"exp": str(2 * now)},
                {"nbf": now + 3600},
                {"nbf": "0"},
                {"aud": "other"},
                {"aud": ["a", "b"]},
                {"aud": None},
                {"iss": "other"},
                {"iss": None},
                {"operator_id": None},
            )
        ],
    ):
        caller = Caller(service, **({} if wrong is None else {"Authorization": "Bearer " + wrong}))
        texts.add(caller.refused(401, "POST", "/reserve", {"data": [element("naha", 220)]}))
    for caller in alice, Caller(service, ASSET_API_Key="wrong"):
        texts.add(caller.refused(401, "GET", "/info/publicDataExtract"))
    Caller(service, ASSET_API_Key=API_KEY).refused(401, "GET", "/info/list")
    assert len(texts) == 1
    assert status_with(service, token("alice", aud=["other", "asset"])) == 200
    assert status_with(service, token("carol")) == 403
    text = Caller(service, "dave").refused(
        403, "POST", "/reserve", {"data": [element("naha", 220)]}
    )
    assert "ask the authority" in text, text
    texts = {
        bob.refused(403, "GET", "/reserve/detail/" + made),
        bob.refused(
            403, "PUT", "/reserve", {"dronePortReservationId": made, "routeReservationId": ""}
        ),
        bob.refused(403, "DELETE", "/reserve/" + made, dronePortReservationIdFlag="true"),
        bob.refused(403, "DELETE", "/info/naha"),
    }
    assert len(texts) == 1
    assert alice.listed(timeFrom=at(210), timeTo=at(230)) == [made]

    def is_accepted_first():
        short = token("alice", exp=time.time() + 0.5)
        return status_with(service, short) == 200 and short

    short = until(is_accepted_first, 20, "a short token is accepted")
    until(lambda: status_with(service, short) == 401, 20, "it expires")


def test_new_keys(cluster, service):
    big, other = (rsa.generate_private_key(65537, 2048), ec.generate_private_key(ec.SECP256R1()))
    old = token("alice")
    assert status_with(service, old) == 200
    service.set_keys(
        json.dumps(
            {
                "keys": [
                    {"kty": "OKP", "crv": "Ed25519", "x": "AA"},
                    jwk(other, kid="one"),
                    jwk(airways.KEY, use="enc"),
                    jwk(big, kid="two"),
                ]
            }
        )
    )
    until(lambda: status_with(service, old) == 401, 20, "the old key is gone")
    for algorithm, kid, status in (
        ("RS256", "two", 200),
        ("PS256", None, 200),
        ("RS256", "one", 401),
    ):
        assert status_with(service, token("alice", big, algorithm, kid and {"kid": kid})) == status
    service.set_keys("{")
    until(lambda: "old keys stay" in cluster.log(service.name), 20, "it is logged")
    assert status_with(service, token("alice", other)) == 200
    for key, algorithm, gone in (
        (big, "RS512", token("alice", other)),
        (airways.KEY, "ES256", token("alice", big, "RS256")),
    ):
        service.set_keys(
            key.public_key()
            .public_bytes(
                serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo
            )
            .decode()
        )
        until(lambda: status_with(service, gone) == 401, 20, "PEM is read")
        assert status_with(service, token("alice", key, algorithm)) == 200


def test_certificates(cluster, service):
    """Only a certificate's own key counts: neither its dates nor its signer."""
    signer, small, big = new_key(), new_key(), rsa.generate_private_key(65537, 2048)
    service.set_keys(
        "subject=login\n"
        + certificate(small, signer)
        + certificate(big, signer)
        + certificate(rsa.generate_private_key(65537, 1024), signer)
        + "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
    )

    until(
        lambda: status_with(service, token("alice", small)) == 200, 20, "the certificates are read"
    )
    for text, status in (
        (token("alice", big, "RS256"), 200),
        (token("alice", signer), 401),
        (token("alice"), 401),
    ):
        assert status_with(service, text) == status, text
    logs(cluster, service, f"key number 3 of {service.keys}: it is too short")
    logs(cluster, service, f"key number 4 of {service.keys}: it is neither a public key")


def test_withdrawn_keys(cluster, service):
    cached = token("alice")
    for text in (
        '{"keys": []}',
        '{"keys": null}',
        "{}",
        json.dumps({"keys": [jwk(airways.KEY, use="enc")]}),
        pem(ed25519.Ed25519PrivateKey.generate()),
    ):
        service.set_keys(pem(new_key()) + pem(airways.KEY))
        until(lambda: status_with(service, cached) == 200, 20, "it is taken")
        service.set_keys(text)
        until(lambda: status_with(service, cached) == 401, 20, "it is gone")
    logs(cluster, service, "every token is refused")


def test_a_shared_secret_needs_a_private_file(cluster, service):
    secret = b"0123456789abcdef" * 3
    signed = token("alice", secret, "HS256")
    key = {"kty": "oct", "k": base64.urlsafe_b64encode(secret).decode()}
    publish(service, jwk(airways.KEY))
    service.keys.chmod(0o644)
    service.keys.write_text(json.dumps({"keys": [key, jwk(airways.KEY)]}))
    until(
        lambda: status_with(service, signed) == 401 and "chmod 600" in cluster.log(service.name),
        20,
        "the file is refused",
    )
    service.keys.chmod(0o600)
    until(lambda: status_with(service, signed) == 200, 20, "the secret is read")


def test_a_failed_download_withdraws_nothing(cluster, service):
    publish(service, jwk(airways.KEY))
    for text in (
        "",
        '{"keys": [',
        '{"error": "busy"}',
        pem(new_key()) + pem(airways.KEY)[:-40],
        None,
    ):
        before = cluster.log(service.name).count("old keys stay")
        if text is None:
            Path(service.keys).unlink()
        else:
            service.set_keys(text)
        until(lambda: cluster.log(service.name).count("old keys stay") > before, 20, "it is logged")
        assert status_with(service, token("alice")) == 200, text


def test_unusual_numbers(service):
    """Issuers drop a leading zero, add one, or write plain base64."""
    short = until(
        lambda: next(
            (
                key
                for key in (new_key() for _ in range(999))
                if key.public_key().public_numbers().x >> 248 == 0
            ),
            None,
        ),
        60,
        "a key whose x is short",
    )
    long, big = new_key(), rsa.generate_private_key(65537, 2048)

    def number(value, size):
        return base64.b64encode(value.to_bytes(size, "big")).decode()

    publish(
        service,
        *[jwk(new_key()) for _ in range(30)],
        jwk(short, x=number(short.public_key().public_numbers().x, 31)),
        jwk(long, y=number(long.public_key().public_numbers().y, 33)),
        jwk(big, n=number(big.public_key().public_numbers().n, 257)),
    )
    for text in (
        token("alice", short),
        token("alice", long),
        token("alice", big, "RS256", roles=500 * [20 * "r"]),
    ):
        assert status_with(service, text) == 200, text


def test_names_what_it_cannot_use(cluster):
    service, key = Service(cluster, "names"), new_key()
    reasons = {
        "edwards": ({"kty": "OKP", "crv": "Ed25519", "x": "AA"}, "its type"),
        "koblitz": (jwk(key, crv="secp256k1"), "its curve"),
        "beside": (jwk(key, y=jwk(key)["x"]), "its key parameters"),
        "chain": ({"kty": "RSA", "x5c": ["AA"]}, "its key parameters"),
        "weak": (jwk(rsa.generate_private_key(65537, 1024)), "it is too short"),
        "wraps": (jwk(key, key_ops=["wrapKey"]), "its field use"),
    }
    publish(
        service,
        *[{**one, "kid": kid} for kid, (one, _) in reasons.items()],
        7,
        *[jwk(new_key(), kid="spare") for _ in range(58)],
    )
    for kid, (_, reason) in reasons.items():
        logs(cluster, service, f"key {kid} of {service.keys}: {reason}")
    logs(cluster, service, "key number 8 of")
    logs(cluster, service, "the last 2 keys")

    for text, reason in (
        (token("alice", key, headers={"kid": "wraps"}), "wraps of --jwt-keys: its field use"),
        (
            token("alice", key, headers={"kid": "other"}),
            "other of --jwt-keys: the file has no such key",
        ),
        (token("alice", key, headers={"kid": "spare"}), "has not signed"),
        (token("alice", ed25519.Ed25519PrivateKey.generate(), "EdDSA"), "alg EdDSA"),
        (token("alice", headers={"crit": ["x"], "x": 1}), "has crit"),
        ("opaque", "not a signed JWT"),
    ):
        # The log drops a line that comes too often.
        until(
            lambda: status_with(service, text) == 401 and reason in cluster.log(service.name),
            30,
            reason,
        )
    service.stop()


def test_names_more_keys_than_the_log_repeats(cluster, service):
    names = [f"old-{i}" for i in range(40)]
    publish(service, jwk(airways.KEY), *[{"kty": "OKP", "kid": name} for name in names])
    for name in names:
        logs(cluster, service, f"key {name} of")


def test_one_key_is_suspended_and_replaced(cluster, service):
    """Alice is the first company, whose key the service connects with."""
    first = service
    first.stop()
    change_genesis(cluster, "observers = anyone", "observers = enrolled")
    cluster.script("restart", "evaluator")
    node = cluster.json["nodes"][0]["name"]
    service, minutes = Service(cluster, "closed"), iter(range(0, 1000, 10))

    def post(company, group=None):
        return Caller(service, company).ask(
            "POST", "/reserve", {"data": [element("naha", next(minutes), group=group)]}
        )

    def bob_books():
        status, answer = post("bob")
        assert status == 200, answer

    group, old = new_id(), cluster.public_key("alice")
    [made] = post("alice", group)[1]["dronePortReservationIds"]

    cluster.wallet("authority", f"set-party --party {old} --set suspended --quota 1000")
    status, answer = post("alice")
    assert status == 403 and "suspended" in answer["errorDetail"], answer
    for path in "/reserve/list", "/info/list":
        assert "suspended" in Caller(service, "alice").refused(403, "GET", path)
    bob_books()
    logs(cluster, service, "connecting with the key of " + airways.COMPANIES["bob"])

    cluster.wallet("authority", f"replace-key --party {old} --by", cluster.new_wallet("alice2"))
    cluster.wallet("authority", "set-party --set active --party", cluster.public_key("alice2"))
    until(
        lambda: cluster.try_wallet("alice2", "history")[0] == 0,
        20,
        "the evaluator admits the new key",
    )
    until(
        lambda: "was replaced" in "".join(cluster.try_wallet("alice", "history")[1:]),
        20,
        "and the old one no longer",
    )
    for restart in (
        lambda: None,
        lambda: cluster.script("restart", node),
        lambda: (service.stop(), service.start()),
    ):
        restart()
        bob_books()
        alice = Caller(service, "alice")
        for text in (
            alice.refused(403, "POST", "/reserve", {"data": [element("naha", 2000)]}),
            alice.refused(403, "DELETE", "/reserve/" + group),
            alice.refused(403, "GET", "/aircraft/info/list"),
            alice.refused(403, "GET", "/reserve/detail/" + made),
        ):
            assert "it was replaced" in text, text
        assert "naha" in alice.ports(), "the ports need no key"
    logs(cluster, service, "is refused by the nodes")
    service.stop()

    cluster.new_wallet("own")
    service = Service(cluster, "own", "--key", cluster.dir / "keys/own.key")
    bob_books()
    logs(cluster, service, "the key of --key is refused")
    service.stop()
