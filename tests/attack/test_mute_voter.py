"""tests/attack/test_mute_voter.py -- a voter reports good health, but does not sign.

The observer and the doctor must name it, and advise against stopping another
node.
"""

# test: ci seconds=70

from cluster import BIN, DOUBLES, Cluster, run, until


def observe(cluster, *words):
    code, out, err = run(BIN / "perch-observer", *words, "--config", cluster.conf("observer"))
    return code, out + err


def test_a_mute_voter():
    with Cluster(nodes=4, max_faulty=1, engine="bft") as cluster:
        mute, other, *_ = (node["name"] for node in cluster.json["nodes"])
        hours = iter(range(1, 700))

        def reserve():
            return cluster.wallet("alice", f"reserve --port naha --from +{next(hours)}h")

        cluster.script("stop", mute)
        cluster.start(mute, DOUBLES / "perch-mute", "--config", cluster.conf(mute))
        until(
            lambda: reserve() and cluster.node(mute)["fault"] == "mute",
            60,
            "the other voters report it",
        )

        code, text = observe(cluster, "--status")
        assert code == 1 and "all voters are up" not in text, text
        code, text = observe(cluster, "--may-stop", other)
        assert code == 1 and mute + " (mute)" in text, text
        until(lambda: observe(cluster, "--may-stop", mute)[0] == 0, 20, "it may stop")
        assert observe(cluster, "--may-stop", "nobody")[0] == 2, "a wrong name"
        code, out, _ = cluster.try_node(other, "doctor")
        assert code == 1 and "no signatures" in out and "Do not stop" in out, out

        row = cluster.wallet("authority", "set-weight", mute, "2", "--timeout", "5s", code=1)
        assert "would stop the network" in str(row), row

        cluster.script("stop", other)
        until(
            lambda: "nothing becomes final" in observe(cluster, "--status")[1],
            20,
            "three nodes answer, but only two sign",
        )

        cluster.stop(mute)
        cluster.script("restart", mute, other)
        until(lambda: observe(cluster, "--may-stop", other)[0] == 0, 30, "all sign")
