"""run/compare/byzantine.py -- kills a node, and lies with its key until it is
stopped. Usage: run/compare/byzantine.py DIR NAME, with the directory of a
cluster.

The Byzantine node sends each node another false block, again and again, as if
it were its turn to make one. After a while, it also signs two different votes
in each round. With the engine `bft`, this costs its vote.
"""

import json
import signal
import subprocess
import sys
import time
from pathlib import Path

import zmq

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests/support"))
import pyclient  # noqa: E402
from keys import Identity, h, merkle_top, signed_bytes  # noqa: E402
from messages import ENGINES, pack  # noqa: E402

pyclient.TIMEOUT_MS = 2000  # a busy node must not delay the lies to the others
START_S = 10  # a restarted node listens within this time
PAUSE_S = 0.05
BLOCKS_ONLY_S = 1  # then it also votes
APPEND, TIP, PROPOSAL = 5, 1, 2  # kinds of messages in schemas/peer.cddl


# Each of these functions claims that the next block is the Byzantine node's. It
# returns the member `engine` of the block's header, and the message with the
# block.


def lead(status, chain, _):
    """Claim to lead a later term."""
    term = status["term"] + 1
    return pack("raft_field", term=term), pack(
        "raft_message",
        kind=APPEND,
        term=term,
        hash=chain["final_hash"],
        height=chain["final_height"],
    )


def mine(_, chain, __):
    """Claim to have mined a branch, without any work."""
    final = chain["final_height"]
    bits = next(number["value"] for number in chain["numbers"] if number["name"] == "bits")
    return bits.to_bytes(4, "little") + bytes(12), pack(
        "pow_message", kind=TIP, height=final + 1, hash=bytes(32), heights=[final, final]
    )


def propose(_, chain, number):
    """Propose a block in a round. The nodes look at it if it is the turn of the
    Byzantine node."""
    return pack("bft_field", round=number), pack(
        "bft_message", kind=PROPOSAL, height=chain["final_height"] + 1, round=number
    )


# engine: its claim, and the rounds in which its nodes vote
LIES = {"raft": (lead, [0]), "pow": (mine, [0]), "bft": (propose, [1, 2, 3]), "etcd": (lead, [0])}


class Byzantine(Identity):
    def __init__(self, directory, name):
        cluster = json.loads(Path(directory, "cluster.json").read_text())
        seed = Path(directory, "keys", name + ".key").read_text().split("seed ")[1].split()[0]
        super().__init__(bytes.fromhex(cluster["network"]), bytes.fromhex(seed))
        self.client = pyclient.Identity(self.network, bytes.fromhex(seed))
        self.links = {}
        self.others = [node for node in cluster["nodes"] if node["name"] != name]
        addresses = [self.address(node) for node in self.others]
        chain = self.ask(self.others[0], "status_query", START_S)["chains"][0]["chain"]
        self.claim, self.rounds = LIES[ENGINES[chain]]
        subprocess.run(
            [Path(directory, "control").absolute(), "kill", name],
            check=True,
            stdout=subprocess.DEVNULL,
        )
        self.sockets = [
            self.connect(
                zmq.Context.instance().socket(zmq.DEALER), address, bytes.fromhex(node["key"])
            )
            for node, address in zip(self.others, addresses)
        ]
        self.votes_at = time.monotonic() + BLOCKS_ONLY_S

    def ask(self, node, query, seconds=0):
        """Return a node's answer, or None if it has not come within about `seconds`."""
        end = time.monotonic() + seconds
        while True:
            try:
                if node["name"] not in self.links:
                    self.links[node["name"]] = pyclient.Link(
                        zmq.Context.instance(),
                        self.client,
                        node["request"],
                        bytes.fromhex(node["key"]),
                    )
                return self.links[node["name"]].ask(query)[1]
            except (pyclient.Wrong, pyclient.Refused):
                if link := self.links.pop(node["name"], None):
                    link.close()
                if time.monotonic() >= end:
                    return None
                time.sleep(PAUSE_S)

    def address(self, node):
        """Return where a node receives the messages of other nodes."""
        peers = self.ask(node, "peers_query", START_S)["peers"]
        return next(peer["peer"] for peer in peers if peer["key"].hex() == node["key"])

    def sign(self, name, body):
        return self.secret.sign(signed_bytes(name, self.network, body)).signature

    def votes(self, chain, number):
        """Return votes of both kinds for two blocks that do not exist."""
        for kind in "prevote", "precommit":
            for block in b"a", b"b":
                body = pack(
                    "vote_statement",
                    chain=chain["chain"],
                    height=chain["final_height"] + 1,
                    hash=h(block),
                    state_root=h(block),
                    round=number,
                )
                yield self.envelope(
                    kind, pack(kind, body=body, signer=self.key, signature=self.sign(kind, body))
                )

    def false_block(self, status, chain, number):
        """Return a block with a false state, which differs by receiver."""
        field, message = self.claim(status, chain, number)
        header = pack(
            "header",
            version=1,
            network=self.network,
            chain=chain["chain"],
            height=chain["final_height"] + 1,
            parent=chain["final_hash"],
            time=int(1000 * time.time()),
            proposer=self.key,
            tx_root=merkle_top([]),
            receipt_root=merkle_top([]),
            state_root=h(status["key"]),
            engine=field,
        )
        block = pack("block", header=header, signature=self.sign("block", header))
        return self.envelope(
            "relay", pack("relay", chain=chain["chain"], message=message, blocks=[block])
        )

    def lie(self):
        for node, socket in zip(self.others, self.sockets):
            if not (status := self.ask(node, "status_query")):
                continue  # the node is busy
            chain = status["chains"][0]
            for number in self.rounds:
                socket.send(self.false_block(status, chain, number))
                if time.monotonic() > self.votes_at:
                    for vote in self.votes(chain, number):
                        socket.send(vote)


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # ends without a traceback
    byzantine = Byzantine(*sys.argv[1:])
    while True:
        byzantine.lie()
        time.sleep(PAUSE_S)


if __name__ == "__main__":
    main()
