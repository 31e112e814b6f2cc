/* replica/trial.h -- checking a fetched snapshot, before it replaces anything.
 *
 * The peer may lie, and only a loaded state shows its root. So the snapshot is
 * first loaded into memory of its own. That takes seconds for a large state, so
 * a trial needs nothing of a replica, and can run on another thread:
 *
 *	err = trial_begin(&trial, memory, limits, genesis, header, size);
 *	while (err == ERR_BUSY)
 *		err = trial_step(&trial, bytes from trial.loader.offset on);
 *
 * After ERR_OK, ask replica_accepts about `epoch`.
 */
#ifndef PERCH_REPLICA_TRIAL_H
#define PERCH_REPLICA_TRIAL_H

#include "contract/snapshot.h"
#include "replica/replica.h"

/* A trial must not move once it has begun. */
struct state_trial {
	struct arena arena;
	struct state *state;
	struct snapshot_loader loader;
	struct epoch epoch; /* after ERR_OK: that of the state */
};

size_t trial_bytes(const struct replica_limits *limits);
/* Begin to check that a snapshot of `size` bytes is the state after the block
 * with this header. `memory`: trial_bytes() zeroed bytes. Return ERR_BUSY, or
 * an error of state_init. */
MUST_CHECK enum err trial_begin(struct state_trial *trial, void *memory,
	const struct replica_limits *limits, const struct genesis *genesis,
	const struct header *header, uint64_t size);
/* `bytes` and the result are those of snapshot_load_step. */
MUST_CHECK enum err trial_step(struct state_trial *trial, struct view bytes);

#endif
