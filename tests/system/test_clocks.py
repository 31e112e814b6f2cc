"""tests/system/test_clocks.py -- three nodes, whose clocks differ by up to 5 s, keep
one ledger with one state root.

This must hold with each of them as the leader, and the time of the blocks must
never go back. If all clocks are hours ahead, no block may get their time. If it
has happened all the same, every program must report it.
"""

# test: ci seconds=110 needs=web

import contextlib
import json
import os
import re
import time
from datetime import datetime
from shlex import split

import pytest

from cluster import BIN, DOUBLES, SANITIZED, Cluster, run, until
from metrics_client import Web

SHIFT = DOUBLES / "libperch-shift.so"
HOUR_MS = 3600000
SHIFTS = {"the_leader_node": -2500, "the_blue_sky": 2500, "white_noise": 0}


pytestmark = pytest.mark.skipif(
    SANITIZED or not SHIFT.exists(), reason=f"no {SHIFT}, or sanitizers, which come first"
)


@contextlib.contextmanager
def shifted_clock(shift):
    """Give a wrong clock to the programs that are started. shift: milliseconds,
    or the path of a file with them."""
    os.environ.update(LD_PRELOAD=str(SHIFT), PERCH_SHIFT_MS=str(shift))
    try:
        yield
    finally:
        del os.environ["LD_PRELOAD"], os.environ["PERCH_SHIFT_MS"]


def restart(cluster, name, shift=None):
    with shifted_clock(SHIFTS[name] if shift is None else shift):
        cluster.script("restart", name)


def restart_shifted(cluster, name):
    """Restart a node with its wrong clock, which its log must show."""

    def starts():
        return re.findall(r"(\S+Z) .* answers on", cluster.log(name))

    count, begun = len(until(starts, 20, name + " has started")), time.time()
    restart(cluster, name)
    stamp = until(lambda: starts()[count:], 20, name + " starts")[0]
    logged = datetime.strptime(stamp, "%Y-%m-%dT%H:%M:%S.%f%z").timestamp()
    assert begun <= logged - SHIFTS[name] / 1000 <= time.time()


def times(cluster):
    """Return the block time of each final transaction, in the order of the
    ledger. The last one is made now."""
    top = cluster.wallet("alice", "reserve --port naha --pad A --from +9h")["height"]
    with cluster.lines("alice", "watch --height 1") as watched:
        until(lambda: watched.rows and watched.rows[-1][1]["height"] >= top, 30, "the ledger")
    return [row["time"] for _, row in watched.rows if "id" in row]


def test_five_seconds():
    with Cluster(nodes=3) as cluster:
        for name in SHIFTS:
            restart_shifted(cluster, name)
            cluster.wait_leader()
        led = set()
        for _ in range(3):
            leader = cluster.wait_leader()
            led.add(leader)
            with cluster.traffic(20) as traffic:
                until(
                    lambda: (
                        len([row for _, row in traffic.rows if row.get("status") == "final"]) >= 60
                    ),
                    60,
                    f"60 outcomes under {leader}",
                )
            cluster.wait_agreement()
            cluster.script("kill", leader)
            led.add(cluster.wait_leader(but=leader))
            restart(cluster, leader)
            cluster.wait_agreement()
        assert len(led) > 1, f"only {led} has led"
        seen = times(cluster)
        assert seen == sorted(seen), "time went back"
        print(f"{', '.join(sorted(led))} led; {len(seen)} transactions, one root")


def set_clocks(path, shift):
    """Change the clocks of the programs that were started with this file."""
    fd = os.open(path, os.O_WRONLY | os.O_CREAT)
    os.write(fd, b"%-15d" % shift)
    os.close(fd)


def all_jump(cluster):
    """All clocks are nine hours ahead for a moment, first at the start of the
    nodes, then while one leads. No block may get that time."""
    path = cluster.base / "shift"
    names = [node["name"] for node in cluster.json["nodes"]]
    slot = ["reserve", "--port", "naha", "--pad", "A", "--from"]
    cluster.wallet("alice", *slot, "+4h")  # a new ledger would start at once
    cluster.wait_agreement()
    set_clocks(path, 9 * HOUR_MS)
    restart(cluster, "all", path)
    until(
        lambda: all("this clock may be far ahead" in cluster.log(name) for name in names),
        20,
        "no clock is confirmed",
    )
    code, _, err = cluster.try_script("status")
    assert code == 1 and "may be far ahead" in err, err
    set_clocks(path, 0)
    cluster.wallet("alice", *slot, "+5h")
    set_clocks(path, 9 * HOUR_MS)
    code, out, err = cluster.try_wallet("alice", *slot, "+6h", "--timeout", "1s")
    assert code == 3, out + err
    set_clocks(path, 0)
    ahead = times(cluster)[-1] - 1000 * time.time()
    assert ahead < 10000, f"the ledger is {ahead:.0f} ms ahead"


def test_ledger_ahead():
    """The clock was nine hours ahead when the ledger began, and is right now.
    Each program must name this cause, and none may report that all is well."""
    with contextlib.ExitStack() as stack:
        with shifted_clock(9 * HOUR_MS):
            cluster = stack.enter_context(Cluster(nodes=1))
        cluster.script("restart", "all")
        web = Web(cluster)
        cause = re.compile("the ledger's time is 3[12][0-9]{3} s ahead")
        code, out, err = cluster.try_wallet("alice", "reserve --port naha --pad A --from +1h")
        assert code == 1 and cause.search(out), out + err
        code, _, err = cluster.try_script("status")
        assert code == 1 and cause.search(err), err
        code, out, _ = cluster.try_node(cluster.wait_leader(), "doctor")
        assert code == 1 and cause.search(out), out
        until(lambda: web.reasons() == ["time"], 10, "/healthz")
        assert cause.search(web.get("/healthz")[1]), "its text"
        assert web.samples()["perch_ledger_ahead_seconds{}"] > 31000, "alert"
        status = json.loads(web.get("/api/v1/status")[1])
        assert status["ahead"] > 31000000, status


def test_an_hour():
    """A wallet whose clock is wrong by an hour advises the user to compare it.
    A node with such a clock does not lead, and reports why; its wallets use
    the next node."""
    with Cluster(nodes=3) as cluster:
        all_jump(cluster)
        wallet = [
            BIN / "perch-wallet",
            *split("reserve --port naha --pad A"),
            "--config",
            cluster.wallet_conf("alice"),
        ]
        name = cluster.json["nodes"][0]["name"]  # wallets ask this node first
        for shift, word in (3600000, "ahead"), (-3600000, "behind"):
            code, out, err = run(
                *wallet, env={**os.environ, "LD_PRELOAD": SHIFT, "PERCH_SHIFT_MS": str(shift)}
            )
            assert code == 1 and "expired" in out and "compare this clock" in out, out + err
            assert ("minutes ahead" in out) == (shift > 0), out
            restart(cluster, name, shift)
            until(
                lambda at=word: (
                    "this clock is 3600 s " + at in cluster.log(name).replace("3599", "3600")
                ),
                30,
                f"{name} says that it is {word}",
            )
            leader = cluster.wait_leader(but=name)
            code, out, err = cluster.try_script("status")
            assert code == 1 and f"the clock of {name} is" in err, err
            # Restart the leader. The node with the wrong clock could now become
            # the leader, but must not.
            for hour in range(3):
                cluster.wallet(
                    "alice",
                    "reserve --port kansai --pad A --from",
                    f"+{3 * (shift > 0) + hour + 1}h",
                )
            cluster.script("stop", leader)
            cluster.script("restart", leader)
            cluster.wait_leader(but=name)
            cluster.script("stop", name)
            assert "stopping" in cluster.log(name) and "did not stop" not in cluster.log(name), (
                cluster.log(name)
            )


def test_corrected():
    """The clocks are 50 minutes ahead while two nodes start, and then right. The
    authority corrects the ledger's time, and no reservation is lost. The third
    node was down, and follows."""
    ahead = 50 * 60 * 1000
    early = list(SHIFTS)[:2]
    right = 6 * 60 * 1000  # so that old transactions have expired
    with Cluster(nodes=3) as cluster:
        kept = cluster.wallet("alice", "reserve --port naha --pad A --from +20m")["receipts"][0][
            "reservation"
        ]
        cluster.script("stop", *SHIFTS)
        for name in early:
            restart(cluster, name, ahead)
        with shifted_clock(ahead), cluster.traffic(50):
            until(
                lambda: all(cluster.chains(name)[0]["height"] > 30 for name in early),
                60,
                "30 blocks",
            )
        cluster.script("stop", *SHIFTS)
        restart(cluster, "all", right)
        cluster.wait_agreement()
        with shifted_clock(right):
            wanted = ["alice", "reserve", "--port", "kansai", "--pad", "A", "--from", "+20h"]
            answer = cluster.wallet(*wanted, code=1)
            assert answer["code"] == "expired", answer
            cluster.wallet("authority", "set-time")
            cluster.wallet(*wanted)
            states = [row["to"] for row in cluster.wallet_rows("alice", "history", kept)]
        assert states == ["confirmed"]
