"""run/compare/byzantine.py -- kills a node, and lies with its key until it is
stopped. Usage: run/compare/byzantine.py DIR NAME, with the directory of a
cluster.

The Byzantine node sends each node another false block, again and again, as if
it were its turn to make one. After a while, it also signs two different votes
in each round. With the engine `bft`, this costs its vote.
"""

import signal
import subprocess
import sys
import time
from pathlib import Path

import zmq

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "schemas/python"))
from perch import NoAnswer  # noqa: E402
from perch.connection import ANSWER_S  # noqa: E402
from perch.genesis import read_genesis  # noqa: E402
from perch.keys import Identity, h, read_seed, signed_bytes  # noqa: E402
from perch.links import Links  # noqa: E402
from perch.messages import ENGINES, pack  # noqa: E402
from perch.proofs import merkle_top  # noqa: E402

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
        genesis = read_genesis(Path(directory, "genesis.zpl"))
        super().__init__(genesis.network, read_seed(Path(directory, "keys", name + ".key")))
        self.links = Links(self, genesis.chain)
        self.claim, self.rounds = LIES[ENGINES[genesis.chain]]
        self.others = [node for node in genesis.nodes if node.name != name]
        addresses = [self.address(node) for node in self.others]
        subprocess.run(
            [ROOT / "run/cluster.sh", "kill", name, "--dir", directory],
            check=True,
            stdout=subprocess.DEVNULL,
        )
        self.sockets = [
            self.connect(zmq.Context.instance().socket(zmq.DEALER), address, node.key)
            for node, address in zip(self.others, addresses)
        ]
        self.votes_at = time.monotonic() + BLOCKS_ONLY_S

    def address(self, node):
        """Return where a node receives the messages of other nodes."""
        end = time.monotonic() + ANSWER_S
        while True:
            try:
                peers = self.links.ask(node, "peers_query")["peers"]
                break
            except NoAnswer:  # a restarted node may not listen yet
                if time.monotonic() > end:
                    raise
                time.sleep(PAUSE_S)
        return next(peer["peer"] for peer in peers if peer["key"] == node.key)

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
            try:
                status = self.links.ask(node, "status_query")
            except NoAnswer:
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
