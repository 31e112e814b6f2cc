"""tests/system/extras/web/test_desk_refusals.py -- the desk names a refusal's cause and values."""

# test: all busy needs=web guards=services/extras/web/page/desk,shared/contract/causes.def

from browser import browser
from cluster import Cluster, until
from desk import Desk
from signer import Signer, now_ms


def test_a_refused_move_uses_the_state_of_its_reservation():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        alice, port = Signer(cluster, "alice"), Signer(cluster, "haneda")
        take_off = alice.reserve("haneda", "A", 5, 600, "JA1", 1)
        request = {"reservation": take_off, "nonce": 1}

        def clear():
            times = {"measured": now_ms(), "until": now_ms() + 60000}
            return port.do("op_clear", **request, **times, movement=1, pad_state=2, on_pad="JA1")

        alice.request(take_off)
        until(lambda: clear()[0] == "granted", 30, "the clearance")
        cluster.wallet("alice", "abort", take_off.hex())

        desk = Desk(driver, cluster, "alice")
        desk.choose(take_off.hex())
        desk.press(".flight [name=move]")
        desk.has(".change [name=pad0] option:nth-child(2)")
        desk.enter(".change [name=pad0]", "B")
        desk.sees(".change .obstacles", "the port has not yet reported")
