/* consensus/bft/votes.h -- the proposals and signed votes of the last rounds.
 */
#ifndef PERCH_CONSENSUS_BFT_VOTES_H
#define PERCH_CONSENSUS_BFT_VOTES_H

#include "consensus/bft/bft.h"

/* Return the votes of a round, or NULL. */
struct bft_round *bft_find_round(
	const struct bft *b, uint64_t height, uint64_t round);
struct bft_proposal *bft_find_proposal(
	const struct bft *b, uint64_t height, uint64_t round);
/* Return the block on which a quorum agrees, or NULL. */
const struct hash *bft_agreed(const struct bft_poll *poll);
/* Return the votes in this poll as a mask. hash: only votes for this block;
 * NULL: all. */
uint32_t bft_votes(const struct bft_poll *poll, const struct hash *hash);
/* Return the largest group of votes for this block whose statements are equal.
 * A liar's vote with another state root or voter set completes no quorum. */
uint32_t bft_equal_votes(const struct bft_poll *poll, const struct hash *hash);
/* Return a vote in the form in which it was signed. */
struct engine_vote bft_vote_at(const struct bft *b,
	const struct bft_round *round, bool precommit, size_t member);
/* Store the votes of the quorum that agrees. */
void bft_collect(const struct bft *b, struct effects *out,
	const struct bft_round *round, bool precommit);
/* Verify the prevotes that count only because of the link on which they
 * arrived, and drop those with an invalid signature. Call this before prevotes
 * serve as a proof for another node. */
void bft_verify_prevotes(struct bft *b, struct effects *out);
bool bft_needs_vote(const void *state, const struct engine_vote *vote);
void bft_on_vote(
	struct bft *b, struct effects *out, const struct engine_vote *vote);
/* Forget the votes of decided heights. Count those of the next height again,
 * because the members may have changed. */
void bft_next_votes(struct bft *b);

#endif
