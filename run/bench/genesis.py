#!/usr/bin/python3
"""run/bench/genesis.py -- writes the keys and the genesis of a cluster for
run/bench.sh.

    run/bench/genesis.py DIR PORT NODES [WALLETS [MAX_FAULTY [ENGINE]]]

The genesis has three TCP ports for each node, from PORT on, 20 landing ports
with 4 pads each, and an operator for each wallet (1), with a large quota. Their
keys are load.key, load.key.1, load.key.2 ... Prints the names of the nodes, one
per line.
"""
import os
import sys

from nacl.signing import SigningKey

NAMES = ["the_leader_node", "the_blue_sky", "white_noise", "yellow_submarine",
         "green_planet", "sixth_node", "seventh_node", "eighth_node",
         "ninth_node"]


def main():
    directory, port, nodes = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
    wallets = int(sys.argv[4]) if len(sys.argv) > 4 else 1
    max_faulty = int(sys.argv[5]) if len(sys.argv) > 5 else 0
    engine = sys.argv[6] if len(sys.argv) > 6 else "raft"

    def key(name, ending=""):
        pair = SigningKey.generate()
        public = pair.verify_key.encode().hex()
        path = os.path.join(directory, name + ".key" + ending)
        fd = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600)
        with os.fdopen(fd, "w") as file:
            file.write(f"perch-key 1\npublic {public}\n"
                       f"seed {pair.encode().hex()}\n")
        return public

    lines = ["perch", "    name = bench", "    time = 2026-01-01T00:00:00Z",
             "    observers = anyone", "    max-faulty = %d" % max_faulty,
             "chains", "    main = " + engine, "nodes"]
    for i, name in enumerate(NAMES[:nodes]):
        lines += [f"    {name}", f"        key = {key(name)}"]
        for j, kind in enumerate(["request", "publish", "peer"]):
            lines.append(f"        {kind} = "
                         f"\"tcp://127.0.0.1:{port + 3 * i + j}\"")
    lines.append("ports")
    for i in range(20):
        lines += [f"    p{i}", f"        controller = {key(f'c{i}')}",
                  "        pads"]
        lines += [f"            {pad}" for pad in "abcd"]
    lines.append("operators")
    for i in range(wallets):
        public = key("load", f".{i}" if i > 0 else "")
        lines += [f"    load{i}", f"        key = {public}",
                  "        quota = 999999"]
    with open(os.path.join(directory, "genesis.zpl"), "w") as file:
        file.write("\n".join(lines) + "\n")
    print("\n".join(NAMES[:nodes]))


main()
