"""examples/client.py -- reserves a pad, with pyzmq, msgpack and PyNaCl.
needs: python3-zmq python3-msgpack python3-nacl
run: python3 client.py
"""

import hashlib
import os
import re
import sys
import time

import msgpack
import zmq
from nacl import bindings as sodium

HELLO, REFUSED, SUBMIT, STATUS_QUERY = 10, 11, 12, 23
TX, RESERVE, FINAL, GRANTED, CONFIRMED = 1, 1, 3, 0, 2


def must(condition, text):
    if not condition:
        sys.exit("client.py: " + text)


def envelope(kind, body, signature=b""):
    return msgpack.packb([1, kind, key, body, signature])


def ask(kind, *fields):
    """Send a request, and return the fields of its answer."""
    request = os.urandom(8)
    try:
        socket.send_multipart([request, envelope(kind, msgpack.packb(fields))])
        answered, answer = socket.recv_multipart()
    except zmq.Again:
        must(False, "no response: check the endpoint, the keys and the node's log")
    _, kind, _, body, _ = msgpack.unpackb(answer)
    body = msgpack.unpackb(body)
    must(kind != REFUSED, "refused: %s: %s" % (body[0], body[1]))
    must(answered == request, "this is another answer")
    return body


must(len(sys.argv) == 6, "usage: client.py REQUEST NODE NETWORK KEY_FILE START")
endpoint, node, network, key_file, start = sys.argv[1:]
for text in node, network:
    must(re.fullmatch("[0-9a-fA-F]{64}", text),
         f"invalid key or network id {text}: expected 64 hexadecimal digits")
node, network, start = bytes.fromhex(node), bytes.fromhex(network), int(start)
with open(key_file, encoding="ascii") as file:
    seed = re.search("^seed (.{64})$", file.read(), re.M)[1]
key, secret = sodium.crypto_sign_seed_keypair(bytes.fromhex(seed))

socket = zmq.Context().socket(zmq.DEALER)
# With IPV6, libzmq would ignore the IPv4 address of a name that has both kinds.
socket.ipv6 = "[" in endpoint
socket.linger = socket.rcvhwm = 0
socket.maxmsgsize = 65569
socket.heartbeat_ivl, socket.heartbeat_timeout, socket.handshake_ivl = 2000, 6000, 10000
socket.sndtimeo = socket.rcvtimeo = 15000  # longer than the handshake
socket.curve_serverkey = sodium.crypto_sign_ed25519_pk_to_curve25519(node)
socket.curve_publickey = sodium.crypto_sign_ed25519_pk_to_curve25519(key)
socket.curve_secretkey = sodium.crypto_sign_ed25519_sk_to_curve25519(secret)
try:
    socket.connect(endpoint)
except zmq.ZMQError:
    must(False, f"invalid endpoint {endpoint}: expected tcp://HOST:PORT")

hello = ask(HELLO, 6, "client.py", [], network, key)
must(hello[3:5] == [network, node], "this is another network or node")
name, _, release, _, _, _, chains = ask(STATUS_QUERY, 0)[:7]
chain = chains[0][0]

aircraft = os.urandom(16).hex().upper()  # a pseudonym
reserve = msgpack.packb(["haneda", "A", start, start + 300000, aircraft,
                         0, 0, 0, 0, "", "", b"", b"",
                         0, 0, "", 0, 0, "", 0])  # no price is agreed to
valid_until = int(time.time() * 1000) + 60000
tx = msgpack.packb([os.urandom(16), key, valid_until, 0, [[RESERVE, reserve]]])
signed = sodium.crypto_sign(b"perch/1/tx\0" + network + tx, secret)
reply = ask(SUBMIT, chain, envelope(TX, tx, signed[:64]), 2)

must(reply[2] == FINAL, "the outcome is not known yet")
tx_hash, code, operations = msgpack.unpackb(reply[7])
must(tx_hash == hashlib.blake2b(tx, digest_size=32).digest(),
     "this is the receipt of another transaction")
must(code == GRANTED, "the transaction was refused with code %d" % code)
code, reservation, details = operations[0]
must(code == GRANTED, "the reservation was refused with code %d" % code)
must(msgpack.unpackb(details)[5] == CONFIRMED, "the reservation is not firm")
print("Python: %s (%s) has reserved a pad in block %d: %s" % (
    name, release, reply[4], reservation.hex()))
