#!/usr/bin/env python3
"""tests/system/cut.py -- links are cut, delayed and healed while all nodes run.

The leader of `raft` is cut off under load. The majority must go on. The old
leader must step down, and refuse confirmed reads. After the links were healed,
all nodes must have one ledger with every acknowledged transaction. In another
test, each node has three neighbours at most.
"""
import os
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
import pyclient  # noqa: E402
import zmq  # noqa: E402
from cluster import LONG, SCRIPT, Cluster, expect, finals  # noqa: E402
from cluster import main, memory_kb, run, until, wait_finals  # noqa: E402

RATE = 50 if LONG else 15
GONE = "is gone from"  # log message for a dead connection that was closed


def ask_confirmed(c, name):
    """Request a confirmed head from a node. Return its hash, or the text
    of the refusal."""
    node = next(n for n in c.json["nodes"] if n["name"] == name)
    context = zmq.Context()
    identity = pyclient.Identity(
        bytes.fromhex(c.json["network"]), os.urandom(32))
    link = pyclient.Link(context, identity, node["request"],
                         bytes.fromhex(node["key"]))
    try:
        return link.ask("head_query", chain=0, fresh=1)[1]["hash"]
    except pyclient.Refused as refused:
        return str(refused)
    finally:
        context.destroy(0)


def leader_is_cut_off():
    with Cluster(nodes=5, chaos=True) as c:
        with c.traffic(RATE) as watched:
            wait_finals(watched, RATE)
            old = c.wait_leader()
            c.script("cut", old, "all")
            new = until(lambda: next(
                (n["name"] for n in c.status()["nodes"] if n["name"] != old
                 and n["role"] == "leader"), None), 20, "a new leader")
            wait_finals(watched, RATE)
            answer = ask_confirmed(c, old)
            expect("behind" in answer, answer)
            until(lambda: [n for n in [c.node(old)] if n["up"] and
                           n["peers"] == 0 and n["role"] != "leader"],
                  20, "the old leader hears nobody, and leads nobody")
            cuts = c.cuts()
            expect(len(cuts) == 4 and all(old in pair for pair in cuts), cuts)
            before = memory_kb(c.pid(new))
            until(lambda: GONE in c.log(new), 30, "the dead link is given up")
            wait_finals(watched, RATE)
            after = memory_kb(c.pid(new))
            expect(after < before + 32768, "%d KiB, then %d" % (before, after))
            c.script("heal")
            healed = time.monotonic()
            until(lambda: all(n["peers"] == 4 for n in c.status()["nodes"]),
                  20, "everybody hears everybody")
            whole = time.monotonic() - healed
            wait_finals(watched, RATE)
        final = finals(watched)
        c.wait_agreement()
        c.expect_all([row for _, row in final])
        print("%d final, none lost; %.1f s until all are heard again; "
              "%d -> %d KiB" % (len(final), whole, before, after))


def three_neighbours():
    """No node is without a link, and `heal` brings all links back."""
    with Cluster(nodes=7, topology="mesh", chaos=True) as c:
        c.wait_leader()
        c.script("cut", "--neighbours", 3, "--seed", 7)
        until(lambda: all(1 <= n["peers"] <= 3 for n in c.status()["nodes"]),
              20, "three neighbours at most")
        cuts = c.cuts()
        cut_off = [sum(n["name"] in pair for pair in cuts)
                   for n in c.json["nodes"]]
        expect(all(3 <= count <= 5 for count in cut_off), cuts)
        c.script("heal")
        until(lambda: all(n["peers"] == 6 for n in c.status()["nodes"]),
              20, "everybody hears everybody")
        expect(c.cuts() == [], c.cuts())
        c.wallet("alice", "reserve", "--port", "naha", "--pad", "A", "--from",
                 "+9h")
        c.wait_agreement()


def slow_link():
    with Cluster(nodes=3, chaos=True) as c:
        names = [n["name"] for n in c.json["nodes"]]
        c.script("delay", names[1], names[0], 30)
        c.script("delay", names[0], names[1], 60)
        code, out, err = c.try_script("status")
        expect(code == 1 and "60 ms" in out and "30 ms" not in out and
               "heal" in err, out + err)
        c.wallet("alice", "reserve", "--port", "naha", "--pad", "A", "--from",
                 "+9h")


def wrong_words():
    def expect_output(code, words, *arguments):
        got, out, err = run(SCRIPT, *arguments)
        expect(got == code and all(w in out + err for w in words),
               "%s: %d %s%s" % (arguments, got, out, err))
    with Cluster(nodes=3, chaos=True) as c:
        a, b = (n["name"] for n in c.json["nodes"][:2])
        at = ["--dir", c.dir]
        expect_output(2, ["two names"], "cut", a, *at)
        expect_output(2, ["two names"], "cut", a, b, a, *at)
        expect_output(2, ["two names"], "cut", "all", *at)
        expect_output(2, ["called 'all'"], "cut", "all", a, *at)
        expect_output(2, ["nobody", a], "cut", a, "nobody", *at)
        expect_output(2, ["itself"], "cut", a, a, *at)
        expect_output(2, ["everything"], "heal", a, *at)
        expect_output(2, ["from 2 to 15"], "cut", "--neighbours", "1", *at)
        expect_output(2, ["from 1 to 10000"], "delay", a, b, "x", *at)
        expect_output(2, ["milliseconds"], "delay", a, b, *at)
        c.script("kill", "relay")
        expect_output(1, ["relay"], "cut", a, b, *at)
    with Cluster(nodes=2) as c:
        a, b = (n["name"] for n in c.json["nodes"])
        expect_output(1, ["--chaos"], "cut", a, b, "--dir", c.dir)


if __name__ == "__main__":
    main(leader_is_cut_off, three_neighbours, slow_link, wrong_words)
