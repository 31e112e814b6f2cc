"""tests/system/test_desk_refusals.py -- the desk names a refusal's cause and values."""

from browser import browser
from cluster import Cluster
from desk import Desk


def test_a_refusal_names_the_aircraft_in_both_languages():
    with Cluster(nodes=1, web=True) as cluster, browser() as driver:
        cluster.wallet("bob", "register-aircraft", "JA77")
        desk = Desk(driver, cluster, "alice")
        desk.has("#offer .sign")

        desk.enter("#aircraft", "JA77")
        desk.sees("#obstacle", "is using aircraft JA77")
        desk.look(language="ja")
        desk.sees("#obstacle", "機体 JA77 は別の運航者")
