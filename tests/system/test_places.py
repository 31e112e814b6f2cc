"""tests/system/test_places.py -- perch-web and the wallet list the same places to land, and
the wallet diverts to one of them. tests/unit/plan/plan_places.c has the decisions."""

# test: ci needs=web

from shlex import split

import pytest

import pyclient
from cluster import Cluster, run, until
from legs import set_kansai
from lying_evaluator import LyingEvaluator
from pyclient import now_ms
from signer import Signer
from web_client import Web, get


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        set_kansai(running)
        running.wallet("kansai", "set-port --name kansai --at 34.43200,135.23040")
        for pad, at in ("A", "34.43200,135.23040"), ("B", "34.43230,135.23040"):
            running.wallet("kansai", f"set-pad --port kansai --pad {pad} --at {at} --elevation 5.5")
        running.add_device("alice", "phone", "fly")
        running.web = Web(running)
        yield running


@pytest.fixture(scope="module")
def flight(cluster):
    """Return the ids of a flight from haneda to kansai/A, which is in the air."""
    words = "pair --aircraft JA1 --port haneda --pad A --to-port kansai --to-pad A"
    words += " --from +5s --arrive +12m --max-price 5000"
    ids = [one["reservation"] for one in cluster.wallet("alice", words)["receipts"]]
    alice, tower = Signer(cluster, "alice"), Signer(cluster, "haneda")
    take_off = {"reservation": bytes.fromhex(ids[0])}

    def clear():
        fields = {"nonce": 1, "movement": 1, "pad_state": 2, "on_pad": "JA1"}
        times = {"until": now_ms() + 30_000, "measured": now_ms()}
        return tower.do("op_clear", **take_off, **fields, **times)[0] == "granted"

    alice.request(take_off["reservation"])
    until(clear, 30, "the clearance")
    place = {"port": "haneda", "pad": "A", "aircraft": "JA1"}
    assert tower.report("op_departed", **place)[0] == "granted"
    alice.close()
    tower.close()
    return ids


def list_for(cluster, signer, reservation, after):
    """Both programs must agree, unless a slot's time has moved on between them."""
    path = f"places?reservation={reservation}&wallet={cluster.public_key(signer)}"

    def agreed():
        places = get(cluster.web, path, after)["places"]
        return places == cluster.wallet(signer, "places", reservation)["places"] and places

    return {f"{one['port']}/{one['pad']}": one for one in until(agreed, 30, "equal lists")}


def test_one_evaluator_forbids_no_diversion(cluster, flight):
    def deny(name, fields):
        if name == "simulate":
            receipt = pyclient.unpack("receipt", fields["receipt"])
            fields["receipt"] = pyclient.pack("receipt", **receipt | {"ops": []})

    def free(evaluators):
        places = cluster.wallet("alice", "places", flight[0], "--evaluator", evaluators)["places"]
        return [one for one in places if one["status"] == "free"]

    honest = "{key}@{request}".format(**cluster.json["evaluator"])
    with LyingEvaluator(cluster, deny) as liar:
        assert not free(liar.option[1])
        assert free(f"{liar.option[1]},{honest}")


def test_a_closed_pad(cluster, flight):
    cluster.wallet("haneda", "set-rule --port haneda --name wind --when 'wind > 9' --text gale")
    closed = cluster.wallet("kansai", "close-pad --port kansai --pad A --reason lid --until +1h")
    places = list_for(cluster, "phone", flight[0], closed)
    assert places["kansai/A"]["text"] == "The pad is closed. Reason: lid"
    assert (places["kansai/B"]["is_best"], places["kansai/B"]["hourly"]) == (True, 600)
    assert places["kansai/B"]["is_choice"]
    assert places["haneda/A"]["kind"] == "back" and places["haneda/A"]["distance_m"] > 400_000
    position = {"latitude": 34.4323, "longitude": 135.2304, "elevation": 5.5}
    assert places["kansai/B"].items() >= {**position, "distance_m": 33}.items()
    assert "latitude" not in places["haneda/A"]
    (kansai,) = get(cluster.web, "ports?prefix=kansai")["ports"]
    assert kansai["pads"][1].items() >= position.items()
    assert "gale" in places["haneda/A"]["text"]

    for pad in "AZ":
        refusal = cluster.wallet("phone", "go-around", flight[1], "--to", f"kansai/{pad}", code=1)
        assert refusal["code"] == "no_place"

    words = [
        word for word in cluster.wallet_words("phone", "places", flight[0]) if word != "--json"
    ]
    text = run(*words)[1]
    assert "kansai/B (same port, 33 m)\n    is at 34.4323000,135.2304000, 5.5 m above" in text
    (moved,) = cluster.wallet("phone", *split(text.splitlines()[-1])[1:])["receipts"]
    assert (moved["pad"], moved["state"]) == ("B", "confirmed")
    assert all(moved[name] == places["kansai/B"][name] for name in ("start", "end", "price"))


def test_wrong_requests(cluster):
    none, key = "0" * 32, cluster.public_key("alice")
    cluster.web.refuses(400, "GET", f"/api/v1/places?reservation={none}")
    cluster.web.refuses(404, "GET", f"/api/v1/places?reservation={none}&wallet={key}")
    cluster.wallet("alice", "places", none, code=1)
    assert cluster.try_wallet("alice", "go-around --to kansai/B --for 2m", none)[0] == 2
