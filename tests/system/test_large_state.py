"""tests/system/test_large_state.py -- blocks go on while the nodes write snapshots
of some megabytes, and while a new node fetches one.
"""

import re
import shutil

import machine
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
    result = cluster.load(
        600, "--flight", 8, "--wallets", 8, "--scatter", "--live", 2000, meanwhile=meanwhile
    )
    assert result["lost"] == 0, result


def agree(cluster):
    nodes = cluster.status().values()
    return len(nodes) == 3 and len({n["chains"][0]["state_root"] for n in nodes}) == 1


def test_blocks_go_on():
    with machine.Cluster(nodes=3, options=["--keep-blocks", "50"]) as cluster:
        cluster.fill("--reservations", RESERVATIONS, ports=200)
        count = len(stored(cluster, cluster.leader))
        under_load(
            cluster,
            lambda: until(
                lambda: len(stored(cluster, cluster.leader)) > count,
                180,
                "a snapshot of the full ledger",
            ),
        )
        _, size, blocks = stored(cluster, cluster.leader)[-1]
        assert size > 50 * RESERVATIONS and blocks > 0, (size, blocks)

        new = cluster.followers()[0]
        machine.stop([cluster.nodes[new]])
        shutil.rmtree(cluster.path(new))
        cluster.start_node(new)
        under_load(
            cluster,
            lambda: until(
                lambda: FETCHED.search(cluster.log(new)), 120, "the new node has a state"
            ),
        )
        until(lambda: agree(cluster), 120, "the new node has caught up")
        assert "discarding the snapshot" not in cluster.log(new), cluster.log(new)[-2000:]

        # On a busy machine, the others prune their blocks during the first download,
        # and the node needs a second one. The restart must need none.
        machine.stop([cluster.nodes[new]])
        fetched = FETCHED.findall(cluster.log(new))
        cluster.start_node(new)
        until(lambda: agree(cluster), 60, "it has started from its own disk")
        assert FETCHED.findall(cluster.log(new)) == fetched, cluster.log(new)[-2000:]
        for name in cluster.nodes:
            folder = cluster.path(name, "snapshots")
            until(lambda: 1 <= len(list(folder.glob("*.snapshot"))) <= 3, 10, folder)
