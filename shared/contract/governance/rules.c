/* contract/governance/rules.c -- the version of the rules that the ledger
 * follows.
 *
 * A release supports all versions up to rules_supported(), so that it can
 * execute old blocks. Each voter reports on the ledger which version its
 * release supports. The authority plans a later version for a height. The
 * ledger switches to it there if every voter supports it; otherwise the plan is
 * dropped.
 *
 * So far there is only version 1. tests/support/later has a version 2, with
 * which the tests run an upgrade.
 */
#include "contract/governance/rules.h"

#include "contract/governance/node_change.h"

uint8_t rules_supported(void)
{
	return 1;
}

const struct contract_node *rules_unready(
	const struct state *state, uint64_t version)
{
	for (uint32_t i = 0; i < state->node_count; i++) {
		const struct contract_node *node = &state->nodes[i];

		if (node->role == NODE_VOTER && node->rules < version)
			return node;
	}
	return NULL;
}

uint8_t state_rules_at(const struct state *state, uint64_t height)
{
	const struct rules *rules = &state->rules;

	return rules->next != 0 && height >= rules->height &&
			       rules_unready(state, rules->next) == NULL
		       ? rules->next
		       : rules->version;
}

void rules_set(struct state *state, struct rules rules)
{
	arena_touch(state->arena, &state->rules, sizeof(state->rules));
	state->rules = rules;
}

void rules_begin(struct state *state)
{
	struct rules rules = {
		.version = state_rules_at(state, state->height),
	};

	if (state->rules.next == 0 || state->height < state->rules.height)
		return;
	rules_set(state, rules);
}

struct rules state_rules(const struct state *state)
{
	return state->rules;
}

uint8_t state_node_rules(const struct state *state, const struct key *key)
{
	uint32_t place = state_node_place(state, key);

	return place < state->node_count &&
			       key_equal(&state->nodes[place].key, key)
		       ? state->nodes[place].rules
		       : 0;
}

void record_of_rules(const struct state *state, struct record_rules *out)
{
	out->version = state->rules.version;
	out->next = state->rules.next;
	out->height = state->rules.height;
	out->known_count = state->node_count;
	for (uint32_t i = 0; i < state->node_count; i++)
		out->known[i] = state->nodes[i].rules;
}

enum err state_add_rules(struct state *state, const struct record_rules *record)
{
	if (record->known_count != state->node_count || record->version == 0)
		return ERR_ENCODING;
	state->rules = (struct rules){
		.version = (uint8_t)record->version,
		.next = (uint8_t)record->next,
		.height = record->height,
	};
	for (uint32_t i = 0; i < state->node_count; i++)
		state->nodes[i].rules = (uint8_t)record->known[i];
	return ERR_OK;
}
