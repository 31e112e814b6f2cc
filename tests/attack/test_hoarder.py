"""tests/attack/test_hoarder.py -- an enrolled operator reserves as much as it can.

Mallory has the quota that a new operator gets. She wants every pad for a whole
month, first with whole days, then with short slots that she makes longer. Bob
must still find a free day at each pad.
"""

# test: ci sanitized

from cluster import Cluster
from pyclient import now_ms
from signer import Signer

HOUR = 3600 * 1000
DAY = 24 * HOUR
DAYS = 29
QUOTA = 100  # hours


def reserve(who, port, pad, start, length):
    return who.do(
        "op_reserve",
        port=port,
        pad=pad,
        start=start,
        end=start + length,
        aircraft="",
        pair=0,
        movement=0,
        wait=0,
        tier=0,
        alternate_port="",
        alternate_pad="",
        commitment=b"",
        sealed=b"",
    )


def test_one_operator_wants_all():
    with Cluster(nodes=1) as cluster:
        cluster.wait_leader()
        cluster.wallet(
            "authority", f"register operator --name mallory --party {cluster.new_wallet('mallory')}"
        )
        mallory, bob = Signer(cluster, "mallory"), Signer(cluster, "bob")
        pads = [(port["name"], pad) for port in cluster.json["ports"] for pad in port["pads"]]
        begin, hours, short = now_ms() + HOUR, 0, []
        for length in (DAY, HOUR):
            for day in range(DAYS):
                for port, pad in pads:
                    start = begin + day * DAY
                    word, made, _ = reserve(mallory, port, pad, start, length)
                    assert word in ("granted", "quota", "slot_taken"), word
                    if word == "granted":
                        hours += length // HOUR
                        if length == HOUR:
                            short.append((made, start))
        assert short and hours == QUOTA, f"{hours} hours"
        for made, start in short:
            word, _, _ = mallory.do("op_extend", reservation=made, end=start + DAY)
            assert word == "quota"
        row = cluster.wallet("mallory", "reserve --port naha --pad A --from +20h --for 1h", code=1)
        assert (row["code"], row["receipts"][0]["used"], row["receipts"][0]["quota"]) == (
            "quota",
            QUOTA,
            QUOTA,
        ), row
        for port, pad in pads:
            word, _, _ = reserve(bob, port, pad, begin + 20 * DAY, DAY)
            assert word == "granted", f"bob at {port}/{pad}: {word}"
        mallory.close()
        bob.close()
