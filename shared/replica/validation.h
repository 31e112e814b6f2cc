/* replica/validation.h -- validate a fetched snapshot before it is used.
 *
 * The peer may lie, and only a loaded state shows its root. So the snapshot is
 * first loaded into memory of its own. That takes seconds for a large state, so
 * validation needs nothing of a replica, and can run on another thread:
 *
 *	err = validation_begin(&v, memory, limits, genesis, header, size);
 *	while (err == ERR_BUSY)
 *		err = validation_step(&v, bytes from v.loader.offset on);
 *
 * After ERR_OK, ask replica_accepts about `epoch`.
 */
#ifndef PERCH_REPLICA_VALIDATION_H
#define PERCH_REPLICA_VALIDATION_H

#include "contract/snapshot.h"
#include "replica/replica.h"

/* A validation must not move once it has begun. */
struct snapshot_validation {
	struct arena arena;
	struct state *state;
	struct snapshot_loader loader;
	struct epoch epoch; /* after ERR_OK: that of the state */
};

size_t validation_bytes(const struct replica_limits *limits);
/* Begin to check that a snapshot of `size` bytes is the state after the block
 * with this header. `memory`: validation_bytes() zeroed bytes. Return ERR_BUSY,
 * or an error of state_init. */
MUST_CHECK enum err validation_begin(struct snapshot_validation *validation,
	void *memory, const struct replica_limits *limits,
	const struct genesis *genesis, const struct header *header,
	uint64_t size);
/* `bytes` and the result are those of snapshot_load_step. */
MUST_CHECK enum err validation_step(
	struct snapshot_validation *validation, struct view bytes);

#endif
