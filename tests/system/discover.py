#!/usr/bin/env python3
"""tests/system/discover.py -- how a node finds the other nodes.

It tries the command line, the saved peers, DNS names and the genesis, one after
another. It also receives addresses from the members that it reaches, so it does
not depend on the first one. A learner uses the nearest member.
"""
import os
import re
import shutil
import sys
import time

sys.path.insert(0, sys.path[0] + "/../support")
from joiner import Joiner  # noqa: E402
from cluster import BIN, Cluster, expect, main, run, until  # noqa: E402

COMMAND, SAVED, DNS = "the command line", "the saved peers", "a name of"
GENESIS, PEERS = "the genesis list", "another member"


def conf(c, name, *settings):
    """Replace the settings of a node that tell it where other nodes are."""
    path = c.conf(name)
    with open(path, encoding="utf-8") as file:
        kept = [row for row in file if not row.startswith(
            ("discover", "peer", "dns"))]
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(kept)
        file.writelines(row + "\n" for row in settings)


def wires(c, name):
    with open(c.conf(name), encoding="utf-8") as file:
        return next(row.strip() for row in file if row.startswith("peer"))


def port_of(c, name):
    """Return the port at which a node of run/cluster.sh listens
    to other nodes."""
    node = next(n for n in c.json["nodes"] if n["name"] == name)
    return int(node["request"].split(":")[-1]) + 2


def reaches(c, name, others, source, prepare=lambda: None):
    """Restart a node. It must find the other nodes at addresses from this
    source. Return how long that took. If a node answers after more than a
    second, it is found through the next source: then try again."""
    def found():
        c.script("stop", name)
        prepare()
        seen = len(c.log(name))
        begun = time.monotonic()
        c.script("restart", name)
        until(lambda: all("reached %s at" % other in c.log(name)[seen:]
                          for other in others), 40,
              "%s finds %s: %s" % (name, others, c.log(name)[seen:]))
        return all(re.search("reached %s at .*, from %s" % (other, source),
                             c.log(name)[seen:]) for other in others) and (
            time.monotonic() - begun)
    took = until(found, 20, "%s finds %s by %s" % (name, others, source))
    until(lambda: c.node(name)["peers"] == len(others), 20, "and hears them")
    return "%s %.1f s" % (source, took)


def one_after_another():
    with Cluster(nodes=3, chaos=True) as c:
        name, *others = (n["name"] for n in c.json["nodes"])
        index = os.path.join(c.dir, "data", name, "index")
        dead = c.free_ports(1)
        nowhere = 'peer = "%s"' % " ".join(
            "%s=tcp://127.0.0.1:%d" % (o, dead) for o in others)
        conf(c, name, "discover = command saved dns genesis", wires(c, name))
        took = [reaches(c, name, others, COMMAND)]
        conf(c, name, nowhere)
        took.append(reaches(c, name, others, SAVED))
        expect("at tcp://127.77." in c.log(name), c.log(name))
        # Stop the relay. Now the nodes can be reached only at their addresses
        # in the genesis.
        c.script("stop", name)
        c.script("kill", "relay")
        shutil.copytree(index, c.base + "/index")
        for other in others:
            conf(c, other)
            c.script("restart", other)
        names = " ".join("localhost:%d" % port_of(c, o) for o in others)

        def restore_index():
            shutil.rmtree(index)
            shutil.copytree(c.base + "/index", index)
        for source, dns in ((DNS, names), (GENESIS, "localhost:%d" % dead)):
            conf(c, name, nowhere, 'dns = "%s"' % dns)
            took.append(reaches(c, name, others, source, restore_index))
        reserve(c, 9)
        c.wait_agreement()
        print("; ".join(took))


def reserve(c, hours):
    return c.wallet("alice", "reserve", "--port", "naha", "--pad", "A",
                    "--from", "+%dh" % hours)["height"]


def first_one_dies():
    """A new node has the address of one member only. This member sends it the
    addresses of the others. The node saves them, and still finds the others
    when the first member is down."""
    with Cluster(nodes=3) as c:
        first, *others = (n["name"] for n in c.json["nodes"])
        peer = 'peer = "%s=tcp://127.0.0.1:%d"' % (first, port_of(c, first))
        fourth = Joiner(c, "fourth", 'discover = "command peers saved"', peer)
        fourth.change("learner")
        height = fourth.change("voter")["height"]
        until(lambda: fourth.has(height), 20, "the voter follows")
        until(lambda: all("reached %s at" % o in fourth.log() for o in others),
              20, "the others are found: " + fourth.log())
        expect("from " + PEERS in fourth.log(), fourth.log())
        c.script("kill", first)
        height = reserve(c, 10)
        until(lambda: fourth.has(height), 20, "it goes on without the first")
        fourth.stop()
        fourth.set('discover = "saved"')
        fourth.start()
        height = reserve(c, 11)
        until(lambda: fourth.has(height), 20, "it comes back without it")
        expect("from " + SAVED in fourth.log(), fourth.log())
        fourth.stop()
        fourth.close()


def all_but_one_are_new():
    """Only one node of the genesis is left, and it is not the leader. A node
    that joins now gets the addresses of the other members from it."""
    with Cluster(nodes=2) as c:
        kept, gone = (n["name"] for n in c.json["nodes"])
        ports = c.free_ports(9)
        new = [Joiner(c, name, ports=ports + 3 * i)
               for i, name in enumerate(("third", "fourth"))]
        for node in new:
            node.change("learner")
            height = node.change("voter")["height"]
            until(lambda: node.has(height), 20, "a new voter follows")
        c.wallet("authority", "set-node", "--name", gone, "--node-key",
                 c.public_key(gone), "--role", "none")
        c.script("stop", gone)
        c.script("stop", kept)  # so that a new one leads
        until(lambda: any(node.status()["role"] == 2 for node in new), 20,
              "one of the new ones leads")
        c.script("restart", kept)
        last = Joiner(c, "last", "discover = genesis peers", ports=ports + 6,
                      files=[""])
        c.wallet("authority", "set-node", "--name", "last", "--node-key",
                 last.key, "--role", "learner", *[
                     word for kind, where in last.endpoints.items()
                     for word in ("--peer" if kind == "listen" else
                                  "--" + kind, where)])
        until(lambda: last.status()["role"] == 3 and last.has(1), 30,
              "who came last has the ledger: " + last.log())
        until(lambda: "%s tells of " % kept in last.log(), 20, last.log())
        # There are three voters, and only one of them is in the genesis.
        until(lambda: c.status()["final"] == {
            "signatures_needed": 2, "voters": 3, "voters_up": 3}, 20,
            "status counts those who vote now: %s" % c.status()["final"])
        for node in (*new, last):
            node.stop()
            node.close()


def nearest_member():
    nearest()


def nearest_miner():
    """With `pow`, a learner needs no other link than that to
    the nearest member."""
    nearest(engine="pow", interval="1s", bits="1f010000")


def nearest(blocks=0, **options):
    """A learner measures which member is the nearest, and measures again when
    that one is down. The ledger has this many blocks when it joins."""
    with Cluster(nodes=3, **options) as c:
        names = [n["name"] for n in c.json["nodes"]]
        if blocks:
            with c.traffic(100):
                until(lambda: c.chains(names[0])[0]["height"] >= blocks, 60,
                      "%d blocks" % blocks)
        delays = dict(zip(names, (120, 60, 1)))
        port = c.free_ports(4)
        wire = {n: "127.78.0.%d:%d" % (i + 1, port)
                for i, n in enumerate(names)}
        relay = c.base + "/relay"
        os.mkdir(relay)
        with open(relay + "/links", "w", encoding="utf-8") as file:
            file.writelines("near %s %s 127.0.0.1:%d\n" % (
                n, wire[n], port_of(c, n)) for n in names)
        with open(relay + "/rules", "w", encoding="utf-8") as file:
            file.write("1\n" + "".join("delay near %s %d\n" % row
                                       for row in delays.items()))
        c.start("wires", os.path.join(BIN, "perch-relay"), relay)
        near = Joiner(c, "near", "discover = command", 'peer = "%s"' % " ".join(
            "%s=tcp://%s" % row for row in wire.items()), ports=port + 1)
        height = near.change("learner")["height"]
        until(lambda: near.has(height), 60, "the learner has the ledger")

        def chosen(name):
            """Return the measured time in us if this member was chosen
            last. A member that was too busy to answer is measured again
            after a minute."""
            found = re.findall(r"nearest member is (\w+), (\d+) us",
                               near.log())
            return found and found[-1][0] == name and int(found[-1][1])
        first = until(lambda: chosen(names[2]), 30, "it has measured")
        c.script("kill", names[2])
        second = until(lambda: chosen(names[1]), 30, "it has measured again")
        expect(55000 <= second < 600000, second)
        height = reserve(c, 10)
        until(lambda: near.has(height), 60, "the learner goes on")
        expect(options.get("engine") != "bft" or all(
            near.log().count("reached " + name) == 1 for name in names[:2]),
               "the learner has closed a link")
        print("%d us, then %d us" % (first, second))
        near.stop()
        near.close()


def nearest_voter():
    """With `bft`, a learner asks all members in turn, so it keeps all links.
    It is still behind when it has chosen the nearest one."""
    nearest(blocks=500, engine="bft")


def bad_settings():
    with Cluster(nodes=2) as c:
        name, other = (n["name"] for n in c.json["nodes"])
        path = c.conf(name)

        def expect_error(words, *settings):
            conf(c, name, *settings)
            code, _, err = run(os.path.join(BIN, "perch-node"), "--config",
                               path, seconds=20)
            expect(code == 2 and all(word in err for word in words),
                   "%s: %d %s" % (settings, code, err))
        c.script("stop", name)
        expect_error(["peer", "listen"], 'peer = "tcp://127.0.0.1:7003"')
        expect_error(["peer", "1 to 65535"], 'peer = "%s=tcp://a:0"' % other)
        expect_error(["peer", "tcp://HOST"], 'peer = "%s=http://a:80"' % other)
        expect_error(["peer", "twice"], 'peer = "%s"' % " ".join(
            2 * ["%s=tcp://10.0.0.1:1" % other]))
        expect_error(["dns", "HOST:PORT"], "dns = seed")
        expect_error(["discover", "gossip", "genesis"], "discover = gossip")
        expect_error(["peer", "one too many"], 'peer = "%s"' % " ".join(
            "n%d=tcp://10.0.0.1:1" % i for i in range(200)))
        # The node must report an unknown name, its own name, and a DNS name
        # that does not exist, and go on.
        conf(c, name, 'peer = "%s"' % " ".join((
            "nobody=tcp://127.0.0.1:7003",
            "%s=tcp://127.0.0.1:7003" % name,
            "%s=tcp://127.0.0.1:%d" % (other, port_of(c, name)))),
            'dns = "no-such-name.invalid:7003"')
        c.script("restart", name)
        until(lambda: c.node(name)["peers"] == 1, 20, "the other is heard")
        for words in ("nobody", "is this node", "no-such-name.invalid"):
            until(lambda: words in c.log(name), 30,
                  "%s: %s" % (words, c.log(name)))


if __name__ == "__main__":
    main(one_after_another, first_one_dies, all_but_one_are_new,
         nearest_member, nearest_miner, nearest_voter, bad_settings)
