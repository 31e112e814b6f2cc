#!/usr/bin/env python3
"""run/docs/pictures/fork.py -- makes .github/fork.svg, an animation:
miners that cannot reach each other build two chains, and the one with less work
loses.

    run/docs/pictures/fork.py

The script starts miners, cuts the links between two pairs of them, and heals
them. It draws what the miners reported, at three times the speed.
"""

import collections
import json
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from pathlib import Path

SUPPORT = Path(__file__).resolve().parents[3] / "tests/support"
sys.path[:0] = [str(SUPPORT), str(SUPPORT / "extras")]
from cluster import BIN, ROOT, reserve_ports  # noqa: E402

SPEED = 3
REST_S = 4  # the last picture stands still before the animation begins again
SHOWN_MAX = 13  # columns of blocks
WIDTH, HEIGHT = 880, 205
LEFT, STEP = 190, 52  # where the first block is, and the distance to the next
LANES = (95, 165)  # the centres of both chains
# One colour and letter for each miner. The colours differ for colour-blind
# people, too (Okabe and Ito).
COLOURS = ("#0072b2", "#e69f00", "#009e73", "#cc79a7")
PLACES = ((45, 95), (110, 95), (45, 165), (110, 165))  # the miners' circles


def cluster(*words):
    subprocess.run([ROOT / "run/cluster.sh", *words], check=True)


class Recorder:
    """What the miners report, from the event stream of perch-web."""

    def __init__(self, base):
        self.port, self.reserved = reserve_ports()
        self.web = subprocess.Popen(
            [
                BIN / "perch-web",
                "--genesis",
                f"{base}/genesis.zpl",
                "--listen",
                f"127.0.0.1:{self.port}",
            ]
        )
        self.seen = {}  # hash -> (time, height, hash of the parent)
        self.by = {}  # hash -> miner
        self.chains = {}  # miner -> its blocks, by height
        threading.Thread(target=self.read, daemon=True).start()

    def open(self):
        while True:
            try:
                return urllib.request.urlopen(f"http://127.0.0.1:{self.port}/api/v1/events")
            except OSError:
                time.sleep(0.1)

    def read(self):
        for line in self.open():
            if line.startswith(b"data: ") and b'"blocks"' in line:
                self.take(json.loads(line[6:]))

    def take(self, recent):
        chain = self.chains.setdefault(recent["node"], {})
        height = recent["height"] - len(recent["blocks"])
        for gone in [h for h in chain if h > recent["height"]]:
            del chain[gone]
        for block in recent["blocks"]:
            height += 1
            chain[height] = block["hash"]
            self.by[block["hash"]] = block["by"] or self.by.get(block["hash"])
            self.seen.setdefault(block["hash"], (time.monotonic(), height, chain.get(height - 1)))

    def tips(self):
        """Return {hash of the newest block: height}."""
        return {chain[max(chain)]: max(chain) for chain in list(self.chains.values()) if chain}

    def wait(self, condition, text):
        end = time.monotonic() + 180
        while not condition():
            if time.monotonic() > end:
                sys.exit(f"run/docs/pictures/fork.py: {text}: not within 3 minutes")
            time.sleep(0.05)
        return time.monotonic()


def record():
    """Return the recorder, and the times of the cut, of the repair, and of the
    moment when all miners have one chain again."""
    base = tempfile.mkdtemp(prefix="perch-fork-")
    cluster("up", "--engine", "pow", "--nodes", "4", "--chaos", "--dir", base)
    recorder = Recorder(base)
    try:
        recorder.wait(lambda: 4 <= min(recorder.tips().values(), default=0), "the first blocks")
        cluster("cut", "the_leader_node", "the_blue_sky", "all", "--dir", base)
        cut = time.monotonic()
        fork = max(recorder.tips().values())

        def both_grow():
            heights = sorted(recorder.tips().values())
            return len(heights) == 2 and heights[0] >= fork + 2 and heights[0] != heights[1]

        recorder.wait(both_grow, "two chains")
        cluster("heal", "--dir", base)
        healed = time.monotonic()
        one = recorder.wait(lambda: len(recorder.tips()) == 1, "one chain")
        last = max(recorder.tips().values()) + 2
        recorder.wait(lambda: min(recorder.tips().values()) >= last, "the last blocks")
        return recorder, cut, healed, one
    finally:
        recorder.web.terminate()
        recorder.web.wait()
        cluster("down", "--dir", base)
        shutil.rmtree(base)


class Drawing:
    def __init__(self, begin, end):
        self.begin, self.total = begin, (end - begin) / SPEED + REST_S
        self.styles, self.shapes = [], []
        self.names = collections.Counter()

    def percent(self, moment):
        return max(0, min(99, 100 * (moment - self.begin) / SPEED / self.total))

    def shown(self, start=None, end=None):
        """Return the class of shapes that are visible from start to end."""
        name = f"s{len(self.styles)}"
        frames = []
        if start is not None:
            at = self.percent(start)
            frames.append(f"0%,{at:.1f}%{{opacity:0}}{at + 0.8:.1f}%{{opacity:1}}")
        if end is not None:
            at = self.percent(end)
            frames.append(f"{at:.1f}%{{opacity:1}}{at + 0.8:.1f}%,100%{{opacity:0}}")
        self.styles.append(
            f"@keyframes {name}{{{''.join(frames)}}}.{name}{{animation:{name} "
            f"{self.total:.1f}s infinite}}"
        )
        return name

    def add(self, shape, *values):
        self.shapes.append(shape % values)

    def svg(self):
        return "\n".join(
            [
                f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} '
                f'{HEIGHT}" width="{WIDTH}" height="{HEIGHT}" role="img" '
                'font-family="system-ui, sans-serif">',
                "<title>Two pairs of miners build two chains. When they are "
                "connected again, the chain with less work is reverted.</title>",
                "<style>",
                "text{fill:#24292f}.line{stroke:#8c959f;stroke-width:2}"
                ".cut{stroke:#d1242f;stroke-width:2;stroke-dasharray:3 5}"
                ".gone{fill:#8c959f}.cross{stroke:#fff;"
                "stroke-width:2}.in{fill:#fff;font-weight:600}",
                "@media(prefers-color-scheme:dark){text{fill:#e6edf3}}",
                *self.styles,
                # Without motion, the last picture is shown.
                "@media(prefers-reduced-motion){*{animation:none!important}.passing{display:none}}",
                "</style>",
                *self.shapes,
                "</svg>",
                "",
            ]
        )


def draw_miners(drawing, names, cut, healed):
    for first in range(4):
        for second in range(first):
            shape = '<line x1="%d" y1="%d" x2="%d" y2="%d" class="%s"/>'
            ends = (*PLACES[first], *PLACES[second])
            if first // 2 == second // 2:
                drawing.add(shape, *ends, "line")
                continue
            drawing.add(shape, *ends, "line passing " + drawing.shown(end=cut))
            drawing.add(shape, *ends, "cut passing " + drawing.shown(cut, healed))
            drawing.add(shape, *ends, "line " + drawing.shown(healed))
    for index, (left, top) in enumerate(PLACES):
        drawing.add(
            '<circle cx="%d" cy="%d" r="17" fill="%s"><title>%s'
            '</title></circle><text x="%d" y="%d" class="in" '
            'text-anchor="middle">%s</text>',
            left,
            top,
            COLOURS[index],
            names[index],
            left,
            top + 5,
            "ABCD"[index],
        )


def draw_block(drawing, place, parent, miner, moment, lost):
    """Draw a block and the line to its parent. lost: when it was reverted, or
    None."""
    left, top = place
    drawing.add('<g class="%s">', drawing.shown(moment))
    if parent:
        drawing.add(
            '<line x1="%d" y1="%d" x2="%d" y2="%d" class="line"/>',
            parent[0] + 19,
            parent[1],
            left - 19,
            top,
        )
    drawing.add(
        '<rect x="%d" y="%d" width="38" height="30" rx="5" fill="%s"/>'
        '<text x="%d" y="%d" class="in" text-anchor="middle">%s</text>',
        left - 19,
        top - 15,
        COLOURS[miner],
        left,
        top + 5,
        "ABCD"[miner],
    )
    if lost:
        drawing.add(
            '<g class="%s"><rect x="%d" y="%d" width="38" height="30" '
            'rx="5" class="gone"/><path d="M%d %dl22 16m0-16l-22 16" '
            'class="cross"/></g>',
            drawing.shown(lost),
            left - 19,
            top - 15,
            left - 11,
            top - 8,
        )
    drawing.add("</g>")


def draw(recorder, cut, healed, one):
    names = ["the_leader_node", "the_blue_sky", "white_noise", "yellow_submarine"]
    won = max(recorder.chains.values(), key=max)
    last = max(won)
    blocks = {h: seen for h, seen in recorder.seen.items() if last - SHOWN_MAX < seen[1] <= last}
    begin = sorted(seen[0] for seen in blocks.values())[0] - 1
    drawing = Drawing(begin, max(seen[0] for seen in blocks.values()))
    draw_miners(drawing, names, cut, healed)
    # The winners' chain is beside the miners that have built it.
    rival = next(h for h, (_, height, _) in blocks.items() if won.get(height) != h)
    low = names.index(recorder.by[rival]) // 2
    places = {}
    first = min(seen[1] for seen in blocks.values())
    for name, (moment, height, parent) in sorted(blocks.items(), key=lambda item: item[1][1]):
        is_won = won.get(height) == name
        places[name] = (LEFT + STEP * (height - first), LANES[1 - low if is_won else low])
        draw_block(
            drawing,
            places[name],
            places.get(parent),
            names.index(recorder.by[name]),
            moment,
            None if is_won else one,
        )
    for text, start, end in (
        ("Four miners build one chain.", None, cut),
        ("The links between two pairs are cut: each pair builds a chain of its own.", cut, healed),
        (
            "The links work again. The chain with less work loses, and its "
            "transactions get new blocks.",
            healed,
            None,
        ),
    ):
        drawing.add(
            '<text x="%d" y="36" font-size="17" class="%s">%s</text>',
            28,
            drawing.shown(start, end) + (" passing" if end else ""),
            text,
        )
    return drawing.svg()


def main():
    if len(sys.argv) > 1:
        asked = sys.argv[1:] in (["--help"], ["-h"])
        print(
            __doc__ if asked else "usage: run/docs/pictures/fork.py",
            file=sys.stdout if asked else sys.stderr,
        )
        sys.exit(0 if asked else 2)
    picture = draw(*record())
    (ROOT / ".github/fork.svg").write_text(picture, encoding="utf-8")


if __name__ == "__main__":
    main()
