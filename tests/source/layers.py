#!/usr/bin/env python3
"""tests/source/layers.py -- checks that a file includes headers of lower layers
only, and that the core does not depend on the extras.

The perch_layer() calls of the build define which layers each layer uses, for the
linker and for this check. A layer may use only those of earlier calls.
"""

# test: ci needs=extras

import os
import re
from pathlib import Path

from common import repo

EXTRAS = "services/extras/"
BUILD_FILES = "CMakeLists.txt", EXTRAS + "extras.cmake"
# The folders in which the compiler looks for a header.
INCLUDE_PATH = "shared", "services", "tests", "services/extras", "services/extras/common"
# The headers of libraries, and the only folders, beside the tests, that may
# include them.
OUTSIDE = {
    "lib25519.h": ("shared/crypto",),
    "sodium.h": (
        "shared/crypto",
        "shared/store",
        "shared/config",
        "shared/client",
        "services/node",
    ),
    "curl/": ("services/node",),
    "cjose/": ("services/extras/airway",),
    "sqlite3.h": ("services/extras/airway",),
    "cjson/": (
        "services/extras/airway",
        "services/node",
        "services/extras/web",
        "services/extras/common/mqtt",
    ),
    "mosquitto.h": ("services/extras/common/mqtt",),
    "openssl/": ("shared/crypto", "shared/consensus", "services/extras/airway"),
    "leveldb/": ("shared/store",),
    "zmq.h": ("shared/bus", "schemas/observers"),
    "czmq.h": ("tests/unit/config/zpl.c",),
    "msgpack.h": ("shared/wire", "shared/binding"),
    "qrencode.h": ("services/wallet",),
    "png.h": ("services/wallet",),
    "utf8proc.h": ("services/extras/web",),
    "zlib.h": ("services/extras/web",),
    "microhttpd.h": ("services/extras/common/http",),
    "time.h": (
        "shared/os",
        "shared/clock",
        "shared/text",
        "shared/config",
        "shared/service",
        "services",
        "run/cluster",
        "schemas/examples",
        "tests/sim",
    ),
    "sys/time.h": ("shared/clock", "tests/sim/run.c"),
    "sys/random.h": ("shared/os",),
    "pthread.h": (
        "shared/os",
        "shared/store",
        "shared/bus",
        "shared/client",
        "shared/binding",
        "shared/service",
        "services/extras/common/mqtt",
        "services/extras/common/sockets",
        "services/node",
        "services/extras/fly/autopilot.c",
        "schemas/javascript/addon.c",
    ),
}
# Headers of the C library that a pure layer may include.
PURE_SYSTEM = {
    "stdint.h",
    "stddef.h",
    "stdbool.h",
    "string.h",
    "stdio.h",
    "stdlib.h",
    "inttypes.h",
    "limits.h",
    "stdarg.h",
}
# The folders that may include another service. No service includes tests/.
BORROWS = {
    "controller": ("tests/sim/apron/station", "tests/sim/island/", EXTRAS + "drivers/"),
    "drivers": ("tests/sim/island/",),
    "lab": ("tests/sim/",),
    "model": ("tests/sim/",),
    "node": ("tests/sim/files.c",),
    "wallet": (EXTRAS + "check/verifier.c", EXTRAS + "fly/", EXTRAS + "notify/"),
}
SIMULATOR = (
    "tests/sim",
    *(f"services/extras/lab/{name}" for name in ("world", "cluster", "faults")),
)
ISLAND = "client", "geo", "mavlink", "pilot", "plan"
PRIVATE = re.compile(r"(^|/)(internal|\w+_state|\w*layout)\.h$")


def uses(root):
    """Read the perch_layer() calls. Return {folder: folders that it may include},
    and the findings."""
    graph, findings = {}, []
    for file in BUILD_FILES:
        text = repo.read(root, file) if Path(root, file).exists() else ""
        for match in re.finditer(r"perch_layer\((\S+?)(\s[^)]*)?\)", text):
            folder, known = match[1], {os.path.basename(each): each for each in graph}
            graph[folder] = {folder}
            for other in re.findall(r"perch_(?!extras)(\w+)", match[2] or ""):
                if other in known and known[other] != folder and folder not in known.values():
                    graph[folder] |= graph[known[other]]
                else:
                    line = text.count("\n", 0, match.start()) + 1
                    findings.append(
                        (file, line, f"{os.path.basename(folder)} is not above {other}")
                    )
    return graph, findings


def mentions_of_extras(root):
    """Yield a finding for each line of the core's programs, libraries and packages
    that names a file of the extras, as an import of a script would."""
    for top in "shared", "services", "schemas":
        for path in repo.files(root, ".py", ".js", ".mjs", ".cjs", ".cmake", under=top):
            for line, row in repo.lines("" if path.startswith(EXTRAS) else repo.read(root, path)):
                if "extras/" in row:
                    yield path, line, "the core may not use the extras"


def check(root):
    graph, findings = uses(root)
    yield from findings
    yield from mentions_of_extras(root)
    for path in repo.files(root, ".c", ".h"):
        text = repo.read(root, path)
        found = [
            (line, *match.groups())
            for line, row in repo.lines(text)
            for match in [re.match(r'#\s*include ([<"])(.*?)[>"]', row)]
            if match
        ]
        for line, mark, name in found:
            wrong = system(graph, path, name) if mark == "<" else own(root, graph, path, name)
            if wrong:
                yield path, line, wrong
        header = path[:-2] + ".h"
        if path.endswith(".c") and Path(root, header).exists() and found:
            name, stem = found[0][2], os.path.basename(path)[:-2]
            if not PRIVATE.search(name) and not os.path.basename(name).startswith(stem):
                yield (path, found[0][0], "its own header comes first, so that it stands alone")


def layer_of(graph, path):
    """Return the folder of the layer that contains a file, or None."""
    return next((folder for folder in graph if path.startswith(folder + "/")), None)


def system(graph, path, name):
    layer = os.path.basename(layer_of(graph, path) or "")
    for library, folders in OUTSIDE.items():
        if name.startswith(library) and not path.startswith(folders + repo.TESTS):
            return f"<{name}> is for {' and '.join(folders)} only; ask that layer"
    if (
        layer in repo.PURE
        and name not in PURE_SYSTEM
        and not any(name.startswith(library) for library in OUTSIDE)
    ):
        return f"<{name}> in a pure layer; it opens the door to the world"
    if layer and name.startswith("perch/") and "shared/client" not in graph[layer_of(graph, path)]:
        return f"<{name}> is above {layer}"
    return None


def own(root, graph, path, name):
    """Return what is wrong with the include of a header of Perch, or None."""
    if ".." in name.split("/"):
        return "no ../ in an include; name the layer"
    folder = os.path.dirname(path)
    if Path(root, folder, name).exists():
        return None
    places = (f"{top}/{name}" for top in INCLUDE_PATH)
    header = next((place for place in places if Path(root, place).exists()), "")
    if name.startswith("gen/"):
        header = "shared/wire/" + name
    if "/extras/" in header and "/extras/" not in path and not path.startswith("tests/sim/"):
        return f"{name} belongs to the extras, and the core may not use them"

    layer, used = layer_of(graph, path), layer_of(graph, header)
    first = os.path.basename(used) if used else name.split("/")[0]
    if layer and used not in graph[layer]:
        return f"{os.path.basename(layer)} may not use {first}; an arrow points down a layer only"
    if not used:
        if header and path.startswith(repo.TESTS):
            return None
        homes = tuple(f"{top}/{first}/" for top in INCLUDE_PATH)
        if header and path.startswith(homes + BORROWS.get(first, ())):
            return None
        return f"{name} is neither in this folder nor a layer below"

    # files.c uses the real log, on the disk in memory of fake_disk.h. main.c
    # reads the command line. station_link.c stands in for libperch, and island/
    # for the wallet around the pure pilot and its list of places. The pilots of
    # choice.c read that list, too. station.c runs the pure part of `port`.
    if (
        folder.startswith(SIMULATOR)
        and first not in repo.PURE
        and not (path.startswith("tests/sim/apron/station") and first == "port")
        and not (folder == "tests/sim/island" and first in ISLAND)
        and not (path.startswith("tests/sim/apron/choice.") and first == "plan")
        and os.path.basename(path) not in ("files.c", "fake_disk.h", "main.c", "station_link.c")
    ):
        return "the simulator stands on the pure layers only, not on " + first
    if PRIVATE.search(name) and layer != used and not folder.startswith("tests/unit"):
        return f"{name} is the inside of {first}; use its public header"
    return None


if __name__ == "__main__":
    repo.main(check, "layers")
