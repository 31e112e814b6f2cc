"""tests/system/test_python_places.py -- the package in Python chooses the evaluator that
confirms a diversion. The evaluators are functions of this test. unit/wire/javascript_places.mjs
has the same stories.
"""

# test: short

import time
from unittest import mock

import pytest

import perch
from perch.evaluator import Evaluators
from perch.keys import Identity
from perch.messages import decode, pack
from perch.places import Places
from perch.records import CONFIRMED
from perch.values import now_ms


def answer(rule, query, lie):
    if rule == "quote_query":
        pad = decode("op_go_around", query["op"]["body"])["pad"]
        quote = {"price": int(lie == "dear"), "hourly": 0, "currency": "JPY"}
        return {"quote": [] if lie == "no_quote" or lie == "only_d" and pad != "D" else [quote]}

    (op,) = decode("tx", decode("envelope", query["tx"])["body"])["ops"]
    asked = decode("op_go_around", op["body"])
    place = {"port": asked["port"], "pad": asked["pad"]}
    if lie == "detail_fact":
        details = pack(lie, **place, aircraft="JA1", state=CONFIRMED)
    elif lie == "detail_clearance":
        details = pack(lie, **place, aircraft="JA1", operator_key=bytes(32))
    else:
        details = pack("detail_granted", **place, state=CONFIRMED, end=asked["end"])
    ops = [] if lie == "no_result" else [{"code": 0, "details": details}]
    return {"receipt": pack("receipt", tx=bytes(32), ops=ops)}


def evaluators_with(*lies):
    evaluators = Evaluators(mock.Mock(), [])
    evaluators.learnt_at = float("inf")
    evaluators.all = [
        mock.Mock(**{"ask.side_effect": lambda rule, query, *_, lie=lie: answer(rule, query, lie)})
        for lie in lies
    ]
    return evaluators


def choose(evaluators):
    """Return the pad that a diversion takes, or None."""
    client = mock.Mock(_evaluator=evaluators, _identity=Identity(bytes(32), bytes(32)))
    client._deadline = lambda: time.monotonic() + 60
    places = Places(client, mock.Mock(id=32 * "0", version=1, port="p"), None)
    window = {"port": "p", "start": now_ms(), "end": now_ms() + 300_000}
    found = places.confirm([window | {"pad": pad} for pad in "BCD"])
    return found and found["pad"]


@pytest.mark.parametrize(
    "lie", ["no_quote", "dear", "no_result", "detail_fact", "detail_clearance"]
)
def test_one_evaluator_forbids_no_diversion(lie):
    assert choose(evaluators_with(lie)) is None
    assert choose(evaluators_with(lie, None)) == "B"


def test_a_spare_evaluator_waits_until_each_place_is_refused():
    evaluators = evaluators_with("only_d", None)
    assert choose(evaluators) == "D" and not evaluators.all[1].ask.called


def test_a_missing_field_counts_against_the_evaluator():
    with pytest.raises(perch.Unproved, match="another shape"):
        evaluators_with(None).retry(lambda _: {}["state"], time.monotonic() + 60)
