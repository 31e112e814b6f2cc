/* replica/signer.h -- which blocks this node signs. */
#ifndef PERCH_REPLICA_SIGNER_H
#define PERCH_REPLICA_SIGNER_H

#include "replica/replica.h"

enum { SIGNER_QUEUE_MAX = 64 };

/* The blocks that wait for a REPLICA_EVENT_SIGN, oldest first. */
struct signer {
	size_t count;
	struct vote_statement queue[SIGNER_QUEUE_MAX];
};

/* Queue the block of each REPLICA_EFFECT_SIGN in this list. Call this only at
 * the end of a step, because a later block of the same step may have removed
 * this voter. */
void signer_queue_requested(
	struct replica *replica, const struct replica_effects *effects);
/* Handle a REPLICA_EVENT_SIGN. */
void signer_sign_next(struct replica *replica, struct replica_effects *out);
/* Sign a final block. `before`: an earlier signature at this height, or empty.
 * False: this node must not sign it. */
bool signer_sign_final(struct replica *replica,
	const struct vote_statement *statement, struct view before,
	struct signed_vote *own, struct replica_effects *out);
/* Send the peer what it lacks. If the block is not final here yet, this node
 * does not sign it: the peer asks again. */
void signer_answer_query(struct replica *replica,
	const struct replica_event *event, struct replica_effects *out);

#endif
