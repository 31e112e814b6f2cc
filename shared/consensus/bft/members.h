/* consensus/bft/members.h -- the members, their quorums and their turns. */
#ifndef PERCH_CONSENSUS_BFT_MEMBERS_H
#define PERCH_CONSENSUS_BFT_MEMBERS_H

#include "consensus/bft/bft.h"

/* Return the index of a member, or member_count. */
size_t bft_find(const struct bft *b, const struct key *key);
/* Replace the members. Keep what is known about those that stay. */
void bft_set_members(
	struct bft *b, const struct engine_member *list, size_t count);
bool bft_is_voter(const struct bft *b, size_t member);
/* True if the voters in this mask decide. Any two quorums share more voters
 * than may lie. */
bool bft_is_quorum(const struct bft *b, uint32_t mask);
/* True if this mask has more voters than may lie. */
bool bft_has_honest(const struct bft *b, uint32_t mask);
/* Return the member that proposes in this round. */
size_t bft_proposer(const struct bft *b, uint64_t height, uint64_t round);
/* True if this node's votes count at the present height. */
bool bft_may_vote(const struct bft *b);
/* Note that a member has reached this point, unless it is known to be further.
 * nil: its votes for no block in this round. */
void bft_note(struct bft *b, size_t member, uint64_t height, uint64_t round,
	enum bft_step step, uint8_t nil);
/* Return the highest round of this height that an honest member has reached, or
 * 0. */
uint64_t bft_reached_round(const struct bft *b, uint64_t height);
/* True if a quorum was heard from lately, so that blocks can be decided. */
bool bft_has_quorum(const struct bft *b);
/* Return the members that count for that, one bit each. */
uint32_t bft_members_present(const struct bft *b);

#endif
