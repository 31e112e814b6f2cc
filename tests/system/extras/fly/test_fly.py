"""tests/system/extras/fly/test_fly.py -- `fly` without an autopilot, before a stopped pad. It moves
the landing only with --divert. tests/unit/extras/fly/pilot/pilot_divert.c has the decisions."""

# test: all seconds=90
# test: guards=services/extras/fly/pilot/divert.c,services/extras/fly/pilot/timed.c
# test: guards=services/extras/fly

from cluster import Cluster, until
from legs import set_kansai
from signer import Signer, now_ms


def row_with(flying, seconds, **fields):
    def found():
        rows = (row for _, row in list(flying.rows))
        return next((row for row in rows if fields.items() <= row.items()), None)

    return until(found, seconds, f"a line with {fields}")


def take_off(tower, flying):
    """Play the port of departure."""
    slot = row_with(flying, 30, leg="departure", step="requested")["reservation"]
    fields = {"reservation": bytes.fromhex(slot["reservation"])}
    seen = {"nonce": 1, "movement": 1, "pad_state": 2, "on_pad": slot["aircraft"]}

    def clear():
        times = {"until": now_ms() + 30_000, "measured": now_ms()}
        return tower.do("op_clear", **fields, **seen, **times)[0] == "granted"

    until(clear, 15, "the clearance")
    place = {name: slot[name] for name in ("port", "pad", "aircraft")}
    assert tower.report("op_departed", **place)[0] == "granted"


def test_a_stopped_pad():
    words = "fly --from haneda --to kansai --max-price 5000JPY --aircraft"
    with Cluster(nodes=1) as cluster:
        set_kansai(cluster)
        tower = Signer(cluster, "haneda")
        with (
            cluster.lines("alice", f"{words} JA1 --pad A --to-pad A") as plain,
            cluster.lines("bob", f"{words} JA2 --pad B --to-pad B --divert 10s") as diverting,
        ):
            for flying in plain, diverting:
                take_off(tower, flying)
            for pad in "AB":
                cluster.wallet("kansai", f"stop-pad --port kansai --pad {pad} --reason gull")

            assert row_with(plain, 90, code="stopped")["text"].endswith(": gull")
            places = row_with(plain, 20, event="places")["list"]["places"]
            assert (places[0]["pad"], places[0]["status"]) == ("A", "stopped")

            row_with(diverting, 30, code="diverted")
            until(
                lambda: any(
                    row.get("step") == "requested" and row["reservation"]["pad"] == "C"
                    for _, row in list(diverting.rows)
                ),
                20,
                "a request for the new pad",
            )
            assert not any(row.get("code") == "diverted" for _, row in list(plain.rows))
        tower.close()
