#!/usr/bin/env python3
"""tests/source/purity.py -- checks the symbols of the pure layers.

    purity.py [BUILD]    the folder of a release or dev build (PERCH_BUILD)

An object file of a pure layer may use only the external functions in ALLOWED,
and has no variables that can be written. So the result of an engine, the
contract or the ledger depends on its arguments alone: they cannot do I/O, wait,
draw random numbers or keep state. The same holds for the controller's view and
decision, and for the planner, the pilot and the decisions of `notify`, which may
also allocate memory.
Exit code 77 (skipped) in a build with a sanitizer.
"""

# test: ci needs=extras

import os
import re
import subprocess
import sys
from pathlib import Path

from common import repo

STRING = {
    "mem(cpy|cmp|set|move|chr)",
    "str(len|nlen|cmp|ncmp|chr|rchr|spn)",
    "__mem(cpy|set|move)_chk",
    "(__)?v?snprintf(_chk)?",
}
COMPILER = {"__stack_chk_fail", "_GLOBAL_OFFSET_TABLE_", "abort"}
ALLOWED = {layer: STRING | COMPILER for layer in repo.PURE}
# The results of these functions depend on their arguments alone. (sodium_init
# selects the fastest code.)
ALLOWED["crypto"] = ALLOWED["crypto"] | {
    "crypto_(generichash|hash_sha256|core_ed25519|sign_ed25519)\\w*",
    "crypto_scalarmult_ed25519_noclamp",
    "crypto_sign_(detached|verify_detached|seed_keypair)",
    "lib25519_sign_ed25519_open",
    "sodium_(init|add|memcmp|memzero|is_zero|increment)",
    "SHA256(_Init|_Update|_Final|_Transform)?",
    "EVP_\\w+",
    "crypto_pwhash\\w*",
}
ALLOWED["wire"] = ALLOWED["wire"] | {"msgpack_pack\\w*"}
ALLOWED["consensus"] = ALLOWED["consensus"] | {"SHA256(_Init|_Update|_Final|_Transform)?"}
# CHECK prints the failed condition before it aborts.
OBJECT = {"check.c.o": {"(__)?fprintf(_chk)?", "stderr", "fflush"}}
# The pure files of two libraries that also do I/O.
CONTROLLER_PURE = {
    "port": [
        f"shared/port/{name}.c" for name in ("attendant/*", "core/*", "duty/*", "view/*", "*")
    ],
    "controller": [
        f"services/extras/drivers/mavlink/{name}.c"
        for name in ("lookout", "arming", "contact", "fleet*")
    ],
}
ALLOWED["controller"] = (
    STRING
    | COMPILER
    | {
        "malloc|calloc|realloc|free|llabs|ceil|floor|qsort",
        "perch_tx_\\w+",  # these fill in a struct
        "po_text|perch_pad_closure",
        "driver_(same_movement|pad|is_in_the_way)",
        "mavlink_\\w+|position_(distance|is_valid)|__popcountdi2",
    }
)
ALLOWED["pilot"] = (
    STRING
    | COMPILER
    | {
        "calloc|free|llabs|ceilf?|l?lround|atan2|cos|sin|sincos|hypot|sqrt|remainder|fm(in|ax)f?",
        "perch_tx_(?!start)\\w+",  # that one draws an id
        "perch_(op_newest|pad_unusable|refusal_name|state_name)|describe_is_ended",
        "mavlink_((un)?pack_\\w+|command|text)",
        "(history|landing)_\\w+",  # client/history.h
        "position_(distance|bearing|is_valid|of_degrees)",
    }
)
ALLOWED["plan"] = (
    STRING
    | COMPILER
    | {
        "malloc|calloc|realloc|free|qsort|fm(in|ax)|l?lround|remainder",
        "position_(distance|is_valid|of_degrees)",
        "json_(object|array|end|text|hex|number|degrees|bool)",  # these fill in the caller's buffer
        "perch_tx_(?!start)\\w+|convert_\\w+|\\w+_export|write_id",
    }
)
NOTIFY = "CMakeFiles/perch_notify.dir/services/extras/notify"
ALLOWED["notify"] = ALLOWED["plan"] | {"llabs|json_(of|view|line)|po_text"}
LIBRARIES = [*repo.PURE, "plan", "pilot"]
CONSTANT = re.compile(r"\.(text|rodata|data\.rel\.ro|eh_frame|init|fini)")


def symbols(library):
    """Yield (object, symbol, class, section) for each symbol of an archive."""
    done = subprocess.run(
        ["nm", "-A", "-f", "sysv", library], check=True, capture_output=True, text=True
    ).stdout
    for row in done.splitlines():
        cells = [cell.strip() for cell in row.split("|")]
        if len(cells) == 7:
            member, name = cells[0].rsplit(":", 1) if ":" in cells[0] else (library, cells[0])
            yield member.split(":")[-1], name.strip(), cells[2], cells[6]


def check(build):
    tables = {}
    for layer in LIBRARIES:
        library = Path(build, f"libperch_{layer}.a")
        if not library.exists():
            yield library, 1, "is not built; run run/build.sh release"
            return
        tables[layer] = list(symbols(library))
    objects = [
        Path(build, f"CMakeFiles/perch_{library}.dir/{source.relative_to(repo.ROOT)}.o")
        for library, patterns in CONTROLLER_PURE.items()
        for pattern in patterns
        for source in repo.ROOT.glob(pattern)
    ]
    if Path(build, "libperch_controller.a").exists():  # a build can leave it out
        tables["controller"] = [symbol for each in objects for symbol in symbols(each)]
    if Path(build, "libperch_notify.a").exists():
        objects = [Path(build, NOTIFY, f"{name}.c.o") for name in ("news", "setback", "message")]
        tables["notify"] = [symbol for each in objects for symbol in symbols(each)]
    ours = {name for table in tables.values() for _, name, kind, _ in table if kind not in "Uw"}
    for layer, table in tables.items():
        for member, name, kind, section in table:
            where = f"libperch_{layer}.a({member})"
            if kind in "Uw":
                allowed = ALLOWED[layer] | OBJECT.get(member, set())
                if name not in ours and not any(re.fullmatch(a, name) for a in allowed):
                    yield (
                        where,
                        1,
                        f"asks for {name}; below the pure line the caller brings what is needed",
                    )
            elif kind in "bBdDsSgGC" and not CONSTANT.match(section):
                yield (
                    where,
                    1,
                    f"{name} can be written to ({section}); make it const or part of "
                    "the caller's state",
                )


if __name__ == "__main__":
    BUILD = (sys.argv + [os.environ.get("PERCH_BUILD")])[1] or repo.ROOT / "build/release"
    if os.environ.get("PERCH_BUILD_TYPE") in ("Asan", "Tsan"):
        print("skipped: a sanitizer adds symbols of its own")
        sys.exit(77)
    repo.main(lambda root: check(BUILD), "purity")
