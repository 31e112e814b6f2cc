/* consensus/pow/best.h -- choose the chain with the most total work. */
#ifndef PERCH_CONSENSUS_POW_BEST_H
#define PERCH_CONSENSUS_POW_BEST_H

#include "consensus/pow/state.h"

/* True if the block's time is further ahead of this node's clock than clocks
 * may differ. The chain must not go through it yet. But a block that was on the
 * chain before the clock was set back stays there. */
static inline bool pow_is_early(
	const struct pow *pow, const struct pow_entry *entry)
{
	return !entry->logged &&
	       entry->block.time > pow->wall + pow->config.skew_ms;
}

/* True if the chain is allowed to go through this block. */
static inline bool pow_is_open(
	const struct pow *pow, const struct pow_entry *entry)
{
	return !entry->dead && !entry->invalid && !pow_is_early(pow, entry);
}

/* Return the highest block that a quorum has prevoted. The chain must go
 * through it. 0: it is not here. */
pow_index pow_required_block(const struct pow *pow);
/* Return the highest block that a quorum has prevoted, even if its body is
 * missing. The best chain of headers must go through it. */
pow_index pow_required_header(const struct pow *pow);
/* True if the chain goes through this block, or if it is the genesis. */
bool pow_is_on_chain(const struct pow *pow, const struct pow_checkpoint *block);
/* Return the block with the most total work that is `needed` (0: any) or
 * descends from it. `ready`: only blocks that can be connected. */
pow_index pow_find_best(const struct pow *pow, pow_index needed, bool ready);
/* Return the block with the most total work, even if its body is missing. */
pow_index pow_best_header(const struct pow *pow);

#endif
