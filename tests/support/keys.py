"""tests/support/keys.py -- keys, signatures and hashes (schemas/protocol.md, sections 3
and 4), without any code of libperch.
"""

import hashlib

import nacl.signing
import zmq

from messages import RULES, pack


def h(*parts: bytes) -> bytes:
    return hashlib.blake2b(b"".join(parts), digest_size=32).digest()


def signed_bytes(name: str, network: bytes, body: bytes) -> bytes:
    return b"perch/1/" + name.encode() + b"\0" + network + body


def curve_key(key: bytes) -> bytes:
    return nacl.signing.VerifyKey(key).to_curve25519_public_key().encode()


def merkle_top(nodes: list[bytes]) -> bytes:
    while len(nodes) > 1:  # the last one of an odd number moves up as it is
        pairs = zip(nodes[::2], nodes[1::2])
        nodes = [h(b"\1", *pair) for pair in pairs] + nodes[len(nodes) & ~1 :]
    return nodes[0] if nodes else h()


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
