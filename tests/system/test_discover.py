"""tests/system/test_discover.py -- how a node finds the other nodes.

It tries the command line, the saved peers, DNS names and the genesis, one after
another. It also receives addresses from the members that it reaches, so it does
not depend on the first one. A learner uses the nearest member.
"""

# test: all seconds=110 guards=services/node,shared/bus

import re
import shutil
import time

from cluster import BIN, Cluster, run, until
from joiner import Joiner

COMMAND, SAVED, DNS = "the command line", "the saved peers", "a DNS name"
GENESIS, PEERS = "the genesis list", "another member"


def conf(cluster, name, *settings):
    """Replace the settings of a node that tell it where other nodes are."""
    path = cluster.conf(name)
    with open(path, encoding="utf-8") as file:
        kept = [row for row in file if not row.startswith(("discover", "peer", "dns"))]
    with open(path, "w", encoding="utf-8") as file:
        file.writelines(kept)
        file.writelines(row + "\n" for row in settings)


def wires(cluster, name):
    with open(cluster.conf(name), encoding="utf-8") as file:
        return next(row.strip() for row in file if row.startswith("peer"))


def port_of(cluster, name):
    """Return the port at which a node of run/cluster.sh listens
    to other nodes."""
    node = next(n for n in cluster.json["nodes"] if n["name"] == name)
    return int(node["request"].split(":")[-1]) + 2


def reaches(cluster, name, others, source, prepare=lambda: None):
    """Restart a node. It must find the other nodes at addresses from this
    source. Return how long that took. If a node answers after more than a
    second, it is found through the next source: then try again."""

    def found():
        cluster.script("stop", name)
        prepare()
        seen = len(cluster.log(name))
        begun = time.monotonic()
        cluster.script("restart", name)
        until(
            lambda: all(f"reached {other} at" in cluster.log(name)[seen:] for other in others),
            40,
            f"{name} finds {others}: {cluster.log(name)[seen:]}",
        )
        return all(
            re.search(f"reached {other} at .*, from {source}", cluster.log(name)[seen:])
            for other in others
        ) and (time.monotonic() - begun)

    took = until(found, 20, f"{name} finds {others} by {source}")
    until(lambda: cluster.node(name)["peers"] == len(others), 20, "and hears them")
    return f"{source} {took:.1f} s"


def test_one_after_another():
    with Cluster(nodes=3, chaos=True) as cluster:
        name, *others = (n["name"] for n in cluster.json["nodes"])
        index = cluster.dir / "data" / name / "index"
        dead = cluster.free_ports(1)
        nowhere = 'peer = "{}"'.format(" ".join(f"{o}=tcp://127.0.0.1:{dead}" for o in others))
        conf(cluster, name, "discover = command saved dns genesis", wires(cluster, name))
        took = [reaches(cluster, name, others, COMMAND)]
        conf(cluster, name, nowhere)
        took.append(reaches(cluster, name, others, SAVED))
        assert "at tcp://127.77." in cluster.log(name), cluster.log(name)
        # Stop the relay. Now the nodes can be reached only at their addresses
        # in the genesis.
        cluster.script("stop", name)
        cluster.script("kill", "relay")
        shutil.copytree(index, cluster.base / "index")
        for other in others:
            conf(cluster, other)
            cluster.script("restart", other)
        names = " ".join(f"localhost:{port_of(cluster, o)}" for o in others)

        def restore_index():
            shutil.rmtree(index)
            shutil.copytree(cluster.base / "index", index)

        for source, dns in ((DNS, names), (GENESIS, f"localhost:{dead}")):
            conf(cluster, name, nowhere, f'dns = "{dns}"')
            took.append(reaches(cluster, name, others, source, restore_index))
        reserve(cluster, 9)
        cluster.wait_agreement()
        print("; ".join(took))


def reserve(cluster, hours):
    return cluster.wallet("alice", f"reserve --port naha --pad A --from +{hours}h")["height"]


def test_first_one_dies():
    """A new node has the address of one member only. This member sends it the
    addresses of the others. The node saves them, and still finds the others
    when the first member is down."""
    with Cluster(nodes=3) as cluster:
        first, *others = (n["name"] for n in cluster.json["nodes"])
        peer = f'peer = "{first}=tcp://127.0.0.1:{port_of(cluster, first)}"'
        fourth = Joiner(cluster, "fourth", 'discover = "command peers saved"', peer)
        fourth.change("learner")
        height = fourth.change("voter")["height"]
        until(lambda: fourth.has(height), 20, "the voter follows")
        until(
            lambda: all(f"reached {o} at" in fourth.log() for o in others),
            20,
            "the others are found: " + fourth.log(),
        )
        assert "from " + PEERS in fourth.log(), fourth.log()
        cluster.script("kill", first)
        height = reserve(cluster, 10)
        until(lambda: fourth.has(height), 20, "it goes on without the first")
        fourth.stop()
        fourth.set('discover = "saved"')
        fourth.start()
        height = reserve(cluster, 11)
        until(lambda: fourth.has(height), 20, "it comes back without it")
        assert "from " + SAVED in fourth.log(), fourth.log()
        fourth.stop()
        fourth.close()


def test_all_but_one_are_new():
    """Only one node of the genesis is left, and it is not the leader. A node
    that joins now gets the addresses of the other members from it."""
    with Cluster(nodes=2) as cluster:
        kept, gone = (n["name"] for n in cluster.json["nodes"])
        ports = cluster.free_ports(9)
        new = [
            Joiner(cluster, name, ports=ports + 3 * i) for i, name in enumerate(("third", "fourth"))
        ]
        for node in new:
            node.change("learner")
            height = node.change("voter")["height"]
            until(lambda: node.has(height), 20, "a new voter follows")
        cluster.wallet(
            "authority",
            "set-node --name",
            gone,
            "--node-key",
            cluster.public_key(gone),
            "--role",
            "none",
        )
        cluster.script("stop", gone)
        cluster.script("stop", kept)  # so that a new one leads
        until(
            lambda: any(node.status()["role"] == 2 for node in new), 20, "one of the new ones leads"
        )
        cluster.script("restart", kept)
        last = Joiner(cluster, "last", "discover = genesis peers", ports=ports + 6, files=[""])
        cluster.wallet(
            "authority",
            "set-node --name last --node-key",
            last.key,
            "--role",
            "learner",
            *[
                word
                for kind, where in last.endpoints.items()
                for word in ("--peer" if kind == "listen" else "--" + kind, where)
            ],
        )
        until(
            lambda: last.status()["role"] == 3 and last.has(1),
            30,
            "who came last has the ledger: " + last.log(),
        )
        until(lambda: f"{kept} announced the node " in last.log(), 20, last.log())
        # There are three voters, and only one of them is in the genesis.
        until(
            lambda: (
                cluster.status()["final"] == {"signatures_needed": 2, "voters": 3, "voters_up": 3}
            ),
            20,
            f"status counts those who vote now: {cluster.status()['final']}",
        )
        for node in (*new, last):
            node.stop()
            node.close()


def test_nearest_member():
    nearest()


def test_nearest_miner():
    """With `pow`, a learner needs no other link than that to
    the nearest member."""
    nearest(engine="pow", interval="1s", bits="1f010000")


def nearest(blocks=0, **options):
    """A learner measures which member is the nearest, and measures again when
    that one is down. The ledger has this many blocks when it joins."""
    with Cluster(nodes=3, **options) as cluster:
        names = [n["name"] for n in cluster.json["nodes"]]
        if blocks:
            with cluster.traffic(100):
                until(
                    lambda: cluster.chains(names[0])[0]["height"] >= blocks, 60, f"{blocks} blocks"
                )
        delays = dict(zip(names, (120, 60, 1)))
        port = cluster.free_ports(4)
        wire = {n: f"127.78.0.{i + 1}:{port}" for i, n in enumerate(names)}
        relay = cluster.base / "relay"
        relay.mkdir()
        with open(relay / "links", "w", encoding="utf-8") as file:
            file.writelines(f"near {n} {wire[n]} 127.0.0.1:{port_of(cluster, n)}\n" for n in names)
        (relay / "rules").write_text(
            "1\n" + "".join(f"delay near {name} {ms}\n" for name, ms in delays.items()),
            encoding="utf-8",
        )
        cluster.start("wires", BIN / "perch-relay", relay)
        near = Joiner(
            cluster,
            "near",
            "discover = command",
            'peer = "{}"'.format(" ".join(f"{name}=tcp://{at}" for name, at in wire.items())),
            ports=port + 1,
        )
        height = near.change("learner")["height"]
        until(lambda: near.has(height), 60, "the learner has the ledger")

        def chosen(name):
            """Return the measured time in us if this member was chosen
            last. A member that was too busy to answer is measured again
            after a minute."""
            found = re.findall(
                r"nearest member is (\w+), with a round-trip time of (\d+) us", near.log()
            )
            return found and found[-1][0] == name and int(found[-1][1])

        first = until(lambda: chosen(names[2]), 30, "it has measured")
        cluster.script("kill", names[2])
        second = until(lambda: chosen(names[1]), 30, "it has measured again")
        assert second >= 55000
        height = reserve(cluster, 10)
        until(lambda: near.has(height), 60, "the learner goes on")
        assert options.get("engine") != "bft" or all(
            near.log().count("reached " + name) == 1 for name in names[:2]
        ), "the learner has closed a link"
        print(f"{first} us, then {second} us")
        near.stop()
        near.close()


def test_nearest_voter():
    """With `bft`, a learner asks all members in turn, so it keeps all links.
    It is still behind when it has chosen the nearest one."""
    nearest(blocks=500, engine="bft")


def test_bad_settings():
    with Cluster(nodes=2) as cluster:
        name, other = (n["name"] for n in cluster.json["nodes"])
        path = cluster.conf(name)

        def expect_error(words, *settings):
            conf(cluster, name, *settings)
            code, _, err = run(BIN / "perch-node", "--config", path, seconds=20)
            assert code == 2 and all(word in err for word in words), f"{settings}: {code} {err}"

        cluster.script("stop", name)
        expect_error(["peer", "listen"], 'peer = "tcp://127.0.0.1:7003"')
        expect_error(["peer", "1 to 65535"], f'peer = "{other}=tcp://a:0"')
        expect_error(["peer", "tcp://HOST"], f'peer = "{other}=http://a:80"')
        expect_error(
            ["peer", "twice"], 'peer = "{}"'.format(" ".join(2 * [f"{other}=tcp://10.0.0.1:1"]))
        )
        expect_error(["dns", "HOST:PORT"], "dns = seed")
        expect_error(["discover", "gossip", "genesis"], "discover = gossip")
        expect_error(
            ["peer", "too many addresses"],
            'peer = "{}"'.format(" ".join(f"n{i}=tcp://10.0.0.1:1" for i in range(200))),
        )
        # The node must report an unknown name, its own name, and a DNS name
        # that does not exist, and go on.
        conf(
            cluster,
            name,
            'peer = "{}"'.format(
                " ".join(
                    (
                        "nobody=tcp://127.0.0.1:7003",
                        f"{name}=tcp://127.0.0.1:7003",
                        f"{other}=tcp://127.0.0.1:{port_of(cluster, name)}",
                    )
                )
            ),
            'dns = "no-such-name.invalid:7003"',
        )
        cluster.script("restart", name)
        until(lambda: cluster.node(name)["peers"] == 1, 20, "the other is heard")
        for words in ("nobody", "is this node", "no-such-name.invalid"):
            until(lambda: words in cluster.log(name), 30, f"{words}: {cluster.log(name)}")
