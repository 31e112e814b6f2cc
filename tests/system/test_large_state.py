"""tests/system/test_large_state.py -- blocks go on while the nodes write snapshots
of some megabytes, and while a new node fetches one.
"""

# test: all guards=services/node,shared/store,shared/replica

import re
import shutil

import network
from cluster import until

RESERVATIONS = 40000
STORED = re.compile(
    r"the state at height (\d+) is stored: (\d+) bytes, "
    r"beside (\d+) blocks"
)
FETCHED = re.compile(r"the state is now that of height (\d+)")


def stored(cluster, name):
    """Return height, size and blocks meanwhile of each large snapshot."""
    return [tuple(map(int, row)) for row in STORED.findall(cluster.log(name))]


def under_load(cluster, meanwhile):
    job = "--flight 8 --wallets 8 --scatter --live 2000".split()
    result = network.load(cluster, 600, *job, meanwhile=meanwhile)
    assert result["lost"] == 0, result


def test_blocks_go_on():
    with network.running(nodes=3, settings=["keep-blocks = 50"]) as cluster:
        network.fill(cluster, "--reservations", RESERVATIONS, ports=200)
        leader = network.leader(cluster)
        count = len(stored(cluster, leader))
        under_load(
            cluster,
            lambda: until(
                lambda: len(stored(cluster, leader)) > count, 180, "a snapshot of the full ledger"
            ),
        )
        _, size, blocks = stored(cluster, leader)[-1]
        assert size > 50 * RESERVATIONS and blocks > 0, (size, blocks)

        new = network.follower(cluster)
        cluster.stop(new)
        shutil.rmtree(cluster.dir / "data" / new)
        network.start_node(cluster, new)
        under_load(
            cluster,
            lambda: until(
                lambda: FETCHED.search(cluster.log(new)), 120, "the new node has a state"
            ),
        )
        until(cluster.agree, 120, "the new node has caught up")
        assert "discarding the snapshot" not in cluster.log(new), cluster.log(new)[-2000:]

        # On a busy machine, the others prune their blocks during the first download,
        # and the node needs a second one. The restart must need none.
        cluster.stop(new)
        fetched = FETCHED.findall(cluster.log(new))
        network.start_node(cluster, new)
        until(cluster.agree, 60, "it has started from its own disk")
        assert FETCHED.findall(cluster.log(new)) == fetched, cluster.log(new)[-2000:]
        for name in cluster.json["nodes"]:
            folder = cluster.dir / "data" / name / "snapshots"
            until(lambda: 1 <= len(list(folder.glob("*.snapshot"))) <= 3, 10, folder)
