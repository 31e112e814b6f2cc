/* contract/governance/epoch.h -- which engine makes the blocks, and a planned
 * change of it.
 *
 * For shared/contract only; state.h has the functions for other folders.
 */
#ifndef PERCH_CONTRACT_GOVERNANCE_EPOCH_H
#define PERCH_CONTRACT_GOVERNANCE_EPOCH_H

#include "contract/state/layout.h"

/* Call this when a block begins, before state->height is its height. After the
 * last block before a planned change, begin the new epoch or drop the plan. */
void epoch_begin(struct state *state);
/* Return the epoch of the block that is being executed. state_epoch returns
 * that of the next one. */
struct epoch epoch_of_block(const struct state *state);
/* True if the voters can change to this engine: without weights, each voter has
 * one vote. */
bool epoch_suits_weights(const struct state *state, uint8_t engine);
void engine_plan_set(struct state *state, struct engine_plan plan);

void record_of_engines(const struct state *state, struct record_engines *out);
/* Load the engines of a snapshot, after all its nodes. ERR_ENCODING. */
MUST_CHECK enum err state_add_engines(
	struct state *state, const struct record_engines *record);

#endif
