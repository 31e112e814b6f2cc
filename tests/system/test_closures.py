"""tests/system/test_closures.py -- the wallet's closures: each is independent of
the others, and the question before a closure without an end.
"""

# test: ci guards=services/wallet/commands

import itertools
import signal

import pytest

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


def closures(cluster, port):
    return cluster.wallet("alice", "inquire", port)["closures"]


def closed(cluster, port):
    return "".join(sorted({pad for one in closures(cluster, port) for pad in one["pads"]}))


def is_endless(cluster):
    return [one["until"] for one in closures(cluster, "naha")] == [0]


def close(cluster, who, *words):
    return cluster.wallet(who, "close-pad --port kansai", *words)["receipts"][0]["number"]


def test_opening_the_port_ends_no_closure_of_one_pad(cluster):
    for pad in "ABC":
        close(cluster, "kansai", "--reason=ice", "--pad", pad)
    refused = cluster.wallet("kansai", "open-pad --port kansai --all-pads", code=1)
    assert refused["code"] == "unknown_closure" and len(refused["closures"]) == 3, refused
    for pad in "ABC":
        cluster.wallet("kansai", "open-pad --port kansai --pad", pad)


ENDS = [(), ("--until", EVENING)]


@pytest.mark.parametrize(
    "repair_end, wind_end", [*itertools.product(ENDS, ENDS), (("--until=+1h",), ENDS[1])]
)
def test_a_repair_and_the_wind_are_independent(cluster, repair_end, wind_end):
    words = {
        "repair": ("--pad=A", "--reason=repair", *repair_end),
        "wind": ("--all-pads", "--reason=wind", *wind_end),
    }
    for made, ended in itertools.product(itertools.permutations(words), words):
        numbers = {name: close(cluster, "kansai", *words[name]) for name in made}
        before = {one["reason"]: one for one in closures(cluster, "kansai")}

        def end(name):
            option = "--all-pads" if name == "wind" else f"--pad=A --number={numbers[name]}"
            return cluster.wallet("kansai", "open-pad --port kansai " + option)["closures"]

        (other,) = set(words) - {ended}
        assert end(ended) == [before[other]]
        assert before[other]["pads"] == list("ABC" if other == "wind" else "A")
        assert end(other) == []


def test_several_closures_need_a_number(cluster):
    ice = close(cluster, "kansai", "--pad=A", "--reason=ice")
    crane = close(cluster, "kansai", "--pad=A", "--from=+1h", "--until", EVENING)
    other = close(cluster, "authority", "--pad=A", "--reason=audit")
    open_pad = "kansai", "open-pad --port kansai --pad A"

    refused = cluster.wallet(*open_pad, code=1)
    assert refused["code"] == "several", refused
    assert [(one["number"], one["by"], one["until"]) for one in refused["closures"]] == [
        (ice, "kansai", 0),
        (crane, "kansai", NO_END - 6 * 3_600_000),
        (other, "the authority", 0),
    ]

    cluster.wallet(*open_pad, "--planned")
    cluster.wallet(*open_pad)
    for more in (), ("--number", other):
        assert cluster.wallet(*open_pad, *more, code=1)["code"] == "other_closure"
    cluster.wallet("authority", open_pad[1])


def test_opening_a_pad_calls_off_no_plan(cluster):
    crane = close(cluster, "kansai", "--pad=A", "--from=+1h", "--until", EVENING)
    open_pad = "kansai", "open-pad --port kansai --pad A"

    refused = cluster.wallet(*open_pad, code=1)
    assert "--planned" in refused["text"] and refused["closures"][0]["number"] == crane
    assert cluster.wallet(*open_pad, "--planned")["closures"] == []


def test_the_question_comes_after_the_pad_is_closed(cluster):
    cluster.wallet("alice", "reserve --port naha --pad A --from +70h --for 5m")
    for answer in "n\n", "\x03":
        with Terminal(cluster, "naha", ICE + " --from +1h") as terminal:
            terminal.read_until(QUESTION)
            terminal.type(answer)
            assert terminal.wait() == 1 and closed(cluster, "naha") == ""

    with Terminal(cluster, "naha", ICE) as terminal:
        assert "permanently revoked: at least 1." in terminal.read_until(QUESTION)
        assert closed(cluster, "naha") == "A"
        terminal.type("n\n")
        terminal.read_until("end by itself")
        assert terminal.wait() == 0 and not is_endless(cluster)
    cluster.wallet("naha", "open-pad --port naha --pad A")

    assert cluster.wallet("naha", ICE)["receipts"][0]["ended"] == 1
    cluster.wallet("naha", "open-pad --port naha --pad A")


@pytest.mark.parametrize("ending", ["yes", "Ctrl-C", "hang-up", "SIGTERM"])
def test_only_a_no_gives_the_closure_an_end(cluster, ending):
    cluster.wallet("alice", "reserve --port naha --pad A --from +70h --for 5m")
    with Terminal(cluster, "naha", ICE) as terminal:
        terminal.read_until(QUESTION)
        if ending == "yes":
            terminal.type("y\n")
        elif ending == "Ctrl-C":
            terminal.type("\x03")
        elif ending == "hang-up":
            terminal.hang_up()
        else:
            terminal.process.send_signal(signal.SIGTERM)
        terminal.wait()

    assert is_endless(cluster)
    cluster.wallet("naha", "open-pad --port naha --pad A")
