#!/usr/bin/env python3
"""tests/system/engines.py -- a running network changes its engine.

Clients go on meanwhile, and lose nothing. A node that was down during the
change follows the others, also if the change was made by nodes that were killed
right after it.
"""
import re
import sys

sys.path.insert(0, sys.path[0] + "/../support")
from joiner import Joiner  # noqa: E402
from cluster import LONG, SANITIZED, Cluster, expect, finals, main  # noqa: E402
from cluster import needs_etcd, until, wait_finals  # noqa: E402

CHANGES = 100 if LONG else 6
RATE = 50 if LONG else 15
GAP_S = 10 if SANITIZED else 1 if LONG else 3
ORDER = ["bft", "etcd", "raft", "etcd", "bft", "raft"]


def engines(c):
    """Return the engine of each node that is up."""
    return {node["chains"][0]["engine"] for node in c.status()["nodes"]
            if node["up"] and node["chains"]}


def dropped(c):
    """Return the planned heights of the changes that were dropped."""
    return {height for node in c.json["nodes"] for height in re.findall(
        r"after block (\d+), \w+ should have made", c.log(node["name"]))}


def change(c, engine, tries=3):
    """Change the engine. On a busy machine, a node may report its engines
    after the planned block. Then run it again, as the log advises."""
    before = dropped(c)
    c.wallet("authority", "set-engine", engine)
    until(lambda: engines(c) == {engine} or dropped(c) > before, 30,
          "all nodes run " + engine)
    if engines(c) != {engine}:
        expect(tries > 1, "the change to %s is dropped each time" % engine)
        print("the change to %s was dropped" % engine)
        change(c, engine, tries - 1)


def longest_gap(watched):
    """Return the longest time without a final answer, and the number of the
    answer before."""
    times = [at for at, _ in finals(watched)]
    return max((b - a, i) for i, (a, b) in enumerate(zip(times, times[1:])))


def changes():
    with Cluster(nodes=4, engine="raft", etcd="new") as c:
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            for i in range(CHANGES):
                change(c, ORDER[i % len(ORDER)])
            wait_finals(watched, RATE)
            gap, _ = longest_gap(watched)
            expect(gap < GAP_S, "%.2f s without a final answer" % gap)
            away = c.json["nodes"][2]["name"]
            c.script("kill", away)
            change(c, "bft")
            wait_finals(watched, RATE)
            c.script("restart", away)
            until(lambda: c.node(away)["up"] and engines(c) == {"bft"}, 30,
                  "the node that was away follows")
            change(c, "raft")
            c.script("kill", "all")
            c.script("restart", "all")
            wait_finals(watched, RATE)
        rows = [row for _, row in finals(watched)]
        c.expect_all(rows)
        c.wait_agreement()
        print("%d changes, %d final, none lost; %.2f s without one" % (
            CHANGES, len(rows), gap))


def a_new_node_joins():
    """It begins with the first engine, and cannot run etcd."""
    with Cluster(nodes=3, engine="raft", etcd="new", traffic=RATE) as c:
        change(c, "bft")
        expect([each["chain"] for each in c.chains(c.json["nodes"][0]["name"])]
               == ["main"], "the chain keeps its id")
        new = Joiner(c, "fourth")
        height = new.change("learner")["height"]
        until(lambda: new.has(height), 20, "the learner has the ledger")
        height = new.change("voter")["height"]
        until(lambda: new.has(height), 20, "the voter follows")
        c.wallet("authority", "set-engine", "etcd")
        last = c.chains(c.json["nodes"][0]["name"])[0]["height"] + 10
        until(lambda: new.has(last + RATE), 20, "the planned height is over")
        expect(engines(c) == {"bft"}, "a node cannot follow: %s" % engines(c))
        until(lambda: "fourth has not reported that it can run it" in
              new.log(), 20, "the log says why")
        change(c, "raft")
        until(lambda: new.has(last + 4 * RATE), 20, "the new node goes on")


def a_node_lacks_the_setting():
    """It joins after the change to etcd, and says what it needs."""
    with Cluster(nodes=3, engine="raft", etcd="new", traffic=RATE) as c:
        change(c, "etcd")
        new = Joiner(c, "fourth")
        height = new.change("learner")["height"]
        until(lambda: "etcd_not_set" in new.log(), 20, "the log says why")
        expect(new.status()["chains"], "the node answers no more")

        new.stop()
        with open(f"{c.dir}/conf/{c.json['nodes'][0]['name']}.conf") as file:
            new.set(*re.findall("^etcd = .*", file.read(), re.M))
        new.start()
        until(lambda: new.has(height + RATE), 20, "the node follows")


if __name__ == "__main__":
    needs_etcd()
    main(changes, a_new_node_joins, a_node_lacks_the_setting)
