/* consensus/raft/invariants.h -- the invariants of the state. */
#ifndef PERCH_CONSENSUS_RAFT_INVARIANTS_H
#define PERCH_CONSENSUS_RAFT_INVARIANTS_H

#include "consensus/raft/raft.h"

/* Check only what holds in every role. */
bool raft_log_is_consistent(const struct raft *r);
bool raft_is_consistent(const void *state);

#endif
