"""tests/system/extras/notify/test_notify_slow.py -- the events of perch-wallet notify that take
long to bring about: a controller that has died, and blocks that the nodes have deleted.
"""

# test: all seconds=90 guards=services/extras/notify

from cluster import Cluster, until
from controllers import start_cluster, wait_ready
from pruning import LOG_BYTES, fill, keep_blocks


def notify(cluster):
    return cluster.lines("alice", "notify --port naha --data", cluster.base / "news")


def wait(lines, event, seconds=30):
    return until(lambda: [row for _, row in lines.rows if row["event"] == event], seconds, event)[0]


def test_a_controller_is_down_and_back():
    with start_cluster(nodes=1) as cluster, notify(cluster) as lines:
        wait_ready(cluster, "naha")
        cluster.script("kill", "naha")
        assert wait(lines, "controller_down", 40)["port"] == "naha"
        cluster.script("restart", "naha")
        wait(lines, "controller_back")


def test_it_goes_on_after_deleted_blocks():
    with Cluster(nodes=1) as cluster:
        with notify(cluster) as lines:
            wait(lines, "started")
        cluster.wallet("naha", "close-pad --port naha --pad A --reason ice")
        keep_blocks(cluster, 20)
        fill(cluster, LOG_BYTES + (LOG_BYTES >> 3))

        with notify(cluster) as lines:
            wait(lines, "gap")
            assert wait(lines, "closed")["reason"] == "ice"
        cluster.wallet("naha", "stop-pad --port naha --pad A")
        with notify(cluster) as lines:
            wait(lines, "stopped")
