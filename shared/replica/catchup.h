/* replica/catchup.h -- following the other nodes to a newer epoch.
 *
 * A node may miss a change of the engine, because it was down or cut off. The
 * members that have made the change no longer answer its engine. Then the node
 * fetches a state of the new epoch from one of them.
 */
#ifndef PERCH_REPLICA_CATCHUP_H
#define PERCH_REPLICA_CATCHUP_H

#include "replica/replica.h"

/* A member that has a state of a newer epoch. */
struct epoch_claim {
	struct key from;
	uint64_t state; /* height of that state */
};

struct catchup {
	size_t claim_count;
	struct epoch_claim claims[ENGINE_MEMBERS_MAX];
	uint64_t final; /* this node's final height when it last grew */
	/* The task of the open fetch for the newer epoch; 0: there is none. */
	uint64_t fetch_task;
	struct key fetch_from;
	time_ms fetch_at; /* when to begin the next fetch */
	uint32_t fetches;
	uint64_t task_count;
	time_ms announce_at; /* when to name this epoch to the others again */
};

/* Drop all claims, because this node has entered a new epoch. */
void catchup_clear(struct replica *replica);
/* Take the epoch off a message. False: the message is not for this engine. */
bool catchup_unwrap(
	struct replica *replica, const struct key *from, struct view *message);
/* Announce this epoch to the other members, and follow them to a newer one. */
void catchup_work(struct replica *replica, struct replica_effects *out);

#endif
