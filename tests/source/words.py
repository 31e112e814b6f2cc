#!/usr/bin/env python3
"""tests/source/words.py -- finds forbidden calls, words that mark unfinished
work, retired words, and comments that do not name their subject.
"""

import functools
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
        "strtok|asctime|ctime|gmtime|localtime|setjmp|longjmp|alloca",
        (),
        "hidden state or an unbounded stack; use the _r form or a buffer",
    ),
    (
        "system|popen|fork|vfork",
        (*repo.TESTS, "services/sim/run.c"),
        "no shell and no fork beside sockets",
    ),
    (
        "sleep|usleep|nanosleep|clock_nanosleep",
        ("tests/support/preload",),
        "wait for the condition itself, with a deadline",
    ),
    (
        "time|clock_gettime|gettimeofday|clock",
        ("shared/clock", *repo.TESTS, "services/sim/summary.c", "services/demo/relay.c"),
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
        repo.TESTS,
        "asserts or allocates on unchecked bytes; use wire/wire.h",
    ),
    (
        "zmq_disconnect|zmq_unbind",
        (),
        "unsafe on a live socket in libzmq 4.3.4; close the whole socket",
    ),
    ("zloop_\\w+|zauth_\\w+", (), "see bus/bus.h: our own loop and ZAP"),
]
WORDS = re.compile(
    r"\b(TO"
    r"DO|FIX"
    r"ME|XX"
    r"X|HA"
    r"CK|not "
    r"implemented)\b"
)
# Two functions of a pad driver let an aircraft move. Only one file may call
# them.
MOVE = re.compile(r"->\s*(clear_departure|clear_arrival)\b")
MOVE_ALLOWED = ("services/controller/core/orders.c", "tests")
BAD_PYTHON = re.compile(r"\bos\.system\(|shell=True|\bpickle\b")
# "Of the last block" makes a reader search for the subject.
BAD_OPENING = re.compile(
    r"^(?:~ |-+ |\S+ -- )?(what|who|whoever|whom|whose|where|of|in|it)\b", re.I
)
TEXTS = (".c", ".h", ".py", ".sh", ".cmake", ".cddl", ".js", ".md", ".txt", ".html", "run")
BINARY = (".png", ".gif", ".jpg", ".webp", ".xz", ".tlog")


# Retired words, in lower case, and the ones to write. No file or file name has
# them.
RETIRED = [
    ("perch-contract", "perch-evaluator"),
    ("node adopt", "restore"),
    ("cuttable", "chaos"),
    ("engine(_| = | `| )ordered", "raft"),
    ("liars(?<=--liars)", "max-faulty"),
    ("chain(?<=--chain) (ordered|bft|etcd)", "the chain's name"),
    ("runners?", "the I/O loop, io"),
    ("eras?", "epoch"),
    ("stand-?bys?", "learner"),
    ("attest(s|ed|ations?)?", "prevote"),
    ("endorse(s|d|ments?)?", "signature"),
    ("unsave", "TRUNCATE"),
    ("set[-_]rules", "upgrade"),
    ("know[-_]rules", "signal_version"),
    ("party_down", "suspended"),
    ("perchcrowded", "PerchReplayCacheFull"),
    ("fates?", "tx_status"),
    ("perch[_/]pass", "clearance"),
    (r"pass(?<=\.pass)\b", ".clearance"),
    ("undone", "reverted"),
    ("schema_member", "field"),
    ("carry_out", "dispatch"),
    ("cure[sd]?", "fix"),
    ("false[ _]signatures?", "invalid signature"),
]
# These are also plain English, so comments and documents may have them. A name
# in a program or a schema may not, nor a text that a program prints.
RETIRED_IN_CODE = [
    ("verbs?", "command"),
    ("overview", "monitor"),
    ("liars?", "Byzantine, or max_faulty"),
    ("checkpoints?", "precommit"),
    ("wish(es)?", "submitted"),
    ("crowd(ed)?", "replay cache"),
    ("set[ _]down", "suspended"),
    ("newcomers", "handshake limiter"),
    ("patiences?", "timeout"),
]
# These have another sense as a part of a name or a text. Only a whole one is
# refused.
RETIRED_NAMES = [
    (r"\w+_obtain", "PROPOSE or FETCH_SNAPSHOT"),
    ("moves", "transitions"),
    (r"(record|state)_seen(_\w+)?|seen_(max|slots)", "replay_cache"),
    ("(record|state)_rules|rules_(supported|known|unready)", "protocol_version"),
    ("pass", "clearance"),
    (r"turns(_\w+)?", "fair_queue, or rounds"),
    (r"(\w+_)?give", "step, push or submit"),
    ("doubt", "warning"),
    ("sure", "synced"),
    ("(block_log_)?adopt", "restore"),
    (r"trial_\w+|state_trial", "dry_run, or snapshot_validation"),
    (r"joined_\w+|joining_\w+", "signed_batch, or batcher"),
]
# The standard word of another field, and the files that have it in that sense.
OTHER_SENSES = {
    # Proof of work, where no branch may leave a checkpoint.
    "checkpoint": (
        "shared/consensus/pow/",
        "shared/consensus/effect.h",
        "services/sim/cluster/node_dispatch.c",
    ),
    # A link of the laboratory has the moments at which a story's pages turn.
    "turns": ("services/lab/link.c",),
    # The installed struct perch_config keeps its field.
    "patience": ("shared/client/include/perch/client.h", "shared/client/open.c"),
    # PostgreSQL's replicas, and a mode of DJI's aircraft.
    "standby": (
        "tests/bench/",
        "README.md",
        "run/docs/explanation/choosing.md",
        "run/docs/internals/performance.md",
        "services/controller/drivers/mqtt/",
    ),
    # The launcher names the option that has replaced an old one.
    "cuttable": ("run/cluster/options.py", "tests/system/test_error_messages.py"),
    "liars": ("run/cluster/options.py", "tests/system/test_error_messages.py"),
}
# These files list the old words, or are not ours to write.
MAY_BE_OLD = (
    "run/CHANGELOG.md",
    "tests/source/words.py",
    "tests/source/planted.py",
    "tests/fuzz/corpus.txt",
    "LICENSE",
)
SAY = re.compile(r"(^|[:;,] (and |or )?|[.?] )say [^.]")
STRING = re.compile(
    r"/\*.*?\*/|'(?:\\.|[^'\\\n])+'"
    r'|((?:"(?:\\.|[^"\\\n])*"\s*)+)',
    re.S,
)


def find_words(table, text):
    """Yield (line, word, the one to write) for the table's words in a text."""
    for pattern, better in table:
        for match in re.finditer(pattern + "(?![a-z])", text):
            start = match.start()
            if not re.match("[a-z]", text[start - 1 : start]):
                yield text.count("\n", 0, start) + 1, match[0], better


@functools.lru_cache(None)
def better_name(name):
    """Return the name to write, or None if this one is not retired."""
    return next((better for pattern, better in RETIRED_NAMES if re.fullmatch(pattern, name)), None)


def strings(text):
    """Return the strings of C code, each joined and on its first line."""
    rows = [""] * (text.count("\n") + 1)
    row, at = 0, 0
    for match in STRING.finditer(text):
        if match[1]:
            row += text.count("\n", at, match.start())
            at = match.start()
            rows[row] += re.sub(r'"\s*"', "", match[1].strip()[1:-1]) + "\t"
    return "\n".join(rows)


def retired_in_code(path, text):
    """Like find_words, for the names and strings of C code or a schema."""
    is_schema = path.endswith(".cddl")
    names = (re.sub(";.*", "", text) if is_schema else repo.code(text)).lower()
    printed = "" if is_schema else strings(text).lower()
    yield from find_words(RETIRED_IN_CODE, names)
    yield from find_words(RETIRED_IN_CODE, printed)

    for name in filter(better_name, sorted(set(re.findall(r"\w+", names)))):
        yield next(find_words([(rf"\b{name}\b", better_name(name))], names))
    for line, row in repo.lines(printed):
        for string in filter(None, row.split("\t")):
            if better_name(string):
                yield line, string, better_name(string)
            if SAY.search(string):
                yield line, '"say X"', '"use X" or "expected X"'


@functools.lru_cache(None)
def retired_words(path, text):
    """Return the findings of retired words in a file and its name."""
    found = [*find_words(RETIRED, path), *find_words(RETIRED, text.lower())]
    if path.startswith(("shared/", "services/", "schemas/")) and path.endswith(
        (".c", ".h", ".def", ".cddl")
    ):
        found += retired_in_code(path, text)
    return [
        (path, line, f"{word} is retired: write {better}")
        for line, word, better in found
        if not path.startswith(OTHER_SENSES.get(word, ()))
    ]


def check(root, only=None):
    paths = only or list(repo.files(root))
    for path in paths:
        if path not in MAY_BE_OLD and not path.endswith(BINARY):
            yield from retired_words(path, repo.read(root, path))

    call = r"(?<![\w.>])(%s)\s*\((?!\w+, SIG_IGN\))"
    calls = [(re.compile(call % names), allowed, fix) for names, allowed, fix in CALLS]
    for path in (path for path in paths if path.endswith(TEXTS)):
        text = repo.read(root, path)
        for line, row in repo.lines(text):
            if WORDS.search(row):
                yield (
                    path,
                    line,
                    f"{WORDS.search(row).group(1)}: finish it, or state the limit plainly",
                )
            if path.endswith(".py") and BAD_PYTHON.search(row) and "BAD_PYTHON" not in row:
                yield path, line, "pass a list to subprocess, not a shell"
        if path.endswith((".c", ".h")):
            for line, comment in repo.comments(text):
                if BAD_OPENING.match(comment):
                    yield (
                        path,
                        line,
                        "a comment opens with "
                        f'"{BAD_OPENING.match(comment).group(1)}": begin with its '
                        "subject or verb",
                    )
            for line, row in repo.lines(repo.code(text)):
                for pattern, allowed, fix in calls:
                    match = pattern.search(row)
                    if match and not path.startswith(allowed or ("\0",)):
                        yield path, line, f"{match.group(1)}(): {fix}"
                if MOVE.search(row) and not path.startswith(MOVE_ALLOWED):
                    yield (
                        path,
                        line,
                        f"{MOVE.search(row).group(1)}: orders_submit() asks the interlock",
                    )


if __name__ == "__main__":
    repo.main(check, "words")
