#!/usr/bin/python3
"""subscriber.py -- prints each block that a node publishes, with plain ZeroMQ.

    schemas/observers/subscriber.py $(run/cluster.sh publisher)

It needs python3-zmq and python3-msgpack. CURVE proves which node speaks, and
nothing else is verified: no certificate shows that a block is final, and a lost
message goes unnoticed. This line verifies each block, and skips none:

    for block in perch.Client("genesis.zpl").blocks():    # see observer.py
"""
import signal, sys
import msgpack, zmq

CHAINS = "raft", "pow", "bft", "etcd"  # a chain has the number of its first engine

if len(sys.argv) != 3:
    sys.exit("usage: subscriber.py ADDRESS CURVE_KEY")
signal.signal(signal.SIGINT, signal.SIG_DFL)  # Ctrl-C ends it without a traceback

socket = zmq.Context().socket(zmq.SUB)
socket.curve_serverkey = bytes.fromhex(sys.argv[2])
socket.curve_publickey, socket.curve_secretkey = zmq.curve_keypair()
socket.subscribe("block")
socket.connect(sys.argv[1])

while True:
    topic, sequence, envelope = socket.recv_multipart()
    version, kind, sender, body, signature = msgpack.unpackb(envelope)
    chain, height, block_hash, final, block = msgpack.unpackb(body)
    header, proposer_signature, txs, receipts = msgpack.unpackb(block)
    print(f"{CHAINS[chain]:4} block {height}  {block_hash[:8].hex()}  {len(txs)} tx", flush=True)
