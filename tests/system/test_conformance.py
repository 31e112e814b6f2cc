"""tests/system/test_conformance.py -- Perch's own clients pass the conformance suite.

The packages in Python and JavaScript, and libperch, run with the engine `bft`, or
with PERCH_LONG=1, with each engine. perch-controller must clear a landing during
each lie of SUBMITTING.
"""

# test: ci seconds=110 needs=etcd

import pytest

import packages
from cluster import DOUBLES, ENGINES, LONG, needs_etcd
from conformance import (
    ATTACHING,
    SUBMITTING,
    all_conform,
    denied_booking,
    false_readiness,
    false_split,
    new_cluster,
    proof_in_answer,
    run_case,
)
from conformance_inquiries import INQUIRING
from conformance_world import PortWorld


def package_conforms(installed, ending):
    if LONG:
        needs_etcd()
    assert all_conform(
        installed.command("schemas/observers/observer" + ending),
        installed.command("tests/support/booker" + ending),
        ENGINES if LONG else ["bft"],
        (*SUBMITTING, *ATTACHING, *INQUIRING, proof_in_answer, denied_booking),
    ), "see above"


def test_python():
    with packages.python() as installed:
        package_conforms(installed, ".py")


@pytest.mark.separate("busy")
def test_javascript():
    with packages.javascript() as installed:
        package_conforms(installed, ".mjs")


@pytest.mark.separate
def test_libperch():
    command = [DOUBLES / "perch-booker"]
    cases = *SUBMITTING, *ATTACHING, *INQUIRING, proof_in_answer
    assert all_conform(command, command, ENGINES if LONG else ["bft"], cases), "see above"


@pytest.mark.separate
def test_controller():
    """A failed case leaves its aircraft on the pad, so it ends the test."""
    with new_cluster("bft", controllers="sim", speed=100) as cluster, PortWorld(cluster) as world:
        assert all(
            run_case(world, *each)
            for each in enumerate((*SUBMITTING, false_split, false_readiness), 1)
        ), "see above"
