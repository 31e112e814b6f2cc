#!/usr/bin/python3
"""subscriber.py -- prints each block that a node publishes, with plain ZeroMQ.

    schemas/observers/subscriber.py $(run/cluster.sh publisher)

It needs python3-zmq and python3-msgpack. CURVE proves which node speaks, and
nothing else is verified: no certificate shows that a block is final, and a lost
message goes unnoticed. This line verifies each block, and skips none:

    for block in perch.Client("genesis.zpl").blocks():    # see observer.py
"""
import itertools, re, signal, sys
import msgpack, zmq

CHAINS = "raft", "pow", "bft", "etcd"  # a chain has the number of its first engine

if len(sys.argv) != 3:
    sys.exit("usage: subscriber.py ADDRESS CURVE_KEY")
address, key = sys.argv[1:]
if not re.fullmatch("[0-9a-fA-F]{64}", key):
    sys.exit(f"subscriber.py: invalid key {key}: expected 64 hexadecimal digits")
signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C ends it without a traceback

# With IPV6, libzmq ignores the IPv4 address of a host name that has both kinds.
# So the attempts alternate, unless the address is an IPv6 address in brackets.
for ipv6 in itertools.cycle(["[" in address, True]):
    socket = zmq.Context.instance().socket(zmq.SUB)  # options: protocol.md, section 3
    socket.ipv6, socket.linger, socket.maxmsgsize = ipv6, 0, 65569
    socket.heartbeat_ivl, socket.heartbeat_timeout, socket.handshake_ivl = 2000, 6000, 10000
    socket.curve_serverkey = bytes.fromhex(key)
    socket.curve_publickey, socket.curve_secretkey = zmq.curve_keypair()
    socket.subscribe("block")
    socket.subscribe("status")  # published every second, even if there are no blocks
    try:
        socket.connect(address)
    except zmq.ZMQError:
        sys.exit(f"subscriber.py: invalid address {address}: expected tcp://HOST:PORT")

    while socket.poll(12000):
        topic, sequence, envelope = socket.recv_multipart()
        if topic != b"block":
            continue
        version, kind, sender, body, signature = msgpack.unpackb(envelope)
        chain, height, block_hash, final, block = msgpack.unpackb(body)
        header, proposer_signature, txs, receipts = msgpack.unpackb(block)
        print(f"{CHAINS[chain]:4} block {height}  {block_hash[:8].hex()}  {len(txs)} tx", flush=True)

    print(f"subscriber.py: no message from {address} for 12 s, reconnecting; "
          "check the address, the key and the node's log", file=sys.stderr)
    socket.close()
