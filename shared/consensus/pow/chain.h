/* consensus/pow/chain.h -- connect, revert and remove blocks. */
#ifndef PERCH_CONSENSUS_POW_CHAIN_H
#define PERCH_CONSENSUS_POW_CHAIN_H

#include "consensus/pow/state.h"

void pow_drop_body(struct pow *pow, struct effects *out, pow_index at);
/* Put a new body in the body store (body_store.h), if there is room. */
void pow_keep_body(struct pow *pow, struct effects *out, pow_index at,
	const struct engine_block *block);
/* Take the next step towards the best chain. */
void pow_advance(struct pow *pow, struct effects *out);
void pow_connected(
	struct pow *pow, struct effects *out, const struct event *event);
void pow_certified(struct pow *pow, struct effects *out, uint64_t height,
	const struct hash *hash);
/* Remove a limited number of blocks that can never join the chain any more. */
void pow_sweep(struct pow *pow, struct effects *out);

#endif
