/* contract/governance/weight.c -- how much the vote of each voter counts.
 *
 * A node has the weight 1 when it becomes a voter. The authority can change
 * that
 * (`set_weight`), and a voter that signs twice in one round loses its weight
 * (`slash`). The weights are not part of record_node, because programs of older
 * releases read that record.
 */
#include "contract/governance/weight.h"

#include "contract/governance/epoch.h"
#include "contract/governance/node_change.h"
#include "contract/state/node.h"

bool votes_have_weights(const struct state *state)
{
	return epoch_of_block(state).engine == CHAIN_BFT;
}

bool voter_find(
	const struct state *state, const struct key *key, uint32_t *place)
{
	*place = state_node_place(state, key);
	return *place < state->node_count &&
	       key_equal(&state->nodes[*place].key, key) &&
	       state->nodes[*place].role == NODE_VOTER;
}

/* Return weights_margin of the voters if the one at `place` has this weight. */
static int64_t margin_with(
	const struct state *state, uint32_t place, uint32_t weight)
{
	uint32_t weights[SIGNERS_MAX];
	size_t voters = 0;

	CHECK(state->node_count <= SIGNERS_MAX);
	for (uint32_t i = 0; i < state->node_count; i++) {
		if (state->nodes[i].role == NODE_VOTER)
			weights[voters++] =
				i == place ? weight : state->nodes[i].weight;
	}
	return weights_margin(weights, voters, state->max_faulty);
}

bool weight_is_tolerable(
	const struct state *state, uint32_t place, uint32_t weight)
{
	int64_t after = margin_with(state, place, weight);

	return after > 0 ||
	       after >= margin_with(state, place, state->nodes[place].weight);
}

bool weight_can_end(const struct state *state, uint32_t place)
{
	uint32_t ended = 1;

	for (uint32_t i = 0; i < state->node_count; i++)
		ended += i != place && state->nodes[i].role == NODE_VOTER &&
			 state->nodes[i].weight == 0;
	return ended <= state->max_faulty ||
	       weight_is_tolerable(state, place, 0);
}

bool state_can_slash(const struct state *state, const struct key *key)
{
	uint32_t place;

	return voter_find(state, key, &place) && weight_can_end(state, place);
}

void weight_set(struct state *state, uint32_t place, uint32_t weight)
{
	set_u32(state, &state->nodes[place].weight, weight);
}

uint32_t state_node_weight(const struct state *state, const struct key *key)
{
	uint32_t place = state_node_place(state, key);

	return place < state->node_count &&
			       key_equal(&state->nodes[place].key, key)
		       ? state->nodes[place].weight
		       : 0;
}

/* ---- state root and snapshots ---- */

void record_of_weights(const struct state *state, struct record_weights *out)
{
	out->weights_count = state->node_count;
	for (uint32_t i = 0; i < state->node_count; i++)
		out->weights[i] = state->nodes[i].weight;
}

enum err state_add_weights(
	struct state *state, const struct record_weights *record)
{
	if (record->weights_count != state->node_count)
		return ERR_ENCODING;
	for (uint32_t i = 0; i < state->node_count; i++)
		state->nodes[i].weight = (uint32_t)record->weights[i];
	return ERR_OK;
}
