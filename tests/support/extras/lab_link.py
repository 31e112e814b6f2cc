"""tests/support/extras/lab_link.py -- links of the laboratory, and their views from
perch-sim. run/docs/extras/lab/links.md has the format of both.
"""

import json
import random
import subprocess

from cluster import BIN

ENGINES = ["raft", "bft", "pow", "etcd"]
LIES = ["silent", "two", "state", "censor"]


def link(engine, seconds, *clicks, **settings):
    """Return a link. A click is (seconds, "command.argument")."""
    settings.update(
        engine=engine,
        at=round(seconds * 1e6),
        do=",".join(f"{int(round(time * 1e6))}.{text}" for time, text in clicks),
    )
    return "&".join(f"{name}={value}" for name, value in settings.items())


def replay(*arguments):
    return subprocess.run(
        [BIN / "perch-sim", "--replay", *arguments], capture_output=True, text=True
    )


def view_of(text):
    done = replay(text, "--view")
    assert done.returncode in (0, 129), f"{text}: {done.stderr}"
    return json.loads(done.stdout)


def random_run(seed, tolerated):
    """Return (clicks, settings) for 30 seconds. With `tolerated`, no more nodes
    lie than the genesis allows, and all guards stay on."""
    draw = random.Random(seed)
    count = draw.choice([4, 5, 7] if tolerated else [2, 3, 4, 5, 5, 7])
    max_faulty = (count - 1) // 3 if tolerated else draw.randint(0, count // 4)
    nodes = "ABCDEFG"[:count]

    def some():
        return "".join(draw.sample(nodes + "Z", draw.randint(1, 2)))

    def click():
        node = draw.choice(nodes)
        byzantine = draw.choice(nodes[:max_faulty]) if tolerated else node
        return draw.choice(
            [
                f"cut.{some()}.{nodes}Z",
                f"cut.{some()}.{some()}",
                f"join.{some()}.{some()}",
                "heal",
                "kill." + node,
                "restart." + node,
                "lose." + node,
                "clash",
                f"lie.{byzantine}.{draw.choice(LIES + ['no'])}",
                f"lie.{byzantine}.two",
                f"slow.{draw.choice([1, 2, 5, 20])}",
                f"clock.{node}.{draw.choice([0, 5, -60, 3600])}",
                "heal" if tolerated else "forget." + node,
            ]
        )

    times = sorted(draw.uniform(0, 25) for _ in range(draw.randint(3, 12)))
    return (
        [(time, click()) for time in times],
        {"seed": seed, "nodes": count, "max_faulty": max_faulty},
    )
