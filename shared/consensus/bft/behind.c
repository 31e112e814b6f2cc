/* consensus/bft/behind.c -- find out whether the others have decided this
 * height.
 *
 * A Byzantine member can claim any height. So a claim counts only if an honest
 * member is among those that make it, or if this node has no other way to
 * catch up.
 */
#include "consensus/bft/behind.h"

#include "consensus/bft/members.h"

uint32_t bft_members_above(const struct bft *b, uint64_t height)
{
	uint32_t mask = 0, present = bft_members_present(b);
	for (size_t i = 0; i < b->member_count; i++)
		mask |= (uint32_t)(b->peers[i].height > height) << i;

	/* One member decides a height, says so, and dies. The others must not
	 * wait for its block, because they can decide that height again. */
	return bft_is_quorum(b, present & ~mask) ? mask & present : mask;
}

static bool has_other_voter(const struct bft *b)
{
	for (size_t i = 0; i < b->member_count; i++) {
		if (i != b->self_at && bft_is_voter(b, i))
			return true;
	}
	return false;
}

/* Usually, more members than may lie must have decided a height. But if most
 * disks were lost, only one member has the newest blocks. So a node that cannot
 * vote accepts a single voter's word if nothing has become final here for a
 * while. It does so half of the time: in the other half, a Byzantine node that
 * invents blocks cannot keep it from the others. The only voter does the same
 * if its log was damaged: the lost blocks may have given a vote to others. */
static bool accepts_one(const struct bft *b)
{
	time_ms period = BFT_ACCEPT_TIMEOUTS * b->election_ms;
	bool has_lost = b->final + 1 < b->lost && !has_other_voter(b);
	return (!bft_may_vote(b) || has_lost) &&
	       b->now - b->final_at >= period && b->now / period % 2 == 1;
}

/* True if one of these members is a voter. If no other node is one at this
 * height, any member will do: the members may have changed since. */
static bool has_voter(const struct bft *b, uint32_t mask)
{
	for (size_t i = 0; i < b->member_count; i++) {
		if (i != b->self_at && (mask >> i & 1) != 0 &&
			bft_is_voter(b, i))
			return true;
	}
	return mask != 0 && !has_other_voter(b);
}

/* If too few voters of the next height answer, they may have left since. Then
 * any node may say that there are later blocks. */
static bool is_decided(const struct bft *b, uint64_t height)
{
	uint32_t above = bft_members_above(b, height);
	return bft_has_honest(b, above) ||
	       (accepts_one(b) && has_voter(b, above)) ||
	       ((above != 0 || b->newcomer_height > height) &&
		       !bft_has_quorum(b));
}

bool bft_is_behind(const struct bft *b)
{
	return is_decided(b, b->final + 1);
}

bool bft_is_far_behind(const struct bft *b)
{
	return is_decided(b, b->final + 2);
}
