/* evaluator/lacked.h -- decides from the nodes' answers whether a block is
 * lost.
 *
 * One node can neither make the history skip a block, nor make it wait for
 * ever.
 */
#ifndef PERCH_EVALUATOR_LACKED_H
#define PERCH_EVALUATOR_LACKED_H

#include "client/host.h"

enum { HEAD_MS = 100 }; /* between queries for the nodes' oldest blocks */

/* The nodes' answers about the block that the archive needs next. */
struct lacked_block {
	uint64_t height;
	size_t answers;
	/* These two are of the last round, in which each node is asked once. */
	uint64_t pruned; /* nodes that have deleted it, one bit each */
	bool is_claimed; /* a node says that it has it */
};

/* Note a node's oldest block. */
void lacked_note(
	struct lacked_block *lacked, size_t node, uint64_t first_height);
/* True if the archive must go on without the block. Call it after each note. */
bool lacked_is_lost(struct lacked_block *lacked, const struct perch *client);

#endif
