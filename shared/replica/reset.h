/* replica/reset.h -- leading alone after most voters were lost for ever. */
#ifndef PERCH_REPLICA_RESET_H
#define PERCH_REPLICA_RESET_H

#include "replica/replica.h"

struct voter_reset {
	/* When to look for the authority's decision; 0: a leader exists. */
	time_ms check_at;
	uint64_t term;  /* term in which this node leads alone, or 0 */
	uint64_t final; /* final height when that began */
};

/* Lead alone if the authority has decided that this node is the only voter. */
void reset_watch(struct replica *replica, struct replica_effects *out);
/* Forget the term, because a new engine counts its terms anew. */
void reset_clear(struct replica *replica);

#endif
