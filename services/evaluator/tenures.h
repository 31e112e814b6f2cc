/* evaluator/tenures.h -- which keys an operator has had, and when.
 *
 * A key that was replaced can later be given to another party. So a key alone
 * does not say whose a flight or a price is.
 */
#ifndef PERCH_EVALUATOR_TENURES_H
#define PERCH_EVALUATOR_TENURES_H

#include "evaluator.h"

enum { TENURES_MAX = 64, OPS_OF_BLOCK = BLOCK_TXS_MAX * TX_OPS_MAX };

struct tenure {
	struct key key;
	uint64_t first, last; /* heights, both included */
};

/* Archive a granted replacement. number: OPS_OF_BLOCK times the height, plus
 * the operation's place in its block. */
void tenures_add(struct archive *archive, const struct op_replace_key *change,
	uint64_t number);
/* List the tenures of the last party that had the key `wallet`, the newest
 * first. Return their number, which is at least 1. */
size_t tenures_find(const struct archive *archive, const struct state *state,
	struct view wallet, struct tenure out[TENURES_MAX]);

#endif
