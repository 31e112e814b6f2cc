"""tests/bench/etcd_client.py -- reserves windows in etcd, as perch-load does in
Perch.

Each request is a transaction: if the window's key does not exist, create it.
etcdctl starts a process for each request, and the JSON gateway of etcd costs
more time than the transaction, so neither would be fair. This client speaks
gRPC itself, which is HTTP/2 with protobuf messages. It needs about 25 us of
processor time for a request. All requests share one connection.
"""

import socket
import struct
import time

DATA, HEADERS, SETTINGS, PING = 0, 1, 4, 6
END_STREAM, END_HEADERS, ACK = 1, 4, 1
GRANTED = b"\x10\x01"  # TxnResponse.succeeded = true


def frame(kind, flags, stream, body):
    return struct.pack(">I", len(body))[1:] + struct.pack(">BBI", kind, flags, stream) + body


def text(value):
    return bytes([len(value)]) + value


# The header fields of every request (RFC 7541, never indexed).
FIELDS = (
    b"\x83\x86"
    + b"\x04"
    + text(b"/etcdserverpb.KV/Txn")
    + b"\x01"
    + text(b"127.0.0.1")
    + b"\x0f\x10"
    + text(b"application/grpc")
    + b"\x00"
    + text(b"te")
    + text(b"trailers")
)


def request(stream, key):
    """Return the frames of a transaction that creates a key."""
    # compare: the creation revision of `key` is 0
    compare = b"\x10\x01\x1a" + text(key) + b"\x28\x00"
    put = b"\x12" + text(b"\x0a" + text(key) + b"\x12" + text(b"load"))
    body = b"\x0a" + text(compare) + b"\x12" + text(put)
    return frame(HEADERS, END_HEADERS, stream, FIELDS) + frame(
        DATA, END_STREAM, stream, b"\0" + struct.pack(">I", len(body)) + body
    )


def window(number, pads):
    """Return the key of the window that request `number` asks for."""
    if number % 3 == 2:
        number -= 1
    return b"p%d/%c/%d" % (number % pads // 4, 97 + number % 4, 2000000000 + number // pads * 60)


def frames(connection):
    """Yield the frames that arrive: kind, flags, stream, body."""
    buffer = b""
    while True:
        at = 0
        while len(buffer) - at >= 9:
            size = int.from_bytes(buffer[at : at + 3], "big")
            if len(buffer) - at < 9 + size:
                break
            kind, flags, stream = struct.unpack_from(">BBI", buffer, at + 3)
            yield kind, flags, stream, buffer[at + 9 : at + 9 + size]
            at += 9 + size
        yield None, 0, 0, b""  # everything that has arrived is handled
        more = connection.recv(65536)
        if not more:
            raise ConnectionError("etcd has closed the connection")
        buffer = buffer[at:] + more


def is_granted(body):
    """Read the answer of a transaction: a header, then `succeeded`."""
    return body[7 + body[6] : 9 + body[6]] == GRANTED


def connect(port):
    connection = socket.create_connection(("127.0.0.1", port))
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    # The window of 2 GB for all answers together is never used up.
    connection.sendall(
        b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
        + frame(SETTINGS, 0, 0, b"")
        + frame(8, 0, 0, struct.pack(">I", 0x7FFF0000))
    )
    return connection


def load(port, seconds, clients, prefix, pads):
    """Keep `clients` requests under way. Return the duration in seconds, the
    number of answers, and the times of those that granted a window, in
    microseconds."""
    connection = connect(port)
    number, answered, granted, sent = 0, 0, [], {}
    begin = time.monotonic()
    out = []

    def send_next():
        nonlocal number
        stream = 2 * number + 1
        out.append(request(stream, prefix + window(number, pads)))
        sent[stream] = time.monotonic()
        number += 1

    for _ in range(clients):
        send_next()
    for kind, flags, stream, body in frames(connection):
        if kind is None:
            if not sent:
                break
            connection.sendall(b"".join(out))
            out.clear()
        elif kind == DATA and is_granted(body):
            granted.append(1e6 * (time.monotonic() - sent[stream]))
        elif kind == HEADERS and flags & END_STREAM:
            del sent[stream]
            answered += 1
            if time.monotonic() < begin + seconds:
                send_next()
        elif kind in (SETTINGS, PING) and not flags & ACK:
            out.append(frame(kind, ACK, 0, body if kind == PING else b""))
    connection.close()
    return time.monotonic() - begin, answered, granted
