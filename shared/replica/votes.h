/* replica/votes.h -- verifying signed votes, and reporting quorums to the
 * engine.
 */
#ifndef PERCH_REPLICA_VOTES_H
#define PERCH_REPLICA_VOTES_H

#include "replica/replica.h"

/* Request a certificate of this statement. REPLICA_EFFECT_CERTIFIED follows
 * now, or when enough voters have signed. `strict`: also require a quorum of
 * the genesis' voters, if that many still vote. */
void votes_certify(struct replica *replica,
	const struct vote_statement *statement, bool strict,
	struct replica_effects *out);
/* The blocks above `above` were just executed. A certificate that came before
 * them makes none of them final, because they may have added voters. Count its
 * signatures again. */
void votes_count_again(
	struct replica *replica, uint64_t above, struct replica_effects *out);
/* Collect a precommit that this node signed. It will sign no other block at
 * that height. */
void votes_add_own(struct replica *replica, const struct signed_vote *own,
	struct replica_effects *out);
/* Handle a REPLICA_EVENT_PRECOMMIT. */
enum err votes_on_precommit(struct replica *replica, const struct key *from,
	struct view message, struct replica_effects *out);
/* Handle a REPLICA_EVENT_PREVOTE. */
enum err votes_on_prevote(struct replica *replica, const struct key *from,
	struct view message, struct replica_effects *out);
/* Handle a REPLICA_EVENT_CHANGE. */
enum err votes_on_change(struct replica *replica, struct view bytes,
	struct replica_effects *out);
/* Handle a REPLICA_EVENT_CERTIFICATE. */
enum err votes_on_certificate(struct replica *replica, struct view bytes,
	struct replica_effects *out);
/* Handle a REPLICA_EVENT_JUSTIFIED. */
enum err votes_on_justified(struct replica *replica, struct view bytes,
	struct replica_effects *out);

#endif
