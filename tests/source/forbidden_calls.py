#!/usr/bin/env python3
"""tests/source/forbidden_calls.py -- finds calls of unsafe functions in C and Python,
and checks that only one file orders a pad to move an aircraft.
"""

# test: ci

import re

from common import repo

# Forbidden calls, the folders in which they are allowed, and what to do
# instead.
CALLS = [
    (
        "strcpy|strcat|stpcpy|sprintf|vsprintf|gets|strncpy|strncat",
        (),
        "no bound; use snprintf or memcpy with the size checked",
    ),
    (
        "atoi|atol|atoll|atof|scanf|fscanf",
        (),
        "says nothing about bad input; use strtoull with its end checked",
    ),
    (
        "strtod|strtof|strtold",
        (*repo.TESTS, "shared/text"),
        "also reads nan, inf and 0x10; use text/number.h",
    ),
    (
        "strtok|asctime|ctime|gmtime|localtime|setjmp|longjmp|alloca",
        (),
        "hidden state or an unbounded stack; use the _r form or a buffer",
    ),
    (
        "system|popen|fork|vfork",
        (*repo.TESTS, "tests/sim/run.c", "tests/sim/apron/tally.c"),
        "no shell and no fork beside sockets",
    ),
    (
        "sleep|usleep|nanosleep|clock_nanosleep",
        ("tests/support/preload",),
        "wait for the condition itself, with a deadline",
    ),
    (
        "time|clock_gettime|gettimeofday|clock",
        ("shared/clock", *repo.TESTS, "tests/sim/summary.c", "run/cluster/relay.c"),
        "clock/clock.h is the only caller of the clock",
    ),
    (
        "rand|srand|random|srandom|drand48|getrandom",
        ("shared/clock",),
        "clock_random for keys, base/random.h for simulation",
    ),
    ("signal", repo.TESTS, "use sigaction or signalfd"),
    ("tmpnam|tempnam|mktemp", (), "a race; use mkdtemp or mkstemp"),
    ("assert", repo.TESTS, "CHECK is never compiled out"),
    (
        "zmsg_decode|msgpack_unpack\\w*|msgpack_unpacker_\\w+",
        (*repo.TESTS, "shared/binding/job.c"),  # its bytes come from the same process
        "asserts or allocates on unchecked bytes; use wire/wire.h",
    ),
    (
        "zmq_disconnect|zmq_unbind",
        (),
        "unsafe on a live socket in libzmq 4.3.4; close the whole socket",
    ),
    ("zloop_\\w+|zauth_\\w+", (), "see bus/bus.h: our own loop and ZAP"),
]
# Two functions of a pad driver let an aircraft move. Only one file may call
# them.
MOVE = re.compile(r"->\s*(clear_departure|clear_arrival)\b")
MOVE_ALLOWED = ("services/controller/io/orders.c", *repo.TESTS)
BAD_PYTHON = re.compile(r"(\bos\.system\(|shell[=]True|\bpickle\b)")
CALL = r"(?<![\w.>])(%s)\s*\((?!\w+, SIG_IGN\))"
ANY_CALL = re.compile(CALL % "|".join(names for names, _, _ in CALLS))


def matches(pattern, text):
    """Yield the line of each match, and its first group."""
    for match in pattern.finditer(text):
        yield text.count("\n", 0, match.start()) + 1, match[1]


def check_c(path, text):
    for line, name in matches(ANY_CALL, repo.code(text)):
        for names, allowed, fix in CALLS:
            if re.fullmatch(names, name) and not path.startswith(allowed):
                yield path, line, f"{name}(): {fix}"

    if not path.startswith(MOVE_ALLOWED):
        for line, name in matches(MOVE, repo.code(text)):
            yield path, line, f"{name}: orders_submit() asks the interlock"


def check(root, only=None):
    for path in only or repo.files(root, ".c", ".h", ".py"):
        text = repo.read(root, path)
        if path.endswith(".py"):
            for line, _ in matches(BAD_PYTHON, text):
                yield path, line, "pass a list to subprocess, not a shell"
        else:
            yield from check_c(path, text)


if __name__ == "__main__":
    repo.main(check, "forbidden_calls")
