"""tests/system/test_reverted.py -- a reservation is on a branch that is reverted
later.

The wallet that holds it must print `reverted` each time, and its
final result in the end. The observer must show the fork and the reorganisation.
"""

# test: ci threads seconds=150

import lines
from cluster import BIN, Cluster, until

NODES = 3
AHEAD = 3  # blocks, so that the other branch has more work
TRIES = 3  # on a busy machine, published messages may be lost


def is_ahead(cluster, lonely, least):
    """True if the other branch has more work. Also False if a node is too
    busy to answer."""
    at = {n["name"]: n["chains"][0]["height"] for n in cluster.status()["nodes"] if n["chains"]}
    return (
        len(at) == NODES
        and min(height for name, height in at.items() if name != lonely)
        >= max(at[lonely], least) + AHEAD
    )


def codes(rows, ident):
    return [row.get("code") for _, row in rows if row.get("id") == ident]


def once_each(printed):
    """True if `reverted` was printed, and never twice for the same event. It may
    happen more than once, if two miners find blocks at the same height."""
    kept = [code for code in printed if code in ("granted", "reverted")]
    return "reverted" in kept and all(a != b for a, b in zip(kept, kept[1:]))


def test_reverted():
    for _ in range(TRIES):
        if check_watchers():
            return
    raise AssertionError("the holder or the watch never says reverted")


def check_watchers():
    """Check what the holder and the observer print. Return False if the holder
    or `watch` has missed the reversal."""
    with Cluster(
        nodes=NODES, engine="pow", interval="500ms", bits="1f010000", chaos=True
    ) as cluster:
        lonely, *others = (n["name"] for n in cluster.json["nodes"])
        with (
            lines.Lines(
                BIN / "perch-observer", "--config", cluster.conf("observer"), "--follow", "chain"
            ) as seen,
            cluster.lines("alice", f"watch --wait ordered --node {lonely}") as watched,
        ):
            until(lambda: seen.rows, 20, "the observer sees the chain")
            for other in others:
                cluster.script("cut", lonely, other)
            with cluster.lines(
                "alice",
                f"reserve --node {lonely} --port naha --from +2h --wait ordered --stay "
                "--timeout 2m",
            ) as holder:
                until(lambda: holder.rows, 60, "ordered on the lonely branch")
                first = holder.rows[0][1]
                assert first["status"] == "ordered", first
                until(
                    lambda: is_ahead(cluster, lonely, first["height"]),
                    120,
                    "more work on the other branch",
                )
                cluster.script("heal")
                until(lambda: holder.rows[-1][1]["status"] == "final", 120, f"final: {holder.rows}")
                rows = list(holder.rows)
            if ("received", "reverted") not in steps_of(rows):
                print(f"the holder: {steps_of(rows)}")
                return False
            check_holder(rows, first)
            until(
                lambda: codes(watched.rows, first["id"])[-1:] == [None], 20, "the watch says final"
            )
            until(
                lambda: reports_all(seen.rows, lonely),
                20,
                "the observer tells the reorganisation and the fork",
            )
            assert all(
                row["chain"] == "main" and row["node"] in [lonely, *others]
                for _, row in list(seen.rows)
            ), seen.rows
            printed = codes(watched.rows, first["id"])
            print(f"the watch: {printed}")
            return once_each(printed)


def steps_of(rows):
    return [(row["status"], row["code"]) for _, row in rows]


def check_holder(rows, first):
    steps = steps_of(rows)
    assert all(row["id"] == first["id"] and row["chain"] == "main" for _, row in rows), rows
    assert once_each([code for status, code in steps if status != "final"]), steps
    at = steps.index(("received", "reverted"))
    assert at >= 1 and rows[at][1]["height"] == first["height"], rows
    assert steps[-1] == ("final", "granted"), steps
    assert [s for s, _ in steps].count("final") == 1, steps


def reports_all(rows, lonely):
    events = [row for _, row in list(rows)]
    return any(row["event"] == "fork" for row in events) and any(
        row["event"] == "reorganisation" and row["node"] == lonely and row["depth"] >= 1
        for row in events
    )
