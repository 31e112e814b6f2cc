/* replica/gather.h -- certificates that clients wait for. */
#ifndef PERCH_REPLICA_GATHER_H
#define PERCH_REPLICA_GATHER_H

#include "replica/replica.h"

/* A certificate that a client waits for. */
struct wanted_certificate {
	struct vote_statement statement; /* height 0: unused entry */
	time_ms began_at, until, again_at;
	bool has_own; /* `own` was not counted yet */
	struct signed_vote own;
};

struct gather {
	size_t count; /* used entries */
	struct wanted_certificate wanted[REPLICA_CERTIFICATES_MAX];
	time_ms compare_at; /* next comparison with other nodes' blocks */
};

/* True if a client waits for the certificate at this height. */
static inline bool gather_awaits(const struct gather *gather, uint64_t height)
{
	for (size_t i = 0; gather->count > 0 && i < REPLICA_CERTIFICATES_MAX;
		i++) {
		if (gather->wanted[i].statement.height == height)
			return true;
	}
	return false;
}

/* Handle a REPLICA_EVENT_CERTIFY. */
void gather_start(struct replica *replica, const struct replica_event *event,
	struct replica_effects *out);
/* Stop waiting for each certificate that this list answers. */
void gather_drop_answered(
	struct replica *replica, const struct replica_effects *effects);
/* True if gather_work has something to do. */
bool gather_is_due(const struct replica *replica);
/* Do the next thing that is due, if any. */
void gather_work(struct replica *replica, struct replica_effects *out);
/* After the replica has halted: report the next certificate as missing. */
void gather_give_up(struct replica *replica, struct replica_effects *out);

#endif
