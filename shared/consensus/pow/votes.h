/* consensus/pow/votes.h -- the two rounds of votes. */
#ifndef PERCH_CONSENSUS_POW_VOTES_H
#define PERCH_CONSENSUS_POW_VOTES_H

#include "consensus/pow/state.h"

/* Accept that a quorum has prevoted this block. */
void pow_justify(struct pow *pow, struct effects *out, uint64_t height,
	const struct hash *hash);
/* Make later votes build on the certified block, unless a quorum has prevoted a
 * higher block that descends from it. */
void pow_justify_final(struct pow *pow);
/* Prevote the next block that is deep enough below the tip. */
void pow_prevote(struct pow *pow, struct effects *out);
/* Send this node's prevote once it is on disk, and sign the block that a
 * quorum has prevoted. */
void pow_vote(struct pow *pow, struct effects *out);
/* Send this node's last prevote and signature again, in case they were
 * lost. */
void pow_vote_again(struct pow *pow, struct effects *out);
/* Handle EVENT_RECOVERED: let this node vote again. */
void pow_recovered(struct pow *pow, struct effects *out);
/* Return a height above which no block that this node signed can be final. */
uint64_t pow_signed_height(const struct pow *pow);

#endif
