#!/usr/bin/env python3
"""tests/system/large_state.py -- blocks go on while the nodes write snapshots
of some megabytes, and while a new node fetches one.
"""
import glob
import re
import shutil
import sys

sys.path.insert(0, sys.path[0] + "/../support")
sys.path.insert(0, sys.path[0] + "/../../run/bench")
import machine  # noqa: E402
from cluster import expect, main, until  # noqa: E402

RESERVATIONS = 40000
STORED = re.compile(r"the state at height (\d+) is stored: (\d+) bytes, "
                    r"beside (\d+) blocks")
FETCHED = re.compile(r"the state is now that of height (\d+)")


def stored(c, name):
    """Return height, size and blocks meanwhile of each large snapshot."""
    return [tuple(map(int, row)) for row in STORED.findall(c.log(name))]


def under_load(c, meanwhile):
    result = c.load(600, "--flight", 8, "--wallets", 8, "--scatter", "--live",
                    2000, meanwhile=meanwhile)
    expect(result["lost"] == 0, result)


def agree(c):
    nodes = c.status().values()
    return len(nodes) == 3 and len({n["chains"][0]["state_root"] for n in nodes}) == 1


def blocks_go_on():
    with machine.Cluster(nodes=3, options=["--keep-blocks", "50"]) as c:
        c.fill("--reservations", RESERVATIONS, ports=200)
        count = len(stored(c, c.leader))
        under_load(c, lambda: until(lambda: len(stored(c, c.leader)) > count,
                                    180, "a snapshot of the full ledger"))
        _, size, blocks = stored(c, c.leader)[-1]
        expect(size > 50 * RESERVATIONS and blocks > 0, (size, blocks))

        new = c.followers()[0]
        machine.stop([c.nodes[new]])
        shutil.rmtree(c.path(new))
        c.start_node(new)
        under_load(c, lambda: until(lambda: FETCHED.search(c.log(new)), 120,
                                    "the new node has a state"))
        until(lambda: agree(c), 120, "the new node has caught up")
        expect("is not taken" not in c.log(new), c.log(new)[-2000:])

        machine.stop([c.nodes[new]])
        c.start_node(new)
        until(lambda: agree(c), 60, "it has started from its own disk")
        expect(len(FETCHED.findall(c.log(new))) == 1, c.log(new)[-2000:])
        for name in c.nodes:
            files = c.path(name, "snapshots", "*.snapshot")
            until(lambda: 1 <= len(glob.glob(files)) <= 3, 10, files)


if __name__ == "__main__":
    main(blocks_go_on)
