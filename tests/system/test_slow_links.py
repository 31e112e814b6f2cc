"""tests/system/test_slow_links.py -- everybody gets in over a slow link.

Clients are 600 ms away from the nodes in each direction, as over a satellite.
perch-relay listens where clients look for the nodes, and the nodes listen
elsewhere.
"""

# test: ci

import itertools
import re

from cluster import BIN, Cluster, run, until, wait_finals
from slow_link import Relay, reserve

CLIENT_MS, NODE_MS, PIPELINE_MS = 600, 300, 100


def test_clients_get_in():
    with Cluster(nodes=1) as cluster:
        relay = Relay(cluster)
        cluster.wait_leader()
        relay.delay(CLIENT_MS)
        reserve(cluster, "--pad", "A")


def test_nodes_name_the_setting():
    """The nodes are 300 ms apart. They say which setting they need, and with it
    they elect a leader and make blocks."""
    with Cluster(nodes=3, chaos=True) as cluster:
        names = [node["name"] for node in cluster.json["nodes"]]
        for one, other in itertools.combinations(names, 2):
            cluster.script("delay", one, other, NODE_MS)
        needed = until(
            lambda: re.search(r"Set election = (\d+)", "".join(map(cluster.log, names))),
            20,
            "a fix",
        )
        code, out, _ = run(
            BIN / "perch-node", "doctor", "--config", f"{cluster.dir}/conf/{names[0]}.conf"
        )
        assert code == 1 and "Set election = " in out, out
        cluster.script("stop", *names)
        for name in names:
            cluster.set_conf(name, "election = " + needed.group(1))
        cluster.script("restart", *names)
        print(f"reserved in {reserve(cluster):.1f} s")
        terms = [cluster.log(name).count(" in term ") for name in names]
        print(f"reserved in {reserve(cluster):.1f} s")
        assert terms == [cluster.log(name).count(" in term ") for name in names], "another election"


def test_distant_nodes_pipeline_their_blocks():
    """Without a pipeline, a leader has one block that is not committed, and one
    or two that wait for signatures."""
    with Cluster(nodes=3, chaos=True) as cluster:
        names = [node["name"] for node in cluster.json["nodes"]]
        for one, other in itertools.combinations(names, 2):
            cluster.script("delay", one, other, PIPELINE_MS)
        # A leader that has measured the links without delay would keep that result.
        cluster.script("stop", cluster.wait_leader())

        def is_pipelined():
            chain = cluster.chains(cluster.wait_leader())[0]
            return chain["height"] - chain["final_height"] >= 5

        with cluster.traffic(40) as traffic:
            until(is_pipelined, 60, "five blocks under way")
            wait_finals(traffic, 20)
