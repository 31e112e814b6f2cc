#!/usr/bin/env python3
"""tests/source/layers.py -- checks that a file includes headers of lower layers
only.

The layer() lines of CMakeLists.txt define which layers each layer uses, for the
linker and for this check. ORDER is the order that these lines must follow.
"""

# test: ci

import os
import re
from pathlib import Path

from common import repo

ORDER = repo.PURE + [
    "clock",
    "text",
    "inet",
    "disk",
    "store",
    "config",
    "bus",
    "client",
    "service",
    "monitor",
    "sheet",
    "geo",
    "mavlink",
    "plan",
    "pilot",
    "mqtt",
    "http",
]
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
    "cjson/": ("services/extras/airway", "services/node", "services/extras/web", "services/extras/common/mqtt"),
    "mosquitto.h": ("services/extras/common/mqtt",),
    "openssl/": ("shared/crypto", "shared/consensus", "services/extras/airway"),
    "leveldb/": ("shared/store",),
    "zmq.h": ("shared/bus", "schemas/observers"),
    "czmq.h": ("shared/service", "tests/unit/config/zpl.c"),
    "msgpack.h": ("shared/wire",),
    "qrencode.h": ("services/wallet",),
    "png.h": ("services/wallet",),
    "utf8proc.h": ("services/extras/web",),
    "zlib.h": ("services/extras/web",),
    "microhttpd.h": ("services/extras/common/http",),
    "time.h": (
        "shared/clock",
        "shared/text",
        "shared/config",
        "shared/service",
        "services",
        "tests/sim",
    ),
    "sys/time.h": ("shared/clock", "tests/sim/run.c"),
    "sys/random.h": ("shared/clock",),
    "pthread.h": (
        "shared/store",
        "shared/bus",
        "shared/service",
        "services/extras/common/mqtt",
        "services/node",
        "services/extras/fly/autopilot.c",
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
# The folders that may include a service. No service includes tests/.
BORROWS = {
    "controller": ("tests/sim/apron/station", "tests/sim/island/"),
    "lab": ("tests/sim/",),
    "node": ("tests/sim/files.c",),
    "wallet": ("services/extras/check/verifier.c",),
}
SIMULATOR = (
    "tests/sim",
    *(f"services/extras/lab/{name}" for name in ("world", "cluster", "faults", "naive")),
)
PRIVATE = re.compile(r"(^|/)(internal|\w+_state|\w*layout)\.h$")


def uses(root):
    """Read the layer() lines. Return {layer: layers that it may include},
    and the findings."""
    graph, findings = {}, []
    for line, text in repo.lines(repo.read(root, "CMakeLists.txt")):
        match = re.match(r"\s*layer\((\w+)(.*)\)", text)
        if not match:
            continue
        name, below = match.group(1), re.findall(r"perch_(\w+)", match.group(2))
        graph[name] = {name}.union(*(graph.get(b, {b}) for b in below))
        for other in below:
            if name not in ORDER or other not in ORDER or ORDER.index(other) >= ORDER.index(name):
                findings.append(
                    (
                        "CMakeLists.txt",
                        line,
                        f"{name} is not above {other}; the order of layers is {' < '.join(ORDER)}",
                    )
                )
    return graph, findings


def check(root):
    graph, findings = uses(root)
    yield from findings
    for path in repo.files(root, ".c", ".h"):
        text = repo.read(root, path)
        found = [
            (line, *match.groups())
            for line, row in repo.lines(text)
            for match in [re.match(r'#\s*include ([<"])(.*?)[>"]', row)]
            if match
        ]
        for line, mark, name in found:
            wrong = system(path, name) if mark == "<" else own(root, graph, path, name)
            if wrong:
                yield path, line, wrong
        header = path[:-2] + ".h"
        if path.endswith(".c") and Path(root, header).exists() and found:
            name, stem = found[0][2], os.path.basename(path)[:-2]
            if not PRIVATE.search(name) and not os.path.basename(name).startswith(stem):
                yield (path, found[0][0], "its own header comes first, so that it stands alone")


def layer_of(path):
    parts = path.split("/")
    return parts[1] if parts[0] == "shared" else None


def system(path, name):
    layer = layer_of(path)
    for library, folders in OUTSIDE.items():
        if name.startswith(library) and not path.startswith(folders + repo.TESTS):
            return f"<{name}> is for {' and '.join(folders)} only; ask that layer"
    if (
        layer in repo.PURE
        and name not in PURE_SYSTEM
        and not any(name.startswith(library) for library in OUTSIDE)
    ):
        return f"<{name}> in a pure layer; it opens the door to the world"
    if (
        layer
        and name.startswith("perch/")
        and layer not in ("client", "monitor", "sheet", "plan", "pilot")
    ):
        return f"<{name}> is above {layer}"
    return None


def own(root, graph, path, name):
    """Return what is wrong with the include of a header of Perch, or None."""
    if ".." in name.split("/"):
        return "no ../ in an include; name the layer"
    folder = os.path.dirname(path)
    if Path(root, folder, name).exists():
        return None
    first = name.split("/")[0]
    if first == "gen":
        first = "wire"
    if first not in graph:
        if path.startswith(repo.TESTS) and any(
            Path(root, top, name).exists() for top in ("tests", "services")
        ):
            return None
        own_service = path.startswith((f"services/{first}/", f"tests/{first}/"))
        if own_service or path.startswith(BORROWS.get(first, ())):
            return None

        return f"{name} is neither in this folder nor a layer below"
    layer = layer_of(path)
    if layer and first not in graph.get(layer, ()):
        return f"{layer} may not use {first}; an arrow points down a layer only"
    # files.c uses the real log, on the disk in memory of fake_disk.h. main.c
    # reads the command line. station_link.c stands in for libperch, and island/
    # for the wallet around the pure pilot and its list of places. The pilots of
    # choice.c read that list, too.
    if (
        folder.startswith(SIMULATOR)
        and first not in repo.PURE
        and not (folder == "tests/sim/island" and first in ("client", "mavlink", "pilot", "plan"))
        and not (path.startswith("tests/sim/apron/choice.") and first == "plan")
        and os.path.basename(path) not in ("files.c", "fake_disk.h", "main.c", "station_link.c")
    ):
        return "the simulator stands on the pure layers only, not on " + first
    if PRIVATE.search(name) and layer != first and not folder.startswith("tests/unit"):
        return f"{name} is the inside of {first}; use its public header"
    return None


if __name__ == "__main__":
    repo.main(check, "layers")
