"""tests/system/test_opening_hours.py -- random hours have the same open minutes as
in npm's opening_hours, OpenStreetMap's reference.

Skipped if npm or its registry is missing.

usage: opening_hours.py [WEEKS [SEED]]

tests/support/osm/README.md says which parts of the notation stay out, and why.
"""

# test: all guards=shared/contract/policy,tests/support/osm

import datetime
import os
import random
import re
import subprocess
import tempfile

from cluster import DOUBLES, LONG, ROOT, npm

WEEKDAYS = "Mo Tu We Th Fr Sa Su".split()
MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split()
EPOCH = datetime.date(1970, 1, 1)
DAY = 24 * 60


def some(part, most):
    return ",".join(part() for _ in range(random.randint(1, most)))


def weekdays():
    first, last = random.choice(WEEKDAYS), random.choice(WEEKDAYS)
    nth = random.choice("1 2 3 4 5 -1 -2 -5 1,3 2-4 1,-1".split())
    return random.choice([first, first, first + "-" + last, first + "-" + last, f"{first}[{nth}]"])


def span():
    step = random.choice([1, 30, 60, 360])
    start = random.randrange(0, DAY, step)
    end = random.randrange(0, random.choice([1, 1, 1, 2]) * DAY + 1, step)
    return f"{start // 60:02}:{start % 60:02}-{end // 60:02}:{end % 60:02}"


def dates(near, with_year):
    """Return a date or a range whose ends are mostly in the tested week."""

    def day():
        reach = random.choice([4, 4, 40, 200])
        date = near + datetime.timedelta(3 + random.randint(-reach, reach))
        return day() if (date.month, date.day) == (2, 29) else date

    def month(date):
        return f"{date.year} " * with_year + MONTHS[date.month - 1]

    def full(date):
        return f"{month(date)} {date.day:02d}"

    first, last = sorted([day(), day()])
    if not with_year and random.random() < 0.3:
        first, last = last, first
    forms = [full(first)]
    if (first - last).days not in (1, 2):
        forms.append(full(first) + "-" + full(last))
    if not with_year:
        forms += [month(first), month(first) + "-" + month(last)]
    if month(first) == month(last) and first.day < last.day and (last.month, last.day) != (2, 28):
        forms.append(f"{full(first)}-{last.day:02d}")
    return random.choice(forms)


def rule(near):
    parts = []
    if random.random() < 0.3:
        with_year = random.random() < 0.3
        parts.append(
            random.choice(
                [
                    some(lambda: dates(near, with_year), 2),
                    dates(near, with_year),
                    random.choice(["%d", "2020-%d", "%d-2120"]) % near.year,
                ]
            )
        )
    if random.random() < (0.3 if parts else 0.85):
        parts.append(some(weekdays, 3))
    if random.random() < 0.75:
        parts.append(some(span, 3))
    parts.append(random.choice(["", "", "", "", "open", "off", "closed"]))
    return " ".join(parts).strip() or "24/7"


def case():
    year = random.choice([2027, 2028, 2031, 2100])
    first = datetime.date(year, 1, 1) + datetime.timedelta(
        random.choice([random.randrange(365), random.randint(-7, 0), random.randint(52, 60)])
    )
    text = rule(first)
    for _ in range(random.randrange(6)):
        may_add = re.search(r"(:..|open|off|closed)$", text)
        text += random.choice(["; ", "; ", ", " if may_add else "; "])
        text += rule(first)

    # The reference does not accept "Mar Sa[1,3]".
    if re.search(rf"({'|'.join(MONTHS)}) ..\[\d[-,]", text):
        return case()
    return (
        f"{(first - EPOCH).days * DAY + random.randrange(DAY)} "
        f"{random.choice([0, 540, -720, 345, 840])} {text}"
    )


def answers(command, cases, **env):
    out = subprocess.run(
        command,
        input="\n".join(cases) + "\n",
        text=True,
        stdout=subprocess.PIPE,
        check=True,
        env=dict(os.environ, **env),
    ).stdout
    lines = [line.strip() for line in out.splitlines()]
    assert len(lines) == len(cases), out
    return lines


def compare(packages, weeks):
    """Hours that Perch calls never open are compared, too, as extra weeks."""
    cases = [case() for _ in range(3 * weeks)]
    ours = list(zip(cases, answers([DOUBLES / "open_minutes"], cases)))
    compared = [pair for pair in ours if not pair[1][:1].isalpha()][:weeks]
    assert len(compared) == weeks, "too many hours are refused"
    compared += [(text, "") for text, answer in ours[:weeks] if answer == "never_open"]

    theirs = answers(
        ["node", ROOT / "tests/support/osm/open_minutes.js"],
        [text for text, _ in compared],
        TZ="UTC",
        NODE_PATH=packages + "/node_modules",
    )
    wrong = [
        (text, answer, reference)
        for (text, answer), reference in zip(compared, theirs)
        if answer != reference
    ]
    for text, answer, reference in wrong:
        print(f"{text}\n  Perch:     {answer}\n  reference: {reference}")
    print(f"{len(compared)} weeks, {len(wrong)} differ")
    return not wrong


def test_weeks_agree_with_the_reference():
    """PERCH_LONG=1 compares more weeks, and takes their seed from PERCH_SEED."""
    random.seed(int(os.environ.get("PERCH_SEED", 1)) if LONG else 1)
    with tempfile.TemporaryDirectory(prefix="perch-test-npm-") as where:
        npm(where, ["opening_hours@3.15.0"])
        assert compare(where, 5000 if LONG else 200), "see the output"
