#!/usr/bin/env python3
"""tests/source/guest.py -- checks the symbols of libperch.so.

    guest.py [BUILD]    the folder of a release or dev build (PERCH_BUILD)

The library runs inside other programs, and in several threads. So it has no
writable variables but those in STATE, and calls no function that changes the
whole process, ends it, prints, or has hidden state.
Exit code 77 (skipped) in a build with a sanitizer or with coverage.
"""

# test: ci

import os
import re
import sys
from collections.abc import Iterator
from pathlib import Path

from common import repo
from purity import CONSTANT, symbols

# Those of os/os.c and client/start.c, and those of the compiler's start files.
STATE = re.compile(
    r"(section_lock|fork_count|is_started|completed)(\.\d+)?|client_start_crypto\.is_started"
    r"|__dso_handle|__TMC_END__|_DYNAMIC|_GLOBAL_OFFSET_TABLE_|__aarch64_have_lse_atomics"
)
FORBIDDEN = {
    "changes the whole process": "sigaction|(__sysv_)?signal|sigprocmask|alarm|setitimer|umask"
    "|f?chdir|setlocale|tzset|setrlimit(64)?|(set|put|unset|clear)env|(__cxa_)?atexit"
    "|mallopt|mlockall|fork",
    "ends the process or prints": "_?exit|errx?|perror|puts|putchar|(__)?v?printf(_chk)?|stdout",
    "has hidden state": "s?rand(om)?|strtok|gmtime|localtime|asctime|ctime|gethostbyname",
    "is for servers": "accept4?",
}


def check(build: Path | str) -> Iterator[tuple[Path, int, str]]:
    library = Path(build, "libperch.so")
    if not library.exists():
        yield library, 1, "is not built; run run/build.sh release"
        return

    for _, symbol, kind, section in symbols(library):
        name = symbol.split("@")[0]
        if kind in "Uw":
            for reason, pattern in FORBIDDEN.items():
                if re.fullmatch(pattern, name):
                    yield library, 1, f"uses {name}, which {reason}; leave that to the program"
        elif kind in "bBdDsSgGC" and not CONSTANT.match(section) and not STATE.fullmatch(name):
            yield library, 1, f"{name} can be written to; make it const or part of the client"


if __name__ == "__main__":
    BUILD = (sys.argv + [os.environ.get("PERCH_BUILD")])[1] or repo.ROOT / "build/release"
    if os.environ.get("PERCH_BUILD_TYPE") in ("Asan", "Tsan", "Coverage"):
        print("skipped: this build adds symbols of its own")
        sys.exit(77)
    repo.main(lambda root: check(BUILD), "guest")
