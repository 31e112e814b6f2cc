/* evaluator/lacked.c -- see lacked.h. */
#include "lacked.h"

/* A node that claims to have the block gets so long to send it. */
enum { CLAIM_MS = 60000 };

void lacked_note(
	struct lacked_block *lacked, size_t node, uint64_t first_height)
{
	lacked->answers++;
	if (first_height > lacked->height)
		lacked->pruned |= UINT64_C(1) << node;
	else
		lacked->is_claimed = true;
}

/* An honest node must have deleted the block. One that claims to have it is
 * waited for, but not for ever: it may lie, or its disk may be damaged. */
bool lacked_is_lost(struct lacked_block *lacked, const struct perch *client)
{
	bool waits = lacked->is_claimed && lacked->answers < CLAIM_MS / HEAD_MS;
	uint64_t pruned = lacked->pruned;

	if (lacked->answers % perch_network_of(client)->node_count != 0)
		return false;

	*lacked = (struct lacked_block){lacked->height, lacked->answers};
	return !waits && perch_has_honest(client, pruned);
}
