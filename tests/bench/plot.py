"""tests/bench/plot.py -- draws how the cost of a transaction grows, for
run/docs/internals/performance.md.

The four panels have one scale. The colours have enough contrast on white and on
black.
"""

import math
from pathlib import Path

from results import lines

PANELS = ["live reservations", "nodes", "observers", "wallets"]
SERIES = [("leader_us", "leader", "#2f81f7"), ("follower_us", "follower", "#d0750f")]
WIDTH, HEIGHT, LEFT, TOP, GAP = 190, 150, 34, 46, 22
STYLE = """<style>
text { font: 12px sans-serif; fill: #6e7781 }
path { fill: none; stroke-width: 2 }
.grid { stroke: #6e7781; stroke-opacity: .3; stroke-width: 1 }
@media (prefers-color-scheme: dark) { text { fill: #9ea7b3 } }
</style>"""


def label(x, y, words, anchor="middle", more=""):
    return f'<text x="{x:.0f}" y="{y:.0f}" text-anchor="{anchor}"{more}>{words}</text>'


def panel(left, what, rows, check_us, most):
    """Draw one thing that grows. Its sizes have equal distances."""
    yield label(left + WIDTH / 2, TOP + HEIGHT + 36, what)
    if not rows:
        yield label(left + WIDTH / 2, TOP + HEIGHT / 2, "not measured")
        return
    step = WIDTH / len(rows)
    for i, row in enumerate(rows):
        yield label(left + (i + 0.5) * step, TOP + HEIGHT + 17, format(row["size"], ","))
    for field, _, colour in SERIES:
        points = [
            (left + (i + 0.5) * step, TOP + HEIGHT * (1 - row[field] / check_us / most))
            for i, row in enumerate(rows)
            if row[field] > 0
        ]
        line = " L".join(f"{x:.1f} {y:.1f}" for x, y in points)
        yield f'<path stroke="{colour}" d="M{line}"/>'
        for x, y in points:
            yield f'<circle cx="{x:.1f}" cy="{y:.1f}" r="3" fill="{colour}"/>'


def svg(rows, check_us):
    most = max([row[field] / check_us for row in rows for field, _, _ in SERIES] + [2])
    step = next(
        step for step in (0.5, 1, 2, 5, 10, 20, 50, 100, 1000) if most / step <= 5 or step == 1000
    )
    most = step * math.ceil(most / step)
    width = LEFT + len(PANELS) * (WIDTH + GAP)
    yield (f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {TOP + HEIGHT + 44}">')
    yield STYLE
    yield label(LEFT, 16, "Processor time of a transaction, in signature checks", "start")
    for i, (_, name, colour) in enumerate(SERIES):
        yield label(
            width - GAP - 70 * (1 - i),
            16,
            name,
            "end",
            f' style="fill: {colour}; font-weight: bold"',
        )
    for i in range(round(most / step) + 1):
        y = TOP + HEIGHT * (1 - i * step / most)
        yield label(LEFT - 8, y + 4, format(i * step, "g"), "end")
        yield '<path class="grid" d="{}"/>'.format(
            " ".join(f"M{LEFT + i * (WIDTH + GAP)} {y:.1f} h{WIDTH}" for i in range(len(PANELS)))
        )
    for i, what in enumerate(PANELS):
        yield from panel(
            LEFT + i * (WIDTH + GAP),
            what,
            [row for row in rows if row["what"] == what],
            check_us,
            most,
        )
    yield "</svg>\n"


def write(directory, path):
    """Draw the results in a directory. What was not measured stays empty."""
    check_us = next(
        (
            row["cpu_us"]
            for row in lines(Path(directory, "limits.jsonl"))
            if row["limit"] == "ed25519_verify"
        ),
        1,
    )
    rows = lines(Path(directory, "growth.jsonl"))
    Path(path).write_text("\n".join(svg(rows, check_us)))
