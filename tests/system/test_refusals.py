"""tests/system/test_refusals.py -- a refusal names its cause, in the wallet and the
packages, in English and in Japanese.
"""

# test: ci

import json
import math
import re
import sys
from datetime import datetime, timedelta, timezone

import pytest

import perch
from cluster import ROOT, Cluster, run, until
from messages import RULES

# A module of run/site has the name of one in run/compare, so another process reads the rows.
READ = "import json, pages_refusals as p; print(json.dumps([p.messages(), list(p.operations())]))"
MESSAGES, OPERATIONS = json.loads(run(sys.executable, "-Bc", READ, cwd=ROOT / "run/site")[1])
PLACEHOLDER = re.compile(r"\{(\w+)\}")

SECOND, MINUTE, HOUR, DAY = 1000, 60_000, 3_600_000, 86_400_000
UNITS = {"second": SECOND, "minute": MINUTE, "hour": HOUR, "day": DAY, "m": 100}  # in ms, cm
# The constants of C that the messages of each code quote.
CONSTANTS = {
    "horizon": "HORIZON_MS",
    "bad_window": "WINDOW_MS_MIN WINDOW_MS_MAX",
    "pair_time": "PAIR_FLIGHT_MS_MIN PAIR_FLIGHT_MS_MAX",
    "state": "OVERDUE_MS",
    "airborne": "OVERDUE_MS",
    "expired": "TX_VALID_MS_MAX",
    "malformed": "HORIZON_MS WINDOW_MS_MIN",
    "full": "PADS_MAX REPLACED_KEYS_MAX",
    "waitlist_full": "WAITING_MAX",
    "priority": "DISPLACED_MAX",
    "notice": "CLOSURE_NOTICE_MS_MIN",
    "window": "CLEARANCE_MS_MAX",
    "pad_stale": "MEASURED_MS_MAX",
    "approvals": "WAIT_MS",
    "no_jump": "TX_VALID_MS_MAX",
    "too_many_aircraft": "AIRCRAFT_MAX",
    "too_many_rules": "[EXPRESSION_RULE] [EXPRESSION_PRICE] [EXPRESSION_HOURS]",
    "measured": "WEATHER_MS_MAX",
    "holiday_date": "HOLIDAY_YEARS_AHEAD HOLIDAYS_MAX",
    "proposals": "BEGUN_MAX APPROVALS_WAITING_MAX",
    "bad_limit": "LIMIT_RESERVATIONS_MAX LIMIT_PORTS_MAX LIMIT_OPERATORS_MAX",
    "too_early": "EARLY_MS",
    "too_many_devices": "DEVICES_MAX TX_VALID_MS_MAX",
    "telephone": "DIGITS_MIN DIGITS_MAX",
    "far_from_port": "PAD_TO_PORT_CM_MAX",
    "position_taken": "PAD_TO_PAD_CM_MIN PAD_TO_FOREIGN_PAD_CM "
    "PAD_TO_FOREIGN_PORT_CM PORT_TO_FOREIGN_PORT_CM",
}
NO_LIMITS = re.compile(r"version \d|weight 1|plus 1|as 0 and 1|WGS 84|\+81 [\d-]+")


@pytest.fixture(scope="module")
def cluster():
    with Cluster(nodes=1) as running:
        yield running


def refusal(cluster, *command):
    row = cluster.wallet("alice", *command, code=1)
    return f"{row['code']}: {row['text']}"


def book(cluster, start):
    row = cluster.wallet("alice", f"reserve --port haneda --pad A --from {start}")
    return row["receipts"][0]["reservation"]


def test_three_mistakes_have_three_messages(cluster):
    slot = book(cluster, "+1h")

    def says(words, command, *options):
        """On a busy machine, the wallet may not get the state in time."""
        until(lambda: words in refusal(cluster, command, slot, *options), 60, words)

    says("state: cannot confirm: the reservation is already confirmed;", "confirm")
    says("state: cannot split: the reservation is not part of a flight;", "split")
    says("state: cannot go around:", "go-around")
    says("予約はすでに確定しています", "confirm", "--lang", "ja")

    cluster.wallet("alice", "cancel", slot)
    says("unknown_reservation: the reservation is already cancelled;", "split")


def test_without_an_evaluator_the_operation_names_the_cause():
    with Cluster(nodes=1) as cluster:
        slot = book(cluster, "+1h")
        cluster.script("stop", "evaluator")
        assert "or the take-off was cleared" in refusal(cluster, "split", slot)


def test_the_wallet_and_the_package_give_the_same_values(cluster):
    alice = perch.Client(cluster.json["genesis"], cluster.dir / "keys/alice.key")
    start = datetime.now(timezone.utc) - timedelta(hours=1)
    with alice, pytest.raises(perch.Refused) as refused:
        alice.reserve("naha", "A", start, timedelta(minutes=5))

    command = "reserve", "--port", "naha", "--pad", "A", "--from=-1h"
    assert "lead time of naha" in refused.value.text
    assert refusal(cluster, *command) == f"past: {refused.value.text}"
    assert refusal(cluster, *command, "--lang", "ja") == f"past: {refused.value.text_ja}"
    assert "only the authority may sign `set_limits`" in refusal(cluster, "set-limits", "--ports=9")


def test_no_message_is_hidden_by_an_earlier_row():
    """With only the facts that a row needs, the rule of contract/cause.h chooses that row."""

    def fits(conditions, text, facts):
        return all(facts.get(name) for name in PLACEHOLDER.findall(text)) and all(
            name in facts and (choices is None or facts[name] in choices)
            for name, choices in conditions.items()
        )

    for code, conditions, english, _ in MESSAGES:
        facts = {"op": "", "signers": ""} | {name: "x" for name in PLACEHOLDER.findall(english)}
        facts |= {name: (choices or ["9"])[0] for name, choices in conditions.items()}
        rows = (row for row in MESSAGES if row[0] == code and fits(row[1], row[2], facts))
        assert next(rows)[2] == english


def test_messages_use_real_facts_and_no_commands():
    general = {"op", "signers", "state", "paired", "validity", "other_port", "other_pad"}
    general.update(*(RULES[name]["fields"] for name in RULES if name.startswith("detail_")))
    for _, conditions, english, japanese in MESSAGES:
        names = conditions.get("op", OPERATIONS)
        known = general.union(*(RULES["op_" + name]["fields"] for name in names))
        assert {*conditions, *PLACEHOLDER.findall(english)} <= known, english
        assert "; " in english and "。" in japanese, english
        assert not re.search("perch-|--", english + japanese), english
        for pattern in PLACEHOLDER, r"\d+":
            assert set(re.findall(pattern, english)) == set(re.findall(pattern, japanese)), english


def value_of(term, source):
    """Evaluate a constant expression of C that has one kind of operator."""
    for sign, combine in (
        (" * ", math.prod),
        (" + ", sum),
        (" - ", lambda both: both[0] - both[1]),
        (" << ", lambda both: both[0] << both[1]),
    ):
        if sign in term:
            return combine([value_of(part, source) for part in term.split(sign)])
    if term.isdigit():
        return int(term)
    (definition,) = set(re.findall(rf"\s{re.escape(term)} = \{{?(\w[\w *+<-]*)", source))
    return value_of(definition.strip(), source)


def test_numbers_are_those_of_the_contract():
    files = [*ROOT.glob("shared/contract/**/*.[ch]"), ROOT / "shared/ledger/block.h"]
    source = "".join(path.read_text(encoding="utf-8") for path in files)
    source = re.sub(r"#define (\w+) \(INT64_C\((\d+)\)", r" \1 = \2", source)
    for name, rule in RULES.items():
        for field, limits in rule["limits"].items():
            if isinstance(limits, list):
                source += f" {name}_{field}_max = {limits[1]},".upper()

    quoted = {}
    for code, _, english, _ in MESSAGES:
        for number, unit in re.findall(r"(\d+) ?([a-z]*)", NO_LIMITS.sub("", english)):
            quoted.setdefault(code, set()).add(int(number) * UNITS.get(unit.rstrip("s"), 1))
    assert quoted == {
        code: {value_of(name, source) for name in names.split()}
        for code, names in CONSTANTS.items()
    }
