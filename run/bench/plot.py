"""run/bench/plot.py -- draws how the cost of a transaction grows, for
run/docs/internals/performance.md.

The four panels have one scale. The colours have enough contrast on white and on
black.
"""
import math
import os

from results import lines

PANELS = ["live reservations", "nodes", "observers", "wallets"]
SERIES = [("leader_us", "leader", "#2f81f7"),
          ("follower_us", "follower", "#d0750f")]
WIDTH, HEIGHT, LEFT, TOP, GAP = 190, 150, 34, 46, 22
STYLE = """<style>
text { font: 12px sans-serif; fill: #6e7781 }
path { fill: none; stroke-width: 2 }
.grid { stroke: #6e7781; stroke-opacity: .3; stroke-width: 1 }
@media (prefers-color-scheme: dark) { text { fill: #9ea7b3 } }
</style>"""


def label(x, y, words, anchor="middle", more=""):
    return '<text x="%.0f" y="%.0f" text-anchor="%s"%s>%s</text>' % (
        x, y, anchor, more, words)


def panel(left, what, rows, check_us, most):
    """Draw one thing that grows. Its sizes have equal distances."""
    yield label(left + WIDTH / 2, TOP + HEIGHT + 36, what)
    if not rows:
        yield label(left + WIDTH / 2, TOP + HEIGHT / 2, "not measured")
        return
    step = WIDTH / len(rows)
    for i, row in enumerate(rows):
        yield label(left + (i + .5) * step, TOP + HEIGHT + 17,
                    format(row["size"], ","))
    for field, _, colour in SERIES:
        points = [(left + (i + .5) * step,
                   TOP + HEIGHT * (1 - row[field] / check_us / most))
                  for i, row in enumerate(rows) if row[field] > 0]
        yield '<path stroke="%s" d="M%s"/>' % (
            colour, " L".join("%.1f %.1f" % point for point in points))
        for x, y in points:
            yield '<circle cx="%.1f" cy="%.1f" r="3" fill="%s"/>' % (
                x, y, colour)


def svg(rows, check_us):
    most = max([row[field] / check_us for row in rows
                for field, _, _ in SERIES] + [2])
    step = next(step for step in (.5, 1, 2, 5, 10, 20, 50, 100, 1000)
                if most / step <= 5 or step == 1000)
    most = step * math.ceil(most / step)
    width = LEFT + len(PANELS) * (WIDTH + GAP)
    yield ('<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d">'
           % (width, TOP + HEIGHT + 44))
    yield STYLE
    yield label(LEFT, 16, "Processor time of a transaction, in signature"
                " checks", "start")
    for i, (_, name, colour) in enumerate(SERIES):
        yield label(width - GAP - 70 * (1 - i), 16, name, "end",
                    ' style="fill: %s; font-weight: bold"' % colour)
    for i in range(round(most / step) + 1):
        y = TOP + HEIGHT * (1 - i * step / most)
        yield label(LEFT - 8, y + 4, format(i * step, "g"), "end")
        yield '<path class="grid" d="%s"/>' % " ".join(
            "M%d %.1f h%d" % (LEFT + i * (WIDTH + GAP), y, WIDTH)
            for i in range(len(PANELS)))
    for i, what in enumerate(PANELS):
        yield from panel(LEFT + i * (WIDTH + GAP), what,
                         [row for row in rows if row["what"] == what],
                         check_us, most)
    yield "</svg>\n"


def write(directory, path):
    """Draw the results in a directory. What was not measured stays empty."""
    check_us = next((row["cpu_us"] for row in lines(os.path.join(
        directory, "limits.jsonl")) if row["limit"] == "ed25519_verify"), 1)
    rows = lines(os.path.join(directory, "growth.jsonl"))
    with open(path, "w") as file:
        file.write("\n".join(svg(rows, check_us)))
