/* contract/ops/set_engine.c -- `set_engine`: plan a change of the engine.
 *
 * The nodes report which engines they can run only after this (epoch.c).
 */
#include "contract/state/former.h"
#include "contract/governance/epoch.h"

#include "gen/operations.h"

/* True if this engine can take over from another one, and another one from it.
 * With `pow`, a block can be replaced long after it was made, so no block is
 * certain to be the last one. */
static bool can_change(uint64_t engine)
{
	return engine == CHAIN_RAFT || engine == CHAIN_BFT ||
	       engine == CHAIN_ETCD;
}

enum refusal op_set_engine_apply(
	struct op_context *context, const struct op_set_engine *op)
{
	struct state *state = context->state;
	struct engine_plan plan = {(uint8_t)op->engine, op->height};
	uint8_t present = epoch_of_block(state).engine;

	if (!can_change(present) || !can_change(op->engine))
		return REFUSAL_ENGINE;
	if (op->engine == present)
		plan = (struct engine_plan){.height = 0};
	else if (op->height <= context->height)
		return REFUSAL_PAST;
	else if (!epoch_suits_weights(state, plan.engine))
		return REFUSAL_ONE_VOTE;

	if (state->engine_plan.height != 0)
		FORMER(context, op_set_engine, state->engine_plan.engine,
			state->engine_plan.height);
	engine_plan_set(state, plan);
	return REFUSAL_GRANTED;
}
