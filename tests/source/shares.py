#!/usr/bin/env python3
"""tests/source/shares.py -- checks that run/docs/internals/resources.md says, for each table
that others fill, what one party can use of it.

A table is an array of structs in a struct, with a fixed size, in a folder that
serves clients or stores what they send. A party could fill it, and keep the
others out. OWN lists the sizes of tables that no client fills.
"""

# test: ci

import re

from common import repo

PAGE = "run/docs/internals/resources.md"
FOLDERS = [
    "services/node",
    "services/evaluator",
    "services/web",
    "services/airway",
    "shared/http",
    "shared/replica",
    "shared/bus",
    "shared/ledger",
    "shared/service",
    "shared/contract",
]
OWN = {
    # The program itself, its settings, or the authority decides about these.
    "APPROVALS_MAX",
    "APPROVALS_WAITING_MAX",
    "BUS_SOCKETS_MAX",
    "CONTEXTS",
    "ALIASES_MAX",
    "COMPANIES_MAX",
    "CONTROLLER_KEYS_MAX",
    "USERS_MAX",
    "ENGINE_MEMBERS_MAX",
    "GENESIS_CHAINS_MAX",
    "GENESIS_PARTIES_MAX",
    "GENESIS_PORTS_MAX",
    "GUARDS",
    "LINKS_MAX",
    "MEMBERS_MAX",
    "MINER_THREADS_MAX",
    "NAMES_MAX",
    "NODE_CHAINS_MAX",
    "RESOLVER_ADDRESSES_MAX",
    "PADS_MAX",
    "PERCH_NODES_MAX",
    "PROXY_LISTENERS_MAX",
    "SAVES_PENDING_MAX",
    "SIGNER_QUEUE_MAX",
    "LATER_MAX",
    "REPLAY_SLOTS",
    "SIGNERS_MAX",
    "STEPS",
    "VERIFIER_THREADS",
    "BODY_STORE_SLOTS",
    "CERTIFY_SIGNERS_MAX",
    "REPLICA_EFFECTS_MAX",
    "OWN_VOTES_MAX",
    "SOURCES",
    "SAVES_BLOCKS_MAX",
    "LISTENER_SOCKETS_MAX",
    "IP_LEVELS",
    "PROXIES_MAX",
    "PERCH_EVALUATORS_MAX",
    # The memory of one request, which no other request shares.
    "AFFECTED_MAX",
    "RECORD_PORT_PADS_MAX",
    # A node of a tree, which is split when it is full.
    "GROUP_NODE_ENTRIES",
    "TREE_WIDTH",
    # Each member has its own places.
    "ANSWERED_MAX",
    "DROPPED_MAX",
    "WATCHDOG_EVENTS_MAX",
    # The newest entry replaces the oldest one.
    "MUTED_MAX",
    "NEWEST_CERTIFICATES",
    "RECENT_EVENTS_MAX",
    "RECENT_PADS_MAX",
    "RECENT_KEPT",
    "UNDO_POINTS_MAX",
    "VERIFIED_MAX",
    "CACHE_BLOCKS_MAX",
    "TOKEN_CACHE_MAX",
    # Parts of one message, one block or one job.
    "TX_OPS_MAX",
    "OPENING_DATES_MAX",
    "OPENING_RULES_MAX",
    "OPENING_SPANS_MAX",
    "SUN_DAYS",
    "SUN_EVENT_COUNT",
    "NEAREST_MAX",
    "BUS_FRAMES_MAX",
    "CERTIFIED_SIGNATURES_MAX",
    "ENGINE_ATTACH_MAX",
    "ELEMENTS_MAX",
    "EXPRESSION_STEPS_MAX",
    "FIELD_COUNT",
    "TRANSITIONS_MAX",
    "PUBLICATIONS_MAX",
    "VERIFY_ITEMS_MAX",
}
TABLE = re.compile(r"^\t+(?:struct \w+ |\} )\**\w+\[([A-Z][A-Z0-9_]*)\];")


def tables(text):
    """Yield (line, size) of each array of structs in a struct."""
    inside = False
    for number, row in repo.lines(repo.code(text)):
        if re.match(r"(static |typedef )?struct( \w+)? \{$", row):
            inside = True
        elif row.startswith("}"):
            inside = False
        match = TABLE.match(row)
        if inside and match:
            yield number, match.group(1)


def check(root):
    listed = set(re.findall(r"`([A-Z][A-Z0-9_]*)`", repo.read(root, PAGE)))
    for folder in FOLDERS:
        for path in repo.files(root, ".c", ".h", under=folder):
            for line, size in tables(repo.read(root, path)):
                if size not in listed | OWN:
                    yield (
                        path,
                        line,
                        f"{size} has no entry in {PAGE}: state what one "
                        "party can use of this table, and what happens then",
                    )


if __name__ == "__main__":
    repo.main(check, "shares")
