#!/usr/bin/env python3
"""tests/system/airway_keys.py -- perch-airway uses each key and token, or names
it with the reason. And a problem with one company's key harms no other one."""
import base64
import datetime
import json
import os
import sys

sys.path.insert(0, sys.path[0] + "/../support")
import airways  # noqa: E402
from airways import Caller, Service, element, jwk, new_id, token  # noqa: E402
from cluster import Cluster, expect, main, until  # noqa: E402
from keys import change_genesis  # noqa: E402

from cryptography import x509  # noqa: E402
from cryptography.hazmat.primitives import hashes, serialization  # noqa: E402
from cryptography.hazmat.primitives.asymmetric import (ec, ed25519,  # noqa: E402
                                                       rsa)


def new_key():
    return ec.generate_private_key(ec.SECP256R1())


def status_with(service, text):
    return Caller(service, Authorization="Bearer " + text).ask(
        "GET", "/info/detail/naha")[0]


def logs(c, service, text):
    until(lambda: text in c.log(service.name), 20, "the log has: " + text)


def publish(service, *keys):
    """Return when the service has read these keys."""
    mark = new_key()
    service.set_keys(json.dumps({"keys": [jwk(mark), *keys]}))
    until(lambda: status_with(service, token("alice", mark)) == 200, 20,
          "the keys are read")


def pem(key):
    return key.public_key().public_bytes(
        serialization.Encoding.PEM,
        serialization.PublicFormat.SubjectPublicKeyInfo).decode()


def certificate(key, signer):
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "login")])
    return x509.CertificateBuilder(
        name, name, key.public_key(), 1, datetime.datetime(2020, 1, 1),
        datetime.datetime(2021, 1, 1)).sign(
            signer, hashes.SHA256()).public_bytes(
                serialization.Encoding.PEM).decode()


def certificates(c, service):
    """Only a certificate's own key counts: neither its dates nor its signer."""
    signer, small, big = new_key(), new_key(), rsa.generate_private_key(
        65537, 2048)
    service.set_keys(
        "subject=login\n" + certificate(small, signer) +
        certificate(big, signer) +
        certificate(rsa.generate_private_key(65537, 1024), signer) +
        "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")

    until(lambda: status_with(service, token("alice", small)) == 200, 20,
          "the certificates are read")
    for text, status in ((token("alice", big, "RS256"), 200),
                         (token("alice", signer), 401), (token("alice"), 401)):
        expect(status_with(service, text) == status, text)
    logs(c, service, "key number 3 of %s: it is too short" % service.keys)
    logs(c, service, "key number 4 of %s: it is no public key" % service.keys)


def withdrawn_keys(c, service):
    cached = token("alice")
    for text in ('{"keys": []}', '{"keys": null}', "{}",
                 json.dumps({"keys": [jwk(airways.KEY, use="enc")]}),
                 pem(ed25519.Ed25519PrivateKey.generate())):
        service.set_keys(pem(new_key()) + pem(airways.KEY))
        until(lambda: status_with(service, cached) == 200, 20, "it is taken")
        service.set_keys(text)
        until(lambda: status_with(service, cached) == 401, 20, "it is gone")
    logs(c, service, "every token is refused")


def a_failed_download_withdraws_nothing(c, service):
    publish(service, jwk(airways.KEY))
    for text in ("", '{"keys": [', '{"error": "busy"}',
                 pem(new_key()) + pem(airways.KEY)[:-40], None):
        before = c.log(service.name).count("old keys stay")
        if text is None:
            os.remove(service.keys)
        else:
            service.set_keys(text)
        until(lambda: c.log(service.name).count("old keys stay") > before, 20,
              "it is logged")
        expect(status_with(service, token("alice")) == 200, text)


def unusual_numbers(_, service):
    """Issuers drop a leading zero, add one, or write plain base64."""
    short = until(lambda: next((key for key in (new_key() for _ in range(999))
                                if key.public_key().public_numbers().x >> 248
                                == 0), None), 60, "a key whose x is short")
    long, big = new_key(), rsa.generate_private_key(65537, 2048)

    def number(value, size):
        return base64.b64encode(value.to_bytes(size, "big")).decode()
    publish(service, *[jwk(new_key()) for _ in range(30)],
            jwk(short, x=number(short.public_key().public_numbers().x, 31)),
            jwk(long, y=number(long.public_key().public_numbers().y, 33)),
            jwk(big, n=number(big.public_key().public_numbers().n, 257)))
    for text in (token("alice", short), token("alice", long),
                 token("alice", big, "RS256", roles=500 * [20 * "r"])):
        expect(status_with(service, text) == 200, text)


def names_what_it_cannot_use(c, _):
    service, key = Service(c, "names"), new_key()
    reasons = {
        "edwards": ({"kty": "OKP", "crv": "Ed25519", "x": "AA"}, "its type"),
        "koblitz": (jwk(key, crv="secp256k1"), "its curve"),
        "beside": (jwk(key, y=jwk(key)["x"]), "its numbers"),
        "chain": ({"kty": "RSA", "x5c": ["AA"]}, "its numbers"),
        "weak": (jwk(rsa.generate_private_key(65537, 1024)), "it is too short"),
        "wraps": (jwk(key, key_ops=["wrapKey"]), "its use")}
    publish(service,
            *[{**one, "kid": kid} for kid, (one, _) in reasons.items()], 7,
            *[jwk(new_key(), kid="spare") for _ in range(58)])
    for kid, (_, reason) in reasons.items():
        logs(c, service, "key %s of %s: %s" % (kid, service.keys, reason))
    logs(c, service, "key number 8 of")
    logs(c, service, "the last 2 keys")

    for text, reason in (
            (token("alice", key, headers={"kid": "wraps"}),
             "wraps of --jwt-keys: its use"),
            (token("alice", key, headers={"kid": "other"}),
             "other of --jwt-keys: the file has no such key"),
            (token("alice", key, headers={"kid": "spare"}), "has not signed"),
            (token("alice", ed25519.Ed25519PrivateKey.generate(), "EdDSA"),
             "alg EdDSA"),
            (token("alice", headers={"crit": ["x"], "x": 1}), "has crit"),
            ("opaque", "no signed JWT")):
        # The log drops a line that comes too often.
        until(lambda: status_with(service, text) == 401 and
              reason in c.log(service.name), 30, reason)
    service.stop()


def names_more_keys_than_the_log_repeats(c, service):
    names = ["old-%d" % i for i in range(40)]
    publish(service, jwk(airways.KEY),
            *[{"kty": "OKP", "kid": name} for name in names])
    for name in names:
        logs(c, service, "key %s of" % name)


def one_key_is_suspended_and_replaced(c, first):
    """Alice is the first company, whose key the service connects with."""
    first.stop()
    change_genesis(c, "observers = anyone", "observers = enrolled")
    c.script("restart", "evaluator")
    node = c.json["nodes"][0]["name"]
    service, minutes = Service(c, "closed"), iter(range(0, 1000, 10))

    def post(company, group=None):
        return Caller(service, company).ask("POST", "/reserve", {"data": [
            element("naha", next(minutes), group=group)]})

    def bob_books():
        status, answer = post("bob")
        expect(status == 200, answer)
    group, old = new_id(), c.public_key("alice")
    [made] = post("alice", group)[1]["dronePortReservationIds"]

    c.wallet("authority", "set-party", "--party", old, "--set", "suspended",
             "--quota", "1000")
    status, answer = post("alice")
    expect(status == 409 and "suspended" in answer["errorDetail"], answer)
    bob_books()
    logs(c, service, "connecting with that of " + airways.COMPANIES["bob"])

    c.wallet("authority", "replace-key", "--party", old, "--by",
             c.new_wallet("alice2"))
    until(lambda: c.try_wallet("alice2", "history")[0] == 0, 20,
          "the evaluator admits the new key")
    until(lambda: "does not admit" in "".join(
        c.try_wallet("alice", "history")[1:]), 20, "and the old one no longer")
    for restart in (lambda: None, lambda: c.script("restart", node),
                    lambda: (service.stop(), service.start())):
        restart()
        bob_books()
        alice = Caller(service, "alice")
        for text in (
                alice.refused(403, "POST", "/reserve",
                              {"data": [element("naha", 2000)]}),
                alice.refused(403, "DELETE", "/reserve/" + group),
                alice.refused(403, "GET", "/aircraft/info/list"),
                alice.refused(403, "GET", "/reserve/detail/" + made)):
            expect("it was replaced" in text, text)
        expect("naha" in alice.ports(), "the ports need no key")
    logs(c, service, "is refused by the nodes")
    service.stop()

    c.new_wallet("own")
    service = Service(c, "own", "--key", c.dir + "/keys/own.key")
    bob_books()
    logs(c, service, "the key of --key is refused")
    service.stop()


if __name__ == "__main__":
    with Cluster(nodes=1) as cluster:
        main(certificates, withdrawn_keys, a_failed_download_withdraws_nothing,
             unusual_numbers, names_what_it_cannot_use,
             names_more_keys_than_the_log_repeats,
             one_key_is_suspended_and_replaced,
             arguments=[cluster, Service(cluster)])
