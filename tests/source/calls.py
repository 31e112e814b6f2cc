#!/usr/bin/env python3
"""tests/source/calls.py -- checks that files call each other in one direction.

    calls.py [BUILD]    the folder of a release or dev build (PERCH_BUILD)

No file calls back into a file that has called it, also not through a third one.
So a reader can follow an event from file to file. The check reads the objects
of each library and program, and leaves out generated code: its tables name the
plug-ins. The folders of the contract and of the wallet are layers, and none calls
a higher one. No command of the wallet calls another command.
"""

# test: ci

import collections
import json
import os
import re
import subprocess
import sys
from pathlib import Path

from common import repo

# The layers of shared/contract, from the bottom.
CONTRACT = [
    "shared/contract" + room
    for room in ("/state", "/governance", "/policy", "/prices", "/booking", "/ops", "")
]
# The layers of services/wallet, from the bottom. The lowest has these files.
WALLET_BASE = re.compile(
    r"services/wallet/(print/text|settings|values|time|day|zone|network|names\w*|device_record)\.c"
)
WALLET = ["services/wallet" + room for room in ("/print", "", "/ledger", "/import", "/commands")]


def targets(build):
    """Return {target: {object: its source}}, for the objects that exist."""
    found = collections.defaultdict(dict)
    for entry in json.loads(repo.read(build, "compile_commands.json")):
        made = re.search(r' -o "?(CMakeFiles/(.*?)\.dir/.*?\.o)"? ', entry["command"])
        is_generated = entry["file"].startswith(entry["directory"] + "/")
        if not is_generated and Path(build, made[1]).exists():
            found[made[2]][made[1]] = os.path.relpath(entry["file"], repo.ROOT)
    return found


def calls(build, sources):
    """Return {source: sources that it calls}."""
    defined, used = {}, []
    listing = subprocess.run(
        ["nm", "-A", "-g", *sources], cwd=build, text=True, check=True, capture_output=True
    ).stdout
    for row in listing.splitlines():
        source = sources[row.rsplit(":", 1)[0]]
        kind, name = row.split()[-2:]
        if kind in "Uw":
            used.append((source, name))
        else:
            defined[name] = source

    graph = {source: set() for source in sources.values()}
    for source, name in used:
        if defined.get(name, source) != source:
            graph[source].add(defined[name])
    return graph


def find_circle(graph):
    """Return the files of a circle of calls, or an empty list."""
    while graph:
        last = {file for file, called in graph.items() if not called}
        if not last:
            path = [min(graph)]
            while path[-1] not in path[:-1]:
                path.append(min(graph[path[-1]]))
            return path[path.index(path[-1]) :]
        graph = {file: called - last for file, called in graph.items() if file not in last}
    return []


def level_of(file):
    """Return the layer of a file of the contract or the wallet, or None."""
    folder = os.path.dirname(file)
    if WALLET_BASE.fullmatch(file):
        return -1
    return next((each.index(folder) for each in (CONTRACT, WALLET) if folder in each), None)


def calls_upwards(graph):
    """Yield a finding for each call to a higher layer, or between two commands."""
    level = {file: level_of(file) for file in graph if level_of(file) is not None}
    for file in sorted(level):
        for called in sorted(graph[file] & level.keys()):
            if level[called] > level[file]:
                yield (file, 1, f"calls {called} in a higher layer: move one of the two functions")
            elif os.path.dirname(called) == WALLET[-1]:
                yield (file, 1, f"calls the command {called}: move that step to a lower layer")


def check(build):
    for sources in targets(build).values():
        graph = calls(build, sources) if len(sources) > 1 else {}
        yield from calls_upwards(graph)
        circle = find_circle(graph)
        if circle:
            yield (
                circle[0],
                1,
                f"{' calls '.join(circle)}: join these files, or move what they share "
                "to a lower one",
            )


if __name__ == "__main__":
    BUILD = (sys.argv + [os.environ.get("PERCH_BUILD")])[1] or repo.ROOT / "build/release"
    if os.environ.get("PERCH_BUILD_TYPE") in ("Asan", "Tsan"):
        print("skipped: a sanitizer adds symbols of its own")
        sys.exit(77)
    repo.main(lambda root: check(BUILD), "calls")
