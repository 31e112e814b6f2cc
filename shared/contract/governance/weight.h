/* contract/governance/weight.h -- how much the vote of each voter counts.
 *
 * For shared/contract only; state.h has the query for other folders.
 */
#ifndef PERCH_CONTRACT_GOVERNANCE_WEIGHT_H
#define PERCH_CONTRACT_GOVERNANCE_WEIGHT_H

#include "contract/state/layout.h"

/* True if the engine counts votes by weight. Otherwise each voter has one. */
bool votes_have_weights(const struct state *state);
/* Find a voter's place in state->nodes by its key. False: there is none. */
bool voter_find(
	const struct state *state, const struct key *key, uint32_t *place);
/* True if the network tolerates its lying voters when the voter at `place` has
 * this weight. If it does not tolerate them now, because voters were slashed or
 * have left, a weight that makes this no worse is tolerable, too. */
bool weight_is_tolerable(
	const struct state *state, uint32_t place, uint32_t weight);
/* True if the voter at `place` can be slashed: no more voters are without a
 * weight then than may lie, or the network still tolerates its lying voters. */
bool weight_can_end(const struct state *state, uint32_t place);
void weight_set(struct state *state, uint32_t place, uint32_t weight);
/* True if this transaction, a `slash`, proves that a voter with a weight has
 * signed twice (ops/slash.c). */
bool slash_is_due(const struct state *state, const struct tx *tx);

void record_of_weights(const struct state *state, struct record_weights *out);
/* Load the weights of a snapshot, after all its nodes. ERR_ENCODING. */
MUST_CHECK enum err state_add_weights(
	struct state *state, const struct record_weights *record);

#endif
