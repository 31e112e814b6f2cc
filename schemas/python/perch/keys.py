"""perch/keys.py -- keys, signatures and hashes (schemas/protocol.md, sections 3
and 4).

Only libsodium decides whether a signature is valid: other libraries accept some
that the nodes refuse.
"""

import hashlib
import os
import pathlib
import re

import nacl.exceptions
import nacl.signing
import zmq

from .messages import RULES, pack


def h(*parts: bytes) -> bytes:
    return hashlib.blake2b(b"".join(parts), digest_size=32).digest()


def signed_bytes(name: str, network: bytes, body: bytes) -> bytes:
    return b"perch/1/" + name.encode() + b"\0" + network + body


def has_signed(key: bytes, signature: bytes, message: bytes) -> bool:
    try:
        nacl.signing.VerifyKey(key).verify(message, signature)
    except nacl.exceptions.BadSignatureError:
        return False
    return True


def curve_key(key: bytes) -> bytes:
    return nacl.signing.VerifyKey(key).to_curve25519_public_key().encode()


def parse_key(name: str, digits: str) -> bytes:
    try:
        key = bytes.fromhex(digits)
        curve_key(key)
    except (ValueError, nacl.exceptions.CryptoError):
        raise ValueError(
            f"{name}: not a key; expected 64 hex digits (perch-wallet key show)"
        ) from None
    return key


def check_private(path: pathlib.Path) -> None:
    """Refuse a file that other users can read. Root can provide a file to a
    group, as systemd and Kubernetes do (shared/config/secret.c)."""
    if os.name != "posix":
        return
    info = path.stat()
    is_provided = info.st_uid == 0 and (os.geteuid() != 0 or os.statvfs(path).f_flag & os.ST_RDONLY)
    if info.st_mode & (0o037 if is_provided else 0o077):
        fix = "root has to give it the mode 0440" if is_provided else "run chmod 600 on it"
        raise ValueError(f"{path}: other users may read the secret in this file; {fix}")


def read_seed(path: pathlib.Path) -> bytes:
    seed = re.search(rb"(?m)^seed ([0-9a-f]{64})\r?$", path.read_bytes())
    if not seed:
        raise ValueError(
            f"{path} has no key, or one with a passphrase; use an unencrypted key file"
        )
    check_private(path)
    return bytes.fromhex(seed[1].decode())


class Identity:
    """A key pair in a network. It signs, and authenticates connections."""

    def __init__(self, network: bytes, seed: bytes) -> None:
        self.network, self.secret = network, nacl.signing.SigningKey(seed)
        self.key = self.secret.verify_key.encode()

    def envelope(self, name: str, body: bytes) -> bytes:
        signature = (
            b""
            if "signed" not in RULES[name]
            else self.secret.sign(signed_bytes(name, self.network, body)).signature
        )
        return pack(
            "envelope",
            version=1,
            type=RULES[name]["message"],
            sender=self.key,
            body=body,
            signature=signature,
        )

    def connect(
        self, socket: "zmq.Socket[bytes]", endpoint: str, server: bytes, ipv6: bool = True
    ) -> "zmq.Socket[bytes]":
        """Connect a socket. Only the server with this key can answer. ipv6:
        use the IPv6 address of a host that has one."""
        socket.ipv6 = ipv6
        socket.linger, socket.maxmsgsize, socket.handshake_ivl = 0, 65569, 10000
        socket.heartbeat_ivl, socket.heartbeat_timeout = 2000, 6000
        socket.rcvhwm = 0 if socket.type == zmq.DEALER else 1000

        secret = self.secret.to_curve25519_private_key()
        for option, key in (
            (zmq.CURVE_SECRETKEY, secret.encode()),
            (zmq.CURVE_PUBLICKEY, secret.public_key.encode()),
            (zmq.CURVE_SERVERKEY, curve_key(server)),
        ):
            socket.set(option, key)
        socket.connect(endpoint)
        return socket
