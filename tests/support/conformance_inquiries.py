"""tests/support/conformance_inquiries.py -- the cases of conformance.py in which a
client inquires, and the evaluator lies.
"""

import lies
import pyclient
from cluster import until
from conformance_world import Client
from lying_evaluator import LyingEvaluator
from pyclient import pack, unpack


def inquires(world, lie, may_end=True):
    """The client must print the one reservation of a window."""
    slot = world.free_slot("kansai")
    _, result = world.do("bob", "op_reserve", **slot)
    with (
        LyingEvaluator(world.cluster, lie) as evaluator,
        Client(
            world, "inquire", evaluator.option[1], "kansai", slot["start"], slot["end"]
        ) as client,
    ):
        printed = client.wait(1)
    right = "reservations " + result["reservation"].hex()
    assert printed == [right] or may_end and not printed and evaluator.heard, (
        f"printed {printed}, not '{right}'"
    )


def hide(name, fields):
    if name == "window_proof":
        fields.update(reservations=[], parts=[2], hashes=[])
    elif "reservations" in fields:
        fields.update(reservations=[], more=0)


def proof_in(name, fields):
    return fields if name == "proof" else fields.get("proof") if name.endswith("_proof") else None


def true_answers(world, port):
    """Return the evaluator's present answers about a port, by name."""
    link = world.connect(world.cluster.json["evaluator"])
    height = len(world.blocks())
    until(
        lambda: link.ask("ports_query")[1]["as_of"]["height"] >= height,
        20,
        "the evaluator has all blocks",
    )
    answers = dict(
        [
            link.ask("window_query", port=port, start=0, end=pyclient.now_ms() + 31 * 86400000),
            link.ask("proof_query", port=port),
            link.ask("timetable_query", port=port),
        ]
    )
    link.close()
    return {**answers, "first_proof": {"proof": answers["proof"], "covered": 0, "cuts": []}}


def honest_evaluator(world):
    """The evaluator tells the truth.
    It prints the reservation.
    section 8: the proof of a port."""
    inquires(world, lambda *_: None, may_end=False)


def hidden_reservation(world):
    """The evaluator leaves a port's reservations out.
    It ends without an answer.
    section 8: the proof of a port, step 7."""
    inquires(world, hide)


def hidden_window(world):
    """The evaluator sends the true hash of the port in place of its reservations.
    It ends without an answer.
    section 8: the proof of a window, step 3."""

    def lie(name, fields):
        if name == "window_proof":
            fields.update(reservations=[], parts=[1], hashes=[fields["proof"]["live"]])

    inquires(world, lie)


def false_proof(world, has_header=False):
    """The evaluator leaves a port's reservations out, and adjusts their hash.
    It ends without an answer.
    section 8: the proof of a port, step 4."""

    def lie(name, fields):
        hide(name, fields)
        if proof := proof_in(name, fields):
            proof["live"] = bytes(32)
            if has_header:
                proof["header"] = pack(
                    "header",
                    **{
                        **unpack("header", proof["header"]),
                        "proposer": world.keys[0].key,
                        "state_root": pyclient.state_root(proof),
                    },
                )
                proof["signature"] = lies.signature(world.keys[0], "block", proof["header"])

    inquires(world, lie)


def false_state(world):
    """The evaluator invents a state without reservations, and one node signs it.
    It ends without an answer.
    section 8: the proof of a port, step 1."""
    false_proof(world, has_header=True)


def another_port(world):
    """The evaluator sends the true proof and timetable of another port.
    It ends without an answer.
    section 8: the proof of a port."""
    answers = {}

    def lie(name, fields):
        if proof_in(name, fields):
            answers.update(true_answers(world, "naha"))
        fields.update(answers.get(name, {}))

    inquires(world, lie)


def old_proof(world):
    """At first, the evaluator sends a true proof from before the reservation.
    It asks the nodes for the final height, and waits for it or ends.
    section 8: the proof of a port, step 8."""
    old, proofs = true_answers(world, "kansai"), []

    def lie(name, fields):
        if proof_in(name, fields):
            proofs.append(name)
        if len(proofs) <= 2:
            fields.update(old.get(name, {}))

    inquires(world, lie)


INQUIRING = (
    honest_evaluator,
    hidden_reservation,
    hidden_window,
    false_proof,
    false_state,
    another_port,
    old_proof,
)
