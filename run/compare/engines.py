"""run/compare/engines.py -- the engines that run/compare.sh compares.

A new engine needs a row here, and one in byzantine.py. Texts are in English
and Japanese. In `split`, %d is the number of nodes that a final block needs.
"""

import collections

Engine = collections.namedtuple(
    "Engine",
    [
        "names",
        "colours",  # colours: in light and dark mode
        "timeout_s",  # how long wallets wait for the last answers
        "votes",  # signatures of each node for a block
        "delays",  # what a block waits for until it is final
        "expels",  # a node that votes twice loses its vote
        "byzantine",
        "split",
    ],
)  # what happens then

ENGINES = {
    "raft": Engine(
        names=("Raft", "Raft"),
        colours=("#0072b2", "#5cb3ec"),
        timeout_s=30,
        votes=1,
        delays=("4 messages", "メッセージ4回"),
        expels=False,
        byzantine=(
            "nothing final changes; as leader, it can stop the others",
            "確定済みは不変。リーダーなら全体を停止させうる",
        ),
        split=("%d nodes go on, the others wait", "%d台は継続、残りは待機"),
    ),
    "pow": Engine(
        names=("Mining", "マイニング"),
        colours=("#c25000", "#ff9a55"),
        timeout_s=60,
        votes=2,
        delays=("6 blocks, 2 messages", "6ブロックとメッセージ2回"),
        expels=False,
        byzantine=(
            "nothing final changes; with most hash power, it decides the order",
            "確定済みは不変。計算力の過半数があれば順序を決めうる",
        ),
        split=(
            "all mine on; only %d nodes make blocks final",
            "全台が採掘を継続。確定できるのは%d台側だけ",
        ),
    ),
    "bft": Engine(
        names=("Tendermint", "Tendermint"),
        colours=("#00785a", "#4fcfa5"),
        timeout_s=30,
        votes=2,
        delays=("3 messages", "メッセージ3回"),
        expels=True,
        byzantine=(
            "nothing final changes, and it cannot stop the others",
            "確定済みは不変。全体を停止させることもできない",
        ),
        split=("%d nodes go on, the others wait", "%d台は継続、残りは待機"),
    ),
    "etcd": Engine(
        names=("etcd", "etcd"),
        colours=("#8a3fa8", "#cf9be6"),
        timeout_s=30,
        votes=1,
        delays=("3 messages, and etcd's own", "メッセージ3回とetcd内の通信"),
        expels=False,
        byzantine=(
            "nothing final changes; as it can write to etcd, it can stop the others",
            "確定済みは不変。etcdに書けるため全体を停止させうる",
        ),
        split=("%d nodes go on if they reach etcd", "etcdに届く%d台は継続"),
    ),
}
MAX_FAULTY = 1  # how many lying nodes each network tolerates


def quorum(nodes):
    """Return how many nodes must sign a final block: any two quorums share more
    nodes than may lie."""
    return (nodes + MAX_FAULTY) // 2 + 1
