/* contract/governance/epoch.c -- which engine makes the blocks.
 *
 * The authority plans another engine for the time after a certain block. Each
 * node reports on the ledger which engines it can run. The change takes place
 * if every node can run the new engine: a node without it could not follow the
 * ledger any more. Otherwise the plan is dropped, and the old engine goes on.
 */
#include "contract/governance/epoch.h"

#include "contract/governance/node_change.h"
#include "contract/state/node.h"

bool epoch_suits_weights(const struct state *state, uint8_t engine)
{
	for (uint32_t i = 0; i < state->node_count; i++) {
		const struct contract_node *node = &state->nodes[i];

		if (node->role == NODE_VOTER && node->weight != 1)
			return engine == CHAIN_BFT;
	}
	return true;
}

static bool all_can_run(const struct state *state, uint8_t engine)
{
	for (uint32_t i = 0; i < state->node_count; i++) {
		if ((state->nodes[i].engines >> engine & 1) == 0)
			return false;
	}
	return true;
}

struct epoch epoch_of_block(const struct state *state)
{
	return state->epoch.since != 0 ? state->epoch
				       : (struct epoch){.engine = state->chain};
}

static bool is_last_block(const struct state *state)
{
	return state->engine_plan.height != 0 &&
	       state->height >= state->engine_plan.height;
}

struct epoch state_epoch(const struct state *state)
{
	const struct engine_plan *plan = &state->engine_plan;

	return is_last_block(state) && all_can_run(state, plan->engine) &&
			       epoch_suits_weights(state, plan->engine)
		       ? (struct epoch){plan->engine, plan->height}
		       : epoch_of_block(state);
}

void engine_plan_set(struct state *state, struct engine_plan plan)
{
	arena_touch(
		state->arena, &state->engine_plan, sizeof(state->engine_plan));
	state->engine_plan = plan;
}

void epoch_begin(struct state *state)
{
	struct epoch epoch = state_epoch(state);

	if (!is_last_block(state))
		return;
	engine_plan_set(state, (struct engine_plan){.height = 0});
	if (epoch.since != state->epoch.since) {
		arena_touch(state->arena, &state->epoch, sizeof(state->epoch));
		state->epoch = epoch;
	}
}

struct engine_plan state_engine_plan(const struct state *state)
{
	return state->engine_plan;
}

uint8_t state_node_engines(const struct state *state, const struct key *key)
{
	uint32_t place = state_node_place(state, key);

	return place < state->node_count &&
			       key_equal(&state->nodes[place].key, key)
		       ? state->nodes[place].engines
		       : 0;
}

/* ---- state root and snapshots ---- */

void record_of_engines(const struct state *state, struct record_engines *out)
{
	out->engine = state->epoch.engine;
	out->since = state->epoch.since;
	out->next = state->engine_plan.engine;
	out->last = state->engine_plan.height;
	out->known_count = state->node_count;
	for (uint32_t i = 0; i < state->node_count; i++)
		out->known[i] = state->nodes[i].engines;
}

enum err state_add_engines(
	struct state *state, const struct record_engines *record)
{
	/* A state has only one valid snapshot. */
	if (record->known_count != state->node_count ||
		(record->since == 0 && record->engine != 0) ||
		(record->last == 0 && record->next != 0))
		return ERR_ENCODING;
	state->epoch = (struct epoch){(uint8_t)record->engine, record->since};
	state->engine_plan =
		(struct engine_plan){(uint8_t)record->next, record->last};
	for (uint32_t i = 0; i < state->node_count; i++)
		state->nodes[i].engines = (uint8_t)record->known[i];
	return ERR_OK;
}
