#!/bin/sh
# libzmq 4.3.5: an XPUB socket reports the end of a subscription
# when its last subscriber cancels it. But it sends the same report when a client
# cancels a subscription that never reached the publisher, although another
# client still has it. An ordinary SUB socket does that: it drops subscriptions
# that do not fit into its send queue, and cancels them later all the same.
# libzmq itself goes on delivering the topic. Only a publisher that makes its
# messages on demand is misled, and stops.
#
# Fix: do not count the reports. Set ZMQ_XPUB_VERBOSER, and keep a set of
# subscriptions for each client.
#
# Exit code 0: this is still so. It needs micromamba.
set -eu
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --quiet --yes --prefix "$folder/env" --override-channels \
	-c conda-forge zeromq=4.3.5 pyzmq=27.2.0 >/dev/null

cat >cancel.py <<'END'
import zmq

print("libzmq", zmq.zmq_version())
context = zmq.Context()
context.linger, context.rcvtimeo = 0, 10000
publisher = context.socket(zmq.XPUB)
address = "tcp://127.0.0.1:%d" % publisher.bind_to_random_port("tcp://127.0.0.1")

first = context.socket(zmq.SUB)
first.subscribe("weather")
first.connect(address)
print("the first client subscribes:", publisher.recv())

second = context.socket(zmq.SUB)
second.sndhwm = 1
second.subscribe("news")
second.subscribe("weather")  # this one does not fit into the queue
second.connect(address)
print("the second client subscribes:", publisher.recv())

publisher.send(b"news")
second.recv()
second.poll(0)  # the socket notices that its queue has room again
second.unsubscribe("weather")
print("the second client cancels:", publisher.recv())

publisher.send(b"weather")
print("the first client still gets:", first.recv())
END
env/bin/python cancel.py | tee seen
cat >expected <<'END'
libzmq 4.3.5
the first client subscribes: b'\x01weather'
the second client subscribes: b'\x01news'
the second client cancels: b'\x00weather'
the first client still gets: b'weather'
END
cmp seen expected
