"""tests/system/test_healthy.py -- tests that need only a healthy cluster.

They share one, so each uses slots of its own, and breaks nothing.
"""

# test: short sanitized

import concurrent.futures

from cluster import BIN, LONG, run, until

ROUNDS = 200 if LONG else 10


def test_any_pad(cluster):
    with concurrent.futures.ThreadPoolExecutor(3) as pool:
        for number in range(ROUNDS):
            results = list(
                pool.map(
                    lambda wallet, number=number: cluster.wallet(
                        wallet, f"reserve --port kansai --from +{60 + 10 * number}m"
                    ),
                    ["alice", "bob", "alice"],
                )
            )
            pads = {row["receipts"][0]["pad"] for row in results}
            assert len(pads) == 3, results


SLOT = ["--port", "haneda", "--pad", "A", "--from", "+10h", "--for", "5m"]


def test_words_for_people(cluster):
    """The wallet prints `reserved` only if the reservation is final. The three
    commands of the prototypes still work."""

    def people(command, *arguments):
        code, out, err = run(
            BIN / "perch-wallet",
            command,
            "--config",
            cluster.wallet_conf("alice"),
            *arguments,
            "--lang",
            "en",
        )
        return code, out + err

    code, text = people("reserve", *SLOT)
    assert code == 0 and text.startswith("reserved\n") and ", final, height" in text, text
    code, text = people("reserve", *SLOT)
    assert (
        code == 1
        and "refused: slot_taken" in text
        and "conflicts with:" in text
        and text.count("free:") == 3
        and "reserved" not in text
    ), text
    for step in ("received", "ordered"):
        code, text = people(
            "reserve", "--port", "kansai", "--pad", "B", "--from", "+2h", "--wait", step
        )
        assert "reserved" not in text or ", final, height" in text, text
    code, text = people("reservation", "naha")
    assert code == 0 and text.startswith("reserved\n"), text

    def is_there():
        code, text = people("inquire", "naha")
        assert code == 0, text
        return "naha A" in text and "confirmed" in text

    until(is_there, 10, "the evaluator has it")
