#!/usr/bin/env python3
"""tests/source/words.py -- finds forbidden calls, words that mark unfinished
work, and comments that do not name their subject.
"""
import os
import re
import sys

sys.path.insert(0, os.path.join(os.path.dirname(
    os.path.abspath(__file__)), "..", "support"))
import repo  # noqa: E402

# Forbidden calls, the folders in which they are allowed, and what to do
# instead.
CALLS = [
    ("strcpy|strcat|stpcpy|sprintf|vsprintf|gets|strncpy|strncat", (),
     "no bound; use snprintf or memcpy with the size checked"),
    ("atoi|atol|atoll|atof|scanf|fscanf", (),
     "says nothing about bad input; use strtoull with its end checked"),
    ("strtok|asctime|ctime|gmtime|localtime|setjmp|longjmp|alloca", (),
     "hidden state or an unbounded stack; use the _r form or a buffer"),
    ("system|popen|fork|vfork", (*repo.TESTS, "services/sim/run.c"),
     "no shell and no fork beside sockets"),
    ("sleep|usleep|nanosleep|clock_nanosleep", ("tests/support/preload",),
     "wait for the condition itself, with a deadline"),
    ("time|clock_gettime|gettimeofday|clock",
     ("shared/clock", *repo.TESTS, "services/sim/summary.c",
      "services/demo/relay.c"),
     "clock/clock.h is the only caller of the clock"),
    ("rand|srand|random|srandom|drand48|getrandom", ("shared/clock",),
     "clock_random for keys, base/random.h for simulation"),
    ("signal", repo.TESTS, "use sigaction or signalfd"),
    ("tmpnam|tempnam|mktemp", (), "a race; use mkdtemp or mkstemp"),
    ("assert", repo.TESTS, "CHECK is never compiled out"),
    ("zmsg_decode|msgpack_unpack\\w*|msgpack_unpacker_\\w+", repo.TESTS,
     "asserts or allocates on unchecked bytes; use wire/wire.h"),
    ("zmq_disconnect|zmq_unbind", (),
     "unsafe on a live socket in libzmq 4.3.4; close the whole socket"),
    ("zloop_\\w+|zauth_\\w+", (), "see bus/bus.h: our own loop and ZAP"),
]
WORDS = re.compile(r"\b(TO" r"DO|FIX" r"ME|XX" r"X|HA" r"CK|not "
                   r"implemented)\b")
# Two functions of a pad driver let an aircraft move. Only one file may call
# them.
MOVE = re.compile(r"->\s*(clear_departure|clear_arrival)\b")
MOVE_ALLOWED = ("services/controller/core/orders.c", "tests")
BAD_PYTHON = re.compile(r"\bos\.system\(|shell=True|\bpickle\b")
# "Of the last block" makes a reader search for the subject.
BAD_OPENING = re.compile(
    r"^(?:~ |-+ |\S+ -- )?(what|who|whoever|whom|whose|where|of|in|it)\b",
    re.I)
TEXTS = (".c", ".h", ".py", ".sh", ".cmake", ".cddl", ".js", ".md", ".txt",
         ".html", "run")


def check(root):
    call = r"(?<![\w.>])(%s)\s*\((?!\w+, SIG_IGN\))"
    calls = [(re.compile(call % names), allowed, fix)
             for names, allowed, fix in CALLS]
    for path in repo.files(root, *TEXTS):
        text = repo.read(root, path)
        for line, row in repo.lines(text):
            if WORDS.search(row):
                yield (path, line, "%s: finish it, or state the limit plainly"
                       % WORDS.search(row).group(1))
            if path.endswith(".py") and BAD_PYTHON.search(
                    row) and "BAD_PYTHON" not in row:
                yield path, line, "pass a list to subprocess, not a shell"
        if path.endswith((".c", ".h")):
            for line, comment in repo.comments(text):
                if BAD_OPENING.match(comment):
                    yield (path, line, 'a comment opens with "%s": begin with '
                           "its subject or verb" % BAD_OPENING.match(
                               comment).group(1))
            for line, row in repo.lines(repo.code(text)):
                for pattern, allowed, fix in calls:
                    match = pattern.search(row)
                    if match and not path.startswith(allowed or ("\0",)):
                        yield path, line, "%s(): %s" % (match.group(1), fix)
                if MOVE.search(row) and not path.startswith(MOVE_ALLOWED):
                    yield path, line, "%s: orders_submit() asks the interlock" % (
                        MOVE.search(row).group(1))


if __name__ == "__main__":
    repo.main(check, "words")
