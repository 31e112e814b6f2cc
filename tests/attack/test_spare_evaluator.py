"""tests/attack/test_spare_evaluator.py -- the first evaluator of a list lies or is
dead. The wallet, the controller and the packages go on with the second.
"""

# test: ci

import contextlib
import os
import time
from shlex import split

import pytest

import lies
import packages
import signer
from cluster import BIN, Cluster, run, until
from lying_evaluator import LyingEvaluator
from pyclient import identity_of, pack, unpack

ARRIVAL = 2


def hides(name, fields):
    if name == "timetable":
        fields.update(reservations=[], more=0)
    if name == "window_proof":
        fields.update(reservations=[])


def claims_a_new_block(name, fields):
    """The wrong list then looks like a race with the ledger."""
    hides(name, fields)
    if name == "timetable":
        fields["as_of"]["height"] += 1


def forges(name, fields):
    if name in ("proof", "first_proof", "window_proof"):
        fields.get("proof", fields)["live"] = bytes(32)


def never_ends(name, fields):
    """Each page comes in time, with one new reservation."""
    if name == "timetable":
        time.sleep(0.5)
        fields.update(more=1, reservations=[{**fields["reservations"][-1], "id": os.urandom(16)}])


@contextlib.contextmanager
def listed_first(cluster, lie):
    """Yield a list of two evaluators. Without a lie, the first is dead."""
    honest = "{key}@{request}".format(**cluster.json["evaluator"])
    if lie is None:
        yield f"{cluster.public_key('evaluator')}@tcp://127.0.0.1:1,{honest}"
        return
    with LyingEvaluator(cluster, lie) as liar:
        yield liar.option[1] + "," + honest


def inquires(inquire):
    with Cluster(nodes=1) as cluster:
        alice = signer.Signer(cluster, "alice")
        booked = alice.reserve("kansai", "A", 900, 960, "", 0).hex()
        alice.close()
        for lie in None, hides, claims_a_new_block, forges:
            with listed_first(cluster, lie) as evaluators:
                code, out, err = inquire(cluster, evaluators)
            assert code == 0 and booked in out, (lie, out, err)


def test_wallet():
    inquires(
        lambda cluster, evaluators: cluster.try_wallet(
            "alice", f"inquire kansai --prove --evaluator {evaluators}"
        )
    )


def test_certificate_in_a_proof():
    """A new block's certificate comes with the proof. It proves no other header."""
    proofs = []

    def notes(name, fields):
        if name in ("proof", "first_proof", "window_proof"):
            proofs.append(fields.get("proof", fields))

    def borrows_the_certificate(name, fields):
        notes(name, fields)
        if name.endswith("proof"):
            proof, header = proofs[-1], unpack("header", proofs[-1]["header"])
            proof["header"] = pack("header", **{**header, "height": header["height"] + 1})
            proof["signature"] = lies.signature(node, "block", proof["header"])

    def inquires_after_a_block(lie):
        """Return what the wallet has done, if the evaluator had a block that was still new."""
        seen = len(proofs)
        alice.reserve("kansai", "A", 900 + 120 * seen, 960 + 120 * seen, "", 0)
        with LyingEvaluator(cluster, lie) as liar:
            options = " ".join(liar.option)
            done = cluster.try_wallet("alice", f"inquire kansai --prove --timeout 2s {options}")
        return proofs[seen:] and proofs[seen]["signatures"] and done

    with Cluster(nodes=1) as cluster, contextlib.closing(signer.Signer(cluster, "alice")) as alice:
        node = identity_of(cluster, cluster.json["nodes"][0]["name"])
        code, out, err = until(lambda: inquires_after_a_block(notes), 30, "a certificate")
        assert code == 0 and '"reservation"' in out, (out, err)

        code, out, err = until(lambda: inquires_after_a_block(borrows_the_certificate), 30, "a lie")
        assert code != 0 and '"reservation"' not in out, (out, err)


def test_history_goes_on():
    """The first evaluator has other sequence numbers, as after a gap. It fails
    after one page, which ends inside a block."""

    def one_page(name, fields):
        if name != "history":
            return
        if pages:
            time.sleep(4)
        elif fields["transitions"]:
            pages.append(fields)
            fields.update(
                more=1,
                transitions=[
                    {**each, "sequence": each["sequence"] + 1000}
                    for each in fields["transitions"][:2]
                ],
            )

    def history(*words):
        return [{**row, "sequence": 0} for row in cluster.wallet_rows("alice", "history", *words)]

    with Cluster(nodes=1) as cluster:
        pages, alice = [], signer.Signer(cluster, "alice")
        alice.reserve("naha", "A", 900, 960, "", 0)
        start = signer.now_ms() + 900000
        alice.link.ask(
            "submit",
            chain=0,
            wait=2,
            tx=alice.identity.tx(
                [
                    (
                        "op_reserve",
                        {"port": "kansai", "pad": pad, "start": start, "end": start + 60000},
                    )
                    for pad in "ABC"
                ]
            )[2],
        )
        alice.close()

        right = history()
        with listed_first(cluster, one_page) as evaluators:
            got = history("--evaluator", evaluators)
        assert got == right and len(right) == 4, (got, right)


def test_controller():
    def invents_a_block(name, fields):
        """No node can confirm or refute a block of the future."""
        if name == "first_proof":
            proof, node = fields["proof"], cluster.json["nodes"][0]["name"]
            proof["header"] = pack(
                "header", **{**unpack("header", proof["header"]), "height": 10**6}
            )
            proof["signature"] = lies.signature(
                identity_of(cluster, node), "block", proof["header"]
            )

    with Cluster(nodes=1, controllers="sim") as cluster:
        alice = signer.Signer(cluster, "alice")
        cluster.script("kill", "kansai", "haneda", "naha")
        for i, (port, pad, lie) in enumerate(
            (
                ("kansai", "A", hides),
                ("kansai", "B", claims_a_new_block),
                ("haneda", "A", forges),
                ("haneda", "B", invents_a_block),
                ("naha", "A", never_ends),
            )
        ):
            aircraft = f"JA0{i}"
            landing = alice.reserve(port, pad, 1, 280, aircraft, ARRIVAL)
            until(lambda: alice.request(landing) == "granted", 10, "a request")
            with listed_first(cluster, lie) as evaluators:
                cluster.start(
                    lie.__name__,
                    BIN / "perch-controller",
                    "--config",
                    cluster.conf(port),
                    *split(f"--json --evaluator {evaluators}"),
                )
                cluster.wait_rows(lie.__name__, 10, event="order", order="land", aircraft=aircraft)
                cluster.wait_rows(lie.__name__, event="failover")
                cluster.stop(lie.__name__)
        alice.close()


def package_inquires(installed, booker):
    now = signer.now_ms() // 1000 * 1000
    inquires(
        lambda cluster, evaluators: run(
            *installed.command(booker),
            cluster.json["genesis"],
            "inquire",
            evaluators,
            "kansai",
            now,
            now + 3600000,
        )
    )


@pytest.mark.separate
def test_python():
    with packages.python() as installed:
        package_inquires(installed, "tests/support/booker.py")


@pytest.mark.separate
def test_javascript():
    with packages.javascript() as installed:
        package_inquires(installed, "tests/support/booker.mjs")
