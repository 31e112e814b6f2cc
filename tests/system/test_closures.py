"""tests/system/test_closures.py -- the wallet's closures: which pads open with
the port, and the question before a closure without an end.
"""

# test: ci guards=services/wallet/commands

import signal
import time

import pytest

import perch
from cluster import Cluster
from terminal import Terminal

ICE = "close-pad --port naha --pad A --reason ice"
EVENING = "2099-12-31T18:00:00Z"
NO_END = 4102444800000
QUESTION = "[Y/n]"


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


def pads_of(cluster, port):
    evaluator = "{key}@{request}".format(**cluster.json["evaluator"])
    key = cluster.dir / "keys/alice.key"
    with perch.Client(cluster.json["genesis"], key, evaluator=evaluator) as alice:
        deadline = time.monotonic() + 30
        height = alice._network.final_height(deadline)
        pads = alice._evaluator.port(port, height, deadline).port["pads"]
    return {pad["name"]: pad for pad in pads}


def closed(cluster, port):
    return "".join(name for name, pad in pads_of(cluster, port).items() if pad["closures"])


def is_endless(cluster):
    return [one["until"] for one in pads_of(cluster, "naha")["A"]["closures"]] == [NO_END]


def test_nothing_opens_if_each_pad_has_its_own_closure(cluster):
    for pad in "ABC":
        cluster.wallet("kansai", "close-pad --port kansai --reason ice --pad", pad)
    cluster.wallet("kansai", "open-pad --port kansai --all-pads", code=1)
    assert closed(cluster, "kansai") == "ABC"
    for pad in "ABC":
        cluster.wallet("kansai", "open-pad --port kansai --pad", pad)


def test_repairs_outlast_two_closures_of_the_port(cluster):
    """The first one leaves both pads with the same start."""
    close = "close-pad --port kansai --reason ice"
    cluster.wallet("kansai", close, "--pad=A", "--until", EVENING)
    cluster.wallet("kansai", close, "--pad=B")
    for end in " --until +1h", "":
        cluster.wallet("kansai", close + end, "--all-pads")
        cluster.wallet("kansai", "open-pad --port kansai --all-pads")
        assert closed(cluster, "kansai") == "AB"
    for pad in "AB":
        cluster.wallet("kansai", "open-pad --port kansai --pad", pad)


def test_a_repaired_pad_keeps_its_slot_at_the_ports_end(cluster):
    end = time.strftime("%Y-%m-%dT%H:%M:00Z", time.gmtime(time.time() + 3 * 3600))
    close = "close-pad --port haneda --reason ice"
    cluster.wallet("alice", "reserve --port haneda --pad A --for 5m --from", end)
    cluster.wallet("haneda", close, "--pad=A", "--until=+1h")
    for _ in range(2):
        done = cluster.wallet("haneda", close, "--all-pads", "--until", end)
        assert done["receipts"][0]["ended"] == 0
    cluster.wallet("haneda", "open-pad --port haneda --all-pads")
    assert closed(cluster, "haneda") == "A"
    cluster.wallet("haneda", "open-pad --port haneda --pad A")


def test_a_port_is_closed_until_exactly_the_given_time(cluster):
    cluster.wallet("haneda", "close-pad --port haneda --all-pads --reason wind --until", EVENING)
    for pad in pads_of(cluster, "haneda").values():
        assert pad["closures"][0]["until"] == NO_END - 6 * 3_600_000


def test_the_question_comes_after_the_pad_is_closed(cluster):
    cluster.wallet("alice", "reserve --port naha --pad A --from +70h --for 5m")
    with Terminal(cluster, "naha", ICE + " --from +1h") as terminal:
        terminal.read_until(QUESTION)
        terminal.type("n\n")
        assert terminal.wait() == 1 and closed(cluster, "naha") == ""

    for answer in "n\n", "\x03":
        with Terminal(cluster, "naha", ICE) as terminal:
            assert "revoked for good: at least 1." in terminal.read_until(QUESTION)
            assert closed(cluster, "naha") == "A"
            terminal.type(answer)
            terminal.read_until("end by itself")
            assert terminal.wait() == 0 and not is_endless(cluster)

    assert cluster.wallet("naha", ICE)["receipts"][0]["ended"] == 1
    cluster.wallet("naha", "open-pad --port naha --pad A")


@pytest.mark.parametrize("ending", ["yes", "hang-up", "SIGTERM"])
def test_only_a_no_gives_the_closure_an_end(cluster, ending):
    cluster.wallet("alice", "reserve --port naha --pad A --from +70h --for 5m")
    with Terminal(cluster, "naha", ICE) as terminal:
        terminal.read_until(QUESTION)
        if ending == "yes":
            terminal.type("y\n")
        elif ending == "hang-up":
            terminal.hang_up()
        else:
            terminal.process.send_signal(signal.SIGTERM)
        terminal.wait()

    assert is_endless(cluster)
    cluster.wallet("naha", "open-pad --port naha --pad A")
