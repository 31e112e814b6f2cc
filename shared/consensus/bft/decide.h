/* consensus/bft/decide.h -- the algorithm. */
#ifndef PERCH_CONSENSUS_BFT_DECIDE_H
#define PERCH_CONSENSUS_BFT_DECIDE_H

#include "consensus/bft/bft.h"

void bft_on_built_block(
	struct bft *b, struct effects *out, const struct engine_block *block);
void bft_on_proposal(struct bft *b, struct effects *out, size_t from,
	const struct bft_message *message, const struct engine_block *block);
/* Note that a quorum has signed this block. If a later one is known to be
 * final, and is in the log, that decides. */
void bft_note_decided(struct bft *b, uint64_t height, const struct hash *hash);
/* Apply the rules of the algorithm until none changes anything. */
void bft_advance(struct bft *b, struct effects *out, const struct event *event);
/* Return when a rule may apply because of the time alone. */
time_ms bft_deadline(const struct bft *b);

#endif
