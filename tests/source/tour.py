#!/usr/bin/env python3
"""tests/source/tour.py -- checks that the tour of the code is true.

tour.py           every stop (a comment that begins with /*~) is in PAGE
                  and in the table below, and the code still has the line
                  that its claim depends on
tour.py --break   change that line at each stop, and check that the stop's
                  test fails. This needs the release build, and a minute
"""

# test: ci

import re
import sys

from common import mutation, repo

PAGE = "run/docs/internals/architecture.md"

# (file, a line that its claim depends on, a change that breaks the claim, the
# test that must fail then)
STOPS = [
    ("shared/wire/wire.c", "reader->at = reader->end;", "", "unit_wire"),
    ("shared/bus/zap.c", "if (!admitted)", "if (false)", "unit_zap"),
    (
        "shared/replica/propose.c",
        "pending >= BLOCK_TXS_MAX / 4",
        "pending > 0",
        "unit_replica_leader",
    ),
    ("shared/consensus/raft/leader.c", "|| height < r->term_start", "", "unit_raft_leader"),
    (
        "services/node/io/dispatch.c",
        "&effects->items[i]);\n}",
        "&effects->items[effects->count - 1 - i]);\n}",
        "unit_io",
    ),
    ("shared/store/block_log.c", "data->generation++;", "", "unit_store_log"),
    (
        "shared/contract/state/timetable.c",
        "window->start, gap);",
        "window->start, gap) + 1;",
        "unit_operation",
    ),
    (
        "shared/contract/booking/transitions.c",
        "TO(CONFIRMED) | TO(RELEASED) | TO(OCCUPIED)",
        "TO(CONFIRMED) | TO(CANCELLED) | TO(OCCUPIED)",
        "unit_operation",
    ),
    ("shared/base/arena.c", "if (size == 0)", "if (size <= 1)", "unit_arena"),
    ("shared/ledger/vote.c", "KEY_SIZE) <= 0", "KEY_SIZE) < 0", "unit_certificate"),
    ("shared/client/prove.c", "\terr = check_certified(", "(void)(", "unit_client_submit"),
    ("services/wallet/network.c", "as_of.height >= height", "as_of.height > 0", "unit_wallet"),
    (
        "shared/monitor/model_update.c",
        "if (!same_hash(&final_block->hash, hash))",
        "if (false)",
        "unit_observer_model",
    ),
    (
        "services/controller/core/actions.c",
        "{(uint64_t)core->now, core->submitted++}",
        "{0, 0}",
        "unit_controller",
    ),
    (
        "services/controller/drivers/mavlink/arming.c",
        ".result_param2 = (int32_t)number,",
        "",
        "unit_pads",
    ),
    (
        "shared/consensus/pow/retarget.c",
        "took > most ? most : took",
        "rules->interval_ms",
        "unit_pow_engine",
    ),
    (
        "services/node/io/miner.c",
        "job->extra = random_next(&miner->random);",
        "job->extra = 0;",
        "unit_miner",
    ),
    (
        "shared/replica/recovery.c",
        "if (recovery->height > replica->ledger.final)",
        "if (false)",
        "unit_replica_leader",
    ),
    (
        "shared/consensus/pow/votes.c",
        "pow->justified.height >= pow->prevoted.height",
        "true",
        "unit_pow_votes",
    ),
]


def check(root):
    listed = re.findall(r"^\d+\. \[[^]]*\]\(\.\./\.\./\.\./([^)]+)\)", repo.read(root, PAGE), re.M)
    stops = {}
    for path in repo.files(root, ".c", ".h"):
        for line, row in repo.lines(repo.read(root, path)):
            if row.lstrip().startswith("/*~"):
                stops.setdefault(path, line)
    for path in sorted(set(stops) - set(listed)):
        yield (path, stops[path], f"a stop of the tour that {PAGE} does not list")
    for path in sorted(set(listed) - set(stops)):
        yield PAGE, 1, f"{path} is no stop of the tour any more"
    if [stop[0] for stop in STOPS] != listed:
        yield ("tests/source/tour.py", 1, f"list the same stops as {PAGE}, in the same order")
    for path, text, _, _ in STOPS:
        if path in stops and repo.read(root, path).count(text) != 1:
            yield (
                path,
                stops[path],
                f"the tour needs the line {text!r}. If the code has changed, check "
                "the stop's comment, and correct tests/source/tour.py",
            )


if __name__ == "__main__":
    if sys.argv[1:] == ["--break"]:
        mutation.main(STOPS)
    repo.main(check, "tour")
