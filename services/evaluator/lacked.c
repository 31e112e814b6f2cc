/* evaluator/lacked.c -- see lacked.h. */
#include "lacked.h"

/* A node that claims to have the block gets so long to send it. */
enum { CLAIM_MS = 60000 };

void lacked_note(
	struct lacked_block *lacked, size_t node, uint64_t first_height)
{
	lacked->answers++;
	lacked->pruned[node] = first_height > lacked->height;
	lacked->is_claimed |= !lacked->pruned[node];
}

/* An honest node must have deleted the block. One that claims to have it is
 * waited for, but not for ever: it may lie, or its disk may be damaged. */
bool lacked_is_lost(
	struct lacked_block *lacked, const struct perch_network *network)
{
	bool waits = lacked->is_claimed && lacked->answers < CLAIM_MS / HEAD_MS;
	size_t pruned = 0;

	if (lacked->answers % network->node_count != 0)
		return false;
	for (size_t i = 0; i < network->node_count; i++)
		pruned += lacked->pruned[i];

	*lacked = (struct lacked_block){lacked->height, lacked->answers};
	return !waits &&
	       (pruned > network->max_faulty || pruned == network->node_count);
}
