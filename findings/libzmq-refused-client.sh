#!/bin/sh
# libzmq 4.3.4 (Debian 12): a server's ZAP handler decides whether a client may
# connect. Both ways to refuse a client surprise:
#
#   - 400, "not admitted": the client's socket never connects again, although
#     libzmq reconnects after any other failure. When the client's key is
#     admitted a minute later, the socket stays silent for ever.
#   - 300, "temporary failure": the client is disconnected at once only if the
#     handler answers within microseconds. Otherwise its connection stays open,
#     and silent, until the server's ZMQ_HANDSHAKE_IVL is over. That is 30
#     seconds by default. Then the client tries again.
#
# Fix: a client watches its socket with zmq_socket_monitor, and opens a new one
# after HANDSHAKE_FAILED_AUTH. A server that answers 300 sets a short
# ZMQ_HANDSHAKE_IVL, or ends the connection itself.
#
# Exit code 0: this is still so. It needs Debian's python3-zmq.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >refuse.py <<'END'
import threading
import time

import zmq
from zmq.utils.monitor import recv_monitor_message

print("libzmq", zmq.zmq_version())
HANDSHAKE_MS = 2000
context = zmq.Context()
server_keys, client_keys = zmq.curve_keypair(), zmq.curve_keypair()
handler = context.socket(zmq.REP)
handler.bind("inproc://zeromq.zap.01")
status = b"400"


def decide():
    while True:
        version, request = handler.recv_multipart()[:2]
        time.sleep(0.05)  # as if it looked into a database
        handler.send_multipart([version, request, status, b"no", b"", b""])


threading.Thread(target=decide, daemon=True).start()


def attempts(seconds):
    """Connect a client that is refused. Return when it connects, in seconds."""
    server, client = context.socket(zmq.ROUTER), context.socket(zmq.DEALER)
    server.linger = client.linger = 0
    server.curve_server, server.handshake_ivl = 1, HANDSHAKE_MS
    server.curve_publickey, server.curve_secretkey = server_keys
    client.curve_publickey, client.curve_secretkey = client_keys
    client.curve_serverkey = server_keys[0]
    events = client.get_monitor_socket(zmq.EVENT_CONNECTED)
    client.connect("tcp://127.0.0.1:%d" % server.bind_to_random_port(
        "tcp://127.0.0.1"))
    begun, seen = time.monotonic(), []
    while events.poll(max(0, 1000 * (begun + seconds - time.monotonic()))):
        recv_monitor_message(events)
        seen.append(round(time.monotonic() - begun))
    client.disable_monitor()
    client.close()
    server.close()
    return seen


print("refused with 400, it connects after", attempts(5), "s")
status = b"300"
print("refused with 300, it connects after", attempts(5), "s")
END
/usr/bin/python3 refuse.py | tee seen
cat >expected <<'END'
libzmq 4.3.4
refused with 400, it connects after [0] s
refused with 300, it connects after [0, 2, 4] s
END
cmp seen expected
